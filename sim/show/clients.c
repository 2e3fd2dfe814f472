#include "sim/show/clients.h"

#include <math.h>
#include <string.h>

#include "sim/show/tally.h"

static const char *request_word(const struct results *results)
{
    return results->topics ? "record" : "request";
}

static const char *client_word(const struct results *results)
{
    return results->producers ? "producer" : "client";
}

/* ---- requests and failures ---- */

static const char *count_per_run(const struct results *results)
{
    const struct request_results *requests = &results->requests;
    return IF(requests->counted, "%s",
              str_count((requests->total + results->runs / 2) / results->runs));
}

/* Returns the most frequent kind of failure, or "". */
static const char *main_kind(const struct results *results)
{
    const uint64_t *failed = results->requests.failed;
    enum request_result main = REQUEST_TIMEOUT;
    for (enum request_result kind = main; kind < REQUEST_RESULT_COUNT; kind++)
        main = failed[kind] > failed[main] ? kind : main;
    return IF(failed[main], "%s", request_result_name(main));
}

static bool has_several_kinds(const struct results *results)
{
    uint32_t kinds = 0;
    for (enum request_result kind = 0; kind < REQUEST_RESULT_COUNT; kind++)
        kinds += results->requests.failed[kind] > 0;
    return kinds > 1;
}

static const char *share_of_all(const struct results *results)
{
    struct value share = results->requests.failed_share;
    return IF(share.known, "%s", result_share_text(share));
}

/* Returns client.failed_share, which gates judge, unless all clients together have that share. */
static const char *share_of_worst(const struct results *results)
{
    const char *share = result_share_text(results->failed_share);
    return IF(results->failed_share.number > 0 && strcmp(share, share_of_all(results)) != 0, "%s",
              share);
}

const char *clients_failures_text(const struct results *results)
{
    if (results->requests.failed_share.number > 0)
        return str("%s of %ss failed", share_of_all(results), request_word(results));
    /* Older results files count failures only for the worst client. */
    return IF(*share_of_worst(results), "%s of the worst %s's %ss failed", share_of_worst(results),
              client_word(results), request_word(results));
}

static const char *counts_line(const struct results *results)
{
    const struct request_results *requests = &results->requests;
    const char *unfinished =
        IF(requests->unfinished, "%s%s %s unfinished at the end%s", str_count(requests->unfinished),
           IF(requests->total, " more"), requests->unfinished == 1 ? "was" : "were",
           IF(results->runs > 1, " of their runs"));
    if (!requests->total)
        return JOIN(
            "; ", IF(requests->counted, "no %s ended after the cold start", request_word(results)),
            clients_failures_text(results), unfinished);
    const char *count = count_per_run(results), *kind = main_kind(results);
    return JOIN("; ",
                str("%s %s%s%s", count, request_word(results), IF(strcmp(count, "1") != 0, "s"),
                    IF(results->runs > 1, " per run")),
                *kind ? str("%s failed (%s%s)", share_of_all(results),
                            IF(has_several_kinds(results), "mainly: "), kind)
                      : "none failed",
                IF(*share_of_worst(results), "%s for the worst %s", share_of_worst(results),
                   client_word(results)),
                unfinished);
}

/* ---- times ---- */

static const char *latencies_text(struct result_time median, struct result_time p99,
                                  struct result_time slowest)
{
    const char *percentiles =
        isinf(median.ms) ? "no median (most failed)"
        : isinf(p99.ms)  ? str("median %s, no p99 (over 1 %% failed)", result_time_text(median))
                         : IF(median.known, "median %s, p99 %s", result_time_text(median),
                              result_time_text(p99));
    /* Unfinished requests count in the percentiles, which are also rounded. */
    double highest_ms = isfinite(p99.ms) ? p99.ms : median.ms;
    bool is_outlasted = isfinite(highest_ms) && highest_ms > 1.05 * slowest.ms;
    return JOIN(
        ", ", percentiles,
        IF(slowest.known, "slowest %s%s", IF(is_outlasted, "success "), result_time_text(slowest)));
}

static const char *wait_line(const struct results *results)
{
    const struct result_times *waits = &results->waits;
    const char *who = client_word(results), *longest = result_time_text(waits->longest);
    if (waits->count == 1 || waits->p50.until_repaired)
        return str("%ss waited %s%s", who, IF(!waits->longest.at_least, "up to "), longest);
    return IF(waits->count, "%s wait: p50 %s, longest %s", who, result_time_text(waits->p50),
              longest);
}

struct strs clients_lines(const struct results *results)
{
    const struct request_results *requests = &results->requests;
    const char *typical =
        latencies_text(requests->median.p50, requests->p99.p50, requests->slowest.p50);
    const char *worst =
        latencies_text(requests->median.longest, requests->p99.longest, requests->slowest.longest);
    bool differ = strcmp(typical, worst) != 0;
    return STRS(counts_line(results),
                IF(*typical, "%s: %s", differ ? "typical" : "latency", typical),
                IF(differ, "at worst: %s", worst), wait_line(results));
}

const char *clients_text(const struct results *results)
{
    return strs_join(clients_lines(results), "; ");
}

const char *clients_wait_name(const struct results *results)
{
    return results->producers ? "Producer wait" : "Client wait";
}

const char *clients_wait_caption(const struct results *results)
{
    return JOIN("; ", per_run_caption(&results->waits),
                IF(results->stopped, "may be longer, as %s stopped early",
                   str_counted(results->stopped, "run")),
                clients_failures_text(results));
}

/* ---- as a column of a table ---- */

static const char *times_cell(const struct result_times *times, bool with_p99)
{
    return times->count ? result_times_cell(times, with_p99) : "";
}

void clients_rows(const struct results *results, bool with_p99, struct client_row rows[CLIENT_ROWS])
{
    const struct request_results *requests = &results->requests;
    const char *word = request_word(results), *who = client_word(results);
    const struct client_row all[CLIENT_ROWS] = {
        {str("%ss per run", word), count_per_run(results)},
        {str("%ss failed", word), share_of_all(results)},
        {"main failure", main_kind(results)},
        {str("worst %s failed", who), share_of_worst(results)},
        {"median latency", times_cell(&requests->median, with_p99)},
        {"p99 latency", times_cell(&requests->p99, with_p99)},
        {"slowest success", times_cell(&requests->slowest, with_p99)},
        {str("%ss waited", who), times_cell(&results->waits, with_p99)}};
    memcpy(rows, all, sizeof all);
}

/* ---- a limit on the wait does not limit one slow node ---- */

static bool is_upper_limit_on(const struct objective_answer *answer, const char *metric)
{
    struct metric_ref ref;
    const char *statistic;
    return (answer->limit->op == BOUND_LE || answer->limit->op == BOUND_LT) &&
           !answer->objective->window && expectation_resolve(answer->objective, &ref, &statistic) &&
           strcmp(ref.metric->name, metric) == 0;
}

const char *clients_slow_request_text(const struct results *results,
                                      const struct objective_answers *answers)
{
    const struct result_time slowest = results->requests.slowest.longest;
    bool is_exceeded = false;
    for (const struct objective_answer *answer = answers->items;
         answer < answers->items + answers->count; answer++) {
        if (is_upper_limit_on(answer, RESULTS_SLOWEST))
            return "";
        is_exceeded |= is_upper_limit_on(answer, RESULTS_WAIT) && answer->state == OBJECTIVE_MET &&
                       slowest.ms > answer->limit->number;
    }
    return IF(is_exceeded,
              "a successful %s took %s, more than the limit on the wait; to limit each one, add an "
              "objective on " RESULTS_SLOWEST,
              request_word(results), result_time_text(slowest));
}
