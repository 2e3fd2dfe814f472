#include <inttypes.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/paths.h"
#include "sim/show/terminal/page.h"

enum { SWEEP_SEEDS = 10000 };

/* `make sim` can say the same when the build's own program ran a file as it is. */
static bool make_can(const struct page *page)
{
    return strcmp(page->report->program, "build/raftsim") == 0 && !page->report->settings->count &&
           !*page->report->flags && !input_is_stream(page->scenario->file);
}

/* The file as make finds it: scenarios/ may be left out. */
static void add_make(const struct page *page, const char *target, struct text *text)
{
    const char *file = page->scenario->file;
    text_add(text, "make %s SCENARIO=", target);
    text_shell(text, starts_with(file, "scenarios/") ? strchr(file, '/') + 1 : file);
    text_add(text, " SEED=%" PRIu64, page->report->run->seed);
}

/* Any other verdict than PASS has its next command at the top of the page. */
static void brief_foot(const struct page *page)
{
    if (run_verdict_colour(page->report->run) != LIGHT_GREEN)
        return;
    doc_print(page->doc, "\n");
    if (make_can(page))
        add_make(page, "plot", doc_command(page->doc, "plot", 11));
    else
        page_command(page, "plot", page_seed_command(page, "plot"));
}

static void all_commands(const struct page *page)
{
    if (make_can(page))
        add_make(page, "sim", doc_command(page->doc, "again", 11));
    else
        page_command(page, "again", report_replay(page->report));
    page_command(page, "why", page_seed_command(page, "explain"));
    struct text *trace = doc_command(page->doc, "trace", 11);
    text_add(trace, "%s", report_replay(page->report));
    text_add(trace, " --trace ");
    text_file_name(trace, page->scenario->given_name);
    text_add(trace, ".jsonl");
    if (make_can(page))
        add_make(page, "plot", doc_command(page->doc, "plot", 11));
    else
        page_command(page, "plot", page_seed_command(page, "plot"));
    struct text *sweep = doc_command(page->doc, "how often", 11);
    text_add(sweep, "%s", report_command(page->report, "sweep"));
    text_add(sweep, " --seeds 1..%d", SWEEP_SEEDS);
}

static void full_foot(const struct page *page)
{
    const struct run *run = page->report->run;
    uint64_t accepted = 0;
    enum golden golden = golden_compare(page->report, &accepted);
    doc_print(page->doc, "\nseed %" PRIu64 "   trace %016" PRIx64, run->seed, run->trace_hash);
    if (golden == GOLDEN_SAME)
        doc_print(page->doc, " = golden");
    else if (golden == GOLDEN_DIFFERS)
        doc_print(page->doc, " (golden: %016" PRIx64 ")", accepted);
    doc_print(page->doc, "   %s event%s", short_count(run->events).text,
              run->events == 1 ? "" : "s");
    if (!doc_is_narrow(page->doc))
        doc_print(page->doc, ", %s", short_span_ms(run->wall_ms).text);
    doc_print(page->doc, "\n");
    all_commands(page);
}

void page_foot(const struct page *page)
{
    (page->report->brief ? brief_foot : full_foot)(page);
}
