/* Writes advice for each cause of an outage. A setting is simulated with the logged faults before
 * it is recommended. */
#include "sim/analysis/diagnose/parts.h"
#include "sim/analysis/explain/advice/fix.h"
#include "sim/analysis/explain/explain.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/system_tools.h"

enum { EVENTS_BUDGET = 2000000 }; /* events per variant; long scenarios get fewer seeds */

/* The result of simulating the logged faults before and after a change of settings. */
struct simulation {
    uint64_t before_ns, after_ns; /* time in outages, summed over the seeds */
    uint32_t seeds;      /* seeds whose two runs had the same faults; 0 if nothing could run */
    struct text setting; /* the change, in the real system's configuration syntax */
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

/* Runs each seed without and with the changed setting, and sums the outage times in `simulation`.
 * Leaves out a seed if a run is undecided or fewer faults fired with the change, and stops when the
 * event budget is spent. */
static void run_before_and_after(const struct scenario *logged, struct trial_variant *with,
                                 uint32_t seeds, struct simulation *simulation)
{
    struct trials trials = {logged, .goal = {HARM_COUNT, .gauge = GAUGE_LEADERLESS}, .seed = 1,
                            .jobs = 1, .event_limit = EVENTS_BUDGET};
    struct trial_variant without = {0};
    for (uint32_t i = 0; i < seeds && trials.spent < 2 * (uint64_t)EVENTS_BUDGET; i++) {
        trials_run(&trials, &without, i + 1);
        trials_run(&trials, with, i + 1);
        const struct score *before = &without.scores[i], *after = &with->scores[i];
        if (before->decided && after->decided && after->fired >= before->fired) {
            simulation->before_ns += before->amount;
            simulation->after_ns += after->amount;
            simulation->seeds++;
        }
    }
    variant_close(&without);
}

/* Simulates the logged faults with and without the setting that should prevent outages with this
 * cause. For a stalled leader, that setting is a longer election timeout: about twice the old
 * timeout, plus the length of the stall. */
static struct simulation simulate_fix(const struct incident *incident, enum lost_cause cause,
                                      uint32_t seeds)
{
    enum { STALLED_MAX = 48 };
    struct simulation simulation = {0};
    struct scenario logged = {0}, changed = {0};
    struct trial_variant fix = {0};
    uint64_t stalled = longest_stall_ns(incident, cause) / incident->election_ns;
    if (stalled <= STALLED_MAX && build_replay_scenario(incident, &logged)) {
        if (cause == LOST_REJOIN)
            variant_add_override(&fix, "cluster.raft.pre_vote=true");
        else if (cause == LOST_STARTER)
            variant_add_override(&fix, "cluster.raft.skip_first_ticks=false");
        else
            scale_timeouts(&fix, &logged, stalled + 2, 1);
    }
    if (fix.count && apply_variant(&fix, &logged, &changed)) {
        const struct raft_options *before = &typical_node(&logged)->options,
                                  *after = &typical_node(&changed)->options;
        text_add(&simulation.setting, "%s",
                 system_describe_raft_changes(logged.preset, before, after));
        if (system_can_change_raft_options(logged.preset, before, after))
            run_before_and_after(&logged, &fix, seeds, &simulation);
    }
    variant_close(&fix);
    scenario_close(&logged);
    scenario_close(&changed);
    return simulation;
}

/* Returns true if the changed setting cut the simulated outage time by more than 10 %. */
static bool reduces_outage_time(const struct simulation *simulation)
{
    return simulation->seeds && simulation->after_ns * 10 < simulation->before_ns * 9;
}

static void add_simulated_outage_times(const struct simulation *simulation, struct text *text)
{
    text_add(text, "the cluster had no working leader for %s instead of %s (mean of %s).",
             short_span(simulation->after_ns / simulation->seeds).text,
             short_span(simulation->before_ns / simulation->seeds).text,
             short_counted(simulation->seeds, "run").text);
}

/* Appends the advice to start the members with `flag`, and whether the simulation confirmed it.
 * Frees simulation.setting. */
static void add_flag_advice(struct simulation simulation, const char *flag, const char *effect,
                            struct text *text)
{
    if (reduces_outage_time(&simulation)) {
        text_add(text,
                 "Start every member with %s, so that %s. In a simulation of the logged faults, ",
                 flag, effect);
        add_simulated_outage_times(&simulation, text);
    } else {
        text_add(
            text,
            "With %s, %s. This may help, but a simulation of the logged faults did not confirm it.",
            flag, effect);
    }
    text_close(&simulation.setting);
}

/* Appends whether a longer election timeout helped in the simulation, if one could run. Frees
 * simulation.setting. */
static void add_timeout_advice(struct simulation simulation, struct text *text)
{
    if (simulation.seeds && simulation.setting.count) {
        text_add(text, " %s In a simulation with %s, ",
                 reduces_outage_time(&simulation)
                     ? "A longer timeout helps, but crashes take longer to detect."
                     : "A longer timeout does not help, because clients keep waiting "
                       "for the stalled leader.",
                 text_of(&simulation.setting));
        add_simulated_outage_times(&simulation, text);
    }
    text_close(&simulation.setting);
}

/* Appends the advice for outages with this cause, if there is any. A suggested flag or longer
 * timeout is first simulated on up to `seeds` seeds. */
static void add_advice_for_cause(const struct incident *incident, enum lost_cause cause,
                                 uint32_t seeds, struct text *text)
{
    const struct logs *logs = incident->logs;
    bool has_flags = !system_logs(logs->format->name, logs->program->name)->lacks_flags;
    switch (cause) {
    case LOST_REJOIN:
        if (has_flags && logs->format->prevote && !logs->prevote)
            add_flag_advice(
                simulate_fix(incident, cause, seeds), logs->format->prevote,
                "an isolated member keeps its term and does not disrupt the leader when it rejoins",
                text);
        break;
    case LOST_STARTER:
        if (has_flags && logs->format->full_timeout)
            add_flag_advice(
                simulate_fix(incident, cause, seeds), logs->format->full_timeout,
                "a member waits a full election timeout after startup before it campaigns", text);
        break;
    case LOST_DISK:
        text_add(text, "Put the Raft log on a faster, dedicated disk.");
        add_timeout_advice(simulate_fix(incident, cause, seeds), text);
        break;
    case LOST_PAUSE:
        text_add(text, "Check for CPU starvation, memory pressure or a paused virtual machine.");
        add_timeout_advice(simulate_fix(incident, cause, seeds), text);
        break;
    case LOST_REMOVAL:
        text_add(text, "Transfer leadership to another member before you remove the leader.");
        break;
    case LOST_EXIT:
    case LOST_ISOLATE:
        text_add(text, "The followers waited for their election timeout. To see whether it can be "
                       "shorter, measure RTT and disk latency and run raftsim tune.");
        break;
    case LOST_STOP:
    case LOST_TRANSFER:
    case LOST_RESTART:
    case LOST_QUORUM:
    case LOST_LATE:
    case LOST_COUNT:
        break;
    }
}

void prepare_outage_advice(struct incident *incident, uint32_t seeds)
{
    bool occurs[LOST_COUNT + 1] = {false};
    for (size_t i = 0; i < incident->outage_count; i++)
        occurs[outage_sole_possible_cause(&incident->outages[i])] = true;
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (occurs[cause])
            add_advice_for_cause(incident, cause, seeds, &incident->advice[cause]);
}

void append_outage_advice(const struct incident *incident, const struct logged_outage *outage,
                          struct text *text)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    /* After a crash or an isolation, suggest a shorter timeout only if a new leader was elected
     * within 4 timeouts. A longer outage was not just spent waiting for the timeout. */
    bool waited =
        outage->after && elapsed_ns(leader_loss_time(outage), next_leader_time(incident, outage)) <
                             4 * incident->election_ns;
    if (cause != LOST_COUNT && (waited || (cause != LOST_EXIT && cause != LOST_ISOLATE)))
        text_add(text, "%s", text_of(&incident->advice[cause]));
}
