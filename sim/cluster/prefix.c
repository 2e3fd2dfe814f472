#include "sim/cluster/prefix.h"

static const struct row_type number_type = {.size = sizeof(uint32_t)};

void prefixes_clear(struct prefixes *prefixes)
{
    packed_clear(&prefixes->items);
    packed_clear(&prefixes->firsts);
    map_clear(&prefixes->strays);
    map_clear(&prefixes->extension);
}

void prefixes_close(struct prefixes *prefixes)
{
    packed_close(&prefixes->items);
    packed_close(&prefixes->firsts);
    map_close(&prefixes->strays);
    map_close(&prefixes->extension);
    *prefixes = (struct prefixes){0};
}

uint32_t prefix_cut(const struct prefixes *prefixes, uint32_t prefix, uint32_t length)
{
    while (prefix_length(prefixes, prefix) > length)
        prefix = prefix_at(prefixes, prefix).parent;
    return prefix;
}

static uint32_t add(struct prefixes *prefixes, uint32_t parent, uint64_t command)
{
    struct prefix longer = {command, parent, prefix_length(prefixes, parent) + 1};
    must(prefixes->items.count < UINT32_MAX);
    *(struct prefix *)packed_add(&prefixes->items, &prefix_type) = longer;
    return (uint32_t)prefixes->items.count;
}

/* The first sequence that ended with the command; if there was none, it is made from `prefix`. Ids
 * of commands count up, but a faulty library may apply any number. */
static uint32_t first_with(struct prefixes *prefixes, uint32_t prefix, uint64_t command)
{
    enum { GAP_MAX = 1 << 20 };
    const uint64_t *stray = map_find(&prefixes->strays, command, 0);
    if (stray)
        return (uint32_t)*stray;
    if (command > prefixes->firsts.count + GAP_MAX)
        return (uint32_t)*map_put(&prefixes->strays, command, 0, add(prefixes, prefix, command));
    uint32_t *first = packed_at_or_grow(&prefixes->firsts, &number_type, command);
    if (!*first)
        *first = add(prefixes, prefix, command);
    return *first;
}

uint32_t prefix_until(const struct prefixes *prefixes, uint32_t prefix, uint64_t command)
{
    while (prefix && prefix_at(prefixes, prefix).command != command)
        prefix = prefix_at(prefixes, prefix).parent;
    return prefix;
}

/* Most often it is the first to hold the command, or follows whoever was. What is left are commands
 * that came twice, and histories that part: each is looked at once. */
uint32_t prefix_extend(struct prefixes *prefixes, uint32_t prefix, uint64_t command)
{
    uint32_t first = first_with(prefixes, prefix, command);
    if (prefix_at(prefixes, first).parent == prefix)
        return first;
    const uint64_t *known = map_find(&prefixes->extension, prefix, command);
    if (known)
        return (uint32_t)*known;
    bool twice = prefix_until(prefixes, prefix, command) != 0;
    uint32_t number = twice ? prefix : add(prefixes, prefix, command);
    map_put(&prefixes->extension, prefix, command, number);
    return number;
}
