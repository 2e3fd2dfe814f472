/* Passes on the standard error of a user's program, but prints the stack trace of a failure only
 * the first time. A test may hit one bug on hundreds of seeds. */
#ifndef SIM_BACKENDS_STACK_TRACES_H
#define SIM_BACKENDS_STACK_TRACES_H

#include "sim/base/text.h"

/* Counts each distinct trace, in memory that all later forks share. */
struct stack_traces;
struct stack_traces *stack_traces_new(void);
/* Prints the count of each trace that was repeated. */
void stack_traces_print_counts(const struct stack_traces *traces);

/* The standard error of one process. Set `traces`, and leave the rest zero. */
struct stderr_filter {
    struct stack_traces *traces;
    struct text held; /* what may be a trace, and the last line if it is incomplete */
    size_t examined;  /* the complete lines of `held` */
    bool in_trace, after_blank_line;
};

/* Prints the bytes, except what is held back. */
void stderr_filter_add(struct stderr_filter *filter, const char *bytes, size_t size);
/* Prints what is held back. Call it if the program has not failed. */
void stderr_filter_flush(struct stderr_filter *filter);
/* Prints what is held back, unless it repeats a trace. Call it if the program has failed. */
void stderr_filter_end_trace(struct stderr_filter *filter);

#endif
