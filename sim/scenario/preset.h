/* Presets: the settings of real systems, in a scenario's own words, as rows of presets.def. */
#ifndef SIM_SCENARIO_PRESET_H
#define SIM_SCENARIO_PRESET_H

#include "sim/base/suggest.h"

struct preset {
    const char *name, *help;
    const char *approximation; /* what the settings cannot express, and why; NULL: exact */
    const char *settings;      /* a JSON object of raft options */
    const char *names;         /* "heartbeat-interval = 100 ms -> tick", a line each */
    const char *source;        /* where it was read */
};

/* What the program around its raft does, as an option that a preset brings with it. */
struct preset_host {
    const char *systems;        /* see preset_is_of */
    const char *what;           /* the program's own doing, and where it was read */
    const char *option, *value; /* of raft options, in JSON */
};

/* A name that moves on to the newest version. */
struct preset_alias {
    const char *name, *preset;
};

size_t preset_count(void);
const struct preset *preset_at(size_t index);
size_t preset_alias_count(void);
const struct preset_alias *preset_alias_at(size_t index);
size_t preset_host_count(void);
const struct preset_host *preset_host_at(size_t index);
/* Is the preset one of these systems? "etcd pd" are etcd-3.4, etcd-3.5, .., and pd. */
bool preset_is_of(const char *systems, const char *preset);
/* Against what the preset was measured; NULL: it was only read from the system's source. */
const char *preset_measured(const char *preset);
/* A sentence on what the preset leaves out although it decides real outages; NULL: none. */
const char *preset_gap(const char *preset);
/* The preset for a version, such as "3.7.4", of the system that `preset` belongs to. A version that
 * is newer than all presets gets the newest, and an older one the oldest. Returns `preset` if the
 * text is no version, or if the system has only one preset. */
const char *preset_of_version(const char *preset, const char *version);
/* By name or alias; NULL: unknown. */
const struct preset *preset_find(const char *name);
/* Tries every name and alias. */
void preset_suggest(struct suggestion *suggestion);

#endif
