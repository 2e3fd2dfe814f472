/* Decides which harms a random fault schedule causes on purpose. Those harms are excused, because
 * they show no bug in the code under test.
 *
 * "Which harms does a schedule excuse?" is decided only here, and checked by tests/cli/storms.sh.
 */
#ifndef SIM_SEARCH_SCHEDULE_EXCUSE_H
#define SIM_SEARCH_SCHEDULE_EXCUSE_H

#include <cjson/cJSON.h>

#include "sim/observe/run/state.h"

/* Returns true if the random scenario itself explains this harm in the cluster's current state. */
bool schedule_excuses_harm(const struct cluster_state *cluster, enum harm_id id,
                           const struct harm_sign *sign);
/* Returns the set of the run's harms that its random scenario does not explain. */
uint32_t harms_not_explained_by_faults(const struct run *run);
/* Sets "expected_harms" in a generated fault scenario, so that it can be replayed like any other
 * scenario. The list holds `harms` and the harms that random faults may always cause. The harm
 * clients-unserved is listed because the clients stop sending early. The harm followers-behind is
 * listed because "expect" has its own check for lagging followers. */
void set_expected_harms(cJSON *plan, uint32_t harms);

/* Returns true if some client keeps sending until the run ends. */
bool clients_send_until_run_ends(const struct scenario *scenario);

#endif
