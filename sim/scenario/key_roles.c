#include "sim/scenario/key_roles.h"

#include <string.h>

#include "sim/scenario/read.h"

bool key_has_role(const char *key, uint32_t roles)
{
    const struct field *field = field_find(scenario_fields, key);
    return field && field->role & roles;
}

void remove_keys_with_role(cJSON *plan, uint32_t roles)
{
    for (const struct field *field = scenario_fields; field->name; field++)
        if (field->role & roles)
            cJSON_DeleteItemFromObjectCaseSensitive(plan, field->name);
}

struct strs changes_removing_keys(const struct scenario *scenario, uint32_t roles)
{
    struct strs changes = {0};
    struct json json;
    struct error ignored;
    bool parsed = json_open(&json, "", scenario->text, strlen(scenario->text), &ignored);
    must(parsed);
    for (const struct field *field = scenario_fields; field->name; field++)
        if (field->role & roles && json_member(json.root, field->name))
            strs_add(&changes, str("%s=null", field->name));
    json_close(&json);
    return changes;
}
