#include "sim/observe/judge/contract.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct proposed_change proposed_change_of(const struct cluster_state *cluster,
                                          const struct record *record)
{
    const struct controller_view *view = view_of(cluster, record);
    uint32_t partition = (uint32_t)record->index;
    return (struct proposed_change){view, &own_elector_of(cluster)->before,
                                    &view->intended.partitions[partition], partition,
                                    metadata_bit(view->applied->layout, partition, record->peer)};
}

struct contract_name contract_broker(const struct cluster_state *cluster, uint32_t broker)
{
    struct contract_name name;
    snprintf(name.text, sizeof name.text, "%.30s (broker %u)", node_name(cluster, broker), broker);
    return name;
}

struct contract_name contract_partition(const struct cluster_state *cluster, uint32_t partition)
{
    struct contract_name name;
    snprintf(name.text, sizeof name.text, "%.40s (partition %u)",
             partition_name(cluster->scenario, partition).text, partition);
    return name;
}

struct contract_name contract_replica(const struct cluster_state *cluster, uint32_t partition,
                                      uint16_t set)
{
    must(set != 0);
    return contract_broker(cluster, metadata_first(&cluster->scenario->layout, partition, 0, set));
}

bool contract_hears(const struct cluster_state *cluster, uint32_t broker)
{
    const struct elector_input *input = own_elector_of(cluster)->input;
    return input->kind == ELECTOR_HEARTBEAT && input->broker == broker;
}

bool contract_wants_to_join(const struct controller_view *view, uint32_t broker)
{
    const struct view_broker *known = &view->brokers[broker];
    return known->newest && known->heartbeat.incarnation == known->newest &&
           !known->sessions[known->newest % VIEW_INCARNATIONS].has_stopped &&
           view->now_ns - known->heartbeat.now_ns < view->options->timeout_ns;
}

/* ---- commands that are due ---- */

void duties_close(void *state)
{
    struct duties *duties = state;
    for (size_t i = 0; i < duties->count; i++)
        free(duties->items[i].first);
    free(duties->items);
}

void duties_open(void *state, const struct cluster_state *cluster)
{
    struct duties *duties = state;
    const struct metadata_layout *layout = &cluster->scenario->layout;
    duties_close(duties);
    duties->per_node = max_u64(layout->partition_count, layout->broker_count + 1);
    duties->count = (cluster->scenario->node_count + 1) * duties->per_node;
    duties->items = allocate(duties->count, sizeof *duties->items);
}

const struct duty *duty_overdue(void *state, const struct cluster_state *cluster,
                                const struct record *record, struct demand demand)
{
    const struct duties *duties = state;
    const struct controller_view *view = view_of(cluster, record);
    struct duty *duty = &duties->items[record->node * duties->per_node + demand.item];
    duty->is_open &= demand.is_due && duty->round == view->round && duty->stamp == demand.stamp;
    if (!duty->is_open && demand.is_due && demand.starts) {
        *duty = (struct duty){true, view->round, demand.stamp, view->idle_ns,
                              duty->first ? duty->first : allocate(1, sizeof *duty->first)};
        *duty->first = exchange_describe(cluster, &own_elector_of(cluster)->source);
    }
    bool is_late = duty->is_open && view->idle_ns - duty->idle_ns > view_grace_ns(view);
    return is_late && view_is_idle(view) && view->wake_ns > view->now_ns ? duty : NULL;
}

void duty_break(const struct cluster_state *cluster, const struct invariant *rule,
                const struct duty *duty, const char *what, ...)
{
    struct text words = {0};
    va_list arguments;
    va_start(arguments, what);
    text_add_list(&words, what, arguments);
    va_end(arguments);
    bool was_broken = cluster->stream->judge.broken;
    if (own_elector_of(cluster)->views[duty->first->node].was_dropped)
        text_add(&words, " (this controller has had a \"dropped\" call)");
    cluster_break(cluster, rule->name, duty->first->node, 0,
                  "%s; that was due %s ago, at this call", text_of(&words),
                  short_span(cluster->now_ns - duty->first->at_ns).text);
    if (!was_broken && cluster->stream->judge.broken)
        cluster->stream->blamed = *duty->first;
    text_close(&words);
}
