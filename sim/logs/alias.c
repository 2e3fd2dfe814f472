#include "sim/logs/alias.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/logs/members.h"

struct address {
    char host[NAME_SIZE];
    const char *port; /* with its colon, or "" */
};

/* Splits an address into host and port. The host is put in lower case and loses a trailing dot;
 * "localhost" and "[::1]" become 127.0.0.1. */
static struct address parse_address(const char *text)
{
    const char *colon = strrchr(text, ':');
    struct address address = {.port = colon ? colon : ""};
    size_t size = min_u64(strlen(text) - strlen(address.port), NAME_SIZE - 1);
    size -= size && text[size - 1] == '.';
    for (size_t i = 0; i < size; i++)
        address.host[i] = (char)tolower((unsigned char)text[i]);
    if (strcmp(address.host, "localhost") == 0 || strcmp(address.host, "[::1]") == 0)
        snprintf(address.host, sizeof address.host, "127.0.0.1");
    return address;
}

uint64_t address_hash(const char *address)
{
    struct address parts = parse_address(address);
    char plain[2 * NAME_SIZE];
    snprintf(plain, sizeof plain, "%s%s", parts.host, parts.port);
    return name_hash(*parts.port ? plain : address);
}

static bool is_ip(const char *host)
{
    return *host == '[' || !host[strspn(host, "0123456789.")];
}

/* Returns true if `host` is `name`, alone or followed by a domain. */
static bool host_has_short_name(const char *host, const char *name)
{
    size_t size = strlen(name);
    return strncmp(host, name, size) == 0 && (!host[size] || host[size] == '.');
}

/* Returns true if the host name encodes the IP address, as "ip-10-0-0-7.internal" does 10.0.0.7. */
static bool encodes_ip(const char *host, const char *ip)
{
    host += strcspn(host, "0123456789");
    for (; *ip; ip++, host++)
        if (*host != (*ip == '.' ? '-' : *ip))
            return false;
    return !*host || *host == '.';
}

static bool encodes_any_ip(const char *host)
{
    int end = 0;
    sscanf(host + strcspn(host, "0123456789"), "%*[0-9]-%*[0-9]-%*[0-9]-%*[0-9]%n", &end);
    return end > 0;
}

/* Returns the id under which the logs also know `member`, by another spelling of its address, or 0.
 * Only addresses with the same port are compared. The first rule that applies decides:
 * 1. Exactly one voter has the same host, perhaps with a domain added or with its IP address
 *    spelled as a name: return that voter.
 * 2. Exactly one of several voters has this port: return it if one address is an IP address and
 *    the other a name that spells no IP address. Otherwise return 0.
 * 3. The member's host name spells the IP address of another member, as "ip-10-0-0-7" does: return
 *    that member, even if it is not a voter. */
static uint64_t find_id_under_other_address(const struct logs *logs, struct map *listed,
                                            const struct member *member)
{
    const struct address own = parse_address(member->endpoint);
    uint64_t by_host = 0, by_port = 0, unlisted = 0;
    size_t hosts = 0, ports = 0, voters = 0;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct member *voter = &logs->members[i];
        const struct address other = parse_address(voter->endpoint);
        if (is_ip(other.host) && !is_ip(own.host) && encodes_ip(own.host, other.host) &&
            strcmp(own.port, other.port) == 0)
            unlisted = voter->id;
        if (!map_find(listed, voter->id, 0))
            continue;
        voters++;
        if (!*own.port || strcmp(own.port, other.port) != 0)
            continue;
        ports++;
        bool spelled = encodes_any_ip(own.host) || encodes_any_ip(other.host);
        by_port = is_ip(own.host) != is_ip(other.host) && !spelled ? voter->id : 0;
        if (host_has_short_name(own.host, other.host) ||
            host_has_short_name(other.host, own.host) || encodes_ip(own.host, other.host) ||
            encodes_ip(other.host, own.host)) {
            by_host = voter->id;
            hosts++;
        }
    }
    if (hosts == 1)
        return by_host;
    return ports == 1 && voters > 1 ? by_port : unlisted;
}

void aliases_merge(struct logs *logs)
{
    struct map listed = {0};
    bool merged = false;
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].kind == FACT_VOTER || logs->facts[i].kind == FACT_ADDED)
            map_put(&listed, logs->facts[i].peer, 0, 0);
    for (size_t i = 0; i < logs->member_count; i++) {
        uint64_t alias = logs->members[i].id;
        uint64_t id = map_find(&listed, alias, 0)
                          ? 0
                          : find_id_under_other_address(logs, &listed, &logs->members[i]);
        for (size_t j = 0; id && j < logs->count; j++) {
            struct fact *fact = &logs->facts[j];
            fact->node = fact->node == alias ? id : fact->node;
            fact->peer = fact->peer == alias ? id : fact->peer;
            fact->old = fact->old == alias ? id : fact->old;
            merged = true;
        }
    }
    map_close(&listed);
    if (merged)
        members_remove_unused(logs);
}
