/* Finds and runs installed programs, and reads their versions. */
#ifndef SIM_LIVE_SERVERS_PROGRAM_H
#define SIM_LIVE_SERVERS_PROGRAM_H

#include "sim/base/text.h"
#include "sim/live/servers/system.h"

/* Makes `path` absolute without resolving symbolic links. Returns false if the result does not fit
 * into `size`. */
bool make_path_absolute(char *absolute, size_t size, const char *path);

/* Returns the absolute path of the program `name`, or NULL. `given` is its file or its folder; if
 * it is NULL, PATH is searched. */
const char *program_find(const char *name, const char *given);

/* Runs `argv` without input; argv[0] must be a path. Appends the first 64 KiB of its output and
 * errors to `output`. Returns false if it failed, or ran longer than `limit_ns` and was killed with
 * its children. */
bool program_run_and_capture(char *const *argv, uint64_t limit_ns, struct text *output,
                             struct error *error);

struct version {
    uint32_t major, minor;
    char text[32]; /* such as "3.7.0-rc.1"; empty if no version was found */
};

/* Parses the version that follows the first `label` in `text`. With an empty label, parses it from
 * the beginning. */
struct version parse_version_after_label(const char *text, const char *label);

/* Fills in the path and version of the program that is named like the server's system. `given` is
 * as for program_find. The version follows `label` in the output of `PROGRAM argument`. */
bool program_identify(struct server *server, const char *given, const char *argument,
                      const char *label, struct error *error);
bool version_is_before(const struct server *server, uint32_t major, uint32_t minor);

/* Writes a file that a program reads, such as its settings. Creates the folder if needed. */
bool program_write_file(const char *folder, const char *name, const char *content,
                        struct error *error);

#endif
