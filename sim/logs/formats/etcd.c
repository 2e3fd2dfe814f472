/* The log format of etcd 3.3 to 3.6, and of other programs that embed etcd's raft library.
 *
 * The library's messages are the same in all versions. The server's are sentences up to 3.4, and
 * JSON fields with --logger=zap. */
#include <stdlib.h>
#include <string.h>

#include "sim/logs/logs.h"

#define LOG "[logterm: {log_term}, index: {log_index}"
#define PEER "[logterm: {peer_term}, index: {peer_last}]"

static const struct log_text texts[] = {
    {"{node} is starting a new election at term {term}", FACT_TIMEOUT, NULL, false},
    {"{node} became pre-candidate at term {term}", FACT_PRECANDIDATE, NULL, true},
    {"{node} became candidate at term {term}", FACT_CANDIDATE, NULL, false},
    {"{node} became leader at term {term}", FACT_LEADER, NULL, false},
    {"{node} became follower at term {term}", FACT_FOLLOWER, NULL, false},
    {"{node} " LOG "] sent MsgVote request to {peer} at term {term}", FACT_ASKED, NULL, false},
    {"{node} " LOG "] sent MsgPreVote request to {peer} at term {term}", FACT_ASKED, NULL, true},
    {"{node} " LOG ", vote: {}] cast MsgVote for {peer} " PEER " at term {term}", FACT_VOTED, NULL,
     false},
    {"{node} " LOG ", vote: {}] cast MsgPreVote for {peer} " PEER " at term {term}", FACT_VOTED,
     NULL, true},
    {"{node} " LOG ", vote: {word}] rejected MsgVote from {peer} " PEER " at term {term}",
     FACT_REJECTED, NULL, false},
    {"{node} " LOG ", vote: {word}] rejected MsgPreVote from {peer} " PEER " at term {term}",
     FACT_REJECTED, NULL, true},
    {"{node} " LOG ", vote: {}] rejected vote from {peer} " PEER " at term {term}", FACT_REJECTED,
     NULL, false},
    {"{node} " LOG ", vote: {}] ignored MsgVote from {peer} " PEER " at term {term}: lease",
     FACT_IGNORED, NULL, false},
    {"{node} " LOG ", vote: {}] ignored MsgPreVote from {peer} " PEER " at term {term}: lease",
     FACT_IGNORED, NULL, true},
    {"{node} received MsgVoteResp from {peer} at term {term}", FACT_GRANT, NULL, false},
    {"{node} received MsgPreVoteResp from {peer} at term {term}", FACT_GRANT, NULL, true},
    {"{node} received vote from {peer} at term {term}", FACT_GRANT, NULL, false},
    {"{node} received MsgVoteResp rejection from {peer} at term {term}", FACT_REFUSAL, NULL, false},
    {"{node} received MsgPreVoteResp rejection from {peer} at term {term}", FACT_REFUSAL, NULL,
     true},
    {"{node} received vote rejection from {peer} at term {term}", FACT_REFUSAL, NULL, false},
    {"{node} [term: {old_term}] received a {message} message with higher term from {peer} "
     "[term: {term}]",
     FACT_HIGHER_TERM, NULL, false},
    {"{node} stepped down to follower since quorum is not active", FACT_QUORUM_LOST, NULL, false},
    {"{node} [term {term}] received MsgTimeoutNow from {peer}", FACT_TIMEOUT_NOW, NULL, false},
    {"{node} [term {term}] starts to transfer leadership to {peer}", FACT_TRANSFER, NULL, false},
    {"{node} failed to transfer leadership", FACT_TRANSFER_FAILED, NULL, false},
    {"raft.node: {node} elected leader {peer} at term {term}", FACT_FOLLOWS, NULL, false},
    {"raft.node: {node} changed leader from {old} to {peer} at term {term}", FACT_FOLLOWS, NULL,
     false},
    {"raft.node: {node} lost leader {old} at term {term}", FACT_LEADER_LOST, NULL, false},
    {"newRaft {node} [peers: [{}], term: {term}, commit: {count}, applied: {}, lastindex: "
     "{log_index}, lastterm: {log_term}]",
     FACT_START, NULL, false},
    {"{node} switched to configuration voters=({voters})", FACT_VOTERS, NULL, false},

    {"{node} initialized peer connection; fast-forwarding {count} ticks", FACT_TICKS_SKIPPED, NULL,
     false},
    {"initialized peer connections; fast-forwarding election ticks", FACT_TICKS_SKIPPED,
     "count=forward-ticks", false},
    {"failed to read {peer} on stream {} ({reason}", FACT_DISCONNECTED, NULL, false},
    {"failed to dial {peer} on stream {} ({refusal}", FACT_DISCONNECTED, NULL, false},
    {"cannot get the version of member {peer} ({refusal}", FACT_DISCONNECTED, NULL, false},
    {"health check for peer {peer} could not connect: {refusal}", FACT_DISCONNECTED, NULL, false},
    {"prober detected unhealthy status", FACT_DISCONNECTED, "peer=remote-peer-id refusal=error",
     false},
    {"lost TCP streaming connection with remote peer", FACT_DISCONNECTED,
     "peer=remote-peer-id reason=error", false},
    {"peer became inactive (message send to peer failed)", FACT_DISCONNECTED,
     "peer=peer-id reason=error", false},
    {"failed to get version", FACT_DISCONNECTED, "peer=remote-member-id refusal=error", false},
    {"failed to write {peer} on pipeline ({refusal}", FACT_DISCONNECTED, NULL, false},
    {"request sent was ignored (cluster ID mismatch: {}[{peer}]", FACT_DISCONNECTED,
     "because=cluster", false},
    {"request sent was ignored by remote peer due to cluster ID mismatch", FACT_DISCONNECTED,
     "peer=remote-peer-id because=cluster", false},
    {"request sent was ignored due to cluster ID mismatch", FACT_DISCONNECTED,
     "peer=remote-peer-id because=cluster", false},
    {"request cluster ID mismatch", FACT_DENIED, "peer=remote-peer-server-name because=cluster",
     false},
    {"failed to find member {peer} in cluster", FACT_DENIED, "because=not-member", false},
    {"failed to find remote peer in cluster", FACT_DENIED,
     "peer=remote-peer-id-from because=not-member", false},
    {"rejected connection from {} (error \"{refusal}", FACT_DENIED, NULL, false},
    {"rejected connection on peer endpoint", FACT_DENIED, "refusal=error", false},
    {"rejected connection\"", FACT_DENIED, "refusal=error", false},
    {"the member has been permanently removed from the cluster", FACT_FATAL, "because=not-member",
     false},
    {"is out of range [lastIndex({count})]. Was the raft log corrupted", FACT_FATAL, "because=data",
     false},
    {" has already been bootstrapped", FACT_FATAL, "because=data", false},
    {"failed to save Raft hard state and entries", FACT_FATAL, "reason=error", false},
    {"raft save state and entries error: {reason}", FACT_FATAL, NULL, false},
    {"discovery failed\"", FACT_FATAL, "reason=error", false},
    {"etcdmain: walpb: {reason}", FACT_FATAL, NULL, false},
    {"etcdmain: listen tcp {reason}", FACT_FATAL, NULL, false},
    {"{node} no leader at term {term}; dropping", FACT_NO_LEADER, NULL, false},
    {"peer {peer} became active", FACT_CONNECTED, NULL, false},
    {"peer became active", FACT_CONNECTED, "peer=peer-id", false},
    {"failed to send out heartbeat on time (exceeded the {} timeout for {took}, to {peer})",
     FACT_HEARTBEAT_LATE, NULL, false},
    {"failed to send out heartbeat on time (exceeded the {} timeout for {took})",
     FACT_HEARTBEAT_LATE, NULL, false},
    {"leader failed to send out heartbeat on time", FACT_HEARTBEAT_LATE,
     "took=exceeded-duration peer=to", false},
    {"sync duration of {took}, expected less than", FACT_SYNC_SLOW, NULL, false},
    {"slow fdatasync", FACT_SYNC_SLOW, "took=took", false},
    {"removed member {peer} from cluster", FACT_REMOVED, NULL, false},
    {"removed member", FACT_REMOVED, "peer=removed-remote-peer-id", false},
    {"added member {peer} [{word}] to cluster", FACT_ADDED, NULL, false},
    {"added member", FACT_ADDED, "peer=added-peer-id word=added-peer-peer-urls", false},
    {"received terminated signal", FACT_STOPPED, NULL, false},
    {"received interrupt signal", FACT_STOPPED, NULL, false},
    {"received signal; shutting down", FACT_STOPPED, NULL, false},
    {"published {Name:{word} ", FACT_NAME, NULL, false},
    {"embed: name = {word}", FACT_NAME, NULL, false},
    {"etcdserver: name = {word}", FACT_NAME, NULL, false},
    {"starting an etcd server", FACT_BOOT, NULL, false},
    {"starting an etcd server", FACT_NAME, "word=name", false},
    {"starting an etcd server", FACT_VERSION, "word=etcd-version", false},
    {"starting an etcd server", FACT_HEARTBEAT, "took=heartbeat-interval", false},
    {"starting an etcd server", FACT_ELECTION, "took=election-timeout", false},
    {"starting an etcd server", FACT_PREVOTE, "word=pre-vote", false},
    {"etcd Version: {word}", FACT_VERSION, NULL, false},
    {"etcd Version: {word}", FACT_BOOT, NULL, false},
    {"server has already been initialized", FACT_BOOT, NULL, false},
    {"Running: \"", FACT_BOOT, NULL, false},
    {"failed to detect default host", FACT_BOOT, NULL, false},
    {"configuring peer listeners", FACT_BOOT, "host=listen-peer-urls", false},
    {"listening for peers on {host}", FACT_ADDRESS, NULL, false},
    {"embed: heartbeat = {took}", FACT_HEARTBEAT, NULL, false},
    {"embed: election = {took}", FACT_ELECTION, NULL, false},
    {"etcdserver: heartbeat = {took}", FACT_HEARTBEAT, NULL, false},
    {"etcdserver: election = {took}", FACT_ELECTION, NULL, false},
    {"starting member {peer} in cluster", FACT_SELF, NULL, false},
    {"starting local member", FACT_SELF, "peer=local-member-id", false},
    {NULL, FACT_COUNT, NULL, false},
};

/* A vote request from an older term counts as rejected; `old_term` is the request's term. */
static const struct log_text live_texts[] = {
    {"{node} [term: {term}] ignored a MsgVote message with lower term from {peer} "
     "[term: {old_term}]",
     FACT_REJECTED, NULL, false},
    {NULL, FACT_COUNT, NULL, false},
};

/* Returns the id of the member that logged the line, from the "local-member-id" that many JSON
 * lines have, or 0. */
static uint64_t parse_local_member_id(const char *line)
{
    static const char key[] = "\"local-member-id\":";
    const char *found = strstr(line, key);
    if (!found)
        return 0;
    found += strlen(key);
    return strtoull(found + strspn(found, " \""), NULL, 16);
}

/* Returns true if the server is not etcd 3.3 to 3.6. raftsim recognises the shutdown lines of only
 * those versions. If no version is logged, lines about peer connections are taken as proof of
 * etcd. */
static bool is_unknown_server(const struct logs *logs)
{
    if (logs->program->mark)
        return true;
    for (size_t i = 0; !*logs->version && i < logs->count; i++)
        if (logs->facts[i].kind == FACT_CONNECTED || logs->facts[i].kind == FACT_DISCONNECTED)
            return false;
    unsigned long minor =
        strncmp(logs->version, "3.", 2) == 0 ? strtoul(logs->version + 2, NULL, 10) : 0;
    return minor < 3 || minor > 6;
}

static const struct log_program programs[] = {
    {"k3s[", "k3s", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    {"/rancher/k3s/", "k3s", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    {"rke2[", "RKE2", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    {"/rancher/rke2/", "RKE2", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    /* Do not match the tag "dockerd": any container may log under it. */
    {" module=raft", "Docker Swarm", NS_PER_S, 10 * NS_PER_S, false},
    {"[component=\"embed etcd\"]", "DM's etcd", 100 * NS_PER_MS, NS_PER_S, false},
    {"pd-server[", "PD's etcd", 500 * NS_PER_MS, 3 * NS_PER_S, false},
    {"k0s[", "k0s", 100 * NS_PER_MS, NS_PER_S, false},
    {"microshift[", "MicroShift", 100 * NS_PER_MS, NS_PER_S, false},
    {"dgraph[", "Dgraph", 100 * NS_PER_MS, NS_PER_S, false},
    {"cockroach[", "CockroachDB", 500 * NS_PER_MS, 2 * NS_PER_S, false},
    /* These two marks show only PingCAP's line layout: [TIME] [INFO] [raft.go:923] ["TEXT"]
     * [KEY=VALUE]. Besides PD, TiDB Data Migration (DM) and Milvus use it too. */
    {"] [\"", "PD's etcd", 500 * NS_PER_MS, 3 * NS_PER_S, true},
    {"] [raft.go:", "PD's etcd", 500 * NS_PER_MS, 3 * NS_PER_S, true},
    {NULL, "etcd", 100 * NS_PER_MS, NS_PER_S, false},
};

static const char *const routine[] = {
    "TCP streaming connection with",
    "Running http and grpc server on single port",
    "simple token is not cryptographically signed",
    "flag is set; use",
    "is deprecated",
    "it isn't recommended to use default name",
    "The permission recommended is",
    "the recommended permission is",
    "this is strongly discouraged",
    "request stats",
    "server is likely overloaded",
    "failed to reach the peer",
    "Failed to detect schema version",
    "(raft: stopped)",
    "use of closed network connection",
    "mux: server closed",
    "http: Server closed",
    "cannot detect storage schema version",
    "since sending buffer is full",
    "'s sending buffer is full",
    "grpc: addrConn.createTransport failed",
    "failed to send watch response",
    "failed to receive watch request",
    "failed to receive lease keepalive request",
    "request timed out, possibly due to previous leader failure",
    NULL,
};

const struct log_format log_etcd = {
    .name = "etcd",
    .help = "etcd",
    .ids = IDS_HEXADECIMAL,
    .texts = texts,
    .live_texts = live_texts,
    .programs = programs,
    .routine = routine,
    /* Lines with this text are TiKV's, not etcd's. Before 3.0, TiKV logged the same messages as
     * etcd, for thousands of Raft groups. */
    .foreign_mark = "[region ",
    .silence_ns = 5 * NS_PER_S,
    .probe_ns = 5 * NS_PER_S,
    .checks_quorum = true,
    .forgets_peers = true,
    .prevote = "--pre-vote (etcd 3.4 and later)",
    .full_timeout = "--initial-election-tick-advance=false",
    .writer_of = parse_local_member_id,
    .may_hide_shutdown = is_unknown_server,
};
