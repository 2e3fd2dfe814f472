/* Merges the aliases of members. Logs that identify members by address may name one member in
 * several ways. */
#ifndef SIM_LOGS_ALIAS_H
#define SIM_LOGS_ALIAS_H

#include "sim/logs/logs.h"

/* Hashes an address. Spellings that differ only in case, a final dot or the name of the loopback
 * host get the same hash. */
uint64_t address_hash(const char *address);
/* Merges each member that is in no list of voters into the member, usually a voter, that has the
 * same address in another spelling. */
void aliases_merge(struct logs *logs);

#endif
