#include "sim/observe/judge/holdup.h"

#include <stdio.h>
#include <string.h>

#include "raft/raft.h"

/* TCP's minimum retransmission timeout, which doubles with each loss. */
#define FIRST_RETRY_NS (200 * NS_PER_MS)

struct short_text message_noun(uint8_t kind)
{
    static const char *const nouns[RAFT_MSG_KINDS] = {
        [RAFT_MSG_VOTE] = "vote request",
        [RAFT_MSG_PREVOTE] = "pre-vote request",
        [RAFT_MSG_PREVOTE_REPLY] = "pre-vote reply",
        [RAFT_MSG_PROPOSE] = "forwarded command",
        [RAFT_MSG_TIMEOUT_NOW] = "request to take over",
        [RAFT_MSG_REPLICATE] = "batch of records",
        [RAFT_MSG_BROKER_VERSIONS] = "handshake for heartbeats",
        [RAFT_MSG_ALTER_PARTITION] = "ISR change",
        [RAFT_MSG_BEGIN_EPOCH] = "BeginQuorumEpoch request",
        [RAFT_MSG_END_EPOCH] = "EndQuorumEpoch request",
    };
    struct short_text noun;
    snprintf(noun.text, sizeof noun.text, "%s",
             nouns[kind] ? nouns[kind] : raft_message_name(kind));
    for (char *at = strchr(noun.text, '_'); at; at = strchr(at, '_'))
        *at = ' ';
    return noun;
}

const char *stall_reason_text(const struct record *stall)
{
    static const char *const reasons[] = {
        [STALL_NONE] = "",
        [STALL_PACKET] = "a TCP packet was lost",
        [STALL_ACK] = "the receiver's TCP acknowledgements were lost",
        [STALL_DIAL] = "a connection attempt got no answer",
        [STALL_BANDWIDTH] = "of limited bandwidth",
        [STALL_CALL] = "an earlier RPC was still unanswered",
        [STALL_BACKOFF] = "the next connection attempt was not yet due",
    };
    bool resent = stall->detail == STALL_PACKET;
    /* Say "partly" if the delay is longer than the retransmissions can explain. */
    bool partly = resent && stall->value > FIRST_RETRY_NS << (min_u64(stall->index, 20) + 1);
    return str("%s because %s%s", IF(partly, ", partly"), reasons[stall->detail],
               IF(resent && stall->index > 1, " %s", str_times(stall->index)));
}
