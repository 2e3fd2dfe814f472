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

uint32_t system_processors(void)
{
#ifdef LINUX
    cpu_set_t set;
    if (sched_getaffinity(0, sizeof set, &set) == 0)
        return (uint32_t)CPU_COUNT(&set);
#endif
    long online = sysconf(_SC_NPROCESSORS_ONLN);
    return online > 0 ? (uint32_t)online : 1;
}

#ifdef LINUX
/* The text after `label` in a line of the file; "" without one. */
static char *find_line(const char *path, const char *label, char *line, int size)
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

struct system_load system_load(void)
{
    struct system_load load = {0};
#ifdef LINUX
    enum { IDLE = 3, FIELDS = 8 }; /* proc_stat(5) */
    char line[256], *at = find_line("/proc/stat", "cpu ", line, sizeof line);
    for (int field = 0; field < FIELDS; field++) {
        uint64_t ticks = strtoull(at, &at, 10);
        load.ticks += ticks;
        load.idle_ticks += field == IDLE ? ticks : 0;
    }
    load.free_bytes =
        1024 * strtoull(find_line("/proc/meminfo", "MemAvailable:", line, sizeof line), NULL, 10);
#endif
    return load;
}

uint64_t system_peak_bytes(void)
{
    struct rusage usage;
    getrusage(RUSAGE_SELF, &usage);
#ifdef __APPLE__
    return (uint64_t)usage.ru_maxrss;
#else
    return (uint64_t)usage.ru_maxrss * 1024; /* Linux and the BSDs count KiB */
#endif
}

/* Replaces the path by the absolute one without symbolic links; false if that fails. */
static bool resolve(char *path, size_t size)
{
    char *real = realpath(path, NULL);
    bool fits = real && (size_t)snprintf(path, size, "%s", real) < size;
    free(real);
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
    if (_NSGetExecutablePath(path, &room) == 0 && resolve(path, size))
        return true;
#endif
    for (const char *at = getenv("PATH"); at && *at; at += *at == ':') {
        int length = (int)strcspn(at, ":");
        if ((size_t)snprintf(path, size, "%.*s/raftsim", length, at) < size && !access(path, X_OK))
            return resolve(path, size);
        at += length;
    }
    return false;
}

void system_prefer_huge_pages(void *memory, size_t bytes)
{
    (void)memory, (void)bytes;
#ifdef LINUX
    madvise(memory, bytes, MADV_HUGEPAGE);
#endif
}

void system_close_from(int first)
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

void system_lead_session(void)
{
    setsid();
#ifdef LINUX
    prctl(PR_SET_CHILD_SUBREAPER, 1);
#endif
}

void system_end_session(void)
{
#ifdef LINUX
    /* The children of a killed child appear in the next list. */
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
