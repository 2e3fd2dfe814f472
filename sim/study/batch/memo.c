#include "sim/study/batch/memo.h"

#include <stdlib.h>
#include <string.h>

enum { BYTES_MAX = 16 << 20 };

struct bytes memo_find(const struct memo *memo, struct memo_key key)
{
    const uint64_t *offset = memo ? map_find(&memo->offsets, key.hash, key.number) : NULL;
    struct bytes result = {0};
    if (offset) {
        memcpy(&result.size, memo->results.data + *offset, sizeof result.size);
        result.data = memo->results.data + *offset + sizeof result.size;
    }
    return result;
}

void memo_add(struct memo *memo, struct memo_key key, const void *result, size_t size)
{
    if (!memo || memo->results.size + size > BYTES_MAX || memo_find(memo, key).data)
        return;
    map_put(&memo->offsets, key.hash, key.number, memo->results.size);
    bytes_add(&memo->results, &size, sizeof size);
    bytes_add(&memo->results, result, size);
}

void memo_close(struct memo *memo)
{
    map_close(&memo->offsets);
    free(memo->results.data);
}
