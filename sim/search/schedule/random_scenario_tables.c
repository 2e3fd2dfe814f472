#include "sim/search/schedule/random_scenario_tables.h"

#include <inttypes.h>
#include <string.h>

#include "raft/membership.h"
#include "sim/backends/ability.h"
#include "sim/backends/backend.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/search/schedule/schedule.h"

enum { TRIGGERS_MAX = 4 };

static uint32_t random_node_except_joiner(struct draft *draft)
{
    uint32_t count = draft->cluster.node_count - (find_joining_node(&draft->cluster) != 0);
    return (uint32_t)dice_between(&draft->dice, 1, max_u64(count, 1));
}

/* ---- small clusters ---- */

uint32_t find_joining_node(const struct scenario *cluster)
{
    uint32_t last = cluster->node_count;
    return cluster->nodes[last].start == NODE_NEVER && !members_have(&cluster->members, last) ? last
                                                                                              : 0;
}

/* Sets random numbers of nodes and voters in the JSON `cluster`. If the membership can change,
 * there can also be learners, non-members, and a node that stays down until it is added. */
static void set_random_membership(struct draft *draft, cJSON *cluster, uint32_t lacks)
{
    static const struct size {
        uint8_t voters, learners, spares;
    } sizes[] = {{1, 0, 0}, {2, 0, 0}, {3, 0, 0}, {3, 0, 0}, {3, 0, 0}, {3, 0, 0}, {3, 0, 0},
                 {3, 0, 0}, {3, 0, 0}, {4, 0, 0}, {5, 0, 0}, {5, 0, 0}, {1, 1, 0}, {1, 0, 2},
                 {2, 1, 0}, {2, 0, 1}, {3, 1, 0}, {3, 0, 1}, {3, 2, 0}, {3, 0, 2}};
    struct size size = sizes[dice_between(&draft->dice, 0, countof(sizes) - 1)];
    size.voters = size.voters == 1 && lacks >> ABILITY_SINGLE_NODE & 1 ? 2 : size.voters;
    size.learners = lacks >> ABILITY_LEARNERS & 1 ? 0 : size.learners;
    bool may_change = !(lacks >> RAFT_CONFIGURE & 1);
    bool newcomer = dice_once_in(&draft->dice, 6) && may_change && !size.learners;
    uint64_t learners = may_change ? size.learners : 0, spares = may_change ? size.spares : 0;
    uint64_t count = size.voters + learners + spares + newcomer;
    ADD_KEYS(cluster, KEY("nodes", count));
    if (count > size.voters)
        ADD_KEYS(cluster, KEY(learners ? "learners" : "voters", learners ? learners : size.voters));
    if (!newcomer)
        return;
    cJSON *overrides = OBJECT(KEY(str("n%" PRIu64, count), OBJECT(KEY("start", "never"))));
    ADD_KEYS(cluster, KEY("overrides", overrides));
}

void choose_small_cluster(struct draft *draft, const char *backend)
{
    /* Most calls into a Raft library are ticks and heartbeats. To keep runs cheap, an election
     * timeout is only 5 to 9 ticks, with one heartbeat per tick. */
    draft->plan = cJSON_CreateObject();
    cJSON *cluster = cJSON_AddObjectToObject(draft->plan, "cluster");
    set_random_membership(draft, cluster, backend_find(backend)->lacks);
    cJSON_AddStringToObject(cluster, "backend", backend);
    cJSON *raft = cJSON_AddObjectToObject(cluster, "raft");
    if (strcmp(backend, raft_kraft.name) == 0) {
        cJSON_AddStringToObject(raft, "preset",
                                dice_once_in(&draft->dice, 2) ? "kraft-3.9" : "kraft-4.3");
    } else if (backend_find(backend)->declared.heartbeat_ns) {
        cJSON_AddStringToObject(raft, "preset", "paper");
    } else {
        ADD_KEYS(raft, KEY("preset", "paper"), KEY("tick", "100ms"), KEY("election_ticks", 5U),
                 KEY("heartbeat_ticks", 1U));
    }
    cJSON_AddTrueToObject(raft, "step_down_on_removal");
    add_unordered_network(draft->plan, backend_find(backend));
    swarm_read(draft->file, draft->plan, &draft->cluster);
    TRY_ONE_OF(raft, "pre_vote", "", "true");
    TRY_ONE_OF(raft, "check_quorum", "", "true");
    TRY_ONE_OF(raft, "max_entries", "", "", "", "1", "1", "2");
    TRY_ONE_OF(raft, "max_inflight", "", "", "", "1", "?3");
}

#define WRITER(ask, percent)                                                                       \
    "{'propose': {'every': {'exponential': @" #percent "}, 'ask': '" ask "'}}"
#define READER(ask, percent)                                                                       \
    "{'read': {'every': {'exponential': @" #percent "}, 'ask': '" ask "'}, 'timeout': @300}"

void choose_network_disks_and_clients(struct draft *draft)
{
    /* Links and disks are slow, so that elections and membership changes last long enough for
     * faults to hit them. */
    cJSON *plan = draft->plan, *raft = json_member(json_member(plan, "cluster"), "raft");
    cJSON *network = json_member(plan, "network");
    draft->unit_ns = swarm_delay_unit_ns(&draft->cluster);
    TRY_ONE_OF(network, "latency", UP_TO(2), UP_TO(4), UP_TO(7));
    TRY_ONE_OF(network, "order", "", "", "'fifo'");
    TRY_ONE_OF(cJSON_AddObjectToObject(plan, "disk"), "fsync", "'1ms'", UP_TO(2), UP_TO(6));
    draft->unit_ns = 0;
    TRY_ONE_OF(raft, "snapshot", "", "", "", "{'every': 1, 'keep': 0}", "{'every': ?4, 'keep': 0}",
               "{'every': ?10, 'keep': ?2}");
    TRY_ONE_OF(plan, "clients", "", "[" WRITER("leader", 100) "]", "[" WRITER("leader", 40) "]",
               "[" WRITER("any", 25) "]");
    /* When there are readers, the writer sends to any node. A writer that stayed with a deposed
     * leader would commit nothing new, so no stale read could be detected. */
    TRY_ONE_OF(plan, "clients", "", "", "", "", "[" WRITER("any", 20) ", " READER("any", 12) "]",
               "[" WRITER("any", 20) ", " READER("leader", 25) ", " READER("any", 25) "]");
}

/* ---- recurring faults ---- */

#define LOSS FAULT(100, "'do': 'loss', 'probability': 0.2", 300)
#define DISORDER                                                                                   \
    FAULT(100, LATE("reorder", 0.3, 50), 300)                                                      \
    ", " FAULT(200, "'do': 'duplicate', 'probability': 0.2", 300)
/* Each of these faults is injected repeatedly, at random intervals. Repetition is needed because
 * logs diverge only after several leader changes, and because a single fault seldom hits a short
 * membership change. */
static const struct alternatives faults[] = {
    /* These faults hit the leader. */
    {{"", "", FAULT(130, ON("isolate", "'leader'"), 230),
      FAULT(270, ON("isolate", "'leader'"), 330), FAULT(200, ON("crash", "'leader'"), 170),
      FAULT(250, ON("pause", "'leader'"), 250), FAULT(250, ON("isolate", "['leader', $]"), 330),
      FAULT(250, "'do': 'cut', 'from': 'leader'", 250)}},
    /* These faults crash processes and stall disks. */
    {{"", "", "", FAULT(270, ON("crash", "'random'"), 200), FAULT(100, ON("crash", "'random'"), 20),
      EVERY(400, ON("restart", "'all'")),
      FAULT(150, ON("disk-stall", "'random'"), 150) ", " FAULT(270, ON("crash", "'random'"), 50)}},
    /* These faults isolate a node so that it falls behind, or block only some of its links. */
    {{"", "", "", FAULT(330, ON("isolate", "'random'"), 330), FAULT(400, ON("isolate", "$"), 600),
      FAULT(100, "'do': 'cut', 'from': 'random', 'to': 'random'", 400),
      FAULT(200, "'do': 'hold', 'from': 'random'", 300)}},
    /* These faults affect all kinds of message. */
    {{"", "", "", "", LOSS, DISORDER, LOSS ", " DISORDER,
      FAULT(70, "'do': 'loss', 'from': 'follower', 'probability': 0.7", 200),
      FAULT(150, LATE("duplicate", 0.15, 300), 300), FAULT(150, LATE("reorder", 0.15, 300), 300)}},
    /* These faults affect only some kinds of message, so the leader usually stays leader. */
    {{"", "", "", "", "", DROP("'append'"), DROP("'append_reply', 'snapshot_reply'"),
      FAULT(150, "'do': 'drop', 'kinds': ['append']", 150),
      FAULT(100, "'do': 'drop', 'kinds': ['vote']", 200), DROP("'snapshot', 'timeout_now'"),
      DELAY("'append', 'snapshot'"), DELAY("'append_reply', 'heartbeat_reply'"),
      DELAY("'vote_reply', 'prevote_reply', 'timeout_now'"),
      REPEAT("'vote', 'vote_reply', 'prevote_reply', 'timeout_now'"),
      REPEAT("'snapshot', 'snapshot_reply', 'append_reply'")}},
    /* These two groups add proposals and leadership transfers. */
    {{"", "", "", EVERY(50, ON("propose", "'leader'") ", 'count': ?4"),
      EVERY(100, ON("propose", "'random'") ", 'count': ?8")}},
    {{"", "", "", "", EVERY(170, "'do': 'transfer', 'to': 'follower'"),
      EVERY(70, "'do': 'transfer', 'to': 'random'")}},
};

#define WHEN(record, most, rest)                                                                   \
    "{'when': {'record': '" record "', 'node': $, 'count': ?" #most "}, 'optional': true, " rest "}"

/* These faults are triggered at critical moments, which a random time would seldom hit. */
static const struct alternatives triggers = {{
    WHEN("voted", 4, "'after': @7, " ON("restart", "$")),
    WHEN("became_leader", 2, ON("isolate", "$") ", 'for': @150"),
    WHEN("became_leader", 2, "'after': @8, " ON("isolate", "$") ", 'for': @150"),
    WHEN("became_leader", 2, "'after': @15, " ON("crash", "$") ", 'for': @100"),
    WHEN("became_candidate", 3, "'do': 'hold', 'to': $, 'for': @100"),
    WHEN("became_candidate", 2, "'do': 'drop', 'kinds': ['vote'], 'from': $, 'for': @150"),
    WHEN("became_candidate", 2, ON("isolate", "$") ", 'for': @200"),
    WHEN("members", 4, ON("isolate", "$") ", 'for': @200"),
    WHEN("members", 4, ON("isolate", "'leader'") ", 'for': @200"),
    WHEN("members", 4, "'after': @7, " ON("restart", "$")),
}};

#define DEPOSE(node) AT(0, ON("isolate", node) ", 'for': @250")

/* These faults provoke stale reads, which need a deposed leader that still receives something: old
 * replies, or messages from non-voters. The last alternative isolates the leader and then drops
 * appends. It checks that a read cannot make a follower commit entries that differ from the new
 * leader's. */
static const struct alternatives faults_for_reads = {
    {"",
     AT(0, "'do': 'hold', 'to': 'leader', 'for': @220") ", " AT(
         25, "'do': 'cut', 'from': 'leader', 'for': @230"),
     DEPOSE("['leader', $]"),
     DEPOSE("'leader'") ", " AT(200, "'do': 'drop', 'kinds': ['append'], 'for': @100")}};

void add_random_faults(struct draft *draft, cJSON *plan, uint64_t until_ns)
{
    const struct scenario *cluster = &draft->cluster;
    uint64_t late_ns = until_ns - min_u64(until_ns, 3 * swarm_timeout_ns(cluster));
    bool reads = cluster->any_reads;
    /* In some scenarios, use only about two of the groups in `faults`. With too many faults no
     * leader is ever elected, so bugs in the leader's code would stay hidden. */
    uint64_t kept = dice_once_in(&draft->dice, reads ? 2 : 4) ? 2 : countof(faults);
    for (int i = 0; reads && i < 2; i++) {
        const char *choice = template_choose_random(draft, &faults_for_reads);
        template_append_entries(draft, plan, "timeline",
                                (struct json_template){choice, late_ns >> i, cluster->node_count});
    }
    for (const struct alternatives *group = faults; group < faults + countof(faults); group++) {
        const char *choice = template_choose_random(draft, group);
        if (dice_between(&draft->dice, 1, countof(faults)) <= kept)
            template_append_entries(
                draft, plan, "chaos",
                (struct json_template){choice, until_ns, random_node_except_joiner(draft)});
    }
    for (uint64_t left = dice_between(&draft->dice, 0, TRIGGERS_MAX); left > 0; left--) {
        const char *choice = template_choose_random(draft, &triggers);
        template_append_entries(
            draft, plan, "timeline",
            (struct json_template){choice, 0, random_node_except_joiner(draft)});
    }
}

#define WITHOUT_PRE_VOTE AT(0, ON("restart", "$") ", 'set': {'pre_vote': false}")
#define ALONE AT(0, ON("isolate", "$") ", 'for': @300")
#define WITH_PRE_VOTE AT(300, ON("restart", "$") ", 'set': {'pre_vote': true}")

void add_upgrade_to_pre_vote(struct draft *draft, cJSON *plan, uint64_t until_ns)
{
    /* The isolated node's term ends up far ahead of the others, which pre-vote normally
     * prevents. */
    static const char upgrade[] = WITHOUT_PRE_VOTE ", " ALONE ", " WITH_PRE_VOTE;
    uint64_t from_ns = until_ns - 3 * swarm_timeout_ns(&draft->cluster);
    template_append_entries(
        draft, plan, "timeline",
        (struct json_template){upgrade, from_ns, random_node_except_joiner(draft)});
}

#define CHANGE(percent, rest) EVERY(percent, rest ", 'for': @100")
#define ADD(percent, node) CHANGE(percent, ON("add-node", node))
#define REMOVE(node) CHANGE(130, ON("remove-node", node))
#define DEMOTE(node) CHANGE(130, ON("add-node", node) ", 'as': 'learner'")
#define SWAP(node) CHANGE(100, ON("replace-node", node) ", 'demote': true")
#define REPLACE(node) CHANGE(100, ON("replace-node", node))
#define ADD_ANY ADD(50, "'random'") ", "

void add_random_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns)
{
    static const struct alternatives changes[] = {
        {{"", ADD_ANY REMOVE("'random'"), ADD_ANY REMOVE("'leader'"), ADD_ANY DEMOTE("'random'"),
          ADD_ANY DEMOTE("'leader'"), ADD_ANY DEMOTE("'random'") ", " REMOVE("'random'")}},
        {{"", "", "", "", SWAP("'leader'"), SWAP("'random'"), REPLACE("'leader'"),
          REPLACE("'random'")}}};
    for (size_t i = 0; i < countof(changes); i++)
        template_append_choice(draft, plan, "chaos", &changes[i], until_ns);
}

void add_limited_membership_changes(struct draft *draft, cJSON *plan, uint64_t until_ns,
                                    uint32_t permanent_voters)
{
    static const struct alternatives changes = {
        {ADD(130, "$") ", " REMOVE("$"), ADD(130, "$") ", " DEMOTE("$"),
         ADD(130, "$") ", " DEMOTE("$") ", " REMOVE("$"), ADD(500, "$")}};
    const char *choice = template_choose_random(draft, &changes);
    for (uint32_t id = permanent_voters + 1; id <= draft->cluster.node_count; id++)
        if (id != find_joining_node(&draft->cluster))
            template_append_entries(draft, plan, "chaos",
                                    (struct json_template){choice, until_ns, id});
}

#define WRITE(percent) AT(percent, "'do': 'propose', 'count': ?3")
#define ASK(rest) AT(1, rest ", 'for': @50") ", " WRITE(5)

void add_request_with_short_fault(struct draft *draft, cJSON *plan, uint64_t at_ns, bool changes,
                                  uint32_t last_running)
{
    static const struct alternatives requests = {
        {WRITE(1), AT(1, "'do': 'transfer', 'to': 'follower'"), AT(1, "'do': 'transfer', 'to': $"),
         WRITE(1) ", " AT(1, "'do': 'transfer', 'to': $")}};
    static const struct alternatives members = {
        {ASK(ON("remove-node", "'leader'")), ASK(ON("remove-node", "$")), ASK(ON("add-node", "$")),
         ASK(ON("add-node", "'leader'") ", 'as': 'learner'"), ASK(ON("replace-node", "'leader'")),
         ASK(ON("replace-node", "$"))}};
    static const struct alternatives short_faults = {
        {"", AT(0, "'do': 'loss', 'probability': 0.5, 'for': @35"),
         AT(0, "'do': 'cut', 'from': 'leader', 'for': @20"),
         AT(0, "'do': 'cut', 'to': 'leader', 'for': @20"), AT(0, ON("isolate", "$") ", 'for': @35"),
         AT(6, ON("restart", "$"))}};
    /* A restart would bring back a node that was shut down for good. */
    uint32_t node = (uint32_t)min_u64(random_node_except_joiner(draft), last_running);
    const char *fault = template_choose_random(draft, &short_faults);
    template_append_entries(draft, plan, "timeline", (struct json_template){fault, at_ns, node});
    const char *request = template_choose_random(draft, changes ? &members : &requests);
    template_append_entries(draft, plan, "timeline", (struct json_template){request, at_ns, node});
}

void add_permanent_node_loss(struct draft *draft, cJSON *plan, uint64_t at_ns)
{
    static const struct alternatives losses = {{AT(0, ON("crash", "'leader'")),
                                                AT(0, ON("isolate", "'leader'")),
                                                AT(0, ON("isolate", "'minority'"))}};
    template_append_choice(draft, plan, "timeline", &losses, at_ns);
}
