/* Provides the "swarm" test case, which runs a different random fault scenario for each seed. */
#ifndef SIM_ANALYSIS_SUITE_SWARM_H
#define SIM_ANALYSIS_SUITE_SWARM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* This is the swarm's name on the command line and in output. */
#define SUITE_SWARM "swarm"

/* Returns the library that --backend FILE gives to all nodes, or NULL. */
const struct raft_backend *suite_swarm_library(const struct settings *settings);
/* Returns part of the path of the scenario folder that suits the user's library or elector, such as
 * "/scenarios/library/", or NULL. Testing that folder also runs the random scenarios. */
const char *suite_swarm_folder(const struct settings *settings);
/* Returns how many random scenarios to run if --runs is not given. */
uint64_t suite_swarm_size(const struct settings *settings);
/* Returns the file name for this seed's random scenario, such as "swarm-17.json". */
struct short_text suite_swarm_file(uint64_t seed);
/* Generates and parses this seed's random scenario, with the settings applied. Returns false if
 * no random cluster accepts the settings. The caller closes the scenario in either case. */
bool suite_swarm_read(const struct settings *settings, uint64_t seed, bool brief,
                      struct scenario *scenario, struct error *error);
/* Returns true if this seed may first run in shortened form. If the short run passes, the full run
 * is skipped. */
bool suite_swarm_allows_brief_run(const struct settings *settings, uint64_t seed);
/* Writes the seed's random scenario to a file in the current directory. Running that file with
 * the same settings repeats the run. */
bool suite_swarm_write(const struct settings *settings, uint64_t seed, struct error *error);

#endif
