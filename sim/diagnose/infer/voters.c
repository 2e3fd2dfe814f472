/* Determines how many voters the cluster has, and whether the logs prove that number. */
#include "sim/diagnose/infer/parts.h"

/* If no line gives the number of voters, assume a number in this range. Assume more if the logs
 * name more members. */
enum { LEAST_VOTERS = 3, MOST_VOTERS = 5 };

static const struct fact *last_line_of_kinds(const struct logs *logs, uint64_t kinds)
{
    for (size_t i = logs->count; i-- > 0;)
        if (kinds >> logs->facts[i].kind & 1)
            return &logs->facts[i];
    return NULL;
}

static void mark_as_voter_unless_removed(struct logs *logs, uint64_t id)
{
    const struct search removal = {.kinds = KIND(REMOVED), .peer = id, .to = logs->count};
    struct member *member = logs_member(logs, id);
    if (member && !search_first(logs, &removal))
        member->is_voter = true;
}

/* Marks a candidate, and the members that it asked for votes, as voters. If the log ends with these
 * requests, some may be missing, so this marks nobody and returns false. */
static bool mark_asked_as_voters(struct logs *logs, const struct fact *campaign)
{
    const struct search own = {
        .kinds = ~(KIND(GRANT) | KIND(QUORUM)), .node = campaign->node, .to = logs->count};
    const struct fact *after = search_next(logs, &own, campaign);
    uint32_t count = 0;
    for (; after && after->kind == FACT_ASKED && after->peer;
         after = search_next(logs, &own, after))
        count++;
    if (!count || !after || logs->format->asks_in_one_line)
        return false;
    mark_as_voter_unless_removed(logs, campaign->node);
    for (const struct fact *fact = search_next(logs, &own, campaign); fact != after;
         fact = search_next(logs, &own, fact))
        mark_as_voter_unless_removed(logs, fact->peer);
    return true;
}

/* Returns true if this voter list may be incomplete. At startup, etcd adds the voters one by one
 * and logs the growing list each time. The log may be cut before the full list. */
static bool may_voter_list_be_partial(const struct logs *logs, const struct fact *list,
                                      uint32_t voters)
{
    const struct search earlier = {.kinds = KIND(VOTERS), .node = list->node, .to = logs->count};
    if (list->count != voters ||
        member_log_covers(logs, list->node, UINT64_MAX, list->high_ns + NS_PER_S))
        return false;
    for (const struct fact *fact = search_first(logs, &earlier); fact && fact < list;
         fact = search_next(logs, &earlier, fact))
        if (fact->count < list->count && fact->high_ns + NS_PER_S >= list->low_ns)
            return true;
    return false;
}

static uint32_t count_known_voters(const struct logs *logs)
{
    uint32_t count = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        count += logs->members[i].is_voter;
    return count;
}

void find_voters(struct incident *incident, struct logs *logs)
{
    /* try the last two campaigns, as the log may be cut in the middle of the last one */
    enum { ROUNDS = 2 };
    const uint64_t campaigns = KIND(CANDIDATE) | KIND(PRECANDIDATE);
    const struct fact *list = last_line_of_kinds(logs, KIND(VOTERS)),
                      *quorum = last_line_of_kinds(logs, KIND(QUORUM));
    const bool is_listed = count_known_voters(logs) > 0;
    bool were_asked = false;
    for (size_t i = logs->count, rounds = 0; i-- > 0 && rounds < ROUNDS && !were_asked;)
        if (campaigns >> logs->facts[i].kind & 1) {
            were_asked = mark_asked_as_voters(logs, &logs->facts[i]);
            rounds++;
        }
    incident->voters = count_known_voters(logs);
    incident->voters_known =
        incident->voters > 0 && (is_listed || incident->voters == logs->member_count) &&
        (were_asked || !list || !may_voter_list_be_partial(logs, list, incident->voters));
    incident->most_voters = incident->voters;
    if (incident->voters_known)
        return;
    incident->voters = (uint32_t)max_u64(logs->member_count, LEAST_VOTERS);
    incident->most_voters = (uint32_t)max_u64(logs->member_count, MOST_VOTERS);
    if (quorum && quorum->count && quorum->count <= VOTERS_MAX) {
        incident->voters = incident->most_voters = 2 * (uint32_t)quorum->count - 1;
        incident->quorum_known = true;
    }
}
