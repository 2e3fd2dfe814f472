/* Tests that the comparison of two scenarios' settings covers every Raft option. */
#include "sim/scenario/differences.h"
#include "tests/unit/unit.h"

/* Returns a scenario with one node, whose options are all zero except for `change`. The scenario
 * points into `nodes`. */
static struct scenario one_node_scenario(struct node_plan nodes[2],
                                         const struct option_change *change)
{
    struct option_change item = *change;
    struct node_options options = {0};
    options_apply(&options, &(struct option_changes){.count = 1, .items = &item});
    nodes[1] = (struct node_plan){.options = options.raft,
                                  .host = options.host,
                                  .burst = options.burst,
                                  .tick_phase_given = options.tick_phase_given,
                                  .tick_phase_ns = options.tick_phase_ns};
    return (struct scenario){.node_count = 1, .nodes = nodes};
}

TEST_EACH(scenarios_that_differ_in_any_one_option_have_different_settings, 0, (int)option_count())
{
    const struct field *field = option_at((size_t)_i);
    struct node_plan nodes[2][2];
    struct scenario off = one_node_scenario(nodes[0], &(struct option_change){field, 0, 0});
    struct scenario on = one_node_scenario(nodes[1], &(struct option_change){field, 1, 1});
    ck_assert(scenarios_have_same_settings(&on, &on));
    ck_assert_msg(!scenarios_have_same_settings(&off, &on), "%s is not compared", field->name);
}
