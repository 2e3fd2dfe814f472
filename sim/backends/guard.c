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

#include "sim/backends/numbers.h"
#include "sim/backends/stack_traces.h"
#include "sim/backends/surroundings.h"
#include "sim/base/base.h"
#include "sim/base/system.h"
#include "sim/base/workers.h"

/* A call is aborted after WATCHDOG_TICKS_MAX seconds. Calls normally take microseconds, so the
 * limit is safe even on a busy machine. */
enum { STACK_SIZE = 65536, WATCHDOG_TICKS_MAX = 30 };

/* A worker process does a trial run in a forked child before each of its first FIRST_RUNS runs, so
 * that user code cannot kill the worker during its first job. If a worker dies in its first job,
 * that job is lost, whereas a later job is given to a new worker. A job has at most four runs: two
 * compared runs, a rerun with a baseline's limits, and a run that collects evidence for the
 * report. */
enum { FIRST_RUNS = 4 };

enum { EXITED = -1, FORKED = -2 };
enum { LAST_OUTPUT_SIZE = 400 };
#define ASSERTION ": Assertion " /* in the C library's line for a failed assert() */

static const int fatal_signals[] = {SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT};

/* The outcome of a trial run in a forked child process. The child writes it into memory shared with
 * its parent. */
struct report {
    uint64_t call; /* id of the last call that began */
    off_t written; /* bytes of standard error before the call `marked_call` */
    bool inside;   /* that call has not returned */
    bool finished; /* the child ran to completion */
    bool changed;  /* a call changed process state, such as a descriptor */
    int why;       /* the signal, EXITED or FORKED; 0 if none was caught */
    char words[80];
};

/* The state for catching crashes, exits and hangs in user code. It is stored just above the
 * alternate signal stack, so that signal handlers can find it without a global variable. */
struct guard {
    sigjmp_buf return_point;
    volatile sig_atomic_t calling;
    int why; /* the signal, EXITED or FORKED */
    volatile uint32_t calls;
    uint32_t seen, ticks; /* the last call the watchdog saw, and for how many ticks */
    pid_t process;        /* the process whose watchdog timer is running */
    pid_t root;           /* the main process, which tries every run in a forked child first */
    uint32_t trial_runs;  /* how many trial runs this worker has forked, up to FIRST_RUNS */
    /* Shared by all processes. Set once user code has crashed or changed a process; from then on,
     * every run is first tried in a forked child. */
    atomic_bool *any_ended;
    struct stack_traces *traces;
    bool skipped_trial; /* the latest run was not first tried in a forked child */
    /* `in_child` is true in the forked child that does a trial run. If `checks_each_call` is set,
     * the child compares the process-wide state with `around` after each call. */
    bool in_child, checks_each_call;
    struct report *shared;      /* shared with the forked child while one is running */
    struct report report;       /* the report of the last forked child */
    struct surroundings around; /* process-wide state before the run */
    uint64_t fatal_call;        /* id of the call that ended the forked child, or 0 */
    uint64_t marked_call;       /* id of the call before which the child measures stderr, or 0 */
    struct process_resource *kept;
    struct node_numbers machines;
    struct sigaction before[countof(fatal_signals)];
    char words[80];
    char last_output[LAST_OUTPUT_SIZE]; /* the forked child's last line of stderr, or "" */
    bool explains_failure;              /* only the call that ended the child wrote such a line */
    bool repeated;                      /* a `last_output` was already printed to stderr */
};

/* Returns the guard, which is stored just above the alternate signal stack, or NULL if this thread
 * has none. */
static struct guard *current_guard(void)
{
    stack_t stack;
    if (sigaltstack(NULL, &stack) != 0 || stack.ss_flags & SS_DISABLE ||
        stack.ss_size != STACK_SIZE)
        return NULL;
    return (struct guard *)(void *)((char *)stack.ss_sp + STACK_SIZE);
}

/* Abandons the running call into user code: jumps back to guard_call, or exits if this process is
 * the forked child of a trial run. */
static void abort_call(struct guard *guard, int why)
{
    guard->why = why;
    guard->calling = 0;
    if (guard->in_child) {
        guard->shared->why = why;
        _exit(1);
    }
    siglongjmp(guard->return_point, 1);
}

/* Aborts the guarded call on a fatal signal. A crash in raftsim's own code goes to the previous
 * handler. A thread started by a library has no guard, and gets the default action. */
static void on_fatal_signal(int number)
{
    struct guard *guard = current_guard();
    if (guard && guard->calling)
        abort_call(guard, number);
    if (!guard)
        signal(number, SIG_DFL);
    for (size_t i = 0; guard && i < countof(fatal_signals); i++)
        sigaction(fatal_signals[i], &guard->before[i], NULL);
    raise(number);
}

/* Handles the timer signal, and aborts a call into user code that has lasted WATCHDOG_TICKS_MAX
 * ticks. */
static void on_watchdog_tick(int number)
{
    struct guard *guard = current_guard();
    if (!guard)
        return;
    if (!guard->calling || guard->calls != guard->seen) {
        guard->seen = guard->calls;
        guard->ticks = 0;
    } else if (++guard->ticks == WATCHDOG_TICKS_MAX) {
        abort_call(guard, number);
    }
}

/* Aborts a guarded call that forks, because both processes would otherwise continue the run.
 * raftsim's own forks are not affected. */
static void on_fork(void)
{
    struct guard *guard = current_guard();
    if (guard && guard->calling)
        abort_call(guard, FORKED);
}

pid_t guard_fork(void)
{
    struct guard *guard = current_guard();
    if (!guard || !guard->calling)
        return fork();
    guard->calling = 0;
    pid_t child = fork();
    guard->calling = child != 0;
    return child;
}

/* Aborts the guarded call if user code called exit(). On a normal exit, closes the registered
 * resources, stops the watchdog and frees the guard. */
static void on_process_exit(void)
{
    struct guard *guard = current_guard();
    if (!guard)
        return;
    if (guard->calling)
        abort_call(guard, EXITED);
    while (guard->kept) {
        struct process_resource *kept = guard->kept;
        guard->kept = kept->next;
        kept->close(kept);
    }
    if (guard->root == getpid())
        stack_traces_print_counts(guard->traces);
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = {0}}, NULL);
    char *stack = (char *)guard - STACK_SIZE;
    sigaltstack(&(stack_t){.ss_flags = SS_DISABLE}, NULL);
    free(guard->machines.taken);
    free(stack);
}

/* Allocates the guard with its alternate signal stack, and installs the handlers for fatal signals,
 * the watchdog, exit() and fork(). */
static struct guard *create_guard(void)
{
    char *stack = allocate(1, STACK_SIZE + sizeof(struct guard));
    struct guard *guard = (struct guard *)(void *)(stack + STACK_SIZE);
    struct sigaction action = {.sa_flags = SA_ONSTACK | SA_RESTART, .sa_handler = on_fatal_signal};
    sigemptyset(&action.sa_mask);
    must(sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = STACK_SIZE}, NULL) == 0);
    for (size_t i = 0; i < countof(fatal_signals); i++)
        sigaction(fatal_signals[i], &action, &guard->before[i]);
    action.sa_handler = on_watchdog_tick;
    sigaction(SIGALRM, &action, NULL);
    must(atexit(on_process_exit) == 0 && pthread_atfork(on_fork, NULL, NULL) == 0);
    guard->root = getpid();
    guard->any_ended = mmap(NULL, sizeof *guard->any_ended, PROT_READ | PROT_WRITE,
                            MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(guard->any_ended != MAP_FAILED);
    guard->traces = stack_traces_new();
    return guard;
}

/* Registers a resource that is closed when the process exits. */
void guard_add_resource(struct process_resource *kept)
{
    struct guard *guard = current_guard();
    if (!guard)
        guard = create_guard();
    kept->next = guard->kept;
    guard->kept = kept;
}

struct process_resource *guard_resources(void)
{
    struct guard *guard = current_guard();
    return guard ? guard->kept : NULL;
}

/* Returns this process's guard, which catches crashes, exits and hangs in user code. Creates the
 * guard and starts its watchdog timer if needed. */
struct guard *guard_of_process(void)
{
    struct guard *guard = current_guard();
    if (!guard)
        guard = create_guard();
    if (guard->process != getpid()) {
        guard->process = getpid();
        setitimer(ITIMER_REAL, &(struct itimerval){{1, 0}, {1, 0}}, NULL);
    }
    return guard;
}

struct node_numbers *guard_machines(struct guard *guard)
{
    return &guard->machines;
}

struct stack_traces *guard_stack_traces(struct guard *guard)
{
    return guard->traces;
}

/* Returns why the call into user code was aborted, such as "called exit()". The text is stored in
 * guard->words. */
static const char *describe_failure(struct guard *guard)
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

/* ---- in the forked child that does a trial run ---- */

/* Redirects the output of the forked child that does a trial run. Standard output is discarded,
 * because the real run prints the same text afterwards. Standard error is saved in `stderr_file`:
 * if a call kills the child, the real run never makes that call, so this is the only record of its
 * error message. */
static void redirect_output(FILE *stderr_file)
{
    int silent = open("/dev/null", O_WRONLY);
    if (silent < 0)
        return;
    dup2(silent, STDOUT_FILENO);
    dup2(stderr_file ? fileno(stderr_file) : silent, STDERR_FILENO);
    close(silent);
}

static void exit_if_process_state_changed(struct guard *guard)
{
    struct report *report = guard->shared;
    if (describe_process_state_change(&guard->around, report->words, sizeof report->words)) {
        report->changed = true;
        _exit(1);
    }
}

/* Runs in the forked child of a trial run. Calls `act` with the output redirected, and exits with 1
 * if that changed process-wide state, or else with 0. */
_Noreturn static void run_in_child_and_exit(struct guard *guard, void (*act)(void *context),
                                            void *context, FILE *stderr_file)
{
    system_die_with_parent();
    redirect_output(stderr_file);
    guard->in_child = true;
    capture_process_state(&guard->around);
    act(context);
    exit_if_process_state_changed(guard);
    guard->shared->finished = true;
    _exit(0);
}

/* ---- the outcome of the forked child ---- */

/* Describes how the forked child of a trial run ended, such as "called _exit()". Returns NULL if
 * the child exited outside user code, because raftsim itself hit an error. The parent process will
 * then hit the same error when it does the run, and report it. */
static const char *describe_child_exit(struct guard *guard, int status)
{
    const struct report *report = &guard->report;
    char *words = guard->words;
    guard->why = report->why;
    if (report->why)
        return describe_failure(guard);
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

/* Reads the start of the next line that is not empty into `line`, and sets `at` to its offset.
 * Changes neither at the end of the file, and returns false. */
static bool read_line(FILE *file, char line[LAST_OUTPUT_SIZE], off_t *at)
{
    int c;
    while ((c = getc(file)) == '\n')
        ;
    if (c == EOF)
        return false;
    size_t size = 0;
    *at = ftello(file) - 1;
    for (; c != EOF && c != '\n'; c = getc(file))
        if (size < LAST_OUTPUT_SIZE - 1)
            line[size++] = (char)c;
    line[size] = '\0';
    return true;
}

static bool differ_only_in_digits(const char *a, const char *b)
{
    for (;; a++, b++) {
        a += strspn(a, "0123456789");
        b += strspn(b, "0123456789");
        if (*a != *b || !*a)
            return *a == *b;
    }
}

/* A line that a call wrote and then returned is ordinary logging, and no reason for a failure. */
static bool was_written_before_last_call(const struct guard *guard, FILE *stderr_file)
{
    char line[LAST_OUTPUT_SIZE];
    off_t at;
    rewind(stderr_file);
    while (read_line(stderr_file, line, &at) && at < guard->report.written)
        if (differ_only_in_digits(line, guard->last_output))
            return true;
    return false;
}

/* Stores the last line that the forked child wrote to standard error. That line usually gives the
 * reason for the failure, such as "mine.c:12: Assertion `x' failed." The main process also prints
 * the line, but only the first time. */
static void store_and_echo_last_line(struct guard *guard, FILE *stderr_file)
{
    rewind(stderr_file);
    while (read_line(stderr_file, guard->last_output, &(off_t){0}))
        ;
    guard->explains_failure = guard->marked_call && guard->marked_call == guard->report.call &&
                              !was_written_before_last_call(guard, stderr_file);
    if (guard->root != getpid() || guard->repeated || !guard->last_output[0])
        return;
    fprintf(stderr, "%s\n", guard->last_output); /* the failure message may truncate this line */
    guard->repeated = true;
}

/* Calls `act` in a forked child process and waits for the child. Returns a description of how the
 * child failed, or NULL. */
static const char *run_in_forked_child(struct guard *guard, void (*act)(void *context),
                                       void *context)
{
    int status = 0;
    FILE *stderr_file = tmpfile();
    guard->shared = mmap(NULL, sizeof *guard->shared, PROT_READ | PROT_WRITE,
                         MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(guard->shared != MAP_FAILED);
    fflush(NULL);
    pid_t child = fork();
    if (child == 0)
        run_in_child_and_exit(guard, act, context, stderr_file);
    while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR)
        ;
    guard->report = *guard->shared;
    munmap(guard->shared, sizeof *guard->shared);
    guard->last_output[0] = '\0';
    if (stderr_file && guard->report.inside)
        store_and_echo_last_line(guard, stderr_file);
    if (stderr_file)
        fclose(stderr_file);
    return child < 0 || guard->report.finished ? NULL : describe_child_exit(guard, status);
}

struct attempt {
    struct guard *guard;
    void (*act)(void *context);
    void *context;
};

static void call_action_under_guard(void *context)
{
    const struct attempt *attempt = context;
    guard_call(attempt->guard, 1, attempt->act, attempt->context);
}

const char *guard_call_in_fork(struct guard *guard, void (*act)(void *context), void *context)
{
    return run_in_forked_child(guard, call_action_under_guard,
                               &(struct attempt){guard, act, context});
}

/* Returns true if the last output is the message with which the call gave up. Measuring stderr at
 * every call would double the time of a run, so the run is repeated to measure it at this one. */
static bool is_last_output_a_message(struct guard *guard, void (*run)(void *context), void *context)
{
    if ((guard->why != SIGABRT && guard->why != EXITED) || !guard->last_output[0])
        return false;
    if (strstr(guard->last_output, ASSERTION))
        return true;
    const struct guard first = *guard;
    guard->marked_call = first.fatal_call;
    guard->fatal_call = 0;
    bool is_message = run_in_forked_child(guard, run, context) && guard->explains_failure;
    *guard = first;
    return is_message;
}

void guard_try_run_in_fork(void (*run)(void *context), void *context)
{
    struct guard *guard = current_guard();
    if (!guard || guard->in_child)
        return;
    guard->fatal_call = 0;
    guard->skipped_trial = guard->trial_runs >= FIRST_RUNS && !*guard->any_ended;
    if (guard->skipped_trial)
        return;
    guard->trial_runs += guard->root != getpid() && guard->trial_runs < FIRST_RUNS;
    const char *ended = run_in_forked_child(guard, run, context);
    capture_process_state(&guard->around);
    /* Run again to find which call changed the process-wide state. */
    if (ended && guard->report.changed) {
        guard->checks_each_call = true;
        ended = run_in_forked_child(guard, run, context);
        guard->checks_each_call = false;
    }
    if (!ended)
        return;
    guard->fatal_call = guard->report.call;
    guard->explains_failure = is_last_output_a_message(guard, run, context);
    *guard->any_ended = true;
}

/* Exits this worker process. A new worker then repeats the job, and tries each run in a forked
 * child first. */
_Noreturn static void restart_worker(struct guard *guard)
{
    *guard->any_ended = true;
    _exit(WORKER_AGAIN);
}

void guard_exit_if_state_changed(void)
{
    struct guard *guard = current_guard();
    if (!guard || guard->in_child || guard->root == getpid() ||
        !describe_process_state_change(&guard->around, guard->words, sizeof guard->words))
        return;
    if (guard->skipped_trial)
        restart_worker(guard);
    _exit(1);
}

const char *guard_last_output(const struct guard *guard, uint64_t id)
{
    const char *line = id == guard->fatal_call ? guard->last_output : "";
    /* The C library prefixes a failed assertion with the program's name and the file's directory.
     * Strip both. */
    const char *assertion = strstr(line, ASSERTION), *begin = line;
    for (const char *at = line; assertion && at < assertion; at++) {
        if (*at == ':' && at[1] >= '0' && at[1] <= '9')
            return begin;
        if (*at == '/' || *at == ' ')
            begin = at + 1;
    }
    return line;
}

const char *guard_failure_message(const struct guard *guard, uint64_t id)
{
    return guard->explains_failure ? guard_last_output(guard, id) : "";
}

/* ---- a call ---- */

const char *guard_call(struct guard *guard, uint64_t id, void (*call)(void *context), void *context)
{
    if (id == guard->fatal_call)
        return guard->words;
    if (guard->in_child) {
        guard->shared->call = id;
        if (id == guard->marked_call)
            guard->shared->written = lseek(STDERR_FILENO, 0, SEEK_CUR);
        guard->shared->inside = true;
    }
    if (sigsetjmp(guard->return_point, 0) != 0) {
        sigset_t all;
        sigemptyset(&all);
        for (size_t i = 0; i < countof(fatal_signals); i++)
            sigaddset(&all, fatal_signals[i]);
        sigaddset(&all, SIGALRM);
        sigprocmask(SIG_UNBLOCK, &all, NULL);
        /* Have a new worker repeat the run in a forked child, which captures the failed call's
         * stderr. */
        if (guard->skipped_trial)
            restart_worker(guard);
        if (guard->why == EXITED) /* an atexit handler runs only once */
            must(atexit(on_process_exit) == 0);
        return describe_failure(guard);
    }
    guard->calls++;
    guard->calling = 1;
    call(context);
    guard->calling = 0;
    if (guard->in_child) {
        if (guard->checks_each_call)
            exit_if_process_state_changed(guard);
        guard->shared->inside = false;
    }
    return NULL;
}
