#include "sim/config/syntax/buckets.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "raft/chance.h"
#include "sim/base/json.h"
#include "sim/base/quantity.h"

#define BLANKS " \t\n"
#define SECONDS_MAX 9e9 /* since 1970; any more would not fit 63 bits as nanoseconds */

struct source {
    const char *file;
    struct bucket_samples *samples;
    struct error *error;
};

static void free_sample_strings(struct bucket_sample *sample)
{
    free(sample->name);
    free(sample->bound);
    free(sample->count);
}

/* Frees all samples: histogram buckets, counters and gauges. */
void buckets_close(struct bucket_samples *samples)
{
    for (size_t i = 0; i < samples->count; i++)
        free_sample_strings(&samples->items[i]);
    for (size_t i = 0; i < samples->plain_count; i++)
        free_sample_strings(&samples->plain[i]);
    free(samples->items);
    free(samples->plain);
    *samples = (struct bucket_samples){0};
}

/* Stores "le" as the sample's bound and "__name__" as its name. Any other label is hashed into
 * `series`; etcd's "To" also sets `to_peer`. */
static void set_label(struct bucket_sample *sample, const char *key, const char *value)
{
    if (strcmp(key, "le") == 0) {
        free(sample->bound);
        sample->bound = copy_text(value);
    } else if (strcmp(key, "__name__") == 0) {
        free(sample->name);
        sample->name = copy_text(value);
    } else {
        sample->series += chance_mix(name_hash(key) ^ chance_mix(name_hash(value)));
        sample->to_peer |= strcmp(key, "To") == 0;
    }
}

/* Adds the sample, and takes ownership of its strings. A sample with a bound is a histogram bucket,
 * whose name loses "_bucket". Any other goes to samples->plain. */
static void add_sample(struct bucket_samples *samples, struct bucket_sample sample)
{
    static const char ending[] = "_bucket";
    if (!sample.name)
        sample.name = copy_text("");
    if (!sample.bound) {
        samples->plain = make_room(samples->plain, &samples->plain_room, samples->plain_count + 1,
                                   sizeof sample);
        samples->plain[samples->plain_count++] = sample;
        return;
    }
    size_t size = strlen(sample.name);
    if (size > strlen(ending) && strcmp(sample.name + size - strlen(ending), ending) == 0)
        sample.name[size - strlen(ending)] = '\0';
    samples->items = make_room(samples->items, &samples->room, samples->count + 1, sizeof sample);
    samples->items[samples->count++] = sample;
}

/* Refuses a range query. Its points may be counters, rates or overlapping increases, so there is no
 * one correct way to sum them. */
static bool refuse_range_query(const struct source *source)
{
    return refuse(source->error,
                  "%.200s: this is the result of a range query; use an instant query, such as "
                  "increase(NAME_bucket[1d])",
                  source->file);
}

/* ---- text ---- */

static const char *skip_chars(const char *at, const char *characters)
{
    return at + strspn(at, characters);
}

static bool is_word_character(char character)
{
    return isalnum((unsigned char)character) || character == '_' || character == ':';
}

/* Reads a word, or a quoted string that ends on the same line. Returns false if there is
 * neither. */
static bool read_token(const char **at, struct text *token)
{
    const char *begin = skip_chars(*at, " \t"), *end = begin;
    bool quoted = *begin == '"';
    if (quoted)
        for (end = ++begin; !strchr("\"\n", *end); end++)
            end += *end == '\\' && end[1];
    while (!quoted && is_word_character(*end))
        end++;
    text_clear(token);
    text_bytes(token, begin, (size_t)(end - begin));
    *at = skip_chars(end + (quoted && *end == '"'), " \t");
    return quoted ? *end == '"' : end > begin;
}

/* Reads the labels after a '{'. Prometheus 3 may put the metric's name among them, in quotes.
 * Returns false if they do not end at a '}'. */
static bool read_labels(const char **at, struct bucket_sample *sample)
{
    struct text key = {0}, value = {0};
    for (; read_token(at, &key); *at = skip_chars(*at, ", ")) {
        if (**at != '=') {
            set_label(sample, "__name__", text_of(&key));
            continue;
        }
        ++*at;
        if (read_token(at, &value))
            set_label(sample, text_of(&key), text_of(&value));
    }
    text_close(&key);
    text_close(&value);
    return **at == '}';
}

static char *copy_substring(const char *at, size_t size)
{
    return memcpy(allocate(size + 1, 1), at, size);
}

/* Parses the timestamp that follows a sample's value and returns it in nanoseconds, or 0 if there
 * is none. The input may be promtool's `@[SECONDS]`, milliseconds (Prometheus's format) or seconds
 * (OpenMetrics). */
static uint64_t parse_timestamp_ns(const char *at)
{
    struct decimal number;
    if (!decimal_parse(skip_chars(at, " \t@["), &at, &number) || number.negative)
        return 0;
    uint64_t seconds = number.whole < (uint64_t)SECONDS_MAX ? number.whole : number.whole / 1000;
    return seconds < (uint64_t)SECONDS_MAX ? seconds * NS_PER_S : 0;
}

/* Reads a header such as `Date: Sat, 26 Dec 2026 12:50:13 GMT`, which `curl -i` saves. Adds the
 * date as a sample named SAMPLE_DATE, and ignores any other line. */
static void read_date_header(const struct source *source, const char *line)
{
    if (strncmp(line, "Date:", strlen("Date:")) != 0 &&
        strncmp(line, "date:", strlen("date:")) != 0)
        return;
    const char *date = line + strlen("Date:");
    add_sample(source->samples,
               (struct bucket_sample){.name = copy_text(SAMPLE_DATE),
                                      .count = copy_substring(date, strcspn(date, "\n"))});
}

/* Parses lines of the forms `NAME{..} 812`, `{..} => 812 @[TIME]` and `NAME 812`. A bucket's count
 * may also be on the next line. */
static bool parse_text_samples(const struct source *source, const char *at)
{
    for (; *(at = skip_chars(at, BLANKS)); at += strcspn(at, "\n")) {
        const char *end = at + strcspn(at, "{#\n"), *name = end;
        bool labelled = *end == '{';
        read_date_header(source, at);
        if (!labelled)
            for (name = end = at; is_word_character(*end);)
                end++;
        while (name > at && is_word_character(name[-1]))
            name--;
        struct bucket_sample sample = {.name = copy_substring(name, (size_t)(end - name))};
        at = end + labelled;
        if (labelled ? !read_labels(&at, &sample) : name == end || end[-1] == ':') {
            free_sample_strings(&sample);
            continue;
        }
        at = skip_chars(at + labelled, sample.bound ? BLANKS ",=>" : " \t=>");
        sample.count = copy_substring(at, strcspn(at, BLANKS));
        sample.at_ns = parse_timestamp_ns(at + strcspn(at, BLANKS));
        add_sample(source->samples, sample);
        const char *next = skip_chars(at + strcspn(at, "\n"), BLANKS);
        if (sample.bound && isdigit((unsigned char)*next) && next[strcspn(next, "@{\n")] == '@')
            return refuse_range_query(source);
    }
    return true;
}

/* ---- JSON ---- */

/* Parses one series, such as {"metric": {"le": "0.001"}, "value": [TIME, "812"]}. */
static bool parse_series(const struct source *source, const cJSON *series, const cJSON *labels)
{
    if (json_member(series, "histogram") || json_member(series, "histograms"))
        return refuse(source->error, "%.200s: expected buckets with \"le\", got a native histogram",
                      source->file);
    if (json_member(series, "values"))
        return !cJSON_IsString(json_member(labels, "le")) || refuse_range_query(source);
    double at = cJSON_GetNumberValue(cJSON_GetArrayItem(json_member(series, "value"), 0));
    const char *count = cJSON_GetStringValue(cJSON_GetArrayItem(json_member(series, "value"), 1));
    struct bucket_sample sample = {.count = copy_text(count ? count : ""),
                                   .at_ns =
                                       at > 0 && at < SECONDS_MAX ? (uint64_t)at * NS_PER_S : 0};
    for (const cJSON *label = labels->child; label; label = label->next)
        if (cJSON_IsString(label))
            set_label(&sample, label->string, label->valuestring);
    add_sample(source->samples, sample);
    return true;
}

/* Parses a whole API response, or a part that jq or promtool extracted from one. */
static bool parse_response(const struct source *source, const cJSON *value)
{
    const char *why = cJSON_GetStringValue(json_member(value, "error"));
    const cJSON *labels = json_member(value, "metric");
    if (why && *why)
        return refuse(source->error, "%.200s: Prometheus returned an error: %s", source->file,
                      text_shown(why).text);
    if (cJSON_IsObject(labels))
        return parse_series(source, value, labels);
    for (const cJSON *child = value->child; child; child = child->next)
        if (!parse_response(source, child))
            return false;
    return true;
}

static bool parse_responses(const struct source *source, const char *at)
{
    bool ok = true;
    for (const char *end = at + strlen(at); ok && *(at = skip_chars(at, BLANKS ","));) {
        cJSON *answer = cJSON_ParseWithLengthOpts(at, (size_t)(end - at), &at, false);
        ok = answer
                 ? parse_response(source, answer)
                 : refuse(source->error, "%.200s: the JSON is damaged or truncated", source->file);
        cJSON_Delete(answer);
    }
    return ok;
}

/* Returns the start of the JSON, which may follow HTTP headers, or NULL if there is none. */
static const char *find_json(const char *at)
{
    for (; *(at = skip_chars(at, BLANKS)); at += strcspn(at, "\n")) {
        const char *brace = *at == '[' ? skip_chars(at + 1, BLANKS) : at;
        if (*brace != '{')
            continue;
        const char *key = skip_chars(brace + 1, BLANKS);
        bool json = *key == '"' && strchr(key + 1, '"') &&
                    *skip_chars(strchr(key + 1, '"') + 1, BLANKS) == ':';
        return json ? at : NULL;
    }
    return NULL;
}

bool buckets_parse(const char *file, const char *text, struct bucket_samples *samples,
                   struct error *error)
{
    const struct source source = {file, samples, error};
    const char *json = find_json(text);
    return json ? parse_responses(&source, json) : parse_text_samples(&source, text);
}
