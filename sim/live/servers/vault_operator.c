#include "sim/live/servers/vault_operator.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sim/base/paths.h"
#include "sim/live/lab/lab.h"

enum { LISTENS_MS = 10, RETRY_MS = 200, ANSWER_MAX = 8192 };

struct session {
    struct vault_secrets *secrets;
    uint32_t id;
    char answer[ANSWER_MAX]; /* the latest response, with its headers; empty if there was none */
};

static void sleep_ms(int ms)
{
    poll(NULL, 0, ms);
}

/* Sends a request, given as a method and a path, and stores the response. Returns true if its
 * status is 2xx. */
static bool send_request(struct session *session, const char *request, const char *body)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(VAULT_API_PORT)};
    int server = socket(AF_INET, SOCK_STREAM, 0);
    size_t size = 0;
    inet_pton(AF_INET, lab_address(session->id).text, &address.sin_addr);
    if (connect(server, (struct sockaddr *)&address, sizeof address) == 0) {
        dprintf(server, "%s HTTP/1.0\r\nX-Vault-Token: %s\r\nContent-Length: %zu\r\n\r\n%s",
                request, session->secrets->token, strlen(body), body);
        for (ssize_t count;
             (count = read(server, session->answer + size, ANSWER_MAX - 1 - size)) > 0;)
            size += (size_t)count;
    }
    close(server);
    session->answer[size] = '\0';
    return starts_with(session->answer, "HTTP/1.0 2");
}

/* Works like send_request, but after a failure it prints the error and sleeps for RETRY_MS. */
static bool send_or_back_off(struct session *session, const char *request, const char *body)
{
    if (send_request(session, request, body))
        return true;
    const char *reason = strstr(session->answer, "\r\n\r\n");
    reason = reason ? reason + strlen("\r\n\r\n") : "no answer";
    dprintf(STDERR_FILENO, "raftsim: %s failed: %.*s\n", request, (int)strcspn(reason, "\n"),
            reason);
    sleep_ms(RETRY_MS);
    return false;
}

/* Copies the string that follows `before` in the answer. */
static void copy_secret(const struct session *session, const char *before, char *secret)
{
    const char *at = strstr(session->answer, before);
    at = at ? at + strlen(before) : "";
    snprintf(secret, VAULT_SECRET_SIZE, "%.*s", (int)strcspn(at, "\""), at);
}

/* Initialises Vault, retrying until it succeeds, and stores the unseal key and the root token. */
static void initialise_cluster(struct session *session)
{
    while (!send_or_back_off(session, "PUT /v1/sys/init",
                             "{\"secret_shares\":1,\"secret_threshold\":1}"))
        ;
    copy_secret(session, "\"keys\":[\"", session->secrets->key);
    copy_secret(session, "\"root_token\":\"", session->secrets->token);
}

/* Joins the cluster, asking each peer in turn until one accepts: only a peer that knows the active
 * server can admit a new one. */
static void join_cluster(struct session *session, uint32_t node_count)
{
    for (uint32_t peer = 1;; peer = peer % node_count + 1) {
        char body[VAULT_SECRET_SIZE];
        snprintf(body, sizeof body, "{\"leader_api_addr\":\"http://%s:%d\"}",
                 lab_address(peer).text, VAULT_API_PORT);
        if (peer != session->id && send_request(session, "PUT /v1/sys/storage/raft/join", body))
            return;
        if (peer == node_count)
            sleep_ms(RETRY_MS);
    }
}

static bool unseal(struct session *session)
{
    char body[2 * VAULT_SECRET_SIZE];
    snprintf(body, sizeof body, "{\"key\":\"%s\"}", session->secrets->key);
    return send_or_back_off(session, "PUT /v1/sys/unseal", body);
}

/* Shortens autopilot's stabilization time. By default new servers wait 10 s to become voters, which
 * only lengthens the warm-up. */
static void speed_up_autopilot(struct session *session)
{
    while (
        !send_request(session, "GET /v1/sys/health", "")) /* succeeds on the active server only */
        sleep_ms(RETRY_MS);
    while (!send_or_back_off(session, "PUT /v1/sys/storage/raft/autopilot/configuration",
                             "{\"server_stabilization_time\":\"1s\"}"))
        ;
}

void vault_set_up_and_unseal(struct vault_secrets *secrets, uint32_t id, uint32_t node_count)
{
    struct session session = {.secrets = secrets, .id = id};
    bool is_first_server = !*secrets->key;
    do {
        while (!send_request(&session, "GET /v1/sys/init", ""))
            sleep_ms(LISTENS_MS);
        if (!*secrets->key)
            initialise_cluster(&session);
        else if (!strstr(session.answer, "\"initialized\":true"))
            join_cluster(&session, node_count);
    } while (!unseal(&session));
    if (is_first_server)
        speed_up_autopilot(&session);
}
