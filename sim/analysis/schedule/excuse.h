/* Which harms a drawn schedule causes on purpose. They say nothing of the code under test. */
#ifndef SIM_ANALYSIS_SCHEDULE_EXCUSE_H
#define SIM_ANALYSIS_SCHEDULE_EXCUSE_H

#include <cjson/cJSON.h>

#include "sim/observe/run/state.h"

/* Is that harm, as the cluster shows it now, the schedule's own doing? */
bool schedule_excuses(const struct cluster_state *cluster, enum harm_id id,
                      const struct harm_sign *sign);
/* The harms of the run that its schedule does not excuse. */
uint32_t schedule_unexcused_harms(const struct run *run);
/* A storm can be replayed as an ordinary scenario, so it lists what is excused, and these `harms`.
 * Its clients stop, and its own expectations say whether followers must catch up. */
void schedule_expect_harms(cJSON *storm, uint32_t harms);

/* Does some client send until the run ends? */
bool schedule_clients_go_on(const struct scenario *scenario);

#endif
