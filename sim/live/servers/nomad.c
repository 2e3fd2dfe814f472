/* Nomad's servers, since 1.3. hashicorp/raft logs campaigns, but a follower logs neither its term,
 * its vote nor a new leader: those are known from the lines of the candidate and the leader. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/live/servers/http_client.h"
#include "sim/live/servers/logged.h"
#include "sim/live/servers/possible.h"
#include "sim/live/servers/program.h"

enum { HTTP_PORT = 4646, RAFT_PORT = 4647, MULTIPLIER_MAX = 10 };

static bool is_before(const struct version *version, uint32_t major, uint32_t minor)
{
    return version->major < major || (version->major == major && version->minor < minor);
}

static bool find(struct server *server, const char *path, struct error *error)
{
    struct version version;
    if (!program_find(server->path, sizeof server->path, "nomad", path, error) ||
        !program_version(server->path, "version", "Nomad v", &version, error))
        return false;
    snprintf(server->version, sizeof server->version, "%s", version.text);
    snprintf(server->preset, sizeof server->preset, "%s", preset_of_version("nomad", version.text));
    return !is_before(&version, 1, 3) ||
           refuse(error, "%s is Nomad %s: use 1.3 or later", server->path, version.text);
}

/* ---- settings ---- */

/* The raft_multiplier that comes nearest to the options. */
static uint64_t multiplier_of(const struct server *server, const struct node_options *options)
{
    uint64_t times = options->raft.election_min / server_options(server).raft.election_min;
    return min_u64(max_u64(times, 1), MULTIPLIER_MAX);
}

static bool accepts_starts(const struct scenario *scenario, const char **key, struct error *error)
{
    const struct raft_set *voters = &scenario->members.voters;
    *key = "cluster.overrides";
    for (uint32_t id = raft_set_next(voters, 0); id; id = raft_set_next(voters, id))
        if (scenario->nodes[id].start == NODE_NEVER || scenario->nodes[id].start_ns > 0)
            return refuse(error,
                          "Nomad elects no leader until all its servers have met: start %s with "
                          "the others, and crash it later",
                          scenario->nodes[id].name);
    return true;
}

static bool accepts(const struct server *server, const struct scenario *scenario,
                    const struct node_options *options, const char **key, struct error *error)
{
    struct node_options possible = server_options(server);
    struct raft_options *raft = &possible.raft;
    uint64_t times = multiplier_of(server, options);
    uint64_t *timers[] = {&raft->election_base, &raft->election_min,  &raft->election_max,
                          &raft->candidate_min, &raft->candidate_max, &raft->quorum_timeout,
                          &raft->heartbeat};
    for (size_t i = 0; i < countof(timers); i++)
        *timers[i] *= times;
    *key = option_that_differs(options, &possible);
    if (*key)
        return refuse_impossible(server, *key,
                                 "election_timeout, candidate_timeout, quorum_timeout and "
                                 "heartbeat, all by one whole factor of up to 10 (raft_multiplier)",
                                 error);
    return accepts_starts(scenario, key, error) && http_client_accepts(scenario, key, error);
}

/* Nomad would draw a new id after a wipe, and the leader would then change the members. */
static struct short_text server_id(uint32_t id)
{
    struct short_text uuid;
    snprintf(uuid.text, sizeof uuid.text, "00000000-0000-4000-8000-%012" PRIu32, id);
    return uuid;
}

/* Of two servers the later one finds the earlier at its first try, so all have met as soon as the
 * last has started. Schedulers, Consul and the removal of dead servers are off. */
static void add_config(struct text *config, const struct raft_set *voters, uint32_t id,
                       uint64_t multiplier)
{
    struct short_text own = lab_address(id);
    text_add(config,
             "name = \"n%" PRIu32 "\"\n"
             "bind_addr = \"%s\"\n"
             "log_level = \"debug\"\n"
             "disable_update_check = true\n"
             "advertise {\n  http = \"%s\"\n  rpc = \"%s\"\n  serf = \"%s\"\n}\n"
             "autopilot {\n  cleanup_dead_servers = false\n}\n"
             "consul {\n  auto_advertise = false\n  server_auto_join = false\n}\n"
             "limits {\n  http_max_conns_per_client = 0\n}\n"
             "telemetry {\n  collection_interval = \"1m\"\n}\n"
             "server {\n"
             "  enabled = true\n"
             "  num_schedulers = 0\n"
             "  bootstrap_expect = %" PRIu32 "\n"
             "  raft_multiplier = %" PRIu64 "\n"
             "  server_join {\n"
             "    retry_interval = \"1s\"\n"
             "    retry_join = [",
             id, own.text, own.text, own.text, own.text, raft_set_count(voters), multiplier);
    for (uint32_t peer = raft_set_next(voters, 0); peer; peer = raft_set_next(voters, peer))
        if (peer != id)
            text_add(config, "\"%s\", ", lab_address(peer).text);
    text_add(config, "]\n  }\n}\n");
}

static bool write_file(const char *folder, const char *name, const char *content,
                       struct error *error)
{
    struct text path = {0};
    struct file_out file = {0};
    text_add(&path, "%s/%s", folder, name);
    bool opened = directories_make(folder, error) && file_out_open(&file, text_of(&path), error);
    text_close(&path);
    if (opened)
        fputs(content, file.stream);
    return opened && file_out_keep(&file, error);
}

static bool start_member(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error)
{
    const char *folder = lab_folder(deployment->lab, id);
    struct text config = {0}, server_folder = {0};
    struct arguments command = {0};
    add_config(&config, &deployment->scenario->members.voters, id,
               multiplier_of(deployment->server, options));
    text_add(&server_folder, "%s/data/server", folder);
    arguments_add(&command, "%s", deployment->server->path);
    arguments_add(&command, "agent");
    arguments_add(&command, "-config=nomad.hcl");
    arguments_add(&command, "-data-dir=%s/data", folder);
    bool started = write_file(folder, "nomad.hcl", text_of(&config), error) &&
                   write_file(text_of(&server_folder), "node-id", server_id(id).text, error) &&
                   logged_start(deployment, id, command.items, error);
    arguments_close(&command);
    text_close(&server_folder);
    text_close(&config);
    return started;
}

/* A new leader holds ordinary writes until its autopilot has heard from every server, or for 1 s.
 * The scenario's clients wait for that, as real ones do. The probe must show the first commit, so
 * it uses a write that `stale` lets pass to Raft at once; without jobs it changes nothing. */
static bool start_client(struct deployment *deployment, uint32_t number, struct error *error)
{
    static const struct http_write ordinary = {
        .method = "PUT",
        .path = "/v1/namespace/raftsim",
        .before = "{\"Name\":\"raftsim\",\"Meta\":{\"value\":\"",
        .after = "\"}}",
        .port = HTTP_PORT,
    };
    static const struct http_write probe = {
        .method = "PUT",
        .path = "/v1/system/reconcile/summaries?stale",
        .port = HTTP_PORT,
    };
    bool probes = number > deployment->scenario->client_count;
    return http_client_start(deployment, number, probes ? &probe : &ordinary, error);
}

/* ---- lines ---- */

/* By its address or its id; 0: unknown. */
static uint32_t node_named(const struct deployment *deployment, const char *name)
{
    for (uint32_t id = 1; *name && id <= deployment->scenario->node_count; id++) {
        char address[LABEL_SIZE];
        snprintf(address, sizeof address, "%s:%d", lab_address(id).text, RAFT_PORT);
        if (strcmp(name, address) == 0 || strcmp(name, server_id(id).text) == 0)
            return id;
    }
    return 0;
}

static void tell(struct deployment *deployment, enum record_kind kind, uint32_t id, uint32_t peer,
                 uint64_t term)
{
    logged_tell(deployment,
                (struct record){.kind = (uint8_t)kind, .node = id, .peer = peer, .term = term});
}

/* Tells what a line of `id` shows of `peer` in `term`, unless the peer is known to be further. */
static void tell_of_follower(struct deployment *deployment, enum record_kind kind, uint32_t id,
                             uint32_t peer, uint64_t term)
{
    const struct logged_member *follower = peer ? logged_member(deployment, peer) : NULL;
    if (follower && follower->role == RAFT_FOLLOWER && follower->term <= term)
        tell(deployment, kind, peer, id, term);
}

/* hashicorp/raft forgets the leader with every change of role. */
static void take_follower(struct deployment *deployment, uint32_t id, uint32_t leader,
                          uint64_t term)
{
    if (leader &&
        logged_member(deployment, leader)->won_term >= logged_member(deployment, id)->term)
        term = logged_member(deployment, leader)->won_term;
    tell(deployment, RECORD_BECAME_FOLLOWER, id, 0, term);
    tell(deployment, RECORD_FOLLOWS, id, leader, term);
}

/* A campaign is logged before its kind is, but the version decides that. */
static void take_campaign(struct deployment *deployment, uint32_t id, uint64_t term)
{
    if (term > 0 && server_options(deployment->server).raft.pre_vote)
        tell(deployment, RECORD_BECAME_PRECANDIDATE, id, 0, term - 1);
    else
        tell(deployment, RECORD_BECAME_CANDIDATE, id, 0, term);
}

/* The candidate that a voter turned down because it had voted in `term`. The line does not name
 * it. 0: there are several that it could be. */
static uint32_t only_rival(const struct deployment *deployment, uint32_t id, uint64_t term)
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

/* A request that failed is logged as an error, and then as a refusal that no peer has sent. */
static void take_answer(struct deployment *deployment, uint32_t id, uint32_t voter,
                        const struct fact *fact)
{
    if (!voter ||
        (fact->kind == FACT_REFUSAL && logged_member(deployment, id)->unreached >> (voter - 1) & 1))
        return;
    if (!fact->prevote)
        tell_of_follower(deployment, RECORD_VOTED, id, voter, fact->term);
    logged_answer(deployment, id, voter, fact);
}

static void take(struct deployment *deployment, uint32_t id, const struct match *match)
{
    const struct fact *fact = &match->fact;
    struct logged_member *member = logged_member(deployment, id);
    uint32_t peer = node_named(deployment, match->peer);
    if (*match->peer && !peer)
        return;
    switch (fact->kind) {
    case FACT_START:
        tell(deployment, RECORD_STARTED, id, 0, 0);
        break;
    case FACT_FOLLOWER:
    case FACT_FOLLOWS:
        take_follower(deployment, id, peer, fact->term);
        break;
    case FACT_LEADER_LOST:
        tell(deployment, RECORD_FOLLOWS, id, 0, 0);
        break;
    case FACT_CAMPAIGN:
        take_campaign(deployment, id, fact->term);
        break;
    case FACT_CANDIDATE:
    case FACT_ASKED:
        if (member->role != RAFT_CANDIDATE || member->campaign_term != fact->term)
            tell(deployment, RECORD_BECAME_CANDIDATE, id, 0, fact->term);
        break;
    case FACT_LEADER:
        if (fact->term) /* "election won"; the line that follows has no term */
            tell(deployment, RECORD_BECAME_LEADER, id, 0, fact->term);
        break;
    case FACT_GRANT:
    case FACT_REFUSAL:
        take_answer(deployment, id, peer, fact);
        break;
    case FACT_IGNORED:
        logged_refusal(deployment, id, peer, fact->prevote, RAFT_NOTE_REFUSED_LEASE);
        break;
    case FACT_REJECTED:
        logged_refusal(deployment, id, peer ? peer : only_rival(deployment, id, fact->term),
                       fact->prevote, peer ? RAFT_NOTE_REFUSED_LOG : RAFT_NOTE_REFUSED_VOTED);
        break;
    case FACT_QUORUM_LOST:
        tell(deployment, RECORD_STEPPED_DOWN, id, 0, 0);
        break;
    case FACT_CONNECTED: /* the peer has accepted entries of this leader */
        if (member->role == RAFT_LEADER)
            tell_of_follower(deployment, RECORD_FOLLOWS, id, peer, member->won_term);
        break;
    case FACT_DISCONNECTED:
        member->unreached |= peer ? UINT32_C(1) << (peer - 1) : 0;
        break;
    default:
        break;
    }
}

static void read_line(struct deployment *deployment, uint32_t id, const char *line)
{
    logged_read(deployment, id, line, &(struct log_reader){&log_hashicorp, take});
}

const struct system system_nomad = {
    .name = "nomad",
    .help = "the servers of Nomad 1.3 or later; PATH is the program or its folder",
    .state_size = sizeof(struct logged),
    .start_ns = 30 * NS_PER_S,
    .shows_grants = true,
    .find = find,
    .accepts = accepts,
    .start_member = start_member,
    .start_client = start_client,
    .read = read_line,
    .close = logged_close,
};
