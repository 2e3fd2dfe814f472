#include "sim/diagnose/infer/end.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/diagnose/infer/needs.h"

enum { LINKS_MAX = 1000 };

/* Returns the id that the member uses in its own log. etcd derives ids from the settings, so
 * members that disagree on the settings use different ids for one machine. */
static uint64_t canonical_member_id(const struct end *end, const struct logs *logs, uint64_t id)
{
    const struct member *named = end->leader ? NULL : logs_member(logs, id);
    for (size_t i = 0; named && !named->has_log && *named->address && i < logs->member_count; i++)
        if (logs->members[i].has_log && strcmp(logs->members[i].address, named->address) == 0)
            return logs->members[i].id;
    return id;
}

/* ---- links ---- */

/* Returns the id of the member at `host`, or 0. A member matches if its address equals `host`, or
 * if its name equals the part of `host` before the first dot. So "n2.global" finds n2. */
static uint64_t member_at_host(const struct logs *logs, const char *host)
{
    size_t label = strcspn(host, ".");
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct member *member = &logs->members[i];
        if (strcmp(member->address, host) == 0 ||
            (strlen(member->name) == label && strncmp(member->name, host, label) == 0))
            return member->id;
    }
    return 0;
}

/* Returns the link from the line's writer to the peer or host that the line names. Only the
 * endpoints are set. */
static struct broken_link link_named_in_line(const struct end *end, const struct logs *logs,
                                             const struct fact *fact)
{
    struct broken_link link = {.node = fact->node,
                               .peer = canonical_member_id(end, logs, fact->peer)};
    if (link.peer || !fact->host_at || fact->host_at >= strlen(fact->text))
        return link;
    const char *host = fact->text + fact->host_at;
    size_t size = *host == '[' ? strcspn(host, "] ") + 1 : strcspn(host, ": \"");
    snprintf(link.host, sizeof link.host, "%.*s", (int)size, host);
    link.peer = *link.host ? member_at_host(logs, link.host) : 0;
    return link;
}

/* Returns the stored link with the same endpoints, adding it if it is new. Returns NULL if there
 * are already LINKS_MAX links. */
static struct broken_link *find_or_add_link(struct end *end, struct map *places,
                                            struct broken_link link)
{
    uint64_t target = link.peer ? link.peer : name_hash(link.host);
    const uint64_t *place = map_find(places, link.node, target);
    if (place)
        return &end->links[*place];
    if (end->link_count == LINKS_MAX)
        return NULL;
    map_put(places, link.node, target, end->link_count);
    end->links = make_room(end->links, &end->link_room, end->link_count + 1, sizeof link);
    end->links[end->link_count] = link;
    return &end->links[end->link_count++];
}

/* Returns true if the failure in the log line `fact` may be out of date. The link has recently
 * worked (link->contact), and an attempt from before then may have been logged late. */
static bool is_stale_failure(const struct broken_link *link, const struct logs *logs,
                             const struct fact *fact)
{
    const struct fact *contact = link->contact;
    if (link->first || !contact)
        return false;
    /* Treat a failure in the same second as a connection as stale. The parser keeps only one
     * "connected" line per second, so it may have dropped one that followed the failure. */
    if (contact->kind == FACT_CONNECTED && contact->at_ns / NS_PER_S == fact->at_ns / NS_PER_S)
        return true;
    /* Otherwise only a temporary error can be out of date. "Unknown member" is rated as a
     * configuration error, but can be temporary: a starting member does not know its peers until it
     * has read its log. */
    bool is_temporary = reason_specificity(fact->reason) < SPECIFICITY_CONFIG_ERROR ||
                        fact->reason == REASON_STRANGER;
    return is_temporary && fact->reason != REASON_GONE && fact->reason != REASON_SILENT &&
           fact->low_ns < contact->low_ns + logs->format->probe_ns;
}

/* Returns true if the later failure should be shown instead of the earlier one. A vague line
 * replaces a specific line only once the specific line has stopped recurring. The reason is that
 * one problem may log both: a failed TLS handshake is also logged as a closed connection. */
static bool should_replace_failure(const struct fact *later, const struct fact *earlier)
{
    const int specificity = reason_specificity(later->reason);
    bool is_tls = earlier->reason == REASON_CERTIFICATE || earlier->reason == REASON_PLAINTEXT;
    uint64_t wait_s = is_tls || later->reason == REASON_GONE ? 30 : 6;
    if (later->reason == REASON_ERROR &&
        reason_specificity(earlier->reason) == SPECIFICITY_CONFIG_ERROR &&
        earlier->reason != REASON_NAME)
        return later->low_ns > earlier->low_ns + wait_s * NS_PER_S;
    return specificity >= reason_specificity(REASON_REFUSED) ||
           specificity >= reason_specificity(earlier->reason) ||
           later->low_ns > earlier->low_ns + wait_s * NS_PER_S;
}

/* Counts the failure in the log line `fact` for this link, unless it is out of date. Also decides
 * whether this line becomes the one that the report quotes. */
static void record_link_failure(struct broken_link *link, const struct logs *logs,
                                const struct fact *fact)
{
    if (is_stale_failure(link, logs, fact))
        return;
    bool replaces = !link->first || should_replace_failure(fact, link->shown);
    if (link->first && replaces &&
        reason_is_error_reply_from_peer(fact->reason) !=
            reason_is_error_reply_from_peer(link->shown->reason))
        link->first = NULL; /* a different problem begins, so start a new series */
    link->count = link->first ? link->count + 1 : 1;
    if (replaces)
        link->shown = fact;
    link->first = link->first ? link->first : fact;
    link->last_ns = fact->low_ns;
}

/* Marks the link as working again, because `fact` shows contact. `link` may be NULL. */
static void record_link_contact(struct broken_link *link, const struct fact *fact)
{
    if (!link)
        return;
    link->first = NULL;
    link->contact = fact;
}

/* Updates the broken links between members from one log line, which may show a failure or a
 * contact. `places` maps a link's endpoints to its index in end->links. */
static void update_links(struct end *end, struct map *places, const struct logs *logs,
                         const struct fact *fact)
{
    const uint64_t failures = KIND(DISCONNECTED) | KIND(JOIN_FAILED);
    const uint64_t requests = KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) | KIND(HIGHER_TERM);
    const uint64_t contacts =
        requests | KIND(CONNECTED) | KIND(JOINED) | KIND(GRANT) | KIND(REFUSAL) | KIND(FOLLOWS);
    /* A restart may have fixed the links to this member. Failures that remain are logged again. */
    for (size_t i = 0; fact->kind == FACT_START && i < end->link_count; i++)
        if (end->links[i].peer == fact->node && end->links[i].first &&
            reason_specificity(end->links[i].shown->reason) < SPECIFICITY_CONFIG_ERROR)
            record_link_contact(&end->links[i], fact);
    /* Forget the link failures of an election's winner if the system does not log votes. The
     * winner has heard from a majority, but the logs do not show from which members. Failures
     * that remain are logged again. */
    for (size_t i = 0;
         fact->kind == FACT_LEADER && logs->format->hides_votes && i < end->link_count; i++)
        if (end->links[i].node == fact->node && end->links[i].first &&
            reason_specificity(end->links[i].shown->reason) < SPECIFICITY_CONFIG_ERROR)
            end->links[i].first = NULL;
    if (!((failures | contacts) >> fact->kind & 1))
        return;
    struct broken_link named = link_named_in_line(end, logs, fact), *link;
    if (named.peer == named.node || !(named.peer || *named.host) ||
        !(link = find_or_add_link(end, places, named)))
        return;
    if (contacts >> fact->kind & 1) {
        /* A request shows only that its sender reaches this node, so it does not clear a failure in
         * the other direction. */
        if (!(requests >> fact->kind & 1))
            record_link_contact(link, fact);
        if (named.peer)
            record_link_contact(
                find_or_add_link(end, places,
                                 (struct broken_link){.node = named.peer, .peer = named.node}),
                fact);
    } else if (fact->reason != REASON_OTHER) {
        record_link_failure(link, logs, fact);
    }
}

static void filter_links(struct end *end, const struct incident *incident,
                         bool (*keeps)(const struct end *, const struct incident *,
                                       const struct broken_link *))
{
    size_t kept = 0;
    for (size_t i = 0; i < end->link_count; i++)
        if (keeps(end, incident, &end->links[i]))
            end->links[kept++] = end->links[i];
    end->link_count = kept;
}

/* Returns how long the link counts as broken after its last logged failure. No line reports a
 * recovery, so a failure that was logged regularly counts as over once it stops recurring. */
static uint64_t failure_lifetime_ns(const struct broken_link *link)
{
    enum { SERIES = 3, GAPS = 5, LEAST_S = 15 };
    if (link->count < SERIES)
        return REPEAT_NS;
    uint64_t gap_ns =
        (link->last_ns - min_u64(link->first->low_ns, link->last_ns)) / (link->count - 1);
    bool is_burst = gap_ns * (link->count - 1) < NS_PER_S;
    return is_burst ? REPEAT_NS : min_u64(REPEAT_NS, max_u64(GAPS * gap_ns, LEAST_S * NS_PER_S));
}

/* Returns true if the link has not recovered, its last failure is close to the end of its node's
 * log, and its peer has not been removed from the cluster. */
static bool is_still_broken(const struct end *end, const struct incident *incident,
                            const struct broken_link *link)
{
    const struct member *peer = logs_member(incident->logs, link->peer);
    const struct search removal = {
        .kinds = KIND(REMOVED), .peer = link->peer, .to = incident->logs->count};
    return link->first &&
           link->last_ns + failure_lifetime_ns(link) >=
               last_line_ns(end, incident->logs, link->node) &&
           !(peer && !peer->is_voter && search_first(incident->logs, &removal));
}

/* Returns true if the broken link should be reported. Some links may have recovered without any log
 * line showing it, so they are left out. These are all links from a member that is now down, and
 * most links between followers of a working leader. */
static bool is_link_relevant(const struct end *end, const struct incident *incident,
                             const struct broken_link *link)
{
    const struct member_state *from = member_state_of(end, incident->logs, link->node);
    if (!from || from->activity == ACTIVITY_DOWN)
        return false;
    const struct member_state *leader = member_state_of(end, incident->logs, end->leader);
    bool is_new = leader && (!leader->since || link->last_ns > leader->since->high_ns);
    return end->leading != LEADING_YES || link->node == end->leader || from->doubt ||
           (is_new && (link->peer == end->leader || !link->peer ||
                       reason_specificity(link->shown->reason) == SPECIFICITY_CONFIG_ERROR));
}

static void sort_links_by_node_and_peer(struct end *end, const struct logs *logs)
{
    for (size_t i = 1; i < end->link_count; i++) {
        const struct broken_link link = end->links[i];
        const struct member_state *node = member_state_of(end, logs, link.node);
        size_t at = i;
        for (; at > 0; at--) {
            const struct broken_link *before = &end->links[at - 1];
            int order = strcmp(link.peer ? member_name(logs, link.peer).text : link.host,
                               before->peer ? member_name(logs, before->peer).text : before->host);
            if (before->node == link.node ? order >= 0
                                          : member_state_of(end, logs, before->node) < node)
                break;
            end->links[at] = *before;
        }
        end->links[at] = link;
    }
}

/* ---- members ---- */

/* Stores what the member is doing, such as leading or following, and the line that shows it. */
static void set_member_activity(struct member_state *state, enum activity activity,
                                const struct fact *fact)
{
    if (state->activity != activity || activity != ACTIVITY_LEADERLESS)
        state->since = fact;
    if (activity == ACTIVITY_LEADERLESS)
        state->last_leaderless_ns = fact->high_ns;
    state->activity = activity;
}

/* Returns true if the line was written while the member was shutting down, and should be ignored. A
 * process still votes, follows and fails during that time; only a fatal configuration error adds
 * information. */
static bool is_during_shutdown(const struct member_state *state, const struct fact *fact)
{
    const uint64_t longest_ns = 60 * NS_PER_S;
    if (state->activity != ACTIVITY_DOWN || fact->kind == FACT_START || fact->kind == FACT_BOOT ||
        (fact->kind == FACT_FATAL && reason_specificity(fact->reason) == SPECIFICITY_CONFIG_ERROR))
        return false;
    return fact->low_ns < state->since->high_ns + longest_ns;
}

/* Returns true if a "no leader" error should be ignored. Such an error is ignored for some seconds
 * after an election, because earlier requests may still fail then. It is also ignored if the leader
 * itself logs it. A leader knows who leads its own cluster, so the failed request was meant for
 * another cluster. */
static bool is_stale_no_leader_error(const struct end *end, const struct member_state *state,
                                     const struct fact *fact)
{
    const uint64_t longest_ns = 15 * NS_PER_S;
    bool is_gossip = state->since && state->since->kind == FACT_FOLLOWS && state->since->by_leader;
    return end->leader && (fact->low_ns < end->elected_ns + longest_ns ||
                           (state->activity == ACTIVITY_LEADING && !is_gossip));
}

/* Updates what the member is doing (leading, following, leaderless, down and so on) from one of its
 * log lines. Also updates `doubt`, the first sign that it no longer follows the last leader. */
static void update_member_activity(const struct end *end, bool hides_votes,
                                   struct member_state *state, const struct fact *fact)
{
    if (is_during_shutdown(state, fact))
        return;
    /* This is the campaign that elected the last leader, so it is no sign that the leader was lost,
     * even if the line that reports the win is missing. */
    if (fact->kind == FACT_CANDIDATE && !hides_votes && fact->node == end->leader &&
        fact->term == end->term) {
        set_member_activity(state, ACTIVITY_QUIET, fact);
        state->doubt = NULL;
        return;
    }
    switch ((int)fact->kind) {
    case FACT_LEADER:
    case FACT_FOLLOWS:
        set_member_activity(state,
                            fact->kind == FACT_LEADER || fact->peer == fact->node
                                ? ACTIVITY_LEADING
                                : ACTIVITY_FOLLOWING,
                            fact);
        state->doubt = state->denial = NULL;
        break;
    case FACT_CANDIDATE:
    case FACT_PRECANDIDATE:
    case FACT_LEADER_LOST:
    case FACT_QUORUM_LOST:
    case FACT_TIMEOUT:
    case FACT_TIMEOUT_NOW:
        set_member_activity(state, ACTIVITY_LEADERLESS, fact);
        state->doubt = state->doubt ? state->doubt : fact;
        break;
    case FACT_HIGHER_TERM:
    case FACT_FOLLOWER:
        /* A leaderless member normally stays leaderless here. But if the system does not log votes,
         * the member may just have voted for a new leader without a trace. It then counts as quiet,
         * meaning that its leader is unknown. */
        if (state->activity == ACTIVITY_LEADERLESS
                ? hides_votes && state->since->kind != FACT_QUORUM_LOST
                : state->activity != ACTIVITY_NOT_VOTER)
            set_member_activity(state, ACTIVITY_QUIET, fact);
        if (end->leader && fact->term > end->term && !state->doubt)
            state->doubt = fact;
        break;
    case FACT_BOOT:
    case FACT_START:
        set_member_activity(state, ACTIVITY_QUIET, fact);
        state->doubt = state->denial = NULL;
        break;
    case FACT_NO_VOTER:
        set_member_activity(state, ACTIVITY_NOT_VOTER, fact);
        break;
    case FACT_NO_LEADER:
        if (is_stale_no_leader_error(end, state, fact))
            break;
        if (state->activity != ACTIVITY_NOT_VOTER)
            set_member_activity(state, ACTIVITY_LEADERLESS, fact);
        state->doubt = state->doubt ? state->doubt : fact;
        break;
    case FACT_STOPPED:
    case FACT_FATAL:
        set_member_activity(state, ACTIVITY_DOWN, fact);
        break;
    default:
        if (state->activity == ACTIVITY_UNKNOWN)
            set_member_activity(state, ACTIVITY_QUIET, fact);
        break;
    }
}

/* Updates the member's own view of who the voters are, if the log line lists voters or begins such
 * a list. */
static void update_voter_list(const struct end *end, const struct logs *logs,
                              struct member_state *state, const struct fact *fact)
{
    bool begins_list = logs->format->lists_voters_apart && fact->kind == FACT_START && fact->count;
    if (begins_list ||
        (fact->kind == FACT_VOTERS && (fact->count || logs->format->lists_voters_apart))) {
        uint32_t count = begins_list ? 0 : log_parse_voters(logs->format, fact, state->voters);
        if (!count && fact->count == state->voter_count && !logs->format->lists_voters_apart)
            return; /* the line was cut off before its list of voters */
        state->configuration = fact;
        state->voter_count = count;
        for (uint32_t i = 0; i < state->voter_count; i++)
            state->voters[i] = canonical_member_id(end, logs, state->voters[i]);
    } else if (fact->kind == FACT_VOTER && state->configuration &&
               state->voter_count < VOTERS_MAX) {
        state->voters[state->voter_count++] = fact->peer;
    }
}

/* Returns true if the line `denial`, in which a member denies a peer's request, may show only a
 * passing problem. A member briefly does not know its peers while it starts or stops. A log that
 * begins with the denial may have been cut just after such a start. */
static bool is_transient_denial(const struct logs *logs, const struct fact *denial)
{
    const uint64_t before_ns = denial->low_ns - min_u64(NS_PER_S, denial->low_ns);
    const struct search changes = {
        .kinds = KIND(BOOT) | KIND(START) | KIND(STOPPED) | KIND(ADDED) | KIND(VOTERS),
        .node = denial->node,
        .from = search_position_after(logs, before_ns - min_u64(NS_PER_S, before_ns)),
        .to = search_position_after(logs, denial->high_ns + 2 * NS_PER_S)};
    return denial->reason == REASON_STRANGER && logs->format->forgets_peers &&
           (search_first(logs, &changes) || !member_log_covers(logs, denial->node, before_ns, 0));
}

/* Updates three things that the member's log shows: its last denial of a peer's request because of
 * a configuration error, its last line that names its leader, and its stalls and other warnings. */
static void update_denial_leader_and_stalls(const struct incident *incident,
                                            struct member_state *state, const struct fact *fact)
{
    if (fact->kind == FACT_DENIED && reason_specificity(fact->reason) == SPECIFICITY_CONFIG_ERROR &&
        !is_transient_denial(incident->logs, fact))
        state->denial = fact;
    if (state->denial &&
        (state->activity == ACTIVITY_DOWN || fact->low_ns > state->denial->high_ns + REPEAT_NS))
        state->denial = NULL;
    if (fact->kind == FACT_FOLLOWS || (fact->kind == FACT_IGNORED && fact->old))
        state->naming = fact;
    else if (state->since == fact && fact->kind != FACT_IGNORED)
        state->naming = NULL;
    if (fact->kind == FACT_UNANSWERED || is_long_stall(incident, fact))
        state->last_warning = fact;
    if (!is_long_stall(incident, fact) || fact->low_ns < incident->logs->since.at_ns)
        return;
    struct stalls *stalls = fact->kind == FACT_SYNC_SLOW ? &state->disk : &state->late;
    stalls->count++;
    if (!stalls->longest || fact->took_ns > stalls->longest->took_ns)
        stalls->longest = fact;
}

/* Infers followers from the leader's lines, for systems whose members do not log that they
 * follow. */
static void infer_followers(struct end *end, const struct logs *logs, const struct fact *fact)
{
    bool wins = fact->kind == FACT_LEADER && fact->term == end->term;
    bool replicates = fact->kind == FACT_CONNECTED && fact->node == end->leader;
    for (size_t i = 0; logs->format->hides_following && i < logs->member_count; i++) {
        struct member_state *state = &end->member_states[i];
        if (state->id == fact->node || state->activity == ACTIVITY_UNKNOWN ||
            state->activity == ACTIVITY_DOWN)
            continue;
        if (wins || (replicates && state->id == fact->peer)) {
            set_member_activity(state, wins ? ACTIVITY_QUIET : ACTIVITY_FOLLOWING, fact);
            state->doubt = state->denial = NULL;
        }
    }
}

/* Does nothing unless `fact` is the line in which the last leader won. Then clears `doubt`, the
 * sign of a lost leader, for each leaderless member whose log ends before that win. Such a member
 * lacked an earlier leader, which says nothing about the new one. */
static void clear_outdated_leader_losses(struct end *end, const struct logs *logs,
                                         const struct fact *fact)
{
    if (fact->kind != FACT_LEADER || fact->term != end->term)
        return;
    for (struct member_state *one = end->member_states;
         one < end->member_states + logs->member_count; one++)
        if (one->activity == ACTIVITY_LEADERLESS && one->doubt && one->doubt->term <= end->term &&
            last_line_ns(end, logs, one->id) <= fact->high_ns)
            one->doubt = NULL;
}

/* Returns true if any member received a message from the link's peer after the link's last
 * failure. */
static bool was_peer_heard_later(const struct end *end, const struct logs *logs,
                                 const struct broken_link *link)
{
    const struct search messages = {.kinds = KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) |
                                             KIND(GRANT) | KIND(REFUSAL) | KIND(FOLLOWS),
                                    .peer = link->peer,
                                    .from = search_position_after(logs, link->last_ns + NS_PER_S),
                                    .to = search_position_after(logs, end->at_ns)};
    return search_first(logs, &messages) != NULL;
}

/* Returns true if the link failed only because the peer was starting. A process logs for a while
 * before it opens its port. */
static bool was_peer_just_starting(const struct logs *logs, const struct broken_link *link)
{
    const uint64_t failed_ns = link->first->low_ns, opens_ns = 2 * NS_PER_S;
    const struct search starts = {
        .kinds = KIND(START) | KIND(BOOT),
        .node = link->peer,
        .from = search_position_after(logs, failed_ns - min_u64(opens_ns, failed_ns)),
        .to = (size_t)(link->first - logs->facts)};
    return link->first->reason != REASON_GONE && link->last_ns < failed_ns + opens_ns &&
           search_first(logs, &starts);
}

/* Marks killed members as down. A killed process logs nothing: its log just ends, and others fail
 * to reach it. If its log is missing, a closed port is enough evidence. No member is marked if the
 * logs show no leader at all, because the others may then be dialling the wrong port. */
static void mark_killed_members(struct end *end, const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; i < end->link_count; i++) {
        const struct broken_link *link = &end->links[i];
        struct member_state *peer = member_state_of(end, logs, link->peer);
        if (!peer || peer->activity == ACTIVITY_DOWN || !end->leader ||
            reason_specificity(link->shown->reason) == SPECIFICITY_CONFIG_ERROR ||
            !(suggests_peer_exited(link->first) || suggests_peer_exited(link->shown) ||
              link->first->reason == REASON_FAILED))
            continue;
        uint64_t last_ns = last_line_ns(end, logs, peer->id);
        if (!was_peer_just_starting(logs, link) &&
            (last_ns ? last_ns <= link->first->high_ns + NS_PER_S / 2
                     : link->shown->reason == REASON_REFUSED) &&
            !was_peer_heard_later(end, logs, link))
            set_member_activity(peer, ACTIVITY_DOWN, link->first);
    }
}

/* Returns the time of the member's last line that shows it without a leader, or that might show
 * this if raftsim could read it. */
static uint64_t silent_since_ns(const struct logs *logs, const struct member_state *state)
{
    uint64_t since_ns = state->last_leaderless_ns;
    for (size_t i = 0; i < logs->unrecognised_count; i++) {
        const struct unrecognised *group = &logs->unrecognised[i];
        for (size_t k = 0; !group->is_foreign && !group->is_routine && k < group->writer_count; k++)
            if (!group->writers[k].node || group->writers[k].node == state->id)
                since_ns = max_u64(since_ns, last_unread_ns(logs, &group->writers[k]));
    }
    return since_ns;
}

/* Finds members that stopped campaigning and kept running. In systems that do not log when a
 * member follows a leader, such members are assumed to have found a leader. */
static void mark_silent_followers(struct end *end, const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; logs->format->hides_following && i < logs->member_count; i++) {
        struct member_state *state = &end->member_states[i];
        if (state->activity == ACTIVITY_LEADERLESS &&
            (end->leader || state->since->kind != FACT_NO_LEADER) &&
            state->last_leaderless_ns + 4 * incident->election_ns <
                last_line_ns(end, logs, state->id))
            state->activity = ACTIVITY_QUIET;
        state->has_settled = state->activity == ACTIVITY_QUIET && state->last_leaderless_ns &&
                             state->doubt &&
                             silent_since_ns(logs, state) + 4 * incident->election_ns <
                                 last_line_ns(end, logs, state->id);
    }
}

/* Determines whether the member is running, unreachable or down, and for how long. A member without
 * a log counts as absent for as long as others keep failing to reach it. */
static void infer_presence(const struct end *end, const struct logs *logs,
                           struct member_state *state)
{
    const uint64_t own_ns = last_line_ns(end, logs, state->id);
    bool runs = false, fails = false;
    for (const struct broken_link *link = end->links; link < end->links + end->link_count; link++) {
        if (link->peer != state->id)
            continue;
        if (shows_member_exists(link->shown->reason) || own_ns > link->first->high_ns + NS_PER_S ||
            was_peer_heard_later(end, logs, link)) {
            runs = true;
            continue;
        }
        fails = true;
        state->missing_ns =
            max_u64(state->missing_ns, link->last_ns - min_u64(link->first->low_ns, link->last_ns));
    }
    if (state->activity == ACTIVITY_DOWN) {
        state->presence = PRESENCE_DOWN;
        /* Count the downtime from the member's last line, because a process may keep leading
         * while it shuts down. */
        if (own_ns)
            state->missing_ns = end->at_ns - own_ns;
    } else if (fails && !runs) {
        state->presence = PRESENCE_UNREACHABLE;
    } else {
        state->presence = runs || own_ns ? PRESENCE_RUNS : PRESENCE_UNKNOWN;
        state->missing_ns = 0;
    }
}

/* Finds members that restarted with a new address. If members are named by their addresses, the
 * same log then continues under another name, and the old name no longer leads or follows. */
static void mark_readdressed_members(struct end *end, const struct logs *logs)
{
    const struct log_source *sources = logs->sources, *last = sources + logs->source_count;
    for (const struct log_source *now = sources; now < last; now++) {
        const struct search starts = {.kinds = KIND(START) | KIND(FOLLOWER),
                                      .node = now->node,
                                      .to = search_position_after(logs, end->at_ns)};
        const struct fact *start = search_first(logs, &starts);
        for (const struct log_source *old = sources; start && old < last; old++) {
            struct member_state *state = member_state_of(end, logs, old->node);
            if (state && old->node != now->node && old->file == now->file &&
                strcmp(old->label, now->label) == 0 && state->activity != ACTIVITY_DOWN &&
                last_line_ns(end, logs, old->node) <= start->high_ns)
                set_member_activity(state, ACTIVITY_QUIET, start);
        }
    }
}

/* Infers whether each member is running, unreachable or down, and counts the voters in each state.
 * Then stores in incident->end whether the majority or the leader is lost, and whether a leader
 * exists. */
static void decide_quorum_and_leader_state(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    struct end *end = &incident->end;
    uint32_t named = 0;
    for (struct member_state *one = end->member_states;
         one < end->member_states + logs->member_count; one++) {
        infer_presence(end, logs, one);
        end->voters[one->presence] += one->is_voter;
        named += one->is_voter;
    }
    end->voters[PRESENCE_UNKNOWN] += incident->voters > named ? incident->voters - named : 0;
    end->voters_known = incident->voters_known || incident->quorum_known;
    end->majority_is_lost = logs_prove(incident, STATEMENT_MAJORITY_LOST);
    end->leader_is_lost = logs_prove(incident, STATEMENT_LEADER_LOST);
    end->leading = logs_prove(incident, STATEMENT_LEADS)       ? LEADING_YES
                   : logs_prove(incident, STATEMENT_NO_LEADER) ? LEADING_NO
                                                               : LEADING_UNKNOWN;
}

void compute_end_state(struct incident *incident, uint64_t until_ns)
{
    struct end *end = &incident->end;
    const struct logs *logs = incident->logs;
    struct map places = {0};
    *end = (struct end){.at_ns = until_ns};
    end->at_ns = last_line_ns(end, logs, 0);
    end->member_states = allocate(logs->member_count + 1, sizeof *end->member_states);
    for (size_t i = 0; i < incident->leadership_count; i++)
        if (logs->facts[incident->leaderships[i].at].low_ns <= until_ns) {
            end->leader = incident->leaderships[i].leader;
            end->term = incident->leaderships[i].term;
            end->elected_ns = logs->facts[incident->leaderships[i].at].high_ns;
        }
    for (size_t i = 0; i < logs->member_count; i++) {
        end->member_states[i].id = logs->members[i].id;
        if (logs->members[i].is_voter || !incident->voters_known)
            member_state_of(end, logs, canonical_member_id(end, logs, logs->members[i].id))
                ->is_voter = true;
    }
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct member_state *state = member_state_of(end, logs, fact->node);
        if (!state || fact->low_ns > until_ns)
            continue;
        end->at_ns = max_u64(end->at_ns, fact->low_ns);
        update_member_activity(end, logs->format->hides_votes, state, fact);
        infer_followers(end, logs, fact);
        clear_outdated_leader_losses(end, logs, fact);
        update_voter_list(end, logs, state, fact);
        update_denial_leader_and_stalls(incident, state, fact);
        update_links(end, &places, logs, fact);
    }
    map_close(&places);
    filter_links(end, incident, is_still_broken);
    if (logs->format->ids == IDS_NAMES)
        mark_readdressed_members(end, logs);
    mark_killed_members(end, incident);
    mark_silent_followers(end, incident);
    for (size_t i = 0; i < incident->wipe_count; i++)
        if (incident->wipes[i].start->low_ns <= until_ns)
            member_state_of(end, logs, incident->wipes[i].start->node)->wiped =
                incident->wipes[i].start;
    decide_quorum_and_leader_state(incident);
    filter_links(end, incident, is_link_relevant);
    sort_links_by_node_and_peer(end, logs);
}

void free_end_state(struct end *end)
{
    free(end->member_states);
    free(end->links);
    *end = (struct end){0};
}
