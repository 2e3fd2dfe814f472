/* Decides whether a system would start, by checking each setting's limits and the rules between
 * settings. */
#include <math.h>

#include "sim/scenario/system_rows.h"

/* The largest value of a setting without its own maximum; every system stores at least 32 bits. */
enum { VALUE_MAX = INT32_MAX };

/* A constraint between two timers that the real system checks at startup. For example, etcd's
 * election timeout must be at least 5 heartbeat intervals. In general, the first timer must be at
 * least `times` times the second timer, plus `ticks` ticks. */
static const struct rule {
    const char *systems;
    uint32_t part; /* the first timer, such as ELECTION */
    struct {
        uint32_t other, times, ticks; /* `other` is the second timer, such as HEARTBEAT */
        bool strict;                  /* requires > instead of >= */
        /* If true, the system does not refuse to start, but sets the first timer to twice the
         * second. */
        bool corrected;
    } bound;
    const char *words;  /* the bound as worded in error messages */
    const char *source; /* where the rule was verified */
} rules[] = {
/* clang-format off */
#define AT_LEAST(factor, of) {.other = (of), .times = (factor)}
#define ABOVE(of) {.other = (of), .times = 1, .strict = true}
#define ABOVE_OR_TWICE(of) {.other = (of), .times = 1, .strict = true, .corrected = true}
#define A_TICK_ABOVE(of) {.other = (of), .times = 1, .ticks = 1}
/* clang-format on */
#define RULE(...) {.systems = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

/* ---- the limits of one setting ---- */

static uint32_t minimum_value(const struct setting *setting)
{
    return setting->low == ZERO_IS_VALID ? 0 : setting->least ? setting->least : 1;
}

static bool accepts_fractions(const struct setting *setting)
{
    return setting->unit == UNIT_OF_DURATION || setting->unit == UNIT_OF_TIME ||
           setting->unit == UNIT_OF_BEATS;
}

bool setting_accepts(const struct setting *setting, double value)
{
    /* A fixed text such as --consistency=l takes no value, so it can only turn its option on. */
    if (setting->unit == UNIT_OF_WORD)
        return value > 0;
    if (setting->unit >= UNIT_OF_PROFILE)
        return value >= 0;
    return (accepts_fractions(setting) || is_whole(value)) && value >= minimum_value(setting) &&
           value <= (setting->most ? setting->most : VALUE_MAX);
}

static bool check_unit_and_range(const char *preset, const struct setting *setting,
                                 const struct system_value *value, struct error *error)
{
    bool fractions = accepts_fractions(setting), time = fractions && setting_is_time(setting);
    const char *unit = time ? " ms" : "";
    if (setting->unit == UNIT_OF_MS && value->given == GIVEN_WITH_UNIT)
        return refuse(error, "%s is in milliseconds, and %s does not accept a unit; write %.10g",
                      setting->name, preset, value->number);
    if (setting->unit == UNIT_OF_DURATION && value->given == GIVEN_BARE && value->number > 0)
        return refuse(error, "%s = %.10g: %s needs a unit, such as %.10gms", setting->name,
                      value->number, preset, value->number);
    if (setting_accepts(setting, value->number))
        return true;
    uint32_t most = setting->most ? setting->most : VALUE_MAX;
    const char *end =
        setting->most || value->number > most ? str("to %u%s", most, unit) : "upwards";
    return refuse(error, "%s = %.10g%s: %s accepts %s from %u%s %s", setting->name, value->number,
                  unit, preset, fractions ? "values" : "whole numbers", minimum_value(setting),
                  unit, end);
}

/* ---- rules ---- */

/* Holds one of the two timers that a startup rule compares. */
struct rule_operand {
    /* The setting that controls this timer. If the system has none, this is the setting of the
     * system that it is built on, such as its Raft library. May be NULL. */
    const struct setting *setting;
    size_t position;
    bool given;
    double ms; /* 0 if the options have no such timer */
};

/* Returns the system's first setting that gives the timer `option_bit`, such as ELECTION, as a time
 * or a number of ticks. Returns NULL if there is none. */
static const struct setting *find_timer_setting(const char *preset, uint32_t option_bit)
{
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *setting = setting_at(i);
        if (setting->controls & option_bit && setting->unit <= UNIT_OF_TICKS &&
            setting_applies(setting, preset))
            return setting;
    }
    return NULL;
}

/* Returns the value in ms of the timer `option_bit`, and the setting that controls it, for use in a
 * startup rule. A replacement value in check->instead takes precedence for a time setting. */
static struct rule_operand evaluate_rule_operand(const char *preset,
                                                 const struct system_value *values,
                                                 const struct node_options *options,
                                                 const struct start_check *check,
                                                 uint32_t option_bit)
{
    const char *base = preset_base(preset, INHERITS_BEHAVIOUR);
    const struct setting *own = find_timer_setting(preset, option_bit);
    struct rule_operand operand = {.setting = own ? own : find_timer_setting(base, option_bit),
                                   .position = system_setting_count(),
                                   .ms = node_option_value(options, option_bit) / NS_PER_MS};
    if (!own)
        return operand;
    operand.position = setting_position(own);
    operand.given = values[operand.position].given;
    if (setting_is_time(own) && first_option_bit(own) == option_bit)
        operand.ms = check->instead[operand.position] > 0 ? check->instead[operand.position]
                                                          : values[operand.position].number;
    return operand;
}

/* Returns true if the timer is an optional duration, such as TiKV's read lease, that the user has
 * not set. If such a duration breaks a startup rule, raftsim can suggest a value that satisfies the
 * rule. */
static bool is_unset_optional_duration(const struct rule_operand *operand)
{
    return operand->setting && operand->setting->controls & COMPANIONS && !operand->given;
}

static void report_broken_rule(const char *preset, const struct rule *rule,
                               const struct rule_operand *left, const struct rule_operand *right,
                               struct start_check *check)
{
    check->blamed = left->given || !right->given ? left->position : right->position;
    refuse(&check->why, "%s must be %s in %s, but it is %.10g ms and %s is %.10g ms",
           left->setting ? left->setting->name : "the election timeout", rule->words, preset,
           left->ms, right->setting ? right->setting->name : "the heartbeat interval", right->ms);
}

enum system_start system_check_would_start(const char *preset,
                                           const struct system_value values[SYSTEM_SETTINGS_MAX],
                                           const struct node_options *options,
                                           struct start_check *check)
{
    enum system_start start = SYSTEM_STARTS;
    *check = (struct start_check){0};
    for (; check->blamed < system_setting_count(); check->blamed++)
        if (values[check->blamed].given &&
            !check_unit_and_range(preset, setting_at(check->blamed), &values[check->blamed],
                                  &check->why))
            return SYSTEM_REFUSES;
    for (const struct rule *rule = rules; rule < rules + countof(rules); rule++) {
        if (!preset_has_row(rule->systems, preset, INHERITS_BEHAVIOUR))
            continue;
        struct rule_operand left =
            evaluate_rule_operand(preset, values, options, check, rule->part);
        struct rule_operand right =
            evaluate_rule_operand(preset, values, options, check, rule->bound.other);
        double ticks_ms = rule->bound.ticks * node_option_value(options, TICK) / NS_PER_MS;
        double bound_ms = rule->bound.times * right.ms + ticks_ms;
        if (left.ms <= 0 || left.ms - bound_ms > (rule->bound.strict ? 1e-7 : -1e-7))
            continue;
        if (rule->bound.corrected) {
            check->instead[left.position] = 2 * right.ms;
            continue;
        }
        bool open = is_unset_optional_duration(&left) || is_unset_optional_duration(&right);
        if (!open || start == SYSTEM_STARTS)
            report_broken_rule(preset, rule, &left, &right, check);
        if (!open)
            return SYSTEM_REFUSES;
        start = SYSTEM_NEEDS_MORE;
        if (is_unset_optional_duration(&left))
            check->instead[left.position] = ceil(bound_ms);
        else
            check->instead[right.position] = floor((left.ms - ticks_ms) / rule->bound.times);
    }
    return start;
}

/* ---- from options ---- */

void options_to_setting_values(const char *preset, const struct node_options *options,
                               struct system_value values[SYSTEM_SETTINGS_MAX])
{
    const struct node_options defaults = system_preset_options(preset);
    bool same_way = !defaults.raft.tick_ns == !options->raft.tick_ns;
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *setting = setting_at(i);
        values[i] = (struct system_value){0};
        if (!(setting->controls & (TIMERS | COMPANIONS)) || setting->unit == UNIT_OF_PROFILE ||
            !setting_applies(setting, preset))
            continue;
        double value = setting_value_for_options(setting, &defaults, options);
        bool differs = setting->controls & COMPANIONS
                           ? node_option_value(options, setting->controls) > 0
                           : value != setting_default(setting, &defaults, options);
        /* Some systems replace a value below the minimum with the default. Treat such a value as
         * not given. */
        bool ignored = setting->low == LESS_IS_DEFAULT && value < setting->least;
        values[i].number = value;
        if (differs && !ignored && same_way && setting_can_express(setting, &defaults, options))
            values[i].given = GIVEN;
    }
}

enum system_start system_start_verdict(const char *preset, const struct node_options *options,
                                       const struct system_value *filed, struct text *why)
{
    struct system_value values[SYSTEM_SETTINGS_MAX];
    struct start_check check;
    if (system_allows_any_option(preset))
        return SYSTEM_STARTS;
    options_to_setting_values(preset, options, values);
    for (size_t i = 0; filed && i < system_setting_count(); i++)
        if (setting_at(i)->controls & COMPANIONS && filed[i].given && !values[i].given)
            values[i].number = filed[i].number;
    enum system_start start = system_check_would_start(preset, values, options, &check);
    if (why && start == SYSTEM_REFUSES)
        text_add(why, "%s", check.why.text);
    for (size_t i = 0, listed = 0; why && start == SYSTEM_NEEDS_MORE && i < system_setting_count();
         i++)
        if (check.instead[i] > 0)
            text_add(why, "%s%s or %s", listed++ ? ", " : "",
                     setting_text(setting_at(i), check.instead[i]),
                     check.instead[i] < values[i].number ? "less" : "more");
    return start;
}
