/* Tests the layout of tables, paragraphs and lists as plain text, Markdown and HTML. */
#include "sim/show/grid.h"

#include <stdlib.h>

#include "tests/unit/unit.h"

/* Renders the document and checks that the text equals `wanted`. */
static void expect_output(struct doc *doc, const char *wanted)
{
    char *got;
    size_t size;
    FILE *out = open_memstream(&got, &size);
    doc_write(doc, out);
    fclose(out);
    ck_assert_str_eq(got, wanted);
    free(got);
}

static void add_example_table(struct doc *doc, const char *node)
{
    struct grid grid = {"times",
                        .columns = {{.title = "node"}, {"ms", .right = true}, {.title = "why"}}};
    GRID_ROW(&grid, node, "12", "crash")[1].below = grid_interval(doc, "9", "15");
    doc_grid(doc, &grid);
}

TEST(markdown_escapes_cells)
{
    struct doc doc = {.format = DOC_MARKDOWN};
    add_example_table(&doc, "[a]|b");
    expect_output(&doc, "\n**times**\n\n"
                        "| node | ms | why |\n"
                        "|---|---|---|\n"
                        "| &#91;a&#93;&#124;b | 12 [9, 15]| crash |\n");
}

TEST(html_escapes_cells_and_closes_the_table_before_a_paragraph)
{
    struct doc doc = {.format = DOC_HTML};
    add_example_table(&doc, "<b>");
    DOC_SAY(&doc, "a & b", .label = "label", .indent = 8);
    expect_output(&doc,
                  "<div class=\"scroll\"><table class=\"numbers\">\n<caption>times</caption>\n"
                  "<thead><tr><th scope=\"col\">node</th><th scope=\"col\">ms</th>"
                  "<th scope=\"col\" class=\"words\">why</th></tr>\n</thead><tbody>\n"
                  "<tr><th scope=\"row\">&lt;b&gt;</th><td>12<small>9 to 15</small></td>"
                  "<td class=\"words\">crash</td></tr>\n</tbody></table></div>\n"
                  "<p>a &amp; b</p>\n");
}

TEST(empty_paragraphs_and_commands_print_nothing)
{
    for (enum doc_format format = DOC_TEXT; format <= DOC_HTML; format++) {
        struct doc doc = {.format = format, .columns = 80};
        DOC_SAY(&doc, "", .label = "why", .gap = true);
        DOC_COMMAND(&doc, NULL, .label = "again");
        expect_output(&doc, "");
    }
}

TEST(colour_codes_do_not_count_towards_the_line_width)
{
    struct doc doc = {.columns = 12, .colour = true};
    DOC_SAY(&doc, "one two three", .label = doc_painted(&doc, PAINT_TITLE, "WHY"), .indent = 5,
            .gap = true);
    expect_output(&doc, "\n\033[1mWHY\033[0m  one two\n"
                        "     three\n");
}

TEST(a_list_item_is_never_split_across_lines)
{
    struct doc doc = {.columns = 14};
    doc_item(&doc, 2, 3, "a 1");
    doc_item(&doc, 2, 3, "b 2");
    doc_item(&doc, 2, 1, "c 3");
    expect_output(&doc, "  a 1   b 2\n"
                        "  c 3");
}
