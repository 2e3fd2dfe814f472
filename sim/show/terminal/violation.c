#include "sim/cluster/user_log.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/names.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/lost_read.h"
#include "sim/show/terminal/page.h"

static void print_at_instant(const struct page *page, uint64_t at_ns, const char *words)
{
    DOC_SAY(page->doc, words, .label = str("        %s  ", short_instant(at_ns).text));
}

static void evidence_rows(const struct page *page, const struct judge *judge)
{
    struct record found[EVIDENCE_MAX];
    size_t count = evidence_find(page->report->evidence, judge, found);
    for (size_t i = 0; i < count; i++) {
        struct text sentence = {0};
        record_sentence(page->scenario, &found[i], &sentence);
        print_at_instant(page, found[i].at_ns,
                         str("%s%s", str_take(&sentence), IF(i + 1 == count, "  <- broken here")));
    }
}

static void rule_lines(const struct page *page, const char *head, const struct judge *judge)
{
    const char *nodes = str("node%s %s", IF(raft_set_count(&judge->nodes) != 1, "s"),
                            node_names_or_count(page->scenario, &judge->nodes, 40));
    DOC_SAY(page->doc,
            str("%s %s, %s, at %s", head, judge->rule, nodes, short_instant(judge->at_ns).text),
            .indent = 4);
    DOC_SAY(page->doc, judge->sentence, .indent = 4);
}

bool page_blamed_answer(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    const struct exchange_text *blamed = &cluster->stream->blamed;
    if (!blamed->node)
        return false;
    DOC_SAY(page->doc,
            str("at %s on %s: %s", short_instant(blamed->at_ns).text,
                node_name(cluster, blamed->node), blamed->call),
            .label = "    call", .indent = 12);
    DOC_SAY(page->doc, blamed->answer, .label = "    answer", .indent = 12);
    if (blamed->void_change.exists)
        DOC_SAY(page->doc,
                str("The change to partition %u was ignored: its partition_epoch had to be %u, "
                    "counting pending proposals.",
                    blamed->void_change.partition, blamed->void_change.epoch),
                .indent = 12);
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
        DOC_SAY(page->doc, "Last log lines:", .indent = 4);
    for (size_t i = 0; i < count; i++)
        print_at_instant(page, found[i]->at_ns,
                         str("%s: %s", node_name(run->cluster, found[i]->node), found[i]->text));
}

void page_violation(const struct page *page)
{
    bool broken = page->report->run->cluster->stream->judge.broken;
    if (broken)
        page_broken_rules(page);
    page_lost_read(page, page->report->evidence);
    page_user_log(page);
    if (broken && !page->report->brief)
        page_command(page, "    again", report_replay(page->report));
}
