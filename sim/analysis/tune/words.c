/* The reasons, in words. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/batch/shorter.h"
#include "sim/analysis/sweep/page.h"
#include "sim/analysis/tune/report.h"
#include "sim/base/quantity.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/objectives.h"

struct short_text timeout_words(const struct raft_options *timers)
{
    uint64_t unit_ns = timer_unit_ns(timers);
    struct short_text high = short_duration(timers->election_max * unit_ns), text;
    struct short_text low = short_duration(timers->election_min * unit_ns);
    if (timers->election_min == timers->election_max)
        return low;
    const char *unit = strchr(low.text, ' ');
    bool same = strcmp(unit, strchr(high.text, ' ')) == 0;
    snprintf(text.text, sizeof text.text, "%.*s-%.20s", same ? (int)(unit - low.text) : 15,
             low.text, high.text);
    return text;
}

static const struct candidate *chosen_of(const struct tune *tune)
{
    return &tune->candidates[tune->chosen];
}

const char *chosen_label(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    return chosen->present ? "now" : chosen->flaw == FLAW_NONE ? "recommended" : "nearest";
}

struct short_text split_percent(const struct candidate *candidate)
{
    if (!candidate->crashes)
        return (struct short_text){"-"};
    return short_number(100 * (double)candidate->split / (double)candidate->crashes, 1);
}

void add_flaw(const struct tune *tune, const struct candidate *one, struct text *text)
{
    if (one->flaw == FLAW_NONE)
        return;
    if (one->flaw == FLAW_VETOED) {
        text_add(text, "%s", one->veto);
        return;
    }
    if (one->flaw == FLAW_FLOOR) {
        timeout_is_below_recommended(tune->scenario, least_timeout_ns(&one->timers), text);
        return;
    }
    if (one->flaw == FLAW_UNPLANNED || one->flaw == FLAW_UNKNOWN) {
        text_add(text, "A timeout of %s ", timeout_words(&one->timers).text);
        text_add(text, "%s", needless_text(&one->needless, true));
        return;
    }
    text_add(text, "At %s, ", timeout_words(&one->timers).text);
    if (one->flaw == FLAW_HARM && !one->adds) {
        text_add(text, "some runs are undecided, for example because a fault starts before the "
                       "first leader is elected or the run ends too soon");
    } else if (one->flaw == FLAW_HARM) {
        text_add(text, "%s: %s",
                 tune->harms[harms_first_in_table(one->adds)].runs[1]
                     ? "an existing harm gets worse"
                     : "a new harm appears",
                 harm_at(harms_first_in_table(one->adds))->title);
    } else if (one->flaw == FLAW_OBJECTIVE || one->flaw == FLAW_CHECK) {
        text_add(text, "the scenario misses %s (%s)", one->missed.name, one->missed.value);
    } else if (one->flaw == FLAW_UNDECIDED) {
        text_add(text, "raftsim cannot decide ");
        text_add(text, "%s",
                 objective_name_text(objectives_find(&one->objectives, OBJECTIVE_UNDECIDED)));
    } else if (one->flaw == FLAW_WORSE) {
        text_add(text, "the results are worse: %s", one->loss);
    } else if (one->flaw == FLAW_REFUSED) {
        text_add(text, "%s would not start", tune->scenario->preset);
    } else if (one->flaw == FLAW_UNENDED) {
        text_add(text, "some crashes leave no leader for %d timeouts%s", CRASH_TIMEOUTS,
                 tune->scenario->max_events ? ", or their runs were cut off by --max-events" : "");
    } else {
        text_add(text,
                 "a leader that pauses for %s is replaced (--stall). Garbage collection or a busy "
                 "host can cause such a pause",
                 short_duration(tune->demands.stall_ns).text);
    }
    text_add(text, ".");
}

/* Adds the requirement that rules a setting out, unless that is only `except`. */
static void add_requirement(const struct tune *tune, const struct candidate *one,
                            const char *except, struct text *text)
{
    enum flaw flaw = missed_demand(one, &tune->demands);
    if (flaw == FLAW_UNPLANNED || flaw == FLAW_UNKNOWN)
        text_add(text, NEEDLESS_OBJECTIVE " <= %s", per_month(tune->demands.a_day).text);
    else if (flaw == FLAW_FLOOR)
        text_add(text, "the minimum timeout of %s on these links", tune->scenario->preset);
    else if (flaw == FLAW_STALL)
        text_add(text, "surviving a pause of %s (--stall)",
                 short_duration(tune->demands.stall_ns).text);
    else if (one->flaw == FLAW_VETOED)
        text_add(text, "the rule against risky short timeouts");
    else if (strcmp(one->missed.name, except) != 0)
        text_add(text, "%s", one->missed.name);
}

/* Was it judged, and is that limit not among those that it misses? */
static bool is_known_to_meet(const struct candidate *one, const char *name)
{
    for (uint32_t i = 0; i < one->objectives.count; i++) {
        const struct objective_answers single = {.count = 1, .items = {one->objectives.items[i]}};
        if (strcmp(describe_first_missed_objective(&single).name, name) == 0)
            return false;
    }
    return (one->present || one->tried) && !*one->veto &&
           (!*one->missed.name || objectives_find(&one->objectives, OBJECTIVE_MISSED));
}

void add_conflict(const struct tune *tune, struct text *text)
{
    const struct candidate *end = tune->candidates + tune->count;
    const struct candidate *missing = tune->candidates;
    while (missing < end && !(*missing->missed.name && meets_demands(missing, &tune->demands)))
        missing++;
    if (chosen_of(tune)->flaw >= FLAW_UNDECIDED || missing == end)
        return;
    const char *name = missing->missed.name;
    struct text other = {0};
    for (const struct candidate *one = tune->candidates; one < end && !other.count; one++)
        if (is_known_to_meet(one, name))
            add_requirement(tune, one, name, &other);
    if (other.count) {
        text_add(text, "Two requirements conflict: %s, and %s.", name, text_of(&other));
    } else {
        text_add(text, "No acceptable timeout meets %s.", name);
        if (missing > tune->candidates)
            add_requirement(tune, missing - 1, name, &other);
        if (other.count)
            text_add(text, " Shorter timeouts conflict with %s.", text_of(&other));
    }
    if (chosen_of(tune)->flaw == FLAW_CHECK)
        text_add(text, " With the nearest setting, raftsim test %s until you relax sweep.expect.",
                 is_partly_checked(chosen_of(tune)) ? "may fail" : "fails");
    text_close(&other);
}

void add_harm(const struct tune *tune, struct text *text)
{
    enum harm_id id = harms_most_serious(tune_harms(tune), tune->outweighed);
    if (id == HARM_COUNT)
        return;
    const struct harm_change *harm = &tune->harms[id];
    text_add(text,
             "The scenario already shows %s: %s in %s of %s runs. This advice does not fix that "
             "problem. To see its cause, run raftsim explain with --seed %" PRIu64 ".",
             harm->unexpected ? "harm" : "expected harm", harm_at(id)->title,
             short_count(harm->runs[1]).text, short_count(tune->whole_runs).text, harm->seed);
}

void add_why_not_shorter(const struct tune *tune, struct text *text)
{
    const struct candidate *chosen = chosen_of(tune), *shortest = tune->candidates, *flawed = NULL;
    const struct candidate *between = NULL;
    if (!system_can_set_election_timeout(tune->scenario->preset)) {
        text_add(text, "Timeouts are not configurable in %s.", tune->scenario->preset);
        return;
    }
    if (tune->placeholders && chosen == shortest) {
        text_add(text, "Shorter timeouts were not tried, because the delays were not measured.");
        return;
    }
    for (const struct candidate *one = shortest; one < chosen; one++) {
        if (one->present || least_timeout_ns(&one->timers) >= least_timeout_ns(&chosen->timers))
            continue;
        between = flaw_passes(one->flaw) && one->flaw >= chosen->flaw ? one : NULL;
        if (!between)
            flawed = one;
    }
    if (!flawed && shortest < chosen && shortest->flaw != FLAW_NONE)
        flawed = shortest;
    if (flawed) {
        add_flaw(tune, flawed, text);
        text_add(text, " ");
    }
    if (between)
        text_add(text, "A timeout of %s gains less than 25 %% and leaves less margin. ",
                 timeout_words(&between->timers).text);
    if (!flawed && is_system_limit(tune->scenario, &shortest->timers, false))
        text_add(text, "The search stopped at %s, the shortest timeout that %s allows. ",
                 timeout_words(&shortest->timers).text, tune->scenario->preset);
    while (!shortest->crashes && shortest < chosen)
        shortest++;
    if (scenario_is_kraft(tune->scenario)) {
        text_add(text,
                 "The fetch timeout is not randomised, so votes can split at any value (%s %% of "
                 "failovers at %s).",
                 split_percent(shortest).text, timeout_words(&shortest->timers).text);
        return;
    }
    text_add(text,
             "Short timeouts also risk split votes (%s %% of failovers at %s), because collecting "
             "votes takes %s.",
             split_percent(shortest).text, timeout_words(&shortest->timers).text,
             short_span(answer_ns(tune->scenario)).text);
}

void add_why_not_longer(const struct tune *tune, struct text *text)
{
    const struct candidate *chosen = chosen_of(tune), *end = tune->candidates + tune->count;
    const struct candidate *one = chosen + 1;
    const struct candidate *harmful = one;
    while (harmful < end && !meets_demands(harmful, &tune->demands))
        harmful++;
    if (!flaw_passes(chosen->flaw) && harmful < end) {
        text_add(text, "A timeout of %s would meet the %srequirements, but was ruled out. ",
                 timeout_words(&harmful->timers).text, harmful->flaw == FLAW_HARM ? "" : "other ");
        add_flaw(tune, harmful, text);
        if (!harmful->adds && harmful->undecides)
            text_add(
                text,
                " To evaluate this timeout, start the faults later and make the scenario longer.");
        return;
    }
    if (system_can_set_election_timeout(tune->scenario->preset) &&
        (chosen->flaw != FLAW_NONE || one == end)) {
        text_add(text, "The longest timeout tried was %s", timeout_words(&end[-1].timers).text);
        if (is_system_limit(tune->scenario, &end[-1].timers, true))
            text_add(text, ", the most that %s allows", tune->scenario->preset);
        text_add(text, ". ");
    }
    for (const struct candidate *other = one; other < end; other++)
        if (other->present)
            one = other;
    if (one < end && one->p99.at.known && chosen->p99.at.known)
        text_add(text, "At %s%s, failover p99 is %s, or %s times as long. ",
                 timeout_words(&one->timers).text, one->present ? " (the current setting)" : "",
                 short_span_ms(one->p99.at.number).text,
                 short_number(one->p99.at.number / chosen->p99.at.number, 1).text);
    text_add(
        text,
        "A longer timeout slows failover, because no election starts until a follower times out.");
}

static void add_left_out(const struct tune *tune, struct text *text)
{
    const struct scenario *scenario = tune->scenario;
    uint32_t timeline = 0, stays = 0, goes = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        if (!item->chaos)
            timeline++;
        else
            *(is_everyday_fault(scenario, item) ? &stays : &goes) += 1;
    }
    if (stays)
        text_add(text, " Slowdowns and short cuts from \"chaos\" are included.");
    if (timeline || goes)
        text_add(text, " raftsim used the scenario's %s%s%s only to check for new problems.",
                 timeline ? "timeline" : "", timeline && goes ? " and the " : "",
                 goes ? "chaos faults that cause outages" : "");
}

/* Does the latency between voters vary? */
static bool has_jitter(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    for (uint32_t from = 0; (from = raft_set_next(voters, from));)
        for (uint32_t to = 0; (to = raft_set_next(voters, to));) {
            size_t link = from * (scenario->node_count + 1) + to;
            const struct distribution *latency =
                &scenario->classes[scenario->link_classes[link]].latency;
            if (from != to && distribution_min(latency) != distribution_high(latency))
                return true;
        }
    return false;
}

void add_placeholders(const struct tune *tune, struct text *text)
{
    if (!tune->placeholders)
        return;
    text_add(text, "%s", placeholders_text(tune->scenario));
    text_add(text, " Until then, these results may not apply to your cluster, and raftsim does not "
                   "recommend shorter timeouts.");
}

/* A cluster draws a delay about once per heartbeat; samples show none that is rarer than one of
 * them. */
void add_few_samples(const struct tune *tune, struct text *text)
{
    const struct scenario *scenario = tune->scenario;
    const struct raft_options *timers = &scenario->nodes[1].options;
    uint64_t heartbeat_ns = timers->heartbeat * timer_unit_ns(timers);
    double needed = (double)DAY_NS / tune->demands.a_day / (double)heartbeat_ns;
    for (size_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        if (one->open_ended)
            text_add(
                text,
                "%sSome samples of \"%s\" are above the last bucket, %s, and may be of any length.",
                text->count ? " " : "", one->what, short_duration(one->longest_ns).text);
        else if (one->count && (double)one->count < needed)
            text_add(text,
                     "%s\"%s\" has %s, too few to estimate a monthly rate. The longest is %s, but "
                     "the real cluster may see longer delays.",
                     text->count ? " " : "", one->what, short_counted(one->count, "sample").text,
                     short_span(one->longest_ns).text);
    }
}

void add_too_good(const struct tune *tune, struct text *text)
{
    if (tune->placeholders)
        add_placeholders(tune, text);
    else if (raft_set_count(&tune->scenario->members.voters) > 1 && !has_jitter(tune->scenario))
        text_add(text, "The scenario's network has no jitter: no heartbeat is ever late, so short "
                       "timeouts look safer than they are.");
}

void add_jitter_flag(const struct tune *tune, struct text *text)
{
    uint64_t ns = distribution_median(&tune->scenario->classes[0].latency);
    if (tune->scenario->class_count == 1 && ns)
        text_add(text,
                 "--set 'network={%s\"latency\": {\"lognormal\": [\"%s\", 0.2]}, \"loss\": 0.001}'",
                 tune->scenario->tcp ? "\"transport\": \"tcp\", " : "", duration_write(ns).text);
}

void add_basis(const struct tune *tune, struct text *text)
{
    const struct candidate *chosen = chosen_of(tune);
    text_add(text, "The chosen setting was tested with %s leader crashes",
             short_count(chosen->crashes ? chosen->crashes : tune->last - tune->first + 1).text);
    if (chosen->needless.tilted_runs)
        text_add(text, " and %s with long delays",
                 short_counted(chosen->needless.tilted_runs, "run").text);
    text_add(text, ". %s", NEEDLESS_ASSUMPTIONS);
    add_left_out(tune, text);
    if (tune->scenario->elector)
        text_add(text, " This tunes controller elections, not partition leader elections.");
}

void add_again(const struct tune_report *report, struct text *text)
{
    text_add(text, "%s", settings_command(report->settings, report->program, "tune", report->file));
    text_add(text, "%s", report->flags);
}

void add_check(const struct tune_report *report, struct text *text)
{
    const struct tune *tune = report->tune;
    if (chosen_of(tune)->present)
        return;
    text_shell(text, report->program);
    text_add(text, " compare ");
    text_shell(text, report->file);
    text_add(text, "%s", settings_flags_as(report->settings, "--both"));
    add_timer_flags(text, &chosen_of(tune)->timers);
    text_add(text, " --seeds %" PRIu64 "..%" PRIu64, tune->last + 1, tune->last + 2000);
}

void add_replay(const struct tune_report *report, struct text *text)
{
    const struct tune *tune = report->tune;
    const struct candidate *shown = NULL;
    for (const struct candidate *one = tune->candidates; one < tune->candidates + tune->count;
         one++)
        if (*one->needless.cause && one->needless.bounds.high > tune->demands.a_day &&
            !(shown && shown->present))
            shown = one;
    if (!shown)
        return;
    add_again(report, text);
    if (!shown->present)
        add_timer_flags(text, &shown->timers);
    text_add(text, " --needless");
}
