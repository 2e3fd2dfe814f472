#include "sim/logs/unpack.h"

#include <dlfcn.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>
/* The build defines one of these two macros if libarchive is installed. */
#if defined RAFTSIM_ARCHIVE_LOADED || defined RAFTSIM_ARCHIVE_LINKED
#include <archive.h>
#include <archive_entry.h>
#endif

#include "sim/base/text.h"

enum { CHUNK = 1 << 16 };

enum packing_kind { GZIP, ZSTD, XZ, BZIP2, ZIP, TAR };

struct packing {
    const char *name, *magic;
    size_t offset;
    enum packing_kind kind;
    bool has_files;
};

/* Returns the archive or compression format whose magic bytes are in the stream's head, or NULL. */
static const struct packing *detect_archive_format(const struct log_stream *stream)
{
    static const struct packing packings[] = {
        {"gzip", "\x1f\x8b", 0, GZIP, false},
        {"zstd", "\x28\xb5\x2f\xfd", 0, ZSTD, false},
        {"zstd", "\x50\x2a\x4d\x18", 0, ZSTD, false}, /* pzstd */
        {"xz", "\3757zXZ", 0, XZ, false},
        {"bzip2", "1AY&SY", 4, BZIP2, false},
        {"zip", "PK\3\4", 0, ZIP, true},
        {"tar", "ustar", 257, TAR, true},
    };
    for (const struct packing *one = packings; one < packings + countof(packings); one++) {
        size_t size = strlen(one->magic), end = one->offset + size;
        /* Tar's magic, "ustar" at offset 257, also occurs in ordinary words. So for tar, also
         * require a zero byte, which a tar header has and text does not. */
        if (stream->head_size >= end && memcmp(stream->head + one->offset, one->magic, size) == 0 &&
            (one->offset < 257 || memchr(stream->head, 0, stream->head_size)))
            return one;
    }
    return NULL;
}

bool is_archive_or_compressed(const struct log_stream *stream)
{
    return detect_archive_format(stream) != NULL;
}

struct unpacking {
    struct log_stream *packed;
    const struct packing *packing;
    bool (*take)(void *context, struct log_stream *inner);
    void *context;
    char chunk[CHUNK];
};

/* Returns a stream for the unpacked contents of `packed`. The caller must set its `fill`. */
static struct log_stream inner_stream_of(struct log_stream *packed, void *state)
{
    return (struct log_stream){
        .name = packed->name, .changed_s = packed->changed_s, .outer = packed, .state = state};
}

/* ---- gzip ---- */

struct gzip {
    z_stream z;
    char *chunk;
    bool between; /* a gzip member has ended; another may follow */
};

static size_t fill_from_gzip(struct log_stream *stream, char *bytes, size_t room)
{
    struct gzip *gzip = stream->state;
    z_stream *z = &gzip->z;
    const uInt wanted = (uInt)min_u64(room, 1 << 20);
    z->next_out = (Bytef *)bytes;
    z->avail_out = wanted;
    while (z->avail_out == wanted) {
        if (z->avail_in == 0) {
            z->next_in = (Bytef *)gzip->chunk;
            z->avail_in = (uInt)stream_read(stream->outer, gzip->chunk, CHUNK);
        }
        if (gzip->between && (z->avail_in == 0 || *z->next_in != 0x1f))
            break; /* ignore trailing padding, as the gzip tool does */
        int status = inflate(z, Z_NO_FLUSH);
        gzip->between = status == Z_STREAM_END;
        if (gzip->between) {
            inflateReset(z);
        } else if (status != Z_OK) {
            refuse(&stream->problem, "damaged or truncated gzip file (%s)",
                   z->msg ? z->msg : "unexpected end of file");
            break;
        }
    }
    return wanted - z->avail_out;
}

/* Passes a stream of the decompressed data to unpacking->take. Returns false if zlib cannot start;
 * damaged data is reported through that stream instead. */
static bool unpack_gzip(struct unpacking *unpacking, struct error *why)
{
    enum { GZIP_HEADER = 16 };
    struct gzip gzip = {.chunk = unpacking->chunk};
    if (inflateInit2(&gzip.z, MAX_WBITS + GZIP_HEADER) != Z_OK)
        return refuse(why, "out of memory");
    struct log_stream inner = inner_stream_of(unpacking->packed, &gzip);
    inner.fill = fill_from_gzip;
    unpacking->take(unpacking->context, &inner);
    inflateEnd(&gzip.z);
    return true;
}

/* ---- libarchive ---- */

#ifdef ARCHIVE_VERSION_NUMBER

#define FUNCTIONS(X)                                                                               \
    X(read_new)                                                                                    \
    X(read_support_filter_zstd)                                                                    \
    X(read_support_filter_xz)                                                                      \
    X(read_support_filter_bzip2)                                                                   \
    X(read_support_format_zip_streamable)                                                          \
    X(read_support_format_tar)                                                                     \
    X(read_support_format_raw)                                                                     \
    X(read_open)                                                                                   \
    X(read_next_header)                                                                            \
    X(read_data)                                                                                   \
    X(read_free)                                                                                   \
    X(error_string)                                                                                \
    X(entry_pathname)                                                                              \
    X(entry_filetype)                                                                              \
    X(entry_mtime)

struct library {
#define X(name) __typeof__(archive_##name) *(name);
    FUNCTIONS(X)
#undef X
    struct archive *archive;
    const char *format;
};

#ifdef RAFTSIM_ARCHIVE_LINKED

static bool load_libarchive(struct library *library)
{
#define X(name) library->name = archive_##name;
    FUNCTIONS(X)
#undef X
    return true;
}

#else

/* Looks up `name` with dlsym, and stores it in the function pointer that `function` points to.
 * Returns false if it is missing. */
static bool find_function(void *handle, const char *name, void *function)
{
    void *address = dlsym(handle, name);
    memcpy(function, &address, sizeof address);
    return address != NULL;
}

/* Loads libarchive at run time. It is never unloaded, so that the next archive can reuse it. */
static bool load_libarchive(struct library *library)
{
    void *handle = dlopen("libarchive.so.13", RTLD_LAZY | RTLD_LOCAL);
    bool found = handle != NULL;
#define X(name) found = found && find_function(handle, "archive_" #name, (void *)&library->name);
    FUNCTIONS(X)
#undef X
    return found;
}

#endif

static int enable_format(const struct library *library, enum packing_kind kind)
{
    int (*const support[])(struct archive *) = {
        [ZSTD] = library->read_support_filter_zstd,
        [XZ] = library->read_support_filter_xz,
        [BZIP2] = library->read_support_filter_bzip2,
        [ZIP] = library->read_support_format_zip_streamable,
        [TAR] = library->read_support_format_tar,
    };
    must(kind != GZIP);
    return support[kind](library->archive);
}

static la_ssize_t read_for_libarchive(struct archive *archive, void *context, const void **bytes)
{
    struct unpacking *unpacking = context;
    (void)archive;
    *bytes = unpacking->chunk;
    size_t count = stream_read(unpacking->packed, unpacking->chunk, CHUNK);
    return count == 0 && *unpacking->packed->problem.text ? -1 : (la_ssize_t)count;
}

/* Describes libarchive's latest error in `why`, and returns false. */
static bool report_libarchive_error(const struct library *library, struct error *why)
{
    const char *message = library->error_string(library->archive);
    if (message && (strstr(message, "assphrase") || strstr(message, "ncrypt")))
        return refuse(why, "this %s file is encrypted: unpack it", library->format);
    if (message && (strstr(message, "memory") || strstr(message, "nsupported")))
        return refuse(why, "libarchive cannot read this kind of %s file (%.100s): unpack it",
                      library->format, message);
    return refuse(why, "damaged or truncated %s file (%.100s)", library->format,
                  message ? message : "unexpected end of file");
}

static size_t fill_from_libarchive(struct log_stream *stream, char *bytes, size_t room)
{
    const struct library *library = stream->state;
    la_ssize_t count = library->read_data(library->archive, bytes, room);
    if (count < 0)
        report_libarchive_error(library, &stream->problem);
    return count < 0 ? 0 : (size_t)count;
}

/* Reads the next file's header and path. This switches to a UTF-8 locale for the call, because
 * libarchive drops file names that it cannot convert to the current locale. */
static int read_next_header_utf8(const struct library *library, struct archive_entry **entry,
                                 const char **path)
{
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    locale_t before = utf8 ? uselocale(utf8) : (locale_t)0;
    int status = library->read_next_header(library->archive, entry);
    *path = status == ARCHIVE_OK || status == ARCHIVE_WARN ? library->entry_pathname(*entry) : NULL;
    if (utf8) {
        uselocale(before);
        freelocale(utf8);
    }
    return status;
}

/* Passes each regular file in the archive, or the contents of a compressed file, to
 * unpacking->take, until that returns false. Returns false if a header cannot be read. */
static bool visit_archive_files(struct unpacking *unpacking, struct library *library,
                                struct error *why)
{
    struct text name = {0};
    struct archive_entry *entry;
    const char *path;
    int status;
    bool more = true;
    for (size_t count = 1;
         more && (status = read_next_header_utf8(library, &entry, &path)) != ARCHIVE_EOF; count++) {
        if (status != ARCHIVE_OK && status != ARCHIVE_WARN) {
            text_close(&name);
            return report_libarchive_error(library, why);
        }
        struct log_stream inner = inner_stream_of(unpacking->packed, library);
        inner.fill = fill_from_libarchive;
        if (unpacking->packing->has_files) {
            if (library->entry_filetype(entry) != AE_IFREG)
                continue;
            text_clear(&name);
            if (path)
                text_add(&name, "%s/%.1000s", inner.name, path + (strncmp(path, "./", 2) ? 0 : 2));
            else
                text_add(&name, "%s/file-%zu", inner.name, count);
            inner.name = text_of(&name);
            if (library->entry_mtime(entry) > 0)
                inner.changed_s = (uint64_t)library->entry_mtime(entry);
        }
        more = unpacking->take(unpacking->context, &inner) && unpacking->packing->has_files;
    }
    text_close(&name);
    return true;
}

static bool unpack_with_libarchive(struct unpacking *unpacking, struct error *why)
{
    const struct packing *packing = unpacking->packing;
    struct library library = {.format = packing->name};
    if (!load_libarchive(&library))
        return refuse(why, "%s files need libarchive: install libarchive13, or unpack the file",
                      packing->name);
    library.archive = library.read_new();
    must(library.archive != NULL);
    if (!packing->has_files)
        library.read_support_format_raw(library.archive);
    bool read;
    /* ARCHIVE_WARN means that libarchive would run an external program, so refuse it too. */
    if (enable_format(&library, packing->kind) != ARCHIVE_OK)
        read = refuse(why, "this libarchive cannot read %s: unpack the file", packing->name);
    else if (library.read_open(library.archive, unpacking, NULL, read_for_libarchive, NULL) !=
             ARCHIVE_OK)
        read = report_libarchive_error(&library, why);
    else
        read = visit_archive_files(unpacking, &library, why);
    library.read_free(library.archive);
    return read;
}

#else

static bool unpack_with_libarchive(struct unpacking *unpacking, struct error *why)
{
    return refuse(why,
                  "%s files need libarchive: install libarchive-dev and build raftsim again, or "
                  "unpack the file",
                  unpacking->packing->name);
}

#endif

bool archive_unpack(struct log_stream *packed,
                    bool (*take)(void *context, struct log_stream *inner), void *context,
                    struct error *why)
{
    struct unpacking *unpacking = allocate(1, sizeof *unpacking);
    unpacking->packed = packed;
    unpacking->packing = detect_archive_format(packed);
    unpacking->take = take;
    unpacking->context = context;
    must(unpacking->packing != NULL);
    bool read =
        (unpacking->packing->kind == GZIP ? unpack_gzip : unpack_with_libarchive)(unpacking, why);
    if (!read && *packed->problem.text)
        *why = packed->problem;
    free(unpacking);
    return read;
}
