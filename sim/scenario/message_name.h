/* The name of a kind of message, which depends on who sends it. */
#ifndef SIM_SCENARIO_MESSAGE_NAME_H
#define SIM_SCENARIO_MESSAGE_NAME_H

#include "sim/scenario/scenario.h"

/* Like raft_message_name, but names a library's messages as the library does. */
const char *message_name_in(const struct scenario *scenario, uint8_t kind);

#endif
