#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/show/ending.h"
#include "sim/show/names.h"
#include "sim/show/terminal/page.h"

enum { ROWS_MAX = 8, NAME_WIDTH = 10, BROKER_WIDTH = 6 };

/* What the table is made from. */
struct partitions_page {
    const struct page *page;
    const struct partition_episode *episodes;
    uint32_t count;
    uint32_t by_cause[PARTITION_CAUSE_COUNT], open[PARTITION_CAUSE_COUNT];
};

static struct value metric(const struct page *page, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    return measure_value(page->report->run->measures, &ref, 0);
}

static uint64_t count_of(const struct page *page, const char *name)
{
    return (uint64_t)metric(page, name).number;
}

/* ---- summary ---- */

static void summary_row(const struct page *page)
{
    uint64_t unclean = count_of(page, "partition.unclean"),
             refused = count_of(page, "elector.refused");
    uint64_t leaderless = count_of(page, "partition.leaderless");
    const char *alarm =
        doc_painted(page->doc, PAINT_BAD, str("%s LEADERLESS AT THE END", str_count(leaderless)));
    DOC_SAY(page->doc,
            JOIN(", ", str_counted(count_of(page, "partition.elections"), "election"),
                 str_counted(count_of(page, "partition.leader_changes"), "leader change"),
                 unclean ? str_counted(unclean, "unclean election") : "",
                 refused ? str_counted(refused, "refused decision") : "", leaderless ? alarm : ""),
            .indent = 2);
}

/* "Healthy partitions had 12 spurious elections, one every 12 s per partition." */
static void spurious_row(const struct page *page)
{
    struct spurious spurious = measures_spurious(page->report->run->measures);
    const char *words =
        IF(spurious.count, "Healthy partitions had %s%s.",
           str_counted(spurious.count, "spurious election"),
           IF(spurious.gaps && spurious.gaps_ns / spurious.gaps >= NS_PER_MS,
              ", one every %s per partition", str_span(spurious.gaps_ns / spurious.gaps)));
    DOC_SAY(page->doc, words, .indent = 2, .paint = PAINT_BAD);
    DOC_SAY(page->doc,
            IF(spurious.count,
               "These count all decisions; Term churn counts only those that took effect."),
            .indent = 2);
}

/* "crash 4 (1 open), preferred 2" */
static void causes_row(const struct partitions_page *table)
{
    struct strs causes = {0};
    struct short_text crash = broker_process_end_label(table->page->report->run);
    for (enum partition_cause cause = 0; cause < PARTITION_CAUSE_COUNT; cause++) {
        const char *name = cause == PARTITION_LOST_CRASH   ? crash.text
                           : cause == PARTITION_LOST_STUCK ? "stall"
                                                           : partition_cause_name(cause);
        uint32_t count = table->by_cause[cause], open = table->open[cause];
        strs_add(&causes, IF(count, "%s %s%s", name, str_count(count),
                             IF(open, " (%s unfinished)", str_count(open))));
    }
    DOC_SAY(table->page->doc, str("outages by cause: %s", strs_join(causes, ", ")), .indent = 2);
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
        if (most)
            DOC_SAY(page->doc,
                    str("%s: %s (%s%s)", isr_gauge_words(gauge), str_span(any_ns),
                        most > 1 ? "up to " : "", str_counted(most, "partition")),
                    .indent = 2);
    }
    free(readings);
}

static void reassignments_row(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    const struct fault_query open = {.running = true, .effects = EFFECT(REASSIGNS)};
    struct strs actions = {0};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &open, deed));)
        if (deed->partition_count)
            strs_add(&actions, deed_text(page, deed));
    const char *words = IF(actions.count,
                           "Still in progress when the run ended: %s. A reassignment waits until "
                           "all new replicas are in the ISR.",
                           strs_join(actions, ", "));
    DOC_SAY(page->doc, words, .indent = 2);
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
static const char *phase_cell(uint64_t from_ns, uint64_t to_ns, size_t width)
{
    static const struct {
        const char *name;
        uint64_t ns;
    } units[] = {{"s", NS_PER_S}, {"m", 60 * NS_PER_S}, {"h", 3600 * NS_PER_S}};
    if (to_ns == UINT64_MAX || to_ns < from_ns)
        return "-";
    uint64_t ns = to_ns - from_ns, tenths = (ns + NS_PER_MS / 20) / (NS_PER_MS / 10);
    const char *cell =
        tenths < 100000 ? str("%s", short_tenths(tenths).text) : str_count((tenths + 5) / 10);
    for (size_t i = 0; i < countof(units) && strlen(cell) >= width; i++)
        cell = str("%s%s", str_count((ns + units[i].ns / 2) / units[i].ns), units[i].name);
    return cell;
}

static const char *cause_cell(const struct page *page, const struct partition_episode *episode)
{
    const char *words =
        episode->cause == PARTITION_LOST_CRASH
            ? ending_words(how_broker_process_ended(page->report->run->cluster, episode))->word
        : episode->cause == PARTITION_LOST_STUCK
            ? "stall"
            : partition_cause_words((enum partition_cause)episode->cause);
    if (!partition_cause_is_fault(episode->cause) && episode->cause != PARTITION_LOST_STOP)
        return words;
    return str("%s %s", words, short_node_name(page->scenario, episode->lost, BROKER_WIDTH).text);
}

static const char *partition_cell(const struct scenario *scenario, uint32_t partition)
{
    uint32_t topic = scenario->layout.topic_of[partition];
    const char *number = str("/%u", partition - scenario->topics[topic].first);
    return str("%s%s", short_topic_name(scenario, topic, NAME_WIDTH - strlen(number)), number);
}

/* "n1 -> n2", or "n1 again" */
static const char *leader_cell(const struct page *page, const struct partition_episode *episode)
{
    const struct scenario *scenario = page->scenario;
    uint32_t lost = episode->lost, leader = episode->leader;
    if (lost && lost == leader)
        return str("%s again", short_node_name(scenario, lost, BROKER_WIDTH).text);
    return str("%s>%s", lost ? str("%s", short_node_name(scenario, lost, 4).text) : "-",
               leader ? str("%s", short_node_name(scenario, leader, BROKER_WIDTH).text) : "nobody");
}

static void episode_row(const struct page *page, const struct partition_episode *episode,
                        struct grid *grid)
{
    bool before = episode->lost && episode->decided_ns <= episode->begin_ns;
    bool open = episode->outcome == PARTITION_OPEN;
    bool timed = episode->cause != PARTITION_LOST_START || open ||
                 cluster_knows(page->report->run->cluster, KNOWS_START);
    const char *times[] = {before ? "-" : phase_cell(episode->begin_ns, episode->decided_ns, 7),
                           phase_cell(episode->decided_ns, episode->elected_ns, 6),
                           phase_cell(episode->elected_ns, episode->published_ns, 6),
                           open ? "open" : phase_cell(episode->begin_ns, episode->end_ns, 7),
                           phase_cell(episode->begin_ns, episode->acked_ns, 7)};
    GRID_ROW(grid, str_at(episode->begin_ns), partition_cell(page->scenario, episode->partition),
             cause_cell(page, episode));
    for (size_t i = 0; i < countof(times); i++)
        GRID_CELL(grid, timed ? times[i] : "?");
    GRID_CELL(grid, leader_cell(page, episode));
}

static void episode_rows(const struct partitions_page *table)
{
    uint32_t chosen[ROWS_MAX], listed = 0, count = choose(table, chosen, &listed);
    bool narrow = doc_is_narrow(table->page->doc);
    struct grid grid = {.indent = 2,
                        .columns = {{.title = "at"},
                                    {.title = "partition"},
                                    {.title = "cause"},
                                    {"detect", .right = true, .hidden = narrow},
                                    {"elect", .right = true, .hidden = narrow},
                                    {"apply", .right = true, .hidden = narrow},
                                    {"TOTAL", .right = true},
                                    {"acked", .right = true, .hidden = narrow},
                                    {.title = "leader"}}};
    for (uint32_t i = 0; i < count; i++)
        episode_row(table->page, &table->episodes[chosen[i]], &grid);
    grid_note(&grid, 0,
              IF(listed > count, ".. %s more; the longest are shown", str_count(listed - count)));
    doc_grid(table->page->doc, &grid);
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
                  str_duration(scenario->elector_options.timeout_ns));
    doc_print(table->page->doc,
              "  TOTAL ends when a broker takes over. \"acked\" ends when a write succeeds.\n");
}

/* ---- clients ---- */

/* In a terminal, the words continue the title's line. */
static void begin_section(struct doc *doc, const char *title, const char *words, enum paint paint)
{
    if (doc->format == DOC_TEXT)
        doc_print(doc, "\n%s", doc_painted(doc, PAINT_TITLE, title));
    else
        DOC_SECTION(doc, title);
    DOC_SAY(doc, words, .label = "  ", .paint = paint);
}

static void produce_row(const struct page *page)
{
    uint64_t lost = count_of(page, "produce.lost");
    uint64_t conflicting = count_of(page, "produce.conflicting");
    const char *losses = metric(page, "produce.lost").known ? str(", %s lost", str_count(lost))
                                                            : "; see OUTCOME for lost records";
    begin_section(page->doc, "PRODUCE",
                  str("%s acknowledged, %s unknown%s", str_count(count_of(page, "produce.acked")),
                      str_count(count_of(page, "produce.unknown")), losses),
                  lost || conflicting ? PAINT_BAD : PAINT_NONE);
    DOC_SAY(page->doc,
            IF(conflicting, "two leaders stored different records at %s",
               str_counted(conflicting, "offset")),
            .indent = 2);
}

static void consume_row(const struct page *page)
{
    const char *words = str("longest stall %s; %s stalled; %s of %s stopped",
                            str_span_ms(metric(page, "consume.stall_ms").number),
                            str_counted(count_of(page, "consume.stalled_partitions"), "partition"),
                            str_count(count_of(page, "consume.stopped_groups")),
                            str_counted(page->scenario->consumer_count, "group"));
    begin_section(page->doc, "CONSUME", words, PAINT_NONE);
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
    if (has_summary || has_table)
        DOC_SECTION(page->doc, "PARTITIONS", .note = IF(has_table, ", times in ms"));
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
