#include "sim/diagnose/infer/incident.h"

const struct cause_texts *leader_loss_texts(enum lost_cause cause)
{
    static const struct cause_texts all[] = {
#define X(id, name, row, sentence, noun) {name, row, sentence, noun},
        LOST_CAUSES(X)
#undef X
    };
    must(cause < LOST_COUNT);
    return &all[cause];
}

enum lost_cause outage_sole_possible_cause(const struct logged_outage *outage)
{
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible == UINT32_C(1) << cause)
            return cause;
    return LOST_COUNT;
}

struct logged_campaign *campaign_of(const struct incident *incident, uint64_t node, uint64_t term,
                                    bool prevote)
{
    const uint64_t *latest = map_find(&incident->latest, node, term << 1 | prevote);
    return latest ? &incident->campaigns[*latest - 1] : NULL;
}

#define SETTINGS                                                                                   \
    (KIND(NAME) | KIND(SELF) | KIND(ADDED) | KIND(ADDRESS) | KIND(VOTERS) | KIND(VOTER) |          \
     KIND(BOOT) | KIND(JOINS) | KIND(JOINED))

bool is_startup_preamble(const struct logs *logs, const struct fact *fact)
{
    const struct search own = {.kinds = ~SETTINGS, .node = fact->node, .to = logs->count};
    const struct fact *next = search_next(logs, &own, fact);
    return SETTINGS >> fact->kind & 1 ||
           (fact->kind == FACT_FOLLOWER && next && next->kind == FACT_START);
}

bool suggests_peer_exited(const struct fact *fact)
{
    return fact->reason == REASON_GONE || fact->reason == REASON_REFUSED;
}

bool is_long_stall(const struct incident *incident, const struct fact *fact)
{
    return (fact->kind == FACT_SYNC_SLOW || fact->kind == FACT_HEARTBEAT_LATE) &&
           fact->took_ns >= incident->election_ns / 2;
}

/* Counts the voters that are doing `activity`, such as following, at the end of the logs. */
uint32_t count_voters(const struct end *end, const struct incident *incident,
                      enum activity activity)
{
    uint32_t count = 0;
    for (size_t i = 0; i < incident->logs->member_count; i++)
        count += end->member_states[i].is_voter && end->member_states[i].activity == activity;
    return count;
}
