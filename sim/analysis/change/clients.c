#include "sim/analysis/change/clients.h"

#include <stdlib.h>
#include <string.h>

/* Weights for the similarity of two clients. Each outweighs all smaller ones together. */
enum { SAME_ACKS = 1, SAME_LOAD = 2, SAME_TOPIC = 4 };

/* Returns true if both clients have the same median interval, active period, request size and
 * location. */
static bool has_same_load(const struct client_plan *first, const struct client_plan *second)
{
    return distribution_median(&first->every) == distribution_median(&second->every) &&
           first->from_ns == second->from_ns && first->until_ns == second->until_ns &&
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
    bool same_topic = !client_uses_topic(first) || strcmp(one->topic_names[first->topic],
                                                          other->topic_names[second->topic]) == 0;
    /* Equal acks must not decide a match alone, so they count only if the load is equal too. If a
     * change swaps the acks of two producers, each should still be matched with its old self, not
     * with the other producer that used to have its acks. */
    return SAME_TOPIC * same_topic + (has_same_load(first, second)
                                          ? SAME_LOAD + SAME_ACKS * (first->acks == second->acks)
                                          : 0);
}

uint32_t *match_clients_across_scenarios(const struct scenario *one, const struct scenario *other)
{
    uint32_t *partners = allocate(one->client_count + 1U, sizeof *partners);
    bool *taken = allocate(other->client_count + 1U, sizeof *taken);
    for (uint32_t i = 0; i < one->client_count; i++)
        partners[i] = NO_PARTNER;
    for (int wanted = SAME_TOPIC + SAME_LOAD + SAME_ACKS; wanted >= 0; wanted--)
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
