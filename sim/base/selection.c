#include "sim/base/selection.h"

#include <fnmatch.h>
#include <string.h>

#include "sim/base/suggest.h"
#include "sim/base/text.h"

bool take_patterns(void *field, const char *argument, struct error *error)
{
    for (const char *at = argument;; at++) {
        size_t size = strcspn(at, ",");
        if (!size)
            return refuse(error, "expected names separated by commas, got '%.60s'", argument);
        strs_add(field, str("%.*s", (int)size, at));
        at += size;
        if (!*at)
            return true;
    }
}

static bool matches(const char *pattern, const char *name)
{
    if (starts_with(name, pattern) && (!name[strlen(pattern)] || name[strlen(pattern)] == ':'))
        return true;
    return fnmatch(pattern, name, 0) == 0;
}

static bool any_matches(const struct strs *patterns, const char *name)
{
    for (size_t i = 0; i < patterns->count; i++)
        if (matches(patterns->items[i], name))
            return true;
    return false;
}

static bool check_patterns(const char *flag, const struct strs *patterns, const struct paths *names,
                           const char *noun, struct error *error)
{
    for (size_t i = 0; i < patterns->count; i++) {
        struct suggestion nearest = {.word = patterns->items[i]};
        size_t at = 0;
        for (; at < names->count && !matches(nearest.word, names->items[at]); at++)
            suggest_try(&nearest, names->items[at]);
        if (at == names->count)
            return refuse(error, "%s: unknown %s '%.60s'%s", flag, noun, nearest.word,
                          suggest_hint(&nearest).text);
    }
    return true;
}

bool selection_check(const struct selection *selection, const struct paths *names, const char *noun,
                     struct error *error)
{
    return check_patterns("--only", &selection->only, names, noun, error) &&
           check_patterns("--skip", &selection->skip, names, noun, error);
}

const char *selection_why_skipped(const struct selection *selection, const char *name,
                                  const char *other_name)
{
    const struct strs *only = &selection->only, *skip = &selection->skip;
    if (any_matches(skip, name) || any_matches(skip, other_name))
        return "left out by --skip";
    bool chosen = !only->count || any_matches(only, name) || any_matches(only, other_name);
    return chosen ? NULL : "left out by --only";
}
