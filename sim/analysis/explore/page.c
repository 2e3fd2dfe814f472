#include "sim/analysis/explore/page.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim/show/document.h"
#include "sim/show/json/tree.h"

enum { SHOWN_MAX = 40, INDENT = 11 };

static const char *verdict_of(enum explore_end end)
{
    switch (end) {
    case EXPLORE_HELD:
        return "HELD";
    case EXPLORE_UNDECIDED:
        return "UNDECIDED";
    case EXPLORE_SAFETY:
        return "SAFETY";
    case EXPLORE_LIVENESS:
        return "LIVENESS";
    case EXPLORE_DIED:
        return "RAFTSIM";
    }
    return "";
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
    doc_print(doc, "  %-8s %s", verdict_of(one->end),
              one->end == EXPLORE_LIVENESS ? "no working leader" : one->rule);
    text_column(doc_text(doc), doc_is_narrow(doc) ? 42 : 62, 2);
    doc_print(doc, "%s schedule%s\n", short_count(one->schedules).text,
              one->schedules == 1 ? "" : "s");
    text_add(doc_paragraph(doc, "", INDENT), "needs: %s", one->cause);
    text_add(doc_paragraph(doc, "", INDENT), "%s", one->detail);
    add_replay(report, i, doc_command(doc, "", INDENT));
}

static void print_found(const struct explore_report *report, struct doc *doc)
{
    const struct explore *explore = report->explore;
    uint64_t schedules = explore->counts.schedules;
    if (explore->found_count == 0) {
        doc_print(doc, "NOTHING FOUND in %s schedule%s\n", short_count(schedules).text,
                  schedules == 1 ? "" : "s");
        return;
    }
    doc_print(doc, "FOUND in %s schedule%s, each rule and cause once\n",
              short_count(schedules).text, schedules == 1 ? "" : "s");
    for (enum explore_end end = EXPLORE_DIED; end > EXPLORE_HELD; end--)
        for (size_t i = 0; i < explore->found_count; i++)
            if (explore->found[i].end == end && i < SHOWN_MAX)
                print_discovery(report, i, doc);
    if (explore->found_count > SHOWN_MAX)
        doc_print(doc, "  and %zu more causes: --format json has them all\n",
                  explore->found_count - SHOWN_MAX);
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
             "%s states: a role, a message that reaches it, a fault at work",
             short_count(all).text);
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
    doc_print(doc, "\n%s schedule%s", short_count(counts->schedules).text,
              counts->schedules == 1 ? "" : "s");
    if (explore->corpus_count)
        doc_print(doc, ", %s of them changed from %s that reached new states",
                  short_count(counts->changed).text, short_count(explore->corpus_count).text);
    doc_print(doc, "\n%s h simulated, %s events; %s s, %s schedules/s\n",
              short_number((double)counts->simulated_ns / 3600e9, 1).text,
              short_count(counts->events).text, short_number(report->elapsed_s, 1).text,
              short_count((uint64_t)per_s).text);
    if (report->signal)
        doc_print(doc, "interrupted: this is about what was done until then\n");
}

void explore_page(const struct explore_report *report, FILE *out)
{
    struct doc doc = doc_terminal();
    struct text *words = doc_paragraph(&doc, "", 0);
    text_escape(words, report->file ? report->file : "any cluster");
    text_add(words, ": %s", report->searched);
    doc_print(&doc, "\n");
    print_found(report, &doc);
    if (!report->explore->name) { /* else one schedule is shown again */
        print_coverage(report->explore, &doc);
        print_work(report, &doc);
    }
    doc_write(&doc, out);
}

/* ---- JSON ---- */

static cJSON *tree_of_discovery(const struct explore_report *report, size_t i)
{
    const struct discovery *one = &report->explore->found[i];
    struct text replay = {0};
    cJSON *item = cJSON_CreateObject();
    bool ruled = one->end == EXPLORE_SAFETY;
    static const char *const verdicts[] = {"held", "undecided", "liveness", "safety", "died"};
    cJSON_AddStringToObject(item, "verdict", verdicts[one->end]);
    tree_add_text(item, "rule", ruled ? one->rule : NULL);
    cJSON_AddStringToObject(item, "cause", one->cause);
    cJSON_AddStringToObject(item, "detail", one->detail);
    cJSON_AddStringToObject(item, "schedule", one->name);
    tree_add_count(item, "schedules", one->schedules);
    tree_add_count(item, "faults", one->faults);
    tree_add_text(item, "file", report->paths ? report->paths[i] : NULL);
    add_replay(report, i, &replay);
    cJSON_AddStringToObject(item, "replay", text_of(&replay));
    text_close(&replay);
    return item;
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

void explore_json(const struct explore_report *report, FILE *out)
{
    const struct explore *explore = report->explore;
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "schema", "raftsim-explore/1");
    tree_add_text(object, "scenario", report->file);
    cJSON_AddStringToObject(object, "searched", report->searched);
    tree_add_count(object, "exit_status", (uint64_t)report->status);
    tree_add_count(object, "schedules", explore->counts.schedules);
    tree_add_count(object, "changed", explore->counts.changed);
    tree_add_count(object, "kept", explore->corpus_count);
    tree_add_count(object, "undecided", explore->counts.by_end[EXPLORE_UNDECIDED]);
    tree_add_count(object, "events", explore->counts.events);
    tree_add_ms(object, "simulated_ms", explore->counts.simulated_ns);
    cJSON *list = cJSON_AddArrayToObject(object, "found");
    for (size_t i = 0; i < explore->found_count; i++)
        cJSON_AddItemToArray(list, tree_of_discovery(report, i));
    cJSON_AddItemToObject(object, "coverage", tree_of_coverage(&explore->coverage));
    tree_add_value(object, "elapsed_s", (struct value){true, report->elapsed_s});
    tree_print(object, out);
    cJSON_Delete(object);
}
