#include "sim/explain/connections.h"

#include "sim/observe/judge/holdup.h"

enum { WAITS_SHOWN = 4 };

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

static uint32_t dialed_node(const struct message_wait *wait)
{
    return wait->dialer == wait->stall.node ? wait->stall.peer : wait->stall.node;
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
                   name_of(explain, dialed_node(wait)), disconnect_reason_name(wait->failure));
    if (wait->failure)
        return str("%s (%s)", fate, disconnect_reason_name(wait->failure));
    return JOIN(" ", fate, IF(stall->detail == STALL_NONE, "when its connection closed"));
}

const char *delayed_message_clause(const struct explain *explain, const struct message_wait *wait)
{
    return IF(wait, "The %s that %s sent to %s %s%s", message_noun(wait->stall.message).text,
              name_of(explain, wait->stall.node), name_of(explain, wait->stall.peer),
              IF(wait->stall.detail != STALL_NONE, "at %s ", str_at(wait_sent_ns(wait))),
              delay_phrase_text(explain, wait));
}

const char *delayed_message_text(const struct explain *explain, const struct message_wait *wait)
{
    return IF(wait, "%s.", delayed_message_clause(explain, wait));
}

const struct message_wait *ignore_delay_if_partitioned(const struct explain *explain,
                                                       const struct message_wait *wait,
                                                       uint64_t until_ns)
{
    if (!wait)
        return NULL;
    const struct fault_query query = {.during = timespan_at(wait_sent_ns(wait)),
                                      .from = wait->stall.node,
                                      .to = wait->stall.peer,
                                      .effects = EFFECT(PARTITIONS)};
    const struct deed *fault = fault_find(explain->cluster, query);
    return fault && fault_end_for_ns(explain->cluster, fault, &query) >= min_u64(until_ns, NS_MAX)
               ? NULL
               : wait;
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

const struct message_wait *delay_blocking_vote(const struct explain *explain, uint32_t campaign,
                                               const struct watched_vote *ballot)
{
    const struct campaign *begun = &explain->page.campaigns[campaign];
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

const char *delayed_vote_text(const struct explain *explain, uint32_t campaign,
                              const struct watched_vote *ballot)
{
    /* When several messages are stuck on one link, only the oldest is stored. If that message is
     * older than the campaign, describe the stuck link instead of the message. */
    const struct message_wait *wait = delay_blocking_vote(explain, campaign, ballot);
    if (!wait || wait_sent_ns(wait) >= explain->page.campaigns[campaign].at_ns)
        return delayed_message_text(explain, wait);
    return str("Messages from %s to %s had been held up since %s%s.",
               name_of(explain, wait->stall.node), name_of(explain, wait->stall.peer),
               str_at(wait_sent_ns(wait)), stall_reason_text(&wait->stall));
}

/* ---- leaders ---- */

struct found_delays {
    const struct message_wait *items[WAITS_SHOWN];
    uint32_t count;
};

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

/* Returns the messages between the old leader and the voters that were delayed at the start of the
 * outage. */
static struct found_delays delays_of_lost_leader(const struct explain *explain,
                                                 uint32_t outage_index)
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

/* Returns the delayed messages that slowed the new leader's first commit at the end of the
 * outage. */
static struct found_delays delays_of_new_leader(const struct explain *explain,
                                                uint32_t outage_index)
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

static void add_delay_lines(const struct explain *explain, struct found_delays found,
                            struct lines *lines)
{
    for (uint32_t i = 0; i < found.count; i++)
        lines_add(lines, i ? "" : "held up", delayed_message_text(explain, found.items[i]));
}

void add_old_leader_delay_lines(const struct explain *explain, uint32_t outage_index,
                                struct lines *lines)
{
    struct found_delays all = delays_of_lost_leader(explain, outage_index), kept = {0};
    uint64_t end_ns = explain->page.episodes[outage_index].end_ns;
    for (uint32_t i = 0, partitioned = 0; i < all.count; i++)
        if (ignore_delay_if_partitioned(explain, all.items[i], end_ns) || !partitioned++)
            kept.items[kept.count++] = all.items[i];
    add_delay_lines(explain, kept, lines);
}

void add_new_leader_delay_lines(const struct explain *explain, uint32_t outage_index,
                                struct lines *lines)
{
    add_delay_lines(explain, delays_of_new_leader(explain, outage_index), lines);
}

/* ---- dials ---- */

/* Returns the fault that kept `dialer` from dialing `dialed` at some time in the period, or
 * NULL. */
static const struct deed *fault_blocking_dial(const struct explain *explain, uint32_t dialer,
                                              uint32_t dialed, uint64_t from_ns, uint64_t to_ns)
{
    const struct fault_query query = {.during = timespan(from_ns, to_ns),
                                      .from = dialer,
                                      .to = dialed,
                                      .effects = EFFECT(BLOCKS_DIALS)};
    return dialer && dialed ? fault_find(explain->cluster, query) : NULL;
}

/* Returns a sentence such as "No node could dial any other node because ...", or "" if no dial
 * fault explains the wait. */
static const char *dial_fault_text(const struct explain *explain, const struct message_wait *wait)
{
    if (!wait || (wait->stall.detail != STALL_DIAL && !is_dial_failure(wait->failure)))
        return "";
    const struct deed *fault = fault_blocking_dial(explain, wait->dialer, dialed_node(wait),
                                                   wait_sent_ns(wait), wait->stall.at_ns);
    uint32_t all = explain->page.scenario->node_count;
    return IF(fault, "%s dial %s%s because %s%s.",
              raft_set_count(&fault->from) == all
                  ? "No node could"
                  : str("%s could not", names_text(explain, &fault->from)),
              raft_set_count(&fault->to) == all ? "any other node"
                                                : names_text(explain, &fault->to),
              IF(fault->both, ", or vice versa,"), dial_failure_phrase(fault),
              scenario_line_text(explain, fault));
}

/* Returns the delayed message that cost a healthy leader its leadership, or NULL. */
static const struct message_wait *delay_causing_outage(const struct explain *explain,
                                                       uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    if (outage->cause == CAUSE_DISK || outage->cause == CAUSE_QUORUM ||
        (outage_index && !explain->watch->lost_leaders[outage_index].runs))
        return NULL;
    uint32_t first = outage->campaign_first, end = first + outage->campaign_count;
    while (first < end && !explain->page.campaigns[first].reached)
        first++;
    const struct message_wait *wait = first < end ? delay_causing_campaign(explain, first) : NULL;
    /* The leader worked without a follower whose messages were stuck for longer. */
    const struct found_delays found = delays_of_lost_leader(explain, outage_index);
    for (uint32_t i = 0; !wait && i < found.count; i++)
        if (wait_sent_ns(found.items[i]) + longest_timeout_ns(explain->page.scenario) >=
            outage->begin_ns)
            wait = found.items[i];
    return wait;
}

const char *connections_summary(const struct explain *explain, uint32_t outage_index)
{
    const struct episode *outage = &explain->page.episodes[outage_index];
    const struct message_wait *last = delays_of_new_leader(explain, outage_index).items[0];
    for (uint32_t i = outage->campaign_first; i < outage->campaign_first + outage->campaign_count;
         i++) {
        const struct campaign_start *start = &explain->watch->starts[i];
        const struct campaign *campaign = &explain->page.campaigns[i];
        for (uint32_t k = 0; k < start->count; k++) {
            const struct watched_vote *ballot = &explain->watch->ballots[start->first + k];
            const struct message_wait *wait = delay_blocking_vote(explain, i, ballot);
            const char *dial = campaign->won ? "" : dial_fault_text(explain, wait);
            if (*dial)
                return dial;
            if (campaign->won && campaign->reached && campaign->node == outage->leader &&
                campaign->term == outage->term && ballot->heard_ns == campaign->ended_ns)
                last = longer_wait(last, wait);
        }
    }
    const struct message_wait *first = delay_causing_outage(explain, outage_index);
    const char *cause = dial_fault_text(explain, first);
    /* Without -v, a fault explains the messages that it held up, unless TCP outlasted it. */
    const struct deed *fault = fault_causing_outage(explain, outage);
    if (first && fault && is_brief(explain) &&
        (first->end != WAIT_ARRIVED || first->stall.at_ns <= fault_end_ns(fault)))
        first = NULL;
    if (!*cause)
        cause = delayed_message_text(explain,
                                     ignore_delay_if_partitioned(explain, first, outage->end_ns));
    return *cause ? cause : delayed_message_text(explain, last);
}

/* ---- connection problems of the whole run, or at one instant ---- */

/* Describes a connection failure, as in "n1 could not dial n2 and n3 (bad certificate), starting at
 * 1.000 s." */
static const char *connection_failure_text(const struct explain *explain,
                                           const struct record *first)
{
    const struct waits *waits = &explain->watch->waits;
    bool dials = is_dial_failure(first->detail);
    struct raft_set peers = {{0}};
    for (size_t i = 0; i < waits->disconnect_count; i++)
        if (waits->disconnects[i].node == first->node &&
            waits->disconnects[i].detail == first->detail)
            raft_set_add(&peers, waits->disconnects[i].peer);
    const char *verb = dials                        ? "could not dial"
                       : raft_set_count(&peers) > 1 ? "lost connections to"
                                                    : "lost a connection to";
    return str("%s %s %s (%s), starting at %s.", name_of(explain, first->node), verb,
               names_text(explain, &peers), record_detail_name(first), str_at(first->at_ns));
}

/* Adds a line for each node and reason for which connections failed, up to WAITS_SHOWN. If `dials`
 * is true, lists failed attempts to connect; otherwise lists open connections that broke. */
static void add_connection_failure_lines(const struct explain *explain, bool dials,
                                         struct lines *lines)
{
    const struct waits *waits = &explain->watch->waits;
    const char *label = dials ? "dials" : "closed";
    struct map reported = {0};
    uint32_t count = 0;
    for (size_t i = 0; i < waits->disconnect_count; i++) {
        const struct record *record = &waits->disconnects[i];
        if (is_dial_failure(record->detail) != dials ||
            *map_put(&reported, record->node, record->detail, i) != i)
            continue;
        if (count < WAITS_SHOWN)
            lines_add(lines, count ? "" : label, connection_failure_text(explain, record));
        count++;
    }
    if (count > WAITS_SHOWN)
        lines_add(
            lines, "..",
            str("The list omits %s.", format_count_of_others(count - WAITS_SHOWN, "failure")));
    map_close(&reported);
}

struct lines connection_lines(const struct explain *explain)
{
    struct lines lines = {0};
    const struct waits *waits = &explain->watch->waits;
    const struct message_wait *longest = NULL;
    add_connection_failure_lines(explain, true, &lines);
    add_connection_failure_lines(explain, false, &lines);
    for (size_t i = 0; i < waits->list_count; i++)
        for (size_t k = 0; k < waits->lists[i].count; k++)
            longest = longer_wait(longest, &waits->lists[i].items[k]);
    if (longest && longest->stall.value > 0)
        lines_add(&lines, "longest", delayed_message_text(explain, longest));
    return lines;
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
        lines_add(lines, "..",
                  str("Messages are waiting on %s.",
                      format_count_of_others(count - LINKS_SHOWN, "link")));
    add_connection_failure_lines(explain, true, lines);
}
