/* A run that is not the one that was accepted: where they part, as far as a golden's summary of
 * episodes and terms shows. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/suite/parts.h"
#include "sim/base/file.h"

enum { HEAD_LINES = 2, LINE_MAX_WIDTH = 200 };

/* The text's line of that number, from 0, without its end; "nothing" beyond the last. */
static void line_of(const char *text, uint32_t number, char line[LINE_MAX_WIDTH])
{
    while (number-- > 0 && text) {
        text = strchr(text, '\n');
        text = text ? text + 1 : NULL;
    }
    if (text && *text)
        snprintf(line, LINE_MAX_WIDTH, "%.*s", (int)strcspn(text, "\n"), text);
    else
        snprintf(line, LINE_MAX_WIDTH, "nothing");
}

static uint32_t line_count(const char *text)
{
    uint32_t count = 0;
    for (; *text; text++)
        count += *text == '\n';
    return count;
}

static void write_pair(const char *accepted, const char *now, uint32_t number, struct doc *doc)
{
    char line[LINE_MAX_WIDTH];
    line_of(accepted, number, line);
    doc_print(doc, "        accepted  %s\n", line);
    line_of(now, number, line);
    doc_print(doc, "        now       %s\n", line);
}

/* What happened comes before the line that counts it. */
static void write_difference(const char *accepted, const char *now, struct doc *doc)
{
    uint32_t lines = line_count(accepted), lines_now = line_count(now);
    char before[LINE_MAX_WIDTH], after[LINE_MAX_WIDTH];
    lines = lines > lines_now ? lines : lines_now;
    for (uint32_t i = 1; i < lines; i++) {
        uint32_t number = i + 1 < lines ? i + 1 : HEAD_LINES - 1;
        line_of(accepted, number, before);
        line_of(now, number, after);
        if (strcmp(before, after) == 0)
            continue;
        doc_print(doc, "    first difference between the summaries\n");
        write_pair(accepted, now, number, doc);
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
    struct text *text = suite_command_line("diff", doc);
    text_add(text, "%s", report_command(report, "run"));
    text_add(text, " --format golden | diff ");
    text_shell(text, path);
    text_add(text, " -");
    text = suite_command_line("accept", doc);
    if (is_builds_own(suite, report->run->scenario->file)) {
        text_add(text, "make bless   (then read its diff)");
        return;
    }
    text_add(text, "%s", report_command(report, "run"));
    text_add(text, " --format golden > ");
    text_shell(text, path);
}

/* Goldens name their version from 0.7.0 on. */
static void note_other_version(const char *accepted, struct doc *doc)
{
    char version[32] = "0.6.0 or earlier";
    if (sscanf(accepted, "seed %*s trace %*s hash %*s raftsim %31[-.0-9a-z]", version) < 1 ||
        strcmp(version, RAFTSIM_VERSION) != 0)
        text_add(doc_paragraph(doc, "", 4),
                 "That run was accepted with raftsim %s, and this is " RAFTSIM_VERSION
                 ". The upgrade may have changed it; see the changelog.",
                 version);
}

void suite_write_change(const struct suite *suite, const struct report *report, struct doc *doc)
{
    char *path = golden_path(report->run->scenario), *accepted = file_text(path), *now = NULL;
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
        report->run->trace_hash, path);
    if (accepted) {
        note_other_version(accepted, doc);
        write_difference(accepted, now, doc);
    }
    write_commands(suite, report, path, doc);
    free(now);
    free(accepted);
    free(path);
}
