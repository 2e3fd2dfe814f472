/* Checks a member's claim to follow a leader against that leader's own log.
 *
 * Old versions of etcd's library log the sender of any reply with a higher term as the leader. */
#include <stdlib.h>

#include "sim/analysis/diagnose/infer/parts.h"
#include "sim/logs/collect.h"

/* Flags for what the logs show about one member in one term. */
enum {
    ENTERED = 1, /* its own log shows the start of the term */
    LEFT = 2,    /* its own log shows a later term in the same process */
    LED = 4,     /* it acted as the leader, or two members followed it */
};

struct progress {
    uint64_t term;
    const struct fact *higher_term; /* the last message that raised its term, or NULL */
};

static void set_term_flag(struct map *terms, uint64_t node, uint64_t term, uint64_t flag)
{
    *map_put(terms, node, term, 0) |= flag;
}

static void update_term_flags(struct map *terms, struct progress *own, const struct fact *fact)
{
    const uint64_t roles = KIND(CANDIDATE) | KIND(FOLLOWER) | KIND(FOLLOWS) | KIND(LEADER);
    if (fact->kind == FACT_START || fact->kind == FACT_BOOT)
        own->term = 0;
    if (fact->kind == FACT_LEADER || (fact->kind == FACT_FOLLOWS && fact->peer == fact->node))
        set_term_flag(terms, fact->node, fact->term, LED);
    if (fact->kind == FACT_QUORUM_LOST || fact->kind == FACT_TRANSFER ||
        fact->kind == FACT_HEARTBEAT_LATE)
        set_term_flag(terms, fact->node, own->term, LED);
    if (!(roles >> fact->kind & 1) || fact->term <= own->term)
        return;
    if (fact->kind == FACT_CANDIDATE || own->term)
        set_term_flag(terms, fact->node, fact->term, ENTERED);
    set_term_flag(terms, fact->node, own->term, LEFT);
    own->term = fact->term;
}

/* Returns a map from (member, term) to the flags ENTERED, LEFT and LED. */
static struct map collect_term_flags(const struct logs *logs)
{
    struct map terms = {0}, first_follower = {0};
    struct progress *sources = allocate(logs->source_count + 1, sizeof *sources);
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        struct progress *own = &sources[fact->source];
        const struct fact *raised_by = own->higher_term;
        update_term_flags(&terms, own, fact);
        if (fact->kind == FACT_HIGHER_TERM) {
            own->higher_term = fact;
            if (fact->by_leader)
                set_term_flag(&terms, fact->peer, fact->term, LED);
        }
        bool by_reply = raised_by && raised_by->by_reply && raised_by->peer == fact->peer &&
                        raised_by->term == fact->term;
        if (fact->kind == FACT_FOLLOWS && !by_reply &&
            *map_put(&first_follower, fact->peer, fact->term, fact->node) != fact->node)
            set_term_flag(&terms, fact->peer, fact->term, LED);
    }
    free(sources);
    map_close(&first_follower);
    return terms;
}

static bool is_claimed_leader_refuted(const struct logs *logs, const struct map *terms,
                                      const struct fact *claim)
{
    const uint64_t *flags = map_find(terms, claim->peer, claim->term);
    return flags && *flags & ENTERED && !(*flags & LED) &&
           (*flags & LEFT ||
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
            fact_drop(fact);
    }
    facts_remove_dropped(logs);
    map_close(&terms);
    map_close(&false_leaders);
}
