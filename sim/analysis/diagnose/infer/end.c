#include "sim/analysis/diagnose/infer/end.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/diagnose/infer/needs.h"
#include "sim/base/quantity.h"

enum { LINKS_MAX = 1000 };

/* etcd derives a member's id from its settings, so members that disagree on them have several ids
 * for one machine. That of its own log stands for all. */
static uint64_t own_id(const struct end *end, const struct logs *logs, uint64_t id)
{
    const struct member *named = end->leader ? NULL : logs_member(logs, id);
    for (size_t i = 0; named && !named->has_log && *named->address && i < logs->member_count; i++)
        if (logs->members[i].has_log && strcmp(logs->members[i].address, named->address) == 0)
            return logs->members[i].id;
    return id;
}

/* ---- links ---- */

/* "10.0.0.2:4648" and "n2.global" may be members that other lines call 10.0.0.2 and n2. */
static uint64_t member_at(const struct logs *logs, const char *host)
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

static struct broken_link link_in(const struct end *end, const struct logs *logs,
                                  const struct fact *fact)
{
    struct broken_link link = {.node = fact->node, .peer = own_id(end, logs, fact->peer)};
    if (link.peer || !fact->host_at || fact->host_at >= strlen(fact->text))
        return link;
    const char *host = fact->text + fact->host_at;
    size_t size = *host == '[' ? strcspn(host, "] ") + 1 : strcspn(host, ": \"");
    snprintf(link.host, sizeof link.host, "%.*s", (int)size, host);
    link.peer = *link.host ? member_at(logs, link.host) : 0;
    return link;
}

/* NULL: there are too many. */
static struct broken_link *find_link(struct end *end, struct map *places, struct broken_link link)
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

/* May the line tell of an attempt from before the last contact? */
static bool is_old_news(const struct broken_link *link, const struct logs *logs,
                        const struct fact *fact)
{
    const struct fact *contact = link->contact;
    if (link->first || !contact)
        return false;
    /* The reader keeps one such line a second, so another may have followed the failure. */
    if (contact->kind == FACT_CONNECTED && contact->at_ns / NS_PER_S == fact->at_ns / NS_PER_S)
        return true;
    /* A member that starts does not know its peers until it has read its log. */
    bool passes = reason_tells(fact->reason) < TELLS_MISTAKE || fact->reason == REASON_STRANGER;
    return passes && fact->reason != REASON_GONE && fact->reason != REASON_SILENT &&
           fact->low_ns < contact->low_ns + logs->format->probe_ns;
}

/* Later evidence outranks earlier. Only a vague line waits until the telling one has not come back:
 * a failed TLS handshake is also logged as a closed connection. */
static bool outranks(const struct fact *later, const struct fact *earlier)
{
    const int tells = reason_tells(later->reason);
    bool is_tls = earlier->reason == REASON_CERTIFICATE || earlier->reason == REASON_PLAINTEXT;
    uint64_t wait_s = is_tls || later->reason == REASON_GONE ? 30 : 6;
    if (later->reason == REASON_ERROR && reason_tells(earlier->reason) == TELLS_MISTAKE &&
        earlier->reason != REASON_NAME)
        return later->low_ns > earlier->low_ns + wait_s * NS_PER_S;
    return tells >= reason_tells(REASON_REFUSED) || tells >= reason_tells(earlier->reason) ||
           later->low_ns > earlier->low_ns + wait_s * NS_PER_S;
}

static void note_failure(struct broken_link *link, const struct logs *logs, const struct fact *fact)
{
    if (is_old_news(link, logs, fact))
        return;
    bool replaces = !link->first || outranks(fact, link->shown);
    if (link->first && replaces &&
        reason_is_refusal(fact->reason) != reason_is_refusal(link->shown->reason))
        link->first = NULL; /* another trouble begins */
    link->count = link->first ? link->count + 1 : 1;
    if (replaces)
        link->shown = fact;
    link->first = link->first ? link->first : fact;
    link->last_ns = fact->low_ns;
}

static void note_contact(struct broken_link *link, const struct fact *fact)
{
    if (!link)
        return;
    link->first = NULL;
    link->contact = fact;
}

static void take_link(struct end *end, struct map *places, const struct logs *logs,
                      const struct fact *fact)
{
    const uint64_t failures = KIND(DISCONNECTED) | KIND(JOIN_FAILED);
    const uint64_t requests = KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) | KIND(HIGHER_TERM);
    const uint64_t contacts =
        requests | KIND(CONNECTED) | KIND(JOINED) | KIND(GRANT) | KIND(REFUSAL) | KIND(FOLLOWS);
    /* A start may have mended anything; what it has not is logged again. */
    for (size_t i = 0; fact->kind == FACT_START && i < end->link_count; i++)
        if (end->links[i].peer == fact->node && end->links[i].first &&
            reason_tells(end->links[i].shown->reason) < TELLS_MISTAKE)
            note_contact(&end->links[i], fact);
    /* A winner has heard from a majority. If no line says from whom, its failures must come again.
     */
    for (size_t i = 0;
         fact->kind == FACT_LEADER && logs->format->hides_votes && i < end->link_count; i++)
        if (end->links[i].node == fact->node && end->links[i].first &&
            reason_tells(end->links[i].shown->reason) < TELLS_MISTAKE)
            end->links[i].first = NULL;
    if (!((failures | contacts) >> fact->kind & 1))
        return;
    struct broken_link named = link_in(end, logs, fact), *link;
    if (named.peer == named.node || !(named.peer || *named.host) ||
        !(link = find_link(end, places, named)))
        return;
    if (contacts >> fact->kind & 1) {
        /* A request shows only that its sender reaches the node. */
        if (!(requests >> fact->kind & 1))
            note_contact(link, fact);
        if (named.peer)
            note_contact(find_link(end, places,
                                   (struct broken_link){.node = named.peer, .peer = named.node}),
                         fact);
    } else if (fact->reason != REASON_OTHER) {
        note_failure(link, logs, fact);
    }
}

static void keep_links(struct end *end, const struct incident *incident,
                       bool (*keeps)(const struct end *, const struct incident *,
                                     const struct broken_link *))
{
    size_t kept = 0;
    for (size_t i = 0; i < end->link_count; i++)
        if (keeps(end, incident, &end->links[i]))
            end->links[kept++] = end->links[i];
    end->link_count = kept;
}

/* A failure that was logged often and then no more is over, although no line says so. */
static uint64_t stands_ns(const struct broken_link *link)
{
    enum { SERIES = 3, GAPS = 5, LEAST_S = 15 };
    if (link->count < SERIES)
        return REPEAT_NS;
    uint64_t gap_ns =
        (link->last_ns - min_u64(link->first->low_ns, link->last_ns)) / (link->count - 1);
    bool is_burst = gap_ns * (link->count - 1) < NS_PER_S;
    return is_burst ? REPEAT_NS : min_u64(REPEAT_NS, max_u64(GAPS * gap_ns, LEAST_S * NS_PER_S));
}

static bool is_broken(const struct end *end, const struct incident *incident,
                      const struct broken_link *link)
{
    const struct member *peer = logs_member(incident->logs, link->peer);
    const struct search removal = {
        .kinds = KIND(REMOVED), .peer = link->peer, .to = incident->logs->count};
    return link->first &&
           link->last_ns + stands_ns(link) >= last_line_ns(end, incident->logs, link->node) &&
           !(peer && !peer->is_voter && search_first(incident->logs, &removal));
}

/* Followers may not talk to each other, so their old failures are never taken back. Neither are
 * those of a member that has ended. */
static bool still_matters(const struct end *end, const struct incident *incident,
                          const struct broken_link *link)
{
    const struct standing *from = standing_of(end, incident->logs, link->node);
    if (!from || from->stance == STANCE_DOWN)
        return false;
    const struct standing *leader = standing_of(end, incident->logs, end->leader);
    bool is_new = leader && (!leader->since || link->last_ns > leader->since->high_ns);
    return end->leading != LEADING_YES || link->node == end->leader || from->doubt ||
           (is_new && (link->peer == end->leader || !link->peer ||
                       reason_tells(link->shown->reason) == TELLS_MISTAKE));
}

static void sort_links(struct end *end, const struct logs *logs)
{
    for (size_t i = 1; i < end->link_count; i++) {
        const struct broken_link link = end->links[i];
        const struct standing *node = standing_of(end, logs, link.node);
        size_t at = i;
        for (; at > 0; at--) {
            const struct broken_link *before = &end->links[at - 1];
            int order = strcmp(link.peer ? member_name(logs, link.peer).text : link.host,
                               before->peer ? member_name(logs, before->peer).text : before->host);
            if (before->node == link.node ? order >= 0
                                          : standing_of(end, logs, before->node) < node)
                break;
            end->links[at] = *before;
        }
        end->links[at] = link;
    }
}

/* ---- members ---- */

static void set_stance(struct standing *standing, enum stance stance, const struct fact *fact)
{
    if (standing->stance != stance || stance != STANCE_SEEKS)
        standing->since = fact;
    if (stance == STANCE_SEEKS)
        standing->sought_ns = fact->high_ns;
    standing->stance = stance;
}

/* A process votes, follows and fails while it shuts down. Only an error that names a mistake says
 * more than the line with which it began to. */
static bool is_of_shutdown(const struct standing *standing, const struct fact *fact)
{
    const uint64_t longest_ns = 60 * NS_PER_S;
    if (standing->stance != STANCE_DOWN || fact->kind == FACT_START || fact->kind == FACT_BOOT ||
        (fact->kind == FACT_FATAL && reason_tells(fact->reason) == TELLS_MISTAKE))
        return false;
    return fact->low_ns < standing->since->high_ns + longest_ns;
}

/* A request that found no leader may fail some seconds after the next election. One that the leader
 * itself refuses was for another cluster. */
static bool is_of_past_outage(const struct end *end, const struct standing *standing,
                              const struct fact *fact)
{
    const uint64_t longest_ns = 15 * NS_PER_S;
    bool is_gossip =
        standing->since && standing->since->kind == FACT_FOLLOWS && standing->since->by_leader;
    return end->leader && (fact->low_ns < end->elected_ns + longest_ns ||
                           (standing->stance == STANCE_LEADS && !is_gossip));
}

static void take_stance(const struct end *end, bool hides_votes, struct standing *standing,
                        const struct fact *fact)
{
    if (is_of_shutdown(standing, fact))
        return;
    /* The line of the win may be missing, but a campaign that won casts no doubt on its winner. */
    if (fact->kind == FACT_CANDIDATE && !hides_votes && fact->node == end->leader &&
        fact->term == end->term) {
        set_stance(standing, STANCE_QUIET, fact);
        standing->doubt = NULL;
        return;
    }
    switch ((int)fact->kind) {
    case FACT_LEADER:
    case FACT_FOLLOWS:
        set_stance(standing,
                   fact->kind == FACT_LEADER || fact->peer == fact->node ? STANCE_LEADS
                                                                         : STANCE_FOLLOWS,
                   fact);
        standing->doubt = standing->denial = NULL;
        break;
    case FACT_CANDIDATE:
    case FACT_PRECANDIDATE:
    case FACT_LEADER_LOST:
    case FACT_QUORUM_LOST:
    case FACT_TIMEOUT:
    case FACT_TIMEOUT_NOW:
        set_stance(standing, STANCE_SEEKS, fact);
        standing->doubt = standing->doubt ? standing->doubt : fact;
        break;
    case FACT_HIGHER_TERM:
    case FACT_FOLLOWER:
        /* Where votes are not logged, a candidate may have voted for the next leader. */
        if (standing->stance == STANCE_SEEKS
                ? hides_votes && standing->since->kind != FACT_QUORUM_LOST
                : standing->stance != STANCE_WAITS)
            set_stance(standing, STANCE_QUIET, fact);
        if (end->leader && fact->term > end->term && !standing->doubt)
            standing->doubt = fact;
        break;
    case FACT_BOOT:
    case FACT_START:
        set_stance(standing, STANCE_QUIET, fact);
        standing->doubt = standing->denial = NULL;
        break;
    case FACT_NO_VOTER:
        set_stance(standing, STANCE_WAITS, fact);
        break;
    case FACT_NO_LEADER:
        if (is_of_past_outage(end, standing, fact))
            break;
        if (standing->stance != STANCE_WAITS)
            set_stance(standing, STANCE_SEEKS, fact);
        standing->doubt = standing->doubt ? standing->doubt : fact;
        break;
    case FACT_STOPPED:
    case FACT_FATAL:
        set_stance(standing, STANCE_DOWN, fact);
        break;
    default:
        if (standing->stance == STANCE_UNKNOWN)
            set_stance(standing, STANCE_QUIET, fact);
        break;
    }
}

static void take_voters(const struct end *end, const struct logs *logs, struct standing *standing,
                        const struct fact *fact)
{
    bool begins_list = logs->format->lists_voters_apart && fact->kind == FACT_START && fact->count;
    if (begins_list ||
        (fact->kind == FACT_VOTERS && (fact->count || logs->format->lists_voters_apart))) {
        uint32_t count = begins_list ? 0 : log_voters(logs->format, fact, standing->voters);
        if (!count && fact->count == standing->voter_count && !logs->format->lists_voters_apart)
            return; /* the line was cut off before its list */
        standing->configuration = fact;
        standing->voter_count = count;
        for (uint32_t i = 0; i < standing->voter_count; i++)
            standing->voters[i] = own_id(end, logs, standing->voters[i]);
    } else if (fact->kind == FACT_VOTER && standing->configuration &&
               standing->voter_count < VOTERS_MAX) {
        standing->voters[standing->voter_count++] = fact->peer;
    }
}

/* A member may not know its peers for a moment while it starts or stops. A log that begins with
 * the denial may have been cut after the line that says so. */
static bool is_in_passing(const struct logs *logs, const struct fact *denial)
{
    const uint64_t before_ns = denial->low_ns - min_u64(NS_PER_S, denial->low_ns);
    const struct search changes = {
        .kinds = KIND(BOOT) | KIND(START) | KIND(STOPPED) | KIND(ADDED) | KIND(VOTERS),
        .node = denial->node,
        .from = search_end(logs, before_ns - min_u64(NS_PER_S, before_ns)),
        .to = search_end(logs, denial->high_ns + 2 * NS_PER_S)};
    return denial->reason == REASON_STRANGER && logs->format->forgets_peers &&
           (search_first(logs, &changes) || !logs_cover(logs, denial->node, before_ns, 0));
}

static void take_trouble(const struct incident *incident, struct standing *standing,
                         const struct fact *fact)
{
    if (fact->kind == FACT_DENIED && reason_tells(fact->reason) == TELLS_MISTAKE &&
        !is_in_passing(incident->logs, fact))
        standing->denial = fact;
    if (standing->denial &&
        (standing->stance == STANCE_DOWN || fact->low_ns > standing->denial->high_ns + REPEAT_NS))
        standing->denial = NULL;
    if (fact->kind == FACT_FOLLOWS || (fact->kind == FACT_IGNORED && fact->old))
        standing->naming = fact;
    else if (standing->since == fact && fact->kind != FACT_IGNORED)
        standing->naming = NULL;
    if (fact->kind == FACT_UNANSWERED || held_up(incident, fact))
        standing->strain = fact;
    if (!held_up(incident, fact) || fact->low_ns < incident->logs->since.at_ns)
        return;
    struct stalls *stalls = fact->kind == FACT_SYNC_SLOW ? &standing->disk : &standing->late;
    stalls->count++;
    if (!stalls->longest || fact->took_ns > stalls->longest->took_ns)
        stalls->longest = fact;
}

/* Where a member does not log that it follows, the leader's lines show it. */
static void take_follower(struct end *end, const struct logs *logs, const struct fact *fact)
{
    bool wins = fact->kind == FACT_LEADER && fact->term == end->term;
    bool replicates = fact->kind == FACT_CONNECTED && fact->node == end->leader;
    for (size_t i = 0; logs->format->hides_following && i < logs->member_count; i++) {
        struct standing *standing = &end->standings[i];
        if (standing->id == fact->node || standing->stance == STANCE_UNKNOWN ||
            standing->stance == STANCE_DOWN)
            continue;
        if (wins || (replicates && standing->id == fact->peer)) {
            set_stance(standing, wins ? STANCE_QUIET : STANCE_FOLLOWS, fact);
            standing->doubt = standing->denial = NULL;
        }
    }
}

/* A member that had no leader before an election is no evidence that the winner was lost. */
static void clear_earlier_doubts(struct end *end, const struct logs *logs, const struct fact *fact)
{
    if (fact->kind != FACT_LEADER || fact->term != end->term)
        return;
    for (struct standing *one = end->standings; one < end->standings + logs->member_count; one++)
        if (one->stance == STANCE_SEEKS && one->doubt && one->doubt->term <= end->term &&
            last_line_ns(end, logs, one->id) <= fact->high_ns)
            one->doubt = NULL;
}

/* Did any member get a message from the link's peer after the link's last failure? */
static bool was_heard_later(const struct end *end, const struct logs *logs,
                            const struct broken_link *link)
{
    const struct search messages = {.kinds = KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) |
                                             KIND(GRANT) | KIND(REFUSAL) | KIND(FOLLOWS),
                                    .peer = link->peer,
                                    .from = search_end(logs, link->last_ns + NS_PER_S),
                                    .to = search_end(logs, end->at_ns)};
    return search_first(logs, &messages) != NULL;
}

/* A process logs for a while before it opens its port. */
static bool is_starting(const struct logs *logs, const struct broken_link *link)
{
    const uint64_t failed_ns = link->first->low_ns, opens_ns = 2 * NS_PER_S;
    const struct search starts = {.kinds = KIND(START) | KIND(BOOT),
                                  .node = link->peer,
                                  .from =
                                      search_end(logs, failed_ns - min_u64(opens_ns, failed_ns)),
                                  .to = (size_t)(link->first - logs->facts)};
    return link->first->reason != REASON_GONE && link->last_ns < failed_ns + opens_ns &&
           search_first(logs, &starts);
}

/* A process that is killed logs nothing: others fail to reach it, and its log ends. Without its
 * log, a closed port shows as much, unless the cluster never worked and the port may be wrong. */
static void find_ended(struct end *end, const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; i < end->link_count; i++) {
        const struct broken_link *link = &end->links[i];
        struct standing *peer = standing_of(end, logs, link->peer);
        if (!peer || peer->stance == STANCE_DOWN || !end->leader ||
            reason_tells(link->shown->reason) == TELLS_MISTAKE ||
            !(is_gone(link->first) || is_gone(link->shown) || link->first->reason == REASON_FAILED))
            continue;
        uint64_t last_ns = last_line_ns(end, logs, peer->id);
        if (!is_starting(logs, link) &&
            (last_ns ? last_ns <= link->first->high_ns + NS_PER_S / 2
                     : link->shown->reason == REASON_REFUSED) &&
            !was_heard_later(end, logs, link))
            set_stance(peer, STANCE_DOWN, link->first);
    }
}

/* Where a member does not log that it follows, it does once it has stopped campaigning. */
static void find_settled(struct end *end, const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; logs->format->hides_following && i < logs->member_count; i++) {
        struct standing *standing = &end->standings[i];
        if (standing->stance == STANCE_SEEKS &&
            (end->leader || standing->since->kind != FACT_NO_LEADER) &&
            standing->sought_ns + 4 * incident->election_ns < last_line_ns(end, logs, standing->id))
            standing->stance = STANCE_QUIET;
        standing->has_settled =
            standing->stance == STANCE_QUIET && standing->sought_ns && standing->doubt &&
            standing->sought_ns + 4 * incident->election_ns < last_line_ns(end, logs, standing->id);
    }
}

/* Others hear from it, if only a refusal. */
static bool answers(const struct broken_link *link)
{
    enum reason reason = link->shown->reason;
    return reason_is_refusal(reason) ||
           (reason_tells(reason) == TELLS_MISTAKE && reason != REASON_NAME);
}

/* A member without a log is missing for as long as others go on failing to reach it. */
static void find_presence(const struct end *end, const struct logs *logs, struct standing *standing)
{
    const uint64_t own_ns = last_line_ns(end, logs, standing->id);
    bool runs = false, fails = false;
    for (const struct broken_link *link = end->links; link < end->links + end->link_count; link++) {
        if (link->peer != standing->id)
            continue;
        if (answers(link) || own_ns > link->first->high_ns + NS_PER_S ||
            was_heard_later(end, logs, link)) {
            runs = true;
            continue;
        }
        fails = true;
        standing->missing_ns = max_u64(standing->missing_ns,
                                       link->last_ns - min_u64(link->first->low_ns, link->last_ns));
    }
    if (standing->stance == STANCE_DOWN) {
        standing->presence = PRESENCE_DOWN;
        if (own_ns) /* a process may lead on while it shuts down */
            standing->missing_ns = end->at_ns - own_ns;
    } else if (fails && !runs) {
        standing->presence = PRESENCE_UNREACHABLE;
    } else {
        standing->presence = runs || own_ns ? PRESENCE_RUNS : PRESENCE_UNKNOWN;
        standing->missing_ns = 0;
    }
}

/* Where members are named by their addresses, one that starts with a new address goes on in the
 * same log under another name. Its old name no longer leads or follows. */
static void find_moved(struct end *end, const struct logs *logs)
{
    const struct log_source *sources = logs->sources, *last = sources + logs->source_count;
    for (const struct log_source *now = sources; now < last; now++) {
        const struct search starts = {.kinds = KIND(START) | KIND(FOLLOWER),
                                      .node = now->node,
                                      .to = search_end(logs, end->at_ns)};
        const struct fact *start = search_first(logs, &starts);
        for (const struct log_source *old = sources; start && old < last; old++) {
            struct standing *standing = standing_of(end, logs, old->node);
            if (standing && old->node != now->node && old->file == now->file &&
                strcmp(old->label, now->label) == 0 && standing->stance != STANCE_DOWN &&
                last_line_ns(end, logs, old->node) <= start->high_ns)
                set_stance(standing, STANCE_QUIET, start);
        }
    }
}

static void judge(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    struct end *end = &incident->end;
    uint32_t named = 0;
    for (struct standing *one = end->standings; one < end->standings + logs->member_count; one++) {
        find_presence(end, logs, one);
        end->voters[one->presence] += one->is_voter;
        named += one->is_voter;
    }
    end->voters[PRESENCE_UNKNOWN] += incident->voters > named ? incident->voters - named : 0;
    end->voters_known = incident->voters_known || incident->quorum_known;
    end->majority_is_lost = may_say(incident, SAY_MAJORITY_LOST);
    end->leader_is_lost = may_say(incident, SAY_LEADER_LOST);
    end->leading = may_say(incident, SAY_LEADS)       ? LEADING_YES
                   : may_say(incident, SAY_NO_LEADER) ? LEADING_NO
                                                      : LEADING_UNKNOWN;
}

void end_open(struct incident *incident, uint64_t until_ns)
{
    struct end *end = &incident->end;
    const struct logs *logs = incident->logs;
    struct map places = {0};
    *end = (struct end){.at_ns = until_ns};
    end->at_ns = last_line_ns(end, logs, 0);
    end->standings = allocate(logs->member_count + 1, sizeof *end->standings);
    for (size_t i = 0; i < incident->leadership_count; i++)
        if (logs->facts[incident->leaderships[i].at].low_ns <= until_ns) {
            end->leader = incident->leaderships[i].leader;
            end->term = incident->leaderships[i].term;
            end->elected_ns = logs->facts[incident->leaderships[i].at].high_ns;
        }
    for (size_t i = 0; i < logs->member_count; i++) {
        end->standings[i].id = logs->members[i].id;
        if (logs->members[i].is_voter || !incident->voters_known)
            standing_of(end, logs, own_id(end, logs, logs->members[i].id))->is_voter = true;
    }
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct standing *standing = standing_of(end, logs, fact->node);
        if (!standing || fact->low_ns > until_ns)
            continue;
        end->at_ns = max_u64(end->at_ns, fact->low_ns);
        take_stance(end, logs->format->hides_votes, standing, fact);
        take_follower(end, logs, fact);
        clear_earlier_doubts(end, logs, fact);
        take_voters(end, logs, standing, fact);
        take_trouble(incident, standing, fact);
        take_link(end, &places, logs, fact);
    }
    map_close(&places);
    keep_links(end, incident, is_broken);
    if (logs->format->ids == IDS_NAMES)
        find_moved(end, logs);
    find_ended(end, incident);
    find_settled(end, incident);
    for (size_t i = 0; i < incident->wipe_count; i++)
        if (incident->wipes[i].start->low_ns <= until_ns)
            standing_of(end, logs, incident->wipes[i].start->node)->wiped =
                incident->wipes[i].start;
    judge(incident);
    keep_links(end, incident, still_matters);
    sort_links(end, logs);
}

void end_close(struct end *end)
{
    free(end->standings);
    free(end->links);
    *end = (struct end){0};
}
