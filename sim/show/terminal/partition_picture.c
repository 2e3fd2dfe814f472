/* Draws the leader and the ISR of partitions over time, around their worst outage. */

#include "sim/cluster/faults.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/show/names.h"
#include "sim/show/terminal/picture.h"

enum { DRAWN_MAX = 3, BRIEF_DRAWN_MAX = 2 };

/* The states in which a replica can be drawn, as X(id, glyph, colour, name). */
#define REPLICA_LOOKS(X)                                                                           \
    X(LEADS, 'L', LOOK_LEADER, "leader")                                                           \
    X(STUCK, '!', LOOK_CUT_LEADER, "leader that cannot acknowledge")                               \
    X(CUT_OFF, 'c', LOOK_CUT_LEADER, "leader that is cut off, but acknowledges")                   \
    X(DEPOSED, 'l', LOOK_CUT_LEADER, "leader of an older epoch")                                   \
    X(IN_SYNC, '.', LOOK_FOLLOWER, "in the ISR")                                                   \
    X(OUT, 'o', LOOK_CANDIDATE, "not in the ISR")                                                  \
    X(HUNG, 'h', LOOK_HELD, "disk hangs")                                                          \
    X(HELD, '=', LOOK_HELD, "paused")                                                              \
    X(DOWN, 'x', LOOK_DOWN, "down")

enum replica_look {
#define X(id, glyph, colour, name) REPLICA_##id,
    REPLICA_LOOKS(X)
#undef X
        REPLICA_LOOK_COUNT
};

static const struct glyph looks[] = {
#define X(id, glyph, colour, name) {glyph, colour, name},
    REPLICA_LOOKS(X)
#undef X
};

static bool is_node_in_state(const struct page *page, uint32_t node, uint64_t at_ns, enum look look)
{
    const struct lane *lane = strip_lane(page->report->strip, node);
    size_t at = lane_at(lane, at_ns);
    return (at == SIZE_MAX ? LOOK_ABSENT : lane->items[at].look) == look;
}

static bool is_disk_hung(const struct page *page, uint32_t node, uint64_t at_ns)
{
    return fault_find(page->report->run->cluster,
                      (struct fault_query){.during = timespan_at(at_ns),
                                           .node = node,
                                           .effects = EFFECT(HANGS_WRITES)});
}

static enum replica_look leader_look_at(const struct page *page, uint32_t partition, uint64_t at_ns)
{
    const struct partition_gap *gaps;
    size_t count = measures_partition_gaps(page->report->run->measures, &gaps);
    for (size_t i = 0; i < count && gaps[i].from_ns <= at_ns; i++)
        if (gaps[i].partition == partition && gaps[i].to_ns > at_ns)
            return gaps[i].late_acks & LATE_ACK_CUT_OFF ? REPLICA_CUT_OFF : REPLICA_STUCK;
    return REPLICA_LEADS;
}

/* Returns the state in which to draw the partition's replica at index `position`. A broker that
 * is down or paused, or whose disk hangs, is drawn as such whatever its role. */
static enum replica_look replica_look_at(const struct page *page, uint32_t partition,
                                         uint32_t position, uint64_t at_ns)
{
    const struct metadata_layout *layout = &page->scenario->layout;
    uint32_t broker = metadata_replica(layout, partition, position);
    const struct isr_change *is = isr_at(strip_isr(page->report->strip), partition, at_ns);
    if (is_node_in_state(page, broker, at_ns, LOOK_DOWN) ||
        is_node_in_state(page, broker, at_ns, LOOK_ABSENT))
        return REPLICA_DOWN;
    if (is_disk_hung(page, broker, at_ns))
        return REPLICA_HUNG;
    if (is_node_in_state(page, broker, at_ns, LOOK_HELD))
        return REPLICA_HELD;
    if (is && is->leader == broker)
        return leader_look_at(page, partition, at_ns);
    if (is && (is->leading & metadata_at(position)))
        return REPLICA_DEPOSED;
    return is && (is->isr & metadata_at(position)) ? REPLICA_IN_SYNC : REPLICA_OUT;
}

/* Counts the brokers that ever hold the partition, including those that reassignments add. */
static uint32_t replica_count(const struct page *page, uint32_t partition)
{
    const struct metadata_layout *layout = &page->scenario->layout;
    uint32_t count = 0;
    while (count < layout->stride && metadata_replica(layout, partition, count))
        count++;
    return count;
}

/* Returns the time that a column shows: its last instant, or the end of the run if that is
 * earlier. */
static uint64_t time_shown_in_column(const struct page *page, const struct scope *scope,
                                     uint32_t column)
{
    uint64_t over_ns = page->report->run->simulated_ns;
    uint64_t end_ns = scope_ns(scope, column + 1) - 1;
    return end_ns < over_ns ? end_ns : over_ns;
}

static uint32_t columns_before_run_end(const struct page *page, const struct scope *scope)
{
    uint32_t columns = 0;
    while (columns < scope->columns && scope_ns(scope, columns) <= page->report->run->simulated_ns)
        columns++;
    return columns;
}

/* ---- lines ---- */

/* Draws the size of the ISR in each column where it changed. */
static void draw_isr_size(const struct page *page, struct lanes *lanes, uint32_t partition)
{
    const struct isr_history *history = strip_isr(page->report->strip);
    uint32_t before = UINT32_MAX;
    doc_print(&lanes->body, "  ISR");
    for (uint32_t i = 0; i < columns_before_run_end(page, &lanes->scope); i++) {
        uint64_t at_ns = time_shown_in_column(page, &lanes->scope, i);
        const struct isr_change *is = isr_at(history, partition, at_ns);
        uint32_t count = is ? metadata_count(is->isr) : before;
        if (count != before && lanes_try_add_number(lanes, at_ns, count))
            before = count;
    }
    doc_print(&lanes->body, "\n");
}

/* Draws the lane of the partition's replica at index `position`, with one state glyph per
 * column. */
static void draw_replica_lane(const struct page *page, struct lanes *lanes, uint32_t partition,
                              uint32_t position)
{
    uint32_t broker = metadata_replica(&page->scenario->layout, partition, position);
    lanes_begin_lane(lanes, page_node(page, broker).text);
    for (uint32_t i = 0; i < columns_before_run_end(page, &lanes->scope); i++) {
        enum replica_look look = replica_look_at(page, partition, position,
                                                 time_shown_in_column(page, &lanes->scope, i));
        lanes_add_glyph(lanes, look, looks[look]);
    }
    lanes_add_text(lanes, "\n");
}

/* Draws a heading such as "orders/0 and 3 more: 8.55 s without a leader", then the ISR size and a
 * lane for each replica. */
static void draw_partition(const struct page *page, struct lanes *lanes,
                           const struct partition_outage *outage)
{
    struct short_text length = short_span(outage->length_ns);
    doc_print(&lanes->body, "  %s",
              caption_with_short_names(page->scenario,
                                       partition_name(page->scenario, outage->partition)));
    if (outage->alike)
        doc_print(&lanes->body, " and %s more", short_count(outage->alike).text);
    if (partition_failover_exceeds_outage(outage) && !outage->open)
        doc_print(&lanes->body, ": a new leader after %s\n",
                  short_span(outage->to_ns - outage->from_ns).text);
    else if (outage->length_ns)
        doc_print(&lanes->body, ": %s without %s\n", length.text,
                  outage->episode ? "a leader" : "an acknowledgement");
    else
        doc_print(&lanes->body, ": leadership moved without an outage\n");
    draw_isr_size(page, lanes, outage->partition);
    for (uint32_t i = 0; i < replica_count(page, outage->partition); i++)
        draw_replica_lane(page, lanes, outage->partition, i);
}

/* ---- choosing the partitions to draw ---- */

/* Moves the outages to draw to the front, and returns their count. It picks the worst outage,
 * and outages of other partitions that fall into the drawn time range. */
static uint32_t choose_outages_to_draw(const struct scope *scope, struct partition_outage *outages,
                                       uint32_t count)
{
    uint32_t chosen = 1;
    for (uint32_t i = 1; i < count && chosen < DRAWN_MAX; i++) {
        bool known = false;
        for (uint32_t k = 0; k < chosen; k++)
            known |= outages[k].partition == outages[i].partition;
        if (!known && outages[i].from_ns < scope_ns(scope, scope->columns) &&
            outages[i].to_ns > scope->from_ns)
            outages[chosen++] = outages[i];
    }
    return chosen;
}

bool page_draw_partition_timeline(const struct page *page)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(page->report->run, outages);
    if (!count)
        return false;
    struct scope scope = picture_scope(page, outages[0].from_ns, outages[0].to_ns);
    count = choose_outages_to_draw(&scope, outages, count);
    if (page->report->brief && count > BRIEF_DRAWN_MAX)
        count = BRIEF_DRAWN_MAX;
    struct lanes lanes = lanes_begin(page->doc, scope);
    picture_axis(&lanes);
    lanes_add_tick_marks(&lanes);
    for (uint32_t i = 0; i < count; i++)
        draw_partition(page, &lanes, &outages[i]);
    lanes_end(&lanes, "LEADER AND ISR", page->doc);
    picture_faults(page, &scope);
    return true;
}
