#include "sim/observe/measure/metric.h"

enum row { BEGUN, ABORTED, DONE, ROWS };

static const struct metric metrics[] = {
    [BEGUN] = {"transfers.begun", "campaigns started by a leadership transfer", UNIT_COUNT,
               METRIC_RUN, WORSE_NEITHER},
    [ABORTED] = {"transfers.aborted", "leadership transfers that timed out", UNIT_COUNT, METRIC_RUN,
                 WORSE_HIGHER},
    [DONE] = {"transfers.done", "leadership transfers whose target won the resulting election",
              UNIT_COUNT, METRIC_RUN, WORSE_NEITHER},
};

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct tally *tally = state;
    (void)cluster;
    if (record->kind == RECORD_TRANSFER_ABORTED)
        tally->now[ABORTED]++;
    else if (record->detail == RAFT_NOTE_CAMPAIGN_TRANSFER)
        tally->now[BEGUN]++;
}

static struct value count_done(const struct measures *measures, const struct period *period)
{
    const struct campaign *campaigns;
    uint32_t all = measures_campaigns(measures, &campaigns), count = 0;
    for (uint32_t i = 0; i < all; i++)
        count += campaigns[i].won && !campaigns[i].prevote &&
                 campaigns[i].trigger == TRIGGER_TRANSFER &&
                 (period->window == 0 || period_has(period, campaigns[i].ended_ns));
    return value_of(count);
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct tally *tally = state;
    return row == DONE ? count_done(measures, period) : tally_value(tally, row, period);
}

const struct family family_transfers = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_CAMPAIGN, RECORD_TRANSFER_ABORTED),
    .needs = KNOWS_MESSAGES,
    .state_size = sizeof(struct tally),
    .tally_width = ROWS,
    .observe = observe,
    .value = value,
};
