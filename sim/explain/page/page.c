/* The page of an explanation: the summary first, then what it rests on, then what would help. */
#include "sim/explain/page/page.h"

#include <inttypes.h>
#include <string.h>

#include "sim/explain/advice/advice.h"
#include "sim/explain/connections.h"
#include "sim/explain/end_state.h"
#include "sim/explain/long_wait.h"
#include "sim/explain/partitions.h"
#include "sim/explain/sections.h"
#include "sim/explain/snapshots.h"
#include "sim/explain/summary.h"
#include "sim/explain/timeline.h"
#include "sim/show/action_notes.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"
#include "sim/show/system.h"
#include "sim/show/transport.h"

enum { EPISODES_TOLD = 3 };

static void section(const struct explain *explain, const char *title, struct lines lines)
{
    if (lines.count)
        DOC_SAY(explain->page.doc, title, .gap = true, .paint = PAINT_TITLE);
    lines_print(&explain->page, lines);
}

static void paragraph(const struct explain *explain, const char *words)
{
    DOC_SAY(explain->page.doc, words, .gap = true, .indent = 2);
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

static const char *episode_title(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    const char *name =
        at ? str("%s %u of %u", has_controller(explain->run) ? "CONTROLLER OUTAGE" : "OUTAGE", at,
                 explain->page.episode_count - 1)
           : "START";
    if (episode->outcome == OUTCOME_OPEN)
        return str("%s, from %s to the end", name, str_at(episode->begin_ns));
    return str("%s, %s to %s: %s without a %s", name, str_at(episode->begin_ns),
               str_at(episode->end_ns), str_span(episode->end_ns - episode->begin_ns),
               has_controller(explain->run) ? "controller" : "leader");
}

static const char *untold_text(const struct explain *explain, uint32_t told)
{
    const struct page *page = &explain->page;
    uint32_t elected = 0, count = page->episode_count - told;
    bool start = !is_told(explain, 0);
    for (uint32_t i = start ? 1 : 0; i < page->episode_count; i++)
        elected += !is_told(explain, i) && page->episodes[i].outcome == OUTCOME_ELECTED;
    count -= start;
    if (count == 1)
        return str(
            "There was one other outage, which ended %s an election. The longest outages are "
            "shown above.",
            elected ? "in" : "without");
    return IF(count,
              "There were %s other outages, of which %s ended in an election. The longest "
              "outages are shown above.",
              str_count(count), str_count(elected));
}

static void episodes(const struct explain *explain)
{
    uint32_t told = 0;
    for (uint32_t i = 0; i < explain->page.episode_count; i++) {
        if (!is_told(explain, i))
            continue;
        told++;
        section(explain, episode_title(explain, i), episode_lines(explain, i));
        if (i == worst_outage_index(explain) && explain->page.episodes[i].terms > 1)
            campaign_table(explain, i);
    }
    paragraph(explain, untold_text(explain, told));
}

/* ---- the rest ---- */

static void advice_section(const struct explain *explain, const struct advice *advice)
{
    section(explain, "WHAT WOULD HAVE HELPED", advice_lines(explain, advice));
}

/* The summary has the lesser harms and the caveats. A run that passed gets what stood out. */
static void print_head(const struct explain *explain)
{
    const struct run *run = explain->run;
    struct head head = run_head(explain->page.report);
    head.findings = STRS(
        run->account.harms ? run_further_harm_text(run, account_most_serious(&run->account)) : "",
        head.judgement.word == JUDGED_PASS ? headline_text(explain) : "");
    head_print(&head, explain->page.doc);
}

static void opening(const struct explain *explain, const struct advice *advice)
{
    const struct page *page = &explain->page;
    print_head(explain);
    paragraph(explain, stopped_early_text(explain));
    print_node_behaviour_warning(silent_node_find(explain->run->silence, explain->cluster),
                                 page->doc);
    notes_print(page->scenario, NULL, page->doc);
    action_notes_print(explain->run, page->doc);
    paragraph(explain, cause_paragraph(explain, advice));
    if (!is_brief(explain)) /* the next mention of the fault adds its times */
        map_clear(explain->named);
    paragraph(explain, summary_text(explain));
    paragraph(explain, settings_caveat(page->scenario));
    paragraph(explain, system_start_warning(page->scenario));
    print_transport_warning(page->scenario, "\n", 2, page->doc);
}

/* Returns the partition's story if it is the worst part of the run. */
static struct story worst_story(const struct explain *explain)
{
    return partitions_are_worst(explain) ? partition_story(explain) : (struct story){0};
}

static void story_section(const struct explain *explain, const struct story *story)
{
    section(explain, str("TIMELINE OF %s", partition_name_of(explain, story->partition)),
            story_timeline(explain, story));
}

/* A client's wait that took longer than any time without a leader; NULL: none. */
static const struct service_wait *worst_wait(const struct explain *explain)
{
    const struct service_wait *wait = longest_unexplained_wait(explain->run);
    const struct episode *episode = &explain->page.episodes[worst_outage_index(explain)];
    if (harms_have(explain->run->account.harms, HARM_no_leader))
        return NULL;
    return wait && wait_length_ns(wait) > outage_duration_ns(explain->run, episode) ? wait : NULL;
}

static uint64_t worst_instant_ns(const struct explain *explain)
{
    const struct episode *episode = &explain->page.episodes[worst_outage_index(explain)];
    const struct service_wait *wait = worst_wait(explain);
    const struct story story = worst_story(explain);
    if (explain->cluster->stream->judge.broken)
        return explain->cluster->stream->judge.at_ns;
    if (story.found)
        return (story.outage.from_ns + story.outage.to_ns) / 2;
    return wait ? (wait->from_ns + wait->to_ns) / 2
                : episode->begin_ns + outage_duration_ns(explain->run, episode) / 2;
}

static void foot(const struct explain *explain)
{
    const struct page *page = &explain->page;
    doc_print(page->doc, "\n");
    if (!is_brief(explain))
        page_command(page, "again", report_replay(page->report));
    const char *instant = str("%s --at %" PRIu64 "ms", page_seed_command(page, "explain"),
                              worst_instant_ns(explain) / NS_PER_MS);
    page_command(page, "instant", instant);
    page_command(page, "plot", page_seed_command(page, "plot"));
    DOC_SAY(page->doc,
            IF(is_brief(explain), "Add -v for the details of each outage and all the advice."));
}

static void partitions(const struct explain *explain)
{
    section(explain, "RECORDS LOST", lost_records_lines(explain));
    const struct outage_sections worst = describe_partition_outages(explain, LABEL_WITH_TIME);
    const struct story story = partition_story(explain);
    if (story.found)
        story_section(explain, &story);
    for (uint32_t i = 0; i < worst.described; i++) {
        const struct partition_outage *other = &worst.outages[i];
        if (!story.found || other->partition != story.partition ||
            other->from_ns > story.outage.to_ns || other->to_ns < story.outage.from_ns)
            section(explain, worst.titles[i], worst.lines[i]);
    }
    section(explain, "OTHER PARTITION ELECTIONS", partition_lines(explain));
    section(explain, "A SLOW REPLICA", slow_replica_lines(explain));
}

static void recovery_and_order(const struct explain *explain)
{
    struct lines lines = {0};
    struct recovery_steps recovery_steps = list_recovery_steps(explain);
    for (uint32_t i = 0; i < recovery_steps.count; i++)
        lines_add(&lines, recovery_steps.steps[i].what, recovery_steps.steps[i].text);
    if (recovery_steps.count &&
        recovery_steps.steps[recovery_steps.count - 1].kind >= RECOVERY_MEMBERS)
        lines_add(&lines, "note", "Steps that change members or can lose data were not simulated.");
    section(explain, recovery_title(explain), lines);
    section(explain, "IF MESSAGES ARRIVED IN ORDER", reordering_warning_lines(explain));
}

static void raft_leaders(const struct explain *explain)
{
    episodes(explain);
    section(explain, "FAILED CAMPAIGNS WHILE THERE WAS A LEADER", idle_campaign_lines(explain));
    section(explain, "SNAPSHOTS", snapshot_lines(explain));
    section(explain, "CONNECTIONS", connection_lines(explain));
    recovery_and_order(explain);
}

/* The one section that explains the headline. */
static void worst_section(const struct explain *explain)
{
    const struct page *page = &explain->page;
    const struct story story = worst_story(explain);
    const struct service_wait *wait = worst_wait(explain);
    if (story.found) {
        story_section(explain, &story);
    } else if (catch_up_is_worst(explain)) {
        section(explain, "SNAPSHOTS", snapshot_lines(explain));
    } else if (page->episode_count == 1 && slow_replica(explain)) {
        section(explain, "A SLOW REPLICA", slow_replica_lines(explain));
    } else if (wait) {
        section(explain, "FAULTS DURING THE WAIT",
                fault_timeline(explain, (struct interval){wait->from_ns, wait->to_ns}));
    } else {
        struct lines lines =
            page->episode_count == 1 ? idle_campaign_lines(explain) : (struct lines){0};
        if (!lines.count && is_told(explain, worst_outage_index(explain)))
            campaign_table(explain, worst_outage_index(explain));
        section(explain, "FAILED CAMPAIGNS WHILE THERE WAS A LEADER", lines);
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
    section(explain, "NO LEADER AT THE END", lines);
}

/* Returns the story of the partition whose lost records violated a safety rule, if any. */
static struct story story_of_violation(const struct explain *explain)
{
    const struct records_lost *lost = largest_loss_of_records(explain);
    const struct cluster_state *cluster = explain->cluster;
    if (!cluster->stream->judge.broken || !lost || lost->at_ns != cluster->stream->judge.at_ns)
        return (struct story){0};
    const struct story story = partition_story(explain);
    return story.is_of_verdict ? story : (struct story){0};
}

/* What is worst comes first, and what would have helped against it next. */
static void all_of_it(const struct explain *explain, const struct advice *advice)
{
    const struct story story = story_of_violation(explain);
    opening(explain, advice);
    if (explain->cluster->stream->blamed.node) {
        DOC_SECTION(explain->page.doc, "HOW THE RULE WAS BROKEN");
        page_blamed_answer(&explain->page);
    } else if (is_brief(explain) && story.found &&
               explain->page.scenario->elector == &elector_kraft) {
        /* Kafka's rules are known, so the faults explain more than the messages do. */
        story_section(explain, &story);
    } else {
        section(explain, "HOW THE RULE WAS BROKEN", violation_lines(explain));
    }
    section(explain, "THE STATE OF EACH NODE",
            end_state_lines(&explain->watch->standstill, STANDSTILL_NODES));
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
    explain.below_head = true;
    all_of_it(&explain, advice);
    map_close(&named);
    doc_close(&doc);
}

static void one_instant(struct explain *explain, struct watch *watch)
{
    const struct page *page = &explain->page;
    bool over;
    const struct lines lines = instant_lines(explain, watch, &over);
    doc_print(page->doc, "%s, seed %" PRIu64 ", at %s", page->scenario->name,
              page->report->run->seed,
              str_at(over ? explain->run->simulated_ns : explain->options->at_ns));
    if (over && explain->run->simulated_ns < explain->options->at_ns)
        doc_print(page->doc, " (the run ended before %s)\n", str_at(explain->options->at_ns));
    else
        doc_print(page->doc, "%s\n", over ? " (the end of the run)" : "");
    lines_print(page, lines);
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
        explain.below_head = true;
        struct advice advice;
        advice_find(&explain, &advice);
        all_of_it(&explain, &advice);
        advice_close(&advice);
        map_close(&named);
    }
    doc_write(&doc, out);
}
