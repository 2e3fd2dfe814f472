#include <inttypes.h>

#include "sim/show/terminal/page.h"

void page_command(const struct page *page, const char *label, const char *command)
{
    DOC_COMMAND(page->doc, command, .label = label, .indent = 11);
}

const char *page_seed_command(const struct page *page, const char *command)
{
    return str("%s --seed %" PRIu64, report_command(page->report, command),
               page->report->run->seed);
}

struct short_text page_node(const struct page *page, uint32_t node)
{
    return node ? short_name(page->scenario->nodes[node].name, page->name_width)
                : (struct short_text){{0}};
}

const char *page_set(const struct page *page, const struct raft_set *set, size_t width)
{
    struct text *text = &(struct text){0};
    struct text names = {0};
    uint32_t count = raft_set_count(set);
    for (uint32_t id = raft_set_next(set, 0); id; id = raft_set_next(set, id)) {
        text_add(&names, "%s%s", names.count ? " " : "", page_node(page, id).text);
        if (names.count > width * 4)
            break;
    }
    if (text_width(text_of(&names)) <= width)
        text_add(text, "%s", text_of(&names));
    else
        text_add(text, "%u nodes", count);
    text_close(&names);
    return str_take(text);
}

bool page_shows(const struct page *page, uint32_t episode)
{
    for (uint32_t i = 0; i < page->shown_count; i++)
        if (page->shown[i] == episode)
            return true;
    return false;
}

uint64_t episode_length(const struct episode *episode)
{
    return episode->outcome == OUTCOME_OPEN ? NS_MAX : episode->end_ns - episode->begin_ns;
}

struct text *page_event(const struct page *page, uint64_t at_ns)
{
    doc_print(page->doc, "        ");
    return doc_paragraph(page->doc, short_at(at_ns).text, 19);
}
