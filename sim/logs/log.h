/* Defines `struct fact`, one parsed election-related line of a real log, and the log formats.
 *
 * A format is a table of text patterns in formats/NAME.c and a row of logs.def. The reader (read.c)
 * unpacks files and strips what collectors added to each line. Then match.c searches the line for
 * the patterns. */
#ifndef SIM_LOGS_LOG_H
#define SIM_LOGS_LOG_H

#include "sim/base/base.h"

/* The kinds of parsed log line, as X(id, name). Each comment below says what the member that logged
 * the line (`node`) did or saw. Names in backquotes are values read from the line: `peer` is the
 * other member, and `old` is the leader that the node has followed so far. */
#define FACTS(X)                                                                                   \
    X(TIMEOUT, "timeout")            /* its election timeout ran out in `term` */                  \
    X(PRECANDIDATE, "pre-candidate") /* asks for pre-votes; `term` has not changed */              \
    X(CANDIDATE, "candidate")        /* asks for votes in `term` */                                \
    X(CAMPAIGN, "campaign")          /* campaigns for `term`, perhaps by a pre-vote */             \
    X(LEADER, "leader")              /* won `term` */                                              \
    X(FOLLOWER, "follower")          /* entered `term`, or stepped down in it */                   \
    X(ASKED, "asked")                /* sent a request for a vote to `peer` */                     \
    X(VOTED, "voted")                /* voted for `peer` */                                        \
    X(REJECTED, "rejected")          /* rejected the vote request of `peer` */                     \
    X(IGNORED, "ignored")            /* ignored `peer`'s request: leader `old` has a lease */      \
    X(GRANT, "grant")                /* received a vote from `peer` */                             \
    X(REFUSAL, "refusal")            /* `peer` refused its vote request */                         \
    X(HIGHER_TERM, "higher term")    /* `peer` is in `term`, the node was in `old_term` */         \
    X(QUORUM_LOST, "quorum lost")    /* the leader steps down: too few answer */                   \
    X(TIMEOUT_NOW, "timeout now")    /* the leader `peer` hands over to the node */                \
    X(TRANSFER, "transfer")          /* the node, a leader, begins to hand over to `peer` */       \
    X(TRANSFER_FAILED, "transfer failed")                                                          \
    X(FOLLOWS, "follows")         /* follows the leader `peer`; followed `old` before */           \
    X(ANNOUNCED, "announced")     /* gossip says that `peer`, a name, was elected; see terms.c */  \
    X(LEADER_LOST, "leader lost") /* the node no longer follows `old` */                           \
    X(START, "start")             /* started; `count` entries were committed before */             \
    X(BOOT, "boot")               /* a new process logs its first lines */                         \
    X(JOINS, "joins")             /* joins as a new member, so its next start is not a restart */  \
    /* `vault operator init` ran; its earlier lines are from a temporary Raft, and are dropped */  \
    X(INITIALIZED, "initialized")                                                                  \
    X(TICKS_SKIPPED, "ticks skipped") /* skipped ticks at startup, so campaigns early */           \
    X(DISCONNECTED, "disconnected")   /* lost or cannot reach `peer`, for `reason` */              \
    X(DENIED, "denied")               /* denied a request of `peer`, for `reason` */               \
    X(JOIN_FAILED, "join failed")     /* cannot join or query `host`, for `reason` */              \
    X(JOINED, "joined")               /* the process at `host` joined the gossip pool */           \
    X(NO_LEADER, "no leader")         /* a request failed because the node knows no leader */      \
    X(NO_VOTER, "no voter")           /* does not campaign: it is in no configuration */           \
    X(FATAL, "fatal")                 /* the process exits by itself, for `reason` */              \
    X(CONNECTED, "connected")         /* connected to `peer` */                                    \
    X(UNANSWERED, "unanswered")       /* the leader has had no reply from a follower for `took` */ \
    X(HEARTBEAT_LATE, "late")         /* sent a heartbeat `took` too late */                       \
    X(SYNC_SLOW, "slow sync")         /* a write to its disk took `took` */                        \
    X(REMOVED, "removed")             /* `peer` was removed from the cluster */                    \
    X(ADDED, "added")                 /* `peer` is a member; `word`: its address */                \
    X(VOTERS, "voters")               /* the node's log lists `count` voters */                    \
    X(VOTER, "voter")                 /* `peer` is one of the voters in this line */               \
    X(QUORUM, "quorum")               /* a quorum is `count` votes */                              \
    X(STOPPED, "stopped")             /* the process was told to end */                            \
    X(NAME, "name")                   /* the node's name is `word` */                              \
    X(ADDRESS, "address")             /* the address of `peer` is `word` */                        \
    X(SELF, "self")                   /* the node's own id: `peer` */                              \
    X(KAFKA, "kafka")         /* about brokers or partitions: see kafka_line_from_stored */        \
    X(VERSION, "version")     /* the program's version is `word` */                                \
    X(HEARTBEAT, "heartbeat") /* the heartbeat interval is `took` */                               \
    X(ELECTION, "election")   /* the election timeout is `took` */                                 \
    X(PREVOTE, "prevote")     /* pre-vote is on if `word` is "true" */

#define X(id, name) FACT_##id,
enum fact_kind { FACTS(X) FACT_COUNT };
#undef X

/* Why a connection ended or failed, or a process ended. X(id, name) */
#define REASONS(X)                                                                                 \
    X(OTHER, "other")             /* closed on purpose, or no reason given */                      \
    X(GONE, "closed")             /* EOF or reset: the peer or a proxy has exited */               \
    X(REFUSED, "refused")         /* nobody listens there */                                       \
    X(SILENT, "silent")           /* an open connection timed out */                               \
    X(TIMEOUT, "timeout")         /* an attempt timed out; the peer may have been down for long */ \
    X(FAILED, "failed")           /* the connection failed, and the line does not say why */       \
    X(NAME, "name")               /* the peer's name does not resolve */                           \
    X(NO_ROUTE, "no-route")       /* no route to the peer's host or network */                     \
    X(CERTIFICATE, "certificate") /* the TLS handshake failed */                                   \
    X(PLAINTEXT, "plaintext")     /* one side uses TLS and the other does not */                   \
    X(LOGIN, "login")             /* credentials or a shared key were not accepted */              \
    X(CLUSTER, "cluster")         /* the two have different cluster ids */                         \
    X(STRANGER, "not-member")     /* one side does not know the other as a member */               \
    X(FORBIDDEN, "authorization") /* the peer's authorizer refuses the request */                  \
    X(ERROR, "error")             /* the peer answers with an error that raftsim does not know */  \
    X(DISK_FULL, "disk-full")                                                                      \
    X(DATA, "data")             /* the node's data is damaged, or lacks acknowledged entries */    \
    X(PORT_TAKEN, "port-taken") /* another process listens on the node's port */

#define X(id, name) REASON_##id,
enum reason { REASONS(X) REASON_COUNT };
#undef X

const char *reason_name(enum reason reason);

struct fact {
    uint64_t at_ns;                /* as logged: since 1970, on the member's own clock */
    uint64_t low_ns, high_ns;      /* the range of its true time, on the common clock */
    uint64_t point_ns;             /* a time in that range that fits the order of lines */
    uint64_t node, peer, old;      /* member ids, or hashes of names; 0 if not in the line */
    uint64_t term, old_term;       /* 0 if not in the line */
    uint64_t log_term, log_index;  /* where the node's log ends */
    uint64_t peer_term, peer_last; /* where the peer's log ends */
    uint64_t took_ns, count;
    uint64_t group; /* the Raft group, if the server is in many; otherwise 0 */
    uint64_t line;
    /* The log line, starting where the pattern matched; compacted if `packed` is set. `struct logs`
     * owns it. */
    char *text;
    uint32_t source;  /* index into logs.sources */
    uint16_t port;    /* the port in the line's error message, or 0 */
    uint16_t host_at; /* offset in `text` of the address matched by {host}, or 0 */
    /* 1 + the index (prefix.h) of unrecognised text at the start of the line, such as an unknown
     * tool's label; 0 if there is none. */
    uint16_t prefix;
    uint8_t kind;   /* enum fact_kind */
    uint8_t reason; /* enum reason */
    bool prevote;   /* the line is about a pre-vote, not a real vote */
    bool by_reply;  /* for HIGHER_TERM: the term came from a reply */
    /* The meaning depends on `kind`.
     * HIGHER_TERM: the term came from the leader, not from a vote request.
     * FOLLOWS: the line is gossip's "New leader elected", so this log will name later leaders too.
     * CONNECTED, DISCONNECTED: the node logged the line while replicating as leader. */
    bool by_leader;
    bool term_at_least; /* `term` is only a lower bound, inferred from other lines */
    bool term_inferred; /* the line has no term: `term` comes from other lines */
    bool coarse;        /* `at_ns` is a whole second */
    bool packed;        /* `text` was compacted by the format's `pack` */
};

/* Returns true for the kinds of line that a failing cluster logs many times per second. */
bool is_repetitive_line(const struct fact *fact);

/* A pattern for one kind of log line.
 *
 * `text` has literal characters, and fields in braces: {node} {peer} {old} {term} {old_term}
 * {log_term} {log_index} {peer_term} {peer_last} {count} {group} {took} {reason} {word} {voters}
 * {ballots} {host} {message} {granted} {refusal}; {} matches anything. {reason} is the error of an
 * open connection. {refusal} is the error of an attempt to connect, which does not show when the
 * peer failed. Both take the rest of the line or of the quoted string.
 *
 * `fields` maps fields to the keys of a structured line, as in "peer=remote-peer-id took=took"; _
 * in a key also matches a space. "because" is not a field: "because=cluster" sets the line's reason
 * to REASON_CLUSTER, and likewise for the other names in REASONS. */
struct log_text {
    const char *text; /* NULL ends the table */
    enum fact_kind kind;
    const char *fields; /* or NULL */
    bool prevote;
};

/* How the logs write a member's id. Do not use this to infer which system wrote the logs. */
enum log_ids { IDS_HEXADECIMAL, IDS_DECIMAL, IDS_FROM_ZERO, IDS_NAMES };

/* A program that logs in this format, with its default settings. A LOGS row in sim/scenario/systems
 * links it to a simulation preset and to suggested fixes. */
struct log_program {
    /* Literal text that occurs in the program's lines. A mark that ends in "[", such as "k3s[",
     * also matches if a log collector says that k3s wrote the line. NULL in the last row, which
     * covers all other programs. */
    const char *mark;
    const char *name;
    uint64_t heartbeat_ns, election_ns; /* defaults, used if the logs do not give them */
    bool is_layout; /* `mark` identifies only a line layout, which other programs use too */
};

struct logs;

/* Describes one system's logs. The reader and `diagnose` must decide by these fields, never by
 * which format it is. The fields from `live_texts` on are optional. */
struct log_format {
    const char *name;
    const char *help; /* the systems that write this format, shown to users */
    enum log_ids ids;
    const struct log_program *programs;
    const struct log_text *texts;
    /* Extra patterns for `raftsim live`, which runs real servers, so that all members' logs are
     * complete and on one clock. They are tried before `texts`. */
    const struct log_text *live_texts;

    /* Substrings that identify routine warnings: those that a healthy cluster logs too, or that
     * follow any failover. NULL ends the list. */
    const char *const *routine;

    /* How lines are written. */
    const char *foreign_mark; /* a line that contains this is from another program */
    const char *name_prefix;  /* an optional prefix that is stripped from member names */
    bool uses_hclog;          /* uses hclog, whose JSON lacks the ':' and '=' in `texts` */
    bool many_texts;          /* a line may match several patterns, such as one per member */
    bool lists_voters_apart;  /* FACT_START or FACT_VOTERS opens a list; each FACT_VOTER adds one */
    bool terms_before;        /* a line without a term inherits it from earlier lines */

    /* What the logs leave out, or add. */
    bool omits_writer; /* a member may log a change of its role without naming itself */
    /* A candidate logs all its vote requests in one line. The pattern reads only the first
     * recipient, so these lines do not reveal the voters. */
    bool asks_in_one_line;
    /* No line shows a granted vote. Without votes, the members' clocks cannot be compared. */
    bool hides_votes;
    bool hides_following; /* a member logs nothing when it first hears from a leader */
    bool has_brokers;     /* FACT_KAFKA lines describe brokers and partitions */

    /* How the system behaves. */
    uint64_t silence_ns; /* the idle time after which a connection times out */
    /* A health probe may still log an old failure this long after the peer was reached again. */
    uint64_t probe_ns;
    bool checks_quorum; /* a leader without replies always steps down */
    /* A follower checks for heartbeats only when its timer fires, so it may take three election
     * timeouts instead of two to notice a lost leader. */
    bool polls_heartbeats;
    bool forgets_peers;   /* while it starts or stops, a member rejects its peers as strangers */
    bool dials_to_vote;   /* a follower keeps no connection to the leader until it campaigns */
    bool followers_fetch; /* as in KRaft; `count` of FACT_FOLLOWS is the fetch timeout in ms */

    /* Text that is shown to users. */
    const char *prevote;      /* the flag that turns pre-votes on */
    const char *full_timeout; /* the flag by which a member waits a whole timeout after its start */
    const char *login_refused; /* what REASON_LOGIN means, if it is not about credentials */

    /* Returns the member that wrote a line whose pattern has no {node}, or 0 if it is unknown. */
    uint64_t (*writer_of)(const char *line);
    /* Infers the election timeout from how long a follower had been silent when the leader warned
     * about it. Returns 0 if that is not possible. */
    uint64_t (*election_by_silence)(uint64_t silent_ns);
    /* Saves memory by replacing the line's text with a compact encoding. Returns false if it has no
     * encoding for this line; the reader then truncates the text if it is long. */
    bool (*pack)(struct fact *fact);
    /* Corrects or removes the parsed lines whose meaning depends on the lines around them.
     * logs_order calls it last, unless there are no lines. */
    void (*refine)(struct logs *logs);
    /* Returns true if this program or version may log a shutdown in words that `texts` lacks. */
    bool (*may_hide_shutdown)(const struct logs *logs);
};

#define ROW(name) extern const struct log_format log_##name;
#include "sim/logs/logs.def"
#undef ROW

size_t log_format_count(void);
const struct log_format *log_format_at(size_t index);

#endif
