/* The identities of the nodes of one cluster: certificates (P-256) with common names such as
 * "node 3". The authority and the keys are made for each run, and exist only in memory. */
#ifndef SIM_LIVE_MEMBER_IO_KEYS_H
#define SIM_LIVE_MEMBER_IO_KEYS_H

#include "sim/live/member/io/stream.h"
#include "sim/live/member/member.h"

/* The node's own for DISCONNECT_NONE; else one that its peers refuse for this reason: CERTIFICATE,
 * CLUSTER or VERSION. */
struct identity keys_identity(const struct member_keys *keys, uint32_t id, enum disconnect flaw);

#endif
