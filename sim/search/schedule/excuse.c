#include "sim/search/schedule/excuse.h"

#include "sim/cluster/faults.h"
#include "sim/observe/harms/lost_writes.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/metrics/waits.h"
#include "sim/observe/run/verdict.h"
#include "sim/search/schedule/draw.h"

bool clients_send_until_run_ends(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (client_stop_time_ns(&scenario->clients[i]) >= scenario->duration_ns)
            return true;
    return false;
}

/* Returns true if active faults can explain why followers lag. `sign` holds the number of lagging
 * followers (`count`) and the id of one of them (`subject`). A fault must affect that follower, and
 * faults must affect at least `count` nodes. */
static bool do_faults_explain_lag(const struct cluster_state *cluster, const struct harm_sign *sign)
{
    uint32_t leader = health_of(cluster)->serving;
    struct raft_set broken = {{0}};
    for (uint32_t id = 1; leader && id <= cluster->node_count; id++) {
        const struct fault_query query = {
            .running = true, .node = id, .from = leader, .to = id, .both = true};
        bool counted = node_runs(cluster, id) || id == sign->subject;
        if ((id != leader || cluster->nodes[id]->apply_stalls) && counted &&
            fault_find(cluster, query))
            raft_set_add(&broken, id);
    }
    return sign->subject && raft_set_has(&broken, sign->subject) &&
           sign->count <= raft_set_count(&broken);
}

/* Returns true if there is no leader and a membership change may be the reason. Even an unfinished
 * change can leave the healthy nodes without a quorum, or let a removed node disrupt them. The
 * missing leader then shows a bug only if the liveness check fails too. */
static bool is_leaderless_after_reconfig(const struct cluster_state *cluster)
{
    uint64_t effects = EFFECTS_ON_MEMBERS;
    bool promotes = false;
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        effects |= cluster->scenario->nodes[id].host.leaves ? EFFECT(SHUTS_DOWN) : 0;
        promotes |= cluster->nodes[id]->host.target_voters &&
                    raft_set_count(&health_members(cluster, id)->voters) >
                        raft_set_count(&cluster->members.voters);
    }
    return !health_of(cluster)->serving &&
           (cluster->members_from || promotes ||
            fault_find(cluster, (struct fault_query){.effects = effects}));
}

/* Returns true if there is no leader and a late fault is still active. A fault is late if it has no
 * end time and began after the scenario's "heal" action, which would have ended it. If a healthy
 * quorum remains despite that fault, the liveness check still reports the missing leader. */
static bool is_leaderless_after_late_fault(const struct cluster_state *cluster)
{
    const struct fault_query query = {.running = true};
    const struct fault_query repairs = {.effects = EFFECT(HEALS)};
    const struct deed *heal = fault_find(cluster, repairs);
    while (heal && !action_heals_all(heal->action))
        heal = fault_previous(cluster, &repairs, heal);
    if (!heal || health_of(cluster)->serving)
        return false;
    for (const struct deed *fault = NULL; (fault = fault_previous(cluster, &query, fault));)
        if (fault->began_ns > heal->began_ns && fault_end_ns(fault) == NS_MAX)
            return true;
    return false;
}

/* Returns true if a broker is still down or faulty. This can happen when the scenario heals only
 * the controllers. */
static bool broker_stays_broken(const struct cluster_state *cluster)
{
    uint32_t leader = health_of(cluster)->serving;
    for (uint32_t id = 0;
         cluster->brokers && (id = raft_set_next(&cluster->scenario->brokers, id));) {
        const struct fault_query query = {
            .running = true, .node = id, .from = leader, .to = id, .both = true};
        if (!node_runs(cluster, id) || fault_find(cluster, query))
            return true;
    }
    return false;
}

/* Returns true for the harms that any random fault schedule may have. Faults may cause outages,
 * term churn and out-of-sync replicas. A random fault may also find no target. */
static bool is_always_excused(enum harm_id id)
{
    return harm_at(id)->kind == HARM_EXCESS || id == HARM_replica_out_of_sync ||
           harms_have(HARMS_OF_SCENARIO, id);
}

void set_expected_harms(cJSON *plan, uint32_t harms)
{
    cJSON *names = cJSON_CreateArray();
    harms |= HARM_BIT(clients_unserved) | HARM_BIT(followers_behind);
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) || is_always_excused(id))
            cJSON_AddItemToArray(names, cJSON_CreateString(harm_at(id)->name));
    put_value(plan, "expected_harms", names);
}

/* Returns true if the harm would end when the fault that causes it ends. In a scenario without
 * Kafka topics, this includes the harm data-lost: Raft entries count as lost while all nodes that
 * hold them are down. */
static bool harm_ends_with_its_fault(const struct cluster_state *cluster, enum harm_id id)
{
    return harm_at(id)->kind == HARM_STATE ||
           (id == HARM_data_lost && !cluster->scenario->layout.partition_count);
}

bool schedule_excuses_harm(const struct cluster_state *cluster, enum harm_id id,
                           const struct harm_sign *sign)
{
    /* Some harms are always excused. A missing leader and its effects are excused if a fault began
     * too late for the "heal" action to end it. Unserved clients are excused if they stopped
     * sending early. Lagging followers are excused if faults still affect them, or kept restarting
     * them. */
    return is_always_excused(id) ||
           (harm_ends_with_its_fault(cluster, id) && is_leaderless_after_late_fault(cluster)) ||
           (id == HARM_clients_unserved && !clients_send_until_run_ends(cluster->scenario)) ||
           (id == HARM_followers_behind &&
            (sign->ended_ns || do_faults_explain_lag(cluster, sign)));
}

uint32_t harms_not_explained_by_faults(const struct run *run)
{
    uint32_t harms = run->account.harms;
    bool leaderless =
        harms_have(harms, HARM_no_leader) && is_leaderless_after_reconfig(run->cluster);
    if (broker_stays_broken(run->cluster) && !run_stuck_partition(run))
        harms &= ~(HARM_BIT(partitions_down) | HARM_BIT(clients_unserved));
    /* Kafka's records are intact on brokers that a late fault keeps down. */
    if (harms_have(harms, HARM_data_lost) && is_leaderless_after_late_fault(run->cluster) &&
        lost_writes_are_all_offline(lost_writes_of_run(run->measures)))
        harms &= ~HARM_BIT(data_lost);
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) &&
            ((leaderless && harm_ends_with_its_fault(run->cluster, id)) ||
             schedule_excuses_harm(run->cluster, id, &run->account.signs[id])))
            harms &= ~(1U << id);
    return harms;
}
