/* The interface of a system, such as etcd, that `raftsim live` can run. Each system has a line in
 * servers.def and a C file, which starts members and clients, and turns their output into trace
 * events. */
#ifndef SIM_LIVE_SERVERS_SYSTEM_H
#define SIM_LIVE_SERVERS_SYSTEM_H

#include "sim/live/lab/lab.h"
#include "sim/scenario/scenario.h"

/* An installation of a system, such as etcd, on this machine. */
struct server {
    const struct system *system;
    char path[1024];  /* the absolute path of its program or folder */
    char version[32]; /* such as "3.6.18" */
    char preset[32];  /* the preset that models this version, or "" */
};

/* One run's cluster of real processes. `lab` is its private network. There, node `id` is host `id`,
 * and client `n` is host node_count + n. */
struct deployment {
    const struct server *server;
    const struct scenario *scenario;
    struct lab *lab;
    uint64_t seed;
    bool holds_syncs; /* raftsim intercepts and delays each sync */
    /* Injected faults, indexed by [from][to]: the reason (enum disconnect) for which built-in node
     * `to` must refuse connections from `from`, such as a bad certificate. 0 means no fault. */
    uint8_t spoiled[LAB_HOSTS_MAX + 1][LAB_HOSTS_MAX + 1];
    void *state; /* private to the system: state_size bytes, initially zero */
    /* Receives each trace event that a log line yields. The event is about `record.node`, and its
     * `term` is 0 if the line has none. The kinds of event are:
     *
     * - STARTED: the node's Raft is running.
     * - BECAME_FOLLOWER, BECAME_CANDIDATE and so on: the node took that role; `term` is its own
     *   term. A candidate or pre-candidate gets another such event for each new campaign.
     * - FOLLOWS, VOTED, REFUSED, STEPPED_DOWN and TRANSFERRING, as in the simulator.
     * - DELIVERED: the node received a vote_reply, prevote_reply or timeout_now.
     * - COMMITTED: a leader committed an entry in its term; `index` is 0 if unknown.
     * - MEMBERS: the node applied the cluster's `index`-th membership change. In `value`, bit
     *   `id - 1` is set for each voter, and bit `LAB_HOSTS_MAX + id - 1` for each learner.
     *
     * With topics: BROKER_FENCED, BROKER_UNFENCED, PARTITION_DECIDED, PARTITION_CHANGED,
     * PARTITION_LED and PARTITION_LEFT. They have the same fields as in the simulator, except that
     * `value` of PARTITION_CHANGED is the ISR, with bit `id - 1` for each broker. */
    void (*emit)(void *context, struct record record);
    void *context;
};

struct write_ids {
    uint32_t *items;
    size_t count, room;
};

/* Describes how to run one kind of real server, such as etcd, and its clients.
 *
 * raftsim controls each client process with lines on standard input and output. The client first
 * prints "ready". The client answers each "write ID TARGET BYTES", in any order, with "ok ID",
 * "refused ID" (certainly not applied) or "unknown ID". TARGET is a node id. For a Kafka producer,
 * TARGET is a partition instead; partitions are numbered across all topics. The client prints
 * "denied NODE WHY" if a node refuses an administrative request, such as a membership change. Any
 * other output is the client's log.
 *
 * If the scenario has Kafka topics, one process (that of client 1) creates the topics and runs all
 * clients. That process reads "begin" at time 0, and "write ID TARGET BYTES CLIENT" for each write.
 * It prints "consumed ID CLIENT" for the last record of each partition that a consumer receives. */
struct system {
    const char *name, *help;
    size_t state_size;
    uint64_t start_ns; /* the longest that members and clients may need to start */
    /* If true, clients produce records to Kafka topics. Otherwise they propose Raft commands. */
    bool has_topics;
    bool shows_grants; /* a candidate logs each answer to its requests for votes */
    /* Leaders log each snapshot that they send, and followers log each that they restore. */
    bool shows_snapshots;
    /* If true, leaders log their first commit. Otherwise raftsim detects that commit by sending a
     * test write. */
    bool shows_commits;
    /* If true, all members start at once in the warm-up, the time before the run's clock starts.
     * Otherwise each starts when the previous one is running. */
    bool starts_together;
    bool starts_slowly; /* a start takes so much CPU time that it would disturb other runs */
    uint32_t inputs;    /* a bit for each supported input, such as 1u << RAFT_TRANSFER */
    /* Locates the installed server, and fills in its path, version and preset. `path` is the user's
     * choice, or NULL. */
    bool (*find)(struct server *server, const char *path, struct error *error);
    /* Returns true if this version can be configured with these options. Otherwise `*key` names the
     * obstacle: an option of cluster.raft, or the full path of another key. */
    bool (*accepts)(const struct server *server, const struct scenario *scenario,
                    const struct node_options *options, const char **key, struct error *error);
    /* Writes the member's settings into its folder and starts it. Must not wait until the member is
     * up. */
    bool (*start_member)(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error);
    /* Starts client `number`, counted from 1. Number client_count + 1 is an extra client that sends
     * test writes to new leaders, to detect their first commit. */
    bool (*start_client)(struct deployment *deployment, uint32_t number, struct error *error);
    /* Parses one line of a member's log, given without its newline. `read` and `start_client` are
     * NULL for built-in nodes, which talk to raftsim directly (see sim/live/member/report.h). */
    void (*read)(struct deployment *deployment, uint32_t id, const char *line);
    /* Called once all processes have started. Returns true if the cluster has reached its steady
     * state, which ends the warm-up. If NULL, the warm-up ends at once. */
    bool (*is_warm)(const struct deployment *deployment);
    /* Sends a member an operator's request: a leadership transfer, or the membership change in a
     * RAFT_PROPOSE. NULL for built-in nodes, and for systems that support neither request. */
    void (*operate)(struct deployment *deployment, uint32_t id, const struct raft_input *input);
    /* With topics: appends the ID of each write in broker `id`'s log of the partition. */
    bool (*read_partition)(const struct deployment *deployment, uint32_t id, uint32_t partition,
                           struct write_ids *ids, struct error *error);
    /* Returns the defaults that raftsim overrides although the scenario does not ask for it, as
     * NAME=VALUE. NULL if the system does not list them. */
    struct settings (*overridden_defaults)(const struct scenario *scenario);
    void (*close)(struct deployment *deployment); /* frees what `state` owns; may be NULL */
};

#define ROW(name) extern const struct system system_##name;
#include "sim/live/servers/servers.def"
#undef ROW

/* Looks up the system and locates its installation. `choice` is NAME or NAME=PATH. */
bool server_find(struct server *server, const char *choice, struct error *error);

#endif
