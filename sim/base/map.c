#include "sim/base/map.h"

#include <string.h>

/* Neighbours in `a` stand side by side: terms and indexes come in order. */
enum { MAP_ROOM_MIN = 64, NEIGHBOURS = 8 };

/* Zeroed slots belong to no generation, so the live one is never 0. */
static bool in_use(const struct map *map, const struct map_slot *slot)
{
    return slot->generation == map->generation + 1;
}

/* The slot of (a, b), or the free one where it belongs. */
static struct map_slot *seek(const struct map *map, uint64_t a, uint64_t b)
{
    size_t mask = map->room - 1;
    const uint64_t golden = UINT64_C(0x9e3779b97f4a7c15), key = a / NEIGHBOURS * golden + b;
    uint64_t block = (key ^ key >> 32) * golden >> 32;
    size_t at = (size_t)(block * NEIGHBOURS + a % NEIGHBOURS) & mask;
    while (in_use(map, &map->slots[at]) && (map->slots[at].a != a || map->slots[at].b != b))
        at = (at + 1) & mask;
    return &map->slots[at];
}

/* Not inlined, which keeps map_put short. */
__attribute__((noinline)) static void grow(struct map *map)
{
    struct map old = *map;
    map->room = old.room ? old.room * 2 : MAP_ROOM_MIN;
    map->slots = allocate(map->room, sizeof *map->slots);
    for (size_t i = 0; i < old.room; i++)
        if (in_use(&old, &old.slots[i]))
            *seek(map, old.slots[i].a, old.slots[i].b) = old.slots[i];
    deallocate(old.slots);
}

void map_clear(struct map *map)
{
    map->generation++;
    map->count = 0;
}

uint64_t *map_find(const struct map *map, uint64_t a, uint64_t b)
{
    if (map->count == 0)
        return NULL;
    struct map_slot *slot = seek(map, a, b);
    return in_use(map, slot) ? &slot->value : NULL;
}

uint64_t *map_put(struct map *map, uint64_t a, uint64_t b, uint64_t value)
{
    if (map->count * 2 >= map->room)
        grow(map);
    struct map_slot *slot = seek(map, a, b);
    if (in_use(map, slot))
        return &slot->value;
    *slot = (struct map_slot){a, b, value, map->generation + 1};
    map->count++;
    must(map->count < map->room);
    return &slot->value;
}

/* The slots after the freed one are put in again, so that no search ends early at the gap. */
void map_remove(struct map *map, uint64_t a, uint64_t b)
{
    if (!map_find(map, a, b))
        return;
    size_t mask = map->room - 1, at = (size_t)(seek(map, a, b) - map->slots);
    map->slots[at].generation = 0;
    map->count--;
    for (at = (at + 1) & mask; in_use(map, &map->slots[at]); at = (at + 1) & mask) {
        struct map_slot slot = map->slots[at];
        map->slots[at].generation = 0;
        *seek(map, slot.a, slot.b) = slot;
    }
}

void map_copy(struct map *to, const struct map *from)
{
    struct map_slot *slots = reallocate(to->slots, from->room, sizeof *slots);
    *to = *from;
    to->slots = from->room ? memcpy(slots, from->slots, from->room * sizeof *slots) : slots;
}

void map_close(struct map *map)
{
    deallocate(map->slots);
    *map = (struct map){0};
}
