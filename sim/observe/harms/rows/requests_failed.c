#include "sim/observe/harms/outages.h"

/* Finds the client whose failures went on longest, and counts all of its failed requests. */
static struct harm_sign detect_failed_requests(const struct harm_view *view)
{
    const struct service *service = measures_service(view->measures);
    struct harm_sign result = {0};
    for (uint32_t number = 1; number <= view->cluster->scenario->client_count; number++) {
        for (struct flow_id id = {number, 0}; id.kind < FLOW_PARTITION; id.kind++) {
            const struct client_flow *client = client_flow_at(service, id);
            const struct stretch *worst =
                view->as_client ? &client->all_bursts.worst : &client->bursts.worst;
            uint64_t length_ns = worst->to_ns - worst->from_ns;
            if (length_ns > result.length_ns &&
                is_long_trouble(view, (struct troubled_period){*worst, id, true}))
                result = (struct harm_sign){.count = client->failed,
                                            .length_ns = length_ns,
                                            .began_ns = worst->from_ns,
                                            .ended_ns = worst->to_ns,
                                            .subject = encode_client_or_partition(id),
                                            .limit_count = FAILURE_BURSTS_MIN};
        }
    }
    return result;
}

static const char *describe_failed_requests(const struct harm_view *view,
                                            const struct harm_sign *result)
{
    const struct scenario *scenario = view->cluster->scenario;
    struct flow_id id = decode_client_or_partition(result->subject);
    const struct client_flow *client = client_flow_at(measures_service(view->measures), id);
    const char *writes =
        scenario->clients[id.number - 1].kind == CLIENT_PRODUCES ? "records" : "commands";
    return str("%s of %s %s from %s failed", str_count(client->failed),
               str_count(client->failed + client->succeeded),
               id.kind == FLOW_READS ? "reads" : writes, client_or_partition_text(scenario, id));
}

#define FAILURES_COUNTED                                                                           \
    "client.failed_share command.refused command.unknown read.refused read.unknown "               \
    "produce.unknown"

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    const struct service *service = measures_service(view->measures);
    const struct flow_id id = decode_client_or_partition(result->subject);
    const struct client_flow *client = client_flow_at(service, id);
    const struct failure_bursts *bursts = view->as_client ? &client->all_bursts : &client->bursts;
    return flow_part(service, PART_FAILURES, id,
                     (struct interval){result->began_ns, bursts->worst_last_ns});
}

const struct harm harm_requests_failed = {
    .name = "requests-failed",
    .title = "many requests failed",
    .predicate = "had many failed requests",
    .help = "more than 1 in 20 of a client's requests failed intermittently, and this lasted "
            "longer than an ordinary failover",
    .metric = "client.failed_share",
    .kind = HARM_EXCESS,
    .implies = HARM_BIT(records_dropped),
    .counts_in = FAILURES_COUNTED,
    .expected_through = {.high = FAILURES_COUNTED},
    .find = detect_failed_requests,
    .text = describe_failed_requests,
    .part = find_part,
};
