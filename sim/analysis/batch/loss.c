#include "sim/analysis/batch/loss.h"

#include <math.h>
#include <stdlib.h>

#include "sim/analysis/batch/fault_effect.h"
#include "sim/analysis/batch/quiet.h"
#include "sim/base/quantity.h"

/* Points at which a distribution is looked at, and below what share nothing counts. */
enum { ARRIVALS = 4, TIMEOUTS = 32 };
/* Over TCP the calculation is rough: at losses of 1 to 3 %, runs show about as many elections as it
 * gives, and at higher losses fewer. This factor keeps it above them. */
enum { TCP_MARGIN = 4 };
#define HEAVY_LOSS 0.25
#define LOSS_MAX 0.75 /* the formula counts from heartbeats that arrive, so it fails if few do */
#define NEGLIGIBLE 1e-40
#define RESEND_MARGIN_NS 244e6 /* Linux: tcp_rto_min_us, a delayed acknowledgement and a jiffy */

/* The probability of a latency above `ns`. */
static double above(const struct heartbeat_path *path, double ns)
{
    if (ns >= path->longest_ns)
        return 0;
    return ns < 0 ? 1 : probability_number(distribution_share_above(path->latency, (uint64_t)ns));
}

/* None of the heartbeats sent after one that arrived after `first_ns` arrives within length_ns of
 * it. In order, they all wait for the first that is not lost. */
static double silence_after(const struct heartbeat_path *path, double heartbeat_ns, double first_ns,
                            double length_ns)
{
    double lost = path->lost, none = 1, late = 0;
    for (double left_ns = first_ns + length_ns - heartbeat_ns; left_ns >= 0 && none > NEGLIGIBLE;
         left_ns -= heartbeat_ns) {
        double share = (1 - lost) * above(path, left_ns);
        late += none * share;
        none *= path->ordered ? lost : lost + share;
    }
    return path->ordered ? none + late : none;
}

/* Over TCP all heartbeats wait for the next one, which is sent again after a time that doubles.
 * To err on the safe side, a lost acknowledgement counts as a lost packet, and of the repairs that
 * come before the timeout only the first counts. */
static double stall_after(const struct heartbeat_path *path, double left_ns)
{
    double none = 1, late = 0, wait_ns = path->repair_ns;
    while (left_ns >= 0 && none > NEGLIGIBLE) {
        late += none * (1 - path->unanswered) * above(path, left_ns);
        none *= path->unanswered;
        left_ns -= wait_ns;
        wait_ns = wait_ns < path->resend_ns ? path->resend_ns : 2 * wait_ns;
    }
    return none + late;
}

/* The share of the heartbeats received after which the next is received later than `length_ns`. */
static double silence_share(const struct heartbeat_path *path, double heartbeat_ns,
                            double length_ns)
{
    double sum = 0;
    for (uint64_t i = 0; i < ARRIVALS; i++) {
        uint64_t bits = (2 * i + 1) * (UINT64_MAX / 2 / ARRIVALS);
        double first_ns = (double)distribution_sample(path->latency, bits);
        sum += path->resend_ns > 0 ? stall_after(path, first_ns + length_ns - heartbeat_ns)
                                   : silence_after(path, heartbeat_ns, first_ns, length_ns);
    }
    return sum / ARRIVALS;
}

static double heartbeats_a_day(const struct heartbeat_path *path, double heartbeat_ns)
{
    return (double)DAY_NS / heartbeat_ns * (1 - path->lost);
}

double timeouts_a_day(const struct heartbeat_path *path, const struct raft_options *timers)
{
    double unit_ns = (double)timer_unit_ns(timers), sum = 0;
    double heartbeat_ns = (double)timers->heartbeat * unit_ns;
    double from_ns = (double)timer_least_ns(timers, timers->election_min);
    double step_ns = ((double)timers->election_max * unit_ns - from_ns) / TIMEOUTS;
    /* The shortest timeouts may expire after one lost heartbeat fewer, and so cause most elections.
     * The first step is therefore divided again, and each part counts with its shortest timeout. */
    for (int i = 0; i < TIMEOUTS; i++)
        sum += silence_share(path, heartbeat_ns, from_ns + i * step_ns / TIMEOUTS) / TIMEOUTS;
    for (int i = 1; i < TIMEOUTS; i++)
        sum += silence_share(path, heartbeat_ns, from_ns + (i + 0.5) * step_ns);
    return sum / TIMEOUTS * heartbeats_a_day(path, heartbeat_ns);
}

/* The share of time in which nothing has arrived for as long as `timeout`. */
static double silent_share(const struct heartbeat_path *path, const struct raft_options *timers,
                           uint64_t timeout)
{
    enum { STEPS_A_HEARTBEAT = 4, STEPS_MAX = 400 };
    double heartbeat_ns = (double)timers->heartbeat * (double)timer_unit_ns(timers);
    double step_ns = heartbeat_ns / STEPS_A_HEARTBEAT, sum = 0, share = 1;
    double from_ns = (double)timer_least_ns(timers, timeout);
    for (int i = 0; i < STEPS_MAX && share > NEGLIGIBLE; i++) {
        share = silence_share(path, heartbeat_ns, from_ns + (i + 0.5) * step_ns);
        sum += share * step_ns;
    }
    return fmin(1, sum / (double)DAY_NS * heartbeats_a_day(path, heartbeat_ns));
}

/* The probability of at least `least` successes in `count` trials. */
static double at_least(uint32_t least, uint32_t count, double share)
{
    double sum = 0, ways = 1;
    for (uint32_t hits = 0; hits <= count; hits++) {
        if (hits >= least)
            sum += ways * pow(share, hits) * pow(1 - share, count - hits);
        ways *= (double)(count - hits) / (hits + 1);
    }
    return fmin(1, sum);
}

/* Of a kind of links, once calculated. */
struct known {
    const struct link_class *back; /* with this way back; NULL: not calculated yet */
    double timeouts;
    double willing; /* share of time in which the follower would vote for another */
    double missed;  /* how likely it seems gone to its leader */
};

struct calculation {
    const struct scenario *scenario;
    const struct raft_options *timers;
    double added_loss;   /* by items */
    struct known *known; /* [class_count] */
};

static const struct link_class *link_of(const struct scenario *scenario, uint32_t from, uint32_t to)
{
    return &scenario->classes[scenario->link_classes[from * (scenario->node_count + 1) + to]];
}

static uint64_t slow_ns(const struct link_class *link)
{
    return distribution_sample(&link->latency, UINT64_MAX / 100 * 99);
}

/* TCP's timeout is a slow round trip and a margin. The acknowledgement of the next heartbeat shows
 * a loss sooner, unless heartbeats are calls, of which each waits for the one before. */
static void set_resends(const struct calculation *about, const struct link_class *link,
                        const struct link_class *back, struct heartbeat_path *path)
{
    const struct connections *all = &about->scenario->connections;
    bool calls = all->channels[all->channel_of[RAFT_MSG_HEARTBEAT]].mode == CHANNEL_CALLS;
    double heartbeat_ns = (double)(about->timers->heartbeat * timer_unit_ns(about->timers));
    uint64_t usual_ns = distribution_median(&link->latency) + distribution_median(&back->latency);
    double trip_ns = (double)slow_ns(link) + (double)slow_ns(back);
    path->resend_ns = trip_ns + fmax(RESEND_MARGIN_NS, trip_ns - (double)usual_ns);
    path->repair_ns = calls ? path->resend_ns : fmin(path->resend_ns, heartbeat_ns + trip_ns);
}

/* No heartbeat of a timeout and its answer both arrive. Over TCP either of the two may stall. */
static double missed_share(const struct heartbeat_path *path, const struct raft_options *timers)
{
    uint64_t timeout = timers->quorum_timeout ? timers->quorum_timeout : timers->election_base;
    if (path->resend_ns > 0)
        return fmin(1, 2 * silent_share(path, timers, timeout));
    return pow(path->unanswered, floor((double)timers->election_base / (double)timers->heartbeat));
}

static const struct known *know(const struct calculation *about, uint32_t leader, uint32_t id)
{
    const struct raft_options *timers = about->timers;
    const struct link_class *link = link_of(about->scenario, leader, id);
    const struct link_class *back = link_of(about->scenario, id, leader);
    struct known *one = &about->known[link - about->scenario->classes];
    if (one->back == back)
        return one;
    double arrives = (1 - probability_number(link->loss)) * (1 - about->added_loss);
    double returns = (1 - probability_number(back->loss)) * (1 - about->added_loss);
    struct heartbeat_path path = {&link->latency, link->fifo, 1 - arrives, 1 - arrives * returns,
                                  .longest_ns = INFINITY};
    if (link->fifo || about->scenario->tcp)
        path.longest_ns = (double)distribution_median(&link->latency) +
                          ((double)timer_least_ns(timers, timers->election_min) -
                           (double)(timers->heartbeat * timer_unit_ns(timers))) /
                              4;
    bool in_time = path.ordered && path.unanswered == 0;
    if (about->scenario->tcp)
        set_resends(about, link, back, &path);
    one->back = back;
    one->timeouts = in_time ? 0 : timeouts_a_day(&path, timers);
    one->willing = one->timeouts > 0 ? silent_share(&path, timers, timers->election_base) : 0;
    one->missed = in_time ? 0 : missed_share(&path, timers);
    return one;
}

bool refuses_pre_votes(const struct raft_options *options)
{
    return options->pre_vote &&
           (options->check_quorum || options->sticky || options->flavor == RAFT_PAPER);
}

/* Elections a day because this leader and its followers do not hear each other. */
static double unplanned_of(const struct calculation *about, uint32_t leader)
{
    const struct raft_options *timers = about->timers;
    const struct raft_set *voters = &about->scenario->members.voters;
    uint32_t count = raft_set_count(voters), others = count - 1;
    double timeouts = 0, willing = 0, missed = 0;
    for (uint32_t id = 0; (id = raft_set_next(voters, id));) {
        if (id == leader)
            continue;
        const struct known *one = know(about, leader, id);
        timeouts += one->timeouts;
        willing = fmax(willing, one->willing);
        missed = fmax(missed, one->missed);
    }
    /* Beside the candidate and the leader, who refuses: half of all must be willing. */
    if (refuses_pre_votes(timers) && count > 2)
        timeouts *= at_least(count / 2, count - 2, willing);
    /* A leader with a timeout of its own for the quorum notices any stall that outlasts it. */
    uint64_t period =
        about->scenario->tcp && timers->quorum_timeout ? timers->heartbeat : timers->election_base;
    double checks_a_day = (double)DAY_NS / ((double)period * (double)timer_unit_ns(timers));
    if (timers->check_quorum && others > 0)
        timeouts += checks_a_day * at_least(others - count / 2 + 1, others, missed);
    return timeouts;
}

static double item_loss(const struct item *item)
{
    return probability_number(item->action->link_effect(item->params).loss);
}

bool loss_is_heavy(const struct item *item)
{
    return item_does(item, EFFECT(LOSES_PACKETS)) && item_loss(item) >= HEAVY_LOSS;
}

static double added_loss(const struct scenario *scenario, const struct raft_options *timers)
{
    double arrives = 1;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        bool is_short = (double)distribution_high(&item->length) <
                        (double)timer_least_ns(timers, timers->election_min);
        if (item_does(item, EFFECT(LOSES_PACKETS)) &&
            (item->chaos ? !(loss_is_heavy(item) && is_short) : item_is_standing(scenario, item)))
            arrives *= pow(1 - item_loss(item), item_overlaps(item));
    }
    return 1 - arrives;
}

double loss_bound_a_day(const struct scenario *scenario, const struct raft_options *timers)
{
    struct calculation about = {scenario, timers, .added_loss = added_loss(scenario, timers)};
    if (about.added_loss > LOSS_MAX)
        return INFINITY;
    double most = 0;
    about.known = allocate(scenario->class_count, sizeof *about.known);
    for (uint32_t leader = 0; (leader = raft_set_next(&scenario->members.voters, leader));)
        most = fmax(most, unplanned_of(&about, leader));
    free(about.known);
    return scenario->tcp ? TCP_MARGIN * most : most;
}

double loss_bound_of_voters(const struct scenario *scenario)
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
        most = fmax(most, loss_bound_a_day(scenario, &own));
    }
    return most;
}

uint64_t slow_message_ns(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t slowest = 0;
    for (uint32_t from = 0; (from = raft_set_next(voters, from));)
        for (uint32_t to = 0; (to = raft_set_next(voters, to));) {
            uint64_t ns = slow_ns(link_of(scenario, from, to));
            slowest = from != to && ns > slowest ? ns : slowest;
        }
    return slowest;
}
