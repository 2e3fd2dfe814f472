#include "sim/base/quantity.h"

#include <string.h>

#include "raft/chance.h"
#include "sim/base/str.h"
#include "sim/base/suggest.h"

enum { DIGITS_MAX = 160, EXPONENT_MAX = 400 };

/* The digits of a number and where its point stands among them. */
struct digits {
    uint32_t count;
    int32_t point;
    uint8_t items[DIGITS_MAX];
};

static bool take_digits(const char **text, struct digits *digits)
{
    if (!is_digit(**text))
        return false;
    for (; is_digit(**text); ++*text) {
        if (digits->count == DIGITS_MAX)
            return false;
        digits->items[digits->count++] = (uint8_t)(**text - '0');
    }
    return true;
}

/* An exponent beyond EXPONENT_MAX is as good as that one: both are out of every range. */
static bool take_exponent(const char **text, int32_t *exponent)
{
    const char *at = *text + 1;
    bool negative = *at == '-';
    at += *at == '-' || *at == '+';
    if (!is_digit(*at))
        return false;
    for (; is_digit(*at); at++)
        if (*exponent < EXPONENT_MAX)
            *exponent = *exponent * 10 + (*at - '0');
    *exponent = negative ? -*exponent : *exponent;
    *text = at;
    return true;
}

static uint8_t digit_at(const struct digits *digits, int32_t position)
{
    bool within = position >= 0 && position < (int32_t)digits->count;
    return within ? digits->items[position] : 0;
}

static bool split_at_point(const struct digits *digits, struct decimal *decimal)
{
    for (int32_t i = 0; i < digits->point; i++) {
        uint8_t digit = digit_at(digits, i);
        if (decimal->whole > (UINT64_MAX - digit) / 10)
            return false;
        decimal->whole = decimal->whole * 10 + digit;
    }
    int32_t last = (int32_t)digits->count;
    while (last > digits->point && digit_at(digits, last - 1) == 0)
        last--;
    if (last - digits->point > DECIMAL_PLACES_MAX)
        return false;
    for (int32_t i = digits->point; i < last; i++)
        decimal->places[decimal->count++] = digit_at(digits, i);
    return true;
}

bool decimal_parse(const char *text, const char **end, struct decimal *decimal)
{
    struct digits digits = {0};
    int32_t exponent = 0;
    *decimal = (struct decimal){.negative = *text == '-'};
    text += *text == '-';
    if (*text == '0' && is_digit(text[1]))
        return false;
    if (!take_digits(&text, &digits))
        return false;
    digits.point = (int32_t)digits.count;
    if (*text == '.' && (text++, !take_digits(&text, &digits)))
        return false;
    if ((*text == 'e' || *text == 'E') && !take_exponent(&text, &exponent))
        return false;
    digits.point += exponent;
    *end = text;
    return split_at_point(&digits, decimal);
}

bool whole_parse(const char *text, int64_t *whole)
{
    const char *end;
    struct decimal decimal;
    if (strpbrk(text, ".eE") || !decimal_parse(text, &end, &decimal) || *end)
        return false;
    if (decimal.whole > WHOLE_MAX)
        return false;
    *whole = decimal.negative ? -(int64_t)decimal.whole : (int64_t)decimal.whole;
    return true;
}

bool decimal_units(const struct decimal *decimal, uint64_t unit, uint64_t *units)
{
    uint32_t place = 0;
    if (decimal->negative || decimal->whole >= INT64_MAX / unit)
        return false;
    *units = decimal->whole * unit;
    for (; place < decimal->count && unit > 1; place++) {
        unit /= 10;
        *units += decimal->places[place] * unit;
    }
    *units += place < decimal->count && decimal->places[place] >= 5;
    return true;
}

/* The places doubled; the digit that is carried out to the left of the point. */
static uint64_t double_places(struct decimal *decimal)
{
    uint8_t carry = 0;
    for (uint32_t i = decimal->count; i-- > 0;) {
        uint8_t twice = (uint8_t)(decimal->places[i] * 2 + carry);
        carry = twice >= 10;
        decimal->places[i] = (uint8_t)(twice % 10);
    }
    return carry;
}

/* The number times 2^bits, rounded down (bits: 32 or 64). False: negative, 2^64 or more, or
 * above 0 and yet too small to differ from it. */
static bool decimal_scale(const struct decimal *decimal, unsigned bits, uint64_t *scaled)
{
    must(bits == 32 || bits == 64);
    struct decimal rest = *decimal;
    uint64_t fraction = 0;
    for (unsigned i = 0; i < bits; i++)
        fraction = fraction << 1 | double_places(&rest);
    if (decimal->whole && (bits == 64 || decimal->whole > UINT32_MAX))
        return false;
    *scaled = (bits == 64 ? 0 : decimal->whole << 32) + fraction;
    bool nothing = decimal->whole == 0 && decimal->count == 0;
    return nothing || (*scaled && !decimal->negative);
}

/* Blanks that people and word processors put between a number and its unit: a space, and the
 * no-break, thin and narrow no-break ones. */
static size_t blank_size(const char *text)
{
    static const char *const blanks[] = {" ", "\u00a0", "\u2009", "\u202f"};
    for (size_t i = 0; i < countof(blanks); i++)
        if (strncmp(text, blanks[i], strlen(blanks[i])) == 0)
            return strlen(blanks[i]);
    return 0;
}

static const char *skip_blanks(const char *text)
{
    for (size_t size; (size = blank_size(text)) > 0;)
        text += size;
    return text;
}

/* A hundredth: the last two digits of the whole part become places. */
static bool divide_by_hundred(struct decimal *decimal)
{
    uint8_t digits[] = {(uint8_t)(decimal->whole / 10 % 10), (uint8_t)(decimal->whole % 10)};
    if (decimal->count + 2 > DECIMAL_PLACES_MAX)
        return false;
    memmove(decimal->places + 2, decimal->places, decimal->count);
    memcpy(decimal->places, digits, 2);
    decimal->whole /= 100;
    decimal->count += 2;
    while (decimal->count && decimal->places[decimal->count - 1] == 0)
        decimal->count--;
    return true;
}

/* The whole text, and nothing else, is a number, or one of percent: "5 %" is 0.05. */
static bool whole_text(const char *text, struct decimal *decimal)
{
    const char *end;
    if (!decimal_parse(skip_blanks(text), &end, decimal))
        return false;
    if (*end == '\0')
        return true;
    end = skip_blanks(end);
    return *end == '%' && *skip_blanks(end + 1) == '\0' && divide_by_hundred(decimal);
}

bool is_percent(const char *text)
{
    struct decimal decimal;
    return strchr(text, '%') && whole_text(text, &decimal);
}

bool probability_parse(const char *text, uint64_t *share)
{
    struct decimal decimal;
    if (!whole_text(text, &decimal))
        return false;
    if (decimal.whole == 1 && decimal.count == 0 && !decimal.negative) {
        *share = UINT64_MAX;
        return true;
    }
    return decimal_scale(&decimal, 64, share);
}

double probability_number(uint64_t share)
{
    return (double)share / 18446744073709551616.0;
}

bool factor_parse(const char *text, uint64_t *factor)
{
    struct decimal decimal;
    if (!whole_text(text, &decimal) || !decimal_scale(&decimal, 32, factor))
        return false;
    return *factor && *factor <= UINT64_C(1) << 63;
}

/* ---- durations ---- */

static const struct duration_unit time_units[] = {
    {"ns", 1},
    {"nanosecond", 1},
    {"nanoseconds", 1},
    {"us", NS_PER_US},
    {"\u00b5s", NS_PER_US}, /* the micro sign */
    {"\u03bcs", NS_PER_US}, /* the Greek letter */
    {"usec", NS_PER_US},
    {"microsecond", NS_PER_US},
    {"microseconds", NS_PER_US},
    {"ms", NS_PER_MS},
    {"msec", NS_PER_MS},
    {"millis", NS_PER_MS},
    {"millisecond", NS_PER_MS},
    {"milliseconds", NS_PER_MS},
    {"s", NS_PER_S},
    {"sec", NS_PER_S},
    {"secs", NS_PER_S},
    {"second", NS_PER_S},
    {"seconds", NS_PER_S},
    {"m", 60 * NS_PER_S},
    {"min", 60 * NS_PER_S},
    {"mins", 60 * NS_PER_S},
    {"minute", 60 * NS_PER_S},
    {"minutes", 60 * NS_PER_S},
    {"h", 3600 * NS_PER_S},
    {"hr", 3600 * NS_PER_S},
    {"hrs", 3600 * NS_PER_S},
    {"hour", 3600 * NS_PER_S},
    {"hours", 3600 * NS_PER_S},
    {"d", 86400 * NS_PER_S},
    {"day", 86400 * NS_PER_S},
    {"days", 86400 * NS_PER_S},
};

size_t duration_unit_count(void)
{
    return countof(time_units);
}

const struct duration_unit *duration_unit_at(size_t index)
{
    must(index < countof(time_units));
    return &time_units[index];
}

/* The bytes of the word that stands where a unit should. */
static size_t word_size(const char *text)
{
    size_t size = 0;
    while (text[size] && !strchr("0123456789.,+-", text[size]) && !blank_size(text + size))
        size++;
    return size;
}

static uint64_t unit_ns(const char *text, size_t size)
{
    for (size_t i = 0; i < countof(time_units); i++)
        if (strlen(time_units[i].name) == size && memcmp(time_units[i].name, text, size) == 0)
            return time_units[i].ns;
    return 0;
}

/* The places of a decimal times `unit`, when that is whole. */
static bool places_in(const struct decimal *decimal, uint64_t unit, uint64_t *ns)
{
    *ns = 0;
    for (uint32_t i = 0; i < decimal->count; i++) {
        if (unit % 10 && unit * decimal->places[i] % 10)
            return false;
        *ns += unit * decimal->places[i] / 10;
        if (unit % 10 && i + 1 < decimal->count)
            return false;
        unit /= 10;
    }
    return true;
}

/* Why a text is no duration. */
enum duration_end { NO_NUMBER, NO_UNIT, UNKNOWN_UNIT, COMMA, OUT_OF_RANGE };

/* `number` and `unit` are where those stand that are wrong. */
struct duration_fault {
    enum duration_end why;
    const char *number, *unit;
};

static bool fail(struct duration_fault *fault, enum duration_end why)
{
    fault->why = why;
    return false;
}

/* Adds one number and its unit, and says where they end. */
static bool take_part(const char **text, uint64_t *ns, struct duration_fault *fault)
{
    struct decimal decimal;
    uint64_t fraction;
    fault->number = *text;
    if (!decimal_parse(*text, &fault->unit, &decimal) || decimal.negative ||
        memchr(*text, 'e', (size_t)(fault->unit - *text)) ||
        memchr(*text, 'E', (size_t)(fault->unit - *text)))
        return fail(fault, NO_NUMBER);
    const char *unit = skip_blanks(fault->unit);
    size_t size = word_size(unit);
    uint64_t scale = unit_ns(unit, size);
    if (scale == 0 && size == 0)
        return fail(fault, *unit == ',' ? COMMA : NO_UNIT);
    fault->unit = unit;
    if (scale == 0)
        return fail(fault, UNKNOWN_UNIT);
    if (!places_in(&decimal, scale, &fraction) || decimal.whole > (NS_MAX - fraction) / scale ||
        *ns > NS_MAX - fraction - decimal.whole * scale)
        return fail(fault, OUT_OF_RANGE);
    *ns += decimal.whole * scale + fraction;
    *text = skip_blanks(unit + size);
    return true;
}

static bool take_parts(const char *text, uint64_t *ns, struct duration_fault *fault)
{
    *ns = 0;
    text = skip_blanks(text);
    while (take_part(&text, ns, fault))
        if (!*text)
            return true;
    return false;
}

bool duration_parse(const char *text, uint64_t *ns)
{
    struct duration_fault fault;
    return take_parts(text, ns, &fault);
}

/* A number without its unit may be meant in ms or in s; thousands are hardly meant in s. */
static bool refuse_bare(const char *text, const struct duration_fault *fault, struct error *error)
{
    int before = (int)(fault->number - text), size = (int)(fault->unit - fault->number);
    int64_t ms;
    const char *number = str("%.*s", size, fault->number);
    if (whole_parse(number, &ms) && ms >= 1000 && ms <= UINT32_MAX)
        return refuse(error, "missing unit: write \"%.*s%sms\" or \"%.*s%s\"", before, text, number,
                      before, text, duration_write((uint64_t)ms * NS_PER_MS).text);
    return refuse(error, "missing unit: write \"%.*sms\" or \"%.*ss\"", before + size, text,
                  before + size, text);
}

static bool refuse_unit(const char *text, const char *unit, struct error *error)
{
    char word[SUGGEST_MAX] = "";
    size_t size = word_size(unit);
    memcpy(word, unit, size < sizeof word ? size : sizeof word - 1);
    struct suggestion suggestion = {.word = word};
    for (size_t i = 0; i < countof(time_units); i++)
        suggest_try(&suggestion, time_units[i].name);
    if (suggest_nearest(&suggestion))
        return refuse(error, "unknown unit \"%s\" in \"%.60s\"%s", word, text,
                      suggest_hint(&suggestion).text);
    return refuse(error, "unknown unit \"%s\" in \"%.60s\": expected ns, us, ms, s, min, h or d",
                  word, text);
}

/* The duration follows the text's first `sign` bytes, which refusals show too. */
static bool read_after(const char *text, size_t sign, uint64_t *ns, struct error *error)
{
    struct duration_fault fault;
    if (take_parts(text + sign, ns, &fault))
        return true;
    switch (fault.why) {
    case NO_UNIT:
        return refuse_bare(text, &fault, error);
    case UNKNOWN_UNIT:
        return refuse_unit(text, fault.unit, error);
    case COMMA:
        return refuse(error, "expected a decimal point, not a comma, in \"%.60s\"", text);
    case OUT_OF_RANGE:
        return refuse(
            error, "expected a whole number of nanoseconds up to 146 years, got \"%.60s\"", text);
    case NO_NUMBER:
        break;
    }
    return refuse(error, "expected a duration, such as \"150ms\", got \"%.60s\"", text);
}

bool duration_read(const char *text, uint64_t *ns, struct error *error)
{
    return read_after(text, 0, ns, error);
}

bool signed_duration_read(const char *text, int64_t *ns, struct error *error)
{
    uint64_t size;
    text = skip_blanks(text);
    bool negative = *text == '-';
    if (!read_after(text, negative, &size, error))
        return false;
    *ns = negative ? -(int64_t)size : (int64_t)size;
    return true;
}

/* The largest unit that the time holds at least once; decimals say the rest. */
struct short_text duration_write(uint64_t ns)
{
    struct short_text text = short_exact_time(ns);
    char *space = strchr(text.text, ' ');
    memmove(space, space + 1, strlen(space));
    return text;
}

/* Correctly rounded while both parts are exact in a double: 15 digits are. */
static bool decimal_double(const struct decimal *decimal, double *number)
{
    uint64_t digits = decimal->whole;
    double scale = 1;
    for (uint32_t i = 0; i < decimal->count; i++, scale *= 10) {
        if (digits > WHOLE_MAX / 10)
            return false;
        digits = digits * 10 + decimal->places[i];
    }
    *number = (double)digits / scale;
    *number = decimal->negative ? -*number : *number;
    return digits <= WHOLE_MAX;
}

bool measure_parse(const char *text, double *number, bool *time)
{
    uint64_t ns;
    struct decimal decimal;
    *time = duration_parse(text, &ns);
    if (*time) {
        *number = (double)ns / 1e6;
        return true;
    }
    return whole_text(text, &decimal) && decimal_double(&decimal, number);
}

uint64_t name_hash(const char *name)
{
    uint64_t hash = UINT64_C(0x9e3779b97f4a7c15);
    for (; *name; name++)
        hash = chance_mix(hash ^ (unsigned char)*name);
    return hash;
}

/* "1e10" */
static bool is_power(const char *text)
{
    static const char digits[] = "0123456789";
    size_t before = strspn(text, digits);
    if (before == 0 || (text[before] != 'e' && text[before] != 'E'))
        return false;
    size_t after = strspn(text + before + 1, digits);
    return after > 0 && after <= 3 && text[before + 1 + after] == '\0';
}

bool seed_parse(const char *text, uint64_t *seed)
{
    char lower[65] = "";
    size_t size = strlen(text);
    if (size && strspn(text, "0123456789") == size) {
        int64_t whole;
        bool ok = whole_parse(text, &whole);
        *seed = ok ? (uint64_t)whole : 0;
        return ok;
    }
    if (size < 4 || size >= sizeof lower || strspn(text, "0123456789abcdefABCDEF") != size ||
        is_power(text))
        return false;
    for (size_t i = 0; i < size; i++)
        lower[i] = (char)(is_digit(text[i]) ? text[i] : text[i] | 0x20);
    *seed = name_hash(lower) & WHOLE_MAX;
    return true;
}

bool seeds_parse(const char *text, uint64_t *first, uint64_t *last)
{
    const char *dots = strstr(text, "..");
    int64_t a, b;
    const char *from = dots ? str("%.*s", (int)(dots - text), text) : text;
    if (!whole_parse(from, &a) || !whole_parse(dots ? dots + 2 : from, &b) || a < 0 || b < a)
        return false;
    *first = (uint64_t)a;
    *last = (uint64_t)b;
    return true;
}

/* ---- round numbers ---- */

static uint64_t unit_of(uint64_t ns, uint32_t digits)
{
    uint64_t unit = 1;
    for (uint32_t places = 0; places < digits; places++)
        ns /= 10;
    for (; ns > 0; ns /= 10)
        unit *= 10;
    return unit;
}

uint64_t round_down(uint64_t ns, uint32_t digits)
{
    return ns - ns % unit_of(ns, digits);
}

uint64_t round_up(uint64_t ns, uint32_t digits)
{
    uint64_t unit = unit_of(ns, digits);
    return (ns + unit - 1) / unit * unit;
}

uint64_t round_near(uint64_t ns, uint32_t digits)
{
    uint64_t unit = unit_of(ns, digits);
    return (ns + unit / 2) / unit * unit;
}
