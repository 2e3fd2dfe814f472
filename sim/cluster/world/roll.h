/* Holds the timeline items that have "healthy_for" until the cluster has been healthy for that
 * long, and lengthens the run by the time that they wait. docs/reference.md defines "healthy". Call
 * these functions only if scenario->waits_for_health is set. */
#ifndef SIM_CLUSTER_WORLD_ROLL_H
#define SIM_CLUSTER_WORLD_ROLL_H

#include "sim/cluster/world/world.h"

/* Forgets the previous run, and schedules the first check (EVENT_HEALTH). */
void roll_begin(struct world *world);
/* The item's action, or its next turn, is due. */
void roll_enqueue(struct world *world, uint32_t item);
/* Checks the cluster's health. Returns 1 + the position of an item that must begin now, or 0. Call
 * it again after that item has begun. */
uint32_t roll_next_item(struct world *world);
/* Schedules the next periodic check, unless all items are done. */
void roll_schedule_check(struct world *world);
/* Call it when any action has begun, and before any action ends. */
void roll_note_action(struct world *world, const struct deed *deed);
/* Returns true while a node that a waiting item restarted has yet to recover. */
bool roll_awaits_recovery(const struct world *world);
/* Returns true while a waiting item has turns left, or the run waits for its last one to end. */
bool roll_is_in_progress(const struct world *world);

/* The turns of all waiting items together. An item without an "each:" target has one turn. */
struct roll_turns {
    uint32_t begun, all;
};
struct roll_turns roll_count_turns(const struct world *world);

#endif
