#include "sim/explain/trials/missing_target.h"

#include "sim/explain/observed.h"
#include "sim/observe/run/state.h"

uint64_t run_past_missing_targets(struct run *run, struct scenario *scenario, uint64_t seed,
                                  const struct run_options *options)
{
    uint64_t targetless = 0;
    run_execute(run, scenario, seed, options);
    while (run->end == RUN_MISSED_TARGET) {
        uint64_t bit = entry_bit(run->cluster->missed_item - 1);
        must(!(targetless & bit));
        targetless |= bit;
        for (uint32_t i = 0; i < scenario->item_count; i++)
            scenario->items[i].optional |= !scenario->items[i].chaos && entry_bit(i) == bit;
        run_execute(run, scenario, seed, options);
    }
    return targetless;
}
