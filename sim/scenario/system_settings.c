#include "sim/scenario/system_settings.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/base/quantity.h"
#include "sim/scenario/bind.h"

enum unit_of_setting {
    UNIT_OF_MS,
    UNIT_OF_TICKS,
    UNIT_OF_BEATS, /* heartbeats within an election timeout */
    UNIT_OF_TIMES, /* a factor of several times */
    UNIT_OF_NUMBER,
    UNIT_OF_SWITCH,
    UNIT_OF_OFF_SWITCH, /* true: off */
    UNIT_OF_WORD        /* the name says all */
};

/* The raft options that a setting may drive; its value is read from the first of them. */
enum parts {
    TICK = 1 << 0,
    ELECTION = 1 << 1,  /* the least election timeout */
    SPREAD = 1 << 2,    /* the greatest one, where it does not follow the least */
    CANDIDATE = 1 << 3, /* the timeout of candidates */
    HEARTBEAT = 1 << 4,
    PRE_VOTE = 1 << 5,
    CHECK_QUORUM = 1 << 6,
    READ = 1 << 7, /* reads ask a quorum */
    READ_LEASE = 1 << 8,
    PRIORITY = 1 << 9,
    ASYNC = 1 << 10,
    LEASE = 1 << 11, /* how long a leader leads without a quorum */
    OTHER = 1 << 12, /* no system lets its users set it */
    TIMERS = TICK | HEARTBEAT | ELECTION | SPREAD | CANDIDATE | LEASE
};

struct setting {
    const char *systems, *name; /* name NULL: the users of these systems can set nothing */
    uint32_t parts;
    enum unit_of_setting unit;
    uint64_t value, least, most;
};

static const struct setting settings[] = {
#define SETTING(systems, name, parts, unit, value, least, most)                                    \
    {systems, name, parts, UNIT_OF_##unit, value, least, most},
#define APART(systems, name, times)
#define BUILT_IN(list) {.systems = list},
#define FREE(systems)
#include "sim/scenario/system_settings.def"
#undef SETTING
#undef APART
#undef BUILT_IN
#undef FREE
};

static const char *const free_systems[] = {
#define SETTING(systems, name, parts, unit, value, least, most)
#define APART(systems, name, times)
#define BUILT_IN(systems)
#define FREE(systems) systems,
#include "sim/scenario/system_settings.def"
#undef SETTING
#undef APART
#undef BUILT_IN
#undef FREE
};

static const struct {
    const char *systems, *name;
    uint64_t times;
} apart[] = {
#define SETTING(systems, name, parts, unit, value, least, most)
#define APART(systems, name, times) {systems, name, times},
#define BUILT_IN(systems)
#define FREE(systems)
#include "sim/scenario/system_settings.def"
#undef SETTING
#undef APART
#undef BUILT_IN
#undef FREE
};

/* ---- whose rows ---- */

bool system_is_free(const char *preset)
{
    for (size_t i = 0; preset && i < countof(free_systems); i++)
        if (preset_is_of(free_systems[i], preset))
            return true;
    return !preset;
}

bool system_known(const char *preset)
{
    for (size_t i = 0; i < countof(settings); i++)
        if (preset_is_of(settings[i].systems, preset))
            return true;
    return system_is_free(preset);
}

bool system_has_settings(const char *preset)
{
    for (size_t i = 0; !system_is_free(preset) && i < countof(settings); i++)
        if (!settings[i].name && preset_is_of(settings[i].systems, preset))
            return false;
    return true;
}

static struct raft_options options_of(const char *preset)
{
    return preset_options(preset_find(preset)).raft;
}

/* The preset's setting that drives a part; NULL: none. */
static const struct setting *setting_of(const char *preset, uint32_t part)
{
    for (size_t i = 0; i < countof(settings); i++)
        if (settings[i].parts & part && preset_is_of(settings[i].systems, preset))
            return &settings[i];
    return NULL;
}

bool system_lease_follows(const char *preset, const struct raft_options *options)
{
    const struct setting *setting = system_is_free(preset) ? NULL : setting_of(preset, ELECTION);
    return options->quorum_timeout <= options->election_max || (setting && setting->parts & LEASE);
}

/* ---- how long timers are ---- */

static double time_of(const struct raft_options *options, uint32_t part)
{
    double unit = options->tick_ns ? (double)options->tick_ns : 1;
    switch (part) {
    case TICK:
        return (double)options->tick_ns;
    case HEARTBEAT:
        return (double)options->heartbeat * unit;
    case ELECTION:
        return (double)options->election_min * unit;
    case SPREAD: /* ticks stay below twice the least, ranges include their end */
        return (double)(options->election_max + (options->tick_ns > 0)) * unit;
    case CANDIDATE:
        return (double)options->candidate_min * unit;
    case LEASE:
        return (double)options->quorum_timeout * unit;
    default:
        return 0;
    }
}

static bool near(double a, double b)
{
    return fabs(a - b) * 100 <= fabs(b);
}

static double ratio(const struct raft_options *a, const struct raft_options *b, uint32_t part)
{
    double before = time_of(b, part);
    return before > 0 ? time_of(a, part) / before : 1;
}

/* Where the greatest timeout keeps its proportion to the least, it follows. */
static bool same_spread(const struct raft_options *a, const struct raft_options *b)
{
    return near(ratio(a, b, SPREAD), ratio(a, b, ELECTION));
}

/* ---- what differs ---- */

static bool differ_elsewhere(const struct raft_options *a, const struct raft_options *b)
{
    return a->sticky != b->sticky || a->self_vote_durable != b->self_vote_durable ||
           a->leader_writes_first != b->leader_writes_first ||
           a->candidates_refuse != b->candidates_refuse ||
           a->step_down_on_removal != b->step_down_on_removal ||
           a->unchecked_changes != b->unchecked_changes || a->backoff != b->backoff ||
           a->election_timer != b->election_timer ||
           a->refuse_until_timeout != b->refuse_until_timeout || a->flavor != b->flavor;
}

static uint32_t differences(const struct raft_options *a, const struct raft_options *b)
{
    static const uint32_t timers[] = {TICK, ELECTION, CANDIDATE, HEARTBEAT, LEASE};
    uint32_t parts = 0;
    for (size_t i = 0; i < countof(timers); i++)
        if (!near(time_of(a, timers[i]), time_of(b, timers[i])))
            parts |= timers[i];
    parts |= same_spread(a, b) ? 0 : SPREAD;
    parts |= a->pre_vote != b->pre_vote ? PRE_VOTE : 0;
    parts |= a->check_quorum != b->check_quorum ? CHECK_QUORUM : 0;
    parts |= a->read != b->read ? READ : 0;
    parts |= a->read_lease_ns != b->read_lease_ns ? READ_LEASE : 0;
    parts |= a->priority != b->priority ? PRIORITY : 0;
    parts |= a->async_storage != b->async_storage ? ASYNC : 0;
    parts |= differ_elsewhere(a, b) ? OTHER : 0;
    return parts;
}

/* ---- values ---- */

static uint32_t first_part(const struct setting *setting)
{
    return setting->parts & -setting->parts;
}

/* The value of the setting for these options; a switch: 0 or 1. The system may refuse it: see
 * `value_fits`. */
static double value_of(const struct setting *setting, const struct raft_options *preset,
                       const struct raft_options *options)
{
    uint32_t part = first_part(setting);
    switch (setting->unit) {
    case UNIT_OF_MS:
        if (part == READ_LEASE)
            return (double)options->read_lease_ns / NS_PER_MS;
        return (double)setting->value * ratio(options, preset, part);
    case UNIT_OF_TIMES:
        return (double)setting->value * ratio(options, preset, part);
    case UNIT_OF_TICKS:
        return time_of(options, part) / (double)(options->tick_ns ? options->tick_ns : 1);
    case UNIT_OF_BEATS:
        return time_of(options, part) / time_of(options, HEARTBEAT);
    case UNIT_OF_NUMBER:
        return (double)options->priority;
    case UNIT_OF_SWITCH:
        return part == PRE_VOTE ? options->pre_vote : options->check_quorum;
    case UNIT_OF_OFF_SWITCH:
        return part == PRE_VOTE ? !options->pre_vote : !options->check_quorum;
    case UNIT_OF_WORD:
        return part == READ ? options->read == RAFT_READ_INDEX : options->async_storage;
    }
    return 0;
}

/* A setting of the kind WORD can only be switched on. */
static bool value_fits(const struct setting *setting, double value)
{
    if (setting->unit == UNIT_OF_WORD)
        return value > 0;
    if (setting->unit > UNIT_OF_TIMES)
        return true;
    return fabs(value - round(value)) < 1e-6 && value >= (double)setting->least &&
           (setting->most == 0 || value <= (double)setting->most);
}

/* All timers that follow the setting have changed alike. */
static bool is_coherent(const struct setting *setting, const struct raft_options *preset,
                        const struct raft_options *options)
{
    if (!(setting->parts & TIMERS) || setting->unit == UNIT_OF_TICKS)
        return true;
    double first = ratio(options, preset, first_part(setting));
    for (uint32_t part = 1; part < OTHER; part <<= 1)
        if (setting->parts & part && !near(ratio(options, preset, part), first))
            return false;
    return true;
}

bool system_can_set(const char *preset, const struct raft_options *from,
                    const struct raft_options *to)
{
    if (system_is_free(preset))
        return true;
    const struct raft_options was = options_of(preset);
    uint32_t changed = differences(from, to) & differences(&was, to);
    if (!was.tick_ns != !to->tick_ns)
        return false;
    for (uint32_t part = 1; part <= OTHER; part <<= 1) {
        const struct setting *setting = changed & part ? setting_of(preset, part) : NULL;
        if (changed & part && (!setting || !value_fits(setting, value_of(setting, &was, to)) ||
                               !is_coherent(setting, &was, to)))
            return false;
    }
    return true;
}

/* ---- other timeouts ---- */

static uint64_t scaled(uint64_t number, double by)
{
    return (uint64_t)llround((double)number * by);
}

/* A time as an operator would type it: 70 instead of 68, 2500 instead of 2437. */
static double typed(double value)
{
    double step = pow(10, floor(log10(fmax(value, 1)))) / 2;
    return step < 1 ? floor(value) : round(value / step) * step;
}

/* The greatest of times that are drawn: nobody sets it, so four digits do. */
static uint64_t scaled_most(const struct raft_options *was, uint64_t number, double by)
{
    return was->tick_ns ? scaled(number + 1, by) - 1 : round_near(scaled(number, by), 4);
}

bool system_scale_elections(const char *preset, struct raft_options *options, uint64_t by,
                            uint64_t of)
{
    double times = (double)by / (double)of;
    bool heartbeats = false;
    if (!system_is_free(preset)) {
        const struct setting *setting = setting_of(preset, ELECTION);
        if (!setting)
            return false;
        const struct raft_options was = options_of(preset);
        double value = value_of(setting, &was, options);
        double wanted = setting->unit == UNIT_OF_MS ? typed(value * times) : floor(value * times);
        if (wanted < (double)setting->least)
            wanted = (double)setting->least;
        if (setting->most && wanted > (double)setting->most)
            wanted = (double)setting->most;
        times = wanted / value;
        heartbeats = setting->parts & HEARTBEAT;
    }
    const struct raft_options before = *options;
    uint64_t end = options->tick_ns > 0;
    options->election_base = scaled(before.election_base, times);
    options->election_min = scaled(before.election_min, times);
    options->election_max = scaled_most(&before, before.election_max, times);
    options->candidate_min = scaled(before.candidate_min, times);
    options->candidate_max = scaled(before.candidate_max, times);
    if (system_lease_follows(preset, &before))
        options->quorum_timeout = scaled(before.quorum_timeout, times);
    if (heartbeats)
        options->heartbeat = scaled(before.heartbeat, times);
    return options->election_min != before.election_min && options->election_min > end;
}

/* ---- from values to options ---- */

_Static_assert(countof(settings) <= SYSTEM_SETTINGS_MAX, "a value for each row");

size_t system_setting_count(void)
{
    return countof(settings);
}

const char *system_setting_at(const char *preset, size_t position)
{
    must(position < countof(settings));
    const struct setting *setting = &settings[position];
    return setting->unit != UNIT_OF_WORD && preset_is_of(setting->systems, preset) ? setting->name
                                                                                   : NULL;
}

enum { WORD_MAX = 100 };

/* Letters and digits in lower case: raft_multiplier, raftMultiplier and RAFT_MULTIPLIER are one. */
static void fold(const char *text, size_t size, char folded[WORD_MAX])
{
    size_t count = 0;
    for (size_t i = 0; i < size && count + 1 < WORD_MAX; i++)
        if (isalnum((unsigned char)text[i]))
            folded[count++] = (char)tolower((unsigned char)text[i]);
    folded[count] = '\0';
}

static bool is_upper(const char *word, size_t size)
{
    for (size_t i = 0; i < size; i++)
        if (islower((unsigned char)word[i]))
            return false;
    return true;
}

/* The word is the name, or ends in it after a group ("performance.raft_multiplier") or after the
 * prefix of a variable of the environment ("ETCD_ELECTION_TIMEOUT"). */
bool setting_has_name(const char *word, size_t size, const char *name)
{
    char wanted[WORD_MAX], folded[WORD_MAX];
    fold(name, strlen(name), wanted);
    fold(word, size, folded);
    if (strcmp(folded, wanted) == 0)
        return true;
    int left = 2; /* words of that prefix */
    for (size_t at = 1; at < size; at++) {
        bool variable = word[at - 1] == '_' && is_upper(word, size) && left-- > 0;
        fold(word + at, size - at, folded);
        if ((variable || word[at - 1] == '.') && strcmp(folded, wanted) == 0)
            return true;
    }
    return false;
}

bool system_setting_is(const char *preset, size_t position, const char *word, size_t size)
{
    const char *name = system_setting_at(preset, position);
    const char *argument = name ? strchr(name, '=') : NULL; /* of --etcd-arg=election-timeout */
    return name && setting_has_name(word, size, argument ? argument + 1 : name);
}

static bool switch_parse(const char *text, double *number)
{
    static const char *const words[] = {"false", "true", "0", "1", "off", "on", "no", "yes"};
    for (size_t i = 0; i < countof(words); i++)
        if (strcasecmp(text, words[i]) == 0) {
            *number = (double)(i % 2);
            return true;
        }
    return false;
}

bool system_setting_is_switch(size_t position)
{
    return settings[position].unit == UNIT_OF_SWITCH ||
           settings[position].unit == UNIT_OF_OFF_SWITCH;
}

bool system_value_parse(size_t position, const char *text, struct system_value *value)
{
    enum unit_of_setting unit = settings[position].unit;
    bool time = false;
    value->given = system_setting_is_switch(position)
                       ? switch_parse(text, &value->number)
                       : measure_parse(text, &value->number, &time) &&
                             (!time || unit == UNIT_OF_MS) && value->number >= 0;
    return value->given;
}

/* A time in units of the timers, rounded down as etcd does: 1,000 ms are 3 ticks of 300 ms. */
static uint64_t timer_of(const struct raft_options *options, double ns)
{
    double units = options->tick_ns ? ns / (double)options->tick_ns : ns;
    return (uint64_t)(units + 1e-6);
}

/* A timer of `number` units instead of `before`; its spread keeps its proportion. */
static void set_elections(struct raft_options *options, const struct raft_options *was,
                          uint64_t number)
{
    uint64_t end = options->tick_ns > 0;
    double times = (double)number / (double)was->election_min;
    options->election_base = scaled(was->election_base, times);
    options->election_min = number;
    options->election_max = scaled(was->election_max + end, times) - end;
}

static void set_part(struct raft_options *options, const struct raft_options *was, uint32_t part,
                     double ns)
{
    double times = ns / time_of(was, part);
    uint64_t end = options->tick_ns > 0;
    switch (part) {
    case TICK:
        options->tick_ns = (uint64_t)llround(ns);
        break;
    case HEARTBEAT:
        options->heartbeat = timer_of(options, ns);
        break;
    case ELECTION:
        set_elections(options, was, timer_of(options, ns));
        break;
    case SPREAD:
        options->election_max = timer_of(options, ns) - end;
        break;
    case CANDIDATE:
        options->candidate_min = scaled(was->candidate_min, times);
        options->candidate_max = scaled(was->candidate_max, times);
        break;
    case LEASE:
        options->quorum_timeout = scaled(was->quorum_timeout, times);
        break;
    default:
        break;
    }
}

/* How long a part is for a value of the setting. */
static double time_for(const struct setting *setting, const struct raft_options *was,
                       const struct raft_options *options, uint32_t part, double value)
{
    if (setting->unit == UNIT_OF_TICKS)
        return value * (double)options->tick_ns;
    if (setting->unit == UNIT_OF_BEATS)
        return value * time_of(options, HEARTBEAT);
    return time_of(was, part) * value / (double)setting->value;
}

static void set_value(const struct setting *setting, const struct raft_options *was,
                      struct raft_options *options, double value)
{
    bool on = (value > 0) == (setting->unit == UNIT_OF_SWITCH);
    if (setting->parts & PRE_VOTE)
        options->pre_vote = on;
    if (setting->parts & CHECK_QUORUM)
        options->check_quorum = on;
    if (setting->parts & PRIORITY)
        options->priority = (int64_t)value;
    if (setting->parts & READ_LEASE)
        options->read_lease_ns = (uint64_t)(value * NS_PER_MS);
    for (uint32_t part = 1; part < OTHER; part <<= 1)
        if (setting->parts & TIMERS & part && time_of(was, part) > 0)
            set_part(options, was, part, time_for(setting, was, options, part, value));
}

/* What a setting is while its users leave it out: a time stays that time when ticks change, and a
 * number of ticks that number. The greatest timeout follows the least unless it is a time. */
static bool has_default(const struct setting *setting)
{
    return setting->parts & TIMERS && setting->unit != UNIT_OF_TIMES &&
           !(setting->parts & SPREAD && setting->unit == UNIT_OF_TICKS);
}

bool system_options(const char *preset, const struct system_value values[SYSTEM_SETTINGS_MAX],
                    struct raft_options *options, struct error *error)
{
    const struct raft_options was = options_of(preset);
    *options = was;
    for (size_t i = 0; i < countof(settings); i++) {
        const struct setting *setting = &settings[i];
        if (!system_setting_at(preset, i) || (!values[i].given && !has_default(setting)))
            continue;
        double value = values[i].given ? values[i].number : value_of(setting, &was, &was);
        if (values[i].given && !value_fits(setting, value))
            return setting->most
                       ? refuse(error,
                                "%s = %g: %s takes whole numbers from %" PRIu64 " to %" PRIu64,
                                setting->name, value, preset, setting->least, setting->most)
                       : refuse(error, "%s = %g: %s takes whole numbers from %" PRIu64 " on",
                                setting->name, value, preset, setting->least);
        set_value(setting, &was, options, value);
    }
    for (size_t i = 0; i < countof(apart); i++)
        if (preset_is_of(apart[i].systems, preset) &&
            time_of(options, ELECTION) < (double)apart[i].times * time_of(options, HEARTBEAT))
            return refuse(error, "%s must be at least %" PRIu64 " heartbeats in %s", apart[i].name,
                          apart[i].times, preset);
    return true;
}

void system_set_heartbeat(const char *preset, struct raft_options *options, uint64_t heartbeat)
{
    must(!options->tick_ns);
    const struct setting *election = setting_of(preset, ELECTION);
    const struct setting *setting = setting_of(preset, HEARTBEAT);
    if (!setting || setting->parts != HEARTBEAT || setting->unit != UNIT_OF_MS ||
        (election && election->unit == UNIT_OF_BEATS))
        return;
    double was = (double)options_of(preset).heartbeat, value = (double)setting->value;
    double wanted = fmax(round(value * (double)heartbeat / was), (double)setting->least);
    options->heartbeat = (uint64_t)llround(was * wanted / value);
}

/* ---- in words ---- */

static void value_text(const struct setting *setting, double value, struct text *text)
{
    text_add(text, "%s", setting->name);
    if (setting->unit == UNIT_OF_SWITCH || setting->unit == UNIT_OF_OFF_SWITCH)
        text_add(text, " = %s", value > 0 ? "true" : "false");
    else if (setting->unit != UNIT_OF_WORD)
        text_add(text, " = %.0f%s", value, setting->unit == UNIT_OF_MS ? " ms" : "");
}

/* The greatest timeout is left out where it follows the least. */
static bool is_told(const struct setting *setting, const struct raft_options *was,
                    const struct raft_options *from, const struct raft_options *to)
{
    if (from)
        return fabs(value_of(setting, was, from) - value_of(setting, was, to)) > 1e-6 &&
               (setting->parts != SPREAD || !to->tick_ns || !same_spread(from, to));
    return setting->parts & TIMERS &&
           (setting->parts != SPREAD || !to->tick_ns || !same_spread(was, to));
}

void system_add_settings(const char *preset, const struct raft_options *from,
                         const struct raft_options *to, struct text *text)
{
    bool any = false;
    if (system_is_free(preset))
        return;
    const struct raft_options was = options_of(preset);
    if (!was.tick_ns != !to->tick_ns)
        return;
    for (size_t i = 0; i < countof(settings); i++) {
        const struct setting *setting = &settings[i];
        if (!setting->name || !preset_is_of(setting->systems, preset) ||
            !is_told(setting, &was, from, to))
            continue;
        double value = value_of(setting, &was, to);
        if (!value_fits(setting, value))
            continue;
        text_add(text, "%s", any ? ", " : "");
        value_text(setting, value, text);
        any = true;
    }
}
