/* The window of time that a page's picture shows. */
#ifndef SIM_SHOW_TERMINAL_PICTURE_H
#define SIM_SHOW_TERMINAL_PICTURE_H

#include "sim/show/lanes.h"
#include "sim/show/terminal/page.h"

/* Words in place of a lane's glyphs. {0} is before the first. */
struct lane_words {
    uint32_t column; /* of the scope */
    const char *text;
    size_t next; /* of the strip's answers */
};

/* The window around what lasted from begin to end. */
struct scope picture_scope(const struct page *page, uint64_t begin_ns, uint64_t end_ns);
/* The times above the columns. */
void picture_axis(struct lanes *lanes);
/* What a column of the node's lane shows. */
enum look picture_look(const struct page *page, const struct scope *scope, uint32_t node,
                       uint32_t column);
/* Sets `words` to the node's next vote label in the timeline, such as "votes for n2, refuses n3:
 * voted already". Returns false if there are no more labels that fit. */
bool picture_next_vote_label(const struct page *page, const struct scope *scope, uint32_t node,
                             struct lane_words *words);
/* What the plan did then, a line each. */
void picture_faults(const struct page *page, const struct scope *scope);

#endif
