/* Lists what is known about a cluster. Each fact is read from a file, given by a flag or the
 * scenario, or else assumed. If a verdict may not rest on the assumption, the fact is unknown. */
#include <inttypes.h>

#include "sim/show/grid.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/parts.h"

static const char *describe_zones(const struct cluster_spec *given)
{
    const struct strs names = list_all_zones(given);
    uint64_t outside = 0;
    for (uint64_t id = 1; id <= given->nodes; id++)
        outside += zone_of_node(given, SPEC_VOTERS, id) == NO_ZONE;
    for (uint64_t id = count_combined_nodes(given) + 1; id <= given->brokers; id++)
        outside += zone_of_node(given, SPEC_BROKERS, id) == NO_ZONE;
    for (uint64_t id = 1; id <= given->learners; id++)
        outside += zone_of_node(given, SPEC_LEARNERS, id) == NO_ZONE;
    return str("%s%s", names.count ? strs_join(names, ", ") : "none",
               IF(outside, " (%s without a zone)", str_counted(outside, "node")));
}

static const char *describe_round_trip(const struct cluster_spec *given)
{
    const struct zones *zones = &given->zones;
    return str(
        "%s%s",
        IF(zones->shortest_ns < zones->longest_ns, "%s to ", str_duration(zones->shortest_ns)),
        given->rtt ? "as measured" : str_duration(zones->longest_ns));
}

/* Returns how the timers differ from the preset's, or "the defaults of PRESET". */
static const char *describe_timers(const struct cluster_spec *given)
{
    const char *changes =
        given->origins[SPEC_TIMERS].kind == SPEC_ASSUMED
            ? ""
            : system_describe_changes(given->preset->name, NULL, &given->setup.options);
    return *changes ? changes : str("the defaults of %s", given->preset->name);
}

static const char *storage_text(const struct cluster_spec *given)
{
    if (!given->voters_lose_disks)
        return given->brokers_lose_disks ? "ephemeral on brokers" : "persistent";
    return given->brokers && !given->brokers_lose_disks ? "ephemeral on controllers" : "ephemeral";
}

static const char *describe_shared_failures(const struct cluster_spec *given)
{
    uint64_t voters = given->voters_together, brokers = given->brokers_together;
    const char *together = JOIN(" or ", voters > 1 ? str_counted(voters, "voter") : "",
                                brokers > 1 ? str_counted(brokers, "broker") : "");
    return *together ? together : "1";
}

const char *describe_spec_roles(const struct cluster_spec *given)
{
    if (!given->source)
        return describe_voter_roles(&given->roles, given->nodes);
    struct strs roles = {0};
    for (uint64_t i = 0; i < given->nodes; i++)
        if (!voter_may_lead(given, i + 1))
            strs_add(&roles, str("%s %s", name_of_node(given, SPEC_VOTERS, i + 1),
                                 given->roles.of[i] == VOTER_ARBITER   ? "is an arbiter"
                                 : given->roles.of[i] == VOTER_DELAYED ? "is delayed"
                                                                       : "never leads"));
    return strs_join(roles, ", ");
}

static const char *describe_acks(const struct cluster_spec *given)
{
    struct strs values = {0};
    const struct filed_client *producer;
    for (uint32_t i = 0; (producer = filed_client_at(given->clients, "produce", i)); i++)
        strs_add_once(&values, filed_client_acks(producer));
    return given->acks ? given->acks : values.count ? strs_and(values) : "all";
}

const char *count_or_null(uint64_t count)
{
    return count ? str("%" PRIu64, count) : NULL;
}

static const char *describe_size(const struct cluster_spec *given, enum spec_property group,
                                 uint64_t size)
{
    return size && has_counts_per_zone(given) ? describe_counts_per_zone(given, group)
                                              : count_or_null(size);
}

struct spec_values list_spec_properties(const struct cluster_spec *given)
{
    const struct spec_origin *origins = given->origins;
    const char *roles = describe_spec_roles(given);
    const char *no_roles = origins[SPEC_ROLES].kind || origins[SPEC_ROLES].needs ? "none" : NULL;
    const char *version = given->version ? given->version : given->preset->name;
    const char *voters = count_combined_nodes(given) == given->nodes ? "combined controllers"
                         : count_spec_voters(given) < given->nodes   ? "voters and stand-bys"
                         : given->brokers                            ? "controllers"
                                                                     : "voters";
    const char *disk = given->source  ? given->source->disk
                       : given->fsync ? "as measured"
                                      : "1 to 4 ms";
    bool has_only_elector_timers = given->elector && origins[SPEC_TIMERS].kind == SPEC_ASSUMED;
    struct spec_values all = {{
        [SPEC_VOTERS] = {voters, describe_size(given, SPEC_VOTERS, given->nodes)},
        [SPEC_BROKERS] = {"brokers", describe_size(given, SPEC_BROKERS, given->brokers)},
        [SPEC_REPLICAS] = {"replicas", count_or_null(given->replicas)},
        [SPEC_MIN_ISR] = {"min ISR", count_or_null(given->min_isr)},
        [SPEC_OFFSETS_REPLICAS] = {"offsets replicas", count_or_null(given->offsets_replicas)},
        [SPEC_ZONES] = {"zones", describe_zones(given)},
        [SPEC_STORAGE] = {"disks", storage_text(given)},
        [SPEC_TOGETHER] = {"down at once", describe_shared_failures(given)},
        [SPEC_RTT] = {"round trip", describe_round_trip(given)},
        [SPEC_DISK] = {"disk sync", disk},
        [SPEC_TIMERS] = {has_only_elector_timers ? "other timers" : "timers",
                         describe_timers(given)},
        [SPEC_CLIENT] = {"client", describe_client(given, NULL)},
        [SPEC_VERSION] = {"version", given->file ? version : NULL},
        [SPEC_ACKS] = {"acks", given->file && given->brokers ? describe_acks(given) : NULL},
        [SPEC_ROLES] = {"roles", *roles ? roles : no_roles},
        [SPEC_LEARNERS] = {"learners", count_or_null(given->learners)},
    }};
    for (enum spec_property i = 0; i < SPEC_PROPERTIES; i++)
        all.of[i].origin = origins[i];
    return all;
}

const char *spec_origin_text(const struct spec_origin *origin)
{
    return str_escaped(str("%s%s", origin->kind == SPEC_ASSUMED ? "assumed" : origin->source,
                           IF(origin->line, ":%u", origin->line)));
}

/* ---- the table of facts ---- */

static const enum spec_property facts[] = {
    SPEC_VOTERS,  SPEC_ROLES,   SPEC_BROKERS, SPEC_REPLICAS, SPEC_MIN_ISR, SPEC_OFFSETS_REPLICAS,
    SPEC_VERSION, SPEC_STORAGE, SPEC_ACKS,    SPEC_ZONES,    SPEC_TOGETHER};

bool is_in_table_of_facts(const struct cluster_spec *given, enum spec_property property)
{
    bool is_fact = false;
    for (size_t i = 0; i < countof(facts); i++)
        is_fact |= facts[i] == property;
    /* Most files say nothing about where the servers run. */
    bool is_optional = property == SPEC_ZONES || property == SPEC_TOGETHER;
    return given->file && is_fact && (!is_optional || given->origins[property].evidence);
}

static const char *describe_origin(const struct spec_origin *origin)
{
    if (origin->needs)
        return str("unknown: %s", JOIN("; ", origin->evidence, str("add %s", origin->needs)));
    if (origin->kind == SPEC_FROM_FLAG)
        return str("given: %s", JOIN("; ", origin->source, origin->evidence));
    if (origin->kind == SPEC_FROM_FILE)
        return str("read: %s", origin->evidence ? origin->evidence : spec_origin_text(origin));
    return JOIN(": ", "assumed", origin->evidence);
}

void print_table_of_facts(const struct cluster_spec *given, struct doc *doc)
{
    struct grid grid = {.columns = {{"fact"}, {"value"}, {"source"}}};
    const struct spec_values values = list_spec_properties(given);
    for (size_t i = 0; i < countof(facts); i++) {
        const struct spec_value *one = &values.of[facts[i]];
        if (one->value && is_in_table_of_facts(given, facts[i]))
            GRID_ROW(&grid, one->name, str("%s%s", one->value, IF(one->origin.needs, "?")),
                     describe_origin(&one->origin));
    }
    if (given->file && given->shape->roles.non_voters)
        grid_note(&grid, 0,
                  str("Not simulated: %s without a vote.",
                      str_counted(given->shape->roles.non_voters, "member")));
    for (uint32_t i = 0; given->file && i < given->shape->topic_count; i++) {
        const struct shape_topic *topic = &given->shape->topics[i];
        bool is_unknown = topic->replicas.state == SHAPE_UNREADABLE;
        GRID_ROW(&grid, "topic", describe_topic_sizes(topic),
                 str("%s: %s (%s)", is_unknown ? "unknown" : "read", describe_topic_names(topic),
                     describe_count_source(&topic->replicas)));
    }
    doc_grid(doc, &grid);
}

const char *describe_unknown_facts(const struct cluster_spec *given,
                                   const struct cluster_spec *except)
{
    const char *const names[SPEC_PROPERTIES] = {
        [SPEC_VOTERS] = given->assumed_group ? "the size of a Raft group"
                        : given->brokers     ? "the number of controllers"
                                             : "the number of voters",
        [SPEC_REPLICAS] = "your topics' replication factor",
        [SPEC_ROLES] = "the members' roles",
        [SPEC_ACKS] = "acks that raftsim can read"};
    struct strs unknown = {0};
    for (size_t i = 0; i < countof(facts); i++) {
        const char *flag = given->origins[facts[i]].needs;
        if (flag && !(except && except->origins[facts[i]].needs))
            strs_add(&unknown, str("%s (%s)", names[facts[i]], flag));
    }
    return strs_join(unknown, ", nor ");
}
