/* Runs a Raft node as a real process, with raftsim's own Raft implementation, a log file, and TLS
 * connections to its peers; see sim/README.md. The files in io/ implement this header. Without
 * Linux, libuv and OpenSSL, the Makefile uses no_io.c instead. */
#ifndef SIM_LIVE_MEMBER_MEMBER_H
#define SIM_LIVE_MEMBER_MEMBER_H

#include <netinet/in.h>

#include "sim/scenario/scenario.h"

/* The cluster id, keys and certificates with which the nodes authenticate each other. */
struct member_keys;

struct member_plan {
    const struct scenario *scenario;
    const struct node_options *options;
    const struct member_keys *keys;
    const struct sockaddr_in *addresses; /* indexed by node id, 1 .. node_count */
    /* Injected faults, indexed by peer id: the reason (enum disconnect) for which that peer must
     * refuse this node's connections, such as a bad certificate. 0 means no fault. */
    const uint8_t *spoiled;
    const char *file; /* the path of the log file, which is created if missing */
    uint64_t seed;
    /* A past wall_ns() time, the same for all nodes. The offset of each node's Raft ticks is
     * measured from this time. */
    uint64_t origin_ns;
    uint32_t id;
    uint32_t start; /* how often this node was started before */
    int listener;   /* a TCP socket that is bound to its address */
    /* If true, raftsim intercepts and delays this node's syncs. If false, the node itself makes
     * each sync last as long as the scenario's disk.fsync. */
    bool syncs_are_held;
};

/* Returns false if raftsim was built without Linux, libuv or OpenSSL 3. In that case `error` names
 * what to install, and the functions below must not be called. */
bool builtin_nodes_are_available(struct error *error);

struct member_keys *member_keys_new(uint32_t node_count);
void member_keys_free(struct member_keys *keys);

/* Runs the node. It reads raftsim's commands from standard input, and reports its state and events
 * on standard output (see report.h). It exits with 0 on SIGTERM or at the end of the input, and
 * with 1 after printing an error. */
_Noreturn void member_run(const struct member_plan *plan);

#endif
