/* Who takes part, as a compact list by ascending id and a table from id to place. */
#include "raft/core.h"

#include <string.h>

#include "raft/heap.h"

/* Room for all members, by position and by id. Rings of an earlier life stay with their slots. */
static void reserve_peers(struct core *core, uint32_t count, uint32_t greatest)
{
    if (count > core->peer_room) {
        core->peers = reallocate(core->peers, count, sizeof *core->peers);
        core->voters = reallocate(core->voters, count, sizeof *core->voters);
        memset(core->peers + core->peer_room, 0, (count - core->peer_room) * sizeof *core->peers);
        core->peer_room = count;
    }
    if (greatest + 1 > core->slot_room) {
        core->slot_room = greatest + 1;
        core->slots = reallocate(core->slots, core->slot_room, sizeof *core->slots);
    }
    core->slot_count = greatest + 1;
    memset(core->slots, 0, core->slot_count * sizeof *core->slots);
}

static void add_peer(struct core *core, uint32_t id)
{
    struct peer *peer = &core->peers[core->peer_count];
    struct inflight inflight = peer->inflight;
    inflight.start = inflight.count = 0;
    must(id < core->slot_count && core->peer_count < core->peer_room);
    bool in = raft_set_has(&core->members.voters, id),
         out = raft_set_has(&core->members.outgoing, id);
    int part = (in ? PEER_INCOMING : 0) | (out ? PEER_OUTGOING : 0);
    *peer = (struct peer){
        .id = id, .part = (uint8_t)(part ? part : PEER_LEARNER), .inflight = inflight};
    peer->arbiter = core->has_arbiters && raft_set_has(&core->restrictions->arbiters, id);
    progress_reset(peer, core->log.last + 1);
    core->ballot.size[0] += in;
    core->ballot.size[1] += out;
    if (part)
        core->voters[core->voter_count++] = (uint16_t)core->peer_count;
    core->slots[id] = (uint16_t)++core->peer_count;
}

/* Members by ascending id: the order in which messages leave. */
void peers_seat(struct core *core)
{
    const struct raft_members *members = &core->members;
    struct raft_set all = members->voters;
    for (size_t i = 0; i < sizeof all.bits / sizeof *all.bits; i++)
        all.bits[i] |= members->outgoing.bits[i] | members->learners.bits[i];
    uint32_t count = 0, greatest = 0;
    const uint32_t words = raft_set_is_small(&all) ? 1 : sizeof all.bits / sizeof *all.bits;
    for (uint32_t i = 0; i < words; i++)
        if (all.bits[i]) {
            count += (uint32_t)__builtin_popcountll(all.bits[i]);
            greatest = i * 64 + 63 - (uint32_t)__builtin_clzll(all.bits[i]);
        }
    reserve_peers(core, count, greatest);
    core->peer_count = core->voter_count = 0;
    core->ballot.size[0] = core->ballot.size[1] = 0;
    for (uint32_t id = 1; id <= greatest; id++)
        if (raft_set_has(&all, id))
            add_peer(core, id);
    must(core->ballot.size[0] <= RAFT_VOTERS_MAX && core->ballot.size[1] <= RAFT_VOTERS_MAX);
    core->promotable = restricted_has_timer(core) && configure_lets_campaign(core);
}

/* etcd: who has just come is taken for active, else a leader that checks its quorum might give up
 * at once; and is probed from the log's end. */
static void welcome(struct core *core, struct peer *peer)
{
    must(core->log.last > 0); /* an entry or a snapshot has changed the members */
    progress_reset(peer, core->log.last);
    peer->active = true;
    peer->heard = core->timer.now;
    if (core->view.role == RAFT_LEADER)
        peer->append_due = timer_now(core) + core->options.heartbeat;
}

static void carry_over(struct core *core, struct peer *peer, const struct peer *before)
{
    struct peer now = *peer;
    *peer = *before;
    peer->part = now.part;
    if (peer->ballot == core->ballot.number)
        election_count(core, peer);
}

void peers_reseat(struct core *core, const struct raft_set *fresh)
{
    struct peer *before = core->peers;
    uint32_t count = core->peer_count, room = core->peer_room;
    core->peers = NULL;
    core->peer_room = 0;
    core->ballot.yes[0] = core->ballot.yes[1] = core->ballot.no[0] = core->ballot.no[1] = 0;
    peers_seat(core);
    for (uint32_t i = 0; i < core->peer_count; i++)
        welcome(core, &core->peers[i]);
    for (uint32_t i = 0; i < room; i++) {
        struct peer *peer = i < count ? core_peer(core, before[i].id) : NULL;
        if (peer && !raft_set_has(fresh, before[i].id))
            carry_over(core, peer, &before[i]);
        else
            deallocate(before[i].inflight.last);
    }
    deallocate(before);
    core->timer.changed = true; /* it may campaign now, or not any more */
}

void peers_close(struct core *core)
{
    for (uint32_t i = 0; i < core->peer_room; i++)
        deallocate(core->peers[i].inflight.last);
    deallocate(core->peers);
    deallocate(core->voters);
    deallocate(core->slots);
}
