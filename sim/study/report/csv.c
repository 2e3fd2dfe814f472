/* Writes the figures behind a report's tables as CSV, with one row per metric of each sweep. */
#include "sim/base/csv.h"

#include <math.h>

#include "sim/study/report/study.h"

static void write_header(struct csv *csv)
{
    static const char *const first[] = {"scenario",   "metric", "samples",
                                        "unfinished", "min",    "mean"};
    for (size_t i = 0; i < countof(first); i++)
        csv_write_text(csv, first[i]);
    for (size_t i = 0; i < QUANTILES; i++) {
        csv_write_text(csv, quantile_names[i]);
        csv_write_text(csv, str("%s_low", quantile_names[i]));
        csv_write_text(csv, str("%s_high", quantile_names[i]));
        csv_write_text(csv, str("%s_at_least", quantile_names[i]));
    }
    csv_write_text(csv, "max");
    csv_write_text(csv, "max_at_least");
    csv_end_row(csv);
}

static void write_value(struct csv *csv, struct value value)
{
    csv_write_number(csv, value.known ? value.number : (double)NAN);
}

static void write_sweep(const char *name, const struct sweep *sweep, struct csv *csv)
{
    for (size_t row = 0; row < sweep->summary_count; row++) {
        const struct summary *summary = &sweep->summaries[row];
        if (summary->count + summary->unended == 0)
            continue;
        csv_write_text(csv, name);
        csv_write_text(csv, summary->name);
        csv_write_count(csv, summary->count + summary->unended);
        csv_write_count(csv, summary->unended);
        write_value(csv, summary->min);
        write_value(csv, summary->mean);
        for (size_t i = 0; i < QUANTILES; i++) {
            const struct estimate estimate = sweep_quantile(summary, i);
            write_value(csv, estimate.at);
            csv_write_number(csv, estimate.bounded ? estimate.low : (double)NAN);
            csv_write_number(csv, estimate.bounded ? estimate.high : (double)NAN);
            csv_write_count(csv, estimate.at_least);
        }
        write_value(csv, summary->max);
        csv_write_count(csv, summary->max_at_least);
        csv_end_row(csv);
    }
}

void report_write_csv(const void *of, FILE *out)
{
    const struct study *study = of;
    struct csv csv = {.out = out};
    write_header(&csv);
    for (const struct source *one = study->sources; one < study->sources + study->source_count;
         one++)
        write_sweep(study->source_count > 1 ? one->name : one->scenario.given_name, &one->sweep,
                    &csv);
}
