/* What the page says of a run on real processes. */
#include <inttypes.h>

#include "sim/base/quantity.h"
#include "sim/live/driver/facts.h"
#include "sim/scenario/settings.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

static struct short_text about(uint64_t ns)
{
    return short_duration(round_near(ns, 2));
}

void server_words(const struct server *server, struct text *text)
{
    if (server_reports_steps(server)) {
        text_add(text, "the built-in core over TCP and TLS");
        return;
    }
    text_add(text, "%s ", server->system->name);
    text_escape(text, server->version);
}

void lateness_words(const struct lateness *lateness, struct text *text)
{
    text_add(text, "the machine was late by up to %s (p99 %s)", about(lateness->max_ns).text,
             about(lateness->p99_ns).text);
}

void unchecked_harms_words(uint32_t harms, struct text *text)
{
    const char *gap = " These harms are not checked, or only in part: ";
    for (uint32_t left = harms; left; left &= left - 1, gap = "; ")
        text_add(text, "%s%s", gap, harm_at(harms_gravest(left))->title);
    text_add(text, "%s", harms ? "." : "");
}

static bool replaces_members(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if ((scenario->items[i].action->effects & EFFECTS_ON_MEMBERS) == EFFECTS_ON_MEMBERS)
            return true;
    return false;
}

void live_changes_words(const struct settings *changes, struct text *text)
{
    for (uint32_t i = 0; i < changes->count; i++)
        text_add(text, "%s%s", i ? ", " : " To fit real processes, live changed the scenario: ",
                 changes->items[i]);
    text_add(text, "%s", changes->count ? "." : "");
}

void page_live(const struct page *page)
{
    const struct live_facts *facts = page->report->live;
    const struct cluster_state *cluster = page->report->run->cluster;
    if (!facts)
        return;
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "Live: real processes of ");
    server_words(facts->server, text);
    text_add(text, ". Time 0 is when all had started, after %s", about(facts->warm_up_ns).text);
    text_add(text,
             cluster_knows(cluster, KNOWS_START) ? "." : "; the first election had begun by then.");
    if (!facts->server->system->shows_commits)
        text_add(text, " A new leader works once it has committed a write.");
    if (!cluster_knows(cluster, KNOWS_MESSAGES) &&
        (cluster->brokers || !page->scenario->client_count))
        text_add(text, " A leader that stalls but keeps its office is not seen%s.",
                 facts->server->system->has_topics ? "" : ": add a client");
    if (replaces_members(page->scenario))
        text_add(text,
                 " A member is replaced in two changes: it is removed, then another is added.");
    unchecked_harms_words(harms_not_checked(cluster), text);
    live_changes_words(&facts->changes, text);
}

void page_lateness(const struct page *page)
{
    const struct live_facts *facts = page->report->live;
    if (!facts || !facts->spoiled)
        return;
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "Do not trust these times: ");
    lateness_words(&facts->lateness, text);
    text_add(text, ", too much for an election timeout of %s. Run it again on a quiet machine.",
             short_duration(page->report->run->cluster->shortest_timeout_ns).text);
    doc_paint(page->doc, PAINT_BAD);
}

/* A line of JSON has no spaces at which it could be wrapped. */
static void add_breakable(struct text *text, const char *line)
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

static void incident_row(const struct page *page, const struct live_incident *incident)
{
    struct text *text = page_event(page, incident->at_ns);
    struct record refused = {.kind = RECORD_DISCONNECTED, .detail = incident->refusal};
    if (incident->peer)
        text_add(text, "%s refused the connection of %s: %s", page_node(page, incident->peer).text,
                 page_node(page, incident->node).text, record_detail_name(&refused));
    else
        text_add(text, "%s ", page_node(page, incident->node).text);
    add_breakable(text, incident->words);
    if (incident->count > 1)
        text_add(text, " (%u times)", incident->count);
}

void page_processes(const struct page *page)
{
    enum { ROWS_MAX = 12 };
    const struct live_facts *facts = page->report->live;
    if (!facts || facts->incident_count == 0)
        return;
    doc_heading(page->doc, "PROCESSES");
    doc_print(page->doc, "\n");
    for (size_t i = 0; i < facts->incident_count && i < ROWS_MAX; i++)
        incident_row(page, &facts->incidents[i]);
    if (facts->incident_count > ROWS_MAX)
        doc_print(page->doc, "  .. %zu more\n", facts->incident_count - ROWS_MAX);
}

void page_live_foot(const struct page *page)
{
    const struct report *report = page->report;
    doc_print(page->doc, "\n");
    times_print(&report->live->times, page->doc);
    struct text *text = doc_paragraph(page->doc, "", 0);
    text_add(text, "seed %" PRIu64 "; no two live runs are alike, and ", report->run->seed);
    lateness_words(&report->live->lateness, text);
    report_replay(report, page_command(page, "again"));
    text = page_command(page, "simulated");
    settings_add_command(report->simulated, report->program, "run", page->scenario->file, text);
    text_add(text, " --seed %" PRIu64, report->run->seed);
    text = page_command(page, "both");
    report_command(report, "live", text);
    text_add(text, "%s --runs 30", report->flags);
}
