/* Programs that are installed here: where they are, and which version. */
#ifndef SIM_LIVE_SERVERS_PROGRAM_H
#define SIM_LIVE_SERVERS_PROGRAM_H

#include "sim/base/text.h"

/* The absolute path of `path`, with its links kept. False: it does not fit into `size`. */
bool path_absolute(char *absolute, size_t size, const char *path);

/* The absolute path of the program `name`. `given` is its file or its folder; NULL: search PATH. */
bool program_find(char *path, size_t size, const char *name, const char *given,
                  struct error *error);

/* Runs `argv`, whose first is a path, without input, and adds the first 64 KiB of its output and
 * errors to `output`. False: it failed, or was killed with its children after `limit_ns`. */
bool program_output(char *const *argv, uint64_t limit_ns, struct text *output, struct error *error);

/* The words of a command, ended by NULL. {0} is the empty one. It owns the words. */
struct arguments {
    char **items;
    size_t count, room;
};

void arguments_add(struct arguments *arguments, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void arguments_close(struct arguments *arguments);

struct version {
    uint32_t major, minor;
    char text[32]; /* "3.7.0-rc.1"; "": there is none */
};

/* The version that follows the first `label` in `text`; "" reads it from the beginning. */
struct version version_after(const char *text, const char *label);

/* Runs `path argument` and reads the version after `label`. */
bool program_version(char *path, const char *argument, const char *label, struct version *version,
                     struct error *error);
bool version_is_before(const struct version *version, uint32_t major, uint32_t minor);

/* Writes a file that a program reads, such as its settings. Makes the folder if need be. */
bool program_write_file(const char *folder, const char *name, const char *content,
                        struct error *error);

#endif
