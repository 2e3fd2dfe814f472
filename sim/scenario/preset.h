/* Presets: the settings of real systems, in a scenario's own words, and which rows of
 * systems/systems.def hold for each. */
#ifndef SIM_SCENARIO_PRESET_H
#define SIM_SCENARIO_PRESET_H

#include "raft/raft.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"

struct preset {
    const char *name, *help;
    const char *approximation; /* what the settings cannot express, and why; NULL: exact */
    const char *settings;      /* a JSON object of raft options */
    const char *names;         /* "heartbeat-interval = 100 ms -> tick", a line each */
    const char *source;        /* where it was read */
    /* For a version without pre-vote: the first version that has it, and that version's preset. */
    const char *pre_vote_since, *pre_vote_preset;
    const char *elector; /* the rules that elect its partition leaders; NULL: it has no brokers */
    /* Each of its Raft nodes is also a broker. Starters have topics only if given --brokers. */
    bool voters_are_brokers;
};

/* What the program around its raft does, as an option that a preset brings with it. */
struct preset_host {
    const char *systems;
    const char *option, *value; /* of raft options, in JSON */
    const char *what;           /* the program's own doing, and where it was read */
    bool not_inherited;         /* the row holds only for the systems that it names */
};

/* Defaults of a scenario's `cluster`, as JSON; NULL: no time. They are never inherited. */
struct preset_times {
    const char *systems;
    const char *step, *startup, *shutdown;
    const char *measured; /* on what */
};

/* How much a system sends in one append, or KRaft in one reply to a fetch. */
struct preset_appends {
    const char *systems;
    struct raft_append_limit limit; /* {0}: the system has none */
    const char *source;             /* where that was read */
};

/* What decides how long real outages last, but is not simulated. Smaller differences belong in the
 * preset's `approximation`. */
struct preset_gap {
    const char *systems;
    const char *sentence;          /* every command prints it as a note */
    const char *why_waits_unknown; /* a phrase, if clients' waits cannot be judged; or NULL */
    bool is_in_library; /* the gap is in the Raft library, so a backend does not have it */
    bool is_in_syncs;   /* it matters if syncs are slow; any other gap matters in a failover */
};

/* Systems in which each part of the data elects its own leader, without a controller. */
struct preset_groups {
    const char *systems;
    const char *unit; /* what the system calls such a part */
    /* Each group times out by its own random timer. False if one failure detector serves all the
     * groups of a node, or if idle groups sleep. */
    bool independent;
    bool contend; /* simultaneous elections are known to slow each other down */
};

/* Another name for a preset. It moves on to the newest version, unless `newer` is set. */
struct preset_alias {
    const char *preset, *name;
    const char *newer; /* the newest preset, if this alias must not move on; or NULL */
};

size_t preset_count(void);
const struct preset *preset_at(size_t index);
size_t preset_alias_count(void);
const struct preset_alias *preset_alias_at(size_t index);
/* Returns NULL if `name` is NULL or no alias. */
const struct preset_alias *preset_alias_find(const char *name);
/* Returns a sentence that names the newer preset, or "" if there is none. `alias` may be NULL. */
const char *preset_alias_describe_newer(const struct preset_alias *alias);
/* The preset's host option after `previous`, or the first for NULL; NULL: there are no more. */
const struct preset_host *preset_host_next(const char *preset, const struct preset_host *previous);
/* Never NULL; `preset` may be. */
const struct preset_times *preset_times_of(const char *preset);
/* Returns NULL if the preset has no APPENDS row. */
const struct preset_appends *preset_appends_of(const char *preset);
/* Returns NULL if the preset has no GAP row. `preset` may be NULL. */
const struct preset_gap *preset_gap_of(const char *preset);
/* Returns NULL if the preset has no GROUPS row. `preset` may be NULL. */
const struct preset_groups *preset_groups_of(const char *preset);
/* What has a Raft group of its own in this system, such as "region"; NULL: the system has one
 * group. `preset` may be NULL. */
const char *preset_group_unit(const char *preset);
/* Returns true if the system has arbiters, or else voters that never lead. `preset` may be NULL. */
bool preset_has_role(const char *preset, bool arbiter);
/* The system's documentation asks for an election timeout of at least so many round trips; 0: it
 * sets no such floor. `preset` may be NULL. */
uint32_t preset_least_round_trips(const char *preset);
/* The system that recommends this number, which must not be 0: "etcd" for kubeadm. */
const char *preset_floor_source(const char *preset);
/* The preset for a version, such as "3.7.4", of the system that `preset` belongs to. A version that
 * is newer than all presets gets the newest, and an older one the oldest. Returns `preset` if the
 * text is no version, or if the system has only one preset. */
const char *preset_of_version(const char *preset, const char *version);
/* By name or alias; NULL: unknown. */
const struct preset *preset_find(const char *name);
/* Tries every name and alias. */
void preset_suggest(struct suggestion *suggestion);

/* ---- which rows hold for a preset ---- */

/* Is the preset one of these systems? "etcd pd" are etcd-3.4, etcd-3.5, .., and pd. */
bool preset_is_of(const char *systems, const char *preset);

/* The rows that a system takes from the one that it is BUILT_ON, where it has none of its own. */
enum inheritance {
    INHERITS_BEHAVIOUR = 0,     /* all other rows that are inherited: always */
    INHERITS_SETTINGS = 1 << 0, /* SETTING and BROKER_SETTING */
    INHERITS_TOOLS = 1 << 1     /* PROGRAM, COMMANDS and REMEDIES */
};
/* The system from which the preset inherits such rows; the preset itself if there is none. */
const char *preset_base(const char *preset, enum inheritance rows);
/* Does a row for these systems name the preset, or the base from which it inherits such rows? */
bool preset_has_row(const char *systems, const char *preset, enum inheritance rows);
/* Returns these systems and all that are built on them: "raft-rs tikv chronik". */
const char *preset_family_text(const char *systems);

/* The first row of an array that names the preset, or else the first that it inherits; NULL: none.
 * Each row must begin with `const char *systems`. */
#define preset_row_in(array, preset, rows)                                                         \
    preset_row_search(array, countof(array), sizeof *(array), preset, rows)
const void *preset_row_search(const void *array, size_t count, size_t size, const char *preset,
                              enum inheritance rows);

/* Returns false for "paper" and for NULL. */
bool preset_is_real_system(const char *name);

#endif
