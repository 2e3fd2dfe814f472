#include "sim/show/settings_words.h"

#include <inttypes.h>
#include <string.h>

#include "sim/backends/ability.h"
#include "sim/base/paths.h"
#include "sim/scenario/usual_client.h"
#include "sim/show/amounts.h"
#include "sim/show/setup.h"
#include "sim/show/system.h"
#include "sim/show/transport.h"

static const char *timers(const struct raft_options *options)
{
    uint64_t least = options->election_min, most = options->election_max;
    if (!options->tick_ns)
        return str("election %s, heartbeat %s", time_range_text(least, most),
                   rounded_time(options->heartbeat));
    return str("tick %s, election %" PRIu64 "%s ticks, heartbeat %" PRIu64 " tick%s",
               str_duration(options->tick_ns), least, IF(most > least, "-%" PRIu64, most),
               options->heartbeat, IF(options->heartbeat != 1, "s"));
}

static const char *kraft_timers(const struct raft_options *options)
{
    return str("fetch timeout %s, election %s", rounded_time(options->election_min),
               time_range_text(options->candidate_min, options->candidate_max));
}

/* The node's timers and options, and a word such as "no_transport" for each fault of its host. */
static const char *node_settings(const struct scenario *scenario, const struct node_plan *node)
{
    const struct raft_options *options = &node->options;
    struct strs parts =
        STRS(scenario_is_kraft(scenario) ? kraft_timers(options) : timers(options),
             IF(options->pre_vote, "pre-vote"), IF(options->check_quorum, "check-quorum"),
             IF(options->quorum_timeout, "quorum timeout %s",
                rounded_time(options->quorum_timeout * timer_unit_ns(options))));
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (node->host.faults >> fault & 1)
            strs_add(&parts, host_fault_key(fault));
    return str("%s%s", IF(node->backend.declared.heartbeat_ns, "with the library's own timers: "),
               strs_join(parts, ", "));
}

static bool same_options(const struct raft_options *a, const struct raft_options *b)
{
    return a->tick_ns == b->tick_ns && a->election_min == b->election_min &&
           a->election_max == b->election_max && a->heartbeat == b->heartbeat &&
           a->pre_vote == b->pre_vote && a->check_quorum == b->check_quorum &&
           a->quorum_timeout == b->quorum_timeout && a->priority == b->priority;
}

const char *ignored_settings(const struct scenario *scenario, uint32_t id)
{
    const struct node_plan *node = &scenario->nodes[id];
    bool pre_vote = node->options.pre_vote && node->backend.lacks >> ABILITY_PRE_VOTE & 1;
    if (node->options.check_quorum && node->backend.lacks >> ABILITY_CHECK_QUORUM & 1)
        return pre_vote ? "pre-vote and check-quorum" : "check-quorum";
    return pre_vote ? "pre-vote" : "";
}

/* "library mine (build 1f0c2ab9)" for each that the nodes run. */
static const char *libraries(const struct scenario *scenario)
{
    struct strs parts = {0};
    uint64_t build = 0;
    for (uint32_t node = 1; node <= scenario->node_count; node++) {
        const struct raft_backend *backend = &scenario->nodes[node].backend;
        const char *ignored = ignored_settings(scenario, node);
        bool waits = backend->lacks >> ABILITY_INPUT_WHILE_WRITING & 1;
        if (backend->build && backend->build != build)
            strs_add(&parts, str("library %s (build %08" PRIx64 ")%s%s", str_escaped(backend->name),
                                 backend->build >> 32, IF(waits, " that waits for its disk"),
                                 IF(*ignored, " WITHOUT %s", ignored)));
        build = backend->build;
    }
    strs_add(&parts, ignored_options_text(&scenario->ignored, "which IGNORES "));
    return strs_join(parts, ", ");
}

/* A node that has the cluster's settings; the first if all nodes are overridden. */
static const struct node_plan *usual_node(const struct scenario *scenario)
{
    for (uint32_t node = 1; node <= scenario->node_count; node++)
        if (!scenario->nodes[node].overridden)
            return &scenario->nodes[node];
    return &scenario->nodes[1];
}

static const char *raft_settings(const struct scenario *scenario)
{
    const struct node_plan *usual = usual_node(scenario);
    struct strs others = {0};
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (!same_options(&usual->options, &node->options) ||
            node->host.faults != usual->host.faults)
            strs_add(&others, node->name);
    }
    return str("%s (%s%s%s)", scenario->preset ? str("preset %s", scenario->preset) : "raft",
               IF(others.count && usual->overridden, "on %s: ", usual->name),
               node_settings(scenario, usual),
               IF(others.count, "; different settings on %s",
                  others.count == 1 ? others.items[0] : str_counted(others.count, "node")));
}

static const char *network_settings(const struct scenario *scenario)
{
    const struct link_class *links = &scenario->classes[0];
    return JOIN(
        ", ",
        str("one-way latency %s (RTT %s)", distribution_words(&links->latency),
            round_trip_text(&links->latency)),
        IF(links->loss, "loss %s", probability_text(links->loss)),
        scenario->class_count > 1 ? str_counted(scenario->class_count - 1, "other link type") : "",
        transport_text(scenario));
}

/* "elector kraft, topics orders (6 partitions, RF 3, min ISR 2)" */
static const char *elector_words(const struct scenario *scenario)
{
    const struct elector_rules *elector = scenario->elector;
    if (elector->build && scenario->user_code != USER_CODE_AS_RUN)
        return "your elector";
    return str("%s%s", describe_elector(elector),
               IF(elector->build, " (build %08" PRIx64 ")", elector->build >> 32));
}

static const char *topics_text(const struct scenario *scenario)
{
    enum { NAMED_MAX = 3 };
    uint32_t count = scenario->layout.topic_count;
    struct strs topics = {0};
    for (uint32_t i = 0; i < count && i < NAMED_MAX; i++)
        strs_add(&topics,
                 str("%s (%u partition%s, RF %u, min ISR %u)", scenario->topic_names[i],
                     scenario->topics[i].count, IF(scenario->topics[i].count != 1, "s"),
                     scenario->topics[i].replication_factor, scenario->topics[i].min_insync));
    return str("%s%s", strs_join(topics, ", "),
               IF(count > NAMED_MAX, " and %u more (%u partitions in total)", count - NAMED_MAX,
                  scenario->layout.partition_count));
}

static const char *topic_settings(const struct scenario *scenario)
{
    return IF(scenario->layout.topic_count, "%s, topics %s", elector_words(scenario),
              topics_text(scenario));
}

static const char *usual_clients_text(const struct scenario *scenario)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < scenario->client_count; i++)
        count += scenario->clients[i].is_usual;
    if (!count)
        return "";
    return str("%s based on %s", str_counted(count, "client"),
               usual_client_of(scenario->preset)->name);
}

static const char *implementation_text(const struct scenario *scenario)
{
    /* A library can replace the scenario's timers, so only the build that ran could tell them. */
    bool is_unknown = scenario->nodes[1].backend.build && scenario->user_code != USER_CODE_AS_RUN;
    return is_unknown ? "your library" : JOIN(", ", raft_settings(scenario), libraries(scenario));
}

/* Names the files that measurements and settings were read from. */
static const char *sources_text(const struct scenario *scenario)
{
    struct strs parts = {0};
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        strs_add(&parts, IF(one->file, "%s from %s (%s)", one->what, one->file,
                            one->count ? str_counted(one->count, "sample") : "rates only"));
    }
    strs_add(&parts, IF(scenario->deployed, "settings from %s", scenario->deployed));
    return strs_join(parts, ", ");
}

const char *settings_words(const struct scenario *scenario)
{
    uint32_t voters = raft_set_count(&scenario->members.voters);
    const char *nodes = str("%s%s", str_counted(scenario->node_count, "node"),
                            IF(voters != scenario->node_count, " (%u voting)", voters));
    return JOIN(", ",
                JOIN("; ", JOIN(", ", nodes, implementation_text(scenario)),
                     network_settings(scenario),
                     str("fsync %s", distribution_words(&scenario->fsync)),
                     usual_clients_text(scenario), topic_settings(scenario)),
                sources_text(scenario));
}

static const char *network_loss_text(const struct scenario *scenario)
{
    uint64_t least = UINT64_MAX, most = 0;
    for (uint32_t i = 0; i < scenario->class_count; i++) {
        least = min_u64(least, scenario->classes[i].loss);
        most = max_u64(most, scenario->classes[i].loss);
    }
    return IF(most, "%s%s loss", IF(least < most, "up to "), probability_text(most));
}

/* Returns the voters with a role, as in " (1 arbiter, 1 never leads)", or "". */
static const char *roles_text(const struct scenario *scenario)
{
    uint32_t delayed = raft_set_count(&scenario->restrictions.delayed);
    uint32_t arbiters = raft_set_count(&scenario->restrictions.arbiters) - delayed;
    uint32_t others = raft_set_count(&scenario->restrictions.never_lead) - arbiters - delayed;
    return IF(scenario->has_restrictions, " (%s)",
              JOIN(", ", arbiters ? str_counted(arbiters, "arbiter") : "",
                   IF(delayed, "%u delayed", delayed),
                   IF(others, "%u never lead%s", others, others == 1 ? "s" : "")));
}

const char *scenario_title(const struct scenario *scenario)
{
    const char *elector = scenario->elector ? str_escaped(scenario->elector->name) : "";
    const char *size = str("%s: %s%s", scenario->name, str_counted(scenario->node_count, "node"),
                           roles_text(scenario));
    const char *system = scenario->preset && strcmp(scenario->preset, elector) == 0
                             ? str("preset and elector %s", elector)
                             : JOIN(", ", IF(scenario->preset, "preset %s", scenario->preset),
                                    *elector ? describe_elector(scenario->elector) : "");
    return JOIN(", ", size, system, network_loss_text(scenario));
}

static const char *unclean_topics_text(const struct scenario *scenario)
{
    struct strs names = {0};
    for (uint32_t i = 0; i < scenario->layout.topic_count; i++)
        if (scenario->topics[i].unclean)
            strs_add(&names, scenario->topic_names[i]);
    return IF(names.count, "unclean elections for %s", strs_and(strs_first(names, 3)));
}

static const char *client_settings(const struct scenario *scenario)
{
    static const char *const acks[] = {[ACKS_NONE] = "0", [ACKS_LEADER] = "1", [ACKS_ALL] = "all"};
    struct strs producers = {0}, clients = {0};
    for (uint32_t i = 0; i < scenario->client_count; i++) {
        const struct client_plan *client = &scenario->clients[i];
        const char *one = IF(client->kind == CLIENT_PRODUCES, "acks=%s and a timeout of %s",
                             acks[client->acks], rounded_time(client->timeout_ns));
        strs_add_once(&producers, one);
        one = IF(!client_uses_topic(client) && (client->timeout_given || client->is_usual),
                 "a timeout of %s", rounded_time(client->timeout_ns));
        strs_add_once(&clients, one);
    }
    return JOIN("; ", IF(producers.count, "producers with %s", strs_join(producers, ", or ")),
                IF(clients.count, "clients with %s", strs_join(clients, ", or ")));
}

/* The settings that most often explain a failure, and that settings_words leaves out. */
static const char *telling_settings(const struct scenario *scenario)
{
    return JOIN("; ", IF(!usual_node(scenario)->options.pre_vote, "no pre-vote"),
                unclean_topics_text(scenario),
                IF(scenario->elector, "elector timeout %s",
                   rounded_time(scenario->elector_options.timeout_ns)),
                client_settings(scenario));
}

struct setup describe_setup(const struct scenario *scenario)
{
    const struct elector_rules *elector = scenario->elector;
    bool is_usual = elector && !elector->build && scenario->preset &&
                    starts_with(scenario->preset, elector->name);
    return (struct setup){
        .settings = JOIN(
            "; ", implementation_text(scenario),
            IF(!usual_node(scenario)->options.pre_vote, "no pre-vote"),
            elector && !is_usual ? elector_words(scenario) : "",
            IF(elector, "broker timeout %s", rounded_time(scenario->elector_options.timeout_ns)),
            sources_text(scenario)),
        .network =
            str("%s; fsync %s", network_settings(scenario), distribution_words(&scenario->fsync)),
        .topics = JOIN("; ", topics_text(scenario), unclean_topics_text(scenario)),
        .clients = JOIN("; ", usual_clients_text(scenario), client_settings(scenario))};
}

const char *scenario_subject(const struct scenario *scenario, const char *seeds,
                             enum doc_format format)
{
    return format == DOC_HTML
               ? JOIN("; ", seeds, settings_words(scenario), telling_settings(scenario))
               : JOIN(", ", scenario_title(scenario), seeds);
}

/* A pass means little if the library ignored the scenario's settings. */
static bool ignores_settings(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (*ignored_settings(scenario, id))
            return true;
    return *ignored_options_text(&scenario->ignored, "");
}

const char *settings_declared_timeouts(const struct scenario *scenario)
{
    struct strs sentences = {0};
    uint64_t build = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (!node->backend.declared.heartbeat_ns || node->backend.build == build)
            continue;
        build = node->backend.build;
        strs_add(&sentences,
                 str("The library %s declares its own timers (%s), which replace the scenario's.",
                     str_escaped(node->backend.name), timers(&node->options)));
    }
    return strs_join(sentences, " ");
}

const char *settings_caveat(const struct scenario *scenario)
{
    if (ignores_settings(scenario))
        return settings_words(scenario);
    return SENTENCES(settings_declared_timeouts(scenario),
                     IF(scenario->deployed, "Using settings from %s", scenario->deployed));
}
