/* The members of a real etcd cluster: the changes that its logs have shown, and the requests with
 * which an operator asks for more, or for another leader. */
#ifndef SIM_LIVE_SERVERS_ETCD_MEMBERS_H
#define SIM_LIVE_SERVERS_ETCD_MEMBERS_H

#include "sim/live/servers/logged.h"

enum { ETCD_CLIENT_PORT = 2379, ETCD_PEER_PORT = 2380 };

/* The deployment's state. */
struct etcd_cluster {
    struct logged logged; /* first, for logged.h */
    /* Each id that a member has had. etcd never uses one again, so each change happens once, and a
     * line that repeats it comes from another member or from a replay of the log. */
    struct etcd_seat *seats;
    size_t seat_count, seat_room;
    struct raft_members *history; /* [n - 1]: after the n-th change */
    size_t change_count, change_room;
};

/* As of the latest change that any member has applied. */
const struct raft_members *etcd_members(const struct deployment *deployment);
/* Was the node added to the running cluster? */
bool etcd_has_joined(const struct deployment *deployment, uint32_t id);
/* Tells RECORD_MEMBERS if the line shows that the member applied a change. */
void etcd_members_read(struct deployment *deployment, uint32_t id, const char *line);
/* system.operate and system.close */
void etcd_operate(struct deployment *deployment, uint32_t id, const struct raft_input *input);
void etcd_close(struct deployment *deployment);

/* The number after a key; 0: the line has no such key. */
uint64_t etcd_number_after(const char *line, const char *key, int base);

#endif
