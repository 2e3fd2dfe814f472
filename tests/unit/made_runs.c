#include "tests/unit/made_runs.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

static const char raft_text[] =
    "{'name': 'made', 'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'election_timeout': "
    "['1s', '2s'], 'heartbeat': '100ms'}}, 'clients': [{'propose': {'every': '500ms'}, "
    "'timeout': '1s'}], "
    "'timeline': [{'at': '4s', 'do': 'crash', 'node': 'leader'}]}";
static const char kafka_text[] =
    "{'name': 'made', 'duration': '10s', 'cluster': {'nodes': 3, 'raft': {'election_timeout': "
    "['1s', '2s'], 'heartbeat': '100ms'}}, 'topics': [{'name': 'a', 'partitions': 2}], "
    "'elector': {'rules': 'kraft', 'timeout': '3s', 'heartbeat': '500ms'}, "
    "'clients': [{'produce': {'topic': 'a', 'every': '500ms', 'acks': 'all'}}], "
    "'timeline': [{'at': '4s', 'do': 'crash', 'node': 'leader'}]}";

void made_scenario(struct scenario *scenario, bool kafka, const char *changes)
{
    const char *items[8];
    struct settings settings = {0, items};
    struct error error;
    char *text = quoted(kafka ? kafka_text : raft_text), *list = quoted(changes ? changes : "");
    for (char *rest, *item = strtok_r(list, ";", &rest); item; item = strtok_r(NULL, ";", &rest)) {
        assert_quietly(settings.count < countof(items));
        items[settings.count++] = item;
    }
    if (!variant_read(scenario, "made.json", text, &settings, &error))
        ck_abort_msg("%s: %s", changes, error.text);
    free(text);
    free(list);
}

static double if_measured(double ms)
{
    return ms > 0 ? ms : (double)NAN;
}

static double measured_in(const struct made_run *run, const char *metric)
{
    double failover_ms = run->failover_ms > 0 ? run->failover_ms : 1000;
    const struct {
        const char *metric;
        double value;
    } values[] = {{"failover[crash].total_ms", failover_ms},
                  {"failover[crash].detect_ms", failover_ms},
                  {"failover[crash].outage_ms", failover_ms},
                  {"failover[crash].terms", run->terms ? run->terms : 1},
                  {"failover[crash].convergence_ms", if_measured(run->convergence_ms)},
                  {"client.wait_ms", if_measured(run->wait_ms)},
                  {"outage.total_ms", if_measured(run->downtime_ms)},
                  {"outage.longest_ms", if_measured(run->longest_ms)},
                  {"client.failed_share", run->failed_share},
                  {"leaders.disrupted", run->disrupted},
                  {"partition.spurious", run->spurious},
                  {"elections.unnecessary", run->unnecessary}};
    for (size_t i = 0; i < countof(values); i++)
        if (strcmp(values[i].metric, metric) == 0)
            return values[i].value;
    return starts_with(metric, "failover[crash].") ? 0 : (double)NAN;
}

static struct run_facts facts_of(const struct made_run *run)
{
    struct run_facts facts = {.done = true,
                              .broken = (run->harms & UNSAFE) != 0,
                              .leaderless = (run->harms & NO_LEADER) != 0,
                              .verdict = run->undecided || run->stops_early ? VERDICT_UNDECIDED
                                                                            : VERDICT_PASS,
                              .unplanned = run->unplanned,
                              .failed_terms = run->failed_terms,
                              .simulated_ns = (run->stops_early ? 9 : 10) * NS_PER_S,
                              .account = {.harms = run->harms,
                                          .expected = run->expected,
                                          .open = run->unended,
                                          .gave_up = run->unended != 0,
                                          .missed = run->missed | run->gone,
                                          .too_bad = run->missed,
                                          .gone = run->gone,
                                          .ack_risk = run->ack_risk,
                                          .ack_risks = {(uint8_t)run->ack_risk},
                                          .raft_elections = run->unplanned + run->unexcused,
                                          .partition_churn = run->partition_churn}};
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        facts.account.amounts[id] = (struct harm_amount){run->amount, run->size, run->limit};
    return facts;
}

static struct made_group group_of(const struct made_group groups[MADE_GROUPS], size_t job)
{
    for (int i = 0; i < MADE_GROUPS; job -= groups[i++].seeds)
        if (job < groups[i].seeds)
            return groups[i];
    return (struct made_group){0};
}

static void fill_side(struct runs *runs, int which, const struct made_group groups[MADE_GROUPS])
{
    struct side *side = &runs->sides[which];
    size_t seeds = (size_t)runs_seeds(runs);
    for (uint32_t i = 0; i < runs->metric_count; i++)
        side->values[i] = (struct values_by_seed){allocate(seeds, sizeof(double)),
                                                  allocate(seeds + 1, sizeof(size_t))};
    for (size_t job = 0; job < seeds; job++) {
        const struct made_group group = group_of(groups, job);
        const struct made_run *run = which ? &group.b : &group.a;
        side->facts[job] = facts_of(run);
        side->facts[job].fingerprint = (uint64_t)which;
        for (uint32_t i = 0; i < runs->metric_count; i++) {
            side->values[i].items[job] = measured_in(run, runs->metrics[i].name);
            side->values[i].starts[job + 1] = job + 1;
        }
    }
}

/* A comparison costs as much without values as with them. The first seed shows which there are. */
static void drop_unmeasured_criteria(struct criteria *criteria, const struct runs *runs)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < criteria->count; i++)
        if (!criteria->items[i].row || !isnan(runs_value(runs, 0, criteria->items[i].metric, 1, 0)))
            criteria->items[kept++] = criteria->items[i];
    criteria->count = kept;
}

struct made_runs *made_runs_new(const struct made_group groups[MADE_GROUPS],
                                struct made_sides sides, const char *named)
{
    struct made_runs *made = allocate(1, sizeof *made);
    struct runs *runs = made->runs = runs_new(1, sides.seeds ? sides.seeds : MADE_SEEDS);
    made_scenario(&made->scenarios[0], sides.kafka, sides.a);
    made_scenario(&made->scenarios[1], sides.kafka, sides.b);
    runs_add_side(runs, sides.saved ? NULL : &made->scenarios[0]);
    runs_add_side(runs, &made->scenarios[1]);
    runs->sides[0].compares_amounts = sides.amounts;
    runs->sides[1].shift = sides.other_seeds ? 1000 : 0;
    runs_prepare(runs);
    runs->done = runs_seeds(runs);
    if (named)
        criteria_add_named(&made->criteria, runs, named);
    criteria_add_defaults(&made->criteria, runs, (struct leading_causes){.raft = CAUSE_CRASH});
    fill_side(runs, 0, groups);
    fill_side(runs, 1, groups);
    runs->finished = true;
    drop_unmeasured_criteria(&made->criteria, runs);
    return made;
}

void made_runs_free(struct made_runs *made)
{
    runs_free(made->runs);
    scenario_close(&made->scenarios[0]);
    scenario_close(&made->scenarios[1]);
    free(made);
}

void assert_contains(const char *row, const char *text, const char *part)
{
    if (part && (*part ? !strstr(text, part) : *text))
        ck_abort_msg("%s: expected \"%s\" in \"%s\"", row, part, text);
}
