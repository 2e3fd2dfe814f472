#include "sim/analysis/schedule/excuse.h"

#include "sim/analysis/schedule/draw.h"
#include "sim/backends/ability.h"
#include "sim/cluster/faults.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/metrics/waits.h"

bool schedule_clients_go_on(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (client_stops_ns(&scenario->clients[i]) >= scenario->duration_ns)
            return true;
    return false;
}

/* Can all the followers that lag be ones that the schedule leaves broken? */
static bool only_broken_nodes_lag(const struct cluster_state *cluster, const struct harm_sign *sign)
{
    uint32_t leader = health_of(cluster)->serving;
    struct raft_set broken = {{0}};
    for (uint32_t id = 1; leader && id <= cluster->node_count; id++) {
        const struct fault_query query = {
            .running = true, .node = id, .from = leader, .to = id, .both = true};
        if ((id != leader || cluster->nodes[id]->apply_stalls) && node_runs(cluster, id) &&
            fault_find(cluster, query))
            raft_set_add(&broken, id);
    }
    return sign->subject && raft_set_has(&broken, sign->subject) &&
           sign->count <= raft_set_count(&broken);
}

/* The majority that a schedule heals is one of the first members, and they may have changed. A
 * leader that works shows that a quorum is well all the same. */
static bool heals_no_quorum(const struct cluster_state *cluster)
{
    const struct deed *heal = fault_find(cluster, (struct fault_query){.effects = EFFECT(HEALS)});
    return heal && !health_of(cluster)->serving && cluster->members_from &&
           !members_quorum(&cluster->members, &heal->hit);
}

/* A fault that waits for a record may begin after the heal, and then nothing ends it. If it leaves
 * a healthy quorum without a leader, the check of liveness says so. */
static bool fault_missed_heal(const struct cluster_state *cluster)
{
    const struct fault_query query = {.running = true};
    const struct deed *heal = fault_find(cluster, (struct fault_query){.effects = EFFECT(HEALS)});
    if (!heal || health_of(cluster)->serving)
        return false;
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));)
        if (deed->began_ns > heal->began_ns && fault_end_ns(deed) == NS_MAX)
            return true;
    return false;
}

bool schedule_outsider_disrupts(const struct scenario *cluster, uint32_t id)
{
    const struct node_plan *node = &cluster->nodes[id];
    return !node->options.pre_vote || node->backend.lacks & 1U << ABILITY_PRE_VOTE;
}

/* A node that a membership change left outside the voters may not know it, and campaign for ever.
 */
static bool outsider_campaigns(const struct cluster_state *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (node_runs(cluster, id) && cluster->nodes[id]->role == RAFT_CANDIDATE &&
            !raft_set_has(&cluster->members.voters, id) &&
            schedule_outsider_disrupts(cluster->scenario, id))
            return true;
    return false;
}

/* Faults cause outages and churn, and one that is drawn may find no target. */
static bool is_always_excused(enum harm_id id)
{
    return harm_at(id)->kind == HARM_EXCESS || id == HARM_fault_not_fired;
}

void schedule_expect_harms(cJSON *storm, uint32_t harms)
{
    cJSON *names = cJSON_CreateArray();
    harms |= HARM_BIT(clients_unserved) | HARM_BIT(followers_behind);
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) || is_always_excused(id))
            cJSON_AddItemToArray(names, cJSON_CreateString(harm_at(id)->name));
    put_value(storm, "expected_harms", names);
}

/* What a schedule causes on purpose is no finding: long outages and churn during its faults, the
 * lag of nodes that it does not heal, the wait of clients that stop before they can try again, and
 * whatever lasts because it heals no quorum, leaves a node to disrupt the voters, or has a fault
 * after its heal. Without topics, data counts as lost only while its nodes are away. */
bool schedule_excuses(const struct cluster_state *cluster, enum harm_id id,
                      const struct harm_sign *sign)
{
    bool ends_with_fault = harm_at(id)->kind == HARM_STATE ||
                           (id == HARM_data_lost && !cluster->scenario->layout.partition_count);
    return is_always_excused(id) || (ends_with_fault && fault_missed_heal(cluster)) ||
           (harm_at(id)->kind == HARM_STATE &&
            (heals_no_quorum(cluster) || outsider_campaigns(cluster))) ||
           (id == HARM_clients_unserved && !schedule_clients_go_on(cluster->scenario)) ||
           (id == HARM_followers_behind && only_broken_nodes_lag(cluster, sign));
}

uint32_t schedule_unexcused_harms(const struct run *run)
{
    uint32_t harms = run->account.harms;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) && schedule_excuses(run->cluster, id, &run->account.signs[id]))
            harms &= ~(1U << id);
    return harms;
}
