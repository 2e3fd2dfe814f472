/* A campaign in words: why its node asked for votes, and what each voter did with it. */
#include <inttypes.h>

#include "sim/explain/campaign.h"
#include "sim/explain/connections.h"
#include "sim/scenario/epochs.h"

/* ---- what became of each vote ---- */

static enum request_outcome of_refusal(const struct watched_vote *ballot)
{
    static const enum request_outcome answers[RAFT_NOTE_KINDS] = {
        [RAFT_NOTE_REFUSED_VOTED] = ANSWER_VOTED,       [RAFT_NOTE_REFUSED_LEADER] = ANSWER_LEADER,
        [RAFT_NOTE_REFUSED_LOG] = ANSWER_LOG,           [RAFT_NOTE_REFUSED_LEASE] = ANSWER_LEASE,
        [RAFT_NOTE_REFUSED_PRIORITY] = ANSWER_PRIORITY, [RAFT_NOTE_REFUSED_STALE] = ANSWER_STALE,
    };
    return answers[ballot->note];
}

static enum request_outcome of_loss(const struct watched_vote *ballot)
{
    static const enum request_outcome answers[] = {[LOSS_CHANCE] = ANSWER_CHANCE,
                                                   [LOSS_CUT] = ANSWER_CUT,
                                                   [LOSS_PLAN] = ANSWER_PLAN,
                                                   [LOSS_DOWN] = ANSWER_DOWN,
                                                   [LOSS_NO_TRANSPORT] = ANSWER_NO_TRANSPORT,
                                                   [LOSS_DISCARDED] = ANSWER_DISCARDED,
                                                   [LOSS_BACKOFF] = ANSWER_UNSENT,
                                                   [LOSS_CONNECTION] = ANSWER_CONNECTION,
                                                   [LOSS_QUEUE] = ANSWER_UNSENT,
                                                   [LOSS_REPLACED] = ANSWER_UNSENT};
    return answers[ballot->lost - 1];
}

enum request_outcome vote_request_outcome(const struct campaign *campaign,
                                          const struct watched_vote *ballot)
{
    bool heard = ballot->heard_ns != NONE_NS;
    if (heard && ballot->granted)
        return campaign->ended && ballot->heard_ns > campaign->ended_ns ? ANSWER_LATE
                                                                        : ANSWER_GRANTED;
    /* A request that arrives late finds a higher term, which is not why the vote was missing. */
    bool late = campaign->ended && ballot->arrived_ns > campaign->ended_ns;
    if (ballot->refused && late && ballot->note == RAFT_NOTE_REFUSED_STALE)
        return ballot->held ? ANSWER_HELD : ANSWER_ASKED_LATE;
    if (ballot->refused)
        return of_refusal(ballot);
    if (heard && ballot->arrived_ns != NONE_NS)
        return ANSWER_REFUSED;
    if (ballot->answer_lost && ballot->granted)
        return ANSWER_REPLY_LOST;
    if (ballot->lost && ballot->arrived_ns == NONE_NS)
        return of_loss(ballot);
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
    const char *name, *counted, *words;
} answer_phrases[] = {
#define X(id, name, counted, words) {name, counted, words},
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
        if (vote_request_outcome(campaign, &explain->watch->ballots[i]) != ANSWER_GRANTED)
            raft_set_remove(&votes, explain->watch->ballots[i].voter);
    return votes;
}

void answers_add(const struct explain *explain, uint32_t campaign, struct answers *answers)
{
    const struct campaign_start *start = &explain->watch->starts[campaign];
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        answers->count[vote_request_outcome(&explain->page.campaigns[campaign], ballot)]++;
        answers->all++;
    }
}

/* Removes the most frequent outcome from `answers` and returns it. */
static size_t take_most_frequent(struct answers *answers)
{
    size_t most = 0;
    for (size_t i = 1; i < ANSWER_COUNT; i++)
        most = answers->count[i] > answers->count[most] ? i : most;
    answers->all -= answers->count[most];
    answers->count[most] = 0;
    return most;
}

static const char *all_requests_text(uint64_t count)
{
    return count == 1   ? "The only vote request"
           : count == 2 ? "Both vote requests"
                        : str("All %s vote requests", str_count(count));
}

const char *answers_text(const struct explain *explain, const struct answers *answers)
{
    enum { PER_SENTENCE = 3 };
    struct strs parts = {0};
    uint32_t kinds = 0;
    for (int i = 0; i < ANSWER_COUNT; i++)
        kinds += answers->count[i] > 0;
    for (struct answers left = *answers; left.all;) {
        size_t most = take_most_frequent(&left);
        uint64_t count = answers->count[most];
        const char *subject;
        if (kinds == 1)
            subject = all_requests_text(count);
        else if (!parts.count)
            subject = str("Of the %s vote requests, %s", str_count(answers->all), str_count(count));
        else if (kinds > PER_SENTENCE)
            subject = count == 1 ? "Another request" : str("Another %s requests", str_count(count));
        else
            subject = str("%s%s", IF(!left.all, "and "), str_count(count));
        strs_add(&parts,
                 str("%s %s", subject, phrase_text(explain, answer_phrases[most].counted, count)));
    }
    return IF(parts.count, "%s.", strs_join(parts, kinds > PER_SENTENCE ? ". " : ", "));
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

/* "1.3 s (randomized between 1 s and 1.9 s)" */
static const char *drawn_text(const struct campaign_start *start)
{
    bool is_random =
        start->drawn >= start->low && start->drawn <= start->high && start->low < start->high;
    return JOIN(" ", str_span(start->drawn * start->unit_ns),
                IF(is_random, "(randomized between %s and %s)",
                   str_span(start->low * start->unit_ns), str_span(start->high * start->unit_ns)));
}

/* Since when the timer had run: what set it going. The words follow the node's name. */
static const char *restart_text(const struct explain *explain, uint32_t campaign)
{
    const struct campaign_start *start = &explain->watch->starts[campaign];
    const struct restart *restart = &start->restart;
    const char *at = str_at(restart->at_ns);
    switch (restart->how) {
    case RESTART_STARTED:
        return str("had not heard from a leader since it started at %s.", at);
    case RESTART_HEARD:
        return str(start->fetch_timeout ? "had fetched nothing from %s since %s."
                                        : "had last heard from %s at %s.",
                   name_of(explain, restart->who), at);
    case RESTART_VOTED:
        return str("had voted for %s at %s and had not heard from a leader since.",
                   name_of(explain, restart->who), at);
    case RESTART_REFUSED:
        return str("had shortened its timeout at %s, when it rejected %s for having an older log.",
                   at, name_of(explain, restart->who));
    case RESTART_TERM:
        return translated(
            explain, "had entered a new term at %s and had not heard from a leader since.", at);
    case RESTART_STEPPED_DOWN:
        return str("had stepped down as leader at %s and had not heard from a new leader since.",
                   at);
    case RESTART_CAMPAIGN:
        return str("had started its previous campaign at %s.", at);
    }
    return "";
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

bool timer_expired_on_schedule(const struct explain *explain, uint32_t at)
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
    if (timer_expired_on_schedule(explain, at))
        return "";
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

const char *timer_duration_text(const struct explain *explain, uint32_t at)
{
    return JOIN(" ", name_of(explain, explain->page.campaigns[at].node), restart_text(explain, at),
                deviation_text(explain, at));
}

uint32_t first_campaign_of_timeout(const struct explain *explain, uint32_t at)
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
    const char *node = name_of(explain, campaign->node);
    if (campaign->trigger == TRIGGER_FORCED)
        return str("The scenario forced %s to campaign at %s%s.", node, str_at(campaign->at_ns),
                   forced_text(explain, campaign));
    if (campaign->trigger == TRIGGER_TRANSFER)
        return str("%s campaigned at %s because the leader %s.", node, str_at(campaign->at_ns),
                   scenario_is_kraft(explain->page.scenario) ? "had announced its resignation"
                                                             : "was transferring leadership to it");
    bool is_explained = *deviation_text(explain, at) || timer_expired_on_schedule(explain, at);
    return SENTENCES(
        str("%s reached its %s at %s.", node, timeout_name(start), str_at(campaign->at_ns)),
        IF(is_explained || start->polled, "That timeout was %s.", drawn_text(start)),
        timer_duration_text(explain, at),
        IF(start->polled && !is_explained,
           "This timer fires periodically, and heartbeats do not reset it."));
}

/* ---- what came of it ---- */

/* The facts behind the refusals of `group`, which are the same for all of them. */
static const char *reason_text(const struct explain *explain, uint32_t at,
                               const struct watched_vote *ballot, const struct raft_set *group)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    enum request_outcome answer = vote_request_outcome(&explain->page.campaigns[at], ballot);
    bool alone = raft_set_count(group) == 1;
    if (answer == ANSWER_VOTED)
        return str("for %s", alone && ballot->a == ballot->voter
                                 ? "itself"
                                 : name_of(explain, (uint32_t)ballot->a));
    if (answer == ANSWER_LOG)
        return translated(explain,
                          "(index %" PRIu64 ", term %" PRIu64 ") than %s (index %" PRIu64
                          ", term %" PRIu64 ")",
                          ballot->b, ballot->a, name_of(explain, explain->page.campaigns[at].node),
                          start->log_last, start->log_term);
    if (answer == ANSWER_LEASE || answer == ANSWER_LEADER)
        return JOIN(" ", ballot->a ? name_of(explain, (uint32_t)ballot->a) : "",
                    IF(answer == ANSWER_LEASE && alone && ballot->b != NONE_NS, "(at %s)",
                       str_at(ballot->b)));
    return IF(answer == ANSWER_STALE && ballot->a, "(%" PRIu64 ")", ballot->a);
}

/* Was the voter itself the leader for whose sake it refused? */
static bool leads_itself(enum request_outcome answer, const struct watched_vote *ballot)
{
    return (answer == ANSWER_LEASE || answer == ANSWER_LEADER) && ballot->a == ballot->voter;
}

/* "n3 and n5 had voted for n3" */
static const char *group_text(const struct explain *explain, uint32_t at,
                              const struct watched_vote *first, struct raft_set *said)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    enum request_outcome answer = vote_request_outcome(campaign, first);
    struct raft_set group = {{0}};
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        bool alike = ballot->a == first->a && (answer == ANSWER_LEASE || ballot->b == first->b);
        if (vote_request_outcome(campaign, ballot) != answer || !alike ||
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
    return SENTENCES(str("%s.", refusal), answer != ANSWER_CUT && answer != ANSWER_DOWN
                                              ? delayed_vote_text(explain, at, first)
                                              : "");
}

static const char *refusals_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    struct raft_set said = votes_of(explain, at);
    struct strs sentences = {0};
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (!raft_set_has(&said, ballot->voter) &&
            vote_request_outcome(campaign, ballot) != ANSWER_GRANTED)
            strs_add(&sentences, group_text(explain, at, ballot, &said));
    }
    return strs_join(sentences, " ");
}

uint64_t first_commit_ns(const struct explain *explain, const struct episode *episode)
{
    const uint64_t *at = map_find(&explain->watch->by_term, episode->term << 1, episode->leader);
    return at ? explain->watch->starts[*at].committed_ns : 0;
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

static bool was_refused_by_leader(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    for (uint32_t i = start->first; i < start->first + start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[i];
        if (leads_itself(vote_request_outcome(&explain->page.campaigns[at], ballot), ballot) &&
            ballot->heard_ns <= explain->page.campaigns[at].ended_ns)
            return true;
    }
    return false;
}

const char *campaign_failure_words(const struct explain *explain, uint32_t at)
{
    static const char *const words[] = {
        [STOP_DOWN] = "the candidate went down",
        [STOP_PAUSE] = "the candidate was paused",
        [STOP_DISK] = "the candidate was blocked by its disk",
        [STOP_SLOW] = "the candidate was blocked",
    };
    enum failure failure = explain->page.campaigns[at].failure;
    enum stop stop = explain->watch->starts[at].stop;
    if (failure == FAILURE_UNREACHABLE && was_refused_by_leader(explain, at))
        return "too few besides the leader answered";
    return failure == FAILURE_STOPPED && stop ? words[stop] : failure_words(failure);
}

/* Its end, where it did not win. */
static const char *failure_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    if (campaign->ended)
        return str("The campaign failed at %s because %s.", str_at(campaign->ended_ns),
                   translated_phrase(explain, campaign_failure_words(explain, at)));
    return "The campaign was still in progress when the run ended.";
}

static const char *votes_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    struct raft_set voters = votes_of(explain, at);
    uint32_t count = raft_set_count(&voters), needed = campaign->voters / 2 + 1;
    /* A simple majority is not all that counts: a joint configuration needs two, and a voter's late
     * answer to an earlier pre-vote may stand for its present one. */
    bool is_simple = (count >= needed) == campaign->won;
    if (!is_simple && campaign->won)
        return "";
    if (campaign->won && campaign->voters == 1)
        return "and won, as the only voter";
    const char *result = is_simple ? str("and %s %u of %u", campaign->won ? "won with" : "got only",
                                         count, campaign->voters)
                                   : str("and got %s", str_counted(count, "vote"));
    bool only_own = count == 1 && raft_set_has(&voters, campaign->node);
    return JOIN(" ", result,
                IF(count, "(%s)", only_own ? "its own" : names_text(explain, &voters)));
}

/* Which timeout brought it here, where nothing else has said so. */
static const char *again_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    uint32_t episode = campaign->episode;
    bool first = episode != UINT32_MAX && explain->page.episodes[episode].campaign_first == at;
    if (first || is_forced(campaign) || explain->watch->starts[at].after_prevote)
        return "";
    const struct campaign_start *start = &explain->watch->starts[at];
    if (start->made_up)
        return ", while catching up on missed ticks,";
    if (start->backed_off)
        return str(", after a back-off of %s,", str_span(start->drawn));
    return str(", after a %stimeout of %s,", start->fetch_timeout ? "fetch " : "",
               str_span(start->drawn * start->unit_ns));
}

/* What held up the vote that completed the quorum. */
static const char *deciding_text(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (ballot->heard_ns == explain->page.campaigns[at].ended_ns)
            return delayed_vote_text(explain, at, ballot);
    }
    return "";
}

const char *campaign_text(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const char *request =
        str("At %s%s %s asked for %s.", str_at(campaign->at_ns), again_text(explain, at),
            name_of(explain, campaign->node),
            JOIN(" ", campaign->prevote ? "pre-votes" : "votes", votes_text(explain, at)));
    if (!campaign->won)
        return SENTENCES(request, refusals_text(explain, at), failure_text(explain, at));
    return SENTENCES(request,
                     campaign->prevote
                         ? str("%s became a candidate.", name_of(explain, campaign->node))
                         : str("%s became leader at %s.", name_of(explain, campaign->node),
                               str_at(campaign->ended_ns)),
                     deciding_text(explain, at));
}

const char *lock_sleep_text(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    for (uint32_t i = episode->campaign_count; i-- > 0;) {
        const struct campaign *won = &explain->page.campaigns[episode->campaign_first + i];
        for (size_t k = 0; won->won && !won->prevote && k < explain->watch->lock_failure_count;
             k++) {
            const struct record *failure = &explain->watch->lock_failures[k];
            if (failure->node == won->node && failure->at_ns < won->ended_ns &&
                won->ended_ns - failure->at_ns < failure->value)
                return str("%s could not commit its lock at %s, because it had been deposed, so it "
                           "slept for %s (lock_retry). It was elected again at %s, but served no "
                           "clients while it slept.",
                           name_of(explain, won->node), str_at(failure->at_ns),
                           str_duration(failure->value), str_at(won->ended_ns));
        }
    }
    return "";
}
