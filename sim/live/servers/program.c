#include "sim/live/servers/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"
#include "sim/base/stopwatch.h"
#include "sim/base/system.h"

enum { PATH_SIZE = 4096, OUTPUT_MAX = 65536, EXIT_POLL_MS = 5 };

#define VERSION_LIMIT_NS (20 * NS_PER_S)

bool make_path_absolute(char *absolute, size_t size, const char *path)
{
    char here[PATH_SIZE];
    if (path[0] == '/')
        return (size_t)snprintf(absolute, size, "%s", path) < size;
    return getcwd(here, sizeof here) &&
           (size_t)snprintf(absolute, size, "%s/%s", here, path) < size;
}

/* Returns the absolute path of `file`, or NULL unless it is an executable file. */
static const char *resolve_executable(const char *file)
{
    char path[PATH_SIZE];
    bool found = path_is_regular(file) && access(file, X_OK) == 0 &&
                 make_path_absolute(path, sizeof path, file);
    return found ? str("%s", path) : NULL;
}

const char *program_find(const char *name, const char *given)
{
    const char *found = given ? resolve_executable(given) : NULL;
    if (given)
        return found ? found : resolve_executable(str("%s/%s", given, name));
    for (const char *at = getenv("PATH"); !found && at && *at; at += *at == ':') {
        size_t length = strcspn(at, ":");
        found = length ? resolve_executable(str("%.*s/%s", (int)length, at, name)) : NULL;
        at += length;
    }
    return found;
}

/* Executes the program in a new process group, to die with its parent. Its standard output and
 * error go to `output`, and its input is /dev/null. */
static _Noreturn void exec_program(char *const *argv, int output)
{
    setpgid(0, 0);
    system_die_with_parent();
    if (dup2(output, STDOUT_FILENO) >= 0 && dup2(output, STDERR_FILENO) >= 0 &&
        dup2(open("/dev/null", O_RDONLY), STDIN_FILENO) >= 0) {
        system_close_fds_from(STDERR_FILENO + 1);
        execv(argv[0], argv);
        dprintf(STDERR_FILENO, "%s\n", strerror(errno));
    }
    _exit(127);
}

/* Returns true if the child has exited. Does not reap the child, so that no other process can reuse
 * the child's process group id. */
static bool has_exited(pid_t child)
{
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)child, &info, WEXITED | WNOHANG | WNOWAIT) != 0 || info.si_pid != 0;
}

/* Collects the child's output until it exits; returns false if `until_ns` comes first. It does not
 * wait for the end of the output, because a grandchild may keep the pipe open. */
static bool collect_output_until_exit(pid_t child, int pipe_end, uint64_t until_ns,
                                      struct text *output)
{
    struct pollfd readable = {.fd = pipe_end, .events = POLLIN};
    size_t room = OUTPUT_MAX;
    for (;;) {
        bool exited = has_exited(child);
        bool has_output = poll(&readable, 1, exited ? 0 : EXIT_POLL_MS) > 0;
        if (has_output) {
            char bytes[4096];
            ssize_t count = read(pipe_end, bytes, sizeof bytes);
            size_t kept = count > 0 ? min_u64((size_t)count, room) : 0;
            text_bytes(output, bytes, kept);
            room -= kept;
            if (count <= 0)
                readable.fd = -1;
        }
        if ((exited && !has_output) || wall_ns() >= until_ns)
            return exited;
    }
}

bool program_run_and_capture(char *const *argv, uint64_t limit_ns, struct text *output,
                             struct error *error)
{
    int ends[2], status = -1;
    if (pipe(ends) != 0)
        return refuse(error, "cannot run %s: %s", argv[0], strerror(errno));
    pid_t child = fork();
    if (child == 0)
        exec_program(argv, ends[1]);
    if (child < 0)
        refuse(error, "cannot run %s: %s", argv[0], strerror(errno));
    close(ends[1]);
    bool exited =
        child > 0 && collect_output_until_exit(child, ends[0], wall_ns() + limit_ns, output);
    close(ends[0]);
    if (child < 0)
        return false;
    /* Kill the child as well as its group, because it may not have created the group yet. */
    kill(child, SIGKILL);
    kill(-child, SIGKILL);
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        ;
    if (!exited)
        return refuse(error, "%s did not finish within %s: try running it manually", argv[0],
                      short_duration(limit_ns).text);
    const char *printed = text_of(output);
    return status == 0 ||
           refuse(error, "%s failed%s%.*s: try running it manually", argv[0],
                  *printed ? " with " : "", (int)min_u64(strcspn(printed, "\n"), 200), printed);
}

/* Parses a decimal number and advances `*at`. Returns false unless it has one to six digits. */
static bool parse_number(const char **at, uint32_t *number)
{
    size_t digits = strspn(*at, "0123456789");
    *number = (uint32_t)strtoul(*at, NULL, 10);
    *at += digits;
    return digits > 0 && digits <= 6;
}

struct version parse_version_after_label(const char *text, const char *label)
{
    struct version version = {0};
    const char *begin = strstr(text, label);
    if (!begin)
        return version;
    begin += strlen(label);
    const char *at = begin;
    if (!parse_number(&at, &version.major) || *at++ != '.' || !parse_number(&at, &version.minor))
        return (struct version){0};
    at += strspn(at, "0123456789abcdefghijklmnopqrstuvwxyz.+-");
    snprintf(version.text, sizeof version.text, "%.*s", (int)(at - begin), begin);
    return version;
}

bool program_identify(struct server *server, const char *given, const char *argument,
                      const char *label, struct error *error)
{
    const char *name = server->system->name, *path = program_find(name, given);
    if (!path || !make_path_absolute(server->path, sizeof server->path, path))
        return given ? refuse(error, "cannot run %s: give the path to %s or to its folder", given,
                              name)
                     : refuse(error, "%s is not in PATH: install it, or add its folder to PATH",
                              name);
    struct text output = {0};
    char *argv[] = {server->path, copy_text(argument), NULL};
    bool ran = program_run_and_capture(argv, VERSION_LIMIT_NS, &output, error);
    struct version version = parse_version_after_label(str_take(&output), label);
    snprintf(server->version, sizeof server->version, "%s", version.text);
    free(argv[1]);
    return ran && (version.text[0] ||
                   refuse(error, "%s %s did not print \"%s\" and a version number: check the path",
                          path, argument, label));
}

bool version_is_before(const struct server *server, uint32_t major, uint32_t minor)
{
    struct version version = parse_version_after_label(server->version, "");
    return version.major < major || (version.major == major && version.minor < minor);
}

bool program_write_file(const char *folder, const char *name, const char *content,
                        struct error *error)
{
    return directories_make(folder, error) &&
           file_write(str("%s/%s", folder, name), content, error);
}
