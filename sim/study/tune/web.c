/* Writes the recommendation as a web page, with the same table as in the terminal. */
#include "sim/show/gnuplot/web.h"

#include "sim/show/notes.h"
#include "sim/study/compare/limit_charts.h"
#include "sim/study/compare/report.h"
#include "sim/study/tune/report.h"

static const char *timeout_range_text(const struct candidate *one)
{
    return timeout_words(&one->timers);
}

static const char *failover_p99_text(const struct candidate *one)
{
    return one->p99.at.known ? str_span_ms(one->p99.at.number) : "never";
}

/* Formats the candidate setting's needless elections per month. */
static const char *needless_elections_text(const struct candidate *one)
{
    if (!needless_is_measured(&one->needless) || one->needless.rate * DAYS_A_MONTH < 0.01)
        return needless_rate_text(&one->needless, true);
    return per_month(one->needless.rate);
}

static const struct {
    const char *title, *note;
    const char *(*value_text)(const struct candidate *one);
} tiles[] = {
    {"Election timeout", "Each node picks a random timeout in this range.", timeout_range_text},
    {"Failover p99", "From the leader's crash to the next leader's first commit.",
     failover_p99_text},
    {"Needless elections per month", "Elections that replace a healthy leader.",
     needless_elections_text},
};

/* Adds tiles that show the chosen setting next to the current one. */
static void add_tiles(const struct tune *tune, struct doc *doc)
{
    const struct candidate *chosen = chosen_of(tune), *now = present_of(tune);
    doc_print(doc, "<div class=\"tiles\">\n");
    for (size_t i = 0; i < countof(tiles); i++) {
        struct web_tile tile = {.title = tiles[i].title, .note = tiles[i].note};
        tile.numbers[0] = (struct web_number){tiles[i].value_text(chosen), chosen_label(tune)};
        if (now && now != chosen)
            tile.numbers[1] = (struct web_number){tiles[i].value_text(now), "now"};
        web_tile(doc, &tile);
    }
    doc_print(doc, "</div>\n");
}

/* These two embed a chart that was already drawn in `folder`. */

static void add_failover_chart(const char *folder, const char *prefix, struct doc *doc)
{
    web_figure(doc, &(struct web_figure){folder, str("%s-failover", prefix),
                                         "Failover time by election timeout",
                                         "The failover time after a crash, for each timeout."});
}

static void add_needless_chart(const struct tune *tune, const char *folder, const char *prefix,
                               struct doc *doc)
{
    bool has_bound = false, has_unknown = false;
    for (const struct candidate *one = tune->candidates; one < tune->candidates + tune->count;
         one++) {
        has_unknown |= one->needless.method == NEEDLESS_UNKNOWN;
        has_bound |= one->needless.method != NEEDLESS_UNKNOWN && !needless_has_rate(&one->needless);
    }
    web_figure(
        doc, &(struct web_figure){
                 folder, str("%s-unplanned", prefix),
                 "Needless elections per month against the failover time of each setting",
                 SENTENCES("Each point is one timeout.", IF(has_bound, "A ring is an upper bound."),
                           IF(has_unknown, "Settings whose rate is unknown are left out."))});
}

_Static_assert((int)CANDIDATES_MAX <= (int)SIDES_MAX, "a chart has room for all candidates");

static struct charted_configurations candidates_with_objectives(const struct tune *tune)
{
    struct charted_configurations settings = {.count = 0};
    for (uint32_t i = 0; i < tune->count; i++) {
        if (!tune->candidates[i].objectives.count)
            continue;
        snprintf(settings.names[settings.count].text, sizeof settings.names->text, "%s",
                 timeout_range_text(&tune->candidates[i]));
        settings.answers[settings.count++] = &tune->candidates[i].objectives;
    }
    return settings;
}

/* Adds everything below the verdict. Returns false if a chart could not be drawn. */
static bool add_recommendation(const struct tune_report *report, const char *folder,
                               const char *prefix, struct doc *doc, struct error *error)
{
    const struct tune *tune = report->tune;
    tune_objectives(tune, doc);
    notes_print(tune->scenario, NULL, doc);
    add_tiles(tune, doc);
    tune_warnings(tune, doc);
    const struct subject subject = tune_judgement(tune).subject;
    struct charted_configurations judged = candidates_with_objectives(tune);
    judged.first = &subject;
    doc_print(doc, "<div class=\"figures\">\n");
    if (subject.kind == SUBJECT_TIMEOUT)
        add_needless_chart(tune, folder, prefix, doc);
    bool drawn = draw_objective_charts(&judged, folder, prefix, doc, error);
    add_failover_chart(folder, prefix, doc);
    if (subject.kind != SUBJECT_TIMEOUT)
        add_needless_chart(tune, folder, prefix, doc);
    doc_print(doc, "</div>\n");
    if (!chosen_of(tune)->present)
        DOC_SECTION(doc, "How to set it", .anchor = "options");
    tune_options(tune, true, doc);
    DOC_SECTION(doc, "The settings that were tried", .anchor = "settings");
    tune_table(tune, true, doc);
    DOC_SECTION(doc, "Why not shorter or longer", .anchor = "why");
    tune_reasons(tune, true, doc);
    DOC_SECTION(doc, "What was simulated", .anchor = "basis");
    tune_scenario_words(tune, true, doc);
    tune_method(report, true, doc);
    return drawn;
}

/* Writes the recommendation to index.html in `folder`. Also draws the objectives' charts there. */
static bool write_page(const struct tune_report *report, const char *folder, const char *prefix,
                       struct error *error)
{
    const struct tune *tune = report->tune;
    struct doc doc = {.format = DOC_HTML};
    tune_print_advice(tune, &doc);
    bool drawn = tune->broken || add_recommendation(report, folder, prefix, &doc, error);
    const struct web_page page = {str("%s/index.html", folder), "tune", tune->scenario->name,
                                  tune->scenario->description};
    return web_write(&page, &doc, error) && drawn;
}

enum drawn tune_web(const void *report, const char *folder, const char *prefix, struct error *error)
{
    const struct tune *tune = ((const struct tune_report *)report)->tune;
    enum drawn drawn = tune->broken ? DRAWN : tune_draw(report, folder, prefix, error);
    return write_page(report, folder, prefix, error) ? drawn : DRAWN_FAILED;
}
