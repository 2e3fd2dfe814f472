/* Refuses the shapes that users guess for an item of "timeline" or "chaos". Each function names the
 * correct spelling, and rewrites the parsed item as the user would, so that the rest of it is
 * checked in the same round. */
#ifndef SIM_SCENARIO_ITEM_HINTS_H
#define SIM_SCENARIO_ITEM_HINTS_H

#include "sim/scenario/bind.h"

/* Keys in an inner object, as in "params": {"node": "n1"}, belong in the item itself. */
void correct_nesting(struct reader *reader, const cJSON *item);
/* Returns the item's action, or the one that was evidently meant, or NULL. Reports nothing if the
 * item has neither "do" nor an action as a key. */
const struct action *find_intended_action(struct reader *reader, const cJSON *item);
/* Corrects nodes that are given in a way that reader->action does not take. */
void correct_targets(struct reader *reader, const cJSON *item);

/* Returns the member with this name or a synonym of it, or NULL. Like the next function, it looks
 * only at as many members as a valid item can have. */
cJSON *member_meaning(const cJSON *item, const char *name);
/* Returns the first member whose key is one of the space-separated words, or NULL. */
cJSON *member_among(const cJSON *item, const char *words);
/* Removes a member, if there is one, whose error has been reported. */
void drop_member(const struct reader *reader, const cJSON *item, cJSON *member);

#endif
