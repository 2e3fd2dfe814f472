/* Stubs for member.h that replace io/ in a build without libuv and OpenSSL. */
#include "sim/live/member/member.h"

bool builtin_nodes_are_available(struct error *error)
{
    return refuse(error, "live nodes of the built-in core need Linux, libuv and OpenSSL 3: install "
                         "libuv1-dev and libssl-dev, then run make again");
}

/* A stub that must not be called: this build has no built-in live nodes. */
struct member_keys *member_keys_new(uint32_t node_count)
{
    (void)node_count;
    must(false);
}

/* A stub: this build cannot create keys, so `keys` must be NULL. */
void member_keys_free(struct member_keys *keys)
{
    must(keys == NULL);
}

void member_run(const struct member_plan *plan)
{
    (void)plan;
    must(false);
}
