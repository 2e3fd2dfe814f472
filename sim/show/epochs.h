/* Kafka says "epoch" where Raft says "term". Sentences are written once, in Raft's words, and put
 * into Kafka's where they are shown. */
#ifndef SIM_SHOW_EPOCHS_H
#define SIM_SHOW_EPOCHS_H

#include "sim/base/text.h"

/* Replaces whole words only: names such as one-vote-per-term and terms.max stay. */
void say_epochs(struct text *text);

#endif
