#include "sim/live/servers/possible.h"

#include "sim/scenario/append_limit.h"
#include "sim/scenario/bind.h"

struct node_options server_preset_options(const struct server *server)
{
    const struct preset *preset = preset_find(server->preset);
    must(preset != NULL);
    return preset_options(preset);
}

uint64_t preset_dead_after_ns(const struct scenario *scenario)
{
    return scenario->preset ? preset_options(preset_find(scenario->preset)).host.dead_after_ns : 0;
}

/* Sets the options that cannot affect this scenario to the server's values, which are in `own`. */
static void reset_unused_options(const struct scenario *scenario, const struct node_options *own,
                                 struct node_options *options)
{
#define DROP(member) (options->member = own->member)
    bool syncs_wait = distribution_high(&scenario->fsync) > 0 || scenario->delays_writes;
    if (!scenario->any_reads)
        DROP(raft.read), DROP(raft.read_lease_ns);
    if (!options->raft.pre_vote)
        DROP(raft.pre_vote_ignores_log);
    if (!syncs_wait)
        DROP(raft.async_storage), DROP(raft.self_vote_durable), DROP(raft.leader_writes_first),
            DROP(host.boltdb), DROP(host.batch_interval_ns), DROP(host.apply_syncs),
            DROP(host.applies_between_writes);
    if (!syncs_wait || scenario->fsync_blocks_given)
        DROP(host.sync_blocks);
    if (!syncs_wait && !scenario_has_action_with_effect(scenario, EFFECT(PAUSES)))
        DROP(burst);
    if (!scenario_has_action_with_effect(scenario, EFFECT(SHUTS_DOWN)))
        DROP(host.hands_over), DROP(host.leaves);
    if (!scenario_has_action_with_effect(scenario, EFFECT(SHUTS_DOWN)) || !options->host.hands_over)
        DROP(host.hands_to_oldest), DROP(host.closes_clients);
    if (!scenario_has_action_with_effect(scenario, EFFECT(KILLS) | EFFECT(SHUTS_DOWN)))
        DROP(host.restart_factor);
    if (!scenario_has_action_with_effect(scenario, EFFECT(REMOVES_MEMBER) | EFFECT(ADDS_MEMBER)))
        DROP(raft.step_down_on_removal), DROP(raft.step_down_given), DROP(raft.unchecked_changes),
            DROP(host.exits), DROP(host.exit_ns);
    if (scenario->client_count == 0)
        DROP(host.refuses), DROP(host.request_ns), DROP(host.takeover_ns), DROP(host.proxies),
            DROP(host.awaits_proxied);
    if (scenario->node_count > 1)
        return;
    DROP(raft.check_quorum), DROP(raft.sticky), DROP(raft.refuse_until_timeout);
    DROP(raft.candidates_refuse), DROP(raft.inflight_max), DROP(raft.entries_max);
    DROP(raft.inflight_entries_max), DROP(host.blocking_sends);
#undef DROP
}

struct node_options requested_options(const struct server *server, const struct scenario *scenario,
                                      struct node_options options)
{
    struct snapshot_options *snapshot = &options.host.snapshot, preset = {0}, own = {0};
    if (options.raft.entries_max == append_entries_max(scenario))
        options.raft.entries_max = 0;
    if (scenario->preset)
        preset = preset_options(preset_find(scenario->preset)).host.snapshot;
    if (*server->preset) {
        const struct node_options usual = server_preset_options(server);
        own = usual.host.snapshot;
        reset_unused_options(scenario, &usual, &options);
    }
    if (snapshot->every == preset.every)
        snapshot->every = own.every;
    if (snapshot->keep == preset.keep)
        snapshot->keep = own.keep;
    if (snapshot->interval_ns == preset.interval_ns)
        snapshot->interval_ns = own.interval_ns;
    /* If remove_dead_after is off or comes from the scenario's preset, copy the value of the
     * server's preset, so that the option is not refused as a mismatch. No live server removes dead
     * members, so live_add_required_overrides turns a preset's value off if the run may last that
     * long. */
    if (!options.host.dead_after_ns || options.host.dead_after_ns == preset_dead_after_ns(scenario))
        options.host.dead_after_ns =
            *server->preset ? server_preset_options(server).host.dead_after_ns : 0;
    return options;
}

const char *first_differing_option(const struct node_options *a, const struct node_options *b)
{
#define DIFFERS(member) (a->member != b->member)
    bool ticks = a->raft.tick_ns > 0;
    const struct {
        const char *key;
        bool differs;
    } options[] = {
        {"flavor", DIFFERS(raft.flavor)},
        {ticks ? "tick" : "election_timeout", DIFFERS(raft.tick_ns)},
        {ticks ? "election_ticks" : "election_timeout", DIFFERS(raft.election_base)},
        {ticks ? "min_election_ticks" : "election_timeout", DIFFERS(raft.election_min)},
        {ticks ? "max_election_ticks" : "election_timeout", DIFFERS(raft.election_max)},
        {ticks ? "heartbeat_ticks" : "heartbeat", DIFFERS(raft.heartbeat)},
        {"candidate_timeout", DIFFERS(raft.candidate_min) || DIFFERS(raft.candidate_max)},
        {"vote_timeout", DIFFERS(raft.vote_timeout_ns.max)},
        {"newer_log_timeout", DIFFERS(raft.newer_log_timeout_ns.max)},
        {"election_timer", DIFFERS(raft.election_timer)},
        {"timeout_grain", DIFFERS(raft.grain)},
        {"backoff", DIFFERS(raft.backoff)},
        {"pre_vote", DIFFERS(raft.pre_vote)},
        {"term_restarts_timer", DIFFERS(raft.term_restarts_timer)},
        {"pre_vote_ignores_log", DIFFERS(raft.pre_vote_ignores_log)},
        {"protocol", DIFFERS(raft.protocol)},
        {"check_quorum", DIFFERS(raft.check_quorum)},
        {"quorum_timeout", DIFFERS(raft.quorum_timeout)},
        {"sticky", DIFFERS(raft.sticky)},
        {"refuse_until_timeout", DIFFERS(raft.refuse_until_timeout)},
        {"never_lead_fallback", DIFFERS(raft.fallback)},
        {"stale_log_waits", DIFFERS(raft.stale_log_waits)},
        {"candidates_refuse", DIFFERS(raft.candidates_refuse)},
        {"votes_for_own_leader", DIFFERS(raft.votes_for_own_leader)},
        {"separate_heartbeats", DIFFERS(raft.separate_heartbeats)},
        {"restart_timeout_factor", DIFFERS(host.restart_factor)},
        {"log_store", DIFFERS(host.boltdb)},
        {"apply_syncs", DIFFERS(host.apply_syncs)},
        {"applies_between_writes", DIFFERS(host.applies_between_writes)},
        {"batch_interval", DIFFERS(host.batch_interval_ns)},
        {"hand_over_to", DIFFERS(host.hands_to_oldest)},
        {"hand_over_after", DIFFERS(host.parting_ns)},
        {"stop_refuses_clients", DIFFERS(host.closes_clients)},
        {"new_leader_waits", DIFFERS(host.takeover_ns)},
        {"priority", DIFFERS(raft.priority)},
        {"step_down_on_removal", raft_steps_down(&a->raft) != raft_steps_down(&b->raft)},
        {"unchecked_changes", DIFFERS(raft.unchecked_changes)},
        {"exit_on_removal", DIFFERS(host.exits) || DIFFERS(host.exit_ns)},
        {"read", DIFFERS(raft.read)},
        {"read_lease", DIFFERS(raft.read_lease_ns)},
        {"async_storage", DIFFERS(raft.async_storage)},
        {"self_vote", DIFFERS(raft.self_vote_durable)},
        {"leader_writes_first", DIFFERS(raft.leader_writes_first)},
        {"max_inflight", DIFFERS(raft.inflight_max)},
        {"max_inflight_entries", DIFFERS(raft.inflight_entries_max)},
        {"blocking_sends", DIFFERS(host.blocking_sends)},
        {"max_entries", DIFFERS(raft.entries_max)},
        {"missed_ticks", DIFFERS(burst)},
        {"sync_blocks", DIFFERS(host.sync_blocks)},
        {"skip_first_ticks", DIFFERS(host.skip_first_ticks)},
        {"peer_backoff", DIFFERS(host.retry_min_ns) || DIFFERS(host.retry_max_ns)},
        {"stop_hands_over", DIFFERS(host.hands_over)},
        {"stop_leaves", DIFFERS(host.leaves)},
        {"remove_dead_after", DIFFERS(host.dead_after_ns)},
        {"target_voters", DIFFERS(host.target_voters)},
        {"followers", DIFFERS(host.refuses) || DIFFERS(host.proxies)},
        {"new_leader_drains", DIFFERS(host.awaits_proxied)},
        {"lock_retry", DIFFERS(host.lock_retry_ns)},
        {"request_timeout", DIFFERS(host.request_ns)},
        {"snapshot", DIFFERS(host.snapshot.every) || DIFFERS(host.snapshot.keep) ||
                         DIFFERS(host.snapshot.interval_ns) || DIFFERS(host.snapshot.hold_ns) ||
                         DIFFERS(host.snapshot.sync_ns)},
    };
#undef DIFFERS
    for (size_t i = 0; i < countof(options); i++)
        if (options[i].differs)
            return options[i].key;
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if ((a->host.faults ^ b->host.faults) >> fault & 1)
            return host_fault_key(fault);
    return NULL;
}

bool refuse_unsupported_option(const struct server *server, const char *key, const char *settable,
                               struct error *error)
{
    return refuse(error,
                  "%s %s does not support this value of \"%s\". Starting from preset %s, you can "
                  "change only %s",
                  server->system->name, server->version, key, server->preset, settable);
}
