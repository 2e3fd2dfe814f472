#include "sim/analysis/store/results.h"

#include <math.h>
#include <string.h>

static uint32_t find(const struct column *columns, uint32_t count, const char *name)
{
    uint32_t at = 0;
    while (at < count && strcmp(columns[at].name, name) != 0)
        at++;
    return at;
}

void packed_results_open(struct packed_results *results, const struct columns *columns)
{
    const struct column *run = columns->run, *episode = columns->episode;
    const struct column *partition = columns->partition;
    *results = (struct packed_results){
        .columns = columns,
        .tally = results_tally_new(columns->scenario),
        .at = {.terms = find(run, columns->run_count, "terms.begun"),
               .failed_terms = find(run, columns->run_count, "terms.failed"),
               .outage_total = find(run, columns->run_count, "outage.total_ms"),
               .wait = find(run, columns->run_count, results_wait_metric(columns->scenario)),
               .outage = find(episode, columns->episode_count, "outage_ms"),
               .elected = find(episode, columns->episode_count, "elected_ms"),
               .announce = find(episode, columns->episode_count, "announce_ms"),
               .episode_terms = find(episode, columns->episode_count, "terms"),
               .total = find(partition, columns->partition_count, "total_ms"),
               .detect = find(partition, columns->partition_count, "detect_ms"),
               .elect = find(partition, columns->partition_count, "elect_ms"),
               .publish = find(partition, columns->partition_count, "publish_ms")}};
}

void packed_results_head(struct packed_results *results, const struct result *run)
{
    const struct columns *columns = results->columns;
    bool has_wait = results->at.wait < columns->run_count;
    results_begin_run(
        results->tally,
        &(struct tallied_run){.seed = run->seed,
                              .simulated_ns = run->simulated_ns,
                              .terms = run->values[results->at.terms],
                              .failed_terms = run->values[results->at.failed_terms],
                              .outage_total_ms = run->values[results->at.outage_total],
                              .wait_ms = has_wait ? run->values[results->at.wait] : (double)NAN,
                              .still_waits =
                                  has_wait && columns->run[results->at.wait].grows_in & run->open,
                              .followers_unseen = results->of_servers ||
                                                  results->at.announce == columns->episode_count,
                              .brokers_unseen = results->of_servers,
                              .start_unseen = results->of_servers});
}

void packed_results_episode(struct packed_results *results, const struct episode_result *episode)
{
    const double *values = episode->values;
    double known_ms = results->at.announce < results->columns->episode_count
                          ? values[results->at.elected] + values[results->at.announce]
                          : (double)NAN;
    results_add_episode(results->tally, &(struct tallied_episode){
                                            episode->begin_ns, episode->cause, episode->outcome,
                                            episode->lost && episode->leader != episode->lost,
                                            values[results->at.outage], known_ms,
                                            values[results->at.episode_terms]});
}

void packed_results_partition(struct packed_results *results, const struct episode_result *episode)
{
    const double *values = episode->values;
    double known_ms = fmax(values[results->at.detect], 0) + fmax(values[results->at.elect], 0) +
                      values[results->at.publish];
    results_add_partition(results->tally, &(struct tallied_episode){
                                              episode->begin_ns, episode->cause, episode->outcome,
                                              episode->leader != episode->lost,
                                              values[results->at.total], known_ms, 0});
}

void packed_results_add(struct packed_results *results, const struct bytes *packed)
{
    unpack_begin(&results->unpacking, results->columns, packed);
    struct result run = unpack_head(&results->unpacking);
    if (run.verdict == VERDICT_DIED)
        return;
    packed_results_head(results, &run);
    for (uint32_t i = 0; i < run.episode_count; i++) {
        struct episode_result episode = unpack_episode(&results->unpacking);
        packed_results_episode(results, &episode);
    }
    for (uint32_t i = 0; i < run.partition_count; i++) {
        struct episode_result episode = unpack_partition(&results->unpacking);
        packed_results_partition(results, &episode);
    }
    results_end_run(results->tally);
}

struct results packed_results_finish(struct packed_results *results)
{
    unpack_close(&results->unpacking);
    return results_finish(results->tally);
}
