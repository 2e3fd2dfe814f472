#include "sim/config/lookup/resolver.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/base/str.h"

enum { UNUSED_SHOWN = 20 };

void lookup_add_unused(struct lookup *lookup, const char *name, uint32_t line, const char *why)
{
    struct text *text = &lookup->unused;
    if (++lookup->unused_count > UNUSED_SHOWN) {
        text_add(text, "%s", lookup->unused_count == UNUSED_SHOWN + 1 ? " and more" : "");
        return;
    }
    text_add(text, "%s%s (%s%s)", text->count ? ", " : "", str_escaped(name),
             outline_line(&lookup->outline, line), IF(*why, ": %s", str_escaped(why)));
}

enum name_kind classify_setting_prefix(const struct outline_walk *walk,
                                       const struct occurrence *occurrence)
{
    const struct program *program = walk->program;
    size_t size = occurrence->prefix;
    const char *word = occurrence->word;
    if (!size)
        return NAME_GENERIC;
    /* A Raft library such as raft-rs has no `program`: any application may embed it and add its own
     * prefix. So accept any prefix of a dotted name or of an environment variable. Reject other
     * prefixes, which make a different setting, such as "min" in min_election_tick. */
    if (!program)
        return strchr(word, '.') || is_upper_case(word, strlen(word)) ? NAME_GENERIC : NAME_UNKNOWN;
    size_t last = size - 1;
    while (last && word[last - 1] != '.')
        last--;
    if (is_among(program->section, word + last, size - 1 - last))
        return NAME_GENERIC;
    return classify_deployment_name(walk->programs, program, word, size);
}

const char *why_setting_is_for_other_program(const struct resolver *resolver,
                                             const struct occurrence *occurrence)
{
    enum name_kind prefix = classify_setting_prefix(resolver->walk, occurrence);
    const struct config_scope *other = scopes_find_other_software(
        &resolver->walk->scopes, occurrence->scope, prefix == NAME_OF_SYSTEM);
    if (other && other->server == NO_SERVER && other->holds_ours)
        return "applies to a client or tool";
    if (other)
        return str("%s %.60s", other->kind == SCOPE_PROSE ? "in" : "belongs to",
                   other->name ? other->name : "another program");
    /* An unprefixed key is another program's if a key beside it has the system's prefix. */
    bool bare = occurrence->form == FORM_KEY && !occurrence->prefix && !occurrence->in_own_file &&
                resolver->walk->scopes.items[occurrence->scope].has_prefixed;
    return bare || (prefix != NAME_OF_SYSTEM && prefix != NAME_GENERIC) ? "" : NULL;
}

const char *why_setting_is_misspelled(const struct program *program,
                                      const struct occurrence *occurrence,
                                      const struct wanted *wanted)
{
    const char *rest = occurrence->word + occurrence->prefix, *name = wanted->name;
    if (occurrence->in_own_file) {
        const char *section = section_of(program, wanted);
        name = wanted->key ? wanted->key : name;
        /* Go's decoders ignore case; Java's and Rust's do not. */
        bool any_case = program->syntax == SYNTAX_YAML || program->syntax == SYNTAX_HCL;
        if ((any_case ? strcasecmp : strcmp)(rest, name) != 0 ||
            (occurrence->prefix && !is_among(section, occurrence->word, occurrence->prefix - 1)))
            return str("ignored unless it is spelled %s", name);
        if (occurrence->misplaced)
            return *section ? str("ignored outside %s", section) : "ignored below the top level";
    }
    if (occurrence->form == FORM_VARIABLE && program->variables &&
        !(is_among(program->variables, occurrence->word, occurrence->prefix) &&
          is_upper_case(occurrence->word, occurrence->prefix) && is_variable_of(rest, name))) {
        struct text right = {0};
        text_bytes(&right, program->variables, strcspn(program->variables, " "));
        for (; *name; name++)
            text_add(&right, "%c", strchr("-.", *name) ? '_' : toupper((unsigned char)*name));
        return str("ignored unless it is spelled %s", str_take(&right));
    }
    return NULL;
}

const char *why_setting_is_ignored(const struct resolver *resolver,
                                   const struct occurrence *occurrence, const struct wanted *wanted)
{
    const struct program *program = resolver->lookup->program;
    const char *reason = why_setting_is_for_other_program(resolver, occurrence);
    if (reason || !program || occurrence->form == FORM_TEXT)
        return reason;
    if (resolver->config_file && !occurrence->in_own_file)
        return str("ignored because of --%s", program->config_flag);
    return why_setting_is_misspelled(program, occurrence, wanted);
}
