#include "sim/show/light.h"

const char *format_runs_out_of_total(uint64_t runs, uint64_t all)
{
    if (runs == 0 || all == 1)
        return runs ? "the only run" : "no run";
    return runs == all ? str("all %s runs", str_count(all))
                       : str("%s of %s runs", str_count(runs), str_count(all));
}
