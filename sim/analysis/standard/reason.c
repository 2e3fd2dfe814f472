/* Explains in sentences why a cluster did not survive a fault. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/base/interrupt.h"
#include "sim/observe/run/run.h"
#include "sim/show/objectives.h"

/* Adds a space if `text` is not empty, and returns `text` so that a sentence can be appended. */
static struct text *begin_sentence(struct text *text)
{
    text_add(text, "%s", text->count ? " " : "");
    return text;
}

/* Runs row->seed again and adds a sentence on what happened in that run. The rerun is needed
 * because a sweep keeps only the names of harms. */
static void rerun_seed_and_describe(struct standard_row *row, enum harm_id id)
{
    if (interrupt_signal())
        return;
    struct run *run = run_new();
    struct text words = {0};
    run_execute(run, &row->test_case->scenario, row->seed, NULL);
    if (harms_have(run->account.harms, id))
        account_harm_text(run, id, &words);
    else
        text_add(&words, "%s", run->liveness_absent ? run_liveness(run).text : run->why);
    /* Leave out the general description of the harm, which the previous sentence already
     * gave. */
    const char *repeated = id < HARM_COUNT ? strstr(text_of(&words), harm_at(id)->predicate) : NULL;
    const char *rest = repeated ? strstr(repeated, ": ") : NULL;
    if (words.count)
        text_add(begin_sentence(&row->reason), "On seed %" PRIu64 ", %s.", row->seed,
                 rest ? rest + strlen(": ") : text_of(&words));
    text_close(&words);
    run_free(run);
}

/* Explains the fault's verdict by the most serious of `harms`. Runs a seed with that harm again, to
 * describe an example. */
static void explain_worst_harm(struct standard_row *row, uint32_t harms)
{
    const struct suite_case *test_case = row->test_case;
    enum harm_id id = harms_most_serious(harms, test_case->outweighed);
    row->cause = harm_at(id)->name;
    row->seed = test_case->harm[id].seed;
    if (test_case->harm_runs[id])
        text_add(&row->reason, "In %s of %s, the cluster %s.",
                 short_count(test_case->harm_runs[id]).text,
                 short_counted(test_case->seeds, "run").text, harm_at(id)->predicate);
    rerun_seed_and_describe(row, id);
}

/* Appends a sentence on the missed or undecided objective to row->reason. If the row has no cause
 * yet, the objective becomes its cause and supplies the example seed, if it has one. */
static void explain_unmet_objective(struct standard_row *row, const struct objective_answer *answer)
{
    bool missed = answer->state == OBJECTIVE_MISSED;
    if (!row->cause) {
        row->cause = answer->objective->text;
        row->seed = answer->has_seed ? answer->seed : row->seed;
    }
    text_add(begin_sentence(&row->reason), "The objective ");
    objective_name_text(answer, &row->reason);
    text_add(&row->reason, " is %s: %s.", objective_state_name(answer->state),
             missed ? answer->value_text : answer->reason);
}

/* Explains the fault's verdict by a failure of individual runs, as opposed to the sweep as a whole.
 * Uses the most serious such failure whose kind is `worst_kind` or milder. The limit lets an
 * undecided verdict be explained by the undecided runs. */
static void explain_run_failure(struct standard_row *row, enum suite_kind worst_kind)
{
    for (uint32_t i = 0; i < row->test_case->failure_count && !row->cause; i++) {
        const struct suite_failure *failure = &row->test_case->failures[i];
        if (failure->source != SUITE_OF_RUNS || failure->kind < worst_kind)
            continue;
        row->cause = suite_kind_name(failure->kind);
        row->seed = failure->seed;
        text_add(&row->reason, "The result of %s is \"%s\".",
                 short_counted(max_u64(failure->runs, 1), "run").text, row->cause);
        /* Do not rerun a seed that crashed raftsim: it would crash this process too. */
        if (failure->kind != SUITE_FAULT)
            rerun_seed_and_describe(row, HARM_COUNT);
    }
}

void find_reason_for_verdict(struct standard_row *row)
{
    const struct suite_case *test_case = row->test_case;
    const struct objective_answer *answer = first_unmet_objective(&test_case->objectives);
    bool undecided = row->verdict == STANDARD_UNDECIDED;
    uint32_t harms = undecided ? test_case->harms & HARMS_OF_SCENARIO : harms_of_cluster(test_case);
    row->seed = test_case->scenario.seed;
    if (row->verdict == STANDARD_SURVIVED)
        return;
    if (harms && test_case->kind >= SUITE_SAFETY)
        explain_worst_harm(row, harms);
    else if (test_case->kind != SUITE_OBJECTIVE)
        explain_run_failure(row, undecided ? SUITE_UNDECIDED : SUITE_REFUSED);
    if (answer && (!row->cause || answer->state == OBJECTIVE_MISSED))
        explain_unmet_objective(row, answer);
    if (!row->cause) {
        row->cause = "stopped";
        text_add(&row->reason, "The test stopped before this fault was judged.");
    }
}

/* ---- flaws of the cluster ---- */

/* Appends a sentence if there are fewer than 3 voters, or if one zone holds at least half of
 * them. */
static void describe_quorum_flaw(const struct cluster_spec *cluster, struct text *text)
{
    const char *voter = cluster->brokers ? "controller" : "voter";
    uint64_t in_zone = count_voters_in_zone(cluster, 0);
    if (cluster->nodes < 3)
        text_add(begin_sentence(text), "With %s, no quorum is left when one fails: run at least 3.",
                 short_counted(cluster->nodes, voter).text);
    else if (2 * in_zone >= cluster->nodes)
        text_add(begin_sentence(text),
                 "Zone %s holds %" PRIu64 " of %s, so no quorum is left without it.",
                 cluster->zones.names[0], in_zone, short_counted(cluster->nodes, voter).text);
}

static void describe_replica_flaws(const struct cluster_spec *cluster, struct text *text)
{
    const struct spec_origin *origin = &cluster->origins[SPEC_REPLICAS];
    bool is_default = origin->kind == SPEC_FROM_FILE && !origin->line;
    if (cluster->replicas <= cluster->min_isr)
        text_add(begin_sentence(text),
                 "With replication factor %" PRIu64 " and min ISR %" PRIu64
                 ", writes stop when one replica is down.",
                 cluster->replicas, cluster->min_isr);
    if (cluster->replicas <= cluster->min_isr && cluster->brokers > 1 && is_default)
        text_add(text,
                 " That factor is Kafka's default; if your topics have another, pass --replicas.");
    if (cluster->offsets_replicas <= cluster->min_isr &&
        cluster->origins[SPEC_OFFSETS_REPLICAS].kind != SPEC_ASSUMED)
        text_add(begin_sentence(text),
                 "The offsets topic has %s, so consumers cannot commit when one is down.",
                 short_counted(cluster->offsets_replicas, "replica").text);
}

/* Appends a sentence if the election timeout is no longer than the longest round trip. */
static void describe_timeout_flaw(const struct cluster_spec *cluster, struct text *text)
{
    const struct raft_options *options = &cluster->setup.options.raft;
    uint64_t timeout_ns = options->election_base * timer_unit_ns(options);
    if (timeout_ns <= cluster->zones.longest_ns)
        text_add(begin_sentence(text),
                 "The election timeout (%s) is not above the round trip (%s), so nodes time out "
                 "before replies arrive.",
                 short_duration(timeout_ns).text, short_duration(cluster->zones.longest_ns).text);
}

void describe_cluster_flaws(const struct standard *standard, struct text *text)
{
    if (!count_faults_with_verdict(standard, STANDARD_FAILED))
        return;
    describe_quorum_flaw(standard->cluster, text);
    if (standard->cluster->brokers)
        describe_replica_flaws(standard->cluster, text);
    describe_timeout_flaw(standard->cluster, text);
}
