/* Keeps a command from replacing a file that the user would miss. */
#ifndef SIM_CLI_OUTPUTS_H
#define SIM_CLI_OUTPUTS_H

#include "sim/base/json.h"

/* Are these one regular file, or will they be once it is created? */
bool is_same_file(const char *one, const char *other);

/* Is `path` the file that the argument names, as FILE or KEY=FILE? If that is a scenario, the files
 * that it names count too, such as settings and samples. */
bool argument_names(const char *argument, const char *path);
/* The same for an operand, which may also be the name of a scenario or a folder of scenarios. */
bool operand_names(const char *operand, const char *path);

/* What an existing file is, if no report should replace it: "a scenario", "a baseline" or "a
 * results file". Else NULL. */
const char *protected_kind(const char *path);

/* For a flag that writes a scenario. The only protected file that it may replace is a scenario that
 * the same command wrote. */
bool check_scenario_output(const char *path, bool (*is_own)(const cJSON *scenario),
                           struct error *error);

#endif
