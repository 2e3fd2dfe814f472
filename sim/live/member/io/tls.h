/* Mutual TLS 1.3 as a filter on bytes; it touches no socket and no file. */
#ifndef SIM_LIVE_MEMBER_IO_TLS_H
#define SIM_LIVE_MEMBER_IO_TLS_H

#include "sim/base/workers.h"

struct authority;   /* signs certificates */
struct credentials; /* a node's key and certificate, and the one authority that it trusts */
struct tls;         /* one end of a connection */

/* Call it first in a forked process. OpenSSL notices a fork only by a new process id, and in
 * another PID namespace the id may be the same: parent and child would draw the same keys. */
void tls_reseed(void);

struct authority *authority_new(void);
void authority_free(struct authority *authority);

/* They stay valid after the authorities are freed. */
struct credentials *credentials_new(uint32_t id, const struct authority *issuer,
                                    const struct authority *trusted);
void credentials_free(struct credentials *credentials);

enum tls_status {
    TLS_GOOD,
    TLS_BAD_CERTIFICATE, /* one end refused the other's */
    TLS_BROKEN,
};

/* The end that dials has its first bytes to send at once. */
struct tls *tls_new(const struct credentials *credentials, bool dials);
void tls_free(struct tls *tls);

/* Takes bytes from the network, and appends what they decrypt to. */
enum tls_status tls_receive(struct tls *tls, const void *bytes, size_t size, struct bytes *plain);
/* The node that the other end's certificate names; 0 until the handshake is done. */
uint32_t tls_peer(const struct tls *tls);
/* Only after the handshake, and while the status is good. */
void tls_send(struct tls *tls, const void *plain, size_t size);

/* Any call above may leave bytes for the network: a handshake, data, or the alert that says why
 * the connection fails. tls_output moves `size` of them to `into`. */
size_t tls_output_size(const struct tls *tls);
void tls_output(struct tls *tls, void *into, size_t size);

#endif
