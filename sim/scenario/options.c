#include "sim/scenario/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/backends/ability.h"
#include "sim/base/quantity.h"
#include "sim/base/str.h"

/* Timers are given in ticks or as ranges of time, never both ways at once. WAY_EITHER is a timer
 * that suits both ways, WAY_ANY an option that is no timer. */
enum way { WAY_ANY, WAY_EITHER, WAY_TICKS, WAY_RANGES };

/* What happens to a scenario that sets an option which its flavor lacks. */
enum response { REFUSED, FALLS_BACK, IGNORED };

struct option {
    struct field field;
    enum way way;
    /* The value is stored in one member of struct node_options, unless `apply` does more. */
    struct {
        size_t offset, size;
        void (*apply)(struct node_options *options, const struct option_change *change);
    } target;
    struct {
        uint32_t flavors; /* that lack the option: a bit for each enum flavor */
        enum response response;
        /* Do the options have a value that those flavors lack? NULL: the member is not 0. */
        bool (*is_set)(const struct node_options *options);
    } lack;
};

enum { TICKS_MAX = 1000000, BACKOFF_MAX = 16, INFLIGHT_MAX = 1000000 };

/* A preset's leader may write first; who asks for the opposite gets it. */
static void apply_async_storage(struct node_options *options, const struct option_change *change)
{
    options->raft.async_storage = change->bits;
    options->raft.leader_writes_first &= !change->bits;
}

static void apply_election_ticks(struct node_options *options, const struct option_change *change)
{
    options->raft.election_base = options->raft.election_min = change->bits;
    options->raft.election_max = 2 * change->bits - 1;
}

static void apply_max_election_ticks(struct node_options *options,
                                     const struct option_change *change)
{
    options->raft.election_max = change->bits - 1;
}

/* KRaft's check quorum lasts one and a half fetch timeouts. */
static void apply_election_timeout(struct node_options *options, const struct option_change *change)
{
    if (options->raft.protocol != RAFT_ORDINARY && change->bits == change->high)
        options->raft.quorum_timeout = change->bits + change->bits / 2;
    options->raft.election_base = options->raft.election_min = change->bits;
    options->raft.election_max = change->high;
}

/* Given in time even where timers are ticks: a table of options knows no "ticks or time". */
static void apply_candidate_timeout(struct node_options *options,
                                    const struct option_change *change)
{
    uint64_t unit = timer_unit_ns(&options->raft);
    options->raft.candidate_min = change->bits / unit;
    options->raft.candidate_max = change->high / unit;
}

static void apply_vote_timeout(struct node_options *options, const struct option_change *change)
{
    options->raft.vote_timeout_ns = (struct raft_range){change->bits, change->high};
}

static void apply_newer_log_timeout(struct node_options *options,
                                    const struct option_change *change)
{
    options->raft.newer_log_timeout_ns = (struct raft_range){change->bits, change->high};
}

static void apply_quorum_timeout(struct node_options *options, const struct option_change *change)
{
    options->raft.quorum_timeout = change->bits / timer_unit_ns(&options->raft);
}

static void apply_step_down(struct node_options *options, const struct option_change *change)
{
    options->raft.step_down_on_removal = change->bits;
    options->raft.step_down_given = true;
}

/* high: given; else it is drawn. */
static void apply_tick_phase(struct node_options *options, const struct option_change *change)
{
    options->tick_phase_ns = change->bits;
    options->tick_phase_given = change->high;
}

static void set_fault(struct host_options *host, enum host_fault fault, bool on)
{
    uint32_t bit = UINT32_C(1) << fault;
    host->faults = on ? host->faults | bit : host->faults & ~bit;
}

#define X(id, key, help)                                                                           \
    static void apply_##id(struct node_options *options, const struct option_change *change)       \
    {                                                                                              \
        set_fault(&options->host, HOST_##id, change->bits);                                        \
    }
HOST_FAULTS(X)
#undef X

/* The option stands for an old hashicorp/raft, and a Vault of that age has no longer first timeout.
 */
static void apply_peer_backoff(struct node_options *options, const struct option_change *change)
{
    options->host.retry_min_ns = change->bits;
    options->host.retry_max_ns = change->high;
    options->host.restart_factor = 0;
}

static void apply_followers(struct node_options *options, const struct option_change *change)
{
    options->host.refuses = change->bits == 1;
    options->host.proxies = change->bits == 2;
}

static void apply_rejoin(struct node_options *options, const struct option_change *change)
{
    options->host.stays_out = !change->bits;
}

static void apply_exit_on_removal(struct node_options *options, const struct option_change *change)
{
    options->host.exits = true;
    options->host.exit_ns = change->bits;
}

static void apply_snapshot(struct node_options *options, const struct option_change *change)
{
    must(change->high < SNAPSHOT_KEYS);
    memcpy((char *)&options->host.snapshot + snapshot_fields[change->high].offset, &change->bits,
           sizeof change->bits);
}

static bool has_vote_timeout(const struct node_options *options)
{
    return options->raft.vote_timeout_ns.max > 0;
}

static bool has_newer_log_timeout(const struct node_options *options)
{
    return options->raft.newer_log_timeout_ns.max > 0;
}

static bool has_ticks(const struct node_options *options)
{
    return options->raft.tick_ns > 0;
}

static bool has_library_flavor(const struct node_options *options)
{
    return options->raft.flavor != RAFT_PAPER;
}

/* KRaft refuses until the timeout from Kafka 4.0 on, and has no setting for it. */
static bool refuses_unlike_kraft(const struct node_options *options)
{
    return options->raft.refuse_until_timeout != (options->raft.protocol > RAFT_KRAFT_3_9);
}

static bool leads_after_removal(const struct node_options *options)
{
    return !raft_steps_down(&options->raft);
}

static bool has_async_storage(const struct node_options *options)
{
    return options->raft.async_storage;
}

static bool has_peer_backoff(const struct node_options *options)
{
    return options->host.retry_max_ns > 0;
}

static bool stays_out(const struct node_options *options)
{
    return options->host.stays_out;
}

static bool forwards_commands(const struct node_options *options)
{
    return !options->host.refuses;
}

static const char *const flavors[] = {[RAFT_ETCD] = "etcd",
                                      [RAFT_RAFT_RS] = "raft-rs",
                                      [RAFT_PAPER] = "paper",
                                      [RAFT_PAPER + 1] = NULL};
static const char *const protocols[] = {
    [RAFT_ORDINARY] = "raft",       [RAFT_KRAFT_3_9] = "kraft-3.9", [RAFT_KRAFT_4_0] = "kraft-4.0",
    [RAFT_KRAFT_4_1] = "kraft-4.1", [RAFT_KRAFT_4_3] = "kraft-4.3", [RAFT_KRAFT_4_3 + 1] = NULL};
static const char *const election_timers[] = {[RAFT_TIMER_RESTART] = "restart",
                                              [RAFT_TIMER_POLL] = "poll",
                                              [RAFT_TIMER_POLL_WHOLE] = "poll-whole",
                                              [RAFT_TIMER_POLL_WHOLE + 1] = NULL};
static const char *const self_votes[] = {"at-once", "durable", NULL};
static const char *const reads[] = {[RAFT_READ_INDEX] = "index",
                                    [RAFT_READ_LEASE] = "lease",
                                    [RAFT_READ_LOCAL] = "local",
                                    [RAFT_READ_LOCAL + 1] = NULL};
static const char *const missed_ticks[] = {"skip", "burst", NULL};
static const char *const timer_clocks[] = {"wall", "monotonic", NULL};
static const char *const successors[] = {"longest-log", "longest-connected", NULL};
static const char *const log_stores[] = {"wal", "boltdb", NULL};
static const char *const fallbacks[] = {[RAFT_FALLBACK_WAIT] = "wait",
                                        [RAFT_FALLBACK_CATCH_UP] = "catch-up",
                                        [RAFT_FALLBACK_STAND_IN] = "stand-in",
                                        NULL};
static const char *const followers[] = {"forward", "refuse", "proxy", NULL};
const char *const sync_blocks_names[] = {[SYNC_BLOCKS_WRITES] = "writes",
                                         [SYNC_BLOCKS_LOOP] = "loop",
                                         [SYNC_BLOCKS_NODE] = "node",
                                         NULL};

/* A target is in parentheses, so that it passes through the macros of rows as one argument. */
/* clang-format off */
#define MEMBER(name) \
    (.offset = offsetof(struct node_options, name), .size = sizeof ((struct node_options *)0)->name)
#define APPLY(function) (.apply = function)
#define BRACED(...) {__VA_ARGS__}
#define ROW_OF(timers, how, ...) {.way = timers, .target = BRACED how, __VA_ARGS__}
/* Which flavors lack a row's option. Each takes the row's `is_set`. */
#define NOT_IN_KRAFT(is_set) .lack = {1U << FLAVOR_KRAFT, FALLS_BACK, is_set}
#define IGNORED_BY(flavor, is_set) .lack = {1U << (flavor), IGNORED, is_set}
#define ONLY_IN(flavor, is_set) .lack = {~(1U << (flavor)), REFUSED, is_set}
/* clang-format on */
#define VALUE(key, what, way, how, ...)                                                            \
    ROW_OF(way, how, .field.name = key, .field.kind = what, .field.help = __VA_ARGS__)
#define TICKS(key, how, ...)                                                                       \
    VALUE(key, FIELD_COUNT, WAY_TICKS, how, __VA_ARGS__, .field.low = 1, .field.high = TICKS_MAX,  \
          NOT_IN_KRAFT(has_ticks))
#define SWITCH(key, how, ...) VALUE(key, FIELD_BOOL, WAY_ANY, how, __VA_ARGS__)
#define CHOICE(key, list, how, ...)                                                                \
    VALUE(key, FIELD_CHOICE, WAY_ANY, how, __VA_ARGS__, .field.choices = list)
#define LIMIT(key, most, how, ...)                                                                 \
    VALUE(key, FIELD_COUNT, WAY_ANY, how, __VA_ARGS__, .field.high = most)
#define SPECIAL(key, how, ...)                                                                     \
    VALUE(key, FIELD_SPECIAL, WAY_ANY, how, __VA_ARGS__, .field.schema = key)

/* What exercises the options. */
static const struct exercise leader_loss = {
    "a crash of the leader (the active controller in KRaft)", "outage.count startup.total_ms"};
static const struct exercise split_vote = {"a leader crash followed by a split vote", NULL};
static const struct exercise rejoining = {"a follower that is isolated and comes back", NULL};
static const struct exercise leader_cut_off = {"a leader that is isolated from its followers",
                                               NULL};
static const struct exercise removal = {"the removal of the leader (remove-node)", NULL};
static const struct exercise two_changes = {"two overlapping membership changes", NULL};
static const struct exercise reading = {"a client that reads while the leader is isolated", NULL};
static const struct exercise slow_disk = {"a slow or stalled disk", NULL};
static const struct exercise backlog = {"a follower that restarts after it has missed many entries",
                                        NULL};
static const struct exercise pausing = {"a paused node", NULL};
static const struct exercise clock_jump = {"a clock jump", NULL};
static const struct exercise restarting = {"a node restart", NULL};
static const struct exercise stopping = {"a graceful stop of the leader", NULL};
static const struct exercise dead_nodes = {"nodes that crash and stay down for a long time", NULL};
static const struct exercise asking = {"a leader crash while a client waits for replies", NULL};
static const struct exercise snapshots = {
    "a follower that falls far enough behind to need a snapshot, with cluster.raft.snapshot.size "
    "or restore set",
    "snapshots.catch_up_ms"};

static const struct option options_table[] = {
    CHOICE("flavor", flavors, MEMBER(raft.flavor),
           "the Raft implementation whose behaviour is simulated",
           NOT_IN_KRAFT(has_library_flavor)),
    CHOICE("protocol", protocols, MEMBER(raft.protocol),
           "standard Raft, or the fetch-based KRaft protocol of the given Kafka version. With "
           "KRaft, election_timeout is the fetch timeout, and heartbeat is how often an idle "
           "leader writes a no-op record; default: raft"),
    VALUE("tick", FIELD_DURATION, WAY_TICKS, MEMBER(raft.tick_ns),
          "length of one timer tick, such as 100ms", .field.exercise = &leader_loss,
          NOT_IN_KRAFT(has_ticks)),
    TICKS("election_ticks", APPLY(apply_election_ticks),
          "base election timeout in ticks (E). Each timeout is random, from E to 2E - 1 ticks. "
          "Leases and quorum checks use E",
          .field.exercise = &leader_loss),
    TICKS("min_election_ticks", MEMBER(raft.election_min),
          "minimum election timeout in ticks; default: election_ticks",
          .field.exercise = &leader_loss),
    TICKS("max_election_ticks", APPLY(apply_max_election_ticks),
          "the election timeout is always shorter than this many ticks; default: twice "
          "election_ticks",
          .field.exercise = &leader_loss),
    TICKS("heartbeat_ticks", MEMBER(raft.heartbeat), "ticks between a leader's heartbeats"),
    VALUE("election_timeout", FIELD_RANGE, WAY_RANGES, APPLY(apply_election_timeout),
          "range of the random election timeout, as [min, max] inclusive. Leases and quorum checks "
          "use min",
          .field.exercise = &leader_loss),
    VALUE(
        "heartbeat", FIELD_DURATION, WAY_RANGES, MEMBER(raft.heartbeat),
        "time between a leader's heartbeats. With separate_heartbeats, this is the mean time from "
        "an append to the next empty one, which varies by a third"),
    VALUE("candidate_timeout", FIELD_RANGE, WAY_EITHER, APPLY(apply_candidate_timeout),
          "a separate election timeout for candidates, as [min, max]. If \"tick\" is set, both "
          "must be multiples of it",
          .field.exercise = &leader_loss),
    VALUE("vote_timeout", FIELD_RANGE, WAY_ANY, APPLY(apply_vote_timeout),
          "how long a candidate waits for votes, as [min, max]; candidate_timeout then applies "
          "only to pre-votes (RabbitMQ). A retry skips the pre-vote, and can wait longer than max: "
          "up to min plus the minimum candidate_timeout (or election_timeout). [\"0s\", \"0s\"] "
          "turns it off",
          .field.exercise = &split_vote, NOT_IN_KRAFT(has_vote_timeout)),
    VALUE("newer_log_timeout", FIELD_RANGE, WAY_ANY, APPLY(apply_newer_log_timeout),
          "a follower that rejects a vote because its own log is newer campaigns after this "
          "timeout, as [min, max] (NATS). [\"0s\", \"0s\"] turns it off",
          .field.exercise = &rejoining, NOT_IN_KRAFT(has_newer_log_timeout)),
    CHOICE("election_timer", election_timers, MEMBER(raft.election_timer),
           "how followers time out. With \"restart\", each message from the leader resets the "
           "timer. With \"poll\", the timer keeps running; when it fires, the follower campaigns "
           "if the leader has been silent for the minimum timeout (hashicorp/raft). \"poll-whole\" "
           "requires silence for the whole timeout (Ratis); default: restart",
           .field.exercise = &leader_loss, NOT_IN_KRAFT(NULL)),
    VALUE("timeout_grain", FIELD_DURATION, WAY_RANGES, MEMBER(raft.grain),
          "timeouts are rounded to the nearest multiple of this, such as 1ms; default: 1ns",
          .field.exercise = &split_vote, NOT_IN_KRAFT(NULL)),
    LIMIT("backoff", BACKOFF_MAX, MEMBER(raft.backoff),
          "maximum number of times that a candidate doubles its timeout range, once per failed "
          "term; 0 disables backoff",
          .field.exercise = &split_vote, NOT_IN_KRAFT(NULL)),
    SWITCH("pre_vote", MEMBER(raft.pre_vote),
           "a node checks that it could win an election before it starts a new term",
           .field.exercise = &rejoining),
    SWITCH("pre_vote_ignores_log", MEMBER(raft.pre_vote_ignores_log),
           "voters grant a pre-vote without comparing logs, so a node that is behind can begin a "
           "term that it cannot win (NuRaft)",
           .field.exercise = &rejoining, NOT_IN_KRAFT(NULL)),
    SWITCH("term_restarts_timer", MEMBER(raft.term_restarts_timer),
           "a follower restarts its election timer whenever it sees a newer term, even if it "
           "rejects the vote (NuRaft). The flavors etcd and raft-rs always do",
           .field.exercise = &rejoining, .lack = {~(1U << FLAVOR_PAPER), IGNORED, NULL}),
    SWITCH("check_quorum", MEMBER(raft.check_quorum),
           "a leader steps down if it cannot reach a quorum, and voters reject candidates while "
           "they hear from a leader",
           .field.exercise = &leader_cut_off, NOT_IN_KRAFT(NULL)),
    VALUE("quorum_timeout", FIELD_DURATION, WAY_EITHER, APPLY(apply_quorum_timeout),
          "a leader steps down if it has not heard from a quorum for this long. Unlike "
          "check_quorum, this does not make voters reject candidates; default: never",
          .field.exercise = &leader_cut_off),
    SWITCH("sticky", MEMBER(raft.sticky),
           "voters reject candidates while they hear from a leader, even without check_quorum",
           .field.exercise = &rejoining, NOT_IN_KRAFT(NULL)),
    SWITCH("refuse_until_timeout", MEMBER(raft.refuse_until_timeout),
           "a voter that rejects candidates while it hears from a leader does so until its own "
           "random election timeout expires, instead of the minimum timeout (hashicorp/raft, "
           "dqlite, NuRaft, Kafka 4)",
           .field.exercise = &rejoining, NOT_IN_KRAFT(refuses_unlike_kraft)),
    SWITCH("votes_for_own_leader", MEMBER(raft.votes_for_own_leader),
           "a voter that rejects other candidates can still vote for its current leader "
           "(hashicorp/raft)",
           .field.exercise = &leader_cut_off, NOT_IN_KRAFT(NULL)),
    SWITCH("stale_log_waits", MEMBER(raft.stale_log_waits),
           "a candidate that a voter with a newer log rejects delays its next campaign by twice "
           "its maximum timeout (openraft)",
           .field.exercise = &rejoining, NOT_IN_KRAFT(NULL)),
    SWITCH("candidates_refuse", MEMBER(raft.candidates_refuse),
           "a candidate that gets a vote request for a higher term steps down, but does not grant "
           "the vote (a common bug)",
           .field.exercise = &split_vote, NOT_IN_KRAFT(NULL)),
    VALUE("priority", FIELD_INTEGER, WAY_ANY, MEMBER(raft.priority),
          "election priority. A voter rejects candidates with a lower priority, unless their log "
          "is longer",
          .field.exercise = &split_vote, ONLY_IN(FLAVOR_RAFT_RS, NULL)),
    SWITCH("step_down_on_removal", APPLY(apply_step_down),
           "a removed or demoted leader steps down; default: true for the \"paper\" flavor and "
           "KRaft, otherwise false",
           .field.exercise = &removal, IGNORED_BY(FLAVOR_KRAFT, leads_after_removal)),
    SWITCH("unchecked_changes", MEMBER(raft.unchecked_changes),
           "a leader accepts a membership change while another is still in progress",
           .field.exercise = &two_changes, NOT_IN_KRAFT(NULL)),
    CHOICE("read", reads, MEMBER(raft.read),
           "how reads are served. With \"index\", the leader confirms its leadership with a "
           "quorum. With \"lease\", it relies on check_quorum. With \"local\", any node replies "
           "from its own state; default: index",
           .field.exercise = &reading, NOT_IN_KRAFT(NULL)),
    VALUE("read_lease", FIELD_DURATION, WAY_ANY, MEMBER(raft.read_lease_ns),
          "how long the leader may serve lease reads, counted from when it sent the last heartbeat "
          "that a quorum answered, as in "
          "TiKV; default: no limit, as in etcd",
          .field.exercise = &reading, NOT_IN_KRAFT(NULL)),
    SWITCH("async_storage", APPLY(apply_async_storage),
           "disk writes are asynchronous, so only votes and acknowledgements wait for them",
           .field.exercise = &slow_disk, NOT_IN_KRAFT(has_async_storage)),
    CHOICE("self_vote", self_votes, MEMBER(raft.self_vote_durable),
           "whether a candidate counts its own vote immediately, or only once the vote is on disk",
           .field.exercise = &slow_disk, NOT_IN_KRAFT(NULL)),
    SWITCH("leader_writes_first", MEMBER(raft.leader_writes_first),
           "a leader writes entries to disk before it sends them, instead of in parallel",
           .field.exercise = &slow_disk, NOT_IN_KRAFT(NULL)),
    SWITCH(
        "separate_heartbeats", MEMBER(raft.separate_heartbeats),
        "a leader sends heartbeats separately from appends, and followers reply even while they "
        "write entries (hashicorp/raft). The etcd and raft-rs flavors always send them separately",
        .field.exercise = &slow_disk, NOT_IN_KRAFT(NULL)),
    CHOICE("log_store", log_stores, MEMBER(host.boltdb),
           "how the log is stored. \"wal\" needs one sync per write. \"boltdb\" needs two syncs "
           "for entries, two for a new term and four for a vote; default: wal",
           .field.exercise = &slow_disk),
    VALUE("batch_interval", FIELD_DURATION, WAY_ANY, MEMBER(host.batch_interval_ns),
          "time between commits of the state machine's database (etcd). If a commit's two syncs "
          "take over 25 ms, they block applies and reads; default: 0s (no database)",
          .field.exercise = &slow_disk),
    SWITCH("apply_syncs", MEMBER(host.apply_syncs),
           "each batch of entries is committed to a database before clients get replies (Vault). "
           "A commit takes two syncs; overrides batch_interval",
           .field.exercise = &slow_disk),
    SWITCH("applies_between_writes", MEMBER(host.applies_between_writes),
           "a leader applies no entries during a write to its log that takes over 25 ms "
           "(hashicorp/raft)",
           .field.exercise = &slow_disk),
    LIMIT("max_inflight", INFLIGHT_MAX, MEMBER(raft.inflight_max),
          "maximum number of unacknowledged appends per follower; 0 means no limit",
          .field.exercise = &backlog, NOT_IN_KRAFT(NULL)),
    LIMIT(
        "max_inflight_entries", INFLIGHT_MAX, MEMBER(raft.inflight_entries_max),
        "maximum number of unacknowledged entries per follower, in all appends together (cowsql); "
        "0 means no limit",
        .field.exercise = &backlog, NOT_IN_KRAFT(NULL)),
    LIMIT(
        "max_entries", INFLIGHT_MAX, MEMBER(raft.entries_max),
        "maximum number of entries per append; replaces the preset's limit. 0 means no limit, but "
        "over tcp, etcd's connections still cap an append at 1 MiB, and those of hashicorp and "
        "vault at 64 entries",
        .field.exercise = &backlog),
    SPECIAL("tick_phase", APPLY(apply_tick_phase),
            "offset of the node's ticks within the tick interval, as a duration or \"random\"",
            NOT_IN_KRAFT(has_ticks)),
    CHOICE("missed_ticks", missed_ticks, MEMBER(burst),
           "whether ticks missed during a pause are skipped or delivered in a burst",
           .field.exercise = &pausing, NOT_IN_KRAFT(has_ticks)),
    CHOICE("sync_blocks", sync_blocks_names, MEMBER(host.sync_blocks),
           "what a pending disk write blocks, unless disk.blocks is set. \"writes\" blocks only "
           "work that depends on the write, \"loop\" also blocks ticks and outgoing messages "
           "(etcd), and \"node\" blocks everything; default: writes",
           .field.exercise = &slow_disk),
    CHOICE("timer_clock", timer_clocks, MEMBER(host.monotonic),
           "the clock that timers use. clock-jump affects the \"wall\" clock, but not the "
           "\"monotonic\" clock; default: wall",
           .field.exercise = &clock_jump),
    SWITCH(
        "skip_first_ticks", MEMBER(host.skip_first_ticks),
        "shortens the first election timeout after startup (etcd). A node fast-forwards all but 2 "
        "of its election_ticks once two peers are connected, or all but 1 if it is the only member",
        .field.exercise = &restarting, NOT_IN_KRAFT(has_ticks)),
    VALUE("peer_backoff", FIELD_RANGE, WAY_ANY, APPLY(apply_peer_backoff),
          "how long a leader waits before it retries an unreachable peer, as [min, max]. The wait "
          "doubles each time (hashicorp/raft before 1.3.10); default: the connection's own "
          "backoff, if any",
          .field.exercise = &rejoining, NOT_IN_KRAFT(has_peer_backoff)),
    SWITCH(
        "blocking_sends", MEMBER(host.blocking_sends),
        "one task sends to all peers and waits for each (Chronik 2.2.3). A silent peer blocks it "
        "for up to 5 s per dial and 10 s per call, but a refused connection does not",
        .field.exercise = &pausing),
    LIMIT("restart_timeout_factor", 3, MEMBER(host.restart_factor),
          "multiplies the first election timeout after a restart (Vault uses 3). The node picks "
          "two random timeouts and multiplies the shorter one. This has no effect with "
          "peer_backoff; default: a normal timeout",
          .field.exercise = &restarting),
    SWITCH("restore_blocks", MEMBER(host.restore_blocks),
           "a follower acknowledges a snapshot only after restoring it, and gets no entries until "
           "then (hashicorp/raft)",
           .field.exercise = &snapshots),
    SWITCH("stop_hands_over", MEMBER(host.hands_over),
           "on SIGTERM a leader transfers its leadership before it exits (etcd)",
           .field.exercise = &stopping),
    CHOICE("hand_over_to", successors, MEMBER(host.hands_to_oldest),
           "how stop_hands_over chooses the next leader. \"longest-log\" picks the most up-to-date "
           "voter. \"longest-connected\" picks the voter with the oldest connection, even if it "
           "has been silent for up to 5 s (etcd); default: longest-log",
           .field.exercise = &stopping, IGNORED_BY(FLAVOR_KRAFT, NULL)),
    VALUE("hand_over_after", FIELD_DURATION, WAY_ANY, MEMBER(host.parting_ns),
          "with stop_hands_over, how long a leader waits after SIGTERM before it transfers "
          "leadership (Vault); default: 0s",
          .field.exercise = &stopping),
    SWITCH("stop_refuses_clients", MEMBER(host.closes_clients),
           "on SIGTERM a node closes its client port before it transfers leadership (etcd, Vault)",
           .field.exercise = &stopping),
    SWITCH("stop_leaves", MEMBER(host.leaves),
           "on SIGTERM a node leaves the cluster, and waits up to 5 s for its removal before it "
           "exits (Consul's and Nomad's leave_on_terminate)",
           .field.exercise = &stopping, NOT_IN_KRAFT(NULL)),
    VALUE("remove_dead_after", FIELD_DURATION, WAY_ANY, MEMBER(host.dead_after_ns),
          "the leader removes members that have been down or cut off for this long (autopilot's "
          "cleanup_dead_servers). It checks every 10 s and removes fewer than half of the voters; "
          "default: 0s (never)",
          .field.exercise = &dead_nodes, NOT_IN_KRAFT(NULL)),
    LIMIT("min_voters", RAFT_VOTERS_MAX, MEMBER(host.min_voters),
          "minimum number of voters that remove_dead_after keeps (autopilot's min_quorum); "
          "default: 0",
          .field.exercise = &dead_nodes, IGNORED_BY(FLAVOR_KRAFT, NULL)),
    SWITCH("rejoin", APPLY(apply_rejoin),
           "a node that left or was removed as dead is added again when it returns, and becomes a "
           "voter after 10 to 20 s (Consul, Nomad); default: true",
           .field.exercise = &dead_nodes, IGNORED_BY(FLAVOR_KRAFT, stays_out)),
    LIMIT("target_voters", RAFT_VOTERS_MAX, MEMBER(host.target_voters),
          "only this many nodes vote, and the others are stand-bys. Every 30 s the leader promotes "
          "a stand-by in place of each unreachable voter (dqlite); default: 0 (off)",
          .field.exercise = &dead_nodes, NOT_IN_KRAFT(NULL)),
    VALUE("exit_on_removal", FIELD_DURATION, WAY_ANY, APPLY(apply_exit_on_removal),
          "a node exits this long after it learns of its removal (etcd: 100ms); default: the node "
          "keeps running",
          .field.exercise = &removal),
    CHOICE("followers", followers, APPLY(apply_followers),
           "how a follower handles a command from a client that waits for the reply. This applies "
           "to clients with \"at\", \"timeout\" or \"one_at_a_time\". \"forward\" sends the "
           "command to the leader, \"proxy\" also relays the leader's reply, and \"refuse\" "
           "redirects the client to the leader; default: forward",
           .field.exercise = &asking, NOT_IN_KRAFT(forwards_commands)),
    VALUE("request_timeout", FIELD_DURATION, WAY_ANY, MEMBER(host.request_ns),
          "a node fails a client's command if it is not applied within this time plus two election "
          "timeouts (etcd). Time spent waiting for a leader counts; default: no limit, but "
          "commands fail immediately if there is no leader",
          .field.exercise = &asking),
    VALUE("new_leader_waits", FIELD_DURATION, WAY_ANY, MEMBER(host.takeover_ns),
          "after its first commit, a new leader delays commands for up to this long, until it has "
          "heard from every member (Nomad); default: 0s",
          .field.exercise = &asking),
    SWITCH("new_leader_drains", MEMBER(host.awaits_proxied),
           "a follower keeps forwarding commands to an unresponsive leader until a new leader is "
           "elected. If that follower wins, it accepts no commands until the forwarded commands "
           "have timed out (Vault)",
           .field.exercise = &asking),
    VALUE("lock_retry", FIELD_DURATION, WAY_ANY, MEMBER(host.lock_retry_ns),
          "a new leader must commit a lock before it serves clients. If it is deposed first, it "
          "sleeps for this long, even if it is elected again, and then hands over (Vault); "
          "default: 0s, for no lock",
          .field.exercise = &asking, NOT_IN_KRAFT(NULL)),
    SPECIAL("snapshot", APPLY(apply_snapshot),
            "snapshot and log compaction settings, as {\"every\": entries, \"keep\": "
            "entries, \"size\": bytes, \"make\": time, \"restore\": time, \"interval\": "
            "time, \"hold\": time}; default: no snapshots",
            .field.exercise = &snapshots),
/* KRaft has every fault of the host, except the one that needs ticks. */
#define X(id, key, text)                                                                           \
    SWITCH(key, APPLY(apply_##id), text,                                                           \
           .lack = {(HOST_##id == HOST_OUTPUT_AT_TICKS) << FLAVOR_KRAFT, FALLS_BACK, has_ticks}),
    HOST_FAULTS(X)
#undef X
        CHOICE(
            "never_lead_fallback", fallbacks, MEMBER(raft.fallback),
            "what happens if only a voter of cluster.never_lead has the newest log. With \"wait\", "
            "no leader is elected. With \"catch-up\", candidates copy its log (MongoDB). With "
            "\"stand-in\", it campaigns after 20 heartbeats, and leads only to hand over (NuRaft); "
            "default: wait",
            .field.exercise = &leader_loss, IGNORED_BY(FLAVOR_KRAFT, NULL)),
};

const char *host_fault_key(enum host_fault fault)
{
#define X(id, key, help) key,
    static const char *const keys[] = {HOST_FAULTS(X)};
#undef X
    return keys[fault];
}

size_t option_count(void)
{
    return countof(options_table);
}

const struct field *option_at(size_t index)
{
    must(index < countof(options_table));
    return &options_table[index].field;
}

const struct field *option_find(const char *name)
{
    for (size_t i = 0; i < option_count(); i++)
        if (strcmp(option_at(i)->name, name) == 0)
            return option_at(i);
    return NULL;
}

bool option_is_timer(const char *key)
{
    for (size_t i = 0; i < countof(options_table); i++)
        if (strcmp(options_table[i].field.name, key) == 0)
            return options_table[i].way != WAY_ANY;
    return false;
}

bool option_is_built_in_only(size_t index)
{
    static const size_t passed[] = {
        offsetof(struct raft_options, tick_ns),      offsetof(struct raft_options, election_min),
        offsetof(struct raft_options, heartbeat),    offsetof(struct raft_options, pre_vote),
        offsetof(struct raft_options, check_quorum), offsetof(struct raft_options, entries_max),
        offsetof(struct raft_options, inflight_max)};
    _Static_assert(offsetof(struct node_options, raft) == 0, "the offsets of both are the same");
    const struct option *option = &options_table[index];
    if (option->target.apply)
        return option->target.apply == apply_candidate_timeout ||
               option->target.apply == apply_vote_timeout ||
               option->target.apply == apply_newer_log_timeout ||
               option->target.apply == apply_quorum_timeout ||
               option->target.apply == apply_async_storage;
    for (size_t i = 0; i < countof(passed); i++)
        if (option->target.offset == passed[i])
            return false;
    return option->target.offset < sizeof(struct raft_options);
}

const char *flavor_name(enum flavor flavor)
{
    return flavor == FLAVOR_KRAFT ? "KRaft" : flavors[flavor];
}

bool flavor_has_option(enum flavor flavor, size_t index)
{
    return !(options_table[index].lack.flavors >> flavor & 1);
}

/* Do the options set this row's option to a value that the flavor lacks, with this response? */
static bool is_lacked(const struct option *option, const struct node_options *options,
                      enum flavor flavor, enum response response)
{
    static const uint64_t zero = 0;
    if (!(option->lack.flavors >> flavor & 1) || option->lack.response != response)
        return false;
    if (option->lack.is_set)
        return option->lack.is_set(options);
    must(!option->target.apply && option->target.size <= sizeof zero);
    return memcmp((const char *)options + option->target.offset, &zero, option->target.size) != 0;
}

const char *option_kraft_lacks(const struct node_options *options)
{
    for (size_t i = 0; i < countof(options_table); i++)
        if (is_lacked(&options_table[i], options, FLAVOR_KRAFT, FALLS_BACK))
            return options_table[i].field.name;
    return NULL;
}

void ignored_options_find(struct ignored_options *ignored, const struct node_options *options,
                          enum flavor flavor)
{
    for (size_t i = 0; i < countof(options_table); i++)
        if (is_lacked(&options_table[i], options, flavor, IGNORED))
            ignored_options_add(ignored, i);
}

/* Returns the first flavor that has the option. */
static enum flavor flavor_with(const struct option *option)
{
    enum flavor flavor = FLAVOR_ETCD;
    while (option->lack.flavors >> flavor & 1)
        flavor++;
    return flavor;
}

const char *option_describe(size_t index)
{
    const struct option *option = &options_table[index];
    if (option->lack.response == REFUSED && option->lack.flavors)
        return str("%s. Only in %s", option->field.help, flavor_name(flavor_with(option)));
    const char *how = option->lack.response == IGNORED ? "Ignored by" : "Not configurable in";
    struct strs sentences = STRS(option->field.help);
    for (enum flavor flavor = 0; flavor < FLAVOR_COUNT; flavor++)
        strs_add(&sentences,
                 IF(!flavor_has_option(flavor, index), "%s %s", how, flavor_name(flavor)));
    return strs_join(sentences, ". ");
}

void ignored_options_add(struct ignored_options *ignored, size_t index)
{
    _Static_assert(countof(options_table) <= 8 * sizeof ignored->bits, "a bit for each option");
    ignored->bits[index / 64] |= UINT64_C(1) << index % 64;
}

bool ignored_options_have(const struct ignored_options *ignored, size_t index)
{
    return ignored->bits[index / 64] >> index % 64 & 1;
}

const char *ignored_options_text(const struct ignored_options *ignored, const char *before)
{
    struct strs names = {0};
    for (size_t i = 0; i < countof(options_table); i++)
        if (ignored_options_have(ignored, i))
            strs_add(&names, options_table[i].field.name);
    return IF(names.count, "%s%s", before, strs_join(names, ", "));
}

static const struct option *option_of(const struct option_change *change)
{
    size_t row = 0;
    while (row < countof(options_table) && &options_table[row].field != change->field)
        row++;
    must(row < countof(options_table));
    return &options_table[row];
}

/* A member is a bool, an enum or an integer. */
static void apply(const struct option *option, struct node_options *options,
                  const struct option_change *change)
{
    if (option->target.apply) {
        option->target.apply(options, change);
        return;
    }
    const bool on = change->bits;
    const uint32_t narrow = (uint32_t)change->bits;
    size_t size = option->target.size;
    must(size == sizeof on || size == sizeof narrow || size == sizeof change->bits);
    const void *value = &change->bits;
    if (size == sizeof on)
        value = &on;
    else if (size == sizeof narrow)
        value = &narrow;
    memcpy((char *)options + option->target.offset, value, size);
}

static void drop_timers(struct node_options *options)
{
    struct raft_options *raft = &options->raft;
    options->burst = options->tick_phase_given = options->host.skip_first_ticks = false;
    raft->tick_ns = raft->heartbeat = 0;
    raft->election_min = raft->election_max = raft->election_base = 0;
    raft->candidate_min = raft->candidate_max = raft->grain = raft->quorum_timeout = 0;
}

static bool sets_member(const struct option *option, size_t offset)
{
    return !option->target.apply && option->target.offset == offset;
}

void options_apply(struct node_options *options, const struct option_changes *changes)
{
    if (changes->preset) {
        const struct preset_appends *appends = preset_appends_of(changes->preset->name);
        *options = (struct node_options){0};
        if (appends)
            options->host.append_limit = appends->limit;
    }
    bool in_ticks = options->raft.tick_ns > 0;
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct option *option = option_of(&changes->items[i]);
        if (option->way == (in_ticks ? WAY_RANGES : WAY_TICKS)) {
            drop_timers(options);
            in_ticks = !in_ticks;
        }
        apply(option, options, &changes->items[i]);
        if (sets_member(option, offsetof(struct node_options, host.skip_first_ticks)))
            options->host.skip_is_explicit = i >= changes->preset_count;
        if (sets_member(option, offsetof(struct node_options, raft.entries_max)))
            options->host.append_limit = (struct raft_append_limit){0};
        size_t index = (size_t)(option - options_table);
        if (i >= changes->preset_count)
            options->host.explicit_options[index / 64] |= UINT64_C(1) << index % 64;
    }
}

void options_fit_backend(struct node_options *options, const struct raft_backend *backend)
{
    if (backend->context && !options->host.skip_is_explicit)
        options->host.skip_first_ticks = false;
    if (backend->context)
        options->host.append_limit = (struct raft_append_limit){0};
    if (backend->lacks & (1U << RAFT_CONFIGURE | 1U << ABILITY_LEARNERS))
        options->host.target_voters = 0;
    if (!backend->declared.heartbeat_ns)
        return;
    drop_timers(options);
    set_fault(&options->host, HOST_OUTPUT_AT_TICKS, false);
    options->raft.election_base = options->raft.election_min = backend->declared.election_min_ns;
    options->raft.election_max = backend->declared.election_max_ns;
    options->raft.heartbeat = backend->declared.heartbeat_ns;
}

bool option_yields_to_declared_timeouts(size_t index)
{
    const struct option *option = &options_table[index];
    bool needs_ticks = option->lack.flavors && option->lack.is_set == has_ticks;
    return option->way != WAY_ANY || needs_ticks;
}

/* The way of the timers after the changes, which were applied to the options. */
static bool are_ticks(const struct node_options *options, const struct option_changes *changes)
{
    for (uint32_t i = changes->count; i-- > 0;) {
        enum way way = option_of(&changes->items[i])->way;
        if (way == WAY_TICKS || way == WAY_RANGES)
            return way == WAY_TICKS;
    }
    return options->raft.tick_ns > 0;
}

static bool check_one_way(const struct option_changes *changes, struct error *error)
{
    const struct option_change *by_way[] = {
        [WAY_ANY] = NULL, [WAY_EITHER] = NULL, [WAY_TICKS] = NULL, [WAY_RANGES] = NULL};
    for (uint32_t i = changes->preset_count; i < changes->count; i++)
        by_way[option_of(&changes->items[i])->way] = &changes->items[i];
    if (by_way[WAY_TICKS] && by_way[WAY_RANGES])
        return refuse(error,
                      "\"%s\" cannot be combined with \"%s\"; give all timers either in ticks or "
                      "as durations",
                      by_way[WAY_TICKS]->field->name, by_way[WAY_RANGES]->field->name);
    return true;
}

/* What is given in time even where timers are ticks. */
static bool check_times(const struct raft_options *raft, const struct option_changes *changes,
                        struct error *error)
{
    for (uint32_t i = 0; raft->tick_ns && i < changes->count; i++) {
        const struct option_change *change = &changes->items[i];
        const struct option *option = option_of(change);
        bool candidate = option->target.apply == apply_candidate_timeout;
        if ((candidate && change->high % raft->tick_ns) ||
            ((candidate || option->target.apply == apply_quorum_timeout) &&
             change->bits % raft->tick_ns))
            return refuse(error, "\"%s\" must be a whole number of ticks", change->field->name);
    }
    if (raft->candidate_max && raft->candidate_min == 0)
        return refuse(error, "\"candidate_timeout\" must be above 0");
    if (raft->vote_timeout_ns.max && raft->vote_timeout_ns.min == 0)
        return refuse(error, "\"vote_timeout\" must be above 0");
    if (raft->newer_log_timeout_ns.max && raft->newer_log_timeout_ns.min == 0)
        return refuse(error, "\"newer_log_timeout\" must be above 0");
    return true;
}

/* Sums of a few timeouts, and their doublings, must stay far below NS_MAX. */
static bool check_sizes(const struct raft_options *raft, struct error *error)
{
    uint64_t unit = timer_unit_ns(raft);
    uint64_t most =
        raft->election_max > raft->candidate_max ? raft->election_max : raft->candidate_max;
    uint64_t limit = (NS_MAX >> 4 >> raft->backoff) / unit;
    most = max_u64(most, max_u64(raft->vote_timeout_ns.max, raft->newer_log_timeout_ns.max) / unit);
    if (most > limit || raft->heartbeat > limit || raft->quorum_timeout > limit)
        return refuse(error, "the timeouts are too long for raftsim to simulate");
    return true;
}

/* etcd/raft and raft-rs validate their heartbeat interval. Other systems start with any interval,
 * unless they have a RULE in systems/. */
static bool check_ticks(const struct node_options *options, struct error *error)
{
    const struct raft_options *raft = &options->raft;
    if (raft->tick_ns == 0)
        return refuse(error, "timers in ticks require a \"tick\" above 0");
    if (raft->election_base == 0 || raft->heartbeat == 0)
        return refuse(error, "\"tick\" requires \"election_ticks\" and \"heartbeat_ticks\"");
    if (raft->election_min < raft->election_base)
        return refuse(error, "\"min_election_ticks\" must be at least \"election_ticks\"");
    if (raft->election_max < raft->election_min)
        return refuse(error, "\"max_election_ticks\" must be above the minimum election timeout");
    if (raft->flavor != RAFT_PAPER && raft->heartbeat >= raft->election_base)
        return refuse(error, "\"heartbeat_ticks\" must be less than \"election_ticks\"");
    if (options->tick_phase_given && options->tick_phase_ns >= raft->tick_ns)
        return refuse(error, "\"tick_phase\" must be shorter than \"tick\"");
    return true;
}

/* A duration for one timer drops all timers of a preset that counts ticks. */
#define BOTH_TIMERS                                                                                \
    "give both, as in \"election_timeout\": [\"1s\", \"2s\"], \"heartbeat\": \"100ms\""

static bool check_ranges(const struct node_options *options, struct error *error)
{
    const struct raft_options *raft = &options->raft;
    if (options->burst || options->tick_phase_given)
        return refuse(error, "\"missed_ticks\" and \"tick_phase\" require \"tick\"");
    if (raft->election_min == 0)
        return refuse(error, "\"election_timeout\" must be a range above 0; " BOTH_TIMERS);
    if (raft->heartbeat == 0)
        return refuse(error, "\"election_timeout\" requires a \"heartbeat\" above 0; " BOTH_TIMERS);
    if (raft->grain > raft->election_min)
        return refuse(error, "\"timeout_grain\" must not exceed the minimum election timeout");
    return true;
}

bool options_check(const struct node_options *options, const struct option_changes *changes,
                   struct error *error)
{
    const struct raft_options *raft = &options->raft;
    if (!check_one_way(changes, error))
        return false;
    if (are_ticks(options, changes) ? !check_ticks(options, error) : !check_ranges(options, error))
        return false;
    if ((options->host.faults >> HOST_OUTPUT_AT_TICKS & 1) && !raft->tick_ns)
        return refuse(error, "\"output_at_ticks\" requires \"tick\"");
    if (options->host.skip_first_ticks && !raft->tick_ns)
        return refuse(error, "\"skip_first_ticks\" requires \"tick\"");
    if (options->host.retry_max_ns && !options->host.retry_min_ns)
        return refuse(error, "\"peer_backoff\" must be above 0");
    for (size_t i = 0; i < countof(options_table); i++)
        if (is_lacked(&options_table[i], options, (enum flavor)raft->flavor, REFUSED))
            return refuse(error, "\"%s\" requires \"flavor\": \"%s\"", options_table[i].field.name,
                          flavor_name(flavor_with(&options_table[i])));
    if (raft->read == RAFT_READ_LEASE && !raft->check_quorum)
        return refuse(error, "\"read\": \"lease\" requires \"check_quorum\": true");
    if (raft->read_lease_ns && raft->read != RAFT_READ_LEASE)
        return refuse(error, "\"read_lease\" requires \"read\": \"lease\"");
    if (raft->leader_writes_first && raft->async_storage)
        return refuse(error, "\"leader_writes_first\" requires \"async_storage\": false");
    return check_times(raft, changes, error) && check_sizes(raft, error);
}

void options_close(struct option_changes *changes)
{
    deallocate(changes->items);
    *changes = (struct option_changes){0};
}

/* ---- timers as options ---- */

static void add_number(struct option_text *option, const char *key, uint64_t number)
{
    option->key = key;
    snprintf(option->value.text, sizeof option->value.text, "%" PRIu64, number);
}

static void add_time(struct option_text *option, const char *key, uint64_t ns)
{
    option->key = key;
    snprintf(option->value.text, sizeof option->value.text, "\"%.36s\"", duration_write(ns).text);
}

/* Two bounds share one short_text, so a bound of hours loses its last decimals. */
enum { BOUND_WIDTH = 15 };

static struct short_text write_bound(uint64_t ns)
{
    for (uint64_t unit = 10; strlen(duration_write(ns).text) > BOUND_WIDTH; unit *= 10)
        ns -= ns % unit;
    return duration_write(ns);
}

static void add_times(struct option_text *option, const char *key, uint64_t low_ns,
                      uint64_t high_ns)
{
    option->key = key;
    snprintf(option->value.text, sizeof option->value.text, "[\"%.*s\", \"%.*s\"]", BOUND_WIDTH,
             write_bound(low_ns).text, BOUND_WIDTH, write_bound(high_ns).text);
}

uint32_t timer_options(const struct raft_options *timers,
                       struct option_text options[TIMER_OPTIONS_MAX])
{
    uint32_t count = 0;
    uint64_t unit = timer_unit_ns(timers);
    if (timers->tick_ns) {
        add_time(&options[count++], "tick", timers->tick_ns);
        add_number(&options[count++], "election_ticks", timers->election_base);
        if (timers->election_min != timers->election_base)
            add_number(&options[count++], "min_election_ticks", timers->election_min);
        if (timers->election_max != 2 * timers->election_base - 1)
            add_number(&options[count++], "max_election_ticks", timers->election_max + 1);
        add_number(&options[count++], "heartbeat_ticks", timers->heartbeat);
    } else {
        add_times(&options[count++], "election_timeout", timers->election_min,
                  timers->election_max);
        add_time(&options[count++], "heartbeat", timers->heartbeat);
    }
    if (timers->candidate_max)
        add_times(&options[count++], "candidate_timeout", timers->candidate_min * unit,
                  timers->candidate_max * unit);
    if (timers->quorum_timeout)
        add_time(&options[count++], "quorum_timeout", timers->quorum_timeout * unit);
    return count;
}
