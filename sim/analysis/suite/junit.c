#include "sim/analysis/suite/junit.h"

#include <stdlib.h>
#include <string.h>

#include "sim/analysis/suite/judgement.h"
#include "sim/analysis/suite/words.h"
#include "sim/base/embedded.h"
#include "sim/base/paths.h"

/* ---- cases ---- */

static enum junit_outcome suite_kind_outcome(enum suite_kind kind)
{
#define X(id, name, status, junit) JUNIT_##junit,
    static const enum junit_outcome outcomes[] = {SUITE_KINDS(X)};
#undef X
    return outcomes[kind];
}

/* Folders as packages: "scenarios.incidents" of scenarios/incidents/acks-1.json. */
static struct text class_of(const char *file)
{
    struct text name = {0};
    const char *end = strrchr(file, '/');
    if (starts_with(file, EMBEDDED_ROOT))
        file += strlen(EMBEDDED_ROOT);
    while (*file == '.' || *file == '/')
        file++;
    for (; end && file < end; file++)
        text_bytes(&name, *file == '/' ? "." : file, 1);
    text_add(&name, "%s", name.count ? "" : "scenarios");
    return name;
}

/* CI systems identify a case by class and name, and keep its history under them. So the file is
 * added to the name only if the class does not tell two cases apart. */
static const char *name_of(const struct suite *suite, const struct suite_case *one,
                           const char *class)
{
    bool unique = true;
    for (uint32_t i = 0; i < suite->count && unique; i++) {
        const struct suite_case *other = &suite->cases[i];
        if (other == one || strcmp(suite_plain_name(other), suite_plain_name(one)) != 0)
            continue;
        struct text other_class = class_of(other->scenario.file);
        unique = strcmp(text_of(&other_class), class) != 0;
        text_close(&other_class);
    }
    return unique ? suite_plain_name(one) : suite_name(one);
}

static void add_message(const struct suite *suite, const struct suite_case *one, struct text *line)
{
    if (one->kind == SUITE_SKIPPED) {
        text_add(line, "skipped: %s", one->refusal);
        return;
    }
    struct judgement judgement = suite_case_judgement(suite, one);
    text_add(line, "%s", judgement_line(&judgement));
    judgement_close(&judgement);
}

static void add_case(struct junit *junit, const struct suite *suite, const struct suite_case *one)
{
    enum junit_outcome outcome = suite_kind_outcome(one->kind);
    struct text class = class_of(one->scenario.file);
    struct text message = {0};
    struct text detail = {0};
    if (outcome != JUNIT_PASSED)
        add_message(suite, one, &message);
    if (suite_kind_fails(one->kind))
        suite_detail(suite, one, &detail);
    junit_add_case(junit, &(struct junit_case){.class = text_of(&class),
                                               .name = name_of(suite, one, text_of(&class)),
                                               .file = one->scenario.file,
                                               .line = suite_failure_line(one),
                                               .work_ns = one->work_ns,
                                               .outcome = outcome,
                                               .message = text_of(&message),
                                               .type = suite_outcome_name(one),
                                               .detail = text_of(&detail)});
    text_close(&class);
    text_close(&message);
    text_close(&detail);
}

/* ---- harms: not all schemas of JUnit let a case that passed have children ---- */

/* name="harm.no-leader" value="FILE: no working leader for ..", or "expected_harm.no-leader" */
static void add_harms(struct junit *junit, const struct suite *suite, enum harm_id id)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[i];
        if (!harms_have(one->harms, id))
            continue;
        struct text name = {0}, value = {0};
        text_add(&name, "%sharm.%s", harms_have(one->unexpected, id) ? "" : "expected_",
                 harm_at(id)->name);
        text_add(&value, "%s: %s", one->scenario.file, one->harm[id].words);
        junit_add_property(junit, text_of(&name), text_of(&value));
        text_close(&name);
        text_close(&value);
    }
}

static void add_properties(const struct suite *suite, struct junit *junit)
{
    for (uint32_t i = 0; i < suite->settings->count; i++)
        junit_add_property(junit, "set", suite->settings->items[i]);
    for (uint32_t i = 0; i < suite->count; i++)
        junit_add_objectives(junit, suite->cases[i].scenario.file, &suite->cases[i].objectives);
    uint32_t outweighed = 0;
    for (uint32_t i = 0; i < suite->count; i++)
        outweighed |= suite->cases[i].outweighed;
    for (uint32_t left = HARMS_ALL; left;)
        add_harms(junit, suite, harms_pop_most_serious(&left, outweighed));
}

static void add_output(const struct suite *suite, struct text *lines)
{
    uint32_t *order = suite_most_serious_first(suite);
    text_add(lines, "%s", suite_describe_scope(suite, ""));
    text_add(lines, "%s", lines->count ? "\n" : "");
    for (size_t i = 0; i < suite->accepted_count; i++)
        text_add(lines, "The accepted rule %s was violated in %s.\n", suite->accepted[i].rule,
                 short_counted(suite->accepted[i].runs, "run").text);
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = &suite->cases[order[i]];
        if (!suite_kind_passes(one->kind) ||
            (!one->harms && !one->veto.count && !one->upgrade.count &&
             !suite_scenario_with_notes(one)))
            continue;
        add_message(suite, one, lines);
        text_add(lines, "\n");
        suite_detail(suite, one, lines);
    }
    free(order);
}

void suite_junit(const struct suite *suite, struct junit_times times, FILE *out)
{
    struct junit junit = {0};
    add_properties(suite, &junit);
    for (uint32_t i = 0; i < suite->count; i++)
        add_case(&junit, suite, &suite->cases[i]);
    add_output(suite, &junit.output);
    junit_write(&junit, times, out);
}
