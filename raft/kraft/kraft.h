/* The quorum of Kafka's controllers (KRaft; KIP-595, KIP-853, KIP-996): state and parts, for the
 * files of this folder only. Followers fetch the log, and a leader sends no heartbeats. Kafka's
 * epoch is the view's term, and its high watermark the view's commit index.
 *
 *   kraft.c      the boundary; what one step writes
 *   state.c      the six states, their timer, and the transitions between them
 *   request.c    requests to voters, their timeouts and retries; who handles which message
 *   election.c   Vote, BeginQuorumEpoch and EndQuorumEpoch
 *   leader.c     appends, parked fetches, the high watermark, check quorum
 *   follower.c   fetches, and truncation by epoch
 *   snapshot.c   compaction, and FetchSnapshot
 *   voters.c     the voters, which change one at a time */
#ifndef RAFT_KRAFT_KRAFT_H
#define RAFT_KRAFT_KRAFT_H

#include "raft/log.h"
#include "raft/membership.h"
#include "raft/raft.h"

#define KRAFT_MS UINT64_C(1000000)
#define KRAFT_NEVER UINT64_MAX

/* Kafka's defaults, where struct raft_options has no member. */
#define KRAFT_FETCH_WAIT_NS (500 * KRAFT_MS) /* a fetch is parked for at most this long */
#define KRAFT_LINGER_NS (25 * KRAFT_MS)      /* controller.quorum.append.linger.ms */
#define KRAFT_RETRY_NS (20 * KRAFT_MS)       /* controller.quorum.retry.backoff.ms */
#define KRAFT_RECONNECT_NS (50 * KRAFT_MS)   /* after a failed connection; it doubles */
#define KRAFT_RECONNECT_MAX_NS (500 * KRAFT_MS)
#define KRAFT_BACKOFF_STEP_NS (100 * KRAFT_MS) /* a lost election backs off by multiples of it */
#define KRAFT_BACKOFF_MAX_NS (1000 * KRAFT_MS) /* controller.quorum.election.backoff.max.ms */

enum kraft_state {
    KRAFT_UNATTACHED,  /* follows no leader, and may have voted */
    KRAFT_PROSPECTIVE, /* asks for pre-votes */
    KRAFT_CANDIDATE,
    KRAFT_LEADER,
    KRAFT_FOLLOWER,
    KRAFT_RESIGNED /* led this epoch, and asks the voters to elect a successor */
};

/* What a fetch reply brings. */
enum kraft_answer {
    KRAFT_RECORDS,
    /* The logs differ. The label has the leader's last epoch that is no later than the follower's,
     * and the index at which it ends. */
    KRAFT_DIVERGES,
    KRAFT_SNAPSHOT_ID /* the label's index is the snapshot to fetch; 0: that one is deleted */
};

/* The body of every message. The records of a fetch reply follow it. */
struct kraft_body {
    uint64_t request; /* numbers a request; its reply repeats the number */
    uint64_t epoch;   /* of the sender; the label of a pre-vote has the epoch that it asks about */
    uint32_t leader;  /* of that epoch, as far as the sender knows */
    /* EndQuorumEpoch: the receiver's place among so many successors, from 0. */
    uint16_t place, successors;
    uint64_t answer; /* enum kraft_answer */
};

/* At most one request to a node is under way. */
struct kraft_request {
    uint64_t number;   /* 0: none is under way */
    uint64_t ready_ns; /* the next one may leave: this one has timed out, or a back-off is over */
};

/* What is known of a voter. Each transition clears it. */
struct kraft_voter {
    uint32_t id;
    struct kraft_request request;
    uint32_t failures;     /* connections to it that failed in a row */
    bool due;              /* this state's request is still to be sent, or to be answered */
    bool granted, refused; /* its vote or pre-vote */
    bool fetched;          /* since check quorum was last satisfied */
    uint16_t place;        /* among the successors of a resigned leader */
    uint64_t match;        /* its disk holds the leader's log up to here */
    uint64_t active_ns;    /* until then its last fetch makes a BeginQuorumEpoch needless */
};

/* A fetch that found no records, and waits at the leader. */
struct kraft_parked {
    uint32_t from;
    uint64_t request, index;
    uint64_t commit; /* when it came: a fetch that expires gets the answer of that moment */
    uint64_t expires_ns;
};

/* The snapshot that a follower is fetching. */
struct kraft_download {
    uint64_t index;    /* 0: none */
    uint64_t position; /* bytes that it has */
};

struct kraft {
    struct raft_view view;
    const struct raft_input *input; /* of the step under way */
    struct raft_output *output;
    uint64_t now_ns;
    uint32_t id;
    enum kraft_state state;
    uint32_t leader; /* of this epoch, even while it is not followed; RAFT_NONE: not known */
    bool votes;      /* this node is a voter; otherwise it is an observer */

    /* The state's timer ends at since_ns + view.timeout. A leader's is that of check quorum. */
    uint64_t since_ns;
    uint64_t draws;           /* made in this epoch */
    uint32_t attempts;        /* candidacies in a row */
    bool backs_off;           /* a candidate has lost, and its timer is the back-off */
    uint64_t election_end_ns; /* meanwhile: when its election timeout ends */
    bool has_fetched;         /* a follower has had a fetch answered since it became one */
    bool succeeds;            /* a follower's timer was set by EndQuorumEpoch */

    uint64_t request_number; /* of the last request */
    uint64_t requests_ns;    /* when a request to a voter may be due next */
    struct kraft_request fetch;
    uint32_t fetch_to;     /* where the last fetch went */
    uint32_t fetch_failed; /* the same if it failed: the next one goes elsewhere */

    uint64_t snapshot_bytes, snapshot_keep; /* see struct raft_config */
    uint64_t latest_snapshot;               /* its index; 0: none */
    uint64_t base_from;                     /* the index that `base` comes from */
    struct kraft_download download;
    bool restores; /* this step writes `restored` */

    uint64_t ticket;    /* of the last write given out */
    uint64_t unwritten; /* the last write if it is not durable yet, this step's included; or 0 */
    uint64_t unmarked;  /* likewise, of writes with a new epoch or vote */
    uint64_t offered;   /* records up to here were given out to be applied */

    /* Of a leader: */
    uint64_t epoch_start;       /* index of its first record */
    uint64_t stable;            /* its own disk holds the log up to here */
    uint64_t begin_ns, idle_ns; /* the next BeginQuorumEpoch and the next idle record */
    uint64_t drain_ns;          /* the batch is appended then, if there is one */
    size_t batch_count, parked_first, parked_count;
    struct raft_set caught_up; /* nodes that have fetched up to the high watermark in this epoch */

    /* From here on memory is reused by the next instance, not cleared. */
    struct raft_log log;
    struct raft_entry *batch;    /* proposed records that linger */
    struct kraft_parked *parked; /* [parked_first, parked_count), by the time of expiry */
    struct kraft_voter *voters;  /* this node included, if it votes */
    size_t batch_room, parked_room, voter_room;
    uint32_t voter_count;
    struct raft_options options;
    struct raft_members base, members; /* before the log's first record; after its last */
    struct raft_snapshot restored;
};

static inline uint64_t kraft_min(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* An epoch's first record names its leader, as Kafka's LeaderChange record does. */
static inline uint64_t kraft_leader_change(uint32_t leader)
{
    return RAFT_OWN | leader;
}

/* kraft.c */
void kraft_note(struct kraft *kraft, struct raft_note note);
void kraft_store_election(struct kraft *kraft, uint64_t epoch, uint32_t vote);
void kraft_log_changed(struct kraft *kraft, uint64_t from);
void kraft_append(struct kraft *kraft, const struct raft_entry *records, uint64_t count);
void kraft_truncate(struct kraft *kraft, uint64_t last);
/* The index of the last record whose epoch is at most `epoch`; the one before the log's first if
 * the log has none. */
uint64_t kraft_epoch_end(const struct kraft *kraft, uint64_t epoch);

/* state.c */
uint64_t kraft_draw(struct kraft *kraft, uint64_t low, uint64_t high);
void kraft_set_timer(struct kraft *kraft, uint64_t timeout_ns);
void kraft_set_election_timer(struct kraft *kraft);
uint64_t kraft_timer_end_ns(const struct kraft *kraft);
void kraft_on_timeout(struct kraft *kraft);
void kraft_start(struct kraft *kraft);
/* Takes in what a message says of an epoch, which is not older than this node's, and its leader. */
void kraft_learn(struct kraft *kraft, uint64_t epoch, uint32_t leader);
void kraft_campaign(struct kraft *kraft, enum raft_note_kind why);
void kraft_count_votes(struct kraft *kraft);
/* `first` is the preferred successor; RAFT_NONE: the voter with the longest log. */
void kraft_resign(struct kraft *kraft, uint32_t first);

/* request.c. A message and its body are good until the next one is sent. */
struct raft_message *kraft_request(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                   struct kraft_request *request);
struct raft_message *kraft_message(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
                                   uint64_t request, size_t payload);
struct raft_message *kraft_reply(struct kraft *kraft, enum raft_message_kind kind, uint32_t to,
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

/* election.c */
void kraft_ask_voter(struct kraft *kraft, struct kraft_voter *voter);
void kraft_on_vote(struct kraft *kraft, const struct raft_message *request,
                   const struct kraft_body *body);
void kraft_on_begin_epoch(struct kraft *kraft, const struct raft_message *request,
                          const struct kraft_body *body);
void kraft_on_end_epoch(struct kraft *kraft, const struct raft_message *request,
                        const struct kraft_body *body);

/* leader.c */
void kraft_begin_epoch(struct kraft *kraft);
void kraft_end_epoch(struct kraft *kraft);
/* Does what is due, and returns when more will be. */
uint64_t kraft_lead(struct kraft *kraft);
void kraft_on_propose(struct kraft *kraft, uint64_t id);
void kraft_on_fetch(struct kraft *kraft, const struct raft_message *request,
                    const struct kraft_body *body);
void kraft_count_fetch(struct kraft *kraft, struct kraft_voter *voter);
void kraft_update_high_watermark(struct kraft *kraft);

/* follower.c */
/* Sends a fetch if one is due, and returns when the next one may be. */
uint64_t kraft_fetch(struct kraft *kraft);
void kraft_on_fetch_reply(struct kraft *kraft, const struct raft_message *reply,
                          const struct kraft_body *body);
void kraft_fetch_failed(struct kraft *kraft);

/* snapshot.c */
void kraft_compact(struct kraft *kraft, uint64_t index);
bool kraft_needs_snapshot(const struct kraft *kraft, const struct raft_message *fetch);
void kraft_offer_snapshot(struct kraft *kraft, uint32_t to, uint64_t request);
void kraft_on_fetch_snapshot(struct kraft *kraft, const struct raft_message *request,
                             const struct kraft_body *body);
void kraft_take_chunk(struct kraft *kraft, const struct raft_message *chunk,
                      const struct kraft_body *body);

/* voters.c */
/* Applies the log's changes up to `index` to `members`, which are those before the log. Returns the
 * index that they then come from. */
uint64_t kraft_voters_at(const struct kraft *kraft, uint64_t index, struct raft_members *members);
struct kraft_voter *kraft_voter(const struct kraft *kraft, uint32_t id);
/* Puts the latest voters of the log in force. */
void kraft_read_voters(struct kraft *kraft);
bool kraft_allows_change(const struct kraft *kraft, uint64_t id);

#endif
