#define _DEFAULT_SOURCE /* MAP_ANONYMOUS; NOLINT */
#include "sim/backends/link.h"

#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <unistd.h>

enum { ANSWER_MAX = 64 << 20, READ_SIZE = 65536 };

/* Who talks to a process of the program. A worker takes over the one of the process that forked it,
 * if no other has: a program may take long to start. */
struct lease {
    atomic_int user;
    atomic_bool asked; /* and it has not answered as it must: it cannot be asked again */
};

static bool say(const struct program_link *link, const struct text *question, struct error *error)
{
    const char *at = text_of(question);
    size_t left = question->count;
    while (left > 0) {
        ssize_t size = write(link->child.to, at, left);
        if (size < 0 && errno == EINTR)
            continue;
        if (size < 0)
            return refuse(error, "ended: it reads no more");
        at += size;
        left -= (size_t)size;
    }
    return true;
}

static bool hear(const struct program_link *link, struct answer_line *line, struct error *error)
{
    line->size = 0;
    for (;;) {
        line->bytes = make_room(line->bytes, &line->room, line->size + READ_SIZE, 1);
        char *at = line->bytes + line->size;
        ssize_t size = read(link->child.from, at, READ_SIZE);
        if (size < 0 && errno == EINTR)
            continue;
        if (size <= 0)
            return refuse(error, "ended without an answer");
        line->size += (size_t)size;
        const char *end = memchr(at, '\n', (size_t)size);
        if (end && end + 1 < at + size)
            return refuse(error, "answered with more than one line");
        if (end) {
            line->size--;
            return true;
        }
        if (line->size > ANSWER_MAX)
            return refuse(error, "answered with more than 64 MB on one line");
    }
}

bool link_ask(const struct program_link *link, struct text *question, struct answer_line *answer,
              struct error *error)
{
    link->lease->asked = true;
    text_bytes(question, "\n", 1);
    if (!say(link, question, error) || !hear(link, answer, error))
        return false;
    link->lease->asked = false;
    return true;
}

void link_spoil(const struct program_link *link)
{
    if (link->lease)
        link->lease->asked = true;
}

/* While workers run, the process that forked them only waits for them. */
static bool take_lease(const struct program_link *link)
{
    int user = link->lease->user;
    bool free = user == link->child.owner || (kill(user, 0) < 0 && errno == ESRCH);
    return user == getpid() ||
           (free && atomic_compare_exchange_strong(&link->lease->user, &user, getpid()));
}

void link_end(struct program_link *link)
{
    child_end(&link->child);
    if (link->lease)
        munmap(link->lease, sizeof *link->lease);
    link->lease = NULL;
}

bool link_is_ready(const struct program_link *link)
{
    return link->lease && !link->lease->asked && take_lease(link);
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

size_t node_number_take(struct node_numbers *numbers)
{
    size_t number = 0;
    while (number < numbers->count && numbers->taken[number])
        number++;
    if (number == numbers->count)
        numbers->taken =
            make_room(numbers->taken, &numbers->room, ++numbers->count, sizeof *numbers->taken);
    numbers->taken[number] = true;
    return number;
}
