/* Decides which zone each node of a generated scenario is in. */
#include <inttypes.h>

#include "sim/study/starter/described.h"

static uint64_t size_of_group(const struct cluster_spec *given, enum spec_property group)
{
    must(group == SPEC_VOTERS || group == SPEC_BROKERS);
    return group == SPEC_VOTERS ? given->nodes : given->brokers;
}

static const struct zone_counts *counts_of_group(const struct cluster_spec *given,
                                                 enum spec_property group)
{
    return group == SPEC_VOTERS ? &given->nodes_per_zone : &given->brokers_per_zone;
}

/* Returns the counts that place this node. A node with both roles follows those of the smaller
 * group, if it has any. */
static const struct zone_counts *counts_for_node(const struct cluster_spec *given,
                                                 enum spec_property group, uint64_t id)
{
    if (!given->combined || id > min_u64(given->nodes, given->brokers))
        return counts_of_group(given, group);
    bool voters_decide = given->nodes_per_zone.length &&
                         (given->nodes <= given->brokers || !given->brokers_per_zone.length);
    return counts_of_group(given, voters_decide ? SPEC_VOTERS : SPEC_BROKERS);
}

/* Returns the emptiest zone that has room. A node beyond the counts, such as a spare, goes to the
 * emptiest zone in use. */
static uint64_t choose_zone(const struct zone_counts *wanted, const uint64_t *placed,
                            uint64_t zones)
{
    uint64_t best = 0, best_rank = UINT64_MAX;
    for (uint64_t zone = 0; zone < zones; zone++) {
        bool is_full = wanted->length && placed[zone] >= wanted->of[zone];
        uint64_t rank = placed[zone] + (is_full ? UINT32_MAX : 0);
        if (rank < best_rank && (!wanted->length || wanted->of[zone])) {
            best = zone;
            best_rank = rank;
        }
    }
    return best;
}

/* Places the first `count` nodes of the group, and returns the zone of the last. */
static uint64_t place_nodes(const struct cluster_spec *given, enum spec_property group,
                            uint64_t count, uint64_t placed[ZONES_MAX])
{
    uint64_t zone = 0;
    for (uint64_t id = 1; given->zones.count && id <= count; id++) {
        zone = choose_zone(counts_for_node(given, group, id), placed, given->zones.count);
        placed[zone]++;
    }
    return zone;
}

uint64_t zone_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id)
{
    must(id > 0);
    return place_nodes(given, group, id, (uint64_t[ZONES_MAX]){0});
}

const char *name_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id)
{
    bool is_broker = group == SPEC_BROKERS || (given->combined && id <= given->brokers);
    const char *name = str("%c%" PRIu64, is_broker ? 'b' : given->brokers ? 'c' : 'n', id);
    const cJSON *own = given->source ? json_member(given->source->names, name) : NULL;
    return own ? own->valuestring : name;
}

uint64_t count_in_zone(const struct cluster_spec *given, enum spec_property group, uint64_t zone)
{
    uint64_t placed[ZONES_MAX] = {0};
    place_nodes(given, group, size_of_group(given, group), placed);
    return placed[zone];
}

uint64_t count_voters_in_zone(const struct cluster_spec *given, uint64_t zone)
{
    /* The first nodes vote, because they are spread over the zones as a scenario's voters are. */
    uint64_t placed[ZONES_MAX] = {0};
    place_nodes(given, SPEC_VOTERS, count_spec_voters(given), placed);
    return placed[zone];
}

bool zone_is_empty(const struct cluster_spec *given, uint64_t zone)
{
    return !count_in_zone(given, SPEC_VOTERS, zone) && !count_in_zone(given, SPEC_BROKERS, zone);
}

uint64_t zone_with_most_voters(const struct cluster_spec *given)
{
    uint64_t largest = 0;
    for (uint64_t zone = 1; zone < given->zones.count; zone++)
        if (count_voters_in_zone(given, zone) > count_voters_in_zone(given, largest))
            largest = zone;
    return largest;
}

bool has_counts_per_zone(const struct cluster_spec *given)
{
    return given->nodes_per_zone.length || given->brokers_per_zone.length;
}

const char *describe_counts_per_zone(const struct cluster_spec *given, enum spec_property group)
{
    struct strs counts = {0};
    for (uint64_t zone = 0; zone < given->zones.count; zone++)
        strs_add(&counts, str("%" PRIu64, count_in_zone(given, group, zone)));
    return counts.count ? strs_join(counts, "+") : str("%" PRIu64, size_of_group(given, group));
}

void measure_zones_in_use(struct cluster_spec *given)
{
    struct zones *zones = &given->zones;
    if (zones->count < 2 || !zones->rtt_ns[0][1])
        return;
    uint64_t shortest_ns = NS_MAX, longest_ns = 0;
    for (uint64_t one = 0; one < zones->count; one++)
        for (uint64_t other = one + 1; other < zones->count; other++)
            if (!zone_is_empty(given, one) && !zone_is_empty(given, other)) {
                shortest_ns = min_u64(shortest_ns, zones->rtt_ns[one][other]);
                longest_ns = max_u64(longest_ns, zones->rtt_ns[one][other]);
            }
    zones->longest_ns = longest_ns ? longest_ns : SPEC_DEFAULT_RTT_NS;
    zones->shortest_ns = min_u64(shortest_ns, zones->longest_ns);
}
