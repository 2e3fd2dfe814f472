/* Writes the results of the standard faults as raftsim-faults/1. */
#include "sim/analysis/standard/parts.h"
#include "sim/analysis/standard/print.h"
#include "sim/show/evidence.h"
#include "sim/show/json/tree.h"
#include "sim/show/notes.h"

enum { STATUS_OF_CRASH = 70 };

static void add_cluster_properties_json(cJSON *list, const struct standard *standard)
{
    static const char *const origins[] = {
        [SPEC_ASSUMED] = "assumed", [SPEC_FROM_FLAG] = "flag", [SPEC_FROM_FILE] = "file"};
    struct spec_value properties[SPEC_PROPERTIES];
    for (size_t i = 0, count = list_tested_properties(standard, properties); i < count; i++) {
        cJSON *property = cJSON_CreateObject();
        tree_add_text(property, "name", properties[i].name);
        tree_add_text(property, "value", properties[i].value);
        tree_add_text(property, "origin", origins[properties[i].origin.kind]);
        tree_add_text(property, "source", properties[i].origin.source);
        if (properties[i].origin.line)
            tree_add_count(property, "line", properties[i].origin.line);
        cJSON_AddItemToArray(list, property);
    }
}

static void add_median_and_worst(cJSON *object, const char *name, const struct result_times *values)
{
    cJSON *both = cJSON_AddObjectToObject(object, name);
    tree_add_value(both, "p50", (struct value){values->p50.known, values->p50.ms});
    tree_add_value(both, "max", (struct value){values->longest.known, values->longest.ms});
}

/* Adds the fault's description, and its length unless it is permanent. */
static void add_fault_json(cJSON *object, const struct standard_row *row)
{
    const struct item *last = &row->scenario.items[row->scenario.item_count - 1];
    tree_add_text(object, "description", row->scenario.description);
    tree_add_between(object, "length_ms", 0, last->for_given ? last->length.a : UINT64_MAX);
    cJSON_AddBoolToObject(object, "exceeds_redundancy", row->fault.exceeds_redundancy);
}

static void add_outcome_json(cJSON *object, const struct standard_row *row)
{
    const struct fault_outcome *outcome = &row->outcome;
    int status = outcome->crashes.runs ? STATUS_OF_CRASH : verdict_status(standard_row_gate(row));
    tree_add_count(object, "exit_status", (uint64_t)status);
    tree_add_count(object, "seed", row->seed);
    enum data_fate data = fate_of_data(row);
    cJSON_AddItemToObject(object, "data_lost",
                          data == DATA_UNKNOWN ? cJSON_CreateNull()
                                               : cJSON_CreateBool(data == DATA_LOST));
    cJSON_AddBoolToObject(object, "until_repaired", waited_for_repair(outcome));
    tree_add_value(object, "new_terms", outcome->new_terms);
    add_median_and_worst(object, "failed_share", &outcome->failed_shares);
    add_median_and_worst(object, "recovery_ms", &outcome->recoveries);
    objectives_add_json(object, &outcome->sweep.objectives);
    cJSON *harms = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = outcome->sweep.unexpected_news; left;) {
        enum harm_id id = harms_pop_most_serious(&left, outcome->sweep.outweighed);
        cJSON *harm = tree_of_harm(id, false);
        tree_add_count(harm, "runs", outcome->sweep.harms[id].unexpected);
        cJSON_AddItemToArray(harms, harm);
    }
    if (outcome->complete)
        tree_add_results(object, &outcome->sweep.results);
}

cJSON *standard_row_to_json(const struct standard *standard, const struct standard_row *row)
{
    cJSON *object =
        table_row_to_json(&standard->table, &standard->table.rows[row - standard->rows]);
    tree_add_text(object, "title", row->fault.title);
    if (row->fault.topic) {
        tree_add_text(object, "first_topic", row->fault.topic->name);
        tree_add_count(object, "topics", row->fault.topic->count);
    }
    cJSON_AddBoolToObject(object, "skipped", row->skipped);
    if (is_tested(row)) {
        add_fault_json(object, row);
        add_outcome_json(object, row);
    }
    return object;
}

void add_preset_json(cJSON *object, const struct standard *standard)
{
    tree_add_text(object, "preset", standard->cluster->preset->name);
    struct text code = {0};
    append_tested_code(standard, &code);
    tree_add_text(object, "tested_code", code.data);
    text_close(&code);
    preset_evidence_add_json(object, standard->cluster->preset);
    notes_add_json(object, scenario_for_notes(standard));
    add_cluster_properties_json(cJSON_AddArrayToObject(object, "cluster"), standard);
    tree_add_text(object, "cluster_doubt", standard->doubt.reason.data);
}

cJSON *standard_faults_results_json(const struct standard *standard)
{
    cJSON *object = cJSON_CreateObject();
    tree_add_text(object, "schema", "raftsim-faults/1");
    struct judgement judgement = standard_faults_judgement(standard);
    struct text headline = {0};
    text_add(&headline, "%s", judgement_line(&judgement));
    describe_cluster_flaws(standard, &headline);
    tree_add_text(object, "headline", text_of(&headline));
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
    tree_add_text(object, "light", light_name(standard_faults_traffic_light(standard)));
    add_preset_json(object, standard);
    tree_add_text(object, "settings", standard->cluster->settings_summary);
    add_untested_settings_json(object, &standard->untested, NULL);
    cJSON *rows = cJSON_AddArrayToObject(object, "rows");
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        cJSON_AddItemToArray(rows, standard_row_to_json(standard, row));
    text_close(&headline);
    return object;
}
