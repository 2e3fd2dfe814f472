/* Detects faults and operator actions that tested nothing, because they never began or had nothing
 * to act on. A network fault is reported only if it cannot affect any message in this scenario. It
 * is not reported if it merely happened to meet no message in this run. Disk faults and operator
 * requests are judged from what happened in the run. */
#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/observe/harms/harm.h"
#include "sim/observe/metrics/items.h"
#include "sim/scenario/traffic.h"

/* What is needed to decide whether the scenario's actions had any effect in this run. */
struct action_evidence {
    const struct cluster_state *cluster;
    const struct action_outcomes *outcomes;
    struct traffic traffic;
    const struct harm_view *view;
};

static bool is_single_target_of_kind(const struct targets *targets, enum target_kind kind)
{
    return targets && targets->count == 1 && targets->items[0].kind == kind;
}

/* Returns all nodes that the targets could resolve to. */
static struct raft_set possible_target_nodes(const struct action_evidence *run,
                                             const struct targets *targets)
{
    struct raft_set nodes = {0};
    bool named = targets_are_named(targets);
    for (uint32_t i = 0; named && i < targets->count; i++)
        set_add_all(&nodes, &targets->items[i].nodes);
    for (uint32_t id = 1; !named && id <= run->cluster->node_count; id++)
        raft_set_add(&nodes, id);
    return nodes;
}

/* Returns why a random fault never started, or NULL if that may have been chance. */
static const char *why_never_started(const struct action_evidence *run, const struct item *entry,
                                     uint32_t index)
{
    const struct scenario *scenario = run->cluster->scenario;
    uint64_t first_ns = entry->from_ns + distribution_min(&entry->every);
    if (first_ns >= entry->until_ns ||
        (scenario->duration_given && first_ns > scenario->duration_ns))
        return "its \"every\" is longer than its time window";
    /* Do not report a missing partition leader or candidate: even in a healthy cluster, whether one
     * exists at a given time depends on the timing of elections. */
    if (is_single_target_of_kind(entry->subject, TARGET_PARTITION_LEADER) ||
        (is_single_target_of_kind(entry->subject, TARGET_CANDIDATE) &&
         run->outcomes->campaign_ns > entry->from_ns))
        return NULL;
    if (!run->outcomes->items[index].missed_when_calm)
        return NULL;
    return entry->max_down ? "it never found a target within its max_down"
                           : "it never found a target";
}

/* Returns the message kinds that cannot occur on the links that this fault affects. For example, a
 * follower sends no appends, and a leader no append replies. That holds only while no node changes
 * its role. So the result is 0 unless the fault is the scenario's only action and caused no
 * election. */
static uint64_t impossible_message_kinds(const struct action_evidence *run,
                                         const struct item *entry, const struct deed *first)
{
    const struct scenario *scenario = run->cluster->scenario;
    const struct targets *from = item_param(entry, "from", FIELD_TARGETS);
    const struct targets *to = item_param(entry, "to", FIELD_TARGETS);
    uint64_t kinds = 0;
    if (first->both || first->began_ns <= run->outcomes->led_ns || run->outcomes->campaign_ns ||
        scenario->item_count > 1)
        return 0;
    if (is_single_target_of_kind(from, TARGET_FOLLOWER) ||
        is_single_target_of_kind(from, TARGET_FOLLOWERS) ||
        is_single_target_of_kind(to, TARGET_LEADER))
        kinds |= RAFT_MSGS_OF_LEADER;
    if (is_single_target_of_kind(from, TARGET_LEADER) ||
        is_single_target_of_kind(to, TARGET_FOLLOWER) ||
        is_single_target_of_kind(to, TARGET_FOLLOWERS))
        kinds |= RAFT_MSGS_OF_FOLLOWER;
    return kinds;
}

/* Returns why a network fault cannot affect any message in this scenario, or NULL if it can.
 * `first` is the first occurrence of the scenario's action `entry`. */
static const char *why_no_message_affected(const struct action_evidence *run,
                                           const struct item *entry, const struct deed *first)
{
    const uint64_t *given = item_param(entry, "kinds", FIELD_KINDS);
    bool all = !given || !*given;
    uint64_t kinds = all ? UINT64_MAX : *given & ~impossible_message_kinds(run, entry, first);
    const struct raft_set from =
        possible_target_nodes(run, item_param(entry, "from", FIELD_TARGETS));
    const struct raft_set to = possible_target_nodes(run, item_param(entry, "to", FIELD_TARGETS));
    /* TCP acknowledgements use the reverse link. */
    bool back = first->both || (all && run->cluster->tcp);
    for (uint32_t a = raft_set_next(&from, 0); a; a = raft_set_next(&from, a))
        for (uint32_t b = raft_set_next(&to, 0); b; b = raft_set_next(&to, b))
            if (a != b && (message_kinds_on_link(&run->traffic, a, b) & kinds ||
                           (back && message_kinds_on_link(&run->traffic, b, a) & kinds)))
                return NULL;
    if (all)
        return "no messages use those links";
    if (kinds & (RAFT_MSGS_OF_CLIENT | RAFT_MSGS_TO_CLIENT))
        return "no client uses those links (clients without \"at\" bypass the network)";
    return "no messages of those kinds use those links";
}

/* Returns true if `fault` could not affect the node, because the node was down. The node must have
 * crashed before `fault` began, and stayed down until the effect of `fault` ended. Only a timeline
 * crash with a fixed target, such as "n2", counts. */
static bool was_already_down(const struct cluster_state *cluster, const struct deed *fault,
                             uint32_t node)
{
    const struct fault_query query = {.node = node, .effects = EFFECT(KEEPS_DOWN)};
    bool lingers = !fault->action->ends_by || action_does(fault->action, EFFECT(CHANGES_CLOCK));
    for (const struct deed *down = fault; (down = fault_previous(cluster, &query, down));) {
        const struct item *entry = &cluster->scenario->items[down->item];
        if (!entry->chaos && targets_are_named(entry->subject) &&
            down->began_ns < fault->began_ns && action_does(down->action, EFFECT(KILLS)) &&
            fault_end_for_ns(cluster, down, &query) >= (lingers ? NS_MAX : fault_end_ns(fault)))
            return true;
    }
    return false;
}

/* Returns why the action found no running process on the nodes that it names, or NULL if it found
 * one or is not judged that way. `first` is the action's first occurrence. */
static const char *why_no_node_affected(const struct action_evidence *run, const struct item *entry,
                                        const struct deed *first)
{
    /* Actions with these effects are not judged by whether their node is running. For example, a
     * node that is down can still lose its disk, be cut off or be removed from the cluster. */
    uint64_t needs_no_process = EFFECT(ERASES_DISK) | EFFECT(PARTITIONS) | EFFECT(CHANGES_ADDRESS) |
                                EFFECTS_ON_MEMBERS | EFFECT(TRANSFERS) | EFFECT(STOPS_PRODUCERS);
    const bool *power = item_param(entry, "power", FIELD_BOOL);
    if (!targets_are_named(entry->subject) || action_does(entry->action, needs_no_process) ||
        (power && *power))
        return NULL;
    struct raft_set nodes = first->hit;
    set_intersect(&nodes, &run->traffic.nodes);
    if (action_does(entry->action, EFFECT(SILENCES_BROKER)))
        set_intersect(&nodes, &run->cluster->scenario->brokers);
    for (uint32_t id = raft_set_next(&nodes, 0); id; id = raft_set_next(&nodes, id))
        if (entry->chaos || !was_already_down(run->cluster, first, id))
            return NULL;
    return set_empty(&nodes) ? "its nodes never run the affected process"
                             : "its nodes were already down";
}

/* Returns true if the scenario has a producer that this fault could stop. If the fault targets
 * nodes, any producer counts. If it targets partitions, a producer must write to their topic. */
static bool could_stop_a_producer(const struct scenario *scenario, const struct deed *fault)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            (!set_empty(&fault->hit) ||
             scenario->clients[i].topic == scenario->layout.topic_of[fault->partitions[0]]))
            return true;
    return false;
}

static bool has_reading_client(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_READS)
            return true;
    return false;
}

/* Returns true if, with another seed, random faults could give this action something to act on. */
static bool could_act_with_another_seed(const struct action_evidence *run, const struct item *entry)
{
    const struct scenario *scenario = run->cluster->scenario;
    const uint64_t passive = EFFECTS_ON_NEW_WRITES | EFFECT(STALLS_APPLY) | EFFECT(HEALS);
    bool random = false;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        random |= scenario->items[i].chaos;
    if (action_does(entry->action, EFFECTS_ON_MEMBERS))
        return entry->chaos || (random && run->cluster->members_from);
    return random && (scenario->client_count || run->traffic.effects & ~passive);
}

/* Returns why the action at `index` had no membership to change, entry to apply or disk write to
 * affect. Returns NULL if it had one, or could have with another seed. */
static const char *why_nothing_to_act_on(const struct action_evidence *run,
                                         const struct item *entry, uint32_t index)
{
    bool clients = run->cluster->scenario->client_count > 0;
    if (action_could_take_effect(run->outcomes, run->cluster, index) ||
        could_act_with_another_seed(run, entry))
        return NULL;
    if (action_does(entry->action, EFFECT(ADDS_MEMBER)))
        return "its node was already a member in that role";
    if (action_does(entry->action, EFFECT(REMOVES_MEMBER)))
        return "its node was not a member";
    /* A state machine stall with nothing to apply still has an effect if a client reads, or if the
     * stall is long enough to be a harm. */
    if (action_does(entry->action, EFFECT(STALLS_APPLY)))
        return has_reading_client(run->cluster->scenario) ||
                       harm_detect(HARM_apply_stalled, run->view).count
                   ? NULL
                   : "there was nothing to apply while it lasted";
    if (!clients)
        return "it met no disk write (add a client that writes)";
    /* Do not report a fault that needs a crash during a write. Clients are writing, so whether a
     * crash hits a write depends on the seed. */
    return action_does(entry->action, EFFECT(DAMAGES_PENDING))
               ? NULL
               : "its nodes wrote nothing to disk while it lasted";
}

/* Returns true if any action of the scenario, other than the one at `index`, has one of `effects`
 * and changed something in this run. A random action always counts, because it could change
 * something with another seed. An action that only chooses the first leader does not count. */
static bool another_action_has_effect(const struct action_evidence *run, uint32_t index,
                                      uint64_t effects)
{
    for (uint32_t i = 0; i < run->cluster->scenario->item_count; i++) {
        const struct item *entry = &run->cluster->scenario->items[i];
        if (i == index || !action_does(entry->action, effects))
            continue;
        if (entry->chaos)
            return true;
        if (!run->outcomes->items[i].changed)
            continue;
        const struct deed *fault = fault_find(run->cluster, (struct fault_query){.item = i + 1});
        if (!action_does(entry->action, EFFECTS_ON_TIMER) ||
            fault->began_ns > run->outcomes->led_ns)
            return true;
    }
    return false;
}

/* Returns why the action changed nothing, or NULL if there is nothing to report. If another action
 * had an effect, this action is not reported: it may be just a precaution, such as a transfer
 * before a restart. For a reassignment, the other action must be a reassignment too, because faults
 * do not move replicas. */
static const char *why_no_change(const struct action_evidence *run, const struct item *entry,
                                 uint32_t index)
{
    bool reassigns = action_does(entry->action, EFFECT(REASSIGNS));
    uint64_t tests = reassigns ? EFFECT(REASSIGNS) : ~(EFFECT(HEALS) | EFFECT(PROPOSES));
    if (run->outcomes->items[index].changed || another_action_has_effect(run, index, tests))
        return NULL;
    if (action_does(entry->action, EFFECT(TRANSFERS) | EFFECTS_ON_TIMER))
        return entry->chaos && !is_single_target_of_kind(entry->subject, TARGET_LEADER)
                   ? NULL
                   : "its target is already the leader";
    if (action_does(entry->action, EFFECT(ELECTS)))
        return "no partition needed an election";
    if (action_does(entry->action, EFFECT(BLOCKS_DIALS)))
        return "all connections stayed open (add a reset-connection)";
    return reassigns ? "the replicas were already on those brokers"
                     : "its parameters change nothing";
}

/* Returns true if an action that visits its targets in turn has not yet reached them all. */
static bool has_unvisited_targets(const struct cluster_state *cluster, uint32_t index)
{
    const struct fault_query query = {.item = index + 1};
    uint32_t left = cluster->scenario->items[index].turns;
    for (const struct deed *fault = NULL; left && (fault = fault_next(cluster, &query, fault));)
        left--;
    return left > 0;
}

/* Returns why the scenario's action at `index` had no effect, "" if it is a timeline entry that
 * never began, or NULL if there is nothing to report. */
static const char *why_no_effect(const struct action_evidence *run, uint32_t index)
{
    const struct item *entry = &run->cluster->scenario->items[index];
    if (entry->optional || action_does(entry->action, EFFECT(HEALS)))
        return NULL;
    if (!run->outcomes->items[index].began)
        return entry->chaos ? why_never_started(run, entry, index) : "";
    if (has_unvisited_targets(run->cluster, index))
        return "the run ended before their turn";
    const struct deed *first =
        fault_next(run->cluster, &(struct fault_query){.item = index + 1}, NULL);
    const uint64_t *probability = item_param(entry, "probability", FIELD_PROBABILITY);
    if (probability && !*probability && item_param_is_given(entry, "probability"))
        return "its probability is 0";
    if (action_does(entry->action, EFFECT(DAMAGES_PENDING)) &&
        !(run->traffic.effects & EFFECTS_ENDING_PROCESS))
        return "it needs a crash, and no node crashes in this scenario";
    if (action_does(entry->action, EFFECT(STOPS_PRODUCERS)) &&
        !could_stop_a_producer(run->cluster->scenario, first))
        return "no client produces to its partitions";
    if (action_does(entry->action, EFFECT(TRANSFERS)) &&
        is_single_target_of_kind(entry->subject, TARGET_LEADER))
        return "its target is already the leader";
    const char *why = item_param(entry, "from", FIELD_TARGETS)
                          ? why_no_message_affected(run, entry, first)
                          : why_no_node_affected(run, entry, first);
    /* "for": "0s" disables the action on purpose, so it need not have an effect. */
    bool switched_off = entry->for_given && fault_end_ns(first) == first->began_ns;
    if (why || switched_off)
        return why;
    why = why_nothing_to_act_on(run, entry, index);
    return why ? why : why_no_change(run, entry, index);
}

static struct action_evidence action_evidence_of(const struct harm_view *view)
{
    return (struct action_evidence){view->cluster, measures_state(view->measures, &family_items),
                                    possible_traffic_of(view->cluster->scenario), view};
}

/* Counts the scenario's actions that had no effect. Reports none if a safety violation, an event
 * limit or a missing target stopped the run, which already explains why later actions did not
 * fire. */
static struct harm_sign detect_unfired_faults(const struct harm_view *view)
{
    const struct cluster_state *cluster = view->cluster;
    struct harm_sign result = {0};
    if (cluster->missed_item || cluster->popped >= cluster->event_limit ||
        (cluster->stream->judge.broken && cluster->stream->stopped))
        return result;
    const struct action_evidence run = action_evidence_of(view);
    for (uint32_t i = 0; i < cluster->scenario->item_count; i++)
        if (why_no_effect(&run, i) && result.count++ == 0)
            result.subject = i;
    return result;
}

static void describe_unfired_faults(const struct harm_view *view, const struct harm_sign *result,
                                    struct text *text)
{
    const struct item *entry = &view->cluster->scenario->items[result->subject];
    const struct action_evidence run = action_evidence_of(view);
    const char *why = why_no_effect(&run, result->subject);
    text_add(text, "the %s in %s %s", entry->action->name, entry->place.path,
             *why ? "had no effect" : "never fired");
    if (!*why && entry->when.given)
        text_add(text, " (its trigger is %s event number %u)", record_info(entry->when.kind)->name,
                 entry->when.count ? entry->when.count : 1);
    if (*why && has_unvisited_targets(view->cluster, result->subject))
        text_add(text, " on some nodes");
    if (*why)
        text_add(text, " because %s", why);
    if (result->count > 1)
        text_add(text, "; %s more also had no effect", short_count(result->count - 1).text);
}

const struct harm harm_fault_not_fired = {
    .name = "fault-not-fired",
    .title = "a fault never fired",
    .predicate = "had a fault that never fired",
    .help =
        "a fault or operation in the scenario never started or had nothing to act on, so the run "
        "did not test it. Optional actions, and random faults that miss by chance, do not count",
    .metric = "timeline.not_fired",
    .kind = HARM_EVENT,
    .counts_in = "timeline.not_fired",
    .expected_through = {.high = "timeline.not_fired"},
    .find = detect_unfired_faults,
    .text = describe_unfired_faults,
};
