/* Chooses the built-in protocol that the nodes run: KRaft if their options ask for it and the
 * scenario needs nothing that KRaft lacks, and otherwise the ordinary Raft core. */
#include "sim/backends/ability.h"
#include "sim/backends/backend.h"
#include "sim/scenario/read.h"

/* These messages exist only if the leader pushes its log; in KRaft, followers fetch the log. */
#define PUSHED                                                                                     \
    (RAFT_MSG_BIT(APPEND) | RAFT_MSG_BIT(APPEND_REPLY) | RAFT_MSG_BIT(HEARTBEAT) |                 \
     RAFT_MSG_BIT(HEARTBEAT_REPLY) | RAFT_MSG_BIT(TIMEOUT_NOW) | RAFT_MSG_BIT(PROPOSE))

/* Returns the first of these options that KRaft does not support, or NULL. The text completes the
 * sentence "KRaft has no ...". */
static const char *option_kraft_lacks(const struct raft_options *raft,
                                      const struct host_options *host)
{
    const struct {
        const char *what;
        bool set;
    } options[] = {
        {"support for mixed protocols", raft->protocol == RAFT_ORDINARY},
        {"\"tick\"", raft->tick_ns > 0 || raft->candidate_max == 0},
        {"random \"election_timeout\" (its fetch timeout is fixed)",
         raft->election_min != raft->election_max},
        {"\"flavor\"", raft->flavor != RAFT_PAPER},
        {"\"election_timer\"", raft->election_timer != RAFT_TIMER_RESTART},
        {"\"timeout_grain\"", raft->grain > 0},
        {"\"backoff\"", raft->backoff > 0},
        {"\"check_quorum\" with a lease (it has \"quorum_timeout\")", raft->check_quorum},
        {"\"sticky\"", raft->sticky},
        {"setting for \"refuse_until_timeout\"",
         raft->refuse_until_timeout != (raft->protocol > RAFT_KRAFT_3_9)},
        {"\"votes_for_own_leader\"", raft->votes_for_own_leader},
        {"\"separate_heartbeats\"", raft->separate_heartbeats},
        {"\"candidates_refuse\"", raft->candidates_refuse},
        {"\"pre_vote_ignores_log\"", raft->pre_vote_ignores_log},
        {"\"unchecked_changes\"", raft->unchecked_changes},
        {"\"read\"", raft->read != RAFT_READ_INDEX},
        {"\"async_storage\"", raft->async_storage},
        {"\"self_vote\"", raft->self_vote_durable},
        {"\"leader_writes_first\"", raft->leader_writes_first},
        {"\"max_inflight\"", raft->inflight_max > 0},
        {"\"peer_backoff\"", host->retry_max_ns > 0},
        {"\"stop_leaves\"", host->leaves},
        {"\"remove_dead_after\"", host->dead_after_ns > 0},
        {"forwarding by \"followers\"", !host->refuses},
    };
    for (size_t i = 0; i < countof(options); i++)
        if (options[i].set)
            return options[i].what;
    return NULL;
}

/* Returns the name of a feature that this action parameter needs and KRaft lacks, or NULL. */
static const char *kraft_missing_feature_for_param(const struct scenario *scenario,
                                                   const struct item *entry,
                                                   const struct field *field)
{
    const void *member = (const char *)entry->params + field->offset;
    if (field->kind == FIELD_KINDS) {
        uint64_t kinds = *(const uint64_t *)member;
        return kinds != UINT64_MAX && kinds & PUSHED ? "appends or heartbeats for a fault to affect"
                                                     : NULL;
    }
    const struct option_changes *changes =
        field->kind == FIELD_OPTIONS ? *(struct option_changes *const *)member : NULL;
    const char *lacked = NULL;
    for (uint32_t id = 1; changes && !lacked && id <= scenario->node_count; id++) {
        struct node_options options = {.raft = scenario->nodes[id].options,
                                       .host = scenario->nodes[id].host};
        options_apply(&options, changes);
        lacked = option_kraft_lacks(&options.raft, &options.host);
    }
    return lacked;
}

/* Returns a feature that this timeline entry needs and KRaft lacks, or NULL. */
static const char *kraft_missing_feature_for_action(const struct scenario *scenario,
                                                    const struct item *entry)
{
    const char *lacked = NULL;
    if (entry->action->inputs >> ABILITY_JOINT_CHANGES & 1)
        return "joint membership changes";
    for (const struct field *field = entry->action->fields; field && field->name && !lacked;
         field++)
        lacked = kraft_missing_feature_for_param(scenario, entry, field);
    return lacked;
}

/* Returns a feature that the scenario needs and KRaft lacks, or NULL. */
static const char *kraft_missing_feature(const struct scenario *scenario)
{
    const char *lacked = scenario->any_reads ? "client reads" : NULL;
    for (uint32_t id = 1; id <= scenario->node_count && !lacked; id++)
        lacked = option_kraft_lacks(&scenario->nodes[id].options, &scenario->nodes[id].host);
    for (uint32_t i = 0; i < scenario->item_count && !lacked; i++)
        lacked = kraft_missing_feature_for_action(scenario, &scenario->items[i]);
    return lacked;
}

/* Makes the node run the ordinary Raft core, unless it has another backend. Its options may still
 * come from a KRaft preset, whose election timeout is fixed (election_min == election_max). Other
 * Rafts need random timeouts to avoid split votes, so the maximum is then raised by a quarter. */
static void use_ordinary_raft(struct node_plan *node)
{
    struct raft_options *options = &node->options;
    if (!node->backend.open)
        node->backend = raft_core;
    if (options->protocol != RAFT_ORDINARY && options->election_min == options->election_max)
        options->election_max += options->election_min / 4;
}

bool choose_protocol(const struct reader *reader, const cJSON *cluster)
{
    struct scenario *scenario = reader->scenario;
    bool wanted = false, demanded = false, other = false;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        wanted |= node->options.protocol != RAFT_ORDINARY;
        demanded |= node->backend.fetches;
        other |= node->backend.open && !node->backend.fetches;
    }
    const char *lacked = wanted && !other ? kraft_missing_feature(scenario) : NULL;
    if (demanded && (other || !wanted))
        return refuse_value(reader, cluster,
                            "the kraft backend needs a KRaft preset on all nodes, and cannot be "
                            "mixed with other backends");
    if (demanded && lacked)
        return refuse_value(reader, cluster, "the kraft backend has no %s", lacked);
    scenario->kraft_lacks = lacked;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        if (wanted && !other && !lacked)
            scenario->nodes[id].backend = raft_kraft;
        else
            use_ordinary_raft(&scenario->nodes[id]);
    }
    return true;
}
