/* The same facts for programs: raftsim-explain/1. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/advice/advice.h"
#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/page/page.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/sections.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/analysis/explain/summary.h"
#include "sim/show/action_notes.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"
#include "sim/show/transport.h"

static void add_text(cJSON *object, const char *name, const struct text *text)
{
    cJSON_AddStringToObject(object, name, text_of(text));
}

static void add_lines(cJSON *object, const char *name, struct lines *lines)
{
    cJSON_AddItemToObject(object, name, lines_to_json(lines));
}

static void add_at(cJSON *object, const char *name, uint64_t at_ns)
{
    if (at_ns == NONE_NS)
        cJSON_AddNullToObject(object, name);
    else
        tree_add_ms(object, name, at_ns);
}

static void add_wait(const struct explain *explain, const struct message_wait *wait, cJSON *object)
{
    static const char *const ends[] = {
        [WAIT_OPEN] = NULL, [WAIT_ARRIVED] = "arrived", [WAIT_LOST] = "lost"};
    if (!wait)
        return;
    struct text text = {0};
    cJSON *tree = cJSON_AddObjectToObject(object, "held_up");
    tree_add_text(tree, "message", raft_message_name(wait->stall.message));
    tree_add_text(tree, "from", name_of(explain, wait->stall.node));
    tree_add_text(tree, "to", name_of(explain, wait->stall.peer));
    tree_add_ms(tree, "at_ms", wait_sent_ns(wait));
    tree_add_ms(tree, "waited_ms", wait->stall.value);
    tree_add_text(tree, "why", wait->stall.detail ? record_detail_name(&wait->stall) : NULL);
    tree_add_count(tree, "losses", wait->stall.index);
    tree_add_text(tree, "end", ends[wait->end]);
    delayed_message_text(explain, wait, &text);
    add_text(tree, "text", &text);
    text_close(&text);
}

static cJSON *tree_of_campaign(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    cJSON *tree = cJSON_CreateObject();
    tree_add_ms(tree, "at_ms", campaign->at_ns);
    cJSON_AddStringToObject(tree, "node", name_of(explain, campaign->node));
    tree_add_count(tree, "term", campaign->term);
    cJSON_AddBoolToObject(tree, "prevote", campaign->prevote);
    cJSON_AddStringToObject(tree, "trigger", trigger_name(campaign->trigger));
    tree_add_ms(tree, "timeout_ms", start->drawn * start->unit_ns);
    add_at(tree, "heard_ms", start->heard ? start->heard_ns : NONE_NS);
    add_wait(explain, delay_causing_campaign(explain, at), tree);
    cJSON_AddBoolToObject(tree, "won", campaign->won);
    cJSON_AddStringToObject(tree, "failure", failure_name(campaign->failure));
    cJSON *ballots = cJSON_AddArrayToObject(tree, "ballots");
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "voter", name_of(explain, ballot->voter));
        cJSON_AddStringToObject(item, "answer",
                                answer_name(vote_request_outcome(campaign, ballot)));
        add_at(item, "sent_ms", ballot->sent_ns);
        add_at(item, "arrived_ms", ballot->arrived_ns);
        add_at(item, "answered_ms", ballot->answered_ns);
        add_at(item, "heard_ms", ballot->heard_ns);
        add_wait(explain, delay_blocking_vote(explain, at, ballot), item);
        cJSON_AddItemToArray(ballots, item);
    }
    return tree;
}

static cJSON *tree_of_episode(const struct explain *explain, uint32_t at)
{
    enum { CAMPAIGNS_MAX = 100 };
    const struct episode *episode = &explain->page.episodes[at];
    struct lines lines = {0};
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddStringToObject(tree, "cause", cause_name(episode->cause));
    tree_add_ms(tree, "at_ms", episode->begin_ns);
    add_at(tree, "end_ms", episode->outcome == OUTCOME_OPEN ? NONE_NS : episode->end_ns);
    episode_lines(explain, at, &lines);
    add_lines(tree, "words", &lines);
    cJSON *campaigns = cJSON_AddArrayToObject(tree, "campaigns");
    for (uint32_t i = 0; i < episode->campaign_count && i < CAMPAIGNS_MAX; i++)
        if (explain->page.campaigns[episode->campaign_first + i].episode == at)
            cJSON_AddItemToArray(campaigns, tree_of_campaign(explain, episode->campaign_first + i));
    return tree;
}

static void add_episodes(const struct explain *explain, cJSON *tree)
{
    enum { EPISODES_MAX = 100 };
    cJSON *episodes = cJSON_AddArrayToObject(tree, "episodes");
    for (uint32_t i = 0; i < explain->page.episode_count && i < EPISODES_MAX; i++)
        cJSON_AddItemToArray(episodes, tree_of_episode(explain, i));
}

static void add_sets(cJSON *tree, const char *name, const struct trial_variant *variant)
{
    cJSON *sets = cJSON_AddArrayToObject(tree, name);
    for (size_t i = 0; i < variant->count; i++)
        cJSON_AddItemToArray(sets, cJSON_CreateString(variant->sets[i]));
}

static void add_harm(cJSON *tree, const char *name, enum harm_id id)
{
    tree_add_text(tree, name, id == HARM_COUNT ? NULL : harm_at(id)->name);
}

/* NAME_ms and NAME_count, of which one is null. */
static void add_amount(cJSON *tree, const char *name, const struct goal *goal, uint64_t amount)
{
    struct text key = {0};
    text_add(&key, "%s_ms", name);
    tree_add_value(tree, text_of(&key),
                   (struct value){amount_is_time(goal), value_ms(amount).number});
    text_clear(&key);
    text_add(&key, "%s_count", name);
    tree_add_value(tree, text_of(&key), (struct value){!amount_is_time(goal), (double)amount});
    text_close(&key);
}

static cJSON *tree_of_fix(const struct advice *advice, const struct fix *fix)
{
    const struct score *after = fix->variant.scores, *before = advice->before.scores;
    const struct fix_result *judgement = &fix->judgement;
    const struct goal *goal = &advice->trials.goal;
    cJSON *tree = cJSON_CreateObject();
    add_sets(tree, "set", &fix->variant);
    tree_add_text(tree, "own_names", *fix->own ? fix->own : NULL);
    cJSON_AddBoolToObject(tree, "helps", fix->helps);
    cJSON_AddBoolToObject(tree, "setting", fix->is_setting);
    cJSON_AddBoolToObject(tree, "same_faults", !judgement->other_faults && !judgement->other_roles);
    cJSON_AddStringToObject(tree, "does", fix->does);
    tree_add_text(tree, "price", fix->kind->price);
    add_harm(tree, "leaves", judgement->left);
    add_harm(tree, "adds", judgement->added);
    tree_add_text(tree, "worse", *fix->loss ? fix->loss : NULL);
    if (*fix->fatal_zone)
        tree_add_text(tree, "fatal_zone", fix->fatal_zone);
    if (*fix->misses)
        tree_add_text(tree, "misses", fix->misses);
    add_amount(tree, "without", goal, problem_size_to_show(goal, after));
    add_amount(tree, "without_before", goal, problem_size_to_show(goal, before));
    tree_add_count(tree, "terms", after->terms);
    tree_add_count(tree, "terms_before", before->terms);
    if (!fix->helps)
        return tree;
    tree_add_count(tree, "seeds", judgement->seeds);
    tree_add_count(tree, "seeds_better", judgement->better);
    add_amount(tree, "median", goal, judgement->median);
    add_amount(tree, "median_before", goal, judgement->median_before);
    return tree;
}

static void add_advice(const struct explain *explain, const struct advice *advice, cJSON *tree)
{
    struct text cause = {0};
    struct lines lines = {0};
    necessary_causes_text(advice, &cause);
    tree_add_text(tree, "cause", cause.count ? text_of(&cause) : NULL);
    text_close(&cause);
    cJSON *list = cJSON_AddArrayToObject(tree, "necessary");
    for (uint32_t i = 0; i < advice->necessary.count; i++)
        cJSON_AddItemToArray(list, cJSON_CreateString(text_of(&advice->necessary.items[i].text)));
    cJSON_AddBoolToObject(tree, "ordinary", advice->is_ordinary_failover);
    add_sets(tree, "advice_about", &advice->staging);
    list = cJSON_AddArrayToObject(tree, "advice");
    for (size_t i = 0; i < advice->fixes.count; i++)
        cJSON_AddItemToArray(list, tree_of_fix(advice, &advice->fixes.items[i]));
    advice_lines(explain, advice, &lines);
    add_lines(tree, "advice_words", &lines);
}

static void add_instant(struct explain *explain, struct watch *watch, cJSON *tree)
{
    struct lines lines = {0};
    bool over = watch_go(watch, explain->options->at_ns);
    reload_outages_and_campaigns(explain);
    state_lines(explain, &lines);
    if (!over)
        watch_go(watch, NS_MAX);
    reload_outages_and_campaigns(explain);
    next_lines(explain, &lines);
    tree_add_ms(tree, "at_ms", explain->options->at_ns);
    if (over)
        tree_add_ms(tree, "run_ended_ms", explain->run->simulated_ns);
    add_lines(tree, "state", &lines);
}

static void add_outage(void *outages, const char *title, struct lines *lines)
{
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddStringToObject(tree, "title", title);
    add_lines(tree, "words", lines);
    cJSON_AddItemToArray(outages, tree);
}

static void add_run(const struct explain *explain, cJSON *tree)
{
    struct lines lines = {0};
    struct text text = {0};
    const struct objective_answers objectives = run_objectives(explain->run);
    objectives_add_json(tree, &objectives);
    tree_add_harms(tree, explain->run);
    headline_text(explain, &text);
    add_text(tree, "headline", &text);
    text_clear(&text);
    summary_text(explain, &text);
    add_text(tree, "gist", &text);
    text_clear(&text);
    stopped_early_text(explain, &text);
    tree_add_text(tree, "cut_off", text.count ? text_of(&text) : NULL);
    text_clear(&text);
    text_add(&text, "%s", settings_caveat(explain->page.scenario));
    tree_add_text(tree, "settings", text.count ? text_of(&text) : NULL);
    text_clear(&text);
    text_add(&text, "%s", transport_warning(explain->page.scenario, "--set"));
    tree_add_text(tree, "caveat", text.count ? text_of(&text) : NULL);
    text_close(&text);
    violation_lines(explain, &lines);
    add_lines(tree, "violation", &lines);
    last_output_add_json(tree, explain->run->last_output.text);
    add_episodes(explain, tree);
    idle_campaign_lines(explain, &lines);
    add_lines(tree, "while_a_leader_served", &lines);
    describe_partition_outages(explain, add_outage,
                               cJSON_AddArrayToObject(tree, "partition_outages"));
    partition_lines(explain, &lines);
    add_lines(tree, "partitions", &lines);
    add_slow_replica_lines(explain, &lines);
    add_lines(tree, "slow_replica", &lines);
    add_lost_records_lines(explain, &lines);
    add_lines(tree, "records_lost", &lines);
    snapshot_lines(explain, &lines);
    add_lines(tree, "snapshots", &lines);
    connection_lines(explain, &lines);
    add_lines(tree, "connections", &lines);
    struct recovery_steps recovery_steps = {.count = 0};
    list_recovery_steps(explain, &recovery_steps);
    cJSON_AddItemToObject(tree, "recovery", recovery_steps_json(&recovery_steps));
    recovery_steps_close(&recovery_steps);
    warn_if_reordering_hides_losses(explain, &lines);
    add_lines(tree, "if_links_keep_order", &lines);
}

void explain_json(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out)
{
    struct explain_options complete = *options;
    complete.verbose = true;
    struct explain explain = explain_of(report, watch, &complete);
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddStringToObject(tree, "schema", "raftsim-explain/1");
    cJSON_AddStringToObject(tree, "scenario", report->run->scenario->given_name);
    tree_add_count(tree, "seed", report->run->seed);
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
        struct advice advice;
        advice_find(&explain, &advice);
        add_advice(&explain, &advice, tree);
        if (options->verbose)
            explain_add_page_json(explain, &advice, tree);
        advice_close(&advice);
    }
    struct text replay = {0};
    text_add(&replay, "%s", report_replay(report));
    add_text(tree, "replay", &replay);
    text_close(&replay);
    tree_print(tree, out);
    cJSON_Delete(tree);
}
