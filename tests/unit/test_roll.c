/* Tests a roll that waits for a healthy cluster: its check of the ISRs, and its progress line. */
#include "sim/cluster/brokers/state.h"
#include "sim/observe/run/steps.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

static void open_roll(struct stage *stage, const char *rules, const char *more_actions)
{
    stage_open(stage, str("'duration': '30s', 'cluster': {'nodes': 4, 'raft': {'preset': 'etcd'}},"
                          " 'elector': {'rules': '%s'}, 'topics': [{'name': 't', 'partitions': 2}],"
                          " 'clients': [{'produce': {'topic': 't', 'every': '500ms'}}],"
                          " 'timeline': [%s {'at': '20s', 'do': 'crash', 'node': 'each:node',"
                          "                  'for': '40s', 'healthy_for': '1s'}]",
                          rules, more_actions));
}

static bool is_out_of_an_isr(const struct cluster_state *cluster, uint32_t id)
{
    const struct replica_list *held = &cluster->brokers->items[id].held;
    for (size_t i = 0; i < held->count; i++) {
        const struct metadata_partition *is =
            &newest_partitions(cluster)[held->items[i]->partition];
        if (is->has_isr && (is->replicas & ~is->isr & metadata_at(held->items[i]->position)))
            return true;
    }
    return false;
}

static const struct {
    const char *rules, *more_actions;
} rolls[] = {
    {"kraft", ""},
    {"kraft", "{'at': '15s', 'do': 'reassign', 'topic': 't', 'partition': 0,"
              " 'to': ['n2', 'n3', 'n4']},"},
    {"fixed", "{'at': '5s', 'do': 'isolate', 'node': 'n2', 'for': '40s'},"},
};

/* The second seed reuses the memory of the first. */
TEST_EACH(the_health_check_agrees_with_a_scan_of_all_replicas_after_every_event, 0, countof(rolls))
{
    struct stage stage;
    open_roll(&stage, rolls[_i].rules, rolls[_i].more_actions);
    uint64_t lagging = 0;
    for (uint64_t seed = 1; seed <= 2; seed++) {
        run_prepare(stage.run, &stage.scenario, seed, NULL);
        const struct cluster_state *cluster = stage.run->cluster;
        while (run_step(stage.run))
            for (uint32_t id = 1; newest_partitions(cluster) && id <= cluster->node_count; id++) {
                enum health_status status = broker_obstacle(cluster, id);
                assert_quietly(status == HEALTH_FENCED ||
                               (status == HEALTH_OUT_OF_ISR) == is_out_of_an_isr(cluster, id));
                lagging += status == HEALTH_OUT_OF_ISR;
            }
    }
    ck_assert_uint_gt(lagging, 0);
    stage_close(&stage);
}

/* Returns the different texts of run_open_ended_stage during the run, in order. */
static const char *stages_shown(struct stage *stage)
{
    struct strs shown = {0};
    run_prepare(stage->run, &stage->scenario, 1, NULL);
    while (run_step(stage->run)) {
        const struct short_text now = run_open_ended_stage(stage->run);
        const char *text = *now.text ? now.text : "time left";
        if (!shown.count || strcmp(shown.items[shown.count - 1], text) != 0)
            strs_add(&shown, str("%s", text));
    }
    stage_close(stage);
    return strs_join(shown, "; ");
}

TEST(progress_shows_the_turn_until_the_roll_is_over)
{
    struct stage stage;
    stage_open(&stage, "'duration': '20s', 'cluster': {'nodes': 3}, 'timeline': ["
                       " {'at': '1s', 'do': 'pause', 'node': 'n1', 'for': '1ms'},"
                       " {'at': '2s', 'do': 'crash', 'node': 'each:node', 'for': '1s',"
                       "  'healthy_for': '1s'},"
                       " {'at': '3s', 'do': 'restart', 'node': 'n1', 'healthy_for': '1s'}]");
    ck_assert_str_eq(stages_shown(&stage), "before turn 1 of 4; turn 1 of 4; turn 2 of 4; "
                                           "turn 3 of 4; turn 4 of 4; time left");
}

TEST(progress_shows_no_time_left_after_the_duration)
{
    struct stage stage;
    stage_open(&stage, "'duration': '2s', 'cluster': {'nodes': 3},"
                       " 'timeline': [{'at': '1990ms', 'do': 'crash', 'node': 'leader'}]");
    ck_assert_str_eq(stages_shown(&stage), "time left; waiting for the cluster to settle");
}
