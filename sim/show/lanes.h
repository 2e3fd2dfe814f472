/* Draws a timeline as text, with one line (a lane) per node and one character (a glyph) per time
 * step. */
#ifndef SIM_SHOW_LANES_H
#define SIM_SHOW_LANES_H

#include "sim/observe/timeline/strip.h"
#include "sim/show/document.h"

enum { LANES_MAX = 9 };
enum { SCOPE_TICK = 10 }; /* columns between two labels of the axis */

/* The time range that a text timeline shows. Each column is one character wide. */
struct scope {
    uint64_t from_ns, step_ns; /* start of the first column; time per column */
    uint32_t columns;
    uint32_t left; /* width of the left margin in characters; the first column follows it */
};

/* Returns the time at which a column of the timeline begins. */
static inline uint64_t scope_ns(const struct scope *scope, uint32_t column)
{
    return scope->from_ns + column * scope->step_ns;
}

/* Returns the character position at which a time is drawn, including the left margin. Times before
 * the shown range map to the first column. */
static inline size_t scope_column(const struct scope *scope, uint64_t at_ns)
{
    uint64_t after_ns = at_ns > scope->from_ns ? at_ns - scope->from_ns : 0;
    return scope->left + (size_t)(after_ns / scope->step_ns);
}

/* Rounds `ns` up to the next of 1, 2, 5, 10, 20, 50 and so on, for use as the time per column. */
uint64_t round_up_to_1_2_5(uint64_t ns);

enum { GLYPHS_MAX = LOOK_COUNT };
struct glyph {
    char letter;
    enum look colour;
    const char *name;
};

/* A timeline being drawn. Its lines are buffered in `body`, because the legend is printed first but
 * is known only at the end. */
struct lanes {
    struct doc body;
    struct scope scope;
    struct glyph legend[GLYPHS_MAX];
    char last; /* the previous glyph, whose colour is still active; or 0 */
};

struct lanes lanes_begin(const struct doc *doc, struct scope scope);
/* Adds the title, a legend of the glyphs that were drawn and the lines to `doc`; frees the lanes.
 */
void lanes_end(struct lanes *lanes, const char *title, struct doc *doc);
/* Adds a line with a tick mark every SCOPE_TICK columns. */
void lanes_add_tick_marks(struct lanes *lanes);
/* Prints a number in the column for `at_ns`. Returns false if it would overlap the previous number
 * or the edge of the page. */
bool lanes_try_add_number(struct lanes *lanes, uint64_t at_ns, uint64_t number);

/* Begins a lane with its name. The caller then adds glyphs, and ends the lane by passing a
 * newline to lanes_add_text. */
void lanes_begin_lane(struct lanes *lanes, const char *name);
/* Adds one character, such as 'L' for a leader, to the current line of the timeline. `rank` is the
 * character's position in the legend. */
void lanes_add_glyph(struct lanes *lanes, size_t rank, struct glyph glyph);
size_t lanes_legend_position(enum look look);
void lanes_add_node_state(struct lanes *lanes, enum look look);
/* Appends uncoloured text, such as a label or a newline, to the current line of the timeline. */
void lanes_add_text(struct lanes *lanes, const char *words);

#endif
