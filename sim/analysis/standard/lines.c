#include "sim/analysis/standard/lines.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/standard/parts.h"
#include "sim/analysis/standard/print.h"
#include "sim/show/json/tree.h"

/* Frees `object`. */
static void print_event(const char *event, cJSON *object)
{
    tree_add_text(object, "event", event);
    char *json = json_text(object);
    struct text line = {0};
    text_escape(&line, json);
    puts(text_of(&line));
    fflush(stdout);
    text_close(&line);
    free(json);
    cJSON_Delete(object);
}

void fault_lines_begin(const struct standard *standard)
{
    cJSON *object = cJSON_CreateObject();
    tree_add_text(object, "schema", "raftsim-fault-lines/1");
    struct doc doc = doc_json(object);
    fault_table_begin(standard, standard, &doc);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (is_tested(row))
            doc_row(&doc, row->fault.title);
    doc_close(&doc);
    print_event("begin", object);
}

/* The generated text is laid out for reading, but lacks the overrides. Neither text has a seed. */
static void add_scenario_with_seed(cJSON *object, const struct standard_row *row)
{
    const char *scenario = row->changes.count ? row->scenario.text : text_of(&row->text);
    struct text text = {0};
    text_add(&text, "{\n  \"seed\": %" PRIu64 ",%s", row->seed, scenario + strlen("{"));
    tree_add_text(object, "scenario", text_of(&text));
    text_close(&text);
}

void fault_lines_row(const struct standard *standard, const struct standard_row *row)
{
    cJSON *object = standard_row_to_json(standard, row);
    if (is_tested(row)) {
        struct doc doc = doc_json(object);
        const struct fault_table table = fault_table_begin(standard, standard, &doc);
        doc_row(&doc, row->fault.title);
        fault_table_add_cells(table, standard, row);
        doc_close(&doc);
        add_scenario_with_seed(object, row);
    }
    print_event("row", object);
}

void fault_lines_end(const struct standard *standard)
{
    cJSON *object = standard_faults_results_json(standard);
    cJSON_DeleteItemFromObject(object, "schema");
    cJSON_DeleteItemFromObject(object, "rows");
    struct doc doc = doc_json(object);
    standard_faults_print_findings(standard, &doc);
    doc_heading(&doc, "Legend");
    fault_table_legend(standard, &doc);
    doc_heading(&doc, "The cluster");
    standard_faults_print_cluster(standard, &doc);
    doc_close(&doc);
    print_event("end", object);
}
