#include "sim/show/notes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/base/object.h"
#include "sim/cluster/sets.h"
#include "sim/observe/harms/fault_name.h"
#include "sim/observe/run/run.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/find.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/round_trip.h"
#include "sim/scenario/system_settings.h"

/* Returns the first few names, such as "n1, n2". */
static const char *first_names(const struct scenario *scenario, const struct raft_set *nodes)
{
    enum { NAMED_MAX = 5 };
    struct strs names = {0};
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        strs_add(&names, scenario->nodes[id].name);
    return names.count > NAMED_MAX ? strs_and(strs_first(names, NAMED_MAX))
                                   : strs_join(names, ", ");
}

/* Returns how many nodes are on no side of a partition, or 0 if that is not known before the run.
 * `unnamed` gets the nodes that no side names; roles such as "leader" take some of them. */
static uint32_t count_nodes_left_out(const struct scenario *scenario, const struct sides *sides,
                                     struct raft_set *unnamed)
{
    uint32_t by_role = 0;
    *unnamed = (struct raft_set){0};
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].start != NODE_NEVER)
            raft_set_add(unnamed, id);
    for (const struct targets *side = sides->items; side < sides->items + sides->count; side++)
        for (const struct target *one = side->items; one < side->items + side->count; one++) {
            if (one->kind == TARGET_NODES)
                set_remove_all(unnamed, &one->nodes);
            else if (target_is_one_node(one))
                by_role++;
            else
                return 0;
        }
    return raft_set_count(unnamed) - (uint32_t)min_u64(by_role, raft_set_count(unnamed));
}

static const char *describe_nodes_left_out(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        const struct sides *sides = item_param(&scenario->items[i], "sides", FIELD_SIDES);
        struct raft_set unnamed;
        uint32_t count = sides ? count_nodes_left_out(scenario, sides, &unnamed) : 0;
        if (count)
            return str(
                "The partition in %s leaves out %s, which can still reach every side. To cut nodes "
                "off from the rest, use \"isolate\"; to cut single links, use \"cut\".",
                entry_path(&scenario->items[i]),
                count == raft_set_count(&unnamed) ? first_names(scenario, &unnamed)
                                                  : str_counted(count, "node"));
    }
    return "";
}

static const char *describe_one_way_link(const struct scenario *scenario)
{
    return IF(scenario->one_way_link,
              "network.links[%u] applies in one direction only. Add \"both\": true for both "
              "directions, or \"both\": false if that is intended.",
              scenario->one_way_link - 1);
}

static const char *describe_nodes_without_zone(const struct scenario *scenario)
{
    struct raft_set nodes = {0};
    for (uint32_t id = 1; scenario->zone_count && id <= scenario->node_count; id++)
        if (!scenario->nodes[id].zone)
            raft_set_add(&nodes, id);
    uint32_t count = raft_set_count(&nodes);
    return IF(
        count,
        "%s %s not in any zone, so zone faults and zone links do not apply to %s. In "
        "cluster.zones, list every node, or list only the zone names to spread the nodes evenly.",
        first_names(scenario, &nodes), count > 1 ? "are" : "is", count > 1 ? "them" : "it");
}

/* Warns if the quorum depends on one zone and a fault targets the leader's zone. Runs whose leader
 * is in another zone would pass by chance. */
static const char *warn_if_quorum_needs_one_zone(const struct scenario *scenario)
{
    uint32_t all = raft_set_count(&scenario->members.voters);
    for (uint32_t i = 0; i < scenario->zone_count && scenario->names_leader_zone; i++) {
        const struct zone *zone = &scenario->zones[i];
        uint32_t voters = 0;
        for (uint32_t id = 0; (id = raft_set_next(&zone->nodes, id));)
            voters += raft_set_has(&scenario->members.voters, id);
        if (2 * voters >= all)
            return str("Zone %s holds %u of the %u voters, so there is no quorum without it. "
                       "A fault on zone:leader hits that zone only in runs whose leader is there.",
                       zone->name, voters, all);
    }
    return "";
}

/* Returns a warning if the scenario has Kafka-style topics, but its system has many Raft groups. */
static const char *describe_unsupported_topics(const struct scenario *scenario)
{
    const char *unit = scenario->elector ? preset_group_unit(scenario->preset) : NULL;
    return IF(unit,
              "%s has one Raft group per %s, but \"topics\" simulates a controller that chooses "
              "the leaders, as in Kafka. The partition results therefore do not apply to this "
              "system. Remove \"topics\" to simulate one %s.",
              scenario->preset, unit, unit);
}

const char *idle_leader_warning(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    for (uint32_t id = 0; raft_set_count(voters) > 1 && (id = raft_set_next(voters, id));) {
        const struct raft_options *timers = &scenario->nodes[id].options;
        if (heartbeats_keep_leader(timers))
            continue;
        bool is_lease = timers->heartbeat < timers->election_base;
        uint64_t unit_ns = timer_unit_ns(timers);
        return str(
            "%s can lose its leadership when idle: heartbeats are %s apart, and the %s is %s.",
            scenario->nodes[id].name, str_duration(timers->heartbeat * unit_ns),
            is_lease ? "leader's lease" : "election timeout",
            str_duration((is_lease ? timers->quorum_timeout : timers->election_base) * unit_ns));
    }
    return "";
}

/* Only a newer term restarts the voters' timers, so a node that starts in an older term delays
 * elections less than a real follower that is behind. */
static const char *describe_start_in_older_term(const struct scenario *scenario)
{
    const struct raft_set *voters = &scenario->members.voters;
    uint64_t term = 0;
    for (uint32_t id = 0; (id = raft_set_next(voters, id));)
        if (scenario->nodes[id].options.term_restarts_timer)
            term = max_u64(term, scenario->nodes[id].first_term);
    for (uint32_t id = 0; (id = raft_set_next(voters, id));) {
        const struct node_plan *node = &scenario->nodes[id];
        if (node->start != NODE_NEVER && node->first_term < term)
            return str("%s starts in an older term than other voters. A follower that is behind in "
                       "the same term restarts their timers with each campaign, and can spoil "
                       "several elections. To simulate that, set "
                       "cluster.overrides.%s.start.term=%" PRIu64 ".",
                       node->name, node->name, term);
    }
    return "";
}

static const char *describe_newer_preset(const struct scenario *scenario)
{
    return preset_alias_describe_newer(scenario->preset_alias);
}

static const char *describe_what_flavor_lacks(const struct scenario *scenario)
{
    struct strs sentences =
        STRS(IF(*scenario->kraft_lacks,
                "This scenario runs on the standard Raft core because KRaft has no %s.",
                scenario->kraft_lacks));
    for (enum flavor flavor = 0; flavor < FLAVOR_COUNT; flavor++) {
        const char *names = ignored_options_text(&scenario->ignored_by[flavor], "");
        strs_add(&sentences,
                 IF(*names, "These options were not tested, because %s ignores them: %s.",
                    flavor_name(flavor), names));
    }
    return strs_join(sentences, " ");
}

/* Notes that the results are for one Raft group, if the system has many and there are no topics.
 * The median of the slowest of k independent failovers is the quantile 0.5^(1/k) of one. */
static const char *describe_multi_raft_caveat(const struct scenario *scenario)
{
    const struct preset_groups *groups = preset_groups_of(scenario->preset);
    if (!groups || scenario->elector)
        return "";
    if (!groups->independent)
        return str("These results are for one %s; the last of many recovers later.", groups->unit);
    return str("These results are for one %s. If 7 lose their leaders at once, expect the last to "
               "take %sthe p90 failover time; if 70, the p99.",
               groups->unit, IF(groups->contend, "at least "));
}

static const char *describe_preset_gap(const struct scenario *scenario)
{
    const struct preset_gap *gap = preset_gap_of(scenario->preset);
    return gap && (!gap->is_in_library || !runs_only_user_library(scenario)) ? gap->sentence : "";
}

/* Warns if a fault's outcome depends on a behaviour that neither the preset nor the scenario sets.
 */
static const char *describe_unknown_behaviours(const struct scenario *scenario)
{
    struct strs reasons = {0};
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++)
        if (scenario_depends_on(scenario, behaviour))
            strs_add(&reasons, scenario_why_unknown(scenario, behaviour));
    return IF(reasons.count, "The real system may behave differently: %s.",
              strs_join(reasons, ". Also, "));
}

/* Returns true if the scenario has a rolling restart of brokers that start instantly. */
static bool has_instant_rolling_restart(const struct scenario *scenario)
{
    uint32_t restarts = 0;
    for (uint32_t i = 0; i < scenario->item_count; i++)
        restarts += !scenario->items[i].chaos && scenario->items[i].for_given &&
                    action_does(scenario->items[i].action, EFFECT(SHUTS_DOWN));
    return restarts > 1 && scenario->layout.topic_count && !distribution_high(&scenario->startup);
}

static const char *describe_instant_startup(const struct scenario *scenario)
{
    return IF(has_instant_rolling_restart(scenario),
              "Brokers start instantly in this scenario. Real brokers take seconds, and a "
              "rolling restart that does not wait for them stalls producers. Set "
              "cluster.startup to simulate that.");
}

static bool consumes_sized_records(const struct scenario *scenario)
{
    const struct client_plan *clients = scenario->clients, *end = clients + scenario->client_count;
    for (const struct client_plan *reader = clients; reader < end; reader++)
        for (const struct client_plan *writer = clients;
             reader->kind == CLIENT_CONSUMES && writer < end; writer++)
            if (writer->kind == CLIENT_PRODUCES && writer->bytes && writer->topic == reader->topic)
                return true;
    return false;
}

static const char *describe_consumer_bandwidth(const struct scenario *scenario)
{
    return IF(scenario->any_bandwidth && scenario->consumer_count &&
                  consumes_sized_records(scenario),
              "Consumers use no bandwidth in this simulation. Real consumers can saturate a "
              "broker's link, and delay its replication and heartbeats.");
}

static bool backends_start_together(const struct scenario *scenario)
{
    const struct node_plan *first = NULL, *last = NULL;
    if (scenario->backend_jitter_ns ||
        (!scenario->warm_start &&
         distribution_high(&scenario->startup) > distribution_min(&scenario->startup)))
        return false;
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        if (!scenario->nodes[id].backend.build || scenario->nodes[id].start == NODE_NEVER)
            continue;
        last = &scenario->nodes[id];
        first = first ? first : last;
        if (last->start_ns != first->start_ns)
            return false;
    }
    return first != last;
}

static bool is_raftsims_own(const struct scenario *scenario)
{
    char *folder = scenario_folder();
    bool is_inside = folder && starts_with(scenario->file, str("%s/", folder));
    free(folder);
    return is_inside && scenario_is_shipped(scenario->file);
}

static const char *describe_simultaneous_start(const struct scenario *scenario)
{
    return IF(backends_start_together(scenario) && !is_raftsims_own(scenario),
              "All your nodes start at one instant, which can split more votes than in a "
              "real cluster. Set cluster.backend_jitter to 100ms.");
}

static const char *describe_unsupported_round_trip(const struct scenario *scenario)
{
    return IF(round_trip_is_unsupported(scenario),
              "%s Here %s, so the library may make no progress.",
              round_trip_limit_text(round_trip_strictest_library(scenario)),
              round_trip_and_sync_text(scenario_round_trip(scenario)));
}

static const char *describe_sample_columns(const struct scenario *scenario)
{
    struct strs sentences = {0};
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        strs_add(&sentences,
                 IF(*one->column, "%s uses column %s of %s (%s, up to %s).", one->what, one->column,
                    one->file, str_counted(one->count, "sample"), str_span(one->longest_ns)));
    }
    return strs_join(sentences, " ");
}

/* For each file of measured samples that has a warning (`remark`), such as about skipped cells,
 * returns the number of samples and the warning. */
static const char *describe_sample_file_warnings(const struct scenario *scenario)
{
    struct strs sentences = {0};
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        strs_add(&sentences, IF(*one->remark, "%s provided %s. %s", one->file,
                                str_counted(one->count, "sample"), one->remark));
    }
    return strs_join(sentences, " ");
}

/* Returns the list of rules whose violations the scenario accepts without failing, if it has
 * any. */
static const char *describe_accepted_rules(const struct scenario *scenario)
{
    struct strs rules = {0};
    for (uint32_t i = 0; i < scenario->accept.count; i++)
        strs_add(&rules, scenario->accept.items[i].name);
    return IF(rules.count, "violations of these accepted rules do not fail a run: %s.",
              strs_join(rules, ", "));
}

/* To add a note, add a row to this table. The row's function returns the note's text, or ""
 * if the note does not apply. The names appear in JSON output. */
static const struct note {
    const char *name;
    const char *(*write)(const struct scenario *scenario);
} notes[] = {
    {"nodes-without-zone", describe_nodes_without_zone},
    {"nodes-left-out", describe_nodes_left_out},
    {"one-way-link", describe_one_way_link},
    {"zone-holds-quorum", warn_if_quorum_needs_one_zone},
    {"topics-not-of-system", describe_unsupported_topics},
    {"newer-preset", describe_newer_preset},
    {"rare-heartbeats", idle_leader_warning},
    {"unsupported-round-trip", describe_unsupported_round_trip},
    {"starts-in-older-term", describe_start_in_older_term},
    {"not-in-flavor", describe_what_flavor_lacks},
    {"behaviour-not-known", describe_unknown_behaviours},
    {"not-simulated", describe_preset_gap},
    {"instant-startup", describe_instant_startup},
    {"consumer-bandwidth", describe_consumer_bandwidth},
    {"one-group", describe_multi_raft_caveat},
    {"sample-column", describe_sample_columns},
    {"samples-left-out", describe_sample_file_warnings},
    /* These stay last: see scenario_has_notes. */
    {"simultaneous-start", describe_simultaneous_start},
    {"rules-accepted", describe_accepted_rules},
};

/* Returns true if the note says how the simulation differs from the real system. */
static bool is_about_model(const struct note *note)
{
    return note->write == describe_unknown_behaviours || note->write == describe_preset_gap ||
           note->write == describe_instant_startup || note->write == describe_consumer_bandwidth;
}

/* Returns the note's colour: a warning, except for notes that are only informative. */
static enum paint note_colour(const struct note *note)
{
    return note->write == describe_sample_columns || note->write == describe_multi_raft_caveat ||
                   note->write == describe_preset_gap
               ? PAINT_NONE
               : PAINT_WARN;
}

/* The last two notes follow from flags and apply to a whole suite. They do not count, or `raftsim
 * test` would list every scenario. */
bool scenario_has_notes(const struct scenario *scenario)
{
    for (const struct note *note = notes; scenario && note->write != describe_simultaneous_start;
         note++)
        if (*note->write(scenario))
            return true;
    return false;
}

static void print_note(const struct note *note, const char *whose, const char *text,
                       struct doc *doc)
{
    DOC_SAY(doc, IF(*text, "Note%s: %s", IF(whose, " on %s", whose), text), .indent = 4,
            .paint = note_colour(note));
}

void notes_print(const struct scenario *scenario, const char *whose, struct doc *doc)
{
    for (const struct note *note = notes; scenario && note < notes + countof(notes); note++)
        print_note(note, whose, note->write(scenario), doc);
}

/* Returns true if the note is about other runs: a larger cluster, a newer version or a lost zone.
 */
static bool is_about_other_runs(const struct note *note)
{
    return note->write == describe_multi_raft_caveat || note->write == describe_newer_preset ||
           note->write == warn_if_quorum_needs_one_zone;
}

void notes_print_about_run(const struct scenario *scenario, bool gap_matters, struct doc *doc)
{
    for (const struct note *note = notes; note < notes + countof(notes); note++)
        if (!is_about_other_runs(note) && (gap_matters || note->write != describe_preset_gap))
            print_note(note, NULL, note->write(scenario), doc);
}

/* Prints one note of several scenarios, given its text for each, and empties those merged. A study
 * has many rows, so it merges even texts that differ, unless they describe different systems. */
static void print_merged(const struct note *note, const char **texts, const char *const *names,
                         uint32_t count, struct doc *doc)
{
    bool merges_all = count > 2 && !is_about_model(note);
    for (uint32_t first = 0; first < count; first++) {
        struct strs others = {0};
        uint32_t equal = 1;
        for (uint32_t i = first + 1; *texts[first] && i < count; i++) {
            bool is_equal = strcmp(texts[first], texts[i]) == 0;
            if (!is_equal && !(merges_all && *texts[i]))
                continue;
            equal += is_equal;
            strs_add(&others, names[i]);
            texts[i] = "";
        }
        const char *also = IF(equal < count && others.count, "A similar note applies to %s.",
                              strs_join(others, ", "));
        print_note(note, equal < count ? names[first] : NULL, SENTENCES(texts[first], also), doc);
    }
}

void notes_print_all(const struct scenario *const *scenarios, const char *const *names,
                     uint32_t count, struct doc *doc)
{
    const char **texts = (const char **)allocate(count, sizeof *texts);
    for (const struct note *note = notes; note < notes + countof(notes); note++) {
        for (uint32_t i = 0; i < count; i++)
            texts[i] = note->write(scenarios[i]);
        print_merged(note, texts, names, count, doc);
    }
    free((void *)texts);
}

const char *notes_describe_model(const struct scenario *scenario)
{
    struct strs texts = {0};
    for (const struct note *note = notes; note < notes + countof(notes); note++)
        if (is_about_model(note))
            strs_add(&texts, note->write(scenario));
    return strs_join(texts, " ");
}

void note_add_json(cJSON *object, const char *name, const char *text)
{
    cJSON *list = cJSON_GetObjectItem(object, "notes");
    if (*text)
        ADD_ITEM(list ? list : cJSON_AddArrayToObject(object, "notes"),
                 OBJECT(KEY("name", name), KEY("text", text)));
}

void notes_add_json(cJSON *object, const struct scenario *scenario)
{
    cJSON_AddArrayToObject(object, "notes");
    for (const struct note *note = notes; scenario && note < notes + countof(notes); note++)
        note_add_json(object, note->name, note->write(scenario));
}

void print_node_behaviour_warning(struct silent_node silence, struct doc *doc)
{
    DOC_SAY(doc, silence.text, .indent = 4, .paint = PAINT_WARN);
}

void add_node_behaviour_warning_json(cJSON *object, struct silent_node silence)
{
    note_add_json(object, silence.early ? "early-campaign" : "silent-node", silence.text);
}

void last_output_print(const char *lines, struct doc *doc)
{
    if (!*lines)
        return;
    DOC_SAY(doc, "Last lines of its standard error:", .indent = 4);
    struct text *text = doc_text(doc);
    if (doc->format == DOC_HTML) {
        text_add(text, "<pre>");
        html_lines(text, lines);
        text_add(text, "</pre>\n");
        return;
    }
    for (const char *end; (end = strchr(lines, '\n')); lines = end + 1)
        text_add(text, "        %.*s\n", (int)(end - lines), lines); /* in Markdown, a code block */
    if (doc->format == DOC_MARKDOWN)
        text_add(text, "\n");
}

/* Adds the last lines of a failed program's standard error as "stderr", if there are any. */
void last_output_add_json(cJSON *object, const char *lines)
{
    ADD_KEYS(object, KEY_IF(*lines, "stderr", lines));
}
