/* A run that is not the one that was accepted: where they part, as far as a golden's summary of
 * episodes and terms shows. */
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

static uint32_t line_count(const char *text)
{
    uint32_t count = 0;
    for (; *text; text++)
        count += *text == '\n';
    return count;
}

/* What happened comes before the line that counts it. */
static void write_difference(const char *accepted, const char *now, struct doc *doc)
{
    uint32_t lines = line_count(accepted), lines_now = line_count(now);
    lines = lines > lines_now ? lines : lines_now;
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

static bool is_builds_own(const struct suite *suite, const char *file)
{
    return strcmp(suite->program, "build/raftsim") == 0 && strncmp(file, "scenarios/", 10) == 0;
}

/* How to see all of the difference, and how to accept it. */
static void write_commands(const struct suite *suite, const struct report *report, const char *path,
                           struct doc *doc)
{
    const char *golden = str("%s --format golden", report_command(report, "run"));
    const char *accept = is_builds_own(suite, report->run->scenario->file)
                             ? "make bless   (then read its diff)"
                             : str("%s > %s", golden, str_shell(path));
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

void suite_write_change(const struct suite *suite, const struct report *report,
                        const struct golden *golden, struct doc *doc)
{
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
        report->run->trace_hash, golden->path);
    note_other_version(golden->text, doc);
    write_difference(golden->text, now, doc);
    write_commands(suite, report, golden->path, doc);
    free(now);
}
