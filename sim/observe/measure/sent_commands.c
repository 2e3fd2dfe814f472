#include "sim/observe/measure/sent_commands.h"

#include <string.h>

/* An outage that never ends must not fill the memory. The oldest commands are the ones to keep,
 * since they have waited longest. */
enum { OUTSTANDING_MAX = 1 << 14 };

bool sent_commands_make_room(struct sent_commands *queue)
{
    size_t count = queue->end - queue->first;
    if (queue->first > count) {
        memcpy(queue->items, queue->items + queue->first, count * sizeof *queue->items);
        queue->first = 0;
        queue->end = count;
        return true;
    }
    if (count >= OUTSTANDING_MAX)
        return false;
    queue->items = make_room(queue->items, &queue->room, queue->end + 1, sizeof *queue->items);
    return true;
}

/* Returns the position of the first command after `id`. Callers ask about recent commands. */
static size_t position_after(const struct sent_commands *queue, uint64_t id)
{
    size_t at = queue->end;
    while (at > queue->first && queue->items[at - 1].id > id)
        at--;
    return at;
}

struct sent_command sent_commands_withdraw(struct sent_commands *queue, uint64_t id)
{
    size_t next = position_after(queue, id);
    if (next == queue->first || queue->items[next - 1].id != id)
        return (struct sent_command){0};
    const struct sent_command command = queue->items[next - 1];
    if (next < queue->end)
        queue->items[next].previous_ns = command.previous_ns;
    memmove(queue->items + next - 1, queue->items + next, (queue->end - next) * sizeof command);
    queue->end--;
    return command;
}

uint64_t sent_commands_next_ns(const struct sent_commands *queue, uint64_t id)
{
    size_t next = position_after(queue, id);
    return next < queue->end ? queue->items[next].sent_ns : NS_MAX;
}
