/* Kafka's KRaft controllers: each line has the whole state, new and old; an epoch is a term. */
#include "sim/cluster/logs/log.h"

#define TO "={node}] Completed transition to "

static const struct log_text texts[] = {
    {TO "{} from null", FACT_START, "term=epoch count=epoch", false},
    {TO "{} from null", FACT_VOTERS, "voters=voters", false},
    {TO "FollowerState(", FACT_FOLLOWS, "term=epoch peer=leader peer=leaderId", false},
    {TO "ProspectiveState(", FACT_LEADER_LOST, "term=epoch old=leader old=leaderId", false},
    {TO "ProspectiveState(", FACT_PRECANDIDATE, "term=epoch", true},
    {TO "CandidateState(", FACT_LEADER_LOST, "term=epoch old=leader old=leaderId", false},
    {TO "CandidateState(", FACT_CANDIDATE, "term=epoch", false},
    {TO "Leader(", FACT_LEADER, "term=epoch", false},
    {TO "Unattached", FACT_FOLLOWER, "term=epoch", false},
    {TO "Unattached", FACT_VOTERS, "voters=voters", false},
    {TO "Voted", FACT_FOLLOWER, "term=epoch", false},
    {TO "ResignedState(", FACT_LEADER_LOST, "term=epoch old=localId", false},
    {TO "ResignedState(", FACT_FOLLOWER, "term=epoch", false},
    {"={node}] Insufficient remaining votes to become leader (rejected by ", FACT_REFUSAL, NULL,
     false},
    {"={node}] Election timed out before receiving sufficient vote responses", FACT_TIMEOUT, NULL,
     false},
    {"={node}] Vote request {} with epoch {term} is granted", FACT_VOTED,
     "peer=candidateId peer=replicaId", false},
    {"={node}] Vote request {} with epoch {term} is rejected", FACT_REJECTED,
     "peer=candidateId peer=replicaId", false},
    {"={node}] Did not receive fetch request from the majority of the voters", FACT_QUORUM_LOST,
     NULL, false},
    {"={node}] Beginning graceful shutdown", FACT_STOPPED, NULL, false},
    {"Terminating process due to signal", FACT_STOPPED, NULL, false},
    {NULL, FACT_COUNT, NULL, false},
};

static const struct log_program programs[] = {
    {NULL, "KRaft", "kraft-3.9", NS_PER_S, 2 * NS_PER_S},
};

const struct log_format log_kraft = {
    .name = "kraft",
    .help = "Kafka's controllers (KRaft)",
    .ids = IDS_FROM_ZERO,
    .texts = texts,
    .programs = programs,
    .terms_before = true,
};
