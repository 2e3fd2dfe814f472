#include <string.h>

#include "sim/cluster/faults.h"
#include "sim/show/ending.h"
#include "sim/show/terminal/page.h"

/* A side of a partition, or one end of a link. */
static void add_nodes(const struct page *page, const struct raft_set *nodes, struct text *text)
{
    enum { WIDTH = 24 };
    uint32_t count = page->scenario->node_count;
    if (count > 1 && raft_set_count(nodes) == count)
        text_add(text, "all");
    else
        text_add(text, "%s", page_set(page, nodes, WIDTH));
}

static void add_sides(const struct page *page, const struct deed *deed, struct text *text)
{
    for (uint32_t i = 0; i < deed->side_count; i++) {
        text_add(text, i ? " | " : " ");
        add_nodes(page, &deed->sides[i], text);
    }
}

/* The partitions of a deed are of one topic, or what some broker led. */
static void add_partitions(const struct page *page, const struct deed *deed, struct text *text)
{
    const struct metadata_layout *layout = &page->scenario->layout;
    uint32_t first = deed->partitions[0], topic = layout->topic_of[first];
    text_add(text, " %s", page->scenario->topic_names[topic]);
    if (deed->partition_count == 1)
        text_add(text, "/%u", first - layout->topics[topic].first);
}

const char *dial_obstacle(const struct deed *deed)
{
    const struct field *by = field_find(deed->action->fields, "by");
    uint32_t choice = 0;
    if (!action_does(deed->action, EFFECT(BLOCKS_DIALS)) || !by)
        return NULL;
    memcpy(&choice, (const char *)deed->params + by->offset, sizeof choice);
    return by->choices[choice];
}

const char *deed_text(const struct page *page, const struct deed *deed)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s", deed->action->name);
    if (deed->side_count) {
        add_sides(page, deed, text);
    } else if (deed->partition_count && !raft_set_count(&deed->hit)) {
        add_partitions(page, deed, text);
    } else if (raft_set_count(&deed->hit)) {
        text_add(text, " ");
        add_nodes(page, &deed->hit, text);
    } else if (raft_set_count(&deed->from) || raft_set_count(&deed->to)) {
        text_add(text, " ");
        add_nodes(page, &deed->from, text);
        text_add(text, deed->both ? " <> " : " > ");
        add_nodes(page, &deed->to, text);
    }
    if (how_fault_ends_process(deed) == ENDING_POWER)
        text_add(text, " with power loss");
    if (deed->resets)
        text_add(text, " with resets");
    if (dial_obstacle(deed))
        text_add(text, " by %s", dial_obstacle(deed));
    return str_take(text);
}

struct short_text short_whole_ms(uint64_t at_ns)
{
    return short_duration(at_ns / NS_PER_MS * NS_PER_MS);
}

void deed_end_text(const struct page *page, const struct deed *deed, struct text *text)
{
    uint64_t end_ns = fault_end_ns(deed);
    uint64_t partly_ns = fault_partly_healed_ns(page->report->run->cluster, deed);
    if (end_ns >= NS_MAX)
        text_add(text, "to the end");
    else
        text_add(text, "until %s", short_whole_ms(end_ns).text);
    if (partly_ns < NS_MAX)
        text_add(text, ", partly healed at %s", short_whole_ms(partly_ns).text);
}

bool deed_is_lasting(const struct deed *deed)
{
    return action_is_lasting_fault(deed->action);
}
