/* Pairs the zones of two clusters by what they hold, so that neither a zone's name nor its place in
 * the list decides a comparison. */
#include <string.h>

#include "sim/study/standard/compare.h"

/* What a zone holds, in the order in which it ranks the zones. */
enum { HELD_VOTERS, HELD_BROKERS, HELD_PLAIN_VOTERS, HELD_NODES, HELD_KINDS };

struct ranked_zone {
    struct standard_row *row; /* NULL beyond the cluster's last zone */
    uint64_t held[HELD_KINDS];
};

static struct ranked_zone measure_zone(const struct cluster_spec *cluster, struct standard_row *row)
{
    uint64_t index = row->fault.instance;
    struct ranked_zone zone = {row,
                               {[HELD_VOTERS] = count_voters_in_zone(cluster, index),
                                [HELD_BROKERS] = count_in_zone(cluster, SPEC_BROKERS, index),
                                [HELD_NODES] = count_in_zone(cluster, SPEC_VOTERS, index)}};
    for (uint64_t id = 1; id <= cluster->nodes; id++) {
        bool has_role = id <= VOTER_ROLES_MAX && cluster->roles.of[id - 1] != VOTER_PLAIN;
        zone.held[HELD_PLAIN_VOTERS] +=
            !has_role && zone_of_node(cluster, SPEC_VOTERS, id) == index;
    }
    return zone;
}

static bool ranks_above(const struct ranked_zone *one, const struct ranked_zone *other)
{
    for (int kind = 0; kind < HELD_KINDS; kind++)
        if (one->held[kind] != other->held[kind])
            return one->held[kind] > other->held[kind];
    return false;
}

static bool hold_the_same(const struct ranked_zone *one, const struct ranked_zone *other)
{
    return !ranks_above(one, other) && !ranks_above(other, one);
}

static bool holds_at_least(const struct ranked_zone *one, const struct ranked_zone *other)
{
    for (int kind = 0; kind < HELD_KINDS; kind++)
        if (one->held[kind] < other->held[kind])
            return false;
    return true;
}

/* Lists the zones that have this fault, the largest first. Equal zones keep their order. */
static void rank_zones(const struct standard *standard, const struct fault_definition *fault,
                       struct ranked_zone zones[ZONES_MAX])
{
    size_t count = 0;
    for (struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (row->fault.fault != fault)
            continue;
        must(count < ZONES_MAX);
        const struct ranked_zone zone = measure_zone(standard->cluster, row);
        size_t at = count++;
        for (; at > 0 && ranks_above(&zone, &zones[at - 1]); at--)
            zones[at] = zones[at - 1];
        zones[at] = zone;
    }
}

/* Zones of equal size can still differ in their links and clients, so names settle the ties. */
static void align_names(struct ranked_zone before[ZONES_MAX],
                        const struct ranked_zone after[ZONES_MAX])
{
    for (size_t i = 0; i < ZONES_MAX && after[i].row; i++)
        for (size_t j = 0; j < ZONES_MAX; j++) {
            const struct ranked_zone zone = before[j];
            if (zone.row && strcmp(zone.row->fault.name, after[i].row->fault.name) == 0 &&
                (hold_the_same(&before[i], &zone) || hold_the_same(&after[i], &after[j]))) {
                before[j] = before[i];
                before[i] = zone;
            }
        }
}

/* Evening out 3+1+1 to 2+2+1 makes one zone grow, but not beyond what the old cluster could lose at
 * once. So a grown zone is compared with the smallest old one that held as much. That must not hide
 * one more zone whose loss stops the writes, as a lost quorum does and more lost brokers may. */
static const struct ranked_zone *allow_for_growth(const struct ranked_zone before[ZONES_MAX],
                                                  const struct ranked_zone *partner,
                                                  const struct ranked_zone *zone)
{
    if (!partner->row || holds_at_least(partner, zone) || zone->row->fault.loses_quorum ||
        zone->held[HELD_BROKERS] > partner->held[HELD_BROKERS])
        return partner;
    const struct ranked_zone *smallest = NULL;
    for (const struct ranked_zone *old = before; old < before + ZONES_MAX; old++)
        if (holds_at_least(old, zone) && (!smallest || ranks_above(smallest, old)))
            smallest = old;
    return smallest ? smallest : partner;
}

struct standard_row *find_matching_zone(const struct standard *a, const struct standard *b,
                                        const struct standard_row *row)
{
    struct ranked_zone before[ZONES_MAX] = {0}, after[ZONES_MAX] = {0};
    rank_zones(a, row->fault.fault, before);
    rank_zones(b, row->fault.fault, after);
    align_names(before, after);
    size_t at = 0;
    while (at < ZONES_MAX && after[at].row != row)
        at++;
    must(at < ZONES_MAX);
    return allow_for_growth(before, &before[at], &after[at])->row;
}
