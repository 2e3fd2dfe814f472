#include "sim/backends/child.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/backends/guard.h"
#include "sim/base/base.h"
#include "sim/base/system.h"

enum { GRACE_MS = 1000, LOOK_MS = 2, TAIL_SIZE = 8192, PIPE_SIZE = 65536 };

/* One-byte requests to the keeper process. SEND_TAIL asks for the end of the program's standard
 * error; SEND_TAIL_AFTER_EXIT first waits for the program to exit. */
enum request { KILL, SEND_TAIL, SEND_TAIL_AFTER_EXIT };

/* State of the keeper, the process that supervises the program. It forwards the program's standard
 * error to raftsim's, and keeps the last bytes for failure reports. */
struct keeper {
    pid_t program; /* 0 once the program has exited */
    int errors;    /* pipe from the program's standard error; -1 once closed */
    size_t size;
    char tail[TAIL_SIZE]; /* the end of standard error, terminated by NUL */
};

static void append_to_stderr_tail(struct keeper *keeper, const char *bytes, size_t size)
{
    size_t added = min_u64(size, TAIL_SIZE - 1);
    size_t kept = min_u64(keeper->size, TAIL_SIZE - 1 - added);
    memmove(keeper->tail, keeper->tail + keeper->size - kept, kept);
    keeper->size = kept;
    for (const char *at = bytes + size - added; at < bytes + size; at++)
        if (*at)
            keeper->tail[keeper->size++] = *at;
    keeper->tail[keeper->size] = '\0';
}

/* Forwards the program's pending standard error without blocking. One read is enough, because the
 * buffer is as large as the pipe. */
static void forward_stderr(struct keeper *keeper)
{
    char bytes[PIPE_SIZE];
    if (poll(&(struct pollfd){keeper->errors, POLLIN, 0}, 1, 0) <= 0)
        return;
    ssize_t size = read(keeper->errors, bytes, sizeof bytes);
    if (size <= 0) {
        keeper->errors = -1;
        return;
    }
    append_to_stderr_tail(keeper, bytes, (size_t)size);
    for (ssize_t done = 0, sent = 1; done < size && sent > 0; done += sent)
        sent = write(STDERR_FILENO, bytes + done, (size_t)(size - done));
}

/* Waits up to GRACE_MS for the program to exit, and forwards its standard error meanwhile. */
static void await_exit(struct keeper *keeper)
{
    for (int waited = 0; keeper->program && waited < GRACE_MS; waited += LOOK_MS) {
        forward_stderr(keeper);
        if (waitpid(keeper->program, NULL, WNOHANG) != 0)
            keeper->program = 0;
        else
            poll(NULL, 0, LOOK_MS);
    }
}

/* The keeper's main loop. Forwards the program's standard error, and serves raftsim's requests on
 * the `life` socket. Kills the program when raftsim closes that socket or exits. */
_Noreturn static void run_keeper(int life, struct keeper *keeper)
{
    for (;;) {
        struct pollfd ready[] = {{life, POLLIN, 0}, {keeper->errors, POLLIN, 0}};
        char request;
        poll(ready, countof(ready), -1);
        if (!ready[0].revents) {
            forward_stderr(keeper);
            continue;
        }
        bool closed = read(life, &request, 1) != 1;
        if (closed || request == SEND_TAIL_AFTER_EXIT)
            await_exit(keeper);
        forward_stderr(keeper);
        if (closed || request == KILL || write(life, keeper->tail, TAIL_SIZE) != TAIL_SIZE)
            system_kill_session_and_exit();
    }
}

_Noreturn static void exec_program(const char *file, const int ends[3])
{
    char *const arguments[] = {(char *)(uintptr_t)file, NULL};
    dup2(ends[0], STDIN_FILENO);
    dup2(ends[1], STDOUT_FILENO);
    dup2(ends[2], STDERR_FILENO);
    system_close_fds_from(STDERR_FILENO + 1);
    signal(SIGPIPE, SIG_DFL);
    setenv("PYTHONHASHSEED", "0", 1); /* keeps the order of Python's sets the same in every run */
    execv(file, arguments);
    perror(file);
    _exit(127);
}

/* Starts the program, and turns this process into its supervisor. Both run in a new session, so
 * that Ctrl-C reaches only raftsim. */
_Noreturn static void start_keeper(const char *file, int life, const int ends[2])
{
    int errors[2];
    system_start_session_as_reaper();
    if (pipe(errors) != 0)
        _exit(1);
    pid_t program = fork();
    if (program == 0)
        exec_program(file, (const int[]){ends[0], ends[1], errors[1]});
    dup2(life, STDIN_FILENO);
    dup2(errors[0], STDOUT_FILENO);
    system_close_fds_from(STDERR_FILENO + 1);
    signal(SIGPIPE, SIG_IGN);
    run_keeper(STDIN_FILENO, &(struct keeper){.program = program, .errors = STDOUT_FILENO});
}

bool child_start(struct child *child, const char *file)
{
    int in[2] = {-1, -1}, out[2] = {-1, -1}, life[2] = {-1, -1};
    bool ok = pipe(in) == 0 && pipe(out) == 0 && socketpair(AF_UNIX, SOCK_STREAM, 0, life) == 0;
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

/* Copies the end of the child's standard error into `output`. If `exits` is set, first gives the
 * child time to exit. */
void child_last_output(const struct child *child, bool exits, struct last_output *output)
{
    char tail[TAIL_SIZE];
    bool sent = write(child->life, &(char){exits ? SEND_TAIL_AFTER_EXIT : SEND_TAIL}, 1) == 1;
    for (size_t done = 0; sent && done < sizeof tail;) {
        ssize_t size = read(child->life, tail + done, sizeof tail - done);
        sent = size > 0 || (size < 0 && errno == EINTR);
        done += size > 0 ? (size_t)size : 0;
    }
    last_output_set(output, sent ? tail : "");
}

void child_kill(struct child *child)
{
    ssize_t sent = child->owner == getpid() ? write(child->life, &(char){KILL}, 1) : 0;
    (void)sent; /* if the keeper is gone, it has already ended the program */
    child_end(child);
}

/* Closes the pipes to the child. If this process started the child, also waits until the child is
 * gone. */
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
