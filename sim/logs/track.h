/* Determines the time of each line of a log file. Lines are tracked per origin: the pod, host or
 * program that wrote them. An origin's lines are split into "stretches" wherever time jumps back,
 * so each log in a file of concatenated logs becomes one stretch. */
#ifndef SIM_LOGS_TRACK_H
#define SIM_LOGS_TRACK_H

#include "sim/base/map.h"
#include "sim/logs/entry.h"

enum { TRACKS_MAX = 2000, STRETCHES_MAX = 200 /* per track */ };

/* A stretch: a series of lines from one pod, host or program in which time does not jump back. */
struct log_stretch {
    struct log_origin origin;
    uint64_t first_ns, last_ns; /* the earliest and the latest time */
    bool has_year;
    /* Time jumped back so often (STRETCHES_MAX) that several members' lines are probably
     * interleaved here, rather than appended log by log. */
    bool is_mixed;
    uint32_t source; /* for the caller's use; initially 0 */
};

/* The time and time zone of the lines from one origin (a pod, host or program). */
struct track {
    struct stamp stamp; /* its last line's time; grain_ns is 0 if no line had one */
    struct local_zone local;
    bool stays_local; /* times stay local: lines were read before their zone was known */
    size_t stretch, stretch_count;
    /* The time zone difference between the collector's timestamp (such as Docker's) and the
     * program's own. */
    int64_t zone_ns;
    /* `knows_zone`: `zone_ns` is known. `keeps_own`: the collector's timestamps are converted to
     * the program's zone, rather than the other way round. */
    bool knows_zone, keeps_own;
};

/* The time tracking state of all origins in one file. Initialise it with only `today` set. */
struct tracks {
    struct date today;
    struct map by_origin;
    struct track *tracks;
    size_t count, room;
    struct log_stretch *stretches;
    size_t stretch_count, stretch_room;
    uint64_t forwards, backwards; /* how often time rose or fell between an origin's lines */
};

/* Determines the time of a log line. Returns the state of the line's origin, or NULL if there are
 * too many origins. Its `stamp` holds the line's time, or the previous line's time if this line has
 * none. */
const struct track *tracks_timestamp_entry(struct tracks *tracks, const struct log_entry *entry);
void tracks_close(struct tracks *tracks);

static inline bool is_newest_first(const struct tracks *tracks)
{
    return tracks->backwards > tracks->forwards;
}

#endif
