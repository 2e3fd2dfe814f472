/* Checks what the files say about Kafka's producers, beyond the settings that raftsim simulates. */
#ifndef SIM_CONFIG_LOOKUP_PRODUCER_RULES_H
#define SIM_CONFIG_LOOKUP_PRODUCER_RULES_H

#include "sim/config/lookup/resolver.h"

struct client_file;

/* Fails if the producer would refuse to start, because its values contradict each other. Its
 * simulated keys must have literal values. Java's producer is taken to be as old as the brokers. */
bool check_producer_starts(const struct client_file *file, bool is_kafka_3, struct error *error);
/* Makes `acks` unknown if the key may weaken a producer's acknowledgements. `file` may be "". */
void record_unread_acks(struct shape_count *acks, const struct occurrence *key, const char *file);
/* Does so for each key outside the clients' own files, such as a container's variable. */
void find_unread_acks(const struct outline_walk *walk, struct lookup *lookup);

#endif
