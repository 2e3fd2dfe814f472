/* Stubs for the WebAssembly build, which leaves out the source files that start or inspect
 * processes. In a browser, raftsim has one CPU, no gnuplot, and no way to load a user's library or
 * program. */
#include "sim/backends/guard.h"
#include "sim/backends/library.h"
#include "sim/base/system.h"
#include "sim/show/gnuplot/process.h"

/* Stub: returns the number of CPUs, which is 1 in the WebAssembly build. */
uint32_t system_processors(void)
{
    return 1;
}

/* Stub that returns false, which means that the path of the executable is unknown. */
bool system_program_path(char *path, size_t size)
{
    (void)path, (void)size;
    return false;
}

/* Stub that does nothing in the WebAssembly build. */
void system_prefer_huge_pages(void *memory, size_t bytes)
{
    (void)memory, (void)bytes;
}

/* Stub that runs nothing and reports that gnuplot is missing. */
int gnuplot_run(const char *folder, const char *script)
{
    (void)folder, (void)script;
    return NO_GNUPLOT;
}

/* Stub that always fails, because a browser cannot run a user's elector. */
bool library_load_elector(const char *file, struct error *error)
{
    return refuse(error, "cannot run %.300s in a browser", file);
}

/* Stub that always fails for a user's Raft library, with the same message as for an elector. */
bool library_load(const char *name, const char *file, struct error *error)
{
    (void)name;
    return library_load_elector(file, error);
}

/* Stub that returns NULL, because a browser loads no user's Raft library. */
const struct raft_backend *library_find(const char *name)
{
    (void)name;
    return NULL;
}

/* Stub: no library is ever loaded, so there is no name to return. */
const char *library_name(const char *name)
{
    (void)name;
    return NULL;
}

/* Stub that returns NULL, because a browser loads no user's elector. */
const struct elector_rules *library_find_elector(const char *file)
{
    (void)file;
    return NULL;
}

/* Stub: no user code ever runs inside raftsim's process in a browser. */
bool library_shares_process(const struct raft_backend *backend)
{
    (void)backend;
    return false;
}

/* Stub: no user's program ever runs, so there is no error output to collect. */
void library_take_last_output(struct last_output *output)
{
    (void)output;
}

/* Stub that does nothing. The native version first tries a run in a forked process, in case a
 * user's library crashes. A browser loads no such library. */
void guard_try_run_in_fork(void (*run)(void *context), void *context)
{
    (void)run, (void)context;
}

/* Stub that does nothing. The native version exits a worker process if a user's library changed
 * process-wide state, such as file descriptors. */
void guard_exit_if_state_changed(void)
{
}
