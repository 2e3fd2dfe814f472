#include "sim/config/lookup/embedded.h"

#include <string.h>

#include "sim/base/str.h"
#include "sim/config/lookup/words.h"

static bool names_known_key(const struct outline_walk *walk, const char *text)
{
    bool found = false;
    for (size_t i = 0; i < walk->wanted_count; i++)
        found |= strstr(text, walk->wanted[i].name) != NULL;
    for (size_t i = 0; i < walk->shape_key_count; i++)
        found |= strstr(text, str("<%s>", walk->shape_keys[i]->name)) != NULL;
    return found;
}

static bool holds_configuration(const struct outline_walk *walk, const struct entry *member)
{
    const struct program *program = walk->program;
    if (!member->key || !*word_of(member))
        return false;
    enum syntax syntax = syntax_of(member->key, word_of(member));
    /* Any name will do for a file in ClickHouse's config.d, so the content decides. */
    if (syntax == SYNTAX_XML)
        return (!program || !program->syntax || program->syntax == SYNTAX_XML) &&
               strstr(word_of(member), "</") &&
               names_known_key(walk, without_comments(NULL, word_of(member)));
    if (!program || (program->syntax != SYNTAX_HCL && program->syntax != SYNTAX_TOML))
        return false;
    if (syntax != program->syntax && !(syntax == SYNTAX_JSON && program->syntax == SYNTAX_HCL))
        return false;
    const char *dot = strrchr(member->key, '.');
    enum name_kind kind = classify_deployment_name((struct program_table){0}, program, member->key,
                                                   strlen(member->key));
    return dot ? is_one_of("hcl json toml", dot + 1) && kind != NAME_OF_TOOL && kind != NAME_UNKNOWN
               : is_one_of("config extraConfig", member->key) ||
                     (kind == NAME_OF_SYSTEM && has_word(member->key, "config"));
}

/* Returns the indentation that a block of YAML has in its file, but not in its value. */
static unsigned indentation_of(const struct outline *outline, struct excerpt block)
{
    const char *line = outline_text_from(outline, block.lines[0]);
    size_t blanks = strspn(line, " "), size = strcspn(block.text, "\n");
    return strncmp(line + blanks, block.text, size) == 0 ? (unsigned)blanks : 0;
}

static bool check_member(const struct outline_walk *walk, const struct entry *member,
                         struct error *error)
{
    struct parse parse = {.outline = walk->outline,
                          .source = member->value,
                          .indentation = indentation_of(walk->outline, member->value),
                          .error = error};
    const struct source_file *file = outline_source(walk->outline, member->line);
    enum syntax syntax = syntax_of(member->key, word_of(member));
    bool is_valid = syntax == SYNTAX_XML
                        ? syntax_parse(&parse, syntax) != SYNTAX_UNKNOWN
                        : syntax_check(&parse, member->key, syntax, formats_of(walk->program));
    return is_valid || is_template(file->path, file->text);
}

bool check_embedded_files(const struct outline_walk *walk, struct error *error)
{
    enum { CHECKED_MAX = 100 }; /* Aliases can repeat a string any number of times. */
    for (uint32_t i = 0, checked = 0; i < walk->scopes.count && checked < CHECKED_MAX; i++) {
        const struct entry *map = walk->scopes.items[i].entry;
        for (const struct entry *member = map ? map->first : NULL; member; member = member->next) {
            if (!holds_configuration(walk, member) ||
                scopes_find_other_software(&walk->scopes, i, false) ||
                scopes_is_switched_off(&walk->scopes, i))
                continue;
            if (checked++ < CHECKED_MAX && !check_member(walk, member, error))
                return false;
        }
    }
    return true;
}
