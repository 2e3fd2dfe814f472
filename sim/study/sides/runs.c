#include "sim/study/sides/runs.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/observe/harms/churn.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/measure/service.h"
#include "sim/observe/run/expectation.h"
#include "sim/show/notes.h"
#include "sim/study/batch/checks.h"
#include "sim/study/needless/needless.h"
#include "sim/study/sides/clients.h"
#include "sim/study/sides/deposed.h"

bool runs_can_hold(uint64_t first, uint64_t last, struct error *error)
{
    return last - first < BATCH_SEEDS_MAX ||
           refuse(error, "expected at most %s seeds", short_count(BATCH_SEEDS_MAX).text);
}

struct runs *runs_new(uint64_t first, uint64_t last)
{
    struct runs *runs = allocate_unset(1, sizeof *runs);
    *runs = (struct runs){.first = first, .last = last, .jobs = 1};
    runs->resampled = allocate(1, sizeof *runs->resampled);
    runs->failed_terms = metric_named("terms.failed");
    runs->unplanned = metric_named("elections.unplanned");
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        runs->harm_metrics[id] = metric_named(harm_at(id)->metric);
    return runs;
}

void runs_add_side(struct runs *runs, const struct scenario *plan)
{
    must(runs->side_count < SIDES_MAX);
    struct side *side = &runs->sides[runs->side_count++];
    side->plan = plan;
    side->values = allocate(METRICS_MAX, sizeof *side->values);
    if (!plan)
        return;
    columns_open(&side->columns, plan);
    side->totals = totals_new(&side->columns, &(struct seed_range){.shards = 1});
    totals_omit_startup_elections(side->totals);
    side->pool = totals_pool(side->totals);
    side->measured = pool_new(&side->columns);
    side->measured->omits_starts = true;
    side->largest = allocate(side->columns.run_count, sizeof *side->largest);
    if (runs->side_count == 1)
        runs->yardstick = plan;
}

struct runs *runs_new_of(const struct scenario *plan, uint64_t first, uint64_t last)
{
    struct runs *runs = runs_new(first, last);
    runs_add_side(runs, plan);
    return runs;
}

struct runs *runs_new_as_test(const struct scenario *plan)
{
    enum { SEEDS_MAX = 100000 };
    uint64_t most = objectives_default_runs(plan, SEEDS_MAX);
    if (plan->seeds_given)
        return runs_new_of(plan, plan->sweep_first,
                           min_u64(plan->sweep_last, plan->sweep_first + most - 1));
    return runs_new_of(plan, 1, objectives_default_runs(plan, SWEEP_DEFAULT_SEEDS));
}

static void close_values(struct values_by_seed *values)
{
    free(values->items);
    free(values->starts);
}

static void load_values(struct runs *runs, uint32_t metric)
{
    for (struct side *side = runs->sides; side < runs->sides + runs->side_count; side++) {
        if (!side->plan)
            continue;
        close_values(&side->values[metric]);
        side->values[metric] = pool_by_seed(side->measured, &runs->metrics[metric].ref,
                                            runs->first + side->shift, (size_t)runs_seeds(runs));
    }
}

uint32_t runs_ask(struct runs *runs, const char *name)
{
    for (uint32_t i = 0; i < runs->metric_count; i++)
        if (strcmp(runs->metrics[i].name, name) == 0)
            return i;
    must(runs->metric_count < METRICS_MAX);
    struct asked_metric *asked = &runs->metrics[runs->metric_count];
    *asked = (struct asked_metric){.name = copy_text(name), .ref = metric_named(name)};
    while (!metrics_share_rows(&runs->metrics[asked->group].ref, &asked->ref))
        asked->group++;
    if (runs->finished)
        load_values(runs, runs->metric_count);
    return runs->metric_count++;
}

/* ---- in a worker ---- */

uint64_t run_fingerprint(const struct run *run, const struct columns *columns)
{
    uint64_t print = run->trace_hash;
    for (uint32_t i = 0; i < columns->run_count; i++) {
        const struct metric_ref *ref = &columns->run[i].ref;
        if (ref->metric->worse == WORSE_NEITHER)
            continue;
        struct value value = measure_value(run->measures, ref, 0);
        uint64_t bits = UINT64_MAX;
        if (value.known)
            memcpy(&bits, &value.number, sizeof bits);
        print = chance_mix(print ^ bits);
    }
    return print;
}

/* What a worker sends after the columns of a run. */
struct judged {
    struct run_facts facts; /* without what the columns have */
    struct hidden_outages hidden;
    bool library_failed;
};

static float amount_of(const struct run *run, const struct metric_ref *ref)
{
    struct value value = measure_value(run->measures, ref, 0);
    value.number = with_hidden_outages(&run->yardstick.hidden, ref->metric->name, value.number,
                                       run->duration_ns);
    return !value.known ? 0
                        : (float)(ref->metric->worse == WORSE_LOWER ? -value.number : value.number);
}

static void measure_ack_risks(const struct run *run, struct run_account *account)
{
    for (uint32_t i = 0; i < run->scenario->client_count; i++) {
        uint32_t risk = measures_service(run->measures)->clients[i][FLOW_COMMANDS].risk;
        account->ack_risk = risk > account->ack_risk ? risk : account->ack_risk;
        account->ack_risks[i % RISK_SLOTS] += (uint8_t)risk;
    }
}

static void measure_harms(const struct runs *runs, const struct run *run,
                          struct run_account *account)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    account->raft_elections = count_unnecessary_raft_elections(&view);
    account->partition_churn = 0;
    account->lost = harms_have(run->account.harms, HARM_data_lost)
                        ? lost_writes_of_run(run->measures)
                        : (struct lost_writes){0};
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        const struct metric_ref *own = &runs->harm_metrics[id];
        struct harm_amount *amount = &account->amounts[id];
        amount->metric = amount_of(run, own);
        amount->size = (float)value_ms(run->account.signs[id].size_ns).number;
        amount->limit = (float)value_ms(run->account.signs[id].limit_ns).number;
    }
    account->amounts[HARM_long_outage].size +=
        (float)value_ms(run->yardstick.hidden.total_ns).number;
    if (is_partition_churn(HARM_term_churn, &run->account.signs[HARM_term_churn])) {
        /* Extra time differs from side to side, so its elections count only up to the limit. */
        account->partition_churn = (uint32_t)max_u64(
            partition_churn_until(&view, run->duration_ns).elections, UNPLANNED_LIMIT);
    }
}

static void take_checks(const struct run *run, struct run_account *account)
{
    uint64_t remaining = 0;
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct expectation_result *finding = &run->findings[i];
        uint32_t position = (uint32_t)(finding->expectation - run->scenario->expect.items);
        uint64_t bit = UINT64_C(1) << missed_bit(position);
        if (finding->held && finding->unended && !finding->got.known)
            account->too_bad |= bit;
        /* `test` may have passed a check whose symptom is gone, so recheck the bound. */
        bool held = finding->bound ? bound_holds(finding->bound, finding->got) : finding->held;
        if (held || finding->unchecked || expectation_is_strict(finding->expectation))
            continue;
        enum check_side side = check_side(finding);
        account->missed |= bit;
        account->too_bad |= side == CHECK_WORSE ? bit : 0;
        remaining |= side == CHECK_BETTER ? 0 : bit;
    }
    account->gone = account->missed & ~remaining;
}

static void take_verdict(const struct run *run, struct judged *judged)
{
    const struct account *account = &run->account;
    judged->facts.verdict = run_is_only_untested(run) ? VERDICT_PASS : run->verdict;
    judged->library_failed = judge_library_failed(&run->cluster->stream->judge);
    judged->facts.absent = run->liveness_absent;
    judged->facts.account.harms = account->harms;
    judged->facts.account.expected = account->expected;
    judged->facts.account.outweighed = account->outweighed;
    judged->facts.account.open = account->open;
    judged->facts.account.gave_up = account->open && run_extra_time_ns(run);
    take_checks(run, &judged->facts.account);
}

bool matches_given_run(const struct side *given, uint64_t job, const struct run_account *account)
{
    const struct run_account *saved = &given->facts[job].account;
    uint32_t other_checks = (uint32_t)(!saved->missed != !account->missed) << HARM_COUNT;
    if (((saved->harms ^ account->harms) | other_checks) & ~given->lacks)
        return false;
    for (uint32_t left = saved->harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        if (isnan(saved->amounts[id].metric))
            continue;
        if (saved->amounts[id].metric != account->amounts[id].metric ||
            saved->amounts[id].size != account->amounts[id].size ||
            (id == HARM_term_churn && saved->partition_churn != account->partition_churn))
            return false;
    }
    return true;
}

/* Takes the verdict from `run`, unless other limits or --strict may have changed it. */
static void judge_side(const struct runs *runs, const struct side *side, const struct run *run,
                       struct run *spare, struct judged *judged)
{
    const struct judged measured = *judged;
    const struct scenario *again = NULL;
    take_verdict(run, judged);
    if (run->scenario->strict && !side->plan->strict) {
        uint32_t unexpected = account_unexpected(&run->account);
        if (run->why[0]) /* the run may be undecided without --strict */
            again = side->plan;
        else if (judged->facts.verdict == VERDICT_EXPECTATION && !judged->facts.account.missed &&
                 !harms_that_fail(unexpected, false))
            judged->facts.verdict = VERDICT_PASS;
    }
    if (runs->saved_limits &&
        !matches_given_run(&runs->sides[0], run->seed - runs->first, &judged->facts.account))
        again = runs->saved_limits;
    if (!again || judged->facts.verdict <= VERDICT_LIVENESS)
        return;
    run_execute(spare, again, run->seed, NULL);
    if (run_needs_confirming(spare))
        run_repeat(spare, NULL);
    *judged = measured;
    if (again == runs->saved_limits)
        measure_harms(runs, spare, &judged->facts.account);
    take_verdict(spare, judged);
}

static void pack_side(const struct runs *runs, const struct side *side, struct run *run,
                      struct run *world, struct bytes *result)
{
    struct judged judged;
    memset(&judged, 0, sizeof judged); /* its padding is sent too */
    judged.hidden = run->yardstick.hidden;
    if (!runs->metrics_only) {
        judged.facts.fingerprint = run_fingerprint(run, &side->columns);
        measure_ack_risks(run, &judged.facts.account);
        measure_harms(runs, run, &judged.facts.account);
    }
    if (side->common_flows) {
        const struct client_flow *worst =
            flow_with_most_failures(measures_service(run->measures), side->common_flows);
        judged.facts.common_failed_share = worst ? failed_share_of(worst) : (double)NAN;
    }
    columns_pack(&side->columns, run, result);
    judge_side(runs, side, run, world, &judged);
    bytes_add(result, &judged, sizeof judged);
}

/* A result with common flows depends on the other sides, so it is not shared. */
static struct memo *memo_of(const struct runs *runs, const struct side *side)
{
    return side->common_flows ? NULL : runs->shared;
}

static struct memo_key key_of(const struct runs *runs, const struct side *side, uint64_t job)
{
    return (struct memo_key){side->plan->digest, runs->first + side->shift + job};
}

void runs_work(const struct runs *runs, struct run **worlds, uint64_t job, struct run *done,
               struct bytes *result)
{
    for (uint32_t i = 0; i < runs->side_count; i++) {
        const struct side *side = &runs->sides[i];
        size_t head = result->size;
        if (!side->plan || side->repeats_first)
            continue;
        const struct bytes known = memo_find(memo_of(runs, side), key_of(runs, side, job));
        uint64_t size = known.size;
        bytes_add(result, &size, sizeof size);
        if (known.data) {
            bytes_add(result, known.data, known.size);
            done = NULL;
            continue;
        }
        if (!worlds[i]) /* each side has its own, and finds its memory as it left it */
            worlds[i] = run_new();
        const struct run_options options = {.yardstick = runs->yardstick};
        if (!done)
            run_execute(worlds[i], side->plan, runs->first + side->shift + job, &options);
        if (!done && runs->confirms_failures && run_needs_confirming(worlds[i]))
            run_repeat(worlds[i], &options);
        pack_side(runs, side, done ? done : worlds[i], worlds[i], result);
        done = NULL;
        size = result->size - head - sizeof size;
        memcpy(result->data + head, &size, sizeof size);
    }
}

/* The seeds that have not run yet. */
struct batch {
    struct runs *runs;
    uint64_t first_job;
};

static void work(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct batch *batch = context;
    runs_work(batch->runs, worlds, batch->first_job + job, NULL, result);
}

/* ---- in the parent ---- */

static void take_values(struct runs *runs, struct side *side, uint64_t job,
                        const struct result *run)
{
    struct run_facts *facts = &side->facts[job];
    facts->done = true;
    facts->broken = run->broken;
    facts->simulated_ns = rate_divisor_ns(side->plan, run->end_ns);
    facts->failed_terms = (uint32_t)run->values[columns_find(&side->columns, &runs->failed_terms)];
    facts->unplanned = (uint32_t)run->values[columns_find(&side->columns, &runs->unplanned)];
    for (uint32_t i = 0; i < side->columns.run_count; i++)
        side->largest[i] = fmax(side->largest[i], run->values[i]);
    pool_add(side->measured, run);
    for (const struct episode_result *one = run->outages; one < run->outages_end; one++) {
        facts->deposed += one->kind == METRIC_PARTITION
                              ? is_deposed_in_partition(one->cause)
                              : one->cause != CAUSE_START && is_deposed(one->cause, one->outcome);
        facts->leaderless |= one->open;
    }
}

/* Counts the run with the verdict and the harms that judge_side gave it. */
static void add_to_totals(const struct runs *runs, struct side *side, struct result run,
                          const struct judged *judged)
{
    run.verdict = judged->facts.verdict;
    run.harms = judged->facts.account.harms;
    run.expected = judged->facts.account.expected;
    if (runs->with_results)
        totals_add(side->totals, &run);
    else
        totals_count(side->totals, &run);
}

static void take_side(struct runs *runs, struct side *side, uint64_t job,
                      const struct bytes *packed)
{
    struct judged judged;
    must(packed->size >= sizeof judged);
    memo_add(memo_of(runs, side), key_of(runs, side, job), packed->data, packed->size);
    size_t size = packed->size - sizeof judged;
    memcpy(&judged, packed->data + size, sizeof judged);
    const struct bytes columns = {.data = packed->data, .size = size};
    const struct result *run = unpack_run(&runs->unpacking, &side->columns, &columns);
    add_to_totals(runs, side, *run, &judged);
    side->facts[job] = judged.facts;
    side->library_failures += judged.library_failed;
    if (run->rule[0] && (!side->rule[0] || run->seed < side->broken_seed)) {
        side->broken_seed = run->seed;
        snprintf(side->rule, sizeof side->rule, "%s", run->rule);
        size_t length = result_split_detail(run, &side->last_output);
        snprintf(side->failure, sizeof side->failure, "%.*s",
                 judged.library_failed ? (int)length : 0, run->detail);
    }
    for (uint32_t i = 0; judged.hidden.count && i < side->columns.run_count; i++)
        runs->unpacking.values[i] =
            with_hidden_outages(&judged.hidden, side->columns.run[i].name, run->values[i],
                                rate_divisor_ns(side->plan, run->simulated_ns));
    take_values(runs, side, job, run);
}

struct bytes runs_reused_columns(const struct bytes *result)
{
    uint64_t size;
    memcpy(&size, result->data, sizeof size);
    return (struct bytes){.data = result->data + sizeof size,
                          .size = (size_t)size - sizeof(struct judged)};
}

void runs_take(struct runs *runs, uint64_t job, const struct bytes *result)
{
    size_t at = 0;
    for (uint32_t i = 0; i < runs->side_count; i++) {
        uint64_t size;
        if (!runs->sides[i].plan)
            continue;
        if (runs->sides[i].repeats_first) {
            must(i == 1);
            at = 0;
        }
        memcpy(&size, result->data + at, sizeof size);
        at += sizeof size;
        take_side(runs, &runs->sides[i], job,
                  &(struct bytes){.data = result->data + at, .size = (size_t)size});
        at += (size_t)size;
    }
    must(at == result->size);
    runs->done++;
    runs->reached = max_u64(runs->reached, job + 1);
}

static bool take(void *context, uint64_t job, const struct bytes *result)
{
    const struct batch *batch = context;
    runs_take(batch->runs, batch->first_job + job, result);
    return true;
}

static void lose(void *context, uint64_t job, const char *why)
{
    const struct batch *batch = context;
    struct runs *runs = batch->runs;
    job += batch->first_job;
    if (runs->lost++ == 0 || runs->first + job < runs->lost_seed) {
        runs->lost_seed = runs->first + job;
        snprintf(runs->lost_why, sizeof runs->lost_why, "%s", why);
    }
}

/* Sets each side's common_flows, unless all sides have the same clients. */
static void find_common_flows(struct runs *runs)
{
    struct side *end = runs->sides + runs->side_count;
    bool differ = false;
    for (struct side *side = runs->sides; side < end; side++) {
        if (!side->plan)
            continue;
        side->common_flows = flows_of_clients(side->plan);
        for (const struct side *other = runs->sides; other < end; other++)
            if (other->plan && other != side)
                differ |= remove_unmatched_flows(side->common_flows, side->plan, other->plan);
    }
    for (struct side *side = runs->sides; !differ && side < end; side++) {
        free(side->common_flows);
        side->common_flows = NULL;
    }
}

void runs_prepare(struct runs *runs)
{
    size_t seeds = (size_t)runs_seeds(runs);
    if (runs->sides[0].facts)
        return;
    find_common_flows(runs);
    for (uint32_t i = 0; i < runs->side_count; i++) {
        struct side *side = &runs->sides[i];
        side->facts = allocate(seeds, sizeof *side->facts);
        for (uint32_t metric = 0; side->plan && metric < runs->metric_count; metric++)
            side->measured->omits_starts &= !metric_is_of_starts(&runs->metrics[metric].ref);
    }
}

void runs_finish(struct runs *runs)
{
    runs->finished = true;
    for (uint32_t metric = 0; metric < runs->metric_count; metric++)
        load_values(runs, metric);
    for (struct side *side = runs->sides; side < runs->sides + runs->side_count; side++) {
        if (!side->plan)
            continue;
        side->pool->objectives.look = runs->look;
        if (runs->with_results && !side->curves)
            side->curves = allocate(1, sizeof *side->curves);
        sweep_close(&side->sweep);
        side->sweep = totals_snapshot(side->totals, side->curves);
        side->sweep.range.first = runs->first + side->shift;
        side->sweep.range.last = runs->last + side->shift;
    }
}

void runs_execute(struct runs *runs, uint32_t jobs, const char *what)
{
    struct batch batch = {runs, runs->done};
    runs_prepare(runs);
    runs->jobs = jobs;
    batch_run(&(struct job_batch){what, runs_seeds(runs) - runs->done, jobs, &batch, .work = work,
                                  .take = take, .lost = lose});
    runs_finish(runs);
}

bool runs_add_seeds(struct runs *runs)
{
    uint64_t before = runs_seeds(runs), seeds = seeds_after_look(before, runs->look);
    if (!seeds || runs->done < before || seeds > INT64_MAX - runs->first)
        return false;
    for (struct side *side = runs->sides; side < runs->sides + runs->side_count; side++) {
        side->facts =
            make_room(side->facts, &(size_t){(size_t)before}, (size_t)seeds, sizeof *side->facts);
        for (uint64_t job = before; job < seeds; job++)
            side->facts[job] = (struct run_facts){.done = !side->plan};
    }
    runs->last = runs->first + seeds - 1;
    runs->added += seeds - before;
    runs->look++;
    runs_execute(runs, runs->jobs, "more seeds");
    return runs->done == seeds;
}

bool runs_objectives_need_seeds(const struct runs *runs, uint32_t side)
{
    const struct objective_answers answers = objectives_judge(&runs->sides[side].pool->objectives);
    /* Added seeds can turn a close miss into a value that has too few runs to count as met. */
    const struct objective_answer *open = objectives_find(&answers, OBJECTIVE_UNDECIDED);
    return objectives_need_seeds(&answers) || (runs->look && open && open->runs_needed);
}

void runs_free(struct runs *runs)
{
    if (!runs)
        return;
    for (uint32_t i = 0; i < runs->side_count; i++) {
        struct side *side = &runs->sides[i];
        for (uint32_t metric = 0; metric < runs->metric_count; metric++)
            close_values(&side->values[metric]);
        free(side->values);
        pool_free(side->measured);
        free(side->facts);
        free(side->common_flows);
        free(side->curves);
        free(side->largest);
        if (!side->plan)
            continue;
        sweep_close(&side->sweep);
        totals_free(side->totals);
        columns_close(&side->columns);
    }
    for (uint32_t i = 0; i < runs->metric_count; i++)
        free(runs->metrics[i].name);
    unpack_close(&runs->unpacking);
    memo_close(runs->resampled);
    free(runs->resampled);
    free(runs);
}

bool runs_are_identical(const struct runs *runs, uint32_t one, uint32_t other)
{
    const struct side *first = &runs->sides[one], *second = &runs->sides[other];
    must(first->plan && second->plan);
    bool same = first->shift == second->shift;
    for (uint64_t job = 0; same && job < runs_seeds(runs); job++)
        same = first->facts[job].fingerprint == second->facts[job].fingerprint;
    return same;
}

double runs_largest(const struct runs *runs, const char *metric)
{
    double largest = 0;
    for (const struct side *side = runs->sides; side < runs->sides + runs->side_count; side++)
        for (uint32_t i = 0; i < side->columns.run_count; i++)
            if (strcmp(side->columns.run[i].name, metric) == 0)
                largest = fmax(largest, side->largest[i]);
    return largest;
}

bool runs_has(const struct runs *runs, uint64_t seed)
{
    for (uint32_t i = 0; i < runs->side_count; i++)
        if (!runs->sides[i].facts[seed - runs->first].done)
            return false;
    return true;
}

uint32_t runs_rows(const struct runs *runs, uint32_t side, uint32_t metric, uint64_t seed)
{
    const size_t *starts = runs->sides[side].values[runs->metrics[metric].group].starts;
    must(runs->sides[side].plan || seed <= runs->last - runs->added);
    return starts ? (uint32_t)(starts[seed - runs->first + 1] - starts[seed - runs->first]) : 0;
}

double runs_value(const struct runs *runs, uint32_t side, uint32_t metric, uint64_t seed,
                  uint32_t row)
{
    const struct values_by_seed *values = runs->sides[side].values;
    if (!values[metric].items) /* a given side may lack the metric */
        return NAN;
    return values[metric]
        .items[values[runs->metrics[metric].group].starts[seed - runs->first] + row];
}

struct objective_answers runs_objectives(struct runs *runs, uint32_t side)
{
    struct objective_answers answers = objectives_judge(&runs->sides[side].pool->objectives);
    needless_evaluate_objective(&answers, runs->sides[side].plan, runs->jobs);
    runs->sides[side].sweep.objectives = answers;
    return answers;
}

void runs_decide_objectives(struct runs *runs, uint32_t jobs)
{
    runs->confirms_failures = true;
    runs_execute(runs, jobs, "seeds for the objectives");
    while (runs_objectives_need_seeds(runs, 0) && runs_add_seeds(runs))
        continue;
}

enum verdict runs_verdict(const struct runs *runs, uint32_t side)
{
    const uint64_t *verdicts = runs->sides[side].sweep.verdicts;
    must(runs->finished || !runs->done || !runs->sides[side].plan);
    for (enum verdict verdict = 0; verdict <= VERDICT_LIVENESS; verdict++)
        if (verdicts[verdict])
            return verdict;
    return VERDICT_PASS;
}

const struct scenario *runs_failed_library(const struct runs *runs)
{
    const struct scenario *failed = NULL;
    for (const struct side *side = runs->sides; side < runs->sides + runs->side_count; side++) {
        uint64_t broken = 0;
        for (uint64_t job = 0; job < runs_seeds(runs); job++)
            broken += side->facts[job].broken;
        if (broken > side->library_failures)
            return NULL;
        failed = broken ? side->plan : failed;
    }
    return failed;
}

void side_print_user_failure(const struct side *side, struct doc *doc)
{
    if (side->failure[0])
        DOC_SAY(doc, str("Seed %" PRIu64 ": %s", side->broken_seed, side->failure), .indent = 4);
    last_output_print(side->last_output.text, doc);
}

bool side_stopped_early(const struct side *side, uint64_t job)
{
    const struct run_facts *facts = &side->facts[job];
    return facts->verdict == VERDICT_UNDECIDED && (!side->plan || !side->plan->duration_given ||
                                                   facts->simulated_ns < side->plan->duration_ns);
}
