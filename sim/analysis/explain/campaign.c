/* A campaign in words: why its node asked for votes, and what each voter did with it. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/connections.h"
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

const char *answer_name(enum request_outcome answer)
{
#define X(id, name, counted, words) name,
    static const char *const names[] = {ANSWERS(X)};
#undef X
    return names[answer];
}

static const struct {
    const char *counted, *words;
} answer_phrases[] = {
#define X(id, name, counted, words) {counted, words},
    ANSWERS(X)
#undef X
};

/* Adds the phrase, with "was" or "were" for a leading '~'. */
static void phrase_text(const struct explain *explain, const char *phrase, uint64_t count,
                        struct text *text)
{
    if (*phrase == '~')
        text_add(text, " %s%s", count == 1 ? "was" : "were", phrase + 1);
    else
        text_add(text, " %s", translate_raft_terms(explain->page.scenario, phrase).text);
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

void answers_text(const struct explain *explain, const struct answers *answers, struct text *text)
{
    enum { PER_SENTENCE = 3 };
    bool used[ANSWER_COUNT] = {false};
    uint32_t kinds = 0;
    for (int i = 0; i < ANSWER_COUNT; i++)
        kinds += answers->count[i] > 0;
    for (uint64_t left = answers->all; left;) {
        int most = -1;
        for (int i = 0; i < ANSWER_COUNT; i++)
            if (!used[i] && answers->count[i] &&
                (most < 0 || answers->count[i] > answers->count[most]))
                most = i;
        if (most < 0)
            return;
        used[most] = true;
        uint64_t count = answers->count[most];
        if (count == answers->all && count <= 2)
            text_add(text, count == 1 ? " The only vote request" : " Both vote requests");
        else if (count == answers->all)
            text_add(text, " All %s vote requests", short_count(count).text);
        else if (left == answers->all)
            text_add(text, " Of the %s vote requests, %s", short_count(left).text,
                     short_count(count).text);
        else if (kinds > PER_SENTENCE)
            text_add(text, count == 1 ? ". Another request" : ". Another %s requests",
                     short_count(count).text);
        else
            text_add(text, ", %s%s", count == left ? "and " : "", short_count(count).text);
        phrase_text(explain, answer_phrases[most].counted, count, text);
        left -= count;
        if (!left)
            text_add(text, ".");
    }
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
static void drawn_text(const struct campaign_start *start, struct text *text)
{
    text_add(text, "%s", short_span(start->drawn * start->unit_ns).text);
    if (start->drawn >= start->low && start->drawn <= start->high && start->low < start->high)
        text_add(text, " (randomized between %s and %s)",
                 short_span(start->low * start->unit_ns).text,
                 short_span(start->high * start->unit_ns).text);
}

/* Since when the timer had run: what set it going. */
static void restart_text(const struct explain *explain, uint32_t campaign, struct text *text)
{
    const struct campaign_start *start = &explain->watch->starts[campaign];
    const struct restart *restart = &start->restart;
    struct short_text since = short_at(restart->at_ns);
    const char *at = since.text;
    text_add(text, " %s", name_of(explain, explain->page.campaigns[campaign].node));
    switch (restart->how) {
    case RESTART_STARTED:
        text_add(text, " had not heard from a leader since it started at %s.", at);
        return;
    case RESTART_HEARD:
        text_add(text,
                 start->fetch_timeout ? " had fetched nothing from %s since %s."
                                      : " had last heard from %s at %s.",
                 name_of(explain, restart->who), at);
        return;
    case RESTART_VOTED:
        text_add(text, " had voted for %s at %s and had not heard from a leader since.",
                 name_of(explain, restart->who), at);
        return;
    case RESTART_TERM:
        text_add_translated(text, explain->page.scenario,
                            " had entered a new term at %s and had not heard from a leader since.",
                            at);
        return;
    case RESTART_STEPPED_DOWN:
        text_add(text,
                 " had stepped down as leader at %s and had not heard from a new leader since.",
                 at);
        return;
    case RESTART_CAMPAIGN:
        text_add(text, " had started its previous campaign at %s.", at);
        return;
    }
}

/* The line of the scenario that made the node campaign. */
static void forced_text(const struct explain *explain, const struct campaign *campaign,
                        struct text *text)
{
    const struct fault_query query = {.during = timespan_at(campaign->at_ns),
                                      .node = campaign->node,
                                      .effects = EFFECT(FORCES_CAMPAIGN)};
    const struct deed *deed = fault_next(explain->cluster, &query, NULL);
    if (deed)
        scenario_line_text(explain, deed->item + 1, text);
}

/* The longest fault of the node that campaigns, from a time up to the campaign. */
static const struct deed *fault_of_candidate(const struct explain *explain, uint32_t at,
                                             uint64_t from_ns, uint64_t least_ns, uint64_t effects)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    return longest_fault(explain,
                         (struct fault_query){.during = timespan(from_ns, campaign->at_ns),
                                              .node = campaign->node,
                                              .effects = effects},
                         least_ns);
}

bool is_forced(const struct campaign *campaign)
{
    return campaign->trigger == TRIGGER_FORCED || campaign->trigger == TRIGGER_TRANSFER;
}

void separating_fault_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    const struct campaign *campaign = &explain->page.campaigns[at];
    if (!start->leader || is_forced(campaign))
        return;
    const uint64_t votes = RAFT_MSG_BIT(VOTE) | RAFT_MSG_BIT(VOTE_REPLY) | RAFT_MSG_BIT(PREVOTE) |
                           RAFT_MSG_BIT(PREVOTE_REPLY);
    /* Over TCP, and where followers fetch, the way to the leader is needed too. */
    const struct fault_query query = {.during = timespan(start->restart.at_ns, campaign->at_ns),
                                      .from = start->leader,
                                      .to = campaign->node,
                                      .both = explain->cluster->tcp ||
                                              scenario_is_kraft(explain->page.scenario),
                                      .effects = ~EFFECT(DUPLICATES),
                                      .kinds = raft_peer_message_mask() & ~votes};
    const struct deed *deed =
        longest_fault(explain, query, (campaign->at_ns - start->restart.at_ns) / 2);
    if (!deed || is_fault_already_named(explain, deed))
        return;
    text_add(text, " Traffic between %s and %s was affected by ", name_of(explain, campaign->node),
             name_of(explain, start->leader));
    fault_phrase_text(explain, deed, text);
    text_add(text, ".");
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
static void deviation_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    const char *node = name_of(explain, explain->page.campaigns[at].node);
    const struct deed *deed = NULL;
    if (start->blocked_to_ns > start->restart.at_ns) {
        text_add(text, " %s had been blocked from %s", node, short_at(start->blocked_from_ns).text);
        text_add(text, " to %s",
                 short_at(min_u64(start->blocked_to_ns, explain->page.campaigns[at].at_ns)).text);
        deed = fault_of_candidate(explain, at, start->blocked_from_ns, 0,
                                  EFFECT(PAUSES) | EFFECT(SLOWS_STEPS) | EFFECTS_DELAYING_WRITES);
    } else if (timer_expired_on_schedule(explain, at)) {
        return;
    } else if (start->skipped) {
        text_add(text,
                 " After starting up, %s had shortened that timeout by %" PRIu64
                 " ticks (skip_first_ticks)",
                 node, start->skipped);
    } else if ((deed = fault_of_candidate(explain, at, start->restart.at_ns, 0,
                                          EFFECT(CHANGES_CLOCK)))) {
        text_add(text, " %s's clock was wrong", node);
    } else {
        return;
    }
    because_of_fault_text(explain, deed, text);
    text_add(text, ".");
}

void timer_duration_text(const struct explain *explain, uint32_t at, struct text *text)
{
    restart_text(explain, at, text);
    deviation_text(explain, at, text);
}

uint32_t first_campaign_of_timeout(const struct explain *explain, uint32_t at)
{
    const struct campaign_start *calls = explain->watch->starts;
    for (uint32_t i = at; i-- > 0 && (calls[at].after_prevote || calls[at].made_up);)
        if (explain->page.campaigns[i].node == explain->page.campaigns[at].node)
            at = i;
    return at;
}

void timeout_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    const char *node = name_of(explain, campaign->node);
    if (campaign->trigger == TRIGGER_FORCED) {
        text_add(text, "The scenario forced %s to campaign at %s", node,
                 short_at(campaign->at_ns).text);
        forced_text(explain, campaign, text);
        text_add(text, ".");
        return;
    }
    if (campaign->trigger == TRIGGER_TRANSFER) {
        text_add(text, "%s campaigned at %s because the leader %s.", node,
                 short_at(campaign->at_ns).text,
                 scenario_is_kraft(explain->page.scenario) ? "had announced its resignation"
                                                           : "was transferring leadership to it");
        return;
    }
    struct text deviation = {0};
    deviation_text(explain, at, &deviation);
    text_add(text, "%s reached its %s at %s", node, timeout_name(start),
             short_at(campaign->at_ns).text);
    if (deviation.count || timer_expired_on_schedule(explain, at) || start->polled) {
        text_add(text, ". That timeout was ");
        drawn_text(start, text);
    }
    text_add(text, ".");
    timer_duration_text(explain, at, text);
    if (start->polled && !deviation.count && !timer_expired_on_schedule(explain, at))
        text_add(text, " This timer fires periodically, and heartbeats do not reset it.");
    text_close(&deviation);
}

/* ---- what came of it ---- */

/* The facts behind the refusals of `group`, which are the same for all of them. */
static void reason_text(const struct explain *explain, uint32_t at,
                        const struct watched_vote *ballot, const struct raft_set *group,
                        struct text *text)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    enum request_outcome answer = vote_request_outcome(&explain->page.campaigns[at], ballot);
    bool alone = raft_set_count(group) == 1;
    if (answer == ANSWER_VOTED)
        text_add(text, " for %s",
                 alone && ballot->a == ballot->voter ? "itself"
                                                     : name_of(explain, (uint32_t)ballot->a));
    else if (answer == ANSWER_LOG)
        text_add_translated(
            text, explain->page.scenario,
            " (index %" PRIu64 ", term %" PRIu64 ") than %s (index %" PRIu64 ", term %" PRIu64 ")",
            ballot->b, ballot->a, name_of(explain, explain->page.campaigns[at].node),
            start->log_last, start->log_term);
    else if ((answer == ANSWER_LEASE || answer == ANSWER_LEADER) && ballot->a)
        text_add(text, " %s", name_of(explain, (uint32_t)ballot->a));
    else if (answer == ANSWER_STALE && ballot->a)
        text_add(text, " (%" PRIu64 ")", ballot->a);
    if (answer == ANSWER_LEASE && alone && ballot->b != NONE_NS)
        text_add(text, " (at %s)", short_at(ballot->b).text);
}

/* Was the voter itself the leader for whose sake it refused? */
static bool leads_itself(enum request_outcome answer, const struct watched_vote *ballot)
{
    return (answer == ANSWER_LEASE || answer == ANSWER_LEADER) && ballot->a == ballot->voter;
}

/* "n3 and n5 had voted for n3" */
static void group_text(const struct explain *explain, uint32_t at, const struct watched_vote *first,
                       struct raft_set *said, struct text *text)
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
    text_add(text, " ");
    names_text(explain, &group, text);
    if (leads_itself(answer, first)) {
        text_add(text, " was still the leader.");
        return;
    }
    phrase_text(explain, answer_phrases[answer].words, raft_set_count(&group), text);
    reason_text(explain, at, first, &group, text);
    text_add(text, ".");
    if (answer != ANSWER_CUT && answer != ANSWER_DOWN)
        delayed_vote_text(explain, at, first, text);
}

static void refusals_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct campaign_start *start = &explain->watch->starts[at];
    struct raft_set said = votes_of(explain, at);
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (!raft_set_has(&said, ballot->voter) &&
            vote_request_outcome(campaign, ballot) != ANSWER_GRANTED)
            group_text(explain, at, ballot, &said, text);
    }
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
        [FAILURE_OVERTAKEN] = "a newer term had already begun",
        [FAILURE_STOPPED] = "the candidate stalled or went down",
        [FAILURE_PRIORITY] = "the candidate's priority was too low",
        [FAILURE_ANOTHER] = "another node had won that term",
    };
    return words[failure];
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
    return failure == FAILURE_STOPPED && stop ? words[stop] : failure_words(failure);
}

/* Its end, where it did not win. */
static void failure_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    if (campaign->ended)
        text_add(
            text, " The campaign failed at %s because %s.", short_at(campaign->ended_ns).text,
            translate_raft_terms(explain->page.scenario, campaign_failure_words(explain, at)).text);
    else
        text_add(text, " The campaign was still in progress when the run ended.");
}

static void votes_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    struct raft_set voters = votes_of(explain, at);
    uint32_t count = raft_set_count(&voters), needed = campaign->voters / 2 + 1;
    /* A simple majority is not all that counts: a joint configuration needs two, and a voter's late
     * answer to an earlier pre-vote may stand for its present one. */
    bool is_simple = (count >= needed) == campaign->won;
    if (!is_simple && campaign->won)
        return;
    if (campaign->won && campaign->voters == 1) {
        text_add(text, " and won, as the only voter");
        return;
    }
    if (is_simple)
        text_add(text, " and %s %u of %u", campaign->won ? "won with" : "got only", count,
                 campaign->voters);
    else
        text_add(text, " and got %s", short_counted(count, "vote").text);
    if (!count)
        return;
    text_add(text, " (");
    if (count == 1 && raft_set_has(&voters, campaign->node))
        text_add(text, "its own");
    else
        names_text(explain, &voters, text);
    text_add(text, ")");
}

/* Which timeout brought it here, where nothing else has said so. */
static void again_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    uint32_t episode = campaign->episode;
    bool first = episode != UINT32_MAX && explain->page.episodes[episode].campaign_first == at;
    if (first || is_forced(campaign) || explain->watch->starts[at].after_prevote)
        return;
    const struct campaign_start *start = &explain->watch->starts[at];
    if (start->made_up) {
        text_add(text, ", while catching up on missed ticks,");
        return;
    }
    if (start->backed_off) {
        text_add(text, ", after a back-off of %s,", short_span(start->drawn).text);
        return;
    }
    text_add(text, ", after a %stimeout of %s,", start->fetch_timeout ? "fetch " : "",
             short_span(start->drawn * start->unit_ns).text);
}

/* What held up the vote that completed the quorum. */
static void deciding_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign_start *start = &explain->watch->starts[at];
    for (uint32_t i = 0; i < start->count; i++) {
        const struct watched_vote *ballot = &explain->watch->ballots[start->first + i];
        if (ballot->heard_ns == explain->page.campaigns[at].ended_ns) {
            delayed_vote_text(explain, at, ballot, text);
            return;
        }
    }
}

void campaign_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    text_add(text, "At %s", short_at(campaign->at_ns).text);
    again_text(explain, at, text);
    text_add(text, " %s asked for %s", name_of(explain, campaign->node),
             campaign->prevote ? "pre-votes" : "votes");
    votes_text(explain, at, text);
    text_add(text, ".");
    if (campaign->won) {
        text_add(text, campaign->prevote ? " %s became a candidate." : " %s became leader at %s.",
                 name_of(explain, campaign->node), short_at(campaign->ended_ns).text);
        deciding_text(explain, at, text);
        return;
    }
    refusals_text(explain, at, text);
    failure_text(explain, at, text);
}
