/* Lists the rules that differ between Kafka's releases. Each KRaft preset names its own row with
 * the option `protocol`. The sources are KafkaRaftClient, QuorumState, LeaderState and RaftUtil in
 * kafka-raft 3.9.1, 4.0.2, 4.1.2 and 4.3.1. */
#include "raft/kraft/kraft.h"

/* KafkaRaftClient has this constant up to 4.2. In 4.3, a setting replaces it (KIP-1219). */
enum { MAX_FETCH_SIZE_BYTES = 8 * 1024 * 1024 };

static const struct kraft_release releases[] = {
    [RAFT_KRAFT_3_9] = {.chunk_bytes = MAX_FETCH_SIZE_BYTES,
                        .backoff = {.step_ns = 100 * KRAFT_MS, .doublings_max = 21}},
    [RAFT_KRAFT_4_0] = {.chunk_bytes = MAX_FETCH_SIZE_BYTES,
                        .backoff = {.step_ns = 50 * KRAFT_MS,
                                    .least_steps = 1,
                                    .doublings_max = 11,
                                    .jitter_ms = 49},
                        .resigned_keeps_timer = true},
    [RAFT_KRAFT_4_1] = {.chunk_bytes = MAX_FETCH_SIZE_BYTES,
                        .resigned_keeps_timer = true,
                        .sends_commits = true},
    [RAFT_KRAFT_4_3] = {.chunk_bytes = DEFAULT_SNAPSHOT_CHUNK_BYTES,
                        .resigned_keeps_timer = true,
                        .sends_commits = true,
                        .skips_active_voters = true,
                        .observer_keeps_leader = true},
};

const struct kraft_release *kraft_release_of(enum raft_protocol protocol)
{
    must((size_t)protocol < sizeof releases / sizeof *releases && releases[protocol].chunk_bytes);
    return &releases[protocol];
}
