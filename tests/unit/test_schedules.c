/* Regression tests for false alarms: randomly generated fault scenarios that once made a correct
 * cluster fail. The tests cannot rely on fixed seeds, because adding a kind of fault changes the
 * scenario of every seed. So a test either reads a saved scenario, or searches many seeds for the
 * combination of faults that it needs. The scenarios in tests/cli/schedules show what a correct
 * cluster does under these faults. */
#include <string.h>

#include "sim/base/json.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/settings.h"
#include "sim/search/schedule/draw.h"
#include "sim/search/schedule/excuse.h"
#include "sim/search/schedule/random_scenario.h"
#include "sim/search/schedule/template.h"
#include "tests/unit/unit.h"

enum { SEEDS = 1500 };

TEST(a_fault_that_begins_after_the_heal_raises_no_alarm)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert(scenario_read(&scenario, "tests/cli/schedules/fault-after-heal.json", NULL, &error));
    run_execute(run, &scenario, 1, &(struct run_options){0});
    const struct deed *actions = run->cluster->deeds;
    ck_assert_uint_eq(run->cluster->deed_count, 3);
    ck_assert_uint_gt(actions[2].began_ns, actions[1].began_ns);
    ck_assert(harms_have(run->account.harms, HARM_no_leader));
    ck_assert_uint_eq(harms_not_explained_by_faults(run), 0);
    run_free(run);
    scenario_close(&scenario);
}

TEST(records_on_brokers_that_a_fault_after_the_heal_keeps_down_raise_no_alarm)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert(
        scenario_read(&scenario, "tests/cli/schedules/crashes-after-heal.json", NULL, &error));
    run_execute(run, &scenario, 1, &(struct run_options){0});
    ck_assert(harms_have(run->account.harms, HARM_data_lost));
    ck_assert_uint_eq(harms_not_explained_by_faults(run), 0);
    run_free(run);
    scenario_close(&scenario);
}

TEST(a_follower_whose_hung_disk_blocks_its_snapshot_raises_no_alarm)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert(
        scenario_read(&scenario, "tests/cli/schedules/snapshot-on-hung-disk.json", NULL, &error));
    run_execute(run, &scenario, 1, &(struct run_options){0});
    ck_assert(harms_have(run->account.harms, HARM_followers_behind));
    ck_assert(!node_runs(run->cluster, run->account.signs[HARM_followers_behind].subject));
    ck_assert_uint_eq(harms_not_explained_by_faults(run), 0);
    run_free(run);
    scenario_close(&scenario);
}

static bool entry_has_action(const cJSON *entry, const char *action)
{
    return strcmp(json_member(entry, "do")->valuestring, action) == 0;
}

static bool scenario_has_action(const cJSON *scenario_json, const char *action)
{
    const cJSON *entry;
    bool found = false;
    cJSON_ArrayForEach(entry, json_member(scenario_json, "timeline")) found |=
        entry_has_action(entry, action);
    cJSON_ArrayForEach(entry, json_member(scenario_json, "chaos")) found |=
        entry_has_action(entry, action);
    return found;
}

/* Returns true if the timeline has an entry with `action` after its last "heal" entry. With
 * `only_permanent`, entries that have a duration ("for") do not count. */
static bool has_action_after_last_heal(const cJSON *scenario_json, const char *action,
                                       bool only_permanent)
{
    const cJSON *entry;
    bool found = false;
    cJSON_ArrayForEach(entry, json_member(scenario_json, "timeline")) found =
        !entry_has_action(entry, "heal") &&
        (found ||
         (entry_has_action(entry, action) && !(only_permanent && json_member(entry, "for"))));
    return found;
}

static bool has_non_member_node(const struct scenario *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (!members_have(&cluster->members, id))
            return true;
    return false;
}

/* Generates random fault scenarios, and selects those that expect the cluster to recover and for
 * which `matches` returns true. Checks that at least one is selected, and that none of them has
 * `metric` in its "expect" section. */
static void assert_matches_omit_expectation(bool (*matches)(const cJSON *, const struct scenario *),
                                            const char *metric)
{
    const struct swarm options = {.file = "swarm", .core = "raft"};
    uint32_t count = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct scenario cluster;
        struct error error;
        if (random_scenario_has_topics(&options, seed))
            continue;
        cJSON *scenario_json = random_scenario_generate(&options, seed, false, &error);
        const cJSON *expect = json_member(scenario_json, "expect");
        swarm_read("swarm", scenario_json, &cluster);
        if (cJSON_GetArraySize(expect) > 1 && matches(scenario_json, &cluster)) {
            count++;
            ck_assert_msg(!json_member(expect, metric), "storm %d expects %s", (int)seed, metric);
        }
        scenario_close(&cluster);
        cJSON_Delete(scenario_json);
    }
    ck_assert_uint_gt(count, 0);
}

/* Returns true if, after the faults are healed, one node crashes for good and a node is added. */
static bool adds_node_while_one_is_down(const cJSON *scenario_json, const struct scenario *cluster)
{
    return has_non_member_node(cluster) &&
           has_action_after_last_heal(scenario_json, "crash", true) &&
           has_action_after_last_heal(scenario_json, "add-node", false);
}

TEST(a_random_scenario_requires_no_join_while_a_voter_is_down)
{
    assert_matches_omit_expectation(adds_node_while_one_is_down, "members.changed@after");
}

/* Returns true if a cluster without pre-vote has a node that is not a member, and the scenario adds
 * nodes but never removes or replaces one. */
static bool adds_spare_without_pre_vote(const cJSON *scenario_json, const struct scenario *cluster)
{
    return has_non_member_node(cluster) && scenario_has_action(scenario_json, "add-node") &&
           !cluster->nodes[1].options.pre_vote &&
           !scenario_has_action(scenario_json, "remove-node") &&
           !scenario_has_action(scenario_json, "replace-node");
}

TEST(a_random_scenario_lets_a_spare_node_disrupt_after_an_uncommitted_addition)
{
    assert_matches_omit_expectation(adds_spare_without_pre_vote, "leaders.disrupted@calm");
}

/* Returns true if the cluster uses snapshots, loses a node for good after the faults are healed,
 * and need not have a leader at the end. Clusters without pre-vote are left out, because their
 * scenarios also use a permanent crash to shut down removed nodes. */
static bool may_lose_leader_during_snapshot(const cJSON *scenario_json,
                                            const struct scenario *cluster)
{
    return cluster_compacts_logs(cluster) && cluster->nodes[1].options.pre_vote &&
           has_action_after_last_heal(scenario_json, "crash", true) &&
           !json_member(json_member(scenario_json, "expect"), "availability@calm");
}

TEST(a_random_scenario_lets_a_snapshot_stay_unfinished_if_it_may_end_without_a_leader)
{
    assert_matches_omit_expectation(may_lose_leader_during_snapshot, "followers.behind");
}

static const struct {
    const char *setting;
    uint64_t timeout_below_ms;
} short_timeouts[] = {{"cluster.raft.tick=1ms", 50}, {"cluster.raft.preset=paper", 1000}};

TEST_EACH(a_random_scenario_has_latencies_that_suit_the_timeouts_that_a_flag_sets, 0,
          countof(short_timeouts))
{
    const struct settings settings = {1, &short_timeouts[_i].setting};
    const struct swarm options = {.file = "swarm", .core = "raft", .settings = &settings};
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct scenario cluster;
        struct error error;
        if (random_scenario_has_topics(&options, seed))
            continue;
        cJSON *scenario_json = random_scenario_generate(&options, seed, false, &error);
        swarm_read("swarm", scenario_json, &cluster);
        ck_assert_uint_lt(swarm_timeout_ns(&cluster),
                          short_timeouts[_i].timeout_below_ms * NS_PER_MS);
        ck_assert_uint_lt(2 * swarm_latency_ns(&cluster), swarm_timeout_ns(&cluster));
        scenario_close(&cluster);
        cJSON_Delete(scenario_json);
    }
}
