/* A scenario in Kafka's settings. Node `id` has that node.id. */
#ifndef SIM_LIVE_SERVERS_KAFKA_SETTINGS_H
#define SIM_LIVE_SERVERS_KAFKA_SETTINGS_H

#include "sim/live/servers/system.h"

/* The folder of Kafka's logs, within that of its host. */
#define KAFKA_DATA "data"

/* `accepts` of struct system, as far as it concerns Kafka itself. */
bool kafka_can_run(const struct server *server, const struct scenario *scenario,
                   const struct node_options *options, const char **key, struct error *error);

/* server.properties of a node. */
void kafka_member_settings(struct text *text, const struct scenario *scenario, uint32_t id,
                           const struct node_options *options);
/* The properties of a client: a producer, a consumer, or with NULL the administrator. */
void kafka_client_settings(struct text *text, const struct scenario *scenario,
                           const struct client_plan *plan);
/* Topic `n` is called t<n>, except for the offsets topic. */
struct short_text kafka_topic_name(const struct scenario *scenario, uint32_t topic);
/* A line for each topic, as kafka_client.java reads it. */
void kafka_topics(struct text *text, const struct scenario *scenario);

#endif
