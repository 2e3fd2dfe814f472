#include "sim/live/servers/hashicorp.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/live/servers/http_client.h"
#include "sim/live/servers/logged.h"
#include "sim/live/servers/possible.h"

enum { MULTIPLIER_MAX = 10 };
#define LIBRARY_TIMEOUT_NS NS_PER_S

/* ---- settings ---- */

uint64_t hashicorp_timeout_multiplier(const struct node_options *options)
{
    return min_u64(max_u64(options->raft.election_min / LIBRARY_TIMEOUT_NS, 1), MULTIPLIER_MAX);
}

struct node_options hashicorp_nearest_options(const struct server *server,
                                              const struct node_options *options)
{
    struct node_options nearest = server_preset_options(server);
    struct raft_options *raft = &nearest.raft;
    uint64_t own = hashicorp_timeout_multiplier(&nearest);
    uint64_t *timers[] = {&raft->election_base, &raft->election_min,  &raft->election_max,
                          &raft->candidate_min, &raft->candidate_max, &raft->quorum_timeout};
    for (size_t i = 0; i < countof(timers); i++)
        *timers[i] = *timers[i] / own * hashicorp_timeout_multiplier(options);
    return nearest;
}

bool hashicorp_accepts(const struct server *server, const struct scenario *scenario,
                       const char **key, struct error *error)
{
    const struct raft_set *voters = &scenario->members.voters;
    *key = "cluster.overrides";
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id))
        if (scenario->nodes[id].start == NODE_NEVER || scenario->nodes[id].start_ns > 0)
            return refuse(error,
                          "%s bootstraps only after all its servers have joined: start %s with the "
                          "others, and crash it later",
                          server->system->name, scenario->nodes[id].name);
    return http_client_accepts(scenario, key, error);
}

struct short_text hashicorp_server_id(uint32_t id)
{
    struct short_text uuid;
    snprintf(uuid.text, sizeof uuid.text, "00000000-0000-4000-8000-%012" PRIu32, id);
    return uuid;
}

/* ---- log lines ---- */

/* Returns the node with this address (on any port) or server id, or 0 if unknown. */
static uint32_t node_by_address_or_id(const struct deployment *deployment, const char *name)
{
    for (uint32_t id = 1; *name && id <= deployment->scenario->node_count; id++) {
        struct short_text address = lab_address(id);
        size_t length = strlen(address.text);
        if ((strncmp(name, address.text, length) == 0 && name[length] == ':') ||
            strcmp(name, hashicorp_server_id(id).text) == 0)
            return id;
    }
    return 0;
}

static void emit_event(struct deployment *deployment, enum record_kind kind, uint32_t id,
                       uint32_t peer, uint64_t term)
{
    emit_logged_event(
        deployment, (struct record){.kind = (uint8_t)kind, .node = id, .peer = peer, .term = term});
}

/* Emits a trace event for the follower `peer`, inferred from a log line of node `id`. Does nothing
 * if `peer` is not a follower, or its term is already higher than `term`. */
static void emit_for_follower(struct deployment *deployment, enum record_kind kind, uint32_t id,
                              uint32_t peer, uint64_t term)
{
    const struct logged_member *follower = peer ? logged_member(deployment, peer) : NULL;
    if (follower && follower->role == RAFT_FOLLOWER && follower->term <= term)
        emit_event(deployment, kind, peer, id, term);
}

/* Emits two events: that `id` became a follower, and which leader it follows (0 for none). The
 * second is always needed, because hashicorp/raft forgets the leader on every role change. */
static void handle_became_follower(struct deployment *deployment, uint32_t id, uint32_t leader,
                                   uint64_t term)
{
    emit_event(deployment, RECORD_BECAME_FOLLOWER, id, 0, term);
    if (leader &&
        logged_member(deployment, leader)->won_term >= logged_member(deployment, id)->term)
        term = logged_member(deployment, leader)->won_term;
    emit_event(deployment, RECORD_FOLLOWS, id, leader, term);
}

/* Returns the leader that has asked `id` to take over, or 0. Neither side logs that request, so the
 * successor is taken to be the follower that campaigns before its timer has expired. */
static uint32_t infer_transferring_leader(const struct deployment *deployment, uint32_t id)
{
    const struct logged_member *member = logged_member(deployment, id);
    for (uint32_t other = 1; other <= deployment->scenario->node_count; other++)
        if (logged_member(deployment, other)->hands_over &&
            logged_member(deployment, other)->role == RAFT_LEADER &&
            member->role == RAFT_FOLLOWER && !member->timed_out && other != id)
            return other;
    return 0;
}

/* Emits the start of a campaign. The server's version determines whether the campaign is a
 * pre-vote, since the log line does not say. The target of a transfer skips the pre-vote. */
static void handle_campaign(struct deployment *deployment, uint32_t id, uint64_t term)
{
    uint32_t leader = infer_transferring_leader(deployment, id);
    logged_member(deployment, id)->timed_out = false;
    if (leader) {
        logged_member(deployment, leader)->hands_over = false;
        emit_event(deployment, RECORD_TRANSFERRING, leader, id, 0);
        emit_logged_event(deployment, (struct record){.kind = RECORD_DELIVERED,
                                                      .message = RAFT_MSG_TIMEOUT_NOW,
                                                      .node = id,
                                                      .peer = leader});
    }
    if (term > 0 && !leader && server_preset_options(deployment->server).raft.pre_vote)
        emit_event(deployment, RECORD_BECAME_PRECANDIDATE, id, 0, term - 1);
    else
        emit_event(deployment, RECORD_BECAME_CANDIDATE, id, 0, term);
}

/* Returns the candidate that voter `id` refused because it had already voted in `term`; the log
 * line does not name the candidate. Returns 0 unless exactly one candidate fits. */
static uint32_t infer_refused_candidate(const struct deployment *deployment, uint32_t id,
                                        uint64_t term)
{
    const struct logged_member *voter = logged_member(deployment, id);
    uint32_t rival = 0, count = 0;
    for (uint32_t other = 1; other <= deployment->scenario->node_count; other++) {
        const struct logged_member *member = logged_member(deployment, other);
        if (other != id && other != voter->vote && !member->prevote &&
            member->campaign_term == term) {
            rival = other;
            count++;
        }
    }
    return voter->vote_term == term && count == 1 ? rival : 0;
}

/* Emits the vote reply that candidate `id` logged for `voter`. If the voter is unreachable, the
 * candidate logs an error and then logs a refusal too. That refusal is skipped, because the voter
 * never sent it. */
static void handle_vote_answer(struct deployment *deployment, uint32_t id, uint32_t voter,
                               const struct fact *parsed)
{
    if (!voter || (parsed->kind == FACT_REFUSAL &&
                   logged_member(deployment, id)->unreached >> (voter - 1) & 1))
        return;
    if (!parsed->prevote)
        emit_for_follower(deployment, RECORD_VOTED, id, voter, parsed->term);
    emit_logged_vote_reply(deployment, id, voter, parsed);
}

/* Returns true if this campaign line is out of date: a peer's log has already shown this node in
 * a higher term. Returns false if the node's own log showed the higher term, because then its
 * term really went backwards. Also updates `own_term`. */
static bool is_stale_campaign_line(struct deployment *deployment, uint32_t id,
                                   const struct fact *parsed)
{
    struct logged_member *member = logged_member(deployment, id);
    if (!parsed->term || (parsed->kind != FACT_CAMPAIGN && parsed->kind != FACT_CANDIDATE &&
                          parsed->kind != FACT_ASKED))
        return false;
    uint64_t term = parsed->term - (parsed->kind == FACT_CAMPAIGN &&
                                    server_preset_options(deployment->server).raft.pre_vote);
    bool overtaken = term < member->term && term >= member->own_term;
    member->own_term = max_u64(member->own_term, term);
    return overtaken;
}

/* Emits the trace events that one matched log line of node `id` implies, and updates what is known
 * about that node. */
static void emit_events_for_line(struct deployment *deployment, uint32_t id,
                                 const struct match *match)
{
    const struct fact *parsed = &match->fact;
    struct logged_member *member = logged_member(deployment, id);
    uint32_t peer = node_by_address_or_id(deployment, match->peer);
    if ((*match->peer && !peer) || is_stale_campaign_line(deployment, id, parsed))
        return;
    switch (parsed->kind) {
    case FACT_START:
        emit_event(deployment, RECORD_STARTED, id, 0, 0);
        break;
    case FACT_FOLLOWER:
    case FACT_FOLLOWS:
        handle_became_follower(deployment, id, peer, parsed->term);
        break;
    case FACT_LEADER_LOST:
        member->timed_out = true;
        emit_event(deployment, RECORD_FOLLOWS, id, 0, 0);
        break;
    case FACT_CAMPAIGN:
        handle_campaign(deployment, id, parsed->term);
        break;
    case FACT_CANDIDATE:
    case FACT_ASKED:
        if (member->role != RAFT_CANDIDATE || member->campaign_term != parsed->term)
            emit_event(deployment, RECORD_BECAME_CANDIDATE, id, 0, parsed->term);
        break;
    case FACT_LEADER:
        member->hands_over = false;
        if (parsed->term) /* only "election won" has a term; the line after it has none */
            emit_event(deployment, RECORD_BECAME_LEADER, id, 0, parsed->term);
        break;
    case FACT_GRANT:
    case FACT_REFUSAL:
        handle_vote_answer(deployment, id, peer, parsed);
        break;
    case FACT_IGNORED:
        emit_logged_refusal(deployment, id, peer, parsed->prevote, RAFT_NOTE_REFUSED_LEASE);
        break;
    case FACT_REJECTED:
        emit_logged_refusal(
            deployment, id, peer ? peer : infer_refused_candidate(deployment, id, parsed->term),
            parsed->prevote, peer ? RAFT_NOTE_REFUSED_LOG : RAFT_NOTE_REFUSED_VOTED);
        break;
    case FACT_TRANSFER:
        member->hands_over = true;
        break;
    case FACT_QUORUM_LOST:
        emit_event(deployment, RECORD_STEPPED_DOWN, id, 0, 0);
        break;
    case FACT_CONNECTED: /* the peer has accepted entries of this leader */
        if (member->role == RAFT_LEADER)
            emit_for_follower(deployment, RECORD_FOLLOWS, id, peer, member->won_term);
        break;
    case FACT_DISCONNECTED:
        member->unreached |= peer ? UINT32_C(1) << (peer - 1) : 0;
        break;
    default:
        break;
    }
}

void hashicorp_read_log_line(struct deployment *deployment, uint32_t id, const char *line)
{
    match_member_log_line(deployment, id, line, &log_hashicorp, emit_events_for_line);
}
