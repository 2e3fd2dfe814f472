#include "sim/show/evidence.h"

#include <string.h>

#include "sim/base/object.h"
#include "sim/scenario/behaviour.h"

static const struct measurement_row {
    const char *preset;
    const char *ran;      /* the program and its version */
    const char *stand_in; /* how that differs from the preset's system; NULL: it is that system */
    const char *compared; /* what was compared, and which report has the figures */
} measurements[] = {
#define MEASURED(...) {.preset = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

struct preset_evidence {
    const char *against;  /* all of the preset's measurements; NULL: it has none */
    const char *stand_in; /* what ran first, if every measurement ran a stand-in; otherwise NULL */
};

static struct preset_evidence evidence_of_preset(const struct preset *preset)
{
    struct strs lines = {0};
    const char *first = NULL;
    bool is_direct = false;
    for (size_t i = 0; i < countof(measurements); i++) {
        const struct measurement_row *row = &measurements[i];
        if (strcmp(row->preset, preset->name) != 0)
            continue;
        const char *ran = JOIN(" ", row->ran, IF(row->stand_in, "(%s)", row->stand_in));
        strs_add(&lines, str("%s: %s", ran, row->compared));
        first = first ? first : ran;
        is_direct |= !row->stand_in;
    }
    return (struct preset_evidence){.against = lines.count ? strs_join(lines, "; ") : NULL,
                                    .stand_in = is_direct ? NULL : first};
}

const char *preset_describe_evidence(const struct preset *preset)
{
    struct preset_evidence evidence = evidence_of_preset(preset);
    const char *basis = !evidence.against   ? "only read from source, not measured"
                        : evidence.stand_in ? str("measured against %s", evidence.stand_in)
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
    struct preset_evidence evidence = evidence_of_preset(preset);
    struct strs unknown = {0};
    for (enum behaviour behaviour = 0; behaviour < BEHAVIOURS; behaviour++)
        add_unknown(&unknown, behaviour_name(behaviour),
                    preset_why_unknown(preset->name, behaviour));
    add_unknown(&unknown, "waits", preset_why_waits_unknown(preset->name));
    ADD_KEYS(object, KEY("evidence", preset_describe_evidence(preset)),
             KEY_IF(evidence.against, "measured_against", evidence.against),
             KEY_IF(evidence.stand_in, "measured_on_stand_in", (bool)true),
             KEY_IF(preset->approximation, "approximation", preset->approximation),
             KEY_IF(gap, "leaves_out", gap->sentence), KEY_IF(unknown.count, "not_known", unknown));
}
