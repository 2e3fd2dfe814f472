#include "sim/study/baseline/baseline.h"

#include <string.h>

#include "sim/stored/origin.h"

const char *baseline_path(const char *scenario)
{
    size_t size = strlen(scenario) - (ends_with(scenario, ".json") ? strlen(".json") : 0);
    return str("%.*s.baseline", (int)size, scenario);
}

_Static_assert(3 + 1 + PHASE_COUNT <= GATED_MAX, "the default gates fit");

static void add_gate(struct baseline *baseline, const char *metric, uint32_t cause)
{
    baseline->gated[baseline->gated_count++] = copy_text(metric_name_for_cause(metric, cause));
}

void baseline_gates(const struct side *side, struct baseline *baseline)
{
    const struct leading_causes leading = leading_causes_of(side);
    if (leading.partitions)
        add_gate(baseline, "partition.total_ms", leading.partitions);
    if (side->plan->layout.partition_count) {
        baseline->gated[baseline->gated_count++] = copy_text("partition.unavailable_ms");
        baseline->gated[baseline->gated_count++] = copy_text("produce.stall_ms");
    }
    add_gate(baseline, "failover.total_ms", leading.raft);
#define X(id, name, words) add_gate(baseline, "failover." name "_ms", leading.raft);
    PHASES(X)
#undef X
}

/* `gated` is what baseline_gates made, which ends with a total and its phases, and then the extra
 * metric. Returns the position after those phases, or 0. */
static uint32_t end_of_phases(const struct baseline *baseline)
{
    for (uint32_t i = 0; i < baseline->gated_count; i++) {
        struct metric_ref ref;
        if (metric_resolve(baseline->gated[i], &ref, NULL) && ref.metric->kind == METRIC_EPISODE)
            return i + 1 + PHASE_COUNT;
    }
    return 0;
}

const char *baseline_extra_metric(const struct baseline *baseline)
{
    uint32_t count = baseline->gated_count;
    return end_of_phases(baseline) < count ? baseline->gated[count - 1] : NULL;
}

struct leading_causes baseline_leading_causes(const struct baseline *baseline)
{
    struct leading_causes leading = {0};
    for (uint32_t i = 0; i < baseline->gated_count; i++) {
        const struct metric_ref ref = metric_named(baseline->gated[i]);
        uint32_t cause = ref.one_cause ? ref.cause : CAUSE_START;
        if (ref.metric->kind == METRIC_PARTITION && i == 0)
            leading.partitions = cause;
        if (ref.metric->kind == METRIC_EPISODE) {
            leading.raft = cause;
            break;
        }
    }
    return leading;
}

struct criteria baseline_criteria(const struct baseline *baseline, struct runs *runs,
                                  struct leading_causes leading)
{
    struct criteria criteria = {0};
    const char *extra = baseline_extra_metric(baseline);
    if (extra)
        criteria_add_named(&criteria, runs, extra);
    if (end_of_phases(baseline))
        criteria_add_defaults(&criteria, runs, leading);
    return criteria;
}

struct criteria baseline_saved_criteria(const struct baseline *baseline, const struct criteria *all)
{
    struct criteria saved = *all;
    saved.count = 0;
    for (const struct chosen_criterion *one = all->items; one < all->items + all->count; one++)
        if (one->metric < baseline->kept_count &&
            !(baseline->has_old_figures && metric_was_redefined(baseline->kept[one->metric])))
            saved.items[saved.count++] = *one;
    return saved;
}

void baseline_ask(const struct baseline *baseline, struct runs *runs, uint32_t *metrics)
{
    for (uint32_t i = 0; i < baseline->kept_count; i++)
        runs_ask(runs, baseline->kept[i]);
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        metrics[i] = compare_ask(runs, baseline->gated[i]);
}

void baseline_ask_to_keep(const struct baseline *baseline, struct runs *runs)
{
    uint32_t metrics[GATED_MAX], harms = 0;
    baseline_ask(baseline, runs, metrics);
    baseline_criteria(baseline, runs, baseline_leading_causes(baseline));
    for (uint64_t job = 0; job < runs_seeds(runs); job++)
        harms |= runs->sides[0].facts[job].account.harms;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) && harm_at(id)->metric)
            runs_ask(runs, harm_at(id)->metric);
    const struct expectations *objectives = &runs->sides[0].plan->objectives;
    for (uint32_t i = 0; i < objectives->count && runs->metric_count < KEPT_MAX; i++)
        if (metric_named(objectives->items[i].metric).metric->kind != METRIC_REQUEST)
            runs_ask(runs, objectives->items[i].metric); /* a file keeps no single requests */
}
