/* The charts of a report: drawn into its folder, and shown on its page. */

#include <string.h>

#include "sim/study/report/parts.h"

/* Returns what the chart shows, or "" if it is empty. */
static const char *draw_one(const struct report_page *page, struct picture *picture)
{
    const struct chart *chart = picture->chart;
    struct diagram diagram = {.count = 0};
    if (chart->draw)
        return chart->draw(page->study, page->site);
    if (chart->fill)
        chart->fill(page->study, &diagram);
    else
        picture->about = chart->fill_and_describe(page->study, &diagram);
    diagram_prefix_title(&diagram, page->study->title);
    struct strs words =
        STRS(IF(diagram.count, "%s: %s", text_of(&diagram.title), text_of(&diagram.note)));
    for (size_t i = 0; i < diagram.count; i++)
        strs_add(&words, IF(diagram.series[i].kind == SERIES_MARK, "%s", diagram.series[i].name));
    site_add_chart(page->site, &diagram, chart->name, NULL);
    return strs_join(words, ", ");
}

/* The verdict states its own subject. Returns a sentence on the one that the page chose instead. */
static const char *describe_subject(const struct study *study)
{
    const struct results *results = &study->sweep.results;
    if (study->subject.kind != SUBJECT_METRIC)
        return "";
    const struct worst *worst = study->sweep.worst_count ? study->sweep.worst : NULL;
    bool has_only_stall =
        worst && worst->of_partition && !results_main_failover(results) && !results->waits.count;
    return SENTENCES(
        describe_longest_failover(study),
        IF(has_only_stall, "At worst, a partition was unavailable for writes for %s%s.",
           IF(worst->open, "at least "), str_span_ms(worst->ms)),
        IF(strcmp(study->subject.measure, RESULTS_WAIT) == 0, "The longest wait of a %s was %s.",
           results->producers ? "producer" : "client", result_time_text(results->waits.longest)));
}

/* Begins the first text below the cards with the subject. A paragraph of its own would push the
 * chart off the first screen. */
static void introduce_subject(struct report_page *page)
{
    const char **first = NULL;
    for (size_t i = 0; i < page->picture_count; i++) {
        struct picture *one = &page->pictures[i];
        if (one->place == PLACE_LEAD && one->about.sentence && *one->about.sentence) {
            first = &one->about.sentence;
            break;
        }
        if (one->place == PLACE_LEAD && !one->about.sentence && !first)
            first = &one->about.caption;
    }
    if (first)
        *first = SENTENCES(describe_subject(page->study), *first);
}

void pictures_draw(struct report_page *page)
{
    bool passed = sweep_judgement(&page->study->report).word == JUDGED_PASS;
    bool answered[ANSWER_KINDS] = {[ANSWERS_DETAIL] = true, [ANSWERS_WHEN] = !passed};
    for (size_t i = 0; i < chart_count(); i++) {
        const struct chart *chart = chart_at(i);
        struct picture one = {chart, answered[chart->answers] ? chart->place : PLACE_LEAD,
                              .about.caption = chart->caption};
        one.words = draw_one(page, &one);
        if (!*one.words)
            continue;
        page->pictures = str_scope_grow(page->pictures, page->picture_count, sizeof one);
        page->pictures[page->picture_count++] = one;
        /* On a PASS, the next chart takes the place of one that became a sentence. */
        answered[chart->answers] |= !passed || !one.about.sentence;
        answered[ANSWERS_HOW] |= passed && answered[ANSWERS_WHEN];
    }
    introduce_subject(page);
    page->drawn = page->site->drawn <= DRAWN_NO_PNG;
}

void add_figures(const struct report_page *report_page, enum chart_place place)
{
    for (size_t i = 0; i < report_page->picture_count && report_page->drawn; i++) {
        const struct picture *picture = &report_page->pictures[i];
        if (picture->place == place && !picture->about.sentence)
            site_add_figure(report_page->site, picture->chart->name, picture->words,
                            picture->about.caption);
    }
}

const char *sentences_for_charts(const struct report_page *report_page, enum chart_place place)
{
    struct strs sentences = {0};
    for (size_t i = 0; i < report_page->picture_count; i++)
        if (report_page->pictures[i].place == place && report_page->pictures[i].about.sentence)
            strs_add(&sentences, report_page->pictures[i].about.sentence);
    return strs_join(sentences, " ");
}

void add_pictures(const struct report_page *report_page, enum chart_place place, struct doc *doc)
{
    DOC_SAY(doc, sentences_for_charts(report_page, place));
    doc_print(doc, "<div class=\"figures\">\n");
    add_figures(report_page, place);
    doc_print(doc, "</div>\n");
}

void part_lead(const struct report_page *report_page, struct doc *doc)
{
    if (report_page->drawn)
        add_pictures(report_page, PLACE_LEAD, doc);
    else
        doc_print(doc,
                  "<p class=\"missed\">The charts are missing: gnuplot is not installed. Install "
                  "it, and run the command at the end of this page.</p>");
}
