#include "sim/study/report/study.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/show/ending.h"
#include "sim/stored/results/scenario.h"
#include "sim/study/compare/cards.h"
#include "sim/study/table/worst.h"

/* ---- sources ---- */

enum store_end source_open(struct source *source, const char *path, struct error *error)
{
    const struct store_plan *plan = &source->plan;
    const char *name = path_basename(path), *end = strstr(name, ".db");
    source->name = end ? str("%.*s", (int)(end - name), name) : name;
    if (!store_plan_read(&source->plan, path, error) ||
        !store_read_scenario(&source->scenario, &source->plan, error))
        return STORE_REFUSED;
    source->range = (struct seed_range){plan->first, plan->last, 0, 1};
    source->path = path;
    columns_open(&source->columns, &source->scenario);
    hide_folder_of_scenario(&source->scenario);
    return store_open_to_read(&source->store, path, &source->columns, error);
}

enum store_end source_make(struct source *source, const char *path, struct run_cache *cache,
                           const struct settings *settings, struct error *error)
{
    source->name = source->scenario.name;
    source->path = path;
    columns_open(&source->columns, &source->scenario);
    enum store_end end =
        cache ? run_cache_open(cache, &source->store, &source->columns, settings, error)
              : store_open(&source->store, path, &source->columns, settings, error);
    if (end == STORE_OPEN && cache && cache->is_own)
        store_omit_starts(source->store); /* no page shows them */
    hide_folder_of_scenario(&source->scenario);
    return end;
}

/* Names each source after its scenario, unless another source has a scenario of that name. */
static void name_sources(struct study *study)
{
    struct source *end = study->sources + study->source_count;
    for (struct source *source = study->sources; source < end; source++) {
        uint32_t alike = 0;
        for (const struct source *other = study->sources; other < end; other++)
            alike += strcmp(other->scenario.name, source->scenario.name) == 0;
        if (alike == 1)
            source->name = source->scenario.name;
    }
}

/* ---- groups ---- */

#define COLD_START_GROUP "startup"

static const struct {
    bool loss;
    const char *words;
} of_partitions[PARTITION_CAUSE_COUNT] = {
    [PARTITION_LOST_START] = {true, "at the start"},
    [PARTITION_LOST_CRASH] = {true, "after the leader's broker crashed"},
    [PARTITION_LOST_PAUSE] = {true, "after the leader's broker was paused"},
    [PARTITION_LOST_ISOLATE] = {true, "after the leader was cut off"},
    [PARTITION_LOST_SESSION] = {true, "after the leader's session ended"},
    [PARTITION_LOST_SPURIOUS] = {false, "although the leader was healthy"},
    [PARTITION_LOST_PREFERRED] = {false, "when the preferred replica took over"},
    [PARTITION_LOST_UNCLEAN] = {false, "when an out-of-sync replica took over"},
    [PARTITION_LOST_MANUAL] = {false, "after a manual election"},
    [PARTITION_LOST_UNPLANNED] = {true, "after the leader stepped down"},
    [PARTITION_LOST_STOP] = {false, "after the leader's broker was stopped"},
    [PARTITION_LOST_STUCK] = {true, "after the leader got stuck"},
};

static bool comes_before(const struct group *group, const struct group *other)
{
    return group->partitions == other->partitions && group->slowness_us > other->slowness_us;
}

static void add_group(struct study *study, const char *cause, struct group group)
{
    group.name = *cause ? sweep_cause_group(group.partitions, cause) : COLD_START_GROUP;
    const struct elector_rules *rules = study->own->scenario.elector;
    group.what = group.partitions             ? "Partition failover"
                 : rules && rules->controller ? "Time without a controller"
                                              : "Time without a leader";
    group.total = sweep_find(study->sweep, str("%s.total_ms", group.name));
    group.count = group.total ? group.total->count + group.total->unended : 0;
    uint32_t at = study->group_count;
    if (group.count == 0)
        return;
    /* The cause "crash" is every end of a process, but its words fit only a real crash. */
    uint32_t endings = ways_leader_process_can_end(&study->own->scenario, group.partitions);
    if (strcmp(cause, cause_name(CAUSE_CRASH)) == 0 && endings != 1U << ENDING_CRASH)
        group.words = str("after the leader%s %s", IF(group.partitions, "'s broker"),
                          describe_how_processes_ended(endings));
    const struct results *results = &study->sweep->results;
    const struct leader_results *leaders = group.partitions ? &results->partitions : &results->raft;
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        if (strcmp(leaders->failover[i].name, cause) == 0)
            group.slowness_us = leaders->failover[i].slowness_us;
    for (; at > 0 && comes_before(&group, &study->groups[at - 1]); at--)
        study->groups[at] = study->groups[at - 1];
    study->groups[at] = group;
    study->group_count++;
}

/* A sweep without any loss is about the start. */
static void find_groups(struct study *study)
{
    for (enum partition_cause cause = PARTITION_LOST_START + 1; cause < PARTITION_CAUSE_COUNT;
         cause++)
        add_group(study, partition_cause_name(cause),
                  (struct group){.words = of_partitions[cause].words,
                                 .loss = of_partitions[cause].loss,
                                 .partitions = true});
    for (enum cause cause = CAUSE_START + 1; cause < CAUSE_COUNT; cause++)
        add_group(study, cause_name(cause),
                  (struct group){.words = cause_info(cause)->when, .loss = true});
    if (study->group_count == 0)
        add_group(study, "", (struct group){.words = cause_info(CAUSE_START)->when, .loss = true});
}

const struct group *study_group(const struct study *study, bool partitions)
{
    for (uint32_t i = 0; i < study->group_count; i++)
        if (study->groups[i].partitions == partitions && study->groups[i].loss)
            return &study->groups[i];
    return NULL;
}

const struct group *study_main_group(const struct study *study)
{
    const struct group *partitions = study_group(study, true), *raft = study_group(study, false);
    return partitions && (!raft || partitions->slowness_us >= raft->slowness_us) ? partitions
                                                                                 : raft;
}

/* ---- what the sources are compared by ---- */

/* Sets the metric to compare by. Returns the first other source that lacks it, or NULL. */
static const struct source *compare_by(struct study *study, const char *metric, const char *words)
{
    study->compared = metric;
    study->compared_words = words;
    for (uint32_t i = 1; i < study->source_count; i++) {
        const struct summary *summary = sweep_find(&study->sources[i].sweep, metric);
        if (!summary || !summary->count)
            return &study->sources[i];
    }
    return NULL;
}

bool study_shares_definitions(const struct study *study, const struct sweep *other)
{
    return study->sweep->has_old_figures == other->has_old_figures;
}

static bool check_same_definitions(const struct study *study, struct error *error)
{
    for (uint32_t i = 1; i < study->source_count; i++)
        if (!study_shares_definitions(study, &study->sources[i].sweep))
            return refuse(error,
                          "cannot compare with %s, whose version of raftsim defines " RESULTS_WAIT
                          " differently; repeat the older sweep",
                          study->sources[i].path);
    return true;
}

/* Compares the outages of the main group, or all outages if a source has none with that cause. */
static bool choose_comparison(struct study *study, struct error *error)
{
    const struct group *group = study_main_group(study);
    if (!group || study->source_count == 1)
        return true;
    /* A fault that costs no leader shows only in the clients' wait. */
    const struct results *results = &study->sweep->results;
    if (strcmp(group->name, COLD_START_GROUP) == 0 && results->waits.count &&
        !is_about_cold_start(&(struct subject){0}, results, &study->own->scenario) &&
        !compare_by(study, RESULTS_WAIT, "longest client wait of each run"))
        return check_same_definitions(study, error);
    if (!compare_by(study, group->total->name, group->words))
        return true;
    const struct source *lacking =
        compare_by(study, study_group(study, true) ? "partition.total_ms" : "failover.total_ms",
                   "all outages");
    return !lacking ||
           refuse(error, "%s has no %s to compare with", lacking->path, study->compared);
}

enum store_end study_read(struct study *study, struct error *error)
{
    for (struct source *one = study->sources; one < study->sources + study->source_count; one++)
        if (!one->sweep.scenario && !sweep_read(&one->sweep, &one->columns, one->store, &one->range,
                                                one == study->own ? &one->plan.asked : NULL)) {
            refuse(error, "%s", store_error(one->store));
            return STORE_FAILED;
        }
    name_sources(study);
    find_groups(study);
    const struct source *own = study->own;
    if (!study->sweep->runs)
        refuse(error, "%s has no runs for seeds %" PRIu64 "..%" PRIu64, own->path, own->range.first,
               own->range.last);
    return study->sweep->runs && choose_comparison(study, error) ? STORE_OPEN : STORE_REFUSED;
}

/* ---- the runs to show ---- */

static void choose_subject(struct study *study)
{
    const struct results *results = &study->sweep->results;
    const struct scenario *scenario = &study->own->scenario;
    bool has_phases = study->group_count && strcmp(study->groups->name, COLD_START_GROUP) != 0;
    study->subject = subject_of_page(sweep_judgement(&study->report).subject, results, scenario);
    study->omits_cold_start =
        !has_phases && !is_about_cold_start(&study->subject, results, scenario);
}

/* Also loads the scatter plot. If no run failed or had an outage, the page needs a run to show all
 * the same. */
static struct chosen_run choose_worst_run(struct study *study)
{
    const struct sweep *sweep = study->sweep;
    bool by_wait = !sweep->worst_count && study->omits_cold_start && sweep->results.waits.count;
    uint64_t highest = scatter_load(study, by_wait);
    const struct chosen_run worst = worst_run_of(sweep);
    if (worst.name)
        return worst;
    if (by_wait || !study->omits_cold_start)
        return (struct chosen_run){highest, by_wait ? "longest wait" : "slowest start"};
    const struct metric_ref terms = metric_named("terms.begun");
    return (struct chosen_run){pool_worst_seed(sweep->pool, &terms, false, sweep->range.first),
                               "run with the most terms"};
}

bool study_keeps(const struct study *study, uint64_t seed)
{
    for (uint32_t i = 0; i < study->kept_count; i++)
        if (study->kept[i] == seed)
            return true;
    return false;
}

static void keep(struct study *study, uint64_t seed)
{
    if (study->kept_count < KEPT_MAX && !study_keeps(study, seed) &&
        replays_can_draw(study->report.replays, seed))
        study->kept[study->kept_count++] = seed;
}

/* The report shows each kind of failure by running its first seed again. The first of those seeds
 * that does not repeat becomes a failure of its own. */
static void check_failures_repeat(struct sweep *sweep, struct run *run)
{
    for (size_t i = 0; i < sweep->group_count; i++) {
        struct failure_group *group = &sweep->groups[i];
        if (group->verdict == VERDICT_DIED || group->verdict == VERDICT_NONDETERMINISTIC)
            continue;
        run_execute(run, sweep->scenario, group->seed, NULL);
        if (run_check_repeats(run, group->hash, (enum verdict)group->verdict))
            continue;
        sweep->verdicts[group->verdict]--;
        sweep->verdicts[run->verdict]++;
        sweep->first_seeds[run->verdict] = run->seed;
        if (--group->runs) {
            i = sweep->group_room = sweep->group_count++;
            sweep->groups = make_room(sweep->groups, &sweep->group_room, i + 1, sizeof *group);
        } else {
            free(group->rule);
            free(group->detail);
        }
        sweep->groups[i] = (struct failure_group){
            run->verdict, run->seed, 1, .detail = copy_text(run->why), .harm = HARM_COUNT};
        return;
    }
}

void study_choose_runs(struct study *study)
{
    const struct sweep *sweep = study->sweep;
    struct run *run = run_new();
    /* A results file is judged as it was stored, whatever the user's code does now. */
    if (scenario_runs_user_code(sweep->scenario) && !study->own->plan.file)
        check_failures_repeat(study->sweep, run);
    choose_subject(study);
    const struct chosen_run worst = choose_worst_run(study);
    study->worst_seed = worst.seed;
    study->worst_name = worst.name;
    keep(study, study->worst_seed);
    if (study_keeps(study, study->worst_seed)) {
        study->worst = run;
        study->strip = strip_new();
        run_execute(run, &study->own->scenario, study->worst_seed,
                    &(struct run_options){.subscribe = strip_open,
                                          .context = study->strip,
                                          .requests = request_columns_watcher(&study->requests)});
        request_columns_finish(&study->requests, run->simulated_ns);
    } else {
        run_free(run);
    }
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (sweep->news[id].runs)
            keep(study, sweep->news[id].worst.seed);
    for (size_t i = 0; i < sweep->group_count; i++)
        if (sweep->groups[i].verdict != VERDICT_DIED) /* raftsim would crash again */
            keep(study, sweep->groups[i].seed);
    for (uint32_t i = 0; i < sweep->worst_count; i++)
        keep(study, sweep->worst[i].seed);
    scatter_thin(study);
}

bool study_close(struct study *study, struct error *error)
{
    if (study->worst) {
        request_columns_close(&study->requests);
        strip_free(study->strip);
        run_free(study->worst);
    }
    replays_close(&study->replays);
    free(study->scatter.dots);
    bool saved = true;
    for (struct source *one = study->sources; one < study->sources + study->source_count; one++) {
        saved &= !one->store || store_close(one->store, error);
        sweep_close(&one->sweep);
        columns_close(&one->columns);
        scenario_close(&one->scenario);
        store_plan_close(&one->plan);
    }
    return saved;
}
