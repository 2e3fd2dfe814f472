/* Quantiles, rates and counts, each with its interval. */
#include <inttypes.h>
#include <math.h>

#include <string.h>

#include "sim/analysis/report/parts.h"

/* ---- the answer: a few numbers that a person came for ---- */

/* "1082 to 1089"; nothing where the samples do not bound it. */
static void add_interval(struct text *text, const struct estimate *estimate)
{
    if (!estimate->bounded)
        return;
    text_add(text, "%s to ", sweep_number(estimate->low).text);
    text_add(text, "%s", isfinite(estimate->high) ? sweep_number(estimate->high).text : "never");
}

/* "1085 ms", "13260 s" */
static void add_time(struct text *text, double ms)
{
    enum { LONG_MS = 100000 };
    bool seconds = ms >= LONG_MS;
    text_add(text, "%s %s", sweep_number(seconds ? ms / 1000 : ms).text, seconds ? "s" : "ms");
}

static void add_number(struct text *html, struct value value, const struct estimate *estimate,
                       const char *words)
{
    struct text interval = {0};
    if (!value.known)
        return;
    text_add(html, "<div><dt>%s</dt><dd>", words);
    add_time(html, value.number);
    if (estimate)
        add_interval(&interval, estimate);
    if (interval.count)
        html_element(html, "small", text_of(&interval));
    text_add(html, "</dd></div>\n");
    text_close(&interval);
}

static void add_answer(const struct group *group, struct text *html)
{
    if (!group || group->total->count == 0)
        return;
    const struct summary *total = group->total;
    struct estimate p50 = sweep_quantile(total, 0), p99 = sweep_quantile(total, 2);
    text_add(html, "<h2 class=\"answer\">%s ", group->what);
    html_words(html, group->words);
    text_add(html, " <span>n = %s</span></h2>\n<dl class=\"answer\">\n",
             short_count(group->count).text);
    add_number(html, p50.at, &p50, "half were over by then (p50)");
    add_number(html, p99.at, &p99, "99 % were over by then (p99)");
    add_number(html, total->max, NULL, "the longest");
    if (total->unended)
        text_add(html, "<div><dt>were not over when their run ended</dt><dd>%s</dd></div>\n",
                 short_count(total->unended).text);
    text_add(html, "</dl>");
}

void part_answer(const struct leaf *leaf, struct text *html)
{
    add_answer(study_group(leaf->study, false), html);
    add_answer(study_group(leaf->study, true), html);
}

/* ---- phases and quantiles ---- */

void add_estimate(struct text *html, struct value value, const struct estimate *estimate)
{
    struct text interval = {0};
    text_add(html, "<td>%s", value.known ? sweep_number(value.number).text : "-");
    if (estimate && value.known) {
        add_interval(&interval, estimate);
        if (interval.count)
            html_element(html, "small", text_of(&interval));
    }
    text_add(html, "</td>");
    text_close(&interval);
}

static void add_row(struct text *html, const char *title, const struct group *group,
                    const struct summary *summary)
{
    text_add(html, "<tr%s>", summary == group->total ? " class=\"total\"" : "");
    html_element(html, "th scope=\"row\"", title);
    add_estimate(html, summary->mean, NULL);
    for (size_t i = 0; i < QUANTILES; i++) {
        struct estimate estimate = sweep_quantile(summary, i);
        add_estimate(html, estimate.at, &estimate);
    }
    add_estimate(html, summary->max, NULL);
    text_add(html, "</tr>\n");
}

static void add_caption(const struct group *group, struct text *html)
{
    text_add(html, "<caption>%s ", group->what);
    html_words(html, group->words);
    text_add(html, " <span>n = %s", short_count(group->count).text);
    if (group->total->unended)
        text_add(html, ", %s not over at the end", short_count(group->total->unended).text);
    text_add(html, "</span></caption>\n");
}

/* The head of a table of times. */
static void add_columns(struct text *html)
{
    static const char *const columns[] = {"mean", "p50", "p90", "p99", "p99.9", "longest"};
    text_add(html, "<thead><tr><th scope=\"col\">ms</th>");
    for (size_t i = 0; i < countof(columns); i++)
        html_element(html, "th scope=\"col\"", columns[i]);
    text_add(html, "</tr></thead>\n<tbody>\n");
}

static void add_table(const struct study *study, const struct group *group, struct text *html)
{
    static const char *const phases[2][6] = {
        {"no_quorum", "detect", "prevote", "vote", "commit", "total"},
        {"detect", "elect", "publish", "produce", "total"}};
    text_add(html, "<div class=\"scroll\"><table class=\"numbers\">\n");
    add_caption(group, html);
    add_columns(html);
    for (size_t i = 0; i < countof(phases[0]) && phases[group->partitions][i]; i++) {
        struct text name = {0};
        const char *phase = phases[group->partitions][i];
        text_add(&name, "%s_ms", phase);
        const struct summary *summary = sweep_phase(&study->sweep, group->name, text_of(&name));
        bool none = summary && summary->max.known && summary->max.number <= 0;
        if (summary && !none)
            add_row(html, strcmp(phase, "no_quorum") == 0 ? phase_words(PHASE_NO_QUORUM) : phase,
                    group, summary);
        text_close(&name);
    }
    text_add(html, "</tbody></table></div>\n");
}

/* One value a run, so that intervals hold. */
static void add_watched(const struct study *study, struct text *html)
{
    struct text rows = {0};
    uint64_t runs = 0;
    for (size_t row = 0; row < WATCHED_COUNT; row++) {
        const char *words;
        const struct summary *summary = sweep_watched(&study->sweep, row, &words);
        if (!summary)
            continue;
        runs = summary->count;
        text_add(&rows, "<tr>");
        html_element(&rows, "th scope=\"row\"", words);
        add_estimate(&rows, summary->mean, NULL);
        for (size_t i = 0; i < QUANTILES; i++)
            add_estimate(&rows, sweep_quantile(summary, i).at, &summary->quantiles[i]);
        add_estimate(&rows, summary->max, NULL);
        text_add(&rows, "</tr>\n");
    }
    if (rows.count) {
        text_add(html,
                 "<div class=\"scroll\"><table class=\"numbers\">\n<caption>Partitions, each run "
                 "<span>n = %s</span></caption>\n",
                 short_count(runs).text);
        add_columns(html);
        text_add(html, "%s</tbody></table></div>\n", text_of(&rows));
    }
    text_close(&rows);
}

/* Rare beside the usual, or never over: a sentence says it all. */
static bool has_table(const struct study *study, const struct group *group)
{
    enum { RARE = 100 };
    const struct group *usual = study_group(study, group->partitions);
    return group->total->count > 0 && (!usual || group->count * RARE >= usual->count);
}

static void add_sentence(const struct group *group, struct text *html)
{
    const struct summary *total = group->total;
    text_add(html, "<p>%s ", group->what);
    html_words(html, group->words);
    if (total->count == 0)
        text_add(html, ": none of %s was over when its run ended.</p>\n",
                 short_count(group->count).text);
    else
        text_add(html, ": n = %s, from %s ms on.</p>\n", short_count(group->count).text,
                 sweep_number(total->min.number).text);
}

void part_times(const struct leaf *leaf, struct text *html)
{
    const struct study *study = leaf->study;
    text_add(html, "<p>In ms. Below each number stands its 95 %% interval, whatever the "
                   "distribution. If a run ends before a leader is elected, that outage counts as "
                   "longer than all "
                   "others.</p>\n<div class=\"tables\">\n");
    for (uint32_t i = 0; i < study->group_count; i++)
        if (has_table(study, &study->groups[i]))
            add_table(study, &study->groups[i], html);
    add_watched(study, html);
    text_add(html, "</div>\n");
    for (uint32_t i = 0; i < study->group_count; i++)
        if (!has_table(study, &study->groups[i]))
            add_sentence(&study->groups[i], html);
    if (study_group(study, true))
        text_add(html,
                 "<p>Partitions of one run lose their leaders together, so their quantiles have no "
                 "intervals.</p>\n");
}

/* ---- charts ---- */

void part_charts(const struct leaf *leaf, struct text *html)
{
    if (!leaf->pictures->drawn) {
        text_add(html, "<p class=\"missed\">The pictures are missing: gnuplot is not installed "
                       "where this page was made. Their data and scripts lie beside it. Once it is "
                       "there, the command at the end of this page makes it whole.</p>");
        return;
    }
    text_add(html, "<div class=\"figures\">\n");
    add_pictures(leaf, false, html);
    text_add(html, "</div>");
}

/* ---- terms ---- */

static void add_rate(struct text *html, uint64_t hits, uint64_t count)
{
    struct confidence rate = rate_interval(hits, count);
    text_add(html, "<td>%s %%", short_number(100 * (double)hits / (double)count, 2).text);
    text_add(html, "<small>%s to ", short_number(100 * rate.low, 2).text);
    text_add(html, "%s</small></td>", short_number(100 * rate.high, 2).text);
}

static void add_terms(const struct study *study, const struct group *group, struct text *html)
{
    struct text sql = {0};
    group_question(study, group, "count(*), sum(terms > 1), sum(split_votes > 0), max(terms)",
                   &sql);
    text_add(&sql, " AND outcome = 'elected'");
    sqlite3_stmt *row = store_prepare(study->own.store, "%s", text_of(&sql));
    if (store_step(study->own.store, row) && sqlite3_column_int64(row, 0) > 0) {
        uint64_t count = (uint64_t)sqlite3_column_int64(row, 0);
        text_add(html, "<tr>");
        html_element(html, "th scope=\"row\"", group->words);
        text_add(html, "<td>%s</td>", short_count(count).text);
        add_rate(html, (uint64_t)sqlite3_column_int64(row, 1), count);
        add_rate(html, (uint64_t)sqlite3_column_int64(row, 2), count);
        text_add(html, "<td>%d</td></tr>\n", sqlite3_column_int(row, 3));
    }
    sqlite3_finalize(row);
    text_close(&sql);
}

static void add_reasons(const struct sweep *sweep, struct text *html)
{
    struct text words = {0};
    for (enum failure failure = FAILURE_NONE; failure < FAILURE_COUNT; failure++) {
        uint64_t count = sweep_failed_terms(sweep, failure);
        if (count)
            text_add(&words, "%s%s %s", words.count ? ", " : "", failure_name(failure),
                     short_count(count).text);
    }
    text_add(html, "<p>Why terms elected no leader, over all runs: ");
    html_words(html, words.count ? text_of(&words) : "none did");
    text_add(html, ".</p>\n");
    text_close(&words);
}

void part_terms(const struct leaf *leaf, struct text *html)
{
    const struct study *study = leaf->study;
    struct text rows = {0}, unplanned = {0};
    for (uint32_t i = 0; i < study->group_count && !study->groups[i].partitions; i++)
        add_terms(study, &study->groups[i], &rows);
    if (rows.count)
        text_add(html,
                 "<div class=\"scroll\"><table class=\"numbers\">\n<thead><tr><th "
                 "scope=\"col\">elections</th><th scope=\"col\">n</th><th scope=\"col\">more than "
                 "one term</th><th scope=\"col\">a split vote</th><th scope=\"col\">most "
                 "terms</th></tr></thead>\n<tbody>\n%s</tbody></table></div>\n",
                 text_of(&rows));
    add_reasons(&study->sweep, html);
    sweep_unplanned(&study->sweep, &unplanned);
    text_add(html, "<p>Elections that replaced a healthy leader: ");
    html_words(html, text_of(&unplanned));
    text_add(html, ".</p>");
    text_close(&rows);
    text_close(&unplanned);
}
