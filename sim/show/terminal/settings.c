#include "sim/base/hint.h"
#include "sim/show/system.h"
#include "sim/show/terminal/page.h"
#include "sim/show/transport.h"

void page_settings(const struct page *page)
{
    const struct scenario *scenario = page->scenario;
    struct strs paragraphs =
        STRS(IF(*scenario->description, "Scenario: %s", scenario->description),
             page->report->brief ? settings_caveat(scenario) : settings_words(scenario),
             system_start_warning(scenario),
             page->report->brief ? "" : slow_reconnect_warning(scenario, TERMINAL_HINT("--set")));
    if (page->doc->format == DOC_JSON)
        DOC_SECTION(page->doc, "SETTINGS");
    for (size_t i = 0; i < paragraphs.count; i++)
        DOC_SAY(page->doc, paragraphs.items[i], .gap = i == 0);
}
