#include <inttypes.h>

#include "sim/base/object.h"
#include "sim/live/compare/page.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/outcome.h"
#include "sim/show/times.h"

static cJSON *estimate_to_json(struct metric_estimate value)
{
    return OBJECT(KEY("value", value.value), KEY("low", value.interval.low),
                  KEY("high", value.interval.high));
}

static cJSON *summary_to_json(const struct metric_sample_list *samples)
{
    return OBJECT(KEY("count", samples->count),
                  KEY("mean", estimate_to_json(mean_with_confidence(samples))),
                  KEY("p50", estimate_to_json(quantile_with_confidence(samples, 50))),
                  KEY("p90", estimate_to_json(quantile_with_confidence(samples, 90))));
}

/* Returns "large" or "slight" for the size of a difference, or NULL if there is no difference. */
static const char *difference_size_name(bool differs, bool large)
{
    return !differs ? NULL : large ? "large" : "slight";
}

/* Returns the members "size", "difference" and "tail", which say how the real samples differ from
 * the simulated ones. */
static cJSON *difference_to_json(const struct distance *distance)
{
    const char *statistic = distance->percent ? str("p%" PRIu64, distance->percent) : "mean";
    return OBJECT(
        KEY("size", difference_size_name(distance->differs, distance->large)),
        KEY("difference",
            OBJECT(KEY("statistic", statistic), KEY("real", distance->real),
                   KEY("simulated", distance->simulated), KEY("share", distance->share))),
        KEY_OR_NULL(distance->tail.found, "tail",
                    OBJECT(KEY("from", distance->tail.from), KEY("real", distance->tail.real),
                           KEY("simulated", distance->tail.simulated))));
}

static cJSON *numbers_to_json(const double *numbers, size_t count)
{
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < count; i++)
        ADD_ITEM(list, numbers[i]);
    return list;
}

static cJSON *metric_comparison_to_json(const struct live_study *study, size_t at)
{
    const struct metric_sample_list *real = &study->real[at];
    const struct distance *distance = &study->distances[at];
    bool is_time = live_metric_at(at)->kind != LIVE_METRIC_COUNTER;
    return OBJECT(
        KEY("ks", distance->ks), KEY("ks_limit", distance->critical),
        KEY("differs", distance->differs), KEYS_OF(difference_to_json(distance)),
        KEY("verdict", live_study_metric_verdict(study, at)),
        KEY("judged", live_study_is_metric_judged(study, at)), KEY("noise", distance->noise),
        KEY_OR_NULL(is_time, "resolution_ms", distance->resolution),
        KEY("real", ADD_KEYS(summary_to_json(real),
                             KEY("samples", numbers_to_json(real->items, real->count)),
                             KEY("late_ms", numbers_to_json(real->late_ms, real->count)))),
        KEY("simulated", summary_to_json(&study->simulated[at])));
}

static cJSON *runs_to_json(const struct live_study *study)
{
    cJSON *verdicts = cJSON_CreateObject();
    for (enum verdict verdict = VERDICT_SAFETY; verdict < VERDICT_COUNT; verdict++)
        ADD_KEYS(verdicts, KEY(verdict_name(verdict), study->verdicts[verdict]));
    return OBJECT(KEY("asked", study->runs), KEY("real", study->done),
                  KEY("spoiled", study->spoiled), KEY("with_incidents", study->unexpected_runs),
                  KEY("simulated", study->simulated_runs), KEY("at_once", study->most_at_once),
                  KEY("verdicts", verdicts), KEY("late_p99_ms", tree_of_ms(study->lateness.p99_ns)),
                  KEY("late_max_ms", tree_of_ms(study->lateness.max_ns)),
                  KEY("calm_noise_ms", study->calm_noise_ms),
                  KEY("steal_share", study->steal_share));
}

void live_study_print_json(const struct live_study *study, FILE *out)
{
    int status = live_verdict_exit_status(study->agreement);
    bool metric_differs = study->agreement == AGREEMENT_DIFFERS;
    bool differs = metric_differs || study->agreement == AGREEMENT_OUTCOME;
    cJSON *object = OBJECT(
        KEY("schema", "raftsim-live/1"), KEY("scenario", study->scenario->given_name),
        KEY("preset", study->scenario->preset), KEY("server", server_to_json(study->plan.server)),
        KEY("verdict", live_verdict_name(study->agreement)), KEY("exit_status", (int64_t)status),
        KEY("judgement", tree_of_judgement(live_study_judgement(study))));
    sweep_add_harms_to_json(object, &study->all, status);
    tree_add_unchecked_harms(object, study->unchecked_harms);
    objectives_add_json(object, &study->all.objectives);
    notes_add_json(object, study->scenario);
    ADD_KEYS(object, KEY("why", live_study_describe_verdict(study)),
             KEY_OR_NULL(differs, "differs_in",
                         metric_differs ? live_metric_at(study->culprit)->name : "outcome"),
             KEY_OR_NULL(study->phase < LIVE_METRICS, "phase", live_metric_at(study->phase)->name),
             KEY("size", difference_size_name(differs, !study->slight)),
             KEY("outages_compared", (bool)(study->unseen_stalls == 0)));
    tree_add_live_changes(object, &study->plan.changes);
    tree_add_results(object, &study->results);
    ADD_KEYS(object, KEY("slack_ms", study->slack_ms), KEY("runs", runs_to_json(study)));
    times_add_json(&study->times, object);
    cJSON *metrics = cJSON_AddObjectToObject(object, "figures");
    for (size_t i = 0; i < LIVE_METRICS; i++)
        if (live_study_can_compare_metric(study, i))
            ADD_KEYS(metrics, KEY(live_metric_at(i)->name, metric_comparison_to_json(study, i)));
    tree_add_overridden_defaults(object, study->plan.server, study->scenario);
    cJSON *outcomes = study->outcome_count ? cJSON_AddArrayToObject(object, "outcomes") : NULL;
    for (size_t i = 0; i < study->outcome_count; i++)
        ADD_ITEM(outcomes, outcome_to_json(&study->outcomes[i], study->scenario));
    tree_write(object, out);
}
