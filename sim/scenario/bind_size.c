#include "sim/scenario/bind_size.h"

#include <string.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

#define MILLION UINT64_C(1000000)

struct unit_row {
    const char *name;
    uint64_t bits;
};

/* Lower-case "m" and "g" mean mega and giga, as in tc(8). */
static const struct unit_row prefixes[] = {
    {"Ki", 1 << 10}, {"Mi", 1 << 20},       {"Gi", 1 << 30}, {"k", 1000},           {"K", 1000},
    {"M", MILLION},  {"G", 1000 * MILLION}, {"m", MILLION},  {"g", 1000 * MILLION}, {"", 1},
};
static const struct unit_row sizes[] = {{"B", 8}, {NULL, 0}};
static const struct unit_row rates[] = {
    {"bit/s", 1}, {"bit", 1}, {"bps", 1}, {"B/s", 8}, {NULL, 0}};

/* Converts text such as "64KiB" to bits, using one of `units`. Returns 0 if the text is invalid or
 * the value is too large. */
static uint64_t parse_bits(const char *text, const struct unit_row *units)
{
    const char *rest = NULL;
    struct decimal number;
    uint64_t millionths = 0, product = 0;
    if (!text || !decimal_parse(text, &rest, &number) ||
        !decimal_units(&number, MILLION, &millionths))
        return 0;
    rest += strspn(rest, " ");
    const struct unit_row *prefix = prefixes;
    while (strncmp(rest, prefix->name, strlen(prefix->name)) != 0)
        prefix++;
    while (units->name && strcmp(rest + strlen(prefix->name), units->name) != 0)
        units++;
    return __builtin_mul_overflow(millionths, prefix->bits * units->bits, &product)
               ? 0
               : product / MILLION;
}

uint64_t parse_size_in_bits(const char *text)
{
    return parse_bits(text, sizes);
}

/* Parses a bandwidth such as "100Mbit/s", and returns bits per second. Returns 0 for invalid
 * text. */
uint64_t parse_bandwidth_in_bits(const char *text)
{
    return parse_bits(text, rates);
}

/* Parses a JSON size such as "64KiB", and stores it in `member` as bytes. The maximum is 1 GiB. */
bool bind_size(struct reader *reader, const cJSON *value, void *member)
{
    uint64_t bytes = parse_size_in_bits(cJSON_GetStringValue(value)) / 8;
    *(uint64_t *)member = bytes;
    return (bytes > 0 && bytes <= 1 << 30) ||
           refuse_got(reader, value, "a size from 1B to 1GiB, such as \"64KiB\" or \"1.5MB\"");
}

/* Parses a snapshot's size, and stores it in `member` as bytes. The maximum is 128 GiB. */
bool bind_snapshot_size(struct reader *reader, const cJSON *value, void *member)
{
    uint64_t bytes = parse_size_in_bits(cJSON_GetStringValue(value)) / 8;
    *(uint64_t *)member = bytes;
    return (bytes > 0 && bytes <= UINT64_C(1) << 37) ||
           refuse_got(reader, value, "a size from 1B to 128GiB, such as \"100MB\" or \"2GiB\"");
}

/* Parses a command's size, and stores it in `member` as bytes. Also updates the scenario's largest
 * command size. */
bool bind_command_size(struct reader *reader, const cJSON *value, void *member)
{
    uint64_t *largest = &reader->scenario->command_bytes_max;
    if (!bind_size(reader, value, member))
        return false;
    *largest = max_u64(*largest, *(uint64_t *)member);
    return true;
}

/* Parses a JSON bandwidth such as "100Mbit/s", and stores it in `member` as bits per second. Also
 * notes that the scenario limits bandwidth. */
bool bind_bandwidth(struct reader *reader, const cJSON *value, void *member)
{
    uint64_t bits = parse_bandwidth_in_bits(cJSON_GetStringValue(value));
    *(uint64_t *)member = bits;
    reader->scenario->any_bandwidth = true;
    return (bits >= 1000 && bits <= MILLION * MILLION) ||
           refuse_got(
               reader, value,
               "a bandwidth from 1kbit/s to 1000Gbit/s, such as \"100Mbit/s\" or \"12MB/s\"");
}
