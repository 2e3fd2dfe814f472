/* Compares a run with the accepted one, and shows where their summaries first differ. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/stored/origin.h"
#include "sim/study/suite/parts.h"

enum { HEAD_LINES = 2, LINE_MAX_WIDTH = 199 };

/* The text's line of that number, from 0, without its end; "nothing" beyond the last. */
static const char *line_of(const char *text, uint32_t number)
{
    while (number-- > 0 && text) {
        text = strchr(text, '\n');
        text = text ? text + 1 : NULL;
    }
    return text && *text ? str("%.*s", (int)min_u64(strcspn(text, "\n"), LINE_MAX_WIDTH), text)
                         : "nothing";
}

/* What happened comes before the line that counts it. */
static void write_difference(const char *accepted, const char *now, struct doc *doc)
{
    size_t lines = max_u64(count_lines(accepted), count_lines(now));
    for (uint32_t i = 1; i < lines; i++) {
        uint32_t number = i + 1 < lines ? i + 1 : HEAD_LINES - 1;
        const char *before = line_of(accepted, number), *after = line_of(now, number);
        if (strcmp(before, after) == 0)
            continue;
        doc_print(doc, "    first difference between the summaries\n");
        doc_print(doc, "        accepted  %s\n        now       %s\n", before, after);
        return;
    }
    doc_print(doc, "    The summaries are identical, so only messages or disk writes changed.\n");
}

/* How to see all of the difference, and how to accept it. */
static void write_commands(const struct report *report, const char *path, struct doc *doc)
{
    const char *golden = str("%s --format golden", report_command(report, "run"));
    bool is_shipped = strcmp(report->program, "build/raftsim") == 0 &&
                      starts_with(report->run->scenario->file, "scenarios/");
    const char *accept =
        is_shipped ? "make bless   (then read its diff)" : str("%s > %s", golden, str_shell(path));
    suite_command_line("diff", str("%s | diff %s -", golden, str_shell(path)), doc);
    suite_command_line("accept", accept, doc);
}

/* A golden that names no version was saved before goldens had that field. */
static void note_other_version(const char *accepted, struct doc *doc)
{
    char version[32] = "";
    bool is_named =
        sscanf(accepted, "seed %*s trace %*s hash %*s raftsim %31[-.0-9a-z]", version) == 1;
    if (!is_this_version(version))
        DOC_SAY(doc,
                str("That run was accepted with %s, and this is " RAFTSIM_VERSION
                    ". The upgrade may have changed it; see the changelog.",
                    is_named ? str("raftsim %s", version) : "an earlier raftsim"),
                .indent = 4);
}

struct suite_finding suite_compare_with_golden(const struct report *report)
{
    const struct golden golden = golden_read(report->run->scenario, report->settings);
    if (!golden.applies || golden.trace_hash == report->run->trace_hash)
        return (struct suite_finding){.kind = SUITE_PASSED};
    struct doc lines = {.columns = COLUMNS_USUAL}, *doc = &lines;
    char *now = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&now, &size);
    must(stream != NULL);
    output_golden.write(report, stream);
    bool written = fclose(stream) == 0;
    must(written);
    doc_print(
        doc,
        "    All checks passed, but this run differs from the accepted run:\n    trace %016" PRIx64
        " does not match %s\n",
        report->run->trace_hash, golden.path);
    note_other_version(golden.text, doc);
    write_difference(golden.text, now, doc);
    write_commands(report, golden.path, doc);
    free(now);
    return (struct suite_finding){
        SUITE_CHANGED, .described = true,
        .texts = {[FINDING_REASON] = "the run differs from its saved trace hash",
                  [FINDING_DETAIL] = str_take(doc_text(doc))}};
}
