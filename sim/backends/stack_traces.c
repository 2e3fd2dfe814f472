#define _DEFAULT_SOURCE /* MAP_ANONYMOUS; NOLINT */
#include "sim/backends/stack_traces.h"

#include <ctype.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "raft/chance.h"
#include "sim/base/base.h"
#include "sim/base/escape.h"
#include "sim/base/paths.h"

enum { TRACES_MAX = 256, TITLE_SIZE = 160, HELD_MAX = 1 << 20 };
#define PYTHON_HEAD "Traceback (most recent call last):"

struct stack_traces {
    struct trace {
        _Atomic uint64_t hash; /* 0 if the slot is free */
        atomic_uint count;
        char title[TITLE_SIZE];
    } items[TRACES_MAX];
};

struct stack_traces *stack_traces_new(void)
{
    struct stack_traces *traces =
        mmap(NULL, sizeof *traces, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(traces != MAP_FAILED);
    return traces;
}

void stack_traces_print_counts(const struct stack_traces *traces)
{
    for (const struct trace *trace = traces->items; trace < traces->items + TRACES_MAX; trace++)
        if (trace->count > 1)
            fprintf(stderr, "raftsim: a stack trace occurred %u times, and was printed once: %s\n",
                    trace->count, trace->title);
}

/* ---- telling traces apart ---- */

/* Recognises "log.go:12" and "line 12". */
static bool is_line_number(const char *text, size_t at)
{
    if (at >= 2 && text[at - 1] == ':')
        return isalpha((unsigned char)text[at - 2]);
    return at >= 5 && starts_with(text + at - 5, "line ");
}

/* Leaves out all numbers but line numbers, such as addresses, goroutine ids and terms. Go marks an
 * argument that may be stale with "?". */
static uint64_t hash_trace(const char *text, size_t size)
{
    uint64_t hash = 0;
    for (size_t at = 0; at < size;) {
        bool is_address = starts_with(text + at, "0x");
        size_t digits = is_address ? 2 + strspn(text + at + 2, "0123456789abcdefABCDEF?")
                                   : strspn(text + at, "0123456789");
        size_t end = at + max_u64(digits, 1);
        if (!digits || (!is_address && is_line_number(text, at)))
            for (; at < end; at++)
                hash = chance_mix(hash + 1 + (unsigned char)text[at]);
        at = end;
    }
    return hash | 1;
}

/* The error is a trace's first line, but Python's last. */
static void set_title(struct trace *trace, const char *text)
{
    char line[TITLE_SIZE];
    if (starts_with(text, PYTHON_HEAD))
        for (const char *at = text; (at = strchr(at, '\n')); at++)
            if (at[1] && !isspace((unsigned char)at[1]))
                text = at + 1;
    text += strspn(text, " \t");
    snprintf(line, sizeof line, "%.*s", (int)strcspn(text, "\n"), text);
    escape_into(trace->title, sizeof trace->title, line);
    trace->title[safe_prefix_length(trace->title)] = '\0'; /* the cut may split a character */
}

/* Returns true if any process has counted this trace before. */
static bool count_trace(struct stack_traces *traces, const struct text *text)
{
    const uint64_t hash = hash_trace(text_of(text), text->count);
    for (struct trace *trace = traces->items; trace < traces->items + TRACES_MAX; trace++) {
        uint64_t known = 0;
        bool is_new = atomic_compare_exchange_strong(&trace->hash, &known, hash);
        if (is_new)
            set_title(trace, text_of(text));
        if (is_new || known == hash) {
            trace->count++;
            return !is_new;
        }
    }
    return false;
}

/* ---- the filter ---- */

/* Recognises the first line of a trace of Python, Go, Rust or Java. */
static bool is_head(const char *line)
{
    static const char *const heads[] = {PYTHON_HEAD, "panic: ", "fatal error: ", "thread '",
                                        "Exception in thread "};
    for (size_t i = 0; i < countof(heads); i++)
        if (starts_with(line, heads[i]))
            return true;
    return false;
}

/* Recognises a line that shows a trace without such a head, as Node.js prints it. */
static bool is_frame(const char *line)
{
    return starts_with(line, "    at ") || starts_with(line, "\tat ") ||
           starts_with(line, "goroutine ");
}

static void print_first(struct stderr_filter *filter, size_t size)
{
    struct text *held = &filter->held;
    if (size == 0)
        return;
    for (ssize_t done = 0, sent = 1; (size_t)done < size && sent > 0; done += sent)
        sent = write(STDERR_FILENO, held->data + done, size - (size_t)done);
    memmove(held->data, held->data + size, held->count - size + 1);
    held->count -= size;
    filter->examined -= min_u64(filter->examined, size);
}

void stderr_filter_add(struct stderr_filter *filter, const char *bytes, size_t size)
{
    struct text *held = &filter->held;
    text_bytes(held, bytes, size);
    for (;;) {
        const char *line = held->data + filter->examined;
        const char *end = memchr(line, '\n', held->count - filter->examined);
        if (!end)
            break;
        const size_t length = (size_t)(end - line) + 1;
        /* A head after a blank line continues the trace, as a chained exception does. */
        if (filter->in_trace ? is_head(line) && !filter->after_blank_line
                             : is_head(line) || is_frame(line)) {
            print_first(filter, filter->examined);
            filter->in_trace = true;
        }
        filter->after_blank_line = length == 1;
        filter->examined += length;
    }
    if (held->count > HELD_MAX)
        stderr_filter_flush(filter);
    else if (!filter->in_trace)
        print_first(filter, filter->examined);
}

void stderr_filter_flush(struct stderr_filter *filter)
{
    print_first(filter, filter->held.count);
    filter->in_trace = false;
}

void stderr_filter_end_trace(struct stderr_filter *filter)
{
    if (filter->in_trace && count_trace(filter->traces, &filter->held)) {
        text_clear(&filter->held);
        filter->examined = 0;
    }
    stderr_filter_flush(filter);
}
