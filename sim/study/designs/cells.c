/* Turns the samples of the runs into a row for each fault, and into write latencies. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/statistics.h"
#include "sim/show/objectives.h"
#include "sim/study/designs/parts.h"

enum { SITE_NAME_IN_CELL_MAX = 8 };

size_t site_of_zone(const struct design_comparison *all, const struct cluster_spec *cluster,
                    uint64_t zone)
{
    const char *name = cluster->zones.count ? cluster->zones.names[zone] : "";
    size_t site = 0;
    for (const char *const *names = all->sites; site < all->site_count; site++)
        if (strcmp(names[site], name) == 0)
            break;
    return site;
}

const char *wait_text(double ms)
{
    if (ms < 50)
        return "<0.1 s";
    return str("%.*f s", ms < 9950 ? 1 : 0, ms / 1000);
}

/* Sorts the times, and returns their median in ms. */
static double median_ms(uint64_t *times_ns, size_t count)
{
    stable_sort(times_ns, count, sizeof *times_ns, compare_numbers);
    return (double)times_ns[quantile_rank(count, 1, 2) - 1] / (double)NS_PER_MS;
}

/* ---- a cell ---- */

static uint64_t count_zones(uint32_t zones)
{
    return (uint64_t)__builtin_popcount(zones);
}

static bool is_worse_sample(const struct fault_sample *one, const struct fault_sample *other)
{
    if (one->state != other->state)
        return one->state > other->state;
    if (count_zones(one->zones_down) != count_zones(other->zones_down))
        return count_zones(one->zones_down) > count_zones(other->zones_down);
    if (one->lacks_controller != other->lacks_controller)
        return one->lacks_controller;
    if (one->only_consumers != other->only_consumers)
        return other->only_consumers;
    return one->wait_ms > other->wait_ms;
}

/* `zones` are those that were down in any run. */
static const char *name_sites_down(const struct design_cell *cell,
                                   const struct cluster_spec *cluster, uint32_t zones)
{
    for (uint64_t zone = 0; zone < cluster->zones.count; zone++)
        if (zones == 1U << zone && strlen(cluster->zones.names[zone]) <= SITE_NAME_IN_CELL_MAX)
            return cluster->zones.names[zone];
    return str_counted(cell->sites_down, "site");
}

static const char *words_of_cell(const struct design_cell *cell, const struct cluster_spec *cluster,
                                 uint32_t zones_down)
{
    if (cell->state == CELL_SERVES)
        return str("%s%s", wait_text(cell->wait_ms), cell->worst.lacks_controller ? "*" : "");
    if (cell->state == CELL_SITES_DOWN)
        return str("%s DOWN", name_sites_down(cell, cluster, zones_down));
    if (cell->state == CELL_DOWN)
        return str("DOWN%s", IF(cell->bad_runs < cell->runs, " in %" PRIu64 "/%" PRIu64,
                                cell->bad_runs, cell->runs));
    if (cell->state == CELL_LOSES_DATA)
        return cell->worst.is_unsafe ? "UNSAFE" : "LOSES DATA";
    return "?";
}

enum objective_state cell_objective_state(const struct design_cell *cell)
{
    enum objective_state state = OBJECTIVE_MET;
    for (size_t i = 0; i < OBJECTIVES_MAX; i++)
        if (cell->objectives[i] && !cell->objectives[i]->needs_sweep &&
            cell->objectives[i]->state > state)
            state = cell->objectives[i]->state;
    return state;
}

/* Designs from files may have different objectives, so they are matched by name. */
static void add_objectives(struct design_comparison *all, const struct objective_answers *answers,
                           struct design_cell *cell)
{
    for (uint32_t i = 0; all->complete && i < answers->count; i++) {
        const char *name = objective_name_text(&answers->items[i]);
        if (all->objectives.count < OBJECTIVES_MAX)
            strs_add_once(&all->objectives, name);
        for (size_t at = 0; at < all->objectives.count; at++)
            if (strcmp(all->objectives.items[at], name) == 0)
                cell->objectives[at] = &answers->items[i];
    }
}

static struct design_cell cell_of_trial(struct design_comparison *all,
                                        const struct design_trial *trial)
{
    const struct fault_sample *samples = trial->samples, *worst = samples;
    for (const struct fault_sample *one = samples; one < samples + trial->runs; one++)
        worst = is_worse_sample(one, worst) ? one : worst;
    struct design_cell cell = {.state = worst->state,
                               .wait_ms = NAN,
                               .worst = *worst,
                               .sites_down = count_zones(worst->zones_down),
                               .tested = trial->row,
                               .worst_seed = all->request.first_seed + (uint64_t)(worst - samples)};
    uint64_t *waits_ns = allocate(trial->runs, sizeof *waits_ns);
    uint32_t zones_down = 0;
    for (const struct fault_sample *one = samples; one < samples + trial->runs; one++) {
        if (!one->done)
            continue;
        waits_ns[cell.runs++] = (uint64_t)llround(one->wait_ms * (double)NS_PER_MS);
        cell.bad_runs += one->state == worst->state && worst->state > CELL_SERVES;
        cell.stuck_runs += one->has_stuck_client;
        zones_down |= one->zones_down;
        if (one->failed_share > NOTABLE_FAILED_SHARE && worst->state == CELL_SERVES)
            cell.failed_share = fmax(cell.failed_share, one->failed_share);
    }
    struct strs sites = {0};
    for (uint64_t zone = 0; zone < trial->cluster->zones.count; zone++)
        strs_add(&sites, worst->zones_down >> zone & 1 ? trial->cluster->zones.names[zone] : "");
    cell.worst_sites = strs_and(sites);
    add_objectives(all, &trial->row->outcome.sweep.objectives, &cell);
    if (cell.runs < trial->runs && cell.state < CELL_UNKNOWN)
        cell.state = CELL_UNKNOWN;
    if (cell.state == CELL_SERVES)
        cell.wait_ms = median_ms(waits_ns, cell.runs);
    free(waits_ns);
    cell.words = words_of_cell(&cell, trial->cluster, zones_down);
    cell.command =
        explain_pipeline(&all->designs[trial->design].standard, trial->row, cell.worst_seed);
    if (worst->is_wrong_model)
        cell.note = "The design has topics or roles that its system lacks.";
    else if (cell.state == CELL_UNKNOWN)
        cell.note = cell.runs < trial->runs ? "Not all runs were made." : "A run was undecided.";
    else if (cell.worst.lacks_controller)
        cell.note = "Writes go on, but no broker can be replaced.";
    return cell;
}

static struct design_cell cell_of_row(struct design_comparison *all, const struct standard_row *row)
{
    for (const struct design_trial *one = all->trials; one < all->trials + all->trial_count; one++)
        if (one->row == row)
            return cell_of_trial(all, one);
    bool applies = !row->fault.why_not;
    return (struct design_cell){applies ? CELL_UNKNOWN : CELL_ABSENT, applies ? "?" : "-",
                                str("Not tested: %s.", row->cause), .wait_ms = NAN};
}

/* ---- the rows ---- */

/* A design without sites may be spread over any, so the loss of one is unknown. */
static struct design_cell missing_cell(const struct design *design, enum fault_kind kind)
{
    bool is_of_sites = kind == FAULT_OF_SITE || kind == FAULT_BETWEEN_SITES;
    if (is_of_sites && !design->cluster->zones.count)
        return (struct design_cell){CELL_UNKNOWN, "?", "The design names no sites.",
                                    .wait_ms = NAN};
    return (struct design_cell){CELL_ABSENT, "-", .wait_ms = NAN};
}

/* Designs may list the same sites in another order. */
static bool is_row_of_fault(const struct design_row *row, const struct cluster_spec *cluster,
                            const struct cluster_fault *fault)
{
    const char *reversed_name =
        IF(fault->kind == FAULT_BETWEEN_SITES, "cut:%s:%s", cluster->zones.names[fault->other_zone],
           cluster->zones.names[fault->instance]);
    return strcmp(row->name, fault->name) == 0 || strcmp(row->name, reversed_name) == 0;
}

static struct design_row *row_of_fault(struct design_comparison *all,
                                       const struct cluster_spec *cluster,
                                       const struct cluster_fault *fault)
{
    for (struct design_row *row = all->rows; row < rows_end(all); row++)
        if (is_row_of_fault(row, cluster, fault))
            return row;
    all->rows = str_scope_grow(all->rows, all->row_count, sizeof *all->rows);
    struct design_row *row = &all->rows[all->row_count++];
    *row = (struct design_row){fault->name,         fault->title,
                               .kind = fault->kind, .exceeds_redundancy = fault->exceeds_redundancy,
                               .fault_count = 1,    .only_informs = fault_only_informs(fault)};
    for (size_t i = 0; i < all->count; i++)
        row->cells[i] = missing_cell(&all->designs[i], fault->kind);
    return row;
}

/* The faults of sites are ordered as the comparison orders its sites. The others have place 0. */
static void add_rows_at(struct design_comparison *all, enum fault_kind kind, size_t place)
{
    bool is_of_sites = kind == FAULT_OF_SITE || kind == FAULT_BETWEEN_SITES;
    for (size_t i = 0; i < all->count; i++) {
        const struct standard *standard = &all->designs[i].standard;
        for (const struct standard_row *row = standard->rows; row < standard->end; row++)
            if (row->fault.kind == kind && !row->skipped &&
                place ==
                    (is_of_sites ? site_of_zone(all, standard->cluster, row->fault.instance) : 0))
                row_of_fault(all, standard->cluster, &row->fault)->cells[i] = cell_of_row(all, row);
    }
}

/* ---- write latency ---- */

/* Returns 0 if no such write was acknowledged. */
static double median_write_ms(const struct design_trial *trial, uint64_t client_zone,
                              uint64_t leader_zone)
{
    size_t all = trial->writes.size / sizeof(struct write_sample), count = 0;
    uint64_t *times_ns = allocate(all + 1, sizeof *times_ns);
    for (size_t i = 0; i < all; i++) {
        struct write_sample one;
        memcpy(&one, trial->writes.data + i * sizeof one, sizeof one);
        if (one.client_zone == client_zone && one.leader_zone == leader_zone)
            times_ns[count++] = one.took_ns;
    }
    double ms = count ? median_ms(times_ns, count) : 0;
    free(times_ns);
    return ms;
}

static void add_latencies(struct design_comparison *all, const struct design_trial *trial)
{
    uint64_t zones = max_u64(trial->cluster->zones.count, 1);
    for (uint64_t client = 0; client < zones; client++)
        for (uint64_t leader = 0; leader < zones; leader++) {
            double ms = median_write_ms(trial, client, leader);
            if (ms <= 0)
                continue;
            struct write_latency *latency =
                &all->designs[trial->design].latencies[site_of_zone(all, trial->cluster, client)];
            latency->by_leader_ms[site_of_zone(all, trial->cluster, leader)] = ms;
            latency->best_ms = latency->measured ? fmin(latency->best_ms, ms) : ms;
            latency->worst_ms = fmax(latency->worst_ms, ms);
            latency->measured = true;
        }
}

void fill_design_rows(struct design_comparison *all)
{
    for (enum fault_kind kind = 0; kind < FAULT_NONE; kind++)
        for (size_t place = 0; place < all->site_count; place++)
            add_rows_at(all, kind, place);
    for (const struct design_trial *one = all->trials; one < all->trials + all->trial_count; one++)
        if (one->row->fault.kind == FAULT_NONE)
            add_latencies(all, one);
}
