/* Kafka in KRaft mode. A transition has the whole state, new and old; an epoch is a term. */
#include "sim/logs/kafka_line.h"

#define TO "={node}] Completed transition to "
/* A broker has other clients, which log the same words about other connections. */
#define RAFT "[RaftManager id={node}] "
#define BROKER "Broker id={node}] "

/* Of two keys the second counts: Kafka 4 has "leaderId" only where it is no plain number. */
static const struct log_text texts[] = {
    {TO "{} from null", FACT_START, "term=epoch count=epoch", false},
    {TO "{} from null", FACT_VOTERS, "voters=voters", false},
    {TO "FollowerState(", FACT_FOLLOWS, "term=epoch peer=leaderId peer=leader count=fetchTimeoutMs",
     false},
    {TO "ProspectiveState(", FACT_LEADER_LOST, "term=epoch old=leaderId old=leader", false},
    {TO "ProspectiveState(", FACT_PRECANDIDATE, "term=epoch", true},
    {TO "CandidateState(", FACT_LEADER_LOST, "term=epoch old=leaderId old=leader", false},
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

    {RAFT "Node {peer} disconnected.", FACT_DISCONNECTED, "because=closed", false},
    {RAFT "Connection to node {peer} ({refusal}", FACT_DISCONNECTED, NULL, false},
    {RAFT "Error connecting to node {word} (id: {peer}", FACT_DISCONNECTED, "because=failed",
     false},
    {RAFT "Disconnecting from node {peer} due to {} timeout", FACT_DISCONNECTED, "because=timeout",
     false},
    {RAFT "Unexpected error {refusal}", FACT_DISCONNECTED, NULL, false},
    /* The line after "Error connecting to node". */
    {"java.net.UnknownHostException", FACT_DISCONNECTED, "because=name", false},
    {"java.nio.channels.UnresolvedAddressException", FACT_DISCONNECTED, "because=name", false},
    {"SocketException: Network is unreachable", FACT_DISCONNECTED, "because=no-route", false},
    {"Socket server failed to bind to {reason}", FACT_FATAL, NULL, false},
    {"Invalid cluster.id in: ", FACT_FATAL, "because=cluster", false},

    {BROKER "Leader {} starts at leader epoch ", FACT_KAFKA, NULL, false},
    {BROKER "Follower {} starts at leader epoch ", FACT_KAFKA, NULL, false},
    {"={node}] Skipped the become-{} partitionEpoch=", FACT_KAFKA, NULL, false},
    {"={node}] Replayed PartitionRecord for new partition ", FACT_KAFKA, NULL, false},
    {"={node}] Creating new partition ", FACT_KAFKA, NULL, false},
    {"[Partition {word} broker={node}] ISR updated to ", FACT_KAFKA, NULL, false},
    {"={node}] partition change for ", FACT_KAFKA, NULL, false},
    {"={node}] UNCLEAN partition change for ", FACT_KAFKA, NULL, false},
    {"={node}] Replayed RemoveTopicRecord for topic ", FACT_KAFKA, NULL, false},
    {"={node}] Fencing broker ", FACT_KAFKA, NULL, false},
    {"={node}] Unfenced broker ", FACT_KAFKA, NULL, false},
    {"={node}] The request from broker {} has been granted", FACT_KAFKA, NULL, false},
    {"={node}] Registering a new incarnation of broker ", FACT_KAFKA, NULL, false},
    {"={node}] handleBrokerFenced: changing ", FACT_KAFKA, NULL, false},
    {"={node}] enterControlledShutdown[", FACT_KAFKA, NULL, false},
    {"={node}] Replayed BrokerRegistrationChangeRecord ", FACT_KAFKA, NULL, false},
    {"BrokerServer id={node}] Transition from ", FACT_KAFKA, NULL, false},
    {"={node}] Unable to send a heartbeat ", FACT_KAFKA, NULL, false},
    {"[ReplicaFetcher replicaId={node}, leaderId={peer}, {} could not be established", FACT_KAFKA,
     "because=failed", false},
    {"={node}] Stopping serving replicas in dir ", FACT_KAFKA, NULL, false},
    {"={node}] Replayed ConfigRecord for {} min.insync.replicas", FACT_KAFKA, NULL, false},
    {"={node}] Updating topic {} min.insync.replicas", FACT_KAFKA, NULL, false},
    {"={node}] Updating cluster configuration {}min.insync.replicas", FACT_KAFKA, NULL, false},
    {"Awaiting socket connections on ", FACT_KAFKA, NULL, false},
    {"min.insync.replicas = {count}", FACT_KAFKA, NULL, false},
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
