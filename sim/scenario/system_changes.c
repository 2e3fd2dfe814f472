/* Works out which option changes a system's users can make, and with which settings. */
#include <math.h>

#include "sim/base/quantity.h"
#include "sim/scenario/system_rows.h"

static struct node_options preset_with_raft_options(const char *preset,
                                                    const struct raft_options *raft)
{
    struct node_options options = system_preset_options(preset);
    options.raft = *raft;
    return options;
}

/* ---- what differs ---- */

static bool other_options_differ(const struct raft_options *a, const struct raft_options *b)
{
    return a->sticky != b->sticky || a->self_vote_durable != b->self_vote_durable ||
           a->leader_writes_first != b->leader_writes_first ||
           a->candidates_refuse != b->candidates_refuse ||
           a->votes_for_own_leader != b->votes_for_own_leader ||
           a->separate_heartbeats != b->separate_heartbeats ||
           a->pre_vote_ignores_log != b->pre_vote_ignores_log ||
           a->step_down_on_removal != b->step_down_on_removal ||
           a->unchecked_changes != b->unchecked_changes || a->backoff != b->backoff ||
           a->election_timer != b->election_timer ||
           a->refuse_until_timeout != b->refuse_until_timeout || a->flavor != b->flavor;
}

/* Returns the set of parts that differ. The minimum and maximum timeouts count only if their ratio
 * to the election timeout changes. */
static uint32_t differing_parts(const struct node_options *a, const struct node_options *b)
{
    uint32_t parts = other_options_differ(&a->raft, &b->raft) ? OTHER : 0;
    for (uint32_t part = 1; part < OTHER; part <<= 1) {
        bool same = option_part_value(a, part) == option_part_value(b, part);
        if (part & (MINIMUM | SPREAD))
            same = is_near(part_ratio(a, b, part), part_ratio(a, b, ELECTION));
        else if (part & TIMERS)
            same = is_near(option_part_value(a, part), option_part_value(b, part));
        parts |= same ? 0 : part;
    }
    return parts;
}

/* Returns true if the value may be recommended. It must be whole, because some systems truncate
 * fractions of a millisecond. */
static bool can_advise(const struct setting *setting, double value)
{
    return is_whole(value) && value >= setting->advised_from && setting_accepts(setting, value) &&
           (!setting->effective_to || value <= setting->effective_to);
}

bool system_can_change(const char *preset, const struct node_options *from,
                       const struct node_options *to)
{
    if (system_allows_any_option(preset))
        return true;
    const struct node_options was = system_preset_options(preset);
    uint32_t changed = differing_parts(from, to), anew = changed & differing_parts(&was, to);
    if (!was.raft.tick_ns != !to->raft.tick_ns)
        return false;
    for (uint32_t part = 1; part <= OTHER; part <<= 1) {
        const struct setting *setting = anew & part ? setting_advised(preset, part) : NULL;
        if (anew & part && (!setting || !can_advise(setting, setting_value(setting, &was, to)) ||
                            !setting_is_coherent(setting, &was, to)))
            return false;
    }
    return !(changed & (TIMERS | COMPANIONS)) || system_starts(preset, to, NULL) != SYSTEM_REFUSES;
}

bool system_can_set(const char *preset, const struct raft_options *from,
                    const struct raft_options *to)
{
    if (system_allows_any_option(preset))
        return true;
    const struct node_options before = preset_with_raft_options(preset, from),
                              after = preset_with_raft_options(preset, to);
    return system_can_change(preset, &before, &after);
}

/* ---- scaling timeouts ---- */

bool system_lease_follows(const char *preset, const struct raft_options *options)
{
    const struct setting *setting =
        system_allows_any_option(preset) ? NULL : setting_advised(preset, ELECTION);
    return options->quorum_timeout <= options->election_max || (setting && setting->parts & LEASE);
}

static uint64_t scaled(uint64_t number, double by)
{
    return (uint64_t)llround((double)number * by);
}

/* Rounds a time to what an operator would type: 70 instead of 68, 2500 instead of 2437. */
static double round_for_operator(double value)
{
    double step = pow(10, floor(log10(fmax(value, 1)))) / 2;
    return step < 1 ? floor(value) : round(value / step) * step;
}

/* Scales the maximum of a random timeout. Users do not set it directly, so four significant digits
 * are enough. */
static uint64_t scaled_maximum(const struct raft_options *was, uint64_t number, double by)
{
    return was->tick_ns ? scaled(number + 1, by) - 1 : round_near(scaled(number, by), 4);
}

/* Applies the profile whose timeout is nearest to `times` times the current one, among those that
 * change it in that direction. Returns false if there is none. */
static bool apply_nearest_profile(struct raft_options *options, double times)
{
    double now = (double)(options->election_base * timer_unit_ns(options)), least = INFINITY;
    for (size_t i = 0; profile_at(i); i++) {
        const struct node_options its = system_preset_options(profile_at(i)->preset);
        double factor = option_part_value(&its, ELECTION) / now,
               distance = fabs(log(factor / times));
        if ((factor - 1) * (times - 1) <= 0 || distance >= least)
            continue;
        least = distance;
        options->tick_ns = its.raft.tick_ns;
        options->election_base = its.raft.election_base;
        options->election_min = its.raft.election_min;
        options->election_max = its.raft.election_max;
        options->heartbeat = its.raft.heartbeat;
    }
    return isfinite(least);
}

/* Returns the factor nearest to `times` by which the setting can change. */
static double possible_factor(const char *preset, const struct setting *setting,
                              const struct raft_options *options, double times)
{
    const struct node_options was = system_preset_options(preset),
                              now = preset_with_raft_options(preset, options);
    double value = setting_value(setting, &was, &now);
    double wanted =
        setting_is_time(setting) ? round_for_operator(value * times) : floor(value * times);
    wanted = fmax(fmax(wanted, 1), fmax(setting->least, setting->advised_from));
    return (setting->most ? fmin(wanted, setting->most) : wanted) / value;
}

/* Scales the length of a tick, for a system that refuses a timeout with fewer ticks. */
static bool shorten_tick(const char *preset, struct raft_options *options, double times)
{
    if (!setting_advised(preset, TICK))
        return false;
    options->tick_ns = scaled(options->tick_ns / NS_PER_MS, times) * NS_PER_MS;
    return options->tick_ns > 0;
}

bool system_scale_elections(const char *preset, struct raft_options *options, uint64_t by,
                            uint64_t of)
{
    double times = (double)by / (double)of;
    const struct setting *setting = NULL;
    if (!system_allows_any_option(preset)) {
        setting = setting_advised(preset, ELECTION);
        if (!setting)
            return false;
        if (setting->unit == UNIT_OF_PROFILE)
            return apply_nearest_profile(options, times);
        times = possible_factor(preset, setting, options, times);
    }
    const struct raft_options before = *options;
    uint64_t end = options->tick_ns > 0;
    options->election_base = scaled(before.election_base, times);
    options->election_min = scaled(before.election_min, times);
    options->election_max = scaled_maximum(&before, before.election_max, times);
    options->candidate_min = scaled(before.candidate_min, times);
    options->candidate_max = scaled(before.candidate_max, times);
    if (system_lease_follows(preset, &before))
        options->quorum_timeout = scaled(before.quorum_timeout, times);
    if (setting && setting->parts & HEARTBEAT)
        options->heartbeat = scaled(before.heartbeat, times);
    if (setting && before.tick_ns && times < 1 && !system_can_set(preset, &before, options)) {
        *options = before;
        return shorten_tick(preset, options, times) && options->tick_ns != before.tick_ns;
    }
    return options->election_min != before.election_min && options->election_min > end;
}

void system_set_heartbeat(const char *preset, struct raft_options *options, uint64_t heartbeat)
{
    must(!options->tick_ns);
    const struct setting *election = setting_advised(preset, ELECTION);
    const struct setting *setting = setting_advised(preset, HEARTBEAT);
    if (!setting || setting->parts != HEARTBEAT || !setting_is_time(setting) ||
        (election && election->unit == UNIT_OF_BEATS))
        return;
    const struct node_options was = system_preset_options(preset);
    double was_ns = (double)was.raft.heartbeat, value = setting_value(setting, &was, &was);
    double wanted = fmax(round(value * (double)heartbeat / was_ns), fmax(setting->least, 1));
    options->heartbeat = (uint64_t)llround(was_ns * wanted / value);
}

/* ---- describing changes ---- */

static bool same_value(double a, double b)
{
    return fabs(a - b) <= 1e-6;
}

/* Returns true if the list of changes must include this setting. One whose default scales with
 * another is omitted while that default is right. */
static bool should_list_setting(const struct setting *setting, const struct node_options *was,
                                const struct node_options *from, const struct node_options *to)
{
    double value = setting_value(setting, was, to);
    bool follows = setting->follows && same_value(value, setting_default(setting, was, to));
    if (!from)
        return setting->parts & TIMERS && !(follows && setting->unit == UNIT_OF_TICKS);
    double before = setting_value(setting, was, from);
    if (setting->follows && same_value(before, setting_default(setting, was, from)))
        return !follows;
    return !same_value(before, value);
}

/* Appends a setting as a configuration file needs it: a time has either no unit, or no space before
 * the unit. */
static void setting_file_text(const struct setting *setting, double value, struct text *text)
{
    if (!setting_is_time(setting))
        setting_text(setting, value, text);
    else
        text_add(text, "%s = %.10g%s", setting->name, value,
                 setting->unit == UNIT_OF_MS ? "" : "ms");
}

static void add_changes(const char *preset, const struct node_options *from,
                        const struct node_options *to, bool for_file, struct text *text)
{
    struct system_value values[SYSTEM_SETTINGS_MAX];
    struct start_check needed, present = {0};
    const char *before = "";
    if (system_allows_any_option(preset))
        return;
    const struct node_options was = system_preset_options(preset);
    if (!was.raft.tick_ns != !to->raft.tick_ns)
        return;
    if (from) {
        values_of_options(preset, from, values);
        system_check(preset, values, from, &present);
    }
    values_of_options(preset, to, values);
    system_check(preset, values, to, &needed);
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *setting = setting_at(i);
        if (setting_advised(preset, first_part(setting)) != setting)
            continue;
        bool needs = setting->parts & COMPANIONS && needed.instead[i] > 0 &&
                     needed.instead[i] != present.instead[i];
        double value = needs ? needed.instead[i] : setting_value(setting, &was, to);
        if ((needs || should_list_setting(setting, &was, from, to)) && can_advise(setting, value)) {
            text_add(text, "%s", before);
            (for_file ? setting_file_text : setting_text)(setting, value, text);
            before = ", ";
        }
    }
}

void system_add_changes(const char *preset, const struct node_options *from,
                        const struct node_options *to, struct text *text)
{
    add_changes(preset, from, to, false, text);
}

void system_add_file_settings(const char *preset, const struct raft_options *timers,
                              struct text *text)
{
    if (system_allows_any_option(preset))
        return;
    const struct node_options options = preset_with_raft_options(preset, timers);
    add_changes(preset, NULL, &options, true, text);
}

void system_add_settings(const char *preset, const struct raft_options *from,
                         const struct raft_options *to, struct text *text)
{
    if (system_allows_any_option(preset))
        return;
    const struct node_options before = preset_with_raft_options(preset, from ? from : to);
    const struct node_options after = preset_with_raft_options(preset, to);
    system_add_changes(preset, from ? &before : NULL, &after, text);
}
