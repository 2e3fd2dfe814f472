#include "sim/study/needless/loss.h"

#include <math.h>
#include <stdlib.h>

#include "raft/defaults.h"
#include "sim/base/quantity.h"
#include "sim/study/needless/fault_effect.h"
#include "sim/study/needless/quiet.h"

/* The number of points at which the latency and the timeout distributions are evaluated. */
enum { ARRIVALS = 4, TIMEOUTS = 32 };
/* Where a lost packet stalls those behind it, the calculated election rate is multiplied by this
 * safety factor to keep it an upper bound, because the formula is rough. Over TCP, runs show about
 * as many elections as the formula predicts at 1 to 3 % loss, and fewer at higher loss. KRaft
 * without TCP shows up to 2.5 times as many. */
enum { STALL_MARGIN = 4 };
#define HEAVY_LOSS 0.25
/* The highest packet loss from faults for which an election rate is calculated. The formula looks
 * at the wait after each heartbeat that arrives, so it is wrong if few heartbeats arrive. */
#define LOSS_MAX 0.75
#define NEGLIGIBLE 1e-40
/* What Linux adds to the round trip before it retransmits: tcp_rto_min_us, a delayed
 * acknowledgement and a jiffy. */
#define RESEND_MARGIN_NS 244e6

/* Returns the probability of a latency above `ns`. */
static double latency_tail_probability(const struct heartbeat_path *path, double ns)
{
    if (ns >= path->longest_ns)
        return 0;
    return ns < 0 ? 1 : probability_number(distribution_share_above(path->latency, (uint64_t)ns));
}

/* Given a heartbeat that arrived with latency `first_ns`, returns the probability that no later
 * heartbeat arrives within `length_ns` of it. On an ordered link, a late heartbeat also delays all
 * that follow it. */
static double silence_probability(const struct heartbeat_path *path, double heartbeat_ns,
                                  double first_ns, double length_ns)
{
    double lost = path->lost, none = 1, late = 0;
    for (double left_ns = first_ns + length_ns - heartbeat_ns; left_ns >= 0 && none > NEGLIGIBLE;
         left_ns -= heartbeat_ns) {
        double share = (1 - lost) * latency_tail_probability(path, left_ns);
        late += none * share;
        none *= path->ordered ? lost : lost + share;
    }
    return path->ordered ? none + late : none;
}

/* Returns the probability that no heartbeat arrives within `left_ns`, on a path where later
 * heartbeats wait until a lost one is resent. That holds for TCP, and for KRaft's fetches. To be
 * conservative, a lost acknowledgement counts as a lost packet, and only one fast retransmission is
 * counted. */
static double stall_probability(const struct heartbeat_path *path, double left_ns)
{
    double none = 1, late = 0, wait_ns = path->repair_ns;
    while (left_ns >= 0 && none > NEGLIGIBLE) {
        late += none * (1 - path->unanswered) * latency_tail_probability(path, left_ns);
        none *= path->unanswered;
        left_ns -= wait_ns;
        wait_ns = wait_ns >= path->resend_ns && path->backs_off ? 2 * wait_ns : path->resend_ns;
    }
    return none + late;
}

/* Returns the probability that the gap between two received heartbeats exceeds `length_ns`. */
static double long_gap_probability(const struct heartbeat_path *path, double heartbeat_ns,
                                   double length_ns)
{
    double sum = 0;
    for (uint64_t i = 0; i < ARRIVALS; i++) {
        uint64_t bits = (2 * i + 1) * (UINT64_MAX / 2 / ARRIVALS);
        double first_ns = (double)distribution_sample(path->latency, bits);
        sum += path->resend_ns > 0 ? stall_probability(path, first_ns + length_ns - heartbeat_ns)
                                   : silence_probability(path, heartbeat_ns, first_ns, length_ns);
    }
    return sum / ARRIVALS;
}

/* Returns how many heartbeats a day arrive on this path, including KRaft's extra fetches. */
static double heartbeats_per_day(const struct heartbeat_path *path, double heartbeat_ns)
{
    return (double)DAY_NS / heartbeat_ns * (1 + path->extra_fetches) * (1 - path->lost);
}

double timeouts_per_day(const struct heartbeat_path *path, const struct raft_options *timers)
{
    double unit_ns = (double)timer_unit_ns(timers), sum = 0;
    double heartbeat_ns = (double)timers->heartbeat * unit_ns;
    double from_ns = (double)timer_least_ns(timers, timers->election_min);
    double step_ns = ((double)timers->election_max * unit_ns - from_ns) / TIMEOUTS;
    /* Average over the randomised election timeout, whose range is cut into TIMEOUTS slices. The
     * first slice causes most elections, because the shortest timeouts can expire after fewer lost
     * heartbeats. So the first loop cuts that slice into finer parts, and evaluates each at its
     * lower end. The second loop evaluates the other slices at their middle. */
    for (int i = 0; i < TIMEOUTS; i++)
        sum +=
            long_gap_probability(path, heartbeat_ns, from_ns + i * step_ns / TIMEOUTS) / TIMEOUTS;
    for (int i = 1; i < TIMEOUTS; i++)
        sum += long_gap_probability(path, heartbeat_ns, from_ns + (i + 0.5) * step_ns);
    return sum / TIMEOUTS * heartbeats_per_day(path, heartbeat_ns);
}

/* Returns the fraction of time during which no heartbeat has arrived for at least `timeout`. */
static double silent_time_fraction(const struct heartbeat_path *path,
                                   const struct raft_options *timers, uint64_t timeout)
{
    enum { STEPS_A_HEARTBEAT = 4, STEPS_MAX = 400 };
    double heartbeat_ns = (double)timers->heartbeat * (double)timer_unit_ns(timers);
    double step_ns = heartbeat_ns / STEPS_A_HEARTBEAT, sum = 0, share = 1;
    double from_ns = (double)timer_least_ns(timers, timeout);
    for (int i = 0; i < STEPS_MAX && share > NEGLIGIBLE; i++) {
        share = long_gap_probability(path, heartbeat_ns, from_ns + (i + 0.5) * step_ns);
        sum += share * step_ns;
    }
    return fmin(1, sum / (double)DAY_NS * heartbeats_per_day(path, heartbeat_ns));
}

/* Returns the probability of at least `least` successes in `count` trials. */
static double binomial_tail(uint32_t least, uint32_t count, double share)
{
    double sum = 0, ways = 1;
    for (uint32_t hits = 0; hits <= count; hits++) {
        if (hits >= least)
            sum += ways * pow(share, hits) * pow(1 - share, count - hits);
        ways *= (double)(count - hits) / (hits + 1);
    }
    return fmin(1, sum);
}

/* How packet loss affects a follower and its leader. It is cached per link class, a group of links
 * with the same network settings. */
struct link_rates {
    const struct link_class *back; /* class of the return link; NULL until calculated */
    double timeouts;               /* the follower's election timeouts per day */
    double willing; /* share of time in which the follower would vote for a candidate */
    double missed;  /* probability that the leader gets no reply within a timeout */
};

struct calculation {
    const struct scenario *scenario;
    const struct raft_options *timers;
    double sustained_fault_loss;   /* packet loss that faults add */
    struct link_rates *link_rates; /* [class_count] */
};

static const struct link_class *link_of(const struct scenario *scenario, uint32_t from, uint32_t to)
{
    return &scenario->classes[scenario->link_classes[from * (scenario->node_count + 1) + to]];
}

static uint64_t p99_latency_ns(const struct link_class *link)
{
    return distribution_sample(&link->latency, UINT64_MAX / 100 * 99);
}

/* Sets how soon TCP resends a lost heartbeat. The retransmission timeout is a p99 round trip plus a
 * margin. Usually the acknowledgement of the next heartbeat can reveal the loss sooner. With
 * blocking RPCs (CHANNEL_CALLS) it cannot, because a connection carries one request at a time. */
static void set_retransmission_times(const struct calculation *calc, const struct link_class *link,
                                     const struct link_class *back, struct heartbeat_path *path)
{
    const struct connections *all = &calc->scenario->connections;
    bool calls = all->channels[all->channel_of[RAFT_MSG_HEARTBEAT]].mode == CHANNEL_CALLS;
    double heartbeat_ns = (double)(calc->timers->heartbeat * timer_unit_ns(calc->timers));
    uint64_t usual_ns = distribution_median(&link->latency) + distribution_median(&back->latency);
    double trip_ns = (double)p99_latency_ns(link) + (double)p99_latency_ns(back);
    path->resend_ns = trip_ns + fmax(RESEND_MARGIN_NS, trip_ns - (double)usual_ns);
    path->backs_off = true;
    path->repair_ns = calls ? path->resend_ns : fmin(path->resend_ns, heartbeat_ns + trip_ns);
}

/* A KRaft follower has one fetch in flight. Without TCP, it repeats a lost fetch only after the
 * request timeout, so a lost packet stalls it like a slow retransmission. Each write adds two
 * fetches that can be lost: one for the record, and one for the new high watermark. */
static void set_fetch_retry_times(const struct calculation *calc, struct heartbeat_path *path)
{
    const struct scenario *scenario = calc->scenario;
    double heartbeat_ns = (double)(calc->timers->heartbeat * timer_unit_ns(calc->timers));
    path->resend_ns = path->repair_ns = (double)KRAFT_REQUEST_NS;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PROPOSES)
            path->extra_fetches +=
                2 * heartbeat_ns / distribution_mean_ns(&scenario->clients[i].every);
}

/* Returns the probability that no heartbeat gets a reply within one timeout. If lost packets are
 * resent, either direction may stall. */
static double no_reply_probability(const struct heartbeat_path *path,
                                   const struct raft_options *timers)
{
    uint64_t timeout = timers->quorum_timeout ? timers->quorum_timeout : timers->election_base;
    if (path->resend_ns > 0)
        return fmin(1, 2 * silent_time_fraction(path, timers, timeout));
    /* A quorum timeout runs from the last reply. A heartbeat counts only if its reply comes before
     * the timeout, even when it is slower than that last reply. */
    double unit_ns = (double)timer_unit_ns(timers), in_time_ns = (double)timeout * unit_ns;
    if (timers->quorum_timeout)
        in_time_ns -= 1 + 2 * (double)(distribution_sample(path->latency, UINT64_MAX / 100 * 99) -
                                       distribution_median(path->latency));
    return pow(path->unanswered,
               floor(fmax(0, in_time_ns) / ((double)timers->heartbeat * unit_ns)));
}

/* Returns the probability that the leader does not hear from a follower within one timeout.
 * Separate heartbeats are a second, independent chance. They are at most a fifth of the election
 * timeout apart, as in hashicorp/raft. */
static double no_contact_probability(const struct heartbeat_path *path,
                                     const struct raft_options *timers)
{
    struct raft_options separate = *timers;
    separate.heartbeat = max_u64(timers->heartbeat, timers->election_base / 5);
    return no_reply_probability(path, timers) *
           (timers->separate_heartbeats ? no_reply_probability(path, &separate) : 1);
}

/* Returns the effects of packet loss between the leader and follower `id`, such as the follower's
 * election timeouts per day. Links with the same network settings share a cached result. */
static const struct link_rates *link_rates_for(const struct calculation *calc, uint32_t leader,
                                               uint32_t id)
{
    const struct raft_options *timers = calc->timers;
    const struct link_class *link = link_of(calc->scenario, leader, id);
    const struct link_class *back = link_of(calc->scenario, id, leader);
    struct link_rates *one = &calc->link_rates[link - calc->scenario->classes];
    if (one->back == back)
        return one;
    double arrives = (1 - probability_number(link->loss)) * (1 - calc->sustained_fault_loss);
    double returns = (1 - probability_number(back->loss)) * (1 - calc->sustained_fault_loss);
    struct heartbeat_path path = {&link->latency, link->fifo, 1 - arrives, 1 - arrives * returns,
                                  .longest_ns = INFINITY};
    if (link->fifo || calc->scenario->tcp)
        path.longest_ns = (double)distribution_median(&link->latency) +
                          ((double)timer_least_ns(timers, timers->election_min) -
                           (double)(timers->heartbeat * timer_unit_ns(timers))) /
                              4;
    bool in_time = path.ordered && path.unanswered == 0;
    if (calc->scenario->tcp)
        set_retransmission_times(calc, link, back, &path);
    else if (timers->protocol != RAFT_ORDINARY)
        set_fetch_retry_times(calc, &path);
    one->back = back;
    one->timeouts = in_time ? 0 : timeouts_per_day(&path, timers);
    one->willing =
        one->timeouts > 0 ? silent_time_fraction(&path, timers, timers->election_base) : 0;
    one->missed = in_time ? 0 : no_contact_probability(&path, timers);
    return one;
}

bool refuses_pre_votes(const struct raft_options *options)
{
    return options->pre_vote &&
           (options->check_quorum || options->sticky || options->flavor == RAFT_PAPER);
}

/* Returns the elections per day caused by lost messages between this leader and its followers. */
static double loss_elections_per_day(const struct calculation *calc, uint32_t leader)
{
    const struct raft_options *timers = calc->timers;
    const struct raft_set *voters = &calc->scenario->members.voters;
    uint32_t count = raft_set_count(voters), others = count - 1;
    double timeouts = 0, willing = 0, missed = 0;
    for (uint32_t id = 0; (id = raft_set_next(voters, id));) {
        if (id == leader)
            continue;
        const struct link_rates *one = link_rates_for(calc, leader, id);
        timeouts += one->timeouts;
        willing = fmax(willing, one->willing);
        missed = fmax(missed, one->missed);
    }
    /* A candidate needs pre-votes from half of all voters (rounded down), besides its own. Only
     * followers that have also lost the leader grant them; the leader refuses. */
    if (refuses_pre_votes(timers) && count > 2)
        timeouts *= binomial_tail(count / 2, count - 2, willing);
    /* `period` is the time between two occasions on which the leader can lose its quorum. Normally
     * the leader checks its quorum once per election timeout. A separate quorum timeout runs all
     * the time instead, so a silence that begins at any heartbeat can depose the leader. */
    uint64_t period = timers->quorum_timeout ? timers->heartbeat : timers->election_base;
    double checks_a_day = (double)DAY_NS / ((double)period * (double)timer_unit_ns(timers));
    if ((timers->check_quorum || timers->quorum_timeout) && others > 0)
        timeouts += checks_a_day * binomial_tail(others - count / 2 + 1, others, missed);
    return timeouts;
}

static double fault_loss_probability(const struct item *fault)
{
    return probability_number(fault->action->link_effect(fault->params).loss);
}

bool loss_can_silence_link(const struct scenario *scenario, const struct item *fault)
{
    bool one_loss_stalls = scenario_is_kraft(scenario) && !scenario->tcp;
    return fault_has_effect(fault, EFFECT(LOSES_PACKETS)) &&
           (one_loss_stalls || fault_loss_probability(fault) >= HEAVY_LOSS);
}

/* Returns the probability that faults drop a packet. Permanent and recurring loss is treated as
 * always present on all links. One-off loss that ends is left out. So is recurring loss that can
 * silence a link but is shorter than the election timeout, because importance sampling covers it.
 */
static double sustained_fault_loss(const struct scenario *scenario,
                                   const struct raft_options *timers)
{
    double arrives = 1;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *fault = &scenario->items[i];
        bool is_short = (double)distribution_high(&fault->length) <
                        (double)timer_least_ns(timers, timers->election_min);
        if (fault_has_effect(fault, EFFECT(LOSES_PACKETS)) &&
            (fault->chaos ? !(loss_can_silence_link(scenario, fault) && is_short)
                          : is_permanent_degradation(scenario, fault)))
            arrives *= pow(1 - fault_loss_probability(fault), fault_max_overlaps(fault));
    }
    return 1 - arrives;
}

double loss_bound_per_day(const struct scenario *scenario, const struct raft_options *timers)
{
    struct calculation calc = {scenario, timers,
                               .sustained_fault_loss = sustained_fault_loss(scenario, timers)};
    if (calc.sustained_fault_loss > LOSS_MAX)
        return INFINITY;
    double most = 0;
    calc.link_rates = allocate(scenario->class_count, sizeof *calc.link_rates);
    for (uint32_t leader = 0; (leader = raft_set_next(&scenario->members.voters, leader));)
        most = fmax(most, loss_elections_per_day(&calc, leader));
    free(calc.link_rates);
    return scenario->tcp || timers->protocol != RAFT_ORDINARY ? STALL_MARGIN * most : most;
}

double worst_loss_bound_per_day(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t heartbeat_ns = 0;
    double most = 0;
    for (uint32_t id = 0; (id = raft_set_next(voters, id));) {
        const struct raft_options *own = &scenario->nodes[id].options;
        heartbeat_ns = max_u64(heartbeat_ns, own->heartbeat * timer_unit_ns(own));
    }
    for (uint32_t id = 0; (id = raft_set_next(voters, id));) {
        struct raft_options own = scenario->nodes[id].options;
        own.heartbeat = (heartbeat_ns + timer_unit_ns(&own) - 1) / timer_unit_ns(&own);
        most = fmax(most, loss_bound_per_day(scenario, &own));
    }
    return most;
}

uint64_t slowest_link_p99_ns(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t slowest = 0;
    for (uint32_t from = 0; (from = raft_set_next(voters, from));)
        for (uint32_t to = 0; (to = raft_set_next(voters, to));) {
            uint64_t ns = p99_latency_ns(link_of(scenario, from, to));
            slowest = from != to && ns > slowest ? ns : slowest;
        }
    return slowest;
}
