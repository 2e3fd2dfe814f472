#include "sim/scenario/deployed_version.h"

#include <string.h>

#include "sim/base/hint.h"
#include "sim/base/str.h"
#include "sim/config/lookup/lookup.h"
#include "sim/scenario/preset.h"
#include "sim/scenario/versions.h"

#define HOW_TO_CHOOSE                                                                              \
    TERMINAL_HINT("; to choose a model yourself, add --set cluster.raft.preset=NAME")

static const struct image_rule image_rules[] = {
#define IMAGE(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

void list_image_rules(struct lookup *lookup)
{
    struct server_images *images = &lookup->images;
    for (size_t i = 0; i < countof(image_rules); i++)
        if (preset_has_row(image_rules[i].systems, lookup->preset, INHERITS_TOOLS)) {
            must(images->rule_count < IMAGE_RULES_MAX);
            images->rules[images->rule_count++] = &image_rules[i];
        }
}

static const char *describe_image(const struct lookup *lookup, const struct server_image *image)
{
    return str("%s (%s)", str_escaped(image->text), outline_line(&lookup->outline, image->line));
}

/* Returns the image with the oldest version, or NULL if none has a version. */
static const struct server_image *oldest_image(const struct server_images *images)
{
    const struct server_image *oldest = NULL;
    for (const struct server_image *one = images->items; one < images->items + images->count; one++)
        if (one->has_version && (!oldest || version_precedes(one->version, oldest->version)))
            oldest = one;
    return oldest;
}

/* Fails unless one model fits all servers. */
static bool check_images(const struct lookup *lookup, const struct server_image *oldest,
                         struct error *error)
{
    const struct server_images *images = &lookup->images;
    const struct model first = model_of_version(lookup->preset, oldest->version);
    for (const struct server_image *one = images->items; one < images->items + images->count;
         one++) {
        if (!one->has_version)
            continue;
        const struct model model = model_of_version(lookup->preset, one->version);
        const char *place = outline_place(&lookup->outline, one->line);
        if (model.releases.refusal)
            return refuse(error, "%s: cannot simulate %s: %s" HOW_TO_CHOOSE, place,
                          str_escaped(one->text), model.releases.refusal);
        if (!models_are_equal(&first, &model))
            return refuse(error,
                          "%s: %s behaves differently from %s, but raftsim takes one version from "
                          "the files" HOW_TO_CHOOSE,
                          place, str_escaped(one->text), describe_image(lookup, oldest));
    }
    return true;
}

/* New values count as part of the scenario, so that a later --set of the preset overrides them. */
static void put_string(struct json *json, cJSON *raft, const char *key, const char *value)
{
    cJSON_DeleteItemFromObjectCaseSensitive(raft, key);
    const cJSON *added = json_add(json, raft, key, cJSON_CreateString(value), raft);
    json->marks[added->valueint].setting = 0;
}

/* `lookup` has read the files. */
static bool apply_images(struct json *json, const struct lookup *lookup,
                         struct image_choice *choice, struct error *error)
{
    cJSON *raft = json_member(json_member(json->root, "cluster"), "raft");
    const struct server_image *image = oldest_image(&lookup->images);
    if (!image) {
        choice->words = IF(lookup->images.count, "%s gives no known version, so %s is assumed",
                           describe_image(lookup, lookup->images.items), lookup->preset);
        return true;
    }
    const struct model model = model_of_version(lookup->preset, image->version);
    const char *source = describe_image(lookup, image);
    bool keeps_preset = is_from_flag(json, json_member(raft, "preset"));
    bool is_selected = strcmp(model.preset->name, lookup->preset) == 0;
    bool fits = check_images(lookup, image, error);
    choice->version = version_text(image->version);
    choice->is_overridden = is_from_flag(json, json_member(raft, VERSION_KEY)) ||
                            (keeps_preset && !(fits && is_selected));
    if (choice->is_overridden) {
        choice->words = str("--set overrides %s", source);
        return true;
    }
    if (!fits)
        return false;
    const char *remark = model.releases.remark;
    choice->words = str("%s%s selects %s%s", source, IF(remark, " is %s, and", remark),
                        model_text(&model), IF(!is_selected, " instead of %s", lookup->preset));
    if (!keeps_preset)
        put_string(json, raft, "preset", model.preset->name);
    put_string(json, raft, VERSION_KEY, choice->version);
    return true;
}

bool apply_image_version(struct json *json, const struct lookup *lookup,
                         const struct gathered_files *files, struct image_choice *choice,
                         struct error *error)
{
    if (!lookup->images.rule_count)
        return true;
    /* The version decides which settings exist, so errors wait until the files are read again. */
    struct lookup *first_pass = allocate(1, sizeof *first_pass);
    *first_pass = *lookup;
    lookup_find_settings(first_pass, files->items, files->count, &(struct error){0});
    bool ok = apply_images(json, first_pass, choice, error);
    lookup_close(first_pass);
    deallocate(first_pass);
    return ok;
}
