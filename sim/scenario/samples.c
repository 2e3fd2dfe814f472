#include "sim/scenario/samples.h"

#include <math.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/input.h"
#include "sim/base/quantity.h"
#include "sim/config/syntax/outline.h"
#include "sim/scenario/measurement.h"
#include "sim/scenario/sample_ping.h"
#include "sim/scenario/sample_table.h"

enum {
    FILE_SIZE_MAX = 16 << 20,
    /* Limits the size of a scenario with its samples. Results files and baselines store the
     * scenario as JSON, which must stay below the parser's limit (SCAN_SIZE_MAX). */
    EMBEDDED_SIZE_MAX = 15 << 20
};

/* ---- reading ---- */

/* Parses comma-separated durations into distribution->samples. Modifies `text`. */
static bool parse_sample_list(struct reader *reader, const cJSON *value, char *text,
                              struct distribution *distribution)
{
    size_t room = 0;
    uint32_t number = 0;
    struct error error;
    for (char *next = text; next;) {
        char *begin = next, *end = strchr(begin, ',');
        next = end ? end + 1 : NULL;
        if (end)
            *end = '\0';
        begin[strcspn(begin, "\r")] = '\0';
        number++;
        if (*begin == '\0' || *begin == '#')
            continue;
        if (distribution->count == SAMPLES_MAX)
            return refuse_value(reader, value, "expected at most %d samples", SAMPLES_MAX);
        distribution->samples = make_room(distribution->samples, &room, distribution->count + 1,
                                          sizeof *distribution->samples);
        if (!duration_read(begin, &distribution->samples[distribution->count++], &error))
            return refuse_value(reader, value, "sample %u: %s", number, error.text);
    }
    return true;
}

/* Returns the value of the scenario's key, such as "rtt", that a distribution is part of. */
static const cJSON *outside_mixtures(const struct json *json, const cJSON *distribution)
{
    while (distribution != json->root &&
           (!distribution->string || strcmp(distribution->string, "mixture") == 0))
        distribution = json_parent(json, distribution);
    return distribution;
}

/* Reads the optional "column" and "unit" keys next to "empirical". Also finds which scenario key,
 * such as "rtt", the distribution is for. */
static bool read_column_and_unit(struct reader *reader, const cJSON *distribution,
                                 struct sample_file *file)
{
    static const char *const keys[] = {"empirical", "column", "unit"};
    for (const cJSON *member = distribution->child; member; member = member->next) {
        struct suggestion suggestion = {.word = member->string};
        bool known = false;
        for (size_t i = 0; i < countof(keys); i++) {
            known |= strcmp(keys[i], member->string) == 0;
            suggest_try(&suggestion, keys[i]);
        }
        if (!known)
            return refuse_key(reader, member,
                              "only \"column\" and \"unit\" may stand beside \"empirical\"%s",
                              suggest_hint(&suggestion).text);
    }
    const cJSON *column = json_member(distribution, "column"),
                *unit = json_member(distribution, "unit");
    distribution = outside_mixtures(reader->json, distribution);
    file->wanted.key = distribution->string ? distribution->string : "delay";
    file->wanted.subject = is_one_of("rtt latency", distribution->string) ? SAMPLES_OF_NETWORK
                           : is_one_of("fsync", distribution->string)     ? SAMPLES_OF_DISK
                                                                          : SAMPLES_OF_ANYTHING;
    file->wanted.column = cJSON_GetStringValue(column);
    if (unit && cJSON_IsString(unit))
        file->wanted.unit_ns = sample_unit(unit->valuestring, strlen(unit->valuestring));
    if (unit && !file->wanted.unit_ns)
        return refuse_got(reader, unit, "\"ns\", \"us\", \"ms\" or \"s\"");
    return !column || file->wanted.column || bind_positive(reader, column, &file->wanted.position);
}

/* Parses ping output or a table into `file`. Overwrites the newlines of `text` with NULs. */
static bool parse_sample_file(const char *name, char *text, struct sample_file *file)
{
    file->name = name;
    file->text = text;
    file->end = text + strlen(text);
    for (char *at = text; (at = strchr(at, '\n')) != NULL;)
        *at++ = '\0';
    return (sample_file_is_ping_output(file) ? sample_ping_read(file) : sample_table_read(file)) &&
           (file->count > 0 || refuse(&file->error, "%.100s: expected at least one sample", name));
}

/* Reads a sample file or pipe. Refuses devices, which would give different samples each time. A
 * file that --set names is looked for in the working directory first, then beside the scenario. */
static bool load_sample_file(struct reader *reader, const cJSON *value,
                             struct distribution *distribution, struct sample_file *file)
{
    struct stat status;
    struct text text = {0};
    if (!read_column_and_unit(reader, json_parent(reader->json, value), file))
        return false;
    char *given = path_given(reader->json, value),
         *beside = path_beside(reader->json->file, value->valuestring);
    const char *path = stat(given, &status) != 0 && stat(beside, &status) == 0 ? beside : given;
    bool ok = stat(path, &status) == 0 && (S_ISREG(status.st_mode) || S_ISFIFO(status.st_mode));
    if (!ok)
        refuse(&file->error, "cannot read the samples, because there is no file %s",
               text_shown(path).text);
    ok = ok && input_read(path, FILE_SIZE_MAX, &text, &file->error) &&
         parse_sample_file(path, text.data, file);
    distribution->samples = file->samples;
    distribution->count = file->count;
    text_close(&text);
    deallocate(given);
    deallocate(beside);
    return ok || refuse_value(reader, value, "%s", file->error.text);
}

bool bind_samples(struct reader *reader, const cJSON *value, struct distribution *distribution)
{
    if (cJSON_IsString(value) && *value->valuestring)
        return load_sample_file(reader, value, distribution, &(struct sample_file){0});
    const cJSON *samples = cJSON_IsObject(value) ? json_member(value, "samples") : NULL;
    if (!samples || !cJSON_IsString(samples) || value->child->next)
        return refuse_got(reader, value, "a file of durations");
    char *text = copy_text(samples->valuestring);
    bool ok = parse_sample_list(reader, samples, text, distribution);
    deallocate(text);
    return ok;
}

/* ---- embedding ---- */

/* Gives the links that ping measured its loss, unless they have their own. A ping fails if either
 * of its two packets is lost. Returns a clause that says what is simulated. */
static const char *add_measured_loss(struct json *json, const cJSON *distribution,
                                     const struct sample_file *file)
{
    if (!file->lost || file->wanted.subject != SAMPLES_OF_NETWORK)
        return "";
    cJSON *links = json_parent(json, outside_mixtures(json, distribution));
    if (json_member(links, "loss"))
        return ", but the scenario's \"loss\" is used";
    double loss = 1 - sqrt((double)file->count / (double)(file->count + file->lost));
    json_add(json, links, "loss", cJSON_CreateRaw(str("%.6f", loss)), distribution);
    return str(", so the loss is %.2g %% each way", 100 * loss);
}

/* Returns warnings about skipped or doubtful samples. */
static const char *sample_warnings(const struct sample_file *file, const char *loss)
{
    return SENTENCES(
        IF(file->empty, "Skipped %s.", str_counted(file->empty, "empty cell")),
        IF(file->duplicates, "Skipped %s.", str_counted(file->duplicates, "duplicate")),
        IF(file->lost, "ping lost %s out of %s%s.", str_counted(file->lost, "packet"),
           str_count(file->lost + file->count), loss),
        IF(file->bounds, "Used the upper bound for %s such as \"time<1ms\".",
           str_counted(file->bounds, "time")),
        IF(file->is_cut, "Skipped the last line, which is cut off."),
        IF(file->warmups, "They include ioping's warm-up request."),
        IF(file->reads, "ioping measured reads; use its -W option to measure writes."),
        IF(file->is_summary,
           "Each row counts as one sample, but the table seems to hold percentiles, "
           "counts or several metrics."),
        IF(file->subject && file->wanted.subject && file->subject != file->wanted.subject,
           "They seem to measure the %s, which does not fit \"%s\".",
           file->subject == SAMPLES_OF_DISK ? "disk" : "network", file->wanted.key),
        IF(file->round_trips && strcmp(file->wanted.key, "latency") == 0,
           "%s measures round trips, but \"latency\" is one-way, so use \"rtt\" instead.",
           *file->column_name ? "The column" : "ping"));
}

/* Replaces a sample file's name in the scenario with its samples, and returns the bytes added. The
 * samples are sorted and written in one notation, so that the file's order, units and comments do
 * not affect the scenario's hash. */
static size_t embed_sample_file(struct json *json, cJSON *distribution, const cJSON *name)
{
    struct error ignored;
    struct distribution read = {.kind = DISTRIBUTION_EMPIRICAL};
    struct text text = {0};
    struct sample_file file = {0};
    if (load_sample_file(&(struct reader){.json = json, .error = &ignored}, name, &read, &file) &&
        distribution_prepare(&read, &ignored)) {
        for (size_t i = 0; i < read.count; i++)
            text_add(&text, "%s%s", i ? "," : "", duration_write(read.samples[i]).text);
        struct json_mark mark = json->marks[name->valueint];
        cJSON *value = cJSON_CreateObject();
        cJSON_AddStringToObject(value, "samples", text_of(&text));
        measurement_attach_source(
            value, name->valuestring, file.column_name,
            sample_warnings(&file, add_measured_loss(json, distribution, &file)));
        cJSON_ReplaceItemInObjectCaseSensitive(distribution, "empirical", value);
        json_adopt(json, value, &mark);
        cJSON_DeleteItemFromObjectCaseSensitive(distribution, "column");
        cJSON_DeleteItemFromObjectCaseSensitive(distribution, "unit");
    }
    size_t size = text.count;
    text_close(&text);
    distribution_close(&read);
    return size;
}

/* Replaces each sample file's name inside the JSON `value` with that file's samples. `*size` tracks
 * the scenario's size in bytes. */
static bool embed_sample_files_below(struct json *json, cJSON *value, size_t *size,
                                     struct error *error)
{
    const cJSON *file = cJSON_IsObject(value) ? json_member(value, "empirical") : NULL;
    if (file && cJSON_IsString(file)) {
        *size += embed_sample_file(json, value, file);
        return *size <= EMBEDDED_SIZE_MAX ||
               refuse_value(
                   &(struct reader){.json = json, .error = error}, value,
                   "the scenario and its samples exceed %d MiB; use fewer samples, or a histogram",
                   EMBEDDED_SIZE_MAX >> 20);
    }
    for (cJSON *child = value->child; child; child = child->next)
        if (!embed_sample_files_below(json, child, size, error))
            return false;
    return true;
}

bool samples_embed(struct json *json, struct error *error)
{
    size_t size = json->size;
    return embed_sample_files_below(json, json->root, &size, error);
}
