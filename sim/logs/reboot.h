/* Finds the reboots of hosts in one file. A server cannot log these itself. */
#ifndef SIM_LOGS_REBOOT_H
#define SIM_LOGS_REBOOT_H

#include "sim/base/map.h"
#include "sim/logs/entry.h"

/* Text that marks a reboot. journalctl prints one of the first two strings between boots. The
 * kernel's log starts with the third string. */
#define REBOOT_MARKS                                                                               \
    {                                                                                              \
        "-- Boot ", "-- Reboot --", "Linux version "                                               \
    }

/* The reboots found so far in one file; initialise it with {0}. */
struct reboots {
    struct map lines; /* maps (host, is_newest_first) to the line of the latest reboot */
    uint64_t host;    /* a hash of the previous line's host */
    /* The number of the previous line if it was journalctl's boot marker, or 0. The marker is
     * ignored if the next line is from another host, because journalctl prints one there too. */
    uint64_t pending;
    bool is_outside; /* the previous line was outside --since and --until */
};

void reboots_scan_line(struct reboots *reboots, const struct log_entry *entry, bool is_outside);
/* Returns the line that marks the host's latest reboot, or 0. */
uint64_t reboots_latest_marker_line(const struct reboots *reboots, const char *host,
                                    bool is_newest_first);
void reboots_close(struct reboots *reboots);

#endif
