#include "sim/explain/flights.h"

#include <stdlib.h>

#include "sim/base/base.h"

static int compare_message_ids(const void *a, const void *b)
{
    const struct record *one = a, *other = b;
    return (one->value > other->value) - (one->value < other->value);
}

static void drop_finished_messages(struct flights *flights)
{
    size_t kept = 0;
    for (size_t i = 0; i < flights->count; i++)
        if (flights->items[i].node)
            flights->items[kept++] = flights->items[i];
    flights->count = kept;
    flights->ended = 0;
}

void track_message_in_flight(struct flights *flights, const struct record *record)
{
    if (!record->node || !record->peer)
        return;
    if (record->kind == RECORD_SENT) {
        flights->items =
            make_room(flights->items, &flights->room, flights->count + 1, sizeof *flights->items);
        flights->items[flights->count++] = *record;
        return;
    }
    struct record *sent = flights->count ? bsearch(record, flights->items, flights->count,
                                                   sizeof *sent, compare_message_ids)
                                         : NULL;
    if (!sent || !sent->node)
        return;
    sent->node = 0;
    if (2 * ++flights->ended > flights->count)
        drop_finished_messages(flights);
}
