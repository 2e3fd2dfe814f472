#include "sim/explain/findings.h"

#include <inttypes.h>
#include <string.h>

#include "sim/explain/campaign.h"
#include "sim/explain/cause.h"
#include "sim/explain/subject.h"
#include "sim/show/run_judgement.h"

/* ---- a broken rule ---- */

/* How a node came to answer a read that it should not have answered. */
static const char *read_text(const struct explain *explain)
{
    const struct cluster_state *cluster = explain->cluster;
    uint32_t node = raft_set_next(&cluster->stream->judge.nodes, 0),
             leader = cluster_leader(cluster);
    enum raft_read_way way = node ? cluster->nodes[node]->options.read : RAFT_READ_INDEX;
    const char *rule = cluster->stream->judge.rule;
    /* "read-never-lost" is about the records of a partition, which no Raft read returns. */
    if (strncmp(rule, "read", 4) != 0 || strcmp(rule, "read-never-lost") == 0 ||
        way == RAFT_READ_INDEX)
        return "";
    if (way == RAFT_READ_LOCAL)
        return str("%s answered the read from its local state, without asking any other node.",
                   name_of(explain, node));
    const struct campaign *won = last_election_won(explain, leader, NS_MAX);
    if (won && leader != node)
        return translated(explain,
                          "%s answered the read under its leader lease for term %" PRIu64
                          ", although %s had led term %" PRIu64 " since %s.",
                          name_of(explain, node), cluster->nodes[node]->view->term,
                          name_of(explain, leader), won->term, str_at(won->ended_ns));
    return "";
}

/* Only a scenario with "continue_after" goes on. */
static const char *damage_text(const struct cluster_state *cluster)
{
    if (cluster->stream->damage_count == 0)
        return cluster->now_ns == cluster->stream->judge.at_ns
                   ? "The run stopped there."
                   : "The run continued, and no other rule was broken.";
    struct strs sentences = {0};
    for (uint32_t i = 0; i < cluster->stream->damage_count; i++)
        strs_add(&sentences, str("%s rule %s was broken at %s: %s.", i > 0 ? "The" : "Then the",
                                 cluster->stream->damage[i].rule,
                                 short_instant(cluster->stream->damage[i].at_ns).text,
                                 cluster->stream->damage[i].sentence));
    return strs_join(sentences, " ");
}

static const char *broken_text(const struct explain *explain)
{
    struct forgotten forgotten;
    return SENTENCES(str("%s.", explain->cluster->stream->judge.sentence), read_text(explain),
                     find_lost_durable_state(explain, &forgotten)
                         ? lost_durable_state_text(explain, &forgotten)
                         : "",
                     damage_text(explain->cluster));
}

/* ---- other findings ---- */

/* Returns a sentence if the subject is not what decided the verdict. */
static const char *other_subject_text(const struct explain *explain)
{
    const struct subject told = subject_to_explain(explain->run);
    const struct subject decided = run_judgement(explain->run).subject;
    if (told.kind == SUBJECT_OBJECTIVE)
        return IF(told.check != decided.check,
                  "This explanation is about %s, which was beyond its limit in this run.",
                  str_escaped(told.measure));
    bool is_loss = harms_have(told.harms, HARM_data_lost);
    if (!decided.kind || decided.harms & told.harms || (!is_loss && told.kind != SUBJECT_RULE) ||
        (decided.check &&
         metric_list_contains(JOIN(" ", harm_at(harms_first_in_table(told.harms))->metric,
                                   harm_at(harms_first_in_table(told.harms))->counts_in),
                              decided.check->metric)))
        return "";
    return str(
        "This explanation is about the %s, which matters more than what decided the verdict.",
        is_loss ? "lost data" : "broken rule");
}

const char *stopped_early_text(const struct explain *explain)
{
    const struct run *run = explain->run;
    if (run->end == RUN_MISSED_TARGET) /* an undecided run's head says so */
        return IF(run_verdict_with_objectives(run) != VERDICT_UNDECIDED,
                  "This run stopped early, because %s.", run->why);
    return IF(run->end == RUN_LIMIT && run->verdict == VERDICT_UNDECIDED,
              "This run is incomplete and undecided: %s.", run->why);
}

const char *findings_text(const struct explain *explain)
{
    const struct run *run = explain->run;
    uint32_t latency = find_failed_latency_check(run);
    if (run->cluster->stream->judge.broken)
        return SENTENCES(other_subject_text(explain), broken_text(explain));
    return SENTENCES(other_subject_text(explain), host_bugs_text(explain),
                     latency != UINT32_MAX ? latency_text(explain, latency) : "");
}
