#include "sim/cluster/sets.h"
#include "sim/show/terminal/picture.h"

enum { LINES_MAX = 8 };

static const struct deed *deed_of(const struct page *page, const struct span *span)
{
    return &page->report->run->cluster->deeds[span->number];
}

static bool joins(const struct cluster_state *cluster, const struct span *a, const struct span *b)
{
    const struct deed *first = &cluster->deeds[a->number], *second = &cluster->deeds[b->number];
    return a->begin_ns == b->begin_ns && a->end_ns == b->end_ns &&
           first->action == second->action && !first->side_count && !second->side_count &&
           raft_set_count(&first->hit) && raft_set_count(&second->hit);
}

size_t deeds_join(const struct cluster_state *cluster, const struct span *spans, size_t count,
                  struct deed *joined)
{
    size_t used = 1;
    *joined = cluster->deeds[spans[0].number];
    for (; used < count && joins(cluster, &spans[0], &spans[used]); used++)
        set_add_all(&joined->hit, &cluster->deeds[spans[used].number].hit);
    return used;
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
    size_t width = text_width(words), columns = page->report->columns;
    struct text text = {0};
    bool right = column + 2 + width <= columns || column < width + 9;
    text_add(&text, "  fault");
    if (right) {
        text_column(&text, column, 1);
        text_add(&text, "%c %s", mark, words);
    } else {
        text_column(&text, column - width - 1, 1);
        text_add(&text, "%s %c", words, mark);
    }
    if (text_width(text_of(&text)) > columns)
        doc_print(page->doc, "%.*s~\n", (int)columns - 1, text_of(&text));
    else
        doc_print(page->doc, "%s\n", text_of(&text));
    text_close(&text);
}

static bool in_scope(const struct page *page, const struct scope *scope, const struct span *span)
{
    bool lasting = deed_is_lasting(deed_of(page, span)) && span->end_ns > scope->from_ns;
    return span->begin_ns < scope_ns(scope, scope->columns) &&
           (span->begin_ns >= scope->from_ns || lasting);
}

void picture_faults(const struct page *page, const struct scope *scope)
{
    const struct span *spans;
    size_t count = strip_spans(page->report->strip, &spans), lines = 0, more = 0;
    for (size_t i = 0, used; i < count; i += used) {
        used = 1;
        if (!in_scope(page, scope, &spans[i]))
            continue;
        struct deed joined;
        used = deeds_join(page->report->run->cluster, spans + i, count - i, &joined);
        if (lines++ < LINES_MAX)
            fault_line(page, scope_column(scope, spans[i].begin_ns),
                       spans[i].begin_ns < scope->from_ns ? '<' : '^', fault_label(page, &joined));
        else
            more += used;
    }
    if (more)
        doc_print(page->doc, "  .. %s more actions\n", str_count(more));
}
