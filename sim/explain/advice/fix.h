/* Lists candidate fixes: changes to a scenario that may reduce its harm. Reruns decide later
 * whether a fix works.
 *
 * Equivalent scenarios must get the same fixes. So code that proposes a fix looks at the cluster's
 * state, the declared effects of actions, and the settings that the system offers. The code must
 * not depend on what an action or node is called, or on the order of timeline entries. */
#ifndef SIM_EXPLAIN_ADVICE_FIX_H
#define SIM_EXPLAIN_ADVICE_FIX_H

#include "sim/base/json.h"
#include "sim/cluster/faults.h"
#include "sim/explain/trials/trial.h"

/* How hard a fix is to apply, easiest first. Fixes are tried in this order. */
enum effort {
    EFFORT_REPAIR,   /* fix a bug in the application that hosts Raft */
    EFFORT_DISKS,    /* better disks; ranked before settings, which only hide a bad disk */
    EFFORT_SETTING,  /* a setting that guards against the fault, or that was wrong */
    EFFORT_STEP,     /* a different procedure for the same operation */
    EFFORT_VERSION,  /* an upgrade */
    EFFORT_DEFAULTS, /* restore the system's default timers */
    EFFORT_MACHINES, /* better CPUs and clocks */
    EFFORT_NUMBER,   /* change a limit of clients, brokers or snapshots */
    EFFORT_SHAPE,    /* change the placement of voters and replicas */
    EFFORT_NETWORK,  /* a better network, which is often beyond the user's control */
    EFFORT_LONGER,   /* longer timeouts, which hide a fault and slow down every failover */
    EFFORT_RESCUE,   /* an operator acts during the incident */
    EFFORT_SERVERS,  /* add servers or relocate them */
    EFFORT_SHORTER,  /* shorter timeouts, which shorten the outage but leave its cause */
    EFFORT_RISKY     /* gives up a protection */
};

enum fix_trait {
    /* The fix may prevent a safety violation (KEEPS_SAFE) or data loss (KEEPS_DATA). Only such
     * fixes are tried on those harms, because a change of timing cannot cure them. */
    KEEPS_SAFE = 1 << 0,
    KEEPS_DATA = 1 << 1,
    MOVES_LEADER = 1 << 2, /* the fix may cause a deliberate failover */
    /* The fix shortens a timeout, so it is a risk if the scenario's network and disk delays are
     * defaults or invented. Such delays would make the fix look too good. */
    NEEDS_DELAYS = 1 << 3,
    REMOVES_FAULTS = 1 << 4, /* the fix removes a standing condition, such as slow disks */
    TIMERS = 1 << 5, /* the fix changes when elections begin, so it may win one run by luck */
    /* The fix avoids a state machine stall. No timeout ends such a stall, so only these fixes and
     * REMOVES_FAULTS fixes are tried on it. */
    AVOIDS_STALLS = 1 << 6,
    LOSES_SERVER = 1 << 7 /* the fix gives up a server, so its price is always printed */
};

/* The properties shared by fixes that differ only in a value, such as the length of a timeout. Only
 * the best fix of each kind is a row. */
struct fix_kind {
    enum effort effort;
    uint32_t traits;
    const char *does; /* an instruction, and why it works */
    /* The standing weakness of the cluster that the fix removes, such as "the lack of pre-vote", or
     * NULL. */
    const char *condition;
    const char *price; /* the drawback of the fix, or NULL if it is negligible */
};

/* A candidate fix. It belongs to the string scope. */
struct fix {
    const struct fix_kind *kind, *second; /* `second` is NULL unless this is a pair of fixes */
    /* A hash of the setting that is undone, or 0. Fixes that undo different settings count as
     * different kinds. */
    uint64_t undone;
    uint32_t reacts_to; /* 1 + the index of a timeline entry, or 0; it sets kinds apart too */
    struct trial_variant variant;
    /* Only for a reaction to a fault: the same steps late in that fault, and the longest_outage_ns
     * until then, or 0 if no outage is in progress then. */
    struct trial_variant late;
    uint64_t waited_ns;
    /* this fix's wording of kind->does (instruction and reason) and of kind->condition */
    const char *does, *condition;
    /* how to apply the fix in the real system's own terms: a setting or command, such as
     * "pre-vote = true"; empty if unknown */
    const char *own;
    enum effort effort;
    uint32_t traits;
    bool assumes_plan;   /* the fix applies only if a crash was planned downtime */
    bool names_version;  /* `own` names another version, not a setting */
    bool by_command;     /* an operator's command transfers leadership or configures autopilot */
    bool shortens;       /* the fix shortens a timeout after which a leader counts as lost */
    bool lengthens;      /* the fix lengthens the election timeout */
    bool changes_layout; /* of nodes, zones or replicas */
    bool is_setting;     /* the fix changes the configuration and gives up no protection */
};

/* Returns true if two fixes are of one kind. Of a pair, only the first fix is compared. */
static inline bool is_same_kind_of_fix(const struct fix *a, const struct fix *b)
{
    return a->kind == b->kind && a->undone == b->undone && a->reacts_to == b->reacts_to;
}

/* An object of the scenario that holds settings, such as cluster.raft or an action's "set". */
struct settings_object {
    const char *path;
    const cJSON *json;
    enum settings_owner { OF_CLUSTER, OF_NODE, OF_ELECTOR } owner;
};

/* The candidate fixes for one scenario. */
struct fixes {
    const struct scenario *scenario;
    const struct raft_options *options; /* the most common Raft options among the nodes */
    const cJSON *tree;                  /* the scenario's JSON */
    const struct run *run;              /* a run of that scenario */
    const struct goal *goal;
    struct fix *items;
    size_t count;
    struct settings_object *objects;
    size_t object_count;
};

/* ---- fix.c ---- */

/* Lists all fixes that the system's users could apply, ordered by effort. `run` is not used after
 * the call. */
struct fixes list_candidate_fixes(const struct run *run, const struct goal *goal);
/* Appends a fix and returns a pointer that is valid until the next call. A fix that is left without
 * changes is dropped later. */
struct fix *fix_add(struct fixes *fixes, const struct fix_kind *kind);
/* Adds a scenario override to a fix, written as for --set: "cluster.nodes=5". */
#define fix_set(fix, ...) variant_add_override(&(fix)->variant, __VA_ARGS__)
/* A fix's text has the form "instruction: reason". These return its parts as sentences without a
 * full stop. The whole text of a pair of fixes counts as the instruction. */
const char *fix_instruction(const struct fix *fix);
const char *fix_reason(const struct fix *fix);
/* Returns a fix that combines two others. `second` must have been listed for the scenario with
 * `first` applied. */
struct fix pair_of_fixes(const struct fix *first, const struct fix *second);

/* Returns true if one fix would override a value that the other sets. */
bool fixes_set_same_key(const struct fix *first, const struct fix *second);

/* Returns a typical node: one with the most common timer settings, normally those of
 * cluster.raft. */
const struct node_plan *typical_node(const struct scenario *scenario);
/* Returns the name of the simulated system's preset, which selects the commands and versions in the
 * advice. Returns NULL if there is no preset, or if the nodes run a user's library. */
const char *system_of(const struct scenario *scenario);
const cJSON *timeline_entry_json(const struct fixes *fixes, const struct item *entry);
/* Formats a name as one component of a --set key path, such as .n1 or ["eu.a"]. */
const char *path_key(const char *name);
/* Returns the nodes that this fault hit, plus those that other timeline entries hit with the same
 * action at the same instant. */
struct raft_set nodes_hit_together(const struct fixes *fixes, const struct deed *fault);
/* Returns the node that the fault isolated, or 0. The fault must cut all of that node's links in
 * both directions, and no others. It may be written as a partition, a cut or 100 % loss. */
uint32_t isolated_node(const struct fixes *fixes, const struct deed *fault);
/* Of the outages of the cluster or a client between these times, returns the greatest length that
 * one had reached by `to_ns`, or 0. */
uint64_t longest_outage_ns(const struct fixes *fixes, uint64_t from_ns, uint64_t to_ns);
/* Returns the nodes' names as a JSON list. A node that a fix adds is named "n" plus its id, with a
 * suffix if that name is taken. */
const char *node_list_json(const struct scenario *scenario, const struct raft_set *nodes);
/* Returns the number of nodes that are in both sets. */
uint32_t count_common(const struct raft_set *set, const struct raft_set *other);

static inline uint64_t min_election_timeout_ns(const struct raft_options *options)
{
    return options->election_min * timer_unit_ns(options);
}

/* Returns how long to wait after a change until all nodes follow one leader: two election
 * timeouts. */
static inline uint64_t settling_ns(const struct scenario *scenario)
{
    return 2 * longest_timeout_ns(scenario);
}

/* ---- functions that propose fixes ---- */

void propose_raft_option_fixes(struct fixes *fixes);
void propose_timer_fixes(struct fixes *fixes);
void propose_snapshot_fixes(struct fixes *fixes);
void propose_topic_fixes(struct fixes *fixes);
void propose_client_fixes(struct fixes *fixes);
void propose_client_retry_fixes(struct fixes *fixes);
void propose_membership_fixes(struct fixes *fixes);
void propose_procedure_fixes(struct fixes *fixes);
void propose_fault_removals(struct fixes *fixes);
/* Returns what prevents the entry's fault, such as "Use faster, healthy disks", or NULL. Only
 * fixes->scenario and fixes->run are read. */
const char *fault_remedy(const struct fixes *fixes, const struct item *entry);
/* Returns true if that is only to fix the network. */
bool has_obvious_remedy(const struct fixes *fixes, const struct item *entry);

/* ---- the settings that the user wrote (written.c) ---- */

/* Returns true if the fix sets or deletes the key at `path`. */
bool changes_key(const struct fix *fix, const char *path);
/* Fills in fixes->objects. */
void list_settings_objects(struct fixes *fixes);
/* Makes the fix delete the nodes' own timers and presets. With OF_CLUSTER, also deletes the
 * cluster's timers. */
void remove_timers(const struct fixes *fixes, struct fix *fix, enum settings_owner owner);
/* Returns true if a node's override or an action sets this Raft option. */
bool is_set_for_some_node(const struct fixes *fixes, const char *key);
/* Repeats each fix's changes to cluster.raft wherever an override or action would cancel them. */
void extend_fixes_to_all_nodes(struct fixes *fixes);
/* Proposes to undo each setting. Call it after the other proposers. */
void propose_undoing_settings(struct fixes *fixes);

/* Multiplies the election timeouts by the fraction by/of, as closely as the system allows. Also
 * shortens the heartbeat interval if it would exceed half the minimum election timeout
 * (timers.c). */
void scale_timeouts(struct trial_variant *variant, const struct scenario *scenario, uint64_t by,
                    uint64_t of);
/* Adds the changes that make every Raft client use only the leader (clients.c). */
void send_clients_to_leader(const struct fixes *fixes, struct trial_variant *variant);
/* Makes the fix add `count` non-voting brokers (members.c). Returns false if a rerun would overrate
 * the fix: the scenario's faults name the existing brokers, and so would spare the new ones. */
bool add_brokers(const struct fixes *fixes, struct fix *fix, uint32_t count);
/* If the fix changes the voters or the zones, crashes each zone in a run of its own.
 * Returns a zone whose loss the cluster does not survive, or NULL. `run` is the run
 * without the fix (members.c). */
const char *find_fatal_zone(struct trials *trials, const struct run *run, const struct fix *fix);

#endif
