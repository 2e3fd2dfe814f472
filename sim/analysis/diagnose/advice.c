/* What would have helped. A setting from the table of ideas is run on the logged faults before it
 * is recommended. */
#include "sim/analysis/diagnose/parts.h"
#include "sim/analysis/explain/ideas.h"
#include "sim/scenario/system_settings.h"

enum { EVENTS_BUDGET = 2000000 }; /* so a long scenario gets fewer seeds */

struct attempt {
    uint64_t before_ns, after_ns; /* time in outages, summed over the seeds */
    uint32_t seeds;               /* whose two runs had the same faults; 0: nothing could be run */
    struct text setting;          /* in the words of the system */
};

/* The longest stall that cost a leader for that reason. */
static uint64_t longest_stall_ns(const struct incident *incident, enum lost_cause cause)
{
    uint64_t most_ns = 0;
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (outage_cause(outage) != cause || !outage->evidence_count)
            continue;
        const struct fact *after = &incident->logs->facts[outage->evidence[0]];
        uint64_t ns = elapsed_ns(lost_instant(outage), instant_of(after));
        most_ns = ns > most_ns ? ns : most_ns;
    }
    return most_ns;
}

static void run_pairs(struct scenario *logged, struct scenario *changed, uint32_t seeds,
                      struct attempt *attempt)
{
    const struct aim aim = {.focus = FOCUS_FAILOVER};
    struct run *run = run_new();
    struct tried without = {0}, with = {0};
    for (uint64_t seed = 1, events = 0; seed <= seeds && events < EVENTS_BUDGET; seed++) {
        const struct trial trial = {.seed = seed, .event_limit = EVENTS_BUDGET, .shown = logged};
        trial_run(run, logged, &trial, &aim, &without);
        events += run->events;
        trial_run(run, changed, &trial, &aim, &with);
        if (without.score.decided && with.score.decided &&
            !faults_differ(&without.faults, &with.faults, false)) {
            attempt->before_ns += without.score.without_ns;
            attempt->after_ns += with.score.without_ns;
            attempt->seeds++;
        }
    }
    tried_close(&without);
    tried_close(&with);
    run_free(run);
}

static struct attempt try_change(const struct incident *incident, enum lost_cause cause,
                                 enum cures cure, uint32_t seeds)
{
    enum { STALLED_MAX = 48 };
    struct attempt attempt = {0};
    struct scenario logged = {0}, changed = {0};
    uint64_t stalled = longest_stall_ns(incident, cause) / incident->election_ns;
    if (stalled <= STALLED_MAX && replay_scenario(incident, &logged) &&
        idea_against(cure, &logged, stalled, &changed) &&
        system_can_set(logged.preset, usual_options(&logged), usual_options(&changed))) {
        system_add_settings(logged.preset, usual_options(&logged), usual_options(&changed),
                            &attempt.setting);
        run_pairs(&logged, &changed, seeds, &attempt);
    }
    scenario_close(&logged);
    scenario_close(&changed);
    return attempt;
}

static bool helps(const struct attempt *attempt)
{
    return attempt->seeds && attempt->after_ns * 10 < attempt->before_ns * 9;
}

static void add_figures(const struct attempt *attempt, struct text *text)
{
    text_add(text, "%s without a working leader instead of %s (mean of %u seeds).",
             length_text(attempt->after_ns / attempt->seeds).text,
             length_text(attempt->before_ns / attempt->seeds).text, attempt->seeds);
}

static void add_flag(struct attempt attempt, const char *flag, const char *effect,
                     struct text *text)
{
    if (helps(&attempt)) {
        text_add(text, "start every member with %s: %s. Simulated with the logged faults: ", flag,
                 effect);
        add_figures(&attempt, text);
    } else {
        text_add(text, "%s may help: %s. A simulation of the logged faults did not confirm it.",
                 flag, effect);
    }
    text_close(&attempt.setting);
}

static void add_longer_timeout(struct attempt attempt, struct text *text)
{
    if (attempt.seeds && attempt.setting.count) {
        text_add(text, " %s Simulated with %s: ",
                 helps(&attempt) ? "A longer timeout helps, but a crash is noticed later."
                                 : "No timeout helps: with a longer one the leader stays, and "
                                   "clients wait for it.",
                 text_of(&attempt.setting));
        add_figures(&attempt, text);
    }
    text_close(&attempt.setting);
}

static void add_advice(const struct incident *incident, enum lost_cause cause, uint32_t seeds,
                       struct text *text)
{
    const struct logs *logs = incident->logs;
    switch (cause) {
    case LOST_REJOIN:
        if (logs->format->prevote && !logs->prevote)
            add_flag(try_change(incident, cause, REJOIN, seeds), logs->format->prevote,
                     "a member that is cut off then keeps its term, and deposes nobody when it "
                     "comes back",
                     text);
        break;
    case LOST_STARTER:
        if (logs->format->full_timeout)
            add_flag(try_change(incident, cause, EARLY_CAMPAIGN, seeds), logs->format->full_timeout,
                     "a member that starts then waits a whole election timeout before it campaigns",
                     text);
        break;
    case LOST_DISK:
        text_add(text, "a faster disk for the Raft log, shared with nothing else.");
        add_longer_timeout(try_change(incident, cause, STALL, seeds), text);
        break;
    case LOST_PAUSE:
        text_add(text, "find out what held the process up: processor time, memory, or a stopped "
                       "virtual machine.");
        add_longer_timeout(try_change(incident, cause, STALL, seeds), text);
        break;
    case LOST_REMOVAL:
        text_add(text, "transfer the leadership to another member before you remove the leader.");
        break;
    case LOST_EXIT:
    case LOST_ISOLATE:
        text_add(text,
                 "the other members waited for their election timeout. Logs do not show how "
                 "short it can be: measure round trips and disk times, then use raftsim tune.");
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

void diagnose_advise(struct incident *incident, uint32_t seeds)
{
    bool occurs[LOST_COUNT + 1] = {false};
    for (size_t i = 0; i < incident->outage_count; i++)
        occurs[outage_cause(&incident->outages[i])] = true;
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (occurs[cause])
            add_advice(incident, cause, seeds, &incident->advice[cause]);
}

void advice_text(const struct incident *incident, const struct logged_outage *outage,
                 struct text *text)
{
    enum lost_cause cause = outage_cause(outage);
    /* A shorter timeout helps only where the others could elect a leader at once. */
    bool waited =
        outage->after && elapsed_ns(lost_instant(outage), elected_instant(incident, outage)) <
                             4 * incident->election_ns;
    if (cause != LOST_COUNT && (waited || (cause != LOST_EXIT && cause != LOST_ISOLATE)))
        text_add(text, "%s", text_of(&incident->advice[cause]));
}
