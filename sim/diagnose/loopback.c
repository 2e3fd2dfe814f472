/* Finds members that listen on a loopback address although their peers are on other hosts. */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "sim/base/paths.h"
#include "sim/diagnose/parts.h"

static bool is_loopback(const char *address)
{
    const char *after_scheme = address + strcspn(address, ":");
    const char *host = starts_with(after_scheme, "://") ? after_scheme + strlen("://") : address;
    return starts_with(host, "127.") ||
           strncasecmp(host, "localhost:", strlen("localhost:")) == 0 || starts_with(host, "[::1]");
}

/* Returns true if every address in the list is a loopback address. The list is either one
 * comma-separated word or the rest of a JSON array. */
static bool are_all_loopback(const char *addresses)
{
    while (is_loopback(addresses)) {
        addresses += strcspn(addresses, "\", ");
        addresses += *addresses == '"';
        if (*addresses != ',')
            return true;
        addresses += strspn(addresses, "\", ");
    }
    return false;
}

/* Returns true if some member fails to connect to this address's port on a non-loopback host. Such
 * an attempt shows that the port is for traffic between members. The check is needed because Kafka
 * also logs the ports on which it listens for clients. */
static bool is_port_dialed_remotely(const struct end *end, const char *address)
{
    const char *colon = strrchr(address, ':');
    for (const struct broken_link *link = end->links; colon && link < end->links + end->link_count;
         link++)
        if (link->shown->port == strtoul(colon + 1, NULL, 10) &&
            !strstr(link->shown->text, "/127.") && !strstr(link->shown->text, "localhost"))
            return true;
    return false;
}

static bool has_remote_peer(const struct logs *logs, const struct member *member)
{
    for (const struct member *peer = logs->members; peer < logs->members + logs->member_count;
         peer++)
        if (peer != member && *peer->address && !is_loopback(peer->address))
            return true;
    return false;
}

const struct fact *loopback_listener(const struct incident *incident, const struct member *member)
{
    const struct logs *logs = incident->logs;
    const bool is_own_name = logs->format->ids == IDS_NAMES;
    const struct search search = {.kinds = is_own_name ? KIND(FOLLOWER) | KIND(CANDIDATE) |
                                                             KIND(PRECANDIDATE)
                                                       : KIND(BOOT) | KIND(ADDRESS) | KIND(KAFKA),
                                  .node = member->id,
                                  .to = search_position_after(logs, incident->end.at_ns)};
    const bool has_remote = has_remote_peer(logs, member);
    if (is_own_name)
        return has_remote && is_loopback(member->address) ? search_first(logs, &search) : NULL;
    const struct fact *loopback = NULL, *other = NULL;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &search, fact));) {
        if (!fact->host_at || fact->packed || fact->host_at >= strlen(fact->text))
            continue;
        const char *address = fact->text + fact->host_at;
        if (fact->kind == FACT_KAFKA ? !is_port_dialed_remotely(&incident->end, address)
                                     : !has_remote)
            continue;
        if (are_all_loopback(address))
            loopback = fact;
        else
            other = fact;
    }
    /* Ignore the loopback address if the member also logged another address, either later or up to
     * a second earlier. Only the latest start counts, and one start may log several listeners. */
    return loopback && other && other->high_ns + NS_PER_S > loopback->low_ns ? NULL : loopback;
}
