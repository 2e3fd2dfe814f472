/* Nodes that ended themselves, for no item of the plan says so. */
#include "sim/show/terminal/page.h"

static void panic_row(const struct page *page, uint32_t id)
{
    const struct lane *lane = strip_lane(page->report->strip, id);
    struct text *words = page_event(page, lane->panic_ns);
    text_add(words,
             "%s panicked: \"tocommit is out of range\". The leader has committed entries that %s "
             "acknowledged, but its disk lost them.",
             page_node(page, id).text, page_node(page, id).text);
    if (lane->panics > 1)
        text_add(words, " It was restarted, and panicked %u times in all.", lane->panics);
    else
        text_add(words, " It stays down, and a restart under this leader ends the same way.");
    text_add(words, " Remove this member, and add it again as a new one.");
}

void page_panics(const struct page *page)
{
    bool any = false;
    for (uint32_t id = 1; id <= page->scenario->node_count; id++) {
        if (!strip_lane(page->report->strip, id)->panics)
            continue;
        if (!any) {
            doc_heading(page->doc, "PANICS");
            doc_print(page->doc, "\n");
        }
        any = true;
        panic_row(page, id);
    }
}
