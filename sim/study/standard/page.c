/* Writes the overview page of the standard faults. */
#include "sim/base/file.h"
#include "sim/base/html.h"
#include "sim/base/interrupt.h"
#include "sim/explain/page/picture/run.h"
#include "sim/show/gnuplot/web.h"
#include "sim/study/batch/batch.h"
#include "sim/study/compare/cards.h"
#include "sim/study/standard/files.h"
#include "sim/study/standard/parts.h"
#include "sim/study/standard/print.h"

struct faults_page {
    struct standard *standard;
    const char *final_folder; /* where the files go when they leave the staging folder */
    const struct fault_comparison *comparison; /* NULL unless `standard` is its side B */
    const char *command;
};

void standard_faults_declare_files(struct out_folder *folder)
{
    out_folder_declare(folder, "index.html");
    out_folder_declare(folder, "runs/fault-*.json");
    out_folder_declare(folder, "runs/fault-*-seed[0-9]*.html");
    web_declare_table(folder);
    declare_fault_chart_files(folder);
}

static bool write_scenario(const struct standard_row *row, const char *folder, const char *name,
                           struct error *error)
{
    struct file_out file = {0};
    if (!file_out_open(&file, str("%s/%s.json", folder, name), error))
        return false;
    fputs(text_of(&row->text), file.stream);
    return file_out_keep(&file, error);
}

/* Writes one fault's scenario file and the animation of its run. The scenario is parsed again
 * under its saved path, so that the commands shown in the animation name that file. */
static bool write_scenario_and_animation(const struct faults_page *page, uint32_t fault_index,
                                         const char *folder, struct error *error)
{
    struct standard *standard = page->standard;
    const struct standard_row *row = &standard->rows[fault_index];
    struct scenario scenario = {0};
    struct text file = {0};
    const char *name = str("fault-%s", str_file_name(row->fault.name));
    const char *saved = str("%s/runs/%s.json", page->final_folder, name);
    const struct picture_plan plan = {&scenario,     row->seed, standard->request.program,
                                      &row->changes, folder,    name};
    bool ok = write_scenario(row, folder, name, error) &&
              variant_read(&scenario, saved, text_of(&row->text), &row->changes, error) &&
              picture_write(&plan, &file, error);
    if (ok)
        text_add(&standard->table.rows[fault_index].link, "runs/%s", text_of(&file));
    scenario_close(&scenario);
    text_close(&file);
    return ok;
}

static void add_findings(const struct faults_page *page, struct doc *doc)
{
    if (page->comparison)
        fault_comparison_print_findings(page->comparison, doc);
    else
        standard_faults_print_findings(page->standard, doc);
}

static const char *describe_counts_of_results(const struct fault_comparison *all)
{
    enum { WORSE, FAILED, UNDECIDED, PASSED, KINDS };
    static const char *const words[KINDS] = {"is worse", "fails without being worse",
                                             "is undecided", "passes"};
    uint32_t counts[KINDS] = {0};
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        counts[fault->result.gate == VERDICT_PASS        ? PASSED
               : fault->result.gate == VERDICT_UNDECIDED ? UNDECIDED
               : fault->result.rating == RATING_WORSE    ? WORSE
                                                         : FAILED] += is_tested(fault->b);
    struct strs parts = {0};
    for (int kind = 0; kind < KINDS; kind++)
        strs_add(&parts,
                 IF(counts[kind], "%s under %s", words[kind], str_counted(counts[kind], "fault")));
    return str("B %s.", strs_and(parts));
}

/* Counts the faults by their result, and adds the cards of the one that decided. */
static void add_deciding_fault(const struct fault_comparison *all, struct doc *doc)
{
    const struct compared_fault *deciding = deciding_fault(all);
    if (!all->complete || !deciding || !deciding->a)
        return;
    DOC_SAY(doc, SENTENCES(describe_counts_of_results(all),
                           str("The cards are for \"%s\".", deciding->b->fault.title)));
    const struct subject subject = fault_comparison_judgement(all).subject;
    add_result_cards(&subject,
                     (struct card_side[]){card_side_of_sweep(&deciding->a->outcome.sweep),
                                          card_side_of_sweep(&deciding->b->outcome.sweep)},
                     2, doc);
}

/* The table's figures may not show why the change fails, and its verdicts are not about it. */
static void introduce_compared_table(const struct fault_comparison *all, struct doc *doc)
{
    struct strs items = {0};
    for (const struct compared_fault *fault = all->faults; fault < all->end; fault++)
        if (all->complete && is_tested(fault->b) && fault->result.gate != VERDICT_PASS)
            strs_add(&items,
                     str("<li><strong>%s:</strong> %s</li>\n", str_html(fault->b->fault.title),
                         str_html(describe_fault_result(fault))));
    if (items.count)
        doc_print(doc, "<p>Why the change does not pass:</p>\n<ul>\n%s</ul>\n",
                  strs_join(items, ""));
    DOC_SAY(doc,
            "The verdicts in the table do not compare B with A. They judge one cluster alone, by "
            "limits that can grow with its own timeouts. A slower B can therefore pass where A "
            "has a warning.");
}

/* Adds the head, the table, the charts and the findings. A pass is only as good as its caveats, so
 * its findings follow the head. A failure opens with the chart of what failed. */
static enum drawn add_results(const struct faults_page *page, const char *folder, struct doc *doc,
                              struct error *error)
{
    const struct fault_comparison *comparison = page->comparison;
    bool passes =
        (comparison ? comparison->gate : standard_faults_gate(page->standard)) == VERDICT_PASS;
    if (comparison)
        fault_comparison_print_head(comparison, doc);
    else
        standard_faults_print_head(page->standard, doc);
    enum drawn drawn = DRAWN;
    if (comparison && !passes)
        add_deciding_fault(comparison, doc);
    if (passes)
        add_findings(page, doc);
    else
        drawn = draw_fault_charts(page->standard, comparison, folder, doc, error);
    if (comparison && !passes)
        introduce_compared_table(comparison, doc);
    doc_print(doc, "<div class=\"results\">\n");
    if (comparison)
        fault_comparison_print_table(comparison, doc);
    else
        standard_faults_print_table(page->standard, doc);
    doc_print(doc, "</div>\n<p>Click a verdict to play a run of that fault.</p>\n");
    web_table_links(doc);
    if (passes)
        return draw_fault_charts(page->standard, comparison, folder, doc, error);
    DOC_SECTION(doc, "Findings", .anchor = "findings");
    add_findings(page, doc);
    return drawn;
}

static void add_details_section(const struct standard *standard, struct doc *doc)
{
    DOC_SECTION(doc, "Details", .anchor = "details");
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (!is_tested(row))
            continue;
        doc_print(doc, "<details><summary>%s: %s</summary>\n", str_html(row->fault.title),
                  standard_row_label(row));
        standard_faults_print_details(row, doc);
        doc_print(doc, "</details>\n");
    }
}

/* Writes the HTML report on the standard faults into `folder`: index.html, the charts, the results
 * table, and each fault's scenario and animation. `of` points to a struct faults_page. */
static enum drawn write_report_folder(const void *of, const char *folder, const char *name,
                                      struct error *error)
{
    const struct faults_page *page = of;
    const struct standard *standard = page->standard;
    struct doc doc = {.format = DOC_HTML};
    const char *runs = str("%s/runs", folder);
    bool ok = directories_make(runs, error);
    /* Skip a fault that crashed raftsim, because rerunning its seed would crash again. */
    for (uint32_t i = 0; ok && i < standard->table.count && !interrupt_signal(); i++)
        if (is_tested(&standard->rows[i]) && !standard->rows[i].outcome.crashes.runs)
            ok = write_scenario_and_animation(page, i, runs, error);
    if (!ok)
        return DRAWN_FAILED;
    enum drawn drawn = add_results(page, folder, &doc, error);
    DOC_SECTION(&doc, "The cluster", .anchor = "cluster");
    standard_faults_print_cluster(standard, &doc);
    add_details_section(standard, &doc);
    const char *path = str("%s/index.html", folder);
    const struct web_page head = {path, page->command, name, "raftsim " RAFTSIM_VERSION};
    ok = web_write(&head, &doc, error) &&
         web_write_table(folder, &standard->table,
                         page->comparison ? fault_comparison_to_json(page->comparison)
                                          : standard_faults_results_json(standard),
                         error);
    return ok ? drawn : DRAWN_FAILED;
}

static bool write_page(struct faults_page page, struct out_folder *folder)
{
    const char *title = str("Standard faults: %s", page.standard->cluster->preset->name);
    return draw_wanted(
        &(struct drawing_wanted){page.command, folder, title, &page, write_report_folder});
}

bool standard_faults_write_page(struct standard *standard, struct out_folder *folder)
{
    return write_page((struct faults_page){standard, folder->path, NULL, "test"}, folder);
}

bool fault_comparison_write_page(const struct fault_comparison *all, struct out_folder *folder)
{
    return write_page((struct faults_page){all->b, folder->path, all, "compare"}, folder);
}
