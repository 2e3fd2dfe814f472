#include "sim/observe/judge/contract.h"

#include <stdarg.h>

#include "sim/base/str.h"

/* Returns the partition's state before and after the change that the elector has just proposed. */
struct proposed_change proposed_change_of(const struct cluster_state *cluster,
                                          const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    uint32_t partition = (uint32_t)record->index;
    return (struct proposed_change){view, &own_elector_of(cluster)->before,
                                    &view->intended.partitions[partition], partition,
                                    metadata_bit(view->applied->layout, partition, record->peer)};
}

bool was_isr_change_requested(const struct proposed_change *change, uint16_t added,
                              uint16_t removed)
{
    const struct view_isr_request *requests = change->view->partitions[change->partition].requests;
    for (const struct view_isr_request *one = requests; one < requests + VIEW_ISR_REQUESTS; one++)
        if (one->isr && one->broker == change->before->leader &&
            one->partition_epoch == change->before->partition_epoch && !(added & ~one->isr) &&
            !(removed & one->isr))
            return true;
    return false;
}

const char *broker_name_with_id(const struct cluster_state *cluster, uint32_t broker)
{
    return str("%s (broker %u)", node_name(cluster, broker), broker);
}

const char *partition_name_with_id(const struct cluster_state *cluster, uint32_t partition)
{
    return str("%s (partition %u)", partition_name(cluster->scenario, partition), partition);
}

const char *first_replica_name_with_id(const struct cluster_state *cluster, uint32_t partition,
                                       uint16_t set)
{
    must(set != 0);
    return broker_name_with_id(cluster,
                               metadata_first(&cluster->scenario->layout, partition, 0, set));
}

bool is_handling_heartbeat_from(const struct cluster_state *cluster, uint32_t broker)
{
    const struct elector_input *input = own_elector_of(cluster)->input;
    return input->kind == ELECTOR_HEARTBEAT && input->broker == broker;
}

bool is_broker_alive_and_not_stopping(const struct controller_view *view, uint32_t broker)
{
    const struct view_broker *known = &view->brokers[broker];
    return known->newest && known->heartbeat.incarnation == known->newest &&
           !known->sessions[known->newest % VIEW_INCARNATIONS].has_stopped &&
           view->now_ns - known->heartbeat.now_ns < view->options->timeout_ns;
}

/* ---- commands that are due ---- */

void deadlines_close(void *state)
{
    struct deadlines *deadlines = state;
    for (size_t i = 0; i < deadlines->count; i++)
        deallocate(deadlines->items[i].starting_call);
    deallocate(deadlines->items);
}

/* Allocates one inactive deadline per node and per broker or partition, for a new run. */
void deadlines_open(void *state, const struct cluster_state *cluster)
{
    struct deadlines *deadlines = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    deadlines_close(deadlines);
    deadlines->per_node = max_u64(layout->partition_count, layout->broker_count + 1);
    deadlines->count = (cluster->scenario->node_count + 1) * deadlines->per_node;
    deadlines->items = allocate(deadlines->count, sizeof *deadlines->items);
}

const struct deadline *deadline_update_and_get_overdue(void *state,
                                                       const struct cluster_state *cluster,
                                                       const struct record *record,
                                                       struct deadline_update update)
{
    const struct deadlines *deadlines = state;
    const struct controller_view *view = view_of(cluster, record);
    struct deadline *deadline =
        &deadlines->items[record->node * deadlines->per_node + update.subject];
    deadline->is_open &=
        update.is_due && deadline->round == view->round && deadline->stamp == update.stamp;
    if (!deadline->is_open && update.is_due && update.starts) {
        *deadline = (struct deadline){true, view->round, update.stamp, view->idle_ns,
                                      deadline->starting_call
                                          ? deadline->starting_call
                                          : allocate(1, sizeof *deadline->starting_call)};
        *deadline->starting_call = exchange_describe(cluster, &own_elector_of(cluster)->source);
    }
    bool is_late = deadline->is_open && view->idle_ns - deadline->idle_ns > view_grace_ns(view);
    return is_late && view_is_idle(view) && view->wake_ns > view->now_ns ? deadline : NULL;
}

/* Reports a violation of `rule`. The message is `what` (a printf format), followed by how long ago
 * the command was due. The run's first violation also blames the call that started the deadline. */
void deadline_store_violation(const struct cluster_state *cluster, const struct invariant *rule,
                              const struct deadline *deadline, const char *what, ...)
{
    struct text words = {0};
    va_list arguments;
    va_start(arguments, what);
    text_add_list(&words, what, arguments);
    va_end(arguments);
    bool was_broken = cluster->stream->judge.broken;
    if (own_elector_of(cluster)->views[deadline->starting_call->node].was_dropped)
        text_add(&words, " (this controller has had a \"dropped\" call)");
    cluster_break(cluster, rule->name, deadline->starting_call->node, 0,
                  "%s; that was due %s ago, at this call", text_of(&words),
                  short_span(cluster->now_ns - deadline->starting_call->at_ns).text);
    if (!was_broken && cluster->stream->judge.broken)
        cluster->stream->blamed = *deadline->starting_call;
    text_close(&words);
}
