/* Runs the faults of all designs as one batch of jobs. Every design gets the same seeds, and no run
 * depends on another design. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/interrupt.h"
#include "sim/study/designs/parts.h"

/* A run has about 60 writes from each site, which hardly vary. */
enum { LATENCY_SEEDS = 3 };

/* ---- the scenarios ---- */

/* "zone" selects the rows of lost sites too, because they replace that standard fault. */
static const char *name_in_test(const struct cluster_spec *cluster,
                                const struct cluster_fault *fault)
{
    return fault->kind == FAULT_OF_SITE ? str("zone:%s", cluster->zones.names[fault->instance])
                                        : fault->name;
}

static void skip_unselected_rows(struct standard *standard, const struct selection *selection,
                                 struct paths *names)
{
    for (struct standard_row *row = standard->rows; row < standard->end; row++) {
        const char *other_name = name_in_test(standard->cluster, &row->fault);
        if (row->fault.kind == FAULT_NONE)
            continue;
        paths_add(names, row->fault.name);
        paths_add(names, other_name);
        row->skipped = selection_why_skipped(selection, row->fault.name, other_name) != NULL;
        if (row->skipped)
            row->verdict = STANDARD_NOT_TESTED;
    }
    add_names_of_variants(standard->cluster, names);
}

static void add_trial(struct design_comparison *all, size_t design, struct standard_row *row)
{
    must(all->trials);
    const struct design_trial *last = all->trial_count ? &all->trials[all->trial_count - 1] : NULL;
    uint64_t first = all->request.first_seed, runs = runs_per_fault(all);
    struct design_trial *trial = &all->trials[all->trial_count++];
    *trial = (struct design_trial){
        design, all->designs[design].cluster, row,
        .first_job = last ? last->first_job + last->runs : 0,
        .runs = row->fault.kind == FAULT_NONE ? min_u64(LATENCY_SEEDS, runs) : runs};
    trial->samples = allocate(trial->runs, sizeof *trial->samples);
    if (!row->scenario.objectives.count)
        return;
    if (!all->request.runs)
        runs = objectives_default_runs(&row->scenario, runs);
    trial->objective_runs = runs_new_of(&row->scenario, first, first + runs - 1);
    trial->objective_runs->with_results = true;
    trial->objective_runs->yardstick = NULL;
    runs_prepare(trial->objective_runs);
    all->has_objectives = true;
}

static bool check_trials(const struct design_comparison *all, struct error *error)
{
    bool has_fault = false, wants_objectives = false;
    for (size_t i = 0; i < all->trial_count; i++)
        has_fault |= all->trials[i].row->fault.kind != FAULT_NONE;
    for (size_t i = 0; i < all->count; i++)
        wants_objectives |= all->designs[i].standard.rows->scenario.objectives.count > 0;
    if (!has_fault)
        return refuse(error, "no fault is left to test");
    return all->has_objectives || !wants_objectives ||
           refuse(error, "--objective applies to none of the chosen faults");
}

static const char *layout_if_different(const struct design_comparison *all,
                                       const struct cluster_spec *own, enum spec_property group)
{
    const char *counts = describe_counts_per_zone(own, group);
    for (const struct design *one = all->designs; one < all->designs + all->count; one++)
        if (strcmp(describe_counts_per_zone(one->cluster, group), counts) != 0)
            return own->zones.count > 1
                       ? counts
                       : str("%s %s", counts, group == SPEC_BROKERS ? "brokers" : "controllers");
    return "";
}

/* Names a design with brokers by what differs, as in "RF 3/ISR 2". A comma would blur a list. */
static const char *name_by_differences(const struct design_comparison *all, size_t index)
{
    const struct cluster_spec *own = all->designs[index].cluster;
    bool replicas_differ = false, min_isr_differs = false;
    for (const struct design *one = all->designs; one < all->designs + all->count; one++) {
        replicas_differ |= one->cluster->replicas != own->replicas;
        min_isr_differs |= one->cluster->min_isr != own->min_isr;
    }
    return JOIN("/", layout_if_different(all, own, SPEC_BROKERS),
                layout_if_different(all, own, SPEC_VOTERS),
                IF(replicas_differ, "RF %s", str_count(own->replicas)),
                IF(min_isr_differs, "ISR %s", str_count(own->min_isr)));
}

/* Uses letters unless what differs gives each design a short name of its own. */
static void name_designs(struct design_comparison *all)
{
    enum { NAME_WIDTH_MAX = 16 };
    struct strs names = {0};
    for (size_t i = 0; i < all->count; i++) {
        const char *name = all->designs[i].cluster->brokers ? name_by_differences(all, i) : "";
        strs_add_once(&names, strlen(name) <= NAME_WIDTH_MAX ? name : "");
    }
    for (size_t i = 0; i < all->count; i++)
        if (!all->designs[i].name)
            all->designs[i].name =
                names.count == all->count ? names.items[i] : str("%c", (char)('A' + i));
}

bool designs_open(struct design_comparison *all, struct error *error)
{
    static const struct selection everything;
    must(all->count > 0 && all->count <= DESIGNS_MAX);
    all->trials = allocate(all->count * CLUSTER_FAULTS_MAX, sizeof *all->trials);
    name_designs(all);
    for (size_t i = 0; i < all->count; i++)
        if (!all->designs[i].cluster->brokers != !all->designs->cluster->brokers)
            return refuse(error,
                          "cannot compare a cluster that has brokers with one that has none");
    struct paths names = {0};
    bool ok = true;
    for (size_t i = 0; ok && i < all->count; i++) {
        struct standard *standard = &all->designs[i].standard;
        const struct standard_request request = {all->request.program, all->designs[i].changes,
                                                 &everything, .of_design = true};
        ok = standard_faults_open(standard, all->designs[i].cluster, &request, error);
        if (ok)
            skip_unselected_rows(standard, all->request.selection, &names);
        for (struct standard_row *row = standard->rows; ok && row < standard->end; row++)
            if (is_tested(row))
                add_trial(all, i, row);
    }
    ok = ok && selection_check(all->request.selection, &names, "fault", error) &&
         check_trials(all, error) && describe_designs(all, error);
    paths_close(&names);
    return ok;
}

void designs_close(struct design_comparison *all)
{
    for (size_t i = 0; i < all->trial_count; i++) {
        free(all->trials[i].samples);
        free(all->trials[i].writes.data);
        runs_free(all->trials[i].objective_runs);
    }
    for (size_t i = 0; i < all->count; i++)
        standard_faults_close(&all->designs[i].standard);
    free(all->trials);
}

/* ---- the runs ---- */

static struct design_trial *trial_of_job(const struct design_comparison *all, uint64_t job)
{
    struct design_trial *trial = all->trials;
    while (job >= trial->first_job + trial->runs)
        trial++;
    return trial;
}

/* A fault's result is its struct fault_sample, and then what its objectives need. */
static void work(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct design_comparison *all = context;
    const struct design_trial *trial = trial_of_job(all, job);
    uint64_t position = job - trial->first_job, seed = all->request.first_seed + position;
    if (trial->row->fault.kind == FAULT_NONE) {
        sample_writes(*worlds, trial, seed, result);
        return;
    }
    run_execute(*worlds, &trial->row->scenario, seed, NULL);
    struct fault_sample sample;
    sample_fault(*worlds, trial, &sample);
    bytes_add(result, &sample, sizeof sample);
    if (trial->objective_runs)
        runs_work(trial->objective_runs, worlds, position, *worlds, result);
}

static bool take(void *context, uint64_t job, const struct bytes *result)
{
    struct design_trial *trial = trial_of_job(context, job);
    uint64_t position = job - trial->first_job;
    struct fault_sample *sample = &trial->samples[position];
    if (trial->row->fault.kind == FAULT_NONE) {
        sample->done = true;
        if (result->size)
            bytes_add(&trial->writes, result->data, result->size);
        return true;
    }
    memcpy(sample, result->data, sizeof *sample);
    if (trial->objective_runs)
        runs_take(trial->objective_runs, position,
                  &(struct bytes){.data = result->data + sizeof *sample,
                                  .size = result->size - sizeof *sample});
    return true;
}

static void lose(void *context, uint64_t job, const char *why)
{
    struct design_comparison *all = context;
    (void)job, (void)why;
    all->crashed = true;
}

static bool all_runs_are_done(const struct design_comparison *all)
{
    for (const struct design_trial *one = all->trials; one < all->trials + all->trial_count; one++)
        for (uint64_t i = 0; i < one->runs; i++)
            if (!one->samples[i].done)
                return false;
    return true;
}

/* ---- objectives ---- */

/* Adds the seeds that `test` would add for a percentile or a close result. */
static void finish_objective_runs(struct design_comparison *all, const struct design_trial *trial)
{
    struct runs *runs = trial->objective_runs;
    runs->jobs = all->request.jobs;
    if (runs_are_complete(runs))
        runs_finish(runs);
    else
        runs_execute(runs, runs->jobs, "seeds for the objectives");
    while (!all->request.runs && runs_objectives_need_seeds(runs, 0) && runs_add_seeds(runs))
        continue;
    runs_objectives(runs, 0);
    trial->row->outcome = fault_outcome_of(runs, 0);
    all->crashed |= runs->lost > 0;
}

/* A design that names no sites may lose any number of nodes with one. */
static void doubt_designs_without_sites(struct design_comparison *all,
                                        const struct design_trial *trial)
{
    if (trial->row->fault.kind != FAULT_OF_SITE || !trial->objective_runs)
        return;
    for (struct design *one = all->designs; one < all->designs + all->count; one++)
        if (!one->cluster->zones.count)
            strs_add_once(&one->undecided, trial->row->fault.title);
}

/* A design that loses data meets no objective, as in `test`. */
static void judge_objectives(struct design_comparison *all)
{
    const struct design_trial *end = all->trials + all->trial_count;
    for (const struct design_trial *trial = all->trials; trial < end && !interrupt_signal();
         trial++)
        if (trial->objective_runs)
            finish_objective_runs(all, trial);
    for (size_t i = 0; i < all->count; i++)
        review_objectives(&all->designs[i].standard);
    for (const struct design_trial *trial = all->trials; trial < end; trial++) {
        const struct objective_answers *answers = &trial->row->outcome.sweep.objectives;
        struct design *design = &all->designs[trial->design];
        bool loses_data = false;
        for (uint64_t i = 0; !fault_only_informs(&trial->row->fault) && i < trial->runs; i++)
            loses_data |= trial->samples[i].state == CELL_LOSES_DATA;
        if (loses_data || objectives_find(answers, OBJECTIVE_MISSED))
            strs_add(&design->missed, trial->row->fault.title);
        else if (objectives_find(answers, OBJECTIVE_UNDECIDED) ||
                 (answers->count && all->designs[trial->design].standard.doubt.forbids_pass))
            strs_add(&design->undecided, trial->row->fault.title);
        doubt_designs_without_sites(all, trial);
    }
}

static void add_objective_fact(struct design_comparison *all)
{
    struct design_fact *fact = designs_add_fact(all, "objective", "objective");
    for (size_t i = 0; i < all->count; i++)
        fact->values[i] = all->designs[i].missed.count      ? "missed"
                          : all->designs[i].undecided.count ? "undecided"
                                                            : "met";
}

void designs_run(struct design_comparison *all)
{
    const struct design_trial *last = &all->trials[all->trial_count - 1];
    batch_run(&(struct job_batch){"runs", last->first_job + last->runs, all->request.jobs, all,
                                  .work = work, .take = take, .lost = lose});
    if (all->has_objectives && all_runs_are_done(all))
        judge_objectives(all);
    all->complete = all_runs_are_done(all) && !all->crashed && !interrupt_signal();
    if (all->has_objectives && all->complete)
        add_objective_fact(all);
    fill_design_rows(all);
    fold_design_rows(all);
    add_design_notes(all);
    judge_designs(all);
}
