/* Why a run went as it did, in words: who noticed what, who refused whom and why, what contradicts
 * what, and which setting would have changed it. An observer; it changes nothing. */
#ifndef SIM_EXPLAIN_EXPLAIN_H
#define SIM_EXPLAIN_EXPLAIN_H

#include "sim/observe/judge/evidence.h"
#include "sim/show/output.h"

/* What happened in one run, kept for its explanation. */
struct watch;

struct explain_options {
    bool at_given;
    uint64_t at_ns;     /* explain this instant, and nothing else */
    uint64_t seeds;     /* on how many other seeds advice is checked */
    bool may_add_seeds; /* the user gave no number, so a rare harm may get more seeds */
    uint64_t jobs;      /* workers; 0: one for each processor */
    bool skips_fault;   /* a fault without a target was made optional, so that the run goes on */
    bool verbose;       /* print every section in full */
};

/* Begins the run that is to be explained. `more` (or NULL): others that observe it. */
struct watch *watch_begin(struct run *run, const struct scenario *scenario, uint64_t seed,
                          const struct run_options *more);
void watch_free(struct watch *watch);
/* Takes one event. False: the run is over, and judged. */
bool watch_step(struct watch *watch);
/* Goes on until all up to that time has happened; true: to the end, and judged. */
bool watch_go(struct watch *watch, uint64_t until_ns);

/* Returns true if the run has had a working leader, and so has each partition. */
bool run_has_started(const struct run *run);
/* Runs the seed. Returns sentences on why its cluster never starts, or NULL if it starts. */
const char *explain_failed_start(const struct scenario *scenario, uint64_t seed);

/* The page for a person; the same as JSON. `report->run` is the run that was watched;
 * options->at_ns, if given: up to there, and these go on with it. */
void explain_page(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out);
void explain_json(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out);

#endif
