#include "sim/study/starter/client.h"

#include "sim/study/starter/parts.h"

enum client_routing client_routing_of_spec(const struct cluster_spec *given)
{
    return given->client ? given->client
                         : usual_client_routing(usual_client_of(given->preset->name),
                                                given->setup.options.host.refuses);
}

enum client_routing client_routing_of(const struct client_plan *plan)
{
    if (plan->endpoints_given && raft_set_count(&plan->endpoints) == 1)
        return ROUTING_ONE;
    return plan->ask == ASK_ANY ? ROUTING_ROTATE : ROUTING_LEADER;
}

uint64_t client_deadline_ns(const struct cluster_spec *given)
{
    return given->client_timeout_ns ? given->client_timeout_ns
                                    : usual_client_of(given->preset->name)->deadline_ns;
}

static const char *retry_after_key(const struct usual_client *usual)
{
    if (usual->retry_min_ns == usual->retry_max_ns)
        return time_key("retry_after", usual->retry_min_ns);
    return str("\"retry_after\": {\"uniform\": [\"%s\", \"%s\"]}",
               duration_write(usual->retry_min_ns).text, duration_write(usual->retry_max_ns).text);
}

/* Returns the usual client's keys besides its deadline, for a client that does not get them by
 * default. */
static const char *usual_keys(const struct usual_client *usual)
{
    return JOIN(", ", time_key("reconnect", usual->reconnect_ns),
                usual->hold_ns ? time_key("hold", usual->hold_ns) : "",
                IF(usual->retries, "\"retries\": %u", (unsigned)usual->retries),
                usual->retry_max_ns ? retry_after_key(usual) : "",
                usual->keepalive_ns ? time_key("keepalive", usual->keepalive_ns) : "");
}

const char *raft_client_keys(const struct cluster_spec *given, uint64_t every_ns, uint64_t from_ns)
{
    const struct usual_client *usual = usual_client_of(given->preset->name);
    enum client_routing routing = client_routing_of_spec(given);
    uint64_t deadline_ns = client_deadline_ns(given);
    bool is_real = preset_is_real_system(given->preset->name);
    const char *times =
        JOIN(", ", time_key("every", every_ns), from_ns ? time_key("from", from_ns) : "");
    if (is_real && !given->client)
        return str("\"propose\": {%s}%s", times,
                   IF(deadline_ns != usual->deadline_ns, ", %s", time_key("timeout", deadline_ns)));
    /* A client from --client is written out, so that it stays the same with a user's library. */
    const char *ask = routing == ROUTING_ROTATE ? "\"ask\": \"any\""
                      : is_real                 ? "\"ask\": \"leader\""
                                                : "";
    return str(
        "\"propose\": {%s}, %s%s,\n               %s", JOIN(", ", times, ask),
        IF(routing == ROUTING_ONE, "\"endpoints\": %s, ", quoted_node(given, SPEC_VOTERS, 1)),
        time_key("timeout", deadline_ns), usual_keys(usual));
}

const char *describe_client(const struct cluster_spec *given, const struct client_plan *plan)
{
    static const char *const routes[] = {[ROUTING_ROTATE] = "rotating through all nodes",
                                         [ROUTING_ONE] = "using only the first node",
                                         [ROUTING_LEADER] = "following the leader"};
    if (given->source && given->origins[SPEC_CLIENT].kind == SPEC_FROM_FILE)
        return "with the scenario's settings";
    if (given->brokers && given->clients && given->clients->count)
        return "the Java producer's and consumer's defaults, for all that their files omit";
    if (given->brokers)
        return "the Java producer's and consumer's defaults, with a request timeout of 30 s "
               "and a deadline of 120 s (--set 'clients[0].produce.give_up=TIME')";
    const struct usual_client *usual = usual_client_of(given->preset->name);
    enum client_routing routing = plan ? client_routing_of(plan) : client_routing_of_spec(given);
    return str("%s, %s%s, with a deadline of %s%s", usual->name,
               routing == ROUTING_ROTATE && usual->rotation ? usual->rotation : routes[routing],
               IF(!given->source, " (--client)"),
               str_duration(plan ? plan->timeout_ns : client_deadline_ns(given)),
               IF(!given->source, " (--client-timeout)"));
}
