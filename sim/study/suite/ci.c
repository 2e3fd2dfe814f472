/* Presents a suite as a table of judged cells, for the exit status and for CI. */
#include <string.h>

#include "sim/base/embedded.h"
#include "sim/base/markdown.h"
#include "sim/study/suite/faults.h"
#include "sim/study/suite/report.h"

/* Folders as packages: "scenarios.incidents" of scenarios/incidents/acks-1.json. */
static const char *class_of(const char *file)
{
    struct text name = {0};
    const char *end = strrchr(file, '/');
    if (starts_with(file, EMBEDDED_ROOT))
        file += strlen(EMBEDDED_ROOT);
    while (*file == '.' || *file == '/')
        file++;
    for (; end && file < end; file++)
        text_bytes(&name, *file == '/' ? "." : file, 1);
    return name.count ? str_take(&name) : "scenarios";
}

/* CI systems identify a case by class and name, and keep its history under them. So the file is
 * added to the name only if the class does not tell two cases apart. */
static const char *name_of(const struct suite *suite, const struct suite_case *one,
                           const char *class)
{
    for (const struct suite_case *other = suite->cases; other < suite->cases + suite->count;
         other++)
        if (other != one && strcmp(suite_plain_name(other), suite_plain_name(one)) == 0 &&
            strcmp(class_of(other->scenario.file), class) == 0)
            return suite_name(one);
    return suite_plain_name(one);
}

static struct cell cell_of_case(const struct suite *suite, const struct suite_case *one)
{
    const char *class = class_of(one->scenario.file);
    bool improved = one->kind >= SUITE_AS_EXPECTED && suite_case_improved(one);
    struct cell cell = {name_of(suite, one, class),
                        suite_kind_grade(one->kind),
                        suite_case_judgement(suite, one),
                        .title = suite_name(one),
                        .brief = one->refusal ? one->refusal
                                 : improved   ? one->change_words
                                              : suite_outcome_of(one).reason,
                        .changed = improved,
                        .kind = suite_outcome_name(one),
                        .detail = suite_kind_fails(one->kind) ? suite_detail(suite, one) : "",
                        .class = class,
                        .file = one->scenario.file,
                        .line = one->failure_count ? one->failures->line : 0,
                        .work_ns = one->work_ns};
    if (cell.grade == GRADE_SKIPPED)
        cell.judgement.reason = one->kind == SUITE_SKIPPED ? str("skipped: %s", one->refusal)
                                                           : suite_case_line(suite, one);
    return cell;
}

/* name="harm.no-leader" value="FILE: no working leader for ..", or "expected_harm.no-leader" */
static void add_harms(struct junit *junit, const struct suite *suite, enum harm_id id)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        const char *kind = harms_have(one->unexpected, id) ? "harm" : "expected_harm";
        if (harms_have(one->harms, id))
            junit_add_property(junit, str("%s.%s", kind, harm_at(id)->name),
                               str("%s: %s", one->scenario.file, one->harm[id].words));
    }
}

static void add_properties(const struct suite *suite, struct junit *junit)
{
    uint32_t outweighed = 0;
    for (uint32_t i = 0; i < suite->count; i++) {
        junit_add_objectives(junit, suite->cases[i].scenario.file, &suite->cases[i].objectives);
        outweighed |= suite->cases[i].outweighed;
    }
    for (uint32_t left = HARMS_ALL; left;)
        add_harms(junit, suite, harms_pop_most_serious(&left, outweighed));
}

/* Returns true if a warning's details say more than the case's verdict. */
static bool has_explained_warning(const struct suite_case *one)
{
    return one->baseline.change.veto.count || one->baseline.upgrade.count ||
           suite_case_has_open_cluster(one);
}

static void add_output(const struct suite *suite, struct text *lines)
{
    const char *scope =
        JOIN("\n", suite_describe_scope(suite), strs_join(suite_describe_accepted(suite), "\n"));
    if (*scope)
        text_add(lines, "%s\n", scope);
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = suite->sorted[i];
        if (suite_kind_passes(one->kind) &&
            (one->harms || has_explained_warning(one) || suite_scenario_with_notes(one)))
            text_add(lines, "%s\n%s", suite_case_line(suite, one), suite_detail(suite, one));
    }
}

struct study_table suite_table(const struct suite *suite)
{
    struct study_table table = {"test", .changes = suite->settings};
    for (uint32_t i = 0; i < suite->count; i++)
        table_add_cell(&table, cell_of_case(suite, &suite->cases[i]));
    add_properties(suite, &table.junit);
    add_output(suite, &table.junit.output);
    return table;
}

void suite_print_summary_details(const void *of, struct doc *doc)
{
    enum { ROWS_MAX = 600 };
    const struct overview *overview = of;
    const struct suite *suite = overview->suite;
    overview_print_table(overview, ROWS_MAX, doc);
    suite_objectives_table(suite, doc);
    suite_print_notes(suite, doc);
    suite_default_limits(suite, doc);
    suite_faults_print_tables(suite, doc);
    DOC_SAY(doc, str("%s, raftsim " RAFTSIM_VERSION ".", str_counted(suite->ended, "run")));
    for (size_t i = 0; i < overview->noted; i++) {
        const struct suite_case *one = suite->sorted[i];
        if (!suite_kind_fails(one->kind) && !has_explained_warning(one))
            continue;
        doc_print(doc, "\n<pre>\n");
        markdown_escape_pre(doc_text(doc),
                            str("%s\n%s", suite_case_line(suite, one), suite_detail(suite, one)));
        doc_print(doc, "</pre>\n");
    }
}
