#include "sim/show/notes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/html.h"
#include "sim/cluster/sets.h"
#include "sim/scenario/behaviour.h"
#include "sim/scenario/preset.h"

/* Adds the first few names, such as "n1, n2". Returns the number of nodes. */
static uint32_t add_names(const struct scenario *scenario, const struct raft_set *nodes,
                          struct text *text)
{
    enum { NAMED_MAX = 5 };
    uint32_t count = 0;
    for (uint32_t id = 0; (id = raft_set_next(nodes, id));)
        if (count++ < NAMED_MAX)
            text_add(text, "%s%s", count > 1 ? ", " : "", scenario->nodes[id].name);
    if (count > NAMED_MAX)
        text_add(text, " and %u more", count - NAMED_MAX);
    return count;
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

static void describe_nodes_left_out(const struct scenario *scenario, struct text *text)
{
    for (uint32_t i = 0; i < scenario->item_count && !text->count; i++) {
        const struct sides *sides = item_param(&scenario->items[i], "sides", FIELD_SIDES);
        struct raft_set unnamed;
        uint32_t count = sides ? count_nodes_left_out(scenario, sides, &unnamed) : 0;
        if (!count)
            continue;
        text_add(text, "The partition in %s leaves out ", scenario->items[i].place.path);
        if (count == raft_set_count(&unnamed))
            add_names(scenario, &unnamed, text);
        else
            text_add(text, "%s", short_counted(count, "node").text);
        text_add(text, ", which can still reach every side. To cut nodes off from the rest, use "
                       "\"isolate\"; to cut single links, use \"cut\".");
    }
}

static void describe_one_way_link(const struct scenario *scenario, struct text *text)
{
    if (scenario->one_way_link)
        text_add(text,
                 "network.links[%u] applies in one direction only. Add \"both\": true for both "
                 "directions, or \"both\": false if that is intended.",
                 scenario->one_way_link - 1);
}

static void describe_nodes_without_zone(const struct scenario *scenario, struct text *text)
{
    struct raft_set nodes = {0};
    for (uint32_t id = 1; scenario->zone_count && id <= scenario->node_count; id++)
        if (!scenario->nodes[id].zone)
            raft_set_add(&nodes, id);
    uint32_t count = add_names(scenario, &nodes, text);
    if (count)
        text_add(text, " %s not in any zone, so zone faults and zone links do not apply to %s. %s",
                 count > 1 ? "are" : "is", count > 1 ? "them" : "it",
                 "In cluster.zones, list every node, or list only the zone names to spread the "
                 "nodes evenly.");
}

/* Warns if the quorum depends on one zone and a fault targets the leader's zone. Runs whose leader
 * is in another zone would pass by chance. */
static void warn_if_quorum_needs_one_zone(const struct scenario *scenario, struct text *text)
{
    uint32_t all = raft_set_count(&scenario->members.voters);
    for (uint32_t i = 0; i < scenario->zone_count && scenario->names_leader_zone; i++) {
        const struct zone *zone = &scenario->zones[i];
        uint32_t voters = 0;
        for (uint32_t id = 0; (id = raft_set_next(&zone->nodes, id));)
            voters += raft_set_has(&scenario->members.voters, id);
        if (2 * voters >= all) {
            text_add(text,
                     "Zone %s holds %u of the %u voters, so there is no quorum without it. "
                     "A fault on zone:leader hits that zone only in runs whose leader is there.",
                     zone->name, voters, all);
            return;
        }
    }
}

/* Appends a warning if the scenario has Kafka-style topics, but its system has many Raft groups. */
static void describe_unsupported_topics(const struct scenario *scenario, struct text *text)
{
    const char *unit = scenario->elector ? preset_group_unit(scenario->preset) : NULL;
    if (unit)
        text_add(text,
                 "%s has one Raft group per %s, but \"topics\" simulates a controller that chooses "
                 "the leaders, as in Kafka. The partition results therefore do not apply to this "
                 "system. Remove \"topics\" to simulate one %s.",
                 scenario->preset, unit, unit);
}

static void describe_what_flavor_lacks(const struct scenario *scenario, struct text *text)
{
    if (*scenario->kraft_lacks)
        text_add(text, "This scenario runs on the standard Raft core because KRaft has no %s.",
                 scenario->kraft_lacks);
    for (enum flavor flavor = 0; flavor < FLAVOR_COUNT; flavor++) {
        struct text names = {0};
        text_add(&names, "%s", ignored_options_text(&scenario->ignored_by[flavor], ""));
        if (names.count)
            text_add(text, "%sThese options were not tested, because %s ignores them: %s.",
                     text->count ? " " : "", flavor_name(flavor), text_of(&names));
        text_close(&names);
    }
}

/* Notes that the results are for one Raft group, if the system has many and there are no topics. */
static void describe_multi_raft_caveat(const struct scenario *scenario, struct text *text)
{
    const char *unit = scenario->elector ? NULL : preset_group_unit(scenario->preset);
    if (unit)
        text_add(text, "These results are for one %s; the last of many recovers later.", unit);
}

static bool runs_built_in_raft(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].backend.build)
            return true;
    return false;
}

static void describe_preset_gap(const struct scenario *scenario, struct text *text)
{
    const struct preset_gap *gap = preset_gap_of(scenario->preset);
    if (gap && (!gap->is_in_library || runs_built_in_raft(scenario)))
        text_add(text, "%s", gap->sentence);
}

/* Warns if a fault's outcome depends on a behaviour that neither the preset nor the scenario sets.
 */
static void describe_unknown_behaviours(const struct scenario *scenario, struct text *text)
{
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++) {
        const char *why = scenario_depends_on(scenario, behaviour)
                              ? scenario_why_unknown(scenario, behaviour)
                              : NULL;
        if (why && text->count)
            text_add(text, " Also, %s.", why);
        else if (why)
            text_add(text, "The real system may behave differently: %s.", why);
    }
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

static void describe_instant_startup(const struct scenario *scenario, struct text *text)
{
    if (has_instant_rolling_restart(scenario))
        text_add(text, "Brokers start instantly in this scenario. Real brokers take seconds, and a "
                       "rolling restart that does not wait for them stalls producers. Set "
                       "cluster.startup to simulate that.");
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

static void describe_simultaneous_start(const struct scenario *scenario, struct text *text)
{
    if (backends_start_together(scenario))
        text_add(text, "All your nodes start at one instant, which can split more votes than in a "
                       "real cluster. Set cluster.backend_jitter to 100ms.");
}

static void describe_sample_columns(const struct scenario *scenario, struct text *text)
{
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        if (*one->column)
            text_add(text, "%s%s uses column %s of %s (%s, up to %s).", text->count ? " " : "",
                     one->what, one->column, one->file, short_counted(one->count, "sample").text,
                     short_span(one->longest_ns).text);
    }
}

/* For each file of measured samples that has a warning (`remark`), such as about skipped cells,
 * appends the number of samples and the warning. */
static void describe_sample_file_warnings(const struct scenario *scenario, struct text *text)
{
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        const struct measurement *one = &scenario->measurements[i];
        if (*one->remark)
            text_add(text, "%s%s provided %s. %s", text->count ? " " : "", one->file,
                     short_counted(one->count, "sample").text, one->remark);
    }
}

/* Appends the list of rules whose violations the scenario accepts without failing, if it has
 * any. */
static void describe_accepted_rules(const struct scenario *scenario, struct text *text)
{
    for (uint32_t i = 0; i < scenario->accept.count; i++)
        text_add(text, "%s%s", i ? ", " : "violations of these accepted rules do not fail a run: ",
                 scenario->accept.items[i].name);
    text_add(text, "%s", scenario->accept.count ? "." : "");
}

/* To add a note, add a row to this table. The row's function writes the note's text, or nothing
 * if the note does not apply. The names appear in JSON output. */
static const struct note {
    const char *name;
    void (*write)(const struct scenario *scenario, struct text *text);
} notes[] = {
    {"nodes-without-zone", describe_nodes_without_zone},
    {"nodes-left-out", describe_nodes_left_out},
    {"one-way-link", describe_one_way_link},
    {"zone-holds-quorum", warn_if_quorum_needs_one_zone},
    {"topics-not-of-system", describe_unsupported_topics},
    {"not-in-flavor", describe_what_flavor_lacks},
    {"behaviour-not-known", describe_unknown_behaviours},
    {"not-simulated", describe_preset_gap},
    {"instant-startup", describe_instant_startup},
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
           note->write == describe_instant_startup;
}

/* Returns the note's colour: a warning, except for notes that are only informative. */
static enum paint note_colour(const struct note *note)
{
    return note->write == describe_sample_columns || note->write == describe_multi_raft_caveat ||
                   note->write == describe_preset_gap
               ? PAINT_NONE
               : PAINT_WARN;
}

/* Returns the next note that applies, with its message in `text`. Pass NULL to get the first. At
 * the end, closes `text` and returns NULL. */
static const struct note *next_note(const struct scenario *scenario, const struct note *note,
                                    struct text *text)
{
    for (note = note ? note + 1 : notes; scenario && note < notes + countof(notes); note++) {
        text_clear(text);
        note->write(scenario, text);
        if (text->count)
            return note;
    }
    text_close(text);
    return NULL;
}

/* The last two notes follow from flags and apply to a whole suite. They do not count, or `raftsim
 * test` would list every scenario. */
bool scenario_has_notes(const struct scenario *scenario)
{
    struct text text = {0};
    const struct note *first = next_note(scenario, NULL, &text);
    text_close(&text);
    return first && first->write != describe_simultaneous_start &&
           first->write != describe_accepted_rules;
}

void notes_print(const struct scenario *scenario, const char *whose, struct doc *doc)
{
    struct text text = {0};
    for (const struct note *note = NULL; (note = next_note(scenario, note, &text));) {
        text_add(doc_paragraph(doc, "", 4), "Note%s%s: %s", whose ? " on " : "", whose ? whose : "",
                 text_of(&text));
        doc_paint(doc, note_colour(note));
    }
}

/* Prints one note of several scenarios, given its text for each, and empties the texts. A study
 * has many rows, so it merges even texts that differ, unless they describe different systems. */
static void print_merged(const struct note *note, struct text *texts,
                         const struct short_text *names, uint32_t count, struct doc *doc)
{
    bool merges_all = count > 2 && !is_about_model(note);
    for (uint32_t first = 0; first < count; first++) {
        if (!texts[first].count)
            continue;
        const char *message = text_of(&texts[first]);
        struct text others = {0};
        uint32_t equal = 1;
        for (uint32_t i = first + 1; i < count; i++) {
            bool is_equal = strcmp(message, text_of(&texts[i])) == 0;
            if (!is_equal && !(merges_all && texts[i].count))
                continue;
            equal += is_equal;
            text_add(&others, "%s%s", others.count ? ", " : "", names[i].text);
            text_clear(&texts[i]);
        }
        struct text *paragraph = doc_paragraph(doc, "", 4);
        if (equal == count)
            text_add(paragraph, "Note: %s", message);
        else
            text_add(paragraph, "Note on %s: %s", names[first].text, message);
        if (equal < count && others.count)
            text_add(paragraph, " A similar note applies to %s.", text_of(&others));
        doc_paint(doc, note_colour(note));
        text_close(&others);
        text_clear(&texts[first]);
    }
}

void notes_print_all(const struct scenario *const *scenarios, const struct short_text *names,
                     uint32_t count, struct doc *doc)
{
    struct text *texts = allocate(count, sizeof *texts);
    for (const struct note *note = notes; note < notes + countof(notes); note++) {
        for (uint32_t i = 0; i < count; i++)
            note->write(scenarios[i], &texts[i]);
        print_merged(note, texts, names, count, doc);
    }
    for (uint32_t i = 0; i < count; i++)
        text_close(&texts[i]);
    free(texts);
}

void notes_describe_model(const struct scenario *scenario, struct text *text)
{
    struct text message = {0};
    for (const struct note *note = NULL; (note = next_note(scenario, note, &message));)
        if (is_about_model(note))
            text_add(text, "%s%s", text->count ? " " : "", text_of(&message));
}

void note_add_json(cJSON *object, const char *name, const char *text)
{
    cJSON *list = cJSON_GetObjectItem(object, "notes"), *item = cJSON_CreateObject();
    cJSON_AddStringToObject(item, "name", name);
    cJSON_AddStringToObject(item, "text", text);
    cJSON_AddItemToArray(list ? list : cJSON_AddArrayToObject(object, "notes"), item);
}

void notes_add_json(cJSON *object, const struct scenario *scenario)
{
    struct text text = {0};
    cJSON_AddArrayToObject(object, "notes");
    for (const struct note *note = NULL; (note = next_note(scenario, note, &text));)
        note_add_json(object, note->name, text_of(&text));
}

void print_node_behaviour_warning(struct silent_node silence, struct doc *doc)
{
    if (!*silence.text)
        return;
    text_add(doc_paragraph(doc, "", 4), "%s", silence.text);
    doc_paint(doc, PAINT_WARN);
}

void add_node_behaviour_warning_json(cJSON *object, struct silent_node silence)
{
    if (*silence.text)
        note_add_json(object, silence.early ? "early-campaign" : "silent-node", silence.text);
}

void last_output_print(const char *lines, struct doc *doc)
{
    if (!*lines)
        return;
    text_add(doc_paragraph(doc, "", 4), "Last lines of its standard error:");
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
    if (*lines)
        cJSON_AddStringToObject(object, "stderr", lines);
}
