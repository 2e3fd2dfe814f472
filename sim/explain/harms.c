#include "sim/explain/harms.h"

#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/explain/partitions.h"
#include "sim/explain/snapshots.h"
#include "sim/observe/harms/churn.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/metrics/waits.h"
#include "sim/observe/run/account.h"

enum { FAULTS_NAMED_MAX = 3 };

/* Names the lasting faults that match the query, as in "The problem coincided with the crash of n2
 * (line 6, from 0.100 s)." */
static const char *coinciding_faults_text(const struct explain *explain, struct fault_query query)
{
    struct strs faults = {0};
    uint32_t count = 0;
    query.lasting = true;
    for (const struct deed *fault = NULL;
         (fault = fault_previous(explain->cluster, &query, fault));)
        if (!is_fault_already_named(explain, fault) && count++ < FAULTS_NAMED_MAX)
            strs_add(&faults, fault_with_times_text(explain, fault, &query));
    return IF(count, "The problem coincided with %s%s.", strs_join(faults, " and "),
              IF(count > FAULTS_NAMED_MAX, ", plus %s",
                 format_count_of_others(count - FAULTS_NAMED_MAX, "fault")));
}

/* Names the faults that were in effect during the harm. A harm that lasts to the end of the run
 * (HARM_STATE) has a known start, so only faults from then on count. For other harms, the faults of
 * the whole run count. */
static const char *faults_during_harm_text(const struct explain *explain, enum harm_id id)
{
    uint64_t length_ns = explain->run->account.signs[id].length_ns;
    uint64_t from_ns = harm_at(id)->kind == HARM_STATE ? explain->run->simulated_ns - length_ns : 0;
    return coinciding_faults_text(explain, (struct fault_query){.during = timespan_since(from_ns)});
}

/* Returns why data was lost: names the nodes that lost their disks or never restart. */
static const char *data_loss_cause_text(const struct explain *explain, enum harm_id id)
{
    const struct fault_query down = {.running = true,
                                     .effects = EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES)};
    struct raft_set gone = {{0}}, erased = {{0}};
    (void)id;
    for (uint32_t node = 1; node <= explain->cluster->node_count; node++)
        if (has_lost_disk(explain->cluster, node))
            raft_set_add(&erased, node);
        else if (is_permanently_down(explain, node))
            raft_set_add(&gone, node);
    const char *cause =
        JOIN(", ",
             IF(!set_empty(&erased), "%s lost %s", names_text(explain, &erased),
                raft_set_count(&erased) == 1 ? "its disk" : "their disks"),
             IF(!set_empty(&gone), "%s in the scenario restarts %s",
                set_empty(&erased) ? "Nothing" : "nothing", names_text(explain, &gone)));
    return SENTENCES(str("%s, and no other node has that data.", cause),
                     coinciding_faults_text(explain, down));
}

/* ---- clients that wait ---- */

/* Returns the last outage that began at or before `at_ns`. Its `leader` field tells which node was
 * the leader at `at_ns` or, if there was none, which node led next. */
static const struct episode *last_outage_begun_by(const struct explain *explain, uint64_t at_ns)
{
    uint32_t outage_index = explain->page.episode_count - 1;
    while (outage_index > 0 && explain->page.episodes[outage_index].begin_ns > at_ns)
        outage_index--;
    return &explain->page.episodes[outage_index];
}

/* Returns true if the outage's new leader was still holding back commands at `at_ns` (the option
 * new_leader_waits), because a voter was down, paused or cut off. */
static bool was_holding_commands(const struct explain *explain, const struct episode *outage,
                                 uint64_t at_ns)
{
    const struct raft_set *voters = &explain->cluster->members.voters;
    struct fault_query missing = {.during = timespan_at(outage->end_ns),
                                  .effects =
                                      EFFECT(KEEPS_DOWN) | EFFECT(PAUSES) | EFFECT(PARTITIONS)};
    uint64_t hold_ns = explain->cluster->nodes[outage->leader]->host.takeover_ns;
    if (outage->outcome != OUTCOME_ELECTED || at_ns < outage->end_ns ||
        at_ns >= outage->end_ns + hold_ns)
        return false;
    while ((missing.node = raft_set_next(voters, missing.node)))
        if (missing.node != outage->leader && fault_find(explain->cluster, missing))
            return true;
    return false;
}

/* Returns the fault on `node` that has one of these effects and covered at least half of the
 * client's wait, or NULL. */
static const struct deed *fault_covering_wait(const struct explain *explain,
                                              const struct service_wait *wait, uint32_t node,
                                              uint64_t effects)
{
    const struct fault_query query = {
        .during = timespan(wait->from_ns, wait->to_ns), .node = node, .effects = effects};
    return node ? longest_fault(explain, query, wait_length_ns(wait) / 2) : NULL;
}

/* Explains why the client got no answer: a problem of the leader, or of the nodes that the client
 * uses. Returns "" if the reason is unknown. */
static const char *wait_cause_text(const struct explain *explain, const struct service_wait *wait)
{
    static const struct {
        uint64_t effects;
        const char *before, *after;
        /* true: look for the fault on the leader; false: on all nodes that the client uses */
        bool of_leader;
    } causes[] = {
        {EFFECT(KEEPS_DOWN) | EFFECT(FAILS_WRITES), "the client could only use ",
         " (down at the time)", false},
        {EFFECT(PAUSES), "the client could only use ", " (paused at the time)", false},
        {EFFECT(PARTITIONS), "the client could only use ", " (cut off at the time)", false},
        {EFFECT(HANGS_WRITES), "the disk of the leader ", " hung", true},
        {EFFECT(SLOWS_WRITES), "the disk of the leader ", " was slow", true},
        {EFFECT(SLOWS_STEPS), "the leader ", " was slow", true},
        {EFFECT(STALLS_APPLY), "the state machine of the leader ", " stalled", true},
        {EFFECT(STALLS_APPLY), "the client could only use ", ", where the state machine stalled",
         false},
    };
    const struct client_plan *plan = &explain->page.scenario->clients[wait->flow.number - 1];
    struct raft_set leader = {{0}};
    uint64_t middle_ns = wait->from_ns + wait_length_ns(wait) / 2;
    const struct episode *outage = last_outage_begun_by(explain, middle_ns);
    uint32_t id = outage->leader;
    if (!id || plan->kind == CLIENT_PRODUCES)
        return "";
    raft_set_add(&leader, id);
    for (size_t i = 0; i < countof(causes); i++) {
        const struct raft_set *nodes = causes[i].of_leader ? &leader : &plan->near;
        bool all = causes[i].of_leader || (plan->placed && !raft_set_has(nodes, id));
        for (uint32_t node = raft_set_next(nodes, 0); node; node = raft_set_next(nodes, node))
            all &= fault_covering_wait(explain, wait, node, causes[i].effects) != NULL;
        if (all)
            return str("%s%s%s", causes[i].before, names_text(explain, nodes), causes[i].after);
    }
    return IF(wait->flow.kind != FLOW_READS && was_holding_commands(explain, outage, middle_ns),
              "the new leader %s delayed commands while it waited for a missing server",
              name_of(explain, id));
}

const char *long_wait_headline(const struct explain *explain, const struct service_wait *wait)
{
    return JOIN(": ", long_wait_text(explain->run, wait), wait_cause_text(explain, wait));
}

const char *long_wait_summary(const struct explain *explain, const struct service_wait *wait)
{
    const struct fault_query query = {.during = timespan(wait->from_ns, wait->to_ns)};
    const char *cause = wait_cause_text(explain, wait);
    return SENTENCES(str("Client %u completed no %s between %s and %s, %s.", wait->flow.number,
                         wait->flow.kind == FLOW_READS ? "reads" : "commands",
                         str_at(wait->from_ns), str_at(wait->to_ns),
                         *cause ? str("because %s", cause)
                                : "although there was a leader for most of that time"),
                     coinciding_faults_text(explain, query));
}

static uint64_t client_waiting_since_ns(const struct explain *explain, uint32_t client)
{
    const struct harm_view view = harm_view_of(explain->cluster, explain->run->measures);
    return min_u64(client_wait_start_ns(&view, (struct flow_id){client, FLOW_COMMANDS}),
                   client_wait_start_ns(&view, (struct flow_id){client, FLOW_READS}));
}

/* Says since when the client has completed no request, and the reason if it is known. */
static const char *unserved_client_text(const struct explain *explain, uint32_t client)
{
    const struct client_plan *plan = &explain->page.scenario->clients[client - 1];
    uint64_t since_ns = client_waiting_since_ns(explain, client);
    uint32_t running = 0;
    uint64_t until_ns = client_stop_time_ns(plan);
    for (uint32_t id = raft_set_next(&plan->near, 0); id; id = raft_set_next(&plan->near, id))
        running += explain->cluster->nodes[id]->running;
    const struct service_wait wait = {
        .from_ns = since_ns, .to_ns = explain->run->simulated_ns, .flow = {client, FLOW_COMMANDS}};
    const char *cause = running || !plan->placed ? wait_cause_text(explain, &wait) : "";
    return SENTENCES(
        str("Client %u has not completed a request since %s%s.", client, str_at(since_ns),
            IF(until_ns < explain->run->simulated_ns, ", and it stopped sending at %s",
               str_at(until_ns))),
        IF(plan->placed, "It runs next to %s%s.", names_text(explain, &plan->near),
           IF(!running, ", which %s down", raft_set_count(&plan->near) == 1 ? "is" : "are")),
        IF(*cause, "The requests stalled because %s.", cause));
}

/* Describes the client that has waited longest, unless its wait is of ordinary length. Then names
 * the faults that were in effect. */
static const char *describe_longest_unserved_client(const struct explain *explain, enum harm_id id)
{
    uint32_t longest = 0;
    uint64_t first_ns = NS_MAX;
    for (uint32_t client = 1; client <= explain->page.scenario->client_count; client++) {
        uint64_t since_ns = client_waiting_since_ns(explain, client);
        longest = since_ns < first_ns ? client : longest;
        first_ns = min_u64(first_ns, since_ns);
    }
    bool is_long = longest && explain->run->simulated_ns - first_ns >=
                                  explain->run->account.signs[id].ordinary_ns;
    return SENTENCES(is_long ? unserved_client_text(explain, longest) : "",
                     faults_during_harm_text(explain, id));
}

/* ---- other harms ---- */

/* Says since when a node has been behind in applying entries, and names the faults in effect. */
static const char *followers_behind_text(const struct explain *explain, enum harm_id id)
{
    const struct harm_sign *sign = &explain->run->account.signs[id];
    const char *since = str_at(explain->run->simulated_ns - sign->length_ns);
    return SENTENCES(
        sign->subject
            ? str("Since %s, %s has been behind in applying committed entries.", since,
                  name_of(explain, sign->subject))
            : str("Since %s, some committed entries have not been applied on any node.", since),
        faults_during_harm_text(explain, id));
}

/* Describes a period in which a node's state machine applied no entries. */
static const char *describe_state_machine_stall(const struct explain *explain, enum harm_id id)
{
    const struct apply_stalls stalls = apply_stalls_of(explain->run->measures, explain->cluster);
    const struct timespan during = timespan(stalls.from_ns, stalls.from_ns + stalls.length_ns - 1);
    (void)id;
    const char *stall =
        str("From %s to %s, %s applied no entries while it was the leader or had a client waiting. "
            "Heartbeats continue during such a stall, so it does not trigger an election.",
            str_at(stalls.from_ns), str_at(stalls.from_ns + stalls.length_ns),
            name_of(explain, stalls.node));
    /* If a client waited long, long_wait_summary names the faults, so do not repeat them. */
    if (longest_unexplained_wait(explain->run))
        return stall;
    return SENTENCES(stall,
                     coinciding_faults_text(explain, (struct fault_query){.during = during}));
}

/* Explains why the term rose so often: names the node that campaigned most, and the faults in
 * effect. */
static const char *term_churn_text(const struct explain *explain, enum harm_id id)
{
    uint32_t most = 0, most_count = 0, made_up = 0;
    for (uint32_t node = 1; node <= explain->cluster->node_count; node++) {
        uint32_t count = 0;
        for (uint32_t i = 0; i < explain->page.campaign_count; i++)
            count += explain->page.campaigns[i].node == node && !explain->page.campaigns[i].prevote;
        most = count > most_count ? node : most;
        most_count = count > most_count ? count : most_count;
    }
    for (uint32_t i = 0; i < explain->page.campaign_count; i++)
        made_up += explain->page.campaigns[i].node == most && !explain->page.campaigns[i].prevote &&
                   explain->watch->starts[i].made_up;
    return SENTENCES(
        IF(most, "%s campaigned most often (%s).", name_of(explain, most), str_times(most_count)),
        IF(made_up * 2 > most_count,
           "%s of those campaigns started when %s caught up on timer ticks that it had missed "
           "while it was blocked.",
           str_count(made_up), name_of(explain, most)),
        faults_during_harm_text(explain, id));
}

/* Returns why one of the scenario's actions never took effect. */
static const char *why_fault_never_fired_text(const struct explain *explain, enum harm_id id)
{
    uint32_t entry_index = explain->run->account.signs[id].subject;
    const struct item *entry = &explain->page.scenario->items[entry_index];
    const char *action =
        str("The action \"%s\" (%s)", entry->action->name, entry_place(explain, entry_index));
    const struct deed *fault =
        fault_find(explain->run->cluster, (struct fault_query){.item = entry_index + 1});
    if (fault && fault->no_effect)
        return str("%s was not tested because %s.", action,
                   no_effect_info(fault->no_effect)->words);
    if (fault || entry->chaos)
        return str("%s was not tested because it had nothing to act on.", action);
    return str("%s had not started when the run %s at %s.", action,
               run_extra_time_ns(explain->run) ? "stopped injecting faults" : "ended",
               str_at(explain->run->duration_ns));
}

static bool most_terms_began_in_outages(const struct run *run)
{
    const struct term_begun *terms;
    uint32_t count = measures_terms(run->measures, &terms), in_outages = 0;
    for (uint32_t i = 0; i < count; i++)
        in_outages += terms[i].episode != NO_EPISODE;
    return in_outages * 2 > count;
}

/* Returns true if the explanation already covers this harm in its text on leaders, partitions,
 * Kafka records or snapshots. */
static bool is_harm_explained_elsewhere(const struct explain *explain, enum harm_id id)
{
    const uint32_t always = HARM_BIT(safety) | HARM_BIT(no_leader) | HARM_BIT(partitions_down) |
                            HARM_BIT(long_outage) | HARM_BIT(not_survived);
    const struct catch_up *catch_up = worst_failing_catch_up(explain->run);
    if (id == HARM_client_outage)
        return longest_unexplained_wait(explain->run) || measures_of_topics(explain->run->measures);
    if (id == HARM_data_lost)
        return stream_find_loss(explain->cluster->stream) || count_lost_records(explain) > 0;
    if (id == HARM_wrong_model)
        return true; /* the note below the verdict explains it */
    if (id == HARM_followers_behind)
        return catch_up && catch_up->end == CATCH_UP_OPEN;
    if (id == HARM_term_churn)
        return is_partition_churn(id, &explain->run->account.signs[id]) ||
               most_terms_began_in_outages(explain->run);
    return harms_have(always, id);
}

/* Returns the details of a harm, by calling its function in the table `sentences`. For a harm
 * without such a function, just names the faults that were in effect. */
static const char *harm_details_text(const struct explain *explain, enum harm_id id)
{
    static const char *(*const sentences[HARM_COUNT])(const struct explain *, enum harm_id) = {
        [HARM_data_lost] = data_loss_cause_text,
        [HARM_clients_unserved] = describe_longest_unserved_client,
        [HARM_followers_behind] = followers_behind_text,
        [HARM_term_churn] = term_churn_text,
        [HARM_fault_not_fired] = why_fault_never_fired_text,
        [HARM_apply_stalled] = describe_state_machine_stall,
    };
    return (sentences[id] ? sentences[id] : faults_during_harm_text)(explain, id);
}

const char *worst_harm_summary(const struct explain *explain)
{
    enum harm_id id = account_most_serious(&explain->run->account);
    if (id == HARM_COUNT || is_harm_explained_elsewhere(explain, id))
        return "";
    return harm_details_text(explain, id);
}

const char *lesser_harms_summary(const struct explain *explain)
{
    const struct account *account = &explain->run->account;
    struct strs sentences = {0};
    for (uint32_t left = account->harms & ~harms_implied(account->harms); left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        if (id == account_most_serious(account) || is_harm_explained_elsewhere(explain, id))
            continue;
        strs_add(&sentences, str("Also, %s.", account_harm_text(explain->run, id)));
        strs_add(&sentences, harm_details_text(explain, id));
    }
    return strs_join(sentences, " ");
}
