#include "sim/live/lab/linux.h"

#include "sim/live/lab/netlink.h"

#ifdef LAB_LINUX
#include <errno.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>

/* Appends the bytes, padded to netlink's alignment, and updates the current message's length. */
void netlink_put_raw(struct netlink *request, const void *bytes, size_t size)
{
    text_bytes(&request->bytes, bytes, size);
    text_bytes(&request->bytes, "\0\0\0", -size % NLMSG_ALIGNTO);
    uint32_t length = (uint32_t)(request->bytes.count - request->message);
    memcpy(request->bytes.data + request->message, &length, sizeof length);
}

void netlink_begin_message(struct netlink *request, int type, int flags, const void *header,
                           size_t size)
{
    struct nlmsghdr head = {.nlmsg_type = (uint16_t)type,
                            .nlmsg_flags = (uint16_t)(flags | NLM_F_REQUEST)};
    request->message = request->bytes.count;
    netlink_put_raw(request, &head, sizeof head);
    netlink_put_raw(request, header, size);
}

/* Appends one attribute to the current message. */
void netlink_put(struct netlink *request, int type, const void *value, size_t size)
{
    struct nlattr head = {.nla_len = (uint16_t)(sizeof head + size), .nla_type = (uint16_t)type};
    netlink_put_raw(request, &head, sizeof head);
    netlink_put_raw(request, value, size);
}

void netlink_put_u32(struct netlink *request, int type, uint32_t value)
{
    netlink_put(request, type, &value, sizeof value);
}

void netlink_put_string(struct netlink *request, int type, const char *value)
{
    netlink_put(request, type, value, strlen(value) + 1);
}

void netlink_begin_nested(struct netlink *request, int type)
{
    must(request->depth < countof(request->nests));
    request->nests[request->depth++] = request->bytes.count;
    netlink_put(request, type | NLA_F_NESTED, "", 0);
}

void netlink_end_nested(struct netlink *request)
{
    size_t start = request->nests[--request->depth];
    uint16_t length = (uint16_t)(request->bytes.count - start);
    memcpy(request->bytes.data + start, &length, sizeof length);
}

bool netlink_send(const struct netlink *request, int descriptor)
{
    if (send(descriptor, request->bytes.data, request->bytes.count, 0) < 0)
        return false;
    /* The kernel replies only on failure, because no message asks for an acknowledgement. Read all
     * replies and keep the first error. */
    struct {
        struct nlmsghdr head;
        struct nlmsgerr body;
    } answer;
    int first = 0;
    while (recv(descriptor, &answer, sizeof answer, MSG_DONTWAIT) > 0)
        first = first ? first : -answer.body.error;
    if (!first && errno == EAGAIN)
        return true;
    errno = first ? first : errno;
    return false;
}
#endif
