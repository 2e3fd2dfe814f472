#include "sim/show/terminal/page.h"
#include "sim/show/names.h"
#include "sim/show/terminal/outcome.h"

enum { FIRST_SHOWN = 3, ALL_SHOWN = 6 };

static size_t widest_name(const struct scenario *scenario)
{
    size_t widest = 3;
    for (uint32_t node = 1; node <= scenario->node_count; node++) {
        size_t width = text_width(short_node_name(scenario, node, PAGE_NAME_WIDTH_MAX).text);
        widest = width > widest ? width : widest;
    }
    return widest;
}

/* The longest election that is not the cold start; without one, the first. */
static uint32_t most_telling(const struct episode *episodes, uint32_t count)
{
    uint32_t best = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool later = episodes[i].cause != CAUSE_START;
        bool better = episodes[best].cause == CAUSE_START ||
                      episode_length(&episodes[i]) > episode_length(&episodes[best]);
        if (later && better)
            best = i;
    }
    return best;
}

/* All, or the first few, the longest and the last; in their order. */
static void choose_shown(struct page *page)
{
    for (uint32_t i = 0; i < page->episode_count; i++) {
        bool ends = i < FIRST_SHOWN || i + 1 == page->episode_count;
        if (page->episode_count <= ALL_SHOWN || ends || i == page->zoom)
            page->shown[page->shown_count++] = i;
    }
}

static void add_head(const struct page *page)
{
    page_verdict(page);
    page_warn_of_scheduling_delays(page);
    if (page->report->outcome)
        DOC_SAY(page->doc, outcome_describe(page->report->outcome),
                .paint = page->report->outcome->sharing ? PAINT_NONE : PAINT_BAD);
    if (page->report->run->cluster->stream->judge.broken)
        doc_print(page->doc, "\n");
    page_violation(page);
}

static void add_all_parts(const struct page *page)
{
    page_settings(page);
    page_print_live_run_details(page);
    page_actions(page);
    if (page->report->outcome)
        outcome_print(page->report->outcome, page->scenario, page->doc);
    page_partitions(page);
    bool partitions_drawn = page_draw_partition_timeline(page);
    page_elections(page);
    page_terms(page);
    page_members(page);
    page_snapshots(page);
    page_panics(page);
    page_print_process_problems(page);
    if (!partitions_drawn || page->episode_count > 1)
        page_picture(page);
    page_expected(page);
    (page->report->live ? page_print_live_footer : page_foot)(page);
}

static bool has_failed_term(const struct page *page)
{
    const struct term_begun *terms;
    for (uint32_t i = measures_terms(page->report->run->measures, &terms); i-- > 0;)
        if (term_failed(&terms[i]) && terms[i].at_ns >= page->episodes[page->zoom].begin_ns)
            return true;
    return false;
}

/* Returns true if the only election was over before an action began, so that its picture would not
 * show what the scenario is about. */
static bool is_only_cold_start_before_actions(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    return page->episode_count == 1 && page->episodes[0].outcome != OUTCOME_OPEN &&
           cluster->deed_count && cluster->deeds[0].began_ns > page->episodes[0].end_ns;
}

/* Several outages get a table. One gets a picture, and its terms if any had no winner. */
static void add_explanation(const struct page *page)
{
    enum { ROWS_BESIDE_PICTURE = 4 };
    if (page_partitions(page) || page_draw_partition_timeline(page))
        return;
    if (page->episode_count > 2) {
        page_elections(page);
        return;
    }
    if (is_only_cold_start_before_actions(page))
        return;
    if (!has_failed_term(page) || page_terms(page) <= ROWS_BESIDE_PICTURE)
        page_picture(page);
}

static void add_brief_parts(const struct page *page)
{
    page_expected(page);
    page_panics(page);
    page_settings(page);
    page_actions(page);
    add_explanation(page);
    page_members(page);
    page_snapshots(page);
    page_foot(page);
}

static struct page page_of(const struct report *report, struct doc *doc)
{
    struct page page = {.report = report, .scenario = report->run->scenario, .doc = doc};
    page.episode_count = measures_episodes(report->run->measures, &page.episodes);
    page.campaign_count = measures_campaigns(report->run->measures, &page.campaigns);
    page.zoom = most_telling(page.episodes, page.episode_count);
    page.name_width = widest_name(page.scenario);
    choose_shown(&page);
    return page;
}

void page_add_json(const struct report *report, cJSON *object)
{
    struct doc doc = doc_json(object);
    const struct page page = page_of(report, &doc);
    add_head(&page);
    page_settings(&page);
    page_actions(&page);
    page_expected(&page);
    page_partitions(&page);
    page_members(&page);
    page_snapshots(&page);
    page_panics(&page);
    doc_close(&doc);
}

static void write_page(const struct report *report, FILE *out)
{
    struct doc doc = {.columns = report->columns,
                      .colour = report->colour,
                      .epochs = scenario_is_kraft(report->run->scenario)};
    const struct page page = page_of(report, &doc);
    if (report->only_elections) {
        page_elections(&page);
        page_picture(&page);
    } else {
        add_head(&page);
        (report->brief ? add_brief_parts : add_all_parts)(&page);
    }
    doc_write(&doc, out);
}

const struct output output_page = {
    .name = "text",
    .help = "the verdict, the results and a picture; with -v, also the elections and all checks",
    .write = write_page,
};
