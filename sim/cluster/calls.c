#include "sim/cluster/calls.h"

/* Zeroes the fields that finished client calls no longer need, so that they compress better. A
 * timed-out call keeps more fields, because it may still reach its node and be answered. */
static void clear_fields_of_ended_calls(void *rows)
{
    for (struct call *call = rows; call < (struct call *)rows + PACKED_PAGE; call++) {
        if (call->outcome == CALL_OK || call->outcome == CALL_REFUSED) {
            *call = (struct call){.outcome = CALL_OK, .answer = CALL_OK};
        } else if (call->outcome == CALL_UNKNOWN) {
            call->to = call->prefix = call->hint = call->key = 0;
            call->faults = (struct call_faults){0};
        }
    }
}

const struct row_type call_type = {sizeof(struct call), clear_fields_of_ended_calls, NULL};

void call_faults_add(struct call_faults *faults, uint32_t fault, uint32_t node, uint64_t delay_ns)
{
    if (delay_ns > faults->delay_ns) {
        faults->fault = fault;
        faults->node = (uint16_t)node;
    }
    faults->delay_ns += delay_ns;
}

struct call_faults call_faults_so_far(const struct cluster_state *cluster, const struct call *call)
{
    struct call_faults faults = call->faults;
    const struct fault_clock *clock = &cluster->calls->machines[call->to].clock;
    if (faults.awaits == AWAITS_FAULT) {
        call_faults_add(&faults, faults.holding, call->to, cluster->now_ns - faults.reading_ns);
        if (faults.lost) {
            faults.fault = faults.holding;
            faults.node = (uint16_t)call->to;
        }
    } else if (faults.awaits == AWAITS_NODE) {
        uint64_t delay_ns = fault_clock_read_ns(clock, cluster->now_ns) - faults.reading_ns;
        if (delay_ns == 0)
            return faults;
        uint64_t sent_ns = call_sent_ns(cluster, call);
        must(delay_ns <= cluster->now_ns - sent_ns);
        call_faults_add(&faults, fault_clock_main_fault(clock, sent_ns, cluster->now_ns), call->to,
                        delay_ns);
    }
    return faults;
}

uint64_t call_value(const struct cluster_state *cluster, const struct call *call)
{
    for (uint32_t at = call->prefix; at;) {
        struct prefix prefix = prefix_at(&cluster->calls->prefixes, at);
        if (prefix.command <= cluster->commands &&
            call_at(cluster, prefix.command)->key == call->key)
            return prefix.command;
        at = prefix.parent;
    }
    return 0;
}
