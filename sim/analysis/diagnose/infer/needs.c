#include "sim/analysis/diagnose/infer/needs.h"

/* A failure lasts if it is still there after so many election timeouts: by then a leader without a
 * quorum has stepped down, and members that hear each other have elected one. */
enum { LASTING_TIMEOUTS = 3 };

/* After these lines a member neither leads nor knows a leader. */
#define RESTING (KIND(FOLLOWER) | KIND(HIGHER_TERM) | KIND(START) | KIND(BOOT))

static uint64_t lasting_ns(const struct incident *incident)
{
    return LASTING_TIMEOUTS * incident->election_ns;
}

static const struct standing *last_leader(const struct incident *incident)
{
    return standing_of(&incident->end, incident->logs, incident->end.leader);
}

static uint64_t logged_until_ns(const struct incident *incident, uint64_t id)
{
    return last_line_ns(&incident->end, incident->logs, id);
}

/* ---- majorities ---- */

static uint32_t count_if(const struct incident *incident,
                         bool (*holds)(const struct incident *, const struct standing *))
{
    uint32_t count = 0;
    for (size_t i = 0; i < incident->logs->member_count; i++)
        count +=
            incident->end.standings[i].is_voter && holds(incident, &incident->end.standings[i]);
    return count;
}

/* Are the other voters too few for a quorum, even in the largest cluster that the logs allow? */
static bool leave_no_quorum(const struct incident *incident, uint32_t missing)
{
    return incident->most_voters <= missing + incident->most_voters / 2;
}

static bool is_down(const struct incident *incident, const struct standing *standing)
{
    (void)incident;
    return standing->presence == PRESENCE_DOWN;
}

static bool stays_missing(const struct incident *incident, const struct standing *standing)
{
    return standing->missing_ns >= lasting_ns(incident);
}

static bool has_own_lines(const struct incident *incident, const struct standing *standing)
{
    return logged_until_ns(incident, standing->id) != 0;
}

/* It neither leads nor follows, and has not for a while. */
static bool stays_without_leader(const struct incident *incident, const struct standing *standing)
{
    uint64_t until_ns = logged_until_ns(incident, standing->id);
    if (standing->stance == STANCE_DOWN)
        return stays_missing(incident, standing);
    return (standing->stance == STANCE_SEEKS || standing->stance == STANCE_WAITS) &&
           until_ns + REPEAT_NS >= incident->end.at_ns &&
           standing->since->low_ns + lasting_ns(incident) <= until_ns;
}

/* Three logs that name no fourth member are taken for the whole cluster. */
static bool has_all_logs(const struct incident *incident)
{
    return count_if(incident, has_own_lines) >= incident->voters;
}

static bool voters_are_known(const struct incident *incident)
{
    return incident->end.voters_known || has_all_logs(incident);
}

static bool majority_is_down(const struct incident *incident)
{
    uint32_t down = count_if(incident, is_down);
    return leave_no_quorum(incident, down) ||
           (has_all_logs(incident) && incident->voters <= down + incident->voters / 2);
}

static bool majority_stays_missing(const struct incident *incident)
{
    return leave_no_quorum(incident, count_if(incident, stays_missing));
}

static bool lacks_a_leader(const struct incident *incident, const struct standing *standing)
{
    (void)incident;
    return standing->stance == STANCE_DOWN || standing->stance == STANCE_SEEKS ||
           standing->stance == STANCE_WAITS;
}

static bool a_voter_lacks_a_leader(const struct incident *incident)
{
    return count_if(incident, lacks_a_leader) > 0;
}

/* A member that was elected would have logged it, unless that was before its log begins. */
static bool shows_no_election(const struct incident *incident, const struct standing *standing)
{
    return has_own_lines(incident, standing) &&
           (incident->end.leader || standing->stance != STANCE_QUIET ||
            RESTING >> standing->since->kind & 1);
}

static bool no_other_can_lead(const struct incident *incident)
{
    bool all_show = count_if(incident, shows_no_election) >= incident->voters;
    return (all_show && (incident->end.voters_known ||
                         leave_no_quorum(incident, count_if(incident, lacks_a_leader)))) ||
           leave_no_quorum(incident, count_if(incident, stays_without_leader));
}

/* ---- the last leader ---- */

static bool is_cut(const struct end *end, uint64_t node, uint64_t peer)
{
    for (size_t i = 0; i < end->link_count; i++)
        if (end->links[i].node == node && end->links[i].peer == peer)
            return true;
    return false;
}

static bool was_elected(const struct incident *incident)
{
    return last_leader(incident) != NULL;
}

static bool has_deserted(const struct incident *incident, const struct standing *standing)
{
    return standing != last_leader(incident) &&
           (standing->stance == STANCE_DOWN || standing->doubt);
}

/* It ended or stepped down, or a majority no longer follows it. */
static bool has_lost_office(const struct incident *incident)
{
    const struct standing *leader = last_leader(incident);
    bool has_left = leader->since && leader->stance != STANCE_LEADS &&
                    (leader->stance != STANCE_QUIET || RESTING >> leader->since->kind & 1);
    uint32_t against = count_if(incident, has_deserted);
    return has_left || leave_no_quorum(incident, against) ||
           (has_all_logs(incident) && incident->voters <= against + incident->voters / 2);
}

static bool keeps_office(const struct incident *incident)
{
    return !has_lost_office(incident);
}

static bool none_is_in_office(const struct incident *incident)
{
    return !was_elected(incident) || has_lost_office(incident);
}

/* Does the leader's log end before it could notice what a stall or a silent follower did to it? */
static bool ends_in_trouble(const struct incident *incident, const struct standing *leader)
{
    return leader->strain &&
           leader->strain->high_ns + incident->election_ns >= logged_until_ns(incident, leader->id);
}

/* Its own lines show that it leads or follows, and it has run since. Where a follower logs nothing
 * when its leader changes, its word counts only for a short time. */
static bool vouches(const struct incident *incident, const struct standing *standing)
{
    const struct standing *leader = last_leader(incident);
    if (standing == leader)
        return standing->stance == STANCE_LEADS && !ends_in_trouble(incident, standing);
    bool follows = standing->stance == STANCE_FOLLOWS;
    bool keeps_quiet = standing->stance == STANCE_QUIET && !standing->doubt &&
                       !(RESTING >> standing->since->kind & 1);
    if (leader->stance != STANCE_UNKNOWN || !(follows || keeps_quiet))
        return follows || keeps_quiet;
    const struct fact *word = standing->naming ? standing->naming : standing->since;
    if (word->kind == FACT_IGNORED ? word->old && word->old != leader->id : !follows)
        return false;
    return (follows && (!incident->logs->format->hides_following || standing->since->by_leader)) ||
           word->high_ns + lasting_ns(incident) >= incident->end.at_ns;
}

static bool a_member_vouches(const struct incident *incident)
{
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (vouches(incident, &incident->end.standings[i]))
            return true;
    return false;
}

static bool is_out_of_reach(const struct incident *incident, const struct standing *standing)
{
    const struct standing *leader = last_leader(incident);
    return standing != leader &&
           (has_deserted(incident, standing) || is_cut(&incident->end, leader->id, standing->id) ||
            (leader->stance == STANCE_UNKNOWN && standing->presence == PRESENCE_UNREACHABLE));
}

static bool reaches_a_quorum(const struct incident *incident)
{
    return incident->voters > count_if(incident, is_out_of_reach) + incident->voters / 2;
}

/* Does a line show that the leader still led after that member had lost it? */
static bool led_after(const struct incident *incident, const struct standing *lost)
{
    const struct logs *logs = incident->logs;
    const struct end *end = &incident->end;
    const struct fact *doubt = lost->doubt, *latest = doubt;
    if (logged_until_ns(incident, end->leader) > doubt->high_ns)
        return true;
    const struct search campaigns = {.kinds = KIND(CANDIDATE) | KIND(PRECANDIDATE),
                                     .node = lost->id,
                                     .to = search_end(logs, end->at_ns)};
    for (const struct fact *fact = doubt; fact; fact = search_next(logs, &campaigns, fact))
        latest = fact;
    const struct search signs = {
        .kinds = KIND(IGNORED) | KIND(UNANSWERED),
        .from = search_end(logs, doubt->low_ns - min_u64(doubt->low_ns, lasting_ns(incident))),
        .to = campaigns.to};
    for (const struct fact *fact = search_first(logs, &signs); fact;
         fact = search_next(logs, &signs, fact)) {
        const struct standing *by = standing_of(end, logs, fact->node);
        if (fact->kind == FACT_UNANSWERED
                ? fact->node == end->leader
                : by && !by->doubt && fact->peer == lost->id &&
                      fact->high_ns + 2 * incident->election_ns > latest->low_ns)
            return true;
    }
    /* A follower that runs on without a campaign hears from a leader. */
    for (size_t i = 0; i < logs->member_count; i++)
        if (end->standings[i].stance == STANCE_FOLLOWS && end->standings[i].is_voter &&
            logged_until_ns(incident, end->standings[i].id) > doubt->high_ns + lasting_ns(incident))
            return true;
    return false;
}

static bool doubts_unrefuted(const struct incident *incident, const struct standing *standing)
{
    const struct standing *leader = last_leader(incident);
    if (standing == leader || standing->stance == STANCE_DOWN)
        return false;
    if (standing->doubt)
        return !led_after(incident, standing);
    return leader->stance == STANCE_UNKNOWN && is_cut(&incident->end, standing->id, leader->id);
}

static bool outlasts_all_doubts(const struct incident *incident)
{
    return count_if(incident, doubts_unrefuted) == 0;
}

static bool is_still_member(const struct incident *incident)
{
    const struct search removal = {.kinds = KIND(REMOVED),
                                   .peer = incident->end.leader,
                                   .from = search_end(incident->logs, incident->end.elected_ns),
                                   .to = search_end(incident->logs, incident->end.at_ns)};
    return search_first(incident->logs, &removal) == NULL;
}

static const struct fact *last_fact_of(const struct incident *incident, uint64_t node)
{
    for (size_t i = search_end(incident->logs, incident->end.at_ns); i-- > 0;)
        if (incident->logs->facts[i].node == node)
            return &incident->logs->facts[i];
    return NULL;
}

struct fact final_reboot(const struct incident *incident, uint64_t node)
{
    const struct fact *last = last_fact_of(incident, node);
    const struct log_source *source = last ? &incident->logs->sources[last->source] : NULL;
    if (!source || (source->reboot_line > last->line) == source->is_newest_first)
        return (struct fact){0};
    return (struct fact){.source = last->source, .line = source->reboot_line};
}

/* A panic, a kill or a reboot ends a process whether or not a rule reads that line. */
static bool outlives_fatal_lines(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct fact *last = last_fact_of(incident, incident->end.leader);
    if (final_reboot(incident, incident->end.leader).line)
        return false;
    for (const struct unread *group = logs->unread;
         last && group < logs->unread + logs->unread_count && group->level == LEVEL_FATAL; group++)
        for (size_t i = 0; i < group->writer_count; i++) {
            const struct unread_writer *writer = &group->writers[i];
            bool is_own = writer->node ? writer->node == last->node
                                       : writer->file == logs->sources[last->source].file;
            if (is_own && (writer->at_ns ? writer->at_ns >= last->at_ns : group->line > last->line))
                return false;
        }
    return true;
}

/* ---- the past ---- */

static bool leads_at_the_end(const struct incident *incident)
{
    return incident->end.leading == LEADING_YES;
}

static bool has_no_outage(const struct incident *incident)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before)
            return false;
    return incident->leadership_count > 0;
}

/* The first such fact from `from` on, within the time that the page covers; or NULL. */
static const struct fact *first_covered(const struct incident *incident, uint64_t kinds,
                                        size_t from)
{
    const struct logs *logs = incident->logs;
    const struct search search = {.kinds = kinds, .from = from, .to = logs->count};
    const struct fact *fact = search_first(logs, &search);
    while (fact && fact->point_ns < incident->from_ns)
        fact = search_next(logs, &search, fact);
    return fact && fact->point_ns <= incident->to_ns ? fact : NULL;
}

/* The campaigns that elect a new cluster's first leader follow no loss. */
static bool no_line_reports_a_loss(const struct incident *incident)
{
    const uint64_t losses =
        KIND(LEADER_LOST) | KIND(QUORUM_LOST) | KIND(TRANSFER) | KIND(TIMEOUT_NOW);
    const uint64_t campaigns = KIND(TIMEOUT) | KIND(PRECANDIDATE) | KIND(CANDIDATE) | KIND(IGNORED);
    size_t from = incident->begins_cold ? incident->leaderships[0].at : 0;
    return !first_covered(incident, losses, 0) && !first_covered(incident, campaigns, from);
}

/* The line that names a leader ends a time without one. Unless the cluster was new, another leader
 * may have been lost in it. */
static bool begins_with_its_leader(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct fact *first = &logs->facts[incident->leaderships[0].at];
    const struct search starts = {.kinds = KIND(START), .to = (size_t)(first - logs->facts)};
    const struct fact *start = search_first(logs, &starts);
    return first->point_ns < incident->from_ns || (start && !start->count);
}

/* Where lines have no term, the same member may have been elected again unnoticed. */
static bool term_is_certain(const struct incident *incident)
{
    return !incident->logs->format->hides_votes || has_own_lines(incident, last_leader(incident)) ||
           first_covered(incident, KIND(IGNORED), 0);
}

/* A process that starts again has missed what happened meanwhile. */
static bool has_no_gap(const struct incident *incident)
{
    return !incident->wipe_count &&
           (has_own_lines(incident, last_leader(incident)) ||
            !first_covered(incident, KIND(START) | KIND(BOOT), incident->leaderships[0].at + 1));
}

/* ---- the table ---- */

bool may_say(const struct incident *incident, enum statement statement)
{
    enum { NEEDS_MAX = 7 };
    /* A need may rely on those before it in its row. */
    static bool (*const needs[SAY_COUNT][NEEDS_MAX])(const struct incident *) = {
        [SAY_LEADS] = {was_elected, keeps_office, a_member_vouches, reaches_a_quorum,
                       outlasts_all_doubts, is_still_member, outlives_fatal_lines},
        [SAY_LEADER_LOST] = {was_elected, has_lost_office},
        [SAY_NO_LEADER] = {none_is_in_office, a_voter_lacks_a_leader, voters_are_known,
                           no_other_can_lead},
        [SAY_MAJORITY_LOST] = {voters_are_known, majority_stays_missing},
        [SAY_QUORUM_DOWN] = {voters_are_known, majority_is_down},
        [SAY_NONE_LOST] = {leads_at_the_end, has_no_outage, no_line_reports_a_loss,
                           begins_with_its_leader, has_no_gap},
        [SAY_CAMPAIGNS_VAIN] = {leads_at_the_end, has_no_outage, term_is_certain},
    };
    must(statement < SAY_COUNT);
    for (size_t i = 0; i < NEEDS_MAX && needs[statement][i]; i++)
        if (!needs[statement][i](incident))
            return false;
    return true;
}
