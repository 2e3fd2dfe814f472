#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/backends/ability.h"
#include "sim/base/quantity.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* Four digits are enough to recognise a time by. */
static struct short_text rounded(uint64_t ns)
{
    return short_duration(round_near(ns, 4));
}

/* "1-5 ms", or "500 us-2 ms": the unit once if it is the same. */
static void add_range(struct text *text, uint64_t low_ns, uint64_t high_ns)
{
    struct short_text low = rounded(low_ns), high = rounded(high_ns);
    const char *unit = strchr(low.text, ' '), *other = strchr(high.text, ' ');
    if (low_ns == high_ns)
        text_add(text, "%s", high.text);
    else if (low_ns == 0 || strcmp(unit, other) == 0)
        text_add(text, "%.*s-%s", (int)(unit - low.text), low.text, high.text);
    else
        text_add(text, "%s-%s", low.text, high.text);
}

static bool is_range(const struct distribution *distribution)
{
    return distribution->kind == DISTRIBUTION_CONSTANT ||
           distribution->kind == DISTRIBUTION_UNIFORM;
}

/* What a distribution gives: a range, or its kind and median. */
static void add_distribution(struct text *text, const struct distribution *distribution)
{
    static const char *const names[] = {
#define X(id, name, help) name,
        DISTRIBUTIONS(X)
#undef X
    };
    if (is_range(distribution))
        add_range(text, distribution_min(distribution), distribution_high(distribution));
    else
        text_add(text, "%s, median %s", names[distribution->kind],
                 rounded(distribution_median(distribution)).text);
}

/* There and back, each a draw of its own: the medians do not add up exactly. */
static void add_round_trip(struct text *text, const struct distribution *latency)
{
    text_add(text, " (RTT ");
    if (is_range(latency))
        add_range(text, 2 * distribution_min(latency), 2 * distribution_high(latency));
    else
        text_add(text, "about %s", rounded(2 * distribution_median(latency)).text);
    text_add(text, ")");
}

static void add_timers(struct text *text, const struct raft_options *options)
{
    if (options->tick_ns) {
        text_add(text, "tick %s, election %" PRIu64, short_duration(options->tick_ns).text,
                 options->election_min);
        if (options->election_max > options->election_min)
            text_add(text, "-%" PRIu64, options->election_max);
        text_add(text, " ticks, heartbeat %" PRIu64 " tick%s", options->heartbeat,
                 options->heartbeat == 1 ? "" : "s");
        return;
    }
    text_add(text, "election ");
    add_range(text, options->election_min, options->election_max);
    text_add(text, ", heartbeat %s", rounded(options->heartbeat).text);
}

static void add_kraft_timers(struct text *text, const struct raft_options *options)
{
    text_add(text, "fetch timeout %s, election ", rounded(options->election_min).text);
    add_range(text, options->candidate_min, options->candidate_max);
}

/* ", no_transport" for each fault of the host's loop. */
static void add_host(struct text *text, uint32_t host)
{
    for (enum host_fault fault = 0; fault < HOST_FAULT_COUNT; fault++)
        if (host >> fault & 1)
            text_add(text, ", %s", host_fault_key(fault));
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

/* ", library mine (build 1f0c2ab9)" for each that the nodes run. */
static void add_backends(struct text *text, const struct scenario *scenario)
{
    uint64_t build = 0;
    for (uint32_t node = 1; node <= scenario->node_count; node++) {
        const struct raft_backend *backend = &scenario->nodes[node].backend;
        if (backend->build && backend->build != build) {
            text_add(text, ", library ");
            text_escape(text, backend->name);
            text_add(text, " (build %08" PRIx32 ")", (uint32_t)(backend->build >> 32));
            if (backend->lacks >> ABILITY_INPUT_WHILE_WRITING & 1)
                text_add(text, " that waits for its disk");
            if (*ignored_settings(scenario, node))
                text_add(text, " WITHOUT %s", ignored_settings(scenario, node));
        }
        build = backend->build;
    }
    text_add(text, "%s", ignored_options_text(&scenario->ignored, ", which IGNORES "));
}

/* A node that has the cluster's settings; the first if all nodes are overridden. */
static const struct node_plan *usual_node(const struct scenario *scenario)
{
    for (uint32_t node = 1; node <= scenario->node_count; node++)
        if (!scenario->nodes[node].overridden)
            return &scenario->nodes[node];
    return &scenario->nodes[1];
}

static void add_raft(struct text *text, const struct scenario *scenario)
{
    const struct node_plan *usual = usual_node(scenario), *other = NULL;
    const struct raft_options *options = &usual->options;
    uint32_t others = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (same_options(options, &node->options) && node->host.faults == usual->host.faults)
            continue;
        other = node;
        others++;
    }
    if (scenario->preset)
        text_add(text, ", preset %s (", scenario->preset);
    else
        text_add(text, ", raft (");
    if (others && usual->overridden)
        text_add(text, "on %s: ", usual->name);
    if (usual->backend.declared.heartbeat_ns)
        text_add(text, "with the library's own timers: ");
    (scenario_is_kraft(scenario) ? add_kraft_timers : add_timers)(text, options);
    text_add(text, "%s%s", options->pre_vote ? ", pre-vote" : "",
             options->check_quorum ? ", check-quorum" : "");
    if (options->quorum_timeout)
        text_add(text, ", quorum timeout %s",
                 rounded(options->quorum_timeout * timer_unit_ns(options)).text);
    add_host(text, usual->host.faults);
    if (others == 1)
        text_add(text, "; different settings on %s", other->name);
    else if (others)
        text_add(text, "; different settings on %u nodes", others);
    text_add(text, ")");
    add_backends(text, scenario);
}

static void add_network(struct text *text, const struct scenario *scenario)
{
    const struct link_class *links = &scenario->classes[0];
    text_add(text, "; one-way latency ");
    add_distribution(text, &links->latency);
    add_round_trip(text, &links->latency);
    if (links->loss)
        text_add(text, ", loss %s %%", short_number(probability_number(links->loss) * 100, 3).text);
    if (scenario->class_count > 1)
        text_add(text, ", %u other link type%s", scenario->class_count - 1,
                 scenario->class_count == 2 ? "" : "s");
    transport_text(scenario, text);
    text_add(text, "; fsync ");
    add_distribution(text, &scenario->fsync);
}

/* "elector kraft: orders 6 x 3", partitions and copies of each */
static void add_topics(struct text *text, const struct scenario *scenario)
{
    enum { NAMED_MAX = 3 };
    uint32_t count = scenario->layout.topic_count;
    if (!count)
        return;
    text_add(text, "; elector %s", scenario->elector->name);
    if (scenario->elector->build)
        text_add(text, " (build %08" PRIx32 ")", (uint32_t)(scenario->elector->build >> 32));
    text_add(text, ", topics");
    for (uint32_t i = 0; i < count && i < NAMED_MAX; i++)
        text_add(text, "%s %s (%u partition%s, RF %u, min ISR %u)", i ? "," : "",
                 scenario->topic_names[i], scenario->topics[i].count,
                 scenario->topics[i].count == 1 ? "" : "s", scenario->topics[i].replication_factor,
                 scenario->topics[i].min_insync);
    if (count > NAMED_MAX)
        text_add(text, " and %u more (%u partitions in total)", count - NAMED_MAX,
                 scenario->layout.partition_count);
}

const char *settings_words(const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    uint32_t voters = raft_set_count(&scenario->members.voters);
    text_add(text, "%u node%s", scenario->node_count, scenario->node_count == 1 ? "" : "s");
    if (voters != scenario->node_count)
        text_add(text, " (%u voting)", voters);
    add_raft(text, scenario);
    add_network(text, scenario);
    add_topics(text, scenario);
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        if (one->file)
            text_add(text, ", %s from %s (%s)", one->what, one->file,
                     one->count ? short_counted(one->count, "sample").text : "rates only");
    }
    if (scenario->deployed)
        text_add(text, ", settings from %s", scenario->deployed);
    return str_take(text);
}

const char *scenario_title(const struct scenario *scenario)
{
    return str("%s: %s%s", scenario->name, str_counted(scenario->node_count, "node"),
               IF(scenario->preset, ", preset %s", scenario->preset));
}

void page_title(const struct page *page)
{
    const struct run *run = page->report->run;
    DOC_SAY(page->doc,
            str("%s%s, seed %" PRIu64 ", %s", scenario_title(page->scenario),
                IF(page->report->live, ", live"), run->seed, str_span(run->duration_ns)));
}

/* A pass means little if the library ignored the scenario's settings. */
static bool ignores_settings(const struct scenario *scenario)
{
    struct text text = {0};
    text_add(&text, "%s", ignored_options_text(&scenario->ignored, ""));
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        text_add(&text, "%s", ignored_settings(scenario, id));
    bool any = text.count > 0;
    text_close(&text);
    return any;
}

const char *settings_declared_timeouts(const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    uint64_t build = 0;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        const struct node_plan *node = &scenario->nodes[id];
        if (!node->backend.declared.heartbeat_ns || node->backend.build == build)
            continue;
        build = node->backend.build;
        text_add(text, "%sThe library ", text->count ? " " : "");
        text_escape(text, node->backend.name);
        text_add(text, " declares its own timers (");
        add_timers(text, &node->options);
        text_add(text, "), which replace the scenario's.");
    }
    return str_take(text);
}

const char *settings_caveat(const struct scenario *scenario)
{
    struct text *text = &(struct text){0};
    if (ignores_settings(scenario)) {
        text_add(text, "%s", settings_words(scenario));
        return str_take(text);
    }
    size_t before = text->count;
    text_add(text, "%s", settings_declared_timeouts(scenario));
    if (scenario->deployed)
        text_add(text, "%sUsing settings from %s", text->count > before ? " " : "",
                 scenario->deployed);
    return str_take(text);
}

static void print_settings(const struct page *page, struct doc *doc)
{
    const struct scenario *scenario = page->scenario;
    if (*scenario->description)
        text_add(doc_paragraph(doc, "", 0), "Scenario: %s", scenario->description);
    if (page->report->brief)
        text_add(doc_paragraph(doc, "", 0), "%s", settings_caveat(scenario));
    else
        text_add(doc_paragraph(doc, "", 0), "%s", settings_words(scenario));
    text_add(doc_paragraph(doc, "", 0), "%s", system_start_warning(scenario));
    print_transport_warning(scenario, "", 0, doc);
}

void page_settings(const struct page *page)
{
    if (page->doc->format == DOC_JSON) {
        doc_heading(page->doc, "SETTINGS");
        print_settings(page, page->doc);
        return;
    }
    struct doc lines = {.columns = page->doc->columns};
    print_settings(page, &lines);
    char *text = doc_take(&lines);
    doc_print(page->doc, "%s%s", *text ? "\n" : "", text);
    free(text);
}
