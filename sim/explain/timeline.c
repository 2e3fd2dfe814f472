#include "sim/explain/timeline.h"

#include "sim/explain/timeline_parts.h"

/* Widens the period to the partition's outages that overlap it, such as the producer's wait for the
 * first acknowledgement after a failover. */
static void include_overlapping_outages(struct timeline *timeline)
{
    const struct interval outage = timeline->period;
    for (struct outage one = {0}; outage_next(timeline->explain->run->measures,
                                              OUTAGES_OF_SERVICE & ~OUTAGES_OF(LEADER), &one);)
        if (one.who.kind == FLOW_PARTITION && one.who.number == timeline->partition &&
            one.from_ns <= outage.to_ns && one.to_ns >= outage.from_ns) {
            timeline->period.from_ns = min_u64(timeline->period.from_ns, one.from_ns);
            timeline->period.to_ns = max_u64(timeline->period.to_ns, one.to_ns);
        }
}

/* Widens the period back to when the ISR was last complete, and to the start of the lag,
 * silence or shutdown for which a replica then left it. */
static void include_earlier_losses_of_replicas(struct timeline *timeline)
{
    const struct explain *explain = timeline->explain;
    const struct brokers_seen *seen = &explain->watch->brokers;
    uint64_t lag_ns = explain->page.scenario->elector_options.lag_ns;
    const struct isr_change *first = NULL;
    for (const struct isr_change *change = timeline_state_at(timeline, timeline->period.from_ns);
         change && metadata_count(change->isr) < change->factor;
         change = timeline_previous_state(timeline, change))
        first = change;
    if (first)
        timeline->period.from_ns =
            first->at_ns -
            (first->reason == METADATA_ISR_SHRINK ? min_u64(lag_ns, first->at_ns) : 0);
    uint64_t from_ns = timeline->period.from_ns;
    for (const struct record *event = seen->events; event < seen->events + seen->event_count;
         event++) {
        if (event->kind != RECORD_BROKER_FENCED || !timeline_covers(timeline, event->at_ns) ||
            !raft_set_has(&timeline->replicas, event->peer))
            continue;
        const struct fencing *fencing = decision_to_fence(seen, event);
        if (fencing && fencing->reason == METADATA_FENCED)
            from_ns = min_u64(from_ns, session_renewed_ns(fencing));
        const struct fault_query sigterm = {timespan_until(event->at_ns), .node = event->peer,
                                            .effects = EFFECT(SHUTS_DOWN)};
        const struct deed *signal = fault_find(explain->cluster, sigterm);
        if (fencing && fencing->reason == METADATA_SHUTDOWN && signal)
            from_ns = min_u64(from_ns, signal->began_ns);
    }
    timeline->period.from_ns = from_ns;
}

/* Returns a timeline without events, whose period holds the outage and what belongs to it. */
static struct timeline timeline_around(const struct explain *explain,
                                       const struct told_partition *told)
{
    uint32_t partition = told->index;
    const struct metadata_layout *layout = &explain->page.scenario->layout;
    struct timeline timeline = {.explain = explain,
                                .partition = partition,
                                .client = told->part.client,
                                .period = told->time,
                                .outage_end_ns = told->time.to_ns};
    for (uint32_t position = 0; position < layout->stride; position++)
        if (metadata_replica(layout, partition, position))
            raft_set_add(&timeline.replicas, metadata_replica(layout, partition, position));
    /* The oldest lost record may date from the cold start, whose events did not lead to the loss.
     */
    if (told->part.kind == PART_OTHER && told->has_outage && explain->cluster->deed_count)
        timeline.period.from_ns =
            max_u64(timeline.period.from_ns,
                    min_u64(told->outage.from_ns, explain->cluster->deeds[0].began_ns));
    include_overlapping_outages(&timeline);
    include_earlier_losses_of_replicas(&timeline);
    timeline_include_late_writes(&timeline);
    return timeline;
}

const char *partition_faults_text(const struct explain *explain, const struct told_partition *told)
{
    const struct timeline timeline = timeline_around(explain, told);
    return timeline_faults_text(&timeline);
}

const char *partition_old_leader_text(const struct explain *explain,
                                      const struct told_partition *told)
{
    struct timeline timeline = timeline_around(explain, told);
    timeline_add_stuck_records(&timeline);
    return IF(timeline.old_leader_wait.words, "%s.", timeline.old_leader_wait.words);
}

const char *partition_queue_text(const struct explain *explain, const struct told_partition *told)
{
    const struct timeline timeline = {
        .explain = explain, .partition = told->index, .period = told->part.time};
    return timeline_queue_text(&timeline);
}

struct lines partition_timeline(const struct explain *explain, const struct told_partition *told,
                                enum row_labels labels)
{
    struct timeline timeline = timeline_around(explain, told);
    timeline.labels = labels;
    timeline_add_faults(&timeline);
    timeline_add_controller_outages(&timeline);
    timeline_add_broker_events(&timeline);
    timeline_add_failed_decisions(&timeline);
    timeline_add_partition_changes(&timeline);
    timeline_add_lingering_leaders(&timeline);
    timeline_add_late_writes(&timeline);
    timeline_add_lost_records(&timeline);
    timeline_add_ends_of_waits(&timeline);
    timeline_add_stuck_records(&timeline);
    timeline_add_waits_for_old_controller(&timeline);
    timeline_add_coordinator_waits(&timeline);
    timeline_add_slow_fetches(&timeline);
    timeline_prepend_first_state(&timeline);
    return timeline_rows(&timeline);
}

struct lines fault_timeline(const struct explain *explain, struct interval period)
{
    struct timeline timeline = {
        .explain = explain, .partition = NO_TIMELINE_PARTITION, .period = period};
    timeline_add_faults(&timeline);
    return timeline_rows(&timeline);
}
