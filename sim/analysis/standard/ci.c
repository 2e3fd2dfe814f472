/* Writes the results of the standard faults for CI systems, as Markdown and JUnit. */
#include <stdlib.h>

#include "sim/analysis/standard/files.h"
#include "sim/analysis/standard/print.h"
#include "sim/analysis/suite/junit.h"
#include "sim/show/comment.h"

/* Writes the results of the standard faults as a Markdown summary. */
void standard_faults_write_markdown(const struct standard *standard, FILE *out)
{
    struct doc doc = {.format = DOC_MARKDOWN};
    struct text headline = {0};
    standard_faults_headline(standard, &headline);
    pr_comment_add_headline(&doc, standard->cluster->preset->name, text_of(&headline));
    text_close(&headline);
    standard_faults_print_findings(standard, &doc);
    standard_faults_print_cluster(standard, &doc);
    standard_faults_print_table(standard, &doc);
    if (standard_faults_traffic_light(standard) != LIGHT_GREEN) {
        pr_comment_begin_collapsed(&doc, "Details");
        for (uint32_t i = 0; i < standard->count; i++)
            if (standard->rows[i].verdict < STANDARD_SURVIVED)
                standard_faults_print_details(&standard->rows[i], &doc);
        pr_comment_end_collapsed(&doc);
    }
    doc_write(&doc, out);
}

static void add_junit_case(const struct standard *standard, const struct standard_row *row,
                           struct junit *junit)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    struct text class = {0};
    const char *file = standard->cluster->file;
    if (row->test_case)
        standard_faults_print_details(row, &doc);
    char *detail = doc_take(&doc);
    text_add(&class, "faults.%s", standard->cluster->preset->name);
    junit_add_case(junit, &(struct junit_case){
                              .class = text_of(&class),
                              .name = row->name,
                              .file = file ? file : standard->cluster->preset->name,
                              .line = 1,
                              .work_ns = row->test_case ? row->test_case->work_ns : 0,
                              .outcome = row->test_case ? suite_kind_outcome(row->test_case->kind)
                                                        : JUNIT_SKIPPED,
                              .message = text_of(&row->reason),
                              .type = row->cause,
                              .detail = detail});
    free(detail);
    text_close(&class);
}

/* Writes the results of the standard faults as a JUnit report, with one test case per fault. */
void standard_faults_write_junit(const struct standard *standard, struct junit_times times,
                                 FILE *out)
{
    struct junit junit = {0};
    struct doc screen = {.columns = COLUMNS_USUAL};
    suite_junit_properties(standard->suite, &junit);
    for (uint32_t i = 0; i < standard->count; i++)
        add_junit_case(standard, &standard->rows[i], &junit);
    standard_faults_print(standard, false, &screen);
    char *lines = doc_take(&screen);
    text_add(&junit.output, "%s", lines);
    free(lines);
    junit_write(&junit, times, out);
}
