/* Writes the sentences of a diagnosis, and formats the times and log lines in them. */
#include <inttypes.h>
#include <string.h>

#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/infer/needs.h"
#include "sim/diagnose/parts.h"
#include "sim/logs/match.h"
#include "sim/logs/search.h"

/* ---- times ---- */

/* Returns the time range in which the log line was written. */
struct time_range log_line_time_range(const struct fact *fact)
{
    return (struct time_range){fact->low_ns, fact->high_ns};
}

static uint64_t midpoint_ns(struct time_range span)
{
    return span.low_ns + (span.high_ns - span.low_ns) / 2;
}

/* Returns how many decimals of a second are meaningful at this uncertainty. */
static int meaningful_decimals(uint64_t uncertain_ns)
{
    return uncertain_ns <= 10 * NS_PER_MS ? 3 : uncertain_ns <= 300 * NS_PER_MS ? 1 : 0;
}

/* Returns `ns` rounded to that many decimals of a second, in units of the last decimal. Sets `unit`
 * to the number of those units per second. */
static uint64_t round_to_decimals(uint64_t ns, int decimals, uint64_t *unit)
{
    *unit = decimals == 3 ? 1000 : decimals == 1 ? 10 : 1;
    return (ns + NS_PER_S / *unit / 2) / (NS_PER_S / *unit);
}

const char *clock_text(struct time_range at)
{
    int decimals = meaningful_decimals(at.high_ns - at.low_ns);
    uint64_t unit = 1, count = decimals ? round_to_decimals(midpoint_ns(at), decimals, &unit)
                                        : midpoint_ns(at) / NS_PER_S;
    uint64_t second = count / unit % 86400;
    return str("%02" PRIu64 ":%02" PRIu64 ":%02" PRIu64 "%s", second / 3600, second / 60 % 60,
               second % 60, IF(decimals, ".%0*" PRIu64, decimals, count % unit));
}

uint64_t elapsed_ns(struct time_range from, struct time_range to)
{
    return midpoint_ns(to) > midpoint_ns(from) ? midpoint_ns(to) - midpoint_ns(from) : 0;
}

static int elapsed_decimals(struct time_range from, struct time_range to)
{
    return meaningful_decimals((from.high_ns - from.low_ns + to.high_ns - to.low_ns) / 2);
}

/* Formats the time between two events, such as "951 ms" or "about 12 s". */
static const char *elapsed_text(struct time_range from, struct time_range to)
{
    uint64_t ns = elapsed_ns(from, to), unit;
    int decimals = elapsed_decimals(from, to);
    uint64_t count = round_to_decimals(ns, decimals, &unit);
    return str("%s%s", count ? IF(decimals < 3, "about ") : "less than ",
               str_span(max_u64(count, 1) * (NS_PER_S / unit)));
}

/* ---- outages ---- */

/* Returns the most likely time range in which the leader was lost. */
struct time_range leader_loss_time(const struct logged_outage *outage)
{
    return (struct time_range){outage->low_ns, outage->high_ns};
}

struct time_range next_leader_time(const struct incident *incident,
                                   const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    if (outage->after)
        return log_line_time_range(&logs->facts[outage->after->at]);
    return logs->count ? log_line_time_range(&logs->facts[logs->count - 1])
                       : (struct time_range){0, 0};
}

bool is_length_uncertain(const struct incident *incident, const struct logged_outage *outage)
{
    struct time_range elected = next_leader_time(incident, outage);
    uint64_t ns = elapsed_ns(leader_loss_time(outage), elected);
    uint64_t slack_ns = NS_PER_S + (elected.high_ns - elected.low_ns) / 2;
    return outage->before && outage->after &&
           (outage->least_ns + slack_ns < ns || ns + slack_ns < outage->most_ns);
}

const char *outage_length_text(const struct incident *incident, const struct logged_outage *outage)
{
    const struct time_range lost = leader_loss_time(outage),
                            elected = next_leader_time(incident, outage);
    uint64_t ns = elapsed_ns(lost, elected);
    /* Rounded to whole seconds, an outage of 1.1 s could read as "about 2 s". */
    bool is_too_short_to_round = outage->before && outage->after &&
                                 !elapsed_decimals(lost, elected) && ns >= NS_PER_S / 2 &&
                                 ns < 5 * NS_PER_S;
    if (!is_length_uncertain(incident, outage) && !is_too_short_to_round)
        return elapsed_text(lost, elected);
    uint64_t step_ns = is_length_uncertain(incident, outage) ? NS_PER_S : NS_PER_S / 2;
    uint64_t least_ns = outage->least_ns / step_ns * step_ns;
    const char *most = str_duration((outage->most_ns + step_ns - 1) / step_ns * step_ns);
    return least_ns ? str("%s to %s", str_duration(least_ns), most) : str("at most %s", most);
}

/* Returns when the leader was lost, as a range if that is uncertain by more than 2 s. */
static const char *when_lost(const struct logs *logs, const struct logged_outage *outage)
{
    const struct time_range from = {outage->earliest_ns - NS_PER_S / 2,
                                    outage->earliest_ns + NS_PER_S / 2};
    const struct time_range to = {outage->latest_ns, outage->latest_ns + 2 * NS_PER_S - 2};
    if (outage->latest_ns - outage->earliest_ns > 2 * NS_PER_S)
        return str("between %s and %s", time_text(logs, from), time_text(logs, to));
    return time_text(logs, leader_loss_time(outage));
}

const struct logged_outage *longest_outage(const struct incident *incident)
{
    const struct logged_outage *longest = NULL;
    uint64_t most_ns = 0;
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        uint64_t ns = elapsed_ns(leader_loss_time(outage), next_leader_time(incident, outage));
        if (outage->before && (!longest || ns > most_ns)) {
            longest = outage;
            most_ns = ns;
        }
    }
    return longest;
}

struct strs full_names(const struct logs *logs, const uint64_t *ids, size_t count)
{
    struct strs names = {0};
    for (size_t i = 0; i < count; i++)
        strs_add(&names, full_name(logs, ids[i]));
    return names;
}

/* Returns what happened to the leader, such as "crashed or was killed". */
static const char *cause_phrase(const struct incident *incident, const struct logged_outage *outage,
                                enum lost_cause cause)
{
    bool is_logged = member_log_covers(incident->logs, outage->before->leader, outage->high_ns, 0);
    const char *sentence = leader_loss_texts(cause)->sentence, *at = strchr(sentence, '@');
    if (cause == LOST_EXIT && (!is_logged || outage->may_hide_shutdown))
        return "crashed, was killed or was shut down";
    if (cause == LOST_TRANSFER && !outage->is_proven)
        return "transferred its leadership, perhaps because it was shut down";
    const char *rival = outage->rival ? full_name(incident->logs, outage->rival) : "another member";
    return at ? str("%.*s%s%s", (int)(at - sentence), sentence, rival, at + 1) : sentence;
}

/* For an outage with an unknown cause, returns a phrase for what the old leader's own log shows,
 * such as "was restarted". */
static const char *unknown_cause_phrase(const struct incident *incident,
                                        const struct logged_outage *outage)
{
    const struct fact *shown =
        outage->evidence_count ? &incident->logs->facts[outage->evidence[0]] : NULL;
    if (!shown || shown->node != outage->before->leader)
        return "was lost";
    if (shown->kind == FACT_START || shown->kind == FACT_BOOT)
        return outage->may_hide_shutdown ? "was restarted" : "exited without logging a shutdown";
    return shown->kind == FACT_QUORUM_LOST ? "stepped down because it did not hear from a quorum"
                                           : "was lost";
}

/* Returns the evidence line in which a reply told the old leader of a newer term, or NULL. */
static const struct fact *find_higher_term_reply(const struct incident *incident,
                                                 const struct logged_outage *outage)
{
    for (uint32_t i = 0; outage->rival && i < outage->evidence_count; i++) {
        const struct fact *fact = &incident->logs->facts[outage->evidence[i]];
        if (fact->kind == FACT_HIGHER_TERM && fact->by_reply && fact->peer &&
            fact->node == outage->before->leader)
            return fact;
    }
    return NULL;
}

/* Returns a phrase such as "was deposed when m2 answered it with a newer term". `reply` is the
 * leader's log line about that answer. */
static const char *describe_forced_step_down(const struct incident *incident,
                                             const struct fact *reply)
{
    enum { RECENT_TIMEOUTS = 30 };
    const struct logs *logs = incident->logs;
    uint64_t recent_ns = min_u64(reply->low_ns, RECENT_TIMEOUTS * incident->election_ns);
    const struct search silence = {.kinds = KIND(DISCONNECTED) | KIND(UNANSWERED),
                                   .node = reply->node,
                                   .peer = reply->peer,
                                   .from = search_position_after(logs, reply->low_ns - recent_ns),
                                   .to = (size_t)(reply - logs->facts)};
    return str("was deposed when %s%s with a newer term", full_name(logs, reply->peer),
               search_first(logs, &silence) ? ", which had been silent, came back"
                                            : " answered it");
}

/* Returns how and when the leader was lost, and what the logs leave open about it. */
static const char *describe_leader_loss(const struct incident *incident,
                                        const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    const char *when = when_lost(logs, outage);
    if (!outage->before->leader)
        return str("%s members restarted (%s).", outage->is_proven ? "All" : "Most", when);
    const char *leader =
        str("%s, the leader at the time,", full_name(logs, outage->before->leader));
    enum lost_cause cause = outage_sole_possible_cause(outage);
    if (cause != LOST_COUNT)
        return str("%s %s (%s).", leader, cause_phrase(incident, outage, cause), when);
    bool was_stalled = outage->possible == (UINT32_C(1) << LOST_PAUSE | UINT32_C(1) << LOST_DISK);
    const struct fact *reply = find_higher_term_reply(incident, outage);
    const char *what = was_stalled ? "was paused, or blocked by its disk"
                       : reply     ? describe_forced_step_down(incident, reply)
                                   : unknown_cause_phrase(incident, outage);
    const char *unknown = was_stalled ? "which" : reply ? "why the term rose" : "why";
    /* Name the candidate as the only witness, because it may itself have been cut off. */
    bool has_one_witness =
        !reply && !outage->after && outage->first != SIZE_MAX && !incident->end.leader_is_lost;
    return str("%s %s%s (%s). These logs do not show %s.", leader, what,
               IF(has_one_witness, ", at least as seen by %s",
                  full_name(logs, incident->campaigns[outage->first].node)),
               when, unknown);
}

const char *logged_outage_summary(const struct incident *incident,
                                  const struct logged_outage *outage)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    const char *loss = describe_leader_loss(incident, outage);
    if (!outage->after)
        return SENTENCES(loss, outage->later_naming ? "The length of the outage is unknown."
                                                    : "The logs show no new leader after that.");
    return str("%s %s was elected %s%s later.%s", loss,
               full_name(incident->logs, outage->after->leader),
               IF(outage->after->leader == outage->before->leader, "again "),
               outage_length_text(incident, outage),
               IF(cause == LOST_REJOIN || cause == LOST_STARTER,
                  " This election was unnecessary, because the leader was healthy."));
}

/* ---- unknown causes ---- */

/* Returns "a, b or c", with a comma before the last item if that has an "or" of its own. */
static const char *list_alternatives(struct strs list)
{
    if (list.count < 2 || !strstr(list.items[list.count - 1], " or "))
        return strs_or(list);
    const char *last = list.items[--list.count];
    return str("%s, or %s", strs_join(list, ", "), last);
}

const char *certainty_name(const struct logged_outage *outage)
{
    if (outage->unseen || outage_sole_possible_cause(outage) == LOST_COUNT)
        return "unknown";
    return outage->is_proven ? "confirmed" : "likely";
}

const char *cause_and_certainty(const struct logged_outage *outage)
{
    enum { LISTED_MAX = 6 };
    if (outage->unseen)
        return "unknown: these logs do not cover the time when the leader was lost.";
    if (outage_sole_possible_cause(outage) != LOST_COUNT)
        return str("%s: %s", certainty_name(outage),
                   leader_loss_texts(outage_sole_possible_cause(outage))->noun);
    struct strs causes = {0};
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible >> cause & 1)
            strs_add(&causes, leader_loss_texts(cause)->noun);
    if (causes.count > LISTED_MAX)
        return "unknown: these logs are consistent with many different causes.";
    return str("unknown: the cause may be %s.", list_alternatives(causes));
}

/* Returns the kinds of log line, as a bit mask, that would show this cause in the lost leader's
 * log. */
static uint64_t evidence_kinds_of(enum lost_cause cause)
{
    switch (cause) {
    case LOST_EXIT:
    case LOST_RESTART:
        return KIND(START);
    case LOST_STOP:
        return KIND(STOPPED);
    case LOST_TRANSFER:
        return KIND(TRANSFER);
    case LOST_REMOVAL:
        return KIND(REMOVED);
    case LOST_QUORUM:
    case LOST_ISOLATE:
    case LOST_LATE:
        return KIND(QUORUM_LOST);
    case LOST_REJOIN:
    case LOST_STARTER:
        return KIND(HIGHER_TERM);
    case LOST_DISK:
        return KIND(SYNC_SLOW);
    case LOST_PAUSE:
        return KIND(HEARTBEAT_LATE);
    case LOST_COUNT:
        break;
    }
    return 0;
}

/* Filters the bit mask `kinds` so that each search phrase is suggested once. Kinds of log line that
 * have no phrase, or that repeat an earlier kind's phrase, are removed. */
static uint64_t kinds_with_distinct_phrases(const struct log_format *format, uint64_t kinds)
{
    for (enum fact_kind kind = 0; kind < FACT_COUNT; kind++) {
        struct short_text phrase = log_search_phrase(format, kind);
        bool known = !*phrase.text;
        for (enum fact_kind before = 0; before < kind; before++)
            known |= kinds >> before & 1 &&
                     strcmp(log_search_phrase(format, before).text, phrase.text) == 0;
        if (known)
            kinds &= ~(UINT64_C(1) << kind);
    }
    return kinds;
}

/* Returns the phrases by which a user can find log lines of the `wanted` kinds (a bit mask). */
static const char *search_phrases(const struct incident *incident, uint64_t wanted)
{
    uint64_t kinds = kinds_with_distinct_phrases(incident->logs->format, wanted);
    struct strs phrases = {0};
    for (enum fact_kind kind = 0; kind < FACT_COUNT; kind++)
        if (kinds >> kind & 1)
            strs_add(&phrases, str("\"%s\"", log_search_phrase(incident->logs->format, kind).text));
    return list_alternatives(phrases);
}

static const char *name_and_address(const struct incident *incident, uint64_t id)
{
    const struct member *member = logs_member(incident->logs, id);
    const char *name = full_name(incident->logs, id);
    if (member && *member->name && *member->address)
        return str("%s (%s)", name, member->address);
    if (incident->logs->format->ids == IDS_HEXADECIMAL && member && !*member->name)
        return str("%s (member %" PRIx64 ")", name, id);
    return name;
}

/* Returns "Collect the logs of ..." for the voters that have no log at that time, if any. */
static const char *missing_logs_request(const struct incident *incident, uint64_t at_ns)
{
    const struct logs *logs = incident->logs;
    struct strs missing = {0};
    for (size_t i = 0; i < logs->member_count; i++) {
        bool begun = false;
        for (size_t j = 0; j < logs->source_count; j++)
            begun |= logs->sources[j].node == logs->members[i].id &&
                     logs->sources[j].first_ns - (uint64_t)logs->sources[j].ahead_ns <= at_ns;
        if (incident->end.member_states[i].is_voter && !begun)
            strs_add(&missing, name_and_address(incident, logs->members[i].id));
    }
    if (missing.count)
        return str("Collect the log%s of %s", IF(missing.count > 1, "s"), strs_and(missing));
    return IF(!incident->voters_known && logs->member_count < incident->voters,
              "Collect the logs of the other members");
}

const char *suggest_logs_for_outage(const struct incident *incident,
                                    const struct logged_outage *outage)
{
    enum { AROUND_S = 10 };
    const struct logs *logs = incident->logs;
    uint64_t kinds = 0, leader = outage->before->leader;
    const struct member *member = logs_member(incident->logs, leader);
    struct time_range from = {outage->earliest_ns - AROUND_S * NS_PER_S, 0};
    struct time_range to = {next_leader_time(incident, outage).high_ns + AROUND_S * NS_PER_S, 0};
    if (outage_sole_possible_cause(outage) != LOST_COUNT)
        return "";
    from.high_ns = from.low_ns + NS_PER_S;
    to.high_ns = to.low_ns + NS_PER_S;
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible >> cause & 1 || !outage->possible)
            kinds |= evidence_kinds_of(cause);
    bool has_leader_evidence =
        outage->evidence_count && incident->logs->facts[outage->evidence[0]].node == leader;
    const char *period = str("from %s to %s", time_text(logs, from), time_text(logs, to));
    bool has_leader_log = member && member->has_log &&
                          (has_leader_evidence || logs->facts[outage->before->at].node == leader ||
                           member_log_covers(logs, leader, outage->low_ns, outage->low_ns));
    if (leader && !has_leader_log)
        return str("Collect the log of %s %s. Look for %s.", name_and_address(incident, leader),
                   period, search_phrases(incident, kinds));
    const char *request = missing_logs_request(incident, to.high_ns);
    if (*request)
        return str("%s %s to see %s.", request, period,
                   leader ? "whether the leader was reachable" : "which member was the leader");
    return str("You already have the logs of all members. Check the kernel logs and the disk "
               "and network metrics %s.",
               period);
}

/* ---- the opening summary ---- */

/* Reports members that campaigned without winning, in logs that show no lost leader. */
static const char *describe_failed_campaigns(const struct incident *incident)
{
    const struct logged_campaign *first = NULL, *last = NULL;
    bool one = true, prevote = true;
    for (size_t i = 0; i < incident->campaign_count; i++) {
        const struct logged_campaign *campaign = &incident->campaigns[i];
        /* Skip failed campaigns before the first leader: they are normal at the first election. */
        if (campaign->won ||
            (incident->leadership_count && campaign->at < incident->leaderships[0].at))
            continue;
        first = first ? first : campaign;
        last = campaign;
        one &= campaign->node == first->node;
        prevote &= campaign->prevote;
    }
    if (!first)
        return "";
    const struct fact *line = &incident->logs->facts[first->at];
    bool has_terms = !prevote && line->term && !line->term_at_least;
    const char *terms = first->term == last->term
                            ? str("term %" PRIu64, first->term)
                            : str("terms %" PRIu64 " to %" PRIu64, first->term, last->term);
    return str(
        "%s asked for %s%s, starting at %s%s.",
        one ? full_name(incident->logs, first->node) : "Members", prevote ? "pre-votes" : "votes",
        IF(has_terms, " in %s", terms), time_text(incident->logs, log_line_time_range(line)),
        IF(logs_prove(incident, STATEMENT_CAMPAIGNS_HARMLESS), ", without disrupting the leader"));
}

/* Does any line show that a member received a message from another? */
static bool logs_show_received_message(const struct incident *incident)
{
    const struct search received = {.kinds = KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) |
                                             KIND(GRANT) | KIND(REFUSAL) | KIND(HIGHER_TERM) |
                                             KIND(FOLLOWS) | KIND(CONNECTED),
                                    .to = incident->logs->count};
    return search_first(incident->logs, &received) != NULL;
}

const char *suggest_logs_for_final_state(const struct incident *incident)
{
    const char *request = missing_logs_request(incident, UINT64_MAX);
    if (incident->end.leading == LEADING_YES ||
        find_election_obstacle(incident).kind != OBSTACLE_NONE || !*request)
        return "";
    if (!incident->campaign_count || logs_show_received_message(incident))
        return str("%s at INFO level, going back to the last election.", request);
    return str("%s. Look for %s.%s", request,
               search_phrases(incident, KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED)),
               IF(*log_search_phrase(incident->logs->format, FACT_VOTED).text,
                  " If there are no such lines, the vote requests never arrived."));
}

/* Returns how often a leader was lost. Sets `same` to whether the cause was always the same. */
static size_t count_outages(const struct incident *incident, bool *same)
{
    size_t count = 0;
    enum lost_cause cause = LOST_COUNT;
    *same = true;
    for (size_t i = 0; i < incident->outage_count; i++) {
        if (!incident->outages[i].before)
            continue;
        *same &= !count || outage_sole_possible_cause(&incident->outages[i]) == cause;
        cause = outage_sole_possible_cause(&incident->outages[i]);
        count++;
    }
    return count;
}

/* Returns a sentence for logs that show no lost leader. It says whether they prove that none was
 * lost. */
static const char *whether_leader_was_lost(const struct incident *incident)
{
    if (logs_prove(incident, STATEMENT_NONE_LOST))
        return "No leader was lost.";
    if (incident->end.leading == LEADING_YES && incident->begins_cold)
        return "These logs show no other leader.";
    if (incident->end.leading == LEADING_YES)
        return "These logs show no other leader, but raftsim cannot tell who led before "
               "this one is first mentioned.";
    if (incident->end.leading == LEADING_UNKNOWN && !incident->campaign_count &&
        !count_voters(&incident->end, incident, ACTIVITY_LEADERLESS) &&
        find_election_obstacle(incident).kind == OBSTACLE_NONE)
        return "raftsim cannot tell from these lines whether a leader was lost.";
    return "";
}

static bool is_election_blocked(const struct incident *incident)
{
    return incident->end.leading != LEADING_YES &&
           find_election_obstacle(incident).kind != OBSTACLE_NONE;
}

/* Returns how often the leader was lost and describes the longest outage. If the logs show no lost
 * leader, it reports that and any failed campaigns. */
static const char *outage_history(const struct incident *incident)
{
    bool same;
    size_t outages = count_outages(incident, &same);
    const struct logged_outage *longest = longest_outage(incident);
    const struct search timeouts = {.kinds = KIND(TIMEOUT), .to = incident->logs->count};
    const char *summary = outages ? logged_outage_summary(incident, longest) : "";
    if (outages == 1)
        return summary;
    if (outages)
        return str(
            "The cluster lost its leader %s%s%s. The longest outage began when %s",
            IF(incident->logs->forgotten_ns, "at least "), str_times(outages),
            IF(same && outage_sole_possible_cause(longest) != LOST_COUNT, " for the same reason"),
            longest->before->leader ? summary : str_lower_initial(summary));
    bool lacks_terms = !incident->leadership_count && !incident->campaign_count &&
                       search_first(incident->logs, &timeouts);
    return SENTENCES(
        IF(lacks_terms, "Election timeouts expired, but no line gives a term, so raftsim cannot "
                        "tell the elections apart."),
        brokers_have_trouble(incident->brokers) ? "" : whether_leader_was_lost(incident),
        is_election_blocked(incident) ? "" : describe_failed_campaigns(incident));
}

const char *diagnosis_summary(const struct incident *incident)
{
    const char *period = since_and_until_flags(incident->logs);
    const char *brokers = brokers_summary(incident->brokers);
    /* Report partition problems first, unless the controller is missing: without one, no partition
     * can get a new leader. */
    bool partitions_first = brokers_have_trouble(incident->brokers) &&
                            !is_election_blocked(incident) && incident->end.leading != LEADING_NO;
    return SENTENCES(
        IF(*period && spans_days(incident->logs), "This diagnosis covers the period%s.", period),
        partitions_first ? brokers : "", describe_cluster_at_end(incident),
        outage_history(incident), partitions_first ? "" : brokers);
}

/* ---- lines of logs ---- */

static const char *file_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash && slash[1] ? slash + 1 : path;
}

const char *file_and_line(const struct logs *logs, const struct fact *fact)
{
    const struct log_source *source = &logs->sources[fact->source];
    const char *name = file_name(source->path);
    for (size_t i = 0; i < logs->source_count; i++)
        if (logs->sources[i].file != source->file &&
            strcmp(file_name(logs->sources[i].path), name) == 0)
            name = source->path;
    return str("%s:%" PRIu64, str_escaped(name), fact->line);
}

const char *log_message(const struct fact *fact)
{
    /* The punctuation between JSON values, and what is printed instead. */
    static const struct {
        const char *json, *shown;
    } marks[] = {{"\",\"", ", "}, {"\":\"", "="},  {"\":", "="}, {",\"", ", "},
                 {"\"}", ""},     {"\"] [", ", "}, {"] [", ", "}};
    struct text plain = {0};
    bool structured =
        strstr(fact->text, "\":") || strstr(fact->text, "\"}") || strstr(fact->text, "\"] [");
    const char *begin = fact->text;
    /* Skip the remainder of a prefix such as "[RaftManager id=1] ". */
    if ((*begin == '=' || begin[strspn(begin, "0123456789")] == ']') && strstr(begin, "] "))
        begin = strstr(begin, "] ") + 2;
    const char *trace = strstr(begin, "\",\"stacktrace\":");
    for (const char *at = begin; *at && at != trace;) {
        size_t i = structured ? 0 : countof(marks);
        while (i < countof(marks) && strncmp(at, marks[i].json, strlen(marks[i].json)) != 0)
            i++;
        /* Copy anything that is not JSON punctuation. A quote and colon followed by a space is not
         * punctuation either: it occurs inside error messages, as in `Get "URL": EOF`. */
        if (i == countof(marks) || strncmp(at, "\": ", 3) == 0) {
            text_bytes(&plain, at++, 1);
            continue;
        }
        text_add(&plain, "%s", marks[i].shown);
        at += strlen(marks[i].json);
    }
    return str_escaped(str_take(&plain));
}

const char *quoted_log_line(const struct logs *logs, const struct fact *fact)
{
    return str("%s at %s: %s", file_and_line(logs, fact),
               time_text(logs, log_line_time_range(fact)), log_message(fact));
}
