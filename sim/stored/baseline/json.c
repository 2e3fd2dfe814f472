/* Reads and writes the formats from 3 on, which are one JSON object.
 *
 * A formatter may sort the keys and respell the numbers of the scenario, which changes its digest
 * and even its meaning. So "values" packs the scenario's exact text: a line with the layout, a line
 * with that text, and then the runs. The readable keys are copies, and must agree with it. */
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/base64.h"
#include "sim/base/file.h"
#include "sim/base/object.h"
#include "sim/show/json/tree.h"
#include "sim/stored/baseline/file.h"
#include "sim/stored/baseline/parts.h"

/* ---- the readable copies ---- */

static cJSON *metric_to_json(const struct baseline *baseline, const char *metric, bool is_brief)
{
    cJSON *object = cJSON_CreateObject();
    for (enum figure_id figure = 0; figure < FIGURES; figure++) {
        double value = baseline_figure(baseline, metric, figure);
        if (figure == FIGURE_P50 || figure == FIGURE_P99 || !(is_brief || isnan(value)))
            ADD_KEYS(object, KEY(figure_name(figure), isinf(value) ? tree_of_text("never ended")
                                                                   : tree_of_number(value)));
    }
    return object;
}

/* Up to format 4, "results" had only p50 and p99 of the gated metrics. */
static cJSON *figures_to_json(const struct baseline *baseline, unsigned long format)
{
    cJSON *results = cJSON_CreateObject(), *harms = cJSON_CreateObject();
    bool is_brief = format <= 4;
    for (uint32_t i = 0; i < (is_brief ? baseline->gated_count : baseline->kept_count); i++) {
        const char *metric = is_brief ? baseline->gated[i] : baseline->kept[i];
        if (!json_member(results, metric))
            ADD_KEYS(results, KEY(metric, metric_to_json(baseline, metric, is_brief)));
    }
    for (uint32_t outcome = 0; outcome < OUTCOME_COUNT; outcome++) {
        uint64_t runs = baseline_runs_with(baseline, outcome);
        ADD_KEYS(harms, KEY_IF(runs, outcome_name(outcome), runs));
    }
    return OBJECT(KEY("seeds", str("%" PRIu64 "..%" PRIu64, baseline->first, baseline->last)),
                  KEY("results", results), KEY("harms", harms));
}

/* ---- writing ---- */

static void add_line(struct bytes *bytes, const char *line)
{
    bytes_add(bytes, line, strlen(line));
    bytes_add(bytes, "\n", 1);
}

static cJSON *values_to_json(const struct baseline *baseline)
{
    struct bytes plain = {0};
    struct text digits = {0};
    cJSON *layout = layout_to_json(baseline);
    char *line = json_text(layout);
    add_line(&plain, line);
    add_line(&plain, baseline->text);
    pack_runs(&plain, baseline);
    struct bytes packed = compress_bytes(plain);
    base64_encode(&digits, packed.data, packed.size);
    cJSON *keys = OBJECT(KEY("size", plain.size), KEY("values", text_of(&digits)));
    text_close(&digits);
    free(packed.data);
    free(plain.data);
    free(line);
    cJSON_Delete(layout);
    return keys;
}

/* Gives each key of an object its own line, so that a diff shows which of them changed. */
static void add_value(struct text *file, const cJSON *value)
{
    if (!cJSON_IsObject(value) || !value->child) {
        char *line = json_text(value);
        text_add(file, "%s", line);
        free(line);
        return;
    }
    struct text lines = {0};
    tree_write_plan(value, &lines);
    for (size_t i = 0; i + 1 < lines.count; i++) { /* all but the last line break */
        text_bytes(file, &lines.data[i], 1);
        if (lines.data[i] == '\n')
            text_add(file, "  ");
    }
    text_close(&lines);
}

bool baseline_file_write(const struct baseline *baseline, const char *path, struct error *error)
{
    struct json scenario;
    bool is_json = json_open(&scenario, path, baseline->text, strlen(baseline->text), error);
    must(is_json);
    cJSON *root = OBJECT(
        KEY("format", str(FORMAT_PREFIX "%d", FORMAT_TODAY)), KEY("raftsim", baseline->program),
        KEYS_OF(figures_to_json(baseline, FORMAT_TODAY)),
        KEY("stability", cJSON_Duplicate(baseline->stability, true)),
        KEY("scenario", cJSON_Duplicate(scenario.root, true)),
        KEY("defaults", cJSON_Duplicate(baseline->defaults, true)),
        KEY("guards", cJSON_Duplicate(baseline->guards, true)),
        KEY("digest", tree_of_hash(baseline->plan)),
        KEY("trace_hash", tree_of_hash(baseline->trace_hash)), KEYS_OF(values_to_json(baseline)));
    struct text file = {0};
    text_add(&file, "{\n");
    for (const cJSON *member = root->child; member; member = member->next) {
        text_add(&file, "  \"%s\": ", member->string);
        add_value(&file, member);
        text_add(&file, "%s", member->next ? ",\n" : "\n}\n");
    }
    bool written = file_write(path, text_of(&file), error);
    text_close(&file);
    cJSON_Delete(root);
    json_close(&scenario);
    return written;
}

/* ---- reading ---- */

static bool refuse_key(const struct baseline_source *source, const char *key, const char *problem)
{
    struct json json;
    struct place place = {0};
    if (json_open(&json, source->path, source->bytes.data, source->bytes.count,
                  &(struct error){0}) &&
        json_member(json.root, key))
        json_place(&json, json_member(json.root, key), true, &place);
    json_close(&json);
    return refuse_damaged(source, IF(place.line, ":%u:%u", place.line, place.column),
                          str("\"%s\" %s", key, problem));
}

static bool refuse_syntax(const struct baseline_source *source)
{
    struct scan scan;
    bool is_located = source->bytes.count <= SCAN_SIZE_MAX;
    if (!is_located)
        return refuse_damaged(source, "", "invalid JSON");
    is_located = !scan_open(&scan, source->bytes.data, source->bytes.count);
    refuse_damaged(source, IF(is_located, ":%u:%u", scan.wrong.line, scan.wrong.column),
                   JOIN(": ", "invalid JSON", IF(is_located, "%s", scan.why)));
    scan_close(&scan);
    return false;
}

/* Ends the line at the start of `rest`, and moves past it. Returns NULL if there is none. */
static const char *take_line(struct bytes *rest)
{
    unsigned char *line = rest->data, *end = line ? memchr(line, '\n', rest->size) : NULL;
    if (!end)
        return NULL;
    *end = '\0';
    *rest = (struct bytes){.data = end + 1, .size = rest->size - (size_t)(end + 1 - line)};
    return (const char *)line;
}

static bool read_values(struct baseline *baseline, const char *digits, size_t size)
{
    struct bytes packed = {0}, plain = {0};
    if (digits && base64_decode(&packed, digits))
        plain = uncompress_bytes(packed, size);
    struct bytes rest = plain;
    const char *line = take_line(&rest), *scenario = take_line(&rest);
    cJSON *layout = line ? cJSON_Parse(line) : NULL;
    struct outcome_bits bits = {.with_amounts = true};
    bool read =
        scenario && !read_layout(baseline, &bits, layout) && unpack_runs(baseline, &bits, rest);
    if (read)
        baseline->text = copy_text(scenario);
    cJSON_Delete(layout);
    free(plain.data);
    free(packed.data);
    return read;
}

/* Ignores the order of keys and the spelling of numbers and strings. */
static bool check_copies(const struct baseline *baseline, const struct baseline_source *source,
                         const cJSON *root)
{
    cJSON *copies = ADD_KEYS(figures_to_json(baseline, source->format),
                             KEY("scenario", cJSON_CreateRaw(baseline->text)));
    bool agree = true;
    for (const cJSON *copy = copies->child; copy && agree; copy = copy->next) {
        char *text = json_text(copy);
        cJSON *wanted = cJSON_Parse(text);
        agree = cJSON_Compare(wanted, json_member(root, copy->string), true) ||
                refuse_key(source, copy->string,
                           "does not match the saved runs, so it was edited or merged");
        cJSON_Delete(wanted);
        free(text);
    }
    cJSON_Delete(copies);
    return agree;
}

static bool read_object(struct baseline *baseline, const struct baseline_source *source,
                        const cJSON *root)
{
    size_t size;
    const char *invalid = read_origin(baseline, root, "digest");
    if (!cJSON_IsObject(json_member(root, "defaults")))
        invalid = "defaults";
    if (invalid || !read_size(json_member(root, "size"), &size))
        return refuse_key(source, invalid ? invalid : "size", "is missing or invalid");
    baseline->defaults = cJSON_Duplicate(json_member(root, "defaults"), true);
    baseline->stability = cJSON_Duplicate(json_member(root, "stability"), true);
    if (!read_values(baseline, cJSON_GetStringValue(json_member(root, "values")), size))
        return refuse_key(source, "values", "cannot be unpacked");
    return check_copies(baseline, source, root);
}

bool read_json_baseline(struct baseline *baseline, const struct baseline_source *source)
{
    /* Many seeds exceed the size that json_open accepts, so that only locates errors. */
    const struct text *bytes = &source->bytes;
    cJSON *root =
        strlen(bytes->data) == bytes->count ? cJSON_ParseWithOpts(bytes->data, NULL, true) : NULL;
    bool read = root ? read_object(baseline, source, root) : refuse_syntax(source);
    cJSON_Delete(root);
    return read;
}
