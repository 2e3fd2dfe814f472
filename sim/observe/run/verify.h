/* Keeps the records of a run, to find where a second run of the same seed first differs. */
#ifndef SIM_OBSERVE_RUN_VERIFY_H
#define SIM_OBSERVE_RUN_VERIFY_H

#include "sim/observe/run/state.h"

/* The records of a run, or the first million of them. {0} is empty. */
struct emitted {
    struct record *items;
    size_t count, room;
    const struct run_options *options; /* of the run that is kept, with its own observers */
};

/* Empties `emitted`, and returns `options` with an observer that fills it. */
struct run_options emitted_watch(struct emitted *emitted, const struct run_options *options);
/* Describes the first record that differs. Returns NULL if none does. */
const char *emitted_difference(struct emitted *first, struct emitted *second);
/* Returns true if the records differ before that time. */
bool emitted_differ_before(const struct emitted *first, const struct emitted *second,
                           uint64_t until_ns);

#endif
