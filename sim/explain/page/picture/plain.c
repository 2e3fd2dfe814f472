/* Builds the parts of a run's page that a reader needs who has not seen the scenario. */
#include "sim/explain/page/picture/parts.h"
#include "sim/scenario/system_title.h"
#include "sim/show/fault_words.h"
#include "sim/show/meaning.h"
#include "sim/show/names.h"
#include "sim/show/objectives.h"
#include "sim/show/terminal/page.h"

static const char *simulated_system(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (scenario->nodes[id].backend.context)
            return "a cluster that runs a Raft library's own code";
    bool has_own_elector = scenario->elector && !scenario_is_kraft(scenario);
    return str("%s%s", system_title(scenario->preset),
               IF(has_own_elector, " with Kafka-style partitions"));
}

static cJSON *check_json(const struct expectation_result *result)
{
    const struct expectation *check = result->expectation;
    return OBJECT(KEY("result", result->held        ? "passed"
                                : result->unchecked ? "undecided"
                                                    : "failed"),
                  KEY("name", check->text), KEY("meaning", check_meaning(check)),
                  KEY("wanted", result->bound ? result->bound->text
                                : check->word ? check->word
                                              : ""),
                  KEY("got", result->got_text));
}

static cJSON *objective_json(const struct objective_answer *answer)
{
    return OBJECT(KEY("result", objective_answer_word(answer)),
                  KEY("name", str("objective: %s", answer->objective->text)),
                  KEY("meaning", check_meaning(answer->objective)),
                  KEY("wanted", answer->limit->text), KEY("got", objective_value_text(answer)));
}

void add_system_and_checks_json(const struct run *run, cJSON *tree)
{
    ADD_KEYS(tree, KEY("simulated", str("One simulated run of %s, not a measurement of real "
                                        "servers.",
                                        simulated_system(run->scenario))));
    cJSON *list = cJSON_AddArrayToObject(tree, "checks");
    for (uint32_t i = 0; i < run->finding_count; i++)
        ADD_ITEM(list, check_json(&run->findings[i]));
    const struct objective_answers answers = run_objectives(run);
    for (uint32_t i = 0; i < answers.count; i++)
        ADD_ITEM(list, objective_json(&answers.items[i]));
}

static const char *nodes_phrase(const struct scenario *scenario, const struct raft_set *nodes)
{
    enum { WIDTH = 24 };
    return raft_set_count(nodes) == scenario->node_count
               ? "all"
               : node_names_or_count(scenario, nodes, WIDTH);
}

const char *fault_label(const struct page *page, const struct deed *fault)
{
    bool is_on_links = !fault->side_count && !raft_set_count(&fault->hit) &&
                       raft_set_count(&fault->from) && raft_set_count(&fault->to);
    if (!is_on_links)
        return deed_text(page, fault);
    const char *size = action_size_text(&page->scenario->items[fault->item]);
    return JOIN(" ", fault->action->name,
                links_text(nodes_phrase(page->scenario, &fault->from),
                           nodes_phrase(page->scenario, &fault->to), fault->both),
                IF(*size, "(%s)", size), IF(fault->resets, "with resets"),
                IF(dial_obstacle(fault), "by %s", dial_obstacle(fault)));
}
