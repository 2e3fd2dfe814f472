/* Tracks the set of voters (KIP-853). A change adds or removes one voter, and takes effect as soon
 * as it is in the log. All other nodes are observers. */
#include "raft/kraft/kraft.h"
#include "raft/room.h"

/* Returns this node's state for the voter `id`, or NULL if `id` is not a voter. */
struct kraft_voter *kraft_voter(const struct kraft *kraft, uint32_t id)
{
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        if (kraft->voters[i].id == id)
            return &kraft->voters[i];
    return NULL;
}

/* Makes kraft->voters match the current members, and keeps the state of the voters that remain. */
static void sync_voter_table(struct kraft *kraft)
{
    const struct raft_set *ids = &kraft->members.voters;
    uint32_t count = 0;
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        if (raft_set_has(ids, kraft->voters[i].id))
            kraft->voters[count++] = kraft->voters[i];
    kraft->voter_count = count;
    kraft->voters =
        room_for(kraft->voters, &kraft->voter_room, raft_set_count(ids), sizeof *kraft->voters);
    for (uint32_t id = raft_set_next(ids, 0); id; id = raft_set_next(ids, id))
        if (!kraft_voter(kraft, id))
            kraft->voters[kraft->voter_count++] = (struct kraft_voter){.id = id};
    kraft->votes = raft_set_has(ids, kraft->id);
}

uint64_t kraft_replay_voter_changes(const struct kraft *kraft, uint64_t index,
                                    struct raft_members *members)
{
    const struct raft_log *log = &kraft->log;
    struct raft_set fresh = {{0}};
    uint64_t from = kraft->base_from;
    for (size_t i = 0; i < log->change_count && log->changes[i] <= index; i++) {
        from = log->changes[i];
        struct raft_change change = raft_change_of(log_entry(log, from).id);
        members_change(members, &change, &fresh);
    }
    return from;
}

void kraft_reload_voters(struct kraft *kraft)
{
    kraft->members = kraft->base;
    kraft->view.configured = kraft_replay_voter_changes(kraft, kraft->log.last, &kraft->members);
    sync_voter_table(kraft);
}

/* Allows a voter change only once the previous change and the epoch's first record are
 * committed. Without this rule, two leaders could get disjoint majorities. A new voter must
 * first have caught up as an observer. */
bool kraft_allows_change(const struct kraft *kraft, uint64_t id)
{
    struct raft_change change = raft_change_of(id);
    struct raft_members next = kraft->members;
    struct raft_set fresh = {{0}};
    must(change.count == 1 && change.transition == RAFT_TRANSITION_AUTO);
    if (kraft->view.commit < kraft->epoch_start || kraft->view.commit < kraft->view.configured)
        return false;
    if (change.steps[0].kind == RAFT_ADD_VOTER &&
        !raft_set_has(&kraft->caught_up, change.steps[0].node))
        return false;
    return !members_change(&next, &change, &fresh);
}
