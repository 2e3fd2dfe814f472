/* Tests the order in which a Kafka controller handles what waited while it was paused. */
#include "sim/cluster/brokers/state.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

enum { SEEDS = 40, BROKERS = 3 };

/* What the controller did in the second after its pause. Each field counts seeds. */
struct resumptions {
    uint32_t by_fences[BROKERS + 1]; /* [how many brokers it fenced] */
    uint32_t first_fenced_leads;     /* the broker that was fenced first leads in the end */
    uint32_t led_by_dead_broker;
};

struct fences {
    uint32_t count, first;
};

static void count_fence(void *state, const struct cluster_state *cluster,
                        const struct record *record)
{
    struct fences *fences = state;
    (void)cluster;
    if (fences->count++ == 0)
        fences->first = record->peer;
}

static void subscribe(void *fences, const struct cluster_state *cluster)
{
    cluster_subscribe(cluster, KINDS(RECORD_BROKER_FENCED),
                      (struct subscription){.observe = count_fence, .state = fences});
}

/* The only controller is paused until 25 s. n2 crashes at 24 s, after it has sent a heartbeat. */
static struct resumptions resume_after(const char *preset, uint32_t pause_s)
{
    struct resumptions seen = {0};
    struct stage stage;
    stage_open(&stage, str("'duration': '26s', 'cluster': {'nodes': 4, 'controllers': 1, 'raft': "
                           "{'preset': '%s'}}, "
                           "'topics': [{'name': 'a', 'partitions': 1, "
                           "'unclean_leader_election': true}], 'timeline': [{'at': '%us', 'do': "
                           "'pause', 'node': 'n4', "
                           "'for': '%us'}, {'at': '24s', 'do': 'crash', 'node': 'n2'}]",
                           preset, 25 - pause_s, pause_s));
    for (uint64_t seed = 1; seed <= SEEDS; seed++) {
        struct fences fences = {0};
        run_execute(stage.run, &stage.scenario, seed,
                    &(struct run_options){
                        .stops_at_duration = true, .subscribe = subscribe, .context = &fences});
        ck_assert(!stage.run->cluster->stream->judge.broken);
        ck_assert_uint_le(fences.count, BROKERS);
        uint32_t leader = stage.run->cluster->brokers->items[4].metadata.partitions[0].leader;
        seen.by_fences[fences.count]++;
        seen.first_fenced_leads += leader == fences.first;
        seen.led_by_dead_broker += leader == 2;
    }
    stage_close(&stage);
    return seen;
}

TEST(kafka_3_9_fences_all_brokers_and_their_heartbeats_unfence_them_in_any_order)
{
    struct resumptions seen = resume_after("kraft-3.9", 16);
    ck_assert_uint_eq(seen.by_fences[BROKERS], SEEDS);
    ck_assert(seen.first_fenced_leads > 0 && seen.first_fenced_leads < SEEDS);
    ck_assert(seen.led_by_dead_broker > 0 && seen.led_by_dead_broker < SEEDS);
}

static const char *const presets[] = {"kraft-3.9", "kraft-4.0", "kraft-4.1", "kraft-4.3"};

TEST_EACH(kafka_4_fences_one_broker_unless_all_heartbeats_precede_the_check, 1, countof(presets))
{
    struct resumptions seen = resume_after(presets[_i], 16);
    ck_assert(seen.by_fences[0] > 0 && seen.by_fences[1] > 0);
    ck_assert_uint_eq(seen.by_fences[0] + seen.by_fences[1], SEEDS);
}

TEST_EACH(a_pause_in_which_no_session_ends_fences_no_broker, 0, countof(presets))
{
    ck_assert_uint_eq(resume_after(presets[_i], 6).by_fences[0], SEEDS);
}
