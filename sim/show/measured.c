#include "sim/show/measured.h"

#include "sim/base/hint.h"

#define MS_PER_DAY 86400e3

/* Two rates count as similar if their ratio is at most FACTOR. The tolerance is wide because each
 * bucket of the measured histograms spans a factor of 2. Estimating a rate to within FACTOR takes
 * at least COUNT_MIN leader changes. */
enum { FACTOR = 3, COUNT_MIN = 5 };

enum agreement { SIMILAR, FEWER, MORE, TOO_FEW, TIME_UNKNOWN, NO_LEADER };

static double count_per_day(double count, uint64_t over_ms)
{
    return over_ms ? count * MS_PER_DAY / (double)over_ms : 0;
}

double rate_per_day(struct change_rate rate)
{
    return count_per_day((double)rate.changes.hits, rate.over_ms);
}

/* Returns the 95 % interval of the number of leader changes per day. */
struct confidence rate_bounds(struct change_rate rate)
{
    struct confidence counts = hit_total_interval(&rate.changes);
    return (struct confidence){count_per_day(counts.low, rate.over_ms),
                               count_per_day(counts.high, rate.over_ms)};
}

static bool is_far_below(struct change_rate a, struct change_rate b)
{
    return FACTOR * rate_per_day(a) < rate_per_day(b);
}

/* Classifies the simulated rate of leader changes against the measured one. FEWER and MORE need a
 * ratio above FACTOR and confidence intervals that do not overlap. */
static enum agreement compare_rates(const struct change_rates *rates)
{
    struct change_rate measured = rates->measured, simulated = rates->simulated;
    if (rates->leaderless || !simulated.over_ms)
        return NO_LEADER;
    if (!measured.over_ms)
        return TIME_UNKNOWN;
    if (is_far_below(simulated, measured))
        return rate_bounds(simulated).high < rate_bounds(measured).low ? FEWER : TOO_FEW;
    if (is_far_below(measured, simulated))
        return rate_bounds(measured).high < rate_bounds(simulated).low ? MORE : TOO_FEW;
    return min_u64(measured.changes.hits, simulated.changes.hits) >= COUNT_MIN ? SIMILAR : TOO_FEW;
}

const char *rates_verdict(const struct change_rates *rates)
{
    static const char *const names[] = {[SIMILAR] = "similar",
                                        [FEWER] = "fewer",
                                        [MORE] = "more",
                                        [TOO_FEW] = "too-few",
                                        [TIME_UNKNOWN] = "time-unknown",
                                        [NO_LEADER] = "no-leader"};
    return names[compare_rates(rates)];
}

/* Returns advice on getting more samples. More runs help until the simulated time far exceeds the
 * time for which the cluster was observed. */
static const char *more_samples_advice(const struct change_rates *rates)
{
    bool runs_help = rates->measured.changes.hits >= COUNT_MIN ||
                     (rates->simulated.changes.hits < COUNT_MIN &&
                      rates->simulated.over_ms / 100 < rates->measured.over_ms);
    return runs_help ? "Simulate more time, with a longer \"duration\" or a sweep of more seeds."
                     : "Measure the real cluster for longer.";
}

const char *rates_text(const struct change_rates *rates)
{
    const char *causes = rates->has_faults ? "the scenario's faults, disks and network"
                                           : "the disks and network in the metrics";
    switch (compare_rates(rates)) {
    case SIMILAR:
        return str("The rates agree within a factor of %d. With these settings, %s can explain the "
                   "elections.",
                   FACTOR, causes);
    case FEWER:
        return str(
            "The simulation has far fewer leader changes. With these settings, %s do not "
            "explain the elections. Check that the timeouts match the real cluster. Then look "
            "for restarts and leader transfers, CPU starvation or paused VMs, packet loss, "
            "bursts of slow fsyncs, and a slower disk on another member. The members' logs "
            "can tell these apart" TERMINAL_HINT(" (see `raftsim diagnose`)") ".",
            causes);
    case MORE:
        return str(
            "The simulation has far more leader changes. With these settings, %s are enough "
            "to cause the elections, but the rate is overstated. Check that the timeouts "
            "match the real cluster. The simulation spreads slow fsyncs over all members and "
            "the whole run; in the cluster they may come from one member or one bad hour.",
            causes);
    case TOO_FEW:
        return str("There are too few leader changes to tell whether the rates agree. %s",
                   more_samples_advice(rates));
    case TIME_UNKNOWN:
        return str(
            "The rates cannot be compared because the measurement period is unknown. "
            "Give the member's uptime, such as " TERMINAL_HINT("--set ") "measured.over=36h.");
    case NO_LEADER:
        break;
    }
    return "The rates cannot be compared: the simulated cluster had no leader for most of the "
           "time.";
}

static const char *daily_rate_text(double rate)
{
    if (rate >= 100 && rate < 1e15)
        return str_count((uint64_t)(rate + 0.5));
    return str_number(rate, rate < 0.1 ? 3 : rate < 1 ? 2 : 1);
}

/* Prints a rate, such as "12 leader changes in 3 h: 96 per day (95 % interval 49.6 to 168)". */
static void print_rate(const char *label, struct change_rate rate, size_t column, struct doc *doc)
{
    struct confidence bounds = rate_bounds(rate);
    bool omits_labels = doc->format == DOC_HTML || doc->format == DOC_MARKDOWN;
    const char *period = str("%s: %s per day (95 %% interval %s to %s)",
                             str_span_ms((double)rate.over_ms), daily_rate_text(rate_per_day(rate)),
                             daily_rate_text(bounds.low), daily_rate_text(bounds.high));
    DOC_SAY(doc,
            str("%s%s in %s", IF(omits_labels, "%s: ", label),
                str_counted(rate.changes.hits, "leader change"),
                rate.over_ms ? period : "an unknown period"),
            .label = label, .indent = column);
}

void rates_print(const struct change_rates *rates, size_t column, struct doc *doc)
{
    if (!rates->given)
        return;
    doc_print(doc, "\n");
    print_rate("Measured", rates->measured, column, doc);
    print_rate("Simulated", rates->simulated, column, doc);
    DOC_SAY(doc, rates_text(rates), .indent = column);
}
