#include "sim/live/servers/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/file.h"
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

/* Writes the absolute path of `file` to `path`. Returns false unless `file` is an executable
 * file. */
static bool resolve_executable(char *path, size_t size, const char *file)
{
    struct stat status;
    return stat(file, &status) == 0 && S_ISREG(status.st_mode) && access(file, X_OK) == 0 &&
           make_path_absolute(path, size, file);
}

static bool find_in_folder(char *path, size_t size, const char *folder, size_t length,
                           const char *name)
{
    char file[PATH_SIZE];
    return length > 0 && length < sizeof file &&
           (size_t)snprintf(file, sizeof file, "%.*s/%s", (int)length, folder, name) <
               sizeof file &&
           resolve_executable(path, size, file);
}

bool program_find(char *path, size_t size, const char *name, const char *given, struct error *error)
{
    if (given)
        return resolve_executable(path, size, given) ||
               find_in_folder(path, size, given, strlen(given), name) ||
               refuse(error, "cannot run %s: give the path to %s or to its folder", given, name);
    for (const char *at = getenv("PATH"); at && *at; at += *at == ':') {
        size_t length = strcspn(at, ":");
        if (find_in_folder(path, size, at, length, name))
            return true;
        at += length;
    }
    return refuse(error, "%s is not in PATH: install it, or add its folder to PATH", name);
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

void arguments_add(struct arguments *arguments, const char *format, ...)
{
    struct text word = {0};
    va_list values;
    va_start(values, format);
    text_add_list(&word, format, values);
    va_end(values);
    arguments->items = make_room(arguments->items, &arguments->room, arguments->count + 2,
                                 sizeof *arguments->items);
    arguments->items[arguments->count++] = copy_text(text_of(&word));
    arguments->items[arguments->count] = NULL;
    text_close(&word);
}

void arguments_close(struct arguments *arguments)
{
    for (size_t i = 0; i < arguments->count; i++)
        free(arguments->items[i]);
    free(arguments->items);
    *arguments = (struct arguments){0};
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

bool program_query_version(char *path, const char *argument, const char *label,
                           struct version *version, struct error *error)
{
    struct text output = {0};
    char *argv[] = {path, copy_text(argument), NULL};
    bool ran = program_run_and_capture(argv, VERSION_LIMIT_NS, &output, error);
    *version = parse_version_after_label(text_of(&output), label);
    text_close(&output);
    free(argv[1]);
    return ran && (version->text[0] ||
                   refuse(error, "%s %s did not print \"%s\" and a version number: check the path",
                          path, argument, label));
}

bool version_is_before(const struct version *version, uint32_t major, uint32_t minor)
{
    return version->major < major || (version->major == major && version->minor < minor);
}

bool program_write_file(const char *folder, const char *name, const char *content,
                        struct error *error)
{
    struct text path = {0};
    struct file_out file = {0};
    text_add(&path, "%s/%s", folder, name);
    bool opened = directories_make(folder, error) && file_out_open(&file, text_of(&path), error);
    text_close(&path);
    if (opened)
        fputs(content, file.stream);
    return opened && file_out_keep(&file, error);
}
