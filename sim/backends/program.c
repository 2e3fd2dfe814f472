#include "sim/backends/program.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/backends/answer.h"
#include "sim/backends/guard.h"
#include "sim/backends/host.h"
#include "sim/backends/link.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"

/* Adding a feature needs no new protocol version: a program gets new calls and keys only if it
 * lists them in "takes" or "needs". */
enum { PROTOCOL = 1 };

/* A user's Raft program, wrapped so that it looks like a library. */
struct program {
    struct raftsim_library library; /* must be first, for casts */
    char *file;
    struct program_hello hello;
    /* The process that hosts all nodes, and is reused for later runs. It hosts no nodes if the
     * program asks for one process per node. */
    struct program_link shared;
    struct text request;
    struct answer_line line;
    struct program_answer answer;
    struct error error;
    /* the program's stderr when it failed, until a run collects it */
    struct last_output last_output;
};

struct node {
    struct program *program;
    const struct raftsim_host *host;
    void *sim;
    uint64_t number;         /* identifies the node in requests; see raftsim_start.machine */
    struct program_link own; /* the node's own process, if the program asks for one per node */
    struct raftsim_state state;
    struct raftsim_progress *progress; /* the array that state.progress points to */
    size_t progress_room;
    /* `shown_applied` is the last "applied" value that the program reported. `highest_applied` is
     * the highest applied index so far, whether reported or guessed from the commit index. */
    uint64_t shown_applied, highest_applied;
};

/* Returns the pipes to the process that hosts this node: its own, or the one that all nodes
 * share. */
static struct program_link *link_of(struct node *node)
{
    return node->program->hello.one_node ? &node->own : &node->program->shared;
}

/* Sends program->request to the user's program. The answer stays in program->line until the next
 * call. */
static bool ask_program(struct program *program, const struct program_link *link)
{
    return link_send_and_receive(link, &program->request, &program->line, &program->error);
}

/* ---- the program ---- */

/* Starts a new JSON request to the user's program, with the name of the call. */
static void begin_request(struct program *program, const char *call)
{
    text_clear(&program->request);
    request_add(&program->request, "{\"call\":\"");
    request_add(&program->request, call);
    request_add(&program->request, "\"");
}

/* Sends the "hello" call, and stores the name and features that the program answers with. */
static bool exchange_hello(struct program *program, const struct program_link *link)
{
    struct program_hello *hello = &program->hello;
    begin_request(program, "hello");
    request_add_number(&program->request, ",\"version\":", PROTOCOL);
    request_add(&program->request, "}");
    if (!ask_program(program, link))
        return false;
    if (!hello_answer_parse(hello, program->line.bytes, program->line.size, &program->error)) {
        link_report_stray_line(&program->line, &program->error);
        return false;
    }
    if (hello->version != PROTOCOL)
        return refuse(&program->error, "answered \"hello\" with version %" PRIu64 " instead of %d",
                      hello->version, PROTOCOL);
    program->library.name = hello->name;
    program->library.takes = hello->takes;
    program->library.needs = hello->needs;
    program->library.election_min_ns = hello->election_min_ns;
    program->library.election_max_ns = hello->election_max_ns;
    program->library.heartbeat_ns = hello->heartbeat_ns;
    program->library.round_trip_max_ns = hello->round_trip_max_ns;
    return *hello->name || refuse(&program->error, "answered \"hello\" without its \"name\"");
}

/* Reserves the running program for this process. If that fails, starts a new one and exchanges the
 * "hello" call. */
static bool ensure_started(struct program *program, struct program_link *link)
{
    return link_try_reserve(link) ||
           (link_start(link, program->file, &program->error) && exchange_hello(program, link));
}

/* Copies the followers' progress into the node, because the answer buffer is reused for all nodes.
 * The copy is kept while the node is the leader. */
static void copy_progress(struct node *node, const struct program_answer *answer)
{
    if (node->state.role != RAFTSIM_LEADER) {
        node->state.progress_count = 0;
    } else if (answer->shows_progress) {
        node->progress = make_room(node->progress, &node->progress_room, answer->progress_count,
                                   sizeof *node->progress);
        for (uint32_t i = 0; i < answer->progress_count; i++)
            node->progress[i] = answer->progress[i];
        node->state.progress = node->progress;
        node->state.progress_count = answer->progress_count;
    }
}

/* Updates the node's applied index from the answer. Without an "applied" key, the commit index
 * serves as a guess. A guess may be too high, so the index decreases only if the program reports
 * less than it last reported. */
static void update_applied(struct node *node, const struct program_answer *answer)
{
    uint64_t applied = answer->shows_applied ? node->state.applied : node->state.commit;
    if (answer->shows_applied && applied < node->shown_applied)
        return;
    if (answer->shows_applied)
        node->shown_applied = applied;
    node->state.applied = node->highest_applied = max_u64(node->highest_applied, applied);
}

/* Performs the writes, sends and other effects that the program's answer asks for. */
static void carry_out_answer(struct node *node)
{
    const struct program_answer *answer = &node->program->answer;
    static const uint32_t nobody;
    copy_progress(node, answer);
    update_applied(node, answer);
    node->state.voters = !answer->shows_voters ? NULL : answer->voters ? answer->voters : &nobody;
    node->state.voter_count = answer->voter_count;
    if (answer->store.size > 0) {
        node->host->store(node->sim, answer->store.at, answer->store.size);
        node->host->store(node->sim, ",", 1);
    }
    if (answer->saves_commit)
        node->host->save_commit(node->sim, answer->commit);
    if (answer->syncs_commit)
        node->host->sync_commit(node->sim, answer->commit);
    if (answer->saves)
        node->host->save(node->sim, answer->term, answer->vote);
    if (answer->restores)
        node->host->restore(node->sim);
    if (answer->appends)
        node->host->append(node->sim, answer->from, answer->entries, answer->entry_count);
    for (uint32_t i = 0; i < answer->apply_count; i++)
        node->host->apply(node->sim, answer->applies[i].index, answer->applies[i].value);
    if (answer->compact > 0)
        node->host->compact(node->sim, answer->compact);
    for (uint32_t i = 0; i < answer->read_count; i++)
        node->host->answer_read(node->sim, answer->reads[i].read, answer->reads[i].index);
    for (uint32_t i = 0; i < answer->message_count; i++)
        node->host->send(node->sim, &answer->messages[i]);
    if (answer->wake > 0)
        node->host->wake(node->sim, answer->wake);
}

/* An answer with "fail" counts only for its log lines, since its step may be half done. */
static void handle_answer(struct node *node)
{
    const struct program_answer *answer = &node->program->answer;
    for (size_t at = 0; at < answer->lines.count; at += strlen(answer->lines.data + at) + 1)
        node->host->log(node->sim, answer->lines.data + at);
    if (!answer->fails) {
        carry_out_answer(node);
        return;
    }
    link_expect_exit(link_of(node));
    host_fail_with_message(node->sim, text_of(&answer->failure), LINK_NO_ANSWER);
}

/* Finishes the JSON request and sends it to the user's program. Then performs the writes and sends
 * that the answer asks for. Marks the node as failed if there is no valid answer. */
static void send_request_and_handle_answer(struct node *node)
{
    struct program *program = node->program;
    request_add_number(&program->request,
                       ",\"random\":", node->host->random_between(node->sim, 0, WHOLE_MAX));
    request_add(&program->request, "}");
    if (ask_program(program, link_of(node))) {
        if (answer_parse(&program->answer, program->line.bytes, program->line.size, &node->state,
                         &program->error)) {
            handle_answer(node);
            return;
        }
        link_report_stray_line(&program->line, &program->error);
    }
    link_mark_failed(link_of(node));
    host_mark_failed(node->sim, program->error.text);
}

static void add_changes(struct text *text, const struct raftsim_change *changes, uint32_t count)
{
    request_add(text, "[");
    for (uint32_t i = 0; i < count; i++) {
        request_add(text, i > 0 ? ",[\"" : "[\"");
        request_add(text, change_name(changes[i].kind));
        request_add_number(text, "\",", changes[i].node);
        request_add(text, "]");
    }
    request_add(text, "]");
}

static void add_entry(struct text *text, const struct raftsim_entry *entry)
{
    uint64_t command;
    request_add_number(text, "[", entry->term);
    request_add(text, ",");
    if (entry->kind == RAFTSIM_OWN) {
        text_bytes(text, entry->data, entry->size);
    } else if (entry->kind == RAFTSIM_MEMBERS) {
        request_add(text, "\"members\",");
        add_changes(text, entry->data, entry->size / (uint32_t)sizeof(struct raftsim_change));
    } else if (entry->kind == RAFTSIM_COMMAND) {
        memcpy(&command, entry->data, sizeof command);
        request_add_number(text, "", command);
    } else {
        request_add(text, "null");
    }
    request_add(text, "]");
}

/* Appends `before`, which must open a JSON list, then the ids and the closing bracket. */
static void add_id_list(struct text *text, const char *before, const uint32_t *ids, uint32_t count)
{
    request_add(text, before);
    for (uint32_t i = 0; i < count; i++)
        request_add_number(text, i > 0 ? "," : "", ids[i]);
    request_add(text, "]");
}

static void add_start_fields(struct text *text, const struct raftsim_start *start, uint32_t takes)
{
    request_add_number(text, ",\"id\":", start->id);
    request_add_number(text, ",\"now\":", start->now_ns);
    request_add_number(text, ",\"term\":", start->term);
    request_add_number(text, ",\"vote\":", start->vote);
    request_add(text, ",\"log\":[");
    for (uint64_t i = 0; i < start->entry_count; i++) {
        request_add(text, i > 0 ? "," : "");
        add_entry(text, &start->entries[i]);
    }
    add_id_list(text, "],\"voters\":[", start->voters, start->voter_count);
    if (start->learner_count > 0)
        add_id_list(text, ",\"learners\":[", start->learners, start->learner_count);
    if (start->outgoing_count > 0)
        add_id_list(text, ",\"outgoing\":[", start->outgoing, start->outgoing_count);
    if (start->snapshot_index > 0) {
        request_add_number(text, ",\"snapshot\":[", start->snapshot_index);
        request_add_number(text, ",", start->snapshot_term);
        request_add(text, "]");
    }
    if (start->stored_size > 0) {
        request_add(text, ",\"stored\":[");
        text_bytes(text, start->stored, (size_t)start->stored_size - 1); /* omit the last comma */
        request_add(text, "]");
    }
    request_add_number(text, ",\"election_min\":", start->election_min_ns);
    request_add_number(text, ",\"election_max\":", start->election_max_ns);
    request_add_number(text, ",\"heartbeat\":", start->heartbeat_ns);
    request_add_number(text, ",\"tick\":", start->tick_ns);
    request_add_number(text, ",\"tick_phase\":", start->tick_phase_ns);
    request_add_bool(text, ",\"pre_vote\":", start->pre_vote);
    request_add_bool(text, ",\"check_quorum\":", start->check_quorum);
    if (start->commit > start->snapshot_index)
        request_add_number(text, ",\"commit\":", start->commit);
    if (takes >> RAFTSIM_APPEND_LIMITS & 1) {
        request_add_number(text, ",\"max_entries\":", start->max_entries);
        request_add_number(text, ",\"max_inflight\":", start->max_inflight);
    }
    if (takes >> RAFTSIM_SNAPSHOTS & 1) {
        request_add_number(text, ",\"snapshot_every\":", start->snapshot_every);
        request_add_number(text, ",\"snapshot_keep\":", start->snapshot_keep);
    }
    if (takes >> RAFTSIM_STEP_DOWN_ON_REMOVAL & 1)
        request_add_bool(text, ",\"step_down_on_removal\":", start->step_down_on_removal);
}

static void save_stderr_of_failed_node(void *self)
{
    struct node *node = self;
    link_copy_stderr_tail(link_of(node), &node->program->last_output);
}

/* Creates a node, starts the user's program if needed, and sends it the "start" call. On an error,
 * marks the node as failed but still returns it. */
static void *open_node(const struct raftsim_host *host, void *sim,
                       const struct raftsim_start *start)
{
    struct program *program = (struct program *)(uintptr_t)host_library(sim);
    struct node *node = allocate(1, sizeof *node);
    *node = (struct node){.program = program,
                          .host = host,
                          .sim = sim,
                          .number = start->machine,
                          .state = {.term = start->term, .vote = start->vote}};
    host_set_failure_callback(sim, save_stderr_of_failed_node, node);
    if (!ensure_started(program, link_of(node))) {
        link_mark_failed(link_of(node));
        host_mark_failed(sim, program->error.text);
        return node;
    }
    begin_request(program, "start");
    request_add_number(&program->request, ",\"node\":", node->number);
    add_start_fields(&program->request, start, program->library.takes);
    if (program->library.needs >> RAFTSIM_JOIN_ROLE & 1)
        request_add_bool(&program->request, ",\"joins_as_learner\":", start->joins_as_learner);
    send_request_and_handle_answer(node);
    return node;
}

static void add_message(struct text *text, const struct raftsim_message *message)
{
    request_add_number(text, ",\"from\":", message->peer);
    request_add(text, ",\"kind\":\"");
    request_add(text, message_name(message->kind));
    request_add_number(text, "\",\"term\":", message->term);
    request_add_number(text, ",\"index\":", message->index);
    request_add_bool(text, ",\"reject\":", message->reject);
    if (message->size > 0) {
        request_add(text, ",\"body\":");
        text_bytes(text, message->body, message->size);
    }
}

/* Sends one input to the user's program as JSON, and carries out its answer. */
static void step_node(void *self, const struct raftsim_input *input)
{
    struct node *node = self;
    struct text *request = &node->program->request;
    bool change = input->kind == RAFTSIM_CHANGE || input->kind == RAFTSIM_JOINT_CHANGE;
    begin_request(node->program, call_name(input->kind));
    request_add_number(request, ",\"node\":", node->number);
    request_add_number(request, ",\"now\":", input->now_ns);
    if (change) {
        request_add(request, ",\"changes\":");
        add_changes(request, input->changes, input->change_count);
    } else if (input->kind == RAFTSIM_RECEIVE) {
        add_message(request, input->message);
    } else if (input->kind != RAFTSIM_TIME && input->kind != RAFTSIM_CAMPAIGN) {
        request_add_number(request, ",\"value\":", input->value);
    }
    send_request_and_handle_answer(node);
}

static void get_node_state(const void *self, struct raftsim_state *state)
{
    *state = ((const struct node *)self)->state;
}

/* Frees the node, and kills the node's own process if it has one. */
static void crash_node(void *self)
{
    struct node *node = self;
    child_kill(&node->own.child);
    link_end(&node->own);
    free(node->progress);
    free(node);
}

/* ---- opening and closing a program ---- */

struct first_start {
    struct program *program;
    bool ok;
};

static void start_first_process(void *context)
{
    struct first_start *first = context;
    first->ok = ensure_started(first->program, &first->program->shared);
}

const struct raftsim_library *program_open(const char *file, struct error *error)
{
    struct program *program = allocate(1, sizeof *program);
    *program = (struct program){.library = {.version = RAFTSIM_NODE_VERSION,
                                            .open = open_node,
                                            .step = step_node,
                                            .state = get_node_state,
                                            .crash = crash_node},
                                .file = copy_text(file)};
    struct first_start first = {program, false};
    const char *ended = guard_call(guard_of_process(), 1, start_first_process, &first);
    if (!ended && first.ok)
        return &program->library;
    refuse(error, "%.200s %.250s", file, ended ? ended : program->error.text);
    program_close(&program->library);
    return NULL;
}

struct last_output *program_last_output(const struct raftsim_library *library)
{
    return &((struct program *)(uintptr_t)library)->last_output;
}

void program_close(const struct raftsim_library *library)
{
    struct program *program = (struct program *)(uintptr_t)library;
    link_end(&program->shared);
    answer_close(&program->answer);
    text_close(&program->request);
    free(program->line.bytes);
    free(program->file);
    free(program);
}
