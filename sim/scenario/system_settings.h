/* Which raft options the users of a real system can change, and what the system calls them: rows of
 * system_settings.def. `explain` advises no other. */
#ifndef SIM_SCENARIO_SYSTEM_SETTINGS_H
#define SIM_SCENARIO_SYSTEM_SETTINGS_H

#include "raft/raft.h"
#include "sim/base/text.h"

/* Can the users of the preset's system change its raft options `from` into `to`? An option that
 * `to` has as in the preset can always be set. `preset` NULL: the options are free. */
bool system_can_set(const char *preset, const struct raft_options *from,
                    const struct raft_options *to);

/* Makes the election timeouts (and what goes with them there) by / of as long, or as near as the
 * system's setting comes. False: it has none, or that changes nothing. */
bool system_scale_elections(const char *preset, struct raft_options *options, uint64_t by,
                            uint64_t of);

/* Adds what differs between `from` and `to` as the system's users write it: "heartbeat-interval =
 * 15 ms, election-timeout = 150 ms". from NULL: all timers. Nothing where it cannot be said so. */
void system_add_settings(const char *preset, const struct raft_options *from,
                         const struct raft_options *to, struct text *text);

/* The settings that the users of a system can write into a file: one of each row of the table. */
enum { SYSTEM_SETTINGS_MAX = 120 };
struct system_value {
    bool given;
    double number; /* in the unit of the setting; a switch: 0 or 1 */
};
/* The name at a position of the table if it is a setting of this preset; else NULL. */
const char *system_setting_at(const char *preset, size_t position);
size_t system_setting_count(void);
/* Is it that setting, as people write it: election-timeout, electionTimeout, ETCD_ELECTION_TIMEOUT,
 * performance.raft_multiplier? */
bool system_setting_is(const char *preset, size_t position, const char *word, size_t size);
/* The same for a name that is not in the table. */
bool setting_has_name(const char *word, size_t size, const char *name);
bool system_setting_is_switch(size_t position);
/* Reads a value as the system does: "1500" and "1.5s" are 1500 ms, "true" is 1. False: it is
 * none. */
bool system_value_parse(size_t position, const char *text, struct system_value *value);
/* The raft options of the preset with these values, by position; what is not given stays as the
 * system has it. False: the system would refuse a value, and `error` says why. */
bool system_options(const char *preset, const struct system_value values[SYSTEM_SETTINGS_MAX],
                    struct raft_options *options, struct error *error);

/* Is there a row for the preset? */
bool system_known(const char *preset);
/* Can its users change any raft option? */
bool system_has_settings(const char *preset);
/* Can its users change all raft options? Those of a library can, and those of no preset. */
bool system_is_free(const char *preset);
/* Sets the time between heartbeats, in ns, or as near as the system's setting comes. Nothing, where
 * no setting is for heartbeats alone. The options have no ticks. */
void system_set_heartbeat(const char *preset, struct raft_options *options, uint64_t heartbeat);
/* Does `quorum_timeout` change with the election timeout? One that is no longer does, and one that
 * follows the same setting of the system. */
bool system_lease_follows(const char *preset, const struct raft_options *options);

#endif
