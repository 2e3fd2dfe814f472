/* What each member was around an outage, drawn in text: a line for each member. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/analysis/diagnose/parts.h"

enum { LANES_MAX = 9, COLUMNS_MAX = 180, TICK = 10 };

struct timeline {
    const struct story *story;
    uint64_t from_ns, step_ns;
    size_t columns, left;
};

/* The least of 1, 2, 5, 10, 20 .. ms that is not below `ns`. */
static uint64_t round_step(uint64_t ns)
{
    static const uint64_t digits[] = {1, 2, 5};
    for (uint64_t power = NS_PER_MS;; power *= 10)
        for (size_t i = 0; i < countof(digits); i++)
            if (digits[i] * power >= ns)
                return digits[i] * power;
}

static size_t column_of(const struct timeline *timeline, uint64_t at_ns)
{
    uint64_t after_ns = at_ns > timeline->from_ns ? at_ns - timeline->from_ns : 0;
    uint64_t column = after_ns / timeline->step_ns;
    return column < timeline->columns ? (size_t)column : timeline->columns;
}

/* A campaign keeps its column, however short it was. */
static void fill_lane(const struct timeline *timeline, const struct lane *lane, uint8_t *columns)
{
    size_t campaigned = SIZE_MAX;
    for (size_t i = 0; i < lane->count; i++) {
        const struct look_change *change = &lane->items[i];
        size_t from = column_of(timeline, change->at_ns);
        from += from == campaigned;
        for (size_t j = from; j < timeline->columns; j++)
            columns[j] = (uint8_t)change->look;
        bool campaigns = change->look == LOOK_CANDIDATE || change->look == LOOK_PRECANDIDATE;
        campaigned = campaigns && change->at_ns >= timeline->from_ns ? from : SIZE_MAX;
    }
}

static void draw_lane(const struct diagnosis *diagnosis, const struct timeline *timeline,
                      const struct member *member, uint32_t *shown)
{
    struct lane lane = lane_of(timeline->story, member);
    uint8_t columns[COLUMNS_MAX] = {LOOK_ABSENT};
    char line[COLUMNS_MAX + 1] = "";
    fill_lane(timeline, &lane, columns);
    for (size_t i = 0; i < timeline->columns; i++) {
        line[i] = columns[i] == LOOK_ABSENT ? ' ' : look_glyph(columns[i]);
        *shown |= UINT32_C(1) << columns[i];
    }
    free(lane.items);
    struct text text = {0};
    text_add(&text, "  %s", member_name(timeline->story->logs, member->id).text);
    text_column(&text, timeline->left, 1);
    fprintf(diagnosis->out, "%s%s%s\n", text_of(&text), line, member->has_log ? "" : " (no log)");
    text_close(&text);
}

static void draw_axis(const struct diagnosis *diagnosis, const struct timeline *timeline)
{
    struct text text = {0}, ticks = {0};
    for (size_t i = 0; i < timeline->columns; i += 2 * (size_t)TICK) {
        uint64_t at_ns = timeline->from_ns + i * timeline->step_ns;
        bool whole = timeline->step_ns * 2 * TICK % NS_PER_S == 0;
        text_column(&text, timeline->left + i, 1);
        text_add(&text, "%s",
                 clock_text((struct instant){at_ns, at_ns + (whole ? NS_PER_S : 0)}).text);
    }
    for (size_t i = 0; i < timeline->columns; i += TICK) {
        text_column(&ticks, timeline->left + i, 0);
        text_add(&ticks, "|");
    }
    fprintf(diagnosis->out, "%s\n%s\n", text_of(&text), text_of(&ticks));
    text_close(&text);
    text_close(&ticks);
}

static void draw_terms(const struct diagnosis *diagnosis, const struct timeline *timeline)
{
    const struct story *story = timeline->story;
    struct text text = {0};
    uint64_t highest = 0;
    text_add(&text, "  term");
    for (size_t i = 0; i < story->candidacy_count; i++) {
        const struct candidacy *candidacy = &story->candidacies[i];
        uint64_t at_ns = story->logs->facts[candidacy->at].point_ns;
        if (candidacy->prevote || candidacy->term <= highest)
            continue;
        highest = candidacy->term;
        size_t column = timeline->left + column_of(timeline, at_ns);
        if (at_ns < timeline->from_ns || column >= timeline->left + timeline->columns ||
            column <= text_width(text_of(&text)))
            continue;
        text_column(&text, column, 0);
        text_add(&text, "%" PRIu64, candidacy->term);
    }
    fprintf(diagnosis->out, "%s\n", text_of(&text));
    text_close(&text);
}

static void print_legend(const struct diagnosis *diagnosis, uint32_t shown)
{
    struct text text = {0};
    for (enum look look = 0; look < LOOK_COUNT; look++)
        if (shown >> look & 1)
            text_add(&text, "%s%c %s", text.count ? "   " : "  ", look_glyph(look),
                     look_name(look));
    fprintf(diagnosis->out, "%s\n", text_of(&text));
    text_close(&text);
}

void page_timeline(const struct diagnosis *diagnosis, const struct loss *loss)
{
    enum { MARGINS = 20, BEFORE = 8 };
    const struct logs *logs = diagnosis->story->logs;
    struct timeline timeline = {.story = diagnosis->story, .left = 12};
    uint32_t shown = 0;
    size_t lanes = 0;
    size_t room = diagnosis->columns - timeline.left - 10;
    timeline.columns = (room < COLUMNS_MAX ? room : COLUMNS_MAX) / TICK * TICK;
    uint64_t long_ns = elected_instant(diagnosis->story, loss).high_ns - loss->low_ns;
    if (!loss->after && long_ns < diagnosis->story->election_ns)
        long_ns = diagnosis->story->election_ns;
    timeline.step_ns = round_step(long_ns / (timeline.columns - MARGINS) + 1);
    uint64_t tick_ns = TICK * timeline.step_ns;
    timeline.from_ns = (loss->low_ns - BEFORE * timeline.step_ns) / tick_ns * tick_ns;
    print_title(diagnosis, "THE OUTAGE");
    fprintf(diagnosis->out, " AT %s, one column = %s\n", clock_text(lost_instant(loss)).text,
            short_duration(timeline.step_ns).text);
    draw_axis(diagnosis, &timeline);
    draw_terms(diagnosis, &timeline);
    for (size_t i = 0; i < logs->member_count && lanes < LANES_MAX; i++)
        if (logs->members[i].has_log || logs->members[i].is_voter) {
            draw_lane(diagnosis, &timeline, &logs->members[i], &shown);
            lanes++;
        }
    print_legend(diagnosis, shown & ~(UINT32_C(1) << LOOK_ABSENT));
}
