#include "sim/observe/judge/lost_read.h"

#include <string.h>

#include "sim/cluster/calls.h"

enum { OPEN_MAX = 256 }; /* each message is compared with all open reads */

static bool counts_lost_reads(const struct expectation *check)
{
    return check->metric && strcmp(check->metric, "read.unknown") == 0;
}

/* A client may retry at another node, which starts the read's history anew. */
static bool is_at_node(struct lost_read *read, const struct cluster_state *cluster, uint32_t node)
{
    if (call_at(cluster, read->id)->node != node)
        return false;
    if (read->node != node)
        *read = (struct lost_read){.id = read->id, .node = node, .was_watched = true};
    return true;
}

static void note_activity(struct lost_reads *reads, const struct cluster_state *cluster,
                          const struct record *record)
{
    for (struct lost_read *read = reads->open; read < reads->open + reads->open_count; read++) {
        if (!is_at_node(read, cluster, record->node))
            continue;
        if (record->kind != RECORD_SERVED && read->message_count < LOST_READ_MESSAGES)
            read->messages[read->message_count++] = *record;
        else if (record->kind == RECORD_SERVED && record->value > read->id && !read->overtaken_ns)
            read->overtaken_ns = record->at_ns;
    }
}

static enum read_stage stage_of(const struct cluster_state *cluster, const struct call *call)
{
    if (!call->node)
        return READ_NOT_RECEIVED;
    if (call->answer == CALL_OK || call->answer == CALL_REFUSED)
        return READ_ANSWER_LATE;
    const struct node_state *node = cluster->nodes[call->node];
    if (!node->running || node->incarnation != call->incarnation)
        return READ_NODE_STOPPED;
    return call->index > node->applied ? READ_NOT_APPLIED : READ_NOT_ANSWERED;
}

static void keep_if_first(struct lost_reads *reads, const struct cluster_state *cluster,
                          struct lost_read read)
{
    const struct call *call = call_at(cluster, read.id);
    const uint32_t node = call->node ? call->node : call->to;
    if (read.node != node)
        read = (struct lost_read){.id = read.id, .node = node, .was_watched = read.was_watched};
    read.sent_ns = call_sent_ns(cluster, call);
    read.given_up_ns = cluster->now_ns;
    read.stage = stage_of(cluster, call);
    read.index = call->index;
    read.applied = node ? cluster->nodes[node]->applied : 0;
    for (size_t i = 0; i < reads->first_count; i++) {
        const struct window *window = i ? &cluster->scenario->windows[i - 1] : NULL;
        if (!reads->first[i].id &&
            (!window || (window->from_ns <= cluster->now_ns && cluster->now_ns <= window->to_ns)))
            reads->first[i] = read;
    }
}

static void note_end(struct lost_reads *reads, const struct cluster_state *cluster,
                     const struct record *record)
{
    struct lost_read read = {.id = record->value};
    for (size_t i = 0; i < reads->open_count; i++)
        if (reads->open[i].id == read.id) {
            read = reads->open[i];
            reads->open[i] = reads->open[--reads->open_count];
            break;
        }
    if (record->detail == CALL_UNKNOWN && call_at(cluster, read.id)->kind == CALL_READ)
        keep_if_first(reads, cluster, read);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct lost_reads *reads = state;
    if (record->kind == RECORD_ANSWERED) {
        note_end(reads, cluster, record);
    } else if (record->kind == RECORD_CALLED) {
        if (record->detail != CALL_READ || reads->open_count == OPEN_MAX)
            return;
        reads->open =
            make_room(reads->open, &reads->open_room, reads->open_count + 1, sizeof *reads->open);
        reads->open[reads->open_count++] =
            (struct lost_read){.id = record->value, .was_watched = true};
    } else if (record->kind == RECORD_SERVED ? record->detail == CALL_READ
                                             : record->node && record->peer) {
        note_activity(reads, cluster, record);
    }
}

void lost_reads_open(struct lost_reads *reads, const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    bool is_checked = false, has_library = false;
    reads->open_count = reads->first_count = 0;
    for (uint32_t i = 0; i < scenario->expect.count; i++)
        is_checked |= counts_lost_reads(&scenario->expect.items[i]);
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        has_library |= scenario->nodes[id].backend.build != 0;
    if (!is_checked || !has_library)
        return;
    reads->first_count = scenario->window_count + 1;
    reads->first =
        make_room(reads->first, &reads->first_room, reads->first_count, sizeof *reads->first);
    memset(reads->first, 0, reads->first_count * sizeof *reads->first);
    cluster_subscribe(cluster,
                      KINDS(RECORD_CALLED, RECORD_ANSWERED, RECORD_SERVED, RECORD_SENT,
                            RECORD_DELIVERED, RECORD_LOST),
                      (struct subscription){
                          .observe = observe, .state = reads, .messages = ~RAFT_MSGS_TO_BROKER});
}

void lost_reads_close(struct lost_reads *reads)
{
    deallocate(reads->open);
    deallocate(reads->first);
}

const struct lost_read *lost_reads_find(const struct lost_reads *reads,
                                        const struct expectation *check)
{
    bool has_one = counts_lost_reads(check) && check->window < reads->first_count &&
                   reads->first[check->window].id;
    return has_one ? &reads->first[check->window] : NULL;
}
