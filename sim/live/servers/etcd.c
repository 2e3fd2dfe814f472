/* This file lets `raftsim live` find, configure and start etcd 3.4 to 3.7, and read its logs.
 * etcd's raft library logs every step of an election, with the term. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/membership.h"
#include "sim/live/servers/etcd_members.h"
#include "sim/live/servers/http_client.h"
#include "sim/live/servers/possible.h"
#include "sim/live/servers/program.h"
#include "sim/scenario/system_settings.h"

/* Locates the etcd program, and fills in its path, version and preset. */
static bool find_etcd(struct server *server, const char *path, struct error *error)
{
    if (!program_identify(server, path, "--version", "etcd Version: ", error))
        return false;
    struct version version = parse_version_after_label(server->version, "");
    snprintf(server->preset, sizeof server->preset, "etcd-%" PRIu32 ".%" PRIu32, version.major,
             version.minor);
    return preset_find(server->preset) ||
           refuse(error, "%s is etcd %s: use a version shown by `raftsim list presets`",
                  server->path, version.text);
}

/* ---- settings ---- */

/* Returns true if etcd's startup checks would accept these heartbeat and election timeouts. */
static bool etcd_accepts_timeouts(const struct node_options *options, const char **key,
                                  struct error *error)
{
    struct text why = {0};
    bool starts = system_start_verdict("etcd-3.5", options, NULL, &why) == SYSTEM_STARTS;
    *key = options->raft.tick_ns % NS_PER_MS ? "tick" : "election_ticks";
    if (!starts)
        refuse(error, "etcd would not start: %s", text_of(&why));
    text_close(&why);
    return starts;
}

#define SETTABLE "tick, election_ticks, pre_vote, skip_first_ticks, snapshot.every"

static bool is_3_6_or_later(const struct server *server)
{
    return !preset_is_of("etcd-3.4 etcd-3.5", server->preset);
}

static bool etcd_supports_options(const struct server *server, const struct scenario *scenario,
                                  const struct node_options *options, const char **key,
                                  struct error *error)
{
    struct node_options possible = server_preset_options(server);
    if (options->raft.tick_ns) {
        possible.raft.tick_ns = options->raft.tick_ns;
        possible.raft.election_base = possible.raft.election_min = options->raft.election_base;
        possible.raft.election_max = 2 * options->raft.election_base - 1;
    }
    /* Accept any self_vote setting, although etcd has no such option. Ignoring the setting is
     * harmless: it changes the election time by no more than one fsync. */
    possible.raft.self_vote_durable = options->raft.self_vote_durable;
    possible.raft.pre_vote = options->raft.pre_vote;
    possible.host.skip_first_ticks = options->host.skip_first_ticks;
    uint64_t every = options->host.snapshot.every, keep = options->host.snapshot.keep;
    if (every && (!is_3_6_or_later(server) || every <= possible.host.snapshot.every))
        possible.host.snapshot.every = every;
    if (keep && is_3_6_or_later(server))
        possible.host.snapshot.keep = keep;
    *key = first_differing_option(options, &possible);
    if (*key)
        return refuse_unsupported_option(
            server, *key,
            is_3_6_or_later(server) ? SETTABLE " up to 100, and snapshot.keep" : SETTABLE, error);
    return etcd_accepts_timeouts(options, key, error) && http_client_accepts(scenario, key, error);
}

static const char *initial_cluster(const struct raft_members *members)
{
    struct strs all = {0};
    for (uint32_t id = 1; id <= LAB_HOSTS_MAX; id++)
        if (members_have(members, id))
            strs_add(&all,
                     str("n%" PRIu32 "=http://%s:%d", id, lab_address(id).text, ETCD_PEER_PORT));
    return strs_join(all, ",");
}

/* Starts an etcd member, with the same flags on every restart, as an init system would. As a
 * result, a member with a wiped disk exits if a peer still remembers that member. etcd requires
 * such a member to be removed and added again. */
static bool start_member(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error)
{
    uint64_t tick_ms = options->raft.tick_ns / NS_PER_MS;
    bool joined = etcd_was_added_later(deployment, id);
    const char *url = str("http://%s", lab_address(id).text);
    const struct snapshot_options *own = &options->host.snapshot;
    const struct snapshot_options usual = server_preset_options(deployment->server).host.snapshot;
    struct strs argv =
        STRS(deployment->server->path, str("--name=n%" PRIu32, id), "--data-dir=data",
             "--logger=zap", "--log-outputs=stderr",
             str("--initial-cluster=%s", initial_cluster(joined ? etcd_members(deployment)
                                                                : &deployment->scenario->members)),
             str("--listen-peer-urls=%s:%d", url, ETCD_PEER_PORT),
             str("--initial-advertise-peer-urls=%s:%d", url, ETCD_PEER_PORT),
             str("--listen-client-urls=%s:%d", url, ETCD_CLIENT_PORT),
             str("--advertise-client-urls=%s:%d", url, ETCD_CLIENT_PORT),
             IF(joined, "--initial-cluster-state=existing"),
             str("--heartbeat-interval=%" PRIu64, tick_ms),
             str("--election-timeout=%" PRIu64, tick_ms * options->raft.election_base),
             str("--pre-vote=%s", options->raft.pre_vote ? "true" : "false"),
             str("--initial-election-tick-advance=%s",
                 options->host.skip_first_ticks ? "true" : "false"),
             IF(own->every != usual.every, "--snapshot-count=%" PRIu64, own->every),
             IF(own->keep != usual.keep, "--snapshot-catchup-entries=%" PRIu64, own->keep));
    return start_logged_member(deployment, id, (struct lab_process){.argv = argv}, error);
}

static bool start_client(struct deployment *deployment, uint32_t number, struct error *error)
{
    static const struct http_write put = {
        .method = "POST",
        .path = "/v3/kv/put",
        .before = "{\"key\":\"aw==\",\"value\":\"",
        .after = "\"}",
        .base64 = true,
        .port = ETCD_CLIENT_PORT,
    };
    return http_client_start(deployment, number, &put, error);
}

/* ---- log lines ---- */

/* Returns the node with this etcd member id, or 0 if unknown. Each member logs its own id when its
 * Raft starts, so the id is known before any peer mentions it. */
static uint32_t node_by_member_id(const struct deployment *deployment, uint64_t member_id)
{
    for (uint32_t id = 1; member_id && id <= deployment->scenario->node_count; id++)
        if (logged_member(deployment, id)->name == member_id)
            return id;
    return 0;
}

static bool is_candidate_log_behind(const struct fact *parsed)
{
    return parsed->peer_term < parsed->log_term ||
           (parsed->peer_term == parsed->log_term && parsed->peer_last < parsed->log_index);
}

/* Emits a refused vote. The line gives the voter's term, vote and log but no reason, so the reason
 * is derived by the library's rules. */
static void handle_vote_rejection(struct deployment *deployment, uint32_t id, uint32_t candidate,
                                  const struct match *match)
{
    const struct fact *parsed = &match->fact;
    uint64_t term = logged_member(deployment, candidate)->campaign_term;
    uint64_t vote = strtoull(match->word, NULL, 16);
    enum raft_note_kind why;
    if (!parsed->prevote && term != (parsed->old_term ? parsed->old_term : parsed->term))
        return; /* the request belongs to an earlier campaign */
    if (term < parsed->term)
        why = RAFT_NOTE_REFUSED_STALE;
    else if (term == parsed->term && vote && vote != parsed->peer)
        why = RAFT_NOTE_REFUSED_VOTED;
    else if (is_candidate_log_behind(parsed))
        why = RAFT_NOTE_REFUSED_LOG;
    else if (term == parsed->term && !vote)
        why = RAFT_NOTE_REFUSED_LEADER;
    else
        return;
    emit_logged_refusal(deployment, id, candidate, parsed->prevote, why);
}

/* The kinds of log line that translate directly into one trace event, which gets the line's term
 * and peer. */
static const struct {
    enum fact_kind line_kind;
    enum record_kind record;
    enum raft_message_kind message;
} direct_records[] = {
    {.line_kind = FACT_START, .record = RECORD_STARTED},
    {.line_kind = FACT_FOLLOWER, .record = RECORD_BECAME_FOLLOWER},
    {.line_kind = FACT_PRECANDIDATE, .record = RECORD_BECAME_PRECANDIDATE},
    {.line_kind = FACT_CANDIDATE, .record = RECORD_BECAME_CANDIDATE},
    {.line_kind = FACT_LEADER, .record = RECORD_BECAME_LEADER},
    {.line_kind = FACT_FOLLOWS, .record = RECORD_FOLLOWS},
    {.line_kind = FACT_LEADER_LOST, .record = RECORD_FOLLOWS},
    {.line_kind = FACT_VOTED, .record = RECORD_VOTED},
    {.line_kind = FACT_QUORUM_LOST, .record = RECORD_STEPPED_DOWN},
    {.line_kind = FACT_TRANSFER, .record = RECORD_TRANSFERRING},
    {.line_kind = FACT_TIMEOUT_NOW, .record = RECORD_DELIVERED, .message = RAFT_MSG_TIMEOUT_NOW},
};

static void emit_events_for_line(struct deployment *deployment, uint32_t id,
                                 const struct match *match)
{
    const struct fact *parsed = &match->fact;
    if (parsed->kind == FACT_START)
        logged_member(deployment, id)->name = parsed->node;
    uint32_t peer = node_by_member_id(deployment, parsed->peer);
    if ((parsed->peer && !peer) || (parsed->kind == FACT_VOTED && parsed->prevote))
        return;
    if (parsed->kind == FACT_GRANT || parsed->kind == FACT_REFUSAL)
        emit_logged_vote_reply(deployment, id, peer, parsed);
    else if (parsed->kind == FACT_IGNORED)
        emit_logged_refusal(deployment, id, peer, parsed->prevote, RAFT_NOTE_REFUSED_LEASE);
    else if (parsed->kind == FACT_REJECTED && peer)
        handle_vote_rejection(deployment, id, peer, match);
    for (size_t i = 0; i < countof(direct_records); i++)
        if (direct_records[i].line_kind == parsed->kind)
            emit_logged_event(deployment,
                              (struct record){.kind = (uint8_t)direct_records[i].record,
                                              .message = (uint8_t)direct_records[i].message,
                                              .node = id,
                                              .peer = peer,
                                              .term = parsed->term});
}

/* The snapshot lines, which the etcd server logs in zap's JSON format. */
static const struct {
    const char *message, *index;
    enum record_kind record;
} snapshot_lines[] = {
    {"\"msg\":\"sending database snapshot\"", "\"snapshot-index\":", RECORD_SNAPSHOT_SENT},
    {"\"msg\":\"failed to send database snapshot\"", "\"snapshot-index\":", RECORD_SNAPSHOT_FAILED},
    {"\"msg\":\"applied snapshot\"",
     "\"incoming-leader-snapshot-index\":", RECORD_SNAPSHOT_RESTORED},
};

/* Emits a trace event if the log line says that a snapshot was sent, failed or was applied. */
static void read_snapshot_line(struct deployment *deployment, uint32_t id, const char *line)
{
    for (size_t i = 0; i < countof(snapshot_lines); i++) {
        if (!strstr(line, snapshot_lines[i].message))
            continue;
        uint32_t peer = node_by_member_id(
            deployment, etcd_parse_number_after(line, "\"remote-peer-id\":\"", 16));
        if (peer || snapshot_lines[i].record == RECORD_SNAPSHOT_RESTORED)
            emit_logged_event(
                deployment,
                (struct record){.kind = (uint8_t)snapshot_lines[i].record,
                                .node = id,
                                .peer = peer,
                                .index = etcd_parse_number_after(line, snapshot_lines[i].index, 10),
                                .value = etcd_parse_number_after(line, "\"bytes\":", 10)});
    }
}

/* Turns one log line of node `id` into trace events about snapshots, membership and elections. */
static void read_log_line(struct deployment *deployment, uint32_t id, const char *line)
{
    read_snapshot_line(deployment, id, line);
    etcd_emit_membership_from_line(deployment, id, line);
    match_member_log_line(deployment, id, line, &log_etcd, emit_events_for_line);
}

const struct system system_etcd = {
    .name = "etcd",
    .help = "etcd 3.4 to 3.7; PATH is the program or its folder",
    .state_size = sizeof(struct etcd_cluster),
    .start_ns = 30 * NS_PER_S,
    .shows_grants = true,
    .shows_snapshots = true,
    .inputs = 1u << RAFT_TRANSFER | 1u << RAFT_CONFIGURE,
    .find = find_etcd,
    .accepts = etcd_supports_options,
    .start_member = start_member,
    .start_client = start_client,
    .read = read_log_line,
    .operate = etcd_send_operator_request,
    .close = etcd_close,
};
