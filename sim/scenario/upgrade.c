/* A preset in "set" or in "overrides" gives a node the options that it would have if cluster.raft
 * named that preset: the preset's own, then the keys of cluster.raft, of the node's overrides, and
 * of each "set" so far. Only cluster.raft chooses the transport, clients and elector. */
#include <string.h>

#include "sim/scenario/append_limit.h"
#include "sim/scenario/read.h"
#include "sim/scenario/versions.h"

/* Returns the user's changes, without the preset's. The result borrows its items. */
static struct option_changes own_changes(const struct option_changes *changes)
{
    return (struct option_changes){.count = changes->count - changes->preset_count,
                                   .items = changes->items + changes->preset_count};
}

bool read_raft_by_preset(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    if (!cJSON_IsObject(value))
        return refuse_got(reader, value, "an object {preset: Raft options}");
    bool ok = true;
    for (const cJSON *keys = value->child; keys && should_continue(reader, ok); keys = keys->next) {
        const struct preset *preset = preset_find(keys->string);
        struct option_changes changes = {0};
        if (!preset || strcmp(preset->name, keys->string) != 0)
            ok = refuse_key(reader, keys, "expected the full name of a preset, such as \"%s\"",
                            preset ? preset->name : "etcd-3.6");
        ok &= bind_changes(reader, keys, RAFT_BOUND_FIELDS, &changes);
        if (changes.preset)
            ok = refuse_key(reader, json_member(keys, "preset"),
                            "the enclosing key already names the preset; remove this one");
        options_close(&changes);
    }
    return ok;
}

/* ---- the user's keys of one node ---- */

/* The Raft options that the user gave a node, in the order in which they apply. */
struct user_keys {
    struct option_change *changes;
    const cJSON **values; /* where each was written */
    size_t count, change_room, value_room;
    size_t latest; /* the first key of the last object */
};

static void close_keys(struct user_keys *keys)
{
    deallocate(keys->changes);
    deallocate(keys->values);
}

static void add_keys(struct user_keys *keys, const cJSON *object,
                     const struct option_changes *changes)
{
    const struct option_changes own = own_changes(changes);
    size_t count = keys->count + own.count;
    keys->changes = make_room(keys->changes, &keys->change_room, count, sizeof *keys->changes);
    keys->values = make_room(keys->values, &keys->value_room, count, sizeof(const cJSON *));
    keys->latest = keys->count;
    for (uint32_t i = 0; i < own.count; i++) {
        keys->changes[keys->count] = own.items[i];
        keys->values[keys->count++] = json_member(object, own.items[i].field->name);
    }
}

/* Skips an invalid object, whose errors were reported when it was first read. */
static void add_keys_of_object(struct reader *quiet, struct user_keys *keys, const cJSON *object,
                               const struct field *others)
{
    struct option_changes changes = {0};
    if (object && bind_changes(quiet, object, others, &changes))
        add_keys(keys, object, &changes);
    options_close(&changes);
}

/* Returns the keys of cluster.raft and of the node's overrides up to `last`, which may be NULL. */
static struct user_keys keys_of_cluster(const struct reader *reader, const struct preset *preset,
                                        uint32_t id, const cJSON *last)
{
    struct error ignored;
    struct reader quiet = {.json = reader->json, .scenario = reader->scenario, .error = &ignored};
    struct user_keys keys = {0};
    const cJSON *cluster = json_member(reader->json->root, "cluster");
    const cJSON *overrides = json_member(cluster, "overrides");
    const cJSON *own = json_member(json_member(cluster, BY_PRESET_KEY), preset->name);
    add_keys_of_object(&quiet, &keys, own ? own : json_member(cluster, "raft"), RAFT_BOUND_FIELDS);
    for (const cJSON *one = overrides ? overrides->child : NULL; one;
         one = one == last ? NULL : one->next) {
        struct raft_set nodes;
        if (bind_name(&quiet, one, one->string, &nodes) && raft_set_has(&nodes, id))
            add_keys_of_object(&quiet, &keys, one, override_fields);
    }
    return keys;
}

static struct node_options options_with_keys(const struct preset *preset,
                                             const struct user_keys *keys, size_t count)
{
    struct node_options options = preset_options(preset);
    options_apply(&options,
                  &(struct option_changes){.count = (uint32_t)count, .items = keys->changes});
    return options;
}

static bool is_given_again(const struct user_keys *keys, size_t index, size_t count)
{
    for (size_t i = index + 1; i < count; i++)
        if (keys->changes[i].field == keys->changes[index].field)
            return true;
    return false;
}

/* Do the first `count` keys fit the preset? Only the last object's keys can contradict each other;
 * earlier ones are overridden like a preset's. */
static bool keys_fit(const struct preset *preset, const struct user_keys *keys, size_t count,
                     struct error *why)
{
    const struct node_options options = options_with_keys(preset, keys, count);
    struct option_changes in_force = {.items = allocate(count + 1, sizeof *in_force.items)};
    for (size_t i = 0; i < count; i++) {
        if (is_given_again(keys, i, count))
            continue;
        in_force.items[in_force.count++] = keys->changes[i];
        in_force.preset_count += i < keys->latest;
    }
    bool fit = options_check(&options, &in_force, why);
    options_close(&in_force);
    return fit;
}

/* Refuses the key from which on the options make no sense. `object` names the preset. */
static bool check_keys(const struct reader *reader, const cJSON *object,
                       const struct user_keys *keys)
{
    const struct preset *preset = preset_named_in(object);
    struct error why, earlier;
    size_t count = keys->count;
    if (keys_fit(preset, keys, count, &why))
        return true;
    must(count > 0); /* every preset is valid */
    while (count > 1 && !keys_fit(preset, keys, count - 1, &earlier))
        count--;
    struct place place;
    json_place(reader->json, object, false, &place);
    return refuse_key(reader, keys->values[count - 1],
                      "\"%s\" does not fit the preset %s from %s: %s",
                      keys->changes[count - 1].field->name, preset->name, place.path, why.text);
}

bool upgrade_by_override(struct reader *reader, const cJSON *override, uint32_t id,
                         struct node_options *options)
{
    const struct preset *preset = preset_named_in(override);
    struct user_keys keys = keys_of_cluster(reader, preset, id, override);
    bool ok = check_keys(reader, override, &keys);
    *options = options_with_keys(preset, &keys, keys.count);
    close_keys(&keys);
    return ok;
}

/* ---- the orders in which restarts may reach a node ---- */

/* An item with "set" that may reach the node. */
struct restart {
    const cJSON *set;
    const struct option_changes *changes;
    uint64_t earliest_ns, latest_ns;
    bool is_certain; /* it names the node and a time */
    bool is_taken;   /* it is in the order that is being checked */
};

struct orders {
    const struct reader *reader;
    uint32_t id;
    struct restart *restarts;
    uint32_t *taken; /* positions in `restarts` */
    uint32_t count, taken_count;
};

/* A key and a preset that it does not fit come from at most two items. */
enum { UNCERTAIN_MAX = 2 };

const struct option_changes *item_changes(const struct item *item)
{
    struct option_changes *const *changes = item_param(item, "set", FIELD_OPTIONS);
    return changes ? *changes : NULL;
}

static void add_restart(struct orders *orders, const struct item *item, const cJSON *set)
{
    bool is_named = false, may_be_chosen = false;
    for (uint32_t i = 0; i < item->subject->count; i++) {
        const struct target *target = &item->subject->items[i];
        if (target->kind == TARGET_NODES || target->kind == TARGET_EACH)
            is_named |= raft_set_has(&target->nodes, orders->id);
        else if (target->kind == TARGET_ALL)
            is_named = true;
        else
            may_be_chosen = true;
    }
    if (!is_named && !may_be_chosen)
        return;
    struct restart restart = {set, item_changes(item), item->from_ns, item->until_ns,
                              .is_certain = is_named && item->at_given};
    if (item->at_given) {
        restart.earliest_ns = distribution_min(&item->at);
        restart.latest_ns = distribution_high(&item->at);
    }
    orders->restarts[orders->count++] = restart;
}

static bool may_come_next(const struct orders *orders, const struct restart *next)
{
    for (uint32_t i = 0; i < orders->count; i++) {
        const struct restart *other = &orders->restarts[i];
        bool is_earlier = next->is_certain
                              ? other->earliest_ns < next->earliest_ns ||
                                    (other->earliest_ns == next->earliest_ns && other < next)
                              : other->latest_ns < next->earliest_ns;
        if (other->is_taken ? other->earliest_ns > next->latest_ns
                            : other->is_certain && is_earlier)
            return false;
    }
    return true;
}

/* Checks the node's options after the restarts that are taken, if one of them has a preset. */
static bool check_order(const struct orders *orders)
{
    const struct restart *upgrade = NULL;
    for (uint32_t i = 0; i < orders->taken_count; i++)
        if (orders->restarts[orders->taken[i]].changes->preset)
            upgrade = &orders->restarts[orders->taken[i]];
    if (!upgrade)
        return true;
    struct user_keys keys =
        keys_of_cluster(orders->reader, upgrade->changes->preset, orders->id, NULL);
    for (uint32_t i = 0; i < orders->taken_count; i++) {
        const struct restart *restart = &orders->restarts[orders->taken[i]];
        add_keys(&keys, restart->set, restart->changes);
    }
    bool ok = check_keys(orders->reader, upgrade->set, &keys);
    close_keys(&keys);
    return ok;
}

/* Checks every continuation of the order that has at most `uncertain` more uncertain restarts. */
// NOLINTNEXTLINE(misc-no-recursion): each level takes one of the scenario's items
static bool check_continuations(struct orders *orders, uint32_t uncertain)
{
    bool ok = true;
    for (uint32_t i = 0; ok && i < orders->count; i++) {
        struct restart *next = &orders->restarts[i];
        if (next->is_taken || (!next->is_certain && !uncertain) || !may_come_next(orders, next))
            continue;
        next->is_taken = true;
        orders->taken[orders->taken_count++] = i;
        ok = check_order(orders) && check_continuations(orders, uncertain - !next->is_certain);
        orders->taken_count--;
        next->is_taken = false;
    }
    return ok;
}

static bool check_restarts(const struct reader *reader, uint32_t id)
{
    const struct scenario *scenario = reader->scenario;
    struct orders orders = {reader, id,
                            .restarts = allocate(scenario->item_count, sizeof *orders.restarts),
                            .taken = allocate(scenario->item_count, sizeof *orders.taken)};
    const cJSON *entry = NULL;
    for (const struct item *item = scenario->items; item < scenario->items + scenario->item_count;
         item++) {
        entry = entry && entry->next
                    ? entry->next
                    : json_member(reader->json->root, item->chaos ? "chaos" : "timeline")->child;
        if (item_changes(item))
            add_restart(&orders, item, json_member(entry, "set"));
    }
    bool ok = check_continuations(&orders, UNCERTAIN_MAX);
    deallocate(orders.restarts);
    deallocate(orders.taken);
    return ok;
}

/* ---- upgrades ---- */

/* Returns the position of the preset's upgrade, or `count`. */
static uint32_t find_upgrade(const struct upgrade *upgrades, uint32_t count,
                             const struct preset *preset)
{
    uint32_t position = 0;
    while (position < count && upgrades[position].preset != preset)
        position++;
    return position;
}

static void add_upgrade(const struct reader *reader, uint32_t id, const struct preset *preset)
{
    struct node_plan *node = &reader->scenario->nodes[id];
    size_t room = node->upgrade_count;
    if (find_upgrade(node->upgrades, node->upgrade_count, preset) < node->upgrade_count)
        return;
    struct user_keys keys = keys_of_cluster(reader, preset, id, NULL);
    node->upgrades = make_room(node->upgrades, &room, room + 1, sizeof *node->upgrades);
    node->upgrades[node->upgrade_count++] =
        (struct upgrade){preset, options_with_keys(preset, &keys, keys.count)};
    close_keys(&keys);
}

bool upgrades_read(struct reader *reader)
{
    const struct scenario *scenario = reader->scenario;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct option_changes *changes = item_changes(&scenario->items[i]);
        for (uint32_t id = 1; changes && changes->preset && id <= scenario->node_count; id++)
            add_upgrade(reader, id, changes->preset);
    }
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].upgrade_count && !check_restarts(reader, id))
            return false;
    return true;
}

void upgrades_complete(struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        for (uint32_t i = 0; i < node->upgrade_count; i++) {
            struct node_options *options = &node->upgrades[i].options;
            adapt_options_to_backend(options, &node->backend);
            if (!node->backend.fetches)
                randomize_fixed_timeout(&options->raft);
            if (!options->raft.entries_max)
                options->raft.entries_max = append_entries_max(scenario);
        }
    }
}

static struct node_options options_of_upgrade(const struct upgrade *upgrades, uint32_t count,
                                              const struct preset *preset)
{
    uint32_t position = find_upgrade(upgrades, count, preset);
    must(position < count);
    return upgrades[position].options;
}

struct node_options node_options_after(const struct node_plan *node,
                                       const struct option_changes *changes)
{
    struct node_options options = node_options_of(node);
    if (!changes)
        return options;
    const struct option_changes own = own_changes(changes);
    if (changes->preset)
        options = options_of_upgrade(node->upgrades, node->upgrade_count, changes->preset);
    options_apply(&options, &own);
    return options;
}

void upgrades_apply(struct upgrade *upgrades, uint32_t count, struct node_options *options,
                    const struct option_changes *changes)
{
    const struct option_changes own = own_changes(changes);
    for (uint32_t i = 0; i < count; i++)
        options_apply(&upgrades[i].options, &own);
    if (changes->preset)
        *options = options_of_upgrade(upgrades, count, changes->preset);
    else
        options_apply(options, &own);
}
