/* Finds the state of a cluster where its logs end. */
#ifndef SIM_ANALYSIS_DIAGNOSE_INFER_END_H
#define SIM_ANALYSIS_DIAGNOSE_INFER_END_H

#include "sim/analysis/diagnose/infer/incident.h"

/* Needs the incident's leaderships and voters. Lines after `until_ns` are left out. */
void end_open(struct end *end, const struct incident *incident, uint64_t until_ns);
void end_close(struct end *end);

/* NULL: the id is no member's. */
struct standing *standing_of(const struct end *end, const struct logs *logs, uint64_t id);
uint32_t count_voters(const struct end *end, const struct incident *incident, enum stance stance);
/* How much a reason says about what to mend: from 0 to TELLS_MISTAKE. */
enum { TELLS_MISTAKE = 4 }; /* a mistake of configuration, which does not pass by itself */
int reason_tells(enum reason reason);

#endif
