/* Chooses the partition whose story is told, and sums up its outage, the other partitions and the
 * clients' waits. Every figure is a row of the run's list of outages. */

#include "sim/observe/measure/partition_outage.h"

#include <stdlib.h>
#include <string.h>

#include "sim/explain/partitions.h"
#include "sim/explain/summary.h"
#include "sim/explain/timeline.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/run/account.h"

#define OUTAGES_OF_PARTITIONS (OUTAGES_OF(PARTITION) | OUTAGES_OF(WRITES) | OUTAGES_OF(CLIENT))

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

/* ---- which partition ---- */

/* Advances to the next outage of a partition's leader, writes, producers or consumers. */
static bool next_outage(const struct explain *explain, struct outage *row)
{
    while (outage_next(explain->run->measures, OUTAGES_OF_PARTITIONS, row))
        if (!is_client_commands_or_reads(row->who) &&
            (!row->cold_start || row->ending == ENDED_NEVER))
            return true;
    return false;
}

static uint32_t partition_of(const struct explain *explain, const struct outage *row)
{
    return flow_partition(measures_service(explain->run->measures), row->who);
}

/* Returns true for a producer's wait, or for blocked writes where no producer measured them. */
static bool is_write_stall(const struct explain *explain, const struct outage *row)
{
    if (row->subject == OUTAGE_OF_WRITES)
        return outage_length_ns(row) >= LONG_WAIT_NS &&
               !measures_service(explain->run->measures)->partitions[row->who.number].flow.served;
    return row->subject == OUTAGE_OF_CLIENT && row->who.kind == FLOW_PARTITION;
}

/* Returns false unless the harm names a partition or a client, and else stores it. */
static bool find_victim(const struct harm_sign *sign, enum harm_id harm, struct flow_id *who)
{
    const uint32_t of_flows = HARM_BIT(clients_unserved) | HARM_BIT(client_outage) |
                              HARM_BIT(backlog) | HARM_BIT(requests_failed);
    if (harm == HARM_not_survived)
        return find_flow_not_survived(sign, who);
    if (harm == HARM_partitions_down)
        *who = (struct flow_id){sign->subject, FLOW_PARTITION};
    else if (harm == HARM_long_outage && sign->subject)
        *who = (struct flow_id){sign->subject - 1, FLOW_PARTITION};
    else if (harms_have(of_flows, harm))
        *who = decode_client_or_partition(sign->subject);
    else
        return false;
    return true;
}

/* Returns 0 unless the row is of the partition or consumer that the verdict names. Returns more if
 * it also has the verdict's end or length. */
static uint32_t agreement_with_verdict(const struct explain *explain, const struct outage *row)
{
    enum harm_id harm = account_most_serious(&explain->run->account);
    const struct records_lost *lost = largest_loss_of_records(explain);
    struct flow_id who;
    if (harm == HARM_COUNT)
        return 0;
    if (lost && (harm == HARM_data_lost || harm == HARM_safety))
        return row->subject == OUTAGE_OF_PARTITION && row->who.number == lost->partition &&
                       row->from_ns <= lost->at_ns
                   ? 1 + (uint32_t)row->next /* the last failover before the loss */
                   : 0;
    const struct harm_sign *sign = &explain->run->account.signs[harm];
    bool of_leader = harm == HARM_partitions_down || harm == HARM_long_outage;
    if (!find_victim(sign, harm, &who) || who.kind != row->who.kind ||
        who.number != row->who.number || of_leader != (row->subject == OUTAGE_OF_PARTITION))
        return 0;
    /* Show only the longest wait of a series. */
    if (harm == HARM_client_outage && sign->count > 1)
        return 1U + (row->to_ns > sign->began_ns && row->from_ns < sign->ended_ns);
    bool same_end = harm_at(harm)->kind == HARM_STATE ? row->ending == ENDED_NEVER
                                                      : row->to_ns == sign->ended_ns;
    return 1U + same_end + (outage_length_ns(row) == sign->length_ns);
}

struct story partition_story(const struct explain *explain)
{
    struct story story = {0};
    uint32_t best = 0;
    for (struct outage row = {0}; next_outage(explain, &row);) {
        uint32_t agreement = agreement_with_verdict(explain, &row);
        if (!agreement && row.subject != OUTAGE_OF_PARTITION && !is_write_stall(explain, &row))
            continue;
        if (story.found &&
            (agreement != best ? agreement < best
                               : outage_length_ns(&row) <= outage_length_ns(&story.outage)))
            continue;
        best = agreement;
        story = (struct story){true, agreement > 0, partition_of(explain, &row), row};
    }
    /* A consumer that waits during an outage waits a little longer. That is not another story. */
    const struct outage first = story.outage;
    for (struct outage row = {0}; !best && next_outage(explain, &row);)
        if (row.who.kind == FLOW_CONSUMER &&
            (row.from_ns > first.to_ns || row.to_ns < first.from_ns) &&
            outage_length_ns(&row) > outage_length_ns(&story.outage))
            story = (struct story){true, false, partition_of(explain, &row), row};
    return story;
}

bool has_partition_outage_over(const struct explain *explain, uint64_t least_ns)
{
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    return run_partition_outages(explain->run, outages) && outages[0].length_ns > least_ns;
}

static struct interval story_period(const struct explain *explain, const struct story *story)
{
    struct interval period = {story->outage.from_ns, story->outage.to_ns};
    const struct records_lost *lost = largest_loss_of_records(explain);
    if (lost && story->is_of_verdict && lost->partition == story->partition &&
        lost->from != lost->to)
        period.to_ns = max_u64(period.to_ns, lost->at_ns);
    return period;
}

struct lines story_timeline(const struct explain *explain, const struct story *story)
{
    return partition_timeline(explain, story->partition, story_period(explain, story),
                              LABEL_WITH_TIME);
}

const char *story_faults_text(const struct explain *explain, const struct story *story)
{
    return partition_faults_text(explain, story->partition, story_period(explain, story));
}

const char *story_old_leader_text(const struct explain *explain, const struct story *story)
{
    return partition_old_leader_text(explain, story->partition, story_period(explain, story));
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

/* Returns true if the text gives the length of the whole failover, as a verdict without a harm
 * does. Otherwise it gives the time without a working leader. */
static bool tells_whole_failover(const struct explain *explain,
                                 const struct partition_episode *failover, bool is_harm)
{
    uint64_t length_ns = failover_length_ns(explain->run, failover);
    uint64_t down_ns = downtime_ns(failover, failover->begin_ns + length_ns);
    return failover->outcome == PARTITION_ELECTED && down_ns < length_ns && (!is_harm || !down_ns);
}

/* Returns a predicate such as "had no leader for 8.9 s". `about` precedes the length. */
static const char *failover_phrase(const struct explain *explain,
                                   const struct partition_episode *failover, bool is_harm,
                                   const char *about)
{
    uint64_t length_ns = failover_length_ns(explain->run, failover);
    uint64_t to_ns = failover->begin_ns + length_ns;
    if (tells_whole_failover(explain, failover, is_harm))
        return str("got a new leader after %s%s", about, str_span(length_ns));
    const struct interval down = {to_ns - downtime_ns(failover, to_ns), to_ns};
    const char *deposed = deposed_leader_clause(explain->run->measures, failover->partition, down);
    return str("had no %sleader for %s%s%s",
               IF(*deposed || had_stuck_leader(explain, failover, to_ns), "working "), about,
               str_span(interval_length_ns(down)), deposed);
}

const char *story_title(const struct explain *explain, const struct story *story)
{
    const struct outage *row = &story->outage;
    const char *name = partition_name_of(explain, story->partition);
    const char *length = str_span(outage_length_ns(row));
    if (row->subject == OUTAGE_OF_PARTITION)
        return str("%s %s", name,
                   failover_phrase(explain, row->failover, story->is_of_verdict, ""));
    if (row->who.kind == FLOW_CONSUMER)
        return str("group %s received nothing from %s for %s",
                   consumer_group_name(explain, row->who), name, length);
    if (row->subject != OUTAGE_OF_WRITES)
        return str("%s acknowledged no writes for %s", name, length);
    const struct late_writes *late =
        find_late_writes(explain, story->partition, (struct interval){row->from_ns, row->to_ns});
    return str("%s was unavailable for writes for %s%s", name, length,
               IF(late, ", except that %s", late_writes_text(explain, late)));
}

static const char *story_outage_text(const struct explain *explain, const struct story *story)
{
    const struct outage *row = &story->outage;
    const struct partition_episode *failover =
        row->subject == OUTAGE_OF_PARTITION ? row->failover : NULL;
    uint64_t down_ns = failover ? downtime_ns(failover, row->to_ns) : outage_length_ns(row);
    const char *title = story_title(explain, story);
    const struct late_writes *deposed = failover ? find_deposed_leader(explain, failover) : NULL;
    const char *late_writes = IF(deposed, "%s.", late_writes_text(explain, deposed));
    if (failover && tells_whole_failover(explain, failover, story->is_of_verdict))
        return SENTENCES(
            str("At %s, %s.", str_at(row->to_ns), title),
            deposed   ? late_writes
            : down_ns ? str("It had no working leader for %s of that time.", str_span(down_ns))
                      : "The old leader kept working until then.");
    const char *from = str_at(row->to_ns - down_ns);
    const char *to = row->ending == ENDED_NEVER ? "the end of the run" : str_at(row->to_ns);
    return SENTENCES(strcmp(from, to) == 0 ? str("At %s, %s.", from, title)
                                           : str("From %s to %s, %s.", from, to, title),
                     late_writes, failover ? no_controller_text(explain, failover) : "");
}

/* Names the longest outage that the story's partition had at another time. */
static const char *second_outage_text(const struct explain *explain, const struct story *story)
{
    struct story second = {.partition = story->partition};
    for (struct outage row = {0}; next_outage(explain, &row);)
        if ((row.subject == OUTAGE_OF_PARTITION || is_write_stall(explain, &row)) &&
            row.who.number == story->partition &&
            (row.from_ns > story->outage.to_ns || row.to_ns < story->outage.from_ns) &&
            outage_length_ns(&row) > max_u64(outage_length_ns(&second.outage), LONG_WAIT_NS))
            second.outage = row;
    return IF(second.outage.to_ns, "%s, from %s, %s.",
              second.outage.from_ns < story->outage.from_ns ? "Earlier" : "Later",
              str_at(second.outage.from_ns), story_title(explain, &second));
}

/* Counts the other partitions that had an outage of their leader, or else a write stall, and gives
 * the range of each one's longest. */
static const char *other_partitions_text(const struct explain *explain, const struct story *story,
                                         bool of_failovers)
{
    uint32_t partitions = explain->page.scenario->layout.partition_count, count = 0;
    uint64_t *longest_ns = allocate(partitions, sizeof *longest_ns), least_ns = NS_MAX, most_ns = 0;
    bool unfinished = false;
    for (struct outage row = {0}; next_outage(explain, &row);) {
        if (of_failovers ? row.subject != OUTAGE_OF_PARTITION : !is_write_stall(explain, &row))
            continue;
        longest_ns[row.who.number] = max_u64(longest_ns[row.who.number], outage_length_ns(&row));
        unfinished |= row.ending == ENDED_NEVER && row.who.number != story->partition;
    }
    for (uint32_t i = 0; i < partitions; i++) {
        if (i == story->partition || !longest_ns[i])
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
    return str("In %s, the leader was lost, stuck or being replaced for %s%s.",
               format_count_of_others(count, "partition"), range,
               IF(unfinished, ", and the run ended before every leader was back"));
}

static const char *longest_waits_text(const struct explain *explain)
{
    const struct service *service = measures_service(explain->run->measures);
    uint64_t producer_ns = service->longest[0][FLOW_PARTITION].ns;
    uint64_t consumer_ns = service->longest[0][FLOW_CONSUMER].ns;
    const char *consumer = "a consumer";
    for (const struct service_wait *wait = service->waits;
         wait < service->waits + service->wait_count; wait++)
        if (wait->flow.kind == FLOW_CONSUMER && wait_length_ns(wait) == consumer_ns)
            consumer = str("group %s", consumer_group_name(explain, wait->flow));
    const char *waits = JOIN(" and ", IF(producer_ns, "%s for a producer", str_span(producer_ns)),
                             IF(consumer_ns, "%s for %s", str_span(consumer_ns), consumer));
    uint64_t given_up = explain->watch->brokers.deliveries.given_up_count;
    return SENTENCES(IF(*waits, "The longest wait was %s.", waits),
                     IF(given_up, "Producers gave up on %s.", str_counted(given_up, "record")));
}

const char *story_summary(const struct explain *explain, const struct story *story)
{
    return SENTENCES(story_outage_text(explain, story), second_outage_text(explain, story),
                     other_partitions_text(explain, story, true),
                     other_partitions_text(explain, story, false), longest_waits_text(explain));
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
        all.lines[i] = partition_timeline(
            explain, outage->partition, (struct interval){outage->from_ns, outage->to_ns}, labels);
    }
    return all;
}
