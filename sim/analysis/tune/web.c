/* Writes the recommendation as a web page, with the same table as in the terminal. */
#include "sim/show/gnuplot/web.h"

#include "sim/analysis/compare/limit_charts.h"
#include "sim/analysis/compare/report.h"
#include "sim/analysis/tune/report.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/notes.h"

static struct short_text timeout_range_text(const struct candidate *one)
{
    return timeout_words(&one->timers);
}

static struct short_text failover_p99_text(const struct candidate *one)
{
    return one->p99.at.known ? short_span_ms(one->p99.at.number) : (struct short_text){"never"};
}

/* Formats the candidate setting's needless elections per month. */
static struct short_text needless_elections_text(const struct candidate *one)
{
    struct short_text value = per_month(one->needless.rate);
    struct text text = {0};
    text_add(&text, "%s", needless_rate_text(&one->needless));
    if (!needless_is_measured(&one->needless) || one->needless.rate * DAYS_A_MONTH < 0.01)
        snprintf(value.text, sizeof value.text, "%s", text_of(&text));
    text_close(&text);
    return value;
}

static const struct {
    const char *title, *note;
    struct short_text (*value_text)(const struct candidate *one);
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
    const struct candidate *chosen = &tune->candidates[tune->chosen], *now = present_of(tune);
    doc_print(doc, "<div class=\"tiles\">\n");
    for (size_t i = 0; i < countof(tiles); i++) {
        struct short_text values[2] = {tiles[i].value_text(chosen),
                                       tiles[i].value_text(now ? now : chosen)};
        struct web_tile tile = {.title = tiles[i].title, .note = tiles[i].note};
        tile.numbers[0] = (struct web_number){values[0].text, chosen_label(tune)};
        if (now && now != chosen)
            tile.numbers[1] = (struct web_number){values[1].text, "now"};
        web_tile(doc, &tile);
    }
    doc_print(doc, "</div>\n");
}

/* Embeds the charts of failover time and of needless elections, already drawn in `folder`, in the
 * page. */
static void add_charts(const char *folder, const char *prefix, struct doc *doc)
{
    static const struct web_figure figures[] = {
        {.name = "failover",
         .alt = "Failover time by election timeout",
         .caption =
             "Failover time grows with the timeout, but very short timeouts cause split votes."},
        {.name = "unplanned",
         .alt = "Needless elections per month against the failover time of each setting",
         .caption = "Each point is one timeout: a faster failover costs more needless elections. "
                    "A ring is an upper bound. Settings whose rate is unknown are left out."}};
    doc_print(doc, "<div class=\"figures\">\n");
    for (size_t i = 0; i < countof(figures); i++) {
        struct text name = {0};
        text_add(&name, "%s-%s", prefix, figures[i].name);
        web_figure(
            doc, &(struct web_figure){folder, text_of(&name), figures[i].alt, figures[i].caption});
        text_close(&name);
    }
    doc_print(doc, "</div>\n");
}

_Static_assert((int)CANDIDATES_MAX <= (int)SIDES_MAX, "a chart has room for all candidates");

static struct charted_configurations candidates_with_objectives(const struct tune *tune)
{
    struct charted_configurations settings = {.count = 0};
    for (uint32_t i = 0; i < tune->count; i++) {
        if (!tune->candidates[i].objectives.count)
            continue;
        settings.names[settings.count] = timeout_range_text(&tune->candidates[i]);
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
    const struct charted_configurations judged = candidates_with_objectives(tune);
    bool drawn = draw_objective_charts(&judged, folder, prefix, doc, error);
    add_charts(folder, prefix, doc);
    if (!tune->candidates[tune->chosen].present)
        web_section(doc, "options", "How to set it");
    tune_options(tune, true, doc);
    web_section(doc, "settings", "The settings that were tried");
    tune_table(tune, true, doc);
    web_section(doc, "why", "Why not shorter or longer");
    add_why_not_shorter(tune, doc_paragraph(doc, "", 0));
    add_why_not_longer(tune, doc_paragraph(doc, "", 0));
    web_section(doc, "basis", "What was simulated");
    tune_scenario_words(tune, true, doc);
    add_basis(tune, doc_paragraph(doc, "", 0));
    add_again(report, doc_command(doc, "", 0));
    add_check(report, doc_command(doc, "", 0));
    add_replay(report, doc_command(doc, "", 0));
    return drawn;
}

/* Writes the recommendation to index.html in `folder`. Also draws the objectives' charts there. */
static bool write_page(const struct tune_report *report, const char *folder, const char *prefix,
                       struct error *error)
{
    const struct tune *tune = report->tune;
    struct doc doc = {.format = DOC_HTML};
    struct text words = {0};
    tune_print_advice(tune, &doc);
    bool drawn = tune->broken || add_recommendation(report, folder, prefix, &doc, error);
    text_add(&words, "%s/index.html", folder);
    bool ok = web_write(&(struct web_page){.path = text_of(&words),
                                           .kind = "tune",
                                           .name = tune->scenario->name,
                                           .description = tune->scenario->description},
                        &doc, error);
    text_close(&words);
    return ok && drawn;
}

enum drawn tune_web(const void *report, const char *folder, const char *prefix, struct error *error)
{
    const struct tune *tune = ((const struct tune_report *)report)->tune;
    enum drawn drawn = tune->broken ? DRAWN : tune_draw(report, folder, prefix, error);
    return write_page(report, folder, prefix, error) ? drawn : DRAWN_FAILED;
}
