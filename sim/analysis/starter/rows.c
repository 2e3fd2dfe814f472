#include <stdio.h>
#include <string.h>

#include "sim/analysis/starter/parts.h"
#include "sim/base/suggest.h"

/* Returns one standard fault as it applies to this cluster: its name, its title, and any reason to
 * skip it. `zone` matters only for a fault that is tested once per zone. */
static struct cluster_fault describe_fault_for_cluster(const struct cluster_spec *given,
                                                       const struct fault_definition *fault,
                                                       uint64_t zone)
{
    struct cluster_fault row = {.fault = fault, .zone = zone};
    const char *title = fault->title ? fault->title : "";
    if (fault->per_zone && given->zones.count) {
        snprintf(row.name, sizeof row.name, "%s:%s", fault->name, given->zones.names[zone]);
        snprintf(row.title, sizeof row.title, "zone %s %s", given->zones.names[zone], title);
    } else {
        snprintf(row.name, sizeof row.name, "%s", fault->name);
        snprintf(row.title, sizeof row.title, "%s%s", fault->per_zone ? "a zone " : "", title);
    }
    if (fault->per_zone && !given->zones.count)
        row.why_not = "needs --zones";
    else if (fault->why_not)
        row.why_not = fault->why_not(given);
    return row;
}

/* Fills `rows` with the faults for this cluster, and returns their number. `untitled_too` includes
 * the faults that only `raftsim new` offers. */
static size_t list_cluster_faults(const struct cluster_spec *given, bool untitled_too,
                                  struct cluster_fault *rows)
{
    size_t count = 0;
    for (const struct fault_definition *fault = given->brokers ? kafka_faults : raft_faults;
         fault->name; fault++) {
        uint64_t copies = fault->per_zone ? max_u64(given->zones.count, 1) : 1;
        for (uint64_t zone = 0; zone < copies && (fault->title || untitled_too); zone++) {
            must(count < CLUSTER_FAULTS_MAX);
            rows[count++] = describe_fault_for_cluster(given, fault, zone);
        }
    }
    return count;
}

size_t list_standard_faults(const struct cluster_spec *given,
                            struct cluster_fault rows[CLUSTER_FAULTS_MAX])
{
    return list_cluster_faults(given, false, rows);
}

bool find_standard_fault(const struct cluster_spec *given, const char *name,
                         struct cluster_fault *row, struct error *error)
{
    struct cluster_fault rows[CLUSTER_FAULTS_MAX];
    struct suggestion nearest = {.word = name};
    for (size_t i = 0, count = list_cluster_faults(given, true, rows); i < count; i++) {
        *row = rows[i];
        if (strcmp(name, row->name) == 0)
            return !row->why_not || refuse(error, "--fault %s: %s", name, row->why_not);
        suggest_try(&nearest, rows[i].name);
    }
    return refuse(error, "--fault: expected a fault of this cluster (see --help), got '%.60s'%s",
                  name, suggest_hint(&nearest).text);
}

uint64_t default_seeds_per_fault(const struct cluster_spec *given)
{
    enum { RAFT_SEEDS = 100, KAFKA_SEEDS = 40 };
    return given->brokers ? KAFKA_SEEDS : RAFT_SEEDS;
}

void append_raftsim_new_command(struct text *text, const char *program,
                                const struct cluster_spec *given, const struct cluster_fault *row)
{
    text_shell(text, program);
    text_add(text, " new%s", given->flags);
    if (given->other && given->other->file) {
        text_add(text, " --also-for ");
        text_shell(text, given->other->file);
    }
    text_add(text, " --fault %s", row->name);
}
