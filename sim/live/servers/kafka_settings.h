/* Translates a scenario into Kafka's configuration files. A node's id is also its node.id. */
#ifndef SIM_LIVE_SERVERS_KAFKA_SETTINGS_H
#define SIM_LIVE_SERVERS_KAFKA_SETTINGS_H

#include "sim/live/servers/system.h"

/* Kafka's log directory, relative to the host's folder. */
#define KAFKA_DATA "data"

/* Returns true if this Kafka version can be configured like the scenario, with `options` for one
 * node. Otherwise `*key` names the unsupported scenario key, such as "elector.retry", and `error`
 * says why. */
bool kafka_supports_settings(const struct server *server, const struct scenario *scenario,
                             const struct node_options *options, const char **key,
                             struct error *error);

/* Returns the lines of server.properties that override a Kafka default although the scenario does
 * not ask for it. */
struct settings kafka_overridden_defaults(const struct scenario *scenario);
/* Appends the contents of a node's server.properties. */
void kafka_format_server_properties(struct text *text, const struct scenario *scenario, uint32_t id,
                                    const struct node_options *options);
/* Appends the properties of a producer or consumer, or of the admin client if `plan` is NULL. */
void kafka_format_client_properties(struct text *text, const struct scenario *scenario,
                                    const struct client_plan *plan);
/* Returns the topic's name in Kafka: t<n> for topic number n, except for the offsets topic. */
const char *kafka_topic_name(const struct scenario *scenario, uint32_t topic);
/* Appends one line per topic, in the format that kafka_client.java reads. */
void kafka_format_topics(struct text *text, const struct scenario *scenario);

#endif
