/* Declares the POSIX calls that raftsim uses and WASI lacks. The WebAssembly build includes this
 * header before every source file, so that no other file needs an #ifdef. posix.c defines them. */
#ifndef SIM_WASI_POSIX_H
#define SIM_WASI_POSIX_H

#include <signal.h>
#include <sys/select.h> /* for sigset_t */
#include <sys/types.h>
#include <time.h>

/* The module has one thread, which never waits, so its CPU time equals the elapsed time. */
#undef CLOCK_PROCESS_CPUTIME_ID
#define CLOCK_PROCESS_CPUTIME_ID CLOCK_MONOTONIC

#define F_DUPFD_CLOEXEC 1030
#define RLIMIT_FSIZE 1
#define SA_RESETHAND 0
#define TIOCGWINSZ 0x5413

struct rlimit {
    unsigned long long rlim_cur;
};
struct sigaction {
    void (*sa_handler)(int number);
    sigset_t sa_mask;
    int sa_flags;
};
struct winsize {
    unsigned short ws_col;
};

/* Creates the directory under the template's literal name. No unique name is needed, because no
 * other process shares the file system. */
char *mkdtemp(char *template);

/* These stubs fail with ENOSYS. Callers treat that like a file system that lacks the feature. */
int fchmod(int descriptor, mode_t mode);
int getrlimit(int resource, struct rlimit *limit);
int lockf(int descriptor, int command, off_t length);
int mkstemp(char *template);
char *realpath(const char *path, char *resolved);
int sigaction(int number, const struct sigaction *action, struct sigaction *before);
int sigemptyset(sigset_t *set);

#endif
