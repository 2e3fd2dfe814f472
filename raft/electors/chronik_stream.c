/* Chronik's electors since v2.2.7. A follower that receives no records of a partition for the
 * timeout starts one election, which succeeds only if that follower is the Raft leader. */
#include "raft/electors/chronik.h"
#include "raft/room.h"

/* An elector that has nothing to do yet needs no memory for it. */
static void need(struct chronik *chronik)
{
    if (chronik->opened)
        return;
    const struct metadata_layout *layout = chronik->config.metadata->layout;
    silence_open(&chronik->heard, layout->partition_count, layout->broker_count + 1);
    chronik->opened = true;
}

/* The receiver discards heartbeat frames (handle_connection in wal_replication.rs), so an idle
 * partition times out although its leader is healthy. */
static void on_frame(struct chronik *chronik, const struct elector_input *input)
{
    if (input->partition == ELECTOR_ALL)
        return;
    need(chronik);
    must(input->broker <= chronik->config.metadata->layout->broker_count);
    silence_heard(&chronik->heard, input->partition, input->broker, input->now_ns);
}

static bool is_late(const struct chronik *chronik, uint64_t since_ns, uint64_t now_ns)
{
    return now_ns - since_ns > chronik->config.options.timeout_ns;
}

/* The entry goes with the first look at its silence, whatever comes of the election: if it is
 * refused, nobody tries again. */
static void check_broker(struct chronik *chronik, uint32_t broker,
                         const struct elector_input *input, struct elector_output *output)
{
    uint32_t partition;
    while ((partition = silence_first(&chronik->heard, broker)) != SILENCE_NONE) {
        if (!is_late(chronik, silence_since(&chronik->heard, partition), input->now_ns))
            return;
        silence_forget(&chronik->heard, partition);
        chronik_elect(chronik, partition, METADATA_STREAM, output);
    }
}

void *chronik_stream_open(void *memory, const struct elector_config *config)
{
    return chronik_open(memory, config);
}

void chronik_stream_step(void *self, const struct elector_input *input,
                         struct elector_output *output)
{
    struct chronik *chronik = self;
    chronik_initialise(chronik, input, output);
    if (input->kind == ELECTOR_STREAM)
        on_frame(chronik, input);
    else if (input->kind == ELECTOR_ELECT)
        chronik_elect(chronik, input->partition, METADATA_MANUAL, output);
    if (chronik_check_due(chronik, input) && chronik->opened)
        for (uint32_t i = 0; i < chronik->heard.list_count; i++)
            check_broker(chronik, i, input, output);
    chronik_set_deadline(chronik, output);
}

const struct elector_rules elector_chronik_2_2_7 = {
    .name = "chronik-2.2.7",
    .help = "starts one election when a partition's replication stream carries no records, and "
            "ignores heartbeats. This is the elector as it ran in 2.2.8; in 2.2.7 it never "
            "elected a leader",
    .source = "Chronik Stream v2.2.8, leader_election.rs and wal_replication.rs. v2.2.7 does not "
              "await the election, and its monitor deadlocks at the first timeout",
    .liveness = ELECTOR_BY_STREAM,
    .gate = ELECTOR_WHO_LEADS,
    .options = {.check_ns = UINT64_C(5000000000),
                .timeout_ns = UINT64_C(30000000000),
                .heartbeat_ns = UINT64_C(10000000000)},
    .prefers_leader = true,
    .proposes = true,
    .isr_order = true,
    .open = chronik_stream_open,
    .step = chronik_stream_step,
    .close = chronik_close,
};

const struct elector_rules elector_chronik_head = {
    .name = "chronik-head",
    .help = "like chronik-2.2.7, but picks the first replica, and never proposes that choice to "
            "Raft",
    .source = "Chronik Stream v2.2.9 to v2.10.4, leader_election.rs and wal_replication.rs",
    .liveness = ELECTOR_BY_STREAM,
    .gate = ELECTOR_WHO_LEADS,
    .options = {.check_ns = UINT64_C(5000000000),
                .timeout_ns = UINT64_C(30000000000),
                .heartbeat_ns = UINT64_C(10000000000)},
    .open = chronik_stream_open,
    .step = chronik_stream_step,
    .close = chronik_close,
};
