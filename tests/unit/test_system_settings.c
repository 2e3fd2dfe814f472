#include "sim/scenario/bind.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/system_settings.h"
#include "tests/unit/unit.h"

static struct raft_options options_of(const char *preset)
{
    return preset_options(preset_find(preset)).raft;
}

START_TEST(every_preset_says_what_its_users_can_set)
{
    for (size_t i = 0; i < preset_count(); i++)
        ck_assert_msg(system_known(preset_at(i)->name),
                      "%s: add what its users can set to sim/scenario/system_settings.def",
                      preset_at(i)->name);
}
END_TEST

START_TEST(timers_have_the_names_that_a_system_gives_them)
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
         "20",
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
        system_add_settings(rows[i].preset, NULL, &rows[i].timers, &names);
        ck_assert_str_eq(text_of(&names), rows[i].names);
        text_close(&names);
    }
}
END_TEST

/* The options of a preset with one change, and what its users do for it; NULL: they cannot. */
static const struct {
    const char *preset, *names;
    uint64_t times, of; /* how much longer elections take; 0: as the others say */
    bool check_quorum, pre_vote;
} changes[] = {
    {"etcd-3.5", "election-timeout = 2000 ms", 2, 1, true, true},
    {"etcd-3.5", "election-timeout = 50000 ms", 100, 1, true, true}, /* the most it takes */
    {"etcd-3.4", "pre-vote = true", 0, 0, true, true},
    {"etcd-3.5", NULL, 0, 0, false, true},
    {"hashicorp",
     "HeartbeatTimeout = 500 ms, ElectionTimeout = 500 ms, LeaderLeaseTimeout = 250 ms", 1, 2,
     false, true},
    {"hashicorp", "PreVoteDisabled = true", 0, 0, false, false},
    {"hashicorp", NULL, 0, 0, true, true},
    {"consul", "raft_multiplier = 10", 2, 1, false, true},
    {"consul", "raft_multiplier = 2", 1, 2, false, true}, /* 2.5 is none */
    {"consul", NULL, 0, 0, false, false},
    {"kudu", "leader_failure_max_missed_heartbeat_periods = 6", 2, 1, false, true},
    {"nats", NULL, 0, 0, true, false},
    {"raft-rs", "check_quorum = true", 0, 0, true, false},
    {"paper", "", 0, 0, true, true},
};

START_TEST(a_system_offers_what_its_users_can_set)
{
    for (size_t i = 0; i < countof(changes); i++) {
        struct raft_options from = options_of(changes[i].preset), to = from;
        struct text names = {0};
        to.check_quorum = changes[i].check_quorum;
        to.pre_vote = changes[i].pre_vote;
        bool can = !changes[i].times ||
                   system_scale_elections(changes[i].preset, &to, changes[i].times, changes[i].of);
        can = can && system_can_set(changes[i].preset, &from, &to);
        system_add_settings(changes[i].preset, &from, &to, &names);
        ck_assert_msg(can == (changes[i].names != NULL), "%s, row %zu", changes[i].preset, i);
        if (can)
            ck_assert_str_eq(text_of(&names), changes[i].names);
        text_close(&names);
    }
}
END_TEST

START_TEST(what_a_preset_has_can_always_be_had_again)
{
    struct raft_options was = options_of("consul"), older = was;
    older.pre_vote = false;
    ck_assert(system_can_set("consul", &older, &was));
    ck_assert(!system_can_set("consul", &was, &older));
}
END_TEST

Suite *suite_system_settings(void)
{
    Suite *suite = suite_create("system_settings");
    TCase *claims = tcase_create("claims");
    tcase_add_test(claims, every_preset_says_what_its_users_can_set);
    tcase_add_test(claims, timers_have_the_names_that_a_system_gives_them);
    tcase_add_test(claims, a_system_offers_what_its_users_can_set);
    tcase_add_test(claims, what_a_preset_has_can_always_be_had_again);
    suite_add_tcase(suite, claims);
    return suite;
}
