/* The swarm of `test library`: for each seed a cluster and a schedule of faults, drawn from all
 * that the library takes. Most have a storm, after which the cluster must recover and serve
 * requests. */
#ifndef SIM_ANALYSIS_SUITE_SWARM_H
#define SIM_ANALYSIS_SUITE_SWARM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* Its name, on the command line and on pages. */
#define SUITE_SWARM "swarm"

/* The library that --backend FILE gives to all nodes, or NULL. */
const struct raft_backend *suite_swarm_library(const struct settings *settings);
/* How many schedules are run, unless --runs says it. `first`: any of them. */
uint64_t suite_swarm_size(const struct scenario *first);
/* "swarm-17.json" */
struct short_text suite_swarm_file(uint64_t seed);
/* The schedule of that seed, with the settings applied. False: there is no library, or no drawn
 * cluster fits the settings. The caller closes the scenario in either case.
 *
 * brief: the same run, but it ends soon after the faults and expects recovery by then. If it
 * passes, the full one need not run. If it fails, that means nothing. */
bool suite_swarm_read(const struct settings *settings, uint64_t seed, bool brief,
                      struct scenario *scenario, struct error *error);
/* May a brief run of that seed stand for the full one? */
bool suite_swarm_tries_brief(uint64_t seed);
/* Writes it to its file in the current directory. With the same settings, that is the same run. */
bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error);

#endif
