#include "sim/cluster/user_log.h"

#include "sim/base/escape.h"
#include "sim/cluster/stream.h"

enum { KEPT = 1 << 14 };

void cluster_log(const struct cluster_state *cluster, uint32_t node, const char *text)
{
    struct stream *stream = cluster->stream;
    if (!stream->user_lines)
        stream->user_lines = allocate(KEPT, sizeof *stream->user_lines);
    /* Once a rule has broken, store at most KEPT / 2 more lines. Otherwise the ring buffer would
     * overwrite the lines that led up to the violation. */
    if (!stream->judge.broken)
        stream->user_lines_unbroken = stream->user_line_count;
    else if (stream->user_line_count - stream->user_lines_unbroken >= KEPT / 2)
        return;
    uint64_t number = stream->user_line_count++;
    struct user_line *line = &stream->user_lines[number % KEPT];
    line->at_ns = cluster->now_ns;
    line->node = node;
    escape_into(line->text, sizeof line->text, text);
    line->text[safe_prefix_length(line->text)] = '\0'; /* truncation may have split a character */
    stream_emit(stream, cluster,
                (struct record){.kind = RECORD_USER_LOG,
                                .node = node,
                                .term = cluster->nodes[node]->term,
                                .value = number});
}

const struct user_line *user_log_line(const struct cluster_state *cluster, uint64_t number)
{
    const struct stream *stream = cluster->stream;
    return stream->user_line_count - number <= KEPT ? &stream->user_lines[number % KEPT] : NULL;
}

/* The numbers of the lines to show. */
struct selection {
    uint64_t numbers[USER_LINES_SHOWN];
    size_t count;
};

static bool is_selected(const struct selection *selection, uint64_t number)
{
    for (size_t i = 0; i < selection->count; i++)
        if (selection->numbers[i] == number)
            return true;
    return false;
}

/* Adds up to `most` of the last lines that `nodes` (NULL means all) logged up to the time of the
 * first violation, if any. */
static void select_last_lines(const struct cluster_state *cluster, const struct raft_set *nodes,
                              size_t most, struct selection *selection)
{
    const struct judge *judge = &cluster->stream->judge;
    const size_t end = min_u64(selection->count + most, USER_LINES_SHOWN);
    for (uint64_t number = cluster->stream->user_line_count; number-- > 0;) {
        const struct user_line *line = user_log_line(cluster, number);
        if (!line || selection->count == end)
            break;
        if ((judge->broken && line->at_ns > judge->at_ns) ||
            (nodes && !raft_set_has(nodes, line->node)) || is_selected(selection, number))
            continue;
        selection->numbers[selection->count++] = number;
    }
}

/* Gives each node its share first, so that one node's lines do not push out another's. */
static void select_lines_of(const struct cluster_state *cluster, const struct raft_set *nodes,
                            struct selection *selection)
{
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));) {
        struct raft_set one = {{0}};
        raft_set_add(&one, id);
        select_last_lines(cluster, &one, USER_LINES_SHOWN / raft_set_count(nodes), selection);
    }
    select_last_lines(cluster, nodes, USER_LINES_SHOWN, selection);
}

size_t user_log_last(const struct cluster_state *cluster,
                     const struct user_line *found[USER_LINES_SHOWN])
{
    const struct judge *judge = &cluster->stream->judge;
    struct selection selection = {.count = 0};
    if (judge->broken)
        select_lines_of(cluster, &judge->nodes, &selection);
    if (selection.count == 0)
        select_last_lines(cluster, NULL, USER_LINES_SHOWN, &selection);
    stable_sort(selection.numbers, selection.count, sizeof *selection.numbers, compare_numbers);
    for (size_t i = 0; i < selection.count; i++)
        found[i] = user_log_line(cluster, selection.numbers[i]);
    return selection.count;
}
