/* xxhash.h chooses its instructions when it is compiled, so this copy has a file of its own. */
#if defined __x86_64__ && !defined __clang__
#pragma GCC target("avx2")
#endif

#include "sim/base/wide_hash.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

uint64_t wide_hash(const void *bytes, size_t size)
{
    return XXH3_64bits(bytes, size);
}
