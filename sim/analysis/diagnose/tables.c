/* Tables of a diagnosis: the elections, and who asked for votes in which term. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/diagnose/parts.h"

/* ---- elections ---- */

enum { LOST_COLUMN = 19, PHASES_COLUMN = 38, PHASE_WIDTH = 8 };

/* "951", "~950", "~1000": milliseconds, rounded to what the logs tell. */
static void add_ms(struct text *text, struct instant from, struct instant to)
{
    char number[32];
    uint64_t uncertain_ns = (from.high_ns - from.low_ns + to.high_ns - to.low_ns) / 2;
    uint64_t grain_ms = uncertain_ns <= 10 * NS_PER_MS    ? 1
                        : uncertain_ns <= 100 * NS_PER_MS ? 10
                                                          : 100;
    uint64_t ms = (elapsed_ns(from, to) / NS_PER_MS + grain_ms / 2) / grain_ms * grain_ms;
    snprintf(number, sizeof number, "%s%" PRIu64, grain_ms == 1 ? "" : "~", ms);
    text_add(text, "%*s", PHASE_WIDTH, number);
}

static void add_phase(struct text *text, struct instant from, struct instant to)
{
    if (from.low_ns && to.low_ns)
        add_ms(text, from, to);
    else
        text_add(text, "%*s", PHASE_WIDTH, "-");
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

static void election_row(const struct diagnosis *diagnosis, size_t number)
{
    const struct story *story = diagnosis->story;
    const struct loss *loss = &story->losses[number];
    struct instant lost =
        loss->before || story->begins_cold ? lost_instant(loss) : (struct instant){0, 0};
    struct instant prevote = asked_instant(story, loss, true),
                   vote = asked_instant(story, loss, false);
    struct instant elected = loss->after ? elected_instant(story, loss) : (struct instant){0, 0};
    struct instant detect = prevote.low_ns ? prevote : vote;
    struct text text = {0};
    text_add(&text, "%3zu  %s", number + 1,
             clock_text(lost.low_ns     ? lost
                        : detect.low_ns ? detect
                                        : elected)
                 .text);
    text_column(&text, LOST_COLUMN, 1);
    lost_by_text(story, loss, &text);
    text_column(&text, PHASES_COLUMN, 0);
    add_phase(&text, lost, detect);
    add_phase(&text, prevote, vote);
    add_phase(&text, vote, elected);
    add_phase(&text, lost, elected);
    text_add(&text, "  %s",
             loss->after ? member_name(story->logs, loss->after->leader).text : "nobody");
    fprintf(diagnosis->out, "%s\n", text_of(&text));
    text_close(&text);
}

void page_elections_of(const struct diagnosis *diagnosis)
{
    enum { ROWS_MAX = 40 };
    size_t count = diagnosis->story->loss_count;
    if (!count)
        return;
    print_title(diagnosis, "ELECTIONS");
    fprintf(diagnosis->out,
            "                             what the time was spent on, in ms\n"
            "  #  at            lost by              detect prevote    vote   TOTAL  leader\n");
    for (size_t i = 0; i < count && i < ROWS_MAX; i++)
        election_row(diagnosis, i);
    if (count > ROWS_MAX)
        fprintf(diagnosis->out, "     .. %s more\n", short_count(count - ROWS_MAX).text);
}

/* ---- candidacies ---- */

enum { CANDIDATE_COLUMN = 22, WHY_COLUMN = 32, VOTES_COLUMN = 56, RESULT_COLUMN = 69 };

static const char *result_of(const struct candidacy *candidacy)
{
    static const char *const words[FAILURE_COUNT] = {
        [FAILURE_NONE] = "failed",          [FAILURE_SPLIT] = "split vote",
        [FAILURE_LEASE] = "lease",          [FAILURE_LOG] = "log older",
        [FAILURE_UNREACHABLE] = "no reply", [FAILURE_OVERTAKEN] = "overtaken",
        [FAILURE_STOPPED] = "stopped",      [FAILURE_PRIORITY] = "priority",
        [FAILURE_ANOTHER] = "other won",
    };
    if (candidacy->won)
        return candidacy->prevote ? "goes on" : "LEADS";
    return candidacy->known      ? words[candidacy->failure]
           : candidacy->refusals ? "refused"
                                 : "not shown";
}

static const char *reason_of(const struct candidacy *candidacy)
{
    static const char timeout[] = "timeout: ";
    if (candidacy->trigger == TRIGGER_COUNT)
        return "not shown";
    if (candidacy->trigger == TRIGGER_FIRST)
        return "first timeout";
    const char *name = trigger_name(candidacy->trigger);
    return strncmp(name, timeout, strlen(timeout)) == 0 ? name + strlen(timeout) : name;
}

static bool are_alike(const struct candidacy *a, const struct candidacy *b)
{
    return a->node == b->node && a->prevote == b->prevote && a->trigger == b->trigger && !a->won &&
           !b->won && strcmp(result_of(a), result_of(b)) == 0;
}

static void add_votes(const struct story *story, const struct candidacy *candidacy,
                      struct text *text)
{
    size_t begin = text->count;
    for (uint32_t i = 0; i < candidacy->vote_count; i++)
        text_add(text, "%s%s", i ? " " : "", member_name(story->logs, candidacy->votes[i]).text);
    if (text->count - begin <= RESULT_COLUMN - VOTES_COLUMN - 1)
        return;
    text->count = begin;
    text->data[begin] = '\0';
    text_add(text, "%u", candidacy->vote_count);
}

static void candidacy_row(const struct diagnosis *diagnosis, const struct candidacy *candidacy)
{
    const struct story *story = diagnosis->story;
    struct text text = {0};
    char term[32];
    snprintf(term, sizeof term, candidacy->prevote ? "(%" PRIu64 ")" : "%" PRIu64, candidacy->term);
    text_add(&text, candidacy->prevote ? "%7s" : "%6s", term);
    text_column(&text, 8, 1);
    text_add(&text, "%s", clock_text(instant_of(&story->logs->facts[candidacy->at])).text);
    text_column(&text, CANDIDATE_COLUMN, 1);
    text_add(&text, "%s", member_name(story->logs, candidacy->node).text);
    text_column(&text, WHY_COLUMN, 1);
    text_add(&text, "%.23s", reason_of(candidacy));
    text_column(&text, VOTES_COLUMN, 1);
    add_votes(story, candidacy, &text);
    text_column(&text, RESULT_COLUMN, 1);
    fprintf(diagnosis->out, "%s%s\n", text_of(&text), result_of(candidacy));
    text_close(&text);
}

/* Members that nobody has heard of may be missing, unless everybody else has a log. */
static bool has_all_logs(const struct logs *logs)
{
    size_t count = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        count += logs->members[i].has_log;
    return count > 1 && count == logs->member_count;
}

void page_candidacies(const struct diagnosis *diagnosis)
{
    enum { ROWS_MAX = 40 };
    const struct story *story = diagnosis->story;
    bool prevotes = false;
    size_t count = story->candidacy_count, rows = 0, at = 0;
    if (!count)
        return;
    print_title(diagnosis, "TERMS");
    if (story->voters_known || has_all_logs(story->logs))
        fprintf(diagnosis->out, "%*sneeded to win: %u of %u", VOTES_COLUMN - 5, "",
                story->voters / 2 + 1, story->voters);
    fputc('\n', diagnosis->out);
    fprintf(diagnosis->out, "  term  %-*s%-*s%-*s%-*s%s\n", CANDIDATE_COLUMN - 8, "at",
            WHY_COLUMN - CANDIDATE_COLUMN, "candidate", VOTES_COLUMN - WHY_COLUMN,
            "why it campaigned", RESULT_COLUMN - VOTES_COLUMN, "votes", "result");
    for (; at < count && rows < ROWS_MAX; at++, rows++) {
        const struct candidacy *first = &story->candidacies[at];
        size_t last = at;
        candidacy_row(diagnosis, first);
        prevotes |= first->prevote;
        while (last + 1 < count && are_alike(first, &story->candidacies[last + 1]))
            last++;
        if (last - at < 2)
            continue;
        fprintf(diagnosis->out,
                "        .. %zu more like it, the last for term %" PRIu64 " at %s\n", last - at,
                story->candidacies[last].term,
                clock_text(instant_of(&story->logs->facts[story->candidacies[last].at])).text);
        at = last;
    }
    if (at < count)
        fprintf(diagnosis->out, "        .. %s more\n", short_count(count - at).text);
    if (prevotes)
        fputs("   (n): a pre-vote, which only asks whether term n could be won\n", diagnosis->out);
}
