#include "sim/observe/harms/harm.h"
#include "sim/scenario/preset.h"

/* Topics get their leaders from a controller, unlike a system with one Raft group per partition. */
static uint32_t count_wrong_topics(const struct scenario *scenario)
{
    return scenario->elector && preset_group_unit(scenario->preset) ? scenario->layout.topic_count
                                                                    : 0;
}

static struct harm_sign detect_wrong_model(const struct harm_view *view)
{
    const struct scenario *scenario = view->cluster->scenario;
    bool wrong_role = scenario->has_restrictions &&
                      !preset_has_role(scenario->preset, scenario_has_arbiters(scenario));
    return (struct harm_sign){.count = count_wrong_topics(scenario) + wrong_role};
}

static const char *describe_wrong_model(const struct harm_view *view,
                                        const struct harm_sign *result)
{
    const struct scenario *scenario = view->cluster->scenario;
    const char *preset = scenario->preset;
    (void)result;
    if (count_wrong_topics(scenario))
        return str("the run did not test the %ss of %s", preset_group_unit(preset), preset);
    return str("this cluster cannot be built, because %s has no %s", preset,
               raft_set_count(&scenario->restrictions.delayed) ? "delayed voters"
               : scenario_has_arbiters(scenario)               ? "arbiters"
                                                               : "voters that never lead");
}

const struct harm harm_wrong_model = {
    .name = "wrong-model",
    .title = "topics or roles that this system lacks",
    .predicate = "used topics or roles that this system lacks",
    .help =
        "the scenario has \"topics\", but the preset's system has one Raft group per partition; "
        "or it has \"never_lead\", \"arbiters\" or \"delayed\", but the system lacks that role",
    .metric = "topics.wrong_model",
    .kind = HARM_EVENT,
    .find = detect_wrong_model,
    .text = describe_wrong_model,
};
