#include <inttypes.h>

#include "sim/observe/judge/contract.h"

/* Reports a broker registration whose incarnation is 0, is older than the registered one, or is
 * newer than both that one and the newest heartbeat's. */
static void check_registered_incarnation(void *state, const struct cluster_state *cluster,
                                         const struct record *record)
{
    (void)state;
    const struct controller_view *view = view_of(cluster, record);
    const struct metadata_command *command = own_elector_of(cluster)->source.command;
    if (command->kind != METADATA_REGISTER)
        return;
    uint64_t registered = view->intended.brokers[command->broker].incarnation;
    uint64_t newest = view->brokers[command->broker].newest;
    bool is_older = command->incarnation < registered;
    if (is_older || !command->incarnation || command->incarnation > max_u64(newest, registered))
        cluster_break(cluster, invariant_register_newer.name, record->node, command->broker,
                      "%s was registered with incarnation %" PRIu64 ", but %s incarnation %" PRIu64,
                      broker_name_with_id(cluster, command->broker), command->incarnation,
                      is_older ? "it was already registered with" : "its newest heartbeat has",
                      is_older ? registered : newest);
}

const struct invariant invariant_register_newer = {
    .name = "register-newer",
    .help = "a registration is for an incarnation that sent a heartbeat, and never for an older "
            "one than before",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_COMMAND),
    .observe = check_registered_incarnation,
};
