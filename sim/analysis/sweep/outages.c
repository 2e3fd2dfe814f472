/* Times without a working leader over all runs: how many, how long, and what share of the time. */
#include "sim/analysis/sweep/page.h"
#include "sim/show/json/tree.h"

struct outages sweep_outages(const struct sweep *sweep)
{
    const struct summary *each = sweep_find(sweep, "failover.outage_ms");
    const struct summary *count = sweep_find(sweep, "outage.count");
    const struct summary *total = sweep_find(sweep, "outage.total_ms");
    const struct summary *longest = sweep_find(sweep, "outage.longest_ms");
    struct outages outages = {.count = 0};
    if (!count || !count->mean.known || !total || !total->mean.known || !longest)
        return outages;
    outages.known = true;
    outages.count = (uint64_t)(count->mean.number * (double)count->count + 0.5);
    outages.open = outages.count - (each ? each->count : 0);
    outages.longest = longest->max;
    if (sweep->simulated_ms > 0)
        outages.share = total->mean.number * (double)total->count / sweep->simulated_ms;
    if (each && outages.open == each->unended) {
        outages.median = each->quantiles[0].at;
        outages.p99 = each->quantiles[2].at;
    }
    return outages;
}

static void add_length(struct text *text, const char *name, struct value ms)
{
    double unit = ms.number >= 100000 ? 1000 : ms.number >= 1000 ? 10 : 0.1;
    if (ms.known)
        text_add(text, "%s %s", name,
                 short_duration((uint64_t)(ms.number / unit + 0.5) * (uint64_t)(unit * 1e6)).text);
    else
        text_add(text, "%s not ended", name);
}

void sweep_outages_text(const struct sweep *sweep, struct text *text)
{
    struct outages outages = sweep_outages(sweep);
    if (!outages.known || outages.count == 0) {
        text_add(text, "%s", outages.known ? "none after the first leader" : "not measured");
        return;
    }
    text_add(text, "%s", short_count(outages.count).text);
    if (outages.open == outages.count)
        text_add(text, ", none of them ended");
    else if (outages.open)
        text_add(text, " (%s not ended)", short_count(outages.open).text);
    if (outages.open < outages.count) {
        add_length(text, ", median", outages.median);
        add_length(text, ", p99", outages.p99);
    }
    add_length(text, outages.open ? ", longest at least" : ", longest", outages.longest);
    text_add(text, "; no working leader for %s %% of the time",
             short_number(100 * outages.share, outages.share < 0.1 ? 2 : 0).text);
}

void sweep_outages_tree(const struct sweep *sweep, cJSON *object)
{
    struct outages outages = sweep_outages(sweep);
    cJSON *item = cJSON_AddObjectToObject(object, "outages");
    tree_add_value(item, "count", (struct value){outages.known, (double)outages.count});
    tree_add_value(item, "not_ended", (struct value){outages.known, (double)outages.open});
    tree_add_value(item, "median_ms", outages.median);
    tree_add_value(item, "p99_ms", outages.p99);
    tree_add_value(item, "longest_ms", outages.longest);
    tree_add_value(item, "share", (struct value){outages.known, outages.share});
}
