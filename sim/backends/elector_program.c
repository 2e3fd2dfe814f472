#include "sim/backends/elector_program.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/backends/elector_answer.h"
#include "sim/backends/guard.h"
#include "sim/backends/numbers.h"
#include "sim/base/quantity.h"

/* Limits for detecting an endless loop, which would stop the simulated clock. An elector's timers
 * and proposals make raftsim call the elector again. About OWN_CALLS_MAX such calls are allowed
 * within OWN_CALLS_NS. */
enum { OWN_CALLS_MAX = 1000 };
#define OWN_CALLS_NS (10 * NS_PER_MS)
enum { RESTARTS_MAX = 30 };
/* The id that all calls to the elector pass to guard_call. guard_call uses ids only to recognise a
 * call that killed raftsim during a trial run in a forked process. An elector runs in its own
 * process and cannot kill raftsim, so its calls need no distinct ids. */
#define CALL_ID UINT64_C(0xe1ec)

struct program {
    /* The answer to the "hello" call. Must be first, because a pointer to hello.rules is cast to
     * `struct program *`. */
    struct elector_hello hello;
    char *file;
    struct program_link link;
    struct node_numbers numbers;
    struct text request, log;
    struct answer_line line;
    struct error error, failure;
    /* the program's stderr when it failed, until a run collects it */
    struct last_output last_output;
    bool answered;
    bool hung, gives_up_when_broken;
    uint32_t restarts; /* how often the program was started again, usually after a failed run */
    /* The pid of raftsim's main process. That process keeps restarting a failing program, whereas
     * its forked workers give up after RESTARTS_MAX restarts. */
    pid_t main_pid;
};

struct node {
    struct program *program;
    struct elector_config config;
    size_t number; /* identifies the node in requests, even if two clusters run side by side */
    struct metadata sent_metadata; /* the metadata last sent to the program */
    uint64_t wake_ns;
    uint64_t own_calls, own_calls_ns; /* self-triggered calls, and when counting began */
    bool failed;
};

/* ---- JSON requests to the program ---- */

/* Appends `before`, which must open a JSON list, then the ids of the partition's replicas that are
 * in the bit set `set`, and the closing bracket. */
static void add_broker_list(struct text *text, const char *before,
                            const struct metadata_layout *layout, uint32_t partition, uint16_t set)
{
    request_add(text, before);
    for (uint32_t i = 0, count = 0; i < layout->stride; i++)
        if (set & metadata_at(i))
            request_add_number(text, count++ ? "," : "", metadata_replica(layout, partition, i));
    request_add(text, "]");
}

static void add_start_fields(struct text *text, const struct elector_config *config)
{
    const struct metadata_layout *layout = config->metadata->layout;
    request_add_number(text, ",\"id\":", config->id);
    request_add_number(text, ",\"timeout\":", config->options.timeout_ns);
    request_add_number(text, ",\"heartbeat\":", config->options.heartbeat_ns);
    request_add_number(text, ",\"check\":", config->options.check_ns);
    request_add_number(text, ",\"rebalance\":", config->options.rebalance_ns);
    request_add(text, ",\"partitions\":[");
    for (uint32_t i = 0; i < layout->partition_count; i++) {
        request_add_number(text, i ? ",{\"partition\":" : "{\"partition\":", i);
        add_broker_list(text, ",\"replicas\":[", layout, i, metadata_all(layout, i));
        request_add_number(text, ",\"min_insync\":", metadata_topic(layout, i)->min_insync);
        request_add_bool(text, ",\"unclean\":", metadata_topic(layout, i)->unclean);
        request_add(text, "}");
    }
    request_add(text, "]");
}

/* Adds the partitions that changed since the last call. Comparing `assigned` and `partition_epoch`
 * is enough, because every change after the first assignment increments the epoch. */
static void add_changed_partitions(struct text *text, const struct metadata *sent_metadata,
                                   const struct metadata *now)
{
    for (uint32_t i = 0, count = 0; i < now->layout->partition_count; i++) {
        const struct metadata_partition *was = &sent_metadata->partitions[i],
                                        *is = &now->partitions[i];
        if (was->assigned == is->assigned && was->partition_epoch == is->partition_epoch)
            continue;
        request_add_number(text, count++ ? ",{\"partition\":" : "{\"partition\":", i);
        request_add_number(text, ",\"leader\":", is->leader);
        add_broker_list(text, ",\"isr\":[", now->layout, i, is->isr);
        request_add_number(text, ",\"leader_epoch\":", is->leader_epoch);
        request_add_number(text, ",\"partition_epoch\":", is->partition_epoch);
        request_add(text, "}");
    }
}

static void add_changed_brokers(struct text *text, const struct metadata *sent_metadata,
                                const struct metadata *now)
{
    for (uint32_t id = 1, count = 0; id <= now->layout->broker_count; id++) {
        const struct metadata_broker *was = &sent_metadata->brokers[id], *is = &now->brokers[id];
        if (was->epoch == is->epoch && was->fenced == is->fenced)
            continue;
        request_add_number(text, count++ ? ",{\"broker\":" : "{\"broker\":", id);
        request_add_number(text, ",\"epoch\":", is->epoch);
        request_add_number(text, ",\"incarnation\":", is->incarnation);
        request_add_bool(text, ",\"fenced\":", is->fenced);
        request_add(text, "}");
    }
}

/* Appends the node's applied index, and the partitions and brokers that have changed since the
 * metadata was last sent to the program. Updates node->sent_metadata. */
static void add_metadata_changes(struct text *text, struct node *node)
{
    const struct metadata *now = node->config.metadata;
    bool changed = now->digest != node->sent_metadata.digest;
    request_add_number(text, ",\"index\":", now->applied);
    request_add(text, ",\"partitions\":[");
    if (changed)
        add_changed_partitions(text, &node->sent_metadata, now);
    request_add(text, "],\"brokers\":[");
    if (changed) {
        add_changed_brokers(text, &node->sent_metadata, now);
        metadata_copy(&node->sent_metadata, now);
    }
    request_add(text, "]");
}

/* Appends the broker's log end offset for each partition of which it is a replica. */
static void add_log_ends(struct text *text, const struct elector_config *config, uint32_t broker)
{
    const struct metadata_layout *layout = config->metadata->layout;
    request_add(text, ",\"log_ends\":[");
    for (uint32_t i = 0, count = 0; i < layout->partition_count; i++)
        if (metadata_bit(layout, i, broker)) {
            request_add_number(text, count++ ? ",[" : "[", i);
            request_add_number(text, ",", config->log_end(config->host, broker, i));
            request_add(text, "]");
        }
    request_add(text, "]");
}

static void add_input_fields(struct text *text, struct node *node,
                             const struct elector_input *input)
{
    bool of_partition = input->kind == ELECTOR_ALTER_ISR || input->kind == ELECTOR_ELECT ||
                        input->kind == ELECTOR_PRODUCED || input->kind == ELECTOR_STREAM;
    if (input->broker)
        request_add_number(text, ",\"broker\":", input->broker);
    if (of_partition && input->partition != ELECTOR_ALL)
        request_add_number(text, ",\"partition\":", input->partition);
    if (input->kind == ELECTOR_START) {
        add_start_fields(text, &node->config);
    } else if (input->kind == ELECTOR_ROLE) {
        request_add_bool(text, ",\"leads\":", input->leads);
        request_add_number(text, ",\"leader\":", input->leader);
        request_add_number(text, ",\"term\":", input->term);
        request_add_number(text, ",\"index\":", input->applied);
    } else if (input->kind == ELECTOR_APPLIED) {
        add_metadata_changes(text, node);
    } else if (input->kind == ELECTOR_HEARTBEAT) {
        request_add_number(text, ",\"incarnation\":", input->incarnation);
        request_add_number(text, ",\"applied\":", input->applied);
        request_add_bool(text, ",\"stops\":", input->stops);
        if (node->program->hello.takes_log_ends)
            add_log_ends(text, &node->config, input->broker);
    } else if (input->kind == ELECTOR_ALTER_ISR) {
        request_add_number(text, ",\"leader_epoch\":", input->leader_epoch);
        request_add_number(text, ",\"partition_epoch\":", input->partition_epoch);
        add_broker_list(text, ",\"isr\":[", node->sent_metadata.layout, input->partition,
                        input->isr);
    } else if (input->kind == ELECTOR_ELECT) {
        request_add_bool(text, ",\"preferred\":", input->prefers);
        request_add_bool(text, ",\"unclean\":", input->unclean);
    }
}

static const char *input_call_name(const struct elector_input *input)
{
    static const char *const calls[] = {
        [ELECTOR_START] = "start",         [ELECTOR_TIMEOUT] = "time",
        [ELECTOR_ROLE] = "role",           [ELECTOR_APPLIED] = "applied",
        [ELECTOR_PRODUCED] = "produced",   [ELECTOR_STREAM] = "stream",
        [ELECTOR_HEARTBEAT] = "heartbeat", [ELECTOR_ALTER_ISR] = "alter_isr",
        [ELECTOR_DROPPED] = "dropped",     [ELECTOR_ELECT] = "elect"};
    /* ELECTOR_REASSIGN is missing from the table, but cannot occur: raftsim rejects scenarios that
     * combine a reassignment with a user's elector. */
    must(input->kind < countof(calls));
    return calls[input->kind];
}

/* ---- the process ---- */

static void send_and_receive(void *context)
{
    struct program *program = context;
    program->answered =
        link_send_and_receive(&program->link, &program->request, &program->line, &program->error);
}

/* Sends program->request to the elector program, and reads the answer. Returns false if the program
 * hangs or fails to answer. */
static bool ask_program_with_timeout(struct program *program)
{
    const char *ended = guard_call(guard_of_process(), CALL_ID, send_and_receive, program);
    program->hung |= ended != NULL;
    return ended ? refuse(&program->error, "%s", ended) : program->answered;
}

/* If the answer could not be parsed (`read` is false) because of a stray debug print, changes the
 * error message to quote that print. Returns `read` unchanged. */
static bool explain_if_unparsed(struct program *program, bool read)
{
    if (!read)
        link_report_stray_line(&program->line, &program->error);
    return read;
}

/* Starts the elector program, sends it the "hello" call, and parses the answer into `hello`. */
static bool start_process(struct program *program, struct elector_hello *hello)
{
    text_clear(&program->request);
    request_add_number(&program->request, "{\"call\":\"hello\",\"elector\":", ELECTOR_PROTOCOL);
    request_add(&program->request, "}");
    return link_start(&program->link, program->file, &program->error) &&
           ask_program_with_timeout(program) &&
           explain_if_unparsed(program,
                               elector_hello_parse(hello, &program->line, &program->error));
}

/* ---- a node's elector ---- */

/* Counts the inputs that the elector program triggers itself, by setting a timer or proposing a
 * command. Returns false and sets the error if there are too many within OWN_CALLS_NS. */
static bool check_for_endless_loop(struct node *node, const struct elector_input *input)
{
    if (input->now_ns >= node->own_calls_ns + OWN_CALLS_NS) {
        node->own_calls_ns = input->now_ns;
        node->own_calls = 0;
    }
    node->own_calls += input->kind == ELECTOR_TIMEOUT || input->kind == ELECTOR_DROPPED ||
                       input->kind == ELECTOR_APPLIED;
    return node->own_calls <=
               OWN_CALLS_MAX + node->sent_metadata.layout->partition_count * UINT64_C(4) ||
           refuse(&node->program->error, "%s",
                  input->kind == ELECTOR_TIMEOUT
                      ? "keeps setting \"wake\" to a time that has passed; use now + delay"
                      : "proposes in an endless loop");
}

/* Sends one input to the user's elector program, and parses the answer into `output`. Returns false
 * and sets program->error on failure. */
static bool call_elector(struct node *node, const struct elector_input *input,
                         struct elector_output *output)
{
    struct program *program = node->program;
    struct text *request = &program->request;
    if (program->hung && program->gives_up_when_broken)
        return refuse(&program->error, "was not run, because it did not answer in an earlier run");
    if (program->restarts > RESTARTS_MAX && program->gives_up_when_broken &&
        getpid() != program->main_pid)
        return refuse(&program->error, "was not run, because it failed in many earlier runs");
    if (input->kind == ELECTOR_START && !link_try_reserve(&program->link)) {
        program->restarts++;
        if (!start_process(program, &(struct elector_hello){0}))
            return false;
    }
    text_clear(request);
    request_add(request, "{\"call\":\"");
    request_add(request, input_call_name(input));
    request_add_number(request, "\",\"node\":", node->number);
    request_add_number(request, ",\"now\":", input->now_ns);
    add_input_fields(request, node, input);
    request_add(request, "}");
    const struct elector_answer answer = {&node->config, output, &node->wake_ns, &program->log};
    return check_for_endless_loop(node, input) && ask_program_with_timeout(program) &&
           explain_if_unparsed(program,
                               elector_answer_parse(&answer, &program->line, &program->error));
}

/* Passes one input to the user's elector program, and fills `output` from its answer. If the call
 * fails, sets output->failure and ignores this node's later inputs. */
static void step_elector(void *self, const struct elector_input *input,
                         struct elector_output *output)
{
    struct node *node = self;
    struct program *program = node->program;
    if (node->failed)
        return;
    if (input->kind == ELECTOR_TIMEOUT)
        node->wake_ns = UINT64_MAX;
    text_clear(&program->log);
    node->failed = !call_elector(node, input, output);
    output->log = text_of(&program->log);
    output->log_size = program->log.count;
    if (!node->failed) {
        output->deadline_ns = max_u64(node->wake_ns, input->now_ns);
        output->call = text_of(&program->request);
        output->answer = program->line.bytes;
        output->answer_size = program->line.size;
        return;
    }
    link_mark_failed(&program->link);
    link_copy_stderr_tail(&program->link, &program->last_output);
    refuse(&program->failure, "%.300s (in the call \"%s\")", program->error.text,
           input_call_name(input));
    output->failure = program->failure.text;
}

/* Creates one node's state for the elector program, or resets the state in `memory` if that is not
 * NULL. Does not call the program yet. */
static void *open_node(void *memory, const struct elector_config *config)
{
    struct program *program = (struct program *)(uintptr_t)config->rules;
    struct node *node = memory ? memory : allocate(1, sizeof *node);
    *node = (struct node){program, *config,
                          memory ? node->number : node_number_allocate(&program->numbers),
                          node->sent_metadata, .wake_ns = UINT64_MAX};
    metadata_open(&node->sent_metadata, config->metadata->layout);
    return node;
}

static void close_node(void *self)
{
    struct node *node = self;
    node->program->numbers.taken[node->number] = false;
    metadata_close(&node->sent_metadata);
    free(node);
}

/* ---- opening and closing a program ---- */

const struct elector_rules *elector_program_open(const char *file, uint64_t build,
                                                 struct error *error)
{
    struct program *program = allocate(1, sizeof *program);
    struct elector_rules *rules = &program->hello.rules;
    program->file = copy_text(file);
    if (!start_process(program, &program->hello)) {
        refuse(error, "%.200s %.250s (in the call \"hello\")", file, program->error.text);
        elector_program_close(rules);
        return NULL;
    }
    rules->build = build;
    rules->open = open_node;
    rules->step = step_elector;
    rules->close = close_node;
    return rules;
}

void elector_program_skip_after_hang(const struct elector_rules *rules)
{
    struct program *program = (struct program *)(uintptr_t)rules;
    program->gives_up_when_broken = true;
    program->main_pid = getpid();
}

struct last_output *elector_program_last_output(const struct elector_rules *rules)
{
    return &((struct program *)(uintptr_t)rules)->last_output;
}

void elector_program_close(const struct elector_rules *rules)
{
    struct program *program = (struct program *)(uintptr_t)rules;
    link_end(&program->link);
    text_close(&program->request);
    text_close(&program->log);
    free(program->line.bytes);
    free(program->numbers.taken);
    free(program->file);
    free(program);
}
