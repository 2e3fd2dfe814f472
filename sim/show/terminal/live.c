/* Formats and prints what the terminal report says about a run on real processes. */
#include <inttypes.h>

#include "sim/live/driver/facts.h"
#include "sim/observe/timeline/outcome.h"
#include "sim/scenario/settings.h"
#include "sim/show/terminal/page.h"
#include "sim/show/times.h"

const char *describe_server(const struct server *server)
{
    if (server_reports_steps(server))
        return "the built-in core over TCP and TLS";
    return str("%s %s", server->system->name, str_escaped(server->version));
}

const char *describe_scheduling_delays(const struct lateness *lateness)
{
    return str("scheduling delays reached %s (p99 %s)", str_span(lateness->max_ns),
               str_span(lateness->p99_ns));
}

const char *describe_unchecked_harms(uint32_t harms)
{
    struct strs titles = {0};
    for (uint32_t left = harms; left; left &= left - 1)
        strs_add(&titles, harm_at(harms_first_in_table(left))->title);
    return IF(harms, " A live run cannot fully check for these harms: %s.",
              strs_join(titles, "; "));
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
    return IF(changes->count, " To run real processes, raftsim changed these settings: %s.",
              strs_join(strs_of(changes->items, changes->count), ", "));
}

const char *describe_overridden_defaults(const struct server *server,
                                         const struct scenario *scenario)
{
    if (!server->system->overridden_defaults)
        return "";
    struct settings overrides = server->system->overridden_defaults(scenario);
    return str(" Besides the scenario's settings, these override the server's defaults: %s.",
               strs_join(strs_of(overrides.items, overrides.count), ", "));
}

void page_print_live_run_details(const struct page *page)
{
    const struct live_facts *live = page->report->live;
    const struct cluster_state *cluster = page->report->run->cluster;
    if (!live)
        return;
    bool misses_stalls = !cluster_knows(cluster, KNOWS_MESSAGES) &&
                         (cluster->brokers || !page->scenario->client_count);
    const char *about = SENTENCES(
        str("This run used real processes of %s.", describe_server(live->server)),
        str("The clock started once all were up, which took %s%s.", str_span(live->warm_up_ns),
            IF(!cluster_knows(cluster, KNOWS_START), "; the first election had begun by then")),
        IF(!live->server->system->shows_commits,
           "A new leader counts as working once it has committed a write."),
        IF(misses_stalls, "raftsim cannot detect a leader that stalls without losing leadership%s.",
           IF(!live->server->system->has_topics, ", unless you add a client")),
        IF(replaces_members(page->scenario),
           "Replacing a member takes two membership changes, a removal and then an addition."));
    uint32_t unchecked = outcome_unchecked_harms(page->report->outcome, cluster);
    DOC_SAY(page->doc, JOIN("", about, describe_unchecked_harms(unchecked),
                            describe_live_overrides(&live->changes),
                            describe_overridden_defaults(live->server, page->scenario)));
}

/* Prints a warning if a live run's scheduling delays were too long to trust its times. */
void page_warn_of_scheduling_delays(const struct page *page)
{
    const struct live_facts *live = page->report->live;
    if (live && live->spoiled)
        DOC_SAY(page->doc,
                str("Do not trust these times: %s, which is too long for an election timeout of "
                    "%s. Repeat the run on an idle machine.",
                    describe_scheduling_delays(&live->lateness),
                    str_duration(page->report->run->cluster->shortest_timeout_ns)),
                .paint = PAINT_BAD);
}

/* Returns the line with extra spaces after commas and inside long words, so that JSON can be
 * wrapped. */
static const char *with_wrap_points(const char *line)
{
    enum { WORD_MAX = 40 };
    struct text text = {0};
    for (size_t word = 0; *line; line++) {
        text_bytes(&text, line, 1);
        word = *line == ' ' ? 0 : word + 1;
        bool inside_character = ((unsigned char)line[1] & 0xc0) == 0x80;
        if ((*line == ',' || word >= WORD_MAX) && line[1] != ' ' && !inside_character) {
            text_add(&text, " ");
            word = 0;
        }
    }
    return str_take(&text);
}

static void print_process_problem(const struct page *page, const struct unexpected_event *event)
{
    struct record refused = {.kind = RECORD_DISCONNECTED, .detail = event->refusal};
    const char *node = event->node ? page->scenario->nodes[event->node].name : "";
    const char *who = event->peer ? str("%s refused a connection from %s: %s",
                                        page->scenario->nodes[event->peer].name, node,
                                        record_detail_name(&refused))
                                  : str("%s ", node);
    page_event(page, event->at_ns,
               JOIN("", who, with_wrap_points(event->words),
                    IF(event->count > 1, " (%u times)", event->count)));
}

/* Prints the terminal report's PROCESSES section, which lists problems of the real processes, such
 * as refused connections and exits. */
void page_print_process_problems(const struct page *page)
{
    enum { ROWS_MAX = 12 };
    const struct live_facts *live = page->report->live;
    if (!live || live->unexpected_count == 0)
        return;
    DOC_SECTION(page->doc, "PROCESSES");
    for (size_t i = 0; i < live->unexpected_count && i < ROWS_MAX; i++)
        print_process_problem(page, &live->unexpected_events[i]);
    if (live->unexpected_count > ROWS_MAX)
        doc_print(page->doc, "  .. %zu more\n", live->unexpected_count - ROWS_MAX);
}

/* Prints a live run's process timings, and the commands that repeat or simulate it. */
void page_print_live_footer(const struct page *page)
{
    const struct report *report = page->report;
    const char *simulated =
        settings_command(report->simulated, report->program, "run", page->scenario->file);
    doc_print(page->doc, "\n");
    times_print(&report->live->times, page->doc);
    DOC_SAY(page->doc, str("seed %" PRIu64 "; live runs are not reproducible; %s",
                           report->run->seed, describe_scheduling_delays(&report->live->lateness)));
    page_command(page, "again", report_replay(report));
    page_command(page, "simulated", str("%s --seed %" PRIu64, simulated, report->run->seed));
    page_command(page, "both",
                 str("%s%s --runs 30", report_command(report, "live"), report->flags));
}
