#include "sim/live/member/io/tls.h"

#include <inttypes.h>
#include <openssl/err.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct authority {
    EVP_PKEY *key;
    X509 *certificate;
};

struct credentials {
    SSL_CTX *context;
};

struct tls {
    SSL *ssl;
    uint32_t peer;
};

/* A certificate's common name is this prefix followed by the node's id. */
static const char node_prefix[] = "node ";

void tls_reseed(void)
{
    must(RAND_poll() == 1);
}

/* ---- certificates ---- */

static EVP_PKEY *key_new(void)
{
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    must(key != NULL);
    return key;
}

/* Returns an unsigned certificate. It is valid from yesterday, in case the machine's date is set
 * back. */
static X509 *certificate_new(const char *name, EVP_PKEY *key, const char *constraints)
{
    const long day_s = 86400;
    uint64_t serial;
    X509 *certificate = X509_new();
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, NID_basic_constraints, constraints);
    must(certificate && extension && RAND_bytes((unsigned char *)&serial, sizeof serial) == 1);
    must(X509_set_version(certificate, X509_VERSION_3) &&
         ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial) &&
         X509_gmtime_adj(X509_getm_notBefore(certificate), -day_s) &&
         X509_gmtime_adj(X509_getm_notAfter(certificate), 365 * day_s) &&
         X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC,
                                    (const unsigned char *)name, -1, -1, 0) &&
         X509_set_pubkey(certificate, key) && X509_add_ext(certificate, extension, -1));
    X509_EXTENSION_free(extension);
    return certificate;
}

static void sign_certificate(X509 *certificate, const struct authority *issuer)
{
    must(X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate)) &&
         X509_sign(certificate, issuer->key, EVP_sha256()) > 0);
}

struct authority *authority_new(void)
{
    struct authority *authority = allocate(1, sizeof *authority);
    authority->key = key_new();
    authority->certificate = certificate_new("raftsim", authority->key, "critical,CA:TRUE");
    sign_certificate(authority->certificate, authority);
    return authority;
}

void authority_free(struct authority *authority)
{
    X509_free(authority->certificate);
    EVP_PKEY_free(authority->key);
    free(authority);
}

struct credentials *credentials_new(uint32_t id, const struct authority *issuer,
                                    const struct authority *trusted)
{
    char name[32];
    snprintf(name, sizeof name, "%s%" PRIu32, node_prefix, id);
    EVP_PKEY *key = key_new();
    X509 *certificate = certificate_new(name, key, "critical,CA:FALSE");
    sign_certificate(certificate, issuer);
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    must(context && SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) &&
         SSL_CTX_use_certificate(context, certificate) && SSL_CTX_use_PrivateKey(context, key) &&
         X509_STORE_add_cert(SSL_CTX_get_cert_store(context), trusted->certificate) &&
         SSL_CTX_set_num_tickets(context, 0));
    /* Offer only fast key exchanges. Some systems prefer P-384, whose slow handshakes would delay
     * elections. */
    must(SSL_CTX_set1_groups_list(context, (char[]){"X25519:P-256"}));
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
    SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN); /* the peer already has the CA certificate */
    X509_free(certificate);
    EVP_PKEY_free(key);
    struct credentials *credentials = allocate(1, sizeof *credentials);
    credentials->context = context;
    return credentials;
}

void credentials_free(struct credentials *credentials)
{
    if (credentials)
        SSL_CTX_free(credentials->context);
    free(credentials);
}

/* Returns the node id in the certificate's common name, or 0 if there is none. */
static uint32_t certificate_node_id(const X509 *certificate)
{
    char name[32], *end;
    if (X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName, name,
                                  sizeof name) < 0 ||
        strncmp(name, node_prefix, strlen(node_prefix)) != 0)
        return 0;
    unsigned long long id = strtoull(name + strlen(node_prefix), &end, 10);
    return *end == '\0' && id <= UINT32_MAX ? (uint32_t)id : 0;
}

/* ---- connections ---- */

struct tls *tls_new(const struct credentials *credentials, bool dials)
{
    struct tls *tls = allocate(1, sizeof *tls);
    BIO *in = BIO_new(BIO_s_mem()), *out = BIO_new(BIO_s_mem());
    tls->ssl = SSL_new(credentials->context);
    must(tls->ssl && in && out);
    SSL_set_bio(tls->ssl, in, out);
    if (dials)
        SSL_connect(tls->ssl);
    else
        SSL_set_accept_state(tls->ssl);
    return tls;
}

void tls_delete(struct tls *tls)
{
    SSL_free(tls->ssl);
    free(tls);
}

static enum tls_status last_error_status(void)
{
    switch (ERR_GET_REASON(ERR_peek_last_error())) {
    case SSL_R_CERTIFICATE_VERIFY_FAILED:
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    case SSL_R_TLSV1_ALERT_DECRYPT_ERROR: /* signed by another authority of the same name */
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
        return TLS_BAD_CERTIFICATE;
    default:
        return TLS_BROKEN;
    }
}

enum tls_status tls_receive(struct tls *tls, const void *bytes, size_t size, struct bytes *plain)
{
    unsigned char block[16384];
    size_t count;
    /* All connections of a thread share one queue of errors. */
    ERR_clear_error();
    must(BIO_write_ex(SSL_get_rbio(tls->ssl), bytes, size, &count) && count == size);
    while (SSL_read_ex(tls->ssl, block, sizeof block, &count)) /* also runs the handshake */
        bytes_add(plain, block, count);
    if (SSL_get_error(tls->ssl, 0) != SSL_ERROR_WANT_READ)
        return last_error_status();
    if (tls->peer || !SSL_is_init_finished(tls->ssl))
        return TLS_GOOD;
    tls->peer = certificate_node_id(SSL_get0_peer_certificate(tls->ssl));
    return tls->peer ? TLS_GOOD : TLS_BAD_CERTIFICATE;
}

uint32_t tls_peer(const struct tls *tls)
{
    return tls->peer;
}

void tls_send(struct tls *tls, const void *plain, size_t size)
{
    size_t count;
    must(SSL_write_ex(tls->ssl, plain, size, &count) && count == size);
}

size_t tls_output_size(const struct tls *tls)
{
    return BIO_ctrl_pending(SSL_get_wbio(tls->ssl));
}

void tls_take_output(struct tls *tls, void *into, size_t size)
{
    size_t count;
    must(BIO_read_ex(SSL_get_wbio(tls->ssl), into, size, &count) && count == size);
}
