/* A campaign in words: why its node asked for votes, and what each voter did with it. */
#include <inttypes.h>

#include "sim/explain/campaign.h"
#include "sim/explain/connections.h"

/* ---- what became of each vote ---- */

static const enum request_outcome outcome_of_refusal[RAFT_NOTE_KINDS] = {
    [RAFT_NOTE_REFUSED_VOTED] = ANSWER_VOTED,       [RAFT_NOTE_REFUSED_LEADER] = ANSWER_LEADER,
    [RAFT_NOTE_REFUSED_LOG] = ANSWER_LOG,           [RAFT_NOTE_REFUSED_LEASE] = ANSWER_LEASE,
    [RAFT_NOTE_REFUSED_PRIORITY] = ANSWER_PRIORITY, [RAFT_NOTE_REFUSED_STALE] = ANSWER_STALE,
};

static const enum request_outcome outcome_of_loss[] = {[LOSS_CHANCE] = ANSWER_CHANCE,
                                                       [LOSS_CUT] = ANSWER_CUT,
                                                       [LOSS_PLAN] = ANSWER_PLAN,
                                                       [LOSS_DOWN] = ANSWER_DOWN,
                                                       [LOSS_NO_TRANSPORT] = ANSWER_NO_TRANSPORT,
                                                       [LOSS_DISCARDED] = ANSWER_DISCARDED,
                                                       [LOSS_BACKOFF] = ANSWER_UNSENT,
                                                       [LOSS_CONNECTION] = ANSWER_CONNECTION,
                                                       [LOSS_QUEUE] = ANSWER_UNSENT,
                                                       [LOSS_REPLACED] = ANSWER_UNSENT};

enum request_outcome vote_request_outcome(const struct explain *explain,
                                          const struct watched_vote *ballot)
{
    const struct campaign *campaign = &explain->page.campaigns[ballot->campaign];
    bool heard = ballot->heard_ns != NONE_NS;
    if (heard && ballot->granted)
        return campaign->ended && ballot->heard_ns > campaign->ended_ns ? ANSWER_LATE
                                                                        : ANSWER_GRANTED;
    /* What a voter does with a request after the campaign is not why its vote was missing. */
    bool arrived = ballot->arrived_ns != NONE_NS ||
                   (ballot->refused && ballot->note == RAFT_NOTE_REFUSED_STALE);
    bool late = arrived && campaign->ended && ballot->arrived_ns > campaign->ended_ns;
    if (late && (ballot->refused || !ballot->granted || ballot->answer_lost))
        return ballot->held ? ANSWER_HELD : ANSWER_ASKED_LATE;
    if (ballot->refused)
        return outcome_of_refusal[ballot->note];
    if (heard && ballot->arrived_ns != NONE_NS)
        return ANSWER_REFUSED;
    if (ballot->answer_lost && ballot->granted && !ballot->held)
        return ANSWER_REPLY_LOST;
    /* A connection may hold a request until its receiver goes down, long after the campaign. */
    if (ballot->lost == 1 + LOSS_DOWN && campaign->ended && ballot->lost_ns > campaign->ended_ns)
        return ANSWER_TRAVELS;
    if (ballot->lost && ballot->arrived_ns == NONE_NS)
        return outcome_of_loss[ballot->lost - 1];
    if (ballot->sent_ns == NONE_NS)
        return ANSWER_UNASKED;
    if (ballot->held)
        return ANSWER_HELD;
    /* A late answer to a pre-vote may be counted for the next pre-vote of the same term. */
    if (campaign->prevote || ballot->arrived_ns == NONE_NS || ballot->answered_ns != NONE_NS ||
        ballot->answer_lost)
        return ANSWER_TRAVELS;
    return ballot->writing && !ballot->written ? ANSWER_DISK : ANSWER_UNANSWERED;
}

static const struct {
    const char *name, *words;
} answer_phrases[] = {
#define X(id, name, words) {name, words},
    ANSWERS(X)
#undef X
};

const char *answer_name(enum request_outcome answer)
{
    return answer_phrases[answer].name;
}

/* Returns the phrase, with "was" or "were" for a leading '~'. */
static const char *phrase_text(const struct explain *explain, const char *phrase, uint64_t count)
{
    if (*phrase == '~')
        return str("%s%s", count == 1 ? "was" : "were", phrase + 1);
    return translated_phrase(explain, phrase);
}

struct raft_set votes_of(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    struct raft_set votes = campaign->votes;
    if (!campaign->prevote || !scenario_is_kraft(explain->page.scenario))
        return votes;
    for (uint32_t i = start->first; i < start->first + start->count; i++)
        if (vote_request_outcome(explain, &explain->watch->ballots[i]) != ANSWER_GRANTED)
            raft_set_remove(&votes, explain->watch->ballots[i].voter);
    return votes;
}

/* ---- why it asked ---- */

const struct campaign *first_campaign_of_term(const struct explain *explain, uint64_t term)
{
    for (uint32_t i = 0; i < explain->page.campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->term == term && !campaign->prevote)
            return campaign;
    }
    return NULL;
}

const struct campaign *last_election_won(const struct explain *explain, uint32_t node,
                                         uint64_t at_ns)
{
    for (uint32_t i = explain->page.campaign_count; i-- > 0;) {
        const struct campaign *one = &explain->page.campaigns[i];
        if (one->node == node && one->won && !one->prevote && one->ended_ns <= at_ns)
            return one;
    }
    return NULL;
}

/* "1.3 s (randomized between 1 s and 1.9 s)" */
static const char *drawn_text(const struct campaign_start *start)
{
    bool is_random =
        start->drawn >= start->low && start->drawn <= start->high && start->low < start->high;
    return JOIN(" ", str_span(start->drawn * start->unit_ns),
                IF(is_random, "(randomized between %s and %s)",
                   str_span(start->low * start->unit_ns), str_span(start->high * start->unit_ns)));
}

/* The line of the scenario that made the node campaign. */
static const char *forced_text(const struct explain *explain, const struct campaign *campaign)
{
    const struct fault_query query = {.during = timespan_at(campaign->at_ns),
                                      .node = campaign->node,
                                      .effects = EFFECT(FORCES_CAMPAIGN)};
    return scenario_line_text(explain, fault_next(explain->cluster, &query, NULL));
}

bool is_forced(const struct campaign *campaign)
{
    return campaign->trigger == TRIGGER_FORCED || campaign->trigger == TRIGGER_TRANSFER;
}

/* Returns true if the timer expired neither earlier nor later than was drawn. */
static bool timer_expired_on_schedule(const struct explain *explain, uint32_t at)
{
    enum { SLACK = 32 };
    const struct campaign_start *start = &explain->watch->starts[at];
    uint64_t ran_ns = explain->page.campaigns[at].at_ns - start->restart.at_ns;
    uint64_t drawn_ns = start->drawn * start->unit_ns;
    return !is_forced(&explain->page.campaigns[at]) &&
           max_u64(ran_ns, drawn_ns) - min_u64(ran_ns, drawn_ns) <=
               start->unit_ns + drawn_ns / SLACK;
}

/* Why the timer ran for longer or shorter than was drawn; nothing if that is not known. */
static const char *deviation_text(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    const struct campaign *campaign = &explain->page.campaigns[at];
    const char *node = name_of(explain, campaign->node);
    if (start->blocked_to_ns > start->restart.at_ns)
        return str("%s had been blocked from %s to %s.", node, str_at(start->blocked_from_ns),
                   str_at(min_u64(start->blocked_to_ns, campaign->at_ns)));
    if (start->restart.how == RESTART_REFUSED)
        return str("%s had shortened its timeout at %s, when it rejected %s for an older log.",
                   node, str_at(start->restart.at_ns), name_of(explain, start->restart.who));
    uint32_t factor = explain->cluster->nodes[campaign->node]->host.restart_factor;
    const struct fault_query set = {.node = campaign->node, .effects = EFFECT(SETS_TIMEOUT)};
    if (timer_expired_on_schedule(explain, at))
        return IF(factor > 1 && start->drawn > start->high && !fault_find(explain->cluster, set),
                  "Its first timeout after its restart was %u times as long as usual.", factor);
    if (start->skipped)
        return str("After starting up, %s had shortened that timeout by %" PRIu64
                   " ticks (skip_first_ticks).",
                   node, start->skipped);
    const struct fault_query query = {.during = timespan(start->restart.at_ns, campaign->at_ns),
                                      .node = campaign->node,
                                      .effects = EFFECT(CHANGES_CLOCK)};
    const struct deed *deed = fault_find(explain->cluster, query);
    return IF(deed, "%s's clock was wrong%s.", node, because_of_fault_text(explain, deed));
}

/* One election timeout can start several campaigns in a row, such as a pre-vote and then a vote.
 * Returns the index of the first campaign in the series that `campaign` belongs to. */
static uint32_t first_campaign_of_timeout(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *calls = explain->watch->starts;
    for (uint32_t i = at; i-- > 0 && (calls[at].after_prevote || calls[at].made_up);)
        if (explain->page.campaigns[i].node == explain->page.campaigns[at].node)
            at = i;
    return at;
}

const char *timeout_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    if (is_forced(campaign) || start->after_prevote || start->made_up)
        return "";
    const char *deviation = deviation_text(explain, at);
    bool is_explained = *deviation || timer_expired_on_schedule(explain, at);
    return SENTENCES(str("%s reached its %s%s.", name_of(explain, campaign->node),
                         start->backed_off      ? "back-off"
                         : start->fetch_timeout ? "fetch timeout"
                                                : "election timeout",
                         IF(is_explained, " of %s",
                            start->backed_off ? str_span(start->drawn) : drawn_text(start))),
                     deviation,
                     IF(start->polled && !is_explained,
                        "This timer fires periodically, and heartbeats do not reset it."));
}

/* Returns words such as "After 1.2 s without hearing from n1, ", or "". */
static const char *occasion_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    uint32_t first = first_campaign_of_timeout(explain, at);
    const struct campaign *opening = &explain->page.campaigns[first];
    if (opening->trigger == TRIGGER_FORCED)
        return str("Forced by the scenario%s, ", forced_text(explain, opening));
    if (opening->trigger == TRIGGER_TRANSFER)
        return "As the leader's successor, ";
    if (start->made_up)
        return "While catching up on missed ticks, ";
    return IF(explain->watch->starts[first].restart.how == RESTART_HEARD && start->heard &&
                  start->heard == explain->watch->starts[first].restart.who,
              "After %s without hearing from %s, ", str_span(campaign->at_ns - start->heard_ns),
              name_of(explain, start->heard));
}

/* ---- what came of it ---- */

/* The facts behind the refusals of `group`, which are the same for all of them. */
static const char *reason_text(const struct explain *explain, uint32_t at,
                               const struct watched_vote *ballot, const struct raft_set *group)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    enum request_outcome answer = vote_request_outcome(explain, ballot);
    bool alone = raft_set_count(group) == 1;
    if (answer == ANSWER_VOTED)
        return str("for %s", alone && ballot->a == ballot->voter
                                 ? "itself"
                                 : name_of(explain, (uint32_t)ballot->a));
    if (answer == ANSWER_LOG && !is_brief(explain))
        return translated(explain,
                          "(index %" PRIu64 ", term %" PRIu64 ") than %s (index %" PRIu64
                          ", term %" PRIu64 ")",
                          ballot->b, ballot->a, name_of(explain, explain->page.campaigns[at].node),
                          start->log_last, start->log_term);
    if (answer == ANSWER_LEASE || answer == ANSWER_LEADER)
        return JOIN(
            " ", ballot->a ? name_of(explain, (uint32_t)ballot->a) : "",
            IF(answer == ANSWER_LEASE && alone && ballot->b != NONE_NS && !is_brief(explain),
               "(last heard at %s)", str_at(ballot->b)));
    return IF(answer == ANSWER_STALE && ballot->a, "(%" PRIu64 ")", ballot->a);
}

/* Was the voter itself the leader for whose sake it refused? */
static bool leads_itself(enum request_outcome answer, const struct watched_vote *ballot)
{
    return (answer == ANSWER_LEASE || answer == ANSWER_LEADER) && ballot->a == ballot->voter;
}

/* A connection holds a request for a voter that is down, or loses it. Neither is why the vote is
 * missing. */
static enum request_outcome answer_to_tell(const struct explain *explain,
                                           const struct watched_vote *ballot)
{
    enum request_outcome answer = vote_request_outcome(explain, ballot);
    bool never_arrived =
        (answer == ANSWER_TRAVELS || answer == ANSWER_CONNECTION) && ballot->arrived_ns == NONE_NS;
    uint64_t began_ns = explain->page.campaigns[ballot->campaign].at_ns;
    return never_arrived && node_was_down(explain, ballot->voter, began_ns) ? ANSWER_DOWN : answer;
}

/* "n3 and n5 had voted for n3" */
static const char *group_text(const struct explain *explain, uint32_t at,
                              const struct watched_vote *first, struct raft_set *said)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    enum request_outcome answer = answer_to_tell(explain, first);
    struct raft_set group = {{0}};
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        bool alike = ballot->a == first->a && (answer == ANSWER_LEASE || ballot->b == first->b);
        alike |= answer == ANSWER_HELD || (answer == ANSWER_LOG && is_brief(explain));
        if (answer_to_tell(explain, ballot) != answer || !alike ||
            raft_set_has(said, ballot->voter) ||
            leads_itself(answer, ballot) != leads_itself(answer, first))
            continue;
        raft_set_add(&group, ballot->voter);
        raft_set_add(said, ballot->voter);
    }
    if (leads_itself(answer, first))
        return str("%s was still the leader.", names_text(explain, &group));
    const char *refusal =
        JOIN(" ", names_text(explain, &group),
             phrase_text(explain, answer_phrases[answer].words, raft_set_count(&group)),
             reason_text(explain, at, first, &group));
    enum request_outcome fate = vote_request_outcome(explain, first);
    return SENTENCES(str("%s.", refusal),
                     fate != ANSWER_CUT && fate != ANSWER_DOWN && !is_brief(explain)
                         ? delayed_vote_text(explain, first)
                         : "");
}

const char *refusals_text(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    struct raft_set said = votes_of(explain, at);
    struct strs sentences = {0};
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (!raft_set_has(&said, ballot->voter) &&
            vote_request_outcome(explain, ballot) != ANSWER_GRANTED)
            strs_add(&sentences, group_text(explain, at, ballot, &said));
    }
    return strs_join(sentences, " ");
}

const char *failure_words(enum failure failure)
{
    static const char *const words[FAILURE_COUNT] = {
        [FAILURE_NONE] = "the candidate got too few votes",
        [FAILURE_SPLIT] = "the vote was split",
        [FAILURE_LEASE] = "the voters still followed a leader",
        [FAILURE_LOG] = "the candidate's log was behind",
        [FAILURE_UNREACHABLE] = "too few voters answered in time",
        [FAILURE_OVERTAKEN] = "a newer term overtook the candidate",
        [FAILURE_STOPPED] = "the candidate stalled or went down",
        [FAILURE_PRIORITY] = "the candidate's priority was too low",
        [FAILURE_ANOTHER] = "another node had won that term",
        [FAILURE_HEARD] = "the candidate heard from the leader again",
    };
    return words[failure];
}

/* Returns a predicate such as "won with 3 of 5" or "got only 1 of 3". */
static const char *votes_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct raft_set voters = votes_of(explain, at);
    uint32_t count = raft_set_count(&voters);
    /* A simple majority is not all that counts: a joint configuration needs two, and a voter's late
     * answer to an earlier pre-vote may stand for its present one. */
    if ((count > campaign->voters / 2) != campaign->won)
        return campaign->won ? "won" : str("got %s", str_counted(count, "vote"));
    return str("%s %u of %u%s", campaign->won ? "won with" : "got only", count, campaign->voters,
               IF(count > 1 && !is_brief(explain), " (%s)", names_text(explain, &voters)));
}

/* What held up the vote that completed the quorum. */
static const char *deciding_text(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (ballot->heard_ns == explain->page.campaigns[at].ended_ns)
            return delayed_vote_text(explain, ballot);
    }
    return "";
}

const char *campaign_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const char *request = str(
        "%s%s asked for %s, and %s", occasion_text(explain, at), name_of(explain, campaign->node),
        campaign->prevote ? "pre-votes"
                          : translated(explain, "votes in term %" PRIu64, campaign->term),
        votes_text(explain, at));
    if (campaign->won)
        return SENTENCES(
            str("%s after %s.", request, str_span(campaign->ended_ns - campaign->at_ns)),
            deciding_text(explain, at));
    bool went_down = next_exit_ns(&explain->watch->events, campaign->node, campaign->at_ns) <=
                     campaign->ended_ns;
    return SENTENCES(str("%s.", request), refusals_text(explain, at),
                     IF(campaign->failure == FAILURE_STOPPED, "The candidate %s.",
                        went_down ? "went down" : "was blocked"));
}
