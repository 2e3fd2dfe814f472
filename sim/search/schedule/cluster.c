#include <string.h>

#include "sim/backends/ability.h"
#include "sim/backends/backend.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/scenario/groups.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/read.h"
#include "sim/search/schedule/draw.h"
#include "sim/search/schedule/schedule.h"

static cJSON *cluster_of(const struct draft *draft)
{
    return json_member(draft->plan, "cluster");
}

static cJSON *raft_of(const struct draft *draft)
{
    return json_member(cluster_of(draft), "raft");
}

/* All nodes of a drawn cluster have the same options. Valid until the next offer. */
static const struct raft_options *options_of(const struct draft *draft)
{
    return &draft->cluster.nodes[1].options;
}

static uint64_t least_timeout_ns(const struct draft *draft)
{
    return options_of(draft)->election_min * timer_unit_ns(options_of(draft));
}

static bool once_in(struct draft *draft, uint64_t times)
{
    return dice_once_in(&draft->dice, times);
}

static uint64_t between(struct draft *draft, uint64_t low, uint64_t high)
{
    return dice_between(&draft->dice, low, high);
}

static bool offer_option(struct draft *draft, const char *name, cJSON *value)
{
    return draft_try_set(draft, raft_of(draft), name, value);
}

/* ---- backend, preset and members ---- */

static const char *any_preset(struct draft *draft, bool kraft)
{
    const char *name;
    do
        name = preset_at((size_t)between(draft, 0, preset_count() - 1))->name;
    while (kraft && !preset_is_of(raft_kraft.name, name));
    return name;
}

/* Spare nodes are those that add-node and replace-node can bring in. */
static void put_members(struct draft *draft, cJSON *cluster, uint32_t lacks)
{
    static const uint8_t sizes[] = {1, 1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3,
                                    3, 3, 4, 4, 5, 5, 5, 5, 6, 7, 8, 9};
    uint64_t min_voters = lacks >> ABILITY_SINGLE_NODE & 1 ? 2 : 1;
    uint64_t size = max_u64(sizes[between(draft, 0, countof(sizes) - 1)], min_voters);
    bool may_change = !(lacks >> RAFT_CONFIGURE & 1);
    uint64_t spares = may_change && once_in(draft, 3) ? between(draft, 1, 2) : 0;
    ADD_KEYS(cluster, KEY("nodes", size + spares));
    if (spares)
        ADD_KEYS(cluster, KEY("voters", size));
    else if (may_change && !(lacks >> ABILITY_LEARNERS & 1) && size > min_voters &&
             once_in(draft, 5))
        ADD_KEYS(cluster, KEY("learners", between(draft, 1, size - min_voters)));
}

void add_unordered_network(cJSON *plan, const struct raft_backend *backend)
{
    bool needs_tcp = backend->lacks >> ABILITY_DISORDER & 1;
    ADD_KEYS(plan, KEY("network", OBJECT(KEY_IF(!needs_tcp, "transport", "messages"))));
}

/* The backend is named, so that the reader refuses what it lacks and does not run another. */
static void begin_cluster(struct draft *draft, const char *name)
{
    if (!name)
        name = once_in(draft, 5) ? raft_kraft.name : raft_core.name;
    const struct raft_backend *backend = backend_find(name);
    must(backend != NULL);
    draft->plan = cJSON_CreateObject();
    cJSON *cluster = cJSON_AddObjectToObject(draft->plan, "cluster");
    put_members(draft, cluster, backend->lacks);
    const char *preset = any_preset(draft, backend->fetches);
    ADD_KEYS(cluster, KEY("backend", name),
             KEY("raft", OBJECT(KEY("preset", preset), KEY("step_down_on_removal", (bool)true))));
    add_unordered_network(draft->plan, backend);
    swarm_read(draft->file, draft->plan, &draft->cluster);
}

/* ---- raft options ---- */

/* Settings that find bugs more often than the others, and so get more than their share. */
static void put_favourites(struct draft *draft)
{
    uint64_t extensions = between(draft, 0, 5);
    if (extensions >= 2) {
        offer_option(draft, "check_quorum", cJSON_CreateBool(extensions > 2));
        offer_option(draft, "pre_vote", cJSON_CreateBool(extensions > 3));
    }
    if (once_in(draft, 6))
        offer_option(draft, "max_inflight", tree_of_count(between(draft, 1, 3)));
    if (once_in(draft, 4))
        offer_option(draft, "max_entries", tree_of_count(between(draft, 1, 2)));
    /* Elections that are over at once meet few faults. */
    if (draft->cluster.nodes[1].host.skip_first_ticks && !once_in(draft, 4))
        offer_option(draft, "skip_first_ticks", cJSON_CreateFalse());
}

/* Most clusters are near a real system's preset, and some are far from all. */
static void put_options(struct draft *draft)
{
    static const uint64_t rarities[] = {64, 32, 12, 4};
    uint64_t rarity = rarities[between(draft, 0, countof(rarities) - 1)];
    put_favourites(draft);
    for (size_t i = 0, skipped = 0; i < option_count(); i++) {
        struct dice before = draft->dice;
        const char *name = option_at(i)->name;
        /* Varied only if the preset has it, so that other schedules keep their runs. */
        if (strcmp(name, "term_restarts_timer") == 0) {
            if (draft->cluster.nodes[1].options.term_restarts_timer && once_in(draft, 2))
                draft_randomise_field(draft, raft_of(draft), option_at(i), least_timeout_ns(draft));
            skipped++;
            continue;
        }
        if (strcmp(name, "never_lead_fallback") == 0) /* see put_roles */
            continue;
        /* Always off: with it, one silent peer can keep a correct cluster without a leader. */
        if (strcmp(name, "blocking_sends") == 0) {
            if (draft->cluster.nodes[1].host.blocking_sends)
                offer_option(draft, name, cJSON_CreateFalse());
            skipped++;
            continue;
        }
        /* Varied only if the preset has it, so that other schedules keep their runs. */
        if (strcmp(name, "target_voters") == 0) {
            if (draft->cluster.nodes[1].host.target_voters && once_in(draft, 2))
                offer_option(draft, name, cJSON_CreateRaw(once_in(draft, 2) ? "1" : "5"));
            skipped++;
            continue;
        }
        bool own_dice =
            strcmp(name, "apply_syncs") == 0 || strcmp(name, "applies_between_writes") == 0;
        if (own_dice)
            draft->dice.key = chance_draw(~before.key, i - skipped);
        if (once_in(draft, rarity))
            draft_randomise_field(draft, raft_of(draft), option_at(i), least_timeout_ns(draft));
        if (strcmp(name, "skip_first_ticks") == 0 && draft->cluster.nodes[1].backend.build)
            cJSON_DeleteItemFromObjectCaseSensitive(raft_of(draft),
                                                    name); /* its clock would jump */
        /* Users keep schedule numbers. An option newer than those must not shift later draws. */
        if (own_dice || strcmp(name, "batch_interval") == 0)
            draft->dice = before;
    }
}

uint64_t swarm_latency_ns(const struct scenario *cluster)
{
    uint64_t latency_ns = 0;
    for (uint32_t i = 0; i < cluster->class_count; i++)
        latency_ns = max_u64(latency_ns, distribution_high(&cluster->classes[i].latency));
    return latency_ns;
}

/* The longest latency and write. A round trip and a write then take at most 3/4 of what liveness
 * allows, and of the round trip that a library declares. A leader hears from its quorum in time.
 * Connections have timeouts of their own. */
static uint64_t slow_of(const struct scenario *cluster)
{
    const struct raft_options *options = &cluster->nodes[1].options;
    const uint64_t bounds[] = {options->election_max - options->election_min,
                               options->candidate_max - options->candidate_min,
                               options->candidate_min, options->quorum_timeout};
    uint64_t least = options->election_base;
    for (size_t i = 0; i < countof(bounds); i++)
        least = bounds[i] ? min_u64(least, bounds[i]) : least;
    uint64_t slow_ns = max_u64(least * timer_unit_ns(options) / 4, 1000);
    /* KRaft without pre-vote breaks a tie by a back-off in steps of 100 ms. After a few ties that
     * is always its maximum, so candidates with slower votes can tie for ever. */
    if (scenario_is_kraft(cluster) && !options->pre_vote)
        slow_ns = min_u64(slow_ns, 100 * NS_PER_MS / 4);
    if (cluster->nodes[1].backend.round_trip_max_ns)
        slow_ns = min_u64(slow_ns, cluster->nodes[1].backend.round_trip_max_ns / 4);
    return cluster->tcp ? min_u64(slow_ns, 200 * NS_PER_MS) : slow_ns;
}

uint64_t swarm_delay_unit_ns(const struct scenario *cluster)
{
    enum { SLOW_PER_TIMEOUT = 20 }; /* the ratio for a range of 25 % */
    uint64_t timeout_ns = swarm_timeout_ns(cluster);
    return cluster->nodes[1].backend.build
               ? min_u64(timeout_ns, SLOW_PER_TIMEOUT * slow_of(cluster))
               : timeout_ns;
}

bool swarm_is_quick(const struct scenario *cluster)
{
    uint64_t limit_ns = 3 * slow_of(cluster), syncs = syncs_of_votes(&cluster->nodes[1].host);
    uint64_t one_way_ns = swarm_latency_ns(cluster) + distribution_high(&cluster->step_time);
    uint64_t sync_ns = distribution_high(&cluster->fsync);
    /* A preset's own delays suit its timers, but not always those that a library declares. */
    if (cluster->nodes[1].backend.declared.heartbeat_ns) {
        one_way_ns += distribution_high(&cluster->election_step);
        sync_ns += cluster->nodes[1].host.snapshot.sync_ns;
    }
    return max_u64(one_way_ns, sync_ns) <= limit_ns && 2 * one_way_ns + syncs * sync_ns <= limit_ns;
}

/* Short intervals, so that even the few entries of a schedule are compacted. Making and restoring
 * a snapshot take long enough for faults to hit them. */
static void put_snapshots(struct draft *draft)
{
    static const uint8_t intervals[] = {1, 2, 10, 100};
    const struct snapshot_options preset = draft->cluster.nodes[1].host.snapshot;
    uint64_t every = intervals[between(draft, 0, countof(intervals) - 1)];
    uint64_t keep = once_in(draft, 2) ? 0 : between(draft, 1, every);
    cJSON *snapshot = OBJECT(KEY("every", every), KEY("keep", keep));
    if (!offer_option(draft, "snapshot", snapshot))
        return;
    /* Kafka 4.3 fetches this in three chunks. Over TCP so many packets would take too long. */
    if (scenario_is_kraft(&draft->cluster) && !draft->cluster.tcp && once_in(draft, 2))
        draft_try_set(draft, snapshot, "size", cJSON_CreateString("3MiB"));
    draft_randomise_some_fields(draft, snapshot, snapshot_fields, slow_of(&draft->cluster) / 4);
    if (preset.interval_ns && !json_member(snapshot, "interval"))
        draft_try_set(draft, snapshot, "interval", time_value(0));
    if (preset.hold_ns && !json_member(snapshot, "hold"))
        draft_try_set(draft, snapshot, "hold", time_value(0));
}

/* ---- around the nodes ---- */

static void put_starts(struct draft *draft)
{
    cJSON *overrides = cJSON_AddObjectToObject(cluster_of(draft), "overrides");
    for (uint32_t id = 1; id <= draft->cluster.node_count; id++)
        if (once_in(draft, 2))
            put_time(cJSON_AddObjectToObject(overrides, draft->cluster.nodes[id].name), "start",
                     between(draft, 1, 2 * swarm_timeout_ns(&draft->cluster)));
}

/* Mostly the connections of the preset's system, sometimes those of another. */
static void put_tcp(struct draft *draft, cJSON *network)
{
    draft_try_set(draft, network, "transport", cJSON_CreateString("tcp"));
    if (!once_in(draft, 3))
        return;
    size_t style = (size_t)between(draft, 0, connection_style_count() - 1);
    cJSON *connections = OBJECT(KEY("like", connection_style_at(style)->name));
    draft_try_set(draft, network, "connections", connections);
}

static void put_network(struct draft *draft)
{
    cJSON *network = json_member(draft->plan, "network");
    /* The smaller share: messages that are lost and reordered one by one test safety harder. */
    if (once_in(draft, 5))
        put_tcp(draft, network);
    uint64_t high_ns = slow_of(&draft->cluster) >> between(draft, 0, 6);
    put_range(network, "latency", high_ns / between(draft, 1, 10), high_ns);
    if (once_in(draft, 3))
        cJSON_AddStringToObject(network, "order", "fifo");
    if (once_in(draft, 10))
        put_share(network, "duplicate", 10);
}

static void put_disk(struct draft *draft)
{
    cJSON *disk = cJSON_AddObjectToObject(draft->plan, "disk");
    uint64_t high_ns = slow_of(&draft->cluster) >> between(draft, 0, 6);
    high_ns /= syncs_of_votes(&draft->cluster.nodes[1].host);
    put_range(disk, "fsync", high_ns / 4, high_ns);
    if (!json_member(raft_of(draft), "sync_blocks"))
        cJSON_AddStringToObject(disk, "blocks", sync_blocks_names[between(draft, 0, 2)]);
}

/* ---- clients ---- */

/* Adds a client, and returns what it does; NULL: the backend does not serve such a client. Takes
 * `work`. Its start and end are set so that they are not drawn: the schedule replaces "until". */
static cJSON *add_client(struct draft *draft, const char *kind, cJSON *work, uint64_t every_ns)
{
    const cJSON *before = json_member(draft->plan, "clients");
    cJSON *clients = before ? cJSON_Duplicate(before, true) : cJSON_CreateArray();
    cJSON *client = OBJECT(KEY(kind, work));
    put_time(work, "every", every_ns);
    put_time(work, "from", 0);
    put_time(work, "until", NS_MAX);
    cJSON_AddItemToArray(clients, client);
    if (!draft_try_set(draft, draft->plan, "clients", clients))
        return NULL;
    uint64_t scale_ns = swarm_timeout_ns(&draft->cluster);
    const struct field *routing = field_find(client_fields, "endpoints");
    for (const struct field *field = client_fields; field < routing; field++)
        if (strcmp(field->name, "expires_after") != 0 &&
            once_in(draft, 4)) /* "timeout" covers it */
            draft_randomise_field(draft, client, field, scale_ns);
    /* Each of the remaining keys makes a client wait for replies, so only one that already does
     * gets them. They move no other draw of the schedule. */
    const struct dice dice = draft->dice;
    const struct field *keepalive = field_find(client_fields, "keepalive"); /* outlasts faults */
    for (const struct field *field = routing; field < keepalive; field++)
        if (json_member(client, "timeout") && once_in(draft, 4))
            draft_randomise_field(draft, client, field, scale_ns);
    draft->dice = dice;
    return work;
}

/* Adds a client that proposes or reads, with random values for some of `fields`. It always has an
 * "ask", so that the preset's usual client supplies no other keys. Takes `work`. */
static void add_raft_client(struct draft *draft, const char *kind, cJSON *work,
                            const struct field *fields, uint64_t every_ns)
{
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster);
    bool asks = json_member(work, "ask");
    ADD_KEYS(work, KEY_IF(!asks, "ask", "leader"));
    if (!add_client(draft, kind, work, every_ns))
        return;
    if (!asks) /* so that it may be drawn */
        cJSON_DeleteItemFromObjectCaseSensitive(work, "ask");
    draft_randomise_some_fields(draft, work, fields, timeout_ns);
    if (!json_member(work, "ask"))
        must(draft_try_set(draft, work, "ask", cJSON_CreateString("leader")));
}

static void put_proposer(struct draft *draft)
{
    static const uint64_t rates[] = {1, 2, 4, 16};
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster);
    uint64_t every_ns = timeout_ns * 2 / rates[between(draft, 0, countof(rates) - 1)];
    add_raft_client(draft, "propose", cJSON_CreateObject(), propose_fields, every_ns);
}

/* A safe lease ends before the least election timeout, for voters count whole ticks when they
 * refuse candidates. A node that skips ticks after a start may win while the lease still runs. */
static bool put_lease(struct draft *draft)
{
    const struct raft_options options = *options_of(draft);
    uint64_t lease_ns = (options.election_base - options.grain) * timer_unit_ns(&options) * 3 / 4;
    return lease_ns > 0 && offer_option(draft, "check_quorum", cJSON_CreateTrue()) &&
           offer_option(draft, "skip_first_ticks", cJSON_CreateFalse()) &&
           offer_option(draft, "read", cJSON_CreateString("lease")) &&
           offer_option(draft, "read_lease", time_value(lease_ns));
}

/* Local reads and unsafe leases return old values by design, so their client accepts those. */
static void put_reader(struct draft *draft)
{
    uint64_t way = between(draft, 0, 5);
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster);
    if (way == 0)
        offer_option(draft, "read", cJSON_CreateString("local"));
    bool safe_lease = (way == 1 || way == 2) && put_lease(draft);
    bool may_be_stale = options_of(draft)->read != RAFT_READ_INDEX && !safe_lease;
    bool asks_any = once_in(draft, 3);
    cJSON *read =
        OBJECT(KEY_IF(may_be_stale, "consistency", "eventual"), KEY_IF(asks_any, "ask", "any"));
    add_raft_client(draft, "read", read, read_fields, timeout_ns >> between(draft, 1, 4));
}

/* Only electors with leader epochs keep acknowledged records. Their timers follow the election
 * timeout, so that sessions end within the faults of a schedule. */
static cJSON *any_elector(struct draft *draft, uint64_t timeout_ns)
{
    const struct elector_rules *rules;
    do
        rules = elector_at((size_t)between(draft, 0, elector_count() - 1));
    while (!rules->epochs);
    cJSON *elector = OBJECT(KEY("rules", rules->name));
    put_time(elector, "timeout", timeout_ns);
    put_time(elector, "heartbeat", timeout_ns / 4);
    put_time(elector, "replica_lag", timeout_ns << between(draft, 0, 2));
    put_time(elector, "retry", timeout_ns / 8);
    put_time(elector, "rebalance", once_in(draft, 2) ? 2 * timeout_ns : 0);
    cJSON_AddBoolToObject(elector, "elr", once_in(draft, 2));
    return elector;
}

static void put_consumer(struct draft *draft)
{
    cJSON *topics = json_member(draft->plan, "topics");
    cJSON *offsets = cJSON_Duplicate(topics->child, true);
    put_value(offsets, "name", cJSON_CreateString(OFFSETS_TOPIC));
    cJSON_AddItemToArray(topics, offsets);
    ADD_ITEM(json_member(draft->plan, "clients"),
             cJSON_Parse("{\"consume\": {\"topic\": \"t\", \"group\": \"g\"}}"));
}

static void put_producer(struct draft *draft)
{
    uint64_t timeout_ns = swarm_timeout_ns(&draft->cluster);
    uint64_t replicas = between(draft, 1, min_u64(draft->cluster.node_count, 4));
    uint64_t partitions = between(draft, 1, 3);
    uint64_t min_insync = between(draft, 1, replicas);
    bool flushes = once_in(draft, 2);
    cJSON *topics = LIST(
        OBJECT(KEY("name", "t"), KEY("partitions", partitions), KEY("replication_factor", replicas),
               KEY("min_insync_replicas", min_insync), KEY("flush_each_record", flushes)));
    if (!draft_try_set(draft, draft->plan, "topics", topics))
        return;
    draft_try_set(draft, draft->plan, "elector", any_elector(draft, timeout_ns));
    cJSON *produce = OBJECT(KEY("topic", "t"));
    put_time(produce, "timeout", timeout_ns);
    put_time(produce, "give_up", 4 * timeout_ns);
    if (add_client(draft, "produce", produce, timeout_ns >> between(draft, 0, 3)) &&
        once_in(draft, 4))
        put_consumer(draft);
}

/* Returns the names of the voters at the positions from `first` up to `end`, counted from 0. */
static cJSON *some_voters(const struct scenario *cluster, uint64_t first, uint64_t end)
{
    cJSON *names = cJSON_CreateArray();
    uint64_t position = 0;
    for (uint32_t id = 0; (id = raft_set_next(&cluster->members.voters, id)); position++)
        if (position >= first && position < end)
            ADD_ITEM(names, cJSON_CreateString(cluster->nodes[id].name));
    return names;
}

/* Makes some voters arbiters, and keeps others from leading. These always get a fallback, because
 * a deadlock would leave nothing to check. The dice are its own, so other schedules keep their
 * runs.
 */
static void put_roles(struct draft *draft)
{
    enum { ROLES_EVERY = 2 }; /* of the clusters whose system has roles */
    struct dice dice = {chance_draw(~draft->dice.key, UINT32_MAX), 0};
    uint64_t voters = raft_set_count(&draft->cluster.members.voters);
    const struct raft_backend *backend = &draft->cluster.nodes[1].backend;
    if (!dice_once_in(&dice, ROLES_EVERY) || voters < 2 || backend->build ||
        options_of(draft)->protocol != RAFT_ORDINARY ||
        !preset_has_role(draft->cluster.preset, false))
        return;
    uint64_t may_lead = dice_between(&dice, 1, voters - 1);
    uint64_t with_log = preset_has_role(draft->cluster.preset, true)
                            ? dice_between(&dice, may_lead, voters)
                            : voters;
    const char *fallback = dice_once_in(&dice, 2) ? "catch-up" : "stand-in";
    offer_option(draft, "never_lead_fallback",
                 cJSON_CreateString(with_log > may_lead ? fallback : "wait"));
    draft_try_set(draft, cluster_of(draft), "never_lead",
                  some_voters(&draft->cluster, may_lead, with_log));
    draft_try_set(draft, cluster_of(draft), "arbiters",
                  some_voters(&draft->cluster, with_log, voters));
}

/* ---- the whole ---- */

void swarm_cluster_begin(struct draft *draft, const char *backend)
{
    begin_cluster(draft, backend);
    put_options(draft);
}

void swarm_cluster_finish(struct draft *draft)
{
    if (once_in(draft, 6))
        put_starts(draft);
    if (once_in(draft, 6))
        put_range(cluster_of(draft), "startup", 0,
                  swarm_timeout_ns(&draft->cluster) / between(draft, 1, 20));
    put_network(draft);
    if (once_in(draft, 2))
        put_disk(draft);
    if (once_in(draft, 3))
        put_snapshots(draft);
    if (!once_in(draft, 5))
        put_proposer(draft);
    if (once_in(draft, 4))
        put_reader(draft);
    /* Brokers test the electors, which are no part of a user's library. */
    if (once_in(draft, 10) && !draft->cluster.nodes[1].backend.build && !draft->raft_only)
        put_producer(draft);
    put_roles(draft);
    scenario_close(&draft->cluster); /* not every key above was an offer */
    swarm_read(draft->file, draft->plan, &draft->cluster);
}

/* ---- hosts ---- */

static bool offer_hazard(struct draft *draft, const struct hazard *hazard)
{
    const cJSON *before = json_member(cluster_of(draft), "overrides");
    cJSON *overrides = before ? cJSON_Duplicate(before, true) : cJSON_CreateObject();
    bool everywhere = once_in(draft, 3);
    uint64_t one = between(draft, 1, draft->cluster.node_count);
    for (uint32_t id = 1; id <= draft->cluster.node_count; id++) {
        const char *name = draft->cluster.nodes[id].name;
        if (!everywhere && id != one)
            continue;
        cJSON *node = json_member(overrides, name);
        node = node ? node : cJSON_AddObjectToObject(overrides, name);
        put_value(node, hazard->option, unsafe_option_value(hazard));
    }
    return draft_try_set(draft, cluster_of(draft), "overrides", overrides);
}

void swarm_hosts_draw(struct draft *draft, bool own)
{
    enum { TRIES = 4 };
    size_t count = own ? HOST_FAULT_COUNT : unsafe_option_count();
    for (int i = 0; i < TRIES; i++)
        if (offer_hazard(draft, unsafe_option_at((size_t)between(draft, 0, count - 1))))
            return;
}
