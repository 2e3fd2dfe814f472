/* Formats the results that follow every verdict: convergence, term churn and failover, for one run
 * or many. clients.h adds what clients saw. docs/measures.md defines them all; tally.h computes
 * them from metrics. */
#ifndef SIM_SHOW_RESULTS_H
#define SIM_SHOW_RESULTS_H

#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/pool/pool.h"
#include "sim/show/document.h"
#include "sim/show/measured.h"

enum result_kind { RESULT_CONVERGENCE, RESULT_CHURN, RESULT_FAILOVER, RESULT_KINDS };
#define RESULT_CLIENTS_NAME "Clients"

/* A duration in ms. `at_least` marks a lower bound: the run ended before the duration did. */
struct result_time {
    bool known, at_least;
    double ms;
    bool until_repaired; /* the lower bound comes from a repair instead (measure/repair.h) */
};

/* The minimum number of samples for a p99. With fewer, it would just be the maximum. */
enum { RESULT_P99_SAMPLES = 100 };

/* A 95 % confidence interval, which treats runs (not single samples) as independent. `high` is
 * INFINITY if it falls on a time that was still going on when its run ended. */
struct result_bounds {
    bool known;
    double low, high;
};

struct result_times {
    uint64_t count, unended; /* `unended` of the `count` times were cut off by the run's end */
    struct result_time p50, p99, longest;
    struct result_bounds p50_bounds, p99_bounds;
};

struct result_cause {
    const char *name; /* such as "crash" in failover[crash] and partition[crash] */
    uint32_t id;      /* enum cause, or enum partition_cause */
    bool planned;     /* a healthy leader was moved on purpose */
    /* The sum of each run's longest outage of this cause. By this measure, neither many short
     * pauses nor a few unlucky runs displace the failover that a scenario is about. */
    uint64_t slowness_us;
    struct result_times times;
    struct result_times convergence; /* of the same outages, if an election ended them */
    /* The name to print. The cause "crash" covers every end of a process, so for that cause this
     * says how the process ended, such as "stop" or "wipe". */
    struct short_text words;
};

/* Statistics of a per-run count: its sum, sum of squares, minimum and maximum over all runs. */
struct result_count {
    uint64_t total, squares, least, most;
    uint64_t seed; /* the lowest seed among the runs with the maximum */
};

/* The results for one kind of leader: the Raft leader, or the leaders of all partitions. */
struct leader_results {
    struct result_times convergence; /* times of the elections that converged */
    uint64_t unconverged;
    struct result_count elections;            /* elections won, except each partition's first */
    struct result_count changes;              /* elections that changed the leader */
    struct result_cause failover[CAUSES_MAX]; /* the slowest first */
    uint32_t cause_count;
};

struct first_terms {
    /* `elections` counts the elections that had a winner. `won` counts those that took only one
     * term, with no retry in a later term. */
    uint64_t elections, won;
};

/* The requests of all clients together. */
struct request_results {
    bool counted; /* false without a client, and for results files that have no counts */
    uint64_t total, unfinished, failed[REQUEST_RESULT_COUNT]; /* over all runs */
    struct value failed_share;                                /* the mean of request.failed_share */
    /* Each run's percentiles of request.latency_ms, where INFINITY is a failed request, and its
     * client.slowest_ms. */
    struct result_times median, p99, slowest;
};

/* The results of one or many runs. The struct owns no memory, and {0} means no runs. */
struct results {
    uint64_t runs;
    uint64_t stopped; /* as in struct pool */
    bool producers;   /* the waits are of producers only */
    bool topics;      /* `partitions` is filled in, and is printed before `raft` */
    bool controller;  /* the Raft leader is called "controller" */
    bool epochs;      /* terms are called "epochs" */
    /* True if the runs do not show when followers learn of a leader. Convergence then ends at the
     * leader's first commit. */
    bool followers_unseen;
    struct leader_results raft, partitions;
    /* Each run's failover_ms and convergence_ms: its longest, of any leader and cause. A run that
     * replaced no leader is left out of `run_convergence`. */
    struct result_times run_failover, run_convergence;
    /* Cold starts are kept apart from failovers, because their times differ greatly.
     * raft.convergence covers only elections after a lost leader. If there were no such elections,
     * raft.convergence is a copy of `cold_starts`. */
    struct result_times cold_starts;
    bool only_cold_starts;
    struct first_terms first_terms, cold_first_terms; /* for failovers, and for cold starts */
    /* A limit on total_ms in the scenario's "expect" skips failovers in which the old leader
     * resumed without an election. This counts the skipped failovers that were longer than the
     * limit. */
    uint64_t unchecked_failovers;
    uint64_t resumed; /* outages that ended without an election, and so have no convergence time */
    struct result_count terms, failed_terms;
    /* Both values are known only if no run ended early and the duration is at least a minute. */
    struct value terms_per_minute, leaderless_share;
    struct result_times waits;      /* each run's longest wait of a client or producer */
    struct result_times cold_waits; /* each run's longest wait during the cold start */
    struct value failed_share;      /* the mean of client.failed_share over the runs */
    struct request_results requests;
    struct change_rates rates;
};

/* Returns "Convergence", "Term churn" or "Failover". */
const char *result_name(enum result_kind kind);
/* Formats a time with three significant digits, such as "182 ms", "at least 30 s" or "until
 * repaired". Returns "-" if the time is unknown. */
const char *result_time_text(struct result_time time);
/* Returns p50, p99 and maximum for a table's cell, such as "1.1 s, 2 s, >=9 s". */
const char *result_times_cell(const struct result_times *times, bool with_p99);
/* Formats a share, such as "14 %" or "<0.01 %". Returns "-" if it is unknown. */
const char *result_share_text(struct value share);
/* Returns the slowest cause of any leader's outages, which headlines and charts lead with, or NULL.
 */
const struct result_cause *results_main_failover(const struct results *results);
/* Returns the longest outage of any leader; a lower bound counts as longer than any time. */
struct result_time results_longest_failover(const struct results *results);
/* Returns true if there were outages, and each ended without an election. */
bool results_kept_leaders(const struct results *results);

/* Returns the kind of leader that `cause` belongs to. For NULL, that is the Raft leader, unless
 * partitions never got their first leaders. */
const struct leader_results *results_leaders_of(const struct results *results,
                                                const struct result_cause *cause);
/* Returns the convergence times to show beside that cause; for NULL, the cold start's. */
const struct result_times *results_convergence_of(const struct results *results,
                                                  const struct result_cause *cause);
/* Returns the times that cards and tables show for convergence or failover: one per run, as
 * objectives judge them. If no leader was lost, convergence is the cold start. */
struct result_times results_per_run(const struct results *results, enum result_kind kind);
/* Returns the 95 % interval of a count's mean per run. */
struct result_bounds result_count_bounds(struct result_count count, uint64_t runs);

struct strs result_lines(const struct results *results, enum result_kind kind);
/* Prints a result under its name, or nothing if it has no lines. */
enum { RESULT_COLUMN = 13 };
void result_print(const char *name, struct strs lines, struct doc *doc);
/* Returns the summary of one result (convergence, term churn or failover) as a single line, without
 * its heading. */
const char *results_text(const struct results *results, enum result_kind kind);
/* These give the two parts of a summary box in the HTML report: the main value, such as "1.13 s"
 * or "2.1 terms", and the caption below it, such as "p50 of failover_ms, the longest in each of
 * 1,000 runs; p99 2.4 s, longest 3.1 s". */
const char *results_main_value(const struct results *results, enum result_kind kind);
const char *results_caption(const struct results *results, enum result_kind kind);
/* Returns a caption such as "median of 40 runs; worst 3.1 s". */
const char *per_run_caption(const struct result_times *times);
/* Adds the list "results", with {what, value, caption, text} for the box of each result. */
void results_add_boxes_json(const struct results *results, cJSON *object);

#endif
