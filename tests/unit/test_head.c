/* Tests what the head of a command prints, and what it leaves out. */
#include "sim/show/head.h"

#include <string.h>

#include "sim/base/paths.h"
#include "tests/unit/unit.h"

#define HALF "a clause that fills about half a line"
#define LINE HALF " " HALF

static const char *printed(struct head head, enum doc_format format)
{
    struct doc doc = {.format = format, .columns = COLUMNS_USUAL};
    head_print(&head, &doc);
    return str_take(doc_text(&doc));
}

TEST(a_verdict_ends_with_the_last_clause_that_fits_three_lines)
{
    static const char *const rows[][2] = {
        {LINE "; " LINE, "**FAIL** " LINE "; " LINE "\n"},
        {LINE "; " LINE "; " LINE, "**FAIL** " LINE "; " LINE "\n\n- **also** " LINE "\n"},
        {LINE ". " LINE ": " LINE, "**FAIL** " LINE ".\n\n- **also** " LINE ": " LINE "\n"},
        {LINE ": " LINE " " LINE, "**FAIL** " LINE "\n\n- **also** " LINE " " LINE "\n"},
        {LINE " (" LINE "; " LINE ")", "**FAIL** " LINE " (" LINE "; " LINE ")\n"}};
    for (size_t i = 0; i < countof(rows); i++)
        ck_assert_str_eq(
            printed((struct head){.judgement = {JUDGED_FAIL, .reason = rows[i][0]}}, DOC_MARKDOWN),
            rows[i][1]);
}

TEST(further_findings_of_a_reason_follow_the_verdict)
{
    const struct head head = {
        {.word = JUDGED_WARN, .reason = "first; second", .deciding_length = strlen("first")},
        .ran = "3 nodes"};
    ck_assert_str_eq(printed(head, DOC_TEXT), "WARN  first\nalso       second\n3 nodes\n");
}

TEST(a_finding_is_left_out_for_its_subject_and_never_for_its_words)
{
    const struct subject lost = subject_of_harm(NULL, HARM_data_lost);
    struct head head = {.judgement = judgement_about(lost, JUDGED_FAIL, "2 runs went wrong")};
    findings_add(&head.findings, lost, "other words");
    findings_add(&head.findings, subject_of_harm(NULL, HARM_term_churn), "2 runs went wrong");
    ck_assert_str_eq(printed(head, DOC_TEXT),
                     "FAIL  2 runs went wrong\nalso       2 runs went wrong\n");
}

TEST(only_markdown_lists_more_than_five_changes)
{
    const struct head head = {{.word = JUDGED_PASS, .reason = "fine"},
                              .changes = STRS("a", "b", "c", "d", "e", "f", "g"),
                              .changes_title = "Changed"};
    ck_assert(ends_with(printed(head, DOC_TEXT), "change     e\nchange     2 more\n"));
    ck_assert(ends_with(printed(head, DOC_MARKDOWN), "- e\n- f\n- g\n"));
}

TEST(every_row_of_a_head_is_escaped)
{
    struct head head = {{.word = JUDGED_FAIL, .reason = "<i>"},
                        .ran = "<i>",
                        .changes = STRS("<i>"),
                        .changes_title = "Changed",
                        .command = "<i>"};
    findings_add_caveat(&head.findings, "a <i>");
    ck_assert_ptr_null(strstr(printed(head, DOC_HTML), "<i>"));
    ck_assert_ptr_null(strstr(printed(head, DOC_MARKDOWN), "<i>"));
}
