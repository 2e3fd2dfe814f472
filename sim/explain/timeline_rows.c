/* Stores a timeline's events, and turns them into rows: sorted, folded and shortened. */
#include <string.h>

#include "sim/explain/timeline_parts.h"

enum { BRIEF_ROWS_MAX = 14, VERBOSE_ROWS_MAX = 60, FOLDED_MIN = 3 };

void timeline_add_event(struct timeline *timeline, struct timeline_event event)
{
    if (!*event.text)
        return;
    if (!event.kind)
        event.kind = event.at_ns == timeline->outage_end_ns ? "ended" : "event";
    timeline->events = str_scope_grow(timeline->events, timeline->count, sizeof *timeline->events);
    timeline->events[timeline->count++] = event;
}

void timeline_add_of_kind(struct timeline *timeline, const char *kind, uint64_t at_ns,
                          const char *text)
{
    timeline_add_event(timeline,
                       (struct timeline_event){.at_ns = at_ns, .text = text, .kind = kind});
}

void timeline_add(struct timeline *timeline, uint64_t at_ns, const char *text)
{
    timeline_add_of_kind(timeline, NULL, at_ns, text);
}

static int compare_events(const void *a, const void *b)
{
    return compare_numbers(&((const struct timeline_event *)a)->at_ns,
                           &((const struct timeline_event *)b)->at_ns);
}

/* Of an event that repeats, keeps the first, with a count, and the last. */
static void fold_repetitions(struct timeline *timeline)
{
    struct timeline_event *end = timeline->events + timeline->count;
    for (struct timeline_event *first = timeline->events; first < end; first++) {
        struct timeline_event *last = first;
        uint32_t count = 1;
        for (struct timeline_event *one = first + 1; first->text && one < end; one++) {
            if (!one->text || strcmp(one->text, first->text) != 0)
                continue;
            if (++count >= FOLDED_MIN)
                last->text = NULL;
            last = one;
        }
        if (count >= FOLDED_MIN)
            first->text = str("%s (%u times up to %s)", first->text, count, str_at(last->at_ns));
    }
}

struct row {
    size_t first, end; /* its events */
    const char *text;
    bool shown;
};

/* Marks the starts of the faults that end in this row. */
static void require_starts_of_faults(struct timeline *timeline, const struct row *row)
{
    for (size_t end = row->first; end < row->end; end++)
        for (size_t i = 0; timeline->events[end].ends_fault && i < end; i++)
            timeline->events[i].essential |=
                timeline->events[i].fault == timeline->events[end].fault;
}

/* Leaves out the middle of a long timeline, but for its essential rows. One row alone is never left
 * out. */
static void choose_rows(struct timeline *timeline, struct row *rows, size_t count)
{
    size_t half = is_brief(timeline->explain) ? BRIEF_ROWS_MAX / 2 : VERBOSE_ROWS_MAX / 2;
    for (size_t i = count; i-- > 0;) {
        rows[i].shown = i < half || i + half >= count;
        for (size_t event = rows[i].first; event < rows[i].end; event++)
            rows[i].shown |= timeline->events[event].essential;
        if (!rows[i].shown)
            continue;
        require_starts_of_faults(timeline, &rows[i]);
        if (i + 2 < count && rows[i + 2].shown && !rows[i + 1].shown) {
            timeline->events[rows[i + 1].first].essential = true;
            i += 2; /* That row may end a fault, so go over it again. */
        }
    }
}

static bool share_row(const struct timeline *timeline, const struct timeline_event *a,
                      const struct timeline_event *b)
{
    return strcmp(str_at(a->at_ns), str_at(b->at_ns)) == 0 &&
           (timeline->labels == LABEL_WITH_TIME || strcmp(a->kind, b->kind) == 0);
}

static void drop_folded_events(struct timeline *timeline)
{
    size_t kept = 0;
    for (size_t i = 0; i < timeline->count; i++)
        if (timeline->events[i].text)
            timeline->events[kept++] = timeline->events[i];
    timeline->count = kept;
}

struct lines timeline_rows(struct timeline *timeline)
{
    struct lines lines = {0};
    struct row *rows = NULL;
    size_t count = 0, left_out = 0;
    stable_sort(timeline->events, timeline->count, sizeof *timeline->events, compare_events);
    fold_repetitions(timeline);
    drop_folded_events(timeline);
    for (size_t i = 0; i < timeline->count; i++) {
        if (!count || !share_row(timeline, &timeline->events[i - 1], &timeline->events[i])) {
            rows = str_scope_grow(rows, count, sizeof *rows);
            rows[count++] = (struct row){.first = i, .text = ""};
        }
        rows[count - 1].text =
            SENTENCES(rows[count - 1].text, str("%s.", timeline->events[i].text));
        rows[count - 1].end = i + 1;
    }
    choose_rows(timeline, rows, count);
    for (size_t i = 0; i < count; i++) {
        const struct timeline_event *first = &timeline->events[rows[i].first];
        if (!rows[i].shown) {
            left_out++;
            continue;
        }
        if (left_out)
            lines_add(&lines, "..", str("%s are left out.", str_counted(left_out, "row")));
        left_out = 0;
        if (timeline->labels == LABEL_WITH_TIME)
            lines_add(&lines, str_at(first->at_ns), rows[i].text);
        else
            lines_add(&lines, first->kind, str("%s: %s", str_at(first->at_ns), rows[i].text));
    }
    return lines;
}
