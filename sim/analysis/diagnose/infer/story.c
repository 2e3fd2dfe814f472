#include "sim/analysis/diagnose/infer/story.h"

#include <stdlib.h>
#include <string.h>

struct cause_words {
    const char *name, *row, *sentence, *noun;
};

static const struct cause_words *words_of(enum lost_cause cause)
{
    static const struct cause_words all[] = {
#define X(id, name, row, sentence, noun) {name, row, sentence, noun},
        LOST_CAUSES(X)
#undef X
    };
    must(cause < LOST_COUNT);
    return &all[cause];
}

const char *lost_name(enum lost_cause cause)
{
    return words_of(cause)->name;
}

const char *lost_row(enum lost_cause cause)
{
    return words_of(cause)->row;
}

const char *lost_sentence(enum lost_cause cause)
{
    return words_of(cause)->sentence;
}

const char *lost_noun(enum lost_cause cause)
{
    return words_of(cause)->noun;
}

enum lost_cause loss_cause(const struct loss *loss)
{
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (loss->possible == UINT32_C(1) << cause)
            return cause;
    return LOST_COUNT;
}

/* ---- leaderships ---- */

static void add_leadership(struct story *story, uint64_t term, uint64_t leader, size_t at)
{
    if (!leader || map_find(&story->leaders, term, 0))
        return;
    map_put(&story->leaders, term, 0, leader);
    story->leaderships = make_room(story->leaderships, &story->leadership_room,
                                   story->leadership_count + 1, sizeof *story->leaderships);
    story->leaderships[story->leadership_count++] = (struct leadership){term, leader, at};
}

/* The term in which a member followed the leader that it has lost: it may have entered another
 * since, by a campaign of its own or because it heard of a later term. */
static uint64_t term_before(const struct logs *logs, const struct fact *lost)
{
    const struct search search = {.kinds = KIND(CANDIDATE) | KIND(HIGHER_TERM),
                                  .node = lost->node,
                                  .to = (size_t)(lost - logs->facts)};
    for (const struct fact *fact = search_first(logs, &search); fact;
         fact = search_next(logs, &search, fact))
        if (fact->term == lost->term)
            return fact->kind == FACT_CANDIDATE ? fact->term - 1 : fact->old_term;
    return lost->term;
}

/* Logs that begin in the middle: the first leader that somebody lost had led before. */
static void add_earlier_leadership(struct story *story)
{
    const struct logs *logs = story->logs;
    const struct search lost = {.kinds = KIND(LEADER_LOST) | KIND(FOLLOWS) | KIND(QUORUM_LOST),
                                .to = logs->count};
    for (const struct fact *fact = search_first(logs, &lost); fact;
         fact = search_next(logs, &lost, fact)) {
        uint64_t leader = fact->kind == FACT_QUORUM_LOST ? fact->node : fact->old;
        if (!leader || (!fact->term && !logs->format->terms_before))
            continue;
        for (size_t i = 0; i < story->leadership_count; i++)
            if (story->leaderships[i].term < fact->term ||
                (story->leaderships[i].term == fact->term &&
                 story->leaderships[i].leader == leader))
                return;
        add_leadership(story, term_before(logs, fact), leader, 0);
        return;
    }
}

static int by_term(const void *a, const void *b)
{
    const struct leadership *one = a, *other = b;
    return (one->term > other->term) - (one->term < other->term);
}

static void find_leaderships(struct story *story)
{
    const struct logs *logs = story->logs;
    const struct search won = {.kinds = KIND(LEADER), .to = logs->count};
    const struct search followed = {.kinds = KIND(FOLLOWS), .to = logs->count};
    for (const struct fact *fact = search_first(logs, &won); fact;
         fact = search_next(logs, &won, fact))
        add_leadership(story, fact->term, fact->node, (size_t)(fact - logs->facts));
    for (const struct fact *fact = search_first(logs, &followed); fact;
         fact = search_next(logs, &followed, fact))
        add_leadership(story, fact->term, fact->peer, (size_t)(fact - logs->facts));
    add_earlier_leadership(story);
    if (story->leadership_count)
        qsort(story->leaderships, story->leadership_count, sizeof *story->leaderships, by_term);
}

/* ---- candidacies ---- */

static void add_vote(struct candidacy *candidacy, uint64_t voter)
{
    for (uint32_t i = 0; i < candidacy->vote_count; i++)
        if (candidacy->votes[i] == voter)
            return;
    if (candidacy->vote_count < VOTES_MAX)
        candidacy->votes[candidacy->vote_count++] = voter;
}

struct candidacy *candidacy_of(const struct story *story, uint64_t node, uint64_t term,
                               bool prevote)
{
    const uint64_t *latest = map_find(&story->latest, node, term << 1 | prevote);
    return latest ? &story->candidacies[*latest - 1] : NULL;
}

static struct candidacy *add_candidacy(struct story *story, const struct fact *fact, uint64_t node,
                                       uint64_t term)
{
    story->candidacies = make_room(story->candidacies, &story->candidacy_room,
                                   story->candidacy_count + 1, sizeof *story->candidacies);
    struct candidacy *candidacy = &story->candidacies[story->candidacy_count++];
    *candidacy = (struct candidacy){.node = node,
                                    .term = term,
                                    .prevote = fact->prevote,
                                    .trigger = TRIGGER_COUNT,
                                    .at = (size_t)(fact - story->logs->facts)};
    *map_put(&story->latest, node, term << 1 | fact->prevote, 0) = story->candidacy_count;
    return candidacy;
}

/* Lines of some systems do not say for which term the vote was asked: for the latest. */
static struct candidacy *latest_candidacy(const struct story *story, uint64_t node)
{
    enum { NEAR = 100 };
    size_t least = story->candidacy_count > NEAR ? story->candidacy_count - NEAR : 0;
    for (size_t i = story->candidacy_count; i-- > least;)
        if (story->candidacies[i].node == node)
            return &story->candidacies[i];
    return NULL;
}

/* The candidacy that a voter's line is about. Without the candidate's own log this line is the
 * first sign of it. */
static struct candidacy *candidacy_heard(struct story *story, const struct fact *fact)
{
    uint64_t term = fact->term + (fact->prevote || fact->kind == FACT_IGNORED);
    struct candidacy *candidacy = story->logs->format->terms_before && fact->kind != FACT_VOTED
                                      ? latest_candidacy(story, fact->peer)
                                      : candidacy_of(story, fact->peer, term, fact->prevote);
    const struct member *member = logs_member(story->logs, fact->peer);
    /* Requests that were made before there was a connection arrive seconds later. */
    if (candidacy && fact->low_ns > story->logs->facts[candidacy->at].high_ns + story->election_ns)
        return NULL;
    if (candidacy || (member && member->has_log))
        return candidacy;
    return add_candidacy(story, fact, fact->peer, term);
}

/* Why it campaigns: by what its own log has last said of itself before. */
static enum trigger trigger_of(const struct story *story, const struct candidacy *candidacy)
{
    const struct candidacy *prevote;
    bool lost = false; /* etcd logs the loss after the campaign that it caused */
    for (size_t i = candidacy->at; i-- > 0;) {
        const struct fact *before = &story->logs->facts[i];
        if (before->node != candidacy->node)
            continue;
        switch ((int)before->kind) {
        case FACT_START:
            return lost ? TRIGGER_LEADER_LOST : TRIGGER_FIRST;
        case FACT_TIMEOUT_NOW:
            return TRIGGER_TRANSFER;
        case FACT_PRECANDIDATE: /* a won pre-vote goes on as a vote, for the same reason */
            prevote = candidacy_of(story, candidacy->node, candidacy->term, true);
            return prevote && !candidacy->prevote ? prevote->trigger : TRIGGER_TERM_FAILED;
        case FACT_CANDIDATE:
            return TRIGGER_TERM_FAILED;
        case FACT_FOLLOWS:
        case FACT_LEADER:
            return TRIGGER_LEADER_LOST;
        case FACT_LEADER_LOST:
            lost = true;
            break;
        case FACT_FOLLOWER:
            if (lost)
                return TRIGGER_LEADER_LOST;
            break;
        default:
            break;
        }
    }
    return lost ? TRIGGER_LEADER_LOST : TRIGGER_COUNT;
}

static void take_candidacy(struct story *story, const struct fact *fact)
{
    uint64_t term = fact->term + (fact->kind == FACT_PRECANDIDATE);
    struct candidacy *candidacy = candidacy_of(story, fact->node, term, fact->prevote);
    if (!candidacy || candidacy->seen)
        candidacy = add_candidacy(story, fact, fact->node, term);
    candidacy->seen = true;
    candidacy->trigger = trigger_of(story, candidacy);
    if (!candidacy->prevote)
        add_vote(candidacy, fact->node);
}

static void find_candidacies(struct story *story)
{
    const struct logs *logs = story->logs;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        struct candidacy *candidacy;
        switch ((int)fact->kind) {
        case FACT_CANDIDATE:
        case FACT_PRECANDIDATE:
            take_candidacy(story, fact);
            break;
        case FACT_GRANT:
        case FACT_REFUSAL:
            candidacy = candidacy_of(story, fact->node, fact->term + fact->prevote, fact->prevote);
            if (candidacy && fact->kind == FACT_GRANT)
                add_vote(candidacy, fact->peer);
            else if (candidacy)
                candidacy->refusals++;
            break;
        case FACT_VOTED:
        case FACT_REJECTED:
        case FACT_IGNORED:
            if (!(candidacy = candidacy_heard(story, fact)))
                break;
            if (fact->kind == FACT_VOTED)
                add_vote(candidacy, fact->node);
            else if (fact->kind == FACT_IGNORED)
                candidacy->lease_refusals++;
            else if (fact->log_term > fact->peer_term ||
                     (fact->log_term == fact->peer_term && fact->log_index > fact->peer_last))
                candidacy->log_refusals++;
            break;
        default:
            break;
        }
    }
}

/* Did another member ask for votes in the same term, at about the same time? */
static bool are_rivals(const struct story *story, const struct candidacy *one,
                       const struct candidacy *other)
{
    const struct fact *facts = story->logs->facts;
    return other->term == one->term && other->node != one->node && !other->prevote &&
           facts[other->at].low_ns < facts[one->at].high_ns + story->election_ns &&
           facts[one->at].low_ns < facts[other->at].high_ns + story->election_ns;
}

static bool has_rival(const struct story *story, const struct candidacy *candidacy)
{
    enum { NEAR = 100 }; /* candidacies before and after it */
    size_t at = (size_t)(candidacy - story->candidacies);
    size_t to = at + NEAR < story->candidacy_count ? at + NEAR : story->candidacy_count;
    for (size_t i = at > NEAR ? at - NEAR : 0; i < to; i++)
        if (are_rivals(story, candidacy, &story->candidacies[i]))
            return true;
    return false;
}

static bool is_overtaken(const struct story *story, const struct candidacy *candidacy)
{
    const struct logs *logs = story->logs;
    const struct search again = {.kinds = KIND(TIMEOUT) | KIND(START) | KIND(CANDIDATE),
                                 .node = candidacy->node,
                                 .from = candidacy->at + 1,
                                 .to = logs->count};
    const struct fact *next = search_first(logs, &again);
    const struct search higher = {.kinds = KIND(HIGHER_TERM),
                                  .node = candidacy->node,
                                  .above_term = candidacy->term,
                                  .from = candidacy->at,
                                  .to = next ? (size_t)(next - logs->facts) : logs->count};
    return search_first(logs, &higher) != NULL;
}

static void end_candidacy(const struct story *story, struct candidacy *candidacy)
{
    const uint64_t *leader = map_find(&story->leaders, candidacy->term, 0);
    const struct candidacy *vote = candidacy_of(story, candidacy->node, candidacy->term, false);
    candidacy->known = true;
    if (candidacy->prevote
            ? vote && vote->at > candidacy->at &&
                  candidacy == candidacy_of(story, candidacy->node, candidacy->term, true)
            : leader && *leader == candidacy->node)
        candidacy->won = true;
    else if (!candidacy->prevote && leader)
        candidacy->failure = FAILURE_ANOTHER;
    else if (candidacy->log_refusals)
        candidacy->failure = FAILURE_LOG;
    else if (candidacy->lease_refusals)
        candidacy->failure = FAILURE_LEASE;
    else if (!candidacy->prevote && has_rival(story, candidacy))
        candidacy->failure = FAILURE_SPLIT;
    else if (candidacy->seen && !candidacy->refusals)
        candidacy->failure =
            is_overtaken(story, candidacy) ? FAILURE_OVERTAKEN : FAILURE_UNREACHABLE;
    else
        candidacy->known = false;
}

/* ---- processes ---- */

#define SETTINGS                                                                                   \
    (KIND(NAME) | KIND(SELF) | KIND(ADDED) | KIND(ADDRESS) | KIND(VOTERS) | KIND(VOTER) |          \
     KIND(JOINS) | KIND(JOINED))

bool is_before_start(const struct logs *logs, const struct fact *fact)
{
    const struct search own = {.kinds = ~SETTINGS, .node = fact->node, .to = logs->count};
    const struct fact *next = search_next(logs, &own, fact);
    return SETTINGS >> fact->kind & 1 ||
           (fact->kind == FACT_FOLLOWER && next && next->kind == FACT_START);
}

bool is_gone(const struct fact *fact)
{
    return fact->reason == REASON_GONE || fact->reason == REASON_REFUSED;
}

bool held_up(const struct story *story, const struct fact *fact)
{
    return (fact->kind == FACT_SYNC_SLOW || fact->kind == FACT_HEARTBEAT_LATE) &&
           fact->took_ns >= story->election_ns / 2;
}

/* When a process that started again had ended: its peers lost their connections, or its own last
 * line before. */
static uint64_t ended_ns(const struct fact *before, const struct fact *start)
{
    for (const struct fact *fact = before; fact < start; fact++)
        if (fact->kind == FACT_DISCONNECTED && fact->peer == start->node &&
            fact->node != start->node && is_gone(fact) && fact->low_ns > before->low_ns)
            return fact->low_ns;
    return before->high_ns;
}

static void find_downs(struct story *story)
{
    const struct logs *logs = story->logs;
    const struct search starts = {.kinds = KIND(START), .to = logs->count};
    for (const struct fact *start = search_first(logs, &starts); start;
         start = search_next(logs, &starts, start)) {
        const struct fact *before = start;
        while (before > logs->facts &&
               (before == start || before->node != start->node || is_before_start(logs, before)))
            before--;
        if (before == start || before->node != start->node || !start->count)
            continue; /* without entries before it, it is the first start */
        story->downs =
            make_room(story->downs, &story->down_room, story->down_count + 1, sizeof *story->downs);
        story->downs[story->down_count++] = (struct down){
            start->node, ended_ns(before, start), start->low_ns, (size_t)(start - logs->facts)};
    }
}

/* ---- losses ---- */

static bool begins_term(const struct story *story, const struct leadership *before)
{
    for (size_t i = 0; i < story->candidacy_count; i++)
        if (!story->candidacies[i].prevote && story->candidacies[i].term > before->term)
            return true;
    return false;
}

/* The first election began when the last member that took part in it had started. */
static void find_cold_start(struct story *story, struct loss *loss)
{
    const struct logs *logs = story->logs;
    size_t to = loss->first != SIZE_MAX ? story->candidacies[loss->first].at
                : loss->after           ? loss->after->at
                                        : 0;
    const struct search starts = {.kinds = KIND(START), .to = to};
    for (const struct fact *fact = search_first(logs, &starts); fact;
         fact = search_next(logs, &starts, fact)) {
        loss->low_ns = fact->low_ns;
        loss->high_ns = fact->high_ns;
        story->begins_cold = true;
    }
}

/* Members that had run before and began anew ended a leadership, whoever led. Rotated files may
 * hold nothing older. */
static void find_earlier_restart(struct story *story, struct loss *loss)
{
    const struct logs *logs = story->logs;
    const struct search starts = {.kinds = KIND(START),
                                  .to = loss->after ? loss->after->at : logs->count};
    uint32_t count = 0;
    for (const struct fact *fact = search_first(logs, &starts); fact;
         fact = search_next(logs, &starts, fact)) {
        bool known = !fact->count || count == QUOTED_MAX;
        for (uint32_t i = 0; i < count; i++)
            known |= logs->facts[loss->evidence[i]].node == fact->node;
        if (known)
            continue;
        loss->evidence[count++] = (size_t)(fact - logs->facts);
        if (fact->term > story->earlier.term)
            story->earlier.term = fact->term;
    }
    if (count <= story->voters / 2)
        return;
    loss->evidence_count = count;
    loss->before = &story->earlier;
    loss->possible = UINT32_C(1) << LOST_RESTART;
    loss->sure = count == story->voters || count == QUOTED_MAX;
    if (!loss->sure) /* the leader may have run on, without a quorum or until its turn came */
        loss->possible |= UINT32_C(1) << LOST_QUORUM | UINT32_C(1) << LOST_STOP;
}

/* When the next leader last stopped following the one before; NULL: its log does not say. */
static const struct fact *winner_lost_leader(const struct story *story, const struct loss *loss)
{
    for (size_t i = loss->after ? loss->after->at : 0; i-- > loss->before->at;) {
        const struct fact *fact = &story->logs->facts[i];
        if (fact->kind == FACT_LEADER_LOST && fact->node == loss->after->leader &&
            fact->old == loss->before->leader)
            return fact;
    }
    return NULL;
}

/* The position of the first candidacy whose fact is at `at` or later. */
static size_t candidacy_from(const struct story *story, size_t at)
{
    size_t low = 0;
    for (size_t high = story->candidacy_count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (story->candidacies[middle].at < at)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* The first candidacy of the outage, or SIZE_MAX. A member that was cut off may have campaigned
 * long before, while the leader still had its quorum. */
static size_t first_candidacy(const struct story *story, const struct loss *loss)
{
    const struct logs *logs = story->logs;
    const struct leadership *before = loss->before;
    const struct fact *noticed = before ? winner_lost_leader(story, loss) : NULL;
    size_t from = before ? before->at : 0, to = loss->after ? loss->after->at : logs->count;
    struct map returned = {0}; /* by node: where it last began to follow that leader */
    size_t first = SIZE_MAX;
    for (size_t i = from; before && i < to; i++)
        if (logs->facts[i].kind == FACT_FOLLOWS && logs->facts[i].term == before->term)
            *map_put(&returned, logs->facts[i].node, 0, 0) = i;
    size_t end = candidacy_from(story, to);
    for (size_t i = candidacy_from(story, from); i < end && first == SIZE_MAX; i++) {
        const struct candidacy *candidacy = &story->candidacies[i];
        const struct fact *fact = &logs->facts[candidacy->at];
        if (before && (candidacy->term <= before->term || candidacy->node == before->leader))
            continue;
        bool earlier = noticed && fact < noticed && candidacy->node != noticed->node &&
                       (candidacy->trigger == TRIGGER_TERM_FAILED ||
                        fact->high_ns + 3 * story->election_ns < noticed->low_ns);
        if (!earlier && candidacy->at >= *map_put(&returned, candidacy->node, 0, 0))
            first = i;
    }
    map_close(&returned);
    return first;
}

static void add_loss(struct story *story, const struct leadership *before,
                     const struct leadership *after)
{
    struct loss loss = {.before = before, .after = after};
    loss.first = first_candidacy(story, &loss);
    if (before)
        find_loss_cause(story, &loss);
    else
        find_cold_start(story, &loss);
    kraft_refine_loss(story, &loss);
    if (!before && story->begins_cold)
        find_earlier_restart(story, &loss);
    /* Pre-votes say only that one member did not hear the last leader. But where votes are not
     * logged, a pre-vote may be all that a voter's log shows of an election. */
    bool unlogged = story->logs->format->hides_votes && loss.first != SIZE_MAX;
    if (!after && before && !story->end.leader_is_lost &&
        (story->end.leading == LEADING_YES ||
         (loss_cause(&loss) == LOST_COUNT && !unlogged && !begins_term(story, before))))
        return;
    bound_loss(story, &loss);
    story->losses =
        make_room(story->losses, &story->loss_room, story->loss_count + 1, sizeof *story->losses);
    story->losses[story->loss_count++] = loss;
}

/* Members campaign an election timeout after they last heard the leader, less the ticks that were
 * counted before. Lines with whole seconds alone would allow them to do so at once. */
static void delay_campaigns(const struct story *story, struct logs *logs, const struct loss *loss)
{
    enum lost_cause cause = loss_cause(loss);
    if (loss->first == SIZE_MAX || !loss->after ||
        (cause != LOST_EXIT && cause != LOST_PAUSE && cause != LOST_DISK && cause != LOST_REMOVAL))
        return;
    uint64_t least_ns = loss->low_ns + story->election_ns - 2 * story->heartbeat_ns;
    for (size_t i = story->candidacies[loss->first].at; i <= loss->after->at; i++) {
        struct fact *fact = &logs->facts[i];
        if (fact->coarse && fact->low_ns < least_ns)
            fact->low_ns = least_ns < fact->high_ns ? least_ns : fact->high_ns;
    }
}

/* A member that starts reads its configuration again, voter by voter, and its log may end
 * meanwhile. Whom the last candidate asked are voters, too. */
static uint32_t count_asked(const struct logs *logs)
{
    const struct fact *last = NULL;
    struct map peers = {0};
    for (size_t i = logs->count; i-- > 0 && !last;)
        last = logs->facts[i].kind == FACT_CANDIDATE ? &logs->facts[i] : NULL;
    if (!last)
        return 0;
    const struct search asked = {.kinds = KIND(ASKED),
                                 .node = last->node,
                                 .from = (size_t)(last - logs->facts),
                                 .to = logs->count};
    for (const struct fact *fact = search_first(logs, &asked); fact && fact->term == last->term;
         fact = search_next(logs, &asked, fact)) {
        const struct search removal = {
            .kinds = KIND(REMOVED), .peer = fact->peer, .to = logs->count};
        if (fact->peer && !search_first(logs, &removal))
            map_put(&peers, fact->peer, 0, 0);
    }
    uint32_t count = (uint32_t)peers.count + 1;
    map_close(&peers);
    return count;
}

/* Chooses one instant for each fact, so that pictures show them in their order. Those of one second
 * are a little apart, or a request and its answer would be one line. */
static void set_points(struct logs *logs)
{
    const uint64_t apart_ns = NS_PER_MS;
    uint64_t next_ns = UINT64_MAX, before_ns = 0;
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        fact->point_ns = fact->low_ns + (fact->high_ns - fact->low_ns) / 2;
        if (fact->coarse && fact->point_ns + apart_ns > next_ns)
            fact->point_ns = next_ns > fact->low_ns + apart_ns ? next_ns - apart_ns : fact->low_ns;
        next_ns = fact->point_ns;
    }
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        if (fact->point_ns < before_ns)
            fact->point_ns = before_ns;
        before_ns = fact->point_ns;
    }
}

/* ---- a stretch of time ---- */

static uint64_t point_of(const struct story *story, size_t at)
{
    return story->logs->facts[at].point_ns;
}

/* Leaves the outages that reach into the stretch, and before them the election of the leader that
 * the first one lost. */
static void limit_losses(struct story *story)
{
    size_t from = 0, to = story->loss_count;
    while (from < to && story->losses[from].after &&
           point_of(story, story->losses[from].after->at) < story->from_ns)
        from++;
    while (to > from && story->losses[to - 1].low_ns > story->to_ns)
        to--;
    if (from > 0) {
        struct loss *first = &story->losses[--from];
        *first = (struct loss){.after = first->after, .first = SIZE_MAX};
        story->begins_cold = false;
    }
    story->loss_count = to - from;
    if (from > 0)
        memmove(story->losses, story->losses + from, story->loss_count * sizeof *story->losses);
    for (size_t i = 1; i < story->loss_count; i++) {
        const struct loss *loss = &story->losses[i];
        uint64_t end_ns = loss->after ? point_of(story, loss->after->at) : loss->high_ns;
        story->from_ns = loss->low_ns < story->from_ns ? loss->low_ns : story->from_ns;
        story->to_ns = end_ns > story->to_ns ? end_ns : story->to_ns;
    }
}

static void limit_candidacies(struct story *story)
{
    size_t from = 0, to = story->candidacy_count;
    while (from < to && point_of(story, story->candidacies[from].at) < story->from_ns)
        from++;
    while (to > from && point_of(story, story->candidacies[to - 1].at) > story->to_ns)
        to--;
    story->candidacy_count = to - from;
    if (from > 0)
        memmove(story->candidacies, story->candidacies + from,
                story->candidacy_count * sizeof *story->candidacies);
    for (size_t i = 0; i < story->loss_count; i++) {
        size_t *first = &story->losses[i].first;
        *first = *first >= from && *first < to ? *first - from : SIZE_MAX;
    }
}

/* Those that led within the stretch. */
static void limit_leaderships(struct story *story)
{
    size_t from = 0, to = story->leadership_count;
    while (from + 1 < to && point_of(story, story->leaderships[from + 1].at) < story->from_ns)
        from++;
    while (to > from && point_of(story, story->leaderships[to - 1].at) > story->to_ns)
        to--;
    story->leadership_count = to - from;
    if (from > 0)
        memmove(story->leaderships, story->leaderships + from,
                story->leadership_count * sizeof *story->leaderships);
    for (size_t i = 0; i < story->loss_count; i++) {
        struct loss *loss = &story->losses[i];
        if (loss->before && loss->before != &story->earlier)
            loss->before -= from;
        if (loss->after)
            loss->after -= from;
    }
}

static void limit_downs(struct story *story)
{
    size_t kept = 0;
    for (size_t i = 0; i < story->down_count; i++)
        if (story->downs[i].to_ns >= story->from_ns && story->downs[i].from_ns <= story->to_ns)
            story->downs[kept++] = story->downs[i];
    story->down_count = kept;
}

void story_open(struct story *story, struct logs *logs)
{
    *story = (struct story){.logs = logs};
    kraft_refine_facts(logs);
    logs_index(logs);
    story->heartbeat_ns = logs->heartbeat_ns ? logs->heartbeat_ns : logs->program->heartbeat_ns;
    story->election_ns = logs->election_ns ? logs->election_ns : logs->program->election_ns;
    for (size_t i = 0; i < logs->member_count; i++)
        story->voters += logs->members[i].is_voter;
    story->voters_known = story->voters > 0;
    if (!story->voters_known)
        story->voters = (uint32_t)logs->member_count;
    if (count_asked(logs) > story->voters)
        story->voters = count_asked(logs);
    find_leaderships(story);
    find_candidacies(story);
    find_downs(story);
    end_open(&story->end, story, UINT64_MAX);
    for (size_t i = 0; i < story->candidacy_count; i++)
        end_candidacy(story, &story->candidacies[i]);
    for (size_t i = 0; i <= story->leadership_count; i++)
        if (i > 0 || story->candidacy_count > 0 || story->leadership_count > 0)
            add_loss(story, i ? &story->leaderships[i - 1] : NULL,
                     i < story->leadership_count ? &story->leaderships[i] : NULL);
    for (size_t i = 0; i < story->loss_count; i++)
        if (story->losses[i].before)
            delay_campaigns(story, logs, &story->losses[i]);
    set_points(logs);
    story->brokers = brokers_open(story);
    story->from_ns = logs->since.at_ns;
    story->to_ns = logs->until.grain_ns ? logs->until.at_ns : UINT64_MAX;
    if (!logs->since.grain_ns && !logs->until.grain_ns)
        return;
    end_close(&story->end);
    end_open(&story->end, story, story->to_ns);
    limit_losses(story);
    limit_candidacies(story);
    limit_leaderships(story);
    limit_downs(story);
}

void story_close(struct story *story)
{
    end_close(&story->end);
    brokers_close(story->brokers);
    free(story->leaderships);
    free(story->candidacies);
    free(story->losses);
    free(story->downs);
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        text_close(&story->advice[cause]);
    map_close(&story->leaders);
    map_close(&story->latest);
    *story = (struct story){0};
}
