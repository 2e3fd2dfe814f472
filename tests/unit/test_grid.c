/* Tests that a table measures its cells, fits the terminal, and escapes them in other formats. */
#include "sim/show/grid.h"

#include <stdlib.h>
#include <string.h>

#include "tests/unit/unit.h"

static const char *print(enum doc_format format, size_t columns, const struct grid *grid)
{
    struct doc doc = {.format = format, .columns = columns};
    doc_grid(&doc, grid);
    char *taken = doc_take(&doc);
    const char *printed = str("%s", taken);
    free(taken);
    return printed;
}

static struct grid example(const char *node)
{
    struct grid grid = {.indent = 2,
                        .columns = {{.title = "node"},
                                    {"term", .hidden = true},
                                    {"ms", .right = true},
                                    {"why", .optional = true}}};
    GRID_ROW(&grid, node, "7", "12", "timeout")[2].below = "[9, 15]";
    GRID_ROW(&grid, "n2", "8", "1200", NULL);
    return grid;
}

TEST(a_column_is_as_wide_as_its_widest_cell)
{
    struct grid grid = example("東京都");
    grid_note(&grid, 2, "a remark widens nothing");
    ck_assert_str_eq(print(DOC_TEXT, 80, &grid), "  node         ms  why\n"
                                                 "  東京都       12  timeout\n"
                                                 "          [9, 15]\n"
                                                 "  n2         1200\n"
                                                 "          a remark widens nothing\n");
}

TEST(a_narrow_terminal_loses_gaps_first_and_then_optional_columns)
{
    struct grid grid = example("n1");
    ck_assert_str_eq(print(DOC_TEXT, 19, &grid), "  node   ms why\n"
                                                 "  n1     12 timeout\n"
                                                 "  n2   1200\n");
    ck_assert_str_eq(print(DOC_TEXT, 18, &grid), "  node    ms\n"
                                                 "  n1      12\n"
                                                 "  n2    1200\n");
}

TEST(a_cell_that_is_too_long_stays_whole_and_its_row_continues_below)
{
    struct grid grid = example("a-node-with-long-name");
    ck_assert_str_eq(print(DOC_TEXT, 24, &grid), "  node                ms\n"
                                                 "  a-node-with-long-name\n"
                                                 "                      12\n"
                                                 "  n2                1200\n");
}

TEST(a_table_without_rows_prints_nothing)
{
    struct grid grid = {"times", .columns = {{.title = "node"}}};
    ck_assert_str_eq(print(DOC_HTML, 0, &grid), "");
}

TEST(markup_in_a_cell_stays_text)
{
    struct grid grid = example("<b>");
    grid.caption = grid.rows->cells->below = grid.rows->cells->link = "<b>";
    for (enum doc_format format = DOC_MARKDOWN; format <= DOC_HTML; format++) {
        ck_assert_ptr_null(strstr(print(format, 0, &grid), "<b>"));
        ck_assert_ptr_nonnull(strstr(print(format, 0, &grid), "timeout"));
    }
}
