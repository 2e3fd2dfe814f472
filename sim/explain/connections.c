#include "sim/explain/connections.h"

#include "sim/observe/judge/holdup.h"

/* ---- describing one delayed message ---- */

static const char *disconnect_reason_name(enum disconnect failure)
{
    return record_detail_name(
        &(struct record){.kind = RECORD_DISCONNECTED, .detail = (uint8_t)failure});
}

/* Returns true if an attempt to connect failed, as opposed to an open connection being reset or
 * timing out. */
static bool is_dial_failure(enum disconnect failure)
{
    return failure != DISCONNECT_NONE && failure != DISCONNECT_RESET &&
           failure != DISCONNECT_TIMEOUT;
}

/* Returns what is known about a packet's delay, to follow the reason for the delay. */
static const char *packet_delay_detail(const struct explain *explain,
                                       const struct message_wait *wait)
{
    const struct record *stall = &wait->stall;
    const struct fault_query receiver_down = {
        .during = timespan_at(wait_sent_ns(wait)), .node = stall->peer, .effects = EFFECT(KILLS)};
    const struct deed *kill = fault_find(explain->cluster, receiver_down);
    if (kill && action_does(kill->action, EFFECT(KEEPS_DOWN))) /* an address change does not */
        return str(" (%s was down when it was sent)", name_of(explain, stall->peer));
    return IF(bandwidth_is_limited(explain->cluster, stall->node, stall->peer),
              " on a link with limited bandwidth");
}

const char *delay_phrase_text(const struct explain *explain, const struct message_wait *wait)
{
    const struct record *stall = &wait->stall;
    const char *fate =
        stall->detail == STALL_NONE
            ? str("was lost at %s", str_at(stall->at_ns))
            : str("was held up for %s%s%s%s%s", IF(wait->end == WAIT_OPEN, "at least "),
                  str_span(stall->value), stall_reason_text(stall),
                  stall->detail == STALL_PACKET ? packet_delay_detail(explain, wait) : "",
                  IF(wait->end == WAIT_LOST, ". The %s never arrived",
                     message_noun(stall->message).text));
    if (wait->end != WAIT_LOST && stall->detail != STALL_BACKOFF)
        return fate;
    if (is_dial_failure(wait->failure))
        return str("%s. %s could not dial %s (%s)", fate, name_of(explain, wait->dialer),
                   name_of(explain, wait->dialer == stall->node ? stall->peer : stall->node),
                   disconnect_reason_name(wait->failure));
    if (wait->failure)
        return str("%s (%s)", fate, disconnect_reason_name(wait->failure));
    return JOIN(" ", fate, IF(stall->detail == STALL_NONE, "when its connection closed"));
}

const char *delayed_message_text(const struct explain *explain, const struct message_wait *wait)
{
    return IF(wait, "The %s that %s sent to %s %s%s.", message_noun(wait->stall.message).text,
              name_of(explain, wait->stall.node), name_of(explain, wait->stall.peer),
              IF(wait->stall.detail != STALL_NONE, "at %s ", str_at(wait_sent_ns(wait))),
              delay_phrase_text(explain, wait));
}

/* ---- campaigns ---- */

const struct message_wait *delay_causing_campaign(const struct explain *explain, uint32_t campaign)
{
    /* On a request/response channel, heartbeat replies count too, because a late reply delays the
     * next heartbeat. */
    const struct connections *connections = &explain->page.scenario->connections;
    const struct campaign *begun = &explain->page.campaigns[campaign];
    const struct campaign_start *start = &explain->watch->starts[campaign];
    bool calls =
        connections->channels[connections->channel_of[RAFT_MSG_HEARTBEAT]].mode == CHANNEL_CALLS;
    if (begun->trigger == TRIGGER_FORCED || begun->trigger == TRIGGER_TRANSFER)
        return NULL;
    struct message_filter messages = {.node = start->leader,
                                      .peer = begun->node,
                                      .there = RAFT_MSG_BIT(HEARTBEAT),
                                      .back = RAFT_MSG_BIT(METADATA_FETCH) |
                                              (calls ? RAFT_MSG_BIT(HEARTBEAT_REPLY) : 0),
                                      .from_ns = start->restart.at_ns,
                                      .to_ns = begun->at_ns};
    const struct message_wait *heartbeat =
        find_worst_message_delay(&explain->watch->waits, messages);
    messages.there = RAFT_MSGS_OF_LEADER;
    return heartbeat ? heartbeat : find_worst_message_delay(&explain->watch->waits, messages);
}

const struct message_wait *delay_blocking_vote(const struct explain *explain,
                                               const struct watched_vote *ballot)
{
    const struct campaign *begun = &explain->page.campaigns[ballot->campaign];
    uint64_t end_ns = begun->ended ? begun->ended_ns : explain->cluster->now_ns;
    struct message_filter messages = {.node = begun->node,
                                      .peer = ballot->voter,
                                      .from_ns = ballot->sent_ns,
                                      .to_ns = min_u64(end_ns, ballot->heard_ns)};
    messages.there = begun->prevote ? RAFT_MSG_BIT(PREVOTE) : RAFT_MSG_BIT(VOTE);
    if (ballot->answered_ns < end_ns)
        messages.back = begun->prevote ? RAFT_MSG_BIT(PREVOTE_REPLY) : RAFT_MSG_BIT(VOTE_REPLY);
    if (ballot->arrived_ns < messages.to_ns &&
        ballot->arrived_ns - ballot->sent_ns < messages.to_ns - ballot->arrived_ns)
        messages.there = 0; /* ignore the request: most of the delay came after it had arrived */
    return find_worst_message_delay(&explain->watch->waits, messages);
}

const char *delayed_vote_text(const struct explain *explain, const struct watched_vote *ballot)
{
    /* When several messages are stuck on one link, only the oldest is stored. If that message is
     * older than the campaign, describe the stuck link instead of the message. */
    const struct message_wait *wait = delay_blocking_vote(explain, ballot);
    if (!wait || wait_sent_ns(wait) >= explain->page.campaigns[ballot->campaign].at_ns)
        return delayed_message_text(explain, wait);
    return str("Messages from %s to %s had been held up since %s%s.",
               name_of(explain, wait->stall.node), name_of(explain, wait->stall.peer),
               str_at(wait_sent_ns(wait)), stall_reason_text(&wait->stall));
}

/* ---- leaders ---- */

/* Returns one delayed or lost message between the leader and each voter, for at most WAITS_SHOWN
 * voters. */
static struct found_delays delays_between_leader_and_voters(const struct explain *explain,
                                                            uint32_t leader, uint64_t from_ns,
                                                            uint64_t to_ns)
{
    struct found_delays found = {0};
    for (uint32_t id = 1; id <= explain->page.scenario->node_count && found.count < WAITS_SHOWN;
         id++) {
        const struct message_wait *wait = find_worst_message_delay(
            &explain->watch->waits, (struct message_filter){leader, id, RAFT_MSGS_OF_LEADER,
                                                            RAFT_MSGS_OF_FOLLOWER, from_ns, to_ns});
        if (wait &&
            (is_voter(explain->cluster, id) || members_vote(&explain->page.scenario->members, id)))
            found.items[found.count++] = wait;
    }
    return found;
}

struct found_delays delays_of_lost_leader(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    uint64_t length_ns = outage_duration_ns(explain->run, outage);
    if (!outage_index || !explain->watch->lost_leaders[outage_index].runs)
        return (struct found_delays){0};
    if (outage->outcome != OUTCOME_RESUMED)
        length_ns = min_u64(length_ns, longest_timeout_ns(explain->page.scenario));
    return delays_between_leader_and_voters(explain, outage->lost, outage->begin_ns,
                                            outage->begin_ns + length_ns);
}

struct found_delays delays_of_new_leader(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    if (outage->outcome != OUTCOME_ELECTED ||
        outage->end_ns - outage->elected_ns < explain->cluster->shortest_timeout_ns / 10)
        return (struct found_delays){0};
    const struct found_delays all = delays_between_leader_and_voters(
        explain, outage->leader, outage->elected_ns, outage->end_ns);
    struct found_delays kept = {0};
    /* The commit did not wait for a message that was still on its way afterwards. */
    for (uint32_t i = 0; i < all.count; i++)
        if (all.items[i]->stall.at_ns <= outage->end_ns)
            kept.items[kept.count++] = all.items[i];
    return kept;
}

/* ---- failed connections ---- */

const char *disconnect_text(const struct explain *explain, const struct record *disconnect)
{
    return str("%s %s %s (%s)", name_of(explain, disconnect->node),
               is_dial_failure(disconnect->detail) ? "could not dial" : "lost a connection to",
               name_of(explain, disconnect->peer), record_detail_name(disconnect));
}

void add_current_delay_lines(const struct explain *explain, struct lines *lines)
{
    enum { LINKS_SHOWN = 6 };
    const struct cluster_state *cluster = explain->cluster;
    uint32_t count = 0;
    for (uint32_t from = 1; cluster->tcp && from <= cluster->node_count; from++) {
        for (uint32_t to = 1; to <= cluster->node_count; to++) {
            struct message_wait wait;
            if (!find_current_delay(&explain->watch->waits, cluster, (uint32_t[]){from, to},
                                    UINT64_MAX, &wait))
                continue;
            if (count < LINKS_SHOWN)
                lines_add(lines, count ? "" : "held up", delayed_message_text(explain, &wait));
            count++;
        }
    }
    if (count > LINKS_SHOWN)
        lines_add(
            lines, "..",
            str("Messages are waiting on %s.", str_counted(count - LINKS_SHOWN, "other link")));
}
