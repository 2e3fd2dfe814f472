/* A plan and a world to run it in, for tests that tell a story: what was done, what came of it. */
#ifndef TESTS_UNIT_RIG_H
#define TESTS_UNIT_RIG_H

#include "sim/base/text.h"
#include "sim/cluster/world/world.h"

struct rig {
    struct scenario scenario;
    struct world *world;
    const uint8_t *kinds; /* records that the story tells */
    struct text story;    /* "1000 crashed n2\n": milliseconds, record, node */
    enum run_end end;
};

/* Reads a plan written with ' for ", with a latency of 1 ms unless it has a network. It must be
 * sound. */
void rig_read(struct scenario *scenario, const char *plan);
/* Three nodes for 10 s: node 1 is made leader at 1 s and nobody else campaigns. `more` are further
 * members of the plan, each with a comma after it; `timeline` is what else happens. */
void rig_read_led(struct scenario *scenario, const char *more, const char *timeline);
/* Reads a plan written with ' for ", on five nodes with election timeouts of 1 to 2 s, a latency
 * of 1 ms and no disk time, unless the plan says otherwise. It must be sound. */
void rig_open(struct rig *rig, const char *plan);
/* The same with a "cluster" of its own. */
void rig_open_whole(struct rig *rig, const char *plan);
/* The same with the plan of rig_read_led. */
void rig_open_led(struct rig *rig, const char *more, const char *timeline);
/* Adds "'crash', 'node': 'n2'": the action with its required parameters, aimed at that node, or at
 * the topic t. */
void rig_add_action(struct text *text, const struct action *action, const char *node);
/* Begins a run that will tell of these kinds of record. */
void rig_begin(struct rig *rig, uint64_t seed, const uint8_t *kinds);
/* Runs on until all before that time has happened, or to the end. */
void rig_run_to(struct rig *rig, uint64_t at_ms);
/* Begins, runs to the end and returns the story: a loan until the next run. */
const char *rig_run(struct rig *rig, uint64_t seed, const uint8_t *kinds);
void rig_close(struct rig *rig);

/* The records that say what the plan did to nodes and links. */
#define RIG_DEEDS                                                                                  \
    (KINDS(RECORD_ACTION_BEGIN, RECORD_ACTION_END, RECORD_ACTION_SKIPPED, RECORD_CRASHED,          \
           RECORD_STARTED, RECORD_PAUSED, RECORD_RESUMED, RECORD_LINKS))

#endif
