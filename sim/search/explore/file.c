#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/search/explore/page.h"
#include "sim/show/json/tree.h"

enum { NAME_SIZE = 100 };

/* "one-vote-per-term-crash-disk-lose": letters, digits, and a dash for anything between. */
static void name_of(const struct discovery *one, char *name, size_t size)
{
    size_t count = 0;
    /* A library may fail in two ways with one cause. */
    const char *words =
        JOIN("-", one->trial.rule, one->trial.failure.library ? one->name : "", one->trial.cause);
    for (const char *letter = words; *letter && count + 1 < size; letter++) {
        if (isalnum((unsigned char)*letter))
            name[count++] = *letter;
        else if (count > 0 && name[count - 1] != '-')
            name[count++] = '-';
    }
    name[count] = '\0';
}

static cJSON *plan_of(const struct discovery *one, const char *name)
{
    struct json json; /* keeps numbers as they are written: a seed is no float */
    struct error error;
    bool known = json_open(&json, one->name, one->text, strlen(one->text), &error);
    must(known);
    cJSON *found = cJSON_Duplicate(json.root, true);
    json_close(&json);
    const char *about =
        str("Found by raftsim explore in schedule %s: %s.", one->name, one->trial.detail);
    cJSON_DeleteItemFromObjectCaseSensitive(found, "name");
    cJSON_DeleteItemFromObjectCaseSensitive(found, "description");
    return OBJECT(KEY("name", name), KEY("description", about), KEYS_OF(found));
}

static bool write_one(const struct discovery *one, const char *name, const char *path,
                      struct error *error)
{
    struct file_out file = {0};
    if (!file_out_open(&file, path, error))
        return false;
    struct text text = {0};
    cJSON *plan = plan_of(one, name);
    tree_write_plan(plan, &text);
    fprintf(file.stream, "%s\n", str_take(&text));
    cJSON_Delete(plan);
    return file_out_keep(&file, error);
}

/* Returns the file's final path, or NULL. */
static const char *write_under_free_name(const struct discovery *one,
                                         const struct out_folder *folder, const char *stage,
                                         struct error *error)
{
    char name[NAME_SIZE];
    name_of(one, name, sizeof name);
    for (unsigned number = 1;; number++) {
        const char *file = str("%s%s.json", name, IF(number > 1, "-%u", number));
        const struct joined_path staged = path_join(stage, file);
        if (file_mode(staged.text))
            continue;
        if (!write_one(one, name, staged.text, error))
            return NULL;
        if (out_folder_accepts(folder, file))
            return str("%s", path_join(folder->path, file).text);
        remove(staged.text);
    }
}

bool explore_write(const struct explore *explore, struct out_folder *folder, const char **paths,
                   struct error *error)
{
    const char *stage = out_folder_begin(folder, error);
    bool written = stage != NULL;
    for (size_t i = 0; i < explore->found_count && written; i++) {
        paths[i] = write_under_free_name(&explore->found[i], folder, stage, error);
        written = paths[i] != NULL;
    }
    return out_folder_end(folder, written, error);
}
