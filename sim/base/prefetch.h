/* Asks the processor to load memory into its caches before it is needed. Any address will do. */
#ifndef SIM_BASE_PREFETCH_H
#define SIM_BASE_PREFETCH_H

#include <stddef.h>

static inline void prefetch(const void *address)
{
    __builtin_prefetch(address);
    __asm__ volatile(""); /* else GCC removes the calls of functions that only prefetch */
}

static inline void prefetch_bytes(const void *bytes, size_t size)
{
    enum { CACHE_LINE = 64 };
    for (size_t at = 0; at < size; at += CACHE_LINE)
        prefetch((const char *)bytes + at);
}

#endif
