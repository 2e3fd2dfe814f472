/* Provides the "swarm" test case, which runs a different random fault scenario for each seed. */
#ifndef SIM_STUDY_SUITE_SWARM_H
#define SIM_STUDY_SUITE_SWARM_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

/* The name of this test case on the command line and in output. */
#define SUITE_SWARM "swarm"

/* Returns "/scenarios/elector/" if the user tests an elector, "/scenarios/library/" if the user
 * tests a Raft library, or else NULL. Testing a folder whose path contains this string also runs
 * the random scenarios. */
const char *suite_folder_for_user_code(const struct settings *settings);
/* Returns how many random scenarios to run if --runs is not given. */
uint64_t suite_random_scenario_count(const struct settings *settings);
/* Returns the file name for this seed's random scenario, such as "swarm-17.json". */
const char *suite_random_scenario_file(uint64_t seed);
/* Generates and parses this seed's random scenario, with the settings applied. Returns false if
 * no random cluster accepts the settings. The caller closes the scenario in either case. */
bool suite_generate_random_scenario(const struct settings *settings, uint64_t seed, bool brief,
                                    struct scenario *scenario, struct error *error);
/* Writes the seed's random scenario to a file in the current directory. Running that file with
 * the same settings repeats the run. */
bool suite_save_random_scenario(const struct settings *settings, uint64_t seed,
                                struct error *error);

#endif
