#include "sim/cluster/sets.h"
#include "sim/show/names.h"
#include "sim/show/terminal/picture.h"

enum { LINES_MAX = 8 };

static bool joins(const struct deed *first, const struct deed *second)
{
    return first->began_ns == second->began_ns &&
           deed_bar_end_ns(first) == deed_bar_end_ns(second) && first->action == second->action &&
           !first->side_count && !second->side_count && raft_set_count(&first->hit) &&
           raft_set_count(&second->hit);
}

size_t deeds_join(const struct cluster_state *cluster, size_t first, struct deed *joined)
{
    size_t next = first + 1;
    *joined = cluster->deeds[first];
    for (; next < cluster->deed_count && joins(joined, &cluster->deeds[next]); next++)
        set_add_all(&joined->hit, &cluster->deeds[next].hit);
    return next - first;
}

/* Says what the action did, and until when. */
static const char *fault_label(const struct page *page, const struct deed *deed)
{
    return str("%s%s", deed_text(page, deed),
               IF(deed_is_lasting(deed), " (%s)", deed_end_text(page, deed)));
}

/* The mark stands at its time; the words beside it, on the side where there is room. */
static void fault_line(const struct page *page, size_t column, char mark, const char *words)
{
    size_t columns = page->report->columns;
    size_t after = columns - min_u64(column + 2, columns), before = column - min_u64(9, column);
    words = str_shortened(caption_with_short_names(page->scenario, words), max_u64(after, before));
    size_t width = text_width(words);
    struct text text = {0};
    bool right = width <= after;
    text_add(&text, "  fault");
    if (right) {
        text_column(&text, column, 1);
        text_add(&text, "%c %s", mark, words);
    } else {
        text_column(&text, column - width - 1, 1);
        text_add(&text, "%s %c", words, mark);
    }
    doc_print(page->doc, "%s\n", str_take(&text));
}

static bool in_scope(const struct scope *scope, const struct deed *deed)
{
    bool lasting = deed_is_lasting(deed) && deed_bar_end_ns(deed) > scope->from_ns;
    return deed->began_ns < scope_ns(scope, scope->columns) &&
           (deed->began_ns >= scope->from_ns || lasting);
}

void picture_faults(const struct page *page, const struct scope *scope)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    size_t lines = 0, more = 0;
    for (size_t i = 0, used; i < cluster->deed_count; i += used) {
        used = 1;
        if (!in_scope(scope, &cluster->deeds[i]))
            continue;
        struct deed joined;
        used = deeds_join(cluster, i, &joined);
        if (lines++ < LINES_MAX)
            fault_line(page, scope_column(scope, joined.began_ns),
                       joined.began_ns < scope->from_ns ? '<' : '^', fault_label(page, &joined));
        else
            more += used;
    }
    if (more)
        doc_print(page->doc, "  .. %s more actions\n", str_count(more));
}
