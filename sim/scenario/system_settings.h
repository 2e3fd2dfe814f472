/* The settings of real systems (systems/systems.def): whether a system would start with some
 * options, which options its users can change, and what it calls them. `preset` NULL: the options
 * are free. */
#ifndef SIM_SCENARIO_SYSTEM_SETTINGS_H
#define SIM_SCENARIO_SYSTEM_SETTINGS_H

#include "sim/base/text.h"
#include "sim/scenario/options.h"

/* ---- would it start? (system_rules.c) ---- */

enum system_start {
    SYSTEM_STARTS,
    SYSTEM_NEEDS_MORE, /* only with a setting that the options leave open, such as TiKV's lease */
    SYSTEM_REFUSES
};

/* Would the preset's system start with these options? `why` (or NULL) gets the rule that they
 * break, or what else must be set: "raft-store-max-leader-lease = 180 ms or less".
 * system_can_change and system_set_up apply the same rules. */
enum system_start system_starts(const char *preset, const struct node_options *options,
                                struct text *why);

/* ---- advice (system_changes.c) ---- */

/* Can the system's users change the options `from` into `to`, by settings that were checked at
 * their source, and would it start then? An option that `to` has as in the preset can always be
 * set. Of the host's options only those count that some system has a setting for. */
bool system_can_change(const char *preset, const struct node_options *from,
                       const struct node_options *to);
/* Adds what differs between `from` and `to` as the system's users write it, and what else they must
 * set for it to start: "raft-election-timeout-ticks = 5, raft-store-max-leader-lease = 4000 ms".
 * from NULL: all timers. Nothing where it cannot be said so. */
void system_add_changes(const char *preset, const struct node_options *from,
                        const struct node_options *to, struct text *text);

/* The same two, where the host's options stay as in the preset. */
bool system_can_set(const char *preset, const struct raft_options *from,
                    const struct raft_options *to);
void system_add_settings(const char *preset, const struct raft_options *from,
                         const struct raft_options *to, struct text *text);
/* Adds all timer settings, with values as the system's own file takes them. */
void system_add_file_settings(const char *preset, const struct raft_options *timers,
                              struct text *text);

/* Makes the election timeouts (and what goes with them there) by / of as long, or as near as the
 * system's setting comes. False: it has none, or that changes nothing. */
bool system_scale_elections(const char *preset, struct raft_options *options, uint64_t by,
                            uint64_t of);
/* Sets the time between heartbeats, in ns, or as near as the system's setting comes. Nothing, where
 * no setting is for heartbeats alone. The options have no ticks. */
void system_set_heartbeat(const char *preset, struct raft_options *options, uint64_t heartbeat);
/* Does `quorum_timeout` change with the election timeout? One that is no longer does, and one that
 * follows the same setting of the system. */
bool system_lease_follows(const char *preset, const struct raft_options *options);

/* ---- the table (system_rows.c) ---- */

/* Is there a row for the preset? */
bool system_known(const char *preset);
/* Can its users change any option? */
bool system_has_settings(const char *preset);
/* Can they change the election timeout? */
bool system_has_timeouts(const char *preset);
/* Can they change all options? Those of the paper can, and those of no preset. */
bool system_is_free(const char *preset);

enum { SYSTEM_SETTINGS_MAX = 180 };
size_t system_setting_count(void);

/* ---- values that users write, one for each row of the table (system_values.c) ---- */

struct system_value {
    enum { NOT_GIVEN, GIVEN, GIVEN_BARE, GIVEN_WITH_UNIT } given; /* the last two: as text */
    double number; /* in the unit of the setting, times in ms; a switch: 0 or 1 */
};
/* The name at a position of the table if it is a setting of this preset; else NULL. A setting with
 * two names has two positions. */
const char *system_setting_at(const char *preset, size_t position);
/* Where the setting was checked; NULL: nowhere, so it is never advised. */
const char *system_setting_source(size_t position);
/* Is it that setting, as people write it: election-timeout, electionTimeout, ETCD_ELECTION_TIMEOUT,
 * performance.raft_multiplier? */
bool system_setting_is(const char *preset, size_t position, const char *word, size_t size);
bool system_setting_is_switch(size_t position);
bool system_setting_is_timer(size_t position);
/* Reads a value: "1500" and "1.5s" are 1500 ms, "true" is 1. False: it is none. Whether the system
 * takes it as written is for system_set_up to say. */
bool system_value_parse(size_t position, const char *text, struct system_value *value);

enum { SYSTEM_OPTIONS_MAX = TIMER_OPTIONS_MAX + 11 };
struct system_setup {
    struct node_options options;
    /* The same as keys beside the preset: all timers, and each other option that was given. The
     * key of an option within an object has a dot: "snapshot.keep". */
    struct option_text texts[SYSTEM_OPTIONS_MAX];
    uint32_t count;
    size_t blamed; /* after a refusal, the position of a given value; or system_setting_count() */
};
/* The options of the preset with these values; what is not given stays as the system has it. False:
 * the system would not start, and `error` says why. */
bool system_set_up(const char *preset, const struct system_value given[SYSTEM_SETTINGS_MAX],
                   struct system_setup *setup, struct error *error);
/* The same, for a caller that needs the core's options only. */
bool system_options(const char *preset, const struct system_value values[SYSTEM_SETTINGS_MAX],
                    struct raft_options *options, struct error *error);

#endif
