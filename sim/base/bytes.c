#include "sim/base/bytes.h"

#include <string.h>

#include "sim/base/base.h"

void bytes_add(struct bytes *bytes, const void *data, size_t size)
{
    bytes->data = make_room(bytes->data, &bytes->room, bytes->size + size, 1);
    if (size > 0)
        memcpy(bytes->data + bytes->size, data, size);
    bytes->size += size;
}
