#include "sim/study/sides/clients.h"

#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/service.h"

/* Weights for the similarity of two clients. Each outweighs all smaller ones together. */
enum { SAME_ACKS = 1, SAME_LOAD = 2, SAME_TOPIC = 4, SAME_KIND = 8 };

/* Returns true if both clients have the same median interval, active period, request size and
 * location. */
static bool has_same_load(const struct client_plan *first, const struct client_plan *second)
{
    return distribution_median(&first->every) == distribution_median(&second->every) &&
           first->from_ns == second->from_ns && first->until_ns == second->until_ns &&
           distribution_median(&first->read.every) == distribution_median(&second->read.every) &&
           first->bytes == second->bytes &&
           memcmp(&first->near, &second->near, sizeof first->near) == 0;
}

/* Returns a score for how alike two clients of different scenarios are, or -1 if their kinds cannot
 * be compared. */
static int client_similarity(const struct scenario *one, const struct client_plan *first,
                             const struct scenario *other, const struct client_plan *second)
{
    if ((client_uses_topic(first) || client_uses_topic(second)) && first->kind != second->kind)
        return -1;
    bool same_topic =
        !client_uses_topic(first) || matching_topic(one, first->topic, other) == second->topic;
    /* Equal acks must not decide a match alone, so they count only if the load is equal too. If a
     * change swaps the acks of two producers, each should still be matched with its old self, not
     * with the other producer that used to have its acks. */
    return SAME_KIND * (first->kind == second->kind) + SAME_TOPIC * same_topic +
           (has_same_load(first, second) ? SAME_LOAD + SAME_ACKS * (first->acks == second->acks)
                                         : 0);
}

uint32_t *match_clients_across_scenarios(const struct scenario *one, const struct scenario *other)
{
    uint32_t *partners = allocate(one->client_count + 1U, sizeof *partners);
    bool *taken = allocate(other->client_count + 1U, sizeof *taken);
    for (uint32_t i = 0; i < one->client_count; i++)
        partners[i] = NO_PARTNER;
    for (int wanted = SAME_KIND + SAME_TOPIC + SAME_LOAD + SAME_ACKS; wanted >= 0; wanted--)
        for (uint32_t i = 0; i < one->client_count; i++)
            for (uint32_t j = 0; j < other->client_count && partners[i] == NO_PARTNER; j++)
                if (!taken[j] &&
                    client_similarity(one, &one->clients[i], other, &other->clients[j]) == wanted) {
                    partners[i] = j;
                    taken[j] = true;
                }
    free(taken);
    return partners;
}

static uint8_t flows_of(const struct client_plan *plan)
{
    bool writes = plan->kind != CLIENT_READS && plan->kind != CLIENT_CONSUMES;
    return (uint8_t)(writes << FLOW_COMMANDS | plan->read.given << FLOW_READS);
}

uint8_t *flows_of_clients(const struct scenario *scenario)
{
    uint8_t *flows = allocate(scenario->client_count + 1U, sizeof *flows);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        flows[i] = flows_of(&scenario->clients[i]);
    return flows;
}

bool remove_unmatched_flows(uint8_t *flows, const struct scenario *one,
                            const struct scenario *other)
{
    uint32_t *partners = match_clients_across_scenarios(one, other);
    bool removed = false;
    for (uint32_t i = 0; i < one->client_count; i++) {
        uint8_t matched = partners[i] == NO_PARTNER ? 0 : flows_of(&other->clients[partners[i]]);
        removed |= (flows[i] & ~matched) != 0;
        flows[i] &= matched;
    }
    free(partners);
    return removed;
}

static bool sends_as_often(const struct distribution *old, const struct distribution *own)
{
    return distribution_median(own) <= distribution_median(old) &&
           distribution_high(own) <= distribution_high(old);
}

/* Returns true if `own` sends at least the requests of `old`, and checks its reads as strictly. */
static bool covers_load(const struct client_plan *old, const struct client_plan *own)
{
    bool writes = own->kind == old->kind && sends_as_often(&old->every, &own->every) &&
                  own->from_ns <= old->from_ns && own->until_ns >= old->until_ns &&
                  own->bytes >= old->bytes && (old->one_at_a_time || !own->one_at_a_time);
    bool reads = own->read.given && sends_as_often(&old->read.every, &own->read.every) &&
                 own->read.from_ns <= old->read.from_ns &&
                 own->read.until_ns >= old->read.until_ns &&
                 own->read.consistency <= old->read.consistency;
    return (writes || old->kind == CLIENT_READS) && (reads || !old->read.given);
}

/* A bipartite matching of old clients to new clients that cover their load. */
struct cover {
    const struct scenario *before, *after;
    struct cover_slot {
        uint32_t client, search; /* the old client and the last search that came here, from 1 */
    } * slots;                   /* one for each new client */
    uint32_t search;
};

// NOLINTNEXTLINE(misc-no-recursion): a search visits each client once
static bool find_cover(struct cover *cover, uint32_t client)
{
    const struct client_plan *old = &cover->before->clients[client - 1];
    uint32_t topic =
        client_uses_topic(old) ? matching_topic(cover->before, old->topic, cover->after) : 0;
    for (uint32_t i = 0; i < cover->after->client_count; i++) {
        const struct client_plan *own = &cover->after->clients[i];
        struct cover_slot *slot = &cover->slots[i];
        if (slot->search == cover->search || !covers_load(old, own) ||
            (client_uses_topic(old) && own->topic != topic))
            continue;
        slot->search = cover->search;
        if (!slot->client || find_cover(cover, slot->client)) {
            slot->client = client;
            return true;
        }
    }
    return false;
}

bool has_less_load(const struct scenario *before, const struct scenario *after)
{
    struct cover cover = {before, after, allocate(after->client_count + 1U, sizeof *cover.slots),
                          1};
    while (cover.search <= before->client_count && find_cover(&cover, cover.search))
        cover.search++;
    free(cover.slots);
    return cover.search <= before->client_count;
}

uint64_t clients_interval_ns(const struct scenario *scenario)
{
    uint64_t shortest_ns = NS_MAX;
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        uint64_t writes_ns = distribution_median(&client->every);
        if (writes_ns)
            shortest_ns = min_u64(shortest_ns, writes_ns);
        if (client->read.given)
            shortest_ns = min_u64(shortest_ns, distribution_median(&client->read.every));
    }
    return shortest_ns;
}
