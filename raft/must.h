/* A mistake in this program, never in its input: said, then the end. In every build. */
#ifndef RAFT_MUST_H
#define RAFT_MUST_H

/* Raised when an allocation has failed. The program's handler prints that and exits; a worker's
 * leaves the message to its parent. Unlike SIGUSR2, no job scheduler sends it. Needs <signal.h>. */
#define SIGNAL_OUT_OF_MEMORY SIGVTALRM

/* EX_SOFTWARE of sysexits.h */
enum { MUST_STATUS = 70 };

/* `fact` must hold; otherwise prints it with its place and ends the program with MUST_STATUS.
 * After an allocation that failed, in whichever library, it raises SIGNAL_OUT_OF_MEMORY. */
#define must(fact)                                                                                 \
    (__builtin_expect(!!(fact), 1) ? (void)0 : must_failed(#fact, __FILE__, __LINE__))

_Noreturn void must_failed(const char *fact, const char *file, int line);

#endif
