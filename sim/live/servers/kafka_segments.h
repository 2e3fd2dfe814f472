/* Reads a partition's records from a broker's files, which works even if no client can reach it. */
#ifndef SIM_LIVE_SERVERS_KAFKA_SEGMENTS_H
#define SIM_LIVE_SERVERS_KAFKA_SEGMENTS_H

#include "sim/live/servers/system.h"

/* Appends the ID of each write that the log segments in `folder` hold. An incomplete last batch is
 * ignored, because the broker may still be writing it. */
bool kafka_read_segments(const char *folder, struct write_ids *ids, struct error *error);

#endif
