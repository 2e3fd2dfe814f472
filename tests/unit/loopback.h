/* Creates loopback sockets for the tests of live nodes. */
#ifndef TESTS_UNIT_LOOPBACK_H
#define TESTS_UNIT_LOOPBACK_H

#include <netinet/in.h>
#include <sys/socket.h>

#include "tests/unit/unit.h"

/* Returns a TCP socket that is bound to a free port of 127.0.0.1, and stores its address. The port
 * refuses connections until the caller listens on it. */
static inline int loopback_socket(struct sockaddr_in *address)
{
    int bound = socket(AF_INET, SOCK_STREAM, 0);
    *address =
        (struct sockaddr_in){.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    ck_assert_int_eq(bind(bound, (struct sockaddr *)address, sizeof *address), 0);
    ck_assert_int_eq(getsockname(bound, (struct sockaddr *)address, &(socklen_t){sizeof *address}),
                     0);
    return bound;
}

#endif
