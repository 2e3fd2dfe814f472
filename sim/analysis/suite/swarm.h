/* Provides the swarm of `test`: a case that runs a different random storm for each seed. */
#ifndef SIM_ANALYSIS_SUITE_SWARM_H
#define SIM_ANALYSIS_SUITE_SWARM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* This is the swarm's name on the command line and in output. */
#define SUITE_SWARM "swarm"

/* Returns the library that --backend FILE gives to all nodes, or NULL. */
const struct raft_backend *suite_swarm_library(const struct settings *settings);
/* Returns the path fragment of the scenario folder whose tests include the swarm, or NULL. */
const char *suite_swarm_folder(const struct settings *settings);
/* Returns how many schedules to run if --runs is not given. */
uint64_t suite_swarm_size(const struct settings *settings);
/* Returns the file name for the storm of this seed, such as "swarm-17.json". */
struct short_text suite_swarm_file(uint64_t seed);
/* Reads the storm for this seed (see storm_generate), with the settings applied. Returns false if
 * no random cluster fits them. The caller closes the scenario in either case. */
bool suite_swarm_read(const struct settings *settings, uint64_t seed, bool brief,
                      struct scenario *scenario, struct error *error);
/* Returns true if a brief run of this seed that passes may replace the full run. */
bool suite_swarm_tries_brief(const struct settings *settings, uint64_t seed);
/* Writes the seed's storm to a file in the current directory. Running that file with the same
 * settings repeats the run. */
bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error);

#endif
