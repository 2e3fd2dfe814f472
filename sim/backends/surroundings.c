#include "sim/backends/surroundings.h"

#include <locale.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/system.h"

static const int signals[SURROUNDING_SIGNALS] = {SIGINT, SIGTERM, SIGPIPE, SIGALRM};

/* Identifies the file behind a descriptor. Ignores pipes and sockets other than the standard
 * streams: they lead to users' programs and their supervisors, which raftsim may restart during a
 * run. The descriptor SURROUNDING_FILES stands for the current directory. */
static struct surrounding_file identify_file(int descriptor)
{
    struct stat status;
    bool open =
        descriptor < SURROUNDING_FILES ? fstat(descriptor, &status) == 0 : stat(".", &status) == 0;
    if (!open ||
        (descriptor > STDERR_FILENO && (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode))))
        return (struct surrounding_file){0};
    return (struct surrounding_file){status.st_dev, status.st_ino};
}

static const char *current_locale(void)
{
    const char *name = setlocale(LC_ALL, NULL);
    return name ? name : "";
}

/* Records the files behind the low descriptors, the current directory, some signal handlers and the
 * locale. */
void capture_process_state(struct surroundings *now)
{
    struct sigaction action;
    for (int i = 0; i <= SURROUNDING_FILES; i++)
        now->files[i] = identify_file(i);
    for (size_t i = 0; i < SURROUNDING_SIGNALS; i++)
        now->handlers[i] = sigaction(signals[i], NULL, &action) == 0 ? action.sa_handler : NULL;
    snprintf(now->locale, sizeof now->locale, "%s", current_locale());
}

const char *describe_process_state_change(const struct surroundings *before, char *words,
                                          size_t size)
{
    struct sigaction action;
    for (int i = 0; i <= SURROUNDING_FILES; i++) {
        struct surrounding_file was = before->files[i], is = was.number ? identify_file(i) : was;
        if (was.device == is.device && was.number == is.number)
            continue;
        if (i == SURROUNDING_FILES)
            snprintf(words, size, "changed the current directory");
        else
            snprintf(words, size, "closed file descriptor %d", i);
        return words;
    }
    for (size_t i = 0; i < SURROUNDING_SIGNALS; i++) {
        if (sigaction(signals[i], NULL, &action) != 0 || action.sa_handler == before->handlers[i])
            continue;
        snprintf(words, size, "changed the handler of a signal (%s)",
                 system_signal_text(signals[i]));
        return words;
    }
    if (strncmp(current_locale(), before->locale, sizeof before->locale - 1) == 0)
        return NULL;
    snprintf(words, size, "changed the locale");
    return words;
}
