#include "sim/scenario/guesses.h"

#include "sim/base/hint.h"
#include "sim/base/suggest.h"

static const struct guess guesses[] = {
    {GUESS_KEY, "jitter variance stddev min-latency max-latency",
     "for a delay that varies, give a distribution as the value, such as {\"normal\": [\"20ms\", "
     "\"5ms\"]} or {\"uniform\": [\"15ms\", \"25ms\"]}",
     NULL},
    {GUESS_KEY, "clock-drift clock-skew clock-offset drift skew",
     "clocks are set at the top level, as in \"clock\": {\"n3\": {\"drift_ppm\": 100000, "
     "\"offset\": \"50ms\"}} (100000 is 10 % fast)",
     NULL},
    {GUESS_KEY,
     "writes-per-second requests-per-second ops-per-second rate write-rate rps qps throughput",
     "a client's rate is the time between its requests, as in \"clients\": [{\"propose\": "
     "{\"every\": \"10ms\"}}]",
     NULL},
    {GUESS_KEY, "producer producers consumer consumers",
     "these are clients, as in \"clients\": [{\"produce\": {\"topic\": \"orders\", \"every\": "
     "\"10ms\"}}, {\"consume\": {\"topic\": \"orders\", \"group\": \"g1\"}}]",
     NULL},
    {GUESS_KEY, "between link pair",
     "a link is written as \"from\": \"n1\", \"to\": \"n2\", \"both\": true", NULL},
    {GUESS_KEY, "direction inbound outbound",
     "to drop messages in one direction, write \"do\": \"cut\" and name the node in \"to\" (for "
     "what it receives) or in \"from\" (for what it sends), without \"node\"",
     NULL},
    {GUESS_KEY, "repeat repeats times repetitions",
     "to repeat an action, put it in \"chaos\" with times such as \"from\": \"5s\", \"every\": "
     "\"10s\", \"until\": \"40s\", which acts at 15s, 25s and 35s",
     NULL},
    {GUESS_KEY, "zone rack region datacenter",
     "zones are declared in \"cluster\", as in \"zones\": {\"east\": [\"n1\", \"n2\"]}, and used "
     "as in \"node\": \"zone:east\", or a client's \"at\": \"zone:east\"",
     NULL},
    {GUESS_KEY, "intra-zone inter-zone cross-zone inter-zone-latency cross-zone-latency",
     "set this in \"network\" for each pair of zones, as in \"links\": [{\"from\": \"zone:east\", "
     "\"to\": \"zone:west\", \"both\": "
     "true, \"latency\": \"30ms\"}]",
     NULL},
    {GUESS_KEY, "vary matrix",
     "a key has one value" TERMINAL_HINT(
         "; to try several values, use raftsim compare FILE --matrix PATH=A,B"),
     NULL},
    {GUESS_KEY, "partition partitions",
     "to split the network, put {\"at\": \"5s\", \"do\": \"partition\", \"sides\": [[\"n1\", "
     "\"n2\"], \"others\"]} in \"timeline\"; a topic's partitions are set in topics[0].partitions",
     NULL},
    {GUESS_KEY, "kafka",
     "Kafka needs \"preset\": \"kafka\" in cluster.raft, and at the top level \"topics\": "
     "[{\"name\": \"orders\", \"partitions\": 6}]",
     NULL},
    {GUESS_KEY, "session-timeout broker-session-timeout",
     "a Kafka broker's session timeout is set at the top level, as in \"elector\": {\"timeout\": "
     "\"9s\"}",
     NULL},
    {GUESS_KEY, "replica-lag-time replica-lag-time-max",
     "this is set at the top level, as in \"elector\": {\"replica_lag\": \"30s\"}", NULL},
    {GUESS_KEY, "enable.idempotence enable-idempotence idempotence idempotent",
     "remove it, because simulated producers are always idempotent", NULL},
    {GUESS_OUTER_KEY, "timeout",
     "the length of the run is the top-level \"duration\", Raft's timeout is "
     "cluster.raft.election_timeout, and a Kafka broker's session timeout is elector.timeout",
     NULL},
    {GUESS_ACTION, "restart start start-node revive up bring-up bring-back boot power-on uncrash",
     "to start a node that is down, write \"do\": \"restart\" with its \"node\", or remove this "
     "item and give the crash a \"for\"; \"restart\" also kills and restarts a running node",
     "restart"},
    {GUESS_ACTION, "resume unpause continue unfreeze thaw wake sigcont",
     "to resume a paused node, write \"do\": \"resume\" with its \"node\", or remove this "
     "item and give the pause a \"for\"",
     "resume"},
    {GUESS_ACTION, "reconnect rejoin unisolate connect unblock unpartition",
     "to reconnect a node, write \"do\": \"reconnect\" with its \"node\", or remove this "
     "item and give the fault a \"for\"",
     "reconnect"},
    {GUESS_ACTION, "heal recover restore repair fix",
     "write \"do\": \"restart\" with the \"node\" if it is down, \"resume\" if it is paused, or "
     "\"reconnect\" if it is cut off",
     "restart"},
    {GUESS_ACTION, "step-down stepdown resign",
     "to make the leader hand over, write \"do\": \"transfer\", \"to\": \"follower\", without "
     "\"node\"",
     NULL},
    {GUESS_ACTION, "rolling-restart rolling-upgrade roll",
     "to restart one node after another, write \"do\": \"stop\", \"node\": \"each:node\" (or "
     "\"each:broker\"), with times such as \"every\": \"10s\", \"for\": \"3s\"",
     NULL},
    {GUESS_ACTION, "power-loss power-failure power-cut power-outage",
     "write \"do\": \"crash\", \"power\": true", NULL},
    {GUESS_ACTION, "clock-skew skew",
     "write \"do\": \"clock-jump\" with \"by\": \"500ms\" to shift a clock, or \"do\": "
     "\"clock-drift\" with \"ppm\": 100000 to make it run 10 % fast",
     NULL},
    {GUESS_NODE, "old-leader previous-leader former-leader previous last",
     "after a fault, give that fault \"id\": \"x\" and write \"same-as:x\" here, or end it with "
     "\"for\"; after a \"transfer\", that would be the new leader, so use names: first transfer "
     "to \"n1\", then to \"n2\", and write \"n1\" here",
     NULL},
    {GUESS_NODE, "crashed crashed-node paused isolated same",
     "a role is resolved when the action starts, so give the earlier fault \"id\": \"x\" and "
     "write \"same-as:x\" here; if this item only ends that fault, a \"for\" there can replace it",
     NULL},
    {GUESS_NODE,
     "partition-follower partition-followers partition-replica isr isr-follower non-isr-follower",
     "name the partition too, as in \"partition-follower:TOPIC/0\", \"isr-follower:TOPIC/0\" or "
     "\"non-isr-follower:TOPIC/0\"",
     NULL},
    {GUESS_NODE, "each:follower each:followers each:server each:member each:voter",
     "for one node after another, write \"each:node\" with \"every\"", NULL},
    {GUESS_NODE, "brokers all-brokers",
     "for one broker after another, write \"each:broker\" with \"every\"; for all at once, list "
     "their names",
     NULL},
    {GUESS_NODE, "broker any-broker random-broker partition-leader topic-leader",
     "name a broker, such as \"n1\", or the leader of a partition, as in "
     "\"partition-leader:TOPIC/0\"",
     NULL},
};

const struct guess *guess_find(enum guess_place place, const char *word)
{
    for (size_t i = 0; i < countof(guesses); i++)
        if (guesses[i].place == place && is_word_of(word, guesses[i].words))
            return &guesses[i];
    return NULL;
}
