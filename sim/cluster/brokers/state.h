/* What brokers hold: the applied metadata, replicas of partitions, and the records of producers. */
#ifndef SIM_CLUSTER_BROKERS_STATE_H
#define SIM_CLUSTER_BROKERS_STATE_H

#include "raft/chance.h"
#include "raft/electors/elector.h"
#include "sim/base/packed.h"
#include "sim/cluster/state.h"
#include "sim/cluster/world/queue.h"

/* Chronik waits for so many followers, whatever the topic says (its produce_handler.rs). */
enum { CHRONIK_QUORUM = 2 };

/* One record of a partition, as a replica holds it. */
struct replica_record {
    uint32_t record; /* number in brokers.records, from 1; 0: a hole, or a group's write */
    uint32_t epoch;  /* leader epoch in which it was appended */
    uint64_t chain;  /* hash of the chain before it and of the record: two logs with the same chain
                        at an offset are the same up to there */
};

/* What a leader knows of one of its partition's replicas. */
struct follower {
    uint64_t end;          /* log end offset, as of its latest fetch */
    uint64_t sent;         /* Chronik: records below were pushed */
    uint64_t fetched_ns;   /* its latest fetch ... */
    uint64_t fetched_end;  /* ... and where the leader's log ended then */
    uint64_t caught_up_ns; /* when it last held all that the leader held; 0: never in this epoch */
    bool known;            /* it has fetched in this leader epoch */
    bool news;             /* the next answer to it includes this partition */
    uint8_t position;      /* among the replicas */
};

struct replica_list {
    struct replica **items;
    size_t count, room;
};

/* A follower's side of its fetches from one other broker: one is under way at a time. */
struct fetcher {
    uint64_t number; /* of the latest fetch; never reset in a run, so that late answers show */
    uint64_t sent_ns;
    uint32_t following;           /* partitions */
    bool waiting;                 /* the latest fetch is unanswered */
    struct replica_list mention;  /* those whose offset the next fetch tells */
    struct replica_list followed; /* of partitions led there; may hold some that moved away */
};

/* A partition that the next answer to a follower includes. */
struct news {
    const struct replica *replica; /* the leader's */
    struct follower *follower;
};

/* A leader's side: the latest fetch of one other broker. */
struct fetch_session {
    uint64_t number, received_ns;
    uint64_t incarnation; /* of the follower that sent it */
    bool parked;          /* it waits for records */
    bool due;             /* some of `news` has records */
    struct news *news;
    size_t news_count, news_room;
};

/* A fetch that a leader answers at this moment if no record comes before. */
struct parked_fetch {
    struct moment due;
    uint16_t leader, follower;
};

/* The parked fetches of all brokers. Each may wait equally long, so they are due in the order in
 * which they came, and only the first needs a place among the events. That timer costs a slow
 * broker one step even if the fetch was answered, so dropping it changes the trace hash. */
struct parked_fetches {
    struct parked_fetch *items; /* a ring: [number % room], from `first` up to `end` */
    size_t first, end, room;    /* room: a power of two */
    bool planned;               /* the first is among the events */
};

/* A produce that waits for its acknowledgement. */
struct waiting {
    uint64_t end; /* acknowledged when the high watermark (Chronik: enough followers) reaches it */
    uint32_t record;
    uint64_t expires_ns; /* Chronik: answered then, as if all were well; NS_MAX: never */
};

/* The state that only a leader has. */
struct leadership {
    uint64_t start;          /* of its epoch: where its log ended when it took over */
    struct waiting *waiting; /* ascending by `end`, from waiting_first on */
    size_t waiting_first, waiting_count, waiting_room;
    uint32_t partition_epoch; /* of `isr` */
    uint16_t isr;             /* as the controller last answered, or as the metadata log has it */
    uint16_t asked_isr; /* what was asked for since the last change of the partition; 0: nothing */
    uint64_t asked_ns;
    bool listed;                 /* among the broker's leaderships that have unfinished work */
    struct follower followers[]; /* [layout->stride], by position among the replicas */
};

/* How much of a log has left the page cache of its machine for the disk. */
struct page_cache {
    uint64_t synced; /* the disk holds the log up to this offset */
    uint64_t aged;   /* the log's end at aged_ns: synced 30 s after that */
    uint64_t aged_ns;
    uint64_t stored_ns; /* when the latest record was appended */
};

/* One broker's copy of one partition. The log survives a crash of the process. If the machine loses
 * power, the records that are not synced are lost. */
struct replica {
    struct packed log; /* see replica_record_at */
    uint64_t end;      /* log end offset */
    uint64_t high_watermark;
    uint32_t partition;
    uint32_t epoch;   /* leader epoch that it follows or leads */
    uint16_t leader;  /* of that epoch */
    uint16_t source;  /* the broker that it fetches from; 0: none */
    uint8_t position; /* among the replicas of its partition */
    bool leads;
    bool stray;        /* a reassignment took the partition from this broker */
    bool mention;      /* the next fetch from its source tells its offset ... */
    uint64_t retry_ns; /* ... but not before this */
    struct page_cache cache;
    struct leadership *leadership; /* kept once made */
};

/* What waits for the data disk: the answer to a fetch, or a client's record. */
struct held_write {
    struct packet *packet; /* NULL: a client's record */
    uint32_t record;
};

/* The disk of a broker's partition logs. */
struct data_disk {
    struct held_write *items; /* oldest first */
    size_t count, room;
    size_t batch;    /* items of the write in progress; 0: idle */
    uint64_t writes; /* number of the latest write */
    bool overdue;    /* the write in progress would be done, but the disk hangs */
};

struct broker {
    struct replica_list held; /* of the partitions that it may ever replicate, ascending */
    uint8_t *positions; /* [partition]: its position among the replicas, from 1; 0: it has none */
    struct metadata metadata;
    void *elector;
    uint64_t deadline_own_ns;    /* of its elector, by the node's clock; UINT64_MAX: none */
    uint64_t timer;              /* number of the live elector timer: older ones are stale */
    uint64_t beat, sweep;        /* the same for its heartbeats and its retries */
    bool sweeping;               /* a retry is planned */
    struct replica_list touched; /* whose partitions the entries that it is applying change */
    bool knows_any;              /* it has applied metadata of a partition that it holds */
    uint32_t *busy;              /* partitions that it leads with unfinished work */
    size_t busy_count, busy_room;
    bool fetches_more;              /* it follows partitions that no fetch has told of */
    struct fetcher *fetchers;       /* [broker fetched from] */
    struct fetch_session *sessions; /* [broker that fetches] */
    struct data_disk disk;
    uint64_t *decided; /* commands of its elector that Raft has not been given yet, oldest first */
    size_t decided_count, decided_room;
    /* A user's elector hears of a dropped command only when it has applied this index; or 0. */
    uint64_t dropped_index;
    uint64_t proposes_ns; /* its commands wait until then */
    uint32_t silenced;    /* deeds under way that stop its heartbeats */
    bool stops;           /* told to stop: its heartbeats ask the controller to fence it */
    uint64_t leaves_ns;   /* it stops, and may not exit before */
    bool closes;          /* the controller has fenced it: it closes its logs and exits */
    bool clean;           /* its process before this one did so */
    bool role_leads;      /* what its elector was last told */
    uint32_t role_leader;
    uint64_t role_term;
};

/* What became of a produced record, as its client knows it. UNKNOWN stays unknown. */
enum produce_outcome { PRODUCE_PENDING, PRODUCE_ACKED, PRODUCE_UNKNOWN };

/* A record that a client wants to have stored. */
struct produced {
    uint32_t partition, client; /* client: number, from 1 */
    uint32_t sequence;          /* among its client's records, from 0 */
    uint32_t tries;
    uint32_t next;       /* its client's next record for this partition; 0: none yet */
    uint32_t after;      /* the record before it, if that was open at its latest try; else 0 */
    uint32_t with;       /* the next record of the same request; 0: none */
    uint32_t blocked_ms; /* how long it waited for room in the producer's buffer */
    uint16_t broker;     /* the broker that has it in a request; 0: it is not in flight */
    uint8_t answer;      /* enum produce_answer; ANSWER_DUE while the broker works on it */
    uint8_t acks, outcome;
    bool opens_batch;
    uint64_t first_ns; /* when the client handed it to its producer; read only until its outcome
                          has been recorded */
};

/* Where a metadata command is in the Raft log. Together they stand for what snapshots hold. */
struct logged_command {
    uint64_t index, id;
};

struct brokers {
    uint64_t scenario; /* digest of the plan that this memory is for */
    const struct metadata_layout *layout;
    struct arena arena;              /* holds the state of each partition */
    struct network_client **clients; /* [client - 1]; NULL: it uses no topic */
    struct producer *producers;      /* [client - 1]: sim/cluster/brokers/producer.h */
    uint32_t producer_count;
    struct consumer *consumers; /* [client - 1]; NULL: the scenario has no consumer */
    const struct elector_rules *rules;
    struct elector_options options;
    struct broker *items; /* [1 .. node_count] */
    uint32_t broker_room;
    struct replica *replicas; /* [partition * stride + position] */
    size_t replica_room;
    struct packed records;             /* see produced_at */
    struct metadata_command *commands; /* [id - COMMAND_FIRST]: what entries of the Raft log mean */
    size_t command_count, command_room;
    struct logged_command *logged; /* those that some node has applied, in the order of the log */
    size_t logged_count, logged_room;
    struct parked_fetches parked;
    uint64_t record_bytes; /* the size of every record; UINT64_MAX: they differ */
    bool flushes;          /* some topic does, so writes to partition logs take disk.fsync */
    uint64_t applied;      /* the highest index that any node has applied, in this run */
    struct elector_output output;
    struct own_elector *own; /* NULL unless the elector is a user's, with broker sessions */
    uint32_t *stopped;       /* [partition]: deeds under way that stop produces to it */
    size_t stopped_room;
    uint16_t woken[RAFT_NODES_MAX]; /* followers whose parked fetches fetch_wake will answer */
    uint32_t woken_count;
};

/* Does the Raft entry carry metadata, and neither a client's command nor the backend's own? */
static inline bool is_metadata_command(uint64_t id)
{
    return id >= COMMAND_FIRST && id < RAFT_OWN;
}

static inline struct brokers *brokers_of(const struct cluster_state *cluster)
{
    return cluster->brokers;
}

/* The copy of a partition at a position of its replicas. */
static inline struct replica *replica_at(const struct brokers *brokers, uint32_t partition,
                                         uint32_t position)
{
    return &brokers->replicas[(size_t)partition * brokers->layout->stride + position];
}

/* The chain of a log that is extended by a record. */
static inline uint64_t chain_extend(uint64_t chain, uint32_t record)
{
    return chance_mix(chain ^ ((uint64_t)record + 1) * UINT64_C(0x9e3779b97f4a7c15));
}

extern const struct row_type replica_record_type, produced_type;

/* The record at an offset below the replica's end. */
static inline const struct replica_record *replica_record_at(const struct replica *replica,
                                                             uint64_t offset)
{
    return packed_at(&replica->log, &replica_record_type, offset);
}

/* A client's record by its number, from 1. */
static inline struct produced *produced_at(const struct brokers *brokers, uint64_t number)
{
    return packed_at(&brokers->records, &produced_type, number - 1);
}

/* Returns the number of the new record. */
uint32_t produced_add(struct brokers *brokers, struct produced produced);

/* Who leads the partition now: the running broker that took it over last; 0: none. */
uint32_t partition_leader(const struct cluster_state *cluster, uint32_t partition);
/* The broker's copy, or NULL: it has none. */
static inline struct replica *broker_replica(const struct cluster_state *cluster, uint32_t broker,
                                             uint32_t partition)
{
    uint32_t position = cluster->brokers->items[broker].positions[partition];
    return position ? replica_at(cluster->brokers, partition, position - 1) : NULL;
}

/* The position of a broker among the replicas of a partition that it may hold. */
static inline uint32_t broker_position(const struct cluster_state *cluster, uint32_t broker,
                                       uint32_t partition)
{
    return cluster->brokers->items[broker].positions[partition] - 1u;
}

/* How many of the latest records stay unpacked in an array with a row for each. The more partitions
 * a failover stalls, the further back lie the records that are still in use. */
static inline uint32_t records_at_hand(const struct metadata_layout *layout)
{
    return layout->partition_count;
}

#endif
