/* An outage in words: why the leader was lost, which node campaigned first, why the election took
 * so long, and what ended it; and campaigns outside of outages. */
#include <inttypes.h>
#include <stdlib.h>

#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/connections.h"
#include "sim/explain/end_state.h"
#include "sim/explain/sections.h"
#include "sim/show/grid.h"

enum { TOLD_FIRST = 2, TOLD_ALL = 6 };

/* ---- what was lost ---- */

static bool had_asked(const struct explain *explain, const struct campaign *campaign,
                      uint32_t voter, uint64_t by_ns)
{
    const struct watched_vote *ballot =
        ballot_in(explain->watch, (uint32_t)(campaign - explain->page.campaigns), voter);
    return ballot && ballot->arrived_ns <= by_ns;
}

static const char *rival_text(const struct explain *explain, const struct episode *episode,
                              const struct lost_leader *former)
{
    const struct campaign *first = first_campaign_of_term(explain, former->rival_term);
    const char *rival = name_of(explain, former->rival);
    const char *reason;
    if (first && had_asked(explain, first, former->rival, episode->noticed_ns))
        reason = translated(explain, "%s had asked %s for a vote in term %" PRIu64 " at %s, so %s",
                            name_of(explain, first->node), rival, former->rival_term,
                            str_at(first->at_ns), rival);
    else if (first && first->node == former->rival && first->at_ns <= episode->noticed_ns)
        reason = translated(explain, "%s had started term %" PRIu64 " at %s, so it", rival,
                            former->rival_term, str_at(first->at_ns));
    else
        reason =
            translated(explain, "%s was in term %" PRIu64 ", so it", rival, former->rival_term);
    return translated(explain, "%s no longer accepted the leader of term %" PRIu64 ".", reason,
                      former->led_term);
}

static const char *deposed_text(const struct explain *explain, const struct episode *episode,
                                const struct lost_leader *former)
{
    const struct campaign *first = first_campaign_of_term(explain, former->term);
    bool by_other = first && first->node != episode->lost && first->at_ns <= episode->noticed_ns;
    return translated(explain, "%s saw the higher term %" PRIu64 "%s and stepped down.",
                      name_of(explain, episode->lost), former->term,
                      IF(by_other, ", which %s had started,", name_of(explain, first->node)));
}

/* etcd's raft: a leader that was removed goes on leading, and takes no commands. */
static const char *removed_text(const struct explain *explain, const struct episode *episode)
{
    const struct host_options *host = &explain->cluster->nodes[episode->lost]->host;
    if (host->exits)
        return str("The removed leader keeps running for %s, and its %s stop the others from "
                   "campaigning. Transfer leadership before you remove a leader.",
                   str_duration(host->exit_ns), leader_heartbeat_noun(explain));
    return "Followers do not campaign while the removed leader sends them heartbeats, so stop its "
           "process.";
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

static const char *lost_leader_text(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct lost_leader *former = &explain->watch->lost_leaders[at];
    if (!former->runs || episode->cause == CAUSE_CRASH ||
        (former->transferee && former->role != RAFT_LEADER))
        return "";
    if (episode->cause == CAUSE_REMOVAL && former->role == RAFT_LEADER) {
        uint64_t timeout_ns = explain->cluster->shortest_timeout_ns;
        /* If it was still heard, it did not step down or exit. */
        return former->heard_ns > episode->noticed_ns + timeout_ns / 4
                   ? removed_text(explain, episode)
                   : "";
    }
    const struct raft_options *options = &explain->page.scenario->nodes[episode->lost].options;
    uint64_t quorum_ns = options->quorum_timeout * timer_unit_ns(options);
    const char *clock = clock_was_changed(explain, episode, quorum_ns) ? " by its own clock" : "";
    const char *lost = name_of(explain, episode->lost);
    if (*stalled_leader_heard_text(explain, at))
        return stalled_leader_heard_text(explain, at);
    if (former->quit && scenario_is_kraft(explain->page.scenario))
        return str(
            "%s had not received fetches from a majority for %s%s, so it resigned (check quorum).",
            lost, str_duration(quorum_ns), clock);
    if (former->quit)
        return str("%s had not heard from a quorum for %s%s, so it stepped down (check-quorum).",
                   lost, quorum_ns ? str_duration(quorum_ns) : "an election timeout", clock);
    if (former->term > former->led_term)
        return deposed_text(explain, episode, former);
    if (former->rival)
        return rival_text(explain, episode, former);
    if (!former->quorum && former->role == RAFT_LEADER)
        return str("%s still acted as leader, but could not exchange messages with a quorum.",
                   lost);
    return "";
}

static uint64_t served_from(const struct explain *explain, uint32_t episode)
{
    return episode ? explain->page.episodes[episode - 1].end_ns : 0;
}

static void lost_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    const struct no_quorum *missing = quorum_loss_explaining(explain, at);
    if (!at) {
        lines_add(lines, "at first", "The cluster started without a leader.");
    } else {
        const char *since = str("%s had been the leader since %s.", name_of(explain, episode->lost),
                                str_at(explain->watch->lost_leaders[at].led_ns));
        const char *cause = cause_with_fault_text(explain, at);
        lines_add(lines, "lost",
                  SENTENCES(since, cause, missing ? "" : lost_leader_text(explain, at),
                            failed_transfer_text(explain, at)));
    }
    if (missing)
        lines_add(lines, "quorum", quorum_text(explain, missing, at));
}

/* ---- what else the scenario did ---- */

/* Lists the outage's own fault, unless lost_line cites it. Then lists the other faults during the
 * outage, and those that ended so shortly before that timers and connections had not recovered. */
static void faults_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    enum { TOLD = 4 };
    const struct cluster_state *cluster = explain->cluster;
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t count = 0;
    struct strs said = {0};
    const struct deed *own = fault_causing_outage(explain, episode);
    uint64_t lingers_ns =
        longest_timeout_ns(cluster->scenario) + cluster->scenario->connections.recovery_ns;
    uint64_t from_ns = episode->begin_ns;
    if (episode->cause == CAUSE_UNPLANNED)
        from_ns -= min_u64(from_ns, lingers_ns);
    /* A fault that ended as the episode began may have caused it. */
    const struct fault_query query = {.during = timespan_since(from_ns - (from_ns > 0))};
    if (own && !is_fault_evident(explain, episode, own)) {
        strs_add(&said, fault_with_times_text(explain, own, &(struct fault_query){0}));
        count++;
    }
    for (const struct deed *deed = NULL; (deed = fault_next(cluster, &query, deed));) {
        bool overlaps = deed->began_ns < episode->end_ns &&
                        (deed_is_lasting(deed) || deed->began_ns >= episode->begin_ns);
        if (!overlaps || deed == own || deed->item + 1 == episode->item || count++ >= TOLD)
            continue;
        strs_add(&said, fault_with_times_text(explain, deed, &query));
    }
    if (count)
        lines_add(lines, "faults",
                  str("This happened around the time of %s%s.", strs_join(said, " and "),
                      IF(count > TOLD, ", and %s", format_count_of_others(count - TOLD, "fault"))));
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
    const char *attempts = str(
        "While the leader was still working, %s had campaigned %s without success, %sat %s%s.",
        name_of(explain, node), str_times(count), count > 1 ? "starting " : "",
        str_at(campaign->at_ns),
        !campaign->prevote && count > 1 ? translated(explain, ", each time in a higher term") : "");
    lines_add(lines, "before", SENTENCES(attempts, answers_text(explain, &answers)));
}

/* ---- the first campaign ---- */

static void noticed_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t first = first_told(explain, at);
    if (first == NO_CAMPAIGN) {
        lines_add(lines, "noticed", "No node campaigned.");
        return;
    }
    const struct campaign *campaign = &explain->page.campaigns[first];
    bool deposed = trigger_of(explain, at) != NO_CAMPAIGN;
    bool before = at && campaign->at_ns <= episode->begin_ns;
    struct strs sentences = {0};
    strs_add(&sentences, timeout_text(explain, first));
    if (at && !before)
        strs_add(&sentences, str("The campaign began %s after the leader was lost.",
                                 str_span(campaign->at_ns - episode->begin_ns)));
    strs_add(&sentences,
             delayed_message_text(
                 explain, ignore_delay_if_partitioned(
                              explain, delay_causing_campaign(explain, first), episode->end_ns)));
    if (deposed)
        strs_add(&sentences, translated(explain,
                                        "%s %sstarted a new term, and any node that sees a higher "
                                        "term stops following its leader.",
                                        name_of(explain, campaign->node),
                                        campaign->prevote ? "won the pre-vote and " : ""));
    else if (before && episode->cause != CAUSE_TRANSFER)
        strs_add(&sentences, "That campaign was under way when the leader was lost.");
    lines_add(lines, deposed ? "trigger" : "noticed", strs_join(sentences, " "));
}

/* ---- the campaigns ---- */

static bool is_winner(const struct episode *episode, const struct campaign *campaign)
{
    return campaign->won && campaign->node == episode->leader && (campaign->term == episode->term);
}

static void campaign_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    lines_add(lines, str("%s %" PRIu64, campaign->prevote ? "pre" : "term", campaign->term),
              campaign_text(explain, at))
        ->names_term = true;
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
    const char *noun = term ? "campaign" : "pre-vote", *all = count > 1 ? "They all" : "It";
    struct strs sentences = {0};
    strs_add(&sentences, str("%s followed%s.", str_counted(count, str("more %s", noun)),
                             term ? translated(explain, ", up to term %" PRIu64, term) : ""));
    for (uint32_t i = 0; i < FAILURE_COUNT; i++)
        strs_add(&sentences, IF(failures[i], "%s failed because %s.",
                                failures[i] < count ? str_counted(failures[i], noun) : all,
                                translated_phrase(explain, failure_words((enum failure)i))));
    lines_add(lines, "..", SENTENCES(strs_join(sentences, " "), answers_text(explain, &answers)));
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
    const char *split = split_vote_text(explain, at);
    if (*split)
        lines_add(lines, "split", split);
}

static void campaign_row(const struct explain *explain, uint32_t at, struct grid *grid)
{
    const struct campaign *campaign = &explain->page.campaigns[at];
    const struct raft_set votes = votes_of(explain, at);
    const char *result =
        campaign->won      ? str("won after %s", str_span(campaign->ended_ns - campaign->at_ns))
        : !campaign->ended ? "still in progress"
        : run_shows_library_bug(explain->run) /* the reason is inferred from Raft's rules */
            ? "failed"
            : translated_phrase(explain, campaign_failure_words(explain, at));
    GRID_ROW(grid, str_at(campaign->at_ns), name_of(explain, campaign->node),
             campaign->prevote ? "pre-vote" : translated(explain, "term %" PRIu64, campaign->term),
             str("%u of %u", raft_set_count(&votes), campaign->voters), result);
}

/* A long list is cut to the first campaign, the first real votes and the winning campaign. */
void campaign_table(const struct explain *explain, uint32_t at)
{
    enum { ROWS = 4 };
    struct grid grid = {.indent = 2,
                        .headed = true,
                        .columns = {{.title = "CAMPAIGNS"},
                                    {.title = "node"},
                                    {.title = "round"},
                                    {.title = "votes"},
                                    {.title = "result"}}};
    const struct episode *episode = &explain->page.episodes[at];
    uint32_t omitted = 0;
    if (*stalled_leader_heard_text(explain, at))
        return;
    for (uint32_t i = episode->campaign_first;
         i < episode->campaign_first + episode->campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->episode != at)
            continue;
        if (grid.count && episode->campaigns > ROWS + 1 &&
            (campaign->prevote || (grid.count >= ROWS && !is_winner(episode, campaign)))) {
            omitted++;
            continue;
        }
        campaign_row(explain, i, &grid);
    }
    doc_grid(explain->page.doc, &grid);
    DOC_SAY(explain->page.doc,
            IF(omitted, "The table omits %s.", format_count_of_others(omitted, "round")),
            .indent = 2);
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
        const char *attempts =
            str("%s campaigned %s without success%s.", name_of(explain, id), str_times(campaigns),
                IF(most <= size / 2, " and never got more than %u of %u votes", most, size));
        lines_add(lines, told++ ? "" : "missing",
                  SENTENCES(attempts, answers_text(explain, &answers)));
    }
}

/* ---- what ended it ---- */

static const char *outage_end_text(const struct explain *explain, const struct episode *episode)
{
    if (episode->outcome == OUTCOME_OPEN)
        return str("The run ended at %s without a working leader.",
                   str_at(explain->run->simulated_ns));
    if (episode->outcome == OUTCOME_RESUMED)
        return str("%s resumed as leader at %s, without an election.",
                   name_of(explain, episode->leader), str_at(episode->end_ns));
    uint64_t committed_ns = first_commit_ns(explain, episode);
    return SENTENCES(
        translated(explain, "%s was elected in term %" PRIu64 " at %s%s.",
                   name_of(explain, episode->leader), episode->term, str_at(episode->elected_ns),
                   IF(committed_ns, ", and committed its first entry at %s", str_at(committed_ns))),
        IF(committed_ns != episode->end_ns, "The outage ended at %s.", str_at(episode->end_ns)));
}

void ended_line(const struct explain *explain, uint32_t at, struct lines *lines)
{
    lines_add(lines, "ended", outage_end_text(explain, &explain->page.episodes[at]));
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
    /* With a time without a quorum among them, the phases are sums and have no instants. */
    bool parted = episode->quorum_ns > episode->begin_ns;
    uint64_t failed_ns = parted ? 0 : time_in_failed_terms(explain, at);
    uint32_t first = first_told(explain, at);
    bool vain = first != NO_CAMPAIGN && episode->detect_ns > explain->page.campaigns[first].at_ns;
    const char *phases = JOIN(
        " + ", IF(parted, "%s without a quorum", str_span(episode->quorum_ns - episode->begin_ns)),
        str("%s until the first campaign%s", str_span(episode->detect_ns - episode->quorum_ns),
            vain && episode->detect_ns > episode->begin_ns ? " that could reach a quorum" : ""),
        IF(episode->prevote_ns > episode->detect_ns, "%s for pre-votes",
           str_span(episode->prevote_ns - episode->detect_ns)),
        str("%s for voting%s", str_span(episode->elected_ns - episode->prevote_ns),
            failed_ns ? translated(explain, " (including %s in failed terms)", str_span(failed_ns))
                      : ""),
        str("%s until %s", str_span(episode->end_ns - episode->elected_ns),
            first_commit_ns(explain, episode) == episode->end_ns ? "the first commit"
                                                                 : "the leader was working"));
    lines_add(lines, "time",
              str("Total %s = %s.", str_span(episode->end_ns - episode->begin_ns), phases));
}

struct lines episode_lines(const struct explain *explain, uint32_t at)
{
    struct lines lines = {0};
    lost_line(explain, at, &lines);
    faults_line(explain, at, &lines);
    add_old_leader_delay_lines(explain, at, &lines);
    earlier_line(explain, at, &lines);
    noticed_line(explain, at, &lines);
    campaign_lines(explain, at, &lines);
    if (explain->page.episodes[at].outcome == OUTCOME_OPEN)
        missing_lines(explain, explain->page.episodes[at].campaign_first,
                      explain->page.episodes[at].campaign_count, &lines);
    add_new_leader_delay_lines(explain, at, &lines);
    if (*lock_sleep_text(explain, at))
        lines_add(&lines, "lock", lock_sleep_text(explain, at));
    ended_line(explain, at, &lines);
    time_line(explain, at, &lines);
    return lines;
}

/* ---- campaigns that no episode explains ---- */

struct lines idle_campaign_lines(const struct explain *explain)
{
    struct lines lines = {0};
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
        const char *when = count == 1 ? str("at %s", str_at(from_ns))
                                      : str("from %s to %s", str_at(from_ns), str_at(to_ns));
        const char *terms =
            first_term < last_term
                ? translated(explain, ", in terms %" PRIu64 " to %" PRIu64, first_term, last_term)
            : last_term ? translated(explain, ", in term %" PRIu64, last_term)
                        : "";
        const char *attempts =
            str("%s %s %s without success, %s%s.", name_of(explain, id),
                last_term ? "campaigned" : "asked for pre-votes", str_times(count), when, terms);
        lines_add(&lines, name_of(explain, id),
                  SENTENCES(attempts, answers_text(explain, &answers),
                            delayed_message_text(explain, wait)));
    }
    return lines;
}
