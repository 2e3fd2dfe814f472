/* Remembers when a client that gets no replies sent each command that has yet to be committed. */
#ifndef SIM_OBSERVE_MEASURE_SENT_COMMANDS_H
#define SIM_OBSERVE_MEASURE_SENT_COMMANDS_H

#include "sim/base/base.h"

struct sent_command {
    uint64_t id, sent_ns;
    uint64_t previous_ns;  /* when the client sent the command before it */
    uint64_t led_since_ns; /* since when a leader had worked by then; `sent_ns` if none did */
};

/* A queue, oldest first. {0} is empty. */
struct sent_commands {
    struct sent_command *items;
    size_t first, end, room;
};

/* Makes room for one more command. Returns false if the queue has reached its limit. */
bool sent_commands_make_room(struct sent_commands *queue);
/* Removes one command, as if it had never been sent. The result's `id` is 0 if it was not there. */
struct sent_command sent_commands_withdraw(struct sent_commands *queue, uint64_t id);

/* Adds the client's newest command, unless too many are outstanding. */
static inline void sent_commands_add(struct sent_commands *queue, struct sent_command command)
{
    if (queue->end < queue->room || sent_commands_make_room(queue))
        queue->items[queue->end++] = command;
}

/* Removes a committed command and all earlier ones. Returns NULL if it was not there, as when a
 * later one was committed first. The result is valid until the next command is added. */
static inline const struct sent_command *sent_commands_commit(struct sent_commands *queue,
                                                              uint64_t id)
{
    const struct sent_command *last = NULL;
    while (queue->first < queue->end && queue->items[queue->first].id <= id)
        last = &queue->items[queue->first++];
    if (queue->first == queue->end)
        queue->first = queue->end = 0;
    return last && last->id == id ? last : NULL;
}

/* Returns when the first remaining command after `id` was sent, or NS_MAX. */
uint64_t sent_commands_next_ns(const struct sent_commands *queue, uint64_t id);

#endif
