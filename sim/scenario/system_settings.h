/* Answers questions about real systems' settings (systems/systems.def): whether a system would
 * start with some options, which options its users can change, and what it calls them. A NULL
 * `preset` means that any option can be changed. */
#ifndef SIM_SCENARIO_SYSTEM_SETTINGS_H
#define SIM_SCENARIO_SYSTEM_SETTINGS_H

#include "sim/base/str.h"
#include "sim/scenario/options.h"

/* ---- would it start? (system_rules.c) ---- */

struct system_value;

enum system_start {
    SYSTEM_STARTS,
    SYSTEM_NEEDS_MORE, /* starts only if a further setting is changed, such as TiKV's lease */
    SYSTEM_REFUSES
};

/* Checks whether the real system would start with these options. If not, and `why` is not NULL,
 * appends the violated constraint or the extra setting that is needed, such as
 * "raft-store-max-leader-lease = 180 ms or less". Advice and settings files are checked against the
 * same constraints. `filed` is NULL, or the values of a settings file. They supply the durations
 * that the options do not hold, such as that lease. */
enum system_start system_start_verdict(const char *preset, const struct node_options *options,
                                       const struct system_value *filed, struct text *why);

/* ---- advice (system_changes.c) ---- */

/* Returns true if an idle leader's heartbeats come before the election timeout and its lease
 * expire. Other timers are simulated, but never recommended. */
bool heartbeats_keep_leader(const struct raft_options *timers);
/* Returns true if a user of the real system can change the node options `from` into `to`, and the
 * system would still start. Only settings that were verified against the system's source or
 * documentation count. Resetting an option to the preset's value is always possible. A difference
 * in `host` (the program around the Raft library) is ignored, unless it is in an option that a real
 * setting can control, such as snapshot intervals. Changed timers must pass heartbeats_keep_leader.
 */
bool system_can_change(const char *preset, const struct node_options *from,
                       const struct node_options *to);
/* Returns the settings that change `from` into `to`, and any others that the system needs to start,
 * such as "raft-election-timeout-ticks = 5, raft-store-max-leader-lease = 4000 ms". If `from` is
 * NULL, returns all timers. Omits changes that no setting can express. */
const char *system_describe_changes(const char *preset, const struct node_options *from,
                                    const struct node_options *to);

/* Variants of the two functions above that take only the Raft core's options. All other node
 * options are the preset's. */
bool system_can_change_raft_options(const char *preset, const struct raft_options *from,
                                    const struct raft_options *to);
const char *system_describe_raft_changes(const char *preset, const struct raft_options *from,
                                         const struct raft_options *to);
/* Returns all timer settings, with values in the notation of the system's configuration file. */
const char *system_timers_as_config_text(const char *preset, const struct raft_options *timers);

/* Multiplies the election timeouts, and the timers tied to them, by numerator / denominator, as
 * closely as the real system's setting allows. Returns false if the system has no such setting, or
 * if the timeout would not change or would become too short. */
bool system_scale_election_timeouts(const char *preset, struct raft_options *options,
                                    uint64_t numerator, uint64_t denominator);
/* Sets the heartbeat interval, in ns, as closely as the system's setting allows. Does nothing if no
 * setting controls only heartbeats. The options must not use ticks. */
void system_set_heartbeat(const char *preset, struct raft_options *options, uint64_t heartbeat);
/* Returns true if the leader's lease (`quorum_timeout`) should be scaled along with the election
 * timeout. This holds if the lease is at most the maximum election timeout, or if one setting
 * controls both. */
bool should_scale_lease_with_timeout(const char *preset, const struct raft_options *options);

/* ---- the table of all real systems' settings (system_rows.c) ---- */

/* Returns true if raftsim knows which settings the preset's system has, even if it has none. */
bool system_settings_are_known(const char *preset);
/* Returns true if the system's users can change at least one option. */
bool system_has_settings(const char *preset);
/* Returns true if the system's users can change the election timeout. */
bool system_can_set_election_timeout(const char *preset);
/* Returns true if all options can be changed, as with the paper preset or without a preset. */
bool system_allows_any_option(const char *preset);

enum { SYSTEM_SETTINGS_MAX = 180 };
size_t system_setting_count(void);

/* ---- values that users write, one for each real system's setting (system_values.c) ---- */

struct system_value {
    /* GIVEN_BARE and GIVEN_WITH_UNIT mark a value that was parsed from text, without or with a
     * unit. */
    enum { NOT_GIVEN, GIVEN, GIVEN_BARE, GIVEN_WITH_UNIT } given;
    double number; /* in the setting's unit; times are in ms, and a switch is 0 or 1 */
};
/* Returns the name of the setting at index `position` among the SETTING rows of
 * systems/systems.def. Returns NULL if the preset's system does not have the setting, or if the
 * setting takes no value. A setting with two names has two positions. */
const char *system_setting_name(const char *preset, size_t position);
/* Returns the source in which the setting was verified, or NULL. Unverified settings are never
 * recommended. */
const char *system_setting_source(size_t position);
/* Returns true if `word` names the setting in any usual spelling, such as election-timeout,
 * electionTimeout, ETCD_ELECTION_TIMEOUT or performance.raft_multiplier. */
bool system_setting_matches(const char *preset, size_t position, const char *word, size_t size);
bool system_setting_is_switch(size_t position);
bool system_setting_is_timer(size_t position);
/* Parses a value: "1500" and "1.5s" are 1500 ms, and "true" is 1. Returns false for invalid text.
 * system_resolve_settings checks later whether the system accepts this notation. */
bool system_value_parse(size_t position, const char *text, struct system_value *value);

enum { SYSTEM_OPTIONS_MAX = TIMER_OPTIONS_MAX + 11 };
struct system_setup {
    struct node_options options;
    /* Holds the options as keys for cluster.raft: all timers, and each other option that was given.
     * A nested key has a dot, as in "snapshot.keep". */
    struct option_text texts[SYSTEM_OPTIONS_MAX];
    const char *settings[SYSTEM_OPTIONS_MAX]; /* the setting behind each text; NULL for timers */
    uint32_t count;
    /* After an error, holds the position of the setting whose value caused it. Holds
     * system_setting_count() if the user gave no value for that setting. */
    size_t blamed;
};
/* Computes the options that result from these values, using the system's defaults for the rest.
 * Returns false and sets `error` if the system would not start. */
bool system_resolve_settings(const char *preset,
                             const struct system_value given[SYSTEM_SETTINGS_MAX],
                             struct system_setup *setup, struct error *error);
/* Computes only the Raft core's options from these setting values. Returns false and sets `error`
 * if the system would not start. */
bool system_options(const char *preset, const struct system_value values[SYSTEM_SETTINGS_MAX],
                    struct raft_options *options, struct error *error);

#endif
