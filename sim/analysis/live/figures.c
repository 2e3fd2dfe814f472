#include "sim/analysis/live/figures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/live/servers/possible.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/metrics/waits.h"

/* ---- the samples of a run ---- */

struct packed_sample {
    size_t figure;
    double value, late_ms;
};

struct figure_source {
    const struct run *run;
    const struct machine_stalls *stalls;
    size_t figure;
    struct bytes *packed;
};

/* Serialises one sample of the current metric. `late_ns` is how long the machine stalled while it
 * was measured. */
static void pack_sample(const struct figure_source *source, double value, uint64_t late_ns)
{
    struct packed_sample sample = {source->figure, value, value_ms(late_ns).number};
    bytes_add(source->packed, &sample, sizeof sample);
}

static void pack_duration_sample(const struct figure_source *source, struct interval time)
{
    pack_sample(source, value_ms(time.to_ns - time.from_ns).number,
                stalls_during_ns(source->stalls, time));
}

static uint64_t machine_stall_in_outage_ns(const struct figure_source *source,
                                           const struct episode *episode)
{
    uint64_t converged_ns = episode_converged_ns(episode);
    return stalls_during_ns(source->stalls,
                            (struct interval){episode->begin_ns, converged_ns == UINT64_MAX
                                                                     ? episode->end_ns
                                                                     : converged_ns});
}

static uint64_t machine_stall_in_all_outages_ns(const struct figure_source *source)
{
    const struct episode *episodes;
    uint64_t late_ns = 0;
    for (uint32_t i = 1, all = measures_episodes(source->run->measures, &episodes); i < all; i++)
        late_ns += machine_stall_in_outage_ns(source, &episodes[i]);
    return late_ns;
}

/* Counts the terms that began after the first leader was working, because the cold start of a real
 * cluster is not timed. */
static uint64_t count_terms_after_startup(const struct run *run, bool only_won)
{
    const struct episode *episodes;
    const struct term_begun *terms;
    measures_episodes(run->measures, &episodes);
    uint32_t all = measures_terms(run->measures, &terms);
    uint64_t count = 0;
    for (uint32_t i = 0; i < all; i++)
        count += (episodes[0].outcome == OUTCOME_OPEN || terms[i].at_ns > episodes[0].end_ns) &&
                 (terms[i].leader || !only_won);
    return count;
}

static void pack_election_count(const struct figure_source *source)
{
    pack_sample(source, (double)count_terms_after_startup(source->run, true),
                machine_stall_in_all_outages_ns(source));
}

static void pack_term_count(const struct figure_source *source)
{
    pack_sample(source, (double)count_terms_after_startup(source->run, false),
                machine_stall_in_all_outages_ns(source));
}

static bool has_requests(const struct run *run)
{
    return run->scenario->client_count > 0 && measures_service(run->measures)->any[FLOW_COMMANDS];
}

/* Returns the longest wait of any client after the first election. The wait for the first leader is
 * excluded: it always differs from the simulation, and could hide a real difference in a shorter
 * wait. */
static struct interval longest_wait(const struct run *run)
{
    const struct episode *start;
    measures_episodes(run->measures, &start);
    return clients_longest_wait(run->measures, start->outcome == OUTCOME_OPEN ? 0 : start->end_ns);
}

static void pack_longest_wait(const struct figure_source *source)
{
    if (has_requests(source->run))
        pack_duration_sample(source, longest_wait(source->run));
}

/* Adds a sample: the longest wait of any client before the first fault. A client's first wait
 * includes connecting, so it counts only if it is also the longest wait of the run. */
static void pack_wait_before_faults(const struct figure_source *source)
{
    const struct run *run = source->run;
    if (!has_requests(run))
        return;
    struct interval judged = longest_wait(run);
    bool calm =
        !fault_find(run->cluster, (struct fault_query){.during = timespan_until(judged.to_ns)});
    uint64_t wait_ns = calm ? judged.to_ns - judged.from_ns
                            : measures_service(run->measures)->calm_ns[FLOW_COMMANDS];
    if (wait_ns)
        pack_sample(source, value_ms(wait_ns).number, 0);
}

/* Adds a sample: the number of nodes whose membership (voter, learner or none) changed during the
 * run. This reveals a change that the real server refused but the simulation made, even if
 * elections are unaffected. */
static void pack_changed_members(const struct figure_source *source)
{
    const struct run *run = source->run;
    const struct raft_members *first = &run->scenario->members, *last = &run->cluster->members;
    double count = 0;
    for (uint32_t id = 1; id <= run->scenario->node_count; id++)
        count += raft_set_has(&first->voters, id) != raft_set_has(&last->voters, id) ||
                 raft_set_has(&first->learners, id) != raft_set_has(&last->learners, id);
    if (scenario_has_effect(run->scenario, EFFECTS_ON_MEMBERS))
        pack_sample(source, count, 0);
}

/* Adds one sample per fault or operator action: the time until the next leader is elected. There is
 * no sample if another action comes first. */
static void pack_fault_to_election(const struct figure_source *source)
{
    const struct run *run = source->run;
    const struct episode *episodes;
    const struct deed *last = NULL;
    uint32_t all = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 1; i < all; i++) {
        if (episodes[i].outcome != OUTCOME_ELECTED)
            continue;
        const struct deed *deed = fault_find(
            run->cluster, (struct fault_query){.during = timespan_until(episodes[i].elected_ns)});
        if (deed && deed != last)
            pack_duration_sample(source, (struct interval){deed->began_ns, episodes[i].elected_ns});
        last = deed;
    }
}

/* Returns true if a client writes often enough around `at_ns` to reveal a stall. A server shows a
 * stall only through a write that waits. */
static bool has_frequent_writer(const struct run *run, uint64_t at_ns)
{
    uint64_t soon_ns = min_u64(run->cluster->shortest_timeout_ns, NS_PER_S) / 4;
    for (uint32_t i = 0; i < run->scenario->client_count; i++) {
        const struct client_plan *client = &run->scenario->clients[i];
        if (client->kind == CLIENT_PROPOSES && distribution_median(&client->every) <= soon_ns &&
            client->from_ns <= at_ns + soon_ns && at_ns < client_stops_ns(client))
            return true;
    }
    return false;
}

/* Adds a sample: 1 if an outage began with a stalled leader that neither a real server's log nor a
 * client would reveal, otherwise 0. */
static void pack_unlogged_stall_flag(const struct figure_source *source)
{
    const struct run *run = source->run;
    const struct episode *episodes;
    bool any = false;
    for (uint32_t i = 0, all = measures_episodes(run->measures, &episodes); i < all; i++)
        any |= episodes[i].awaited != AWAITED_NOTHING &&
               !has_frequent_writer(run, episodes[i].begin_ns);
    pack_sample(source, any, 0);
}

#define FAILOVER "failover.total_ms"
#define CONVERGENCE "failover.convergence_ms"
#define CATCH_UP "snapshots.catch_up_ms"

/* The compared metrics, in the order in which the report lists them. */
static const struct figure figures[] = {
    {CONVERGENCE, "convergence", CONVERGENCE, FIGURE_TIME, .use = USE_WITH_FOLLOWERS},
    {"failover.total_ms", "convergence to commit", CONVERGENCE, FIGURE_TIME, USE_WITHOUT_FOLLOWERS,
     .probed = PROBED_ONCE},
    {"terms", "terms per run", FAILOVER, FIGURE_COUNT, .pack = pack_term_count},
    {"elected_after_fault_ms", "fault to election", FAILOVER, FIGURE_WHOLE, USE_FROM_FAULT,
     .pack = pack_fault_to_election},
    {"failover.outage_ms", "failover", FAILOVER, FIGURE_WHOLE, USE_FROM_LOSS,
     .probed = PROBED_ONCE},
    {"failover.detect_ms", "detect", NULL, FIGURE_PHASE, .use = USE_FROM_LOSS},
    {"failover.prevote_ms", "prevote", NULL, FIGURE_PHASE, .use = USE_FROM_LOSS},
    {"failover.vote_ms", "vote", NULL, FIGURE_PHASE, .use = USE_FROM_LOSS},
    {"failover.commit_ms", "commit", NULL, FIGURE_PHASE, .use = USE_BY_COMMIT},
    {"partition.total_ms", "partition failover", "partition.total_ms", .kind = FIGURE_WHOLE},
    {"partition.detect_ms", "detect", .kind = FIGURE_PHASE},
    {"partition.elect_ms", "elect", .kind = FIGURE_PHASE},
    {"client.outage_ms", "client wait", "client.wait_ms", FIGURE_TIME, .pack = pack_longest_wait},
    {"produce.stall_ms", "producer stall", "produce.stall_ms", .kind = FIGURE_TIME},
    {"produce.stalled_partitions", "partitions unwritten", "produce.stall_ms",
     .kind = FIGURE_COUNT},
    {"consume.stall_ms", "consumer stall", "produce.stall_ms", .kind = FIGURE_TIME},
    {"consume.stalled_partitions", "partitions unread", "produce.stall_ms", .kind = FIGURE_COUNT},
    {"consume.stopped_groups", "groups stopped", "produce.stall_ms", .kind = FIGURE_COUNT},
    {"elections", "elections per run", FAILOVER, FIGURE_COUNT, .pack = pack_election_count},
    {"outage.total_ms", "downtime per run", FAILOVER, FIGURE_TIME, USE_FROM_LOSS,
     .probed = PROBED_PER_ELECTION},
    {"changed_members", "members changed", FAILOVER, FIGURE_COUNT, .pack = pack_changed_members},
    {"snapshots.delivery_ms", "snapshot restore", CATCH_UP, .kind = FIGURE_TIME},
    {"snapshots.sent", "snapshots per run", CATCH_UP, .kind = FIGURE_COUNT},
    {"failover.elected_ms", "loss to election", NULL, FIGURE_WHOLE, .use = USE_FROM_LOSS},
    {"failover.split_votes", "split votes", .kind = FIGURE_COUNT},
    {"calm_wait_ms", "wait without faults", NULL, FIGURE_TIME, .pack = pack_wait_before_faults},
    {"unseen_stalls", "unseen stalls", NULL, FIGURE_COUNT, USE_NEVER,
     .pack = pack_unlogged_stall_flag},
};
_Static_assert(countof(figures) == FIGURES, "FIGURES counts the rows");

/* Returns the definition of a metric that real and simulated runs are compared by. */
const struct figure *figure_at(size_t index)
{
    must(index < FIGURES);
    return &figures[index];
}

size_t figure_index_by_name(const char *name)
{
    size_t at = 0;
    while (strcmp(figure_at(at)->name, name) != 0)
        at++;
    return at;
}

/* Returns infinity as the length of an unfinished outage, so that it ranks above all finished
 * outages. The outage's phases and counts stay unknown. */
static struct value infinite_if_unfinished(const struct figure_source *source, struct value value,
                                           bool unended)
{
    enum figure_kind kind = figure_at(source->figure)->kind;
    bool endless = !value.known && unended && (kind == FIGURE_WHOLE || kind == FIGURE_TIME);
    return endless ? (struct value){.known = true, .number = INFINITY} : value;
}

static void pack_sample_per_outage(const struct figure_source *source, const struct metric_ref *ref)
{
    const struct episode *episodes;
    for (uint32_t i = 0, all = measures_episodes(source->run->measures, &episodes); i < all; i++) {
        bool unended;
        struct value value = episode_value(ref, &episodes[i], &unended);
        value = infinite_if_unfinished(source, value, unended);
        if (value.known && episode_counts(ref, &episodes[i], i))
            pack_sample(source, value.number, machine_stall_in_outage_ns(source, &episodes[i]));
    }
}

/* Adds one sample per lost broker: the value of its slowest partition. Partitions that lose the
 * same broker are not independent samples. Their losses count as one if they happen within a
 * second, because a controlled shutdown moves the partitions one by one. */
static void pack_partition_failovers(const struct figure_source *source,
                                     const struct metric_ref *ref)
{
    const struct partition_episode *episode, *first = NULL;
    double longest = 0;
    struct interval during = {0};
    for (uint32_t left = measures_partitions(source->run->measures, &episode); left > 0;
         left--, episode++) {
        bool unended;
        struct value value = partition_value(ref, episode, &unended);
        value = infinite_if_unfinished(source, value, unended);
        if (!value.known || !partition_counts(ref, episode))
            continue;
        if (!first || episode->lost != first->lost ||
            episode->begin_ns > first->begin_ns + NS_PER_S) {
            if (first)
                pack_sample(source, longest, stalls_during_ns(source->stalls, during));
            first = episode;
            longest = 0;
            during = (struct interval){episode->begin_ns, episode->end_ns};
        }
        longest = fmax(longest, value.number);
        during.to_ns = max_u64(during.to_ns, episode->end_ns);
    }
    if (first)
        pack_sample(source, longest, stalls_during_ns(source->stalls, during));
}

static void pack_samples_of_named_metric(const struct figure_source *source)
{
    const struct figure *figure = figure_at(source->figure);
    struct metric_ref ref;
    bool known = metric_resolve(figure->name, &ref, NULL);
    must(known);
    if (ref.metric->kind == METRIC_PARTITION) {
        pack_partition_failovers(source, &ref);
    } else if (ref.metric->kind == METRIC_EPISODE) {
        pack_sample_per_outage(source, &ref);
    } else {
        /* For outage metrics, use the machine's stalls during the outages. For other metrics the
         * measured interval is unknown, so assume that the longest stall hit it. */
        uint64_t late_ns = figure->use == USE_FROM_LOSS ? machine_stall_in_all_outages_ns(source)
                                                        : stalls_longest_ns(source->stalls);
        struct samples samples = measure_samples(source->run->measures, &ref, 0);
        for (size_t i = 0; i < samples.count; i++)
            pack_sample(source, samples.items[i], late_ns);
    }
}

/* Serialises a finished run's samples of all compared metrics into `packed`. */
void figures_pack(const struct run *run, const struct machine_stalls *stalls, struct bytes *packed)
{
    static const struct machine_stalls none = {0};
    for (size_t i = 0; i < FIGURES; i++) {
        const struct figure_source source = {run, stalls ? stalls : &none, i, packed};
        (figures[i].pack ? figures[i].pack : pack_samples_of_named_metric)(&source);
    }
}

/* ---- the samples of all runs ---- */

void figure_samples_add(struct figure_samples *samples, double value, double late_ms)
{
    size_t at = samples->count++;
    samples->items = make_room(samples->items, &samples->room, at + 1, sizeof value);
    samples->late_ms = make_room(samples->late_ms, &samples->late_room, at + 1, sizeof late_ms);
    samples->items[at] = value;
    samples->late_ms[at] = late_ms;
}

/* Adds the serialised samples of one run to `samples`, which has one list per metric. */
void figures_unpack(const struct bytes *packed, struct figure_samples *samples)
{
    struct packed_sample sample;
    for (size_t at = 0; at < packed->size; at += sizeof sample) {
        memcpy(&sample, packed->data + at, sizeof sample);
        figure_samples_add(&samples[sample.figure], sample.value, sample.late_ms);
    }
}

static int compare_by_value(const void *a, const void *b)
{
    const struct packed_sample *x = a, *y = b;
    return (x->value > y->value) - (x->value < y->value);
}

void figure_samples_sort(struct figure_samples *samples)
{
    struct packed_sample *pairs = allocate(samples->count + 1, sizeof *pairs);
    for (size_t i = 0; i < samples->count; i++)
        pairs[i] =
            (struct packed_sample){.value = samples->items[i], .late_ms = samples->late_ms[i]};
    stable_sort(pairs, samples->count, sizeof *pairs, compare_by_value);
    for (size_t i = 0; i < samples->count; i++) {
        samples->items[i] = pairs[i].value;
        samples->late_ms[i] = pairs[i].late_ms;
    }
    free(pairs);
}

void figure_samples_close(struct figure_samples *samples)
{
    free(samples->items);
    free(samples->late_ms);
}

/* ---- statistics ---- */

struct figure_value figure_quantile(const struct figure_samples *samples, uint64_t percent)
{
    struct figure_value quantile = {samples->items[quantile_rank(samples->count, percent, 100) - 1],
                                    {NAN, NAN}};
    uint64_t low, high;
    if (quantile_interval(samples->count, percent, 100, &low, &high))
        quantile.interval = (struct confidence){samples->items[low - 1], samples->items[high - 1]};
    return quantile;
}

struct figure_value figure_mean(const struct figure_samples *samples)
{
    double count = (double)samples->count, sum = 0, squares = 0;
    for (size_t i = 0; i < samples->count; i++)
        sum += samples->items[i];
    struct figure_value mean = {sum / count, {NAN, NAN}};
    for (size_t i = 0; i < samples->count; i++)
        squares += (samples->items[i] - mean.value) * (samples->items[i] - mean.value);
    if (!(squares > 0)) /* equal samples give no estimate of the spread, so no interval */
        return mean;
    double half = student_t(samples->count - 1) * sqrt(squares / (count - 1) / count);
    mean.interval = (struct confidence){fmax(mean.value - half, 0), mean.value + half};
    return mean;
}
