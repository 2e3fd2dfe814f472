/* The answers to a scenario's objectives, for people. Without objectives, nothing is added. */
#ifndef SIM_SHOW_OBJECTIVES_H
#define SIM_SHOW_OBJECTIVES_H

#include "sim/observe/run/objective.h"
#include "sim/show/light.h"

/* "met", "undecided" or "missed". */
const char *objective_state_name(enum objective_state state);
/* The same, or "within" or "outside" if only a sweep can decide. */
const char *objective_answer_word(const struct objective_answer *answer);
enum paint objective_paint(const struct objective_answer *answer);
/* Adds "client.wait_ms.p99 <= 5s". */
void objective_name_text(const struct objective_answer *answer, struct text *text);
/* Adds "client.wait_ms.p99: 9.19 s, limit <= 5s", and the reason if it is undecided. */
void objective_text(const struct objective_answer *answer, struct text *text);
/* A line for each answer in text, a table in Markdown and HTML. `side` is "B" or the like, or NULL.
 */
void objectives_write(const struct objective_answers *answers, const char *side, struct doc *doc);
/* Adds more rows to that table. */
void objectives_rows(const struct objective_answers *answers, const char *side, struct doc *doc);
/* The first missed answer, or else the first that makes the verdict undecided; or NULL. */
const struct objective_answer *objectives_deciding(const struct objective_answers *answers);
/* Why a result that passes is not green: "an objective is undecided" or the like; or NULL. */
const char *objectives_caution(const struct objective_answers *answers);
/* The colour of a run on its own. */
enum light run_light(const struct run *run);
/* Points to objectives if one of the checks failed only because there was no failover. */
void objectives_hint(const struct expectation_result *findings, uint32_t count, struct doc *doc);
/* Prints a note on stderr if a percentile needs more runs. Call it before running. */
void objectives_note_runs(const struct scenario *scenario, uint64_t runs);

#endif
