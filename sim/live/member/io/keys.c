#include "sim/live/member/io/keys.h"

#include <stdlib.h>

#include "sim/live/member/frame.h"

struct member_keys {
    uint64_t cluster;
    uint32_t node_count;
    struct {
        struct credentials *good, *foreign; /* peers do not trust the signer of `foreign` */
    } nodes[];                              /* indexed by node id, 1 .. node_count */
};

/* Generates a random cluster id, and two TLS credentials per node: one that its peers trust, and
 * one that they reject, for injecting faults. */
struct member_keys *member_keys_new(uint32_t node_count)
{
    struct member_keys *keys = allocate(1, sizeof *keys + (node_count + 1) * sizeof *keys->nodes);
    struct authority *own = authority_new(), *foreign = authority_new();
    keys->node_count = node_count;
    must(uv_random(NULL, NULL, &keys->cluster, sizeof keys->cluster, 0, NULL) == 0);
    for (uint32_t id = 1; id <= node_count; id++) {
        keys->nodes[id].good = credentials_new(id, own, own);
        keys->nodes[id].foreign = credentials_new(id, foreign, own);
    }
    authority_free(own);
    authority_free(foreign);
    return keys;
}

void member_keys_free(struct member_keys *keys)
{
    for (uint32_t id = 1; keys && id <= keys->node_count; id++) {
        credentials_free(keys->nodes[id].good);
        credentials_free(keys->nodes[id].foreign);
    }
    free(keys);
}

struct identity keys_build_identity(const struct member_keys *keys, uint32_t id,
                                    enum disconnect flaw)
{
    must(id >= 1 && id <= keys->node_count);
    return (struct identity){
        .credentials =
            flaw == DISCONNECT_CERTIFICATE ? keys->nodes[id].foreign : keys->nodes[id].good,
        .cluster = keys->cluster + (flaw == DISCONNECT_CLUSTER),
        .version = FRAME_VERSION + (flaw == DISCONNECT_VERSION ? 1u : 0u),
        .id = id,
    };
}
