#include "sim/observe/harms/slowdown.h"

#include "sim/cluster/sets.h"
#include "sim/scenario/strength.h"

/* ---- which pieces are harmful ---- */

static void mark_harmful(struct slowdowns *slowdowns, const struct scenario *scenario,
                         uint32_t item)
{
    if (!slowdowns->is_harmful)
        slowdowns->is_harmful = allocate(scenario->item_count, sizeof *slowdowns->is_harmful);
    if (slowdowns->is_harmful[item])
        return;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (!slowdowns->is_harmful[i])
            slowdowns->is_harmful[i] = is_as_strong(&scenario->items[i], &scenario->items[item]);
}

/* ---- which pieces a fault continues ---- */

static bool contains(const struct raft_set *whole, struct raft_set part)
{
    set_remove_all(&part, whole);
    return set_empty(&part);
}

static bool reaches_links(const struct deed *piece, struct raft_set from, struct raft_set to)
{
    return (contains(&piece->from, from) && contains(&piece->to, to)) ||
           (piece->both && contains(&piece->from, to) && contains(&piece->to, from));
}

static bool reaches_targets(const struct deed *piece, const struct deed *fault)
{
    if (!action_does(fault->action, EFFECTS_ON_LINKS))
        return contains(&piece->hit, fault->hit);
    return reaches_links(piece, fault->from, fault->to) &&
           (!fault->both || reaches_links(piece, fault->to, fault->from));
}

static bool is_piece_before(const struct slowdowns *slowdowns, const struct cluster_state *cluster,
                            const struct deed *piece, const struct hindrance *cause)
{
    const struct item *items = cluster->scenario->items;
    const struct deed *fault = &cluster->deeds[cause->fault - 1];
    if (piece->action != fault->action || !slowdowns->is_harmful[piece->item] ||
        !reaches_targets(piece, fault))
        return false;
    /* A stronger fault is new if it struck at once, or if it came and went during the piece. */
    bool stands_out = cause->from_ns - fault->began_ns < cause->length_ns ||
                      fault_end_ns(fault) < fault_end_ns(piece);
    return !stands_out || is_as_strong(&items[piece->item], &items[fault->item]);
}

/* Returns until when `piece` was in full effect before `fault` began. Other slowdowns add up, but a
 * later write time replaces an earlier one. */
static uint64_t piece_end_ns(const struct cluster_state *cluster, const struct deed *piece,
                             const struct deed *fault)
{
    uint64_t end_ns = min_u64(min_u64(fault_end_ns(piece), fault->began_ns),
                              fault_partly_healed_ns(cluster, piece));
    if (!action_does(piece->action, EFFECT(SLOWS_WRITES)))
        return end_ns;
    struct raft_set slowed = fault->hit;
    for (const struct deed *later = piece + 1; later->began_ns < end_ns; later++) {
        if (later->action == piece->action && fault_end_ns(later) >= end_ns)
            set_remove_all(&slowed, &later->hit);
        if (set_empty(&slowed))
            return later->began_ns;
    }
    return end_ns;
}

/* Compares the time for which the leader has withstood the pieces with the breaks between them. A
 * piece that began before `since_ns` is neither: the start of that piece might have deposed it. */
static bool was_mostly_slowed(const struct slowdowns *slowdowns,
                              const struct cluster_state *cluster, const struct hindrance *cause,
                              uint64_t since_ns)
{
    const struct deed *fault = &cluster->deeds[cause->fault - 1];
    uint64_t withstood_ns = cause->from_ns - fault->began_ns, breaks_ns = 0, until_ns = since_ns;
    for (const struct deed *piece = &cluster->deeds[slowdowns->oldest]; piece < fault; piece++) {
        if (fault_end_ns(piece) <= until_ns || !is_piece_before(slowdowns, cluster, piece, cause))
            continue;
        uint64_t from_ns = max_u64(piece->began_ns, until_ns),
                 to_ns = piece_end_ns(cluster, piece, fault);
        if (to_ns <= from_ns)
            continue;
        breaks_ns += from_ns - until_ns;
        if (piece->began_ns >= since_ns)
            withstood_ns += to_ns - from_ns;
        until_ns = to_ns;
    }
    return until_ns > since_ns && withstood_ns >= breaks_ns + (fault->began_ns - until_ns);
}

void slowdowns_next_leader(struct slowdowns *slowdowns)
{
    *slowdowns = (struct slowdowns){.is_harmful = slowdowns->is_harmful};
}

bool slowdowns_note_election(struct slowdowns *slowdowns, const struct cluster_state *cluster,
                             const struct hindrance *cause, uint64_t elected_ns)
{
    const struct deed *fault = &cluster->deeds[cause->fault - 1];
    if (!action_does(fault->action, EFFECTS_SLOWING))
        return false;
    must(cause->from_ns >= fault->began_ns);
    mark_harmful(slowdowns, cluster->scenario, fault->item);
    while (slowdowns->oldest < fault->number &&
           fault_end_ns(&cluster->deeds[slowdowns->oldest]) <= slowdowns->struck_ns)
        slowdowns->oldest++;
    /* A leader that was elected during this piece, as on a return to the preferred leader, has seen
     * no other. */
    uint64_t since_ns = elected_ns < fault->began_ns ? elected_ns : slowdowns->struck_ns;
    bool continues = action_does(fault->action, slowdowns->charged) &&
                     was_mostly_slowed(slowdowns, cluster, cause, since_ns);
    slowdowns->charged |= fault->action->effects;
    slowdowns->struck_ns = cause->from_ns;
    return continues;
}

void slowdowns_close(struct slowdowns *slowdowns)
{
    deallocate(slowdowns->is_harmful);
}
