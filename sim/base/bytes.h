/* A growable byte buffer. A zeroed struct is empty, and the owner must free `data`. */
#ifndef SIM_BASE_BYTES_H
#define SIM_BASE_BYTES_H

#include <stddef.h>

struct bytes {
    unsigned char *data;
    size_t size, room;
};

/* Appends to the buffer, which may move bytes->data. */
void bytes_add(struct bytes *bytes, const void *data, size_t size);

#endif
