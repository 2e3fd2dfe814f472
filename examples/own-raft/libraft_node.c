/* Runs Debian's libraft 0.15 (canonical/raft, the Raft of dqlite) in raftsim, by implementing its
 * struct raft_io with raftsim's disk, network and clock.
 *
 *   apt-get install libraft-dev
 *   cc -shared -fPIC -o libraft_node.so libraft_node.c -lraft
 *   raftsim run leader-crash --backend ./libraft_node.so
 *
 * A new leader appends a barrier, as dqlite does before it serves: libraft has no empty entry of
 * its own, so without clients it would commit nothing in its term. LIBRAFT_BARRIER=0 omits the
 * barrier.
 *
 * libraft fails `raftsim test library`. README.md shows its bugs. */
#include <stdlib.h>
#include <string.h>

#include "raftsim_node.h"

#if __has_include(<raft.h>) /* `make lint` must also work without libraft */
#include <raft.h>
#endif

#if defined RAFT_VERSION_NUMBER && !defined __clang_analyzer__
#error "this adapter needs libraft 0.15, as in Debian 12; cowsql's fork has another interface"
#elif defined RAFT_H && !defined RAFT_VERSION_NUMBER

enum { NS_PER_MS = 1000000, BARRIER_SIZE = 8 };

/* ---- memory: each node has its own heap, so that a crash can free all of it ---- */

struct block {
    struct block *next, *previous;
};

struct memory {
    struct block blocks; /* head of a circular list of all allocations */
    struct raft_heap heap;
};

/* Allocates zeroed memory on a node's heap. It must be zeroed because the library stores
 * uninitialised padding, and raftsim compares entries byte by byte. */
static void *heap_malloc(void *memory, size_t size)
{
    struct block *first = &((struct memory *)memory)->blocks;
    struct block *block = calloc(1, sizeof *block + size);
    block->next = first->next;
    block->previous = first;
    first->next->previous = block;
    first->next = block;
    return block + 1;
}

static void heap_free(void *memory, void *data)
{
    struct block *block = (struct block *)data - 1;
    (void)memory;
    if (!data)
        return;
    block->next->previous = block->previous;
    block->previous->next = block->next;
    free(block);
}

static void *heap_calloc(void *memory, size_t count, size_t size)
{
    return heap_malloc(memory, count * size);
}

static void *heap_realloc(void *memory, void *data, size_t size)
{
    struct block *block = (struct block *)data - 1;
    if (!data)
        return heap_malloc(memory, size);
    block = realloc(block, sizeof *block + size);
    block->next->previous = block;
    block->previous->next = block;
    return block + 1;
}

/* ---- a node ---- */

/* An append that is not durable yet. Its callback runs when the log is stored up to `last`. */
struct writing {
    struct writing *next;
    struct raft_io_append *request;
    uint64_t last;
};

/* A sent message whose callback must run after the current library call returns. */
struct sent {
    struct sent *next;
    struct raft_io_send *request;
};

struct node {
    struct memory memory;
    struct raft raft;
    struct raft_io io;
    struct raft_fsm machine;
    const struct raftsim_host *host;
    void *sim;
    const struct raftsim_start *start; /* valid only during open_node() */
    uint64_t now_ns, tick_ns, next_ns;
    uint64_t last; /* last log index, including entries that are not durable yet */
    uint64_t term; /* the term that was last saved */
    int led, barrier, refused;
    raft_io_tick_cb tick;
    raft_io_recv_cb receive;
    struct writing *writing;
    struct sent *sent;
};

/* Makes libraft, whose allocator is global, allocate on this node's heap. */
static void select_heap(struct node *node)
{
    raft_heap_set(&node->memory.heap);
}

/* Tells libraft that the messages which it has sent so far are on their way. */
static void run_send_callbacks(struct node *node)
{
    while (node->sent) {
        struct sent *sent = node->sent;
        node->sent = sent->next;
        if (sent->request->cb)
            sent->request->cb(sent->request, 0);
        raft_free(sent);
    }
}

/* Tells libraft that its appends up to the log index `stored` are durable. */
static void run_append_callbacks(struct node *node, uint64_t stored)
{
    while (node->writing && node->writing->last <= stored) {
        struct writing *writing = node->writing;
        node->writing = writing->next;
        writing->request->cb(writing->request, 0);
        raft_free(writing);
        run_send_callbacks(node);
    }
}

/* ---- conversion of entries between libraft and raftsim ---- */

/* Returns the size of an entry's data. A barrier (RAFTSIM_EMPTY) always counts as BARRIER_SIZE
 * bytes, because libraft never sets its data. */
static size_t data_size(uint32_t kind, size_t size)
{
    return kind == RAFTSIM_EMPTY ? BARRIER_SIZE : size;
}

/* Converts raftsim entries to libraft entries. Their data shares one allocation, which the library
 * frees with the last of these entries. */
static struct raft_entry *to_libraft_entries(const struct raftsim_entry *from, size_t count)
{
    size_t size = 0;
    for (size_t i = 0; i < count; i++)
        size += (data_size(from[i].kind, from[i].size) + 7) / 8 * 8;
    struct raft_entry *entries = raft_calloc(count, sizeof *entries);
    char *batch = raft_malloc(size), *at = batch;
    for (size_t i = 0; i < count; i++) {
        static const unsigned short types[] = {RAFT_COMMAND, RAFT_BARRIER, RAFT_CHANGE};
        entries[i].term = from[i].term;
        entries[i].type = types[from[i].kind];
        entries[i].buf.base = at;
        entries[i].buf.len = data_size(from[i].kind, from[i].size);
        entries[i].batch = batch;
        if (from[i].kind != RAFTSIM_EMPTY)
            memcpy(at, from[i].data, from[i].size);
        at += (entries[i].buf.len + 7) / 8 * 8;
    }
    return entries;
}

static void to_raftsim_entries(const struct raft_entry *entries, uint32_t count,
                               struct raftsim_entry *to)
{
    static const char nothing[BARRIER_SIZE];
    for (uint32_t i = 0; i < count; i++) {
        int barrier = entries[i].type == RAFT_BARRIER;
        to[i].term = entries[i].term;
        to[i].kind = barrier                           ? RAFTSIM_EMPTY
                     : entries[i].type == RAFT_COMMAND ? RAFTSIM_COMMAND
                                                       : RAFTSIM_OWN;
        to[i].size = barrier ? BARRIER_SIZE : (uint32_t)entries[i].buf.len;
        to[i].data = barrier ? nothing : entries[i].buf.base;
    }
}

static struct raft_configuration initial_configuration(const struct raftsim_start *start)
{
    struct raft_configuration members;
    raft_configuration_init(&members);
    for (uint32_t i = 0; i < start->voter_count; i++) {
        char address[] = {(char)('0' + start->voters[i] / 10), (char)('0' + start->voters[i] % 10),
                          0};
        raft_configuration_add(&members, start->voters[i], address, RAFT_VOTER);
    }
    return members;
}

/* Creates the first entry of every log: the initial configuration in term 1, as raft_bootstrap
 * would write it. */
static void make_bootstrap_entry(const struct raftsim_start *start, struct raftsim_entry *first)
{
    struct raft_configuration members = initial_configuration(start);
    struct raft_buffer encoded;
    raft_configuration_encode(&members, &encoded);
    raft_configuration_close(&members);
    first->term = 1;
    first->kind = RAFTSIM_OWN;
    first->size = (uint32_t)encoded.len;
    first->data = encoded.base;
}

/* ---- struct raft_io: the disk ---- */

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io, (void)id, (void)address;
    return 0;
}

static void io_close(struct raft_io *io, raft_io_close_cb done)
{
    (void)io, (void)done; /* never called: a node only ends by crashing */
}

/* Gives libraft the stored term, vote and log, with the initial configuration as entry 1. */
static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first, struct raft_entry **entries,
                   size_t *count)
{
    struct node *node = io->impl;
    const struct raftsim_start *start = node->start;
    struct raftsim_entry *log = calloc(start->entry_count + 1, sizeof *log);
    make_bootstrap_entry(start, log);
    for (uint64_t i = 0; i < start->entry_count; i++)
        log[i + 1] = start->entries[i];
    *term = start->term ? start->term : 1;
    *vote = start->vote;
    *snapshot = NULL;
    *first = 1;
    *count = start->entry_count + 1;
    *entries = to_libraft_entries(log, *count);
    free(log);
    return 0;
}

/* Stores libraft's callbacks and its tick interval. open_node() schedules the first tick. */
static int io_start(struct raft_io *io, unsigned msecs, raft_io_tick_cb tick,
                    raft_io_recv_cb receive)
{
    struct node *node = io->impl;
    node->tick = tick;
    node->receive = receive;
    node->tick_ns = (uint64_t)msecs * NS_PER_MS;
    return 0;
}

/* Refuses to bootstrap: io_load() supplies the initial configuration instead. */
static int io_bootstrap(struct raft_io *io, const struct raft_configuration *members)
{
    (void)io, (void)members;
    return RAFT_CANTBOOTSTRAP;
}

/* Saves the new term, and clears the vote. */
static int io_set_term(struct raft_io *io, raft_term term)
{
    struct node *node = io->impl;
    node->term = term;
    node->host->save(node->sim, term, 0);
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id vote)
{
    struct node *node = io->impl;
    node->host->save(node->sim, node->term, (uint32_t)vote);
    return 0;
}

/* Starts writing entries. The library's entry 1 is the configuration, which raftsim does not store,
 * so the library's index i is raftsim's index i - 1. */
static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count, raft_io_append_cb done)
{
    struct node *node = io->impl;
    struct raftsim_entry *written = calloc(count, sizeof *written);
    struct writing *writing = raft_calloc(1, sizeof *writing), **end = &node->writing;
    to_raftsim_entries(entries, count, written);
    node->host->append(node->sim, node->last + 1, written, count);
    free(written);
    node->last += count;
    request->cb = done;
    writing->request = request;
    writing->last = node->last;
    while (*end)
        end = &(*end)->next;
    *end = writing;
    return 0;
}

/* Drops the entries from libraft's `index` on, which is raftsim's index - 1. Pending appends no
 * longer wait for those entries. */
static int io_truncate(struct raft_io *io, raft_index index)
{
    struct node *node = io->impl;
    node->last = index - 2;
    for (struct writing *writing = node->writing; writing; writing = writing->next)
        if (writing->last > node->last)
            writing->last = node->last;
    node->host->append(node->sim, index - 1, NULL, 0);
    return 0;
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb done)
{
    (void)io, (void)trailing, (void)request, (void)snapshot, (void)done;
    return RAFT_IOERR; /* unused: the snapshot threshold is set too high to be reached */
}

/* Fails, because this adapter does not support snapshots. */
static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb done)
{
    (void)io, (void)request, (void)done;
    return RAFT_IOERR;
}

static raft_time io_time(struct raft_io *io)
{
    return ((struct node *)io->impl)->now_ns / NS_PER_MS;
}

static int io_random(struct raft_io *io, int low, int high)
{
    struct node *node = io->impl;
    return (int)node->host->random_between(node->sim, (uint64_t)low, (uint64_t)high);
}

/* ---- struct raft_io: messages ---- */

/* The header of one entry in a message body. A body is a struct raft_message without its pointers,
 * followed in an append by the header and data of each entry. */
struct head {
    uint64_t term;
    uint32_t kind, size;
};

static size_t body_size(const struct raft_message *message)
{
    size_t size = sizeof *message;
    if (message->type == RAFT_IO_APPEND_ENTRIES)
        for (unsigned i = 0; i < message->append_entries.n_entries; i++)
            size += sizeof(struct head) + message->append_entries.entries[i].buf.len;
    return size;
}

static void write_body(const struct raft_message *message, char *body)
{
    struct raft_message *copy = (struct raft_message *)body;
    memcpy(copy, message, sizeof *copy);
    copy->server_address = NULL;
    if (message->type != RAFT_IO_APPEND_ENTRIES)
        return;
    copy->append_entries.entries = NULL;
    body += sizeof *copy;
    for (unsigned i = 0; i < message->append_entries.n_entries; i++) {
        struct raftsim_entry entry;
        to_raftsim_entries(&message->append_entries.entries[i], 1, &entry);
        struct head head = {entry.term, entry.kind, entry.size};
        memcpy(body, &head, sizeof head);
        memcpy(body + sizeof head, entry.data, entry.size);
        body += sizeof head + entry.size;
    }
}

/* Fills in the fields of a message that the safety rules rely on: kind, term, index and reject. */
static void fill_message_header(const struct raft_message *message, struct raftsim_message *out)
{
    const struct raft_append_entries *append = &message->append_entries;
    const struct raft_append_entries_result *appended = &message->append_entries_result;
    const struct raft_request_vote *vote = &message->request_vote;
    const struct raft_request_vote_result *voted = &message->request_vote_result;
    uint64_t index = 1; /* libraft's index, which is raftsim's plus 1 */
    switch (message->type) {
    case RAFT_IO_APPEND_ENTRIES:
        out->kind = RAFTSIM_APPEND;
        out->term = append->term;
        out->entry_count = append->n_entries;
        index = append->prev_log_index;
        break;
    case RAFT_IO_APPEND_ENTRIES_RESULT:
        out->kind = RAFTSIM_APPEND_REPLY;
        out->term = appended->term;
        out->reject = appended->rejected != 0;
        index = appended->rejected ? appended->rejected : appended->last_log_index;
        break;
    case RAFT_IO_REQUEST_VOTE:
        out->kind = vote->pre_vote ? RAFTSIM_PREVOTE : RAFTSIM_VOTE;
        out->term = vote->term;
        index = vote->last_log_index;
        break;
    case RAFT_IO_REQUEST_VOTE_RESULT:
        out->kind =
            voted->pre_vote == raft_tribool_true ? RAFTSIM_PREVOTE_REPLY : RAFTSIM_VOTE_REPLY;
        out->term = voted->term;
        out->reject = !voted->vote_granted;
        break;
    default:
        out->kind = RAFTSIM_TIMEOUT_NOW;
        out->term = message->timeout_now.term;
        index = message->timeout_now.last_log_index;
    }
    out->index = index > 0 ? index - 1 : 0;
}

/* Sends a message, and queues `done` for run_send_callbacks(). Refuses to send a snapshot. */
static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb done)
{
    struct node *node = io->impl;
    struct sent **end = &node->sent;
    struct raftsim_message out = {.peer = (uint32_t)message->server_id};
    if (message->type == RAFT_IO_INSTALL_SNAPSHOT)
        return RAFT_IOERR;
    out.size = (uint32_t)body_size(message);
    char *body = calloc(1, out.size);
    write_body(message, body);
    out.body = body;
    fill_message_header(message, &out);
    node->host->send(node->sim, &out);
    free(body);
    request->cb = done;
    while (*end)
        end = &(*end)->next;
    *end = raft_calloc(1, sizeof **end);
    (*end)->request = request;
    return 0;
}

/* Decodes a message from raftsim, and passes it to libraft. */
static void receive(struct node *node, const struct raftsim_message *in)
{
    char address[] = {(char)('0' + in->peer / 10), (char)('0' + in->peer % 10), 0};
    const char *at = in->body;
    struct raft_message message;
    memcpy(&message, at, sizeof message);
    at += sizeof message;
    message.server_id = in->peer;
    message.server_address = address;
    if (message.type == RAFT_IO_APPEND_ENTRIES && in->entry_count > 0) {
        struct raftsim_entry *entries = calloc(in->entry_count, sizeof *entries);
        for (uint32_t i = 0; i < in->entry_count; i++) {
            struct head head;
            memcpy(&head, at, sizeof head);
            entries[i].term = head.term;
            entries[i].kind = head.kind;
            entries[i].size = head.size;
            entries[i].data = at + sizeof head;
            at += sizeof head + head.size;
        }
        message.append_entries.entries = to_libraft_entries(entries, in->entry_count);
        free(entries);
    }
    node->receive(&node->io, &message);
}

/* ---- the state machine: empty, because raftsim has its own ---- */

/* Ignores the command, because raftsim has its own state machine. */
static int apply(struct raft_fsm *machine, const struct raft_buffer *command, void **result)
{
    (void)machine, (void)command;
    *result = NULL;
    return 0;
}

/* Refuses to take a snapshot, because this adapter does not support them. */
static int take_snapshot(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    (void)machine, (void)buffers, (void)count;
    return RAFT_BUSY;
}

/* Does nothing, because this state machine has no state to restore. */
static int restore(struct raft_fsm *machine, struct raft_buffer *snapshot)
{
    (void)machine, (void)snapshot;
    return 0;
}

/* Frees the finished request, and ignores its result. */
static void on_applied(struct raft_apply *request, int status, void *result)
{
    (void)status, (void)result;
    raft_free(request);
}

/* Frees the finished request, and ignores its status. */
static void on_barrier(struct raft_barrier *request, int status)
{
    (void)status;
    raft_free(request);
}

/* Frees the finished request. */
static void on_transferred(struct raft_transfer *request)
{
    raft_free(request);
}

/* ---- what raftsim calls ---- */

static void propose(struct node *node, uint64_t command)
{
    struct raft_buffer data = {raft_malloc(sizeof command), sizeof command};
    struct raft_apply *request = raft_calloc(1, sizeof *request);
    memcpy(data.base, &command, sizeof command);
    node->refused = raft_apply(&node->raft, request, &data, 1, on_applied) != 0;
    if (node->refused) {
        raft_free(data.base);
        raft_free(request);
    }
}

static void transfer(struct node *node, uint64_t to)
{
    struct raft_transfer *request = raft_calloc(1, sizeof *request);
    node->refused = raft_transfer(&node->raft, request, to, on_transferred) != 0;
    if (node->refused)
        raft_free(request);
}

/* Runs the pending send callbacks, and appends a barrier if the node has just become leader
 * (unless LIBRAFT_BARRIER=0). Fails the run if libraft has become unavailable. */
static void finish_step(struct node *node)
{
    int leads = node->raft.state == RAFT_LEADER;
    run_send_callbacks(node);
    if (leads && !node->led && node->barrier) {
        struct raft_barrier *request = raft_calloc(1, sizeof *request);
        if (raft_barrier(&node->raft, request, on_barrier) != 0)
            raft_free(request);
        run_send_callbacks(node);
    }
    node->led = leads;
    if (node->raft.state == RAFT_UNAVAILABLE)
        node->host->fail(node->sim, raft_errmsg(&node->raft));
}

static void step(void *self, const struct raftsim_input *input)
{
    struct node *node = self;
    select_heap(node);
    node->now_ns = input->now_ns;
    node->refused = 0;
    if (input->kind == RAFTSIM_TIME) {
        node->tick(&node->io);
        while (node->next_ns <= input->now_ns) /* skip missed ticks, as libuv does */
            node->next_ns += node->tick_ns;
        node->host->wake(node->sim, node->next_ns);
    } else if (input->kind == RAFTSIM_RECEIVE) {
        receive(node, input->message);
    } else if (input->kind == RAFTSIM_STORED) {
        run_append_callbacks(node, input->value);
    } else if (input->kind == RAFTSIM_PROPOSE) {
        propose(node, input->value);
    } else if (input->kind == RAFTSIM_TRANSFER) {
        transfer(node, input->value);
    }
    finish_step(node);
}

/* Sets up the heap, state machine and I/O through which libraft calls this adapter. */
static void install_callbacks(struct node *node)
{
    struct memory *memory = &node->memory;
    memory->blocks.next = memory->blocks.previous = &memory->blocks;
    memory->heap.data = memory;
    memory->heap.malloc = heap_malloc;
    memory->heap.free = heap_free;
    memory->heap.calloc = heap_calloc;
    memory->heap.realloc = heap_realloc;
    node->machine.version = 1;
    node->machine.apply = apply;
    node->machine.snapshot = take_snapshot;
    node->machine.restore = restore;
    node->io.version = 1;
    node->io.impl = node;
    node->io.init = io_init;
    node->io.close = io_close;
    node->io.load = io_load;
    node->io.start = io_start;
    node->io.bootstrap = io_bootstrap;
    node->io.set_term = io_set_term;
    node->io.set_vote = io_set_vote;
    node->io.send = io_send;
    node->io.append = io_append;
    node->io.truncate = io_truncate;
    node->io.snapshot_put = io_snapshot_put;
    node->io.snapshot_get = io_snapshot_get;
    node->io.time = io_time;
    node->io.random = io_random;
}

/* Creates a node from what its disk holds, and starts libraft. */
static void *open_node(const struct raftsim_host *host, void *sim,
                       const struct raftsim_start *start)
{
    struct node *node = calloc(1, sizeof *node);
    const char *barrier = getenv("LIBRAFT_BARRIER");
    char address[] = {(char)('0' + start->id / 10), (char)('0' + start->id % 10), 0};
    node->host = host;
    node->sim = sim;
    node->start = start;
    node->now_ns = start->now_ns;
    node->term = start->term;
    node->last = start->entry_count;
    node->barrier = !barrier || strcmp(barrier, "0") != 0;
    install_callbacks(node);
    select_heap(node);
    if (raft_init(&node->raft, &node->io, &node->machine, start->id, address) != 0)
        host->fail(sim, "raft_init failed");
    raft_set_election_timeout(&node->raft, (unsigned)(start->election_min_ns / NS_PER_MS));
    raft_set_heartbeat_timeout(&node->raft, (unsigned)(start->heartbeat_ns / NS_PER_MS));
    raft_set_snapshot_threshold(&node->raft, 1u << 30);
    raft_set_pre_vote(&node->raft, start->pre_vote != 0);
    if (raft_start(&node->raft) != 0)
        host->fail(sim, raft_errmsg(&node->raft));
    node->start = NULL;
    node->next_ns = start->now_ns + 1 + (node->tick_ns ? start->tick_phase_ns % node->tick_ns : 0);
    host->wake(sim, node->next_ns);
    finish_step(node);
    return node;
}

static void get_state(const void *self, struct raftsim_state *state)
{
    const struct node *node = self;
    const struct raft *raft = &node->raft;
    state->term = raft->current_term;
    state->vote = (uint32_t)raft->voted_for;
    state->refused = (uint32_t)node->refused;
    state->commit = raft->commit_index ? raft->commit_index - 1 : 0;
    state->applied = raft->last_applied ? raft->last_applied - 1 : 0;
    if (raft->state == RAFT_LEADER) {
        state->role = RAFTSIM_LEADER;
        state->leader = (uint32_t)raft->id;
    } else if (raft->state == RAFT_CANDIDATE) {
        state->role = raft->candidate_state.in_pre_vote ? RAFTSIM_PRECANDIDATE : RAFTSIM_CANDIDATE;
        state->timeout_ns = (uint64_t)raft->candidate_state.randomized_election_timeout * NS_PER_MS;
    } else if (raft->state == RAFT_FOLLOWER) {
        state->leader = (uint32_t)raft->follower_state.current_leader.id;
        state->timeout_ns = (uint64_t)raft->follower_state.randomized_election_timeout * NS_PER_MS;
    }
}

/* Frees a killed node and everything that libraft allocated for it. */
static void crash(void *self)
{
    struct node *node = self;
    struct block *block = node->memory.blocks.next;
    while (block != &node->memory.blocks) {
        struct block *next = block->next;
        free(block);
        block = next;
    }
    free(node);
}

const struct raftsim_library raftsim_library = {
    .version = RAFTSIM_NODE_VERSION,
    .takes = 1 << RAFTSIM_TRANSFER | 1 << RAFTSIM_PRE_VOTE | 1 << RAFTSIM_CHECK_QUORUM,
    .name = "libraft",
    .open = open_node,
    .step = step,
    .state = get_state,
    .crash = crash,
};

#endif
