#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/suggest.h"
#include "sim/base/terminal.h"
#include "sim/base/text.h"
#include "sim/cli/catalogue.h"
#include "sim/cli/command.h"
#include "sim/cli/flags.h"
#include "sim/show/json/tree.h"

enum { HELP_COLUMN = 24 };

struct list_flags {
    bool json;
};

static const struct flag flags[] = {
    {"format", "NAME", "text (the default) or json", take_json, offsetof(struct list_flags, json)},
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

/* "  name      help" */
static void add_row(struct text *text, const cJSON *row)
{
    const char *group = string_of(row, "group");
    text_add(text, "  %s", group ? group : string_of(row, "name"));
    struct text help = {0};
    if (json_member(row, "required"))
        text_add(&help, "(required) ");
    if (json_member(row, "measured_on_stand_in"))
        text_add(&help, "(measured on a stand-in) ");
    else if (string_of(row, "measured_against"))
        text_add(&help, "(measured) ");
    if (string_of(row, "approximation"))
        text_add(&help, "(approximation) ");
    text_add(&help, "%s", string_of(row, "help"));
    add_wrapped(text, HELP_COLUMN, text_of(&help));
    text_close(&help);
}

/* A member of a row: a text, a switch, a list of texts or rows, or settings. */
static void add_member(struct text *text, const cJSON *member)
{
    struct text name = {0};
    text_add(&name, "  %s", member->string);
    for (char *at = name.data; *at; at++)
        *at = *at == '_' ? ' ' : *at;
    text_add(text, "%s", text_of(&name));
    text_close(&name);
    if (cJSON_IsString(member)) {
        add_wrapped(text, HELP_COLUMN, member->valuestring);
        return;
    }
    if (!cJSON_IsArray(member)) {
        char *printed = json_text(member);
        struct text spaced = {0};
        for (const char *at = printed; *at; at++)
            text_add(&spaced, at[0] == ',' || at[0] == ':' ? "%c " : "%c", *at);
        add_wrapped(text, HELP_COLUMN, text_of(&spaced));
        text_close(&spaced);
        free(printed);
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
    for (size_t i = 0; i < catalogue_count(); i++) {
        cJSON *row = cJSON_CreateObject();
        cJSON_AddStringToObject(row, "name", catalogue_at(i)->name);
        cJSON_AddStringToObject(row, "help", catalogue_at(i)->help);
        cJSON_AddItemToArray(rows, row);
    }
    return rows;
}

static bool is_called(const cJSON *row, const char *name)
{
    const char *alias = string_of(row, "alias");
    return strcmp(string_of(row, "name"), name) == 0 || (alias && strcmp(alias, name) == 0);
}

/* The row of that name or alias, or NULL. */
static cJSON *find_row(const struct catalogue *catalogue, const char *name,
                       struct suggestion *suggestion)
{
    cJSON *rows = catalogue_rows(catalogue), *found = NULL;
    for (cJSON *row = rows->child; row && !found; row = row->next) {
        suggest_try(suggestion, string_of(row, "name"));
        if (string_of(row, "alias"))
            suggest_try(suggestion, string_of(row, "alias"));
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

static void print_text(const cJSON *tree)
{
    struct text text = {0};
    if (cJSON_IsObject(tree))
        add_whole(&text, tree);
    for (const cJSON *row = tree->child; row && cJSON_IsArray(tree); row = row->next)
        if (!is_told(tree, row))
            add_row(&text, row);
    fputs(text_of(&text), stdout);
    text_close(&text);
}

static int unknown(const char *where, const struct suggestion *suggestion)
{
    struct error error;
    refuse(&error, "raftsim list: nothing in %s is called '%.60s'%s", where, suggestion->word,
           suggest_hint(suggestion).text);
    fprintf(stderr, "%s\n", error.text);
    return STATUS_USAGE;
}

static int unknown_table(const struct suggestion *suggestion)
{
    struct text known = {0};
    struct error error;
    for (size_t i = 0; i < catalogue_count(); i++)
        text_add(&known, "%s%s", i ? ", " : "", catalogue_at(i)->name);
    refuse(&error, "raftsim list: expected one of %s, got '%.60s'%s", text_of(&known),
           suggestion->word, suggest_hint(suggestion).text);
    fprintf(stderr, "%s\n", error.text);
    text_close(&known);
    return STATUS_USAGE;
}

static int list(int argc, char **argv)
{
    static const struct usage usage = {
        .command = "list",
        .operands = "[TABLE [NAME]]",
        .help = "Lists what a scenario can name: the tables, the rows of a table, or all about one "
                "row.",
        .examples = "examples: raftsim list actions\n"
                    "          raftsim list presets etcd-3.5\n",
        .flags = flags,
        .most = 2,
    };
    struct list_flags given = {false};
    int operands;
    enum flags_end end = flags_read(&usage, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    cJSON *tree;
    struct suggestion suggestion = {.word = operands < argc ? argv[operands] : ""};
    const struct catalogue *catalogue = find_catalogue(suggestion.word, &suggestion);
    if (operands < argc && !catalogue)
        return unknown_table(&suggestion);
    suggestion = (struct suggestion){.word = operands + 1 < argc ? argv[operands + 1] : ""};
    if (!catalogue)
        tree = all_catalogues();
    else if (operands + 1 == argc)
        tree = all_rows(catalogue);
    else if (!(tree = find_row(catalogue, suggestion.word, &suggestion)))
        return unknown(catalogue->name, &suggestion);
    if (given.json)
        tree_print(tree, stdout);
    else
        print_text(tree);
    cJSON_Delete(tree);
    return STATUS_HELD;
}

const struct command command_list = {
    .name = "list",
    .help = "actions, metrics, presets and all else that a scenario can name",
    .run = list,
};
