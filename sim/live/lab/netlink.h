/* Builds and sends netlink requests that configure the kernel's network, as ip(8) and nft(8) do. */
#ifndef SIM_LIVE_LAB_NETLINK_H
#define SIM_LIVE_LAB_NETLINK_H

#include "sim/base/text.h"

/* A batch of messages that are sent together. A zeroed struct is empty. */
struct netlink {
    struct text bytes;
    size_t message;  /* where the last message begins */
    size_t nests[8]; /* where the open attributes begin */
    size_t depth;
};

/* Begins a message with the fixed header of its type. The other calls add to it. */
void netlink_begin_message(struct netlink *request, int type, int flags, const void *header,
                           size_t size);
void netlink_put_raw(struct netlink *request, const void *bytes, size_t size);
void netlink_put(struct netlink *request, int type, const void *value, size_t size);
void netlink_put_u32(struct netlink *request, int type, uint32_t value);
void netlink_put_string(struct netlink *request, int type, const char *value);
/* Begins a nested attribute, which contains everything that is added until netlink_end_nested. */
void netlink_begin_nested(struct netlink *request, int type);
void netlink_end_nested(struct netlink *request);

/* Sends the messages; the kernel has executed them when this returns. On failure, returns false
 * with the first error in errno. */
bool netlink_send(const struct netlink *request, int descriptor);

#endif
