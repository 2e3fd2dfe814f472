/* Tests the layout of tables, paragraphs and lists as plain text, Markdown and HTML. */
#include "sim/show/document.h"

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

static const struct doc_column columns[] = {{"node", .at = 2},
                                            {"ms", .at = 14, .right = true},
                                            {"why", .at = 16, .narrow = DOC_HIDDEN},
                                            {0}};

static void add_example_table(struct doc *doc, const char *node)
{
    text_add(doc_table(doc, columns), "times");
    doc_row(doc, node);
    doc_cell(doc, "12");
    doc_interval(doc, "9", "15");
    doc_cell(doc, "crash");
}

TEST(a_text_table_aligns_multibyte_characters_and_puts_intervals_below_values)
{
    struct doc doc = {.columns = 80};
    add_example_table(&doc, "\xc3\xa9");
    expect_output(&doc, "\ntimes\n"
                        "  node      ms  why\n"
                        "  \xc3\xa9         12  crash\n"
                        "       [9, 15]\n");
}

TEST(a_narrow_page_omits_hidden_columns_and_intervals)
{
    struct doc doc = {.columns = 60};
    add_example_table(&doc, "n1");
    expect_output(&doc, "\ntimes\n"
                        "  node      ms\n"
                        "  n1        12\n");
}

TEST(a_wide_cell_moves_only_the_cells_that_it_would_touch)
{
    struct doc doc = {.columns = 80};
    add_example_table(&doc, "ten-letter");
    expect_output(&doc, "\ntimes\n"
                        "  node      ms  why\n"
                        "  ten-letter 12 crash\n"
                        "        [9, 15]\n");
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
    text_add(doc_paragraph(&doc, "label", 8), "a & b");
    expect_output(&doc,
                  "<div class=\"scroll\"><table class=\"numbers\">\n<caption>times</caption>\n"
                  "<thead><tr><th scope=\"col\">node</th><th scope=\"col\">ms</th>"
                  "<th scope=\"col\" class=\"words\">why</th></tr>\n</thead><tbody>\n"
                  "<tr><th scope=\"row\">&lt;b&gt;</th><td>12<small>9 to 15</small></td>"
                  "<td class=\"words\">crash</td></tr>\n</tbody></table></div>\n"
                  "<p>a &amp; b</p>\n");
}

TEST(empty_tables_paragraphs_and_commands_print_nothing)
{
    for (enum doc_format format = DOC_TEXT; format <= DOC_HTML; format++) {
        struct doc doc = {.format = format, .columns = 80};
        text_add(doc_table(&doc, columns), "times");
        doc_paragraph(&doc, "why", 8);
        doc_command(&doc, "again", 8);
        expect_output(&doc, "");
    }
}

TEST(colour_codes_do_not_count_towards_the_line_width)
{
    struct doc doc = {.columns = 12, .colour = true};
    doc_heading(&doc, "WHY");
    text_add(doc_paragraph(&doc, "", 5), "one two three");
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
