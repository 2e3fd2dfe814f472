#include "sim/show/results.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { LABEL_COLUMN = 13, LINES_MAX = 8 };

const char *result_name(enum result_kind kind)
{
    static const char *const names[RESULT_KINDS] = {"Convergence", "Term churn", "Failover"};
    return names[kind];
}

/* ---- formatting numbers ---- */

struct short_text result_time_text(struct result_time time)
{
    struct short_text text = {"-"};
    if (time.until_repaired)
        return (struct short_text){UNTIL_REPAIRED_TEXT};
    if (time.known)
        snprintf(text.text, sizeof text.text, "%s%.28s", time.at_least ? "at least " : "",
                 short_span_ms(time.ms).text);
    return text;
}

/* Formats a mean or a rate, such as "0.04", "2.1" or "1,204". */
static struct short_text mean_text(double mean)
{
    if (mean >= 100)
        return short_count((uint64_t)(mean + 0.5));
    if (mean > 0 && mean < 0.005)
        return (struct short_text){"<0.01"};
    return short_number(mean, mean < 1 ? 2 : 1);
}

/* Formats a share as a percentage. A share near 1 or 0 is never rounded to exactly 100 or 0. */
static struct short_text percent_text(double share)
{
    if (share > 0.999 && share < 1)
        return (struct short_text){">99.9"};
    return share < 0.1 ? mean_text(100 * share) : short_number(100 * share, share > 0.99);
}

struct short_text result_share_text(struct value share)
{
    struct short_text text = {"-"};
    if (share.known)
        snprintf(text.text, sizeof text.text, "%.28s %%", percent_text(share.number).text);
    return text;
}

static const char *term_word(const struct results *results)
{
    return results->epochs ? "epoch" : "term";
}

/* Adds the mean count per run with its noun, such as "2 terms" or "2.1 terms". */
static void add_mean_per_run(const struct results *results, struct result_count count,
                             const char *noun, struct text *text)
{
    struct short_text mean = mean_text((double)count.total / (double)results->runs);
    text_add(text, "%s %s%s", mean.text, noun, strcmp(mean.text, "1") == 0 ? "" : "s");
}

static void add_p99_and_longest(const struct result_times *times, struct text *text)
{
    if (times->p99.known)
        text_add(text, "p99 %s, ", result_time_text(times->p99).text);
    text_add(text, "longest %s", result_time_text(times->longest).text);
}

/* Adds a summary such as "p50 1.13 s, p99 2.4 s, longest 3.1 s (n = 1,000)", or just the time if
 * there is only one sample. */
static void add_time_summary(const struct result_times *times, struct text *text)
{
    if (times->count == 1) {
        text_add(text, "%s", result_time_text(times->longest).text);
        return;
    }
    if (times->p50.until_repaired) {
        text_add(text, UNTIL_REPAIRED_TEXT " (%s of %s)", short_count(times->unended).text,
                 short_count(times->count).text);
        return;
    }
    text_add(text, "p50 %s, ", result_time_text(times->p50).text);
    add_p99_and_longest(times, text);
    text_add(text, " (n = %s", short_count(times->count).text);
    if (times->unended)
        text_add(text, ", %s %s", short_count(times->unended).text,
                 times->longest.until_repaired ? UNTIL_REPAIRED_TEXT : "unfinished");
    text_add(text, ")");
}

/* ---- the lines of each result ---- */

struct lines {
    struct text items[LINES_MAX];
    size_t count;
};

static struct text *begin_line(struct lines *lines, const char *beginning)
{
    must(lines->count < LINES_MAX);
    text_add(&lines->items[lines->count], "%s", beginning);
    return &lines->items[lines->count++];
}

/* Returns "partitions: ", "controller: " or "Raft: ", to tell partition leaders from the Raft
 * leader. A scenario without Kafka topics has only a Raft leader, so its label is "". */
static const char *leader_prefix(const struct results *results,
                                 const struct leader_results *leaders)
{
    if (leaders == &results->partitions)
        return "partitions: ";
    return !results->topics ? "" : results->controller ? "controller: " : "Raft: ";
}

/* Begins a line with the cause, such as "crash: ". If `whose` is not empty, the line begins with
 * both, such as "partitions (crash): ". */
static struct text *begin_cause_line(struct lines *lines, const char *whose, const char *cause)
{
    struct text *text = begin_line(lines, "");
    text_add(text, *whose ? "%.*s (%s): " : "%.*s%s: ", (int)strcspn(whose, ":"), whose, cause);
    return text;
}

static bool has_convergence_data(const struct leader_results *leaders)
{
    return leaders->convergence.count + leaders->unconverged > 0;
}

/* Appends a summary of the convergence times without the p99, if there are any. */
static void add_convergence_times(const struct leader_results *leaders, struct text *text)
{
    struct result_times times = leaders->convergence;
    times.p99.known = false;
    if (times.count)
        add_time_summary(&times, text);
}

/* Appends how many elections did not converge, if any. `follows` puts a semicolon first. */
static void add_unconverged_count(const struct leader_results *leaders, bool follows,
                                  struct text *text)
{
    if (leaders->unconverged)
        text_add(text, "%s%s did not converge", follows ? "; " : "",
                 short_counted(leaders->unconverged, "election").text);
}

/* Appends how many elections were won in their first term; for several runs, as a percentage. */
static void add_first_term_wins(const struct results *results, struct first_terms first,
                                struct text *text)
{
    if (results->runs > 1)
        text_add(text, "%s %% won in the first %s",
                 percent_text((double)first.won / (double)first.elections).text,
                 term_word(results));
    else if (first.elections == 1)
        text_add(text, first.won ? "won in the first %s" : "the election needed more than one %s",
                 term_word(results));
    else
        text_add(text, "%s of %s won in the first %s", short_count(first.won).text,
                 short_count(first.elections).text, term_word(results));
}

/* Returns true if there were more than ten terms without a winner for each election that needed
 * several terms or did not converge. This happens when a node keeps campaigning while it cannot
 * reach a quorum. The caller then says that "won in the first term" covers only elections that had
 * a quorum. */
static bool has_unexplained_failed_terms(const struct results *results)
{
    enum { TERMS_PER_RETRIED_ELECTION = 10 };
    struct first_terms later = results->first_terms, cold = results->cold_first_terms;
    uint64_t retried =
        later.elections - later.won + cold.elections - cold.won + results->raft.unconverged;
    return later.won && !results->only_cold_starts &&
           results->failed_terms.total > retried * TERMS_PER_RETRIED_ELECTION;
}

/* Adds the lines of the Convergence result: times and failures for partitions and Raft, the share
 * of first-term wins, and the cold start with its client wait. */
static void add_convergence_lines(const struct results *results, struct lines *lines)
{
    const struct leader_results *partitions = &results->partitions, *raft = &results->raft;
    struct text *text;
    if (has_convergence_data(partitions)) {
        add_convergence_times(partitions,
                              text = begin_line(lines, leader_prefix(results, partitions)));
        add_unconverged_count(partitions, partitions->convergence.count, text);
    }
    bool untimed = raft->elections.total && !has_convergence_data(raft);
    text = results->only_cold_starts && !untimed
               ? begin_cause_line(lines, leader_prefix(results, raft), "cold start")
               : begin_line(lines, leader_prefix(results, raft));
    if (untimed)
        text_add(text, "unknown (the cold start of real servers is not timed)");
    add_convergence_times(raft, text);
    if (results->followers_unseen && raft->convergence.count)
        text_add(text, " until the first commit");
    if (raft->elections.total) {
        text_add(text, "%s", raft->convergence.count || !raft->unconverged ? "; " : "");
        add_first_term_wins(results, results->first_terms, text);
        if (has_unexplained_failed_terms(results))
            text_add(text, " that had a quorum");
    }
    add_unconverged_count(raft, raft->elections.total, text);
    const char *median = results->runs > 1 ? "p50 " : "";
    if (results->cold_starts.count && !results->only_cold_starts) {
        text = begin_line(lines, "");
        text_add(text, "cold start: %s%s; ", median,
                 result_time_text(results->cold_starts.p50).text);
        add_first_term_wins(results, results->cold_first_terms, text);
    }
    if (results->cold_starts.count && results->cold_waits.count)
        text_add(text, "; %s waited %s%s", results->topics ? "producers" : "clients", median,
                 result_time_text(results->cold_waits.p50).text);
}

/* Appends the partitions' leader changes and re-elections per run. */
static void add_partition_churn(const struct results *results, struct text *text)
{
    struct result_count changes = results->partitions.changes;
    add_mean_per_run(results, changes, "leader change", text);
    if (results->runs > 1)
        text_add(text, " per run");
    if (changes.most * results->runs > changes.total)
        text_add(text, ", at most %s", short_count(changes.most).text);
    uint64_t again = results->partitions.elections.total - changes.total;
    if (again) {
        text_add(text, "; ");
        add_mean_per_run(results, (struct result_count){.total = again}, "re-election", text);
    }
}

/* Adds the term rate, the failed terms and the leader changes, after the number of terms. */
static void add_term_churn_details(const struct results *results, struct text *text)
{
    if (results->terms_per_minute.known && !results->topics)
        text_add(text, " (%s per minute)", mean_text(results->terms_per_minute.number).text);
    if (results->failed_terms.total)
        text_add(text, ", %s with no winner",
                 mean_text((double)results->failed_terms.total / (double)results->runs).text);
    text_add(text, "; ");
    add_mean_per_run(results, results->raft.changes, "leader change", text);
}

/* Adds the lines of the Term churn result: partition leader changes if there are topics, then
 * Raft's terms and leader changes. */
static void add_churn_lines(const struct results *results, struct lines *lines)
{
    if (results->topics)
        add_partition_churn(results,
                            begin_line(lines, leader_prefix(results, &results->partitions)));
    struct text *text = begin_line(lines, leader_prefix(results, &results->raft));
    add_mean_per_run(results, results->terms, term_word(results), text);
    if (results->runs > 1)
        text_add(text, " per run");
    add_term_churn_details(results, text);
    if (results->terms.most * results->runs > results->terms.total)
        text_add(text, "; worst run: %s %ss (seed %" PRIu64 ")",
                 short_count(results->terms.most).text, term_word(results), results->terms.seed);
}

/* Adds the failover times by cause. The first `most` causes get a line each, and the others
 * share one line. */
static void add_cause_lines(const struct results *results, const struct leader_results *leaders,
                            uint32_t most, struct lines *lines)
{
    uint32_t named = leaders->cause_count <= most + 1 ? leaders->cause_count : most;
    struct result_times others = {0};
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        if (i < named) {
            add_time_summary(&cause->times, begin_cause_line(lines, leader_prefix(results, leaders),
                                                             cause->words.text));
            continue;
        }
        others.count += cause->times.count;
        others.unended += cause->times.unended;
        if (cause->times.longest.ms > others.longest.ms)
            others.longest = cause->times.longest;
    }
    others.longest = (struct result_time){true, others.unended > 0, .ms = others.longest.ms};
    char causes[32];
    snprintf(causes, sizeof causes, "%u other causes", leaders->cause_count - named);
    if (others.count)
        text_add(begin_cause_line(lines, leader_prefix(results, leaders), causes),
                 "longest %s (n = %s)", result_time_text(others.longest).text,
                 short_count(others.count).text);
}

static void add_failed_share(const struct results *results, struct text *text)
{
    if (results->failed_share.number > 0)
        text_add(text, "; %s of %s failed", result_share_text(results->failed_share).text,
                 results->producers ? "records" : "requests");
}

static void add_client_wait_summary(const struct results *results, struct text *text)
{
    const char *who = results->producers ? "producer" : "client";
    if (results->waits.count == 1 || results->waits.p50.until_repaired) {
        text_add(text, "%ss waited %s%s", who, results->waits.longest.at_least ? "" : "up to ",
                 result_time_text(results->waits.longest).text);
        return;
    }
    text_add(text, "%s wait: p50 %s, longest %s", who, result_time_text(results->waits.p50).text,
             result_time_text(results->waits.longest).text);
}

static const char *why_no_failover(const struct results *results)
{
    return results->raft.elections.total ? "no leader was replaced" : "no leader was elected";
}

/* Adds the lines of the Failover result: the times by cause and, where they apply, client
 * waits, the share of time without a leader, and failovers that a check skipped. */
static void add_failover_lines(const struct results *results, struct lines *lines)
{
    const struct leader_results *first = results->topics ? &results->partitions : &results->raft;
    add_cause_lines(results, first, results->topics ? 1 : 2, lines);
    if (!first->cause_count)
        text_add(begin_line(lines, leader_prefix(results, first)), "none (%s)",
                 why_no_failover(results));
    struct text *text = NULL;
    if (results->waits.count) {
        add_client_wait_summary(results, text = begin_line(lines, ""));
        add_failed_share(results, text);
    }
    if (results->topics)
        add_cause_lines(results, &results->raft, 1, lines);
    else if (results->leaderless_share.known && results->leaderless_share.number > 0)
        text_add(text ? text : begin_line(lines, ""), "%sno leader %s %% of the time",
                 text ? "; " : "", percent_text(results->leaderless_share.number).text);
    if (results->unchecked_failovers)
        text_add(begin_line(lines, ""),
                 "the check on total_ms skips %s (old leader resumed); check %s instead",
                 short_counted(results->unchecked_failovers, "failover").text,
                 results->topics ? "failover.outage_ms" : "failover_ms");
}

/* Returns the lines of one result. The caller must close each line. */
static struct lines build_result_lines(const struct results *results, enum result_kind kind)
{
    static void (*const writers[RESULT_KINDS])(const struct results *, struct lines *) = {
        add_convergence_lines, add_churn_lines, add_failover_lines};
    struct lines lines = {.count = 0};
    if (results->runs)
        writers[kind](results, &lines);
    return lines;
}

const char *results_text(const struct results *results, enum result_kind kind)
{
    struct text *text = &(struct text){0};
    struct lines lines = build_result_lines(results, kind);
    for (size_t i = 0; i < lines.count; i++) {
        text_add(text, "%s%s", i ? "; " : "", text_of(&lines.items[i]));
        text_close(&lines.items[i]);
    }
    return str_take(text);
}

/* Prints a result line. A line that is too wide breaks after a semicolon or before "(n = ..)", so
 * that a number stays beside its noun. */
static void print_wrapped_result_line(const char *label, const char *line, struct doc *doc)
{
    size_t room = doc->columns > LABEL_COLUMN ? doc->columns - LABEL_COLUMN : 0;
    for (; *line; label = "") {
        size_t size = strlen(line);
        const char *count = strstr(line, " (n = ");
        if (size > room)
            for (size_t at = 0; at < room; at++)
                size = line[at] == ';' ? at + 1 : size;
        if (size > room && count && (size_t)(count - line) <= room &&
            (size_t)(strchr(count, ')') - line) >= room)
            size = (size_t)(count - line);
        text_bytes(doc_paragraph(doc, label, LABEL_COLUMN), line, size);
        line += size + (line[size] == ' ');
    }
}

void results_print(const struct results *results, struct doc *doc)
{
    for (enum result_kind kind = 0; results->runs && kind < RESULT_KINDS; kind++) {
        if (doc->format != DOC_TEXT) {
            struct text *text = doc_paragraph(doc, "", 0);
            text_add(text, "%s: ", result_name(kind));
            text_add(text, "%s", results_text(results, kind));
            continue;
        }
        struct lines lines = build_result_lines(results, kind);
        for (size_t i = 0; i < lines.count; i++) {
            print_wrapped_result_line(i ? "" : result_name(kind), text_of(&lines.items[i]), doc);
            text_close(&lines.items[i]);
        }
    }
    if (results->runs)
        rates_print(&results->rates, LABEL_COLUMN, doc);
}

/* ---- summary boxes of the HTML report ---- */

const struct result_cause *results_main_failover(const struct results *results)
{
    const struct result_cause *raft = results->raft.cause_count ? results->raft.failover : NULL;
    if (!results->partitions.cause_count ||
        (raft && raft->slowness_us > results->partitions.failover->slowness_us))
        return raft;
    return results->partitions.failover;
}

struct result_time results_longest_failover(const struct results *results)
{
    const struct leader_results *const kinds[] = {&results->raft, &results->partitions};
    struct result_time longest = {0};
    for (size_t kind = 0; kind < countof(kinds); kind++)
        for (uint32_t i = 0; i < kinds[kind]->cause_count; i++) {
            struct result_time time = kinds[kind]->failover[i].times.longest;
            if (time.at_least == longest.at_least ? time.ms >= longest.ms : time.at_least)
                longest = time;
        }
    return longest;
}

const struct leader_results *results_leaders_of(const struct results *results,
                                                const struct result_cause *cause)
{
    for (uint32_t i = 0; i < results->partitions.cause_count; i++)
        if (cause == &results->partitions.failover[i])
            return &results->partitions;
    return !cause && results->partitions.unconverged ? &results->partitions : &results->raft;
}

const struct result_times *results_convergence_of(const struct results *results,
                                                  const struct result_cause *cause)
{
    return cause ? &cause->convergence : &results_leaders_of(results, NULL)->convergence;
}

struct result_bounds result_count_bounds(struct result_count count, uint64_t runs)
{
    /* Most runs have exactly the minimum count, so the interval is computed for the excess over
     * that minimum. The interval allows for events that cluster in the same run. */
    if (runs < 2)
        return (struct result_bounds){.known = false};
    uint64_t extra = count.total - runs * count.least;
    uint64_t squares = count.squares - count.least * (count.total + extra);
    struct confidence bounds =
        hit_total_interval(&(struct run_hits){runs, extra, runs, squares, extra, runs});
    return (struct result_bounds){true, (double)count.least + bounds.low / (double)runs,
                                  (double)count.least + bounds.high / (double)runs};
}

struct short_text results_main_value(const struct results *results, enum result_kind kind)
{
    const struct result_cause *cause = results_main_failover(results);
    const struct result_times *converged = results_convergence_of(results, cause);
    if (!results->runs)
        return (struct short_text){"-"};
    if (kind == RESULT_CONVERGENCE)
        return converged->count                                  ? result_time_text(converged->p50)
               : results_leaders_of(results, cause)->unconverged ? (struct short_text){"never"}
                                                                 : (struct short_text){"none"};
    if (kind == RESULT_FAILOVER)
        return cause ? result_time_text(cause->times.p50) : (struct short_text){"none"};
    struct short_text value;
    struct text text = {0};
    if (results->topics)
        add_mean_per_run(results, results->partitions.changes, "leader change", &text);
    else
        add_mean_per_run(results, results->terms, term_word(results), &text);
    snprintf(value.text, sizeof value.text, "%s", text_of(&text));
    text_close(&text);
    return value;
}

static void add_convergence_caption(const struct results *results, struct text *text)
{
    const struct result_cause *cause = results_main_failover(results);
    const struct leader_results *leaders = results_leaders_of(results, cause);
    const struct result_times *times = results_convergence_of(results, cause);
    text_add(text, "%s", leader_prefix(results, leaders));
    if (times->count) {
        text_add(text, "%s%s", times->count > 1 ? "p50 of " : "",
                 short_counted(times->count, "election").text);
        if (leaders == &results->raft && results->only_cold_starts)
            text_add(text, " (cold start)");
        else if (cause && leaders->cause_count > 1)
            text_add(text, " (%s)", cause->words.text);
        if (times->count > 1)
            text_add(text, "; longest %s", result_time_text(times->longest).text);
    } else if (!leaders->unconverged) {
        text_add(text, "the leader resumed without an election");
    }
    add_unconverged_count(leaders, times->count, text);
    if (!results->raft.elections.total)
        return;
    text_add(text, "; %s", leaders == &results->raft ? "" : leader_prefix(results, &results->raft));
    add_first_term_wins(results, results->first_terms, text);
}

static void add_churn_caption(const struct results *results, struct text *text)
{
    text_add(text, "%s %s%s", results_main_value(results, RESULT_CHURN).text,
             results->topics ? "(partitions) " : "", results->runs > 1 ? "per run" : "in the run");
    if (results->topics) {
        text_add(text, "; %s", leader_prefix(results, &results->raft));
        add_mean_per_run(results, results->terms, term_word(results), text);
    }
    add_term_churn_details(results, text);
    if (results->terms.most * results->runs > results->terms.total)
        text_add(text, "; worst run: %s %ss", short_count(results->terms.most).text,
                 term_word(results));
}

static void add_failover_caption(const struct results *results, struct text *text)
{
    const struct result_cause *cause = results_main_failover(results);
    if (!cause) {
        text_add(text, "%s", why_no_failover(results));
        return;
    }
    bool several = cause->times.count > 1;
    text_add(text, "%s%s%s (%s)", leader_prefix(results, results_leaders_of(results, cause)),
             several ? "p50 of " : "", short_counted(cause->times.count, "failover").text,
             cause->words.text);
    if (several) {
        text_add(text, "; ");
        add_p99_and_longest(&cause->times, text);
    }
}

const char *results_wait_name(const struct results *results)
{
    return results->producers ? "Producer wait" : "Client wait";
}

/* Appends the caption of the HTML report's summary box for client waits. */
const char *results_wait_caption(const struct results *results)
{
    struct text *text = &(struct text){0};
    text_add(text, "p50 of the longest wait in each of %s; ",
             short_counted(results->waits.count, "run").text);
    add_p99_and_longest(&results->waits, text);
    add_failed_share(results, text);
    return str_take(text);
}

/* Appends the caption of the HTML report's summary box for convergence, term churn or failover. */
const char *results_caption(const struct results *results, enum result_kind kind)
{
    struct text *text = &(struct text){0};
    static void (*const writers[RESULT_KINDS])(const struct results *, struct text *) = {
        add_convergence_caption, add_churn_caption, add_failover_caption};
    struct text caption = {0};
    if (results->runs)
        writers[kind](results, &caption);
    text_add(text, "%s", results->runs ? text_of(&caption) : "no runs");
    text_close(&caption);
    return str_take(text);
}

/* A median would hide the one outage of a run that never ended, so its box has the longest time. */
static struct short_text longest_of_run(const struct results *results, enum result_kind kind,
                                        struct text *caption)
{
    const struct leader_results *raft = &results->raft, *partitions = &results->partitions;
    uint64_t count = 0, unconverged = raft->unconverged + partitions->unconverged;
    if (kind == RESULT_FAILOVER) {
        for (uint32_t i = 0; i < raft->cause_count; i++)
            count += raft->failover[i].times.count;
        for (uint32_t i = 0; i < partitions->cause_count; i++)
            count += partitions->failover[i].times.count;
        text_add(caption, "from losing a leader until one works");
        if (count > 1)
            text_add(caption, "; longest of %s", short_count(count).text);
        return result_time_text(results_longest_failover(results));
    }
    if (unconverged) {
        text_add(caption, "no agreed leader in %s", short_counted(unconverged, "outage").text);
        return (struct short_text){"never"};
    }
    struct result_times times =
        results->only_cold_starts ? (struct result_times){0} : raft->convergence;
    count = times.count + partitions->convergence.count;
    if (partitions->convergence.longest.ms > times.longest.ms)
        times = partitions->convergence;
    text_add(caption, count ? "until the nodes follow a new leader" : "no election was timed");
    if (count > 1)
        text_add(caption, "; longest of %s", short_count(count).text);
    return result_time_text(times.longest);
}

void results_add_boxes_json(const struct results *results, cJSON *object)
{
    cJSON *list = cJSON_AddArrayToObject(object, "results");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++) {
        struct text caption = {0}, text = {0};
        struct short_text value = results_main_value(results, kind);
        if (results->runs == 1 && kind != RESULT_CHURN && results_main_failover(results))
            value = longest_of_run(results, kind, &caption);
        else
            text_add(&caption, "%s", results_caption(results, kind));
        text_add(&text, "%s", results_text(results, kind));
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "what", result_name(kind));
        cJSON_AddStringToObject(item, "value", value.text);
        cJSON_AddStringToObject(item, "caption", text_of(&caption));
        cJSON_AddStringToObject(item, "text", text_of(&text));
        cJSON_AddItemToArray(list, item);
        text_close(&caption);
        text_close(&text);
    }
}
