/* Shared by the files of explain: the record of a run, and lines of text. */
#ifndef SIM_ANALYSIS_EXPLAIN_PARTS_H
#define SIM_ANALYSIS_EXPLAIN_PARTS_H

#include "sim/analysis/explain/brokers.h"
#include "sim/analysis/explain/explain.h"
#include "sim/observe/judge/evidence.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/measure/campaign.h"
#include "sim/observe/measure/partition_episode.h"
#include "sim/show/terminal/page.h"

#define NONE_NS UINT64_MAX /* a time at which nothing happened */

/* ---- what was watched (watch.c) ---- */

/* Why a node's election timer last restarted. */
enum restart_how {
    RESTART_STARTED,
    RESTART_HEARD,
    RESTART_VOTED,
    RESTART_TERM,
    RESTART_STEPPED_DOWN,
    RESTART_CAMPAIGN
};

struct restart {
    enum restart_how how;
    uint64_t at_ns;
    uint32_t who; /* heard from, voted for */
};

/* One voter's vote in one campaign. Times: NONE_NS, it did not happen. */
struct ballot {
    uint32_t voter;
    uint8_t lost; /* 1 + enum loss_reason, of the request or of the answer; 0: neither */
    uint8_t note; /* enum raft_note_kind of the refusal, if `refused` */
    bool refused, granted, held; /* held: the voter stood still when it was asked */
    uint64_t sent_ns, arrived_ns, answered_ns, heard_ns;
    /* refusals. voted: for whom; log: the voter's last term and index; lease, leader: whom it
     * follows, and since when it has not heard from it; stale: its term; priority: its own */
    uint64_t a, b;
};

/* The state in which a node began a campaign; at the position of the campaign in the measures. */
struct call {
    uint32_t first, count;              /* its ballots */
    uint64_t drawn, low, high, unit_ns; /* the timeout that ran out, of [low, high], in units */
    struct restart restart;
    uint32_t heard; /* the leader that it last heard from; 0: none */
    uint64_t heard_ns;
    uint64_t log_term, log_last;
};

/* A time without a quorum: too few voters ran and reached each other. */
struct no_quorum {
    uint64_t from_ns, to_ns;       /* to: NONE_NS: to the end of the run */
    struct raft_members members;   /* then */
    struct raft_set running, most; /* voters that ran; the most of them that reached each other */
    struct raft_set up, writing;   /* nodes that were not down; those that a disk write held */
};

/* A disk write that took longer than the shortest election timeout. */
struct slow_write {
    uint32_t node;
    uint64_t from_ns, to_ns;
};

/* A node that got its vote, or lost it. */
struct membership {
    uint32_t node;
    uint64_t at_ns;
    bool votes;
};

/* The leader that was lost, as an episode began. */
struct scene {
    bool runs, quorum, quit;             /* quit: it stepped down for want of answers */
    uint64_t write_from_ns, write_to_ns; /* the disk write in progress; NONE_NS: none, or no end */
    uint32_t heir;                       /* the target of its leadership transfer; 0: none */
    bool by_up, by_held;                 /* episode->by: it was not down; it was held */
    bool leads;                          /* it still leads, and its heartbeats still arrive */
    struct raft_set hung;                /* voters whose disk writes hang */
    enum raft_role role;
    uint64_t term;
    uint32_t rival; /* by cause_rival */
    uint64_t rival_term;
};

struct seen {
    struct record record;
    uint64_t step;
};
enum { SEEN_MAX = 1 << 18 };

struct decision {
    uint64_t at_ns;
    uint32_t partition;
    uint16_t elector, chosen;
    uint8_t detail;
    bool note; /* of an elector, that came to nothing; else a reason */
};

/* What a node has acknowledged and granted. */
struct promised {
    uint64_t last; /* entries up to here */
    uint64_t term; /* in which it last voted */
};

/* A node restarted with less than it had acknowledged or granted. */
struct memory_loss {
    uint32_t node;
    uint64_t at_ns;
    struct promised before, after;
};

struct watched_node {
    struct promised promised;
    uint32_t writing; /* 1 + the scene whose write is in progress */
    uint64_t timeout; /* drawn, as it was before the step under way */
    struct restart restart;
    uint32_t heard;
    uint64_t heard_ns;   /* when it last heard from its leader */
    uint64_t quit_ns;    /* when it stepped down for want of a quorum */
    uint64_t stopped_ns; /* crashed or stands still since */
    uint32_t last;       /* 1 + its last campaign */
};

struct watch {
    struct run *run;
    const struct run_options *more; /* others that observe it; only while it begins */
    struct watched_node *nodes;     /* [1 .. node_count] */
    struct call *calls;
    struct ballot *ballots;
    struct scene *scenes; /* as episodes */
    struct decision *decisions;
    struct seen *seen; /* a ring of SEEN_MAX */
    struct memory_loss *losses;
    struct no_quorum *no_quorums;
    struct membership *memberships;
    struct slow_write *slow_writes;
    struct raft_set voters; /* as last seen */
    uint64_t members_from;
    bool connected; /* enough voters run and reach each other */
    uint32_t call_count, ballot_count, scene_count, decision_count, loss_count;
    uint32_t no_quorum_count, membership_count, slow_write_count;
    size_t node_room, call_room, ballot_room, scene_room, decision_room, loss_room;
    size_t no_quorum_room, membership_room, slow_write_room;
    struct map by_term; /* (term, pre-vote or not), node -> position of its call */
    uint64_t seen_count, step;
    struct evidence *evidence;
    struct brokers_seen brokers;
};

/* The ring's record at a position counted over the whole run; NULL: gone, or not there yet. */
const struct seen *watch_seen(const struct watch *watch, uint64_t position);

/* ---- lines of words ---- */

struct line {
    char label[16];
    struct text text;
    bool command; /* the text is a command, which is broken as a shell allows */
};

/* {0} is empty. */
struct lines {
    struct line *items;
    uint32_t count;
    size_t room;
};

/* A new line; the text is good until the next call. */
struct text *lines_add(struct lines *lines, const char *label);
void lines_close(struct lines *lines);
void lines_print(const struct page *page, const struct lines *lines);
/* [{what, text}, ..]; the caller owns it. Empties the lines. */
cJSON *tree_of_lines(struct lines *lines);

/* ---- the parts ---- */

struct explain {
    struct page page;
    const struct watch *watch;
    const struct explain_options *options;
};

struct explain explain_of(const struct report *report, const struct watch *watch,
                          const struct explain_options *options);
/* Looks up what was measured so far. */
void explain_episodes(struct explain *explain);

/* X(id, words of a count, words of one or more voters) */
#define ANSWERS(X)                                                                                 \
    X(GRANTED, "granted", "")                                                                      \
    X(LATE, "granted too late", "granted it too late")                                             \
    X(VOTED, "refused: voted already", "had voted")                                                \
    X(LEADER, "refused: follows another leader of the term", "followed a leader of this term")     \
    X(LOG, "refused: the candidate's log is older", "had a newer log")                             \
    X(LEASE, "ignored: in lease, a leader was heard lately", "still heard a leader")               \
    X(PRIORITY, "refused: priority", "had a higher priority")                                      \
    X(STALE, "ignored: in a higher term", "had already entered a higher term")                     \
    X(DOWN, "lost: voter down", "did not run")                                                     \
    X(CUT, "lost: link down", "could not be reached: link down")                                   \
    X(CHANCE, "lost on the way", "never got the request: lost on the way")                         \
    X(PLAN, "dropped by the scenario", "never got the request: the scenario dropped it")           \
    X(NO_TRANSPORT, "never sent: no transport", "never got the request: the host sends nothing")   \
    X(DISCARDED, "thrown away by the host", "never got the request: the host threw it away")       \
    X(REPLY_LOST, "granted, but the answer was lost", "granted it, but the answer got lost")       \
    X(HELD, "voter stood still", "hung")                                                           \
    X(DISK, "answer waited for a disk", "had not written its vote yet")                            \
    X(TRAVELS, "still on the way", "had not answered yet")                                         \
    X(UNASKED, "never asked", "never got a request")

enum answer {
#define X(id, counted, words) ANSWER_##id,
    ANSWERS(X)
#undef X
        ANSWER_COUNT
};

struct answers {
    uint64_t count[ANSWER_COUNT], all;
};

enum answer answer_of(const struct campaign *campaign, const struct ballot *ballot);
const char *answer_counted(enum answer answer);
/* Counts what a campaign's voters said. */
void answers_add(const struct explain *explain, uint32_t campaign, struct answers *answers);
/* "83 lost: link down, 4 refused: voted already" */
void answers_text(const struct answers *answers, struct text *text);

/* "n1, n2 and n3" */
void names_text(const struct explain *explain, const struct raft_set *set, struct text *text);
const char *name_of(const struct explain *explain, uint32_t node);
/* " (line 24)": where the item of the plan stands; 1 + its position. */
void item_text(const struct explain *explain, uint32_t item, struct text *text);
/* "crash n1 (line 24)" */
void deed_words(const struct explain *explain, const struct deed *deed, struct text *text);
/* Why a campaign or term failed, as a clause: "the vote was split". */
const char *failure_words(enum failure failure);
/* How long an episode lasted: an open one, up to the end of the run. */
uint64_t lasted_ns(const struct run *run, const struct episode *episode);

/* Which timeout ran out, and since when the leader was not heard (campaign.c). */
void timeout_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* The votes that a campaign got and missed, and its end. */
void campaign_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* The campaign that began a term; NULL: none. */
const struct campaign *first_of_term(const struct explain *explain, uint64_t term);
void episode_lines(const struct explain *explain, uint32_t episode, struct lines *lines);
/* Campaigns while a leader served. */
void idle_lines(const struct explain *explain, struct lines *lines);
/* The verdict in one line, and the gist of the run in a few sentences. */
void headline_text(const struct explain *explain, struct text *text);
void gist_text(const struct explain *explain, struct text *text);
/* " Between them: cut n1 <> n3": the fault that lay between a campaign's node and its leader. */
void between_text(const struct explain *explain, uint32_t campaign, struct text *text);
/* How often and how long partitions had no leader, in one sentence; empty if they always had.
 * `told`: how many of these losses the text has already; UINT32_MAX: it is empty. */
void partition_gist(const struct explain *explain, uint32_t told, struct text *text);
/* Is the Raft leader the controller of a Kafka cluster? Chronik's electors are none. */
bool has_controller(const struct run *run);
/* Did partitions lose acknowledged records, or harm clients for longer than the Raft leader? */
bool partitions_are_worst(const struct explain *explain);
/* The longest episode after the start, else the start's: what the gist is about. */
uint32_t longest_episode(const struct explain *explain);
/* ---- what took a leader away (cause.c) ---- */

/* "n1 crashed": the cause of an episode, with the write, the follower or the transfer target. */
void cause_text(const struct explain *explain, uint32_t episode, struct text *text);
/* Why a leadership transfer failed, and how many commands were dropped. */
void heir_text(const struct explain *explain, uint32_t episode, struct text *text);
/* What is wrong with the program around a node's Raft; nothing if it is sound. */
void host_text(const struct explain *explain, uint32_t node, struct text *text);
/* The deed behind an episode; NULL: none. */
const struct deed *deed_behind(const struct explain *explain, const struct episode *episode);
/* The most frequent cause of all episodes. */
void causes_text(const struct explain *explain, struct text *text);

/* ---- latency that was expected to be shorter (latency.c) ---- */

/* The first such expectation, if no other kind was missed: its position in the run's findings; else
 * UINT32_MAX. */
uint32_t latency_missed(const struct run *run);
/* Where the time goes: how far the leader is from the clients and from a quorum. */
void latency_text(const struct explain *explain, uint32_t finding, struct text *text);

/* ---- too few voters (quorum.c) ---- */

void quorum_watch(struct watch *watch, const struct world *world, const struct record *record);
/* The longest time without a quorum in an episode; NULL: there was none. */
const struct no_quorum *quorum_missing(const struct explain *explain, uint32_t episode);
/* "Only n3 of the voters n1 and n3 ran, and 2 are needed." And what kept the others. */
void quorum_text(const struct explain *explain, const struct no_quorum *missing, struct text *text);

/* The longest disk write that kept a voter from taking part; 0: none did. */
uint64_t quorum_slowest_write_ns(const struct explain *explain, const struct no_quorum *missing);
/* What an operator can do about a lost quorum that lasts (recovery.c). */
void recovery_lines(const struct explain *explain, struct lines *lines);

/* ---- lost memory (memory.c) ---- */

/* The loss that let a leader be elected that should not have been. */
struct forgotten {
    const struct memory_loss *loss;
    uint32_t leader;
    uint64_t entry; /* committed, and missing in the leader's log; 0: a vote was forgotten */
    uint64_t term;  /* of the leader */
};

void memory_watch(struct watch *watch, const struct world *world, const struct record *record);
/* Did such a loss break the rule? */
bool memory_find(const struct explain *explain, struct forgotten *forgotten);
void memory_text(const struct explain *explain, const struct forgotten *forgotten,
                 struct text *text);

/* The records that break the rule, and those that led to them. */
void violation_lines(const struct explain *explain, struct lines *lines);
/* A chain's record as a sentence. */
void seen_sentence(const struct explain *explain, const struct record *record, struct text *text);
void partition_lines(const struct explain *explain, struct lines *lines);
enum { PARTITION_OUTAGES_TOLD = 3 };
/* Calls `tell` for each of the worst outages of partitions, which may take the lines
 * (partition_outage.c). */
void partition_outages_told(const struct explain *explain,
                            void (*tell)(void *context, const char *title, struct lines *lines),
                            void *context);
/* The worst of them in a few words (text NULL: not wanted), if it took longer than that; else
 * returns false. */
bool partition_headline(const struct explain *explain, uint64_t least_ns, struct text *text);
/* The same as a sentence or two with the cause. Returns how many partitions lost their leader in
 * it; UINT32_MAX: none took longer. */
uint32_t partition_outage_gist(const struct explain *explain, uint64_t least_ns, struct text *text);
struct stall;
/* The latest fault of a node, or of its links with the other, that was in force at some time of the
 * stall; NULL: there was none. */
const struct deed *fault_of(const struct explain *explain, uint32_t node, uint32_t other,
                            const struct stall *when);
/* Kafka's users know its settings, others those of the scenario. */
const char *setting_name(const struct explain *explain, const char *kafka, const char *own);
/* The replica for which records had to wait most, if it was much slower than all others; else 0
 * (slow_replica.c). */
uint32_t slow_replica(const struct explain *explain);
/* Who it is, why it is slow, and what helps. */
void slow_replica_lines(const struct explain *explain, struct lines *lines);
/* How many acknowledged records were lost; adds a sentence with the reason, if there is a text. */
uint64_t records_lost_gist(const struct explain *explain, struct text *text);
/* Acknowledged records that were lost, and how (records_lost.c). */
void records_lost_lines(const struct explain *explain, struct lines *lines);
/* The state of each node at this instant, and why there is no working leader. */
void state_lines(const struct explain *explain, struct lines *lines);
/* The next campaign and the next working leader; call it when the run is over. */
void next_lines(const struct explain *explain, struct lines *lines);

/* ---- runs that are compared (trial.c) ---- */

/* What an item of the scenario's timeline hit, and where the leader was then. */
enum { MET_NODES = 1, MET_FROM = 2, MET_TO = 4, MET_SIDE = 8, MET_NOBODY = 255 };
enum item_state { ITEM_WAITS, ITEM_SKIPPED, ITEM_BEGAN };
struct met {
    uint8_t state; /* enum item_state */
    uint8_t where; /* MET_SIDE times 1 + the leader's side, and the others; MET_NOBODY: none led */
    bool drawn;    /* its targets are drawn by chance */
    struct raft_set nodes;
};

/* What the scenario did to the cluster in one run. Of chaos, the number of faults alone: how often
 * they hit the leader is luck, which evens out over many seeds. */
struct faults {
    struct met *items;
    size_t room;
    uint32_t count;
    uint32_t drawn;
};

/* Which times advice is to shorten. */
enum focus {
    FOCUS_NOTHING,
    FOCUS_START,
    FOCUS_FAILOVER,
    FOCUS_PARTITIONS, /* times without a leader */
    FOCUS_ACKS,       /* the longest time in which no record of a partition was acknowledged */
    FOCUS_LOST,       /* acknowledged records that are gone, not a time */
    FOCUS_LATENCY
};
struct aim {
    enum focus focus;
    uint32_t finding; /* LATENCY: position in the run's findings */
};
static inline bool is_about_partitions(const struct aim *aim)
{
    return aim->focus == FOCUS_PARTITIONS || aim->focus == FOCUS_ACKS || aim->focus == FOCUS_LOST;
}

/* The result of one run. */
struct score {
    uint64_t without_ns; /* of the times that are looked at, an unended one up to the run's end;
                            LATENCY: what was expected to be shorter; LOST: records */
    uint32_t episodes, terms, unended;
    uint32_t changes;             /* episodes that ended in an election */
    bool broken, decided, missed; /* missed: an expectation of the scenario */
};

/* A run that a setting is tried on. */
struct trial {
    uint64_t seed;
    uint64_t number;
    uint64_t moved_ns; /* faults and clients begin up to so much later, by chance; 0: as written */
    uint64_t event_limit;
    const struct scenario *shown; /* whose timeouts tell an outage from latency */
};

struct tried {
    struct score score;
    struct faults faults;
};

/* Moves the faults as the trial says, and runs the scenario. */
void trial_run(struct run *run, struct scenario *scenario, const struct trial *trial,
               const struct aim *aim, struct tried *tried);
struct score score_of(const struct run *run, const struct aim *aim);
void tried_close(struct tried *tried);
/* Did the other run have the faults of the original? 0: yes. Else 1 + the item of the timeline that
 * was skipped, or hit the leader in only one of them; UINT32_MAX: chaos began fewer faults. */
uint32_t faults_differ(const struct faults *original, const struct faults *other);

/* ---- what would have helped (advice.c) ---- */

enum { ADVICE_MAX = 40, ADVICE_SETS_MAX = 7, ADVICE_TEXT = 240 };

/* The result of trying a setting. */
enum advised {
    ADVISED_NOTHING, /* the run stays the same, or there is no room for it */
    ADVISED_OTHER_FAULTS,
    ADVISED_NO_HELP,
    ADVISED_HELPS
};

struct advice {
    char sets[ADVICE_SETS_MAX][ADVICE_TEXT]; /* PATH=VALUE */
    uint32_t set_count;
    char own[ADVICE_TEXT]; /* the same in the words of the preset's system; "": there are none */
    uint32_t idea, turn;   /* of which row, in which of its forms */
    const char *why;       /* what it does */
    const char *price;     /* what it costs; NULL: nothing to speak of */
    enum advised advised;
    uint32_t differs;  /* ADVISED_OTHER_FAULTS: by faults_differ */
    struct score here; /* this seed */
    /* Other seeds, those that had the same faults with and without it: */
    uint32_t seeds, better, unended, unended_before, terms;
    uint64_t median_ns, median_before_ns, episodes, episodes_before;
    uint64_t changes, changes_before;
    bool steadier; /* leaders change half as often, and outages are hardly longer */
    /* Safety broken: */
    uint32_t broken, cured; /* cured: trials that broke, and do not any more */
};

/* All settings that were tried. */
struct advices {
    struct aim aim;
    struct score here;
    uint32_t trials, broken; /* on which settings were checked; which broke a rule of safety */
    uint64_t moved_ns;       /* by how much faults were moved at most */
    struct advice items[ADVICE_MAX];
    uint32_t count;
};

void advices_find(const struct explain *explain, struct advices *advices);
void advice_lines(const struct explain *explain, const struct advices *advices,
                  struct lines *lines);
/* Does a scenario whose links reorder messages hide that leaders are lost? */
void order_lines(const struct explain *explain, struct lines *lines);
/* What differs between two scenarios with Kafka's rules, in the words of server.properties; nothing
 * for other rules (partition_ideas.c). */
void kafka_settings_text(const struct scenario *from, const struct scenario *to, struct text *text);
/* Does it let acknowledged records be lost with fewer brokers? (partition_ideas.c) */
bool advice_risks_records(const struct advice *advice);
/* Rows of the table that this scenario leaves room for, untried (ideas.c). */
void advices_list(const struct explain *explain, struct advices *advices);
/* The options of most nodes: those that cluster.raft sets. */
const struct raft_options *usual_options(const struct scenario *scenario);

#endif
