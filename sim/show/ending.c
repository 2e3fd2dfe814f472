#include "sim/show/ending.h"

#include <stdio.h>

#include "sim/cluster/faults.h"
#include "sim/observe/harms/fault_name.h"

/* Returns the words that describe one way in which a process can end, such as a crash or a wipe. */
const struct ending_words *ending_words(enum ending ending)
{
    static const struct ending_words rows[ENDING_COUNT] = {
        [ENDING_CRASH] = {"crash", "crash of", "crash", "crashed", "crashes", NULL},
        [ENDING_POWER] = {"power loss", "power loss", "power", "lost power", "loses power", NULL},
        [ENDING_STOP] = {"stop", "stop of", "stop", "was shut down", "is shut down",
                         "were shut down"},
        [ENDING_RESTART] = {"restart", "restart of", "restart", "was restarted", "is restarted",
                            "were restarted"},
        [ENDING_WIPE] = {"wipe", "wipe of", "wipe", "was wiped", "is wiped", "were wiped"},
        [ENDING_DESTROY] = {"lost machine", "loss of", "destroy", "was destroyed", "is destroyed",
                            "were destroyed"},
        [ENDING_ADDRESS] = {"new address", "new address", "address", "restarted with a new address",
                            "restarts with a new address", NULL},
        [ENDING_DISK] = {"full disk", "disk of", "disk", "stopped when a disk write failed",
                         "stops because a disk write fails", NULL},
        [ENDING_EXIT] = {"exit", "exit of", "exit", "exited", "exits", NULL},
    };
    return &rows[ending];
}

static enum ending how_action_ends_process(const struct action *action, const void *params)
{
    if (action_crashes(action))
        return action_cuts_power(action, params) ? ENDING_POWER : ENDING_CRASH;
    return action_does(action, EFFECT(SHUTS_DOWN))        ? ENDING_STOP
           : action_does(action, EFFECT(FAILS_WRITES))    ? ENDING_DISK
           : action_destroys(action)                      ? ENDING_DESTROY
           : action_does(action, EFFECT(ERASES_DISK))     ? ENDING_WIPE
           : action_does(action, EFFECT(CHANGES_ADDRESS)) ? ENDING_ADDRESS
           : action_restarts(action)                      ? ENDING_RESTART
                                                          : ENDING_EXIT;
}

enum ending how_fault_ends_process(const struct deed *fault)
{
    return fault ? how_action_ends_process(fault->action, fault->params) : ENDING_EXIT;
}

const struct deed *fault_that_ended_process(const struct cluster_state *cluster, uint32_t node,
                                            uint64_t at_ns)
{
    /* A kill matches only if it began exactly at `at_ns`. A SIGTERM or a full disk ends the process
     * after a delay, so it matches if it is still active at `at_ns`. */
    struct fault_query query = {
        .during = timespan_at(at_ns), .node = node, .effects = EFFECT(KILLS)};
    for (const struct deed *fault = NULL; (fault = fault_next(cluster, &query, fault));)
        if (fault->began_ns == at_ns)
            return fault;
    query.effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES);
    return fault_find(cluster, query);
}

enum ending how_leader_process_ended(const struct scenario *scenario, const struct episode *outage)
{
    if (!outage->item)
        return ENDING_EXIT;
    const struct item *entry = &scenario->items[outage->item - 1];
    return how_action_ends_process(entry->action, entry->params);
}

/* Returns how the process of the partition's old leader ended in this outage, such as by a crash or
 * a wipe. */
enum ending how_broker_process_ended(const struct cluster_state *cluster,
                                     const struct partition_episode *outage)
{
    return how_fault_ends_process(
        fault_that_ended_process(cluster, outage->lost, outage->begin_ns));
}

static bool hits_only_followers(const struct item *entry)
{
    const struct field *field = field_find(entry->action->fields, "node");
    if (!field)
        return false;
    const struct targets *targets = (const void *)((const char *)entry->params + field->offset);
    uint32_t followers = 0;
    for (uint32_t i = 0; i < targets->count; i++)
        followers += targets->items[i].kind == TARGET_FOLLOWER;
    return followers == targets->count;
}

uint32_t ways_leader_process_can_end(const struct scenario *scenario, bool of_partitions)
{
    /* A broker's graceful stop has a failover cause of its own, and counts as "crash" only if the
     * hand-over of leadership fails. So for partitions, ENDING_STOP is left out unless it is the
     * only way. */
    uint32_t endings = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *entry = &scenario->items[i];
        if (entry->action->cause == CAUSE_CRASH && (of_partitions || !hits_only_followers(entry)))
            endings |= 1U << how_action_ends_process(entry->action, entry->params);
    }
    if (of_partitions && endings != 1U << ENDING_STOP)
        endings &= ~(1U << ENDING_STOP);
    return endings ? endings : 1U << ENDING_EXIT;
}

const char *describe_how_processes_ended(uint32_t endings)
{
    struct strs verbs = {0};
    for (; endings; endings &= endings - 1)
        strs_add(&verbs, ending_words((enum ending)__builtin_ctz(endings))->past);
    return strs_join(verbs, " or ");
}

struct short_text process_end_label(uint32_t endings)
{
    struct short_text name = {"process ended"};
    if (!endings || __builtin_popcount(endings) > 2)
        return name;
    uint32_t rest = endings & (endings - 1);
    snprintf(name.text, sizeof name.text, "%s%s%s",
             ending_words((enum ending)__builtin_ctz(endings))->name, rest ? " or " : "",
             rest ? ending_words((enum ending)__builtin_ctz(rest))->name : "");
    return name;
}

uint32_t ways_leader_processes_ended(const struct run *run)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(run->measures, &outages), endings = 0;
    for (uint32_t i = 0; i < count; i++)
        if (outages[i].cause == CAUSE_CRASH)
            endings |= 1U << how_leader_process_ended(run->scenario, &outages[i]);
    return endings;
}

struct short_text broker_process_end_label(const struct run *run)
{
    const struct partition_episode *outages;
    uint32_t count = measures_partitions(run->measures, &outages), endings = 0;
    for (uint32_t i = 0; i < count; i++)
        if (outages[i].cause == PARTITION_LOST_CRASH)
            endings |= 1U << how_broker_process_ended(run->cluster, &outages[i]);
    return process_end_label(endings);
}

const char *partition_loss_text(const struct cluster_state *cluster,
                                const struct partition_episode *outage)
{
    if (outage->cause != PARTITION_LOST_CRASH)
        return partition_cause_help((enum partition_cause)outage->cause);
    return str("its leader's broker %s",
               ending_words(how_broker_process_ended(cluster, outage))->past);
}
