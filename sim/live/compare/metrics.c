#include "sim/live/compare/metrics.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/live/servers/possible.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/measure/service.h"
#include "sim/observe/metrics/waits.h"

/* ---- the samples of a run ---- */

/* One sample, as a worker process sends it to its parent. `metric` indexes compared_metrics. */
struct serialised_sample {
    size_t metric;
    double value, late_ms;
};

/* A finished run, the index of the metric to sample, and the buffer that receives the samples. */
struct sample_source {
    const struct run *run;
    const struct machine_stalls *stalls;
    size_t metric;
    struct bytes *serialised;
};

/* Appends one sample of source->metric to the output buffer. `late_ns` is how long the machine was
 * stalled during the measurement of this sample. */
static void add_sample(const struct sample_source *source, double value, uint64_t late_ns)
{
    struct serialised_sample sample = {source->metric, value, value_ms(late_ns).number};
    bytes_add(source->serialised, &sample, sizeof sample);
}

static void add_duration_sample(const struct sample_source *source, struct interval time)
{
    add_sample(source, value_ms(time.to_ns - time.from_ns).number,
               stalls_during_ns(source->stalls, time));
}

/* Returns how long the machine was stalled during one outage, up to when all nodes followed the new
 * leader. If they never did, counts up to the end of the outage. */
static uint64_t machine_stall_in_outage_ns(const struct sample_source *source,
                                           const struct episode *outage)
{
    uint64_t converged_ns = episode_converged_ns(outage);
    return stalls_during_ns(source->stalls,
                            (struct interval){outage->begin_ns, converged_ns == UINT64_MAX
                                                                    ? outage->end_ns
                                                                    : converged_ns});
}

/* Returns the sum of the machine's stalls during the run's outages, excluding the startup. */
static uint64_t sum_machine_stalls_in_outages_ns(const struct sample_source *source)
{
    const struct episode *outages;
    uint64_t late_ns = 0;
    for (uint32_t i = 1, all = measures_episodes(source->run->measures, &outages); i < all; i++)
        late_ns += machine_stall_in_outage_ns(source, &outages[i]);
    return late_ns;
}

/* Counts the terms that began after the first leader was working, because the cold start of a real
 * cluster is not timed. */
static uint64_t count_terms_after_startup(const struct run *run, bool only_won)
{
    const struct episode *outages;
    const struct term_begun *terms;
    measures_episodes(run->measures, &outages);
    uint32_t all = measures_terms(run->measures, &terms);
    uint64_t count = 0;
    for (uint32_t i = 0; i < all; i++)
        count += (outages[0].outcome == OUTCOME_OPEN || terms[i].at_ns > outages[0].end_ns) &&
                 (terms[i].leader || !only_won);
    return count;
}

/* Adds a sample: the number of elections that were won after the startup. */
static void add_election_count_sample(const struct sample_source *source)
{
    add_sample(source, (double)count_terms_after_startup(source->run, true),
               sum_machine_stalls_in_outages_ns(source));
}

/* Adds a sample: the number of terms that began after the startup. */
static void add_term_count_sample(const struct sample_source *source)
{
    add_sample(source, (double)count_terms_after_startup(source->run, false),
               sum_machine_stalls_in_outages_ns(source));
}

/* Returns true if the scenario has clients, and the run measured any commands (writes). */
static bool has_requests(const struct run *run)
{
    return run->scenario->client_count > 0 && measures_service(run->measures)->any[FLOW_COMMANDS];
}

/* Returns client.outage_ms. It leaves out the cold start, which always differs from the simulation,
 * and could hide a real difference in a shorter wait. */
static struct interval longest_wait_after_startup(const struct run *run)
{
    return longest_wait_part(measures_service(run->measures), FLOW_COMMANDS, 0).time;
}

static void add_longest_wait_sample(const struct sample_source *source)
{
    if (has_requests(source->run))
        add_duration_sample(source, longest_wait_after_startup(source->run));
}

/* Adds a sample: the longest wait of any client before the first fault. */
static void add_wait_before_faults_sample(const struct sample_source *source)
{
    const struct run *run = source->run;
    if (!has_requests(run))
        return;
    uint64_t wait_ns = min_u64(interval_length_ns(longest_wait_after_startup(run)),
                               measures_service(run->measures)->calm_ns);
    if (wait_ns)
        add_sample(source, value_ms(wait_ns).number, 0);
}

/* Adds a sample: the number of nodes whose membership (voter, learner or none) changed during the
 * run. This reveals a change that the real server refused but the simulation made, even if
 * elections are unaffected. */
static void add_membership_change_sample(const struct sample_source *source)
{
    const struct run *run = source->run;
    const struct raft_members *first = &run->scenario->members, *last = &run->cluster->members;
    double count = 0;
    for (uint32_t id = 1; id <= run->scenario->node_count; id++)
        count += raft_set_has(&first->voters, id) != raft_set_has(&last->voters, id) ||
                 raft_set_has(&first->learners, id) != raft_set_has(&last->learners, id);
    if (scenario_has_action_with_effect(run->scenario, EFFECTS_ON_MEMBERS))
        add_sample(source, count, 0);
}

/* Adds one sample per fault or operator action: the time until the next leader is elected. There is
 * no sample if another action comes first. */
static void add_time_to_election_samples(const struct sample_source *source)
{
    const struct run *run = source->run;
    const struct episode *outages;
    const struct deed *last = NULL;
    uint32_t all = measures_episodes(run->measures, &outages);
    for (uint32_t i = 1; i < all; i++) {
        if (outages[i].outcome != OUTCOME_ELECTED)
            continue;
        const struct deed *fault = fault_find(
            run->cluster, (struct fault_query){.during = timespan_until(outages[i].elected_ns)});
        if (fault && fault != last)
            add_duration_sample(source, (struct interval){fault->began_ns, outages[i].elected_ns});
        last = fault;
    }
}

/* Returns true if a client writes often enough around `at_ns` to reveal a stalled leader. On a real
 * server, a leader that cannot commit is visible only through a write that waits. */
static bool has_frequent_writer(const struct run *run, uint64_t at_ns)
{
    uint64_t soon_ns = min_u64(run->cluster->shortest_timeout_ns, NS_PER_S) / 4;
    for (uint32_t i = 0; i < run->scenario->client_count; i++) {
        const struct client_plan *client = &run->scenario->clients[i];
        if (client->kind == CLIENT_PROPOSES && distribution_median(&client->every) <= soon_ns &&
            client->from_ns <= at_ns + soon_ns && at_ns < client_stop_time_ns(client))
            return true;
    }
    return false;
}

/* Adds a sample: 1 if an outage began with a stalled leader that neither a real server's log nor a
 * client would reveal, otherwise 0. */
static void add_undetected_stall_sample(const struct sample_source *source)
{
    const struct run *run = source->run;
    const struct episode *outages;
    bool any = false;
    for (uint32_t i = 0, all = measures_episodes(run->measures, &outages); i < all; i++)
        any |=
            outages[i].awaited != AWAITED_NOTHING && !has_frequent_writer(run, outages[i].begin_ns);
    add_sample(source, any, 0);
}

#define FAILOVER "failover.total_ms"
#define CONVERGENCE "failover.convergence_ms"
#define CATCH_UP "snapshots.catch_up_ms"

/* The compared metrics, in the order in which the report lists them. */
static const struct live_metric compared_metrics[] = {
    {CONVERGENCE, "convergence", CONVERGENCE, LIVE_METRIC_TIME, .use = USE_WITH_FOLLOWERS},
    {"failover.total_ms", "convergence to commit", CONVERGENCE, LIVE_METRIC_TIME,
     USE_WITHOUT_FOLLOWERS, .probed = PROBED_ONCE},
    {"terms", "terms per run", FAILOVER, LIVE_METRIC_COUNTER, .add_samples = add_term_count_sample},
    {"elected_after_fault_ms", "fault to election", FAILOVER, LIVE_METRIC_FAILOVER, USE_FROM_FAULT,
     .add_samples = add_time_to_election_samples},
    {"failover.outage_ms", "failover", FAILOVER, LIVE_METRIC_FAILOVER, USE_FROM_LOSS,
     .probed = PROBED_ONCE},
    {"failover.detect_ms", "detect", NULL, LIVE_METRIC_PHASE, .use = USE_FROM_LOSS},
    {"failover.prevote_ms", "prevote", NULL, LIVE_METRIC_PHASE, .use = USE_FROM_LOSS},
    {"failover.vote_ms", "vote", NULL, LIVE_METRIC_PHASE, .use = USE_FROM_LOSS},
    {"failover.commit_ms", "commit", NULL, LIVE_METRIC_PHASE, .use = USE_BY_COMMIT},
    {"partition.total_ms", "partition failover", "partition.total_ms",
     .kind = LIVE_METRIC_FAILOVER},
    {"partition.detect_ms", "detect", .kind = LIVE_METRIC_PHASE},
    {"partition.elect_ms", "elect", .kind = LIVE_METRIC_PHASE},
    {"client.outage_ms", "client wait", "client.wait_ms", LIVE_METRIC_TIME, .felt = true,
     .add_samples = add_longest_wait_sample},
    {"produce.stall_ms", "producer stall", "produce.stall_ms", .kind = LIVE_METRIC_TIME,
     .felt = true},
    {"produce.stalled_partitions", "partitions unwritten", "produce.stall_ms",
     .kind = LIVE_METRIC_COUNTER},
    {"consume.stall_ms", "consumer stall", "produce.stall_ms", .kind = LIVE_METRIC_TIME,
     .felt = true},
    {"consume.stalled_partitions", "partitions unread", "produce.stall_ms",
     .kind = LIVE_METRIC_COUNTER},
    {"consume.stopped_groups", "groups stopped", "produce.stall_ms", .kind = LIVE_METRIC_COUNTER},
    {"elections", "elections per run", FAILOVER, LIVE_METRIC_COUNTER,
     .add_samples = add_election_count_sample},
    {"outage.total_ms", "downtime per run", FAILOVER, LIVE_METRIC_TIME, USE_FROM_LOSS,
     .probed = PROBED_PER_ELECTION, .felt = true},
    {"changed_members", "members changed", FAILOVER, LIVE_METRIC_COUNTER,
     .add_samples = add_membership_change_sample},
    {"snapshots.delivery_ms", "snapshot restore", CATCH_UP, .kind = LIVE_METRIC_TIME},
    {"snapshots.sent", "snapshots per run", CATCH_UP, .kind = LIVE_METRIC_COUNTER},
    {"failover.elected_ms", "loss to election", NULL, LIVE_METRIC_FAILOVER, .use = USE_FROM_LOSS},
    {"failover.split_votes", "split votes", .kind = LIVE_METRIC_COUNTER},
    {"calm_wait_ms", "wait without faults", NULL, LIVE_METRIC_TIME,
     .add_samples = add_wait_before_faults_sample},
    {"unseen_stalls", "unseen stalls", NULL, LIVE_METRIC_COUNTER, USE_NEVER,
     .add_samples = add_undetected_stall_sample},
};
_Static_assert(countof(compared_metrics) == LIVE_METRICS, "LIVE_METRICS counts the rows");

/* Returns the definition of a metric that real and simulated runs are compared by. */
const struct live_metric *live_metric_at(size_t index)
{
    must(index < LIVE_METRICS);
    return &compared_metrics[index];
}

/* Returns the index in compared_metrics of the metric `name`, which must exist. */
size_t live_metric_index_by_name(const char *name)
{
    size_t at = 0;
    while (strcmp(live_metric_at(at)->name, name) != 0)
        at++;
    return at;
}

/* Returns infinity as the length of an unfinished outage, so that it ranks above all finished
 * outages. The outage's phases and counts stay unknown. */
static struct value infinite_if_unfinished(const struct sample_source *source, struct value value,
                                           bool unended)
{
    enum live_metric_kind kind = live_metric_at(source->metric)->kind;
    bool endless =
        !value.known && unended && (kind == LIVE_METRIC_FAILOVER || kind == LIVE_METRIC_TIME);
    return endless ? (struct value){.known = true, .number = INFINITY} : value;
}

/* Adds the value of the metric `ref` in each outage that the metric covers. */
static void add_sample_per_outage(const struct sample_source *source, const struct metric_ref *ref)
{
    const struct episode *outages;
    for (uint32_t i = 0, all = measures_episodes(source->run->measures, &outages); i < all; i++) {
        bool unended;
        struct value value = episode_value(ref, &outages[i], &unended);
        value = infinite_if_unfinished(source, value, unended);
        if (value.known && metric_covers_cause(ref, outages[i].cause))
            add_sample(source, value.number, machine_stall_in_outage_ns(source, &outages[i]));
    }
}

/* Adds one sample per lost broker: the largest value of the metric `ref`, such as the failover
 * time, among the partitions that the broker led. Those partitions are not independent samples.
 * They count as one group if they lose their leader within a second of the first, because a
 * controlled shutdown moves the partitions one by one. */
static void add_sample_per_lost_broker(const struct sample_source *source,
                                       const struct metric_ref *ref)
{
    const struct partition_episode *outage, *first = NULL;
    double longest = 0;
    struct interval during = {0};
    for (uint32_t left = measures_partitions(source->run->measures, &outage); left > 0;
         left--, outage++) {
        bool unended;
        struct value value = partition_value(ref, outage, &unended);
        value = infinite_if_unfinished(source, value, unended);
        if (!value.known || !metric_covers_cause(ref, outage->cause))
            continue;
        if (!first || outage->lost != first->lost ||
            outage->begin_ns > first->begin_ns + NS_PER_S) {
            if (first)
                add_sample(source, longest, stalls_during_ns(source->stalls, during));
            first = outage;
            longest = 0;
            during = (struct interval){outage->begin_ns, outage->end_ns};
        }
        longest = fmax(longest, value.number);
        during.to_ns = max_u64(during.to_ns, outage->end_ns);
    }
    if (first)
        add_sample(source, longest, stalls_during_ns(source->stalls, during));
}

/* Adds the samples of a metric that has no sampling function of its own. Looks the metric up by
 * name, such as "failover.total_ms", among raftsim's ordinary metrics. */
static void add_ordinary_metric_samples(const struct sample_source *source)
{
    const struct live_metric *metric = live_metric_at(source->metric);
    struct metric_ref ref;
    bool known = metric_resolve(metric->name, &ref, NULL);
    must(known);
    if (ref.metric->kind == METRIC_PARTITION) {
        add_sample_per_lost_broker(source, &ref);
    } else if (ref.metric->kind == METRIC_EPISODE) {
        add_sample_per_outage(source, &ref);
    } else {
        /* `late_ns` estimates how far machine stalls may have distorted each sample. For an outage
         * metric, it is the sum of the stalls during the outages. For other metrics the measured
         * interval is unknown, so assume that the run's longest stall fell into it. */
        uint64_t late_ns = metric->use == USE_FROM_LOSS ? sum_machine_stalls_in_outages_ns(source)
                                                        : stalls_longest_ns(source->stalls);
        struct samples samples = measure_samples(source->run->measures, &ref, 0);
        for (size_t i = 0; i < samples.count; i++)
            add_sample(source, samples.items[i], late_ns);
    }
}

void live_metrics_serialise_samples(const struct run *run, const struct machine_stalls *stalls,
                                    struct bytes *serialised)
{
    static const struct machine_stalls none = {0};
    for (size_t i = 0; i < LIVE_METRICS; i++) {
        const struct sample_source source = {run, stalls ? stalls : &none, i, serialised};
        (compared_metrics[i].add_samples ? compared_metrics[i].add_samples
                                         : add_ordinary_metric_samples)(&source);
    }
}

/* ---- the samples of all runs ---- */

void metric_sample_list_add(struct metric_sample_list *samples, double value, double late_ms)
{
    size_t at = samples->count++;
    samples->items = make_room(samples->items, &samples->room, at + 1, sizeof value);
    samples->late_ms = make_room(samples->late_ms, &samples->late_room, at + 1, sizeof late_ms);
    samples->items[at] = value;
    samples->late_ms[at] = late_ms;
}

void live_metrics_deserialise_samples(const struct bytes *serialised,
                                      struct metric_sample_list *samples)
{
    struct serialised_sample sample;
    for (size_t at = 0; at < serialised->size; at += sizeof sample) {
        memcpy(&sample, serialised->data + at, sizeof sample);
        metric_sample_list_add(&samples[sample.metric], sample.value, sample.late_ms);
    }
}

static int compare_by_value(const void *a, const void *b)
{
    const struct serialised_sample *x = a, *y = b;
    return (x->value > y->value) - (x->value < y->value);
}

void metric_sample_list_sort(struct metric_sample_list *samples)
{
    struct serialised_sample *pairs = allocate(samples->count + 1, sizeof *pairs);
    for (size_t i = 0; i < samples->count; i++)
        pairs[i] =
            (struct serialised_sample){.value = samples->items[i], .late_ms = samples->late_ms[i]};
    stable_sort(pairs, samples->count, sizeof *pairs, compare_by_value);
    for (size_t i = 0; i < samples->count; i++) {
        samples->items[i] = pairs[i].value;
        samples->late_ms[i] = pairs[i].late_ms;
    }
    free(pairs);
}

size_t count_finite_samples(const struct metric_sample_list *samples)
{
    size_t count = 0;
    while (count < samples->count && isfinite(samples->items[count]))
        count++;
    return count;
}

void metric_sample_list_close(struct metric_sample_list *samples)
{
    free(samples->items);
    free(samples->late_ms);
}

/* ---- statistics ---- */

struct metric_estimate quantile_with_confidence(const struct metric_sample_list *samples,
                                                uint64_t percent)
{
    struct metric_estimate quantile = {
        samples->items[quantile_rank(samples->count, percent, 100) - 1], {NAN, NAN}};
    uint64_t low, high;
    if (quantile_interval(samples->count, percent, 100, &low, &high))
        quantile.interval = (struct confidence){samples->items[low - 1], samples->items[high - 1]};
    return quantile;
}

/* Returns the mean of the samples, with its confidence interval. */
struct metric_estimate mean_with_confidence(const struct metric_sample_list *samples)
{
    double count = (double)samples->count, sum = 0, squares = 0;
    for (size_t i = 0; i < samples->count; i++)
        sum += samples->items[i];
    struct metric_estimate mean = {sum / count, {NAN, NAN}};
    for (size_t i = 0; i < samples->count; i++)
        squares += (samples->items[i] - mean.value) * (samples->items[i] - mean.value);
    if (!(squares > 0)) /* equal samples give no estimate of the spread, so no interval */
        return mean;
    double half = student_t(samples->count - 1) * sqrt(squares / (count - 1) / count);
    mean.interval = (struct confidence){fmax(mean.value - half, 0), mean.value + half};
    return mean;
}
