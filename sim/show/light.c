#include "sim/show/light.h"

#include <stdio.h>

struct short_text format_runs_out_of_total(uint64_t runs, uint64_t all)
{
    struct short_text words;
    if (runs == 0 || all == 1)
        snprintf(words.text, sizeof words.text, "%s run", runs ? "the only" : "no");
    else if (runs == all)
        snprintf(words.text, sizeof words.text, "all %.15s runs", short_count(all).text);
    else
        snprintf(words.text, sizeof words.text, "%.15s of %.15s runs", short_count(runs).text,
                 short_count(all).text);
    return words;
}
