/* What would have helped. A setting is run on the logged faults before it is recommended.
 *
 * Shorter timeouts are never tried: logs show neither round trips nor disk times, and any timeout
 * does well on an invented network. */
#include "sim/analysis/diagnose/parts.h"
#include "sim/analysis/explain/explain.h"
#include "sim/scenario/system_settings.h"

enum change { CHANGE_PREVOTE, CHANGE_FULL_TIMEOUT, CHANGE_OUTLAST };

struct attempt {
    struct outage_means means; /* seeds 0: nothing could be run */
    struct text setting;       /* in the words of the system */
};

/* The longest stall that cost a leader for that reason. */
static uint64_t longest_stall_ns(const struct story *story, enum lost_cause cause)
{
    uint64_t most_ns = 0;
    for (size_t i = 0; i < story->loss_count; i++) {
        const struct loss *loss = &story->losses[i];
        if (loss_cause(loss) != cause || !loss->evidence_count)
            continue;
        const struct fact *after = &story->logs->facts[loss->evidence[0]];
        uint64_t ns = elapsed_ns(lost_instant(loss), instant_of(after));
        most_ns = ns > most_ns ? ns : most_ns;
    }
    return most_ns;
}

/* False: the system has no such setting. */
static bool change_nodes(struct scenario *scenario, enum change change, uint64_t times)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        if (change == CHANGE_PREVOTE)
            scenario->nodes[id].options.pre_vote = true;
        else if (change == CHANGE_FULL_TIMEOUT)
            scenario->nodes[id].host.skip_first_ticks = false;
        else if (!system_scale_elections(scenario->preset, &scenario->nodes[id].options, times, 1))
            return false;
    }
    return true;
}

static struct attempt try_change(const struct story *story, enum lost_cause cause,
                                 enum change change, uint32_t seeds)
{
    enum { TIMES_MAX = 50 };
    struct attempt attempt = {0};
    struct scenario logged = {0}, changed = {0};
    uint64_t times = longest_stall_ns(story, cause) / story->election_ns + 2;
    if (times <= TIMES_MAX && replay_scenario(story, &logged) && replay_scenario(story, &changed) &&
        change_nodes(&changed, change, times)) {
        system_add_settings(logged.preset, &logged.nodes[1].options, &changed.nodes[1].options,
                            &attempt.setting);
        attempt.means = outage_means(&logged, &changed, seeds);
    }
    scenario_close(&logged);
    scenario_close(&changed);
    return attempt;
}

static bool helps(const struct attempt *attempt)
{
    return attempt->means.after_ns * 10 < attempt->means.before_ns * 9;
}

static void add_figures(const struct outage_means *means, struct text *text)
{
    text_add(text, "%s without a working leader instead of %s (mean of %u seeds).",
             length_text(means->after_ns).text, length_text(means->before_ns).text, means->seeds);
}

static void add_flag(struct attempt attempt, const char *flag, const char *effect,
                     struct text *text)
{
    if (helps(&attempt)) {
        text_add(text, "start every member with %s: %s. Simulated with the logged faults: ", flag,
                 effect);
        add_figures(&attempt.means, text);
    } else {
        text_add(text, "%s may help: %s. A simulation of the logged faults did not confirm it.",
                 flag, effect);
    }
    text_close(&attempt.setting);
}

static void add_longer_timeout(struct attempt attempt, struct text *text)
{
    if (attempt.means.seeds && attempt.setting.count) {
        text_add(text, " %s Simulated with %s: ",
                 helps(&attempt) ? "A longer timeout helps, but a crash is noticed later."
                                 : "No timeout helps: with a longer one the leader stays, and "
                                   "clients wait for it.",
                 text_of(&attempt.setting));
        add_figures(&attempt.means, text);
    }
    text_close(&attempt.setting);
}

static void add_advice(const struct story *story, enum lost_cause cause, uint32_t seeds,
                       struct text *text)
{
    const struct logs *logs = story->logs;
    switch (cause) {
    case LOST_REJOIN:
        if (logs->format->prevote && !logs->prevote)
            add_flag(try_change(story, cause, CHANGE_PREVOTE, seeds), logs->format->prevote,
                     "a member that is cut off then keeps its term, and deposes nobody when it "
                     "comes back",
                     text);
        break;
    case LOST_STARTER:
        if (logs->format->full_timeout)
            add_flag(try_change(story, cause, CHANGE_FULL_TIMEOUT, seeds),
                     logs->format->full_timeout,
                     "a member that starts then waits a whole election timeout before it campaigns",
                     text);
        break;
    case LOST_DISK:
        text_add(text, "a faster disk for the Raft log, shared with nothing else.");
        add_longer_timeout(try_change(story, cause, CHANGE_OUTLAST, seeds), text);
        break;
    case LOST_PAUSE:
        text_add(text, "find out what held the process up: processor time, memory, or a stopped "
                       "virtual machine.");
        add_longer_timeout(try_change(story, cause, CHANGE_OUTLAST, seeds), text);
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

void diagnose_advise(struct story *story, uint32_t seeds)
{
    for (size_t i = 0; i < story->loss_count; i++) {
        enum lost_cause cause = loss_cause(&story->losses[i]);
        if (cause != LOST_COUNT && !story->advice[cause].count)
            add_advice(story, cause, seeds, &story->advice[cause]);
    }
}

void advice_text(const struct story *story, const struct loss *loss, struct text *text)
{
    if (loss_cause(loss) != LOST_COUNT)
        text_add(text, "%s", text_of(&story->advice[loss_cause(loss)]));
}
