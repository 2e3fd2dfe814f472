/* Computes a member's roles over time, for its row ("lane") in a timeline diagram. The roles come
 * from the member's own log. If that log is missing, only the member's terms as leader are drawn.
 * The diagnosed outages and final state then override these roles, so that diagrams agree with the
 * text. `enum look` is the state in which a node is drawn, such as follower or down. */

#include "sim/diagnose/parts.h"

/* Returns the character and name with which a timeline of real logs shows this node state. */
struct glyph diagnosis_glyph_for_state(enum look look)
{
    return look == LOOK_UNKNOWN      ? (struct glyph){'?', look, "unknown"}
           : look == LOOK_LEADERLESS ? (struct glyph){'!', look, "has no leader"}
                                     : (struct glyph){look_glyph(look), look, look_name(look)};
}

/* Returns the member's latest state change, or the state LOOK_UNKNOWN if there is none. */
static struct look_change last_change(const struct lane *lane)
{
    return lane->count ? lane->items[lane->count - 1] : (struct look_change){.look = LOOK_UNKNOWN};
}

/* Appends the change, unless the state and term stay the same. Its time is raised if needed to keep
 * the changes in order. */
static void add_state_change(struct lane *lane, struct look_change change)
{
    const struct look_change *last = lane->count ? &lane->items[lane->count - 1] : NULL;
    if (last && last->look == change.look && last->term == change.term)
        return;
    if (last && change.at_ns < last->at_ns)
        change.at_ns = last->at_ns;
    lane->items = make_room(lane->items, &lane->room, lane->count + 1, sizeof *lane->items);
    lane->items[lane->count++] = change;
}

/* Discards the member's state changes from `from_ns` on, and puts it in `state` from then. */
static void overwrite_states_from(struct lane *lane, uint64_t from_ns, enum look state)
{
    uint64_t term = last_change(lane).term;
    while (lane->count && last_change(lane).at_ns >= from_ns)
        lane->count--;
    add_state_change(lane, (struct look_change){.at_ns = from_ns, .term = term, .look = state});
}

/* Puts the member in `state` for a past period, and restores its current state afterwards. A stall
 * or a crash becomes known only from a later log line. */
static void overwrite_period(struct lane *lane, uint64_t from_ns, uint64_t to_ns, enum look state)
{
    struct look_change now = last_change(lane);
    overwrite_states_from(lane, from_ns, state);
    now.at_ns = to_ns;
    add_state_change(lane, now);
}

/* Returns the member's state, such as leader or candidate, after it logged this line. */
static enum look state_after_line(const struct fact *fact, enum look previous)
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
        return previous == LOOK_UNKNOWN ? LOOK_FOLLOWER : previous;
    }
}

/* ---- lost leaders ---- */

/* Returns the outage in which `node` lost its leadership of that term, or NULL. */
static const struct logged_outage *outage_that_ended_term(const struct incident *incident,
                                                          uint64_t node, uint64_t term)
{
    size_t at = 0;
    for (size_t end = incident->outage_count; at < end;) {
        size_t middle = at + (end - at) / 2;
        const struct logged_leadership *before = incident->outages[middle].before;
        if (!before || before == &incident->earlier || before->term < term)
            at = middle + 1;
        else
            end = middle;
    }
    const struct logged_outage *outage =
        at < incident->outage_count ? &incident->outages[at] : NULL;
    return outage && outage->before->term == term && outage->before->leader == node ? outage : NULL;
}

/* Returns the best estimate of when the leader was lost: the middle of the likely range. */
static uint64_t leader_lost_at_ns(const struct logged_outage *outage)
{
    return outage->low_ns + (outage->high_ns - outage->low_ns) / 2;
}

/* If the member lost its leadership before `until_ns` without logging that, ends its leader state
 * in the timeline. It is then drawn as a cut-off leader if its log continues, and otherwise as
 * unknown. */
static void end_lost_leadership(const struct incident *incident, uint64_t node, struct lane *lane,
                                uint64_t until_ns)
{
    struct look_change change = last_change(lane);
    const struct logged_outage *outage =
        change.look == LOOK_LEADER ? outage_that_ended_term(incident, node, change.term) : NULL;
    if (!outage || leader_lost_at_ns(outage) >= until_ns)
        return;
    bool runs_on = last_logged_ns(incident->logs, node) > leader_lost_at_ns(outage);
    change.at_ns = leader_lost_at_ns(outage);
    change.look = runs_on ? LOOK_CUT_LEADER : LOOK_UNKNOWN;
    add_state_change(lane, change);
}

/* Returns when the member went down. If it was the leader and its exit began an outage by
 * `latest_ns`, that is the start of the outage. Otherwise returns the caller's estimate,
 * `fallback_ns`. A former leader without a log also gets `fallback_ns`, because it may have run
 * again since the outage. */
static uint64_t went_down_at_ns(const struct incident *incident, uint64_t node,
                                const struct lane *lane, uint64_t fallback_ns, uint64_t latest_ns)
{
    struct look_change last = last_change(lane);
    bool led = last.look == LOOK_LEADER || last.look == LOOK_CUT_LEADER ||
               (last.look == LOOK_UNKNOWN && last_logged_ns(incident->logs, node));
    const struct logged_outage *outage =
        led ? outage_that_ended_term(incident, node, last.term) : NULL;
    enum lost_cause cause = outage && leader_lost_at_ns(outage) <= latest_ns
                                ? outage_sole_possible_cause(outage)
                                : LOST_COUNT;
    return cause == LOST_EXIT || cause == LOST_STOP ? leader_lost_at_ns(outage) : fallback_ns;
}

/* ---- the end of the logs ---- */

/* Returns the earliest time at which any member stopped following the cluster's final leader. If
 * none did, returns the end of the logs. */
static uint64_t leader_first_doubted_at_ns(const struct incident *incident)
{
    uint64_t first_ns = incident->end.at_ns;
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (incident->end.member_states[i].doubt)
            first_ns = min_u64(first_ns, incident->end.member_states[i].doubt->point_ns);
    return first_ns;
}

/* Makes the member's timeline end in its inferred end state. Its own log is not enough, because a
 * killed process logs nothing. */
static void apply_end_state(const struct incident *incident, uint64_t node, struct lane *lane)
{
    const struct end *end = &incident->end;
    const struct member_state *state = member_state_of(end, incident->logs, node);
    bool leads = end->leading == LEADING_YES && end->leader == node;
    if (!leads)
        end_lost_leadership(incident, node, lane, end->at_ns + 1);
    struct look_change last = last_change(lane);
    uint64_t since_ns = state->since ? min_u64(state->since->point_ns, end->at_ns) : 0;
    bool campaigns = last.look == LOOK_CANDIDATE || last.look == LOOK_PRECANDIDATE;
    if (leads) {
        if (last.look != LOOK_LEADER)
            add_state_change(lane, (struct look_change){since_ns, end->term, LOOK_LEADER});
        return;
    }
    switch (state->activity) {
    case ACTIVITY_DOWN:
        overwrite_states_from(lane, went_down_at_ns(incident, node, lane, since_ns, end->at_ns),
                              LOOK_DOWN);
        break;
    case ACTIVITY_LEADERLESS:
    case ACTIVITY_NOT_VOTER:
        if (!campaigns)
            add_state_change(lane, (struct look_change){since_ns, last.term, LOOK_LEADERLESS});
        break;
    case ACTIVITY_QUIET:
    case ACTIVITY_FOLLOWING:
        if (last.look != LOOK_FOLLOWER && last.look != LOOK_UNKNOWN)
            add_state_change(lane, (struct look_change){since_ns, last.term, LOOK_FOLLOWER});
        break;
    case ACTIVITY_LEADING:
    case ACTIVITY_UNKNOWN:
        if (last.look == LOOK_LEADER)
            add_state_change(lane, (struct look_change){leader_first_doubted_at_ns(incident),
                                                        last.term, LOOK_UNKNOWN});
        break;
    }
}

/* ---- a member's roles over time ---- */

/* Adds the roles, crashes and stalls that the member's own log shows. It reads the parsed lines
 * from index `from` up to, but not including, `to`. */
static void add_logged_roles(const struct incident *incident, uint64_t node, size_t from, size_t to,
                             struct lane *lane)
{
    const struct logs *logs = incident->logs;
    size_t downs = 0; /* index of the next restart in incident->downs */
    while (downs < incident->down_count && incident->downs[downs].start < from)
        downs++;
    for (size_t i = from; i < to; i++) {
        const struct fact *fact = &logs->facts[i];
        bool restarts = downs < incident->down_count && incident->downs[downs].start == i;
        const struct down *down = restarts ? &incident->downs[downs++] : NULL;
        if (fact->node != node || is_startup_preamble(logs, fact))
            continue;
        end_lost_leadership(incident, node, lane, down ? down->from_ns : fact->point_ns);
        enum look before = last_change(lane).look, look = state_after_line(fact, before);
        if (down)
            overwrite_period(lane,
                             went_down_at_ns(incident, node, lane, down->from_ns, fact->point_ns),
                             fact->point_ns, LOOK_DOWN);
        else if (is_long_stall(incident, fact))
            overwrite_period(lane, fact->low_ns - fact->took_ns, fact->low_ns, LOOK_HELD);
        if (look != before || fact->kind == FACT_START || fact->kind == FACT_CANDIDATE ||
            fact->kind == FACT_PRECANDIDATE)
            add_state_change(lane, (struct look_change){fact->point_ns, fact->term, look});
    }
}

/* Adds the periods in which the member was the leader. Nothing else is known about a member without
 * a log. */
static void add_leaderships(const struct incident *incident, uint64_t node, size_t from, size_t to,
                            struct lane *lane)
{
    for (size_t i = 0; i < incident->leadership_count; i++) {
        const struct logged_leadership *leadership = &incident->leaderships[i];
        if (leadership->at < from || leadership->at >= to)
            continue;
        uint64_t at_ns = incident->logs->facts[leadership->at].point_ns;
        end_lost_leadership(incident, node, lane, at_ns);
        if (leadership->leader == node)
            add_state_change(lane, (struct look_change){at_ns, leadership->term, LOOK_LEADER});
        else if (last_change(lane).look == LOOK_LEADER)
            add_state_change(lane,
                             (struct look_change){at_ns, last_change(lane).term, LOOK_UNKNOWN});
    }
}

struct lane compute_roles_over_time(const struct incident *incident, const struct member *member)
{
    const struct logs *logs = incident->logs;
    struct lane lane = {0};
    size_t end = logs->count; /* an outage that continues past --until is still drawn in full */
    while (end > 0 && logs->facts[end - 1].low_ns > incident->end.at_ns)
        end--;
    add_state_change(&lane, last_change(&lane));
    (member->has_log ? add_logged_roles : add_leaderships)(incident, member->id, 0, end, &lane);
    apply_end_state(incident, member->id, &lane);
    (member->has_log ? add_logged_roles : add_leaderships)(incident, member->id, end, logs->count,
                                                           &lane);
    return lane;
}
