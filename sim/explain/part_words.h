/* Puts a part of a run into words, as far as no sentence on an outage does: a client's wait, one
 * slow request, or a period of failures. */
#ifndef SIM_EXPLAIN_PART_WORDS_H
#define SIM_EXPLAIN_PART_WORDS_H

#include "sim/explain/words.h"
#include "sim/observe/measure/part.h"

/* Dates the part. Returns "" for a Raft outage, for lost data, and for a harm whose own sentences
 * date it. */
const char *part_text(const struct explain *explain, struct run_part part);
/* For a part of a Raft client, says what became of its requests while there was a leader. */
const char *requests_despite_leader_text(const struct explain *explain, struct run_part part);
/* Gives client.wait_ms and who waited, unless that wait is the part `told`. */
const char *longest_wait_text(const struct explain *explain, struct run_part told);

#endif
