/* The SETTING rows of systems/systems.def, and how a row's value relates to a node's options. Only
 * the files of this folder include this. */
#ifndef SIM_SCENARIO_SYSTEM_ROWS_H
#define SIM_SCENARIO_SYSTEM_ROWS_H

#include "sim/scenario/system_settings.h"

/* The options that a setting may drive; its value is read from the first of them. */
enum parts {
    TICK = 1 << 0,
    ELECTION = 1 << 1,  /* the election timeout */
    MINIMUM = 1 << 2,   /* the least one that is drawn, where that is set apart */
    SPREAD = 1 << 3,    /* the greatest one, where it does not follow the least */
    CANDIDATE = 1 << 4, /* the timeout of candidates */
    HEARTBEAT = 1 << 5,
    LEASE = 1 << 6, /* how long a leader leads without a quorum */
    PRE_VOTE = 1 << 7,
    CHECK_QUORUM = 1 << 8,
    READ = 1 << 9, /* reads ask a quorum */
    PRIORITY = 1 << 10,
    ASYNC = 1 << 11,
    SKIP_TICKS = 1 << 12,
    LEAVES = 1 << 13,
    HANDS_OVER = 1 << 14,
    REMOVES_DEAD = 1 << 15, /* as a switch: after the time in `value` */
    MIN_VOTERS = 1 << 16,
    READ_LEASE = 1 << 17,
    STALE_CHECK = 1 << 18,
    LEADER_MISSING = 1 << 19,
    SNAPSHOT_EVERY = 1 << 20,
    SNAPSHOT_KEEP = 1 << 21,
    SNAPSHOT_INTERVAL = 1 << 22,
    OTHER = 1 << 23, /* no system lets its users set it */
    TIMERS = TICK | ELECTION | MINIMUM | SPREAD | CANDIDATE | HEARTBEAT | LEASE,
    /* Times that must suit the timers, but which a scenario may leave open. */
    COMPANIONS = READ_LEASE | STALE_CHECK | LEADER_MISSING
};

enum unit_of_setting {
    UNIT_OF_MS,       /* a whole number, without a unit */
    UNIT_OF_DURATION, /* with a unit, such as 1.5s */
    UNIT_OF_TIME,     /* either */
    UNIT_OF_TICKS,
    UNIT_OF_BEATS, /* heartbeats within an election timeout */
    UNIT_OF_TIMES, /* a factor of several times */
    UNIT_OF_NUMBER,
    UNIT_OF_PROFILE, /* a word that selects all timers: its position among the profiles */
    UNIT_OF_SWITCH,
    UNIT_OF_OFF_SWITCH, /* true: off */
    UNIT_OF_WORD        /* the name says all */
};

/* An option that users can change, under the system's name for it. Of two rows with the same parts
 * the first is advised, and the second is another name for it. So a system's own rows must stand
 * before those that it inherits. */
struct setting {
    const char *systems, *name;
    /* The version and file in which name, default and limits were read. UNCHECKED: the setting is
     * read from files, but never advised. */
    const char *source;
    uint32_t parts;   /* the options that follow it */
    uint32_t follows; /* the part with which its default grows; 0: the default is fixed */
    enum unit_of_setting unit;
    enum { LESS_IS_REFUSED, LESS_IS_DEFAULT, ZERO_IS_DEFAULT, ZERO_IS_TAKEN } low;
    uint32_t value;        /* in the preset; 0: the time of its first part. Times are in ms */
    uint32_t least, most;  /* that the system takes; 0: 1, and no limit */
    uint32_t advised_from; /* below it the preset would promise more than the system does */
    uint32_t effective_to; /* a greater value acts as this one; 0: no limit */
    /* In the system's own file, where they differ from its other settings: */
    const char *section; /* "": at the top */
    const char *key;
    bool seconds; /* a time without a unit counts seconds */
};

/* ---- whose rows (system_rows.c) ---- */

const struct setting *setting_at(size_t position);
size_t setting_position(const struct setting *setting);
/* Is it the preset's own setting, or one that it inherits and does not name anew? */
bool setting_applies(const struct setting *setting, const char *preset);
/* The first of the preset's settings with the same parts: `setting` is that one or its alias. */
const struct setting *setting_primary(const struct setting *setting, const char *preset);
/* The setting under whose name a change of the part is advised; NULL: none. */
const struct setting *setting_advised(const char *preset, uint32_t part);

/* A value of a setting in UNIT_OF_PROFILE, and the preset whose timers it selects. */
struct profile {
    const char *word, *preset;
};
/* NULL after the last. */
const struct profile *profile_at(size_t position);

/* ---- values (system_rows.c). `preset`: the options of the preset ---- */

static inline bool setting_is_time(const struct setting *setting)
{
    return setting->unit <= UNIT_OF_TIME;
}

static inline uint32_t first_part(const struct setting *setting)
{
    return setting->parts & -setting->parts;
}

struct node_options system_preset(const char *preset);
/* A time in ns, a number, or a switch as 0 or 1. */
double part_of(const struct node_options *options, uint32_t part);
/* How many times as long the part is in a as in b. */
double part_ratio(const struct node_options *a, const struct node_options *b, uint32_t part);
/* Within 1 %. */
bool is_near(double a, double b);
bool is_whole(double value);
/* The value of the setting for these options. The system may refuse it. */
double setting_value(const struct setting *setting, const struct node_options *preset,
                     const struct node_options *options);
/* What the setting is while its users leave it out, and the other options are these. */
double setting_default(const struct setting *setting, const struct node_options *preset,
                       const struct node_options *options);
/* Have all timers that follow the setting changed alike? If not, no value expresses them. */
bool setting_is_coherent(const struct setting *setting, const struct node_options *preset,
                         const struct node_options *options);
/* "election-timeout = 150 ms" */
void setting_text(const struct setting *setting, double value, struct text *text);

/* ---- the rules (system_rules.c) ---- */

/* Is the value within the limits of the setting? */
bool setting_takes(const struct setting *setting, double value);
/* The values that the options stand for. Those count as given that differ from the preset's. */
void values_of_options(const char *preset, const struct node_options *options,
                       struct system_value values[SYSTEM_SETTINGS_MAX]);

struct start_check {
    struct error why; /* SYSTEM_REFUSES and SYSTEM_NEEDS_MORE: the first rule that is broken */
    size_t blamed;    /* the setting that it is about, one that was given if possible */
    /* By position: the value that the system takes or needs instead of the one in `values`; or 0 */
    double instead[SYSTEM_SETTINGS_MAX];
};
/* Applies all limits and rules to the values, of which `options` are the result. */
enum system_start system_check(const char *preset,
                               const struct system_value values[SYSTEM_SETTINGS_MAX],
                               const struct node_options *options, struct start_check *check);

#endif
