#include "sim/show/terminal/lost_read.h"

#include <inttypes.h>

#include "sim/observe/judge/evidence.h"
#include "sim/observe/judge/lost_read.h"
#include "sim/scenario/message_name.h"

static const struct lost_read *find_lost_read(const struct run *run,
                                              const struct evidence *evidence)
{
    for (uint32_t i = 0; evidence && i < run->finding_count; i++) {
        const struct expectation_result *check = &run->findings[i];
        const struct lost_read *read =
            lost_reads_find(evidence_lost_reads(evidence), check->expectation);
        if (read && !check->held && !check->unchecked)
            return read;
    }
    return NULL;
}

static const char *describe_stage(const struct lost_read *read, const char *node)
{
    switch (read->stage) {
    case READ_NOT_RECEIVED:
        return "It had not arrived by then.";
    case READ_NODE_STOPPED:
        return str("%s stopped before it answered.", node);
    case READ_NOT_APPLIED:
        return str("%s gave it index %" PRIu64 ", but had applied only %" PRIu64 ".", node,
                   read->index, read->applied);
    case READ_ANSWER_LATE:
        return str("The answer of %s had not arrived by then.", node);
    case READ_NOT_ANSWERED:
        break;
    }
    return str("%s neither answered nor refused it%s.", node,
               IF(read->overtaken_ns, ", but answered a later read at %s",
                  short_instant(read->overtaken_ns).text));
}

const char *describe_lost_read(const struct run *run, const struct evidence *evidence)
{
    const struct lost_read *read = find_lost_read(run, evidence);
    if (!read)
        return "";
    const char *node = read->node ? node_name(run->cluster, read->node) : "the cluster";
    return str("The first lost read was sent to %s at %s, and its client gave up at %s. %s", node,
               short_instant(read->sent_ns).text, short_instant(read->given_up_ns).text,
               describe_stage(read, node));
}

static const char *describe_message(const struct cluster_state *cluster,
                                    const struct record *record)
{
    const char *node = node_name(cluster, record->node), *peer = node_name(cluster, record->peer);
    const char *kind = message_name_in(cluster->scenario, record->message);
    if (record->kind == RECORD_LOST)
        return str("%s's %s to %s is lost (%s)", node, kind, peer, record_detail_name(record));
    return str(record->kind == RECORD_SENT ? "%s sends %s to %s (term %" PRIu64 "%s)"
                                           : "%s receives %s from %s (term %" PRIu64 "%s)",
               node, kind, peer, record->term, IF(record->reject, ", rejected"));
}

void page_lost_read(const struct page *page, const struct evidence *evidence)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    const struct lost_read *read = find_lost_read(page->report->run, evidence);
    if (!read)
        return;
    DOC_SAY(page->doc, describe_lost_read(page->report->run, evidence), .indent = 4);
    if (read->stage == READ_NOT_RECEIVED || !read->was_watched)
        return;
    DOC_SAY(page->doc,
            str(read->message_count ? "The first messages of %s after the read arrived:"
                                    : "%s sent and received nothing after the read arrived.",
                node_name(cluster, read->node)),
            .indent = 4);
    for (uint32_t i = 0; i < read->message_count; i++)
        DOC_SAY(page->doc, describe_message(cluster, &read->messages[i]),
                .label = str("        %s  ", short_instant(read->messages[i].at_ns).text));
}
