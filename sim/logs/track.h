/* Determines the time of each line of a file, and splits each origin's lines into stretches in
 * which time does not jump back. In a file of concatenated logs, each log is one stretch. */
#ifndef SIM_LOGS_TRACK_H
#define SIM_LOGS_TRACK_H

#include "sim/base/map.h"
#include "sim/logs/entry.h"

enum { TRACKS_MAX = 2000, STRETCHES_MAX = 200 /* per track */ };

struct log_stretch {
    struct log_origin origin;
    uint64_t first_ns, last_ns; /* the earliest and the latest time */
    bool has_year;
    bool is_mixed;   /* time jumps back too often for a series of whole logs */
    uint32_t source; /* for the caller's use; initially 0 */
};

/* The lines of one origin. */
struct track {
    struct stamp stamp; /* its last line's time; grain_ns is 0 if no line had one */
    struct local_zone local;
    bool stays_local; /* lines were read before their zone was known */
    size_t stretch, stretch_count;
    /* The offset from the program's time to the envelope's, whose zones may differ. */
    int64_t zone_ns;
    bool knows_zone, keeps_own; /* keeps_own: times are in the program's zone */
};

/* The tracks of one file. Initialise it with only `today` set. */
struct tracks {
    struct date today;
    struct map by_origin;
    struct track *tracks;
    size_t count, room;
    struct log_stretch *stretches;
    size_t stretch_count, stretch_room;
    uint64_t forwards, backwards; /* how often time moved each way between an origin's lines */
};

/* Adds the entry to its origin's track and returns the track, or NULL if there are too many
 * origins. The track's `stamp` is then the entry's time, or the previous line's if it has none. */
const struct track *tracks_add(struct tracks *tracks, const struct log_entry *entry);
void tracks_close(struct tracks *tracks);

static inline bool is_newest_first(const struct tracks *tracks)
{
    return tracks->backwards > tracks->forwards;
}

#endif
