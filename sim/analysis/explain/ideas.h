/* Shared by the files that fill the table of settings that may help. */
#ifndef SIM_ANALYSIS_EXPLAIN_IDEAS_H
#define SIM_ANALYSIS_EXPLAIN_IDEAS_H

#include "sim/analysis/explain/advice.h"
#include "sim/base/json.h"

/* What a setting can cure. Safety does not depend on timing, so what only changes timing never
 * cures a broken safety rule; and a setting that elects leaders sooner saves no record. */
enum cures {
    SAFETY = 1,     /* a broken safety rule */
    OUTAGES = 2,    /* times without a Raft leader */
    PARTITIONS = 4, /* times in which a partition has no leader, or acknowledges nothing */
    RECORDS = 8,    /* acknowledged records that are lost */
    /* Causes that logs show; one idea answers each. */
    REJOIN = 16,         /* a member came back with a higher term */
    EARLY_CAMPAIGN = 32, /* a member campaigned right after its start */
    STALL = 64,          /* a disk write or a pause held the leader */
    TERMS = 128,         /* terms that climb on one node while a leader serves the others */
    CATCH_UP = 256,      /* a follower that snapshots do not bring up to date */
};

/* The scenario that an idea changes. */
struct usual {
    const struct explain *explain; /* NULL: the cause comes from logs, not from a run */
    const struct scenario *scenario;
    const struct raft_options *options; /* of most nodes */
    const cJSON *tree;                  /* of the scenario; NULL without `explain` */
    uint32_t turn;                      /* an idea with several forms is asked for each */
    uint64_t stalled;                   /* STALL: for so many whole election timeouts */
};

/* The scenario with the settings against a cause that logs show. False: there are none. */
bool idea_against(enum cures cause, const struct scenario *scenario, uint64_t stalled,
                  struct scenario *changed);

/* Adds PATH=VALUE. If there is no room, the advice is dropped. */
void idea_set(struct advice *advice, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Replaces what the table says that the idea does. */
void idea_say(struct advice *advice, const char *why);

/* How many items the timeline has: where one more goes. */
uint32_t timeline_count(const struct scenario *scenario);
/* "timeline[2]", and what stands there. */
struct short_text item_path(const struct usual *usual, const struct item *item);
const cJSON *item_tree(const struct usual *usual, const struct item *item);
/* Did the deed last into an outage, or end shortly before one? Any deed may have raised terms or
 * held up a partition. */
bool deed_is_suspect(const struct usual *usual, const struct deed *deed);

/* Is a deed with this cause suspect? */
bool cause_is_suspect(const struct usual *usual, enum cause cause);

/* After so long a cluster has got over a change: it has a leader, which all nodes follow. */
static inline uint64_t settling_ns(const struct scenario *scenario)
{
    return 2 * longest_timeout_ns(scenario);
}

/* ---- faults taken away (mends.c) ---- */

/* Is the outage without a fault that could be mended, and without a server that went down? */
bool is_faultless(const struct usual *usual);
bool idea_mend_disks(const struct usual *usual, struct advice *advice);
bool idea_mend_cpu(const struct usual *usual, struct advice *advice);
bool idea_mend_links(const struct usual *usual, struct advice *advice);
bool idea_mend_bandwidth(const struct usual *usual, struct advice *advice);
bool idea_mend_distance(const struct usual *usual, struct advice *advice);
bool idea_mend_clocks(const struct usual *usual, struct advice *advice);

/* ---- stops and upgrades (operators.c) ---- */

enum operation { OPERATION_HAND_OVER, OPERATION_LEAVE, OPERATION_REMOVE, OPERATION_UPGRADE };
/* Names the command of the preset's system in the advice. False: none is known. */
bool idea_operation(const struct usual *usual, enum operation operation, struct advice *advice);
bool idea_upgrade(const struct usual *usual, struct advice *advice);
bool idea_leave_on_stop(const struct usual *usual, struct advice *advice);
bool idea_clean_up_dead(const struct usual *usual, struct advice *advice);
bool idea_hand_over(const struct usual *usual, struct advice *advice);
bool idea_hand_over_removed(const struct usual *usual, struct advice *advice);
bool idea_one_at_a_time(const struct usual *usual, struct advice *advice);

/* ---- timers (timer_ideas.c) ---- */

bool idea_equal_timers(const struct usual *usual, struct advice *advice);
bool idea_default_timers(const struct usual *usual, struct advice *advice);
bool idea_long_enough(const struct usual *usual, struct advice *advice);
bool idea_longer(const struct usual *usual, struct advice *advice);
bool idea_shorter(const struct usual *usual, struct advice *advice);
bool idea_random_enough(const struct usual *usual, struct advice *advice);
bool idea_spread(const struct usual *usual, struct advice *advice);
bool idea_heartbeat(const struct usual *usual, struct advice *advice);

/* ---- after a lost quorum: who votes, and where (members.c) ---- */

/* The time without a quorum in the longest outage that has one; NULL: none has. */
const struct no_quorum *lost_quorum(const struct usual *usual);
bool idea_learners_vote(const struct usual *usual, struct advice *advice);
bool idea_join_as_learner(const struct usual *usual, struct advice *advice);
bool idea_remove_dead(const struct usual *usual, struct advice *advice);
bool idea_remove_gone(const struct usual *usual, struct advice *advice);
bool idea_restore_gone(const struct usual *usual, struct advice *advice);
bool idea_leave_first(const struct usual *usual, struct advice *advice);
bool idea_more_voters(const struct usual *usual, struct advice *advice);
bool idea_voter_elsewhere(const struct usual *usual, struct advice *advice);

/* ---- snapshots (snapshot_ideas.c) ---- */

bool idea_keep_more(const struct usual *usual, struct advice *advice);
bool idea_compact_less(const struct usual *usual, struct advice *advice);
bool idea_smaller_snapshots(const struct usual *usual, struct advice *advice);

/* ---- partitions (partition_ideas.c) ---- */

bool idea_session_shorter(const struct usual *usual, struct advice *advice);
bool idea_lag_shorter(const struct usual *usual, struct advice *advice);
bool idea_fewer_in_sync(const struct usual *usual, struct advice *advice);
bool idea_more_in_sync(const struct usual *usual, struct advice *advice);
bool idea_more_replicas(const struct usual *usual, struct advice *advice);
bool idea_clean(const struct usual *usual, struct advice *advice);
bool idea_unclean(const struct usual *usual, struct advice *advice);
bool idea_flush(const struct usual *usual, struct advice *advice);
bool idea_timeout_shorter(const struct usual *usual, struct advice *advice);
bool idea_acks_all(const struct usual *usual, struct advice *advice);
bool idea_stop_hung(const struct usual *usual, struct advice *advice);
bool idea_stop_cleanly(const struct usual *usual, struct advice *advice);

#endif
