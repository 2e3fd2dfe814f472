#include "sim/live/servers/etcd_members.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/membership.h"
#include "sim/live/servers/http_client.h"

struct etcd_member_entry {
    uint64_t member_id; /* the id that etcd gave the member */
    uint32_t node;      /* 0 if not known yet */
    bool was_learner;   /* it was added as a learner */
    /* Which membership changes (counted from 1) added, promoted and removed this member; 0 if none
     * did. `added` is 0 for a founding member. */
    size_t added, promoted, removed;
};

uint64_t etcd_parse_number_after(const char *line, const char *key, int base)
{
    const char *at = strstr(line, key);
    return at ? strtoull(at + strlen(key), NULL, base) : 0;
}

/* ---- membership history ---- */

const struct raft_members *etcd_members(const struct deployment *deployment)
{
    const struct etcd_cluster *cluster = deployment->state;
    return cluster->change_count ? &cluster->history[cluster->change_count - 1]
                                 : &deployment->scenario->members;
}

/* Returns the entry for this etcd member id, and adds one if it is new. */
static struct etcd_member_entry *find_or_add_member(struct etcd_cluster *cluster,
                                                    uint64_t member_id)
{
    for (size_t i = 0; i < cluster->entry_count; i++)
        if (cluster->entries[i].member_id == member_id)
            return &cluster->entries[i];
    cluster->entries = make_room(cluster->entries, &cluster->entry_room, cluster->entry_count + 1,
                                 sizeof *cluster->entries);
    cluster->entries[cluster->entry_count] = (struct etcd_member_entry){.member_id = member_id};
    return &cluster->entries[cluster->entry_count++];
}

/* Returns the node's latest member entry, or NULL. */
static const struct etcd_member_entry *latest_member_of(const struct etcd_cluster *cluster,
                                                        uint32_t id)
{
    for (size_t i = cluster->entry_count; i-- > 0;)
        if (cluster->entries[i].node == id)
            return &cluster->entries[i];
    return NULL;
}

bool etcd_was_added_later(const struct deployment *deployment, uint32_t id)
{
    const struct etcd_member_entry *member = latest_member_of(deployment->state, id);
    return member && member->added;
}

/* Appends a membership change to the history, and returns its position there, counted from 1. */
static size_t append_membership_change(struct deployment *deployment, struct raft_step step)
{
    struct etcd_cluster *cluster = deployment->state;
    struct raft_members members = *etcd_members(deployment);
    members_simple(&members, &step, 1, &(struct raft_set){{0}});
    cluster->history = make_room(cluster->history, &cluster->change_room, cluster->change_count + 1,
                                 sizeof *cluster->history);
    cluster->history[cluster->change_count++] = members;
    return cluster->change_count;
}

/* Emits that node `id` has applied the `number`-th membership change. Does nothing if `number` is
 * 0. */
static void emit_membership_change(struct deployment *deployment, uint32_t id, size_t number)
{
    const struct etcd_cluster *cluster = deployment->state;
    if (number == 0)
        return;
    const struct raft_members *members = &cluster->history[number - 1];
    uint64_t bits = 0;
    for (uint32_t node = 1; node <= deployment->scenario->node_count; node++)
        bits |= (uint64_t)raft_set_has(&members->voters, node) << (node - 1) |
                (uint64_t)raft_set_has(&members->learners, node) << (node - 1 + LAB_HOSTS_MAX);
    emit_logged_event(
        deployment,
        (struct record){.kind = RECORD_MEMBERS, .node = id, .index = number, .value = bits});
}

/* ---- log lines ---- */

static struct short_text quoted_peer_url(uint32_t id)
{
    struct short_text url;
    snprintf(url.text, sizeof url.text, "\"http://%.15s:%d\"", lab_address(id).text,
             ETCD_PEER_PORT);
    return url;
}

/* Appends the addition of an etcd member to the membership history, unless an earlier log line
 * already did. The peer URL in `line` identifies the node. Returns the addition's position in the
 * history, counted from 1, or 0 for a founding member or an unknown node. */
static size_t record_member_addition(struct deployment *deployment, const char *line,
                                     uint64_t member_id)
{
    struct etcd_member_entry *member = find_or_add_member(deployment->state, member_id);
    for (uint32_t id = 1; !member->node && id <= deployment->scenario->node_count; id++) {
        if (!strstr(line, quoted_peer_url(id).text))
            continue;
        member->node = id;
        if (!members_have(etcd_members(deployment), id))
            member->added = append_membership_change(
                deployment,
                (struct raft_step){member->was_learner ? RAFT_ADD_LEARNER : RAFT_ADD_VOTER, id});
    }
    return member->added;
}

/* Appends the removal of an etcd member to the membership history, unless an earlier log line
 * already did. Returns the removal's position in the history, counted from 1, or 0 if the member's
 * node is unknown. */
static size_t record_member_removal(struct deployment *deployment, uint64_t member_id)
{
    struct etcd_member_entry *member = find_or_add_member(deployment->state, member_id);
    if (member->node && !member->removed)
        member->removed =
            append_membership_change(deployment, (struct raft_step){RAFT_REMOVE, member->node});
    return member->removed;
}

/* Parses the next member id in a list such as "(12 34)". Returns its entry, or NULL at the end of
 * the list. */
static struct etcd_member_entry *parse_next_member(struct etcd_cluster *cluster, const char **list)
{
    char *end = NULL;
    uint64_t member_id = *list && **list != ')' && **list ? strtoull(*list + 1, &end, 10) : 0;
    *list = end;
    return member_id ? find_or_add_member(cluster, member_id) : NULL;
}

/* Records the learners and their promotions that a "switched to configuration" line shows; etcd 3.4
 * logs them nowhere else. Returns the position in the membership history (from 1) of the latest
 * promotion of a listed voter, or 0. The raft library logs this line before the server logs the
 * change. */
static size_t record_learners_and_promotions(struct deployment *deployment, const char *line)
{
    const char *voters = strchr(line, '('), *learners = strstr(line, "learners=(");
    size_t latest = 0;
    learners = learners ? strchr(learners, '(') : NULL;
    for (struct etcd_member_entry *member;
         (member = parse_next_member(deployment->state, &learners));)
        member->was_learner = true;
    for (struct etcd_member_entry *member;
         (member = parse_next_member(deployment->state, &voters));) {
        if (member->was_learner && member->node && !member->promoted)
            member->promoted = append_membership_change(
                deployment, (struct raft_step){RAFT_ADD_VOTER, member->node});
        latest = max_u64(latest, member->promoted);
    }
    return latest;
}

void etcd_emit_membership_from_line(struct deployment *deployment, uint32_t id, const char *line)
{
    const struct etcd_cluster *cluster = deployment->state;
    const char *configuration = strstr(line, " switched to configuration voters=(");
    uint64_t added = etcd_parse_number_after(line, "\"added-peer-id\":\"", 16);
    uint64_t removed = etcd_parse_number_after(line, "\"removed-remote-peer-id\":\"", 16);
    if (configuration)
        emit_membership_change(deployment, id,
                               record_learners_and_promotions(deployment, configuration));
    else if (added)
        emit_membership_change(deployment, id, record_member_addition(deployment, line, added));
    else if (removed && strstr(line, "\"msg\":\"removed member\""))
        emit_membership_change(deployment, id, record_member_removal(deployment, removed));
    else if (strstr(line, "\"msg\":\"applied snapshot\""))
        /* Assume that a snapshot includes all membership changes so far: etcd does not log
         * which. */
        emit_membership_change(deployment, id, cluster->change_count);
}

/* ---- requests ---- */

static uint64_t member_id_of(const struct deployment *deployment, uint32_t id)
{
    const struct etcd_member_entry *member = latest_member_of(deployment->state, id);
    return member ? member->member_id : logged_member(deployment, id)->name;
}

/* Returns the next step of a change, or NULL if none is left; etcd's API changes one member at a
 * time. In a replacement the removal comes first, as etcd's operations guide recommends. */
static const struct raft_step *next_membership_step(const struct raft_members *members,
                                                    const struct raft_change *change)
{
    const struct raft_step *addition = NULL;
    for (const struct raft_step *step = change->steps; step < change->steps + change->count;
         step++) {
        if (step->kind == RAFT_REMOVE && members_have(members, step->node))
            return step;
        if (step->kind != RAFT_REMOVE && !addition)
            addition = step;
    }
    return addition;
}

/* Asks node `id` to carry out the next single step of the change: to add, promote or remove one
 * member. */
static void request_membership_change(struct deployment *deployment, uint32_t id,
                                      uint64_t change_id)
{
    const struct raft_members *members = etcd_members(deployment);
    const struct raft_change change = raft_change_of(change_id);
    const struct raft_step *step = next_membership_step(members, &change);
    if (!step)
        return;
    bool promotes = step->kind == RAFT_ADD_VOTER && raft_set_has(&members->learners, step->node);
    if (promotes || step->kind == RAFT_REMOVE)
        http_client_post(deployment, id,
                         promotes ? "/v3/cluster/member/promote" : "/v3/cluster/member/remove",
                         str("{\"ID\":\"%" PRIu64 "\"}", member_id_of(deployment, step->node)));
    else
        http_client_post(deployment, id, "/v3/cluster/member/add",
                         str("{\"peerURLs\":[%s],\"isLearner\":%s}",
                             quoted_peer_url(step->node).text,
                             step->kind == RAFT_ADD_LEARNER ? "true" : "false"));
}

void etcd_send_operator_request(struct deployment *deployment, uint32_t id,
                                const struct raft_input *input)
{
    if (input->kind == RAFT_PROPOSE && raft_is_change(input->value))
        request_membership_change(deployment, id, input->value);
    else if (input->kind == RAFT_TRANSFER)
        http_client_post(
            deployment, id, "/v3/maintenance/transfer-leadership",
            str("{\"targetID\":\"%" PRIu64 "\"}", member_id_of(deployment, input->node)));
}

void etcd_close(struct deployment *deployment)
{
    struct etcd_cluster *cluster = deployment->state;
    free(cluster->entries);
    free(cluster->history);
    logged_close(deployment);
}
