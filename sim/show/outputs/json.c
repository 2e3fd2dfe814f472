#include <cjson/cJSON.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/action_notes.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/output.h"
#include "sim/show/system.h"
#include "sim/show/tally.h"
#include "sim/show/terminal/outcome.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

static const char *name_of(const struct scenario *scenario, uint32_t node)
{
    return scenario->nodes[node].name;
}

static void add_violation(cJSON *list, const struct run *run, const struct judge *judge)
{
    cJSON *item = cJSON_CreateObject();
    cJSON_AddStringToObject(item, "rule", judge->rule);
    tree_add_ms(item, "at_ms", judge->at_ns);
    cJSON_AddItemToObject(item, "nodes", tree_of_nodes(run->scenario, &judge->nodes));
    cJSON_AddStringToObject(item, "detail", judge->detail);
    cJSON_AddItemToArray(list, item);
}

static void add_violations(cJSON *object, const struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    cJSON *list = cJSON_AddArrayToObject(object, "violations");
    if (cluster->stream->judge.broken)
        add_violation(list, run, &cluster->stream->judge);
    for (uint32_t i = 0; i < cluster->stream->damage_count; i++)
        add_violation(list, run, &cluster->stream->damage[i]);
    list = run->scenario->accept.count ? cJSON_AddArrayToObject(object, "accepted") : NULL;
    for (uint32_t i = 0; i < cluster->stream->accepted_count; i++)
        add_violation(list, run, &cluster->stream->accepted[i]);
}

static void add_expectations(cJSON *object, const struct run *run)
{
    cJSON *list = cJSON_AddArrayToObject(object, "expectations");
    for (uint32_t i = 0; i < run->finding_count; i++)
        cJSON_AddItemToArray(list, tree_of_finding(&run->findings[i]));
}

struct metrics_context {
    cJSON *object;
    struct measures *measures;
};

static void add_metric(void *context, const char *name, const struct metric_ref *ref)
{
    const struct metrics_context *metrics = context;
    if (ref->metric->kind == METRIC_RUN) {
        tree_add_value(metrics->object, name, measure_value(metrics->measures, ref, 0));
        return;
    }
    struct samples samples = measure_samples(metrics->measures, ref, 0);
    cJSON_AddItemToObject(metrics->object, name, tree_of_samples(&samples));
}

static const char *result_of(const struct campaign *campaign)
{
    if (campaign->won)
        return campaign->prevote ? "pre-vote won" : "leads";
    return campaign->ended ? failure_name(campaign->failure) : "not ended";
}

static cJSON *tree_of_campaign(const struct run *run, const struct campaign *campaign)
{
    const struct scenario *scenario = run->scenario;
    bool votes = campaign_is_seen(run->cluster, campaign);
    cJSON *item = cJSON_CreateObject();
    tree_add_ms(item, "at_ms", campaign->at_ns);
    cJSON_AddStringToObject(item, "node", name_of(scenario, campaign->node));
    tree_add_count(item, "term", campaign->term);
    cJSON_AddBoolToObject(item, "prevote", campaign->prevote);
    cJSON_AddStringToObject(item, "trigger", trigger_name(campaign->trigger));
    if (votes)
        cJSON_AddItemToObject(item, "votes", tree_of_nodes(scenario, &campaign->votes));
    else
        cJSON_AddNullToObject(item, "votes");
    cJSON_AddStringToObject(item, "result",
                            votes || campaign->won || !campaign->ended ? result_of(campaign)
                                                                       : "not elected");
    return item;
}

static void add_phases(cJSON *item, const struct episode *episode, bool timed)
{
    uint64_t unknown = timed ? 0 : UINT64_MAX; /* as a time that was not reached */
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        char name[32];
        snprintf(name, sizeof name, "%s_ms", phase_name(phase));
        tree_add_between(item, name, phase_begins_ns(episode, phase) | unknown,
                         phase_begins_ns(episode, phase + 1));
    }
    tree_add_between(item, "announce_ms", episode->elected_ns | unknown, episode->announced_ns);
    tree_add_between(item, "elected_ms", episode->begin_ns | unknown, episode->elected_ns);
    tree_add_between(item, "total_ms", episode->begin_ns | unknown, episode->committed_ns);
}

static cJSON *tree_of_episode(const struct run *run, const struct episode *episode)
{
    static const char *const outcomes[] = {
        [OUTCOME_ELECTED] = "elected", [OUTCOME_RESUMED] = "resumed"};
    const struct campaign *campaigns;
    measures_campaigns(run->measures, &campaigns);
    cJSON *item = cJSON_CreateObject();
    cJSON_AddStringToObject(item, "cause", cause_name(episode->cause));
    tree_add_text(item, "outcome", outcomes[episode->outcome]);
    tree_add_ms(item, "at_ms", episode->begin_ns);
    tree_add_text(item, "leader", episode->leader ? name_of(run->scenario, episode->leader) : NULL);
    tree_add_count(item, "term", episode->term);
    cJSON *list = cJSON_AddArrayToObject(item, "campaigns");
    for (uint32_t i = 0; i < episode->campaign_count; i++)
        cJSON_AddItemToArray(list, tree_of_campaign(run, &campaigns[episode->campaign_first + i]));
    add_phases(item, episode,
               episode->cause != CAUSE_START || cluster_knows(run->cluster, KNOWS_START));
    return item;
}

static void add_episodes(cJSON *object, const struct run *run)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    cJSON *list = cJSON_AddArrayToObject(object, "episodes");
    for (uint32_t i = 0; i < count; i++)
        cJSON_AddItemToArray(list, tree_of_episode(run, &episodes[i]));
}

static void add_head(cJSON *object, const struct run *run)
{
    bool simulated = cluster_knows(run->cluster, KNOWS_EVENTS);
    cJSON_AddStringToObject(object, "schema", "raftsim-run/1");
    cJSON_AddStringToObject(object, "scenario", run->scenario->given_name);
    tree_add_count(object, "seed", run->seed);
    cJSON_AddStringToObject(object, "backend", run->cluster->nodes[1]->backend.name);
    if (run->scenario->elector && run->scenario->elector->build)
        tree_add_hash(object, "elector_build", run->scenario->elector->build);
    if (run->cluster->nodes[1]->backend.build)
        tree_add_hash(object, "backend_build", run->cluster->nodes[1]->backend.build);
    if (simulated)
        tree_add_hash(object, "trace_hash", run->trace_hash);
    else
        cJSON_AddNullToObject(object, "trace_hash");
    cJSON_AddStringToObject(object, "verdict", verdict_name(run_verdict_with_objectives(run)));
    cJSON_AddNumberToObject(object, "exit_status",
                            verdict_status(run_verdict_with_objectives(run)));
    struct objective_answers answers = run_objectives(run);
    objectives_add_json(object, &answers);
    tree_add_harms(object, run);
    notes_add_json(object, run->scenario);
    action_notes_add_json(object, run);
    add_node_behaviour_warning_json(object, silent_node_find(run->silence, run->cluster));
    last_output_add_json(object, run->last_output.text);
    if (run->why[0])
        cJSON_AddStringToObject(object, "why", run->why);
    cJSON_AddStringToObject(object, "liveness", run_liveness(run).text);
    if (run_stuck_partition(run))
        cJSON_AddStringToObject(object, "partition_not_live", run_stuck_partition(run));
    tree_add_ms(object, "simulated_ms", run->duration_ns);
    if (simulated)
        tree_add_count(object, "events", run->events);
    else
        cJSON_AddNullToObject(object, "events");
}

static void add_network(cJSON *object, const struct scenario *scenario)
{
    struct text caveat = {0};
    cJSON *network = cJSON_AddObjectToObject(object, "network");
    tree_add_text(network, "transport", scenario->tcp ? "tcp" : "messages");
    if (scenario->tcp)
        tree_add_text(network, "connections", scenario->connections.style->name);
    if (least_bandwidth(scenario))
        tree_add_count(network, "least_bits_per_second", least_bandwidth(scenario));
    text_add(&caveat, "%s", transport_warning(scenario, "--set"));
    if (caveat.count)
        tree_add_text(network, "caveat", text_of(&caveat));
    text_close(&caveat);
}

static void add_system(cJSON *object, const struct scenario *scenario)
{
    struct text caveat = {0};
    text_add(&caveat, "%s", describe_system_caveat(scenario));
    if (caveat.count)
        tree_add_text(object, "system_caveat", text_of(&caveat));
    text_close(&caveat);
}

static void write_json(const struct report *report, FILE *out)
{
    const struct run *run = report->run;
    struct text replay = {0};
    cJSON *object = cJSON_CreateObject();
    must(object != NULL);
    add_head(object, run);
    if (report->live) {
        tree_add_live(object, run, report->live);
        tree_add_unchecked_harms(cJSON_GetObjectItem(object, "live"),
                                 outcome_unchecked_harms(report->outcome, run->cluster));
    }
    if (report->outcome)
        cJSON_AddItemToObject(cJSON_GetObjectItem(object, "live"), "outcome",
                              outcome_to_json(report->outcome, run->scenario));
    struct results results = results_of_run(run);
    tree_add_results(object, &results);
    add_network(object, run->scenario);
    add_system(object, run->scenario);
    add_violations(object, run);
    add_expectations(object, run);
    struct metrics_context context = {cJSON_AddObjectToObject(object, "metrics"), run->measures};
    metric_each(run->measures, add_metric, &context);
    tree_add_actions(object, run);
    tree_add_outages(object, run);
    add_episodes(object, run);
    tree_add_partitions(object, run);
    if (!report->brief && !report->live)
        page_add_json(report, object);
    text_add(&replay, "%s", report_replay(report));
    cJSON_AddStringToObject(object, "replay", text_of(&replay));
    tree_print(object, out);
    cJSON_Delete(object);
    text_close(&replay);
}

const struct output output_json = {
    .name = "json",
    .help = "one JSON object with the schema raftsim-run/1",
    .write = write_json,
};
