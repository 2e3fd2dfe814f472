/* Makes a plan that fails smaller, as long as it fails in the same way: fewer faults, nodes and
 * clients, fewer settings that matter, rounder times.
 *
 * The result depends on plan, seed and settings alone, unless `go_on` ends it early. */
#ifndef SIM_SEARCH_SHRINK_SHRINK_H
#define SIM_SEARCH_SHRINK_SHRINK_H

#include <stdio.h>

#include "sim/search/shrink/goal.h"

/* Which failure to shrink. */
struct shrink_aim {
    const uint64_t *seed; /* NULL: the plan's own */
    const char *rule;     /* that must still break, first or later; NULL: what fails first */
    const char *text;     /* the scenario, with the settings applied; NULL: read the file */
};

/* Reads the plan and runs it. False: `error` says why there is nothing to shrink. Close it
 * whatever came of it. Set jobs, go_on and context after it. */
bool shrink_open(struct shrink *shrink, const char *file, const struct settings *settings,
                 struct shrink_aim aim, struct error *error);
/* Shrinks until nothing more can be left out, or go_on had enough. */
void shrink_run(struct shrink *shrink);
/* Only leaves out faults that end by themselves. For a cluster that did not recover: other edits
 * could make a scenario in which no cluster can. */
void shrink_run_gently(struct shrink *shrink);
/* How large the plan is now. */
struct shrink_size shrink_size_now(const struct shrink *shrink);
/* The plan as people write it. */
const char *shrink_text(const struct shrink *shrink);
#define SHRUNK_MARK "Shrunk from seed " /* begins its description */
/* The same, but it does not expect the failure, and so fails until the cause is fixed. */
const char *shrink_failing_text(const struct shrink *shrink);
/* After the search, adds the expected harms where possible, and runs the result again. False: the
 * failure did not repeat. */
bool shrink_finish(struct shrink *shrink);
void shrink_close(struct shrink *shrink);

/* Returns a copy of the schedule without the faults, clients and overrides that `goal.still_fails`
 * does not need. The cluster and all times stay as they are. The caller deletes the copy. */
cJSON *shrink_schedule(const char *file, const cJSON *schedule, struct shrink_goal goal);

#endif
