#define _DEFAULT_SOURCE /* MAP_ANONYMOUS; NOLINT */
#include "sim/backends/link.h"

#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"

enum { ANSWER_MAX = 64 << 20, READ_SIZE = 65536, QUOTE_SIZE = 64 };

/* Records which raftsim process may talk to the running program. A program can be slow to start, so
 * the first worker that needs the program takes over the instance that the parent process
 * started. */
struct lease {
    atomic_int user;        /* the pid of that raftsim process */
    atomic_bool unanswered; /* a request has no valid answer yet, so no more may be sent */
    atomic_bool ended;      /* the program has closed its output, or given its last answer */
};

/* Returns true if the line looks like accidental output: plain text, a printed Python or JavaScript
 * object, or an echo of raftsim's request. */
static bool is_stray_line(const char *line)
{
    line += strspn(line, " \t");
    if (*line++ != '{')
        return true;
    line += strspn(line, " \t");
    return (*line != '"' && *line != '}') || starts_with(line, "\"call\"");
}

void link_report_stray_line(const struct answer_line *answer, struct error *error)
{
    for (size_t at = 0; at <= answer->size;) {
        char line[QUOTE_SIZE];
        const char *begin = answer->bytes + at, *end = memchr(begin, '\n', answer->size - at);
        size_t size = end ? (size_t)(end - begin) : answer->size - at;
        snprintf(line, sizeof line, "%.*s", (int)min_u64(size, sizeof line), begin);
        if (is_stray_line(line)) {
            refuse(error,
                   "printed the stray line \"%s%s\" on standard output (print other text to "
                   "standard error)",
                   line, size < sizeof line ? "" : "...");
            return;
        }
        at += size + 1;
    }
}

/* Reads the program's answer into `line`, without the newline. Fails if the program closes its
 * output first, or sends more than one line or too long a line. */
static bool read_answer_line(const struct program_link *link, struct answer_line *line,
                             struct error *error)
{
    line->size = 0;
    for (;;) {
        line->bytes = make_room(line->bytes, &line->room, line->size + READ_SIZE, 1);
        char *at = line->bytes + line->size;
        ssize_t size = read(link->child.from, at, READ_SIZE);
        if (size < 0 && errno == EINTR)
            continue;
        if (size <= 0) {
            link->lease->ended = true;
            return refuse(error, LINK_NO_ANSWER);
        }
        line->size += (size_t)size;
        const char *end = memchr(at, '\n', (size_t)size);
        if (end && end + 1 < at + size) {
            line->size -= at[size - 1] == '\n';
            refuse(error, "answered with more than one line");
            link_report_stray_line(line, error);
            return false;
        }
        if (end) {
            line->size--;
            return true;
        }
        if (line->size > ANSWER_MAX)
            return refuse(error, "answered with more than 64 MB on one line");
    }
}

bool link_send_and_receive(const struct program_link *link, struct text *request,
                           struct answer_line *answer, struct error *error)
{
    if (link->lease->unanswered)
        return refuse(error, "was not called, because it had failed in an earlier call");
    link->lease->unanswered = true;
    text_bytes(request, "\n", 1);
    /* Read even if the write fails. An exiting program races with our write, and the reported error
     * must be the same either way. */
    bool sent = write_all(link->child.to, request->data, request->count);
    if (!read_answer_line(link, answer, error))
        return false;
    if (!sent)
        return refuse(error, "closed its standard input");
    link->lease->unanswered = false;
    return true;
}

void link_mark_failed(const struct program_link *link)
{
    if (link->lease)
        link->lease->unanswered = true;
}

void link_expect_exit(struct program_link *link)
{
    link_mark_failed(link);
    link->lease->ended = true;
    child_close_input(&link->child);
}

void link_copy_stderr_tail(const struct program_link *link, struct last_output *output)
{
    if (!output->text[0] && link->lease && link->lease->user == getpid())
        child_last_output(&link->child, link->lease->ended, output);
}

/* Reserves the user's program for this raftsim process, and returns true on success. The program
 * can be taken over from a process that has exited, or from the parent process, which is idle while
 * its workers run. */
static bool acquire_lease(const struct program_link *link)
{
    int user = link->lease->user;
    bool free = user == link->child.owner || (kill(user, 0) < 0 && errno == ESRCH);
    return user == getpid() ||
           (free && atomic_compare_exchange_strong(&link->lease->user, &user, getpid()));
}

/* Closes the pipes to the user's program. Also ends the program if this process started it. */
void link_end(struct program_link *link)
{
    child_close_and_wait(&link->child);
    if (link->lease)
        munmap(link->lease, sizeof *link->lease);
    link->lease = NULL;
}

bool link_try_reserve(const struct program_link *link)
{
    return link->lease && !link->lease->unanswered && acquire_lease(link);
}

bool link_start(struct program_link *link, const char *file, struct error *error)
{
    link_end(link);
    if (!child_start(&link->child, file))
        return refuse(error, "cannot start: %s", strerror(errno));
    link->lease =
        mmap(NULL, sizeof *link->lease, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    must(link->lease != MAP_FAILED);
    link->lease->user = getpid();
    return true;
}
