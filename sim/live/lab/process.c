#include "sim/live/lab/linux.h"

#include "sim/live/lab/process.h"

#ifdef LAB_LINUX
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/base/system.h"
#include "sim/live/lab/isolate.h"
#include "sim/live/lab/syncs.h"
#include "sim/live/lab/timing.h"

/* Each server or client runs as the child of a supervisor process. These are the supervisor's
 * descriptors 3 and 4: its socket for reports to raftsim, and the network namespace to enter. */
enum { REPORT = 3, NETWORK };
/* The size of a socket's buffer, which no write can exceed. net.core.wmem_max may allow less. */
enum { WRITE_MAX = 2 << 20 };

/* Sends a report from the supervisor process to raftsim. `number` is the errno value of the start
 * (0 on success), or later the child's exit status. Also passes `descriptor`, unless it is -1. */
static void send_supervisor_report(int number, int descriptor)
{
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof descriptor)] = "";
    struct msghdr message = {.msg_iov = &(struct iovec){&number, sizeof number}, .msg_iovlen = 1};
    if (descriptor >= 0) {
        struct cmsghdr header = {.cmsg_len = CMSG_LEN(sizeof descriptor),
                                 .cmsg_level = SOL_SOCKET,
                                 .cmsg_type = SCM_RIGHTS};
        memcpy(control, &header, sizeof header);
        memcpy(control + CMSG_LEN(0), &descriptor, sizeof descriptor);
        message.msg_control = control;
        message.msg_controllen = sizeof control;
    }
    if (sendmsg(REPORT, &message, 0) < 0)
        _exit(MUST_STATUS);
}

/* Waits until the supervisor, the parent of the new process, reports whether the process started.
 * Returns 0 on success, otherwise an errno value. Also stores the descriptor for intercepted fsync
 * calls in `process->syncs`, if the report carries one. */
static int await_start(struct child_process *process)
{
    int failure = ECHILD;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof process->syncs)];
    struct msghdr message = {.msg_iov = &(struct iovec){&failure, sizeof failure},
                             .msg_iovlen = 1,
                             .msg_control = control,
                             .msg_controllen = sizeof control};
    ssize_t size;
    while ((size = recvmsg(process->report, &message, MSG_CMSG_CLOEXEC)) < 0 && errno == EINTR)
        continue;
    if (size > 0 && CMSG_FIRSTHDR(&message))
        memcpy(&process->syncs, control + CMSG_LEN(0), sizeof process->syncs);
    return message.msg_flags & MSG_CTRUNC ? EMFILE : failure;
}

static _Noreturn void report_errno_and_exit(void)
{
    send_supervisor_report(errno, -1);
    _exit(127);
}

/* Replaces the environment by the inherited PATH, HOME=`folder`, and the NAME=VALUE `settings`. */
static void set_environment(char *const *settings, const char *folder)
{
    const char *inherited = getenv("PATH");
    char *path = copy_text(inherited ? inherited : "/usr/bin:/bin");
    clearenv();
    setenv("PATH", path, 1);
    setenv("HOME", folder, 1);
    free(path);
    for (; settings && *settings; settings++)
        putenv(*settings);
}

/* Runs the program or function given in `what`, such as an etcd server, in the supervisor's child
 * process. On success, the descriptor `started` just closes. On failure, the child writes an errno
 * value to `started` for the supervisor to read. */
static _Noreturn void run_child(const struct lab_process *what, struct process_place place,
                                int started)
{
    set_environment(what->environment, place.folder);
    if (what->function) {
        __fpurge(stdout); /* discard the buffered output inherited from the caller */
        system_close_fds_from(REPORT);
        int status = what->function(what->context, place.host);
        fflush(stdout);
        _exit(status);
    }
    char **argv = allocate(what->argv.count + 1, sizeof *argv);
    memcpy(argv, what->argv.items, what->argv.count * sizeof *argv);
    execvp(argv[0], argv);
    dup2(started, REPORT);
    report_errno_and_exit();
}

/* The supervisor's main function: forks the server or client process, then reports its start and
 * its exit status to raftsim. */
static _Noreturn void run_supervisor(const struct lab_process *what, struct process_place place)
{
    int started[2], failure = 0, status = 0;
    if (setns(NETWORK, CLONE_NEWNET) || close(NETWORK) || chdir(place.folder) ||
        fcntl(REPORT, F_SETFD, FD_CLOEXEC) ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, started))
        report_errno_and_exit();
    int syncs = place.holds_syncs ? fsync_filter_install() : -1;
    if (place.holds_syncs && syncs < 0)
        report_errno_and_exit();
    pid_t child = fork();
    if (child < 0)
        report_errno_and_exit();
    if (child == 0)
        run_child(what, place, started[1]);
    close(started[1]);
    send_supervisor_report(read(started[0], &failure, sizeof failure) < 0 ? errno : failure, syncs);
    for (pid_t ended = 0; ended != child && ended >= 0;) /* this also reaps orphans */
        ended = wait(&status);
    send_supervisor_report(status, -1);
    _exit(0);
}

static void enlarge_send_buffer(int socket)
{
    int size = WRITE_MAX / 2; /* the kernel doubles it */
    if (setsockopt(socket, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size))
        setsockopt(socket, SOL_SOCKET, SO_SNDBUF, &size, sizeof size);
}

bool process_start(struct child_process *process, const struct lab_process *what,
                   struct process_place place, struct error *error)
{
    must(!process->open);
    process_close(process);
    int ends[2], reports[2];
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends))
        return refuse(error, "cannot start a process: %s", strerror(errno));
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, reports)) {
        close(ends[0]);
        close(ends[1]);
        return refuse(error, "cannot start a process: %s", strerror(errno));
    }
    enlarge_send_buffer(ends[0]);
    enlarge_send_buffer(ends[1]);
    must(!setsockopt(ends[0], SOL_SOCKET, SO_TIMESTAMPNS, &(int){1}, sizeof(int)));

    int descriptors[] = {ends[1], ends[1],
                         ends[1], [REPORT] = reports[1], [NETWORK] = place.network};
    pid_t supervisor = isolate_fork(descriptors, countof(descriptors), error);
    if (supervisor == 0)
        run_supervisor(what, place);
    close(ends[1]);
    close(reports[1]);
    *process = (struct child_process){.supervisor = supervisor,
                                      .open = true,
                                      .socket = ends[0],
                                      .report = reports[0],
                                      .syncs = -1,
                                      .buffer = allocate(WRITE_MAX, 1)};
    int failure = await_start(process);
    if (!failure) {
        fcntl(process->report, F_SETFL, O_NONBLOCK);
        return true;
    }
    if (supervisor > 0)
        refuse(error, "cannot start %s: %s", what->function ? "a process" : what->argv.items[0],
               strerror(failure));
    process_close(process);
    return false;
}

void process_signal(struct child_process *process, int signal)
{
    if (!process->open)
        return;
    kill(-process->supervisor, signal);
    /* A large process takes a while to die. End its output now, so that its exit can be reported at
     * once. */
    if (signal == SIGKILL)
        shutdown(process->socket, SHUT_RD);
}

/* Reads the ended process's exit status into a LAB_EXIT event, and kills its supervisor. */
static struct lab_event make_exit_event(const struct child_process *process)
{
    struct lab_event event = {.kind = LAB_EXIT, .at_ns = wall_ns()};
    /* The supervisor (the process's parent) reports the exit status. If there is no report, SIGKILL
     * has ended both the supervisor and the process. */
    if (read(process->report, &event.status, sizeof event.status) != sizeof event.status)
        event.status = SIGKILL; /* the wait status after a fatal signal is the signal's number */
    kill(process->supervisor, SIGKILL);
    return event;
}

static void read_intercepted_sync(struct child_process *process)
{
    uint64_t sync;
    process->has_next =
        process->syncs >= 0 && fsync_filter_next_blocked_call(process->syncs, &sync);
    if (process->has_next)
        process->next = (struct lab_event){.kind = LAB_SYNC, .at_ns = wall_ns(), .sync = sync};
}

void process_read(struct child_process *process, uint64_t *offset_ns)
{
    while (!process->has_next) {
        struct timespec stamp;
        _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof stamp)];
        struct msghdr message = {.msg_iov = &(struct iovec){process->buffer, WRITE_MAX},
                                 .msg_iovlen = 1,
                                 .msg_control = control,
                                 .msg_controllen = sizeof control};
        ssize_t size = recvmsg(process->socket, &message, MSG_DONTWAIT);
        if (size < 0 && errno == ECONNRESET)
            continue; /* the process ended with unread input; its output can still be read */
        if (size < 0) {
            read_intercepted_sync(process);
            return;
        }
        struct cmsghdr *stamped = CMSG_FIRSTHDR(&message);
        if (stamped) { /* only end of file has no timestamp; even an empty write has one */
            memcpy(&stamp, CMSG_DATA(stamped), sizeof stamp);
            process->next = (struct lab_event){.kind = LAB_OUTPUT,
                                               .at_ns = realtime_to_monotonic_ns(offset_ns, stamp),
                                               .bytes = process->buffer,
                                               .size = (size_t)size};
        } else {
            process->next = make_exit_event(process);
        }
        process->has_next = size > 0 || !stamped;
    }
}

static void close_descriptors(struct child_process *process)
{
    close(process->socket);
    close(process->report);
    if (process->syncs >= 0)
        close(process->syncs);
    process->open = false;
}

struct lab_event process_pop_event(struct child_process *process)
{
    struct lab_event event = process->next;
    if (event.size > LAB_MESSAGE_MAX) {
        event.size = LAB_MESSAGE_MAX;
        process->next.bytes = (const char *)event.bytes + event.size;
        process->next.size -= event.size;
        return event;
    }
    process->has_next = false;
    if (event.kind == LAB_EXIT)
        close_descriptors(process);
    return event;
}

void process_close(struct child_process *process)
{
    isolate_kill(process->supervisor);
    if (process->open)
        close_descriptors(process);
    free(process->buffer);
    *process = (struct child_process){0};
}
#endif
