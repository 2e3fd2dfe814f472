/* Fills the head of a sweep, and of its report. */
#include <inttypes.h>

#include "sim/show/clients.h"
#include "sim/stored/origin.h"
#include "sim/study/sweep/example.h"
#include "sim/study/sweep/page.h"

static const char *seeds_text(const struct sweep_report *report)
{
    const struct seed_range *range = &report->sweep->range;
    const char *version = replays_other_version(report->replays);
    return str(
        "seeds %" PRIu64 "..%" PRIu64 "%s%s", range->first, range->last,
        IF(range->shards > 1, ", shard %" PRIu64 " of %" PRIu64, range->shard + 1, range->shards),
        IF(version, ", run by raftsim %s", version));
}

/* Leaves out the safety violations if the verdict counts them all. */
static uint32_t harms_beside_failure(const struct sweep *sweep, const struct failure_group *group)
{
    bool counted =
        group && group->verdict == VERDICT_SAFETY && group->runs == sweep->news[HARM_safety].runs;
    return sweep_primary_harms(sweep) & ~(counted ? HARM_BIT(safety) : 0);
}

static void add_next_command(const struct sweep_report *report, const struct sweep_grounds *grounds,
                             struct head *head)
{
    uint64_t seed;
    bool passed = sweep_light(report->sweep, sweep_status_of_runs(report->sweep)) == LIGHT_GREEN;
    uint64_t needed = grounds->objective ? grounds->objective->runs_needed
                      : grounds->check   ? grounds->check->runs_needed
                                         : 0;
    if (head->judgement.word == JUDGED_UNDECIDED && needed > report->sweep->runs) {
        head->command_label = "decide";
        head->command = str("%s --runs %" PRIu64, sweep_command(report, "sweep"), needed);
    } else if (!passed && sweep_deciding_seed(report->sweep, &seed)) {
        head->command = sweep_seed_command(report, "explain", seed);
    }
}

static const char *old_figures_caveat(const struct sweep *sweep)
{
    bool shows_any = sweep->scenario->client_count > 0;
    for (uint32_t i = 0; i < sweep->objectives.count; i++)
        shows_any |= metric_was_redefined(sweep->objectives.items[i].objective->metric);
    return IF(shows_any && sweep->has_old_figures,
              "the stored runs have earlier definitions of availability and of the clients' "
              "figures; repeat the sweep for today's");
}

struct head sweep_head(const struct sweep_report *report)
{
    const struct sweep *sweep = report->sweep;
    const struct sweep_grounds grounds = sweep_grounds(sweep);
    struct head head = {.judgement = sweep_judgement(report),
                        .ran = seeds_text(report),
                        .setup_of = sweep->scenario,
                        .faults_of = sweep->scenario};
    if (sweep_status_of_runs(sweep) != verdict_status(VERDICT_PASS))
        head.findings = sweep_describe_harms(sweep, harms_beside_failure(sweep, grounds.group));
    findings_add_caveat(&head.findings, not_survived_example(sweep));
    findings_add_caveat(&head.findings, stopped_roll_example(sweep, HARM_step_unfinished));
    findings_add_caveat(&head.findings, stopped_roll_example(sweep, HARM_fault_not_fired));
    findings_add_caveat(&head.findings,
                        clients_slow_request_text(&sweep->results, &sweep->objectives));
    findings_add_caveat(&head.findings, old_figures_caveat(sweep));
    objective_rows_add(&head.objectives, &sweep->objectives, NULL);
    add_next_command(report, &grounds, &head);
    return head;
}

void sweep_print_head(const struct sweep_report *report, struct doc *doc)
{
    const struct head head = sweep_head(report);
    head_print(&head, doc);
}
