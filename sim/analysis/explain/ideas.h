/* Shared by the files that fill the table of settings that may help. */
#ifndef SIM_ANALYSIS_EXPLAIN_IDEAS_H
#define SIM_ANALYSIS_EXPLAIN_IDEAS_H

#include "sim/analysis/explain/advice.h"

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
};

/* The scenario that an idea changes. */
struct usual {
    const struct explain *explain; /* NULL: the cause comes from logs, not from a run */
    const struct scenario *scenario;
    const struct raft_options *options; /* of most nodes */
    uint32_t turn;                      /* an idea with several forms is asked for each */
    uint64_t stalled;                   /* STALL: for so many whole election timeouts */
};

/* The scenario with the settings against a cause that logs show. False: there are none. */
bool idea_against(enum cures cause, const struct scenario *scenario, uint64_t stalled,
                  struct scenario *changed);

/* How many items the timeline has: where one more goes. */
uint32_t timeline_count(const struct scenario *scenario);
/* Adds PATH=VALUE. */
void idea_set(struct advice *advice, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* ---- after a lost quorum: who votes, and where (members.c) ---- */

bool idea_learners_vote(const struct usual *usual, struct advice *advice);
bool idea_join_as_learner(const struct usual *usual, struct advice *advice);
bool idea_remove_dead(const struct usual *usual, struct advice *advice);
bool idea_remove_gone(const struct usual *usual, struct advice *advice);
bool idea_more_voters(const struct usual *usual, struct advice *advice);
bool idea_voter_elsewhere(const struct usual *usual, struct advice *advice);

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
