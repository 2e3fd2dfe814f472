/* Determines who led in which term.
 *
 * Terms keep rising only while a majority keeps its data. When the term numbers restart, a new era
 * begins. Eras are ordered by time, and the leaderships of one era by term. */
#include <stdlib.h>

#include "sim/diagnose/infer/parts.h"

/* ---- lost data ---- */

/* What a member's own lines have shown so far. */
struct member_history {
    uint64_t term;
    bool has_entries;
    /* The line of its latest start. NULL if there is none, or if that start showed data loss. */
    const struct fact *start;
    /* 1 + the index of its latest data loss since the term numbers last restarted, or 0. */
    size_t wipe;
};

/* Returns the leader that a FACT_LEADER or FACT_FOLLOWS names. */
static uint64_t leader_named_in_line(const struct fact *fact)
{
    return fact->kind == FACT_LEADER ? fact->node : fact->peer;
}

/* Returns true if the line shows a member starting with an empty Raft log, and no list of voters
 * follows it. */
static bool is_start_without_data(const struct logs *logs, const struct fact *fact)
{
    bool lists_voters = fact + 1 < logs->facts + logs->count && fact[1].kind == FACT_VOTER &&
                        fact[1].node == fact->node;
    return fact->kind == FACT_START && !fact->count && !lists_voters;
}

/* Updates the member's history from one of its log lines. If the line shows that the member lost
 * its data, also adds that loss to incident->wipes. */
static void update_member_history(struct incident *incident, struct member_history *history,
                                  const struct fact *fact)
{
    const uint64_t roles = KIND(START) | KIND(FOLLOWER) | KIND(FOLLOWS) | KIND(PRECANDIDATE) |
                           KIND(CANDIDATE) | KIND(LEADER);
    const struct logs *logs = incident->logs;
    if (!(roles >> fact->kind & 1))
        return;
    if (fact->kind == FACT_START)
        history->start = fact;
    /* Only a drop of more than one term shows data loss. A term is logged before it is durable, so
     * a crash alone may lower it by one. */
    bool falls = fact->term && fact->term + 1 < history->term && !is_startup_preamble(logs, fact);
    if (history->start && (falls || (history->has_entries && is_start_without_data(logs, fact)))) {
        incident->wipes = make_room(incident->wipes, &incident->wipe_room, incident->wipe_count + 1,
                                    sizeof *incident->wipes);
        incident->wipes[incident->wipe_count++] =
            (struct wipe){history->start, history->term, false};
        *history = (struct member_history){.wipe = incident->wipe_count};
        return;
    }
    if (!history->wipe || !logs->format->terms_before || is_election(fact))
        history->term = max_u64(history->term, fact->term);
    history->has_entries |= fact->kind == FACT_LEADER || fact->kind == FACT_FOLLOWS ||
                            (fact->kind == FACT_START && fact->count);
}

/* Returns true if the log line `fact` shows that the term numbers have restarted after data loss.
 * `latest` is the line that shows the newest leader so far. A restart shows as a leader that Raft
 * would otherwise not allow, such as another winner of the same term. */
static bool shows_term_reset(const struct fact *latest, const struct member_history *history,
                             const struct fact *fact)
{
    if (!latest || fact->term > latest->term)
        return false;
    bool is_lower = fact->term < latest->term;
    bool is_another = leader_named_in_line(fact) != leader_named_in_line(latest);
    /* Count a repeated win only if it comes more than 1 s after the first. Otherwise it may be the
     * same line in two copies of a log. */
    bool wins_again = fact->kind == FACT_LEADER && latest->kind == FACT_LEADER &&
                      fact->low_ns > latest->high_ns + NS_PER_S;
    if (!history->wipe)
        return wins_again && is_another && !is_lower;
    return !fact->term_at_least && (wins_again || is_lower || is_another);
}

/* Records that the term numbers restart at log line index `at`. */
static void add_term_reset(struct incident *incident, size_t at)
{
    incident->eras = make_room(incident->eras, &incident->era_room, incident->era_count + 1,
                               sizeof *incident->eras);
    incident->eras[incident->era_count++] = at;
}

/* Finds the members that lost their data, and the log lines at which the term numbers restarted
 * because of data loss. Stores them in incident->wipes and incident->eras. */
static void find_term_resets(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    struct member_history *histories = allocate(logs->member_count + 1, sizeof *histories);
    const struct fact *latest = NULL; /* the line that shows the latest leadership so far */
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        const struct member *member = logs_member(logs, fact->node);
        if (!member)
            continue;
        struct member_history *history = &histories[member - logs->members];
        update_member_history(incident, history, fact);
        if (fact->kind != FACT_LEADER && fact->kind != FACT_FOLLOWS)
            continue;
        if (shows_term_reset(latest, history, fact)) {
            struct wipe *wipe = history->wipe ? &incident->wipes[history->wipe - 1] : NULL;
            const struct fact *first = !wipe                  ? fact
                                       : wipe->start > latest ? wipe->start
                                                              : latest + 1;
            add_term_reset(incident, (size_t)(first - logs->facts));
            if (wipe)
                wipe->begins_era = true;
            latest = NULL;
            for (size_t j = 0; j < logs->member_count; j++)
                histories[j].wipe = 0;
        }
        if (!latest || fact->term > latest->term ||
            (fact->term == latest->term && fact->kind == FACT_LEADER))
            latest = fact;
    }
    free(histories);
}

/* Returns how many times the term numbers had restarted by log line index `at`. */
static size_t count_term_resets_before(const struct incident *incident, size_t at)
{
    size_t low = 0;
    for (size_t high = incident->era_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (incident->eras[middle] <= at)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* ---- leaderships ---- */

uint64_t leader_of_term(const struct incident *incident, uint64_t term, size_t at)
{
    const uint64_t *leader =
        map_find(&incident->leaders, term, count_term_resets_before(incident, at));
    return leader ? *leader : 0;
}

/* Records that `leader` led in `term`, as the log line at index `at` shows. Does nothing if
 * `leader` is 0 or the term already has a leader. */
static void add_leadership(struct incident *incident, uint64_t term, uint64_t leader, size_t at)
{
    if (!leader || leader_of_term(incident, term, at))
        return;
    map_put(&incident->leaders, term, count_term_resets_before(incident, at), leader);
    incident->leaderships =
        make_room(incident->leaderships, &incident->leadership_room, incident->leadership_count + 1,
                  sizeof *incident->leaderships);
    incident->leaderships[incident->leadership_count++] =
        (struct logged_leadership){term, leader, at, count_term_resets_before(incident, at)};
}

static int by_era_then_term(const void *a, const void *b)
{
    const struct logged_leadership *one = a, *other = b;
    if (one->era != other->era)
        return one->era < other->era ? -1 : 1;
    return compare_numbers(&one->term, &other->term);
}

static void sort_leaderships(struct incident *incident)
{
    stable_sort(incident->leaderships, incident->leadership_count, sizeof *incident->leaderships,
                by_era_then_term);
}

/* Returns the term of the leader that this line reports as lost. The line's own term may be later,
 * because the member may already have campaigned or received a newer term. A step-down line may
 * give no term; the member's next follower line supplies it if it comes within a second. Otherwise
 * the result is 0. */
static uint64_t term_of_lost_leader(const struct logs *logs, const struct fact *lost)
{
    const struct search next = {.kinds = KIND(FOLLOWER), .node = lost->node, .to = logs->count};
    const struct search search = {.kinds = KIND(CANDIDATE) | KIND(HIGHER_TERM),
                                  .node = lost->node,
                                  .to = (size_t)(lost - logs->facts)};
    if (lost->kind == FACT_QUORUM_LOST) {
        const struct fact *follower = lost->term ? lost : search_next(logs, &next, lost);
        return follower && follower->low_ns <= lost->high_ns + NS_PER_S ? follower->term : 0;
    }
    for (const struct fact *fact = NULL; (fact = search_next(logs, &search, fact));)
        if (fact->term && fact->term == lost->term)
            return fact->kind == FACT_CANDIDATE ? fact->term - 1 : fact->old_term;
    return lost->term;
}

/* Adds the leader from before the logs begin, which is the first leader that a line reports as
 * lost. */
static void add_earlier_leadership(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct search losses = {.kinds = KIND(LEADER_LOST) | KIND(FOLLOWS) | KIND(QUORUM_LOST) |
                                           KIND(TRANSFER) | KIND(TIMEOUT_NOW),
                                  .to = incident->era_count ? incident->eras[0] : logs->count};
    const struct logged_leadership *first =
        incident->leadership_count && !incident->leaderships[0].era ? incident->leaderships : NULL;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &losses, fact));) {
        bool is_own = fact->kind == FACT_QUORUM_LOST || fact->kind == FACT_TRANSFER;
        uint64_t leader = is_own                           ? fact->node
                          : fact->kind == FACT_TIMEOUT_NOW ? fact->peer
                                                           : fact->old;
        if (!leader)
            continue;
        uint64_t term = term_of_lost_leader(logs, fact);
        bool precedes = first && (size_t)(fact - logs->facts) <= first->at;
        if (!precedes && first && leader_of_term(incident, fact->term, 0) == leader)
            return;
        /* The line may already carry the successor's term. If so, assume that the lost leader had
         * the previous term. */
        if (precedes && term == first->term && leader != first->leader && term)
            term--;
        if (!first || (term < first->term && (term || precedes)))
            add_leadership(incident, term, leader, 0);
        return;
    }
}

/* Returns true if the line is one that a leader logs while it sends heartbeats or entries. */
static bool is_replication_line(const struct fact *fact)
{
    return fact->kind == FACT_HEARTBEAT_LATE || fact->kind == FACT_UNANSWERED ||
           ((fact->kind == FACT_CONNECTED || fact->kind == FACT_DISCONNECTED) && fact->by_leader);
}

/* Adds a leadership for a member that sent heartbeats or entries before any known election, and
 * later took another role. Only a leader sends those messages. */
static void infer_leader_from_replication(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct logged_leadership *first =
        incident->leadership_count ? incident->leaderships : NULL;
    const size_t to = first ? first->at : logs->count;
    size_t at = 0;
    while (at < to && !is_replication_line(&logs->facts[at]))
        at++;
    if (at == to)
        return;
    const struct search roles = {.kinds = KIND(PRECANDIDATE) | KIND(CANDIDATE) | KIND(FOLLOWER) |
                                          KIND(FOLLOWS) | KIND(HIGHER_TERM),
                                 .node = logs->facts[at].node,
                                 .to = logs->count};
    const struct fact *role = search_first(logs, &roles);
    /* Give up unless the member's first other role comes after its replication line. A member that
     * had already stepped down may still log that an old replication request failed. */
    if (!role || role < &logs->facts[at])
        return;
    uint64_t term = role->kind == FACT_HIGHER_TERM               ? role->old_term
                    : role->kind == FACT_CANDIDATE && role->term ? role->term - 1
                                                                 : role->term;
    if (first && term >= first->term) {
        if (!first->term || first->leader == role->node)
            return;
        term = first->term - 1;
    }
    add_leadership(incident, term, role->node, at);
}

/* Adds a leadership for each step-down, which shows that the member led even if its election is not
 * in the logs. */
static void infer_leaders_from_step_downs(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct search step_downs = {.kinds = KIND(QUORUM_LOST), .to = logs->count};
    for (const struct fact *fact = NULL; (fact = search_next(logs, &step_downs, fact));)
        if (!fact->term && term_of_lost_leader(logs, fact))
            add_leadership(incident, term_of_lost_leader(logs, fact), fact->node,
                           (size_t)(fact - logs->facts));
}

/* Merges consecutive leaderships of one member if the later term is only a guess. The guess arises
 * when a follower campaigns, and then follows the same leader again in a line without a term. That
 * proves no new term, because the campaign may have been a pre-vote. */
static void merge_guessed_terms(struct incident *incident)
{
    size_t kept = 0;
    for (size_t i = 0; i < incident->leadership_count; i++) {
        const struct logged_leadership leadership = incident->leaderships[i];
        const struct fact *fact = &incident->logs->facts[leadership.at];
        if (!kept || fact->kind != FACT_FOLLOWS || !fact->term_at_least ||
            incident->leaderships[kept - 1].leader != leadership.leader)
            incident->leaderships[kept++] = leadership;
    }
    incident->leadership_count = kept;
}

void find_leaderships(struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct search won = {.kinds = KIND(LEADER), .to = logs->count};
    const struct search followed = {.kinds = KIND(FOLLOWS), .to = logs->count};
    find_term_resets(incident);
    for (const struct fact *fact = NULL; (fact = search_next(logs, &won, fact));)
        add_leadership(incident, fact->term, fact->node, (size_t)(fact - logs->facts));
    for (const struct fact *fact = NULL; (fact = search_next(logs, &followed, fact));)
        add_leadership(incident, fact->term, fact->peer, (size_t)(fact - logs->facts));
    sort_leaderships(incident);
    add_earlier_leadership(incident);
    infer_leaders_from_step_downs(incident);
    sort_leaderships(incident);
    infer_leader_from_replication(incident);
    sort_leaderships(incident);
    merge_guessed_terms(incident);
}
