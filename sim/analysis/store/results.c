#include "sim/analysis/store/results.h"

#include <math.h>
#include <string.h>

/* Returns the index of the column with this name, or `count` if there is none. */
static uint32_t find_column(const struct column *columns, uint32_t count, const char *name)
{
    uint32_t at = 0;
    while (at < count && strcmp(columns[at].name, name) != 0)
        at++;
    return at;
}

/* Initialises `results`, an accumulator for serialised ("packed") runs that have these columns. */
void packed_results_open(struct packed_results *results, const struct columns *columns)
{
    const struct column *run = columns->run, *outage = columns->episode;
    const struct column *partition = columns->partition;
    *results = (struct packed_results){
        .columns = columns,
        .tally = results_tally_new(columns->scenario),
        .at = {.leaderless = find_column(run, columns->run_count, "leaderless_share"),
               .wait = find_column(run, columns->run_count, RESULTS_WAIT),
               .cold_wait = find_column(run, columns->run_count, RESULTS_COLD_WAIT),
               .term_rate = find_column(run, columns->run_count, "terms.per_minute"),
               .outage = find_column(outage, columns->episode_count, "outage_ms"),
               .convergence = find_column(outage, columns->episode_count, "convergence_ms"),
               .first_term = find_column(outage, columns->episode_count, "won_in_first_term"),
               .announce = find_column(outage, columns->episode_count, "announce_ms"),
               .partition_failover =
                   find_column(partition, columns->partition_count, "failover_ms"),
               .partition_convergence =
                   find_column(partition, columns->partition_count, "convergence_ms")}};
    for (enum tallied_count i = 0; i < TALLIED_COUNTS; i++)
        results->at.counts[i] = find_column(run, columns->run_count, tallied_metric(i));
}

void packed_results_begin_run(struct packed_results *results, const struct result *run)
{
    const struct columns *columns = results->columns;
    bool whole = results->at.wait < columns->run_count; /* not with "until": "failover" */
    struct tallied_run tallied = {
        .seed = run->seed,
        .simulated_ns = run->simulated_ns,
        .end_ns = run->end_ns,
        .leaderless_share = whole ? run->values[results->at.leaderless] : 0,
        .terms_per_minute = whole ? run->values[results->at.term_rate] : 0,
        .wait_ms = whole ? run->values[results->at.wait] : (double)NAN,
        .cold_wait_ms =
            whole && !results->of_servers ? run->values[results->at.cold_wait] : (double)NAN,
        .still_waits = whole && columns->run[results->at.wait].grows_in & run->open,
        .of_servers = results->of_servers};
    for (enum tallied_count i = 0; i < TALLIED_COUNTS; i++)
        if (results->at.counts[i] < columns->run_count)
            tallied.counts[i] = run->values[results->at.counts[i]];
    results_begin_run(results->tally, &tallied);
}

/* Adds one Raft outage or startup election of the current run to the results. */
void packed_results_add_outage(struct packed_results *results, const struct episode_result *outage)
{
    const double *values = outage->values;
    results_add_raft_outage(
        results->tally,
        &(struct tallied_outage){outage->begin_ns, outage->cause, outage->outcome,
                                 values[results->at.outage], values[results->at.convergence],
                                 values[results->at.first_term], values[results->at.announce]});
}

/* Adds one partition outage of the current run to the results. */
void packed_results_add_partition(struct packed_results *results,
                                  const struct episode_result *outage)
{
    const double *values = outage->values;
    results_add_partition_outage(
        results->tally,
        &(struct tallied_outage){.begin_ns = outage->begin_ns,
                                 .cause = outage->cause,
                                 .outcome = outage->outcome,
                                 .outage_ms = values[results->at.partition_failover],
                                 .convergence_ms = values[results->at.partition_convergence]});
}

void packed_results_add(struct packed_results *results, const struct bytes *packed)
{
    unpack_begin(&results->unpacking, results->columns, packed);
    struct result run = unpack_head(&results->unpacking);
    if (run.verdict == VERDICT_DIED)
        return;
    packed_results_begin_run(results, &run);
    for (uint32_t i = 0; i < run.episode_count; i++) {
        struct episode_result outage = unpack_episode(&results->unpacking);
        packed_results_add_outage(results, &outage);
    }
    for (uint32_t i = 0; i < run.partition_count; i++) {
        struct episode_result outage = unpack_partition(&results->unpacking);
        packed_results_add_partition(results, &outage);
    }
    results_end_run(results->tally);
}

struct results packed_results_finish(struct packed_results *results)
{
    unpack_close(&results->unpacking);
    return results_tally_finish(results->tally);
}
