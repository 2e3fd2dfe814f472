/* Stores the state of each node, link and partition after each event, so that the HTML page can
 * show it at the cursor. Reads the simulator's state directly, as `explain --at` does, because a
 * timer can change without a trace event. */
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/world/world.h"
#include "sim/explain/page/picture/parts.h"
#include "sim/explain/partition_state.h"

enum { LOG_TAIL = 10 }; /* the page shows this many entries of each log */

struct states {
    const struct recording *recording;
    struct picture_state *items;
    size_t count, room;
    struct picture_state *latest; /* [node] */
    struct raft_set *cut;         /* for each node, the nodes that its messages cannot reach */
    struct text troubled;         /* the latest description of unhealthy partitions, one per line */
    cJSON *cuts, *partitions, *log_terms;
    cJSON **leads; /* [node]: a list of [from, number of partitions that it leads] */
    /* A copy of recording->whole_from_ns from the last call of merge_routine_states. Before that
     * time, the recording has discarded most heartbeats and data messages. */
    uint64_t whole_from_ns;
    bool links_changed, partitions_changed;
};

/* ---- nodes ---- */

static struct picture_state current_node_state(const struct cluster_state *cluster, uint32_t id)
{
    const struct node_state *node = cluster->nodes[id];
    struct picture_state state = {.at_us = ns_to_us_rounded_up(cluster->now_ns), .node = id};
    if (!node->running) {
        state.process = node->incarnation ? PROCESS_DOWN : PROCESS_ABSENT;
        return state;
    }
    uint64_t due_ns = node_election_due_ns(world_of(cluster), id);
    state.process = node->held ? PROCESS_BLOCKED : PROCESS_RUNS;
    state.member = members_have(&cluster->members, id) + members_vote(&cluster->members, id);
    state.role = (uint8_t)node->view->role;
    state.term = node->view->term;
    state.vote = node->view->vote;
    state.lead = node->view->lead;
    state.due_us = due_ns < NS_MAX ? ns_to_us_rounded_up(due_ns) : 0;
    state.last = node->view->last;
    state.commit = node->view->commit;
    state.last_term = state.last ? node_entry(node, state.last).term : 0;
    return state;
}

/* Returns true if at most the timer and the log changed, as happens with heartbeats and data. */
static bool is_routine_change(const struct picture_state *before, const struct picture_state *state)
{
    return before->process == state->process && before->member == state->member &&
           before->role == state->role && before->term == state->term &&
           before->vote == state->vote && before->lead == state->lead;
}

/* Appends [at, node, last index, terms...] for the end of the node's log, newest entry first. This
 * is not needed while the log only grows within a term. */
static void store_log_terms(struct states *states, const struct cluster_state *cluster,
                            const struct picture_state *state)
{
    const struct node_state *node = cluster->nodes[state->node];
    double numbers[3 + LOG_TAIL] = {(double)state->at_us, state->node, (double)state->last,
                                    (double)state->last_term};
    size_t count = 4;
    for (uint64_t index = state->last - 1;
         index && index >= node->view->first && count < countof(numbers); index--)
        numbers[count++] = (double)node_entry(node, index).term;
    cJSON_AddItemToArray(states->log_terms, cJSON_CreateDoubleArray(numbers, (int)count));
}

static void store_node_state_if_changed(struct states *states, const struct cluster_state *cluster,
                                        uint32_t id)
{
    struct picture_state state = current_node_state(cluster, id), *latest = &states->latest[id];
    if (is_routine_change(latest, &state) && latest->due_us == state.due_us &&
        latest->last == state.last && latest->last_term == state.last_term &&
        latest->commit == state.commit)
        return;
    if (state.last &&
        (!latest->last || state.last < latest->last || state.last_term != latest->last_term))
        store_log_terms(states, cluster, &state);
    states->items =
        make_room(states->items, &states->room, states->count + 1, sizeof *states->items);
    states->items[states->count++] = *latest = state;
}

/* Returns the period for which state `index` holds. A node's last state holds for an instant. */
static struct interval period_of_state(const struct states *states, size_t index)
{
    const struct picture_state *state = &states->items[index];
    for (const struct picture_state *next = state + 1; next < states->items + states->count; next++)
        if (next->node == state->node)
            return (struct interval){state->at_us * NS_PER_US, next->at_us * NS_PER_US};
    return (struct interval){state->at_us * NS_PER_US, state->at_us * NS_PER_US};
}

/* Saves space by merging consecutive states of a node that differ only in timer and log. The merged
 * state omits those fields. Merges only in the periods for which the event recording has discarded
 * heartbeats and data messages. */
static void merge_routine_states(struct states *states, uint32_t node_count)
{
    struct picture_state *before = allocate(node_count + 1, sizeof *before);
    size_t kept = 0;
    for (size_t i = 0; i < states->count; i++) {
        struct picture_state state = states->items[i];
        if (is_routine_change(&before[state.node], &state) &&
            !recording_is_complete_within(states->recording, period_of_state(states, i))) {
            if (before[state.node].left_out)
                continue;
            state.left_out = true;
            state.due_us = state.last = state.last_term = state.commit = 0;
        }
        states->items[kept++] = before[state.node] = state;
    }
    states->count = kept;
    states->whole_from_ns = states->recording->whole_from_ns;
    free(before);
}

/* ---- links and partitions ---- */

/* Appends [at, from, to...] if the set of nodes to which a fault drops `from`'s traffic has
 * changed. */
static void store_cut_links_if_changed(struct states *states, const struct cluster_state *cluster,
                                       uint32_t from)
{
    struct raft_set cut = {{0}};
    for (uint32_t to = 1; to <= cluster->node_count; to++)
        if (link_is_cut(cluster, from, to))
            raft_set_add(&cut, to);
    if (memcmp(&cut, &states->cut[from], sizeof cut) == 0)
        return;
    states->cut[from] = cut;
    cJSON *item = LIST(microseconds_json(cluster->now_ns), TREE(from));
    for (uint32_t to = raft_set_next(&cut, 0); to; to = raft_set_next(&cut, to))
        ADD_ITEM(item, to);
    ADD_ITEM(states->cuts, item);
}

/* Of several changes at one instant, only the last is kept. */
static void store_led_count_if_changed(cJSON *list, const struct cluster_state *cluster,
                                       uint32_t id)
{
    uint32_t count = count_partitions_led(cluster, id);
    cJSON *last = list->child ? list->child->prev : NULL;
    if (count == (last ? last->child->next->valuedouble : 0))
        return;
    if (last && last->child->valuedouble == (double)ns_to_us_rounded_up(cluster->now_ns))
        cJSON_Delete(cJSON_DetachItemViaPointer(list, last));
    ADD_ITEM(list, LIST(microseconds_json(cluster->now_ns), cJSON_CreateNumber(count)));
}

/* Appends [at, text] if the description of the unhealthy partitions has changed. */
static void store_partition_health_if_changed(struct states *states,
                                              const struct cluster_state *cluster)
{
    struct str_scope scope = str_scope_begin();
    const char *words = strs_join(describe_partitions(cluster), "\n");
    if (strcmp(words, text_of(&states->troubled)) != 0)
        ADD_ITEM(states->partitions, LIST(microseconds_json(cluster->now_ns), TREE(words)));
    text_clear(&states->troubled);
    text_add(&states->troubled, "%s", words);
    str_scope_end(scope);
}

/* ---- lifecycle ---- */

static void flag_link_or_partition_change(void *state, const struct cluster_state *cluster,
                                          const struct record *record)
{
    struct states *states = state;
    states->links_changed |= record->kind == RECORD_LINKS;
    states->partitions_changed |= cluster->brokers && record->kind != RECORD_LINKS;
}

struct states *states_open(const struct recording *recording, const struct cluster_state *cluster)
{
    struct states *states = allocate(1, sizeof *states);
    *states = (struct states){.recording = recording,
                              .latest = allocate(cluster->node_count + 1, sizeof *states->latest),
                              .cut = allocate(cluster->node_count + 1, sizeof *states->cut),
                              .leads = (cJSON **)allocate(cluster->node_count + 1, sizeof(cJSON *)),
                              .cuts = cJSON_CreateArray(),
                              .log_terms = cJSON_CreateArray(),
                              .partitions = cJSON_CreateArray()};
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        states->leads[id] = cJSON_CreateArray();
    cluster_subscribe(
        cluster,
        KINDS(RECORD_LINKS, RECORD_STARTED, RECORD_CRASHED, RECORD_PAUSED, RECORD_RESUMED,
              RECORD_ACTION_BEGIN, RECORD_ACTION_END, RECORD_PARTITION_CHANGED,
              RECORD_PARTITION_LED, RECORD_PARTITION_LEFT),
        (struct subscription){.observe = flag_link_or_partition_change, .state = states});
    return states;
}

/* Stores each node, link and partition state that has changed since the last call. */
void states_update(struct states *states, const struct cluster_state *cluster)
{
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        store_node_state_if_changed(states, cluster, id);
        if (states->links_changed)
            store_cut_links_if_changed(states, cluster, id);
        if (states->partitions_changed)
            store_led_count_if_changed(states->leads[id], cluster, id);
    }
    if (states->partitions_changed)
        store_partition_health_if_changed(states, cluster);
    states->links_changed = states->partitions_changed = false;
    if (states->whole_from_ns != states->recording->whole_from_ns)
        merge_routine_states(states, cluster->node_count);
}

void attach_states_to_page(struct states *states, struct picture_page *page)
{
    merge_routine_states(states, states->recording->run->cluster->node_count);
    page->states = states->items;
    page->state_count = states->count;
    cJSON_AddNumberToObject(page->facts, "states", (double)states->count);
    cJSON_AddItemReferenceToObject(page->facts, "cuts", states->cuts);
    cJSON_AddItemReferenceToObject(page->facts, "troubled", states->partitions);
    cJSON_AddItemReferenceToObject(page->facts, "logTerms", states->log_terms);
    cJSON_AddNumberToObject(page->facts, "logTail", LOG_TAIL);
    uint32_t id = 0;
    for (cJSON *node = cJSON_GetObjectItem(page->facts, "nodes")->child; node; node = node->next)
        cJSON_AddItemToObject(node, "leads", states->leads[++id]);
    cJSON *roles = cJSON_AddArrayToObject(page->facts, "roles");
    for (enum raft_role role = RAFT_FOLLOWER; role <= RAFT_LEADER; role++)
        cJSON_AddItemToArray(roles, cJSON_CreateString(raft_role_name(role)));
}

void states_free(struct states *states)
{
    cJSON_Delete(states->cuts);
    cJSON_Delete(states->log_terms);
    cJSON_Delete(states->partitions);
    text_close(&states->troubled);
    free(states->items);
    free(states->latest);
    free(states->cut);
    free((void *)states->leads);
    free(states);
}
