/* The page of a diagnosis: the answer first, then what it rests on. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/diagnose/parts.h"
#include "sim/base/quantity.h"
#include "sim/logs/stamp.h"

/* ---- losses ---- */

static void print_evidence(struct doc *doc, const struct story *story, const struct loss *loss)
{
    for (uint32_t i = 0; i < loss->evidence_count; i++)
        line_text(story->logs, &story->logs->facts[loss->evidence[i]],
                  doc_paragraph(doc, i ? "" : "  lines", LABEL_WIDTH));
}

/* Advice on a cause stands once on the page. */
static bool is_new_cause(const struct story *story, const struct loss *loss)
{
    for (const struct loss *before = story->losses; before < loss; before++)
        if (before->before && loss_cause(before) == loss_cause(loss))
            return false;
    return true;
}

static void print_loss(struct doc *doc, const struct story *story, const struct loss *loss,
                       size_t number, size_t count)
{
    char title[60];
    snprintf(title, sizeof title, "LOSS %zu of %zu, %s", number, count,
             clock_text(lost_instant(loss)).text);
    doc_heading(doc, title);
    if (loss->after)
        doc_print(doc, ": %s without a leader\n", outage_text(story, loss).text);
    else
        doc_print(doc, ": no later leader in these logs\n");
    if (count > 1)
        loss_text(story, loss, doc_paragraph(doc, "  what", LABEL_WIDTH));
    certainty_text(loss, doc_paragraph(doc, "  cause", LABEL_WIDTH));
    print_evidence(doc, story, loss);
    fetch_text(story, loss, doc_paragraph(doc, "  fetch", LABEL_WIDTH));
    if (is_new_cause(story, loss))
        advice_text(story, loss, doc_paragraph(doc, "  advice", LABEL_WIDTH));
}

static void print_losses(struct doc *doc, const struct story *story)
{
    enum { LOSSES_MAX = 12 };
    size_t count = 0, number = 0;
    for (size_t i = 0; i < story->loss_count; i++)
        count += story->losses[i].before != NULL;
    for (size_t i = 0; i < story->loss_count && number < LOSSES_MAX; i++)
        if (story->losses[i].before)
            print_loss(doc, story, &story->losses[i], ++number, count);
    if (count > number)
        doc_print(doc, "\n.. %s more losses; --format json has them all\n",
                  short_count(count - number).text);
}

/* ---- logs and settings ---- */

static void add_clocks(const struct logs *logs, struct text *text)
{
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct source *source = &logs->sources[i];
        uint64_t off_ns = (uint64_t)(source->ahead_ns < 0 ? -source->ahead_ns : source->ahead_ns);
        if (off_ns < NS_PER_MS)
            continue;
        text_add(text, " The clock of %s is %s %s; times here are corrected.",
                 member_name(logs, source->node).text, short_duration(round_near(off_ns, 2)).text,
                 source->ahead_ns < 0 ? "behind" : "ahead");
    }
}

void logs_text(const struct story *story, struct text *text)
{
    const struct logs *logs = story->logs;
    struct date day = date_of(logs->count ? logs->facts[0].low_ns : 0);
    text_add(text, "%s log%s,", short_count(logs->file_count).text,
             logs->file_count == 1 ? "" : "s");
    for (size_t i = 0; i < logs->member_count; i++)
        if (logs->members[i].has_log)
            text_add(text, " %s", member_name(logs, logs->members[i].id).text);
    text_add(text, "; %s%s%s, %" PRIu64 "-%02u-%02u, times %s.", logs->program->name,
             *logs->version ? " " : "", logs->version, day.year, day.month, day.day,
             logs->has_zone ? "in UTC" : "as logged");
    if (logs->heartbeat_ns && logs->election_ns)
        text_add(text, " Heartbeat %s,", short_duration(logs->heartbeat_ns).text);
    if (logs->election_ns)
        text_add(text, " %s timeout %s to %s%s.", logs->heartbeat_ns ? "election" : "Election",
                 short_duration(story->election_ns).text,
                 short_duration(2 * story->election_ns - logs->heartbeat_ns).text,
                 logs->prevote ? ", pre-vote" : "");
    if (logs->group_count > 1)
        text_add(text, " Of %s Raft groups with elections this is %" PRIu64 ", which had the most.",
                 short_count(logs->group_count).text, logs->group);
    add_clocks(logs, text);
    if (logs->format->hides_votes && logs->source_count > 1)
        text_add(text, " These logs show no votes, so raftsim has to trust the members' clocks.");
    if (logs->forgotten_ns)
        text_add(
            text, " Too many elections to keep: those before %s are left out.",
            clock_text((struct instant){logs->forgotten_ns, logs->forgotten_ns + NS_PER_S}).text);
}

void diagnose_page(const struct diagnosis *diagnosis)
{
    const struct story *story = diagnosis->story;
    struct doc doc = {.columns = diagnosis->columns, .colour = diagnosis->colour};
    answer_text(story, doc_paragraph(&doc, "", 0));
    page_end(&doc, story);
    brokers_page(&doc, story->brokers);
    print_losses(&doc, story);
    logs_text(story, doc_paragraph(&doc, "\n", 0));
    page_elections_of(&doc, story);
    page_candidacies(&doc, story);
    const struct loss *longest = longest_loss(story);
    if (longest)
        page_timeline(&doc, story, longest);
    doc_write(&doc, diagnosis->out);
}
