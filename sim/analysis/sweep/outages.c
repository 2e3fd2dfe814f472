/* Reports the outages of all runs: how many, how long, and what share of the simulated time. */
#include "sim/analysis/sweep/page.h"
#include "sim/show/json/tree.h"

/* Summarises all outages. A run that never had a working leader counts as one unfinished outage. */
struct outages {
    bool known; /* false if the results file is too old to record outages */
    uint64_t count, open;
    /* Outage lengths in ms. A percentile is unknown if it falls on an outage that had not ended
     * when its run did. */
    struct value median, p99, longest;
    struct value share; /* share of the simulated time */
};

static struct outages summarise_outages(const struct sweep *sweep)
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
    outages.share.known = !sweep->scenario->until_failover;
    if (sweep->simulated_ms > 0)
        outages.share.number = total->mean.number * (double)total->count / sweep->simulated_ms;
    if (each && outages.open == each->unended) {
        outages.median = each->quantiles[0].at;
        outages.p99 = each->quantiles[2].at;
    }
    return outages;
}

/* ---- partitions ---- */

static void add_estimate(struct text *text, const char *name, struct estimate ms)
{
    text_add(
        text, "%s %s", name,
        result_time_text((struct result_time){ms.at.known, ms.at_least, .ms = ms.at.number}).text);
}

/* Adds the distribution, such as "p50 8.21 s, p99 9.3 s, longest 9.4 s". */
static void add_distribution(struct text *text, const struct summary *summary)
{
    add_estimate(text, "p50", summary->quantiles[0]);
    add_estimate(text, ", p99", summary->quantiles[2]);
    add_estimate(text, ", longest", sweep_max(summary));
}

const char *sweep_describe_lost_records(const struct sweep *sweep)
{
    struct text *text = &(struct text){0};
    const struct summary *lost = sweep_find(sweep, "produce.lost");
    if (!lost || !(lost->max.number > 0))
        return str_take(text);
    uint64_t records = (uint64_t)(lost->mean.number * (double)lost->count + 0.5);
    text_add(text, "%s acknowledged record%s, up to %s per run", short_count(records).text,
             records == 1 ? "" : "s", short_count((uint64_t)lost->max.number).text);
    return str_take(text);
}

static void describe_partition_outages(const struct sweep *sweep, struct text *text)
{
    text_add(text, "A partition was unavailable for writes in %s of %s. Longest outage per run: ",
             short_count(sweep->partition_outages).text, short_counted(sweep->runs, "run").text);
    add_distribution(text, sweep_find(sweep, "partition.longest_outage_ms"));
}

/* Returns true if the longest partition outage clearly exceeds the longest failover. Otherwise
 * the outage needs no line of its own, because the failover is already printed. */
static bool outage_outlasts_failover(const struct sweep *sweep)
{
    const struct summary *outage = sweep_find(sweep, "partition.longest_outage_ms");
    const struct leader_results *leaders = &sweep->results.partitions;
    return !leaders->cause_count || outage->max_at_least ||
           outage->max.number > 1.1 * leaders->failover[0].times.longest.ms;
}

/* ---- followers that need a snapshot ---- */

static void describe_snapshot_catch_up(const struct sweep *sweep, struct text *text)
{
    const struct summary *sent = sweep_find(sweep, "snapshots.sent");
    const struct summary *behind = sweep_find(sweep, "snapshots.behind");
    const struct summary *time = sweep_find(sweep, "snapshots.catch_up_ms");
    if (!sent || !behind || !time || !(sent->max.number > 0))
        return;
    uint64_t followers = (uint64_t)(behind->mean.number * (double)behind->count + 0.5);
    if (followers)
        text_add(text, "%s follower%s had NOT CAUGHT UP when %s ended. ",
                 short_count(followers).text, followers == 1 ? "" : "s",
                 followers == 1 ? "its run" : "their runs");
    text_add(text, "Leaders sent %s per run on average. Longest catch-up per run: ",
             short_number(sent->mean.number, 1).text);
    add_distribution(text, time);
}

/* ---- output ---- */

/* Prints a paragraph each on lost records, snapshot catch-up and partition outages, if they
 * occurred. Unless `verbose` is set, omits outages that do not clearly outlast the failover. */
static void print_outage_summary(const struct sweep *sweep, bool verbose, struct doc *doc)
{
    enum { COLUMN = 11 };
    text_add(doc_paragraph(doc, "LOST", COLUMN), "%s", sweep_describe_lost_records(sweep));
    describe_snapshot_catch_up(sweep, doc_paragraph(doc, "SNAPSHOTS", COLUMN));
    if (sweep->partition_outages && (verbose || outage_outlasts_failover(sweep)))
        describe_partition_outages(sweep, doc_paragraph(doc, "OUTAGES", COLUMN));
}

void sweep_print_outages(const struct sweep *sweep, struct doc *doc)
{
    print_outage_summary(sweep, true, doc);
}

void sweep_print_outages_briefly(const struct sweep *sweep, struct doc *doc)
{
    print_outage_summary(sweep, false, doc);
}

static void add_partition_outages_json(const struct sweep *sweep, cJSON *object)
{
    const struct summary *longest = sweep_find(sweep, "partition.longest_outage_ms");
    if (!longest)
        return;
    cJSON *item = cJSON_AddObjectToObject(object, "partition_outages");
    tree_add_count(item, "runs", sweep->partition_outages);
    tree_add_value(item, "median_ms", longest->quantiles[0].at);
    tree_add_value(item, "p99_ms", longest->quantiles[2].at);
    tree_add_value(item, "longest_ms", longest->max);
}

void sweep_add_outages_json(const struct sweep *sweep, cJSON *object)
{
    struct outages outages = summarise_outages(sweep);
    add_partition_outages_json(sweep, object);
    cJSON *item = cJSON_AddObjectToObject(object, "outages");
    tree_add_value(item, "count", (struct value){outages.known, (double)outages.count});
    tree_add_value(item, "not_ended", (struct value){outages.known, (double)outages.open});
    tree_add_value(item, "median_ms", outages.median);
    tree_add_value(item, "p99_ms", outages.p99);
    tree_add_value(item, "longest_ms", outages.longest);
    tree_add_value(item, "share", outages.share);
}
