/* Tests the roles of a scenario's top-level keys. */
#include <glob.h>

#include "sim/explain/trials/trial.h"
#include "sim/scenario/key_roles.h"
#include "sim/scenario/read.h"
#include "sim/study/batch/batch.h"
#include "tests/unit/unit.h"

TEST(each_top_level_key_has_exactly_one_role)
{
    for (const struct field *field = scenario_fields; field->name; field++)
        ck_assert_msg(field->role && !(field->role & (field->role - 1)), "%s", field->name);
    ck_assert(!key_has_role("no such key", UINT32_MAX));
}
END_TEST

TEST(a_shipped_scenario_stays_valid_without_its_incident)
{
    glob_t files;
    ck_assert_int_eq(glob("scenarios/*.json", 0, NULL, &files), 0);
    ck_assert_int_eq(glob("scenarios/*/*.json", GLOB_APPEND, NULL, &files), 0);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        const struct str_scope scope = str_scope_begin();
        struct scenario scenario = {0}, bare = {0};
        struct error error;
        ck_assert_msg(variant_read(&scenario, files.gl_pathv[i], NULL, NULL, &error), "%s",
                      error.text);
        struct trial_variant changes = without_incident(&scenario);
        variant_add_override(&changes, "duration=100h");
        ck_assert_msg(apply_variant(&changes, &scenario, &bare), "%s", files.gl_pathv[i]);
        ck_assert(!bare.item_count && !bare.window_count && !bare.expect.count);
        scenario_close(&bare);
        scenario_close(&scenario);
        str_scope_end(scope);
    }
    globfree(&files);
}
END_TEST
