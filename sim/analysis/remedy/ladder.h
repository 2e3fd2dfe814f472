/* What an operator can do about a cluster in trouble, from the harmless to the harmful.
 *
 * `diagnose` and `explain` say what they have found, and the ladder chooses the steps. A step that
 * can lose data needs evidence, follows a step that checks it, and says what it loses. */
#ifndef SIM_ANALYSIS_REMEDY_LADDER_H
#define SIM_ANALYSIS_REMEDY_LADDER_H

#include <cjson/cJSON.h>

#include "sim/base/text.h"
#include "sim/logs/log.h"

enum rung { RUNG_LOOK, RUNG_START, RUNG_NETWORK, RUNG_MEMBERS, RUNG_FORCE };

struct step {
    enum rung rung;
    const char *what;  /* its label */
    struct text text;  /* commands stand in backquotes */
    const char *loses; /* the sentence that ends `text`; NULL: the step cannot lose data */
};

enum { STEPS_MAX = 16 };

/* {0} is empty. */
struct ladder {
    struct step steps[STEPS_MAX];
    uint32_t count;
};

enum majority {
    MAJORITY_UNKNOWN, /* nothing shows that it is missing */
    MAJORITY_MISSING, /* a member cannot reach it, but it may run elsewhere or come back */
    MAJORITY_LOST,    /* the voters are known, and too many of them cannot return */
};

struct trouble {
    const char *system, *version; /* a preset or NULL; "3.4.23" or "" */
    const char *product;          /* that wrote the logs, or NULL */
    bool is_simulated;            /* then nobody needs to look who leads */
    bool has_leader;
    enum reason reason; /* why members fail to reach each other, or why one exited */
    enum majority majority;
    uint32_t voters;   /* 0: unknown */
    uint32_t damaged;  /* voters that exited because of their data */
    bool too_few_left; /* to elect the leader from which an emptied member gets its data */
    /* Voters that must come back. */
    const char *absent;
    uint32_t absent_count;
    enum { ABSENT_DOWN, ABSENT_FAILED, ABSENT_CUT_OFF, ABSENT_MIXED } absence;
    /* Voters that have lost their disks; they are not among the absent. */
    const char *erased;
    uint32_t erased_count;
    bool stays_away;    /* some voters may never come back */
    const char *unsure; /* why there are no steps for a lost majority, or NULL */
};
void ladder_add_trouble(struct ladder *ladder, const struct trouble *trouble);

/* Partitions that have no replica left to lead. */
struct offline_partitions {
    const char *names;
    const char *in_sync, *others; /* replicas that may lead, and that may not */
    uint32_t in_sync_count, other_count;
    const char *erased; /* replicas that have lost their disks, and are in neither; or NULL */
    bool in_sync_run, others_run;
    bool lost_cache;     /* a replica in sync lost its page cache */
    bool allows_unclean; /* the topics do */
    const char *topic;   /* of a partition with other replicas, for Kafka's command; else NULL */
    uint32_t partition;
};
void ladder_add_partitions(struct ladder *ladder, const struct offline_partitions *offline);

/* Appends a step that loses no data. Steps are added in the order of their rungs. */
struct text *ladder_add(struct ladder *ladder, enum rung rung, const char *what);
/* [{what, rung, destructive, text, commands}, ..]; the caller owns it. */
cJSON *tree_of_ladder(const struct ladder *ladder);
void ladder_close(struct ladder *ladder);

#endif
