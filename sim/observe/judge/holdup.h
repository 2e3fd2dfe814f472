/* Words for a message that a connection held up. */
#ifndef SIM_OBSERVE_JUDGE_HOLDUP_H
#define SIM_OBSERVE_JUDGE_HOLDUP_H

#include "sim/base/text.h"
#include "sim/record.h"

/* Of an enum raft_message_kind: "vote request", "heartbeat reply". */
struct short_text message_noun(uint8_t kind);
/* The reason of a RECORD_STALLED, to follow "waited 1.5 s": " because a TCP packet was lost". */
void stall_reason_text(const struct record *stall, struct text *text);

#endif
