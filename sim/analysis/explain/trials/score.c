/* Scores a run by the quantities that advice is judged by: harms, outages, waits and terms. */
#include "sim/analysis/batch/deposed.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/long_wait.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/analysis/explain/summary.h"
#include "sim/analysis/explain/trials/trial.h"
#include "sim/cluster/faults.h"
#include "sim/observe/measure/partition_episode.h"

static uint64_t metric_ns(const struct run *run, const char *name)
{
    return (uint64_t)(run_metric(run, name) * (double)NS_PER_MS);
}

static uint32_t harms_of(const struct run *run)
{
    return run->account.harms & ~HARMS_OF_SCENARIO;
}

/* Returns the longest client wait in a run with Kafka consumers. Also checks the durations of the
 * detected harms, because no metric includes the time in which a group cannot commit offsets. */
static uint64_t consumer_wait_ns(const struct run *run)
{
    const struct harm_sign *signs = run->account.signs, *ended = &signs[HARM_client_outage];
    return max_u64(
        metric_ns(run, "client.wait_ms"),
        max_u64(signs[HARM_clients_unserved].length_ns, ended->count == 1 ? ended->length_ns : 0));
}

/* Returns the longest wait of a client or partition, excluding an ordinary cold start and a
 * client's pause between commands. */
static uint64_t longest_wait_ns(const struct run *run, const struct harm_view *view)
{
    if (measures_of_topics(run->measures))
        return max_u64(max_u64(metric_ns(run, "produce.stall_ms"),
                               run->scenario->consumer_count ? consumer_wait_ns(run) : 0),
                       metric_ns(run, "partition.longest_outage_ms"));
    const struct episode *start;
    measures_episodes(run->measures, &start);
    bool ordinary =
        start->outcome != OUTCOME_OPEN && start->end_ns <= harm_failover_ns(view, false);
    const struct interval wait = clients_longest_wait(run->measures, ordinary ? start->end_ns : 0);
    uint64_t wait_ns = wait.to_ns - wait.from_ns, pause_ns = 0;
    /* cap the wait at client.wait_ms, which also excludes the retry that ends the cold start */
    if (ordinary)
        wait_ns = min_u64(wait_ns, metric_ns(run, "client.wait_ms"));
    for (uint32_t i = 0; i < run->scenario->client_count; i++)
        pause_ns = max_u64(pause_ns, distribution_high(&run->scenario->clients[i].every));
    /* the longest wait may be for a read, so include reads too */
    const struct service_wait *other = longest_unexplained_wait(run);
    return max_u64(wait_ns - min_u64(wait_ns, pause_ns), other ? other->to_ns - other->from_ns : 0);
}

/* Counts the unnecessary terms. A term is unnecessary if it began while a leader was working, if it
 * belongs to an unplanned election, or if it is not the first term of its outage. */
static uint32_t count_unnecessary_terms(const struct run *run)
{
    const struct term_begun *terms;
    const struct episode *episodes;
    uint32_t count = measures_terms(run->measures, &terms), needless = 0;
    measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++)
        needless += terms[i].episode == UINT32_MAX || is_unplanned(&episodes[terms[i].episode]) ||
                    (i > 0 && terms[i - 1].episode == terms[i].episode);
    return needless;
}

/* Returns true if the fault partitions the network, whichever action it uses. */
bool splits_network(const struct scenario *scenario, const struct deed *deed)
{
    const struct action *action = deed->action;
    const struct link_effect effect =
        action->link_effect ? action->link_effect(deed->params) : (struct link_effect){0};
    bool splits = deed->both && !effect.choosy &&
                  (action_does(action, EFFECT(CUTS_LINKS)) || effect.loss == UINT64_MAX);
    for (uint32_t id = 1; splits && id <= scenario->node_count; id++)
        splits = raft_set_has(&deed->from, id) || raft_set_has(&deed->to, id);
    return splits || action_does(action, EFFECT(PARTITIONS));
}

static bool began_with_network_split(const struct run *run, const struct episode *episode)
{
    if (episode->cause != CAUSE_LINK || !episode->item)
        return false;
    const struct deed *deed =
        fault_find(run->cluster,
                   (struct fault_query){timespan_until(episode->begin_ns), .item = episode->item});
    return deed && splits_network(run->scenario, deed);
}

/* Counts the leader losses, and clears score->ordinary unless all were normal failovers. Losing a
 * crashed or removed leader is normal, even if a split vote adds a term. Losing an isolated or
 * stalled leader is normal, but only once. Losing the quorum is not normal, nor is deposing a
 * healthy leader. A successful transfer is normal. */
static void count_leader_losses(const struct run *run, const struct goal *goal, struct score *score)
{
    const uint32_t gone = CAUSE_BIT(CRASH) | CAUSE_BIT(REMOVAL);
    const uint32_t own = CAUSE_BIT(ISOLATE) | CAUSE_BIT(PARTITION) | CAUSE_BIT(QUORUM) |
                         CAUSE_BIT(PAUSE) | CAUSE_BIT(DISK);
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes), tolerated = 0;
    score->losses = count - 1;
    bool never_led = goal->harm == HARM_no_leader && episodes[0].outcome == OUTCOME_OPEN;
    score->leaderless_ns =
        goal->with_start || never_led ? outage_duration_ns(run, &episodes[0]) : 0;
    for (uint32_t i = 1; i < count; i++) {
        const struct episode *episode = &episodes[i];
        score->leaderless_ns += outage_duration_ns(run, episode);
        score->changes += episode->outcome == OUTCOME_ELECTED;
        if (episode->cause == CAUSE_TRANSFER && episode->outcome == OUTCOME_ELECTED)
            continue;
        score->deposed += is_deposed(episode->cause, episode->outcome);
        score->ordinary &=
            episode->quorum_ns == episode->begin_ns && episode->terms <= 3 &&
            (gone >> episode->cause & 1 ||
             ((own >> episode->cause & 1 || began_with_network_split(run, episode)) &&
              episode->outcome == OUTCOME_ELECTED && episode->leader != episode->lost &&
              !tolerated++));
    }
}

static void count_deposed_partition_leaders(const struct run *run, struct score *score)
{
    const uint32_t needless =
        1U << PARTITION_LOST_PAUSE | 1U << PARTITION_LOST_SESSION | 1U << PARTITION_LOST_SPURIOUS;
    const struct partition_episode *episodes;
    for (uint32_t i = measures_partitions(run->measures, &episodes); i-- > 0;) {
        score->deposed += is_deposed_in_partition(episodes[i].cause);
        score->ordinary &= !(needless >> episodes[i].cause & 1);
    }
}

static uint64_t measure_problem_size(const struct run *run, const struct goal *goal,
                                     const struct score *score)
{
    switch (goal->gauge) {
    case GAUGE_COUNT:
        return harms_have(score->harms, goal->harm)
                   ? max_u64(run->account.signs[goal->harm].count, 1)
                   : 0;
    case GAUGE_LEADERLESS:
        return score->leaderless_ns;
    case GAUGE_WAIT:
        return score->wait_ns;
    case GAUGE_TERMS:
        return count_unnecessary_terms(run);
    case GAUGE_CATCH_UP:
        return metric_ns(run, "snapshots.catch_up_ms");
    case GAUGE_LATENCY:
        return (uint64_t)(run->findings[goal->finding].got.number * (double)NS_PER_MS);
    case GAUGE_NOTHING:
        break;
    }
    return 0;
}

/* Measures a finished run's harms, outages and waits, so that runs can be compared. */
struct score score_of(const struct run *run, const struct goal *goal)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    const struct term_begun *terms;
    struct score score = {
        .harms = harms_of(run),
        .outweighed = run->account.outweighed,
        .wait_ns = longest_wait_ns(run, &view),
        .failover_ns = harm_failover_ns(&view, measures_of_topics(run->measures)),
        .terms = measures_terms(run->measures, &terms),
        .decided = run->end != RUN_LIMIT && run->end != RUN_MISSED_TARGET,
        .missed = run->missed_count > 0,
        .library_failed = judge_library_failed(&run->cluster->stream->judge),
        .hash = run->trace_hash,
        .events = run->events + (run->account.ran_on_ns ? run->sequel->events : 0),
    };
    score.ordinary = !score.harms && score.wait_ns <= score.failover_ns;
    count_leader_losses(run, goal, &score);
    count_deposed_partition_leaders(run, &score);
    score.ordinary &= score.losses || !longest_unexplained_wait(run);
    if (goal->gauge == GAUGE_LATENCY)
        score.decided &= run->findings[goal->finding].got.known;
    score.amount = score.decided ? measure_problem_size(run, goal, &score) : 0;
    score.ordinary &= goal->gauge < GAUGE_TERMS || score.amount == 0;
    return score;
}

/* Chooses what advice should reduce: the clients' wait, the leaderless time or the number of terms.
 * Time without a Kafka controller is ignored, because partitions keep their leaders and clients are
 * unaffected. */
static enum gauge choose_delay_to_reduce(const struct run *run, const struct score *score)
{
    enum { CLIMBED_LEAST = 3 };
    uint64_t leaderless_ns = has_controller(run) ? 0 : score->leaderless_ns;
    uint64_t normal_ns = measures_of_topics(run->measures) ? NS_PER_S : score->failover_ns;
    bool lost_partition = measures_of_topics(run->measures) &&
                          metric_ns(run, "partition.unavailable_ms") > leaderless_ns;
    if (score->wait_ns > leaderless_ns * 3 / 2 &&
        (score->wait_ns > normal_ns || lost_partition ||
         (!score->losses && longest_unexplained_wait(run))))
        return GAUGE_WAIT;
    if (score->losses)
        return GAUGE_LEADERLESS;
    if (count_unnecessary_terms(run) >= CLIMBED_LEAST &&
        !harms_have(score->harms, HARM_long_outage))
        return GAUGE_TERMS;
    return score->terms > 1 || score->harms ? GAUGE_LEADERLESS : GAUGE_NOTHING;
}

struct goal choose_quantity_to_reduce(const struct run *run)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    const struct catch_up *catch_up = worst_failing_catch_up(run);
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    struct goal goal = {.harm = harms_most_serious(harms_of(run), run->account.outweighed),
                        .finding = find_failed_latency_check(run)};
    goal.with_start = count == 1
                          ? episodes[0].terms > 1 || episodes[0].outcome == OUTCOME_OPEN ||
                                goal.harm == HARM_long_outage
                          : outage_duration_ns(run, &episodes[0]) > harm_failover_ns(&view, false);
    goal.with_consumers = run->scenario->consumer_count > 0;
    goal.of_partitions = measures_of_topics(run->measures);
    const struct score score = score_of(run, &goal);
    if (catch_up &&
        (goal.harm == HARM_followers_behind ||
         (goal.harm == HARM_COUNT && catch_up->end_ns - catch_up->begin_ns > score.leaderless_ns)))
        goal.gauge = GAUGE_CATCH_UP;
    else if (goal.harm == HARM_term_churn)
        goal.gauge = GAUGE_TERMS;
    else if (goal.harm == HARM_apply_stalled ||
             (goal.harm != HARM_COUNT && harm_at(goal.harm)->kind != HARM_EXCESS))
        goal.gauge = GAUGE_COUNT;
    else if (goal.harm == HARM_COUNT && goal.finding != UINT32_MAX)
        goal.gauge = GAUGE_LATENCY;
    else
        goal.gauge = choose_delay_to_reduce(run, &score);
    if (goal.harm == HARM_backlog && goal.gauge == GAUGE_LEADERLESS && !score.losses)
        goal.gauge = GAUGE_WAIT;
    goal.with_start &= goal.gauge != GAUGE_TERMS;
    return goal;
}

/* Returns true if the problem's size is shown as a duration, and false if it is a count. */
bool amount_is_time(const struct goal *goal)
{
    return goal->gauge != GAUGE_TERMS &&
           (goal->gauge != GAUGE_COUNT ||
            (harm_at(goal->harm)->kind == HARM_STATE && goal->harm != HARM_followers_behind &&
             goal->harm != HARM_step_unfinished));
}

uint64_t problem_size_to_show(const struct goal *goal, const struct score *score)
{
    if (goal->harm == HARM_no_leader)
        return score->leaderless_ns;
    return goal->harm == HARM_partitions_down || goal->harm == HARM_clients_unserved
               ? score->wait_ns
               : score->amount;
}
