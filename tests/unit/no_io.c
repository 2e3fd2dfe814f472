/* Takes the place of test_mesh.c and test_member.c in a build without libuv and OpenSSL. */
#include <stdio.h>
#include <string.h>

#include "sim/live/member/member.h"
#include "tests/unit/unit.h"

TEST(a_build_without_the_libraries_names_the_packages)
{
    struct error error;
    puts("skipped: the tests of live nodes need libuv1-dev and libssl-dev");
    fflush(stdout);
    ck_assert(!member_is_built(&error));
    ck_assert_ptr_nonnull(strstr(error.text, "libuv1-dev and libssl-dev"));
}
