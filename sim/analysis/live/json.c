#include <inttypes.h>
#include <math.h>

#include "sim/analysis/live/page.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/outcome.h"
#include "sim/show/times.h"

static void add_value_with_interval(cJSON *object, const char *name, struct metric_estimate value)
{
    cJSON *member = cJSON_AddObjectToObject(object, name);
    tree_add_number(member, "value", value.value);
    tree_add_number(member, "low", value.interval.low);
    tree_add_number(member, "high", value.interval.high);
}

/* Adds the samples' count, mean, p50 and p90 as the member `name`, and returns that member. */
static cJSON *add_sample_summary(cJSON *object, const char *name,
                                 const struct metric_sample_list *samples)
{
    cJSON *summary = cJSON_AddObjectToObject(object, name);
    tree_add_count(summary, "count", samples->count);
    add_value_with_interval(summary, "mean", mean_with_confidence(samples));
    add_value_with_interval(summary, "p50", quantile_with_confidence(samples, 50));
    add_value_with_interval(summary, "p90", quantile_with_confidence(samples, 90));
    return summary;
}

/* Returns "large" or "slight" for the size of a difference, or NULL if there is no difference. */
static const char *difference_size_name(bool differs, bool large)
{
    return !differs ? NULL : large ? "large" : "slight";
}

/* Adds the members "size", "difference" and "tail", which say how the real samples differ from the
 * simulated ones. */
static void add_difference_json(cJSON *object, const struct distance *distance)
{
    char statistic[24] = "mean";
    if (distance->percent)
        snprintf(statistic, sizeof statistic, "p%" PRIu64, distance->percent);
    tree_add_text(object, "size", difference_size_name(distance->differs, distance->large));
    cJSON *difference = cJSON_AddObjectToObject(object, "difference");
    tree_add_text(difference, "statistic", statistic);
    tree_add_number(difference, "real", distance->real);
    tree_add_number(difference, "simulated", distance->simulated);
    tree_add_number(difference, "share", distance->share);
    if (!distance->tail.found) {
        cJSON_AddNullToObject(object, "tail");
        return;
    }
    cJSON *tail = cJSON_AddObjectToObject(object, "tail");
    tree_add_number(tail, "from", distance->tail.from);
    tree_add_count(tail, "real", distance->tail.real);
    tree_add_count(tail, "simulated", distance->tail.simulated);
}

static void add_number_array(cJSON *object, const char *name, const double *numbers, size_t count)
{
    cJSON *list = cJSON_AddArrayToObject(object, name);
    for (size_t i = 0; i < count; i++)
        cJSON_AddItemToArray(list,
                             tree_of_value((struct value){.known = true, .number = numbers[i]}));
}

static cJSON *metric_comparison_to_json(const struct live_study *study, size_t at)
{
    const struct metric_sample_list *real = &study->real[at];
    cJSON *object = cJSON_CreateObject();
    tree_add_number(object, "ks", study->distances[at].ks);
    tree_add_number(object, "ks_limit", study->distances[at].critical);
    cJSON_AddBoolToObject(object, "differs", study->distances[at].differs);
    add_difference_json(object, &study->distances[at]);
    tree_add_text(object, "verdict", live_study_metric_verdict(study, at));
    cJSON_AddBoolToObject(object, "judged", live_study_is_metric_judged(study, at));
    tree_add_number(object, "noise", study->distances[at].noise);
    tree_add_number(
        object, "resolution_ms",
        live_metric_at(at)->kind == LIVE_METRIC_COUNTER ? NAN : study->distances[at].resolution);
    cJSON *summary = add_sample_summary(object, "real", real);
    add_number_array(summary, "samples", real->items, real->count);
    add_number_array(summary, "late_ms", real->late_ms, real->count);
    add_sample_summary(object, "simulated", &study->simulated[at]);
    return object;
}

static void add_run_statistics(cJSON *object, const struct live_study *study)
{
    cJSON *runs = cJSON_AddObjectToObject(object, "runs");
    tree_add_count(runs, "asked", study->runs);
    tree_add_count(runs, "real", study->done);
    tree_add_count(runs, "spoiled", study->spoiled);
    tree_add_count(runs, "with_incidents", study->unexpected_runs);
    tree_add_count(runs, "simulated", study->simulated_runs);
    tree_add_count(runs, "at_once", study->most_at_once);
    cJSON *verdicts = cJSON_AddObjectToObject(runs, "verdicts");
    for (enum verdict verdict = VERDICT_SAFETY; verdict < VERDICT_COUNT; verdict++)
        tree_add_count(verdicts, verdict_name(verdict), study->verdicts[verdict]);
    tree_add_ms(runs, "late_p99_ms", study->lateness.p99_ns);
    tree_add_ms(runs, "late_max_ms", study->lateness.max_ns);
    tree_add_number(runs, "calm_noise_ms", study->calm_noise_ms);
    tree_add_number(runs, "steal_share", study->steal_share);
}

void live_study_print_json(const struct live_study *study, FILE *out)
{
    struct text reason = {0};
    cJSON *object = cJSON_CreateObject();
    live_study_describe_verdict(study, &reason);
    tree_add_text(object, "schema", "raftsim-live/1");
    tree_add_text(object, "scenario", study->scenario->given_name);
    tree_add_text(object, "preset", study->scenario->preset);
    cJSON_AddItemToObject(object, "server", server_to_json(study->plan.server));
    tree_add_text(object, "verdict", live_verdict_name(study->agreement));
    cJSON_AddNumberToObject(object, "exit_status", live_verdict_exit_status(study->agreement));
    struct judgement judgement = live_study_judgement(study);
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
    sweep_add_harms_to_json(object, &study->all, live_verdict_exit_status(study->agreement));
    tree_add_unchecked_harms(object, study->unchecked_harms);
    objectives_add_json(object, &study->all.objectives);
    notes_add_json(object, study->scenario);
    tree_add_text(object, "why", text_of(&reason));
    tree_add_text(object, "differs_in",
                  study->agreement == AGREEMENT_DIFFERS   ? live_metric_at(study->culprit)->name
                  : study->agreement == AGREEMENT_OUTCOME ? "outcome"
                                                          : NULL);
    tree_add_text(object, "phase",
                  study->phase < LIVE_METRICS ? live_metric_at(study->phase)->name : NULL);
    tree_add_text(object, "size",
                  difference_size_name(study->agreement == AGREEMENT_DIFFERS ||
                                           study->agreement == AGREEMENT_OUTCOME,
                                       !study->slight));
    cJSON_AddBoolToObject(object, "outages_compared", study->unseen_stalls == 0);
    tree_add_live_changes(object, &study->plan.changes);
    tree_add_results(object, &study->results);
    tree_add_number(object, "slack_ms", study->slack_ms);
    add_run_statistics(object, study);
    times_add_json(&study->times, object);
    cJSON *metrics = cJSON_AddObjectToObject(object, "figures");
    for (size_t i = 0; i < LIVE_METRICS; i++)
        if (live_study_can_compare_metric(study, i))
            cJSON_AddItemToObject(metrics, live_metric_at(i)->name,
                                  metric_comparison_to_json(study, i));
    tree_add_overridden_defaults(object, study->plan.server, study->scenario);
    cJSON *outcomes = study->outcome_count ? cJSON_AddArrayToObject(object, "outcomes") : NULL;
    for (size_t i = 0; i < study->outcome_count; i++)
        cJSON_AddItemToArray(outcomes, outcome_to_json(&study->outcomes[i], study->scenario));
    tree_print(object, out);
    cJSON_Delete(object);
    text_close(&reason);
}
