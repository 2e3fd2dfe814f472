/* Delivers a run's trace events (struct record) to its observers, and stores the broken rules that
 * they report. Observers run synchronously, in the order in which they subscribed. */
#ifndef SIM_CLUSTER_STREAM_H
#define SIM_CLUSTER_STREAM_H

#include "sim/base/sentence.h"
#include "sim/base/str.h"
#include "sim/cluster/exchange.h"
#include "sim/cluster/state.h"
#include "sim/cluster/unanswered.h"
#include "sim/record.h"

/* The pseudo-rule under which a failure of the user's code (RAFT_FAILED) is reported. No invariant
 * check produces it. */
#define LIBRARY_FAILED "library-failed"

/* Returns true if the elector is the scenario's only user code. A LIBRARY_FAILED report is then
 * about the elector. */
bool only_elector_is_user_code(const struct scenario *scenario);

/* With this name in a scenario's `continue_after`, the run continues after any broken rule, until
 * data is lost or the user's code fails. */
#define UNTIL_LOSS "until-loss"

/* Describes a broken rule. The first broken rule ends the run, unless the scenario's
 * `continue_after` covers it. */
struct judge {
    bool broken;
    const char *rule;
    uint64_t at_ns;
    struct raft_set nodes;
    char detail[SENTENCE_SIZE];
    /* `detail` as shown to users, with "epoch" instead of "term" for KRaft. */
    char sentence[SENTENCE_SIZE];
    /* The byte range of `detail` that holds an error message written by the user's library. Both
     * are 0 if there is no such message. */
    uint16_t own_from, own_to;
    /* For LIBRARY_FAILED, the byte range of `detail` that says what the user's code did. It leaves
     * out the node's name and the quoted output. */
    uint16_t what_from, what_to;
};

/* True if the run stopped because the user's code failed, rather than at a safety rule. */
bool judge_library_failed(const struct judge *judge);

/* An observer's callback, and the state that is passed to it. */
struct subscription {
    void (*observe)(void *state, const struct cluster_state *cluster, const struct record *record);
    void *state;
    /* Limits trace events about messages (sent, delivered, lost, duplicated) to this mask of
     * message kinds; 0 means all kinds. */
    uint64_t messages;
};

/* A callback for each step of a simulated node, after the records of its changes of state and
 * before its output is carried out. No record shows a message until it leaves, which may be much
 * later. */
struct step_subscription {
    void (*observe)(void *state, uint32_t id, const struct raft_input *input,
                    const struct raft_output *output);
    void *state;
};

/* An audience is the set of subscribers to one kind of trace event. Events about messages, which
 * come first in enum record_kind, have a separate audience for each message kind. */
enum {
    MESSAGE_RECORDS = RECORD_DUPLICATED + 1,
    AUDIENCES = MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + RECORD_KINDS
};
/* Returns the index in subscription_group.audience, the subscriber masks, for this kind of trace
 * event. `message` is the message kind, and matters only for events about messages. */
static inline size_t audience_of(uint8_t kind, uint8_t message)
{
    return kind < MESSAGE_RECORDS ? (size_t)kind * RAFT_MSG_KINDS + message
                                  : (size_t)MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + kind;
}

/* A group holds up to 64 subscriptions, so that a set of them fits in one bit mask. If a run needs
 * more, the last subscription forwards trace events to the next group. Runs with few observers pay
 * nothing for this forwarding. */
enum { GROUP_SIZE = 64 };
struct subscription_group {
    uint64_t audience[AUDIENCES]; /* a mask of subscriptions for each audience_of() index */
    struct subscription subscriptions[GROUP_SIZE];
    struct subscription outsiders[GROUP_SIZE]; /* see cluster_subscribe */
    uint32_t count;
    struct subscription_group *next; /* in use if count is GROUP_SIZE; kept for the next run */
};

struct stream {
    /* The run must end: a rule was violated, the scenario's `until` is met, or a required
     * timeline entry found nothing to act on, such as a crash of the leader while there is no
     * leader. */
    bool stopped;
    /* When observers next check their deadlines; see cluster_check_deadlines_by. */
    uint64_t deadline_ns;
    struct trace_hash hash;
    /* Counts sent, delivered, lost and duplicated messages, at [message kind * MESSAGE_RECORDS +
     * record kind]. */
    uint64_t fates[RAFT_MSG_KINDS * MESSAGE_RECORDS];
    struct unanswered unanswered; /* for sim/observe/judge/stall.h */
    struct step_subscription steps;
    struct subscription_group first;
    struct judge judge; /* the run's first violation, if judge.broken is set */
    /* The call and answer of a user's elector that are blamed for the run's first violation. */
    struct exchange_text blamed;
    struct judge *damage; /* later violations of other rules, oldest first */
    uint32_t damage_count;
    size_t damage_room;
    struct user_line *user_lines; /* ring of log lines (user_log.h); NULL until one is logged */
    /* The number of lines logged in this run, and how many of them came before a rule broke. */
    uint64_t user_line_count, user_lines_unbroken;
    struct judge *accepted; /* rules that broke and that the scenario accepts; never in `judge` */
    uint32_t accepted_count;
    size_t accepted_room;
    /* Schedules an event at `at_ns` in the driver, which runs the simulated or real cluster. */
    void (*alarm)(void *driver, uint64_t at_ns);
    void *driver;
    struct heap *heap; /* has the run's whole state; NULL if that cannot be saved */
    bool is_branch;    /* the run continues from a saved state */
};

/* Resets the stream for a new run, and removes all subscriptions. */
void stream_open(struct stream *stream);
void stream_free(struct stream *stream);
void stream_notify(const struct cluster_state *cluster, const struct record *record);

/* Stamps the trace event with the current time, hashes it, and passes it to its observers before
 * returning. Most message events have no observer, so this is always inlined to make them cheap.
 * `stream` must be cluster->stream; passing it saves a load. */
__attribute__((always_inline)) static inline void
stream_emit(struct stream *stream, const struct cluster_state *cluster, struct record record)
{
    record.at_ns = cluster->now_ns;
    if (trace_hashes[record.kind])
        trace_hash_add(&stream->hash, &record);
    if (record.kind < MESSAGE_RECORDS) /* counted here because most messages have no observer */
        stream->fates[record.message * MESSAGE_RECORDS + record.kind]++;
    track_unanswered_messages(&stream->unanswered, &record);
    bool wanted = stream->first.audience[audience_of(record.kind, record.message)] != 0;
    if (__builtin_expect(wanted, record.kind >= MESSAGE_RECORDS)) {
        struct record kept = record; /* the copy lets the compiler keep `record` in registers */
        stream_notify(cluster, &kept);
    }
}

/* Subscribes an observer to the kinds of trace event in `kinds` (see KINDS); NULL means none.
 * Observers are called in the order in which they subscribed, and their number is unlimited.
 * One that subscribes from outside the run's heap is called outside it, and sees no branch. */
void cluster_subscribe(const struct cluster_state *cluster, const uint8_t *kinds,
                       struct subscription subscription);
/* Subscribes an observer to the steps of all nodes. A run has at most one. */
void cluster_subscribe_to_steps(const struct cluster_state *cluster,
                                struct step_subscription subscription);
/* Reports a broken invariant. The run ends after this event, unless the scenario accepts the rule
 * or continues after it. `a` and `b` are the nodes involved, or 0. Use cluster_break. */
void cluster_store_violation(const struct cluster_state *cluster, const char *rule, uint32_t a,
                             uint32_t b, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* Makes the call, and then frees the strings of its arguments. A rule that does not end the run can
 * break at every event, so these strings must not wait for the end of the run. */
#define IN_OWN_SCOPE(call)                                                                         \
    do {                                                                                           \
        const struct str_scope own_scope = str_scope_begin();                                      \
        call;                                                                                      \
        str_scope_end(own_scope);                                                                  \
    } while (0)
#define cluster_break(...) IN_OWN_SCOPE(cluster_store_violation(__VA_ARGS__))
/* Reports that the user's code on node `id` has failed, in the sentence "WHO WHAT". Returns the
 * report, or NULL if it was not stored. */
struct judge *cluster_user_code_failed(const struct cluster_state *cluster, uint32_t id,
                                       const char *who, const char *what);
/* Reports that the node's library has failed (RAFT_FAILED). */
void cluster_library_failed(const struct cluster_state *cluster, uint32_t id,
                            const struct raft_output *output);

/* Returns how the named rule was broken in this run, or NULL if it was not. */
const struct judge *stream_find_violation(const struct stream *stream, const char *rule);
/* Returns the first broken rule that shows a loss of committed or acknowledged data, or NULL. */
const struct judge *stream_find_loss(const struct stream *stream);

/* Asks for the observers' deadlines to be checked as soon as the run has reached `at_ns`. The check
 * happens only after an event, so it may be late in an idle cluster. Use cluster_schedule_wakeup to
 * schedule such an event. */
static inline void cluster_check_deadlines_by(const struct cluster_state *cluster, uint64_t at_ns)
{
    cluster->stream->deadline_ns = min_u64(cluster->stream->deadline_ns, at_ns);
}

/* Schedules an event at `at_ns`, so that an observer's deadline is checked on time even in an idle
 * cluster. */
static inline void cluster_schedule_wakeup(const struct cluster_state *cluster, uint64_t at_ns)
{
    cluster->stream->alarm(cluster->stream->driver, at_ns);
}

#endif
