/* The parts of reading a scenario: one function for each part of the file, and the tables of
 * their fields, which the JSON Schema is made of. */
#ifndef SIM_SCENARIO_READ_H
#define SIM_SCENARIO_READ_H

#include "sim/scenario/bind.h"

enum {
    ITEMS_MAX = 10000,
    CLIENTS_MAX = 1000,
    KEYS_MAX = 1000000,
    LINKS_MAX = 1000,
    LOG_MAX = 1000000,
    TOPICS_MAX = 10000,
    PARTITIONS_MAX = 1000000,
};

/* Each reads one value into reader->scenario; `member` is not used. */
bool read_cluster(struct reader *reader, const cJSON *value, void *member);
bool read_nodes(struct reader *reader, const cJSON *value, void *member);
bool read_zones(struct reader *reader, const cJSON *value, void *member);
bool read_voters(struct reader *reader, const cJSON *value, void *member);
bool read_controllers(struct reader *reader, const cJSON *value, void *member);
bool read_never_lead(struct reader *reader, const cJSON *value, void *member);
bool read_arbiters(struct reader *reader, const cJSON *value, void *member);
bool read_delayed(struct reader *reader, const cJSON *value, void *member);
/* Refuses voters that never lead, and arbiters, where they cannot be simulated. Call it once the
 * whole scenario is bound. */
bool check_restrictions(const struct reader *reader, const cJSON *cluster);
bool read_learners(struct reader *reader, const cJSON *value, void *member);
bool read_brokers(struct reader *reader, const cJSON *value, void *member);
bool read_network(struct reader *reader, const cJSON *value, void *member);
bool read_disk(struct reader *reader, const cJSON *value, void *member);
bool read_clock(struct reader *reader, const cJSON *value, void *member);
bool read_topics(struct reader *reader, const cJSON *value, void *member);
bool read_elector(struct reader *reader, const cJSON *value, void *member);
bool read_clients(struct reader *reader, const cJSON *value, void *member);
bool read_timeline(struct reader *reader, const cJSON *value, void *member);
bool read_chaos(struct reader *reader, const cJSON *value, void *member);
bool read_windows(struct reader *reader, const cJSON *value, void *member);
bool read_sweep(struct reader *reader, const cJSON *value, void *member);
bool read_until(struct reader *reader, const cJSON *value, void *member);
/* These read into `member`: a struct condition, struct expectations. */
bool read_condition(struct reader *reader, const cJSON *value, void *member);
bool read_expect(struct reader *reader, const cJSON *value, void *member);
bool read_objectives(struct reader *reader, const cJSON *value, void *member);

/* Returns the name of a node's backend that lacks one of these bits of raft_backend.lacks, or NULL.
 */
const char *backend_lacking(const struct scenario *scenario, uint32_t abilities);
/* Returns true if this entry of "timeline" or "chaos" makes a node a learner. */
bool entry_adds_learner(const cJSON *entry);
/* Refuses pre_vote and check_quorum if the options ask for them and the node's library lacks them.
 */
bool check_settings(const struct reader *reader, const cJSON *options, uint32_t id);
/* Checks cluster.raft_by_preset. */
bool read_raft_by_preset(struct reader *reader, const cJSON *value, void *member);
/* Computes the options that an override with a preset gives node `id`. */
bool upgrade_by_override(struct reader *reader, const cJSON *override, uint32_t id,
                         struct node_options *options);
/* Fills each node's `upgrades`, and refuses a key that does not fit a preset which the node may
 * get. Call it once the cluster, the timeline and chaos have been read without an error. */
bool upgrades_read(struct reader *reader);
/* Adapts the upgrades to the nodes' backends and connections. Call it once these are chosen. */
void upgrades_complete(struct scenario *scenario);
/* Changes the options that the node's backend cannot follow. */
void adapt_options_to_backend(struct node_options *options, const struct raft_backend *backend);
/* For a node that does not run KRaft. Its options may still come from a KRaft preset, whose
 * election timeout is fixed (election_min == election_max). Other Rafts need random timeouts to
 * avoid split votes, so the maximum is then raised by a quarter. */
void randomize_fixed_timeout(struct raft_options *options);
/* Gives a backend to each node that has none; call it once the whole scenario is read. All nodes
 * run KRaft if their options ask for it, no node has another backend, and KRaft supports the
 * scenario. Otherwise the default is the ordinary Raft core. Fails if the scenario names the kraft
 * backend but cannot use it. */
bool choose_protocol(const struct reader *reader, const cJSON *cluster);
/* Gives `cluster` the times of its preset, once the network is known. */
void complete_times(struct reader *reader, const cJSON *cluster);
/* Who votes and who holds partitions, where "cluster" does not say it. */
bool complete_members(struct reader *reader, const cJSON *cluster);
/* What the network is like where the file says nothing of it. */
void network_default(struct scenario *scenario);
/* Who chooses leaders where the file does not say it. */
void elector_default(struct scenario *scenario);
/* Every partition's replicas are assigned to brokers, initially and after each reassignment, once
 * the rest of the scenario is read. */
bool lay_out(const struct reader *reader);
void topics_close(struct scenario *scenario);
/* Checks the name of a topic or group. */
bool check_kafka_name(const struct reader *reader, const cJSON *value, const char *name);
/* Frees what the timeline and chaos own; what the expectations own. */
void items_close(struct scenario *scenario);
void expectations_close(struct expectations *expectations);

bool read_connections(struct reader *reader, const cJSON *value, void *member);
/* Builds the scenario's TCP channels, and assigns each kind of message to one. Also computes how
 * long connections take to recover and which messages may have to wait, and sets the default limit
 * on entries per append. Call it once the whole scenario is read. */
void connections_build_channels(struct scenario *scenario);

/* May a node, a zone or a window have this name? Otherwise refuses `value`, or its key. */
bool check_name(const struct reader *reader, const cJSON *value, const char *name);

extern const struct field scenario_fields[], cluster_fields[], override_fields[], start_fields[],
    network_fields[], link_fields[], connection_fields[], interface_fields[], rule_fields[],
    disk_fields[], clock_fields[], client_fields[], propose_fields[], read_fields[],
    produce_fields[], consume_fields[], topic_fields[], elector_fields[], timeline_fields[],
    chaos_fields[], condition_fields[], sweep_fields[], measured_fields[], no_repair_fields[];

/* Begins the struct field of a key that has a reader of its own. */
#define PART(key, how, definition, text)                                                           \
    .name = key, .kind = FIELD_SPECIAL, .read = how, .schema = definition, .help = text

#endif
