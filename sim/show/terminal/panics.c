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

static void led_on_row(const struct page *page, uint32_t id)
{
    text_add(page_event(page, strip_lane(page->report->strip, id)->led_on_ns),
             "%s panicked: it had removed itself and still led, with entries under way. raft-rs "
             "does not survive that. Transfer leadership first, or make a removed leader step "
             "down (\"step_down_on_removal\").",
             page_node(page, id).text);
}

void page_panics(const struct page *page)
{
    bool any = false;
    for (uint32_t id = 1; id <= page->scenario->node_count; id++) {
        const struct lane *lane = strip_lane(page->report->strip, id);
        if (!lane->panics && !lane->led_on_ns)
            continue;
        if (!any) {
            doc_heading(page->doc, "PANICS");
            doc_print(page->doc, "\n");
        }
        any = true;
        if (lane->panics)
            panic_row(page, id);
        if (lane->led_on_ns)
            led_on_row(page, id);
    }
}
