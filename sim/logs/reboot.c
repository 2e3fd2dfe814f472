#include "sim/logs/reboot.h"

#include <string.h>

#include "sim/base/quantity.h"

/* Stores `line` as the current host's last boot marker in the file, and as its first if it has none
 * yet. The map's second key is true for the first marker. */
static void add_reboot(struct reboots *reboots, uint64_t line)
{
    *map_put(&reboots->lines, reboots->host, false, 0) = line;
    if (!map_find(&reboots->lines, reboots->host, true))
        map_put(&reboots->lines, reboots->host, true, line);
}

/* Notes a reboot of the line's host if the line is a boot marker. A marker from journalctl stays
 * pending until the next line confirms it. `is_outside` says that the line is outside the requested
 * time range, where markers are ignored. */
void reboots_scan_line(struct reboots *reboots, const struct log_entry *entry, bool is_outside)
{
    static const char *const marks[] = REBOOT_MARKS;
    bool is_kernel = strcmp(entry->origin.unit, "kernel") == 0, is_mark = false;
    for (size_t i = 0; i < countof(marks) && (is_kernel || *entry->line == '-'); i++)
        is_mark |= strstr(entry->line, marks[i]) != NULL;
    /* Count the pending boot marker only if the host stayed the same: in a journal of several
     * hosts, journalctl also prints a boot marker wherever the host changes. */
    if (reboots->pending && (entry->number != reboots->pending + 1 || !*entry->origin.label ||
                             name_hash(entry->origin.label) == reboots->host))
        add_reboot(reboots, reboots->pending);
    reboots->pending = 0;
    /* A boot marker from journalctl has no host and no time. So it inherits the previous line's
     * host, and whether that line was outside --since and --until. */
    if (!is_mark || is_kernel) {
        reboots->host = name_hash(entry->origin.label);
        reboots->is_outside = is_outside;
    }
    if (!is_mark || reboots->is_outside)
        return;
    if (is_kernel)
        add_reboot(reboots, entry->number);
    else
        reboots->pending = entry->number;
}

uint64_t reboots_latest_marker_line(const struct reboots *reboots, const char *host,
                                    bool is_newest_first)
{
    /* In a newest-first file, the latest reboot is the first marker. A marker on the file's last
     * line is still `pending`, and counts too. */
    const uint64_t *line = map_find(&reboots->lines, name_hash(host), is_newest_first);
    if (reboots->pending && reboots->host == name_hash(host) && !(line && is_newest_first))
        return reboots->pending;
    return line ? *line : 0;
}

void reboots_close(struct reboots *reboots)
{
    map_close(&reboots->lines);
    *reboots = (struct reboots){0};
}
