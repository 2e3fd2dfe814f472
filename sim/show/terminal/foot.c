#include <inttypes.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/paths.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/repair.h"
#include "sim/show/terminal/page.h"

enum { SWEEP_SEEDS = 10000 };

/* `make sim` can say the same when the build's own program ran a file as it is. */
static bool make_can(const struct page *page)
{
    return strcmp(page->report->program, "build/raftsim") == 0 && !page->report->settings->count &&
           !*page->report->flags && !input_is_stream(page->scenario->file);
}

/* The file as make finds it: scenarios/ may be left out. */
static const char *make_command(const struct page *page, const char *target)
{
    const char *file = page->scenario->file;
    return str("make %s SCENARIO=%s SEED=%" PRIu64, target,
               str_shell(starts_with(file, "scenarios/") ? strchr(file, '/') + 1 : file),
               page->report->run->seed);
}

static const char *plot_command(const struct page *page)
{
    return make_can(page) ? make_command(page, "plot") : page_seed_command(page, "plot");
}

/* Any other verdict than PASS has its next command at the top of the page. */
static void brief_foot(const struct page *page)
{
    if (run_verdict_colour(page->report->run) == LIGHT_GREEN)
        page_command(page, "\nplot", plot_command(page));
}

/* Returns the rerun behind not-survived or "until_repaired", or {0} if the run has neither. */
static struct no_repair deciding_rerun(const struct run *run)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    if (!measures_reruns(run->measures)->answer)
        return (struct no_repair){0};
    if (harms_have(run->account.harms, HARM_not_survived))
        return rerun_of_not_survived(&view, &run->account.signs[HARM_not_survived]);
    return rerun_of_longest_outage(run->measures);
}

static void all_commands(const struct page *page)
{
    const char *replay = report_replay(page->report);
    const char *name = str_file_name(page->scenario->given_name);
    page_command(page, "again", make_can(page) ? make_command(page, "sim") : replay);
    page_command(page, "why", page_seed_command(page, "explain"));
    const struct no_repair rerun = deciding_rerun(page->report->run);
    if (rerun.from_ns)
        page_command(page, "no repair", JOIN(" ", replay, no_repair_flags(rerun)));
    page_command(page, "trace", str("%s --trace %s.jsonl", replay, name));
    page_command(page, "plot", plot_command(page));
    page_command(page, "how often",
                 str("%s --seeds 1..%d", report_command(page->report, "sweep"), SWEEP_SEEDS));
}

static void full_foot(const struct page *page)
{
    const struct run *run = page->report->run;
    const struct golden golden = golden_read(run->scenario, page->report->settings);
    bool compares = golden.applies && run->seed == run->scenario->seed;
    doc_print(page->doc, "\nseed %" PRIu64 "   trace %016" PRIx64 "%s%s   %s%s\n", run->seed,
              run->trace_hash, IF(compares && golden.trace_hash == run->trace_hash, " = golden"),
              IF(compares && golden.trace_hash != run->trace_hash, " (golden: %016" PRIx64 ")",
                 golden.trace_hash),
              str_counted(run->events, "event"),
              IF(!doc_is_narrow(page->doc), ", %s", str_span_ms(run->wall_ms)));
    all_commands(page);
}

void page_foot(const struct page *page)
{
    (page->report->brief ? brief_foot : full_foot)(page);
}
