/* Tracks unrecognised text in front of a program's own log line. Such a prefix may be a label that
 * identifies the member. So the user is warned if lines attributed to one member have different
 * prefixes. */
#ifndef SIM_LOGS_PREFIX_H
#define SIM_LOGS_PREFIX_H

#include "sim/base/map.h"
#include "sim/logs/logs.h"

/* The set of prefixes seen so far; {0} is an empty one. */
struct log_prefixes {
    struct log_prefix *items;
    size_t count, room;
    struct map by_hash;
};

/* Adds the line's prefix to the set if it is new. Returns its index plus 1, or 0 if the line has
 * none or the set is full. */
uint16_t log_prefixes_find_or_add(struct log_prefixes *prefixes, const char *line);
/* Fills logs->merged if one member's lines have different prefixes. Call it after
 * logs_assign_lines_to_members. */
void log_prefixes_detect_mixed_log(const struct log_prefixes *prefixes, struct logs *logs);
void log_prefixes_close(struct log_prefixes *prefixes);

#endif
