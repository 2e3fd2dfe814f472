#include "sim/backends/elector_program.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "sim/backends/elector_answer.h"
#include "sim/backends/guard.h"
#include "sim/base/quantity.h"

/* Limits for detecting an endless loop, which would stop the simulated clock. An elector's timers
 * and proposals cause further calls to the elector. About OWN_CALLS_MAX such calls are allowed
 * within OWN_CALLS_NS. */
enum { OWN_CALLS_MAX = 1000 };
#define OWN_CALLS_NS (10 * NS_PER_MS)
enum { RESTARTS_MAX = 30 };
/* All elector calls pass this same id to guard_call. Distinct ids are needed only for calls that
 * are first tried in a forked process, and elector calls never are. */
#define CALL_ID UINT64_C(0xe1ec)

struct program {
    /* must be first: a pointer to greeting.rules is cast to `struct program *` */
    struct elector_greeting greeting;
    char *file;
    struct program_link link;
    struct node_numbers numbers;
    struct text question, log;
    struct answer_line line;
    struct error error, failure;
    struct last_output last_output; /* stderr of a failure, until a run collects it */
    bool answered;
    bool hung, skips_after_hang;
    uint32_t restarts; /* process restarts, one per failed run */
    pid_t suite;       /* the suite's main process; only workers give up after many restarts */
};

struct node {
    struct program *program;
    struct elector_config config;
    size_t number;                 /* unique even if two clusters run side by side */
    struct metadata sent_metadata; /* the metadata last sent to the program */
    uint64_t wake_ns;
    uint64_t own_calls, own_calls_ns; /* self-triggered calls, and when counting began */
    bool failed;
};

/* ---- questions ---- */

static void add_broker_list(struct text *text, const char *before,
                            const struct metadata_layout *layout, uint32_t partition, uint16_t set)
{
    question_add(text, before);
    for (uint32_t i = 0, count = 0; i < layout->stride; i++)
        if (set & metadata_at(i))
            question_add_number(text, count++ ? "," : "", metadata_replica(layout, partition, i));
    question_add(text, "]");
}

static void add_start_fields(struct text *text, const struct elector_config *config)
{
    const struct metadata_layout *layout = config->metadata->layout;
    question_add_number(text, ",\"id\":", config->id);
    question_add_number(text, ",\"timeout\":", config->options.timeout_ns);
    question_add_number(text, ",\"heartbeat\":", config->options.heartbeat_ns);
    question_add_number(text, ",\"check\":", config->options.check_ns);
    question_add_number(text, ",\"rebalance\":", config->options.rebalance_ns);
    question_add(text, ",\"partitions\":[");
    for (uint32_t i = 0; i < layout->partition_count; i++) {
        question_add_number(text, i ? ",{\"partition\":" : "{\"partition\":", i);
        add_broker_list(text, ",\"replicas\":[", layout, i, metadata_all(layout, i));
        question_add_number(text, ",\"min_insync\":", metadata_topic(layout, i)->min_insync);
        question_add_bool(text, ",\"unclean\":", metadata_topic(layout, i)->unclean);
        question_add(text, "}");
    }
    question_add(text, "]");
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
        question_add_number(text, count++ ? ",{\"partition\":" : "{\"partition\":", i);
        question_add_number(text, ",\"leader\":", is->leader);
        add_broker_list(text, ",\"isr\":[", now->layout, i, is->isr);
        question_add_number(text, ",\"leader_epoch\":", is->leader_epoch);
        question_add_number(text, ",\"partition_epoch\":", is->partition_epoch);
        question_add(text, "}");
    }
}

static void add_changed_brokers(struct text *text, const struct metadata *sent_metadata,
                                const struct metadata *now)
{
    for (uint32_t id = 1, count = 0; id <= now->layout->broker_count; id++) {
        const struct metadata_broker *was = &sent_metadata->brokers[id], *is = &now->brokers[id];
        if (was->epoch == is->epoch && was->fenced == is->fenced)
            continue;
        question_add_number(text, count++ ? ",{\"broker\":" : "{\"broker\":", id);
        question_add_number(text, ",\"epoch\":", is->epoch);
        question_add_number(text, ",\"incarnation\":", is->incarnation);
        question_add_bool(text, ",\"fenced\":", is->fenced);
        question_add(text, "}");
    }
}

static void add_applied_metadata(struct text *text, struct node *node)
{
    const struct metadata *now = node->config.metadata;
    bool changed = now->digest != node->sent_metadata.digest;
    question_add_number(text, ",\"index\":", now->applied);
    question_add(text, ",\"partitions\":[");
    if (changed)
        add_changed_partitions(text, &node->sent_metadata, now);
    question_add(text, "],\"brokers\":[");
    if (changed) {
        add_changed_brokers(text, &node->sent_metadata, now);
        metadata_copy(&node->sent_metadata, now);
    }
    question_add(text, "]");
}

static void add_log_ends(struct text *text, const struct elector_config *config, uint32_t broker)
{
    const struct metadata_layout *layout = config->metadata->layout;
    question_add(text, ",\"log_ends\":[");
    for (uint32_t i = 0, count = 0; i < layout->partition_count; i++)
        if (metadata_bit(layout, i, broker)) {
            question_add_number(text, count++ ? ",[" : "[", i);
            question_add_number(text, ",", config->log_end(config->host, broker, i));
            question_add(text, "]");
        }
    question_add(text, "]");
}

static void add_input_fields(struct text *text, struct node *node,
                             const struct elector_input *input)
{
    bool of_partition = input->kind == ELECTOR_ALTER_ISR || input->kind == ELECTOR_ELECT ||
                        input->kind == ELECTOR_PRODUCED || input->kind == ELECTOR_STREAM;
    if (input->broker)
        question_add_number(text, ",\"broker\":", input->broker);
    if (of_partition && input->partition != ELECTOR_ALL)
        question_add_number(text, ",\"partition\":", input->partition);
    if (input->kind == ELECTOR_START) {
        add_start_fields(text, &node->config);
    } else if (input->kind == ELECTOR_ROLE) {
        question_add_bool(text, ",\"leads\":", input->leads);
        question_add_number(text, ",\"leader\":", input->leader);
        question_add_number(text, ",\"term\":", input->term);
        question_add_number(text, ",\"index\":", input->applied);
    } else if (input->kind == ELECTOR_APPLIED) {
        add_applied_metadata(text, node);
    } else if (input->kind == ELECTOR_HEARTBEAT) {
        question_add_number(text, ",\"incarnation\":", input->incarnation);
        question_add_number(text, ",\"applied\":", input->applied);
        question_add_bool(text, ",\"stops\":", input->stops);
        if (node->program->greeting.takes_log_ends)
            add_log_ends(text, &node->config, input->broker);
    } else if (input->kind == ELECTOR_ALTER_ISR) {
        question_add_number(text, ",\"leader_epoch\":", input->leader_epoch);
        question_add_number(text, ",\"partition_epoch\":", input->partition_epoch);
        add_broker_list(text, ",\"isr\":[", node->sent_metadata.layout, input->partition,
                        input->isr);
    } else if (input->kind == ELECTOR_ELECT) {
        question_add_bool(text, ",\"preferred\":", input->prefers);
        question_add_bool(text, ",\"unclean\":", input->unclean);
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
    must(input->kind < countof(calls)); /* a scenario with a reassignment is refused */
    return calls[input->kind];
}

/* ---- the process ---- */

static void send_and_receive(void *context)
{
    struct program *program = context;
    program->answered =
        link_ask(&program->link, &program->question, &program->line, &program->error);
}

/* Sends the request in program->question to the program, and reads the answer. Returns false if the
 * program hangs or fails to answer. */
static bool ask_guarded(struct program *program)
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

static bool start_process(struct program *program, struct elector_greeting *greeting)
{
    text_clear(&program->question);
    question_add_number(&program->question, "{\"call\":\"hello\",\"elector\":", ELECTOR_PROTOCOL);
    question_add(&program->question, "}");
    return link_start(&program->link, program->file, &program->error) && ask_guarded(program) &&
           explain_if_unparsed(program,
                               elector_greeting_read(greeting, &program->line, &program->error));
}

/* ---- a node's elector ---- */

/* Counts the calls that the elector's own timers and proposals cause. Returns false and sets the
 * error if there are too many within OWN_CALLS_NS. */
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

static bool call_elector(struct node *node, const struct elector_input *input,
                         struct elector_output *output)
{
    struct program *program = node->program;
    struct text *question = &program->question;
    if (program->hung && program->skips_after_hang)
        return refuse(&program->error, "was not run, because it did not answer in an earlier run");
    if (program->restarts > RESTARTS_MAX && program->skips_after_hang && getpid() != program->suite)
        return refuse(&program->error, "was not run, because it failed in many earlier runs");
    if (input->kind == ELECTOR_START && !link_is_ready(&program->link)) {
        program->restarts++;
        if (!start_process(program, &(struct elector_greeting){0}))
            return false;
    }
    text_clear(question);
    question_add(question, "{\"call\":\"");
    question_add(question, input_call_name(input));
    question_add_number(question, "\",\"node\":", node->number);
    question_add_number(question, ",\"now\":", input->now_ns);
    add_input_fields(question, node, input);
    question_add(question, "}");
    const struct elector_answer answer = {&node->config, input, output, &node->wake_ns,
                                          &program->log};
    return check_for_endless_loop(node, input) && ask_guarded(program) &&
           explain_if_unparsed(program,
                               elector_answer_read(&answer, &program->line, &program->error));
}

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
        output->call = text_of(&program->question);
        output->answer = program->line.bytes;
        output->answer_size = program->line.size;
        return;
    }
    link_mark_failed(&program->link);
    link_capture_stderr(&program->link, &program->last_output);
    refuse(&program->failure, "%.300s (in the call \"%s\")", program->error.text,
           input_call_name(input));
    output->failure = program->failure.text;
}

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
    struct elector_rules *rules = &program->greeting.rules;
    program->file = copy_text(file);
    if (!start_process(program, &program->greeting)) {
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

/* Makes later runs fail at once if the program has hung, or has failed many times in a worker. */
void elector_program_skip_after_hang(const struct elector_rules *rules)
{
    struct program *program = (struct program *)(uintptr_t)rules;
    program->skips_after_hang = true;
    program->suite = getpid();
}

/* Returns the buffer that receives the program's standard error when it fails. */
struct last_output *elector_program_last_output(const struct elector_rules *rules)
{
    return &((struct program *)(uintptr_t)rules)->last_output;
}

void elector_program_close(const struct elector_rules *rules)
{
    struct program *program = (struct program *)(uintptr_t)rules;
    link_end(&program->link);
    text_close(&program->question);
    text_close(&program->log);
    free(program->line.bytes);
    free(program->numbers.taken);
    free(program->file);
    free(program);
}
