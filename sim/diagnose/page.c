/* Prints a diagnosis as text: a summary first, then the evidence for it. */
#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/parts.h"
#include "sim/diagnose/unread_words.h"

void print_labelled(struct doc *doc, const char *label, const char *words)
{
    DOC_SAY(doc, words, .label = IF(*label, "  %s", label), .indent = LABEL_WIDTH);
}

/* ---- outages ---- */

/* Returns true if no earlier outage had this cause. The advice for a cause is printed only once. */
static bool is_first_with_its_cause(const struct incident *incident,
                                    const struct logged_outage *outage)
{
    for (const struct logged_outage *before = incident->outages; before < outage; before++)
        if (before->before &&
            outage_sole_possible_cause(before) == outage_sole_possible_cause(outage))
            return false;
    return true;
}

static void print_outage(struct doc *doc, const struct diagnosis *diagnosis,
                         const struct logged_outage *outage, size_t number, size_t count)
{
    const struct incident *incident = diagnosis->incident;
    const bool verbose = diagnosis->verbose;
    const char *when = time_text(incident->logs, leader_loss_time(outage));
    const char *length = outage->after
                             ? str("%s without a leader", outage_length_text(incident, outage))
                         : outage->later_naming ? "length unknown"
                                                : "no later leader in these logs";
    DOC_SECTION(doc, str("OUTAGE %zu of %zu, %s", number, count, when),
                .note = IF(verbose, ": %s", length));
    if (verbose && count > 1)
        print_labelled(doc, "summary", logged_outage_summary(incident, outage));
    if (verbose || count == 1 || outage_sole_possible_cause(outage) == LOST_COUNT)
        print_labelled(doc, "cause", cause_and_certainty(outage));
    for (uint32_t i = 0; i < outage->evidence_count && (verbose || i == 0); i++)
        print_labelled(
            doc, i ? "" : "evidence",
            quoted_log_line(incident->logs, &incident->logs->facts[outage->evidence[i]]));
    print_labelled(doc, "next", suggest_logs_for_outage(incident, outage));
    if (!verbose || is_first_with_its_cause(incident, outage))
        print_labelled(doc, "advice", logged_outage_advice(incident, outage));
}

static bool has_advice(const struct incident *incident, const struct logged_outage *outage)
{
    return outage && outage->before && *logged_outage_advice(incident, outage);
}

/* Prints the advice for the most frequent cause. It is used when the longest outage has no
 * advice. */
static void print_commonest_cause_advice(struct doc *doc, const struct incident *incident)
{
    size_t counts[LOST_COUNT] = {0}, most = 0;
    const struct logged_outage *chosen = NULL;
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (has_advice(incident, outage) && ++counts[outage_sole_possible_cause(outage)] > most) {
            chosen = outage;
            most++;
        }
    }
    if (!chosen)
        return;
    const char *when = time_text(incident->logs, leader_loss_time(chosen));
    DOC_SECTION(doc, "ADVICE", .note = str(" for the outage at %s", when));
    DOC_SAY(doc, logged_outage_advice(incident, chosen), .indent = 2);
}

/* Prints the outages. Non-verbose output gives details of at most two: the first with an unknown
 * cause, and the longest. The longest is skipped if `is_urgent` says that a problem remains at the
 * end of the logs. */
static void print_outages(struct doc *doc, const struct diagnosis *diagnosis, bool is_urgent)
{
    enum { OUTAGES_MAX = 12 };
    const struct incident *incident = diagnosis->incident;
    const struct logged_outage *longest = is_urgent ? NULL : longest_outage(incident), *open = NULL;
    size_t count = 0, number = 0;
    for (size_t i = 0; i < incident->outage_count; i++)
        count += incident->outages[i].before != NULL;
    if (!diagnosis->verbose && (count > 1 || (count && is_urgent)))
        print_outage_table(doc, incident, count);
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (!outage->before)
            continue;
        number++;
        if (!open && outage_sole_possible_cause(outage) == LOST_COUNT)
            open = outage;
        if (outage == longest || outage == open || (diagnosis->verbose && number <= OUTAGES_MAX))
            print_outage(doc, diagnosis, outage, number, count);
    }
    if (!diagnosis->verbose && !is_urgent && !has_advice(incident, longest) &&
        !has_advice(incident, open))
        print_commonest_cause_advice(doc, incident);
    if (diagnosis->verbose && count > OUTAGES_MAX)
        DOC_SAY(doc, str("--format json lists all %s outages.", str_count(count)), .gap = true);
}

/* ---- logs and settings ---- */

static const char *clock_skew_notes(const struct logs *logs)
{
    struct strs notes = {0};
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *source = &logs->sources[i];
        uint64_t off_ns = (uint64_t)(source->ahead_ns < 0 ? -source->ahead_ns : source->ahead_ns);
        strs_add(&notes, IF(off_ns >= NS_PER_MS,
                            "The clock on %s is %s %s, and the times shown are corrected for that.",
                            full_name(logs, source->node), str_span(round_near(off_ns, 2)),
                            source->ahead_ns < 0 ? "behind" : "ahead"));
    }
    return strs_join(notes, " ");
}

/* Returns the election timeout, heartbeat interval and pre-vote setting. Returns "" if the logs do
 * not show the timeout. */
static const char *describe_election_settings(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    return IF(
        logs->election_ns, "The election timeout is %s to %s%s.%s",
        str_duration(incident->election_ns),
        str_duration(2 * incident->election_ns - logs->heartbeat_ns),
        IF(logs->heartbeat_ns, ", with a heartbeat every %s", str_duration(logs->heartbeat_ns)),
        IF(logs->prevote, " Pre-vote is on."));
}

const char *describe_analysed_logs(const struct incident *incident, bool verbose)
{
    const struct logs *logs = incident->logs;
    const struct time_range forgotten = {logs->forgotten_ns, logs->forgotten_ns + NS_PER_S};
    struct strs members = {0};
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].has_log)
            strs_add(&members, full_name(logs, logs->members[i].id));
    const char *group =
        logs->group_count > 1
            ? str("This diagnosis covers Raft group %" PRIu64
                  ", which had the most elections of the %s groups.",
                  logs->group, str_count(logs->group_count))
            : IF(logs->group, "This diagnosis covers Raft group (region) %" PRIu64 ".",
                 logs->group);
    return SENTENCES(
        str("Analysed %s of %s%s%s.", str_counted(logs->file_count, "log"),
            JOIN(" ", logs->program->name, logs->version),
            IF(members.count, " from %s", strs_join(members, ", ")),
            IF(logs->count, " (%s, times %s)", date_range_text(logs),
               logs->has_zone ? "in UTC" : "as logged")),
        verbose ? describe_election_settings(incident) : "", group, clock_skew_notes(logs),
        IF(logs->format->hides_votes && logs->source_count > 1,
           "raftsim cannot check for clock skew, because these logs do not record votes."),
        IF(logs->forgotten_ns, "There are too many elections, so those before %s are omitted.",
           time_text(logs, forgotten)));
}

void print_only_log_errors(const struct logs *logs, FILE *out)
{
    struct doc doc = doc_terminal();
    DOC_SAY(
        &doc,
        SENTENCES("raftsim cannot tell from these logs whether there is a leader. Their errors and "
                  "warnings may show what is wrong.",
                  report_unrecognised_failure(logs, false)));
    print_unrecognised_lines(&doc, logs, QUOTE_ROUTINE);
    print_line_counts(&doc, logs);
    doc_write(&doc, out);
}

void print_diagnosis_text(const struct diagnosis *diagnosis)
{
    const struct incident *incident = diagnosis->incident;
    struct doc doc = {.columns = diagnosis->columns, .colour = diagnosis->colour};
    const bool verbose = diagnosis->verbose, is_unsure = is_diagnosis_uncertain(incident);
    const bool has_obstacle = find_election_obstacle(incident).kind != OBSTACLE_NONE;
    /* Quote more of the unrecognised lines if nothing else explains why no leader is known: they
     * may show the cause. */
    const bool quotes_all = verbose || (!has_obstacle && incident->end.leading != LEADING_YES);
    DOC_SAY(&doc, summary_with_caveats(incident));
    if (is_unsure)
        print_unrecognised_lines(&doc, incident->logs, quotes_all ? QUOTE_ROUTINE : QUOTE_SERIOUS);
    print_end_state(&doc, incident, verbose);
    print_broker_sections(&doc, incident->brokers, verbose);
    print_outages(&doc, diagnosis, has_obstacle);
    print_known_warnings(&doc, incident);
    if (!is_unsure)
        print_unrecognised_lines(&doc, incident->logs,
                                 quotes_all     ? QUOTE_UNUSUAL
                                 : has_obstacle ? QUOTE_CRITICAL
                                                : QUOTE_SERIOUS);
    const char *skipped = verbose ? "" : skipped_line_counts(incident->logs);
    DOC_SAY(&doc, SENTENCES(describe_analysed_logs(incident, verbose), skipped), .gap = true);
    if (verbose) {
        print_line_counts(&doc, incident->logs);
        print_election_table(&doc, incident);
        print_campaign_table(&doc, incident);
        const struct logged_outage *longest = longest_outage(incident);
        if (longest)
            print_outage_timeline(&doc, incident, longest);
    } else {
        DOC_SAY(&doc,
                "Add -v for all evidence, advice and elections, or --out FILE for a web page.");
    }
    doc_write(&doc, diagnosis->out);
}
