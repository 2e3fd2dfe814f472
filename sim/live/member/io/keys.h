/* Provides the identities of a cluster's nodes: P-256 certificates with common names such as "node
 * 3". The authority and the keys are generated for each run, and exist only in memory. */
#ifndef SIM_LIVE_MEMBER_IO_KEYS_H
#define SIM_LIVE_MEMBER_IO_KEYS_H

#include "sim/live/member/io/stream.h"
#include "sim/live/member/member.h"

/* Returns the node's true identity if `flaw` is DISCONNECT_NONE. For DISCONNECT_CERTIFICATE,
 * _CLUSTER or _VERSION, returns one that its peers refuse for that reason. */
struct identity keys_build_identity(const struct member_keys *keys, uint32_t id,
                                    enum disconnect flaw);

#endif
