/* Describes a scenario's actions as they are written, before a run has chosen their nodes. */
#ifndef SIM_SHOW_FAULT_WORDS_H
#define SIM_SHOW_FAULT_WORDS_H

#include "sim/scenario/scenario.h"

/* Returns the size of an action, such as "30 %", "+500 ms" or "fsync 2 s"; or "". */
const char *action_size_text(const struct item *item);
/* Returns which links a fault affects, such as "from n1 to n2" or "between all nodes". An end that
 * is "" or "all" stands for all nodes. */
const char *links_text(const char *from, const char *to, bool both);
/* Describes one action: "crash leader at 5 s for 10 s". */
const char *planned_action_text(const struct scenario *scenario, const struct item *item);
/* Names up to three actions, and counts the rest: "crash leader at 5 s for 10 s; and 2 more".
 * Faults are preferred to repairs and requests. */
const char *planned_faults_text(const struct scenario *scenario);
/* A page has room for up to ten actions. If there are more, it names the kinds of the rest. */
const char *planned_faults_page_text(const struct scenario *scenario);

#endif
