
#include "sim/observe/measure/outage.h"

enum row {
    OUTAGE_COUNT,
    OUTAGE_TOTAL,
    OUTAGE_LONGEST,
    LEADERLESS,
    AVAILABILITY,
    COMMIT_GAP,
    LEADERLESS_SHARE,
    ROWS
};

static const struct metric metrics[] = {
    [OUTAGE_COUNT] = {"outage.count",
                      "number of periods without a working leader, excluding the cold start",
                      UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [OUTAGE_TOTAL] =
        {"outage.total_ms",
         "total length of all outages, or of the whole run if there was never a working leader",
         UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [OUTAGE_LONGEST] = {"outage.longest_ms", "length of the longest outage", UNIT_MS, METRIC_RUN,
                        WORSE_HIGHER},
    [LEADERLESS] = {"leaderless_ms", "time without a working leader, including the cold start",
                    UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [AVAILABILITY] = {"availability",
                      "share of the time after the cold start with a working leader; 0 if no "
                      "leader has worked yet",
                      UNIT_FRACTION, METRIC_RUN, WORSE_LOWER},
    [COMMIT_GAP] = {"commit_gap_ms", "longest time without a commit while a command was waiting",
                    UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [LEADERLESS_SHARE] = {"leaderless_share",
                          "share of the time without a working leader, not counting the cold start",
                          UNIT_FRACTION, METRIC_RUN, WORSE_HIGHER},
};

/* Of a long run with many commits only the longest gaps matter: one a window and one in all. */
struct availability {
    bool proposed;         /* something was, ever */
    bool waiting;          /* something was proposed since the last commit */
    uint64_t since_ns;     /* the first such proposal */
    uint64_t committed;    /* highest index committed by anyone */
    struct run_part *gaps; /* longest: [0] of the run, [1 + window] */
    size_t gap_room;
};

static void open(void *state, const struct cluster_state *cluster)
{
    struct availability *availability = state;
    size_t count = (size_t)cluster->scenario->window_count + 1;
    availability->proposed = availability->waiting = false;
    availability->committed = 0;
    availability->gaps =
        make_room(availability->gaps, &availability->gap_room, count, sizeof *availability->gaps);
    for (size_t i = 0; i < count; i++)
        availability->gaps[i] = (struct run_part){0};
}

static void end_gap(struct availability *availability, const struct cluster_state *cluster)
{
    const struct scenario *scenario = cluster->scenario;
    const struct run_part gap = {.kind = PART_OTHER,
                                 .time = {availability->since_ns, cluster->now_ns}};
    if (interval_length_ns(gap.time) > interval_length_ns(availability->gaps[0].time))
        availability->gaps[0] = gap;
    for (uint32_t i = 0; i < scenario->window_count; i++) {
        const struct window *window = &scenario->windows[i];
        keep_longest_part(&availability->gaps[i + 1],
                          part_within(gap, (struct interval){window->from_ns, window->to_ns}));
    }
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct availability *availability = state;
    if (record->kind == RECORD_PROPOSED) {
        if (!availability->waiting)
            availability->since_ns = record->at_ns;
        availability->waiting = availability->proposed = true;
    } else if (record->kind == RECORD_END) {
        if (availability->waiting)
            end_gap(availability, cluster);
    } else if (record->index > availability->committed) {
        availability->committed = record->index;
        if (availability->waiting)
            end_gap(availability, cluster);
        availability->waiting = false;
    }
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct availability *availability = state;
    const struct interval time = period_time(period);
    switch ((enum row)row) {
    case OUTAGE_COUNT:
        return value_of(leaderless_within(measures, time, true).count);
    case OUTAGE_TOTAL:
        return value_ms(leaderless_within(measures, time, true).total_ns);
    case OUTAGE_LONGEST:
        return value_ms(interval_length_ns(leaderless_within(measures, time, true).longest.time));
    case LEADERLESS:
        return value_ms(leaderless_within(measures, time, false).total_ns);
    case AVAILABILITY:
    case LEADERLESS_SHARE: {
        if (period->to_ns <= period->from_ns)
            return (struct value){0};
        uint64_t without_ns = leaderless_within(measures, time, true).total_ns;
        uint64_t of_ns = period_divisor_ns(measures, period);
        if (row == AVAILABILITY) /* the cold start is neither uptime nor downtime */
            of_ns -= min_u64(of_ns, leaderless_within(measures, time, false).total_ns - without_ns);
        double share = of_ns ? (double)min_u64(without_ns, of_ns) / (double)of_ns : 1;
        return value_of(row == AVAILABILITY ? 1.0 - share : share);
    }
    case COMMIT_GAP:
        return availability->proposed
                   ? value_ms(interval_length_ns(availability->gaps[period->window].time))
                   : (struct value){0};
    case ROWS:
        break;
    }
    must(false);
    return (struct value){0};
}

static void close(void *state)
{
    struct availability *availability = state;
    deallocate(availability->gaps);
}

static const uint32_t row_needs[ROWS] = {[COMMIT_GAP] = KNOWS_LOGS};

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    if (row == COMMIT_GAP)
        return ((const struct availability *)state)->gaps[period->window];
    const struct run_part longest =
        leaderless_within(measures, period_time(period), row != LEADERLESS).longest;
    /* A period that lies within the cold start is not available. */
    return longest.kind || row != AVAILABILITY || value(state, measures, row, period).number > 0
               ? longest
               : leaderless_within(measures, period_time(period), false).longest;
}

const struct family family_availability = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .kinds = KINDS(RECORD_PROPOSED, RECORD_COMMITTED, RECORD_END),
    .rows_at_duration = 1U << AVAILABILITY | 1U << LEADERLESS_SHARE,
    .state_size = sizeof(struct availability),
    .open = open,
    .observe = observe,
    .value = value,
    .part = find_part,
    .close = close,
};
