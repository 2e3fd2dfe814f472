#include "sim/show/lanes.h"

#include <inttypes.h>

uint64_t round_up_to_1_2_5(uint64_t ns)
{
    static const uint64_t digits[] = {1, 2, 5};
    for (uint64_t power = 1;; power *= 10)
        for (size_t i = 0; i < countof(digits); i++)
            if (digits[i] * power >= ns)
                return digits[i] * power;
}

/* Begins a text timeline that has one lane (a line of characters) per node, and covers the time
 * range `scope`. */
struct lanes lanes_begin(const struct doc *doc, struct scope scope)
{
    return (struct lanes){.body = {.columns = doc->columns, .colour = doc->colour}, .scope = scope};
}

void lanes_end(struct lanes *lanes, const char *title, struct doc *doc)
{
    size_t gap = 4;
    doc_print(doc, "\n%s, one column = %s", doc_painted(doc, PAINT_TITLE, title),
              str_duration(lanes->scope.step_ns));
    for (const struct glyph *glyph = lanes->legend; glyph < lanes->legend + GLYPHS_MAX; glyph++) {
        if (!glyph->name)
            continue;
        doc_item(doc, 2, gap, str("%c %s", glyph->letter, glyph->name));
        gap = 2;
    }
    doc_print(doc, "\n%s", str_take(doc_text(&lanes->body)));
}

void lanes_add_tick_marks(struct lanes *lanes)
{
    doc_print(&lanes->body, "%s", doc_colour(&lanes->body, PAINT_DIM));
    for (uint32_t i = 0; i <= lanes->scope.columns; i += SCOPE_TICK)
        doc_item(&lanes->body, lanes->scope.left + i, 0, "|");
    lanes_add_text(lanes, "\n");
}

bool lanes_try_add_number(struct lanes *lanes, uint64_t at_ns, uint64_t number)
{
    char digits[24];
    size_t column = scope_column(&lanes->scope, at_ns);
    size_t end = column + (size_t)snprintf(digits, sizeof digits, "%" PRIu64, number);
    bool fits = at_ns < scope_ns(&lanes->scope, lanes->scope.columns) &&
                column > doc_cursor(&lanes->body) && end <= lanes->body.columns;
    if (fits)
        doc_item(&lanes->body, column, 0, digits);
    return fits;
}

void lanes_begin_lane(struct lanes *lanes, const char *name)
{
    doc_print(&lanes->body, "  %s", name);
    text_column(doc_text(&lanes->body), lanes->scope.left, 1);
}

void lanes_add_glyph(struct lanes *lanes, size_t rank, struct glyph glyph)
{
    /* These colours are readable on dark and light backgrounds. The glyphs carry the same
     * information without colour. */
    static const char *const colours[LOOK_COUNT] = {
        [LOOK_ABSENT] = "\033[2m",       [LOOK_FOLLOWER] = "\033[36m",
        [LOOK_ISOLATED] = "\033[35m",    [LOOK_PRECANDIDATE] = "\033[33m",
        [LOOK_CANDIDATE] = "\033[1;33m", [LOOK_LEADER] = "\033[1;32m",
        [LOOK_CUT_LEADER] = "\033[32m",  [LOOK_HELD] = "\033[34m",
        [LOOK_DOWN] = "\033[31m",
    };
    struct doc *body = &lanes->body;
    must(rank < GLYPHS_MAX);
    if (body->colour && glyph.letter != lanes->last)
        doc_print(body, "%s%s", doc_colour(body, PAINT_NONE), colours[glyph.colour]);
    doc_print(body, "%c", glyph.letter);
    lanes->last = glyph.letter;
    lanes->legend[rank] = glyph;
}

/* Returns where a node state, such as leader or down, is listed in the timeline's legend. */
size_t lanes_legend_position(enum look look)
{
    /* The order of the glyphs in the legend. */
    static const enum look order[LOOK_COUNT] = {LOOK_LEADER,       LOOK_CUT_LEADER, LOOK_FOLLOWER,
                                                LOOK_PRECANDIDATE, LOOK_CANDIDATE,  LOOK_DOWN,
                                                LOOK_HELD,         LOOK_ISOLATED,   LOOK_ABSENT};
    size_t rank = 0;
    while (rank < LOOK_COUNT && order[rank] != look)
        rank++;
    return rank;
}

/* Adds the character for a node's state, such as leader or down, to the current line. */
void lanes_add_node_state(struct lanes *lanes, enum look look)
{
    lanes_add_glyph(lanes, lanes_legend_position(look),
                    (struct glyph){look_glyph(look), look, look_name(look)});
}

void lanes_add_text(struct lanes *lanes, const char *words)
{
    doc_print(&lanes->body, "%s%s", doc_colour(&lanes->body, PAINT_NONE), words);
    lanes->last = 0;
}
