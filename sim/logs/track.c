#include "sim/logs/track.h"

#include <stdlib.h>

#include "sim/base/quantity.h"

/* Time zone offsets are multiples of 15 minutes. */
#define QUARTER_NS ((int64_t)NS_PER_S * 900)

/* Starts a new stretch: a series of lines from one pod, host or program in which time does not jump
 * back. */
static void begin_stretch(struct tracks *tracks, struct track *track,
                          const struct log_origin *origin)
{
    tracks->stretches = make_room(tracks->stretches, &tracks->stretch_room,
                                  tracks->stretch_count + 1, sizeof *tracks->stretches);
    track->stretch = tracks->stretch_count++;
    track->stretch_count++;
    tracks->stretches[track->stretch] =
        (struct log_stretch){.origin = *origin, .first_ns = UINT64_MAX};
}

/* Returns the time-tracking state of a pod, host or program, adding it if it is new. Returns NULL
 * if there are too many. */
static struct track *find_or_add_track(struct tracks *tracks, const struct log_origin *origin)
{
    uint64_t label = name_hash(origin->label), unit = name_hash(origin->unit);
    const uint64_t *found = map_find(&tracks->by_origin, label, unit);
    if (found)
        return &tracks->tracks[*found];
    if (tracks->count == TRACKS_MAX)
        return NULL;
    map_put(&tracks->by_origin, label, unit, tracks->count);
    tracks->tracks =
        make_room(tracks->tracks, &tracks->room, tracks->count + 1, sizeof *tracks->tracks);
    struct track *track = &tracks->tracks[tracks->count++];
    *track = (struct track){0};
    begin_stretch(tracks, track, origin);
    return track;
}

/* Infers the time zone difference between the program's timestamp and the collector's. The
 * collector stamps a line almost at once, so the gap should be close to a multiple of 15 minutes.
 * If the gap is over a minute off, the line was shipped late and is ignored. */
static void infer_zone_offset(struct track *track, const struct stamp *own,
                              const struct stamp *received)
{
    const int64_t late_ns = 60 * (int64_t)NS_PER_S, zones_ns = QUARTER_NS * 4 * 26;
    int64_t ns = (int64_t)(received->at_ns - own->at_ns);
    int64_t rest = (ns % QUARTER_NS + QUARTER_NS + late_ns) % QUARTER_NS - late_ns;
    bool has_years = own->has_year && received->has_year;
    if (own->has_zone && received->has_zone && has_years)
        ns = rest = 0;
    if (rest > late_ns || (has_years && (ns > zones_ns || ns < -zones_ns)))
        return;
    track->zone_ns = (int64_t)((uint64_t)ns - (uint64_t)rest);
    track->knows_zone = true;
    track->keeps_own = own->has_year && (own->has_zone || !received->has_zone);
}

/* Returns the line's time. Prefers the program's own timestamp, in UTC if either timestamp has a
 * zone. Uses the collector's timestamp (`received`) if the program logs no time, or only whole
 * seconds. */
static struct stamp choose_line_time(const struct track *track, struct stamp own,
                                     struct stamp received)
{
    if (track->knows_zone && track->keeps_own) {
        received.at_ns -= (uint64_t)track->zone_ns;
        received.has_zone = own.has_zone;
        received.has_year = true;
    } else if (track->knows_zone) {
        own.at_ns += (uint64_t)track->zone_ns;
        own.has_zone = received.has_zone;
        own.has_year = received.has_year;
    }
    bool refines =
        own.grain_ns >= NS_PER_S && received.grain_ns && received.at_ns - own.at_ns < own.grain_ns;
    return !own.grain_ns || refines ? received : own;
}

/* Converts a timestamp so that lines with and without a time zone are comparable. Normally a line
 * without a zone is converted to UTC. But if such a line came before the zone was known, that line
 * stayed in local time, so later lines with a zone are converted to local time instead. */
static void convert_to_common_zone(struct track *track, int64_t file_east_ns, struct stamp *own)
{
    local_zone_infer(&track->local, own);
    int64_t east_ns = track->local.is_known ? track->local.east_ns : file_east_ns;
    track->stays_local |= !own->has_zone && !track->local.is_known && !east_ns;
    if (!east_ns || own->has_zone != track->stays_local)
        return;
    own->at_ns += (uint64_t)(track->stays_local ? east_ns : -east_ns);
    own->has_zone = !track->stays_local;
}

/* Counts whether time went forwards or backwards since the previous line. A jump against the file's
 * usual direction means that another log was appended, so a new stretch of lines begins. */
static void detect_appended_log(struct tracks *tracks, struct track *track,
                                const struct stamp *stamp, const struct log_origin *origin)
{
    const struct stamp *before = &track->stamp;
    bool forwards = stamp->at_ns >= before->at_ns + before->grain_ns;
    bool backwards = stamp->at_ns + stamp->grain_ns <= before->at_ns;
    uint64_t gap_ns = forwards    ? stamp->at_ns - before->at_ns - before->grain_ns
                      : backwards ? before->at_ns - stamp->at_ns - stamp->grain_ns
                                  : 0;
    bool was_newest_first = is_newest_first(tracks),
         is_first = !tracks->forwards && !tracks->backwards;
    tracks->forwards += forwards;
    tracks->backwards += backwards;
    /* Ignore jumps of under a second: threads write their lines slightly out of order. */
    if (gap_ns < NS_PER_S || is_first || backwards == was_newest_first)
        return;
    if (track->stretch_count < STRETCHES_MAX)
        begin_stretch(tracks, track, origin);
    else
        tracks->stretches[track->stretch].is_mixed = true;
}

const struct track *tracks_timestamp_entry(struct tracks *tracks, const struct log_entry *entry)
{
    struct track *track = find_or_add_track(tracks, &entry->origin);
    struct stamp own;
    if (!track)
        return NULL;
    if (!stamp_find(entry->line, &tracks->today, &own))
        own = (struct stamp){0};
    if (own.grain_ns && !entry->received.grain_ns)
        convert_to_common_zone(track, entry->east_ns, &own);
    if (own.grain_ns && entry->received.grain_ns) {
        bool knew = track->knows_zone;
        infer_zone_offset(track, &own, &entry->received);
        /* The zone offset has just become known. Discard the earlier times, which were in another
         * zone. */
        if (!knew && track->zone_ns && track->keeps_own) {
            tracks->stretches[track->stretch].first_ns = UINT64_MAX;
            tracks->stretches[track->stretch].last_ns = 0;
            track->stamp.grain_ns = 0;
        }
    }
    struct stamp stamp = choose_line_time(track, own, entry->received);
    if (!stamp.grain_ns || stamp.at_ns >= NS_MAX)
        return track;
    if (track->stamp.grain_ns)
        detect_appended_log(tracks, track, &stamp, &entry->origin);
    struct log_stretch *stretch = &tracks->stretches[track->stretch];
    stretch->first_ns = min_u64(stretch->first_ns, stamp.at_ns);
    stretch->last_ns = max_u64(stretch->last_ns, stamp.at_ns);
    stretch->has_year = stamp.has_year;
    track->stamp = stamp;
    return track;
}

void tracks_close(struct tracks *tracks)
{
    map_close(&tracks->by_origin);
    free(tracks->tracks);
    free(tracks->stretches);
    *tracks = (struct tracks){0};
}
