/* Replays recorded cases of Kafka's own controller on the rule set `kraft`, and compares the state
 * after every step. tests/kafka-controller/README.md describes the format. */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "sim/base/text.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/scenario.h"
#include "tests/unit/unit.h"

#define COMMITTED_CASES "tests/kafka-controller/cases"

enum { BROKERS = 5, TOPICS = 2, PARTITIONS = 3, LINE_SIZE = 256 };
static const uint32_t partitions_per_topic[TOPICS] = {2, 1};

/* One case. Every broker has a position in every partition, so that any move is possible. */
struct replay {
    const char *preset;
    char *unread; /* the rest of the current line */
    struct metadata_topic topics[TOPICS];
    uint16_t topic_of[PARTITIONS], replicas[PARTITIONS * BROKERS];
    uint8_t targets[METADATA_REASSIGNMENTS_MAX * PARTITIONS * METADATA_REPLICAS_MAX];
    uint8_t reassignments;
    struct metadata_layout layout;
    struct metadata metadata;
    void *elector;
    struct elector_output output;
    uint64_t seed, now_ns, term;
    uint32_t incarnations[BROKERS + 1]; /* of each broker's latest process */
    bool started_clean[BROKERS + 1];
    struct text outcome; /* of the current line, in the format of the recording */
};

struct id_list {
    uint32_t count;
    uint16_t ids[BROKERS];
};

/* ---- reading a line ---- */

static uint32_t read_number(struct replay *replay)
{
    char *start = replay->unread;
    uint32_t number = (uint32_t)strtoul(start, &replay->unread, 10);
    assert_quietly(replay->unread != start);
    return number;
}

static struct id_list read_brokers(struct replay *replay)
{
    struct id_list list = {0};
    for (replay->unread++; *replay->unread != ' '; replay->unread++) {
        int id = *replay->unread - '0';
        assert_quietly(id >= 0 && id <= BROKERS && list.count < BROKERS);
        if (id)
            list.ids[list.count++] = (uint16_t)id;
    }
    return list;
}

/* ---- the controller's host ---- */

/* Runs one step of the controller, and commits its proposals at once. */
static void deliver(struct replay *replay, struct elector_input input)
{
    struct elector_output *output = &replay->output;
    do {
        input.now_ns = replay->now_ns;
        elector_output_clear(output);
        elector_kraft.step(replay->elector, &input, output);
        for (uint32_t i = 0; i < output->note_count; i++)
            if (output->notes[i].kind == ELECTOR_NOTE_ISR_REFUSED)
                text_add(&replay->outcome, " refused");
        for (uint32_t i = 0; i < output->command_count; i++) {
            uint32_t changed = metadata_apply(&replay->metadata, &output->commands[i],
                                              replay->metadata.applied + 1, NULL, NULL);
            if (changed && input.kind == ELECTOR_ALTER_ISR)
                text_add(&replay->outcome, " accepted");
            free(output->commands[i].changes);
        }
        input = (struct elector_input){.kind = ELECTOR_APPLIED};
    } while (output->command_count);
}

static void send_heartbeat(struct replay *replay, uint32_t broker, bool caught_up, bool stops)
{
    deliver(replay, (struct elector_input){.kind = ELECTOR_HEARTBEAT,
                                           .broker = broker,
                                           .incarnation = replay->incarnations[broker],
                                           .applied = caught_up ? replay->metadata.applied : 0,
                                           .stops = stops,
                                           .clean = replay->started_clean[broker]});
}

static void begin_term(struct replay *replay)
{
    deliver(replay, (struct elector_input){.kind = ELECTOR_ROLE,
                                           .leads = true,
                                           .term = ++replay->term,
                                           .applied = replay->metadata.applied});
}

static uint32_t position_of(const struct replay *replay, uint32_t partition, uint32_t broker)
{
    return (uint32_t)__builtin_ctz(metadata_bit(&replay->layout, partition, broker));
}

/* ---- operations ---- */

static void read_partition(struct replay *replay, uint16_t topic, uint32_t partition)
{
    struct id_list list = read_brokers(replay);
    uint16_t *replicas = replay->replicas + (size_t)partition * BROKERS;
    replay->topic_of[partition] = topic;
    replay->topics[topic].replication_factor = list.count;
    memcpy(replicas, list.ids, sizeof list.ids);
    for (uint16_t id = BROKERS; id >= 1; id--)
        if (!metadata_bit(&replay->layout, partition, id))
            replicas[list.count++] = id;
}

static void read_topics_of_case(struct replay *replay)
{
    replay->layout = (struct metadata_layout){.topic_count = TOPICS,
                                              .partition_count = PARTITIONS,
                                              .broker_count = BROKERS,
                                              .stride = BROKERS,
                                              .topics = replay->topics,
                                              .topic_of = replay->topic_of,
                                              .replicas = replay->replicas,
                                              .targets = replay->targets};
    uint32_t partition = 0;
    for (uint32_t i = 0; i < TOPICS; i++) {
        struct metadata_topic *topic = &replay->topics[i];
        *topic = (struct metadata_topic){.first = partition, .count = partitions_per_topic[i]};
        topic->min_insync = read_number(replay);
        topic->unclean = read_number(replay);
        while (partition < topic->first + topic->count)
            read_partition(replay, (uint16_t)i, partition++);
    }
    memset(replay->targets, 0, sizeof replay->targets);
    replay->reassignments = 0;
}

static void replay_case(struct replay *replay)
{
    struct elector_config config = {.rules = &elector_kraft, .metadata = &replay->metadata};
    config.seed = replay->seed = read_number(replay);
    config.options = kafka_elector_options(replay->preset, read_number(replay) * NS_PER_MS);
    config.options.rebalance_ns = read_number(replay) * NS_PER_MS;
    read_topics_of_case(replay);
    metadata_open(&replay->metadata, &replay->layout);
    replay->elector = elector_kraft.open(replay->elector, &config);
    replay->now_ns = replay->term = 0;
    begin_term(replay);
    for (uint32_t broker = 1; broker <= BROKERS; broker++) {
        replay->incarnations[broker] = 1;
        replay->started_clean[broker] = false;
        send_heartbeat(replay, broker, false, false);
        send_heartbeat(replay, broker, true, false);
    }
}

static void replay_wait(struct replay *replay)
{
    uint64_t end_ns = replay->now_ns + read_number(replay) * NS_PER_MS;
    while (replay->output.deadline_ns <= end_ns) {
        replay->now_ns = replay->output.deadline_ns;
        deliver(replay, (struct elector_input){.kind = ELECTOR_TIMEOUT});
    }
    replay->now_ns = end_ns;
    struct id_list senders = read_brokers(replay);
    for (uint32_t i = 0; i < senders.count; i++)
        send_heartbeat(replay, senders.ids[i], true, false);
}

static void replay_heartbeat(struct replay *replay)
{
    uint32_t broker = read_number(replay);
    send_heartbeat(replay, broker, read_number(replay), false);
}

static void replay_restart(struct replay *replay)
{
    uint32_t broker = read_number(replay);
    replay->incarnations[broker]++;
    replay->started_clean[broker] = read_number(replay);
    send_heartbeat(replay, broker, false, false);
}

static void replay_stop(struct replay *replay)
{
    send_heartbeat(replay, read_number(replay), true, true);
}

static void replay_alter(struct replay *replay)
{
    uint32_t incarnations[METADATA_REPLICAS_MAX] = {0};
    struct elector_input input = {.kind = ELECTOR_ALTER_ISR, .isr_incarnations = incarnations};
    input.partition = read_number(replay);
    input.broker = read_number(replay);
    struct id_list isr = read_brokers(replay);
    const struct metadata_partition *state = &replay->metadata.partitions[input.partition];
    input.leader_epoch = state->leader_epoch - read_number(replay);
    input.partition_epoch = state->partition_epoch - read_number(replay);
    uint32_t stale = read_number(replay), unknown = read_number(replay);
    for (uint32_t i = 0; i < isr.count; i++) {
        uint32_t id = isr.ids[i], position = position_of(replay, input.partition, id);
        input.isr |= metadata_at(position);
        if (id != unknown)
            incarnations[position] =
                (uint32_t)replay->metadata.brokers[id].incarnation - (id == stale);
    }
    deliver(replay, input);
}

static void replay_elect(struct replay *replay)
{
    struct elector_input input = {.kind = ELECTOR_ELECT, .partition = read_number(replay)};
    input.unclean = read_number(replay);
    input.prefers = !input.unclean;
    deliver(replay, input);
}

static void replay_reassign(struct replay *replay)
{
    uint32_t partition = read_number(replay);
    struct id_list target = read_brokers(replay);
    assert_quietly(replay->reassignments < METADATA_REASSIGNMENTS_MAX);
    size_t row = (size_t)replay->reassignments++ * PARTITIONS + partition;
    for (uint32_t i = 0; i < target.count; i++)
        replay->targets[row * METADATA_REPLICAS_MAX + i] =
            (uint8_t)(position_of(replay, partition, target.ids[i]) + 1);
    deliver(replay, (struct elector_input){.kind = ELECTOR_REASSIGN,
                                           .partition = partition,
                                           .reassignment = replay->reassignments});
}

static void replay_failover(struct replay *replay)
{
    begin_term(replay);
    send_heartbeat(replay, read_number(replay), true, false);
}

static const struct operation {
    const char *name;
    void (*run)(struct replay *replay);
} operations[] = {
    {"case", replay_case},       {"wait", replay_wait},         {"heartbeat", replay_heartbeat},
    {"restart", replay_restart}, {"stop", replay_stop},         {"alter", replay_alter},
    {"elect", replay_elect},     {"reassign", replay_reassign}, {"failover", replay_failover},
};

static const struct operation *operation_of(const char *line)
{
    const struct operation *operation = operations;
    while (strncmp(line, operation->name, strlen(operation->name)) != 0) {
        operation++;
        assert_quietly(operation < operations + countof(operations));
    }
    return operation;
}

/* ---- comparing ---- */

static uint32_t digits_by_id(const struct replay *replay, uint32_t partition, uint16_t set)
{
    uint32_t digits = 0;
    for (uint32_t id = 1; set && id <= BROKERS; id++)
        if (set & metadata_bit(&replay->layout, partition, id))
            digits = 10 * digits + id;
    return digits;
}

static uint32_t replicas_by_preference(const struct replay *replay, uint32_t partition)
{
    const struct metadata_partition *state = &replay->metadata.partitions[partition];
    uint32_t digits = 0;
    for (uint16_t left = state->replicas; left;) {
        uint32_t id = metadata_first(&replay->layout, partition, state->reassignment, left);
        left &= (uint16_t)~metadata_bit(&replay->layout, partition, id);
        digits = 10 * digits + id;
    }
    return digits;
}

/* Runs the operation of a line, and returns true if the rest of the line is raftsim's outcome. */
static bool step_agrees(struct replay *replay, const struct operation *operation, char *line)
{
    struct text *text = &replay->outcome;
    text_clear(text);
    replay->unread = line + strlen(operation->name);
    operation->run(replay);
    text_add(text, " =");
    for (uint32_t id = 1; id <= BROKERS; id++) {
        const struct metadata_broker *broker = &replay->metadata.brokers[id];
        text_add(text, " %u%c", (unsigned)broker->incarnation, broker->fenced ? '-' : '+');
    }
    for (uint32_t i = 0; i < PARTITIONS; i++) {
        const struct metadata_partition *state = &replay->metadata.partitions[i];
        text_add(text, " | %u %u %u %u %u %u %d", state->leader, state->leader_epoch,
                 replicas_by_preference(replay, i), digits_by_id(replay, i, state->isr),
                 digits_by_id(replay, i, state->elr), digits_by_id(replay, i, state->adding),
                 state->recovering);
    }
    text_add(text, "\n");
    return strcmp(text_of(text), replay->unread) == 0;
}

/* A recording is named after its release, which selects the preset as it does for a user. */
static const char *preset_of_recording(const char *path)
{
    const char *preset = preset_of_version("kraft-3.9", strrchr(path, '/') + 1);
    ck_assert_msg(preset, "%s is not named after a release of Kafka", path);
    return preset;
}

/* Returns the number of cases that disagree. Prints the first difference in the file. */
static unsigned replay_recording(const char *path, bool prints_totals)
{
    struct replay replay = {.preset = preset_of_recording(path)};
    unsigned lines = 0, cases = 0, failed = 0;
    bool agrees = true;
    char line[LINE_SIZE];
    gzFile file = gzopen(path, "rb");
    ck_assert_msg(file, "cannot read %s", path);
    while (gzgets(file, line, sizeof line)) {
        const struct operation *operation = operation_of(line);
        lines++;
        if (operation->run == replay_case)
            cases++;
        else if (!agrees)
            continue;
        agrees = step_agrees(&replay, operation, line);
        if (!agrees && failed++ == 0)
            printf("%s:%u: seed %u: %.*s\n  Kafka  %s  raftsim%s", path, lines,
                   (unsigned)replay.seed, (int)(replay.unread - line), line, replay.unread,
                   text_of(&replay.outcome));
    }
    ck_assert_msg(gzclose(file) == Z_OK && cases > 0 && lines > cases, "%s is empty or truncated",
                  path);
    if (failed || prints_totals)
        printf("%s on %s: %u steps, %u of %u cases disagree\n", strrchr(path, '/') + 1,
               replay.preset, lines - cases, failed, cases);
    fflush(stdout);
    elector_kraft.close(replay.elector);
    elector_output_close(&replay.output);
    metadata_close(&replay.metadata);
    text_close(&replay.outcome);
    return failed;
}

static glob_t find_recordings(const char *folder)
{
    glob_t files;
    struct text pattern = {0};
    text_add(&pattern, "%s/*.txt.gz", folder);
    ck_assert_msg(glob(text_of(&pattern), 0, NULL, &files) == 0, "no recordings in %s", folder);
    text_close(&pattern);
    return files;
}

/* KAFKA_CASES=FOLDER replays other recordings than the committed ones. */
TEST(the_controller_agrees_with_kafkas_after_every_recorded_step)
{
    const char *folder = getenv("KAFKA_CASES");
    glob_t files = find_recordings(folder ? folder : COMMITTED_CASES);
    unsigned failed = 0;
    for (size_t i = 0; i < files.gl_pathc; i++)
        failed += replay_recording(files.gl_pathv[i], folder != NULL);
    globfree(&files);
    ck_assert_msg(!failed, "%u cases disagree with Kafka's controller", failed);
}

TEST(every_kafka_preset_has_a_committed_recording)
{
    glob_t files = find_recordings(COMMITTED_CASES);
    for (size_t i = 0; i < preset_count(); i++) {
        const char *preset = preset_at(i)->name;
        bool recorded = false;
        for (size_t j = 0; j < files.gl_pathc; j++)
            recorded |= strcmp(preset_of_recording(files.gl_pathv[j]), preset) == 0;
        ck_assert_msg(recorded || !preset_is_of("kraft", preset), "%s has no recording", preset);
    }
    globfree(&files);
}
