#include <inttypes.h>

#include "sim/show/names.h"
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
    return node ? short_node_name(page->scenario, node, page->name_width)
                : (struct short_text){{0}};
}

const char *page_set(const struct page *page, const struct raft_set *set, size_t width)
{
    struct strs names = {0};
    for (uint32_t id = 0; names.count <= width && (id = raft_set_next(set, id));)
        strs_add(&names, str("%s", page_node(page, id).text));
    const char *all = strs_join(names, " ");
    return names.count == 1 || text_width(all) <= width ? all
                                                        : str("%u nodes", raft_set_count(set));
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

void page_event(const struct page *page, uint64_t at_ns, const char *words)
{
    DOC_SAY(page->doc, words, .label = str("        %s", str_at(at_ns)), .indent = 19);
}
