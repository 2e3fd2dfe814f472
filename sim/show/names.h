/* Fits the names of nodes and topics into tables and pictures. Sentences and JSON have whole names.
 *
 * A '~' stands for the middle of a shortened name, and what remains matches no other name of its
 * kind in the scenario. If that takes more than `width` columns, the result is wider. */
#ifndef SIM_SHOW_NAMES_H
#define SIM_SHOW_NAMES_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

struct short_text short_node_name(const struct scenario *scenario, uint32_t node, size_t width);
const char *short_topic_name(const struct scenario *scenario, uint32_t topic, size_t width);

/* Returns a picture's caption, with each name shortened that would take much of a line. */
const char *caption_with_short_names(const struct scenario *scenario, const char *caption);

/* For a sentence: "n1 n2 n3". More than two names that exceed `width` become "3 nodes". */
const char *node_names_or_count(const struct scenario *scenario, const struct raft_set *nodes,
                                size_t width);

#endif
