#include <inttypes.h>
#include <string.h>

#include "sim/scenario/epochs.h"
#include "sim/show/elections.h"
#include "sim/show/ending.h"
#include "sim/show/terminal/page.h"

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

static const char *lost_by(const struct page *page, const struct episode *episode)
{
    bool of_another = episode->cause == CAUSE_UNPLANNED || episode->cause == CAUSE_QUORUM;
    uint32_t node = of_another ? episode->by : episode->lost;
    const char *cell = cause_info(episode->cause)->cell;
    if (episode->cause == CAUSE_CRASH)
        cell = ending_words(how_leader_process_ended(page->scenario, episode))->cell;
    else if (episode->cause == CAUSE_PAUSE &&
             !(episode->item &&
               action_does(page->scenario->items[episode->item - 1].action, EFFECT(PAUSES))))
        cell = "slowness of";
    return episode->cause == CAUSE_START ? cell : JOIN(" ", cell, page_node(page, node).text);
}

static void election_row(const struct page *page, uint32_t number, struct grid *grid)
{
    const struct episode *episode = &page->episodes[number];
    struct phases phases = phases_of(episode);
    struct outage_row row = {.number = number + 1,
                             .at = short_at(episode->begin_ns),
                             .leader = page_node(page, episode->leader),
                             .total = {"open"},
                             .cause = lost_by(page, episode),
                             .resumed = episode->outcome == OUTCOME_RESUMED};
    bool timed = number > 0 || cluster_knows(page->report->run->cluster, KNOWS_START);
    if (episode->outcome != OUTCOME_OPEN)
        row.total = timed ? phase_text(phases.total) : (struct short_text){"?"};
    for (enum phase phase = PHASE_DETECT; timed && phase < PHASE_COUNT; phase++) {
        if (!phases.known[phase] || episode->outcome != OUTCOME_ELECTED)
            continue;
        row.phases[phase] = phase_text(phases.tenths[phase]);
        /* From 10 s on, only the column of pre-votes has room for tenths. */
        if (phases.tenths[phase] >= 100000 && phase != PHASE_PREVOTE && !doc_is_narrow(page->doc))
            row.phases[phase].text[strcspn(row.phases[phase].text, ".")] = '\0';
    }
    outage_table_add_row(grid, page->doc, &row);
}

/* The first phase is rare, so it has a line of its own, beneath the one that follows it. */
static const char *quorum_note(const struct episode *episode)
{
    uint64_t tenths = phases_of(episode).tenths[PHASE_NO_QUORUM];
    return IF(episode->outcome == OUTCOME_ELECTED && tenths, "%s without a quorum",
              phase_text(tenths).text);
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

/* How much of the vote was spent on terms that elected nobody. */
static const char *failed_terms_note(const struct page *page, const struct episode *episode)
{
    const struct campaign *winner = winner_of(page, episode);
    uint64_t first = UINT64_MAX, last = 0;
    if (episode->outcome != OUTCOME_ELECTED || !winner || winner->at_ns <= episode->prevote_ns)
        return "";
    for (uint32_t i = 0; i < episode->campaign_count; i++) {
        const struct campaign *campaign = &page->campaigns[episode->campaign_first + i];
        if (campaign->prevote || campaign->term >= winner->term ||
            campaign->at_ns < episode->prevote_ns)
            continue;
        first = campaign->term < first ? campaign->term : first;
        last = campaign->term > last ? campaign->term : last;
    }
    if (!last)
        return "";
    uint64_t lost = tenths_of(episode, winner->at_ns) - tenths_of(episode, episode->prevote_ns);
    return str("%s in failed %s %" PRIu64 "%s", phase_text(lost).text,
               translate_raft_terms(page->scenario, first == last ? "term" : "terms").text, first,
               IF(last > first, "-%" PRIu64, last));
}

static const char *hidden_note(const struct page *page, uint32_t from, uint32_t to)
{
    uint32_t elected = 0;
    for (uint32_t i = from; i < to; i++)
        elected += page->episodes[i].outcome == OUTCOME_ELECTED;
    return IF(to > from, ".. %s not shown (%s ended in an election)",
              str_counted(to - from, "outage"),
              elected == to - from && elected > 1 ? "all" : str_count(elected));
}

void page_elections(const struct page *page)
{
    uint32_t next = 0;
    bool resumed = false;
    struct grid grid = outage_table_begin(page->doc, ORIGIN_RUN);
    for (uint32_t i = 0; i < page->shown_count; i++) {
        const struct episode *episode = &page->episodes[page->shown[i]];
        grid_note(&grid, 0, hidden_note(page, next, page->shown[i]));
        election_row(page, page->shown[i], &grid);
        if (!doc_is_narrow(page->doc)) {
            grid_note(&grid, OUTAGES_DETECT, quorum_note(episode));
            grid_note(&grid, OUTAGES_VOTE, failed_terms_note(page, episode));
        }
        resumed |= episode->outcome == OUTCOME_RESUMED;
        next = page->shown[i] + 1;
    }
    grid_note(&grid, 0, hidden_note(page, next, page->episode_count));
    grid_note(&grid, 0, IF(resumed, "* The same leader resumed without an election."));
    doc_grid(page->doc, &grid);
}

static const char *why_of(const struct page *page, enum trigger trigger)
{
    static const char *const kraft[TRIGGER_COUNT] = {
        [TRIGGER_HEARTBEATS_LATE] = "fetches late or lost",
        [TRIGGER_TERM_FAILED] = "earlier epoch failed"};
    return scenario_is_kraft(page->scenario) && kraft[trigger] ? kraft[trigger]
                                                               : campaign_why(trigger);
}

static struct campaign_row row_of(const struct page *page, const struct campaign *campaign)
{
    struct campaign_row row = {.term = campaign->term,
                               .node = campaign->node,
                               .group = campaign->episode,
                               .at = short_at(campaign->at_ns),
                               .name = page_node(page, campaign->node),
                               .why = why_of(page, campaign->trigger),
                               .prevote = campaign->prevote,
                               .won = campaign->won,
                               .failure = campaign->failure,
                               .unsure = campaign->ended ? NULL : "undecided"};
    snprintf(row.votes, sizeof row.votes, "%s",
             page_set(page, &campaign->votes, CAMPAIGN_VOTES_WIDTH));
    if (!campaign_is_seen(page->report->run->cluster, campaign)) {
        snprintf(row.votes, sizeof row.votes, "?");
        row.unsure = campaign->ended ? "not elected" : row.unsure;
    }
    return row;
}

/* The campaigns of a live run's warm-up have no time. A brief page omits pre-votes, and begins with
 * the outage that it shows. */
static bool is_listed(const struct page *page, const struct campaign *campaign)
{
    if (page->report->brief)
        return !campaign->prevote && campaign->at_ns >= page->episodes[page->zoom].begin_ns;
    return campaign->at_ns || cluster_knows(page->report->run->cluster, KNOWS_START);
}

/* If there are many campaigns, lists them only for the elections that the page shows. */
uint32_t page_terms(const struct page *page)
{
    enum { FEW = 14 };
    bool brief = page->report->brief;
    struct campaign_table table = {page->doc, .rows_max = brief ? 12 : 24};
    uint32_t count = 0;
    for (uint32_t i = 0; i < page->campaign_count; i++)
        count += is_listed(page, &page->campaigns[i]);
    if (!count)
        return 0;
    int voters = (int)page->campaigns[0].voters;
    for (uint32_t i = 1; i < page->campaign_count; i++)
        if (page->campaigns[i].voters != page->campaigns[0].voters)
            voters = VOTERS_CHANGED;
    campaign_table_begin(&table, voters);
    for (uint32_t i = 0; i < page->campaign_count; i++) {
        if (!is_listed(page, &page->campaigns[i]) ||
            (!brief && count > FEW && !page_shows(page, page->campaigns[i].episode)))
            continue;
        struct campaign_row row = row_of(page, &page->campaigns[i]);
        if (!campaign_table_add(&table, &row))
            break;
    }
    campaign_table_end(&table, count);
    return count;
}
