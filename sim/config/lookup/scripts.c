#include "sim/config/lookup/scripts.h"

#include <string.h>

#include "sim/base/paths.h"
#include "sim/config/lookup/words.h"
#include "sim/config/syntax/comments.h"

/* Returns the size of an `echo` or `print` at `at`, or 0 if its text may go to a program.
 * `scanned` is where the last search for the end of an `echo` stopped. */
static size_t size_of_message(const char *at, const char **scanned)
{
    const char *end = at + name_size(at);
    bool is_call = *end == '(';
    if (!is_among("echo printf print console.log", at, (size_t)(end - at)) ||
        (!is_call && at < *scanned))
        return 0;
    for (end += is_call; !strchr("\n;&|>()", *end); *scanned = ++end) {
        if (*end == '"' || *end == '\'')
            end += 1 + strcspn(end + 1, *end == '"' ? "\"\n" : "'\n");
        if (!*end || *end == '\n' || starts_with(end, "\\\n"))
            return 0;
    }
    bool is_shown = strchr("\n;&", *end) || starts_with(end, "||") || starts_with(end, ">&");
    return is_call || is_shown ? (size_t)(end - at) : 0;
}

/* Returns the size of a comment at `at` that a shell's quotes have kept, or 0. */
static size_t size_of_quoted_comment(const char *at)
{
    if (starts_with(at, "//"))
        return strcspn(at, "\n");
    size_t size = starts_with(at, "/*") ? 2 + strcspn(at + 2, "*\n") : 0;
    return size && starts_with(at + size, "*/") ? size + 2 : 0;
}

static void add_code(struct excerpt_builder *code, const char *name, struct excerpt text)
{
    text.text = without_comments(name, text.text);
    const char *scanned = text.text;
    for (size_t i = 0, skipped; i < text.size; i += skipped ? skipped : 1) {
        const char *at = text.text + i;
        skipped = !i || strchr(" \t\n;\"'{", at[-1]) ? size_of_message(at, &scanned) : 0;
        if (!skipped && i && strchr(" ;,)", at[-1]))
            skipped = size_of_quoted_comment(at);
        if (*at == '\\') /* of a nested quote, or of a line break */
            skipped = at[1] && strchr("n\n", at[1]) ? 2 : 1;
        if (!skipped)
            excerpt_add_char(code, *at, text.lines[i]);
    }
    excerpt_add_char(code, ';', text.lines[text.size]);
}

// NOLINTNEXTLINE(misc-no-recursion): `depth` limits it
static void add_strings(struct excerpt_builder *code, const struct entry *entry, unsigned depth,
                        size_t *work)
{
    enum { WORK_MAX = 20 << 20 }; /* Aliases can repeat an entry any number of times. */
    *work += 1 + entry->value.size;
    if (depth > OUTLINE_DEPTH_MAX || *work > WORK_MAX || is_prose_key(entry->key) ||
        is_one_of("false", entry_text(entry, "enabled")) ||
        is_one_of("CustomResourceDefinition", entry_text(entry, "kind")))
        return;
    if (entry->kind == ENTRY_TEXT && !is_one_of("name", entry->key))
        add_code(code, entry->key, entry->value);
    for (const struct entry *item = entry->first; item && *work <= WORK_MAX; item = item->next)
        add_strings(code, item, depth + 1, work);
}

struct excerpt collect_code(const struct outline_walk *walk)
{
    struct excerpt_builder code = {0};
    const struct source_file *last = NULL;
    size_t work = 0;
    for (size_t i = 0; i < walk->layers.count; i++) {
        const struct layer *layer = &walk->layers.items[i];
        const struct source_file *source = outline_source(walk->outline, layer->document->line);
        if (layer->syntax == SYNTAX_YAML || layer->syntax == SYNTAX_JSON)
            add_strings(&code, layer->document, 0, &work);
        else if (source != last)
            add_code(&code, source->path, excerpt_of_source(walk->outline, source));
        last = source;
    }
    return excerpt_finish(&code, walk->outline, 0);
}

size_t find_next_name(const char **at)
{
    while (**at && !name_size(*at))
        ++*at;
    return name_size(*at);
}

const char *find_assigned_value(const char *name)
{
    const char *sign = name + name_size(name);
    sign += strspn(sign, "\"'`] \t\n");
    bool assigns = *sign == ':' || (*sign == '=' && sign[1] != '=');
    return assigns ? sign + 1 + strspn(sign + 1, " \t\n") : NULL;
}
