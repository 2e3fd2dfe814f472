#include "sim/search/explore/page.h"

#include <inttypes.h>
#include <stdio.h>

#include "sim/backends/backend.h"
#include "sim/base/object.h"
#include "sim/base/quantity.h"
#include "sim/scenario/round_trip.h"
#include "sim/show/document.h"
#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/terminal/page.h"

enum { SHOWN_MAX = 40, INDENT = 11 };

static enum judgement_word word_of(const struct explore *explore, const struct discovery *one)
{
    if (one->trial.end != EXPLORE_HARMED)
        return one->trial.end == EXPLORE_UNDECIDED ? JUDGED_UNDECIDED : JUDGED_FAIL;
    bool fails = harms_have(harms_that_fail(explore->counts.unexpected, explore->strict),
                            harm_find(one->trial.rule));
    return fails ? JUDGED_FAIL : JUDGED_WARN;
}

static enum light search_light(const struct explore_report *report)
{
    return light_of(explore_status(report->explore) == 0, report->explore->counts.harms);
}

/* The place of a discovery on the page: crashes of raftsim, the harms in the order of their table
 * with failures before passes, then what is undecided. */
enum { RANK_LAST = 2 * HARM_COUNT + 1 };

static uint32_t rank_of(const struct discovery *one)
{
    if (one->trial.end == EXPLORE_HARMED)
        return 2 * harm_find(one->trial.rule) + 2;
    if (one->trial.end == EXPLORE_SAFETY || one->trial.end == EXPLORE_LIVENESS)
        return 2 * (one->trial.end == EXPLORE_SAFETY ? HARM_safety : HARM_no_leader) + 1;
    if (one->trial.end == EXPLORE_EXPECTATION)
        return 2 * HARM_no_leader + 1;
    return one->trial.end > EXPLORE_SAFETY ? 0 : RANK_LAST;
}

/* The one command that shows it again. */
static const char *replay_command(const struct explore_report *report, size_t i)
{
    const char *program = str_shell(report->program);
    if (report->paths)
        return str("%s run %s%s", program, str_shell(report->paths[i]), report->backends);
    return str("%s explore %s%s --schedule %s --out found", program,
               report->file ? str_shell(report->file) : "--swarm", report->flags,
               report->explore->found[i].name);
}

static void print_discovery(const struct explore_report *report, size_t i, struct doc *doc)
{
    const struct discovery *one = &report->explore->found[i];
    const char *title = one->trial.end == EXPLORE_LIVENESS ? "no working leader"
                        : one->trial.end == EXPLORE_HARMED
                            ? harm_at(harm_find(one->trial.rule))->title
                            : one->trial.rule;
    doc_print(doc, "  %-8s %s", judgement_word_name(word_of(report->explore, one)), title);
    doc_item(doc, INDENT, 3, str_counted(one->schedules, "run"));
    doc_print(doc, "\n");
    DOC_SAY(doc, str("triggered by: %s", one->trial.cause), .indent = INDENT);
    DOC_SAY(doc, one->trial.detail, .indent = INDENT);
    last_output_print(one->trial.last_output.text, doc);
    DOC_COMMAND(doc, replay_command(report, i), .indent = INDENT);
}

static const char *searched_words(const struct explore_counts *counts)
{
    return str(
        "%s%s", str_counted(counts->schedules, "schedule"),
        IF(counts->storms, " and %s of repeated faults", str_counted(counts->storms, "storm")));
}

/* Describes the runs that ended in this way, with the first of them as an example. */
static const char *ending_words(const struct explore_report *report, enum explore_end end)
{
    static const char *const endings[] = {
        [EXPLORE_UNDECIDED] = "could not be judged",   [EXPLORE_EXPECTATION] = "did not recover",
        [EXPLORE_LIVENESS] = "violated liveness",      [EXPLORE_SAFETY] = "failed",
        [EXPLORE_NONDETERMINISTIC] = "did not repeat", [EXPLORE_DIED] = "crashed raftsim"};
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    const char *runs = str(
        "%s %s", format_runs_out_of_total(counts->by_end[end], counts->schedules + counts->storms),
        endings[end]);
    for (size_t i = 0; i < explore->found_count; i++) {
        const struct discovery *one = &explore->found[i];
        if (one->trial.end != end)
            continue;
        const char *example =
            end == EXPLORE_SAFETY        ? broken_rule_text(report->scenario, one->trial.rule)
            : end == EXPLORE_EXPECTATION ? str("the check %s failed", one->trial.rule)
                                         : one->trial.detail;
        return str("%s%s %s", runs, counts->by_end[end] > 1 ? "; in the first," : ":", example);
    }
    return runs;
}

static const char *worst_harm_words(const struct explore *explore)
{
    const struct explore_counts *counts = &explore->counts;
    enum harm_id id = harms_first_in_table(counts->unexpected ? counts->unexpected : counts->harms);
    return str("%s%s %s%s", counts->unexpected ? "" : "as expected, ",
               format_runs_out_of_total(counts->by_harm[id], counts->schedules + counts->storms),
               harm_at(id)->predicate,
               explore->strict && counts->unexpected ? harm_failure_note(id) : "");
}

static const char *reason_of(const struct explore_report *report, bool undecided)
{
    const struct explore_counts *counts = &report->explore->counts;
    enum explore_end worst = EXPLORE_DIED;
    while (worst > EXPLORE_HELD && !counts->by_end[worst])
        worst--;
    if (report->signal)
        return str("the search was interrupted after %s", searched_words(counts));
    if (worst > EXPLORE_UNDECIDED || (worst == EXPLORE_UNDECIDED && undecided))
        return ending_words(report, worst);
    if (undecided)
        return "recovery could not be checked in any schedule";
    if (counts->harms)
        return worst_harm_words(report->explore);
    bool left_out = report->scenario && report->scenario->item_count && !report->explore->steps;
    return str("no failure or harm in %s%s%s", searched_words(counts),
               IF(counts->accepted, ", except that an accepted rule was violated"),
               IF(left_out, "; the file's own faults were left out"));
}

static struct judgement explore_judgement(const struct explore_report *report)
{
    enum judgement_word word = judgement_word_for(report->status, search_light(report));
    return judgement_of(word, reason_of(report, word == JUDGED_UNDECIDED));
}

static void print_found(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    size_t failures = 0;
    if (counts->accepted)
        doc_print(doc, "An accepted rule was violated in %s.\n",
                  str_counted(counts->accepted, "run"));
    notes_print(report->scenario, NULL, doc);
    for (uint32_t rank = 0; rank <= RANK_LAST; rank++)
        for (size_t i = 0; i < explore->found_count; i++)
            if (rank_of(&explore->found[i]) == rank &&
                (explore->found[i].trial.end == EXPLORE_HARMED || failures++ < SHOWN_MAX))
                print_discovery(report, i, doc);
    if (failures > SHOWN_MAX)
        doc_print(doc, "  and %zu more causes (--format json lists them all)\n",
                  failures - SHOWN_MAX);
    if (counts->liveness_judged < counts->schedules)
        doc_print(doc, "Recovery could not be checked in %s of %s.\n",
                  str_count(counts->schedules - counts->liveness_judged),
                  str_counted(counts->schedules, "schedule"));
}

/* A name with its count, on a new line if this one is full. */
static void print_count(const char *name, uint32_t count, struct doc *doc)
{
    if (count)
        doc_item(doc, INDENT, 3, str("%s %" PRIu32, name, count));
}

static void print_coverage(const struct explore *explore, struct doc *doc)
{
    const struct coverage *coverage = &explore->coverage;
    uint32_t all = 0;
    for (size_t i = 0; i < action_count(); i++)
        all += coverage_of_fault(coverage, i);
    DOC_SAY(doc,
            str("The search reached %s. A state is a combination of a node's role, an incoming "
                "message and an active fault.%s",
                str_counted(all, "state"),
                all ? " These lists count the states by fault and by message:" : ""),
            .label = "COVERAGE", .indent = INDENT, .gap = true);
    if (all == 0)
        return;
    doc_print(doc, "  fault");
    for (size_t i = 0; i < action_count(); i++)
        print_count(action_at(i)->name, coverage_of_fault(coverage, i), doc);
    doc_print(doc, "\n  message");
    for (enum raft_message_kind kind = 0; kind < RAFT_MSG_KINDS; kind++)
        print_count(raft_message_name(kind), coverage_of_message(coverage, kind), doc);
    doc_print(doc, "\n");
}

static void print_work(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    double per_s = report->elapsed_s > 0 ? (double)counts->schedules / report->elapsed_s : 0;
    DOC_SAY(doc,
            str("Ran %s%s.", searched_words(counts),
                IF(counts->changed, ", including %s of earlier schedules",
                   str_counted(counts->changed, "mutation"))),
            .gap = true);
    doc_print(doc, "Simulated %s in %s, %s schedules/s.\n", str_span(counts->simulated_ns),
              str_span_ms(report->elapsed_s * 1e3), str_count((uint64_t)per_s));
    if (report->signal)
        doc_print(doc, "interrupted: these results cover only the schedules that finished\n");
}

/* The time is not repeatable, but the schedules that fitted into it are. */
static void print_budget(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    uint64_t count = explore->counts.schedules;
    DOC_SAY(doc, SENTENCES(str("The search used up its budget of %s; use --budget to change it.",
                               str_duration(report->spent_budget_ns)),
                           IF(count, "To repeat the search, use --seeds %" PRIu64 "..%" PRIu64 ".",
                              explore->first, explore->first + count - 1)));
}

/* Only schedules that were drawn anew are independent trials. If a failure has a chance of 3 in n,
 * n trials all miss it with a chance of 5 % at most. */
static const char *outlook_words(const struct explore *explore)
{
    enum { SCHEDULES_MIN = 100 };
    const struct outlook later = explore_outlook(explore);
    uint64_t independent = explore->counts.schedules - explore->counts.changed;
    if (explore->counts.schedules < SCHEDULES_MIN)
        return "Too few schedules ran to estimate what a longer search would find.";
    return str("The last %s schedules added %s and %s. Doubling the search %s. "
               "The search may have missed failures that occur in fewer than 1 in %s schedules.",
               str_count(later.schedules), str_counted(later.states, "state"),
               str_counted(later.findings, "finding"),
               later.states || later.findings ? "may add similar numbers"
                                              : "will probably add little",
               str_count(round_down(independent / 3, 2)));
}

/* A user's scenario keeps its own links and disks, and gets a note if they are too slow. */
static const char *round_trip_words(const struct explore_report *report)
{
    const char *name = report->scenario ? NULL : report->explore->swarm.backend;
    const char *limit = name ? round_trip_limit_text(backend_find(name)) : "";
    return IF(*limit, "%s Apart from faults, the random clusters keep within that.", limit);
}

void explore_page(const struct explore_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    const char *subject = report->file ? str("%s: %s", str_escaped(report->file), report->searched)
                                       : str("%s on random clusters", report->searched);
    head_print(&(struct head){.judgement = explore_judgement(report), .ran = subject}, &doc);
    if (report->scenario)
        DOC_SAY(&doc, settings_caveat(report->scenario));
    DOC_SAY(&doc, round_trip_words(report));
    print_found(report, &doc);
    if (!report->explore->name) { /* else one schedule is shown again */
        print_coverage(report->explore, &doc);
        if (report->explore->mode == EXPLORE_DRAWN)
            DOC_SAY(&doc, outlook_words(report->explore), .label = "MORE TIME", .indent = INDENT,
                    .gap = true);
        print_work(report, &doc);
        if (report->spent_budget_ns)
            print_budget(report, &doc);
    }
    doc_write(&doc, out);
}

/* ---- JSON ---- */

static cJSON *tree_of_example(const struct explore_report *report, size_t i)
{
    const struct discovery *one = &report->explore->found[i];
    cJSON *object = OBJECT(KEY("cause", one->trial.cause), KEY("detail", one->trial.detail));
    last_output_add_json(object, one->trial.last_output.text);
    return ADD_KEYS(object, KEY("schedule", one->name), KEY("faults", one->trial.faults),
                    KEY_OR_NULL(report->paths, "file", report->paths[i]),
                    KEY("replay", replay_command(report, i)));
}

static cJSON *tree_of_failure(const struct explore_report *report, size_t i)
{
    static const char *const verdicts[] = {[EXPLORE_UNDECIDED] = "undecided",
                                           [EXPLORE_EXPECTATION] = "expectation",
                                           [EXPLORE_LIVENESS] = "liveness",
                                           [EXPLORE_SAFETY] = "safety",
                                           [EXPLORE_NONDETERMINISTIC] = "nondeterministic",
                                           [EXPLORE_DIED] = "died"};
    const struct discovery *one = &report->explore->found[i];
    must(one->trial.end > EXPLORE_HARMED);
    bool has_rule = one->trial.end == EXPLORE_SAFETY || one->trial.end == EXPLORE_EXPECTATION;
    return OBJECT(KEY("verdict", verdicts[one->trial.end]),
                  KEY_OR_NULL(has_rule, "rule", one->trial.rule), KEY("schedules", one->schedules),
                  KEYS_OF(tree_of_example(report, i)));
}

/* A harm has an example if a schedule passed with it; failures have theirs in "found". */
static cJSON *tree_of_harms(const struct explore_report *report)
{
    const struct explore *explore = report->explore;
    cJSON *list = cJSON_CreateArray();
    for (uint32_t left = explore->counts.harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        cJSON *item = tree_of_harm(id, !harms_have(explore->counts.unexpected, id));
        ADD_KEYS(item, KEY("schedules", explore->counts.by_harm[id]));
        for (size_t i = 0; i < explore->found_count; i++)
            if (explore->found[i].trial.end == EXPLORE_HARMED &&
                harm_find(explore->found[i].trial.rule) == id)
                ADD_KEYS(item, KEYS_OF(tree_of_example(report, i)));
        ADD_ITEM(list, item);
    }
    return list;
}

static cJSON *tree_of_coverage(const struct coverage *coverage)
{
    uint32_t all = 0;
    cJSON *faults = cJSON_CreateObject(), *messages = cJSON_CreateObject();
    for (size_t i = 0; i < action_count(); i++) {
        all += coverage_of_fault(coverage, i);
        ADD_KEYS(faults, KEY(action_at(i)->name, coverage_of_fault(coverage, i)));
    }
    for (enum raft_message_kind kind = 0; kind < RAFT_MSG_KINDS; kind++)
        ADD_KEYS(messages, KEY(raft_message_name(kind), coverage_of_message(coverage, kind)));
    return OBJECT(KEY("states", all), KEY("faults", faults), KEY("messages", messages));
}

void explore_json(const struct explore_report *report, FILE *out)
{
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    const struct outlook later = explore_outlook(explore);
    cJSON *found = cJSON_CreateArray();
    for (size_t i = 0; i < explore->found_count; i++)
        if (explore->found[i].trial.end != EXPLORE_HARMED)
            ADD_ITEM(found, tree_of_failure(report, i));
    cJSON *object =
        OBJECT(KEY("schema", "raftsim-explore/1"), KEY("scenario", report->file),
               KEY("searched", report->searched), KEY("exit_status", (int64_t)report->status),
               KEY("schedules", counts->schedules), KEY("storms", counts->storms),
               KEY("accepted", counts->accepted),
               KEY("judgement", tree_of_judgement(explore_judgement(report))),
               KEY("light", light_name(search_light(report))), KEY("harms", tree_of_harms(report)));
    notes_add_json(object, report->scenario);
    ADD_KEYS(
        object, KEY("liveness_judged", counts->liveness_judged), KEY("changed", counts->changed),
        KEY("kept", explore->corpus_count), KEY("undecided", counts->by_end[EXPLORE_UNDECIDED]),
        KEY("events", counts->events), KEY("simulated_ms", tree_of_ms(counts->simulated_ns)),
        KEY("found", found), KEY("coverage", tree_of_coverage(&explore->coverage)),
        KEY("later_half", OBJECT(KEY("schedules", later.schedules), KEY("states", later.states),
                                 KEY("findings", later.findings))),
        KEY("budget_spent", (bool)report->spent_budget_ns), KEY("elapsed_s", report->elapsed_s));
    tree_write(object, out);
}
