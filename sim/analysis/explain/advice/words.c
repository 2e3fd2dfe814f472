/* Writes the sentences that present the cause and the advice. */
#include <ctype.h>
#include <string.h>

#include "sim/analysis/batch/shorter.h"
#include "sim/analysis/explain/advice/advice.h"
#include "sim/analysis/explain/cause.h"
#include "sim/scenario/epochs.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/tally.h"

/* ---- the cause ---- */

/* Appends how often the leader changed in the long run without faults. */
static void fault_free_run_text(const struct advice *advice, struct text *text)
{
    text_add(text, "Even without faults, this cluster changes its leader %u times in %s",
             advice->before.scores[0].changes, short_duration(advice->scenario.duration_ns).text);
}

void necessary_causes_text(const struct advice *advice, struct text *text)
{
    const struct lines *parts = &advice->necessary;
    if (!advice->before.tried || !advice->before.scores[0].decided ||
        (!parts->count && advice->subject <= SUBJECT_BEGINNING &&
         (advice->is_ordinary_failover || !advice->scenario.item_count)))
        return;
    if (advice->subject == SUBJECT_CLIENT_ADDED)
        text_add(text, "raftsim added a client that waits for its writes, and found a problem that "
                       "this run does not show. ");
    if (advice->subject == SUBJECT_FAULT_FREE) {
        fault_free_run_text(advice, text);
        text_add(text, ".%s", parts->count ? " " : "");
    }
    if (parts->count)
        text_add(text, advice->partly_known ? "Likely cause (not fully tested): " : "Cause: ");
    if (parts->count > 1)
        text_add(text, "a combination of ");
    for (uint32_t i = 0; i < parts->count; i++)
        text_add(text, "%s%s",
                 i == 0                  ? ""
                 : i + 1 == parts->count ? " and "
                                         : ", ",
                 text_of(&parts->items[i].text));
    if (parts->count == 1)
        text_add(text, ".");
    else if (parts->count)
        text_add(text, ". Avoiding %s would have largely prevented the problem.",
                 parts->count == 2 ? "either one" : "any one of them");
    else if (advice->partly_known)
        text_add(
            text,
            "The run is too long for raftsim to find the cause by removing faults one at a time.");
    else if (advice->needs_faults)
        text_add(text,
                 "Cause: the combination of faults. Removing any single fault is not enough.");
    else if (advice->needs_no_fault && advice->subject != SUBJECT_FAULT_FREE)
        text_add(
            text,
            "The faults in the timeline are not the cause: the problem also occurs without them.");
    else if (advice->subject != SUBJECT_FAULT_FREE)
        text_add(text, "raftsim could not trace the problem to a single fault or condition.");
}

/* ---- the advice ---- */

/* Formats a value of the quantity that advice tries to reduce, as a duration or a count. */
static struct short_text format_quantity_to_reduce(const struct goal *goal, uint64_t amount)
{
    return amount_is_time(goal) ? short_span(amount) : short_count(amount);
}

/* Returns the words that refer to the fix in a sentence. */
static const char *changes_phrase(const struct fix *fix)
{
    return fix->second ? "both changes" : "this change";
}

/* Appends the run's value of the quantity that advice tries to reduce: a duration or a count. Puts
 * "at least" before the duration of an outage that had not ended. */
static void append_quantity_to_reduce(const struct goal *goal, const struct score *score,
                                      struct text *text)
{
    bool open = goal->harm != HARM_COUNT && harm_at(goal->harm)->kind == HARM_STATE &&
                harms_have(score->harms, goal->harm);
    text_add(text, "%s%s", open && amount_is_time(goal) ? "at least " : "",
             format_quantity_to_reduce(goal, problem_size_to_show(goal, score)).text);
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

/* Adds a sentence that compares this run with and without the fix. */
static void fix_effect_text(const struct advice *advice, const struct fix *fix, struct text *text)
{
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    const struct goal *goal = &advice->trials.goal;
    if (broke_safety_rule(after) || broke_safety_rule(before) || goal->harm == HARM_safety) {
        const struct score *broken = broke_safety_rule(after) ? after : before;
        text_add(text, " With %s, the run %s%s.", changes_phrase(fix),
                 broke_safety_rule(after) ? "" : "no longer ",
                 broken->library_failed ? "ends with a failure in your code"
                                        : "violates a safety rule");
        return;
    }
    if (fix->judgement.other_roles) {
        text_add(text, " On this seed a fault then misses the leader, so the run does not count.");
        return;
    }
    if (is_gain_hidden_by_earlier_outage(advice, fix)) {
        text_add(text, " With %s, the run no longer ends in an outage.", changes_phrase(fix));
        return;
    }
    text_add(text, " In this run, %s goes from ",
             translate_raft_terms(&advice->scenario, goal_quantity_name(goal)).text);
    append_quantity_to_reduce(goal, before, text);
    text_add(text, " to ");
    append_quantity_to_reduce(goal, after, text);
    if (after->terms != before->terms && goal->gauge != GAUGE_TERMS)
        text_add(
            text, ", with %s instead of %u",
            short_counted(after->terms, translate_raft_terms(&advice->scenario, "term").text).text,
            before->terms);
    text_add(text, ".");
}

/* Appends a sentence on how the fix did in the other reruns. These use other seeds, or, for a
 * safety violation, faults that are shifted in time. */
static void append_result_of_other_reruns(const struct advice *advice, const struct fix *fix,
                                          struct text *text)
{
    const struct fix_result *judgement = &fix->judgement;
    const struct trials *trials = &advice->trials;
    const struct short_text before =
                                format_quantity_to_reduce(&trials->goal, judgement->median_before),
                            after = format_quantity_to_reduce(&trials->goal, judgement->median);
    if (trials->goal.harm == HARM_safety)
        text_add(text,
                 " raftsim tried %u more runs with the faults shifted by up to %s. The problem "
                 "occurred in %s of them before the fix, and in none after it.",
                 trials->count - 1, short_span(trials->moved_ns).text,
                 judgement->better == trials->count - 1 ? "all"
                 : judgement->better                    ? short_count(judgement->better).text
                                                        : "none");
    else if (!judgement->seeds)
        text_add(text, " The problem did not occur with %s, so the improvement may be luck.",
                 short_counted(trials->count - 1, "other seed").text);
    else if (is_gain_hidden_by_earlier_outage(advice, fix))
        text_add(text, " The fix also helps on %u of %s.", judgement->better,
                 short_counted(judgement->seeds, "other seed").text);
    else if (judgement->other_roles)
        text_add(text, " On %s, %s goes from %s to %s (median).",
                 short_counted(judgement->seeds, "other seed").text,
                 translate_raft_terms(&advice->scenario, goal_quantity_name(&trials->goal)).text,
                 before.text, after.text);
    else if (judgement->seeds == 1)
        text_add(text, " With one other seed, it goes from %s to %s.", before.text, after.text);
    else if (judgement->better == judgement->seeds)
        text_add(text,
                 " The fix was confirmed on %u other seeds, where the median goes from %s to %s.",
                 judgement->seeds, before.text, after.text);
    else
        text_add(text, " The fix helps on %u of %u other seeds: the median goes from %s to %s.",
                 judgement->better, judgement->seeds, before.text, after.text);
}

/* Appends sentences on the harm that remains with the fix, and on what the fix costs. */
static void append_drawbacks(const struct fix *fix, struct text *text, struct lines *lines)
{
    const char *first = fix->kind->price, *second = fix->second ? fix->second->price : NULL;
    if (fix->judgement.left != HARM_COUNT)
        text_add(text, " Even with %s, most runs %s.", changes_phrase(fix),
                 harm_at(fix->judgement.left)->predicate);
    if (first || second)
        text_add(text, " Cost: %s%s%s.", first ? first : "", first && second ? "; " : "",
                 second ? second : "");
    if (fix->traits & TUNABLE)
        lines_add_hint(lines, "Check with `raftsim tune`.");
}

/* Appends the fix's settings in parentheses: in the real system's terms if known, or else as a
 * --set override if that is short. */
static void append_fix_settings(const struct advice *advice, const struct fix *fix,
                                struct text *text)
{
    enum { SHORT = 60 };
    if (fix->names_version)
        text_add(text, " (%s)", fix->own);
    else if (*fix->own)
        text_add(text, " (%s%s%s)", advice->scenario.preset ? advice->scenario.preset : "",
                 advice->scenario.preset ? ": " : "", fix->own);
    else if (fix->variant.count == 1 && strlen(fix->variant.sets[0]) < SHORT &&
             !(fix->traits & REMOVES_FAULTS) && !strstr(fix->variant.sets[0], "timeline["))
        text_add(text, " (%s)", fix->variant.sets[0]);
}

/* Appends the fix's instruction, such as "Turn pre-vote on (etcd-3.4: pre-vote = true)". fix->does
 * has the form "instruction: reason". Returns the part that was not appended, from the colon on, or
 * "" if there is none. */
static const char *append_instruction(const struct advice *advice, const struct fix *fix,
                                      struct text *text)
{
    const char *why = fix->does + (fix->second ? strlen(fix->does) : strcspn(fix->does, ":"));
    text_bytes(text, fix->does, (size_t)(why - fix->does));
    append_fix_settings(advice, fix, text);
    return why;
}

/* Adds the fix's instruction, why it works, and its effect on this run. */
static void describe_fix(const struct advice *advice, const struct fix *fix, struct text *text)
{
    fix_reason_text(append_instruction(advice, fix, text), text);
    text_add(text, ".");
    fix_effect_text(advice, fix, text);
}

/* Adds a numbered line with the fix, its results and its drawbacks, and a command to try it. */
static void add_advised_fix_lines(const struct explain *explain, const struct advice *advice,
                                  const struct fix *fix, struct lines *lines)
{
    char label[16];
    snprintf(label, sizeof label, "%u", (uint32_t)(fix - advice->fixes.items) + 1);
    struct text *text = lines_add(lines, label);
    describe_fix(advice, fix, text);
    append_result_of_other_reruns(advice, fix, text);
    append_drawbacks(fix, text, lines);
    add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
}

/* Adds the best configuration change to the short explanation, because the best fix overall may be
 * beyond the user's control. */
static void add_best_setting_lines(const struct explain *explain, const struct advice *advice,
                                   struct lines *lines)
{
    const struct fix *best = advice->fixes.items, *fix = best, *end = best + advice->fixes.count;
    while (fix < end && !(fix->helps && fix->is_setting))
        fix++;
    if (fix == best || fix == end)
        return;
    struct text *text = lines_add(lines, "setting");
    append_instruction(advice, fix, text);
    text_add(text, ".");
    fix_effect_text(advice, fix, text);
    if (!fix->judgement.seeds || fix->judgement.other_roles)
        append_result_of_other_reruns(advice, fix, text);
    append_drawbacks(fix, text, lines);
    add_rerun_command_line(explain, &advice->staging, &fix->variant, lines);
}

/* Appends a line about a tempting fix, and why it is not advised. For example, longer timeouts can
 * stop elections without helping clients. Returns that fix's kind, so that the caller does not list
 * the fix again, or NULL if there is no such fix. Settings that would have saved lost data each get
 * a line, and are not returned. */
static const struct fix_kind *add_trade_off_lines(const struct advice *advice, struct lines *lines)
{
    const struct score *before = advice->before.scores;
    const struct fix *best = advice->fixes.items;
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        const struct fix_result *judgement = &fix->judgement;
        bool saves_data = advice->trials.goal.harm == HARM_data_lost &&
                          fix->effort == EFFORT_SETTING && !fix->second;
        bool gains = judgement->level == LEVEL_GONE &&
                     (!best->helps || best->judgement.level != LEVEL_GONE ||
                      ((judgement->single_voter || saves_data) && fix->effort < best->effort));
        bool trades = judgement->added != HARM_COUNT && judgement->added > advice->trials.goal.harm;
        bool steadies = fix->lengthens && before->changes >= 2 && !fix->variant.scores->changes;
        if (fix->helps && fix->lengthens)
            return NULL;
        if (fix->helps ||
            !(*fix->loss || *fix->fatal_zone || (gains && (trades || judgement->single_voter)) ||
              (steadies && judgement->level == LEVEL_SAME)))
            continue;
        struct text *text = lines_add(lines, "trade-off");
        text_add(text, saves_data ? "Consider this only if data matters more than availability. "
                                  : "raftsim does not advise the following change. ");
        describe_fix(advice, fix, text);
        if (*fix->loss)
            text_add(text, " But across all seeds the result is worse: %s.", fix->loss);
        else if (*fix->fatal_zone)
            text_add(text, " But the cluster would not survive the loss of %s.", fix->fatal_zone);
        else if (judgement->single_voter)
            text_add(text,
                     " But the cluster then has a single voter and cannot survive any failure.");
        else if (gains && trades)
            text_add(text, " But the change caused a less serious problem: more runs %s.",
                     harm_at(judgement->added)->predicate);
        else
            text_add(
                text,
                " The change prevents the elections, but clients wait for the old leader instead.");
        /* for lost data, keep looping to list every setting that would have saved it */
        if (!saves_data)
            return fix->kind;
    }
    return NULL;
}

/* Appends a line about the best fix that is rejected only because it misses an objective. Returns
 * false if there is none. */
static bool add_objective_conflict_line(const struct explain *explain, const struct advice *advice,
                                        struct lines *lines)
{
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        if (!*fix->misses)
            continue;
        const struct objective_answers answers = run_objectives(explain->run);
        const struct objective_answer *beyond = objectives_find_beyond_limit(&answers);
        struct text *text = lines_add(lines, "trade-off");
        text_add(text, "The following change helps");
        if (beyond && !strstr(fix->misses, beyond->objective->text))
            text_add(text, " this run, which is outside %s %s", beyond->objective->text,
                     beyond->limit->text);
        text_add(text, ", but is not advised because it misses the objective %s. ", fix->misses);
        describe_fix(advice, fix, text);
        return true;
    }
    return false;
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
        text_add(lines_add(lines, "less risk"),
                 "%s. That prevented the violation in %u of %s, but is no guarantee: back up the "
                 "data first.",
                 fix->does, judgement->better, short_counted(judgement->seeds, "other run").text);
        return fix->kind;
    }
    return NULL;
}

/* Returns true if the fix may help, and so must not be listed among the changes that did not help.
 * An operator's intervention during the incident always counts, whatever its rating. The rating may
 * reflect only the longest wait, and an intervention that is too late for that wait can still
 * prevent later waits. */
static bool may_help(const struct advice *advice, const struct fix *fix)
{
    return fix->judgement.level != LEVEL_SAME || fix->judgement.other_faults ||
           fix->effort == EFFORT_RESCUE ||
           (advice->before.scores[0].missed && fix->variant.tried &&
            !fix->variant.scores[0].missed);
}

/* Appends a line that lists the fixes that did not help. Leaves out fixes of the kind `traded`,
 * which already have their own line. */
static void list_unhelpful_fixes(const struct advice *advice, const struct fix_kind *traded,
                                 struct lines *lines)
{
    struct text tried = {0};
    bool several = false;
    for (size_t i = 0; i < advice->fixes.count; i++) {
        const struct fix *fix = &advice->fixes.items[i];
        bool skip = fix->second || fix->kind == traded || may_help(advice, fix);
        for (size_t k = 0; k < i; k++)
            skip |= advice->fixes.items[k].kind == fix->kind;
        if (skip)
            continue;
        const char *does = *fix->kind->does && strstr(fix->does, fix->kind->does + 1)
                               ? fix->kind->does
                               /* prefer the generic text, which has no "If ..., " prefix */
                               : fix->does;
        several = tried.count > 0;
        text_add(&tried, "%s%c%.*s", several ? "; " : "", tolower((unsigned char)*does),
                 (int)strcspn(does + 1, ":"), does + 1);
    }
    if (tried.count)
        text_add(lines_add(lines, "no help"), "%s did not help: %s.",
                 several ? "These changes" : "This change", text_of(&tried));
    text_close(&tried);
}

/* If rare delays would depose healthy leaders too often, appends a warning and returns true. The
 * rate is estimated separately from the explained run, because even a long run can miss a delay
 * that occurs once per week. */
static bool warn_of_rare_delays(const struct advice *advice, struct lines *lines)
{
    struct text why = {0};
    bool at_risk = has_too_many_needless_elections(&advice->scenario, &why);
    if (at_risk)
        text_add(lines_add(lines, "risk"),
                 "This failover was normal, but rare delays can depose a healthy leader. %s Remove "
                 "these delays, for example with a dedicated disk, and do not shorten any timeout.",
                 text_of(&why));
    text_close(&why);
    return at_risk;
}

/* Adds a line that says why no fix is advised: the failovers were normal, the run did not finish,
 * or no change helped. */
static void explain_why_no_fix(const struct advice *advice, struct lines *lines)
{
    const char *preset = advice->scenario.preset;
    struct text *text = lines_add(
        lines,
        advice->is_ordinary_failover && advice->before.scores[0].losses <= 2 ? "nothing" : "none");
    uint32_t losses = advice->before.scores[0].losses;
    if (advice->is_ordinary_failover && losses > 2)
        text_add(text,
                 "Each failover was normal, but the cluster lost its leader %s. Only preventing "
                 "those losses would help.",
                 short_counted(losses, "time").text);
    else if (advice->is_ordinary_failover)
        text_add(text, "Nothing is wrong%s.",
                 losses > 1 ? " with the elections: no outage was longer than a normal failover"
                 : losses || advice->trials.goal.gauge == GAUGE_WAIT
                     ? ": the impact was no worse than a normal failover"
                     : ": the first election took no longer than usual");
    else if (!advice->before.scores[0].decided)
        text_add(text, "raftsim cannot tell, because the run did not reach its end.");
    else
        text_add(text,
                 "raftsim found no change that reduces this problem without causing another.");
    if (advice->is_ordinary_failover && losses <= 2 && system_can_set_election_timeout(preset))
        lines_add_hint(lines, "Run `raftsim tune` to check whether shorter timeouts are safe.");
    if (!advice->is_ordinary_failover && !system_has_settings(preset))
        text_add(text, " %s has no configurable Raft settings.", preset);
}

/* Adds a caveat for clusters with topics: a real one may recover more slowly than the
 * simulation. */
static void add_simulation_limits_line(const struct explain *explain, struct lines *lines)
{
    const struct scenario *scenario = explain->run->scenario;
    if (scenario->elector && scenario->item_count)
        text_add(
            lines_add(lines, "limits"),
            "raftsim does not simulate rebalances or per-partition work such as log recovery. With "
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
    struct text *text = lines_add(lines, "measured");
    text_add(text, "The real cluster had %s leader change%s",
             short_count(scenario->measured.leader_changes).text,
             scenario->measured.leader_changes == 1 ? "" : "s");
    if (scenario->measured.over_ns)
        text_add(text, " in %s", short_duration(scenario->measured.over_ns).text);
    text_add(text, ", and this run had %s in %s. ", short_count(rates.simulated.changes.hits).text,
             short_duration(run->duration_ns).text);
    text_add(text, "%s", rates_text(&rates));
    return true;
}

void advice_lines(const struct explain *explain, const struct advice *advice, struct lines *lines)
{
    const struct fix *fixes = advice->fixes.items;
    bool any = advice->fixes.count && fixes[0].helps, missed = false;
    bool warned = warn_of_lost_entries(explain, lines);
    warned |= compare_with_real_cluster(explain->run, lines);
    if (advice->is_ordinary_failover && explain->run->account.harms) {
        text_add(lines_add(lines, "scenario"), "Correct the scenario first: this run %s.",
                 harm_at(account_most_serious(&explain->run->account))->predicate);
        warned = true;
    }
    if (advice->buggy)
        text_add(
            lines_add(lines, "the code"),
            "Fix %s first. raftsim tried no other settings, because they would only hide the bug.",
            advice->buggy);
    if (!advice->before.tried && !advice->buggy)
        add_simulation_limits_line(explain, lines);
    if (!advice->before.tried || advice->buggy)
        return;
    if (advice->subject == SUBJECT_FAULT_FREE) {
        struct text *text = lines_add(lines, "long run");
        fault_free_run_text(advice, text);
        text_add(text, ". The advice is based on that fault-free run.");
    }
    if (advice->subject == SUBJECT_BEGINNING)
        text_add(lines_add(lines, "long run"), "The advice is based on the first %s of the run.",
                 short_duration(advice->scenario.duration_ns).text);
    const struct fix_kind *safer = any ? NULL : suggest_risk_reducing_action(advice, lines);
    bool conflicts = !any && !advice->is_ordinary_failover &&
                     add_objective_conflict_line(explain, advice, lines);
    if (!any && !safer && !conflicts &&
        !(advice->is_ordinary_failover && (warn_of_rare_delays(advice, lines) || warned)))
        explain_why_no_fix(advice, lines);
    else if (any && advice->is_ordinary_failover)
        text_add(lines_add(lines, "ordinary"),
                 "The impact was no worse than a normal failover, but you can still reduce it.");
    bool brief = any && is_brief(explain);
    for (size_t i = 0; i < (brief ? 1 : advice->fixes.count) && fixes[i].helps; i++) {
        add_advised_fix_lines(explain, advice, &fixes[i], lines);
        missed |= fixes[i].variant.scores[0].missed;
    }
    if (brief)
        add_best_setting_lines(explain, advice, lines);
    else if (any)
        add_objective_conflict_line(explain, advice, lines);
    if (missed && !advice->before.scores[0].missed)
        text_add(lines_add(lines, "expected"),
                 "If you apply a fix, you may need to update the scenario's checks.");
    if (advice->is_ordinary_failover) {
        add_simulation_limits_line(explain, lines);
        return;
    }
    if (!brief)
        list_unhelpful_fixes(advice, safer ? safer : add_trade_off_lines(advice, lines), lines);
    else if (advice->trials.goal.harm == HARM_data_lost)
        add_trade_off_lines(advice, lines);
    if (advice->why_not_shorter.count)
        text_add(lines_add(lines, "not tried"), "Shorter server timeouts are not advised. %s",
                 brief ? "Use -v to see why." : text_of(&advice->why_not_shorter));
    if (advice->untried && advice->before.scores[0].decided) {
        text_add(lines_add(lines, "not tried"), "raftsim skipped %s because the run is long.",
                 short_counted(advice->untried, "change").text);
        lines_add_hint(lines, "Raise --runs to try more.");
    }
}
