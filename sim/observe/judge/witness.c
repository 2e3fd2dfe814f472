#include "sim/observe/judge/witness.h"

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct witness *witness = state;
    struct history *history = &witness->history;
    if (record->kind == RECORD_CALLED)
        history_called(history, record->value, (uint32_t)record->index,
                       record->detail == CALL_READ);
    else if (record->detail == CALL_OK)
        witness->last =
            history_answered(history, record->value, witness_call(cluster, record)->prefix);
    else if (record->detail == CALL_REFUSED)
        witness->last = history_refused(history, record->value);
    else {
        history_given_up(history, record->value);
        witness->last = (struct history_fault){0};
    }
}

void witness_open(const struct cluster_state *cluster)
{
    if (!cluster->calls || !cluster_knows(cluster, KNOWS_ANSWERS))
        return;
    if (!cluster->observers->witness)
        cluster->observers->witness = allocate(1, sizeof(struct witness));
    struct witness *witness = cluster->observers->witness;
    history_open(&witness->history, &cluster->calls->prefixes);
    witness->history.calls.keeps_all = cluster->calls->items.keeps_all;
    cluster_subscribe(cluster, KINDS(RECORD_CALLED, RECORD_ANSWERED),
                      (struct subscription){.observe = observe, .state = witness});
}

void witness_close(struct observers *observers)
{
    struct witness *witness = observers->witness;
    if (!witness)
        return;
    history_close(&witness->history);
    deallocate(witness);
    observers->witness = NULL;
}
