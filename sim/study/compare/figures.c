#include "sim/study/compare/figures.h"

static void set_count_of_total(struct result_summary *summary, int side, uint64_t count,
                               uint64_t all)
{
    summary->values[side] = (struct value){.known = true, .number = (double)count};
    summary->texts[side] = str("%s of %s", str_count(count), str_count(all));
}

/* Returns, for each scenario, the number of runs with this harm. */
struct result_summary summarise_harm(const struct harm_comparison *harms, uint32_t row)
{
    struct result_summary summary = {SUMMARY_OF_AMOUNT, .unit = "runs",
                                     .result = rating_name(harms->rows[row].rating)};
    const struct harm_change *change = &harms->rows[row];
    if (change->rating == RATING_SAME && change->runs[0] != change->runs[1])
        summary.result =
            change->against[0] + change->against[1] ? "not significant" : "not counted";
    summary.title = str("%s (runs)", harm_row_title(row));
    summary.is_main_result = row == HARM_term_churn;
    for (int side = 0; side < 2; side++)
        set_count_of_total(&summary, side, change->runs[side], harms->seeds);
    return summary;
}

/* Returns, for each scenario, the number of runs in which its acknowledgements were riskier than
 * the other scenario's, as with acks=1 instead of acks=all. */
struct result_summary summarise_riskier_ack_runs(const struct harm_comparison *harms)
{
    struct result_summary summary = {SUMMARY_OF_AMOUNT, "weaker acknowledgements (runs)", "runs",
                                     .result = rating_name(harms->acks.rating)};
    for (int side = 0; side < 2; side++)
        set_count_of_total(&summary, side, harms->acks.against[side], harms->seeds);
    return summary;
}

/* Returns how often each scenario replaces a healthy leader, per month. A rate that has only a
 * bound is marked unknown, so that it gets no bar. Confidence intervals are left out, because the
 * report's opening verdict shows them. */
static struct result_summary summarise_needless_elections(const struct change_verdict *change)
{
    struct result_summary summary = {SUMMARY_OF_AMOUNT, "needless elections per month", "elections",
                                     .result = rating_name(change->rating)};
    for (int side = 0; side < 2; side++) {
        const struct needless *needless = &change->needless[side];
        summary.values[side] = (struct value){.known = needless_has_rate(needless),
                                              .number = needless->rate * DAYS_A_MONTH};
        summary.texts[side] = needless_rate_text(needless, false);
    }
    return summary;
}

/* Returns how often something happened in each scenario, as counts such as "3 of 20". */
static struct result_summary summarise_rate(const struct rate *rate)
{
    struct result_summary summary = {SUMMARY_OF_AMOUNT, .unit = rate->of,
                                     .result = rating_name(rate->sure)};
    summary.title = str("%s (%s)", rate_title(rate->name), rate->of);
    for (int side = 0; side < 2; side++)
        set_count_of_total(&summary, side, rate->sides[side].hits, rate->sides[side].count);
    return summary;
}

/* Returns one statistic of a metric, such as failover p99, for each scenario. */
static struct result_summary summarise_statistic(const struct comparison *c,
                                                 const struct change *change)
{
    const struct metric *metric =
        c->runs->metrics[c->by_outages ? c->outages : c->metric].ref.metric;
    bool is_time = metric->unit == UNIT_MS;
    struct result_summary summary = {is_time && !c->by_outages ? SUMMARY_OF_TIMES
                                                               : SUMMARY_OF_AMOUNT,
                                     .unit = is_time ? "time" : "value",
                                     .is_time = is_time,
                                     .is_share = metric->unit == UNIT_FRACTION,
                                     .values = {change->a, change->b},
                                     .result = rating_name(c->verdict)};
    if (c->by_outages) {
        summary.title = "time without a leader per run";
    } else if (c->tolerance.of_failures) {
        summary.title = "failed requests (worst client)";
        summary.unit = "mean share";
    } else {
        const char *name = c->runs->metrics[c->metric].name;
        const char *title = c->tolerance.title ? c->tolerance.title : name;
        summary.title = str("%s %s", title, change->name);
        summary.is_metric_name = title == name;
        summary.is_main_result = c->tolerance.is_main_result && change != &c->changes[CHANGE_P999];
    }
    for (int side = 0; side < 2; side++)
        summary.texts[side] = summary.values[side].known
                                  ? compared_amount(c, summary.values[side].number)
                              : c->unended[side] ? "unfinished"
                                                 : "none";
    return summary;
}

struct result_summary summarise_metric_change(const struct comparison *c)
{
    static const int statistics[] = {CHANGE_P99, CHANGE_P999, CHANGE_P90, CHANGE_P50, CHANGE_MEAN};
    static const int rates[] = {RATE_RISING, RATE_DISRUPTED, RATE_SPURIOUS, RATE_UNNECESSARY,
                                RATE_TERMS};
    if (c->rates[RATE_BROKEN].sides[1].hits)
        return summarise_rate(&c->rates[RATE_BROKEN]);
    if (c->by_outages)
        return summarise_statistic(c, &c->outage);
    if (c->rates[RATE_UNENDED].sure != RATING_SAME)
        return summarise_rate(&c->rates[RATE_UNENDED]);
    bool has_moved = c->verdict != RATING_SAME && c->verdict != RATING_UNSURE;
    for (size_t i = 0; has_moved && i < countof(statistics); i++)
        if (c->changes[statistics[i]].judged != RATING_SAME)
            return summarise_statistic(c, &c->changes[statistics[i]]);
    for (size_t i = 0; has_moved && i < countof(rates); i++)
        if (c->rates[rates[i]].judged != RATING_SAME)
            return summarise_rate(&c->rates[rates[i]]);
    return summarise_statistic(
        c, c->seeds_needed && !c->unsettled_outages ? &c->unsettled : &c->changes[CHANGE_P50]);
}

static struct result_summary summarise_objective(const struct compare_report *report,
                                                 const struct objective_answer *answer)
{
    const struct objective_answer *before =
        find_matching_objective(&report->variants[0].objectives, answer);
    return (struct result_summary){
        SUMMARY_OF_OBJECTIVE, str("%s %s", answer->objective->text, answer->limit->text),
        .texts = {before ? before->value_text : "-", answer->value_text},
        .result = objective_state_name(answer->state), .is_metric_name = true};
}

const char *result_summary_heading(const struct result_summary *summary)
{
    return summary->is_metric_name ? summary->title : str_capital(summary->title);
}

const char *chart_metric_name(const struct comparison *c)
{
    bool is_key = plain_name(c) == c->runs->metrics[c->metric].name;
    return is_key && c->tolerance.title ? c->tolerance.title : plain_name(c);
}

struct result_summary summarise_change(const struct change_verdict *change, bool harms_first,
                                       const struct comparison *metric)
{
    if (change->reason == REASON_TRADED_HARMS)
        return summarise_harm(&change->harms, harms_first_in_table(change->avoided));
    if (change->reason == REASON_COPIES)
        return summarise_riskier_ack_runs(&change->harms);
    if (change->reason == REASON_NEEDLESS && !change->too_short.count)
        return summarise_needless_elections(change);
    uint32_t row = harms_headline_row(&change->harms);
    return harms_first && row != HARM_ROWS ? summarise_harm(&change->harms, row)
                                           : summarise_metric_change(metric);
}

struct result_summary summarise_main_result(const struct compare_report *report)
{
    const struct variant *b = &report->variants[1];
    const struct subject subject = compare_pair_judgement(report).subject;
    if (subject.kind == SUBJECT_OBJECTIVE)
        return summarise_objective(report, answer_of_subject(&b->objectives, &subject));
    if (subject.harms || subject.kind == SUBJECT_FAILED_CHECKS)
        return summarise_harm(&b->change.harms,
                              subject.harms ? harms_first_in_table(subject.harms) : ROW_MISSED);
    return summarise_change(&b->change, false, comparison_to_chart(report));
}

bool find_quoted_figures(const struct compare_report *report, const struct subject *subject,
                         struct web_tile *card)
{
    if (subject->kind != SUBJECT_METRIC && subject->kind != SUBJECT_TIMEOUT)
        return false;
    const struct result_summary summary = summarise_main_result(report);
    if (subject->kind == SUBJECT_TIMEOUT && summary.kind == SUMMARY_OF_TIMES)
        return false; /* that time is the gain, not the risk that the verdict names */
    *card = (struct web_tile){result_summary_heading(&summary),
                              {{summary.texts[0], ""}, {summary.texts[1], ""}},
                              .decided = true};
    return true;
}
