#include "sim/study/standard/standard.h"

#include <string.h>

#include "sim/scenario/settings.h"
#include "sim/study/starter/client.h"
#include "sim/study/starter/described.h"

const char *standard_verdict_name(enum standard_verdict verdict)
{
    static const char *const names[STANDARD_VERDICTS] = {"failed", "undecided", "weakness",
                                                         "survived", "not tested"};
    return names[verdict];
}

uint32_t count_faults_with_verdict(const struct standard *standard, enum standard_verdict verdict)
{
    uint32_t count = 0;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        count += row->verdict == verdict;
    return count;
}

uint32_t count_tested_faults(const struct standard *standard)
{
    return (uint32_t)(standard->end - standard->rows) -
           count_faults_with_verdict(standard, STANDARD_NOT_TESTED);
}

enum verdict standard_row_gate(const struct standard_row *row)
{
    if (row->verdict != STANDARD_FAILED)
        return row->verdict == STANDARD_UNDECIDED ? VERDICT_UNDECIDED : VERDICT_PASS;
    enum verdict verdict = 0;
    while (verdict < VERDICT_EXPECTATION && !row->outcome.sweep.verdicts[verdict])
        verdict++;
    return verdict;
}

enum verdict standard_faults_gate(const struct standard *standard)
{
    enum verdict worst = standard->doubt.forbids_pass ? VERDICT_UNDECIDED : VERDICT_PASS;
    if (stability_verdict(&standard->stability) < worst)
        worst = stability_verdict(&standard->stability);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (standard_row_gate(row) < worst)
            worst = standard_row_gate(row);
    return worst;
}

bool standard_faults_crashed(const struct standard *standard)
{
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (row->outcome.crashes.runs)
            return true;
    return false;
}

const struct objective_answer *row_answer(const struct standard_row *row,
                                          const struct objective_answer *other)
{
    const struct objective_answers *own = &row->outcome.sweep.objectives;
    for (uint32_t i = 0; i < own->count; i++)
        if (strcmp(own->items[i].objective->text, other->objective->text) == 0)
            return &own->items[i];
    return NULL;
}

const struct objective_answers *standard_faults_objectives(const struct standard *standard)
{
    const struct objective_answers *most = &standard->rows->outcome.sweep.objectives;
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        if (row->outcome.sweep.objectives.count > most->count)
            most = &row->outcome.sweep.objectives;
    return most;
}

struct stability_request stability_request_of(const struct standard *standard)
{
    const struct standard_request *all = &standard->request;
    struct stability_request request = all->stability;
    request.runs = all->runs;
    request.jobs = all->jobs;
    if (all->runs != 1 && !selection_why_skipped(all->selection, STABILITY_NAME, STABILITY_NAME))
        request.figures = STABILITY_ALL;
    return request;
}

const struct scenario *scenario_for_notes(const struct standard *standard)
{
    const struct standard_row *row = standard->rows;
    must(count_tested_faults(standard) > 0);
    while (!is_tested(row))
        row++;
    return &row->scenario;
}

const char *describe_tested_code(const struct standard *standard)
{
    const struct scenario *scenario = &standard->rows->scenario;
    bool has_library = scenario->nodes[1].backend.build;
    bool has_elector = scenario->elector && scenario->elector->build;
    return JOIN(" and ",
                IF(has_library, "the library %s", str_escaped(scenario->nodes[1].backend.name)),
                IF(has_elector, "the elector %s", str_escaped(scenario->elector->name)));
}

static bool is_changed(const struct standard *standard, const char *key)
{
    for (uint32_t i = 0; i < standard->changes.count; i++)
        if (setting_affects(standard->changes.items[i], key))
            return true;
    return false;
}

/* Describes the supervisor of the brokers, which --set may have changed. */
static struct spec_value describe_supervisor(const struct standard *standard)
{
    const struct scenario *scenario = &standard->rows->scenario;
    struct spec_value supervisor = {.name = "a process that exits", .value = "stays down"};
    if (scenario->restarts_exited)
        supervisor.value = str("restarts after %s", str_duration(scenario->restart_after_ns));
    const struct spec_source *source = standard->cluster->source;
    if (source && json_member(json_member(source->keys, "cluster"), "restart_after"))
        supervisor.origin = (struct spec_origin){SPEC_FROM_FILE, .source = source->file};
    if (is_changed(standard, "cluster.restart_after"))
        supervisor.origin = (struct spec_origin){SPEC_FROM_FLAG, .source = "--set"};
    return supervisor;
}

struct spec_values list_tested_properties(const struct standard *standard)
{
    const struct scenario *scenario = &standard->rows->scenario;
    struct spec_values all = list_spec_properties(standard->cluster);
    struct spec_value *client = &all.of[SPEC_CLIENT], *timers = &all.of[SPEC_TIMERS];
    if (is_changed(standard, "clients[0].propose.ask"))
        *client =
            (struct spec_value){client->name, "as given", {SPEC_FROM_FLAG, .source = "--set"}};
    else if (scenario->client_count)
        client->value = describe_client(standard->cluster, scenario->clients);
    if (scenario->nodes[1].backend.declared.heartbeat_ns)
        *timers = (struct spec_value){
            timers->name, "as the library declares", {SPEC_FROM_FLAG, .source = "--backend"}};
    if (scenario->elector && scenario->elector->build)
        timers->name = "Raft timers";
    if (is_changed(standard, "cluster.startup") && !is_changed(standard, "cluster.warm_start"))
        all.of[SPEC_FIRST_START] =
            (struct spec_value){"startup time", .value = "only for restarts"};
    all.of[SPEC_ROLL] = (struct spec_value){"rolling restart", .value = "when healthy"};
    if (standard->cluster->brokers)
        all.of[SPEC_RESTART_AFTER] = describe_supervisor(standard);
    return all;
}
