/* The three results that follow every verdict: convergence, term churn and failover, of one run or
 * of many. docs/measures.md defines them; tally.h pools them from metrics. */
#ifndef SIM_SHOW_RESULTS_H
#define SIM_SHOW_RESULTS_H

#include "sim/observe/measure/partition_episode.h"
#include "sim/show/document.h"
#include "sim/show/measured.h"

enum result_kind { RESULT_CONVERGENCE, RESULT_CHURN, RESULT_FAILOVER, RESULT_KINDS };

/* A time in ms. `at_least`: it had not ended when its run did. */
struct result_time {
    bool known, at_least;
    double ms;
};

/* With fewer samples, p99 would be the longest under another name. */
enum { RESULT_P99_SAMPLES = 100 };

/* A 95 % interval, with the run as the unit of sampling. `high` is INFINITY if it falls on a time
 * that had not ended. */
struct result_bounds {
    bool known;
    double low, high;
};

struct result_times {
    uint64_t count, unended; /* the count includes the unended */
    struct result_time p50, p99, longest;
    struct result_bounds p50_bounds, p99_bounds;
};

struct result_cause {
    const char *name; /* "crash", as in failover[crash] and partition[crash] */
    uint32_t id;      /* enum cause, or enum partition_cause */
    bool planned;     /* a healthy leader was moved on purpose */
    struct result_times times;
    struct short_text words; /* the name in text; of one run, "crash" says how processes ended */
};

enum {
    RESULT_CAUSES_MAX = (int)CAUSE_COUNT > (int)PARTITION_CAUSE_COUNT ? (int)CAUSE_COUNT
                                                                      : (int)PARTITION_CAUSE_COUNT
};

/* Counts of all runs together, and the most in one run. */
struct result_count {
    uint64_t total, squares, least, most;
    uint64_t seed; /* the least seed that has the most */
};

/* The results of one kind of leader: that of the Raft group, or those of all partitions. */
struct leader_results {
    struct result_times convergence; /* of those that converged */
    uint64_t unconverged;
    struct result_count elections;                   /* won; of partitions: after their first */
    struct result_count changes;                     /* elections that another node won */
    struct result_cause failover[RESULT_CAUSES_MAX]; /* faults first, then the commonest first */
    uint32_t cause_count;
};

struct first_terms {
    uint64_t elections, won; /* all that had a winner, and those won in their first term */
};

/* A plain value: it owns no memory. {0} has no runs. */
struct results {
    uint64_t runs;
    bool producers;  /* the waits are of producers only */
    bool topics;     /* `partitions` has results, which come first */
    bool controller; /* the Raft leader is called so */
    bool epochs;     /* terms are called so */
    /* The runs cannot show when followers learn of a leader: convergence ends when it works. */
    bool followers_unseen;
    struct leader_results raft, partitions;
    /* Cold starts and failovers take unlike times, and a median of both would describe neither. So
     * raft.convergence is of the elections after a lost leader, or else the same as cold_starts. */
    struct result_times cold_starts;
    bool only_cold_starts;
    struct first_terms first_terms, cold_first_terms; /* divided in the same way */
    /* Failovers that the old leader ended and that exceed the bound of a check on total_ms, which
     * does not count them. */
    uint64_t unchecked_failovers;
    uint64_t resumed; /* outages that ended without an election, and so have no convergence time */
    struct result_count terms, failed_terms;
    /* Known only if every run lasted its whole duration, of at least a minute. */
    struct value terms_per_minute, leaderless_share;
    struct result_times waits;      /* the longest wait of a client or producer, one a run */
    struct result_times cold_waits; /* the same in the cold start */
    struct change_rates rates;
};

/* "Convergence", "Term churn", "Failover" */
const char *result_name(enum result_kind kind);
/* Three digits, in seconds from one second on: "182 ms", "1.51 s", "at least 30 s"; or "-". */
struct short_text result_time_text(struct result_time time);
/* The failovers that stand first: with topics, those of partitions if there are any. NULL: none. */
const struct result_cause *results_main_failover(const struct results *results);

/* Those whose convergence stands first. */
const struct leader_results *results_main_convergence(const struct results *results);
/* The interval of a count's mean per run. */
struct result_bounds result_count_bounds(struct result_count count, uint64_t runs);

/* All three, each under its name, then the measured rate if there is one; nothing without runs. */
void results_lines(const struct results *results, struct doc *doc);
/* Adds all that results_lines says of one of them, as one line without the name. */
void results_text(const struct results *results, enum result_kind kind, struct text *text);
/* For a tile: the figure ("1.13 s", "2.1 terms"), and the line below it, which says what the
 * figure is ("p50 of 1,000 failovers (crash); p99 2.4 s, longest 3.1 s"). */
struct short_text results_figure(const struct results *results, enum result_kind kind);
void results_caption(const struct results *results, enum result_kind kind, struct text *text);
/* The same for the clients' wait, if results->waits has any. */
const char *results_wait_name(const struct results *results);
void results_wait_caption(const struct results *results, struct text *text);

#endif
