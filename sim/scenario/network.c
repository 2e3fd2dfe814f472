/* The part "network". */
#include <string.h>

#include "sim/scenario/read.h"

#define LATENCY_DEFAULT_NS NS_PER_MS
enum { BUFFER_DEFAULT_BYTES = 1000 * 1500 }; /* txqueuelen of a Linux interface */

/* What the network says of all links, or one entry of `links` of some. */
struct rule {
    struct raft_set from, to; /* empty: all */
    bool both;
    bool latency_given, rtt_given, loss_given, duplicate_given, order_given;
    struct link_class class;
};

static bool read_links(struct reader *reader, const cJSON *value, void *member);

#define AT(member) .offset = offsetof(struct rule, member)
#define GIVEN(member) .given = offsetof(struct rule, member)

static const char *const orders[] = {"unordered", "fifo", NULL};

const struct field rule_fields[] = {
    {.name = "latency",
     .kind = FIELD_DISTRIBUTION,
     AT(class.latency),
     GIVEN(latency_given),
     .help = "one-way delay; default: 1ms"},
    {.name = "rtt",
     .kind = FIELD_RTT,
     AT(class.latency),
     GIVEN(rtt_given),
     .help =
         "round-trip time, split evenly between the two directions; use instead of \"latency\""},
    {.name = "loss",
     .kind = FIELD_PROBABILITY,
     AT(class.loss),
     GIVEN(loss_given),
     .help = "probability that a message (or a TCP packet) is lost; default: 0"},
    {.name = "duplicate",
     .kind = FIELD_PROBABILITY,
     AT(class.duplicate),
     GIVEN(duplicate_given),
     .help = "probability that a message (or a TCP packet) arrives twice; default: 0"},
    {.name = "order",
     .kind = FIELD_CHOICE,
     AT(class.fifo),
     GIVEN(order_given),
     .choices = orders,
     .help = "with \"fifo\", the messages (or TCP packets) on a link arrive in the order they were "
             "sent; default: unordered, or fifo over TCP"},
    {PART("bandwidth", bind_bandwidth, "bandwidth",
          "bandwidth of a link in one direction, such as \"100Mbit/s\"; default: no limit"),
     AT(class.bandwidth)},
    {0},
};

const struct field link_fields[] = {
    {.name = "from", .kind = FIELD_NODES, AT(from), .help = "sending nodes; default: all"},
    {.name = "to", .kind = FIELD_NODES, AT(to), .help = "receiving nodes; default: all"},
    {.name = "both",
     .kind = FIELD_BOOL,
     AT(both),
     .help = "also applies to the reverse direction; default: true with \"rtt\", otherwise false"},
    {0},
};

const struct field interface_fields[] = {
    {.name = "node", .kind = FIELD_NODES, AT(from), .help = "nodes or zones; default: all"},
    {PART("bandwidth", bind_bandwidth, "bandwidth",
          "the node's total bandwidth in each direction, shared by all its links"),
     AT(class.bandwidth), .required = true},
    {0},
};

static bool read_transport(struct reader *reader, const cJSON *value, void *member)
{
    static const char *const names[] = {"messages", "tcp", NULL};
    struct rule *rule = member;
    uint32_t tcp = 0;
    if (!bind_value(reader, &(struct field){.kind = FIELD_CHOICE, .choices = names}, value, &tcp))
        return false;
    if (!tcp && reader->scenario->needs_tcp)
        return refuse_unsupported(reader, value, false,
                                  "the Raft library %s needs \"tcp\", because the \"messages\" "
                                  "transport can reorder or duplicate messages",
                                  reader->scenario->needs_tcp);
    reader->scenario->transport_given = true;
    reader->scenario->tcp = reader->scenario->any_fifo = tcp;
    rule->class.fifo = tcp;
    return true;
}

static bool read_interfaces(struct reader *reader, const cJSON *value, void *member)
{
    uint32_t count;
    (void)member;
    if (!bind_any_list(reader, value, LINKS_MAX, &count))
        return false;
    bool ok = true;
    for (const cJSON *item = value->child; item && should_continue(reader, ok); item = item->next) {
        struct rule rule = {.both = false};
        ok &= bind_fields(reader, item, interface_fields, &rule);
        for (uint32_t id = 1; ok && id <= reader->scenario->node_count; id++)
            if (!raft_set_count(&rule.from) || raft_set_has(&rule.from, id))
                reader->scenario->nodes[id].bandwidth = rule.class.bandwidth;
    }
    return ok;
}

static bool read_buffer(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    return bind_require_tcp(reader, value) &&
           bind_size(reader, value, &reader->scenario->buffer_bytes);
}

const struct field network_fields[] = {
    {PART("transport", read_transport, "transport",
          "\"tcp\" simulates connections as in real systems, and \"messages\" delays or drops each "
          "message independently; default: tcp with the preset of a real system, unless your own "
          "library or elector runs; otherwise messages")},
    {PART("connections", read_connections, "connections",
          "how nodes connect to each other (TCP only); default: from the preset"),
     .example = "{\"dial_timeout\": \"2s\"}"},
    {PART("interfaces", read_interfaces, "interfaces",
          "per-node bandwidth limits; later entries override earlier entries"),
     .example = "[{\"node\": \"n1\", \"bandwidth\": \"100Mbit/s\"}]"},
    {PART("buffer", read_buffer, "size",
          "size of the queue for packets that wait for bandwidth; packets that do not fit are "
          "dropped (TCP only); default: 1.5MB")},
    {PART("links", read_links, "links",
          "settings for individual links; later entries override earlier entries"),
     .example = "[{\"from\": \"n1\", \"to\": \"n2\", \"both\": true, \"latency\": \"30ms\"}]"},
    {0},
};

/* ---- network ---- */

static struct distribution copy_law(const struct distribution *law)
{
    struct distribution copy = *law;
    if (law->samples) {
        copy.samples = allocate(law->count, sizeof *copy.samples);
        memcpy(copy.samples, law->samples, law->count * sizeof *copy.samples);
    }
    if (law->parts) {
        copy.parts = allocate(law->count, sizeof *copy.parts);
        copy.upto = allocate(law->count, sizeof *copy.upto);
        memcpy(copy.upto, law->upto, law->count * sizeof *copy.upto);
        for (size_t i = 0; i < law->count; i++)
            copy.parts[i] = copy_law(&law->parts[i]);
    }
    return copy;
}

static bool read_rule(struct reader *reader, const cJSON *value, const struct field *others,
                      struct rule *rule)
{
    struct binding bindings[] = {{others, rule}, {rule_fields, rule}};
    if (bind_object(reader, value, bindings, countof(bindings)))
        return true;
    /* The latency may be half read. */
    distribution_close(&rule->class.latency);
    rule->class.latency = (struct distribution){0};
    return false;
}

enum { CLASSES_MAX = 20000 };

/* Classes that one rule makes of earlier ones: made[i] of class i, 0: not yet. */
struct making {
    struct scenario *scenario;
    const struct rule *rule;
    uint32_t first; /* those from here on are its own */
    uint16_t *made;
    size_t room, made_room;
};

static void override_class(struct link_class *class, const struct rule *rule)
{
    if (rule->latency_given || rule->rtt_given)
        class->latency = rule->class.latency;
    if (rule->loss_given)
        class->loss = rule->class.loss;
    if (rule->duplicate_given)
        class->duplicate = rule->class.duplicate;
    if (rule->order_given)
        class->fifo = rule->class.fifo;
    if (rule->class.bandwidth)
        class->bandwidth = rule->class.bandwidth;
    class->latency = copy_law(&class->latency);
}

static uint16_t add_class(struct making *making, struct link_class class)
{
    struct scenario *scenario = making->scenario;
    scenario->classes = make_room(scenario->classes, &making->room, scenario->class_count + 1,
                                  sizeof *scenario->classes);
    scenario->classes[scenario->class_count] = class;
    scenario->any_fifo = scenario->any_fifo || class.fifo;
    return (uint16_t)scenario->class_count++;
}

static void overrule(struct making *making, uint32_t from, uint32_t to)
{
    struct scenario *scenario = making->scenario;
    uint16_t *class = &scenario->link_classes[from * (scenario->node_count + 1) + to];
    if (*class >= making->first)
        return;
    if (!making->made[*class]) {
        struct link_class changed = scenario->classes[*class];
        override_class(&changed, making->rule);
        making->made[*class] = add_class(making, changed);
    }
    *class = making->made[*class];
}

static uint32_t next_of(const struct scenario *scenario, const struct raft_set *set, uint32_t id)
{
    if (raft_set_count(set))
        return raft_set_next(set, id);
    return id < scenario->node_count ? id + 1 : RAFT_NONE;
}

/* Returns false if the rule covers no link between two nodes. A rule for the inside of a group of
 * nodes also covers each node's link to itself, which the clients beside that node use. */
static bool apply_rule(struct making *making)
{
    const struct scenario *scenario = making->scenario;
    const struct rule *rule = making->rule;
    bool is_inside =
        raft_set_count(&rule->from) && memcmp(&rule->from, &rule->to, sizeof rule->to) == 0;
    bool any = false;
    for (uint32_t from = 0; (from = next_of(scenario, &rule->from, from));)
        for (uint32_t to = 0; (to = next_of(scenario, &rule->to, to));) {
            if (from == to && !is_inside)
                continue;
            any |= from != to;
            overrule(making, from, to);
            if (rule->both)
                overrule(making, to, from);
        }
    return any;
}

/* Of "a" or ["a"]; else NULL. */
static const char *only_name(const cJSON *value)
{
    return cJSON_GetStringValue(cJSON_GetArraySize(value) == 1 ? value->child : value);
}

/* A zone's size may change with cluster.nodes, so it may have an inner link with just one node. */
static bool is_inside_zone(const cJSON *link)
{
    const char *from = only_name(json_member(link, "from")),
               *to = only_name(json_member(link, "to"));
    return from && to && strchr(from, ':') && strcmp(from, to) == 0;
}

static bool make_link(struct reader *reader, const cJSON *value, struct making *making)
{
    struct rule rule = {.both = json_member(value, "rtt") != NULL};
    uint32_t count = making->scenario->class_count;
    bool ok = read_rule(reader, value, link_fields, &rule);
    making->rule = &rule;
    making->first = count;
    making->made = make_room(making->made, &making->made_room, count, sizeof *making->made);
    memset(making->made, 0, count * sizeof *making->made);
    if (nodes_are_usable(reader) && is_usable(reader, value, "from to") && !apply_rule(making) &&
        !is_inside_zone(value))
        ok = refuse_value(
            reader, value,
            "a link needs two different nodes, but \"from\" and \"to\" are the same node");
    if (making->scenario->class_count > CLASSES_MAX)
        ok = refuse_value(reader, value,
                          "these links overlap to form more than %d combinations of settings",
                          CLASSES_MAX);
    distribution_close(&rule.class.latency);
    return ok;
}

static bool is_reverse_of(const cJSON *link, const cJSON *other)
{
    return cJSON_Compare(json_member(link, "from"), json_member(other, "to"), true) &&
           cJSON_Compare(json_member(link, "to"), json_member(other, "from"), true);
}

/* Returns true if the entry names two ends, and nothing says that one direction is intended. */
static bool may_lack_both(const cJSON *links, const cJSON *link)
{
    if (!json_member(link, "from") || !json_member(link, "to") || json_member(link, "both") ||
        json_member(link, "rtt"))
        return false;
    for (const cJSON *other = links->child; other; other = other->next)
        if (is_reverse_of(link, other))
            return false;
    return true;
}

static bool make_links(struct reader *reader, const cJSON *links, struct making *making)
{
    bool ok = true;
    const struct field *outer = reader->example;
    reader->example = field_find(network_fields, "links");
    for (const cJSON *link = links ? links->child : NULL;
         link && should_continue(reader, ok) && making->scenario->class_count <= CLASSES_MAX;
         link = link->next)
        ok &= make_link(reader, link, making);
    uint32_t position = 1;
    for (const cJSON *link = ok && links ? links->child : NULL; link; link = link->next, position++)
        if (!making->scenario->one_way_link && may_lack_both(links, link))
            making->scenario->one_way_link = position;
    reader->example = outer;
    deallocate(making->made);
    return ok;
}

/* The entries themselves are read when all that the network says of every link is known. */
static bool read_links(struct reader *reader, const cJSON *value, void *member)
{
    uint32_t count;
    (void)member;
    return bind_any_list(reader, value, LINKS_MAX, &count);
}

bool read_network(struct reader *reader, const cJSON *value, void *member)
{
    (void)member;
    struct rule rule = {.class.fifo = reader->scenario->tcp};
    struct making making = {.scenario = reader->scenario};
    reader->scenario->buffer_bytes = BUFFER_DEFAULT_BYTES;
    bool ok = read_rule(reader, value, network_fields, &rule);
    if (!rule.latency_given && !rule.rtt_given)
        rule.class.latency.a = LATENCY_DEFAULT_NS;
    struct link_class class = rule.class;
    class.latency = copy_law(&rule.class.latency);
    add_class(&making, class);
    distribution_close(&rule.class.latency);
    return should_continue(reader, ok) && is_usable(reader, value, "links") &&
           make_links(reader, json_member(value, "links"), &making) && ok;
}

void network_default(struct scenario *scenario)
{
    struct making making = {.scenario = scenario};
    add_class(&making,
              (struct link_class){.latency = {.a = LATENCY_DEFAULT_NS}, .fifo = scenario->tcp});
}
