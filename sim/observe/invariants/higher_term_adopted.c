#include "sim/observe/judge/health.h"
#include "sim/observe/judge/observer.h"

/* Checks a node that is still leader after its term rose. That is legal only if the node is a
 * quorum by itself, and so can step down and win again in one step. The function is not inlined, so
 * that other trace events are handled quickly. */
__attribute__((noinline)) static void check_leader_in_new_term(const struct cluster_state *cluster,
                                                               const struct record *record)
{
    struct raft_set itself = {{0}};
    raft_set_add(&itself, record->node);
    if (!members_quorum(cluster->nodes[record->node]->view->members, &itself))
        cluster_break(cluster, invariant_higher_term_adopted.name, record->node, 0,
                      "%s, leader of term %llu, entered term %llu and did not step down",
                      node_name(cluster, record->node), (unsigned long long)record->value,
                      (unsigned long long)record->term);
}

/* Checks that a node adopts the term of the entries that it accepts, and that a leader steps down
 * when its term rises. Messages are not checked: a node may ignore a higher term, for example
 * within a lease or from a non-member. Nodes in term 0 are skipped, because a library may write its
 * bootstrap entries then. */
static void check_higher_term_adopted(void *state, const struct cluster_state *cluster,
                                      const struct record *record)
{
    (void)state;
    const struct node_state *node = cluster->nodes[record->node];
    if (record->kind == RECORD_TERM) {
        if (node->role == RAFT_LEADER && node->view->role == RAFT_LEADER)
            check_leader_in_new_term(cluster, record);
    } else if (record->term > node->term && node->term > 0) {
        cluster_break(cluster, invariant_higher_term_adopted.name, record->node, 0,
                      "%s took entry %llu of term %llu into its log, and stayed in term %llu",
                      node_name(cluster, record->node), (unsigned long long)record->value,
                      (unsigned long long)record->term, (unsigned long long)node->term);
    }
}

const struct invariant invariant_higher_term_adopted = {
    .name = "higher-term-adopted",
    .help = "a node adopts the term of the entries that it accepts, and a leader steps down when "
            "it enters a higher term",
    .source = "Raft paper, figure 2: rules for all servers",
    .needs = KNOWS_LOGS,
    .kinds = KINDS(RECORD_TERM, RECORD_LOG),
    .observe = check_higher_term_adopted,
};
