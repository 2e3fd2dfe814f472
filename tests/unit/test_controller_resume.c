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

/* The fault holds n4, the only controller, until 25 s. n2 crashes at 24 s, after it has sent a
 * heartbeat. */
static struct resumptions resume_from(const char *preset, const char *fsync, const char *fault)
{
    struct resumptions seen = {0};
    struct stage stage;
    stage_open(&stage, str("'duration': '26s', 'disk': {'fsync': '%s'}, "
                           "'cluster': {'nodes': 4, 'controllers': 1, 'raft': {'preset': '%s'}}, "
                           "'topics': [{'name': 'a', 'partitions': 1, "
                           "'unclean_leader_election': true}], "
                           "'timeline': [{'node': 'n4', %s}, "
                           "{'at': '24s', 'do': 'crash', 'node': 'n2'}]",
                           fsync, preset, fault));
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

static struct resumptions resume_after(const char *preset, uint32_t pause_s)
{
    return resume_from(preset, "0s",
                       str("'at': '%us', 'do': 'pause', 'for': '%us'", 25 - pause_s, pause_s));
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
    ck_assert(seen.by_fences[0] > 0 && seen.by_fences[1] > SEEDS / 2);
    ck_assert_uint_eq(seen.by_fences[0] + seen.by_fences[1], SEEDS);
}

TEST_EACH(a_pause_in_which_no_session_ends_fences_no_broker, 0, countof(presets))
{
    ck_assert_uint_eq(resume_after(presets[_i], 6).by_fences[0], SEEDS);
}

/* A sync takes 100 ms, and an idle record is written every 500 ms. So one of these pauses begins
 * during a sync, which ends when the controller resumes. */
TEST_EACH(a_sync_that_ends_with_the_pause_does_not_change_the_order, 0, 5)
{
    const char *pause =
        str("'at': '%dms', 'do': 'pause', 'for': '%dms'", 9050 + 100 * _i, 15950 - 100 * _i);
    ck_assert_uint_eq(resume_from("kraft-3.9", "100ms", pause).by_fences[BROKERS], SEEDS);
    struct resumptions seen = resume_from("kraft-4.3", "100ms", pause);
    ck_assert(seen.by_fences[0] > 0 && seen.by_fences[1] > SEEDS / 2);
}

TEST(a_controller_that_its_disk_has_blocked_resumes_like_a_paused_one)
{
    const char *stall = "'at': '9s', 'do': 'disk-stall', 'for': '16s', 'blocks': 'node'";
    ck_assert_uint_eq(resume_from("kraft-3.9", "2ms", stall).by_fences[BROKERS], SEEDS);
}
