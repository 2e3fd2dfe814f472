/* The time of each line of one file, and the stretches in which an origin's time does not jump
 * back. In a file that joins several logs, each of them is such a stretch. */
#ifndef SIM_LOGS_TRACK_H
#define SIM_LOGS_TRACK_H

#include "sim/base/map.h"
#include "sim/logs/entry.h"

enum { TRACKS_MAX = 2000, STRETCHES_MAX = 200 /* of a track */ };

struct log_stretch {
    struct log_origin origin;
    uint64_t first_ns, last_ns; /* the earliest and the latest time */
    bool has_year;
    bool is_mixed;   /* its track jumps back too often to be a row of whole logs */
    uint32_t source; /* for the caller; 0 at first */
};

/* The lines of one origin. */
struct track {
    struct stamp stamp; /* of its last line; grain_ns 0: none had a time */
    struct local_zone local;
    bool stays_local; /* lines were read before their zone was known */
    size_t stretch, stretch_count;
    /* What must be added to the program's time to give the envelope's: their zones may differ. */
    int64_t zone_ns;
    bool knows_zone, keeps_own; /* keeps_own: times are in the program's zone */
};

/* {.today} is a file without lines. */
struct tracks {
    struct date today;
    struct map by_origin;
    struct track *tracks;
    size_t count, room;
    struct log_stretch *stretches;
    size_t stretch_count, stretch_room;
    uint64_t forwards, backwards; /* steps from a line to the next of its origin */
};

/* The track of the entry, with the entry's time, or with that of the line before if it has none.
 * NULL: there are too many origins. */
const struct track *tracks_add(struct tracks *tracks, const struct log_entry *entry);
void tracks_close(struct tracks *tracks);

static inline bool is_newest_first(const struct tracks *tracks)
{
    return tracks->backwards > tracks->forwards;
}

#endif
