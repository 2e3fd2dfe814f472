#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/cluster/faults.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/show/ending.h"
#include "sim/show/terminal/page.h"

enum { ROWS_MAX = 8, NAME_COLUMN = 11, LOST_COLUMN = 22, PARTS = 5 };
enum { NAME_WIDTH = LOST_COLUMN - NAME_COLUMN - 1, BROKER_WIDTH = 6 };

/* What the table is made from. */
struct partitions_page {
    const struct page *page;
    const struct partition_episode *episodes;
    uint32_t count;
    uint32_t by_cause[PARTITION_CAUSE_COUNT], open[PARTITION_CAUSE_COUNT];
};

static struct value metric(const struct page *page, const char *name)
{
    struct metric_ref ref;
    bool known = metric_resolve(name, &ref, NULL);
    must(known);
    return measure_value(page->report->run->measures, &ref, 0);
}

static uint64_t count_of(const struct page *page, const char *name)
{
    return (uint64_t)metric(page, name).number;
}

/* ---- summary ---- */

static void add_count(struct text *text, uint64_t count, const char *one, const char *many)
{
    text_add(text, "%s%s %s", text->count ? ", " : "", short_count(count).text,
             count == 1 ? one : many);
}

static void summary_row(const struct page *page)
{
    struct text *text = doc_paragraph(page->doc, "", 2);
    add_count(text, count_of(page, "partition.elections"), "election", "elections");
    add_count(text, count_of(page, "partition.leader_changes"), "leader change", "leader changes");
    if (count_of(page, "partition.unclean"))
        add_count(text, count_of(page, "partition.unclean"), "unclean election",
                  "unclean elections");
    if (count_of(page, "elector.refused"))
        add_count(text, count_of(page, "elector.refused"), "refused decision", "refused decisions");
    uint64_t leaderless = count_of(page, "partition.leaderless");
    if (leaderless)
        text_add(text, ", %s%s LEADERLESS AT THE END%s", doc_colour(page->doc, PAINT_BAD),
                 short_count(leaderless).text, doc_colour(page->doc, PAINT_NONE));
}

/* "Healthy partitions had 12 spurious elections, one every 12 s per partition." */
static void spurious_row(const struct page *page)
{
    struct spurious spurious = measures_spurious(page->report->run->measures);
    struct text *text = doc_paragraph(page->doc, "", 2);
    if (!spurious.count)
        return;
    text_add(text, "Healthy partitions had %s spurious election%s",
             short_count(spurious.count).text, spurious.count == 1 ? "" : "s");
    if (spurious.gaps)
        text_add(text, ", one every %s per partition",
                 short_span(spurious.gaps_ns / spurious.gaps).text);
    text_add(text, ".");
    doc_paint(page->doc, PAINT_BAD);
}

/* "crash 4 (1 open), preferred 2" */
static void causes_row(const struct partitions_page *table)
{
    struct text *text = doc_paragraph(table->page->doc, "", 2);
    for (uint32_t cause = 0; cause < PARTITION_CAUSE_COUNT; cause++) {
        if (!table->by_cause[cause])
            continue;
        text_add(text, "%s%s %s", text->count ? ", " : "outages by cause: ",
                 cause == PARTITION_LOST_CRASH
                     ? broker_process_end_label(table->page->report->run).text
                     : partition_cause_name((enum partition_cause)cause),
                 short_count(table->by_cause[cause]).text);
        if (table->open[cause])
            text_add(text, " (%s unfinished)", short_count(table->open[cause]).text);
    }
}

/* "under-replicated: 31.5 s (up to 2 partitions)": how long any partition was in that state.
 */
static void watched_row(const struct page *page)
{
    struct isr_reading *readings;
    size_t count = isr_readings(strip_isr(page->report->strip), page->scenario,
                                page->report->run->measures, &readings);
    for (enum isr_gauge gauge = 0; gauge < ISR_GAUGE_COUNT; gauge++) {
        uint32_t most = 0;
        uint64_t any_ns = 0;
        for (size_t i = 0; i < count; i++) {
            uint64_t to_ns =
                i + 1 < count ? readings[i + 1].at_ns : page->report->run->simulated_ns;
            most = readings[i].counts[gauge] > most ? readings[i].counts[gauge] : most;
            any_ns += readings[i].counts[gauge] ? to_ns - readings[i].at_ns : 0;
        }
        if (most && gauge != GAUGE_WAITING && gauge != GAUGE_UNREAD) /* these have their own rows */
            text_add(doc_paragraph(page->doc, "", 2), "%s: %s (%s%s)", isr_gauge_words(gauge),
                     short_span(any_ns).text, most > 1 ? "up to " : "",
                     short_counted(most, "partition").text);
    }
    free(readings);
}

static void reassignments_row(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    struct text *text = doc_paragraph(page->doc, "", 2);
    const struct fault_query open = {.running = true, .effects = EFFECT(REASSIGNS)};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &open, deed));) {
        if (!deed->partition_count)
            continue;
        text_add(text, text->count ? ", " : "Still in progress when the run ended: ");
        text_add(text, "%s", deed_text(page, deed));
    }
    if (text->count)
        text_add(text, ". A reassignment waits until all new replicas are in the ISR.");
}

/* ---- episodes ---- */

static uint64_t length_of(const struct partition_episode *episode)
{
    return episode->outcome == PARTITION_OPEN ? UINT64_MAX : episode->end_ns - episode->begin_ns;
}

/* The first elections are listed only if nothing else happened, or if they never ended. */
static bool is_listed(const struct partitions_page *table, const struct partition_episode *episode)
{
    return episode->cause != PARTITION_LOST_START || episode->outcome == PARTITION_OPEN ||
           table->by_cause[PARTITION_LOST_START] == table->count;
}

static bool comes_later(const struct partitions_page *table, uint32_t a, uint32_t b)
{
    uint64_t a_ns = table->episodes[a].begin_ns, b_ns = table->episodes[b].begin_ns;
    return a_ns != b_ns ? a_ns > b_ns : a > b;
}

/* The longest few, in the order of time; `listed`: of how many. */
static uint32_t choose(const struct partitions_page *table, uint32_t *chosen, uint32_t *listed)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < table->count; i++) {
        uint32_t at = count;
        if (!is_listed(table, &table->episodes[i]))
            continue;
        ++*listed;
        while (at > 0 &&
               length_of(&table->episodes[i]) > length_of(&table->episodes[chosen[at - 1]]))
            at--;
        if (at == ROWS_MAX)
            continue;
        count += count < ROWS_MAX;
        for (uint32_t k = count - 1; k > at; k--)
            chosen[k] = chosen[k - 1];
        chosen[at] = i;
    }
    for (uint32_t i = 1; i < count; i++)
        for (uint32_t k = i; k > 0 && comes_later(table, chosen[k - 1], chosen[k]); k--) {
            uint32_t before = chosen[k - 1];
            chosen[k - 1] = chosen[k];
            chosen[k] = before;
        }
    return count;
}

/* In ms, or in the first larger unit that leaves a space before it. */
static struct short_text phase_cell(uint64_t ns, size_t width)
{
    static const struct {
        const char *name;
        uint64_t ns;
    } units[] = {{"s", NS_PER_S}, {"m", 60 * NS_PER_S}, {"h", 3600 * NS_PER_S}};
    uint64_t tenths = (ns + NS_PER_MS / 20) / (NS_PER_MS / 10);
    struct short_text cell =
        tenths < 100000 ? short_tenths(tenths) : short_count((tenths + 5) / 10);
    for (size_t i = 0; i < countof(units) && strlen(cell.text) >= width; i++)
        snprintf(cell.text, sizeof cell.text, "%s%s",
                 short_count((ns + units[i].ns / 2) / units[i].ns).text, units[i].name);
    return cell;
}

static void add_phase(struct doc *doc, uint64_t from_ns, uint64_t to_ns, size_t width)
{
    bool reached = from_ns != UINT64_MAX && to_ns != UINT64_MAX && to_ns >= from_ns;
    doc_cell(doc, reached ? phase_cell(to_ns - from_ns, width).text : "-");
}

static void add_lost_by(const struct page *page, const struct partition_episode *episode,
                        struct text *text)
{
    const char *words =
        episode->cause == PARTITION_LOST_CRASH
            ? ending_words(how_broker_process_ended(page->report->run->cluster, episode))->word
            : partition_cause_words((enum partition_cause)episode->cause);
    bool of_broker =
        partition_cause_is_fault(episode->cause) || episode->cause == PARTITION_LOST_STOP;
    text_add(text, "%s", words);
    if (of_broker)
        text_add(text, " %s",
                 short_name(page->scenario->nodes[episode->lost].name, BROKER_WIDTH).text);
}

static void add_partition(const struct scenario *scenario, uint32_t partition, struct text *text)
{
    struct text number = {0};
    uint32_t topic = scenario->layout.topic_of[partition];
    text_add(&number, "/%u", partition - scenario->topics[topic].first);
    size_t width = NAME_WIDTH - text_width(text_of(&number));
    text_add(text, "%s%s", short_name(scenario->topic_names[topic], width).text, text_of(&number));
    text_close(&number);
}

/* "n1 -> n2", or "n1 again" */
static void add_leader(const struct page *page, const struct partition_episode *episode,
                       struct text *text)
{
    const struct node_plan *nodes = page->scenario->nodes;
    const char *lost = episode->lost ? nodes[episode->lost].name : "-";
    const char *leader = episode->leader ? nodes[episode->leader].name : "nobody";
    if (episode->lost && episode->lost == episode->leader)
        text_add(text, "%s again", short_name(lost, BROKER_WIDTH).text);
    else
        text_add(text, "%s>%s", short_name(lost, 4).text, short_name(leader, BROKER_WIDTH).text);
}

static void episode_row(const struct page *page, const struct partition_episode *episode)
{
    struct doc *doc = page->doc;
    bool before = episode->lost && episode->decided_ns <= episode->begin_ns;
    doc_row(doc, short_at(episode->begin_ns).text);
    add_partition(page->scenario, episode->partition, doc_cell(doc, ""));
    add_lost_by(page, episode, doc_cell(doc, ""));
    if (episode->cause == PARTITION_LOST_START && episode->outcome != PARTITION_OPEN &&
        !cluster_knows(page->report->run->cluster, KNOWS_START)) {
        for (int i = 0; i < PARTS; i++)
            doc_cell(doc, "?");
        add_leader(page, episode, doc_cell(doc, ""));
        return;
    }
    add_phase(doc, before ? UINT64_MAX : episode->begin_ns, episode->decided_ns, 7);
    add_phase(doc, episode->decided_ns, episode->elected_ns, 6);
    add_phase(doc, episode->elected_ns, episode->published_ns, 6);
    if (episode->outcome == PARTITION_OPEN)
        doc_cell(doc, "open");
    else
        add_phase(doc, episode->begin_ns, episode->end_ns, 7);
    add_phase(doc, episode->begin_ns, episode->acked_ns, 7);
    add_leader(page, episode, doc_cell(doc, ""));
}

static void episode_rows(const struct partitions_page *table)
{
    uint32_t chosen[ROWS_MAX], listed = 0, count = choose(table, chosen, &listed);
    static const struct doc_column columns[] = {
        {"at", .at = 2},
        {"partition", .at = NAME_COLUMN},
        {"cause", .at = LOST_COLUMN},
        {"detect", .at = 43, .narrow = DOC_HIDDEN, .right = true},
        {"elect", .at = 49, .narrow = DOC_HIDDEN, .right = true},
        {"publ.", .at = 55, .narrow = DOC_HIDDEN, .right = true},
        {"TOTAL", .at = 62, .narrow = 43, .right = true},
        {"acked", .at = 69, .narrow = DOC_HIDDEN, .right = true},
        {"leader", .at = 70, .narrow = 44},
        {0}};
    doc_table(table->page->doc, columns);
    for (uint32_t i = 0; i < count; i++)
        episode_row(table->page, &table->episodes[chosen[i]]);
    if (listed > count)
        doc_print(table->page->doc, "  .. %s more; the longest are shown\n",
                  short_count(listed - count).text);
}

/* What the columns mean that decide how long a failover takes. */
static void notes_rows(const struct partitions_page *table)
{
    const struct scenario *scenario = table->page->scenario;
    uint32_t faults = 0;
    for (enum partition_cause cause = 0; cause < PARTITION_CAUSE_COUNT; cause++)
        faults += partition_cause_is_fault(cause) ? table->by_cause[cause] : 0;
    if (!faults || doc_is_narrow(table->page->doc))
        return;
    if (scenario->elector == &elector_kraft)
        doc_print(table->page->doc,
                  "  \"detect\" ends when the broker times out (broker.session.timeout.ms, %s)\n",
                  short_duration(scenario->elector_options.timeout_ns).text);
    doc_print(table->page->doc,
              "  TOTAL ends when a broker takes over. \"acked\" ends when a write succeeds.\n");
}

/* ---- clients ---- */

/* "p99 latency 8.11 s; longest stall 9.26 s" */
static void add_waits(const struct page *page, struct text *text)
{
    struct value p99 = metric(page, "produce.latency_p99_ms");
    struct value stall = metric(page, "produce.stall_ms");
    if (!p99.known)
        return;
    text_add(text, "p99 latency %s", short_span_ms(p99.number).text);
    text_add(text, "; longest stall %s", short_span_ms(stall.number).text);
}

static void produce_row(const struct page *page)
{
    doc_heading(page->doc, "PRODUCE");
    struct text *text = doc_paragraph(page->doc, "  ", 0);
    uint64_t lost = count_of(page, "produce.lost");
    uint64_t conflicting = count_of(page, "produce.conflicting");
    add_count(text, count_of(page, "produce.acked"), "acknowledged", "acknowledged");
    add_count(text, count_of(page, "produce.unknown"), "unknown", "unknown");
    if (metric(page, "produce.lost").known) {
        add_count(text, lost, "lost", "lost");
        add_count(text, conflicting, "conflicting", "conflicting");
    } else {
        text_add(text, "; see OUTCOME for lost records");
    }
    doc_paint(page->doc, lost || conflicting ? PAINT_BAD : PAINT_NONE);
    add_waits(page, doc_paragraph(page->doc, "", 2));
}

static void consume_row(const struct page *page)
{
    doc_heading(page->doc, "CONSUME");
    text_add(doc_paragraph(page->doc, "  ", 0), "longest stall %s; %s stalled; %s of %s stopped",
             short_span_ms(metric(page, "consume.stall_ms").number).text,
             short_counted(count_of(page, "consume.stalled_partitions"), "partition").text,
             short_count(count_of(page, "consume.stopped_groups")).text,
             short_counted(page->scenario->consumer_count, "group").text);
}

static bool produces(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES)
            return true;
    return false;
}

static bool has_several_outages(const struct partitions_page *table)
{
    uint32_t chosen[ROWS_MAX], listed = 0, count = choose(table, chosen, &listed);
    return count && table->episodes[chosen[count - 1]].begin_ns >
                        table->episodes[chosen[0]].begin_ns + NS_PER_S;
}

static bool has_bad_elections(const struct page *page)
{
    return count_of(page, "partition.spurious") || count_of(page, "partition.unclean") ||
           count_of(page, "elector.refused") || count_of(page, "partition.leaderless");
}

bool page_partitions(const struct page *page)
{
    struct partitions_page table = {.page = page};
    table.count = measures_partitions(page->report->run->measures, &table.episodes);
    if (!table.count)
        return false;
    for (uint32_t i = 0; i < table.count; i++) {
        table.by_cause[table.episodes[i].cause]++;
        table.open[table.episodes[i].cause] += table.episodes[i].outcome == PARTITION_OPEN;
    }
    bool all = !page->report->brief,
         has_summary =
             all || has_bad_elections(page) ||
             fault_find(page->report->run->cluster,
                        (struct fault_query){.running = true, .effects = EFFECT(REASSIGNS)});
    bool has_table = all || has_several_outages(&table);
    if (has_summary || has_table) {
        doc_heading(page->doc, "PARTITIONS");
        doc_print(page->doc, "%s\n", has_table ? ", times in ms" : "");
    }
    if (has_summary) {
        summary_row(page);
        spurious_row(page);
    }
    if (all) {
        causes_row(&table);
        watched_row(page);
    }
    reassignments_row(page);
    if (has_table) {
        episode_rows(&table);
        notes_rows(&table);
    }
    if (produces(page->scenario) &&
        (all || count_of(page, "produce.lost") || count_of(page, "produce.conflicting") ||
         count_of(page, "produce.unknown")))
        produce_row(page);
    if (all && metric(page, "consume.stall_ms").known)
        consume_row(page);
    return has_table;
}
