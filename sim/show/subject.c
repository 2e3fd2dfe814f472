#include "sim/show/subject.h"

#include "sim/observe/run/expectation.h"

struct subject subject_of_objective(const struct run *run, const struct objective_answer *answer)
{
    (void)run;
    return (struct subject){.kind = SUBJECT_OBJECTIVE,
                            .check = answer->objective,
                            .limit = answer->limit,
                            .measure = answer->objective->text,
                            .value = answer->value};
}

struct subject subject_of_check(const struct run *run, const struct expectation_result *check)
{
    (void)run;
    return (struct subject){.kind = SUBJECT_CHECK,
                            .check = check->expectation,
                            .limit = check->bound,
                            .measure = check->bound ? check->expectation->text : NULL,
                            .value = check->got};
}

struct subject subject_of_harm(const struct run *run, enum harm_id id)
{
    struct subject subject = {
        .kind = SUBJECT_HARM, .harms = 1U << id, .measure = harm_at(id)->metric};
    if (run) {
        const struct metric_ref ref = metric_named(subject.measure);
        subject.value = measure_value(run->measures, &ref, 0);
    }
    return subject;
}

struct subject subject_of_broken_rule(const struct run *run)
{
    const struct judge *judge = &run->cluster->stream->judge;
    must(judge->broken);
    return (struct subject){.kind = SUBJECT_RULE,
                            .rule = judge->rule,
                            .harms = HARM_BIT(safety),
                            .part = {PART_OTHER, {judge->at_ns, judge->at_ns}, 0, 0}};
}

struct subject subject_of_liveness(const struct run *run)
{
    (void)run;
    return (struct subject){.kind = SUBJECT_LIVENESS};
}
