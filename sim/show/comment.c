#include "sim/show/comment.h"

#include "sim/base/markdown.h"

enum { UNFOLDED_ITEMS_MAX = 10, ITEMS_MAX = 600 };

void pr_comment_add_title(struct doc *doc, const char *title)
{
    doc_print(doc, "## raftsim: %s\n\n", str_markdown(title));
}

void pr_comment_add_list(struct doc *doc, const char *title, struct strs lines)
{
    if (!lines.count)
        return;
    doc_print(doc, "\n%s:\n\n", title);
    for (size_t i = 0; i < min_u64(lines.count, ITEMS_MAX); i++) {
        if (i == UNFOLDED_ITEMS_MAX) {
            pr_comment_begin_collapsed(doc, "More");
            doc_print(doc, "\n");
        }
        doc_print(doc, "- %s\n", str_markdown(lines.items[i]));
    }
    if (lines.count > ITEMS_MAX)
        doc_print(doc, "- and %zu more\n", lines.count - ITEMS_MAX);
    if (lines.count > UNFOLDED_ITEMS_MAX)
        pr_comment_end_collapsed(doc);
}

void pr_comment_begin_collapsed(struct doc *doc, const char *title)
{
    doc_print(doc, "\n<details><summary>%s</summary>\n", title);
}

/* Closes the collapsed <details> section. */
void pr_comment_end_collapsed(struct doc *doc)
{
    doc_print(doc, "\n</details>\n");
}
