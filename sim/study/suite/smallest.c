/* Shrinks one failure of a suite to a small scenario that reproduces it. */
#include <inttypes.h>

#include "sim/base/interrupt.h"
#include "sim/base/paths.h"
#include "sim/base/stopwatch.h"
#include "sim/scenario/settings.h"
#include "sim/search/shrink/shrink.h"
#include "sim/show/document.h"
#include "sim/study/suite/report.h"
#include "sim/study/suite/swarm.h"

/* Shrinking stops after RUNS_MAX runs, so that the result is the same on any machine. With a slow
 * Raft library it stops earlier, after SECONDS_MAX seconds. */
enum { RUNS_MAX = 600, SECONDS_MAX = 3 };

/* Returns true if this failure can be shrunk. A missed expectation qualifies only in a random
 * scenario, where raftsim knows which faults can safely be removed. */
static bool can_shrink(const struct suite_case *one, const struct suite_failure *failure)
{
    return failure->source == SUITE_OF_RUNS &&
           (failure->kind == SUITE_SAFETY || failure->kind == SUITE_LIBRARY ||
            failure->kind == SUITE_LIVENESS || (failure->kind == SUITE_EXPECTATION && one->swarm));
}

static bool may_keep_shrinking(const struct shrink *shrink)
{
    const uint64_t *end_ns = shrink->context;
    return shrink->runs < RUNS_MAX && wall_ns() < *end_ns && !interrupt_signal();
}

/* Prints the replay command. The command contains the scenario itself, so that `raftsim test`
 * writes no file that the user did not ask for. */
static void print_shrunk_scenario(const struct suite *suite, const struct suite_case *one,
                                  const struct shrink *shrink, FILE *out)
{
    const struct shrink_trial *first = &shrink->first;
    struct doc doc = doc_terminal();
    const char *scenario = shrink_failing_text(shrink);
    const char *failure = *first->rule ? first->rule : first->absent ? "liveness" : first->key;
    const char *words = SENTENCES(
        str("The failure on seed %" PRIu64 " of %s (%s) was reduced to %s and %s.", shrink->seed,
            str_escaped(suite_name(one)), failure, str_counted(shrink->outcome.nodes, "node"),
            str_counted(shrink->outcome.faults, "action")),
        IF(shrink->ended_early, "`raftsim shrink` may reduce it further."),
        "This command replays it:");
    DOC_SAY(&doc, words, .label = "SHRUNK", .indent = 11, .gap = true);
    doc_print(&doc, "%s run -%s <<'EOF'\n", str_shell(suite->program),
              settings_backend_flags(suite->settings));
    text_escape_lines(doc_text(&doc), scenario);
    doc_print(&doc, "%sEOF\n", ends_with(scenario, "\n") ? "" : "\n");
    doc_write(&doc, out);
}

static void shrink_and_print(const struct suite *suite, const struct suite_case *one,
                             const struct suite_failure *failure, FILE *out)
{
    struct scenario generated = {0};
    struct shrink shrink = {0};
    struct error error;
    uint64_t end_ns = wall_ns() + SECONDS_MAX * NS_PER_S;
    fflush(out); /* forked workers must not inherit buffered output */
    bool has_text = !one->swarm || suite_generate_random_scenario(suite->settings, failure->seed,
                                                                  false, &generated, &error);
    const struct shrink_aim aim = {.seed = &failure->seed,
                                   .text = one->swarm ? generated.text : one->scenario.text};
    if (has_text && shrink_open(&shrink, one->scenario.file, suite->settings, aim, &error)) {
        shrink.jobs = 1;
        shrink.go_on = may_keep_shrinking;
        shrink.context = &end_ns;
        (failure->kind == SUITE_EXPECTATION ? shrink_run_gently : shrink_run)(&shrink);
        print_shrunk_scenario(suite, one, &shrink, out);
    }
    shrink_close(&shrink);
    scenario_close(&generated);
}

void suite_print_shrunk_failure(const struct suite *suite, FILE *out)
{
    for (uint32_t i = 0; i < suite->count; i++) {
        const struct suite_case *one = suite->sorted[i];
        for (uint32_t f = 0; f < one->failure_count; f++)
            if (can_shrink(one, &one->failures[f])) {
                shrink_and_print(suite, one, &one->failures[f], out);
                return;
            }
    }
}
