/* Runs each timeline action (such as crash or pause), and checks that the effects it declares match
 * the effects that are observed. */
#include <string.h>

#include "sim/base/json.h"
#include "sim/cluster/brokers/broker.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/hindrances.h"
#include "sim/observe/harms/harm.h"
#include "sim/show/terminal/page.h"
#include "tests/unit/quoted.h"
#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

enum { TARGET = 2, BEGINS_MS = 3000, MESSAGES = 64 };

/* Each row is an observable symptom and the effects that can cause it. An action that shows the
 * symptom must declare at least one of those effects. */
static const struct {
    const char *name;
    uint64_t effects;
} symptoms[] = {
#define SYMPTOMS(X)                                                                                \
    X(ENDED, EFFECTS_ENDING_PROCESS)                                                               \
    X(STAYS_DOWN, EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES))                                       \
    X(PAUSED, EFFECT(PAUSES))                                                                      \
    X(SLOW_STEPS, EFFECT(SLOWS_STEPS))                                                             \
    X(STALLED_APPLY, EFFECT(STALLS_APPLY))                                                         \
    X(HUNG_WRITES, EFFECT(HANGS_WRITES))                                                           \
    X(SLOW_WRITES, EFFECT(SLOWS_WRITES))                                                           \
    X(FULL_DISK, EFFECT(FAILS_WRITES))                                                             \
    X(DAMAGED_WRITES, EFFECT(DAMAGES_PENDING))                                                     \
    X(LYING_DISK, EFFECT(FAKES_DURABILITY))                                                        \
    X(EMPTY_DISK, EFFECT(ERASES_DISK))                                                             \
    X(LINKS_DOWN, EFFECT(PARTITIONS) | EFFECT(CUTS_LINKS) | EFFECT(FLAPS_LINKS))                   \
    X(LOST, EFFECT(LOSES_PACKETS) | EFFECT(DROPS_MESSAGES))                                        \
    X(LATE, EFFECT(DELAYS))                                                                        \
    X(OVERTAKEN, EFFECT(REORDERS))                                                                 \
    X(HELD, EFFECT(HOLDS_MESSAGES))                                                                \
    X(COPIED, EFFECT(DUPLICATES))                                                                  \
    X(FAILED_DIALS, EFFECT(BLOCKS_DIALS))                                                          \
    X(WRONG_CLOCK, EFFECT(CHANGES_CLOCK))                                                          \
    X(CAMPAIGN, EFFECT(FORCES_CAMPAIGN))                                                           \
    X(TIMEOUT, EFFECT(SETS_TIMEOUT))                                                               \
    X(TRANSFER, EFFECT(TRANSFERS))                                                                 \
    X(MEMBERS, EFFECTS_ON_MEMBERS)                                                                 \
    X(COMMANDS, EFFECT(PROPOSES))                                                                  \
    X(HEALED, EFFECT(HEALS))                                                                       \
    X(SILENT_BROKER, EFFECT(SILENCES_BROKER))                                                      \
    X(PARTITIONS_NAMED, EFFECTS_ON_PARTITIONS)
#define X(id, effects) {#id, effects},
    SYMPTOMS(X)
#undef X
};

#define X(id, effects) SYMPTOM_##id,
enum { SYMPTOMS(X) SYMPTOM_COUNT };
#undef X

/* Passes test messages and connection attempts through the action, and marks in `seen` what
 * happened to them, such as loss or delay. */
static void detect_message_effects(const struct deed *active_action, bool seen[SYMPTOM_COUNT])
{
    const struct raft_message message = {.kind = RAFT_MSG_HEARTBEAT, .from = 1, .to = TARGET};
    for (uint64_t i = 0; active_action->action->on_send && i < MESSAGES; i++) {
        struct fate fate = {.copies = 1, .number = i}, dial = fate;
        dial.dials = true;
        active_action->action->on_send(active_action, &message, &fate);
        active_action->action->on_send(active_action, &message, &dial);
        seen[SYMPTOM_LOST] |= fate.copies == 0;
        seen[SYMPTOM_COPIED] |= fate.copies > 1;
        seen[SYMPTOM_LATE] |= fate.delay_ns > 0 && !fate.unordered;
        seen[SYMPTOM_OVERTAKEN] |= fate.unordered;
        seen[SYMPTOM_HELD] |= fate.held > 0;
        seen[SYMPTOM_FAILED_DIALS] |= dial.copies == 0 && fate.copies > 0;
    }
}

/* Marks in `seen` the symptoms of the action that has just begun on node TARGET. */
static void detect_effects_at_action_start(const struct cluster_state *cluster,
                                           bool seen[SYMPTOM_COUNT])
{
    const struct deed *active_action = &cluster->deeds[cluster->deed_count - 1];
    const struct node_state *node = cluster->nodes[TARGET];
    const struct action *action = active_action->action;
    seen[SYMPTOM_PAUSED] = node->holds > (node->disk.holds_node ? 1U : 0U);
    seen[SYMPTOM_SLOW_STEPS] = action->on_step;
    seen[SYMPTOM_STALLED_APPLY] = node->apply_stalls > 0;
    seen[SYMPTOM_HUNG_WRITES] = node->disk.stalls > 0;
    seen[SYMPTOM_SLOW_WRITES] = action->on_write;
    seen[SYMPTOM_FULL_DISK] = node->disk.full > 0;
    seen[SYMPTOM_DAMAGED_WRITES] = node->disk.lose || node->disk.tear;
    seen[SYMPTOM_LYING_DISK] = node->disk.lies > 0;
    seen[SYMPTOM_EMPTY_DISK] = node->disk.log.last == 0;
    seen[SYMPTOM_LINKS_DOWN] = !link_up(cluster, 1, TARGET);
    seen[SYMPTOM_CAMPAIGN] = action->inputs >> RAFT_CAMPAIGN & 1;
    seen[SYMPTOM_TIMEOUT] = action->inputs >> RAFT_SET_TIMEOUT & 1;
    seen[SYMPTOM_TRANSFER] = action->inputs >> RAFT_TRANSFER & 1;
    seen[SYMPTOM_MEMBERS] = action->inputs >> RAFT_CONFIGURE & 1;
    seen[SYMPTOM_COMMANDS] = cluster->commands > 0;
    seen[SYMPTOM_HEALED] = !cluster->deeds[0].running;
    seen[SYMPTOM_SILENT_BROKER] = brokers_of(cluster)->items[TARGET].silenced > 0;
    seen[SYMPTOM_PARTITIONS_NAMED] = active_action->partition_count > 0;
    detect_message_effects(active_action, seen);
}

TEST_EACH(an_action_declares_the_effects_that_it_has_and_no_others, 0, (int)action_count())
{
    const struct action *action = action_at((size_t)_i);
    struct text plan = {0};
    struct rig rig = {.world = world_new(&broker_hooks)};
    struct error error;
    bool seen[SYMPTOM_COUNT] = {0};
    /* The first fault is one that the action can end, if it is a repair. */
    const char *first = !action_does(action, EFFECT(HEALS))
                            ? "'duplicate', 'from': 'n3', 'to': 'n4'"
                        : action->repairs & EFFECT(PAUSES) ? "'pause', 'node': 'n2'"
                                                           : "'cut', 'from': 'n2', 'to': 'n3'";
    text_add(
        &plan,
        "{'duration': '5s', 'cluster': {'nodes': 5, 'voters': 3, 'learners': 1, 'raft': {'preset': "
        "'paper',"
        "'election_timeout': ['10s', '20s']}}, 'network': {'transport': 'tcp', 'latency': '1ms'},"
        "'topics': [{'name': 't', 'partitions': 1}], 'elector': {'rules': 'kraft'},"
        "'timeline': [{'at': '0s', 'do': %s},"
        "{'at': '1s', 'do': 'campaign', 'node': 'n1'},"
        "{'at': '3200ms', 'do': 'propose', 'optional': true}, {'at': '3s', 'do': ",
        first);
    rig_add_action(&plan, action, "n2");
    text_add(&plan, "}]}");
    ck_assert_msg(quoted_read(text_of(&plan), &rig.scenario, &error), "%s", error.text);
    const struct cluster_state *cluster = &rig.world->state;
    rig_begin(&rig, 1, KINDS(RECORD_CRASHED));
    rig_run_to(&rig, BEGINS_MS - 1);
    const struct clock *clock = &cluster->nodes[TARGET]->clock;
    uint64_t ahead_ns = clock->base_own_ns - clock->base_ns;
    rig_run_to(&rig, BEGINS_MS + 1);
    seen[SYMPTOM_WRONG_CLOCK] = clock->ppm != 0 || clock->base_own_ns - clock->base_ns != ahead_ns;
    ck_assert_msg(cluster->deed_count == 3, "%s did not begin", action->name);
    detect_effects_at_action_start(cluster, seen);
    rig_run_to(&rig, BEGINS_MS + 900);
    seen[SYMPTOM_ENDED] = strstr(text_of(&rig.story), "crashed n2");
    seen[SYMPTOM_STAYS_DOWN] = !cluster->nodes[TARGET]->running;

    ck_assert_msg(action->effects, "%s declares no effect: see effects.def", action->name);
    for (size_t i = 0; i < SYMPTOM_COUNT; i++)
        ck_assert_msg(seen[i] == action_does(action, symptoms[i].effects), "%s %s %s", action->name,
                      seen[i] ? "does not declare the effect behind" : "declares an effect without",
                      symptoms[i].name);
    text_close(&plan);
    rig_close(&rig);
}

/* An action that can cause an outage must set `cause`. Otherwise raftsim would report that outage
 * as unplanned. */
TEST_EACH(an_action_that_can_cause_an_outage_declares_a_matching_cause, 0, (int)action_count())
{
    static const struct {
        uint64_t effects;
        uint32_t causes;
    } rules[] = {
        {EFFECT(KILLS) | EFFECT(SHUTS_DOWN), CAUSE_BIT(CRASH)},
        {EFFECT(PAUSES) | EFFECT(SLOWS_STEPS), CAUSE_BIT(PAUSE)},
        {EFFECTS_DELAYING_WRITES | EFFECT(FAILS_WRITES), CAUSE_BIT(DISK)},
        {EFFECT(PARTITIONS), CAUSE_BIT(ISOLATE) | CAUSE_BIT(PARTITION)},
        {EFFECTS_ON_SOME_LINKS | EFFECT(FLAPS_LINKS) | EFFECT(LOSES_PACKETS) | EFFECT(DELAYS) |
             EFFECT(RESETS),
         CAUSE_BIT(LINK)},
        {EFFECT(CHANGES_CLOCK), CAUSE_BIT(CLOCK)},
        {EFFECT(REMOVES_MEMBER), CAUSE_BIT(REMOVAL)},
        {EFFECT(TRANSFERS), CAUSE_BIT(TRANSFER)},
    };
    const struct action *action = action_at((size_t)_i);
    uint32_t causes = 0;
    for (size_t i = 0; i < countof(rules); i++)
        causes |= action_does(action, rules[i].effects) ? rules[i].causes : 0;
    ck_assert_msg(!causes || causes >> action->cause & 1, "%s has the cause \"%s\"", action->name,
                  cause_name(action->cause));
}

/* An election that is caused by mere delays should count as unnecessary. raftsim counts it that way
 * only if the action has the trait ACTION_BACKGROUND. */
TEST_EACH(an_action_that_only_causes_delays_is_marked_as_a_background_fault, 0, (int)action_count())
{
    const uint64_t delaying_effects = EFFECT(PAUSES) | EFFECT(SLOWS_STEPS) |
                                      EFFECTS_DELAYING_WRITES | EFFECT(LOSES_PACKETS) |
                                      EFFECT(DELAYS) | EFFECT(REORDERS) | EFFECT(HOLDS_MESSAGES) |
                                      EFFECT(DUPLICATES) | EFFECT(CHANGES_CLOCK);
    const struct action *action = action_at((size_t)_i);
    ck_assert_msg(action_does(action, ~delaying_effects) || action->traits & ACTION_BACKGROUND,
                  "%s lacks ACTION_BACKGROUND", action->name);
}

static const struct {
    const char *network, *fault;
    uint64_t counts_ms;
    bool is_unchecked;
} real_faults[] = {
    {"'latency': '1ms'", "'delay', 'add': '1ms'", 0, false}, /* too short to notice */
    {"'latency': '1ms'", "'delay', 'add': '3s'", 3000, false},
    {"'latency': '1ms'", "'delay', 'add': {'uniform': ['2s', '4s']}", 2000, true},
    {"'latency': '1ms'", "'loss', 'probability': 0.001", 0, true},
    {"'latency': '1ms', 'transport': 'tcp'", "'block-dial'", 0, true},
    {"'latency': '1ms', 'loss': 0.3", "'pause', 'node': 'n3'", 0, true},
    {"'latency': '1ms'", "'pause', 'node': 'n3'", 0, false},
};

TEST_EACH(on_real_links_only_a_certain_delay_counts_and_the_rest_is_reported_as_unchecked, 0,
          (int)countof(real_faults))
{
    struct rig rig;
    rig_open(&rig, str("'duration': '1s', 'network': {%s}, 'timeline': [{'at': '1ms', 'do': %s}]",
                       real_faults[_i].network, real_faults[_i].fault));
    rig_begin(&rig, 1, RIG_DEEDS);
    rig_run_to(&rig, 2); /* before the first message */
    struct cluster_state *cluster = &rig.world->state;
    ck_assert(!harms_have(harms_not_checked(cluster), HARM_term_churn));
    cluster->deeds[0].no_effect = 0; /* real links cannot tell that no message met the fault */
    hindrance_on_real_links(cluster, &cluster->deeds[0]);
    const struct hindrance_query query = {.heartbeats = HEARTBEATS_OF_RAFT, .leader = 1};
    ck_assert_uint_eq(longest_hindrance(cluster, &query, HINDRANCE_LINK, 2).length_ns,
                      real_faults[_i].counts_ms * NS_PER_MS);
    ck_assert(harms_have(harms_not_checked(cluster), HARM_term_churn) ==
              real_faults[_i].is_unchecked);
    rig_close(&rig);
}

/* Otherwise the action would be reported as having had an effect, whatever it found. */
TEST_EACH(an_action_that_can_test_its_effect_says_why_it_may_have_none, 0, (int)action_count())
{
    const struct action *action = action_at((size_t)_i);
    ck_assert_msg(action->no_effect || !(action->acts || action->has_zero_size || action->repairs),
                  "%s lacks no_effect", action->name);
}

/* A lasting fault must set `ends_by`. Otherwise a search for active faults would treat it as
 * already over. */
TEST_EACH(a_lasting_fault_declares_how_it_ends, 0, (int)action_count())
{
    const struct action *action = action_at((size_t)_i);
    ck_assert_msg(!action_is_lasting_fault(action) || action->ends_by, "%s lacks ends_by",
                  action->name);
}

TEST(a_fault_that_only_changes_writes_or_steps_is_shown_as_lasting)
{
    const struct action of_writes = {.on_write = action_find("disk-slow")->on_write};
    const struct action of_steps = {.on_step = action_find("slow")->on_step};
    ck_assert(deed_is_lasting(&(struct deed){.action = &of_writes}));
    ck_assert(deed_is_lasting(&(struct deed){.action = &of_steps}));
}

TEST_EACH(an_action_has_an_example_with_all_the_parameters_that_it_requires, 0, (int)action_count())
{
    const struct action *action = action_at((size_t)_i);
    cJSON *example = cJSON_Parse(action->example);
    ck_assert_msg(cJSON_IsObject(example), "%s has no example", action->name);
    for (const struct field *field = action->fields; field->name; field++)
        ck_assert(!field->required || json_member(example, field->name));
    for (const cJSON *key = example->child; key; key = key->next)
        ck_assert(field_find(action->fields, key->string) ||
                  (action->ends_by && strcmp(key->string, "for") == 0));
    cJSON_Delete(example);
}
