/* Holds the state of a lookup. Decides which program a setting belongs to, and whether that program
 * reads it. */
#ifndef SIM_CONFIG_LOOKUP_RESOLVER_H
#define SIM_CONFIG_LOOKUP_RESOLVER_H

#include "sim/base/map.h"
#include "sim/config/lookup/clues.h"
#include "sim/config/lookup/images.h"

/* A setting that takes effect. Its strings are valid until lookup_close. */
struct found_setting {
    size_t setting; /* index into lookup.wanted */
    const char *value;
    uint32_t line;
    const char *topic; /* the only topic that it applies to, or NULL */
    /* The command that is given the setting, if raftsim does not recognise that command, as in
     * "./myapp --election-timeout=500". Otherwise NULL. */
    const char *program;
    bool converted; /* a tool such as kOps reads the value, and passes it on in the system's form */
};

struct lookup {
    /* Inputs: */
    const char *file, *preset;
    struct program_table programs;
    /* The entry of `programs` for the preset's server. NULL if there is none, as for a library such
     * as raft-rs, which any program may embed. */
    const struct program *program;
    const struct wanted *wanted;
    size_t wanted_count; /* at most WANTED_MAX */
    const struct shape_key *const *shape_keys;
    size_t shape_key_count;
    const struct danger *dangers[DANGERS_MAX];
    uint32_t danger_count;
    bool records_guards;         /* false if the files are only being identified */
    struct server_images images; /* has inputs and results, which are set even after a refusal */
    /* Results: */
    enum file_relevance relevance; /* set even if the file is refused */
    struct found_setting *found;
    size_t found_count, found_room;
    /* The ignored settings, as in "snapshot-count (line 2), heartbeat-interval (line 7)". */
    struct text unused;
    size_t unused_count;
    bool has_typo;
    uint32_t defaults_line; /* the line of DEFAULTS_MARK, or 0 if the file has none */
    bool *used_files;       /* for each of the outline's files; see used_files.h */
    struct cluster_shape shape;
    struct outline outline;
};

/* The state used to decide which occurrences of settings in the file take effect. */
struct resolver {
    struct lookup *lookup;
    struct outline_walk *walk;
    /* A flag such as etcd's --config-file, which makes the server ignore all other flags and
     * variables. NULL if the file has no such flag. */
    const struct occurrence *config_file;
    /* Maps (container, setting, whether given as a flag or as a variable) to the line number. */
    struct map lines;
    struct error *error;
};

/* Adds a setting to the `unused` list. `why` may be "". */
void lookup_add_unused(struct lookup *lookup, const char *name, uint32_t line, const char *why);

/* Returns what the prefix of a setting's name refers to. For example, "ETCD_" names the simulated
 * system if that is etcd. */
enum name_kind classify_setting_prefix(const struct outline_walk *walk,
                                       const struct occurrence *occurrence);
/* Returns a reason, which may be "", if the setting is meant for another program or is only part of
 * a description. Otherwise returns NULL. */
const char *why_setting_is_for_other_program(const struct resolver *resolver,
                                             const struct occurrence *occurrence);
/* Returns a reason if the setting is misspelled or in the wrong section, or else NULL. */
const char *why_setting_is_misspelled(const struct program *program,
                                      const struct occurrence *occurrence,
                                      const struct wanted *wanted);
/* Returns why this occurrence of a setting has no effect on the simulated system, or NULL. */
const char *why_setting_is_ignored(const struct resolver *resolver,
                                   const struct occurrence *occurrence,
                                   const struct wanted *wanted);

#endif
