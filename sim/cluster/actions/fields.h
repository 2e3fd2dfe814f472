/* Rows of field tables that several actions share, and the choice of messages that they make. */
#ifndef SIM_CLUSTER_ACTIONS_FIELDS_H
#define SIM_CLUSTER_ACTIONS_FIELDS_H

#include "sim/base/rng.h"
#include "sim/cluster/brokers/broker.h"
#include "sim/cluster/world/deed.h"
#include "sim/cluster/world/effect.h"
#include "sim/scenario/action.h"
#include "sim/scenario/bind.h"

/* `node` of a struct whose member `node` is a struct targets. */
#define NODE_FIELD(type)                                                                           \
    {                                                                                              \
        .name = "node", .kind = FIELD_TARGETS, .offset = offsetof(type, node), .required = true,   \
        .help = "the nodes to act on: a node, a zone, leader, follower, followers, candidate, "    \
                "random, minority, majority, all, others, partition-leader:TOPIC/NUMBER, "         \
                "partition-follower:TOPIC/NUMBER, or a list of these"                              \
    }

struct node_params {
    struct targets node;
};
static const struct field node_fields[] = {NODE_FIELD(struct node_params), {0}};

/* `set` of a struct whose member `set` points to a struct option_changes. */
#define SET_FIELD(type)                                                                            \
    {                                                                                              \
        .name = "set", .kind = FIELD_OPTIONS, .offset = offsetof(type, set),                       \
        .help = "Raft options to change when the node restarts"                                    \
    }

struct restart_params {
    struct targets node;
    struct option_changes *set;
};
static const struct field restart_fields[] = {
    NODE_FIELD(struct restart_params), SET_FIELD(struct restart_params), {0}};

/* `from`, `to` and `both` of a struct whose member `link` is a struct link_params. */
#define LINK_FIELDS(type)                                                                          \
    {.name = "from",                                                                               \
     .kind = FIELD_TARGETS,                                                                        \
     .offset = offsetof(type, link.from),                                                          \
     .help = "sending nodes; default: all",                                                        \
     .omitted = "all"},                                                                            \
        {.name = "to",                                                                             \
         .kind = FIELD_TARGETS,                                                                    \
         .offset = offsetof(type, link.to),                                                        \
         .help = "receiving nodes; default: all",                                                  \
         .omitted = "all"},                                                                        \
    {                                                                                              \
        .name = "both", .kind = FIELD_BOOL, .offset = offsetof(type, link.both),                   \
        .help = "also applies to the reverse direction; default: false"                            \
    }

/* `reset` of a struct whose member `reset` is a bool. */
#define RESET_FIELD(type)                                                                          \
    {                                                                                              \
        .name = "reset", .kind = FIELD_BOOL, .offset = offsetof(type, reset),                      \
        .help = "rejects packets with a reset instead of dropping them (TCP only); default: false" \
    }

/* Which messages on its links an action means: of these kinds (0: all), each with this chance. */
struct choice {
    uint64_t kinds;
    bool probability_given; /* else all */
    uint64_t probability;
};

/* `kinds` and `probability` of a struct whose member `choice` is a struct choice. */
#define CHOICE_FIELDS(type)                                                                        \
    {.name = "kinds",                                                                              \
     .kind = FIELD_KINDS,                                                                          \
     .offset = offsetof(type, choice.kinds),                                                       \
     .help = "message types to affect; default: all"},                                             \
    {                                                                                              \
        .name = "probability", .kind = FIELD_PROBABILITY,                                          \
        .offset = offsetof(type, choice.probability),                                              \
        .given = offsetof(type, choice.probability_given),                                         \
        .help = "probability that a message is affected, from 0 to 1; default: 1"                  \
    }

static inline bool choice_takes(const struct choice *choice, const struct deed *deed,
                                const struct raft_message *message, const struct fate *fate)
{
    if (choice->kinds != 0 && (fate->bare || !(choice->kinds >> message->kind & 1)))
        return false;
    if (!choice->probability_given)
        return true;
    uint64_t bits = deed_draw_message(deed, message, fate->number, DRAW_CHANCE);
    return rng_chance(bits, choice->probability);
}

/* Does it take every append, or every answer to one? Then nothing is replicated over its links. */
static inline bool choice_stops_replication(const struct choice *choice)
{
    const uint64_t needed = RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(APPEND_REPLY) |
                            RAFT_MSG_BIT(METADATA_FETCH) | RAFT_MSG_BIT(METADATA_FETCH_REPLY);
    return (choice->kinds == 0 || choice->kinds & needed) &&
           (!choice->probability_given || choice->probability == UINT64_MAX);
}

/* `topic` and `partition` of a struct whose member `partitions` is a struct partitions. */
#define PARTITION_FIELDS(type, needed)                                                             \
    {.name = "topic",                                                                              \
     .kind = FIELD_SPECIAL,                                                                        \
     .read = bind_topic,                                                                           \
     .schema = "topic",                                                                            \
     .offset = offsetof(type, partitions.topic),                                                   \
     .given = offsetof(type, partitions.topic_given),                                              \
     .required = needed,                                                                           \
     .help = "topic name"},                                                                        \
    {                                                                                              \
        .name = "partition", .kind = FIELD_COUNT, .offset = offsetof(type, partitions.number),     \
        .given = offsetof(type, partitions.number_given), .high = UINT32_MAX,                      \
        .help = "partition number, starting at 0; default: all partitions"                         \
    }

static inline void deed_add_partition(struct deed *deed, uint32_t partition)
{
    deed->partitions = make_room(deed->partitions, &deed->partition_room, deed->partition_count + 1,
                                 sizeof *deed->partitions);
    deed->partitions[deed->partition_count++] = partition;
}

static inline bool deed_aim_topic(struct world *world, struct deed *deed)
{
    /* "topic" is the first member of a struct partitions. */
    const struct partitions *partitions = deed_param(world, deed, "topic", FIELD_SPECIAL);
    const struct metadata_topic *topic = &world->state.scenario->topics[partitions->topic];
    for (uint32_t number = 0; number < topic->count; number++)
        if (!partitions->number_given || partitions->number == number)
            deed_add_partition(deed, topic->first + number);
    return deed->partition_count > 0;
}

static inline void deed_each_partition(struct world *world, const struct deed *deed,
                                       void (*run)(struct world *world, uint32_t partition))
{
    for (size_t i = 0; i < deed->partition_count; i++)
        run(world, deed->partitions[i]);
}

/* Whether writes of these nodes hold them, as long as a deed lasts: `blocks` of disk actions. */
struct blocking {
    bool given;
    uint32_t what; /* position in blocking_choices */
};

static const char *const blocking_choices[] = {"node", "writes", NULL};

#define BLOCKING_FIELD(type)                                                                       \
    {                                                                                              \
        .name = "blocks", .kind = FIELD_CHOICE, .offset = offsetof(type, blocking.what),           \
        .given = offsetof(type, blocking.given), .choices = blocking_choices,                      \
        .help = "whether a pending write blocks the whole node, or only the work that depends on " \
                "it; default: the value of disk.blocks"                                            \
    }

static inline void blocking_begin(const struct blocking *blocking, struct disk *disk)
{
    if (blocking->given)
        *(blocking->what == 0 ? &disk->blocks : &disk->unblocks) += 1;
}

static inline void blocking_end(const struct blocking *blocking, struct disk *disk)
{
    if (blocking->given)
        *(blocking->what == 0 ? &disk->blocks : &disk->unblocks) -= 1;
}

#endif
