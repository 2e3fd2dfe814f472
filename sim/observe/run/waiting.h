/* Decides which checks and objectives a wait for a healthy cluster leaves undecided. Waiting can
 * delay an outage until a window has ended or a client has stopped, and it lengthens the run, in
 * which counts of traffic then grow and mean latencies fall. It can also delay a roll past a fault
 * that was meant to follow it, which only gets a warning.
 *
 * A run reports these facts as samples, so that results files keep them for later objectives. */
#ifndef SIM_OBSERVE_RUN_WAITING_H
#define SIM_OBSERVE_RUN_WAITING_H

#include "sim/observe/run/state.h"

enum client_role { ROLE_WRITER, ROLE_READER, ROLE_CONSUMER, CLIENT_ROLES };

/* When and how often a client sends one kind of request. */
struct sending {
    const struct distribution *every; /* NULL if it sends none */
    uint64_t from_ns, until_ns;
};

struct sending sending_of(const struct client_plan *client, enum client_role role);

/* What waiting did to any of some runs. {0} is nothing. */
struct wait_effects {
    bool ended_early[WINDOWS_MAX]; /* the window ended while delayed work was unfinished */
    /* The earliest "until" of such a client at which delayed work was unfinished, or 0. */
    uint64_t stopped_ns[CLIENT_ROLES];
    double added_ns; /* the most that a run was lengthened; INFINITY if that is unknown */
    /* 1 + the position of the first timed fault that began during a roll, although the roll would
     * have been over without waiting; or 0. */
    uint32_t overtaken;
};

/* Returns the effects in one finished run. */
struct wait_effects wait_effects_of(const struct run *run);
/* Sets `sample` to the next one that describes the effects, or returns false. Start with *at = 0.
 */
bool wait_effects_next_sample(const struct wait_effects *effects, const struct scenario *scenario,
                              uint32_t *at, struct expectation_sample *sample);
/* Adds such a sample. Ignores all others. */
void wait_effects_add(struct wait_effects *effects, const struct scenario *scenario,
                      struct expectation_sample sample);

/* For a check or objective that holds, returns why it may hold only because of the wait, or NULL.
 * `finding` needs only its expectation, bound and value. */
const char *why_wait_leaves_undecided(const struct wait_effects *effects,
                                      const struct scenario *scenario,
                                      const struct expectation_result *finding);
/* Returns why the wait may have improved this metric of whole runs, or NULL. */
const char *why_wait_may_improve(const struct wait_effects *effects,
                                 const struct scenario *scenario, const struct metric_ref *ref);

#endif
