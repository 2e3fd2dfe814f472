/* The last records of a run that a broken rule may have been about: an observer that remembers,
 * so that a page can show what contradicts what. */
#ifndef SIM_OBSERVE_JUDGE_EVIDENCE_H
#define SIM_OBSERVE_JUDGE_EVIDENCE_H

#include "sim/base/text.h"
#include "sim/cluster/stream.h"

enum { EVIDENCE_MAX = 3 };

struct evidence;

struct evidence *evidence_new(void);
/* Subscribes; the signature is that of run_options.subscribe. Forgets the run before. */
void evidence_open(void *evidence, const struct cluster_state *cluster);
void evidence_free(struct evidence *evidence);

/* The records of the judged nodes that the broken rule looks at, oldest first: the one that broke
 * it and those of the same term before it, else those next to it. Returns how many:
 * none if the library failed. */
size_t evidence_find(const struct evidence *evidence, const struct judge *judge,
                     struct record found[EVIDENCE_MAX]);

const struct lost_reads *evidence_lost_reads(const struct evidence *evidence);

/* Adds a record as a sentence: "n2 votes for n3 in term 9". */
void record_sentence(const struct scenario *scenario, const struct record *record,
                     struct text *text);

#endif
