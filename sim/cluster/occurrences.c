#include "sim/cluster/occurrences.h"

#include "sim/cluster/faults.h"

/* Returns the occurrence that ends the flap's phase `number`, which began at `from_ns`. */
static struct fault_occurrence end_of_phase(const struct deed *flap, uint64_t number,
                                            uint64_t from_ns)
{
    if (number >= flap->turns)
        return (struct fault_occurrence){number, NS_MAX};
    return (struct fault_occurrence){
        number, min_u64(from_ns + flap_phase_ns(flap, number), fault_end_ns(flap))};
}

struct fault_occurrence fault_first_occurrence(const struct deed *fault)
{
    if (action_does(fault->action, EFFECT(FLAPS_LINKS)))
        return end_of_phase(fault, 0, fault->began_ns);
    return (struct fault_occurrence){0, fault->began_ns};
}

struct fault_occurrence fault_next_occurrence(const struct deed *fault,
                                              struct fault_occurrence previous)
{
    uint64_t number = previous.number + 1;
    if (action_does(fault->action, EFFECT(FLAPS_LINKS)))
        return end_of_phase(fault, number, previous.at_ns);
    bool is_repair = number == 1 && fault_end_ns(fault) > fault->began_ns;
    return (struct fault_occurrence){number, is_repair ? fault_end_ns(fault) : NS_MAX};
}
