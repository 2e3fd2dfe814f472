#include "sim/study/compare/parameter.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/quantity.h"
#include "sim/scenario/bind_size.h"
#include "sim/scenario/settings.h"

/* A range without a step is divided into about this many steps. */
enum { USUAL_STEPS = 8 };
/* A relative tolerance, so that floating-point error does not drop a range's last value. */
#define ROUNDING_MARGIN 1e-9

/* Parses a plain number, a percentage or a time. The unit is AMOUNT_NONE for other text. */
static struct amount amount_read(const char *text, size_t size)
{
    struct amount amount = {AMOUNT_NONE, 0};
    size_t quotes = size >= 2 && *text == '"' && text[size - 1] == '"';
    bool time = false;
    const char *bare = str("%.*s", (int)(size - 2 * quotes), text + quotes);
    bool percent = is_percent(bare);
    if (percent)
        bare = str("%.*s", (int)strcspn(bare, " %"), bare);
    if (measure_parse(bare, &amount.number, &time))
        amount.unit = percent ? AMOUNT_PERCENT : time ? AMOUNT_TIME : AMOUNT_PLAIN;
    return amount;
}

bool parameter_add_value(struct parameter *parameter, const char *value)
{
    if (parameter->count == SIDES_MAX - 1)
        return false;
    parameter->settings[parameter->count++] = str("%s=%s", parameter->path, value);
    return true;
}

const char *parameter_value(const struct parameter *parameter, uint32_t index)
{
    must(index < parameter->count);
    return parameter->settings[index] + strlen(parameter->path) + 1;
}

struct amount parameter_amount(const struct parameter *parameter, uint32_t index)
{
    const char *value = parameter_value(parameter, index);
    return amount_read(value, strlen(value));
}

/* ---- ranges ---- */

struct range {
    struct amount from, to, step;
    bool has_step, multiplies;
    char suffix[16]; /* unit appended to each value except times, such as "%" or "KiB" */
};

/* Parses FROM, TO or STEP of a range "FROM..TO:STEP". A size or bandwidth is converted to the first
 * unit that the range uses: in "512KiB..2MiB", TO becomes 2048 KiB. */
static struct amount read_range_part(const char *text, size_t size, struct range *range)
{
    char part[40], one[sizeof range->suffix + 1];
    snprintf(part, sizeof part, "%.*s", (int)size, text);
    uint64_t (*bits)(const char *) =
        parse_size_in_bits(part) ? parse_size_in_bits : parse_bandwidth_in_bits;
    if (!bits(part))
        return amount_read(text, size);
    if (!*range->suffix)
        snprintf(range->suffix, sizeof range->suffix, "%.15s",
                 part + strspn(part, "0123456789.eE+- "));
    snprintf(one, sizeof one, "1%s", range->suffix);
    return (struct amount){bits == parse_size_in_bits ? AMOUNT_SIZE : AMOUNT_BANDWIDTH,
                           (double)bits(part) / (double)max_u64(bits(one), 1)};
}

/* Parses a range. Returns false if the text is an ordinary value, such as a path. */
static bool parse_range(const char *text, struct range *range)
{
    const char *dots = strstr(text, "..");
    if (!dots)
        return false;
    const char *to = dots + 2;
    const char *step = to + strcspn(to, ":");
    *range = (struct range){.has_step = *step == ':'};
    range->from = read_range_part(text, (size_t)(dots - text), range);
    range->to = read_range_part(to, (size_t)(step - to), range);
    if (range->to.unit == AMOUNT_PERCENT) {
        *range->suffix = '%';
        /* Read "10..30%" as starting at 10 %. Do not guess for "0.1..30%", where 0.1 could be a
         * fraction. */
        if (range->from.unit == AMOUNT_PLAIN && range->from.number >= 1 && range->to.number <= 100)
            range->from.unit = AMOUNT_PERCENT;
    }
    if (range->has_step) {
        range->multiplies = step[1] == 'x';
        step += 1 + range->multiplies;
        range->step = read_range_part(step, strlen(step), range);
    }
    return range->from.unit != AMOUNT_NONE;
}

/* Returns the step for a range that gives none: 1, 2 or 5 times a power of ten. Node and byte
 * counts cannot be fractional. So the step is at least 1 if the ends are whole plain numbers or
 * byte sizes, and the range goes above 1. */
static double default_step(const struct range *range)
{
    double least = (range->to.number - range->from.number) / USUAL_STEPS;
    double power = pow(10, floor(log10(least)));
    double digit = least / power - ROUNDING_MARGIN;
    double step = power * (digit > 5 ? 10 : digit > 2 ? 5 : digit > 1 ? 2 : 1);
    bool whole = (range->to.unit == AMOUNT_PLAIN || *range->suffix == 'B') &&
                 range->to.number > 1 && floor(range->from.number) == range->from.number &&
                 floor(range->to.number) == range->to.number;
    return whole ? fmax(step, 1) : step;
}

/* Returns an error message if the range is invalid, or NULL. */
static const char *range_error(const struct range *range)
{
    if (range->to.unit == AMOUNT_NONE ||
        (range->from.unit != range->to.unit && range->from.number != 0))
        return "both ends of a range need the same kind of unit, as in 100ms..2s or 0..30%";
    if (range->from.number < 0 || range->from.number >= range->to.number)
        return "a range must go from low to high and cannot be negative";
    if (range->multiplies)
        return range->step.unit == AMOUNT_PLAIN && range->step.number > 1 && range->from.number > 0
                   ? NULL
                   : "a factor must be above 1 and the range must start above 0, as in "
                     "1ms..64ms:x2";
    if (range->has_step && (range->step.unit != range->to.unit || range->step.number <= 0))
        return "a step must be above 0 and use the same kind of unit as the range, as in 0..30%:5%";
    return NULL;
}

static bool add_amount_as_value(struct parameter *parameter, struct amount amount,
                                const char *suffix)
{
    const char *value =
        amount.unit == AMOUNT_TIME
            ? str("%s", duration_write((uint64_t)(amount.number * NS_PER_MS + .5)).text)
            : str("%.10g%s", amount.number, suffix);
    return parameter_add_value(parameter, value);
}

/* Adds all values of a range to the parameter. If the range has no step, the values between its
 * ends are multiples of the default step. Returns false if there are too many values. */
static bool add_range(struct parameter *parameter, const struct range *range)
{
    double from = range->from.number;
    double to = range->to.number;
    double step = range->has_step ? range->step.number : default_step(range);
    double base = range->has_step ? from : floor(from / step + ROUNDING_MARGIN) * step;
    struct amount next = {range->to.unit, from};
    for (int i = 1;
         next.number <= to * (range->has_step ? 1 + ROUNDING_MARGIN : 1 - ROUNDING_MARGIN); i++) {
        if (!add_amount_as_value(parameter, next, range->suffix))
            return false;
        next.number = range->multiplies ? next.number * step : base + i * step;
    }
    return range->has_step || add_amount_as_value(parameter, range->to, range->suffix);
}

/* ---- lists ---- */

/* Returns the length of the text up to the first comma outside brackets and quotes. */
static size_t list_item_length(const char *text)
{
    int depth = 0;
    bool quoted = false;
    size_t at = 0;
    for (; text[at] && (quoted || depth > 0 || text[at] != ','); at++) {
        if (text[at] == '"')
            quoted = !quoted;
        else if (!quoted)
            depth += (text[at] == '[' || text[at] == '{') - (text[at] == ']' || text[at] == '}');
    }
    return at;
}

/* Returns false, with an error, if the values mix percentages and nonzero plain numbers. Such a mix
 * is ambiguous: in "0,0.5,1%", the 0.5 would mean 50%. */
static bool validate_percentages(const struct parameter *parameter, const char *text,
                                 struct error *error)
{
    const char *plain = NULL;
    bool has_percent = false;
    for (uint32_t i = parameter->count; i-- > 0;) {
        struct amount amount = parameter_amount(parameter, i);
        has_percent |= amount.unit == AMOUNT_PERCENT;
        if (amount.unit == AMOUNT_PLAIN && amount.number != 0)
            plain = parameter_value(parameter, i);
    }
    return !has_percent || !plain ||
           refuse(error,
                  "--matrix %.200s: %.40s is ambiguous among percentages; write %% after every "
                  "value or after none",
                  text, plain);
}

bool parameter_read(struct parameter *parameter, const char *text, struct error *error)
{
    size_t head = strcspn(text, "=");
    const char *value = text + head + 1;
    must(text[head] == '=');
    parameter->path = str("%.*s", (int)head, text);
    do {
        struct range range;
        size_t size = list_item_length(value);
        const char *item = str("%.*s", (int)size, value);
        bool is_range = parse_range(item, &range);
        if (is_range && range_error(&range))
            return refuse(error, "--matrix %.200s: %s", text, range_error(&range));
        if (!size ||
            !(is_range ? add_range(parameter, &range) : parameter_add_value(parameter, item)))
            return refuse(error,
                          "--matrix %.200s: expected values separated by commas, for at most %d "
                          "combinations",
                          text, SIDES_MAX - 1);
        value += size;
    } while (*value++ == ',');
    return validate_percentages(parameter, text, error);
}

/* ---- names for people; JSON and CSV keep the paths ---- */

/* Appends one part of a setting's path as words, such as "round trip" for "rtt". The parts
 * "cluster" and "raft" are dropped. */
static void add_readable_key(const char *key, size_t size, struct text *text)
{
    static const char *const names[][2] = {
        {"cluster", ""},       {"raft", ""},        {"pre_vote", "pre-vote"}, {"for", "duration"},
        {"at", "start"},       {"after", "delay"},  {"every", "interval"},    {"do", "action"},
        {"clients", "client"}, {"topics", "topic"}, {"rtt", "round trip"}};
    for (size_t i = 0; i < countof(names); i++)
        if (strlen(names[i][0]) == size && strncmp(key, names[i][0], size) == 0) {
            key = names[i][1];
            size = strlen(key);
        }
    text_add(text, "%s", text->count && size ? " " : "");
    for (size_t i = 0; i < size; i++)
        text_add(text, "%c", key[i] == '_' ? ' ' : key[i]);
}

/* Appends the fault's name if the path begins with an entry such as "timeline[0]". Returns the
 * rest of the path. */
static const char *add_fault_name(const char *path, const struct scenario *scenario,
                                  struct text *text)
{
    bool chaos = starts_with(path, "chaos[");
    char *end = NULL;
    if (!chaos && !starts_with(path, "timeline["))
        return path;
    uint64_t at = strtoull(strchr(path, '[') + 1, &end, 10);
    uint32_t alike = 0, number = 0;
    for (uint32_t i = 0; chaos && i < scenario->item_count; i++)
        at += !scenario->items[i].chaos;
    if (at >= scenario->item_count || *end != ']')
        return path;
    if (!end[1] || strcmp(end, "].do") == 0) { /* The action itself is what varies. */
        text_add(text, scenario->item_count > 1 ? "fault %u" : "fault", (uint32_t)at + 1);
        return end + 1;
    }
    for (uint32_t i = 0; i < scenario->item_count; i++) {
        alike += scenario->items[i].action == scenario->items[at].action;
        number = i == at ? alike : number;
    }
    text_add(text, alike > 1 ? "%s %u" : "%s", scenario->items[at].action->name, number);
    return end + 1;
}

static bool is_node_count(const struct parameter *parameter)
{
    return setting_has_key(parameter->path, "cluster.nodes") &&
           parameter_amount(parameter, 0).unit == AMOUNT_PLAIN;
}

/* Derives a readable title from the parameter's path. An etcd or Kafka setting, such as
 * request.timeout.ms, keeps the name that its users know. */
void parameter_set_title(struct parameter *parameter, const struct scenario *scenario)
{
    const char *path = parameter->path;
    struct text words = {0};
    if (is_node_count(parameter)) {
        text_add(&words, "cluster size");
    } else if (strchr(path, '[') || starts_with(path, "cluster.") ||
               starts_with(path, "network.") || starts_with(path, "disk.") ||
               starts_with(path, "elector.")) {
        for (path = add_fault_name(path, scenario, &words); *path; path += *path != 0) {
            size_t size = strcspn(path, ".[]");
            unsigned long position = strtoul(path, NULL, 10);
            if (path[size] != ']')
                add_readable_key(path, size, &words);
            else if (position)
                text_add(&words, " %lu", position + 1);
            path += size;
        }
    }
    const char *title = str_take(&words);
    parameter->title = str_escaped(*title ? title : parameter->path);
}

/* Returns true if this value of a parameter is "true" or "false". */
bool parameter_is_boolean(const char *value)
{
    return strcmp(value, "true") == 0 || strcmp(value, "false") == 0;
}

bool is_parameter_named_in_labels(const struct parameter *parameter)
{
    return parameter->of_files || is_node_count(parameter) ||
           parameter_is_boolean(parameter_value(parameter, 0));
}

/* Returns true if the list holds two ascending amounts with the same unit. */
static bool is_interval(const char *list)
{
    size_t size = strcspn(++list, ",]");
    if (list[size] != ',')
        return false;
    const char *second = list + size + 1 + strspn(list + size + 1, " ");
    struct amount low = amount_read(list, size), high = amount_read(second, strcspn(second, "]"));
    return low.unit != AMOUNT_NONE && low.unit == high.unit && low.number <= high.number;
}

const char *parameter_plain_value_text(const char *value)
{
    if (parameter_is_boolean(value))
        return *value == 't' ? "on" : "off";
    struct text plain = {0};
    bool quoted = false, interval = false;
    for (const char *at = value; strchr("[{\"", *value) && *at; at++) {
        if (*at == '"')
            quoted = !quoted;
        else if (quoted || !strchr("[]{}:, ", *at))
            text_bytes(&plain, at, 1);
        else if (*at == ',')
            text_add(&plain, interval ? "-" : at[-1] == ']' || at[-1] == '}' ? "; " : ", ");
        else if (*at == ':')
            text_add(&plain, " ");
        else if (*at != ' ')
            interval = *at == '[' && is_interval(at);
    }
    return plain.count ? str_take(&plain) : value;
}

const char *parameter_label_text(const struct parameter *parameter, const char *value)
{
    const char *nodes = strcmp(value, "1") == 0 ? "node" : "nodes";
    return JOIN(" ", parameter_is_boolean(value) ? parameter->title : "",
                str_escaped(parameter_plain_value_text(value)),
                is_node_count(parameter) ? nodes : IF(parameter->in_ms, "ms"));
}

const char *parameter_setting_text(const struct parameter *parameter, const char *value)
{
    bool label_suffices =
        parameter->of_files || parameter_is_boolean(value) || is_node_count(parameter);
    return JOIN(" = ", label_suffices ? "" : parameter->title,
                parameter_label_text(parameter, value));
}
