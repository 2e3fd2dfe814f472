#include "sim/live/servers/logged.h"

#include <stdlib.h>

_Static_assert(LAB_HOSTS_MAX <= 32, "`unreached` has a bit for each node");

/* Returns what the logs have shown so far about node `id`. */
struct logged_member *logged_member(const struct deployment *deployment, uint32_t id)
{
    struct logged *logged = deployment->state;
    must(id >= 1 && id <= LAB_HOSTS_MAX);
    return &logged->members[id];
}

bool start_logged_member(struct deployment *deployment, uint32_t id, struct lab_process process,
                         struct error *error)
{
    /* Limit the Go server to one thread: many members share a few CPUs, and Go's idle threads would
     * waste them by spinning. */
    char one_thread[] = "GOMAXPROCS=1";
    char *environment[] = {one_thread, NULL};
    struct logged_member *member = logged_member(deployment, id);
    *member = (struct logged_member){.name = member->name, .won_term = member->won_term};
    process.environment = environment;
    return lab_start(deployment->lab, id, &process, error);
}

struct reading {
    struct deployment *deployment;
    match_handler *handle;
    uint32_t id;
};

static void forward_match(void *context, const struct log_format *format, struct match *match)
{
    const struct reading *reading = context;
    (void)format;
    reading->handle(reading->deployment, reading->id, match);
    free(match->fact.text);
}

void match_member_log_line(struct deployment *deployment, uint32_t id, const char *line,
                           const struct log_format *format, match_handler *handle)
{
    struct logged *logged = deployment->state;
    struct reading reading = {deployment, handle, id};
    const char *at = line;
    if (!logged->matcher)
        logged->matcher = matcher_new_for_live_run(format);
    matcher_read(logged->matcher, line, &at,
                 &(struct matched){.take = forward_match, .context = &reading});
}

static void begin_campaign(struct logged_member *member, enum raft_role role, uint64_t term)
{
    member->role = role;
    member->prevote = role == RAFT_PRE_CANDIDATE;
    member->campaign_term = term + member->prevote;
    member->unreached = 0;
}

static void remember_vote(struct logged_member *member, uint32_t candidate, uint64_t term)
{
    member->vote = candidate;
    member->vote_term = term;
}

static void update_member_from_event(struct logged_member *member, const struct record *record)
{
    /* Track the member's term, except from REFUSED and DELIVERED events, which carry the term of a
     * campaign instead. */
    if (record->kind != RECORD_REFUSED && record->kind != RECORD_DELIVERED)
        member->term = max_u64(member->term, record->term);
    if (record->kind == RECORD_BECAME_FOLLOWER) {
        member->role = RAFT_FOLLOWER;
    } else if (record->kind == RECORD_BECAME_PRECANDIDATE) {
        begin_campaign(member, RAFT_PRE_CANDIDATE, record->term);
    } else if (record->kind == RECORD_BECAME_CANDIDATE) {
        begin_campaign(member, RAFT_CANDIDATE, record->term);
        remember_vote(member, record->node, record->term);
    } else if (record->kind == RECORD_BECAME_LEADER) {
        member->role = RAFT_LEADER;
        member->won_term = record->term;
    } else if (record->kind == RECORD_VOTED) {
        remember_vote(member, record->peer, record->term);
    }
}

void emit_logged_event(struct deployment *deployment, struct record record)
{
    struct logged_member *member = logged_member(deployment, record.node);
    member->started |= record.kind == RECORD_STARTED;
    if (!member->started)
        return;
    update_member_from_event(member, &record);
    deployment->emit(deployment->context, record);
}

void emit_logged_refusal(struct deployment *deployment, uint32_t id, uint32_t candidate,
                         bool prevote, enum raft_note_kind why)
{
    const struct logged_member *asking = candidate ? logged_member(deployment, candidate) : NULL;
    if (asking && asking->campaign_term && asking->prevote == prevote)
        emit_logged_event(deployment, (struct record){.kind = RECORD_REFUSED,
                                                      .node = id,
                                                      .peer = candidate,
                                                      .term = asking->campaign_term,
                                                      .detail = (uint8_t)why,
                                                      .prevote = prevote});
}

void emit_logged_vote_reply(struct deployment *deployment, uint32_t id, uint32_t voter,
                            const struct fact *parsed)
{
    const struct logged_member *member = logged_member(deployment, id);
    if (voter && voter != id && member->campaign_term && member->prevote == parsed->prevote)
        emit_logged_event(deployment,
                          (struct record){.kind = RECORD_DELIVERED,
                                          .node = id,
                                          .peer = voter,
                                          .term = member->campaign_term,
                                          .message = parsed->prevote ? RAFT_MSG_PREVOTE_REPLY
                                                                     : RAFT_MSG_VOTE_REPLY,
                                          .reject = parsed->kind == FACT_REFUSAL});
}

void logged_close(struct deployment *deployment)
{
    struct logged *logged = deployment->state;
    matcher_free(logged->matcher);
    logged->matcher = NULL;
}
