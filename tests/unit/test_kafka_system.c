/* Tests the Kafka support of `raftsim live`: log parsing, generated settings, and finding an
 * installation. The log lines come from Kafka 3.9.1 and 4.3.1, without the fields that raftsim
 * ignores. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/live/servers/kafka_segments.h"
#include "sim/live/servers/kafka_settings.h"
#include "tests/unit/unit.h"

#define CLUSTER(raft) "\"cluster\": {\"nodes\": 3, \"raft\": {" raft "}}"
#define KRAFT_4 "\"preset\": \"kraft-4.3\""
#define TOPICS                                                                                     \
    "\"topics\": [{\"name\": \"a.b\", \"partitions\": 1, \"replication_factor\": 2, "              \
    "\"unclean_leader_election\": true, \"flush_each_record\": true}, "                            \
    "{\"name\": \"orders\", \"partitions\": 2, \"min_insync_replicas\": 2}]"
#define ELECTOR(more) TOPICS ", \"elector\": {\"rules\": \"kraft\"" more "}"
#define BROKERS(more) CLUSTER(KRAFT_4) ", " ELECTOR(more)

/* Parses a 60 s scenario with the given top-level keys, and fails the test if it is invalid. */
static void parse_scenario(struct scenario *scenario, const char *json_keys)
{
    struct text json = {0};
    struct error error;
    text_add(&json, "{\"duration\": \"60s\", %s}", json_keys);
    ck_assert_msg(scenario_parse(scenario, "kafka.json", json.data, json.count, &error), "%s",
                  error.text);
    text_close(&json);
}

static struct node_options first_node_options(const struct scenario *scenario)
{
    return (struct node_options){.raft = scenario->nodes[1].options,
                                 .host = scenario->nodes[1].host};
}

/* ---- parsing log lines ---- */

struct line {
    uint32_t node;
    const char *text;
    const char *expected; /* the expected trace events, as append_event_text() prints them */
};

/* Appends a trace event to the text in `context`, such as "n1 voted t2 p1". The letters t, p, i and
 * v mark the event's term, peer, index and value; fields that are 0 are omitted. Skips a
 * "follows" event that names no leader. */
static void append_event_text(void *context, struct record record)
{
    struct text *records = context;
    bool explains = record.kind == RECORD_REFUSED || record.kind == RECORD_PARTITION_DECIDED ||
                    record.kind == RECORD_PARTITION_CHANGED;
    if (record.kind == RECORD_FOLLOWS && !record.peer)
        return;
    text_add(records, "%sn%" PRIu32 " %s", records->count ? "; " : "", record.node,
             record_info(record.kind)->name);
    const uint64_t fields[] = {record.term, record.peer, record.index, record.value};
    for (size_t i = 0; i < countof(fields); i++)
        if (fields[i])
            text_add(records, " %c%" PRIu64, "tpiv"[i], fields[i]);
    if (explains)
        text_add(records, " (%s%s)", record.prevote ? "pre-vote, " : "",
                 record_detail_name(&record));
}

/* Parses each log line and checks the trace events that it produces. The list ends with {0}. */
static void assert_log_lines_yield_events(const struct line *lines)
{
    struct scenario scenario;
    struct text records = {0};
    parse_scenario(&scenario, BROKERS(""));
    struct deployment deployment = {.scenario = &scenario,
                                    .state = allocate(1, system_kafka.state_size),
                                    .emit = append_event_text,
                                    .context = &records};
    for (; lines->node; lines++) {
        text_clear(&records);
        system_kafka.read(&deployment, lines->node, lines->text);
        ck_assert_msg(strcmp(text_of(&records), lines->expected) == 0, "%s\ntold: %s\nexpected: %s",
                      lines->text, text_of(&records), lines->expected);
    }
    system_kafka.close(&deployment);
    free(deployment.state);
    text_close(&records);
    scenario_close(&scenario);
}

#define LINE(id, part, text) id, "[2026-12-25 18:29:07,049] INFO [" part " id=" #id "] " text
#define RAFT(id, text) LINE(id, "RaftManager", text)
#define TO(id, text) RAFT(id, "Completed transition to " text)
#define CONTROLLER(id, text) LINE(id, "QuorumController", text)
#define BROKER(id, text) LINE(id, "Broker", text)
#define REJECTED(id, fields, epoch)                                                                \
    RAFT(id, "Vote request VoteRequestData(voterId=" #id ", topics=[TopicData(partitions=["        \
             "PartitionData(partitionIndex=0, " fields ")])]) with epoch " #epoch " is rejected")

TEST(a_split_vote_and_the_election_after_it_are_read_from_kafka_3)
{
    assert_log_lines_yield_events((const struct line[]){
        {RAFT(1, "Attempting durable transition to Unattached(epoch=0, votedKey=null) from null"),
         ""},
        {TO(1, "Unattached(epoch=0, votedKey=null, voters=[1, 2, 3]) from null"),
         "n1 started; n1 became_follower"},
        {TO(1, "FollowerState(fetchTimeoutMs=2000, epoch=1, leader=2, voters=[1, 2, 3]) from "
               "Unattached(epoch=0, votedKey=null)"),
         "n1 became_follower t1 p2; n1 follows t1 p2"},
        {RAFT(1, "High watermark set to Optional[LogOffsetMetadata(offset=1)] for the first time "
                 "for epoch 1 (org.apache.kafka.raft.FollowerState)"),
         ""},
        {REJECTED(1, "candidateEpoch=1, candidateId=3", 1), "n1 refused t1 p3 (knows a leader)"},
        {TO(1, "CandidateState(localId=1, localDirectoryId=T40kX0DvuCJ3Nq8jQNBjOA,epoch=2, "
               "retries=1) from FollowerState(fetchTimeoutMs=2000, epoch=1, leader=2)"),
         "n1 became_candidate t2; n1 voted t2 p1"},
        {REJECTED(1, "candidateEpoch=2, candidateId=3", 2), "n1 refused t2 p3 (voted already)"},
        {TO(1, "CandidateState(localId=1,epoch=3) from CandidateState(localId=1,epoch=2)"),
         "n1 became_candidate t3; n1 voted t3 p1"},
        {TO(1, "Leader(localReplicaKey=ReplicaKey(id=1), epoch=3, epochStartOffset=18) from "
               "CandidateState(localId=1,epoch=3)"),
         "n1 became_leader t3 p1; n1 follows t3 p1"},
        {RAFT(1, "High watermark set to LogOffsetMetadata(offset=19) for the first time for epoch "
                 "3 based on indexOfHw 1 and voters []"),
         "n1 committed t3 i19"},
        {TO(1, "Unattached(epoch=4, votedKey=null) from Leader(localReplicaKey=ReplicaKey(id=1), "
               "epoch=3)"),
         "n1 became_follower t4"},
        {REJECTED(1, "candidateEpoch=4, candidateId=2", 4), "n1 refused t4 p2 (log older)"},
        {0}});
}

TEST(a_pre_vote_of_kafka_4_is_for_the_next_term)
{
    assert_log_lines_yield_events((const struct line[]){
        {TO(3, "FollowerState(epoch=1, leader=1, votedKey=Optional.empty) from null"),
         "n3 started t1; n3 became_follower t1 p1; n3 follows t1 p1"},
        {RAFT(3, "Rejecting Vote request (preVote=true) from replica (ReplicaKey(id=2)) since we "
                 "are in FollowerState with leader 1 in epoch 1, hasFetchedFromLeader=true"),
         ""},
        {REJECTED(3, "replicaEpoch=1, replicaId=2, preVote=true", 1),
         "n3 refused t2 p2 (pre-vote, leader lease)"},
        {TO(3, "ProspectiveState(epoch=1, leaderId=OptionalInt[1], votedKey=Optional.empty, "
               "epochElection=EpochElection[voterStates={1=VoterState(replicaKey=ReplicaKey(id=1))"
               "}]) from FollowerState(epoch=1, leader=1)"),
         "n3 became_precandidate t1"},
        {REJECTED(3, "replicaEpoch=1, replicaId=2, preVote=true", 1),
         "n3 refused t2 p2 (pre-vote, log older)"},
        {TO(3, "ProspectiveState(epoch=1, votedKey=Optional[ReplicaKey(id=2)]) from "
               "ProspectiveState(epoch=1, votedKey=Optional.empty)"),
         "n3 voted t1 p2"},
        {0}});
}

TEST(a_resignation_counts_as_a_step_down_only_if_the_leader_lost_its_quorum)
{
#define LEADS                                                                                      \
    TO(2, "Leader(localReplicaKey=ReplicaKey(id=2), epoch=4) from CandidateState(epoch=4)")
#define RESIGNS TO(2, "ResignedState(localId=2, epoch=4) from Leader(epoch=4)")
    assert_log_lines_yield_events((const struct line[]){
        {LEADS, "n2 became_leader t4 p2; n2 follows t4 p2; n2 voted t4 p2"},
        {RESIGNS, "n2 became_follower t4"},
        {LEADS, "n2 became_leader t4 p2; n2 follows t4 p2"},
        {RAFT(2, "Did not receive fetch request from the majority of the voters within 3000ms."),
         ""},
        {RESIGNS, "n2 stepped_down t4; n2 became_follower t4"},
        {0}});
}

#define ACTIVE(id, epoch) CONTROLLER(id, "Becoming the active controller at epoch " #epoch ", next")
#define WRITES(id, operation, offset)                                                              \
    CONTROLLER(id, "Read-write operation " operation "(439575548) will be completed when the log " \
                   "reaches offset " #offset ".")
#define COMMITS(id, offset, epoch)                                                                 \
    CONTROLLER(id, "Completing purgatory items up to offset " #offset " and epoch " #epoch ".")
#define REPLAYS(id, offset, epoch)                                                                 \
    CONTROLLER(id, "Replaying commits from the active node up to offset " #offset                  \
                   " and epoch " #epoch ".")
#define CHANGE(id, how, text)                                                                      \
    CONTROLLER(id, how "partition change for t1-1 with topic ID 7Ku9RSI_Tqm-dDoEuB24YQ: " text)
#define FENCES(id, broker)                                                                         \
    CONTROLLER(                                                                                    \
        id,                                                                                        \
        "Replayed BrokerRegistrationChangeRecord modifying the registration for broker " #broker   \
        ": BrokerRegistrationChangeRecord(brokerId=" #broker ", brokerEpoch=11, "                  \
        "fenced=1, inControlledShutdown=0, logDirs=[])")
#define CREATED                                                                                    \
    {ACTIVE(1, 1), ""},                                                                            \
        {CONTROLLER(1, "Replayed PartitionRecord for new partition t1-1 with topic ID 7Ku9 and "   \
                       "PartitionRegistration(replicas=[3, 1, 2], isr=[3, 1, 2], elr=[], "         \
                       "leader=3, leaderRecoveryState=RECOVERED, leaderEpoch=0)."),                \
         ""},                                                                                      \
        {WRITES(1, "createTopics", 26), "n1 partition_decided p3 i2 v1 (initial)"},                \
    {                                                                                              \
        COMMITS(1, 26, 1), "n1 partition_changed p3 i2 v7 (initial)"                               \
    }
#define FAILOVER(id) CHANGE(id, "", "isr: [3, 1, 2] -> [1, 2], leader: 3 -> 1, leaderEpoch: 0 -> 1")

TEST(a_partition_change_is_recorded_once_when_it_is_committed)
{
    assert_log_lines_yield_events((const struct line[]){
        CREATED,
        {CONTROLLER(1, "handleBrokerFenced: changing partition(s): t1-1"), ""},
        {FAILOVER(1), ""},
        {FENCES(1, 3), ""},
        {WRITES(1, "maybeFenceReplicas", 53), "n1 partition_decided p1 i2 v2 (session lost)"},
        {COMMITS(1, 51, 1), ""},
        {REPLAYS(2, 53, 1), "n2 partition_changed t1 p1 i2 v3 (session lost); n2 broker_fenced p3"},
        {FAILOVER(2), ""},
        {FENCES(2, 3), ""},
        {COMMITS(1, 53, 1), ""},
        {CHANGE(1, "", "isr: [1, 2] -> [1], partitionEpoch: 1 -> 2"), ""},
        {WRITES(1, "alterPartition", 60), ""},
        {CHANGE(1, "", "isr: [1] -> [1, 3], partitionEpoch: 2 -> 3"), ""},
        {WRITES(1, "alterPartition", 61), ""},
        {COMMITS(1, 61, 1), "n1 partition_changed t1 p1 i2 v1 (isr shrinks); "
                            "n1 partition_changed t1 p1 i2 v5 (isr expands)"},
        {0}});
}

TEST(a_decision_that_is_lost_with_its_controller_changes_nothing)
{
    assert_log_lines_yield_events((const struct line[]){
        CREATED,
        {CONTROLLER(1, "enterControlledShutdown[3]: changing partition(s): t1-1"), ""},
        {FAILOVER(1), ""},
        {WRITES(1, "processBrokerHeartbeat", 30), "n1 partition_decided p1 i2 v2 (broker stops)"},
        {ACTIVE(2, 2), ""},
        {CHANGE(2, "UNCLEAN ", "isr: [3] -> [2], leader: 3 -> 2, leaderEpoch: 0 -> 1"), ""},
        {WRITES(2, "electUnclean", 31), "n2 partition_decided p2 i2 v3 (unclean)"},
        {COMMITS(2, 31, 2), "n2 partition_changed t1 p2 i2 v2 (unclean)"},
        {REPLAYS(1, 31, 2), ""},
        {CHANGE(1, "UNCLEAN ", "isr: [3] -> [2], leader: 3 -> 2, leaderEpoch: 0 -> 1"), ""},
        {CONTROLLER(2, "handleBrokerFenced: changing partition(s): t1-1"), ""},
        {CHANGE(2, "", "leader: 2 -> -1, leaderEpoch: 1 -> 2"), ""},
        {WRITES(2, "maybeFenceStaleBroker", 40), "n2 partition_decided i2 v4 (session lost)"},
        {COMMITS(2, 40, 2), "n2 partition_changed t2 i2 v2 (session lost)"},
        {0}});
}

TEST(a_broker_leads_after_the_change_and_gives_up_only_partitions_led_since_its_start)
{
#define TAKES_OVER                                                                                 \
    BROKER(1, "Leader t1-1 with topic id Some(7Ku9) starts at leader epoch 1 from offset 21 with " \
              "partition epoch 1, high watermark 20, ISR [1,2]")
#define FOLLOWS                                                                                    \
    BROKER(1, "Follower t1-1 starts at leader epoch 2 from offset 61 with partition epoch 4. "     \
              "Current leader is 3. Previous leader Some(3) and previous leader epoch was 2.")
    assert_log_lines_yield_events((const struct line[]){
        CREATED,
        {FAILOVER(1), ""},
        {WRITES(1, "electPreferred", 30), "n1 partition_decided p1 i2 v2 (preferred)"},
        {TAKES_OVER, "n1 partition_changed t1 p1 i2 v3 (preferred); n1 partition_led t1 i2 v21"},
        {COMMITS(1, 30, 1), ""},
        {FOLLOWS, "n1 partition_left t1 i2 v61"},
        {FOLLOWS, ""},
        {TAKES_OVER, "n1 partition_led t1 i2 v21"},
        {BROKER(1, "Creating new partition t1-1 with topic id 7Ku9."), ""},
        {FOLLOWS, ""},
        {0}});
}

TEST(a_restarted_broker_leads_nothing_until_it_is_registered)
{
    assert_log_lines_yield_events((const struct line[]){
        {LINE(1, "BrokerServer", "Transition from SHUTDOWN to STARTING"), ""},
        {TAKES_OVER, ""},
        {FOLLOWS, ""},
        {LINE(1, "BrokerLifecycleManager", "Successfully registered broker 1 with broker"), ""},
        {TAKES_OVER, "n1 partition_led t1 i2 v21"},
        {0}});
}

TEST(a_line_that_is_truncated_or_has_an_unknown_name_produces_no_record)
{
    assert_log_lines_yield_events((const struct line[]){
        {1, "", ""},
        {1, " [RaftManager id=", ""},
        {TO(1, "CandidateState(localId=1,epoch=2"), ""},
        {TO(1, "NewState(epoch=2) from null"), ""},
        {REJECTED(1, "candidateEpoch=0, candidateId=4", 0), ""},
        {BROKER(1, "Leader t1-2 starts at leader epoch 1 from offset 0"), ""},
        {BROKER(1, "Leader t2-0 starts at leader epoch 1 from offset 0"), ""},
        {BROKER(1, "Leader __consumer_offsets-0 starts at leader epoch 1 from offset 0"), ""},
        {0}});
}

/* ---- settings ---- */

/* Checks that `text` contains each of `lines`, a NULL-terminated list, and then clears `text`. */
static void assert_has_lines_and_clear(struct text *text, const char *const *lines)
{
    for (; *lines; lines++) {
        const char *at = strstr(text_of(text), *lines);
        ck_assert_msg(at && at[strlen(*lines)] == '\n', "no %s in\n%s", *lines, text_of(text));
    }
    text_clear(text);
}
#define HAS(text, ...) assert_has_lines_and_clear(text, (const char *const[]){__VA_ARGS__, NULL})

TEST(a_node_has_its_roles_and_the_timeouts_of_the_scenario)
{
    struct scenario scenario;
    struct text text = {0};
    parse_scenario(
        &scenario,
        "\"cluster\": {\"nodes\": [\"a\", \"b\", \"c\"], \"controllers\": [\"b\", \"c\"], "
        "\"brokers\": [\"a\", \"b\"], \"raft\": {" KRAFT_4 ", \"election_timeout\": [\"4s\", "
        "\"5s\"], \"quorum_timeout\": \"6s\", \"candidate_timeout\": [\"700ms\", \"1400ms\"]}}, "
        "\"topics\": [{\"name\": \"t\", \"partitions\": 1}], \"elector\": {\"rules\": \"kraft\", "
        "\"timeout\": \"3s\", \"heartbeat\": \"250ms\", \"rebalance\": \"0s\"}");
    struct node_options options = first_node_options(&scenario);
    kafka_format_server_properties(&text, &scenario, 1, &options);
    HAS(&text, "node.id=1", "process.roles=broker", "listeners=PLAINTEXT://10.77.0.1:9092",
        "controller.quorum.voters=2@10.77.0.2:9093,3@10.77.0.3:9093",
        "broker.heartbeat.interval.ms=250", "replica.lag.time.max.ms=30000");
    kafka_format_server_properties(&text, &scenario, 2, &options);
    HAS(&text, "process.roles=broker,controller",
        "listeners=PLAINTEXT://10.77.0.2:9092,CONTROLLER://10.77.0.2:9093");
    kafka_format_server_properties(&text, &scenario, 3, &options);
    HAS(&text, "process.roles=controller", "controller.quorum.fetch.timeout.ms=4000",
        "controller.quorum.election.timeout.ms=700", "broker.session.timeout.ms=3000",
        "auto.leader.rebalance.enable=false");
    scenario_close(&scenario);

    parse_scenario(&scenario, CLUSTER(KRAFT_4));
    kafka_format_server_properties(&text, &scenario, 1, &options);
    HAS(&text, "process.roles=controller");
    scenario_close(&scenario);
    text_close(&text);
}

TEST(the_listed_overrides_are_written_and_leave_the_registration_timeout_alone)
{
    struct scenario scenario;
    struct text text = {0};
    parse_scenario(&scenario, BROKERS(""));
    struct node_options options = first_node_options(&scenario);
    struct settings overrides = system_kafka.overridden_defaults(&scenario);
    kafka_format_server_properties(&text, &scenario, 1, &options);
    ck_assert_uint_gt(overrides.count, 0);
    for (uint32_t i = 0; i < overrides.count; i++)
        ck_assert_ptr_nonnull(strstr(text.data, overrides.items[i]));
    ck_assert_ptr_null(strstr(text.data, "initial.broker.registration"));
    scenario_close(&scenario);
    text_close(&text);
}

TEST_EACH(a_segment_yields_the_writes_of_its_complete_batches_unless_it_is_compressed, 0, 2)
{
    /* The header has the length, the version and the compression. The records are writes 7 and 258,
     * and the second one's time takes two bytes. */
    uint8_t batch[84] = {[11] = 72, [16] = 2, [22] = (uint8_t)_i};
    static const uint8_t first[] = {20, 0, 0, 0, 1, 8, 0, 0, 0, 7, 0};
    static const uint8_t second[] = {22, 0, 0x90, 3, 2, 1, 8, 0, 0, 1, 2, 0};
    memcpy(batch + 61, first, sizeof first);
    memcpy(batch + 72, second, sizeof second);
    char folder[] = "/tmp/raftsim-segment-XXXXXX";
    ck_assert_ptr_nonnull(mkdtemp(folder));
    FILE *file = fopen(path_join(folder, "0.log").text, "wb");
    for (size_t i = 0; i < 3; i++)
        fwrite(batch, 1, sizeof batch - (i == 2), file);
    fclose(file);
    struct write_ids ids = {0};
    struct error error;
    bool ok = kafka_read_segments(folder, &ids, &error);
    directory_remove(folder);
    ck_assert_int_eq(ok, !_i);
    ck_assert_uint_eq(ids.count, _i ? 0 : 4);
    for (size_t i = 0; i < ids.count; i++)
        ck_assert_uint_eq(ids.items[i], i % 2 ? 258 : 7);
    free(ids.items);
}

TEST(topic_and_producer_settings_match_the_scenario)
{
    struct scenario scenario;
    struct text text = {0};
    parse_scenario(&scenario,
                   BROKERS("") ", \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": "
                               "\"1s\", \"acks\": 1, \"give_up\": \"2s\"}}]");
    kafka_format_topics(&text, &scenario);
    ck_assert_str_eq(
        text_of(&text),
        "t0 min.insync.replicas=1,unclean.leader.election.enable=true,flush.messages=1 1,2\n"
        "t1 min.insync.replicas=2,unclean.leader.election.enable=false 2,3,1 3,1,2\n");
    text_clear(&text);
    kafka_format_client_properties(&text, &scenario, &scenario.clients[0]);
    HAS(&text, "bootstrap.servers=10.77.0.1:9092,10.77.0.2:9092,10.77.0.3:9092", "acks=1",
        "request.timeout.ms=2000", "delivery.timeout.ms=2005", "buffer.memory=33554432");
    text_close(&text);
    scenario_close(&scenario);
}

TEST(a_consumer_gets_its_group_and_the_offsets_topic_keeps_its_name)
{
    struct scenario scenario;
    struct text text = {0};
    parse_scenario(
        &scenario,
        BROKERS("") ", \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": "
                    "\"1s\"}}, {\"consume\": {\"topic\": \"orders\", \"group\": \"g\"}}]");
    kafka_format_topics(&text, &scenario);
    ck_assert_ptr_nonnull(strstr(text_of(&text), "\n__consumer_offsets min.insync.replicas=1,"));
    text_clear(&text);
    kafka_format_client_properties(&text, &scenario, &scenario.clients[1]);
    HAS(&text, "group.id=g", "request.timeout.ms=30000");
    text_close(&text);
    scenario_close(&scenario);
}

TEST(an_option_that_kafka_does_not_support_is_refused_with_its_key)
{
    static const struct server kafka_3 = {&system_kafka, "", "3.9.1", "kraft-3.9"},
                               kafka_4 = {&system_kafka, "", "4.3.1", "kraft-4.3"};
    static const struct {
        const struct server *server;
        /* `json_keys` holds the top-level keys of the scenario. `key` is the key that must be
         * refused, or "" if the scenario must be accepted. */
        const char *json_keys, *key;
    } rows[] = {
        {&kafka_4, CLUSTER(KRAFT_4), ""},
        {&kafka_4, BROKERS(", \"elr\": true, \"rebalance\": \"0s\""), ""},
        {&kafka_4,
         CLUSTER(KRAFT_4 ", \"election_timeout\": [\"1001ms\", \"1001ms\"], "
                         "\"quorum_timeout\": \"1501500us\""),
         ""},
        {&kafka_3, CLUSTER(KRAFT_4), "pre_vote"},
        {&kafka_4, CLUSTER("\"preset\": \"etcd\""), "flavor"},
        {&kafka_4, CLUSTER(KRAFT_4 ", \"election_timeout\": [\"2s\", \"4s\"]"), "election_timeout"},
        {&kafka_4,
         CLUSTER(KRAFT_4 ", \"election_timeout\": [\"4s\", \"4s\"], \"quorum_timeout\": \"3s\""),
         "quorum_timeout"},
        {&kafka_4, CLUSTER(KRAFT_4 ", \"heartbeat\": \"100ms\""), "heartbeat"},
        {&kafka_4, CLUSTER(KRAFT_4) ", " TOPICS, ""},
        {&kafka_4, CLUSTER(KRAFT_4) ", " TOPICS ", \"elector\": {\"rules\": \"fixed\"}",
         "elector.rules"},
        {&kafka_4, BROKERS(", \"heartbeat\": \"0s\""), "elector.heartbeat"},
        {&kafka_4, BROKERS(", \"timeout\": \"1500us\""), "elector.timeout"},
        {&kafka_4, BROKERS(", \"replica_lag\": \"100ms\""), "elector.replica_lag"},
        {&kafka_4, BROKERS(", \"rebalance\": \"1500ms\""), "elector.rebalance"},
        {&kafka_4, BROKERS(", \"retry\": \"1s\""), "elector.retry"},
        {&kafka_4, BROKERS(", \"timeout\": \"4s\", \"check\": \"500ms\""), ""},
        {&kafka_4, BROKERS(", \"check\": \"0s\""), "elector.check"},
        {&kafka_3, CLUSTER("\"preset\": \"kraft-3.9\"") ", " ELECTOR(", \"elr\": true"),
         "elector.elr"},
        {&kafka_4, CLUSTER(KRAFT_4) ", \"clients\": [{\"propose\": {\"every\": \"1s\"}}]",
         "clients"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct scenario scenario;
        struct error error = {0};
        const char *key = NULL;
        parse_scenario(&scenario, rows[i].json_keys);
        struct node_options options = first_node_options(&scenario);
        bool accepted = kafka_supports_settings(rows[i].server, &scenario, &options, &key, &error);
        ck_assert_msg(strcmp(accepted ? "" : key, rows[i].key) == 0, "%s: %s", rows[i].json_keys,
                      accepted ? "accepted" : error.text);
        scenario_close(&scenario);
    }
}

/* ---- finding a Kafka installation ---- */

/* Creates an empty executable file called `name`, or a folder if the name ends in "/". The parent
 * folder is made->items[0]. Adds the new path to `made`, so that the test can remove it. */
static void create_fake_file(struct paths *made, const char *name)
{
    struct text path = {0};
    text_add(&path, "%s/%s", made->items[0], name);
    FILE *file = ends_with(name, "/") ? NULL : fopen(path.data, "w");
    ck_assert(file ? fclose(file) == 0 && chmod(path.data, 0700) == 0
                   : mkdir(path.data, 0700) == 0);
    paths_add(made, path.data);
    text_close(&path);
}

/* Checks that looking for Kafka in `folder` fails with an error that contains `words`. */
static void assert_kafka_not_found(const char *folder, const char *words)
{
    struct server server = {.system = &system_kafka};
    struct error error;
    ck_assert(!system_kafka.find(&server, folder, &error));
    ck_assert_msg(strstr(error.text, words), "%s", error.text);
}

TEST(a_kafka_installation_needs_its_jars_and_java_and_a_jdk_if_there_are_topics)
{
    char folder[] = "/tmp/raftsim-XXXXXX";
    const char *given_home = getenv("JAVA_HOME"), *key;
    char *home = given_home ? copy_text(given_home) : NULL;
    struct paths made = {0};
    ck_assert_ptr_nonnull(mkdtemp(folder));
    paths_add(&made, folder);
    setenv("JAVA_HOME", folder, 1);

    assert_kafka_not_found(folder, "no kafka_2.*.jar");
    create_fake_file(&made, "kafka_2.12-3.6.2.jar");
    assert_kafka_not_found(folder, "use 3.9 or later");
    create_fake_file(&made, "libs/");
    create_fake_file(&made, "libs/kafka_2.13-4.3.1.jar");
    assert_kafka_not_found(folder, "add log4j-slf4j");
    create_fake_file(&made, "libs/log4j-slf4j-impl-2.25.3.jar");
    assert_kafka_not_found(folder, "needs Java");
    create_fake_file(&made, "bin/");
    create_fake_file(&made, "bin/java");
    struct server server = {.system = &system_kafka};
    struct error error;
    ck_assert_msg(system_kafka.find(&server, folder, &error), "%s", error.text);
    ck_assert(ends_with(server.path, "/libs"));
    ck_assert_str_eq(server.version, "4.3.1");
    ck_assert_str_eq(server.preset, "kraft-4.3");

    struct scenario controllers, brokers;
    parse_scenario(&controllers, CLUSTER(KRAFT_4));
    parse_scenario(&brokers, BROKERS(""));
    struct node_options options = first_node_options(&brokers);
    ck_assert(system_kafka.accepts(&server, &controllers, &options, &key, &error));
    ck_assert(!system_kafka.accepts(&server, &brokers, &options, &key, &error));
    ck_assert_ptr_nonnull(strstr(error.text, "needs a JDK"));
    create_fake_file(&made, "bin/javac");
    ck_assert(system_kafka.accepts(&server, &brokers, &options, &key, &error));

    scenario_close(&controllers);
    scenario_close(&brokers);
    ck_assert_int_eq(home ? setenv("JAVA_HOME", home, 1) : unsetenv("JAVA_HOME"), 0);
    free(home);
    for (size_t i = made.count; i-- > 0;)
        ck_assert_int_eq(remove(made.items[i]), 0);
    paths_close(&made);
}
