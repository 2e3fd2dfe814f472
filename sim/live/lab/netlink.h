/* Requests to the kernel's network configuration, as ip(8) and nft(8) send them. */
#ifndef SIM_LIVE_LAB_NETLINK_H
#define SIM_LIVE_LAB_NETLINK_H

#include "sim/base/text.h"

/* Messages that are sent together. {0} has none. */
struct netlink {
    struct text bytes;
    size_t message;  /* where the last message begins */
    size_t nests[8]; /* where the open attributes begin */
    size_t depth;
};

/* Begins a message with the fixed header of its type. The other calls add to it. */
void netlink_message(struct netlink *request, int type, int flags, const void *header, size_t size);
void netlink_bytes(struct netlink *request, const void *bytes, size_t size);
void netlink_put(struct netlink *request, int type, const void *value, size_t size);
void netlink_u32(struct netlink *request, int type, uint32_t value);
void netlink_string(struct netlink *request, int type, const char *value);
/* An attribute whose value is all that is added until netlink_end. */
void netlink_begin(struct netlink *request, int type);
void netlink_end(struct netlink *request);

/* The kernel has carried the messages out when this returns. False: errno has its first error. */
bool netlink_send(const struct netlink *request, int descriptor);

#endif
