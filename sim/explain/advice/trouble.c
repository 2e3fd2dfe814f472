/* Gathers the details that are needed to advise an operator on recovering from a lasting outage.
 * Handles a missing quorum, partitions that have no replica left to lead them, and partitions whose
 * leader lacks the followers to accept writes. A step that brings nodes back is simulated first. */
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/cluster/repair.h"
#include "sim/cluster/sets.h"
#include "sim/explain/advice/advice.h"
#include "sim/explain/cause.h"
#include "sim/explain/end_state.h"
#include "sim/explain/partitions.h"
#include "sim/explain/subject.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/outage.h"
#include "sim/study/needless/fault_effect.h"

/* Returns how many of the leader outages that were in progress at `at_ns` had not ended before
 * `by_ns`. */
static uint32_t count_outages(const struct run *run, uint32_t subjects, uint64_t at_ns,
                              uint64_t by_ns)
{
    uint32_t count = 0;
    for (struct outage one = {0}; outage_next(run->measures, subjects, &one);)
        count += one.from_ns <= at_ns && (one.ending == ENDED_NEVER || one.to_ns >= by_ns);
    return count;
}

/* Returns those of `nodes` that were down at `at_ns` because they had failed to register, and still
 * had their disks. */
static struct raft_set exited_brokers(const struct explain *explain, struct raft_set nodes,
                                      uint64_t at_ns)
{
    for (uint32_t id = 0; (id = raft_set_next(&nodes, id));) {
        const struct fault_query erased = {
            .during = timespan_at(at_ns), .node = id, .effects = EFFECT(ERASES_DISK)};
        const struct record *exit = exit_before(&explain->watch->events, id, at_ns);
        if (!exit || exit->detail != CRASH_UNREGISTERED || fault_find(explain->cluster, erased))
            raft_set_remove(&nodes, id);
    }
    return nodes;
}

/* Repeats the run, but applies the repair `extent` to `nodes` at `when.from_ns`.
 * Returns true if that safely ends an outage of `subjects` before `when.to_ns`. */
static bool repair_ends_outage(const struct explain *explain, const struct raft_set *nodes,
                               enum repair extent, uint32_t subjects, struct interval when)
{
    const struct run *original = explain->run;
    const struct scenario *scenario = original->scenario;
    const struct short_text at = duration_write(when.from_ns);
    struct scenario changed = {0};
    struct fix repair = {0};
    /* A run does not wait for the end of an outage that it expects. */
    fix_set(&repair, "expect={}");
    fix_set(&repair, "expected_harms=[]");
    fix_set(&repair, "duration=%s",
            duration_write(
                max_u64(scenario->duration_given ? scenario->duration_ns : original->duration_ns,
                        when.from_ns + 1))
                .text);
    fix_set(&repair, "timeline[%u]={\"at\": \"%s\", \"do\": \"heal\", \"node\": %s}",
            timeline_count(scenario), at.text, node_list_json(scenario, nodes));
    const struct raft_set exited = exited_brokers(explain, *nodes, when.from_ns);
    if (!set_empty(&exited)) /* no fault keeps them down, so "heal" does not start them */
        fix_set(&repair, "timeline[%u]={\"at\": \"%s\", \"do\": \"restart\", \"node\": %s}",
                timeline_count(scenario) + 1, at.text, node_list_json(scenario, &exited));
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        if (!explain->cluster->nodes[id]->incarnation ||
            (scenario->nodes[id].start != NODE_NEVER &&
             scenario->nodes[id].start_ns > when.from_ns))
            fix_set(&repair, "cluster.overrides%s.start=%s", path_key(scenario->nodes[id].name),
                    at.text);
    bool ends = apply_variant(&repair.variant, scenario, &changed);
    if (ends) {
        struct run *run = run_new();
        heal_limit_to(&changed.items[timeline_count(scenario)], extent);
        run_execute(run, &changed, original->seed, &(struct run_options){0});
        ends = run->simulated_ns > when.from_ns &&
               !harms_have(run->account.harms & ~original->account.harms, HARM_safety) &&
               count_outages(run, subjects, when.from_ns, when.to_ns) <
                   count_outages(original, subjects, when.from_ns, when.to_ns);
        run_free(run);
    }
    scenario_close(&changed);
    return ends;
}

/* Returns when to repair a problem that began at `since_ns`, and when the outage ended without that
 * repair. An outage that never ended is repaired after the scenario's last fault. */
static struct interval time_for_repair(const struct explain *explain, uint64_t since_ns)
{
    for (struct outage one = {0}; outage_next(explain->run->measures, OUTAGES_OF(LEADER), &one);)
        if (one.ending != ENDED_NEVER && one.to_ns > since_ns)
            return (struct interval){max_u64(since_ns, one.from_ns) + 1, one.to_ns};
    return (struct interval){max_u64(since_ns + 1, explain->run->duration_ns), NS_MAX};
}

static bool ends_without_leader(const struct explain *explain)
{
    return explain->page.episodes[explain->page.episode_count - 1].outcome == OUTCOME_OPEN;
}

/* Returns the Raft outage that the timeline is about, or else the longest. */
static uint32_t outage_to_explain(const struct explain *explain)
{
    uint32_t outage = main_outage_during(explain, part_to_explain(explain->run).time);
    return outage != NO_EPISODE ? outage
                                : main_outage_during(explain, (struct interval){0, NS_MAX});
}

/* Returns the quorum loss that needs an operator, or NULL. An outage that ended by itself within a
 * few timeouts needs none. */
static const struct no_quorum *lasting_quorum_loss(const struct explain *explain)
{
    enum { TIMEOUTS = 4 };
    const struct page *page = &explain->page;
    bool open = ends_without_leader(explain);
    uint32_t outage_index = open ? page->episode_count - 1 : outage_to_explain(explain);
    const struct no_quorum *missing = quorum_loss_explaining(explain, outage_index);
    /* An outage that lasts to the end of the run needs recovery steps, however short it is, unless
     * the missing voters are back by then. Outages caused by slow disks must pass the duration test
     * below instead, because a slow disk blocks a voter only intermittently. */
    if (open && !(missing && quorum_slowest_write_ns(explain, missing)))
        return current_quorum_loss(explain);
    uint64_t least_ns = TIMEOUTS * longest_timeout_ns(page->scenario);
    bool lasts = outage_duration_ns(page->report->run, &page->episodes[outage_index]) >= least_ns;
    return lasts && (open || quorum_missing_ns(explain, outage_index) * 2 >= least_ns) ? missing
                                                                                       : NULL;
}

/* Returns true if one fault cuts the node off from all other voters when the period without a
 * quorum begins. The node may still reach brokers, as it does if its zone is isolated. */
static bool is_isolated(const struct explain *explain, const struct no_quorum *missing, uint32_t id)
{
    const struct fault_query query = {.during = timespan_at(missing->since_ns)};
    for (const struct deed *fault = NULL; (fault = fault_next(explain->cluster, &query, fault));) {
        bool cuts_all =
            fault_has_effect(&explain->run->scenario->items[fault->item], EFFECT(CUTS_LINKS));
        for (uint32_t other = 0; (other = raft_set_next(&missing->members.voters, other));) {
            const struct fault_query link = {.from = id, .to = other, .both = true};
            cuts_all &= other == id || fault_matches(explain->cluster, fault, &link);
        }
        if (cuts_all)
            return true;
    }
    return false;
}

/* If no two voters reach each other, each is a largest group. Then the others must be reconnected
 * to a voter that no fault isolates. */
static struct no_quorum seen_from_healthy_voter(const struct explain *explain,
                                                struct no_quorum missing)
{
    for (uint32_t id = 0; raft_set_count(&missing.most) == 1 &&
                          is_isolated(explain, &missing, missing.hub) &&
                          (id = raft_set_next(&missing.running, id));)
        if (!is_isolated(explain, &missing, id)) {
            missing.most = (struct raft_set){0};
            raft_set_add(&missing.most, id);
            missing.hub = id;
        }
    return missing;
}

/* Advises the operator to fix the disks, if the worst outage was a leader that stayed in place
 * while disk writes hung on several voters. */
static void add_hung_disk_advice(const struct explain *explain, struct recovery_steps *advice)
{
    uint32_t outage_index = outage_to_explain(explain);
    const struct lost_leader *former = &explain->watch->lost_leaders[outage_index];
    if (!outage_index || !former->leads || raft_set_count(&former->hung) < 2 ||
        !repair_ends_outage(
            explain, &former->hung, REPAIR_ALL, OUTAGES_OF(LEADER),
            time_for_repair(explain, explain->page.episodes[outage_index].begin_ns)))
        return;
    steps_add(
        advice, RECOVERY_START, "disks",
        str("Fix the disks of %s, or replace these servers. An entry is committed only when a "
            "quorum has written it to disk.",
            names_text(explain, &former->hung)));
}

static struct raft_set running_nodes(const struct explain *explain, struct raft_set nodes)
{
    for (uint32_t id = raft_set_next(&nodes, 0); id; id = raft_set_next(&nodes, id))
        if (!explain->cluster->nodes[id]->running)
            raft_set_remove(&nodes, id);
    return nodes;
}

/* Removes from `nodes` the nodes that had lost their disks at `at_ns`, and returns them. */
static struct raft_set extract_erased_nodes(const struct explain *explain, uint64_t at_ns,
                                            struct raft_set *nodes)
{
    struct fault_query query = {.during = timespan_at(at_ns), .effects = EFFECT(ERASES_DISK)};
    struct raft_set erased = {{0}};
    while ((query.node = raft_set_next(nodes, query.node)))
        if (fault_find(explain->cluster, query) || (!explain->cluster->nodes[query.node]->running &&
                                                    has_lost_disk(explain->cluster, query.node)))
            raft_set_add(&erased, query.node);
    set_remove_all(nodes, &erased);
    return erased;
}

/* Returns true if no majority of the voters is up. Voters that are only cut off or paused, or that
 * failed to register, count as up, because they still have their data and may form a quorum again.
 */
static bool are_too_few_voters_up(const struct explain *explain, const struct no_quorum *missing)
{
    const struct raft_set *voters = &missing->members.voters;
    struct raft_set up = exited_brokers(explain, *voters, explain->run->simulated_ns);
    set_add_all(&up, &missing->up);
    return count_common(voters, &up) <= raft_set_count(voters) / 2;
}

/* Returns true if a leader is elected once `nodes` are back. Unless they only need to be started,
 * the repair covers the remaining voters too. */
static bool return_restores_leader(const struct explain *explain, const struct no_quorum *missing,
                                   struct raft_set nodes, enum repair extent)
{
    if (extent != REPAIR_START)
        set_add_all(&nodes, &missing->most);
    return repair_ends_outage(explain, &nodes, extent, OUTAGES_OF(LEADER),
                              time_for_repair(explain, missing->since_ns));
}

/* Reduces `absent`, whose return restores a leader, to one minimal choice that still does. */
static void choose_voters_to_return(const struct explain *explain, const struct no_quorum *missing,
                                    struct raft_set *absent, uint32_t fewest, enum repair extent)
{
    struct raft_set first = {0};
    for (uint32_t id = 0; raft_set_count(&first) < fewest && (id = raft_set_next(absent, id));)
        raft_set_add(&first, id);
    if (return_restores_leader(explain, missing, first, extent))
        *absent = first;
    for (uint32_t id = 0; raft_set_count(absent) > fewest && (id = raft_set_next(absent, id));) {
        raft_set_remove(absent, id);
        if (!return_restores_leader(explain, missing, *absent, extent))
            raft_set_add(absent, id);
    }
}

/* Returns how many of the `absent` voters must return, whichever they are, or 0 if even all of them
 * are not enough. Simulates every choice of the fewest that complete a quorum. If there are too
 * many choices, or not all of them work, reduces `absent` to one that does. */
static uint32_t count_voters_to_return(const struct explain *explain,
                                       const struct no_quorum *missing, struct raft_set *absent,
                                       enum repair extent)
{
    enum { CHOICES_MAX = 5 };
    uint32_t count = raft_set_count(absent);
    uint32_t fewest = missing->lacks_role ? 1
                                          : raft_set_count(&missing->members.voters) / 2 + 1 -
                                                raft_set_count(&missing->most);
    bool enough = fewest < count && count <= CHOICES_MAX;
    for (uint32_t choice = 0; enough && choice < 1U << count; choice++) {
        struct raft_set nodes = {0};
        for (uint32_t id = 0, bits = choice; (id = raft_set_next(absent, id)); bits >>= 1)
            if (bits & 1)
                raft_set_add(&nodes, id);
        enough = raft_set_count(&nodes) != fewest ||
                 return_restores_leader(explain, missing, nodes, extent);
    }
    if (enough)
        return fewest;
    if (fewest > count || !return_restores_leader(explain, missing, *absent, extent))
        return 0;
    if (fewest < count)
        choose_voters_to_return(explain, missing, absent, fewest, extent);
    return raft_set_count(absent);
}

/* Adds advice for an operator on regaining a quorum when voters are down, cut off or wiped. */
static void add_absent_voter_advice(const struct explain *explain, const struct no_quorum *missing,
                                    struct recovery_steps *advice)
{
    const struct scenario *scenario = explain->page.scenario;
    const char *system = system_of(scenario);
    const char *dash = system ? strrchr(system, '-') : NULL;
    struct raft_set absent = missing->members.voters;
    set_remove_all(&absent, &missing->most);
    const struct raft_set erased = extract_erased_nodes(explain, missing->from_ns, &absent);
    const struct raft_set back = running_nodes(explain, absent);
    uint32_t count = raft_set_count(&absent);
    bool is_over = !ends_without_leader(explain);
    struct trouble trouble = {
        .system = system,
        .version = dash ? dash + 1 : "",
        .is_simulated = true,
        .has_quorum = missing->lacks_role,
        .voters = raft_set_count(&missing->members.voters),
        .absence = !count_common(&absent, &missing->up)                ? ABSENT_DOWN
                   : count_common(&absent, &missing->running) == count ? ABSENT_CUT_OFF
                                                                       : ABSENT_MIXED,
        .erased = names_text(explain, &erased),
        .erased_count = raft_set_count(&erased),
        .stays_away = !is_over || !set_empty(&erased) || raft_set_count(&back) < count,
        .majority = is_over                                                   ? MAJORITY_UNKNOWN
                    : are_too_few_voters_up(explain, missing) && missing->hub ? MAJORITY_LOST
                                                                              : MAJORITY_MISSING};
    const struct raft_set exited = exited_brokers(explain, absent, explain->run->simulated_ns);
    trouble.stays_away &= trouble.erased_count || raft_set_count(&exited) < count;
    const enum repair least = trouble.absence == ABSENT_DOWN      ? REPAIR_START
                              : trouble.absence == ABSENT_CUT_OFF ? REPAIR_RECONNECT
                                                                  : REPAIR_ALL;
    for (enum repair extent = least; extent <= REPAIR_ALL && !trouble.enough; extent++) {
        trouble.enough = count_voters_to_return(explain, missing, &absent, extent);
        trouble.needs_repair = extent > least && extent == REPAIR_ALL;
        if (trouble.enough && extent > least && extent == REPAIR_RECONNECT)
            trouble.absence = ABSENT_DOWN_AND_CUT_OFF;
    }
    trouble.absent = names_text(explain, &absent);
    trouble.absent_count = raft_set_count(&absent);
    add_cluster_recovery_steps(advice, &trouble);
}

/* Adds advice for an operator on recovering from hung disks or a lasting quorum loss. */
static void add_quorum_recovery_advice(const struct explain *explain, struct recovery_steps *advice)
{
    const struct no_quorum *missing = lasting_quorum_loss(explain);
    add_hung_disk_advice(explain, advice);
    if (!missing)
        return;
    const struct no_quorum view = seen_from_healthy_voter(explain, *missing);
    if (quorum_slowest_write_ns(explain, missing))
        steps_add(
            advice, RECOVERY_START, "disks",
            "Disk writes must finish within the election timeout. Use faster disks, or reduce "
            "the load on them (not simulated).");
    else if (is_membership_unsettled(missing))
        steps_add(advice, RECOVERY_START, "return",
                  "Until the membership change is complete, a majority of both the old and the new "
                  "voters must be up and able to reach each other (not simulated).");
    else
        add_absent_voter_advice(explain, &view, advice);
}

/* ---- partitions ---- */

static const char *partitions_text(const struct explain *explain, uint32_t first, uint32_t count)
{
    return JOIN(" and ", partition_name_of(explain, first),
                count > 1 ? str_counted(count - 1, "other partition") : "");
}

/* The partitions that are leaderless at the end of the run, because every replica that may lead
 * them is down or cannot reach the controller. */
struct offline {
    uint32_t count, first;
    /* the first offline partition that has a replica in `others`, or NO_PARTITION */
    uint32_t first_with_others;
    struct raft_set eligible; /* replicas that may become leader, but are unavailable */
    struct raft_set others;   /* replicas that may not become leader */
    bool unclean;             /* all their topics allow unclean elections */
};
#define NO_PARTITION UINT32_MAX

/* If no eligible replica can take over the partition, counts it in `offline`, and merges in its
 * replicas and its unclean election setting. */
static void count_partition_if_offline(const struct explain *explain,
                                       const struct partition_episode *failover,
                                       struct offline *offline)
{
    const struct metadata_layout *layout = &explain->page.scenario->layout;
    uint32_t partition = failover->partition;
    const struct isr_change *last = isr_at(explain->watch->brokers.isr, partition, NS_MAX);
    if (!last)
        return;
    uint16_t may = last->isr | last->elr;
    may = may ? may : metadata_bit(layout, partition, failover->lost);
    struct raft_set eligible = replicas_of(explain, partition, may);
    struct raft_set running = running_nodes(explain, eligible);
    struct raft_set others =
        replicas_of(explain, partition, (uint16_t)(metadata_all(layout, partition) & ~may));
    /* A running eligible replica will soon become the leader, so the partition is not offline. The
     * exception: the metadata names no leader (last->agreed is 0), and a fault blocks that
     * replica's heartbeats to the controller. */
    for (uint32_t id = raft_set_next(&running, 0); id; id = raft_set_next(&running, id))
        if (last->agreed || !heartbeats_are_blocked(explain, id))
            return;
    if (!offline->count++)
        offline->first = partition;
    if (offline->first_with_others == NO_PARTITION && !set_empty(&others))
        offline->first_with_others = partition;
    set_add_all(&offline->eligible, &eligible);
    set_add_all(&offline->others, &others);
    offline->unclean &= metadata_topic(layout, partition)->unclean;
}

static struct offline find_offline_partitions(const struct explain *explain)
{
    const struct partition_episode *failovers;
    struct offline offline = {.first_with_others = NO_PARTITION, .unclean = true};
    uint32_t count =
        has_controller(explain->run) ? measures_partitions(explain->run->measures, &failovers) : 0;
    for (uint32_t i = 0; i < count; i++)
        if (failovers[i].outcome == PARTITION_OPEN && failovers[i].lost)
            count_partition_if_offline(explain, &failovers[i], &offline);
    return offline;
}

/* Returns true if an offline partition gets a leader once these replicas are back. The voters are
 * repaired too, because the steps for the quorum come first. */
static bool return_restores_partition(const struct explain *explain, struct raft_set replicas,
                                      enum repair extent)
{
    uint64_t end_ns = explain->run->duration_ns;
    struct raft_set voters = explain->cluster->members.voters;
    extract_erased_nodes(explain, end_ns, &voters);
    if (!current_quorum_loss(explain))
        voters = running_nodes(explain, voters);
    set_add_all(&replicas, &voters);
    return repair_ends_outage(explain, &replicas, extent, OUTAGES_OF(PARTITION),
                              (struct interval){end_ns, NS_MAX});
}

static void add_exited_brokers_step(const struct explain *explain, const struct raft_set *exited,
                                    bool needs_repair, struct recovery_steps *advice)
{
    steps_add(
        advice, RECOVERY_START, "start",
        str("%s %s again. A broker that exited because it could not register still has its data.",
            needs_repair ? "Repair the links and disks, then start" : "Start",
            names_text(explain, exited)));
}

/* Adds advice for an operator on getting leaders for the offline partitions. */
static void add_offline_partition_advice(const struct explain *explain, struct offline offline,
                                         struct recovery_steps *advice)
{
    const struct scenario *scenario = explain->page.scenario;
    struct raft_set erased =
        extract_erased_nodes(explain, explain->run->simulated_ns, &offline.eligible);
    const struct raft_set erased_others =
        extract_erased_nodes(explain, explain->run->simulated_ns, &offline.others);
    set_add_all(&erased, &erased_others);
    const struct raft_set in_sync_running = running_nodes(explain, offline.eligible);
    const struct raft_set others_running = running_nodes(explain, offline.others);
    struct offline_partitions evidence = {
        .names = partitions_text(explain, offline.first, offline.count),
        .in_sync = names_text(explain, &offline.eligible),
        .others = names_text(explain, &offline.others),
        .erased = set_empty(&erased) ? NULL : names_text(explain, &erased),
        .in_sync_count = raft_set_count(&offline.eligible),
        .other_count = raft_set_count(&offline.others),
        .in_sync_run = !set_empty(&in_sync_running),
        .others_run = !set_empty(&others_running),
        .allows_unclean = offline.unclean};
    for (const struct record *one = NULL;
         (one = next_event(&explain->watch->events, KINDS(RECORD_CACHE_LOST),
                           (struct interval){0, NS_MAX}, one));)
        evidence.lost_cache |= raft_set_has(&offline.eligible, one->node);
    if (evidence.other_count && scenario->elector == &elector_kraft) {
        uint32_t topic = scenario->layout.topic_of[offline.first_with_others];
        evidence.topic = scenario->topic_names[topic];
        evidence.partition = offline.first_with_others - scenario->layout.topics[topic].first;
    }
    if (evidence.in_sync_count &&
        (evidence.in_sync_run ||
         !return_restores_partition(explain, offline.eligible, REPAIR_START))) {
        evidence.unconfirmed = !return_restores_partition(explain, offline.eligible, REPAIR_ALL);
        evidence.needs_repair = !evidence.in_sync_run;
    }
    const struct raft_set exited =
        exited_brokers(explain, scenario->brokers, explain->run->simulated_ns);
    if (evidence.in_sync_count && !evidence.unconfirmed && set_empty(&erased) &&
        count_common(&offline.eligible, &exited) == evidence.in_sync_count)
        add_exited_brokers_step(explain, &exited, evidence.needs_repair, advice);
    else
        add_partition_recovery_steps(advice, &evidence);
}

/* The partitions that end the run with a leader, but without the followers to accept writes. */
struct starved {
    uint32_t count, first;
    uint32_t subjects; /* of their outages */
    struct raft_set leaders, followers;
};

static bool is_coordinator_of_group(const struct scenario *scenario, uint32_t partition)
{
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].group && scenario->clients[i].coordinator_partition == partition)
            return true;
    return false;
}

static struct starved find_starved_partitions(const struct explain *explain)
{
    const struct scenario *scenario = explain->page.scenario;
    struct starved starved = {0};
    for (struct outage one = {0};
         outage_next(explain->run->measures, OUTAGES_OF(WRITES) | OUTAGES_OF(COORDINATOR), &one);) {
        const struct isr_change *last = isr_at(explain->watch->brokers.isr, one.who.number, NS_MAX);
        if (one.ending != ENDED_NEVER || (!one.gap->waits && one.gap->alone_ns == NS_MAX) ||
            outage_length_ns(&one) < LONG_WAIT_NS || !last || !last->agreed ||
            (one.subject == OUTAGE_OF_COORDINATOR &&
             !is_coordinator_of_group(scenario, one.who.number)))
            continue;
        struct raft_set followers = replicas_of(explain, one.who.number, last->replicas);
        raft_set_remove(&followers, last->agreed);
        if (!starved.count++)
            starved.first = one.who.number;
        starved.subjects |= 1U << one.subject;
        raft_set_add(&starved.leaders, last->agreed);
        set_add_all(&starved.followers, &followers);
    }
    return starved;
}

/* Returns the smallest step that gets writes accepted again in a rerun. */
static const char *step_for_starved_partitions(const struct explain *explain,
                                               const struct starved *starved)
{
    const struct interval when = {explain->run->duration_ns, NS_MAX};
    const struct raft_set running = running_nodes(explain, starved->followers);
    struct raft_set down = starved->followers, all = starved->followers;
    set_remove_all(&down, &running);
    const struct raft_set erased = extract_erased_nodes(explain, explain->run->simulated_ns, &down);
    set_add_all(&all, &starved->leaders);
    set_remove_all(&all, &erased);
    if (!set_empty(&down) &&
        repair_ends_outage(explain, &down, REPAIR_START, starved->subjects, when))
        return str("Start %s again.", names_text(explain, &down));
    const char *start = IF(!set_empty(&down), ", and start %s again", names_text(explain, &down));
    if (repair_ends_outage(explain, &all, REPAIR_RECONNECT, starved->subjects, when))
        return str("Repair the links of %s%s.", names_text(explain, &all), start);
    if (repair_ends_outage(explain, &all, REPAIR_ALL, starved->subjects, when))
        return str("End the faults on %s%s.", names_text(explain, &all), start);
    return "Move the missing replicas to working brokers (not simulated).";
}

struct recovery_steps list_recovery_steps(const struct explain *explain)
{
    struct recovery_steps steps = {0};
    if (run_shows_library_bug(explain->run) || explain->run->end == RUN_MISSED_TARGET)
        return steps;
    const struct offline offline = find_offline_partitions(explain);
    const struct starved starved = find_starved_partitions(explain);
    steps.is_hindsight = !offline.count && !starved.count && !ends_without_leader(explain);
    /* Steps for a past quorum loss would read as steps for the partitions that are down now. */
    if (ends_without_leader(explain) || steps.is_hindsight)
        add_quorum_recovery_advice(explain, &steps);
    if (offline.count) {
        steps.title = "HOW TO GET LEADERS AGAIN";
        add_offline_partition_advice(explain, offline, &steps);
    } else if (ends_without_leader(explain)) {
        steps.title = "HOW TO GET A QUORUM AGAIN";
    } else if (starved.count) {
        steps.title = "HOW TO GET WRITES ACCEPTED AGAIN";
        steps_add(&steps, RECOVERY_START, "replicas",
                  str("%s %s a leader, but too few followers to accept writes. %s",
                      partitions_text(explain, starved.first, starved.count),
                      starved.count > 1 ? "have" : "has",
                      step_for_starved_partitions(explain, &starved)));
    } else {
        steps.title = "HOW TO GET THE QUORUM BACK SOONER NEXT TIME";
    }
    return steps;
}
