/* An orphan is a row of a seed that has no run. Up to version 1.0.0, a full disk could leave such
 * rows, and they then collided with the rows of the repeated run. */
#include "sim/study/store/parts.h"
#include "sim/study/store/store.h"

static const char *const tables[] = {"episode", "partition_block", "asked"};

bool store_has_orphans(struct store *store)
{
    bool found = false;
    for (size_t i = 0; i < countof(tables) && !found; i++)
        found = store_has_row(
            store,
            str("SELECT 1 FROM main.%s WHERE seed NOT IN (SELECT seed FROM main.run)", tables[i]));
    return found;
}

bool store_delete_orphans(struct store *store)
{
    for (size_t i = 0; i < countof(tables); i++)
        store_exec(store, "DELETE FROM main.%s WHERE seed NOT IN (SELECT seed FROM main.run)",
                   tables[i]);
    return !store->failed;
}
