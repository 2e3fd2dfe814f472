#include "sim/analysis/live/study.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/batch.h"
#include "sim/base/interrupt.h"

enum { SIMULATED_RUNS_MIN = 1000 };
/* Real processes need time for a step, which the simulation leaves out. A fiftieth of the election
 * timeout covers that, and is too little to matter to anybody. */
enum { SLACK_OF_TIMEOUT = 50 };
/* Unseen stalls in fewer runs move no distribution by as much as the tests could find. */
#define STALLS_MATTER 0.02

#define X(id, name, headline, status) {name, headline, status},
static const struct {
    const char *name, *headline;
    int status;
} agreements[] = {AGREEMENTS(X)};
#undef X

const char *agreement_name(enum agreement agreement)
{
    return agreements[agreement].name;
}

const char *agreement_headline(enum agreement agreement)
{
    return agreements[agreement].headline;
}

int agreement_status(enum agreement agreement)
{
    return agreements[agreement].status;
}

static void simulate(void *context, struct run **worlds, uint64_t job, struct bytes *result)
{
    const struct live_study *study = context;
    run_execute(worlds[0], study->scenario, study->first_seed + job,
                &(struct run_options){.stops_at_duration = true});
    figures_pack(worlds[0], result);
}

static bool take_simulated(void *context, uint64_t job, const struct bytes *result)
{
    struct live_study *study = context;
    (void)job;
    figures_unpack(result->data, study->simulated);
    study->simulated_runs++;
    return true;
}

enum live_end live_study_run(struct live_study *study)
{
    interrupt_watch();
    batch_run_in_order(&(struct batch){.what = "simulated runs",
                                       .count = max_u64(SIMULATED_RUNS_MIN, 4 * study->runs),
                                       .context = study,
                                       .work = simulate,
                                       .take = take_simulated});
    return live_study_run_real(study);
}

static bool is_comparable(const struct live_study *study, enum figure_use use)
{
    return use == USE_ALWAYS ||
           (use == USE_BY_COMMIT && study->plan.server->system->shows_commits) ||
           use == (study->unseen_stalls > 0 ? USE_FROM_FAULT : USE_FROM_LOSS);
}

bool live_study_has(const struct live_study *study, size_t at)
{
    const struct figure *figure = figure_at(at);
    const struct figure_samples *real = &study->real[at], *simulated = &study->simulated[at];
    if (!real->count || !simulated->count || !is_comparable(study, figure->use))
        return false;
    return (figure->pack && figure->kind == FIGURE_COUNT) || real->items[real->count - 1] > 0 ||
           simulated->items[simulated->count - 1] > 0;
}

static double unseen_stalls(const struct live_study *study)
{
    const struct figure_samples *runs = &study->simulated[FIGURE_UNSEEN_STALLS];
    double share =
        runs->count && !server_reports_steps(study->plan.server) ? figure_mean(runs).value : 0;
    return share >= STALLS_MATTER ? share : 0;
}

/* Of the phases that differ, and are as large, the one whose mean is farthest off; without any, the
 * whole. */
static size_t blame_phase(const struct live_study *study, size_t whole)
{
    size_t culprit = whole;
    double most = 0;
    for (size_t i = whole + 1; i < FIGURES && figure_at(i)->kind == FIGURE_PHASE; i++) {
        if (!study->distances[i].differs ||
            (study->distances[whole].large && !study->distances[i].large))
            continue;
        double off =
            fabs(figure_mean(&study->real[i]).value - figure_mean(&study->simulated[i]).value);
        culprit = off >= most ? i : culprit;
        most = fmax(most, off);
    }
    return culprit;
}

static double slack_ms(const struct scenario *scenario)
{
    uint64_t timeout_ns = NS_MAX;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct raft_options *options = &scenario->nodes[id].options;
        timeout_ns = min_u64(timeout_ns, options->election_min * timer_unit_ns(options));
    }
    return (double)timeout_ns / SLACK_OF_TIMEOUT / (double)NS_PER_MS;
}

uint64_t live_study_samples(const struct live_study *study)
{
    uint64_t fewest = UINT64_MAX;
    for (size_t i = 0; i < FIGURES; i++)
        if (figure_at(i)->kind == FIGURE_WHOLE && live_study_has(study, i))
            fewest = min_u64(fewest, study->real[i].count);
    return fewest == UINT64_MAX ? study->done - study->spoiled : fewest;
}

/* A server that logs no commits ends each outage late: raftsim's write must reach the new leader,
 * be committed behind its first entry, and be answered. */
static double probe_slack_ms(const struct live_study *study, size_t at)
{
    const struct scenario *scenario = study->scenario;
    if (study->plan.server->system->shows_commits ||
        strcmp(figure_at(at)->name, "outage.total_ms") != 0)
        return 0;
    size_t elections = 0;
    while (strcmp(figure_at(elections)->name, "elections") != 0)
        elections++;
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t probe_ns = 2 * (quorum_trip_ns(scenario, voters, raft_set_next(voters, 0)) +
                             distribution_median(&scenario->fsync));
    return study->real[elections].count
               ? figure_mean(&study->real[elections]).value * value_ms(probe_ns).number
               : 0;
}

static struct tolerance tolerance_of(const struct live_study *study, size_t at)
{
    size_t whole = at;
    while (figure_at(whole)->kind == FIGURE_PHASE)
        whole--;
    bool counts = figure_at(at)->kind == FIGURE_COUNT;
    double median = whole < at && study->simulated[whole].count
                        ? figure_quantile(&study->simulated[whole], 50).value
                        : 0;
    return (struct tolerance){.slack = counts ? 0 : study->slack_ms + probe_slack_ms(study, at),
                              .whole = isfinite(median) ? median : 0,
                              .counts = counts};
}

void live_study_judge(struct live_study *study)
{
    size_t first = FIGURES;
    study->slack_ms = slack_ms(study->scenario);
    study->unseen_stalls = unseen_stalls(study);
    for (size_t i = 0; i < FIGURES; i++) {
        statistics_sort(study->real[i].items, study->real[i].count);
        statistics_sort(study->simulated[i].items, study->simulated[i].count);
        if (!live_study_has(study, i))
            continue;
        struct distance *distance = &study->distances[i];
        *distance = figure_distance(&study->real[i], &study->simulated[i], tolerance_of(study, i));
        if (distance->differs &&
            (first == FIGURES || (distance->large && !study->distances[first].large)))
            first = i;
    }
    if (first < FIGURES)
        study->culprit = figure_at(first)->kind == FIGURE_WHOLE ? blame_phase(study, first) : first;
    bool too_few = live_study_samples(study) < SAMPLES_ENOUGH;
    bool harmed = study->scenario->strict && sweep_unexpected_harms(&study->all);
    study->agreement = study->unsafe.count                ? AGREEMENT_UNSAFE
                       : 4 * study->spoiled > study->done ? AGREEMENT_LATE
                       : harmed                           ? AGREEMENT_HARM
                       : first < FIGURES                  ? AGREEMENT_DIFFERS
                       : too_few                          ? AGREEMENT_TOO_FEW
                                                          : AGREEMENT_AGREES;
    study->slight =
        study->agreement == AGREEMENT_DIFFERS && !too_few && !study->distances[first].large;
}

void live_study_close(struct live_study *study)
{
    for (size_t i = 0; i < FIGURES; i++) {
        free(study->real[i].items);
        free(study->simulated[i].items);
    }
    sweep_close(&study->all);
    columns_close(&study->columns);
    text_close(&study->unsafe);
    text_close(&study->trouble);
}
