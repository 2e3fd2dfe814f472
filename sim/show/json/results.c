#include <math.h>

#include "sim/show/json/tree.h"

/* Has NAME_ms, and also NAME_at_least if the time is a lower bound. */
static cJSON *tree_of_time(const char *name, struct result_time time)
{
    return OBJECT(KEY_OR_NULL(time.known, str("%s_ms", name), time.ms),
                  KEY_IF(time.at_least, str("%s_at_least", name), time.at_least),
                  KEY_IF(time.until_repaired, str("%s_until_repaired", name), time.until_repaired));
}

cJSON *tree_of_bounds(struct result_bounds bounds)
{
    return bounds.known ? LIST(TREE(bounds.low), TREE(bounds.high)) : cJSON_CreateNull();
}

static cJSON *tree_of_times(const struct result_times *times)
{
    return OBJECT(KEY("count", times->count), KEYS_OF(tree_of_time("p50", times->p50)),
                  KEYS_OF(tree_of_time("p99", times->p99)),
                  KEYS_OF(tree_of_time("longest", times->longest)),
                  KEY("p50_interval", tree_of_bounds(times->p50_bounds)),
                  KEY("p99_interval", tree_of_bounds(times->p99_bounds)));
}

static cJSON *tree_with_unended(const struct result_times *times)
{
    return ADD_KEYS(tree_of_times(times), KEY("not_ended", times->unended));
}

static cJSON *tree_of_counts(struct result_count count, uint64_t runs)
{
    return OBJECT(
        KEY("total", count.total), KEY_OR_NULL(runs, "mean", (double)count.total / (double)runs),
        KEY_IF(runs > 1, "mean_interval", tree_of_bounds(result_count_bounds(count, runs))),
        KEY("max", count.most), KEY_OR_NULL(runs, "max_seed", (double)count.seed));
}

/* Has the fields that Raft leaders and partition leaders have in common. */
static cJSON *tree_of_leaders(const struct leader_results *leaders, uint64_t runs)
{
    cJSON *causes = cJSON_CreateArray();
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        ADD_ITEM(causes, OBJECT(KEY("cause", leaders->failover[i].name),
                                KEYS_OF(tree_with_unended(&leaders->failover[i].times))));
    return OBJECT(
        KEY("convergence", ADD_KEYS(tree_of_times(&leaders->convergence),
                                    KEY("not_converged", leaders->unconverged))),
        KEY("term_churn", OBJECT(KEY("elections", tree_of_counts(leaders->elections, runs)),
                                 KEY("leader_changes", tree_of_counts(leaders->changes, runs)))),
        KEY("failover", OBJECT(KEY("causes", causes))));
}

/* Has a count of leader changes, its period, and the daily rate with its interval. */
static cJSON *tree_of_rate(struct change_rate rate)
{
    struct confidence interval = rate_bounds(rate);
    bool known = rate.over_ms > 0;
    return OBJECT(KEY("count", rate.changes.hits), KEY_OR_NULL(known, "over_ms", rate.over_ms),
                  KEY_OR_NULL(known, "per_day", rate_per_day(rate)),
                  KEY_OR_NULL(known, "low", interval.low),
                  KEY_OR_NULL(known, "high", interval.high));
}

/* Has the measured and the simulated rate, and whether they agree. */
static cJSON *tree_of_rates(const struct change_rates *rates)
{
    return OBJECT(KEY("measured", tree_of_rate(rates->measured)),
                  KEY("simulated", tree_of_rate(rates->simulated)),
                  KEY("verdict", rates_verdict(rates)), KEY("why", rates_text(rates)));
}

/* Has the number of elections won, and the number and share of those won in their first term. */
static cJSON *tree_of_wins(struct first_terms first)
{
    return OBJECT(KEY("won", first.elections), KEY("won_in_first_term", first.won),
                  KEY_OR_NULL(first.elections, "first_term_share",
                              (double)first.won / (double)first.elections));
}

/* A percentile that falls on a failed request is null, and has NAME_failed. */
static cJSON *tree_of_latency(const char *name, struct result_time time)
{
    bool failed = isinf(time.ms);
    return OBJECT(KEY_OR_NULL(time.known && !failed, str("%s_ms", name), time.ms),
                  KEY_IF(failed, str("%s_failed", name), failed));
}

/* Has one figure of the median run, and of the run in which it is highest. */
static cJSON *tree_of_latencies(const struct result_times *times)
{
    return OBJECT(KEYS_OF(tree_of_latency("typical", times->p50)),
                  KEYS_OF(tree_of_latency("worst", times->longest)));
}

static cJSON *tree_of_requests(const struct request_results *requests)
{
    cJSON *kinds = cJSON_CreateObject();
    for (enum request_result kind = 0; kind < REQUEST_RESULT_COUNT; kind++)
        ADD_KEYS(kinds,
                 KEY_IF(requests->failed[kind], request_result_name(kind), requests->failed[kind]));
    return OBJECT(KEY("requests", requests->total), KEY("unfinished", requests->unfinished),
                  KEY("failed_share", tree_of_value(requests->failed_share)), KEY("failed", kinds),
                  KEY("median", tree_of_latencies(&requests->median)),
                  KEY("p99", tree_of_latencies(&requests->p99)),
                  KEY("slowest", tree_of_latencies(&requests->slowest)));
}

void tree_add_results(cJSON *parent, const struct results *results)
{
    struct str_scope scope = str_scope_begin();
    uint64_t runs = results->runs;
    cJSON *all = tree_of_leaders(&results->raft, runs);
    cJSON *cold_start = OBJECT(KEYS_OF(tree_of_times(&results->cold_starts)),
                               KEYS_OF(tree_of_wins(results->cold_first_terms)),
                               KEY("client_wait", tree_of_times(&results->cold_waits)));
    ADD_KEYS(cJSON_GetObjectItem(all, "convergence"), KEY("cold_start", cold_start),
             KEY("followers_seen", (bool)!results->followers_unseen),
             KEYS_OF(tree_of_wins(results->first_terms)));
    ADD_KEYS(cJSON_GetObjectItem(all, "term_churn"),
             KEY("terms", tree_of_counts(results->terms, runs)),
             KEY("failed_terms", tree_of_counts(results->failed_terms, runs)),
             KEY("terms_per_minute", tree_of_value(results->terms_per_minute)));
    ADD_KEYS(cJSON_GetObjectItem(all, "failover"),
             KEY("leaderless_share", tree_of_value(results->leaderless_share)),
             KEY("skipped_by_total_ms", results->unchecked_failovers),
             KEY("failed_share", tree_of_value(results->failed_share)),
             KEY("client_wait", tree_with_unended(&results->waits)));
    ADD_KEYS(all,
             KEY_IF(results->requests.counted, "clients", tree_of_requests(&results->requests)),
             KEY_IF(results->rates.given, "leader_change_rate", tree_of_rates(&results->rates)),
             KEY_IF(results->topics, "partitions", tree_of_leaders(&results->partitions, runs)));
    ADD_KEYS(parent, KEY("results", all));
    str_scope_end(scope);
}
