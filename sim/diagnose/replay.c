/* Builds a scenario that replays a real cluster's logs: it injects the same faults at the same
 * times, and searches for a seed whose run elects the same leaders in the same terms. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/diagnose/parts.h"
#include "sim/logs/stamp.h"
#include "sim/study/batch/batch.h"

enum { FAULTS_MAX = 60, MEMBERS_MAX = 15, AFTER_TIMEOUTS = 8, QUIET_TIMEOUTS = 20 };
enum { EXIT_MS = 100 }; /* the time from a member's removal until it exits */

struct fault {
    uint64_t at_ns;    /* in scenario time; first, for compare_numbers */
    uint64_t for_ns;   /* 0 if the fault lasts to the end */
    uint64_t node;     /* the affected member, or 0 for the current leader */
    bool any_follower; /* target any follower, as `node` may lead with another seed */
    const char *name;  /* the name of the action */
    const char *more;  /* the action's other parameters, as JSON */
};

/* The time of one event, such as a campaign, in the logs (`logged_ns`) and in the scenario
 * (`at_ns`). Logs may cover days in which little happened, so the scenario shortens the gap between
 * consecutive events to at most QUIET_TIMEOUTS election timeouts. */
struct time_anchor {
    uint64_t logged_ns, at_ns; /* logged_ns is first, for compare_numbers */
};

struct replay {
    const struct incident *incident;
    const struct logged_settings *settings;
    struct time_anchor *anchors;
    size_t anchor_count;
    uint64_t duration_ns;
    bool idle;                     /* no client writes, so an absent member's log stays current */
    uint64_t members[MEMBERS_MAX]; /* the ids of n1, n2 and so on; 0 if the logs have none */
    uint32_t member_count;
    struct fault faults[FAULTS_MAX];
    uint32_t fault_count;
};

/* Converts a time in the logs to the corresponding time in the scenario. */
static uint64_t scenario_time_ns(const struct replay *replay, uint64_t logged_ns)
{
    size_t next = 0;
    for (size_t end = replay->anchor_count; next < end;) {
        size_t middle = next + (end - next) / 2;
        if (replay->anchors[middle].logged_ns <= logged_ns)
            next = middle + 1;
        else
            end = middle;
    }
    if (next == 0)
        return 0;
    const struct time_anchor *anchor = &replay->anchors[next - 1];
    uint64_t after_ns = logged_ns - anchor->logged_ns;
    uint64_t most_ns = QUIET_TIMEOUTS * replay->settings->election_ns;
    return (anchor->at_ns + min_u64(after_ns, most_ns)) / NS_PER_MS * NS_PER_MS;
}

static void add_time_anchor(struct replay *replay, uint64_t logged_ns)
{
    replay->anchors[replay->anchor_count++] = (struct time_anchor){.logged_ns = logged_ns};
}

/* Builds the table that maps logged times to scenario times. `origin_ns` becomes time 0. */
static void build_time_mapping(struct replay *replay, uint64_t origin_ns)
{
    const struct incident *incident = replay->incident;
    const struct fact *facts = incident->logs->facts;
    size_t most = incident->campaign_count + incident->leadership_count + incident->outage_count +
                  2 * incident->down_count + 1;
    replay->anchors = allocate(most, sizeof *replay->anchors);
    add_time_anchor(replay, origin_ns);
    for (size_t i = 0; i < incident->campaign_count; i++)
        add_time_anchor(replay, facts[incident->campaigns[i].at].low_ns);
    for (size_t i = 0; i < incident->leadership_count; i++)
        add_time_anchor(replay, facts[incident->leaderships[i].at].low_ns);
    for (size_t i = 0; i < incident->outage_count; i++)
        add_time_anchor(replay, incident->outages[i].low_ns);
    for (size_t i = 0; i < incident->down_count; i++) {
        add_time_anchor(replay, incident->downs[i].from_ns);
        add_time_anchor(replay, incident->downs[i].to_ns);
    }
    stable_sort(replay->anchors, replay->anchor_count, sizeof *replay->anchors, compare_numbers);
    size_t kept = 0;
    for (size_t i = 0; i < replay->anchor_count; i++)
        if (replay->anchors[i].logged_ns >= origin_ns)
            replay->anchors[kept++] = replay->anchors[i];
    replay->anchor_count = 1;
    for (size_t i = 1; i < kept; i++) {
        replay->anchors[i].at_ns = scenario_time_ns(replay, replay->anchors[i].logged_ns);
        replay->anchor_count = i + 1;
    }
}

/* ---- members ---- */

/* Returns true if the member belonged to the cluster at its first election. If the logs begin after
 * that election, every voter is assumed to have been there from the start. */
static bool is_initial_member(const struct incident *incident, const struct member *member)
{
    size_t first = incident->leadership_count ? incident->leaderships[0].at : 0;
    if (!incident->begins_cold)
        return member->is_voter || !incident->voters_known;
    for (size_t i = 0; i <= first; i++)
        if (incident->logs->facts[i].node == member->id ||
            incident->logs->facts[i].peer == member->id)
            return true;
    const struct search added = {
        .kinds = KIND(ADDED), .peer = member->id, .from = first, .to = incident->logs->count};
    return (member->is_voter || !incident->voters_known) && !search_first(incident->logs, &added);
}

static void collect_initial_members(struct replay *replay)
{
    const struct logs *logs = replay->incident->logs;
    for (size_t i = 0; i < logs->member_count && replay->member_count < MEMBERS_MAX; i++)
        if (is_initial_member(replay->incident, &logs->members[i]))
            replay->members[replay->member_count++] = logs->members[i].id;
}

/* Returns the member's node number in the scenario, from 1, or 0 if it has none. */
static uint32_t node_number_of(const struct replay *replay, uint64_t id)
{
    for (uint32_t i = 0; i < replay->member_count; i++)
        if (replay->members[i] == id)
            return i + 1;
    return 0;
}

/* ---- faults ---- */

/* Adds a fault on the member `node`, or on the leader if `node` is 0. The times are log times, and
 * a `to_ns` of 0 means no end. Returns NULL if the list is full or the member is not in the
 * scenario. */
static struct fault *add_fault(struct replay *replay, const char *name, uint64_t node,
                               uint64_t from_ns, uint64_t to_ns)
{
    uint64_t at_ns = scenario_time_ns(replay, from_ns), end_ns = scenario_time_ns(replay, to_ns);
    if (replay->fault_count == FAULTS_MAX || (node && !node_number_of(replay, node)))
        return NULL;
    struct fault *fault = &replay->faults[replay->fault_count++];
    *fault = (struct fault){.at_ns = at_ns, .node = node, .name = name, .more = ""};
    if (to_ns)
        fault->for_ns = end_ns > at_ns ? end_ns - at_ns : NS_PER_MS;
    return fault;
}

/* Returns true if `down` is the exit of the leader's process that caused this outage. */
static bool is_leader_exit(const struct logged_outage *outage, const struct down *down)
{
    enum lost_cause cause = outage_sole_possible_cause(outage);
    return outage->before && outage->before->leader == down->node &&
           (cause == LOST_EXIT || cause == LOST_STOP || cause == LOST_TRANSFER) &&
           down->from_ns < outage->high_ns + 10 * NS_PER_S && down->to_ns > outage->low_ns;
}

/* Returns one common crash time for members that restarted together: the time at which the last of
 * them went down. */
static uint64_t common_crash_time_ns(const struct incident *incident, const struct down *down)
{
    uint64_t latest_ns = down->from_ns;
    for (size_t i = 0; i < incident->down_count; i++) {
        const struct down *other = &incident->downs[i];
        if (other->from_ns > latest_ns && other->from_ns < down->to_ns &&
            other->to_ns > down->from_ns)
            latest_ns = other->from_ns;
    }
    return latest_ns;
}

static bool is_part_of_full_restart(const struct incident *incident, const struct down *down)
{
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before &&
            outage_sole_possible_cause(&incident->outages[i]) == LOST_RESTART &&
            down->from_ns < incident->outages[i].high_ns &&
            down->to_ns + 10 * NS_PER_S > incident->outages[i].low_ns)
            return true;
    return false;
}

/* Adds a crash for each period in which a member was down and then restarted. */
static void add_crash_faults(struct replay *replay)
{
    const struct incident *incident = replay->incident;
    for (size_t i = 0; i < incident->down_count && replay->fault_count < FAULTS_MAX; i++) {
        const struct down *down = &incident->downs[i];
        bool leads = false;
        uint64_t from_ns = is_part_of_full_restart(incident, down)
                               ? common_crash_time_ns(incident, down)
                               : down->from_ns;
        for (size_t j = 0; j < incident->outage_count && !leads; j++)
            if (is_leader_exit(&incident->outages[j], down)) {
                leads = true;
                from_ns = incident->outages[j].low_ns;
            }
        add_fault(replay, "crash", leads ? 0 : down->node, from_ns, down->to_ns);
    }
}

/* Returns true if the leader whose exit caused this outage was started again later. */
static bool does_leader_restart(const struct incident *incident, const struct logged_outage *outage)
{
    for (size_t i = 0; i < incident->down_count; i++)
        if (is_leader_exit(outage, &incident->downs[i]))
            return true;
    return false;
}

/* Returns when another member first logged a vote request or a higher term from `node` again, or 0
 * if none did. Lines up to one election timeout after `after_ns` are ignored. */
static uint64_t heard_again_ns(const struct incident *incident, uint64_t node, uint64_t after_ns)
{
    const struct search heard = {.kinds = KIND(HIGHER_TERM) | KIND(REJECTED) | KIND(IGNORED) |
                                          KIND(VOTED),
                                 .peer = node,
                                 .to = incident->logs->count};
    for (const struct fact *fact = NULL; (fact = search_next(incident->logs, &heard, fact));)
        if (fact->low_ns > after_ns + incident->election_ns)
            return fact->low_ns;
    return 0;
}

/* Returns the end of the series of slow writes that begins with `first`. */
static uint64_t slow_writes_end_ns(const struct incident *incident, const struct fact *first)
{
    const struct search slow = {
        .kinds = KIND(SYNC_SLOW), .node = first->node, .to = incident->logs->count};
    uint64_t until_ns = first->high_ns;
    for (const struct fact *fact = first; fact; fact = search_next(incident->logs, &slow, fact))
        if (fact->low_ns < until_ns + 10 * NS_PER_S)
            until_ns = fact->high_ns;
    return until_ns;
}

/* Adds the fault that reproduces this outage, unless another function adds that fault. */
static void add_outage_fault(struct replay *replay, const struct logged_outage *outage)
{
    const struct incident *incident = replay->incident;
    const struct fact nothing = {0};
    const struct fact *shown =
        outage->evidence_count ? &incident->logs->facts[outage->evidence[0]] : &nothing;
    uint64_t at_ns = outage->low_ns, middle_ns = at_ns + (outage->high_ns - at_ns) / 2;
    struct fault *fault;
    switch (outage_sole_possible_cause(outage)) {
    case LOST_EXIT:
    case LOST_STOP:
        if (!does_leader_restart(incident, outage))
            add_fault(replay, outage_sole_possible_cause(outage) == LOST_EXIT ? "crash" : "stop", 0,
                      at_ns, 0);
        break;
    case LOST_ISOLATE:
        add_fault(replay, "isolate", 0, at_ns,
                  heard_again_ns(incident, outage->before->leader, at_ns));
        break;
    case LOST_REMOVAL:
        add_fault(replay, "remove-node", 0, at_ns, 0);
        add_fault(replay, "crash", outage->before->leader, at_ns + EXIT_MS * NS_PER_MS, 0);
        break;
    case LOST_TRANSFER:
        fault = does_leader_restart(incident, outage) || !outage->after
                    ? NULL
                    : add_fault(replay, "transfer", 0, at_ns, 0);
        if (fault)
            fault->more = str(", \"to\": \"n%u\"", node_number_of(replay, outage->after->leader));
        break;
    case LOST_DISK:
        fault = add_fault(replay, "disk-slow", 0, at_ns, slow_writes_end_ns(incident, shown));
        if (fault)
            fault->more = str(", \"fsync\": \"%" PRIu64 "ms\"", shown->took_ns / NS_PER_MS);
        break;
    case LOST_PAUSE:
        add_fault(replay, "pause", 0, at_ns, shown->low_ns);
        break;
    case LOST_LATE:
    case LOST_COUNT: /* unknown cause: pause the leader until the next one is elected */
        add_fault(replay, "pause", 0, middle_ns, next_leader_time(incident, outage).high_ns);
        break;
    case LOST_RESTART: /* add_crash_faults has added these restarts already */
    case LOST_QUORUM:
    /* A rejoin needs no fault on the leader. The rejoining member's own fault, such as an
     * isolation, is added elsewhere, and that member's return makes the leader step down. */
    case LOST_REJOIN:
    case LOST_STARTER:
        break;
    }
}

/* Returns true if the campaign lies within two election timeouts of a fault that was already added.
 * That fault is taken to explain why the candidate got no reply. */
static bool is_campaign_near_a_fault(const struct replay *replay,
                                     const struct logged_campaign *campaign)
{
    uint64_t at_ns = scenario_time_ns(replay, replay->incident->logs->facts[campaign->at].high_ns);
    uint64_t margin_ns = 2 * replay->incident->election_ns;
    for (uint32_t i = 0; i < replay->fault_count; i++) {
        const struct fault *fault = &replay->faults[i];
        if (at_ns + margin_ns >= fault->at_ns &&
            (!fault->for_ns || at_ns <= fault->at_ns + fault->for_ns + margin_ns))
            return true;
    }
    return false;
}

/* Adds an isolation for each member that asked for votes and got no reply. */
static void add_isolations(struct replay *replay)
{
    const struct incident *incident = replay->incident;
    for (size_t i = 0; i + 1 < incident->campaign_count && replay->fault_count < FAULTS_MAX; i++) {
        const struct logged_campaign *first = &incident->campaigns[i];
        /* Skip campaigns before the first leader was elected. They may have gone unanswered only
         * because the other members had not been started yet. */
        bool is_early = incident->begins_cold && incident->leadership_count &&
                        first->at < incident->leaderships[0].at;
        if (is_early || first->won || !first->known || first->failure != FAILURE_UNREACHABLE ||
            is_campaign_near_a_fault(replay, first))
            continue;
        uint64_t from_ns = incident->logs->facts[first->at].low_ns - incident->election_ns;
        uint64_t to_ns = from_ns;
        uint64_t back_ns = heard_again_ns(incident, first->node, from_ns);
        for (size_t j = i; j < incident->campaign_count; j++) {
            const struct logged_campaign *next = &incident->campaigns[j];
            const struct fact *fact = &incident->logs->facts[next->at];
            if ((back_ns && fact->low_ns > back_ns) ||
                fact->low_ns > to_ns + 4 * incident->election_ns)
                break;
            if (next->node == first->node && next->failure == FAILURE_UNREACHABLE)
                to_ns = fact->high_ns;
        }
        add_fault(replay, "isolate", first->node, from_ns, to_ns);
    }
}

/* Returns true if the scenario may aim this fault at any follower, not at one named member. The
 * member must have been a follower when the fault began. Also, no overlapping fault may target a
 * named member. */
static bool can_target_any_follower(const struct replay *replay, const struct fault *fault)
{
    const struct incident *incident = replay->incident;
    uint64_t leader = 0;
    for (size_t i = 0; i < incident->leadership_count; i++)
        if (scenario_time_ns(replay, incident->logs->facts[incident->leaderships[i].at].low_ns) <
            fault->at_ns)
            leader = incident->leaderships[i].leader;
    for (uint32_t i = 0; i < replay->fault_count; i++) {
        const struct fault *other = &replay->faults[i];
        if (other != fault && other->node &&
            (!other->for_ns || other->at_ns + other->for_ns > fault->at_ns) &&
            (!fault->for_ns || fault->at_ns + fault->for_ns > other->at_ns))
            return false;
    }
    return fault->node && leader && leader != fault->node;
}

/* Fills replay->faults from the logged restarts, outages and unanswered campaigns, in time order.
 * Also adjusts the scenario's duration so that it runs on after the last fault. */
static void derive_faults(struct replay *replay)
{
    const struct incident *incident = replay->incident;
    add_crash_faults(replay);
    for (size_t i = 0; i < incident->outage_count && replay->fault_count < FAULTS_MAX; i++)
        if (incident->outages[i].before)
            add_outage_fault(replay, &incident->outages[i]);
    add_isolations(replay);
    /* The list is full, so end the scenario after the last fault that fits. */
    if (replay->fault_count == FAULTS_MAX)
        replay->duration_ns = 0;
    for (uint32_t i = 0; i < replay->fault_count; i++) {
        struct fault *fault = &replay->faults[i];
        uint64_t over_ns =
            fault->at_ns + fault->for_ns + AFTER_TIMEOUTS * replay->settings->election_ns;
        fault->any_follower = can_target_any_follower(replay, fault);
        replay->duration_ns = over_ns > replay->duration_ns ? over_ns : replay->duration_ns;
    }
    stable_sort(replay->faults, replay->fault_count, sizeof *replay->faults, compare_numbers);
}

/* ---- the scenario file ---- */

/* Appends when the logs begin and which member each scenario node stands for, escaped for JSON. */
static void add_scenario_description(const struct replay *replay, struct text *text)
{
    const struct logs *logs = replay->incident->logs;
    uint64_t origin_ns = replay->anchors[0].logged_ns;
    struct date day = date_of(origin_ns);
    text_add(text, "Based on the logs of %" PRIu64 "-%02u-%02u from %s;", day.year, day.month,
             day.day, clock_text((struct time_range){origin_ns, origin_ns}));
    for (uint32_t i = 0; i < replay->member_count; i++) {
        text_add(text, "%s n%u is ", i ? "," : "", i + 1);
        if (!replay->members[i]) {
            text_add(text, "not in the logs");
            continue;
        }
        /* Control characters are escaped already. */
        for (const char *at = full_name(logs, replay->members[i]); *at; at++)
            text_add(text, "%s%c", *at == '"' || *at == '\\' ? "\\" : "", *at);
    }
}

static size_t count_unknown_causes(const struct incident *incident)
{
    size_t count = 0;
    for (size_t i = 0; i < incident->outage_count; i++)
        count += incident->outages[i].before &&
                 outage_sole_possible_cause(&incident->outages[i]) == LOST_COUNT;
    return count;
}

/* Returns a note if an outage has an unknown cause. The scenario needs some fault for it, and that
 * guess must not be mistaken for a finding. */
static const char *unknown_cause_note(const struct incident *incident)
{
    size_t count = count_unknown_causes(incident);
    if (!incident->leadership_count)
        return " Its faults are a guess: it stops the members that were down, and cuts all links "
               "if the others could form a quorum.";
    return IF(count,
              " The cause of %s is unknown. The scenario pauses the leader instead, so advice "
              "about pauses may not apply.",
              str_counted(count, "outage"));
}

/* `raft` is the JSON of cluster.raft. `objective` may be NULL. */
static void write_scenario(const struct replay *replay, uint64_t seed, const char *raft,
                           const struct incident_objective *objective, struct text *text)
{
    text_add(text, "{\n  \"name\": \"" REPLAY_NAME "\",\n  \"description\": \"");
    add_scenario_description(replay, text);
    if (*unknown_cause_note(replay->incident))
        text_add(text, ".%s", unknown_cause_note(replay->incident));
    text_add(text, "\",\n  \"seed\": %" PRIu64 ",\n  \"duration\": \"%" PRIu64 "ms\",\n", seed,
             replay->duration_ns / NS_PER_MS);
    text_add(text, "  \"cluster\": {\"nodes\": %u, \"raft\": %s", replay->member_count, raft);
    text_add(text, "},\n  \"network\": {\"latency\": {\"lognormal\": [\"1ms\", 0.2]}},\n"
                   "  \"disk\": {\"fsync\": {\"uniform\": [\"1ms\", \"4ms\"]}},\n"
                   "  \"invented_delays\": true,\n");
    if (!replay->idle)
        text_add(text,
                 "  \"clients\": [{\"propose\": {\"every\": \"100ms\", \"ask\": \"leader\"}}],\n");
    text_add(text, "  \"timeline\": [");
    for (uint32_t i = 0; i < replay->fault_count; i++) {
        const struct fault *fault = &replay->faults[i];
        text_add(text, "%s\n    {\"at\": \"%" PRIu64 "ms\", \"do\": \"%s\"", i ? "," : "",
                 fault->at_ns / NS_PER_MS, fault->name);
        if (fault->any_follower)
            text_add(text, ", \"node\": \"follower\"");
        else if (fault->node)
            text_add(text, ", \"node\": \"n%u\"", node_number_of(replay, fault->node));
        else if (!strs_contain(STRS("transfer", "cut"), fault->name))
            text_add(text, ", \"node\": \"leader\"");
        text_add(text, "%s", fault->more);
        if (fault->for_ns)
            text_add(text, ", \"for\": \"%" PRIu64 "ms\"", fault->for_ns / NS_PER_MS);
        text_add(text, ", \"optional\": true}");
    }
    text_add(text, "\n  ],\n");
    if (objective && objective->result == INCIDENT_SEPARATED)
        text_add(text,
                 "  \"objectives\": {\"%s\": \"%s\"},\n  \"sweep\": {\"seeds\": \"1..%u\"},\n",
                 objective->metric, objective->limit, objective->seeds);
    text_add(text, "  \"expect\": {\"safety\": \"holds\"}\n}\n");
}

/* ---- the seed ---- */

/* How closely a run matches the logs. `alike` is the number of leaders that match, counting from
 * the first. `apart_ns` is the total difference between their simulated and logged election
 * times. */
struct likeness {
    uint32_t alike;
    bool differs; /* after the matching leaders, the run has a leader that the logs lack */
    uint64_t apart_ns, seed, events;
};

/* Compares the run's leaders and terms with the logged ones, in order, up to the first
 * difference. */
static struct likeness compare_run_with_logs(const struct replay *replay, const struct run *run)
{
    const struct incident *incident = replay->incident;
    const struct term_begun *terms;
    uint32_t count = measures_terms(run->measures, &terms);
    struct likeness likeness = {0};
    uint64_t first_term = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (!terms[i].leader)
            continue;
        first_term = first_term ? first_term : terms[i].term;
        const struct logged_leadership *logged = likeness.alike < incident->leadership_count
                                                     ? &incident->leaderships[likeness.alike]
                                                     : NULL;
        likeness.differs =
            !logged || node_number_of(replay, logged->leader) != terms[i].leader ||
            logged->term - incident->leaderships[0].term != terms[i].term - first_term;
        if (likeness.differs)
            break;
        struct time_range at = log_line_time_range(&incident->logs->facts[logged->at]);
        uint64_t logged_ns = scenario_time_ns(replay, at.low_ns + (at.high_ns - at.low_ns) / 2);
        likeness.alike++;
        likeness.apart_ns += logged_ns > terms[i].elected_ns ? logged_ns - terms[i].elected_ns
                                                             : terms[i].elected_ns - logged_ns;
    }
    return likeness;
}

static bool is_closer_match(const struct likeness *one, const struct likeness *other)
{
    if (one->alike != other->alike)
        return one->alike > other->alike;
    if (one->differs != other->differs)
        return other->differs;
    return one->apart_ns < other->apart_ns;
}

/* Limit the seed search to a few seconds. Work is counted in events, not in time, so that every
 * machine tries the same seeds. */
enum { SEEDS_MAX = 10000, EVENTS_MAX = 2000000 };

struct seed_search {
    const struct replay *replay;
    struct scenario scenario;
    struct likeness best;
    uint64_t events;
};

/* Runs one seed and stops at the first leader that differs from the logs. Most seeds differ early,
 * so they cost little. */
static void simulate_and_score_seed(void *context, struct run **worlds, uint64_t job,
                                    struct bytes *result)
{
    const struct seed_search *search = context;
    enum { COMPARE_EVERY = 64 };
    struct run *run = worlds[0];
    uint64_t events = 0;
    run_prepare(run, &search->scenario, job + 1, NULL);
    while (run_step(run))
        if (++events % COMPARE_EVERY == 0 && compare_run_with_logs(search->replay, run).differs)
            break;
    struct likeness likeness = compare_run_with_logs(search->replay, run);
    likeness.seed = job + 1;
    likeness.events = events;
    bytes_add(result, &likeness, sizeof likeness);
}

/* Keeps the seed that matches the logs best so far. Returns false to end the search once EVENTS_MAX
 * events have been simulated. */
static bool keep_best_seed(void *context, uint64_t job, const struct bytes *result)
{
    struct seed_search *search = context;
    struct likeness likeness;
    memcpy(&likeness, result->data, sizeof likeness);
    if (job == 0 || is_closer_match(&likeness, &search->best))
        search->best = likeness;
    search->events += likeness.events;
    return search->events < EVENTS_MAX;
}

/* ---- building the replay ---- */

/* Plans a cluster that never elects a leader. Members that the logs show to be down are down from
 * the start. If the others could still form a quorum, all links are cut. */
static void plan_replay_without_leader(struct replay *replay)
{
    const struct incident *incident = replay->incident;
    build_time_mapping(replay, incident->logs->facts[0].low_ns);
    replay->duration_ns = max_u64(scenario_time_ns(replay, incident->end.at_ns),
                                  QUIET_TIMEOUTS * replay->settings->election_ns);
    collect_initial_members(replay);
    uint32_t logged = replay->member_count;
    uint32_t voters =
        incident->voters_known ? incident->voters : (uint32_t)max_u64(incident->voters, 3);
    replay->member_count = (uint32_t)min_u64(max_u64(logged, voters), MEMBERS_MAX);
    for (uint32_t i = 0; i < logged; i++)
        if (member_state_of(&incident->end, incident->logs, replay->members[i])->presence ==
            PRESENCE_DOWN)
            add_fault(replay, "crash", replay->members[i], 0, 0);
    if (replay->member_count - replay->fault_count > replay->member_count / 2)
        add_fault(replay, "cut", 0, 0, 0)->more = ", \"from\": \"all\", \"to\": \"all\"";
}

static void plan_replay_from_incident(struct replay *replay, const struct incident *incident,
                                      const struct logged_settings *settings)
{
    const struct logs *logs = incident->logs;
    *replay = (struct replay){.incident = incident, .settings = settings};
    if (!incident->leadership_count) {
        plan_replay_without_leader(replay);
        return;
    }
    uint64_t first_ns = logs->facts[incident->leaderships[0].at].low_ns;
    build_time_mapping(replay, incident->begins_cold ? incident->outages[0].low_ns
                                                     : first_ns - 2 * settings->election_ns);
    uint64_t last_ns =
        logs->facts[incident->leaderships[incident->leadership_count - 1].at].high_ns;
    for (size_t i = 0; i < incident->down_count; i++)
        last_ns = incident->downs[i].to_ns > last_ns ? incident->downs[i].to_ns : last_ns;
    replay->duration_ns =
        scenario_time_ns(replay, last_ns) + AFTER_TIMEOUTS * replay->settings->election_ns;
    collect_initial_members(replay);
    derive_faults(replay);
}

static bool build_and_parse_scenario(const struct replay *replay, uint64_t seed, const char *raft,
                                     struct scenario *scenario, struct error *error)
{
    struct text text = {0};
    write_scenario(replay, seed, raft, NULL, &text);
    bool read = variant_read(scenario, "--scenario", text_of(&text), &(struct settings){0}, error);
    text_close(&text);
    return read;
}

/* Finds the seed that best matches the logs, and sets replay->idle. The logs do not show whether
 * clients were writing. So the search first runs with client writes, and is repeated without them
 * if no seed matches. */
static bool find_best_match(struct replay *replay, struct likeness *best, struct error *error)
{
    bool best_is_idle = false;
    for (int idle = 0;
         idle < 2 && (best->alike < replay->incident->leadership_count || best->differs); idle++) {
        struct seed_search search = {.replay = replay};
        replay->idle = idle;
        bool read = build_and_parse_scenario(replay, 1, raft_as_logged(replay->settings),
                                             &search.scenario, error);
        if (read)
            batch_run_in_order(&(struct job_batch){"seeds", SEEDS_MAX, .context = &search,
                                                   .work = simulate_and_score_seed,
                                                   .take = keep_best_seed});
        scenario_close(&search.scenario);
        if (!read)
            return false;
        if (!idle || is_closer_match(&search.best, best)) {
            *best = search.best;
            best_is_idle = idle;
        }
    }
    replay->idle = best_is_idle;
    return true;
}

bool build_replay_scenario(const struct incident *incident, const struct logged_settings *settings,
                           struct scenario *scenario)
{
    if (!incident->leadership_count)
        return false;
    struct replay *replay = allocate(1, sizeof *replay);
    struct error error;
    plan_replay_from_incident(replay, incident, settings);
    bool read = build_and_parse_scenario(replay, 1, raft_as_logged(settings), scenario, &error);
    free(replay->anchors);
    free(replay);
    return read;
}

static const char *describe_match(const struct incident *incident, const struct likeness *likeness)
{
    if (!incident->leadership_count)
        return "Like the logs, the scenario has no leader.";
    if (likeness->alike < incident->leadership_count)
        return str("No seed elected the same leaders in the same terms. The closest seed matches "
                   "the first %u of %zu leaders.",
                   likeness->alike, incident->leadership_count);
    if (likeness->differs)
        return "The scenario elects the same leaders in the same terms, and then another leader "
               "that the logs do not show.";
    return str("The scenario elects the same leaders in the same terms. Its election times differ "
               "from the logs by %s in total.",
               short_span(likeness->apart_ns).text);
}

static bool is_any_member_leaderless(const struct incident *incident)
{
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (incident->end.member_states[i].activity == ACTIVITY_LEADERLESS)
            return incident->end.leading != LEADING_YES;
    return false;
}

bool prepare_replay_file(struct replay_file *file, const struct incident *incident,
                         const struct logged_settings *settings, struct advised_settings advised,
                         struct error *error)
{
    if (!incident->leadership_count && !is_any_member_leaderless(incident))
        return refuse(error, "--scenario: these logs show no leader and no member that lacks one, "
                             "so there is nothing to replay");
    struct replay *replay = allocate(1, sizeof *replay);
    struct likeness best = {.seed = 1};
    struct scenario logged = {0}, with_file = {0};
    bool file_differs = settings->file && settings->logged_keys.count;
    plan_replay_from_incident(replay, incident, settings);
    bool ok =
        find_best_match(replay, &best, error) &&
        build_and_parse_scenario(replay, best.seed, raft_as_logged(settings), &logged, error) &&
        (!file_differs ||
         build_and_parse_scenario(replay, best.seed, raft_following_file(settings, NULL),
                                  &with_file, error));
    if (ok) {
        struct text text = {0};
        const char *raft =
            settings->file ? raft_following_file(settings, file->path) : raft_as_logged(settings);
        file->objective = (struct incident_objective){.result = INCIDENT_NO_LEADER};
        if (incident->leadership_count)
            file->objective = find_incident_objective(&logged, file_differs ? &with_file : NULL,
                                                      advised, file->most_seeds);
        write_scenario(replay, best.seed, raft, &file->objective, &text);
        file->text = str_take(&text);
        file->match = str("%s%s%s", describe_match(incident, &best), unknown_cause_note(incident),
                          IF(file_differs, " That is with the logged settings, but the scenario "
                                           "follows the file."));
    }
    scenario_close(&logged);
    scenario_close(&with_file);
    free(replay->anchors);
    free(replay);
    return ok;
}
