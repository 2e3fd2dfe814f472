/* Builds the text that explains why a message was delayed on its connection. */
#ifndef SIM_OBSERVE_JUDGE_HOLDUP_H
#define SIM_OBSERVE_JUDGE_HOLDUP_H

#include "sim/base/str.h"
#include "sim/record.h"

/* Returns the name of an enum raft_message_kind for use in a sentence, such as "vote request". */
struct short_text message_noun(uint8_t kind);
/* Returns the reason for a RECORD_STALLED, such as " because a TCP packet was lost". */
const char *stall_reason_text(const struct record *stall);

#endif
