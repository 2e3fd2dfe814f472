/* Changes every real setting that has a row, and checks that the change is simulated or stops the
 * gate. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/defaults.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/system_rows.h"
#include "tests/unit/unit.h"

static const struct danger dangers[] = {
#define DANGER(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const char *const broker_settings[] = {
#define BROKER_SETTING(whose, name, ...) name,
#include "sim/scenario/systems/systems.def"
};

struct reading {
    const char *scenario; /* with the settings applied; NULL if the file is refused */
    const char *summary;
    struct cluster_shape shape;
};

static struct reading read_settings(const char *preset, const char *content)
{
    char path[] = "/tmp/raftsim-XXXXXX";
    FILE *file = fdopen(mkstemp(path), "w");
    assert_quietly(file && fprintf(file, "# raftsim: defaults\n%s\n", content) > 0 &&
                   !fclose(file));
    const char *text =
        str("{\"cluster\": {\"raft\": {\"preset\": \"%s\", \"settings\": \"%s\"}},"
            " \"topics\": [{\"name\": \"mail\"}], \"clients\": [{\"consume\": \"mail\"}]}",
            preset, path);
    struct json json;
    struct error error;
    struct deployed_file found = {0};
    assert_quietly(json_open(&json, "mine.json", text, strlen(text), &error));
    bool ok = settings_file_apply(&json, &found, &error);
    char *applied = json_text(json.root);
    struct reading reading = {ok ? str("%s", applied) : NULL, str_take(&found.summary),
                              found.shape};
    free(applied);
    json_close(&json);
    assert_quietly(remove(path) == 0);
    return reading;
}

static struct reading read_value(const char *preset, const char *name, const char *value)
{
    if (strcmp(name, "flush.messages") == 0)
        return read_settings(
            preset, str("kafka-topics.sh --create --topic mail --config %s=%s", name, value));
    if (preset_is_of("kubespray", preset))
        return read_settings(preset, str("%s: %s", name, value));
    if (preset_is_of("kraft", preset))
        return read_settings(preset, str("%s=%s", name, value));
    return read_settings(preset, str("--%s=%s", name + strspn(name, "-"), value));
}

static const char *first_preset_of(const char *systems)
{
    size_t i = 0;
    while (!preset_is_of(systems, preset_at(i)->name))
        i++;
    return preset_at(i)->name;
}

static uint32_t count_risks(const struct reading *a, const struct reading *b)
{
    struct text text = {0};
    uint32_t count = shape_add_differences(&a->shape, &b->shape, SHAPE_RISKS_ONLY, &text);
    text_close(&text);
    return count;
}

TEST(a_change_to_any_fixed_setting_stops_the_gate_until_it_is_accepted)
{
    size_t tested = 0;
    for (const struct danger *row = dangers; row < dangers + countof(dangers); row++) {
        if (row->when != DANGER_FIXED)
            continue;
        const char *preset = first_preset_of(row->systems), *name = row->name;
        struct reading omitted = read_settings(preset, "");
        struct reading usual = read_value(preset, name, row->if_unset);
        struct reading changed = read_value(preset, name, "777");
        struct reading shared = read_value(preset, name, "777\n# a comment");
        struct reading again = read_value(preset, name, "778");
        struct error error;
        ck_assert_msg(row->source, "%s has no source", name);
        ck_assert_msg(usual.scenario && !count_risks(&omitted, &usual) &&
                          !strstr(usual.summary, name),
                      "%s: the default counts as a change", name);
        ck_assert_msg(count_risks(&omitted, &changed) == 1 &&
                          count_risks(&changed, &omitted) == 1 &&
                          count_risks(&changed, &again) == 1,
                      "%s: a change is not one risk", name);
        ck_assert_msg(!count_risks(&changed, &shared) && strstr(shared.summary, "not simulated"),
                      "%s: a shared value is not just listed", name);
        ck_assert_msg(shape_accept_change(&changed.shape, name, &error) &&
                          !count_risks(&omitted, &changed),
                      "%s cannot be accepted", name);
        tested++;
    }
    ck_assert_uint_gt(tested, 0);
}

/* Returns true if two valid values give different scenarios. With `or_refuses`, it is enough that
 * one duration is valid and another is not. */
static bool value_matters(const char *preset, const char *name, bool or_refuses)
{
    static const char *const values[] = {
        "1",    "2",     "3",     "12",    "15",   "25",    "30",  "100",    "200",      "400",
        "1000", "2000",  "6000",  "7000",  "true", "false", "wal", "boltdb", "Standard", "Slower",
        "20ms", "100ms", "200ms", "600ms", "1s",   "3s",    "4s",  "400s"};
    const char *first = NULL;
    bool refuses = false;
    for (size_t i = 0; i < countof(values); i++) {
        const char *scenario = read_value(preset, name, values[i]).scenario;
        if (first && scenario && strcmp(first, scenario) != 0)
            return true;
        first = first ? first : scenario;
        refuses |= !scenario && values[i][strlen(values[i]) - 1] == 's';
    }
    return or_refuses && first && refuses;
}

TEST(every_other_setting_changes_the_scenario_or_decides_whether_the_system_starts)
{
    struct strs ignored = {0};
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *row = setting_at(i);
        const char *preset = first_preset_of(row->systems);
        const char *name = strcmp(row->name, "tick interval") == 0 ? "tick-interval" : row->name;
        /* A UNIT_OF_WORD row is advice for the system's callers, and is in no file. */
        if (row->unit != UNIT_OF_WORD && !value_matters(preset, name, row->controls & COMPANIONS))
            strs_add(&ignored, name);
    }
    for (size_t i = 0; i < countof(broker_settings); i++)
        if (!value_matters("kraft-4.3", broker_settings[i], false))
            strs_add(&ignored, broker_settings[i]);
    ck_assert_str_eq(strs_join(ignored, ", "), "");
}
