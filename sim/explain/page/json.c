/* The same facts for programs: raftsim-explain/2. */

#include "sim/explain/advice/advice.h"
#include "sim/explain/campaign.h"
#include "sim/explain/connections.h"
#include "sim/explain/end_state.h"
#include "sim/explain/findings.h"
#include "sim/explain/page/page.h"
#include "sim/explain/partitions.h"
#include "sim/explain/sections.h"
#include "sim/explain/subject.h"
#include "sim/explain/timeline.h"
#include "sim/show/action_notes.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/transport.h"

static const char *or_null(const char *words)
{
    return *words ? words : NULL;
}

static cJSON *tree_of_time(uint64_t at_ns)
{
    return at_ns == NONE_NS ? cJSON_CreateNull() : tree_of_ms(at_ns);
}

static cJSON *tree_of_wait(const struct explain *explain, const struct message_wait *wait)
{
    static const char *const ends[] = {
        [WAIT_OPEN] = NULL, [WAIT_ARRIVED] = "arrived", [WAIT_LOST] = "lost"};
    if (!wait)
        return NULL;
    return OBJECT(KEY("message", raft_message_name(wait->stall.message)),
                  KEY("from", name_of(explain, wait->stall.node)),
                  KEY("to", name_of(explain, wait->stall.peer)),
                  KEY("at_ms", tree_of_ms(wait_sent_ns(wait))),
                  KEY("waited_ms", tree_of_ms(wait->stall.value)),
                  KEY("why", wait->stall.detail ? record_detail_name(&wait->stall) : NULL),
                  KEY("losses", wait->stall.index), KEY("end", ends[wait->end]),
                  KEY("text", delayed_message_text(explain, wait)));
}

static cJSON *tree_of_ballot(const struct explain *explain, const struct watched_vote *ballot)
{
    return OBJECT(KEY("voter", name_of(explain, ballot->voter)),
                  KEY("answer", answer_name(vote_request_outcome(explain, ballot))),
                  KEY("sent_ms", tree_of_time(ballot->sent_ns)),
                  KEY("arrived_ms", tree_of_time(ballot->arrived_ns)),
                  KEY("answered_ms", tree_of_time(ballot->answered_ns)),
                  KEY("heard_ms", tree_of_time(ballot->heard_ns)),
                  KEY("held_up", tree_of_wait(explain, delay_blocking_vote(explain, ballot))));
}

static cJSON *tree_of_campaign(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    cJSON *ballots = cJSON_CreateArray();
    for (uint32_t i = 0; i < start->count; i++)
        ADD_ITEM(ballots, tree_of_ballot(explain, &explain->watch->ballots[start->first + i]));
    return OBJECT(KEY("at_ms", tree_of_ms(campaign->at_ns)),
                  KEY("node", name_of(explain, campaign->node)), KEY("term", campaign->term),
                  KEY("prevote", campaign->prevote),
                  KEY("trigger", trigger_name(campaign->trigger)),
                  KEY("timeout_ms", tree_of_ms(start->drawn * start->unit_ns)),
                  KEY("heard_ms", tree_of_time(start->heard ? start->heard_ns : NONE_NS)),
                  KEY("held_up", tree_of_wait(explain, delay_causing_campaign(explain, at))),
                  KEY("won", campaign->won), KEY("failure", failure_name(campaign->failure)),
                  KEY("ballots", ballots));
}

static cJSON *tree_of_episode(const struct explain *explain, uint32_t at)
{
    enum { CAMPAIGNS_MAX = 100 };
    const struct episode *episode = &explain->page.episodes[at];
    cJSON *campaigns = cJSON_CreateArray();
    for (uint32_t i = 0; i < episode->campaign_count && i < CAMPAIGNS_MAX; i++)
        if (explain->page.campaigns[episode->campaign_first + i].episode == at)
            cJSON_AddItemToArray(campaigns, tree_of_campaign(explain, episode->campaign_first + i));
    return OBJECT(
        KEY("cause", cause_name(episode->cause)), KEY("at_ms", tree_of_ms(episode->begin_ns)),
        KEY_OR_NULL(episode->outcome != OUTCOME_OPEN, "end_ms", tree_of_time(episode->end_ns)),
        KEY("words", lines_to_json(timeline_of_outage(explain, at))), KEY("campaigns", campaigns));
}

static void add_episodes(const struct explain *explain, cJSON *tree)
{
    enum { EPISODES_MAX = 100 };
    cJSON *episodes = cJSON_AddArrayToObject(tree, "episodes");
    for (uint32_t i = 0; i < explain->page.episode_count && i < EPISODES_MAX; i++)
        cJSON_AddItemToArray(episodes, tree_of_episode(explain, i));
}

static cJSON *tree_of_subject(const struct explain *explain)
{
    static const char *const kinds[] = {[SUBJECT_OBJECTIVE] = "objective",
                                        [SUBJECT_CHECK] = "check",
                                        [SUBJECT_RULE] = "rule",
                                        [SUBJECT_LIVENESS] = "liveness",
                                        [SUBJECT_HARM] = "harm"};
    const struct subject subject = subject_to_explain(explain->run);
    const struct run_part *part = &subject.part;
    if (subject.kind == SUBJECT_NONE)
        return cJSON_CreateNull();
    return OBJECT(
        KEY("kind", kinds[subject.kind]), KEY("rule", subject.rule),
        KEY("harm", subject.harms ? harm_at(harms_first_in_table(subject.harms))->name : NULL),
        KEY("measure", subject.measure), KEY("limit", subject.limit ? subject.limit->text : NULL),
        KEY_OR_NULL(subject.value.known, "value", subject.value.number),
        KEY_OR_NULL(part->kind != PART_NONE, "from_ms", tree_of_ms(part->time.from_ns)),
        KEY_OR_NULL(part->kind != PART_NONE, "to_ms", tree_of_ms(part->time.to_ns)),
        KEY_OR_NULL(part->client, "client", part->client),
        KEY_OR_NULL(part->partition, "partition", partition_name_of(explain, part->partition - 1)));
}

static void add_instant(struct explain *explain, struct watch *watch, cJSON *tree)
{
    bool over;
    const struct lines lines = instant_lines(explain, watch, &over);
    ADD_KEYS(tree, KEY("at_ms", tree_of_ms(explain->options->at_ns)),
             KEY_IF(over, "run_ended_ms", tree_of_ms(explain->run->simulated_ns)),
             KEY("state", lines_to_json(lines)));
}

static cJSON *tree_of_timeline(const struct explain *explain, struct run_part part,
                               struct lines rows)
{
    return OBJECT(
        KEY("from_ms", tree_of_ms(part.time.from_ns)), KEY("to_ms", tree_of_ms(part.time.to_ns)),
        KEY_OR_NULL(part.client, "client", part.client),
        KEY_OR_NULL(part.partition, "partition", partition_name_of(explain, part.partition - 1)),
        KEY("words", lines_to_json(rows)));
}

static cJSON *tree_of_partition_outages(const struct explain *explain)
{
    enum { SHOWN_MAX = 3 };
    struct partition_outage worst[PARTITION_OUTAGES_MAX];
    uint32_t count = run_partition_outages(explain->run, worst);
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < count && i < SHOWN_MAX; i++) {
        const struct run_part part = part_of_partition_outage(&worst[i]);
        ADD_ITEM(list, tree_of_timeline(explain, part, timeline_of_partition(explain, part)));
    }
    return list;
}

static void add_run(const struct explain *explain, cJSON *tree)
{
    const struct objective_answers objectives = run_objectives(explain->run);
    objectives_add_json(tree, &objectives);
    tree_add_harms(tree, explain->run);
    ADD_KEYS(tree, KEY("headline", run_judgement(explain->run).reason),
             KEY("findings", or_null(findings_text(explain))),
             KEY("subject", tree_of_subject(explain)),
             KEY("cut_off", or_null(stopped_early_text(explain))),
             KEY("settings", or_null(settings_caveat(explain->page.scenario))),
             KEY("caveat", or_null(slow_reconnect_warning(explain->page.scenario, "--set"))),
             KEY("violation", lines_to_json(violation_lines(explain))));
    last_output_add_json(tree, explain->run->last_output.text);
    add_episodes(explain, tree);
    struct run_part part = part_to_explain(explain->run);
    part.time = period_to_explain(explain->run, part);
    struct recovery_steps recovery_steps = list_recovery_steps(explain);
    ADD_KEYS(tree,
             KEY("timeline", tree_of_timeline(explain, part, timeline_of_verdict(explain, NULL))),
             KEY("partition_outages", tree_of_partition_outages(explain)),
             KEY("records_lost", lines_to_json(lost_records_lines(explain))),
             KEY("recovery", recovery_steps_json(&recovery_steps)),
             KEY("if_links_keep_order", lines_to_json(reordering_warning_lines(explain))));
}

void explain_json(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out)
{
    struct explain_options complete = *options;
    complete.verbose = true;
    struct explain explain = explain_of(report, watch, &complete);
    cJSON *tree =
        OBJECT(KEY("schema", "raftsim-explain/2"),
               KEY("scenario", report->run->scenario->given_name), KEY("seed", report->run->seed));
    notes_add_json(tree, report->run->scenario);
    action_notes_add_json(tree, report->run);
    if (options->at_given) {
        add_instant(&explain, watch, tree);
    } else {
        watch_go(watch, NS_MAX);
        reload_outages_and_campaigns(&explain);
        add_node_behaviour_warning_json(
            tree, silent_node_find(report->run->silence, report->run->cluster));
        add_run(&explain, tree);
        const struct lines nodes = end_state_lines(&watch->standstill, STANDSTILL_NODES);
        ADD_KEYS(
            tree, KEY_IF(nodes.count, "end_state", lines_to_json(nodes)),
            KEY_IF(nodes.count, "end_state_kind", end_kind_name(end_kind_of(&watch->standstill))));
        struct advice advice;
        advice_find(&explain, &advice);
        add_reruns_json(&explain, &advice, tree);
        if (options->verbose)
            explain_add_page_json(explain, &advice, tree);
        advice_close(&advice);
    }
    ADD_KEYS(tree, KEY("replay", report_replay(report)));
    tree_write(tree, out);
}
