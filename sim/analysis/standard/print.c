#include "sim/analysis/standard/print.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/base/quantity.h"
#include "sim/show/default_limit.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"

enum { LABEL_COLUMNS = 12 };

static const char *const verdict_labels[STANDARD_VERDICTS] = {"Failed", "Undecided", "Weakness",
                                                              "Survived", "Not tested"};

/* Begins a labelled paragraph. Plain text shows the label in its own column; Markdown and HTML
 * begin the paragraph with "LABEL: ". */
static struct text *begin_labelled_paragraph(struct doc *doc, const char *label)
{
    struct text *text = doc_paragraph(doc, label, LABEL_COLUMNS);
    if (doc->format != DOC_TEXT)
        text_add(text, "%s: ", label);
    return text;
}

/* ---- the verdict ---- */

/* Appends a phrase such as "3 voters", or "3 assumed voters" if `origin` says so. */
static void add_count_with_noun(struct text *text, uint64_t count, const char *noun,
                                struct spec_origin origin)
{
    text_add(text, "%" PRIu64 " %s%s%s", count, origin.kind == SPEC_ASSUMED ? "assumed " : "", noun,
             count == 1 ? "" : "s");
}

static void add_cluster_size(const struct cluster_spec *cluster, struct text *text)
{
    if (cluster->brokers) {
        add_count_with_noun(text, cluster->brokers, "broker", cluster->origins[SPEC_BROKERS]);
        text_add(text, ", ");
        add_count_with_noun(text, cluster->replicas, "replica", cluster->origins[SPEC_REPLICAS]);
        text_add(text, " and ");
    }
    add_count_with_noun(text, cluster->nodes, cluster->brokers ? "controller" : "voter",
                        cluster->origins[SPEC_VOTERS]);
    text_add(text, "%s", cluster->combined ? " on the brokers" : "");
}

void standard_faults_headline(const struct standard *standard, struct text *text)
{
    const struct cluster_spec *cluster = standard->cluster;
    uint32_t tested = standard->suite->count;
    uint32_t failed = count_faults_with_verdict(standard, STANDARD_FAILED);
    uint32_t undecided = count_faults_with_verdict(standard, STANDARD_UNDECIDED);
    uint32_t weak = count_faults_with_verdict(standard, STANDARD_WEAKNESS);
    text_add(text, "%s: %s with ",
             failed      ? "FAILED"
             : undecided ? "UNDECIDED"
                         : "PASSED",
             cluster->preset->name);
    add_cluster_size(cluster, text);
    if (failed)
        text_add(text, " failed under %u of %u faults", failed, tested);
    else if (undecided || weak)
        text_add(text, " survived %u of %u faults", tested - undecided - weak, tested);
    else
        text_add(text, " survived all %u faults", tested);
    if (undecided)
        text_add(text, "; %u %s undecided", undecided, undecided == 1 ? "is" : "are");
    if (weak && !failed)
        text_add(text, "; %u %s a weakness of the system itself", weak,
                 weak == 1 ? "shows" : "show");
    text_add(text, ".");
}

static bool have_same_cause(const struct standard_row *a, const struct standard_row *b)
{
    return a->verdict == b->verdict && a->cause && b->cause && strcmp(a->cause, b->cause) == 0;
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
    struct text *text = begin_labelled_paragraph(doc, verdict_labels[row->verdict]);
    text_add(text, "%s", row->title);
    if (others)
        text_add(text, " (and %s)", short_counted(others, "more fault").text);
    text_add(text, ": %s", text_of(&row->reason));
}

/* Prints the reason for each fault with this verdict. Faults with the same cause share a paragraph.
 * Failures are preceded by the cluster's flaws, and weaknesses are followed by a hint on
 * --strict. */
static void print_reasons(const struct standard *standard, enum standard_verdict verdict,
                          struct doc *doc)
{
    const struct standard_row *end = standard->rows + standard->count;
    if (verdict == STANDARD_FAILED)
        describe_cluster_flaws(standard, doc_paragraph(doc, "", 0));
    for (const struct standard_row *row = standard->rows; row < end; row++)
        if (row->verdict == verdict && !count_same_cause(row, standard->rows, row))
            print_reason(row, count_same_cause(row, row + 1, end), doc);
    if (verdict == STANDARD_WEAKNESS && count_faults_with_verdict(standard, verdict))
        text_add(doc_paragraph(doc, "", LABEL_COLUMNS),
                 "A default cluster has the same harm. To fail on it, add --strict.");
}

static void print_objectives(const struct suite *suite, struct doc *doc)
{
    for (uint32_t i = 0; i < suite->cases->objectives.count; i++) {
        uint32_t met = 0, close = 0;
        const struct objective_answer *cautioned = NULL;
        for (const struct suite_case *test_case = suite->cases;
             test_case < suite->cases + suite->count; test_case++) {
            if (test_case->objectives.items[i].caution)
                cautioned = &test_case->objectives.items[i];
            close += test_case->objectives.items[i].too_close;
            met += test_case->objectives.count &&
                   test_case->objectives.items[i].state == OBJECTIVE_MET;
        }
        struct text *text = begin_labelled_paragraph(doc, "Objective");
        objective_name_text(&suite->cases->objectives.items[i], text);
        text_add(text, " is met under %u of %u faults.", met, suite->count);
        if (close)
            text_add(text, " It is too close to call under %s.",
                     short_counted(close, "fault").text);
        if (cautioned)
            text_add(text, " It %s; use %s.", cautioned->caution, cautioned->suggested_metric);
    }
}

/* Warns about cluster properties that the settings file lacks, because the user may believe that
 * every property came from that file. */
static void print_assumed_properties(const struct cluster_spec *cluster, struct doc *doc)
{
    const struct {
        enum spec_property property;
        bool applies;
        const char *words;
    } parts[] = {{SPEC_VOTERS, !cluster->brokers, "the number of voters (--nodes)"},
                 {SPEC_VOTERS, cluster->brokers > 0, "the number of controllers (--nodes)"},
                 {SPEC_BROKERS, cluster->brokers > 0, "the number of brokers (--brokers)"},
                 {SPEC_ZONES, cluster->origins[SPEC_ZONES].unclear != NULL,
                  "zones that raftsim can simulate (--zones)"},
                 {SPEC_REPLICAS, cluster->brokers > 0,
                  "your topics' replication factor (--replicas; Kafka's default is 1)"}};
    struct text *text = NULL;
    for (size_t i = 0; cluster->file && i < countof(parts); i++) {
        if (!parts[i].applies || cluster->origins[parts[i].property].kind != SPEC_ASSUMED)
            continue;
        const char *before = text ? ", nor " : "The settings file does not give ";
        text = text ? text : begin_labelled_paragraph(doc, "Check");
        text_add(text, "%s%s", before, parts[i].words);
    }
    if (text)
        text_add(text, ".");
}

void standard_faults_print_findings(const struct standard *standard, struct doc *doc)
{
    if (!count_faults_with_verdict(standard, STANDARD_FAILED))
        print_assumed_properties(standard->cluster, doc);
    for (enum standard_verdict verdict = 0; verdict < STANDARD_SURVIVED; verdict++)
        print_reasons(standard, verdict, doc);
    print_objectives(standard->suite, doc);
}

/* ---- the cluster ---- */

static void print_properties_by_origin(const struct cluster_spec *cluster, unsigned kind,
                                       const char *label, struct doc *doc)
{
    struct spec_value properties[SPEC_PROPERTIES];
    struct text *text = NULL;
    for (size_t i = 0, count = list_spec_properties(cluster, properties); i < count; i++) {
        /* Skip values from the settings file, because its summary already lists them. */
        if (properties[i].origin.kind != kind ||
            (cluster->file && properties[i].origin.source == cluster->file))
            continue;
        if (text)
            text_add(text, "; ");
        else
            text = begin_labelled_paragraph(doc, label);
        text_add(text, "%s: %s", properties[i].name, properties[i].value);
        if (kind != SPEC_FROM_FILE)
            continue;
        text_add(text, " (");
        append_spec_origin(text, &properties[i].origin);
        text_add(text, ")");
    }
}

void standard_faults_print_cluster(const struct standard *standard, struct doc *doc)
{
    const struct cluster_spec *cluster = standard->cluster;
    if (cluster->settings_summary)
        text_add(begin_labelled_paragraph(doc, "Read"), "%s", cluster->settings_summary);
    print_properties_by_origin(cluster, SPEC_FROM_FILE, "Measured", doc);
    print_properties_by_origin(cluster, SPEC_FROM_FLAG, "Given", doc);
    print_properties_by_origin(cluster, SPEC_ASSUMED, "Assumed", doc);
    if (standard->change_flags.count)
        text_add(begin_labelled_paragraph(doc, "Changed by"), "%s",
                 text_of(&standard->change_flags) + 1);
    notes_print(&standard->suite->cases->scenario, NULL, doc);
    print_reasons(standard, STANDARD_NOT_TESTED, doc);
}

/* ---- the table ---- */

static bool loses_data(const struct suite_case *test_case)
{
    return test_case->harm_runs[HARM_data_lost] || harms_have(test_case->harms, HARM_data_lost) ||
           suite_case_lost_data(test_case);
}

static void print_fault_row(const struct standard_row *row, const struct table_row *line,
                            struct doc *doc)
{
    doc_row(doc, row->title);
    doc_cell(doc, row->verdict == STANDARD_FAILED ? "FAILED" : text_of(&line->verdict));
    doc_paint(doc, light_paint(line->light));
    doc_link(doc, text_of(&line->link));
    doc_cell(
        doc,
        table_format_statistic(line->figures[QUANTITY_FAILOVER][STATISTIC_TYPICAL], true).text);
    doc_cell(
        doc,
        table_format_statistic(line->figures[QUANTITY_CONVERGENCE][STATISTIC_TYPICAL], true).text);
    doc_cell(doc, line->runs ? short_number(line->figures[QUANTITY_CHURN]->value, 1).text : "-");
    doc_cell(doc, table_format_statistic(longest_client_wait(row->test_case), true).text);
    doc_cell(doc, loses_data(row->test_case) ? "LOST" : line->runs ? "kept" : "-");
}

void standard_faults_print_table(const struct standard *standard, struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "fault"},
                                                {"verdict", 31, 26, .breaks = true},
                                                {"failover", 49, 45, .right = true},
                                                {"converge", 59, DOC_HIDDEN, .right = true},
                                                {"churn", 65, DOC_HIDDEN, .right = true},
                                                {"wait", 74, 54, .right = true},
                                                {"data", 80, 60, .right = true},
                                                {0}};
    bool kafka = standard->cluster->brokers;
    uint64_t seeds = 1;
    doc_table(doc, columns);
    for (uint32_t i = 0; i < standard->count; i++)
        if (standard->rows[i].test_case) {
            print_fault_row(&standard->rows[i], &standard->table.rows[i], doc);
            seeds = max_u64(seeds, standard->rows[i].test_case->seeds);
        }
    text_add(doc_paragraph(doc, "\n", 0),
             "%s per fault. Failover and convergence are medians, churn is %s per run, and wait "
             "is the longest of any %s.",
             short_counted(seeds, "run").text, kafka ? "partition leader changes" : "terms",
             kafka ? "producer or consumer" : "client");
}

/* ---- the screen ---- */

/* Prints the default failover limit, which is derived from the timeouts and applies when there
 * is no objective. Also suggests an objective that every survived fault would meet. */
static void print_default_failover_limit(const struct standard *standard, struct doc *doc)
{
    struct default_limits limits = {0};
    double wait_ms = 0;
    default_limits_add(&limits, &standard->suite->cases->scenario);
    for (uint32_t i = 0; i < standard->count; i++)
        if (standard->rows[i].verdict == STANDARD_SURVIVED)
            wait_ms = fmax(wait_ms, longest_client_wait(standard->rows[i].test_case).value);
    limits.suggested_ns = round_up((uint64_t)(wait_ms * NS_PER_MS), 1);
    default_limits_print(limits, doc);
}

static void print_explain_command(const struct standard_row *row, struct doc *doc)
{
    text_add(doc_command(doc, "Explain", LABEL_COLUMNS), "%s", text_of(&row->command));
}

/* Prints an `explain` command for the first few distinct causes of the most serious verdict. */
static void print_explain_commands(const struct standard *standard, struct doc *doc)
{
    enum { COMMANDS_MAX = 2 };
    enum standard_verdict worst = 0;
    uint32_t printed = 0;
    uint32_t not_survived = 0;
    while (worst < STANDARD_WEAKNESS && !count_faults_with_verdict(standard, worst))
        worst++;
    for (uint32_t i = 0; i < standard->count; i++) {
        const struct standard_row *row = &standard->rows[i];
        not_survived += row->verdict < STANDARD_SURVIVED;
        if (row->verdict != worst || count_same_cause(row, standard->rows, row) ||
            printed == COMMANDS_MAX)
            continue;
        print_explain_command(row, doc);
        printed++;
    }
    if (printed < not_survived)
        doc_print(doc, "Add -v for the reason and the command of each fault.\n");
}

void standard_faults_print_details(const struct standard_row *row, struct doc *doc)
{
    text_add(begin_labelled_paragraph(doc, verdict_labels[row->verdict]), "%s%s%s", row->title,
             row->reason.count ? ": " : "", text_of(&row->reason));
    objectives_write(&row->test_case->objectives, NULL, doc);
    doc_print(doc, "%s", doc->format == DOC_MARKDOWN ? "\n" : "");
    print_explain_command(row, doc);
}

void standard_faults_print(const struct standard *standard, bool verbose, struct doc *doc)
{
    standard_faults_headline(standard, doc_paragraph(doc, "", 0));
    doc_paint(doc, light_paint(standard_faults_traffic_light(standard)));
    standard_faults_print_findings(standard, doc);
    doc_print(doc, "\n");
    standard_faults_print_cluster(standard, doc);
    doc_print(doc, "\n");
    standard_faults_print_table(standard, doc);
    if (standard_faults_traffic_light(standard) != LIGHT_RED)
        print_default_failover_limit(standard, doc);
    if (!verbose)
        print_explain_commands(standard, doc);
    for (uint32_t i = 0; verbose && i < standard->count; i++) {
        if (!standard->rows[i].test_case)
            continue;
        doc_print(doc, "\n");
        standard_faults_print_details(&standard->rows[i], doc);
    }
}

/* ---- JSON ---- */

static void add_cluster_properties_json(cJSON *list, const struct cluster_spec *cluster)
{
    static const char *const origins[] = {
        [SPEC_ASSUMED] = "assumed", [SPEC_FROM_FLAG] = "flag", [SPEC_FROM_FILE] = "file"};
    struct spec_value properties[SPEC_PROPERTIES];
    for (size_t i = 0, count = list_spec_properties(cluster, properties); i < count; i++) {
        cJSON *property = cJSON_CreateObject();
        tree_add_text(property, "name", properties[i].name);
        tree_add_text(property, "value", properties[i].value);
        tree_add_text(property, "origin", origins[properties[i].origin.kind]);
        tree_add_text(property, "source", properties[i].origin.source);
        if (properties[i].origin.line)
            tree_add_count(property, "line", properties[i].origin.line);
        cJSON_AddItemToArray(list, property);
    }
}

static void add_run_results_json(cJSON *object, const struct standard_row *row)
{
    const struct suite_case *test_case = row->test_case;
    tree_add_count(object, "exit_status", (uint64_t)suite_kind_status(test_case->kind));
    tree_add_count(object, "seed", row->seed);
    cJSON_AddBoolToObject(object, "data_lost", loses_data(test_case));
    objectives_add_json(object, &test_case->objectives);
    cJSON *harms = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = test_case->harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, test_case->outweighed);
        cJSON *harm = tree_of_harm(id, false);
        tree_add_count(harm, "runs", max_u64(test_case->harm_runs[id], 1));
        cJSON_AddItemToArray(harms, harm);
    }
    if (has_finished_all_runs(test_case))
        tree_add_results(object, &test_case->results);
}

cJSON *standard_faults_results_json(const struct standard *standard)
{
    cJSON *object = cJSON_CreateObject();
    struct text headline = {0};
    standard_faults_headline(standard, &headline);
    describe_cluster_flaws(standard, &headline);
    tree_add_text(object, "schema", "raftsim-faults/1");
    tree_add_text(object, "headline", text_of(&headline));
    tree_add_text(object, "light", light_name(standard_faults_traffic_light(standard)));
    tree_add_text(object, "preset", standard->cluster->preset->name);
    tree_add_text(object, "settings", standard->cluster->settings_summary);
    add_cluster_properties_json(cJSON_AddArrayToObject(object, "cluster"), standard->cluster);
    notes_add_json(object, &standard->suite->cases->scenario);
    cJSON *rows = cJSON_AddArrayToObject(object, "rows");
    for (uint32_t i = 0; i < standard->count; i++) {
        cJSON *row = table_row_to_json(&standard->table, &standard->table.rows[i]);
        tree_add_text(row, "title", standard->rows[i].title);
        if (standard->rows[i].test_case)
            add_run_results_json(row, &standard->rows[i]);
        cJSON_AddItemToArray(rows, row);
    }
    text_close(&headline);
    return object;
}
