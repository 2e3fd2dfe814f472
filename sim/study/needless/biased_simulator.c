#include "sim/study/needless/biased_simulator.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/rng.h"
#include "sim/cluster/stream.h"
#include "sim/study/needless/fault_effect.h"
#include "sim/study/needless/quiet.h"

#define TWO_TO_64 18446744073709551616.0
#define RUN_EVENTS_MAX 2000000
/* Some runs measure the effect of a recurring fault. They force the fault to occur about
 * FAULT_TIMEOUTS election timeouts after the last node starts. An importance-sampled run waits at
 * most WAIT_TIMEOUTS timeouts for its first leader, and equally long for its delays and elections
 * to end. Both constants are multiples of the longest election timeout. */
enum { FAULT_TIMEOUTS = 3, WAIT_TIMEOUTS = 30 };
/* Heartbeat intervals to wait after the first leader is elected, before injecting long delays. */
enum { WARM_BEATS = 3 };
/* The minimum length of a run without importance sampling, in election timeouts. */
enum { ORDINARY_RUN_TIMEOUTS = 10 };

/* Intercepts the random draws from one of the scenario's delay distributions. */
struct delay_hook {
    struct distribution_hook hook;
    struct biased_simulator *sim;
    uint32_t source;
    /* If the distribution is a recurring fault's duration: the duration of the occurrence that is
     * just beginning. draw_fault_interval draws it in advance. */
    uint64_t length_ns;
};

/* The state of the run under way. A run simulates one burst: the time from a first long delay until
 * all long delays and elections have ended. */
struct biased_run {
    const struct cluster_state *cluster;
    /* The probabilities of injecting each range of long delays; NULL without importance
     * sampling. */
    const double *chances;
    uint64_t key, rolls; /* random key and counter for the extra draws that biasing needs */
    /* If a recurring fault begins this run's burst of long delays, the index of the fault's
     * interval in delays.sources. Otherwise delays.source_count. */
    uint32_t trigger;
    uint64_t served_ns;            /* when the first leader began to serve; NS_MAX until then */
    uint64_t from_ns;              /* the earliest time at which the burst may begin */
    uint64_t delayed_ns;           /* when the last long delay began */
    uint64_t busy_ns, electing_ns; /* when the current delays and elections end */
    /* Total time for which long delays of messages, syncs or processing have held up heartbeats. */
    uint64_t silence_ns;
    /* The longest delay on one link, if the cluster keeps its leader despite one silent link. This
     * part of `silence_ns` does not bring an election closer. */
    uint64_t harmless_link_delay_ns;
    uint64_t chain_from_ns, chain_to_ns; /* span of the latest chain of overlapping faults */
    uint64_t chain_ns;                   /* length of the burst's longest fault chain */
    uint64_t began_ns;                   /* when the burst began; 0 until then */
    bool over;
    double weight;
    /* A very long delay is simulated for only DELAY_TIMEOUTS_MAX election timeouts. If the burst
     * began with such a delay, each election in the last of those timeouts counts this many times,
     * to make up for the rest of the delay. Otherwise the factor is 1. */
    double extrapolation;
    /* A long delay began so late in the burst that `extrapolation` may apply to an election that
     * it causes. */
    bool has_late_delay;
    uint64_t elections, counted_ns;
};

/* Runs a scenario with importance sampling: long delays are drawn more often than in reality. */
struct biased_simulator {
    struct scenario *crash_free;
    bool of_elector;
    struct delays delays;
    struct delay_hook *hooks; /* one per distribution in delays.sources */
    /* The ways in which a run's first long delay can come about, each as a value for
     * biased_run.trigger: a recurring fault, or a delay of a message, sync or input. */
    uint32_t *triggers;
    uint32_t trigger_count;
    uint64_t window_ns;                  /* how long a run waits for its first long delay */
    const struct run_options *observers; /* extra observers during a replay, else NULL */
    struct biased_run now;
    struct biased_result burst;
};

static double draw_uniform(struct biased_run *now)
{
    return (double)(chance_draw(now->key, now->rolls++) >> 11) / (double)(UINT64_C(1) << 53);
}

/* Returns the time at which all current long delays and elections will have ended. */
static uint64_t calm_from_ns(const struct biased_run *now)
{
    return max_u64(now->busy_ns, now->electing_ns);
}

/* Returns true during the run's burst of long delays: from the first long delay until all long
 * delays and elections have ended. Sets now->over when the burst has ended. */
static bool is_in_delay_burst(struct biased_run *now)
{
    now->over |= now->began_ns && now->cluster->now_ns >= calm_from_ns(now);
    return now->began_ns && !now->over;
}

/* Returns true if a long delay that is drawn now from the distribution `source` would be the first
 * of the run's burst of long delays. */
static bool may_begin_delay_burst(const struct biased_simulator *sim, uint32_t source)
{
    const struct biased_run *now = &sim->now;
    uint64_t ns = now->cluster->now_ns;
    bool drawn = sim->delays.sources[source].role == DELAY_PER_EVENT;
    if (now->began_ns || ns < calm_from_ns(now) || ns < now->from_ns)
        return false;
    return now->trigger == sim->delays.source_count
               ? drawn && ns < now->from_ns + sim->window_ns
               : source == now->trigger + 1 && ns == now->from_ns && ns > now->served_ns;
}

/* ---- drawing random delays ---- */

/* Returns a factor, at most 1, for the probability of injecting a further long delay. The longer
 * the current delay lasts, the more messages and syncs fall within it, so the lower the factor. */
static double bias_probability_scale(const struct biased_simulator *sim)
{
    const struct biased_run *now = &sim->now;
    const struct margins *margins = &sim->delays.margins;
    double scale = (double)margins->least_ns /
                   (double)max_u64(margins->least_ns, now->busy_ns - now->delayed_ns);
    if (now->extrapolation < 2)
        return scale;
    /* The first delay is too long to simulate in full, so the elections near its simulated end are
     * extrapolated. These count most, so concentrate the injected delays there. */
    double timeouts = (double)(now->cluster->now_ns - now->began_ns) / (double)margins->longest_ns;
    bool steady = timeouts >= STEADY_TIMEOUTS - 1 && timeouts < DELAY_TIMEOUTS_MAX - 0.5;
    return fmin(1, scale * (steady ? 2.5 : 0.25));
}

/* Biases a random draw: may replace `bits` with a value from one of the `ranges` of long delays,
 * each chosen with its sampling probability. Corrects the run's weight for this bias, and returns
 * the value to use. */
static uint64_t bias_draw(struct biased_simulator *sim, uint32_t id,
                          const struct delay_range *ranges, uint64_t bits)
{
    struct biased_run *now = &sim->now;
    const struct delay_source *source = &sim->delays.sources[id];
    uint32_t stage = (uint32_t)min_u64(sim->burst.delay_count, BURST_STAGES - 1);
    size_t first = (size_t)stage * sim->delays.range_count + source->first_range;
    double scale = stage && source->role == DELAY_PER_EVENT ? bias_probability_scale(sim) : 1;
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
            sim->burst.taken[first + i]++;
        }
    sim->burst.draws[stage * sim->delays.source_count + id] += scale;
    now->weight /= density;
    return bits;
}

/* Returns true if this draw may begin the run's burst of long delays. During the burst, returns
 * true while a delay lasts, no election was counted and the burst has room for another delay. */
static bool should_bias_draw(struct biased_simulator *sim, uint32_t source)
{
    struct biased_run *now = &sim->now;
    if (!is_in_delay_burst(now))
        return may_begin_delay_burst(sim, source);
    return now->cluster->now_ns < now->busy_ns && !now->elections &&
           sim->burst.delay_count < BURST_DELAYS_MAX;
}

/* Records that a long delay or a fault begins. Returns the length to simulate: `length_ns`, capped
 * at DELAY_TIMEOUTS_MAX election timeouts. */
static uint64_t begin_delay(struct biased_simulator *sim, uint32_t id, uint64_t length_ns)
{
    struct biased_run *now = &sim->now;
    const struct margins *margins = &sim->delays.margins;
    const struct delay_source *source = &sim->delays.sources[id];
    uint64_t at_ns = now->cluster->now_ns, most_ns = DELAY_TIMEOUTS_MAX * margins->longest_ns;
    uint64_t cut_ns = min_u64(length_ns, most_ns),
             steady_ns = STEADY_TIMEOUTS * margins->longest_ns;
    uint64_t silence_ns =
        source->role == DELAY_PER_EVENT
            ? min_u64(source->silence_max_ns, cut_ns - min_u64(cut_ns, source->usual_ns))
            : fault_blocks_messages_ns(&sim->delays, sim->crash_free, source->fault, cut_ns);
    bool first = may_begin_delay_burst(sim, id);
    if (first)
        now->began_ns = at_ns;
    if (first && length_ns > most_ns && source->cut_share > 0)
        now->extrapolation = (source->cut_ns / source->cut_share - (double)steady_ns) /
                             (double)(most_ns - steady_ns);
    if (first || is_in_delay_burst(now)) {
        now->silence_ns += source->role == DELAY_PER_EVENT ? silence_ns : 0;
        now->has_late_delay |= at_ns >= now->began_ns + (STEADY_TIMEOUTS - 1) * margins->longest_ns;
        if (source->of_link && margins->spare_link)
            now->harmless_link_delay_ns = max_u64(now->harmless_link_delay_ns, silence_ns);
        if (sim->burst.delay_count < BURST_DELAYS_MAX)
            sim->burst.delays[sim->burst.delay_count++] = (struct long_delay){id, at_ns, cut_ns};
    }
    /* Treat the cluster as disturbed for a while after the delay, because connections and queues
     * need time to recover. */
    uint64_t until_ns = at_ns + max_u64(cut_ns, silence_ns) +
                        min_u64(cut_ns, margins->least_ns) / 2 + margins->heartbeat_ns;
    if (until_ns > now->busy_ns && !now->over) {
        now->busy_ns = until_ns;
        now->delayed_ns = at_ns;
    }
    return cut_ns;
}

/* Draws a delay from the distribution `id`, with a bias towards long delays if should_bias_draw
 * allows it. A long delay is recorded, and may begin the run's burst of long delays. */
static uint64_t draw_biased_delay(struct biased_simulator *sim, uint32_t id, uint64_t bits)
{
    const struct delay_source *source = &sim->delays.sources[id];
    if (should_bias_draw(sim, id))
        bits = bias_draw(sim, id, sim->delays.ranges + source->first_range, bits);
    uint64_t ns = distribution_sample(distribution_unhooked(source->distribution), bits);
    return ns >= source->long_ns || source->role == DELAY_LENGTH ? begin_delay(sim, id, ns) : ns;
}

/* Draws the time until a recurring fault next occurs. The simulation asks for this interval at time
 * 0 and whenever an occurrence begins. Whether the next occurrence overlaps the current one depends
 * on the current one's duration, which the simulation asks for only afterwards. So the duration is
 * drawn here in advance, and the interval can be biased towards an overlap. */
static uint64_t draw_fault_interval(struct biased_simulator *sim, uint32_t id, uint64_t bits)
{
    struct biased_run *now = &sim->now;
    const struct distribution *every = distribution_unhooked(sim->delays.sources[id].distribution);
    if (now->cluster->now_ns == 0) /* the run starts at a random point between two faults */
        return id == now->trigger
                   ? now->from_ns
                   : (uint64_t)(draw_uniform(now) * (double)distribution_sample(every, bits));
    sim->hooks[id + 1].length_ns =
        draw_biased_delay(sim, id + 1, chance_draw(now->key, now->rolls++));
    if (is_in_delay_burst(now) && should_bias_draw(sim, id)) {
        uint64_t late =
            distribution_share_above(every, fault_blocks_messages_ns(&sim->delays, sim->crash_free,
                                                                     sim->delays.sources[id].fault,
                                                                     sim->hooks[id + 1].length_ns));
        if (late < UINT64_MAX - UINT32_MAX)
            bits = bias_draw(sim, id, &(struct delay_range){0, UINT64_MAX - late}, bits);
    }
    return distribution_sample(every, bits);
}

/* The simulation calls this in place of a normal draw from a delay distribution. Returns a delay
 * that is biased for importance sampling, or a normal delay in a run without importance
 * sampling. */
static uint64_t intercept_delay_draw(struct distribution_hook *self, uint64_t bits)
{
    const struct delay_hook *hook = (const struct delay_hook *)self;
    const struct delay_source *source = &hook->sim->delays.sources[hook->source];
    if (!hook->sim->now.chances)
        return distribution_sample(distribution_unhooked(source->distribution), bits);
    if (source->role == DELAY_LENGTH)
        return hook->length_ns;
    return (source->role == DELAY_GAP ? draw_fault_interval
                                      : draw_biased_delay)(hook->sim, hook->source, bits);
}

/* ---- elections ---- */

/* Counts an election, and adds the run's weight to the weighted totals. With importance sampling,
 * elections outside the burst of long delays are ignored. Without it, the startup election is
 * ignored. */
static void count_weighted_election(struct biased_simulator *sim)
{
    struct biased_run *now = &sim->now;
    uint64_t ns = now->cluster->now_ns, longest_ns = sim->delays.margins.longest_ns;
    now->counted_ns = ns;
    if (now->chances ? !is_in_delay_burst(now) : ns < now->served_ns)
        return;
    uint64_t timeouts = (ns - now->began_ns) / longest_ns;
    bool steady = timeouts >= STEADY_TIMEOUTS && timeouts < DELAY_TIMEOUTS_MAX;
    now->elections++;
    sim->burst.least_elections += now->weight;
    sim->burst.elections += now->weight * (steady ? now->extrapolation : 1);
}

/* Extends the current chain of overlapping faults with a fault that has just begun, or starts a
 * new chain. The longest chain shows how close the run came to an election. */
static void track_fault_chain(struct biased_simulator *sim, const struct deed *occurrence)
{
    struct biased_run *now = &sim->now;
    const struct item *fault = &sim->crash_free->items[occurrence->item];
    uint64_t ns = now->cluster->now_ns,
             length_ns = fault->for_given ? occurrence->planned_end_ns - ns : 0;
    if (!fault->chaos || !is_in_delay_burst(now))
        return;
    if (ns > now->chain_to_ns + sim->delays.margins.answer_ns)
        now->chain_from_ns = ns;
    now->chain_to_ns =
        max_u64(now->chain_to_ns,
                ns + fault_blocks_messages_ns(&sim->delays, sim->crash_free, fault, length_ns));
    now->chain_ns = max_u64(now->chain_ns, now->chain_to_ns - now->chain_from_ns);
}

/* Observes a trace record: counts elections, tracks overlapping faults, and estimates when a
 * campaign will be over. When the first leader serves, it may also set the earliest time for the
 * burst of long delays. */
static void track_elections_and_faults(void *state, const struct cluster_state *cluster,
                                       const struct record *record)
{
    struct biased_simulator *sim = state;
    struct biased_run *now = &sim->now;
    const struct margins *margins = &sim->delays.margins;
    if (record->kind == RECORD_ACTION_BEGIN) {
        track_fault_chain(sim, &cluster->deeds[record->value]);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        count_weighted_election(sim);
        now->electing_ns = cluster->now_ns + margins->heartbeat_ns;
    } else if (record->kind == RECORD_PARTITION_LEFT) {
        /* A broker loses all its partitions together, so count them as one election. */
        if (sim->of_elector && cluster->now_ns >= now->counted_ns + margins->slack_ns)
            count_weighted_election(sim);
    } else if (record->kind != RECORD_SERVING) {
        bool asks = record->kind == RECORD_BECAME_PRECANDIDATE && cluster_leader(cluster);
        uint64_t wait_ns = asks ? margins->least_ns / 2 : 2 * margins->longest_ns;
        if (!now->began_ns || is_in_delay_burst(now))
            now->electing_ns = max_u64(now->electing_ns, cluster->now_ns + wait_ns);
    } else if (now->served_ns == NS_MAX) {
        now->served_ns = cluster->now_ns;
        if (now->trigger == sim->delays.source_count)
            now->from_ns = max_u64(cluster->now_ns, last_node_start_ns(sim->crash_free)) +
                           WARM_BEATS * margins->heartbeat_ns;
    }
}

/* Subscribes to the records of elections and faults. In a replay, also adds the caller's
 * observers. */
static void subscribe_observers(void *context, const struct cluster_state *cluster)
{
    struct biased_simulator *sim = context;
    sim->now.cluster = cluster;
    cluster_subscribe(cluster,
                      KINDS(RECORD_ACTION_BEGIN, RECORD_BECAME_LEADER, RECORD_PARTITION_LEFT,
                            RECORD_SERVING, RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE,
                            RECORD_STEPPED_DOWN),
                      (struct subscription){.observe = track_elections_and_faults, .state = sim});
    if (sim->observers)
        sim->observers->subscribe(sim->observers->context, cluster);
}

/* ---- runs ---- */

/* Resets the state for a new run, and sets the run's initial weight. The weight converts the run's
 * elections to a daily rate, so it is proportional to a day divided by the time that the run
 * represents. If the run begins with a recurring fault, that time is the fault's mean interval.
 * Otherwise it is `window_ns`, the time that the run waits for a first long delay. */
static void reset_run_and_weight(struct biased_simulator *sim, const double *chances, uint64_t seed)
{
    const struct delays *delays = &sim->delays;
    struct biased_result *burst = &sim->burst;
    struct biased_run *now = &sim->now;
    *now = (struct biased_run){.chances = chances,
                               .key = rng_base(seed, RNG_TILT),
                               .trigger = delays->source_count,
                               .served_ns = NS_MAX,
                               .from_ns = NS_MAX,
                               .extrapolation = 1};
    *burst = (struct biased_result){.draws = burst->draws, .taken = burst->taken};
    if (!chances)
        return;
    memset(burst->draws, 0, sizeof(double) * BURST_STAGES * delays->source_count);
    memset(burst->taken, 0, sizeof(double) * BURST_STAGES * delays->range_count);
    double period_ns = (double)sim->window_ns;
    now->trigger = sim->triggers[seed % sim->trigger_count];
    if (now->trigger < delays->source_count) {
        period_ns =
            distribution_mean_ns(distribution_unhooked(delays->sources[now->trigger].distribution));
        now->from_ns =
            last_node_start_ns(sim->crash_free) +
            (uint64_t)((FAULT_TIMEOUTS + draw_uniform(now)) * (double)delays->margins.longest_ns);
    }
    now->weight = sim->trigger_count * (double)DAY_NS / period_ns;
}

/* Prepares a run of the crash-free scenario with the simulator's observers, limited to `events`
 * events. */
static void prepare_run(struct biased_simulator *sim, struct run *run, uint64_t seed,
                        uint64_t events)
{
    run_prepare(run, sim->crash_free, seed,
                &(struct run_options){.event_limit = events,
                                      .stops_at_duration = true,
                                      .subscribe = subscribe_observers,
                                      .context = sim});
}

/* Advances the run until its burst of long delays has ended, or until the time in which a burst may
 * begin has passed without one. Returns false if the run ended early or elected no leader. */
static bool run_until_delay_burst_ends(struct biased_simulator *sim, struct run *run)
{
    struct biased_run *now = &sim->now;
    const struct margins *margins = &sim->delays.margins;
    const uint64_t *ns = &run->cluster->now_ns, wait_ns = WAIT_TIMEOUTS * margins->longest_ns;
    while (now->from_ns == NS_MAX)
        if (*ns > last_node_start_ns(sim->crash_free) + wait_ns ||
            !run_until(run, *ns + margins->heartbeat_ns))
            return false;
    if (!run_until(run, now->from_ns - 1))
        return false;
    sim->burst.found_busy = calm_from_ns(now) > now->from_ns || now->served_ns == NS_MAX;
    if (sim->burst.found_busy)
        return true;
    uint64_t end_ns = now->from_ns + (now->trigger < sim->delays.source_count ? 1 : sim->window_ns);
    while (now->began_ns ? is_in_delay_burst(now) && *ns < now->began_ns + wait_ns : *ns < end_ns)
        if (!run_until(run, now->began_ns ? calm_from_ns(now)
                                          : min_u64(end_ns, *ns + margins->least_ns / 2 + 1)))
            return false;
    return true;
}

const struct biased_result *biased_simulator_run(struct biased_simulator *sim, struct run *run,
                                                 const double *chances, uint64_t seed)
{
    struct biased_result *burst = &sim->burst;
    reset_run_and_weight(sim, chances, seed);
    prepare_run(sim, run, seed, RUN_EVENTS_MAX);
    burst->cut_short = !run_until_delay_burst_ends(sim, run);
    burst->end_ns = run->cluster->now_ns;
    if (burst->found_busy)
        burst->extra_windows = -1;
    else if (sim->now.began_ns && sim->now.trigger == sim->delays.source_count)
        burst->extra_windows =
            sim->now.weight / (double)DAY_NS *
            ((double)calm_from_ns(&sim->now) - (double)(sim->now.from_ns + sim->window_ns));
    if (sim->now.silence_ns - sim->now.harmless_link_delay_ns + sim->now.chain_ns >=
        sim->delays.margins.slack_ns / 4 * 3)
        burst->near_miss = sim->now.weight * (sim->now.has_late_delay ? sim->now.extrapolation : 1);
    run_finish(run);
    return burst;
}

const struct biased_result *biased_simulator_replay(struct biased_simulator *sim, struct run *run,
                                                    const double *chances, uint64_t seed,
                                                    const struct run_options *options)
{
    sim->crash_free->duration_ns = biased_simulator_run(sim, run, chances, seed)->end_ns;
    sim->observers = options;
    reset_run_and_weight(sim, chances, seed);
    run_execute(run, sim->crash_free, seed,
                &(struct run_options){
                    .stops_at_duration = true, .subscribe = subscribe_observers, .context = sim});
    sim->observers = NULL;
    return &sim->burst;
}

uint64_t count_elections_in_ordinary_run(struct biased_simulator *sim, struct run *run,
                                         uint64_t seed, uint64_t events, uint64_t *ns)
{
    reset_run_and_weight(sim, NULL, seed);
    prepare_run(sim, run, seed, events + RUN_EVENTS_MAX / 8);
    if (run_events(run, events))
        run_until(run, max_u64(run->cluster->now_ns,
                               last_node_start_ns(sim->crash_free) +
                                   ORDINARY_RUN_TIMEOUTS * sim->delays.margins.longest_ns));
    *ns = run->cluster->now_ns - min_u64(run->cluster->now_ns, sim->now.served_ns);
    run_finish(run);
    return sim->now.elections;
}

/* ---- setup ---- */

/* Returns how long a run waits for its first long delay. The wait covers the shortest election
 * timeout, and one write of the slowest client. */
static uint64_t first_delay_window_ns(const struct scenario *crash_free,
                                      const struct margins *margins)
{
    uint64_t ns = margins->least_ns;
    for (uint32_t i = 0; i < crash_free->client_count; i++)
        ns = max_u64(ns, min_u64((uint64_t)distribution_mean_ns(&crash_free->clients[i].every),
                                 QUIET_WRITE_GAP_NS));
    return ns;
}

struct biased_simulator *biased_simulator_new(struct scenario *crash_free, bool of_elector)
{
    struct biased_simulator *sim = allocate(1, sizeof *sim);
    const struct delays *delays = &sim->delays;
    sim->crash_free = crash_free;
    sim->of_elector = of_elector;
    delays_find(&sim->delays, crash_free, of_elector);
    sim->window_ns = first_delay_window_ns(crash_free, &delays->margins);
    sim->hooks = allocate(delays->source_count + 1, sizeof *sim->hooks);
    sim->triggers = allocate(delays->source_count + 1, sizeof *sim->triggers);
    sim->burst.draws = allocate(BURST_STAGES * delays->source_count + 1, sizeof(double));
    sim->burst.taken = allocate(BURST_STAGES * delays->range_count + 1, sizeof(double));
    bool drawn = false;
    for (uint32_t id = 0; id < delays->source_count; id++) {
        const struct delay_source *source = &delays->sources[id];
        sim->hooks[id] = (struct delay_hook){{intercept_delay_draw}, sim, .source = id};
        distribution_add_hook(source->distribution, &sim->hooks[id].hook);
        if (source->role == DELAY_GAP)
            sim->triggers[sim->trigger_count++] = id;
        drawn |= !source->fault || !source->fault->chaos;
    }
    if (drawn)
        sim->triggers[sim->trigger_count++] = delays->source_count;
    return sim;
}

void biased_simulator_free(struct biased_simulator *sim)
{
    delays_close(&sim->delays);
    free(sim->hooks);
    free(sim->triggers);
    free(sim->burst.draws);
    free(sim->burst.taken);
    free(sim);
}

/* Returns the delay distributions whose draws the simulator biases. */
const struct delays *biased_simulator_delays(const struct biased_simulator *sim)
{
    return &sim->delays;
}

double first_delay_window_in_timeouts(const struct biased_simulator *sim)
{
    return (double)sim->window_ns / (double)sim->delays.margins.least_ns;
}
