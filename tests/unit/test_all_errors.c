/* Tests that all mistakes in a scenario are reported together, each once and with a useful hint. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/quantity.h"
#include "sim/base/rng.h"
#include "sim/base/suggest.h"
#include "sim/observe/run/expectation.h"
#include "sim/scenario/find.h"
#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* Returns the error lines that a command would print for this scenario. */
static struct text scenario_error_lines(const char *text)
{
    struct scenario scenario;
    struct error error;
    struct text lines = {0};
    bool read = scenario_parse(&scenario, "x.json", text, strlen(text), &error);
    if (!expectations_check(&scenario, &error) || !read)
        scenario_errors(&scenario, &error, &lines);
    scenario_close(&scenario);
    return lines;
}

/* Checks the errors of a scenario whose top-level JSON keys are given in `members`. `expected`
 * holds a substring of each error line, separated by "|". A substring that ends with a newline must
 * end its line. */
static void expect_errors(const char *members, const char *expected)
{
    struct text plan = {0};
    text_add(&plan, "{'duration': '30s', %s}", members);
    char *text = quoted(plan.data), *parts = quoted(expected);
    struct text lines = scenario_error_lines(text);
    char *line = copy_text(text_of(&lines)), *at = line;
    for (char *part = parts, *next; part; part = next) {
        char *end = strchr(at, '\n');
        if ((next = strchr(part, '|')))
            *next++ = '\0';
        ck_assert_msg(end, "%s\nlacks %s in\n%s", text, part, text_of(&lines));
        const char *found = strstr(at, part);
        ck_assert_msg(found && found < end, "%s\nlacks %s in\n%s", text, part, text_of(&lines));
        at = end + 1;
    }
    ck_assert_msg(!*at, "%s\nalso gets\n%s", text, at);
    free(line);
    free(parts);
    free(text);
    text_close(&lines);
    text_close(&plan);
}

#define THREE_NODES "'cluster': {'nodes': 3}, "
/* A three-node scenario with one timeline entry, which has the given JSON keys. */
#define WITH_ENTRY(keys) THREE_NODES "'timeline': [{" keys "}]"

TEST(errors_from_all_sections_are_reported_in_file_order)
{
    expect_errors("'expect': {'nosuch': 0}, 'timeline': [{'at': '40s', 'do': 'kill', 'node': 'n9', "
                  "'for': 5}], 'cluster': {'nodes': 3, 'raft': {'pre_vot': 1}}",
                  "bound|unknown metric|before the run ends|'crash'|'n9'|unit|'pre_vote'|true");
    expect_errors(WITH_ENTRY("'time': 5, 'action': 'zzz', 'node': 'n7', 'zzz': 1"),
                  "'at'|unit|'do'|unknown action|'n7'|no action has this key");
    expect_errors(THREE_NODES "'disk': 1, 'topics': [{'name': 'a', 'partitions': 0, "
                              "'replication_factor': 4}]",
                  "'fsync'|partitions|at most 3");
}

TEST(one_mistake_causes_only_one_error)
{
#define CRASH ", 'timeline': [{'at': '1s', 'do': 'crash', 'node': ['n2', 'zone:a']}]"
    expect_errors("'cluster': {'nodes': '3', 'zones': ['a'], 'voters': 2}" CRASH, "without quotes");
    expect_errors("'cluster': {'nodse': 3, 'zones': ['a']}" CRASH, "'nodes'");
    expect_errors("'cluster': {'zzz': 3, 'zones': ['a']}" CRASH, "'nodes' is required");
    expect_errors("'cluster': {'nodes': 3, 'zones': {'a': 'n4'}}" CRASH, "'n4'");
    expect_errors("'network': {'links': [{'from': 'n1', 'to': 'n2'}]}" CRASH, "'cluster'");
    expect_errors(THREE_NODES "'network': {'transport': 'tpc', 'connections': {}}", "'tcp'");
    expect_errors(THREE_NODES "'windows': {'w': 1}, 'expect': {'terms.begun@w': '< 3'}",
                  "two durations");
    expect_errors(THREE_NODES "'topics': [{'name': 'a'}], 'clients': [{'produce': {'topic': 'a', "
                              "'every': '1s'}}]",
                  "'partitions'");
    expect_errors("'cluster': {'nodes': 3, 'zones': ['a']}, 'clock': {'zone:a': {'offset': 1}}",
                  "unit");
    expect_errors(THREE_NODES "'clock': 1 'disk': 1", "invalid JSON");
}

TEST(an_error_names_the_fix_or_shows_an_example)
{
    expect_errors("'cluster': {'nodes': 3, 'topics': [{'name': 'a', 'partitions': '1'}]}",
                  "top level|without quotes");
    expect_errors("'cluster': {'nodes': 3, 'zones': ['east']}, 'clock': {'east': {}}",
                  "'zone:east'");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'add-node', 'node': 'n4'"), "'voters': 3");
    expect_errors(WITH_ENTRY("'every': '1s', 'do': 'pause', 'node': 'n1'"), "'chaos'");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'drop', 'from': 'n1'"), "action cut");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'crash'"), "'node': 'leader'");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'crash', 'node': 'old_leader'"), "same-as:");
    expect_errors(THREE_NODES "'network': {'jitter': '1ms'}", "'normal'");
    expect_errors("'cluster': {'nodes': 3, 'overrides': {'n1': {'clock_drift': 1}}}", "'clock'");
    expect_errors(THREE_NODES "'clients': [{'propose': 100}]", "{'every': ");
    expect_errors(THREE_NODES "'expect': {'term_churn': '< 3', 'lost_writes': '< 1', 'zzz': '< 1'}",
                  "terms.begun|data.lost|list metrics");
}

#define RAFT(keys) "'cluster': {'nodes': 3, 'raft': {'preset': 'etcd', " keys "}}"

TEST(a_name_inside_a_longer_word_is_not_suggested)
{
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'crash', 'node': ['non-leader', 'not_leader']"),
                  "other targets|other targets");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'end-partition'"), "common ones");
    expect_errors(WITH_ENTRY("'when': {'record': 'leader_lost'}, 'do': 'heal'"), "list records)\n");
    expect_errors(RAFT("'disable_pre_vote': true, 'transport_timeout': '1s'"),
                  "list options|list options");
    expect_errors("'cluster': {'nodes': 3, 'raft': {'preset': 'acme-raft'}}", "common ones");
    expect_errors(THREE_NODES "'expect': {'max_leaders_per_term': '< 1'}", "common ones");
}

TEST(a_suggested_action_or_metric_comes_with_its_help_text)
{
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'stop-partition'"), "'heal'? (undoes");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'controlled_shutdown'"), "'node'|'stop'? (shuts");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'stall_disk'"), "'node'|'disk-stall'? (the node");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'crsh'"), "'node'|'crash'?\n");
    expect_errors(
        THREE_NODES
        "'expect': {'unclean_elections': '< 1', 'messages_dropped': '< 1', "
        "'commit_latency_ms': '< 1', 'commit_latency_ms.p99': '< 1', 'latency_p95': '< 1'}",
        "'partition.unclean'? (|'messages.lost'? (|'command.latency_ms'? (mean|"
        "request.latency_ms|request.latency_ms");
}

TEST(the_value_of_an_unknown_key_causes_no_second_error)
{
#define PAUSE(keys) WITH_ENTRY("'at': '1s', 'do': 'pause', " keys)
    expect_errors(PAUSE("'node': 'n1', 'restart_after': '2s'"), "'for'?");
    expect_errors(PAUSE("'node': 'n1', 'interval': '2s'"), "'chaos'");
    expect_errors(PAUSE("'zone': 'west'"), "'node': 'zone:");
    expect_errors(WITH_ENTRY("'at': '1s', 'do': 'flap', 'from': 'n1', 'period': '2s'"),
                  "'down' is required");
    expect_errors(WITH_ENTRY("'at': '1s', 'doo': 'pause'"), "missing key 'node'|'do'?");
    expect_errors(THREE_NODES "'network': {'partitions': [['n1'], ['n2']], 'inter_zone': {}}, "
                              "'sweep': {'seeds': '1..9', 'vary': {}}",
                  "'do': 'partition'|zone:east|--matrix");
    expect_errors(RAFT("'broker.session.timeout.ms': 1"), "or use --set");
    expect_errors(THREE_NODES "'broker.session.timeout.ms': 1", "or choose");
}

TEST(a_misplaced_key_is_moved_before_values_are_read)
{
    expect_errors("'cluster': {'raft': {'nodes': 3}}", "cluster.nodes?");
    expect_errors(THREE_NODES "'network': {'seed': 'x'}", "top level|got 'x'");
    expect_errors("'preset': 'etcd', 'cluster': {'nodes': 3, 'overrides': {'n2': "
                  "{'election_ticks': 20}}}",
                  "cluster.raft.preset?");
    expect_errors("'cluster': {'nodes': 3, 'overrides': {'n2': {'seed': 2}}}",
                  "unknown key 'seed'");
}

TEST(a_guessed_key_hides_no_errors_below_it)
{
    expect_errors(
        "'servers': 3, 'preset': 'etcd', 'raft': {'heartbeat': 20}, 'steps': [{'time': 4, "
        "'type': 'kill', 'host': 2, 'length': 1}]",
        "cluster.nodes?|cluster.raft.preset?|cluster.raft.heartbeat?|unit|'timeline'?|"
        "'at'?|unit|'do'?|'crash'?|'node'?|'n2'?|'for'?|unit");
    expect_errors("'cluster': {'nodes': 3, 'electionTimeoutMs': [1, '2s']}",
                  "cluster.raft.election_timeout?|unit");
    expect_errors(RAFT("'election_timeout_ms': ['1s', 2]"), "'election_timeout'?|unit");
    expect_errors(THREE_NODES "'clients': {'propose': {'interval': 5}}", "[{...}]|'every'?|unit");
    expect_errors("'nodes': 3, 'raft': {'settings': 'etcd.yml'}", "cluster.nodes?|cluster.raft");
}

TEST(brokers_without_nodes_get_the_number_of_nodes)
{
    expect_errors("'cluster': {'brokers': 4, 'controllers': 3}, 'clock': {'broker-7': {}}",
                  "'nodes': 7|'n7'?");
}

#define AT_4S(keys) WITH_ENTRY("'at': '4s', " keys)

TEST(an_action_as_a_key_is_spelled_out_and_its_value_is_checked)
{
    expect_errors(AT_4S("'freeze': 'n2', 'for': 1"), "'do': 'pause', 'node': 'n2'\n|unit");
    expect_errors(AT_4S("'stop': 'node2'"), "'do': 'stop'|'n2'?");
    expect_errors(AT_4S("'loss': '10%'"), "'do': 'loss', 'probability': '10%'\n");
    expect_errors(AT_4S("'cut': ['n1', 'n3']"), "'from': 'n1', 'to': 'n3', 'both': true");
    expect_errors(AT_4S("'heal': 'all'"), "'do': 'heal'\n");
    expect_errors(AT_4S("'wipe': {'node': 'n9'}"), "move the keys|'n9'");
    expect_errors(AT_4S("'do': {'kind': 'wipe', 'node': 'n9'}"), "item itself|'do'?|'n9'");
    expect_errors(WITH_ENTRY("'start': '4s', 'stop': '6s', 'isolate': 'n1'"),
                  "'at'?|'for': '2s'|'do': 'isolate'");
    expect_errors(AT_4S("'crash': '\\u001b[2J'"), "'node': '\\u001b[2J'|unknown node");
}

TEST(the_hint_for_ending_one_nodes_fault_is_never_heal)
{
    expect_errors(AT_4S("'do': 'revive', 'node': 'n1'"), "'do': 'restart'");
    expect_errors(AT_4S("'do': 'unfreeze', 'node': 'n1'"), "'do': 'resume'");
    expect_errors(AT_4S("'rejoin': 'n1'"), "'do': 'reconnect'");
    expect_errors(AT_4S("'heal': 'n1'"), "'reconnect' if");
    expect_errors(AT_4S("'do': 'heal', 'target': 'n1'"), "'reconnect' if");
    expect_errors(AT_4S("'do': 'recover'"), "'heal'?");
}

TEST(a_role_in_a_repair_gets_the_hint_that_it_may_be_another_node)
{
    expect_errors(AT_4S("'do': 'start', 'node': 'leader'"), "same-as:x");
    expect_errors(AT_4S("'kill': 'leader'}, {'at': '6s', 'do': 'restart', 'node': 'leader'"),
                  "same-as:x");
    expect_errors(AT_4S("'kill': 'leader'}, {'at': '6s', 'do': 'restart', 'node': 'n1'"),
                  "'node': 'leader'\n");
}

TEST(a_number_of_followers_is_spelled_as_a_list)
{
#define TWO "'node': ['follower', 'follower'],"
    expect_errors(AT_4S("'do': 'pause', 'node': 'followers', 'count': 2"), TWO);
    expect_errors(AT_4S("'do': 'pause', 'node': ['2 followers', 'followers:2', 'two-followers']"),
                  TWO "|" TWO "|" TWO);
    expect_errors(AT_4S("'do': 'pause', 'count': 2"), "['random', 'random']");
}

TEST(one_group_in_a_partition_is_isolated_and_not_made_its_sides)
{
#define ISOLATE "'do': 'isolate', 'node': ['n1', 'n3']"
    expect_errors(AT_4S("'do': 'partition', 'nodes': ['n1', 'n3']"), ISOLATE);
    expect_errors(AT_4S("'netsplit': ['n1', 'n3']"), ISOLATE);
    expect_errors(AT_4S("'do': 'split', 'node': 'n1'"), "'isolate'?");
    expect_errors(AT_4S("'do': 'partition', 'between': ['n1', 'n3']"), "'others']");
    expect_errors(AT_4S("'do': 'partition', 'sides': [['n1', 'n3']]"), "'others']");
    expect_errors(AT_4S("'do': 'partition', 'groups': [['n1'], ['n2', 'n3']]"), "'sides'?");
}

TEST(a_hint_for_a_target_keeps_its_meaning)
{
    expect_errors(AT_4S("'do': 'cut', 'node': 'n2'"), "'to': 'n2', 'both': true");
    expect_errors(AT_4S("'do': 'transfer', 'node': 'leader'"), "'to': 'follower'");
    expect_errors(AT_4S("'do': 'crash', 'node': 'leader', 'topic': 'logs', 'partition': 2"),
                  "'partition-leader:logs/2'");
}

TEST(a_repetition_gets_the_times_of_its_chaos_item)
{
#define THRICE "'do': 'wipe', 'node': 'n1', 'times': 3, "
    expect_errors(AT_4S(THRICE "'every': '3s'"), "'from': '1s', 'every': '3s', 'until': '13s'");
    expect_errors(AT_4S(THRICE "'every': '5s'"), "in 'timeline' with 'at': '4s' in place of");
    expect_errors(AT_4S(THRICE "'every': '9s'"), "'every': '9s' as its only");
    expect_errors(THREE_NODES "'chaos': [{" THRICE "'every': '2s'}]", "'until': '8s'");
}

TEST(several_groups_or_zones_are_the_sides_of_a_partition)
{
    expect_errors(AT_4S("'do': 'partition', 'groups': ['n1', 'n2']"), "'sides'?");
    expect_errors("'cluster': {'nodes': 3, 'zones': ['a', 'b']}, "
                  "'timeline': [{'at': '4s', 'partition': ['zone:a', 'zone:b']}]",
                  "'do': 'partition', 'sides': ['zone:a', 'zone:b']\n");
}

TEST(a_hint_to_end_a_fault_with_for_says_to_remove_the_repair)
{
    expect_errors(AT_4S("'kill': 'leader'}, {'at': '6s', 'do': 'restart', 'node': 'leader'"),
                  "remove that item and end this fault with 'for'");
    expect_errors(AT_4S("'do': 'revive', 'node': 'n1'"), "remove this item and give the crash");
}

TEST(a_repetition_hint_keeps_the_earlier_end_and_says_what_to_remove)
{
    expect_errors(AT_4S(THRICE "'every': '3s', 'until': '8s'"),
                  "'until': '8s' as its only times, and remove 'times'");
    expect_errors(AT_4S("'do': 'pause', 'node': 'n1', 'every': '5s', 'for': '1s'"),
                  "only times besides 'for'");
}

TEST(times_that_chaos_cannot_express_stay_in_the_timeline)
{
#define CUT_TWICE "'do': 'cut', 'from': 'n1', 'to': 'n2', 'count': 2, "
    expect_errors(AT_4S(CUT_TWICE "'every': '3s'"), "for each time, the first with 'at': '4s'");
    expect_errors(AT_4S(CUT_TWICE "'every': '4s'"), "list, with 'every': '4s', 'until': '12s' as");
    expect_errors(AT_4S("'do': 'wipe', 'node': 'n1', 'every': '5s', 'count': 1"),
                  "only once, so put it in 'timeline' with 'at': '4s'");
}

TEST(a_count_or_an_amount_is_not_taken_for_a_node)
{
    expect_errors(AT_4S("'do': 'crash', 'nodes': 2"), "['random', 'random']");
    expect_errors(AT_4S("'do': 'partition', 'nodes': 2"), "'isolate'|['random', 'random']");
    expect_errors(AT_4S("'delay': 200"), "'do': 'delay', 'add'|'200ms'");
    expect_errors(AT_4S("'loss': 10"), "'do': 'loss', 'probability'|from 0 to 1");
    expect_errors(AT_4S("'propose': 10"), "'do': 'propose', 'count'");
    expect_errors(AT_4S("'pause': 2, 'node': 'n1'"), "'do': 'pause', 'for'|'2s'");
}

TEST(a_unit_in_a_key_is_the_unit_suggested_for_its_value)
{
    expect_errors(THREE_NODES "'network': {'latency_us': 500}", "'latency'?|write '500us'\n");
    expect_errors(RAFT("'election_timeout_secs': [1, 2]"), "'election_timeout'?|'1s'\n|'2s'\n");
    expect_errors(AT_4S("'do': 'clock-jump', 'node': 'n1', 'byMs': -5"), "'by'?|'-5ms'\n");
}

TEST(a_repair_of_one_kind_of_fault_is_not_sent_to_heal)
{
    expect_errors(AT_4S("'do': 'unpause'"), "'do': 'resume'");
    expect_errors(AT_4S("'do': 'rejoin'"), "'do': 'reconnect'");
    expect_errors(AT_4S("'do': 'start', 'node': 'all'"), "'restart' also kills");
    expect_errors(AT_4S("'restart': true"), "missing key 'node'|'do': 'restart'");
}

TEST(a_hint_does_not_guess_another_target)
{
    expect_errors(AT_4S("'transfer': 'leader'"), "'do': 'transfer', 'to': 'follower'\n");
    expect_errors(AT_4S("'transfer': 'leader', 'to': 'n2'"), "'do': 'transfer'\n");
    expect_errors(AT_4S("'do': 'crash', 'node': 'random', 'topic': 'o'"), "expected one of");
}

TEST(a_key_with_several_meanings_gets_all_of_them)
{
    expect_errors(AT_4S("'do': 'delay', 'node': ['n1', 'n2'], 'add': '100ms'"),
                  "between them, or, for all their links, 'to': ['n1', 'n2'], 'both': true");
    expect_errors(THREE_NODES "'timeout': '30s'", "'duration', Raft");
}

TEST(for_is_suggested_only_for_the_end_of_a_fault_that_lasts)
{
    expect_errors(AT_4S("'do': 'restart', 'node': 'n1', 'until': '6s'"),
                  "'crash' or 'stop' with 'for': '2s'");
    expect_errors(AT_4S("'do': 'campaign', 'node': 'n1', 'until': '6s'"), "expected one of");
    expect_errors(AT_4S("'do': 'disk-slow', 'node': 'n1', 'to': '5s'"), "'fsync' is required");
    expect_errors(AT_4S("'do': 'clock-jump', 'node': 'n1', 'to': '5s'"), "'by' is required");
    expect_errors(WITH_ENTRY("'from': '4s', 'to': '6s', 'do': 'pause', 'node': 'n1'"),
                  "'at'?|'for': '2s'");
}

TEST(a_guessed_feature_is_sent_to_its_spelling)
{
    expect_errors(AT_4S("'do': 'isolate', 'node': 'n1', 'direction': 'in'"), "'do': 'cut'");
    expect_errors(AT_4S("'do': 'restart', 'node': 'n1', 'wipe': true"), "own with 'do': 'wipe'");
    expect_errors(AT_4S("'do': 'power-loss', 'node': 'all'"), "'do': 'crash', 'power': true");
    expect_errors(AT_4S("'do': 'stop', 'node': 'brokers'"), "'each:broker'");
    expect_errors(THREE_NODES "'network': {'inter_zone_latency': '9ms'}",
                  "'links': [{'from': 'zone:east', 'to': 'zone:west', 'both': true");
}

TEST(a_rolling_restart_is_not_sent_to_chaos)
{
    expect_errors(AT_4S("'do': 'rolling-restart', 'interval': '5s'"), "'each:node'|'every'?");
    expect_errors(AT_4S("'do': 'rolling-restart', 'node': 'brokers', 'interval': '5s'"),
                  "'each:node'|'each:broker'|'every'?");
}

TEST(keys_of_no_action_are_listed_beside_an_unknown_action)
{
    expect_errors(AT_4S("'do': 'rolling-restart', 'order': 'followers-first', 'groups': 1"),
                  "'each:node'|'order'; no action has this key|'sides'?");
    expect_errors(AT_4S("'do': 'zzz', 'to': 'n1', 'power': true"), "unknown action");
}

TEST(other_names_of_a_leader_transfer_suggest_transfer)
{
    expect_errors(AT_4S("'do': 'move-leader', 'to': 'n1'"), "'transfer'?");
    expect_errors(AT_4S("'do': 'transfer-leader', 'to': 'n1'"), "'transfer'?");
    expect_errors(AT_4S("'do': 'step-down'"), "'transfer'");
}

TEST(the_previous_leader_is_not_same_as_a_transfer)
{
    expect_errors(AT_4S("'do': 'stop', 'node': 'previous-leader'"),
                  "after a 'transfer', that would be the new leader");
}

TEST(a_roll_of_followers_is_pointed_to_the_roll_of_nodes)
{
    expect_errors(AT_4S("'do': 'stop', 'node': 'each:follower'"), "write 'each:node'");
}

TEST(adding_an_unknown_node_says_how_to_declare_a_spare)
{
    expect_errors(AT_4S("'do': 'add', 'node': 'n9'"), "'add-node'?|and add 'voters'");
}

TEST(a_drift_in_percent_is_converted_to_ppm)
{
    expect_errors(AT_4S("'do': 'clock-drift', 'node': 'n1', 'ppm': '20%'"), "write 200000\n");
    expect_errors(THREE_NODES "'clock': {'n1': {'drift_ppm': '-0.5 %'}}", "write -5000\n");
}

TEST(suppressed_errors_count_towards_the_error_limit)
{
    struct text items = {0}, keys = {0};
    text_add(&items, THREE_NODES "'timeline': [{'at': '1s', 'do': 'heal', 'id': 7}");
    text_add(&keys, THREE_NODES "'timeline': [{'at': '1s'");
    for (uint32_t i = 0; i < FAILURES_MAX; i++) {
        text_add(&items, ", {'at': '1s', 'do': 'crash', 'node': 'same-as:7'}");
        text_add(&keys, ", 'key%u': 1", i);
    }
    text_add(&items, "]");
    text_add(&keys, "}]");
    expect_errors(items.data, "id|was not checked");
    expect_errors(keys.data, "missing key|was not checked");
    text_close(&items);
    text_close(&keys);
}

TEST(errors_after_the_fiftieth_are_counted_but_not_printed)
{
    static const struct {
        uint32_t count;
        const char *last;
    } rows[] = {{50, "\"zz49\""}, {51, "x.json: 1 more error\n"}, {5000, "at least 50 more"}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct text plan = {0};
        size_t count = 0;
        text_add(&plan, "{\"cluster\": {\"nodes\": 3}");
        for (uint32_t k = 0; k < rows[i].count; k++)
            text_add(&plan, ",\n\"zz%u\": 1", k);
        text_add(&plan, "}");
        struct text lines = scenario_error_lines(plan.data);
        for (const char *at = lines.data; (at = strchr(at, '\n')); at++)
            count++;
        ck_assert_uint_eq(count, min_u64(rows[i].count, 51));
        ck_assert_ptr_nonnull(strstr(lines.data, rows[i].last));
        text_close(&lines);
        text_close(&plan);
    }
}

/* ---- planted mistakes: null in place of a value, or a Z after a key ---- */

/* Returns true if the key under which `value` is stored is in the space-separated list `keys`. */
static bool has_one_of_keys(const cJSON *value, const char *keys)
{
    return value && value->string && is_word_of(value->string, keys);
}

/* Returns true if `value` has a key that raftsim defines. Users choose the keys inside "zones",
 * "windows" and "histogram". */
static bool can_misspell_key(const struct json *json, const cJSON *value)
{
    return value->string && !has_one_of_keys(json_parent(json, value), "zones windows histogram");
}

/* Returns the JSON value, `value` itself or one that encloses it, whose contents raftsim cannot
 * validate if `value` has a mistake. */
static const cJSON *part_hidden_by_mistake(const struct json *json, const cJSON *value)
{
    const cJSON *parent = json_parent(json, value);
    if (has_one_of_keys(value, "do"))
        return parent;
    for (const cJSON *outer = value; outer; outer = json_parent(json, outer))
        if (has_one_of_keys(outer, "mixture histogram log zones"))
            value = outer;
    return value;
}

/* Returns true if a mistake in `other` prevents `value` from being checked. For example, per-node
 * settings cannot be checked if "nodes" is invalid. */
static bool is_hidden_by_mistake_in(const struct json *json, const cJSON *value, const cJSON *other)
{
    const cJSON *nodes = json_member(json_member(json->root, "cluster"), "nodes");
    return json_contains(json, part_hidden_by_mistake(json, other), value) ||
           (json_contains(json, nodes, other) &&
            has_one_of_keys(json_parent(json, value), "overrides clock"));
}

/* Plants two to four independent mistakes at random places in the scenario. */
static void plant_mistakes(struct json *json, uint64_t seed)
{
    cJSON *chosen[4];
    size_t count = 0, wanted = 2 + chance_draw(seed, 0) % 3;
    for (uint64_t draw = 1; count < wanted && draw < 100; draw++) {
        uint64_t chance = chance_draw(seed, draw);
        cJSON *value = json->marks[1 + chance / 2 % (json->mark_count - 1)].node;
        bool misspell = chance % 2, fits = misspell ? can_misspell_key(json, value) : !value->child;
        for (size_t i = 0; i < count; i++)
            fits = fits && !is_hidden_by_mistake_in(json, value, chosen[i]) &&
                   !is_hidden_by_mistake_in(json, chosen[i], value);
        if (!fits)
            continue;
        chosen[count++] = value;
        struct text key = {0};
        text_add(&key, "%sZ", misspell ? value->string : "");
        if (misspell)
            json_rename(value, key.data);
        else
            value->type = cJSON_NULL;
        text_close(&key);
    }
}

/* Checks that the lines with a planted mistake are exactly the lines with a reported error. In
 * `found`, bit 0 marks a line with a mistake, and bit 1 a line with an error. */
static void assert_errors_match_mistakes(const char *file, const char *text)
{
    struct json json;
    struct error error;
    struct text lines = scenario_error_lines(text);
    uint8_t *found = allocate(strlen(text), 1);
    ck_assert(json_open(&json, file, text, strlen(text), &error));
    for (size_t i = 0; i < json.mark_count; i++) {
        const cJSON *value = json.marks[i].node;
        if (cJSON_IsNull(value) || (value->string && ends_with(value->string, "Z")))
            found[json.marks[i].value.line] |= 1;
    }
    for (const char *line = text_of(&lines); *line; line = strchr(line, '\n') + 1)
        found[strtoul(line + strlen("x.json:"), NULL, 10)] |= 2;
    for (size_t line = 0; text[line]; line++)
        if (found[line] == 1 || found[line] == 2)
            ck_abort_msg("%s, line %zu: %s\n%s%.1500s", file, line,
                         found[line] == 1 ? "not reported" : "follow-on error", text_of(&lines),
                         json_text(json.root));
    free(found);
    text_close(&lines);
    json_close(&json);
}

TEST(each_planted_mistake_is_reported_at_its_line_and_nothing_else_is)
{
    enum { ROUNDS = 3 };
    struct paths files = {0};
    struct error error;
    ck_assert(list_scenarios_below(&files, "scenarios", &error) && files.count > 100);
    for (size_t i = 0; i < files.count; i++) {
        struct scenario scenario;
        ck_assert_msg(scenario_read(&scenario, files.items[i], NULL, &error), "%s", error.text);
        for (uint64_t round = 0; round < ROUNDS; round++) {
            struct json json;
            ck_assert(json_open(&json, "", scenario.text, strlen(scenario.text), &error));
            plant_mistakes(&json, name_hash(files.items[i]) + round);
            char *text = cJSON_Print(json.root);
            assert_errors_match_mistakes(files.items[i], text);
            free(text);
            json_close(&json);
        }
        scenario_close(&scenario);
    }
    paths_close(&files);
}
