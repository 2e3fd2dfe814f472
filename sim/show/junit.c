#include "sim/show/junit.h"

#include <string.h>

#include "sim/base/html.h"

/* Returns the words with XML escaping, for use in an attribute or between tags. */
static const char *escaped(const char *words)
{
    return str_with_entities(words, "&<>\"");
}

/* Returns an attribute's value. Tabs and line breaks become spaces, as in an XML parser. */
static const char *quoted(const char *value)
{
    struct text line = {0};
    for (; *value; value++)
        text_bytes(&line, strchr("\t\n\r", *value) ? " " : value, 1);
    return str("\"%s\"", escaped(str_take(&line)));
}

void junit_add_property(struct junit *junit, const char *name, const char *value)
{
    text_add(&junit->properties, "      <property name=%s value=%s/>\n", quoted(name),
             quoted(value));
}

static const char *outcome_element(const struct junit_case *one)
{
    if (one->outcome == JUNIT_SKIPPED)
        return str("<skipped message=%s/>", quoted(one->message));
    const char *element = one->outcome == JUNIT_FAILURE ? "failure" : "error";
    return str("<%s message=%s type=%s>\n%s</%s>", element, quoted(one->message), quoted(one->type),
               escaped(one->detail), element);
}

void junit_add_objectives(struct junit *junit, const char *whose,
                          const struct objective_answers *answers)
{
    for (uint32_t i = 0; i < answers->count; i++)
        junit_add_property(junit,
                           str("objective.%s", objective_state_name(answers->items[i].state)),
                           str("%s: %s", whose, describe_objective_value(&answers->items[i])));
}

void junit_add_case(struct junit *junit, const struct junit_case *one)
{
    struct str_scope scope = str_scope_begin();
    const char *rest = one->outcome == JUNIT_PASSED
                           ? "/>"
                           : str(">\n      %s\n    </testcase>", outcome_element(one));
    junit->counts[one->outcome]++;
    text_add(&junit->cases,
             "    <testcase classname=%s name=%s file=%s line=\"%u\" time=\"%.3f\"%s\n",
             quoted(one->class), quoted(one->name), quoted(one->file), one->line,
             (double)one->work_ns / (double)NS_PER_S, rest);
    str_scope_end(scope);
}

void junit_write(struct junit *junit, struct junit_times times, FILE *out)
{
    const char *output = escaped(str_take(&junit->output));
    uint32_t tests = 0;
    for (size_t i = 0; i < JUNIT_OUTCOMES; i++)
        tests += junit->counts[i];
    fprintf(out,
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
            "  <testsuite id=\"0\" package=\"raftsim\" name=\"raftsim\" hostname=\"localhost\""
            " timestamp=%s tests=\"%u\" failures=\"%u\" errors=\"%u\" skipped=\"%u\""
            " time=\"%.3f\">\n",
            quoted(times.timestamp), tests, junit->counts[JUNIT_FAILURE],
            junit->counts[JUNIT_ERROR], junit->counts[JUNIT_SKIPPED], times.elapsed_s);
    fprintf(out,
            "    <properties>\n      <property name=\"raftsim\" value=%s/>\n%s    </properties>\n",
            quoted(RAFTSIM_VERSION), str_take(&junit->properties));
    fprintf(out, "%s    %s\n    <system-err/>\n  </testsuite>\n</testsuites>\n",
            str_take(&junit->cases),
            *output ? str("<system-out>%s</system-out>", output) : "<system-out/>");
}

void junit_close(struct junit *junit)
{
    text_close(&junit->properties);
    text_close(&junit->cases);
    text_close(&junit->output);
}
