#include "sim/observe/measure/consumer_lag.h"

#include <string.h>

#include "sim/cluster/brokers/state.h"

/* Appends record `number` to the consumer's list of unread records. */
void lag_on_record_produced(struct consumer_lag *lag, uint32_t number, uint64_t produced_ns)
{
    if (lag->first > lag->end / 2) {
        lag->end -= lag->first;
        memmove(lag->items, lag->items + lag->first, lag->end * sizeof *lag->items);
        lag->first = 0;
    }
    lag->items = make_room(lag->items, &lag->room, lag->end + 1, sizeof *lag->items);
    lag->items[lag->end++] =
        (struct unread_record){.produced_ns = produced_ns, .number = number, .reach = number};
}

static size_t first_position_after_record(const struct consumer_lag *lag, uint32_t number)
{
    size_t low = lag->first, high = lag->end;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (lag->items[middle].number <= number)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static struct unread_record *find_record(const struct consumer_lag *lag, uint32_t number)
{
    size_t after = first_position_after_record(lag, number);
    return after > lag->first && lag->items[after - 1].number == number ? &lag->items[after - 1]
                                                                        : NULL;
}

/* Stores the log offset of record `number` in the consumer's unread list, and adds the record to
 * that list if it is missing. */
void lag_on_record_stored(struct consumer_lag *lag, uint32_t number, uint64_t offset)
{
    lag->highest_stored = (uint32_t)max_u64(lag->highest_stored, number);
    /* A broker may store a record a second time, after the consumer has received the first copy.
     * Add such a record to the unread list again, because lag_on_records_received looks up the last
     * record of each fetched batch in that list. */
    if (!find_record(lag, number)) {
        lag_on_record_produced(lag, UINT32_MAX, NS_MAX);
        size_t at = first_position_after_record(lag, number);
        memmove(lag->items + at + 1, lag->items + at, (lag->end - 1 - at) * sizeof *lag->items);
        lag->items[at] = (struct unread_record){.produced_ns = NS_MAX, .number = number};
    }
    struct unread_record *record = find_record(lag, number);
    record->end = offset + 1;
    record->reach = lag->highest_stored;
}

/* Returns true if the partition's log holds the record. The logs of real servers are not visible,
 * so there a record counts as stored once it is acknowledged. */
static bool is_stored(const struct consumer_lag *lag, const struct cluster_state *cluster,
                      const struct unread_record *record)
{
    if (!cluster_knows(cluster, KNOWS_REPLICAS))
        return produced_at(cluster->brokers, record->number)->outcome == PRODUCE_ACKED;
    uint32_t leader = partition_leader(cluster, lag->partition);
    if (!record->end || !leader)
        return record->end != 0;
    const struct replica *log = broker_replica(cluster, leader, lag->partition);
    return record->end <= log->end &&
           replica_record_at(log, record->end - 1)->record == record->number;
}

uint64_t lag_on_records_received(struct consumer_lag *lag, const struct cluster_state *cluster,
                                 uint32_t number)
{
    const struct unread_record *found = find_record(lag, number);
    if (!found)
        return NS_MAX;
    const struct unread_record last = *found;
    uint32_t producer = produced_at(cluster->brokers, number)->client;
    uint64_t oldest_ns = number > lag->highest_received ? last.produced_ns : NS_MAX;
    uint32_t highest = number;
    size_t kept = first_position_after_record(lag, last.reach);
    for (size_t i = kept; i-- > lag->first;) {
        const struct unread_record *record = &lag->items[i];
        bool stored = is_stored(lag, cluster, record);
        /* If the record's offset is unknown, compare record numbers. They give the order only among
         * the records of one producer. */
        bool passed = stored && record->end
                          ? record->end <= last.end
                          : record->number <= number &&
                                produced_at(cluster->brokers, record->number)->client == producer;
        if (!passed) {
            lag->items[--kept] = *record;
        } else if (stored && record->number > lag->highest_received) {
            oldest_ns = min_u64(oldest_ns, record->produced_ns);
            highest = (uint32_t)max_u64(highest, record->number);
        }
    }
    lag->highest_received = (uint32_t)max_u64(lag->highest_received, highest);
    lag->first = kept;
    return oldest_ns;
}

uint64_t oldest_stored_produce_time_ns(const struct consumer_lag *lag,
                                       const struct cluster_state *cluster)
{
    for (size_t i = first_position_after_record(lag, lag->highest_received); i < lag->end; i++)
        if (lag->items[i].produced_ns != NS_MAX && is_stored(lag, cluster, &lag->items[i]))
            return lag->items[i].produced_ns;
    return NS_MAX;
}

uint64_t oldest_unacked_produce_time_ns(const struct consumer_lag *lag,
                                        const struct cluster_state *cluster)
{
    for (size_t i = first_position_after_record(lag, lag->highest_received); i < lag->end; i++)
        if (lag->items[i].produced_ns != NS_MAX &&
            produced_at(cluster->brokers, lag->items[i].number)->outcome == PRODUCE_PENDING)
            return lag->items[i].produced_ns;
    return NS_MAX;
}
