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
    outages.share.known = !sweep->scenario->until_failover;
    if (sweep->simulated_ms > 0)
        outages.share.number = total->mean.number * (double)total->count / sweep->simulated_ms;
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

static void raft_text(const struct sweep *sweep, struct text *text)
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
    if (sweep->results.leaderless_share.known)
        text_add(text, "; no working leader for %s %% of the time",
                 short_number(100 * outages.share.number, outages.share.number < 0.1 ? 2 : 0).text);
}

/* ---- partitions ---- */

static void add_estimate(struct text *text, const char *name, struct estimate ms)
{
    text_add(text, "%s", name);
    add_length(text, ms.at_least ? " at least" : "", ms.at);
}

/* "median 8.21 s, p99 9.3 s, longest 9.4 s" */
static void add_spread(struct text *text, const struct summary *summary)
{
    add_estimate(text, "median", summary->quantiles[0]);
    add_estimate(text, ", p99", summary->quantiles[2]);
    add_estimate(text, ", longest", sweep_max(summary));
}

void sweep_lost_text(const struct sweep *sweep, struct text *text)
{
    const struct summary *lost = sweep_find(sweep, "produce.lost");
    if (!lost || !(lost->max.number > 0))
        return;
    uint64_t records = (uint64_t)(lost->mean.number * (double)lost->count + 0.5);
    text_add(text, "%s acknowledged record%s, at most %s in a run", short_count(records).text,
             records == 1 ? "" : "s", short_count((uint64_t)lost->max.number).text);
}

static void partitions_text(const struct sweep *sweep, struct text *text)
{
    if (!sweep->partition_outages) {
        text_add(text, "none of a partition after its first leader");
        return;
    }
    text_add(text,
             "a partition could not acknowledge in %s of %s runs; the longest time of a run: ",
             short_count(sweep->partition_outages).text, short_count(sweep->runs).text);
    add_spread(text, sweep_find(sweep, "partition.longest_outage_ms"));
}

static void failover_text(const struct sweep *sweep, struct text *text)
{
    const struct new_leaders *led = &sweep->new_leaders;
    if (!led->count)
        return;
    add_length(text, "median", led->median);
    add_length(text, ", p99", led->p99);
    add_length(text, ", longest", led->longest);
    text_add(text, " (%s, n = %s)", partition_cause_name(led->cause), short_count(led->count).text);
}

static void producer_text(const struct sweep *sweep, struct text *text)
{
    const struct summary *stall = sweep_find(sweep, "produce.stall_ms");
    if (!stall || !stall->count)
        return;
    add_spread(text, stall);
    text_add(text, " (worst of a run)");
}

/* ---- followers that need a snapshot ---- */

static void snapshots_text(const struct sweep *sweep, struct text *text)
{
    const struct summary *sent = sweep_find(sweep, "snapshots.sent");
    const struct summary *behind = sweep_find(sweep, "snapshots.behind");
    const struct summary *time = sweep_find(sweep, "snapshots.catch_up_ms");
    if (!sent || !behind || !time || !(sent->max.number > 0))
        return;
    uint64_t followers = (uint64_t)(behind->mean.number * (double)behind->count + 0.5);
    if (followers)
        text_add(text, "%s follower%s NOT CAUGHT UP when %s ended; ", short_count(followers).text,
                 followers == 1 ? "" : "s", followers == 1 ? "its run" : "their runs");
    text_add(text, "%s sent in a run on average; the longest catch-up of a run: ",
             short_number(sent->mean.number, 1).text);
    add_spread(text, time);
}

/* ---- all of them ---- */

static const struct line {
    const char *label, *words; /* at the head of a line; within a paragraph */
    void (*add)(const struct sweep *sweep, struct text *text);
} partition_lines[] = {
    {"OUTAGES", "", partitions_text},
    {"NEW LEADER", ". A new leader after: ", failover_text},
    {"PRODUCER", ". The producer gets on after: ", producer_text},
};

void sweep_outages_lines(const struct sweep *sweep, struct doc *doc)
{
    enum { COLUMN = 11 };
    sweep_lost_text(sweep, doc_paragraph(doc, "LOST", COLUMN));
    snapshots_text(sweep, doc_paragraph(doc, "SNAPSHOTS", COLUMN));
    if (sweep->partition_outages)
        partitions_text(sweep, doc_paragraph(doc, "OUTAGES", COLUMN));
}

void sweep_outages_text(const struct sweep *sweep, struct text *text)
{
    if (sweep->scenario->layout.partition_count) {
        for (size_t i = 0; i < countof(partition_lines); i++) {
            struct text line = {0};
            partition_lines[i].add(sweep, &line);
            if (line.count)
                text_add(text, "%s%s", partition_lines[i].words, text_of(&line));
            text_close(&line);
        }
        text_add(text, ". Outages of the %s: ",
                 sweep->scenario->elector->controller ? "controller" : "Raft leader");
    }
    raft_text(sweep, text);
    struct text snapshots = {0};
    snapshots_text(sweep, &snapshots);
    if (snapshots.count)
        text_add(text, ". Snapshots: %s", text_of(&snapshots));
    text_close(&snapshots);
}

static void add_partitions_tree(const struct sweep *sweep, cJSON *object)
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

void sweep_outages_tree(const struct sweep *sweep, cJSON *object)
{
    struct outages outages = sweep_outages(sweep);
    add_partitions_tree(sweep, object);
    cJSON *item = cJSON_AddObjectToObject(object, "outages");
    tree_add_value(item, "count", (struct value){outages.known, (double)outages.count});
    tree_add_value(item, "not_ended", (struct value){outages.known, (double)outages.open});
    tree_add_value(item, "median_ms", outages.median);
    tree_add_value(item, "p99_ms", outages.p99);
    tree_add_value(item, "longest_ms", outages.longest);
    tree_add_value(item, "share", outages.share);
}
