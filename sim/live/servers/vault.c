/* Vault with integrated storage. A cluster cannot start cold: the first server is initialised and
 * leads alone, and the others join it. All that is part of the warm-up. */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS; NOLINT */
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
    struct vault_secrets *secrets; /* shared with the operators' processes */
    /* Of each member's present process: */
    bool listens[LAB_HOSTS_MAX + 1]; /* to peers. Before, it runs a Raft only to initialise */
    bool settled[LAB_HOSTS_MAX + 1]; /* its timeouts are the configured ones */
    uint32_t voters;                 /* in the latest configuration */
};

static bool find(struct server *server, const char *path, struct error *error)
{
    struct version version;
    if (!program_find(server->path, sizeof server->path, "vault", path, error) ||
        !program_version(server->path, "version", "Vault v", &version, error))
        return false;
    snprintf(server->version, sizeof server->version, "%s", version.text);
    snprintf(server->preset, sizeof server->preset, "vault");
    return !version_is_before(&version, 1, 18) ||
           refuse(error, "%s is Vault %s: use 1.18 or later, which has pre-vote", server->path,
                  version.text);
}

/* ---- settings ---- */

static bool accepts(const struct server *server, const struct scenario *scenario,
                    const struct node_options *options, const char **key, struct error *error)
{
    struct node_options possible = hashicorp_nearest(server, options);
    *key = option_that_differs(options, &possible);
    if (*key)
        return refuse_impossible(server, *key,
                                 "election_timeout, candidate_timeout and quorum_timeout, scaled "
                                 "together by a performance_multiplier of 1 to 10",
                                 error);
    return hashicorp_accepts(server, scenario, key, error);
}

/* Only the level "trace" shows when a server's timeouts have settled. Autopilot looks more often
 * than every 10 s, so that it soon promotes new servers; by default it removes none. */
static void add_config(struct text *config, uint32_t id, uint64_t multiplier)
{
    struct short_text own = lab_address(id);
    text_add(config,
             "log_level = \"trace\"\n"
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

/* The process becomes the server, so that it gets the signals and gives the exit status. */
static int run_with_operator(void *context, uint32_t id)
{
    const struct deployment *deployment = context;
    const struct vault *vault = deployment->state;
    pid_t child = fork();
    if (child == 0) {
        signal(SIGPIPE, SIG_IGN);
        vault_operate(vault->secrets, id, deployment->scenario->node_count);
        _exit(0);
    }
    if (child > 0)
        execl(deployment->server->path, deployment->server->path, "server", "-config=vault.hcl",
              (char *)NULL);
    printf("cannot start %s: %s\n", deployment->server->path, strerror(errno));
    return 1;
}

static bool share_secrets(struct vault *vault, struct error *error)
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
    struct text config = {0};
    vault->listens[id] = vault->settled[id] = false;
    add_config(&config, id, hashicorp_multiplier(options));
    bool started =
        (vault->secrets || share_secrets(vault, error)) &&
        program_write_file(lab_folder(deployment->lab, id), "vault.hcl", text_of(&config), error) &&
        logged_start(deployment, id,
                     (struct lab_process){.function = run_with_operator, .context = deployment},
                     error);
    text_close(&config);
    return started;
}

/* The cubbyhole is the one store of secrets that needs no mount. A new leader is a standby until it
 * has set itself up, and must not forward the probe to the former one, which may hang. Vault locks
 * a key while it writes it (sdk/physical/cache.go), so writes to a single key would wait for each
 * other. */
static bool start_client(struct deployment *deployment, uint32_t number, struct error *error)
{
    const struct vault *vault = deployment->state;
    struct text headers = {0};
    text_add(&headers, "X-Vault-Token: %s\r\n", vault->secrets ? vault->secrets->token : "");
    if (number > deployment->scenario->client_count)
        text_add(&headers, "X-Vault-No-Request-Forwarding: true\r\n");
    struct http_write write = {.method = "PUT",
                               .path = "/v1/cubbyhole/raftsim-",
                               .numbered = true,
                               .headers = text_of(&headers),
                               .before = "{\"value\":\"",
                               .after = "\"}",
                               .port = VAULT_API_PORT};
    bool started = http_client_start(deployment, number, &write, error);
    text_close(&headers);
    return started;
}

/* ---- lines ---- */

static uint32_t count_voters(const char *line)
{
    uint32_t count = 0;
    for (const char *at = line; (at = strstr(at, "{Suffrage:Voter ")) != NULL; at++)
        count++;
    return count;
}

static void read_line(struct deployment *deployment, uint32_t id, const char *line)
{
    struct vault *vault = deployment->state;
    vault->listens[id] |= strstr(line, "using larger timeouts for raft at startup") != NULL;
    vault->settled[id] |= strstr(line, "raft config to set lower timeouts") != NULL;
    if (strstr(line, "raft: updating configuration: "))
        vault->voters = count_voters(line);
    if (vault->listens[id])
        hashicorp_read(deployment, id, line);
    /* The lock is an entry of the log. A write would show the commit only after postUnseal. */
    if (strstr(line, "acquired lock, enabling active operation"))
        logged_tell(deployment, (struct record){.kind = RECORD_COMMITTED, .node = id});
}

/* Autopilot adds a server as a non-voter and promotes it later. And after an unseal, a server's
 * timeouts are three times as long until one of them has passed (SetupCluster in physical/raft). */
static bool is_warm(const struct deployment *deployment)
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
    .find = find,
    .accepts = accepts,
    .start_member = start_member,
    .start_client = start_client,
    .read = read_line,
    .is_warm = is_warm,
    .close = close_deployment,
};
