/* Packs what is kept of a run: its verdict, its metrics and its leaders' outages. Workers send this
 * form, stores save it, and everything that covers several runs reads it. */
#ifndef SIM_OBSERVE_POOL_COLUMNS_H
#define SIM_OBSERVE_POOL_COLUMNS_H

#include "sim/base/workers.h"
#include "sim/observe/harms/lost_writes.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/observe/run/run.h"

/* What a scenario's runs have values of, in the order of the table of metrics. */
struct column {
    const char *name; /* "term.last"; of episodes: "detect_ms" */
    struct metric_ref ref;
    uint32_t grows_in; /* of a whole run's time: the states (harms) during which it grows */
};

struct columns {
    const struct scenario *scenario;
    struct column *run, *episode, *partition;
    uint32_t run_count, episode_count, partition_count;
    uint32_t extra_time;       /* the position of ran_on_ms in `run` */
    uint32_t until_repaired;   /* the position of fault.until_repaired_ms, or NO_COLUMN */
    uint32_t lost, offline;    /* the positions of data.lost and data.offline */
    struct metric_ref latency; /* request.latency_ms, which has no column */
    uint32_t lengths[METRIC_PARTITION + 1]; /* with repairs, where each kind's length is */
    uint32_t *positions;                    /* for columns_find, by metric_ref.index */
    bool asks_beyond_columns; /* sweep.expect needs samples that no column has, as of a window */
    double *values;           /* room for the row that is being packed */
    struct scenario *stored;  /* has the objectives of the stored runs, if flags changed them */
};

/* Messages by kind are left out: they are for single runs. So is what a run that stops at its
 * failover cannot measure. */
void columns_open(struct columns *columns, const struct scenario *scenario);
void columns_close(struct columns *columns);
/* Returns the position of a metric among the columns of its kind, or NO_COLUMN. */
#define NO_COLUMN UINT32_MAX
uint32_t columns_find(const struct columns *columns, const struct metric_ref *ref);
uint32_t column_named(const struct columns *columns, const char *name);
static inline uint32_t columns_count(const struct columns *columns, enum metric_kind kind)
{
    return kind == METRIC_RUN       ? columns->run_count
           : kind == METRIC_EPISODE ? columns->episode_count
                                    : columns->partition_count;
}
/* Is it a run's time that covers both the Raft leader and the partitions' leaders? */
bool metric_times_all_leaders(const struct metric_ref *ref);
/* Does an objective or a check of the sweep use such a metric? */
bool columns_need_starts(const struct columns *columns);

/* Verdict of a run that was not finished because raftsim itself ended at it. */
enum { VERDICT_DIED = VERDICT_COUNT };

/* An outage or cold start of the Raft leader or of a partition. */
struct episode_result {
    uint64_t begin_ns, term;
    uint32_t cause, outcome, lost, leader;
    uint32_t partition; /* of partitions only */
    /* One per column. NaN: there is none. INFINITY: the outage is `unended`, and so has none. */
    const double *values;
    enum metric_kind kind; /* this and the following are set by unpack_run */
    bool open;             /* it never ended */
    bool unended;          /* it never ended, or only after a repair */
    double at_least_ms;    /* then a lower bound of its length */
};

/* What a results file cannot tell about its runs. A requirement on any of it is undecided. */
struct unknown_values {
    bool *metrics;      /* by metric_ref.index */
    bool harms;         /* the runs may have more harms than they list */
    bool fired_faults;  /* which random faults fired */
    bool stuck_leaders; /* outages of partitions with a stuck leader are left out */
    bool old_figures;   /* availability and clients have other definitions; nothing is undecided */
};

/* The percentiles of request.latency_ms that are kept of every run. */
enum kept_latency { KEPT_MEDIAN, KEPT_P99, KEPT_LATENCIES };

/* An unpacked run: loans of the bytes and of the reader's memory. */
struct result {
    uint64_t seed, trace_hash, events, simulated_ns;
    uint64_t end_ns;  /* simulated_ns plus the extra time; set by unpack_run */
    uint32_t verdict; /* enum verdict, or VERDICT_DIED */
    bool broken, absent;
    bool missed_failover; /* as in struct partition_liveness; results files do not store it */
    /* As in run_is_only_untested. Its verdict here is a pass, because the sweep decides. */
    bool unjudged;
    bool lacks_starts;                    /* see store_omit_starts */
    bool judged;                          /* its liveness held or was absent */
    const struct unknown_values *unknown; /* NULL: all is known */
    uint32_t harms, expected, outweighed; /* as in struct account */
    uint32_t open;                        /* as in struct account */
    double latencies_ms[KEPT_LATENCIES];  /* NaN: there is none. INFINITY: a failed request */
    const double *values;                 /* [run_count]; NaN: null. NULL: it died */
    const char *rule;                     /* safety; "" */
    const char *later;  /* rules that broke after the first, with blanks between; "" or NULL */
    const char *detail; /* why it did not pass; "" */
    uint32_t episode_count, partition_count, asked_count;
    /* Set by unpack_run: the Raft leader's outages and then the partitions', and the samples for
     * checks and objectives. */
    const struct episode_result *outages, *outages_end;
    const struct expectation_sample *asked;
};

/* The `detail` of a run that failed only because of a harm that always fails begins with this. If
 * its checks were undecided, ": " and their reason follow. */
#define HARM_DETAIL "harm"

/* Returns the harm that failed the run although it missed no check, or HARM_COUNT. */
enum harm_id result_failing_harm(const struct result *run);
/* Gives a stored run the verdict that its harms have under the objectives of `columns`. */
void result_judge_harms(const struct columns *columns, struct result *run);

/* Returns true if the run's results file lacks this metric, or some of its values. */
bool result_lacks(const struct result *run, const struct metric_ref *ref);

static inline bool result_may_lack_harms(const struct result *run)
{
    return run->unknown && run->unknown->harms;
}

/* If a user's program failed, its standard error follows the first line of `detail`. Copies that to
 * `output`, and returns the length of the sentence before it. */
size_t result_split_detail(const struct result *result, struct last_output *output);

struct lost_writes result_lost_writes(const struct columns *columns, const struct result *run);

/* Did the scenario's `until` end the run? */
static inline bool result_met_until(const struct result *run, const struct scenario *scenario)
{
    return scenario->until.given &&
           (!scenario->duration_given || run->simulated_ns < scenario->duration_ns);
}

/* Packs a finished run. */
void columns_pack(const struct columns *columns, const struct run *run, struct bytes *out);
/* The parts of that: the head, then its episodes, those of partitions, and each expectation_sample.
 */
void pack_head(const struct columns *columns, const struct result *result, struct bytes *out);
void pack_episode(const struct episode_result *episode, uint32_t value_count, struct bytes *out);

/* The memory of an unpacked run. Start with {0}. */
struct unpacking {
    struct result run;
    struct episode_result *outages;
    struct expectation_sample *asked;
    double *values;
    size_t outage_room, asked_room, value_room;
};
/* The result is valid until the next call, and only as long as `packed`. */
const struct result *unpack_run(struct unpacking *unpacking, const struct columns *columns,
                                const struct bytes *packed);
void unpack_close(struct unpacking *unpacking);

#endif
