/* Small scenarios for the tables in test_advice_*.c, and a finished run of one. */
#ifndef TESTS_UNIT_ADVISED_H
#define TESTS_UNIT_ADVISED_H

#include "sim/explain/advice/advice.h"
#include "sim/explain/explain.h"

/* A Raft cluster without a preset, whose election timeout is 1 to 2 s. */
#define RAFT_WITH(cluster, options)                                                                \
    "'cluster': {" cluster ", 'raft': {'election_timeout': ['1s', '2s'], 'heartbeat': "            \
    "'100ms'" options "}}"
#define NODES(count) RAFT_WITH("'nodes': " #count, "")
#define OPTIONS(options) RAFT_WITH("'nodes': 3", ", " options)
#define PRESET(name, options) "'cluster': {'nodes': 3, 'raft': {'preset': '" name "'" options "}}"
/* The last three nodes are the controllers, and the others are brokers. */
#define KAFKA(nodes, topic)                                                                        \
    "'cluster': {'nodes': " #nodes ", 'controllers': 3, 'raft': {'preset': 'kraft-4.3'}}, "        \
    "'topics': [{'name': 't', 'partitions': 1, " topic "}]"
#define REPLICAS(count, in_sync)                                                                   \
    "'replication_factor': " #count ", 'min_insync_replicas': " #in_sync
#define PRODUCER(more) ", 'clients': [{'produce': {'topic': 't', 'every': '500ms'" more "}}]"

/* timeline[0] makes n1 the first leader, so the given entries begin at timeline[1]. */
#define THEN(entries) ", 'timeline': [{'at': '10ms', 'do': 'campaign', 'node': 'n1'}, " entries "]"
#define TIMELINE(entries) ", 'timeline': [" entries "]"
#define AND ", "
#define DO(at, action, more) "{'at': '" at "', 'do': '" action "', " more "}"
#define AT(at, action, node) DO(at, action, "'node': '" node "'")
#define FOR(at, action, node, length) DO(at, action, "'node': '" node "', 'for': '" length "'")
#define CRASH(nodes) DO("5s", "crash", "'node': [" nodes "]")

struct advised {
    struct scenario scenario;
    struct run *run;
    struct watch *watch;
    struct report report;
    struct explain_options options;
    struct explain explain;
    struct str_scope scope;
};

/* Runs the scenario that has these keys, for 30 s unless they give a duration. Opens a scope. */
struct advised *advised_run(const char *keys);
void advised_free(struct advised *advised);
/* Returns the fix's overrides, with ' for ". */
const char *advised_changes(const struct fix *fix);
/* Returns each row after the first as "[cause: text changes notes]". */
const char *advised_table(const struct advice *advice);
/* Fails unless `text` contains every part of `parts`, in order. " ... " separates the parts. A part
 * that begins with "!" must be absent from the whole text. */
void assert_says(const char *claim, const char *text, const char *parts);

#endif
