#include "sim/study/report/study.h"

#include <stdlib.h>
#include <string.h>

#include "sim/show/ending.h"
#include "sim/study/compare/cards.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/table/worst.h"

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

static void add_group(struct study *study, const char *kind, const char *cause, struct group group)
{
    group.name = *cause ? str("%s[%s]", kind, cause) : kind;
    const struct elector_rules *rules = study->own.scenario.elector;
    group.what = group.partitions             ? "Partition failover"
                 : rules && rules->controller ? "Time without a controller"
                                              : "Time without a leader";
    group.total = sweep_find(&study->sweep, str("%s.total_ms", group.name));
    group.count = group.total ? group.total->count + group.total->unended : 0;
    uint32_t at = study->group_count;
    if (group.count == 0)
        return;
    /* The cause "crash" is every end of a process, but its words fit only a real crash. */
    uint32_t endings = ways_leader_process_can_end(&study->own.scenario, group.partitions);
    if (strcmp(cause, cause_name(CAUSE_CRASH)) == 0 && endings != 1U << ENDING_CRASH)
        group.words = str("after the leader%s %s", IF(group.partitions, "'s broker"),
                          describe_how_processes_ended(endings));
    const struct results *results = &study->sweep.results;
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
        add_group(study, "partition", partition_cause_name(cause),
                  (struct group){.words = of_partitions[cause].words,
                                 .loss = of_partitions[cause].loss,
                                 .partitions = true});
    for (enum cause cause = CAUSE_START + 1; cause < CAUSE_COUNT; cause++)
        add_group(study, "failover", cause_name(cause),
                  (struct group){.words = cause_info(cause)->when, .loss = true});
    if (study->group_count == 0)
        add_group(study, COLD_START_GROUP, "",
                  (struct group){.words = cause_info(CAUSE_START)->when, .loss = true});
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

/* The first of the others that the metric says nothing about; NULL: all have it. */
static const struct source *without(const struct study *study)
{
    for (uint32_t i = 0; i < study->other_count; i++) {
        const struct summary *summary = sweep_find(&study->others[i].sweep, study->compared);
        if (!summary || !summary->count)
            return &study->others[i];
    }
    return NULL;
}

bool study_shares_definitions(const struct study *study, const struct sweep *other)
{
    return study->sweep.has_old_figures == other->has_old_figures;
}

static bool check_same_definitions(const struct study *study, struct error *error)
{
    for (uint32_t i = 0; i < study->other_count; i++)
        if (!study_shares_definitions(study, &study->others[i].sweep))
            return refuse(error,
                          "cannot compare with %s, whose version of raftsim defines " RESULTS_WAIT
                          " differently; repeat the older sweep",
                          study->others[i].path);
    return true;
}

bool study_compare(struct study *study, struct error *error)
{
    const struct group *group = study_main_group(study);
    if (!group || !study->other_count)
        return true;
    /* report_write_page finds a store that has failed. */
    for (struct source *other = study->others; other < study->others + study->other_count; other++)
        sweep_read(&other->sweep, &other->columns, other->store, &other->range);
    /* A fault that costs no leader shows only in the clients' wait. */
    const struct results *results = &study->sweep.results;
    study->compared = RESULTS_WAIT;
    study->compared_words = "longest client wait of each run";
    if (strcmp(group->name, COLD_START_GROUP) == 0 && results->waits.count && !without(study) &&
        !is_about_cold_start(&(struct subject){0}, results, &study->own.scenario))
        return check_same_definitions(study, error);
    study->compared = group->total->name;
    study->compared_words = group->words;
    if (!without(study))
        return true;
    study->compared = study_group(study, true) ? "partition.total_ms" : "failover.total_ms";
    study->compared_words = "all outages";
    const struct source *none = without(study);
    return !none || refuse(error, "%s has no %s to compare with", none->path, study->compared);
}

/* ---- the whole ---- */

bool study_read(struct study *study)
{
    struct source *own = &study->own;
    bool summed = study->sweep.scenario != NULL;
    if (!summed && (!sweep_read(&study->sweep, &own->columns, own->store, &own->range) ||
                    !sweep_find_missing(&study->sweep, own->store, &own->plan.asked)))
        return false;
    study->report.sweep = &study->sweep;
    find_groups(study);
    return true;
}

static void choose_subject(struct study *study)
{
    const struct results *results = &study->sweep.results;
    const struct scenario *scenario = &study->own.scenario;
    bool has_phases = study->group_count && strcmp(study->groups->name, COLD_START_GROUP) != 0;
    study->subject = subject_of_page(sweep_judgement(&study->report).subject, results, scenario);
    study->omits_cold_start =
        !has_phases && !is_about_cold_start(&study->subject, results, scenario);
}

/* Returns the seed of the row with the highest value in that column. */
static uint64_t seed_of_highest(const struct study *study, const char *table, const char *column)
{
    const struct sweep *sweep = &study->sweep;
    sqlite3_stmt *row =
        store_prepare(study->own.store, "SELECT seed FROM %s %s ORDER BY \"%s\" DESC, seed LIMIT 1",
                      table, range_where(&sweep->range), column);
    uint64_t seed = store_step(study->own.store, row) ? (uint64_t)sqlite3_column_int64(row, 0)
                                                      : sweep->range.first;
    sqlite3_finalize(row);
    return seed;
}

bool study_ranks_by_wait(const struct study *study)
{
    return !study->sweep.worst_count && study->omits_cold_start && study->sweep.results.waits.count;
}

static uint64_t worst_seed(const struct study *study, const char **name)
{
    const struct chosen_run run = worst_run_of(&study->sweep);
    *name = run.name;
    if (run.name)
        return run.seed;
    if (study_ranks_by_wait(study)) {
        *name = "longest wait";
        return seed_of_highest(study, "run", RESULTS_WAIT);
    }
    if (study->omits_cold_start) {
        *name = "run with the most terms";
        return seed_of_highest(study, "run", "terms.begun");
    }
    *name = "slowest start";
    return seed_of_highest(study, "episode", "total_ms");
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
    const struct sweep *sweep = &study->sweep;
    struct run *run = run_new();
    /* A results file is judged as it was stored, whatever the user's code does now. */
    if (scenario_runs_user_code(sweep->scenario) && !study->own.plan.file)
        check_failures_repeat(&study->sweep, run);
    choose_subject(study);
    study->worst_seed = worst_seed(study, &study->worst_name);
    keep(study, study->worst_seed);
    if (study_keeps(study, study->worst_seed)) {
        study->worst = run;
        study->strip = strip_new();
        run_execute(run, &study->own.scenario, study->worst_seed,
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
}

void study_close(struct study *study)
{
    if (study->worst) {
        request_columns_close(&study->requests);
        strip_free(study->strip);
        run_free(study->worst);
    }
    replays_close(&study->replays);
    sweep_close(&study->sweep);
}
