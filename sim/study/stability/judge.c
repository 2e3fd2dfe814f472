/* Compares two measurements of stability, and writes them as words and JSON. */
#include <math.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/observe/judge/stall.h"
#include "sim/study/stability/stability.h"

#define LEAST_PAUSE_SHARE 0.85

static const struct {
    const char *key, *label, *title;
} names[STABILITY_FIGURES] = {
    {"pause_ms", "longest pause survived", "the longest pause that the leader survives"},
    {"terms_under_cut", "new terms with one link cut",
     "the number of terms that begin while one link is cut"},
    {"first_term_share", "won in first term", "the share of elections won in the first term"},
};

const char *stability_label(enum stability_figure figure)
{
    return names[figure].label;
}

const char *stability_amount(enum stability_figure figure, const struct stability *side)
{
    double value = side->figures[figure].value;
    return figure == STABILITY_PAUSE ? str_span_ms(value)
           : figure == STABILITY_CUT ? str_number(value, 1)
                                     : str("%.0f %%", 100 * value);
}

static const char *describe_move(enum stability_figure figure, const struct stability sides[2])
{
    return str("%s goes from %s to %s", names[figure].title, stability_amount(figure, sides),
               stability_amount(figure, sides + 1));
}

const char *describe_stability(const struct stability *before, const struct stability *now)
{
    struct strs parts = {0};
    bool has_any = false;
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++)
        has_any |= now->figures[i].runs > 0;
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        bool moved = before && before->figures[i].runs &&
                     strcmp(stability_amount(i, before), stability_amount(i, now)) != 0;
        if (now->figures[i].runs)
            strs_add(&parts, str("%s: %s%s", names[i].label,
                                 IF(moved, "%s → ", stability_amount(i, before)),
                                 stability_amount(i, now)));
        else if (now->figures[i].why_not)
            strs_add_once(&parts, str("not measured%s: %s", IF(has_any, " (%s)", names[i].label),
                                      now->figures[i].why_not));
    }
    return strs_join(parts, "; ");
}

/* ---- the verdict ---- */

static uint32_t count_possible_leaders(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t id = 0; (id = raft_set_next(&scenario->members.voters, id));)
        count += node_may_lead(scenario, id) && scenario->nodes[id].start != NODE_NEVER;
    return count;
}

/* Returns what B's timers alone would leave of A's pause. They may take a share of it or a fixed
 * time, and any voter may lead, so this is the least of those. */
static double pause_left_by_timers(const struct scenario *const plans[2], double pause_ms)
{
    if (!tightens_timers(plans[0], plans[1]))
        return pause_ms;
    if (!scenario_runs_user_raft(plans[1])) /* only the timers can have changed it */
        return 0;
    double least_ms = pause_ms;
    for (uint32_t a = 0, b = 0; (a = raft_set_next(&plans[0]->members.voters, a)) &&
                                (b = raft_set_next(&plans[1]->members.voters, b));) {
        double old_ms = value_ms(tolerated_pause_ns(plans[1], &plans[0]->nodes[a].options)).number,
               new_ms = value_ms(tolerated_pause_ns(plans[1], &plans[1]->nodes[b].options)).number;
        least_ms = fmin(least_ms, pause_ms - (old_ms - new_ms));
        least_ms = fmin(least_ms, old_ms > 0 ? pause_ms * new_ms / old_ms : 0);
    }
    return least_ms;
}

/* A mean must also move by more than chance explains: a cluster without pre-vote begins one term
 * more or less on other seeds. Further terms that depose no further leader do no harm. */
static bool is_worse(enum stability_figure figure, const struct scenario *const plans[2],
                     const struct stability sides[2])
{
    const struct stability_value a = sides[0].figures[figure], b = sides[1].figures[figure];
    if (!a.runs || !b.runs)
        return false;
    bool has_same_voters =
        raft_set_count(&plans[0]->members.voters) == raft_set_count(&plans[1]->members.voters) &&
        count_possible_leaders(plans[0]) == count_possible_leaders(plans[1]);
    double weight = 1 / (double)a.runs + 1 / (double)b.runs, mean = (a.value + b.value) / 2;
    if (figure == STABILITY_CUT)
        return b.value - a.value >= fmax(1, 3 * sqrt(mean * weight)) &&
               b.leaders - a.leaders >= 0.5;
    if (figure == STABILITY_PAUSE)
        return has_same_voters &&
               b.value < LEAST_PAUSE_SHARE * pause_left_by_timers(plans, a.value);
    return has_same_voters && shortest_election_ns(plans[0]) == shortest_election_ns(plans[1]) &&
           a.value - b.value >= fmax(0.0999, 2.58 * sqrt(mean * (1 - mean) * weight));
}

/* Shorter timers are a trade-off, unless the cluster can no longer bear ordinary delays. */
static void judge_shorter_timers(struct stability_change *change, bool is_vetoed,
                                 const struct stability_request *request)
{
    const struct stability *sides = change->sides;
    const struct stability_value pause = sides[1].figures[STABILITY_PAUSE];
    /* The next step is the shortest pause that is known to cause an election. */
    bool is_too_short =
        pause.runs && pause.value < sides[0].figures[STABILITY_PAUSE].value &&
        round(pause.value * STABILITY_PAUSE_STEP) * NS_PER_MS <= (double)request->stall_ns;
    if (!request->accepts_timers && (is_too_short || is_vetoed))
        change->gate = VERDICT_UNDECIDED;
    change->words = SENTENCES(
        IF(is_vetoed && !is_too_short, "The measured delays are too long for the new timers."),
        IF(pause.runs && sides->figures[STABILITY_PAUSE].runs, "With the new timers, %s%s.",
           describe_move(STABILITY_PAUSE, sides),
           IF(is_too_short, ", which is below %s (--stall)", str_duration(request->stall_ns))));
}

struct stability_change stability_compare(const struct scenario *const plans[2],
                                          const struct stability *saved, const char *veto,
                                          const struct stability_request *request)
{
    struct stability_change change = {.gate = VERDICT_PASS, .words = ""};
    struct stability *const sides = change.sides;
    bool code_may_differ = saved && scenario_runs_user_raft(plans[1]);
    if (request->figures && (code_may_differ || stability_may_differ(plans[0], plans[1]))) {
        sides[0] = saved ? *saved : stability_measure(plans[0], request);
        sides[1] = stability_measure(plans[1], request);
    }
    if (tightens_timers(plans[0], plans[1]))
        judge_shorter_timers(&change, *veto && !delays_are_placeholders(plans[0]), request);
    const struct stability_value *pause = &sides[1].figures[STABILITY_PAUSE];
    change.warns = pause->runs && !shortens_timeouts(plans[0], plans[1]) &&
                   tightens_timers(plans[0], plans[1]) &&
                   pause->value < LEAST_PAUSE_SHARE * sides[0].figures[STABILITY_PAUSE].value;
    struct strs losses = {0};
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        if (is_worse(i, plans, sides)) {
            strs_add(&losses, describe_move(i, sides));
        } else if (sides[0].figures[i].runs && sides[1].figures[i].failed) {
            change.gate = VERDICT_UNDECIDED;
            change.words = str("Stability can no longer be measured, because %s.",
                               sides[1].figures[i].why_not);
        }
    }
    if (losses.count) {
        change.gate = VERDICT_EXPECTATION;
        change.words = str("Leaders are less stable: %s.", strs_and(losses));
    }
    if (stability_verdict(&sides[1]) < change.gate || (!losses.count && *sides[1].failure.why)) {
        change.gate = stability_verdict(&sides[1]);
        change.words = str("%s.", str_capital(sides[1].failure.why));
    }
    return change;
}

/* ---- JSON ---- */

cJSON *stability_to_json(const struct stability *stability)
{
    cJSON *object = NULL;
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        const struct stability_value one = stability->figures[i];
        if (one.runs || one.why_not)
            object = ADD_KEYS(
                object ? object : cJSON_CreateObject(),
                KEY(names[i].key,
                    OBJECT(KEY_OR_NULL(one.runs, "value", one.value), KEY("runs", one.runs),
                           KEY_IF(one.runs && i == STABILITY_CUT, "new_leaders", one.leaders),
                           KEY_IF(!one.runs, "why_not", one.why_not))));
    }
    return *stability->failure.why ? ADD_KEYS(object, KEY("failure", stability->failure.why))
                                   : object;
}

cJSON *stability_sides_to_json(const struct stability sides[2])
{
    cJSON *b = stability_to_json(&sides[1]);
    return b ? OBJECT(KEY("a", stability_to_json(&sides[0])), KEY("b", b)) : NULL;
}

struct stability stability_from_json(const cJSON *object)
{
    struct stability stability = {0};
    for (enum stability_figure i = 0; i < STABILITY_FIGURES; i++) {
        const cJSON *one = json_member(object, names[i].key);
        double runs = cJSON_GetNumberValue(json_member(one, "runs")),
               value = cJSON_GetNumberValue(json_member(one, "value"));
        if (runs >= 1 && runs < UINT32_MAX && value >= 0)
            stability.figures[i] = (struct stability_value){
                (uint64_t)runs, .value = value,
                .leaders = fmax(0, cJSON_GetNumberValue(json_member(one, "new_leaders")))};
    }
    return stability;
}
