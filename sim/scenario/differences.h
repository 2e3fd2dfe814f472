/* The settings in which two scenarios differ: options of Raft, of the elector and of topics. */
#ifndef SIM_SCENARIO_DIFFERENCES_H
#define SIM_SCENARIO_DIFFERENCES_H

#include "sim/scenario/scenario.h"

/* A key that two scenarios write differently. Its meaning may still be the same. */
struct key_difference {
    char *path;                /* "cluster.raft.pre_vote" */
    const struct field *field; /* its row; NULL: it has none, as "preset" */
    char *value;               /* in the second scenario, as JSON; NULL: the key was removed */
    char *undone;              /* the text of the second scenario, with this key as in the first */
};

struct differences {
    struct key_difference *items;
    size_t count, room;
};

/* The caller closes them. */
struct differences differences_find(const struct scenario *first, const struct scenario *second);
void difference_close(struct key_difference *difference);
void differences_close(struct differences *differences);

/* `undone` is `changed` with one key undone. Returns the name of the real system's setting that
 * drives this key, such as raft_multiplier. NULL: no value of a setting gives `changed`. */
const char *difference_system_setting(const struct scenario *undone,
                                      const struct scenario *changed);

/* Do the two have the same settings, however these are spelled? */
bool scenarios_have_same_settings(const struct scenario *first, const struct scenario *second);

#endif
