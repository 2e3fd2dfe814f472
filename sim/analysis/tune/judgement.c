/* Decides the exit status and the first line of `raftsim tune`. */
#include "sim/analysis/tune/report.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

enum verdict tune_verdict(const struct tune *tune)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    if (tune->broken)
        return VERDICT_SAFETY;
    if (!flaw_passes(chosen->flaw) && chosen->flaw != FLAW_UNDECIDED)
        return VERDICT_EXPECTATION;
    return objectives_verdict(&chosen->objectives, VERDICT_PASS);
}

enum light tune_light(const struct tune *tune)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    bool passed = !tune->broken && !tune->lost && flaw_passes(chosen->flaw) &&
                  !first_unmet_objective(&chosen->objectives);
    return light_of(passed, tune_harms(tune) || chosen->flaw == FLAW_CHECK ||
                                is_partly_checked(chosen) ||
                                objectives_amber_reason(&chosen->objectives));
}

static void add_timers(const struct tune *tune, struct text *text)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    const struct raft_options *timers = &chosen->timers;
    bool kraft = scenario_is_kraft(tune->scenario);
    text_add(text, "%s timeout %s, %s %s", kraft ? "fetch" : "election", timeout_words(timers).text,
             kraft ? "an idle record every" : "heartbeat",
             short_duration(timers->heartbeat * timer_unit_ns(timers)).text);
    if (now && !chosen->present)
        text_add(text, " (currently %s and %s)", timeout_words(&now->timers).text,
                 short_duration(now->timers.heartbeat * timer_unit_ns(&now->timers)).text);
    if (flaw_passes(chosen->flaw))
        text_add(text, ", provided that no host stalls for more than %s",
                 short_duration(tune->demands.stall_ns).text);
    text_add(text, ".");
}

static void add_failed_runs(const struct tune *tune, struct text *text)
{
    if (tune->lost)
        text_add(text, "raftsim crashed on %s%s", short_counted(tune->lost, "run").text,
                 tune->broken ? ", and " : ".");
    if (!tune->broken)
        return;
    text_add(text, "%s %s", short_counted(tune->broken, "run").text,
             harm_summary_phrase(HARM_safety,
                                 tune->broken == tune->library_failures ? tune->scenario : NULL));
    if (*tune->rule)
        text_add(text, " (%s)", tune->rule);
    text_add(text, ". Use raftsim sweep to find the cause.");
}

/* Appends a sentence on why the chosen timers are no plain pass. */
static void add_drawback(const struct tune *tune, struct text *text)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    enum harm_id harm = harms_most_serious(tune_harms(tune), tune->outweighed);
    if (chosen->flaw != FLAW_NONE && chosen->flaw != FLAW_UNDECIDED) {
        text_add(text, " ");
        add_flaw(tune, chosen, text);
        if (chosen->flaw == FLAW_UNPLANNED)
            text_add(text, " The limit is %s per month.", per_month(tune->demands.a_day).text);
    } else if (first_unmet_objective(&chosen->objectives) ||
               objectives_amber_reason(&chosen->objectives)) {
        text_add(text, " With it, ");
        text_add(text, "%s", objective_reason_text(deciding_objective(&chosen->objectives)));
        text_add(text, ".");
    } else if (harm != HARM_COUNT) {
        text_add(text, " This does not fix the scenario's harm: %s.", harm_at(harm)->title);
    } else if (is_partly_checked(chosen)) {
        text_add(text, " The budget ran out before all seeds were checked.");
    }
}

struct judgement tune_judgement(const struct tune *tune)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen];
    struct judgement judgement = {
        .word = tune->lost
                    ? JUDGED_FAIL
                    : judgement_word_for(verdict_status(tune_verdict(tune)), tune_light(tune))};
    struct text *text = &judgement.reason;
    add_failed_runs(tune, text);
    if (tune->broken) {
        text_add(text, " No timeout is recommended.");
        return judgement;
    }
    if (tune->lost) {
        text_add(text, " The nearest setting is ");
    } else if (chosen->flaw == FLAW_NONE) {
        text_add(text, "%s%s ", tune->placeholders ? "on assumed delays, " : "",
                 chosen->present ? "keep" : "change to");
    } else {
        bool is_open = chosen->flaw == FLAW_UNKNOWN || chosen->flaw == FLAW_UNDECIDED;
        text_add(text, "no timeout %s all requirements. The nearest is ",
                 is_open ? "is known to meet" : "meets");
    }
    add_timers(tune, text);
    add_drawback(tune, text);
    return judgement;
}
