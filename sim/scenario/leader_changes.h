/* Reads from saved metrics how often a real etcd cluster changed its leader. */
#ifndef SIM_SCENARIO_LEADER_CHANGES_H
#define SIM_SCENARIO_LEADER_CHANGES_H

#include "sim/base/text.h"

struct leader_changes {
    uint64_t count;   /* excludes the first leader after the member's start */
    uint64_t over_ns; /* length of the observed period, or 0 if unknown */
    uint64_t syncs;   /* fsyncs of the member's log in that period, or 0 if unknown */
};

/* Reads the leader changes from a metrics file. All members count the same elections, so the member
 * with the most is used. A file without the counter gives zero changes. Returns false and sets
 * `error` if the file is invalid. */
bool leader_changes_read(const char *file, struct leader_changes *changes, struct error *error);

#endif
