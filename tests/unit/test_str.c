/* Tests strings as values, their scopes, and JSON objects as expressions. */
#include "sim/base/object.h"

#include <math.h>

#include "tests/unit/unit.h"

TEST(a_scope_frees_its_own_strings_and_keeps_the_outer_ones)
{
    const char *outer = str("n%d", 1);
    struct str_scope scope = str_scope_begin();
    ck_assert_str_eq(JOIN("-", outer, str_count(1000)), "n1-1,000");
    ck_assert_uint_gt(str_scope_begin().first, scope.first);
    str_scope_end(scope);
    ck_assert_uint_eq(str_scope_begin().first, scope.first);
    ck_assert_str_eq(outer, "n1");
}

TEST(an_absent_part_leaves_no_separator)
{
    ck_assert_str_eq(SENTENCES("", "One.", NULL, IF(false, "Two."), "Three."), "One. Three.");
    ck_assert_str_eq(strs_and(STRS("a", "b", "c", "")), "a, b and c");
    ck_assert_str_eq(strs_or(STRS("a")), "a");
    ck_assert_str_eq(strs_or(STRS("")), "");
}

TEST(a_long_list_keeps_its_order_and_counts_what_it_leaves_out)
{
    struct strs list = {0};
    for (uint64_t i = 0; i < 2000; i++)
        strs_add(&list, str_count(i));
    ck_assert_str_eq(list.items[1999], "1,999");
    ck_assert_str_eq(strs_and(strs_first(list, 2)), "0, 1 and 1,998 more");
    ck_assert_uint_eq(strs_first(list, 2000).count, 2000);
}

static void expect_json(cJSON *tree, const char *wanted)
{
    char *got = cJSON_PrintUnformatted(tree);
    ck_assert_str_eq(got, wanted);
    cJSON_free(got);
    cJSON_Delete(tree);
}

TEST(the_c_type_of_a_value_selects_its_json_type)
{
    expect_json(LIST(TREE(UINT64_MAX), TREE(INT64_C(-2)), TREE(0.25), TREE((double)NAN),
                     TREE((bool)1), TREE((const char *)NULL), TREE(STRS("a")), tree_of_ms(10500000),
                     tree_of_ms(10000000)),
                "[18446744073709551615,-2,0.25,null,true,null,[\"a\"],10.5,10]");
}

TEST(an_object_keeps_the_order_of_its_keys_and_omits_the_absent)
{
    expect_json(OBJECT(KEY("z", 1U), KEY_IF(false, "gone", 2U), KEYS_OF(OBJECT(KEY("", 3U))),
                       KEYS_OF(NULL), KEY_OR_NULL(false, "a", 4U)),
                "{\"z\":1,\"\":3,\"a\":null}");
}
