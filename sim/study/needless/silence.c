#include "sim/study/needless/silence.h"

#include <stdlib.h>

#include "sim/cluster/faults.h"
#include "sim/cluster/stream.h"
#include "sim/study/batch/batch.h"
#include "sim/study/needless/quiet.h"

/* The search for a long gap between messages does up to SEARCH_SEEDS runs. It starts no further run
 * once it has simulated SEARCH_EVENTS events in total. */
enum { SEARCH_SEEDS = 32, SEARCH_EVENTS = 300000, RUN_EVENTS_MAX = 5000000 };

struct last_message {
    uint64_t at_ns, term;
    uint32_t starts; /* sum of both nodes' incarnation numbers */
};

struct search {
    struct silence_query query;
    bool *watched;             /* for each fault of the scenario, whether the search considers it */
    struct last_message *last; /* last message on each link, at [from * stride + to] */
    /* Usual gap between messages; up to two heartbeat intervals in some systems. */
    uint64_t usual_ns;
    uint64_t longest_ns;
    const struct item *fault;
};

/* Returns a watched fault that has affected the message's sender, receiver or link since
 * `since_ns`, or NULL. */
static const struct item *fault_on_link_since(const struct search *search,
                                              const struct cluster_state *cluster,
                                              const struct record *record, uint64_t since_ns)
{
    const uint32_t ends[] = {record->peer, record->node};
    for (size_t i = 0; i < countof(ends); i++) {
        const struct fault_query query = {timespan_since(since_ns), .node = ends[i],
                                          .from = ends[i], .to = ends[!i]};
        for (const struct deed *occurrence = NULL;
             (occurrence = fault_previous(cluster, &query, occurrence));)
            if (search->watched[occurrence->item])
                return &cluster->scenario->items[occurrence->item];
    }
    return NULL;
}

/* Returns true for a broker's heartbeat if the search is about brokers. Otherwise returns true for
 * a leader's message or a follower's reply between two voters. */
static bool is_keepalive_message(const struct search *search, const struct cluster_state *cluster,
                                 const struct record *record)
{
    if (search->query.of_brokers)
        return record->message == RAFT_MSG_BROKER_HEARTBEAT;
    uint64_t heartbeats = RAFT_MSGS_OF_LEADER, replies = RAFT_MSGS_OF_FOLLOWER;
    return (heartbeats | replies) >> record->message & 1 &&
           raft_set_has(&cluster->members.voters, record->node) &&
           raft_set_has(&cluster->members.voters, record->peer);
}

/* Measures the time since the previous keepalive message on this link. Records the longest gap
 * during a watched fault, and learns the usual gap from those without one. */
static void track_message_gap(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    struct search *search = state;
    if (!is_keepalive_message(search, cluster, record))
        return;
    struct last_message *last = &search->last[record->peer * cluster->stride + record->node];
    const struct last_message before = *last;
    *last = (struct last_message){record->at_ns, record->term,
                                  cluster->nodes[record->peer]->incarnation +
                                      cluster->nodes[record->node]->incarnation};
    uint64_t gap_ns = last->at_ns - before.at_ns;
    if (before.starts != last->starts || before.term != last->term || gap_ns <= search->usual_ns ||
        gap_ns > search->query.up_to_ns)
        return;
    const struct item *fault = fault_on_link_since(search, cluster, record, before.at_ns);
    if (fault && gap_ns > search->longest_ns) {
        search->longest_ns = gap_ns;
        search->fault = fault;
    } else if (!fault && gap_ns <= 2 * search->query.heartbeat_ns) {
        search->usual_ns = gap_ns;
    }
}

/* Prepares the search for a new run: forgets each link's last message, and starts tracking the gaps
 * between delivered messages. */
static void subscribe_to_deliveries(void *context, const struct cluster_state *cluster)
{
    struct search *search = context;
    free(search->last);
    search->last = allocate((size_t)cluster->stride * cluster->stride, sizeof *search->last);
    cluster_subscribe(cluster, KINDS(RECORD_DELIVERED),
                      (struct subscription){.observe = track_message_gap, .state = search});
}

/* Runs one seed after another until a fault causes a gap between messages that matches the query.
 * Returns that fault and its delay, or {0} if there is none. */
static struct fault_silence search_runs_for_message_gap(const struct scenario *scenario,
                                                        struct search *search)
{
    struct fault_silence found = {0};
    struct run *run = run_new();
    uint64_t events = 0;
    for (uint64_t seed = 1; !found.fault && seed <= SEARCH_SEEDS && events < SEARCH_EVENTS;
         seed++) {
        run_execute(run, scenario, seed,
                    &(struct run_options){.event_limit = RUN_EVENTS_MAX,
                                          .stops_at_duration = true,
                                          .subscribe = subscribe_to_deliveries,
                                          .context = search});
        events += run_cost(run);
        if (search->longest_ns > search->usual_ns + search->query.above_ns)
            found = (struct fault_silence){search->fault, search->longest_ns - search->usual_ns};
    }
    run_free(run);
    return found;
}

struct fault_silence silence_find(const struct scenario *scenario, struct silence_query query)
{
    struct search search = {query, allocate(scenario->item_count + 1, sizeof(bool)),
                            .usual_ns = query.heartbeat_ns};
    bool any = false;
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct item *fault = &scenario->items[i];
        search.watched[i] = action_is_lasting_fault(fault->action) &&
                            !action_does(fault->action, EFFECTS_ENDING_PROCESS) &&
                            !is_everyday_fault(scenario, fault);
        any |= search.watched[i];
    }
    const struct fault_silence found =
        any ? search_runs_for_message_gap(scenario, &search) : (struct fault_silence){0};
    free(search.watched);
    free(search.last);
    return found;
}
