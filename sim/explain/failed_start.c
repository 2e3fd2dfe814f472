/* Says why a cluster never started, for the reasons that `test` gives. */
#include "sim/cluster/world/world.h"
#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/end_state.h"
#include "sim/explain/explain.h"
#include "sim/observe/measure/outage.h"
#include "sim/observe/measure/silent_node.h"

bool run_has_started(const struct run *run)
{
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_LEADERS, &one);)
        if (one.cold_start && one.ending == ENDED_NEVER)
            return false;
    return true;
}

/* Names the nodes whose first start outlasted the run. */
static const char *unfinished_starts_text(const struct explain *explain)
{
    struct raft_set starting = {0};
    for (uint32_t id = 1; id <= explain->cluster->node_count; id++)
        if (world_of(explain->cluster)->nodes[id].starting &&
            !explain->cluster->nodes[id]->incarnation)
            raft_set_add(&starting, id);
    return IF(raft_set_count(&starting),
              "The run ended after %s, with %s still starting (cluster.startup).",
              str_span(explain->run->simulated_ns), names_text(explain, &starting));
}

static const char *exited_brokers_text(const struct explain *explain)
{
    const struct record_list *processes = &explain->watch->events.processes;
    struct raft_set exited = {0};
    uint64_t first_ns = NS_MAX;
    for (size_t i = 0; i < processes->count; i++) {
        const struct record *one = &processes->items[i];
        if (one->kind != RECORD_CRASHED || one->detail != CRASH_UNREGISTERED)
            continue;
        raft_set_add(&exited, one->node);
        first_ns = min_u64(first_ns, one->at_ns);
    }
    if (first_ns == NS_MAX)
        return "";
    const struct scenario *scenario = explain->page.scenario;
    const char *sequel = scenario->restarts_exited
                             ? str("Such a broker is started again after %s.",
                                   str_duration(scenario->restart_after_ns))
                             : "Such a broker stays down until it is started again.";
    return str("%s could not register with a controller within %s "
               "(initial.broker.registration.timeout.ms) "
               "and exited%s at %s. %s",
               names_text(explain, &exited),
               str_duration(broker_registration_ns(&scenario->elector_options)),
               raft_set_count(&exited) > 1 ? ", the first" : "", str_at(first_ns), sequel);
}

/* Counts the failed elections, or else the failed pre-votes, and gives the most common reason. */
static const char *failures_text(const struct explain *explain)
{
    const struct term_begun *terms;
    uint32_t failures[FAILURE_COUNT] = {0}, failed = 0, most = 0;
    uint32_t count = measures_terms(explain->run->measures, &terms);
    for (uint32_t i = 0; i < count; i++) {
        failed += term_failed(&terms[i]);
        failures[terms[i].failure] += term_failed(&terms[i]);
    }
    for (uint32_t i = 0; !failed && i < explain->page.campaign_count; i++) {
        const struct campaign *campaign = &explain->page.campaigns[i];
        failures[campaign->failure] += campaign->ended && !campaign->won && campaign->reached;
    }
    for (uint32_t i = 1; i < FAILURE_COUNT; i++)
        most = failures[i] > failures[most] ? i : most;
    const char *why = translated_phrase(explain, failure_words((enum failure)most));
    if (!failed)
        return IF(failures[most] > 1, "%s pre-votes failed because %s.", str_count(failures[most]),
                  why);
    if (failed == 1)
        return str("One election failed because %s.", why);
    return str("%s elections failed, %s of them because %s.", str_count(failed),
               failed == failures[most] ? "all" : str_count(failures[most]), why);
}

static const char *no_election_text(const struct explain *explain)
{
    if (current_quorum_loss(explain))
        return quorum_text(explain, current_quorum_loss(explain));
    /* The reasons are inferred from Raft's rules, which a faulty library does not follow. */
    bool is_faulty = node_was_silent(silent_node_find(explain->run->silence, explain->cluster)) ||
                     run_shows_library_bug(explain->run);
    return SENTENCES(is_faulty ? "" : failures_text(explain), host_bugs_text(explain));
}

static const char *failed_start_text(const struct explain *explain)
{
    const char *absent = SENTENCES(unfinished_starts_text(explain), exited_brokers_text(explain));
    const char *length = str_span(explain->run->simulated_ns);
    if (explain->page.episodes[0].outcome != OUTCOME_OPEN) {
        const struct run_part outage = longest_outage_part(
            explain->run->measures, OUTAGES_OF(PARTITION), NULL, (struct interval){0, NS_MAX});
        return *absent ? absent
                       : str("%s had no leader for %s.",
                             partition_name_of(explain, outage.partition - 1),
                             str_span(interval_length_ns(outage.time)));
    }
    /* Absent nodes explain a missing quorum, but elections may have failed for another reason. */
    if (*absent)
        return SENTENCES(absent, explain->page.campaign_count
                                     ? failures_text(explain)
                                     : "No voter ran for long enough to begin an election.");
    return SENTENCES(str("It had no working %s in %s.", leader_noun(explain), length),
                     no_election_text(explain));
}

const char *explain_failed_start(const struct scenario *scenario, uint64_t seed)
{
    struct run *run = run_new();
    struct watch *watch = watch_begin(run, scenario, seed, NULL);
    watch_go(watch, NS_MAX);
    const struct report report = {.run = run};
    struct explain explain = explain_of(&report, watch, &(struct explain_options){0});
    reload_outages_and_campaigns(&explain);
    const char *reason = run_has_started(run) ? NULL : failed_start_text(&explain);
    watch_free(watch);
    run_free(run);
    return reason;
}
