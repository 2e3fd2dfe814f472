#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/object.h"
#include "sim/base/paths.h"
#include "sim/base/suggest.h"
#include "sim/base/terminal.h"
#include "sim/cli/catalogue.h"
#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/show/json/tree.h"

enum { HELP_COLUMN = 24, SUMMARY_COLUMN = 28, DESCRIPTION_COLUMN = 6 };

static const struct flag flags[] = {
    FLAG_JSON(0),
    {0},
};

/* ---- as text ---- */

/* Words from `column` on, as many as the page holds. After a name that reaches the column they
 * follow at once if they all fit, else below. */
static void add_wrapped(struct text *text, size_t column, const char *words)
{
    const char *last = strrchr(text_of(text), '\n');
    size_t name = text_width(last ? last + 1 : text_of(text));
    if (name >= column && name + 1 + text_width(words) <= terminal_columns()) {
        text_add(text, " %s\n", words);
        return;
    }
    if (name >= column)
        text_add(text, "\n");
    text_wrap(text, column, terminal_columns(), words);
}

static const char *string_of(const cJSON *row, const char *key)
{
    const cJSON *value = json_member(row, key);
    return cJSON_IsString(value) ? value->valuestring : NULL;
}

/* Rows of a group are one line. */
static bool is_told(const cJSON *rows, const cJSON *row)
{
    const char *group = string_of(row, "group");
    for (const cJSON *before = rows->child; group && before != row; before = before->next)
        if (string_of(before, "group") && strcmp(string_of(before, "group"), group) == 0)
            return true;
    return false;
}

/* JSON with a space after each comma and colon outside its strings. */
static void add_json(struct text *text, size_t column, const cJSON *value)
{
    struct text spaced = {0};
    bool quoted = false;
    for (const char *at = json_str(value); *at; at++) {
        quoted ^= *at == '"';
        text_add(&spaced, !quoted && (*at == ',' || *at == ':') ? "%c " : "%c", *at);
    }
    add_wrapped(text, column, str_take(&spaced));
}

/* "parameters: sides (required), one_way, reset, for", and the example below. */
static void add_usage(struct text *text, const cJSON *action)
{
    struct strs names = {0};
    for (const cJSON *row = json_member(action, "parameters")->child; row; row = row->next)
        strs_add(&names,
                 JOIN(" ", string_of(row, "name"), IF(json_member(row, "required"), "(required)")));
    strs_add(&names, IF(string_of(action, "ends_by"), "for"));
    add_wrapped(text, HELP_COLUMN, IF(names.count, "parameters: %s", strs_join(names, ", ")));
    add_json(text, DESCRIPTION_COLUMN, json_member(action, "example"));
}

/* "  name      help" */
static void add_row(struct text *text, const cJSON *row)
{
    const char *group = string_of(row, "group");
    text_add(text, "  %s", group ? group : string_of(row, "name"));
    const char *measured = json_member(row, "measured_on_stand_in")
                               ? "(measured indirectly)"
                               : IF(string_of(row, "measured_against"), "(measured)");
    add_wrapped(text, HELP_COLUMN,
                JOIN(" ", IF(json_member(row, "required"), "(required)"), measured,
                     IF(string_of(row, "approximation"), "(approximation)"),
                     string_of(row, "help")));
    if (json_member(row, "example"))
        add_usage(text, row);
}

/* A member of a row: a text, a switch, a list of texts or rows, or settings. */
static void add_member(struct text *text, const cJSON *member)
{
    text_add(text, "  ");
    for (const char *at = member->string; *at; at++)
        text_add(text, "%c", *at == '_' ? ' ' : *at);
    if (cJSON_IsString(member)) {
        add_wrapped(text, HELP_COLUMN, member->valuestring);
        return;
    }
    if (!cJSON_IsArray(member)) {
        add_json(text, HELP_COLUMN, member);
        return;
    }
    bool rows = cJSON_IsObject(member->child);
    if (rows || !member->child)
        text_add(text, rows ? "\n" : " none\n");
    for (const cJSON *child = member->child; child; child = child->next)
        if (rows)
            add_row(text, child);
        else
            add_wrapped(text, HELP_COLUMN, child->valuestring);
}

static void add_whole(struct text *text, const cJSON *row)
{
    text_add(text, "%s", string_of(row, "name"));
    add_wrapped(text, HELP_COLUMN, string_of(row, "help"));
    for (const cJSON *member = row->child; member; member = member->next)
        if (strcmp(member->string, "name") != 0 && strcmp(member->string, "help") != 0)
            add_member(text, member);
}

/* ---- what is asked for ---- */

static const struct catalogue *find_catalogue(const char *name, struct suggestion *suggestion)
{
    if (strcmp(name, "rules") == 0) /* the manual's word */
        name = "invariants";
    for (size_t i = 0; i < catalogue_count(); i++) {
        suggest_try(suggestion, catalogue_at(i)->name);
        if (strcmp(catalogue_at(i)->name, name) == 0)
            return catalogue_at(i);
    }
    return NULL;
}

static cJSON *all_rows(const struct catalogue *catalogue)
{
    cJSON *rows = catalogue_rows(catalogue);
    for (cJSON *row = rows->child; row && catalogue->describe; row = row->next)
        catalogue->describe(row);
    return rows;
}

static cJSON *all_catalogues(void)
{
    cJSON *rows = cJSON_CreateArray();
    for (size_t i = 0; i < catalogue_count(); i++)
        ADD_ITEM(rows,
                 OBJECT(KEY("name", catalogue_at(i)->name), KEY("help", catalogue_at(i)->help)));
    return rows;
}

/* Returns the row's name and its aliases. */
static struct strs names_of(const cJSON *row)
{
    struct strs names = STRS(string_of(row, "name"), string_of(row, "alias"));
    const cJSON *others = json_member(row, "other_aliases");
    for (const cJSON *other = others ? others->child : NULL; other; other = other->next)
        strs_add(&names, other->valuestring);
    return names;
}

static bool is_called(const cJSON *row, const char *name)
{
    return strs_contain(names_of(row), name);
}

/* The row of that name or alias, or NULL. */
static cJSON *find_row(const struct catalogue *catalogue, const char *name,
                       struct suggestion *suggestion)
{
    cJSON *rows = catalogue_rows(catalogue), *found = NULL;
    for (cJSON *row = rows->child; row && !found; row = row->next) {
        struct strs names = names_of(row);
        for (size_t i = 0; i < names.count; i++)
            suggest_try(suggestion, names.items[i]);
        if (is_called(row, name))
            found = row;
    }
    if (found)
        cJSON_DetachItemViaPointer(rows, found);
    if (found && catalogue->describe)
        catalogue->describe(found);
    cJSON_Delete(rows);
    return found;
}

static void write_text(cJSON *tree)
{
    struct text text = {0};
    if (cJSON_IsObject(tree))
        add_whole(&text, tree);
    for (const cJSON *row = tree->child; row && cJSON_IsArray(tree); row = row->next)
        if (!is_told(tree, row))
            add_row(&text, row);
    fputs(str_take(&text), stdout);
    cJSON_Delete(tree);
}

static void print_tree(cJSON *tree, bool json)
{
    if (json)
        tree_write(tree, stdout);
    else
        write_text(tree);
}

static int unknown(const struct catalogue *catalogue, const struct suggestion *suggestion)
{
    print_diagnostic("raftsim list: no %s match '%.60s'%s", catalogue->name, suggestion->word,
                     suggest_hint(suggestion).text);
    return STATUS_USAGE;
}

static int unknown_table(const struct suggestion *suggestion)
{
    struct strs known = {0};
    for (size_t i = 0; i < catalogue_count(); i++)
        strs_add(&known, catalogue_at(i)->name);
    print_diagnostic("raftsim list: expected one of %s, got '%.60s'%s", strs_join(known, ", "),
                     suggestion->word, suggest_hint(suggestion).text);
    return STATUS_USAGE;
}

/* ---- scenarios: anybody may have written their names and descriptions ---- */

/* One line: the name, and as much of the description's first sentence as fits. */
static void add_summary(struct text *text, const cJSON *row)
{
    static const char more[] = "...";
    const char *name = str("  %s", str_escaped(string_of(row, "name")));
    const char *words = str_escaped(string_of(row, "help")), *stop = strstr(words, ". ");
    size_t size = stop ? (size_t)(stop - words) : strlen(words) - ends_with(words, ".");
    size_t used = max_u64(text_width(name) + 2, SUMMARY_COLUMN);
    size_t room = terminal_columns() > used ? terminal_columns() - used : 0;
    bool cut = size > text_fitting(words, room);
    if (cut) {
        size = text_fitting(words, room > strlen(more) ? room - strlen(more) : 0);
        while (size && words[size] != ' ')
            size--;
    }
    int gap = (int)(used - text_width(name));
    text_add(text, "%s%s\n", name,
             IF(size, "%*s%.*s%s", gap, "", (int)size, words, cut ? more : ""));
}

/* The name, with the whole description below it, and the file if that is wanted. */
static void add_description(struct text *text, const cJSON *row, bool with_file)
{
    const char *words = str_escaped(string_of(row, "help"));
    text_add(text, "  %s\n", str_escaped(string_of(row, "name")));
    if (*words)
        text_wrap(text, DESCRIPTION_COLUMN, terminal_columns(), words);
    if (with_file)
        text_add(text, "%*sfile: %s\n", DESCRIPTION_COLUMN, "",
                 str_escaped(string_of(row, "file")));
}

/* Lower case without hyphens, so that "prevote" finds "Pre-vote". */
static const char *folded(const char *words)
{
    struct text text = {0};
    for (; *words; words++)
        if (*words != '-')
            text_add(&text, "%c", tolower((unsigned char)*words));
    return str_take(&text);
}

/* Is each of the words in the row's name or description? */
static bool matches(const cJSON *row, const char *words)
{
    const char *all = folded(JOIN(" ", string_of(row, "name"), string_of(row, "help")));
    for (words = folded(words); *words; words += strspn(words, " ")) {
        const char *word = str("%.*s", (int)strcspn(words, " "), words);
        if (!strstr(all, word))
            return false;
        words += strlen(word);
    }
    return true;
}

/* Does a word of the text begin the phrase? Case, blanks and hyphens do not count. */
static bool has_phrase(const char *text, const char *phrase)
{
    for (const char *start = text; *start; start++) {
        if (start > text && isalnum((unsigned char)start[-1]))
            continue;
        const char *at = start, *wanted = phrase + strspn(phrase, " -");
        while (*wanted && tolower((unsigned char)*at) == tolower((unsigned char)*wanted)) {
            at += 1 + strspn(at + 1, " -");
            wanted += 1 + strspn(wanted + 1, " -");
        }
        if (!*wanted)
            return true;
    }
    return false;
}

static bool matches_phrase(const cJSON *row, const char *phrase)
{
    return has_phrase(string_of(row, "name"), phrase) || has_phrase(string_of(row, "help"), phrase);
}

/* The rows that have the words as a phrase, or if there is none, those that have each word. The row
 * of exactly that name comes first. */
static cJSON *search(const struct catalogue *catalogue, struct suggestion *suggestion)
{
    cJSON *rows = all_rows(catalogue), *found = cJSON_CreateArray();
    bool as_phrase = false;
    for (const cJSON *row = rows->child; row; row = row->next) {
        as_phrase = as_phrase || matches_phrase(row, suggestion->word);
        suggest_try(suggestion, string_of(row, "name"));
        if (is_called(row, suggestion->word))
            cJSON_AddItemToArray(found, cJSON_Duplicate(row, true));
    }
    for (const cJSON *row = rows->child; row; row = row->next)
        if (!is_called(row, suggestion->word) &&
            (as_phrase ? matches_phrase : matches)(row, suggestion->word))
            cJSON_AddItemToArray(found, cJSON_Duplicate(row, true));
    cJSON_Delete(rows);
    return found;
}

static bool has_rows(const struct catalogue *catalogue)
{
    cJSON *rows = catalogue_rows(catalogue);
    bool any = rows->child != NULL;
    cJSON_Delete(rows);
    return any;
}

/* Without words, a line for each scenario. */
static int list_scenarios(const struct catalogue *catalogue, const char *words, bool json)
{
    if (!has_rows(catalogue) && (*words || !json)) {
        fputs("raftsim list: there are no scenarios in ./scenarios, and none were installed with "
              "this program\n",
              stderr);
        return *words ? STATUS_USAGE : STATUS_HELD;
    }
    struct suggestion suggestion = {.word = words};
    struct text text = {0};
    cJSON *rows = search(catalogue, &suggestion);
    int status = *words && !rows->child ? unknown(catalogue, &suggestion) : STATUS_HELD;
    if (json && status == STATUS_HELD) {
        tree_write(rows, stdout);
        return status;
    }
    for (const cJSON *row = rows->child; row; row = row->next)
        if (*words)
            add_description(&text, row, is_called(row, words));
        else
            add_summary(&text, row);
    fputs(str_take(&text), stdout);
    cJSON_Delete(rows);
    return status;
}

static int list(int argc, char **argv)
{
    bool json = false;
    int operands;
    enum flags_end end = flags_read(&command_list, argc, argv, &json, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    cJSON *tree;
    struct suggestion suggestion = {.word = operands < argc ? argv[operands] : ""};
    const struct catalogue *catalogue = find_catalogue(suggestion.word, &suggestion);
    if (operands < argc && !catalogue)
        return unknown_table(&suggestion);
    struct strs words = {0};
    for (int i = operands + 1; i < argc; i++)
        strs_add(&words, argv[i]);
    suggestion = (struct suggestion){.word = strs_join(words, " ")};
    int status = STATUS_HELD;
    if (!catalogue)
        print_tree(all_catalogues(), json);
    else if ((json || !catalogue->describe) && /* JSON has one row for a name, in all tables */
             (tree = find_row(catalogue, suggestion.word, &suggestion)) != NULL)
        print_tree(tree, json);
    else if (catalogue->describe)
        status = list_scenarios(catalogue, suggestion.word, json);
    else if (operands + 1 == argc)
        print_tree(all_rows(catalogue), json);
    else
        status = unknown(catalogue, &suggestion);
    return status;
}

const struct command command_list = {
    .name = "list",
    .summary = "list scenarios, actions, metrics, presets and more",
    .operands = "[TABLE [NAME]] | scenarios [WORD...]",
    .help = "Lists the actions, metrics, presets and other names that scenarios can use. Add a "
            "NAME to see its details. `list scenarios WORD...` searches the names and descriptions "
            "of scenarios.",
    .examples = {"raftsim list actions", "raftsim list presets etcd-3.5",
                 "raftsim list scenarios kafka zone"},
    .main_flags = {"format"},
    .flags = flags,
    .most = UINT32_MAX,
    .run = list,
};
