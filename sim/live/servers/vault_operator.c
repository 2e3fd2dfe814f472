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
    char answer[ANSWER_MAX]; /* to the latest request, with its head; "": the server gave none */
};

static void rest(int ms)
{
    poll(NULL, 0, ms);
}

/* `request` is a method and a path. True: the server answered with a success. */
static bool ask(struct session *session, const char *request, const char *body)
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

/* The same, but a failure is printed, and waited out. */
static bool order(struct session *session, const char *request, const char *body)
{
    if (ask(session, request, body))
        return true;
    const char *reason = strstr(session->answer, "\r\n\r\n");
    reason = reason ? reason + strlen("\r\n\r\n") : "no answer";
    dprintf(STDERR_FILENO, "raftsim: %s failed: %.*s\n", request, (int)strcspn(reason, "\n"),
            reason);
    rest(RETRY_MS);
    return false;
}

/* Copies the string that follows `before` in the answer. */
static void keep_secret(const struct session *session, const char *before, char *secret)
{
    const char *at = strstr(session->answer, before);
    at = at ? at + strlen(before) : "";
    snprintf(secret, VAULT_SECRET_SIZE, "%.*s", (int)strcspn(at, "\""), at);
}

static void initialise(struct session *session)
{
    while (!order(session, "PUT /v1/sys/init", "{\"secret_shares\":1,\"secret_threshold\":1}"))
        ;
    keep_secret(session, "\"keys\":[\"", session->secrets->key);
    keep_secret(session, "\"root_token\":\"", session->secrets->token);
}

/* Only a server that knows the active one lets another join, so all are asked in turn. */
static void join(struct session *session, uint32_t node_count)
{
    for (uint32_t peer = 1;; peer = peer % node_count + 1) {
        char body[VAULT_SECRET_SIZE];
        snprintf(body, sizeof body, "{\"leader_api_addr\":\"http://%s:%d\"}",
                 lab_address(peer).text, VAULT_API_PORT);
        if (peer != session->id && ask(session, "PUT /v1/sys/storage/raft/join", body))
            return;
        if (peer == node_count)
            rest(RETRY_MS);
    }
}

static bool unseal(struct session *session)
{
    char body[2 * VAULT_SECRET_SIZE];
    snprintf(body, sizeof body, "{\"key\":\"%s\"}", session->secrets->key);
    return order(session, "PUT /v1/sys/unseal", body);
}

/* Autopilot would let new servers wait 10 s for their vote, which only lengthens the warm-up. */
static void hasten_autopilot(struct session *session)
{
    while (!ask(session, "GET /v1/sys/health", "")) /* succeeds on the active server only */
        rest(RETRY_MS);
    while (!order(session, "PUT /v1/sys/storage/raft/autopilot/configuration",
                  "{\"server_stabilization_time\":\"1s\"}"))
        ;
}

void vault_operate(struct vault_secrets *secrets, uint32_t id, uint32_t node_count)
{
    struct session session = {.secrets = secrets, .id = id};
    bool founds = !*secrets->key;
    do {
        while (!ask(&session, "GET /v1/sys/init", ""))
            rest(LISTENS_MS);
        if (!*secrets->key)
            initialise(&session);
        else if (!strstr(session.answer, "\"initialized\":true"))
            join(&session, node_count);
    } while (!unseal(&session));
    if (founds)
        hasten_autopilot(&session);
}
