/* Writes the table of the settings that were tried as CSV. */
#include "sim/base/csv.h"

#include <math.h>

#include "sim/study/tune/report.h"

static void write_estimate(struct csv *csv, const struct estimate *estimate)
{
    csv_write_number(csv, estimate->at.known ? estimate->at.number : (double)NAN);
    csv_write_number(csv, estimate->bounded ? estimate->low : (double)NAN);
    csv_write_number(csv, estimate->bounded ? estimate->high : (double)NAN);
}

static void write_candidate(const struct tune *tune, const struct candidate *one, struct csv *csv)
{
    const struct raft_options *timers = &one->timers;
    const struct needless *needless = &one->needless;
    const uint64_t units[] = {timers->election_min, timers->election_max, timers->heartbeat};
    for (size_t i = 0; i < countof(units); i++)
        csv_write_number(csv, timer_ms(timers, units[i]));
    csv_write_count(csv, one->present);
    csv_write_count(csv, one == chosen_of(tune));
    csv_write_text(csv, one->flaw == FLAW_NONE ? "" : flaw_names[one->flaw].json);
    csv_write_count(csv, one->crashes);
    write_estimate(csv, &one->p50);
    write_estimate(csv, &one->p99);
    csv_write_number(csv, (double)one->split / (double)one->crashes);
    csv_write_number(csv,
                     needless_is_measured(needless) ? needless->rate * DAYS_A_MONTH : (double)NAN);
    csv_write_text(csv, needless_rate_text(needless, true));
    csv_end_row(csv);
}

void tune_write_csv(const void *of, FILE *out)
{
    const struct tune *tune = ((const struct tune_report *)of)->tune;
    const char *tail = has_p99(tune) ? "failover_ms.p99" : "failover_ms.max";
    const char *const titles[] = {"timeout_ms",
                                  "timeout_max_ms",
                                  "heartbeat_ms",
                                  "present",
                                  "chosen",
                                  "flaw",
                                  "crashes",
                                  "failover_ms.p50",
                                  "failover_ms.p50_low",
                                  "failover_ms.p50_high",
                                  tail,
                                  str("%s_low", tail),
                                  str("%s_high", tail),
                                  "split_vote_share",
                                  "needless_per_month",
                                  "needless_note"};
    struct csv csv = {.out = out};
    for (size_t i = 0; i < countof(titles); i++)
        csv_write_text(&csv, titles[i]);
    csv_end_row(&csv);
    for (uint32_t i = 0; i < tune->count; i++)
        write_candidate(tune, &tune->candidates[i], &csv);
}
