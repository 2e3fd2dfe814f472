/* The page of an explanation: the summary first, then what it rests on, then what would help. */
#include "sim/analysis/explain/page/page.h"

#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/advice/advice.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/long_wait.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/sections.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/analysis/explain/summary.h"
#include "sim/show/action_notes.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"
#include "sim/show/system.h"
#include "sim/show/transport.h"

enum { EPISODES_TOLD = 3 };

static void title(const struct page *page, const char *words)
{
    text_add(doc_paragraph(page->doc, "\n", 0), "%s", words);
    doc_paint(page->doc, PAINT_TITLE);
}

static void section(const struct page *page, const char *name, struct lines *lines)
{
    if (lines->count) {
        title(page, name);
        lines_print(page, lines);
    }
    lines_close(lines);
}

/* ---- which episodes ---- */

/* The longest few; the start too, unless it went by as it should. */
static bool is_told(const struct explain *explain, uint32_t at)
{
    const struct page *page = &explain->page;
    const struct episode *episode = &page->episodes[at];
    uint32_t longer = 0;
    if (at == 0 && page->episode_count > 1 && worst_outage_index(explain) == 0)
        return true;
    if (at == 0)
        return episode->terms > 1 || episode->outcome != OUTCOME_ELECTED ||
               (page->episode_count == 1 && !measures_of_topics(page->report->run->measures));
    for (uint32_t i = 1; i < page->episode_count; i++) {
        uint64_t length = episode_length(&page->episodes[i]);
        longer += length > episode_length(episode) || (length == episode_length(episode) && i < at);
    }
    return longer < EPISODES_TOLD;
}

static void episode_title(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    struct text text = {0};
    if (at)
        text_add(&text, "%s %u of %u, ",
                 has_controller(explain->run) ? "CONTROLLER OUTAGE" : "OUTAGE", at,
                 explain->page.episode_count - 1);
    else
        text_add(&text, "START, ");
    if (episode->outcome == OUTCOME_OPEN)
        text_add(&text, "from %s to the end", short_at(episode->begin_ns).text);
    else
        text_add(&text, "%s to %s: %s without a %s", short_at(episode->begin_ns).text,
                 short_at(episode->end_ns).text,
                 short_span(episode->end_ns - episode->begin_ns).text,
                 has_controller(explain->run) ? "controller" : "leader");
    title(&explain->page, text_of(&text));
    text_close(&text);
}

static void untold_line(const struct explain *explain, uint32_t told)
{
    const struct page *page = &explain->page;
    uint32_t elected = 0, count = page->episode_count - told;
    bool start = !is_told(explain, 0);
    for (uint32_t i = start ? 1 : 0; i < page->episode_count; i++)
        elected += !is_told(explain, i) && page->episodes[i].outcome == OUTCOME_ELECTED;
    count -= start;
    if (count == 1)
        text_add(doc_paragraph(page->doc, "\n", 2),
                 "There was one other outage, which ended %s an election. The longest outages are "
                 "shown above.",
                 elected ? "in" : "without");
    else if (count)
        text_add(doc_paragraph(page->doc, "\n", 2),
                 "There were %s other outages, of which %s ended in an election. The longest "
                 "outages are shown above.",
                 short_count(count).text, short_count(elected).text);
}

static void episodes(const struct explain *explain)
{
    uint32_t told = 0;
    for (uint32_t i = 0; i < explain->page.episode_count; i++) {
        struct lines lines = {0};
        if (!is_told(explain, i))
            continue;
        told++;
        episode_title(explain, i);
        episode_lines(explain, i, &lines);
        lines_print(&explain->page, &lines);
        lines_close(&lines);
        if (i == worst_outage_index(explain) && explain->page.episodes[i].terms > 1)
            campaign_table(explain, i);
    }
    untold_line(explain, told);
}

/* ---- the rest ---- */

static void advice_section(const struct explain *explain, const struct advice *advice)
{
    struct lines lines = {0};
    advice_lines(explain, advice, &lines);
    section(&explain->page, "WHAT WOULD HAVE HELPED", &lines);
}

/* Prints the run's verdict, then a title with what stood out, unless the verdict says the same. */
static void print_verdict_and_title(const struct explain *explain)
{
    const struct page *page = &explain->page;
    struct judgement judgement = run_judgement(explain->run);
    struct text headline = {0};
    headline_text(explain, &headline);
    judgement_print(&judgement, page->doc);
    struct text *title = doc_paragraph(page->doc, "", 0);
    text_add(title, "%s, seed %" PRIu64, page->scenario->name, explain->run->seed);
    if (!strstr(text_of(&judgement.reason), text_of(&headline)))
        text_add(title, ": %s", text_of(&headline));
    text_close(&headline);
    judgement_close(&judgement);
}

static void head(const struct explain *explain, const struct advice *advice)
{
    const struct page *page = &explain->page;
    print_verdict_and_title(explain);
    const struct objective_answers objectives = run_objectives(explain->run);
    objectives_write(&objectives, NULL, page->doc);
    stopped_early_text(explain, doc_paragraph(page->doc, "\n", 2));
    print_node_behaviour_warning(silent_node_find(explain->run->silence, explain->cluster),
                                 page->doc);
    notes_print(page->scenario, NULL, page->doc);
    action_notes_print(explain->run, page->doc);
    necessary_causes_text(advice, doc_paragraph(page->doc, "\n", 2));
    if (!is_brief(explain)) /* the next mention of the fault adds its times */
        map_clear(explain->named);
    summary_text(explain, doc_paragraph(page->doc, "\n", 2));
    text_add(doc_paragraph(page->doc, "\n", 2), "%s", settings_caveat(page->scenario));
    text_add(doc_paragraph(page->doc, "\n", 2), "%s", system_start_warning(page->scenario));
    print_transport_warning(page->scenario, "\n", 2, page->doc);
}

/* False: no outage of a partition is the worst part of the run. */
static bool worst_partition_outage(const struct explain *explain, struct partition_outage *worst)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    if (!partitions_are_worst(explain) || !run_partition_outages(explain->run, outages))
        return false;
    *worst = outages[0];
    return true;
}

/* A client's wait that took longer than any time without a leader; NULL: none. */
static const struct service_wait *worst_wait(const struct explain *explain)
{
    const struct service_wait *wait = longest_unexplained_wait(explain->run);
    const struct episode *episode = &explain->page.episodes[worst_outage_index(explain)];
    if (harms_have(explain->run->account.harms, HARM_no_leader))
        return NULL;
    return wait && wait->to_ns - wait->from_ns > outage_duration_ns(explain->run, episode) ? wait
                                                                                           : NULL;
}

static uint64_t worst_instant_ns(const struct explain *explain)
{
    const struct episode *episode = &explain->page.episodes[worst_outage_index(explain)];
    const struct service_wait *wait = worst_wait(explain);
    struct partition_outage outage;
    if (explain->cluster->stream->judge.broken)
        return explain->cluster->stream->judge.at_ns;
    if (worst_partition_outage(explain, &outage))
        return (outage.from_ns + outage.to_ns) / 2;
    return wait ? (wait->from_ns + wait->to_ns) / 2
                : episode->begin_ns + outage_duration_ns(explain->run, episode) / 2;
}

static void foot(const struct explain *explain)
{
    const struct page *page = &explain->page;
    doc_print(page->doc, "\n");
    if (!is_brief(explain))
        page_command(page, "again", report_replay(page->report));
    struct text *instant = doc_command(page->doc, "instant", 11);
    text_add(instant, "%s", page_seed_command(page, "explain"));
    text_add(instant, " --at %" PRIu64 "ms", worst_instant_ns(explain) / NS_PER_MS);
    page_command(page, "plot", page_seed_command(page, "plot"));
    if (is_brief(explain))
        text_add(doc_paragraph(page->doc, "", 0),
                 "Add -v for the details of each outage and all the advice.");
}

static void partition_outage(void *page, const char *name, struct lines *lines)
{
    section(page, name, lines);
}

static void partitions(const struct explain *explain)
{
    struct page copy = explain->page;
    struct lines lines = {0};
    add_lost_records_lines(explain, &lines);
    section(&copy, "RECORDS LOST", &lines);
    describe_partition_outages(explain, partition_outage, &copy);
    partition_lines(explain, &lines);
    section(&copy, "OTHER PARTITION ELECTIONS", &lines);
    add_slow_replica_lines(explain, &lines);
    section(&copy, "A SLOW REPLICA", &lines);
}

static void recovery_and_order(const struct explain *explain)
{
    const struct page *page = &explain->page;
    struct lines lines = {0};
    struct recovery_steps recovery_steps = {.count = 0};
    list_recovery_steps(explain, &recovery_steps);
    for (uint32_t i = 0; i < recovery_steps.count; i++)
        text_add(lines_add(&lines, recovery_steps.steps[i].what), "%s",
                 text_of(&recovery_steps.steps[i].text));
    if (recovery_steps.count &&
        recovery_steps.steps[recovery_steps.count - 1].kind >= RECOVERY_MEMBERS)
        text_add(lines_add(&lines, "note"),
                 "Steps that change members or can lose data were not simulated.");
    recovery_steps_close(&recovery_steps);
    section(page, recovery_title(explain), &lines);
    warn_if_reordering_hides_losses(explain, &lines);
    section(page, "IF MESSAGES ARRIVED IN ORDER", &lines);
}

static void raft_leaders(const struct explain *explain)
{
    const struct page *page = &explain->page;
    struct lines lines = {0};
    episodes(explain);
    idle_campaign_lines(explain, &lines);
    section(page, "FAILED CAMPAIGNS WHILE THERE WAS A LEADER", &lines);
    snapshot_lines(explain, &lines);
    section(page, "SNAPSHOTS", &lines);
    connection_lines(explain, &lines);
    section(page, "CONNECTIONS", &lines);
    recovery_and_order(explain);
}

/* The one section that explains the headline. The summary says all about a client's wait. */
static void worst_section(const struct explain *explain)
{
    const struct page *page = &explain->page;
    struct partition_outage outage;
    struct lines lines = {0};
    if (worst_partition_outage(explain, &outage)) {
        add_partition_timeline_lines(explain, &outage, &lines);
        section(page, "TIMELINE", &lines);
    } else if (catch_up_is_worst(explain)) {
        snapshot_lines(explain, &lines);
        section(page, "SNAPSHOTS", &lines);
    } else if (page->episode_count == 1 && slow_replica(explain)) {
        add_slow_replica_lines(explain, &lines);
        section(page, "A SLOW REPLICA", &lines);
    } else if (!worst_wait(explain)) {
        if (page->episode_count == 1)
            idle_campaign_lines(explain, &lines);
        if (!lines.count && is_told(explain, worst_outage_index(explain)))
            campaign_table(explain, worst_outage_index(explain));
        section(page, "FAILED CAMPAIGNS WHILE THERE WAS A LEADER", &lines);
    }
}

static void open_end_section(const struct explain *explain)
{
    const struct page *page = &explain->page;
    struct lines lines = {0};
    uint32_t last = page->episode_count - 1;
    bool is_in_summary = worst_outage_index(explain) == last &&
                         harms_have(explain->run->account.harms, HARM_no_leader);
    if (last && page->episodes[last].outcome == OUTCOME_OPEN && !is_in_summary)
        ended_line(explain, last, &lines);
    section(page, "NO LEADER AT THE END", &lines);
}

/* What is worst comes first, and what would have helped against it next. */
static void all_of_it(const struct explain *explain, const struct advice *advice)
{
    struct lines lines = {0};
    head(explain, advice);
    if (explain->cluster->stream->blamed.node) {
        doc_heading(explain->page.doc, "HOW THE RULE WAS BROKEN");
        doc_print(explain->page.doc, "\n");
        page_blamed_answer(&explain->page);
    } else {
        violation_lines(explain, &lines);
    }
    section(&explain->page, "HOW THE RULE WAS BROKEN", &lines);
    page_user_log(&explain->page);
    if (is_brief(explain)) {
        if (!explain->cluster->stream->judge.broken) {
            worst_section(explain);
            open_end_section(explain);
        }
        recovery_and_order(explain);
        advice_section(explain, advice);
    } else if (explain->page.doc->format == DOC_JSON) { /* read from the top, unlike a terminal */
        advice_section(explain, advice);
        partitions(explain);
        raft_leaders(explain);
    } else if (partitions_are_worst(explain)) {
        partitions(explain);
        advice_section(explain, advice);
        raft_leaders(explain);
    } else {
        raft_leaders(explain);
        partitions(explain);
        advice_section(explain, advice);
    }
    foot(explain);
}

void explain_add_page_json(struct explain explain, const struct advice *advice, cJSON *tree)
{
    struct doc doc = doc_json(tree);
    struct map named = {0};
    doc.epochs = scenario_is_kraft(explain.run->scenario);
    explain.page.doc = &doc;
    explain.named = &named;
    all_of_it(&explain, advice);
    map_close(&named);
    doc_close(&doc);
}

static void one_instant(struct explain *explain, struct watch *watch)
{
    struct lines lines = {0};
    const struct page *page = &explain->page;
    bool over = watch_go(watch, explain->options->at_ns);
    reload_outages_and_campaigns(explain);
    doc_print(page->doc, "%s, seed %" PRIu64 ", at %s", page->scenario->name,
              page->report->run->seed,
              short_at(over ? explain->run->simulated_ns : explain->options->at_ns).text);
    if (over && explain->run->simulated_ns < explain->options->at_ns)
        doc_print(page->doc, " (the run ended before %s)\n",
                  short_at(explain->options->at_ns).text);
    else
        doc_print(page->doc, "%s\n", over ? " (the end of the run)" : "");
    state_lines(explain, &lines);
    if (!over)
        watch_go(watch, NS_MAX);
    reload_outages_and_campaigns(explain);
    next_lines(explain, &lines);
    lines_print(page, &lines);
    lines_close(&lines);
}

void explain_page(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out)
{
    struct explain explain = explain_of(report, watch, options);
    struct doc doc = {.columns = report->columns,
                      .colour = report->colour,
                      .epochs = scenario_is_kraft(report->run->scenario)};
    explain.page.doc = &doc;
    if (options->at_given) {
        one_instant(&explain, watch);
    } else {
        watch_go(watch, NS_MAX);
        reload_outages_and_campaigns(&explain);
        struct map named = {0};
        explain.named = &named;
        struct advice advice;
        advice_find(&explain, &advice);
        all_of_it(&explain, &advice);
        advice_close(&advice);
        map_close(&named);
    }
    doc_write(&doc, out);
}
