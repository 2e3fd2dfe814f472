#include "sim/show/evidence.h"

#include "sim/base/object.h"
#include "sim/scenario/behaviour.h"

const char *preset_describe_evidence(const struct preset *preset)
{
    const char *basis = !preset->measured  ? "only read from source, not measured"
                        : preset->stand_in ? "measured against a close substitute"
                                           : "measured against the real system";
    return str("The preset %s %s.", preset->approximation ? "is an approximation," : "was", basis);
}

static void add_unknown(struct strs *list, const char *name, const char *why)
{
    strs_add(list, IF(why, "%s: %s", name, why));
}

void preset_evidence_add_json(cJSON *object, const struct preset *preset)
{
    const struct preset_gap *gap = preset_gap_of(preset->name);
    struct strs unknown = {0};
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++)
        add_unknown(&unknown, behaviour_name(behaviour),
                    preset_why_unknown(preset->name, behaviour));
    add_unknown(&unknown, "waits", preset_why_waits_unknown(preset->name));
    ADD_KEYS(object, KEY("evidence", preset_describe_evidence(preset)),
             KEY_IF(preset->measured, "measured_against", preset->measured),
             KEY_IF(preset->stand_in, "measured_on_stand_in", (bool)true),
             KEY_IF(preset->approximation, "approximation", preset->approximation),
             KEY_IF(gap, "leaves_out", gap->sentence), KEY_IF(unknown.count, "not_known", unknown));
}
