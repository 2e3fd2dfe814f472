#include "sim/live/lab/linux.h"

#include "sim/live/lab/isolate.h"

#ifdef LAB_LINUX
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/system.h"

/* Forks into a new PID namespace. Uses clone(), because unshare(CLONE_NEWPID) would also put the
 * caller's later children into that namespace. */
static pid_t fork_into_namespace(void)
{
    long flags = CLONE_NEWPID | SIGCHLD;
#ifdef __s390__
    return (pid_t)syscall(SYS_clone, 0L, flags, 0L, 0L, 0L);
#else
    return (pid_t)syscall(SYS_clone, flags, 0L, 0L, 0L, 0L);
#endif
}

/* Renumbers the descriptors as 0, 1, 2 and so on, and closes all others. */
static void keep_only_descriptors(const int *descriptors, int count)
{
    int copies[ISOLATE_DESCRIPTORS_MAX];
    for (int i = 0; i < count; i++)
        copies[i] = fcntl(descriptors[i], F_DUPFD, count);
    for (int i = 0; i < count; i++)
        if (copies[i] < 0 || dup2(copies[i], i) < 0)
            _exit(MUST_STATUS);
    system_close_fds_from(count);
}

static void reset_signals(void)
{
    sigset_t none;
    for (int number = 1; number < NSIG; number++)
        signal(number, SIG_DFL);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

pid_t isolate_fork(const int *descriptors, int count, struct error *error)
{
    must(count <= ISOLATE_DESCRIPTORS_MAX);
    int ends[2];
    char byte = 0;
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends)) {
        refuse(error, "cannot start a process: %s", strerror(errno));
        return -1;
    }
    pid_t child = fork_into_namespace();
    if (child == 0) {
        close(ends[0]);
        system_die_with_parent();
        setsid();
        /* Exchange a byte with the parent, and exit if that fails: the parent may have died before
         * system_die_with_parent took effect. */
        if (send(ends[1], &byte, 1, MSG_NOSIGNAL) != 1 || read(ends[1], &byte, 1) != 1)
            _exit(0);
        reset_signals();
        keep_only_descriptors(descriptors, count);
        return 0;
    }
    if (child < 0)
        refuse(error, "cannot start a process (%s): check ulimit -u and user.max_pid_namespaces",
               strerror(errno));
    close(ends[1]);
    while (read(ends[0], &byte, 1) < 0 && errno == EINTR)
        continue;
    send(ends[0], &byte, 1, MSG_NOSIGNAL);
    close(ends[0]);
    return child;
}

void isolate_kill(pid_t child)
{
    if (child <= 0)
        return;
    kill(child, SIGKILL);
    while (waitpid(child, NULL, 0) < 0 && errno == EINTR)
        continue;
}

void *allocate_shared_memory(size_t size)
{
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(memory != MAP_FAILED);
    return memory;
}
#endif
