/* Explains in sentences why a cluster did not survive a fault. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/explain/explain.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/settings.h"
#include "sim/show/objectives.h"
#include "sim/study/standard/parts.h"

static void add_to_reason(struct standard_row *row, const char *sentence)
{
    row->reason = SENTENCES(row->reason, sentence);
}

/* Returns true if the harm's description names one outage, which a repair ended. */
static bool lasted_until_repair(const struct run *run, enum harm_id id)
{
    if (!harms_have(run->account.harms, id) || run->account.open & run->account.harms)
        return false;
    const struct harm_sign *sign = &run->account.signs[id];
    const uint32_t subjects = OUTAGES_OF_SERVICE | WAITS_OF_PRODUCERS | WAITS_WITH_PAUSES;
    for (struct outage one = {0};
         !sign->repeated && outage_next_until_repaired(run->measures, subjects, &one);)
        if (one.from_ns <= sign->began_ns && one.to_ns == sign->ended_ns)
            return true;
    return false;
}

/* Runs row->seed without the fault. If the cluster does not start then either, the row fails, and
 * that replaces its reason. */
static void check_start_without_fault(struct standard_row *row)
{
    struct strs changes = strs_of(row->changes.items, row->changes.count);
    strs_add(&changes, "timeline=[]");
    struct scenario calm = {0};
    struct error ignored;
    bool read = variant_read(&calm, row->fault.name, text_of(&row->text),
                             &(struct settings){(uint32_t)changes.count, changes.items}, &ignored);
    must(read);
    const char *why = explain_failed_start(&calm, row->seed);
    scenario_close(&calm);
    if (!why)
        return;
    row->never_started = true;
    row->verdict = STANDARD_FAILED;
    row->reason = SENTENCES(
        str("The cluster never started on seed %" PRIu64 ", even without a fault.", row->seed),
        why);
}

/* An arbiter's vote can elect a leader that cannot commit, so such an outage need not lack one. */
static bool is_outage_with_arbiter(const struct standard_row *row, enum harm_id id)
{
    return id == HARM_long_outage && !row->scenario.layout.partition_count &&
           raft_set_count(&row->scenario.restrictions.arbiters) > 0;
}

/* Returns a sentence if the description of a long outage gives the sum of several. */
static const char *describe_summed_outages(const struct run *run, const struct harm_view *view)
{
    const struct harm_sign *sign = &run->account.signs[HARM_long_outage];
    uint64_t count = 0, longest_ns = 0;
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF(LEADER), &one);)
        if (!one.cold_start || one.ending == ENDED_NEVER) {
            count++;
            longest_ns = max_u64(longest_ns, outage_length_ns(&one));
        }
    return IF(!sign->subject && count > 1 && harm_spans_several_outages(view, sign),
              "The %s is the total of %s, of which the longest lasted %s.",
              str_span(harm_leaderless_ns(view)), str_counted(count, "outage"),
              str_span(longest_ns));
}

/* Returns sentences on the harm in a run of row->seed, or else on why that run failed. */
static const char *describe_example(const struct standard_row *row, struct run *run,
                                    enum harm_id id)
{
    const char *on_seed = str("On seed %" PRIu64, row->seed);
    if (!harms_have(run->account.harms, id)) {
        const char *why = run->liveness_absent ? run_liveness(run) : run->why;
        return IF(*why, "%s, %s.", on_seed, why);
    }
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    const struct harm_sign *sign = &run->account.signs[id];
    if (id == HARM_not_survived) /* the previous sentence has said that it did not survive */
        return str("%s, %s.", on_seed, describe_wait_for_repair(&view, sign));
    if (is_outage_with_arbiter(row, id) && !sign->repeated)
        return str("%s, no write could be committed for %s.", on_seed, str_span(sign->length_ns));
    const char *words = JOIN(": ", account_harm_text(run, id),
                             IF(id == HARM_safety, "%s", run->cluster->stream->judge.sentence));
    return SENTENCES(IF(*words, "%s, %s.", on_seed, words),
                     id == HARM_long_outage ? describe_summed_outages(run, &view) : "");
}

/* Runs row->seed again and adds sentences on what happened in that run. The rerun is needed
 * because a sweep keeps only the names of harms. The row fails if the run does not repeat. */
static void rerun_seed_and_describe(struct standard_row *row, enum harm_id id)
{
    if (interrupt_signal())
        return;
    struct run *run = run_new();
    run_execute(run, &row->scenario, row->seed, NULL);
    struct sweep *sweep = &row->outcome.sweep;
    enum verdict first = id < HARM_COUNT                      ? sweep->harms[id].verdict
                         : row->verdict == STANDARD_UNDECIDED ? VERDICT_UNDECIDED
                                                              : VERDICT_LIVENESS;
    if (!run_check_repeats(
            run, id < HARM_COUNT ? sweep->harms[id].hash : sweep->first_hashes[first], first)) {
        sweep->verdicts[VERDICT_NONDETERMINISTIC]++;
        row->verdict = STANDARD_FAILED;
        row->cause = verdict_name(VERDICT_NONDETERMINISTIC);
        row->reason = str("Seed %" PRIu64 " gave two different runs: %s.", row->seed, run->why);
        run_free(run);
        return;
    }
    add_to_reason(row, describe_example(row, run, id));
    if (lasted_until_repair(run, id) && !row->fault.exceeds_redundancy)
        add_to_reason(row, "It recovered only after the repair.");
    if (id < HARM_COUNT && run->partition_liveness.missed_failover)
        add_to_reason(row, str("Partition %s.", run_stuck_partition(run)));
    if (!run_has_started(run) && id != HARM_safety)
        check_start_without_fault(row);
    run_free(run);
}

/* Explains the fault's verdict by the most serious of `harms`. Runs a seed with that harm again, to
 * describe an example. */
static void explain_worst_harm(struct standard_row *row, uint32_t harms)
{
    const struct fault_outcome *outcome = &row->outcome;
    enum harm_id id = harms_most_serious(harms, outcome->sweep.outweighed);
    row->cause = harm_at(id)->name;
    if (!row->subject.kind)
        row->subject = subject_of_harm(NULL, id);
    const struct worst_run *worst = run_of_shown_wait(row);
    /* The user's code is checked for determinism, and only the lowest seed's hash is known. */
    bool worst_has_harm =
        harms_have(worst->harms & ~worst->expected, id) && !scenario_runs_user_code(&row->scenario);
    row->seed = worst_has_harm ? worst->seed : outcome->sweep.harms[id].seed;
    bool of_code = id == HARM_safety && settings_load_code(&row->changes);
    add_to_reason(row, str("In %s of %s, %s %s.", str_count(outcome->sweep.harms[id].unexpected),
                           str_counted(outcome->sweep.runs, "run"),
                           of_code ? "your code failed or" : "the cluster",
                           is_outage_with_arbiter(row, id)
                               ? "could not commit writes for a long time"
                               : harm_phrase_with_split(id, NULL, outcome->sweep.lost)));
    rerun_seed_and_describe(row, id);
}

/* Appends a sentence on the missed or undecided objective to row->reason. If the row has no cause
 * yet, the objective becomes its cause and supplies the example seed, if it has one. */
static void explain_unmet_objective(struct standard_row *row, const struct objective_answer *answer)
{
    if (!row->cause) {
        row->cause = answer->objective->text;
        row->subject = subject_of_objective(NULL, answer);
        row->seed = answer->has_seed ? answer->seed : row->seed;
    }
    add_to_reason(row, str("%s.", objective_reason_text(answer)));
}

/* Explains the fault's verdict by the runs with this result, if there are any. */
static void explain_result(struct standard_row *row, struct side_failure runs, const char *result)
{
    if (!runs.runs)
        return;
    row->cause = result;
    row->seed = runs.seed;
    add_to_reason(row, str("The result of %s is \"%s\".", str_counted(runs.runs, "run"), result));
    /* Do not rerun a seed that crashed raftsim: it would crash this process too. */
    if (!row->outcome.crashes.runs)
        rerun_seed_and_describe(row, HARM_COUNT);
}

/* Returns a sentence on what in the deployment calls for this fault. */
static const char *describe_deployment_flaw(const struct cluster_spec *cluster,
                                            const struct cluster_fault *fault)
{
    const struct spec_topic *topic = fault->topic;
    if (topic)
        return str("Topic %s (%s) %s %s and min ISR %" PRIu64 ".", str_escaped(topic->name),
                   spec_origin_text(&topic->origin),
                   topic->count > 1 ? str("and %" PRIu64 " more have", topic->count - 1) : "has",
                   str_counted(topic->replicas, "replica"), topic->min_isr);
    const struct spec_value cause = list_spec_properties(cluster).of[fault->called_for_by];
    return str(fault->called_for_by == SPEC_STORAGE ? "Disks are %s (%s)."
                                                    : "%s can go down at once (%s).",
               cause.value, spec_origin_text(&cause.origin));
}

void find_reason_for_verdict(const struct cluster_spec *cluster, struct standard_row *row)
{
    const struct fault_outcome *outcome = &row->outcome;
    const struct objective_answer *answer = first_unmet_objective(&outcome->sweep.objectives)
                                                ? deciding_objective(&outcome->sweep.objectives)
                                                : NULL;
    bool undecided = row->verdict == STANDARD_UNDECIDED;
    enum verdict result = undecided ? VERDICT_UNDECIDED : VERDICT_LIVENESS;
    uint32_t harms =
        undecided ? outcome->sweep.unexpected_news & HARMS_OF_SCENARIO : harms_of_cluster(outcome);
    row->seed = outcome->sweep.range.first;
    if (row->verdict == STANDARD_SURVIVED) {
        uint32_t expected = sweep_harms(&outcome->sweep);
        const struct worst_run *worst = run_of_shown_wait(row);
        row->seed = !expected || harms_have(worst->harms, harms_first_in_table(expected))
                        ? worst->seed
                        : outcome->sweep.harms[harms_first_in_table(expected)].seed;
        return;
    }
    bool objective_decides = answer && answer->state == OBJECTIVE_MISSED &&
                             standard_row_gate(row) == VERDICT_EXPECTATION;
    if (objective_decides)
        explain_unmet_objective(row, answer);
    if (outcome->crashes.runs)
        explain_result(row, outcome->crashes, "fault of raftsim");
    else if (harms)
        explain_worst_harm(row, harms);
    else
        explain_result(row,
                       (struct side_failure){outcome->sweep.verdicts[result],
                                             outcome->sweep.first_seeds[result]},
                       undecided ? "undecided" : "liveness absent");
    if (!row->subject.kind && !undecided && outcome->sweep.verdicts[result])
        row->subject = subject_of_failed_runs(result, NULL);
    if (row->never_started)
        return;
    if (answer && !objective_decides && (!row->cause || answer->state == OBJECTIVE_MISSED))
        explain_unmet_objective(row, answer);
    const char *doubt = describe_quorum_doubt(cluster, &row->fault);
    if (*doubt && outcome->complete) {
        row->cause = row->cause ? row->cause : "missing voters";
        add_to_reason(row, doubt);
    }
    if (!row->cause) {
        row->cause = "stopped";
        add_to_reason(row, "The test stopped before this fault was judged.");
    }
    if (row->fault.variant_of)
        add_to_reason(row, describe_deployment_flaw(cluster, &row->fault));
}

/* ---- flaws of the cluster ---- */

/* Returns a sentence if there are fewer than 3 voters, or if one zone holds at least half of
 * them. */
static const char *describe_quorum_flaw(const struct cluster_spec *cluster)
{
    const char *voter = cluster->brokers ? "controller" : "voter";
    uint64_t voters = count_spec_voters(cluster), largest = zone_with_most_voters(cluster);
    uint64_t in_zone = count_voters_in_zone(cluster, largest);
    const struct shape_groups *groups = cluster->shape ? &cluster->shape->groups : NULL;
    if (cluster->nodes < 3 && groups && groups->smallest.value == cluster->nodes)
        return str("With %s, no quorum is left when one fails: %s at least 3.",
                   str_counted(cluster->nodes, voter),
                   *groups->name ? str("give %s", groups->name)
                                 : str("set %s to", groups->smallest.key));
    if (cluster->nodes < 3)
        return str("With %s, no quorum is left when one fails: run at least 3.",
                   str_counted(voters, voter));
    if (voters < cluster->nodes && 2 * cluster->voters_together >= voters)
        return str("Only %" PRIu64 " of the %" PRIu64 " nodes vote, and a stand-by cannot be "
                   "promoted without a quorum.",
                   voters, cluster->nodes);
    return IF(2 * in_zone >= voters,
              "Zone %s holds %" PRIu64 " of %s, so no quorum is left without it.",
              cluster->zones.names[largest], in_zone, str_counted(voters, voter));
}

/* Returns the most replicas of one partition that a zone holds, if they are spread evenly. */
static uint64_t count_replicas_in_one_zone(const struct cluster_spec *cluster, uint64_t replicas)
{
    uint64_t most = 0;
    for (uint64_t placed = 0; placed < min_u64(replicas, cluster->brokers); most++)
        for (uint64_t zone = 0; zone < cluster->zones.count; zone++)
            placed += count_in_zone(cluster, SPEC_BROKERS, zone) > most;
    return most;
}

/* Returns a sentence if a partition can spare one replica, but not all those in one zone. */
static const char *describe_zone_flaw(const struct cluster_spec *cluster, const char *topic,
                                      uint64_t replicas)
{
    if (!cluster->zones.count || replicas <= cluster->min_isr)
        return "";
    uint64_t most = count_replicas_in_one_zone(cluster, replicas);
    return IF(replicas - most < cluster->min_isr,
              "One zone holds %" PRIu64 " of the %" PRIu64 " replicas of %s, so min ISR %" PRIu64
              " cannot be met without it.",
              most, replicas, topic, cluster->min_isr);
}

static const char *describe_replica_flaws(const struct cluster_spec *cluster)
{
    const struct spec_origin *origin = &cluster->origins[SPEC_REPLICAS];
    bool is_default = origin->kind == SPEC_FROM_FILE && !origin->line;
    bool lacks_spare = cluster->replicas <= cluster->min_isr;
    bool offsets_lack_spare = cluster->offsets_replicas <= cluster->min_isr &&
                              cluster->origins[SPEC_OFFSETS_REPLICAS].kind != SPEC_ASSUMED;
    const char *of_zone = describe_zone_flaw(cluster, "a partition", cluster->replicas);
    return SENTENCES(
        *of_zone ? of_zone
                 : describe_zone_flaw(cluster, "the offsets topic", cluster->offsets_replicas),
        IF(lacks_spare,
           "With replication factor %" PRIu64 " and min ISR %" PRIu64
           ", writes stop when one replica is down.",
           cluster->replicas, cluster->min_isr),
        IF(lacks_spare && cluster->brokers > 1 && is_default,
           "That factor is Kafka's default; if your topics have another, set --replicas."),
        IF(cluster->min_isr == 1 && cluster->replicas > 1,
           "With min ISR 1%s, a leader may acknowledge records that no follower has.",
           IF(!cluster->origins[SPEC_MIN_ISR].line &&
                  cluster->origins[SPEC_MIN_ISR].kind != SPEC_FROM_FLAG,
              ", %s",
              preset_is_of("kraft", cluster->preset->name) ? "Kafka's default" : "as assumed")),
        IF(cJSON_IsTrue(json_member(cluster->topic, "unclean_leader_election")),
           "An unclean election may choose a leader that lacks records."),
        IF(offsets_lack_spare,
           "The offsets topic has %s, so consumers cannot commit when one is down.",
           str_counted(cluster->offsets_replicas, "replica")));
}

/* Returns a sentence if the election timeout is no longer than the longest round trip. */
static const char *describe_timeout_flaw(const struct cluster_spec *cluster)
{
    const struct raft_options *options = &cluster->setup.options.raft;
    uint64_t timeout_ns = options->election_base * timer_unit_ns(options);
    return IF(timeout_ns <= cluster->zones.longest_ns,
              "The election timeout (%s) is not above the round trip (%s), so nodes time out "
              "before replies arrive.",
              str_duration(timeout_ns), str_duration(cluster->zones.longest_ns));
}

/* The client of etcd or of HashiCorp's servers relies on followers to forward its writes. */
static const char *describe_unsuited_client(const struct standard *standard)
{
    uint32_t harms = 0;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        harms |= row->outcome.sweep.unexpected_news;
    bool may_refuse = harms_have(harms, HARM_requests_failed) &&
                      settings_have_backend(&standard->changes) &&
                      standard->cluster->client != ROUTING_LEADER && !standard->cluster->brokers;
    return IF(may_refuse, "If your followers refuse writes, add --client leader.");
}

const char *describe_cluster_flaws(const struct standard *standard)
{
    if (!count_faults_with_verdict(standard, STANDARD_FAILED))
        return "";
    const struct cluster_spec *cluster = standard->cluster;
    return SENTENCES(describe_quorum_flaw(cluster), describe_majority_writes(cluster),
                     cluster->brokers ? describe_replica_flaws(cluster) : "",
                     describe_timeout_flaw(cluster), describe_unsuited_client(standard));
}
