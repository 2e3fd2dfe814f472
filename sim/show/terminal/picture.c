#include "sim/show/terminal/picture.h"

#include <inttypes.h>

/* A little before the episode, at a label of the axis. */
static uint64_t begin_scope(uint64_t begin_ns, uint64_t step_ns)
{
    enum { LEAD = 5 };
    uint64_t lead_ns = LEAD * step_ns, tick_ns = SCOPE_TICK * step_ns;
    uint64_t from_ns = begin_ns > lead_ns ? begin_ns - lead_ns : 0;
    return from_ns / tick_ns * tick_ns;
}

/* The episode fills the middle; what was before it and after it is seen as well, but no room is
 * kept for what would follow the run's end. */
struct scope picture_scope(const struct page *page, uint64_t begin_ns, uint64_t end_ns)
{
    enum { MARGINS = 18, RIGHT = 6 };
    size_t names = page->name_width > 4 ? page->name_width : 4;
    struct scope scope = {.left = (uint32_t)(names + 4)};
    uint64_t over_ns = page->report->run->simulated_ns;
    scope.columns = (page->report->columns - scope.left - RIGHT) / SCOPE_TICK * SCOPE_TICK;
    uint64_t step_ns = (end_ns - begin_ns) / (scope.columns - MARGINS) + 1;
    scope.step_ns = round_up_to_1_2_5(step_ns > NS_PER_MS / 10 ? step_ns : NS_PER_MS / 10);
    scope.from_ns = begin_scope(begin_ns, scope.step_ns);
    for (struct scope finer = scope; finer.step_ns > NS_PER_MS / 10; scope = finer) {
        finer.step_ns = round_up_to_1_2_5(scope.step_ns * 2 / 5);
        finer.from_ns = begin_scope(begin_ns, finer.step_ns);
        if (scope_ns(&finer, finer.columns) < over_ns)
            break;
    }
    while (scope.columns > SCOPE_TICK && scope_ns(&scope, scope.columns - SCOPE_TICK) >= over_ns)
        scope.columns -= SCOPE_TICK;
    return scope;
}

static bool is_campaign(enum look look)
{
    return look == LOOK_CANDIDATE || look == LOOK_PRECANDIDATE;
}

/* A campaign within the column, however short, else what the node was at its end. */
enum look picture_look(const struct page *page, const struct scope *scope, uint32_t node,
                       uint32_t column)
{
    const struct lane *lane = strip_lane(page->report->strip, node);
    uint64_t from_ns = scope_ns(scope, column);
    size_t at = lane_at(lane, scope_ns(scope, column + 1) - 1);
    if (at == SIZE_MAX)
        return LOOK_ABSENT;
    enum look look = lane->items[at].look;
    for (; at != SIZE_MAX && lane->items[at].at_ns >= from_ns; at--)
        if (is_campaign(lane->items[at].look) && look != LOOK_CANDIDATE)
            look = lane->items[at].look;
    return look;
}

/* The set of looks that the lane shows, a bit each. */
static uint32_t looks_shown(const struct page *page, const struct scope *scope, uint32_t node)
{
    uint32_t shown = 0;
    for (uint32_t i = 0; i < scope->columns; i++)
        if (scope_ns(scope, i) <= page->report->run->simulated_ns)
            shown |= 1u << picture_look(page, scope, node, i);
    return shown;
}

static void draw_lane(const struct page *page, struct lanes *lanes, uint32_t node)
{
    const struct scope *scope = &lanes->scope;
    struct lane_words words = {0};
    bool answers = picture_next_vote_label(page, scope, node, &words);
    lanes_begin_lane(lanes, page_node(page, node).text);
    for (uint32_t i = 0; i < scope->columns; i++) {
        if (scope_ns(scope, i) > page->report->run->simulated_ns)
            break;
        if (answers && i == words.column) {
            lanes_add_text(lanes, words.text);
            i += (uint32_t)text_width(words.text) - 1;
            answers = picture_next_vote_label(page, scope, node, &words);
            continue;
        }
        lanes_add_node_state(lanes, picture_look(page, scope, node, i));
    }
    lanes_add_text(lanes, "\n");
}

void picture_axis(struct lanes *lanes)
{
    const struct scope *scope = &lanes->scope;
    struct text *text = doc_text(&lanes->body);
    int decimals = 0;
    uint64_t unit = NS_PER_S;
    for (; unit > 1 && scope->step_ns * SCOPE_TICK % unit; unit /= 10)
        decimals++;
    for (uint32_t i = 0; i <= scope->columns; i += SCOPE_TICK) {
        uint64_t at_ns = scope_ns(scope, i);
        text_column(text, scope->left + i, 0);
        text_add(text, "%" PRIu64, at_ns / NS_PER_S);
        if (decimals)
            text_add(text, ".%0*" PRIu64, decimals, at_ns % NS_PER_S / unit);
    }
    text_add(text, " s\n");
}

/* Where the highest term grew. Of terms closer than their numbers are wide, the first is named. */
static void draw_terms(const struct page *page, struct lanes *lanes)
{
    const struct term_change *terms;
    size_t count = strip_terms(page->report->strip, &terms);
    doc_print(&lanes->body, "  term");
    for (size_t i = 0; i < count; i++)
        if (i + 1 == count || terms[i + 1].at_ns > lanes->scope.from_ns)
            lanes_try_add_number(lanes, terms[i].at_ns, terms[i].term);
    doc_print(&lanes->body, "\n");
}

/* Of many nodes, those that were anything but a follower, the election's own first. */
static struct raft_set choose_lanes(const struct page *page, const struct scope *scope)
{
    const struct episode *episode = &page->episodes[page->zoom];
    struct raft_set chosen = {0};
    const uint32_t plain = 1u << LOOK_FOLLOWER | 1u << LOOK_ABSENT;
    uint32_t count = page->scenario->node_count;
    if (episode->lost)
        raft_set_add(&chosen, episode->lost);
    if (episode->leader)
        raft_set_add(&chosen, episode->leader);
    for (uint32_t i = 0; i < episode->campaign_count && raft_set_count(&chosen) < LANES_MAX; i++)
        raft_set_add(&chosen, page->campaigns[episode->campaign_first + i].node);
    for (uint32_t id = 1; id <= count && raft_set_count(&chosen) < LANES_MAX; id++)
        if (count <= LANES_MAX || looks_shown(page, scope, id) & ~plain)
            raft_set_add(&chosen, id);
    return chosen;
}

static void draw_lanes(const struct page *page, struct lanes *lanes)
{
    struct raft_set chosen = choose_lanes(page, &lanes->scope);
    uint32_t drawn = raft_set_count(&chosen), quiet = 0;
    for (uint32_t id = raft_set_next(&chosen, 0); id; id = raft_set_next(&chosen, id))
        draw_lane(page, lanes, id);
    if (drawn == page->scenario->node_count)
        return;
    for (uint32_t id = 1; id <= page->scenario->node_count; id++)
        quiet += !raft_set_has(&chosen, id) &&
                 looks_shown(page, &lanes->scope, id) == 1u << LOOK_FOLLOWER;
    doc_print(&lanes->body, "  .. %u more nodes, of which %u remained followers\n",
              page->scenario->node_count - drawn, quiet);
}

void page_picture(const struct page *page)
{
    if (!page->episode_count)
        return;
    const struct episode *episode = &page->episodes[page->zoom];
    bool open = episode->outcome == OUTCOME_OPEN;
    struct scope scope = picture_scope(page, episode->begin_ns,
                                       open ? page->report->run->simulated_ns : episode->end_ns);
    struct lanes lanes = lanes_begin(page->doc, scope);
    const char *title =
        str("%s %u", episode->outcome == OUTCOME_RESUMED ? "STALL" : "ELECTION", page->zoom + 1);
    picture_axis(&lanes);
    draw_terms(page, &lanes);
    lanes_add_tick_marks(&lanes);
    draw_lanes(page, &lanes);
    lanes_end(&lanes, page->report->brief && !page->zoom ? "COLD START" : title, page->doc);
    picture_faults(page, &scope);
}
