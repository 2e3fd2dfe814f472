#include "sim/logs/reason.h"

#include <string.h>

/* Error phrases and their meanings. The first match wins, so a DNS lookup that times out counts as
 * REASON_NAME, not as a timeout. */
static const struct known_error {
    const char *text;
    enum reason reason;
} errors[] = {
    {"no such host", REASON_NAME},
    {"failure in name resolution", REASON_NAME},
    {"Name or service not known", REASON_NAME},
    {"tcp: lookup ", REASON_NAME},
    {"lookup ", REASON_NAME},
    {"UnknownHost", REASON_NAME},
    {"UnresolvedAddress", REASON_NAME},
    {"cluster ID mismatch", REASON_CLUSTER},
    {"cluster id mismatch", REASON_CLUSTER},
    {"InconsistentClusterId", REASON_CLUSTER},
    {"INCONSISTENT_CLUSTER_ID", REASON_CLUSTER},
    {"permanently removed", REASON_STRANGER},
    {"member count is unequal", REASON_STRANGER},
    {"unmatched member while checking", REASON_STRANGER},
    {"INCONSISTENT_VOTER_SET", REASON_STRANGER},
    {"INVALID_VOTER_KEY", REASON_STRANGER},
    {"does not look like a TLS handshake", REASON_PLAINTEXT},
    {"HTTP response to HTTPS client", REASON_PLAINTEXT},
    {"HTTP request to an HTTPS server", REASON_PLAINTEXT},
    {"malformed HTTP response", REASON_PLAINTEXT},
    {"oversized record received", REASON_PLAINTEXT},
    {"plaintext connection?", REASON_PLAINTEXT},
    {"Unrecognized SSL message", REASON_PLAINTEXT},
    {"x509: certificate", REASON_CERTIFICATE},
    {"x509: cannot", REASON_CERTIFICATE},
    {"bad certificate", REASON_CERTIFICATE},
    {"error: tls: ", REASON_CERTIFICATE},
    {"x509: ", REASON_CERTIFICATE},
    {"tls: ", REASON_CERTIFICATE},
    {"SSL handshake failed", REASON_CERTIFICATE},
    {"PKIX path", REASON_CERTIFICATE},
    {"Authentication failed", REASON_LOGIN},
    {"SaslAuthenticationException", REASON_LOGIN},
    {"AUTHORIZATION_FAILED", REASON_FORBIDDEN},
    {"keys could decrypt", REASON_LOGIN},
    {"encryption is not configured", REASON_LOGIN},
    {"remote state is not encrypted", REASON_LOGIN},
    {"no route to host", REASON_NO_ROUTE},
    {"No route to host", REASON_NO_ROUTE},
    {"etwork is unreachable", REASON_NO_ROUTE},
    {"host is down", REASON_NO_ROUTE},
    {"o space left on device", REASON_DISK_FULL},
    {"ddress already in use", REASON_PORT_TAKEN},
    {"already been bootstrapped", REASON_DATA},
    {"crc mismatch", REASON_DATA},
    /* This database is a Nomad client's, so the error does not mean damaged Raft data. */
    {"failed to open state database", REASON_OTHER},
    {"invalid database", REASON_DATA},
    /* This means that the peer is going away: an etcd member that shuts down forgets its peers.
     * etcd logs it only for a peer that was connected. */
    {"failed to find local node", REASON_GONE},
    {"EOF", REASON_GONE},
    {"onnection reset", REASON_GONE},
    {"onnection refused", REASON_REFUSED},
    {"broken pipe", REASON_GONE},
    {"i/o timeout", REASON_SILENT},
    {"timed out", REASON_TIMEOUT},
    {"deadline exceeded", REASON_TIMEOUT},
    {"Timeout exceeded", REASON_TIMEOUT},
    {"handshake timeout", REASON_TIMEOUT},
};

/* Returns true if the phrase alone proves that a line reports an error. That excludes short phrases
 * such as "tls: ", closed connections and timeouts, which healthy logs contain too. */
static bool is_unambiguous(const struct known_error *error)
{
    enum { PHRASE_MIN = 8 };
    return error->reason != REASON_GONE && error->reason != REASON_TIMEOUT &&
           strlen(error->text) >= PHRASE_MIN;
}

enum reason reason_of_error(const char *error)
{
    for (size_t i = 0; i < countof(errors); i++)
        if (strstr(error, errors[i].text))
            return errors[i].reason;
    return REASON_OTHER;
}

enum reason reason_of_error_in_line(const char *line)
{
    for (size_t i = 0; i < countof(errors); i++)
        if (strstr(line, errors[i].text) && is_unambiguous(&errors[i]))
            return errors[i].reason;
    return REASON_OTHER;
}

bool reason_is_specific(enum reason reason)
{
    return reason >= REASON_NAME;
}

const char *reason_next_error_phrase(size_t *position)
{
    while (*position < countof(errors)) {
        const struct known_error *error = &errors[(*position)++];
        if (is_unambiguous(error) && reason_is_specific(error->reason))
            return error->text;
    }
    return NULL;
}

const char *const election_phrases[] = {
    "andidate",    "CANDIDATE",    "campaign",     "Campaign",    "ing election",
    "an election", "new election", "tepping down", "tepped down", NULL};
