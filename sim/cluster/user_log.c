#include "sim/cluster/user_log.h"

#include <string.h>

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

/* Fills `found` with the last lines that `nodes` (NULL means all) logged up to the time of the
 * first violation, if any. Stores the oldest first, and returns the count. */
static size_t collect_last_lines(const struct cluster_state *cluster, const struct raft_set *nodes,
                                 const struct user_line *found[USER_LINES_SHOWN])
{
    const struct judge *judge = &cluster->stream->judge;
    size_t count = 0;
    for (uint64_t number = cluster->stream->user_line_count; number-- > 0;) {
        const struct user_line *line = user_log_line(cluster, number);
        if (!line || count == USER_LINES_SHOWN)
            break;
        if ((judge->broken && line->at_ns > judge->at_ns) ||
            (nodes && !raft_set_has(nodes, line->node)))
            continue;
        memmove(&found[1], &found[0], count++ * sizeof(const struct user_line *));
        found[0] = line;
    }
    return count;
}

size_t user_log_last(const struct cluster_state *cluster,
                     const struct user_line *found[USER_LINES_SHOWN])
{
    const struct judge *judge = &cluster->stream->judge;
    size_t count = judge->broken ? collect_last_lines(cluster, &judge->nodes, found) : 0;
    return count ? count : collect_last_lines(cluster, NULL, found);
}
