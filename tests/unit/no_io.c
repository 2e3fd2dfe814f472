/* Takes the place of test_mesh.c and test_member.c in a build without libuv and OpenSSL. */
#include <stdio.h>
#include <string.h>

#include "sim/live/member/member.h"
#include "tests/unit/unit.h"

Suite *suite_mesh(void)
{
    puts("skipped: the tests of live nodes need libuv1-dev and libssl-dev");
    return suite_create("mesh");
}

START_TEST(a_build_without_the_libraries_names_the_packages)
{
    struct error error;
    ck_assert(!member_is_built(&error));
    ck_assert_ptr_nonnull(strstr(error.text, "libuv1-dev and libssl-dev"));
}
END_TEST

Suite *suite_member(void)
{
    Suite *suite = suite_create("member");
    TCase *each = tcase_create("not built");
    tcase_add_test(each, a_build_without_the_libraries_names_the_packages);
    suite_add_tcase(suite, each);
    return suite;
}
