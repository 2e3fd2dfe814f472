/* Names a fault and what it hit, for verdicts and explanations. */
#ifndef SIM_OBSERVE_HARMS_FAULT_NAME_H
#define SIM_OBSERVE_HARMS_FAULT_NAME_H

#include "sim/observe/harms/harm.h"

/* Lists the names of the nodes, as in "n1, n2 and n3", or counts them if they are many. */
const char *node_names_text(const struct scenario *scenario, const struct raft_set *set);
/* Returns true for a crash with "power". */
bool action_cuts_power(const struct action *action, const void *params);
/* Returns a noun for the fault, such as "crash" or "packet loss". */
const char *fault_noun(const struct deed *fault);
/* Returns that noun if the scenario plans exactly one fault, and otherwise NULL. */
const char *only_fault_noun(const struct scenario *scenario);
/* Returns "a ", "an " or "", whichever goes before that noun. */
const char *fault_article(const struct deed *fault);
/* Returns what the fault hit, as in "of n1" or "between n1 and n2". */
const char *fault_targets_text(const struct scenario *scenario, const struct deed *fault);
/* Says which fault a sign of not-survived is about, without the harm's length: "the cluster did not
 * survive the crash of n2 at 20 s". Defined with that harm. */
const char *describe_fault_not_survived(const struct harm_view *view, const struct harm_sign *sign);
/* Returns the entry's name as --set takes it, such as "timeline[2]", or the flag that added it. */
const char *entry_path(const struct item *entry);

#endif
