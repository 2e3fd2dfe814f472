#include <string.h>

#include "sim/cluster/user_log.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/page.h"

static void evidence_rows(const struct page *page, const struct judge *judge)
{
    struct record found[EVIDENCE_MAX];
    size_t count = evidence_find(page->report->evidence, judge, found);
    for (size_t i = 0; i < count; i++) {
        doc_print(page->doc, "        %s  ", short_instant(found[i].at_ns).text);
        struct text *sentence = doc_paragraph(page->doc, "", 0);
        record_sentence(page->scenario, &found[i], sentence);
        text_add(sentence, "%s", i + 1 == count ? "  <- broken here" : "");
    }
}

static void rule_lines(const struct page *page, const char *head, const struct judge *judge)
{
    struct text *text = doc_paragraph(page->doc, "", 4);
    text_add(text, "%s %s, node%s ", head, judge->rule,
             raft_set_count(&judge->nodes) == 1 ? "" : "s");
    text_add(text, "%s", page_set(page, &judge->nodes, 40));
    text_add(text, ", at %s", short_instant(judge->at_ns).text);
    text_add(doc_paragraph(page->doc, "", 4), "%s", judge->sentence);
}

bool page_blamed_answer(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    const struct exchange_text *blamed = &cluster->stream->blamed;
    if (!blamed->node)
        return false;
    text_add(doc_paragraph(page->doc, "    call", 12), "at %s on %s: %s",
             short_instant(blamed->at_ns).text, node_name(cluster, blamed->node), blamed->call);
    text_add(doc_paragraph(page->doc, "    answer", 12), "%s", blamed->answer);
    if (blamed->void_change.exists)
        text_add(doc_paragraph(page->doc, "", 12),
                 "The change to partition %u was ignored: its partition_epoch had to be %u, "
                 "counting pending proposals.",
                 blamed->void_change.partition, blamed->void_change.epoch);
    return true;
}

void page_broken_rules(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    rule_lines(page, "rule", &cluster->stream->judge);
    if (!page_blamed_answer(page))
        evidence_rows(page, &cluster->stream->judge);
    for (uint32_t i = 0; i < cluster->stream->damage_count; i++)
        rule_lines(page, "then rule", &cluster->stream->damage[i]);
}

void page_user_log(const struct page *page)
{
    const struct run *run = page->report->run;
    const struct user_line *found[USER_LINES_SHOWN];
    bool failed = run->cluster->stream->judge.broken || run->verdict != VERDICT_PASS;
    size_t count = failed ? user_log_last(run->cluster, found) : 0;
    last_output_print(run->last_output.text, page->doc);
    if (count)
        text_add(doc_paragraph(page->doc, "", 4), "Last log lines:");
    for (size_t i = 0; i < count; i++) {
        doc_print(page->doc, "        %s  ", short_instant(found[i]->at_ns).text);
        text_add(doc_paragraph(page->doc, "", 0), "%s: %s", node_name(run->cluster, found[i]->node),
                 found[i]->text);
    }
}

void page_violation(const struct page *page)
{
    bool broken = page->report->run->cluster->stream->judge.broken;
    if (broken)
        page_broken_rules(page);
    page_user_log(page);
    if (broken && !page->report->brief)
        page_command(page, "    again", report_replay(page->report));
}
