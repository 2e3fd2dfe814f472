/* Tests reading the CPU limit from the files of Linux cgroups, versions 1 and 2. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/system.h"
#include "tests/unit/unit.h"

#define SELF "proc/self/cgroup"

/* Returns the CPU limit that is read from a temporary folder with the given files. The arguments
 * are pairs of a path and its content. */
#define limit_with(...) limit_with_files((const char *const[]){__VA_ARGS__, NULL})

/* Returns the CPU limit that is read from a temporary folder with the given files, and removes the
 * folder. `files` holds pairs of a path and its content, and ends with NULL. */
static uint32_t limit_with_files(const char *const *files)
{
    char root[] = "/tmp/raftsim-cgroup-XXXXXX", path[256];
    struct error error;
    ck_assert_ptr_nonnull(mkdtemp(root));
    for (size_t i = 0; files[i]; i += 2) {
        snprintf(path, sizeof path, "%s/%s", root, files[i]);
        char *slash = strrchr(path, '/');
        *slash = '\0';
        ck_assert(directories_make(path, &error));
        *slash = '/';
        FILE *file = fopen(path, "w");
        ck_assert(file && fputs(files[i + 1], file) >= 0 && fclose(file) == 0);
    }
    uint32_t limit = system_cpu_limit(root);
    for (size_t i = 0; files[i]; i += 2) {
        snprintf(path, sizeof path, "%s/%s", root, files[i]);
        while (strlen(path) >= strlen(root) && remove(path) == 0)
            *strrchr(path, '/') = '\0';
    }
    return limit;
}

TEST(a_quota_is_rounded_up_to_whole_processors)
{
    ck_assert_uint_eq(limit_with(SELF, "0::/\n", "sys/fs/cgroup/cpu.max", "200000 100000\n"), 2);
    ck_assert_uint_eq(limit_with(SELF, "0::/\n", "sys/fs/cgroup/cpu.max", "200001 100000\n"), 3);
    ck_assert_uint_eq(limit_with(SELF, "0::/\n", "sys/fs/cgroup/cpu.max", "1000 100000\n"), 1);
}

TEST(the_smallest_quota_up_to_the_root_is_the_limit)
{
    ck_assert_uint_eq(limit_with(SELF, "0::/a/b/c\n", "sys/fs/cgroup/a/b/c/cpu.max", "max 100000\n",
                                 "sys/fs/cgroup/a/b/cpu.max", "800000 100000\n",
                                 "sys/fs/cgroup/a/cpu.max", "150000 50000\n",
                                 "sys/fs/cgroup/cpu.max", "500000 100000\n",
                                 "sys/fs/cgroup/other/cpu.max", "1000 100000\n"),
                      3);
}

TEST(with_cgroups_v1_the_limit_comes_from_the_cpu_controller)
{
    ck_assert_uint_eq(limit_with(SELF, "3:cpuset:/b\n2:cpu,cpuacct:/a\n0::/\n",
                                 "sys/fs/cgroup/cpu/a/cpu.cfs_quota_us", "400000\n",
                                 "sys/fs/cgroup/cpu/a/cpu.cfs_period_us", "100000\n",
                                 "sys/fs/cgroup/cpu/b/cpu.cfs_quota_us", "100000\n",
                                 "sys/fs/cgroup/cpu/b/cpu.cfs_period_us", "100000\n"),
                      4);
}

TEST(a_container_may_have_its_cgroup_mounted_as_the_root)
{
    ck_assert_uint_eq(limit_with(SELF, "1:cpu:/docker/1f\n", "sys/fs/cgroup/cpu/cpu.cfs_quota_us",
                                 "200000\n", "sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n"),
                      2);
}

TEST(missing_unlimited_or_malformed_files_set_no_limit)
{
    ck_assert_uint_eq(limit_with("sys/fs/cgroup/cpu.max", "100000 100000\n"), UINT32_MAX);
    ck_assert_uint_eq(limit_with(SELF, "0::/\n", "sys/fs/cgroup/cpu.max", "max 100000\n"),
                      UINT32_MAX);
    ck_assert_uint_eq(limit_with(SELF, "x\n1:\n0::/", "sys/fs/cgroup/cpu.max", "100000 0\n"),
                      UINT32_MAX);
    ck_assert_uint_eq(limit_with(SELF, "1:cpu:/\n", "sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n",
                                 "sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n"),
                      UINT32_MAX);
}
