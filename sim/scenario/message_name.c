#include "sim/scenario/message_name.h"

const char *message_name_in(const struct scenario *scenario, uint8_t kind)
{
    /* A library's RAFTSIM_OTHER_MESSAGE has this number. Its nodes talk to no built-in node. */
    if (kind == RAFT_MSG_PROPOSE && scenario->nodes[1].backend.build)
        return "other";
    return raft_message_name(kind);
}
