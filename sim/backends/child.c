#include "sim/backends/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/backends/guard.h"
#include "sim/base/system.h"

enum { GRACE_MS = 1000, LOOK_MS = 10 };

/* The keeper's whole life. `life` ends when the owner closes it or is gone. A byte comes first if
 * the program is to have no time. */
_Noreturn static void keep(int life, pid_t program)
{
    char byte;
    ssize_t size;
    while ((size = read(life, &byte, 1)) < 0 && errno == EINTR)
        ;
    for (int waited = 0; size == 0 && waited < GRACE_MS && waitpid(program, NULL, WNOHANG) == 0;
         waited += LOOK_MS)
        poll(NULL, 0, LOOK_MS);
    system_end_session();
}

_Noreturn static void run(const char *file, const int ends[2])
{
    char *const arguments[] = {(char *)(uintptr_t)file, NULL};
    dup2(ends[0], STDIN_FILENO);
    dup2(ends[1], STDOUT_FILENO);
    system_close_from(STDERR_FILENO + 1);
    signal(SIGPIPE, SIG_DFL);
    setenv("PYTHONHASHSEED", "0", 1); /* or the order of Python's sets differs from run to run */
    execv(file, arguments);
    perror(file);
    _exit(127);
}

/* Out of the owner's session, so that Ctrl-C reaches the owner alone. */
_Noreturn static void start_keeper(const char *file, int life, const int ends[2])
{
    system_lead_session();
    pid_t program = fork();
    if (program == 0)
        run(file, ends);
    dup2(life, STDIN_FILENO);
    system_close_from(STDIN_FILENO + 1);
    keep(STDIN_FILENO, program);
}

bool child_start(struct child *child, const char *file)
{
    int in[2] = {-1, -1}, out[2] = {-1, -1}, life[2] = {-1, -1};
    bool ok = pipe(in) == 0 && pipe(out) == 0 && pipe(life) == 0;
    pid_t keeper = ok ? guard_fork() : -1;
    if (keeper == 0) {
        close(life[1]);
        close(in[1]);
        close(out[0]);
        start_keeper(file, life[0], (const int[]){in[0], out[1]});
    }
    int error = errno;
    close(in[0]);
    close(out[1]);
    close(life[0]);
    *child = (struct child){getpid(), keeper, life[1], in[1], out[0]};
    if (keeper > 0)
        return true;
    close(life[1]);
    close(in[1]);
    close(out[0]);
    *child = (struct child){0};
    errno = error;
    return false;
}

void child_kill(struct child *child)
{
    ssize_t sent = child->owner == getpid() ? write(child->life, "", 1) : 0;
    (void)sent; /* a keeper that is gone has ended the program */
    child_end(child);
}

void child_end(struct child *child)
{
    if (!child->owner)
        return;
    close(child->to);
    close(child->from);
    close(child->life);
    if (child->owner == getpid())
        while (waitpid(child->keeper, NULL, 0) < 0 && errno == EINTR)
            ;
    *child = (struct child){0};
}
