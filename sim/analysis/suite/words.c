#include "sim/analysis/suite/words.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/suite/parts.h"
#include "sim/scenario/settings.h"

enum { FAILURES_SHOWN = 3 };

void suite_command(const struct suite *suite, const struct suite_case *one, const char *command,
                   struct text *text)
{
    settings_add_command(suite->settings, suite->program, command, one->scenario.file, text);
    if (suite->runs > 0 && strcmp(command, "sweep") == 0)
        text_add(text, " --runs %" PRIu64, suite->runs);
}

struct text *suite_seed_line(const struct suite *suite, const struct suite_case *one, uint64_t seed,
                             const char *label, struct doc *doc)
{
    struct text *text = suite_command_line(label, doc);
    suite_command(suite, one, "run", text);
    text_add(text, " --seed %" PRIu64, seed);
    return text;
}

void suite_replay(const struct suite *suite, const struct suite_case *one, struct text *text)
{
    static const char *const commands[] = {"run", "sweep", "baseline check"};
    const struct suite_failure *failure = one->failure_count ? &one->failures[0] : NULL;
    suite_command(suite, one, commands[failure ? failure->source : SUITE_OF_RUNS], text);
    if (failure && failure->source == SUITE_OF_RUNS)
        text_add(text, " --seed %" PRIu64, failure->seed);
}

const char *suite_name(const struct suite_case *one)
{
    return one->refusal ? one->scenario.file : one->scenario.name;
}

const char *suite_key(const struct suite_case *one)
{
    return one->failure_count > 0 ? one->failures[0].key : "";
}

uint32_t suite_line(const struct suite_case *one)
{
    uint32_t line = one->failure_count > 0 ? one->failures[0].line : 0;
    return line ? line : 1;
}

static void add_seeds(const struct suite_case *one, const struct suite_failure *failure,
                      struct text *text)
{
    if (failure->source == SUITE_OF_BASELINE && failure->runs > 0)
        text_add(text, "%s pairs", short_count(failure->runs).text);
    else if (failure->source == SUITE_OF_BASELINE)
        text_add(text, "baseline");
    else if (failure->source == SUITE_OF_SWEEP)
        text_add(text, "%s seeds", short_count(one->seeds).text);
    else if (failure->runs > 0)
        text_add(text, "%s of %s seeds", short_count(failure->runs).text,
                 short_count(one->seeds).text);
    else
        text_add(text, "seed %" PRIu64, failure->seed);
}

void suite_seeds(const struct suite_case *one, struct text *text)
{
    if (one->refusal)
        return;
    if (one->failure_count > 0) {
        add_seeds(one, &one->failures[0], text);
        return;
    }
    if (one->seeds > 0)
        text_add(text, "%s seeds", short_count(one->seeds).text);
    else
        text_add(text, "seed %" PRIu64, one->scenario.seed);
    text_add(text, "%s", one->has_baseline ? ", baseline" : "");
}

/* The headline names the most serious failure; this one came with it. */
static void add_heading(const struct suite_case *one, const struct suite_failure *failure,
                        struct text *text)
{
    text_add(text, "    also %s, ", suite_kind_name(failure->kind));
    add_seeds(one, failure, text);
    text_add(text, "%s:\n", failure->source == SUITE_OF_SWEEP ? " together" : "");
}

void suite_detail(const struct suite_case *one, struct text *text)
{
    uint32_t runs = 0;
    if (one->refusal)
        text_add(text, "    %s\n", one->refusal);
    for (uint32_t i = 0; i < one->failure_count; i++) {
        const struct suite_failure *failure = &one->failures[i];
        if (failure->source == SUITE_OF_RUNS && runs++ >= FAILURES_SHOWN)
            continue;
        if (i > 0)
            add_heading(one, failure, text);
        text_add(text, "%s", failure->detail);
    }
    if (runs > FAILURES_SHOWN)
        text_add(text, "    and %u other ways to fail\n", runs - FAILURES_SHOWN);
}

char *suite_words_of_death(const struct suite *suite, const struct suite_case *one, uint64_t seed,
                           const char *why)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    doc_print(&doc, "    raftsim crashed on seed %" PRIu64 ": %s\n", seed, why);
    suite_seed_line(suite, one, seed, "again", &doc);
    return doc_take(&doc);
}
