#include "sim/explain/subject.h"

#include "sim/show/run_judgement.h"

struct subject subject_to_explain(const struct run *run)
{
    if (run->cluster->stream->judge.broken)
        return subject_of_broken_rule(run);
    if (harms_have(run->account.harms, HARM_data_lost))
        return subject_of_harm(run, HARM_data_lost);
    const struct judgement judgement = run_judgement(run);
    const struct objective_answers answers = run_objectives(run);
    const struct objective_answer *exceeded = objectives_find_beyond_limit(&answers);
    return exceeded && judgement.word != JUDGED_FAIL ? subject_of_objective(run, exceeded)
                                                     : judgement.subject;
}
