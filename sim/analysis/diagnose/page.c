/* Prints a diagnosis as text: a summary first, then the evidence for it. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/diagnose/broker_words.h"
#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/parts.h"
#include "sim/analysis/diagnose/unread_words.h"
#include "sim/base/quantity.h"
#include "sim/logs/stamp.h"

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
    char title[100];
    snprintf(title, sizeof title, "OUTAGE %zu of %zu, %s", number, count,
             time_text(incident->logs, leader_loss_time(outage)).text);
    doc_heading(doc, title);
    if (!verbose)
        doc_print(doc, "\n");
    else if (outage->after)
        doc_print(doc, ": %s without a leader\n", outage_length_text(incident, outage).text);
    else
        doc_print(doc, ": %s\n",
                  outage->later_naming ? "length unknown" : "no later leader in these logs");
    if (verbose && count > 1)
        append_outage_summary(incident, outage, doc_paragraph(doc, "  summary", LABEL_WIDTH));
    if (verbose || count == 1 || outage_sole_possible_cause(outage) == LOST_COUNT)
        append_cause_and_certainty(outage, doc_paragraph(doc, "  cause", LABEL_WIDTH));
    for (uint32_t i = 0; i < outage->evidence_count && (verbose || i == 0); i++)
        append_quoted_log_line(incident->logs, &incident->logs->facts[outage->evidence[i]],
                               doc_paragraph(doc, i ? "" : "  evidence", LABEL_WIDTH));
    suggest_logs_for_outage(incident, outage, doc_paragraph(doc, "  next", LABEL_WIDTH));
    if (!verbose || is_first_with_its_cause(incident, outage))
        append_outage_advice(incident, outage, doc_paragraph(doc, "  advice", LABEL_WIDTH));
}

static bool has_advice(const struct incident *incident, const struct logged_outage *outage)
{
    struct text advice = {0};
    if (outage && outage->before)
        append_outage_advice(incident, outage, &advice);
    bool any = advice.count > 0;
    text_close(&advice);
    return any;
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
    doc_heading(doc, "ADVICE");
    doc_print(doc, " for the outage at %s\n",
              time_text(incident->logs, leader_loss_time(chosen)).text);
    append_outage_advice(incident, chosen, doc_paragraph(doc, "", 2));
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
        doc_print(doc, "\n--format json lists all %s outages.\n", short_count(count).text);
}

/* ---- logs and settings ---- */

static void add_clock_skew_notes(const struct logs *logs, struct text *text)
{
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *source = &logs->sources[i];
        uint64_t off_ns = (uint64_t)(source->ahead_ns < 0 ? -source->ahead_ns : source->ahead_ns);
        if (off_ns < NS_PER_MS)
            continue;
        text_add(text, " The clock on %s is %s %s, and the times shown are corrected for that.",
                 name_text(logs, source->node).text, short_span(round_near(off_ns, 2)).text,
                 source->ahead_ns < 0 ? "behind" : "ahead");
    }
}

/* Appends the election timeout, heartbeat interval and pre-vote setting. Appends nothing if the
 * logs do not show the timeout. */
static void describe_election_settings(const struct incident *incident, struct text *text)
{
    const struct logs *logs = incident->logs;
    if (!logs->election_ns)
        return;
    text_add(text, " The election timeout is %s to %s", short_duration(incident->election_ns).text,
             short_duration(2 * incident->election_ns - logs->heartbeat_ns).text);
    if (logs->heartbeat_ns)
        text_add(text, ", with a heartbeat every %s", short_duration(logs->heartbeat_ns).text);
    text_add(text, logs->prevote ? ". Pre-vote is on." : ".");
}

void describe_analysed_logs(const struct incident *incident, bool verbose, struct text *text)
{
    const struct logs *logs = incident->logs;
    text_add(text, "Analysed %s of %s%s%s", short_counted(logs->file_count, "log").text,
             logs->program->name, *logs->version ? " " : "", logs->version);
    for (size_t i = 0, named = 0; i < logs->member_count; i++)
        if (logs->members[i].has_log)
            text_add(text, "%s %s", named++ ? "," : " from",
                     name_text(logs, logs->members[i].id).text);
    if (logs->count)
        text_add(text, " (%s, times %s)", date_range_text(logs).text,
                 logs->has_zone ? "in UTC" : "as logged");
    text_add(text, ".");
    if (verbose)
        describe_election_settings(incident, text);
    if (logs->group_count > 1)
        text_add(text,
                 " This diagnosis covers Raft group %" PRIu64
                 ", which had the most elections of the %s groups.",
                 logs->group, short_count(logs->group_count).text);
    else if (logs->group)
        text_add(text, " This diagnosis covers Raft group (region) %" PRIu64 ".", logs->group);
    add_clock_skew_notes(logs, text);
    if (logs->format->hides_votes && logs->source_count > 1)
        text_add(text,
                 " raftsim cannot check for clock skew, because these logs do not record votes.");
    if (logs->forgotten_ns)
        text_add(
            text, " There are too many elections, so those before %s are omitted.",
            time_text(logs, (struct time_range){logs->forgotten_ns, logs->forgotten_ns + NS_PER_S})
                .text);
}

void print_only_log_errors(const struct logs *logs, FILE *out)
{
    struct doc doc = doc_terminal();
    struct text *summary = doc_paragraph(&doc, "", 0);
    text_add(summary,
             "raftsim cannot tell from these logs whether there is a leader. Their errors and "
             "warnings may show what is wrong.");
    report_unrecognised_failure(logs, false, summary);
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
    append_summary_with_caveats(incident, doc_paragraph(&doc, "", 0));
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
    struct text *sources = doc_paragraph(&doc, "\n", 0);
    describe_analysed_logs(incident, verbose, sources);
    if (verbose) {
        print_line_counts(&doc, incident->logs);
        print_election_table(&doc, incident);
        print_campaign_table(&doc, incident);
        const struct logged_outage *longest = longest_outage(incident);
        if (longest)
            print_outage_timeline(&doc, incident, longest);
    } else {
        append_skipped_line_counts(incident->logs, sources);
        text_add(doc_paragraph(&doc, "", 0),
                 "Add -v for all evidence, advice and elections, or --out FILE for a web page.");
    }
    doc_write(&doc, diagnosis->out);
}
