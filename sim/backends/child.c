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
#include "sim/backends/stack_traces.h"
#include "sim/base/base.h"
#include "sim/base/system.h"

enum { GRACE_MS = 1000, LOOK_MS = 2, TAIL_SIZE = 8192, PIPE_SIZE = 65536 };

/* One-byte requests to the process that supervises the user's program. SEND_TAIL asks for the end
 * of the program's standard error; SEND_TAIL_AFTER_EXIT first waits for the program to exit. */
enum request { KILL, SEND_TAIL, SEND_TAIL_AFTER_EXIT };

/* State of the process that supervises the user's program. The supervisor forwards the program's
 * standard error to raftsim's, and keeps the last bytes for failure reports. */
struct supervisor {
    pid_t program; /* 0 once the program has exited */
    int errors;    /* pipe from the program's standard error; -1 once closed */
    struct stderr_filter filter;
    size_t size;
    char tail[TAIL_SIZE]; /* the end of standard error, terminated by NUL */
};

static void append_to_stderr_tail(struct supervisor *supervisor, const char *bytes, size_t size)
{
    size_t added = min_u64(size, TAIL_SIZE - 1);
    size_t kept = min_u64(supervisor->size, TAIL_SIZE - 1 - added);
    memmove(supervisor->tail, supervisor->tail + supervisor->size - kept, kept);
    supervisor->size = kept;
    for (const char *at = bytes + size - added; at < bytes + size; at++)
        if (*at)
            supervisor->tail[supervisor->size++] = *at;
    supervisor->tail[supervisor->size] = '\0';
}

/* Forwards the program's pending standard error without blocking. One read is enough, because the
 * buffer is as large as the pipe. */
static void forward_stderr(struct supervisor *supervisor)
{
    char bytes[PIPE_SIZE];
    if (poll(&(struct pollfd){supervisor->errors, POLLIN, 0}, 1, 0) <= 0)
        return;
    ssize_t size = read(supervisor->errors, bytes, sizeof bytes);
    if (size <= 0) {
        supervisor->errors = -1;
        return;
    }
    append_to_stderr_tail(supervisor, bytes, (size_t)size);
    stderr_filter_add(&supervisor->filter, bytes, (size_t)size);
}

/* Waits up to GRACE_MS for the program to exit, and forwards its standard error meanwhile. */
static void await_exit(struct supervisor *supervisor)
{
    for (int waited = 0; supervisor->program && waited < GRACE_MS; waited += LOOK_MS) {
        forward_stderr(supervisor);
        if (waitpid(supervisor->program, NULL, WNOHANG) != 0)
            supervisor->program = 0;
        else
            poll(NULL, 0, LOOK_MS);
    }
}

/* The main loop of the process that supervises the user's program. Forwards the program's standard
 * error, and serves the requests that raftsim sends on `control_socket`. Kills the program when
 * raftsim closes that socket or exits. */
_Noreturn static void run_supervisor(int control_socket, struct supervisor *supervisor)
{
    for (;;) {
        struct pollfd ready[] = {{control_socket, POLLIN, 0}, {supervisor->errors, POLLIN, 0}};
        char request;
        /* A program that lives on after a trace has only logged it. */
        bool may_live_on = supervisor->filter.held.count > 0 && supervisor->errors >= 0;
        if (poll(ready, countof(ready), may_live_on ? GRACE_MS : -1) == 0)
            stderr_filter_flush(&supervisor->filter);
        if (!ready[0].revents) {
            forward_stderr(supervisor);
            continue;
        }
        bool closed = read(control_socket, &request, 1) != 1;
        if (closed || request == SEND_TAIL_AFTER_EXIT)
            await_exit(supervisor);
        forward_stderr(supervisor);
        if (closed || request == KILL)
            stderr_filter_flush(&supervisor->filter);
        else
            stderr_filter_end_trace(&supervisor->filter);
        if (closed || request == KILL ||
            write(control_socket, supervisor->tail, TAIL_SIZE) != TAIL_SIZE)
            system_kill_session_and_exit();
    }
}

/* Replaces this process with the user's program. `ends` become its standard input, output and
 * error, and other descriptors are closed. Also fixes Python's hash seed. */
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

/* Starts the user's program, and turns this process into its supervisor. Both run in a new session,
 * so that Ctrl-C reaches only raftsim. `control_socket` carries raftsim's requests to the
 * supervisor. `ends` become the program's standard input and output. */
_Noreturn static void start_supervisor(const char *file, int control_socket, const int ends[2],
                                       struct stack_traces *traces)
{
    int errors[2];
    system_start_session_as_reaper();
    if (pipe(errors) != 0)
        _exit(1);
    pid_t program = fork();
    if (program == 0)
        exec_program(file, (const int[]){ends[0], ends[1], errors[1]});
    dup2(control_socket, STDIN_FILENO);
    dup2(errors[0], STDOUT_FILENO);
    system_close_fds_from(STDERR_FILENO + 1);
    signal(SIGPIPE, SIG_IGN);
    run_supervisor(
        STDIN_FILENO,
        &(struct supervisor){.program = program, .errors = STDOUT_FILENO, .filter.traces = traces});
}

bool child_start(struct child *child, const char *file)
{
    struct stack_traces *traces = guard_stack_traces(guard_of_process());
    int in[2] = {-1, -1}, out[2] = {-1, -1}, control_socket[2] = {-1, -1};
    bool ok =
        pipe(in) == 0 && pipe(out) == 0 && socketpair(AF_UNIX, SOCK_STREAM, 0, control_socket) == 0;
    pid_t supervisor = ok ? guard_fork() : -1;
    if (supervisor == 0) {
        close(control_socket[1]);
        close(in[1]);
        close(out[0]);
        start_supervisor(file, control_socket[0], (const int[]){in[0], out[1]}, traces);
    }
    int error = errno;
    close(in[0]);
    close(out[1]);
    close(control_socket[0]);
    *child = (struct child){getpid(), supervisor, control_socket[1], in[1], out[0]};
    if (supervisor > 0)
        return true;
    close(control_socket[1]);
    close(in[1]);
    close(out[0]);
    *child = (struct child){0};
    errno = error;
    return false;
}

void child_close_input(struct child *child)
{
    close(child->to);
    child->to = -1;
}

void child_last_output(const struct child *child, bool exits, struct last_output *output)
{
    char tail[TAIL_SIZE];
    bool sent =
        write(child->control_socket, &(char){exits ? SEND_TAIL_AFTER_EXIT : SEND_TAIL}, 1) == 1;
    for (size_t done = 0; sent && done < sizeof tail;) {
        ssize_t size = read(child->control_socket, tail + done, sizeof tail - done);
        sent = size > 0 || (size < 0 && errno == EINTR);
        done += size > 0 ? (size_t)size : 0;
    }
    last_output_set(output, sent ? tail : "");
    output->has_exited = exits;
}

void child_kill(struct child *child)
{
    ssize_t sent = child->owner == getpid() ? write(child->control_socket, &(char){KILL}, 1) : 0;
    (void)sent; /* a supervisor that has exited has already killed the child */
    child_close_and_wait(child);
}

void child_close_and_wait(struct child *child)
{
    if (!child->owner)
        return;
    close(child->to);
    close(child->from);
    close(child->control_socket);
    if (child->owner == getpid())
        while (waitpid(child->supervisor, NULL, 0) < 0 && errno == EINTR)
            ;
    *child = (struct child){0};
}
