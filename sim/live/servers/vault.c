/* This file lets `raftsim live` run Vault with integrated storage. Vault's servers cannot form a
 * cluster by a first election: one is initialised and leads alone, and the others join it. All this
 * happens before the run's clock starts. */
#define _DEFAULT_SOURCE /* for MAP_ANONYMOUS; NOLINT */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/live/servers/hashicorp.h"
#include "sim/live/servers/http_client.h"
#include "sim/live/servers/logged.h"
#include "sim/live/servers/possible.h"
#include "sim/live/servers/program.h"
#include "sim/live/servers/vault_operator.h"

struct vault {
    struct logged logged;
    /* The unseal key and root token, in memory shared with the helper processes that initialise and
     * unseal the servers. */
    struct vault_secrets *secrets;
    /* `listens` and `settled` describe each member's current process. `listens` becomes true when
     * the process starts the Raft instance that talks to peers. Until then, its log output about
     * Raft is ignored: that output comes from a temporary instance that only initialises the
     * storage. */
    bool listens[LAB_HOSTS_MAX + 1];
    bool settled[LAB_HOSTS_MAX + 1]; /* its timeouts have dropped to the configured values */
    uint32_t voters;                 /* the number of voters in the latest configuration */
};

static bool find_vault(struct server *server, const char *path, struct error *error)
{
    if (!program_identify(server, path, "version", "Vault v", error))
        return false;
    snprintf(server->preset, sizeof server->preset, "vault");
    return !version_is_before(server, 1, 18) ||
           refuse(error, "%s is Vault %s: use 1.18 or later, which has pre-vote", server->path,
                  server->version);
}

/* ---- settings ---- */

static bool vault_supports_options(const struct server *server, const struct scenario *scenario,
                                   const struct node_options *options, const char **key,
                                   struct error *error)
{
    struct node_options possible = hashicorp_nearest_options(server, options);
    *key = first_differing_option(options, &possible);
    if (*key)
        return refuse_unsupported_option(
            server, *key,
            "election_timeout, candidate_timeout and quorum_timeout, scaled "
            "together by a performance_multiplier of 1 to 10",
            error);
    return hashicorp_accepts(server, scenario, key, error);
}

/* Returns a server's configuration. The log level is "trace", because only that level shows when
 * Vault lowers its startup timeouts to the configured values. Autopilot runs every second instead
 * of every 10 s, to promote new servers sooner. By default, autopilot removes no servers. */
static const char *vault_config(uint32_t id, uint64_t multiplier)
{
    struct short_text own = lab_address(id);
    return str("log_level = \"trace\"\n"
               "disable_mlock = true\n"
               "api_addr = \"http://%s:%d\"\n"
               "cluster_addr = \"https://%s:%d\"\n"
               "listener \"tcp\" {\n  address = \"%s:%d\"\n  tls_disable = true\n}\n"
               "storage \"raft\" {\n"
               "  path = \".\"\n"
               "  node_id = \"%s\"\n"
               "  performance_multiplier = %" PRIu64 "\n"
               "  autopilot_reconcile_interval = \"1s\"\n"
               "  autopilot_update_interval = \"1s\"\n"
               "}\n",
               own.text, VAULT_API_PORT, own.text, VAULT_CLUSTER_PORT, own.text, VAULT_API_PORT,
               hashicorp_server_id(id).text, multiplier);
}

/* Forks a helper that initialises and unseals the server, then executes Vault in this process, so
 * that Vault itself gets the signals and provides the exit status. */
static int exec_vault_and_unseal(void *context, uint32_t id)
{
    const struct deployment *deployment = context;
    const struct vault *vault = deployment->state;
    pid_t child = fork();
    if (child == 0) {
        signal(SIGPIPE, SIG_IGN);
        vault_set_up_and_unseal(vault->secrets, id, deployment->scenario->node_count);
        _exit(0);
    }
    if (child > 0)
        execl(deployment->server->path, deployment->server->path, "server", "-config=vault.hcl",
              (char *)NULL);
    printf("cannot start %s: %s\n", deployment->server->path, strerror(errno));
    return 1;
}

static bool map_shared_secrets(struct vault *vault, struct error *error)
{
    void *shared = mmap(NULL, sizeof *vault->secrets, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        return refuse(error, "cannot share memory between processes: %s", strerror(errno));
    vault->secrets = shared;
    return true;
}

static bool start_member(struct deployment *deployment, uint32_t id,
                         const struct node_options *options, struct error *error)
{
    struct vault *vault = deployment->state;
    vault->listens[id] = vault->settled[id] = false;
    const char *config = vault_config(id, hashicorp_timeout_multiplier(options));
    struct lab_process process = {.function = exec_vault_and_unseal, .context = deployment};
    return (vault->secrets || map_shared_secrets(vault, error)) &&
           program_write_file(lab_folder(deployment->lab, id), "vault.hcl", config, error) &&
           start_logged_member(deployment, id, process, error);
}

/* Starts a client that writes to the cubbyhole, the only secrets store that needs no mount. */
static bool start_client(struct deployment *deployment, uint32_t number, struct error *error)
{
    const struct vault *vault = deployment->state;
    /* The extra client after the scenario's clients sends test writes to new leaders, and must not
     * be forwarded. A new leader acts as a standby until it has set itself up. It would forward the
     * test write to the old leader, which may hang. */
    const char *headers = str(
        "X-Vault-Token: %s\r\n%s", vault->secrets ? vault->secrets->token : "",
        IF(number > deployment->scenario->client_count, "X-Vault-No-Request-Forwarding: true\r\n"));
    /* `numbered` gives concurrent writes different keys, because Vault locks a key while writing it
     * (sdk/physical/cache.go). Vault's library retries after a server error. */
    struct http_write write = {.method = "PUT",
                               .path = "/v1/cubbyhole/raftsim-",
                               .numbered = true,
                               .headers = headers,
                               .before = "{\"value\":\"",
                               .after = "\"}",
                               .port = VAULT_API_PORT,
                               .retries_errors = true};
    return http_client_start(deployment, number, &write, error);
}

/* ---- log lines ---- */

static uint32_t count_voters(const char *line)
{
    uint32_t count = 0;
    for (const char *at = line; (at = strstr(at, "{Suffrage:Voter ")) != NULL; at++)
        count++;
    return count;
}

/* Tracks Vault's start-up and its number of voters from a log line, and emits the line's Raft
 * events once the real Raft instance runs. */
static void read_log_line(struct deployment *deployment, uint32_t id, const char *line)
{
    struct vault *vault = deployment->state;
    vault->listens[id] |= strstr(line, "using larger timeouts for raft at startup") != NULL;
    vault->settled[id] |= strstr(line, "raft config to set lower timeouts") != NULL;
    if (strstr(line, "raft: updating configuration: "))
        vault->voters = count_voters(line);
    if (vault->listens[id])
        hashicorp_read_log_line(deployment, id, line);
    /* Count acquiring the HA lock as the leader's first commit, because the lock is a Raft log
     * entry. A client's write would succeed only later, after Vault's postUnseal. */
    if (strstr(line, "acquired lock, enabling active operation"))
        emit_logged_event(deployment, (struct record){.kind = RECORD_COMMITTED, .node = id});
    if (strstr(line, "core: failed to acquire lock"))
        emit_logged_event(deployment, (struct record){.kind = RECORD_LOCK_FAILED, .node = id});
}

/* Returns true once all servers are voters and use their configured timeouts. Both take time.
 * Autopilot adds a server as a non-voter, and promotes it later. Vault triples its timeouts
 * after an unseal, until one timeout has passed (SetupCluster in physical/raft). */
static bool is_cluster_ready(const struct deployment *deployment)
{
    const struct vault *vault = deployment->state;
    uint32_t count = deployment->scenario->node_count;
    bool warm = count == 1 || vault->voters == count;
    for (uint32_t id = 1; id <= count; id++)
        warm &= vault->settled[id];
    return warm;
}

static void close_deployment(struct deployment *deployment)
{
    struct vault *vault = deployment->state;
    if (vault->secrets)
        munmap(vault->secrets, sizeof *vault->secrets);
    logged_close(deployment);
}

const struct system system_vault = {
    .name = "vault",
    .help = "Vault 1.18 or later with integrated storage; PATH is the program or its folder",
    .state_size = sizeof(struct vault),
    .start_ns = 180 * NS_PER_S,
    .shows_grants = true,
    .find = find_vault,
    .accepts = vault_supports_options,
    .start_member = start_member,
    .start_client = start_client,
    .read = read_log_line,
    .is_warm = is_cluster_ready,
    .close = close_deployment,
};
