#include "sim/scenario/samples.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/base/quantity.h"

enum {
    SAMPLES_MAX = 1000000,
    FILE_SIZE_MAX = 16 << 20,
    /* Stores and baselines hold the scenario as JSON, which must stay within SCAN_SIZE_MAX. */
    EMBEDDED_SIZE_MAX = 15 << 20
};

/* ---- reading ---- */

/* Splits `text` at each `separator`, in place. */
static bool take_samples(struct reader *reader, const cJSON *value, char *text, char separator,
                         struct distribution *law)
{
    size_t room = 0;
    uint32_t number = 0;
    struct error error;
    for (char *next = text; next;) {
        char *begin = next, *end = strchr(begin, separator);
        next = end ? end + 1 : NULL;
        if (end)
            *end = '\0';
        begin[strcspn(begin, "\r")] = '\0';
        number++;
        if (*begin == '\0' || *begin == '#')
            continue;
        if (law->count == SAMPLES_MAX)
            return refuse_value(reader, value, "expected at most %d samples", SAMPLES_MAX);
        law->samples = make_room(law->samples, &room, law->count + 1, sizeof *law->samples);
        if (!duration_read(begin, &law->samples[law->count++], &error))
            return refuse_value(reader, value,
                                separator == '\n' ? "line %u of the file: %s" : "sample %u: %s",
                                number, error.text);
    }
    return true;
}

/* Only a regular file: a pipe or a device would give other samples the next time. */
static bool read_file(struct reader *reader, const cJSON *value, struct distribution *law)
{
    struct stat status;
    struct text text = {0};
    struct error error;
    char *path = path_beside(reader->json->file, value->valuestring);
    bool ok = stat(path, &status) == 0 && S_ISREG(status.st_mode);
    if (!ok)
        refuse_value(reader, value, "expected a file of durations; there is no file %s",
                     text_shown(path).text);
    else if (!(ok = input_read(path, FILE_SIZE_MAX, &text, &error)))
        refuse_value(reader, value, "%s", error.text);
    else if (text.count && memchr(text.data, '\0', text.count))
        ok =
            refuse_value(reader, value, "expected a file of durations, got bytes that are no text");
    if (ok && text.count)
        ok = take_samples(reader, value, text.data, '\n', law);
    text_close(&text);
    free(path);
    return ok;
}

bool bind_samples(struct reader *reader, const cJSON *value, struct distribution *law)
{
    if (cJSON_IsString(value) && *value->valuestring)
        return read_file(reader, value, law);
    const cJSON *samples = cJSON_IsObject(value) ? json_member(value, "samples") : NULL;
    if (!samples || !cJSON_IsString(samples) || value->child->next)
        return refuse_got(reader, value, "a file of durations");
    char *text = copy_text(samples->valuestring);
    bool ok = take_samples(reader, samples, text, ',', law);
    free(text);
    return ok;
}

/* ---- embedding ---- */

/* Sorted and in one notation: the order, units and comments of a file change no run, so they
 * change no digest. Returns the bytes that were added. */
static size_t embed(struct json *json, cJSON *law)
{
    struct error ignored;
    struct distribution read = {.kind = DISTRIBUTION_EMPIRICAL};
    struct text text = {0};
    if (bind_samples(&(struct reader){json, NULL, &ignored}, law->child, &read) &&
        distribution_prepare(&read, &ignored)) {
        for (size_t i = 0; i < read.count; i++)
            text_add(&text, "%s%s", i ? "," : "", duration_write(read.samples[i]).text);
        struct json_mark mark = json->marks[law->child->valueint];
        cJSON *value = cJSON_CreateObject();
        cJSON_AddStringToObject(value, "samples", text_of(&text));
        cJSON_ReplaceItemInObjectCaseSensitive(law, "empirical", value);
        json_adopt(json, value, &mark);
    }
    size_t size = text.count;
    text_close(&text);
    distribution_close(&read);
    return size;
}

/* `size`: bytes of the scenario so far. */
static bool embed_below(struct json *json, cJSON *value, size_t *size, struct error *error)
{
    const cJSON *file = cJSON_IsObject(value) ? json_member(value, "empirical") : NULL;
    if (file && cJSON_IsString(file) && !value->child->next) {
        *size += embed(json, value);
        return *size <= EMBEDDED_SIZE_MAX ||
               refuse_value(&(struct reader){json, NULL, error}, value,
                            "the scenario and its samples together are above %d MiB: use fewer "
                            "samples, or a histogram",
                            EMBEDDED_SIZE_MAX >> 20);
    }
    for (cJSON *child = value->child; child; child = child->next)
        if (!embed_below(json, child, size, error))
            return false;
    return true;
}

bool samples_embed(struct json *json, struct error *error)
{
    size_t size = json->size;
    return embed_below(json, json->root, &size, error);
}
