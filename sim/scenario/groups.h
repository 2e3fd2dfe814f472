/* Sets up consumer groups, and the offsets topic whose partition leaders coordinate them. */
#ifndef SIM_SCENARIO_GROUPS_H
#define SIM_SCENARIO_GROUPS_H

#include "sim/scenario/bind.h"

#define OFFSETS_TOPIC "__consumer_offsets"

/* Returns the offsets topic, which is appended to "topics" if it is missing, so that settings and
 * comparisons treat it like any other topic. Returns NULL if the scenario has no consumer or no
 * list of topics. */
cJSON *offsets_topic_find_or_add(struct json *json);
/* Adds the offsets topic if needed, and fills in Kafka's defaults for it. Removes an added one if
 * no consumer needs it. Call this after all settings have been applied. */
void offsets_topic_fill_defaults(struct json *json);
/* Computes Kafka's Utils.abs(group.hashCode()) for an ASCII name. */
uint32_t group_hash(const char *group);
/* Validates each consumer: its group must be unique, and its topic must have a producer. Then
 * assigns each group the offsets partition whose leader is its coordinator. */
bool consumer_groups_set_up(const struct reader *reader, const cJSON *clients);

#endif
