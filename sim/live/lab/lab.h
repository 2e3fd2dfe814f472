/* A private network of hosts, each with at most one process. All of it lives in namespaces of the
 * calling process, has no route out, and ends with that process, also after SIGKILL. */
#ifndef SIM_LIVE_LAB_LAB_H
#define SIM_LIVE_LAB_LAB_H

#include "sim/base/base.h"
#include "sim/base/distribution.h"
#include "sim/base/text.h"

enum { LAB_HOSTS_MAX = 32, LINK_DELAYS_MAX = 4, LAB_MESSAGE_MAX = 65536 };

struct lab_plan {
    uint64_t seed;         /* of the delays */
    const char *data;      /* folder on a real disk for the hosts' files; NULL: in memory */
    uint32_t host_count;   /* hosts are 1 .. host_count */
    bool delays;           /* some link will have a delay or a limited bandwidth */
    uint64_t buffer_bytes; /* that may queue for the bandwidth of a link; more are dropped */
};

enum link_block { LINK_PASSES, LINK_DROPS, LINK_RESETS };

/* What happens to the packets from one host to another. {0}: nothing. */
struct lab_link {
    /* They add up; NULL ends the list. They must exist from before lab_open until lab_close. */
    const struct distribution *delays[LINK_DELAYS_MAX];
    uint64_t bandwidth;      /* bits a second; 0: no limit. It needs a lab with delays */
    uint64_t loss;           /* share of 2^64 */
    enum link_block packets; /* all of them */
    enum link_block dials;   /* those that open a connection */
};

/* A program, or a function that runs in a copy of the caller and returns the exit status. Its
 * standard input, output and error are a socket that keeps the bounds of each write: a read that is
 * too short for one loses the rest. */
struct lab_process {
    char *const *argv;
    char *const *environment; /* NAME=VALUE beside PATH and HOME; nothing else is inherited */
    int (*function)(void *context, uint32_t host);
    void *context;
};

enum lab_event_kind { LAB_TIME, LAB_OUTPUT, LAB_EXIT, LAB_INTERRUPT };

struct lab_event {
    uint64_t at_ns;    /* by wall_ns; of output: when it was written, not when it was read */
    const void *bytes; /* one write, 8-byte aligned; good until the next event */
    size_t size;       /* a write of more than LAB_MESSAGE_MAX comes in pieces */
    enum lab_event_kind kind;
    uint32_t host;
    int status; /* LAB_EXIT: as waitpid gives it */
};

/* How late the machine woke a process that slept for a few milliseconds at a time. */
struct lateness {
    uint64_t wakes, p99_ns, max_ns;
};

struct lab;

/* Moves the calling process into new namespaces, so it works once in a process. NULL: `error` names
 * the kernel setting that forbids it. From here on SIGINT and SIGTERM are only noted: after one,
 * each lab_wait returns LAB_INTERRUPT. */
struct lab *lab_open(const struct lab_plan *plan, struct error *error);
void lab_close(struct lab *lab);

/* IPv4, the same in every lab. */
struct short_text lab_address(uint32_t host);
/* An absolute path. The host's process starts there. */
const char *lab_folder(const struct lab *lab, uint32_t host);
bool lab_empty_folder(struct lab *lab, uint32_t host, struct error *error);

/* `links`: [from * (host_count + 1) + to]. They are in force when this returns, and have been since
 * about `*since_ns`. */
bool lab_set_links(struct lab *lab, const struct lab_link *links, uint64_t *since_ns,
                   struct error *error);

/* The host must have no process: none yet, or its LAB_EXIT was returned. */
bool lab_start(struct lab *lab, uint32_t host, const struct lab_process *process,
               struct error *error);
/* To the process and its children. */
void lab_signal(struct lab *lab, uint32_t host, int signal);
/* Writes to its standard input. Never blocks; false: it is gone, or far behind. */
bool lab_send(struct lab *lab, uint32_t host, const void *bytes, size_t size);

/* The next event in the order of time; LAB_TIME once `until_ns` has come and all output so far was
 * returned. The exit of a process follows all its output. */
struct lab_event lab_wait(struct lab *lab, uint64_t until_ns);
/* Since the last call. */
struct lateness lab_lateness(struct lab *lab);

#endif
