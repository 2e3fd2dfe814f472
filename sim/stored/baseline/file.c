/* Finds out what kind of file a baseline is, and passes it to that format's reader. */
#include "sim/stored/baseline/file.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/decode.h"
#include "sim/base/file.h"
#include "sim/base/input.h"
#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/stored/baseline/parts.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define CONFLICT_MARKER "<<<<<<<"
#define SPACES " \t\r\n"

enum { FILE_SIZE_MAX = 1 << 30, START_SIZE = 256, FIRST_JSON_FORMAT = 3 };

/* Stops soon after `limit` bytes. */
static bool read_bytes(struct baseline_source *source, size_t limit)
{
    struct text *bytes = &source->bytes;
    text_clear(bytes);
    if (!input_read_bytes(source->path, limit, bytes, source->error))
        return false;
    if (starts_with(text_of(bytes), BYTE_ORDER_MARK)) {
        bytes->count -= strlen(BYTE_ORDER_MARK);
        memmove(bytes->data, bytes->data + strlen(BYTE_ORDER_MARK), bytes->count + 1);
    }
    return true;
}

/* Returns the number after FORMAT_PREFIX, or 0 for another text. */
static unsigned long format_number(const char *text)
{
    return text && starts_with(text, FORMAT_PREFIX)
               ? strtoul(text + strlen(FORMAT_PREFIX), NULL, 10)
               : 0;
}

/* Searches text that is not valid JSON for the key "format". */
static unsigned long format_of_damaged_json(const char *text)
{
    static const char key[] = "\"format\"";
    unsigned long format = 0;
    for (const char *at = strstr(text, key); at && !format; at = strstr(at + 1, key)) {
        const char *value = at + strlen(key);
        value += strspn(value, SPACES ":");
        format = *value == '"' ? format_number(value + 1) : 0;
    }
    return format;
}

static bool may_be_json(const char *text)
{
    return text[strspn(text, SPACES)] == '{' || starts_with(text, CONFLICT_MARKER);
}

/* Returns 0 if the text is not a baseline. */
static unsigned long format_of(const char *text)
{
    if (!may_be_json(text))
        return format_number(text);
    cJSON *root = cJSON_Parse(text);
    unsigned long format = root ? format_number(cJSON_GetStringValue(json_member(root, "format")))
                                : format_of_damaged_json(text);
    cJSON_Delete(root);
    return format;
}

bool baseline_file_exists(const char *path)
{
    struct error ignored;
    struct baseline_source source = {.path = path, .error = &ignored};
    bool read = path_is_regular(path) && read_bytes(&source, START_SIZE) &&
                (!may_be_json(text_of(&source.bytes)) || read_bytes(&source, FILE_SIZE_MAX));
    bool exists = read && format_of(text_of(&source.bytes)) > 0;
    text_close(&source.bytes);
    return exists;
}

bool baseline_check_not_pointer(const char *path, struct error *error)
{
    return !path_is_regular(path) || !file_starts_with(path, "version https://git-lfs.") ||
           refuse(error,
                  "%.300s is a Git LFS pointer, not a baseline; fetch the file with `git lfs pull`",
                  path);
}

static bool check_no_conflict(const struct baseline_source *source)
{
    const char *text = text_of(&source->bytes);
    const char *marker =
        starts_with(text, CONFLICT_MARKER) ? text : strstr(text, "\n" CONFLICT_MARKER);
    return !marker ||
           refuse(source->error,
                  "%.200s:%u:1: the baseline has a merge conflict; keep one side's whole file, or "
                  "save it again",
                  source->path, scan_spot(text, (size_t)(marker + 1 - text)).line);
}

/* Up to format 4, faults excused slow replies, availability included the cold start, and other
 * rules decided whether an outage needed a repair. */
static void migrate_format_4(struct baseline *baseline)
{
    baseline->has_old_figures = true;
    baseline->redefined_outcomes |= HARM_BIT(clients_unserved) | HARM_BIT(client_outage) |
                                    HARM_BIT(requests_failed) | HARM_BIT(backlog) |
                                    HARM_BIT(not_survived);
}

static bool read_any_format(struct baseline *baseline, struct baseline_source *source)
{
    const char *text = text_of(&source->bytes);
    unsigned long format = source->format = format_of(text);
    if (!check_no_conflict(source))
        return false;
    if (is_utf16(text, source->bytes.count))
        return refuse(source->error, "%.300s is UTF-16; convert it to UTF-8", source->path);
    if (format > FORMAT_TODAY)
        return refuse(source->error,
                      "%.200s: the baseline has format %lu, but raftsim " RAFTSIM_VERSION
                      " reads only formats up to %d; upgrade raftsim",
                      source->path, format, FORMAT_TODAY);
    if (!format)
        return refuse(source->error, "%.300s is %s", source->path,
                      source->bytes.count ? "not a raftsim baseline" : "empty");
    bool is_read = format >= FIRST_JSON_FORMAT || may_be_json(text)
                       ? read_json_baseline(baseline, source)
                       : read_binary_baseline(baseline, source, format);
    if (is_read && format <= 4)
        migrate_format_4(baseline);
    return is_read;
}

bool baseline_open(struct baseline *baseline, const char *path, struct error *error)
{
    *baseline = (struct baseline){0};
    if (stat(path, &(struct stat){0}) != 0 && errno == ENOENT)
        return refuse(error, "the baseline %s does not exist; create it with raftsim baseline save",
                      path);
    struct baseline_source source = {.path = path, .error = error};
    bool read = baseline_check_not_pointer(path, error) && read_bytes(&source, FILE_SIZE_MAX) &&
                read_any_format(baseline, &source);
    text_close(&source.bytes);
    return read;
}
