/* Finds and describes the obstacle: the problem that keeps a cluster from electing a leader, or a
 * member from taking part. */

#include "sim/diagnose/infer/needs.h"
#include "sim/diagnose/parts.h"

/* ---- lists of names ---- */

enum { NAMES_MAX = 7 };

/* Ignores duplicates. Beyond NAMES_MAX names, it just notes that some were left out. */
static void names_add(struct strs *names, const char *name)
{
    if (!strs_contain(*names, name) && names->count <= NAMES_MAX)
        strs_add(names, names->count < NAMES_MAX ? name : "others");
}

struct strs members_in_state(const struct incident *incident, enum activity activity)
{
    struct strs names = {0};
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (incident->end.member_states[i].activity == activity &&
            (incident->end.member_states[i].is_voter || activity == ACTIVITY_NOT_VOTER ||
             (activity == ACTIVITY_DOWN &&
              incident->end.member_states[i].since->kind == FACT_FATAL)))
            names_add(&names, full_name(incident->logs, incident->end.member_states[i].id));
    return names;
}

const char *unreachable_peer_name(const struct logs *logs, const struct broken_link *link)
{
    return link->peer ? full_name(logs, link->peer) : str_escaped(link->host);
}

/* ---- the obstacle ---- */

static bool is_down(const struct incident *incident, uint64_t id)
{
    const struct member_state *state = member_state_of(&incident->end, incident->logs, id);
    return state && state->activity == ACTIVITY_DOWN;
}

/* Returns the link failure with the most specific reason, or NULL. Among equally specific reasons,
 * the one on most links wins. Links to peers that are down are ignored. */
static const struct fact *main_link_failure(const struct incident *incident)
{
    const struct fact *best = NULL;
    size_t counts[REASON_COUNT] = {0};
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct fact *fact = incident->end.links[i].shown;
        if (is_down(incident, incident->end.links[i].peer))
            continue;
        counts[fact->reason]++;
        int more = best ? reason_specificity(fact->reason) - reason_specificity(best->reason) : 1;
        if (more > 0 || (more == 0 && counts[fact->reason] > counts[best->reason]))
            best = fact;
    }
    return best;
}

static bool has_same_voters(const struct member_state *one, const struct member_state *other)
{
    uint32_t shared = 0;
    for (uint32_t i = 0; i < one->voter_count; i++)
        for (uint32_t j = 0; j < other->voter_count; j++)
            shared += one->voters[i] == other->voters[j];
    return shared == one->voter_count && shared == other->voter_count;
}

/* Members that are down or logged no voter list are ignored. */
static bool voter_lists_differ(const struct incident *incident)
{
    const struct member_state *first = NULL;
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct member_state *state = &incident->end.member_states[i];
        if (!state->voter_count || state->activity == ACTIVITY_DOWN)
            continue;
        if (first && !has_same_voters(first, state))
            return true;
        first = state;
    }
    return false;
}

bool lacks_quorum(const struct incident *incident)
{
    return logs_prove(incident, STATEMENT_QUORUM_DOWN);
}

/* Returns the main problem at the end of the logs that keeps the cluster from electing a leader, or
 * a member from taking part. */
struct obstacle find_election_obstacle(const struct incident *incident)
{
    const struct end *end = &incident->end;
    const struct fact *failure = main_link_failure(incident), *denial = NULL, *fatal = NULL;
    bool has_leader = end->leading == LEADING_YES, waits = false;
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct member_state *state = &end->member_states[i];
        if (state->activity == ACTIVITY_DOWN && state->since->kind == FACT_FATAL &&
            (!fatal || fatal->reason == REASON_OTHER))
            fatal = state->since;
        /* Refused connections may come from clients. So if there is a leader, report a refusal only
         * for a cluster id mismatch. */
        if (state->denial && (!has_leader || state->denial->reason == REASON_CLUSTER))
            denial = state->denial;
        waits |= state->activity == ACTIVITY_NOT_VOTER && state->doubt;
    }
    uint32_t down = count_voters(end, incident, ACTIVITY_DOWN);
    const struct obstacle ended = {OBSTACLE_DOWN, fatal ? fatal->reason : REASON_OTHER, fatal};
    if (lacks_quorum(incident) ||
        (fatal && !has_leader && reason_specificity(fatal->reason) == SPECIFICITY_CONFIG_ERROR))
        return ended;
    /* A refused connection that names no member may come from a client. So if a peer does not
     * respond at all, report that instead of the refusal. */
    bool is_silence =
        failure && (failure->reason == REASON_TIMEOUT || failure->reason == REASON_SILENT ||
                    failure->reason == REASON_NO_ROUTE);
    if (denial && (!failure || reason_specificity(failure->reason) < SPECIFICITY_CONFIG_ERROR) &&
        (denial->peer || !is_silence))
        return (struct obstacle){OBSTACLE_DENIAL, denial->reason, denial};
    if (failure)
        return (struct obstacle){OBSTACLE_LINKS, failure->reason, failure};
    if (!has_leader && voter_lists_differ(incident))
        return (struct obstacle){OBSTACLE_VOTERS, REASON_STRANGER, NULL};
    if (waits)
        return (struct obstacle){OBSTACLE_NO_VOTER, REASON_STRANGER, NULL};
    return down || fatal ? ended : (struct obstacle){OBSTACLE_NONE, REASON_OTHER, NULL};
}

/* ---- describing the obstacle ---- */

const char *logged_failure_reason(const struct logs *logs, const struct fact *fact)
{
    static const char *const clauses[REASON_COUNT] = {
        [REASON_OTHER] = "no reason is logged",
        [REASON_GONE] = "the connection was closed",
        [REASON_REFUSED] = "connections are refused",
        [REASON_SILENT] = "connections time out",
        [REASON_TIMEOUT] = "connections time out",
        [REASON_FAILED] = "connections fail",
        [REASON_NAME] = "the host name does not resolve",
        [REASON_NO_ROUTE] = "there is no route to the host",
        [REASON_CERTIFICATE] = "a TLS certificate is rejected",
        [REASON_PLAINTEXT] = "one side uses TLS and the other does not",
        [REASON_LOGIN] = "the credentials are rejected",
        [REASON_CLUSTER] = "the cluster ids differ",
        [REASON_STRANGER] = "one node is not a member of the other's cluster",
        [REASON_FORBIDDEN] = "the sender is not authorized",
        [REASON_ERROR] = "requests are answered with an error",
        [REASON_DISK_FULL] = "the disk is full",
        [REASON_DATA] = "its data is damaged or incomplete",
        [REASON_PORT_TAKEN] = "its port is in use",
    };
    const char *own = fact->reason == REASON_LOGIN ? logs->format->login_refused : NULL;
    bool has_port = fact->port && (fact->reason == REASON_REFUSED || fact->reason == REASON_FAILED);
    return JOIN(" ", own ? own : clauses[fact->reason], IF(has_port, "on port %u", fact->port));
}

/* Returns a guess at why connections fail, from the interval between attempts. Kafka logs no reason
 * but retries at once: a closed port fails immediately, whereas a missing host takes three
 * seconds. */
static const char *failure_guess(const struct broken_link *link)
{
    if (link->count < 3)
        return "";
    uint64_t apart_ns = (link->last_ns - link->first->low_ns) / (link->count - 1);
    if (apart_ns < 3 * NS_PER_S / 2)
        return " immediately, so probably nothing listens there";
    return IF(apart_ns < 4 * NS_PER_S, " after a few seconds, so the host is probably unreachable");
}

/* Returns who cannot reach whom, such as "a cannot reach b and c" or "a and b cannot reach each
 * other or c". */
static const char *who_cannot_reach(struct strs nodes, struct strs peers, enum reason reason)
{
    struct strs others = {0};
    size_t shown = min_u64(peers.count, NAMES_MAX);
    for (size_t i = 0; i < shown; i++)
        if (!strs_contain(nodes, peers.items[i]))
            strs_add(&others, peers.items[i]);
    bool mutual = shown > others.count + 1, rejected = reason_is_error_reply_from_peer(reason);
    const char *whom = mutual ? JOIN(rejected ? " and " : " or ", "each other", strs_and(others))
                              : strs_and(peers);
    if (!rejected)
        return str("%s cannot reach %s", strs_and(nodes), whom);
    if (mutual && !others.count)
        return str("%s reject each other", strs_and(nodes));
    return str("%s %s rejected by %s", strs_and(nodes), nodes.count > 1 ? "are" : "is", whom);
}

/* Returns who cannot reach whom and why, for the links that fail for the same reason as `failure`.
 * Links to peers that are down are left out. */
static const char *describe_broken_links(const struct incident *incident,
                                         const struct fact *failure)
{
    const struct logs *logs = incident->logs;
    struct strs nodes = {0}, peers = {0};
    const struct broken_link *shown = NULL;
    bool all_run = true;
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct broken_link *link = &incident->end.links[i];
        if (link->shown->reason != failure->reason || is_down(incident, link->peer))
            continue;
        /* If there is a leader, report the broken links of only one node. The sentence then shows
         * which member is cut off from the working cluster. */
        if (incident->end.leading == LEADING_YES && link->node != failure->node)
            continue;
        shown = link->shown == failure ? link : shown;
        names_add(&nodes, full_name(logs, link->node));
        names_add(&peers, unreachable_peer_name(logs, link));
        all_run &= link->peer && member_log_covers(logs, link->peer, link->last_ns - NS_PER_S,
                                                   link->last_ns - NS_PER_S);
    }
    return str("%s, because %s%s%s", who_cannot_reach(nodes, peers, failure->reason),
               logged_failure_reason(logs, failure),
               IF(all_run && failure->reason == REASON_REFUSED,
                  ". The %s running, but nothing listens on that port",
                  peers.count > 1 ? "peers are" : "peer is"),
               shown && failure->reason == REASON_FAILED ? failure_guess(shown) : "");
}

static bool were_down_voters_shut_down(const struct incident *incident)
{
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct member_state *state = &incident->end.member_states[i];
        if (state->is_voter && state->activity == ACTIVITY_DOWN &&
            state->since->kind != FACT_STOPPED)
            return false;
    }
    return true;
}

/* Returns which members are down, the reason from the log line `fatal` if it gives one, and the
 * size of a quorum if that is lost. */
static const char *describe_down_members(const struct incident *incident, const struct fact *fatal)
{
    struct strs down = members_in_state(incident, ACTIVITY_DOWN);
    bool has_reason = fatal && fatal->reason != REASON_OTHER;
    const char *state = !has_reason && were_down_voters_shut_down(incident)
                            ? str("%s been shut down", down.count > 1 ? "have" : "has")
                            : str("%s down", down.count > 1 ? "are" : "is");
    return str("%s %s%s%s", strs_and(down), state,
               IF(has_reason, " (%s exited because %s)",
                  down.count > 1 ? full_name(incident->logs, fatal->node) : "it",
                  logged_failure_reason(incident->logs, fatal)),
               IF(incident->voters_known && lacks_quorum(incident),
                  ", and a quorum needs %u of the %u voters", incident->voters / 2 + 1,
                  incident->voters));
}

static const char *describe_denial(const struct logs *logs, const struct fact *denial)
{
    const char *what = denial->reason == REASON_FORBIDDEN ? "requests" : "connections";
    return str("%s rejects %s, because %s", full_name(logs, denial->node),
               denial->peer ? full_name(logs, denial->peer) : what,
               denial->reason == REASON_CERTIFICATE ? "of a TLS certificate error"
                                                    : logged_failure_reason(logs, denial));
}

const char *describe_election_obstacle(const struct incident *incident,
                                       const struct obstacle *obstacle)
{
    switch (obstacle->kind) {
    case OBSTACLE_DOWN:
        return describe_down_members(incident, obstacle->fact);
    case OBSTACLE_LINKS:
        return describe_broken_links(incident, obstacle->fact);
    case OBSTACLE_DENIAL:
        return describe_denial(incident->logs, obstacle->fact);
    case OBSTACLE_VOTERS:
        return "the members have different voter lists";
    case OBSTACLE_NO_VOTER: {
        struct strs names = members_in_state(incident, ACTIVITY_NOT_VOTER);
        return str("%s %s not in any voter list and cannot campaign", strs_and(names),
                   names.count > 1 ? "are" : "is");
    }
    case OBSTACLE_NONE:
        break;
    }
    return "";
}

/* ---- misconfiguration ---- */

/* Returns true if two members have different voter lists, and not merely because one member's log
 * missed a membership change. */
static bool voter_lists_conflict(const struct incident *incident,
                                 const struct member_state *earlier,
                                 const struct member_state *later)
{
    const struct logs *logs = incident->logs;
    if (!earlier->voter_count || !later->voter_count || earlier->activity == ACTIVITY_DOWN ||
        later->activity == ACTIVITY_DOWN || earlier->configuration >= later->configuration ||
        has_same_voters(earlier, later))
        return false;
    if (logs->format->hides_following && incident->end.leader)
        return false; /* this system's followers log neither their leader nor membership changes */
    const uint64_t settled_ns = later->configuration->high_ns + incident->election_ns;
    return last_line_ns(&incident->end, logs, earlier->id) > settled_ns &&
           last_line_ns(&incident->end, logs, later->id) > settled_ns;
}

static const char *describe_voter_list(const struct logs *logs, const struct member_state *state)
{
    return str("%s lists %s", full_name(logs, state->id),
               strs_join(full_names(logs, state->voters, state->voter_count), ", "));
}

static const char *describe_voter_list_conflict(const struct incident *incident)
{
    const struct member_state *all = incident->end.member_states,
                              *end = all + incident->logs->member_count;
    for (const struct member_state *one = all; one < end; one++)
        for (const struct member_state *other = all; other < end; other++)
            if (voter_lists_conflict(incident, one, other))
                return str("The voter lists differ: %s; %s.",
                           describe_voter_list(incident->logs, one),
                           describe_voter_list(incident->logs, other));
    return "";
}

const char *describe_misconfigurations(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    struct strs names = {0};
    for (size_t i = 0; i < logs->member_count; i++)
        if (loopback_listener(incident, &logs->members[i]))
            names_add(&names, full_name(logs, logs->members[i].id));
    bool is_conflict_reported = find_election_obstacle(incident).kind == OBSTACLE_VOTERS;
    return SENTENCES(
        IF(names.count,
           "%s use%s a loopback address for peer traffic, which other hosts cannot reach.",
           strs_and(names), IF(names.count == 1, "s")),
        is_conflict_reported ? "" : describe_voter_list_conflict(incident));
}
