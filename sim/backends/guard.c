#define _DEFAULT_SOURCE /* sigaltstack, MAP_ANONYMOUS; NOLINT */
#include "sim/backends/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <setjmp.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/backends/surroundings.h"
#include "sim/base/base.h"
#include "sim/base/system.h"
#include "sim/base/workers.h"

/* A call lasts microseconds. Looks are a second apart, so this leaves a busy machine time. */
enum { STACK_SIZE = 65536, LOOKS_MAX = 30 };

/* A worker's first job must not end it. It may have two runs side by side, one that goes on after
 * their end, and one for the evidence. */
enum { FIRST_RUNS = 4 };

enum { EXITED = -1, FORKED = -2 };

static const int faults[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};

/* What a copy of the process says before it ends; both have it in their memory. */
struct report {
    uint64_t call; /* the last that began */
    bool inside;   /* and that did not return */
    bool finished; /* the copy came to its end */
    bool changed;  /* something around it is not as it was */
    int why;       /* as in struct guard; 0: nothing was caught */
    char words[80];
};

/* It lies above the stack of the signal handlers, where they find it: there is no global variable.
 */
struct guard {
    sigjmp_buf home;
    volatile sig_atomic_t calling;
    int why; /* the signal, EXITED or FORKED */
    volatile uint32_t calls;
    uint32_t seen, looks;       /* the call that the clock last saw, and how often */
    pid_t process;              /* whose clock runs */
    pid_t root;                 /* it rehearses all its runs, a worker the first ones */
    uint32_t rehearsals;        /* of a worker; 0 in the root */
    atomic_bool *any_ended;     /* a call has ended some process: all workers rehearse all runs */
    bool unrehearsed;           /* the latest run */
    bool copy, careful;         /* this is a copy; it looks around after each call */
    struct report *shared;      /* with a copy, while there is one */
    struct report report;       /* the last copy's */
    struct surroundings around; /* a copy's, when it began */
    uint64_t deadly;            /* the call that ended the copy; 0: none did */
    struct process_resource *kept;
    struct sigaction before[countof(faults)];
    char words[80];
    char last_output[400]; /* the last line that the copy wrote to stderr; or "" */
    bool repeated;         /* such a line was written to the real stderr */
};

static struct guard *guard_now(void)
{
    stack_t stack;
    if (sigaltstack(NULL, &stack) != 0 || stack.ss_flags & SS_DISABLE ||
        stack.ss_size != STACK_SIZE)
        return NULL;
    return (struct guard *)(void *)((char *)stack.ss_sp + STACK_SIZE);
}

static void leave(struct guard *guard, int why)
{
    guard->why = why;
    guard->calling = 0;
    if (guard->copy) {
        guard->shared->why = why;
        _exit(1);
    }
    siglongjmp(guard->home, 1);
}

/* A fault of raftsim's own is for whoever handled it before. A thread of a library has no guard. */
static void on_fault(int number)
{
    struct guard *guard = guard_now();
    if (guard && guard->calling)
        leave(guard, number);
    if (!guard)
        signal(number, SIG_DFL);
    for (size_t i = 0; guard && i < countof(faults); i++)
        sigaction(faults[i], &guard->before[i], NULL);
    raise(number);
}

static void on_clock(int number)
{
    struct guard *guard = guard_now();
    if (!guard)
        return;
    if (!guard->calling || guard->calls != guard->seen) {
        guard->seen = guard->calls;
        guard->looks = 0;
    } else if (++guard->looks == LOOKS_MAX) {
        leave(guard, number);
    }
}

/* The new process would go on with the run as well. raftsim's own calls are not guarded. */
static void on_fork(void)
{
    struct guard *guard = guard_now();
    if (guard && guard->calling)
        leave(guard, FORKED);
}

pid_t guard_fork(void)
{
    struct guard *guard = guard_now();
    if (!guard || !guard->calling)
        return fork();
    guard->calling = 0;
    pid_t child = fork();
    guard->calling = child != 0;
    return child;
}

static void on_exit_of_process(void)
{
    struct guard *guard = guard_now();
    if (!guard)
        return;
    if (guard->calling)
        leave(guard, EXITED);
    while (guard->kept) {
        struct process_resource *kept = guard->kept;
        guard->kept = kept->next;
        kept->close(kept);
    }
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0}}, NULL);
    char *stack = (char *)guard - STACK_SIZE;
    sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
    free(stack);
}

static struct guard *make(void)
{
    char *stack = allocate(1, STACK_SIZE + sizeof(struct guard));
    struct guard *guard = (struct guard *)(void *)(stack + STACK_SIZE);
    struct sigaction action = {.sa_flags = SA_ONSTACK | SA_RESTART, .sa_handler = on_fault};
    sigemptyset(&action.sa_mask);
    must(sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = STACK_SIZE}, NULL) == 0);
    for (size_t i = 0; i < countof(faults); i++)
        sigaction(faults[i], &action, &guard->before[i]);
    action.sa_handler = on_clock;
    sigaction(SIGALRM, &action, NULL);
    must(atexit(on_exit_of_process) == 0 && pthread_atfork(on_fork, NULL, NULL) == 0);
    guard->root = getpid();
    guard->any_ended = mmap(NULL, sizeof *guard->any_ended, PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(guard->any_ended != MAP_FAILED);
    return guard;
}

void guard_keep(struct process_resource *kept)
{
    struct guard *guard = guard_now();
    if (!guard)
        guard = make();
    kept->next = guard->kept;
    guard->kept = kept;
}

struct process_resource *guard_kept(void)
{
    struct guard *guard = guard_now();
    return guard ? guard->kept : NULL;
}

struct guard *guard_of_process(void)
{
    struct guard *guard = guard_now();
    if (!guard)
        guard = make();
    if (guard->process != getpid()) {
        guard->process = getpid();
        setitimer(ITIMER_REAL, &(struct itimerval){{1, 0}, {1, 0}}, NULL);
    }
    return guard;
}

static const char *tell(struct guard *guard)
{
    char *words = guard->words;
    const char *ended = guard->why == EXITED    ? "called exit()"
                        : guard->why == FORKED  ? "called fork()"
                        : guard->why == SIGALRM ? "did not return within 30 s"
                                                : NULL;
    if (ended)
        snprintf(words, sizeof guard->words, "%s", ended);
    else
        snprintf(words, sizeof guard->words, "crashed (%s)", system_signal_text(guard->why));
    return words;
}

/* ---- in a copy of the process ---- */

/* What raftsim and the libraries print is printed by the run that counts, but for the last words of
 * a call that is not made again. */
static void be_silent(FILE *last_words)
{
    int silent = open("/dev/null", O_WRONLY);
    if (silent < 0)
        return;
    dup2(silent, STDOUT_FILENO);
    dup2(last_words ? fileno(last_words) : silent, STDERR_FILENO);
    close(silent);
}

static void look_around(struct guard *guard)
{
    struct report *report = guard->shared;
    if (surroundings_changed(&guard->around, report->words, sizeof report->words)) {
        report->changed = true;
        _exit(1);
    }
}

_Noreturn static void be_copy(struct guard *guard, void (*act)(void *context), void *context,
                              FILE *last_words)
{
    system_die_with_parent();
    be_silent(last_words);
    guard->copy = true;
    surroundings_take(&guard->around);
    act(context);
    look_around(guard);
    guard->shared->finished = true;
    _exit(0);
}

/* ---- what became of the copy ---- */

/* NULL: raftsim ended it, and will say why when it comes to that again. */
static const char *tell_end(struct guard *guard, int status)
{
    const struct report *report = &guard->report;
    char *words = guard->words;
    guard->why = report->why;
    if (report->why)
        return tell(guard);
    if (report->changed)
        snprintf(words, sizeof guard->words, "%s", report->words);
    else if (WIFEXITED(status) && !report->inside)
        return NULL;
    else if (WIFEXITED(status))
        snprintf(words, sizeof guard->words, "called _exit()");
    else if (report->inside)
        snprintf(words, sizeof guard->words, "was killed (%s)",
                 system_signal_text(WTERMSIG(status)));
    else
        snprintf(words, sizeof guard->words, "returned, then raftsim crashed (%s)",
                 system_signal_text(WTERMSIG(status)));
    return words;
}

/* The last line is why: "mine.c:12: Assertion `x' failed." */
static void keep_last_line(struct guard *guard, FILE *last_words)
{
    char line[sizeof guard->last_output];
    bool begins = true;
    rewind(last_words);
    while (fgets(line, sizeof line, last_words)) {
        size_t size = strcspn(line, "\n");
        if (begins && size > 0)
            snprintf(guard->last_output, sizeof line, "%.*s", (int)size, line);
        begins = line[size] == '\n';
    }
    if (guard->root != getpid() || guard->repeated || !guard->last_output[0])
        return;
    fprintf(stderr, "%s\n", guard->last_output); /* a verdict has room for only a part */
    guard->repeated = true;
}

static const char *try_copy(struct guard *guard, void (*act)(void *context), void *context)
{
    int status = 0;
    FILE *last_words = tmpfile();
    guard->shared = mmap(NULL, sizeof *guard->shared, PROT_READ | PROT_WRITE,
                         MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(guard->shared != MAP_FAILED);
    fflush(NULL);
    pid_t copy = fork();
    if (copy == 0)
        be_copy(guard, act, context, last_words);
    while (copy > 0 && waitpid(copy, &status, 0) < 0 && errno == EINTR)
        ;
    guard->report = *guard->shared;
    munmap(guard->shared, sizeof *guard->shared);
    guard->last_output[0] = '\0';
    if (last_words && guard->report.inside)
        keep_last_line(guard, last_words);
    if (last_words)
        fclose(last_words);
    return copy < 0 || guard->report.finished ? NULL : tell_end(guard, status);
}

struct attempt {
    struct guard *guard;
    void (*act)(void *context);
    void *context;
};

static void call_once(void *context)
{
    const struct attempt *attempt = context;
    guard_call(attempt->guard, 1, attempt->act, attempt->context);
}

const char *guard_try(struct guard *guard, void (*act)(void *context), void *context)
{
    return try_copy(guard, call_once, &(struct attempt){guard, act, context});
}

void guard_rehearse(void (*run)(void *context), void *context)
{
    struct guard *guard = guard_now();
    if (!guard || guard->copy)
        return;
    guard->deadly = 0;
    guard->unrehearsed = guard->rehearsals >= FIRST_RUNS && !*guard->any_ended;
    if (guard->unrehearsed)
        return;
    guard->rehearsals += guard->root != getpid() && guard->rehearsals < FIRST_RUNS;
    const char *ended = try_copy(guard, run, context);
    surroundings_take(&guard->around);
    if (ended && guard->report.changed) { /* at some call: which? */
        guard->careful = true;
        ended = try_copy(guard, run, context);
        guard->careful = false;
    }
    if (!ended)
        return;
    guard->deadly = guard->report.call;
    *guard->any_ended = true;
}

/* Ends a worker, so that a new one does its job with a rehearsal. */
_Noreturn static void start_over(struct guard *guard)
{
    *guard->any_ended = true;
    _exit(WORKER_AGAIN);
}

void guard_review(void)
{
    struct guard *guard = guard_now();
    if (!guard || guard->copy || guard->root == getpid() ||
        !surroundings_changed(&guard->around, guard->words, sizeof guard->words))
        return;
    if (guard->unrehearsed)
        start_over(guard);
    _exit(1);
}

const char *guard_last_output(const struct guard *guard, uint64_t id)
{
    const char *line = id == guard->deadly ? guard->last_output : "";
    /* The C library begins an assertion with the name of the program and the path of the file. */
    const char *assertion = strstr(line, ": Assertion "), *begin = line;
    for (const char *at = line; assertion && at < assertion; at++) {
        if (*at == ':' && at[1] >= '0' && at[1] <= '9')
            return begin;
        if (*at == '/' || *at == ' ')
            begin = at + 1;
    }
    return line;
}

/* ---- a call ---- */

const char *guard_call(struct guard *guard, uint64_t id, void (*call)(void *context), void *context)
{
    if (id == guard->deadly)
        return guard->words;
    if (guard->copy) {
        guard->shared->call = id;
        guard->shared->inside = true;
    }
    if (sigsetjmp(guard->home, 0) != 0) {
        sigset_t all;
        sigemptyset(&all);
        for (size_t i = 0; i < countof(faults); i++)
            sigaddset(&all, faults[i]);
        sigaddset(&all, SIGALRM);
        sigprocmask(SIG_UNBLOCK, &all, NULL);
        if (guard->unrehearsed) /* only a rehearsal keeps what the call printed */
            start_over(guard);
        if (guard->why == EXITED) /* the handler that caught it is used up */
            must(atexit(on_exit_of_process) == 0);
        return tell(guard);
    }
    guard->calls++;
    guard->calling = 1;
    call(context);
    guard->calling = 0;
    if (guard->copy) {
        if (guard->careful)
            look_around(guard);
        guard->shared->inside = false;
    }
    return NULL;
}
