#include "sim/show/elections.h"

#include <inttypes.h>
#include <string.h>

/* ---- outages ---- */

struct grid outage_table_begin(struct doc *doc, enum origin origin)
{
    DOC_SECTION(doc, "ELECTIONS", .note = ", times in ms");
    if (doc_is_narrow(doc))
        return (struct grid){.indent = 2, .columns = {{"", .right = true}, {.title = ""}}};
    return (struct grid){.indent = 2,
                         .columns = {{"#", .right = true},
                                     {.title = "at"},
                                     {.title = "cause"},
                                     {"detect", .right = true},
                                     {"prevote", .right = true},
                                     {"vote", .right = true},
                                     {"commit", .right = true, .hidden = origin == ORIGIN_LOGS},
                                     {"TOTAL", .right = true},
                                     {.title = "leader"}}};
}

static const char *or_dash(const struct short_text *time)
{
    return *time->text ? str("%s", time->text) : "-";
}

void outage_table_add_row(struct grid *grid, const struct doc *doc, const struct outage_row *row)
{
    const char *leader =
        JOIN(" ", *row->leader.text ? row->leader.text : "nobody", IF(row->resumed, "*"));
    const char *number = str("%zu", row->number), *total = or_dash(&row->total);
    if (doc_is_narrow(doc)) {
        struct strs phases = {0};
        for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++)
            if (*row->phases[phase].text)
                strs_add(&phases, str("%s %s", phase_words(phase), row->phases[phase].text));
        GRID_ROW(grid, number, str("%s, %s: %s, %s", row->at.text, row->cause, total, leader));
        grid_note(grid, OUTAGES_AT, strs_join(phases, " "));
        return;
    }
    GRID_ROW(grid, number, or_dash(&row->at), str("%s", row->cause));
    for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++)
        GRID_CELL(grid, or_dash(&row->phases[phase]));
    GRID_CELL(grid, total);
    GRID_CELL(grid, leader);
}

/* ---- campaigns ---- */

enum { AT_COLUMN = 1, CANDIDATE_COLUMN = 2 };

static const char *term_word(const struct campaign_table *table)
{
    return table->doc->epochs ? "epoch" : "term";
}

const char *campaign_why(enum trigger trigger)
{
    if (trigger == TRIGGER_LEADER_LOST)
        return "leader lost";
    return trigger == TRIGGER_HEARTBEATS_LATE ? "heartbeats late or lost" : trigger_name(trigger);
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
        [FAILURE_HEARD] = "leader heard",
    };
    if (row->won)
        return row->prevote ? "pre-vote won" : "LEADS";
    return row->unsure ? row->unsure : words[row->failure];
}

/* Begins the TERMS table, which lists the campaigns. */
void campaign_table_begin(struct campaign_table *table, int voters)
{
    const char *needed = voters == VOTERS_CHANGED
                             ? ", needed: a majority"
                             : IF(voters, ", needed to win: %d of %d", voters / 2 + 1, voters);
    DOC_SECTION(table->doc, "TERMS", .note = needed);
    table->grid =
        (struct grid){.indent = 2,
                      .columns = {{str("%s ", term_word(table)), .right = true},
                                  {.title = "at"},
                                  {.title = "candidate"},
                                  {"why it campaigned", .hidden = doc_is_narrow(table->doc)},
                                  {.title = "votes"},
                                  {.title = "result"}}};
}

/* Prints one campaign as a table row. The term and the time are omitted if they repeat the previous
 * row. In a narrow terminal, so is the reason for campaigning. */
static void print_campaign(struct campaign_table *table, const struct campaign_row *row)
{
    const struct campaign_row *before = table->rows++ ? &table->printed : NULL;
    bool same_term = before && before->term == row->term && before->prevote == row->prevote;
    bool same_time = same_term && strcmp(before->at.text, row->at.text) == 0;
    GRID_ROW(&table->grid,
             IF(!same_term, row->prevote ? "(%" PRIu64 ")" : "%" PRIu64 " ", row->term),
             IF(!same_time, "%s", row->at.text), str("%s", row->name.text), row->why,
             str("%s", row->votes));
    GRID_CELL(&table->grid, campaign_result_text(row),
              .paint = row->won && !row->prevote ? PAINT_GOOD : PAINT_NONE);
    if (doc_is_narrow(table->doc) && !(before && strcmp(before->why, row->why) == 0))
        grid_note(&table->grid, CANDIDATE_COLUMN, row->why);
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
        grid_note(&table->grid, AT_COLUMN,
                  str(".. %s more such campaigns, the last for %s %" PRIu64 " at %s",
                      str_count(table->repeats), term_word(table), table->repeated.term,
                      table->repeated.at.text));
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
    if (table->rows < table->rows_max)
        grid_note(&table->grid, AT_COLUMN, str("%s", day));
    table->printed = (struct campaign_row){.why = ""};
}

void campaign_table_end(struct campaign_table *table, size_t count)
{
    flush_repeated_campaigns(table);
    grid_note(&table->grid, AT_COLUMN,
              IF(table->added < count, ".. %s more campaigns", str_count(count - table->added)));
    doc_grid(table->doc, &table->grid);
    if (table->prevotes)
        DOC_SAY(
            table->doc,
            str("Parentheses mark a pre-vote, which does not start a new %s.", term_word(table)),
            .indent = 3);
}
