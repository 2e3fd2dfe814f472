/* A client for servers that accept writes over HTTP/1.1. raftsim controls the client with one
 * command per line of input. "write ID NODE BYTES" sends a write to that node, and the client later
 * prints the outcome, such as "ok ID" (system.h lists all outcomes). Many writes can be in flight,
 * and connections are reused.
 *
 * After the command "linger on", new writes wait up to 10 s past their timeout for a response.
 * "linger off" ends that mode. Both commands give earlier writes their normal timeout back. */
#ifndef SIM_LIVE_SERVERS_HTTP_CLIENT_H
#define SIM_LIVE_SERVERS_HTTP_CLIENT_H

#include "sim/live/servers/system.h"

/* A write beyond these limits is refused. */
enum { HTTP_WRITES_MAX = 512, HTTP_VALUE_MAX = 1 << 20 };

/* A request that writes one value. Only the statuses 200 and 204 are a success. */
struct http_write {
    const char *method, *path;
    const char *headers;        /* extra headers, each with its line ending; or NULL */
    const char *before, *after; /* the body's text around the value; NULL for no body */
    bool base64;                /* encode the value in base64 */
    bool numbered; /* the path ends in a number that differs between concurrent writes */
    uint16_t port;
    bool retries_errors; /* report other statuses as "refused", so that the write may be retried */
};

struct http_client {
    struct http_write write;
    struct short_text (*address)(uint32_t node); /* returns a node's IPv4 address */
    uint64_t timeout_ns;                         /* the timeout of each write */
    uint32_t node_count;
};

/* Prints "ready", then turns the commands on `input` into HTTP requests until the input ends, and
 * prints their outcomes to `output`. Returns an exit status. */
int http_client_run(const struct http_client *client, int input, int output);

/* Starts a process that runs client `number` (from 1) in the cluster's private network. `write` is
 * the template for its requests. */
bool http_client_start(struct deployment *deployment, uint32_t number,
                       const struct http_write *write, struct error *error);
/* Sends an administrative POST request, such as a membership change, to the node. The request goes
 * through the extra client that raftsim runs besides the scenario's clients. `path` must not
 * contain spaces. */
void http_client_post(struct deployment *deployment, uint32_t node, const char *path,
                      const char *body);
bool http_client_accepts(const struct scenario *scenario, const char **key, struct error *error);

#endif
