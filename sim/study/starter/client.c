#include "sim/study/starter/client.h"

#include "sim/base/quantity.h"

enum client_routing client_routing_of(const struct cluster_spec *given)
{
    return given->client ? given->client : usual_client_of(given->preset->name)->routing;
}

uint64_t client_deadline_ns(const struct cluster_spec *given)
{
    return given->client_timeout_ns ? given->client_timeout_ns
                                    : usual_client_of(given->preset->name)->deadline_ns;
}

void append_client_json(struct text *text, const struct cluster_spec *given, uint64_t every_ns,
                        uint64_t from_ns)
{
    enum client_routing routing = client_routing_of(given);
    text_add(text, "{\"propose\": {\"every\": \"%s\"", duration_write(every_ns).text);
    if (from_ns)
        text_add(text, ", \"from\": \"%s\"", duration_write(from_ns).text);
    text_add(text, "%s}, %s\"timeout\": \"%s\",\n               %s}",
             routing == ROUTING_ROTATE ? ", \"ask\": \"any\"" : "",
             routing == ROUTING_ONE ? "\"endpoints\": \"n1\", " : "",
             duration_write(client_deadline_ns(given)).text,
             usual_client_of(given->preset->name)->keys);
}

const char *describe_client(const struct cluster_spec *given)
{
    static const char *const routes[] = {[ROUTING_ROTATE] = "rotating through all nodes",
                                         [ROUTING_ONE] = "using only the first node",
                                         [ROUTING_LEADER] = "following the leader"};
    if (given->brokers)
        return "the Java producer's and consumer's defaults, with a request timeout of 30 s "
               "and a deadline of 120 s (--set 'clients[0].produce.give_up=TIME')";
    const struct usual_client *usual = usual_client_of(given->preset->name);
    enum client_routing routing = client_routing_of(given);
    return str("%s, %s (--client), with a deadline of %s (--client-timeout)", usual->name,
               routing == ROUTING_ROTATE && usual->rotation ? usual->rotation : routes[routing],
               str_duration(client_deadline_ns(given)));
}
