#include "sim/diagnose/infer/infer.h"

#include <stdlib.h>
#include <string.h>

#include "sim/diagnose/infer/brokers.h"
#include "sim/diagnose/infer/end.h"
#include "sim/diagnose/infer/parts.h"

/* ---- campaigns ---- */

static void add_vote(struct logged_campaign *campaign, uint64_t voter)
{
    for (uint32_t i = 0; i < campaign->vote_count; i++)
        if (campaign->votes[i] == voter)
            return;
    if (campaign->vote_count < VOTES_MAX)
        campaign->votes[campaign->vote_count++] = voter;
}

static struct logged_campaign *add_campaign(struct incident *incident, const struct fact *fact,
                                            uint64_t node, uint64_t term)
{
    incident->campaigns = make_room(incident->campaigns, &incident->campaign_room,
                                    incident->campaign_count + 1, sizeof *incident->campaigns);
    struct logged_campaign *campaign = &incident->campaigns[incident->campaign_count++];
    *campaign = (struct logged_campaign){.node = node,
                                         .term = term,
                                         .prevote = fact->prevote,
                                         .trigger = TRIGGER_COUNT,
                                         .at = (size_t)(fact - incident->logs->facts)};
    *map_put(&incident->latest, node, term << 1 | fact->prevote, 0) = incident->campaign_count;
    return campaign;
}

/* Returns the node's latest campaign, or NULL. It is used for systems whose lines do not give the
 * term of a vote request. */
static struct logged_campaign *latest_campaign(const struct incident *incident, uint64_t node)
{
    enum { NEAR = 100 };
    size_t least = incident->campaign_count > NEAR ? incident->campaign_count - NEAR : 0;
    for (size_t i = incident->campaign_count; i-- > least;)
        if (incident->campaigns[i].node == node)
            return &incident->campaigns[i];
    return NULL;
}

/* Returns the campaign that a voter's line is about, or NULL. If the candidate's own log is
 * missing, the campaign is added from this line. */
static struct logged_campaign *campaign_for_vote(struct incident *incident, const struct fact *fact)
{
    uint64_t term = fact->term + (fact->prevote || fact->kind == FACT_IGNORED);
    struct logged_campaign *campaign =
        incident->logs->format->terms_before && fact->kind != FACT_VOTED
            ? latest_campaign(incident, fact->peer)
            : campaign_of(incident, fact->peer, term, fact->prevote);
    const struct member *member = logs_member(incident->logs, fact->peer);
    /* Ignore a vote that comes more than an election timeout after the campaign began. Requests
     * that were queued before a connection existed arrive seconds late. */
    if (campaign &&
        fact->low_ns > incident->logs->facts[campaign->at].high_ns + incident->election_ns)
        return NULL;
    if (campaign || (member && member->has_log))
        return campaign;
    return add_campaign(incident, fact, fact->peer, term);
}

/* Returns why the member campaigned, judging by its own preceding lines, or TRIGGER_COUNT if that
 * is unknown. */
static enum trigger infer_campaign_trigger(const struct incident *incident,
                                           const struct logged_campaign *campaign)
{
    const struct logged_campaign *prevote;
    /* Set once a lost-leader line is found. etcd writes that line after the line of the resulting
     * campaign. */
    bool lost = false;
    for (size_t i = campaign->at; i-- > 0;) {
        const struct fact *before = &incident->logs->facts[i];
        if (before->node != campaign->node)
            continue;
        switch ((int)before->kind) {
        case FACT_START:
            return lost ? TRIGGER_LEADER_LOST : TRIGGER_FIRST;
        case FACT_TIMEOUT_NOW:
            return TRIGGER_TRANSFER;
        case FACT_PRECANDIDATE: /* a vote that follows a pre-vote has the same trigger */
            prevote = campaign_of(incident, campaign->node, campaign->term, true);
            return prevote && !campaign->prevote ? prevote->trigger : TRIGGER_TERM_FAILED;
        case FACT_CANDIDATE:
            return TRIGGER_TERM_FAILED;
        case FACT_FOLLOWS:
        case FACT_LEADER:
            return TRIGGER_LEADER_LOST;
        case FACT_LEADER_LOST:
            lost = true;
            break;
        case FACT_FOLLOWER:
            if (lost)
                return TRIGGER_LEADER_LOST;
            break;
        default:
            break;
        }
    }
    return lost ? TRIGGER_LEADER_LOST : TRIGGER_COUNT;
}

/* Records a campaign from the line in which the candidate itself logs it. */
static void record_campaign_from_candidate_log(struct incident *incident, const struct fact *fact)
{
    uint64_t term = fact->term + (fact->kind == FACT_PRECANDIDATE);
    struct logged_campaign *campaign = campaign_of(incident, fact->node, term, fact->prevote);
    if (!campaign || campaign->seen)
        campaign = add_campaign(incident, fact, fact->node, term);
    campaign->seen = true;
    campaign->trigger = infer_campaign_trigger(incident, campaign);
    if (!campaign->prevote)
        add_vote(campaign, fact->node);
}

/* Fills incident->campaigns from the log lines, with the votes and refusals that each campaign
 * got. */
static void find_campaigns(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct logged_campaign *campaign;
        switch ((int)fact->kind) {
        case FACT_CANDIDATE:
        case FACT_PRECANDIDATE:
            record_campaign_from_candidate_log(incident, fact);
            break;
        case FACT_GRANT:
        case FACT_REFUSAL:
            campaign = campaign_of(incident, fact->node, fact->term + fact->prevote, fact->prevote);
            if (campaign && fact->kind == FACT_GRANT)
                add_vote(campaign, fact->peer);
            else if (campaign)
                campaign->refusals++;
            break;
        case FACT_VOTED:
        case FACT_REJECTED:
        case FACT_IGNORED:
            if (!(campaign = campaign_for_vote(incident, fact)))
                break;
            if (fact->kind == FACT_VOTED)
                add_vote(campaign, fact->node);
            else if (fact->kind == FACT_IGNORED)
                campaign->lease_refusals++;
            else if (fact->log_term > fact->peer_term ||
                     (fact->log_term == fact->peer_term && fact->log_index > fact->peer_last))
                campaign->log_refusals++;
            break;
        default:
            break;
        }
    }
}

/* Returns true if `other` is another member's vote campaign in the same term as `one`, at about the
 * same time. */
static bool are_rival_campaigns(const struct incident *incident, const struct logged_campaign *one,
                                const struct logged_campaign *other)
{
    const struct fact *facts = incident->logs->facts;
    return other->term == one->term && other->node != one->node && !other->prevote &&
           facts[other->at].low_ns < facts[one->at].high_ns + incident->election_ns &&
           facts[one->at].low_ns < facts[other->at].high_ns + incident->election_ns;
}

static bool has_rival_campaign(const struct incident *incident,
                               const struct logged_campaign *campaign)
{
    enum { NEAR = 100 }; /* how many campaigns to check before and after this one */
    size_t at = (size_t)(campaign - incident->campaigns);
    size_t to = at + NEAR < incident->campaign_count ? at + NEAR : incident->campaign_count;
    for (size_t i = at > NEAR ? at - NEAR : 0; i < to; i++)
        if (are_rival_campaigns(incident, campaign, &incident->campaigns[i]))
            return true;
    return false;
}

/* Returns true if the candidate learned of a higher term before it next timed out, campaigned or
 * restarted. */
static bool was_ended_by_higher_term(const struct incident *incident,
                                     const struct logged_campaign *campaign)
{
    const struct logs *logs = incident->logs;
    const struct fact *next =
        first_line_of(logs, campaign->node, KIND(TIMEOUT) | KIND(START) | KIND(CANDIDATE),
                      campaign->at + 1, logs->count);
    const struct search higher = {.kinds = KIND(HIGHER_TERM),
                                  .node = campaign->node,
                                  .above_term = campaign->term,
                                  .from = campaign->at,
                                  .to = next ? (size_t)(next - logs->facts) : logs->count};
    return search_first(logs, &higher) != NULL;
}

/* Stores whether the campaign won and, if not, why it failed. Clears `known` if the logs do not
 * show that. A pre-vote counts as won if a real vote followed it. */
static void set_campaign_outcome(const struct incident *incident, struct logged_campaign *campaign)
{
    const uint64_t leader = leader_of_term(incident, campaign->term, campaign->at);
    const struct logged_campaign *vote =
        campaign_of(incident, campaign->node, campaign->term, false);
    campaign->known = true;
    if (campaign->prevote
            ? vote && vote->at > campaign->at &&
                  campaign == campaign_of(incident, campaign->node, campaign->term, true)
            : leader == campaign->node)
        campaign->won = true;
    else if (!campaign->prevote && leader)
        campaign->failure = FAILURE_ANOTHER;
    else if (campaign->log_refusals)
        campaign->failure = FAILURE_LOG;
    else if (campaign->lease_refusals)
        campaign->failure = FAILURE_LEASE;
    else if (!campaign->prevote && has_rival_campaign(incident, campaign))
        campaign->failure = FAILURE_SPLIT;
    else if (campaign->seen && !campaign->refusals)
        campaign->failure =
            was_ended_by_higher_term(incident, campaign) ? FAILURE_OVERTAKEN : FAILURE_UNREACHABLE;
    else
        campaign->known = false;
}

/* ---- processes ---- */

/* Estimates when a restarted process had ended. Uses the time at which a peer lost its connection
 * to the process. If no peer logged that, uses the process's last line, `before`. */
static uint64_t estimate_exit_ns(const struct fact *before, const struct fact *start)
{
    for (const struct fact *fact = before; fact < start; fact++)
        if (fact->kind == FACT_DISCONNECTED && fact->peer == start->node &&
            fact->node != start->node && suggests_peer_exited(fact) &&
            fact->low_ns > before->low_ns)
            return fact->low_ns;
    return before->high_ns;
}

/* Adds to incident->downs, for each restart of a member, the period from its estimated exit to that
 * restart. Skips starts with an empty Raft log. */
static void find_down_periods(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct search starts = {.kinds = KIND(START), .to = logs->count};
    for (const struct fact *start = NULL; (start = search_next(logs, &starts, start));) {
        const struct fact *before = start;
        while (before > logs->facts && (before == start || before->node != start->node ||
                                        is_startup_preamble(logs, before)))
            before--;
        if (before == start || before->node != start->node || !start->count)
            continue; /* an empty Raft log means that this is the member's first start */
        incident->downs = make_room(incident->downs, &incident->down_room, incident->down_count + 1,
                                    sizeof *incident->downs);
        incident->downs[incident->down_count++] =
            (struct down){start->node, estimate_exit_ns(before, start), start->low_ns,
                          (size_t)(start - logs->facts)};
    }
}

/* ---- outages ---- */

/* Returns true if a member asked for real votes, not pre-votes, in a term above this leader's. */
static bool has_campaign_above_leader_term(const struct incident *incident,
                                           const struct logged_leadership *leadership)
{
    for (size_t i = 0; i < incident->campaign_count; i++)
        if (!incident->campaigns[i].prevote && incident->campaigns[i].term > leadership->term &&
            (!leadership->era || incident->campaigns[i].at > leadership->at))
            return true;
    return false;
}

/* Sets the start of the initial outage to the last time that a member started before the first
 * campaign, or before the first leader if no campaign is logged. */
static void find_cold_start(struct incident *incident, struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    size_t to = outage->first != SIZE_MAX ? incident->campaigns[outage->first].at
                : outage->after           ? outage->after->at
                                          : 0;
    const struct search starts = {.kinds = KIND(START), .to = to};
    for (const struct fact *fact = NULL; (fact = search_next(logs, &starts, fact));) {
        outage->low_ns = fact->low_ns;
        outage->high_ns = fact->high_ns;
        incident->begins_cold = true;
    }
}

/* Returns true if the member had run before this start. Bootstrapping writes one entry in term 1.
 * So an earlier run shows as more than one entry, or as a first campaign beyond term 2. */
static bool member_ran_before(const struct incident *incident, const struct logged_outage *outage,
                              const struct fact *start)
{
    if (start->count != 1)
        return start->count > 1;
    if (outage->first == SIZE_MAX)
        return start->term > 1;
    const struct fact *campaign = &incident->logs->facts[incident->campaigns[outage->first].at];
    return campaign->term + campaign->prevote > 2;
}

/* If the logs begin with a restart of a majority, records that restart as the first outage's cause.
 * The outage then gets a placeholder for its previous leader, which is unknown: after log rotation,
 * the files may hold nothing from before the restart. */
static void detect_restart_at_log_start(struct incident *incident, struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const struct search starts = {.kinds = KIND(START),
                                  .to = outage->after ? outage->after->at : logs->count};
    uint32_t count = 0;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &starts, fact));) {
        bool known = !member_ran_before(incident, outage, fact) || count == QUOTED_MAX;
        for (uint32_t i = 0; i < count; i++)
            known |= logs->facts[outage->evidence[i]].node == fact->node;
        if (known)
            continue;
        outage->evidence[count++] = (size_t)(fact - logs->facts);
        if (fact->term > incident->earlier.term)
            incident->earlier.term = fact->term;
    }
    if (count <= incident->voters / 2)
        return;
    outage->evidence_count = count;
    outage->before = &incident->earlier;
    outage->possible = UINT32_C(1) << LOST_RESTART;
    outage->is_proven = count == incident->voters || count == QUOTED_MAX;
    /* The logs do not show that every voter restarted. The leader may have kept running and lost
     * its quorum, or may have been stopped later. */
    if (!outage->is_proven)
        outage->possible |= UINT32_C(1) << LOST_QUORUM | UINT32_C(1) << LOST_STOP;
}

/* Returns the last line in which the next leader logged that it had lost the old leader, or
 * NULL. */
static const struct fact *line_where_winner_lost_leader(const struct incident *incident,
                                                        const struct logged_outage *outage)
{
    for (size_t i = outage->after ? outage->after->at : 0; i-- > outage->before->at;) {
        const struct fact *fact = &incident->logs->facts[i];
        if (fact->kind == FACT_LEADER_LOST && fact->node == outage->after->leader &&
            fact->old == outage->before->leader)
            return fact;
    }
    return NULL;
}

/* Returns true if the campaign began long before the leader was lost. The evidence is a voter that
 * ignored the vote request because it still had a leader. That voter's next line about a lost
 * leader, a lost quorum or a shutdown must come over three election timeouts later, and before line
 * index `to`. */
static bool was_ignored_for_live_leader(const struct incident *incident,
                                        const struct logged_campaign *campaign, size_t to)
{
    const struct fact *fact = &incident->logs->facts[campaign->at];
    const struct fact *lost =
        fact->kind == FACT_IGNORED
            ? first_line_of(incident->logs, fact->node,
                            KIND(LEADER_LOST) | KIND(QUORUM_LOST) | KIND(STOPPED), campaign->at, to)
            : NULL;
    return lost && fact->high_ns + 3 * incident->election_ns < lost->low_ns;
}

/* Returns the index of the first campaign that begins at log line index `at` or later. */
static size_t first_campaign_from(const struct incident *incident, size_t at)
{
    size_t low = 0;
    for (size_t high = incident->campaign_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (incident->campaigns[middle].at < at)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Returns the index of the outage's first campaign, or SIZE_MAX. It skips campaigns that a cut-off
 * member began long before, while the leader still had its quorum. */
static size_t first_campaign_of_outage(const struct incident *incident,
                                       const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const struct logged_leadership *before = outage->before;
    const struct fact *noticed = before ? line_where_winner_lost_leader(incident, outage) : NULL;
    size_t from = before ? before->at : 0, to = outage->after ? outage->after->at : logs->count;
    /* maps a node to the index of the line where it last began to follow the old leader */
    struct map returned = {0};
    size_t first = SIZE_MAX;
    for (size_t i = from; before && i < to; i++)
        if (logs->facts[i].kind == FACT_FOLLOWS && logs->facts[i].term == before->term)
            *map_put(&returned, logs->facts[i].node, 0, 0) = i;
    size_t end = first_campaign_from(incident, to);
    for (size_t i = first_campaign_from(incident, from); i < end && first == SIZE_MAX; i++) {
        const struct logged_campaign *campaign = &incident->campaigns[i];
        const struct fact *fact = &logs->facts[campaign->at];
        if (before && (campaign->term <= before->term || campaign->node == before->leader ||
                       was_ignored_for_live_leader(incident, campaign, to)))
            continue;
        bool earlier = noticed && fact < noticed && campaign->node != noticed->node &&
                       (campaign->trigger == TRIGGER_TERM_FAILED ||
                        fact->high_ns + 3 * incident->election_ns < noticed->low_ns);
        if (!earlier && campaign->at >= *map_put(&returned, campaign->node, 0, 0))
            first = i;
    }
    map_close(&returned);
    return first;
}

/* Returns the last line that names a leader after the outage began, or NULL. Lines that name the
 * lost leader count only once the followers' timeouts have expired. */
static const struct fact *find_later_leader_mention(const struct incident *incident,
                                                    const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const struct search namings = {.kinds = KIND(FOLLOWS) | KIND(IGNORED) | KIND(LEADER_LOST),
                                   .from = outage->before->at,
                                   .to = logs->count};
    const uint64_t noticed_ns = outage->latest_ns + 3 * incident->election_ns;
    const struct fact *last = NULL;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &namings, fact));) {
        uint64_t leader = fact->kind == FACT_FOLLOWS ? fact->peer : fact->old;
        if (leader && (leader == outage->before->leader
                           ? fact->kind != FACT_LEADER_LOST && fact->low_ns > noticed_ns
                           : fact->high_ns >= outage->earliest_ns))
            last = fact;
    }
    return last;
}

/* Works out the cause and times of the outage between two leaderships, and adds it to the incident.
 * `before` is NULL for the first election. `after` is NULL at the end of the logs; the outage is
 * then left out unless the logs show or suggest that the leader was lost. */
static void infer_and_add_outage(struct incident *incident, const struct logged_leadership *before,
                                 const struct logged_leadership *after)
{
    struct logged_outage outage = {.before = before, .after = after};
    outage.first = first_campaign_of_outage(incident, &outage);
    if (before)
        find_outage_cause(incident, &outage);
    else
        find_cold_start(incident, &outage);
    kraft_refine_outage(incident, &outage);
    if (!before && incident->begins_cold)
        detect_restart_at_log_start(incident, &outage);
    /* If the logs end without a new leader, pre-votes alone do not prove an outage. They show only
     * that one member did not hear the leader. The exception is a system that does not log votes,
     * where a pre-vote may be the only trace of an election. */
    bool unlogged = incident->logs->format->hides_votes && outage.first != SIZE_MAX;
    if (!after && before && !incident->end.leader_is_lost &&
        (incident->end.leading == LEADING_YES ||
         (outage_sole_possible_cause(&outage) == LOST_COUNT && !unlogged &&
          !has_campaign_above_leader_term(incident, before))))
        return;
    compute_outage_bounds(incident, &outage);
    if (outage.before && !after)
        outage.later_naming = find_later_leader_mention(incident, &outage);
    incident->outages = make_room(incident->outages, &incident->outage_room,
                                  incident->outage_count + 1, sizeof *incident->outages);
    incident->outages[incident->outage_count++] = outage;
}

/* Narrows the time range of campaign lines whose timestamps have only whole seconds. A member
 * cannot campaign right when the leader is lost: it first waits an election timeout, minus the
 * ticks that it had already counted. So each line's earliest possible time is raised to the end of
 * that wait, but not past the line's latest possible time. */
static void narrow_campaign_times(const struct incident *incident, struct logs *logs,
                                  const struct logged_outage *outage)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    if (outage->first == SIZE_MAX || !outage->after ||
        (cause != LOST_EXIT && cause != LOST_PAUSE && cause != LOST_DISK && cause != LOST_REMOVAL))
        return;
    uint64_t least_ns = outage->low_ns + incident->election_ns - 2 * incident->heartbeat_ns;
    for (size_t i = incident->campaigns[outage->first].at; i <= outage->after->at; i++) {
        struct fact *fact = &logs->facts[i];
        if (fact->coarse && fact->low_ns < least_ns)
            fact->low_ns = least_ns < fact->high_ns ? least_ns : fact->high_ns;
    }
}

/* Chooses one instant for each log line, so that diagrams show the lines in order. Lines with the
 * same whole-second timestamp are set slightly apart, so that a request and its reply do not
 * overlap. */
static void choose_drawing_times(struct logs *logs)
{
    const uint64_t apart_ns = NS_PER_MS;
    uint64_t next_ns = UINT64_MAX, before_ns = 0;
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        fact->point_ns = fact->low_ns + (fact->high_ns - fact->low_ns) / 2;
        if (fact->coarse && fact->point_ns + apart_ns > next_ns)
            fact->point_ns = next_ns > fact->low_ns + apart_ns ? next_ns - apart_ns : fact->low_ns;
        next_ns = fact->point_ns;
    }
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        if (fact->point_ns < before_ns)
            fact->point_ns = before_ns;
        before_ns = fact->point_ns;
    }
}

/* ---- limiting to --since and --until ---- */

static uint64_t line_time_ns(const struct incident *incident, size_t at)
{
    return incident->logs->facts[at].point_ns;
}

/* Keeps only the outages that overlap the range of --since and --until. The last election before
 * that range is kept too, because it shows who led when the range began. */
static void trim_outages_to_range(struct incident *incident)
{
    size_t from = 0, to = incident->outage_count;
    while (from < to && incident->outages[from].after &&
           line_time_ns(incident, incident->outages[from].after->at) < incident->from_ns)
        from++;
    while (to > from && incident->outages[to - 1].low_ns > incident->to_ns)
        to--;
    if (from > 0) {
        struct logged_outage *first = &incident->outages[--from];
        *first = (struct logged_outage){.after = first->after, .first = SIZE_MAX};
        incident->begins_cold = false;
    }
    incident->outage_count = to - from;
    if (from > 0)
        memmove(incident->outages, incident->outages + from,
                incident->outage_count * sizeof *incident->outages);
    for (size_t i = 1; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        uint64_t end_ns =
            outage->after ? line_time_ns(incident, outage->after->at) : outage->high_ns;
        incident->from_ns = outage->low_ns < incident->from_ns ? outage->low_ns : incident->from_ns;
        incident->to_ns = end_ns > incident->to_ns ? end_ns : incident->to_ns;
    }
}

/* Keeps only the campaigns that began in the reported time range, which --since and --until set. */
static void trim_campaigns_to_range(struct incident *incident)
{
    size_t from = 0, to = incident->campaign_count;
    while (from < to && line_time_ns(incident, incident->campaigns[from].at) < incident->from_ns)
        from++;
    while (to > from && line_time_ns(incident, incident->campaigns[to - 1].at) > incident->to_ns)
        to--;
    incident->campaign_count = to - from;
    if (from > 0)
        memmove(incident->campaigns, incident->campaigns + from,
                incident->campaign_count * sizeof *incident->campaigns);
    for (size_t i = 0; i < incident->outage_count; i++) {
        size_t *first = &incident->outages[i].first;
        *first = *first >= from && *first < to ? *first - from : SIZE_MAX;
    }
}

/* Keeps only the leaderships that overlap the reported time range, which --since and --until
 * set. */
static void trim_leaderships_to_range(struct incident *incident)
{
    size_t from = 0, to = incident->leadership_count;
    while (from + 1 < to &&
           line_time_ns(incident, incident->leaderships[from + 1].at) < incident->from_ns)
        from++;
    while (to > from && line_time_ns(incident, incident->leaderships[to - 1].at) > incident->to_ns)
        to--;
    incident->leadership_count = to - from;
    if (from > 0)
        memmove(incident->leaderships, incident->leaderships + from,
                incident->leadership_count * sizeof *incident->leaderships);
    for (size_t i = 0; i < incident->outage_count; i++) {
        struct logged_outage *outage = &incident->outages[i];
        if (outage->before && outage->before != &incident->earlier)
            outage->before -= from;
        if (outage->after)
            outage->after -= from;
    }
}

/* Keeps only the members' down periods and data losses that fall in the reported time range, which
 * --since and --until set. */
static void trim_downs_and_wipes_to_range(struct incident *incident)
{
    size_t kept = 0;
    for (size_t i = 0; i < incident->down_count; i++)
        if (incident->downs[i].to_ns >= incident->from_ns &&
            incident->downs[i].from_ns <= incident->to_ns)
            incident->downs[kept++] = incident->downs[i];
    incident->down_count = kept;
    kept = 0;
    for (size_t i = 0; i < incident->wipe_count; i++)
        if (incident->wipes[i].start->point_ns >= incident->from_ns &&
            incident->wipes[i].start->point_ns <= incident->to_ns)
            incident->wipes[kept++] = incident->wipes[i];
    incident->wipe_count = kept;
}

void incident_reconstruct_from_logs(struct incident *incident, struct logs *logs)
{
    *incident = (struct incident){.logs = logs};
    drop_refuted_leaders(logs);
    logs_index(logs);
    incident->heartbeat_ns = logs->heartbeat_ns ? logs->heartbeat_ns : logs->program->heartbeat_ns;
    incident->election_ns = logs->election_ns ? logs->election_ns : logs->program->election_ns;
    incident->is_unfamiliar =
        logs->format->may_hide_shutdown && logs->format->may_hide_shutdown(logs);
    find_voters(incident, logs);
    find_leaderships(incident);
    find_campaigns(incident);
    find_down_periods(incident);
    compute_end_state(incident, UINT64_MAX);
    for (size_t i = 0; i < incident->campaign_count; i++)
        set_campaign_outcome(incident, &incident->campaigns[i]);
    for (size_t i = 0; i <= incident->leadership_count; i++)
        if (i > 0 || incident->campaign_count > 0 || incident->leadership_count > 0)
            infer_and_add_outage(incident, i ? &incident->leaderships[i - 1] : NULL,
                                 i < incident->leadership_count ? &incident->leaderships[i] : NULL);
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before)
            narrow_campaign_times(incident, logs, &incident->outages[i]);
    choose_drawing_times(logs);
    incident->brokers = brokers_open(incident);
    incident->from_ns = logs->since.at_ns;
    incident->to_ns = logs->until.grain_ns ? logs->until.at_ns : UINT64_MAX;
    if (!logs->since.grain_ns && !logs->until.grain_ns)
        return;
    free_end_state(&incident->end);
    compute_end_state(incident, incident->to_ns);
    trim_outages_to_range(incident);
    trim_campaigns_to_range(incident);
    trim_leaderships_to_range(incident);
    trim_downs_and_wipes_to_range(incident);
}

/* Frees the history that was reconstructed from the logs. */
void incident_close(struct incident *incident)
{
    free_end_state(&incident->end);
    brokers_close(incident->brokers);
    free(incident->leaderships);
    free(incident->campaigns);
    free(incident->outages);
    free(incident->downs);
    free(incident->wipes);
    free(incident->eras);
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        free(incident->advice[cause]);
    map_close(&incident->leaders);
    map_close(&incident->latest);
    *incident = (struct incident){0};
}
