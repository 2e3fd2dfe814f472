#include "sim/cluster/stream.h"

#include <stdarg.h>
#include <string.h>

#include "sim/scenario/epochs.h"

enum { FORWARDER = GROUP_SIZE - 1 }; /* the slot that forwards to the next group */

static void clear_group(struct subscription_group *group)
{
    group->count = 0;
    memset(group->audience, 0, sizeof group->audience);
}

void stream_open(struct stream *stream)
{
    stream->judge.broken = stream->stopped = false;
    stream->deadline_ns = 0;
    stream->blamed.node = 0;
    stream->user_line_count = stream->user_lines_unbroken = 0;
    stream->damage_count = stream->accepted_count = 0;
    stream->steps.observe = NULL;
    clear_group(&stream->first);
    memset(stream->fates, 0, sizeof stream->fates);
    trace_hash_open(&stream->hash);
}

void stream_free(struct stream *stream)
{
    while (stream->first.next) {
        struct subscription_group *group = stream->first.next;
        stream->first.next = group->next;
        deallocate(group);
    }
    deallocate(stream->damage);
    deallocate(stream->user_lines);
    deallocate(stream->accepted);
}

/* Passes the trace event to those observers in one subscription group that subscribed to its
 * kind. */
static inline void notify_group(void *subscribers, const struct cluster_state *cluster,
                                const struct record *record)
{
    const struct subscription_group *group = subscribers;
    uint64_t left = group->audience[audience_of(record->kind, record->message)];
    for (; left; left &= left - 1) {
        const struct subscription *next = &group->subscriptions[__builtin_ctzll(left)];
        next->observe(next->state, cluster, record);
    }
}

/* Passes the trace event to the observers that subscribed to its kind. */
void stream_notify(const struct cluster_state *cluster, const struct record *record)
{
    notify_group(&cluster->stream->first, cluster, record);
}

/* Makes the subscription at `position` receive these kinds of trace event. Events about messages
 * are limited to the message kinds in `messages`. */
static inline void subscribe_slot_to_kinds(struct subscription_group *group, uint32_t position,
                                           const uint8_t *kinds, uint64_t messages)
{
    const uint64_t bit = UINT64_C(1) << position;
    for (; kinds && *kinds != RECORD_KINDS; kinds++) {
        if (*kinds >= MESSAGE_RECORDS) {
            group->audience[audience_of(*kinds, 0)] |= bit;
            continue;
        }
        for (uint64_t left = messages; left; left &= left - 1)
            group->audience[audience_of(*kinds, (uint8_t)__builtin_ctzll(left))] |= bit;
    }
}

/* Returns the first subscription group with a free slot, and appends a group if all are full. Each
 * full group before the result is set to forward these kinds of trace event to the next group. */
__attribute__((cold)) static struct subscription_group *
find_or_add_group_with_room(struct subscription_group *group, const uint8_t *kinds,
                            uint64_t messages)
{
    for (; group->count >= FORWARDER; group = group->next) {
        if (group->count == FORWARDER) {
            if (!group->next)
                group->next = allocate(1, sizeof *group->next);
            clear_group(group->next);
            group->subscriptions[group->count++] =
                (struct subscription){.observe = notify_group, .state = group->next};
        }
        subscribe_slot_to_kinds(group, FORWARDER, kinds, messages);
    }
    return group;
}

static void notify_outsider(void *subscription, const struct cluster_state *cluster,
                            const struct record *record)
{
    const struct subscription *outsider = subscription;
    if (!cluster->stream->is_branch)
        IN_HEAP(NULL, outsider->observe(outsider->state, cluster, record));
}

void cluster_subscribe(const struct cluster_state *cluster, const uint8_t *kinds,
                       struct subscription subscription)
{
    const uint64_t all = UINT64_MAX >> (64 - RAFT_MSG_KINDS);
    const uint64_t messages = subscription.messages ? subscription.messages & all : all;
    struct subscription_group *group = &cluster->stream->first;
    if (group->count >= FORWARDER)
        group = find_or_add_group_with_room(group, kinds, messages);
    const uint32_t position = group->count++;
    if (heap_in_use() != cluster->stream->heap) {
        group->outsiders[position] = subscription;
        subscription = (struct subscription){notify_outsider, .state = &group->outsiders[position]};
    }
    group->subscriptions[position] = subscription;
    subscribe_slot_to_kinds(group, position, kinds, messages);
}

void cluster_subscribe_to_steps(const struct cluster_state *cluster,
                                struct step_subscription subscription)
{
    must(!cluster->stream->steps.observe);
    cluster->stream->steps = subscription;
}

static bool is_data_loss_rule(const char *rule)
{
    static const char *const rules[] = {"leader-completeness", "state-machine-safety",
                                        "write-never-lost", "acked-never-lost", "read-never-lost"};
    for (size_t i = 0; i < countof(rules); i++)
        if (strcmp(rules[i], rule) == 0)
            return true;
    return false;
}

static bool is_listed(const struct given_names *names, const char *name)
{
    for (uint32_t i = 0; i < names->count; i++)
        if (strcmp(names->items[i].name, name) == 0)
            return true;
    return false;
}

/* Returns true if the scenario's `continue_after` covers the rule. "until-loss" covers every rule
 * except those about data loss or a failure of the user's code. */
static bool continues_after_violation(const struct scenario *scenario, const char *rule)
{
    bool ends_all = is_data_loss_rule(rule) || strcmp(rule, LIBRARY_FAILED) == 0;
    return is_listed(&scenario->continue_after, rule) ||
           (!ends_all && is_listed(&scenario->continue_after, UNTIL_LOSS));
}

const struct judge *stream_find_violation(const struct stream *stream, const char *rule)
{
    for (uint32_t i = 0; i < stream->damage_count; i++)
        if (strcmp(stream->damage[i].rule, rule) == 0)
            return &stream->damage[i];
    return stream->judge.broken && strcmp(stream->judge.rule, rule) == 0 ? &stream->judge : NULL;
}

const struct judge *stream_find_loss(const struct stream *stream)
{
    if (stream->judge.broken && is_data_loss_rule(stream->judge.rule))
        return &stream->judge;
    for (uint32_t i = 0; i < stream->damage_count; i++)
        if (is_data_loss_rule(stream->damage[i].rule))
            return &stream->damage[i];
    return NULL;
}

/* Returns a new slot for a broken rule that the scenario accepts, or NULL if that rule already has
 * a slot. */
static struct judge *add_accepted_violation(struct stream *stream, const char *rule)
{
    for (uint32_t i = 0; i < stream->accepted_count; i++)
        if (strcmp(stream->accepted[i].rule, rule) == 0)
            return NULL;
    stream->accepted = make_room(stream->accepted, &stream->accepted_room,
                                 stream->accepted_count + 1, sizeof *stream->accepted);
    return &stream->accepted[stream->accepted_count++];
}

/* Returns the slot in which to describe a new rule violation. Returns NULL if this rule's violation
 * is already stored, or if an earlier violation has stopped the run. Also stops the run, unless the
 * scenario lists the rule in `accept` or `continue_after`. */
static struct judge *add_violation(const struct cluster_state *cluster, const char *rule)
{
    struct stream *stream = cluster->stream;
    if (is_listed(&cluster->scenario->accept, rule))
        return add_accepted_violation(stream, rule);
    if (stream->judge.broken && (stream->stopped || stream_find_violation(stream, rule)))
        return NULL;
    if (!continues_after_violation(cluster->scenario, rule))
        stream->stopped = true;
    if (!stream->judge.broken)
        return &stream->judge;
    stream->damage = make_room(stream->damage, &stream->damage_room, stream->damage_count + 1,
                               sizeof *stream->damage);
    return &stream->damage[stream->damage_count++];
}

void cluster_store_violation(const struct cluster_state *cluster, const char *rule, uint32_t a,
                             uint32_t b, const char *format, ...)
{
    struct judge *judge = add_violation(cluster, rule);
    if (!judge)
        return;
    *judge = (struct judge){.broken = true, .rule = rule, .at_ns = cluster->now_ns};
    if (a)
        raft_set_add(&judge->nodes, a);
    if (b)
        raft_set_add(&judge->nodes, b);
    struct text detail = {0}, sentence = {0};
    va_list arguments;
    va_start(arguments, format);
    text_add_list(&detail, format, arguments);
    va_end(arguments);
    va_start(arguments, format);
    text_add_list(&sentence, translate_raft_terms(cluster->scenario, format).text, arguments);
    va_end(arguments);
    sentence_copy(judge->detail, str_take(&detail));
    sentence_copy(judge->sentence, str_take(&sentence));
}

struct judge *cluster_user_code_failed(const struct cluster_state *cluster, uint32_t id,
                                       const char *who, const char *what)
{
    struct judge *judge = add_violation(cluster, LIBRARY_FAILED);
    if (!judge)
        return NULL;
    *judge = (struct judge){.broken = true, .rule = LIBRARY_FAILED, .at_ns = cluster->now_ns};
    raft_set_add(&judge->nodes, id);
    IN_OWN_SCOPE(sentence_copy(judge->detail, str("%s %s", who, what)));
    sentence_copy(judge->sentence, judge->detail);
    judge->what_from = (uint16_t)(strlen(who) + 1);
    judge->what_to = (uint16_t)strlen(judge->detail);
    return judge;
}

void cluster_library_failed(const struct cluster_state *cluster, uint32_t id,
                            const struct raft_output *output)
{
    struct judge *judge =
        cluster_user_code_failed(cluster, id, node_name(cluster, id), output->failure);
    if (judge != &cluster->stream->judge || output->own_to == 0)
        return;
    judge->own_from = (uint16_t)min_u64(judge->what_from + output->own_from, judge->what_to);
    judge->own_to = (uint16_t)min_u64(judge->what_from + output->own_to, judge->what_to);
    if (output->output_from)
        judge->what_to = (uint16_t)min_u64(judge->what_from + output->output_from, judge->what_to);
}

bool only_elector_is_user_code(const struct scenario *scenario)
{
    return scenario->elector && scenario->elector->build && !scenario->nodes[1].backend.build;
}

bool judge_library_failed(const struct judge *judge)
{
    return judge->broken && strcmp(judge->rule, LIBRARY_FAILED) == 0;
}
