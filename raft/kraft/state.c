/* Implements a KRaft node's states (unattached, prospective, candidate, leader, follower and
 * resigned), the node's timer, and the state transitions. */
#include "raft/chance.h"
#include "raft/kraft/kraft.h"
#include "raft/quorum.h"

/* ---- the timer ---- */

uint64_t kraft_random_between(struct kraft *kraft, uint64_t low, uint64_t high)
{
    /* The node has a separate random sequence for each epoch. */
    uint64_t stream = chance_draw(kraft->input->chance_key, kraft->view.term);
    return chance_between(chance_draw(stream, kraft->draws++), low, high);
}

/* Restarts the node's one timer, replacing any wait that a resigning leader has set. */
void kraft_set_timer(struct kraft *kraft, uint64_t timeout_ns)
{
    kraft->since_ns = kraft->now_ns;
    kraft->view.timeout = timeout_ns;
    kraft->succeeds = false;
}

void kraft_set_election_timer(struct kraft *kraft)
{
    const struct raft_options *options = &kraft->options;
    kraft_set_timer(kraft,
                    kraft_random_between(kraft, options->candidate_min, options->candidate_max));
}

/* Returns when the current state's timer expires. An observer has no timer, because it never
 * campaigns. A sole voter that leads has none either, because it needs no check quorum. */
uint64_t kraft_timer_end_ns(const struct kraft *kraft)
{
    bool runs = kraft->votes || kraft->state == KRAFT_RESIGNED;
    if (kraft->state == KRAFT_LEADER)
        runs = kraft->voter_count > 1 && kraft->options.quorum_timeout;
    return runs ? kraft->since_ns + kraft->view.timeout : KRAFT_NEVER;
}

/* ---- transitions ---- */

/* Switches to `state` and forgets all requests in flight, so that their replies are ignored. Marks
 * the new state's vote or EndQuorumEpoch requests as due. A former leader ends its epoch. */
static void enter_state(struct kraft *kraft, enum kraft_state state)
{
    static const enum raft_role roles[] = {
        [KRAFT_UNATTACHED] = RAFT_FOLLOWER, [KRAFT_PROSPECTIVE] = RAFT_PRE_CANDIDATE,
        [KRAFT_CANDIDATE] = RAFT_CANDIDATE, [KRAFT_LEADER] = RAFT_LEADER,
        [KRAFT_FOLLOWER] = RAFT_FOLLOWER,   [KRAFT_RESIGNED] = RAFT_FOLLOWER};
    bool led = kraft->state == KRAFT_LEADER;
    bool campaigns = state == KRAFT_PROSPECTIVE || state == KRAFT_CANDIDATE;
    kraft->state = state;
    kraft->view.role = roles[state];
    kraft->view.lead = state == KRAFT_LEADER || state == KRAFT_FOLLOWER ? kraft->leader : RAFT_NONE;
    kraft->view.transferee = RAFT_NONE;
    kraft->attempts = campaigns ? kraft->attempts : 0;
    kraft->backs_off = kraft->has_fetched = false;
    kraft->fetch = (struct kraft_request){0};
    kraft->fetch_failed = RAFT_NONE;
    kraft->download = (struct kraft_download){0};
    kraft->requests_ns = 0;
    for (uint32_t i = 0; i < kraft->voter_count; i++) {
        struct kraft_voter *voter = &kraft->voters[i];
        bool self = voter->id == kraft->id;
        *voter = (struct kraft_voter){.id = voter->id,
                                      .place = voter->place,
                                      .granted = self,
                                      .due = !self && (campaigns || state == KRAFT_RESIGNED)};
    }
    if (led)
        kraft_end_epoch(kraft);
}

/* Follows `leader` and starts the fetch timeout. That timeout is fixed, not random, so followers
 * that got their last reply together also time out together. */
static void become_follower(struct kraft *kraft, uint32_t leader)
{
    kraft->leader = leader;
    enter_state(kraft, KRAFT_FOLLOWER);
    kraft_set_timer(kraft, kraft->options.election_min);
}

/* Enters the state in which the node follows no leader. A running election timer is not
 * restarted. Otherwise a candidate that cannot win could keep raising the epoch, and so keep
 * this node from ever campaigning. */
static void become_unattached(struct kraft *kraft)
{
    bool kept = kraft->state != KRAFT_FOLLOWER && kraft->state != KRAFT_LEADER &&
                (kraft->state != KRAFT_RESIGNED || kraft->release->resigned_keeps_timer);
    if (kraft->backs_off)
        kraft_set_timer(kraft,
                        kraft->election_end_ns - kraft_min(kraft->election_end_ns, kraft->now_ns));
    enter_state(kraft, KRAFT_UNATTACHED);
    if (!kept)
        kraft_set_election_timer(kraft);
}

static void become_leader(struct kraft *kraft)
{
    kraft->leader = kraft->id;
    enter_state(kraft, KRAFT_LEADER);
    kraft_begin_epoch(kraft);
}

static void become_candidate(struct kraft *kraft, enum raft_note_kind why)
{
    uint64_t epoch = kraft->view.term + 1;
    kraft_report_event(kraft, (struct raft_note){.kind = (uint8_t)why, .term = epoch});
    kraft_store_epoch_and_vote(kraft, epoch, kraft->id);
    enter_state(kraft, KRAFT_CANDIDATE);
    kraft->attempts++;
    kraft_set_election_timer(kraft);
}

static void become_prospective(struct kraft *kraft, enum raft_note_kind why)
{
    kraft_report_event(
        kraft,
        (struct raft_note){.kind = (uint8_t)why, .prevote = true, .term = kraft->view.term + 1});
    enter_state(kraft, KRAFT_PROSPECTIVE);
    kraft_set_election_timer(kraft);
}

/* Returns true if `a` ranks before `b`: the voter with the id `first` wins, then the longer
 * replicated log, then the lower id. */
static bool is_better_successor(const struct kraft_voter *a, const struct kraft_voter *b,
                                uint32_t first)
{
    if (a->id == first || b->id == first)
        return b->id != first;
    return a->match != b->match ? a->match > b->match : a->id < b->id;
}

void kraft_resign(struct kraft *kraft, uint32_t first)
{
    for (uint32_t i = 0; i < kraft->voter_count; i++) {
        struct kraft_voter *voter = &kraft->voters[i];
        voter->place = 0;
        for (uint32_t j = 0; j < kraft->voter_count; j++)
            if (kraft->voters[j].id != kraft->id &&
                is_better_successor(&kraft->voters[j], voter, first))
                voter->place++;
    }
    enter_state(kraft, KRAFT_RESIGNED);
    kraft_set_election_timer(kraft);
}

void kraft_observe_epoch(struct kraft *kraft, uint64_t epoch, uint32_t leader)
{
    /* If the message names this node as the leader, only the epoch is adopted. Such a message can
     * arrive after the node has lost its disk. */
    bool later = epoch > kraft->view.term;
    if (later)
        kraft_store_epoch_and_vote(kraft, epoch, RAFT_NONE);
    if (leader && leader != kraft->id && !kraft->leader)
        become_follower(kraft, leader);
    else if (later)
        become_unattached(kraft);
}

/* Chooses the node's state when it starts or restarts. A former leader resigns, because it may have
 * lost records that its followers hold, and would write different records at those offsets. It
 * ranks no successors (every `place` is 0), so all its followers campaign without waiting. */
void kraft_start(struct kraft *kraft)
{
    if (kraft->leader && kraft->leader != kraft->id) {
        become_follower(kraft, kraft->leader);
        return;
    }
    enter_state(kraft, kraft->leader ? KRAFT_RESIGNED : KRAFT_UNATTACHED);
    kraft_set_election_timer(kraft);
    if (kraft->votes && kraft->voter_count == 1)
        kraft_campaign(kraft, RAFT_NOTE_CAMPAIGN_TIMEOUT);
}

/* ---- campaigns ---- */

static enum quorum_verdict vote_result(const struct kraft *kraft)
{
    size_t granted = 0, refused = 0;
    for (uint32_t i = 0; i < kraft->voter_count; i++) {
        granted += kraft->voters[i].granted;
        refused += kraft->voters[i].refused;
    }
    return quorum_vote(kraft->voter_count, granted, refused);
}

/* Starts a random wait before the next election. Its range doubles with each consecutive
 * attempt. */
static void begin_election_backoff(struct kraft *kraft)
{
    const struct kraft_backoff *backoff = &kraft->release->backoff;
    uint64_t range = UINT64_C(1) << kraft_min(kraft->attempts, backoff->doublings_max);
    uint64_t steps = kraft_random_between(kraft, backoff->least_steps, range - 1);
    uint64_t max_ns = KRAFT_BACKOFF_MAX_NS;
    if (backoff->jitter_ms)
        max_ns += KRAFT_MS * kraft_random_between(kraft, 0, backoff->jitter_ms);
    kraft->backs_off = true;
    kraft->election_end_ns = kraft_timer_end_ns(kraft);
    kraft_set_timer(kraft, kraft_min(steps * backoff->step_ns, max_ns));
}

static void stop_vote_requests(struct kraft *kraft)
{
    for (uint32_t i = 0; i < kraft->voter_count; i++)
        kraft->voters[i].due = false;
}

/* Ends a failed pre-vote: the node follows its known leader again, or else becomes unattached. A
 * refused pre-vote restarts the election timer. A timed-out one leaves the timer expired, so an
 * unattached node retries at once. */
static void give_up_prevote(struct kraft *kraft, bool refused)
{
    if (kraft->leader && kraft->leader != kraft->id) {
        become_follower(kraft, kraft->leader);
        return;
    }
    enter_state(kraft, KRAFT_UNATTACHED);
    if (refused)
        kraft_set_election_timer(kraft);
}

/* Acts on the votes received so far. From Kafka 4.1 on, a candidate that has lost waits for its
 * election timeout instead of backing off. */
void kraft_count_votes(struct kraft *kraft)
{
    if (kraft->state == KRAFT_PROSPECTIVE && vote_result(kraft) == QUORUM_WON)
        become_candidate(kraft, RAFT_NOTE_CAMPAIGN_PREVOTE_WON);
    enum quorum_verdict result = vote_result(kraft);
    if (result == QUORUM_WON) {
        become_leader(kraft);
    } else if (result == QUORUM_LOST && kraft->state == KRAFT_PROSPECTIVE) {
        give_up_prevote(kraft, true);
    } else if (result == QUORUM_LOST && !kraft->backs_off) {
        stop_vote_requests(kraft);
        if (kraft->release->backoff.step_ns)
            begin_election_backoff(kraft);
    }
}

/* Starts a pre-vote if those are enabled, or else an election. A sole voter wins at once. */
void kraft_campaign(struct kraft *kraft, enum raft_note_kind why)
{
    if (kraft->options.pre_vote)
        become_prospective(kraft, why);
    else
        become_candidate(kraft, why);
    kraft_count_votes(kraft);
}

/* Handles the expiry of the current state's timer. A leader has then failed check quorum, and
 * resigns. Other nodes give up a pre-vote, move to the next epoch, back off or campaign. Not
 * inlined, which keeps the step for a message short. */
__attribute__((noinline)) void kraft_on_timeout(struct kraft *kraft)
{
    if (kraft->state == KRAFT_LEADER) {
        kraft_report_event(
            kraft, (struct raft_note){.kind = RAFT_NOTE_QUORUM_LOST, .term = kraft->view.term});
        kraft_resign(kraft, RAFT_NONE);
    } else if (kraft->state == KRAFT_PROSPECTIVE) {
        give_up_prevote(kraft, false);
    } else if (kraft->state == KRAFT_RESIGNED && (kraft->options.pre_vote || !kraft->votes)) {
        /* A resigned leader cannot follow itself, so it first moves to the next epoch. */
        kraft_store_epoch_and_vote(kraft, kraft->view.term + 1, RAFT_NONE);
        enter_state(kraft, KRAFT_UNATTACHED);
    } else if (kraft->state == KRAFT_CANDIDATE && !kraft->options.pre_vote && !kraft->backs_off) {
        stop_vote_requests(kraft);
        begin_election_backoff(kraft);
    } else {
        kraft_campaign(kraft,
                       kraft->succeeds ? RAFT_NOTE_CAMPAIGN_TRANSFER : RAFT_NOTE_CAMPAIGN_TIMEOUT);
    }
}
