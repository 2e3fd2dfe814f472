#include "sim/analysis/explain/harms.h"

#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/cluster/faults.h"
#include "sim/cluster/sets.h"
#include "sim/observe/harms/churn.h"
#include "sim/observe/harms/outages.h"
#include "sim/observe/metrics/waits.h"
#include "sim/observe/run/account.h"

enum { FAULTS_NAMED_MAX = 3 };

/* Names the lasting faults that match the query, as in "The problem coincided with the crash of n2
 * (line 6, from 0.100 s)." */
static void append_coinciding_faults(const struct explain *explain, struct fault_query query,
                                     struct text *text)
{
    uint32_t count = 0;
    query.lasting = true;
    for (const struct deed *fault = NULL;
         (fault = fault_previous(explain->cluster, &query, fault));) {
        if (is_fault_already_named(explain, fault) || count++ >= FAULTS_NAMED_MAX)
            continue;
        text_add(text, count == 1 ? "The problem coincided with " : " and ");
        fault_with_times_text(explain, fault, &query, text);
    }
    if (count > FAULTS_NAMED_MAX)
        text_add(text, ", plus %s", format_count_of_others(count - FAULTS_NAMED_MAX, "fault").text);
    if (count)
        text_add(text, ".");
    else
        drop_trailing_char(text, ' ');
}

/* Names the faults that were in effect during the harm. A harm that lasts to the end of the run
 * (HARM_STATE) has a known start, so only faults from then on count. For other harms, the faults of
 * the whole run count. */
static void append_faults_during_harm(const struct explain *explain, enum harm_id id,
                                      struct text *text)
{
    uint64_t length_ns = explain->run->account.signs[id].length_ns;
    uint64_t from_ns = harm_at(id)->kind == HARM_STATE ? explain->run->simulated_ns - length_ns : 0;
    append_coinciding_faults(explain, (struct fault_query){.during = timespan_since(from_ns)},
                             text);
}

/* Appends why data was lost: names the nodes that lost their disks or never restart. */
static void append_data_loss_cause(const struct explain *explain, enum harm_id id,
                                   struct text *text)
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
    if (!set_empty(&erased)) {
        names_text(explain, &erased, text);
        text_add(text, " lost %s", raft_set_count(&erased) == 1 ? "its disk" : "their disks");
    }
    if (!set_empty(&gone)) {
        text_add(text, "%s in the scenario restarts ",
                 set_empty(&erased) ? "Nothing" : ", nothing");
        names_text(explain, &gone, text);
    }
    text_add(text, ", and no other node has that data. ");
    append_coinciding_faults(explain, down, text);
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
    return node ? longest_fault(explain, query, (wait->to_ns - wait->from_ns) / 2) : NULL;
}

/* Explains why the client got no answer: a problem of the leader, or of the nodes that the client
 * uses. `joint` is the text that precedes the reason. Adds nothing and returns false if the reason
 * is unknown. */
static bool append_wait_cause(const struct explain *explain, const struct service_wait *wait,
                              const char *joint, struct text *text)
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
    uint64_t middle_ns = wait->from_ns + (wait->to_ns - wait->from_ns) / 2;
    const struct episode *outage = last_outage_begun_by(explain, middle_ns);
    uint32_t id = outage->leader;
    if (!id || plan->kind == CLIENT_PRODUCES)
        return false;
    raft_set_add(&leader, id);
    for (size_t i = 0; i < countof(causes); i++) {
        const struct raft_set *nodes = causes[i].of_leader ? &leader : &plan->near;
        bool all = causes[i].of_leader || (plan->placed && !raft_set_has(nodes, id));
        for (uint32_t node = raft_set_next(nodes, 0); node; node = raft_set_next(nodes, node))
            all &= fault_covering_wait(explain, wait, node, causes[i].effects) != NULL;
        if (!all)
            continue;
        text_add(text, "%s%s", joint, causes[i].before);
        names_text(explain, nodes, text);
        text_add(text, "%s", causes[i].after);
        return true;
    }
    if (wait->flow.kind == FLOW_READS || !was_holding_commands(explain, outage, middle_ns))
        return false;
    text_add(text, "%sthe new leader %s delayed commands while it waited for a missing server",
             joint, name_of(explain, id));
    return true;
}

void long_wait_headline(const struct explain *explain, const struct service_wait *wait,
                        struct text *text)
{
    long_wait_text(explain->run, wait, text);
    append_wait_cause(explain, wait, ": ", text);
}

void long_wait_summary(const struct explain *explain, const struct service_wait *wait,
                       struct text *text)
{
    text_add(text, "Client %u completed no %s between %s and %s", wait->flow.number,
             wait->flow.kind == FLOW_READS ? "reads" : "commands", short_at(wait->from_ns).text,
             short_at(wait->to_ns).text);
    if (!append_wait_cause(explain, wait, ", because ", text))
        text_add(text, ", although there was a leader for most of that time");
    text_add(text, ". ");
    append_coinciding_faults(
        explain, (struct fault_query){.during = timespan(wait->from_ns, wait->to_ns)}, text);
    text_add(text, " ");
}

static uint64_t client_waiting_since_ns(const struct explain *explain, uint32_t client)
{
    const struct harm_view view = harm_view_of(explain->cluster, explain->run->measures);
    return min_u64(client_wait_start_ns(&view, (struct flow_id){client, FLOW_COMMANDS}),
                   client_wait_start_ns(&view, (struct flow_id){client, FLOW_READS}));
}

/* Appends since when the client has completed no request, and the reason if it is known. */
static void append_unserved_client(const struct explain *explain, uint32_t client,
                                   struct text *text)
{
    const struct client_plan *plan = &explain->page.scenario->clients[client - 1];
    uint64_t since_ns = client_waiting_since_ns(explain, client);
    uint32_t running = 0;
    uint64_t until_ns = client_stop_time_ns(plan);
    text_add(text, "Client %u has not completed a request since %s", client,
             short_at(since_ns).text);
    if (until_ns < explain->run->simulated_ns)
        text_add(text, ", and it stopped sending at %s", short_at(until_ns).text);
    if (plan->placed) {
        text_add(text, ". It runs next to ");
        names_text(explain, &plan->near, text);
        for (uint32_t id = raft_set_next(&plan->near, 0); id; id = raft_set_next(&plan->near, id))
            running += explain->cluster->nodes[id]->running;
        if (!running)
            text_add(text, ", which %s down", raft_set_count(&plan->near) == 1 ? "is" : "are");
    }
    if (running || !plan->placed)
        append_wait_cause(explain,
                          &(struct service_wait){.from_ns = since_ns,
                                                 .to_ns = explain->run->simulated_ns,
                                                 .flow = {client, FLOW_COMMANDS}},
                          ". The requests stalled because ", text);
    text_add(text, ". ");
}

/* Describes the client that has waited longest, unless its wait is of ordinary length. Then names
 * the faults that were in effect. */
static void describe_longest_unserved_client(const struct explain *explain, enum harm_id id,
                                             struct text *text)
{
    uint32_t longest = 0;
    uint64_t first_ns = NS_MAX;
    for (uint32_t client = 1; client <= explain->page.scenario->client_count; client++) {
        uint64_t since_ns = client_waiting_since_ns(explain, client);
        longest = since_ns < first_ns ? client : longest;
        first_ns = min_u64(first_ns, since_ns);
    }
    if (longest &&
        explain->run->simulated_ns - first_ns >= explain->run->account.signs[id].ordinary_ns)
        append_unserved_client(explain, longest, text);
    append_faults_during_harm(explain, id, text);
}

/* ---- other harms ---- */

/* Appends since when a node has been behind in applying entries, and names the faults in effect. */
static void append_followers_behind(const struct explain *explain, enum harm_id id,
                                    struct text *text)
{
    const struct harm_sign *sign = &explain->run->account.signs[id];
    struct short_text since = short_at(explain->run->simulated_ns - sign->length_ns);
    if (sign->subject)
        text_add(text, "Since %s, %s has been behind in applying committed entries. ", since.text,
                 name_of(explain, sign->subject));
    else
        text_add(text, "Since %s, some committed entries have not been applied on any node. ",
                 since.text);
    append_faults_during_harm(explain, id, text);
}

/* Describes a period in which a node's state machine applied no entries. */
static void describe_state_machine_stall(const struct explain *explain, enum harm_id id,
                                         struct text *text)
{
    const struct apply_stalls stalls = apply_stalls_of(explain->run->measures, explain->cluster);
    const struct timespan during = timespan(stalls.from_ns, stalls.from_ns + stalls.length_ns - 1);
    (void)id;
    text_add(
        text,
        "From %s to %s, %s applied no entries while it was the leader or had a client waiting. "
        "Heartbeats continue during such a stall, so it does not trigger an election.",
        short_at(stalls.from_ns).text, short_at(stalls.from_ns + stalls.length_ns).text,
        name_of(explain, stalls.node));
    /* If a client waited long, long_wait_summary names the faults, so do not repeat them. */
    if (longest_unexplained_wait(explain->run))
        return;
    text_add(text, " ");
    append_coinciding_faults(explain, (struct fault_query){.during = during}, text);
}

/* Explains why the term rose so often: names the node that campaigned most, and the faults in
 * effect. */
static void append_term_churn(const struct explain *explain, enum harm_id id, struct text *text)
{
    uint32_t most = 0, most_count = 0, made_up = 0;
    for (uint32_t node = 1; node <= explain->cluster->node_count; node++) {
        uint32_t count = 0;
        for (uint32_t i = 0; i < explain->page.campaign_count; i++)
            count += explain->page.campaigns[i].node == node && !explain->page.campaigns[i].prevote;
        most = count > most_count ? node : most;
        most_count = count > most_count ? count : most_count;
    }
    if (most)
        text_add(text, "%s campaigned most often (%s). ", name_of(explain, most),
                 short_times(most_count).text);
    for (uint32_t i = 0; i < explain->page.campaign_count; i++)
        made_up += explain->page.campaigns[i].node == most && !explain->page.campaigns[i].prevote &&
                   explain->watch->starts[i].made_up;
    if (made_up * 2 > most_count)
        text_add(text,
                 "%s of those campaigns started when %s caught up on timer ticks that it had "
                 "missed while it was blocked. ",
                 short_count(made_up).text, name_of(explain, most));
    append_faults_during_harm(explain, id, text);
}

/* Appends why one of the scenario's actions never took effect. */
static void append_why_fault_never_fired(const struct explain *explain, enum harm_id id,
                                         struct text *text)
{
    uint32_t entry_index = explain->run->account.signs[id].subject;
    const struct item *entry = &explain->page.scenario->items[entry_index];
    text_add(text, "The action \"%s\"", entry->action->name);
    scenario_line_text(explain, entry_index + 1, text);
    const struct deed *fault =
        fault_find(explain->run->cluster, (struct fault_query){.item = entry_index + 1});
    if (fault && fault->no_effect)
        text_add(text, " was not tested because %s.", no_effect_info(fault->no_effect)->words);
    else if (fault || entry->chaos)
        text_add(text, " was not tested because it had nothing to act on.");
    else
        text_add(text, " had not started when the run %s at %s.",
                 run_extra_time_ns(explain->run) ? "stopped injecting faults" : "ended",
                 short_at(explain->run->duration_ns).text);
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
        return stream_find_loss(explain->cluster->stream) ||
               records_lost_summary(explain, NULL) > 0;
    if (id == HARM_wrong_model)
        return true; /* the note below the verdict explains it */
    if (id == HARM_followers_behind)
        return catch_up && catch_up->end == CATCH_UP_OPEN;
    if (id == HARM_term_churn)
        return is_partition_churn(id, &explain->run->account.signs[id]) ||
               most_terms_began_in_outages(explain->run);
    return harms_have(always, id);
}

/* Appends the details of a harm, by calling its function in the table `sentences`. For a harm
 * without such a function, just names the faults that were in effect. */
static void append_harm_details(const struct explain *explain, enum harm_id id, struct text *text)
{
    static void (*const sentences[HARM_COUNT])(const struct explain *, enum harm_id,
                                               struct text *) = {
        [HARM_data_lost] = append_data_loss_cause,
        [HARM_clients_unserved] = describe_longest_unserved_client,
        [HARM_followers_behind] = append_followers_behind,
        [HARM_term_churn] = append_term_churn,
        [HARM_fault_not_fired] = append_why_fault_never_fired,
        [HARM_apply_stalled] = describe_state_machine_stall,
    };
    (sentences[id] ? sentences[id] : append_faults_during_harm)(explain, id, text);
}

void worst_harm_summary(const struct explain *explain, struct text *text)
{
    enum harm_id id = account_most_serious(&explain->run->account);
    if (id == HARM_COUNT || is_harm_explained_elsewhere(explain, id))
        return;
    append_harm_details(explain, id, text);
    text_add(text, " ");
}

void lesser_harms_summary(const struct explain *explain, struct text *text)
{
    const struct account *account = &explain->run->account;
    for (uint32_t left = account->harms & ~harms_implied(account->harms); left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        if (id == account_most_serious(account) || is_harm_explained_elsewhere(explain, id))
            continue;
        text_add(text, " Also, ");
        text_add(text, "%s", account_harm_text(explain->run, id));
        text_add(text, ". ");
        append_harm_details(explain, id, text);
    }
}
