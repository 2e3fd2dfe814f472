/* False alarms that random schedules once raised. A new fault changes the schedule of every seed,
 * so these tests read a saved schedule or search for their situation, and require that it occurs.
 * tests/cli/schedules has an example of what a correct cluster does in each situation. */
#include <string.h>

#include "sim/analysis/schedule/draw.h"
#include "sim/analysis/schedule/excuse.h"
#include "sim/analysis/schedule/phrase.h"
#include "sim/analysis/schedule/storm.h"
#include "sim/base/json.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/settings.h"
#include "tests/unit/unit.h"

enum { SEEDS = 1500 };

TEST(a_fault_that_begins_after_the_heal_is_no_finding)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert(scenario_read(&scenario, "tests/cli/schedules/fault-after-heal.json", NULL, &error));
    run_execute(run, &scenario, 1, &(struct run_options){0});
    const struct deed *deeds = run->cluster->deeds;
    ck_assert_uint_eq(run->cluster->deed_count, 3);
    ck_assert_uint_gt(deeds[2].began_ns, deeds[1].began_ns);
    ck_assert(harms_have(run->account.harms, HARM_no_leader));
    ck_assert_uint_eq(schedule_unexcused_harms(run), 0);
    run_free(run);
    scenario_close(&scenario);
}

TEST(a_follower_whose_hung_disk_blocks_its_snapshot_is_no_finding)
{
    struct scenario scenario;
    struct error error;
    struct run *run = run_new();
    ck_assert(
        scenario_read(&scenario, "tests/cli/schedules/snapshot-on-hung-disk.json", NULL, &error));
    run_execute(run, &scenario, 1, &(struct run_options){0});
    ck_assert(harms_have(run->account.harms, HARM_followers_behind));
    ck_assert(!node_runs(run->cluster, run->account.signs[HARM_followers_behind].subject));
    ck_assert_uint_eq(schedule_unexcused_harms(run), 0);
    run_free(run);
    scenario_close(&scenario);
}

static bool does(const cJSON *item, const char *action)
{
    return strcmp(json_member(item, "do")->valuestring, action) == 0;
}

static bool storm_does(const cJSON *storm, const char *action)
{
    const cJSON *item;
    bool found = false;
    cJSON_ArrayForEach(item, json_member(storm, "timeline")) found |= does(item, action);
    cJSON_ArrayForEach(item, json_member(storm, "chaos")) found |= does(item, action);
    return found;
}

static bool follows_last_heal(const cJSON *storm, const char *action, bool for_ever)
{
    const cJSON *item;
    bool found = false;
    cJSON_ArrayForEach(item, json_member(storm, "timeline")) found =
        !does(item, "heal") &&
        (found || (does(item, action) && !(for_ever && json_member(item, "for"))));
    return found;
}

static bool has_spare(const struct scenario *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (!members_have(&cluster->members, id))
            return true;
    return false;
}

/* Among the storms that check recovery, some are in the situation, and none of those has the check.
 */
static void assert_never_expects(bool (*situation)(const cJSON *, const struct scenario *),
                                 const char *check)
{
    const struct swarm swarm = {.file = "swarm", .core = "raft"};
    uint32_t count = 0;
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct scenario cluster;
        struct error error;
        if (storm_tests_partitions(&swarm, seed))
            continue;
        cJSON *storm = storm_generate(&swarm, seed, false, &error);
        const cJSON *expect = json_member(storm, "expect");
        swarm_read("swarm", storm, &cluster);
        if (cJSON_GetArraySize(expect) > 1 && situation(storm, &cluster)) {
            count++;
            ck_assert_msg(!json_member(expect, check), "storm %d expects %s", (int)seed, check);
        }
        scenario_close(&cluster);
        cJSON_Delete(storm);
    }
    ck_assert_uint_gt(count, 0);
}

static bool joins_with_voter_down(const cJSON *storm, const struct scenario *cluster)
{
    return has_spare(cluster) && follows_last_heal(storm, "crash", true) &&
           follows_last_heal(storm, "add-node", false);
}

TEST(a_storm_requires_no_join_while_a_voter_is_down)
{
    assert_never_expects(joins_with_voter_down, "members.changed@after");
}

static bool adds_spare_without_pre_vote(const cJSON *storm, const struct scenario *cluster)
{
    return has_spare(cluster) && storm_does(storm, "add-node") &&
           !cluster->nodes[1].options.pre_vote && !storm_does(storm, "remove-node") &&
           !storm_does(storm, "replace-node");
}

TEST(a_storm_lets_a_spare_node_disrupt_after_an_uncommitted_addition)
{
    assert_never_expects(adds_spare_without_pre_vote, "leaders.disrupted@calm");
}

static bool may_lose_last_leader(const cJSON *storm, const struct scenario *cluster)
{
    return cluster_compacts_logs(cluster) && cluster->nodes[1].options.pre_vote &&
           follows_last_heal(storm, "crash", true) &&
           !json_member(json_member(storm, "expect"), "availability@calm");
}

TEST(a_storm_lets_a_snapshot_stay_unfinished_if_it_may_lose_its_last_leader)
{
    assert_never_expects(may_lose_last_leader, "followers.behind");
}

static const struct {
    const char *setting;
    uint64_t timeout_below_ms;
} short_timeouts[] = {{"cluster.raft.tick=1ms", 50}, {"cluster.raft.preset=paper", 1000}};

TEST_EACH(a_storm_draws_latencies_for_the_timeouts_that_a_flag_sets, 0, countof(short_timeouts))
{
    const struct settings settings = {1, &short_timeouts[_i].setting};
    const struct swarm swarm = {.file = "swarm", .core = "raft", .settings = &settings};
    for (uint64_t seed = 1; seed <= 100; seed++) {
        struct scenario cluster;
        struct error error;
        if (storm_tests_partitions(&swarm, seed))
            continue;
        cJSON *storm = storm_generate(&swarm, seed, false, &error);
        swarm_read("swarm", storm, &cluster);
        ck_assert_uint_lt(swarm_timeout_ns(&cluster),
                          short_timeouts[_i].timeout_below_ms * NS_PER_MS);
        ck_assert_uint_lt(2 * swarm_latency_ns(&cluster), swarm_timeout_ns(&cluster));
        scenario_close(&cluster);
        cJSON_Delete(storm);
    }
}
