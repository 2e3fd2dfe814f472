/* Gives access to the SETTING rows of systems/systems.def, and converts between a setting's value
 * and a node's options. Only files in this folder include this header. */
#ifndef SIM_SCENARIO_SYSTEM_ROWS_H
#define SIM_SCENARIO_SYSTEM_ROWS_H

#include "sim/scenario/system_settings.h"

/* A "part" is a node option that a setting can control. A setting's value is derived from the first
 * of its parts. */
enum parts {
    TICK = 1 << 0,
    ELECTION = 1 << 1,  /* the election timeout */
    MINIMUM = 1 << 2,   /* the minimum of the random timeout, if it has its own setting */
    SPREAD = 1 << 3,    /* the maximum of the random timeout, if it has its own setting */
    CANDIDATE = 1 << 4, /* the timeout of candidates */
    HEARTBEAT = 1 << 5,
    LEASE = 1 << 6, /* how long a leader leads without a quorum */
    PRE_VOTE = 1 << 7,
    CHECK_QUORUM = 1 << 8,
    READ = 1 << 9, /* reads are confirmed by a quorum */
    PRIORITY = 1 << 10,
    ASYNC = 1 << 11,
    SKIP_TICKS = 1 << 12,
    LEAVES = 1 << 13,
    HANDS_OVER = 1 << 14,
    REMOVES_DEAD = 1 << 15, /* dead servers are removed; a switch uses setting.value as the delay */
    MIN_VOTERS = 1 << 16,
    READ_LEASE = 1 << 17,
    STALE_CHECK = 1 << 18,
    LEADER_MISSING = 1 << 19,
    SNAPSHOT_EVERY = 1 << 20,
    SNAPSHOT_KEEP = 1 << 21,
    SNAPSHOT_INTERVAL = 1 << 22,
    OTHER = 1 << 23, /* any option for which no system has a setting */
    TIMERS = TICK | ELECTION | MINIMUM | SPREAD | CANDIDATE | HEARTBEAT | LEASE,
    /* These times must be consistent with the timers, but a scenario may leave them unset. */
    COMPANIONS = READ_LEASE | STALE_CHECK | LEADER_MISSING
};

enum unit_of_setting {
    UNIT_OF_MS,       /* whole milliseconds, written without a unit */
    UNIT_OF_DURATION, /* a duration with a unit, such as 1.5s */
    UNIT_OF_TIME,     /* a duration with or without a unit */
    UNIT_OF_TICKS,
    UNIT_OF_BEATS,      /* the number of heartbeats per election timeout */
    UNIT_OF_MULTIPLIER, /* a multiplier that scales several timers */
    UNIT_OF_NUMBER,
    UNIT_OF_PROFILE, /* a word that selects all timers; the value is the profile's index */
    UNIT_OF_SWITCH,
    UNIT_OF_OFF_SWITCH, /* a switch for which true turns the option off */
    UNIT_OF_WORD        /* has no value; the name is the whole setting */
};

/* Describes an option that users can change, under the system's name for it. If two rows have the
 * same parts, advice uses the first, and the second is an alias. So a system's own rows must come
 * before those that it inherits. */
struct setting {
    const char *systems, *name;
    /* Names the version and file in which the name, default and limits were verified. With
     * UNCHECKED, the setting is read from files but never recommended. */
    const char *source;
    uint32_t parts;   /* the options that this setting controls */
    uint32_t follows; /* the part with which the default scales, or 0 for a fixed default */
    enum unit_of_setting unit;
    enum { LESS_IS_REFUSED, LESS_IS_DEFAULT, ZERO_IS_DEFAULT, ZERO_IS_VALID } low;
    uint32_t value; /* value in the preset (times in ms), or 0 to use the time of the first part */
    uint32_t least, most;  /* accepted range; 0 means a minimum of 1, or no maximum */
    uint32_t advised_from; /* smallest value to recommend; below it the model is too optimistic */
    uint32_t effective_to; /* larger values act like this one; 0 means no limit */
    /* The next two fields override the setting's section and key in the system's configuration
     * file. */
    const char *section; /* "" means the top level */
    const char *key;
    bool seconds; /* a time without a unit is in seconds */
};

/* ---- which rows apply to a preset (system_rows.c) ---- */

const struct setting *setting_at(size_t position);
size_t setting_position(const struct setting *setting);
/* Returns true if the preset has this setting, or inherits it without redefining its name. */
bool setting_applies(const struct setting *setting, const char *preset);
/* Returns the preset's first setting with the same parts. `setting` is that one or an alias of
 * it. */
const struct setting *setting_primary(const struct setting *setting, const char *preset);
/* Returns the setting to recommend for changing `part`, or NULL. */
const struct setting *setting_advised(const char *preset, uint32_t part);

/* Maps a value of a UNIT_OF_PROFILE setting to the preset whose timers it selects. */
struct profile {
    const char *word, *preset;
};
/* Returns the profile at this position, or NULL past the last one. */
const struct profile *profile_at(size_t position);

/* ---- values (system_rows.c); here `preset` is the preset's options ---- */

static inline bool setting_is_time(const struct setting *setting)
{
    return setting->unit <= UNIT_OF_TIME;
}

static inline uint32_t first_part(const struct setting *setting)
{
    return setting->parts & -setting->parts;
}

struct node_options system_preset_options(const char *preset);
/* Returns the value of one option: a time in ns, a number, or a switch as 0 or 1. */
double option_part_value(const struct node_options *options, uint32_t part);
/* Returns the part's value in `a` divided by its value in `b`, or 1 if that is 0. */
double part_ratio(const struct node_options *a, const struct node_options *b, uint32_t part);
/* Returns true if `a` is within 1 % of `b`. */
bool is_near(double a, double b);
bool is_whole(double value);
/* Returns the setting's value that corresponds to these options. The system may not accept it. */
double setting_value(const struct setting *setting, const struct node_options *preset,
                     const struct node_options *options);
/* Returns the value that the setting has if users omit it, given the other options. */
double setting_default(const struct setting *setting, const struct node_options *preset,
                       const struct node_options *options);
/* Returns true if all timers that the setting controls differ from the preset by the same factor.
 * Otherwise no value of the setting expresses them. */
bool setting_is_coherent(const struct setting *setting, const struct node_options *preset,
                         const struct node_options *options);
/* Appends the setting and its value, such as "election-timeout = 150 ms". */
void setting_text(const struct setting *setting, double value, struct text *text);

/* ---- the rules (system_rules.c) ---- */

/* Returns true if the value is within the setting's limits. */
bool setting_accepts(const struct setting *setting, double value);
/* Converts options to the values of the system's settings. A value is marked as given if it differs
 * from the preset's. */
void values_of_options(const char *preset, const struct node_options *options,
                       struct system_value values[SYSTEM_SETTINGS_MAX]);

struct start_check {
    struct error why; /* the first broken rule, for SYSTEM_REFUSES and SYSTEM_NEEDS_MORE */
    size_t blamed;    /* position of the setting at fault; a given one if possible */
    /* For each setting, holds the value that the system uses or needs instead of the one in
     * `values`, or 0. */
    double instead[SYSTEM_SETTINGS_MAX];
};
/* Checks the values against all limits and rules. `options` must be the options that they
 * produce. */
enum system_start system_check(const char *preset,
                               const struct system_value values[SYSTEM_SETTINGS_MAX],
                               const struct node_options *options, struct start_check *check);

#endif
