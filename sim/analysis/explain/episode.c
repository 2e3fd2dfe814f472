/* An outage in words: why the leader was lost, which node campaigned first, why the election took
 * so long, and what ended it; and campaigns outside of outages. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/sections.h"
#include "sim/scenario/epochs.h"

enum { TOLD_FIRST = 2, TOLD_ALL = 6 };

/* ---- what was lost ---- */

static bool had_asked(const struct explain *explain, const struct campaign *campaign,
                      uint32_t voter, uint64_t by_ns)
{
    const struct campaign_start *start =
        &explain->watch->starts[campaign - explain->page.campaigns];
    for (uint32_t i = start->first; i < start->first + start->count; i++)
        if (explain->watch->ballots[i].voter == voter)
            return explain->watch->ballots[i].arrived_ns <= by_ns;
    return false;
}

static void rival_text(const struct explain *explain, const struct episode *episode,
                       const struct lost_leader *former, struct text *text)
{
    const struct campaign *first = first_campaign_of_term(explain, former->rival_term);
    const char *rival = name_of(explain, former->rival);
    if (first && had_asked(explain, first, former->rival, episode->noticed_ns))
        text_add_translated(text, explain->page.scenario,
                            " %s had asked %s for a vote in term %" PRIu64 " at %s, so %s",
                            name_of(explain, first->node), rival, former->rival_term,
                            short_at(first->at_ns).text, rival);
    else if (first && first->node == former->rival && first->at_ns <= episode->noticed_ns)
        text_add_translated(text, explain->page.scenario,
                            " %s had started term %" PRIu64 " at %s, so it", rival,
                            former->rival_term, short_at(first->at_ns).text);
    else
        text_add_translated(text, explain->page.scenario, " %s was in term %" PRIu64 ", so it",
                            rival, former->rival_term);
    text_add_translated(text, explain->page.scenario,
                        " no longer accepted the leader of term %" PRIu64 ".", former->led_term);
}

static void deposed_text(const struct explain *explain, const struct episode *episode,
                         const struct lost_leader *former, struct text *text)
{
    const struct campaign *first = first_campaign_of_term(explain, former->term);
    text_add_translated(text, explain->page.scenario, " %s saw the higher term %" PRIu64,
                        name_of(explain, episode->lost), former->term);
    if (first && first->node != episode->lost && first->at_ns <= episode->noticed_ns)
        text_add(text, ", which %s had started,", name_of(explain, first->node));
    text_add(text, " and stepped down.");
}

/* etcd's raft: a leader that was removed goes on leading, and takes no commands. */
static void removed_text(const struct explain *explain, const struct episode *episode,
                         struct text *text)
{
    const struct host_options *host = &explain->cluster->nodes[episode->lost]->host;
    if (host->exits)
        text_add(text,
                 " The removed leader keeps running for %s, and its %s stop the others from "
                 "campaigning. Transfer leadership before you remove a leader.",
                 short_duration(host->exit_ns).text, leader_heartbeat_noun(explain));
    else
        text_add(text, " Followers do not campaign while the removed leader sends them heartbeats, "
                       "so stop its process.");
}

/* Could a change of the leader's clock have affected its last check of the quorum? A leader may
 * take two checks to step down. */
static bool clock_was_changed(const struct explain *explain, const struct episode *episode,
                              uint64_t quorum_ns)
{
    uint64_t checks_ns = 2 * max_u64(quorum_ns, longest_timeout_ns(explain->page.scenario));
    uint64_t from_ns = episode->begin_ns - min_u64(episode->begin_ns, checks_ns);
    const struct fault_query query = {.during = timespan(from_ns, episode->noticed_ns),
                                      .node = episode->lost,
                                      .effects = EFFECT(CHANGES_CLOCK)};
    return episode->lost && fault_find(explain->cluster, query);
}

static void lost_leader_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct lost_leader *former = &explain->watch->lost_leaders[at];
    if (!former->runs || episode->cause == CAUSE_CRASH ||
        (former->transferee && former->role != RAFT_LEADER))
        return;
    if (episode->cause == CAUSE_REMOVAL && former->role == RAFT_LEADER) {
        uint64_t timeout_ns = explain->cluster->shortest_timeout_ns;
        if (former->heard_ns >
            episode->noticed_ns + timeout_ns / 4) /* it did not step down or exit */
            removed_text(explain, episode, text);
        return;
    }
    const struct raft_options *options = &explain->page.scenario->nodes[episode->lost].options;
    uint64_t quorum_ns = options->quorum_timeout * timer_unit_ns(options);
    const char *clock = clock_was_changed(explain, episode, quorum_ns) ? " by its own clock" : "";
    const char *lost = name_of(explain, episode->lost);
    if (is_stalled_leader_still_heard(explain, at))
        text_add(text, " %s kept sending %s, so no follower campaigned.", lost,
                 leader_heartbeat_noun(explain));
    else if (former->quit && scenario_is_kraft(explain->page.scenario))
        text_add(
            text,
            " %s had not received fetches from a majority for %s%s, so it resigned (check quorum).",
            lost, short_duration(quorum_ns).text, clock);
    else if (former->quit)
        text_add(text,
                 " %s had not heard from a quorum for %s%s, so it stepped down (check-quorum).",
                 lost, quorum_ns ? short_duration(quorum_ns).text : "an election timeout", clock);
    else if (former->term > former->led_term)
        deposed_text(explain, episode, former, text);
    else if (former->rival)
        rival_text(explain, episode, former, text);
    else if (!former->quorum && former->role == RAFT_LEADER)
        text_add(text, " %s still acted as leader, but could not exchange messages with a quorum.",
                 lost);
}

static uint64_t served_from(const struct explain *explain, uint32_t episode)
{
    return episode ? explain->page.episodes[episode - 1].end_ns : 0;
}

static void lost_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct no_quorum *missing = quorum_loss_explaining(explain, at);
    struct text *text = lines_add(lines, at ? "lost" : "at first");
    if (!at) {
        text_add(text, "The cluster started without a leader.");
    } else {
        text_add(text, "%s had been the leader since %s. ", name_of(explain, episode->lost),
                 short_at(explain->watch->lost_leaders[at].led_ns).text);
        struct text cause = {0};
        cause_text(explain, at, &cause);
        text_add(text, "At %s %s.", short_at(episode->begin_ns).text, text_of(&cause));
        text_close(&cause);
        outage_fault_text(explain, episode, text);
        if (!missing)
            lost_leader_text(explain, at, text);
        failed_transfer_text(explain, at, text);
    }
    if (missing)
        quorum_text(explain, missing, at, lines_add(lines, "quorum"));
}

/* ---- what else the scenario did ---- */

/* Faults that lasted in the episode, but for the one that caused it, and those that ended so
 * shortly before that timers and connections had not recovered. */
static void faults_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    enum { TOLD = 4 };
    const struct cluster_state *cluster = explain->cluster;
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t count = 0;
    struct text said = {0};
    uint64_t lingers_ns =
        longest_timeout_ns(cluster->scenario) + cluster->scenario->connections.recovery_ns;
    uint64_t from_ns = episode->begin_ns;
    if (episode->cause == CAUSE_UNPLANNED)
        from_ns -= min_u64(from_ns, lingers_ns);
    /* A fault that ended as the episode began may have caused it. */
    const struct fault_query query = {.during = timespan_since(from_ns - (from_ns > 0))};
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));) {
        bool overlaps = deed->began_ns < episode->end_ns &&
                        (deed_is_lasting(deed) || deed->began_ns >= episode->begin_ns);
        if (!overlaps || deed->item + 1 == episode->item || count++ >= TOLD)
            continue;
        text_add(&said, "%s", count > 1 ? " and " : "");
        fault_with_times_text(explain, deed, &query, &said);
    }
    if (count > TOLD)
        text_add(&said, ", and %s", format_count_of_others(count - TOLD, "fault").text);
    if (count)
        text_add(lines_add(lines, "faults"), "This happened around the time of %s.",
                 text_of(&said));
    text_close(&said);
}

/* ---- what its trigger had done before ---- */

/* The campaign that deposed a working leader; NO_CAMPAIGN: none did. */
static uint32_t trigger_of(const struct explain *explain, uint32_t at)
{
    uint32_t deposing = deposing_campaign(explain, at);
    bool before = deposing != NO_CAMPAIGN &&
                  explain->page.campaigns[deposing].at_ns <= explain->page.episodes[at].begin_ns;
    return before ? deposing : NO_CAMPAIGN;
}

/* The first campaign that the page describes; NO_CAMPAIGN: none. */
static uint32_t first_told(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t first = trigger_of(explain, at);
    if (first == NO_CAMPAIGN && episode->campaign_count)
        first = episode->campaign_first;
    return first == NO_CAMPAIGN ? first : first_campaign_of_timeout(explain, first);
}

/* Campaigns of a node that no episode counts, between the last episode and this one. */
static uint32_t earlier(const struct explain *explain, uint32_t at, uint32_t node, uint32_t *first,
                        struct answers *answers)
{
    uint64_t from_ns = served_from(explain, at);
    uint32_t count = 0;
    for (uint32_t i = 0; i < explain->page.campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->node != node || campaign->episode != UINT32_MAX || campaign->won ||
            campaign->at_ns < from_ns || campaign->at_ns > explain->page.episodes[at].begin_ns)
            continue;
        if (!count++)
            *first = i;
        answers_add(explain, i, answers);
    }
    return count;
}

static void earlier_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    struct answers answers = {{0}, 0};
    uint32_t first = first_told(explain, at);
    if (!at || first == NO_CAMPAIGN)
        return;
    uint32_t node = explain->page.campaigns[first].node;
    uint32_t count = earlier(explain, at, node, &first, &answers);
    if (!count)
        return;
    const struct campaign *campaign = &explain->page.campaigns[first];
    struct text *text = lines_add(lines, "before");
    text_add(text,
             "While the leader was still working, %s had campaigned %s without success, %sat %s",
             name_of(explain, node), short_times(count).text, count > 1 ? "starting " : "",
             short_at(campaign->at_ns).text);
    if (!campaign->prevote && count > 1)
        text_add_translated(text, explain->page.scenario, ", each time in a higher term");
    text_add(text, ".");
    answers_text(explain, &answers, text);
}

/* ---- the first campaign ---- */

static void noticed_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t first = first_told(explain, at);
    if (first == NO_CAMPAIGN) {
        text_add(lines_add(lines, "noticed"), "No node campaigned.");
        return;
    }
    const struct campaign *campaign = &explain->page.campaigns[first];
    bool deposed = trigger_of(explain, at) != NO_CAMPAIGN;
    bool before = at && campaign->at_ns <= episode->begin_ns;
    struct text *text = lines_add(lines, deposed ? "trigger" : "noticed");
    timeout_text(explain, first, text);
    if (at && !before)
        text_add(text, " The campaign began %s after the leader was lost.",
                 short_span(campaign->at_ns - episode->begin_ns).text);
    delayed_message_text(explain,
                         ignore_delay_if_partitioned(
                             explain, delay_causing_campaign(explain, first), episode->end_ns),
                         text);
    if (before)
        separating_fault_text(explain, first, text);
    if (deposed)
        text_add_translated(
            text, explain->page.scenario,
            " %s %sstarted a new term, and any node that sees a higher term stops following "
            "its leader.",
            name_of(explain, campaign->node), campaign->prevote ? "won the pre-vote and " : "");
    else if (before && episode->cause != CAUSE_TRANSFER)
        text_add(text, " That campaign was under way when the leader was lost.");
}

/* ---- the campaigns ---- */

static bool is_winner(const struct episode *episode, const struct campaign *campaign)
{
    return campaign->won && campaign->node == episode->leader && (campaign->term == episode->term);
}

static void campaign_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    char label[16];
    snprintf(label, sizeof label, campaign->prevote ? "pre %" PRIu64 : "term %" PRIu64,
             campaign->term);
    campaign_text(explain, at, lines_add(lines, label));
}

static void rest_line(const struct explain *explain, const uint32_t *told, uint32_t count,
                      struct lines *lines)
{
    struct answers answers = {{0}, 0};
    uint32_t failures[FAILURE_COUNT] = {0};
    uint64_t term = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[told[i]];
        answers_add(explain, told[i], &answers);
        failures[campaign->failure] += campaign->ended && !campaign->won;
        term = campaign->prevote ? term : max_u64(term, campaign->term);
    }
    struct text *text = lines_add(lines, "..");
    text_add(text, "%s more %s%s followed", short_count(count).text, term ? "campaign" : "pre-vote",
             count == 1 ? "" : "s");
    if (term)
        text_add_translated(text, explain->page.scenario, ", up to term %" PRIu64, term);
    text_add(text, ".");
    for (uint32_t i = 0; i < FAILURE_COUNT; i++)
        if (failures[i])
            text_add(
                text, " %s failed because %s.",
                failures[i] < count
                    ? short_counted(failures[i], term ? "campaign" : "pre-vote").text
                : count > 1 ? "They all"
                            : "It",
                translate_raft_terms(explain->page.scenario, failure_words((enum failure)i)).text);
    answers_text(explain, &answers, text);
}

/* Which of an episode's campaigns are told one by one: the first few, and those that led to the
 * new leader. */
static bool is_told(const struct explain *explain, const struct episode *episode, uint32_t nth,
                    uint32_t at)
{
    return episode->campaigns <= TOLD_ALL || nth < TOLD_FIRST ||
           is_winner(episode, &explain->page.campaigns[at]);
}

static void campaign_lines(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t *rest = allocate(episode->campaign_count + 1, sizeof *rest), count = 0, nth = 0;
    for (uint32_t i = 0; i < episode->campaign_count; i++) {
        uint32_t which = episode->campaign_first + i;
        if (explain->page.campaigns[which].episode != at)
            continue;
        if (!is_told(explain, episode, nth++, which)) {
            rest[count++] = which;
            continue;
        }
        if (count)
            rest_line(explain, rest, count, lines);
        count = 0;
        campaign_line(explain, which, lines);
    }
    if (count)
        rest_line(explain, rest, count, lines);
    free(rest);
    struct text split = {0};
    if (split_vote_text(explain, at, &split))
        text_add(lines_add(lines, "split"), "%s", text_of(&split));
    text_close(&split);
}

static void campaign_row(const struct explain *explain, uint32_t at)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct raft_set votes = votes_of(explain, at);
    struct doc *doc = explain->page.doc;
    doc_row(doc, short_at(campaign->at_ns).text);
    doc_cell(doc, page_node(&explain->page, campaign->node).text);
    text_add_translated(doc_cell(doc, ""), explain->page.scenario,
                        campaign->prevote ? "pre-vote" : "term %" PRIu64, campaign->term);
    text_add(doc_cell(doc, ""), "%u of %u", raft_set_count(&votes), campaign->voters);
    if (campaign->won)
        text_add(doc_cell(doc, ""), "won after %s",
                 short_span(campaign->ended_ns - campaign->at_ns).text);
    else
        doc_cell(doc, translate_raft_terms(explain->page.scenario,
                                           campaign->ended ? campaign_failure_words(explain, at)
                                                           : "still in progress")
                          .text);
}

/* A long list is cut to the first campaign, the first real votes and the winning campaign. */
void campaign_table(const struct explain *explain, uint32_t at)
{
    enum { ROWS = 4 };
    static const struct doc_column columns[] = {{"CAMPAIGNS", .at = 2, .heading = true},
                                                {"node", .at = 13},
                                                {"round", .at = 22},
                                                {"votes", .at = 33},
                                                {"result", .at = 42, .breaks = true},
                                                {0}};
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t rows = 0, omitted = 0;
    for (uint32_t i = episode->campaign_first;
         i < episode->campaign_first + episode->campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->episode != at)
            continue;
        if (rows && episode->campaigns > ROWS + 1 &&
            (campaign->prevote || (rows >= ROWS && !is_winner(episode, campaign)))) {
            omitted++;
            continue;
        }
        if (!rows++) {
            doc_print(explain->page.doc, "\n");
            doc_table(explain->page.doc, columns);
        }
        campaign_row(explain, i);
    }
    if (omitted)
        text_add(doc_paragraph(explain->page.doc, "", 2), "The table omits %s.",
                 format_count_of_others(omitted, "round").text);
}

/* Which votes each candidate missed. */
static void missing_lines(const struct explain *explain, uint32_t first, uint32_t count,
                          struct lines *lines)
{
    enum { TOLD_NODES = 9 };
    uint32_t told = 0;
    for (uint32_t id = 1; id <= explain->page.scenario->node_count && told < TOLD_NODES; id++) {
        struct answers answers = {{0}, 0};
        uint32_t campaigns = 0, most = 0, size = 0;
        for (uint32_t i = first; i < first + count; i++) {
            const struct campaign *campaign = &explain->page.campaigns[i];
            if (campaign->node != id || campaign->won)
                continue;
            struct raft_set voters = votes_of(explain, i);
            uint32_t votes = raft_set_count(&voters);
            most = votes > most ? votes : most;
            size = campaign->voters;
            campaigns++;
            answers_add(explain, i, &answers);
        }
        if (!campaigns)
            continue;
        struct text *text = lines_add(lines, told++ ? "" : "missing");
        text_add(text, "%s campaigned %s without success", name_of(explain, id),
                 short_times(campaigns).text);
        if (most <= size / 2)
            text_add(text, " and never got more than %u of %u votes", most, size);
        text_add(text, ".");
        answers_text(explain, &answers, text);
    }
}

/* ---- what ended it ---- */

static void elected_text(const struct explain *explain, const struct episode *episode,
                         struct text *text)
{
    uint64_t committed_ns = first_commit_ns(explain, episode);
    text_add_translated(text, explain->page.scenario, "%s was elected in term %" PRIu64 " at %s",
                        name_of(explain, episode->leader), episode->term,
                        short_at(episode->elected_ns).text);
    if (committed_ns)
        text_add(text, ", and committed its first entry at %s", short_at(committed_ns).text);
    text_add(text, ".");
    if (committed_ns != episode->end_ns)
        text_add(text, " The outage ended at %s.", short_at(episode->end_ns).text);
}

void ended_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    struct text *text = lines_add(lines, "ended");
    const struct run *run = explain->run;
    if (episode->outcome == OUTCOME_OPEN)
        text_add(text, "The run ended at %s without a working leader.",
                 short_at(run->simulated_ns).text);
    else if (episode->outcome == OUTCOME_RESUMED)
        text_add(text, "%s resumed as leader at %s, without an election.",
                 name_of(explain, episode->leader), short_at(episode->end_ns).text);
    else
        elected_text(explain, episode, text);
}

/* Of the time from the first candidacy to the election. Each term lasts until the next begins. */
static uint64_t time_in_failed_terms(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct term_begun *terms;
    uint32_t count = measures_terms(explain->run->measures, &terms);
    uint64_t sum_ns = 0;
    for (uint32_t i = 0; i + 1 < count; i++) {
        uint64_t from_ns = max_u64(terms[i].at_ns, episode->prevote_ns);
        uint64_t to_ns = min_u64(terms[i + 1].at_ns, episode->elected_ns);
        if (term_failed(&terms[i]) && terms[i].term < episode->term && to_ns > from_ns)
            sum_ns += to_ns - from_ns;
    }
    return sum_ns;
}

static void time_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (episode->outcome != OUTCOME_ELECTED)
        return;
    struct text *text = lines_add(lines, "time");
    /* With a time without a quorum among them, the phases are sums and have no instants. */
    bool parted = episode->quorum_ns > episode->begin_ns;
    uint64_t failed_ns = parted ? 0 : time_in_failed_terms(explain, at);
    uint32_t first = first_told(explain, at);
    bool vain = first != NO_CAMPAIGN && episode->detect_ns > explain->page.campaigns[first].at_ns;
    text_add(text, "Total %s = ", short_span(episode->end_ns - episode->begin_ns).text);
    if (parted)
        text_add(text, "%s without a quorum + ",
                 short_span(episode->quorum_ns - episode->begin_ns).text);
    text_add(text, "%s until the first campaign%s",
             short_span(episode->detect_ns - episode->quorum_ns).text,
             vain && episode->detect_ns > episode->begin_ns ? " that could reach a quorum" : "");
    if (episode->prevote_ns > episode->detect_ns)
        text_add(text, " + %s for pre-votes",
                 short_span(episode->prevote_ns - episode->detect_ns).text);
    text_add(text, " + %s for voting", short_span(episode->elected_ns - episode->prevote_ns).text);
    if (failed_ns)
        text_add_translated(text, explain->page.scenario, " (including %s in failed terms)",
                            short_span(failed_ns).text);
    text_add(text, " + %s until %s.", short_span(episode->end_ns - episode->elected_ns).text,
             first_commit_ns(explain, episode) == episode->end_ns ? "the first commit"
                                                                  : "the leader was working");
}

void episode_lines(const struct explain *explain, uint32_t at, struct lines *lines)
{
    lost_line(explain, at, lines);
    faults_line(explain, at, lines);
    add_old_leader_delay_lines(explain, at, lines);
    earlier_line(explain, at, lines);
    noticed_line(explain, at, lines);
    campaign_lines(explain, at, lines);
    if (explain->page.episodes[at].outcome == OUTCOME_OPEN)
        missing_lines(explain, explain->page.episodes[at].campaign_first,
                      explain->page.episodes[at].campaign_count, lines);
    add_new_leader_delay_lines(explain, at, lines);
    ended_line(explain, at, lines);
    time_line(explain, at, lines);
}

/* ---- campaigns that no episode explains ---- */

void idle_campaign_lines(const struct explain *explain, struct lines *lines)
{
    for (uint32_t id = 1; id <= explain->page.scenario->node_count; id++) {
        struct answers answers = {{0}, 0};
        uint64_t from_ns = 0, to_ns = 0, first_term = 0,
                 last_term = 0; /* pre-votes begin no term */
        const struct message_wait *wait = NULL;
        uint32_t count = 0;
        for (uint32_t i = 0; i < explain->page.campaign_count; i++) {
            const struct campaign *campaign = &explain->page.campaigns[i];
            if (campaign->node != id || campaign->episode != UINT32_MAX || campaign->won)
                continue;
            wait = wait ? wait : delay_causing_campaign(explain, i);
            from_ns = count++ ? from_ns : campaign->at_ns;
            to_ns = campaign->at_ns;
            last_term = campaign->prevote ? last_term : campaign->term;
            first_term = first_term ? first_term : last_term;
            answers_add(explain, i, &answers);
        }
        if (!count)
            continue;
        struct text *text = lines_add(lines, name_of(explain, id));
        text_add(text, "%s %s %s without success", name_of(explain, id),
                 last_term ? "campaigned" : "asked for pre-votes", short_times(count).text);
        if (count == 1)
            text_add(text, ", at %s", short_at(from_ns).text);
        else
            text_add(text, ", from %s to %s", short_at(from_ns).text, short_at(to_ns).text);
        if (first_term < last_term)
            text_add_translated(text, explain->page.scenario, ", in terms %" PRIu64 " to %" PRIu64,
                                first_term, last_term);
        else if (last_term)
            text_add_translated(text, explain->page.scenario, ", in term %" PRIu64, last_term);
        text_add(text, ".");
        answers_text(explain, &answers, text);
        delayed_message_text(explain, wait, text);
    }
}
