#include <math.h>

#include "sim/analysis/sweep/page.h"
#include "sim/analysis/tune/report.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* Where the columns of the table begin. */
enum { LABEL = 13, BEAT = 16, P50 = 22 };

/* ---- the recommendation ---- */

static void print_options(const struct tune_report *report, const struct raft_options *timers,
                          struct doc *doc)
{
    const struct scenario *scenario = report->tune->scenario;
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(timers, options);
    struct text flags = {0};
    add_timer_flags(&flags, timers);
    text_add(doc_command(doc, "  options", LABEL), "%s", text_of(&flags) + 1);
    text_close(&flags);
    struct text *json = doc_paragraph(doc, "  \"raft\"", LABEL);
    for (uint32_t i = 0; i < count; i++)
        text_add(json, "%s\"%s\": %s", i ? ", " : "", options[i].key, options[i].value.text);
    char label[64];
    snprintf(label, sizeof label, "  %s",
             short_name(scenario->preset ? scenario->preset : "", 9).text);
    system_add_settings(scenario->preset, NULL, timers, doc_paragraph(doc, label, LABEL));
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

static void print_advice(const struct tune_report *report, struct doc *doc)
{
    const struct tune *tune = report->tune;
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    const struct raft_options *timers = &chosen->timers;
    struct text *text = doc_paragraph(doc, "\n", 0);
    bool kraft = scenario_is_kraft(tune->scenario);
    text_add(text, "%s: %s timeout %s, %s %s", advice_word(tune), kraft ? "fetch" : "election",
             timeout_words(timers).text, kraft ? "an idle record every" : "heartbeat",
             short_duration(timers->heartbeat * timer_unit_ns(timers)).text);
    if (now && !chosen->present)
        text_add(text, " (now %s and %s)", timeout_words(&now->timers).text,
                 short_duration(now->timers.heartbeat * timer_unit_ns(&now->timers)).text);
    if (chosen->flaw == FLAW_NONE)
        text_add(text, ", if no host stalls for more than %s",
                 short_duration(tune->demands.stall_ns).text);
    text_add(text, ".");
    add_p99(chosen, now, text);
    if (now && now->flaw != FLAW_NONE) {
        text_add(text, " ");
        add_flaw(tune, now, text);
    }
    if (!chosen->present)
        print_options(report, timers, doc);
}

/* ---- the curve ---- */

static void add_estimate(struct text *text, const struct estimate *estimate, bool narrow)
{
    text_add(text, "%s", estimate->at.known ? sweep_number(estimate->at.number).text : "never");
    if (estimate->bounded && !narrow)
        text_add(text, " [%s, %s]", sweep_number(estimate->low).text,
                 isfinite(estimate->high) ? sweep_number(estimate->high).text : "-");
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
static void add_unplanned(struct text *text, const struct candidate *candidate, double allowed,
                          int room)
{
    struct confidence bounds = count_interval(candidate->unplanned);
    double days = candidate->days;
    struct text interval = {0};
    if (candidate->unplanned) {
        text_add(text, "%s", sweep_number((double)candidate->unplanned / days).text);
        text_add(&interval, " [%s, ", sweep_number(bounds.low / days).text);
        text_add(&interval, "%s]", sweep_number(bounds.high / days).text);
        if ((int)(text->count + interval.count) <= room)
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
}

static double ms_of(const struct raft_options *timers, uint64_t units)
{
    return (double)(units * timer_unit_ns(timers)) / (double)NS_PER_MS;
}

static int widen(int least, const struct estimate *estimate)
{
    struct text text = {0};
    add_estimate(&text, estimate, false);
    int width = (int)text.count + 1;
    text_close(&text);
    return width > least ? width : least;
}

/* Wide estimates move the columns after them. A narrow page has no intervals. */
static void print_table(const struct tune *tune, struct doc *doc)
{
    bool narrow = doc_is_narrow(doc);
    int p50 = narrow ? 11 : 18, p99 = narrow ? 12 : 19;
    for (uint32_t i = 0; i < tune->count && !narrow; i++) {
        p50 = widen(p50, &tune->candidates[i].p50);
        p99 = widen(p99, &tune->candidates[i].p99);
    }
    int split = P50 + p50 + p99, unplanned = split + 5;
    const struct doc_column columns[] = {{"", .at = 0},
                                         {"timeout, ms", .at = 4},
                                         {"ms", .at = BEAT},
                                         {narrow ? "p50" : "p50 [95 %]", .at = P50},
                                         {narrow ? "p99" : "p99 [95 %]", .at = P50 + p50},
                                         {"%", .at = split},
                                         {"a day", .at = unplanned},
                                         {0}};
    doc_print(doc, "\n    election    beat, %-*ssplit unplanned\n", p50 + p99 - 5,
              "failover after a crash ");
    doc_table(doc, columns);
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        const struct raft_options *timers = &one->timers;
        add_marks(doc_row(doc, ""), tune, i);
        struct text *range = doc_cell(doc, sweep_number(ms_of(timers, timers->election_min)).text);
        if (timers->election_max > timers->election_min)
            text_add(range, "-%s", sweep_number(ms_of(timers, timers->election_max)).text);
        doc_cell(doc, short_number(ms_of(timers, timers->heartbeat), 2).text);
        add_estimate(doc_cell(doc, ""), &one->p50, narrow);
        add_estimate(doc_cell(doc, ""), &one->p99, narrow);
        doc_cell(doc, split_percent(one).text);
        add_unplanned(doc_cell(doc, ""), one, tune->demands.a_day, (int)doc->columns - unplanned);
    }
}

/* Of the marks that are there. */
static void print_legend(const struct tune *tune, struct doc *doc)
{
    uint32_t flaws[FLAW_NONE + 1] = {0}, dominated = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        flaws[tune->candidates[i].flaw]++;
        dominated += tune->candidates[i].dominated;
    }
    doc_print(doc, tune->candidates[tune->chosen].present ? "    > now, and best\n"
                                                          : "    > best   * now\n");
    if (flaws[FLAW_HARM])
        doc_print(doc, "    h adds a harm to the whole scenario, or leaves it undecided\n");
    if (flaws[FLAW_REFUSED])
        doc_print(doc, "    r %s would not start\n", tune->scenario->preset);
    if (flaws[FLAW_UNENDED])
        doc_print(doc, "    n often no leader within %d timeouts\n", CRASH_TIMEOUTS);
    if (flaws[FLAW_UNPLANNED])
        text_add(doc_paragraph(doc, "    u", 6),
                 "replaces working leaders more often than --spurious allows");
    if (flaws[FLAW_STALL])
        doc_print(doc, "    s replaces a leader that stands still for %s\n",
                  short_duration(tune->demands.stall_ns).text);
    if (dominated)
        doc_print(doc, "    d a longer timeout is no slower\n");
    doc_print(doc, "\n");
}

static void print_trouble(const struct tune *tune, struct doc *doc)
{
    if (tune->broken)
        doc_print(doc, "\nSAFETY BROKEN in %s runs: raftsim sweep looks for the reason.\n",
                  short_count(tune->broken).text);
    if (tune->lost)
        doc_print(doc, "\nraftsim crashed on %s runs.\n", short_count(tune->lost).text);
    add_harm(tune, doc_paragraph(doc, "\nHARM", LABEL));
    doc_paint(doc, PAINT_WARN);
}

static void print_too_good(const struct tune *tune, struct doc *doc)
{
    struct text *words = doc_paragraph(doc, "\nTOO GOOD", LABEL);
    add_too_good(tune, words);
    if (words->count)
        add_jitter_flag(tune, doc_command(doc, "  add some", LABEL));
}

void tune_page(const struct tune_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    const struct tune *tune = report->tune;
    struct text *head = doc_paragraph(&doc, "", 0);
    text_add(head, "%s: ", tune->scenario->name);
    settings_words(tune->scenario, head);
    protocol_caveat(tune->scenario, doc_paragraph(&doc, "", 0));
    transport_caveat(tune->scenario, "--set", doc_paragraph(&doc, "", 0));
    print_trouble(tune, &doc);
    print_advice(report, &doc);
    print_too_good(tune, &doc);
    print_table(tune, &doc);
    print_legend(tune, &doc);
    add_why_not_shorter(tune, doc_paragraph(&doc, "NOT SHORTER", LABEL));
    add_why_not_longer(tune, doc_paragraph(&doc, "NOT LONGER", LABEL));
    add_basis(tune, doc_paragraph(&doc, "RESTS ON", LABEL));
    add_again(report, doc_command(&doc, "again", LABEL));
    add_check(report, doc_command(&doc, "check", LABEL));
    doc_write(&doc, out);
}
