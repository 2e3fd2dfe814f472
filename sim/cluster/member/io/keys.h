/* The identities of the nodes of one cluster. */
#ifndef SIM_CLUSTER_MEMBER_IO_KEYS_H
#define SIM_CLUSTER_MEMBER_IO_KEYS_H

#include "sim/cluster/member/io/stream.h"
#include "sim/cluster/member/member.h"

/* The node's own for DISCONNECT_NONE; else one that its peers refuse for this reason: CERTIFICATE,
 * CLUSTER or VERSION. */
struct identity keys_identity(const struct member_keys *keys, uint32_t id, enum disconnect flaw);

#endif
