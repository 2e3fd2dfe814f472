/* Writes the standard faults as lines of JSON while they run. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/show/json/tree.h"
#include "sim/study/standard/parts.h"

/* Frees `object`. */
static void print_event(const char *event, cJSON *object)
{
    char *json = json_text(ADD_KEYS(object, KEY("event", event)));
    puts(str_escaped(json));
    fflush(stdout);
    free(json);
    cJSON_Delete(object);
}

void fault_lines_begin(const struct standard *standard)
{
    cJSON *object = OBJECT(KEY("schema", "raftsim-fault-lines/1"));
    struct doc doc = doc_json(object);
    struct grid grid = fault_table(standard, &doc);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (is_tested(row))
            GRID_ROW(&grid, row->fault.title);
    doc_grid(&doc, &grid);
    doc_close(&doc);
    print_event("begin", object);
}

/* The generated text is laid out for reading, but lacks the overrides. Neither text has a seed. */
static const char *scenario_with_seed(const struct standard_row *row)
{
    const char *scenario = row->changes.count ? row->scenario.text : text_of(&row->text);
    return str("{\n  \"seed\": %" PRIu64 ",%s", row->seed, scenario + strlen("{"));
}

void fault_lines_row(const struct standard *standard, const struct standard_row *row)
{
    cJSON *object = standard_row_to_json(standard, row);
    if (is_tested(row)) {
        struct doc doc = doc_json(object);
        struct grid grid = fault_table(standard, &doc);
        fault_table_add_row(&grid, standard, row);
        doc_grid(&doc, &grid);
        doc_close(&doc);
        ADD_KEYS(object, KEY("scenario", scenario_with_seed(row)));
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
    DOC_SECTION(&doc, "Legend");
    fault_table_legend(standard, &doc);
    DOC_SECTION(&doc, "The cluster");
    standard_faults_print_cluster(standard, &doc);
    doc_close(&doc);
    print_event("end", object);
}
