/* Builds the list of recovery steps for a cluster in trouble, ordered from harmless to destructive
 * like the rungs of a ladder. `diagnose` and `explain` supply their findings, and this module
 * chooses the steps. A step that can lose data is listed only with evidence, comes after a step
 * that checks that evidence, and says what is lost. */
#ifndef SIM_EXPLAIN_REMEDY_RECOVERY_STEPS_H
#define SIM_EXPLAIN_REMEDY_RECOVERY_STEPS_H

#include <cjson/cJSON.h>

#include "sim/base/str.h"
#include "sim/logs/log.h"

/* The kinds of recovery step, from the safest to the most dangerous. */
enum recovery_kind {
    RECOVERY_LOOK,    /* inspect the cluster, and change nothing */
    RECOVERY_START,   /* start the members that are down, or fix their disks */
    RECOVERY_NETWORK, /* repair the connections between members */
    RECOVERY_MEMBERS, /* replace or remove members */
    RECOVERY_FORCE    /* the last resort, such as forcing a new cluster or an unclean election */
};

/* One instruction for getting a failed cluster or partition to work again. */
struct step {
    enum recovery_kind kind; /* JSON output calls this "rung" */
    const char *what;        /* the step's short label */
    const char *text;        /* the instruction, with commands in backquotes */
    const char *loses; /* the data-loss warning that ends `text`, or NULL if the step is safe */
};

/* The steps that an operator should try, safest first, to get a failed cluster or partition to work
 * again. The list belongs to the string scope. */
struct recovery_steps {
    struct step *steps;
    uint32_t count;
    const char *title; /* of the section in an explanation */
    bool is_hindsight; /* the outage is over, and the steps would only have shortened it */
};

enum majority {
    MAJORITY_UNKNOWN, /* nothing shows that a majority is missing */
    MAJORITY_MISSING, /* a member cannot reach a majority; one may exist elsewhere or return */
    MAJORITY_LOST,    /* the voters are known, and too many of them cannot return */
};

/* The findings from which the recovery steps are chosen. */
struct trouble {
    const char *system, *version; /* a preset's name or NULL; a version such as "3.4.23" or "" */
    const char *product;          /* the product that wrote the logs, or NULL */
    bool is_simulated;            /* if true, the step that checks for a leader is left out */
    bool has_leader;
    bool has_quorum;    /* only the roles of the connected voters keep them from serving */
    enum reason reason; /* why members fail to reach each other, or why one exited */
    enum majority majority;
    uint32_t voters;  /* the number of voters, or 0 if unknown */
    uint32_t damaged; /* voters that exited because of their data */
    /* Too few voters are up to elect a leader. Without a leader, a replacement member cannot get
     * the data. */
    bool too_few_left;
    /* The names and number of the voters that must come back. */
    const char *absent;
    uint32_t absent_count;
    enum {
        ABSENT_DOWN,
        ABSENT_FAILED,
        ABSENT_CUT_OFF,
        ABSENT_DOWN_AND_CUT_OFF,
        ABSENT_MIXED
    } absence;
    /* If is_simulated: how many of them had to return for a leader to be elected; 0 if none was. */
    uint32_t enough;
    bool needs_repair; /* their return was enough only with all their faults repaired */
    /* The names and number of the voters that lost their disks. They do not count as absent. */
    const char *erased;
    uint32_t erased_count;
    bool stays_away;    /* some voters may never come back */
    const char *unsure; /* a sentence on why no steps for a lost majority are offered, or NULL */
};
void add_cluster_recovery_steps(struct recovery_steps *recovery, const struct trouble *trouble);

/* Partitions that have no replica left to lead. */
struct offline_partitions {
    const char *names;
    const char *in_sync, *others; /* names of the in-sync and the out-of-sync replicas */
    uint32_t in_sync_count, other_count;
    const char *erased; /* replicas that lost their disks and are in neither list, or NULL */
    bool in_sync_run, others_run;
    bool unconfirmed;    /* a simulated return of the in-sync replicas gave no partition a leader */
    bool needs_repair;   /* starting them was enough only with all their faults repaired */
    bool lost_cache;     /* a replica in sync lost its page cache */
    bool allows_unclean; /* the topics allow unclean elections */
    /* A partition that has out-of-sync replicas, to name in Kafka's command. `topic` is NULL if
     * there is none. */
    const char *topic;
    uint32_t partition;
};
void add_partition_recovery_steps(struct recovery_steps *recovery,
                                  const struct offline_partitions *offline);

/* Appends a step that loses no data. Add steps in the order of enum recovery_kind. */
void steps_add(struct recovery_steps *recovery, enum recovery_kind kind, const char *what,
               const char *words);
/* Returns the steps as a JSON array of {what, rung, destructive, text, commands}. The caller owns
 * it. */
cJSON *recovery_steps_json(const struct recovery_steps *recovery);

#endif
