/* Proposes fixes that change how clients choose a server and retry. */
#include "sim/base/quantity.h"
#include "sim/explain/advice/fix.h"

/* Kafka's defaults of retries and delivery.timeout.ms. */
#define PRODUCER_RETRIES 2147483647U
#define DELIVERY_TIMEOUT_NS (120 * NS_PER_S)

static void propose_patient_producers(struct fixes *fixes)
{
    static const struct fix_kind retrying = {
        EFFORT_DEFAULTS, 0,
        "Let the producers retry until their delivery timeout: a record then outlasts a failover",
        "producers that stop retrying", "a record may be written twice"};
    static const struct fix_kind patient = {
        EFFORT_DEFAULTS, 0,
        "Give the producers two minutes to deliver a record: a record then outlasts a failover",
        "the producers' short delivery timeout", "producers report a failure later"};
    const struct scenario *scenario = fixes->scenario;
    bool is_kafka = scenario->elector == &elector_kraft;
    struct fix *fix = fix_add(fixes, &retrying);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            scenario->clients[i].retries < PRODUCER_RETRIES)
            fix_set(fix, "clients[%u].produce.retries=%u", i, PRODUCER_RETRIES);
    fix->own = IF(is_kafka, "retries = %u", PRODUCER_RETRIES);
    fix = fix_add(fixes, &patient);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].kind == CLIENT_PRODUCES &&
            scenario->clients[i].give_up_ns < DELIVERY_TIMEOUT_NS)
            fix_set(fix, "clients[%u].produce.give_up=%s", i,
                    duration_write(DELIVERY_TIMEOUT_NS).text);
    fix->own = IF(is_kafka, "delivery.timeout.ms = 120000");
}

/* Makes client `i` ask `wanted` instead of `present`. A system's usual client loses its defaults
 * with an "ask", so its timeout is then written out. */
static void change_choice_of_server(const struct fixes *fixes, struct trial_variant *variant,
                                    uint32_t i, enum ask present, enum ask wanted)
{
    const struct client_plan *client = &fixes->scenario->clients[i];
    const cJSON *json = cJSON_GetArrayItem(json_member(fixes->tree, "clients"), (int)i);
    size_t count = variant->sets.count;
    if (json_member(json, "propose") && client->ask == present)
        variant_add_override(variant, "clients[%u].propose.ask=%s", i, ask_names[wanted]);
    if (client->read.given && client->read.ask == present)
        variant_add_override(variant, "clients[%u].read.ask=%s", i, ask_names[wanted]);
    if (variant->sets.count > count && client->is_usual && !json_member(json, "timeout"))
        variant_add_override(variant, "clients[%u].timeout=%s", i,
                             duration_write(client->timeout_ns).text);
}

void send_clients_to_leader(const struct fixes *fixes, struct trial_variant *variant)
{
    for (uint32_t i = 0; i < fixes->scenario->client_count; i++) {
        change_choice_of_server(fixes, variant, i, ASK_ANY, ASK_LEADER);
        change_choice_of_server(fixes, variant, i, ASK_SAME, ASK_LEADER);
    }
}

/* How a system's usual client chooses a server is not a setting, so it is left alone. */
static void propose_choice_of_server(struct fixes *fixes, const struct fix_kind *kind,
                                     enum ask present, enum ask wanted)
{
    struct fix *fix = fix_add(fixes, kind);
    for (uint32_t i = 0; i < fixes->scenario->client_count; i++)
        if (!fixes->scenario->clients[i].is_usual)
            change_choice_of_server(fixes, &fix->variant, i, present, wanted);
}

static void propose_all_endpoints(struct fixes *fixes)
{
    static const struct fix_kind kind = {
        EFFORT_SETTING, 0,
        "Give the clients the addresses of all servers: clients can then avoid a failed one",
        .condition = "clients that know only some servers"};
    const struct scenario *scenario = fixes->scenario;
    struct raft_set all = {0};
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        raft_set_add(&all, id);
    struct fix *fix = fix_add(fixes, &kind);
    for (uint32_t i = 0; i < scenario->client_count; i++)
        if (scenario->clients[i].endpoints_given &&
            raft_set_count(&scenario->clients[i].endpoints) < scenario->node_count)
            fix_set(fix, "clients[%u].endpoints=%s", i, node_list_json(scenario, &all));
}

static void propose_shorter_backoff(struct fixes *fixes)
{
    static const struct fix_kind kind = {
        EFFORT_NUMBER, 0,
        "Shorten the clients' backoff: clients then return to a working server sooner",
        "the clients' long backoff", "more requests during an outage"};
    struct fix *fix = fix_add(fixes, &kind);
    for (uint32_t i = 0; i < fixes->scenario->client_count; i++) {
        const struct client_plan *client = &fixes->scenario->clients[i];
        if (client->kind != CLIENT_PROPOSES)
            continue;
        if (client->reconnects && client->reconnect_ns > NS_PER_S)
            fix_set(fix, "clients[%u].reconnect=1s", i);
        if (distribution_min(&client->retry_after) > NS_PER_S)
            fix_set(fix, "clients[%u].retry_after=100ms", i);
    }
}

void propose_client_retry_fixes(struct fixes *fixes)
{
    static const struct fix_kind stay = {
        EFFORT_NUMBER, 0,
        "Keep each client on one server for as long as that replies: requests then stop going to "
        "a failed server",
        .price = "the load is spread less evenly"};
    static const struct fix_kind rotate = {
        EFFORT_NUMBER, 0,
        "Let each client use all servers in turn: one faulty server then delays only some requests",
        .price = "any failed server affects every client"};
    propose_patient_producers(fixes);
    propose_choice_of_server(fixes, &stay, ASK_ANY, ASK_SAME);
    propose_choice_of_server(fixes, &rotate, ASK_SAME, ASK_ANY);
    propose_all_endpoints(fixes);
    propose_shorter_backoff(fixes);
}
