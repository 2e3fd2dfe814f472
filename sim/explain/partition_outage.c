/* Sums up the outage of the partition that the story is about, the other partitions and the
 * clients' waits. Every figure is a metric's part or a row of the run's list of outages. */

#include "sim/observe/measure/partition_outage.h"

#include <stdlib.h>
#include <string.h>

#include "sim/explain/part_words.h"
#include "sim/explain/partitions.h"
#include "sim/explain/subject.h"
#include "sim/explain/timeline.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"

const char *setting_name(const struct explain *explain, const char *kafka, const char *own)
{
    return explain->page.scenario->elector == &elector_kraft ? kafka : own;
}

struct raft_set replicas_of(const struct explain *explain, uint32_t partition, uint16_t positions)
{
    struct raft_set nodes = {0};
    for (; positions; positions &= (uint16_t)(positions - 1))
        raft_set_add(&nodes, metadata_replica(&explain->page.scenario->layout, partition,
                                              (uint32_t)__builtin_ctz(positions)));
    return nodes;
}

const char *consumer_group_name(const struct explain *explain, struct flow_id consumer)
{
    uint32_t client = measures_service(explain->run->measures)->consumers[consumer.number].client;
    return explain->page.scenario->clients[client - 1].group;
}

const char *no_controller_text(const struct explain *explain,
                               const struct partition_episode *failover)
{
    const struct episode *last = &explain->page.episodes[explain->page.episode_count - 1];
    bool decided = failover->decided_ns != UINT64_MAX && failover->decided_ns >= failover->begin_ns;
    if (failover->outcome != PARTITION_OPEN || decided || last->outcome != OUTCOME_OPEN ||
        !has_controller(explain->run))
        return "";
    return str(
        "Partition leaders are elected by the controller, and there was no controller after %s.",
        str_at(last->begin_ns));
}

bool has_partition_outage_over(const struct explain *explain, uint64_t least_ns)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    return run_partition_outages(explain->run, outages) && outages[0].length_ns > least_ns;
}

/* ---- in words ---- */

/* Returns how much of a failover passed without a working leader. */
static uint64_t downtime_ns(const struct partition_episode *failover, uint64_t to_ns)
{
    uint64_t stopped_ns = failover->lost ? failover->stopped_ns : failover->begin_ns;
    return stopped_ns < to_ns ? to_ns - stopped_ns : 0;
}

/* Returns true if a broker acted as the leader during the failover, but could not work. */
static bool had_stuck_leader(const struct explain *explain,
                             const struct partition_episode *failover, uint64_t to_ns)
{
    const struct isr_history *isr = explain->watch->brokers.isr;
    for (const struct isr_change *change = isr_at(isr, failover->partition, to_ns), *before;
         change && change->at_ns > failover->stopped_ns; change = before) {
        before = isr_previous_change(isr, change);
        if (change->at_ns < to_ns && change->leader && change->leader == change->agreed && before &&
            before->leader != change->leader)
            return true;
    }
    return failover->cause == PARTITION_LOST_STUCK;
}

static const struct late_writes *find_late_writes(const struct explain *explain, uint32_t partition,
                                                  struct interval period)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    for (size_t i = 0; i < seen->late_count; i++)
        if (seen->late[i].partition == partition && seen->late[i].changed_ns < period.to_ns &&
            seen->late[i].last_ns > period.from_ns)
            return &seen->late[i];
    return NULL;
}

/* Returns the writes of a leader that went on after it was deposed in this failover, or NULL. */
static const struct late_writes *find_deposed_leader(const struct explain *explain,
                                                     const struct partition_episode *failover)
{
    uint64_t to_ns = failover->begin_ns + failover_length_ns(explain->run, failover);
    const struct late_writes *late =
        find_late_writes(explain, failover->partition,
                         (struct interval){to_ns - downtime_ns(failover, to_ns), to_ns});
    return late && late->deposed ? late : NULL;
}

/* Returns true if the text gives the length of the whole failover, as failover_ms does. Otherwise
 * it gives the time without a working leader. */
static bool tells_whole_failover(const struct explain *explain,
                                 const struct partition_episode *failover, bool only_downtime)
{
    uint64_t length_ns = failover_length_ns(explain->run, failover);
    uint64_t down_ns = downtime_ns(failover, failover->begin_ns + length_ns);
    return failover->outcome == PARTITION_ELECTED && down_ns < length_ns &&
           (!only_downtime || !down_ns);
}

/* Returns a predicate such as "had no leader for 8.9 s". `about` precedes the length. */
static const char *failover_phrase(const struct explain *explain,
                                   const struct partition_episode *failover, bool only_downtime,
                                   const char *about)
{
    uint64_t length_ns = failover_length_ns(explain->run, failover);
    uint64_t to_ns = failover->begin_ns + length_ns;
    if (tells_whole_failover(explain, failover, only_downtime))
        return str("got a new leader after %s%s", about, str_span(length_ns));
    const struct interval down = {to_ns - downtime_ns(failover, to_ns), to_ns};
    const char *deposed = deposed_leader_clause(explain->run->measures, failover->partition, down);
    if (leader_was_alone(explain->run->measures, failover->partition, down))
        return str("had %s for %s%s", LEADER_WITHOUT_FOLLOWERS, about,
                   str_span(interval_length_ns(down)));
    return str("had no %sleader for %s%s%s",
               IF(*deposed || had_stuck_leader(explain, failover, to_ns), "working "), about,
               str_span(interval_length_ns(down)), deposed);
}

/* A part that was taken from a failover may include the time in which the old leader worked. */
static bool tells_only_downtime(const struct told_partition *told)
{
    return told->part.kind &&
           (told->part.kind != PART_PARTITION || told->part.time.from_ns > told->outage.from_ns);
}

const char *story_title(const struct explain *explain, const struct told_partition *told)
{
    const struct outage *row = &told->outage;
    const char *name = partition_name_of(explain, told->index);
    const char *length = str_span(outage_length_ns(row));
    must(told->has_outage);
    if (row->subject == OUTAGE_OF_PARTITION)
        return str("%s %s", name,
                   failover_phrase(explain, row->failover, tells_only_downtime(told), ""));
    if (row->who.kind == FLOW_CONSUMER)
        return str("group %s received nothing from %s for %s",
                   consumer_group_name(explain, row->who), name, length);
    if (row->subject == OUTAGE_OF_CLIENT)
        return str("%s acknowledged no writes for %s", name, length);
    const struct late_writes *late =
        find_late_writes(explain, told->index, (struct interval){row->from_ns, row->to_ns});
    return str("%s was unavailable for writes for %s%s", name, length,
               IF(late, ", except that %s", late_writes_text(explain, late)));
}

/* Says so if a failover ended with a leader that could not reach its followers. */
static const char *lone_successor_text(const struct explain *explain,
                                       const struct told_partition *told, struct interval down)
{
    uint64_t since_ns = leader_alone_since_ns(explain->run->measures, told->index, down);
    return IF(since_ns > down.from_ns && since_ns + LONG_WAIT_NS < down.to_ns && since_ns != NS_MAX,
              "From %s, it had %s.", str_at(since_ns), LEADER_WITHOUT_FOLLOWERS);
}

static const char *story_outage_text(const struct explain *explain,
                                     const struct told_partition *told)
{
    const struct outage *row = &told->outage;
    const struct partition_episode *failover =
        row->subject == OUTAGE_OF_PARTITION ? row->failover : NULL;
    uint64_t down_ns = failover ? downtime_ns(failover, row->to_ns) : outage_length_ns(row);
    const char *title = story_title(explain, told);
    const struct late_writes *deposed = failover ? find_deposed_leader(explain, failover) : NULL;
    const char *late_writes = IF(deposed, "%s.", late_writes_text(explain, deposed));
    if (failover && tells_whole_failover(explain, failover, tells_only_downtime(told)))
        return SENTENCES(
            str("At %s, %s.", str_at(row->to_ns), title),
            deposed   ? late_writes
            : down_ns ? str("It had no working leader for %s of that time.", str_span(down_ns))
                      : "The old leader kept working until then.");
    const struct interval down = {row->to_ns - down_ns, row->to_ns};
    const char *from = str_at(down.from_ns);
    const char *to = row->ending == ENDED_NEVER ? "the end of the run" : str_at(row->to_ns);
    return SENTENCES(strcmp(from, to) == 0 ? str("At %s, %s.", from, title)
                                           : str("From %s to %s, %s.", from, to, title),
                     failover ? lone_successor_text(explain, told, down) : "", late_writes,
                     failover ? no_controller_text(explain, failover) : "");
}

/* Returns true if the sentence on the outage dates the part too. */
static bool outage_is_part(const struct told_partition *told)
{
    const struct run_part *part = &told->part;
    if (!part->kind || !told->has_outage)
        return told->has_outage;
    return part->kind == PART_PARTITION || part->kind == PART_WRITES ||
           (part->kind == PART_WAIT && told->outage.subject == OUTAGE_OF_CLIENT);
}

/* Dates the part, and then says what took up most of it: one outage, or many short delays. */
static const char *part_and_outage_text(const struct explain *explain,
                                        const struct told_partition *told)
{
    if (outage_is_part(told))
        return story_outage_text(explain, told);
    const struct interval outage = {told->outage.from_ns, told->outage.to_ns},
                          part = told->part.time;
    bool is_mostly_outage =
        2 * interval_overlap_ns(outage, part.from_ns, part.to_ns) > interval_length_ns(part);
    bool may_queue =
        told->part.kind == PART_REQUEST || harms_have(subject_of_text(explain).harms, HARM_backlog);
    return SENTENCES(part_text(explain, told->part),
                     may_queue && !is_mostly_outage ? partition_queue_text(explain, told) : "",
                     told->has_outage ? story_outage_text(explain, told) : "");
}

/* Names the longest outage that the story's partition had at another time. */
static const char *second_outage_text(const struct explain *explain,
                                      const struct told_partition *told)
{
    struct told_partition second = {.index = told->index, .has_outage = true};
    /* The harm's own words count the waits of a series. */
    if (harms_have(subject_of_text(explain).harms, HARM_client_outage) &&
        explain->run->account.signs[HARM_client_outage].repeated)
        return "";
    for (struct outage row = {0}; next_outage_of_topics(explain, &row);)
        if ((row.subject == OUTAGE_OF_PARTITION || is_write_stall(explain, &row)) &&
            row.who.number == told->index &&
            (row.from_ns > told->time.to_ns || row.to_ns < told->time.from_ns) &&
            outage_length_ns(&row) > max_u64(outage_length_ns(&second.outage), LONG_WAIT_NS))
            second.outage = row;
    /* A long request spans the short waits that made it queue. */
    return IF(second.outage.to_ns && (told->has_outage || told->part.kind != PART_REQUEST),
              "%s, from %s, %s.", second.outage.from_ns < told->time.from_ns ? "Earlier" : "Later",
              str_at(second.outage.from_ns), story_title(explain, &second));
}

/* Counts the other partitions that had an outage of their leader, or else a write stall, and gives
 * the range of each one's longest. */
static const char *other_partitions_text(const struct explain *explain,
                                         const struct told_partition *told, bool of_failovers)
{
    uint32_t partitions = explain->page.scenario->layout.partition_count, count = 0;
    uint64_t *longest_ns = allocate(partitions, sizeof *longest_ns), least_ns = NS_MAX, most_ns = 0;
    bool unfinished = false;
    for (struct outage row = {0}; next_outage_of_topics(explain, &row);) {
        if (of_failovers ? row.subject != OUTAGE_OF_PARTITION : !is_write_stall(explain, &row))
            continue;
        longest_ns[row.who.number] = max_u64(longest_ns[row.who.number], outage_length_ns(&row));
        unfinished |= row.ending == ENDED_NEVER && row.who.number != told->index;
    }
    for (uint32_t i = 0; i < partitions; i++) {
        if (i == told->index || !longest_ns[i])
            continue;
        count++;
        least_ns = min_u64(least_ns, longest_ns[i]);
        most_ns = max_u64(most_ns, longest_ns[i]);
    }
    free(longest_ns);
    if (!count)
        return "";
    const char *range = span_range_text((struct interval){least_ns, most_ns});
    if (!of_failovers)
        return str("Writes to %s stalled for %s.", format_count_of_others(count, "partition"),
                   range);
    /* The write stalls that follow may be of the same partitions, so give the total. */
    return str("In %sthe %s, the leader was lost, stuck or being replaced for %s%s.",
               IF(count < partitions - 1, "%s of ", str_count(count)),
               partitions > 2 ? format_count_of_others(partitions - 1, "partition")
                              : "other partition",
               range, IF(unfinished, ", and the run ended before every leader was back"));
}

const char *story_summary(const struct explain *explain, const struct told_partition *told)
{
    uint64_t given_up = measured_count(explain, "produce.unknown");
    bool is_only_outage = !told->part.kind && told->has_outage;
    return SENTENCES(part_and_outage_text(explain, told), second_outage_text(explain, told),
                     is_brief(explain) ? "" : other_partitions_text(explain, told, true),
                     other_partitions_text(explain, told, false),
                     longest_wait_text(explain, is_only_outage ? outage_part(explain->run->measures,
                                                                             &told->outage)
                                                               : told->part),
                     IF(given_up, "Producers gave up on %s.", str_counted(given_up, "record")));
}

static const char *section_title(const struct explain *explain,
                                 const struct partition_outage *outage)
{
    const char *about = IF(outage->alike, "up to ");
    const char *names =
        JOIN(" and ", partition_name_of(explain, outage->partition),
             outage->alike ? format_count_of_others(outage->alike, "partition") : "");
    uint64_t from_ns = outage->from_ns;
    if (outage->episode && !tells_whole_failover(explain, outage->episode, false))
        from_ns = outage->to_ns - downtime_ns(outage->episode, outage->to_ns);
    return str("%s %s (%s to %s)", names,
               outage->episode
                   ? failover_phrase(explain, outage->episode, false, about)
                   : str("%s writes for %s%s",
                         partition_longest_wait(explain->run->measures, outage->partition).to_ns
                             ? "acknowledged no"
                             : "was unavailable for",
                         about, str_span(outage->length_ns)),
               str_at(from_ns), str_at(outage->to_ns));
}

struct outage_sections describe_partition_outages(const struct explain *explain,
                                                  enum row_labels labels)
{
    struct outage_sections all = {0};
    all.count = run_partition_outages(explain->run, all.outages);
    all.described = (uint32_t)min_u64(all.count, PARTITION_OUTAGES_SHOWN);
    for (uint32_t i = 0; i < all.described; i++) {
        const struct partition_outage *outage = &all.outages[i];
        all.titles[i] = section_title(explain, outage);
        const struct told_partition told = {.index = outage->partition,
                                            .time = {outage->from_ns, outage->to_ns}};
        all.lines[i] = partition_timeline(explain, &told, labels);
    }
    return all;
}
