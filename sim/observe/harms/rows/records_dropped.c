#include "sim/observe/harms/outages.h"

/* Counts the records that producers gave up on. */
static struct harm_sign detect_dropped_records(const struct harm_view *view)
{
    const struct scenario *scenario = view->cluster->scenario;
    struct harm_sign result = {0};
    for (struct flow_id id = {1, FLOW_COMMANDS}; id.number <= scenario->client_count; id.number++)
        if (scenario->clients[id.number - 1].kind == CLIENT_PRODUCES)
            result.count += client_flow_at(measures_service(view->measures), id)->failed;
    return result;
}

static void describe_dropped_records(const struct harm_view *view, const struct harm_sign *result,
                                     struct text *text)
{
    text_add(text, "%s gave up on %s",
             view->cluster->scenario->client_count - view->cluster->scenario->consumer_count == 1
                 ? "the producer"
                 : "producers",
             short_counted(result->count, "record").text);
}

const struct harm harm_records_dropped = {
    .name = "records-dropped",
    .title = "records that a producer gave up on",
    .predicate = "had records that a producer gave up on",
    .help = "a producer gave up on a record that had not been acknowledged",
    .metric = "produce.unknown",
    .kind = HARM_EXCESS,
    .counts_in = "produce.unknown",
    .expected_through = {.high = "produce.unknown"},
    .find = detect_dropped_records,
    .text = describe_dropped_records,
};
