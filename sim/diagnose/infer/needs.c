#include "sim/diagnose/infer/needs.h"

/* A failure counts as persistent after this many election timeouts. By then a leader without a
 * quorum has stepped down, and members that hear each other have elected a new one. */
enum { LASTING_TIMEOUTS = 3 };

/* After these lines a member neither leads nor knows a leader. */
#define RESTING (KIND(FOLLOWER) | KIND(HIGHER_TERM) | KIND(START) | KIND(BOOT))

uint64_t persistence_threshold_ns(const struct incident *incident)
{
    return LASTING_TIMEOUTS * incident->election_ns;
}

static const struct member_state *last_leader(const struct incident *incident)
{
    return member_state_of(&incident->end, incident->logs, incident->end.leader);
}

static uint64_t logged_until_ns(const struct incident *incident, uint64_t id)
{
    return last_line_ns(&incident->end, incident->logs, id);
}

/* ---- majorities ---- */

static uint32_t count_voters_where(const struct incident *incident,
                                   bool (*holds)(const struct incident *,
                                                 const struct member_state *))
{
    uint32_t count = 0;
    for (size_t i = 0; i < incident->logs->member_count; i++)
        count += incident->end.member_states[i].is_voter &&
                 holds(incident, &incident->end.member_states[i]);
    return count;
}

/* Returns true if the loss of `missing` voters leaves no quorum, even in the largest cluster that
 * is consistent with the logs. */
static bool is_quorum_lost_without(const struct incident *incident, uint32_t missing)
{
    return incident->most_voters <= missing + incident->most_voters / 2;
}

static bool is_down(const struct incident *incident, const struct member_state *state)
{
    (void)incident;
    return state->presence == PRESENCE_DOWN;
}

/* Returns true if the member has been down or unreachable for several election timeouts. */
static bool has_long_been_down_or_unreachable(const struct incident *incident,
                                              const struct member_state *state)
{
    return state->missing_ns >= persistence_threshold_ns(incident);
}

static bool has_own_log(const struct incident *incident, const struct member_state *state)
{
    return logged_until_ns(incident, state->id) != 0;
}

/* Returns true if the member has neither led nor followed for several election timeouts. */
static bool has_long_been_leaderless(const struct incident *incident,
                                     const struct member_state *state)
{
    uint64_t until_ns = logged_until_ns(incident, state->id);
    if (state->activity == ACTIVITY_DOWN)
        return has_long_been_down_or_unreachable(incident, state);
    return (state->activity == ACTIVITY_LEADERLESS || state->activity == ACTIVITY_NOT_VOTER) &&
           until_ns + REPEAT_NS >= incident->end.at_ns &&
           state->since->low_ns + persistence_threshold_ns(incident) <= until_ns;
}

/* Returns true if every voter seems to have a log. If the logs give neither the voters nor the
 * quorum size, incident->voters is an estimate: the number of members that they name, but at least
 * three. So three logs that name no fourth member count as the whole cluster. */
static bool has_all_logs(const struct incident *incident)
{
    return count_voters_where(incident, has_own_log) >= incident->voters;
}

static bool voters_are_known(const struct incident *incident)
{
    return incident->end.voters_known || has_all_logs(incident);
}

static bool too_many_voters_down_for_quorum(const struct incident *incident)
{
    uint32_t down = count_voters_where(incident, is_down);
    return is_quorum_lost_without(incident, down) ||
           (has_all_logs(incident) && incident->voters <= down + incident->voters / 2);
}

/* Returns true if so many voters have been down or unreachable for several election timeouts that
 * the rest are no quorum. */
static bool has_quorum_long_been_unavailable(const struct incident *incident)
{
    return is_quorum_lost_without(incident,
                                  count_voters_where(incident, has_long_been_down_or_unreachable));
}

/* Returns true if the member is down, has no leader, or is in no configuration. */
static bool is_down_or_without_leader(const struct incident *incident,
                                      const struct member_state *state)
{
    (void)incident;
    return state->activity == ACTIVITY_DOWN || state->activity == ACTIVITY_LEADERLESS ||
           state->activity == ACTIVITY_NOT_VOTER;
}

static bool any_voter_down_or_without_leader(const struct incident *incident)
{
    return count_voters_where(incident, is_down_or_without_leader) > 0;
}

/* Returns true if the member's own log rules out that it won an election unnoticed. A winner logs
 * its win, but a log that begins after the election would lack that line. So if no leader is known,
 * the log must also show the member's state, such as by a start, a campaign or a step-down. */
static bool log_shows_it_was_not_elected(const struct incident *incident,
                                         const struct member_state *state)
{
    return has_own_log(incident, state) &&
           (incident->end.leader || state->activity != ACTIVITY_QUIET ||
            RESTING >> state->since->kind & 1);
}

/* Returns true if the logs rule out a leader whose election they do not show. That needs either a
 * log of every voter that shows no such win, or so many voters long without a leader that the rest
 * are no quorum. */
static bool logs_rule_out_unseen_leader(const struct incident *incident)
{
    bool all_show = count_voters_where(incident, log_shows_it_was_not_elected) >= incident->voters;
    return (all_show && (incident->end.voters_known ||
                         is_quorum_lost_without(
                             incident, count_voters_where(incident, is_down_or_without_leader)))) ||
           is_quorum_lost_without(incident, count_voters_where(incident, has_long_been_leaderless));
}

/* ---- the last leader ---- */

static bool was_any_leader_elected(const struct incident *incident)
{
    return last_leader(incident) != NULL;
}

/* Returns true if the member is not the last leader, and is down or has logged a sign that it lost
 * that leader. */
static bool has_stopped_following(const struct incident *incident, const struct member_state *state)
{
    return state != last_leader(incident) && (state->activity == ACTIVITY_DOWN || state->doubt);
}

/* Returns true if the last leader's process ended, the leader stepped down, or a majority no longer
 * follows it. */
static bool has_lost_leadership(const struct incident *incident)
{
    const struct member_state *leader = last_leader(incident);
    bool has_left = leader->since && leader->activity != ACTIVITY_LEADING &&
                    (leader->activity != ACTIVITY_QUIET || RESTING >> leader->since->kind & 1);
    uint32_t against = count_voters_where(incident, has_stopped_following);
    return has_left || is_quorum_lost_without(incident, against) ||
           (has_all_logs(incident) && incident->voters <= against + incident->voters / 2);
}

static bool keeps_leadership(const struct incident *incident)
{
    return !has_lost_leadership(incident);
}

static bool no_known_leader_remains(const struct incident *incident)
{
    return !was_any_leader_elected(incident) || has_lost_leadership(incident);
}

/* Returns true if the leader's log ends too soon after a stall or an unanswered heartbeat to show
 * whether it kept its leadership. */
static bool log_ends_after_warning(const struct incident *incident,
                                   const struct member_state *leader)
{
    return leader->last_warning && leader->last_warning->high_ns + incident->election_ns >=
                                       logged_until_ns(incident, leader->id);
}

/* Returns true if the member's own log shows that it still leads or follows. In systems whose
 * followers do not log a change of leader, a follower's line counts only for a few election
 * timeouts. */
static bool confirms_leader(const struct incident *incident, const struct member_state *state)
{
    const struct member_state *leader = last_leader(incident);
    if (state == leader)
        return state->activity == ACTIVITY_LEADING && !log_ends_after_warning(incident, state);
    bool follows = state->activity == ACTIVITY_FOLLOWING;
    bool keeps_quiet =
        state->activity == ACTIVITY_QUIET && !state->doubt && !(RESTING >> state->since->kind & 1);
    if (leader->activity != ACTIVITY_UNKNOWN || !(follows || keeps_quiet))
        return follows || keeps_quiet;
    const struct fact *word = state->naming ? state->naming : state->since;
    if (word->kind == FACT_IGNORED ? word->old && word->old != leader->id : !follows)
        return false;
    return (follows && (!incident->logs->format->hides_following || state->since->by_leader)) ||
           word->high_ns + persistence_threshold_ns(incident) >= incident->end.at_ns;
}

static bool a_member_confirms_leader(const struct incident *incident)
{
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (confirms_leader(incident, &incident->end.member_states[i]))
            return true;
    return false;
}

/* Returns true if the member has stopped following the last leader, or the leader cannot reach it.
 * If the leader's state is unknown, a member that others cannot reach counts too. */
static bool is_cut_off_from_leader(const struct incident *incident,
                                   const struct member_state *state)
{
    const struct member_state *leader = last_leader(incident);
    return state != leader &&
           (has_stopped_following(incident, state) ||
            is_link_broken(&incident->end, leader->id, state->id) ||
            (leader->activity == ACTIVITY_UNKNOWN && state->presence == PRESENCE_UNREACHABLE));
}

/* Returns true unless the logs show so many voters cut off from the last leader that the rest are
 * no quorum. */
static bool leader_reaches_quorum(const struct incident *incident)
{
    return incident->voters >
           count_voters_where(incident, is_cut_off_from_leader) + incident->voters / 2;
}

/* Returns true if the logs show that the leader was still leading after the member `lost` had
 * stopped following it. */
static bool leader_outlasted_reported_loss(const struct incident *incident,
                                           const struct member_state *lost)
{
    const struct logs *logs = incident->logs;
    const struct end *end = &incident->end;
    const struct fact *doubt = lost->doubt, *latest = doubt;
    if (logged_until_ns(incident, end->leader) > doubt->high_ns)
        return true;
    const struct search campaigns = {.kinds = KIND(CANDIDATE) | KIND(PRECANDIDATE),
                                     .node = lost->id,
                                     .to = search_position_after(logs, end->at_ns)};
    for (const struct fact *fact = doubt; fact; fact = search_next(logs, &campaigns, fact))
        latest = fact;
    const struct search signs = {
        .kinds = KIND(IGNORED) | KIND(UNANSWERED),
        .from = search_position_after(
            logs, doubt->low_ns - min_u64(doubt->low_ns, persistence_threshold_ns(incident))),
        .to = campaigns.to};
    for (const struct fact *fact = NULL; (fact = search_next(logs, &signs, fact));) {
        const struct member_state *by = member_state_of(end, logs, fact->node);
        if (fact->kind == FACT_UNANSWERED
                ? fact->node == end->leader
                : by && !by->doubt && fact->peer == lost->id &&
                      fact->high_ns + 2 * incident->election_ns > latest->low_ns)
            return true;
    }
    /* A follower that keeps running without campaigning must be hearing from a leader. */
    for (size_t i = 0; i < logs->member_count; i++)
        if (end->member_states[i].activity == ACTIVITY_FOLLOWING &&
            end->member_states[i].is_voter &&
            logged_until_ns(incident, end->member_states[i].id) >
                doubt->high_ns + persistence_threshold_ns(incident))
            return true;
    return false;
}

/* Returns true if this member's log suggests that the last leader is gone. Either the member
 * stopped following the leader, and no line shows that the leader still led afterwards. Or the
 * leader's log is missing, and the member cannot reach the leader. */
static bool suggests_leader_is_gone(const struct incident *incident,
                                    const struct member_state *state)
{
    const struct member_state *leader = last_leader(incident);
    if (state == leader || state->activity == ACTIVITY_DOWN)
        return false;
    if (state->doubt)
        return !leader_outlasted_reported_loss(incident, state);
    return leader->activity == ACTIVITY_UNKNOWN &&
           is_link_broken(&incident->end, state->id, leader->id);
}

/* Returns true if no voter's log suggests that the last leader is gone. */
static bool no_voter_suggests_leader_is_gone(const struct incident *incident)
{
    return count_voters_where(incident, suggests_leader_is_gone) == 0;
}

/* Returns true if no line since the last leader's election reports its removal from the cluster. */
static bool is_leader_still_member(const struct incident *incident)
{
    const struct search removal = {
        .kinds = KIND(REMOVED),
        .peer = incident->end.leader,
        .from = search_position_after(incident->logs, incident->end.elected_ns),
        .to = search_position_after(incident->logs, incident->end.at_ns)};
    return search_first(incident->logs, &removal) == NULL;
}

static const struct fact *last_parsed_line_of(const struct incident *incident, uint64_t node)
{
    for (size_t i = search_position_after(incident->logs, incident->end.at_ns); i-- > 0;)
        if (incident->logs->facts[i].node == node)
            return &incident->logs->facts[i];
    return NULL;
}

struct fact final_reboot(const struct incident *incident, uint64_t node)
{
    const struct fact *last = last_parsed_line_of(incident, node);
    const struct log_source *source = last ? &incident->logs->sources[last->source] : NULL;
    if (!source || (source->reboot_line > last->line) == source->is_newest_first)
        return (struct fact){0};
    return (struct fact){.source = last->source, .line = source->reboot_line};
}

/* Returns false if the leader's log ends with a panic, a kill or a host reboot. Panics and kills
 * are looked for among the fatal errors that raftsim did not recognise. */
static bool leader_log_has_no_fatal_end(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct fact *last = last_parsed_line_of(incident, incident->end.leader);
    if (final_reboot(incident, incident->end.leader).line)
        return false;
    for (const struct unrecognised *group = logs->unrecognised;
         last && group < logs->unrecognised + logs->unrecognised_count &&
         group->level == LEVEL_FATAL;
         group++)
        for (size_t i = 0; i < group->writer_count; i++) {
            const struct line_writer *writer = &group->writers[i];
            bool is_own = writer->node ? writer->node == last->node
                                       : writer->file == logs->sources[last->source].file;
            if (is_own && (writer->at_ns ? writer->at_ns >= last->at_ns : group->line > last->line))
                return false;
        }
    return true;
}

/* ---- the past ---- */

static bool has_leader_at_end(const struct incident *incident)
{
    return incident->end.leading == LEADING_YES;
}

/* Returns true if a leader was elected and no outage began with a lost leader. The outage before
 * the first election does not count. */
static bool had_leader_and_lost_none(const struct incident *incident)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before)
            return false;
    return incident->leadership_count > 0;
}

/* Returns the first log line of these kinds, from index `from` on, that lies in the reported time
 * range. Returns NULL if there is none. */
static const struct fact *first_line_in_range(const struct incident *incident, uint64_t kinds,
                                              size_t from)
{
    const struct logs *logs = incident->logs;
    const struct search search = {.kinds = kinds, .from = from, .to = logs->count};
    const struct fact *fact = search_first(logs, &search);
    while (fact && fact->point_ns < incident->from_ns)
        fact = search_next(logs, &search, fact);
    return fact && fact->point_ns <= incident->to_ns ? fact : NULL;
}

/* Returns true if no line reports a lost leader or a campaign. The campaigns that elect a new
 * cluster's first leader do not count. */
static bool no_line_reports_leader_loss(const struct incident *incident)
{
    const uint64_t losses =
        KIND(LEADER_LOST) | KIND(QUORUM_LOST) | KIND(TRANSFER) | KIND(TIMEOUT_NOW);
    const uint64_t campaigns = KIND(TIMEOUT) | KIND(PRECANDIDATE) | KIND(CANDIDATE) | KIND(IGNORED);
    size_t from = incident->begins_cold ? incident->leaderships[0].at : 0;
    return !first_line_in_range(incident, losses, 0) &&
           !first_line_in_range(incident, campaigns, from);
}

/* Returns true if the first leader was elected before the reported time range, or the cluster was
 * new. Otherwise another leader may have been lost just before that election. */
static bool no_leader_lost_before_the_first(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct fact *first = &logs->facts[incident->leaderships[0].at];
    const struct search starts = {.kinds = KIND(START), .to = (size_t)(first - logs->facts)};
    const struct fact *start = search_first(logs, &starts);
    return first->point_ns < incident->from_ns || (start && !start->count);
}

/* Returns true if the logs would show a re-election of the same member. Log lines that give no term
 * can hide such a re-election. */
static bool would_logs_show_reelection(const struct incident *incident)
{
    return !incident->logs->format->hides_votes || has_own_log(incident, last_leader(incident)) ||
           first_line_in_range(incident, KIND(IGNORED), 0);
}

/* Returns true if no restart can have kept a change of leader out of the logs. A member logs
 * nothing about the time when it was down. So either the last leader's own log must be given, or no
 * member may have started in the reported time range after the first election. Also, no member may
 * have lost its data. */
static bool no_restart_hides_leader_loss(const struct incident *incident)
{
    return !incident->wipe_count && (has_own_log(incident, last_leader(incident)) ||
                                     !first_line_in_range(incident, KIND(START) | KIND(BOOT),
                                                          incident->leaderships[0].at + 1));
}

/* ---- the table ---- */

/* Returns true if the logs meet every condition for making this statement in the diagnosis. */
bool logs_prove(const struct incident *incident, enum statement statement)
{
    enum { NEEDS_MAX = 7 };
    /* Each row lists the conditions of one statement. A condition may assume that the earlier
     * conditions in its row hold. */
    static bool (*const needs[STATEMENT_COUNT][NEEDS_MAX])(const struct incident *) = {
        [STATEMENT_LEADS] = {was_any_leader_elected, keeps_leadership, a_member_confirms_leader,
                             leader_reaches_quorum, no_voter_suggests_leader_is_gone,
                             is_leader_still_member, leader_log_has_no_fatal_end},
        [STATEMENT_LEADER_LOST] = {was_any_leader_elected, has_lost_leadership},
        [STATEMENT_NO_LEADER] = {no_known_leader_remains, any_voter_down_or_without_leader,
                                 voters_are_known, logs_rule_out_unseen_leader},
        [STATEMENT_MAJORITY_LOST] = {voters_are_known, has_quorum_long_been_unavailable},
        [STATEMENT_QUORUM_DOWN] = {voters_are_known, too_many_voters_down_for_quorum},
        [STATEMENT_NONE_LOST] = {has_leader_at_end, had_leader_and_lost_none,
                                 no_line_reports_leader_loss, no_leader_lost_before_the_first,
                                 no_restart_hides_leader_loss},
        [STATEMENT_CAMPAIGNS_HARMLESS] = {has_leader_at_end, had_leader_and_lost_none,
                                          would_logs_show_reelection},
    };
    must(statement < STATEMENT_COUNT);
    for (size_t i = 0; i < NEEDS_MAX && needs[statement][i]; i++)
        if (!needs[statement][i](incident))
            return false;
    return true;
}
