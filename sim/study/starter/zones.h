/* Parses --zones and --rtt: the zones of a generated scenario and the round trips between them. */
#ifndef SIM_STUDY_STARTER_ZONES_H
#define SIM_STUDY_STARTER_ZONES_H

#include "sim/base/text.h"

enum { ZONES_MAX = 26, ZONE_NAME_ROOM = 32 };

struct zones {
    uint64_t count;
    char names[ZONES_MAX][ZONE_NAME_ROOM];
    /* Indexed [i][j] with i < j. All are 0 if one time applies to all pairs. */
    uint64_t rtt_ns[ZONES_MAX][ZONES_MAX];
    uint64_t shortest_ns, longest_ns; /* of all round trips */
};

/* Adds zones named a, b, c and so on, until there are `count`. */
void zones_set_count(struct zones *zones, uint64_t count);
/* Parses a number of zones ("3") or their names ("us-east,eu-west,ap-south"). */
bool zones_read(struct zones *zones, const char *list, struct error *error);
/* Parses one time for all pairs, a time per pair in the order A-B, A-C, B-C, or a list such as
 * "A:B=70ms,..." that names every pair. */
bool zones_read_rtts(struct zones *zones, const char *list, struct error *error);

#endif
