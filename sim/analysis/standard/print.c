#include "sim/analysis/standard/print.h"

#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/scenario/settings.h"
#include "sim/show/default_limit.h"
#include "sim/show/evidence.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"

enum { LABEL_COLUMNS = 12 };

const char *standard_row_label(const struct standard_row *row)
{
    return judgement_word_name(standard_verdict_word(row->verdict));
}

struct text *begin_labelled_paragraph(struct doc *doc, const char *label)
{
    struct text *text = doc_paragraph(doc, label, LABEL_COLUMNS);
    if (doc->format == DOC_MARKDOWN || doc->format == DOC_HTML)
        text_add(text, "%s: ", label);
    return text;
}

/* ---- the findings ---- */

static bool have_same_cause(const struct standard_row *a, const struct standard_row *b)
{
    if (is_tested(a) && (a->fault.variant_of || b->fault.variant_of))
        return a == b; /* its reason names a line of the deployment */
    return a->verdict == b->verdict && a->cause && b->cause && strcmp(a->cause, b->cause) == 0 &&
           waited_for_repair(&a->outcome) == waited_for_repair(&b->outcome);
}

static uint32_t count_same_cause(const struct standard_row *row, const struct standard_row *from,
                                 const struct standard_row *end)
{
    uint32_t count = 0;
    for (; from < end; from++)
        count += have_same_cause(row, from);
    return count;
}

/* Prints why one fault got its verdict. `others` is how many more faults have the same cause. */
static void print_reason(const struct standard_row *row, uint32_t others, struct doc *doc)
{
    struct text *text = begin_labelled_paragraph(doc, standard_row_label(row));
    text_add(text, "%s", row->fault.title);
    if (others)
        text_add(text, " (and %s)", short_counted(others, "more fault").text);
    text_add(text, ": %s", text_of(&row->reason));
}

/* Prints the reasons for this verdict, except the one that the first line gave. Faults with the
 * same cause share a paragraph. */
static void print_reasons(const struct standard *standard, enum standard_verdict verdict,
                          struct doc *doc)
{
    const struct standard_row *end = standard->end, *first = deciding_row(standard);
    for (const struct standard_row *row = standard->rows; row < end; row++)
        if (row->verdict == verdict && row != first && !count_same_cause(row, standard->rows, row))
            print_reason(row, count_same_cause(row, row + 1, end), doc);
}

static void print_objectives(const struct standard *standard, struct doc *doc)
{
    const struct objective_answers *first = standard_faults_objectives(standard);
    for (uint32_t i = 0; i < first->count; i++) {
        uint32_t judged = 0, met = 0, close = 0;
        const struct objective_answer *cautioned = NULL;
        for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
            const struct objective_answer *answer = row_answer(row, &first->items[i]);
            if (!answer)
                continue;
            cautioned = answer->caution ? answer : cautioned;
            judged++;
            close += answer->too_close;
            met += answer->state == OBJECTIVE_MET;
        }
        struct text *text = begin_labelled_paragraph(doc, "Objective");
        text_add(text, "%s", objective_name_text(&first->items[i]));
        text_add(text, " is met under %u of %s.", met, short_counted(judged, "fault").text);
        if (close)
            text_add(text, " It is too close to call under %s.",
                     short_counted(close, "fault").text);
        if (cautioned)
            text_add(text, " It %s; use %s.", cautioned->caution, cautioned->suggested_metric);
    }
}

void standard_faults_print_doubt(const struct standard *standard, bool is_in_verdict,
                                 struct doc *doc)
{
    if (standard->doubt.reason.count && !is_in_verdict)
        text_add(begin_labelled_paragraph(doc, "Check"), "%s", text_of(&standard->doubt.reason));
    if (standard->cluster->origins[SPEC_ZONES].unclear)
        text_add(begin_labelled_paragraph(doc, "Check"),
                 "The settings file does not give zones that raftsim can simulate (--zones).");
}

void standard_faults_print_preset(const struct standard *standard, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, "", 0);
    if (settings_elector(&standard->changes))
        text_add(
            text,
            "Your elector ran with the brokers and clients of %s, and a session timeout of %s.",
            standard->cluster->preset->name,
            short_span(standard->rows->scenario.elector_options.timeout_ns).text);
    else if (settings_have_backend(&standard->changes))
        text_add(text, "Your library ran with the settings and the client of %s.",
                 standard->cluster->preset->name);
    else
        text_add(text, "%s", preset_describe_evidence(standard->cluster->preset));
    notes_print(scenario_for_notes(standard), NULL, doc);
}

void standard_faults_print_findings(const struct standard *standard, struct doc *doc)
{
    describe_cluster_flaws(standard, doc_paragraph(doc, "", 0));
    standard_faults_print_preset(standard, doc);
    text_add(doc_paragraph(doc, "", 0), "%s",
             describe_ignored_settings(scenario_for_notes(standard), "The library"));
    standard_faults_print_doubt(standard, !deciding_row(standard), doc);
    for (enum standard_verdict verdict = 0; verdict < STANDARD_SURVIVED; verdict++)
        print_reasons(standard, verdict, doc);
    uint32_t stranded = 0;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        stranded += strands_client(row);
    if (stranded)
        text_add(begin_labelled_paragraph(doc, "Client"),
                 "Under %s, the cluster worked, but the client got no service because it stayed "
                 "with the faulty node.",
                 short_counted(stranded, "fault").text);
    print_objectives(standard, doc);
}

/* ---- the cluster ---- */

static void print_properties_by_origin(const struct standard *standard, unsigned kind,
                                       const char *label, struct doc *doc)
{
    struct spec_value properties[SPEC_PROPERTIES];
    struct text *text = NULL;
    for (size_t i = 0, count = list_tested_properties(standard, properties); i < count; i++) {
        /* Skip values from the settings file, because its summary already lists them. */
        bool is_measurable =
            properties[i].property == SPEC_RTT || properties[i].property == SPEC_DISK;
        if (properties[i].origin.kind != kind || (kind == SPEC_FROM_FILE && !is_measurable))
            continue;
        if (text)
            text_add(text, "; ");
        else
            text = begin_labelled_paragraph(doc, label);
        text_add(text, "%s: %s", properties[i].name, properties[i].value);
        if (kind != SPEC_FROM_FILE)
            continue;
        text_add(text, " (");
        text_add(text, "%s", spec_origin_text(&properties[i].origin));
        text_add(text, ")");
    }
}

void standard_faults_print_untested(const struct standard *standard, struct doc *doc)
{
    for (const struct standard_row *first = standard->rows; first < standard->end; first++) {
        if (is_tested(first) || count_same_cause(first, standard->rows, first))
            continue;
        struct text *text =
            begin_labelled_paragraph(doc, first->skipped ? "Skipped" : "Not tested");
        for (const struct standard_row *row = first; row < standard->end; row++)
            if (have_same_cause(first, row))
                text_add(text, "%s%s", row == first ? "" : ", ",
                         row->skipped ? row->fault.name : row->fault.title);
        text_add(text, ": %s", first->cause);
    }
    if (standard->untested.count)
        text_add(begin_labelled_paragraph(doc, "Not tested"), "%s",
                 describe_settings_no_fault_tests(&standard->untested));
}

void standard_faults_print_cluster(const struct standard *standard, struct doc *doc)
{
    const struct cluster_spec *cluster = standard->cluster;
    if (cluster->settings_summary)
        text_add(begin_labelled_paragraph(doc, "Read"), "%s", cluster->settings_summary);
    print_properties_by_origin(standard, SPEC_FROM_FILE, "Measured", doc);
    print_properties_by_origin(standard, SPEC_FROM_FLAG, "Given", doc);
    print_properties_by_origin(standard, SPEC_ASSUMED, "Assumed", doc);
    if (standard->change_flags.count)
        text_add(begin_labelled_paragraph(doc, "Changed by"), "%s",
                 text_of(&standard->change_flags) + 1);
    standard_faults_print_untested(standard, doc);
}

/* ---- the screen ---- */

/* Prints the default failover limit, which is derived from the timeouts and applies when there
 * is no objective. Also suggests an objective that this cluster meets, which requires skipping the
 * rows that meet no limit. */
static void print_default_failover_limit(const struct standard *standard, struct doc *doc)
{
    struct default_limits limits = {0};
    struct text skip = {0};
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        const struct results *results = &row->outcome.sweep.results;
        if (!is_tested(row) || row->fault.exceeds_redundancy)
            continue;
        if (results->waits.longest.at_least || results_longest_failover(results).at_least)
            text_add(&skip, "%s%s", skip.count ? "," : " --skip ", row->fault.name);
        else
            default_limits_add(&limits, &row->scenario, results);
    }
    limits.more_flags = skip.data;
    default_limits_print(limits, doc);
    text_close(&skip);
}

static void print_explain_command(const struct standard_row *row, struct doc *doc)
{
    text_add(doc_command(doc, "Explain", LABEL_COLUMNS), "%s", text_of(&row->command));
}

void standard_faults_print_details(const struct standard_row *row, struct doc *doc)
{
    text_add(begin_labelled_paragraph(doc, standard_row_label(row)), "%s%s%s", row->fault.title,
             row->reason.count ? ": " : "", text_of(&row->reason));
    objectives_write(&row->outcome.sweep.objectives, NULL, doc);
    doc_print(doc, "%s", doc->format == DOC_MARKDOWN ? "\n" : "");
    print_explain_command(row, doc);
}

void standard_faults_print(const struct standard *standard, bool verbose, struct doc *doc)
{
    struct judgement judgement = standard_faults_judgement(standard);
    judgement_print(&judgement, doc);
    judgement_close(&judgement);
    standard_faults_print_findings(standard, doc);
    doc_print(doc, "\n");
    standard_faults_print_cluster(standard, doc);
    doc_print(doc, "\n");
    standard_faults_print_table(standard, doc);
    if (verbose && standard_faults_traffic_light(standard) != LIGHT_RED)
        print_default_failover_limit(standard, doc);
    if (!verbose && deciding_row(standard))
        print_explain_command(deciding_row(standard), doc);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (!verbose || !is_tested(row))
            continue;
        doc_print(doc, "\n");
        standard_faults_print_details(row, doc);
    }
}
