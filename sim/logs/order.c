/* Puts the parsed lines of all logs in one order, on one clock.
 *
 * Members' clocks differ, and some Raft lines have only whole seconds. But a cause comes before its
 * effect: a vote is cast after it was requested. Each such pair of lines limits how far one clock
 * can be ahead of the other, and when a line was written within its second. */
#include <stdlib.h>

#include "sim/base/map.h"
#include "sim/logs/collect.h"

#define NONE SIZE_MAX
#define FAR INT64_MAX

enum { SOURCES_MAX = 100, PASSES = 8 };
enum { SLACK = 5000000 }; /* ns by which a line may lag its event */

/* Events that cause a line in another member's log: a vote request, its answer, an election win,
 * and entering a term. Causes are looked up by kind, members and term. */
enum cause_kind { CAUSE_ASKED, CAUSE_ANSWERED, CAUSE_ELECTED, CAUSE_IN_TERM };

/* Returns the map's slot for the position of the line that logged this event; a new slot holds
 * NONE. `key` is {node, peer, term}. */
static uint64_t *find_or_add_cause_entry(struct map *map, enum cause_kind kind,
                                         const uint64_t key[3], bool prevote)
{
    return map_put(map, key[0] ^ (key[1] << 17 | key[1] >> 47),
                   key[2] << 3 | (uint64_t)kind << 1 | prevote, NONE);
}

/* Stores `position` as the line of this cause unless an earlier line is already stored. The same
 * event can appear twice: a member that restarts logs its term again, perhaps in another file. */
static void keep_earliest_cause(struct map *map, enum cause_kind kind, const struct fact *facts,
                                size_t position)
{
    const struct fact *fact = &facts[position];
    bool is_message = kind == CAUSE_ASKED || kind == CAUSE_ANSWERED;
    uint64_t key[] = {fact->node, is_message ? fact->peer : 0, fact->term};
    uint64_t *first = find_or_add_cause_entry(map, kind, key, is_message && fact->prevote);
    if (*first == NONE ||
        (fact->source != facts[*first].source && fact->at_ns < facts[*first].at_ns))
        *first = position;
}

/* Adds the line at `position` to the map if it can cause a line in another log, as a vote request
 * causes a vote. */
static void index_possible_cause(struct map *map, const struct logs *logs, size_t position)
{
    const struct fact *facts = logs->facts, *fact = &facts[position];
    if (fact->kind == FACT_ASKED)
        keep_earliest_cause(map, CAUSE_ASKED, facts, position);
    if (fact->kind == FACT_VOTED || fact->kind == FACT_REJECTED)
        keep_earliest_cause(map, CAUSE_ANSWERED, facts, position);
    if (fact->kind == FACT_LEADER)
        keep_earliest_cause(map, CAUSE_ELECTED, facts, position);
    /* Treat "became follower" as entering a new term only if it directly follows a "higher term"
     * line. A member also logs "became follower" in an old term, such as when it starts. */
    bool enters = position > 0 && fact[-1].source == fact->source &&
                  fact[-1].kind == FACT_HIGHER_TERM && fact[-1].term == fact->term;
    if (fact->kind == FACT_LEADER || fact->kind == FACT_CANDIDATE ||
        (fact->kind == FACT_FOLLOWER && enters))
        keep_earliest_cause(map, CAUSE_IN_TERM, facts, position);
}

/* Returns the position of the line that caused `fact`, or NONE. For example, the cause of a vote is
 * the candidate's request. */
static size_t cause_of(struct map *map, const struct fact *fact)
{
    uint64_t key[] = {fact->peer, fact->node, fact->term};
    if (fact->term_at_least)
        return NONE;
    switch ((int)fact->kind) {
    case FACT_VOTED:
    case FACT_REJECTED:
        return *find_or_add_cause_entry(map, CAUSE_ASKED, key, fact->prevote);
    case FACT_IGNORED:
        /* The receiver logs its own term. A real candidate has already raised its term by one; a
         * pre-candidate has not. */
        key[2] += !fact->prevote;
        return *find_or_add_cause_entry(map, CAUSE_ASKED, key, fact->prevote);
    case FACT_GRANT:
    case FACT_REFUSAL:
        return *find_or_add_cause_entry(map, CAUSE_ANSWERED, key, fact->prevote);
    case FACT_FOLLOWS:
        key[1] = 0;
        return *find_or_add_cause_entry(map, CAUSE_ELECTED, key, false);
    case FACT_HIGHER_TERM:
        key[1] = 0;
        return *find_or_add_cause_entry(map, CAUSE_IN_TERM, key, false);
    default:
        return NONE;
    }
}

/* Returns, for each line, the position of the line in another log that caused it, or NONE. */
static size_t *find_causes(const struct logs *logs)
{
    struct map map = {0};
    size_t *causes = allocate(logs->count + 1, sizeof *causes);
    for (size_t i = 0; i < logs->count; i++)
        index_possible_cause(&map, logs, i);
    for (size_t i = 0; i < logs->count; i++) {
        causes[i] = cause_of(&map, &logs->facts[i]);
        if (causes[i] != NONE && logs->facts[causes[i]].source == logs->facts[i].source)
            causes[i] = NONE; /* the file already orders them */
    }
    map_close(&map);
    return causes;
}

/* ---- clocks ---- */

/* Limits on the clock offsets between logs. bound[a][b] is the most, in ns, by which log b's clock
 * can be ahead of log a's. */
struct clocks {
    size_t count;
    int64_t *bound;
};

/* Points to the most, in ns, by which log b's clock can be ahead of log a's. FAR means unknown. */
static int64_t *offset_bound(const struct clocks *clocks, size_t a, size_t b)
{
    return &clocks->bound[a * clocks->count + b];
}

/* Records that log b's clock is at most `ns` ahead of log a's, unless a smaller limit is known. */
static void tighten_bound(const struct clocks *clocks, size_t a, size_t b, int64_t ns)
{
    if (ns < *offset_bound(clocks, a, b))
        *offset_bound(clocks, a, b) = ns;
}

/* Derives limits on the clock offsets from pairs of cause and effect. Pre-votes are skipped: a
 * member asks for them many times in one term and not every answer is logged, so an answer could be
 * paired with a later request. */
static void find_clock_offset_bounds(const struct clocks *clocks, const struct logs *logs,
                                     const size_t *causes)
{
    for (size_t i = 0; i < clocks->count * clocks->count; i++)
        clocks->bound[i] = FAR;
    for (size_t i = 0; i < logs->count; i++)
        if (causes[i] != NONE && !logs->facts[i].prevote) {
            const struct fact *cause = &logs->facts[causes[i]], *effect = &logs->facts[i];
            tighten_bound(clocks, cause->source, effect->source,
                          (int64_t)(effect->high_ns - cause->low_ns));
        }
    for (size_t a = 0; a < clocks->count; a++)
        for (size_t b = 0; b < clocks->count; b++)
            if (logs->sources[a].node == logs->sources[b].node)
                tighten_bound(clocks, a, b, 0); /* rotated files of one member */
    for (size_t k = 0; k < clocks->count; k++)
        for (size_t a = 0; a < clocks->count; a++)
            for (size_t b = 0; b < clocks->count; b++)
                if (*offset_bound(clocks, a, k) != FAR && *offset_bound(clocks, k, b) != FAR)
                    tighten_bound(clocks, a, b,
                                  *offset_bound(clocks, a, k) + *offset_bound(clocks, k, b));
}

/* Estimates how far log b's clock is ahead of log a's, from the known lower and upper bounds on
 * that offset. Returns 0 if the bounds allow equal clocks. Otherwise returns their midpoint, or
 * the one bound that is known. */
static int64_t clock_offset(const struct clocks *clocks, size_t a, size_t b)
{
    int64_t most = *offset_bound(clocks, a, b), least = *offset_bound(clocks, b, a);
    if (most >= -SLACK && (least == FAR || least >= -SLACK))
        return 0;
    if (most == FAR)
        return -least;
    return least == FAR ? most : most - (most + least) / 2;
}

static bool are_clocks_comparable(const struct clocks *clocks, size_t a, size_t b)
{
    return *offset_bound(clocks, a, b) != FAR || *offset_bound(clocks, b, a) != FAR;
}

/* Returns the index of the log whose clock agrees with the most other logs. */
static size_t choose_reference_clock(const struct clocks *clocks)
{
    size_t best = 0, most = 0;
    for (size_t a = 0; a < clocks->count; a++) {
        size_t agree = 0;
        for (size_t b = 0; b < clocks->count; b++)
            agree +=
                a != b && are_clocks_comparable(clocks, a, b) && clock_offset(clocks, a, b) == 0;
        if (agree > most) {
            most = agree;
            best = a;
        }
    }
    return best;
}

/* Estimates how far each log's clock is ahead of a reference log's, stores that in its `ahead_ns`,
 * and shifts its lines' time ranges to match. Does nothing if there are over SOURCES_MAX logs. */
static void correct_clock_offsets(struct logs *logs, const size_t *causes)
{
    struct clocks clocks = {.count = logs->source_count};
    if (clocks.count > SOURCES_MAX)
        return;
    clocks.bound = allocate(clocks.count * clocks.count + 1, sizeof *clocks.bound);
    find_clock_offset_bounds(&clocks, logs, causes);
    size_t right = choose_reference_clock(&clocks);
    for (size_t i = 0; i < logs->source_count; i++)
        if (i != right && are_clocks_comparable(&clocks, right, i))
            logs->sources[i].ahead_ns = clock_offset(&clocks, right, i);
    free(clocks.bound);
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        uint64_t ahead_ns = (uint64_t)logs->sources[fact->source].ahead_ns;
        fact->low_ns -= ahead_ns;
        fact->high_ns -= ahead_ns;
    }
}

/* ---- within a second ---- */

/* Raises the earliest possible time of a line with a whole-second timestamp, at most to its latest
 * possible time. Other lines are unchanged. */
static void raise_lower_bound(struct fact *fact, uint64_t low_ns)
{
    if (fact->coarse && fact->low_ns < low_ns)
        fact->low_ns = low_ns < fact->high_ns ? low_ns : fact->high_ns;
}

/* Lowers the latest possible time of a line with a whole-second timestamp, at most to its earliest
 * possible time. Other lines are unchanged. */
static void reduce_upper_bound(struct fact *fact, uint64_t high_ns)
{
    if (fact->coarse && fact->high_ns > high_ns)
        fact->high_ns = high_ns > fact->low_ns ? high_ns : fact->low_ns;
}

/* Narrows the possible time range of lines with whole-second timestamps. It uses two rules: a
 * file's lines are in time order, and causes come before their effects. */
static void narrow_time_ranges(struct logs *logs, const size_t *causes)
{
    uint64_t *bounds = allocate(logs->source_count + 1, sizeof *bounds);
    for (int pass = 0; pass < PASSES; pass++) {
        for (size_t i = 0; i < logs->source_count; i++)
            bounds[i] = 0;
        for (size_t i = 0; i < logs->count; i++) {
            struct fact *fact = &logs->facts[i];
            raise_lower_bound(fact, bounds[fact->source]);
            if (causes[i] != NONE)
                raise_lower_bound(fact, logs->facts[causes[i]].low_ns);
            bounds[fact->source] = fact->low_ns;
        }
        for (size_t i = 0; i < logs->source_count; i++)
            bounds[i] = UINT64_MAX;
        for (size_t i = logs->count; i-- > 0;) {
            struct fact *fact = &logs->facts[i];
            reduce_upper_bound(fact, bounds[fact->source]);
            bounds[fact->source] = fact->high_ns;
            if (causes[i] != NONE)
                reduce_upper_bound(&logs->facts[causes[i]], fact->high_ns);
        }
    }
    free(bounds);
}

/* ---- one order ---- */

/* Merges all logs into one order. Each step takes the earliest of the logs' next lines, skipping
 * any line whose cause has not been placed yet. */
static void merge_sources(struct logs *logs, const size_t *causes)
{
    size_t count = logs->count, sources = logs->source_count;
    size_t *next = allocate(count + 1, sizeof *next), *heads = allocate(sources + 1, sizeof *heads);
    bool *done = allocate(count + 1, sizeof *done);
    size_t *merged = allocate(count + 1, sizeof *merged);
    for (size_t i = 0; i < sources; i++)
        heads[i] = NONE;
    for (size_t i = count; i-- > 0;) {
        next[i] = heads[logs->facts[i].source];
        heads[logs->facts[i].source] = i;
    }
    for (size_t placed = 0; placed < count; placed++) {
        size_t best = NONE, waiting = NONE;
        for (size_t i = 0; i < sources; i++) {
            size_t at = heads[i];
            if (at == NONE)
                continue;
            bool waits = causes[at] != NONE && !done[causes[at]];
            size_t *choice = waits ? &waiting : &best;
            if (*choice == NONE || logs->facts[at].low_ns < logs->facts[*choice].low_ns)
                *choice = at;
        }
        if (best == NONE) /* a cycle: a clock jumped, or there are two clusters */
            best = waiting;
        done[best] = true;
        heads[logs->facts[best].source] = next[best];
        merged[placed] = best;
    }
    logs_reorder_lines(logs, merged);
    free(merged);
    free(next);
    free(heads);
    free(done);
}

void logs_order(struct logs *logs)
{
    for (size_t i = 0; i < logs->count; i++)
        logs->facts[i].low_ns = logs->facts[i].at_ns;
    size_t *causes = find_causes(logs);
    correct_clock_offsets(logs, causes);
    for (size_t i = 0; i < logs->count; i++)
        if (causes[i] != NONE && logs->facts[i].prevote &&
            logs->facts[causes[i]].low_ns > logs->facts[i].high_ns + SLACK)
            causes[i] = NONE;
    narrow_time_ranges(logs, causes);
    merge_sources(logs, causes);
    free(causes);
    if (logs->format->refine && logs->count)
        logs->format->refine(logs);
}
