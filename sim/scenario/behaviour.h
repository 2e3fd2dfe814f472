/* Says which behaviours of a real system its preset has a source for. The simulation has a default
 * for each of them, but a result that rests on such a default says nothing about the system.
 *
 * "Is a system's behaviour known?" is decided only here, and checked by tests/cli/not-known.sh. */
#ifndef SIM_SCENARIO_BEHAVIOUR_H
#define SIM_SCENARIO_BEHAVIOUR_H

#include "sim/base/base.h"

struct scenario;

enum behaviour {
    BEHAVIOUR_DISK,            /* what a slow or hung write blocks */
    BEHAVIOUR_HANDOVER,        /* what a stopping leader does */
    BEHAVIOUR_DETECTS_CRASH,   /* how a closed connection is noticed */
    BEHAVIOUR_DETECTS_SILENCE, /* how a pause, power loss or cut is noticed */
    BEHAVIOUR_DURABILITY,      /* whether it syncs before it acknowledges */
    BEHAVIOURS
};

/* Returns the name that JSON uses, such as "detects-crash". */
const char *behaviour_name(enum behaviour behaviour);

/* Returns NULL if the preset has a source for the behaviour, and otherwise a phrase that tells the
 * user what is missing. `preset` may be an alias, or NULL. */
const char *preset_why_unknown(const char *preset, enum behaviour behaviour);
/* Returns a phrase if the preset leaves out a layer that decides how long clients wait, such as a
 * lease above Raft, and otherwise NULL. `preset` may be an alias, or NULL. */
const char *preset_why_waits_unknown(const char *preset);

/* The most that the parts which a preset leaves out can add to a failover, and to a client's wait
 * during one. */
struct missing_delays {
    uint64_t failover_ns, wait_ns;
};
/* `preset` may be an alias, or NULL. `has_silent_node` says whether a node may fail without closing
 * its connections. */
struct missing_delays preset_missing_delays(const char *preset, bool has_silent_node);

/* Returns why the simulation's default is right for the preset, or NULL if no row says so. */
const char *preset_source_of_default(const char *preset, enum behaviour behaviour);

/* Like preset_why_unknown, but returns NULL if the scenario sets the behaviour itself, or runs a
 * user's library in place of the preset's system. */
const char *scenario_why_unknown(const struct scenario *scenario, enum behaviour behaviour);
/* Returns true if the behaviour decides the outcome of one of the scenario's faults. */
bool scenario_depends_on(const struct scenario *scenario, enum behaviour behaviour);

#endif
