#include "sim/scenario/file_edits.h"

#include "sim/base/input.h"

static void add_differences(const cJSON *before, const cJSON *after, cJSON *path, cJSON *edits);

/* Compares the values one `step` below `path`, and frees `step`. */
static void descend(const cJSON *before, const cJSON *after, cJSON *step, cJSON *path, cJSON *edits)
{
    cJSON_AddItemToArray(path, step);
    add_differences(before, after, path, edits);
    cJSON_Delete(cJSON_DetachItemViaPointer(path, step));
}

/* Either value is NULL if it is absent. */
static void add_differences(const cJSON *before, const cJSON *after, cJSON *path, cJSON *edits)
{
    if (after && cJSON_IsObject(before) && cJSON_IsObject(after)) {
        for (const cJSON *one = after->child; one; one = one->next)
            descend(json_member(before, one->string), one, cJSON_CreateString(one->string), path,
                    edits);
        for (const cJSON *one = before->child; one; one = one->next)
            if (!json_member(after, one->string))
                descend(one, NULL, cJSON_CreateString(one->string), path, edits);
    } else if (cJSON_IsArray(before) && cJSON_IsArray(after) &&
               cJSON_GetArraySize(before) <= cJSON_GetArraySize(after)) {
        for (int i = 0; i < cJSON_GetArraySize(after); i++)
            descend(cJSON_GetArrayItem(before, i), cJSON_GetArrayItem(after, i),
                    cJSON_CreateNumber(i), path, edits);
    } else if (!cJSON_Compare(before, after, true)) {
        cJSON *edit = cJSON_CreateArray();
        cJSON_AddItemToArray(edit, cJSON_Duplicate(path, true));
        if (after)
            cJSON_AddItemToArray(edit, cJSON_Duplicate(after, true));
        cJSON_AddItemToArray(edits, edit);
    }
}

cJSON *settings_as_edits(const char *file, const struct settings *settings)
{
    struct json before = {0}, after = {0};
    struct error ignored;
    cJSON *edits = NULL, *path = cJSON_CreateArray();
    if (!input_is_stream(file) && scenario_open_file(&before, file, &ignored) &&
        scenario_tree(&after, file, settings, NULL, &ignored)) {
        edits = cJSON_CreateArray();
        add_differences(before.root, after.root, path, edits);
    }
    cJSON_Delete(path);
    json_close(&before);
    json_close(&after);
    return edits;
}
