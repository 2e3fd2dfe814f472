#include "sim/explain/trials/leave_out.h"

void variant_leave_out(struct trial_variant *variant, const struct scenario *scenario,
                       const struct item *entry)
{
    variant_add_override(variant, "%s.skip=true", timeline_entry_path(scenario, entry));
}

static void add_optional_entries(struct strs *sets, const struct scenario *scenario,
                                 uint64_t entries)
{
    for (uint32_t i = 0, count = timeline_count(scenario); i < count; i++)
        if (entries & entry_bit(i))
            strs_add(sets, str("timeline[%u].optional=true", i));
}

struct strs variant_command_sets(struct strs first, const struct trial_variant *variant,
                                 const struct scenario *scenario)
{
    struct trial_variant whole = {.sets = strs_of(first.items, first.count)};
    struct scenario changed = {0};
    uint64_t targetless = 0;
    for (uint32_t i = 0; i < variant->tried; i++)
        targetless |= variant->scores[i].targetless;
    variant_append_changes(&whole, variant);
    /* The variant may add entries, so the indexes refer to the changed scenario. */
    if (targetless && apply_variant(variant, scenario, &changed))
        add_optional_entries(&whole.sets, &changed, targetless);
    scenario_close(&changed);
    return whole.sets;
}

static bool has_had_fault(const struct cluster_state *cluster)
{
    for (uint32_t i = 0; i < cluster->deed_count; i++)
        if (!is_setup_entry(&cluster->scenario->items[cluster->deeds[i].item]))
            return true;
    return false;
}

struct strs sets_to_pass_missing_targets(const struct scenario *scenario, uint64_t seed)
{
    struct strs sets = {0};
    if (!timeline_count(scenario) || scenario->item_count < 2)
        return sets;
    struct run *run = run_new();
    struct scenario copy = {0};
    const struct run_options options = {0};
    run_execute(run, scenario, seed, &options);
    if (run->end == RUN_MISSED_TARGET && has_had_fault(run->cluster) &&
        apply_variant(&(struct trial_variant){0}, scenario, &copy))
        add_optional_entries(&sets, &copy, run_past_missing_targets(run, &copy, seed, &options));
    run_free(run);
    scenario_close(&copy);
    return sets;
}
