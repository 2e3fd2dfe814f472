/* The reasons, in words. */
#include <string.h>

#include "sim/scenario/settings.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/amounts.h"
#include "sim/show/objectives.h"
#include "sim/study/needless/shorter.h"
#include "sim/study/tune/report.h"

const char *timeout_words(const struct raft_options *timers)
{
    const char *low = str_duration(timers->election_min * timer_unit_ns(timers));
    const char *high = str_duration(timers->election_max * timer_unit_ns(timers));
    if (timers->election_min == timers->election_max)
        return low;
    const char *unit = strchr(low, ' ');
    bool same = strcmp(unit, strchr(high, ' ')) == 0;
    return same ? str("%.*s-%s", (int)(unit - low), low, high) : str("%s-%s", low, high);
}

const char *tune_timeout_name(const struct tune *tune)
{
    return scenario_is_kraft(tune->scenario) ? "fetch timeout" : "election timeout";
}

const char *tune_leader_name(const struct tune *tune)
{
    return !tune->scenario->elector              ? "leader"
           : tune->scenario->elector->controller ? "controller"
                                                 : "Raft leader";
}

const char *tail_name(const struct tune *tune)
{
    return has_p99(tune) ? "p99" : "longest";
}

bool has_p99(const struct tune *tune)
{
    return chosen_of(tune)->crashes >= RESULT_P99_SAMPLES;
}

const char *chosen_label(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    return chosen->present ? "now" : chosen->flaw == FLAW_NONE ? "recommended" : "nearest";
}

const char *split_percent(const struct candidate *candidate)
{
    if (!candidate->crashes)
        return "-";
    return str_number(100 * (double)candidate->split / (double)candidate->crashes, 1);
}

/* Returns what goes wrong with this setting, as the end of a sentence. */
static const char *consequence(const struct tune *tune, const struct candidate *one)
{
    if (one->flaw == FLAW_HARM && !one->adds)
        return "some runs are undecided, for example because a fault starts before the first "
               "leader is elected or the run ends too soon";
    if (one->flaw == FLAW_HARM) {
        enum harm_id id = harms_first_in_table(one->adds);
        return str("%s: %s",
                   tune->harms[id].runs[1] ? "an existing harm gets worse" : "a new harm appears",
                   harm_at(id)->title);
    }
    if (one->flaw == FLAW_OBJECTIVE || one->flaw == FLAW_CHECK)
        return str("the scenario misses %s (%s)", one->missed.name, one->missed.value);
    if (one->flaw == FLAW_UNDECIDED)
        return str("raftsim cannot decide %s",
                   objective_name_text(objectives_find(&one->objectives, OBJECTIVE_UNDECIDED)));
    if (one->flaw == FLAW_WORSE)
        return str("the results are worse: %s", one->loss);
    if (one->flaw == FLAW_REFUSED)
        return str("%s would not start", tune->scenario->preset);
    if (one->flaw == FLAW_UNENDED)
        return str("some crashes leave no leader for %d timeouts%s", CRASH_TIMEOUTS,
                   IF(tune->scenario->max_events, ", or their runs were cut off by --max-events"));
    return str("a leader that pauses for %s is replaced (--stall). Garbage collection or a busy "
               "host can cause such a pause",
               str_duration(tune->demands.stall_ns));
}

const char *tune_flaw(const struct tune *tune, const struct candidate *one)
{
    if (one->flaw == FLAW_NONE)
        return "";
    if (one->flaw == FLAW_VETOED)
        return one->veto;
    if (one->flaw == FLAW_FLOOR)
        return why_below_recommended(tune->scenario, least_timeout_ns(&one->timers));
    const char *timeout = timeout_words(&one->timers);
    if (one->flaw == FLAW_UNPLANNED || one->flaw == FLAW_UNKNOWN)
        return str("A timeout of %s %s", timeout, needless_text(&one->needless, true));
    return str("At %s, %s.", timeout, consequence(tune, one));
}

/* Returns the requirement that rules a setting out, unless that is only `except`. */
static const char *requirement(const struct tune *tune, const struct candidate *one,
                               const char *except)
{
    enum flaw flaw = missed_demand(one, &tune->demands);
    if (flaw == FLAW_UNPLANNED || flaw == FLAW_UNKNOWN)
        return str(NEEDLESS_OBJECTIVE " <= %s", per_month(tune->demands.a_day));
    if (flaw == FLAW_FLOOR)
        return str("the minimum timeout of %s on these links", tune->scenario->preset);
    if (flaw == FLAW_STALL)
        return str("surviving a pause of %s (--stall)", str_duration(tune->demands.stall_ns));
    if (one->flaw == FLAW_VETOED)
        return "the rule against risky short timeouts";
    return strcmp(one->missed.name, except) == 0 ? "" : one->missed.name;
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

const char *tune_conflict(const struct tune *tune)
{
    const struct candidate *end = tune->candidates + tune->count;
    const struct candidate *missing = tune->candidates;
    while (missing < end && !(*missing->missed.name && meets_demands(missing, &tune->demands)))
        missing++;
    if (chosen_of(tune)->flaw >= FLAW_UNDECIDED || missing == end)
        return "";
    const char *name = missing->missed.name;
    const char *advice =
        IF(chosen_of(tune)->flaw == FLAW_CHECK,
           "With the nearest setting, raftsim test %s until you relax sweep.expect.",
           is_partly_checked(chosen_of(tune)) ? "may fail" : "fails");
    for (const struct candidate *one = tune->candidates; one < end; one++) {
        const char *other = is_known_to_meet(one, name) ? requirement(tune, one, name) : "";
        if (*other)
            return SENTENCES(str("Two requirements conflict: %s, and %s.", name, other), advice);
    }
    const char *shorter = missing > tune->candidates ? requirement(tune, missing - 1, name) : "";
    return SENTENCES(str("No acceptable timeout meets %s.", name),
                     IF(*shorter, "Shorter timeouts conflict with %s.", shorter), advice);
}

enum harm_id tune_main_harm(const struct tune *tune)
{
    uint32_t kept = tune_harms(tune) & ~chosen_of(tune)->ends;
    return harms_most_serious(kept ? kept : tune_harms(tune), tune->outweighed);
}

static const char *split_vote_risk(const struct tune *tune)
{
    const struct candidate *shortest = tune->candidates;
    while (!shortest->crashes && shortest < chosen_of(tune))
        shortest++;
    const char *share =
        str("%s %% of failovers at %s", split_percent(shortest), timeout_words(&shortest->timers));
    if (scenario_is_kraft(tune->scenario))
        return str("The fetch timeout is not randomised, so votes can split at any value (%s).",
                   share);
    if (!shortest->split)
        return "";
    return str("Short timeouts also risk split votes (%s), because collecting votes takes %s.",
               share, str_span(answer_ns(tune->scenario)));
}

const char *tune_why_not_shorter(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune), *shortest = tune->candidates, *flawed = NULL;
    const struct candidate *between = NULL;
    if (!system_can_set_election_timeout(tune->scenario->preset))
        return str("Timeouts are not configurable in %s.", tune->scenario->preset);
    if (tune->placeholders && chosen == shortest)
        return "Shorter timeouts were not tried, because the delays were not measured.";
    for (const struct candidate *one = shortest; one < chosen; one++) {
        if (one->present || least_timeout_ns(&one->timers) >= least_timeout_ns(&chosen->timers))
            continue;
        between = flaw_passes(one->flaw) && one->flaw >= chosen->flaw ? one : NULL;
        if (!between)
            flawed = one;
    }
    if (!flawed && shortest < chosen && shortest->flaw != FLAW_NONE)
        flawed = shortest;
    bool at_limit = !flawed && is_system_limit(tune->scenario, &shortest->timers, false);
    return SENTENCES(flawed ? tune_flaw(tune, flawed) : "",
                     IF(between, "A timeout of %s gains less than 25 %% and leaves less margin.",
                        timeout_words(&between->timers)),
                     IF(at_limit, "The search stopped at %s, the shortest timeout that %s allows.",
                        timeout_words(&shortest->timers), tune->scenario->preset),
                     split_vote_risk(tune));
}

const char *tune_why_not_longer(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune), *end = tune->candidates + tune->count;
    const struct candidate *one = chosen + 1;
    const struct candidate *harmful = one;
    while (harmful < end && !meets_demands(harmful, &tune->demands))
        harmful++;
    if (!flaw_passes(chosen->flaw) && harmful < end)
        return SENTENCES(
            str("A timeout of %s would meet the %srequirements, but was ruled out.",
                timeout_words(&harmful->timers), harmful->flaw == FLAW_HARM ? "" : "other "),
            tune_flaw(tune, harmful),
            IF(!harmful->adds && harmful->undecides,
               "To evaluate this timeout, start the faults later and make the scenario longer."));
    bool ran_out = system_can_set_election_timeout(tune->scenario->preset) &&
                   (chosen->flaw != FLAW_NONE || one == end);
    for (const struct candidate *other = one; other < end; other++)
        if (other->present)
            one = other;
    bool can_compare = one < end && one->p99.at.known && chosen->p99.at.known;
    return SENTENCES(
        IF(ran_out, "The longest timeout tried was %s%s.", timeout_words(&end[-1].timers),
           IF(is_system_limit(tune->scenario, &end[-1].timers, true), ", the most that %s allows",
              tune->scenario->preset)),
        IF(can_compare, "At %s%s, %s is %s, or %s times as long.", timeout_words(&one->timers),
           IF(one->present, " (the current setting)"),
           has_p99(tune) ? "failover p99" : "the longest failover", str_span_ms(one->p99.at.number),
           str_number(one->p99.at.number / chosen->p99.at.number, 1)),
        "A longer timeout slows failover, because no election starts until a follower times out.");
}

static const char *left_out_faults(const struct tune *tune)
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
    const char *unused =
        JOIN(" and the ", IF(timeline, "timeline"), IF(goes, "chaos faults that cause outages"));
    return SENTENCES(
        IF(stays, "Slowdowns and short cuts from \"chaos\" are included."),
        IF(*unused, "raftsim used the scenario's %s only to check for new problems.", unused));
}

struct voter_links {
    const struct link_class *slowest; /* with the longest delays */
    uint64_t loss;                    /* the highest of any link */
    bool differ, have_jitter;
};

/* Tuning needs at least three voters, so there are such links. */
static struct voter_links links_between_voters(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    struct voter_links links = {0};
    for (uint32_t from = 0; (from = raft_set_next(voters, from));)
        for (uint32_t to = 0; (to = raft_set_next(voters, to));) {
            if (from == to)
                continue;
            size_t at = from * (scenario->node_count + 1) + to;
            const struct link_class *link = &scenario->classes[scenario->link_classes[at]];
            uint64_t high = distribution_high(&link->latency);
            links.differ |= links.slowest && link != links.slowest;
            links.have_jitter |= distribution_min(&link->latency) != high;
            links.loss = max_u64(links.loss, link->loss);
            if (!links.slowest || high > distribution_high(&links.slowest->latency))
                links.slowest = link;
        }
    must(links.slowest);
    return links;
}

const char *tune_placeholders(const struct tune *tune)
{
    return IF(tune->placeholders,
              "%s Until then, these results may not apply to your cluster, and raftsim does not "
              "recommend shorter timeouts.",
              placeholders_text(tune->scenario));
}

const char *tune_assumed_delays(const struct tune *tune)
{
    const struct scenario *scenario = tune->scenario;
    const struct voter_links links = links_between_voters(scenario);
    return IF(!tune->broken && chosen_of(tune)->shortens,
              "The shorter timeout rests on the scenario's delays: one-way latency %s%s; %s; fsync "
              "%s%s. Use it only if your "
              "cluster's delays are no longer.",
              distribution_brief(&links.slowest->latency), IF(links.differ, " on the slowest link"),
              links.loss
                  ? str("loss %s%s", IF(links.differ, "up to "), probability_text(links.loss))
                  : "no loss",
              distribution_brief(&scenario->fsync),
              IF(distribution_high(&scenario->step_time), "; processing %s",
                 distribution_brief(&scenario->step_time)));
}

const char *tune_disk_warning(const struct tune *tune)
{
    return IF(!tune->broken && chosen_of(tune)->shortens &&
                  !distribution_high(&tune->scenario->fsync),
              "The scenario has no disk delay, but slow writes can depose a leader: set "
              "disk.fsync and tune again.");
}

/* A cluster draws a delay about once per heartbeat; samples show none that is rarer than one of
 * them. */
const char *tune_few_samples(const struct tune *tune)
{
    const struct scenario *scenario = tune->scenario;
    const struct raft_options *timers = &scenario->nodes[1].options;
    uint64_t heartbeat_ns = timers->heartbeat * timer_unit_ns(timers);
    double needed = (double)DAY_NS / tune->demands.a_day / (double)heartbeat_ns;
    struct strs sentences = {0};
    for (size_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        if (one->open_ended)
            strs_add(&sentences, str("Some samples of \"%s\" are above the last bucket, %s, and "
                                     "may be of any length.",
                                     one->what, str_duration(one->longest_ns)));
        else if (one->count && (double)one->count < needed)
            strs_add(&sentences,
                     str("\"%s\" has %s, too few to estimate a monthly rate. The longest is %s, "
                         "but the real cluster may see longer delays.",
                         one->what, str_counted(one->count, "sample"), str_span(one->longest_ns)));
    }
    return strs_join(sentences, " ");
}

const char *tune_too_good(const struct tune *tune)
{
    if (tune->placeholders)
        return tune_placeholders(tune);
    return IF(!links_between_voters(tune->scenario).have_jitter,
              "The scenario's network has no jitter: no heartbeat is ever late, so short "
              "timeouts look safer than they are.");
}

const char *tune_basis(const struct tune *tune)
{
    const struct candidate *chosen = chosen_of(tune);
    uint64_t crashes = chosen->crashes ? chosen->crashes : tune->last - tune->first + 1;
    uint64_t tilted = chosen->needless.tilted_runs;
    return SENTENCES(str("The chosen setting was tested with %s leader crashes%s.",
                         str_count(crashes),
                         IF(tilted, " and %s with long delays", str_counted(tilted, "run"))),
                     NEEDLESS_ASSUMPTIONS, left_out_faults(tune),
                     IF(tune->scenario->elector,
                        "This tunes controller elections, not partition leader elections."));
}

const char *tune_again_command(const struct tune_report *report)
{
    return str("%s%s", settings_command(report->settings, report->program, "tune", report->file),
               report->flags);
}
