/* Whether progress is required, and made, where nodes outside a working quorum matter. */
#include <stdio.h>

#include "tests/unit/decision.h"
#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

static const struct {
    const char *raft, *timeline, *asked, *says;
} outsiders[] = {
    /* n3 leads, hears nobody and is heard: only check-quorum ends that. */
    {"'pre_vote': true, 'check_quorum': false",
     "{'at': '1ms', 'do': 'campaign', 'node': 'n3'}, {'at': '1s', 'do': 'cut', 'to': 'n3'}",
     "holds:outsiders",
     "absent: a healthy quorum (not necessarily all voters) was connected but had no working "
     "leader from 1.000 s to 60.000 s"},
    {"'pre_vote': true, 'check_quorum': true",
     "{'at': '1ms', 'do': 'campaign', 'node': 'n3'}, {'at': '1s', 'do': 'cut', 'to': 'n3'}",
     "holds:outsiders", "holds"},
    /* n3 meets the core in n2 alone, which lets it campaign again and again; the votes that n2
     * grants never arrive, and each sets back the timer of n2, the only one with all entries. */
    {"'preset': 'kraft-4.0'",
     "{'at': '0s', 'do': 'isolate', 'node': 'n1'},"
     "{'at': '5s', 'do': 'drop', 'kinds': ['append', 'vote_reply']},"
     "{'at': '20s', 'do': 'heal', 'node': ['n1', 'n2']}",
     "holds:outsiders",
     "not required: some messages from a faulty voter to the healthy ones are lost or late"},
    /* n1 has been told to remove n2 while it was alone: now it needs n3, which is down, and n2
     * needs the vote of n1, whose log is longer. */
    {"'preset': 'paper'",
     "{'at': '1ms', 'do': 'campaign', 'node': 'n1'},"
     "{'at': '1s', 'do': 'isolate', 'node': 'n1', 'for': '1s'},"
     "{'at': '1s', 'do': 'crash', 'node': 'n3'},"
     "{'at': '1100ms', 'do': 'remove-node', 'node': 'n2'}",
     "holds:outsiders",
     "not required: a membership change needs voters that are down, faulty, cut off or removed"},
    /* n1 leads though it has removed itself, for nobody can tell it that they know. */
    {"'preset': 'paper'",
     "{'at': '1ms', 'do': 'campaign', 'node': 'n1'}, {'at': '1s', 'do': 'cut', 'to': 'n1'},"
     "{'at': '1100ms', 'do': 'remove-node', 'node': 'n1'}",
     "holds", "not required: a faulty voter can still disrupt the healthy ones"},
    /* Candidates that tie draw again from a range that is narrower than a vote takes. */
    {"'election_timeout': ['150ms', '300ms'], 'heartbeat': '50ms',"
     " 'candidate_timeout': ['150ms', '150ms']",
     "{'at': '1ms', 'do': 'campaign', 'node': 'all'}", "holds",
     "not required: the election timeouts are too short or too similar for this network and disk "
     "latency"},
};

TEST_EACH(a_core_owes_progress_unless_others_can_keep_it_from_that, 0, countof(outsiders))
{
    struct stage stage;
    char plan[600];
    snprintf(plan, sizeof plan,
             "'seed': 2, 'duration': '60s', 'cluster': {'nodes': 3, 'raft': {%s}},"
             " 'timeline': [%s], 'expect': {'liveness': '%s'}",
             outsiders[_i].raft, outsiders[_i].timeline, outsiders[_i].asked);
    stage_open(&stage, plan);
    stage_run(&stage);
    const char *words = run_liveness(stage.run);
    ck_assert_str_eq(words, outsiders[_i].says);
    stage_close(&stage);
}

/* The elector never replaces n1, the leader of t/0. The controller n4 restarts into a new term. */
#define AFTER_A_NEW_TERM(before)                                                                   \
    KAFKA_WITH("120s", "'partitions': 1", "'rules': 'chronik-2.2.7', 'check': '0s'")               \
    TIMELINE(before AT("7s", "restart", ON("n4")) THEN("15s", "crash", ON("n1")))

static const struct decision terms[] = {
    {"n2 has learned the controller's term", AFTER_A_NEW_TERM(""),
     "stuck: * because n2 was in sync and healthy*"},
    {"n2 was removed, and stays in the old term",
     AFTER_A_NEW_TERM(AT("5s", "remove-node", ON("n2")) ", "),
     "stuck: * because n3 was in sync and healthy*"},
};

DECISIONS(only_a_broker_in_the_term_of_the_controller_is_expected_to_lead, terms)
