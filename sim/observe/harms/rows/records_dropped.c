#include "sim/observe/harms/outages.h"
#include "sim/observe/measure/service.h"

/* Counts the records that producers gave up on. */
static struct harm_sign detect_dropped_records(const struct harm_view *view)
{
    const struct scenario *scenario = view->cluster->scenario;
    struct harm_sign result = {0};
    for (struct flow_id id = {1, FLOW_COMMANDS}; id.number <= scenario->client_count; id.number++) {
        const struct client_flow *client = client_flow_at(measures_service(view->measures), id);
        if (scenario->clients[id.number - 1].kind == CLIENT_PRODUCES && client->flow.has_replies)
            result.count += client->failed - client->repaired;
    }
    return result;
}

static const char *describe_dropped_records(const struct harm_view *view,
                                            const struct harm_sign *result)
{
    const struct scenario *scenario = view->cluster->scenario;
    bool is_alone = scenario->client_count - scenario->consumer_count == 1;
    return str("%s gave up on %s", is_alone ? "the producer" : "producers",
               str_counted(result->count, "record"));
}

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    (void)result;
    return most_failures_part(measures_service(view->measures), (struct flow_id){0, FLOW_COMMANDS});
}

const struct harm harm_records_dropped = {
    .name = "records-dropped",
    .title = "records that a producer gave up on",
    .predicate = "had records that a producer gave up on",
    .help = "a producer gave up on a record that had not been acknowledged, other than in the cold "
            "start",
    .metric = "produce.unknown",
    .kind = HARM_EXCESS,
    .always_fails = true,
    .counts_in = "produce.unknown",
    .expected_through = {.high = "produce.unknown"},
    .find = detect_dropped_records,
    .text = describe_dropped_records,
    .part = find_part,
};
