/* Formats and prints what the terminal report says about a run on real processes. */
#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/live/driver/facts.h"
#include "sim/observe/timeline/outcome.h"
#include "sim/scenario/settings.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

const char *describe_server(const struct server *server)
{
    struct text *text = &(struct text){0};
    if (server_reports_steps(server)) {
        text_add(text, "the built-in core over TCP and TLS");
        return str_take(text);
    }
    text_add(text, "%s ", server->system->name);
    text_escape(text, server->version);
    return str_take(text);
}

const char *describe_scheduling_delays(const struct lateness *lateness)
{
    struct text *text = &(struct text){0};
    text_add(text, "scheduling delays reached %s (p99 %s)", short_span(lateness->max_ns).text,
             short_span(lateness->p99_ns).text);
    return str_take(text);
}

const char *describe_unchecked_harms(uint32_t harms)
{
    struct text *text = &(struct text){0};
    const char *gap = " A live run cannot fully check for these harms: ";
    for (uint32_t left = harms; left; left &= left - 1, gap = "; ")
        text_add(text, "%s%s", gap, harm_at(harms_first_in_table(left))->title);
    text_add(text, "%s", harms ? "." : "");
    return str_take(text);
}

/* Returns true if a single action of the scenario both removes and adds a member. */
static bool replaces_members(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if ((scenario->items[i].action->effects & EFFECTS_ON_MEMBERS) == EFFECTS_ON_MEMBERS)
            return true;
    return false;
}

const char *describe_live_overrides(const struct settings *changes)
{
    struct text *text = &(struct text){0};
    for (uint32_t i = 0; i < changes->count; i++)
        text_add(text, "%s%s",
                 i ? ", " : " To run real processes, raftsim changed these settings: ",
                 changes->items[i]);
    text_add(text, "%s", changes->count ? "." : "");
    return str_take(text);
}

const char *describe_overridden_defaults(const struct server *server,
                                         const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    if (!server->system->overridden_defaults)
        return str_take(text);
    struct settings overrides = server->system->overridden_defaults(scenario);
    text_add(text, " Besides the scenario's settings, these override the server's defaults:");
    for (uint32_t i = 0; i < overrides.count; i++)
        text_add(text, " %s%c", overrides.items[i], i + 1 < overrides.count ? ',' : '.');
    return str_take(text);
}

void page_print_live_run_details(const struct page *page)
{
    const struct live_facts *live = page->report->live;
    const struct cluster_state *cluster = page->report->run->cluster;
    if (!live)
        return;
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "This run used real processes of ");
    text_add(text, "%s", describe_server(live->server));
    text_add(text, ". The clock started once all were up, which took %s",
             short_span(live->warm_up_ns).text);
    text_add(text,
             cluster_knows(cluster, KNOWS_START) ? "." : "; the first election had begun by then.");
    if (!live->server->system->shows_commits)
        text_add(text, " A new leader counts as working once it has committed a write.");
    if (!cluster_knows(cluster, KNOWS_MESSAGES) &&
        (cluster->brokers || !page->scenario->client_count))
        text_add(text, " raftsim cannot detect a leader that stalls without losing leadership%s.",
                 live->server->system->has_topics ? "" : ", unless you add a client");
    if (replaces_members(page->scenario))
        text_add(
            text,
            " Replacing a member takes two membership changes, a removal and then an addition.");
    text_add(text, "%s",
             describe_unchecked_harms(outcome_unchecked_harms(page->report->outcome, cluster)));
    text_add(text, "%s", describe_live_overrides(&live->changes));
    text_add(text, "%s", describe_overridden_defaults(live->server, page->scenario));
}

/* Prints a warning if a live run's scheduling delays were too long to trust its times. */
void page_warn_of_scheduling_delays(const struct page *page)
{
    const struct live_facts *live = page->report->live;
    if (!live || !live->spoiled)
        return;
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "Do not trust these times: ");
    text_add(text, "%s", describe_scheduling_delays(&live->lateness));
    text_add(
        text,
        ", which is too long for an election timeout of %s. Repeat the run on an idle machine.",
        short_duration(page->report->run->cluster->shortest_timeout_ns).text);
    doc_paint(page->doc, PAINT_BAD);
}

/* Adds the line with extra spaces after commas and inside long words, so that JSON can be
 * wrapped. */
static void add_with_wrap_points(struct text *text, const char *line)
{
    enum { WORD_MAX = 40 };
    for (size_t word = 0; *line; line++) {
        text_bytes(text, line, 1);
        word = *line == ' ' ? 0 : word + 1;
        bool inside_character = ((unsigned char)line[1] & 0xc0) == 0x80;
        if ((*line == ',' || word >= WORD_MAX) && line[1] != ' ' && !inside_character) {
            text_add(text, " ");
            word = 0;
        }
    }
}

static void print_process_problem(const struct page *page, const struct unexpected_event *event)
{
    struct text *text = page_event(page, event->at_ns);
    struct record refused = {.kind = RECORD_DISCONNECTED, .detail = event->refusal};
    if (event->peer)
        text_add(text, "%s refused a connection from %s: %s", page_node(page, event->peer).text,
                 page_node(page, event->node).text, record_detail_name(&refused));
    else
        text_add(text, "%s ", page_node(page, event->node).text);
    add_with_wrap_points(text, event->words);
    if (event->count > 1)
        text_add(text, " (%u times)", event->count);
}

/* Prints the terminal report's PROCESSES section, which lists problems of the real processes, such
 * as refused connections and exits. */
void page_print_process_problems(const struct page *page)
{
    enum { ROWS_MAX = 12 };
    const struct live_facts *live = page->report->live;
    if (!live || live->unexpected_count == 0)
        return;
    doc_heading(page->doc, "PROCESSES");
    doc_print(page->doc, "\n");
    for (size_t i = 0; i < live->unexpected_count && i < ROWS_MAX; i++)
        print_process_problem(page, &live->unexpected_events[i]);
    if (live->unexpected_count > ROWS_MAX)
        doc_print(page->doc, "  .. %zu more\n", live->unexpected_count - ROWS_MAX);
}

/* Prints a live run's process timings, and the commands that repeat or simulate it. */
void page_print_live_footer(const struct page *page)
{
    const struct report *report = page->report;
    doc_print(page->doc, "\n");
    times_print(&report->live->times, page->doc);
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "seed %" PRIu64 "; live runs are not reproducible; ", report->run->seed);
    text_add(text, "%s", describe_scheduling_delays(&report->live->lateness));
    page_command(page, "again", report_replay(report));
    text = doc_command(page->doc, "simulated", 11);
    text_add(text, "%s",
             settings_command(report->simulated, report->program, "run", page->scenario->file));
    text_add(text, " --seed %" PRIu64, report->run->seed);
    text = doc_command(page->doc, "both", 11);
    text_add(text, "%s", report_command(report, "live"));
    text_add(text, "%s --runs 30", report->flags);
}
