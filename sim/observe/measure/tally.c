#include <string.h>

#include "sim/observe/measure/metric.h"

void tally_open(struct tally *tally, uint32_t width)
{
    tally->width = width;
    tally->now = zeroed_room(tally->now, &tally->now_room, width, sizeof *tally->now);
}

void tally_mark(struct tally *tally, uint32_t mark)
{
    size_t at = (size_t)mark * tally->width;
    tally->marks =
        make_room(tally->marks, &tally->mark_room, at + tally->width, sizeof *tally->marks);
    memcpy(tally->marks + at, tally->now, tally->width * sizeof *tally->now);
}

static uint64_t count_at(const struct tally *tally, uint32_t which, uint32_t mark)
{
    return tally->marks[(size_t)mark * tally->width + which];
}

struct value tally_value(const struct tally *tally, uint32_t which, const struct period *period)
{
    uint64_t before = period->window ? count_at(tally, which, period->from_mark) : 0;
    return value_of((double)(count_at(tally, which, period->to_mark) - before));
}

struct value tally_at_end(const struct tally *tally, uint32_t which, const struct period *period)
{
    return value_of((double)count_at(tally, which, period->to_mark));
}

void tally_close(struct tally *tally)
{
    deallocate(tally->now);
    deallocate(tally->marks);
    *tally = (struct tally){0};
}

struct value tally_family_value(const void *state, const struct measures *measures, uint32_t row,
                                const struct period *period)
{
    (void)measures;
    return tally_value(state, row, period);
}
