/* Checks that a library's state machine applies each entry once and in order. This rule keeps its
 * own applied index, which begins at the node's snapshot whenever the node starts. The node's own
 * index is not trusted, because it is often wrong in a node that skips entries. */
#include <inttypes.h>

#include "sim/observe/judge/observer.h"

struct machine {
    bool reported;     /* the library calls `apply` */
    bool every_entry;  /* the library also reports empty entries, not only commands */
    uint64_t started;  /* index of the snapshot that the node started from */
    uint64_t applied;  /* all entries up to this index are accounted for */
    uint64_t snapshot; /* index of the last snapshot from a leader; the node may jump to it */
};

/* Returns the entry's command id, or 0 if the entry is not a command. */
static uint64_t command_id_of(struct raft_entry entry)
{
    return entry.id < RAFT_OWN ? entry.id : 0;
}

/* Advances the applied index to `to`, and reports a violation if that skips a required entry. */
static void advance_and_check_for_skips(struct machine *machine,
                                        const struct cluster_state *cluster,
                                        const struct record *record, uint64_t to)
{
    const struct node_state *node = cluster->nodes[record->node];
    if (to >= machine->snapshot)
        machine->applied = max_u64(machine->applied, machine->snapshot);
    uint64_t index = machine->applied + 1, last = min_u64(to, node->view->last);
    while (index <= last && !machine->every_entry && !command_id_of(node_entry(node, index)))
        index++;
    bool restarted = node->incarnation > 1 && machine->applied == machine->started;
    if (index <= last)
        cluster_break(cluster, invariant_applied_in_order.name, record->node, 0,
                      "%s skipped entry %" PRIu64 "%s: its state machine was at index %" PRIu64
                      " when it %s %" PRIu64,
                      node_name(cluster, record->node), index,
                      restarted ? " after its restart" : "", machine->applied,
                      record->kind == RECORD_APPLIED ? "reported the applied index"
                                                     : "applied entry",
                      record->index);
    machine->applied = max_u64(machine->applied, to);
}

/* Checks that an applied entry is in the node's log, repeats or skips no entry, and has the logged
 * command. Then advances the tracked applied index. */
static void check_applied_entry(struct machine *machine, const struct cluster_state *cluster,
                                const struct record *record)
{
    const char *rule = invariant_applied_in_order.name, *name = node_name(cluster, record->node);
    const struct node_state *node = cluster->nodes[record->node];
    uint64_t index = record->index;
    if (index == 0 || index > node->view->last) {
        cluster_break(cluster, rule, record->node, 0,
                      "%s applied entry %" PRIu64 ", which is not in its log", name, index);
        return;
    }
    if (index <= machine->applied)
        cluster_break(cluster, rule, record->node, 0,
                      "%s repeated entry %" PRIu64
                      ": its state machine was already at index %" PRIu64,
                      name, index, machine->applied);
    advance_and_check_for_skips(machine, cluster, record, index - 1);
    struct raft_entry entry = node_entry(node, index);
    if (record->value != command_id_of(entry))
        cluster_break(cluster, rule, record->node, 0,
                      "%s applied command %" PRIu64 " as entry %" PRIu64
                      ", but its log has %" PRIu64 " there (0 is no command)",
                      name, record->value, index, command_id_of(entry));
    machine->every_entry |= entry.id == 0;
    machine->applied = max_u64(machine->applied, index);
}

/* Tracks each state machine's starts and snapshots, and reports entries that are skipped, repeated
 * or wrong, and an applied index that goes back. */
static void check_apply_order(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    struct machine *machine = &((struct machine *)state)[record->node];
    if (record->kind == RECORD_MACHINE_STARTED) {
        machine->reported = true;
        machine->started = machine->applied = machine->snapshot = record->index;
    } else if (record->kind == RECORD_MACHINE_RESTORED) {
        machine->snapshot = record->index;
    } else if (record->kind == RECORD_MACHINE_APPLIED) {
        check_applied_entry(machine, cluster, record);
    } else if (record->kind == RECORD_APPLIED_BACK) {
        cluster_break(cluster, invariant_applied_in_order.name, record->node, 0,
                      "the applied index of %s went back from %" PRIu64 " to %" PRIu64
                      " without a restart",
                      node_name(cluster, record->node), record->value, record->index);
    } else if (machine->reported) {
        advance_and_check_for_skips(machine, cluster, record, record->index);
    }
}

const struct invariant invariant_applied_in_order = {
    .name = "applied-in-order",
    .help = "your library's state machine applies each entry once and in order (checked if the "
            "library reports applied entries)",
    .source = "Raft paper, figure 2: rules for all servers",
    .of_libraries = true,
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_MACHINE_STARTED, RECORD_MACHINE_RESTORED, RECORD_MACHINE_APPLIED,
                   RECORD_APPLIED_BACK, RECORD_APPLIED),
    .state_size = sizeof(struct machine),
    .rows = row_per_node,
    .observe = check_apply_order,
};
