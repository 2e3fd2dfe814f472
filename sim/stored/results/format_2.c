/* Migrates format 2. Its runs could have "excused" harms: what clients suffered only because they
 * asked a faulty node. These warned and failed nothing, as expected harms do.
 *
 * Its client.failed_share includes the cold start. The values are kept. */
#include "sim/stored/results/parts.h"
#include "sim/stored/results/sql.h"

static bool expect_excused_harms(struct store *store)
{
    return !store_has_column(store, "part", "run", "excused_harms") ||
           store_exec(store,
                      "UPDATE main.run SET harms = trim(run.harms || ' ' || old.excused_harms), "
                      "expected_harms = trim(run.expected_harms || ' ' || old.excused_harms) "
                      "FROM part.run old WHERE old.seed = run.seed AND old.excused_harms <> ''");
}

bool migrate_format_2(struct store *store)
{
    /* These samples only chose the wording of a verdict about the cold start. */
    return store_exec(store, "DELETE FROM main.asked WHERE kind = 'later failures'") &&
           expect_excused_harms(store);
}
