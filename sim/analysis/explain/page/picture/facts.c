/* Builds the HTML page's JSON for everything except trace events: nodes, faults, outages and
 * campaigns. */
#include <inttypes.h>

#include "sim/analysis/explain/page/picture/parts.h"
#include "sim/show/action_notes.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

static const struct scenario *scenario_of(const struct page_source *source)
{
    return source->report->run->scenario;
}

static struct explained_run explained_run_of(const struct page_source *source)
{
    return (struct explained_run){source->report, source->watch};
}

/* ---- JSON helpers ---- */

cJSON *microseconds_json(uint64_t ns)
{
    /* A JavaScript number holds up to 285 years of microseconds exactly. */
    return ns >= NS_MAX ? cJSON_CreateNull() : cJSON_CreateNumber((double)ns_to_us_rounded_up(ns));
}

static void add_time_in_us(cJSON *object, const char *name, uint64_t ns)
{
    cJSON_AddItemToObject(object, name, microseconds_json(ns));
}

static void move_text_into_json(cJSON *object, const char *name, struct text *text)
{
    cJSON_AddStringToObject(object, name, text_of(text));
    text_close(text);
}

static void add_node_id_array(cJSON *object, const char *name, const struct raft_set *set)
{
    cJSON *list = cJSON_AddArrayToObject(object, name);
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id))
        cJSON_AddItemToArray(list, cJSON_CreateNumber(id));
}

/* ---- nodes ---- */

/* Returns 1 + the index of the campaign that made the node a candidate or pre-candidate, or 0. */
static uint32_t campaign_number_for_role(const struct page_source *source, uint32_t node,
                                         const struct look_change *look)
{
    const struct campaign *campaigns;
    uint32_t count = measures_campaigns(source->report->run->measures, &campaigns);
    uint32_t low = 0, high = count;
    if (look->look != LOOK_CANDIDATE && look->look != LOOK_PRECANDIDATE)
        return 0;
    while (low < high) { /* find the first campaign that began later */
        uint32_t middle = low + (high - low) / 2;
        if (campaigns[middle].at_ns <= look->at_ns)
            low = middle + 1;
        else
            high = middle;
    }
    while (low-- > 0)
        if (campaigns[low].node == node)
            return campaigns[low].prevote == (look->look == LOOK_PRECANDIDATE) ? low + 1 : 0;
    return 0;
}

/* Returns the node's roles over time, as a JSON list of [from, role (enum look), term, 1 + campaign
 * index]. Each entry applies until the next. */
static cJSON *role_history_json(const struct page_source *source, uint32_t node)
{
    const struct lane *lane = strip_lane(source->report->strip, node);
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < lane->count; i++) {
        const struct look_change *change = &lane->items[i];
        cJSON *item = cJSON_CreateArray();
        cJSON_AddItemToArray(item, microseconds_json(change->at_ns));
        cJSON_AddItemToArray(item, cJSON_CreateNumber(change->look));
        cJSON_AddItemToArray(item, cJSON_CreateNumber((double)change->term));
        cJSON_AddItemToArray(item,
                             cJSON_CreateNumber(campaign_number_for_role(source, node, change)));
        cJSON_AddItemToArray(list, item);
    }
    return list;
}

static void add_nodes_json(const struct page_source *source, cJSON *tree)
{
    cJSON *nodes = cJSON_AddArrayToObject(tree, "nodes");
    for (uint32_t node = 1; node <= scenario_of(source)->node_count; node++) {
        const struct scenario *scenario = scenario_of(source);
        const struct node_plan *plan = &scenario->nodes[node];
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "name", plan->name);
        if (plan->zone)
            cJSON_AddStringToObject(item, "zone", scenario->zones[plan->zone - 1].name);
        cJSON_AddBoolToObject(item, "broker",
                              scenario->elector && raft_set_has(&scenario->brokers, node));
        cJSON_AddBoolToObject(item, "voter", members_vote(&scenario->members, node));
        cJSON_AddBoolToObject(item, "timed", plan->backend.election_due != NULL);
        cJSON_AddItemToObject(item, "lane", role_history_json(source, node));
        cJSON_AddItemToObject(item, "leads", led_partition_counts_json(source->recording, node));
        cJSON_AddItemToArray(nodes, item);
    }
}

/* ---- the scenario's actions ---- */

static cJSON *fault_to_json(const struct page_source *source, const struct span *span)
{
    const struct deed *fault = &source->report->run->cluster->deeds[span->number];
    struct page page = {.report = source->report,
                        .scenario = scenario_of(source),
                        .name_width = PAGE_NAME_WIDTH_MAX};
    struct text words = {0};
    cJSON *item = cJSON_CreateObject();
    text_add(&words, "%s", deed_text(&page, fault));
    move_text_into_json(item, "words", &words);
    add_time_in_us(item, "at", span->begin_ns);
    add_time_in_us(item, "end", deed_is_lasting(fault) ? span->end_ns : span->begin_ns);
    add_node_id_array(item, "nodes", &fault->hit);
    const struct item *entry = &page.scenario->items[fault->item];
    if (entry->id && !entry->chaos && !entry->turns)
        cJSON_AddStringToObject(item, "id", entry->id);
    cJSON_AddStringToObject(item, "action", fault->action->name);
    cJSON_AddBoolToObject(item, "harmless",
                          action_does(fault->action, EFFECT(HEALS) | EFFECT(PROPOSES)));
    return item;
}

static void add_faults_json(const struct page_source *source, cJSON *tree)
{
    const struct span *spans;
    size_t count = strip_spans(source->report->strip, &spans);
    cJSON *faults = cJSON_AddArrayToObject(tree, "faults");
    for (size_t i = 0; i < count; i++)
        cJSON_AddItemToArray(faults, fault_to_json(source, &spans[i]));
}

/* ---- campaigns ---- */

/* Returns the JSON object with which the HTML page shows one campaign. */
static cJSON *campaign_to_json(const struct page_source *source, uint32_t campaign_index)
{
    const struct campaign *campaigns;
    struct explained_run explained = explained_run_of(source);
    struct text words = {0};
    measures_campaigns(source->report->run->measures, &campaigns);
    const struct campaign *campaign = &campaigns[campaign_index];
    cJSON *item = cJSON_CreateObject();
    cJSON_AddNumberToObject(item, "node", campaign->node);
    add_time_in_us(item, "at", campaign->at_ns);
    add_time_in_us(item, "heard", last_leader_contact_ns(&explained, campaign_index));
    struct text silence = {0};
    describe_delayed_heartbeat(&explained, campaign_index, &silence);
    move_text_into_json(item, "silence", &silence);
    tree_add_count(item, "term", campaign->term);
    if (campaign->episode != UINT32_MAX)
        cJSON_AddNumberToObject(item, "outage", campaign->episode);
    cJSON_AddBoolToObject(item, "prevote", campaign->prevote);
    cJSON_AddStringToObject(item, "why", trigger_name(campaign->trigger));
    add_node_id_array(item, "votes", &campaign->votes);
    tree_add_count(item, "voters", campaign->voters);
    tree_add_count(item, "needs", campaign->voters / 2 + 1);
    cJSON_AddBoolToObject(item, "won", campaign->won);
    cJSON_AddStringToObject(item, "failure",
                            campaign->ended ? failure_name(campaign->failure) : "");
    describe_campaign(&explained, campaign_index, &words);
    move_text_into_json(item, "words", &words);
    return item;
}

static void add_campaigns_json(const struct page_source *source, cJSON *tree)
{
    const struct campaign *campaigns;
    uint32_t count = measures_campaigns(source->report->run->measures, &campaigns);
    cJSON *list = cJSON_AddArrayToObject(tree, "campaigns");
    for (uint32_t i = 0; i < count; i++)
        cJSON_AddItemToArray(list, campaign_to_json(source, i));
}

/* ---- outages ---- */

void add_outage_phase(cJSON *phases, const char *words, uint64_t end_ns)
{
    cJSON *part = cJSON_CreateArray();
    cJSON_AddItemToArray(part, cJSON_CreateString(words));
    cJSON_AddItemToArray(part, microseconds_json(end_ns));
    cJSON_AddItemToArray(phases, part);
}

/* Adds the array "parts" with the outage's phases. It stays empty unless a leader was elected. */
static void add_failover_phases_json(cJSON *item, const struct episode *outage)
{
    static const char *const words[PHASE_COUNT] = {
        [PHASE_NO_QUORUM] = "too few nodes for a majority",
        [PHASE_DETECT] = "until a node campaigns",
        [PHASE_PREVOTE] = "pre-votes",
        [PHASE_VOTE] = "voting",
        [PHASE_COMMIT] = "first entry",
    };
    cJSON *phases = cJSON_AddArrayToObject(item, "parts");
    uint64_t before_ns = outage->begin_ns;
    if (outage->outcome != OUTCOME_ELECTED)
        return;
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        uint64_t end_ns = phase_begins_ns(outage, phase + 1);
        if (end_ns <= before_ns || end_ns > outage->end_ns)
            continue;
        add_outage_phase(phases, words[phase], end_ns);
        before_ns = end_ns;
    }
}

/* Returns the JSON object with which the HTML page shows one outage. */
static cJSON *outage_to_json(const struct page_source *source, uint32_t outage_index)
{
    const struct episode *outages;
    struct explained_run explained = explained_run_of(source);
    struct text cause = {0};
    measures_episodes(source->report->run->measures, &outages);
    const struct episode *outage = &outages[outage_index];
    cJSON *item = cJSON_CreateObject();
    cJSON_AddBoolToObject(item, "startup", outage_index == 0);
    add_time_in_us(item, "at", outage->begin_ns);
    add_time_in_us(item, "end", outage->end_ns);
    describe_episode_cause(&explained, outage_index, &cause);
    move_text_into_json(item, "cause", &cause);
    cJSON_AddNumberToObject(item, "leader", outage->leader);
    add_failover_phases_json(item, outage);
    cJSON_AddItemToObject(item, "told", episode_paragraphs(&explained, outage_index));
    return item;
}

/* Adds the array "outages" with the Raft and partition outages. If there are topics, also adds the
 * "partitions" object. */
static void add_outages_json(const struct page_source *source, cJSON *tree)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(source->report->run->measures, &outages);
    cJSON *list = cJSON_AddArrayToObject(tree, "outages");
    for (uint32_t i = 0; i < count; i++)
        cJSON_AddItemToArray(list, outage_to_json(source, i));
    add_partitions_json(source, tree, list);
}

/* ---- the run ---- */

/* If the run broke a safety rule, adds the object "broken" with the time, rule and explanation. */
static void add_broken_rule(const struct page_source *source, cJSON *tree)
{
    const struct run *run = source->report->run;
    struct explained_run explained = explained_run_of(source);
    if (!run->cluster->stream->judge.broken)
        return;
    cJSON *broken = cJSON_AddObjectToObject(tree, "broken");
    add_time_in_us(broken, "at", run->cluster->stream->judge.at_ns);
    cJSON_AddStringToObject(broken, "rule", run->cluster->stream->judge.rule);
    cJSON_AddItemToObject(broken, "told", violation_paragraphs(&explained));
}

/* Adds the verdict's word, and its reason followed by the caveats. */
static void add_verdict(const struct run *run, cJSON *tree)
{
    struct judgement judgement = run_judgement(run);
    struct text caveats = {0};
    text_add(&caveats, "%s", verdict_caveats_text(run));
    if (caveats.count)
        text_add(&judgement.reason, ". %s", text_of(&caveats));
    cJSON_AddStringToObject(tree, "verdict", judgement_word_name(judgement.word));
    cJSON_AddStringToObject(tree, "judged", text_of(&judgement.reason));
    text_close(&caveats);
    judgement_close(&judgement);
}

/* Adds the page's top-level facts to `tree`: settings, verdict, harms, warnings, summary, replay
 * command, end time and event counts. */
static void add_verdict_and_summary(const struct page_source *source, cJSON *tree)
{
    const struct run *run = source->report->run;
    struct text settings = {0}, summary = {0}, replay = {0};
    struct explained_run explained = explained_run_of(source);
    cJSON_AddStringToObject(tree, "schema", "raftsim-picture/1");
    text_add(&settings, "%s", settings_words(run->scenario));
    text_add(&settings, ", seed %" PRIu64, run->seed);
    move_text_into_json(tree, "settings", &settings);
    add_verdict(run, tree);
    tree_add_harms(tree, run);
    notes_add_json(tree, run->scenario);
    action_notes_add_json(tree, run);
    add_node_behaviour_warning_json(tree, silent_node_find(run->silence, run->cluster));
    cJSON_AddBoolToObject(tree, "passed", run_verdict_with_objectives(run) == VERDICT_PASS);
    describe_run(&explained, &summary);
    if (scenario_is_kraft(run->scenario))
        cJSON_AddBoolToObject(tree, "kraft", true);
    move_text_into_json(tree, "gist", &summary);
    text_add(&replay, "%s", report_replay(source->report));
    move_text_into_json(tree, "replay", &replay);
    add_time_in_us(tree, "end", run->simulated_ns);
    tree_add_count(tree, "count", source->recording->count);
    tree_add_count(tree, "seen", source->recording->seen);
}

static void add_objectives_json(const struct run *run, cJSON *tree)
{
    const struct objective_answers answers = run_objectives(run);
    cJSON *list = cJSON_AddArrayToObject(tree, "objectives");
    for (uint32_t i = 0; i < answers.count; i++) {
        struct text text = {0};
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "what", objective_answer_word(&answers.items[i]));
        text_add(&text, "%s", describe_objective_value(&answers.items[i]));
        move_text_into_json(item, "text", &text);
        cJSON_AddItemToArray(list, item);
    }
}

cJSON *page_data_json(const struct page_source *source)
{
    cJSON *tree = cJSON_CreateObject();
    add_verdict_and_summary(source, tree);
    add_objectives_json(source->report->run, tree);
    const struct results results = results_of_run(source->report->run);
    results_add_boxes_json(&results, tree);
    add_broken_rule(source, tree);
    picture_add_names(tree);
    add_nodes_json(source, tree);
    add_faults_json(source, tree);
    add_campaigns_json(source, tree);
    add_outages_json(source, tree);
    add_what_if_menu(source, tree);
    return tree;
}
