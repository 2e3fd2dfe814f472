#include "sim/show/transport.h"

#include "sim/base/hint.h"
#include "sim/base/quantity.h"

static const struct link_class *link_class_of(const struct scenario *scenario, uint32_t from,
                                              uint32_t to)
{
    return &scenario->classes[scenario->link_classes[from * (scenario->node_count + 1) + to]];
}

/* ---- settings ---- */

uint64_t min_nonzero(uint64_t a, uint64_t b)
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

/* Up to this loss, TCP retransmits long before a connection times out. */
#define MILD_LOSS_MAX 0.1

static bool loses_heavily(const struct item *entry)
{
    if (!action_does(entry->action, EFFECT(LOSES_PACKETS)))
        return false;
    const uint64_t *loss = item_param(entry, "probability", FIELD_PROBABILITY);
    must(loss != NULL);
    return probability_number(*loss) > MILD_LOSS_MAX;
}

/* Returns true if an action separates nodes or affects some links, or if loss is heavy. */
static bool can_stall_connections(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++)
        if (action_does(scenario->items[i].action, EFFECTS_SEPARATING | EFFECTS_ON_SOME_LINKS) ||
            loses_heavily(&scenario->items[i]))
            return true;
    for (uint32_t i = 0; i < scenario->class_count; i++)
        if (probability_number(scenario->classes[i].loss) > MILD_LOSS_MAX)
            return true;
    return false;
}

const char *slow_reconnect_warning(const struct scenario *scenario, const char *flag)
{
    if (!scenario->tcp || scenario->connections.given || !scenario->is_real_system ||
        scenario->release.is_exact)
        return "";
    struct strs warnings = {0};
    for (size_t i = 0; i < connection_style_count(); i++) {
        const struct connection_style *style = connection_style_at(i);
        if (style->versions &&
            preset_has_row(style->affected_presets, scenario->preset, INHERITS_BEHAVIOUR) &&
            can_stall_connections(scenario))
            strs_add(&warnings,
                     str("%s can take much longer to reconnect. To simulate your release, %s "
                         "cluster.raft.version=X.Y.Z",
                         style->versions, *flag ? str("use %s", flag) : "set"));
    }
    return strs_join(warnings, " ");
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
