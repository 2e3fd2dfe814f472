/* Tests the error message of a build without libuv and OpenSSL. Such a build runs this file instead
 * of test_mesh.c and test_member.c. */
#include <stdio.h>
#include <string.h>

#include "sim/live/member/member.h"
#include "tests/unit/unit.h"

TEST(a_build_without_libuv_and_openssl_names_the_packages_to_install)
{
    struct error error;
    puts("skipped: the tests of live nodes need libuv1-dev and libssl-dev");
    fflush(stdout);
    ck_assert(!builtin_nodes_are_available(&error));
    ck_assert_ptr_nonnull(strstr(error.text, "libuv1-dev and libssl-dev"));
}
