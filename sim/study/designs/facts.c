/* Describes the designs above the table, and their assumptions below it. */
#include <inttypes.h>
#include <string.h>

#include "sim/scenario/behaviour.h"
#include "sim/scenario/groups.h"
#include "sim/study/designs/parts.h"

enum { FACT_WIDTH_MAX = 14 }; /* a longer value goes into a note */

/* ---- above the table ---- */

static bool list_sites(struct design_comparison *all, struct error *error)
{
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        for (uint64_t zone = 0; zone < max_u64(one->cluster->zones.count, 1); zone++) {
            if (site_of_zone(all, one->cluster, zone) < all->site_count)
                continue;
            if (all->site_count == ZONES_MAX)
                return refuse(error, "the designs may have at most %d sites in all", ZONES_MAX);
            all->sites[all->site_count++] =
                one->cluster->zones.count ? one->cluster->zones.names[zone] : "";
        }
    return true;
}

static const char *site_names(const struct design_comparison *all)
{
    return strs_join(strs_of(all->sites, all->site_count), "+");
}

/* Returns the group's count in each of the comparison's sites, such as "2+2+0". */
static const char *counts_by_site(const struct design_comparison *all,
                                  const struct cluster_spec *cluster, enum spec_property group)
{
    if (!cluster->zones.count)
        return describe_counts_per_zone(cluster, group);
    uint64_t counts[ZONES_MAX] = {0};
    for (uint64_t zone = 0; zone < cluster->zones.count; zone++)
        counts[site_of_zone(all, cluster, zone)] = count_in_zone(cluster, group, zone);
    struct strs parts = {0};
    for (size_t site = 0; site < all->site_count; site++)
        strs_add(&parts, IF(*all->sites[site], "%" PRIu64, counts[site]));
    return strs_join(parts, "+");
}

struct design_fact *designs_add_fact(struct design_comparison *all, const char *name,
                                     const char *title)
{
    all->facts = str_scope_grow(all->facts, all->fact_count, sizeof *all->facts);
    all->facts[all->fact_count] = (struct design_fact){.name = name, .title = title};
    return &all->facts[all->fact_count++];
}

static void add_counts(struct design_comparison *all, enum spec_property group, const char *name,
                       const char *title)
{
    struct design_fact *fact = designs_add_fact(all, name, title);
    for (size_t i = 0; i < all->count; i++)
        fact->values[i] = counts_by_site(all, all->designs[i].cluster, group);
}

/* Returns true if each design is named after its voters in each site, as "2+1" is for 2+1+0. */
static bool names_are_layouts(const struct design_comparison *all)
{
    for (const struct design *one = all->designs; one < all->designs + all->count; one++) {
        const struct cluster_spec *cluster = one->cluster;
        const char *layout_name = zone_counts_text(&cluster->nodes_per_zone, cluster->nodes);
        if (cluster->brokers || !cluster->nodes_per_zone.length || one->machines > cluster->nodes ||
            strcmp(one->name, layout_name) != 0)
            return false;
        for (uint64_t zone = 0; zone < cluster->zones.count; zone++)
            if (site_of_zone(all, cluster, zone) != zone)
                return false;
    }
    return true;
}

struct design_fact property_of_designs(const struct design_comparison *all,
                                       enum spec_property property, bool marks_assumed)
{
    struct design_fact fact = {0};
    for (size_t i = 0; i < all->count; i++) {
        const struct spec_value one =
            list_tested_properties(&all->designs[i].standard).of[property];
        fact.values[i] = !one.value ? "-" : marks_assumed ? value_with_assumption(&one) : one.value;
        if (one.value)
            fact.name = fact.title = one.name;
    }
    return fact;
}

bool values_differ(const struct design_comparison *all, const struct design_fact *fact)
{
    struct strs distinct = {0};
    for (size_t i = 0; i < all->count; i++)
        strs_add_once(&distinct, fact->values[i]);
    return distinct.count > 1;
}

static bool has_own_timers(const struct design_comparison *all)
{
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        if (one->cluster->origins[SPEC_TIMERS].kind != SPEC_ASSUMED)
            return true;
    return false;
}

static void add_if_different(struct design_comparison *all, struct design_fact fact)
{
    if (!values_differ(all, &fact))
        return;
    struct strs clauses = {0};
    bool fits = true;
    for (size_t i = 0; i < all->count; i++) {
        fits &= text_width(fact.values[i]) <= FACT_WIDTH_MAX;
        strs_add(&clauses, str("%s: %s", str_escaped(all->designs[i].name),
                               strcmp(fact.values[i], "-") == 0 ? "none" : fact.values[i]));
    }
    if (fits)
        *designs_add_fact(all, fact.name, fact.title) = fact;
    else
        strs_add(&all->notes,
                 str("The designs differ in their %s. %s.", fact.title, strs_join(clauses, "; ")));
}

static void add_replicas(struct design_comparison *all)
{
    struct design_fact *fact = designs_add_fact(all, "replicas", "replicas, min ISR");
    bool offsets_differ = false;
    for (size_t i = 0; i < all->count; i++) {
        const struct cluster_spec *cluster = all->designs[i].cluster;
        fact->values[i] = str("%" PRIu64 ", %" PRIu64, cluster->replicas, cluster->min_isr);
        offsets_differ |= cluster->offsets_replicas != cluster->replicas;
    }
    if (offsets_differ)
        *designs_add_fact(all, "", "") = property_of_designs(all, SPEC_OFFSETS_REPLICAS, false);
}

static const char *noun_for_nodes(const struct design_comparison *all)
{
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        if (count_spec_voters(one->cluster) < one->cluster->nodes)
            return "nodes";
    return "voters";
}

static void note_groups(struct design_comparison *all)
{
    struct strs groups = {0};
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        strs_add(&groups, IF(one->machines > count_all_nodes(one->cluster), "%s of %s",
                             str_counted(one->cluster->nodes, "voter"), str_escaped(one->name)));
    strs_add(&all->notes,
             IF(groups.count, "The faults hit one Raft group%s: %s.",
                IF(all->site_count > 1, ", spread evenly over the sites"), strs_and(groups)));
}

static const char *describe_system(const struct design_comparison *all,
                                   const struct design_fact *presets)
{
    const struct design_fact trips = property_of_designs(all, SPEC_RTT, false);
    const struct zones *zones = &all->designs->cluster->zones;
    bool has_one_trip = !values_differ(all, &trips) && all->site_count > 1 &&
                        !all->designs->cluster->rtt && zones->shortest_ns == zones->longest_ns;
    return JOIN(", ", values_differ(all, presets) ? "" : *presets->values,
                IF(has_one_trip, "%s between sites", str_span(zones->longest_ns)));
}

/* The round trips of two layouts differ if one leaves a site empty, which the counts show. */
static bool have_same_network(const struct design_comparison *all)
{
    const struct zones *first = &all->designs->cluster->zones;
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        if (!first->rtt_ns[0][1] ||
            memcmp(first->rtt_ns, one->cluster->zones.rtt_ns, sizeof first->rtt_ns) != 0)
            return false;
    return true;
}

bool describe_designs(struct design_comparison *all, struct error *error)
{
    if (!list_sites(all, error))
        return false;
    bool shows_timers = all->fact_count > 0;
    const char *in_sites = IF(*site_names(all), " in %s", site_names(all));
    struct design_fact presets = {"system", "system", {0}};
    for (size_t i = 0; i < all->count; i++) {
        const struct cluster_spec *cluster = all->designs[i].cluster;
        presets.values[i] = cluster->preset->name;
        all->designs[i].machines = max_u64(all->designs[i].machines, count_all_nodes(cluster));
    }
    shows_timers |= values_differ(all, &presets) && !has_own_timers(all);
    all->heading = describe_system(all, &presets);
    if (all->designs->cluster->brokers) {
        add_counts(all, SPEC_BROKERS, "brokers", str("brokers%s", in_sites));
        add_counts(all, SPEC_VOTERS, "controllers", "controllers");
        add_replicas(all);
    } else if (names_are_layouts(all)) {
        all->heading = str("%s%s", noun_for_nodes(all), in_sites);
    } else if (*in_sites) {
        add_counts(all, SPEC_VOTERS, "voters", str("%s%s", noun_for_nodes(all), in_sites));
    }
    note_groups(all);
    add_if_different(all, presets);
    for (enum spec_property property = SPEC_STORAGE; property < SPEC_PROPERTIES; property++) {
        bool is_shown = (property == SPEC_RTT && have_same_network(all)) ||
                        (property == SPEC_TIMERS && shows_timers);
        if (!is_shown)
            add_if_different(all, property_of_designs(all, property, false));
    }
    struct design_fact *machines = designs_add_fact(all, "machines", "machines");
    for (size_t i = 0; i < all->count; i++)
        machines->values[i] = str_count(all->designs[i].machines);
    return true;
}

/* ---- below the table ---- */

static const char *describe_data(const struct design_comparison *all)
{
    bool is_known = all->complete;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        for (const struct design_cell *cell = row->cells; cell < row->cells + all->count; cell++) {
            if (cell->state == CELL_LOSES_DATA)
                return "LOSES DATA: acknowledged writes were lost in some run.";
            is_known &= !cell->tested || !why_durability_is_unknown(cell->tested);
        }
    return is_known ? "No design lost data under these faults."
                    : IF(all->complete, "The preset cannot tell whether data is lost.");
}

static bool has_min_isr_in_one_site(const struct scenario *scenario)
{
    const struct metadata_layout *layout = &scenario->layout;
    for (uint32_t partition = 0; partition < layout->partition_count; partition++) {
        const struct metadata_topic *topic = &layout->topics[layout->topic_of[partition]];
        const uint16_t *ids = layout->replicas + (size_t)partition * layout->stride;
        uint32_t in_zone[ZONES_MAX + 1] = {0};
        if (is_offsets_partition(scenario, partition))
            continue;
        for (uint32_t i = 0; i < topic->replication_factor; i++) {
            uint32_t zone = scenario->nodes[ids[i]].zone;
            if (zone && ++in_zone[zone] >= topic->min_insync)
                return true;
        }
    }
    return false;
}

bool acknowledges_in_one_site(const struct design_comparison *all, size_t design)
{
    for (const struct design_row *row = all->rows; row < rows_end(all); row++)
        if (row->cells[design].tested &&
            has_min_isr_in_one_site(&row->cells[design].tested->scenario))
            return all->site_count > 1;
    return false;
}

/* Designs with the same outages share a note. */
static void note_consumers(struct design_comparison *all)
{
    const char *outages[DESIGNS_MAX];
    const size_t count = all->count;
    for (size_t i = 0; i < count; i++) {
        const struct cluster_spec *cluster = all->designs[i].cluster;
        struct strs titles = {0};
        for (size_t row = 0; row < all->folded_count; row++)
            strs_add(&titles, IF(all->folded[row].cells[i].worst.only_consumers, "\"%s\"",
                                 all->folded[row].cells[i].tested->fault.title));
        outages[i] =
            IF(titles.count, "only consumers are down under %s.%s", strs_and(titles),
               IF(cluster->offsets_replicas < cluster->replicas, " " OFFSETS_TOPIC " has only %s.",
                  str_counted(cluster->offsets_replicas, "replica")));
    }
    for (size_t i = 0; i < count; i++) {
        struct strs names = {0};
        for (size_t k = 0; k < count; k++)
            if (strcmp(outages[k], outages[i]) == 0)
                strs_add(&names, str_escaped(all->designs[k].name));
        strs_add_once(&all->notes, IF(*outages[i], "With %s, %s", strs_and(names), outages[i]));
    }
}

static void note_stuck_clients(struct design_comparison *all)
{
    for (size_t i = 0; i < all->count; i++) {
        struct strs cases = {0};
        for (const struct design_row *row = all->rows; row < rows_end(all); row++)
            strs_add(&cases, IF(row->cells[i].stuck_runs && row->cells[i].state == CELL_SERVES,
                                "%" PRIu64 " of %" PRIu64 " runs of \"%s\"",
                                row->cells[i].stuck_runs, row->cells[i].runs, row->title));
        strs_add(&all->notes, IF(cases.count,
                                 "With %s, a client was stuck until the repair in %s, although all "
                                 "partitions worked.",
                                 str_escaped(all->designs[i].name), strs_and(cases)));
    }
}

/* Says why one design has a result for a hung disk, although another was not tested. */
static void note_certain_outages(struct design_comparison *all, size_t design)
{
    struct strs titles = {0};
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        const struct design_cell *own = &row->cells[design];
        if (own->state != CELL_DOWN ||
            !scenario_depends_on(&own->tested->scenario, BEHAVIOUR_DISK) ||
            !scenario_why_unknown(&own->tested->scenario, BEHAVIOUR_DISK))
            continue;
        for (size_t i = 0; i < all->count; i++)
            strs_add_once(&titles, IF(row->cells[i].state == CELL_UNKNOWN, "\"%s\"", row->title));
    }
    strs_add(&all->notes,
             IF(titles.count,
                "%s has a result for %s only because it cannot write without that node's disk.",
                str_escaped(all->designs[design].name), strs_and(titles)));
}

static const char *describe_acks(const struct design_comparison *all)
{
    static const char *const words[] = {
        [ACKS_NONE] = "acks=0", [ACKS_LEADER] = "acks=1", [ACKS_ALL] = "acks=all"};
    struct strs values = {0}, clauses = {0};
    for (const struct design_trial *one = all->trials; one < all->trials + all->trial_count;
         one++) {
        const struct scenario *scenario = &one->row->scenario;
        for (uint32_t i = 0; i < scenario->client_count; i++) {
            if (scenario->clients[i].kind != CLIENT_PRODUCES)
                continue;
            const char *acks = words[scenario->clients[i].acks];
            strs_add_once(&values, acks);
            strs_add_once(&clauses,
                          str("%s with %s", acks, str_escaped(all->designs[one->design].name)));
        }
    }
    return IF(values.count, "Producers use %s.", strs_and(values.count > 1 ? clauses : values));
}

static const char *describe_assumptions(const struct design_comparison *all)
{
    struct strs assumed = {0};
    for (size_t i = 0; i < all->count; i++) {
        const struct spec_values values = list_tested_properties(&all->designs[i].standard);
        for (const struct spec_value *one = &values.of[SPEC_RTT]; one <= &values.of[SPEC_DISK];
             one++)
            if (one->origin.kind == SPEC_ASSUMED)
                strs_add_once(&assumed, str("a %s takes %s", one->name, one->value));
    }
    return SENTENCES(IF(assumed.count, "Assumed: %s.", strs_and(assumed)), describe_acks(all));
}

static void note_doubts(struct design_comparison *all, size_t index)
{
    const struct standard *standard = &all->designs[index].standard;
    const char *name = str_escaped(all->designs[index].name);
    const char *preset = standard->cluster->preset->name, *why = preset_why_waits_unknown(preset);
    const char *majority = describe_majority_writes(standard->cluster);
    strs_add(&all->notes, IF(*majority, "%s: %s", name, majority));
    note_certain_outages(all, index);
    strs_add(&all->notes, IF(*standard->doubt.reason, "%s: %s", name, standard->doubt.reason));
    strs_add_once(&all->notes,
                  IF(why, "Real clients of %s may wait longer, because %s.", preset, why));
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (row->fault.missing)
            strs_add_once(&all->notes,
                          str("%s needs an operator after a full restart, because it lacks %s.",
                              name, row->fault.missing->name));
}

static bool shows_single_latency(const struct design_comparison *all)
{
    for (size_t design = 0; design < all->count; design++)
        for (size_t site = 0; site < all->site_count; site++) {
            const struct write_latency shown = shown_latency(all, design, site);
            if (shown.measured && shown.best_ms >= shown.worst_ms)
                return true;
        }
    return false;
}

void add_design_notes(struct design_comparison *all)
{
    bool has_failures = false, has_down = false, has_site_down = false, has_cut = false,
         has_star = false;
    for (const struct design_row *row = all->rows; row < rows_end(all); row++) {
        has_cut |= row->kind == FAULT_BETWEEN_SITES;
        for (const struct design_cell *cell = row->cells; cell < row->cells + all->count; cell++) {
            has_down |= cell->state == CELL_DOWN || cell->state == CELL_SITES_DOWN;
            has_site_down |= cell->state == CELL_SITES_DOWN;
            has_star |= cell->worst.lacks_controller;
            has_failures |= cell->failed_share > 0;
        }
    }
    const struct strs earlier = all->notes;
    all->notes =
        STRS(SENTENCES(IF(has_down, "DOWN: no writes until the repair."), describe_data(all)),
             IF(has_site_down,
                "\"1 site DOWN\", or a site's name: only the clients there cannot write."),
             IF(has_star, "*Writes go on, but no broker can be replaced."),
             IF(has_failures, "If over 5 %% of a client's requests fail, the cell has the share in "
                              "the worst run."),
             IF(has_cut, "In a cut, each site has a client, which prefers the nodes of its site."),
             IF(all->site_count > 1 && all->designs->cluster->brokers,
                "A cut between sites is not tested for clusters with brokers."),
             IF(all->site_count > 1 && shows_single_latency(all),
                "A single write latency is for the slowest placement of leader and client."));
    for (size_t i = 0; i < earlier.count; i++)
        strs_add(&all->notes, earlier.items[i]);
    note_consumers(all);
    note_stuck_clients(all);
    for (size_t i = 0; i < all->count; i++)
        note_doubts(all, i);
    strs_add(&all->notes, describe_assumptions(all));
}
