#include "sim/scenario/strength.h"

static uint64_t probability_of(const struct item *item, const struct field *field)
{
    const uint64_t *probability = item_param(item, field->name, field->kind);
    return item_param_is_given(item, field->name) ? *probability : UINT64_MAX;
}

/* Compares the long times, because those depose a leader, and the mean hides them. */
static bool has_as_heavy_a_tail(const struct distribution *one, const struct distribution *other)
{
    uint64_t high_ns = distribution_high(other);
    return distribution_high(one) >= high_ns && distribution_share_above(one, high_ns / 2) >=
                                                    distribution_share_above(other, high_ns / 2);
}

static bool is_as_strong_in(const struct field *field, const struct item *one,
                            const struct item *other)
{
    const void *of_one = item_param(one, field->name, field->kind);
    const void *of_other = item_param(other, field->name, field->kind);
    const uint64_t *own = of_one, *wanted = of_other;
    if (field->kind == FIELD_DISTRIBUTION)
        return has_as_heavy_a_tail(of_one, of_other);
    if (field->kind == FIELD_PROBABILITY)
        return probability_of(one, field) >= probability_of(other, field);
    if (field->kind == FIELD_FACTOR)
        return *own >= *wanted;
    if (field->kind == FIELD_KINDS) /* 0 means all */
        return !*own || (*wanted && !(*wanted & ~*own));
    return true;
}

bool is_as_strong(const struct item *one, const struct item *other)
{
    if (one == other || one->action != other->action)
        return one == other;
    for (const struct field *field = one->action->fields; field->name; field++)
        if (!is_as_strong_in(field, one, other))
            return false;
    return true;
}
