/* A cluster's shape is its numbers of voters, brokers, zones and replicas, as a settings file
 * states them. A shape owns no memory, and {0} is an empty one. */
#ifndef SIM_CONFIG_LOOKUP_SHAPE_H
#define SIM_CONFIG_LOOKUP_SHAPE_H

#include "sim/base/sentence.h"
#include "sim/base/text.h"

enum shape_part {
    SHAPE_VOTERS,   /* for Kafka, the controllers */
    SHAPE_BROKERS,  /* including those that are also controllers */
    SHAPE_COMBINED, /* 1: the controllers are also brokers; 0: they are separate */
    SHAPE_ZONES,    /* zones or racks */
    SHAPE_REPLICAS,
    SHAPE_MIN_ISR,
    SHAPE_OFFSETS_REPLICAS,
    SHAPE_PARTS
};

extern const char *const shape_part_names[SHAPE_PARTS];

enum shape_state {
    SHAPE_NOT_STATED,
    SHAPE_STATED,
    /* The system's default applies, because the file holds all of a server's settings and omits the
     * key. `line` is 0. */
    SHAPE_DEFAULT,
    SHAPE_AT_LEAST,  /* the value is only a lower bound, as a list of addresses to join is */
    SHAPE_UNREADABLE /* a template, a variable or a contradiction; there is no value */
};

/* One number of a cluster's shape, such as its voters, with the key and line that it comes from. */
struct shape_count {
    enum shape_state state;
    uint32_t value; /* may be more than raftsim can simulate */
    uint32_t line;
    char file[200]; /* the unescaped path; empty if the user gave only one file */
    char key[64];
    /* Why the value is unreadable, such as "depends on a variable". Messages print this after the
     * key. For a readable value, this holds a caveat or is empty. */
    char why[160];
    bool is_contradiction; /* unreadable, because two keys disagree */
    /* If the voters that the settings name contradict the servers that the file deploys, these are
     * the two numbers. Otherwise both are 0. */
    uint32_t named, deployed;
    bool is_join_list;  /* comes from addresses to join, which do not set the size */
    uint64_t hash;      /* a hash of the value's text */
    bool is_overridden; /* the scenario uses `simulated` instead of `value` */
    uint32_t simulated; /* for voters and brokers, set even if the file states no value */
};

enum {
    SHAPE_ROLES = 2,       /* for arrays that are indexed by SHAPE_VOTERS and SHAPE_BROKERS */
    SHAPE_ALL = 1000000,   /* all servers, where their number is unknown */
    SHAPE_TOPICS_MAX = 12, /* kinds of topics */
    TOPIC_NAMES_MAX = 4000,
    NAMED_GROUPS_MAX = 500,
    DANGERS_MAX = 40,
    DANGER_VALUES_MAX = 32,
    UNAPPLIED_MAX = 32,
    APPLIED_MAX = 64,
    GUARDS_MAX = 200,
    OTHER_KEYS_MAX = 500,
    KEY_PATH_MAX = 160
};

enum voter_role { VOTER_PLAIN, VOTER_NEVER_LEADS, VOTER_DELAYED, VOTER_ARBITER };
enum { VOTER_ROLES_MAX = 99 };

/* The roles of the listed voters, in the order of the list. {0}: all are plain. */
struct voter_roles {
    uint8_t of[VOTER_ROLES_MAX]; /* enum voter_role */
    uint32_t non_voters;         /* listed members without a vote, which are not simulated */
    struct shape_count source;   /* the first key that gives a voter a role */
    struct shape_count unread;   /* a key that may give one, but has no literal value */
};

/* The declared topics that state the same replicas and min ISR. A value of 0 is inherited. */
struct shape_topic {
    char name[TOPIC_NAME_MAX + 1]; /* of the first of them, unescaped */
    struct shape_count replicas;
    uint32_t min_isr, count;
};

/* Lets a comparison follow one topic from file to file. */
struct topic_name {
    uint32_t hash;
    uint32_t kind; /* its index in the shape's topics */
};

/* Lets a comparison follow one stream or queue from file to file. */
struct named_group {
    uint32_t hash, size;
    char name[56]; /* such as "stream orders", escaped; a longer one is shortened */
};

/* The Raft groups of a system that has many, such as streams or regions. A group need not have a
 * voter on every server. The smallest group is simulated. */
struct shape_groups {
    struct shape_count smallest; /* has no state unless a size is known */
    struct shape_count servers;  /* set only if `smallest` is */
    /* Has a state if a group's size is unknown, and then says why. Only the system's own key for
     * the size settles it, not --nodes. Its `line` is 0 if the files say nothing. */
    struct shape_count unknown;
    char name[120];         /* of the smallest, escaped; empty for a setting of all groups */
    uint32_t count;         /* the sizes that the files state */
    uint32_t by_default;    /* the size that the system uses if none is set, or 0 */
    uint32_t given_servers; /* by --nodes or the scenario, or 0 */
    bool stays_odd;         /* a group that lacks servers leaves one out rather than be even */
    uint32_t named_count;
    struct named_group named[NAMED_GROUPS_MAX];
};

/* As the `systems` of a danger: every system that has a PROGRAM row, by which its pods are found.
 */
#define ANY_PROGRAM "*"

/* A setting that can take a cluster down or lose its data, but is not simulated. */
struct danger {
    const char *systems, *name;
    enum {
        DANGER_ON,
        DANGER_OFF,
        DANGER_REMOVED,
        DANGER_BELOW,
        DANGER_ABOVE,
        DANGER_CHANGED,
        DANGER_FIXED /* the model always uses `if_unset`; see raft/defaults.def */
    } when;
    const char *why;
    const char *alias; /* other names, separated by spaces; or NULL */
    const char
        *if_unset;  /* for DANGER_CHANGED, the value that may be added safely, or NULL for any */
    uint64_t limit; /* the last safe value, for DANGER_BELOW and DANGER_ABOVE */
    uint64_t by_default;   /* if set, lowering the value by more than a tenth is dangerous too */
    const char *less_than; /* a setting whose value, if stated, replaces limit + 1 */
    bool is_duration;      /* the value has a unit, and the limit is in ms */
    bool is_derived;       /* found by pods.c, not by a key of this name */
    bool counts_servers;   /* the limit is at most the number of brokers, or else of voters */
    bool loses_data;       /* the server then keeps nothing on disk */
    bool blocks_restart;   /* without the setting, a restarted server waits for an operator */
    bool of_topics;        /* counts only in a topic's configuration */
    bool is_common_name;   /* clients have it too, so it does not identify a server's file */
    const char *source;
    const char *also_default; /* other values that mean `if_unset`, separated by spaces */
    /* These settings are upper limits: with a larger value, the server refuses to start. */
    struct {
        const char *name;
        uint32_t by_default;
    } at_most[2];
};

/* For DANGER_FIXED, `values` holds the distinct hashes of all values but the default. `level` is
 * their sum, and `number` their sum with repetitions. */
struct danger_state {
    const struct danger *danger;
    uint64_t level, number; /* how far the worst value is from a safe one, and that value */
    uint32_t count;         /* the dangerous values; for DANGER_REMOVED, the protections */
    char place[80];         /* of a dangerous value, such as "line 7" */
    uint32_t values[DANGER_VALUES_MAX]; /* for DANGER_CHANGED, `count` hashes */
    bool is_accepted;
};

uint32_t danger_value_hash(const char *value, size_t size);

#define UNREAD_PATCH "a Kustomize patch"

enum unapplied_cause {
    CAUSE_OVERRIDDEN, /* by a flag or the scenario */
    CAUSE_UNREAD,     /* a patch or a file that may configure the servers */
    CAUSE_MASKED,     /* by a file that may describe another environment */
    CAUSE_OF_CLIENT   /* a client's setting that is not simulated, or has no client */
};

/* A value that may matter to the simulation, but does not reach it. */
struct unapplied_setting {
    enum unapplied_cause cause;
    char key[sizeof "topic " + TOPIC_NAME_MAX], value[80]; /* longer ones are shortened */
    uint32_t line;
    uint64_t hash;
};

/* A secret can look like a key, so this decides whether a key is printed or only counted. */
enum key_naming {
    NAMED_NEVER,   /* a word that has no value, or may be one, as in -pPASSWORD */
    NAMED_IF_BOTH, /* a key that raftsim does not know: both files must have it */
    NAMED_ALWAYS   /* a known setting, or a file */
};

/* Any other key. Only a hash of its values is kept, because they may be secrets. */
struct other_key {
    char key[KEY_PATH_MAX];
    enum key_naming naming;
    uint64_t hash;
};

/* What the gate cares about. The first four are parts of a deployment, and the others are a
 * server's or a client's settings. */
enum gate_subject {
    GATE_MEMBERS,
    GATE_PLACEMENT,
    GATE_DISRUPTIONS,
    GATE_DATA,
    GATE_IDENTITY,
    GATE_ROLES,
    GATE_REPLICAS,
    GATE_ACKS,
    GATE_SUBJECTS
};

enum guard_kind {
    GUARD_PLAIN,  /* the strengths of all its occurrences add up */
    GUARD_SHARED, /* counts once, so that servers may share it */
    GUARD_NAME,   /* may come or go, but must not give way to another of its family */
    GUARD_SIZE,   /* matters only if the number of servers was not read */
    GUARD_COUNT   /* a size that matters only if it falls below the simulated number */
};

/* A key of a subject that is not simulated. A protection has a positive strength, a hazard a
 * negative one, and an absent key has 0. A change is a risk if it lowers a strength. */
struct guard {
    enum gate_subject subject;
    enum guard_kind kind;
    uint32_t id, family, count; /* two hashes, and the number of occurrences */
    int32_t strength;
    char path[KEY_PATH_MAX]; /* escaped; empty if it comes from a baseline */
};

void guard_set_path(struct guard *guard, const char *path);
/* Baselines store this hash of a value, so it is too short to identify a secret. */
uint32_t guard_hash(const char *value);

struct cluster_shape {
    uint64_t digest; /* a hash of the files' text */
    uint64_t reader; /* a hash of the keys that raftsim looked for */
    struct shape_count facts[SHAPE_PARTS];
    struct shape_count lose_disks[SHAPE_ROLES]; /* 1 if a replaced pod has an empty disk */
    struct shape_count together[SHAPE_ROLES];   /* how many pods can go down at once */
    struct shape_groups groups;
    struct voter_roles roles;
    struct shape_count acks; /* of a producer; it is unreadable if any producer's is */
    struct shape_topic topics[SHAPE_TOPICS_MAX];
    struct topic_name topic_names[TOPIC_NAMES_MAX];
    struct guard guards[GUARDS_MAX];
    uint32_t topic_name_count, guard_count;
    struct danger_state dangers[DANGERS_MAX]; /* one for each danger of the system */
    struct unapplied_setting unapplied[UNAPPLIED_MAX];
    struct other_key others[OTHER_KEYS_MAX];
    struct other_key applied[APPLIED_MAX]; /* the scenario keys that the files set */
    uint32_t topic_count, danger_count, unapplied_count, other_count, applied_count;
    bool accepts_fact[SHAPE_PARTS], accepts_subject[GATE_SUBJECTS], accepts_overridden,
        accepts_unread;
    bool is_foreign; /* the files are not recognised as the system's */
    /* The shape has no texts, and --accept-change does not apply; see shape_record.h. */
    bool is_from_record;
};

/* Returns true if the exact count (of voters, for example) is known, from the file or by
 * default. */
static inline bool shape_count_is_known(const struct shape_count *count)
{
    return count->state == SHAPE_STATED || count->state == SHAPE_DEFAULT;
}

/* Returns what the files say about the number of servers, which may exceed the voters. */
static inline const struct shape_count *shape_servers(const struct cluster_shape *shape)
{
    return shape->groups.smallest.state ? &shape->groups.servers : &shape->facts[SHAPE_VOTERS];
}

/* Returns the voters of a group that asks for `size`, in a cluster of so many servers. */
static inline uint64_t shape_group_among(const struct cluster_shape *shape, uint64_t size,
                                         uint64_t servers)
{
    bool drops_one = shape->groups.stays_odd && servers > 3 && servers % 2 == 0;
    return size <= servers ? size : servers - drops_one;
}

/* Likewise for the smallest group. */
static inline uint64_t shape_voters_among(const struct cluster_shape *shape, uint64_t servers)
{
    const struct shape_count *smallest = &shape->groups.smallest;
    return smallest->state ? shape_group_among(shape, smallest->value, servers) : servers;
}

/* Returns words such as "3", "at least 2" or "unknown". */
const char *describe_stated_value(size_t part, const struct shape_count *count);
/* Returns words such as "initial-cluster, line 4", or why the count is unreadable. */
const char *describe_count_source(const struct shape_count *count);
/* Returns words such as "3 voters (initial-cluster, line 4)". */
const char *describe_filed_count(size_t part, const struct shape_count *count);
/* Likewise, or "" if no group is known to differ from the list of servers. */
const char *describe_smallest_group(const struct cluster_shape *shape);
const char *describe_topic_names(const struct shape_topic *topic);
const char *describe_topic_sizes(const struct shape_topic *topic);
/* Returns the kind of the declared topic of this name, or NULL. */
const struct shape_topic *shape_find_topic(const struct cluster_shape *shape, const char *name);
/* Appends the numbers of voters, brokers, zones and replicas with their sources, as in "; 3 voters
 * (initial-cluster, line 4)". Leaves out min.insync.replicas and offsets.topic.replication.factor,
 * because they are listed as settings. */
void shape_describe_sizes(const struct cluster_shape *shape, struct text *text);
/* Appends the declared topics, and what is known about disks and shared failures. */
void shape_describe_topics_and_pods(const struct cluster_shape *shape, struct text *text);
void shape_add_other_key(struct cluster_shape *shape, const char *key, enum key_naming naming,
                         uint64_t hash);
void shape_add_guard(struct cluster_shape *shape, struct guard guard);
/* Returns how many of the first `voters` have this role. */
uint32_t count_voters_with_role(const struct voter_roles *roles, uint64_t voters,
                                enum voter_role role);
/* Returns the roles of the first `voters`, such as "n3 is an arbiter", or "" if all are plain. */
const char *describe_voter_roles(const struct voter_roles *roles, uint64_t voters);
/* Records the roles as overridden, so that a gate still sees a change to them. */
void shape_override_roles(struct cluster_shape *shape);
/* Records the lost disks, or the shared failures, as overridden. */
void shape_override_disks(struct cluster_shape *shape);
void shape_override_together(struct cluster_shape *shape);
/* Records a value that a flag or the scenario overrides. Any change to it is a risk. */
void shape_add_overridden(struct cluster_shape *shape, const char *key, const char *value,
                          uint32_t line);
/* Records a value that reaches the scenario. Overriding it later does not change the file. */
void shape_add_applied(struct cluster_shape *shape, const char *key, const char *value);
/* Records an input that may configure the servers, but is not applied. A change to it is a risk. */
void shape_add_unread(struct cluster_shape *shape, enum unapplied_cause cause, const char *name,
                      uint64_t hash);

enum shape_comparison {
    /* Changes towards danger, and changes of sizes or settings that the simulation cannot see. */
    SHAPE_RISKS_ONLY,
    SHAPE_OTHER_DIFFERENCES /* the differences that are not risks */
};
/* Appends the differences between two files that the simulation does not reflect, and returns their
 * number. A risk comes with its reason. Of the others, only the first few keys are listed. */
uint32_t shape_add_differences(const struct cluster_shape *a, const struct cluster_shape *b,
                               enum shape_comparison comparison, struct text *text);
/* Makes a change to the dangerous setting `name` count as harmless. Call it on the
 * changed shape, or on both. Fails if the name is unknown. */
bool shape_accept_change(struct cluster_shape *shape, const char *name, struct error *error);

#endif
