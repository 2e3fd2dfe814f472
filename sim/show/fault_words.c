#include "sim/show/fault_words.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/observe/judge/promise.h"
#include "sim/scenario/bind.h"
#include "sim/show/amounts.h"
#include "sim/show/names.h"

enum { NAMED_MAX = 3, NAMED_ON_PAGE_MAX = 10, NAMES_WIDTH = 24 };

/* ---- sizes ---- */

static const char *kinds_text(uint64_t kinds)
{
    struct strs names = {0};
    for (; kinds; kinds &= kinds - 1)
        strs_add(&names, raft_message_name((enum raft_message_kind)__builtin_ctzll(kinds)));
    return IF(names.count, "%s messages", strs_and(strs_first(names, NAMED_MAX)));
}

static const char *time_parameter_text(const char *name, const struct distribution *time)
{
    if (!distribution_high(time))
        return "";
    return str("%s%s", strcmp(name, "add") == 0 ? "+" : str("%s ", name), distribution_brief(time));
}

static const char *parameter_text(const struct item *item, const struct field *field)
{
    const void *value = item_param(item, field->name, field->kind);
    const uint64_t *number = value;
    const int64_t *integer = value;
    if (field->kind == FIELD_PROBABILITY && item_param_is_given(item, field->name))
        return probability_text(*number);
    if (field->kind == FIELD_DISTRIBUTION)
        return time_parameter_text(field->name, value);
    if (field->kind == FIELD_DURATION && *number)
        return str("%s %s", field->name, rounded_time(*number));
    if (field->kind == FIELD_COUNT && *number > 1 && strcmp(field->name, "count") == 0)
        return str_times(*number);
    if (field->read == bind_command_size && *number)
        return format_byte_size(*number);
    if (field->kind == FIELD_KINDS)
        return kinds_text(*number);
    if (field->kind == FIELD_FACTOR && *number)
        return str("%s %s", field->name, str_number(ldexp((double)*number, -32), 3));
    if (field->kind == FIELD_INTEGER)
        return str("%+" PRId64 " %s", *integer, field->name);
    if (field->kind == FIELD_SIGNED_DURATION)
        return str("%c%s", *integer < 0 ? '-' : '+', rounded_time((uint64_t)imaxabs(*integer)));
    return "";
}

const char *action_size_text(const struct item *item)
{
    struct strs sizes = {0};
    for (const struct field *field = item->action->fields; field && field->name; field++)
        strs_add(&sizes, parameter_text(item, field));
    return strs_join(sizes, ", ");
}

/* ---- targets ---- */

/* A single node keeps its own name, even if it is a whole zone. */
static const char *nodes_or_zone_text(const struct scenario *scenario, const struct raft_set *nodes)
{
    const char *names = node_names_or_count(scenario, nodes, NAMES_WIDTH);
    for (uint32_t i = 0; raft_set_count(nodes) > 1 && i < scenario->zone_count; i++)
        if (memcmp(&scenario->zones[i].nodes, nodes, sizeof *nodes) == 0)
            return str("zone:%s (%s)", str_escaped(scenario->zones[i].name), names);
    return names;
}

static const char *new_replicas_text(const struct scenario *scenario, const struct item *item)
{
    if (!action_does(item->action, EFFECT(REASSIGNS)))
        return "";
    const struct reassignment *move = item->params;
    struct strs names = {0};
    for (uint32_t i = 0; i < move->to.count; i++)
        strs_add(&names, scenario->nodes[move->to.items[i]].name);
    return str(" to %s", strs_and(strs_first(names, NAMED_MAX)));
}

static const char *target_text(const struct scenario *scenario, const struct target *target)
{
    if (target->kind == TARGET_NODES || target->kind == TARGET_EACH)
        return JOIN(" ", nodes_or_zone_text(scenario, &target->nodes),
                    IF(target->kind == TARGET_EACH, "in turn"));
    if (target->kind == TARGET_SAME_AS)
        return str("the target of the %s", scenario->items[target->item].action->name);
    if (target->kind == TARGET_LEADER && scenario_is_kraft(scenario))
        return "controller";
    for (size_t i = 0; i < partition_role_count(); i++)
        if (partition_role_at(i)->kind == target->kind)
            return str("%s:%s", partition_role_at(i)->word,
                       partition_name(scenario, target->partition));
    size_t at = 0;
    while (target_word_at(at)->kind != target->kind)
        at++;
    return target_word_at(at)->word;
}

static const char *targets_text(const struct scenario *scenario, const struct targets *targets)
{
    struct strs names = {0};
    for (uint32_t i = 0; targets && i < targets->count; i++)
        strs_add(&names, target_text(scenario, &targets->items[i]));
    return names.count > NAMED_MAX + 1 ? strs_and(strs_first(names, NAMED_MAX))
                                       : strs_join(names, " ");
}

const char *links_text(const char *from, const char *to, bool both)
{
    bool from_all = !*from || strcmp(from, "all") == 0, to_all = !*to || strcmp(to, "all") == 0;
    if (from_all && to_all)
        return "between all nodes";
    return str(both ? "between %s and %s" : "from %s to %s", from_all ? "all nodes" : from,
               to_all ? "all nodes" : to);
}

static const char *aim_text(const struct scenario *scenario, const struct item *item)
{
    const struct sides *sides = item_param(item, "sides", FIELD_SIDES);
    struct strs names = {0};
    for (uint32_t i = 0; sides && i < sides->count; i++)
        strs_add(&names, targets_text(scenario, &sides->items[i]));
    strs_add(&names, targets_text(scenario, item_param(item, "node", FIELD_TARGETS)));
    const char *by = targets_text(scenario, item_param(item, "by", FIELD_TARGETS));
    if (names.count)
        return JOIN(" by ", strs_join(names, " | "), by);
    /* "topic" is the first member of a struct partitions. */
    const struct partitions *partitions = item_param(item, "topic", FIELD_SPECIAL);
    if (partitions && partitions->topic_given)
        return str("%s%s%s", scenario->topic_names[partitions->topic],
                   IF(partitions->number_given, "/%" PRIu64, partitions->number),
                   new_replicas_text(scenario, item));
    const char *from = targets_text(scenario, item_param(item, "from", FIELD_TARGETS));
    const char *to = targets_text(scenario, item_param(item, "to", FIELD_TARGETS));
    const bool *both = item_param(item, "both", FIELD_BOOL);
    if (!both)
        return IF(*to, "to %s", to);
    return links_text(from, to, *both);
}

/* ---- whole actions ---- */

static const char *trigger_text(const struct scenario *scenario, const struct item *item)
{
    static const char *const nouns[RECORD_KINDS] = {[RECORD_BECAME_LEADER] = "election",
                                                    [RECORD_SERVING] = "takeover",
                                                    [RECORD_CRASHED] = "crash",
                                                    [RECORD_PARTITION_LED] = "partition takeover",
                                                    [RECORD_MEMBERS] = "membership update"};
    const struct condition *when = &item->when;
    const char *noun =
        nouns[when->kind] ? nouns[when->kind] : str("\"%s\" event", record_info(when->kind)->name);
    return JOIN(" ", distribution_high(&item->after) ? distribution_brief(&item->after) : "",
                when->count > 1 ? str("after %s number %u", noun, when->count)
                                : str("after the first %s", noun),
                IF(when->node, "of %s", scenario->nodes[when->node].name));
}

static const char *times_text(const struct scenario *scenario, const struct item *item)
{
    const char *start = item->when.given ? trigger_text(scenario, item)
                                         : IF(item->at_given, "%s %s", item->turns ? "from" : "at",
                                              distribution_brief(&item->at));
    return JOIN(" ", IF(item->skip, "(skipped)"), start,
                IF(item->for_given, "for %s", distribution_brief(&item->length)),
                IF(item->chaos || (item->turns &&
                                   (!item->waits_for_health || distribution_high(&item->every))),
                   "every %s", distribution_brief(&item->every)),
                IF(item->waits_for_health, "when healthy%s",
                   IF(item->healthy_for_ns, " for %s", rounded_time(item->healthy_for_ns))),
                IF(item->chaos && item->from_ns, "from %s", rounded_time(item->from_ns)),
                IF(item->chaos && item->until_ns && item->until_ns < scenario->duration_ns,
                   "until %s", rounded_time(item->until_ns)));
}

/* Returns the choices and switches that differ from their defaults, such as "as learner". */
static const char *options_text(const struct item *item)
{
    struct strs options = {0};
    for (const struct field *field = item->action->fields; field && field->name; field++) {
        const void *value = item_param(item, field->name, field->kind);
        if (field->kind == FIELD_CHOICE &&
            (*(const uint32_t *)value || item_param_is_given(item, field->name)))
            strs_add(&options, str("%s %s", field->name, field->choices[*(const uint32_t *)value]));
        else if (field->kind == FIELD_BOOL && *(const bool *)value &&
                 strcmp(field->name, "both") != 0)
            strs_add(&options, strcmp(field->name, "power") == 0 ? "power loss" : field->name);
        else if (field->kind == FIELD_OPTIONS && *(struct option_changes *const *)value)
            strs_add(&options, "with new settings");
    }
    return strs_join(options, ", ");
}

const char *planned_action_text(const struct scenario *scenario, const struct item *item)
{
    const char *details = JOIN(", ", action_size_text(item), options_text(item));
    return JOIN(" ", item->action->name, aim_text(scenario, item), IF(*details, "(%s)", details),
                times_text(scenario, item));
}

/* Names the bugs that the scenario gives its nodes for the whole run, such as "no_transport". */
static const char *host_faults_text(const struct scenario *scenario)
{
    uint64_t faults = 0;
    struct strs keys = {0};
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        faults |= scenario->nodes[id].host.faults;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (faults >> fault & 1)
            strs_add(&keys, host_fault_key(fault));
    return IF(keys.count, "simulated bug%s %s", IF(keys.count > 1, "s"), strs_join(keys, ", "));
}

static bool is_fault(const struct item *item)
{
    return !action_does(item->action, EFFECTS_CHOOSING_LEADER | EFFECT(PROPOSES) | EFFECT(HEALS));
}

/* Writes out `most` actions, and counts the others. */
static const char *actions_text(const struct scenario *scenario, size_t most, bool with_kinds)
{
    uint32_t faults_left = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        faults_left += is_fault(&scenario->items[i]);
    struct strs named = {0}, kinds = {0};
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (named.count + (is_fault(item) ? 0 : faults_left) < most)
            strs_add(&named, planned_action_text(scenario, item));
        else if (with_kinds)
            strs_add_once(&kinds, item->action->name);
        faults_left -= is_fault(item);
    }
    size_t more = scenario->item_count - named.count;
    strs_add(&named, IF(more, "and %s%s", str_counted(more, "more action"),
                        IF(kinds.count, " (%s)", strs_join(kinds, ", "))));
    const char *all = JOIN("; ", host_faults_text(scenario), strs_join(named, "; "));
    return *all ? all : "none scheduled";
}

const char *planned_faults_text(const struct scenario *scenario)
{
    return actions_text(scenario, NAMED_MAX, false);
}

const char *planned_faults_page_text(const struct scenario *scenario)
{
    bool all_fit = scenario->item_count <= NAMED_ON_PAGE_MAX;
    return actions_text(scenario, all_fit ? NAMED_ON_PAGE_MAX : NAMED_MAX, true);
}
