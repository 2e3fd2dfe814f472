#include "sim/observe/judge/witness.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/measure/outage.h"

enum row {
    READS,
    READS_REFUSED,
    READS_UNKNOWN,
    READS_STALE,
    READ_LATENCY,
    READ_SLOWEST,
    COMMANDS,
    COMMANDS_REFUSED,
    COMMANDS_UNKNOWN,
    COMMAND_LATENCY,
    ROWS
};

static const struct metric metrics[] = {
    [READS] = {"read.count", "reads that were answered", UNIT_COUNT, METRIC_RUN, WORSE_LOWER},
    [READS_REFUSED] = {"read.refused",
                       "reads that a node rejected because it knew of no leader or lost its leader",
                       UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [READS_UNKNOWN] = {"read.unknown", "reads that were not answered in time", UNIT_COUNT,
                       METRIC_RUN, WORSE_HIGHER},
    [READS_STALE] =
        {"read.stale",
         "reads that returned older data than some client had already seen when the read was sent",
         UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [READ_LATENCY] = {"read.latency_ms", "mean time from sending a read to its response", UNIT_MS,
                      METRIC_RUN, WORSE_HIGHER},
    [READ_SLOWEST] = {"read.slowest_ms",
                      "longest time from sending a read to its response, counted up to the end of "
                      "the run or window",
                      UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [COMMANDS] = {"command.acked", "commands acknowledged to their clients as applied", UNIT_COUNT,
                  METRIC_RUN, WORSE_LOWER},
    [COMMANDS_REFUSED] = {"command.refused", "commands that a node explicitly rejected", UNIT_COUNT,
                          METRIC_RUN, WORSE_HIGHER},
    [COMMANDS_UNKNOWN] = {"command.unknown",
                          "commands that timed out and may or may not have been applied",
                          UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [COMMAND_LATENCY] = {"command.latency_ms", "mean time from sending a command to its response",
                         UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    static const enum row rows[2][4] = {
        [CALL_COMMAND] = {[CALL_OK] = COMMANDS,
                          [CALL_REFUSED] = COMMANDS_REFUSED,
                          [CALL_UNKNOWN] = COMMANDS_UNKNOWN},
        [CALL_READ] = {
            [CALL_OK] = READS, [CALL_REFUSED] = READS_REFUSED, [CALL_UNKNOWN] = READS_UNKNOWN}};
    uint64_t *now = ((struct tally *)state)->now;
    bool reads = witness_call(cluster, record)->kind == CALL_READ;
    uint64_t took_ns = record->at_ns - call_sent_ns(cluster, witness_call(cluster, record));
    now[rows[reads][record->detail]]++;
    if (record->detail != CALL_OK)
        return;
    now[reads ? READ_LATENCY : COMMAND_LATENCY] += took_ns;
    now[READS_STALE] += reads && witness_of(cluster)->last.stale;
    if (reads && took_ns > now[READ_SLOWEST])
        now[READ_SLOWEST] = took_ns;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    (void)measures;
    const struct tally *tally = state;
    if (row == READ_SLOWEST) {
        struct value slowest = tally_at_end(tally, row, period);
        return slowest.number > 0 ? value_of(slowest.number / (double)NS_PER_MS)
                                  : (struct value){0};
    }
    struct value value = tally_value(tally, row, period);
    if (row != READ_LATENCY && row != COMMAND_LATENCY)
        return value;
    enum row counted = row == READ_LATENCY ? READS : COMMANDS;
    double count = tally_value(tally, counted, period).number;
    return count > 0 ? value_of(value.number / count / (double)NS_PER_MS) : (struct value){0};
}

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    (void)state;
    bool of_reads = row == READS_REFUSED || row == READS_UNKNOWN;
    if (!of_reads && row != COMMANDS_REFUSED && row != COMMANDS_UNKNOWN)
        return (struct run_part){0};
    return part_within(
        most_failures_part(measures_service(measures),
                           (struct flow_id){0, of_reads ? FLOW_READS : FLOW_COMMANDS}),
        period_time(period));
}

const struct family family_calls = {
    .metrics = metrics,
    .count = ROWS,
    .of_calls = true,
    .kinds = KINDS(RECORD_ANSWERED),
    .rows_at_duration = 1U << READS | 1U << COMMANDS,
    .rows_at_end = 1U << READS_STALE,
    .state_size = sizeof(struct tally),
    .tally_width = ROWS,
    .observe = observe,
    .value = value,
    .part = find_part,
};
