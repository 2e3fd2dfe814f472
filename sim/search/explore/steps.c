#include "sim/search/explore/steps.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"
#include "sim/observe/judge/liveness.h"
#include "sim/observe/judge/stall.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/key_roles.h"
#include "sim/search/schedule/draw.h"
#include "sim/search/schedule/schedule.h"

/* What is done to a node, and to a directed link. `brief`: for half the least timeout, so that it
 * is over before most notice; else until the end. */
struct step_fault {
    const char *action;
    bool brief;
    bool loses; /* its disk loses what is under way */
};

static const struct step_fault node_faults[] = {
    {"crash", true, false},    {"crash", true, true},       {"crash", false, false},
    {"pause", true, false},    {"pause", false, false},     {"isolate", true, false},
    {"isolate", false, false}, {"disk-stall", true, false}, {"disk-stall", false, false},
};
static const struct step_fault link_faults[] = {
    {"cut", true, false},
    {"cut", false, false},
    {"hold", true, false},
    {"duplicate", true, false},
};

struct steps {
    const cJSON *plan;
    bool pairs;
    uint64_t *times_ns;
    size_t count, room;
    uint64_t begin_ns, end_ns; /* of the election */
    struct scenario scenario;
    uint64_t brief_ns, duration_ns;
};

/* ---- the steps ---- */

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct steps *steps = state;
    (void)cluster;
    if (!trace_hashes[record->kind] ||
        (steps->count > 0 && steps->times_ns[steps->count - 1] == record->at_ns))
        return;
    steps->times_ns =
        make_room(steps->times_ns, &steps->room, steps->count + 1, sizeof *steps->times_ns);
    steps->times_ns[steps->count++] = record->at_ns;
}

static void subscribe(void *context, const struct cluster_state *cluster)
{
    cluster_subscribe(cluster, record_all_kinds,
                      (struct subscription){.observe = observe, .state = context});
}

/* The first failover that ended; if there was none, the cold start. */
static const struct episode *election_of(const struct run *run)
{
    const struct episode *episodes, *start = NULL;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        if (episodes[i].committed_ns == UINT64_MAX)
            continue;
        if (episodes[i].cause != CAUSE_START)
            return &episodes[i];
        start = start ? start : &episodes[i];
    }
    return start;
}

static void keep_election(struct steps *steps, const struct episode *election)
{
    size_t kept = 0;
    steps->begin_ns = election->begin_ns;
    steps->end_ns = election->committed_ns;
    for (size_t i = 0; i < steps->count; i++)
        if (steps->times_ns[i] >= steps->begin_ns && steps->times_ns[i] <= steps->end_ns)
            steps->times_ns[kept++] = steps->times_ns[i];
    steps->count = kept;
}

static bool find_steps(struct steps *steps)
{
    struct run *run = run_new();
    struct run_options options = {
        .subscribe = subscribe, .context = steps, .stops_at_duration = true};
    run_execute(run, &steps->scenario, steps->scenario.seed, &options);
    const struct episode *election = election_of(run);
    if (election)
        keep_election(steps, election);
    run_free(run);
    return election != NULL;
}

/* The plan's own faults stay; what it expects of them does not. */
static cJSON *copy_plan(const struct steps *steps)
{
    cJSON *copy = cJSON_Duplicate(steps->plan, true);
    remove_keys_with_role(copy, KEY_STOP | KEYS_JUDGING);
    cJSON_DeleteItemFromObjectCaseSensitive(copy, "$schema");
    if (!steps->scenario.duration_given || steps->scenario.duration_ns < steps->duration_ns)
        put_value(copy, "duration", exact_time_value(steps->duration_ns));
    ADD_KEYS(copy,
             KEY("expect", OBJECT(KEY("safety", "holds"), KEY("liveness", "holds:outsiders"))));
    if (!json_member(copy, "timeline"))
        cJSON_AddArrayToObject(copy, "timeline");
    return copy;
}

struct steps *steps_open(const char *file, const cJSON *plan, bool pairs, struct error *error)
{
    struct steps *steps = allocate(1, sizeof *steps);
    *steps = (struct steps){.plan = plan, .pairs = pairs};
    swarm_read(file, plan, &steps->scenario);
    steps->brief_ns = shortest_election_ns(&steps->scenario) / 2 + 1;
    if (!find_steps(steps)) {
        steps_close(steps);
        refuse(error, "%s: this scenario elects no leader, so there is no election to explore",
               file);
        return NULL;
    }
    steps->duration_ns =
        steps->end_ns + 2 * steps->brief_ns + 2 * liveness_longest_ns(&steps->scenario);
    struct scenario copy;
    cJSON *schedule = copy_plan(steps);
    bool fits = scenario_build(&copy, file, schedule, error); /* a client may start too late */
    scenario_close(&copy);
    cJSON_Delete(schedule);
    if (!fits)
        steps_close(steps);
    return fits ? steps : NULL;
}

void steps_close(struct steps *steps)
{
    scenario_close(&steps->scenario);
    free(steps->times_ns);
    free(steps);
}

/* ---- how many ---- */

static uint64_t harms_per_step(const struct steps *steps)
{
    uint64_t nodes = steps->scenario.node_count;
    return nodes * countof(node_faults) + nodes * (nodes - 1) * countof(link_faults);
}

static uint64_t singles(const struct steps *steps)
{
    return steps->count * harms_per_step(steps);
}

uint64_t steps_count(const struct steps *steps)
{
    uint64_t one = singles(steps);
    return steps->pairs ? one * (one - 1) / 2 : one;
}

const char *steps_text(const struct steps *steps)
{
    return str("the election has %zu steps from %s to %s, and each step has %" PRIu64
               " possible faults",
               steps->count, str_at(steps->begin_ns), str_at(steps->end_ns), harms_per_step(steps));
}

/* ---- a schedule ---- */

static const char *name_of(const struct steps *steps, uint64_t id)
{
    return steps->scenario.nodes[id].name;
}

static cJSON *item_at(const char *action, uint64_t at_ns)
{
    return OBJECT(KEY("at", duration_write(at_ns).text), KEY("do", action),
                  KEY("optional", (bool)true));
}

static void add_lose(const struct steps *steps, cJSON *timeline, uint64_t id, uint64_t at_ns)
{
    ADD_ITEM(timeline, ADD_KEYS(item_at("disk-lose", at_ns), KEY("node", name_of(steps, id))));
}

static void add_link(const struct steps *steps, cJSON *item, uint64_t link)
{
    uint64_t others = steps->scenario.node_count - 1;
    uint64_t from = link / others + 1, to = link % others + 1;
    ADD_KEYS(item, KEY("from", name_of(steps, from)), KEY("to", name_of(steps, to + (to >= from))));
}

/* Number 0 .. singles - 1: the step, then the harm, then whom. */
static void add_single(const struct steps *steps, cJSON *timeline, uint64_t number)
{
    uint64_t nodes = steps->scenario.node_count, links = nodes * (nodes - 1);
    uint64_t at_ns = steps->times_ns[number / harms_per_step(steps)];
    uint64_t which = number % harms_per_step(steps);
    bool of_node = which < nodes * countof(node_faults);
    uint64_t of_links = which - nodes * countof(node_faults);
    const struct step_fault *harm =
        of_node ? &node_faults[which / nodes] : &link_faults[of_links / links];
    cJSON *item = item_at(harm->action, at_ns);
    if (of_node)
        cJSON_AddStringToObject(item, "node", name_of(steps, which % nodes + 1));
    else
        add_link(steps, item, of_links % links);
    if (strcmp(harm->action, "duplicate") == 0)
        cJSON_AddRawToObject(item, "probability", "1");
    if (harm->brief)
        cJSON_AddStringToObject(item, "for", duration_write(steps->brief_ns).text);
    if (harm->loses)
        add_lose(steps, timeline, which % nodes + 1, at_ns);
    cJSON_AddItemToArray(timeline, item);
}

/* An item keeps the id that it has, its position, when others are added behind it. */
static void name_items(cJSON *timeline)
{
    unsigned position = 0;
    for (cJSON *item = timeline->child; item; item = item->next, position++) {
        if (!json_member(item, "id"))
            cJSON_AddStringToObject(item, "id", str("timeline[%u]", position));
        put_value(item, "optional", cJSON_CreateTrue());
    }
}

cJSON *steps_schedule(const struct steps *steps, uint64_t number)
{
    cJSON *plan = copy_plan(steps);
    cJSON *timeline = json_member(plan, "timeline");
    uint64_t all = singles(steps);
    must(number > 0 && number <= steps_count(steps));
    if (steps->pairs) {
        uint64_t one = chance_between(chance_draw(number, 0), 0, all - 1);
        uint64_t other = chance_between(chance_draw(number, 1), 0, all - 2);
        add_single(steps, timeline, one);
        add_single(steps, timeline, other + (other >= one));
    } else {
        add_single(steps, timeline, number - 1);
    }
    name_items(timeline);
    return plan;
}
