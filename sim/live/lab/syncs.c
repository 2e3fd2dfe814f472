#include "sim/live/lab/linux.h"

#include "sim/live/lab/syncs.h"

#ifdef LAB_LINUX
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef SECCOMP_USER_NOTIF_FLAG_CONTINUE
/* This is SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, which headers before Linux 5.19 lack. Without
 * this flag, each signal would restart the intercepted fsync or fdatasync. */
enum { ONLY_KILLS_INTERRUPT = 1 << 5 };

int fsync_filter_install(void)
{
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {.len = countof(steps), .filter = steps};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL))
        return -1;
    return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                        SECCOMP_FILTER_FLAG_NEW_LISTENER | ONLY_KILLS_INTERRUPT, &filter);
}

bool fsync_filter_next_blocked_call(int listener, uint64_t *sync)
{
    /* Use syscall() rather than ioctl(), because musl declares the request as an int, which these
     * request numbers overflow. */
    struct pollfd waiting = {.fd = listener, .events = POLLIN};
    struct seccomp_notif call = {.id = 0};
    /* The ioctl fails if a signal interrupted the sync after the poll. That is harmless: the kernel
     * restarts the sync and notifies the listener again. */
    if (poll(&waiting, 1, 0) <= 0 || !(waiting.revents & POLLIN) ||
        syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_RECV, &call))
        return false;
    *sync = call.id;
    return true;
}

void fsync_filter_resume_call(int listener, uint64_t sync)
{
    struct seccomp_notif_resp answer = {.id = sync, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    while (syscall(SYS_ioctl, listener, SECCOMP_IOCTL_NOTIF_SEND, &answer) && errno == EINTR)
        continue;
}
#else
/* Stubs for Linux headers older than 5.5, with which fsync calls cannot be intercepted. */

int fsync_filter_install(void)
{
    errno = ENOTSUP;
    return -1;
}

bool fsync_filter_next_blocked_call(int listener, uint64_t *sync)
{
    (void)listener, (void)sync;
    return false;
}

void fsync_filter_resume_call(int listener, uint64_t sync)
{
    (void)listener, (void)sync;
}
#endif

bool fsync_filter_is_supported(struct error *error)
{
    /* Test the filter in a child process, because a seccomp filter cannot be removed once
     * installed. */
    int status = 0;
    pid_t child = fork();
    if (child < 0)
        return refuse(error, "cannot start a process: %s", strerror(errno));
    if (child == 0)
        _exit(fsync_filter_install() < 0 ? errno : 0);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        continue;
    int failure = WIFEXITED(status) ? WEXITSTATUS(status) : EPERM;
    if (failure == ENOTSUP)
        return refuse(error, "raftsim was built with Linux headers older than 5.5");
    if (failure == EBUSY)
        return refuse(error, "this container already uses seccomp's user notification");
    return !failure ||
           refuse(error,
                  "the kernel refuses seccomp's user notification (%s), which needs Linux 5.19 "
                  "with CONFIG_SECCOMP_FILTER",
                  strerror(failure));
}
#endif
