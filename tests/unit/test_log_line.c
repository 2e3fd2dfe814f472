/* Tests parsing single lines of real logs: their timestamps and the election events in them. */
#include <stdlib.h>
#include <string.h>

#include "sim/logs/match.h"
#include "sim/logs/stamp.h"
#include "tests/unit/unit.h"

/* THEN is 2026-12-17 20:24:08 UTC. */
#define THEN (UINT64_C(1797539048) * NS_PER_S)

TEST(the_most_precise_timestamp_in_a_line_is_used)
{
    static const struct {
        const char *line;
        uint64_t after_ns, grain_ns;
    } rows[] = {
        {"raft2026/12/17 20:24:08 INFO: 1a became leader at term 3", 0, NS_PER_S},
        {"2026-12-17 20:24:08.077001 I | rafthttp: x", 77001000, 1000},
        {"{\"level\":\"info\",\"ts\":\"2026-12-17T20:24:08.5Z\",\"msg\":\"x\"}", 500000000,
         100000000},
        {"{\"level\":\"info\",\"ts\":1797539048.25,\"msg\":\"x\"}", 250000000, 10000000},
        {"[2026/12/17 20:24:08.123 +00:00] [INFO] x", 123000000, 1000000},
        {"[2026-12-17 20:24:08,123] INFO x", 123000000, 1000000},
        {"2026-12-18T04:24:08.123+0800 host etcd[1]: x", 123000000, 1000000},
        {"2026-12-17T15:54:08.123-04:30 x", 123000000, 1000000},
        {"Dec 17 20:24:08 host etcd[1]: 2026-12-17 20:24:08.077 I | x", 77000000, 1000000},
        {"Dec 17 20:24:08.055 INFO x", 55000000, 1000000},
    };
    const struct date today = {2026, 12, 21};
    for (size_t i = 0; i < countof(rows); i++) {
        struct stamp stamp;
        ck_assert_msg(stamp_find(rows[i].line, &today, &stamp), "%s", rows[i].line);
        ck_assert_msg(stamp.at_ns == THEN + rows[i].after_ns, "%s", rows[i].line);
        ck_assert_msg(stamp.grain_ns == rows[i].grain_ns, "%s", rows[i].line);
    }
}

TEST(a_line_without_year_is_from_the_last_twelve_months)
{
    const struct date january = {2027, 1, 3};
    struct stamp stamp;
    ck_assert(stamp_find("Dec 17 20:24:08 host etcd[1]: x", &january, &stamp));
    ck_assert(stamp.at_ns == THEN);
    ck_assert(!stamp_find("no time here: 12:30", &january, &stamp));
}

/* Stores the latest match of a log line in `context`. Exception: a match for a list of voters does
 * not replace an earlier match that names a node. */
static void keep_last_match(void *context, const struct log_format *format, struct match *match)
{
    (void)format;
    free(match->fact.text);
    if (match->fact.kind != FACT_VOTERS || !((struct match *)context)->fact.node)
        *(struct match *)context = *match;
}

TEST(the_same_event_is_read_from_the_lines_of_every_system)
{
    static const struct {
        const char *line;
        enum fact_kind kind;
        uint64_t node, peer, term;
    } rows[] = {
        {"INFO: 1a became candidate at term 3", FACT_CANDIDATE, 0x1a, 0, 3},
        {"{\"msg\":\"1a became candidate at term 3\"}", FACT_CANDIDATE, 0x1a, 0, 3},
        {"INFO became candidate at term 59, term: 59, raft_id: 1", FACT_CANDIDATE, 1, 0, 59},
        {"[\"became candidate at term 3\"] [term=3] [raft_id=7]", FACT_CANDIDATE, 7, 0, 3},
        {"[RaftManager id=0] Completed transition to CandidateState(localId=0, epoch=3)",
         FACT_CANDIDATE, 1, 0, 3},
        {"1a [logterm: 2, index: 8, vote: 0] cast MsgVote for 2b [logterm: 2, index: 8] at term 3",
         FACT_VOTED, 0x1a, 0x2b, 3},
        {"[\"received votes response\"] [vote=false] [from=8] [raft_id=7] [term=3]", FACT_REFUSAL,
         7, 8, 3},
        {"[\"received votes response\"] [vote=true] [from=8] [raft_id=7] [term=3]", FACT_GRANT, 7,
         8, 3},
        {"[RaftManager id=4] Insufficient remaining votes to become leader (rejected by [1, 2]).",
         FACT_REFUSAL, 5, 0, 0},
        {"[RaftManager id=0] Completed transition to ResignedState(localId=0, epoch=6) from "
         "Leader(",
         FACT_FOLLOWER, 1, 0, 6},
        {"[DEBUG] storage.raft: pre-vote denied: from=7f term=243 tally=1", FACT_REFUSAL, 0, 0,
         243},
        {"1a [term: 2] received a MsgApp message with higher term from 2b [term: 3]",
         FACT_HIGHER_TERM, 0x1a, 0x2b, 3},
    };
    struct matcher *matcher = matcher_new();
    for (size_t i = 0; i < countof(rows); i++) {
        struct match match = {0};
        const struct matched matched = {NULL, keep_last_match, &match};
        const char *at = rows[i].line;
        ck_assert_msg(matcher_read(matcher, rows[i].line, &at, &matched) > 0, "%s", rows[i].line);
        ck_assert_msg(match.fact.kind == rows[i].kind && match.fact.node == rows[i].node &&
                          match.fact.peer == rows[i].peer && match.fact.term == rows[i].term,
                      "%s", rows[i].line);
    }
    matcher_free(matcher);
}

TEST(truncated_lines_match_no_pattern)
{
    static const char *const lines[] = {
        "1a became candidate at term ",
        "1a became candidate at term 3x",
        "xyz became candidate at ter",
        "1a [logterm: 2, index: 8, vote: 0] cast MsgVote for ",
        "1a became candidate at term 99999999999999999999999",
    };
    struct matcher *matcher = matcher_new();
    for (size_t i = 0; i < countof(lines); i++) {
        struct match match = {0};
        const struct matched matched = {NULL, keep_last_match, &match};
        const char *at = lines[i];
        ck_assert_msg(matcher_read(matcher, lines[i], &at, &matched) == 0, "%s", lines[i]);
    }
    matcher_free(matcher);
}
