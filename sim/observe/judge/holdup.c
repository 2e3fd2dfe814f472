#include "sim/observe/judge/holdup.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "raft/raft.h"

#define MAY_BE_LARGE                                                                               \
    (RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(SNAPSHOT) | RAFT_MSG_BIT(PROPOSE) |                       \
     RAFT_MSG_BIT(FETCH_REPLY) | RAFT_MSG_BIT(REPLICATE) | RAFT_MSG_BIT(METADATA_FETCH_REPLY))
/* TCP's least retransmission timeout, which doubles with each loss. A record names only the worst
 * stall of a message, so a far longer wait had other reasons too. */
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

void stall_words(const struct record *stall, struct text *text)
{
    static const char *const reasons[] = {
        [STALL_NONE] = "",
        [STALL_PACKET] = "for TCP to resend a packet that was lost",
        [STALL_ACK] = "because TCP's acknowledgements were lost on the way back",
        [STALL_DIAL] = "for a connection attempt that got no answer",
        [STALL_BANDWIDTH] = "for bandwidth",
        [STALL_CALL] = "behind an earlier, unanswered RPC",
        [STALL_BACKOFF] = "for the next connection attempt",
    };
    static const char *const times[] = {"", " once", " twice", " three times", " four times"};
    text_add(text, "%s", reasons[stall->detail]);
    if (stall->detail == STALL_BANDWIDTH && !(MAY_BE_LARGE >> stall->message & 1))
        text_add(text, " behind earlier data");
    if (stall->detail != STALL_PACKET)
        return;
    if (stall->index < countof(times))
        text_add(text, "%s", times[stall->index]);
    else
        text_add(text, " %" PRIu64 " times", stall->index);
    if (stall->value > FIRST_RETRY_NS << (min_u64(stall->index, 20) + 1))
        text_add(text, ", among other delays");
}
