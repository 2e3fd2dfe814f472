#include "sim/live/driver/state.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/cluster/world/node.h"

void live_fail(struct live *live, uint32_t host)
{
    const struct node_process *process = &live->processes[host];
    uint64_t first = process->line_count > LAST_LINES ? process->line_count - LAST_LINES : 0;
    for (uint64_t i = first; i < process->line_count && !live->facts.failed; i++) {
        text_escape(&live->facts.last_lines, process->last_lines[i % LAST_LINES]);
        text_add(&live->facts.last_lines, "\n");
    }
    live->facts.failed = live->world->stream.stopped = true;
}

struct unexpected_event *live_count_unexpected_event(struct live *live,
                                                     struct unexpected_event event)
{
    struct live_facts *facts = &live->facts;
    struct unexpected_event *known = facts->unexpected_events;
    for (size_t i = 0; i < facts->unexpected_count; i++, known++)
        if (known->node == event.node && known->peer == event.peer &&
            known->refusal == event.refusal &&
            (!*event.words || strcmp(known->words, event.words) == 0)) {
            known->count++;
            return known;
        }
    event.at_ns = live->world->state.now_ns;
    event.count = 1;
    facts->unexpected_events = make_room(facts->unexpected_events, &facts->unexpected_room,
                                         facts->unexpected_count + 1, sizeof event);
    facts->unexpected_events[facts->unexpected_count] = event;
    return &facts->unexpected_events[facts->unexpected_count++];
}

void live_mark_host_started(struct live *live, uint32_t id)
{
    struct node_process *process = &live->processes[id];
    if (process->phase != PROCESS_STARTS)
        return;
    process->phase = PROCESS_RUNS;
    if (id <= live->world->state.node_count)
        node_started(live->world,
                     &(struct event){.node = id, .number = live->world->nodes[id].processes});
}

bool live_send_write(struct live *live, uint32_t client, uint64_t id, uint32_t target)
{
    const struct scenario *scenario = live->world->state.scenario;
    uint64_t bytes = client <= scenario->client_count ? scenario->clients[client - 1].bytes : 0;
    char line[80];
    int size = snprintf(line, sizeof line, "write %" PRIu64 " %u %" PRIu64 "\n", id, target, bytes);
    return lab_send(live->lab, scenario->node_count + client, line, (size_t)size);
}
