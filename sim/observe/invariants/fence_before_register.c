#include "sim/observe/judge/contract.h"

static void check_fenced_before_register(void *state, const struct cluster_state *cluster,
                                         const struct record *record)
{
    (void)state;
    const struct metadata_command *command = own_elector_of(cluster)->source.command;
    if (command->kind == METADATA_REGISTER &&
        view_is_unfenced(view_of(cluster, record), command->broker))
        cluster_break(cluster, invariant_fence_before_register.name, record->node, command->broker,
                      "%s was registered again while it was unfenced, so it keeps its leaderships "
                      "and its place in ISRs",
                      broker_name_with_id(cluster, command->broker));
}

const struct invariant invariant_fence_before_register = {
    .name = "fence-before-register",
    .help = "a broker is fenced before it is registered again",
    SESSION_RULE,
    .kinds = KINDS(RECORD_ELECTOR_COMMAND),
    .observe = check_fenced_before_register,
};
