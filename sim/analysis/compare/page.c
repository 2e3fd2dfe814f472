#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/compare/figures.h"
#include "sim/base/quantity.h"
#include "sim/scenario/find.h"
#include "sim/scenario/settings.h"
#include "sim/scenario/time_scale.h"
#include "sim/show/notes.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

static bool is_brief(const struct compare_report *report, const struct doc *doc)
{
    return !report->verbose && doc->format == DOC_TEXT;
}

/* ---- who is compared ---- */

static void add_side(struct text *text, const struct compare_report *report, uint32_t side,
                     bool brief)
{
    const struct variant *variant = &report->variants[side];
    bool other_file = strcmp(variant->file, report->variants[0].file) != 0;
    if (brief && (side == 0 || other_file)) {
        text_escape(text, variant->file);
    } else if (side == 0 || other_file) {
        text_add(text, "%s: ", variant->scenario.name);
        text_add(text, "%s", settings_words(&variant->scenario));
    }
    for (uint32_t i = side ? report->both : 0; i < variant->settings.count; i++) {
        if (is_config_file_setting(variant->items[i]))
            continue;
        text_add(text, "%s", i || other_file || side == 0 ? " " : "");
        text_shell(text, variant->items[i]);
    }
    if ((brief || (side > 0 && !other_file)) && variant->scenario.deployed)
        text_add(text, "%ssettings from %s", text->count ? ", " : "", variant->scenario.deployed);
}

/* A matrix may have many such sides: print the rule for the first, and name the others. */
static void add_unstarted(const struct compare_report *report, struct text *text)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < report->runs->side_count; i++) {
        struct text why = {0};
        text_add(&why, "%s", system_start_warning(&report->variants[i].scenario));
        if (why.count && !count++)
            text_add(text, "Under %s, %s", side_name(report, i).text, text_of(&why));
        else if (why.count)
            text_add(text, "%s %s", count == 2 ? " It would also fail to start under" : ",",
                     side_name(report, i).text);
        text_close(&why);
    }
    text_add(text, "%s", count > 1 ? "." : "");
}

const char *describe_ignored_settings(const struct scenario *scenario, const char *subject)
{
    struct text *text = &(struct text){0};
    struct text options = {0};
    const char *lacks = "";
    for (uint32_t id = 1; id <= scenario->node_count && !*lacks; id++)
        lacks = ignored_settings(scenario, id);
    text_add(&options, "%s",
             ignored_options_text(&scenario->ignored, *lacks ? " and ignores " : " ignores "));
    if (*lacks || options.count)
        text_add(text, "%s%s%s%s.", subject, *lacks ? " runs without " : "", lacks,
                 text_of(&options));
    text_close(&options);
    text_add(text, "%s", settings_declared_timeouts(scenario));
    return str_take(text);
}

/* Adds the sentence unless the text already has it, and empties it. */
static void add_once(struct text *sentence, struct text *text)
{
    if (!strstr(text_of(text), text_of(sentence)))
        text_add(text, "%s%s", text->count ? " " : "", text_of(sentence));
    text_clear(sentence);
}

/* What the libraries of all sides leave out. */
static void add_left_out(const struct compare_report *report, struct text *text)
{
    struct text sentence = {0};
    bool is_pair = report->runs->side_count == 2 && !report->axis_count;
    for (uint32_t i = 0; i < report->runs->side_count; i++) {
        const char *subject = !is_pair ? "In at least one row, the library"
                              : i      ? "B's library"
                                       : "A's library";
        text_add(&sentence, "%s",
                 describe_ignored_settings(&report->variants[i].scenario, subject));
        add_once(&sentence, text);
        if (strcmp(time_scale_note(report->variants[i].scenario.description),
                   time_scale_note(report->variants[0].scenario.description)) != 0)
            text_add(&sentence, "Faults and latencies differ too, because \"" TIME_SCALE_KEY
                                "\" scales them to each election timeout.");
        add_once(&sentence, text);
        if (!is_pair && report->variants[i].scenario.deployed) /* a pair lists its settings */
            text_add(&sentence, "Using settings from %s.", report->variants[i].scenario.deployed);
        add_once(&sentence, text);
    }
    text_close(&sentence);
}

const char *compare_warnings(const struct compare_report *report)
{
    struct text *text = &(struct text){0};
    add_unstarted(report, text);
    add_left_out(report, text);
    return str_take(text);
}

const char *compare_caveat(const struct compare_report *report)
{
    struct text *text = &(struct text){0};
    struct text transport = {0};
    text_add(text, "%s", compare_warnings(report));
    text_add(text, "%s", early_stop_warning(&report->variants[0].scenario));
    for (uint32_t i = 0; i < report->runs->side_count; i++)
        if (report->variants[i].scenario.tcp)
            return str_take(text);
    for (uint32_t i = 0; i < report->runs->side_count && !transport.count; i++)
        text_add(
            &transport, "%s",
            transport_warning(&report->variants[i].scenario, report->judged ? "--both" : "--set"));
    text_add(text, "%s%s", text->count && transport.count ? " " : "", text_of(&transport));
    text_close(&transport);
    return str_take(text);
}

void print_other_changes(const struct text *others, struct doc *doc)
{
    if (others->count)
        text_add(doc_paragraph(doc, "Also", 12), "%schanged, but not simulated: %s",
                 doc->format == DOC_TEXT ? "" : "Also ", text_of(others));
}

void compare_notes(const struct compare_report *report, struct doc *doc)
{
    const struct scenario *scenarios[SIDES_MAX];
    struct short_text names[SIDES_MAX];
    uint32_t count = 0, first = report->axis_count ? report->first_row : 0;
    for (uint32_t side = first; side < report->side_count; side++) {
        scenarios[count] = &report->variants[side].scenario;
        names[count++] = side_name(report, side);
    }
    notes_print_all(scenarios, names, count, doc);
    if (report->side_count != 2)
        return;
    struct text others = list_other_changes(report->variants[0].scenario.deployed_shape,
                                            report->variants[1].scenario.deployed_shape);
    print_other_changes(&others, doc);
    text_close(&others);
}

void compare_settings(const struct compare_report *report, struct doc *doc)
{
    const struct comparison *first = report_comparison(report, 1, 0);
    for (uint32_t i = 0; i < 2; i++) {
        struct text words = {0};
        add_side(&words, report, i, is_brief(report, doc));
        text_add(doc_paragraph(doc, side_name(report, i).text, 3), "%s%s%s",
                 doc->format == DOC_TEXT ? "" : side_name(report, i).text,
                 doc->format == DOC_TEXT ? "" : ": ", text_of(&words));
        text_close(&words);
    }
    text_add(doc_paragraph(doc, "", 0),
             report->runs->added ? "Seeds were added to judge this change: A and B ran the same %s."
                                 : "A and B ran the same %s, so their runs are compared in pairs.",
             short_counted(first->seeds, "seed").text);
    text_add(doc_paragraph(doc, "", 0), "%s", compare_caveat(report));
}

/* ---- what was found ---- */

static struct short_text compare_number(const struct comparison *c, struct value value)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    return value.known ? metric_number(metric, value.number) : (struct short_text){"-"};
}

static void print_change(const struct comparison *c, const struct change *change, struct doc *doc)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    bool of_seeds = change == &c->changes[CHANGE_SEED];
    if ((change == &c->changes[CHANGE_P999] && !change->bounded) ||
        !(change->gap.known || change->a.known || change->b.known))
        return;
    doc_row(doc, of_seeds ? "median paired difference" : change->name);
    doc_cell(doc, of_seeds ? "" : compare_number(c, change->a).text);
    doc_cell(doc, of_seeds ? "" : compare_number(c, change->b).text);
    text_add(doc_cell(doc, change->gap.known && change->gap.number > 0 ? "+" : ""), "%s",
             compare_number(c, change->gap).text);
    if (change->bounded) {
        metric_interval(metric, change->paired, doc);
        bool unsafe =
            c->rates[RATE_BROKEN].sides[1].hits > 0; /* such a run ends early: it is not faster */
        doc_cell(doc, unsafe || change->sure == RATING_SAME ? "" : rating_name(change->sure));
    } else {
        doc_cell(doc, c->unended[0] + c->unended[1] ? "too few finished" : "too few");
        if (doc->format != DOC_HTML)
            doc_cell(doc, doc_is_narrow(doc) ? "too few" : "");
    }
}

/* What the pairs are worth. */
static void print_apart(const struct comparison *c, struct doc *doc)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    const struct change *change = &c->changes[CHANGE_P50];
    if (!change->bounded || doc_is_narrow(doc) || doc->format != DOC_TEXT)
        return;
    double paired = change->paired.high - change->paired.low;
    double apart = change->apart.high - change->apart.low;
    doc_print(doc, "  %-49s  %s", "p50 if the seeds were not paired",
              metric_bounds(metric, change->apart).text);
    /* Where every seed moves alike, the paired interval is only rounding. */
    if (apart > paired && apart < 1000 * paired)
        doc_print(doc, ", %s x as wide", short_number(apart / paired, 1).text);
    doc_print(doc, "\n");
}

static void print_counts(const struct comparison *c, struct doc *doc)
{
    if (c->samples[0].count != c->samples[1].count || c->unpaired)
        text_add(doc_paragraph(doc, "", 2),
                 "A has %s samples and B has %s; %s could not be paired.",
                 short_count(c->samples[0].count).text, short_count(c->samples[1].count).text,
                 short_count(c->unpaired).text);
    if (c->unended[0] + c->unended[1])
        text_add(doc_paragraph(doc, "", 2),
                 "Unfinished samples (%s under A, %s under B) count as slower than all others.",
                 short_count(c->unended[0]).text, short_count(c->unended[1]).text);
}

/* Narrow tables leave out the intervals, which --format json has. */
void compare_table(const struct comparison *c, const char *title, struct doc *doc)
{
    const struct doc_column columns[] = {{title, .at = 2, .heading = true},
                                         {"A", .at = 33, .right = true, .breaks = true},
                                         {"B", .at = 42, .right = true},
                                         {"B - A", .at = 51, .right = true},
                                         {"95 % interval", .at = 53, .narrow = DOC_HIDDEN},
                                         {"at 99 %", .at = 73, .narrow = 53},
                                         {0}};
    const struct doc_column html[] = {{"", .at = 0}, columns[1], columns[2],
                                      columns[3],    columns[5], {0}};
    if (doc->format == DOC_HTML)
        text_add(doc_table(doc, html), "Change in %s, with its 95 %% interval", title);
    else
        doc_table(doc, columns);
    for (int row = 0; row < CHANGES; row++)
        print_change(c, &c->changes[row], doc);
    /* Where each run has one failover, and only that, it would say the mean again. */
    if (c->outage.name && c->outage.gap.number != c->changes[CHANGE_MEAN].gap.number)
        print_change(c, &c->outage, doc);
}

void compare_legend(struct doc *doc)
{
    text_add(doc_paragraph(doc, "", 2),
             "The last column marks changes that are significant at 99 %% confidence.");
}

static void print_moved(const struct comparison *c, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, "\n", 0);
    double pairs = (double)c->all.pairs;
    for (enum phase phase = 0; c->has_phases && phase < PHASE_COUNT; phase++) {
        if (c->all.phases[phase] == 0)
            continue;
        if (!text->count)
            text_add(text, "Mean change by phase (%s that finished):",
                     short_counted(c->all.pairs, "pair").text);
        text_add(text, " %s %s%s,", phase_words(phase), c->all.phases[phase] > 0 ? "+" : "",
                 short_span_ms(c->all.phases[phase] / pairs).text);
    }
    if (text->count)
        text_add(text, " total %s%s.", c->all.sum > 0 ? "+" : "",
                 short_span_ms(c->all.sum / pairs).text);
}

/* ", most of it in prevote", ", 0.9 terms fewer" */
static void add_reason(struct text *text, const struct comparison *c, const struct movers *movers)
{
    enum phase most = 0;
    for (enum phase phase = 1; phase < PHASE_COUNT; phase++)
        if (movers->phases[phase] * movers->sum > movers->phases[most] * movers->sum)
            most = phase;
    if (c->has_phases && movers->phases[most] / movers->sum >= 0.5)
        text_add(text, ", mostly in the %s phase", phase_words(most));
    double terms = c->has_terms ? movers->terms / (double)movers->pairs : 0;
    if (fabs(terms) >= 0.1)
        text_add(text, ", with %s %s term%s", short_number(fabs(terms), 1).text,
                 terms < 0 ? "fewer" : "more",
                 strcmp(short_number(fabs(terms), 1).text, "1") == 0 ? "" : "s");
}

/* In %, rounded so that this share and that of the `others`, printed before it, add up to theirs
 * together. */
static double share_of(const struct comparison *c, const struct movers *movers, uint64_t others)
{
    double tenths = 1000.0 / (double)c->pairs;
    return (round((double)(movers->pairs + others) * tenths) - round((double)others * tenths)) / 10;
}

static void print_movers(const struct comparison *c, const struct movers *movers, uint64_t others,
                         struct doc *doc)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    struct text *text = doc_paragraph(doc, "", 2);
    if (movers->pairs == 0)
        return;
    text_add(text, "B is %s in ",
             c->has_phases ? (movers->sum < 0 ? "faster" : "slower")
                           : (movers->sum < 0 ? "lower" : "higher"));
    if (movers->pairs == c->pairs)
        text_add(text, "every pair");
    else
        text_add(text, "%s %% of the pairs", short_number(share_of(c, movers, others), 1).text);
    text_add(text, ", by %s on average",
             metric_amount(metric, fabs(movers->sum) / (double)movers->pairs).text);
    add_reason(text, c, movers);
    text_add(text, ".");
}

/* ---- rates ---- */

static struct short_text percent(double hundredths)
{
    struct short_text text;
    snprintf(text.text, sizeof text.text, "%.*f", hundredths < 10000 ? 2 : 0, hundredths / 100);
    return text;
}

static void rate_cell(const struct rate *rate, int which, struct doc *doc)
{
    double share = (double)rate->sides[which].hits / (double)rate->sides[which].count;
    if (rate->sides[which].hits == 0)
        doc_cell(doc, "0");
    else
        text_add(doc_cell(doc, percent(share * 10000).text),
                 doc_is_narrow(doc) ? " %%" : " %% [%s, %s]",
                 percent(floor(hit_rate_interval(&rate->sides[which]).low * 10000)).text,
                 percent(ceil(hit_rate_interval(&rate->sides[which]).high * 10000)).text);
}

/* Only the first rate depends on the metric: the others are printed once, `with_runs`. */
static void print_rates(const struct comparison *c, bool with_runs, struct doc *doc)
{
    static const struct doc_column columns[] = {{"", .at = 2},
                                                {"A", .at = 27},
                                                {"B", .at = 50, .narrow = 42},
                                                {"", .at = 74, .narrow = 52},
                                                {0}};
    if (with_runs || c->has_terms)
        doc_print(doc, "\n");
    doc_table(doc, columns);
    for (int i = c->has_terms ? 0 : 1; i < (with_runs ? RATES : 1); i++) {
        const struct rate *rate = &c->rates[i];
        if (rate->sides[0].count == 0 || rate->sides[1].count == 0)
            continue;
        doc_row(doc, rate_title(rate->name));
        rate_cell(rate, 0, doc);
        rate_cell(rate, 1, doc);
        doc_cell(doc, rate->sure == RATING_SAME ? "" : rating_name(rate->sure));
    }
}

/* Three digits of a number that may be of any size. */
static struct short_text short_rate(double number)
{
    if (number >= 100)
        return short_count((uint64_t)(number + 0.5));
    return short_number(number, number < 0.1 ? 4 : number < 10 ? 2 : 1);
}

/* Unplanned elections a day of simulated time; none seen: what they are below, in 95 of 100. */
static struct short_text daily_text(const struct comparison *c, int which)
{
    struct short_text text;
    uint64_t count = c->unplanned[which].hits;
    double days = c->simulated_days[which];
    struct confidence bounds = hit_total_interval(&c->unplanned[which]);
    if (count == 0)
        snprintf(text.text, sizeof text.text, "0 (below %.12s)",
                 short_rate(count_below(0) / days).text);
    else
        snprintf(text.text, sizeof text.text, "%.10s [%.10s, %.10s]",
                 short_rate((double)count / days).text, short_rate(bounds.low / days).text,
                 short_rate(bounds.high / days).text);
    return text;
}

/* ---- where to look ---- */

static double size_of(const struct extreme *extreme)
{
    return extreme->seed == UINT64_MAX              ? -1
           : isinf(extreme->a) || isinf(extreme->b) ? (double)INFINITY
                                                    : fabs(extreme->b - extreme->a);
}

static void print_extremes(const struct compare_report *report, const struct comparison *c,
                           struct doc *doc)
{
    const struct metric *metric = c->runs->metrics[c->metric].ref.metric;
    const struct extreme *most = size_of(&c->fell) >= size_of(&c->rose) ? &c->fell : &c->rose;
    const struct extreme *both[] = {&c->fell, &c->rose};
    if (most->seed == UINT64_MAX)
        return;
    bool brief = is_brief(report, doc);
    const struct extreme *agreeing = both[c->verdict == rating_of_move(c, true)];
    if (brief && (c->verdict == RATING_BETTER || c->verdict == RATING_WORSE) &&
        agreeing->seed != UINT64_MAX)
        most = agreeing;
    doc_print(doc, "\n");
    for (int i = 0; i < 2; i++)
        if (brief ? both[i] == most : both[i]->seed != UINT64_MAX)
            text_add(doc_paragraph(doc, "", 0),
                     "Seed %" PRIu64 " has the largest %s, from %s to %s.", both[i]->seed,
                     i ? "increase" : "decrease", metric_amount(metric, both[i]->a).text,
                     metric_amount(metric, both[i]->b).text);
    for (int which = brief ? 1 : 0; which < 2; which++)
        text_add(doc_command(doc, which ? "  under B" : "  under A", 11), "%s",
                 compare_seed_command(report, c->sides[which], most->seed));
}

/* What a plan may leave out that a setting can break; the scenario that has it. */
static const struct untested {
    uint64_t effects;
    const char *what, *file;
} untested[] = {
    {EFFECTS_SEPARATING, "rejoining nodes", "follower-isolated-rejoins.json"},
    {EFFECTS_ON_SOME_LINKS, "partial partitions", "howard-abraham-s1.json"},
    {EFFECTS_DELAYING_WRITES, "slow disks", "stalled-disk-leader.json"},
    {EFFECT(PAUSES), "paused processes", "leader-paused.json"},
    {EFFECT(LOSES_PACKETS) | EFFECT(DELAYS), "lost messages", "lossy-30-percent.json"},
    {EFFECT(CHANGES_CLOCK), "clock skew", "fast-clock-follower.json"},
};

/* The little loss that most networks have tests nothing. */
static bool is_tested(const struct scenario *plan, const struct untested *one)
{
    if (one->effects & EFFECT(LOSES_PACKETS) && probability_number(plan->classes[0].loss) > .005)
        return true;
    for (uint32_t item = 0; item < plan->item_count; item++)
        if (action_does(plan->items[item].action, one->effects))
            return true;
    return false;
}

/* Can the changes of every side be made to this shipped scenario? */
static bool takes_changes(const struct compare_report *report, const char *name)
{
    struct error ignored;
    char *file;
    bool takes = scenario_find(name, &file, &ignored);
    for (uint32_t side = 1; takes && side < report->side_count; side++) {
        const struct settings *all = &report->variants[side].settings;
        struct settings own = {.items = all->items + report->both,
                               .count = all->count - report->both};
        struct scenario changed = {0};
        takes = own.count && !settings_name_stream(&own) &&
                variant_read(&changed, file, NULL, &own, &ignored) && !changed.deployed_is_empty;
        scenario_close(&changed);
    }
    free(file);
    return takes;
}

/* Adds the kinds of faults that the scenario lacks, and on request files that have them. */
static void add_untested(const struct compare_report *report, const struct scenario *scenario,
                         bool with_files, struct text *text)
{
    struct text files = {0};
    uint32_t count = 0, named = 0;
    for (size_t i = 0; i < countof(untested); i++) {
        if (is_tested(scenario, &untested[i]))
            continue;
        text_add(text, "%s%s", count++ ? ", " : "Not tested here: ", untested[i].what);
        if (with_files && named < 2 && takes_changes(report, untested[i].file))
            text_add(&files, "%sscenarios/%s", named++ ? " and " : "", untested[i].file);
    }
    if (named)
        text_add(text, ". Try the same change on %s", text_of(&files));
    text_add(text, "%s", count ? "." : "");
    text_close(&files);
}

void compare_limits(const struct compare_report *report, struct doc *doc)
{
    struct text *text = doc_paragraph(doc, "\n", 0);
    const struct scenario *lossiest = &report->variants[0].scenario;
    for (uint32_t side = 1; side < report->side_count; side++)
        if (report->variants[side].scenario.classes[0].loss > lossiest->classes[0].loss)
            lossiest = &report->variants[side].scenario;
    add_untested(report, lossiest, !is_brief(report, doc), text);
}

static void print_comparison(const struct compare_report *report, const struct comparison *c,
                             bool is_first, struct doc *doc)
{
    doc_print(doc, "\n");
    compare_table(c, c->runs->metrics[c->metric].name, doc);
    print_apart(c, doc);
    if (is_first)
        compare_legend(doc);
    print_counts(c, doc);
    print_moved(c, doc);
    if (!c->has_phases && c->gained.pairs + c->lost.pairs)
        doc_print(doc, "\n");
    print_movers(c, &c->gained, 0, doc);
    print_movers(c, &c->lost, c->gained.pairs, doc);
    print_rates(c, is_first, doc);
    if (is_first && !c->until_failover) {
        doc_row(doc, "unplanned elections/day");
        doc_cell(doc, daily_text(c, 0).text);
        doc_cell(doc, daily_text(c, 1).text);
        doc_cell(doc, "");
    }
    print_extremes(report, c, doc);
}

static enum paint paint_of(const struct compare_report *report,
                           const struct compare_finding *finding)
{
    const struct harm_comparison *harms = &report->variants[finding->side].change.harms;
    if (finding->kind == FOUND_METRIC)
        return PAINT_NONE;
    if (finding->kind == FOUND_UNEXERCISED || harms->verdict == RATING_WORSE ||
        harms->verdict == RATING_UNSURE)
        return PAINT_BAD;
    return has_harm_after_change(harms) ? PAINT_WARN : PAINT_NONE;
}

static void print_harms(const struct compare_report *report, const struct compare_finding *finding,
                        struct doc *doc)
{
    doc_print(doc, "\n");
    add_harm_comparison_table(report, finding->side, doc);
    add_harm_command(report, finding->side, doc_command(doc, "  under B", 11));
}

void compare_objectives(const struct compare_report *report, struct doc *doc)
{
    const struct objective_answers *first = &report->variants[0].objectives;
    struct objective_rows rows = {0};
    if (!is_brief(report, doc) || first_unmet_objective(first))
        objective_rows_add(&rows, first, "A");
    objective_rows_add(&rows, &report->variants[1].objectives, "B");
    objective_rows_print(&rows, doc);
}

void compare_details(const struct compare_report *report, struct doc *doc)
{
    struct compare_findings findings = findings_in_order(report);
    for (uint32_t i = 0, metrics = 0; i < findings.count; i++) {
        const struct compare_finding *finding = &findings.items[i];
        if (i > 0) {
            describe_comparison_finding(report, finding, doc_paragraph(doc, "\n", 0));
            doc_paint(doc, paint_of(report, finding));
        }
        if (finding->kind == FOUND_METRIC)
            print_comparison(report, finding->comparison, metrics++ == 0, doc);
        if (finding->kind == FOUND_HARMS)
            print_harms(report, finding, doc);
    }
    free(findings.items);
}

/* ---- the terminal without -v ---- */

/* Is a metric's name enough to say what changed? Not if a rate or the outages gave its verdict. */
static bool is_only_named(const struct change_verdict *change, const struct comparison *c)
{
    bool by_rate = c->by_outages;
    for (int row = 0; row < RATES; row++)
        by_rate |= row != RATE_BROKEN && c->rates[row].judged == RATING_WORSE;
    return c != change->deciding && c->tolerance.title && (!by_rate || c->tolerance.without_churn);
}

static void add_other_metrics(const struct compare_report *report, struct text *text)
{
    static const char *const words[] = {[RATING_BETTER] = "B improves",
                                        [RATING_WORSE] = "B worsens",
                                        [RATING_MIXED] = "Results are mixed for",
                                        [RATING_UNSURE] = "Results are inconclusive for"};
    const struct change_verdict *change = &report->variants[1].change;
    for (enum rating rating = 0; rating < countof(words); rating++) {
        const char *titles[CRITERIA_MAX];
        uint32_t count = 0;
        for (uint32_t i = 0; words[rating] && i < report->metric_count; i++) {
            const struct comparison *c = report_comparison(report, 1, i);
            if (c->verdict == rating && is_only_named(change, c))
                titles[count++] = c->tolerance.title;
        }
        if (count)
            text_add(text, "%s%s", text->count ? " " : "", words[rating]);
        for (uint32_t i = 0; i < count; i++)
            text_add(text, " %s%s", titles[i],
                     i + 1 == count   ? "."
                     : i + 2 == count ? " and"
                                      : ",");
    }
}

/* The sentences of all findings that the headline lacks. Returns whether harms come first. */
static bool print_other_findings(const struct compare_report *report, struct doc *doc)
{
    struct compare_findings findings = findings_in_order(report);
    bool harms_lead = findings.items[0].kind == FOUND_HARMS;
    const char *gap = "\n";
    for (uint32_t i = 1; i < findings.count; i++) {
        const struct compare_finding *finding = &findings.items[i];
        if (finding->comparison && is_only_named(&report->variants[1].change, finding->comparison))
            continue;
        describe_comparison_finding(report, finding, doc_paragraph(doc, gap, 0));
        gap = "";
        doc_paint(doc, paint_of(report, finding));
    }
    add_other_metrics(report, doc_paragraph(doc, gap, 0));
    free(findings.items);
    return harms_lead;
}

/* The one table is of the harms if a sentence may not name them all, else of the deciding metric.
 * Metrics that the user named always have theirs. */
static void print_brief_details(const struct compare_report *report, struct doc *doc)
{
    const struct change_verdict *change = &report->variants[1].change;
    bool harms_lead = print_other_findings(report, doc);
    uint32_t harm_rows = 0;
    for (uint32_t row = 0; row < HARM_ROWS; row++)
        harm_rows += change->harms.rows[row].runs[0] || change->harms.rows[row].runs[1];
    if (harm_rows > 1) {
        doc_print(doc, "\n");
        add_harm_comparison_table(report, 1, doc);
    }
    for (uint32_t i = 0; i < report->metric_count; i++) {
        const struct comparison *c = report_comparison(report, 1, i);
        if (c->tolerance.title &&
            (c != change->deciding || harms_lead || harm_rows > 1 || !compare_has_changed(c)))
            continue;
        doc_print(doc, "\n");
        compare_table(c, c->runs->metrics[c->metric].name, doc);
        if (c->unended[0] + c->unended[1])
            print_counts(c, doc);
    }
    if (compare_worst_run(report->runs) != VERDICT_PASS)
        return; /* the next command is below the verdict */
    if (!harms_lead || !add_harm_command(report, 1, doc_command(doc, "\nTo see why:", 12)))
        print_extremes(report, change->deciding, doc);
}

void compare_page(const struct compare_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    doc.colour = report->colour;
    compare_print_judgement(report, &doc);
    compare_objectives(report, &doc);
    compare_notes(report, &doc);
    compare_print_results(report, &doc);
    doc_print(&doc, "\n");
    compare_settings(report, &doc);
    (report->verbose ? compare_details : print_brief_details)(report, &doc);
    compare_limits(report, &doc);
    if (!report->verbose)
        doc_print(&doc, "Add -v for the settings and a table for each metric.\n");
    doc_write(&doc, out);
}
