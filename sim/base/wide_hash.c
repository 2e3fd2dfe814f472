/* xxhash.h chooses its instruction set at compile time, so the AVX2 version needs its own file. */
#if defined __x86_64__ && !defined __clang__
#pragma GCC target("avx2")
#endif

#include "sim/base/wide_hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

uint64_t xxh3_hash_avx2(const void *bytes, size_t size)
{
    return XXH3_64bits(bytes, size);
}
