/* The keys "never_lead", "arbiters" and "delayed" of the part "cluster". */
#include "sim/scenario/read.h"
#include "sim/scenario/standbys.h"

static bool read_restricted(struct reader *reader, const cJSON *value, struct raft_set *nodes)
{
    struct scenario *scenario = reader->scenario;
    if (cJSON_IsArray(value) && !value->child)
        return true;
    if (!bind_nodes(reader, value, nodes))
        return false;
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        raft_set_add(&scenario->restrictions.never_lead, id);
    scenario->has_restrictions = true;
    return true;
}

bool read_never_lead(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return read_restricted(reader, value, &(struct raft_set){{0}});
}

bool read_arbiters(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return read_restricted(reader, value, &reader->scenario->restrictions.arbiters);
}

bool read_delayed(struct reader *reader, const cJSON *value, void *member)
{
    return read_restricted(reader, value, &reader->scenario->restrictions.delayed) &&
           read_arbiters(reader, value, member);
}

/* Returns the option with which a node changes the members by itself, or NULL. */
static const char *option_changing_members(const struct scenario *scenario,
                                           const struct option_changes *changes)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct host_options host = node_options_after(&scenario->nodes[id], changes).host;
        if (host.leaves || host.dead_after_ns)
            return host.leaves ? "stop_leaves" : "remove_dead_after";
        if (roles_may_change(scenario, &host))
            return "target_voters";
    }
    return NULL;
}

/* Returns an action or option that changes the members, or NULL. */
static const char *what_changes_members(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECTS_ON_MEMBERS))
            return scenario->items[i].action->name;
    const char *name = option_changing_members(scenario, NULL);
    for (const struct item *item = scenario->items;
         !name && item < scenario->items + scenario->item_count; item++)
        name = option_changing_members(scenario, item_changes(item));
    return name;
}

static bool check_arbiter(const struct reader *reader, const cJSON *key, uint32_t id)
{
    const struct scenario *scenario = reader->scenario;
    const struct node_plan *node = &scenario->nodes[id];
    const char *role = node_is_delayed(scenario, id) ? "delayed" : "an arbiter";
    if (!raft_set_has(&scenario->members.voters, id))
        return refuse_value(reader, key, "node %s is not a voter, so it cannot be %s", node->name,
                            role);
    if (node->first_count)
        return refuse_value(reader, key, "node %s is %s, so it cannot start with a log", node->name,
                            role);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].endpoints_given &&
            raft_set_has(&scenario->clients[i].endpoints, id))
            return refuse_value(reader, key,
                                "node %s is %s, so it cannot be in a client's \"endpoints\"",
                                node->name, role);
    return true;
}

/* Members change by log entries, and brokers read their metadata from the log. */
static bool check_arbiters(const struct reader *reader, const cJSON *key)
{
    const struct scenario *scenario = reader->scenario;
    for (uint32_t id = 0; (id = raft_set_next(&scenario->restrictions.arbiters, id));)
        if (!check_arbiter(reader, key, id))
            return false;
    if (json_member(reader->json->root, "topics"))
        return refuse_value(reader, key, "\"%s\" cannot be combined with \"topics\"", key->string);
    const char *change = what_changes_members(scenario);
    return !change ||
           refuse_value(reader, key,
                        "\"%s\" cannot be combined with \"%s\", because membership changes "
                        "beside a voter without a log are not simulated",
                        key->string, change);
}

bool check_restrictions(const struct reader *reader, const cJSON *cluster)
{
    const struct scenario *scenario = reader->scenario;
    if (!scenario->has_restrictions)
        return true;
    bool has_arbiters = scenario_has_arbiters(scenario);
    bool has_delayed = raft_set_count(&scenario->restrictions.delayed) > 0;
    const cJSON *key = json_member(cluster, has_delayed    ? "delayed"
                                            : has_arbiters ? "arbiters"
                                                           : "never_lead");
    bool any_may_lead = false;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (node->backend.build)
            return refuse_unsupported(reader, key, false,
                                      "the Raft library %s does not support \"%s\"",
                                      node->backend.name, key->string);
        if (node->backend.fetches || node->options.protocol != RAFT_ORDINARY)
            return refuse_value(reader, key, "KRaft does not support \"%s\"", key->string);
        any_may_lead |= raft_set_has(&scenario->members.voters, id) && node_may_lead(scenario, id);
    }
    if (!any_may_lead)
        return refuse_value(reader, key, "the cluster needs at least one voter that may lead");
    return !has_arbiters || check_arbiters(reader, key);
}
