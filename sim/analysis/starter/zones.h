/* The zones of a starter scenario and the round trips between them: --zones and --rtt. */
#ifndef SIM_ANALYSIS_STARTER_ZONES_H
#define SIM_ANALYSIS_STARTER_ZONES_H

#include "sim/base/text.h"

enum { ZONES_MAX = 26, ZONE_NAME_ROOM = 32 };

struct zones {
    uint64_t count;
    char names[ZONES_MAX][ZONE_NAME_ROOM];
    uint64_t rtt_ns[ZONES_MAX][ZONES_MAX]; /* [i][j] with i < j; all 0 if one time is for all */
    uint64_t shortest_ns, longest_ns;      /* of all round trips */
};

/* Names the zones a, b, c and so on. */
void zones_set_count(struct zones *zones, uint64_t count);
/* "3" or "us-east,eu-west,ap-south". */
bool zones_read(struct zones *zones, const char *list, struct error *error);
/* One time, a time for each pair in the order A-B, A-C, B-C, or "A:B=70ms,..." for all pairs. */
bool zones_read_rtts(struct zones *zones, const char *list, struct error *error);

#endif
