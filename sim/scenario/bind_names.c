#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"
#include "sim/scenario/node_hints.h"

enum { TARGETS_MAX = 2 * RAFT_NODES_MAX };

static const struct target_word words[] = {
    {"leader", "the running leader with the highest term", TARGET_LEADER},
    {"controller", "same as leader; the Raft leader is the active controller", TARGET_LEADER},
    {"follower",
     "a random running follower, and a broker or stand-by only if no voter is left; list it twice "
     "for two different ones",
     TARGET_FOLLOWER},
    {"followers", "all running followers", TARGET_FOLLOWERS},
    {"candidate", "a random running candidate", TARGET_CANDIDATE},
    {"random", "a random running node", TARGET_RANDOM},
    {"minority", "a random set of voters, small enough that the rest still form a quorum",
     TARGET_MINORITY},
    {"majority", "a random quorum of voters", TARGET_MAJORITY},
    {"all", "every node", TARGET_ALL},
    {"others", "all nodes that the action's other targets do not include", TARGET_OTHERS},
    {"zone:leader", "the leader and all other nodes in its zone", TARGET_LEADER_ZONE},
    {"each:node", "one node per turn, the leader last; needs \"every\" or \"healthy_for\"",
     TARGET_EACH},
    {"each:broker", "like each:node, for brokers only", TARGET_EACH},
    {"each:controller", "like each:node, for voters only", TARGET_EACH},
    {"each:zone", "like each:node, with all nodes of one zone per turn", TARGET_EACH_ZONE},
};

static const struct target_word partition_roles[] = {
    {"partition-leader", "the broker that leads the partition", TARGET_PARTITION_LEADER},
    {"partition-follower",
     "a random running follower of the partition; list it twice for two different ones",
     TARGET_PARTITION_FOLLOWER},
    {"partition-followers", "all running followers of the partition", TARGET_PARTITION_FOLLOWERS},
    {"isr-follower", "like partition-follower, but in the ISR that the controller has committed",
     TARGET_ISR_FOLLOWER},
    {"non-isr-follower", "like partition-follower, but outside that ISR", TARGET_NON_ISR_FOLLOWER},
};

static const char same_prefix[] = "same-as:";

size_t target_word_count(void)
{
    return countof(words);
}

const struct target_word *target_word_at(size_t index)
{
    must(index < countof(words));
    return &words[index];
}

const struct target_word *target_word_find(const char *name)
{
    for (size_t i = 0; i < countof(words); i++)
        if (strcmp(words[i].word, name) == 0)
            return &words[i];
    return NULL;
}

size_t partition_role_count(void)
{
    return countof(partition_roles);
}

const struct target_word *partition_role_at(size_t index)
{
    must(index < countof(partition_roles));
    return &partition_roles[index];
}

const struct target_word *partition_role_find(const char *target)
{
    for (size_t i = 0; i < countof(partition_roles); i++) {
        const char *word = partition_roles[i].word;
        if (starts_with(target, word) && target[strlen(word)] == ':')
            return &partition_roles[i];
    }
    return NULL;
}

/* Calls `add` for each item of a non-empty list, or for a value that is not a list. */
static bool add_one_or_list(struct reader *reader, const cJSON *value,
                            bool (*add)(struct reader *, const cJSON *, void *), void *target)
{
    uint32_t count;
    if (!cJSON_IsArray(value))
        return add(reader, value, target);
    if (!bind_list(reader, value, 0, &count))
        return false;
    bool ok = true;
    for (const cJSON *item = value->child; item && should_continue(reader, ok); item = item->next)
        ok &= add(reader, item, target);
    return ok;
}

/* ---- nodes by name ---- */

static bool refuse_name(const struct reader *reader, const cJSON *value, const char *name,
                        bool with_words)
{
    if (!nodes_are_usable(reader) ||
        (starts_with(name, ZONE_PREFIX) && !is_usable(reader, NULL, "cluster.zones")))
        return false;
    bool is_text = cJSON_IsString(value) && strcmp(value->valuestring, name) == 0;
    (is_text ? refuse_value : refuse_key)(reader, value, "unknown node %s%s", text_shown(name).text,
                                          unknown_node_hint(reader, name, with_words));
    return false;
}

bool refuse_no_node(const struct reader *reader, const cJSON *value, const char *expected)
{
    if (!json_number(value) || scenario_node(reader->scenario, json_number(value)))
        return refuse_no_name(reader, value, expected);
    refuse_value(reader, value, "expected the name of a node, got %s%s", json_shown(value).text,
                 node_number_hint(reader, json_number(value)));
    return false;
}

static bool name_find(const struct scenario *scenario, const char *name, struct raft_set *nodes)
{
    uint32_t id = scenario_node(scenario, name);
    const struct zone *zone = NULL;
    if (starts_with(name, ZONE_PREFIX))
        zone = scenario_zone(scenario, name + strlen(ZONE_PREFIX));
    if (zone && !raft_set_count(&zone->nodes)) /* The zone's nodes were refused. */
        return false;
    if (zone)
        *nodes = zone->nodes;
    else if (id)
        raft_set_add(nodes, id);
    return zone || id;
}

bool bind_name(struct reader *reader, const cJSON *value, const char *name, struct raft_set *nodes)
{
    *nodes = (struct raft_set){0};
    return name_find(reader->scenario, name, nodes) || refuse_name(reader, value, name, false);
}

/* A name that is alone in its list: two of the same say that something else was meant. */
static bool add_nodes(struct reader *reader, const cJSON *value, const struct raft_set *more,
                      struct raft_set *nodes)
{
    bool adds = false;
    for (uint32_t id = raft_set_next(more, 0); id; id = raft_set_next(more, id)) {
        adds = adds || !raft_set_has(nodes, id);
        raft_set_add(nodes, id);
    }
    return adds ||
           refuse_value(reader, value, "%s is already in this list", json_shown(value).text);
}

static bool add_named(struct reader *reader, const cJSON *value, void *nodes)
{
    struct raft_set more;
    if (!cJSON_IsString(value))
        return refuse_no_node(reader, value, "a node or \"zone:NAME\"");
    return bind_name(reader, value, value->valuestring, &more) &&
           add_nodes(reader, value, &more, nodes);
}

bool bind_nodes(struct reader *reader, const cJSON *value, struct raft_set *member)
{
    if (!cJSON_IsString(value) && !cJSON_IsArray(value))
        return refuse_no_name(reader, value, field_kind_info(FIELD_NODES)->expected);
    return add_one_or_list(reader, value, add_named, member);
}

/* ---- targets ---- */

/* Named nodes of one list are one target; `items` has room for as many targets as values. */
static struct target *named_target(struct targets *targets)
{
    for (uint32_t i = 0; i < targets->count; i++)
        if (targets->items[i].kind == TARGET_NODES)
            return &targets->items[i];
    targets->items[targets->count] = (struct target){.kind = TARGET_NODES};
    return &targets->items[targets->count++];
}

static bool add_word(struct reader *reader, const cJSON *value, const struct target_word *word,
                     struct targets *targets)
{
    if (word->kind == TARGET_LEADER_ZONE && !reader->scenario->zone_count)
        return is_usable(reader, NULL, "cluster.zones") &&
               refuse_value(reader, value, "%s needs cluster.zones", json_shown(value).text);
    /* Each repetition of such a word draws another node. */
    bool draws = word->kind == TARGET_FOLLOWER || word->kind == TARGET_RANDOM;
    for (uint32_t i = 0; !draws && i < targets->count; i++)
        if (targets->items[i].kind == word->kind)
            return refuse_value(reader, value, "%s is already in this list",
                                json_shown(value).text);
    if (word->kind == TARGET_LEADER_ZONE)
        reader->scenario->names_leader_zone = true;
    targets->items[targets->count++] = (struct target){.kind = word->kind};
    return true;
}

static bool add_partition(struct reader *reader, const cJSON *value, const struct target_word *role,
                          struct targets *targets)
{
    struct target target = {.kind = role->kind};
    const char *name = value->valuestring + strlen(role->word) + 1;
    if (!bind_partition(reader, value, name, &target.partition))
        return false;
    for (uint32_t i = 0; !target_draws_replica(target.kind) && i < targets->count; i++)
        if (targets->items[i].kind == target.kind &&
            targets->items[i].partition == target.partition)
            return refuse_value(reader, value, "%s is already in this list",
                                json_shown(value).text);
    targets->items[targets->count++] = target;
    return true;
}

/* Returns the item that is being read. Only items have targets. */
static struct item *current_item(const struct reader *reader)
{
    return &reader->scenario->items[reader->scenario->item_count - 1];
}

static uint32_t count_turns(const struct scenario *scenario, const struct target *target)
{
    if (target->kind == TARGET_EACH)
        return raft_set_count(&target->nodes);
    struct raft_set zones = {0};
    for (uint32_t id = 0; (id = raft_set_next(&target->nodes, id));)
        raft_set_add(&zones, scenario->nodes[id].zone);
    return raft_set_count(&zones);
}

static bool add_each(struct reader *reader, const cJSON *value, enum target_kind kind,
                     struct targets *targets)
{
    const struct scenario *scenario = reader->scenario;
    struct target target = {.kind = kind};
    bool by_zone = kind == TARGET_EACH_ZONE;
    bool only_brokers = strcmp(value->valuestring, "each:broker") == 0;
    bool only_voters = strcmp(value->valuestring, "each:controller") == 0;
    if (!value->string || strcmp(value->string, "node") != 0)
        return refuse_value(reader, value, "%s can be used only as the whole value of \"node\"",
                            json_shown(value).text);
    if (only_brokers && !scenario->layout.partition_count)
        return topics_are_usable(reader) &&
               refuse_value(reader, value, "%s needs \"topics\"", json_shown(value).text);
    if (by_zone && !is_usable(reader, NULL, "cluster.zones"))
        return false;
    if (by_zone && !scenario->zone_count)
        return refuse_value(reader, value, "%s needs cluster.zones", json_shown(value).text);
    if (!members_are_usable(reader) || !is_usable(reader, NULL, "cluster.overrides"))
        return false;
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].start == NODE_STARTS && (!by_zone || scenario->nodes[id].zone) &&
            (!only_brokers || raft_set_has(&scenario->brokers, id)) &&
            (!only_voters || raft_set_has(&scenario->members.voters, id)))
            raft_set_add(&target.nodes, id);
    targets->items[targets->count++] = target;
    current_item(reader)->turns = count_turns(scenario, &target);
    return current_item(reader)->turns ||
           refuse_value(reader, value, "%s matches no node that starts", json_shown(value).text);
}

static bool has_any_target(const struct item *item)
{
    for (const struct field *field = item->action->fields; field && field->name; field++) {
        const struct targets *targets = item_param(item, field->name, FIELD_TARGETS);
        if (field->kind == FIELD_SIDES || (targets && targets->count))
            return true;
    }
    return false;
}

static bool add_same_as(struct reader *reader, const cJSON *value, const char *id,
                        struct targets *targets)
{
    const struct item *items = reader->scenario->items;
    struct suggestion suggestion = {.word = id};
    const cJSON *earlier = json_member(reader->json->root, "timeline")->child;
    uint32_t count = reader->scenario->item_count - 1;
    for (uint32_t i = 0; i < count; i++, earlier = earlier->next) {
        if (strcmp(items[i].id, id) != 0)
            continue;
        targets->items[targets->count++] = (struct target){.kind = TARGET_SAME_AS, .item = i};
        return has_any_target(&items[i]) ||
               (is_usable(reader, earlier, "do node from to") &&
                refuse_value(reader, value, "the item %s has no target", text_shown(id).text));
    }
    earlier = json_member(reader->json->root, "timeline")->child;
    for (uint32_t i = 0; i < count; i++, earlier = earlier->next)
        if (!is_usable(reader, earlier, "id"))
            return false;
    for (uint32_t i = 0; i < count; i++)
        suggest_try(&suggestion, items[i].id);
    return refuse_value(reader, value, "no earlier item has the id %s%s", text_shown(id).text,
                        suggest_hint(&suggestion).text);
}

static bool add_target(struct reader *reader, const cJSON *value, void *targets)
{
    struct raft_set nodes = {0};
    if (json_number(value) && current_item(reader)->chaos && value->string &&
        strcmp(value->string, "from") == 0)
        return refuse_got(reader, value, "a node such as \"n1\", or a time such as \"5s\"");
    if (!cJSON_IsString(value))
        return refuse_no_node(reader, value, field_kind_info(FIELD_TARGETS)->expected);
    const char *name = value->valuestring;
    const struct target_word *role = partition_role_find(name);
    if (role)
        return add_partition(reader, value, role, targets);
    const struct target_word *word = target_word_find(name);
    bool each = word && target_takes_turns(word->kind), same = starts_with(name, same_prefix);
    if ((each || same) && current_item(reader)->chaos)
        return refuse_value(reader, value, "%s can be used only in \"timeline\"",
                            json_shown(value).text);
    if (each)
        return add_each(reader, value, word->kind, targets);
    if (same)
        return add_same_as(reader, value, name + strlen(same_prefix), targets);
    if (word && !scenario_node(reader->scenario, name))
        return add_word(reader, value, word, targets);
    if (!name_find(reader->scenario, name, &nodes))
        return refuse_name(reader, value, name, true);
    return add_nodes(reader, value, &nodes, &named_target(targets)->nodes);
}

bool bind_targets(struct reader *reader, const cJSON *value, struct targets *member)
{
    uint32_t count = 1;
    if (cJSON_IsArray(value) && !bind_list(reader, value, TARGETS_MAX, &count))
        return false;
    must(member->items == NULL);
    member->items = allocate(count, sizeof *member->items);
    return add_one_or_list(reader, value, add_target, member);
}

bool bind_sides(struct reader *reader, const cJSON *value, struct sides *member)
{
    uint32_t count;
    if (!cJSON_IsArray(value) || cJSON_GetArraySize(value) < 2)
        return refuse_value(reader, value,
                            "expected %s, got %s; to cut nodes off from the rest, write "
                            "[[\"n1\", \"n2\"], \"others\"]",
                            field_kind_info(FIELD_SIDES)->expected, json_shown(value).text);
    if (!bind_list(reader, value, RAFT_NODES_MAX, &count))
        return false;
    must(member->items == NULL);
    member->items = allocate(count, sizeof *member->items);
    bool ok = true;
    for (const cJSON *side = value->child; side && should_continue(reader, ok); side = side->next)
        ok &= bind_targets(reader, side, &member->items[member->count++]);
    return ok;
}

/* ---- kinds of message ---- */

/* The kind itself; the names of pushed records also mean what followers fetch. */
static uint64_t kinds_meant(uint32_t kind)
{
    uint32_t fetched = kind == RAFT_MSG_REPLICATE         ? RAFT_MSG_FETCH_REPLY
                       : kind == RAFT_MSG_REPLICATE_REPLY ? RAFT_MSG_FETCH
                                                          : kind;
    return UINT64_C(1) << kind | UINT64_C(1) << fetched;
}

static bool add_kind(struct reader *reader, const cJSON *value, void *member)
{
    uint64_t *kinds = member;
    struct suggestion suggestion = {.word = cJSON_IsString(value) ? value->valuestring : ""};
    for (uint32_t kind = 0; kind < RAFT_MSG_KINDS; kind++) {
        const char *name = raft_message_name((enum raft_message_kind)kind);
        suggest_try(&suggestion, name);
        if (strcmp(name, suggestion.word) != 0)
            continue;
        if (raft_message_of_brokers((uint8_t)kind) && !reader->scenario->layout.partition_count)
            return topics_are_usable(reader) &&
                   refuse_value(reader, value,
                                "%s is a broker message, but the scenario has no \"topics\"",
                                text_shown(name).text);
        if (*kinds >> kind & 1)
            return refuse_value(reader, value, "%s is already in this list", text_shown(name).text);
        *kinds |= kinds_meant(kind);
        return true;
    }
    return refuse_value(reader, value, "expected %s, got %s%s",
                        field_kind_info(FIELD_KINDS)->expected, json_shown(value).text,
                        suggest_hint(&suggestion).text);
}

bool bind_kinds(struct reader *reader, const cJSON *value, uint64_t *member)
{
    return add_one_or_list(reader, value, add_kind, member);
}

/* ---- topics and partitions ---- */

static bool refuse_topic(const struct reader *reader, const cJSON *value, const char *name)
{
    const struct scenario *scenario = reader->scenario;
    struct suggestion suggestion = {.word = name};
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++)
        suggest_try(&suggestion, scenario->topic_names[i]);
    return topics_are_usable(reader) &&
           refuse_value(reader, value, "unknown topic %s%s", text_shown(name).text,
                        suggest_nearest(&suggestion) ? suggest_hint(&suggestion).text
                                                     : "; declare it in the top-level \"topics\"");
}

bool bind_topic(struct reader *reader, const cJSON *value, void *member)
{
    const struct scenario *scenario = reader->scenario;
    if (!cJSON_IsString(value))
        return refuse_no_name(reader, value, "the name of a topic");
    uint32_t topic = scenario_topic(scenario, value->valuestring);
    if (topic == scenario->layout.topic_count)
        return refuse_topic(reader, value, value->valuestring);
    *(uint32_t *)member = topic;
    return true;
}

static bool check_number(const struct reader *reader, const cJSON *value, uint32_t topic,
                         uint64_t number)
{
    const struct scenario *scenario = reader->scenario;
    uint32_t count = scenario->topics[topic].count;
    return number < count ||
           refuse_value(reader, value, "expected a partition of topic %s from 0 to %u, got %llu",
                        text_shown(scenario->topic_names[topic]).text, count - 1,
                        (unsigned long long)number);
}

bool bind_partition(struct reader *reader, const cJSON *value, const char *name,
                    uint32_t *partition)
{
    const struct scenario *scenario = reader->scenario;
    const char *slash = strrchr(name, '/');
    int64_t number;
    if (!slash || !whole_parse(slash + 1, &number) || number < 0)
        return refuse_value(reader, value, "expected \"%.*s:TOPIC/NUMBER\", got %s%s",
                            (int)strcspn(value->valuestring, ":"), value->valuestring,
                            json_shown(value).text,
                            partition_target_hint(reader, value->valuestring));
    const char *topic_name = str("%.*s", (int)(slash - name), name);
    uint32_t topic = scenario_topic(scenario, topic_name);
    if (topic == scenario->layout.topic_count)
        return refuse_topic(reader, value, topic_name);
    *partition = scenario->topics[topic].first + (uint32_t)number;
    return check_number(reader, value, topic, (uint64_t)number);
}

bool bind_has_topics(const struct reader *reader, const cJSON *item)
{
    const cJSON *what = json_member(item, "do");
    return reader->scenario->layout.partition_count ||
           (topics_are_usable(reader) &&
            refuse_value(reader, what, "%s acts on partitions, but the scenario has no \"topics\"",
                         json_shown(what).text));
}

bool bind_has_epochs(const struct reader *reader, const cJSON *value)
{
    const struct elector_rules *rules = reader->scenario->elector;
    if (!is_usable(reader, NULL, "cluster.raft elector.rules"))
        return false;
    if (rules && rules->build && !rules->epochs)
        return refuse_unsupported(reader, value, false,
                                  "%s needs broker sessions, which the elector %s does not have",
                                  json_shown(value).text, rules->name);
    return !rules || rules->epochs ||
           refuse_value(reader, value,
                        "%s needs the elector rules kraft or fixed, but the scenario uses %s",
                        json_shown(value).text, rules->name);
}

static bool add_brokers(struct reader *reader, const cJSON *value, struct raft_set *listed,
                        struct broker_list *list)
{
    const struct scenario *scenario = reader->scenario;
    struct raft_set more;
    if (!cJSON_IsString(value))
        return refuse_no_node(reader, value, "a broker or \"zone:NAME\"");
    if (!bind_name(reader, value, value->valuestring, &more) ||
        !add_nodes(reader, value, &more, listed))
        return false;
    for (uint32_t id = raft_set_next(&more, 0); id; id = raft_set_next(&more, id)) {
        if (!raft_set_has(&scenario->brokers, id))
            return members_are_usable(reader) &&
                   refuse_value(reader, value, "node %s is not a broker", scenario->nodes[id].name);
        list->items[list->count++] = (uint16_t)id;
    }
    return true;
}

bool bind_brokers(struct reader *reader, const cJSON *value, void *member)
{
    struct raft_set listed = {0};
    uint32_t count;
    if (!cJSON_IsArray(value))
        return add_brokers(reader, value, &listed, member);
    if (!bind_list(reader, value, 0, &count))
        return false;
    bool ok = true;
    for (const cJSON *name = value->child; name && should_continue(reader, ok); name = name->next)
        ok &= add_brokers(reader, name, &listed, member);
    return ok;
}

bool bind_partitions(const struct reader *reader, const cJSON *item,
                     const struct partitions *partitions)
{
    const cJSON *number = json_member(item, "partition");
    if (!bind_has_topics(reader, item))
        return false;
    if (!partitions->number_given)
        return true;
    return partitions->topic_given
               ? check_number(reader, number, partitions->topic, partitions->number)
               : refuse_key(reader, number, "\"partition\" requires \"topic\"");
}
