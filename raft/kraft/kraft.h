/* Simulates the quorum of Kafka's controllers (KRaft; KIP-595, KIP-853, KIP-996). This header
 * declares a node's state and the functions that the files of this folder share; it is private to
 * them. Followers fetch the log, and a leader sends no heartbeats. Kafka's epoch is stored in
 * `view.term`, and Kafka's high watermark in `view.commit`.
 *
 *   kraft.c      the raft.h interface that the simulator calls; each step's disk write
 *   state.c      a node's states (enum kraft_state), its timer, and state transitions
 *   request.c    requests to voters, their timeouts and retries; dispatch of messages
 *   election.c   Vote, BeginQuorumEpoch and EndQuorumEpoch
 *   leader.c     appends, fetches that wait for records, the high watermark, check quorum
 *   follower.c   fetches, and truncation by epoch
 *   snapshot.c   compaction, and FetchSnapshot
 *   voters.c     the voters, which change one at a time
 *   releases.c   the rules that differ between Kafka's releases */
#ifndef RAFT_KRAFT_KRAFT_H
#define RAFT_KRAFT_KRAFT_H

#include "raft/batch.h"
#include "raft/defaults.h"
#include "raft/log.h"
#include "raft/membership.h"
#include "raft/raft.h"

#define KRAFT_MS UINT64_C(1000000)
#define KRAFT_NEVER UINT64_MAX

/* The times that struct raft_options does not have. Kafka hard-codes those given as numbers. */
#define KRAFT_FETCH_WAIT_NS (500 * KRAFT_MS) /* how long a fetch may wait for new records */
#define KRAFT_LINGER_NS MS_TO_NS(DEFAULT_QUORUM_LINGER_MS)
#define KRAFT_RETRY_NS MS_TO_NS(DEFAULT_QUORUM_RETRY_MS)
#define KRAFT_RECONNECT_NS (50 * KRAFT_MS) /* first wait after a failed connection; doubles */
#define KRAFT_RECONNECT_MAX_NS (500 * KRAFT_MS)
#define KRAFT_BACKOFF_MAX_NS MS_TO_NS(DEFAULT_QUORUM_BACKOFF_MAX_MS)

/* The wait after a candidate's n-th consecutive defeat is a random number of steps, from
 * `least_steps` to 2^n - 1. It is at most KRAFT_BACKOFF_MAX_NS plus a jitter. */
struct kraft_backoff {
    uint64_t step_ns; /* 0: the candidate waits for its election timeout instead */
    uint64_t least_steps;
    uint64_t doublings_max; /* the largest n */
    uint64_t jitter_ms;     /* the largest jitter; 0: none */
};

/* The rules of one release of Kafka. The other files read these, and never `options.protocol`. */
struct kraft_release {
    uint64_t chunk_bytes; /* how much of a snapshot a follower requests at a time */
    struct kraft_backoff backoff;
    /* A resigned leader that learns of a later epoch keeps its running election timer. */
    bool resigned_keeps_timer;
    /* A leader answers fetches as soon as it has a newer high watermark, even without records. */
    bool sends_commits;
    /* A leader sends no BeginQuorumEpoch to voters that have fetched recently. */
    bool skips_active_voters;
    /* An observer keeps fetching from its leader after the fetch timeout. */
    bool observer_keeps_leader;
};

enum kraft_state {
    KRAFT_UNATTACHED,  /* follows no leader, and may have voted */
    KRAFT_PROSPECTIVE, /* asks for pre-votes */
    KRAFT_CANDIDATE,
    KRAFT_LEADER,
    KRAFT_FOLLOWER,
    KRAFT_RESIGNED /* led this epoch, and asks the voters to elect a successor */
};

/* What a fetch reply contains. */
enum kraft_answer {
    KRAFT_RECORDS,
    /* The logs diverge. The message's `log_term` is the leader's last epoch that is not later than
     * the follower's, and its `index` is where that epoch ends. */
    KRAFT_DIVERGES,
    KRAFT_SNAPSHOT_ID /* the message's `index` is the snapshot to fetch, or 0 if it was deleted */
};

/* The body of every message. The records of a fetch reply follow it. */
struct kraft_body {
    uint64_t request; /* numbers a request; its reply repeats the number */
    uint64_t epoch; /* the sender's epoch; a pre-vote's proposed epoch is in the message's `term` */
    uint32_t leader; /* the leader of that epoch, if the sender knows it */
    /* For EndQuorumEpoch: the receiver's rank, from 0, and the number of ranked successors. */
    uint16_t place, successors;
    uint64_t answer; /* enum kraft_answer */
};

/* Tracks the request in flight to one node. There is at most one at a time. */
struct kraft_request {
    uint64_t number;   /* 0 if no request is in flight */
    uint64_t ready_ns; /* when the next request may be sent, after a timeout or back-off */
};

/* This node's state for one voter. Each state transition resets it. */
struct kraft_voter {
    uint32_t id;
    struct kraft_request request;
    uint32_t failures;     /* consecutive failed connections to the voter */
    bool due;              /* a request to this voter must be sent or repeated */
    bool granted, refused; /* the voter's answer to a vote or pre-vote request */
    bool fetched;          /* has fetched since check quorum last passed */
    uint16_t place;        /* rank among the successors of a resigned leader */
    uint64_t match;        /* last index of the leader's log that is on the voter's disk */
    uint64_t active_ns;    /* until this time, the voter counts as having fetched recently */
};

/* A fetch that found no records, and waits at the leader. */
struct kraft_parked {
    uint32_t from;
    uint64_t request, index;
    /* The leader's high watermark when the fetch arrived. If the fetch expires, the empty reply
     * carries this value. */
    uint64_t commit;
    uint64_t expires_ns;
};

/* The snapshot that a follower is fetching. */
struct kraft_download {
    uint64_t index;    /* the snapshot's index, or 0 if there is no download */
    uint64_t position; /* bytes received so far */
};

struct kraft {
    struct raft_view view;          /* what the simulator can see: term, vote, role, commit index */
    const struct raft_input *input; /* input of the current step */
    struct raft_output *output;
    uint64_t now_ns;
    const struct kraft_release *release;
    uint32_t id;
    enum kraft_state state;
    uint32_t leader; /* this epoch's leader, even if not followed; RAFT_NONE if unknown */
    bool votes;      /* this node is a voter; otherwise it is an observer */

    /* The current state's timer expires at since_ns + view.timeout. For a leader, this is the
     * check-quorum timer. */
    uint64_t since_ns;
    uint64_t draws;           /* random draws made in this epoch */
    uint32_t attempts;        /* consecutive elections as a candidate */
    bool backs_off;           /* lost the election; the timer is now the back-off */
    uint64_t election_end_ns; /* when the election timeout ends, saved during a back-off */
    bool has_fetched;         /* a fetch has succeeded since this node became a follower */
    bool succeeds; /* this follower's timer was set by a resigning leader's EndQuorumEpoch */

    uint64_t request_number; /* number of the latest request */
    uint64_t requests_ns;    /* earliest time at which a request to a voter is due */
    struct kraft_request fetch;
    uint32_t fetch_to;     /* where the last fetch went */
    uint32_t fetch_failed; /* the voter whose fetch just failed; the next fetch avoids this voter */

    uint64_t snapshot_bytes, snapshot_keep; /* see struct raft_config */
    uint64_t step_spread_ns;                /* likewise */
    uint64_t latest_snapshot;               /* index of the latest snapshot, or 0 */
    uint64_t base_from; /* the log index at which the membership in `base` took effect */
    struct kraft_download download;
    bool restores; /* this step writes the snapshot `restored` to disk */

    /* A disk write is pending until it is durable. */
    uint64_t ticket;             /* sequence number of the last disk write issued */
    uint64_t unwritten;          /* sequence number of the latest pending write, or 0 if none */
    uint64_t unwritten_election; /* the same, for writes of a new epoch or vote only */
    uint64_t offered;            /* last committed index that was output to be applied */

    /* Only a leader uses the following fields. */
    uint64_t epoch_start;       /* index of the epoch's first record */
    uint64_t stable;            /* last index that is on the leader's own disk */
    uint64_t begin_ns, idle_ns; /* when the next BeginQuorumEpoch and no-op record are due */
    uint64_t drain_ns;          /* when a non-empty `batch` is appended to the log */
    size_t batch_count, parked_first, parked_count;
    struct raft_set caught_up; /* nodes that have fetched up to the high watermark in this epoch */

    /* When this struct is reused for a restart or another run, open_backend zeroes only the fields
     * above. The arrays below thus keep their memory. */
    struct raft_log log;
    struct raft_entry *batch;    /* proposed records that wait for the linger time */
    struct kraft_parked *parked; /* [parked_first, parked_count), ordered by expiry */
    struct kraft_voter *voters;  /* includes this node if it is a voter */
    size_t batch_room, parked_room, voter_room;
    uint32_t voter_count;
    struct raft_options options;
    struct batch_rule appends;
    struct raft_members base, members; /* the members at the start and at the end of the log */
    struct raft_snapshot restored;
};

static inline uint64_t kraft_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Returns the entry id for the first record of an epoch. The id encodes the leader, like Kafka's
 * LeaderChange record. */
static inline uint64_t kraft_leader_change_id(uint32_t leader)
{
    return RAFT_OWN | leader;
}

/* ---- kraft.c ---- */

/* Reports a protocol event, such as a refused vote, by adding a struct raft_note to this step's
 * output. */
void kraft_report_event(struct kraft *kraft, struct raft_note note);
void kraft_store_epoch_and_vote(struct kraft *kraft, uint64_t epoch, uint32_t vote);
void kraft_log_changed(struct kraft *kraft, uint64_t from);
void kraft_append(struct kraft *kraft, const struct raft_entry *records, uint64_t count);
void kraft_truncate(struct kraft *kraft, uint64_t last);
/* Returns the index of the last record whose epoch is at most `epoch`, or log.first - 1 if there is
 * no such record. */
uint64_t kraft_epoch_end(const struct kraft *kraft, uint64_t epoch);

/* ---- state.c ---- */

/* Draws the next random number from the node's sequence for the current epoch. */
uint64_t kraft_random_between(struct kraft *kraft, uint64_t low, uint64_t high);
void kraft_set_timer(struct kraft *kraft, uint64_t timeout_ns);
void kraft_set_election_timer(struct kraft *kraft);
uint64_t kraft_timer_end_ns(const struct kraft *kraft);
void kraft_on_timeout(struct kraft *kraft);
void kraft_start(struct kraft *kraft);
/* Adopts the epoch and leader that a received message names. `epoch` must not be older than this
 * node's epoch. */
void kraft_observe_epoch(struct kraft *kraft, uint64_t epoch, uint32_t leader);
void kraft_campaign(struct kraft *kraft, enum raft_note_kind why);
void kraft_count_votes(struct kraft *kraft);
/* Steps down as leader and ranks the successors. `first` is the preferred one, or RAFT_NONE to
 * prefer the voter with the longest log. */
void kraft_resign(struct kraft *kraft, uint32_t first);

/* ---- request.c: a returned message stays valid only until the next message is created ---- */

/* Creates a request message, and stores its number and timeout in `*request`. Request numbers are
 * based on the clock, so that a restarted node ignores replies from before its restart. */
struct raft_message *kraft_request(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                   struct kraft_request *request);
struct raft_message *kraft_new_message(struct kraft *kraft, enum raft_message_kind kind,
                                       uint32_t to, uint64_t request, size_t payload);
struct raft_message *kraft_new_reply(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                     uint64_t request, uint32_t records);
static inline struct kraft_body *kraft_body_of(const struct kraft *kraft,
                                               const struct raft_message *message)
{
    return (struct kraft_body *)(void *)(kraft->output->bodies + message->body);
}
void kraft_send_requests(struct kraft *kraft);
void kraft_on_unreachable(struct kraft *kraft, uint32_t id);
void kraft_on_message(struct kraft *kraft, const struct raft_message *message,
                      const struct kraft_body *body);

/* ---- election.c ---- */

/* Sends the request that this node's state calls for: a pre-vote, Vote, BeginQuorumEpoch or
 * EndQuorumEpoch. */
void kraft_send_voter_request(struct kraft *kraft, struct kraft_voter *voter);
void kraft_on_vote(struct kraft *kraft, const struct raft_message *request,
                   const struct kraft_body *body);
void kraft_on_begin_epoch(struct kraft *kraft, const struct raft_message *request,
                          const struct kraft_body *body);
void kraft_on_end_epoch(struct kraft *kraft, const struct raft_message *request,
                        const struct kraft_body *body);

/* ---- leader.c ---- */

/* Initializes a newly elected leader, and appends the first record of its epoch. */
void kraft_begin_epoch(struct kraft *kraft);
void kraft_end_epoch(struct kraft *kraft);
/* Runs the leader's periodic work. Returns the time at which that work is next due. */
uint64_t kraft_poll_leader(struct kraft *kraft);
void kraft_on_propose(struct kraft *kraft, uint64_t id);
void kraft_on_fetch(struct kraft *kraft, const struct raft_message *request,
                    const struct kraft_body *body);
void kraft_count_fetch(struct kraft *kraft, struct kraft_voter *voter);
void kraft_update_high_watermark(struct kraft *kraft);

/* ---- follower.c ---- */
/* Sends a fetch if one is due. Returns the earliest time for the next fetch, or KRAFT_NEVER. */
uint64_t kraft_fetch_if_due(struct kraft *kraft);
void kraft_on_fetch_reply(struct kraft *kraft, const struct raft_message *reply,
                          const struct kraft_body *body);
void kraft_mark_fetch_failed(struct kraft *kraft);

/* ---- snapshot.c ---- */

/* Drops the log's records up to `index`, which a snapshot now covers. */
void kraft_compact(struct kraft *kraft, uint64_t index);
bool kraft_needs_snapshot(const struct kraft *kraft, const struct raft_message *fetch);
void kraft_offer_snapshot(struct kraft *kraft, uint32_t to, uint64_t request);
void kraft_on_fetch_snapshot(struct kraft *kraft, const struct raft_message *request,
                             const struct kraft_body *body);
void kraft_on_snapshot_chunk(struct kraft *kraft, const struct raft_message *chunk,
                             const struct kraft_body *body);

/* ---- voters.c ---- */
/* Applies the log's membership changes up to `index` to `members`, which must hold the members at
 * the start of the log. Returns the index of the last change applied, or base_from if none was. */
uint64_t kraft_replay_voter_changes(const struct kraft *kraft, uint64_t index,
                                    struct raft_members *members);
struct kraft_voter *kraft_voter(const struct kraft *kraft, uint32_t id);
/* Reloads the voters from the latest membership change in the log, committed or not. */
void kraft_reload_voters(struct kraft *kraft);
bool kraft_allows_change(const struct kraft *kraft, uint64_t id);

/* ---- releases.c ---- */

const struct kraft_release *kraft_release_of(enum raft_protocol protocol);

#endif
