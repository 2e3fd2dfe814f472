#include "sim/show/focus_limit.h"

#include <math.h>

#include "sim/observe/harms/outages.h"
#include "sim/observe/run/expectation.h"
#include "sim/show/default_limit.h"
#include "sim/show/tally.h"

static struct focus_limit limit_from(uint64_t from_ns, uint64_t length_ns, const char *name,
                                     const char *period)
{
    return (struct focus_limit){
        str("%s, for the %s that began at %s", name, period, str_at(from_ns)),
        {from_ns, from_ns + length_ns}};
}

/* A limit on a phase, or on a total of several outages, cannot be drawn from the period's start. */
static bool measures_whole_period(const struct subject *subject, const struct focus *focus)
{
    const struct interval time = subject->part.time;
    uint64_t shared_ns = interval_overlap_ns(time, focus->from_ns, focus->to_ns);
    /* A slow request ends a little later than the wait that it belongs to. */
    if (!subject->part.kind || 2 * shared_ns < interval_length_ns(time) || !shared_ns)
        return false;
    if (!subject->value.known)
        return metric_list_contains(CLIENT_WAITS " failover_ms outage.longest_ms",
                                    subject->check->metric);
    return fabs(subject->value.number - value_ms(interval_length_ns(time)).number) < 0.01;
}

static struct focus_limit limit_of_check(const struct subject *subject, const struct focus *focus)
{
    const struct bound *limit = subject->limit;
    if (!limit || !limit->time || !is_upper_bound(limit) || !measures_whole_period(subject, focus))
        return (struct focus_limit){0};
    uint64_t limit_ns = (uint64_t)(limit->number * NS_PER_MS);
    return limit_from(subject->part.time.from_ns, limit_ns,
                      str("%s (%s)", str_span(limit_ns), subject->check->text),
                      metric_list_contains(CLIENT_WAITS, subject->check->metric) ? "wait"
                                                                                 : "outage");
}

static struct focus_limit limit_of_failover(const struct run *run, const struct focus *focus)
{
    const struct harm_view view = harm_view_of(run->cluster, run->measures);
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_LEADERS, &one);) {
        bool of_partition = one.subject == OUTAGE_OF_PARTITION;
        const struct interval down = outage_downtime(&view, &one);
        uint64_t limit_ns = ordinary_failover_max_ns(&view, of_partition);
        if (!interval_length_ns(down)) /* the old leader worked until the new one took over */
            continue;
        if (one.cold_start) /* the results do not count it as a failover */
            continue;
        if (one.to_ns == focus->to_ns && one.from_ns <= focus->from_ns &&
            focus->from_ns <= down.from_ns &&
            focus->subject.part.kind == (of_partition ? PART_PARTITION : PART_LEADER))
            return limit_from(down.from_ns, limit_ns,
                              str("%s per failover by default", str_span(limit_ns)), "one");
    }
    return (struct focus_limit){0};
}

/* Beside a verdict with another reason, the default limit would seem to contradict it. */
static bool is_judged_as_failover(const struct run *run, const struct focus *focus)
{
    const struct results results = results_of_run(run);
    struct default_limits limits = {0};
    default_limits_add(&limits, run->scenario, &results);
    return focus->passed ? limits.most_ns > 0
                         : focus->subject.harms & (HARM_BIT(long_outage) | HARM_BIT(no_leader) |
                                                   HARM_BIT(partitions_down));
}

struct focus_limit limit_of_focus(const struct run *run, const struct focus *focus)
{
    /* The limit of a routine wait would span later outages, and seem to judge those. */
    if (focus->routine_wait.check && focus->subject.check)
        return (struct focus_limit){0};
    const struct objective_answers answers = run_objectives(run);
    struct focus_limit limit = limit_of_check(&focus->subject, focus);
    for (uint32_t i = 0; !limit.words && i < answers.count; i++) {
        const struct subject objective = subject_of_objective(run, &answers.items[i]);
        limit = limit_of_check(&objective, focus);
    }
    for (uint32_t i = 0; focus->passed && !limit.words && i < run->finding_count; i++) {
        const struct subject check = subject_of_check(run, &run->findings[i]);
        limit = limit_of_check(&check, focus);
    }
    return limit.words || !is_judged_as_failover(run, focus) ? limit
                                                             : limit_of_failover(run, focus);
}
