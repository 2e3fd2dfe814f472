#include "sim/config/lookup/shape.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"

const char *const shape_part_names[SHAPE_PARTS] = {
    "voters", "brokers", "roles", "zones", "replicas", "min ISR", "offsets replicas"};

static const char *line_of(const struct shape_count *count)
{
    return str("%s%s%u", str_escaped(path_basename(count->file)), *count->file ? ":" : "line ",
               count->line);
}

static const char *count_or_role_mode(size_t part, uint32_t value)
{
    if (part == SHAPE_COMBINED)
        return value ? "combined" : "separate";
    return str("%u", value);
}

const char *describe_stated_value(size_t part, const struct shape_count *count)
{
    const char *missing = count->state ? "unknown" : "not set";
    bool has_value = count->value || shape_count_is_known(count);
    return JOIN(" ", IF(count->state == SHAPE_AT_LEAST, "at least"),
                has_value ? count_or_role_mode(part, count->value) : missing);
}

static const char *key_and_line(const struct shape_count *count)
{
    return JOIN(", ", count->key, line_of(count));
}

const char *describe_count_source(const struct shape_count *count)
{
    if (count->state == SHAPE_DEFAULT)
        return str("%s is not set", count->key);
    if (count->state == SHAPE_UNREADABLE)
        return count->line ? str("%s (%s) %s", count->key, line_of(count), count->why) : count->why;
    return JOIN(", which ", key_and_line(count), count->why);
}

const char *describe_filed_count(size_t part, const struct shape_count *count)
{
    const char *name = shape_part_names[part];
    if (count->state == SHAPE_UNREADABLE)
        return str("cannot tell the %s: %s", name, describe_count_source(count));
    bool singular = count->value == 1 && part != SHAPE_COMBINED && part != SHAPE_MIN_ISR;
    return str("%s %.*s (%s)%s", describe_stated_value(part, count), (int)strlen(name) - singular,
               name, describe_count_source(count),
               IF(count->is_overridden, ", but the scenario has %s%s",
                  count_or_role_mode(part, count->simulated), IF(part == SHAPE_COMBINED, " ones")));
}

const char *describe_smallest_group(const struct cluster_shape *shape)
{
    const struct shape_groups *groups = &shape->groups;
    const struct shape_count *size = &groups->smallest, *voters = &shape->facts[SHAPE_VOTERS];
    uint32_t servers = groups->given_servers ? groups->given_servers : groups->servers.value;
    if (!size->state || (size->state == SHAPE_DEFAULT && servers <= size->value))
        return "";
    const char *source = JOIN(
        ": ", JOIN(", ", groups->name, IF(groups->count > 1, "the smallest of %u", groups->count)),
        describe_count_source(size));
    const char *cluster = groups->given_servers ? str_counted(servers, "given server")
                                                : str("%s (%s)", str_counted(servers, "server"),
                                                      describe_count_source(&groups->servers));
    uint32_t fitting = servers ? (uint32_t)shape_voters_among(shape, servers) : size->value;
    const char *scenario = IF(voters->is_overridden && voters->simulated != fitting,
                              ", but the scenario has %u", voters->simulated);
    if (fitting < size->value)
        return str("%s on %s, instead of %u (%s)%s", str_counted(fitting, "voter"), cluster,
                   size->value, source, scenario);
    return str("%s (%s)%s%s", str_counted(fitting, "voter"), source,
               IF(servers, " among %s", cluster), scenario);
}

void shape_describe_sizes(const struct cluster_shape *shape, struct text *text)
{
    const char *group = describe_smallest_group(shape);
    text_add(text, "%s", IF(*group, "; %s", group));
    for (size_t part = 0; part <= SHAPE_REPLICAS; part++) {
        const struct shape_count *count = &shape->facts[part];
        if (count->state && !(part == SHAPE_VOTERS && *group && shape_count_is_known(count)))
            text_add(text, "; %s", describe_filed_count(part, count));
    }
}

const char *describe_topic_names(const struct shape_topic *topic)
{
    return str("%s%s", str_escaped(topic->name),
               IF(topic->count > 1, " and %u more", topic->count - 1));
}

const char *describe_topic_sizes(const struct shape_topic *topic)
{
    const char *replicas = topic->replicas.value
                               ? str_counted(topic->replicas.value, "replica")
                               : str("%s replicas", topic->replicas.state ? "unknown" : "default");
    return str("%s%s", replicas, IF(topic->min_isr, ", min ISR %u", topic->min_isr));
}

const struct shape_topic *shape_find_topic(const struct cluster_shape *shape, const char *name)
{
    const struct shape_topic *found = NULL;
    uint32_t hash = (uint32_t)name_hash(name);
    /* Of several declarations, the one with the fewest replicas counts. */
    for (uint32_t i = 0; i < shape->topic_name_count; i++) {
        const struct shape_topic *topic = &shape->topics[shape->topic_names[i].kind];
        if (shape->topic_names[i].hash == hash &&
            (!found || !found->replicas.state ||
             (topic->replicas.state && topic->replicas.value < found->replicas.value)))
            found = topic;
    }
    return found;
}

uint32_t count_voters_with_role(const struct voter_roles *roles, uint64_t voters,
                                enum voter_role role)
{
    uint32_t count = 0;
    for (uint64_t i = 0; i < min_u64(voters, VOTER_ROLES_MAX); i++)
        count += roles->of[i] == role;
    return count;
}

static const char *describe_role(const struct voter_roles *roles, uint64_t voters,
                                 enum voter_role role, const char *one, const char *many)
{
    struct strs names = {0};
    for (uint32_t i = 0; i < min_u64(voters, VOTER_ROLES_MAX); i++)
        if (roles->of[i] == role)
            strs_add(&names, str("n%u", i + 1));
    return IF(names.count, "%s %s", strs_and(names), names.count > 1 ? many : one);
}

const char *describe_voter_roles(const struct voter_roles *roles, uint64_t voters)
{
    return JOIN(", ", describe_role(roles, voters, VOTER_NEVER_LEADS, "never leads", "never lead"),
                describe_role(roles, voters, VOTER_DELAYED, "is delayed", "are delayed"),
                describe_role(roles, voters, VOTER_ARBITER, "is an arbiter", "are arbiters"));
}

void shape_override_roles(struct cluster_shape *shape)
{
    if (shape->roles.source.state)
        shape_add_overridden(shape, "the voters' roles",
                             describe_voter_roles(&shape->roles, VOTER_ROLES_MAX), 0);
}

static void describe_roles(const struct voter_roles *roles, struct text *text)
{
    if (roles->source.state)
        text_add(text, "; %s (%s)", describe_voter_roles(roles, VOTER_ROLES_MAX),
                 key_and_line(&roles->source));
    if (roles->non_voters)
        text_add(text, "; %s without a vote, not simulated",
                 str_counted(roles->non_voters, "member"));
    if (roles->unread.state)
        text_add(text, "; cannot tell a member's role (%s)", key_and_line(&roles->unread));
}

void shape_describe_topics_and_pods(const struct cluster_shape *shape, struct text *text)
{
    describe_roles(&shape->roles, text);
    for (uint32_t i = 0; i < shape->topic_count; i++)
        text_add(text, "; topic %s: %s (%s)", describe_topic_names(&shape->topics[i]),
                 describe_topic_sizes(&shape->topics[i]), key_and_line(&shape->topics[i].replicas));
    for (size_t role = 0; role < SHAPE_ROLES; role++) {
        uint32_t together = shape->together[role].value;
        if (shape->lose_disks[role].value)
            text_add(text, "; replaced %s lose their disks (%s)", shape_part_names[role],
                     key_and_line(&shape->lose_disks[role]));
        if (together > 1)
            text_add(text, "; %s %s can go down together (%s)",
                     together == SHAPE_ALL ? "all" : str_count(together), shape_part_names[role],
                     key_and_line(&shape->together[role]));
    }
}
