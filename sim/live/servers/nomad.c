/* This file lets `raftsim live` find, configure and start Nomad 1.3 or later in server mode. */
#include <inttypes.h>
#include <stdio.h>

#include "sim/live/servers/hashicorp.h"
#include "sim/live/servers/http_client.h"
#include "sim/live/servers/logged.h"
#include "sim/live/servers/possible.h"
#include "sim/live/servers/program.h"

enum { HTTP_PORT = 4646 };

static bool find_nomad(struct server *server, const char *path, struct error *error)
{
    if (!program_identify(server, path, "version", "Nomad v", error))
        return false;
    snprintf(server->preset, sizeof server->preset, "%s",
             preset_of_version("nomad", server->version));
    return !version_is_before(server, 1, 3) ||
           refuse(error, "%s is Nomad %s: use 1.3 or later", server->path, server->version);
}

/* ---- settings ---- */

static bool nomad_supports_options(const struct server *server, const struct scenario *scenario,
                                   const struct node_options *options, const char **key,
                                   struct error *error)
{
    struct node_options possible = hashicorp_nearest_options(server, options);
    possible.raft.heartbeat *= hashicorp_timeout_multiplier(options);
    *key = first_differing_option(options, &possible);
    if (*key)
        return refuse_unsupported_option(
            server, *key,
            "election_timeout, candidate_timeout, quorum_timeout and heartbeat, scaled together by "
            "an integer raft_multiplier of up to 10",
            error);
    return hashicorp_accepts(server, scenario, key, error);
}

/* Returns a server's configuration. Every server tries to join all others, so each new server
 * reaches the running ones at once, without waiting for a retry. Schedulers, Consul and the removal
 * of dead servers are off. */
static const char *nomad_config(const struct raft_set *voters, uint32_t id, uint64_t multiplier)
{
    struct short_text own = lab_address(id);
    struct strs peers = {0};
    for (uint32_t peer = raft_set_next(voters, 0); peer; peer = raft_set_next(voters, peer))
        strs_add(&peers, IF(peer != id, "\"%s\", ", lab_address(peer).text));
    return str("name = \"n%" PRIu32 "\"\n"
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
               "    retry_join = [%s]\n  }\n}\n",
               id, own.text, own.text, own.text, own.text, raft_set_count(voters), multiplier,
               strs_join(peers, ""));
}

/* Starts a server with a fixed node id. Otherwise Nomad would generate a new id after a wipe, and
 * the leader would change the membership. */
static bool start_member(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error)
{
    const char *folder = lab_folder(deployment->lab, id);
    const char *config = nomad_config(&deployment->scenario->members.voters, id,
                                      hashicorp_timeout_multiplier(options));
    struct strs argv = STRS(deployment->server->path, "agent", "-config=nomad.hcl",
                            str("-data-dir=%s/data", folder));
    return program_write_file(folder, "nomad.hcl", config, error) &&
           program_write_file(str("%s/data/server", folder), "node-id",
                              hashicorp_server_id(id).text, error) &&
           start_logged_member(deployment, id, (struct lab_process){.argv = argv}, error);
}

/* Starts one of the scenario's clients, or the probe: an extra client that sends test writes to
 * detect a new leader's first commit. A new Nomad leader blocks ordinary writes until its autopilot
 * has heard from every server, or for 1 s. The scenario's clients wait for that, as real ones do.
 * The probe must not wait, so it sends a `stale` request, which goes to Raft at once and changes
 * nothing when there are no jobs. */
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

const struct system system_nomad = {
    .name = "nomad",
    .help = "Nomad 1.3 or later in server mode; PATH is the program or its folder",
    .state_size = sizeof(struct logged),
    .start_ns = 30 * NS_PER_S,
    .shows_grants = true,
    .find = find_nomad,
    .accepts = nomad_supports_options,
    .start_member = start_member,
    .start_client = start_client,
    .read = hashicorp_read_log_line,
    .close = logged_close,
};
