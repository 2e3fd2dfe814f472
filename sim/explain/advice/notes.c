/* Finds what a change costs or leaves undone, and says so in notes on its row. */
#include "sim/explain/advice/advice.h"
#include "sim/show/objectives.h"
#include "sim/study/change/harms.h"
#include "sim/study/needless/shorter.h"

struct note *add_note(struct row *row, enum note_kind kind, const char *text)
{
    row->notes = str_scope_grow(row->notes, row->note_count, sizeof *row->notes);
    row->notes[row->note_count] = (struct note){kind, .text = text};
    return &row->notes[row->note_count++];
}

bool has_note(const struct row *row, enum note_kind kind)
{
    for (size_t i = 0; i < row->note_count; i++)
        if (row->notes[i].kind == kind)
            return true;
    return false;
}

bool removes_problem(const struct advice *advice, const struct row *row)
{
    const struct trial_variant *after = &row->fix.variant;
    return !has_problem(after->scores) && !broke_safety_rule(after->scores) &&
           4 * count_other_problems(after) <= count_other_problems(advice->before) &&
           clearly_cuts(&advice->trials, advice->before, after, FIGURE_PROBLEM);
}

/* ---- harms and limits ---- */

#define HARMS_OF_WAITS (HARM_BIT(long_outage) | HARM_BIT(not_survived) | HARM_BIT(client_outage))

/* The title of not_survived reads as a verdict, and not as the name of a harm. */
static const char *harm_name(enum harm_id id)
{
    return id == HARM_not_survived ? "an outage until the repair" : harm_at(id)->title;
}

/* Returns the harms of one seed for which the change is not to blame. */
static uint32_t old_harms(const struct score *before, const struct score *after)
{
    /* A safety violation stops the run early and hides later harms. */
    if (broke_safety_rule(before))
        return before->harms | after->harms;
    /* A wait during a long outage or a lost quorum is reported as that harm. So a wait that the
     * change does not clearly lengthen only changes its name. */
    bool is_longer = !is_unended(before, FIGURE_WAIT) &&
                     4 * before->figures[FIGURE_WAIT] < 3 * after->figures[FIGURE_WAIT];
    uint32_t harms = harms_not_new_after(before->harms);
    /* The same goes for requests that fail during an outage. */
    if (4 * before->figures[FIGURE_FAILED] >= 3 * after->figures[FIGURE_FAILED])
        harms |= after->harms & HARM_BIT(requests_failed);
    return harms | (harms & HARMS_OF_WAITS && !is_longer ? HARMS_OF_WAITS : 0);
}

/* In how many runs something bad occurs without a change, and with it. */
struct occurrence {
    uint32_t before, after, runs;
    bool here, is_new_here; /* with the change, on this seed */
};

static void count_occurrence(struct occurrence *seen, bool before, bool after)
{
    if (!seen->runs++) {
        seen->here = after;
        seen->is_new_here = after && !before;
    }
    seen->before += before;
    seen->after += after;
}

static bool is_added(const struct occurrence *seen, enum harm_id id)
{
    const struct harm_change change = {.runs = {seen->before, seen->after},
                                       .against = {seen->before, seen->after}};
    return seen->is_new_here || is_harm_made_worse(&change, id, seen->runs);
}

static bool is_usual(const struct occurrence *seen)
{
    return seen->here || 2 * seen->after > seen->runs;
}

static const char *share_text(const struct occurrence *seen)
{
    return IF(seen->after < seen->runs, " in %u of %u runs", seen->after, seen->runs);
}

/* Notes the most serious harm that the change adds, and the most serious one that remains. Lost
 * data is always noted, because a median hides it. */
static void note_harms(const struct advice *advice, struct row *row)
{
    const struct goal *goal = &advice->trials.goal;
    const struct trial_variant *before = advice->before, *after = &row->fix.variant;
    bool adds = false, leaves = false;
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        struct occurrence seen = {0};
        for (uint32_t i = 0; i < after->tried; i++)
            count_occurrence(&seen,
                             harms_have(old_harms(&before->scores[i], &after->scores[i]), id),
                             harms_have(after->scores[i].harms, id));
        const char *harm = str("%s%s", harm_name(id), share_text(&seen));
        bool is_subject = id == goal->harm && !goal->measure.check;
        if (is_added(&seen, id)) {
            if (!adds || id == HARM_data_lost)
                add_note(row, harms_have(HARMS_OF_DATA, id) ? NOTE_RISK : NOTE_ADDS,
                         seen.after > seen.before
                             ? str("New harm: %s.", harm)
                             : str("New harm on this seed: %s.", harm_name(id)));
            adds = true;
        } else if (id == HARM_data_lost ? seen.after
                                        : !leaves && (is_subject ? seen.after : is_usual(&seen))) {
            add_note(row, NOTE_REMAINS, str("Harm left: %s.", harm));
            leaves |= is_usual(&seen) || is_subject;
        }
    }
}

static void note_limit(const struct advice *advice, struct row *row, bool is_objective,
                       uint32_t position, const char *name)
{
    const struct rerun_measure *limit = &advice->trials.goal.measure;
    const struct trial_variant *after = &row->fix.variant;
    bool is_subject =
        limit->check && limit->is_objective == is_objective && limit->position == position;
    struct occurrence seen = {0};
    for (uint32_t i = 0; i < after->tried; i++) {
        const struct score *was = &advice->before->scores[i], *is = &after->scores[i];
        uint32_t old = is_objective ? was->missed_objectives : was->missed_checks;
        uint32_t now = is_objective ? is->missed_objectives : is->missed_checks;
        count_occurrence(&seen, old >> position & 1,
                         is_subject ? has_problem(is) : now >> position & 1);
    }
    if (is_subject && seen.after)
        add_note(row, NOTE_REMAINS, str("Still misses the limit%s.", share_text(&seen)));
    else if (is_added(&seen, HARM_term_churn) || is_usual(&seen))
        add_note(row, NOTE_MISSES, str("Misses %s%s.", name, share_text(&seen)));
}

static void note_limits(const struct advice *advice, const struct run *run, struct row *row)
{
    const struct objective_answers answers = run_objectives(run);
    for (uint32_t i = 0; i < answers.count && i < LIMITS_MAX; i++)
        note_limit(advice, row, true, i, objective_name_text(&answers.items[i]));
    for (uint32_t i = 0; i < run->finding_count && i < LIMITS_MAX; i++) {
        const struct expectation_result *check = &run->findings[i];
        if (check->bound)
            note_limit(advice, row, false, i,
                       str("%s %s", str_escaped(check->expectation->text), check->bound->text));
    }
}

/* ---- figures ---- */

static bool cuts(const struct advice *advice, const struct row *row, enum figure figure)
{
    return clearly_cuts(&advice->trials, advice->before, &row->fix.variant, figure);
}

static bool worsens(const struct advice *advice, const struct row *row, enum figure figure)
{
    return clearly_cuts(&advice->trials, &row->fix.variant, advice->before, figure);
}

static void note_figures(const struct advice *advice, struct row *row)
{
    struct strs worse = {0};
    if (worsens_measure(&advice->trials, advice->before, &row->fix.variant))
        strs_add(&worse, measure_title(&advice->trials.goal.measure, &advice->scenario));
    if (worsens(advice, row, FIGURE_WAIT))
        strs_add_once(&worse, "longest wait");
    if (worsens(advice, row, FIGURE_FAILED))
        strs_add_once(&worse, "failed requests");
    if (worsens(advice, row, FIGURE_FAILOVER))
        strs_add_once(&worse, "longest failover");
    if (worse.count)
        add_note(row, NOTE_WORSE, str("Worse: %s.", strs_and(worse)));
    if (!has_note(row, NOTE_RISK) &&
        (worsens(advice, row, FIGURE_LOST) || worsens(advice, row, FIGURE_DESTROYED)))
        add_note(row, NOTE_RISK, "Loses more data.");
    else if (cuts(advice, row, FIGURE_DESTROYED) && !cuts(advice, row, FIGURE_LOST))
        add_note(row, NOTE_REMAINS, "The data is intact, but only on nodes that stay down.");
}

/* A timeout can improve a figure without serving any client sooner. */
static void note_hidden_failures(const struct advice *advice, struct row *row)
{
    const struct score *before = advice->before->scores, *after = row->fix.variant.scores;
    if (cuts(advice, row, FIGURE_WAIT))
        return;
    if (after->hidden_ns)
        add_note(row, NOTE_HIDES,
                 str("Only hides the outages: the leader still stalls for %s.",
                     str_span(after->hidden_ns)));
    if (after->client_timeouts_ns > before->client_timeouts_ns)
        add_note(row, NOTE_HIDES, "Only hides the failures: clients wait instead.");
}

static void note_price(struct row *row, const struct fix_kind *kind)
{
    if (kind->effort == EFFORT_RISKY)
        add_note(row, NOTE_RISK, str("Risk: %s.", kind->price));
    else if (kind->price)
        add_note(row, NOTE_COST, str("Cost: %s.", kind->price))->is_minor =
            !(kind->traits & LOSES_SERVER);
}

static void note_side_effects(const struct advice *advice, struct row *row)
{
    const struct fix *fix = &row->fix;
    const struct score *before = advice->before->scores, *after = fix->variant.scores;
    note_price(row, fix->kind);
    if (fix->second)
        note_price(row, fix->second);
    if ((fix->shortens || fix->traits & NEEDS_DELAYS) && delays_are_placeholders(&advice->scenario))
        add_note(row, NOTE_RISK, "Risks needless elections.")->detail =
            placeholders_text(&advice->scenario);
    if (after->seen.fewest_voters == 1 && before->seen.fewest_voters > 1)
        add_note(row, NOTE_RISK, "Leaves a single voter, which survives no failure.");
    /* A timer can seem to help only because it makes a slow broker lose its place in the ISR. */
    if (fix->traits & TIMERS && after->isr_drops > before->isr_drops)
        add_note(row, NOTE_RISK, "Risk: brokers leave the ISR more often.");
    if (after->node_count > before->node_count && after->replaced > before->replaced &&
        !is_unended(before, FIGURE_WAIT))
        add_note(row, NOTE_FAULTS, "The gain may come from an extra change of leader.");
    if (dodged_faults(before, after))
        add_note(row, NOTE_FAULTS, "On this seed, a fault then finds no target.");
    else if (!faults_hit_alike(&advice->trials, advice->before, &fix->variant, 0))
        add_note(row, NOTE_FAULTS,
                 "This seed is no guide: a fault then hits a node in another role.");
}

void note_results(const struct advice *advice, const struct run *run, struct row *row)
{
    enum { SIGN_TEST_LEAST = 6 };
    note_hidden_failures(advice, row);
    note_harms(advice, row);
    note_figures(advice, row);
    note_limits(advice, run, row);
    note_side_effects(advice, row);
    /* With fewer seeds than a sign test needs, the table says so once for all rows. */
    struct trials strict = advice->trials;
    strict.is_rare &= advice->before->tried < SIGN_TEST_LEAST;
    if (!clearly_helps(&strict, advice->before, &row->fix.variant))
        add_note(row, NOTE_SEED, "Shown to help on this seed only.");
}

void note_removal(const struct advice *advice, struct row *row)
{
    const struct trial_variant *after = &row->fix.variant;
    if (row->is_cause && advice->trials.goal.measure.check && has_problem(after->scores))
        add_note(row, NOTE_REMAINS, "Still misses the limit.");
    note_figures(advice, row);
}

void note_other_seeds(const struct advice *advice, struct row *row)
{
    const struct trial_variant *runs = &row->fix.variant;
    struct occurrence lost = {0}, unsafe = {0};
    for (uint32_t i = 0; i < runs->tried; i++) {
        count_occurrence(&lost, false, runs->scores[i].figures[FIGURE_LOST]);
        count_occurrence(&unsafe, false, broke_safety_rule(&runs->scores[i]));
    }
    const struct occurrence *seen = lost.after ? &lost : &unsafe;
    const char *harm =
        str("%s%s", harm_name(lost.after ? HARM_data_lost : HARM_safety), share_text(seen));
    if (seen->after && seen->after < seen->runs)
        add_note(row, runs == advice->before ? NOTE_RISK : NOTE_REMAINS,
                 str("%s.", str_capital(harm)));
}

/* ---- further runs ---- */

/* Reruns cannot show whether a shorter timeout deposes healthy leaders, because a scenario has far
 * fewer faults than a real cluster. */
static void note_needless_elections(const struct advice *advice, struct row *row,
                                    const struct scenario *changed)
{
    const struct scenario *scenario = &advice->scenario;
    const struct fix *fix = &row->fix;
    uint64_t before = 0, after = 0;
    if (!fix->shortens || delays_are_placeholders(scenario))
        return;
    for (uint32_t i = 0; i < fix->variant.tried; i++) {
        before += advice->before->scores[i].deposed;
        after += fix->variant.scores[i].deposed;
    }
    const char *why = after > before + 1 + before / 4
                          ? "More running leaders were replaced in these reruns."
                          : why_shorter_is_vetoed(scenario, changed);
    if (why)
        add_note(row, NOTE_RISK, "Risks needless elections.")->detail = why;
}

/* An operator is rarely quick, so a reaction also runs late in its fault. */
static void note_late_reaction(struct advice *advice, struct row *row)
{
    const struct goal *goal = &advice->trials.goal;
    struct fix *fix = &row->fix;
    if (!fix->late.sets.count)
        return;
    trials_run(&advice->trials, &fix->late, 1);
    const struct score *before = advice->before->scores, *late = fix->late.scores;
    uint32_t added = late->harms & ~old_harms(before, late) & ~fix->variant.scores->harms;
    uint64_t wait_ns = amount_of(goal, late, FIGURE_WAIT);
    advice->trials.check_undecided |= !late->decided;
    if (added)
        add_note(row, added & HARMS_OF_DATA ? NOTE_RISK : NOTE_LATE,
                 str("New harm if done late: %s.", harm_name(harms_first_in_table(added))));
    else if (fix->waited_ns &&
             wait_ns > fix->waited_ns + fix->variant.scores->figures[FIGURE_WAIT] &&
             !falls_by_a_tenth(amount_of(goal, before, FIGURE_WAIT), wait_ns))
        add_note(row, NOTE_LATE, "Does not shorten the wait if done late.");
}

void note_further_checks(struct advice *advice, const struct run *run, struct row *row)
{
    struct scenario changed;
    bool valid = apply_variant(&row->fix.variant, &advice->scenario, &changed);
    must(valid);
    advice->trials.check_undecided = false;
    note_needless_elections(advice, row, &changed);
    note_late_reaction(advice, row);
    const char *zone = find_fatal_zone(&advice->trials, run, &row->fix);
    if (zone)
        add_note(row, NOTE_ROUTINE, str("Would not survive the loss of %s.", zone));
    if (row->fix.is_setting || row->fix.effort == EFFORT_RISKY)
        note_routine_costs(advice, row, &changed);
    if (advice->trials.check_undecided)
        add_note(row, NOTE_ROUTINE, "A run that checks its cost did not finish.");
    scenario_close(&changed);
}
