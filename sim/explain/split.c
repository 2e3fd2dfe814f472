/* Explains a split vote among KRaft controllers whose fetch timeouts expired together. */
#include "sim/explain/campaign.h"

enum { TOGETHER = 10 }; /* two timeouts are simultaneous if they expire within 1/10 of a timeout */

/* Returns the node's first campaign in the outage if a fetch timeout started it, or else
 * NO_CAMPAIGN. */
static uint32_t fetch_timeout_campaign(const struct explain *explain, const struct episode *outage,
                                       uint32_t node)
{
    for (uint32_t i = 0; i < outage->campaign_count; i++) {
        uint32_t campaign_index = outage->campaign_first + i;
        if (explain->page.campaigns[campaign_index].node == node)
            return explain->watch->starts[campaign_index].fetch_timeout &&
                           timer_expired_on_schedule(explain, campaign_index)
                       ? campaign_index
                       : NO_CAMPAIGN;
    }
    return NO_CAMPAIGN;
}

/* Stores the outage's first two campaigns in `rivals`. Returns true if they split the vote of one
 * epoch. */
static bool find_split_vote_campaigns(const struct explain *explain, const struct episode *outage,
                                      const struct campaign *rivals[2])
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < outage->campaign_count && count < 2; i++) {
        const struct campaign *campaign = &explain->page.campaigns[outage->campaign_first + i];
        if (!campaign->prevote)
            rivals[count++] = campaign;
    }
    return count == 2 && rivals[0]->term == rivals[1]->term && rivals[0]->term != outage->term &&
           (rivals[0]->failure == FAILURE_SPLIT || rivals[1]->failure == FAILURE_SPLIT);
}

const char *split_vote_text(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct campaign *campaigns = explain->page.campaigns, *rivals[2];
    if (!scenario_is_kraft(explain->page.scenario) ||
        !find_split_vote_campaigns(explain, outage, rivals))
        return "";
    uint32_t one = fetch_timeout_campaign(explain, outage, rivals[0]->node);
    uint32_t other = fetch_timeout_campaign(explain, outage, rivals[1]->node);
    if (one == NO_CAMPAIGN || other == NO_CAMPAIGN)
        return "";
    uint64_t apart_ns = max_u64(campaigns[one].at_ns, campaigns[other].at_ns) -
                        min_u64(campaigns[one].at_ns, campaigns[other].at_ns);
    if (apart_ns > explain->watch->starts[one].drawn / TOGETHER)
        return "";
    return str("The fetch timeout is not randomized, and the leader answers all pending fetches at "
               "once. As a result, %s and %s timed out %s. %s voted for itself before the other's "
               "request arrived.",
               name_of(explain, rivals[0]->node), name_of(explain, rivals[1]->node),
               apart_ns < NS_PER_MS / 10 ? "at the same time"
                                         : str("only %s apart", str_span(apart_ns)),
               campaigns[one].prevote ? "Both won their pre-votes, and each" : "Each");
}
