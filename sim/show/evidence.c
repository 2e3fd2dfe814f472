#include "sim/show/evidence.h"

#include "sim/scenario/behaviour.h"

const char *preset_describe_evidence(const struct preset *preset)
{
    struct text *text = &(struct text){0};
    const char *basis = !preset->measured  ? "only read from source, not measured"
                        : preset->stand_in ? "measured against a close substitute"
                                           : "measured against the real system";
    text_add(text, "The preset %s %s.", preset->approximation ? "is an approximation," : "was",
             basis);
    return str_take(text);
}

static void add_unknown(cJSON *object, const char *name, const char *why)
{
    if (!why)
        return;
    cJSON *list = cJSON_GetObjectItem(object, "not_known");
    struct text line = {0};
    text_add(&line, "%s: %s", name, why);
    cJSON_AddItemToArray(list ? list : cJSON_AddArrayToObject(object, "not_known"),
                         cJSON_CreateString(text_of(&line)));
    text_close(&line);
}

void preset_evidence_add_json(cJSON *object, const struct preset *preset)
{
    const struct preset_gap *gap = preset_gap_of(preset->name);
    struct text sentence = {0};
    text_add(&sentence, "%s", preset_describe_evidence(preset));
    cJSON_AddStringToObject(object, "evidence", text_of(&sentence));
    text_close(&sentence);
    if (preset->measured)
        cJSON_AddStringToObject(object, "measured_against", preset->measured);
    if (preset->stand_in)
        cJSON_AddTrueToObject(object, "measured_on_stand_in");
    if (preset->approximation)
        cJSON_AddStringToObject(object, "approximation", preset->approximation);
    if (gap)
        cJSON_AddStringToObject(object, "leaves_out", gap->sentence);
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++)
        add_unknown(object, behaviour_name(behaviour), preset_why_unknown(preset->name, behaviour));
    add_unknown(object, "waits", preset_why_waits_unknown(preset->name));
}
