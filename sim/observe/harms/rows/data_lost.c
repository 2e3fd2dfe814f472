#include "sim/cluster/faults.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/judge/chain.h"
#include "sim/observe/measure/partition_log.h"

/* Returns the nodes that are down and that the scenario never restarts. The set is empty until the
 * scenario's duration is over, because a later "heal" action could restart them. */
static struct raft_set permanently_down_nodes(const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    struct raft_set gone = {{0}};
    bool is_over = cluster->now_ns >= cluster->end_ns ||
                   (scenario->duration_given && cluster->now_ns >= lengthened_duration_ns(cluster));
    for (uint32_t id = 1; is_over && id <= cluster->node_count; id++) {
        const struct fault_query down = {
            .running = true, .node = id, .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES)};
        if (cluster->nodes[id]->running)
            continue;
        for (const struct deed *fault = NULL; (fault = fault_next(cluster, &down, fault));)
            if (fault_end_ns(fault) == NS_MAX)
                raft_set_add(&gone, id);
    }
    return gone;
}

/* Adds the nodes that have lost their disks to `gone`, and returns their number. */
static uint32_t add_nodes_with_lost_disks(const struct cluster_state *cluster,
                                          struct raft_set *gone)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= cluster->node_count; id++)
        if (has_lost_disk(cluster, id)) {
            raft_set_add(gone, id);
            count++;
        }
    return count;
}

/* Returns the last index up to which the node's log matches the committed log. */
static uint64_t committed_prefix_length(const struct cluster_state *cluster, uint32_t id)
{
    uint64_t low = 0, high = chains_of(cluster)->committed_last;
    while (low < high) {
        uint64_t middle = high - (high - low) / 2;
        if (chain_at(cluster, id, middle) == committed_at(cluster, middle).chain)
            low = middle;
        else
            high = middle - 1;
    }
    return low;
}

/* Counts the committed entries that only the `gone` nodes hold. Returns 0 if no client sent a
 * command, because then the log holds no user data. */
static uint64_t count_entries_only_on(const struct cluster_state *cluster,
                                      const struct raft_set *gone)
{
    uint64_t last = chains_of(cluster)->committed_last, kept = 0;
    if (!cluster->commands)
        return 0;
    for (uint32_t id = 1; id <= cluster->node_count && kept < last; id++)
        if (!raft_set_has(gone, id))
            kept = max_u64(kept, committed_prefix_length(cluster, id));
    return last - kept;
}

/* Counts the committed entries that the latest leader lacks. Every index is compared, because that
 * leader may have committed more entries after the lost ones. */
static uint64_t count_overwritten_entries(const struct cluster_state *cluster)
{
    const struct chains *chains = chains_of(cluster);
    uint32_t latest = 1, leader = cluster_leader(cluster);
    uint64_t count = 0;
    for (uint32_t id = 2; id <= cluster->node_count; id++)
        if (chains->logs[id].led_term > chains->logs[latest].led_term)
            latest = id;
    for (uint64_t index = 1; index <= chains->committed_last; index++)
        count += chain_at(cluster, leader ? leader : latest, index) !=
                 committed_at(cluster, index).chain;
    return count;
}

struct data_loss {
    uint64_t lost, stranded; /* records that are lost, or exist only on failed nodes */
    uint64_t entries;        /* Raft entries that exist only on failed nodes */
    uint64_t overwritten;    /* Raft entries that a later leader lacks */
    bool erased;             /* all permanently failed nodes have lost their disks */
};

/* Counts the committed Raft entries and acknowledged records that are lost, or that exist only on
 * permanently failed nodes or lost disks. */
static struct data_loss count_data_loss(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    const struct partition_logs *logs =
        cluster->brokers ? measures_state(view->measures, &family_produce) : NULL;
    if (!cluster_knows(cluster, KNOWS_LOGS))
        return (struct data_loss){.lost = logs ? logs->tally.now[COUNT_LOST] : 0};
    struct raft_set gone = permanently_down_nodes(cluster);
    uint32_t erased = add_nodes_with_lost_disks(cluster, &gone);
    bool any_gone = raft_set_next(&gone, 0) != 0;
    struct data_loss data = {.entries = any_gone ? count_entries_only_on(cluster, &gone) : 0,
                             .erased = erased && raft_set_count(&gone) == erased};
    if (stream_find_loss(cluster->stream))
        data.overwritten = count_overwritten_entries(cluster);
    if (data.overwritten)
        data.entries = 0; /* `overwritten` already counts the entries that the leader lacks */
    if (!logs || !cluster_knows(cluster, KNOWS_REPLICAS))
        return data;
    data.lost = logs->tally.now[COUNT_LOST];
    for (uint32_t id = 0; erased && (id = raft_set_next(&gone, id));)
        /* A running node's replicas already reflect the loss of its disk. */
        if (cluster->nodes[id]->running)
            raft_set_remove(&gone, id);
    data.stranded = raft_set_next(&gone, 0) ? partition_logs_stranded(logs, cluster, &gone) : 0;
    return data;
}

static uint64_t total_loss(struct data_loss data)
{
    return data.lost + data.stranded + data.entries + data.overwritten;
}

/* Counts the lost entries and records. The count is at least 1 if a violated safety rule proves a
 * loss that the logs do not show, such as a write that a library acknowledged and never
 * committed. */
static struct harm_sign detect_data_loss(const struct harm_view *view)
{
    bool proven =
        cluster_knows(view->cluster, KNOWS_LOGS) && stream_find_loss(view->cluster->stream) != NULL;
    if (!proven && !view->cluster->brokers && !view->cluster->commands)
        return (struct harm_sign){0};
    return (struct harm_sign){.count = max_u64(total_loss(count_data_loss(view)), proven)};
}

static const char *describe_stranded_data(struct data_loss data)
{
    uint64_t count = data.stranded + data.entries;
    if (data.erased && count)
        return str("%s acknowledged %s stored only on disks that were lost", str_count(count),
                   count == 1 ? "write was" : "writes were");
    return JOIN(", ",
                IF(data.stranded, "%s acknowledged %s only on brokers that never return",
                   str_count(data.stranded), data.stranded == 1 ? "record is" : "records are"),
                IF(data.entries, "%s committed %s only on nodes that never return",
                   str_count(data.entries), data.entries == 1 ? "entry is" : "entries are"));
}

static const char *describe_data_loss(const struct harm_view *view, const struct harm_sign *result)
{
    struct data_loss data = count_data_loss(view);
    (void)result;
    if (!total_loss(data))
        return "at least one write was lost";
    return JOIN(", ",
                IF(data.overwritten, "%s committed %s lost", str_count(data.overwritten),
                   data.overwritten == 1 ? "entry was" : "entries were"),
                IF(data.lost, "%s acknowledged %s lost", str_count(data.lost),
                   data.lost == 1 ? "record was" : "records were"),
                describe_stranded_data(data));
}

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    const struct judge *proof = stream_find_loss(view->cluster->stream);
    const struct run_part records = largest_loss_part(view->measures, (struct interval){0, NS_MAX});
    (void)result;
    return records.kind || !proof
               ? records
               : (struct run_part){.kind = PART_OTHER, .time = {proof->at_ns, proof->at_ns}};
}

const struct harm harm_data_lost = {
    .name = "data-lost",
    .title = "acknowledged data lost",
    .predicate = "lost acknowledged data",
    .help = "a later leader lacks committed entries or acknowledged records, or their only copies "
            "are on permanently failed nodes or lost disks",
    .metric = "data.lost",
    .kind = HARM_EVENT,
    /* Real Kafka reveals only the records that its final leaders lack. */
    .needs_for_all = KNOWS_LOGS,
    .implies = HARM_BIT(not_survived),
    .counts_in = "data.lost produce.lost",
    .expected_through = {.word = "safety=broken:", .high = "data.lost produce.lost"},
    .find = detect_data_loss,
    .text = describe_data_loss,
    .part = find_part,
};
