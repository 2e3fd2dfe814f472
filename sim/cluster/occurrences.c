#include "sim/cluster/occurrences.h"

#include "raft/chance.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/retransmission.h"

/* Returns the flap's down phase `number`, given when the up phase before it began. */
static struct fault_occurrence down_phase(const struct deed *flap, uint64_t number, uint64_t up_ns)
{
    if (2 * number >= flap->turns)
        return (struct fault_occurrence){number, NS_MAX, NS_MAX};
    uint64_t from_ns = min_u64(up_ns + flap_phase_ns(flap, 2 * number), fault_end_ns(flap));
    uint64_t to_ns = min_u64(from_ns + flap_phase_ns(flap, 2 * number + 1), fault_end_ns(flap));
    return (struct fault_occurrence){number, from_ns, to_ns};
}

struct fault_occurrence fault_first_occurrence(const struct deed *fault)
{
    if (action_does(fault->action, EFFECT(FLAPS_LINKS)))
        return down_phase(fault, 0, fault->began_ns);
    return (struct fault_occurrence){0, fault->began_ns, fault_end_ns(fault)};
}

struct fault_occurrence fault_next_occurrence(const struct deed *fault,
                                              struct fault_occurrence previous)
{
    if (action_does(fault->action, EFFECT(FLAPS_LINKS)))
        return down_phase(fault, previous.number + 1, previous.to_ns);
    return (struct fault_occurrence){previous.number + 1, NS_MAX, NS_MAX};
}

static const void *parameter(const struct deed *fault, const char *name)
{
    return (const char *)fault->params + field_find(fault->action->fields, name)->offset;
}

/* Returns the longest backoff of a packet that is lost with the probability `loss`, a share of
 * 2^64. Like distribution_high, it leaves out the rarest 0.01 %. */
static uint64_t longest_backoff_ns(uint64_t loss, uint64_t limit_ns)
{
    uint64_t backoff_ns = RTO_MIN_NS;
    for (uint64_t again = chance_high(loss, loss);
         again > UINT64_MAX / 10000 && backoff_ns < limit_ns; again = chance_high(again, loss))
        backoff_ns *= 2;
    return min_u64(backoff_ns, limit_ns);
}

uint64_t occurrence_longest_delay_ns(const struct deed *fault, struct fault_occurrence occurrence)
{
    const uint64_t until_repaired = EFFECT(PAUSES) | EFFECT(HANGS_WRITES) | EFFECT(PARTITIONS) |
                                    EFFECT(CUTS_LINKS) | EFFECT(FLAPS_LINKS) |
                                    EFFECT(HOLDS_MESSAGES) | EFFECT(DROPS_MESSAGES) |
                                    EFFECT(STALLS_APPLY) | EFFECT(SILENCES_BROKER);
    const uint64_t delays_nothing = EFFECT(DUPLICATES) | EFFECT(CHANGES_CLOCK) |
                                    EFFECT(DAMAGES_PENDING) | EFFECT(FAKES_DURABILITY);
    const struct action *action = fault->action;
    uint64_t length_ns = occurrence.to_ns - occurrence.from_ns;
    if (action_does(action, until_repaired))
        return length_ns;
    if (action_does(action, EFFECT(LOSES_PACKETS)))
        return longest_backoff_ns(action->link_effect(fault->params).loss,
                                  min_u64(length_ns, NS_MAX / 2));
    if (action_does(action, EFFECT(DELAYS) | EFFECT(REORDERS)))
        return distribution_high(parameter(fault, "add"));
    if (action_does(action, EFFECT(SLOWS_WRITES)))
        return distribution_high(parameter(fault, "fsync"));
    if (action_does(action, EFFECT(SLOWS_STEPS))) {
        /* With a factor, a backlog of steps can grow for as long as the fault lasts. */
        const uint64_t *factor = parameter(fault, "factor");
        return max_u64(distribution_high(parameter(fault, "add")), *factor ? length_ns : 0);
    }
    return action_does(action, delays_nothing) ? 0 : NS_MAX;
}
