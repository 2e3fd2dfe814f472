#include "sim/show/light.h"

#include <stdio.h>

/* Returns the subject of a sentence about a harm, such as "no run", "3 of 20 runs" or "all 20
 * runs". */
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
