/* Detects changes that loaded code makes to process-wide state: file descriptors, the current
 * directory, the locale and signal handlers. */
#ifndef SIM_BACKENDS_SURROUNDINGS_H
#define SIM_BACKENDS_SURROUNDINGS_H

#include <stddef.h>
#include <sys/types.h>

enum { SURROUNDING_FILES = 16, SURROUNDING_SIGNALS = 4 };

/* The process-wide state at one moment. The last element of `files` is the current directory. */
struct surroundings {
    struct surrounding_file {
        dev_t device;
        ino_t number; /* 0: not open */
    } files[SURROUNDING_FILES + 1];
    void (*handlers[SURROUNDING_SIGNALS])(int number);
    char locale[256];
};

void capture_process_state(struct surroundings *now);
/* Describes the first change since `before` in `words`, such as "closed file descriptor 2", and
 * returns `words`. Returns NULL if nothing has changed. */
const char *describe_process_state_change(const struct surroundings *before, char *words,
                                          size_t size);

#endif
