/* Describes one failed run: what the scenario expected, what happened, and how to replay it. */
#include <inttypes.h>

#include "sim/explain/end_state.h"
#include "sim/observe/measure/metric.h"
#include "sim/show/names.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/lost_read.h"
#include "sim/show/terminal/page.h"
#include "sim/study/suite/parts.h"

enum { MISSED_SHOWN = 3, CANDIDATES_SHOWN = 3 };

void suite_command_line(const char *label, const char *command, struct doc *doc)
{
    DOC_COMMAND(doc, command, .label = str("    %s", label), .indent = SUITE_COMMAND_COLUMN);
}

const char *suite_again_text(const char *remark, const char *command)
{
    struct doc doc = {.columns = COLUMNS_USUAL};
    DOC_SAY(&doc, remark, .indent = 4);
    suite_command_line("again", command, &doc);
    return str_take(doc_text(&doc));
}

const char *suite_place(const struct scenario *scenario, const struct place *place)
{
    return place->line ? str("%s:%u:%u", str_escaped(scenario->file), place->line, place->column)
                       : "--set";
}

/* ---- an expectation ---- */

void suite_write_check(const struct suite_case *one, const char *key,
                       const struct expectation_result *check, bool is_reason, struct doc *doc)
{
    const char *wanted = check->bound ? check->bound->text : check->expectation->word;
    if (!one->swarm) /* it has no file to point to */
        doc_print(doc, "    %s  $.%s\n", suite_place(&one->scenario, &check->expectation->place),
                  key);
    if (!is_reason) {
        doc_print(doc, "    %s", check->expectation->text);
        doc_item(doc, 8, 3,
                 check->runs_needed
                     ? str("needs %s to check %s", str_counted(check->runs_needed, "run"), wanted)
                     : str("wanted %s, got %s", wanted, check->got_text));
        doc_print(doc, "\n");
    }
    suggest_objectives_if_no_failover(check, 1, doc);
}

/* The slowest of the episodes that the metric is about. */
static const struct episode *slowest(const struct run *run, const struct metric_ref *ref)
{
    const struct episode *episodes, *found = NULL;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++)
        if (metric_covers_cause(ref, episodes[i].cause) &&
            (!found || episode_length(&episodes[i]) > episode_length(found)))
            found = &episodes[i];
    return found;
}

static const char *describe_phases(const struct episode *episode)
{
    struct strs phases = {0};
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++) {
        uint64_t from_ns = phase_begins_ns(episode, phase),
                 to_ns = phase_begins_ns(episode, phase + 1);
        bool occurred = phase != PHASE_NO_QUORUM || episode->quorum_ns > episode->begin_ns;
        if (occurred && to_ns != UINT64_MAX && to_ns >= from_ns)
            strs_add(&phases, str("%s %s", phase_words(phase), str_span(to_ns - from_ns)));
    }
    return IF(phases.count, "Time per phase: %s.", strs_join(phases, ", "));
}

/* Where the time went, when it is about a time without a leader. */
static void write_slowest(const struct page *page, const struct expectation_result *finding)
{
    struct metric_ref ref;
    const char *statistic;
    bool known = finding->bound && expectation_resolve(finding->expectation, &ref, &statistic);
    if (!known || ref.metric->kind != METRIC_EPISODE || ref.metric->unit != UNIT_MS)
        return;
    const struct episode *episode = slowest(page->report->run, &ref);
    if (!episode)
        return;
    const char *words =
        SENTENCES(str("The slowest outage began at %s (cause: %s).", str_at(episode->begin_ns),
                      cause_name(episode->cause)),
                  describe_phases(episode),
                  IF(episode->outcome == OUTCOME_OPEN, "It had not ended when the run did."));
    DOC_SAY(page->doc, words, .indent = 4);
}

/* `first` is the check that the reason names. */
static void write_all_missed(const struct suite_case *one, const struct page *page,
                             const struct expectation_result *first)
{
    const struct run *run = page->report->run;
    uint32_t shown = 1;
    suite_write_check(one, "expect", first, true, page->doc);
    for (uint32_t i = 0; i < run->finding_count && shown < MISSED_SHOWN; i++)
        if (!run->findings[i].held && !run->findings[i].unchecked && &run->findings[i] != first) {
            suite_write_check(one, "expect", &run->findings[i], false, page->doc);
            shown++;
        }
    if (run->missed_count > shown)
        doc_print(page->doc, "    and %u more\n", run->missed_count - shown);
    write_slowest(page, first);
    page_lost_read(page, page->report->evidence);
}

/* ---- an unexpected harm ---- */

static void write_harms(const struct page *page)
{
    const struct account *account = &page->report->run->account;
    uint32_t unexpected = run_failing_harms(page->report->run);
    struct strs names = {0};
    for (uint32_t left = unexpected & ~harms_implied(unexpected); left;)
        strs_add(&names, harm_at(harms_pop_most_serious(&left, account->outweighed))->name);
    DOC_SAY(page->doc,
            str("If that is intended, add \"%s\" to the scenario's \"expected_harms\".",
                strs_join(names, "\", \"")),
            .indent = 4);
}

/* ---- an item that matched no target ---- */

/* Lists the roles of the nodes at the end of the run. */
static const char *describe_roles(const struct page *page)
{
    const struct cluster_state *cluster = page->report->run->cluster;
    struct raft_set leaders = {{0}}, candidates = {{0}}, stopped = {{0}};
    for (uint32_t id = 1; id <= cluster->node_count; id++) {
        enum raft_role role = cluster->nodes[id]->role;
        if (!node_runs(cluster, id))
            raft_set_add(&stopped, id);
        else if (role == RAFT_LEADER)
            raft_set_add(&leaders, id);
        else if (role == RAFT_CANDIDATE || role == RAFT_PRE_CANDIDATE)
            raft_set_add(&candidates, id);
    }
    return SENTENCES(
        str("At that time, %s was leader.", raft_set_count(&leaders)
                                                ? node_names_or_count(page->scenario, &leaders, 30)
                                                : "no node"),
        IF(raft_set_count(&candidates), "Candidates: %s.",
           node_names_or_count(page->scenario, &candidates, 30)),
        IF(raft_set_count(&stopped), "Down or blocked: %s.",
           node_names_or_count(page->scenario, &stopped, 30)));
}

static void write_missed_target(const struct page *page)
{
    const struct run *run = page->report->run;
    const struct place *place = &run->scenario->items[run->cluster->missed_item - 1].place;
    doc_print(page->doc, "    %s\n", suite_place(run->scenario, place));
    DOC_SAY(page->doc, describe_roles(page), .indent = 4);
}

/* ---- the commands ---- */

static const char *shrink_command(const struct page *page)
{
    const struct stream *stream = page->report->run->cluster->stream;
    const struct judge *loss = stream_find_loss(stream);
    return str("%s%s --out min.json", page_seed_command(page, "shrink"),
               IF(loss && loss != &stream->judge, " --rule %s", loss->rule));
}

static const char *replay_command(const struct failed_run *failed)
{
    const struct run *run = failed->report->run;
    return failed->one->swarm ? suite_seed_command(failed->suite, failed->one, run->seed)
                              : JOIN(" ", report_replay(failed->report),
                                     IF(run->verdict == VERDICT_NONDETERMINISTIC, "--verify"));
}

static void write_commands(const struct failed_run *failed, const struct page *page)
{
    const struct suite *suite = failed->suite;
    const struct suite_case *one = failed->one;
    const struct run *run = page->report->run;
    bool varies = run->verdict == VERDICT_NONDETERMINISTIC;
    const char *again = replay_command(failed);
    /* A schedule of the swarm has no file until that command writes it. */
    const char *save = IF(one->swarm, "%s >/dev/null", again);
    struct report lenient = *page->report; /* explain judges nothing */
    lenient.settings = &suite->lenient;
    const char *explain = str("%s --seed %" PRIu64, report_command(&lenient, "explain"), run->seed);
    suite_command_line("again", again, page->doc);
    if (run->verdict == VERDICT_SAFETY)
        suite_command_line("shrink", JOIN("; ", save, shrink_command(page)), page->doc);
    if (!varies)
        suite_command_line("why", JOIN("; ", save, explain), page->doc);
}

/* ---- the whole ---- */

static void write_end_state(const struct failed_run *failed, uint32_t candidates, struct doc *doc)
{
    const struct lines lines = end_state_lines(failed->standstill, candidates);
    for (const struct labelled_line *line = lines.items; line < lines.items + lines.count; line++)
        if (line->heading)
            DOC_SAY(doc, line->text, .indent = 4);
        else
            DOC_SAY(doc, line->text, .label = str("    %s", line->label), .indent = 8);
}

const char *suite_describe_failure(const struct failed_run *failed)
{
    struct doc lines = {.columns = COLUMNS_USUAL}, *doc = &lines;
    const struct run *run = failed->report->run;
    const struct run_cause *cause = failed->cause;
    const struct page page = {failed->report, run->scenario, doc,
                              .name_width = PAGE_NAME_WIDTH_MAX};
    print_node_behaviour_warning(silent_node_find(run->silence, run->cluster), doc);
    if (failed->one->swarm)
        DOC_SAY(doc, run->scenario->description, .indent = 4);
    if (cause->loses)
        DOC_SAY(doc, str("Data was lost: see rule %s below.", cause->name), .indent = 4);
    if (cause->judge)
        page_broken_rules(&page);
    else if (cause->kind == SUITE_HARM)
        write_harms(&page);
    else if (cause->kind == SUITE_EXPECTATION && cause->check)
        write_all_missed(failed->one, &page, cause->check);
    else if (cause->kind == SUITE_UNDECIDED && run->end == RUN_MISSED_TARGET)
        write_missed_target(&page);
    write_end_state(failed, CANDIDATES_SHOWN, doc);
    page_user_log(&page);
    write_commands(failed, &page);
    return str_take(doc_text(doc));
}

const char *suite_describe_failure_briefly(const struct failed_run *failed)
{
    struct doc lines = {.columns = COLUMNS_USUAL}, *doc = &lines;
    const struct run *run = failed->report->run;
    const struct silent_node silence = silent_node_find(run->silence, run->cluster);
    if (failed->cause->type == FAILED_RULE)
        DOC_SAY(doc, failed->cause->judge->sentence, .indent = 4);
    const char *lost_read = describe_lost_read(run, failed->report->evidence);
    if (failed->cause->check && *lost_read)
        DOC_SAY(doc, lost_read, .indent = 4);
    if (node_was_silent(silence))
        print_node_behaviour_warning(silence, doc);
    if (failed->cause->type == FAILED_NO_LEADER)
        write_end_state(failed, END_KIND_CANDIDATES, doc);
    suite_command_line("again", replay_command(failed), doc);
    return str_take(doc_text(doc));
}
