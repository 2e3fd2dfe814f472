#include "sim/cluster/actions/fields.h"

struct block_dial {
    struct link_params link;
    uint32_t by;
};

static const char *const obstacles[] = {"firewall",   "port",    "name", "certificate",
                                        "cluster-id", "version", NULL};
static const enum disconnect refusals[] = {DISCONNECT_NONE,    DISCONNECT_REFUSED,
                                           DISCONNECT_NAME,    DISCONNECT_CERTIFICATE,
                                           DISCONNECT_CLUSTER, DISCONNECT_VERSION};

static const struct field fields[] = {
    LINK_FIELDS(struct block_dial),
    {.name = "by",
     .kind = FIELD_CHOICE,
     .offset = offsetof(struct block_dial, by),
     .choices = obstacles,
     .help =
         "why dials fail. They time out at a \"firewall\", and fail immediately with a wrong "
         "\"port\", \"name\", \"certificate\", \"cluster-id\" or \"version\"; default: firewall"},
    {0},
};

/* Drops the packet if it is a connection attempt, and sets the error that the dialer gets, if
 * any. */
static void fail_dial(const struct deed *fault, const struct raft_message *message,
                      struct fate *fate)
{
    const struct block_dial *block = fault->params;
    (void)message;
    if (!fate->dials)
        return;
    fate->copies = 0;
    fate->refusal = (uint8_t)refusals[block->by];
}

static struct link_effect dial_blocking_effect(const void *params)
{
    const struct block_dial *block = params;
    return (struct link_effect){.blocks_dials = true, .refusal = (uint8_t)refusals[block->by]};
}

const struct action action_block_dial = {
    .name = "block-dial",
    .help = "blocks new connections on the links, while open connections keep working (TCP only)",
    .example = "{\"from\": \"leader\", \"to\": \"follower\", \"both\": true, \"by\": \"firewall\", "
               "\"for\": \"5s\"}",
    .ends_by = "removing the fault",
    .effects = EFFECT(BLOCKS_DIALS),
    .cause = CAUSE_LINK,
    .traits = ACTION_LIVE | ACTION_NEEDS_TCP,
    .no_effect = NO_EFFECT_NO_DIAL,
    .fields = fields,
    .params_size = sizeof(struct block_dial),
    .on_send = fail_dial,
    .link_effect = dial_blocking_effect,
};
