/* Which values a deployment gives to the settings of a system.
 *
 * Each place outside comments that names a wanted setting ends in one of three ways: its value is
 * in `found`; it is in `unused`, with the reason; or the file is refused. */
#ifndef SIM_CONFIG_LOOKUP_LOOKUP_H
#define SIM_CONFIG_LOOKUP_LOOKUP_H

#include "sim/config/lookup/shape.h"
#include "sim/config/lookup/walk.h"

/* With this text a file says that it is meant to set nothing. */
#define DEFAULTS_MARK "raftsim: defaults"

/* A value that is in force. The texts are loans until lookup_close. */
struct found_setting {
    size_t setting; /* index of the wanted one */
    const char *value;
    uint32_t line;
    const char *topic;   /* to which alone it applies, or NULL */
    const char *program; /* to which it is given, if that is not named after the system; or NULL */
    bool converted; /* a tool such as kOps reads the value, and passes it on in the system's form */
};

struct lookup {
    /* Given: */
    const char *file, *preset;
    struct program_table programs;
    const struct program *program; /* the row of the preset; NULL: it is of a library */
    const struct wanted *wanted;
    size_t wanted_count; /* at most WANTED_MAX */
    const struct shape_key *const *shape_keys;
    size_t shape_key_count;
    /* Results: */
    struct found_setting *found;
    size_t found_count, found_room;
    struct text unused; /* "snapshot-count (line 2), heartbeat-interval (line 7, of worker)" */
    size_t unused_count;
    uint32_t defaults_line; /* of DEFAULTS_MARK; 0: the file has none */
    struct cluster_shape shape;
    struct outline outline;
};

/* False: `error` says what is wrong in which line. Close it whatever came of it. */
bool lookup_run(struct lookup *lookup, const char *text, struct error *error);
/* Adds to `unused`. `why` may be "". */
void lookup_leave_out(struct lookup *lookup, const char *name, uint32_t line, const char *why);
void lookup_close(struct lookup *lookup);

#endif
