#include <inttypes.h>
#include <string.h>

#include "sim/show/terminal/page.h"

enum { AT_WIDTH = 9, LOST_WIDTH = 14, PHASES_COLUMN = 29, DETECT_END = 36, VOTE_END = 51 };

/* What the phases cost, in tenths of a millisecond, rounded so that they add up to the total. */
struct phases {
    bool known[PHASE_COUNT];
    uint64_t tenths[PHASE_COUNT];
    uint64_t total;
};

/* Above 100 s the tenths say nothing and take the room of a digit. */
static uint64_t tenths_of(const struct episode *episode, uint64_t at_ns)
{
    bool coarse = episode->end_ns - episode->begin_ns >= 100 * NS_PER_S;
    uint64_t unit = coarse ? NS_PER_MS : NS_PER_MS / 10;
    uint64_t count = (at_ns - episode->begin_ns + unit / 2) / unit;
    return coarse ? count * 10 : count;
}

static struct short_text phase_text(uint64_t tenths)
{
    struct short_text text = short_tenths(tenths);
    if (tenths >= 1000000)
        text.text[strlen(text.text) - 2] = '\0';
    return text;
}

/* A phase that did not happen takes nothing: its time goes to the one after it. */
static struct phases phases_of(const struct episode *episode)
{
    struct phases phases = {.total = tenths_of(episode, episode->end_ns)};
    uint64_t before = 0;
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        uint64_t end_ns = phase_begins_ns(episode, phase + 1);
        phases.known[phase] = end_ns >= episode->begin_ns && end_ns <= episode->end_ns;
        if (!phases.known[phase])
            continue;
        uint64_t until = tenths_of(episode, end_ns);
        phases.tenths[phase] = until > before ? until - before : 0;
        before = until > before ? until : before;
    }
    /* Without pre-votes the candidacy is what detects the loss. */
    phases.known[PHASE_PREVOTE] =
        phases.known[PHASE_PREVOTE] && episode->prevote_ns > episode->detect_ns;
    return phases;
}

static void add_lost_by(const struct page *page, const struct episode *episode, struct text *text)
{
    bool of_another = episode->cause == CAUSE_UNPLANNED || episode->cause == CAUSE_QUORUM;
    uint32_t node = of_another ? episode->by : episode->lost;
    if (episode->cause == CAUSE_START || !node)
        text_add(text, "%s", cause_info(episode->cause)->cell);
    else
        text_add(text, "%s %s", cause_info(episode->cause)->cell, page_node(page, node).text);
}

static void add_phases(const struct episode *episode, struct text *text)
{
    static const int widths[PHASE_COUNT] = {0, 7, 8, 7, 7};
    struct phases phases = phases_of(episode);
    for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++) {
        struct short_text cell = phase_text(phases.tenths[phase]);
        size_t length = strlen(cell.text);
        if (length >= (size_t)widths[phase]) /* it would touch the column before */
            cell.text[length - strlen(".0")] = '\0';
        bool known = phases.known[phase] && episode->outcome == OUTCOME_ELECTED;
        text_add(text, "%*s", widths[phase], known ? cell.text : "-");
    }
    if (episode->outcome == OUTCOME_OPEN)
        text_add(text, "%8s", "open");
    else
        text_add(text, "%8s", phase_text(phases.total).text);
}

/* Two lines instead of a row: what happened, and its phases. */
static void narrow_row(const struct page *page, uint32_t number)
{
    const struct episode *episode = &page->episodes[number];
    struct phases phases = phases_of(episode);
    struct text text = {0};
    text_add(&text, "%3u  %s, ", number + 1, short_at(episode->begin_ns).text);
    add_lost_by(page, episode, &text);
    text_add(&text, ": %s",
             episode->outcome == OUTCOME_OPEN ? "open" : phase_text(phases.total).text);
    text_add(&text, ", %s%s\n    ",
             episode->leader ? page_node(page, episode->leader).text : "nobody",
             episode->outcome == OUTCOME_RESUMED ? " *" : "");
    for (enum phase phase = PHASE_DETECT; phase < PHASE_COUNT; phase++)
        if (phases.known[phase] && episode->outcome == OUTCOME_ELECTED)
            text_add(&text, " %s %s", phase_words(phase), phase_text(phases.tenths[phase]).text);
    fprintf(page->out, "%s\n", text_of(&text));
    text_close(&text);
}

static void election_row(const struct page *page, uint32_t number)
{
    if (page_is_narrow(page)) {
        narrow_row(page, number);
        return;
    }
    const struct episode *episode = &page->episodes[number];
    struct text text = {0};
    text_add(&text, "%3u  ", number + 1);
    text_add(&text, "%-*s ", AT_WIDTH, short_at(episode->begin_ns).text);
    add_lost_by(page, episode, &text);
    text_column(&text, PHASES_COLUMN, 0);
    add_phases(episode, &text);
    text_add(&text, "  %s", episode->leader ? page_node(page, episode->leader).text : "nobody");
    if (episode->outcome == OUTCOME_RESUMED)
        text_add(&text, " *");
    fprintf(page->out, "%s\n", text_of(&text));
    text_close(&text);
}

/* The first phase is rare, so it has a line of its own, beneath the one that follows it. */
static void quorum_row(const struct page *page, const struct episode *episode)
{
    struct phases phases = phases_of(episode);
    if (episode->outcome == OUTCOME_ELECTED && phases.tenths[PHASE_NO_QUORUM] > 0)
        fprintf(page->out, "%*s without a quorum\n", DETECT_END,
                phase_text(phases.tenths[PHASE_NO_QUORUM]).text);
}

static const struct campaign *winner_of(const struct page *page, const struct episode *episode)
{
    for (uint32_t i = 0; i < episode->campaign_count; i++) {
        const struct campaign *campaign = &page->campaigns[episode->campaign_first + i];
        if (campaign->won && !campaign->prevote && campaign->node == episode->leader &&
            campaign->term == episode->term)
            return campaign;
    }
    return NULL;
}

/* How much of the vote was spent on terms that elected nobody, beneath the vote's column. */
static void lost_row(const struct page *page, const struct episode *episode)
{
    const struct campaign *winner = winner_of(page, episode);
    uint64_t first = UINT64_MAX, last = 0;
    if (episode->outcome != OUTCOME_ELECTED || !winner || winner->at_ns <= episode->prevote_ns)
        return;
    for (uint32_t i = 0; i < episode->campaign_count; i++) {
        const struct campaign *campaign = &page->campaigns[episode->campaign_first + i];
        if (campaign->prevote || campaign->term >= winner->term ||
            campaign->at_ns < episode->prevote_ns)
            continue;
        first = campaign->term < first ? campaign->term : first;
        last = campaign->term > last ? campaign->term : last;
    }
    if (!last)
        return;
    uint64_t lost = tenths_of(episode, winner->at_ns) - tenths_of(episode, episode->prevote_ns);
    fprintf(page->out, "%*s of it lost in term%s %" PRIu64, VOTE_END, phase_text(lost).text,
            first == last ? "" : "s", first);
    if (last > first)
        fprintf(page->out, "-%" PRIu64, last);
    fputc('\n', page->out);
}

static void hidden_row(const struct page *page, uint32_t from, uint32_t to)
{
    uint32_t elected = 0;
    for (uint32_t i = from; i < to; i++)
        elected += page->episodes[i].outcome == OUTCOME_ELECTED;
    if (to == from)
        return;
    struct text text = {0};
    text_add(&text, ".. %s more, shorter than the longest of these: %s elected a leader",
             short_count(to - from).text, short_count(elected).text);
    fputs("  ", page->out);
    page_wrap(page, 5, text_of(&text));
    text_close(&text);
}

void page_elections(const struct page *page)
{
    uint32_t next = 0;
    bool resumed = false;
    fprintf(page->out, "\n%sELECTIONS%s%*swhat the time was spent on, in ms\n",
            paint(page, PAINT_TITLE), paint(page, PAINT_NONE), page_is_narrow(page) ? 3 : 21, "");
    if (!page_is_narrow(page))
        fprintf(page->out, "%3s  %-*s %-*s%7s%8s%7s%7s%8s  %s\n", "#", AT_WIDTH, "at", LOST_WIDTH,
                "lost by", "detect", "prevote", "vote", "commit", "TOTAL", "leader");
    for (uint32_t i = 0; i < page->shown_count; i++) {
        hidden_row(page, next, page->shown[i]);
        election_row(page, page->shown[i]);
        if (!page_is_narrow(page)) {
            quorum_row(page, &page->episodes[page->shown[i]]);
            lost_row(page, &page->episodes[page->shown[i]]);
        }
        resumed |= page->episodes[page->shown[i]].outcome == OUTCOME_RESUMED;
        next = page->shown[i] + 1;
    }
    hidden_row(page, next, page->episode_count);
    if (resumed)
        fprintf(page->out, "  * the same leader again, without an election\n");
}
