/* What an outage is to a client: it goes on until one of its own commands succeeds. */
#include <stdlib.h>

#include "sim/cluster/brokers/state.h"
#include "sim/cluster/faults.h"
#include "sim/observe/judge/witness.h"
#include "sim/observe/measure/metric.h"
#include "sim/observe/metrics/waits.h"

enum row { OUTAGE, ROWS };

static const struct metric metrics[] = {
    [OUTAGE] = {"client.outage_ms",
                "longest time in which a client had sent commands or records and none of its own "
                "succeeded; of the client that waited longest",
                UNIT_MS, METRIC_RUN, WORSE_HIGHER},
};

/* `since_ns`: its first command after its last success. */
struct patient {
    bool waits;
    uint64_t since_ns, last_ns;
    /* For harms, by enum call_kind: since when it has asked in vain; NS_MAX: it has not. These
     * also count reads, and commands that never reached a node. */
    uint64_t asking_ns[2];
    uint64_t asked_ns[2]; /* when it last asked */
    bool served;
    uint64_t first_from_ns, first_to_ns; /* its wait before any success, if that was notable */
};

struct clients {
    struct patient *items; /* [client] */
    size_t room;
    bool any;             /* some client has sent something */
    struct packed owners; /* [command - 1], in a plan without calls: its client */
    uint64_t committed;   /* highest index committed by anyone */
    uint64_t *longest_ns; /* [0] of the run, [1 + window] */
    size_t longest_room;
    uint64_t later_ns;         /* the longest wait that was not its client's first */
    uint64_t notable_ns;       /* a wait up to this is neither the longest nor a long one */
    struct client_wait *waits; /* the long ones */
    size_t wait_count, wait_room;
    bool ended;
};

static const struct row_type owner_type = {.size = sizeof(uint32_t)};

static void open(void *state, const struct cluster_state *cluster)
{
    struct clients *clients = state;
    const struct scenario *scenario = cluster->scenario;
    clients->items = make_room(clients->items, &clients->room, scenario->client_count + 1u,
                               sizeof *clients->items);
    clients->longest_ns = make_room(clients->longest_ns, &clients->longest_room,
                                    scenario->window_count + 1u, sizeof *clients->longest_ns);
    for (uint32_t i = 0; i <= scenario->client_count; i++)
        clients->items[i] = (struct patient){.asking_ns = {NS_MAX, NS_MAX}};
    for (uint32_t i = 0; i <= scenario->window_count; i++)
        clients->longest_ns[i] = 0;
    clients->any = clients->ended = false;
    clients->notable_ns = clients->later_ns = clients->wait_count = 0;
    clients->committed = 0;
    packed_clear(&clients->owners);
}

/* ---- what happens to a client ---- */

static void on_asked(struct clients *clients, uint32_t client, enum call_kind kind, uint64_t at_ns)
{
    uint64_t *asking_ns = &clients->items[client].asking_ns[kind];
    *asking_ns = min_u64(*asking_ns, at_ns);
    clients->items[client].asked_ns[kind] = at_ns;
}

static void on_sent(struct clients *clients, uint32_t client, uint64_t at_ns)
{
    struct patient *patient = &clients->items[client];
    if (client == 0)
        return;
    on_asked(clients, client, CALL_COMMAND, at_ns);
    if (!patient->waits)
        patient->since_ns = at_ns;
    patient->waits = clients->any = true;
    patient->last_ns = at_ns;
}

static void keep_longest(uint64_t *longest_ns, uint64_t from_ns, uint64_t to_ns)
{
    if (to_ns > from_ns && to_ns - from_ns > *longest_ns)
        *longest_ns = to_ns - from_ns;
}

static void keep_long(struct clients *clients, uint32_t client, enum call_kind kind,
                      uint64_t from_ns, uint64_t to_ns)
{
    if (to_ns <= from_ns || to_ns - from_ns <= LONG_WAIT_NS)
        return;
    clients->waits = make_room(clients->waits, &clients->wait_room, clients->wait_count + 1,
                               sizeof *clients->waits);
    clients->waits[clients->wait_count++] =
        (struct client_wait){from_ns, to_ns, client, kind == CALL_READ, clients->ended};
}

static void end_waiting(struct clients *clients, const struct cluster_state *cluster,
                        uint32_t client, uint64_t to_ns)
{
    struct patient *patient = &clients->items[client];
    const struct scenario *scenario = cluster->scenario;
    uint64_t from_ns = patient->since_ns;
    if (!patient->waits)
        return;
    patient->waits = false;
    if (to_ns - from_ns > clients->notable_ns) {
        keep_longest(&clients->longest_ns[0], from_ns, to_ns);
        keep_long(clients, client, CALL_COMMAND, from_ns, to_ns);
        if (patient->served) {
            keep_longest(&clients->later_ns, from_ns, to_ns);
        } else {
            patient->first_from_ns = from_ns;
            patient->first_to_ns = to_ns;
        }
        clients->notable_ns = min_u64(clients->later_ns, LONG_WAIT_NS);
    }
    for (uint32_t i = 0; i < scenario->window_count; i++) {
        const struct window *window = &scenario->windows[i];
        keep_longest(&clients->longest_ns[i + 1],
                     from_ns > window->from_ns ? from_ns : window->from_ns,
                     to_ns < window->to_ns ? to_ns : window->to_ns);
    }
}

static void on_served(struct clients *clients, const struct cluster_state *cluster, uint32_t client,
                      enum call_kind kind)
{
    if (kind == CALL_READ)
        keep_long(clients, client, kind, clients->items[client].asking_ns[kind], cluster->now_ns);
    clients->items[client].asking_ns[kind] = NS_MAX;
    if (kind == CALL_COMMAND)
        end_waiting(clients, cluster, client, cluster->now_ns);
    clients->items[client].served = true;
}

/* A client waits for its last command no longer than until it gives up. */
static void on_end(struct clients *clients, const struct cluster_state *cluster)
{
    clients->ended = true;
    for (uint32_t client = 1; client <= cluster->scenario->client_count; client++) {
        const struct client_plan *plan = &cluster->scenario->clients[client - 1];
        uint64_t patience_ns = plan->kind == CLIENT_PRODUCES ? plan->give_up_ns : plan->timeout_ns;
        uint64_t to_ns = clients->items[client].last_ns + patience_ns;
        end_waiting(clients, cluster, client, to_ns < cluster->now_ns ? to_ns : cluster->now_ns);
    }
}

/* ---- a plan without calls: a command has succeeded once it is committed ---- */

static void on_proposed(struct clients *clients, const struct record *record)
{
    uint32_t *owner = packed_reach(&clients->owners, &owner_type, record->value - 1);
    *owner = (uint32_t)record->index;
    on_sent(clients, (uint32_t)record->index, record->at_ns);
}

static void on_committed(struct clients *clients, const struct cluster_state *cluster,
                         const struct record *record)
{
    const struct node_state *node = cluster->nodes[record->node];
    for (; clients->committed < record->index; clients->committed++) {
        uint64_t index = clients->committed + 1;
        uint64_t id = index < node->view->first ? 0 : node_entry(node, index).id;
        if (id == 0 || id > clients->owners.count)
            continue;
        const uint32_t *owner = packed_at(&clients->owners, &owner_type, id - 1);
        on_served(clients, cluster, *owner, CALL_COMMAND);
    }
}

/* ---- all that it is told ---- */

static const struct produced *produced_of(const struct cluster_state *cluster,
                                          const struct record *record)
{
    return produced_at(cluster->brokers, record->value);
}

static void observe(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct clients *clients = state;
    if (record->kind == RECORD_END)
        on_end(clients, cluster);
    else if (record->kind == RECORD_PRODUCED && produced_of(cluster, record)->acks != ACKS_NONE)
        on_sent(clients, produced_of(cluster, record)->client, record->at_ns);
    else if (record->kind == RECORD_ACKED)
        on_served(clients, cluster, produced_of(cluster, record)->client, CALL_COMMAND);
    else if (record->kind == RECORD_CALLED && record->detail == CALL_COMMAND)
        on_sent(clients, (uint32_t)record->index, record->at_ns);
    else if (record->kind == RECORD_CALLED)
        on_asked(clients, (uint32_t)record->index, CALL_READ, record->at_ns);
    else if (record->kind == RECORD_ANSWERED && record->detail == CALL_OK)
        on_served(clients, cluster, witness_call(cluster, record)->client,
                  witness_call(cluster, record)->kind);
    else if (record->kind == RECORD_SENT && !cluster->calls)
        on_asked(clients, (uint32_t)record->index, CALL_COMMAND, record->at_ns);
    else if (record->kind == RECORD_PROPOSED && !cluster->calls)
        on_proposed(clients, record);
    else if (record->kind == RECORD_COMMITTED && !cluster->calls)
        on_committed(clients, cluster, record);
}

/* Did it ask in vain for longer than that, after the last beginning or end of a fault and the time
 * that connections need to recover? */
static bool kept_failing(const struct patient *patient, size_t kind,
                         const struct cluster_state *cluster, uint64_t long_ns)
{
    uint64_t from_ns = patient->asking_ns[kind];
    if (from_ns == NS_MAX)
        return false;
    for (uint32_t i = 0; i < cluster->deed_count; i++) {
        const struct deed *deed = &cluster->deeds[i];
        from_ns = max_u64(from_ns, deed->running ? deed->began_ns : fault_end_ns(deed));
    }
    return patient->asked_ns[kind] > from_ns + cluster->scenario->connections.recovery_ns + long_ns;
}

uint64_t client_waits_since_ns(const struct measures *measures, const struct cluster_state *cluster,
                               uint32_t client, uint64_t long_ns)
{
    const struct clients *clients = measures_state(measures, &family_clients);
    const struct patient *patient = &clients->items[client];
    const struct client_plan *plan = &cluster->scenario->clients[client - 1];
    const uint64_t until_ns[] = {
        [CALL_COMMAND] = plan->until_ns, [CALL_READ] = plan->read.until_ns};
    uint64_t since_ns = NS_MAX;
    for (size_t kind = 0; kind < countof(until_ns); kind++)
        if (!patient->served || until_ns[kind] == 0 || until_ns[kind] >= cluster->now_ns ||
            kept_failing(patient, kind, cluster, long_ns))
            since_ns = min_u64(since_ns, patient->asking_ns[kind]);
    return since_ns;
}

uint64_t client_stops_ns(const struct client_plan *plan)
{
    return max_u64(distribution_high(&plan->every) ? plan->until_ns : 0,
                   distribution_high(&plan->read.every) ? plan->read.until_ns : 0);
}

bool client_was_served(const struct measures *measures, uint32_t client)
{
    const struct clients *clients = measures_state(measures, &family_clients);
    return clients->items[client].served;
}

struct value clients_longest_wait(const struct measures *measures, uint32_t count, uint64_t from_ns)
{
    const struct clients *clients = measures_state(measures, &family_clients);
    uint64_t longest_ns = clients->later_ns;
    for (uint32_t client = 1; client <= count; client++)
        keep_longest(&longest_ns, max_u64(clients->items[client].first_from_ns, from_ns),
                     clients->items[client].first_to_ns);
    return clients->any ? value_ms(longest_ns) : (struct value){0};
}

size_t clients_long_waits(const struct measures *measures, const struct client_wait **waits)
{
    const struct clients *clients = measures_state(measures, &family_clients);
    *waits = clients->waits;
    return clients->wait_count;
}

static struct value value(const void *state, const struct measures *measures, uint32_t row,
                          const struct period *period)
{
    const struct clients *clients = state;
    (void)measures;
    (void)row;
    return clients->any ? value_ms(clients->longest_ns[period->window]) : (struct value){0};
}

static void close(void *state)
{
    struct clients *clients = state;
    free(clients->items);
    packed_close(&clients->owners);
    free(clients->longest_ns);
    free(clients->waits);
}

const struct family family_clients = {
    .metrics = metrics,
    .count = ROWS,
    .kinds = KINDS(RECORD_PRODUCED, RECORD_ACKED, RECORD_CALLED, RECORD_ANSWERED, RECORD_PROPOSED,
                   RECORD_COMMITTED, RECORD_SENT, RECORD_END),
    .messages = RAFT_MSG_BIT(CALL),
    .state_size = sizeof(struct clients),
    .open = open,
    .observe = observe,
    .value = value,
    .close = close,
};
