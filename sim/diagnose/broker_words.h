/* Writes the part of a diagnosis about Kafka's brokers and partitions. If `brokers` is NULL, these
 * functions do nothing or return false, "" or NULL. */
#ifndef SIM_DIAGNOSE_BROKER_WORDS_H
#define SIM_DIAGNOSE_BROKER_WORDS_H

#include <cjson/cJSON.h>

#include "sim/diagnose/infer/brokers.h"
#include "sim/show/document.h"

/* Returns true if a broker was fenced or a partition is unhealthy. The caller should then print
 * brokers_summary before it says that the controllers are healthy. */
bool brokers_have_trouble(const struct logged_brokers *brokers);
/* Returns true if a cause or a partition's state is unknown, so that more logs would help. */
bool brokers_need_more_logs(const struct logged_brokers *brokers);
/* Returns a few sentences on the state of the partitions at the end and on what happened to the
 * brokers. */
const char *brokers_summary(const struct logged_brokers *brokers);
/* Returns how a broker lost its partitions and who took them over. The time is included if `dated`
 * is true. */
const char *describe_lost_partitions(const struct logs *logs, const struct handover *handover,
                                     bool dated);
/* Returns a sentence that matches the brokers' ids with the names of their lanes in a picture. */
const char *describe_broker_names(const struct logged_brokers *brokers);
/* Prints the sections PARTITIONS and BROKERS, if there is anything to say. */
void print_broker_sections(struct doc *doc, const struct logged_brokers *brokers, bool verbose);
/* Returns the arrays "partitions" and "handovers" (brokers losing their partitions). */
cJSON *brokers_to_json(const struct logged_brokers *brokers);

#endif
