/* Computes XXH3 with AVX2, which halves the instructions for a block of a few kilobytes. */
#ifndef SIM_BASE_WIDE_HASH_H
#define SIM_BASE_WIDE_HASH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

static inline bool xxh3_avx2_is_supported(void)
{
#ifdef __x86_64__
    return __builtin_cpu_supports("avx2");
#else
    return false;
#endif
}

/* Returns the same value as XXH3_64bits. Call it only if xxh3_avx2_is_supported returns true. */
uint64_t xxh3_hash_avx2(const void *bytes, size_t size);

#endif
