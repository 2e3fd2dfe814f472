/* Tests the HTTP client that writes to etcd and Nomad. The client runs in a child process, and the
 * test acts as its server on loopback. */
#include <arpa/inet.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/live/servers/http_client.h"
#include "tests/unit/unit.h"

#define FOR_EVER_NS (1000 * NS_PER_S)
#define OK "HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\n{}"

enum write_style { PLAIN, BASE64, RETRIED };

struct mock {
    int listener, commands; /* the mock server's socket; the client's input and output */
    pid_t client;
};

/* Returns "127.0.0.1" for every node. */
static struct short_text loopback_address(uint32_t node)
{
    (void)node;
    return (struct short_text){"127.0.0.1"};
}

static void send_text(int to, const char *text)
{
    ck_assert_int_eq(send(to, text, strlen(text), MSG_NOSIGNAL), (ssize_t)strlen(text));
}

/* Reads from `from` up to and including the string `end`. The caller must close the returned
 * text. */
static struct text read_until(int from, const char *end)
{
    struct text text = {0};
    size_t size = strlen(end);
    while (text.count < size || strcmp(text_of(&text) + text.count - size, end) != 0) {
        char byte;
        assert_quietly(read(from, &byte, 1) == 1);
        text_bytes(&text, &byte, 1);
    }
    return text;
}

static void expect_client_line(const struct mock *mock, const char *line)
{
    struct text got = read_until(mock->commands, "\n");
    ck_assert_str_eq(got.data, line);
    text_close(&got);
}

/* Reads one HTTP request, whose body ends with ">". Checks that the request is a POST to /put and
 * ends with `ending`. */
static void expect_request(int connection, const char *ending)
{
    struct text got = read_until(connection, ">");
    ck_assert_uint_ge(got.count, strlen(ending));
    ck_assert_str_eq(got.data + got.count - strlen(ending), ending);
    ck_assert_ptr_eq(strstr(got.data, "POST /put HTTP/1.1\r\nHost: 127.0.0.1:"), got.data);
    text_close(&got);
}

/* Accepts a connection, checks that its first request ends with `ending`, and returns the
 * socket. */
static int accept_request(const struct mock *mock, const char *ending)
{
    int connection = accept(mock->listener, NULL, NULL);
    ck_assert_int_ge(connection, 0);
    expect_request(connection, ending);
    return connection;
}

/* Checks that the next read finds the connection closed or failed, then closes this end too. */
static void expect_peer_closed(int connection)
{
    char byte;
    ck_assert_int_le(read(connection, &byte, 1), 0);
    close(connection);
}

/* Starts the client and a mock server. The server's port is always bound, but refuses connections
 * unless `listens` is true. */
static struct mock start_client_and_mock_server(uint64_t timeout_ns, enum write_style style,
                                                bool listens)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(0x7f000001)};
    socklen_t size = sizeof address;
    int ends[2], listener = socket(AF_INET, SOCK_STREAM, 0);
    ck_assert(listener >= 0 && bind(listener, (struct sockaddr *)&address, size) == 0);
    ck_assert(getsockname(listener, (struct sockaddr *)&address, &size) == 0);
    ck_assert(!listens || listen(listener, 16) == 0);
    ck_assert(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
    struct http_client client = {
        .write = {"POST", "/put", NULL, "<", ">", style == BASE64, false, ntohs(address.sin_port),
                  style == RETRIED},
        .address = loopback_address,
        .timeout_ns = timeout_ns,
        .node_count = 3,
    };
    struct mock mock = {.listener = listener, .commands = ends[0], .client = fork()};
    if (mock.client == 0) {
        close(ends[0]);
        _exit(http_client_run(&client, ends[1], ends[1]));
    }
    ck_assert_int_gt(mock.client, 0);
    close(ends[1]);
    expect_client_line(&mock, "ready\n");
    return mock;
}

/* Closes the client's input, and checks that the client exits without further output. */
static void stop_client_and_mock_server(const struct mock *mock)
{
    int status = -1;
    shutdown(mock->commands, SHUT_WR);
    expect_peer_closed(mock->commands);
    ck_assert(waitpid(mock->client, &status, 0) == mock->client && status == 0);
    close(mock->listener);
}

TEST(writes_run_concurrently_and_are_answered_in_any_order)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    send_text(mock.commands, "write 1 1 3\nwri");
    int first = accept_request(&mock, "Content-Length: 5\r\n\r\n<AAA>");
    send_text(mock.commands, "te 2 1 0\n");
    int second = accept_request(&mock, "<A>");
    send_text(second, OK);
    expect_client_line(&mock, "ok 2\n");
    send_text(first, "HTTP/1.1 200 OK\r\nContent-");
    send_text(first, "Length: 0\r\n\r\n");
    expect_client_line(&mock, "ok 1\n");
    stop_client_and_mock_server(&mock);
    expect_peer_closed(first);
    expect_peer_closed(second);
}

TEST(a_lingering_client_reports_replies_after_its_timeout)
{
    struct mock mock = start_client_and_mock_server(300 * NS_PER_MS, PLAIN, true);
    send_text(mock.commands, "linger on\nwrite 1 1 1\n");
    int first = accept_request(&mock, "<A>");
    send_text(mock.commands, "write 2 1 1\n");
    int second = accept_request(&mock, "<A>");
    poll(NULL, 0, 400);
    send_text(first, OK);
    expect_client_line(&mock, "ok 1\n");
    send_text(mock.commands, "linger off\n");
    expect_client_line(&mock, "unknown 2\n");
    stop_client_and_mock_server(&mock);
    expect_peer_closed(first);
    expect_peer_closed(second);
}

TEST(writes_from_before_the_latest_linger_command_end_at_their_timeout)
{
    struct mock mock = start_client_and_mock_server(300 * NS_PER_MS, PLAIN, true);
    send_text(mock.commands, "write 1 1 1\nlinger on\nwrite 2 1 1\nlinger on\nwrite 3 1 1\n");
    int connections[3];
    for (size_t i = 0; i < countof(connections); i++)
        connections[i] = accept_request(&mock, "<A>");
    expect_client_line(&mock, "unknown 1\n");
    expect_client_line(&mock, "unknown 2\n");
    poll(NULL, 0, 100);
    send_text(connections[2], OK);
    expect_client_line(&mock, "ok 3\n");
    stop_client_and_mock_server(&mock);
    for (size_t i = 0; i < countof(connections); i++)
        expect_peer_closed(connections[i]);
}

TEST(a_connection_is_kept_for_the_next_write_to_its_node)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, BASE64, true);
    send_text(mock.commands, "write 1 1 1\n");
    int connection = accept_request(&mock, "<AA==>");
    send_text(connection, "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 4\r\n\r\nbusy");
    expect_client_line(&mock, "unknown 1\n");
    send_text(mock.commands, "write 2 2 5\n");
    int other = accept_request(&mock, "<AAAAAAA=>");
    send_text(mock.commands, "write 3 1 3\n");
    expect_request(connection, "<AAAA>");
    send_text(connection, OK);
    expect_client_line(&mock, "ok 3\n");
    stop_client_and_mock_server(&mock);
    expect_peer_closed(connection);
    expect_peer_closed(other);
}

TEST(an_error_status_is_a_refusal_if_the_library_retries_it)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, RETRIED, true);
    send_text(mock.commands, "write 1 1 1\n");
    int connection = accept_request(&mock, "<A>");
    send_text(connection, "HTTP/1.1 503 Service Unavailable\r\n\r\n");
    expect_client_line(&mock, "refused 1\n");
    stop_client_and_mock_server(&mock);
    expect_peer_closed(connection);
}

TEST(a_connection_that_cannot_be_reused_is_closed)
{
    static const struct {
        const char *response, *answer;
    } rows[] = {
        {"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", "ok 7\n"},
        {"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n", "ok 7\n"},
        {OK "more than was announced", "ok 7\n"},
        {"SSH-2.0\r\n\r\n", "unknown 7\n"},
    };
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    for (size_t i = 0; i < countof(rows); i++) {
        send_text(mock.commands, "write 7 1 0\n");
        int connection = accept_request(&mock, "<A>");
        send_text(connection, rows[i].response);
        expect_client_line(&mock, rows[i].answer);
        expect_peer_closed(connection);
    }
    stop_client_and_mock_server(&mock);
}

TEST(a_write_that_was_sent_but_not_answered_has_an_unknown_outcome)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    send_text(mock.commands, "write 1 1 0\n");
    close(accept_request(&mock, "<A>"));
    expect_client_line(&mock, "unknown 1\n");
    send_text(mock.commands, "write 2 1 0\n");
    int endless = accept_request(&mock, "<A>");
    char head[5000] = "HTTP/1.1 200 ";
    memset(head + strlen(head), 'x', sizeof head - strlen(head) - 1);
    send_text(endless, head);
    expect_client_line(&mock, "unknown 2\n");
    expect_peer_closed(endless);
    stop_client_and_mock_server(&mock);
}

TEST(a_write_is_given_up_after_the_timeout)
{
    struct mock mock = start_client_and_mock_server(20 * NS_PER_MS, PLAIN, true);
    send_text(mock.commands, "write 1 1 0\n");
    expect_client_line(&mock, "unknown 1\n");
    stop_client_and_mock_server(&mock);
}

TEST(a_large_value_arrives_whole)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    send_text(mock.commands, "write 1 1 1048576\n");
    int connection = accept(mock.listener, NULL, NULL);
    struct text head = read_until(connection, "\r\n\r\n");
    ck_assert_ptr_nonnull(strstr(head.data, "Content-Length: 1048578\r\n"));
    char *body = allocate(HTTP_VALUE_MAX + 3, 1);
    ck_assert_int_eq(recv(connection, body, HTTP_VALUE_MAX + 2, MSG_WAITALL), HTTP_VALUE_MAX + 2);
    ck_assert_str_eq(body + 1 + strspn(body + 1, "A"), ">");
    send_text(connection, OK);
    expect_client_line(&mock, "ok 1\n");
    free(body);
    text_close(&head);
    stop_client_and_mock_server(&mock);
    expect_peer_closed(connection);
}

TEST(a_write_that_was_never_sent_is_refused)
{
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, false);
    send_text(mock.commands, "write 1 1 0\n");
    expect_client_line(&mock, "refused 1\n");
    stop_client_and_mock_server(&mock);

    mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    send_text(mock.commands, "write 2 4 0\nwrite 3 1 1048577\n");
    expect_client_line(&mock, "refused 2\n");
    expect_client_line(&mock, "refused 3\n");
    struct text commands = {0};
    for (int i = 0; i < HTTP_WRITES_MAX; i++)
        text_add(&commands, "write 4 1 0\n");
    send_text(mock.commands, commands.data);
    send_text(mock.commands, "write 5 1 0\n");
    struct text answer = read_until(mock.commands, " 5\n");
    ck_assert_ptr_nonnull(strstr(answer.data, "refused 5\n"));
    text_close(&answer);
    text_close(&commands);
    stop_client_and_mock_server(&mock);
}

TEST(an_invalid_input_line_is_ignored_with_a_warning)
{
    char endless[300] = "write 1 1 ";
    memset(endless + strlen(endless), '0', sizeof endless - strlen(endless) - 1);
    const char *lines[] = {"", "read 1 1 0", "write 1 1", "write 1 -1 0", "write 1 1 0 0", endless};
    struct mock mock = start_client_and_mock_server(FOR_EVER_NS, PLAIN, true);
    for (size_t i = 0; i < countof(lines); i++) {
        send_text(mock.commands, lines[i]);
        send_text(mock.commands, "\n");
        expect_client_line(&mock, "ignored a line that is not \"write ID NODE BYTES\"\n");
    }
    stop_client_and_mock_server(&mock);
}
