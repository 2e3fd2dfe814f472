/* What a run is judged to be, where nothing unsafe happened. */
#include <string.h>

#include "tests/unit/stage.h"
#include "tests/unit/unit.h"

/* What did not happen is missed, whatever is expected of it. */
static const char *const bounds[] = {"<= 1h", "< 1h", ">= 0", "> 0ms", "== 0", "!= 0"};

TEST_EACH(an_expectation_on_nothing_is_missed, 0, countof(bounds))
{
    struct stage stage;
    struct text more = {0};
    text_add(&more, "'expect': {'failover.total_ms': '%s'}, ", bounds[_i]);
    stage_open_led(&stage, text_of(&more), "");
    stage_run(&stage);
    ck_assert_uint_eq(stage.run->finding_count, 1);
    ck_assert(!stage.run->findings[0].held);
    ck_assert_str_eq(stage.run->findings[0].got_text, "no failover happened");
    ck_assert_int_eq(stage.run->verdict, VERDICT_EXPECTATION);
    ck_assert_int_eq(verdict_status(stage.run->verdict), 1);
    text_close(&more);
    stage_close(&stage);
}

/* n1 leads; the graver verdict counts, but what was not put to the test was not missed. */
static const struct {
    const char *more, *timeline;
    enum verdict verdict;
    int status;
} verdicts[] = {
    {"'expect': {'term.last': ['>= 1', '<= 1']}, ", "", VERDICT_PASS, 0},
    {"'expect': {'term.last': ['>= 1', '> 1']}, ", "", VERDICT_EXPECTATION, 1},
    {"'expect': {'leaders.count': '== 0', 'term.last': '== 1'}, ", "", VERDICT_EXPECTATION, 1},
    {"'expect': {'liveness': 'absent'}, ", "", VERDICT_EXPECTATION, 1},
    {"'expect': {'safety': 'broken:election-safety'}, ", "", VERDICT_EXPECTATION, 1},
    {"", "{'at': '500ms', 'do': 'crash', 'node': 'leader'}", VERDICT_UNDECIDED, 6},
    {"'expect': {'term.last': '> 1'}, ", "{'at': '500ms', 'do': 'crash', 'node': 'leader'}",
     VERDICT_UNDECIDED, 6},
    {"'expect': {'term.last': '== 1'}, ",
     "{'at': '500ms', 'do': 'crash', 'node': 'leader', 'optional': true}", VERDICT_PASS, 0},
};

TEST_EACH(a_run_has_the_gravest_verdict_that_applies, 0, countof(verdicts))
{
    struct stage stage;
    stage_open_led(&stage, verdicts[_i].more, verdicts[_i].timeline);
    stage_run(&stage);
    ck_assert_str_eq(verdict_name(stage.run->verdict), verdict_name(verdicts[_i].verdict));
    ck_assert_int_eq(verdict_status(stage.run->verdict), verdicts[_i].status);
    stage_close(&stage);
}

static uint32_t quiet_steps, noted_step;

/* Steps like the built-in core, but adds a note to one of the steps that receive a message and send
 * none. The two runs of --verify take turns, so the even steps are those of the second run. */
static void step_with_one_note(void *self, const struct raft_input *input,
                               struct raft_output *output)
{
    raft_core.step(self, input, output);
    if (input->kind == RAFT_RECEIVE && !output->message_count && ++quiet_steps == noted_step)
        raft_output_note(output, (struct raft_note){RAFT_NOTE_REFUSED_LOG, .peer = 2, .term = 1});
}

static const struct {
    uint32_t noted_step;
    enum verdict verdict;
    const char *why;
} extra_records[] = {
    {0, VERDICT_PASS, ""},
    {21, VERDICT_NONDETERMINISTIC, "; then nothing"},
    {22, VERDICT_NONDETERMINISTIC, "differs: first nothing; then "},
};

TEST_EACH(verify_finds_a_record_that_only_one_of_its_runs_has, 0, countof(extra_records))
{
    struct stage stage;
    struct raft_backend backend = raft_core;
    backend.step = step_with_one_note;
    quiet_steps = 0;
    noted_step = extra_records[_i].noted_step;
    stage_open_led(&stage, "", "");
    run_verify(stage.run, &stage.scenario, 1, &(struct run_options){.backend = &backend});
    ck_assert_str_eq(verdict_name(stage.run->verdict), verdict_name(extra_records[_i].verdict));
    ck_assert_msg(strstr(stage.run->why, extra_records[_i].why), "%s", stage.run->why);
    stage_close(&stage);
}
