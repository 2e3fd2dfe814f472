#define _XOPEN_SOURCE 700 /* for nftw */
#include "sim/base/file.h"

#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/base/text.h"

static bool failed(struct error *error, const char *path)
{
    return refuse(error, "cannot write %.300s: %s", path, strerror(errno));
}

/* The descriptor of this process that a link such as /dev/stdout or /dev/fd/3 leads to, or -1.
 * Opening its file again would lose its offset, and replacing it would lose what is printed. */
static int descriptor_behind(const char *path)
{
    enum { DESCRIPTORS = 256 };
    struct stat link, target, held;
    if (lstat(path, &link) != 0 || !S_ISLNK(link.st_mode) || stat(path, &target) != 0)
        return -1;
    for (int descriptor = STDOUT_FILENO; descriptor < DESCRIPTORS; descriptor++)
        if (fstat(descriptor, &held) == 0 && held.st_dev == target.st_dev &&
            held.st_ino == target.st_ino && (fcntl(descriptor, F_GETFL) & O_ACCMODE) != O_RDONLY)
            return descriptor;
    return -1;
}

/* Where the symbolic links at `path` end; that file need not exist. The caller frees it. NULL, with
 * errno set: the links form a loop. */
static char *follow_links(const char *path)
{
    enum { LINKS_MAX = 40 };
    char target[PATH_MAX];
    for (int links = 0; links < LINKS_MAX; links++) {
        ssize_t size = readlink(path, target, sizeof target);
        if (size <= 0)
            return copy_text(path);
        int folder = target[0] == '/' ? 0 : (int)(path_basename(path) - path);
        path = str("%.*s%.*s", folder, path, (int)size, target);
    }
    errno = ELOOP;
    return NULL;
}

/* One left behind by a process of the same number that was killed is in nobody's use. */
static int create(const char *path)
{
    const int flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC;
    int descriptor = open(path, flags, 0666);
    if (descriptor >= 0 || errno != EEXIST)
        return descriptor;
    unlink(path);
    return open(path, flags, 0666);
}

static void forget(struct file_out *file)
{
    deallocate(file->path);
    deallocate(file->place);
    deallocate(file->beside);
    *file = (struct file_out){0};
}

/* A device or a pipe is written in place. A new file gets the permissions of the one it replaces.
 */
static int open_descriptor(struct file_out *file)
{
    struct stat old;
    int held = descriptor_behind(file->path);
    if (held >= 0)
        return fcntl(held, F_DUPFD_CLOEXEC, 0);
    bool exists = stat(file->path, &old) == 0;
    if (exists && !S_ISREG(old.st_mode))
        return open(file->path, O_WRONLY | O_CLOEXEC | O_NOCTTY);
    file->place = follow_links(file->path);
    if (!file->place)
        return -1;
    file->beside = copy_text(str("%s.part-%ld", file->place, (long)getpid()));
    int descriptor = create(file->beside);
    if (descriptor >= 0 && exists)
        fchmod(descriptor, old.st_mode & 0777);
    return descriptor;
}

bool file_out_open(struct file_out *file, const char *path, struct error *error)
{
    *file = (struct file_out){.path = copy_text(path)};
    fflush(stdout); /* the file may be the standard output: keep the order */
    int descriptor = open_descriptor(file);
    file->stream = descriptor >= 0 ? fdopen(descriptor, "w") : NULL;
    if (file->stream)
        return true;
    failed(error, path);
    forget(file);
    return false;
}

static bool finish(struct file_out *file)
{
    bool written = fflush(file->stream) == 0 && !ferror(file->stream);
    if (file->beside)
        written = written && fsync(fileno(file->stream)) == 0;
    int reason = errno;
    bool closed = fclose(file->stream) == 0;
    if (!written)
        errno = reason;
    return written && closed && (!file->beside || rename(file->beside, file->place) == 0);
}

bool file_out_keep(struct file_out *file, struct error *error)
{
    must(file->stream != NULL);
    bool kept = finish(file);
    if (!kept) {
        failed(error, file->path);
        if (file->beside)
            unlink(file->beside);
    }
    forget(file);
    return kept;
}

bool file_write(const char *path, const char *text, struct error *error)
{
    struct file_out file = {0};
    if (!file_out_open(&file, path, error))
        return false;
    fputs(text, file.stream);
    return file_out_keep(&file, error);
}

bool write_all(int to, const void *data, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t count = write(to, (const char *)data + done, size - done);
        if (count < 0 && errno != EINTR)
            return false;
        done += count > 0 ? (size_t)count : 0;
    }
    return true;
}

void file_out_drop(struct file_out *file)
{
    if (!file->stream)
        return;
    fclose(file->stream);
    if (file->beside)
        unlink(file->beside);
    forget(file);
}

char *file_text(const char *path)
{
    FILE *stream = fopen(path, "r");
    if (!stream)
        return NULL;
    struct text text = {0};
    char block[4096];
    size_t count;
    while ((count = fread(block, 1, sizeof block, stream)) > 0)
        text_bytes(&text, block, count);
    bool whole = !ferror(stream);
    fclose(stream);
    if (whole)
        return text.data ? text.data : copy_text("");
    text_close(&text);
    return NULL;
}

bool directories_make(const char *path, struct error *error)
{
    for (int end = 1; path[end - 1]; end++)
        if ((path[end] == '/' || !path[end]) && mkdir(str("%.*s", end, path), 0777) != 0 &&
            errno != EEXIST)
            return refuse(error, "cannot create the directory %.300s: %s", path, strerror(errno));
    return true;
}

bool file_starts_with(const char *path, const char *start)
{
    FILE *file = fopen(path, "r");
    if (!file)
        return false;
    while (*start && fgetc(file) == (unsigned char)*start)
        start++;
    fclose(file);
    return *start == '\0';
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void)status, (void)kind, (void)walk;
    return remove(path);
}

bool directory_remove(const char *path)
{
    return !nftw(path, remove_entry, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT) || errno == ENOENT;
}

mode_t file_mode(const char *path)
{
    struct stat file;
    return lstat(path, &file) == 0 ? file.st_mode : 0;
}
