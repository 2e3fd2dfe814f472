#include "sim/observe/harms/slowdown.h"

#include "sim/cluster/sets.h"

static bool contains(const struct raft_set *whole, struct raft_set part)
{
    set_remove_all(&part, whole);
    return set_empty(&part);
}

static bool reaches_links(const struct deed *piece, struct raft_set from, struct raft_set to)
{
    return (contains(&piece->from, from) && contains(&piece->to, to)) ||
           (piece->both && contains(&piece->from, to) && contains(&piece->to, from));
}

static bool reaches_targets(const struct deed *piece, const struct deed *fault)
{
    if (!action_does(fault->action, EFFECTS_ON_LINKS))
        return contains(&piece->hit, fault->hit);
    return reaches_links(piece, fault->from, fault->to) &&
           (!fault->both || reaches_links(piece, fault->to, fault->from));
}

static uint64_t probability_of(const struct item *item, const struct field *field)
{
    const uint64_t *probability = item_param(item, field->name, field->kind);
    return item_param_is_given(item, field->name) ? *probability : UINT64_MAX;
}

/* Compares how often long times occur, because those depose a leader, and the mean hides them. */
static bool has_half_the_tail(const struct distribution *piece, const struct distribution *fault)
{
    uint64_t long_ns = distribution_high(fault) / 2;
    return distribution_share_above(piece, long_ns) >= distribution_share_above(fault, long_ns) / 2;
}

static bool parameter_matches(const struct field *field, const struct item *piece,
                              const struct item *fault)
{
    const void *of_piece = item_param(piece, field->name, field->kind);
    const void *of_fault = item_param(fault, field->name, field->kind);
    const uint64_t *own = of_piece, *wanted = of_fault;
    if (field->kind == FIELD_DISTRIBUTION)
        return has_half_the_tail(of_piece, of_fault);
    if (field->kind == FIELD_PROBABILITY)
        return probability_of(piece, field) >= probability_of(fault, field) / 2;
    if (field->kind == FIELD_FACTOR)
        return *own >= *wanted / 2;
    if (field->kind == FIELD_KINDS) /* 0 means all */
        return !*own || (*wanted && !(*wanted & ~*own));
    return true;
}

bool slowdown_matches(const struct scenario *scenario, const struct deed *piece,
                      const struct deed *fault)
{
    if (piece->action != fault->action || !reaches_targets(piece, fault))
        return false;
    if (piece->item == fault->item)
        return true;
    for (const struct field *field = fault->action->fields; field->name; field++)
        if (!parameter_matches(field, &scenario->items[piece->item], &scenario->items[fault->item]))
            return false;
    return true;
}

bool slowdown_lasted(const struct cluster_state *cluster, const struct deed *first,
                     const struct hindrance *cause, uint64_t at_ns)
{
    must(cause->from_ns >= cause->fault->began_ns);
    uint64_t onset_ns = cause->from_ns - cause->fault->began_ns, end_ns = fault_end_ns(first);
    for (uint32_t i = first->number + 1; i < cluster->deed_count && end_ns <= at_ns; i++) {
        const struct deed *piece = &cluster->deeds[i];
        if (piece->began_ns > min_u64(end_ns + onset_ns, at_ns))
            break;
        if (slowdown_matches(cluster->scenario, piece, cause->fault))
            end_ns = max_u64(end_ns, fault_end_ns(piece));
    }
    return end_ns > at_ns;
}
