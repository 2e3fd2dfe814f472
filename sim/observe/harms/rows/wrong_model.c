#include "sim/observe/harms/harm.h"
#include "sim/scenario/preset.h"

/* Detects Kafka-style topics, whose leaders a controller chooses, in a scenario whose preset is a
 * system with one Raft group per partition. Such topics do not model that system. */
static struct harm_sign detect_topics_in_multi_raft(const struct harm_view *view)
{
    const struct scenario *scenario = view->cluster->scenario;
    bool wrong = scenario->elector && preset_group_unit(scenario->preset);
    return (struct harm_sign){.count = wrong ? scenario->layout.topic_count : 0};
}

static const char *describe_topics_in_multi_raft(const struct harm_view *view,
                                                 const struct harm_sign *result)
{
    const char *preset = view->cluster->scenario->preset;
    (void)result;
    return str("the run did not test the %ss of %s", preset_group_unit(preset), preset);
}

const struct harm harm_wrong_model = {
    .name = "wrong-model",
    .title = "topics do not model this system",
    .predicate = "used topics, which do not model this system",
    .help = "the scenario has \"topics\", whose leaders a controller chooses, but the preset's "
            "system has one Raft group per partition",
    .metric = "topics.wrong_model",
    .kind = HARM_EVENT,
    .find = detect_topics_in_multi_raft,
    .text = describe_topics_in_multi_raft,
};
