#include <math.h>

#include "sim/analysis/sweep/page.h"
#include "sim/analysis/tune/report.h"
#include "sim/base/terminal.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/terminal/page.h"

/* Where the columns of the table begin. */
enum { LABEL = 13, BEAT = 16, P50 = 22 };

/* Those that wide estimates before them move to the right. */
struct places {
    size_t p99, split, unplanned;
};

static void print_wrapped(FILE *out, const char *label, const char *words)
{
    struct text text = {0};
    text_add(&text, "%s", label);
    text_wrap(&text, LABEL, terminal_columns(), words);
    fputs(text_of(&text), out);
    text_close(&text);
}

/* ---- the recommendation ---- */

static void print_options(const struct tune_report *report, const struct raft_options *timers,
                          FILE *out)
{
    const struct scenario *scenario = report->tune->scenario;
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(timers, options);
    struct text flags = {0}, json = {0}, own = {0}, line = {0};
    add_timer_flags(&flags, timers);
    add_command(&line, "  options    ", text_of(&flags) + 1, terminal_columns());
    fputs(text_of(&line), out);
    for (uint32_t i = 0; i < count; i++)
        text_add(&json, "%s\"%s\": %s", i ? ", " : "", options[i].key, options[i].value.text);
    print_wrapped(out, "  \"raft\"", text_of(&json));
    system_add_settings(scenario->preset, NULL, timers, &own);
    if (own.count) {
        struct text label = {0};
        text_add(&label, "  %s", short_name(scenario->preset, 9).text);
        print_wrapped(out, text_of(&label), text_of(&own));
        text_close(&label);
    }
    text_close(&flags);
    text_close(&json);
    text_close(&own);
    text_close(&line);
}

static const struct candidate *present_of(const struct tune *tune)
{
    for (uint32_t i = 0; i < tune->count; i++)
        if (tune->candidates[i].present)
            return &tune->candidates[i];
    return NULL;
}

/* " Of 100 failovers 99 take up to 1083 ms", where the sample says so much; else what was seen. */
static void add_p99(const struct candidate *chosen, const struct candidate *now, struct text *text)
{
    enum { HUNDRED = 100 }; /* of fewer p99 is the longest */
    if (!chosen->p99.at.known)
        return;
    if (chosen->p99.bounded)
        text_add(text, " Of 100 failovers 99 take up to");
    else
        text_add(text, " %s after %s crash%s took up to",
                 chosen->crashes < HUNDRED ? "Failovers" : "99 % of the failovers",
                 short_count(chosen->crashes).text, chosen->crashes == 1 ? "" : "es");
    text_add(text, " %s ms", sweep_number(chosen->p99.at.number).text);
    if (now && !chosen->present && now->p99.at.known)
        text_add(text, ", instead of %s ms", sweep_number(now->p99.at.number).text);
    text_add(text, ".");
}

static void print_advice(const struct tune_report *report, FILE *out)
{
    const struct tune *tune = report->tune;
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    const struct raft_options *timers = &chosen->timers;
    struct text text = {0};
    text_add(&text, "%s: election timeout %s, heartbeat %s", advice_word(tune),
             timeout_words(timers).text,
             short_duration(timers->heartbeat * timer_unit_ns(timers)).text);
    if (now && !chosen->present)
        text_add(&text, " (now %s and %s)", timeout_words(&now->timers).text,
                 short_duration(now->timers.heartbeat * timer_unit_ns(&now->timers)).text);
    if (chosen->flaw == FLAW_NONE)
        text_add(&text, ", if no host stalls for more than %s",
                 short_duration(tune->demands.stall_ns).text);
    text_add(&text, ".");
    add_p99(chosen, now, &text);
    if (now && now->flaw != FLAW_NONE) {
        text_add(&text, " ");
        add_flaw(tune, now, &text);
    }
    fputc('\n', out);
    struct text wrapped = {0};
    text_wrap(&wrapped, 0, terminal_columns(), text_of(&text));
    fputs(text_of(&wrapped), out);
    if (!chosen->present)
        print_options(report, timers, out);
    text_close(&wrapped);
    text_close(&text);
}

/* ---- the curve ---- */

static void add_estimate(struct text *text, const struct estimate *estimate)
{
    text_add(text, "%s", estimate->at.known ? sweep_number(estimate->at.number).text : "never");
    if (estimate->bounded)
        text_add(text, " [%s, ", sweep_number(estimate->low).text);
    if (estimate->bounded)
        text_add(text, "%s]", isfinite(estimate->high) ? sweep_number(estimate->high).text : "-");
}

/* "0 in 2.3 d", never wider than that. */
static void add_none_in(struct text *text, double days)
{
    double hours = days * 24, seconds = hours * 3600;
    if (seconds < 1000)
        text_add(text, "0 in %.0f s", seconds);
    else if (hours < 24)
        text_add(text, "0 in %s h", short_number(hours, hours < 10).text);
    else
        text_add(text, "0 in %s d", short_number(days, days < 10).text);
}

/* "9.3 [4.3, 17.7]", without the interval where that is too wide for the page. */
static void add_unplanned(struct text *text, const struct candidate *candidate, double allowed)
{
    struct confidence bounds = count_interval(candidate->unplanned);
    double days = candidate->days;
    struct text interval = {0};
    if (candidate->unplanned) {
        text_add(text, "%s", sweep_number((double)candidate->unplanned / days).text);
        text_add(&interval, " [%s, ", sweep_number(bounds.low / days).text);
        text_add(&interval, "%s]", sweep_number(bounds.high / days).text);
        if (text->count + interval.count <= terminal_columns())
            text_add(text, "%s", text_of(&interval));
    } else if (candidate->calculated > allowed) {
        text_add(text, "~ %s", short_number(candidate->calculated, 2).text);
    } else {
        add_none_in(text, days); /* settings are not simulated for equally long */
    }
    text_close(&interval);
}

static void add_marks(struct text *text, const struct tune *tune, uint32_t which)
{
    static const char *const marks[] = {
#define X(id, name, mark) mark,
        FLAWS(X)
#undef X
    };
    const struct candidate *one = &tune->candidates[which];
    text_add(text, "%s%s%s",
             which == tune->chosen ? ">"
             : one->present        ? "*"
                                   : " ",
             marks[one->flaw], one->dominated ? "d" : "");
    text_column(text, 4, 1);
}

static double ms_of(const struct raft_options *timers, uint64_t units)
{
    return (double)(units * timer_unit_ns(timers)) / (double)NS_PER_MS;
}

static size_t estimate_width(const struct estimate *estimate)
{
    struct text text = {0};
    add_estimate(&text, estimate);
    size_t width = text_width(text_of(&text));
    text_close(&text);
    return width;
}

static struct places find_places(const struct tune *tune)
{
    size_t p50 = 17, p99 = 18, split = 4;
    for (uint32_t i = 0; i < tune->count; i++) {
        size_t width = estimate_width(&tune->candidates[i].p50);
        p50 = width > p50 ? width : p50;
        width = estimate_width(&tune->candidates[i].p99);
        p99 = width > p99 ? width : p99;
    }
    size_t p99_at = P50 + p50 + 1, split_at = p99_at + p99 + 1;
    return (struct places){p99_at, split_at, split_at + split + 1};
}

static void print_candidate(const struct tune *tune, const struct places *places, uint32_t which,
                            FILE *out)
{
    const struct candidate *one = &tune->candidates[which];
    const struct raft_options *timers = &one->timers;
    struct text text = {0};
    add_marks(&text, tune, which);
    text_add(&text, "%s-%s", sweep_number(ms_of(timers, timers->election_min)).text,
             sweep_number(ms_of(timers, timers->election_max)).text);
    text_column(&text, BEAT, 1);
    text_add(&text, "%s", short_number(ms_of(timers, timers->heartbeat), 2).text);
    text_column(&text, P50, 1);
    add_estimate(&text, &one->p50);
    text_column(&text, places->p99, 1);
    add_estimate(&text, &one->p99);
    text_column(&text, places->split, 1);
    text_add(&text, "%s", split_percent(one).text);
    text_column(&text, places->unplanned, 1);
    add_unplanned(&text, one, tune->demands.a_day);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
}

static void print_table(const struct tune *tune, FILE *out)
{
    struct places places = find_places(tune);
    int p50 = (int)places.p99 - P50, p99 = (int)(places.split - places.p99);
    fprintf(out, "\n    election    beat, %-*ssplit unplanned\n", p50 + p99 - 5,
            "failover after a crash");
    fprintf(out, "    timeout, ms ms    %-*s%-*s%%    a day\n", p50, "p50 [95 %]", p99,
            "p99 [95 %]");
    for (uint32_t i = 0; i < tune->count; i++)
        print_candidate(tune, &places, i, out);
}

/* Of the marks that are there. */
static void print_legend(const struct tune *tune, FILE *out)
{
    uint32_t flaws[FLAW_NONE + 1] = {0}, dominated = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        flaws[tune->candidates[i].flaw]++;
        dominated += tune->candidates[i].dominated;
    }
    fputs(tune->candidates[tune->chosen].present ? "    > now, and best\n" : "    > best   * now\n",
          out);
    if (flaws[FLAW_UNENDED])
        fprintf(out, "    n often no leader within %d timeouts\n", CRASH_TIMEOUTS);
    if (flaws[FLAW_UNPLANNED])
        fputs("    u replaces working leaders more often than --spurious allows\n", out);
    if (flaws[FLAW_STALL])
        fprintf(out, "    s replaces a leader that stands still for %s\n",
                short_duration(tune->demands.stall_ns).text);
    if (dominated)
        fputs("    d a longer timeout is no slower\n", out);
    fputc('\n', out);
}

static void print_trouble(const struct tune *tune, FILE *out)
{
    if (tune->broken)
        fprintf(out, "\nSAFETY BROKE in %s runs: raftsim sweep looks for the reason.\n",
                short_count(tune->broken).text);
    if (tune->lost)
        fprintf(out, "\nraftsim crashed on %s runs.\n", short_count(tune->lost).text);
}

static void print_too_good(const struct tune *tune, FILE *out)
{
    struct text words = {0}, flag = {0}, line = {0};
    add_too_good(tune, &words);
    add_jitter_flag(tune, &flag);
    if (words.count) {
        fputc('\n', out);
        print_wrapped(out, "TOO GOOD", text_of(&words));
    }
    if (words.count && flag.count) {
        add_command(&line, "  add some   ", text_of(&flag), terminal_columns());
        fputs(text_of(&line), out);
    }
    text_close(&words);
    text_close(&flag);
    text_close(&line);
}

void tune_page(const struct tune_report *report, FILE *out)
{
    const struct tune *tune = report->tune;
    struct text text = {0};
    text_add(&text, "%s: ", tune->scenario->name);
    settings_words(tune->scenario, &text);
    struct text head = {0};
    text_wrap(&head, 0, terminal_columns(), text_of(&text));
    fputs(text_of(&head), out);
    print_advice(report, out);
    print_too_good(tune, out);
    print_table(tune, out);
    print_legend(tune, out);
    text_clear(&text);
    add_why_not_shorter(tune, &text);
    print_wrapped(out, "NOT SHORTER", text_of(&text));
    text_clear(&text);
    add_why_not_longer(tune, &text);
    print_wrapped(out, "NOT LONGER", text_of(&text));
    text_clear(&text);
    add_basis(tune, &text);
    print_wrapped(out, "RESTS ON", text_of(&text));
    text_clear(&text);
    text_clear(&head);
    add_again(report, &text);
    add_command(&head, "again        ", text_of(&text), terminal_columns());
    text_clear(&text);
    add_check(report, &text);
    if (text.count)
        add_command(&head, "check        ", text_of(&text), terminal_columns());
    fputs(text_of(&head), out);
    print_trouble(tune, out);
    text_close(&text);
    text_close(&head);
}
