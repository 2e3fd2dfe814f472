#include <limits.h>
#include <math.h>

#include "sim/analysis/sweep/page.h"
#include "sim/analysis/tune/report.h"
#include "sim/scenario/system_settings.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/notes.h"
#include "sim/show/objectives.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

/* Where the columns of the table begin. */
enum { LABEL = 13, BEAT = 20, P50 = 27, P99 = 35, SPLIT = 43, NEEDLESS = 49 };

/* Settings to copy, under their label. HTML has no labels: there it is a sentence. */
static void print_setting(const char *label, const char *sentence, struct text *setting,
                          struct doc *doc)
{
    bool html = doc->format == DOC_HTML, flags = text_of(setting)[0] == ' ';
    if (html && setting->count)
        text_add(doc_paragraph(doc, "", 0), "%s", sentence);
    text_add((html || flags ? doc_command : doc_paragraph)(doc, label, LABEL), "%s",
             text_of(setting) + flags);
    text_close(setting);
}

/* ---- the recommendation ---- */

void tune_options(const struct tune *tune, bool all, struct doc *doc)
{
    const struct scenario *scenario = tune->scenario;
    const struct raft_options *timers = &tune->candidates[tune->chosen].timers;
    if (tune->candidates[tune->chosen].present)
        return;
    struct option_text options[TIMER_OPTIONS_MAX];
    uint32_t count = timer_options(timers, options);
    struct text setting = {0};
    if (all)
        add_timer_flags(&setting, timers);
    print_setting("  options", "As raftsim flags:", &setting, doc);
    for (uint32_t i = 0; i < count; i++)
        text_add(&setting, "%s\"%s\": %s", i ? ", " : "", options[i].key, options[i].value.text);
    print_setting("  \"raft\"", "In the scenario's \"raft\":", &setting, doc);
    char label[64];
    snprintf(label, sizeof label, "  %s",
             short_name(scenario->preset ? scenario->preset : "", 9).text);
    text_add(&setting, "%s", system_timers_as_config_text(scenario->preset, timers));
    print_setting(label, "In the system's own settings:", &setting, doc);
}

const struct candidate *present_of(const struct tune *tune)
{
    for (uint32_t i = 0; i < tune->count; i++)
        if (tune->candidates[i].present)
            return &tune->candidates[i];
    return NULL;
}

/* " Failover p99: 1.08 s", if there are enough crashes for a p99; else what was seen. */
static void add_p99(const struct candidate *chosen, const struct candidate *now, struct text *text)
{
    enum { HUNDRED = 100 }; /* of fewer p99 is the longest */
    if (!chosen->p99.at.known)
        return;
    if (chosen->p99.bounded)
        text_add(text, " Failover p99 is");
    else
        text_add(text, " The %s of %s failover%s is", chosen->crashes < HUNDRED ? "longest" : "p99",
                 short_count(chosen->crashes).text, chosen->crashes == 1 ? "" : "s");
    text_add(text, " %s", short_span_ms(chosen->p99.at.number).text);
    if (now && !chosen->present && now->p99.at.known)
        text_add(text, " instead of %s", short_span_ms(now->p99.at.number).text);
    text_add(text, ".");
}

void tune_print_advice(const struct tune *tune, struct doc *doc)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    struct judgement judgement = tune_judgement(tune);
    judgement_print(&judgement, doc);
    judgement_close(&judgement);
    if (tune->broken)
        return;
    struct text *text = doc_paragraph(doc, "", 0);
    text_add(text, "This setting ");
    text_add(text, "%s", needless_text(&chosen->needless, false));
    add_p99(chosen, now, text);
    if (now && now != chosen && now->flaw != FLAW_NONE) {
        text_add(text, " ");
        add_flaw(tune, now, text);
    }
    add_placeholders(tune, doc_paragraph(doc, "", 0));
    doc_paint(doc, PAINT_WARN);
}

void tune_objectives(const struct tune *tune, struct doc *doc)
{
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    struct objective_rows rows = {0};
    objective_rows_add(&rows, &chosen->objectives, now == chosen ? NULL : "new");
    if (now && now != chosen)
        objective_rows_add(&rows, &now->objectives, "now");
    objective_rows_print(&rows, doc);
    if (is_partly_checked(chosen)) {
        text_add(doc_paragraph(doc, "", 0),
                 "Limits were checked on only %s of %s seeds (--budget); run raftsim test.",
                 short_count(chosen->checked_seeds).text, short_count(chosen->test_seeds).text);
        doc_paint(doc, PAINT_WARN);
    }
    add_conflict(tune, doc_paragraph(doc, "", 0));
    doc_paint(doc, light_paint(tune_light(tune)));
}

/* ---- the curve ---- */

/* Without the interval where that is too wide for the page. */
static void add_needless(struct text *text, const struct needless *needless, int room)
{
    text_add(text, "%s", needless_rate_text(needless));
    if ((int)text->count <= room || !needless_is_measured(needless))
        return;
    text_clear(text);
    text_add(text, "%s", per_month(needless->rate).text);
}

/* A letter in the terminal, and words in HTML. */
static const char *flaw_mark(const struct doc *doc, enum flaw flaw)
{
    static const char *const letters[] = {
#define X(id, name, mark) mark,
        FLAWS(X)
#undef X
    };
    static const char *const words[] = {[FLAW_VETOED] = "too short",
                                        [FLAW_HARM] = "harmful",
                                        [FLAW_REFUSED] = "invalid",
                                        [FLAW_UNENDED] = "no leader",
                                        [FLAW_UNPLANNED] = "unstable",
                                        [FLAW_UNKNOWN] = "cannot tell",
                                        [FLAW_FLOOR] = "below minimum",
                                        [FLAW_STALL] = "sensitive to pauses",
                                        [FLAW_WORSE] = "worse",
                                        [FLAW_OBJECTIVE] = "misses a limit",
                                        [FLAW_CHECK] = "fails a check",
                                        [FLAW_UNDECIDED] = "undecided",
                                        [FLAW_NONE] = ""};
    return (doc->format == DOC_TEXT ? letters : words)[flaw];
}

static const char *dominated_mark(const struct doc *doc)
{
    return doc->format == DOC_TEXT ? "d" : "no faster";
}

/* The terminal has them in a column before the timeout, and HTML after it in the same cell. */
static void add_marks(struct text *text, const struct tune *tune, uint32_t which,
                      const struct doc *doc)
{
    const struct candidate *one = &tune->candidates[which];
    const char *marks[] = {which == tune->chosen ? chosen_label(tune)
                           : one->present        ? "now"
                                                 : "",
                           flaw_mark(doc, one->flaw), one->dominated ? dominated_mark(doc) : ""};
    if (doc->format == DOC_TEXT) {
        text_add(text, "%s%s%s",
                 which == tune->chosen ? ">"
                 : one->present        ? "*"
                                       : " ",
                 marks[1], marks[2]);
        return;
    }
    for (size_t i = 0, count = 0; i < countof(marks); i++)
        if (*marks[i])
            text_add(text, "%s%s", count++ ? ", " : ": ", marks[i]);
}

static double ms_of(const struct raft_options *timers, uint64_t units)
{
    return (double)(units * timer_unit_ns(timers)) / (double)NS_PER_MS;
}

/* The terminal has room for one interval, that of the needless elections. Returns the room of that
 * column. */
static int open_text_table(struct doc *doc)
{
    static const struct doc_column columns[] = {{"", .at = 0},
                                                {"timeout, ms", .at = 4},
                                                {"ms", .at = BEAT},
                                                {"p50", .at = P50},
                                                {"p99", .at = P99},
                                                {"%", .at = SPLIT},
                                                {"per month", .at = NEEDLESS},
                                                {0}};
    doc_print(doc, "\n    %-*s%-*s%-*s%-*sneedless%s\n", BEAT - 4, "election", P50 - BEAT, "beat,",
              SPLIT - P50, "failover, ms", NEEDLESS - SPLIT, "split",
              doc_is_narrow(doc) ? "" : " elections");
    doc_table(doc, columns);
    return (int)doc->columns - NEEDLESS;
}

/* HTML has one line of titles, and room for all. */
static int open_html_table(struct doc *doc)
{
    static const struct doc_column columns[] = {{"timeout (ms)", .at = 0},
                                                {"heart\u00adbeat (ms)", .right = true},
                                                {"failover p50 (ms)", .right = true},
                                                {"failover p99 (ms)", .right = true},
                                                {"split votes (%)", .right = true},
                                                {"needless per month", .right = true},
                                                {0}};
    doc_table(doc, columns);
    return INT_MAX;
}

static void estimate_cell(const struct estimate *estimate, struct doc *doc)
{
    doc_cell(doc, estimate->at.known ? sweep_number(estimate->at.number).text : "never");
    if (doc->format == DOC_HTML && estimate->bounded)
        doc_interval(doc, sweep_number(estimate->low).text,
                     isfinite(estimate->high) ? sweep_number(estimate->high).text : "never");
}

static bool is_main_row(const struct tune *tune, uint32_t row)
{
    return tune->candidates[row].present || (row + 1 >= tune->chosen && row <= tune->chosen + 1);
}

static void print_table(const struct tune *tune, bool all, struct doc *doc)
{
    int room = doc->format == DOC_TEXT ? open_text_table(doc) : open_html_table(doc);
    for (uint32_t i = 0; i < tune->count; i++) {
        const struct candidate *one = &tune->candidates[i];
        const struct raft_options *timers = &one->timers;
        if (!all && !is_main_row(tune, i))
            continue;
        struct text *range = doc_row(doc, "");
        doc_paint(doc, i == tune->chosen ? PAINT_TITLE : PAINT_NONE);
        if (doc->format == DOC_TEXT) {
            add_marks(range, tune, i, doc);
            range = doc_cell(doc, "");
        }
        text_add(range, "%s", sweep_number(ms_of(timers, timers->election_min)).text);
        if (timers->election_max > timers->election_min)
            text_add(range, "-%s", sweep_number(ms_of(timers, timers->election_max)).text);
        if (doc->format != DOC_TEXT)
            add_marks(range, tune, i, doc);
        doc_cell(doc, short_number(ms_of(timers, timers->heartbeat), 2).text);
        estimate_cell(&one->p50, doc);
        estimate_cell(&one->p99, doc);
        doc_cell(doc, split_percent(one).text);
        add_needless(doc_cell(doc, ""), &one->needless, room);
    }
}

static struct text *legend_line(struct doc *doc, const char *mark)
{
    struct text *text = doc_paragraph(doc, "", 4);
    text_add(text, "%s%s ", mark, doc->format == DOC_TEXT ? "" : ":");
    return text;
}

/* Only the marks that the table has. */
static void print_legend(const struct tune *tune, bool all, struct doc *doc)
{
    uint32_t flaws[FLAW_NONE + 1] = {0}, dominated = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        if (!all && !is_main_row(tune, i))
            continue;
        flaws[tune->candidates[i].flaw]++;
        dominated += tune->candidates[i].dominated;
    }
    if (doc->format == DOC_TEXT)
        text_add(legend_line(doc, ">"), "%s",
                 tune->candidates[tune->chosen].present ? "best, and the current setting"
                                                        : "best, * current setting");
    if (flaws[FLAW_VETOED])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_VETOED)),
                 "too short for the scenario's disks, links, hosts or faults");
    if (flaws[FLAW_HARM])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_HARM)),
                 "causes more harm in the full scenario, or leaves its runs undecided");
    if (flaws[FLAW_REFUSED])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_REFUSED)), "%s would not start",
                 tune->scenario->preset);
    if (flaws[FLAW_UNENDED])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_UNENDED)),
                 "often elects no leader within %d timeouts", CRASH_TIMEOUTS);
    if (flaws[FLAW_OBJECTIVE])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_OBJECTIVE)),
                 "misses an objective, or a check in sweep.expect");
    if (flaws[FLAW_CHECK])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_CHECK)), "fails a check in sweep.expect");
    if (flaws[FLAW_UNDECIDED])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_UNDECIDED)), "leaves an objective undecided");
    if (flaws[FLAW_UNPLANNED])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_UNPLANNED)),
                 "may cause more needless elections than %s allows",
                 objectives_election_rate_limit(tune->scenario) > 0 ? "your limit" : "--spurious");
    if (flaws[FLAW_UNKNOWN])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_UNKNOWN)),
                 "needless elections could not be measured; a larger --budget may help");
    if (flaws[FLAW_FLOOR])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_FLOOR)),
                 "below the minimum for %s at this round-trip time", tune->scenario->preset);
    if (flaws[FLAW_STALL])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_STALL)),
                 "replaces a leader that pauses for %s",
                 short_duration(tune->demands.stall_ns).text);
    if (flaws[FLAW_WORSE])
        text_add(legend_line(doc, flaw_mark(doc, FLAW_WORSE)),
                 "worse than the current setting, according to `raftsim compare`");
    if (dominated)
        text_add(legend_line(doc, dominated_mark(doc)),
                 "a longer timeout fails over at least as fast");
}

void tune_table(const struct tune *tune, bool all, struct doc *doc)
{
    print_table(tune, all, doc);
    print_legend(tune, all, doc);
}

void tune_warnings(const struct tune *tune, struct doc *doc)
{
    add_harm(tune, doc_paragraph(doc, "\nHARM", LABEL));
    doc_paint(doc, PAINT_WARN);
    add_few_samples(tune, doc_paragraph(doc, "\nFEW SAMPLES", LABEL));
    if (tune->placeholders) /* said first */
        return;
    struct text *words = doc_paragraph(doc, "\nOPTIMISTIC", LABEL);
    add_too_good(tune, words);
    if (words->count)
        add_jitter_flag(tune, doc_command(doc, "  add jitter", LABEL));
}

void tune_scenario_words(const struct tune *tune, bool with_settings, struct doc *doc)
{
    struct text *head = doc_paragraph(doc, "\n", 0);
    if (with_settings) {
        text_add(head, "%s: ", tune->scenario->name);
        text_add(head, "%s", settings_words(tune->scenario));
    } else {
        text_add(head, "%s", settings_caveat(tune->scenario));
    }
    text_add(doc_paragraph(doc, "", 0), "%s", system_start_warning(tune->scenario));
    text_add(doc_paragraph(doc, "", 0), "%s", transport_warning(tune->scenario, "--set"));
}

void tune_page(const struct tune_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    doc.colour = report->colour;
    const struct tune *tune = report->tune;
    tune_print_advice(tune, &doc);
    if (tune->broken) {
        doc_write(&doc, out);
        return;
    }
    tune_objectives(tune, &doc);
    notes_print(tune->scenario, NULL, &doc);
    tune_options(tune, report->verbose, &doc);
    tune_warnings(tune, &doc);
    tune_scenario_words(tune, report->verbose, &doc);
    tune_table(tune, report->verbose, &doc);
    doc_print(&doc, "\n");
    if (report->verbose || !tune->placeholders ||
        !system_can_set_election_timeout(tune->scenario->preset))
        add_why_not_shorter(tune, doc_paragraph(&doc, "NOT SHORTER", LABEL));
    if (report->verbose || !flaw_passes(tune->candidates[tune->chosen].flaw))
        add_why_not_longer(tune, doc_paragraph(&doc, "NOT LONGER", LABEL));
    add_basis(tune, doc_paragraph(&doc, "METHOD", LABEL));
    if (report->verbose)
        add_again(report, doc_command(&doc, "again", LABEL));
    add_check(report, doc_command(&doc, "check", LABEL));
    if (report->verbose || tune->candidates[tune->chosen].present)
        add_replay(report, doc_command(&doc, "example", LABEL));
    if (!report->verbose)
        doc_print(&doc, "Add -v for every timeout tried and the full reasoning.\n");
    doc_write(&doc, out);
}
