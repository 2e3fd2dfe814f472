/* Finds and runs installed programs, and reads their versions. */
#ifndef SIM_LIVE_SERVERS_PROGRAM_H
#define SIM_LIVE_SERVERS_PROGRAM_H

#include "sim/base/text.h"

/* Makes `path` absolute without resolving symbolic links. Returns false if the result does not fit
 * into `size`. */
bool make_path_absolute(char *absolute, size_t size, const char *path);

/* Finds the absolute path of the program `name`. `given` is its file or its folder; if it is NULL,
 * PATH is searched. */
bool program_find(char *path, size_t size, const char *name, const char *given,
                  struct error *error);

/* Runs `argv` without input; argv[0] must be a path. Appends the first 64 KiB of its output and
 * errors to `output`. Returns false if it failed, or ran longer than `limit_ns` and was killed with
 * its children. */
bool program_run_and_capture(char *const *argv, uint64_t limit_ns, struct text *output,
                             struct error *error);

/* A NULL-terminated argument list that owns its strings. A zeroed struct is empty. */
struct arguments {
    char **items;
    size_t count, room;
};

void arguments_add(struct arguments *arguments, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void arguments_close(struct arguments *arguments);

struct version {
    uint32_t major, minor;
    char text[32]; /* such as "3.7.0-rc.1"; empty if no version was found */
};

/* Parses the version that follows the first `label` in `text`. With an empty label, parses it from
 * the beginning. */
struct version parse_version_after_label(const char *text, const char *label);

/* Runs `path argument` and reads the version after `label`. */
bool program_query_version(char *path, const char *argument, const char *label,
                           struct version *version, struct error *error);
bool version_is_before(const struct version *version, uint32_t major, uint32_t minor);

/* Writes a file that a program reads, such as its settings. Creates the folder if needed. */
bool program_write_file(const char *folder, const char *name, const char *content,
                        struct error *error);

#endif
