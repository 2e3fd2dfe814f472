#include <string.h>

#include "sim/observe/harms/harm.h"

/* Counts the first violation of a safety rule and those that followed it. */
static struct harm_sign detect_safety_violation(const struct harm_view *view)
{
    const struct stream *stream = view->cluster->stream;
    return (struct harm_sign){.count = stream->judge.broken ? 1 + stream->damage_count : 0};
}

static const char *describe_safety_violation(const struct harm_view *view,
                                             const struct harm_sign *result)
{
    const char *rule = view->cluster->stream->judge.rule;
    const char *others =
        IF(result->count > 1, ", followed by %s more", str_count(result->count - 1));
    if (strcmp(rule, LIBRARY_FAILED) == 0)
        return str("the %s failed%s",
                   only_elector_is_user_code(view->cluster->scenario) ? "elector" : "library",
                   others);
    return str("the safety rule %s was violated%s", rule, others);
}

static struct run_part find_part(const struct harm_view *view, const struct harm_sign *result)
{
    const struct stream *stream = view->cluster->stream;
    (void)result;
    return stream->judge.broken
               ? (struct run_part){.kind = PART_OTHER,
                                   .time = {stream->judge.at_ns, stream->judge.at_ns}}
               : (struct run_part){0};
}

const struct harm harm_safety = {
    .name = "safety",
    .title = "safety broken",
    .predicate = "violated a safety rule",
    .help = "a safety rule was violated, or the library under test failed",
    .metric = "rules.broken",
    .kind = HARM_EVENT,
    .expected_through = {.word = "safety=broken:"},
    .find = detect_safety_violation,
    .text = describe_safety_violation,
    .part = find_part,
};
