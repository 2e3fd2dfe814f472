#if defined __linux__ && !defined RAFTSIM_POSIX
#define LINUX
#define _GNU_SOURCE
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#elif defined __APPLE__
#include <mach-o/dyld.h>
#else
#define _XOPEN_SOURCE 700 /* for realpath; NOLINT */
#endif

#include "sim/base/system.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/base/text.h"

/* Reads up to two numbers from a file. A missing number, or a word such as "max", gives 0. */
static void read_two_numbers(const char *folder, const char *name, int64_t numbers[2])
{
    char *content = file_text(path_join(folder, name).text), *at = content;
    for (int i = 0; i < 2; i++)
        numbers[i] = at ? strtoll(at, &at, 10) : 0;
    deallocate(content);
}

/* Returns one cgroup's quota in CPUs, rounded up, or UINT32_MAX if it has none. */
static uint64_t cgroup_quota(const char *folder, bool is_v2)
{
    int64_t first[2], second[2];
    read_two_numbers(folder, is_v2 ? "cpu.max" : "cpu.cfs_quota_us", first);
    if (!is_v2)
        read_two_numbers(folder, "cpu.cfs_period_us", second);
    int64_t quota = first[0], period = is_v2 ? first[1] : second[0];
    return quota > 0 && period > 0 ? (uint64_t)((quota - 1) / period + 1) : UINT32_MAX;
}

/* Returns the smallest quota of a cgroup and its ancestors. A container may see only its own
 * cgroup, mounted as the root, so missing folders are skipped. */
static uint64_t smallest_quota(const char *root, const char *cgroup, bool is_v2)
{
    uint64_t smallest = UINT32_MAX;
    for (int end = (int)strlen(cgroup); end >= 0; end--) {
        if (cgroup[end] != '/' && cgroup[end] != '\0')
            continue;
        const char *folder = str("%s/sys/fs/cgroup%s%.*s", root, is_v2 ? "" : "/cpu", end, cgroup);
        smallest = min_u64(smallest, cgroup_quota(folder, is_v2));
    }
    return smallest;
}

uint32_t system_cpu_limit(const char *root)
{
    uint64_t limit = UINT32_MAX;
    char *lines = file_text(path_join(root, "proc/self/cgroup").text), *rest = NULL;
    /* A line is ID:CONTROLLERS:CGROUP. Version 2 lists no controllers. */
    for (char *line = lines ? strtok_r(lines, "\n", &rest) : NULL; line;
         line = strtok_r(NULL, "\n", &rest)) {
        char *controllers = strchr(line, ':');
        char *cgroup = controllers ? strchr(controllers + 1, ':') : NULL;
        if (!cgroup)
            continue;
        bool is_v2 = cgroup == controllers + 1;
        *controllers = *cgroup = ',';
        const char *cpu = strstr(controllers, ",cpu,");
        if (is_v2 || (cpu && cpu < cgroup))
            limit = min_u64(limit, smallest_quota(root, cgroup + 1, is_v2));
    }
    deallocate(lines);
    return (uint32_t)limit;
}

uint32_t system_processors(void)
{
    long count = sysconf(_SC_NPROCESSORS_ONLN);
#ifdef LINUX
    cpu_set_t set;
    if (sched_getaffinity(0, sizeof set, &set) == 0)
        count = CPU_COUNT(&set);
#endif
    return count > 0 ? (uint32_t)min_u64((uint64_t)count, system_cpu_limit("")) : 1;
}

#ifdef LINUX
/* Returns the rest of the file's first line that begins with `label`, or "" if there is none. */
static char *read_line_after_label(const char *path, const char *label, char *line, int size)
{
    FILE *file = fopen(path, "r");
    bool found = false;
    while (file && !found && fgets(line, size, file))
        found = strncmp(line, label, strlen(label)) == 0;
    if (file)
        fclose(file);
    line[0] = '\0';
    return found ? line + strlen(label) : line;
}
#endif

/* Returns the whole machine's CPU time so far and its free memory, or zeros outside Linux. */
struct system_load system_load(void)
{
    struct system_load load = {0};
#ifdef LINUX
    enum { IDLE = 3, STEAL = 7, FIELDS = 8 }; /* columns; see proc_stat(5) */
    char line[256], *at = read_line_after_label("/proc/stat", "cpu ", line, sizeof line);
    for (int field = 0; field < FIELDS; field++) {
        uint64_t ticks = strtoull(at, &at, 10);
        load.ticks += ticks;
        load.idle_ticks += field == IDLE ? ticks : 0;
        load.steal_ticks += field == STEAL ? ticks : 0;
    }
    load.free_bytes =
        1024 * strtoull(read_line_after_label("/proc/meminfo", "MemAvailable:", line, sizeof line),
                        NULL, 10);
#endif
    return load;
}

uint64_t process_peak_rss_bytes(void)
{
    struct rusage usage;
    getrusage(RUSAGE_SELF, &usage);
#ifdef __APPLE__
    return (uint64_t)usage.ru_maxrss;
#else
    return (uint64_t)usage.ru_maxrss * 1024; /* Linux and the BSDs count KiB */
#endif
}

/* Makes the path absolute and resolves its symbolic links, in place. Returns false on failure. */
static bool resolve_path(char *path, size_t size)
{
    char *real = realpath(path, NULL);
    bool fits = real && (size_t)snprintf(path, size, "%s", real) < size;
    deallocate(real);
    return fits;
}

bool system_program_path(char *path, size_t size)
{
#ifdef LINUX
    ssize_t end = readlink("/proc/self/exe", path, size);
    if (end > 0 && (size_t)end < size) {
        path[end] = '\0';
        return true;
    }
#elif defined __APPLE__
    uint32_t room = (uint32_t)size;
    if (_NSGetExecutablePath(path, &room) == 0 && resolve_path(path, size))
        return true;
#endif
    for (const char *at = getenv("PATH"); at && *at; at += *at == ':') {
        int length = (int)strcspn(at, ":");
        if ((size_t)snprintf(path, size, "%.*s/raftsim", length, at) < size && !access(path, X_OK))
            return resolve_path(path, size);
        at += length;
    }
    return false;
}

const char *system_signal_text(int number)
{
    static const char *const texts[] = {
        [SIGABRT] = "Aborted",
        [SIGALRM] = "Alarm clock",
        [SIGBUS] = "Bus error",
        [SIGFPE] = "Floating point exception",
        [SIGILL] = "Illegal instruction",
        [SIGINT] = "Interrupt",
        [SIGKILL] = "Killed",
        [SIGPIPE] = "Broken pipe",
        [SIGSEGV] = "Segmentation fault",
        [SIGSYS] = "Bad system call",
        [SIGTERM] = "Terminated",
        [SIGTRAP] = "Trace/breakpoint trap",
    };
    return (size_t)number < countof(texts) && texts[number] ? texts[number] : strsignal(number);
}

void system_prefer_huge_pages(void *memory, size_t bytes)
{
    (void)memory, (void)bytes;
#ifdef LINUX
    madvise(memory, bytes, MADV_HUGEPAGE);
#endif
}

void system_close_fds_from(int first)
{
#if defined LINUX && defined SYS_close_range
    if (syscall(SYS_close_range, first, ~0U, 0) == 0)
        return;
#endif
    for (int descriptor = first; descriptor < 65536; descriptor++)
        close(descriptor);
}

void system_die_with_parent(void)
{
#ifdef LINUX
    prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
}

void system_start_session_as_reaper(void)
{
    setsid();
#ifdef LINUX
    prctl(PR_SET_CHILD_SUBREAPER, 1);
#endif
}

void system_kill_session_and_exit(void)
{
#ifdef LINUX
    /* Repeat until no child is left, because this process adopts the children of each child that it
     * kills. */
    for (FILE *list; (list = fopen("/proc/thread-self/children", "r"));) {
        for (int child; fscanf(list, "%d", &child) == 1;)
            kill(child, SIGKILL);
        fclose(list);
        if (waitpid(-1, NULL, 0) < 0 && errno != EINTR)
            _exit(0);
    }
#endif
    kill(-getpid(), SIGKILL);
    _exit(0);
}
