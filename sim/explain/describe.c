/* Exposes the parts of an explanation one by one, so that the HTML page can show each next to the
 * event that it explains. */
#include <inttypes.h>

#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/connections.h"
#include "sim/explain/partitions.h"
#include "sim/explain/sections.h"
#include "sim/explain/summary.h"
#include "sim/observe/judge/holdup.h"

/* Returns the context that the explanation functions need, with the outages and campaigns
 * loaded. */
static struct explain create_explain_context(const struct explained_run *explained)
{
    struct explain explain = explain_of(explained->report, explained->watch, NULL);
    reload_outages_and_campaigns(&explain);
    return explain;
}

const char *describe_run(const struct explained_run *explained)
{
    struct explain explain = create_explain_context(explained);
    return summary_text(&explain);
}

const char *describe_episode_cause(const struct explained_run *explained, uint32_t outage_index)
{
    struct explain explain = create_explain_context(explained);
    if (!outage_index)
        return "";
    const struct lost_leader *former = &explained->watch->lost_leaders[outage_index];
    const struct campaign *first =
        first_campaign_of_term(&explain, former->rival ? former->rival_term : former->term);
    bool was_deposed =
        explain.page.episodes[outage_index].cause == CAUSE_UNPLANNED && !former->leads && first;
    return JOIN(": ", cause_text(&explain, outage_index),
                was_deposed ? translated(&explain, "%s campaigned in term %" PRIu64,
                                         name_of(&explain, first->node), first->term)
                            : "");
}

const char *describe_campaign(const struct explained_run *explained, uint32_t campaign)
{
    struct explain explain = create_explain_context(explained);
    return campaign_text(&explain, campaign);
}

uint64_t last_leader_contact_ns(const struct explained_run *explained, uint32_t campaign)
{
    const struct campaign *campaigns;
    const struct campaign_start *start = &explained->watch->starts[campaign];
    measures_campaigns(explained->report->run->measures, &campaigns);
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

const char *describe_delayed_heartbeat(const struct explained_run *explained, uint32_t campaign)
{
    struct explain explain = create_explain_context(explained);
    const struct message_wait *wait = delay_causing_campaign(&explain, campaign);
    return IF(wait, "the %s %s", message_noun(wait->stall.message).text,
              delay_phrase_text(&explain, wait));
}

/* Describes one trace event in a sentence. */
const char *describe_run_record(const struct explained_run *explained, const struct record *record)
{
    struct explain explain = create_explain_context(explained);
    return trace_event_text(&explain, record);
}

size_t find_violation_evidence(const struct explained_run *explained,
                               struct record found[EVIDENCE_MAX])
{
    const struct judge *judge = &explained->report->run->cluster->stream->judge;
    return judge->broken ? evidence_find(explained->watch->evidence, judge, found) : 0;
}

cJSON *episode_paragraphs(const struct explained_run *explained, uint32_t outage_index)
{
    struct explain explain = create_explain_context(explained);
    return lines_to_json(episode_lines(&explain, outage_index));
}

/* Returns the explanation of the broken safety rule as JSON paragraphs. */
cJSON *violation_paragraphs(const struct explained_run *explained)
{
    struct explain explain = create_explain_context(explained);
    return lines_to_json(violation_lines(&explain));
}

/* Returns the overview of the run's partitions as JSON paragraphs. */
cJSON *partition_paragraphs(const struct explained_run *explained)
{
    struct explain explain = create_explain_context(explained);
    return lines_to_json(partition_lines(&explain));
}

cJSON *partition_outage_paragraphs(const struct explained_run *explained)
{
    struct explain explain = create_explain_context(explained);
    cJSON *list = cJSON_CreateArray();
    struct outage_section sections[PARTITION_OUTAGES_SHOWN];
    uint32_t count = describe_partition_outages(&explain, sections);
    for (uint32_t i = 0; i < count; i++)
        cJSON_AddItemToArray(list, lines_to_json(sections[i].lines));
    return list;
}
