#include "sim/observe/harms/outages.h"

/* Finds the client whose failures went on longest, and counts all of its failed requests. */
static struct harm_sign detect_failed_requests(const struct harm_view *view)
{
    const struct service *service = measures_service(view->measures);
    struct harm_sign result = {0};
    for (uint32_t number = 1; number <= view->cluster->scenario->client_count; number++) {
        for (struct flow_id id = {number, 0}; id.kind < FLOW_PARTITION; id.kind++) {
            const struct client_flow *client = client_flow_at(service, id);
            struct interval time;
            for (size_t next = 0; rounds_next_failing(&client->rounds, &next, &time);)
                if (interval_length_ns(time) > result.length_ns)
                    result = (struct harm_sign){.count = client->failed,
                                                .length_ns = interval_length_ns(time),
                                                .began_ns = time.from_ns,
                                                .ended_ns = time.to_ns,
                                                .subject = encode_client_or_partition(id),
                                                .limit_count = FAILING_ONE_IN};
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
    "produce.unknown request.failed*"

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    return flow_part(measures_service(view->measures), PART_FAILURES,
                     decode_client_or_partition(result->subject),
                     (struct interval){result->began_ns, result->ended_ns});
}

const struct harm harm_requests_failed = {
    .name = "requests-failed",
    .title = "many requests failed",
    .predicate = "had many failed requests",
    .help = "more than 1 in 20 of a client's requests kept failing; during a fault, they must fail "
            "at most of the nodes that it asked",
    .metric = "client.failed_share",
    .kind = HARM_EXCESS,
    .implies = HARM_BIT(records_dropped),
    .counts_in = FAILURES_COUNTED,
    .expected_through = {.high = FAILURES_COUNTED},
    .find = detect_failed_requests,
    .text = describe_failed_requests,
    .part = find_part,
};
