/* What is kept of a run: its verdict, a value for each metric of the whole run, and its episodes;
 * packed by the worker that ran it, unpacked by whoever stores it. */
#ifndef SIM_ANALYSIS_STORE_COLUMNS_H
#define SIM_ANALYSIS_STORE_COLUMNS_H

#include "sim/base/workers.h"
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
    uint32_t extra_time;      /* the position of ran_on_ms in `run` */
    bool asks_beyond_columns; /* sweep.expect needs samples that no column has, as of a window */
    double *values;           /* room for the row that is being packed */
    struct scenario *stored;  /* has the objectives of the stored runs, if flags changed them */
};

/* Messages by kind are left out: they are for single runs. So is what a run that stops at its
 * failover cannot measure. */
void columns_open(struct columns *columns, const struct scenario *scenario);
void columns_close(struct columns *columns);
/* Is the metric about the first elections of partitions? */
bool metric_is_of_starts(const struct metric_ref *ref);
/* Does an objective or a check of the sweep use such a metric? */
bool columns_need_starts(const struct columns *columns);

/* Verdict of a run that was not finished because raftsim itself ended at it. */
enum { VERDICT_DIED = VERDICT_COUNT };

/* Of one episode; `values` as the columns say, NaN: not reached. */
struct episode_result {
    uint64_t begin_ns, term;
    uint32_t cause, outcome, lost, leader;
    uint32_t partition; /* of partitions only */
    const double *values;
};

/* An unpacked run: loans of the bytes and of the reader's memory. */
struct result {
    uint64_t seed, trace_hash, events, simulated_ns;
    uint64_t end_ns;  /* simulated_ns plus the extra time; set by unpack_head */
    bool settled;     /* false: stored by 0.6.0 or earlier, whose metrics stopped at the duration */
    uint32_t verdict; /* enum verdict, or VERDICT_DIED */
    bool broken, absent;
    /* It ends without a leader and "liveness": "holds" could not be judged. Its verdict here is a
     * pass: that leaves a sweep undecided only if it is true of all runs. */
    bool unjudged;
    bool older;        /* another version of raftsim stored it */
    bool lacks_starts; /* see store_omit_starts */
    bool judged;       /* its liveness held or was absent */
    bool
        harms_known; /* false: it is from an older store, and has the harms that its columns show */
    uint32_t harms, expected, outweighed; /* as in struct account */
    uint32_t open;                        /* as in struct account */
    const double *values;                 /* [run_count]; NaN: null. NULL: it died */
    const char *rule;                     /* safety; "" */
    const char *later;  /* rules that broke after the first, with blanks between; "" or NULL */
    const char *detail; /* why it did not pass; "" */
    uint32_t episode_count, partition_count, asked_count;
};

/* If a user's program failed, its standard error follows the first line of `detail`. Copies that to
 * `output`, and returns the length of the sentence before it. */
size_t result_split_detail(const struct result *result, struct last_output *output);

/* Did the scenario's `until` end the run? */
static inline bool result_met_until(const struct result *run, const struct scenario *scenario)
{
    return scenario->until.given &&
           (!scenario->duration_given || run->simulated_ns < scenario->duration_ns);
}

/* Packs a finished run. */
void columns_pack(const struct columns *columns, struct run *run, struct bytes *out);
/* The parts of that: the head, then its episodes, those of partitions, and each expectation_sample.
 */
void pack_head(const struct columns *columns, const struct result *result, struct bytes *out);
void pack_episode(const struct episode_result *episode, uint32_t value_count, struct bytes *out);

/* Sets tally->partitions_failed if a partition's leader had an outage in the packed run. */
void packed_note_partition_outages(struct objective_tally *tally, const struct columns *columns,
                                   const struct bytes *packed);
/* Adds a run, as columns_pack packed it. */
void packed_objectives_add(struct objective_tally *tally, const struct columns *columns,
                           const struct bytes *packed);

/* Reads what was packed: first the head, then so many of each as it says, in this order. */
struct unpacking {
    const struct columns *columns;
    const struct bytes *bytes;
    size_t at;
    double *values; /* of the reader: room for the longest row */
};
void unpack_begin(struct unpacking *unpacking, const struct columns *columns,
                  const struct bytes *bytes);
struct result unpack_head(struct unpacking *unpacking);
struct episode_result unpack_episode(struct unpacking *unpacking);
struct episode_result unpack_partition(struct unpacking *unpacking);
struct expectation_sample unpack_asked(struct unpacking *unpacking);
/* All was read. */
void unpack_end(struct unpacking *unpacking);
/* Frees the reader's memory; {0} is a reader without any. */
void unpack_close(struct unpacking *unpacking);

#endif
