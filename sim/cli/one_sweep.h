/* Delivers the result of `sweep`, `merge` or `report`, whose table has one cell. */
#ifndef SIM_CLI_ONE_SWEEP_H
#define SIM_CLI_ONE_SWEEP_H

#include "sim/cli/command.h"
#include "sim/cli/delivery.h"

static inline int status_of_store(enum store_end end)
{
    return end == STORE_OPEN ? STATUS_HELD : end == STORE_FAILED ? STATUS_OUTPUT : STATUS_USAGE;
}

struct study_table table_of_sweep(const struct sweep_report *report,
                                  const struct output_flags *given);
/* Returns the exit status, and closes the delivery. */
int deliver_sweep(struct outputs *delivery, const struct sweep_report *report);

#endif
