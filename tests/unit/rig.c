#include "tests/unit/rig.h"

#include <string.h>

#include "sim/cluster/brokers/broker.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

static const char usual[] =
    "'cluster': {'nodes': 5, 'raft': {'election_timeout': ['1s', '2s'], 'heartbeat': '100ms'}}, ";

void rig_read(struct scenario *scenario, const char *plan)
{
    struct text text = {0};
    struct error error;
    text_add(&text, "{%s%s}", strstr(plan, "'network':") ? "" : "'network': {'latency': '1ms'}, ",
             plan);
    *scenario = (struct scenario){0};
    bool ok = quoted_read(text_of(&text), scenario, &error);
    ck_assert_msg(ok, "%s", error.text);
    text_close(&text);
}

void rig_read_led(struct scenario *scenario, const char *more, const char *timeline)
{
    struct text text = {0};
    text_add(&text,
             "'duration': '10s', %s 'cluster': {'nodes': 3, 'raft': {'election_timeout': "
             "['50s', '90s'], 'heartbeat': '100ms'}}, 'timeline': ["
             "{'at': '1s', 'do': 'campaign', 'node': 'n1'}%s %s]",
             more, *timeline ? "," : "", timeline);
    rig_read(scenario, text_of(&text));
    text_close(&text);
}

void rig_open(struct rig *rig, const char *plan)
{
    struct text text = {0};
    text_add(&text, "%s%s", usual, plan);
    rig_open_whole(rig, text_of(&text));
    text_close(&text);
}

void rig_open_whole(struct rig *rig, const char *plan)
{
    *rig = (struct rig){.world = world_new(&broker_hooks)};
    rig_read(&rig->scenario, plan);
}

void rig_open_led(struct rig *rig, const char *more, const char *timeline)
{
    *rig = (struct rig){.world = world_new(&broker_hooks)};
    rig_read_led(&rig->scenario, more, timeline);
}

static void tell(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct rig *rig = state;
    (void)cluster;
    text_add(&rig->story, "%llu %s", (unsigned long long)(record->at_ns / NS_PER_MS),
             record_info(record->kind)->name);
    if (record->node)
        text_add(&rig->story, " n%u", record->node);
    if (record->kind == RECORD_ACTION_SKIPPED)
        text_add(&rig->story, " %llu", (unsigned long long)record->index);
    text_add(&rig->story, "\n");
}

void rig_begin(struct rig *rig, uint64_t seed, const uint8_t *kinds)
{
    text_clear(&rig->story);
    rig->end = RUN_GOES_ON;
    world_open(rig->world, &rig->scenario, seed);
    cluster_subscribe(&rig->world->state, kinds,
                      (struct subscription){.observe = tell, .state = rig});
    world_begin(rig->world);
}

void rig_run_to(struct rig *rig, uint64_t at_ms)
{
    cluster_schedule_wakeup(&rig->world->state, at_ms * NS_PER_MS);
    while (rig->end == RUN_GOES_ON && rig->world->state.now_ns < at_ms * NS_PER_MS)
        rig->end = world_step(rig->world);
}

const char *rig_run(struct rig *rig, uint64_t seed, const uint8_t *kinds)
{
    rig_begin(rig, seed, kinds);
    while (rig->end == RUN_GOES_ON)
        rig->end = world_step(rig->world);
    return text_of(&rig->story);
}

void rig_close(struct rig *rig)
{
    world_free(rig->world);
    scenario_close(&rig->scenario);
    text_close(&rig->story);
}

static const char *example_of(const struct field *field)
{
    static const char *const examples[FIELD_SPECIAL + 1] = {
        [FIELD_COUNT] = "1",
        [FIELD_INTEGER] = "1000",
        [FIELD_DURATION] = "'50ms'",
        [FIELD_SIGNED_DURATION] = "'50ms'",
        [FIELD_DISTRIBUTION] = "'50ms'",
        [FIELD_PROBABILITY] = "0.5",
        [FIELD_FACTOR] = "2",
        [FIELD_SIDES] = "[['n2'], ['n1', 'n3']]",
        [FIELD_KINDS] = "['heartbeat']",
        [FIELD_SPECIAL] = "['n1', 'n2', 'n3']",
    };
    ck_assert_msg(examples[field->kind], "no example of the parameter %s", field->name);
    return examples[field->kind];
}

void rig_add_action(struct text *text, const struct action *action, const char *node)
{
    text_add(text, "'%s'", action->name);
    for (const struct field *field = action->fields; field->name; field++) {
        if (strcmp(field->name, "topic") == 0)
            text_add(text, ", 'topic': 't'");
        else if (field->required && field->kind == FIELD_TARGETS)
            text_add(text, ", '%s': '%s'", field->name, node);
        else if (field->required || field->kind == FIELD_FACTOR) /* or it would change nothing */
            text_add(text, ", '%s': %s", field->name, example_of(field));
    }
    if (action->ends_by && action->effects & ~(EFFECTS_ON_MEMBERS | EFFECT(REASSIGNS)))
        text_add(text, ", 'for': '1s'");
}
