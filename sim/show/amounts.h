/* Writes the times, distributions, sizes and probabilities of a scenario in few words. */
#ifndef SIM_SHOW_AMOUNTS_H
#define SIM_SHOW_AMOUNTS_H

#include "sim/base/distribution.h"

/* Four digits are enough to recognise a time by. */
const char *rounded_time(uint64_t ns);
/* Returns "1-5 ms" or "500 us-2 ms". */
const char *time_range_text(uint64_t low_ns, uint64_t high_ns);
/* Returns a range, or else the kind and the median: "lognormal, median 2 ms". */
const char *distribution_words(const struct distribution *distribution);
/* Returns a range, "2 ms on average", or the median and a high value: "2 ms with a tail to 1 s". */
const char *distribution_brief(const struct distribution *distribution);
/* Each way is a draw of its own, so twice the median is only an estimate. */
const char *round_trip_text(const struct distribution *latency);
/* Returns "30 %". */
const char *probability_text(uint64_t share);
/* Returns "1.5 MB". */
const char *format_byte_size(uint64_t bytes);

#endif
