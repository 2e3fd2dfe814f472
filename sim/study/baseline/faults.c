/* Compares the faults of two scenarios by their parsed values, so that spelling does not matter. */
#include <string.h>

#include "sim/scenario/bind.h"
#include "sim/study/baseline/baseline.h"

#define SAME(member) (a->member == b->member)

struct versions {
    const struct scenario *saved, *now;
};

// NOLINTNEXTLINE(misc-no-recursion): the parser limits JSON nesting to SCAN_DEPTH_MAX
static bool is_same_distribution(const struct distribution *a, const struct distribution *b)
{
    bool same = SAME(kind) && SAME(a) && SAME(b) && SAME(count);
    for (size_t i = 0; same && i < a->count; i++)
        same = (!a->samples || SAME(samples[i])) && (!a->upto || SAME(upto[i])) &&
               (!a->parts || is_same_distribution(&a->parts[i], &b->parts[i]));
    return same;
}

static bool is_same_condition(const struct condition *a, const struct condition *b)
{
    return SAME(given) && SAME(kind) && SAME(count) && SAME(node);
}

/* ---- targets ---- */

static bool is_same_set(struct raft_set a, struct raft_set b)
{
    return memcmp(&a, &b, sizeof a) == 0;
}

static bool is_same_partition(struct versions both, uint32_t saved, uint32_t now)
{
    uint32_t saved_topic = both.saved->topic_of[saved], topic = both.now->topic_of[now];
    return matching_topic(both.saved, saved_topic, both.now) == topic &&
           saved - both.saved->topics[saved_topic].first == now - both.now->topics[topic].first;
}

static bool is_same_target(struct versions both, const struct target *a, const struct target *b)
{
    bool of_partition = a->kind == TARGET_PARTITION_LEADER ||
                        a->kind == TARGET_PARTITION_FOLLOWERS || target_draws_replica(a->kind);
    return SAME(kind) && SAME(item) && is_same_set(a->nodes, b->nodes) &&
           (!of_partition || is_same_partition(both, a->partition, b->partition));
}

static struct raft_set named_nodes(const struct targets *targets)
{
    struct raft_set all = {0};
    for (uint32_t i = 0; i < targets->count; i++) {
        const struct raft_set *nodes = &targets->items[i].nodes;
        for (uint32_t id = raft_set_next(nodes, 0); id; id = raft_set_next(nodes, id))
            raft_set_add(&all, id);
    }
    return all;
}

static bool are_same_targets(struct versions both, const struct targets *a, const struct targets *b)
{
    if (targets_are_named(a) && targets_are_named(b))
        return is_same_set(named_nodes(a), named_nodes(b));
    bool same = SAME(count);
    for (uint32_t i = 0; same && i < a->count; i++)
        same = is_same_target(both, &a->items[i], &b->items[i]);
    return same;
}

static bool are_same_sides(struct versions both, const struct sides *a, const struct sides *b)
{
    bool same = SAME(count);
    for (uint32_t i = 0; same && i < a->count; i++)
        same = are_same_targets(both, &a->items[i], &b->items[i]);
    return same;
}

/* ---- the parameters of an action ---- */

static bool are_same_options(const struct option_changes *a, const struct option_changes *b)
{
    static const struct option_changes none = {0};
    a = a ? a : &none;
    b = b ? b : &none;
    bool same = SAME(count) && SAME(preset);
    for (uint32_t i = 0; same && i < a->count; i++)
        same = SAME(items[i].field) && SAME(items[i].bits) && SAME(items[i].high);
    return same;
}

static bool are_same_brokers(const struct broker_list *a, const struct broker_list *b)
{
    return SAME(count) && memcmp(a->items, b->items, a->count * sizeof *a->items) == 0;
}

static bool is_same_value(struct versions both, const struct field *field, const void *a,
                          const void *b)
{
    switch (field->kind) {
    case FIELD_BOOL:
        return *(const bool *)a == *(const bool *)b;
    case FIELD_CHOICE:
        return *(const uint32_t *)a == *(const uint32_t *)b;
    case FIELD_COUNT:
    case FIELD_INTEGER:
    case FIELD_DURATION:
    case FIELD_SIGNED_DURATION:
    case FIELD_PROBABILITY:
    case FIELD_FACTOR:
    case FIELD_KINDS:
        return memcmp(a, b, sizeof(uint64_t)) == 0;
    case FIELD_DISTRIBUTION:
        return is_same_distribution(a, b);
    case FIELD_TARGETS:
        return are_same_targets(both, a, b);
    case FIELD_SIDES:
        return are_same_sides(both, a, b);
    case FIELD_OPTIONS:
        return are_same_options(*(struct option_changes *const *)a,
                                *(struct option_changes *const *)b);
    case FIELD_SPECIAL:
        if (field->read == bind_topic)
            return matching_topic(both.saved, *(const uint32_t *)a, both.now) ==
                   *(const uint32_t *)b;
        if (field->read == bind_brokers)
            return are_same_brokers(a, b);
        return field->read == bind_command_size && memcmp(a, b, sizeof(uint64_t)) == 0;
    case FIELD_TEXT:
    case FIELD_RTT:
    case FIELD_NODES:
    case FIELD_RANGE:
        break; /* no action has such a parameter */
    }
    return false;
}

/* Returns true if the targets are omitted, or are the one word that is the field's default. */
static bool are_default_targets(const struct field *field, const struct targets *targets)
{
    enum target_kind kind = targets->count == 1 ? targets->items[0].kind : TARGET_NODES;
    const char *word = kind == TARGET_ALL ? "all" : kind == TARGET_LEADER ? "leader" : NULL;
    return targets->count == 0 || (word && field->omitted && strcmp(word, field->omitted) == 0);
}

static bool has_same_as(const struct targets *targets, size_t position)
{
    for (uint32_t i = 0; targets && i < targets->count; i++)
        if (targets->items[i].kind == TARGET_SAME_AS && targets->items[i].item == position)
            return true;
    return false;
}

/* Returns true if another item refers to this one with "same-as". */
static bool is_referred_to(const struct scenario *scenario, const struct item *item)
{
    size_t position = (size_t)(item - scenario->items);
    bool found = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *other = &scenario->items[i];
        for (const struct field *field = other->action->fields; field && field->name; field++) {
            const struct sides *sides = item_param(other, field->name, FIELD_SIDES);
            found |= has_same_as(item_param(other, field->name, FIELD_TARGETS), position);
            for (uint32_t side = 0; sides && side < sides->count; side++)
                found |= has_same_as(&sides->items[side], position);
        }
    }
    return found;
}

static bool is_default_blocking(const struct scenario *scenario, const char *choice)
{
    enum sync_blocks blocks = strcmp(choice, "node") == 0 ? SYNC_BLOCKS_NODE : SYNC_BLOCKS_WRITES;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (sync_blocks_of(scenario, &scenario->nodes[id].host) != blocks)
            return false;
    return true;
}

/* An omitted parameter is parsed as zero, which may stand for another value. Returns true if such a
 * parameter is omitted or has that value. A factor of 1 is no such value: it gives a step that took
 * no time a usual length. */
static bool has_implied_value(const struct scenario *scenario, const struct item *item,
                              const struct field *field)
{
    static const struct distribution reordering = {DISTRIBUTION_UNIFORM, .b = 10 * NS_PER_MS};
    const void *value = item_param(item, field->name, field->kind);
    if (field->required)
        return false;
    if (field->given && !item_param_is_given(item, field->name))
        return true;
    /* "same-as" means a link's "from" if that is written out, and otherwise its "to". */
    if (field->kind == FIELD_TARGETS && strcmp(field->name, "from") == 0 &&
        is_referred_to(scenario, item))
        return ((const struct targets *)value)->count == 0;
    if (field->kind == FIELD_TARGETS)
        return are_default_targets(field, value);
    if (field->kind == FIELD_PROBABILITY)
        return *(const uint64_t *)value == UINT64_MAX;
    if (field->kind == FIELD_COUNT)
        return !field->given && *(const uint64_t *)value <= field->low;
    if (field->kind == FIELD_DISTRIBUTION)
        return action_does(item->action, EFFECT(REORDERS)) &&
               is_same_distribution(value, &reordering);
    return strcmp(field->name, "blocks") == 0 &&
           is_default_blocking(scenario, field->choices[*(const uint32_t *)value]);
}

static bool have_same_params(struct versions both, const struct item *a, const struct item *b)
{
    for (const struct field *field = a->action->fields; field && field->name; field++) {
        bool implied = has_implied_value(both.saved, a, field);
        if (implied != has_implied_value(both.now, b, field))
            return false;
        if (!implied && !is_same_value(both, field, item_param(a, field->name, field->kind),
                                       item_param(b, field->name, field->kind)))
            return false;
    }
    return true;
}

/* ---- items ---- */

static bool have_same_times(struct versions both, const struct item *a, const struct item *b)
{
    bool repeat_to_end = both.saved->duration_given && both.now->duration_given &&
                         a->until_ns >= both.saved->duration_ns &&
                         b->until_ns >= both.now->duration_ns;
    return SAME(at_given) && SAME(for_given) && SAME(from_ns) &&
           (SAME(until_ns) || repeat_to_end) && is_same_condition(&a->when, &b->when) &&
           is_same_distribution(&a->at, &b->at) && is_same_distribution(&a->after, &b->after) &&
           is_same_distribution(&a->length, &b->length) &&
           is_same_distribution(&a->every, &b->every);
}

/* The id counts, because it seeds the item's random choices. "planned" only affects advice. */
static bool is_same_item(struct versions both, const struct item *a, const struct item *b)
{
    return SAME(action) && SAME(key) && SAME(optional) && SAME(skip) && SAME(waits_for_leader) &&
           SAME(waits_for_health) && SAME(healthy_for_ns) && SAME(until_repaired) &&
           SAME(max_down) && have_same_times(both, a, b) && have_same_params(both, a, b);
}

/* Returns the item at that position of "chaos" or "timeline", or NULL after the last. */
static const struct item *item_at(const struct scenario *scenario, bool chaos, uint32_t position)
{
    uint32_t first = 0;
    while (first < scenario->item_count && scenario->items[first].chaos != chaos)
        first++;
    uint32_t at = first + position;
    return at < scenario->item_count && scenario->items[at].chaos == chaos ? &scenario->items[at]
                                                                           : NULL;
}

static bool have_same_items(struct versions both, bool chaos)
{
    for (uint32_t i = 0;; i++) {
        const struct item *a = item_at(both.saved, chaos, i), *b = item_at(both.now, chaos, i);
        if (!a || !b)
            return !a && !b;
        if (!is_same_item(both, a, b))
            return false;
    }
}

uint32_t baseline_changed_faults(const struct scenario *saved, const struct scenario *now)
{
    const struct versions both = {saved, now};
    const struct scenario *a = saved, *b = now;
    bool same_end =
        is_same_condition(&a->until, &b->until) && SAME(until_failover) && SAME(recovered_ns);
    return (SAME(duration_given) && SAME(duration_ns) ? 0 : CHANGED_DURATION) |
           (have_same_items(both, false) ? 0 : CHANGED_TIMELINE) |
           (have_same_items(both, true) ? 0 : CHANGED_CHAOS) | (same_end ? 0 : CHANGED_UNTIL);
}
