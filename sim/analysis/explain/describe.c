/* Exposes the parts of an explanation one by one, so that the HTML page can show each next to the
 * event that it explains. */
#include <inttypes.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/sections.h"
#include "sim/analysis/explain/summary.h"
#include "sim/observe/judge/holdup.h"
#include "sim/scenario/epochs.h"

static struct explain make_explain(const struct explained_run *told)
{
    struct explain explain = explain_of(told->report, told->watch, NULL);
    reload_outages_and_campaigns(&explain);
    return explain;
}

void describe_run(const struct explained_run *told, struct text *text)
{
    struct explain explain = make_explain(told);
    summary_text(&explain, text);
}

void describe_episode_cause(const struct explained_run *told, uint32_t episode, struct text *text)
{
    struct explain explain = make_explain(told);
    if (!episode)
        return;
    const struct lost_leader *former = &told->watch->lost_leaders[episode];
    const struct campaign *first =
        first_campaign_of_term(&explain, former->rival ? former->rival_term : former->term);
    cause_text(&explain, episode, text);
    if (explain.page.episodes[episode].cause == CAUSE_UNPLANNED && !former->leads && first)
        text_add_translated(text, explain.page.scenario, ": %s campaigned in term %" PRIu64,
                            name_of(&explain, first->node), first->term);
}

void describe_campaign(const struct explained_run *told, uint32_t campaign, struct text *text)
{
    struct explain explain = make_explain(told);
    campaign_text(&explain, campaign, text);
}

uint64_t last_leader_contact_ns(const struct explained_run *told, uint32_t campaign)
{
    const struct campaign *campaigns;
    const struct campaign_start *start = &told->watch->starts[campaign];
    measures_campaigns(told->report->run->measures, &campaigns);
    if (is_forced(&campaigns[campaign]) || start->restart.how == RESTART_CAMPAIGN)
        return UINT64_MAX;
    /* If the node led after it last heard from a leader, its wait began only when it stepped
     * down. */
    for (uint32_t i = campaign; start->heard && i-- > 0 && campaigns[i].at_ns >= start->heard_ns;)
        if (campaigns[i].node == campaigns[campaign].node && campaigns[i].won &&
            !campaigns[i].prevote)
            return start->restart.at_ns;
    return start->heard ? start->heard_ns : start->restart.at_ns;
}

void describe_delayed_heartbeat(const struct explained_run *told, uint32_t campaign,
                                struct text *text)
{
    struct explain explain = make_explain(told);
    const struct message_wait *wait = delay_causing_campaign(&explain, campaign);
    if (!wait)
        return;
    text_add(text, "the %s ", message_noun(wait->stall.message).text);
    delay_phrase_text(&explain, wait, text);
}

/* Describes one trace event in a sentence. */
void describe_run_record(const struct explained_run *told, const struct record *record,
                         struct text *text)
{
    struct explain explain = make_explain(told);
    trace_event_text(&explain, record, text);
}

size_t find_violation_evidence(const struct explained_run *told, struct record found[EVIDENCE_MAX])
{
    const struct judge *judge = &told->report->run->cluster->stream->judge;
    return judge->broken ? evidence_find(told->watch->evidence, judge, found) : 0;
}

/* Returns the explanation of one outage as JSON paragraphs. */
cJSON *episode_paragraphs(const struct explained_run *told, uint32_t episode)
{
    struct explain explain = make_explain(told);
    struct lines lines = {0};
    episode_lines(&explain, episode, &lines);
    return lines_to_json(&lines);
}

cJSON *violation_paragraphs(const struct explained_run *told)
{
    struct explain explain = make_explain(told);
    struct lines lines = {0};
    violation_lines(&explain, &lines);
    return lines_to_json(&lines);
}

/* Returns the overview of the run's partitions as JSON paragraphs. */
cJSON *partition_paragraphs(const struct explained_run *told)
{
    struct explain explain = make_explain(told);
    struct lines lines = {0};
    partition_lines(&explain, &lines);
    return lines_to_json(&lines);
}

static void append_outage_paragraphs(void *list, const char *title, struct lines *lines)
{
    (void)title;
    cJSON_AddItemToArray(list, lines_to_json(lines));
}

cJSON *partition_outage_paragraphs(const struct explained_run *told)
{
    struct explain explain = make_explain(told);
    cJSON *list = cJSON_CreateArray();
    describe_partition_outages(&explain, append_outage_paragraphs, list);
    return list;
}
