/* Words about one run that failed: where in the plan it says what it should have been, what it was,
 * and the commands that show it again. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/suite/parts.h"
#include "sim/observe/measure/metric.h"
#include "sim/show/notes.h"
#include "sim/show/terminal/page.h"

enum { COLUMNS = 80, MISSED_SHOWN = 3 };

struct report suite_report(const struct suite *suite, const struct run *run,
                           const struct evidence *evidence)
{
    return (struct report){.run = run,
                           .evidence = evidence,
                           .program = suite->program,
                           .settings = suite->settings,
                           .flags = "",
                           .columns = COLUMNS};
}

struct text *suite_command_line(const char *label, struct doc *doc)
{
    doc_print(doc, "    ");
    return doc_command(doc, label, 11);
}

void suite_write_place(const struct scenario *scenario, const struct place *place, struct doc *doc)
{
    doc_print(doc, "    ");
    text_escape(doc_text(doc), place->line ? scenario->file : "--set");
    if (place->line)
        doc_print(doc, ":%u:%u", place->line, place->column);
}

/* ---- an expectation ---- */

static bool is_missed(const struct expectation_result *finding)
{
    return !finding->held && !finding->unchecked;
}

void suite_write_finding(const struct expectation_result *finding, struct doc *doc)
{
    const char *wanted = finding->bound ? finding->bound->text : finding->expectation->word;
    struct text text = {0};
    if (finding->runs_needed)
        text_add(&text, "needs %s to check %s", short_counted(finding->runs_needed, "run").text,
                 wanted);
    else
        text_add(&text, "wanted %s, got %s", wanted, finding->got_text);
    doc_print(doc, "    %s", finding->expectation->text);
    doc_item(doc, 8, 3, text_of(&text));
    doc_print(doc, "\n");
    suggest_objectives_if_no_failover(finding, 1, doc);
    text_close(&text);
}

/* A schedule of the swarm has no file to point to. */
static void write_missed(const struct suite_case *one, const struct expectation_result *finding,
                         struct doc *doc)
{
    if (!one->swarm) {
        suite_write_place(&one->scenario, &finding->expectation->place, doc);
        doc_print(doc, "  $.expect\n");
    }
    suite_write_finding(finding, doc);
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

static void add_phase(struct text *text, const char *name, uint64_t from_ns, uint64_t to_ns)
{
    if (from_ns != UINT64_MAX && to_ns != UINT64_MAX && to_ns >= from_ns)
        text_add(text, "%s %s %s", text->data[text->count - 1] == ':' ? "" : ",", name,
                 short_span(to_ns - from_ns).text);
}

/* Where the time went, when it is about a time without a leader. */
static void write_slowest(const struct page *page, const struct expectation_result *finding)
{
    struct metric_ref ref;
    const char *statistic;
    struct text *text = doc_paragraph(page->doc, "", 4);
    bool known = finding->bound && expectation_resolve(finding->expectation, &ref, &statistic);
    if (!known || ref.metric->kind != METRIC_EPISODE || ref.metric->unit != UNIT_MS)
        return;
    const struct episode *episode = slowest(page->report->run, &ref);
    if (!episode)
        return;
    text_add(text, "The slowest outage began at %s (cause: %s). Time per phase:",
             short_at(episode->begin_ns).text, cause_name(episode->cause));
    for (enum phase phase = 0; phase < PHASE_COUNT; phase++)
        if (phase != PHASE_NO_QUORUM || episode->quorum_ns > episode->begin_ns)
            add_phase(text, phase_words(phase), phase_begins_ns(episode, phase),
                      phase_begins_ns(episode, phase + 1));
    if (episode->outcome == OUTCOME_OPEN)
        text_add(text, ". It had not ended when the run did");
    text_add(text, ".");
}

static void write_all_missed(const struct suite_case *one, const struct page *page)
{
    const struct run *run = page->report->run;
    const struct expectation_result *first = NULL;
    uint32_t shown = 0;
    for (uint32_t i = 0; i < run->finding_count && shown < MISSED_SHOWN; i++)
        if (is_missed(&run->findings[i])) {
            write_missed(one, &run->findings[i], page->doc);
            first = first ? first : &run->findings[i];
            shown++;
        }
    if (run->missed_count > shown)
        doc_print(page->doc, "    and %u more\n", run->missed_count - shown);
    if (first)
        write_slowest(page, first);
}

/* ---- a harm under "strict" ---- */

/* Prints each clause of the run's account on its own line. */
static void write_account(const struct page *page)
{
    struct text account = {0};
    account_text(page->report->run, &account);
    doc_print(page->doc, "    On seed %" PRIu64 ":\n", page->report->run->seed);
    for (const char *at = text_of(&account), *end; *at; at = *end ? end + 2 : end) {
        end = strstr(at, "; ") ? strstr(at, "; ") : strchr(at, '\0');
        text_add(doc_paragraph(page->doc, "    -", 6), "%.*s", (int)(end - at), at);
    }
    text_close(&account);
}

static void write_harms(const struct page *page)
{
    const struct run *run = page->report->run;
    write_account(page);
    struct text *text = doc_paragraph(page->doc, "", 4);
    text_add(text, "If that is intended, add");
    uint32_t unexpected = run->account.harms & account_unexpected(&run->account);
    for (uint32_t left = unexpected & ~harms_implied(unexpected); left;) {
        enum harm_id id = harms_pop_most_serious(&left, run->account.outweighed);
        text_add(text, " \"%s\"%s", harm_at(id)->name, left ? "," : "");
    }
    text_add(text, " to the scenario's \"expected_harms\".");
}

/* ---- an item that hit nothing, or a limit ---- */

/* Who had which role when the run ended. */
static void add_roles(const struct page *page, struct text *text)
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
    text_add(text, ". At that time, ");
    text_add(text, "%s", page_set(page, &leaders, 30));
    text_add(text, "%s was leader", raft_set_count(&leaders) ? "" : "no node");
    if (raft_set_count(&candidates)) {
        text_add(text, ". Candidates: ");
        text_add(text, "%s", page_set(page, &candidates, 30));
    }
    if (raft_set_count(&stopped)) {
        text_add(text, ". Down or blocked: ");
        text_add(text, "%s", page_set(page, &stopped, 30));
    }
    text_add(text, ".");
}

static void write_undecided(const struct page *page)
{
    const struct run *run = page->report->run;
    if (run->end == RUN_MISSED_TARGET) {
        suite_write_place(run->scenario, &run->scenario->items[run->cluster->missed_item - 1].place,
                          page->doc);
        doc_print(page->doc, "\n");
    }
    struct text *text = doc_paragraph(page->doc, "", 4);
    text_add(text, "%s", run->why);
    if (run->end == RUN_MISSED_TARGET)
        add_roles(page, text);
}

/* ---- the commands ---- */

/* Begins a command that reads the scenario's file. A schedule of the swarm has none until it is
 * written. */
static struct text *file_command(const struct suite *suite, const struct suite_case *one,
                                 const struct page *page, const char *label)
{
    struct text *text = doc_command(page->doc, label, 11);
    if (one->swarm) {
        suite_seed_command(suite, one, page->report->run->seed, text);
        text_add(text, " >/dev/null; ");
    }
    return text;
}

static void write_commands(const struct suite *suite, const struct suite_case *one,
                           const struct page *page)
{
    enum verdict verdict = page->report->run->verdict;
    struct text *again = doc_command(page->doc, "    again", 11);
    if (one->swarm) {
        suite_seed_command(suite, one, page->report->run->seed, again);
    } else {
        text_add(again, "%s", report_replay(page->report));
        text_add(again, "%s", verdict == VERDICT_NONDETERMINISTIC ? " --verify" : "");
    }
    if (verdict == VERDICT_SAFETY && suite->can_shrink) {
        struct text *small = file_command(suite, one, page, "    shrink");
        const struct stream *stream = page->report->run->cluster->stream;
        const struct judge *loss = stream_find_loss(stream);
        text_add(small, "%s", page_seed_command(page, "shrink"));
        if (loss && loss != &stream->judge)
            text_add(small, " --rule %s", loss->rule);
        text_add(small, " --out min.json");
    }
    if (!suite->can_explain || verdict == VERDICT_NONDETERMINISTIC)
        return;
    struct report lenient = *page->report; /* explain judges nothing */
    lenient.settings = &suite->lenient;
    struct text *why = file_command(suite, one, page, "    why");
    text_add(why, "%s", report_command(&lenient, "explain"));
    text_add(why, " --seed %" PRIu64, lenient.run->seed);
}

void suite_write_failure(const struct suite *suite, const struct suite_case *one,
                         const struct report *report, struct doc *doc)
{
    const struct run *run = report->run;
    const struct page page = {report, run->scenario, doc, .name_width = PAGE_NAME_WIDTH_MAX};
    const struct judge *loss = stream_find_loss(run->cluster->stream);
    print_node_behaviour_warning(silent_node_find(run->silence, run->cluster), doc);
    if (one->swarm)
        text_add(doc_paragraph(doc, "", 4), "%s", run->scenario->description);
    switch (run->verdict) {
    case VERDICT_SAFETY:
        if (loss)
            text_add(doc_paragraph(doc, "", 4), "Data was lost: see rule %s below.", loss->rule);
        page_broken_rules(&page);
        break;
    case VERDICT_EXPECTATION:
        if (run_failure(run).harm < HARM_COUNT)
            write_harms(&page);
        else
            write_all_missed(one, &page);
        break;
    case VERDICT_UNDECIDED:
        write_undecided(&page);
        break;
    case VERDICT_LIVENESS:
        text_add(doc_paragraph(doc, "", 4), "%s", run_liveness(run).text);
        break;
    case VERDICT_NONDETERMINISTIC:
        text_add(doc_paragraph(doc, "", 4), "%s", run->why);
        break;
    case VERDICT_PASS:
    case VERDICT_COUNT:
        break;
    }
    page_user_log(&page);
    write_commands(suite, one, &page);
}
