/* Decides the exit status and the first line of `raftsim tune`. */
#include "sim/scenario/behaviour.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/system_title.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/study/tune/report.h"

bool tune_ignores_pauses(const struct scenario *scenario)
{
    return !system_can_set_election_timeout(scenario->preset) &&
           scenario_why_unknown(scenario, BEHAVIOUR_DETECTS_SILENCE);
}

/* Returns the verdict that gives the exit status, unless raftsim crashed. */
static enum verdict tune_verdict(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    if (tune->broken)
        return VERDICT_SAFETY;
    if (!flaw_passes(chosen->flaw) && chosen->flaw != FLAW_UNDECIDED)
        return VERDICT_EXPECTATION;
    return objectives_verdict(&chosen->objectives, VERDICT_PASS);
}

enum light tune_light(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    bool passed = !tune->broken && !tune->lost && flaw_passes(chosen->flaw) &&
                  !first_unmet_objective(&chosen->objectives);
    return light_of(passed, tune_harms(tune) || chosen->flaw == FLAW_CHECK ||
                                is_partly_checked(chosen) ||
                                objectives_amber_reason(&chosen->objectives) ||
                                *tune_disk_warning(tune) || tune_ignores_pauses(tune->scenario));
}

static const char *heartbeat_words(const struct raft_options *timers)
{
    return str_duration(timers->heartbeat * timer_unit_ns(timers));
}

static const char *chosen_timers(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune), *now = present_of(tune);
    bool kraft = scenario_is_kraft(tune->scenario);
    return str("%s %s, %s %s%s%s.", tune_timeout_name(tune), timeout_words(&chosen->timers),
               kraft ? "an idle record every" : "heartbeat", heartbeat_words(&chosen->timers),
               IF(!chosen->present, " (currently %s and %s)", timeout_words(&now->timers),
                  heartbeat_words(&now->timers)),
               IF(flaw_passes(chosen->flaw) && !tune_ignores_pauses(tune->scenario),
                  ", provided that no host stalls for more than %s",
                  str_duration(chosen->tolerated_pause_ns / NS_PER_MS * NS_PER_MS)));
}

static const char *broken_runs(const struct tune *tune)
{
    bool only_library = tune->broken == tune->library_failures;
    return str("%s%s %s%s. Use raftsim sweep to find the cause. No timeout is recommended.",
               IF(tune->lost, "raftsim crashed on %s, and ", str_counted(tune->lost, "run")),
               str_counted(tune->broken, "run"),
               harm_summary_phrase(HARM_safety, only_library ? tune->scenario : NULL),
               IF(*tune->rule, " (%s)", tune->rule));
}

/* Returns the words that come before the chosen timers. */
static const char *opening(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    if (tune->lost)
        return str("raftsim crashed on %s. The nearest setting is", str_counted(tune->lost, "run"));
    bool is_open = chosen->flaw == FLAW_UNKNOWN || chosen->flaw == FLAW_UNDECIDED;
    if (!system_can_set_election_timeout(tune->scenario->preset))
        return str("%s has no timeout to tune, %s", system_title(tune->scenario->preset),
                   chosen->flaw == FLAW_NONE ? "so keep"
                   : is_open                 ? "and is not known to meet all requirements with its"
                                             : "and does not meet all requirements with its");
    if (chosen->flaw == FLAW_NONE)
        return str("%s%s", IF(tune->placeholders, "on assumed delays, "),
                   chosen->present ? "keep" : "change to");
    return str("no %s %s all requirements. The nearest is",
               tune->scenario->elector ? tune_timeout_name(tune) : "timeout",
               is_open ? "is known to meet" : "meets");
}

/* Returns a sentence on why the chosen timers are no plain pass. */
static const char *drawback(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    enum harm_id harm = tune_main_harm(tune);
    if (chosen->flaw != FLAW_NONE && chosen->flaw != FLAW_UNDECIDED)
        return SENTENCES(tune_flaw(tune, chosen),
                         IF(chosen->flaw == FLAW_UNPLANNED, "The limit is %s per month.",
                            per_month(tune->demands.a_day)));
    if (first_unmet_objective(&chosen->objectives) || objectives_amber_reason(&chosen->objectives))
        return str("With it, %s.", objective_reason_text(deciding_objective(&chosen->objectives)));
    if (harm != HARM_COUNT)
        return str("%s the scenario's harm: %s.",
                   chosen->ends & 1U << harm ? "No run with it had" : "This does not fix",
                   harm_title_with_split(harm, tune->lost_writes));
    return IF(is_partly_checked(chosen),
              "To save time, the limits were checked in only %s of %s runs.",
              str_count(chosen->checked_seeds), str_count(chosen->test_seeds));
}

/* Names the timeout that tune leaves alone, if a missed objective includes partitions' failovers.
 */
static const char *untuned_timeout(const struct tune *tune)
{
    const struct scenario *scenario = tune->scenario;
    const struct objective_answers *answers = &chosen_of(tune)->objectives;
    bool includes_partitions = false;
    for (uint32_t i = 0; scenario->layout.partition_count && i < answers->count; i++)
        includes_partitions |=
            answers->items[i].state == OBJECTIVE_MISSED && answers->items[i].limit->time &&
            metric_list_contains("failover_ms convergence_ms partition* client.* produce.* "
                                 "consume.* request.* fault.*",
                                 answers->items[i].objective->metric);
    if (!includes_partitions || !scenario->elector_options.timeout_ns)
        return "";
    return str("Only the %s timeout was tuned. A partition's failover also depends on the broker "
               "session timeout (%s is %s).",
               scenario->elector->controller ? "controllers'" : "Raft",
               scenario->elector == &elector_kraft ? "broker.session.timeout.ms"
                                                   : "elector.timeout",
               str_duration(scenario->elector_options.timeout_ns));
}

/* Returns the subject of broken_runs, or else of the drawback. */
static struct subject tune_subject(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    const struct objective_answers *answers = &chosen->objectives;
    if (tune->broken)
        return subject_of_failed_runs(VERDICT_SAFETY, tune->rule);
    if (chosen->flaw == FLAW_HARM)
        return harm_row_subject(chosen->adds ? harms_first_in_table(chosen->adds) : HARM_ROWS);
    if (chosen->flaw == FLAW_UNENDED)
        return subject_of_harm(NULL, HARM_no_leader);
    if (chosen->flaw == FLAW_VETOED || chosen->flaw == FLAW_UNPLANNED ||
        chosen->flaw == FLAW_UNKNOWN || chosen->flaw == FLAW_STALL)
        return (struct subject){.kind = SUBJECT_TIMEOUT};
    if (first_unmet_objective(answers) || objectives_amber_reason(answers))
        return subject_of_objective(NULL, deciding_objective(answers));
    if (chosen->flaw == FLAW_OBJECTIVE || chosen->flaw == FLAW_CHECK)
        return (struct subject){.kind = SUBJECT_FAILED_CHECKS};
    bool has_harm = chosen->flaw == FLAW_NONE && tune_main_harm(tune) != HARM_COUNT;
    return has_harm ? subject_of_harm(NULL, tune_main_harm(tune)) : (struct subject){0};
}

struct judgement tune_judgement(const struct tune *tune)
{
    int status = verdict_status(tune_verdict(tune));
    return judgement_about(
        tune_subject(tune), tune->lost ? JUDGED_FAIL : judgement_word_for(status, tune_light(tune)),
        tune->broken
            ? broken_runs(tune)
            : SENTENCES(
                  opening(tune), chosen_timers(tune), drawback(tune),
                  IF(tune_ignores_pauses(tune->scenario),
                     "The preset does not model a paused leader, so pauses were not checked."),
                  untuned_timeout(tune), tune_disk_warning(tune)));
}

/* Only the chosen setting decides. Another one with a flaw is skipped, with that as the reason. */
struct study_table table_of_tune(const struct tune_report *report)
{
    const struct tune *tune = report->tune;
    struct doc remarks = {.format = DOC_MARKDOWN};
    notes_print(tune->scenario, NULL, &remarks);
    DOC_SAY(&remarks, tune_placeholders(tune));
    struct study_table table = {
        tune->scenario->name,
        {.judgement = tune_judgement(tune), .ran = "", .setup_of = tune->scenario},
        "tune",
        report->file,
        report->settings,
        .remarks = str_take(doc_text(&remarks))};
    for (const struct candidate *one = tune->candidates; one < tune->candidates + tune->count;
         one++) {
        const char *name = str("timeout %s, heartbeat %s", timeout_words(&one->timers),
                               heartbeat_words(&one->timers));
        const char *flaw = tune->broken ? "runs of the scenario failed" : tune_flaw(tune, one);
        if (one == chosen_of(tune))
            TABLE_CELL(&table, name, tune->lost ? GRADE_CRASHED : grade_of(tune_verdict(tune)),
                       table.head.judgement);
        else
            TABLE_CELL(&table, name,
                       tune->broken || one->flaw != FLAW_NONE ? GRADE_SKIPPED : GRADE_PASSED,
                       judgement_of(JUDGED_PASS, flaw));
    }
    return table;
}
