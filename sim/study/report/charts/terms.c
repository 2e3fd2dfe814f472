/* Charts the highest term over time for many runs at once. The results file has no such history, so
 * the first seeds are run again. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/study/compare/cards.h"
#include "sim/study/report/chart.h"

/* The work is bounded by a count of events, because a time limit would make the page differ between
 * machines. */
enum { RUNS_MAX = 40, EVENTS_MAX = 2000000, GRAINS = 300 };

/* Plots one run's term over time. If several terms begin too close together to see, only the last
 * is plotted. Extends the axes to fit. Returns when the last term began, in ms. */
static double plot_terms_of_run(struct diagram *diagram, struct series *series,
                                const struct run *run, const struct strip *strip)
{
    const struct term_change *terms;
    size_t count = strip_terms(strip, &terms);
    uint64_t grain_ns = run->simulated_ns / GRAINS + 1;
    double end = value_ms(run->simulated_ns).number;
    double last = count ? (double)terms[count - 1].term : 0;
    series_add_row(series, (double[]){0, 0}, 2);
    for (size_t i = 0; i < count; i++)
        if (i + 1 == count || terms[i + 1].at_ns / grain_ns > terms[i].at_ns / grain_ns)
            series_add_row(series,
                           (double[]){value_ms(terms[i].at_ns).number, (double)terms[i].term}, 2);
    series_add_row(series, (double[]){end, last}, 2);
    diagram->x.to = fmax(diagram->x.to, end);
    diagram->y.to = fmax(diagram->y.to, last * 1.05);
    return count ? value_ms(terms[count - 1].at_ns).number : 0;
}

/* Plots the terms of up to RUNS_MAX runs, and stops early after EVENTS_MAX events, or at a run
 * that is not the stored one. Returns the number of runs plotted, and raises `last_term_ms` to the
 * start of their last term. */
static uint32_t rerun_and_plot_first_seeds(const struct study *study, struct diagram *diagram,
                                           double *last_term_ms)
{
    const struct source *own = study->own;
    struct run *run = run_new();
    struct strip *strip = strip_new();
    uint32_t count = 0;
    sqlite3_stmt *row = store_prepare(
        own->store, "SELECT seed, hash FROM run %s AND verdict <> 'died' ORDER BY seed LIMIT %d",
        range_where(&own->range), RUNS_MAX);
    for (uint64_t events = study->worst->events; events < EVENTS_MAX && store_step(own->store, row);
         events += run->events) {
        run_execute(run, &own->scenario, (uint64_t)sqlite3_column_int64(row, 0),
                    &(struct run_options){.subscribe = strip_open, .context = strip});
        if (run->trace_hash != strtoull(store_text(row, 1), NULL, 16))
            break;
        struct series *series =
            diagram_add(diagram, SERIES_TRACE, BLUE, count++ ? NULL : "one run");
        *last_term_ms = fmax(*last_term_ms, plot_terms_of_run(diagram, series, run, strip));
    }
    sqlite3_finalize(row);
    strip_free(strip);
    run_free(run);
    return count;
}

/* Returns a sentence if the lines are flat after the cold start, and the page is not about that. */
static const char *describe_flat_terms(const struct study *study, double last_term_ms)
{
    const struct results *results = &study->sweep->results;
    if (is_about_cold_start(&study->subject, results, &study->own->scenario) ||
        results->raft.unconverged || results->raft.elections.most != 1 ||
        last_term_ms > results->cold_starts.longest.ms)
        return NULL;
    return str("Every run elected its %s only once.",
               results->topics ? chart_raft_leader_name(study) : "leader");
}

static struct chart_words fill_terms_over_time_chart(const struct study *study,
                                                     struct diagram *diagram)
{
    if (!study->worst)
        return (struct chart_words){0};
    bool epochs = study->sweep->results.epochs;
    diagram->x = (struct axis){.label = "simulated time", .time = true, .to = 1};
    diagram->y = (struct axis){.label = epochs ? "highest epoch (number)" : "highest term (number)",
                               .whole = true,
                               .to = 2.1};
    double last_term_ms = 0;
    uint32_t count = rerun_and_plot_first_seeds(study, diagram, &last_term_ms);
    const char *name = str("%s, seed %" PRIu64, study->worst_name, study->worst->seed);
    struct series *worst = diagram_add(diagram, SERIES_STEPS, VERMILION, name);
    last_term_ms =
        fmax(last_term_ms, plot_terms_of_run(diagram, worst, study->worst, study->strip));
    chart_faults(study, diagram);
    text_add(&diagram->title, "%s over time%s", epochs ? "Epoch" : "Term",
             chart_raft_suffix(study));
    chart_note(study, diagram);
    if (count && count < study->sweep->runs)
        text_add(&diagram->note, ": the first %u", count);
    return (struct chart_words){
        .caption = SENTENCES(
            "Each step is an election. A flat line is a stable cluster and a staircase is churn.",
            IF(count > 1, "Lines are darker where runs overlap."),
            IF(study->worst->cluster->deed_count, "The faults of the highlighted run are shaded.")),
        .sentence = describe_flat_terms(study, last_term_ms)};
}

const struct chart chart_terms = {
    .name = "terms",
    .place = PLACE_TERMS,
    .answers = ANSWERS_WHEN,
    .fill = fill_terms_over_time_chart,
};
