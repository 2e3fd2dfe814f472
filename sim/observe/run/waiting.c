#include "sim/observe/run/waiting.h"

#include <math.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/run/disturbance.h"
#include "sim/observe/run/expectation.h"

struct sending sending_of(const struct client_plan *client, enum client_role role)
{
    bool writes = client->kind == CLIENT_PROPOSES || client->kind == CLIENT_PRODUCES;
    if (role == ROLE_READER && client->read.given)
        return (struct sending){&client->read.every, client->read.from_ns, client->read.until_ns};
    if (role == ROLE_WRITER ? writes : role == ROLE_CONSUMER && client->kind == CLIENT_CONSUMES)
        return (struct sending){&client->every, client->from_ns, client->until_ns};
    return (struct sending){.until_ns = NS_MAX};
}

/* ---- the effects ---- */

/* Extends a delay by what its actions set off. A fault may show only when a timeout expires, and
 * one outage may lead to another. */
static uint64_t delayed_work_end_ns(const struct run *run, struct interval delay)
{
    const struct cluster_state *cluster = run->cluster;
    const struct harm_view view = harm_view_of(cluster, run->measures);
    uint64_t shows_ns = ordinary_failover_max_ns(&view, cluster->brokers != NULL);
    uint64_t end_ns = delay.to_ns, before_ns;
    for (uint32_t i = 0; i < cluster->deed_count && cluster->deeds[i].began_ns <= delay.to_ns;
         i++) {
        const struct deed *deed = &cluster->deeds[i];
        const struct item *item = &run->scenario->items[deed->item];
        if (deed->began_ns >= delay.from_ns && (item->waits_for_health || item->when.given))
            end_ns = max_u64(end_ns, (deed->running ? deed->began_ns : deed->ended_ns) + shows_ns);
    }
    do {
        before_ns = end_ns;
        for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_SERVICE, &one);)
            if (one.from_ns <= end_ns)
                end_ns = max_u64(end_ns, one.to_ns);
    } while (end_ns > before_ns);
    return end_ns;
}

/* Notes the windows and clients that end within `times`, which includes neither of its ends. */
static void note_early_ends(struct wait_effects *effects, const struct scenario *scenario,
                            struct interval times)
{
    for (uint32_t i = 0; i < scenario->window_count; i++)
        effects->ended_early[i] |=
            scenario->windows[i].to_ns > times.from_ns && scenario->windows[i].to_ns < times.to_ns;
    for (enum client_role role = 0; role < CLIENT_ROLES; role++)
        for (uint32_t i = 0; i < scenario->client_count; i++) {
            uint64_t ns = sending_of(&scenario->clients[i], role).until_ns;
            uint64_t *earliest_ns = &effects->stopped_ns[role];
            if (ns > times.from_ns && ns < times.to_ns && (!*earliest_ns || ns < *earliest_ns))
                *earliest_ns = ns;
        }
}

/* Returns the time that a waiting item would have taken if no turn had waited. It is empty if the
 * item's condition never held. */
static struct interval written_time(const struct cluster_state *cluster, uint32_t index)
{
    const struct item *item = &cluster->scenario->items[index];
    const struct deed *first = fault_next(cluster, &(struct fault_query){.item = index + 1}, NULL);
    struct interval time = {distribution_min(&item->at), distribution_high(&item->at)};
    if (item->when.given && !first)
        return (struct interval){0};
    if (item->when.given)
        time.from_ns = time.to_ns = first->began_ns;
    uint64_t turn_ns = item->for_given ? distribution_high(&item->length) : 0;
    uint64_t period_ns = max_u64(turn_ns, distribution_high(&item->every));
    for (uint32_t turn = 1; turn < item->turns && time.to_ns <= cluster->now_ns; turn++)
        time.to_ns += period_ns;
    time.to_ns += turn_ns;
    return time;
}

/* A fault within the written time of a roll is meant to hit it. */
static bool is_overtaken(const struct cluster_state *cluster, const struct deed *fault)
{
    const struct scenario *scenario = cluster->scenario;
    const struct item *item = &scenario->items[fault->item];
    if (item->waits_for_health || item->chaos || item->when.given || fault->repaired ||
        !action_disturbs(fault->action) ||
        !intervals_sum(&cluster->health_wait.delays, fault->began_ns, fault->began_ns + 1))
        return false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        if (!scenario->items[i].waits_for_health)
            continue;
        const struct interval written = written_time(cluster, i);
        if (fault->began_ns == written.from_ns ||
            (fault->began_ns > written.from_ns && fault->began_ns < written.to_ns))
            return false;
    }
    return true;
}

static void note_overtaken(struct wait_effects *effects, uint32_t index)
{
    if (!effects->overtaken || index < effects->overtaken)
        effects->overtaken = index + 1;
}

struct wait_effects wait_effects_of(const struct run *run)
{
    const struct health_wait *wait = &run->cluster->health_wait;
    /* "until" waits for the last node too, and that time is not counted. */
    struct wait_effects effects = {.added_ns = wait->after && run->planned_end == RUN_UNTIL
                                                   ? (double)INFINITY
                                                   : (double)wait->added_ns};
    for (size_t i = 0; i < wait->delays.count; i++) {
        const struct interval delay = wait->delays.items[i];
        note_early_ends(&effects, run->scenario,
                        (struct interval){delay.from_ns, delayed_work_end_ns(run, delay)});
    }
    for (uint32_t i = 0; wait->delays.count && i < run->cluster->deed_count; i++)
        if (is_overtaken(run->cluster, &run->cluster->deeds[i]))
            note_overtaken(&effects, run->cluster->deeds[i].item);
    return effects;
}

bool wait_effects_next_sample(const struct wait_effects *effects, const struct scenario *scenario,
                              uint32_t *at, struct expectation_sample *sample)
{
    uint32_t windows = scenario->window_count;
    while (*at < windows + CLIENT_ROLES) {
        uint32_t i = (*at)++;
        uint64_t end_ns = i >= windows              ? effects->stopped_ns[i - windows]
                          : effects->ended_early[i] ? scenario->windows[i].to_ns
                                                    : 0;
        *sample = (struct expectation_sample){.kind = SAMPLE_ENDED_EARLY, .value = (double)end_ns};
        if (end_ns)
            return true;
    }
    if (*at == windows + CLIENT_ROLES) {
        ++*at;
        *sample = (struct expectation_sample){.kind = SAMPLE_OVERTAKEN,
                                              .value = effects->overtaken - 1.0};
        if (effects->overtaken)
            return true;
    }
    *sample = (struct expectation_sample){.kind = SAMPLE_LENGTHENED,
                                          .value = isinf(effects->added_ns) ? (double)NAN
                                                                            : effects->added_ns};
    return (*at)++ == windows + CLIENT_ROLES + 1 && effects->added_ns > 0;
}

void wait_effects_add(struct wait_effects *effects, const struct scenario *scenario,
                      struct expectation_sample sample)
{
    if (sample.kind == SAMPLE_LENGTHENED)
        effects->added_ns =
            isnan(sample.value) ? (double)INFINITY : fmax(effects->added_ns, sample.value);
    if (sample.kind == SAMPLE_OVERTAKEN && sample.value >= 0 && sample.value < scenario->item_count)
        note_overtaken(effects, (uint32_t)sample.value);
    if (sample.kind == SAMPLE_ENDED_EARLY && sample.value >= 1 && sample.value < (double)NS_MAX)
        note_early_ends(effects, scenario,
                        (struct interval){(uint64_t)sample.value - 1, (uint64_t)sample.value + 1});
}

/* ---- what they leave undecided ---- */

#define OF_ANY_CLIENT "client.* clients.* request.* apply.stall_ms "

/* `metric` is NULL for "strict", since harms depend on all clients. */
static bool needs_clients(const struct metric *metric, enum client_role role)
{
    static const char *const names[CLIENT_ROLES] = {
        [ROLE_WRITER] =
            OF_ANY_CLIENT "command.* produce.* produce_ms acked_ms consume.* read.stale "
                          "commit_gap_ms data.lost proposals entries.* followers.* "
                          "snapshots.*",
        [ROLE_READER] = OF_ANY_CLIENT "read.*",
        [ROLE_CONSUMER] = OF_ANY_CLIENT "consume.*"};
    return !metric || metric_list_contains(names[role], metric->name);
}

static const char *why_outage_may_be_missed(const struct wait_effects *effects,
                                            const struct scenario *scenario, uint32_t window,
                                            const struct metric *metric)
{
    if (window && effects->ended_early[window - 1])
        return "its window ended before a delayed action was over";
    uint64_t end_ns = window ? scenario->windows[window - 1].to_ns : NS_MAX;
    for (enum client_role role = 0; role < CLIENT_ROLES; role++)
        if (effects->stopped_ns[role] && effects->stopped_ns[role] < end_ns &&
            needs_clients(metric, role))
            return "a client stopped before a delayed action was over";
    return NULL;
}

static double mean_ns(const struct distribution *distribution)
{
    enum { POINTS = 64 };
    const uint64_t step = UINT64_MAX / POINTS;
    double sum = 0;
    if (distribution->hook)
        distribution = distribution_unhooked(distribution);
    for (uint64_t i = 0; i < POINTS; i++)
        sum += (double)distribution_sample(distribution, i * step + step / 2);
    return sum / POINTS;
}

/* Returns how many requests the clients in this role can send between two times. */
static double requests_between(const struct scenario *scenario, enum client_role role,
                               double from_ns, double to_ns)
{
    double count = 0;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct sending one = sending_of(&scenario->clients[i], role);
        double ns = fmin(to_ns, (double)one.until_ns) - fmax(from_ns, (double)one.from_ns);
        if (one.every && ns > 0)
            count += ceil(ns / fmax(mean_ns(one.every), 1));
    }
    return count;
}

static enum client_role role_of(const struct metric *metric)
{
    return metric_list_contains("read.*", metric->name) ? ROLE_READER : ROLE_WRITER;
}

#define MEAN_LATENCIES "command.latency_ms read.latency_ms produce.latency_ms"

/* Returns how many of the metric's requests the added time can have had, which may be all. */
static double added_requests(const struct wait_effects *effects, const struct scenario *scenario,
                             const struct metric *metric)
{
    bool is_known = metric_list_contains(MEAN_LATENCIES " read.count produce.acked command.acked",
                                         metric->name) ||
                    (!scenario->layout.partition_count &&
                     metric_list_contains("entries.committed", metric->name));
    double written_ns = (double)scenario->duration_ns;
    if (!is_known || isinf(effects->added_ns) || !scenario->duration_given)
        return INFINITY;
    return requests_between(scenario, role_of(metric), written_ns, written_ns + effects->added_ns);
}

/* Returns true for the counts and rates that grow with time even if nothing goes wrong. */
static bool counts_traffic(const struct metric_ref *ref)
{
    return ref->at_duration && ref->metric->unit != UNIT_MS && ref->metric->unit != UNIT_FRACTION;
}

static bool is_diluted_by_traffic(const struct metric_ref *ref)
{
    return metric_list_contains(MEAN_LATENCIES " produce.latency_p99_ms", ref->metric->name);
}

/* Returns the value that is left if the added time had the most requests possible, and all were
 * answered at once. */
static double without_added_time(const struct wait_effects *effects,
                                 const struct scenario *scenario, const struct metric_ref *ref,
                                 double value)
{
    double added = added_requests(effects, scenario, ref->metric);
    if (counts_traffic(ref))
        return fmax(value - added, 0);
    if (isinf(added))
        return INFINITY;
    double written =
        requests_between(scenario, role_of(ref->metric), 0, (double)scenario->duration_ns);
    return value * (1 + added / fmax(written, 1));
}

const char *why_wait_leaves_undecided(const struct wait_effects *effects,
                                      const struct scenario *scenario,
                                      const struct expectation_result *finding)
{
    const struct expectation *expectation = finding->expectation;
    const struct bound *bound = finding->bound;
    struct metric_ref ref;
    const char *statistic;
    if (!scenario->waits_for_health)
        return NULL;
    if (expectation_is_strict(expectation))
        return why_outage_may_be_missed(effects, scenario, 0, NULL);
    if (!bound || !expectation_resolve(expectation, &ref, &statistic))
        return NULL;
    const char *why = why_outage_may_be_missed(effects, scenario, expectation->window, ref.metric);
    if (why || expectation->window || effects->added_ns <= 0 || !finding->got.known ||
        (statistic && strcmp(statistic, "count") == 0))
        return why;
    bool gains = counts_traffic(&ref) ? bound->op == BOUND_GE || bound->op == BOUND_GT
                                      : is_diluted_by_traffic(&ref) && is_upper_bound(bound);
    if (!gains || bound_holds(bound, value_of(without_added_time(effects, scenario, &ref,
                                                                 finding->got.number))))
        return NULL;
    return counts_traffic(&ref) ? "it may hold only because waiting lengthened the run"
                                : "waiting may have diluted it; limit request.latency_ms instead";
}

const char *why_wait_may_improve(const struct wait_effects *effects,
                                 const struct scenario *scenario, const struct metric_ref *ref)
{
    bool gains =
        (counts_traffic(ref) && ref->metric->worse == WORSE_LOWER) || is_diluted_by_traffic(ref);
    if (gains && effects->added_ns > 0)
        return "waiting lengthened the run";
    return why_outage_may_be_missed(effects, scenario, 0, ref->metric);
}
