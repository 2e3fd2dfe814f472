/* Quantiles, rates and counts, each with its interval. */
#include <inttypes.h>
#include <math.h>

#include "sim/analysis/report/parts.h"

/* ---- the answer: a few numbers that a person came for ---- */

static void add_number(struct doc *doc, struct estimate ms, const char *words)
{
    enum { LONG_MS = 100000 };
    if (!ms.at.known)
        return;
    bool seconds = ms.at.number >= LONG_MS;
    double unit = seconds ? 1000 : 1;
    doc_print(doc, "<div><dt>%s</dt><dd>%s%s %s", words, ms.at_least ? "at least " : "",
              sweep_number(ms.at.number / unit).text, seconds ? "s" : "ms");
    if (ms.bounded)
        doc_print(doc, "<small>%s to %s</small>", sweep_number(ms.low / unit).text,
                  isfinite(ms.high) ? sweep_number(ms.high / unit).text : "never");
    doc_print(doc, "</dd></div>\n");
}

static void add_answer(const struct group *group, struct doc *doc)
{
    if (!group || group->total->count == 0)
        return;
    const struct summary *total = group->total;
    doc_print(doc, "<h2 class=\"answer\">%s ", group->what);
    html_words(doc_text(doc), group->words);
    doc_print(doc, " <span>n = %s</span></h2>\n<dl class=\"answer\">\n",
              short_count(group->count).text);
    add_number(doc, sweep_quantile(total, 0), "half were over by then (p50)");
    add_number(doc, sweep_quantile(total, 2), "99 % were over by then (p99)");
    add_number(doc, sweep_max(total), "the longest");
    if (total->unended)
        doc_print(doc, "<div><dt>were not over when their run ended</dt><dd>%s</dd></div>\n",
                  short_count(total->unended).text);
    doc_print(doc, "</dl>");
}

/* A metric with one value a run, unless it was 0 in all. */
static void add_longest(const struct study *study, const char *metric, const char *title,
                        struct doc *doc)
{
    const struct summary *summary = sweep_find(&study->sweep, metric);
    if (!summary || !summary->max.known || summary->max.number <= 0)
        return;
    doc_print(doc, "<h2 class=\"answer\">%s <span>n = %s</span></h2>\n<dl class=\"answer\">\n",
              title, short_count(summary->count).text);
    add_number(doc, sweep_quantile(summary, 0), "half of the runs (p50)");
    add_number(doc, sweep_quantile(summary, 2), "99 % of the runs (p99)");
    add_number(doc, sweep_max(summary), "the longest");
    doc_print(doc, "</dl>");
}

void part_answer(const struct leaf *leaf, struct doc *doc)
{
    const struct study *study = leaf->study;
    add_answer(study_group(study, true), doc);
    if (!study_group(study, true))
        add_longest(study, "partition.longest_outage_ms",
                    "The longest time in which a partition could not acknowledge", doc);
    add_longest(study, "produce.stall_ms", "Until the producer gets on: its longest wait", doc);
    add_answer(study_group(study, false), doc);
}

/* ---- phases and quantiles ---- */

static void add_table(const struct study *study, const struct group *group, struct doc *doc)
{
    struct text caption = {0};
    text_add(&caption, "%s %s", group->what, group->words);
    sweep_phases_table(&study->sweep, group->name, text_of(&caption), doc);
    text_close(&caption);
}

/* Rare beside the usual, or never over: a sentence says it all. */
static bool has_table(const struct study *study, const struct group *group)
{
    enum { RARE = 100 };
    const struct group *usual = study_group(study, group->partitions);
    return group->total->count > 0 && (!usual || group->count * RARE >= usual->count);
}

static void add_sentence(const struct group *group, struct doc *doc)
{
    const struct summary *total = group->total;
    doc_print(doc, "<p>%s ", group->what);
    html_words(doc_text(doc), group->words);
    if (total->count == 0)
        doc_print(doc, ": none of %s was over when its run ended.</p>\n",
                  short_count(group->count).text);
    else
        doc_print(doc, ": n = %s, from %s ms on.</p>\n", short_count(group->count).text,
                  sweep_number(total->min.number).text);
}

void part_times(const struct leaf *leaf, struct doc *doc)
{
    const struct study *study = leaf->study;
    doc_print(doc, "<p>In ms. Below each number stands its 95 %% interval, whatever the "
                   "distribution. If a run ends before a leader is elected, that outage counts as "
                   "longer than all "
                   "others.</p>\n<div class=\"tables\">\n");
    for (uint32_t i = 0; i < study->group_count; i++)
        if (has_table(study, &study->groups[i]))
            add_table(study, &study->groups[i], doc);
    sweep_watched_table(&study->sweep, doc);
    doc_print(doc, "</div>\n");
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!has_table(study, &study->groups[i]))
            add_sentence(&study->groups[i], doc);
    if (study_group(study, true))
        doc_print(
            doc, "<p>Partitions of one run lose their leaders together, so their quantiles have no "
                 "intervals.</p>\n");
}

/* ---- terms ---- */

static void add_rate(struct doc *doc, uint64_t hits, uint64_t count)
{
    struct confidence rate = rate_interval(hits, count);
    text_add(doc_cell(doc, ""), "%s %%", short_number(100 * (double)hits / (double)count, 2).text);
    doc_interval(doc, short_number(100 * rate.low, 2).text, short_number(100 * rate.high, 2).text);
}

static void add_terms(const struct study *study, const struct group *group, struct doc *doc)
{
    struct text sql = {0};
    group_question(study, group, "count(*), sum(terms > 1), sum(split_votes > 0), max(terms)",
                   &sql);
    text_add(&sql, " AND outcome = 'elected'");
    sqlite3_stmt *row = store_prepare(study->own.store, "%s", text_of(&sql));
    if (store_step(study->own.store, row) && sqlite3_column_int64(row, 0) > 0) {
        uint64_t count = (uint64_t)sqlite3_column_int64(row, 0);
        doc_row(doc, group->words);
        doc_cell(doc, short_count(count).text);
        add_rate(doc, (uint64_t)sqlite3_column_int64(row, 1), count);
        add_rate(doc, (uint64_t)sqlite3_column_int64(row, 2), count);
        text_add(doc_cell(doc, ""), "%d", sqlite3_column_int(row, 3));
    }
    sqlite3_finalize(row);
    text_close(&sql);
}

void part_terms(const struct leaf *leaf, struct doc *doc)
{
    static const struct doc_column columns[] = {{.title = "elections"},
                                                {"n", .right = true},
                                                {"more than one term", .right = true},
                                                {"a split vote", .right = true},
                                                {"most terms", .right = true},
                                                {0}};
    const struct study *study = leaf->study;
    doc_table(doc, columns);
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!study->groups[i].partitions)
            add_terms(study, &study->groups[i], doc);
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "Why terms elected no leader, over all runs: ");
    sweep_failed_terms_text(&study->sweep, text);
    text_add(text, ".");
    text = doc_paragraph(doc, "", 0);
    text_add(text, "Elections that replaced a healthy leader: ");
    sweep_unplanned(&study->sweep, text);
    text_add(text, ".");
}
