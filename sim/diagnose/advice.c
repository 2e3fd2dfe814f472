/* Writes advice for each cause of an outage. A setting is simulated with the logged faults before
 * it is recommended. */
#include "sim/diagnose/parts.h"
#include "sim/explain/advice/fix.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/system_tools.h"

enum { EVENTS_BUDGET = 2000000 }; /* events per variant; long scenarios get fewer seeds */

/* The result of simulating the logged faults before and after a change of settings. */
struct simulation {
    uint64_t before_ns, after_ns; /* the median time without a leader */
    uint32_t seeds;               /* 0 if nothing could run */
    bool helps;                   /* the change would be a row of `raftsim explain` */
    const char *setting;          /* the change, in the real system's configuration syntax */
    struct strs overrides;        /* the change, as PATH=VALUE */
    uint64_t election_ns;         /* the election timeout after the change */
};

/* The inputs of all advice, and the settings that were advised so far. */
struct adviser {
    const struct incident *incident;
    const struct logged_settings *settings;
    uint32_t seeds;
    struct advised_settings advised; /* without the timeout */
    struct simulation timeout;       /* of the longest timeout that helps, or {0} */
};

/* Returns the longest time for which a leader stalled, among the outages with that cause. A stall
 * is measured from the loss of the leader to the outage's first evidence line, which the leader
 * logs when its pause or slow write ends. */
static uint64_t longest_stall_ns(const struct incident *incident, enum lost_cause cause)
{
    uint64_t most_ns = 0;
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (outage_sole_possible_cause(outage) != cause || !outage->evidence_count)
            continue;
        const struct fact *after = &incident->logs->facts[outage->evidence[0]];
        uint64_t ns = elapsed_ns(leader_loss_time(outage), log_line_time_range(after));
        most_ns = ns > most_ns ? ns : most_ns;
    }
    return most_ns;
}

/* Returns the median time without a working leader, including what a longer timeout hides. */
static uint64_t median_outage_ns(const struct trial_variant *variant)
{
    uint64_t times_ns[TRIALS_MAX];
    for (uint32_t i = 0; i < variant->tried; i++)
        times_ns[i] = variant->scores[i].figures[FIGURE_MEASURE];
    stable_sort(times_ns, variant->tried, sizeof *times_ns, compare_numbers);
    return times_ns[variant->tried / 2];
}

/* Runs the same seeds without and with the changed setting, as far as the event budget allows, and
 * compares them like two rows of `raftsim explain`. */
static void run_before_and_after(const struct scenario *logged, const struct trial_variant *change,
                                 uint32_t seeds, struct simulation *simulation)
{
    struct trials trials = {logged, .goal = {HARM_COUNT, measure_of_metric("outage.total_ms")},
                            .seed = 1, .jobs = 1, .event_limit = EVENTS_BUDGET};
    struct trial_variant without = {0}, with = {0};
    /* A leader that cannot commit counts as lost only if a client writes. */
    add_writing_client(logged, &without);
    variant_append_changes(&with, &without);
    variant_append_changes(&with, change);
    for (uint32_t i = 0; i < seeds && i < TRIALS_MAX && trials.spent < 2 * (uint64_t)EVENTS_BUDGET;
         i++) {
        trials_run(&trials, &without, i + 1);
        trials_run(&trials, &with, i + 1);
        struct score *before = &without.scores[i], *after = &with.scores[i];
        if (!before->decided || !after->decided)
            return;
        before->unended = after->unended = 0; /* the logs end there too */
        after->figures[FIGURE_MEASURE] += after->hidden_ns;
    }
    if (!with.tried)
        return;
    trials.is_rare = with.tried < PROBLEM_RUNS_WANTED;
    simulation->seeds = with.tried;
    simulation->helps = clearly_cuts(&trials, &without, &with, FIGURE_MEASURE);
    simulation->before_ns = median_outage_ns(&without);
    simulation->after_ns = median_outage_ns(&with);
}

/* Simulates the logged faults with and without the setting that should prevent outages with this
 * cause. For a stalled leader, that setting is a longer election timeout: about twice the old
 * timeout, plus the length of the stall. */
static struct simulation simulate_fix(const struct adviser *adviser, enum lost_cause cause)
{
    const struct incident *incident = adviser->incident;
    enum { STALLED_MAX = 48 };
    struct simulation simulation = {.setting = ""};
    struct scenario logged = {0}, changed = {0};
    struct trial_variant fix = {0};
    const struct preset *upgrades = NULL; /* a preset that gets pre-vote only by an upgrade */
    uint64_t stalled = longest_stall_ns(incident, cause) / adviser->settings->election_ns;
    if (stalled <= STALLED_MAX && build_replay_scenario(incident, adviser->settings, &logged)) {
        if (cause == LOST_REJOIN && preset_find(logged.preset)->pre_vote_preset) {
            upgrades = preset_find(logged.preset);
            variant_add_override(&fix, "cluster.raft.preset=%s", upgrades->pre_vote_preset);
        }
        if (cause == LOST_REJOIN)
            variant_add_override(&fix, "cluster.raft.pre_vote=true");
        else if (cause == LOST_STARTER)
            variant_add_override(&fix, "cluster.raft.skip_first_ticks=false");
        else
            scale_timeouts(&fix, &logged, stalled + 2, 1);
    }
    if (fix.sets.count && apply_variant(&fix, &logged, &changed)) {
        const struct raft_options *before = &typical_node(&logged)->options,
                                  *after = &typical_node(&changed)->options;
        simulation.setting = upgrades ? str("%s (the preset %s)", upgrades->pre_vote_since,
                                            upgrades->pre_vote_preset)
                                      : system_describe_raft_changes(logged.preset, before, after);
        simulation.overrides = fix.sets;
        simulation.election_ns = min_election_timeout_ns(after);
        if (upgrades || system_can_change_raft_options(logged.preset, before, after))
            run_before_and_after(&logged, &fix, adviser->seeds, &simulation);
    }
    scenario_close(&logged);
    scenario_close(&changed);
    return simulation;
}

static const char *simulated_outage_times(const struct simulation *simulation)
{
    return str("the cluster had no working leader for %s instead of %s (median of %s).",
               str_span(simulation->after_ns), str_span(simulation->before_ns),
               str_counted(simulation->seeds, "run"));
}

static void add_advised(struct advised_settings *advised, const char *words, struct strs overrides)
{
    if (overrides.count)
        strs_add(&advised->words, words);
    for (size_t i = 0; i < overrides.count; i++)
        strs_add(&advised->overrides, overrides.items[i]);
}

/* Returns the advice to start the members with `flag`, and whether the simulation confirmed it. */
static const char *flag_advice(struct adviser *adviser, enum lost_cause cause, const char *flag,
                               const char *effect)
{
    const struct simulation simulation = simulate_fix(adviser, cause);
    add_advised(&adviser->advised, *simulation.setting ? simulation.setting : flag,
                simulation.overrides);
    if (simulation.helps)
        return str(
            "Start every member with %s, so that %s. In a simulation of the logged faults, %s",
            flag, effect, simulated_outage_times(&simulation));
    return str(
        "With %s, %s. This may help, but a simulation of the logged faults did not confirm it.",
        flag, effect);
}

/* Returns whether a longer election timeout helped in the simulation, if one could run. */
static const char *timeout_advice(struct adviser *adviser, enum lost_cause cause)
{
    const struct simulation simulation = simulate_fix(adviser, cause);
    if (*simulation.setting && simulation.helps &&
        simulation.election_ns > adviser->timeout.election_ns)
        adviser->timeout = simulation;
    return IF(simulation.seeds && *simulation.setting, "%s In a simulation with %s, %s",
              simulation.helps ? "A longer timeout helps, but crashes take longer to detect."
                               : "A longer timeout does not help, because clients keep waiting "
                                 "for the stalled leader.",
              simulation.setting, simulated_outage_times(&simulation));
}

/* Returns the advice for outages with this cause, if there is any. A suggested flag or longer
 * timeout is first simulated. */
static const char *advice_for_cause(struct adviser *adviser, enum lost_cause cause)
{
    const struct logs *logs = adviser->incident->logs;
    bool has_flags = !system_logs(logs->format->name, logs->program->name)->lacks_flags;
    switch (cause) {
    case LOST_REJOIN:
        if (has_flags && logs->format->prevote && !logs->prevote)
            return flag_advice(adviser, cause, logs->format->prevote,
                               "an isolated member keeps its term and does not disrupt the leader "
                               "when it rejoins");
        break;
    case LOST_STARTER:
        if (has_flags && logs->format->full_timeout)
            return flag_advice(
                adviser, cause, logs->format->full_timeout,
                "a member waits a full election timeout after startup before it campaigns");
        break;
    case LOST_DISK:
        return SENTENCES("Put the Raft log on a faster, dedicated disk.",
                         timeout_advice(adviser, cause));
    case LOST_PAUSE:
        return SENTENCES("Check for CPU starvation, memory pressure or a paused virtual machine.",
                         timeout_advice(adviser, cause));
    case LOST_REMOVAL:
        return "Transfer leadership to another member before you remove the leader.";
    case LOST_EXIT:
    case LOST_ISOLATE:
        return "The followers waited for their election timeout. To see whether it can be "
               "shorter, measure RTT and disk latency and run raftsim tune.";
    case LOST_STOP:
    case LOST_TRANSFER:
    case LOST_RESTART:
    case LOST_QUORUM:
    case LOST_LATE:
    case LOST_COUNT:
        break;
    }
    return "";
}

struct advised_settings prepare_outage_advice(struct incident *incident,
                                              const struct logged_settings *settings,
                                              uint32_t seeds)
{
    struct adviser adviser = {incident, settings, .seeds = seeds};
    bool occurs[LOST_COUNT + 1] = {false};
    for (size_t i = 0; i < incident->outage_count; i++)
        occurs[outage_sole_possible_cause(&incident->outages[i])] = true;
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (occurs[cause])
            incident->advice[cause] = copy_text(advice_for_cause(&adviser, cause));
    add_advised(&adviser.advised, adviser.timeout.setting, adviser.timeout.overrides);
    return adviser.advised;
}

const char *logged_outage_advice(const struct incident *incident,
                                 const struct logged_outage *outage)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    /* After a crash or an isolation, suggest a shorter timeout only if a new leader was elected
     * within 4 timeouts. A longer outage was not just spent waiting for the timeout. */
    bool waited =
        outage->after && elapsed_ns(leader_loss_time(outage), next_leader_time(incident, outage)) <
                             4 * incident->election_ns;
    bool applies = cause != LOST_COUNT && (waited || (cause != LOST_EXIT && cause != LOST_ISOLATE));
    return applies && incident->advice[cause] ? incident->advice[cause] : "";
}
