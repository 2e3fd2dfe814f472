/* Keeps saved states of a run, from which its reruns branch. They change no result: without a
 * suitable one, a rerun replays the run from its beginning. */
#ifndef SIM_OBSERVE_RUN_CHECKPOINT_H
#define SIM_OBSERVE_RUN_CHECKPOINT_H

#include "sim/base/base.h"

struct checkpoint {
    uint64_t next_ns; /* the time of the next event; all earlier ones have happened */
    uint64_t events;  /* their number */
    size_t periods;   /* the fault periods that had ended */
    size_t size;
    struct heap_image *image;
};

enum { CHECKPOINTS_MAX = 64 };

/* {0} is empty. */
struct checkpoints {
    struct checkpoint items[CHECKPOINTS_MAX]; /* oldest first */
    size_t count, size;
};

/* Whether a checkpoint repays its copying. That depends on the events since the previous one, and
 * on how likely a rerun from this moment is. */
enum checkpoint_worth { WORTH_NOTHING, WORTH_IF_LIKELY, WORTH_ALWAYS };
enum checkpoint_worth checkpoint_worth(const struct checkpoints *all,
                                       const struct checkpoint *next);
/* Saves the heap as next.image. */
void checkpoints_add(struct checkpoints *all, struct heap *heap, struct checkpoint next);
/* Returns the latest checkpoint that has no event of this time or later, or NULL. */
const struct checkpoint *checkpoint_before(const struct checkpoints *all, uint64_t at_ns);
void checkpoints_clear(struct checkpoints *all);

#endif
