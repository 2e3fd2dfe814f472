/* Explains a split vote between two KRaft controllers that reached their fetch timeouts. */
#include "sim/explain/campaign.h"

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

/* Returns true if the campaign's request reached the rival after the rival had voted for itself. */
static bool found_rival_campaigning(const struct explain *explain, const struct campaign *campaign,
                                    const struct campaign *rival)
{
    const struct watched_vote *ballot =
        ballot_in(explain->watch, (uint32_t)(campaign - explain->page.campaigns), rival->node);
    return ballot && vote_request_outcome(campaign, ballot) == ANSWER_VOTED &&
           ballot->a == rival->node;
}

static const char *time_apart_text(uint64_t one_ns, uint64_t other_ns)
{
    uint64_t apart_ns = max_u64(one_ns, other_ns) - min_u64(one_ns, other_ns);
    return apart_ns ? str("%s apart", str_span(apart_ns)) : "at the same time";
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
    if (one == NO_CAMPAIGN || other == NO_CAMPAIGN ||
        !found_rival_campaigning(explain, rivals[0], rivals[1]) ||
        !found_rival_campaigning(explain, rivals[1], rivals[0]))
        return "";
    return str("The fetch timeout is not randomized, and the timers of %s and %s had started %s. "
               "As a result, they timed out %s. %s voted for itself before the other's request "
               "arrived.",
               name_of(explain, rivals[0]->node), name_of(explain, rivals[1]->node),
               time_apart_text(explain->watch->starts[one].restart.at_ns,
                               explain->watch->starts[other].restart.at_ns),
               time_apart_text(campaigns[one].at_ns, campaigns[other].at_ns),
               campaigns[one].prevote ? "Both won their pre-votes, and each" : "Each");
}
