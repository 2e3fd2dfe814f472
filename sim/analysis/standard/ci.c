/* Writes the results of the standard faults for CI systems, as Markdown and JUnit. */
#include <stdlib.h>

#include "sim/analysis/standard/files.h"
#include "sim/analysis/standard/print.h"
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
        for (const struct standard_row *row = standard->rows; row < standard->end; row++)
            if (row->verdict < STANDARD_SURVIVED)
                standard_faults_print_details(row, &doc);
        pr_comment_end_collapsed(&doc);
    }
    doc_write(&doc, out);
}

static enum junit_outcome junit_outcome_of(const struct standard_row *row)
{
    if (row->outcome.crashes.runs)
        return JUNIT_ERROR;
    if (row->verdict == STANDARD_FAILED)
        return JUNIT_FAILURE;
    if (!row->outcome.complete)
        return JUNIT_SKIPPED;
    return row->verdict == STANDARD_UNDECIDED ? JUNIT_ERROR : JUNIT_PASSED;
}

static void add_junit_properties(const struct standard_row *row, struct junit *junit)
{
    junit_add_objectives(junit, row->fault.name, &row->outcome.objectives);
    for (uint32_t left = row->outcome.harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, row->outcome.outweighed);
        struct text name = {0}, value = {0};
        text_add(&name, "harm.%s", harm_at(id)->name);
        text_add(&value, "%s: %s %s", row->fault.name,
                 short_counted(row->outcome.harm[id].runs, "run").text, harm_at(id)->predicate);
        junit_add_property(junit, text_of(&name), text_of(&value));
        text_close(&name);
        text_close(&value);
    }
}

static void add_junit_case(const struct standard *standard, const struct standard_row *row,
                           struct junit *junit)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    struct text class = {0};
    const char *file = standard->cluster->file;
    if (is_tested(row))
        standard_faults_print_details(row, &doc);
    char *detail = doc_take(&doc);
    text_add(&class, "faults.%s", standard->cluster->preset->name);
    junit_add_case(junit,
                   &(struct junit_case){.class = text_of(&class),
                                        .name = row->fault.name,
                                        .file = file ? file : standard->cluster->preset->name,
                                        .line = 1,
                                        .work_ns = row->work_ns,
                                        .outcome = junit_outcome_of(row),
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
    for (uint32_t i = 0; i < standard->changes.count; i++)
        junit_add_property(&junit, "set", standard->changes.items[i]);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        add_junit_properties(row, &junit);
        add_junit_case(standard, row, &junit);
    }
    standard_faults_print(standard, false, &screen);
    char *lines = doc_take(&screen);
    text_add(&junit.output, "%s", lines);
    free(lines);
    junit_write(&junit, times, out);
}
