/* Parses Prometheus histogram buckets and other samples from a metrics page, promtool's output, or
 * a JSON response of the Prometheus API. */
#ifndef SIM_CONFIG_SYNTAX_BUCKETS_H
#define SIM_CONFIG_SYNTAX_BUCKETS_H

#include "sim/base/text.h"

/* One sample, such as NAME_bucket{le="0.001"} 812. */
struct bucket_sample {
    char *name;  /* without "_bucket"; "" if the query dropped the name */
    char *bound; /* the "le" label; NULL if the sample is not a bucket */
    char *count;
    uint64_t at_ns;  /* its timestamp since 1970, or 0 if it has none */
    uint64_t series; /* a hash of its other labels */
    /* True if the sample has a label "To", as those of etcd_network_peer_round_trip_time_seconds
     * do. */
    bool to_peer;
};

/* An HTTP Date header is stored as a sample of this name, with the header's text in `count`. */
#define SAMPLE_DATE "Date:"

/* A list of samples; {0} is an empty one. */
struct bucket_samples {
    struct bucket_sample *items;
    size_t count, room;
    struct bucket_sample *plain; /* counters and gauges */
    size_t plain_count, plain_room;
};

/* buckets_parse reads Prometheus samples, including histogram buckets, from JSON or text. Returns
 * false if the text is a Prometheus error, the result of a range query, or invalid JSON. Close
 * `samples` in either case. */
bool buckets_parse(const char *file, const char *text, struct bucket_samples *samples,
                   struct error *error);
void buckets_close(struct bucket_samples *samples);

#endif
