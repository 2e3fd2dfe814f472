#include "sim/show/elections.h"

#include <inttypes.h>
#include <string.h>

/* ---- outages ---- */

/* Prints the heading of the ELECTIONS table and sets up its columns. Each row is one outage. */
void outage_table_begin(struct doc *doc, enum origin origin)
{
    bool logs = origin == ORIGIN_LOGS;
    const struct doc_column columns[] = {
        {"#", .at = 3, .right = true},
        {"at", .at = 5},
        {"cause", .at = logs ? 19 : 15},
        {"detect", .at = logs ? 46 : OUTAGES_DETECT_END, .right = true},
        {"prevote", .at = logs ? 54 : 44, .right = true},
        {"vote", .at = logs ? 62 : OUTAGES_VOTE_END, .right = true},
        {"commit", .at = logs ? DOC_HIDDEN : 58, .right = true},
        {"TOTAL", .at = logs ? 70 : 66, .right = true},
        {"leader", .at = logs ? 72 : 68},
        {0}};
    doc_heading(doc, "ELECTIONS");
    doc_print(doc, ", times in ms\n");
    doc_table(doc, columns);
}

/* Prints one outage as a row of the ELECTIONS table. */
void outage_table_add_row(struct doc *doc, const struct outage_row *row)
{
    const char *leader = *row->leader.text ? row->leader.text : "nobody";
    const char *total = *row->total.text ? row->total.text : "-", *mark = row->resumed ? " *" : "";
    if (doc_is_narrow(doc)) { /* two lines instead of a row: what happened, and its phases */
        doc_print(doc, "%3zu", row->number);
        text_add(doc_paragraph(doc, "", 5), "%s, %s: %s, %s%s", row->at.text, row->cause, total,
                 leader, mark);
        struct text *phases = doc_paragraph(doc, "", 5);
        for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++)
            if (*row->phases[phase].text)
                text_add(phases, "%s %s ", phase_words(phase), row->phases[phase].text);
        return;
    }
    text_add(doc_row(doc, ""), "%zu", row->number);
    doc_cell(doc, row->at.text);
    doc_cell(doc, row->cause);
    for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++)
        doc_cell(doc, *row->phases[phase].text ? row->phases[phase].text : "-");
    doc_cell(doc, total);
    text_add(doc_cell(doc, leader), "%s", mark);
}

/* ---- campaigns ---- */

enum { AT_COLUMN = 8 };

static int candidate_column(const struct campaign_table *table)
{
    return table->origin == ORIGIN_LOGS ? 22 : 19;
}

const char *campaign_why(enum trigger trigger)
{
    static const char timeout[] = "timeout: ";
    const char *name = trigger_name(trigger);
    return strncmp(name, timeout, strlen(timeout)) == 0 ? name + strlen(timeout) : name;
}

static const char *campaign_result_text(const struct campaign_row *row)
{
    static const char *const words[FAILURE_COUNT] = {
        [FAILURE_NONE] = "failed",
        [FAILURE_SPLIT] = "split vote",
        [FAILURE_LEASE] = "lease",
        [FAILURE_LOG] = "log older",
        [FAILURE_UNREACHABLE] = "unanswered",
        [FAILURE_OVERTAKEN] = "overtaken",
        [FAILURE_STOPPED] = "stopped",
        [FAILURE_PRIORITY] = "priority",
        [FAILURE_ANOTHER] = "another won",
    };
    if (row->won)
        return row->prevote ? "pre-vote won" : "LEADS";
    return row->unsure ? row->unsure : words[row->failure];
}

/* Begins the TERMS table, which lists the campaigns. */
void campaign_table_begin(const struct campaign_table *table, int voters)
{
    struct doc *doc = table->doc;
    int why = candidate_column(table) + 10;
    int votes = doc_is_narrow(doc) ? why : table->origin == ORIGIN_LOGS ? 56 : 55;
    const struct doc_column columns[] = {
        {doc->epochs ? "epoch " : "term ", .at = AT_COLUMN - 1, .right = true},
        {"at", .at = AT_COLUMN},
        {"candidate", .at = candidate_column(table)},
        {"why it campaigned", .at = why, .narrow = DOC_HIDDEN},
        {"votes", .at = votes},
        {"result", .at = 68, .narrow = votes + CAMPAIGN_VOTES_WIDTH + 1},
        {0}};
    doc_heading(doc, "TERMS");
    struct text *needed = doc_paragraph(doc, "", (size_t)votes);
    if (voters == VOTERS_CHANGED)
        text_add(needed, "needed: a majority");
    else if (voters)
        text_add(needed, "needed to win: %d of %d", voters / 2 + 1, voters);
    else
        doc_print(doc, "\n");
    doc_table(doc, columns);
}

/* Prints one campaign as a table row. The term and the time are omitted if they repeat the previous
 * row. In a narrow terminal, so is the reason for campaigning. */
static void print_campaign(struct campaign_table *table, const struct campaign_row *row)
{
    struct doc *doc = table->doc;
    const struct campaign_row *before = table->rows++ ? &table->printed : NULL;
    bool same_term = before && before->term == row->term && before->prevote == row->prevote;
    struct text *term = doc_row(doc, "");
    if (!same_term)
        text_add(term, row->prevote ? "(%" PRIu64 ")" : "%" PRIu64 " ", row->term);
    doc_cell(doc, same_term && strcmp(before->at.text, row->at.text) == 0 ? "" : row->at.text);
    doc_cell(doc, row->name.text);
    doc_cell(doc, row->why);
    doc_cell(doc, row->votes);
    doc_cell(doc, campaign_result_text(row));
    if (row->won && !row->prevote)
        doc_paint(doc, PAINT_GOOD);
    if (doc_is_narrow(doc) && !(before && strcmp(before->why, row->why) == 0))
        doc_print(doc, "%*s%s\n", candidate_column(table), "", row->why);
    table->printed = *row;
    table->prevotes |= row->prevote;
}

/* Prints the campaigns that were held back as repeats of the previous row: several as one summary
 * line, and a single one as a row. The single one is dropped if the table is full. */
static void flush_repeated_campaigns(struct campaign_table *table)
{
    if (table->repeats == 1 && table->rows == table->rows_max)
        table->added--;
    else if (table->repeats == 1)
        print_campaign(table, &table->repeated);
    else if (table->repeats)
        text_add(doc_paragraph(table->doc, "", AT_COLUMN),
                 ".. %s more such campaigns, the last for %s %" PRIu64 " at %s",
                 short_count(table->repeats).text, table->doc->epochs ? "epoch" : "term",
                 table->repeated.term, table->repeated.at.text);
    table->repeats = 0;
}

bool campaign_table_add(struct campaign_table *table, const struct campaign_row *row)
{
    const struct campaign_row *before = &table->printed;
    if (table->rows && !row->won && before->node == row->node && before->group == row->group &&
        before->prevote == row->prevote &&
        strcmp(campaign_result_text(before), campaign_result_text(row)) == 0) {
        table->repeated = *row;
        table->repeats++;
    } else {
        flush_repeated_campaigns(table);
        if (table->rows >= table->rows_max)
            return false;
        print_campaign(table, row);
    }
    table->added++;
    return true;
}

void campaign_table_add_day(struct campaign_table *table, const char *day)
{
    flush_repeated_campaigns(table);
    if (table->rows < table->rows_max) {
        doc_row(table->doc, "");
        doc_cell(table->doc, day);
    }
    table->printed = (struct campaign_row){.why = ""};
}

void campaign_table_end(struct campaign_table *table, size_t count)
{
    flush_repeated_campaigns(table);
    if (table->added < count)
        text_add(doc_paragraph(table->doc, "", AT_COLUMN), ".. %s more campaigns",
                 short_count(count - table->added).text);
    if (table->prevotes)
        text_add(doc_paragraph(table->doc, "", 3),
                 "Parentheses mark a pre-vote, which does not start a new %s.",
                 table->doc->epochs ? "epoch" : "term");
}
