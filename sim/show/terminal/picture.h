/* The window of time that a page's picture shows. */
#ifndef SIM_SHOW_TERMINAL_PICTURE_H
#define SIM_SHOW_TERMINAL_PICTURE_H

#include "sim/show/terminal/page.h"

enum { SCOPE_TICK = 10 }; /* columns between two labels of the axis */

struct scope {
    uint64_t from_ns, step_ns; /* of the first column; of each column */
    uint32_t columns;
    uint32_t left; /* where the columns begin on the line */
};

static inline uint64_t scope_ns(const struct scope *scope, uint32_t column)
{
    return scope->from_ns + column * scope->step_ns;
}

/* The column on the line where something at that time stands; the first for what was before. */
static inline size_t scope_column(const struct scope *scope, uint64_t at_ns)
{
    uint64_t after_ns = at_ns > scope->from_ns ? at_ns - scope->from_ns : 0;
    return scope->left + (size_t)(after_ns / scope->step_ns);
}

/* Words in place of a lane's glyphs. {0} is before the first. */
struct lane_words {
    uint32_t column; /* of the scope */
    struct text text;
    size_t next; /* of the strip's answers */
};

/* The window around what lasted from begin to end. */
struct scope picture_scope(const struct page *page, uint64_t begin_ns, uint64_t end_ns);
/* The times above the columns, and the marks below them. */
void picture_axis(const struct page *page, const struct scope *scope);
void picture_ticks(const struct page *page, const struct scope *scope);
/* What a column of the node's lane shows. */
enum look picture_look(const struct page *page, const struct scope *scope, uint32_t node,
                       uint32_t column);
/* What the node answered to candidates next: "votes for n2, refuses n3: voted already". False: no
 * more that there is room for; then the words are freed. */
bool picture_answers(const struct page *page, const struct scope *scope, uint32_t node,
                     struct lane_words *words);
/* What the plan did then, a line each. */
void picture_faults(const struct page *page, const struct scope *scope);

#endif
