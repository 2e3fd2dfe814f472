/* Writes the sentences that present the cause and the advice. */
#include <ctype.h>
#include <string.h>

#include "sim/explain/advice/advice.h"
#include "sim/explain/cause.h"
#include "sim/scenario/epochs.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/tally.h"
#include "sim/study/needless/shorter.h"

/* ---- the cause ---- */

/* Says how often the leader changed in the long run without faults. */
static const char *fault_free_run_text(const struct advice *advice)
{
    return str("Even without faults, this cluster changes its leader %u times in %s",
               advice->before.scores[0].changes, str_duration(advice->scenario.duration_ns));
}

/* Names the causes if the necessary faults are not enough for the problem. */
static const char *sufficient_causes_text(const struct advice *advice)
{
    const struct strs any = advice->sufficient;
    struct strs all = {0};
    /* If no fault is necessary, the first cause is "the faults". */
    for (size_t i = advice->needs_faults; i < advice->necessary.count; i++)
        strs_add(&all, advice->necessary.items[i]);
    if (!all.count && advice->needs_several)
        return "Cause: several faults. None of them does as much harm alone, and removing any one "
               "is not enough.";
    if (!all.count)
        return str("Cause: %s. %s alone is enough for the problem.", strs_and(any),
                   any.count > 1 ? "Each of these faults" : "That fault");
    if (advice->needs_several)
        return str("Cause: %s, together with several %sfaults.", strs_and(all),
                   IF(!advice->needs_faults, "other "));
    /* Once the first of them has struck, a later one may no longer matter in this run. */
    struct strs later = {0};
    for (size_t i = 1; i < any.count; i++)
        strs_add(&later, any.items[i]);
    return SENTENCES(str("Cause: %s, together with %s.", strs_and(all), any.items[0]),
                     later.count ? str("Without the latter, %s would %shave had a similar effect.",
                                       strs_and(later), IF(later.count > 1, "each "))
                                 : "No other fault is needed.");
}

static const char *causes_text(const struct advice *advice)
{
    const struct strs causes = advice->necessary;
    const char *label = advice->partly_known ? "Likely cause (not fully tested):" : "Cause:";
    if (advice->sufficient.count || advice->needs_several)
        return sufficient_causes_text(advice);
    if (causes.count == 1)
        return str("%s %s.", label, causes.items[0]);
    if (causes.count)
        return str("%s a combination of %s. Avoiding %s would have reduced or prevented the "
                   "problem.",
                   label, strs_and(causes), causes.count == 2 ? "either one" : "any one of them");
    if (advice->partly_known)
        return "The run is too long for raftsim to find the cause by removing faults one at a "
               "time.";
    if (advice->needs_faults)
        return "Cause: the faults. Removing any one of them is not enough.";
    if (advice->subject == ADVISED_FAULT_FREE || advice->is_ordinary_failover)
        return "";
    return advice->needs_no_fault
               ? "The faults in the timeline are not the cause: the problem also occurs without "
                 "them."
               : "raftsim could not trace the problem to a single fault or condition.";
}

const char *necessary_causes_text(const struct advice *advice)
{
    if (!advice->before.tried || !advice->before.scores[0].decided ||
        (!advice->necessary.count && advice->subject <= ADVISED_BEGINNING &&
         (advice->is_ordinary_failover || !advice->scenario.item_count)))
        return "";
    return SENTENCES(
        IF(advice->subject == ADVISED_CLIENT_ADDED,
           "raftsim added a client that waits for its writes, and found a problem "
           "that this run does not show."),
        IF(advice->subject == ADVISED_FAULT_FREE, "%s.", fault_free_run_text(advice)),
        causes_text(advice),
        IF(advice->aggravating.count, "It was made worse by %s.", strs_and(advice->aggravating)),
        IF(advice->others_miss_together, "The other faults together would also miss the limit."),
        IF(advice->also_enough.count, "%s would %salso miss the limit alone.",
           str_capital(strs_and(advice->also_enough)), IF(advice->also_enough.count > 1, "each ")));
}

const char *cause_paragraph(const struct explain *explain, const struct advice *advice)
{
    bool is_obvious = advice->is_ordinary_failover && advice->subject <= ADVISED_BEGINNING;
    return is_obvious && is_brief(explain) ? "" : necessary_causes_text(advice);
}

/* ---- the advice ---- */

/* Says what the cluster did in a run with this harm. Beside a fix's gain, "did not survive the
 * fault" would read as a contradiction. */
static const char *harm_phrase(enum harm_id id)
{
    return id == HARM_not_survived ? "waited for a fault to end instead of failing over"
                                   : harm_at(id)->predicate;
}

static const char *remaining_harm_text(const struct fix *fix)
{
    return IF(fix->judgement.left != HARM_COUNT, "A problem remains in most runs: the cluster %s.",
              harm_phrase(fix->judgement.left));
}

/* Formats a value of the quantity that advice tries to reduce. A missed limit uses `reading`. */
static const char *figure_text(const struct goal *goal, const struct reading *reading,
                               uint64_t amount)
{
    if (goal->gauge == GAUGE_LIMIT)
        return reading_text(&goal->limit, reading);
    return amount_is_time(goal) ? str_span(amount) : str_count(amount);
}

/* Returns the median of that quantity on the other seeds, as in "21 s to 3 s". */
static const char *medians_text(const struct goal *goal, const struct fix_result *judgement)
{
    return str("%s to %s",
               figure_text(goal, &judgement->median_reading_before, judgement->median_before),
               figure_text(goal, &judgement->median_reading, judgement->median));
}

/* Puts a name of that quantity into the system's own terms. A metric keeps its name. */
static const char *in_own_terms(const struct advice *advice, const char *name)
{
    return advice->trials.goal.gauge == GAUGE_LIMIT
               ? name
               : str("%s", translate_raft_terms(&advice->scenario, name).text);
}

static const char *quantity_name(const struct advice *advice)
{
    return in_own_terms(advice, goal_quantity_name(&advice->trials.goal));
}

/* Returns the words that refer to the fix in a sentence. */
static const char *changes_phrase(const struct fix *fix)
{
    return fix->second ? "both changes" : "this change";
}

/* Returns true if the quantity that advice tries to reduce is an outage that had not ended. */
static bool ends_in_outage(const struct goal *goal, const struct score *score)
{
    return goal->gauge != GAUGE_LIMIT && goal->harm != HARM_COUNT &&
           harm_at(goal->harm)->kind == HARM_STATE && harms_have(score->harms, goal->harm) &&
           amount_is_time(goal);
}

/* Says how many of the run's lost writes are intact, if they are the quantity to reduce. */
static const char *offline_note(const struct goal *goal, const struct score *score)
{
    uint64_t offline = score->lost - score->destroyed;
    return IF(offline && goal->harm == HARM_data_lost && goal->gauge == GAUGE_COUNT,
              " (%s only on nodes that stay down)", score->destroyed ? str_count(offline) : "all");
}

/* Returns the run's value of the quantity that advice tries to reduce: a duration or a count. */
static const char *quantity_to_reduce_text(const struct goal *goal, const struct score *score)
{
    return str("%s%s%s", IF(ends_in_outage(goal, score), "at least "),
               figure_text(goal, &score->reading, problem_size_to_show(goal, score)),
               offline_note(goal, score));
}

/* Returns true if the fix helps but the reported time would not show it: the run no longer ends in
 * an outage, but an earlier outage is still the longest. */
static bool is_gain_hidden_by_earlier_outage(const struct advice *advice, const struct fix *fix)
{
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    const struct goal *goal = &advice->trials.goal;
    uint64_t before_ns = problem_size_to_show(goal, before);
    if (before_ns == before->wait_ns && before->unended_ns)
        before_ns = before->unended_ns; /* the fix may change the earlier outage a little too */
    return goal->gauge == GAUGE_COUNT && amount_is_time(goal) && !goal->shows_catch_up &&
           !harms_have(after->harms, goal->harm) && problem_size_to_show(goal, after) >= before_ns;
}

/* Says that the records which the fix saves still count as lost, because their nodes stay down. */
static const char *offline_data_text(const struct advice *advice, const struct fix *fix)
{
    const struct score *after = fix->variant.scores;
    return str("Destroyed records: %s to %s, but %s only on nodes that stay down.",
               str_count(advice->before.scores->destroyed), str_count(after->destroyed),
               after->lost - after->destroyed == 1
                   ? "1 is"
                   : str("%s are", str_count(after->lost - after->destroyed)));
}

/* Returns a sentence that compares this run with and without the fix. */
static const char *fix_effect_text(const struct advice *advice, const struct fix *fix)
{
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    const struct goal *goal = &advice->trials.goal;
    if (broke_safety_rule(after) || broke_safety_rule(before) || goal->harm == HARM_safety) {
        const struct score *broken = broke_safety_rule(after) ? after : before;
        return str("With %s, the run %s%s.", changes_phrase(fix),
                   broke_safety_rule(after) ? "" : "no longer ",
                   broken->library_failed ? "ends with a failure in your code"
                                          : "violates a safety rule");
    }
    if (fix->judgement.keeps_data_offline)
        return offline_data_text(advice, fix);
    if (fix->judgement.other_roles)
        return "On this seed a fault then misses the leader, so the run does not count.";
    if (is_gain_hidden_by_earlier_outage(advice, fix))
        return str("With %s, the run no longer ends in an outage.", changes_phrase(fix));
    if (ends_in_outage(goal, after))
        return "This run still ends in an outage.";
    const struct score baseline = comparable_baseline(goal, before, after);
    return str("In this run, %s goes from %s to %s%s.", quantity_name(advice),
               quantity_to_reduce_text(goal, &baseline), quantity_to_reduce_text(goal, after),
               IF(after->terms != before->terms && goal->gauge != GAUGE_TERMS,
                  ", with %s instead of %u",
                  str_counted(after->terms, translate_raft_terms(&advice->scenario, "term").text),
                  before->terms));
}

/* Returns a sentence on how the fix did in the other reruns. These use other seeds, or, for a
 * safety violation, faults that are shifted in time. */
static const char *other_reruns_text(const struct advice *advice, const struct fix *fix)
{
    const struct fix_result *judgement = &fix->judgement;
    const struct trials *trials = &advice->trials;
    if (trials->goal.harm == HARM_safety)
        return str("raftsim tried %u more runs with the faults shifted by up to %s. The problem "
                   "occurred in %s of them before the fix, and in none after it.",
                   fix->variant.tried - 1, str_span(trials->moved_ns),
                   judgement->better == fix->variant.tried - 1 ? "all"
                   : judgement->better                         ? str_count(judgement->better)
                                                               : "none");
    if (!judgement->seeds)
        return str("The problem did not occur with %s, so the improvement may be luck.",
                   str_counted(fix->variant.tried - 1, "other seed"));
    const char *medians =
        IF(!is_gain_hidden_by_earlier_outage(advice, fix), ", where the median goes from %s",
           medians_text(&trials->goal, judgement));
    if (judgement->better == judgement->seeds && evidence_of(judgement) == EVIDENCE_CONFIRMED)
        return str("The fix was confirmed on %u other seeds%s.", judgement->seeds, medians);
    return str("The fix helps on %u of %s%s.", judgement->better,
               str_counted(judgement->seeds, "other seed"), medians);
}

/* Returns sentences on the harm that remains with the fix, and on what the fix costs. */
static const char *drawbacks_text(const struct fix *fix)
{
    const char *cost = fix_price(fix);
    return SENTENCES(
        remaining_harm_text(fix),
        IF(fix->still_misses.count, "It still misses %s.", strs_and(fix->still_misses)),
        IF(fix->breaks.count, "It breaks the check %s.", strs_and(fix->breaks)),
        IF(*cost, "Cost: %s.", cost));
}

/* Returns the fix's settings: in the real system's terms if known, or else as a --set override if
 * that is short. */
static const char *fix_settings_text(const struct advice *advice, const struct fix *fix)
{
    enum { SHORT = 60 };
    if (fix->names_version)
        return fix->own;
    if (*fix->own)
        return JOIN(": ", advice->scenario.preset, fix->own);
    bool is_short = fix->variant.sets.count == 1 && strlen(fix->variant.sets.items[0]) < SHORT &&
                    !(fix->traits & REMOVES_FAULTS) &&
                    !strstr(fix->variant.sets.items[0], "timeline[");
    return is_short ? fix->variant.sets.items[0] : "";
}

/* Returns the fix's instruction, such as "Turn pre-vote on (etcd-3.4: pre-vote = true)". */
static const char *instruction_text(const struct advice *advice, const struct fix *fix)
{
    const char *settings = fix_settings_text(advice, fix);
    return JOIN(" ", fix_instruction(fix), IF(*settings, "(%s)", settings));
}

/* Returns the fix's instruction, why it works, and its effect on this run. */
static const char *describe_fix(const struct advice *advice, const struct fix *fix)
{
    return JOIN(". ", instruction_text(advice, fix), fix_reason(fix), fix_effect_text(advice, fix));
}

/* ---- figures ---- */

/* Returns the median of the clients' longest wait on the first `count` seeds, except this one. */
static uint64_t median_wait_ns(const struct trial_variant *variant, uint32_t count)
{
    uint64_t waits[TRIALS_MAX];
    for (uint32_t i = 1; i < count; i++)
        waits[i - 1] = variant->scores[i].client_wait_ns;
    return lower_median(waits, count - 1);
}

static bool ends_without_service(const struct score *score)
{
    return score->harms &
           (HARM_BIT(no_leader) | HARM_BIT(partitions_down) | HARM_BIT(clients_unserved));
}

static const char *client_wait_text(const struct score *score)
{
    return str("%s%s", IF(ends_without_service(score), "at least "),
               str_span(score->client_wait_ns));
}

/* Returns true if the fix makes this run's clients wait noticeably longer. */
static bool lengthens_wait(const struct advice *advice, const struct fix *fix)
{
    uint64_t wait_ns = fix->variant.scores->client_wait_ns;
    return wait_ns > NS_PER_S && falls_by_a_tenth(wait_ns, advice->before.scores->client_wait_ns);
}

/* Returns true if the fix's gain in this run is the clients' shorter wait: the subject's figures
 * would only repeat the wait's. */
static bool is_gain_a_shorter_wait(const struct advice *advice, const struct fix *fix)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *after = fix->variant.scores;
    const struct score before = comparable_baseline(goal, advice->before.scores, after);
    return goal->gauge != GAUGE_LIMIT && amount_is_time(goal) && !ends_without_service(after) &&
           falls_by_a_tenth(before.client_wait_ns, after->client_wait_ns) &&
           (goal_shows_wait(goal) ||
            (problem_size_to_show(goal, &before) == before.client_wait_ns &&
             problem_size_to_show(goal, after) == after->client_wait_ns)) &&
           !falls_by_a_tenth(problem_size_to_show(goal, &before), before.client_wait_ns);
}

/* Compares the clients' wait without and with the fix, if the difference matters. The other seeds
 * always have a client, so they can show a longer wait that this run does not. */
static const char *wait_change_text(const struct advice *advice, const struct fix *fix)
{
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    uint64_t from_ns = median_wait_ns(&advice->before, fix->variant.tried);
    uint64_t to_ns = median_wait_ns(&fix->variant, fix->variant.tried);
    bool counts = !fix->judgement.other_roles;
    if (advice->trials.goal.limit.is_clients_wait) /* the gain has these figures */
        return "";
    if (broke_safety_rule(before)) /* that run stopped early, so its wait is no baseline */
        return IF(after->client_wait_ns > NS_PER_S, "Clients' longest wait is then %s.",
                  client_wait_text(after));
    if (counts && lengthens_wait(advice, fix))
        return str("Clients wait longer: %s instead of %s.", client_wait_text(after),
                   client_wait_text(before));
    bool falls = falls_by_a_tenth(before->client_wait_ns, after->client_wait_ns) &&
                 before->client_wait_ns > NS_PER_S && !ends_without_service(after);
    const struct goal *goal = &advice->trials.goal;
    bool outlasts_gain = (goal->gauge == GAUGE_LEADERLESS || goal->gauge == GAUGE_PARTITION ||
                          goal->gauge == GAUGE_LENGTH) &&
                         !falls && after->client_wait_ns > NS_PER_S &&
                         after->client_wait_ns > 2 * problem_size_to_show(goal, after);
    return SENTENCES(
        IF(counts && outlasts_gain, "Clients still wait %s.", client_wait_text(after)),
        IF(counts && (falls || is_gain_a_shorter_wait(advice, fix)),
           "Clients' longest wait: %s to %s.", client_wait_text(before), client_wait_text(after)),
        IF(wait_doubles(from_ns, to_ns), "In a typical other run, clients wait %s instead of %s.",
           str_span(to_ns), str_span(from_ns)));
}

/* Returns the fix's gain in this run, or the median gain if only the other runs show one. */
static const char *gain_text(const struct advice *advice, const struct fix *fix)
{
    const struct goal *goal = &advice->trials.goal;
    const struct score *after = fix->variant.scores;
    const struct score baseline = comparable_baseline(goal, advice->before.scores, after);
    const struct score *before = &baseline;
    const struct fix_result *judgement = &fix->judgement;
    const char *label = in_own_terms(advice, goal_quantity_label(goal));
    if (judgement->keeps_data_offline)
        return offline_data_text(advice, fix);
    if (!judgement->other_roles) {
        if (is_gain_a_shorter_wait(advice, fix))
            return "";
        if (is_gain_hidden_by_earlier_outage(advice, fix))
            return "The run no longer ends in an outage.";
        if (ends_in_outage(goal, after))
            return "This run still ends in an outage.";
    }
    if (judgement->other_roles ||
        (goal->gauge != GAUGE_LIMIT &&
         !falls_by_a_tenth(problem_size_to_show(goal, before), problem_size_to_show(goal, after)) &&
         falls_by_a_tenth(judgement->median_before, judgement->median)))
        return str("%s in a typical other run: %s.", label, medians_text(goal, judgement));
    return str("%s%s: %s to %s.", label,
               IF(after->hides_outage && amount_is_time(goal) && goal->gauge != GAUGE_LIMIT,
                  ", judged by the old timeout"),
               quantity_to_reduce_text(goal, before), quantity_to_reduce_text(goal, after));
}

/* Says on how few runs the fix rests, or "" if the sign test has confirmed it. */
static const char *few_runs_text(const struct fix *fix)
{
    uint32_t runs = fix->judgement.harmed + !fix->judgement.other_roles;
    if (evidence_of(&fix->judgement) == EVIDENCE_CONFIRMED)
        return "";
    return runs ? str("This rests on only %s with the problem.", str_counted(runs, "run"))
                : "No comparable run had the harm.";
}

static const char *evidence_text(const struct fix *fix)
{
    const struct fix_result *judgement = &fix->judgement;
    if (evidence_of(judgement) != EVIDENCE_CONFIRMED)
        return few_runs_text(fix);
    return str("Better in %u of %u other runs%s.", judgement->wins, judgement->pairs,
               IF(judgement->pairs * 2 < fix->variant.tried, " with the problem"));
}

/* Says what the fix costs in a rolling restart and in one crash, if that matters. */
static const char *routine_costs_text(const struct fix *fix)
{
    static const char *const names[ROUTINE_COUNT] = {"a rolling restart", "a single crash"};
    struct strs sentences = {0};
    for (enum routine routine = 0; routine < ROUTINE_COUNT; routine++) {
        const struct routine_cost *cost = &fix->routines[routine];
        if (cost->harms)
            strs_add(&sentences,
                     str("But with %s, the cluster %s in %s.", changes_phrase(fix),
                         harm_at(harms_first_in_table(cost->harms))->predicate, names[routine]));
        if (wait_doubles(cost->wait_before_ns, cost->wait_ns) ||
            (cost->harms && falls_by_a_tenth(cost->wait_ns, cost->wait_before_ns)))
            strs_add(&sentences,
                     str("In %s, clients then wait %s instead of %s.", names[routine],
                         str_span(cost->wait_ns),
                         cost->wait_before_ns ? str_span(cost->wait_before_ns) : "less than 1 s"));
    }
    return strs_join(sentences, " ");
}

/* A timer can seem to help only because it makes a slow broker lose its place in the ISR. */
static const char *isr_text(const struct advice *advice, const struct fix *fix)
{
    return IF(fix->traits & TIMERS &&
                  fix->variant.scores->isr_drops > advice->before.scores->isr_drops,
              "With %s, a broker is dropped from the ISR%s, so records have fewer copies.",
              changes_phrase(fix), IF(advice->before.scores->isr_drops, " more often"));
}

/* ---- the list of fixes ---- */

/* Returns the fix's instruction and figures. */
static const char *brief_effect_text(const struct advice *advice, const struct fix *fix)
{
    return SENTENCES(
        str("%s.", fix->second ? fix->both_instructions : instruction_text(advice, fix)),
        gain_text(advice, fix), wait_change_text(advice, fix), isr_text(advice, fix));
}

/* Adds the evidence, and any warning that must not wait for -v. */
static const char *brief_fix_text(const struct advice *advice, const struct fix *fix)
{
    return SENTENCES(
        brief_effect_text(advice, fix), evidence_text(fix), remaining_harm_text(fix),
        IF(fix->still_misses.count, "It still misses %s.", strs_and(fix->still_misses)),
        IF(fix->breaks.count, "It breaks %s.", strs_and(strs_first(fix->breaks, 1))),
        routine_costs_text(fix),
        IF(fix->effort == EFFORT_RISKY || fix->traits & RISKS_DATA, "Cost: %s.", fix_price(fix)));
}

static const char *full_fix_text(const struct advice *advice, const struct fix *fix)
{
    return SENTENCES(describe_fix(advice, fix), other_reruns_text(advice, fix),
                     fix->judgement.seeds ? few_runs_text(fix) : "", wait_change_text(advice, fix),
                     isr_text(advice, fix), routine_costs_text(fix), drawbacks_text(fix));
}

/* Returns the first confirmed fix that does not lengthen the clients' wait, or else the first. */
static const struct fix *fix_to_try(const struct advice *advice)
{
    const struct fix *fixes = advice->fixes.items;
    for (size_t i = 0; i < advice->fixes.count && is_advised(&fixes[i]); i++)
        if (!lengthens_wait(advice, &fixes[i]))
            return &fixes[i];
    return fixes;
}

/* Returns the heading of the best fix that keeps the fault. */
static enum fix_group first_group(const struct advice *advice)
{
    for (size_t i = 0; i < advice->fixes.count; i++)
        if (fix_group_of(&advice->fixes.items[i]) != GROUP_REMOVE_CAUSE)
            return fix_group_of(&advice->fixes.items[i]);
    return GROUP_SURVIVE;
}

/* Lists every confirmed fix under its heading. Without -v, only one has a command. */
static void list_confirmed_fixes(const struct explain *explain, const struct advice *advice,
                                 struct lines *lines)
{
    static const char *const headings[FIX_GROUP_COUNT] = {
        "End it now:", "Survive it next time:", "Remove the cause:"};
    const enum fix_group first = first_group(advice);
    const enum fix_group groups[] = {first, first == GROUP_SURVIVE ? GROUP_END_NOW : GROUP_SURVIVE,
                                     GROUP_REMOVE_CAUSE};
    bool brief = is_brief(explain), missed = false;
    uint32_t number = 0;
    for (const enum fix_group *group = groups; group < groups + countof(groups); group++)
        for (size_t i = 0, listed = 0; i < advice->fixes.count; i++) {
            const struct fix *fix = &advice->fixes.items[i];
            if (!is_advised(fix) || fix_group_of(fix) != *group)
                continue;
            if (!listed++)
                lines_add(lines, "group", headings[*group])->heading = true;
            lines_add(lines, str_count(++number),
                      (brief ? brief_fix_text : full_fix_text)(advice, fix));
            if (!brief && fix->traits & TUNABLE)
                lines_add_hint(lines, "Check with `raftsim tune`.");
            if (!brief || fix == fix_to_try(advice))
                add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
            missed |= fix->variant.scores->missed;
        }
    if (!brief && missed && !advice->before.scores->missed)
        lines_add(lines, "expected",
                  "If you apply a fix, you may need to update the scenario's checks.");
}

/* Adds one line on the best change that helps, but that no operator can make. */
static void add_hindsight_line(const struct explain *explain, const struct advice *advice,
                               struct lines *lines)
{
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        if (!fix->helps || is_advised(fix))
            continue;
        lines_add(lines, "hindsight",
                  SENTENCES(str("%s would have helped.", fix->hindsight), gain_text(advice, fix),
                            wait_change_text(advice, fix)));
        if (!is_brief(explain))
            add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
        return;
    }
}

/* Returns true if the fix is a setting that cuts this run's wait by a quarter, and by a second.
 * A fault that misses the leader, such as one before the first election, is no gain. */
static bool shortens_wait_by_much(const struct advice *advice, const struct fix *fix)
{
    const struct score *before = advice->before.scores, *after = fix->variant.scores;
    return fix->is_setting && after->decided && !broke_safety_rule(after) &&
           !ends_without_service(after) && !fix->judgement.other_faults &&
           !fix->judgement.other_roles &&
           after->client_wait_ns + max_u64(before->client_wait_ns / 4, NS_PER_S) <=
               before->client_wait_ns;
}

/* Returns the setting that shortens the clients' wait most, if any does so by much. A single fix
 * goes before a pair. */
static const struct fix *setting_with_shortest_wait(const struct advice *advice)
{
    const struct fix *best = NULL;
    for (const struct fix *fix = advice->fixes.items;
         fix < advice->fixes.items + advice->fixes.count; fix++)
        if (!(fix->traits & REMOVES_FAULTS) && shortens_wait_by_much(advice, fix) &&
            (!best || (!fix->second != !best->second ? !fix->second
                                                     : fix->variant.scores->client_wait_ns <
                                                           best->variant.scores->client_wait_ns)))
            best = fix;
    return best;
}

/* ---- trade-offs ---- */

static const char *added_harm_text(const struct fix *fix)
{
    return str("But another problem %s: the cluster %s.",
               fix->judgement.adds_only_here ? "appears in this run" : "becomes more frequent",
               harm_phrase(fix->judgement.added));
}

/* Says why a tempting fix is not advised. */
static const char *objection_text(const struct fix *fix)
{
    if (fix->misses)
        return str("But %s misses the %s %s.", fix->misses_check ? "it" : "across several seeds it",
                   fix->misses_check ? "check" : "objective", fix->misses);
    if (fix->loss)
        return str("But across all seeds the result is worse: %s.", fix->loss);
    if (adds_harm_to_routine(fix))
        return routine_costs_text(fix);
    if (fix->fatal_zone)
        return str("But the cluster would not survive the loss of %s.", fix->fatal_zone);
    if (fix->judgement.single_voter)
        return "But the cluster then has a single voter and cannot survive any failure.";
    if ((fix->judgement.level != LEVEL_SAME || fix->judgement.keeps_data_offline) &&
        fix->judgement.added != HARM_COUNT)
        return added_harm_text(fix);
    if (fix->judgement.keeps_data_offline)
        return "";
    return fix->lengthens
               ? "The change prevents the elections, but clients wait for the old leader instead."
               : "But its shorter timeout may depose a healthy leader.";
}

static bool saves_data(const struct advice *advice, const struct fix *fix)
{
    return advice->trials.goal.harm == HARM_data_lost && fix->effort == EFFORT_SETTING &&
           !fix->second;
}

static bool repeats_trade_off(const struct fixes *shown, const struct fix *fix)
{
    for (size_t i = 0; i < shown->count; i++)
        if (fixes_share_a_kind(fix, &shown->items[i]))
            return true;
    return false;
}

/* Appends the trade-off's line, and adds the fix to `shown`. */
static void add_trade_off_line(const struct explain *explain, const struct advice *advice,
                               const struct fix *fix, struct fixes *shown, struct lines *lines)
{
    *fix_add(shown, fix->kind) = *fix;
    lines_add(lines, "trade-off",
              SENTENCES(saves_data(advice, fix)
                            ? "Consider this only if data matters more than availability."
                            : "raftsim does not advise the following change.",
                        is_brief(explain)
                            ? brief_effect_text(advice, fix)
                            : SENTENCES(describe_fix(advice, fix), wait_change_text(advice, fix)),
                        fix->works ? few_runs_text(fix) : "", objection_text(fix)));
    if (fix->undoes_cause)
        add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
}

/* Returns true if the fix is not advised, but must be shown in any case: it undoes a named cause,
 * or only a routine speaks against it. Of each kind, only the best fix is shown. */
static bool is_essential_trade_off(const struct advice *advice, const struct fix *fix)
{
    for (const struct fix *other = advice->fixes.items; other < fix; other++)
        if (is_same_kind_of_fix(other, fix) &&
            (other->helps || other->undoes_cause || adds_harm_to_routine(other)))
            return false;
    return !fix->helps && (fix->undoes_cause || adds_harm_to_routine(fix));
}

/* Appends a line about one more tempting fix, and why it is not advised. For example, longer
 * timeouts can stop elections without helping clients. Returns that fix's kind, so that the caller
 * does not list the fix again, or NULL if there is no such fix. Settings that would have saved lost
 * data each get a line, and are not returned. */
static const struct fix_kind *add_tempting_fixes(const struct explain *explain,
                                                 const struct advice *advice, struct fixes *shown,
                                                 struct lines *lines)
{
    const struct score *before = advice->before.scores;
    const struct fix *best = advice->fixes.items;
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        const struct fix_result *judgement = &fix->judgement;
        bool saves = saves_data(advice, fix);
        bool gains = judgement->level == LEVEL_GONE && evidence_of(judgement) != EVIDENCE_CHANCE &&
                     (!best->helps || best->judgement.level != LEVEL_GONE ||
                      ((judgement->single_voter || saves) && fix->effort < best->effort));
        bool trades = judgement->added != HARM_COUNT && judgement->added > advice->trials.goal.harm;
        bool steadies = fix->lengthens && before->changes >= 2 && !fix->variant.scores->changes;
        if (fix->helps && fix->lengthens)
            return NULL;
        if (fix->helps || fix->traits & HINDSIGHT || repeats_trade_off(shown, fix) ||
            !(fix->loss || fix->fatal_zone || (gains && (trades || judgement->single_voter)) ||
              (steadies && judgement->level == LEVEL_SAME)))
            continue;
        add_trade_off_line(explain, advice, fix, shown, lines);
        /* for lost data, keep looping to list every setting that would have saved it */
        if (!saves)
            return fix->kind;
    }
    return NULL;
}

/* Appends the trade-offs that are always shown. With `conflict`, also appends the best fix that is
 * rejected only because it misses an objective. Returns false if there is no such line. */
static bool add_essential_trade_offs(const struct explain *explain, const struct advice *advice,
                                     bool conflict, struct fixes *shown, struct lines *lines)
{
    uint32_t count = lines->count;
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        if (fix->traits & HINDSIGHT)
            continue;
        bool is_new = !repeats_trade_off(shown, fix);
        if ((is_essential_trade_off(advice, fix) && (is_new || !fix->second)) ||
            (conflict && fix->misses && is_new))
            add_trade_off_line(explain, advice, fix, shown, lines);
        conflict &= !fix->misses;
    }
    return lines->count > count;
}

/* Suggests an operator action that prevents the safety violation in most runs. Used when no fix
 * prevents it in all runs. Returns the kind of the suggested fix, or NULL. */
static const struct fix_kind *suggest_risk_reducing_action(const struct advice *advice,
                                                           struct lines *lines)
{
    for (size_t i = 0; advice->trials.goal.harm == HARM_safety && i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        const struct fix_result *judgement = &fix->judgement;
        if (fix->effort != EFFORT_RESCUE || judgement->better * 2 <= judgement->seeds)
            continue;
        lines_add(lines, "less risk",
                  str("%s. That prevented the violation in %u of %s, but is no guarantee: back up "
                      "the data first.",
                      fix->does, judgement->better, str_counted(judgement->seeds, "other run")));
        return fix->kind;
    }
    return NULL;
}

/* Returns true if the fix may help, and so must not be listed among the changes that did not help.
 * An operator's intervention during the incident always counts, whatever its rating. The rating may
 * reflect only the longest wait, and an intervention that is too late for that wait can still
 * prevent later waits. So does a fix that ends this run's harms and shortens its longest wait, and
 * one with which this run meets its limit. */
static bool may_help(const struct advice *advice, const struct fix *fix)
{
    const struct score *before = advice->before.scores, *after = fix->variant.scores;
    bool ends_harms = fix->variant.tried && before->harms && !after->harms &&
                      falls_by_a_tenth(before->wait_ns, after->wait_ns);
    return fix->judgement.level != LEVEL_SAME || fix->judgement.other_faults || ends_harms ||
           (fix->variant.tried && after->reading.meets) || fix->judgement.keeps_data_offline ||
           shortens_wait_by_much(advice, fix) || fix->traits & HINDSIGHT ||
           fix->effort == EFFORT_RESCUE ||
           (advice->before.scores[0].missed && fix->variant.tried &&
            !fix->variant.scores[0].missed);
}

/* Appends a line that lists the fixes that did not help, with the values that were tried. Leaves
 * out fixes of the kind `traded`, which already have their own line. */
static void list_unhelpful_fixes(const struct advice *advice, const struct fix_kind *traded,
                                 struct lines *lines)
{
    struct strs tried = {0};
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        bool skip = fix->second || fix->kind == traded || may_help(advice, fix);
        for (size_t k = 0; k < i; k++)
            skip |= is_same_kind_of_fix(&advice->fixes.items[k], fix);
        if (skip)
            continue;
        const char *does = fix->assumes_plan ? fix->summary : instruction_text(advice, fix);
        strs_add(&tried, str("%c%s", tolower((unsigned char)*does), does + 1));
    }
    if (tried.count)
        lines_add(lines, "no help",
                  str("%s did not help: %s.", tried.count > 1 ? "These changes" : "This change",
                      strs_join(tried, "; ")));
}

/* If rare delays would depose healthy leaders too often, appends a warning and returns true. The
 * rate is estimated separately from the explained run, because even a long run can miss a delay
 * that occurs once per week. */
static bool warn_of_rare_delays(const struct advice *advice, struct lines *lines)
{
    const char *why = why_too_many_needless(&advice->scenario);
    if (why)
        lines_add(
            lines, "risk",
            str("This failover was normal, but rare delays can depose a healthy leader. %s Remove "
                "these delays, for example with a dedicated disk, and do not shorten any timeout.",
                why));
    return why != NULL;
}

/* Describes a run whose failovers were normal. `any` says whether fixes follow. */
static const char *no_harm_text(const struct run *run, const struct advice *advice, bool any)
{
    uint32_t losses = advice->before.scores[0].losses;
    return str("This run had no harm%s%s. %s",
               IF(run->account.excused, " beyond what the scenario allows"),
               IF(losses > 1, ", but the cluster lost its leader %s", str_counted(losses, "time")),
               any ? "These changes would make its impact smaller still."
                   : "raftsim found no change to advise.");
}

static const char *why_not_advised_text(const struct advice *advice, const struct fix *fix)
{
    if (fix->judgement.added != HARM_COUNT)
        return added_harm_text(fix);
    if (fix->judgement.level == LEVEL_SAME && !advice->trials.goal.limit.is_clients_wait)
        return str("But it does not reliably improve %s.", quantity_name(advice));
    bool has_objection = fix->misses || fix->loss || (fix->works && fix->shortens);
    return has_objection ? objection_text(fix) : "But other runs did not confirm that gain.";
}

/* Says that no setting reduces the subject's measure, unless a fix that keeps the faults is
 * advised. If a setting shortens the clients' wait instead, names that one. */
static void add_line_if_no_setting_helps(const struct advice *advice, const struct fixes *shown,
                                         struct lines *lines)
{
    const struct fix *fixes = advice->fixes.items, *shorter = setting_with_shortest_wait(advice);
    const struct score *before = advice->before.scores;
    for (size_t i = 0; i < advice->fixes.count; i++)
        if (is_advised(&fixes[i]) && !(fixes[i].traits & REMOVES_FAULTS))
            return;
    if (!before->decided)
        lines_add(lines, "none", "raftsim cannot tell, because the run did not reach its end.");
    else if (!shorter)
        lines_add(lines, advice->fixes.count && is_advised(fixes) ? "settings" : "none",
                  SENTENCES(str("No setting that raftsim tried safely improved %s.",
                                quantity_name(advice)),
                            IF(!system_has_settings(advice->scenario.preset),
                               "%s has no configurable Raft settings.", advice->scenario.preset)));
    else if (!repeats_trade_off(shown, shorter))
        lines_add(lines, "wait",
                  SENTENCES(str("%s.", shorter->second ? shorter->both_instructions
                                                       : instruction_text(advice, shorter)),
                            str("Clients' longest wait: %s to %s.", client_wait_text(before),
                                client_wait_text(shorter->variant.scores)),
                            why_not_advised_text(advice, shorter)));
}

/* Adds a caveat for clusters with topics: a real one may recover more slowly than the
 * simulation. */
static void add_simulation_limits_line(const struct explain *explain, struct lines *lines)
{
    const struct scenario *scenario = explain->run->scenario;
    if (scenario->elector && scenario->item_count)
        lines_add(
            lines, "limits",
            is_brief(explain)
                ? "Rebalances and log recovery are not simulated, and can add minutes."
                : "raftsim does not simulate rebalances or per-partition work such as log "
                  "recovery. With "
                  "many partitions or consumer groups, a real cluster can take minutes longer.");
}

/* Compares the run's rate of leader changes with the rate measured on the real cluster. The run
 * explains the real changes only if the rates are similar. Returns false if the scenario gives no
 * measurement. */
static bool compare_with_real_cluster(const struct run *run, struct lines *lines)
{
    const struct scenario *scenario = run->scenario;
    if (!scenario->measured.leader_changes)
        return false;
    const struct change_rates rates = results_of_run(run).rates;
    uint64_t over_ns = scenario->measured.over_ns;
    lines_add(lines, "measured",
              str("The real cluster had %s%s, and this run had %s in %s. %s",
                  str_counted(scenario->measured.leader_changes, "leader change"),
                  IF(over_ns, " in %s", str_duration(over_ns)),
                  str_count(rates.simulated.changes.hits), str_duration(run->duration_ns),
                  rates_text(&rates)));
    return true;
}

static void list_preventions(const struct explain *explain, const struct advice *advice,
                             struct lines *lines)
{
    for (size_t i = 0; i < advice->preventions.count && advice->before.scores->decided; i++) {
        const struct fix *fix = &advice->preventions.items[i];
        lines_add(lines, "prevent", str("%s. %s", fix->does, fix_effect_text(advice, fix)));
        add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
    }
}

static bool advises_shorter_timeout(const struct advice *advice)
{
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        if (fix->helps && (fix->shortens || fix->effort == EFFORT_SHORTER))
            return true;
    }
    return false;
}

struct lines advice_lines(const struct explain *explain, const struct advice *advice)
{
    struct lines lines = {0};
    const struct fix *fixes = advice->fixes.items;
    bool any = advice->fixes.count && is_advised(fixes);
    bool warned = warn_of_lost_entries(explain, &lines);
    warned |= compare_with_real_cluster(explain->run, &lines);
    if (advice->is_ordinary_failover && explain->run->account.harms) {
        lines_add(&lines, "scenario",
                  str("Correct the scenario first: this run %s.",
                      harm_at(account_most_serious(&explain->run->account))->predicate));
        warned = true;
    }
    if (advice->buggy)
        lines_add(&lines, "the code",
                  str("Fix %s first. raftsim tried no other settings, because they would only hide "
                      "the bug.",
                      advice->buggy));
    if (!advice->before.tried && !advice->buggy)
        add_simulation_limits_line(explain, &lines);
    if (!advice->before.tried || advice->buggy)
        return lines;
    if (advice->subject == ADVISED_FAULT_FREE)
        lines_add(
            &lines, "long run",
            str("%s. The advice is based on that fault-free run.", fault_free_run_text(advice)));
    if (advice->subject == ADVISED_BEGINNING)
        lines_add(&lines, "long run",
                  str("The advice is based on the first %s of the run.",
                      str_duration(advice->scenario.duration_ns)));
    const struct fix_kind *safer = any ? NULL : suggest_risk_reducing_action(advice, &lines);
    bool brief = is_brief(explain) && (any || advice->is_ordinary_failover);
    if (advice->is_ordinary_failover && !warn_of_rare_delays(advice, &lines) && !warned) {
        lines_add(&lines, any ? "ordinary" : "nothing", no_harm_text(explain->run, advice, any));
        if (!any && system_can_set_election_timeout(advice->scenario.preset))
            lines_add_hint(&lines,
                           "Run `raftsim tune` to check whether shorter timeouts are safe.");
    }
    if (any)
        list_confirmed_fixes(explain, advice, &lines);
    struct fixes shown = {0};
    bool conflicts = add_essential_trade_offs(explain, advice, !(any && brief), &shown, &lines);
    if (any || (!safer && !conflicts && !advice->is_ordinary_failover))
        add_line_if_no_setting_helps(advice, &shown, &lines);
    add_hindsight_line(explain, advice, &lines);
    if (!is_brief(explain) && advice->objective_seeds)
        lines_add(&lines, "checked",
                  str("The objectives were checked on %s.",
                      str_counted(advice->objective_seeds, "seed")));
    if (advice->is_ordinary_failover)
        add_simulation_limits_line(explain, &lines);
    const struct fix_kind *listed = safer;
    if (brief ? advice->trials.goal.harm == HARM_data_lost : !safer)
        listed = add_tempting_fixes(explain, advice, &shown, &lines);
    if (!is_brief(explain)) {
        list_unhelpful_fixes(advice, listed, &lines);
        list_preventions(explain, advice, &lines);
    }
    if (advice->why_not_shorter)
        lines_add(&lines, "not tried",
                  str("%s %s",
                      advises_shorter_timeout(advice)
                          ? "Shortening the other server timeouts is not advised."
                          : "Shorter server timeouts are not advised.",
                      brief ? "Use -v to see why." : advice->why_not_shorter));
    if (advice->untried && advice->before.scores[0].decided) {
        lines_add(&lines, "not tried",
                  str("raftsim skipped %s because the run is long.",
                      str_counted(advice->untried, "change")));
        lines_add_hint(&lines, "Raise --runs to try more.");
    }
    return lines;
}
