/* Mutual TLS 1.3 on memory buffers. The caller does all socket I/O. */
#ifndef SIM_LIVE_MEMBER_IO_TLS_H
#define SIM_LIVE_MEMBER_IO_TLS_H

#include "sim/base/workers.h"

struct authority;   /* signs certificates */
struct credentials; /* a node's key and certificate, and the one authority that it trusts */
struct tls;         /* one end of a connection */

/* Call this first in a forked process. OpenSSL detects a fork only by a changed process id, but a
 * child in a new PID namespace may have the same id as its parent. Without reseeding, both would
 * then generate the same keys. */
void tls_reseed(void);

struct authority *authority_new(void);
void authority_free(struct authority *authority);

/* Creates a key and a certificate for node `id`. They stay valid after the authorities are
 * freed. */
struct credentials *credentials_new(uint32_t id, const struct authority *issuer,
                                    const struct authority *trusted);
void credentials_free(struct credentials *credentials);

enum tls_status {
    TLS_GOOD,
    TLS_BAD_CERTIFICATE, /* one end refused the other's certificate */
    TLS_BROKEN,
};

/* Creates one end of a connection. If `dials` is true, this end is the TLS client, and its first
 * handshake bytes are ready to send at once. */
struct tls *tls_new(const struct credentials *credentials, bool dials);
void tls_delete(struct tls *tls);

/* Processes bytes from the network, and appends the decrypted data to `plain`. */
enum tls_status tls_receive(struct tls *tls, const void *bytes, size_t size, struct bytes *plain);
/* Returns the node that the other end's certificate names, or 0 until the handshake is done. */
uint32_t tls_peer(const struct tls *tls);
/* Encrypts data for sending; tls_take_output fetches the result. Call it only after the handshake,
 * and while the status is TLS_GOOD. */
void tls_send(struct tls *tls, const void *plain, size_t size);

/* Any call above may leave bytes for the network: a handshake, data, or the alert that says why the
 * connection fails. tls_take_output moves `size` of those bytes to `into`. */
size_t tls_output_size(const struct tls *tls);
void tls_take_output(struct tls *tls, void *into, size_t size);

#endif
