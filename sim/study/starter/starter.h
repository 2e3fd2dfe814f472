/* A standard fault is a timeline that is added to a cluster's scenario, with clients and a
 * duration. The cluster comes from the user's scenario (described.h), or from flags and settings
 * files. `raftsim new` prints one of these scenarios; `test` and `compare` run all of them. */
#ifndef SIM_STUDY_STARTER_STARTER_H
#define SIM_STUDY_STARTER_STARTER_H

#include "sim/base/json.h"
#include "sim/base/paths.h"
#include "sim/base/sentence.h"
#include "sim/config/lookup/shape.h"
#include "sim/scenario/filed_clients.h"
#include "sim/scenario/leader_changes.h"
#include "sim/scenario/system_settings.h"
#include "sim/scenario/usual_client.h"
#include "sim/study/starter/zones.h"

/* ---- the cluster (cluster.c) ---- */

enum spec_property {
    SPEC_VOTERS,
    SPEC_BROKERS,
    SPEC_REPLICAS,
    SPEC_MIN_ISR,
    SPEC_OFFSETS_REPLICAS,
    SPEC_ZONES,
    SPEC_STORAGE,
    SPEC_TOGETHER,
    SPEC_RTT,
    SPEC_DISK,
    SPEC_TIMERS,
    SPEC_CLIENT,
    SPEC_VERSION, /* this and the next are listed only with --settings */
    SPEC_ACKS,
    SPEC_ROLES,
    SPEC_LEARNERS,
    SPEC_FIRST_START, /* only list_tested_properties lists this and the next two */
    SPEC_ROLL,
    SPEC_RESTART_AFTER,
    SPEC_PROPERTIES
};

struct spec_origin {
    enum { SPEC_ASSUMED, SPEC_FROM_FLAG, SPEC_FROM_FILE } kind;
    const char *source;   /* the flag or the unescaped path; NULL if assumed */
    uint32_t line;        /* 0 if the value has no single line */
    const char *evidence; /* what the settings files say about the value, escaped; or NULL */
    const char *needs;    /* if the fact is unknown, the flag that gives it; otherwise NULL */
};

#define SPEC_DEFAULT_RTT_NS (2 * NS_PER_MS)

/* The declared topics that have the same replicas and min ISR. */
struct spec_topic {
    char name[TOPIC_NAME_MAX + 1]; /* of the first of them, unescaped */
    uint64_t count, replicas, min_isr;
    uint32_t kinds; /* a bit for each of the shape's topics that it stands for */
    struct spec_origin origin;
    /* Only a scenario's topics differ in these. If `options` is NULL, the cluster's apply. */
    const cJSON *options;
    bool unclean, flushes;
};

struct spec_source;

/* Describes the cluster for which scenarios are generated. The struct owns no memory, so it can
 * be copied. */
struct cluster_spec {
    const struct preset *preset;
    const struct preset_alias *alias; /* by which the preset was named, or NULL */
    const struct preset *named;       /* by --preset, before an image selected `preset` */
    const char *version;              /* of the servers' image, or NULL */
    const struct preset *like;        /* whose rules that version has instead, or NULL */
    uint64_t nodes, brokers;          /* brokers: 0 if the cluster has no topics */
    bool combined;                    /* the first brokers are also the controllers */
    struct voter_roles roles;         /* of the first `nodes` */
    /* Only a scenario can give these. Read the next two through count_spec_voters and
     * count_combined_nodes. */
    uint64_t voters;   /* 0 if "target_voters" decides how many of `nodes` vote */
    uint64_t mixed;    /* the combined nodes, if some brokers and some controllers are separate */
    uint64_t learners; /* the members that are neither among `nodes` nor brokers */
    uint64_t replicas, min_isr, offsets_replicas;
    struct spec_topic topics[SHAPE_TOPICS_MAX];
    uint32_t topic_count;
    bool has_more_topics;  /* than `topics` has room for */
    bool has_listed_zones; /* `source` gives the zone of each node */
    const char
        *unread_topic; /* a topic that is left out because its replicas are unknown, or NULL */
    /* SPEC_STORAGE: a replaced pod starts with an empty disk. */
    bool voters_lose_disks, brokers_lose_disks;
    bool flag_overrides_contradiction; /* a flag such as --nodes settles `contradiction` */
    bool settings_are_unused;          /* no file of --settings gave anything */
    /* SPEC_TOGETHER: how many share a host, or may be evicted at once. 0 counts as 1. */
    uint64_t voters_together, brokers_together;
    const struct cluster_shape *shape; /* what the files say, or NULL */
    const char *contradiction; /* a sentence on how the files contradict themselves, or NULL */
    struct zones zones;        /* some may be empty */
    /* As the user gave them. Read them through zone_of_node and count_in_zone. */
    struct zone_counts nodes_per_zone, brokers_per_zone;
    const char *rtt, *fsync;   /* histogram buckets from --metrics, or NULL */
    struct system_setup setup; /* the preset's options, with the user's settings */
    /* For Kafka: the topic and elector options from --settings, as JSON objects. May be NULL. */
    const cJSON *topic, *elector;
    const struct filed_clients *clients; /* from --settings, or NULL */
    const char *acks;                    /* from --set, or NULL */
    const cJSON *objectives;             /* from --objective, or NULL */
    enum client_routing client;          /* from --client, or as a user's library needs it */
    uint64_t client_timeout_ns;          /* from --client-timeout, or 0 */
    struct spec_origin origins[SPEC_PROPERTIES];
    const char *file;             /* the argument of --settings, or NULL */
    const char *settings_summary; /* what was read from --settings, escaped; or NULL */
    const char *settings_read;    /* the part of the summary about timers and other settings */
    const char *unknown_facts;    /* of a scenario that describes the cluster, or NULL */
    const char *image;            /* the summary's part about the image; may be empty or NULL */
    const char *flags; /* the `raftsim new` options for this cluster, quoted for a shell */
    /* If a scenario describes the cluster, these give its names, network and disks, and the
     * settings of its servers and clients (described.h). Otherwise they are NULL. */
    const struct spec_source *source, *settings_source;

    /* Only `raftsim new` uses these. */
    const char *assumed_group; /* the key for the size of a Raft group, if that is unknown */
    bool follows;              /* the scenario refers to `file` instead of copying its values */
    const char *name;          /* if NULL, it is named after preset and fault */
    /* Leader changes from a real cluster's --metrics. If there are any, the scenario is a long run
     * without faults, which tests whether the measured disks and network alone cause as many. */
    struct leader_changes changes;
};

/* Returns a cluster of the same system with default settings and the default network. It has enough
 * voters, brokers and replicas to survive the loss of one node or zone. Every fault that applies to
 * `given` applies to the result too. The result has the usual client; its `objectives` and `flags`
 * are empty. */
struct cluster_spec reference_cluster_for(const struct cluster_spec *given);
/* Returns true if the cluster has fewer than three voters, brokers or replicas, or too few
 * voters to survive the loss of one of three or more zones. */
bool cluster_lacks_redundancy(const struct cluster_spec *given);
/* Returns `given` with the numbers of voters, brokers and replicas, and the min ISR, that `shape`
 * has. */
struct cluster_spec cluster_with_sizes_of(const struct cluster_spec *given,
                                          const struct cluster_spec *shape);
/* Returns `given` with all other settings of `other`. */
struct cluster_spec cluster_with_settings_of(const struct cluster_spec *given,
                                             const struct cluster_spec *other);
/* Returns `given` with the replicas and min ISR of these topics, or unchanged for NULL. */
struct cluster_spec cluster_with_topic(const struct cluster_spec *given,
                                       const struct spec_topic *topic);
#define EXAMPLE_TOPIC "orders"
/* Returns the kind of topics that includes the one of this name, or NULL. */
const struct spec_topic *find_declared_topic(const struct cluster_spec *given, const char *name);
/* Adds topics to the kind that has the same values, or as a new kind. Returns NULL if there is no
 * room for that. */
struct spec_topic *add_to_kind_of_topics(struct cluster_spec *spec, const struct spec_topic *topic);
/* Takes the version that the object "raft" of a scenario states. */
void take_server_version(struct cluster_spec *spec, const cJSON *raft);
uint64_t count_combined_nodes(const struct cluster_spec *given);
/* A node that is both a broker and a controller counts once. */
uint64_t count_all_nodes(const struct cluster_spec *given);
/* Returns the name of the elector: the preset's, unless a scenario has chosen another. */
const char *elector_name_of(const struct cluster_spec *given);
/* Returns which voters never lead, or "". */
const char *describe_spec_roles(const struct cluster_spec *given);
/* Returns how many of the nodes vote. The others are stand-bys. */
uint64_t count_spec_voters(const struct cluster_spec *given);
/* Returns true if the servers' version has pre-vote unless the user turns it off. */
bool has_pre_vote_by_default(const struct cluster_spec *given);
/* Returns how many voters can be lost in the worst case without stopping the writes. */
uint64_t count_dispensable_voters(const struct cluster_spec *given);
/* Returns a sentence if arbiters make writes stop while a leader can still be elected, or "". */
const char *describe_majority_writes(const struct cluster_spec *given);

/* ---- its facts (facts.c) ---- */

/* The cluster's properties, such as voters and zones, formatted for display. */
struct spec_values {
    struct spec_value {
        const char *name;  /* for example "voters" */
        const char *value; /* for example "3"; NULL if the cluster has no such property */
        struct spec_origin origin;
    } of[SPEC_PROPERTIES];
};
struct spec_values list_spec_properties(const struct cluster_spec *given);
static inline const char *value_with_assumption(const struct spec_value *one)
{
    return JOIN(" ", one->value, IF(one->origin.kind == SPEC_ASSUMED, "(assumed)"));
}
/* Returns the count in digits, or NULL for 0. */
const char *count_or_null(uint64_t count);
/* Returns where a value came from, such as "etcd.yaml:3", "--nodes" or "assumed". */
const char *spec_origin_text(const struct spec_origin *origin);
struct doc;
/* Prints nothing without --settings. */
void print_table_of_facts(const struct cluster_spec *given, struct doc *doc);
bool is_in_table_of_facts(const struct cluster_spec *given, enum spec_property property);
/* Returns words such as "the number of voters (--nodes)", or "". Omits the facts that are also
 * unknown in `except`, which may be NULL. */
const char *describe_unknown_facts(const struct cluster_spec *given,
                                   const struct cluster_spec *except);

/* ---- the name and zone of each node (placement.c) ---- */

/* `group` is SPEC_VOTERS, which includes stand-bys, SPEC_BROKERS or SPEC_LEARNERS. Ids count from 1
 * in each group, and zones from 0. The zones take one node each in turn, until they have their
 * counts. A scenario's node may be in none of the spec's zones: the result is then above them. */
uint64_t zone_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id);
const char *name_of_node(const struct cluster_spec *given, enum spec_property group, uint64_t id);
uint64_t count_in_zone(const struct cluster_spec *given, enum spec_property group, uint64_t zone);
/* Does not count stand-bys. */
uint64_t count_voters_in_zone(const struct cluster_spec *given, uint64_t zone);
/* An empty zone has no standard fault, and is left out of the scenarios. */
bool zone_is_empty(const struct cluster_spec *given, uint64_t zone);
uint64_t zone_with_most_voters(const struct cluster_spec *given);
bool has_counts_per_zone(const struct cluster_spec *given);
/* Returns the group's count in every zone, such as "2+2+0". The nodes outside them come last. */
const char *describe_counts_per_zone(const struct cluster_spec *given, enum spec_property group);
/* Limits the shortest and the longest round trip to the zones that hold nodes. */
void measure_zones_in_use(struct cluster_spec *given);

/* ---- the standard faults (rows.c) ---- */

/* Every system gets the same faults, whatever its settings. A fault outlasts two request timeouts
 * of Kafka's clients and the deadline of Vault's, so that its end does not cut these waits short.
 */
#define STANDARD_FAULT_NS (70 * NS_PER_S)
#define STANDARD_RESTART_NS (3 * NS_PER_S) /* from the signal to the next start */
#define STANDARD_SLOW_SYNC_MS "200"
/* A broker that exits by itself is started again after the kubelet's first delay. */
#define STANDARD_RESTART_AFTER_NS (10 * NS_PER_S)

/* All kinds but the first come from list_design_faults, in the order of their table. */
enum fault_kind {
    FAULT_STANDARD,
    FAULT_OF_FOLLOWER,
    FAULT_OF_TWO_NODES,
    FAULT_IN_MAINTENANCE,
    FAULT_OF_TWO_REPLICAS,
    FAULT_OF_TWO_CONTROLLERS,
    FAULT_OF_SITE,
    FAULT_BETWEEN_SITES,
    FAULT_NONE /* the scenario measures write latency */
};

/* One standard fault, as it applies to a particular cluster. */
struct cluster_fault {
    char name[72];       /* the argument for --fault, such as "crash" or "zone:eu" */
    char title[96];      /* for example "leader crashes" */
    const char *why_not; /* why the fault cannot be tested on this cluster; NULL if it can */
    /* A setting that the files lack, and without which real servers do not recover; or NULL. */
    const struct danger *missing;
    const struct fault_definition *fault;
    uint64_t instance;   /* the index of the zone or topic, if the fault is tested once for each */
    uint64_t other_zone; /* of a cut */
    enum fault_kind kind;
    /* A fault that only some deployments call for is a variant of this ordinary one. Else NULL. */
    const char *variant_of;
    enum spec_property called_for_by; /* for a variant without a topic */
    const struct spec_topic *topic;   /* the declared topics that it tests, or NULL */
    uint64_t seeds;                   /* the default for commands that run all standard faults */
    uint64_t lost_voters;             /* how many it takes out, counting brokers that are voters */
    bool loses_quorum;                /* it may take out more voters than the writes survive */
    /* No cluster can stay available under it. Only lost data and the recovery are judged. */
    bool exceeds_redundancy;
    bool lacks_consumer; /* unlike Kafka's other faults, it has no second client */
};

/* No objective covers such a fault. */
static inline bool fault_only_informs(const struct cluster_fault *row)
{
    return row->kind != FAULT_STANDARD && row->kind != FAULT_OF_SITE;
}

/* Returns true if the fault is judged by this objective, given as its key or as a flag. */
bool fault_takes_objective(const struct cluster_fault *row, const char *objective);

/* Returns one standard fault as it applies to this cluster.  */
struct cluster_fault describe_fault_for_cluster(const struct cluster_spec *given,
                                                const struct fault_definition *fault,
                                                uint64_t instance);

enum { CUT_SITES_MAX = 5 }; /* only so many sites are cut apart, because each pair costs runs */
enum { CLUSTER_FAULTS_MAX = 36 + 2 * ZONES_MAX + 2 * SHAPE_TOPICS_MAX };
/* Lists the standard faults, including those that cannot be tested on this cluster. Returns
 * their number. */
size_t list_standard_faults(const struct cluster_spec *given,
                            struct cluster_fault rows[CLUSTER_FAULTS_MAX]);
/* Lists the faults by which `compare` tells designs apart (design_faults.c). They are the standard
 * ones, a follower's power loss, the loss of two nodes, and for each site its loss at the worst
 * moment in place of "zone". */
size_t list_design_faults(const struct cluster_spec *given,
                          struct cluster_fault rows[CLUSTER_FAULTS_MAX]);
/* Adds the names of the faults that only other deployments call for, which --skip may name. */
void add_names_of_variants(const struct cluster_spec *given, struct paths *names);
/* Finds the fault that --fault names; for NULL, a crash that is just long enough for a failover.
 * Fails if it is unknown or cannot be tested on this cluster. */
bool find_standard_fault(const struct cluster_spec *given, const char *name,
                         struct cluster_fault *row, struct error *error);
/* Returns "PROGRAM new --preset ... --fault NAME", quoted for a shell. */
const char *raftsim_new_command(const char *program, const struct cluster_spec *given,
                                const struct cluster_fault *row);

/* ---- the scenario of one fault (write.c) ---- */

/* What the generated scenario is for. */
enum scenario_use {
    SCENARIO_TO_TEST, /* the scenario gets only the user's objectives */
    /* The scenario gets suggested objectives if the user gave none, and expects the harms that are
     * known weaknesses of the system. */
    SCENARIO_TO_EDIT,
};
/* Adds the scenario's text. Returns false if the cluster's values make no valid scenario. */
bool write_fault_scenario(struct text *text, const struct cluster_spec *given,
                          const struct cluster_fault *row, enum scenario_use use,
                          struct error *error);
/* Returns the time limit for each failover that `raftsim new` suggests as an objective. Returns 0
 * if the user gave objectives, or if the fault has no such limit. */
uint64_t suggested_failover_limit_ns(const struct cluster_spec *given,
                                     const struct cluster_fault *row);
/* Returns the harms that the scenario lists under "expected_harms". */
uint32_t harms_expected_in_scenario(const struct cluster_spec *given,
                                    const struct cluster_fault *row, enum scenario_use use);
const char *harms_as_json_list(uint32_t harms);
/* Returns true if the system lacks pre-vote, so that a node which this fault cuts off begins a term
 * at every timeout. The number of terms then follows from the fault's length. */
bool fault_must_cause_churn(const struct cluster_spec *given, const struct cluster_fault *row);

/* The paper's Raft exchanges plain messages. All real systems use TCP. */
bool starter_uses_tcp(const struct cluster_spec *given);

#endif
