/* The charts of a report: drawn into its folder, and shown on its page. */
#include <stdlib.h>

#include "sim/analysis/report/parts.h"
#include "sim/base/file.h"

static enum drawn draw_one(const struct study *study, struct picture *picture, struct error *error)
{
    const struct chart *chart = picture->chart;
    struct diagram diagram = {.count = 0};
    enum drawn drawn = DRAWN;
    if (chart->draw)
        return chart->draw(study, &picture->words, error);
    chart->fill(study, &diagram);
    if (diagram.count > 0) {
        text_add(&picture->words, "%s: %s", text_of(&diagram.title), text_of(&diagram.note));
        drawn = diagram_draw(&diagram, study->folder, chart->name, error);
    } else {
        draw_forget(study->folder, chart->name);
    }
    diagram_close(&diagram);
    return drawn;
}

enum drawn pictures_draw(struct pictures *pictures, const struct study *study, struct error *error)
{
    enum drawn all = DRAWN;
    *pictures = (struct pictures){allocate(chart_count(), sizeof *pictures->items), true};
    for (size_t i = 0; i < chart_count(); i++) {
        pictures->items[i].chart = chart_at(i);
        enum drawn drawn = draw_one(study, &pictures->items[i], error);
        all = drawn > all ? drawn : all;
        if (drawn == DRAWN_FAILED)
            break;
    }
    pictures->drawn = all == DRAWN;
    return all;
}

void pictures_close(struct pictures *pictures)
{
    for (size_t i = 0; pictures->items && i < chart_count(); i++)
        text_close(&pictures->items[i].words);
    free(pictures->items);
}

static void add_figure(const struct leaf *leaf, const struct picture *picture, struct doc *doc)
{
    web_figure(doc, &(struct web_figure){leaf->study->folder, picture->chart->name,
                                         text_of(&picture->words), picture->chart->caption});
}

void add_pictures(const struct leaf *leaf, enum chart_place place, struct doc *doc)
{
    doc_print(doc, "<div class=\"figures\">\n");
    for (size_t i = 0, shown = 0; i < chart_count() && leaf->pictures->drawn; i++) {
        const struct picture *picture = &leaf->pictures->items[i];
        if (!picture->words.count)
            continue;
        if (place == (picture->chart->draw ? PLACE_WORST : shown++ < 2 ? PLACE_LEAD : PLACE_TIMES))
            add_figure(leaf, picture, doc);
    }
    doc_print(doc, "</div>");
}

void part_lead(const struct leaf *leaf, struct doc *doc)
{
    if (leaf->pictures->drawn)
        add_pictures(leaf, PLACE_LEAD, doc);
    else
        doc_print(doc, "<p class=\"missed\">The pictures are missing: gnuplot is not installed "
                       "where this page was made. Their data and scripts lie beside it. Once it is "
                       "there, the command at the end of this page makes it whole.</p>");
}

void part_charts(const struct leaf *leaf, struct doc *doc)
{
    add_pictures(leaf, PLACE_TIMES, doc);
}
