#include "sim/show/transport.h"

#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/quantity.h"

static const struct link_class *link_class_of(const struct scenario *scenario, uint32_t from,
                                              uint32_t to)
{
    return &scenario->classes[scenario->link_classes[from * (scenario->node_count + 1) + to]];
}

/* ---- settings ---- */

static uint64_t min_nonzero(uint64_t a, uint64_t b)
{
    return a && b ? min_u64(a, b) : max_u64(a, b);
}

uint64_t least_bandwidth(const struct scenario *scenario)
{
    uint64_t least = 0;
    for (uint32_t from = 1; scenario->any_bandwidth && from <= scenario->node_count; from++) {
        least = min_nonzero(least, scenario->nodes[from].bandwidth);
        for (uint32_t to = 1; to <= scenario->node_count; to++)
            if (to != from)
                least = min_nonzero(least, link_class_of(scenario, from, to)->bandwidth);
    }
    return least;
}

static const char *describe_bandwidth(const struct scenario *scenario)
{
    uint64_t least = least_bandwidth(scenario), unit = 1000;
    const char *prefix = "kMG";
    for (; prefix[1] && least >= unit * 1000; prefix++)
        unit *= 1000;
    return IF(least, "bandwidth %s%s %cbit/s",
              IF(least != scenario->classes[0].bandwidth, "down to "),
              str_number((double)least / (double)unit, 3), *prefix);
}

static const char *describe_tcp_connections(const struct scenario *scenario)
{
    const struct connections *tcp = &scenario->connections;
    const char *style = str("connections like %s", tcp->style->name);
    if (tcp->style == connection_style_of(NULL))
        style = scenario->needs_tcp ? "required by the library, one connection per peer"
                                    : "generic connections, not based on a real system";
    return JOIN(", ", style, IF(tcp->dial_ahead, "dialed ahead"),
                IF(tcp->dial_ns, "dial timeout %s", str_duration(tcp->dial_ns)),
                IF(tcp->timeout_ns, "read timeout %s", str_duration(tcp->timeout_ns)));
}

const char *transport_text(const struct scenario *scenario)
{
    const char *transport = scenario->tcp
                                ? str("tcp (%s)", describe_tcp_connections(scenario))
                                : IF(scenario->transport_given, "connectionless messages");
    return JOIN(", ", transport, describe_bandwidth(scenario));
}

/* ---- faults that act differently on TCP than on connectionless messages ---- */

/* Returns a name for this packet loss if it affects TCP differently from connectionless messages,
 * or else NULL. UINT64_MAX means total loss. With up to 10 % loss, real clusters on TCP elect
 * leaders as the connectionless model predicts. With topics, any loss differs: a lost fetch or
 * record waits seconds for a timer, where TCP would soon retransmit it. */
static const char *loss_name_if_differs_on_tcp(const struct scenario *scenario, uint64_t loss,
                                               bool both_ways)
{
    bool has_topics = scenario->layout.topic_count > 0;
    if (loss == UINT64_MAX && !both_ways)
        return "a one-way cut";
    if (loss == UINT64_MAX)
        return has_topics ? "a network cut" : NULL;
    if (probability_number(loss) > 0.1)
        return "heavy loss";
    return has_topics && loss ? "packet loss" : NULL;
}

static const void *action_parameter(const struct item *entry, const char *name)
{
    const struct field *field = field_find(entry->action->fields, name);
    must(field != NULL);
    return (const char *)entry->params + field->offset;
}

/* Returns true if the action affects both directions. Without `from` and `to`, an action affects
 * all links, or all links of its `node`. */
static bool acts_both_ways(const struct item *entry)
{
    const struct targets *from = action_parameter(entry, "from"),
                         *to = action_parameter(entry, "to");
    return *(const bool *)action_parameter(entry, "both") ||
           ((!from->count || from->items[0].kind == TARGET_ALL) &&
            (!to->count || to->items[0].kind == TARGET_ALL));
}

/* Returns a name for the timeline entry's fault if it differs on TCP, or else NULL. */
static const char *fault_name_if_differs_on_tcp(const struct scenario *scenario,
                                                const struct item *entry)
{
    if (action_does(entry->action, EFFECT(PARTITIONS))) {
        bool is_one_way = field_find(entry->action->fields, "one_way") &&
                          *(const bool *)action_parameter(entry, "one_way");
        return loss_name_if_differs_on_tcp(scenario, UINT64_MAX, !is_one_way);
    }
    /* TCP's retransmissions back off, so they can miss the moments when a link is up. */
    if (action_does(entry->action, EFFECT(FLAPS_LINKS)))
        return "flapping links";
    if (action_does(entry->action, EFFECT(CUTS_LINKS)))
        return loss_name_if_differs_on_tcp(scenario, UINT64_MAX, acts_both_ways(entry));
    if (action_does(entry->action, EFFECT(LOSES_PACKETS)))
        return loss_name_if_differs_on_tcp(
            scenario, *(const uint64_t *)action_parameter(entry, "probability"),
            acts_both_ways(entry));
    return NULL;
}

/* Returns a name for the first fault or lossy link that differs on TCP, or NULL. */
static const char *find_fault_that_differs_on_tcp(const struct scenario *scenario)
{
    const char *fault = NULL;
    for (uint32_t i = 0; !fault && i < scenario->item_count; i++)
        fault = fault_name_if_differs_on_tcp(scenario, &scenario->items[i]);
    for (uint32_t a = 1; a <= scenario->node_count; a++)
        for (uint32_t b = 1; !fault && b <= scenario->node_count; b++)
            if (a != b)
                fault =
                    loss_name_if_differs_on_tcp(scenario, link_class_of(scenario, a, b)->loss,
                                                link_class_of(scenario, b, a)->loss == UINT64_MAX);
    return fault;
}

/* Returns true if an action separates nodes or affects some links, or if the scenario has loss
 * that differs on TCP. */
static bool can_stall_connections(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECTS_SEPARATING | EFFECTS_ON_SOME_LINKS))
            return true;
    return find_fault_that_differs_on_tcp(scenario) != NULL;
}

static bool models_real_system(const struct scenario *scenario)
{
    return !scenario->needs_tcp && scenario->preset && strcmp(scenario->preset, "paper") != 0;
}

const char *default_transport_warning(const struct scenario *scenario)
{
    if (scenario->transport_given || !models_real_system(scenario))
        return "";
    const char *fault = find_fault_that_differs_on_tcp(scenario);
    return IF(fault,
              "Real clusters behave differently under %s. For realistic results, set "
              "network.transport=tcp.",
              fault);
}

const char *slow_reconnect_warning(const struct scenario *scenario, const char *flag)
{
    if (!scenario->tcp || scenario->connections.given || !models_real_system(scenario))
        return "";
    struct strs warnings = {0};
    for (size_t i = 0; i < connection_style_count(); i++) {
        const struct connection_style *style = connection_style_at(i);
        if (style->versions &&
            preset_has_row(style->affected_presets, scenario->preset, INHERITS_BEHAVIOUR) &&
            can_stall_connections(scenario))
            strs_add(&warnings,
                     str("%s can take much longer to reconnect. To simulate that, %s "
                         "network.connections.like=%s",
                         style->versions, *flag ? str("use %s", flag) : "set", style->name));
    }
    return strs_join(warnings, " ");
}

const char *transport_caveat(const struct scenario *scenario)
{
    return SENTENCES(default_transport_warning(scenario),
                     slow_reconnect_warning(scenario, "--set"));
}

void print_slow_reconnect_warning(const struct scenario *scenario, const char *label, size_t column,
                                  struct doc *doc)
{
    DOC_SAY(doc, slow_reconnect_warning(scenario, TERMINAL_HINT("--set")), .label = label,
            .indent = column);
}

const char *early_stop_warning(const struct scenario *scenario)
{
    return IF(scenario->until_failover,
              "Each run stopped when its failover was over. Later events, such as the old leader's "
              "return, were not measured or checked.");
}
