#include "sim/live/servers/http_client.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <unistd.h>

#include "sim/base/paths.h"
#include "sim/base/stopwatch.h"

enum { HEAD_MAX = 4096, COMMAND_MAX = 256, IDLE_MAX = 8, WAIT_MAX_MS = 1000 };

#define PROBE_TIMEOUT_NS (2 * NS_PER_S)
/* A write that begins after the command "linger on" waits this long past its timeout for a
 * response. Only the first LINGERING_MAX connections wait this long. */
#define LINGER_NS (10 * NS_PER_S)
enum { LINGERING_MAX = HTTP_WRITES_MAX / 4 };

/* The state of a connection. SENDING includes connecting: a failed connect shows as an error of the
 * first send. DRAINING means that the status has been reported, but the rest of the response body
 * must still be read. */
enum phase { CLOSED, SENDING, WAITING, DRAINING, IDLE };

struct connection {
    enum phase phase;
    int socket;
    uint32_t node;
    uint64_t id, until_ns; /* the id and the deadline of the current write */
    bool lingers;          /* the write may outlast its deadline */
    struct text request, head;
    char path[64];      /* the path of an operator's request; empty for a write */
    size_t sent;        /* bytes of the request sent so far */
    uint64_t body_left; /* bytes of the response body still to read */
};

struct pool {
    const struct http_client *client;
    int input, output;
    bool lingers;              /* new writes linger */
    char command[COMMAND_MAX]; /* the input line read so far */
    size_t command_size;       /* COMMAND_MAX if the line is too long */
    struct connection connections[HTTP_WRITES_MAX];
    /* The buffer for reading HTTP responses and raftsim's commands. Commands arrive on a
     * message-based socket, so a smaller buffer could lose the end of a message. */
    char bytes[LAB_MESSAGE_MAX];
};

static void print_outcome(const struct pool *pool, const char *outcome, uint64_t id)
{
    dprintf(pool->output, "%s %" PRIu64 "\n", outcome, id);
}

static void close_connection(struct connection *connection)
{
    /* Close with a reset, so that the kernel does not keep resending an abandoned write. */
    struct linger at_once = {.l_onoff = 1};
    setsockopt(connection->socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    close(connection->socket);
    text_close(&connection->request);
    text_close(&connection->head);
    *connection = (struct connection){.phase = CLOSED};
}

/* Closes the connection. Prints `outcome` first if its request has not had an outcome yet. */
static void abandon_request(const struct pool *pool, struct connection *connection,
                            const char *outcome)
{
    if (connection->phase != DRAINING && connection->phase != IDLE)
        print_outcome(pool, outcome, connection->id);
    close_connection(connection);
}

static bool is_errno_transient(void)
{
    return errno == EAGAIN || errno == EINTR;
}

/* ---- requests ---- */

/* Appends a filler value of `bytes` bytes, at least one: the letter A repeated, or zero bytes
 * encoded in base64. */
static void add_filler_value(struct text *body, bool base64, uint64_t bytes)
{
    bytes = max_u64(bytes, 1);
    for (uint64_t i = base64 ? (4 * bytes + 2) / 3 : bytes; i > 0; i--)
        text_bytes(body, "A", 1);
    if (base64)
        text_bytes(body, "==", (3 - bytes % 3) % 3);
}

static void format_request(const struct http_client *client, const struct http_write *write,
                           struct connection *connection, uint64_t bytes)
{
    struct text body = {0};
    if (write->before)
        text_add(&body, "%s", write->before);
    if (write->after) {
        add_filler_value(&body, write->base64, bytes);
        text_add(&body, "%s", write->after);
    }
    text_add(&connection->request, "%s %s", write->method, write->path);
    if (write->numbered)
        text_add(&connection->request, "%" PRIu64, connection->id % HTTP_WRITES_MAX);
    text_add(&connection->request, " HTTP/1.1\r\nHost: %s:%u\r\n%sContent-Length: %zu\r\n\r\n%s",
             client->address(connection->node).text, (unsigned)write->port,
             write->headers ? write->headers : "", body.count, text_of(&body));
    connection->sent = 0;
    text_close(&body);
}

/* Writes as much of the request as the socket takes. On an error, abandons it as "refused" if
 * nothing was sent, otherwise as "unknown". */
static void send_request(const struct pool *pool, struct connection *connection)
{
    ssize_t count = write(connection->socket, connection->request.data + connection->sent,
                          connection->request.count - connection->sent);
    if (count < 0 && !is_errno_transient()) {
        abandon_request(pool, connection, connection->sent ? "unknown" : "refused");
        return;
    }
    connection->sent += count > 0 ? (size_t)count : 0;
    if (connection->sent == connection->request.count) {
        connection->phase = WAITING;
        text_close(&connection->request);
    }
}

static bool dial(const struct http_client *client, struct connection *connection, uint32_t node)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(client->write.port)};
    int on = 1, dialed = socket(AF_INET, SOCK_STREAM, 0);
    if (dialed < 0)
        return false;
    if (inet_pton(AF_INET, client->address(node).text, &address.sin_addr) != 1 ||
        fcntl(dialed, F_SETFL, O_NONBLOCK) != 0 ||
        setsockopt(dialed, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
        (connect(dialed, (struct sockaddr *)&address, sizeof address) && errno != EINPROGRESS)) {
        close(dialed);
        return false;
    }
    *connection = (struct connection){.phase = SENDING, .socket = dialed, .node = node};
    return true;
}

/* Returns an idle connection to the node, or a new one. Returns NULL if all slots are busy or the
 * dial failed. */
static struct connection *get_or_open_connection(struct pool *pool, uint32_t node)
{
    struct connection *spare = NULL;
    for (size_t i = 0; i < countof(pool->connections); i++) {
        struct connection *connection = &pool->connections[i];
        if (connection->phase == IDLE && connection->node == node)
            return connection;
        bool better = !spare || (spare->phase == IDLE && connection->phase == CLOSED);
        if ((connection->phase == CLOSED || connection->phase == IDLE) && better)
            spare = connection;
    }
    if (spare && spare->phase == IDLE)
        close_connection(spare);
    return spare && dial(pool->client, spare, node) ? spare : NULL;
}

/* Prepares an HTTP request to `node` with a value of `bytes` bytes, for the event loop to send.
 * Prints "refused" if the node or size is invalid or no connection is available. */
static void begin_write(struct pool *pool, const struct http_write *write, uint64_t id,
                        uint64_t node, uint64_t bytes)
{
    bool possible = node >= 1 && node <= pool->client->node_count && bytes <= HTTP_VALUE_MAX;
    struct connection *connection = possible ? get_or_open_connection(pool, (uint32_t)node) : NULL;
    if (!connection) {
        print_outcome(pool, "refused", id);
        return;
    }
    connection->id = id;
    connection->lingers = pool->lingers;
    connection->until_ns = wall_ns() + pool->client->timeout_ns;
    snprintf(connection->path, sizeof connection->path, "%s",
             write == &pool->client->write ? "" : write->path);
    format_request(pool->client, write, connection, bytes);
    connection->phase = SENDING;
}

/* ---- responses ---- */

/* Returns the value of the header that begins with `name`, or NULL. */
static const char *find_header(const char *head, const char *name)
{
    for (const char *line = head; (line = strstr(line, "\r\n")) != NULL;) {
        line += 2;
        if (strncasecmp(line, name, strlen(name)) == 0)
            return line + strlen(name) + strspn(line + strlen(name), " \t");
    }
    return NULL;
}

/* Returns true if the node has IDLE_MAX idle connections. The limit keeps a burst of writes from
 * leaving many open. */
static bool has_max_idle_connections(const struct pool *pool, uint32_t node)
{
    size_t count = 0;
    for (size_t i = 0; i < countof(pool->connections); i++)
        count += pool->connections[i].phase == IDLE && pool->connections[i].node == node;
    return count >= IDLE_MAX;
}

/* Discards `count` bytes of a response body. At its end, keeps or closes the connection. */
static void skip_body(const struct pool *pool, struct connection *connection, size_t count)
{
    if (count < connection->body_left)
        connection->body_left -= count;
    else if (count == connection->body_left && !has_max_idle_connections(pool, connection->node))
        connection->phase = IDLE;
    else
        close_connection(connection);
}

/* Prints the "denied" line for a refused request. The reason is the body's "message" if that
 * arrived with the headers, and otherwise the status line. */
static void print_denial(const struct pool *pool, const struct connection *connection,
                         const char *head, const char *body)
{
    static const char key[] = "\"message\":";
    const char *message = strstr(body, key);
    const char *why = message ? message + strlen(key) + strspn(message + strlen(key), " \"") : head;
    dprintf(pool->output, "denied %" PRIu32 " %s: %.*s\n", connection->node, connection->path,
            (int)strcspn(why, "\"\r\n"), why);
}

/* Adds `count` received bytes to the response's headers. Once the headers are complete, prints the
 * request's outcome: "ok" for status 200 or 204, otherwise a failure. The connection is reused only
 * if the body's length is known. */
static void read_response_head(const struct pool *pool, struct connection *connection, size_t count)
{
    text_bytes(&connection->head, pool->bytes, count);
    char *head = connection->head.data, *end = strstr(head, "\r\n\r\n");
    if (!end) {
        if (connection->head.count > HEAD_MAX)
            abandon_request(pool, connection, "unknown");
        return;
    }
    size_t body_count = connection->head.count - (size_t)(end + 4 - head);
    *end = '\0';
    bool empty = starts_with(head, "HTTP/1.1 204 ");
    const char *length = empty ? "0" : find_header(head, "Content-Length:"),
               *connection_header = find_header(head, "Connection:");
    bool keep = length && !(connection_header && !strncasecmp(connection_header, "close", 5));
    const char *failure = pool->client->write.retries_errors ? "refused" : "unknown";
    print_outcome(pool, empty || starts_with(head, "HTTP/1.1 200 ") ? "ok" : failure,
                  connection->id);
    if (*connection->path && !starts_with(head, "HTTP/1.1 2"))
        print_denial(pool, connection, head, end + 4);
    if (!keep) {
        close_connection(connection);
        return;
    }
    connection->body_left = strtoull(length, NULL, 10);
    connection->phase = DRAINING;
    text_close(&connection->head);
    skip_body(pool, connection, body_count);
}

static void receive_response(struct pool *pool, struct connection *connection)
{
    ssize_t count = read(connection->socket, pool->bytes, sizeof pool->bytes);
    if (count < 0 && is_errno_transient())
        return;
    if (count <= 0 || connection->phase == IDLE)
        abandon_request(pool, connection, "unknown");
    else if (connection->phase == DRAINING)
        skip_body(pool, connection, (size_t)count);
    else
        read_response_head(pool, connection, (size_t)count);
}

/* ---- commands from raftsim ---- */

/* Parses one space followed by a decimal number, and advances `*at` past both. */
static bool parse_space_and_number(const char **at, uint64_t *number)
{
    char *end;
    if ((*at)[0] != ' ' || (*at)[1] < '0' || (*at)[1] > '9')
        return false;
    errno = 0;
    *number = strtoull(*at, &end, 10);
    *at = end;
    return errno == 0;
}

/* Executes the command "post NODE PATH BODY", or returns false if the line has another form. The
 * outcome is printed with id 0, which no write uses. */
static bool run_post_command(struct pool *pool, char *line)
{
    uint64_t node;
    struct http_write post = {.method = "POST", .port = pool->client->write.port};
    const char *at = starts_with(line, "post") ? line + strlen("post") : "";
    char *gap = parse_space_and_number(&at, &node) && *at == ' ' ? strchr(at + 1, ' ') : NULL;
    if (!gap)
        return false;
    *gap = '\0';
    post.path = at + 1;
    post.before = gap + 1;
    begin_write(pool, &post, 0, node, 0);
    return true;
}

/* Sets whether new writes linger. The writes in flight stop lingering in either case. */
static void restart_lingering(struct pool *pool, bool lingers)
{
    pool->lingers = lingers;
    for (size_t i = 0; i < countof(pool->connections); i++)
        pool->connections[i].lingers = false;
}

/* Executes one command from raftsim: "write ID NODE BYTES", "linger on|off" or "post NODE PATH
 * BODY". */
static void handle_command_line(struct pool *pool, char *line)
{
    uint64_t id, node, bytes;
    const char *at = starts_with(line, "write") ? line + strlen("write") : "";
    if (parse_space_and_number(&at, &id) && parse_space_and_number(&at, &node) &&
        parse_space_and_number(&at, &bytes) && !*at)
        begin_write(pool, &pool->client->write, id, node, bytes);
    else if (starts_with(line, "linger "))
        restart_lingering(pool, strcmp(line, "linger on") == 0);
    else if (!run_post_command(pool, line))
        dprintf(pool->output, "ignored a line that is not \"write ID NODE BYTES\"\n");
}

/* Reads input and executes each complete line. Returns false at the end of the input. */
static bool read_commands(struct pool *pool)
{
    ssize_t count = read(pool->input, pool->bytes, sizeof pool->bytes);
    if (count <= 0)
        return count < 0 && is_errno_transient();
    for (ssize_t i = 0; i < count; i++) {
        if (pool->bytes[i] == '\n') {
            pool->command[pool->command_size < COMMAND_MAX ? pool->command_size : 0] = '\0';
            pool->command_size = 0;
            handle_command_line(pool, pool->command);
        } else if (pool->command_size < COMMAND_MAX) {
            pool->command[pool->command_size++] = pool->bytes[i];
        }
    }
    return true;
}

/* ---- the loop ---- */

/* Abandons the writes that have timed out. Returns the milliseconds until the next timeout. */
static int expire_writes(struct pool *pool)
{
    uint64_t now_ns = wall_ns(), wait_ns = WAIT_MAX_MS * NS_PER_MS;
    for (size_t i = 0; i < countof(pool->connections); i++) {
        struct connection *connection = &pool->connections[i];
        if (connection->phase == CLOSED || connection->phase == IDLE)
            continue;
        bool lingers = connection->lingers && connection->phase == WAITING && i < LINGERING_MAX;
        uint64_t until_ns = connection->until_ns + (lingers ? LINGER_NS : 0);
        if (until_ns <= now_ns)
            abandon_request(pool, connection, "unknown");
        else
            wait_ns = min_u64(wait_ns, until_ns - now_ns);
    }
    return (int)((wait_ns + NS_PER_MS - 1) / NS_PER_MS);
}

/* Runs one iteration of the event loop, and returns false to end it. Sockets are handled before new
 * commands, so that no write is sent on a connection that the server has already closed. */
static bool poll_once(struct pool *pool)
{
    struct pollfd polled[HTTP_WRITES_MAX + 1];
    struct connection *owners[HTTP_WRITES_MAX];
    int wait_ms = expire_writes(pool);
    nfds_t count = 0;
    for (size_t i = 0; i < countof(pool->connections); i++) {
        struct connection *connection = &pool->connections[i];
        if (connection->phase == CLOSED)
            continue;
        owners[count] = connection;
        polled[count++] = (struct pollfd){
            .fd = connection->socket, .events = connection->phase == SENDING ? POLLOUT : POLLIN};
    }
    polled[count] = (struct pollfd){.fd = pool->input, .events = POLLIN};
    if (poll(polled, count + 1, wait_ms) < 0)
        return is_errno_transient();
    for (nfds_t i = 0; i < count; i++) {
        if (polled[i].revents && owners[i]->phase == SENDING)
            send_request(pool, owners[i]);
        else if (polled[i].revents)
            receive_response(pool, owners[i]);
    }
    return !polled[count].revents || read_commands(pool);
}

int http_client_run(const struct http_client *client, int input, int output)
{
    struct pool *pool = allocate(1, sizeof *pool);
    pool->client = client;
    pool->input = input;
    pool->output = output;
    signal(SIGPIPE, SIG_IGN);
    dprintf(output, "ready\n");
    while (poll_once(pool))
        ;
    for (size_t i = 0; i < countof(pool->connections); i++)
        if (pool->connections[i].phase != CLOSED)
            close_connection(&pool->connections[i]);
    free(pool);
    return 0;
}

static int run_client_on_stdio(void *client, uint32_t host)
{
    (void)host;
    return http_client_run(client, STDIN_FILENO, STDOUT_FILENO);
}

bool http_client_start(struct deployment *deployment, uint32_t number,
                       const struct http_write *write, struct error *error)
{
    const struct scenario *scenario = deployment->scenario;
    struct http_client client = {
        .write = *write,
        .address = lab_address,
        .timeout_ns = number <= scenario->client_count ? scenario->clients[number - 1].timeout_ns
                                                       : PROBE_TIMEOUT_NS,
        .node_count = scenario->node_count,
    };
    struct lab_process process = {.function = run_client_on_stdio, .context = &client};
    return lab_start(deployment->lab, scenario->node_count + number, &process, error);
}

void http_client_post(struct deployment *deployment, uint32_t node, const char *path,
                      const char *body)
{
    const struct scenario *scenario = deployment->scenario;
    char command[COMMAND_MAX];
    int size = snprintf(command, sizeof command, "post %" PRIu32 " %s %s\n", node, path, body);
    must(size < COMMAND_MAX);
    lab_send(deployment->lab, scenario->node_count + scenario->client_count + 1, command,
             (size_t)size);
}

/* Returns true if the scenario's writes are small enough for the HTTP client. */
bool http_client_accepts(const struct scenario *scenario, const char **key, struct error *error)
{
    if (scenario->command_bytes_max <= HTTP_VALUE_MAX)
        return true;
    *key = "clients";
    return refuse(error, "a live client writes at most %s bytes at a time: use smaller commands",
                  short_count(HTTP_VALUE_MAX).text);
}
