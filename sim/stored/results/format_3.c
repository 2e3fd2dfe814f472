/* Migrates format 3. Its availability includes the cold start, and its figures and harms of clients
 * excuse slow replies during faults. Today's values cannot be computed from them, so they are kept
 * and marked. */
#include "sim/stored/results/parts.h"

bool migrate_format_3(struct store *store)
{
    return store_mark_unknown(store, UNKNOWN_TODAYS_FIGURES);
}
