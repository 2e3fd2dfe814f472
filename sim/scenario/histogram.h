/* Reads Prometheus histograms as distributions of durations.
 *
 * "fsync": {"histogram": "metrics.txt"} reads the buckets from a metrics page, from promtool's
 * output or from a Prometheus API response. The buckets then replace the file name in the scenario,
 * as in {"1ms": 812, "2ms": 990, "+Inf": 1000}, so the file is no longer needed. */
#ifndef SIM_SCENARIO_HISTOGRAM_H
#define SIM_SCENARIO_HISTOGRAM_H

#include "sim/base/json.h"
#include "sim/base/text.h"
#include "sim/config/syntax/buckets.h"

/* These are the names of etcd's histograms for fsync times and peer round trips. */
#define HISTOGRAM_FSYNC "etcd_disk_wal_fsync_duration_seconds"
#define HISTOGRAM_RTT "etcd_network_peer_round_trip_time_seconds"

/* Reads all samples of a metrics file. The caller must close `samples`, even after a failure. */
bool metrics_read(const char *file, struct bucket_samples *samples, struct error *error);

/* Selects one histogram in a file. */
struct histogram_name {
    const char *text; /* the name without "_bucket", or NULL for the file's only histogram */
    /* If true, a file that has exactly one histogram may use another name than `text`. That name
     * must suggest the same subject, such as "sync" or "disk" for fsync times, or be missing. */
    bool allows_substitute;
};

/* Appends the histogram's buckets to `buckets` as a JSON object. Series with the same name and
 * bounds are summed. Returns false and sets `error` if the file is invalid. */
bool histogram_read(const char *file, const struct histogram_name *name, struct text *buckets,
                    struct error *error);

/* Parses a bucket's upper bound: seconds, as in the `le` label, or a duration with a unit. +Inf
 * gives UINT64_MAX. */
bool parse_bucket_bound(const char *text, uint64_t *ns);
/* parse_bucket_count parses a bucket's cumulative count into millionths, because rates have
 * fractions. It ignores any text after the number. */
#define BUCKET_COUNT_ONE UINT64_C(1000000)
bool parse_bucket_count(const char *text, uint64_t *count);

/* Replaces each histogram's file name in the JSON tree with the buckets from that file. */
bool histograms_embed(struct json *json, struct error *error);

#endif
