/* Stubs for the WebAssembly build, which leaves out the source files that start or inspect
 * processes. In a browser, raftsim has one CPU, no gnuplot, and no way to load a user's library or
 * program. */
#include "sim/backends/elector_program.h"
#include "sim/backends/guard.h"
#include "sim/backends/host.h"
#include "sim/backends/library.h"
#include "sim/base/system.h"
#include "sim/show/gnuplot/process.h"

uint32_t system_processors(void)
{
    return 1;
}

bool system_program_path(char *path, size_t size)
{
    (void)path, (void)size;
    return false;
}

void system_prefer_huge_pages(void *memory, size_t bytes)
{
    (void)memory, (void)bytes;
}

int gnuplot_run(const char *folder, const char *script)
{
    (void)folder, (void)script;
    return NO_GNUPLOT;
}

bool library_load_elector(const char *file, struct error *error)
{
    return refuse(error, "cannot run %.300s in a browser", file);
}

bool library_load(const char *name, const char *file, struct error *error)
{
    (void)name;
    return library_load_elector(file, error);
}

const struct raft_backend *library_find(const char *name)
{
    (void)name;
    return NULL;
}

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

void elector_program_skip_after_hang(const struct elector_rules *rules)
{
    (void)rules;
}

bool library_shares_process(const struct raft_backend *backend)
{
    (void)backend;
    return false;
}

void library_unload_all(void)
{
}

void library_take_last_output(struct last_output *output)
{
    (void)output;
}

const char *host_failure_message(const void *sim)
{
    (void)sim;
    return NULL;
}

const char *host_failure_without_message(const void *sim)
{
    (void)sim;
    return NULL;
}

void guard_try_run_in_fork(void (*run)(void *context), void *context)
{
    (void)run, (void)context;
}

void guard_exit_if_state_changed(void)
{
}
