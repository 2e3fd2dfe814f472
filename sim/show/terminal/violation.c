#include <string.h>

#include "sim/observe/judge/evidence.h"
#include "sim/show/terminal/page.h"

static void evidence_rows(const struct page *page, const struct judge *judge)
{
    struct record found[EVIDENCE_MAX];
    size_t count = evidence_find(page->report->evidence, judge, found);
    for (size_t i = 0; i < count; i++) {
        struct text sentence = {0};
        size_t column =
            (size_t)fprintf(page->out, "        %s  ", short_instant(found[i].at_ns).text);
        record_sentence(page->scenario, &found[i], &sentence);
        text_add(&sentence, "%s", i + 1 == count ? "  <- broken here" : "");
        page_wrap(page, column, text_of(&sentence));
        text_close(&sentence);
    }
}

static void rule_lines(const struct page *page, const char *head, const struct judge *judge)
{
    struct text text = {0};
    fputs("    ", page->out);
    text_add(&text, "%s %s, node%s ", head, judge->rule,
             raft_set_count(&judge->nodes) == 1 ? "" : "s");
    page_set(page, &judge->nodes, 40, &text);
    text_add(&text, ", at %s", short_instant(judge->at_ns).text);
    page_wrap(page, 4, text_of(&text));
    fputs("    ", page->out);
    page_wrap(page, 4, judge->detail);
    text_close(&text);
}

void page_violation(const struct page *page)
{
    const struct world *world = page->report->run->world;
    struct text text = {0};
    if (!world->judge.broken)
        return;
    rule_lines(page, "rule", &world->judge);
    evidence_rows(page, &world->judge);
    for (uint32_t i = 0; i < world->damage_count; i++)
        rule_lines(page, "then rule", &world->damage[i]);
    report_replay(page->report, &text);
    page_command(page, "    again", text_of(&text));
    text_close(&text);
}
