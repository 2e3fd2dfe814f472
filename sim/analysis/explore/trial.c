#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explore/swarm.h"
#include "sim/analysis/explore/swarm_draw.h"
#include "sim/analysis/explore/trial.h"
#include "sim/base/json.h"
#include "sim/base/quantity.h"
#include "sim/base/text.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/world/transport.h"
#include "sim/observe/judge/health.h"
#include "sim/observe/metrics/waits.h"
#include "sim/observe/run/account.h"
#include "sim/show/json/tree.h"

struct testbed *testbed_open(const char *file, const struct coverage *known, uint64_t event_limit)
{
    struct testbed *bed = allocate(1, sizeof *bed);
    bed->file = file;
    bed->event_limit = event_limit;
    bed->aim = HARM_COUNT;
    bed->run = run_new();
    bed->seen = allocate(1, sizeof *bed->seen);
    bed->watch = (struct coverage_watch){.known = known, .seen = bed->seen};
    return bed;
}

void testbed_close(struct testbed *bed)
{
    run_free(bed->run);
    free(bed->seen);
    free(bed->watch.fresh);
    free(bed);
}

/* ---- one run ---- */

/* When the plan has nothing more in store. What waits for a record is taken to have come. */
static uint64_t calm_from_ns(const struct scenario *scenario)
{
    uint64_t last_ns = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        uint64_t end_ns = item->chaos ? item->until_ns : distribution_high(&item->at);
        if (item->for_given)
            end_ns += distribution_high(&item->length);
        if (end_ns < scenario->duration_ns && end_ns > last_ns)
            last_ns = end_ns;
    }
    return last_ns;
}

enum { SETTLED_TIMEOUTS = 3 };

/* The calm follows the last fault. Over TCP it begins only when stalled connections have recovered:
 * until then old messages may arrive, and a node may return with a higher term. */
struct calm {
    uint64_t from_ns;   /* as far as is known */
    uint64_t latest_ns; /* by then every connection has recovered */
    uint64_t look_ns;   /* when the connections are checked next */
    bool recovering;    /* at the last check */
};

/* Brokers notice a fault only when a session ends or a replica has lagged for long enough. */
static struct calm calm_of(const struct scenario *scenario)
{
    const struct elector_options *elector = &scenario->elector_options;
    uint64_t over_ns = calm_from_ns(scenario), recovery_ns = scenario->connections.recovery_ns;
    uint64_t notice_ns = scenario->elector ? max_u64(elector->timeout_ns, elector->lag_ns) : 0;
    return (struct calm){.from_ns = over_ns + min_u64(notice_ns, recovery_ns),
                         .latest_ns = over_ns + recovery_ns,
                         .look_ns = recovery_ns ? over_ns : NS_MAX};
}

static void check_connections(struct calm *calm, const struct run *run, uint64_t rest_ns)
{
    enum { CHECKS_A_REST = 16 };
    uint64_t now_ns = run->cluster->now_ns;
    if (calm->recovering)
        calm->from_ns = max_u64(calm->from_ns, min_u64(now_ns, calm->latest_ns));
    calm->recovering = now_ns < calm->latest_ns && transport_recovers(run->world);
    calm->look_ns = now_ns < calm->latest_ns ? now_ns + rest_ns / CHECKS_A_REST : NS_MAX;
}

/* Runs until a leader has served for a few timeouts in the calm, or liveness is absent; false: the
 * run is over. */
static bool run_until_settled(struct run *run, struct calm *calm, uint64_t rest_ns)
{
    while (run_step(run)) {
        const struct health *health = health_of(run->cluster);
        if (run->cluster->now_ns >= calm->look_ns)
            check_connections(calm, run, rest_ns);
        if (run->liveness.absent ||
            (health->serving && !calm->recovering &&
             run->cluster->now_ns >= max_u64(calm->from_ns, health->serving_since_ns) + rest_ns))
            return true;
    }
    return false;
}

/* By when, after a calm from that time, delayed faults have begun and each client has sent again.
 */
static uint64_t all_tried_ns(const struct scenario *scenario, uint64_t calm_ns)
{
    uint64_t last_ns = calm_ns;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *item = &scenario->items[i];
        last_ns = max_u64(last_ns, item->chaos ? min_u64(item->until_ns, scenario->duration_ns)
                                               : calm_ns + distribution_high(&item->after));
    }
    calm_ns = last_ns;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        uint64_t write_ns = max_u64(calm_ns, client->from_ns) + distribution_high(&client->every);
        uint64_t read_ns =
            max_u64(calm_ns, client->read.from_ns) + distribution_high(&client->read.every);
        last_ns = max_u64(last_ns, max_u64(min_u64(write_ns, client->until_ns),
                                           min_u64(read_ns, client->read.until_ns)));
    }
    return last_ns;
}

static bool any_client_goes_on(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (client_stops_ns(&scenario->clients[i]) >= scenario->duration_ns)
            return true;
    return false;
}

/* Can all the followers that lag be ones that the schedule leaves broken? */
static bool only_broken_nodes_lag(const struct cluster_state *cluster, const struct harm_sign *sign)
{
    uint32_t leader = health_of(cluster)->serving;
    struct raft_set broken = {{0}};
    for (uint32_t id = 1; leader && id <= cluster->node_count; id++) {
        const struct fault_query query = {
            .running = true, .node = id, .from = leader, .to = id, .both = true};
        if ((id != leader || cluster->nodes[id]->apply_stalls) && node_runs(cluster, id) &&
            fault_find(cluster, query))
            raft_set_add(&broken, id);
    }
    return sign->subject && raft_set_has(&broken, sign->subject) &&
           sign->count <= raft_set_count(&broken);
}

/* The majority that a schedule heals is one of the first members, and they may have changed. A
 * leader that works shows that a quorum is well all the same. */
static bool heals_no_quorum(const struct cluster_state *cluster)
{
    const struct deed *heal = fault_find(cluster, (struct fault_query){.effects = EFFECT(HEALS)});
    return heal && !health_of(cluster)->serving && cluster->members_from &&
           !members_quorum(&cluster->members, &heal->hit);
}

/* A fault that waits for a record may begin after the heal, and then nothing ends it. If it leaves
 * a healthy quorum without a leader, the check of liveness says so. */
static bool fault_missed_heal(const struct cluster_state *cluster)
{
    const struct fault_query query = {.running = true};
    const struct deed *heal = fault_find(cluster, (struct fault_query){.effects = EFFECT(HEALS)});
    if (!heal || health_of(cluster)->serving)
        return false;
    for (const struct deed *deed = NULL; (deed = fault_previous(cluster, &query, deed));)
        if (deed->began_ns > heal->began_ns && fault_end_ns(deed) == NS_MAX)
            return true;
    return false;
}

/* What a schedule causes on purpose is no finding: long outages and churn during its faults, the
 * lag of nodes that it does not heal, the wait of clients that stop before they can try again, and
 * whatever lasts because it heals no quorum or a fault comes after its heal. Without topics, data
 * counts as lost only while its nodes are away. */
static bool is_by_design(const struct cluster_state *cluster, enum harm_id id,
                         const struct harm_sign *sign)
{
    bool ends_with_fault = harm_at(id)->kind == HARM_STATE ||
                           (id == HARM_data_lost && !cluster->scenario->layout.partition_count);
    return harm_at(id)->kind == HARM_EXCESS || (ends_with_fault && fault_missed_heal(cluster)) ||
           (harm_at(id)->kind == HARM_STATE && heals_no_quorum(cluster)) ||
           (id == HARM_clients_unserved && !any_client_goes_on(cluster->scenario)) ||
           (id == HARM_followers_behind && only_broken_nodes_lag(cluster, sign));
}

static uint32_t lasting_harms(const struct run *run)
{
    uint32_t harms = run->account.harms;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        if (harms_have(harms, id) && is_by_design(run->cluster, id, &run->account.signs[id]))
            harms &= ~(1U << id);
    return harms;
}

/* Would a run that ended now show no sign of any lasting harm? A request in flight is no sign, if
 * it was sent within the last `rest_ns`. */
static bool looks_unharmed(const struct run *run, uint64_t rest_ns)
{
    struct cluster_state ended = *run->cluster;
    ended.end_ns = ended.now_ns; /* nodes that are down now stay down */
    const struct harm_view view = harm_view_of(&ended, run->measures);
    for (enum harm_id id = 0; id < HARM_COUNT; id++) {
        struct harm_sign sign = harm_look(id, &view);
        if (sign.count && sign.length_ns >= min_u64(sign.ordinary_ns, rest_ns) &&
            !is_by_design(&ended, id, &sign))
            return false;
    }
    return true;
}

/* While a link flaps or loses packets, or a disk is about to hang, one request that was served says
 * nothing of the next. */
static bool clients_depend_on_luck(const struct cluster_state *cluster)
{
    const struct fault_query by_chance = {.running = true,
                                          .effects = EFFECT(FLAPS_LINKS) | EFFECT(LOSES_PACKETS) |
                                                     EFFECT(HANGS_WRITES)};
    return any_client_goes_on(cluster->scenario) && fault_find(cluster, by_chance);
}

/* The rest of a settled run without a sign of harm would be the same over and over, so it ends
 * early. Any other run goes on to its duration: a harm is only ever reported of a whole run.
 * Returns how many new states the run reached until it first settled. */
static uint32_t run_as_needed(struct testbed *bed, const struct scenario *scenario)
{
    struct run *run = bed->run;
    uint64_t rest_ns = SETTLED_TIMEOUTS * swarm_timeout_ns(scenario);
    struct calm calm = calm_of(scenario);
    bool goes_on = run_until_settled(run, &calm, rest_ns);
    uint32_t fresh_count = bed->watch.fresh_count;
    uint64_t look_ns = 0;
    for (; goes_on; goes_on = run_until_settled(run, &calm, rest_ns)) {
        uint64_t now_ns = run->cluster->now_ns;
        if (run->liveness.absent || now_ns < look_ns)
            continue;
        uint64_t served_ns = max_u64(calm.from_ns, health_of(run->cluster)->serving_since_ns);
        look_ns = all_tried_ns(scenario, served_ns) + rest_ns;
        if (now_ns >= look_ns && !clients_depend_on_luck(run->cluster) &&
            looks_unharmed(run, rest_ns))
            break;
        look_ns = max_u64(look_ns, now_ns + rest_ns / SETTLED_TIMEOUTS);
    }
    return fresh_count;
}

static void subscribe(void *context, const struct cluster_state *cluster)
{
    coverage_open(context, cluster);
}

/* The harms of that set in the account's words, each followed by `end`. */
static void add_harms(const struct run *run, uint32_t harms, const char *end, struct text *text)
{
    for (harms &= run->account.harms; harms; harms &= harms - 1) {
        account_harm_text(run, harms_gravest(harms), text);
        text_add(text, "%s", end);
    }
}

static void judge(struct testbed *bed, struct trial *trial)
{
    const struct run *run = bed->run;
    const struct cluster_state *cluster = run->cluster;
    struct text detail = {0};
    trial->events = cluster->events;
    trial->simulated_ns = cluster->now_ns;
    trial->harms = lasting_harms(run);
    trial->expected = run->account.expected & trial->harms;
    trial->liveness_judged =
        run->liveness_absent ||
        (run->liveness_holds && !harms_have(run->account.open, HARM_no_leader));
    if (cluster->stream->judge.broken) {
        trial->end = EXPLORE_SAFETY;
        snprintf(trial->rule, sizeof trial->rule, "%s", cluster->stream->judge.rule);
        text_add(&detail, "%s", cluster->stream->judge.detail);
    } else if (run->liveness_absent) {
        trial->end = EXPLORE_LIVENESS;
        snprintf(trial->rule, sizeof trial->rule, "liveness");
        add_harms(run, HARM_BIT(no_leader) - 1, "; liveness ", &detail);
        text_add(&detail, "%s", run_liveness(run).text);
    } else if (run->end == RUN_LIMIT) {
        trial->end = EXPLORE_UNDECIDED;
        snprintf(trial->rule, sizeof trial->rule, "limit of events");
        text_add(&detail, "%s events were over at %s: undecided", short_count(cluster->popped).text,
                 short_at(cluster->now_ns).text);
    } else if (run->account.ran_on_ns && run->sequel->cluster->stream->judge.broken) {
        trial->end = EXPLORE_UNDECIDED;
        snprintf(trial->rule, sizeof trial->rule, "a rule broke after the end");
        text_add(&detail, "%s", run->why);
    } else if (trial->harms) {
        trial->end = EXPLORE_HARMED;
        add_harms(run, 1U << bed->aim, "", &detail);
        if (bed->aim == HARM_no_leader && !run->liveness_holds)
            text_add(&detail, "; liveness %s", run_liveness(run).text);
    }
    if (trial->end == EXPLORE_UNDECIDED)
        snprintf(trial->cause, sizeof trial->cause, "this schedule");
    snprintf(trial->detail, sizeof trial->detail, "%s", text_of(&detail));
    text_close(&detail);
}

static void run_once(struct testbed *bed, const cJSON *schedule, struct trial *trial)
{
    struct scenario scenario;
    struct run_options options = {
        .event_limit = bed->event_limit, .subscribe = subscribe, .context = &bed->watch};
    swarm_read(bed->file, schedule, &scenario);
    *trial = (struct trial){.end = EXPLORE_HELD};
    run_prepare(bed->run, &scenario, scenario.seed, &options);
    trial->fresh_count = run_as_needed(bed, &scenario);
    run_judge(bed->run);
    judge(bed, trial);
    scenario_close(&scenario);
}

/* ---- what it does not need ---- */

static bool fails_alike(struct testbed *bed, const cJSON *schedule, const struct trial *wanted,
                        struct trial *trial)
{
    run_once(bed, schedule, trial);
    return trial->end == wanted->end && strcmp(trial->rule, wanted->rule) == 0 &&
           (bed->aim == HARM_COUNT ||
            harms_have(trial->harms & ~harms_implied(trial->harms), bed->aim));
}

/* What can be left out: items, clients, what is special about nodes. */
enum list { LIST_TIMELINE, LIST_CLIENTS, LIST_OVERRIDES, LISTS };

static cJSON *list_of(const cJSON *schedule, enum list list)
{
    const cJSON *cluster = json_member(schedule, "cluster");
    switch (list) {
    case LIST_TIMELINE:
        return json_member(schedule, "timeline");
    case LIST_CLIENTS:
        return json_member(schedule, "clients");
    case LIST_OVERRIDES:
        return json_member(cluster, "overrides");
    case LISTS:
        break;
    }
    return NULL;
}

/* Leaves out each member of the list alone, the last first. True: some could be. A harm is
 * one because it outlasts the heal, so that stays. */
static bool reduce_list(struct testbed *bed, cJSON **schedule, enum list list, struct trial *trial)
{
    struct trial another;
    bool reduced = false;
    for (int i = cJSON_GetArraySize(list_of(*schedule, list)); i-- > 0;) {
        if (bed->aim < HARM_COUNT && list == LIST_TIMELINE &&
            cJSON_GetArrayItem(list_of(*schedule, list), i) == swarm_heal(*schedule))
            continue;
        cJSON *copy = cJSON_Duplicate(*schedule, true);
        cJSON_DeleteItemFromArray(list_of(copy, list), i);
        bool alike = fails_alike(bed, copy, trial, &another);
        cJSON_Delete(alike ? *schedule : copy);
        *schedule = alike ? copy : *schedule;
        *trial = alike ? another : *trial;
        reduced = reduced || alike;
    }
    return reduced;
}

/* ---- cause ---- */

static uint32_t count_of(const cJSON *schedule, const char *action)
{
    uint32_t count = 0;
    const cJSON *item;
    cJSON_ArrayForEach(item, list_of(schedule, LIST_TIMELINE))
    {
        const cJSON *what = json_member(item, "do");
        count += strcmp(what->valuestring, action) == 0;
    }
    return count;
}

static bool has_hazard(const cJSON *schedule, const struct hazard *hazard)
{
    bool has = false;
    cJSON *value = swarm_hazard_value(hazard);
    const cJSON *node;
    cJSON_ArrayForEach(node, list_of(schedule, LIST_OVERRIDES))
    {
        has = has || cJSON_Compare(json_member(node, hazard->option), value, true);
    }
    cJSON_Delete(value);
    return has;
}

static void add_cause(struct text *text, const char *name)
{
    text_add(text, "%s%s", text->count ? ", " : "", name);
}

/* Actions in the table's order, each once, then what hosts do wrong and unsafe options. */
static void name_cause(const cJSON *schedule, struct trial *trial)
{
    struct text text = {0};
    for (size_t i = 0; i < action_count(); i++) {
        uint32_t count = count_of(schedule, action_at(i)->name);
        if (count == 0 || strcmp(action_at(i)->name, "heal") == 0)
            continue;
        add_cause(&text, action_at(i)->name);
        trial->faults += count;
        trial->needs |= UINT64_C(1) << i;
    }
    must(action_count() + swarm_hazard_count() <= 64);
    for (size_t i = 0; i < swarm_hazard_count(); i++)
        if (has_hazard(schedule, swarm_hazard_at(i))) {
            add_cause(&text, swarm_hazard_at(i)->option);
            trial->needs |= UINT64_C(1) << (action_count() + i);
        }
    snprintf(trial->cause, sizeof trial->cause, "%s", text.count ? text_of(&text) : "no fault");
    text_close(&text);
}

/* What was wrong becomes what is expected, so that the file is a test of a known failure. */
static void expect_it(cJSON *schedule, const struct trial *trial)
{
    char word[96];
    cJSON *expect = json_member(schedule, "expect");
    const cJSON *liveness = json_member(expect, "liveness");
    bool safety = trial->end == EXPLORE_SAFETY;
    const char *tail = strchr(liveness->valuestring, ':');
    if (safety)
        snprintf(word, sizeof word, "broken:%s", trial->rule);
    else
        snprintf(word, sizeof word, "absent%s", tail ? tail : "");
    cJSON_DeleteItemFromObjectCaseSensitive(expect, "safety");
    cJSON_DeleteItemFromObjectCaseSensitive(expect, "liveness");
    cJSON_AddStringToObject(expect, safety ? "safety" : "liveness", word);
}

/* An empty list says nothing. */
static void drop_empty(cJSON *schedule)
{
    if (!cJSON_GetArraySize(list_of(schedule, LIST_TIMELINE)))
        cJSON_DeleteItemFromObjectCaseSensitive(schedule, "timeline");
    if (!cJSON_GetArraySize(list_of(schedule, LIST_CLIENTS)))
        cJSON_DeleteItemFromObjectCaseSensitive(schedule, "clients");
}

static char *reduce(struct testbed *bed, const cJSON *schedule, struct trial *trial)
{
    cJSON *left = cJSON_Duplicate(schedule, true);
    while (reduce_list(bed, &left, LIST_TIMELINE, trial))
        ;
    for (enum list list = LIST_CLIENTS; list < LISTS; list++)
        reduce_list(bed, &left, list, trial);
    name_cause(left, trial);
    if (trial->end == EXPLORE_HARMED)
        tree_expect_harms(left, trial->harms);
    else
        expect_it(left, trial);
    drop_empty(left);
    char *text = json_text(left);
    cJSON_Delete(left);
    return text;
}

/* ---- a trial ---- */

char *testbed_reduce_harm(struct testbed *bed, const cJSON *schedule, enum harm_id harm,
                          struct trial *trial)
{
    bed->aim = harm;
    bool again = fails_alike(bed, schedule, &(struct trial){.end = EXPLORE_HARMED}, trial);
    char *text = again ? reduce(bed, schedule, trial) : NULL;
    bed->aim = HARM_COUNT;
    snprintf(trial->rule, sizeof trial->rule, "%s", harm_at(harm)->name);
    return text;
}

void testbed_try(struct testbed *bed, const cJSON *schedule, struct bytes *result)
{
    struct trial trial;
    struct bytes fresh = {0};
    char *text = NULL;
    run_once(bed, schedule, &trial);
    uint32_t count = trial.fresh_count;
    bytes_add(&fresh, bed->watch.fresh, count * sizeof *bed->watch.fresh);
    if (trial.end == EXPLORE_SAFETY || trial.end == EXPLORE_LIVENESS)
        text = reduce(bed, schedule, &trial);
    else if (trial.end == EXPLORE_UNDECIDED)
        text = json_text(schedule);
    else
        trial.faults = (uint32_t)cJSON_GetArraySize(list_of(schedule, LIST_TIMELINE));
    trial.fresh_count = count;
    trial.text_size = text ? (uint32_t)strlen(text) + 1 : 0;
    bytes_add(result, &trial, sizeof trial);
    bytes_add(result, fresh.data, fresh.size);
    bytes_add(result, text, trial.text_size);
    free(fresh.data);
    free(text);
}
