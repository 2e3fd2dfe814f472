#include "tests/unit/stage.h"

#include "tests/unit/rig.h"
#include "tests/unit/unit.h"

static void set_up(struct stage *stage)
{
    struct error error = {0};
    ck_assert_msg(expectations_check(&stage->scenario, &error), "%s", error.text);
    stage->run = run_new();
}

void stage_open(struct stage *stage, const char *plan)
{
    rig_read(&stage->scenario, plan);
    set_up(stage);
}

void stage_open_led(struct stage *stage, const char *more, const char *timeline)
{
    rig_read_led(&stage->scenario, more, timeline);
    set_up(stage);
}

void stage_run(struct stage *stage)
{
    run_execute(stage->run, &stage->scenario, stage->scenario.seed, NULL);
}

const char *stage_rule(const struct stage *stage)
{
    const struct judge *judge = &stage->run->cluster->stream->judge;
    if (judge->broken)
        return judge->rule;
    return stage->run->liveness_absent ? "liveness" : "holds";
}

void stage_close(struct stage *stage)
{
    run_free(stage->run);
    scenario_close(&stage->scenario);
}

const char *harm_sentences(const struct run *run)
{
    const struct account *account = &run->account;
    struct strs texts = {0};
    for (uint32_t left = account->harms & ~harms_implied(account->harms); left;)
        strs_add(&texts,
                 account_harm_text(run, harms_pop_most_serious(&left, account->outweighed)));
    return strs_join(texts, "; ");
}
