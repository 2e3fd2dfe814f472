/* Writes the sentences of a diagnosis, and formats the times and log lines in them. */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/diagnose/broker_words.h"
#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/infer/needs.h"
#include "sim/analysis/diagnose/parts.h"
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

struct short_text clock_text(struct time_range at)
{
    struct short_text text;
    int decimals = meaningful_decimals(at.high_ns - at.low_ns);
    uint64_t unit = 1, count = decimals ? round_to_decimals(midpoint_ns(at), decimals, &unit)
                                        : midpoint_ns(at) / NS_PER_S;
    uint64_t second = count / unit % 86400;
    int size = snprintf(text.text, sizeof text.text, "%02" PRIu64 ":%02" PRIu64 ":%02" PRIu64,
                        second / 3600, second / 60 % 60, second % 60);
    if (decimals)
        snprintf(text.text + size, sizeof text.text - (size_t)size, ".%0*" PRIu64, decimals,
                 count % unit);
    return text;
}

uint64_t elapsed_ns(struct time_range from, struct time_range to)
{
    return midpoint_ns(to) > midpoint_ns(from) ? midpoint_ns(to) - midpoint_ns(from) : 0;
}

struct short_text elapsed_text(struct time_range from, struct time_range to)
{
    struct short_text text;
    uint64_t ns = elapsed_ns(from, to), unit;
    uint64_t uncertain_ns = (from.high_ns - from.low_ns + to.high_ns - to.low_ns) / 2;
    int decimals = meaningful_decimals(uncertain_ns);
    uint64_t count = round_to_decimals(ns, decimals, &unit);
    snprintf(text.text, sizeof text.text, "%s%.20s",
             !count         ? "less than "
             : decimals < 3 ? "about "
                            : "",
             short_span(max_u64(count, 1) * (NS_PER_S / unit)).text);
    return text;
}

void lower_initial(struct text *text, size_t start)
{
    text->data[start] = (char)tolower((unsigned char)text->data[start]);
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

struct short_text outage_length_text(const struct incident *incident,
                                     const struct logged_outage *outage)
{
    if (!is_length_uncertain(incident, outage))
        return elapsed_text(leader_loss_time(outage), next_leader_time(incident, outage));
    struct short_text text;
    uint64_t least_s = outage->least_ns / NS_PER_S,
             most_s = (outage->most_ns + NS_PER_S - 1) / NS_PER_S;
    struct short_text most = short_duration(most_s * NS_PER_S);
    if (least_s)
        snprintf(text.text, sizeof text.text, "%.14s to %.14s",
                 short_duration(least_s * NS_PER_S).text, most.text);
    else
        snprintf(text.text, sizeof text.text, "at most %.14s", most.text);
    return text;
}

/* Appends when the leader was lost, as a range if that is uncertain by more than 2 s. */
static void add_when_lost(const struct logs *logs, const struct logged_outage *outage,
                          struct text *text)
{
    const struct time_range from = {outage->earliest_ns - NS_PER_S / 2,
                                    outage->earliest_ns + NS_PER_S / 2};
    const struct time_range to = {outage->latest_ns, outage->latest_ns + 2 * NS_PER_S - 2};
    if (outage->latest_ns - outage->earliest_ns > 2 * NS_PER_S)
        text_add(text, "between %s and %s", time_text(logs, from).text, time_text(logs, to).text);
    else
        text_add(text, "%s", time_text(logs, leader_loss_time(outage)).text);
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

static void add_member_name(const struct incident *incident, uint64_t id, struct text *text)
{
    text_add(text, "%s", name_text(incident->logs, id).text);
}

/* Appends what happened to the leader, such as "crashed or was killed". */
static void add_cause_phrase(const struct incident *incident, const struct logged_outage *outage,
                             enum lost_cause cause, struct text *text)
{
    bool is_logged = member_log_covers(incident->logs, outage->before->leader, outage->high_ns, 0);
    const char *sentence = leader_loss_phrase(cause), *at = strchr(sentence, '@');
    if (cause == LOST_EXIT && (!is_logged || outage->may_hide_shutdown))
        sentence = "crashed, was killed or was shut down";
    if (cause == LOST_TRANSFER && !outage->is_proven)
        sentence = "transferred its leadership, perhaps because it was shut down";
    if (!at) {
        text_add(text, "%s", sentence);
        return;
    }
    text_bytes(text, sentence, (size_t)(at - sentence));
    if (outage->rival)
        add_member_name(incident, outage->rival, text);
    else
        text_add(text, "another member");
    text_add(text, "%s", at + 1);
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

/* Appends a phrase such as "was deposed when m2 answered it with a newer term". `reply` is the
 * leader's log line about that answer. */
static void describe_forced_step_down(const struct incident *incident, const struct fact *reply,
                                      struct text *text)
{
    enum { RECENT_TIMEOUTS = 30 };
    const struct logs *logs = incident->logs;
    uint64_t recent_ns = min_u64(reply->low_ns, RECENT_TIMEOUTS * incident->election_ns);
    const struct search silence = {.kinds = KIND(DISCONNECTED) | KIND(UNANSWERED),
                                   .node = reply->node,
                                   .peer = reply->peer,
                                   .from = search_position_after(logs, reply->low_ns - recent_ns),
                                   .to = (size_t)(reply - logs->facts)};
    text_add(text, "was deposed when ");
    add_member_name(incident, reply->peer, text);
    text_add(text, "%s with a newer term",
             search_first(logs, &silence) ? ", which had been silent, came back" : " answered it");
}

void append_outage_summary(const struct incident *incident, const struct logged_outage *outage,
                           struct text *text)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    bool was_stalled = outage->possible == (UINT32_C(1) << LOST_PAUSE | UINT32_C(1) << LOST_DISK);
    const struct fact *reply =
        cause == LOST_COUNT ? find_higher_term_reply(incident, outage) : NULL;
    if (outage->before->leader) {
        add_member_name(incident, outage->before->leader, text);
        text_add(text, ", the leader at the time, ");
    }
    if (!outage->before->leader)
        text_add(text, outage->is_proven ? "All members restarted" : "Most members restarted");
    else if (was_stalled)
        text_add(text, "was paused, or blocked by its disk");
    else if (reply)
        describe_forced_step_down(incident, reply, text);
    else if (cause == LOST_COUNT)
        text_add(text, "%s", unknown_cause_phrase(incident, outage));
    else
        add_cause_phrase(incident, outage, cause, text);
    if (cause == LOST_COUNT && !reply && !outage->after && outage->first != SIZE_MAX &&
        !incident->end.leader_is_lost && outage->before->leader) {
        /* Name the candidate as the only witness, because it may itself have been cut off. */
        text_add(text, ", at least as seen by ");
        add_member_name(incident, incident->campaigns[outage->first].node, text);
    }
    text_add(text, " (");
    add_when_lost(incident->logs, outage, text);
    text_add(text, "). ");
    if (cause == LOST_COUNT && outage->before->leader)
        text_add(text, "These logs do not show %s. ",
                 was_stalled ? "which"
                 : reply     ? "why the term rose"
                             : "why");
    if (!outage->after) {
        text_add(text, outage->later_naming ? "The length of the outage is unknown."
                                            : "The logs show no new leader after that.");
        return;
    }
    add_member_name(incident, outage->after->leader, text);
    text_add(text, " was elected %s%s later.",
             outage->after->leader == outage->before->leader ? "again " : "",
             outage_length_text(incident, outage).text);
    if (cause == LOST_REJOIN || cause == LOST_STARTER)
        text_add(text, " This election was unnecessary, because the leader was healthy.");
}

/* ---- unknown causes ---- */

/* Appends item number `position`, from 0, of a list of `count` items that reads "a, b or c". */
static void add_item_to_or_list(struct text *text, const char *item, uint32_t position,
                                uint32_t count)
{
    text_add(text, "%s%s",
             position == 0          ? ""
             : position + 1 < count ? ", "
             : strstr(item, " or ") ? ", or "
                                    : " or ",
             item);
}

const char *certainty_name(const struct logged_outage *outage)
{
    if (outage->unseen || outage_sole_possible_cause(outage) == LOST_COUNT)
        return "unknown";
    return outage->is_proven ? "confirmed" : "likely";
}

void append_cause_and_certainty(const struct logged_outage *outage, struct text *text)
{
    enum { LISTED_MAX = 6 };
    uint32_t count = 0, position = 0;
    if (outage->unseen) {
        text_add(text, "unknown: these logs do not cover the time when the leader was lost.");
        return;
    }
    if (outage_sole_possible_cause(outage) != LOST_COUNT) {
        text_add(text, "%s: %s", certainty_name(outage),
                 leader_loss_cause_noun(outage_sole_possible_cause(outage)));
        return;
    }
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        count += outage->possible >> cause & 1;
    if (count > LISTED_MAX) {
        text_add(text, "unknown: these logs are consistent with many different causes.");
        return;
    }
    text_add(text, "unknown: the cause may be ");
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible >> cause & 1)
            add_item_to_or_list(text, leader_loss_cause_noun(cause), position++, count);
    text_add(text, ".");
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

/* Appends the phrases by which a user can find log lines of the `wanted` kinds (a bit mask). */
static void add_search_phrases(const struct incident *incident, uint64_t wanted, struct text *text)
{
    uint64_t kinds = kinds_with_distinct_phrases(incident->logs->format, wanted);
    uint32_t count = 0, position = 0;
    for (enum fact_kind kind = 0; kind < FACT_COUNT; kind++)
        count += (uint32_t)(kinds >> kind & 1);
    for (enum fact_kind kind = 0; kind < FACT_COUNT; kind++) {
        struct short_text phrase = log_search_phrase(incident->logs->format, kind);
        if (!(kinds >> kind & 1))
            continue;
        struct text quoted = {0};
        text_add(&quoted, "\"%s\"", phrase.text);
        add_item_to_or_list(text, text_of(&quoted), position++, count);
        text_close(&quoted);
    }
}

static void add_name_and_address(const struct incident *incident, uint64_t id, struct text *text)
{
    const struct member *member = logs_member(incident->logs, id);
    add_member_name(incident, id, text);
    if (member && *member->name && *member->address)
        text_add(text, " (%s)", member->address);
    else if (incident->logs->format->ids == IDS_HEXADECIMAL && member && !*member->name)
        text_add(text, " (member %" PRIx64 ")", id);
}

/* Appends "Collect the logs of ..." for the voters that have no log at that time. Returns false if
 * there are none. */
static bool add_missing_logs_request(const struct incident *incident, uint64_t at_ns,
                                     struct text *text)
{
    const struct logs *logs = incident->logs;
    uint32_t count = 0, position = 0;
    bool *missing = allocate(logs->member_count + 1, sizeof *missing);
    for (size_t i = 0; i < logs->member_count; i++) {
        bool begun = false;
        for (size_t j = 0; j < logs->source_count; j++)
            begun |= logs->sources[j].node == logs->members[i].id &&
                     logs->sources[j].first_ns - (uint64_t)logs->sources[j].ahead_ns <= at_ns;
        missing[i] = incident->end.member_states[i].is_voter && !begun;
        count += missing[i];
    }
    bool unnamed = !count && !incident->voters_known && logs->member_count < incident->voters;
    if (count || unnamed)
        text_add(text, "Collect the log%s of %s", count == 1 ? "" : "s",
                 unnamed ? "the other members" : "");
    for (size_t i = 0; i < logs->member_count; i++)
        if (missing[i]) {
            text_add(text, "%s", position == 0 ? "" : position + 1 == count ? " and " : ", ");
            add_name_and_address(incident, logs->members[i].id, text);
            position++;
        }
    free(missing);
    return count || unnamed;
}

void suggest_logs_for_outage(const struct incident *incident, const struct logged_outage *outage,
                             struct text *text)
{
    enum { AROUND_S = 10 };
    const struct logs *logs = incident->logs;
    uint64_t kinds = 0, leader = outage->before->leader;
    const struct member *member = logs_member(incident->logs, leader);
    struct time_range from = {outage->earliest_ns - AROUND_S * NS_PER_S, 0};
    struct time_range to = {next_leader_time(incident, outage).high_ns + AROUND_S * NS_PER_S, 0};
    if (outage_sole_possible_cause(outage) != LOST_COUNT)
        return;
    from.high_ns = from.low_ns + NS_PER_S;
    to.high_ns = to.low_ns + NS_PER_S;
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible >> cause & 1 || !outage->possible)
            kinds |= evidence_kinds_of(cause);
    bool has_leader_evidence =
        outage->evidence_count && incident->logs->facts[outage->evidence[0]].node == leader;
    if (!leader || (member && member->has_log &&
                    (has_leader_evidence || logs->facts[outage->before->at].node == leader ||
                     member_log_covers(logs, leader, outage->low_ns, outage->low_ns)))) {
        if (add_missing_logs_request(incident, to.high_ns, text))
            text_add(text, " from %s to %s to see %s.", time_text(logs, from).text,
                     time_text(logs, to).text,
                     leader ? "whether the leader was reachable" : "which member was the leader");
        else
            text_add(text,
                     "You already have the logs of all members. Check the kernel logs and the disk "
                     "and network metrics from %s to %s.",
                     time_text(logs, from).text, time_text(logs, to).text);
        return;
    }
    text_add(text, "Collect the log of ");
    add_name_and_address(incident, leader, text);
    text_add(text, " from %s to %s. Look for ", time_text(logs, from).text,
             time_text(logs, to).text);
    add_search_phrases(incident, kinds, text);
    text_add(text, ".");
}

/* ---- the opening summary ---- */

/* Reports members that campaigned without winning, in logs that show no lost leader. */
static void add_failed_campaigns(const struct incident *incident, struct text *text)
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
        return;
    text_add(text, " ");
    if (one)
        add_member_name(incident, first->node, text);
    else
        text_add(text, "Members");
    text_add(text, " asked for %s", prevote ? "pre-votes" : "votes");
    const struct fact *line = &incident->logs->facts[first->at];
    bool has_terms = !prevote && line->term && !line->term_at_least;
    if (has_terms && first->term != last->term)
        text_add(text, " in terms %" PRIu64 " to %" PRIu64, first->term, last->term);
    else if (has_terms)
        text_add(text, " in term %" PRIu64, first->term);
    text_add(
        text, ", starting at %s",
        time_text(incident->logs, log_line_time_range(&incident->logs->facts[first->at])).text);
    text_add(text, logs_prove(incident, STATEMENT_CAMPAIGNS_HARMLESS)
                       ? ", without disrupting the leader."
                       : ".");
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

void suggest_logs_for_final_state(const struct incident *incident, struct text *text)
{
    if (incident->end.leading == LEADING_YES ||
        find_election_obstacle(incident).kind != OBSTACLE_NONE ||
        !add_missing_logs_request(incident, UINT64_MAX, text))
        return;
    if (!incident->campaign_count || logs_show_received_message(incident)) {
        text_add(text, " at INFO level, going back to the last election.");
        return;
    }
    text_add(text, ". Look for ");
    add_search_phrases(incident, KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED), text);
    text_add(text, *log_search_phrase(incident->logs->format, FACT_VOTED).text
                       ? ". If there are no such lines, the vote requests never arrived."
                       : ".");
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

/* Appends a sentence for logs that show no lost leader. It says whether they prove that none was
 * lost. */
static void add_whether_leader_was_lost(const struct incident *incident, struct text *text)
{
    if (logs_prove(incident, STATEMENT_NONE_LOST))
        text_add(text, " No leader was lost.");
    else if (incident->end.leading == LEADING_YES && incident->begins_cold)
        text_add(text, " These logs show no other leader.");
    else if (incident->end.leading == LEADING_YES)
        text_add(text, " These logs show no other leader, but raftsim cannot tell who led before "
                       "this one is first mentioned.");
    else if (incident->end.leading == LEADING_UNKNOWN && !incident->campaign_count &&
             !count_voters(&incident->end, incident, ACTIVITY_LEADERLESS) &&
             find_election_obstacle(incident).kind == OBSTACLE_NONE)
        text_add(text, " raftsim cannot tell from these lines whether a leader was lost.");
}

/* Appends how often the leader was lost and describes the longest outage. If the logs show no lost
 * leader, it reports that and any failed campaigns. */
static void add_outage_history(const struct incident *incident, struct text *text)
{
    bool same;
    size_t outages = count_outages(incident, &same);
    const struct logged_outage *longest = longest_outage(incident);
    const struct search timeouts = {.kinds = KIND(TIMEOUT), .to = incident->logs->count};
    if (outages > 1)
        text_add(text, " The cluster lost its leader %s%s%s. The longest outage began when",
                 incident->logs->forgotten_ns ? "at least " : "", short_times(outages).text,
                 same && outage_sole_possible_cause(longest) != LOST_COUNT ? " for the same reason"
                                                                           : "");
    if (outages) {
        text_add(text, " ");
        size_t start = text->count;
        append_outage_summary(incident, longest, text);
        if (outages > 1 && !longest->before->leader)
            lower_initial(text, start);
        return;
    }
    if (!incident->leadership_count && !incident->campaign_count &&
        search_first(incident->logs, &timeouts))
        text_add(text, " Election timeouts expired, but no line gives a term, so raftsim cannot "
                       "tell the elections apart.");
    if (!brokers_have_trouble(incident->brokers))
        add_whether_leader_was_lost(incident, text);
    if (incident->end.leading == LEADING_YES ||
        find_election_obstacle(incident).kind == OBSTACLE_NONE)
        add_failed_campaigns(incident, text);
}

void append_diagnosis_summary(const struct incident *incident, struct text *text)
{
    const struct logs *logs = incident->logs;
    if (spans_days(logs) && (logs->since.grain_ns || logs->until.grain_ns)) {
        text_add(text, "This diagnosis covers the period");
        text_add(text, "%s", since_and_until_flags(logs));
        text_add(text, ". ");
    }
    /* Report partition problems first, unless the controller is missing: without one, no partition
     * can get a new leader. */
    bool partitions_first = brokers_have_trouble(incident->brokers) &&
                            (incident->end.leading == LEADING_YES ||
                             find_election_obstacle(incident).kind == OBSTACLE_NONE) &&
                            incident->end.leading != LEADING_NO;
    if (partitions_first) {
        append_brokers_summary(incident->brokers, text);
        text_add(text, " ");
    }
    describe_cluster_at_end(incident, text);
    add_outage_history(incident, text);
    if (!partitions_first)
        append_brokers_summary(incident->brokers, text);
}

/* ---- lines of logs ---- */

static const char *file_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash && slash[1] ? slash + 1 : path;
}

void append_file_and_line(const struct logs *logs, const struct fact *fact, struct text *text)
{
    const struct log_source *source = &logs->sources[fact->source];
    const char *name = file_name(source->path);
    for (size_t i = 0; i < logs->source_count; i++)
        if (logs->sources[i].file != source->file &&
            strcmp(file_name(logs->sources[i].path), name) == 0)
            name = source->path;
    text_escape(text, name);
    text_add(text, ":%" PRIu64, fact->line);
}

void append_log_message(const struct fact *fact, struct text *text)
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
    text_escape(text, text_of(&plain));
    text_close(&plain);
}

void append_quoted_log_line(const struct logs *logs, const struct fact *fact, struct text *text)
{
    append_file_and_line(logs, fact, text);
    text_add(text, " at %s: ", time_text(logs, log_line_time_range(fact)).text);
    append_log_message(fact, text);
}
