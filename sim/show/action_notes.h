/* Notes on actions that did not do what their author probably meant in this run. Like the notes on
 * a scenario (notes.h), they change no verdict. */
#ifndef SIM_SHOW_ACTION_NOTES_H
#define SIM_SHOW_ACTION_NOTES_H

#include <cjson/cJSON.h>

#include "sim/observe/run/run.h"
#include "sim/show/document.h"

void action_notes_print(const struct run *run, struct doc *doc);
/* Appends them to the object's list "notes". */
void action_notes_add_json(cJSON *object, const struct run *run);

#endif
