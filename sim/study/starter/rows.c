#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/suggest.h"
#include "sim/study/starter/parts.h"

/* A comparison needs 20 seeds for the interval of a time, and 10 to call a harm significant. */
enum { FAILOVER_SEEDS = 25, QUIET_SEEDS = 12 };

static uint64_t count_stopped_voters(const struct cluster_spec *given,
                                     const struct cluster_fault *row)
{
    if (row->fault->stops == STOPS_ZONE)
        return count_voters_in_zone(given, row->instance);
    if (row->fault->stops == STOPS_TOGETHER)
        return given->voters_together;
    if (row->fault->stops == STOPS_TWO_VOTERS)
        return min_u64(given->nodes, 2);
    return row->fault->stops == STOPS_ALL ? given->nodes : row->fault->stops == STOPS_VOTER;
}

/* Returns what tells a kind of topics from another with the same replicas and min ISR, or "". */
static const char *mark_of_topic(const struct cluster_spec *given, const struct spec_topic *topic)
{
    bool unclean = false, flushes = false;
    for (const struct spec_topic *other = given->topics; other < given->topics + given->topic_count;
         other++)
        if (other->replicas == topic->replicas && other->min_isr == topic->min_isr) {
            unclean |= topic->unclean && !other->unclean;
            flushes |= topic->flushes && !other->flushes;
        }
    return JOIN("-", IF(unclean, "unclean"), IF(flushes, "flush"));
}

static void name_fault(const struct cluster_spec *given, struct cluster_fault *row)
{
    const struct fault_definition *fault = row->fault;
    const char *title = fault->title ? fault->title : "";
    const char *instance = "";
    if (row->topic) {
        uint64_t replicas = row->topic->replicas, min_isr = row->topic->min_isr;
        const char *mark = mark_of_topic(given, row->topic);
        instance = JOIN("-", str("%" PRIu64 "-%" PRIu64, replicas, min_isr), mark);
        title = JOIN(", ", str("RF %" PRIu64 ", ISR %" PRIu64, replicas, min_isr), mark, title);
    } else if (fault->per_zone) {
        instance = given->zones.count ? given->zones.names[row->instance] : "";
        title = *instance ? str("%s %s %s", fault->kind == FAULT_OF_SITE ? "site" : "zone",
                                instance, title)
                          : str("a zone %s", title);
    }
    snprintf(row->name, sizeof row->name, "%s", JOIN(":", fault->name, instance));
    snprintf(row->title, sizeof row->title, "%s", title);
}

struct cluster_fault describe_fault_for_cluster(const struct cluster_spec *given,
                                                const struct fault_definition *fault,
                                                uint64_t instance)
{
    struct cluster_fault row = {.fault = fault,
                                .instance = instance,
                                .kind = fault->kind,
                                .variant_of = fault->variant_of,
                                .called_for_by = fault->called_for_by,
                                .exceeds_redundancy = fault->exceeds_redundancy,
                                .lacks_consumer = fault->lacks_consumer};
    if (fault->per_topic && instance < given->topic_count)
        row.topic = &given->topics[instance];
    row.seeds = fault->quiet ? QUIET_SEEDS : FAILOVER_SEEDS;
    row.loses_quorum = count_stopped_voters(given, &row) > count_dispensable_voters(given);
    row.lost_voters =
        max_u64(count_stopped_voters(given, &row), given->combined && fault->stops == STOPS_BROKER);
    name_fault(given, &row);
    const struct cluster_shape *shape = fault->stops == STOPS_ALL ? given->shape : NULL;
    for (uint32_t i = 0; shape && i < shape->danger_count; i++)
        if (shape->dangers[i].danger->blocks_restart && !shape->dangers[i].count)
            row.missing = shape->dangers[i].danger;
    const struct cluster_spec tested = cluster_with_topic(given, row.topic);
    if (fault->per_zone && !given->zones.count)
        row.why_not = given->source ? "needs cluster.zones" : "needs --zones";
    else if (fault->why_not)
        row.why_not = fault->why_not(&tested);
    return row;
}

bool fault_takes_objective(const struct cluster_fault *row, const char *objective)
{
    return !fault_only_informs(row) &&
           (!row->exceeds_redundancy || strstr(objective, "fault.recovery_ms"));
}

static uint64_t count_instances(const struct cluster_spec *given,
                                const struct fault_definition *fault)
{
    if (fault->per_zone) /* without zones, one standard row says that it needs them */
        return max_u64(given->zones.count, fault->kind == FAULT_STANDARD);
    if (fault->per_topic)
        return given->topic_count;
    return !fault->is_called_for || fault->is_called_for(given);
}

/* Returns the row that stands for the zones or topics which are too many to be tested. */
static struct cluster_fault describe_surplus(const struct cluster_spec *given, bool of_zones)
{
    static const struct fault_definition zones = {"other-zones", .title = "other zones fail"},
                                         topics = {"other-topics", .title = "other topics"};
    struct cluster_fault row = describe_fault_for_cluster(given, of_zones ? &zones : &topics, 0);
    row.why_not = of_zones ? str("only the first %d zones are tested", ZONES_MAX)
                           : str("only the first %d kinds of topics are tested", SHAPE_TOPICS_MAX);
    return row;
}

static const struct fault_definition *standard_table(const struct cluster_spec *given)
{
    return given->brokers ? kafka_faults : raft_faults;
}

size_t list_faults_of_table(const struct cluster_spec *given, const struct fault_definition *table,
                            bool untitled_too, struct cluster_fault *rows)
{
    size_t count = 0;
    for (const struct fault_definition *fault = table; fault->name; fault++) {
        uint64_t instances = fault->title || untitled_too ? count_instances(given, fault) : 0;
        for (uint64_t i = 0; i < instances; i++) {
            if (fault->per_zone && given->zones.count && zone_is_empty(given, i))
                continue;
            /* The fault "zone", which names no zone, takes the one that matters most. */
            bool picks_zone = fault->stops == STOPS_ZONE && !fault->per_zone;
            must(count < CLUSTER_FAULTS_MAX);
            rows[count++] = describe_fault_for_cluster(
                given, fault, picks_zone ? zone_with_most_voters(given) : i);
        }
    }
    return count;
}

size_t list_standard_faults(const struct cluster_spec *given,
                            struct cluster_fault rows[CLUSTER_FAULTS_MAX])
{
    size_t count = list_faults_of_table(given, standard_table(given), false, rows);
    if (list_all_zones(given).count > given->zones.count)
        rows[count++] = describe_surplus(given, true);
    if (given->has_more_topics)
        rows[count++] = describe_surplus(given, false);
    return count;
}

void add_names_of_variants(const struct cluster_spec *given, struct paths *names)
{
    for (const struct fault_definition *fault = standard_table(given); fault->name; fault++)
        if (fault->variant_of && !count_instances(given, fault))
            paths_add(names, fault->name);
}

bool find_standard_fault(const struct cluster_spec *given, const char *name,
                         struct cluster_fault *row, struct error *error)
{
    if (!name) {
        *row = describe_fault_for_cluster(
            given, given->brokers ? &kafka_brief_crash : &raft_brief_crash, 0);
        return true;
    }
    struct cluster_fault rows[2 * CLUSTER_FAULTS_MAX];
    struct suggestion nearest = {.word = name};
    size_t count = list_faults_of_table(given, standard_table(given), true, rows);
    count += list_design_faults(given, rows + count);
    for (size_t i = 0; i < count; i++) {
        *row = rows[i];
        if (strcmp(name, row->name) == 0)
            return !row->why_not || refuse(error, "--fault %s: %s", name, row->why_not);
        suggest_try(&nearest, rows[i].name);
    }
    for (uint64_t zone = 0; zone < given->zones.count; zone++)
        if (strcmp(name, str("zone:%s", given->zones.names[zone])) == 0)
            return refuse(error, "--fault %s: that zone holds no node", name);
    return refuse(error, "--fault: expected a fault of this cluster (see --help), got '%.60s'%s",
                  name, suggest_hint(&nearest).text);
}

const char *raftsim_new_command(const char *program, const struct cluster_spec *given,
                                const struct cluster_fault *row)
{
    return str("%s new%s --fault %s", str_shell(program), given->flags, row->name);
}
