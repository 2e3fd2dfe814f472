/* The log format of TiKV, Chronik and other programs that embed raft-rs. Its messages are like
 * those of etcd's library, but do not begin with the id of the member that logged them. That id is
 * in a separate field, or is known only from the file. */
#include "sim/logs/log.h"

#define LOG "[logterm: {log_term}, index: {log_index}, vote: {}]"
#define PEER "[logterm: {peer_term}, index: {peer_last}]"
#define WHO "node=raft_id group=region_id"

static const struct log_text texts[] = {
    {"starting a new election", FACT_TIMEOUT, WHO " term=term", false},
    {"became pre-candidate at term {term}", FACT_PRECANDIDATE, WHO, true},
    {"became candidate at term {term}", FACT_CANDIDATE, WHO, false},
    {"became leader at term {term}", FACT_LEADER, WHO, false},
    {"became follower at term {term}", FACT_FOLLOWER, WHO, false},
    {"broadcasting vote request", FACT_ASKED, WHO " term=term message=type peer=to", false},
    {LOG " cast vote for {peer} " PEER " at term {term}", FACT_VOTED, WHO " message=msg_type",
     false},
    {LOG " rejected vote from {peer} " PEER " at term {term}", FACT_REJECTED,
     WHO " message=msg_type", false},
    {LOG " ignored vote from {peer} " PEER ": lease is not expired", FACT_IGNORED,
     WHO " term=term message=msg_type", false},
    {"received votes response", FACT_GRANT, WHO " term=term message=type peer=from granted=vote",
     false},
    {"received a message with higher term from {peer}", FACT_HIGHER_TERM,
     WHO " old_term=term term=message_term message=msg_type", false},
    {"stepped down to follower since quorum is not active", FACT_QUORUM_LOST, WHO, false},
    {"[term {term}] received MsgTimeoutNow from {peer}", FACT_TIMEOUT_NOW, WHO, false},
    {"[term {term}] starts to transfer leadership to {peer}", FACT_TRANSFER, WHO, false},
    {"newRaft\"]", FACT_START,
     WHO " term=term count=commit log_index=last_index log_term=last_term", false},
    {"newRaft\"]", FACT_VOTERS, WHO " voters=peers", false},
    {"newRaft, ", FACT_START, WHO " term=term count=commit log_index=last_index log_term=last_term",
     false},
    {NULL, FACT_COUNT, NULL, false},
};

static const struct log_program programs[] = {
    {"[region_id=", "TiKV", 2 * NS_PER_S, 10 * NS_PER_S, false},
    {NULL, "raft-rs", 200 * NS_PER_MS, 2 * NS_PER_S, false},
};

/* Always true: raft-rs logs no shutdown, and the shutdown lines of programs that embed it are not
 * recognised. */
static bool may_hide_shutdown(const struct logs *logs)
{
    (void)logs;
    return true;
}

const struct log_format log_raft_rs = {
    .name = "raft-rs",
    .help = "TiKV and Chronik (raft-rs)",
    .ids = IDS_DECIMAL,
    .texts = texts,
    .programs = programs,
    .asks_in_one_line = true,
    .prevote = "pre_vote = true",
    .may_hide_shutdown = may_hide_shutdown,
};
