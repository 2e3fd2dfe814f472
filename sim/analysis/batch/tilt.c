#include "sim/analysis/batch/tilt.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/batch/quiet.h"
#include "sim/base/rng.h"
#include "sim/cluster/stream.h"

#define TWO_TO_64 18446744073709551616.0
#define RUN_EVENTS_MAX 2000000
/* If a run studies a chaos fault, the fault is forced to occur after about FAULT_TIMEOUTS. A run
 * waits at most WAIT_TIMEOUTS for its first leader, or for its delays and elections to end. Both
 * constants are multiples of the longest election timeout. */
enum { FAULT_TIMEOUTS = 3, WAIT_TIMEOUTS = 30 };
/* The warm-up from the first leader to the first biased draw, in heartbeat intervals. */
enum { WARM_BEATS = 3 };
enum { PLAIN_TIMEOUTS = 10 };

struct hook {
    struct distribution_hook hook;
    struct tilt *tilt;
    uint32_t source;
    uint64_t length_ns; /* for DELAY_LENGTH: the new fault's duration, drawn along with its gap */
};

/* The state of the run under way. */
struct tilted_run {
    const struct cluster_state *cluster;
    const double *chances; /* sampling probabilities; NULL in an ordinary run */
    uint64_t key, rolls;   /* random key and counter for the extra draws that biasing needs */
    /* Index of the DELAY_GAP source whose fault begins the incident, or source_count if there is
     * none. */
    uint32_t starter;
    uint64_t served_ns;            /* when the first leader began to serve; NS_MAX until then */
    uint64_t from_ns;              /* start of the window in which the incident may begin */
    uint64_t delayed_ns;           /* when the last long delay began */
    uint64_t busy_ns, electing_ns; /* when the current delays and elections end */
    /* Total silence from the incident's delays, excluding faults. */
    uint64_t silence_ns;
    uint64_t spare_ns;                   /* longest link delay, if one silent link is tolerated */
    uint64_t chain_from_ns, chain_to_ns; /* span of the latest chain of overlapping faults */
    uint64_t chain_ns;                   /* length of the incident's longest fault chain */
    uint64_t began_ns;                   /* when the incident began; 0 until then */
    bool over;
    double weight;
    /* The weight of each election between STEADY_TIMEOUTS and DELAY_TIMEOUTS_MAX. It is above 1 if
     * the first delay was cut off, because these elections then also stand for those in the part
     * that was not simulated. */
    double stretch;
    bool steady; /* a later delay may cause an election that `stretch` applies to */
    uint64_t elections, counted_ns;
};

struct tilt {
    struct scenario *quiet;
    bool of_elector;
    struct delays delays;
    struct hook *hooks; /* one per source */
    uint32_t *starters; /* the sources that can begin an incident */
    uint32_t starter_count;
    uint64_t window_ns;
    const struct run_options *observers; /* extra observers during a replay, else NULL */
    struct tilted_run now;
    struct tilted_result incident;
};

static double draw_uniform(struct tilted_run *now)
{
    return (double)(chance_draw(now->key, now->rolls++) >> 11) / (double)(UINT64_C(1) << 53);
}

/* Returns the time at which all current long delays and elections will have ended. */
static uint64_t calm_from_ns(const struct tilted_run *now)
{
    return max_u64(now->busy_ns, now->electing_ns);
}

/* Returns true while the incident is under way: from its first long delay until all delays and
 * elections have ended. Sets now->over when the incident has ended. */
static bool is_in_incident(struct tilted_run *now)
{
    now->over |= now->began_ns && now->cluster->now_ns >= calm_from_ns(now);
    return now->began_ns && !now->over;
}

/* Would a long delay of this source begin the incident? */
static bool may_begin_incident(const struct tilt *tilt, uint32_t source)
{
    const struct tilted_run *now = &tilt->now;
    uint64_t ns = now->cluster->now_ns;
    bool drawn = tilt->delays.sources[source].role == DELAY_PER_EVENT;
    if (now->began_ns || ns < calm_from_ns(now) || ns < now->from_ns)
        return false;
    return now->starter == tilt->delays.source_count
               ? drawn && ns < now->from_ns + tilt->window_ns
               : source == now->starter + 1 && ns == now->from_ns && ns > now->served_ns;
}

/* ---- draws ---- */

/* Returns a factor, at most 1, by which to scale the probability of biasing a draw. The factor is
 * lower during a long stall, which contains more draws. If the stall is too long to simulate in
 * full, the factor is raised near its simulated end, because elections there are extrapolated to
 * the rest of the stall. */
static double bias_probability_scale(const struct tilt *tilt)
{
    const struct tilted_run *now = &tilt->now;
    const struct margins *margins = &tilt->delays.margins;
    double scale = (double)margins->least_ns /
                   (double)max_u64(margins->least_ns, now->busy_ns - now->delayed_ns);
    if (now->stretch < 2)
        return scale;
    double timeouts = (double)(now->cluster->now_ns - now->began_ns) / (double)margins->longest_ns;
    bool steady = timeouts >= STEADY_TIMEOUTS - 1 && timeouts < DELAY_TIMEOUTS_MAX - 0.5;
    return fmin(1, scale * (steady ? 2.5 : 0.25));
}

/* Biases a random draw: may replace `bits` with a value from one of the `ranges`, each chosen
 * with its sampling probability. Corrects the run's weight for this bias, and returns the value
 * to use. */
static uint64_t bias_draw(struct tilt *tilt, uint32_t id, const struct delay_range *ranges,
                          uint64_t bits)
{
    struct tilted_run *now = &tilt->now;
    const struct delay_source *source = &tilt->delays.sources[id];
    uint32_t stage = (uint32_t)min_u64(tilt->incident.delay_count, TILT_STAGES - 1);
    size_t first = (size_t)stage * tilt->delays.range_count + source->first_range;
    double scale = stage && source->role == DELAY_PER_EVENT ? bias_probability_scale(tilt) : 1;
    double left = draw_uniform(now), density = 1;
    for (uint32_t i = 0; i < source->range_count; i++) {
        double chance = now->chances[first + i] * scale;
        if (left >= 0 && left < chance)
            bits = ranges[i].from + chance_high(bits, ranges[i].width);
        left -= chance;
        density -= chance;
    }
    for (uint32_t i = 0; i < source->range_count; i++)
        if (bits - ranges[i].from < ranges[i].width) {
            density += now->chances[first + i] * scale * TWO_TO_64 / (double)ranges[i].width;
            tilt->incident.taken[first + i]++;
        }
    tilt->incident.draws[stage * tilt->delays.source_count + id] += scale;
    now->weight /= density;
    return bits;
}

static bool should_bias_draw(struct tilt *tilt, uint32_t source)
{
    struct tilted_run *now = &tilt->now;
    if (!is_in_incident(now))
        return may_begin_incident(tilt, source);
    return now->cluster->now_ns < now->busy_ns && !now->elections &&
           tilt->incident.delay_count < INCIDENT_DELAYS_MAX;
}

/* Records a long delay or a fault, and returns the length that is simulated. */
static uint64_t begin_delay(struct tilt *tilt, uint32_t id, uint64_t length_ns)
{
    struct tilted_run *now = &tilt->now;
    const struct margins *margins = &tilt->delays.margins;
    const struct delay_source *source = &tilt->delays.sources[id];
    uint64_t at_ns = now->cluster->now_ns, most_ns = DELAY_TIMEOUTS_MAX * margins->longest_ns;
    uint64_t cut_ns = min_u64(length_ns, most_ns),
             steady_ns = STEADY_TIMEOUTS * margins->longest_ns;
    uint64_t silence_ns =
        source->role == DELAY_PER_EVENT
            ? min_u64(source->silence_max_ns, cut_ns - min_u64(cut_ns, source->usual_ns))
            : item_silence_ns(&tilt->delays, tilt->quiet, source->item, cut_ns);
    bool first = may_begin_incident(tilt, id);
    if (first)
        now->began_ns = at_ns;
    if (first && length_ns > most_ns && source->cut_share > 0)
        now->stretch = (source->cut_ns / source->cut_share - (double)steady_ns) /
                       (double)(most_ns - steady_ns);
    if (first || is_in_incident(now)) {
        now->silence_ns += source->role == DELAY_PER_EVENT ? silence_ns : 0;
        now->steady |= at_ns >= now->began_ns + (STEADY_TIMEOUTS - 1) * margins->longest_ns;
        if (source->of_link && margins->spare_link)
            now->spare_ns = max_u64(now->spare_ns, silence_ns);
        if (tilt->incident.delay_count < INCIDENT_DELAYS_MAX)
            tilt->incident.delays[tilt->incident.delay_count++] =
                (struct long_delay){id, at_ns, cut_ns};
    }
    /* Keep the incident open for a while after the delay, so that connections and queues can
     * recover. */
    uint64_t until_ns = at_ns + max_u64(cut_ns, silence_ns) +
                        min_u64(cut_ns, margins->least_ns) / 2 + margins->heartbeat_ns;
    if (until_ns > now->busy_ns && !now->over) {
        now->busy_ns = until_ns;
        now->delayed_ns = at_ns;
    }
    return cut_ns;
}

static uint64_t draw_delay(struct tilt *tilt, uint32_t id, uint64_t bits)
{
    const struct delay_source *source = &tilt->delays.sources[id];
    if (should_bias_draw(tilt, id))
        bits = bias_draw(tilt, id, tilt->delays.ranges + source->first_range, bits);
    uint64_t ns = distribution_sample(distribution_unhooked(source->distribution), bits);
    return ns >= source->long_ns || source->role == DELAY_LENGTH ? begin_delay(tilt, id, ns) : ns;
}

/* Draws the time until the next chaos fault. The simulator asks for this gap at time 0 and
 * whenever a fault begins. Whether the next fault overlaps the new fault depends on the new
 * fault's length, which the simulator asks for only afterwards. So the length is drawn here in
 * advance, and the gap can be biased towards an overlap. */
static uint64_t draw_fault_interval(struct tilt *tilt, uint32_t id, uint64_t bits)
{
    struct tilted_run *now = &tilt->now;
    const struct distribution *every = distribution_unhooked(tilt->delays.sources[id].distribution);
    if (now->cluster->now_ns == 0) /* the run starts at a random point between two faults */
        return id == now->starter
                   ? now->from_ns
                   : (uint64_t)(draw_uniform(now) * (double)distribution_sample(every, bits));
    tilt->hooks[id + 1].length_ns = draw_delay(tilt, id + 1, chance_draw(now->key, now->rolls++));
    if (is_in_incident(now) && should_bias_draw(tilt, id)) {
        uint64_t late = distribution_share_above(
            every, item_silence_ns(&tilt->delays, tilt->quiet, tilt->delays.sources[id].item,
                                   tilt->hooks[id + 1].length_ns));
        if (late < UINT64_MAX - UINT32_MAX)
            bits = bias_draw(tilt, id, &(struct delay_range){0, UINT64_MAX - late}, bits);
    }
    return distribution_sample(every, bits);
}

static uint64_t draw_from_hooked_distribution(struct distribution_hook *self, uint64_t bits)
{
    const struct hook *hook = (const struct hook *)self;
    const struct delay_source *source = &hook->tilt->delays.sources[hook->source];
    if (!hook->tilt->now.chances)
        return distribution_sample(distribution_unhooked(source->distribution), bits);
    if (source->role == DELAY_LENGTH)
        return hook->length_ns;
    return (source->role == DELAY_GAP ? draw_fault_interval : draw_delay)(hook->tilt, hook->source,
                                                                          bits);
}

/* ---- elections ---- */

static void count_election(struct tilt *tilt)
{
    struct tilted_run *now = &tilt->now;
    uint64_t ns = now->cluster->now_ns, longest_ns = tilt->delays.margins.longest_ns;
    now->counted_ns = ns;
    if (now->chances ? !is_in_incident(now) : ns < now->served_ns)
        return;
    uint64_t timeouts = (ns - now->began_ns) / longest_ns;
    bool steady = timeouts >= STEADY_TIMEOUTS && timeouts < DELAY_TIMEOUTS_MAX;
    now->elections++;
    tilt->incident.least_elections += now->weight;
    tilt->incident.elections += now->weight * (steady ? now->stretch : 1);
}

/* Extends the current chain of overlapping faults with a fault that has just begun, or starts a
 * new chain. The longest chain shows how close the run came to an election. */
static void track_fault_chain(struct tilt *tilt, const struct deed *deed)
{
    struct tilted_run *now = &tilt->now;
    const struct item *item = &tilt->quiet->items[deed->item];
    uint64_t ns = now->cluster->now_ns, length_ns = item->for_given ? deed->planned_end_ns - ns : 0;
    if (!item->chaos || !is_in_incident(now))
        return;
    if (ns > now->chain_to_ns + tilt->delays.margins.answer_ns)
        now->chain_from_ns = ns;
    now->chain_to_ns = max_u64(now->chain_to_ns,
                               ns + item_silence_ns(&tilt->delays, tilt->quiet, item, length_ns));
    now->chain_ns = max_u64(now->chain_ns, now->chain_to_ns - now->chain_from_ns);
}

static void track_elections_and_faults(void *state, const struct cluster_state *cluster,
                                       const struct record *record)
{
    struct tilt *tilt = state;
    struct tilted_run *now = &tilt->now;
    const struct margins *margins = &tilt->delays.margins;
    if (record->kind == RECORD_ACTION_BEGIN) {
        track_fault_chain(tilt, &cluster->deeds[record->value]);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        count_election(tilt);
        now->electing_ns = cluster->now_ns + margins->heartbeat_ns;
    } else if (record->kind == RECORD_PARTITION_LEFT) {
        /* A broker loses all its partitions together, so count them as one election. */
        if (tilt->of_elector && cluster->now_ns >= now->counted_ns + margins->slack_ns)
            count_election(tilt);
    } else if (record->kind != RECORD_SERVING) {
        bool asks = record->kind == RECORD_BECAME_PRECANDIDATE && cluster_leader(cluster);
        uint64_t wait_ns = asks ? margins->least_ns / 2 : 2 * margins->longest_ns;
        if (!now->began_ns || is_in_incident(now))
            now->electing_ns = max_u64(now->electing_ns, cluster->now_ns + wait_ns);
    } else if (now->served_ns == NS_MAX) {
        now->served_ns = cluster->now_ns;
        if (now->starter == tilt->delays.source_count)
            now->from_ns = max_u64(cluster->now_ns, last_node_start_ns(tilt->quiet)) +
                           WARM_BEATS * margins->heartbeat_ns;
    }
}

static void subscribe_to_elections(void *context, const struct cluster_state *cluster)
{
    struct tilt *tilt = context;
    tilt->now.cluster = cluster;
    cluster_subscribe(cluster,
                      KINDS(RECORD_ACTION_BEGIN, RECORD_BECAME_LEADER, RECORD_PARTITION_LEFT,
                            RECORD_SERVING, RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE,
                            RECORD_STEPPED_DOWN),
                      (struct subscription){.observe = track_elections_and_faults, .state = tilt});
    if (tilt->observers)
        tilt->observers->subscribe(tilt->observers->context, cluster);
}

/* ---- runs ---- */

static double distribution_mean_ns(const struct distribution *distribution)
{
    enum { POINTS = 256 };
    double sum = 0;
    for (uint64_t i = 0; i < POINTS; i++)
        sum += (double)distribution_sample(distribution, (2 * i + 1) * (UINT64_MAX / 2 / POINTS));
    return sum / POINTS + 1;
}

/* Resets the state and sets the run's initial weight, which converts the run's elections to a
 * daily rate. A run that begins with a chaos fault stands for the mean interval between such
 * faults. Any other run stands for one window, the period in which an incident may begin. */
static void begin_run(struct tilt *tilt, const double *chances, uint64_t seed)
{
    const struct delays *delays = &tilt->delays;
    struct tilted_result *incident = &tilt->incident;
    struct tilted_run *now = &tilt->now;
    *now = (struct tilted_run){.chances = chances,
                               .key = rng_base(seed, RNG_TILT),
                               .starter = delays->source_count,
                               .served_ns = NS_MAX,
                               .from_ns = NS_MAX,
                               .stretch = 1};
    *incident = (struct tilted_result){.draws = incident->draws, .taken = incident->taken};
    if (!chances)
        return;
    memset(incident->draws, 0, sizeof(double) * TILT_STAGES * delays->source_count);
    memset(incident->taken, 0, sizeof(double) * TILT_STAGES * delays->range_count);
    double period_ns = (double)tilt->window_ns;
    now->starter = tilt->starters[seed % tilt->starter_count];
    if (now->starter < delays->source_count) {
        period_ns =
            distribution_mean_ns(distribution_unhooked(delays->sources[now->starter].distribution));
        now->from_ns =
            last_node_start_ns(tilt->quiet) +
            (uint64_t)((FAULT_TIMEOUTS + draw_uniform(now)) * (double)delays->margins.longest_ns);
    }
    now->weight = tilt->starter_count * (double)DAY_NS / period_ns;
}

static void prepare_run(struct tilt *tilt, struct run *run, uint64_t seed, uint64_t events)
{
    run_prepare(run, tilt->quiet, seed,
                &(struct run_options){.event_limit = events,
                                      .stops_at_duration = true,
                                      .subscribe = subscribe_to_elections,
                                      .context = tilt});
}

/* Runs until the incident or the window is over. Returns false if the run ended before that. */
static bool run_incident(struct tilt *tilt, struct run *run)
{
    struct tilted_run *now = &tilt->now;
    const struct margins *margins = &tilt->delays.margins;
    const uint64_t *ns = &run->cluster->now_ns, wait_ns = WAIT_TIMEOUTS * margins->longest_ns;
    while (now->from_ns == NS_MAX)
        if (*ns > last_node_start_ns(tilt->quiet) + wait_ns ||
            !run_until(run, *ns + margins->heartbeat_ns))
            return false;
    if (!run_until(run, now->from_ns - 1))
        return false;
    tilt->incident.found_busy = calm_from_ns(now) > now->from_ns || now->served_ns == NS_MAX;
    if (tilt->incident.found_busy)
        return true;
    uint64_t end_ns =
        now->from_ns + (now->starter < tilt->delays.source_count ? 1 : tilt->window_ns);
    while (now->began_ns ? is_in_incident(now) && *ns < now->began_ns + wait_ns : *ns < end_ns)
        if (!run_until(run, now->began_ns ? calm_from_ns(now)
                                          : min_u64(end_ns, *ns + margins->least_ns / 2 + 1)))
            return false;
    return true;
}

/* Simulates one short run in which long delays are oversampled, and returns its weighted number of
 * elections. */
const struct tilted_result *tilt_run(struct tilt *tilt, struct run *run, const double *chances,
                                     uint64_t seed)
{
    struct tilted_result *incident = &tilt->incident;
    begin_run(tilt, chances, seed);
    prepare_run(tilt, run, seed, RUN_EVENTS_MAX);
    incident->cut_short = !run_incident(tilt, run);
    incident->end_ns = run->cluster->now_ns;
    if (incident->found_busy)
        incident->extra_time = -1;
    else if (tilt->now.began_ns && tilt->now.starter == tilt->delays.source_count)
        incident->extra_time =
            tilt->now.weight / (double)DAY_NS *
            ((double)calm_from_ns(&tilt->now) - (double)(tilt->now.from_ns + tilt->window_ns));
    if (tilt->now.silence_ns - tilt->now.spare_ns + tilt->now.chain_ns >=
        tilt->delays.margins.slack_ns / 4 * 3)
        incident->danger = tilt->now.weight * (tilt->now.steady ? tilt->now.stretch : 1);
    run_finish(run);
    return incident;
}

/* Repeats a tilt_run with the observers in `options`, so that the run can be shown. */
const struct tilted_result *tilt_replay(struct tilt *tilt, struct run *run, const double *chances,
                                        uint64_t seed, const struct run_options *options)
{
    tilt->quiet->duration_ns = tilt_run(tilt, run, chances, seed)->end_ns;
    tilt->observers = options;
    begin_run(tilt, chances, seed);
    run_execute(run, tilt->quiet, seed,
                &(struct run_options){.stops_at_duration = true,
                                      .subscribe = subscribe_to_elections,
                                      .context = tilt});
    tilt->observers = NULL;
    return &tilt->incident;
}

/* Does an ordinary run, without oversampling, and returns the elections after the first leader. */
uint64_t tilt_count_unbiased_elections(struct tilt *tilt, struct run *run, uint64_t seed,
                                       uint64_t events, uint64_t *ns)
{
    begin_run(tilt, NULL, seed);
    prepare_run(tilt, run, seed, events + RUN_EVENTS_MAX / 8);
    if (run_events(run, events))
        run_until(run, max_u64(run->cluster->now_ns,
                               last_node_start_ns(tilt->quiet) +
                                   PLAIN_TIMEOUTS * tilt->delays.margins.longest_ns));
    *ns = run->cluster->now_ns - min_u64(run->cluster->now_ns, tilt->now.served_ns);
    run_finish(run);
    return tilt->now.elections;
}

/* ---- setup ---- */

/* Returns the length of the window in which an incident may begin. It covers a whole election
 * timeout and one write of the slowest client. */
static uint64_t window_ns(const struct scenario *quiet, const struct margins *margins)
{
    uint64_t ns = margins->least_ns;
    for (uint32_t i = 0; i < quiet->client_count; i++)
        ns = max_u64(ns, min_u64((uint64_t)distribution_mean_ns(&quiet->clients[i].every),
                                 QUIET_WRITE_GAP_NS));
    return ns;
}

/* Creates an importance sampler that draws the scenario's long delays more often. */
struct tilt *tilt_new(struct scenario *quiet, bool of_elector)
{
    struct tilt *tilt = allocate(1, sizeof *tilt);
    const struct delays *delays = &tilt->delays;
    tilt->quiet = quiet;
    tilt->of_elector = of_elector;
    delays_find(&tilt->delays, quiet, of_elector);
    tilt->window_ns = window_ns(quiet, &delays->margins);
    tilt->hooks = allocate(delays->source_count + 1, sizeof *tilt->hooks);
    tilt->starters = allocate(delays->source_count + 1, sizeof *tilt->starters);
    tilt->incident.draws = allocate(TILT_STAGES * delays->source_count + 1, sizeof(double));
    tilt->incident.taken = allocate(TILT_STAGES * delays->range_count + 1, sizeof(double));
    bool drawn = false;
    for (uint32_t id = 0; id < delays->source_count; id++) {
        const struct delay_source *source = &delays->sources[id];
        tilt->hooks[id] = (struct hook){{draw_from_hooked_distribution}, tilt, .source = id};
        distribution_add_hook(source->distribution, &tilt->hooks[id].hook);
        if (source->role == DELAY_GAP)
            tilt->starters[tilt->starter_count++] = id;
        drawn |= !source->item || !source->item->chaos;
    }
    if (drawn)
        tilt->starters[tilt->starter_count++] = delays->source_count;
    return tilt;
}

void tilt_free(struct tilt *tilt)
{
    delays_close(&tilt->delays);
    free(tilt->hooks);
    free(tilt->starters);
    free(tilt->incident.draws);
    free(tilt->incident.taken);
    free(tilt);
}

const struct delays *tilt_delays(const struct tilt *tilt)
{
    return &tilt->delays;
}

/* Returns the time window for the first long delay, divided by the shortest election timeout. */
double tilt_window_ratio(const struct tilt *tilt)
{
    return (double)tilt->window_ns / (double)tilt->delays.margins.least_ns;
}
