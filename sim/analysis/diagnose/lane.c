/* What a member was over time: by its own log, else by who was elected. */
#include <stdlib.h>

#include "sim/analysis/diagnose/parts.h"

static void add_change(struct lane *lane, struct look_change change)
{
    const struct look_change *last = lane->count ? &lane->items[lane->count - 1] : NULL;
    if (last && last->look == change.look && last->term == change.term)
        return;
    if (last && change.at_ns < last->at_ns)
        change.at_ns = last->at_ns;
    lane->items = make_room(lane->items, &lane->room, lane->count + 1, sizeof *lane->items);
    lane->items[lane->count++] = change;
}

/* A line says what the member was until then. */
static void correct(struct lane *lane, uint64_t from_ns, uint64_t to_ns, enum look look)
{
    struct look_change now = {.look = LOOK_ABSENT};
    if (lane->count)
        now = lane->items[lane->count - 1];
    while (lane->count && lane->items[lane->count - 1].at_ns >= from_ns)
        lane->count--;
    add_change(lane, (struct look_change){.at_ns = from_ns, .term = now.term, .look = look});
    now.at_ns = to_ns;
    add_change(lane, now);
}

static enum look look_after(const struct fact *fact, enum look look)
{
    switch ((int)fact->kind) {
    case FACT_LEADER:
        return LOOK_LEADER;
    case FACT_CANDIDATE:
        return LOOK_CANDIDATE;
    case FACT_PRECANDIDATE:
        return LOOK_PRECANDIDATE;
    case FACT_FOLLOWER:
    case FACT_QUORUM_LOST:
    case FACT_START:
        return LOOK_FOLLOWER;
    case FACT_FOLLOWS:
        return fact->peer == fact->node ? LOOK_LEADER : LOOK_FOLLOWER;
    default: /* any other line shows that the member runs */
        return look == LOOK_ABSENT ? LOOK_FOLLOWER : look;
    }
}

/* When another member was elected after that term; NS_MAX: never. */
static uint64_t replaced_ns(const struct story *story, const struct look_change *leads)
{
    size_t next = 0;
    for (size_t end = story->leadership_count; next < end;) {
        size_t middle = next + (end - next) / 2;
        if (story->leaderships[middle].term <= leads->term)
            next = middle + 1;
        else
            end = middle;
    }
    return next > 0 && next < story->leadership_count
               ? story->logs->facts[story->leaderships[next].at].point_ns
               : NS_MAX;
}

/* Others have elected a new leader, and this one has not heard of it. */
static void replace(const struct story *story, struct lane *lane, uint64_t until_ns)
{
    if (!lane->count || lane->items[lane->count - 1].look != LOOK_LEADER)
        return;
    struct look_change cut = lane->items[lane->count - 1];
    cut.at_ns = replaced_ns(story, &cut);
    cut.look = LOOK_CUT_LEADER;
    if (cut.at_ns < until_ns)
        add_change(lane, cut);
}

static void add_own(const struct story *story, uint64_t node, struct lane *lane)
{
    const struct logs *logs = story->logs;
    size_t downs = 0; /* those before have started already */
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        bool restarts = downs < story->down_count && story->downs[downs].start == i;
        const struct down *down = restarts ? &story->downs[downs++] : NULL;
        if (fact->node != node || is_before_start(logs, fact))
            continue;
        replace(story, lane, fact->point_ns);
        const struct look_change *last = lane->count ? &lane->items[lane->count - 1] : NULL;
        enum look before = last ? last->look : LOOK_ABSENT, look = look_after(fact, before);
        if (down)
            correct(lane, down->from_ns, fact->point_ns, LOOK_DOWN);
        else if (held_up(story, fact))
            correct(lane, fact->low_ns - fact->took_ns, fact->low_ns, LOOK_HELD);
        if (look != before || fact->kind == FACT_START || fact->kind == FACT_CANDIDATE ||
            fact->kind == FACT_PRECANDIDATE)
            add_change(lane, (struct look_change){fact->point_ns, fact->term, look});
    }
    replace(story, lane, NS_MAX);
}

/* Without its log, a member is known only while it leads. */
static void add_elected(const struct story *story, uint64_t node, struct lane *lane)
{
    size_t lost = 0;
    for (size_t i = 0; i < story->leadership_count; i++) {
        const struct leadership *leadership = &story->leaderships[i];
        bool leads = leadership->leader == node;
        struct look_change change = {.at_ns = story->logs->facts[leadership->at].point_ns,
                                     .term = leadership->term,
                                     .look = leads ? LOOK_LEADER : LOOK_ABSENT};
        add_change(lane, change);
        size_t at = leads ? lost : story->loss_count;
        while (at < story->loss_count && story->losses[at].before != leadership)
            at++;
        if (at < story->loss_count) {
            const struct loss *loss = &story->losses[at];
            lost = at + 1;
            change.at_ns = loss->low_ns + (loss->high_ns - loss->low_ns) / 2;
            change.look = LOOK_ABSENT;
            add_change(lane, change);
        }
    }
}

struct lane lane_of(const struct story *story, const struct member *member)
{
    struct lane lane = {0};
    (member->has_log ? add_own : add_elected)(story, member->id, &lane);
    return lane;
}
