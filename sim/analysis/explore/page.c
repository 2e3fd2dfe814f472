#include "sim/analysis/explore/page.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/base/quantity.h"
#include "sim/show/document.h"
#include "sim/show/json/tree.h"
#include "sim/show/light.h"
#include "sim/show/notes.h"
#include "sim/show/run_judgement.h"
#include "sim/show/terminal/page.h"

enum { SHOWN_MAX = 40, INDENT = 11 };

static enum judgement_word word_of(const struct explore *explore, const struct discovery *one)
{
    if (one->end != EXPLORE_HARMED)
        return one->end == EXPLORE_UNDECIDED ? JUDGED_UNDECIDED : JUDGED_FAIL;
    bool fails = explore->strict && harms_have(explore->counts.unexpected, harm_find(one->rule));
    return fails ? JUDGED_FAIL : JUDGED_WARN;
}

static enum light search_light(const struct explore *explore)
{
    return light_of(explore_status(explore) == 0, explore->counts.harms);
}

/* The place of a discovery on the page: crashes of raftsim, the harms in the order of their table
 * with failures before passes, then what is undecided. */
enum { RANK_LAST = 2 * HARM_COUNT + 1 };

static uint32_t rank_of(const struct discovery *one)
{
    if (one->end == EXPLORE_HARMED)
        return 2 * harm_find(one->rule) + 2;
    if (one->end == EXPLORE_SAFETY || one->end == EXPLORE_LIVENESS)
        return 2 * (one->end == EXPLORE_SAFETY ? HARM_safety : HARM_no_leader) + 1;
    if (one->end == EXPLORE_EXPECTATION)
        return 2 * HARM_no_leader + 1;
    return one->end == EXPLORE_DIED ? 0 : RANK_LAST;
}

/* The one command that shows it again. */
static void add_replay(const struct explore_report *report, size_t i, struct text *text)
{
    text_shell(text, report->program);
    if (report->paths) {
        text_add(text, " run ");
        text_shell(text, report->paths[i]);
        text_add(text, "%s", report->backends);
        return;
    }
    text_add(text, " explore ");
    if (report->file)
        text_shell(text, report->file);
    else
        text_add(text, "--swarm");
    text_add(text, "%s --schedule %s --out found", report->flags, report->explore->found[i].name);
}

static void print_discovery(const struct explore_report *report, size_t i, struct doc *doc)
{
    const struct discovery *one = &report->explore->found[i];
    doc_print(doc, "  %-8s %s", judgement_word_name(word_of(report->explore, one)),
              one->end == EXPLORE_LIVENESS ? "no working leader"
              : one->end == EXPLORE_HARMED ? harm_at(harm_find(one->rule))->title
                                           : one->rule);
    text_column(doc_text(doc), doc_is_narrow(doc) ? 42 : 62, 2);
    doc_print(doc, "%s\n", short_counted(one->schedules, "run").text);
    text_add(doc_paragraph(doc, "", INDENT), "triggered by: %s", one->cause);
    text_add(doc_paragraph(doc, "", INDENT), "%s", one->detail);
    last_output_print(one->last_output.text, doc);
    add_replay(report, i, doc_command(doc, "", INDENT));
}

static void add_searched(const struct explore_counts *counts, struct text *text)
{
    text_add(text, "%s", short_counted(counts->schedules, "schedule").text);
    if (counts->storms)
        text_add(text, " and %s of repeated faults", short_counted(counts->storms, "storm").text);
}

/* Adds the runs that ended in this way, with the first of them as an example. */
static void add_ending(const struct explore_report *report, enum explore_end end, struct text *text)
{
    static const char *const endings[] = {[EXPLORE_UNDECIDED] = "could not be judged",
                                          [EXPLORE_EXPECTATION] = "did not recover",
                                          [EXPLORE_LIVENESS] = "violated liveness",
                                          [EXPLORE_SAFETY] = "failed",
                                          [EXPLORE_DIED] = "crashed raftsim"};
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    text_add(text, "%s %s",
             format_runs_out_of_total(counts->by_end[end], counts->schedules + counts->storms).text,
             endings[end]);
    for (size_t i = 0; i < explore->found_count; i++) {
        const struct discovery *one = &explore->found[i];
        if (one->end != end)
            continue;
        text_add(text, "%s", counts->by_end[end] > 1 ? "; in the first, " : ": ");
        if (end == EXPLORE_SAFETY)
            text_add(text, "%s", broken_rule_text(report->scenario, one->rule));
        else if (end == EXPLORE_EXPECTATION)
            text_add(text, "the check %s failed", one->rule);
        else
            text_add(text, "%s", one->detail);
        return;
    }
}

static void add_worst_harm(const struct explore *explore, struct text *text)
{
    const struct explore_counts *counts = &explore->counts;
    enum harm_id id = harms_first_in_table(counts->unexpected ? counts->unexpected : counts->harms);
    text_add(text, "%s%s %s", counts->unexpected ? "" : "as expected, ",
             format_runs_out_of_total(counts->by_harm[id], counts->schedules + counts->storms).text,
             harm_at(id)->predicate);
    if (explore->strict && counts->unexpected)
        text_add(text, "; strict mode fails on any unexpected harm");
}

static struct judgement explore_judgement(const struct explore_report *report)
{
    const struct explore_counts *counts = &report->explore->counts;
    struct judgement judgement = {
        .word = judgement_word_for(report->status, search_light(report->explore))};
    struct text *reason = &judgement.reason;
    enum explore_end worst = EXPLORE_DIED;
    while (worst > EXPLORE_HELD && !counts->by_end[worst])
        worst--;
    bool undecided = judgement.word == JUDGED_UNDECIDED;
    if (report->signal) {
        text_add(reason, "the search was interrupted after ");
        add_searched(counts, reason);
    } else if (worst > EXPLORE_UNDECIDED || (worst == EXPLORE_UNDECIDED && undecided)) {
        add_ending(report, worst, reason);
    } else if (undecided) {
        text_add(reason, "recovery could not be checked in any schedule");
    } else if (counts->harms) {
        add_worst_harm(report->explore, reason);
    } else {
        text_add(reason, "no failure or harm in ");
        add_searched(counts, reason);
        if (counts->accepted)
            text_add(reason, ", except that an accepted rule was violated");
        if (report->scenario && report->scenario->item_count && !report->explore->steps)
            text_add(reason, "; the file's own faults were left out");
    }
    return judgement;
}

static void print_found(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    const struct explore_counts *counts = &explore->counts;
    size_t failures = 0;
    if (counts->accepted)
        doc_print(doc, "An accepted rule was violated in %s.\n",
                  short_counted(counts->accepted, "run").text);
    notes_print(report->scenario, NULL, doc);
    for (uint32_t rank = 0; rank <= RANK_LAST; rank++)
        for (size_t i = 0; i < explore->found_count; i++)
            if (rank_of(&explore->found[i]) == rank &&
                (explore->found[i].end == EXPLORE_HARMED || failures++ < SHOWN_MAX))
                print_discovery(report, i, doc);
    if (failures > SHOWN_MAX)
        doc_print(doc, "  and %zu more causes (--format json lists them all)\n",
                  failures - SHOWN_MAX);
    if (counts->liveness_judged < counts->schedules)
        doc_print(doc, "Recovery could not be checked in %s of %s.\n",
                  short_count(counts->schedules - counts->liveness_judged).text,
                  short_counted(counts->schedules, "schedule").text);
}

/* A name with its count, on a new line if this one is full. */
static void print_count(const char *name, uint32_t count, struct doc *doc)
{
    char pair[64];
    snprintf(pair, sizeof pair, "%s %" PRIu32, name, count);
    if (count)
        doc_item(doc, INDENT, 3, pair);
}

static void print_coverage(const struct explore *explore, struct doc *doc)
{
    const struct coverage *coverage = &explore->coverage;
    uint32_t all = 0;
    for (size_t i = 0; i < action_count(); i++)
        all += coverage_of_fault(coverage, i);
    text_add(doc_paragraph(doc, "\nCOVERAGE", INDENT),
             "The search reached %s. A state is a combination of a node's role, an incoming "
             "message and an active fault.%s",
             short_counted(all, "state").text,
             all ? " These lists count the states by fault and by message:" : "");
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
    struct text *ran = doc_paragraph(doc, "\n", 0);
    text_add(ran, "Ran ");
    add_searched(counts, ran);
    if (counts->changed)
        text_add(ran, ", including %s of earlier schedules",
                 short_counted(counts->changed, "mutation").text);
    text_add(ran, ".");
    doc_print(doc, "Simulated %s in %s, %s schedules/s.\n", short_span(counts->simulated_ns).text,
              short_span_ms(report->elapsed_s * 1e3).text, short_count((uint64_t)per_s).text);
    if (report->signal)
        doc_print(doc, "interrupted: these results cover only the schedules that finished\n");
}

/* The time is not repeatable, but the schedules that fitted into it are. */
static void print_budget(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    struct text *words = doc_paragraph(doc, "", 0);
    text_add(words, "The search used up its budget of %s; use --budget to change it.",
             short_duration(report->spent_budget_ns).text);
    if (explore->counts.schedules)
        text_add(words, " To repeat the search, use --seeds %" PRIu64 "..%" PRIu64 ".",
                 explore->first, explore->first + explore->counts.schedules - 1);
}

/* Only schedules that were drawn anew are independent trials. If a failure has a chance of 3 in n,
 * n trials all miss it with a chance of 5 % at most. */
static void print_outlook(const struct explore *explore, struct doc *doc)
{
    enum { SCHEDULES_MIN = 100 };
    const struct outlook later = explore_outlook(explore);
    uint64_t independent = explore->counts.schedules - explore->counts.changed;
    struct text *words = doc_paragraph(doc, "\nMORE TIME", INDENT);
    if (explore->counts.schedules < SCHEDULES_MIN) {
        text_add(words, "Too few schedules ran to estimate what a longer search would find.");
        return;
    }
    text_add(words, "The last %s schedules added %s and %s. ", short_count(later.schedules).text,
             short_counted(later.states, "state").text,
             short_counted(later.findings, "finding").text);
    text_add(words, "Doubling the search %s. ",
             later.states || later.findings ? "may add similar numbers"
                                            : "will probably add little");
    text_add(words,
             "The search may have missed failures that occur in fewer than 1 in %s schedules.",
             short_count(round_down(independent / 3, 2)).text);
}

void explore_page(const struct explore_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    struct judgement judgement = explore_judgement(report);
    judgement_print(&judgement, &doc);
    judgement_close(&judgement);
    struct text *words = doc_paragraph(&doc, "", 0);
    text_escape(words, report->file ? report->file : report->searched);
    if (report->file)
        text_add(words, ": %s", report->searched);
    else
        text_add(words, " on random clusters");
    if (report->scenario)
        text_add(doc_paragraph(&doc, "", 0), "%s", settings_caveat(report->scenario));
    print_found(report, &doc);
    if (!report->explore->name) { /* else one schedule is shown again */
        print_coverage(report->explore, &doc);
        if (report->explore->mode == EXPLORE_DRAWN)
            print_outlook(report->explore, &doc);
        print_work(report, &doc);
        if (report->spent_budget_ns)
            print_budget(report, &doc);
    }
    doc_write(&doc, out);
}

/* ---- JSON ---- */

static void add_example(const struct explore_report *report, size_t i, cJSON *item)
{
    const struct discovery *one = &report->explore->found[i];
    struct text replay = {0};
    cJSON_AddStringToObject(item, "cause", one->cause);
    cJSON_AddStringToObject(item, "detail", one->detail);
    last_output_add_json(item, one->last_output.text);
    cJSON_AddStringToObject(item, "schedule", one->name);
    tree_add_count(item, "faults", one->faults);
    tree_add_text(item, "file", report->paths ? report->paths[i] : NULL);
    add_replay(report, i, &replay);
    cJSON_AddStringToObject(item, "replay", text_of(&replay));
    text_close(&replay);
}

static cJSON *tree_of_failure(const struct explore_report *report, size_t i)
{
    static const char *const verdicts[] = {[EXPLORE_UNDECIDED] = "undecided",
                                           [EXPLORE_EXPECTATION] = "expectation",
                                           [EXPLORE_LIVENESS] = "liveness",
                                           [EXPLORE_SAFETY] = "safety",
                                           [EXPLORE_DIED] = "died"};
    const struct discovery *one = &report->explore->found[i];
    cJSON *item = cJSON_CreateObject();
    must(one->end > EXPLORE_HARMED);
    cJSON_AddStringToObject(item, "verdict", verdicts[one->end]);
    tree_add_text(item, "rule",
                  one->end == EXPLORE_SAFETY || one->end == EXPLORE_EXPECTATION ? one->rule : NULL);
    tree_add_count(item, "schedules", one->schedules);
    add_example(report, i, item);
    return item;
}

/* A harm has an example if a schedule passed with it; failures have theirs in "found". */
static void add_harms(const struct explore_report *report, cJSON *object)
{
    const struct explore *explore = report->explore;
    cJSON_AddStringToObject(object, "light", light_name(search_light(explore)));
    cJSON *list = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = explore->counts.harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        cJSON *item = tree_of_harm(id, !harms_have(explore->counts.unexpected, id));
        tree_add_count(item, "schedules", explore->counts.by_harm[id]);
        for (size_t i = 0; i < explore->found_count; i++)
            if (explore->found[i].end == EXPLORE_HARMED && harm_find(explore->found[i].rule) == id)
                add_example(report, i, item);
        cJSON_AddItemToArray(list, item);
    }
}

static cJSON *tree_of_coverage(const struct coverage *coverage)
{
    uint32_t all = 0;
    cJSON *object = cJSON_CreateObject();
    cJSON *faults = cJSON_CreateObject(), *messages = cJSON_CreateObject();
    for (size_t i = 0; i < action_count(); i++) {
        all += coverage_of_fault(coverage, i);
        tree_add_count(faults, action_at(i)->name, coverage_of_fault(coverage, i));
    }
    for (enum raft_message_kind kind = 0; kind < RAFT_MSG_KINDS; kind++)
        tree_add_count(messages, raft_message_name(kind), coverage_of_message(coverage, kind));
    tree_add_count(object, "states", all);
    cJSON_AddItemToObject(object, "faults", faults);
    cJSON_AddItemToObject(object, "messages", messages);
    return object;
}

static void add_outlook(const struct explore *explore, cJSON *parent)
{
    const struct outlook later = explore_outlook(explore);
    cJSON *object = cJSON_AddObjectToObject(parent, "later_half");
    tree_add_count(object, "schedules", later.schedules);
    tree_add_count(object, "states", later.states);
    tree_add_count(object, "findings", later.findings);
}

void explore_json(const struct explore_report *report, FILE *out)
{
    const struct explore *explore = report->explore;
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "schema", "raftsim-explore/1");
    tree_add_text(object, "scenario", report->file);
    cJSON_AddStringToObject(object, "searched", report->searched);
    tree_add_count(object, "exit_status", (uint64_t)report->status);
    tree_add_count(object, "schedules", explore->counts.schedules);
    tree_add_count(object, "storms", explore->counts.storms);
    tree_add_count(object, "accepted", explore->counts.accepted);
    struct judgement judgement = explore_judgement(report);
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
    add_harms(report, object);
    notes_add_json(object, report->scenario);
    tree_add_count(object, "liveness_judged", explore->counts.liveness_judged);
    tree_add_count(object, "changed", explore->counts.changed);
    tree_add_count(object, "kept", explore->corpus_count);
    tree_add_count(object, "undecided", explore->counts.by_end[EXPLORE_UNDECIDED]);
    tree_add_count(object, "events", explore->counts.events);
    tree_add_ms(object, "simulated_ms", explore->counts.simulated_ns);
    cJSON *list = cJSON_AddArrayToObject(object, "found");
    for (size_t i = 0; i < explore->found_count; i++)
        if (explore->found[i].end != EXPLORE_HARMED)
            cJSON_AddItemToArray(list, tree_of_failure(report, i));
    cJSON_AddItemToObject(object, "coverage", tree_of_coverage(&explore->coverage));
    add_outlook(explore, object);
    cJSON_AddBoolToObject(object, "budget_spent", report->spent_budget_ns > 0);
    tree_add_value(object, "elapsed_s", (struct value){true, report->elapsed_s});
    tree_print(object, out);
    cJSON_Delete(object);
}
