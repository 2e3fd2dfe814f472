/* A system that `raftsim live` can run: a row of servers.def and a file. It says how to start a
 * member and a client, and turns what they print into records. */
#ifndef SIM_LIVE_SERVERS_SYSTEM_H
#define SIM_LIVE_SERVERS_SYSTEM_H

#include "sim/live/lab/lab.h"
#include "sim/scenario/scenario.h"

/* A system as it is installed here. */
struct server {
    const struct system *system;
    char path[1024];  /* absolute; its program or folder */
    char version[32]; /* "3.6.18" */
    char preset[32];  /* the one that models this version; "": none */
};

/* One run. Node `id` is host `id` of the lab, and client `n` is host node_count + n. */
struct deployment {
    const struct server *server;
    const struct scenario *scenario;
    struct lab *lab;
    uint64_t seed;
    bool holds_syncs; /* the driver gives each sync its time */
    /* [from][to]: why the built-in node's dials are to be refused (enum disconnect). */
    uint8_t spoiled[LAB_HOSTS_MAX + 1][LAB_HOSTS_MAX + 1];
    void *state; /* the system's own: state_size bytes, zeroed */
    /* Takes what a line says of `record.node`. `term` 0: the line has none. Kinds:
     * STARTED: its Raft runs. BECAME_*: also each further campaign in the same role; `term` is its
     * own. FOLLOWS, VOTED, REFUSED, STEPPED_DOWN, TRANSFERRING. DELIVERED: a vote_reply,
     * prevote_reply or timeout_now. COMMITTED: a leader committed in its term; index 0: unknown.
     * MEMBERS: it applied the cluster's `index`-th change; `value` has bit `id - 1` for each voter,
     * and LAB_HOSTS_MAX bits higher for each learner.
     * With topics: BROKER_FENCED, BROKER_UNFENCED, PARTITION_DECIDED, PARTITION_CHANGED,
     * PARTITION_LED and PARTITION_LEFT, with the fields that the simulator gives them, except that
     * `value` of PARTITION_CHANGED is the ISR: bit `id - 1` for each broker. */
    void (*tell)(void *context, struct record record);
    void *context;
};

/* A client reads lines from its standard input and answers each on its standard output, in any
 * order: "write ID TARGET BYTES" with "ok ID", "refused ID" (surely not applied) or "unknown ID".
 * TARGET is a node, or for a producer a partition as the scenario counts them. It first prints
 * "ready", and "denied NODE WHY" if a node refuses a request of `operate`. Other lines are its log.
 *
 * With topics, the process of client 1 creates them and runs all clients. It reads "begin" at time
 * 0, and "write ID TARGET BYTES CLIENT". It prints "consumed ID CLIENT" for the last record of each
 * partition that a consumer receives. */
struct system {
    const char *name, *help;
    size_t state_size;
    uint64_t start_ns;    /* the longest that members and clients may need to start */
    bool has_topics;      /* its clients produce; otherwise they propose */
    bool shows_grants;    /* a candidate logs each answer to its requests for votes */
    bool shows_snapshots; /* those that a leader sends, and those that a follower restores */
    bool shows_commits;   /* otherwise a write to each new leader shows when it commits */
    /* In the warm-up. Otherwise a member starts when the one before it runs. */
    bool starts_together;
    bool starts_slowly; /* a start takes so much CPU time that it would disturb other runs */
    uint32_t inputs;    /* of actions, that its members can be given: see struct action */
    /* Fills in path, version and preset. `path` is the user's, or NULL. */
    bool (*find)(struct server *server, const char *path, struct error *error);
    /* Can this version be set up like this? If not, `*key` is the option of cluster.raft, or the
     * whole path of another key, that stands in the way. */
    bool (*accepts)(const struct server *server, const struct scenario *scenario,
                    const struct node_options *options, const char **key, struct error *error);
    /* Writes the member's settings into its folder and starts it. Must not wait for it. */
    bool (*start_member)(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error);
    /* Client client_count + 1 is not the scenario's: it probes new leaders. */
    bool (*start_client)(struct deployment *deployment, uint32_t number, struct error *error);
    /* One line that the member printed, without its end. NULL, like start_client: members report
     * their steps and take orders (sim/live/member/report.h). */
    void (*read)(struct deployment *deployment, uint32_t id, const char *line);
    /* All processes have started. Is the cluster as one that has long been running? The warm-up
     * lasts until it is. NULL: always. */
    bool (*is_warm)(const struct deployment *deployment);
    /* Asks a member for a transfer, or for the change of members in a RAFT_PROPOSE, as an operator
     * would. NULL: members take orders, or no inputs at all. */
    void (*operate)(struct deployment *deployment, uint32_t id, const struct raft_input *input);
    void (*close)(struct deployment *deployment); /* frees what `state` owns; may be NULL */
};

#define ROW(name) extern const struct system system_##name;
#include "sim/live/servers/servers.def"
#undef ROW

/* The rows of servers.def. */
size_t system_count(void);
const struct system *system_at(size_t index);

/* `choice` is NAME or NAME=PATH. */
bool server_find(struct server *server, const char *choice, struct error *error);

#endif
