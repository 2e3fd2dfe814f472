#include "sim/scenario/sample_table.h"

#include <ctype.h>
#include <string.h>

#include "sim/config/syntax/outline.h"
#include "sim/scenario/sample_column.h"

enum { TABLE_COLUMNS_MAX = 20000 };

/* ---- the header ---- */

/* Returns the separator that the line uses, or `otherwise` if it has none. */
static char separator_of(const char *line, char otherwise)
{
    for (const char *separator = "\t;|,"; *separator; separator++) {
        const char *rest = line;
        sample_next_cell(line, &rest, *separator);
        if (rest)
            return *separator;
    }
    return otherwise;
}

/* Holds the number of cells of each kind in one line. */
struct line_cells {
    size_t all, numbers, durations;
    /* `words` counts the cells that do not begin with a digit. `duration_names` counts the cells
     * among them that are named like "rtt_ms". */
    size_t words, duration_names;
};

/* Counts the line's cells, both in total and by kind: numbers, durations and words. */
static struct line_cells count_line_cells(const char *line, char separator)
{
    struct line_cells cells = {0};
    for (const char *rest = line; rest; cells.all++) {
        struct sample_cell cell = sample_next_cell(line, &rest, separator);
        double number;
        bool has_unit = false;
        cells.numbers += sample_parse_number(cell, &number, &has_unit);
        cells.durations += has_unit;
        if (!sample_is_missing(cell) &&
            !isdigit((unsigned char)cell.at[strspn(cell.at, "+-.<~")])) {
            cells.words++;
            cells.duration_names += header_suggests_durations(cell);
        }
    }
    return cells;
}

/* Returns the first line with a number, or the end of the file. `blank` is ' ' if blanks separate
 * cells. */
static const char *first_line_with_number(const struct sample_file *file, char blank)
{
    const char *line = file->text;
    while (line < file->end && (sample_is_blank_or_comment(line, false) ||
                                !count_line_cells(line, separator_of(line, blank)).numbers))
        line = sample_next_line(line);
    return line < file->end ? line : file->end;
}

/* Returns the whole line as one cell, without the leading "#" and blanks if the line is a
 * comment. */
static struct sample_cell strip_comment_marker(const char *line)
{
    const char *at = sample_is_blank_or_comment(line, false) ? line + strspn(line, "# \t") : line;
    return (struct sample_cell){line, at, strlen(at)};
}

/* Finds the table's header among the lines above the first data row, `row`. The last line with a
 * column name such as "rtt_ms" wins. Otherwise the line with the most words wins. A header inside a
 * comment, as numpy writes it, is the last resort. The result's size is 0 if there is no header. */
static struct sample_cell find_header(const struct sample_file *file, const char *row, char blank)
{
    struct sample_cell header = {row, row, 0}, comment = header;
    size_t most = 0, width = count_line_cells(row, separator_of(row, blank)).all;
    for (const char *line = file->text; line < row; line = sample_next_line(line)) {
        struct sample_cell whole = strip_comment_marker(line);
        struct line_cells cells = count_line_cells(whole.at, separator_of(whole.at, blank));
        bool fits = cells.all == width && (width > 1 || !count_line_cells(whole.at, ' ').numbers);
        bool is_prose = width == 1 && count_line_cells(whole.at, ' ').all > 2;
        bool may_be_sample = width == 1 && strpbrk(whole.at, "0123456789") && !file->wanted.column;
        if (sample_is_blank_or_comment(line, false)) {
            if (fits && !is_prose && whole.size && (cells.duration_names || file->wanted.column))
                comment = whole;
        } else if (cells.duration_names || (fits && !may_be_sample && cells.words > most)) {
            header = whole;
            most = cells.duration_names ? SIZE_MAX : cells.words;
        }
    }
    return header.size || count_line_cells(row, '\0').durations ? header : comment;
}

/* Reads the header and chooses the column of samples. Returns the first line after the header, or
 * the file's first line if there is no header. Returns NULL on an error. */
static const char *read_header(struct sample_file *file, struct sample_cell *header)
{
    char blank = *first_line_with_number(file, '\0') ? '\0' : ' ';
    const char *row = first_line_with_number(file, blank);
    *header = find_header(file, row, blank);
    const char *model = header->size ? header->at : row;
    const char *body = header->size ? sample_next_line(header->line) : file->text;
    char separator = separator_of(model, blank);
    size_t columns = count_line_cells(model, separator).all;
    if (!header->size && !file->wanted.position) {
        if (!file->wanted.column && (columns == 1 || count_line_cells(row, '\0').durations))
            return body;
        sample_refuse(file, *header,
                      "expected one duration per line, or a header; for a table without one, give "
                      "\"column\" as a number beside \"empirical\"");
        return NULL;
    }
    file->separator = separator;
    file->columns = columns;
    bool ok = columns <= TABLE_COLUMNS_MAX ||
              sample_refuse(file, *header, "expected at most %d columns", TABLE_COLUMNS_MAX);
    return ok && sample_column_choose(file, *header, body) ? body : NULL;
}

/* ---- the rows ---- */

static bool is_summary_label(struct sample_cell cell)
{
    char word[16] = "";
    memcpy(word, cell.at, min_u64(cell.size, sizeof word - 1));
    word[strcspn(word, ":")] = '\0';
    return is_one_of("total totals sum mean average avg median min max", word);
}

/* Validates one row, and adds its cell in the chosen column to the samples. A missing value is
 * counted in file->empty instead. */
static bool read_row(struct sample_file *file, const char *line)
{
    struct sample_cell sample = {line, line + strlen(line), 0};
    size_t count = 0, quotes = 0;
    for (const char *at = line; *at; at++)
        quotes += *at == '"';
    if (quotes % 2)
        return sample_refuse(file, (struct sample_cell){line, strrchr(line, '"'), 1},
                             "this quote is not closed; a cell cannot span lines");
    for (const char *rest = line; rest; count++) {
        struct sample_cell cell = sample_next_cell(line, &rest, file->separator);
        if (count == 0 && file->column && is_summary_label(cell))
            return sample_refuse(file, cell, "this row is a summary, not a sample; remove it");
        if (count == file->column)
            sample = cell;
        if (count && count >= file->columns && cell.size)
            return sample_refuse(file, cell, "this row has more cells than the header");
    }
    if (!file->columns && !file->count && isalpha((unsigned char)*sample.at) &&
        !sample_is_missing(sample))
        return sample_refuse(file, sample,
                             "expected a duration such as 1.5ms, the output of ping, or a header "
                             "that names a column and its unit, such as rtt_ms");
    if (count < file->columns && (sample.size || file->separator == ' '))
        return sample_refuse(file, sample, "this row has fewer cells than the header");
    file->empty += sample_is_missing(sample);
    return sample_is_missing(sample) || sample_add(file, sample);
}

/* Refuses a commented header that differs from the first one. Concatenated files can have such
 * headers, which would otherwise be skipped as comments. */
static bool check_commented_header(struct sample_file *file, struct sample_cell header,
                                   const char *line)
{
    struct sample_cell comment = strip_comment_marker(line);
    struct line_cells cells = count_line_cells(comment.at, file->separator);
    return header.at == header.line || cells.all != file->columns || !cells.duration_names ||
           sample_refuse(file, comment, "this header differs from the first one");
}

/* Reads the samples from one column of a table, or from a list with one duration per line. */
bool sample_table_read(struct sample_file *file)
{
    struct sample_cell header;
    file->unit_ns = file->wanted.unit_ns;
    const char *line = read_header(file, &header);
    if (!line)
        return false;
    for (; line < file->end; line = sample_next_line(line)) {
        if (header.size && strcmp(line, header.line) == 0)
            continue;
        if (!(sample_is_blank_or_comment(line, file->columns > 0)
                  ? check_commented_header(file, header, line)
                  : read_row(file, line)))
            return false;
    }
    return !file->doubtful.at || file->has_comma ||
           sample_refuse(file, file->doubtful,
                         "this comma could separate decimals or thousands; write 1.234 or 1234");
}
