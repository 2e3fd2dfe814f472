/* Finds the settings whose effect none of the standard faults shows. */
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/scenario/settings.h"
#include "sim/study/standard/parts.h"

void untested_search_add(struct untested_search *search, struct runs *runs, bool judges_times)
{
    const struct scenario *before = runs->sides[0].plan, *after = runs->sides[1].plan;
    if (search->done)
        return;
    if (!judges_times &&
        runs->sides[0].sweep.unexpected_news == runs->sides[1].sweep.unexpected_news) {
        if (!search->left.items && !scenarios_have_same_settings(before, after))
            search->left = differences_find(before, after);
        return;
    }
    /* Each list leaves out what earlier faults exercised, so the lists only shrink. */
    runs->exercised = &search->exercised;
    struct differences found = find_untested_settings(runs, 0, 1);
    runs->exercised = NULL;
    bool fewer = !search->left.count || found.count <= search->left.count;
    differences_close(fewer ? &search->left : &found);
    if (fewer)
        search->left = found;
    search->done = !search->left.count;
}

struct differences untested_search_end(struct untested_search *search)
{
    paths_close(&search->exercised);
    return search->left;
}

/* A setting that a fault exercises at all changes nearly every run of it. */
enum { PROBE_SEEDS = 2 };

static void probe_row(struct untested_search *search, const struct scenario *usual,
                      const struct standard_row *row, uint32_t jobs)
{
    uint64_t first = row->outcome.sweep.range.first;
    struct runs *runs =
        runs_new_of(usual, first, first + min_u64(PROBE_SEEDS, row->outcome.sweep.runs) - 1);
    runs_add_side(runs, &row->scenario);
    runs->yardstick = NULL;
    runs_execute(runs, jobs, "seeds with default settings");
    untested_search_add(search, runs, !row->fault.exceeds_redundancy);
    runs_free(runs);
}

/* All settings of snapshots share one key, which does not even change for some of their values.
 * Unless a row needed a snapshot, replaces that key by each such setting that was read. */
static void list_snapshot_settings(const struct standard *standard, struct differences *found)
{
    static const char key[] = "cluster.raft.snapshot";
    const struct system_setup *setup = &standard->cluster->setup;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (row->outcome.waits_for_snapshots)
            return;
    size_t at = 0;
    while (at < found->count && strcmp(found->items[at].path, key) != 0)
        at++;
    for (uint32_t i = 0; i < setup->count; i++) {
        if (!starts_with(setup->texts[i].key, "snapshot."))
            continue;
        found->items =
            make_room(found->items, &found->room, found->count + 1, sizeof *found->items);
        if (at == found->count)
            found->items[found->count++] = (struct key_difference){.path = copy_text(key)};
        found->items[at].setting = setup->settings[i];
        at = found->count;
    }
}

struct differences find_settings_without_row(const struct standard *standard)
{
    const struct cluster_spec reference = reference_cluster_for(standard->cluster);
    struct cluster_spec defaults = cluster_with_settings_of(standard->cluster, &reference);
    if (defaults.origins[SPEC_MIN_ISR].line)
        defaults.min_isr = min_u64(reference.min_isr, defaults.replicas);
    struct untested_search search = {0};
    struct strs items = {0};
    for (uint32_t i = 0; i < standard->changes.count; i++)
        if (setting_loads_code(standard->changes.items[i]))
            strs_add(&items, standard->changes.items[i]);
    const struct settings code = {(uint32_t)items.count, items.items};
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        if (!row->outcome.complete || search.done || interrupt_signal())
            continue;
        struct scenario usual;
        if (read_fault_scenario(&usual, &defaults, &row->fault, &code) &&
            !scenarios_have_same_settings(&usual, &row->scenario))
            probe_row(&search, &usual, row, standard->request.jobs);
        scenario_close(&usual);
    }
    list_snapshot_settings(standard, &search.left);
    return untested_search_end(&search);
}
