/* The records of a run on their way to its observers, and what observers say back. */
#ifndef SIM_CLUSTER_STREAM_H
#define SIM_CLUSTER_STREAM_H

#include "sim/cluster/exchange.h"
#include "sim/cluster/state.h"
#include "sim/cluster/unanswered.h"
#include "sim/record.h"

/* The rule that is broken when an implementation cannot go on (RAFT_FAILED): no invariant judges
 * it, the node's output says so. */
#define LIBRARY_FAILED "library-failed"

/* Then LIBRARY_FAILED can only be the failure of the user's elector. */
bool only_elector_is_own(const struct scenario *scenario);
/* "SAFETY BROKEN", "LIBRARY FAILED" or "ELECTOR FAILED". */
const char *rule_headline(const struct scenario *scenario, const char *rule);

/* In continue_after: every rule but those that show lost data. */
#define UNTIL_LOSS "until-loss"

/* The verdict of an invariant. The first ends the run, unless the scenario continues after it. */
struct judge {
    bool broken;
    const char *rule;
    uint64_t at_ns;
    struct raft_set nodes;
    char detail[240];
    char sentence[240];        /* the detail for pages, which say "epoch" for KRaft's terms */
    uint16_t own_from, own_to; /* the part of `detail` that a failed library wrote, or 0 and 0 */
};

/* True if the run stopped because the user's code failed, rather than at a safety rule. */
bool judge_library_failed(const struct judge *judge);

/* Who wants to see records. */
struct subscription {
    void (*observe)(void *state, const struct cluster_state *cluster, const struct record *record);
    void *state;
    uint64_t messages; /* of sent, delivered, lost, duplicated: only these kinds of message, a bit
                          each; 0: all */
};

/* Records of messages, the first kinds, have an audience for each kind of message. */
enum {
    MESSAGE_RECORDS = RECORD_DUPLICATED + 1,
    AUDIENCES = MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + RECORD_KINDS
};
static inline size_t audience_of(uint8_t kind, uint8_t message)
{
    return kind < MESSAGE_RECORDS ? (size_t)kind * RAFT_MSG_KINDS + message
                                  : (size_t)MESSAGE_RECORDS * (RAFT_MSG_KINDS - 1) + kind;
}

/* Subscriptions in their order, as many as a word has bits. When there are more, the last one
 * passes records on to the next group, so a run with few observers pays nothing for the chain. */
enum { GROUP_SIZE = 64 };
struct subscription_group {
    uint64_t audience[AUDIENCES]; /* see audience_of: which subscriptions, a bit each */
    struct subscription subscriptions[GROUP_SIZE];
    uint32_t count;
    struct subscription_group *next; /* in use if count is GROUP_SIZE; kept for the next run */
};

struct stream {
    bool stopped; /* a rule is broken, `until` is met or a target was missed: no more events */
    uint64_t deadline_ns; /* see cluster_wake_by */
    struct trace_hash hash;
    /* How many records of messages: [message * MESSAGE_RECORDS + kind of record]. */
    uint64_t fates[RAFT_MSG_KINDS * MESSAGE_RECORDS];
    struct unanswered unanswered; /* for sim/observe/judge/stall.h */
    struct subscription_group first;
    struct judge judge;
    struct exchange_text blamed; /* the answer of a user's elector that broke the first rule */
    struct judge *damage;        /* other rules that broke after `judge`, in that order */
    uint32_t damage_count;
    size_t damage_room;
    struct user_line *user_lines; /* sim/cluster/user_log.h; NULL until one is logged */
    uint64_t user_line_count, user_lines_unbroken; /* of this run; before a rule broke */
    struct judge *accepted; /* rules that broke and that the scenario accepts; never in `judge` */
    uint32_t accepted_count;
    size_t accepted_room;
    /* The driver takes a step at that time. */
    void (*alarm)(void *driver, uint64_t at_ns);
    void *driver;
};

/* Forgets the last run and its observers. */
void stream_open(struct stream *stream);
void stream_free(struct stream *stream);
void stream_notify(const struct cluster_state *cluster, const struct record *record);

/* Something has happened now. All its observers have seen it when this returns. Always inline: of
 * a record that nobody wants, as most messages' are, only the words of its hash are made. `stream`
 * is that of the cluster; a driver that embeds it saves the load. */
__attribute__((always_inline)) static inline void
stream_emit(struct stream *stream, const struct cluster_state *cluster, struct record record)
{
    record.at_ns = cluster->now_ns;
    if (trace_hashes[record.kind])
        trace_hash_add(&stream->hash, &record);
    if (record.kind < MESSAGE_RECORDS) /* counted here, for most messages have no observer */
        stream->fates[record.message * MESSAGE_RECORDS + record.kind]++;
    unanswered_add(&stream->unanswered, &record);
    bool wanted = stream->first.audience[audience_of(record.kind, record.message)] != 0;
    if (__builtin_expect(wanted, record.kind >= MESSAGE_RECORDS)) {
        struct record kept = record; /* a copy: else the record itself would have to be in memory */
        stream_notify(cluster, &kept);
    }
}

/* Observers, any number of them, are called in the order in which they subscribed. `kinds`: see
 * KINDS; NULL: none. */
void cluster_subscribe(const struct cluster_state *cluster, const uint8_t *kinds,
                       struct subscription subscription);
/* An invariant is broken: the run ends after this event, unless the scenario continues after that
 * rule or accepts it. `a` and `b` are ids of nodes, 0 = none. */
void cluster_break(const struct cluster_state *cluster, const char *rule, uint32_t a, uint32_t b,
                   const char *format, ...) __attribute__((format(printf, 5, 6)));
/* The node's library cannot go on (RAFT_FAILED). */
void cluster_library_failed(const struct cluster_state *cluster, uint32_t id,
                            const struct raft_output *output);

/* How the rule was broken, first or later; NULL: it was not. */
const struct judge *stream_find_break(const struct stream *stream, const char *rule);
/* The first break that shows committed or acknowledged data to be gone, or NULL. */
const struct judge *stream_find_loss(const struct stream *stream);

/* An observer wants to look at the cluster after the first step at or after that time. */
static inline void cluster_wake_by(const struct cluster_state *cluster, uint64_t at_ns)
{
    cluster->stream->deadline_ns = min_u64(cluster->stream->deadline_ns, at_ns);
}

/* So that an observer's deadline ends a silence. */
static inline void cluster_alarm(const struct cluster_state *cluster, uint64_t at_ns)
{
    cluster->stream->alarm(cluster->stream->driver, at_ns);
}

#endif
