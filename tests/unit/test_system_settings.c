/* Tests the mapping between raftsim's Raft options and the settings of real systems, in both
 * directions. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/bind.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/system_settings.h"
#include "tests/unit/unit.h"

static struct raft_options raft_options_of_preset(const char *preset)
{
    return preset_options(preset_find(preset)).raft;
}

TEST(every_preset_declares_the_settings_that_its_users_can_change)
{
    for (size_t i = 0; i < preset_count(); i++)
        ck_assert_msg(system_settings_are_known(preset_at(i)->name),
                      "%s: add what its users can set to its file in sim/scenario/systems",
                      preset_at(i)->name);
}

TEST(timers_have_the_names_that_a_system_gives_them)
{
    static const struct {
        const char *preset, *names;
        struct raft_options timers;
    } rows[] = {
        {"etcd-3.5",
         "heartbeat-interval = 15 ms, election-timeout = 150 ms",
         {.tick_ns = 15 * NS_PER_MS, .election_base = 10, .election_min = 10, .heartbeat = 1}},
        {"tikv",
         "raft-base-tick-interval = 30 ms, raft-heartbeat-ticks = 2, raft-election-timeout-ticks = "
         "20, raft-store-max-leader-lease = 570 ms",
         {.tick_ns = 30 * NS_PER_MS,
          .election_base = 20,
          .election_min = 20,
          .election_max = 39,
          .heartbeat = 2}},
        {"ratis",
         "raft.server.rpc.timeout.min = 200 ms, raft.server.rpc.timeout.max = 400 ms",
         {.election_min = 200 * NS_PER_MS,
          .election_max = 400 * NS_PER_MS,
          .heartbeat = NS_PER_MS}},
        {"etcd-3.5", "", {.election_min = 200 * NS_PER_MS, .heartbeat = NS_PER_MS}},
        {"nats", "", {.election_min = 200 * NS_PER_MS, .heartbeat = NS_PER_MS}},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct text names = {0};
        text_add(&names, "%s", system_describe_raft_changes(rows[i].preset, NULL, &rows[i].timers));
        ck_assert_str_eq(text_of(&names), rows[i].names);
        text_close(&names);
    }
}

/* Each row changes the options of a preset. `names` holds the settings that make this change in the
 * real system, or NULL if the system has no such setting. */
static const struct {
    const char *preset, *names;
    uint64_t times, of; /* scales the election timeout by times / of; 0 leaves it unchanged */
    bool check_quorum, pre_vote;
} changes[] = {
    {"etcd-3.5", "election-timeout = 2000 ms", 2, 1, true, true},
    {"etcd-3.5", "election-timeout = 50000 ms", 100, 1, true, true}, /* etcd's maximum is 50 s */
    /* PD refuses a timeout of 3 ticks, so the tick is halved and the timeout stays at 6 ticks. */
    {"pd", "tick-interval = 250 ms, election-interval = 1500 ms", 1, 2, true, true},
    {"tikv", "raft-election-timeout-ticks = 5, raft-store-max-leader-lease = 4000 ms", 1, 2, true,
     true},
    {"tikv", "raft-election-timeout-ticks = 200, peer-stale-state-check-interval = 400000 ms", 20,
     1, true, true},
    {"kubespray", "etcd_election_timeout = 10000 ms", 2, 1, true, true},
    {"openshift", "controlPlaneHardwareSpeed = Slower", 2, 1, true, true},
    {"openshift", NULL, 1, 2, true, true},
    {"openshift", NULL, 0, 0, true, false}, /* the OpenShift operator controls etcd's flags */
    {"vault", "performance_multiplier = 20", 4, 1, false, true},
    {"rabbitmq-silent", NULL, 1, 2, false, true},
    {"nacos", NULL, 1, 2, true, true}, /* Nacos raises any lower timeout to 5 s */
    {"rabbitmq-silent", "raft.adaptive_failure_detector.poll_interval = 10000 ms", 2, 1, false,
     true},
    {"etcd-3.4", "pre-vote = true", 0, 0, true, true},
    {"etcd-3.5", NULL, 0, 0, false, true},
    {"hashicorp",
     "HeartbeatTimeout = 500 ms, ElectionTimeout = 500 ms, LeaderLeaseTimeout = 250 ms", 1, 2,
     false, true},
    {"hashicorp", "PreVoteDisabled = true", 0, 0, false, false},
    {"hashicorp", NULL, 0, 0, true, true},
    {"consul", "raft_multiplier = 10", 2, 1, false, true},
    {"consul", "raft_multiplier = 2", 1, 2, false, true}, /* 2.5 is rounded down */
    {"consul", NULL, 0, 0, false, false},
    {"kudu", "leader_failure_max_missed_heartbeat_periods = 6", 2, 1, false, true},
    {"nats", NULL, 0, 0, true, false},
    {"raft-rs", "check_quorum = true", 0, 0, true, false},
    {"paper", "", 0, 0, true, true},
};

TEST(a_change_is_offered_only_if_the_system_has_a_setting_for_it)
{
    for (size_t i = 0; i < countof(changes); i++) {
        struct raft_options from = raft_options_of_preset(changes[i].preset), to = from;
        struct text names = {0};
        to.check_quorum = changes[i].check_quorum;
        to.pre_vote = changes[i].pre_vote;
        bool can =
            !changes[i].times ||
            system_scale_election_timeouts(changes[i].preset, &to, changes[i].times, changes[i].of);
        can = can && system_can_change_raft_options(changes[i].preset, &from, &to);
        text_add(&names, "%s", system_describe_raft_changes(changes[i].preset, &from, &to));
        ck_assert_msg(can == (changes[i].names != NULL), "%s, row %zu", changes[i].preset, i);
        if (can)
            ck_assert_str_eq(text_of(&names), changes[i].names);
        text_close(&names);
    }
}

TEST(changing_back_to_a_presets_default_is_always_possible)
{
    struct raft_options was = raft_options_of_preset("consul"), older = was;
    older.pre_vote = false;
    ck_assert(system_can_change_raft_options("consul", &older, &was));
    ck_assert(!system_can_change_raft_options("consul", &was, &older));
}

TEST(a_setting_is_not_advised_for_a_version_on_which_it_was_not_verified)
{
    struct raft_options from = raft_options_of_preset("cockroachdb-22.2"), to = from;
    to.tick_ns /= 2;
    ck_assert(!system_can_change_raft_options("cockroachdb-22.2", &from, &to));
    from = to = raft_options_of_preset("cockroachdb-23.1");
    to.tick_ns /= 2;
    ck_assert(system_can_change_raft_options("cockroachdb-23.1", &from, &to));
}

/* Applies a real system's settings to its preset. `words` has the form "name=value, name=value", or
 * "name = 5 ms" as raftsim prints it. Returns false if the system refuses them. */
static bool apply_settings(const char *preset, const char *words, struct system_setup *setup,
                           struct error *error)
{
    struct system_value values[SYSTEM_SETTINGS_MAX] = {0};
    for (const char *at = words; *at; at += strspn(at, ", ")) {
        size_t size = strcspn(at, ","), name = size, i = 0;
        char value[32];
        while (at[name] != '=')
            name--;
        ck_assert_int_eq(sscanf(at + name + 1, " %31[^,]", value), 1);
        const char *start = strncmp(at, "--etcd-arg=", 11) == 0 ? at + 11 : at;
        while (!system_setting_matches(preset, i, start, (size_t)(at + name - start)))
            ck_assert_msg(++i < system_setting_count(), "%s has no %s", preset, at);
        bool ms = strstr(value, " ms");
        value[strcspn(value, " ")] = '\0';
        ck_assert_msg(system_value_parse(i, value, &values[i]), "%s: %s", preset, at);
        if (ms)
            values[i] = (struct system_value){.given = GIVEN, .number = strtod(value, NULL)};
        at += size;
    }
    return system_resolve_settings(preset, values, setup, error);
}

TEST(an_invalid_setting_is_refused_with_the_rule_that_it_breaks)
{
    static const struct {
        const char *preset, *words, *blamed, *why;
    } rows[] = {
        {"k3s", "election-timeout=2499", "--etcd-arg=election-timeout",
         "at least 5 heartbeat intervals"},
        {"rke2", "heartbeat-interval=1001", "--etcd-arg=heartbeat-interval",
         "5 heartbeat intervals"},
        {"kubespray", "election-timeout=1000", "election-timeout",
         "at least 5 heartbeat intervals"},
        {"kubespray", "election-timeout=6000, etcd_election_timeout=7000", "election-timeout",
         "are the same setting"},
        {"openshift", "ETCD_ELECTION_TIMEOUT=400", "election-timeout",
         "at least 5 heartbeat intervals"},
        {"pd", "election-interval=2s", "election-interval", "at least 5 heartbeat intervals"},
        {"pd", "election-interval=51s", "election-interval", "to 50000 ms"},
        {"pd", "election-interval=3000", "election-interval", "needs a unit"},
        {"etcd-3.5", "election-timeout=5s", "election-timeout", "write 5000"},
        {"etcd-3.5", "heartbeat-interval=0", "heartbeat-interval", "from 1"},
        {"swarm", "swarm-raft-heartbeat-tick=10", "swarm-raft-heartbeat-tick",
         "than the heartbeat interval"},
        {"tikv", "raft-election-timeout-ticks=9", "raft-election-timeout-ticks", "lease"},
        {"tikv", "raft-store-max-leader-lease=9001ms", "raft-store-max-leader-lease", "lease"},
        {"tikv", "raft-min-election-timeout-ticks=9", "raft-min-election-timeout-ticks",
         "at least the election timeout"},
        {"tikv", "raft-min-election-timeout-ticks=20", "raft-min-election-timeout-ticks",
         "above the minimum election timeout"},
        {"tikv", "raft-election-timeout-ticks=151", "raft-election-timeout-ticks", "peer-stale"},
        {"rqlite", "raft-timeout=2s", "-raft-timeout", "-raft-election-timeout must be"},
        {"rqlite", "raft-heartbeat-timeout=499ms", "-raft-heartbeat-timeout", "lease"},
        {"hashicorp", "LeaderLeaseTimeout=1001ms", "LeaderLeaseTimeout", "lease"},
        {"consul", "raft_multiplier=0", "raft_multiplier", "from 1 to 10"},
        {"vault", "performance_multiplier=0", "performance_multiplier", "from 1"},
        {"vault", "performance_multiplier=99999999999", "performance_multiplier", "from 1 to"},
        {"openraft", "election_timeout_min=300", "election_timeout_min", "above the minimum"},
        {"ratis", "raft.server.rpc.timeout.min=1s", "raft.server.rpc.timeout.min", "timeout.max"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct system_setup setup;
        struct error error = {0};
        ck_assert_msg(!apply_settings(rows[i].preset, rows[i].words, &setup, &error), "row %zu", i);
        ck_assert_msg(strstr(error.text, rows[i].why), "row %zu: %s", i, error.text);
        ck_assert_str_eq(system_setting_name(rows[i].preset, setup.blamed), rows[i].blamed);
    }
}

TEST(valid_system_settings_are_converted_to_the_matching_raft_options)
{
    static const struct {
        const char *preset, *words, *option;
    } rows[] = {
        {"k3s", "election-timeout=2500", "election_ticks=5"},
        {"kubespray", "election-timeout=10000", "election_ticks=40"},
        {"etcd-3.5", "initial-election-tick-advance=false", "skip_first_ticks=false"},
        {"openshift", "controlPlaneHardwareSpeed=Slower", "tick=\"500ms\" election_ticks=5"},
        {"openshift-slower", "controlPlaneHardwareSpeed=Standard", "\"100ms\" election_ticks=10"},
        {"pd", "election-interval=0s", "election_ticks=6"},
        {"swarm", "swarm-raft-election-tick=0", "election_ticks=10"},
        {"tikv", "raft-max-election-timeout-ticks=0", "election_ticks=10 heartbeat_ticks"},
        {"tikv", "raft-election-timeout-ticks=20, raft-min-election-timeout-ticks=0",
         "election_ticks=20 heartbeat_ticks"},
        {"tikv", "raft-min-election-timeout-ticks=30, raft-max-election-timeout-ticks=40",
         "election_ticks=10 min_election_ticks=30 max_election_ticks=40"},
        {"tikv", "raft-base-tick-interval=20ms, raft-store-max-leader-lease=180ms",
         "tick=\"20ms\" election_ticks=10 heartbeat_ticks"},
        {"hashicorp", "CommitTimeout=80ms", "heartbeat=\"120ms\""},
        {"hashicorp", "CommitTimeout=30s", "heartbeat=\"150ms\""},
        {"hashicorp", "HeartbeatTimeout=40ms, LeaderLeaseTimeout=40ms", "heartbeat=\"6ms\""},
        {"rqlite", "raft-commit-timeout=1s", "heartbeat=\"150ms\""},
        {"kraft-4.0", "controller.quorum.fetch.timeout.ms=300", "quorum_timeout=\"450ms\""},
        {"rqlite", "raft-leader-lease-timeout=0s", "quorum_timeout=\"500ms\""},
        {"rqlite", "raft-timeout=4s, raft-election-timeout=4s",
         "election_timeout=[\"4s\", \"8s\"]"},
        {"rqlite", "raft-shutdown-stepdown=false", "stop_hands_over=false"},
        {"rqlite", "raft-reap-node-timeout=2h", "remove_dead_after=\"7200s\""},
        {"consul", "leave_on_terminate=true, cleanup_dead_servers=true, min_quorum=3",
         "stop_hands_over=true stop_leaves=true remove_dead_after=\"5s\" min_voters=3"},
        {"nomad", "cleanup_dead_servers=false", "remove_dead_after=\"0s\""},
        {"nomad", "raft_multiplier=0", "election_timeout=[\"1s\", \"2s\"]"},
        {"vault", "performance_multiplier=20", "election_timeout=[\"20s\", \"40s\"]"},
        {"nacos", "nacos.core.protocol.raft.data.election_timeout_ms=1000", "[\"5s\", \"10s\"]"},
        {"keeper", "election_timeout_lower_bound_ms=3000", "election_timeout=[\"3s\", \"6s\"]"},
        {"keeper", "heart_beat_interval_ms=100, leadership_expiry_ms=0", "quorum_timeout=\"2s\""},
        {"logcabin", "electionTimeoutMilliseconds=200", "heartbeat=\"100ms\""},
        {"ozone-om", "ozone.om.ratis.minimum.timeout=10", "candidate_timeout=[\"10s\""},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct system_setup setup;
        struct error error = {0};
        struct text options = {0};
        ck_assert_msg(apply_settings(rows[i].preset, rows[i].words, &setup, &error), "%s",
                      error.text);
        for (uint32_t k = 0; k < setup.count; k++)
            text_add(&options, "%s=%s ", setup.texts[k].key, setup.texts[k].value.text);
        ck_assert_msg(strstr(text_of(&options), rows[i].option), "%s", text_of(&options));
        text_close(&options);
    }
}

TEST(every_preset_is_valid_and_matches_the_default_settings_of_its_system)
{
    for (size_t i = 0; i < preset_count(); i++) {
        const char *preset = preset_at(i)->name;
        const struct node_options options = preset_options(preset_at(i));
        const struct raft_options *a = &options.raft;
        struct system_setup setup;
        struct error error = {0};
        ck_assert_msg(system_start_verdict(preset, &options, NULL, NULL) == SYSTEM_STARTS, "%s",
                      preset);
        ck_assert_msg(apply_settings(preset, "", &setup, &error), "%s", error.text);
        const struct raft_options *b = &setup.options.raft;
        ck_assert_msg(
            a->tick_ns == b->tick_ns && a->heartbeat == b->heartbeat &&
                a->election_min == b->election_min && a->election_max == b->election_max &&
                a->candidate_max == b->candidate_max && a->quorum_timeout == b->quorum_timeout,
            "%s", preset);
    }
}

TEST(applying_the_advised_settings_gives_the_advised_timers)
{
    static const uint64_t sixteenths[] = {1, 4, 8, 11, 24, 32, 80, 640};
    uint32_t tried = 0;
    for (size_t i = 0; i < preset_count() * countof(sixteenths); i++) {
        const char *preset = preset_at(i / countof(sixteenths))->name;
        struct raft_options from = raft_options_of_preset(preset), to = from;
        if (system_allows_any_option(preset) ||
            !system_scale_election_timeouts(preset, &to, sixteenths[i % countof(sixteenths)], 16) ||
            to.heartbeat >= to.election_min || !system_can_change_raft_options(preset, &from, &to))
            continue;
        struct text names = {0};
        struct system_setup setup;
        struct error error = {0};
        text_add(&names, "%s", system_describe_raft_changes(preset, &from, &to));
        ck_assert_msg(apply_settings(preset, text_of(&names), &setup, &error), "%s: %s: %s", preset,
                      text_of(&names), error.text);
        const struct raft_options *got = &setup.options.raft;
        ck_assert_msg(got->tick_ns == to.tick_ns && got->election_min == to.election_min &&
                          got->heartbeat == to.heartbeat,
                      "%s: %s", preset, text_of(&names));
        text_close(&names);
        tried++;
    }
    ck_assert_uint_gt(tried, 200);
}
