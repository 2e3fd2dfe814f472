/* Notes say that a scenario is probably not what its author meant, or that the real system may
 * behave differently. They change no verdict. Every command prints them directly below its verdict,
 * and lists them in its JSON. */
#ifndef SIM_SHOW_NOTES_H
#define SIM_SHOW_NOTES_H

#include <cjson/cJSON.h>

#include "sim/observe/measure/silent_node.h"
#include "sim/scenario/scenario.h"
#include "sim/show/document.h"

/* Returns a warning if a voter's heartbeats are too rare to keep it the leader. A run may not show
 * that, because a client's writes replace the heartbeats. */
const char *idle_leader_warning(const struct scenario *scenario);

bool scenario_has_notes(const struct scenario *scenario);
/* Prints a paragraph for each note. `whose` names one of several scenarios; it may be NULL. */
void notes_print(const struct scenario *scenario, const char *whose, struct doc *doc);
/* Prints only the notes that bear on what happened in a run of the scenario. `gap_matters` says
 * whether what the preset leaves out does. */
void notes_print_about_run(const struct scenario *scenario, bool gap_matters, struct doc *doc);
/* Prints the notes of several scenarios. A note that applies to more than one is printed only
 * once. `names` has a name for each scenario. */
void notes_print_all(const struct scenario *const *scenarios, const char *const *names,
                     uint32_t count, struct doc *doc);
/* Returns the texts of the notes on how the simulation differs from the real system. */
const char *notes_describe_model(const struct scenario *scenario);
/* Adds the list "notes", of {name, text}. It is empty if `scenario` is NULL. */
void notes_add_json(cJSON *object, const struct scenario *scenario);
/* Appends one note to the list "notes", unless it is empty. Creates the list if needed. */
void note_add_json(cJSON *object, const char *name, const char *text);

/* Prints the warning in `silence`, unless its text is empty. The warning is about a node of the
 * user's Raft library. Either the node was silent (it sent no requests, sent no replies or never
 * campaigned), or it campaigned before its election timeout. */
void print_node_behaviour_warning(struct silent_node silence, struct doc *doc);
/* Appends the warning in `silence` to the JSON list "notes", unless its text is empty. Creates the
 * list if needed. The note is named "silent-node" or "early-campaign". */
void add_node_behaviour_warning_json(cJSON *object, struct silent_node silence);

/* These add the standard error of a failed program (sim/base/last_output.h), or nothing if `lines`
 * is empty. The JSON field is "stderr". */
void last_output_print(const char *lines, struct doc *doc);
void last_output_add_json(cJSON *object, const char *lines);

#endif
