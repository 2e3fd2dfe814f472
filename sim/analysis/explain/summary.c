/* The run in a few sentences: how long the cluster had no leader, and what took that long. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/explain/campaign.h"
#include "sim/analysis/explain/cause.h"
#include "sim/analysis/explain/connections.h"
#include "sim/analysis/explain/consumers.h"
#include "sim/analysis/explain/harms.h"
#include "sim/analysis/explain/partitions.h"
#include "sim/analysis/explain/snapshots.h"
#include "sim/analysis/explain/summary.h"
#include "sim/observe/measure/silent_node.h"
#include "sim/observe/run/account.h"
#include "sim/scenario/epochs.h"
#include "sim/show/run_judgement.h"

uint32_t worst_outage_index(const struct explain *explain)
{
    const struct run *run = explain->run;
    const struct episode *episodes = explain->page.episodes;
    uint32_t last = explain->page.episode_count - 1;
    /* A scenario that expects no-leader gets no extra time, so its last outage may be a brief one.
     */
    bool stays_leaderless =
        harms_have(run->account.harms, HARM_no_leader) && run_extra_time_ns(run);
    if (last == 0 || (stays_leaderless && current_quorum_loss(explain)))
        return last;
    bool with_start = harms_have(run->account.harms, HARM_long_outage) &&
                      !run->account.signs[HARM_long_outage].subject;
    uint32_t best = with_start ? 0 : 1;
    for (uint32_t i = 1; i <= last; i++)
        if (outage_duration_ns(run, &episodes[i]) > outage_duration_ns(run, &episodes[best]))
            best = i;
    return best;
}

static uint64_t without_ns(const struct explain *explain)
{
    uint64_t sum_ns = 0;
    for (uint32_t i = 1; i < explain->page.episode_count; i++)
        sum_ns += outage_duration_ns(explain->run, &explain->page.episodes[i]);
    return sum_ns;
}

bool has_controller(const struct run *run)
{
    return measures_of_topics(run->measures) && run->scenario->elector->controller;
}

/* How long clients were harmed by the loss of Raft leaders. That of a controller harms none by
 * itself: partitions keep their leaders. */
static uint64_t raft_harm_ns(const struct explain *explain)
{
    return has_controller(explain->run) ? 0 : without_ns(explain);
}

bool partitions_are_worst(const struct explain *explain)
{
    enum harm_id gravest = harms_first_in_table(explain->run->account.harms);
    if (gravest == HARM_partitions_down)
        return true;
    return gravest != HARM_safety && gravest != HARM_no_leader &&
           explain->page.episodes[0].outcome != OUTCOME_OPEN &&
           (records_lost_summary(explain, NULL) ||
            partition_headline(explain, raft_harm_ns(explain), NULL));
}

bool catch_up_is_worst(const struct explain *explain)
{
    const struct run *run = explain->run;
    const struct catch_up *one = worst_failing_catch_up(run);
    for (uint32_t i = 0; one && i < explain->page.episode_count; i++)
        if (explain->page.episodes[i].outcome == OUTCOME_OPEN ||
            snapshot_blocking_heartbeats(explain, i))
            return false;
    return one && !run->cluster->stream->judge.broken && !partitions_are_worst(explain) &&
           one->end_ns - one->begin_ns > without_ns(explain);
}

/* Appends what stood out in a run without a harm, and returns the quantity that measures it. */
static enum gauge harmless_headline(const struct explain *explain, struct text *text)
{
    const struct run *run = explain->run;
    uint32_t count = explain->page.episode_count - 1;
    bool open = explain->page.episodes[count].outcome == OUTCOME_OPEN;
    const struct service_wait *wait = longest_unexplained_wait(run);
    if (open && !count) {
        text_add(text, "the run ended before there was a working %s",
                 has_controller(run) ? "controller" : "leader");
        return GAUGE_NOTHING;
    }
    if (wait && wait->to_ns - wait->from_ns > without_ns(explain) &&
        !partition_headline(explain, wait->to_ns - wait->from_ns, NULL)) {
        long_wait_headline(explain, wait, text);
        return GAUGE_WAIT;
    }
    if (catch_up_is_worst(explain)) {
        text_add(text, "%s", catch_up_text(run->cluster, worst_failing_catch_up(run)));
        return GAUGE_CATCH_UP;
    }
    if (partition_headline(explain, raft_harm_ns(explain), text))
        return GAUGE_WAIT;
    if (count) {
        text_add(text, "%s%s without a %s%s", open ? "at least " : "",
                 short_span(without_ns(explain)).text,
                 has_controller(explain->run) ? "controller" : "leader",
                 count > 1 ? " in total" : "");
        return GAUGE_LEADERLESS;
    }
    if (slow_replica(explain)) {
        text_add(text, "records waited for %s", name_of(explain, slow_replica(explain)));
        return GAUGE_WAIT;
    }
    text_add(text, "no leader was lost");
    const struct term_begun *terms;
    uint32_t at_startup = explain->page.episodes[0].terms;
    if (measures_terms(run->measures, &terms) > at_startup)
        return GAUGE_TERMS;
    return at_startup > 1 ? GAUGE_LEADERLESS : GAUGE_NOTHING;
}

enum gauge harmless_gauge(const struct explain *explain)
{
    struct explain silent = *explain;
    struct text unused = {0};
    silent.named = NULL; /* no fault counts as mentioned */
    enum gauge gauge = harmless_headline(&silent, &unused);
    text_close(&unused);
    return find_failed_latency_check(explain->run) == UINT32_MAX ? gauge : GAUGE_LATENCY;
}

void headline_text(const struct explain *explain, struct text *text)
{
    const struct run *run = explain->run;
    const struct judge *judge = &run->cluster->stream->judge;
    const char *gap = run->account.harms ? "; " : "";
    uint32_t latency = find_failed_latency_check(run);
    if (judge->broken) {
        text_add(text, "%s", broken_rule_text(run->scenario, judge->rule));
        text_add(text, " at %s", short_instant(judge->at_ns).text);
        return;
    }
    /* The wait is that harm, and its own words have the cause. */
    if (account_most_serious(&run->account) == HARM_client_outage &&
        longest_unexplained_wait(run) && run->account.signs[HARM_client_outage].count == 1 &&
        latency == UINT32_MAX) {
        long_wait_headline(explain, longest_unexplained_wait(run), text);
        return;
    }
    if (account_most_serious(&run->account) == HARM_not_survived && longest_unexplained_wait(run) &&
        !run->liveness_absent && latency == UINT32_MAX) {
        text_add(text, "the cluster %s; ", harm_at(HARM_not_survived)->predicate);
        long_wait_headline(explain, longest_unexplained_wait(run), text);
        return;
    }
    if (run->account.harms)
        text_add(text, "%s", account_harm_text(run, account_most_serious(&run->account)));
    if (run->liveness_absent)
        text_add(text, "%sliveness was violated", gap);
    else if (latency != UINT32_MAX)
        text_add(text, "%s%s was %s", gap, run->findings[latency].expectation->text,
                 run->findings[latency].got_text);
    else if (!run->account.harms && run->account.excused)
        text_add(text, "%s", account_harm_text(run, harms_first_in_table(run->account.excused)));
    else if (!run->account.harms)
        harmless_headline(explain, text);
    if (run->account.harms && longest_unexplained_wait(run) &&
        account_most_serious(&run->account) != HARM_client_outage) {
        text_add(text, "; ");
        long_wait_text(run, longest_unexplained_wait(run), text);
    }
}

/* ---- where the time went ---- */

/* Why the episode's terms failed, most often first. */
static void failures_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct term_begun *terms;
    uint32_t failures[FAILURE_COUNT] = {0}, failed = 0, most = 0;
    uint32_t refused[FAILURE_COUNT] = {0}, most_refused = 0;
    uint32_t count = measures_terms(explain->run->measures, &terms);
    for (uint32_t i = 0; i < count; i++) {
        if (terms[i].episode != at || !term_failed(&terms[i]))
            continue;
        failed++;
        failures[terms[i].failure]++;
    }
    for (uint32_t i = 0; !failed && i < explain->page.campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->episode == at && campaign->prevote && campaign->ended && !campaign->won)
            refused[campaign->failure]++;
    }
    for (uint32_t i = 1; i < FAILURE_COUNT; i++) {
        most = failures[i] > failures[most] ? i : most;
        most_refused = refused[i] > refused[most_refused] ? i : most_refused;
    }
    if (!failed && refused[most_refused] > 1)
        text_add(
            text, " %s pre-votes failed because %s.", short_count(refused[most_refused]).text,
            translate_raft_terms(explain->page.scenario, failure_words((enum failure)most_refused))
                .text);
    if (!failed)
        return;
    if (failed == 1)
        text_add(
            text, " One election failed because %s.",
            translate_raft_terms(explain->page.scenario, failure_words((enum failure)most)).text);
    else if (failed == failures[most])
        text_add(
            text, " %s elections failed, each time because %s.", short_count(failed).text,
            translate_raft_terms(explain->page.scenario, failure_words((enum failure)most)).text);
    else
        text_add(
            text, " %s elections failed, %s of them because %s.", short_count(failed).text,
            failures[most] == 1 ? "one" : short_count(failures[most]).text,
            translate_raft_terms(explain->page.scenario, failure_words((enum failure)most)).text);
}

/* The campaign that ended the detection: NO_CAMPAIGN if the phase is a sum of several times. */
static uint32_t detecting_campaign(const struct explain *explain, const struct episode *episode)
{
    for (uint32_t i = episode->campaign_first;
         i < episode->campaign_first + episode->campaign_count; i++)
        if (explain->page.campaigns[i].at_ns == episode->detect_ns)
            return i;
    return NO_CAMPAIGN;
}

/* A leader that was removed, or waits for its disk, may still send heartbeats: as long as they
 * arrive, no follower campaigns. */
static void detection_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint64_t detect_ns = episode->detect_ns - episode->quorum_ns;
    uint32_t campaign = detecting_campaign(explain, episode);
    text_add(text, " Failure detection took %s", short_span(detect_ns).text);
    if (campaign == NO_CAMPAIGN || is_forced(&explain->page.campaigns[campaign])) {
        text_add(text, ".");
        return;
    }
    const struct campaign_start *start = &explain->watch->starts[campaign];
    const char *timeout = timeout_name(start);
    uint32_t node = explain->page.campaigns[campaign].node;
    uint32_t factor = explain->cluster->nodes[node]->host.restart_factor;
    if (detect_ns <= start->high * start->unit_ns &&
        start->restart.at_ns <= episode->quorum_ns + detect_ns / 2)
        text_add(text, " because of the %s.", timeout);
    else if (start->heard == episode->lost && start->heard_ns > episode->quorum_ns + detect_ns / 4)
        text_add(text, " because %s from %s kept arriving until %s.",
                 leader_heartbeat_noun(explain), name_of(explain, episode->lost),
                 short_at(start->heard_ns).text);
    else if (factor > 1 && start->drawn > start->high &&
             !fault_find(explain->cluster,
                         (struct fault_query){.node = node, .effects = EFFECT(SETS_TIMEOUT)}))
        text_add(text, " because %s's first %s after its restart was %u times as long as usual.",
                 name_of(explain, node), timeout, factor);
    else if (timer_expired_on_schedule(explain, campaign))
        text_add(text, " because %s's %s did not start until %s.", name_of(explain, node), timeout,
                 short_at(start->restart.at_ns).text);
    else if (start->polled && start->blocked_to_ns <= start->restart.at_ns)
        text_add(text, " because followers check on the leader only once per election timeout.");
    else
        text_add(text, ".");
}

/* The part of an elected leader's episode that took most of it. */
static void phase_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    uint64_t all_ns = episode->end_ns - episode->begin_ns;
    uint64_t detect_ns = episode->detect_ns - episode->quorum_ns;
    uint64_t commit_ns = episode->end_ns - episode->elected_ns;
    if (episode->outcome != OUTCOME_ELECTED)
        return;
    if ((episode->quorum_ns - episode->begin_ns) * 2 > all_ns)
        text_add(text, " The cluster had no quorum for %s.",
                 short_span(episode->quorum_ns - episode->begin_ns).text);
    else if (detect_ns * 2 > all_ns)
        detection_text(explain, at, text);
    else if (commit_ns * 2 > all_ns)
        text_add(text, " The new leader needed %s to %s.", short_span(commit_ns).text,
                 first_commit_ns(explain, episode) == episode->end_ns ? "commit its first entry"
                                                                      : "start serving");
    else
        text_add(text, " The election ended %s after the first campaign began.",
                 short_span(episode->elected_ns - episode->detect_ns).text);
}

/* Is a missing quorum all that needs to be said of an episode? */
static bool quorum_explains(const struct explain *explain, uint32_t at)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (episode->outcome == OUTCOME_OPEN)
        return current_quorum_loss(explain) != NULL;
    return quorum_missing_ns(explain, at) * 2 >= episode->end_ns - episode->begin_ns;
}

static void episode_text(const struct explain *explain, uint32_t at, struct text *text)
{
    const struct episode *episode = &explain->page.episodes[at];
    if (at) {
        text_add(text, "at %s%s ", short_at(episode->begin_ns).text,
                 explain->page.episode_count > 2 ? ":" : "");
        cause_text(explain, at, text);
    }
    if (at && episode->outcome == OUTCOME_OPEN)
        text_add(text, ". The cluster never had a working %s again.",
                 has_controller(explain->run) ? "controller" : "leader");
    else if (episode->outcome == OUTCOME_RESUMED)
        text_add(text, ". %s resumed as leader %s later, without an election.",
                 name_of(explain, episode->leader),
                 short_span(outage_duration_ns(explain->run, episode)).text);
    else if (at)
        text_add(text, ". %s %s %s later.", name_of(explain, episode->leader),
                 episode->leader == episode->lost ? "became leader again" : "took over",
                 short_span(outage_duration_ns(explain->run, episode)).text);
    wiped_disks_text(explain, at, text);
    const struct no_quorum *missing = quorum_loss_explaining(explain, at);
    if (missing) {
        text_add(text, " ");
        quorum_text(explain, missing, at, text);
        if (quorum_explains(explain, at))
            return;
    } else if (episode->awaited) {
        outage_fault_text(explain, episode, text);
    }
    challenger_text(explain, at, text);
    blocked_heartbeats_text(explain, at, text);
    if (is_stalled_leader_still_heard(explain, at))
        text_add(text, " %s kept sending %s, so no follower campaigned.",
                 name_of(explain, episode->lost), leader_heartbeat_noun(explain));
    failed_transfer_text(explain, at, text);
    phase_text(explain, at, text);
    struct text split = {0};
    if (split_vote_text(explain, at, &split))
        text_add(text, " %s", text_of(&split));
    text_close(&split);
    connections_summary(explain, at, text);
    if (!node_was_silent(silent_node_find(explain->run->silence, explain->cluster)))
        failures_text(explain, at, text);
    host_bugs_text(explain, at ? episode->lost : 1, text);
}

/* Since when a leader of a term has led. */
static uint64_t led_from_ns(const struct explain *explain, uint32_t leader, uint64_t term)
{
    for (uint32_t i = explain->page.campaign_count; i-- > 0;) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        if (campaign->node == leader && campaign->term == term && campaign->won &&
            !campaign->prevote)
            return campaign->ended_ns;
    }
    return 0;
}

/* How a node came to answer a read that it should not have answered. */
static void read_text(const struct explain *explain, struct text *text)
{
    const struct cluster_state *cluster = explain->cluster;
    uint32_t node = raft_set_next(&cluster->stream->judge.nodes, 0),
             leader = cluster_leader(cluster);
    enum raft_read_way way = node ? cluster->nodes[node]->options.read : RAFT_READ_INDEX;
    const char *rule = cluster->stream->judge.rule;
    /* "read-never-lost" is about the records of a partition, which no Raft read returns. */
    if (strncmp(rule, "read", 4) != 0 || strcmp(rule, "read-never-lost") == 0 ||
        way == RAFT_READ_INDEX)
        return;
    if (way == RAFT_READ_LOCAL)
        text_add(text, "%s answered the read from its local state, without asking any other node. ",
                 name_of(explain, node));
    else if (leader && leader != node)
        text_add_translated(
            text, explain->page.scenario,
            "%s answered the read under its leader lease for term %" PRIu64
            ", although %s had led term %" PRIu64 " since %s. ",
            name_of(explain, node), cluster->nodes[node]->view->term, name_of(explain, leader),
            cluster->nodes[leader]->view->term,
            short_at(led_from_ns(explain, leader, cluster->nodes[leader]->view->term)).text);
}

/* Only a scenario with "continue_after" goes on. */
static void damage_text(const struct cluster_state *cluster, struct text *text)
{
    for (uint32_t i = 0; i < cluster->stream->damage_count; i++)
        text_add(text, "%s rule %s was broken at %s: %s.", i > 0 ? " The" : "Then the",
                 cluster->stream->damage[i].rule,
                 short_instant(cluster->stream->damage[i].at_ns).text,
                 cluster->stream->damage[i].sentence);
    if (cluster->stream->damage_count == 0)
        text_add(text, cluster->now_ns == cluster->stream->judge.at_ns
                           ? "The run stopped there."
                           : "The run continued, and no other rule was broken.");
}

static void broken_text(const struct explain *explain, struct text *text)
{
    struct forgotten forgotten;
    text_add(text, "%s. ", explain->cluster->stream->judge.sentence);
    read_text(explain, text);
    if (find_lost_durable_state(explain, &forgotten)) {
        lost_durable_state_text(explain, &forgotten, text);
        text_add(text, " ");
    }
    if (measures_of_topics(explain->run->measures))
        records_lost_summary(explain, text);
    damage_text(explain->cluster, text);
}

static void liveness_reason_text(const struct run *run, struct text *text)
{
    text_add(text,
             run->liveness_absent ? "Liveness was violated: %s. "
                                  : " Liveness was not checked at the end, because %s.",
             run_liveness_reason(run).text);
}

void summary_text(const struct explain *explain, struct text *text)
{
    const struct run *run = explain->run;
    uint32_t at = worst_outage_index(explain), count = explain->page.episode_count - 1;
    const struct episode *first = &explain->page.episodes[0];
    if (run->cluster->stream->judge.broken) {
        broken_text(explain, text);
        return;
    }
    consumers_summary(explain, text);
    worst_harm_summary(explain, text);
    const struct service_wait *wait = longest_unexplained_wait(run);
    if (wait)
        long_wait_summary(explain, wait, text);
    if (find_failed_latency_check(run) != UINT32_MAX) {
        latency_text(explain, find_failed_latency_check(run), text);
        text_add(text, " ");
    }
    if (run->liveness_absent)
        liveness_reason_text(run, text);
    bool topics = measures_of_topics(run->measures);
    bool office = has_controller(explain->run);
    uint32_t told = UINT32_MAX;
    records_lost_summary(explain, text);
    if (topics && first->outcome != OUTCOME_OPEN)
        told = partition_outage_summary(explain, raft_harm_ns(explain), text);
    bool skips_start = is_brief(explain) && told != UINT32_MAX && !count;
    if (told != UINT32_MAX && !skips_start)
        text_add(text, " ");
    const struct episode *worst = &explain->page.episodes[at];
    bool handed_over = worst->cause == CAUSE_TRANSFER && worst->outcome == OUTCOME_ELECTED &&
                       worst->leader != worst->lost;
    if (count && at == 0)
        text_add(text, "The election at startup took %s, which was the longest outage.",
                 short_span(outage_duration_ns(run, first)).text);
    else if (count == 1)
        text_add(text, "The %s %s once: ", office ? "controller" : "leader",
                 handed_over ? "changed" : "was lost");
    else if (count) {
        text_add(text, "The cluster lost its %s %s, for a total of %s%s in a run of %s. ",
                 office ? "controller" : "leader", short_times(count).text,
                 explain->page.episodes[count].outcome == OUTCOME_OPEN ? "at least " : "",
                 short_span(without_ns(explain)).text, short_span(run->simulated_ns).text);
        if (!is_brief(explain) || harms_have(run->account.harms, HARM_long_outage))
            text_add(text, "In addition, the election at startup took %s. ",
                     short_span(outage_duration_ns(run, first)).text);
        most_frequent_cause_text(explain, text);
        text_add(text, "The %s outage began ", worst->outcome == OUTCOME_OPEN ? "last" : "longest");
    } else if (first->outcome == OUTCOME_OPEN)
        text_add(text, "The cluster never had a working leader.");
    else if (!skips_start)
        text_add(
            text,
            office ? "%s became the controller %s after the start and was never replaced."
            : run->end == RUN_LIMIT
                ? "%s became leader %s after the start and stayed leader until the run was cut off."
                : "%s became leader %s after the start and stayed leader to the end.",
            name_of(explain, first->leader),
            short_span(outage_duration_ns(explain->run, first)).text);
    if (count || first->outcome == OUTCOME_OPEN) {
        episode_text(explain, at, text);
    } else if (!skips_start) {
        connections_summary(explain, 0, text);
        failures_text(explain, 0, text);
    }
    if (count && at == 0)
        text_add(text, " The cluster later lost its %s %s, for %s%s%s.",
                 office ? "controller" : "leader", short_times(count).text,
                 count > 1 ? "a total of " : "",
                 explain->page.episodes[count].outcome == OUTCOME_OPEN ? "at least " : "",
                 short_span(without_ns(explain)).text);
    if (!run->liveness_absent && !run->liveness_holds)
        liveness_reason_text(run, text);
    exited_brokers_summary(explain, text);
    partitions_summary(explain, told, text);
    catch_up_summary(explain, text);
    lesser_harms_summary(explain, text);
}

void stopped_early_text(const struct explain *explain, struct text *text)
{
    if (explain->run->end == RUN_LIMIT && explain->run->verdict == VERDICT_UNDECIDED)
        text_add(text, "This run is incomplete and undecided: %s.", explain->run->why);
}
