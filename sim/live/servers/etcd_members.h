/* Tracks the membership of a real etcd cluster from its logs, and sends an operator's requests for
 * membership changes and leadership transfers. */
#ifndef SIM_LIVE_SERVERS_ETCD_MEMBERS_H
#define SIM_LIVE_SERVERS_ETCD_MEMBERS_H

#include "sim/live/servers/logged.h"

enum { ETCD_CLIENT_PORT = 2379, ETCD_PEER_PORT = 2380 };

/* The state of an etcd deployment. */
struct etcd_cluster {
    struct logged logged; /* must be the first field; see logged.h */
    /* One entry per etcd member id seen so far, used to count each membership change only once.
     * Every member logs the same change, and may log it again when replaying its Raft log. etcd
     * never reuses an id, so the id identifies such duplicates. */
    struct etcd_member_entry *entries;
    size_t entry_count, entry_room;
    struct raft_members *history; /* element n - 1 holds the members after the n-th change */
    size_t change_count, change_room;
};

/* Returns the members after the latest change that any member has applied. */
const struct raft_members *etcd_members(const struct deployment *deployment);
/* Returns true if the node was added to the running cluster, rather than being a founding
 * member. */
bool etcd_was_added_later(const struct deployment *deployment, uint32_t id);
/* Emits RECORD_MEMBERS if the line shows that the member applied a membership change. */
void etcd_emit_membership_from_line(struct deployment *deployment, uint32_t id, const char *line);
/* Asks node `id` to perform the membership change or leadership transfer in `input`. Ignores other
 * inputs. */
void etcd_send_operator_request(struct deployment *deployment, uint32_t id,
                                const struct raft_input *input);
/* Frees the memory that the deployment's struct etcd_cluster owns. */
void etcd_close(struct deployment *deployment);

/* Returns the number that follows `key` in the line, or 0 if the key is missing. */
uint64_t etcd_parse_number_after(const char *line, const char *key, int base);

#endif
