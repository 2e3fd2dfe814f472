#include "sim/logs/reboot.h"

#include <string.h>

#include "sim/base/quantity.h"

void reboots_read(struct reboots *reboots, const struct log_entry *entry, bool is_outside)
{
    static const char *const marks[] = REBOOT_MARKS;
    bool is_kernel = strcmp(entry->origin.unit, "kernel") == 0, is_mark = false;
    for (size_t i = 0; i < countof(marks) && (is_kernel || *entry->line == '-'); i++)
        is_mark |= strstr(entry->line, marks[i]) != NULL;
    /* A mark from journalctl has no host and no time, so it takes them from the previous line. */
    if (!is_mark || is_kernel) {
        reboots->host = name_hash(entry->origin.label);
        reboots->is_outside = is_outside;
    }
    if (!is_mark || reboots->is_outside)
        return;
    *map_put(&reboots->lines, reboots->host, false, 0) = entry->number;
    if (!map_find(&reboots->lines, reboots->host, true))
        map_put(&reboots->lines, reboots->host, true, entry->number);
}

uint64_t reboots_latest(const struct reboots *reboots, const char *host, bool is_newest_first)
{
    const uint64_t *line = map_find(&reboots->lines, name_hash(host), is_newest_first);
    return line ? *line : 0;
}

void reboots_close(struct reboots *reboots)
{
    map_close(&reboots->lines);
    *reboots = (struct reboots){0};
}
