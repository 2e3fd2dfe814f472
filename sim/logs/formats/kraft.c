/* The log format of Kafka in KRaft mode. A transition line has the whole new and old state. An
 * epoch is a Raft term. */
#include "sim/logs/formats/kraft.h"

#include <string.h>

#include "sim/base/map.h"
#include "sim/base/paths.h"
#include "sim/logs/collect.h"
#include "sim/logs/kafka_line.h"

#define TO "={node}] Completed transition to "
/* Match only the Raft client: a broker's other clients log the same messages about other
 * connections. Older versions write "nodeId=" for "id=". */
#define RAFT "[RaftManager {}={node}] "
/* CONTROLLER is the common ending of "[QuorumController id=1] " and, in older versions,
 * "[Controller 1] ". */
#define CONTROLLER "{node}] "
#define BROKER "Broker id={node}] "

/* "peer=leaderId peer=leader" reads the peer from either key in the log line; if both give a
 * number, the second wins. Kafka 4 logs the leader's number as "leader", and has "leaderId" only
 * where the value is not a plain number. */
static const struct log_text texts[] = {
    {TO "{} from null", FACT_START, "term=epoch count=epoch", false},
    {TO "{} from null", FACT_VOTERS, "voters=voters", false},
    {TO "FollowerState(", FACT_FOLLOWS, "term=epoch peer=leaderId peer=leader count=fetchTimeoutMs",
     false},
    {TO "FollowerState(", FACT_VOTERS, "voters=voters", false},
    {TO "ProspectiveState(", FACT_VOTERS, "ballots=voterStates", false},
    {TO "ProspectiveState(", FACT_LEADER_LOST, "term=epoch old=leaderId old=leader", false},
    {TO "ProspectiveState(", FACT_PRECANDIDATE, "term=epoch", true},
    {TO "CandidateState(", FACT_VOTERS, "ballots=voterStates ballots=voteStates", false},
    {TO "CandidateState(", FACT_LEADER_LOST, "term=epoch old=leaderId old=leader", false},
    {TO "CandidateState(", FACT_CANDIDATE, "term=epoch", false},
    {TO "Leader(", FACT_LEADER, "term=epoch", false},
    {TO "Unattached", FACT_FOLLOWER, "term=epoch", false},
    {TO "Unattached", FACT_VOTERS, "voters=voters", false},
    {TO "Voted", FACT_FOLLOWER, "term=epoch", false},
    {TO "ResignedState(", FACT_LEADER_LOST, "term=epoch old=localId", false},
    {TO "ResignedState(", FACT_FOLLOWER, "term=epoch", false},
    {TO "ResignedState(", FACT_VOTERS, "voters=voters", false},
    {"={node}] Insufficient remaining votes to become leader (rejected by ", FACT_REFUSAL, NULL,
     false},
    {"={node}] Election timed out before receiving sufficient vote responses", FACT_TIMEOUT, NULL,
     false},
    {"={node}] Election has timed out, backing off", FACT_TIMEOUT, NULL, false},
    {"={node}] Vote request {} with epoch {term} is granted", FACT_VOTED,
     "peer=candidateId peer=replicaId", false},
    {"={node}] Vote request {} with epoch {term} is rejected", FACT_REJECTED,
     "peer=candidateId peer=replicaId", false},
    {"={node}] Did not receive fetch request from the majority of the voters", FACT_QUORUM_LOST,
     NULL, false},
    {"={node}] Beginning graceful shutdown", FACT_STOPPED, NULL, false},
    {"kafka:type=kafka.Log4jController", FACT_BOOT, NULL, false},
    /* Require Kafka's own layout, with the logger's name last. Otherwise the version that an
     * application's Kafka client logs would match too. */
    {"Kafka version: {word} (org.apache.kafka.common.utils.AppInfoParser)", FACT_VERSION, NULL,
     false},
    {"Terminating process due to signal", FACT_STOPPED, NULL, false},

    {RAFT "Node {peer} disconnected.", FACT_DISCONNECTED, "because=closed", false},
    {RAFT "Connection to node {peer} ({refusal}", FACT_DISCONNECTED, NULL, false},
    {RAFT "Error connecting to node {word} (id: {peer}", FACT_DISCONNECTED, "because=failed",
     false},
    {RAFT "Disconnecting from node {peer} due to {} timeout", FACT_DISCONNECTED, "because=timeout",
     false},
    /* Bootstrap servers have negative ids, which are not those of members. */
    {RAFT "Connection to node -{count} ({host}){refusal}", FACT_DISCONNECTED, NULL, false},
    {RAFT "Error connecting to node {host} (id: -{count}", FACT_DISCONNECTED, "because=failed",
     false},
    {RAFT "Disconnecting from node -{count} due to {} timeout", FACT_DISCONNECTED,
     "because=timeout", false},
    {RAFT "Unexpected error {refusal}", FACT_DISCONNECTED, NULL, false},
    /* These exceptions follow "Error connecting to node". */
    {"java.net.UnknownHostException", FACT_DISCONNECTED, "because=name", false},
    {"java.nio.channels.UnresolvedAddressException", FACT_DISCONNECTED, "because=name", false},
    {"SocketException: Network is unreachable", FACT_DISCONNECTED, "because=no-route", false},
    /* These lines name no peer. The first two patterns only supply a timestamp: the exception that
     * Kafka logs on the following line has none. */
    {"failed due to authentication error", FACT_DENIED, NULL, false},
    {"] Unexpected error handling request RequestHeader(apiKey=VOTE", FACT_DENIED, NULL, false},
    {"errors.SslAuthenticationException", FACT_DENIED, "because=certificate", false},
    {"javax.net.ssl.SSLHandshakeException", FACT_DENIED, "because=certificate", false},
    {"errors.SaslAuthenticationException", FACT_DENIED, "because=login", false},
    {"errors.AuthorizerNotReadyException", FACT_DENIED, "because=authorization", false},
    {"errors.ClusterAuthorizationException", FACT_DENIED, "because=authorization", false},
    /* Match only the controller's listener and the Raft client. A failure on a broker's listener
     * concerns a client, not the quorum. */
    {"CONTROLLER, nodeId={}] Failed authentication with {refusal}", FACT_DENIED, NULL, false},
    {"RaftManager {}] Failed authentication with {refusal}", FACT_DENIED, NULL, false},
    {"No readable meta.properties files found", FACT_FATAL, "because=data", false},
    {"Exiting Kafka due to fatal exception", FACT_FATAL, NULL, false},
    {"Socket server failed to bind to {reason}", FACT_FATAL, NULL, false},
    {"Invalid cluster.id in: ", FACT_FATAL, "because=cluster", false},

    {BROKER "Leader {} starts at leader epoch ", FACT_KAFKA, NULL, false},
    {BROKER "Follower {} starts at leader epoch ", FACT_KAFKA, NULL, false},
    {"={node}] Skipped the become-{} partitionEpoch=", FACT_KAFKA, NULL, false},
    {"={node}] Replayed PartitionRecord for new partition ", FACT_KAFKA, NULL, false},
    {"={node}] Creating new partition ", FACT_KAFKA, NULL, false},
    {"[Partition {word} broker={node}] ISR updated to ", FACT_KAFKA, NULL, false},
    {CONTROLLER "partition change for ", FACT_KAFKA, NULL, false},
    {CONTROLLER "UNCLEAN partition change for ", FACT_KAFKA, NULL, false},
    {"={node}] Replayed RemoveTopicRecord for topic ", FACT_KAFKA, NULL, false},
    {CONTROLLER "Fencing broker ", FACT_KAFKA, NULL, false},
    {CONTROLLER "Unfenced broker ", FACT_KAFKA, NULL, false},
    {CONTROLLER "The request from broker {} has been granted", FACT_KAFKA, NULL, false},
    {CONTROLLER "Registering a new incarnation of broker ", FACT_KAFKA, NULL, false},
    {CONTROLLER "handleBrokerFenced: changing ", FACT_KAFKA, NULL, false},
    {CONTROLLER "enterControlledShutdown[", FACT_KAFKA, NULL, false},
    {"={node}] Replayed BrokerRegistrationChangeRecord ", FACT_KAFKA, NULL, false},
    {"BrokerServer id={node}] Transition from ", FACT_KAFKA, NULL, false},
    {"={node}] Unable to send a heartbeat ", FACT_KAFKA, NULL, false},
    {"[ReplicaFetcher replicaId={node}, leaderId={peer}, {} could not be established", FACT_KAFKA,
     "because=failed", false},
    {"={node}] Stopping serving replicas in dir ", FACT_KAFKA, NULL, false},
    {"={node}] Replayed ConfigRecord for {} min.insync.replicas", FACT_KAFKA, NULL, false},
    {"={node}] Updating topic {} min.insync.replicas", FACT_KAFKA, NULL, false},
    {"={node}] Updating cluster configuration {}min.insync.replicas", FACT_KAFKA, NULL, false},
    {"Awaiting socket connections on {host}", FACT_KAFKA, NULL, false},
    {"min.insync.replicas = {count}", FACT_KAFKA, NULL, false},
    {NULL, FACT_COUNT, NULL, false},
};

/* ---- lines whose meaning depends on others ---- */

/* Returns true for a connection failure that was parsed from a Java exception, rather than from a
 * line of the Raft client. */
static bool is_exception(const struct fact *fact)
{
    return fact->kind == FACT_DISCONNECTED && !starts_with(fact->text, "[RaftManager ");
}

/* Gives each "Error connecting to node" line the reason from the exception logged after it. The
 * reader drops repeats of both lines, so this uses the node's nearest exception within a second.
 * `step` is 1 to use earlier exceptions, and -1 to use later ones. */
static void copy_exception_reasons(struct logs *logs, int step)
{
    struct map nearest = {0};
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[step > 0 ? i : logs->count - 1 - i];
        if (is_exception(fact))
            *map_put(&nearest, fact->node, 0, 0) = (uint64_t)(fact - logs->facts);
        const uint64_t *at = map_find(&nearest, fact->node, 0);
        if (!at || fact->reason != REASON_FAILED || !strstr(fact->text, "] Error connecting "))
            continue;
        const struct fact *exception = &logs->facts[*at];
        if (max_u64(fact->low_ns, exception->low_ns) - min_u64(fact->low_ns, exception->low_ns) <=
            NS_PER_S)
            fact->reason = exception->reason;
    }
    map_close(&nearest);
}

/* Returns true if the peer really answered. If no answer came, Kafka's client makes up a response
 * with one of these three errors. */
static bool is_real_response(const struct fact *fact)
{
    return !strstr(fact->text, " NETWORK_EXCEPTION ") &&
           !strstr(fact->text, " BROKER_NOT_AVAILABLE ") &&
           !strstr(fact->text, " REQUEST_TIMED_OUT ") && strstr(fact->text, " response");
}

/* Fills in the peer, port and reason that the patterns cannot read. Returns false if the line says
 * nothing about a connection to another node. */
static bool fill_in_disconnect_details(struct fact *fact)
{
    uint64_t number;
    const char *address = kafka_text_after(fact->text, "] Error connecting to node ");
    if (is_exception(fact))
        return false;
    if (strstr(fact->text, "] Unexpected error ")) {
        if (kafka_number_after(fact->text, " (id: ", &number) ||
            kafka_number_after(fact->text, "sourceId=", &number))
            fact->peer = number + 1;
        fact->port = 0;
        if (fact->reason == REASON_OTHER && is_real_response(fact))
            fact->reason = REASON_ERROR;
        return fact->reason != REASON_OTHER;
    }
    if (kafka_number_after(address, ":", &number) && number <= UINT16_MAX)
        fact->port = (uint16_t)number;
    if (fact->reason == REASON_OTHER)
        fact->reason = REASON_FAILED;
    return fact->peer != fact->node; /* a node that starts tries its own address, too */
}

/* Corrects the `reason` of each "disconnected" line. Kafka logs "Node 2 disconnected" both when an
 * open connection ends and when an attempt to connect fails. So the line counts as the end of an
 * open connection only if the node logged no failure or disconnect for that peer in the 15 s
 * before. */
static void correct_disconnect_reasons(struct logs *logs)
{
    const uint64_t series_ns = 15 * NS_PER_S;
    /* Both maps are keyed by (node, peer). `closed` holds the time of the latest "disconnected"
     * line, and `failed` that of the latest other connection error. */
    struct map failed = {0}, closed = {0};
    copy_exception_reasons(logs, -1);
    copy_exception_reasons(logs, 1);
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->kind != FACT_DISCONNECTED)
            continue;
        bool is_link = fill_in_disconnect_details(fact);
        uint64_t failed_ns = *map_put(&failed, fact->node, fact->peer, 0);
        bool is_closed = fact->reason == REASON_GONE;
        bool repeats =
            is_closed && *map_put(&closed, fact->node, fact->peer, 0) + series_ns > fact->low_ns;
        if (is_link)
            *map_put(is_closed ? &closed : &failed, fact->node, fact->peer, 0) = fact->low_ns;
        if (!is_link || (is_closed && failed_ns + series_ns > fact->low_ns))
            fact->reason = REASON_OTHER;
        else if (repeats)
            fact->reason = REASON_FAILED;
    }
    map_close(&failed);
    map_close(&closed);
}

/* Marks a failed connection as refused if the peer's log shows that the peer was running but
 * listening only on other ports. Kafka itself does not log why an attempt failed. */
static void mark_wrong_port_as_refused(struct logs *logs)
{
    /* The (node, port) pairs on which nodes listen. (node, 0) means that the node listens on some
     * port. */
    struct map listens = {0};
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        uint64_t port;
        if (fact->kind != FACT_KAFKA || !starts_with(fact->text, "Awaiting socket "))
            continue;
        for (const char *at = fact->text; (at = kafka_text_after(at, ":")) != NULL;)
            if (kafka_number_after(at, "", &port))
                map_put(&listens, fact->node, port, 1);
        map_put(&listens, fact->node, 0, 1);
    }
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (fact->kind == FACT_DISCONNECTED && fact->reason == REASON_FAILED && fact->port &&
            map_find(&listens, fact->peer, 0) && !map_find(&listens, fact->peer, fact->port) &&
            member_log_covers(logs, fact->peer, fact->low_ns, fact->low_ns))
            fact->reason = REASON_REFUSED;
    map_close(&listens);
}

/* Returns true if the node started, became a follower or lost its leader. Campaigns and election
 * wins do not count. */
static bool is_start_or_follower_event(const struct fact *fact)
{
    return fact->kind == FACT_FOLLOWS || fact->kind == FACT_LEADER_LOST ||
           fact->kind == FACT_FOLLOWER || fact->kind == FACT_START;
}

/* Drops lines that wrongly suggest that a node has heard from its old leader again. In Kafka 4, a
 * node goes back to following its old leader whenever its pre-vote fails. Such a line is kept only
 * if the node's log continues for a fetch timeout, and the node does not lose the leader in that
 * time. */
static void drop_unconfirmed_follows(struct logs *logs)
{
    /* Both maps are keyed by node. `followed` holds the last term in which the node followed a
     * leader. `doubted` holds 1 + the position of a line, not yet confirmed, in which the node
     * followed that leader again. */
    struct map followed = {0}, doubted = {0};
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        if (!is_start_or_follower_event(fact))
            continue;
        uint64_t *doubt = map_put(&doubted, fact->node, 0, 0);
        uint64_t *term = map_put(&followed, fact->node, 0, 0);
        struct fact *back = *doubt ? &logs->facts[*doubt - 1] : NULL;
        *doubt = 0;
        if (back && fact->kind == FACT_LEADER_LOST &&
            fact->low_ns < back->high_ns + fetch_timeout_ns(back) + FETCH_WAIT_NS) {
            parsed_line_drop(back);
            parsed_line_drop(fact);
        } else if (fact->kind == FACT_FOLLOWS && *term == fact->term) {
            *doubt = i + 1;
            if (!member_log_covers(logs, fact->node, fact->low_ns,
                                   fact->low_ns + fetch_timeout_ns(fact)))
                parsed_line_drop(fact);
        } else if (fact->kind == FACT_FOLLOWS || fact->kind == FACT_LEADER_LOST) {
            *term = fact->term;
        } else if (fact->kind == FACT_START) {
            *term = 0;
        }
    }
    map_close(&followed);
    map_close(&doubted);
}

/* Returns true if the line shows that a broker has received metadata. */
static bool applies_metadata(const struct fact *fact)
{
    enum kafka_event event = kafka_line_from_stored(fact).event;
    return event >= KAFKA_OPENS && event <= KAFKA_KEEPS_ROLE;
}

/* Drops most lines of broker-only nodes, which fetch the metadata log but take no part in
 * elections. Keeps the lines about the leader, the voters, brokers, partitions and fatal errors.
 * Also keeps the connection failures since the broker last received metadata. Members that have no
 * log are removed, unless they are controllers. */
static void filter_broker_only_lines(struct logs *logs)
{
    struct map controllers = {0}, brokers = {0};
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].is_voter)
            map_put(&controllers, logs->members[i].id, 0, 1);
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (is_election(fact) || fact->kind == FACT_VOTED)
            map_put(&controllers, fact->node, 0, 1);
        else if (fact->kind == FACT_FOLLOWS)
            map_put(&controllers, fact->peer, 0, 1);
        else if (applies_metadata(fact) || starts_with(fact->text, "Broker"))
            map_put(&brokers, fact->node, 0, 0);

    size_t kept = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct member member = logs->members[i];
        if (member.has_log || map_find(&controllers, member.id, 0))
            logs->members[kept++] = member;
    }
    logs->member_count = kept;
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        uint64_t *hears_later = map_find(&brokers, fact->node, 0);
        if (!hears_later || map_find(&controllers, fact->node, 0))
            continue;
        if (fact->kind == FACT_FOLLOWS || fact->kind == FACT_KAFKA)
            *hears_later |= fact->kind == FACT_FOLLOWS || applies_metadata(fact);
        else if (fact->kind != FACT_VOTERS && fact->kind != FACT_FATAL &&
                 (fact->kind != FACT_DISCONNECTED || *hears_later))
            parsed_line_drop(fact);
    }
    map_close(&controllers);
    map_close(&brokers);
}

/* Converts a Confluent version to Kafka's: 7.5.1-ccs is Kafka 3.5, and 8.0 is Kafka 4.0. */
static void convert_confluent_version(char *version)
{
    if (strstr(version, "-c") && (starts_with(version, "7.") || starts_with(version, "8."))) {
        version[0] = version[0] == '7' ? '3' : '4';
        version[2 + strcspn(version + 2, ".-")] = '\0';
    }
}

/* Corrects the parsed lines once they are in order: converts a Confluent version number, fixes the
 * reasons of connection failures, and drops misleading and irrelevant lines. */
static void correct_kraft_lines(struct logs *logs)
{
    convert_confluent_version(logs->version);
    correct_disconnect_reasons(logs);
    mark_wrong_port_as_refused(logs);
    drop_unconfirmed_follows(logs);
    logs_remove_dropped_lines(logs);
    filter_broker_only_lines(logs);
    logs_remove_dropped_lines(logs);
}

static const struct log_program programs[] = {
    {NULL, "KRaft", NS_PER_S, 2 * NS_PER_S, false},
};

static const char *const routine[] = {
    /* The "UNCLEAN partition change" that follows reports this election. */
    " using an unclean election. Previous partition: ",
    "Attempting durable transition to",
    "Re-elect as candidate after election backoff",
    "Performing controller activation",
    "Renouncing the leadership",
    "NotControllerException",
    "was supplied but isn't a known config",
    "but are not used yet",
    "Attempting to close NetworkClient that has already been closed",
    "Node may not be available",
    "Broker may not be available",
    "Error in response for fetch request",
    "marked as failed (kafka.server.ReplicaFetcherThread)",
    "doesn't exist in the leader node",
    "No checkpointed highwatermark is found",
    NULL,
};

const struct log_format log_kraft = {
    .name = "kraft",
    .help = "Kafka's controllers (KRaft)",
    .ids = IDS_FROM_ZERO,
    .texts = texts,
    .programs = programs,
    .routine = routine,
    .terms_before = true,
    .has_brokers = true,
    .followers_fetch = true,
    .pack = kafka_compact_stored_line,
    .refine = correct_kraft_lines,
};
