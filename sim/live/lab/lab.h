/* A lab is a private network of hosts, each with at most one process. It exists only in namespaces
 * of the calling process, has no route to the outside, and ends with that process, even after
 * SIGKILL. */
#ifndef SIM_LIVE_LAB_LAB_H
#define SIM_LIVE_LAB_LAB_H

#include "sim/base/interval.h"
#include "sim/live/lab/hosts.h"

struct lab;

/* Returns true if this build can open a lab. Otherwise `error` explains that it needs Linux. */
bool lab_is_supported(struct error *error);

/* Opens a lab and moves the calling process into new namespaces, so a process can call this only
 * once. Returns NULL on failure. If a known kernel setting forbids the namespaces, `error` names
 * it. After this call, SIGINT and SIGTERM do not end the process, but make every lab_wait return
 * LAB_INTERRUPT. */
struct lab *lab_open(const struct lab_plan *plan, struct error *error);
void lab_close(struct lab *lab);

/* Returns the host's IPv4 address, which is the same in every lab. */
struct short_text lab_address(uint32_t host);
/* Returns the absolute path of the folder in which the host's process starts. */
const char *lab_folder(const struct lab *lab, uint32_t host);
bool lab_clear_folder(struct lab *lab, uint32_t host, struct error *error);

/* Configures all links; `links` is indexed by from * (host_count + 1) + to. The new settings are in
 * effect on return. */
bool lab_set_links(struct lab *lab, const struct lab_link *links, struct error *error);

/* Starts a process on the host. If the host had one before, lab_wait must have returned its
 * LAB_EXIT. */
bool lab_start(struct lab *lab, uint32_t host, const struct lab_process *process,
               struct error *error);
/* Sends a signal to the host's process and its children. */
void lab_signal(struct lab *lab, uint32_t host, int signal);
/* Writes to the standard input of the host's process, without blocking. Returns false if the
 * process is gone or its input buffer is full. */
bool lab_send(struct lab *lab, uint32_t host, const void *bytes, size_t size);

/* Returns true if this machine lets the lab intercept and delay fsync calls. Otherwise `error`
 * gives the reason. */
bool lab_can_delay_syncs(struct error *error);
/* Lets an intercepted fsync of the host's current process proceed. */
void lab_resume_fsync(struct lab *lab, uint32_t host, uint64_t sync);

/* Waits for the next event, in time order. Returns LAB_TIME once `until_ns` has passed and all
 * output so far has been returned. The exit of a process follows all its output. */
struct lab_event lab_wait(struct lab *lab, uint64_t until_ns);
/* Works like lab_wait, but never returns an event that happened after `until_ns`, even if the call
 * is made later. It returns LAB_TIME instead. */
struct lab_event lab_wait_deferring_later_events(struct lab *lab, uint64_t until_ns);
/* Returns the machine's scheduling delays since the last call, and resets the statistics. */
struct lateness lab_take_scheduling_delays(struct lab *lab);
/* Pops the oldest period in which the machine was too busy to wake a process on time. Its times are
 * by the monotonic clock. Returns false if there is none. */
bool lab_pop_machine_stall(struct lab *lab, struct interval *stall);

#endif
