/* Translates raftsim's output for Kafka, which uses "epoch" for Raft's "term". Sentences are
 * written once, in Raft's words. They are translated before any name is filled in, so the user's
 * text never changes. */
#ifndef SIM_SCENARIO_EPOCHS_H
#define SIM_SCENARIO_EPOCHS_H

#include "sim/base/text.h"
#include "sim/scenario/scenario.h"

struct wording {
    char text[256];
};

/* Returns `words` with "term" replaced by "epoch" if the scenario uses KRaft. Only whole words are
 * replaced. `words` must be a constant phrase or format, never the user's text. */
struct wording translate_raft_terms(const struct scenario *scenario, const char *words);

#endif
