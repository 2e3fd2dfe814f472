/* The swarm of `test`: a storm for each seed, as a case of the suite and as a file. */
#ifndef SIM_ANALYSIS_SUITE_SWARM_H
#define SIM_ANALYSIS_SUITE_SWARM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Its name, on the command line and on pages. */
#define SUITE_SWARM "swarm"

/* The library that --backend FILE gives to all nodes, or NULL. */
const struct raft_backend *suite_swarm_library(const struct settings *settings);
/* The part of a path that marks the folder whose tests include the swarm, or NULL. */
const char *suite_swarm_folder(const struct settings *settings);
/* How many schedules are run, unless --runs says it. */
uint64_t suite_swarm_size(const struct settings *settings);
/* "swarm-17.json" */
struct short_text suite_swarm_file(uint64_t seed);
/* The storm of that seed (see storm_draw), with the settings applied. False: no drawn cluster fits
 * them. The caller closes the scenario in either case. */
bool suite_swarm_read(const struct settings *settings, uint64_t seed, bool brief,
                      struct scenario *scenario, struct error *error);
/* May a brief run of that seed stand for the full one? */
bool suite_swarm_tries_brief(const struct settings *settings, uint64_t seed);
/* Writes it to its file in the current directory. With the same settings, that is the same run. */
bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error);

#endif
