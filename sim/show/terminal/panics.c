/* Nodes that ended themselves, for no item of the plan says so. */
#include "sim/show/terminal/page.h"

enum { AT_COLUMN = 8, WHO_COLUMN = 19 };

static void panic_row(const struct page *page, uint32_t id)
{
    const struct lane *lane = strip_lane(page->report->strip, id);
    struct text text = {0}, words = {0};
    text_column(&text, AT_COLUMN, 0);
    text_add(&text, "%s", short_at(lane->panic_ns).text);
    text_add(&words,
             "%s panicked: \"tocommit is out of range\". The leader has committed entries that %s "
             "acknowledged, but its disk lost them.",
             page_node(page, id).text, page_node(page, id).text);
    if (lane->panics > 1)
        text_add(&words, " It was restarted, and panicked %u times in all.", lane->panics);
    else
        text_add(&words, " It stays down, and a restart under this leader ends the same way.");
    text_add(&words, " Remove this member, and add it again as a new one.");
    text_wrap(&text, WHO_COLUMN, page->report->columns, text_of(&words));
    fputs(text_of(&text), page->out);
    text_close(&words);
    text_close(&text);
}

void page_panics(const struct page *page)
{
    bool any = false;
    for (uint32_t id = 1; id <= page->scenario->node_count; id++) {
        if (!strip_lane(page->report->strip, id)->panics)
            continue;
        if (!any)
            fprintf(page->out, "\n%sPANICS%s\n", paint(page, PAINT_TITLE), paint(page, PAINT_NONE));
        any = true;
        panic_row(page, id);
    }
}
