/* Runs a Raft node as a real process, with the built-in core, a log file, and TLS connections to
 * its peers; see sim/README.md. The files in io/ implement this header. Without Linux, libuv and
 * OpenSSL, the Makefile uses no_io.c instead. */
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
    const uint8_t *spoiled;              /* per peer: how dials to it must fail (enum disconnect) */
    const char *file;                    /* the path of the log file, which is created if missing */
    uint64_t seed;
    uint64_t origin_ns; /* a past time, by wall_ns, from which tick phases are counted */
    uint32_t id;
    uint32_t start; /* how often this node was started before */
    int listener;   /* a TCP socket that is bound to its address */
    /* If true, raftsim intercepts and delays this node's syncs. If false, the node itself makes
     * each sync last as long as the scenario's disk.fsync. */
    bool syncs_are_held;
};

/* Returns false if this build lacks the libraries. Then `error` names what to install, and the
 * functions below must not be called. */
bool builtin_nodes_are_available(struct error *error);

struct member_keys *member_keys_new(uint32_t node_count);
void member_keys_free(struct member_keys *keys);

/* Runs the node. It reads orders from standard input and writes reports to standard output (see
 * report.h). It exits with 0 on SIGTERM or at the end of the input, and with 1 after printing an
 * error. */
_Noreturn void member_run(const struct member_plan *plan);

#endif
