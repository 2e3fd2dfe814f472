/* Describes a scenario's cluster and settings in words. */
#ifndef SIM_SHOW_SETTINGS_WORDS_H
#define SIM_SHOW_SETTINGS_WORDS_H

#include "sim/scenario/scenario.h"
#include "sim/show/document.h"

/* Returns the first line of a page: "leader-crash: 5 nodes, preset etcd-3.5". */
const char *scenario_title(const struct scenario *scenario);
/* Returns what a head says was run: the title and the seeds. A web page has room for all settings.
 */
const char *scenario_subject(const struct scenario *scenario, const char *seeds,
                             enum doc_format format);
/* "5 nodes, preset etcd-3.5 (tick 100 ms, ..), one-way 1-5 ms, .." */
const char *settings_words(const struct scenario *scenario);
/* The part that even a brief page must show: which settings were read, and which were ignored. */
const char *settings_caveat(const struct scenario *scenario);
/* Returns a sentence for each library that declares its timeouts. */
const char *settings_declared_timeouts(const struct scenario *scenario);
/* The settings of the preset that the node's library does not support: "pre-vote", or "". */
const char *ignored_settings(const struct scenario *scenario, uint32_t id);

#endif
