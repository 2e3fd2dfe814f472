#include "sim/analysis/live/figures.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/live/servers/possible.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/metrics/waits.h"

/* ---- samples: for each figure a count, and so many numbers ---- */

static void pack_numbers(const double *numbers, uint64_t count, struct bytes *packed)
{
    bytes_add(packed, &count, sizeof count);
    bytes_add(packed, numbers, (size_t)count * sizeof *numbers);
}

/* The cold start of a real cluster is not timed, so terms count once a leader has worked. */
static uint64_t count_terms(const struct run *run, bool only_won)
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

static void pack_elections(const struct run *run, struct bytes *packed)
{
    pack_numbers(&(double){(double)count_terms(run, true)}, 1, packed);
}

static void pack_terms(const struct run *run, struct bytes *packed)
{
    pack_numbers(&(double){(double)count_terms(run, false)}, 1, packed);
}

/* So do waits: one for the first leader would differ, or hide a shorter one that does. */
static void pack_longest_wait(const struct run *run, struct bytes *packed)
{
    const struct episode *start;
    measures_episodes(run->measures, &start);
    struct value wait = {0};
    if (run->scenario->client_count > 0)
        wait =
            clients_longest_wait(run->measures, start->outcome == OUTCOME_OPEN ? 0 : start->end_ns);
    pack_numbers(&wait.number, wait.known, packed);
}

/* The nodes that end with another part than they began with: voter, learner or none. A server may
 * refuse a change that the simulation makes, and no election need show that. */
static void pack_changed_members(const struct run *run, struct bytes *packed)
{
    const struct raft_members *first = &run->scenario->members, *last = &run->cluster->members;
    double count = 0;
    for (uint32_t id = 1; id <= run->scenario->node_count; id++)
        count += raft_set_has(&first->voters, id) != raft_set_has(&last->voters, id) ||
                 raft_set_has(&first->learners, id) != raft_set_has(&last->learners, id);
    pack_numbers(&count, scenario_has_effect(run->scenario, EFFECTS_ON_MEMBERS), packed);
}

/* From each action to the first leader that was elected after it, and before the next one. */
static void pack_since_fault(const struct run *run, struct bytes *packed)
{
    const struct episode *episodes;
    const struct deed *last = NULL;
    uint32_t all = measures_episodes(run->measures, &episodes), count = 0;
    double *times = allocate(all, sizeof *times);
    for (uint32_t i = 1; i < all; i++) {
        if (episodes[i].outcome != OUTCOME_ELECTED)
            continue;
        const struct deed *deed = fault_find(
            run->cluster, (struct fault_query){.during = timespan_until(episodes[i].elected_ns)});
        if (deed && deed != last)
            times[count++] = value_ms(episodes[i].elected_ns - deed->began_ns).number;
        last = deed;
    }
    pack_numbers(times, count, packed);
    free(times);
}

/* A server shows a stall only by a write that waits, so some client must write often enough. */
static bool is_written_to(const struct run *run, uint64_t at_ns)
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

static void pack_unseen_stalls(const struct run *run, struct bytes *packed)
{
    const struct episode *episodes;
    bool any = false;
    for (uint32_t i = 0, all = measures_episodes(run->measures, &episodes); i < all; i++)
        any |= episodes[i].awaited != AWAITED_NOTHING && !is_written_to(run, episodes[i].begin_ns);
    pack_numbers(&(double){any}, 1, packed);
}

const struct figure *figure_at(size_t index)
{
    static const struct figure figures[] = {
        {"elected_after_fault_ms", "elected after a fault", FIGURE_WHOLE, USE_FROM_FAULT,
         pack_since_fault},
        {"failover.elected_ms", "until elected", FIGURE_WHOLE, USE_FROM_LOSS, NULL},
        {"failover.detect_ms", "detect", FIGURE_PHASE, USE_FROM_LOSS, NULL},
        {"failover.prevote_ms", "prevote", FIGURE_PHASE, USE_FROM_LOSS, NULL},
        {"failover.vote_ms", "vote", FIGURE_PHASE, USE_FROM_LOSS, NULL},
        {"failover.commit_ms", "then commit", FIGURE_TIME, USE_BY_COMMIT, NULL},
        {"failover.split_votes", "split votes", FIGURE_COUNT, USE_ALWAYS, NULL},
        {"partition.total_ms", "new partition leader", FIGURE_WHOLE, USE_ALWAYS, NULL},
        {"partition.detect_ms", "detect", FIGURE_PHASE, USE_ALWAYS, NULL},
        {"partition.elect_ms", "elect", FIGURE_PHASE, USE_ALWAYS, NULL},
        {"elections", "elections a run", FIGURE_COUNT, USE_ALWAYS, pack_elections},
        {"terms", "terms a run", FIGURE_COUNT, USE_ALWAYS, pack_terms},
        {"changed_members", "members changed", FIGURE_COUNT, USE_ALWAYS, pack_changed_members},
        {"outage.total_ms", "outages of a run", FIGURE_TIME, USE_FROM_LOSS, NULL},
        {"client.outage_ms", "client's longest wait", FIGURE_TIME, USE_ALWAYS, pack_longest_wait},
        {"produce.stall_ms", "producer's stall", FIGURE_TIME, USE_ALWAYS, NULL},
        {"snapshots.delivery_ms", "snapshot restored", FIGURE_TIME, USE_ALWAYS, NULL},
        {"snapshots.sent", "snapshots a run", FIGURE_COUNT, USE_ALWAYS, NULL},
        {"unseen_stalls", "unseen stalls", FIGURE_COUNT, USE_NEVER, pack_unseen_stalls},
    };
    _Static_assert(countof(figures) == FIGURES, "FIGURES counts the rows");
    must(index < FIGURES);
    return &figures[index];
}

static void pack_samples(const struct figure *figure, struct samples samples, struct bytes *packed)
{
    /* A phase or count of an outage that did not end is not known to be long. */
    uint64_t count = (uint64_t)samples.count + (figure->kind == FIGURE_WHOLE ? samples.unended : 0);
    bytes_add(packed, &count, sizeof count);
    for (uint64_t i = 0; i < count; i++)
        bytes_add(packed, &(double){i < samples.count ? samples.items[i] : INFINITY},
                  sizeof(double));
}

/* Partitions that lose a broker together are not independent, so they give one sample: that of the
 * slowest. A controlled shutdown moves them one after the other, within a second. */
static void pack_partitions(const struct run *run, const struct figure *figure,
                            const struct metric_ref *ref, struct bytes *packed)
{
    const struct partition_episode *episodes, *first = NULL;
    uint32_t all = measures_partitions(run->measures, &episodes), count = 0;
    double *longest = allocate(all + 1u, sizeof *longest);
    for (const struct partition_episode *episode = episodes; all-- > 0; episode++) {
        bool unended;
        struct value value = partition_value(ref, episode, &unended);
        if (!partition_counts(ref, episode) ||
            !(value.known || (unended && figure->kind == FIGURE_WHOLE)))
            continue;
        if (!first || episode->lost != first->lost ||
            episode->begin_ns > first->begin_ns + NS_PER_S) {
            first = episode;
            count++;
        }
        longest[count - 1] = fmax(longest[count - 1], value.known ? value.number : INFINITY);
    }
    pack_samples(figure, (struct samples){.count = count, .items = longest}, packed);
    free(longest);
}

static void pack_metric(const struct run *run, const struct figure *figure, struct bytes *packed)
{
    struct metric_ref ref;
    bool known = metric_resolve(figure->name, &ref, NULL);
    must(known);
    if (ref.metric->kind == METRIC_PARTITION)
        pack_partitions(run, figure, &ref, packed);
    else
        pack_samples(figure, measure_samples(run->measures, &ref, 0), packed);
}

void figures_pack(const struct run *run, struct bytes *packed)
{
    for (size_t i = 0; i < FIGURES; i++) {
        const struct figure *figure = figure_at(i);
        if (figure->pack)
            figure->pack(run, packed);
        else
            pack_metric(run, figure, packed);
    }
}

void figures_unpack(const unsigned char *packed, struct figure_samples *samples)
{
    for (struct figure_samples *to = samples; to < samples + FIGURES; to++) {
        uint64_t count;
        memcpy(&count, packed, sizeof count);
        to->items = make_room(to->items, &to->room, to->count + (size_t)count + 1, sizeof(double));
        memcpy(to->items + to->count, packed + sizeof count, (size_t)count * sizeof(double));
        to->count += (size_t)count;
        packed += sizeof count + count * sizeof(double);
    }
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
    if (!(squares > 0)) /* equal samples show no spread, but rule none out */
        return mean;
    double half = student_t(samples->count - 1) * sqrt(squares / (count - 1) / count);
    mean.interval = (struct confidence){fmax(mean.value - half, 0), mean.value + half};
    return mean;
}
