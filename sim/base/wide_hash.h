/* XXH3 with AVX2, which takes half the instructions for a block of some kilobytes. */
#ifndef SIM_BASE_WIDE_HASH_H
#define SIM_BASE_WIDE_HASH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

static inline bool wide_hash_runs_here(void)
{
#ifdef __x86_64__
    return __builtin_cpu_supports("avx2");
#else
    return false;
#endif
}

/* The value of XXH3_64bits. Only if wide_hash_runs_here. */
uint64_t wide_hash(const void *bytes, size_t size);

#endif
