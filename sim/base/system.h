/* Wraps Linux features that POSIX lacks. Other systems, and a build with -DRAFTSIM_POSIX, get the
 * fallback that each comment describes. */
#ifndef SIM_BASE_SYSTEM_H
#define SIM_BASE_SYSTEM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Returns how many CPUs this process may use, given its affinity and system_cpu_limit. The fallback
 * ignores the affinity. */
uint32_t system_processors(void);
/* Returns the smallest CPU quota of this process's cgroups (version 1 or 2) and their ancestors,
 * rounded up to whole CPUs, or UINT32_MAX if there is none. `root` is the folder that holds proc/
 * and sys/; it is "" except in tests. */
uint32_t system_cpu_limit(const char *root);
/* Holds the whole machine's CPU time so far and its free memory. All fields are 0 outside Linux. */
struct system_load {
    uint64_t ticks, idle_ticks, steal_ticks, free_bytes;
};
struct system_load system_load(void);
/* Returns the peak resident memory of this process. */
uint64_t process_peak_rss_bytes(void);
/* Finds the path of this executable, with symbolic links resolved. Returns false if it is unknown.
 * Outside Linux and macOS, the fallback is the first raftsim in PATH. */
bool system_program_path(char *path, size_t size);
/* Like strsignal, but common signals have the same text with every C library. */
const char *system_signal_text(int number);
/* Closes this descriptor and all above it. The fallback closes only those below 65536. */
void system_close_fds_from(int first);
/* Makes the kernel kill this process when its parent exits. The fallback does nothing. */
void system_die_with_parent(void);
/* Starts a session and makes this process adopt its orphaned descendants. The fallback only starts
 * the session. */
void system_start_session_as_reaper(void);
/* Kills all descendants, and exits. The fallback misses those that left the process group. */
_Noreturn void system_kill_session_and_exit(void);

/* Asks the kernel to keep this memory in huge pages. The fallback does nothing. */
void system_prefer_huge_pages(void *memory, size_t bytes);

#endif
