/* Configures the private network's links according to the scenario and its active actions. */
#include "sim/live/driver/parts.h"

/* Combines two independent loss rates. All rates are fractions of 2^64. */
static uint64_t combined_loss(uint64_t a, uint64_t b)
{
    return a == 0 || b == 0 ? a + b : a + ((UINT64_MAX - a) >> 32) * (b >> 32);
}

/* Returns false if the link already has LINK_DELAYS_MAX delays. */
static bool try_add_delay(struct lab_link *link, const struct distribution *delay)
{
    size_t count = 0;
    while (count < LINK_DELAYS_MAX && link->delays[count])
        count++;
    if (count == LINK_DELAYS_MAX)
        return false;
    link->delays[count] = distribution_high(delay) > 0 ? delay : NULL;
    return true;
}

/* Applies the active network faults to the link. The firewall can drop or reset a connection
 * attempt, but it cannot fake an error such as a bad certificate; the connecting node must cause
 * that error itself. Returns the error that node `from` must cause (enum disconnect), or
 * DISCONNECT_NONE. */
static uint8_t apply_link_faults(struct live *live, struct lab_link *link, uint32_t from,
                                 uint32_t to)
{
    const struct cluster_state *cluster = &live->world->state;
    uint8_t dial_error = DISCONNECT_NONE;
    for (uint32_t i = 0; i < cluster->sender_count; i++) {
        const struct deed *fault = &cluster->deeds[cluster->senders[i]];
        if (!deed_covers(fault, from, to))
            continue;
        struct link_effect effect = fault->action->link_effect(fault->params);
        link->loss = combined_loss(link->loss, effect.loss);
        if (effect.delay && !try_add_delay(link, effect.delay)) {
            refuse(&live->facts.failure,
                   "more than %d delays overlap on the link from %s to %s at %s", LINK_DELAYS_MAX,
                   node_name(cluster, from), node_name(cluster, to),
                   short_at(cluster->now_ns).text);
            live_fail(live, 0);
        }
        if (!effect.blocks_dials)
            continue;
        if (effect.refusal == DISCONNECT_NONE || effect.refusal == DISCONNECT_REFUSED)
            link->dials = effect.refusal == DISCONNECT_NONE ? LINK_DROPS : LINK_RESETS;
        else
            dial_error = effect.refusal;
    }
    return dial_error;
}

/* Fills in the link's latency, loss, bandwidth and faults. If the error that node `from` must fake
 * when it dials `to` has changed, also tells that node's process. */
static void configure_node_link(struct live *live, struct lab_link *link, uint32_t from,
                                uint32_t to)
{
    const struct world *world = live->world;
    const struct scenario *scenario = world->state.scenario;
    size_t at = (size_t)from * world->state.stride + to;
    const struct link_class *class = &scenario->classes[scenario->link_classes[at]];
    try_add_delay(link, &class->latency);
    link->loss = class->loss;
    link->bandwidth = class->bandwidth;
    if (world->state.cuts[at] > 0)
        link->packets = world->resets[at] == world->state.cuts[at] ? LINK_RESETS : LINK_DROPS;
    uint8_t dial_error = apply_link_faults(live, link, from, to);
    if (dial_error == live->deployment.spoiled[from][to])
        return;
    live->deployment.spoiled[from][to] = dial_error;
    mirror_send_order(
        live, from,
        (struct member_order){.kind = MEMBER_SPOIL_DIALS, .node = to, .value = dial_error});
}

static bool is_unpowered(const struct world *world, uint32_t host)
{
    return host <= world->state.node_count && world->nodes[host].unpowered > 0;
}

void links_update(struct live *live)
{
    /* As in the simulation, links to the scenario's clients get the network's latency but none of
     * its faults. Links to raftsim's own probing client get neither. */
    const struct scenario *scenario = live->world->state.scenario;
    struct lab_link links[(LAB_HOSTS_MAX + 1) * (LAB_HOSTS_MAX + 1)];
    uint32_t stride = live->host_count + 1;
    for (uint32_t i = 0; i < stride * stride; i++) {
        uint32_t from = i / stride, to = i % stride, last = from > to ? from : to;
        links[i] = (struct lab_link){0};
        if (!from || !to || from == to)
            continue;
        if (last <= scenario->node_count)
            configure_node_link(live, &links[i], from, to);
        else if (last <= scenario->node_count + scenario->client_count)
            try_add_delay(&links[i], &scenario->classes[0].latency);
        if (is_unpowered(live->world, from) || is_unpowered(live->world, to))
            links[i].packets = LINK_DROPS;
    }
    if (!live->facts.failed && !lab_set_links(live->lab, links, &live->facts.failure))
        live_fail(live, 0);
}
