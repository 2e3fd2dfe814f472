#include "sim/show/junit.h"

#include <string.h>

static const char *xml_entity_of(char special)
{
    return special == '&' ? "&amp;" : special == '<' ? "&lt;" : special == '>' ? "&gt;" : "&quot;";
}

/* Adds text with XML escaping, for use in an attribute or between tags. */
static void add_escaped(struct text *text, const char *words)
{
    struct text safe = {0};
    text_escape_lines(&safe, words);
    for (const char *at = text_of(&safe); *at; at++)
        if (strchr("&<>\"", *at))
            text_add(text, "%s", xml_entity_of(*at));
        else
            text_bytes(text, at, 1);
    text_close(&safe);
}

/* Adds an attribute. Tabs and line breaks become spaces, as they would in an XML parser. */
static void add_attribute(struct text *text, const char *name, const char *value)
{
    text_add(text, " %s=\"", name);
    struct text line = {0};
    for (; *value; value++)
        text_bytes(&line, strchr("\t\n\r", *value) ? " " : value, 1);
    add_escaped(text, text_of(&line));
    text_add(text, "\"");
    text_close(&line);
}

static void add_count_attribute(struct text *text, const char *name, uint32_t count)
{
    text_add(text, " %s=\"%u\"", name, count);
}

static void add_time_attribute(struct text *text, double seconds)
{
    text_add(text, " time=\"%.3f\"", seconds);
}

static void add_property(struct text *text, const char *name, const char *value)
{
    text_add(text, "      <property");
    add_attribute(text, "name", name);
    add_attribute(text, "value", value);
    text_add(text, "/>\n");
}

void junit_add_property(struct junit *junit, const char *name, const char *value)
{
    add_property(&junit->properties, name, value);
}

static void add_outcome_element(struct text *text, const struct junit_case *one)
{
    static const char *const elements[JUNIT_OUTCOMES] = {
        [JUNIT_FAILURE] = "failure", [JUNIT_ERROR] = "error", [JUNIT_SKIPPED] = "skipped"};
    text_add(text, "      <%s", elements[one->outcome]);
    add_attribute(text, "message", one->message);
    if (one->outcome == JUNIT_SKIPPED) {
        text_add(text, "/>\n");
        return;
    }
    add_attribute(text, "type", one->type);
    text_add(text, ">\n");
    add_escaped(text, one->detail);
    text_add(text, "</%s>\n", elements[one->outcome]);
}

void junit_add_objectives(struct junit *junit, const char *whose,
                          const struct objective_answers *answers)
{
    for (uint32_t i = 0; i < answers->count; i++) {
        struct text name = {0}, value = {0};
        text_add(&name, "objective.%s", objective_state_name(answers->items[i].state));
        text_add(&value, "%s: ", whose);
        text_add(&value, "%s", describe_objective_value(&answers->items[i]));
        junit_add_property(junit, text_of(&name), text_of(&value));
        text_close(&name);
        text_close(&value);
    }
}

void junit_add_case(struct junit *junit, const struct junit_case *one)
{
    struct text *text = &junit->cases;
    junit->counts[one->outcome]++;
    text_add(text, "    <testcase");
    add_attribute(text, "classname", one->class);
    add_attribute(text, "name", one->name);
    add_attribute(text, "file", one->file);
    add_count_attribute(text, "line", one->line);
    add_time_attribute(text, (double)one->work_ns / (double)NS_PER_S);
    if (one->outcome == JUNIT_PASSED) {
        text_add(text, "/>\n");
        return;
    }
    text_add(text, ">\n");
    add_outcome_element(text, one);
    text_add(text, "    </testcase>\n");
}

void junit_write(struct junit *junit, struct junit_times times, FILE *out)
{
    struct text text = {0};
    uint32_t tests = 0;
    for (size_t i = 0; i < JUNIT_OUTCOMES; i++)
        tests += junit->counts[i];
    text_add(&text, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n"
                    "  <testsuite id=\"0\" package=\"raftsim\" name=\"raftsim\""
                    " hostname=\"localhost\"");
    add_attribute(&text, "timestamp", times.timestamp);
    add_count_attribute(&text, "tests", tests);
    add_count_attribute(&text, "failures", junit->counts[JUNIT_FAILURE]);
    add_count_attribute(&text, "errors", junit->counts[JUNIT_ERROR]);
    add_count_attribute(&text, "skipped", junit->counts[JUNIT_SKIPPED]);
    add_time_attribute(&text, times.elapsed_s);
    text_add(&text, ">\n    <properties>\n");
    add_property(&text, "raftsim", RAFTSIM_VERSION);
    text_add(&text, "%s    </properties>\n%s", text_of(&junit->properties), text_of(&junit->cases));
    text_add(&text, "    <system-out%s>", junit->output.count ? "" : "/");
    add_escaped(&text, text_of(&junit->output));
    text_add(&text, "%s\n", junit->output.count ? "</system-out>" : "");
    text_add(&text, "    <system-err/>\n  </testsuite>\n</testsuites>\n");
    fputs(text_of(&text), out);
    text_close(&text);
    text_close(&junit->properties);
    text_close(&junit->cases);
    text_close(&junit->output);
}
