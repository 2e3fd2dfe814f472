/* Gives each node its name and zone: from the user's scenario, or else generated. */
#include <inttypes.h>

#include "sim/study/starter/parts.h"

static uint64_t size_of_group(const struct cluster_spec *given, enum spec_property group)
{
    must(group == SPEC_VOTERS || group == SPEC_BROKERS || group == SPEC_LEARNERS);
    return group == SPEC_VOTERS    ? given->nodes
           : group == SPEC_BROKERS ? given->brokers
                                   : given->learners;
}

/* Returns NULL for a node that no scenario lists, such as a new member. */
static const struct listed_node *find_listed_node(const struct cluster_spec *given,
                                                  enum spec_property group, uint64_t id)
{
    const struct spec_source *source = given->source;
    if (!source)
        return NULL;
    const struct node_list *list = group == SPEC_VOTERS    ? &source->voters
                                   : group == SPEC_BROKERS ? &source->brokers
                                                           : &source->learners;
    return id <= list->count ? &list->items[id - 1] : NULL;
}

static bool is_name_listed(const struct spec_source *source, const char *name)
{
    const struct node_list lists[] = {source->voters, source->brokers, source->learners};
    for (const struct node_list *list = lists; list < lists + countof(lists); list++)
        for (size_t i = 0; i < list->count; i++)
            if (strcmp(list->items[i].name, name) == 0)
                return true;
    return false;
}

const char *name_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id)
{
    if (group == SPEC_VOTERS && id <= count_combined_nodes(given))
        group = SPEC_BROKERS;
    const struct listed_node *listed = find_listed_node(given, group, id);
    if (listed)
        return listed->name;
    const char *name = str("%c%" PRIu64,
                           group == SPEC_BROKERS ? 'b'
                           : given->brokers      ? 'c'
                                                 : 'n',
                           id);
    while (given->source && is_name_listed(given->source, name))
        name = str("%s-new", name);
    return name;
}

bool voter_may_lead(const struct cluster_spec *given, uint64_t id)
{
    return id > VOTER_ROLES_MAX || given->roles.of[id - 1] == VOTER_PLAIN;
}

/* ---- zones ---- */

struct strs list_all_zones(const struct cluster_spec *given)
{
    if (given->source && given->source->zones.count)
        return given->source->zones;
    struct strs names = {0};
    for (uint64_t zone = 0; zone < given->zones.count; zone++)
        strs_add(&names, given->zones.names[zone]);
    return names;
}

static const struct zone_counts *counts_of_group(const struct cluster_spec *given,
                                                 enum spec_property group)
{
    return group == SPEC_VOTERS ? &given->nodes_per_zone : &given->brokers_per_zone;
}

/* Returns the counts that place this node. A node with both roles follows the smaller group's
 * counts, if it has any. */
static const struct zone_counts *counts_for_node(const struct cluster_spec *given,
                                                 enum spec_property group, uint64_t id)
{
    if (id > count_combined_nodes(given))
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
        const struct listed_node *listed =
            given->has_listed_zones ? find_listed_node(given, group, id) : NULL;
        zone = listed ? listed->zone
                      : choose_zone(counts_for_node(given, group, id), placed, given->zones.count);
        if (zone < ZONES_MAX)
            placed[zone]++;
    }
    return zone;
}

uint64_t zone_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id)
{
    must(id > 0);
    return place_nodes(given, group, id, (uint64_t[ZONES_MAX]){0});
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
    return !count_in_zone(given, SPEC_VOTERS, zone) && !count_in_zone(given, SPEC_BROKERS, zone) &&
           !count_in_zone(given, SPEC_LEARNERS, zone);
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
    uint64_t others = size_of_group(given, group);
    for (uint64_t zone = 0; zone < given->zones.count; zone++) {
        strs_add(&counts, str("%" PRIu64, count_in_zone(given, group, zone)));
        others -= count_in_zone(given, group, zone);
    }
    strs_add(&counts, IF(others || !counts.count, "%" PRIu64, others));
    return strs_join(counts, "+");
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
