/* Builds the HTML page's JSON for everything except trace events: nodes, faults, outages and
 * campaigns. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/sorted.h"
#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/connections.h"
#include "sim/explain/findings.h"
#include "sim/explain/page/picture/parts.h"
#include "sim/explain/sections.h"
#include "sim/explain/timeline.h"
#include "sim/observe/judge/holdup.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/metrics/items.h"
#include "sim/scenario/message_name.h"
#include "sim/show/action_notes.h"
#include "sim/show/clients.h"
#include "sim/show/fault_words.h"
#include "sim/show/focus_limit.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/page.h"

/* ---- JSON helpers ---- */

cJSON *microseconds_json(uint64_t ns)
{
    /* A JavaScript number holds up to 285 years of microseconds exactly. */
    return ns >= NS_MAX ? cJSON_CreateNull() : cJSON_CreateNumber((double)ns_to_us_rounded_up(ns));
}

static cJSON *node_ids_json(const struct raft_set *set)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id))
        ADD_ITEM(list, id);
    return list;
}

/* ---- nodes ---- */

/* Returns 1 + the index of the campaign that made the node a candidate or pre-candidate, or 0. */
static uint32_t campaign_number_for_role(const struct page_source *source, uint32_t node,
                                         const struct look_change *look)
{
    const struct campaign *campaigns = source->explain->page.campaigns;
    if (look->look != LOOK_CANDIDATE && look->look != LOOK_PRECANDIDATE)
        return 0;
    size_t begun = COUNT_UP_TO(campaigns, source->explain->page.campaign_count, at_ns, look->at_ns);
    for (uint32_t i = (uint32_t)begun; i-- > 0;)
        if (campaigns[i].node == node)
            return campaigns[i].prevote == (look->look == LOOK_PRECANDIDATE) ? i + 1 : 0;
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
        ADD_ITEM(list, LIST(microseconds_json(change->at_ns), tree_of_count(change->look),
                            cJSON_CreateNumber((double)change->term),
                            TREE(campaign_number_for_role(source, node, change))));
    }
    return list;
}

static void add_nodes_json(const struct page_source *source, cJSON *tree)
{
    cJSON *nodes = cJSON_AddArrayToObject(tree, "nodes");
    const struct scenario *scenario = source->report->run->scenario;
    for (uint32_t node = 1; node <= scenario->node_count; node++) {
        const struct node_plan *plan = &scenario->nodes[node];
        cJSON *item = OBJECT(
            KEY("name", plan->name),
            KEY_IF(plan->zone, "zone", scenario->zones[plan->zone - 1].name),
            KEY("broker", (bool)(scenario->elector && raft_set_has(&scenario->brokers, node))),
            KEY("voter", members_vote(&scenario->members, node)),
            KEY("timed", (bool)(plan->backend.election_due != NULL)),
            KEY("lane", role_history_json(source, node)));
        ADD_ITEM(nodes, item);
    }
}

/* ---- the scenario's actions ---- */

static cJSON *fault_to_json(const struct page_source *source, const struct deed *fault)
{
    const struct item *entry = &source->explain->page.scenario->items[fault->item];
    return OBJECT(KEY("words", fault_label(&source->explain->page, fault)),
                  KEY("at", microseconds_json(fault->began_ns)),
                  KEY("end", microseconds_json(deed_is_lasting(fault) ? deed_bar_end_ns(fault)
                                                                      : fault->began_ns)),
                  KEY("nodes", node_ids_json(&fault->hit)),
                  KEY("from", node_ids_json(&fault->from)), KEY("to", node_ids_json(&fault->to)),
                  KEY_IF(entry->id && !entry->chaos && !entry->turns, "id", entry->id),
                  KEY("action", fault->action->name),
                  KEY("harmless", action_does(fault->action, EFFECT(HEALS) | EFFECT(PROPOSES))));
}

static void add_faults_json(const struct page_source *source, cJSON *tree)
{
    const struct cluster_state *cluster = source->report->run->cluster;
    cJSON *faults = cJSON_AddArrayToObject(tree, "faults");
    for (size_t i = 0; i < cluster->deed_count; i++)
        cJSON_AddItemToArray(faults, fault_to_json(source, &cluster->deeds[i]));
}

static void add_own_writes_json(const struct recording *recording, cJSON *tree)
{
    cJSON *list = cJSON_AddArrayToObject(tree, "ownWrites");
    for (size_t i = 0; i < recording->write_count; i++) {
        const struct own_write *write = &recording->writes[i];
        ADD_ITEM(list, OBJECT(KEY("at", microseconds_json(write->at_ns)), KEY("node", write->node),
                              KEY("index", write->index), KEY("term", write->term),
                              KEY("committed", microseconds_json(write->committed_ns))));
    }
}

/* ---- campaigns ---- */

/* Returns when the candidate last heard from a leader, or started. Returns UINT64_MAX if the
 * campaign was forced, or followed a failed one. */
static uint64_t last_leader_contact_ns(const struct explain *explain, uint32_t campaign)
{
    const struct campaign *campaigns = explain->page.campaigns;
    const struct campaign_start *start = &explain->watch->starts[campaign];
    if (is_forced(&campaigns[campaign]) || start->restart.how == RESTART_CAMPAIGN)
        return UINT64_MAX;
    /* If the node led after it last heard from a leader, its wait began only when it stepped
     * down. */
    const struct campaign *won =
        last_election_won(explain, campaigns[campaign].node, campaigns[campaign].at_ns);
    if (won && won->at_ns >= start->heard_ns)
        return start->restart.at_ns;
    return start->heard ? start->heard_ns : start->restart.at_ns;
}

/* Describes the delay on a connection, if any, that kept the leader from the candidate. */
static const char *describe_delayed_heartbeat(const struct explain *explain, uint32_t campaign)
{
    const struct message_wait *wait = delay_causing_campaign(explain, campaign);
    return IF(wait, "the %s %s", message_noun(wait->stall.message).text,
              delay_phrase_text(explain, wait));
}

/* Returns the JSON object with which the HTML page shows one campaign. */
static cJSON *campaign_to_json(const struct page_source *source, uint32_t campaign_index)
{
    const struct campaign *campaign = &source->explain->page.campaigns[campaign_index];
    return OBJECT(
        KEY("node", campaign->node), KEY("at", microseconds_json(campaign->at_ns)),
        KEY("heard", microseconds_json(last_leader_contact_ns(source->explain, campaign_index))),
        KEY("silence", describe_delayed_heartbeat(source->explain, campaign_index)),
        KEY("term", campaign->term),
        KEY_IF(campaign->episode != UINT32_MAX, "outage", campaign->episode),
        KEY("prevote", campaign->prevote), KEY("why", trigger_name(campaign->trigger)),
        KEY("votes", node_ids_json(&campaign->votes)), KEY("voters", campaign->voters),
        KEY("needs", campaign->voters / 2 + 1), KEY("won", campaign->won),
        KEY("failure", campaign->ended ? failure_name(campaign->failure) : ""),
        KEY("words", campaign_text(source->explain, campaign_index)));
}

static void add_campaigns_json(const struct page_source *source, cJSON *tree)
{
    cJSON *list = cJSON_AddArrayToObject(tree, "campaigns");
    for (uint32_t i = 0; i < source->explain->page.campaign_count; i++) {
        struct str_scope scope = str_scope_begin();
        ADD_ITEM(list, campaign_to_json(source, i));
        str_scope_end(scope);
    }
}

/* ---- outages ---- */

void add_outage_phase(cJSON *phases, const char *words, uint64_t end_ns)
{
    ADD_ITEM(phases, LIST(TREE(words), microseconds_json(end_ns)));
}

/* Returns the outage's phases. The list is empty unless a leader was elected. */
static cJSON *failover_phases_json(const struct episode *outage)
{
    static const char *const words[PHASE_COUNT] = {
        [PHASE_NO_QUORUM] = "until a majority can vote",
        [PHASE_DETECT] = "until a node campaigns",
        [PHASE_PREVOTE] = "pre-votes",
        [PHASE_VOTE] = "voting",
        [PHASE_COMMIT] = "first entry",
    };
    cJSON *phases = cJSON_CreateArray();
    uint64_t before_ns = outage->begin_ns;
    if (outage->outcome != OUTCOME_ELECTED)
        return phases;
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        uint64_t end_ns = phase_begins_ns(outage, phase + 1);
        if (end_ns <= before_ns || end_ns > outage->end_ns)
            continue;
        add_outage_phase(phases, words[phase], end_ns);
        before_ns = end_ns;
    }
    return phases;
}

/* Names the other voters that faults kept down when the outage began. */
static const char *describe_others_down(const struct explain *explain, const struct episode *outage)
{
    const struct cluster_state *cluster = explain->cluster;
    struct raft_set down = {0};
    struct fault_query query = {.during = timespan_at(outage->begin_ns),
                                .effects = EFFECT(KEEPS_DOWN)};
    while ((query.node = raft_set_next(&cluster->scenario->members.voters, query.node)))
        if (query.node != outage->lost && query.node != outage->by && fault_find(cluster, query))
            raft_set_add(&down, query.node);
    return IF(raft_set_count(&down), ", with %s down", names_text(explain, &down));
}

/* Returns a clause such as "n1 crashed". */
static const char *describe_episode_cause(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct campaign *first =
        first_campaign_of_term(explain, explain->watch->lost_leaders[outage_index].deposing_term);
    return str("%s%s%s", cause_text(explain, outage_index), describe_others_down(explain, outage),
               outage->cause == CAUSE_UNPLANNED && first
                   ? translated(explain, ": %s campaigned in term %" PRIu64,
                                name_of(explain, first->node), first->term)
                   : "");
}

/* Returns the JSON object with which the HTML page shows one outage. */
static cJSON *outage_to_json(const struct page_source *source, const struct outage *row,
                             uint32_t outage_index)
{
    const struct episode *outage = row->election;
    return OBJECT(
        KEY("startup", row->cold_start), KEY("at", microseconds_json(outage->begin_ns)),
        KEY("end", microseconds_json(outage->end_ns)),
        KEY("cause", outage_index ? describe_episode_cause(source->explain, outage_index) : ""),
        KEY("leader", outage->leader), KEY("parts", failover_phases_json(outage)),
        KEY("told", lines_to_json(timeline_of_outage(source->explain, outage_index))));
}

/* Adds the array "outages" with the Raft and partition outages. If there are topics, also adds the
 * "partitions" object. */
static void add_outages_json(const struct page_source *source, cJSON *tree)
{
    cJSON *list = cJSON_AddArrayToObject(tree, "outages");
    struct outage row = {0};
    for (uint32_t i = 0; outage_next(source->report->run->measures, OUTAGES_OF(LEADER), &row);
         i++) {
        struct str_scope scope = str_scope_begin();
        ADD_ITEM(list, outage_to_json(source, &row, i));
        str_scope_end(scope);
    }
    add_partitions_json(source, tree, list);
}

static cJSON *shape_json(uint64_t from_ns, uint64_t to_ns, const char *words)
{
    return OBJECT(KEY("at", microseconds_json(from_ns)), KEY("end", microseconds_json(to_ns)),
                  KEY("words", words));
}

static bool is_time_json(const cJSON *time, uint64_t ns)
{
    return ns == NS_MAX ? cJSON_IsNull(time) : time->valuedouble == (double)ns_to_us_rounded_up(ns);
}

/* `to_ns` is NS_MAX for an outage that never ended. */
static bool has_outage_bar(const cJSON *tree, uint64_t from_ns, uint64_t to_ns)
{
    for (const cJSON *one = cJSON_GetObjectItem(tree, "outages")->child; one; one = one->next)
        if (is_time_json(cJSON_GetObjectItem(one, "at"), from_ns) &&
            is_time_json(cJSON_GetObjectItem(one, "end"), to_ns))
            return true;
    return false;
}

/* Returns true if an outage's bar shows all that a mark of the focus would. */
static bool is_focus_on_bar(const struct page_source *source, const cJSON *tree,
                            struct interval time)
{
    const struct focus *focus = &source->focus;
    if (focus->passed)
        return has_outage_bar(tree, time.from_ns, time.to_ns);
    return !focus->of_loss && focus->to_ns == source->report->run->simulated_ns &&
           has_outage_bar(tree, focus->from_ns, NS_MAX);
}

/* Adds "subject", the period that the text describes, and its "limit". Adds "focus" if a period
 * around it needs a mark. */
static void add_focus_json(const struct page_source *source, cJSON *tree)
{
    const struct focus *focus = &source->focus;
    const struct focus_limit limit = limit_of_focus(source->report->run, focus);
    const struct run_part part = focus->subject.part;
    const struct interval time =
        part.kind ? part.time : (struct interval){focus->from_ns, focus->to_ns};
    ADD_KEYS(tree,
             KEY("subject", OBJECT(KEY("at", microseconds_json(time.from_ns)),
                                   KEY("end", microseconds_json(time.to_ns)))),
             KEY_IF(limit.words, "limit",
                    shape_json(limit.time.from_ns, limit.time.to_ns, limit.words)));
    bool is_about_elections =
        focus->kinds & (SYMPTOMS_OF(COLD_START) | SYMPTOMS_OF(LEADER) | SYMPTOMS_OF(PARTITION) |
                        SYMPTOMS_OF(TERM) | SYMPTOMS_OF(ELECTION));
    if (focus->words && !is_focus_on_bar(source, tree, time))
        ADD_KEYS(tree, KEY("focus", ADD_KEYS(shape_json(focus->from_ns, focus->to_ns, focus->words),
                                             KEY("aboutElections", is_about_elections),
                                             KEY_IF(focus->of_loss, "lost",
                                                    microseconds_json(focus->to_ns)))));
}

/* Adds the rows of "symptoms". Leaders' outages need no row: they are in "outages". */
static void add_symptoms_json(const struct page_source *source, cJSON *tree)
{
    struct symptoms all = symptoms_to_draw(source->report->run, source->focus.kinds, 0);
    cJSON *rows = cJSON_AddArrayToObject(tree, "symptoms"), *shapes = NULL;
    for (size_t i = 0; i < all.count; i++) {
        const struct symptom *one = &all.items[i];
        if (one->kind <= SYMPTOM_PARTITION)
            continue;
        if (!shapes || one->kind != all.items[i - 1].kind) {
            shapes = cJSON_CreateArray();
            ADD_ITEM(rows, OBJECT(KEY("name", symptom_row_name(one->kind)), KEY("shapes", shapes),
                                  KEY_IF(client_view_shows(one->kind), "onlyListed", (bool)true)));
        }
        ADD_ITEM(shapes, shape_json(one->from_ns, one->to_ns, one->words));
    }
    free(all.items);
}

/* ---- what clients saw ---- */

static cJSON *colour_json(struct view_colour colour)
{
    return TREE(colour.variable ? colour.variable : colour.rgb);
}

static void add_clients_json(const struct page_source *source, cJSON *tree)
{
    static const char *const kinds[] = {
        [VIEW_HEADING] = "heading", [VIEW_NOTE] = "note", [VIEW_TICK] = "tick"};
    const struct client_view view = lay_out_client_view(source->report->run, source->requests);
    if (!view.height)
        return;
    cJSON *boxes = cJSON_CreateArray(), *labels = cJSON_CreateArray(), *keys = cJSON_CreateArray();
    for (const struct view_box *box = view.boxes; box < view.boxes + view.box_count; box++)
        ADD_ITEM(boxes,
                 LIST(microseconds_json(box->time.from_ns), microseconds_json(box->time.to_ns),
                      TREE(round(box->top)), TREE(round(box->bottom)), colour_json(box->colour)));
    for (const struct view_label *one = view.labels; one < view.labels + view.label_count; one++)
        ADD_ITEM(labels, OBJECT(KEY("at", microseconds_json(one->at_ns)), KEY("y", round(one->y)),
                                KEY("words", one->words), KEY("kind", kinds[one->kind])));
    for (const struct view_key *key = view.keys; key < view.keys + view.key_count; key++)
        ADD_ITEM(keys, LIST(TREE(key->name), colour_json(key->colour)));
    ADD_KEYS(tree,
             KEY("clients", OBJECT(KEY("summary", view.summary), KEY("height", view.height),
                                   KEY("boxes", boxes), KEY("labels", labels), KEY("keys", keys),
                                   KEY("csv", request_columns_csv(source->requests)))));
}

/* ---- the run ---- */

/* If the run broke a safety rule, adds the object "broken" with the time, rule and explanation. */
static void add_broken_rule(const struct page_source *source, cJSON *tree)
{
    const struct run *run = source->report->run;
    if (!run->cluster->stream->judge.broken)
        return;
    ADD_KEYS(tree,
             KEY("broken", OBJECT(KEY("at", microseconds_json(run->cluster->stream->judge.at_ns)),
                                  KEY("rule", run->cluster->stream->judge.rule),
                                  KEY("told", lines_to_json(violation_lines(source->explain))))));
}

/* Returns the timeline that `explain` prints by default. */
static cJSON *timeline_json(struct explain explain)
{
    explain.options = &(struct explain_options){0};
    return lines_to_json(timeline_of_verdict(&explain, NULL));
}

/* The head lists the faults as they were planned. This reports any that never began, except
 * for the ones that the harm fault-not-fired reports. */
static const char *unfired_actions_text(const struct run *run)
{
    const struct action_outcomes *outcomes = measures_state(run->measures, &family_items);
    bool has_harm = harms_have(run->account.harms, HARM_fault_not_fired);
    struct strs unfired = {0};
    for (uint32_t i = 0; i < run->scenario->item_count; i++) {
        const struct item *item = &run->scenario->items[i];
        if (!outcomes->items[i].first && !action_does(item->action, EFFECT(HEALS)) &&
            (item->optional || !has_harm))
            strs_add(&unfired, planned_action_text(run->scenario, item));
    }
    return IF(unfired.count, "planned, but never fired: %s%s", unfired.items[0],
              IF(unfired.count > 1, "; and %s", str_counted(unfired.count - 1, "more action")));
}

/* Adds the page's top-level facts to `tree`: settings, verdict, harms, warnings, timeline, replay
 * command, end time and event counts. */
static void add_verdict_and_timeline(const struct page_source *source, cJSON *tree)
{
    const struct run *run = source->report->run;
    struct head head = run_head(source->report);
    head.ran += strlen(run->scenario->name) + strlen(": "); /* the name is the page's heading */
    const char *simulated = str_span(run->simulated_ns);
    if (strcmp(simulated, str_span(run->duration_ns)) != 0)
        head.ran = str("%s, extended to %s to see how it ends", head.ran, simulated);
    findings_add_caveat(&head.findings, unfired_actions_text(run));
    ADD_KEYS(tree, KEY("schema", "raftsim-picture/1"),
             KEY("settings", scenario_subject(run->scenario, "", DOC_HTML)),
             KEYS_OF(head_to_json(&head)));
    tree_add_harms(tree, run);
    notes_add_json(tree, run->scenario);
    action_notes_add_json(tree, run);
    add_node_behaviour_warning_json(tree, silent_node_find(run->silence, run->cluster));
    ADD_KEYS(tree, KEY("passed", (bool)(run_verdict_with_objectives(run) == VERDICT_PASS)),
             KEY_IF(scenario_is_kraft(run->scenario), "kraft", (bool)true),
             KEY("findings", findings_text(source->explain)),
             KEY("timeline", timeline_json(*source->explain)),
             KEY("replay", report_replay(source->report)),
             KEY("end", microseconds_json(run->simulated_ns)),
             KEY("count", source->recording->count), KEY("seen", source->recording->seen));
}

/* The page shows "head" instead, but this released field has every objective. */
static void add_objectives_json(const struct run *run, cJSON *tree)
{
    const struct objective_answers answers = run_objectives(run);
    cJSON *list = cJSON_AddArrayToObject(tree, "objectives");
    for (uint32_t i = 0; i < answers.count; i++)
        ADD_ITEM(list, OBJECT(KEY("what", objective_answer_word(&answers.items[i])),
                              KEY("text", describe_objective_value(&answers.items[i]))));
}

static void add_wait_box_json(const struct results *results, cJSON *tree)
{
    if (results->waits.count)
        ADD_KEYS(tree,
                 KEY("wait", OBJECT(KEY("what", clients_wait_name(results)),
                                    KEY("value", result_time_text(results->waits.longest)),
                                    KEY("caption", JOIN("; ", "the longest, until any success",
                                                        clients_failures_text(results))))));
}

cJSON *page_data_json(const struct page_source *source)
{
    cJSON *tree = cJSON_CreateObject();
    add_verdict_and_timeline(source, tree);
    add_objectives_json(source->report->run, tree);
    const struct results results = results_of_run(source->report->run);
    results_add_boxes_json(&results, tree);
    add_wait_box_json(&results, tree);
    ADD_KEYS(tree, KEY_IF(results_kept_leaders(&results), "keptLeaders", (bool)true));
    add_system_and_checks_json(source->report->run, tree);
    add_broken_rule(source, tree);
    picture_add_names(tree);
    cJSON_ReplaceItemInArray(
        cJSON_GetObjectItem(tree, "messages"), RAFT_MSG_PROPOSE,
        cJSON_CreateString(message_name_in(source->report->run->scenario, RAFT_MSG_PROPOSE)));
    add_nodes_json(source, tree);
    add_faults_json(source, tree);
    add_own_writes_json(source->recording, tree);
    add_campaigns_json(source, tree);
    add_outages_json(source, tree);
    add_symptoms_json(source, tree);
    add_clients_json(source, tree);
    add_focus_json(source, tree);
    add_what_if_menu(source, tree);
    return tree;
}
