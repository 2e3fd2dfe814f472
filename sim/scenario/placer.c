/* Follows Kafka's StripedReplicaPlacer: a partition's replicas go to one rack after another, and
 * the next partition starts one rack and one broker further on. Once every broker has been first,
 * racks and brokers are shuffled, so that a broker's partitions do not all share their other
 * replicas.
 *
 * Kafka starts a topic at a random broker. Here the first topic starts at the first broker and each
 * further topic at the next, so that a scenario can refer to specific brokers. Electors other than
 * Kafka's ignore racks and never shuffle. */
#include "sim/scenario/placer.h"

#include "raft/chance.h"

/* Adds a rack with those of `brokers` that are in `zone`, unless there are none. A placer that does
 * not shuffle ignores zones, and puts all of `brokers` into the rack. */
static void add_rack(struct placer *placer, const struct scenario *scenario,
                     const struct raft_set *brokers, uint32_t zone)
{
    struct placer_rack rack = {.first = placer->broker_count};
    for (uint32_t id = raft_set_next(brokers, 0); id; id = raft_set_next(brokers, id))
        if (!placer->shuffles || scenario->nodes[id].zone == zone)
            placer->brokers[placer->broker_count++] = (uint16_t)id;
    rack.count = placer->broker_count - rack.first;
    if (rack.count > 0)
        placer->racks[placer->rack_count++] = rack;
}

void placer_open(struct placer *placer, const struct scenario *scenario,
                 const struct raft_set *brokers, uint32_t topic)
{
    uint32_t zones = scenario->elector->racks ? scenario->zone_count : 0;
    *placer = (struct placer){
        .shuffles = scenario->elector->racks,
        .key = topic,
        .racks = allocate(zones + 1u, sizeof *placer->racks),
        .brokers = allocate(raft_set_count(brokers), sizeof *placer->brokers),
    };
    for (uint32_t zone = 0; zone <= zones; zone++)
        add_rack(placer, scenario, brokers, zone);
    if (!placer->shuffles)
        return;
    placer->offset = topic % placer->rack_count;
    for (uint32_t i = 0; i < placer->rack_count; i++)
        placer->racks[i].offset = topic / placer->rack_count % placer->racks[i].count;
}

void placer_close(struct placer *placer)
{
    deallocate(placer->racks);
    deallocate(placer->brokers);
    *placer = (struct placer){0};
}

/* Returns a pseudo-random index below `end`, for the shuffle. */
static uint32_t random_index(struct placer *placer, uint32_t end)
{
    return (uint32_t)chance_between(chance_draw(placer->key, placer->draws++), 0, end - 1);
}

static void shuffle_racks_and_brokers(struct placer *placer)
{
    for (uint32_t end = placer->rack_count; end > 1; end--) {
        uint32_t at = random_index(placer, end);
        struct placer_rack rack = placer->racks[at];
        placer->racks[at] = placer->racks[end - 1];
        placer->racks[end - 1] = rack;
    }
    for (uint32_t i = 0; i < placer->rack_count; i++) {
        uint16_t *brokers = placer->brokers + placer->racks[i].first;
        for (uint32_t end = placer->racks[i].count; end > 1; end--) {
            uint32_t at = random_index(placer, end);
            uint16_t broker = brokers[at];
            brokers[at] = brokers[end - 1];
            brokers[end - 1] = broker;
        }
    }
}

/* Returns the rack's next broker for this partition, or 0 if the partition already uses every
 * broker of the rack. */
static uint16_t next_broker_in_rack(const struct placer *placer, struct placer_rack *rack)
{
    if (rack->round != placer->round) {
        rack->round = placer->round;
        rack->taken = 0;
        rack->offset = (rack->offset + 1) % rack->count;
    }
    if (rack->taken == rack->count)
        return 0;
    return placer->brokers[rack->first + (rack->taken++ + rack->offset) % rack->count];
}

void placer_next(struct placer *placer, uint32_t count, uint16_t *replicas)
{
    must(count <= placer->broker_count);
    if (placer->shuffles && placer->round == placer->broker_count && placer->broker_count > 1) {
        shuffle_racks_and_brokers(placer);
        placer->round = 0;
    }
    for (uint32_t rack = placer->offset, placed = 0; placed < count;
         rack = (rack + 1) % placer->rack_count) {
        uint16_t broker = next_broker_in_rack(placer, &placer->racks[rack]);
        if (broker)
            replicas[placed++] = broker;
    }
    placer->offset = (placer->offset + 1) % placer->rack_count;
    placer->round++;
}
