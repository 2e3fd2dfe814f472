#include "sim/explain/events.h"

#include <stdlib.h>

#include "sim/base/sorted.h"

void record_list_add(struct record_list *list, const struct record *record)
{
    list->items = make_room(list->items, &list->room, list->count + 1, sizeof *record);
    list->items[list->count++] = *record;
}

/* A broker keeps trying to register, so only the first refusal of each process is kept. */
static void keep(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct kept_events *events = state;
    (void)cluster;
    if (record->kind == RECORD_REGISTRATION_REFUSED) {
        if (raft_set_has(&events->refused, record->peer))
            return;
        raft_set_add(&events->refused, record->peer);
    } else if (record->kind == RECORD_STARTED || record->kind == RECORD_CRASHED) {
        raft_set_remove(&events->refused, record->node);
        record_list_add(&events->processes, record);
    } else if (record->kind == RECORD_COORDINATOR && record->detail != COORDINATOR_BLOCKS &&
               record->detail != COORDINATOR_UNBLOCKS) {
        return;
    }
    record_list_add(&events->all, record);
}

void kept_events_open(struct kept_events *events, const struct cluster_state *cluster)
{
    cluster_subscribe(cluster,
                      KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_LOCK_FAILED,
                            RECORD_TRANSFER_ABORTED, RECORD_BROKER_FENCED, RECORD_BROKER_UNFENCED,
                            RECORD_REGISTRATION_REFUSED, RECORD_TRUNCATED, RECORD_CACHE_LOST,
                            RECORD_ELECTOR_NOTE, RECORD_COORDINATOR, RECORD_PRODUCE_GIVEN_UP),
                      (struct subscription){.observe = keep, .state = events});
}

void kept_events_close(struct kept_events *events)
{
    free(events->all.items);
    free(events->processes.items);
}

const struct record *next_event(const struct kept_events *events, const uint8_t *kinds,
                                struct interval time, const struct record *previous)
{
    const struct record_list *all = &events->all;
    size_t i = previous ? (size_t)(previous - all->items) + 1 : 0;
    if (!previous && time.from_ns)
        i = COUNT_UP_TO(all->items, all->count, at_ns, time.from_ns - 1);
    for (; i < all->count && all->items[i].at_ns <= time.to_ns; i++)
        if (kinds_have(kinds, all->items[i].kind))
            return &all->items[i];
    return NULL;
}

uint64_t next_exit_ns(const struct kept_events *events, uint32_t node, uint64_t from_ns)
{
    for (size_t i = 0; i < events->processes.count; i++) {
        const struct record *one = &events->processes.items[i];
        if (one->kind == RECORD_CRASHED && one->node == node && one->at_ns >= from_ns)
            return one->at_ns;
    }
    return NS_MAX;
}

const struct record *exit_before(const struct kept_events *events, uint32_t node, uint64_t at_ns)
{
    const struct record_list *all = &events->processes;
    for (size_t i = COUNT_UP_TO(all->items, all->count, at_ns, at_ns); i-- > 0;)
        if (all->items[i].node == node)
            return all->items[i].kind == RECORD_CRASHED ? &all->items[i] : NULL;
    return NULL;
}
