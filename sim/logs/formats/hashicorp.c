/* The log format of Consul, Vault, Nomad and other programs that use hashicorp/raft.
 *
 * Members are identified by address. Most lines have no term, and inherit it from earlier lines. A
 * leader's log keeps labelling a promoted peer "Nonvoter" until that leader steps down. */
#include "sim/base/paths.h"
#include "sim/logs/logs.h"

static const struct log_text texts[] = {
    {"entering candidate state", FACT_CAMPAIGN, "node=node term=term", false},
    {"pre-vote successful, starting election", FACT_CANDIDATE, "term=term", false},
    {"pre-vote successful, starting election", FACT_QUORUM, "count=votesNeeded", true},
    {"pre-vote campaign failed", FACT_QUORUM, "count=votesNeeded", true},
    {"New leader elected: payload={peer}", FACT_ANNOUNCED, NULL, false},
    {"entering leader state", FACT_LEADER, "node=leader", false},
    {"election won", FACT_LEADER, "term=term", false},
    {"entering follower state", FACT_FOLLOWS, "node=follower peer=leader peer=leader-address",
     false},
    {"heartbeat timeout reached, starting election", FACT_LEADER_LOST,
     "old=last-leader old=last-leader-addr", false},
    {"Election timeout reached, restarting election", FACT_TIMEOUT, NULL, false},
    {"rejecting vote request since we have a leader", FACT_IGNORED, "peer=from old=leader", false},
    {"rejecting pre-vote request since we have a leader", FACT_IGNORED, "peer=from old=leader",
     true},
    {"rejecting vote request since our last term is greater", FACT_REJECTED,
     "peer=candidate log_term=last-term peer_term=last-candidate-term", false},
    {"rejecting vote request since our last index is greater", FACT_REJECTED,
     "peer=candidate log_index=last-index peer_last=last-candidate-index", false},
    {"rejecting pre-vote request since our last term is greater", FACT_REJECTED,
     "peer=candidate log_term=last-term peer_term=last-candidate-term", true},
    {"rejecting pre-vote request since our last index is greater", FACT_REJECTED,
     "peer=candidate log_index=last-index peer_last=last-candidate-index", true},
    {"pre-vote denied: from", FACT_REFUSAL, "term=term", true},
    {"failed to contact: server-id", FACT_UNANSWERED, "took=time", false},
    {"failed to contact quorum of nodes, stepping down", FACT_QUORUM_LOST, NULL, false},
    {"peer has newer term, stopping replication: peer=\"{{}oter {} {peer}}", FACT_HIGHER_TERM, NULL,
     false},
    {"failed to make requestVote RPC: target=\"{{}oter {} {peer}}", FACT_DISCONNECTED,
     "reason=error", false},
    {"failed to heartbeat to: peer={peer} ", FACT_DISCONNECTED, "reason=error", false},
    {"failed to appendEntries to: peer=\"{{}oter {} {peer}}", FACT_DISCONNECTED, "reason=error",
     false},
    {"pipelining replication: peer=\"{{}oter {} {peer}}", FACT_CONNECTED, NULL, false},
    {"rejecting vote request since node is not in configuration", FACT_DENIED,
     "peer=from because=not-member", false},
    {"rejecting pre-vote request since node is not in configuration", FACT_DENIED,
     "peer=from because=not-member", false},
    {"failed TLS handshake", FACT_DENIED, "refusal=error", false},
    {"failed to read byte: ", FACT_DENIED, "refusal=error", false},
    {"memberlist: failed to receive: {refusal}", FACT_DENIED, NULL, false},
    {"failed to join {host} {refusal}", FACT_JOIN_FAILED, NULL, false},
    {"Failed to join {host} {refusal}", FACT_JOIN_FAILED, NULL, false},
    {"failed to resolve {host} {refusal}", FACT_JOIN_FAILED, NULL, false},
    {"Failed to resolve {host} {refusal}", FACT_JOIN_FAILED, NULL, false},
    {"failed to confirm peer status", FACT_JOIN_FAILED, "host=peer refusal=error", false},
    {"serf: EventMemberJoin: {word} {host}", FACT_JOINED, NULL, false},
    {"no known peers, aborting election", FACT_NO_VOTER, NULL, false},
    {"not part of stable configuration, aborting election", FACT_NO_VOTER, NULL, false},
    {"not part of a stable configuration or a non-voter", FACT_NO_VOTER, NULL, false},
    {"No cluster leader", FACT_NO_LEADER, NULL, false},
    {"initial configuration: ", FACT_START, "count=index", false},
    {"{Suffrage:Voter ID:{} Address:{peer}}", FACT_VOTER, NULL, false},
    {"updating configuration: ", FACT_VOTERS, NULL, false},
    {"agent.server: shutting down server", FACT_STOPPED, NULL, false},
    {"consul: shutting down server", FACT_STOPPED, NULL, false},
    {"nomad: shutting down server", FACT_STOPPED, NULL, false},
    {"nomad: server starting leave", FACT_STOPPED, NULL, false},
    {"agent: Gracefully shutting down agent", FACT_STOPPED, NULL, false},
    {"error starting agent", FACT_FATAL, "reason=error", false},
    {"Error starting agent", FACT_FATAL, "reason=error", false},
    {"Error initializing listener of type {reason}", FACT_FATAL, NULL, false},
    {"agent: Starting Nomad agent", FACT_BOOT, NULL, false},
    {"agent: Starting Consul agent", FACT_BOOT, NULL, false},
    {"core: marked as sealed", FACT_STOPPED, NULL, false},
    {"core: attempting to join possible raft leader", FACT_JOINS, NULL, false},
    {"core: root token generated", FACT_INITIALIZED, NULL, false},

    /* Versions before 2019 write plain sentences instead of key=value fields, and their timestamps
     * have only whole seconds. */
    {"Node at {node} [Candidate] entering Candidate state in term {term}", FACT_CANDIDATE, NULL,
     false},
    {"Node at {node} [Candidate] entering Candidate state", FACT_TIMEOUT, NULL, false},
    {"Node at {node} [Leader] entering Leader state", FACT_LEADER, NULL, false},
    {"Node at {node} [Follower] entering Follower state (Leader: \"{peer}\")", FACT_FOLLOWS, NULL,
     false},
    {"Node at {node} [Follower] entering Follower state", FACT_FOLLOWER, NULL, false},
    {"Heartbeat timeout reached, starting election", FACT_TIMEOUT, NULL, false},
    {"Heartbeat timeout from \"\" reached, starting election", FACT_TIMEOUT, NULL, false},
    {"raft: Election won.", FACT_LEADER, NULL, false},
    {"Failed to contact quorum of nodes, stepping down", FACT_QUORUM_LOST, NULL, false},
    {"Heartbeat timeout from \"{old}\" reached, starting election", FACT_LEADER_LOST, NULL, false},
    {"Failed to make RequestVote RPC to {{}oter {} {peer}}: {reason}", FACT_DISCONNECTED, NULL,
     false},
    {"Failed to make RequestVote RPC to {peer}: {reason}", FACT_DISCONNECTED, NULL, false},
    {"Failed to heartbeat to {peer}: {reason}", FACT_DISCONNECTED, NULL, false},
    {"Failed to contact {} in {took}", FACT_UNANSWERED, NULL, false},
    {"raft: peer {peer} has newer term, stopping replication", FACT_HIGHER_TERM, NULL, false},
    {"raft: peer {{}oter {} {peer}} has newer term, stopping", FACT_HIGHER_TERM, NULL, false},
    {"and no known peers. Aborting election", FACT_NO_VOTER, NULL, false},
    {"consul: New leader elected: {peer}", FACT_ANNOUNCED, NULL, false},
    {"Rejecting vote request from {peer} since we have a leader", FACT_IGNORED, NULL, false},
    {NULL, FACT_COUNT, NULL, false},
};

/* Patterns for `raftsim live`, which runs real servers; most of these lines appear only at debug
 * level. Vote replies name the voter by its id, not its address. */
static const struct log_text live_texts[] = {
    {"raft: asking for vote: term={term}", FACT_ASKED, NULL, false},
    {"raft: vote granted: from={peer} term={term}", FACT_GRANT, NULL, false},
    {"pre-vote granted: from={peer} term={term}", FACT_GRANT, NULL, true},
    {"pre-vote denied: from={peer} term={term}", FACT_REFUSAL, NULL, true},
    {"raft: starting leadership transfer", FACT_TRANSFER, NULL, false},
    {"election won: term={term}", FACT_LEADER, NULL, false},
    {"duplicate requestVote for same term: term={term}", FACT_REJECTED, NULL, false},
    {"received a requestVote with a newer term", FACT_FOLLOWER, NULL, false},
    {"newer term discovered, fallback to follower", FACT_FOLLOWER, "term=term", false},
    {"found newer term, falling back to follower", FACT_FOLLOWER, "term=term", false},
    {NULL, FACT_COUNT, NULL, false},
};

/* Infers the election timeout from a leader's first warning about a silent follower, or returns 0.
 * The leader warns when its lease expires, after half an election timeout. The timeout is assumed
 * to be a whole number of seconds, as the Raft multiplier setting makes it. */
static uint64_t infer_election_timeout(uint64_t silent_ns)
{
    enum { LATE_MS = 20, MULTIPLIER_MAX = 10 };
    uint64_t multiplier = silent_ns / (NS_PER_S / 2);
    bool on_time = silent_ns % (NS_PER_S / 2) <= LATE_MS * NS_PER_MS;
    return on_time && multiplier <= MULTIPLIER_MAX ? multiplier * NS_PER_S : 0;
}

/* Marks the lines about connections that only a leader logs. */
static void mark_leader_only_lines(struct logs *logs)
{
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        fact->by_leader |= starts_with(fact->text, "failed to appendEntries") ||
                           starts_with(fact->text, "failed to heartbeat") ||
                           starts_with(fact->text, "Failed to heartbeat") ||
                           starts_with(fact->text, "pipelining replication");
}

/* Returns true if the program is not Nomad, Vault or Consul. Its shutdown would then go unnoticed,
 * because the library itself logs none. */
static bool is_unknown_program(const struct logs *logs)
{
    return !logs->program->mark;
}

static const struct log_program programs[] = {
    {"nomad.raft: ", "Nomad", 100 * NS_PER_MS, NS_PER_S, false},
    {"storage.raft: ", "Vault", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    {"agent.server.raft: ", "Consul", 500 * NS_PER_MS, 5 * NS_PER_S, false},
    {NULL, "hashicorp/raft", 500 * NS_PER_MS, 5 * NS_PER_S, false},
};

static const char *const routine[] = {
    "Check is now critical",
    "Check is now warning",
    "Check socket connection failed",
    "Check missed TTL",
    "mTLS is not configured",
    "no enabled schedulers",
    "Bootstrap mode enabled",
    "bootstrap_expect > 0",
    "bootstrap = true: do not enable",
    "is deprecated",
    "failed retrieving server health",
    "error getting server health",
    "Error when computing next state",
    "failed to get previous log",
    "appendEntries rejected, sending older logs",
    "clearing log suffix",
    "memberlist: Refuting ",
    "serf: Shutdown without a Leave",
    "Failed to re-join any previously known node",
    "rpc error: stream closed",
    "transport shutdown",
    "leadership lost while committing log",
    "connection reset by peer\"",
    "no `api_addr` value specified",
    NULL,
};

const struct log_format log_hashicorp = {
    .name = "hashicorp",
    .help = "Consul, Vault and Nomad (hashicorp/raft)",
    .ids = IDS_NAMES,
    .texts = texts,
    .live_texts = live_texts,
    .programs = programs,
    .routine = routine,
    .name_prefix = "Node at ",
    .uses_hclog = true,
    .many_texts = true,
    .lists_voters_apart = true,
    .terms_before = true,
    .omits_writer = true,
    .hides_votes = true,
    .hides_following = true,
    .silence_ns = 10 * NS_PER_S,
    .checks_quorum = true,
    .polls_heartbeats = true,
    .dials_to_vote = true,
    .prevote = "a version that has pre-vote (hashicorp/raft 1.7, Consul 1.20.2, Nomad 1.9)",
    .login_refused = "the gossip keys differ",
    .election_by_silence = infer_election_timeout,
    .refine = mark_leader_only_lines,
    .may_hide_shutdown = is_unknown_program,
};
