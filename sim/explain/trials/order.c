/* Warns if a scenario is too optimistic because its messages can overtake each other. Over TCP, one
 * delayed message also holds up later heartbeats, so the cluster may lose its leader more often. */
#include "sim/explain/trials/trial.h"

/* Returns true if some link can delay a message by at least a quarter of an election timeout beyond
 * its median latency, while later messages overtake it. Over TCP, the later messages would be
 * delayed too, which could depose the leader. */
static bool reorders_long_delays(const struct scenario *scenario)
{
    uint64_t least_ns = shortest_election_ns(scenario);
    for (uint32_t i = 0; i < scenario->class_count; i++) {
        const struct link_class *class = &scenario->classes[i];
        uint64_t usual_ns = distribution_median(&class->latency);
        if (!class->fifo && distribution_high(&class->latency) >= usual_ns + least_ns / 4)
            return true;
    }
    return false;
}

struct lines reordering_warning_lines(const struct explain *explain)
{
    struct lines lines = {0};
    /* Rerun the scenario with in-order links, and warn if the cluster then loses its leader more
     * than twice as often. */
    enum { EVENTS_TIMES = 4, EVENTS_MORE = 100000 };
    const struct run *original = explain->run;
    struct trials trials = {original->scenario, .goal.harm = HARM_COUNT, .seed = original->seed,
                            .event_limit = original->cluster->events * EVENTS_TIMES + EVENTS_MORE};
    const struct score before = score_of(original, &trials.goal);
    struct trial_variant fifo = {0};
    if (original->scenario->tcp || !reorders_long_delays(original->scenario) ||
        broke_safety_rule(&before))
        return lines;
    variant_add_override(&fifo, "network.order=fifo");
    trials_run(&trials, &fifo, 1);
    if (fifo.scores->decided && fifo.scores->losses > 2 * before.losses) {
        lines_add(
            &lines, "order",
            str("In this scenario, messages can overtake a delayed message. Over TCP they would "
                "queue behind it, and the cluster would lose its leader %s times instead of %s.",
                str_count(fifo.scores->losses), str_count(before.losses)));
        struct labelled_line *line = lines_add(
            &lines, "",
            JOIN(" ", page_seed_command(&explain->page, "run"), set_flags_text(fifo.sets)));
        line->command = true;
        line->sets = fifo.sets;
    }
    return lines;
}
