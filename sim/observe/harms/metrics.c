/* Metrics for the harms that no other metric measures. Each value comes from checking for the harm
 * at the end of the run, so these metrics have no value for a time window. */
#include "sim/observe/harms/harm.h"
#include "sim/observe/measure/metric.h"

enum row { RULES, DATA, OPEN, CLIENTS, FOLLOWERS, UNFIRED, STEPS, TOPICS, MEMBERS, ROWS };

static const struct metric metrics[] = {
    [RULES] = {"rules.broken", "safety rules that were violated", UNIT_COUNT, METRIC_RUN,
               WORSE_HIGHER},
    [DATA] = {"data.lost",
              "committed entries and acknowledged records that were destroyed, or that exist only "
              "on nodes that stay down",
              UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [OPEN] = {"outage.open_ms",
              "length of the outage in progress when the run ends; 0 if there is a working leader",
              UNIT_MS, METRIC_RUN, WORSE_HIGHER},
    [CLIENTS] = {"clients.unserved", "clients that have waited unusually long when the run ends",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [FOLLOWERS] = {"followers.behind",
                   "members that are connected to the leader at the end of the run, but have been "
                   "missing entries for more than an election timeout",
                   UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [UNFIRED] = {"timeline.not_fired",
                 "non-optional faults and operations that never started or had nothing to act on",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [STEPS] = {"steps.unfinished",
               "operator actions that failed or are still in progress when the run ends",
               UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [TOPICS] = {"topics.wrong_model", "topics, or a voter's role, that the system lacks",
                UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
    [MEMBERS] = {"members.lost",
                 "running servers that lost their membership without an operator's action, and "
                 "have not rejoined when the run ends",
                 UNIT_COUNT, METRIC_RUN, WORSE_HIGHER},
};

/* data.lost and followers.behind need access to the nodes' Raft logs. If a run on real servers does
 * not reveal them, expectations on these two metrics are skipped. */
static const uint32_t row_needs[ROWS] = {[DATA] = KNOWS_LOGS, [FOLLOWERS] = KNOWS_LOGS};

static const enum harm_id ids[ROWS] = {[RULES] = HARM_safety,
                                       [DATA] = HARM_data_lost,
                                       [OPEN] = HARM_no_leader,
                                       [CLIENTS] = HARM_clients_unserved,
                                       [FOLLOWERS] = HARM_followers_behind,
                                       [UNFIRED] = HARM_fault_not_fired,
                                       [STEPS] = HARM_step_unfinished,
                                       [TOPICS] = HARM_wrong_model,
                                       [MEMBERS] = HARM_membership_lost};

/* Returns the count of the harm that metric `row` measures, or 0 if the condition is over or still
 * of ordinary length. The row OPEN instead gives the length of the current leader outage, however
 * short. There is no value if the harm cannot be fully checked. */
static struct value harm_metric_value(const void *state, const struct measures *measures,
                                      uint32_t row, const struct period *period)
{
    const struct harm_view view = harm_view_of(measures_cluster(measures), measures);
    (void)state, (void)period;
    if (harms_have(harms_not_checked(view.cluster), ids[row]))
        return (struct value){0};
    struct harm_sign result = harm_detect(ids[row], &view);
    if (row == OPEN)
        return value_ms(result.length_ns);
    return value_of(harm_is_present(&result) && !result.ended_ns ? (double)result.count : 0);
}

static struct run_part find_part(const void *state, const struct measures *measures, uint32_t row,
                                 const struct period *period)
{
    const struct harm_view view = harm_view_of(measures_cluster(measures), measures);
    const struct harm_sign sign = harm_detect(ids[row], &view);
    (void)state, (void)period;
    return harm_part(ids[row], &view, &sign);
}

const struct family family_harms = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .rows_at_end = 1U << RULES | 1U << DATA | 1U << CLIENTS,
    .rows_without_windows = ALL_ROWS,
    .value = harm_metric_value,
    .part = find_part,
};
