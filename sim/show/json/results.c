#include "sim/show/json/tree.h"

/* Adds NAME_ms to the JSON object, and also NAME_at_least if the time is a lower bound. */
static void add_time(cJSON *object, const char *name, struct result_time time)
{
    struct text key = {0};
    text_add(&key, "%s_ms", name);
    tree_add_value(object, text_of(&key), (struct value){time.known, time.ms});
    text_clear(&key);
    text_add(&key, "%s_at_least", name);
    if (time.at_least)
        cJSON_AddTrueToObject(object, text_of(&key));
    text_clear(&key);
    text_add(&key, "%s_until_repaired", name);
    if (time.until_repaired)
        cJSON_AddTrueToObject(object, text_of(&key));
    text_close(&key);
}

void tree_add_bounds(cJSON *object, const char *name, struct result_bounds bounds)
{
    cJSON *pair = bounds.known ? cJSON_CreateArray() : cJSON_CreateNull();
    cJSON_AddItemToObject(object, name, pair);
    for (int i = 0; bounds.known && i < 2; i++)
        cJSON_AddItemToArray(pair, tree_of_value(value_of(i ? bounds.high : bounds.low)));
}

static void add_time_statistics(cJSON *object, const struct result_times *times)
{
    tree_add_count(object, "count", times->count);
    add_time(object, "p50", times->p50);
    add_time(object, "p99", times->p99);
    add_time(object, "longest", times->longest);
    tree_add_bounds(object, "p50_interval", times->p50_bounds);
    tree_add_bounds(object, "p99_interval", times->p99_bounds);
}

static void add_count_statistics(cJSON *parent, const char *name, struct result_count count,
                                 uint64_t runs)
{
    cJSON *object = cJSON_AddObjectToObject(parent, name);
    tree_add_count(object, "total", count.total);
    tree_add_value(object, "mean",
                   (struct value){runs > 0, runs ? (double)count.total / (double)runs : 0});
    if (runs > 1)
        tree_add_bounds(object, "mean_interval", result_count_bounds(count, runs));
    tree_add_count(object, "max", count.most);
    tree_add_value(object, "max_seed", (struct value){runs > 0, (double)count.seed});
}

/* Adds "convergence", "term_churn" and "failover", with the fields that Raft leaders and partition
 * leaders have in common. */
static void add_leader_results(cJSON *parent, const struct leader_results *leaders, uint64_t runs)
{
    cJSON *object = cJSON_AddObjectToObject(parent, "convergence");
    add_time_statistics(object, &leaders->convergence);
    tree_add_count(object, "not_converged", leaders->unconverged);
    object = cJSON_AddObjectToObject(parent, "term_churn");
    add_count_statistics(object, "elections", leaders->elections, runs);
    add_count_statistics(object, "leader_changes", leaders->changes, runs);
    cJSON *causes = cJSON_AddArrayToObject(cJSON_AddObjectToObject(parent, "failover"), "causes");
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        object = cJSON_CreateObject();
        tree_add_text(object, "cause", leaders->failover[i].name);
        add_time_statistics(object, &leaders->failover[i].times);
        tree_add_count(object, "not_ended", leaders->failover[i].times.unended);
        cJSON_AddItemToArray(causes, object);
    }
}

/* Adds an object with a count of leader changes, its period, and the daily rate with its
 * interval. */
static void add_rate(cJSON *parent, const char *name, struct change_rate rate)
{
    cJSON *object = cJSON_AddObjectToObject(parent, name);
    struct confidence interval = rate_bounds(rate);
    bool known = rate.over_ms > 0;
    tree_add_count(object, "count", rate.changes.hits);
    tree_add_value(object, "over_ms", (struct value){known, (double)rate.over_ms});
    tree_add_value(object, "per_day", (struct value){known, rate_per_day(rate)});
    tree_add_value(object, "low", (struct value){known, interval.low});
    tree_add_value(object, "high", (struct value){known, interval.high});
}

/* Adds "leader_change_rate": the measured and the simulated rate, and whether they agree. */
static void add_rates(cJSON *parent, const struct change_rates *rates)
{
    struct text words = {0};
    cJSON *object = cJSON_AddObjectToObject(parent, "leader_change_rate");
    add_rate(object, "measured", rates->measured);
    add_rate(object, "simulated", rates->simulated);
    tree_add_text(object, "verdict", rates_verdict(rates));
    text_add(&words, "%s", rates_text(rates));
    tree_add_text(object, "why", text_of(&words));
    text_close(&words);
}

/* Adds the number of elections won, and the number and share of those won in their first term. */
static void add_first_term_wins(cJSON *object, struct first_terms first)
{
    bool any = first.elections > 0;
    tree_add_count(object, "won", first.elections);
    tree_add_count(object, "won_in_first_term", first.won);
    tree_add_value(object, "first_term_share",
                   (struct value){any, any ? (double)first.won / (double)first.elections : 0});
}

void tree_add_results(cJSON *parent, const struct results *results)
{
    cJSON *all = cJSON_AddObjectToObject(parent, "results");
    add_leader_results(all, &results->raft, results->runs);
    cJSON *object = cJSON_GetObjectItemCaseSensitive(all, "convergence");
    cJSON *cold_start = cJSON_AddObjectToObject(object, "cold_start");
    add_time_statistics(cold_start, &results->cold_starts);
    add_first_term_wins(cold_start, results->cold_first_terms);
    add_time_statistics(cJSON_AddObjectToObject(cold_start, "client_wait"), &results->cold_waits);
    cJSON_AddBoolToObject(object, "followers_seen", !results->followers_unseen);
    add_first_term_wins(object, results->first_terms);
    object = cJSON_GetObjectItemCaseSensitive(all, "term_churn");
    add_count_statistics(object, "terms", results->terms, results->runs);
    add_count_statistics(object, "failed_terms", results->failed_terms, results->runs);
    tree_add_value(object, "terms_per_minute", results->terms_per_minute);
    object = cJSON_GetObjectItemCaseSensitive(all, "failover");
    tree_add_value(object, "leaderless_share", results->leaderless_share);
    tree_add_count(object, "skipped_by_total_ms", results->unchecked_failovers);
    tree_add_value(object, "failed_share", results->failed_share);
    object = cJSON_AddObjectToObject(object, "client_wait");
    add_time_statistics(object, &results->waits);
    tree_add_count(object, "not_ended", results->waits.unended);
    if (results->rates.given)
        add_rates(all, &results->rates);
    if (results->topics)
        add_leader_results(cJSON_AddObjectToObject(all, "partitions"), &results->partitions,
                           results->runs);
}
