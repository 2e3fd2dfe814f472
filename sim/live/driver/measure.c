/* Measures how long real processes take to handle a message (a Raft step), to start and to stop. */

#include "sim/base/stopwatch.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/net.h"
#include "sim/live/driver/parts.h"

/* The time of a Raft step is measured only on links with at most this much jitter. More jitter
 * would hide the step's time. */
#define JITTER_MAX_NS (2 * NS_PER_MS)
/* With over 2 % loss, too many samples would include a retransmission. */
#define LOSS_MAX (UINT64_MAX / 50)

/* ---- steps ---- */

/* Returns true if the link is undisturbed and its latency varies by at most JITTER_MAX_NS. */
static bool has_steady_latency(const struct world *world, uint32_t from, uint32_t to)
{
    const struct scenario *scenario = world->state.scenario;
    const struct link_class *class =
        &scenario->classes[scenario->link_classes[from * (scenario->node_count + 1) + to]];
    return net_is_clean(world, from, to) && class->loss <= LOSS_MAX &&
           distribution_high(&class->latency) - distribution_min(&class->latency) <= JITTER_MAX_NS;
}

/* Returns true if a fault that could delay a vote was in effect at any time since `from_ns`.
 * Ignores a fault that kept a node down or paused the whole time, because that node simply does
 * not vote. */
static bool had_vote_delaying_fault(const struct cluster_state *cluster, uint64_t from_ns)
{
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *fault = &cluster->deeds[i];
        uint64_t end_ns = fault_end_ns(fault);
        bool silences = action_does(fault->action, EFFECTS_ENDING_PROCESS | EFFECT(PAUSES));
        bool throughout = fault->began_ns <= from_ns && end_ns > cluster->now_ns;
        if (end_ns >= from_ns && !(silences && throughout))
            return true;
    }
    return false;
}

/* Estimates how long a node takes to process a message, from the election that `id` has just won.
 * Voting takes one round trip plus two such steps, the voter's and the candidate's. No sample is
 * taken if disk syncs or faults may have added time. */
static void sample_step_time(struct live *live, uint32_t id, uint64_t from_ns)
{
    const struct cluster_state *cluster = &live->world->state;
    if (!from_ns || live->plan.data || distribution_high(&cluster->scenario->fsync) > 0 ||
        had_vote_delaying_fault(cluster, from_ns))
        return;
    uint64_t trips_ns[LAB_HOSTS_MAX];
    uint32_t count = 0, needed = raft_set_count(&cluster->members.voters) / 2;
    for (uint32_t peer = 0; (peer = raft_set_next(&cluster->members.voters, peer));) {
        if (peer == id || !node_runs(cluster, peer))
            continue;
        if (!has_steady_latency(live->world, id, peer) ||
            !has_steady_latency(live->world, peer, id))
            return;
        trips_ns[count++] = round_trip_ns(cluster->scenario, id, peer);
    }
    if (needed == 0 || count < needed)
        return;
    stable_sort(trips_ns, count, sizeof *trips_ns, compare_numbers);
    uint64_t round_ns = cluster->now_ns - from_ns;
    times_add(&live->facts.times, TIME_STEP,
              (round_ns - min_u64(round_ns, trips_ns[needed - 1])) / 2);
}

/* ---- starts and stops ---- */

/* Records how long the node took to start: since its launch the first time, and since it was let up
 * after a restart. */
static void sample_start_time(struct live *live, uint32_t id)
{
    const struct node *node = &live->world->nodes[id];
    if (node->state.incarnation > 1)
        times_add(&live->facts.times, TIME_RESTART, live->world->state.now_ns - node->let_up_ns);
    else
        times_add(&live->facts.times, TIME_FIRST_START,
                  wall_ns() - live->processes[id].launched_ns);
}

/* Measures step, start and shutdown times from trace events. A shutdown is timed from the end of
 * the leadership hand-over, because the simulation models the hand-over separately. The hand-over
 * ends when the broker is fenced and the old leader knows its successor. */
static void sample_process_times(void *state, const struct cluster_state *cluster,
                                 const struct record *record)
{
    struct live *live = state;
    uint32_t id = record->kind == RECORD_BROKER_FENCED ? record->peer : record->node;
    struct node_process *process = &live->processes[id];
    /* Keep only the latest campaign's time, so that the real vote is timed, not the pre-vote. */
    if (record->kind == RECORD_CAMPAIGN) {
        process->campaigned_ns = cluster->now_ns;
    } else if (record->kind == RECORD_BECAME_LEADER) {
        sample_step_time(live, id, process->campaigned_ns);
    } else if (record->kind == RECORD_STARTED) {
        sample_start_time(live, id);
    } else if (record->kind == RECORD_CRASHED) {
        if (process->terminated && !process->killed && !process->stopped)
            times_add(&live->facts.times, TIME_SHUTDOWN, cluster->now_ns - process->closes_ns);
    } else {
        process->closes_ns = cluster->now_ns;
    }
}

void start_measuring_process_times(struct live *live)
{
    cluster_subscribe(&live->world->state,
                      KINDS(RECORD_CAMPAIGN, RECORD_BECAME_LEADER, RECORD_STARTED, RECORD_CRASHED,
                            RECORD_BROKER_FENCED, RECORD_FOLLOWS),
                      (struct subscription){.observe = sample_process_times, .state = live});
}
