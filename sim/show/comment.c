#include "sim/show/comment.h"

#include <string.h>

#include "sim/base/markdown.h"
#include "sim/show/objectives.h"

enum { UNFOLDED_ITEMS_MAX = 10, ITEMS_MAX = 600 };

void pr_comment_add_headline(struct doc *doc, const char *title, const struct judgement *judgement)
{
    doc_print(doc, "## raftsim: %s\n\n", title);
    judgement_print(judgement, doc);
}

void pr_comment_add_list(struct doc *doc, const char *title, struct text *lines)
{
    uint32_t count = 0;
    if (!lines->count)
        return;
    doc_print(doc, "\n%s:\n\n", title);
    for (char *line = lines->data, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = 0;
        if (count++ == UNFOLDED_ITEMS_MAX) {
            pr_comment_begin_collapsed(doc, "More");
            doc_print(doc, "\n");
        }
        if (count <= ITEMS_MAX)
            doc_print(doc, "- %s\n", str_markdown(line));
    }
    if (count > ITEMS_MAX)
        doc_print(doc, "- and %u more\n", count - ITEMS_MAX);
    if (count > UNFOLDED_ITEMS_MAX)
        pr_comment_end_collapsed(doc);
    text_clear(lines);
}

void pr_comment_add_objective(const struct objective_answer *answer,
                              const struct objective_answer *before, struct text *lines)
{
    text_add(lines, "%s: %s, %s%s%s\n", objective_name_text(answer), objective_answer_word(answer),
             objective_value_text(answer), objective_notes_text(answer),
             IF(before, " (A: %s, %s)", objective_answer_word(before), before->value_text));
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
