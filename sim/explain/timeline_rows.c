/* Stores a timeline's events, and turns them into rows: sorted, folded and shortened. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/explain/timeline_parts.h"

enum {
    BRIEF_ROWS = 10,
    BRIEF_BYTES = 440,     /* about 8 lines in a terminal */
    OPTIONAL_ROWS_MIN = 1, /* this many are shown however many rows are required */
    FOLDED_MIN = 3,
    VERBOSE_FOLDED_MIN = 21
};

void timeline_add_event(struct timeline *timeline, struct timeline_event event)
{
    if (!*event.text)
        return;
    timeline->events = str_scope_grow(timeline->events, timeline->count, sizeof *timeline->events);
    timeline->events[timeline->count++] = event;
}

void timeline_add(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    timeline_add_event(timeline, (struct timeline_event){.at_ns = at_ns, .text = text});
}

void timeline_add_notable(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    timeline_add_event(timeline,
                       (struct timeline_event){.at_ns = at_ns, .text = text, .notable = true});
}

void timeline_require(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    timeline_add_event(timeline,
                       (struct timeline_event){.at_ns = at_ns, .text = text, .essential = true});
}

/* ---- folding ---- */

static bool are_alike(const struct timeline_event *a, const struct timeline_event *b)
{
    if (a->repeat || b->repeat)
        return a->repeat && b->repeat && strcmp(a->repeat, b->repeat) == 0;
    return strcmp(a->text, b->text) == 0;
}

/* Adds to the first of several like events how often it happened, and drops the others. Of equal
 * texts the last is kept too, because it tells the state that followed. `next` links them. */
static void fold(struct timeline *timeline, size_t first, const size_t *next)
{
    struct timeline_event *events = timeline->events, *kept = &events[first];
    uint64_t total_ns = kept->length_ns;
    size_t last = first;
    uint32_t count = 1;
    for (; next[last]; count++) {
        last = next[last];
        total_ns += events[last].length_ns;
    }
    if (count < (is_brief(timeline->explain) ? FOLDED_MIN : VERBOSE_FOLDED_MIN))
        return;
    const char *times = str("%s times up to %s", str_count(count), str_at(events[last].at_ns));
    for (size_t i = next[first]; i; i = next[i]) {
        kept->notable |= events[i].notable;
        if (!events[i].essential && (kept->repeat || i != last))
            events[i].text = NULL;
    }
    kept->count = count;
    kept->text = kept->repeat ? SENTENCES(with_full_stop(kept->text),
                                          str("In all, %s %s%s", kept->repeat, times,
                                              IF(total_ns, ", for %s", str_span(total_ns))))
                              : str("%s (%s)", kept->text, times);
}

static void fold_repetitions(struct timeline *timeline)
{
    struct timeline_event *events = timeline->events;
    size_t *next = allocate(timeline->count + 1, sizeof *next), kept = 0;
    bool *is_repeat = allocate(timeline->count + 1, sizeof *is_repeat);
    struct map latest = {0};
    for (size_t i = 0; i < timeline->count; i++) {
        uint64_t *last =
            map_put(&latest, name_hash(events[i].repeat ? events[i].repeat : events[i].text), 1, i);
        is_repeat[i] = *last != i && are_alike(&events[*last], &events[i]);
        if (is_repeat[i])
            next[*last] = i;
        *last = i;
    }
    for (size_t i = 0; i < timeline->count; i++) {
        if (!is_repeat[i])
            fold(timeline, i, next);
        if (events[i].text)
            events[kept++] = events[i];
    }
    timeline->count = kept;
    map_close(&latest);
    free(is_repeat);
    free(next);
}

/* ---- rows ---- */

struct row {
    uint64_t at_ns;
    const char *text;
    uint32_t count; /* of the event in it that repeats most; 0 if none does */
    bool shown;
    bool is_aside; /* it is only about clients, and the timeline is about a leader */
};

/* Returns the hidden row that stands for most events, or else the one nearest to either end. Asides
 * come last. */
static struct row *next_row_to_show(struct row *rows, size_t count)
{
    struct row *best = NULL;
    for (size_t step = 0; step < count; step++) {
        struct row *row = &rows[step % 2 ? count - 1 - step / 2 : step / 2];
        if (!row->shown && (!best || (row->is_aside == best->is_aside ? row->count > best->count
                                                                      : best->is_aside)))
            best = row;
    }
    return best;
}

/* Fills the room that the required rows leave. One row alone is never left out. */
static void choose_rows(struct row *rows, size_t count)
{
    size_t required = 0, bytes = 0;
    for (size_t i = 0; i < count; i++) {
        required += rows[i].shown;
        bytes += rows[i].shown ? strlen(rows[i].text) : 0;
    }
    for (size_t shown = required; shown < count; shown++) {
        if (shown >= required + OPTIONAL_ROWS_MIN && (shown >= BRIEF_ROWS || bytes >= BRIEF_BYTES))
            break;
        struct row *row = next_row_to_show(rows, count);
        row->shown = true;
        bytes += strlen(row->text);
    }
    for (size_t i = 0; i < count; i++)
        rows[i].shown |= (!i || rows[i - 1].shown) && (i + 1 == count || rows[i + 1].shown);
}

static void add_gap(struct lines *lines, struct lines left_out)
{
    const char *text = str("%s are left out.", str_counted(left_out.count, "row"));
    if (left_out.count)
        lines_add(lines, "..", text)->left_out = left_out;
}

struct lines timeline_rows(struct timeline *timeline)
{
    struct lines lines = {0}, left_out = {0};
    struct row *rows = NULL;
    size_t count = 0;
    stable_sort(timeline->events, timeline->count, sizeof *timeline->events, compare_numbers);
    fold_repetitions(timeline);
    for (size_t i = 0; i < timeline->count; i++) {
        const struct timeline_event *event = &timeline->events[i];
        if (!count || event->begins_row ||
            strcmp(str_at(rows[count - 1].at_ns), str_at(event->at_ns)) != 0) {
            rows = str_scope_grow(rows, count, sizeof *rows);
            rows[count++] = (struct row){
                .at_ns = event->at_ns, .text = "", .is_aside = timeline->part.kind == PART_LEADER};
        }
        struct row *row = &rows[count - 1];
        row->text = SENTENCES(row->text, with_full_stop(event->text));
        row->count = (uint32_t)max_u64(row->count, event->count);
        row->is_aside &= event->of_client;
        row->shown |= event->essential || event->notable || !is_brief(timeline->explain);
    }
    choose_rows(rows, count);
    for (size_t i = 0; i < count; i++) {
        if (!rows[i].shown) {
            lines_add(&left_out, str_at(rows[i].at_ns), rows[i].text);
            continue;
        }
        add_gap(&lines, left_out);
        left_out = (struct lines){0};
        lines_add(&lines, str_at(rows[i].at_ns), rows[i].text)->at_ns = rows[i].at_ns;
    }
    add_gap(&lines, left_out);
    return lines;
}
