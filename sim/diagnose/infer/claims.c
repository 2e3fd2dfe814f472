/* Checks a member's claim to follow a leader against that leader's own log.
 *
 * Old versions of etcd's library log the sender of any reply with a higher term as the leader. */
#include <stdlib.h>

#include "sim/diagnose/infer/parts.h"
#include "sim/logs/collect.h"

/* Flags for what the logs show about one member in one term. */
enum {
    ENTERED_TERM = 1, /* the member's own log shows it entering the term */
    LEFT_TERM = 2,    /* the member's own log shows a later term in the same process */
    LED_IN_TERM = 4,  /* the member acted as the leader, or two members followed it */
};

/* The term that one member's log has reached so far. */
struct term_progress {
    uint64_t term;
    const struct fact *higher_term_line; /* the last message that raised its term, or NULL */
};

static void set_term_flag(struct map *terms, uint64_t node, uint64_t term, uint64_t flag)
{
    *map_put(terms, node, term, 0) |= flag;
}

/* Records in `terms` whether the log line shows its writer entering, leaving or leading a term.
 * Also updates the writer's current term in `own`. */
static void record_term_entered_left_or_led(struct map *terms, struct term_progress *own,
                                            const struct fact *fact)
{
    const uint64_t roles = KIND(CANDIDATE) | KIND(FOLLOWER) | KIND(FOLLOWS) | KIND(LEADER);
    if (fact->kind == FACT_START || fact->kind == FACT_BOOT)
        own->term = 0;
    if (fact->kind == FACT_LEADER || (fact->kind == FACT_FOLLOWS && fact->peer == fact->node))
        set_term_flag(terms, fact->node, fact->term, LED_IN_TERM);
    if (fact->kind == FACT_QUORUM_LOST || fact->kind == FACT_TRANSFER ||
        fact->kind == FACT_HEARTBEAT_LATE)
        set_term_flag(terms, fact->node, own->term, LED_IN_TERM);
    if (!(roles >> fact->kind & 1) || fact->term <= own->term)
        return;
    if (fact->kind == FACT_CANDIDATE || own->term)
        set_term_flag(terms, fact->node, fact->term, ENTERED_TERM);
    set_term_flag(terms, fact->node, own->term, LEFT_TERM);
    own->term = fact->term;
}

/* Returns a map from (member, term) to flags that say whether the member entered that term, left it
 * for a later term, and led in it. */
static struct map collect_term_flags(const struct logs *logs)
{
    struct map terms = {0}, first_follower = {0};
    struct term_progress *sources = allocate(logs->source_count + 1, sizeof *sources);
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        struct term_progress *own = &sources[fact->source];
        const struct fact *raised_by = own->higher_term_line;
        record_term_entered_left_or_led(&terms, own, fact);
        if (fact->kind == FACT_HIGHER_TERM) {
            own->higher_term_line = fact;
            if (fact->by_leader)
                set_term_flag(&terms, fact->peer, fact->term, LED_IN_TERM);
        }
        bool by_reply = raised_by && raised_by->by_reply && raised_by->peer == fact->peer &&
                        raised_by->term == fact->term;
        if (fact->kind == FACT_FOLLOWS && !by_reply &&
            *map_put(&first_follower, fact->peer, fact->term, fact->node) != fact->node)
            set_term_flag(&terms, fact->peer, fact->term, LED_IN_TERM);
    }
    free(sources);
    map_close(&first_follower);
    return terms;
}

/* Returns true if the line `claim` says that its writer follows a leader, but the logs show that
 * this supposed leader was in that term and did not lead. */
static bool is_claimed_leader_refuted(const struct logs *logs, const struct map *terms,
                                      const struct fact *claim)
{
    const uint64_t *flags = map_find(terms, claim->peer, claim->term);
    return flags && *flags & ENTERED_TERM && !(*flags & LED_IN_TERM) &&
           (*flags & LEFT_TERM ||
            member_log_covers(logs, claim->peer, claim->low_ns, claim->high_ns + NS_PER_S));
}

void drop_refuted_leaders(struct logs *logs)
{
    if (logs->format->terms_before) /* terms are only guessed, so they prove nothing */
        return;
    struct map terms = collect_term_flags(logs), false_leaders = {0};
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->kind != FACT_FOLLOWS && fact->kind != FACT_LEADER_LOST)
            continue;
        uint64_t *false_leader = map_put(&false_leaders, fact->node, 0, 0);
        if (fact->old == *false_leader)
            fact->old = 0;
        *false_leader = 0;
        if (fact->kind == FACT_FOLLOWS && is_claimed_leader_refuted(logs, &terms, fact)) {
            *false_leader = fact->peer;
            fact->kind = FACT_LEADER_LOST;
            fact->peer = 0;
        }
        if (fact->kind == FACT_LEADER_LOST && !fact->old)
            parsed_line_drop(fact);
    }
    logs_remove_dropped_lines(logs);
    map_close(&terms);
    map_close(&false_leaders);
}
