/* What a diagnosis of Kafka adds: rules for its controllers, and its brokers and partitions.
 *
 * For the logs of other systems, and for a NULL `brokers`, these functions do nothing. */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_KAFKA_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_KAFKA_H

#include <cjson/cJSON.h>

#include "sim/logs/logs.h"
#include "sim/show/document.h"

struct logged_brokers;
struct logged_outage;
struct incident;

/* After find_outage_cause: narrows the time and the cause by KRaft's fixed timeouts. */
void kraft_refine_outage(const struct incident *incident, struct logged_outage *outage);

/* After the rest of the incident is known. NULL: no line tells of a broker or a partition. */
struct logged_brokers *brokers_open(const struct incident *incident);
void brokers_close(struct logged_brokers *brokers);

/* Was a broker fenced, or is a partition in trouble? Then brokers_answer belongs before a sentence
 * that says that the controllers are well. */
bool brokers_have_trouble(const struct logged_brokers *brokers);
/* Would another log tell more? */
bool brokers_are_open(const struct logged_brokers *brokers);
/* Adds the state of the partitions at the end and what happened to brokers, in a few sentences. A
 * blank comes first if `text` is not empty. */
void brokers_answer(const struct logged_brokers *brokers, struct text *text);
/* The sections PARTITIONS and BROKERS. */
void brokers_page(struct doc *doc, const struct logged_brokers *brokers);
/* Adds "partitions" and "handovers" to the object. */
void brokers_json(cJSON *object, const struct logged_brokers *brokers);

#endif
