/* Prints whether a scenario's objectives were met. Without objectives, nothing is added. */
#ifndef SIM_SHOW_OBJECTIVES_H
#define SIM_SHOW_OBJECTIVES_H

#include "sim/observe/run/objective.h"
#include "sim/show/light.h"

/* Returns "met", "undecided" or "missed". */
const char *objective_state_name(enum objective_state state);
/* Returns "met", "undecided" or "missed". If only a sweep can decide the objective, returns
 * whether the value so far is "within" or "outside" the limit. */
const char *objective_answer_word(const struct objective_answer *answer);
enum paint objective_paint(const struct objective_answer *answer);
/* Adds the objective and its limit, such as "client.wait_ms.p99 <= 5s". */
void objective_name_text(const struct objective_answer *answer, struct text *text);
/* Adds the value and the limit, such as "client.wait_ms.p99: 9.19 s, limit <= 5s", and the reason
 * if the objective is undecided. */
void objective_text(const struct objective_answer *answer, struct text *text);
/* Prints each objective's result: as a line in plain text, or as a table row in Markdown and
 * HTML. `side` names the scenario, such as "B" in a comparison; it may be NULL. */
void objectives_write(const struct objective_answers *answers, const char *side, struct doc *doc);
/* Adds more rows to the table that objectives_write began. */
void objectives_append_rows(const struct objective_answers *answers, const char *side,
                            struct doc *doc);
/* Returns the first missed objective, or else the first that makes the verdict undecided, or
 * NULL. */
const struct objective_answer *first_unmet_objective(const struct objective_answers *answers);
/* Returns why a passing result is not green, such as "an objective is undecided", or NULL. */
const char *objectives_amber_reason(const struct objective_answers *answers);
/* Returns the colour of a single run's verdict, including its objectives. */
enum light run_light(const struct run *run);
/* Suggests using "objectives" if a check failed only because there was no failover. */
void objectives_hint(const struct expectation_result *findings, uint32_t count, struct doc *doc);
/* Prints a note on stderr if a percentile needs more runs. Call it before running. */
void objectives_note_runs(const struct scenario *scenario, uint64_t runs);

#endif
