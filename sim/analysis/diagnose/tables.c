/* Tables of a diagnosis: the elections, and who asked for votes in which term. */
#include <inttypes.h>

#include "sim/analysis/diagnose/parts.h"
#include "sim/show/elections.h"

/* ---- elections ---- */

/* "951", "~950", "~1000": milliseconds, rounded to what the logs tell. */
static struct short_text ms_between(struct instant from, struct instant to)
{
    struct short_text number = {""};
    if (!from.low_ns || !to.low_ns)
        return number;
    uint64_t uncertain_ns = (from.high_ns - from.low_ns + to.high_ns - to.low_ns) / 2;
    uint64_t grain_ms = uncertain_ns <= 10 * NS_PER_MS    ? 1
                        : uncertain_ns <= 100 * NS_PER_MS ? 10
                                                          : 100;
    uint64_t ms = (elapsed_ns(from, to) / NS_PER_MS + grain_ms / 2) / grain_ms * grain_ms;
    snprintf(number.text, sizeof number.text, "%s%" PRIu64, grain_ms == 1 ? "" : "~", ms);
    return number;
}

const struct candidacy *first_asked(const struct story *story, const struct loss *loss,
                                    bool prevote)
{
    const struct fact *facts = story->logs->facts;
    for (size_t i = loss->first; i < story->candidacy_count; i++) {
        const struct candidacy *candidacy = &story->candidacies[i];
        if (loss->after && candidacy->at > loss->after->at)
            break;
        if (candidacy->prevote == prevote && facts[candidacy->at].high_ns >= loss->low_ns)
            return candidacy;
    }
    return NULL;
}

static struct instant asked_instant(const struct story *story, const struct loss *loss,
                                    bool prevote)
{
    const struct candidacy *first = first_asked(story, loss, prevote);
    return first ? instant_of(&story->logs->facts[first->at]) : (struct instant){0, 0};
}

void lost_by_text(const struct story *story, const struct loss *loss, struct text *text)
{
    enum lost_cause cause = loss_cause(loss);
    if (!loss->before)
        text_add(text, "%s",
                 story->begins_cold            ? "cold start"
                 : story->logs->since.grain_ns ? "before --since"
                                               : "before the logs");
    else if (cause == LOST_RESTART || !loss->before->leader)
        text_add(text, "%s", lost_row(LOST_RESTART));
    else if (cause == LOST_COUNT)
        text_add(text, "open, of %s", member_name(story->logs, loss->before->leader).text);
    else
        text_add(
            text, "%s %s", lost_row(cause),
            member_name(story->logs, (cause == LOST_REJOIN || cause == LOST_STARTER) && loss->rival
                                         ? loss->rival
                                         : loss->before->leader)
                .text);
}

static void election_row(struct doc *doc, const struct story *story, size_t number)
{
    const struct loss *loss = &story->losses[number];
    struct instant lost =
        loss->before || story->begins_cold ? lost_instant(loss) : (struct instant){0, 0};
    struct instant prevote = asked_instant(story, loss, true),
                   vote = asked_instant(story, loss, false);
    struct instant elected = loss->after ? elected_instant(story, loss) : (struct instant){0, 0};
    struct instant detect = prevote.low_ns ? prevote : vote;
    struct instant at = lost.low_ns ? lost : detect.low_ns ? detect : elected;
    struct text cause = {0};
    lost_by_text(story, loss, &cause);
    struct outage_row row = {.number = number + 1,
                             .at = clock_text(at),
                             .phases = {[PHASE_DETECT] = ms_between(lost, detect),
                                        [PHASE_PREVOTE] = ms_between(prevote, vote),
                                        [PHASE_VOTE] = ms_between(vote, elected)},
                             .total = ms_between(lost, elected),
                             .cause = text_of(&cause)};
    if (is_vague(story, loss)) {
        row.phases[PHASE_DETECT] = (struct short_text){""};
        snprintf(row.total.text, sizeof row.total.text, "<%" PRIu64,
                 (loss->most_ns + NS_PER_S - 1) / NS_PER_S * 1000);
    }
    if (loss->after)
        row.leader = member_name(story->logs, loss->after->leader);
    outages_add(doc, &row);
    text_close(&cause);
}

void page_elections_of(struct doc *doc, const struct story *story)
{
    enum { ROWS_MAX = 40 };
    size_t count = story->loss_count;
    if (!count)
        return;
    outages_begin(doc, ORIGIN_LOGS);
    for (size_t i = 0; i < count && i < ROWS_MAX; i++)
        election_row(doc, story, i);
    if (count > ROWS_MAX)
        doc_print(doc, "     .. %s more\n", short_count(count - ROWS_MAX).text);
}

/* ---- candidacies ---- */

static const char *reason_of(const struct candidacy *candidacy)
{
    if (candidacy->trigger == TRIGGER_COUNT)
        return "not shown";
    return candidacy->trigger == TRIGGER_FIRST ? "first timeout" : campaign_why(candidacy->trigger);
}

static struct campaign_row row_of(const struct logs *logs, const struct candidacy *candidacy)
{
    struct campaign_row row = {.term = candidacy->term,
                               .node = candidacy->node,
                               .group = candidacy->trigger,
                               .at = clock_text(instant_of(&logs->facts[candidacy->at])),
                               .name = member_name(logs, candidacy->node),
                               .why = reason_of(candidacy),
                               .prevote = candidacy->prevote,
                               .won = candidacy->won,
                               .failure = candidacy->failure};
    if (!candidacy->known)
        row.unsure = candidacy->refusals ? "refused" : "not shown";
    struct text votes = {0};
    for (uint32_t i = 0; i < candidacy->vote_count; i++)
        text_add(&votes, "%s%s", i ? " " : "", member_name(logs, candidacy->votes[i]).text);
    snprintf(row.votes, sizeof row.votes, "%s",
             votes.count < CAMPAIGN_VOTES_WIDTH ? text_of(&votes)
                                                : short_count(candidacy->vote_count).text);
    text_close(&votes);
    return row;
}

/* Members that nobody has heard of may be missing, unless everybody else has a log. */
static bool has_all_logs(const struct logs *logs)
{
    size_t count = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        count += logs->members[i].has_log;
    return count > 1 && count == logs->member_count;
}

void page_candidacies(struct doc *doc, const struct story *story)
{
    struct campaign_table table = {doc, ORIGIN_LOGS, .rows_max = 40};
    if (!story->candidacy_count)
        return;
    campaigns_begin(&table,
                    story->voters_known || has_all_logs(story->logs) ? (int)story->voters : 0);
    for (size_t i = 0; i < story->candidacy_count; i++) {
        struct campaign_row row = row_of(story->logs, &story->candidacies[i]);
        if (!campaigns_add(&table, &row))
            break;
    }
    campaigns_end(&table, story->candidacy_count);
}
