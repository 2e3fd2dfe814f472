#include "sim/study/suite/cause.h"

#include <string.h>

#include "sim/backends/host.h"
#include "sim/backends/link.h"
#include "sim/base/paths.h"
#include "sim/base/suggest.h"
#include "sim/explain/end_kind.h"
#include "sim/observe/run/expectation.h"
#include "sim/observe/run/failure.h"
#include "sim/observe/run/run.h"

#define MESSAGE_PREFIX "message="
#define CRASH_PREFIX "crash="
#define NO_LEADER "no-leader"
#define NO_TARGET "no-target"
#define LIMIT "limit"
#define UNJUDGED "a run could not be judged"

/* ---- the causes of a run ---- */

static bool has_cause(const struct run_causes *causes, enum failure_cause type, const char *name)
{
    for (size_t i = 0; i < causes->count; i++)
        if (causes->items[i].type == type && strcmp(causes->items[i].name, name) == 0)
            return true;
    return false;
}

static void add(struct run_causes *causes, struct run_cause cause)
{
    if (has_cause(causes, cause.type, cause.name))
        return;
    causes->items = str_scope_grow(causes->items, causes->count, sizeof *causes->items);
    causes->items[causes->count++] = cause;
}

static void add_no_leader(struct run_causes *causes, enum suite_kind kind,
                          const struct expectation_result *check)
{
    add(causes, (struct run_cause){FAILED_NO_LEADER, NO_LEADER, kind, .check = check});
}

/* Returns the exception with which the output ends, or "". It gets its place, because a bare
 * AssertionError says nothing. The program has survived a traceback that other output follows. */
static const char *python_exception(const char *output)
{
    const char *place = "", *message = "";
    for (const char *at = output; *at; at += strcspn(at, "\n") + 1) {
        const char *line = str("%.*s", (int)strcspn(at, "\n"), at);
        if (starts_with(line, "  File \"")) {
            place = strrchr(line, '/') ? strrchr(line, '/') + 1 : line + strlen("  File \"");
            place = str("%.*s%s", (int)strcspn(place, "\""), place, place + strcspn(place, ","));
        }
        message = IF(*place && *line != ' ', "%s (%s)", line, place);
        place = *message ? "" : place;
    }
    return message;
}

/* Returns the first place in a Go stack trace that is outside the runtime, or "". */
static const char *go_place(const char *trace)
{
    for (const char *at = trace; *at; at += strcspn(at, "\n") + 1) {
        const char *path = *at == ' ' ? str("%.*s", (int)strcspn(at + 1, " \n"), at + 1) : "";
        if (strstr(path, ".go:") && !strstr(path, "runtime/"))
            return path_basename(path);
    }
    return "";
}

/* Returns the message in the last lines of standard error of a program that has exited, or "" if
 * they have none of a known form. Any of several panics may be the fatal one, so all count. */
static const char *message_of_program(const char *output)
{
    struct strs messages = {0};
    for (const char *at = output; *at; at += strcspn(at, "\n") + 1) {
        const char *line = str("%.*s", (int)strcspn(at, "\n"), at), *rest = at + strlen(line) + 1;
        if (starts_with(line, "panic: ") || starts_with(line, "fatal error: "))
            strs_add(&messages, str("%s%s", line, IF(*go_place(rest), " (%s)", go_place(rest))));
        else if (starts_with(line, "thread '") && *rest) /* Rust */
            strs_add(&messages, str("%s %.*s", line, (int)strcspn(rest, "\n"), rest));
    }
    strs_add(&messages, python_exception(output));
    return strs_join(messages, "; ");
}

static const char *own_message(const struct run *run, const struct judge *judge)
{
    const struct node_state *node = run->cluster->nodes[raft_set_next(&judge->nodes, 0)];
    const char *message = node->backend.build ? host_failure_message(node->raft) : NULL;
    if (!message) /* an elector failed */
        message = str("%.*s", judge->own_to - judge->own_from, judge->detail + judge->own_from);
    if (*message || !run->last_output.has_exited)
        return message;
    return message_of_program(run->last_output.text);
}

/* Keeps the flags valid that a program was given before it learned to answer "fail". They must not
 * become wider: a flag for an exit without a message does not cover an exception or a panic. */
static void name_exit_of_program(struct run_cause *cause, const struct run *run)
{
    const struct node_state *node = run->cluster->nodes[raft_set_next(&cause->judge->nodes, 0)];
    const char *description = node->backend.build ? host_failure_without_message(node->raft) : NULL;
    if (!description)
        return;
    const char *message = message_of_program(run->last_output.text);
    cause->exit_type = *message ? FAILED_MESSAGE : FAILED_CRASH;
    cause->exit_name = str_escaped(message_without_numbers(*message ? message : description));
}

static void add_violation(struct run_causes *causes, const struct run *run,
                          const struct judge *judge)
{
    struct run_cause cause = {FAILED_RULE, judge->rule, SUITE_SAFETY,
                              .loses = judge == stream_find_loss(run->cluster->stream),
                              .judge = judge};
    if (judge_library_failed(judge)) {
        const char *message = own_message(run, judge);
        const char *description = /* raftsim's, without the node's name and the quoted output */
            str("%.*s", judge->what_to - judge->what_from, judge->detail + judge->what_from);
        cause.type = *message ? FAILED_MESSAGE : FAILED_CRASH;
        cause.name = str_escaped(message_without_numbers(*message ? message : description));
        cause.kind = SUITE_LIBRARY;
        name_exit_of_program(&cause, run);
    }
    add(causes, cause);
}

static void add_violations(struct run_causes *causes, const struct run *run)
{
    const struct stream *stream = run->cluster->stream;
    if (stream_find_loss(stream))
        add_violation(causes, run, stream_find_loss(stream));
    add_violation(causes, run, &stream->judge);
    for (uint32_t i = 0; i < stream->damage_count; i++)
        add_violation(causes, run, &stream->damage[i]);
}

static bool is_about(const struct expectation_result *check, const char *word)
{
    return !check->bound && strcmp(check->expectation->metric, word) == 0;
}

static bool expects_no_liveness(const struct run *run)
{
    for (uint32_t i = 0; i < run->finding_count; i++)
        if (is_about(&run->findings[i], "liveness") && run->findings[i].held)
            return true;
    return false;
}

/* Returns true if the run unexpectedly ends without a leader, and the check measures only that
 * time, or has no final value because of it. */
static bool is_missed_for_lack_of_leader(const struct run *run,
                                         const struct expectation_result *check)
{
    const struct episode *outages;
    uint32_t count = measures_episodes(run->measures, &outages);
    uint32_t window = check->expectation->window;
    if (!check->bound)
        return is_about(check, "liveness") && (check->in_doubt || run->liveness_absent);
    if (!harms_have(run->account.harms, HARM_no_leader) ||
        (harms_have(run->account.expected, HARM_no_leader) && run->verdict != VERDICT_LIVENESS))
        return false;
    const struct window *span = window ? &run->scenario->windows[window - 1] : NULL;
    if (outages[count - 1].begin_ns <= (span ? span->from_ns : 0))
        return true;
    return (!span || outages[count - 1].begin_ns < span->to_ns) &&
           (!check->got.known || check->unended || check->in_doubt);
}

/* Returns true if a run that ended early would have missed the check in any case. */
static bool is_missed_before_end(const struct run *run, const struct expectation_result *check)
{
    uint32_t window = check->expectation->window;
    if (!check->bound || check->in_doubt)
        return false;
    return (window && run->scenario->windows[window - 1].to_ns <= run->cluster->now_ns) ||
           miss_is_final(check->expectation, check->bound, check->got);
}

static void add_checks(struct run_causes *causes, const struct run *run, bool in_doubt,
                       bool ended_early)
{
    enum suite_kind kind = in_doubt ? SUITE_UNDECIDED : SUITE_EXPECTATION;
    for (uint32_t i = 0; i < run->finding_count; i++) {
        const struct expectation_result *check = &run->findings[i];
        bool is_missed = in_doubt ? check->in_doubt : !check->held && !check->unchecked;
        if (!is_missed || expectation_is_strict(check->expectation) ||
            (run->verdict == VERDICT_SAFETY && is_about(check, "safety")) ||
            (ended_early && !is_missed_before_end(run, check)))
            continue;
        if (!ended_early && is_missed_for_lack_of_leader(run, check))
            add_no_leader(causes, kind, check);
        else
            add(causes, (struct run_cause){FAILED_CHECK, str_escaped(check->expectation->text),
                                           kind, .check = check});
    }
}

/* A run that ended early ends in an arbitrary state, and without its later faults. */
static void add_failing_harms(struct run_causes *causes, const struct run *run, bool ended_early)
{
    uint32_t harms = run_failing_harms(run);
    for (uint32_t left = harms & ~harms_implied(harms); left;) {
        enum harm_id id = harms_pop_most_serious(&left, run->account.outweighed);
        if (ended_early &&
            (harm_at(id)->kind == HARM_STATE || id == HARM_safety || id == HARM_fault_not_fired))
            continue;
        if (id == HARM_no_leader)
            add_no_leader(causes, SUITE_HARM, NULL);
        else
            add(causes, (struct run_cause){FAILED_HARM, harm_at(id)->name, .kind = SUITE_HARM});
    }
}

/* A missed check takes the verdict from these causes, but accepting it must not hide them. */
static void add_undecided(struct run_causes *causes, const struct run *run)
{
    if (run->end == RUN_LIMIT || strcmp(run->linearizable, "unknown") == 0) {
        add(causes, (struct run_cause){FAILED_LIMIT, LIMIT, .kind = SUITE_UNDECIDED});
        return;
    }
    if (*run->why && !run->doubt && !run_is_only_untested(run) &&
        run_metric(run, "leaders.count") < 1)
        add_no_leader(causes, SUITE_UNDECIDED, NULL);
    add_checks(causes, run, true, false);
    if (*run->why && !run->doubt && !has_cause(causes, FAILED_NO_LEADER, NO_LEADER))
        add(causes, (struct run_cause){FAILED_OTHERWISE, UNJUDGED, .kind = SUITE_UNDECIDED});
}

static const char *narrow_name(enum end_kind kind)
{
    return str(NO_LEADER "=%s", end_kind_name(kind));
}

struct run_causes suite_run_causes(const struct run *run, const struct standstill *standstill)
{
    struct run_causes causes = {0};
    bool ended_early =
        (run->end == RUN_BROKEN && run->verdict == VERDICT_SAFETY) || run->end == RUN_MISSED_TARGET;
    if (run->verdict == VERDICT_PASS)
        return causes;
    if (run->verdict == VERDICT_NONDETERMINISTIC) {
        add(&causes, (struct run_cause){FAILED_OTHERWISE, "one seed gave two different runs",
                                        .kind = SUITE_NONDETERMINISTIC});
        return causes;
    }
    if (run->verdict == VERDICT_SAFETY)
        add_violations(&causes, run);
    if (run->verdict == VERDICT_LIVENESS ||
        (run->verdict == VERDICT_SAFETY && run->liveness_absent && !expects_no_liveness(run)))
        add_no_leader(&causes, SUITE_LIVENESS, NULL);
    if (run->end == RUN_MISSED_TARGET && health_of(run->cluster)->serving)
        add(&causes, (struct run_cause){FAILED_NO_TARGET, NO_TARGET, .kind = SUITE_UNDECIDED});
    else if (run->end == RUN_MISSED_TARGET)
        add_no_leader(&causes, SUITE_UNDECIDED, NULL);
    else if (run->verdict == VERDICT_UNDECIDED)
        add_undecided(&causes, run);
    add_checks(&causes, run, false, ended_early);
    add_failing_harms(&causes, run, ended_early);
    if (!ended_early)
        add_undecided(&causes, run);
    if (!causes.count)
        add(&causes,
            (struct run_cause){FAILED_OTHERWISE, UNJUDGED, .kind = suite_kind_of(run->verdict)});
    for (size_t i = 0; standstill && i < causes.count; i++)
        if (causes.items[i].type == FAILED_NO_LEADER)
            causes.items[i].name = narrow_name(end_kind_of(standstill));
    return causes;
}

const char *suite_cause_key(const struct run_cause *cause)
{
    return cause->type == FAILED_NO_LEADER ? NO_LEADER : cause->name;
}

const char *suite_cause_title(enum failure_cause type, const char *name)
{
    switch (type) {
    case FAILED_RULE:
        return str("the safety rule %s was violated", name);
    case FAILED_MESSAGE:
        return str("the library failed: %s", name);
    case FAILED_CRASH:
        return str("the library %s", name);
    case FAILED_NO_LEADER:
        for (enum end_kind kind = 0; kind < END_KIND_COUNT; kind++)
            if (strcmp(name, narrow_name(kind)) == 0)
                return str("no working leader: %s", end_kind_title(kind));
        return "the cluster had no working leader";
    case FAILED_CHECK:
        return str("the check %s failed", name);
    case FAILED_HARM:
        return str("a run had the unexpected harm %s", name);
    case FAILED_NO_TARGET:
        return "a timeline item matched no target";
    case FAILED_LIMIT:
        return "a run reached a limit, such as max_events";
    case FAILED_OTHERWISE:
    case FAILED_UNGROUPED:
        break;
    }
    return name;
}

/* ---- --accept ---- */

const char *suite_accept_argument(const struct suite_case *one, enum failure_cause type,
                                  const char *name)
{
    if (type == FAILED_RULE)
        return invariant_find(name) ? name : "";
    if (type == FAILED_MESSAGE)
        return str(MESSAGE_PREFIX "%s", name);
    return IF(type != FAILED_OTHERWISE && type != FAILED_UNGROUPED, "%s:%s%s",
              str_escaped(suite_name(one)), IF(type == FAILED_CRASH, CRASH_PREFIX), name);
}

/* A message keeps its line numbers, which tell two assertions apart. The user may write N instead,
 * so that the flag outlives edits of the source file. */
static bool message_matches(const char *given, const char *message)
{
    for (; *given && *message; given++) {
        size_t digits = *given == 'N' ? strspn(message, "0123456789") : 0;
        if (!digits && *given != *message)
            return false;
        message += digits ? digits : 1;
    }
    return !*given && !*message;
}

struct suite_accepted *suite_find_acceptance(const struct suite *suite,
                                             const struct suite_case *one, enum failure_cause type,
                                             const char *name)
{
    const char *argument = suite_accept_argument(one, type, name);
    for (size_t i = 0; *argument && i < suite->acceptance_count; i++) {
        const char *given = suite->acceptances[i].argument;
        if (type == FAILED_MESSAGE ? message_matches(given, argument)
                                   : strcmp(given, argument) == 0)
            return &suite->acceptances[i];
    }
    if (type == FAILED_NO_LEADER && strcmp(name, NO_LEADER) != 0) /* that flag covers every kind */
        return suite_find_acceptance(suite, one, type, NO_LEADER);
    return NULL;
}

struct suite_accepted *suite_find_acceptance_of_cause(const struct suite *suite,
                                                      const struct suite_case *one,
                                                      const struct run_cause *cause)
{
    struct suite_accepted *own = suite_find_acceptance(suite, one, cause->type, cause->name);
    if (own || !cause->exit_name)
        return own;
    return suite_find_acceptance(suite, one, cause->exit_type, cause->exit_name);
}

const char *suite_warn_of_wide_acceptance(const char *argument)
{
    return IF(strstr(argument, ":" CRASH_PREFIX LINK_NO_ANSWER),
              "That flag may hide other bugs, because it accepts exits for different reasons. If "
              "your program answers \"fail\", remove the flag to get one for each reason.");
}

/* The checks of the swarm vary with the seed, so any metric may be one. */
static bool check_cause_of_case(const struct suite_case *one, const char *cause,
                                struct error *error)
{
    const struct expectations *lists[] = {&one->scenario.expect, &one->scenario.sweep_expect};
    struct strs known = STRS(NO_LEADER, NO_TARGET, LIMIT);
    struct suggestion suggestion = {.word = cause};
    struct metric_ref metric;
    if (invariant_find(cause))
        return refuse(error, "--accept: a rule holds in all scenarios, so write --accept %s",
                      cause);
    if (one->refusal || (starts_with(cause, CRASH_PREFIX) && cause[strlen(CRASH_PREFIX)]) ||
        (one->swarm && metric_resolve(str("%.*s", (int)strcspn(cause, "@"), cause), &metric, NULL)))
        return true;
    for (size_t list = 0; list < countof(lists); list++)
        for (uint32_t i = 0; i < lists[list]->count; i++)
            strs_add(&known, str_escaped(lists[list]->items[i].text));
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        strs_add(&known, harm_at(id)->name);
    for (enum end_kind kind = 0; kind < END_KIND_COUNT; kind++)
        strs_add(&known, narrow_name(kind));
    for (size_t i = 0; i < known.count; i++) {
        if (strcmp(known.items[i], cause) == 0)
            return true;
        suggest_try(&suggestion, known.items[i]);
    }
    return refuse(error, "--accept: %.60s has no check or cause '%.60s'%s",
                  str_escaped(suite_name(one)), str_escaped(cause), suggest_hint(&suggestion).text);
}

/* A scenario that could not be read has only its file's name. */
static const char *name_in_argument(const struct suite_case *one)
{
    const char *file = path_basename(one->scenario.file);
    size_t size = strlen(file) - (ends_with(file, ".json") ? strlen(".json") : 0);
    if (!one->refusal)
        return str_escaped(suite_name(one));
    return str_escaped(one->scenario.name ? one->scenario.name : str("%.*s", (int)size, file));
}

bool suite_accept(struct suite *suite, const char *argument, struct error *error)
{
    struct suggestion suggestion = {.word = str("%.*s", (int)strcspn(argument, ":"), argument)};
    if (invariant_find(argument) ||
        (starts_with(argument, MESSAGE_PREFIX) && argument[strlen(MESSAGE_PREFIX)])) {
        suite_acceptance(suite, argument);
        return true;
    }
    const struct suite_case *named = NULL;
    size_t longest = 0; /* a name may contain a colon; of equals, one that runs is meant */
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++) {
        const char *prefix = str("%s:", name_in_argument(one));
        if (starts_with(argument, prefix) && strlen(prefix) >= longest + (one->refusal != NULL)) {
            named = one;
            longest = strlen(prefix);
        }
        suggest_try(&suggestion, name_in_argument(one));
    }
    if (named && !named->refusal) /* a scenario that does not run needs no acceptance */
        suite_acceptance(suite, argument);
    if (named)
        return check_cause_of_case(named, argument + longest, error);
    if (strchr(argument, ':'))
        return refuse(error, "--accept: this test has no scenario '%.60s'%s",
                      str_escaped(suggestion.word), suggest_hint(&suggestion).text);
    return refuse(error,
                  "--accept: expected a safety rule (see raftsim list rules), " MESSAGE_PREFIX
                  "TEXT or SCENARIO:CAUSE, got '%.60s'",
                  str_escaped(argument));
}
