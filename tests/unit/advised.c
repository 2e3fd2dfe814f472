#include "tests/unit/advised.h"

#include <stdlib.h>
#include <string.h>

#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

struct advised *advised_run(const char *keys)
{
    static const struct settings none;
    struct advised *it = allocate(1, sizeof *it);
    struct error error;
    it->scope = str_scope_begin();
    const char *plan = str("{%s%s%s}", IF(!strstr(keys, "'duration'"), "'duration': '30s', "),
                           IF(!strstr(keys, "'network'"), "'network': {'latency': '1ms'}, "), keys);
    if (!quoted_read(plan, &it->scenario, &error))
        ck_abort_msg("%s: %s", plan, error.text);
    it->run = run_new();
    it->watch = watch_begin(it->run, &it->scenario, it->scenario.seed, NULL);
    watch_go(it->watch, NS_MAX);
    it->report =
        (struct report){.run = it->run, .program = "raftsim", .settings = &none, .flags = ""};
    it->options = (struct explain_options){.seeds = 3, .jobs = 1};
    it->explain = explain_of(&it->report, it->watch, &it->options);
    reload_outages_and_campaigns(&it->explain);
    return it;
}

void advised_free(struct advised *advised)
{
    watch_free(advised->watch);
    run_free(advised->run);
    scenario_close(&advised->scenario);
    str_scope_end(advised->scope);
    free(advised);
}

const char *advised_changes(const struct fix *fix)
{
    char *text = copy_text(strs_join(fix->variant.sets, " "));
    for (char *at = text; (at = strchr(at, '"'));)
        *at = '\'';
    const char *changes = str("%s", text);
    free(text);
    return changes;
}

const char *advised_table(const struct advice *advice)
{
    struct strs rows = {0};
    for (size_t i = 1; i < advice->rows.count; i++) {
        const struct row *row = advice->rows.items[i];
        struct strs words = STRS(IF(row->is_cause, "cause:"), IF(row->is_enough_alone, "enough:"),
                                 row->text, advised_changes(&row->fix));
        for (size_t k = 0; k < row->note_count; k++)
            strs_add(&words, row->notes[k].text);
        strs_add(&rows, str("[%s]", strs_join(words, " ")));
    }
    return SENTENCES(strs_join(advice->staging.sets, " "),
                     IF(advice->needs_no_fault, "needs no fault"), strs_join(rows, " "));
}

void assert_says(const char *claim, const char *text, const char *parts)
{
    static const char gap[] = " ... ";
    for (const char *rest = text; *parts;) {
        const char *end = strstr(parts, gap);
        const char *part = end ? str("%.*s", (int)(end - parts), parts) : parts;
        const char *found = *part == '!' ? strstr(text, part + 1) : strstr(rest, part);
        if ((found != NULL) == (*part == '!'))
            ck_abort_msg("%s: expected \"%s\" in \"%.1500s\"", claim, part, text);
        rest = found ? found + strlen(part) : rest;
        parts = end ? end + strlen(gap) : "";
    }
}
