/* Decides whether the cluster survived a standard fault, from the harms and objectives of its
 * runs.
 *
 * "Is a harm the system's weakness, or a flaw of this cluster?" is decided only here, and checked
 * by tests/cli/standard-faults.sh. */
#include <stdio.h>

#include "sim/base/statistics.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/settings.h"
#include "sim/study/standard/parts.h"

/* ---- objectives ---- */

/* Returns true if the objective was measured, and is met or missed, in any row. */
static bool is_decided_under_some_fault(const struct standard *standard,
                                        const struct objective_answer *wanted)
{
    for (const struct standard_row *row = standard->rows; row < standard->end; row++) {
        const struct objective_answer *answer = row_answer(row, wanted);
        if (answer && answer->state != OBJECTIVE_UNDECIDED && answer->value.known)
            return true;
    }
    return false;
}

/* If the preset leaves out a layer that delays clients, their simulated times are lower bounds. */
static void doubt_if_waits_are_unknown(struct objective_answer *answer,
                                       const struct standard_row *row)
{
    if (answer->state != OBJECTIVE_MET || !preset_why_waits_unknown(row->scenario.preset) ||
        !metric_list_contains("client* request* command* read* commit_gap_ms",
                              answer->objective->metric))
        return;
    answer->state = OBJECTIVE_UNDECIDED;
    snprintf(answer->reason, sizeof answer->reason, "the preset leaves out part of clients' waits");
}

/* Returns true if some run may have ended before the roll had reached every node. */
static bool may_have_stopped_roll(const struct standard_row *row)
{
    const struct harm_runs *harms = row->outcome.sweep.harms;
    return row->scenario.waits_for_health &&
           (harms[HARM_step_unfinished].runs || harms[HARM_fault_not_fired].runs);
}

void review_objectives(struct standard *standard)
{
    /* Packet loss, for example, may cause only two failovers in 400 runs, far too few for a p99.
     * The objective then counts as met, provided that those two failovers are within its limit. */
    for (struct standard_row *row = standard->rows; row < standard->end; row++)
        for (uint32_t i = 0; i < row->outcome.sweep.objectives.count; i++) {
            struct objective_answer *answer = &row->outcome.sweep.objectives.items[i];
            bool rare = answer->runs_needed &&
                        row->outcome.sweep.runs >= objective_runs_needed(answer->objective);
            bool absent = !answer->value.known && is_decided_under_some_fault(standard, answer);
            if (answer->state == OBJECTIVE_UNDECIDED && (rare || absent) &&
                !answer->doubted_by_wait && !objective_is_needless(answer->objective) &&
                !may_have_stopped_roll(row)) {
                answer->state = OBJECTIVE_MET;
                answer->runs_needed = 0;
                answer->reason[0] = '\0';
                if (absent)
                    snprintf(answer->value_text, sizeof answer->value_text, "did not occur");
            }
            doubt_if_waits_are_unknown(answer, row);
        }
}

/* ---- weaknesses of the system ---- */

/* Returns how many runs had this harm. For long-outage and client-outage, returns the number of
 * runs with not-survived instead if that is higher. The same outage can be reported as any of these
 * three harms, depending on the cluster's timeouts. */
static uint64_t count_runs_with_harm(const struct fault_outcome *outcome, enum harm_id id)
{
    bool is_outage = id == HARM_long_outage || id == HARM_client_outage;
    return max_u64(outcome->sweep.harms[id].unexpected,
                   is_outage ? outcome->sweep.harms[HARM_not_survived].unexpected : 0);
}

/* Returns true if something that `hits` of the outcome's runs have also occurs, `usual` times, on
 * the reference cluster, and is not significantly rarer there. */
static bool is_as_usual(uint64_t hits, const struct fault_outcome *outcome, uint64_t usual,
                        const struct fault_outcome *reference)
{
    return !hits || (usual && rate_interval((double)hits, (double)outcome->sweep.runs).low <=
                                  rate_interval((double)usual, (double)reference->sweep.runs).high);
}

/* Returns true if each harm also occurs on `reference`, a cluster with default settings. The harms
 * then come from the system, not from the user's configuration. Each is compared separately: a long
 * outage on `reference` does not excuse one that lasts until the repair, or for ever. */
static bool is_weakness_of_system(const struct fault_outcome *outcome,
                                  const struct fault_outcome *reference)
{
    for (uint32_t left = harms_of_cluster(outcome); left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        if (!is_as_usual(outcome->sweep.harms[id].unexpected, outcome,
                         count_runs_with_harm(reference, id), reference))
            return false;
    }
    return is_as_usual(outcome->recoveries.count, outcome, reference->recoveries.count,
                       reference) &&
           (!outcome->sweep.verdicts[VERDICT_LIVENESS] ||
            reference->sweep.verdicts[VERDICT_LIVENESS]);
}

/* A known `time` also counts as longer if `usual` is unknown. */
static bool is_over_twice_as_long(struct result_time time, struct result_time usual)
{
    return time.known && (!usual.known || time.ms > 2 * usual.ms);
}

static struct result_time median_failover(const struct leader_results *leaders)
{
    return leaders->cause_count ? leaders->failover[0].times.p50 : (struct result_time){0};
}

/* Returns true if the median failover or client wait is over twice as long as in `larger`, the runs
 * of the same fault with more voters or replicas. The harm then comes from the cluster's size, and
 * is not a weakness of the system. */
static bool is_larger_cluster_much_faster(const struct fault_outcome *outcome,
                                          const struct fault_outcome *larger)
{
    const struct results *own = &outcome->sweep.results, *other = &larger->sweep.results;
    return is_over_twice_as_long(median_failover(&own->raft), median_failover(&other->raft)) ||
           is_over_twice_as_long(median_failover(&own->partitions),
                                 median_failover(&other->partitions)) ||
           is_over_twice_as_long(own->waits.p50, other->waits.p50);
}

/* Returns true if the only harms are outages beyond their limits, and clients wait about as long on
 * `reference`. Limits follow the timeouts, so shorter ones can turn the same stalls into a harm. */
static bool has_usual_outages(const struct fault_outcome *outcome,
                              const struct fault_outcome *reference)
{
    const uint32_t by_limit = HARM_BIT(long_outage) | HARM_BIT(client_outage) | HARM_BIT(backlog);
    const struct result_times *own = &outcome->sweep.results.waits,
                              *usual = &reference->sweep.results.waits;
    return !(harms_of_cluster(outcome) & ~by_limit) && !outcome->sweep.verdicts[VERDICT_LIVENESS] &&
           !waited_for_repair(outcome) && !is_over_twice_as_long(own->p50, usual->p50) &&
           !is_over_twice_as_long(own->longest, usual->longest);
}

/* Returns how many seeds to run on a reference cluster. The rarer a harm was on the user's cluster,
 * the more seeds the reference cluster needs to show the same harm. */
static uint64_t reference_seed_count(const struct fault_outcome *outcome)
{
    enum { WANTED_HITS = 10 };
    uint64_t hits = WANTED_HITS;
    for (uint32_t left = harms_of_cluster(outcome); left; left &= left - 1)
        hits = min_u64(hits, outcome->sweep.harms[harms_first_in_table(left)].unexpected);
    return outcome->sweep.runs * WANTED_HITS / hits;
}

/* Runs the row's fault on another cluster, unless that gives the same scenario. */
static struct fault_outcome run_on_cluster(const struct standard *standard,
                                           const struct standard_row *row,
                                           const struct cluster_spec *cluster,
                                           const struct settings *changes)
{
    const struct seeds_request seeds = {row->outcome.sweep.range.first,
                                        reference_seed_count(&row->outcome), standard->request.jobs,
                                        .fixed = true, standard->request.shared};
    const struct cluster_fault fault =
        describe_fault_for_cluster(cluster, row->fault.fault, row->fault.instance);
    struct fault_outcome outcome = {.complete = true};
    struct scenario scenario;
    if (read_fault_scenario(&scenario, cluster, &fault, changes))
        outcome = scenario.digest == row->scenario.digest ? row->outcome
                                                          : run_fault_scenario(&scenario, seeds);
    outcome.sweep.objectives.count = 0;
    scenario_close(&scenario);
    return outcome;
}

static bool lacked_partition_leader_until_repair(const struct fault_outcome *outcome)
{
    const struct leader_results *partitions = &outcome->sweep.results.partitions;
    for (uint32_t i = 0; i < partitions->cause_count; i++)
        if (partitions->failover[i].times.longest.until_repaired)
            return true;
    return false;
}

/* A harm is a weakness of the system, and not a failure, if a default cluster has it about as often
 * or more, and a larger cluster is not much faster. The user's code must not have much more churn
 * than the built-in Raft either. A missed failover is a bug even if the default cluster has it. */
static enum standard_verdict judge_harms(const struct standard *standard,
                                         const struct standard_row *row)
{
    bool by_deployment = row->fault.variant_of && row->fault.loses_quorum;
    if (standard->strict || by_deployment || !harms_of_cluster(&row->outcome) ||
        row->outcome.sweep.missed_failover)
        return STANDARD_FAILED;
    const struct cluster_spec redundant = reference_cluster_for(standard->cluster);
    struct fault_outcome other = run_on_cluster(standard, row, &redundant, NULL);
    /* With timeouts as long as chronik-head's, no failover is due before the fault ends. Nor is one
     * due while a silent broker blocks all senders, because Raft then has no leader either. */
    bool blocks = redundant.setup.options.host.blocking_sends;
    bool never_fails_over =
        other.sweep.missed_failover ||
        (blocks && !row->fault.loses_quorum && lacked_partition_leader_until_repair(&other)) ||
        (redundant.brokers && !elector_find(elector_name_of(&redundant))->proposes);
    if (never_fails_over && lacked_partition_leader_until_repair(&row->outcome))
        return STANDARD_FAILED;
    /* The outages of a reference that never fails over would excuse any slow failover. */
    const struct settings repairs = {
        blocks ? 2 : 1,
        (const char *const[]){"elector.rules=fixed", "cluster.raft.blocking_sends=false"}};
    if (never_fails_over)
        other = run_on_cluster(standard, row, &redundant, &repairs);
    struct fault_outcome avoidable = row->outcome;
    if (fault_must_cause_churn(standard->cluster, &row->fault))
        avoidable.sweep.unexpected_news &= ~HARM_BIT(term_churn);
    bool is_weakness =
        is_weakness_of_system(&avoidable, &other) || has_usual_outages(&avoidable, &other);
    if (is_weakness && cluster_lacks_redundancy(standard->cluster)) {
        const struct cluster_spec larger = cluster_with_sizes_of(standard->cluster, &redundant);
        other = run_on_cluster(standard, row, &larger, NULL);
        is_weakness = !is_larger_cluster_much_faster(&row->outcome, &other);
    }
    if (is_weakness && settings_load_code(&row->changes) &&
        harms_have(row->outcome.sweep.unexpected_news, HARM_term_churn)) {
        other = run_on_cluster(standard, row, standard->cluster, NULL);
        is_weakness = row->outcome.new_terms.number <= 2 * other.new_terms.number;
    }
    return !other.complete ? STANDARD_UNDECIDED : is_weakness ? STANDARD_WEAKNESS : STANDARD_FAILED;
}

/* ---- the verdict ---- */

enum standard_verdict judge_standard_fault(const struct standard *standard,
                                           const struct standard_row *row)
{
    const struct fault_outcome *outcome = &row->outcome;
    if (outcome->crashes.runs ||
        outcome->sweep.unexpected_news & (HARM_BIT(safety) | HARM_BIT(data_lost)) ||
        objectives_find(&outcome->sweep.objectives, OBJECTIVE_MISSED))
        return STANDARD_FAILED;
    if (!outcome->complete)
        return STANDARD_UNDECIDED;
    bool harmed = harms_of_cluster(outcome) || outcome->sweep.verdicts[VERDICT_LIVENESS];
    enum standard_verdict verdict = harmed ? judge_harms(standard, row) : STANDARD_SURVIVED;
    bool in_doubt = *describe_quorum_doubt(standard->cluster, &row->fault) ||
                    outcome->sweep.unexpected_news & HARMS_OF_SCENARIO ||
                    outcome->sweep.harms[HARM_fault_not_fired].unexpected ||
                    outcome->sweep.verdicts[VERDICT_UNDECIDED] ||
                    objectives_find(&outcome->sweep.objectives, OBJECTIVE_UNDECIDED);
    return in_doubt && verdict != STANDARD_FAILED ? STANDARD_UNDECIDED : verdict;
}
