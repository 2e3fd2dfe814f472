#include "sim/show/results.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/base/object.h"

const char *result_name(enum result_kind kind)
{
    static const char *const names[RESULT_KINDS] = {"Convergence", "Term churn", "Failover"};
    return names[kind];
}

/* ---- formatting numbers ---- */

const char *result_time_text(struct result_time time)
{
    if (time.until_repaired)
        return UNTIL_REPAIRED_TEXT;
    return time.known ? str("%s%s", IF(time.at_least, "at least "), str_span_ms(time.ms)) : "-";
}

static const char *time_in_cell(struct result_time time)
{
    const char *least = time.known && time.at_least ? ">=" : "";
    time.at_least = time.until_repaired = false;
    return isinf(time.ms) ? "failed" : str("%s%s", least, result_time_text(time));
}

const char *result_times_cell(const struct result_times *times, bool with_p99)
{
    return JOIN(", ", time_in_cell(times->p50), with_p99 ? time_in_cell(times->p99) : "",
                time_in_cell(times->longest));
}

/* Formats a mean or a rate, such as "0.04", "2.1" or "1,204". */
static const char *mean_text(double mean)
{
    if (mean >= 100)
        return str_count((uint64_t)(mean + 0.5));
    return mean > 0 && mean < 0.005 ? "<0.01" : str_number(mean, mean < 1 ? 2 : 1);
}

/* Formats a share as a percentage. A share near 1 or 0 is never rounded to exactly 100 or 0. */
static const char *percent_text(double share)
{
    if (share > 0.999 && share < 1)
        return ">99.9";
    return share < 0.1 ? mean_text(100 * share) : str_number(100 * share, share > 0.99);
}

const char *result_share_text(struct value share)
{
    return share.known ? str("%s %%", percent_text(share.number)) : "-";
}

static const char *term_word(const struct results *results)
{
    return results->epochs ? "epoch" : "term";
}

/* Returns the mean count per run with its noun, such as "2 terms" or "2.1 terms". */
static const char *mean_per_run(const struct results *results, uint64_t total, const char *noun)
{
    const char *mean = mean_text((double)total / (double)results->runs);
    return str("%s %s%s", mean, noun, strcmp(mean, "1") == 0 ? "" : "s");
}

static const char *p99_and_longest(const struct result_times *times)
{
    return str("%slongest %s", IF(times->p99.known, "p99 %s, ", result_time_text(times->p99)),
               result_time_text(times->longest));
}

/* Returns a summary such as "p50 1.13 s, p99 2.4 s, longest 3.1 s (n = 1,000)", or just the time if
 * there is only one sample. */
static const char *time_summary(const struct result_times *times)
{
    if (times->count == 1)
        return result_time_text(times->longest);
    if (times->p50.until_repaired)
        return str(UNTIL_REPAIRED_TEXT " (%s of %s)", str_count(times->unended),
                   str_count(times->count));
    const char *unended = times->longest.until_repaired ? UNTIL_REPAIRED_TEXT : "unfinished";
    return str("p50 %s, %s (n = %s%s)", result_time_text(times->p50), p99_and_longest(times),
               str_count(times->count),
               IF(times->unended, ", %s %s", str_count(times->unended), unended));
}

/* ---- the lines of each result ---- */

/* Returns "partitions", "controller" or "Raft", to tell partition leaders from the Raft leader. A
 * scenario without Kafka topics has only a Raft leader, so its label is "". */
static const char *leader_label(const struct results *results, const struct leader_results *leaders)
{
    if (leaders == &results->partitions)
        return "partitions";
    return !results->topics ? "" : results->controller ? "controller" : "Raft";
}

static const char *leader_prefix(const struct results *results,
                                 const struct leader_results *leaders)
{
    const char *label = leader_label(results, leaders);
    return IF(*label, "%s: ", label);
}

/* Returns the beginning of a line, such as "crash: ". If the label `whose` is not empty, the line
 * begins with both, such as "partitions (crash): ". */
static const char *cause_prefix(const char *whose, const char *cause)
{
    return *whose ? str("%s (%s): ", whose, cause) : str("%s: ", cause);
}

static bool has_convergence_data(const struct leader_results *leaders)
{
    return leaders->convergence.count + leaders->unconverged > 0;
}

/* Returns a summary of the convergence times without the p99, if there are any. */
static const char *convergence_times(const struct leader_results *leaders)
{
    struct result_times times = leaders->convergence;
    times.p99.known = false;
    return times.count ? time_summary(&times) : "";
}

static const char *unconverged_count(const struct leader_results *leaders)
{
    return IF(leaders->unconverged, "%s did not converge",
              str_counted(leaders->unconverged, "election"));
}

/* Says how many elections were won in their first term; for several runs, as a percentage. */
static const char *first_term_wins(const struct results *results, struct first_terms first)
{
    const char *term = term_word(results);
    if (results->runs > 1)
        return str("%s %% won in the first %s",
                   percent_text((double)first.won / (double)first.elections), term);
    if (first.elections == 1)
        return first.won ? str("won in one %s", term)
                         : str("the election needed more than one %s", term);
    return str("%s of %s won in the first %s", str_count(first.won), str_count(first.elections),
               term);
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

static uint64_t failover_count(const struct leader_results *leaders)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < leaders->cause_count; i++)
        count += leaders->failover[i].times.count;
    return count;
}

/* The other lines count outages. Unless each run has one outage, of the same cause, their
 * percentiles are not those that objectives judge; this line then gives those. */
static const char *per_run_line(const struct results *results, enum result_kind kind)
{
    const struct result_cause *cause = results_main_failover(results);
    const struct result_times times = results_per_run(results, kind);
    if (!cause || times.count < 2)
        return "";
    uint64_t outages = failover_count(&results->raft) + failover_count(&results->partitions);
    return IF(outages != cause->times.count || outages != results->run_failover.count,
              "each run's longest: p50 %s, %s", result_time_text(times.p50),
              p99_and_longest(&times));
}

/* Returns the Raft leader's convergence times, first-term wins and failures. */
static const char *raft_convergence_line(const struct results *results)
{
    const struct leader_results *raft = &results->raft;
    const char *prefix = leader_prefix(results, raft), *times = convergence_times(raft);
    if (*times && results->followers_unseen)
        times = str("%s until the first commit", times);
    if (raft->elections.total && !has_convergence_data(raft))
        times = "unknown (the cold start of real servers is not timed)";
    else if (results->only_cold_starts)
        prefix = cause_prefix(leader_label(results, raft), "cold start");
    else if (!*prefix && *per_run_line(results, RESULT_CONVERGENCE))
        prefix = "all elections: ";
    const char *wins =
        IF(raft->elections.total, "%s%s", first_term_wins(results, results->first_terms),
           IF(has_unexplained_failed_terms(results), " that had a quorum"));
    return str("%s%s", prefix, JOIN("; ", times, wins, unconverged_count(raft)));
}

/* Returns the lines of the Convergence result: for partitions, for Raft, and for the cold start
 * with its client wait. */
static struct strs convergence_lines(const struct results *results)
{
    const struct leader_results *partitions = &results->partitions;
    const char *of_runs = per_run_line(results, RESULT_CONVERGENCE);
    const char *of_partitions =
        IF(has_convergence_data(partitions), "%s%s", leader_prefix(results, partitions),
           JOIN("; ", convergence_times(partitions), unconverged_count(partitions)));
    const char *median = IF(results->runs > 1, "p50 "), *of_raft = raft_convergence_line(results);
    if (!results->cold_starts.count)
        return STRS(of_runs, of_partitions, of_raft);
    const char *wait = IF(results->cold_waits.count, "; %s waited %s%s",
                          results->producers ? "producers" : "clients", median,
                          result_time_text(results->cold_waits.p50));
    if (results->only_cold_starts)
        return STRS(of_runs, of_partitions, str("%s%s", of_raft, wait));
    return STRS(of_runs, of_partitions, of_raft,
                str("cold start: %s%s; %s%s", median, result_time_text(results->cold_starts.p50),
                    first_term_wins(results, results->cold_first_terms), wait));
}

static bool differs_by_run(const struct results *results, struct result_count count)
{
    return count.most * results->runs > count.total;
}

/* Returns the partitions' leader changes and re-elections per run. */
static const char *partition_churn(const struct results *results)
{
    struct result_count changes = results->partitions.changes;
    uint64_t again = results->partitions.elections.total - changes.total;
    return JOIN("", leader_prefix(results, &results->partitions),
                mean_per_run(results, changes.total, "leader change"),
                IF(results->runs > 1, " per run"),
                IF(differs_by_run(results, changes), ", at most %s", str_count(changes.most)),
                IF(again, "; %s", mean_per_run(results, again, "re-election")));
}

static const char *mean_terms(const struct results *results)
{
    return str("%s%s", leader_prefix(results, &results->raft),
               mean_per_run(results, results->terms.total, term_word(results)));
}

/* Returns what follows the number of terms: their rate, the failed terms, the leader changes and
 * the most terms of a run. */
static const char *term_churn_details(const struct results *results)
{
    struct value rate = results->terms_per_minute;
    double failed = (double)results->failed_terms.total / (double)results->runs;
    return str("%s%s; %s%s",
               IF(rate.known && !results->topics, " (%s per minute)", mean_text(rate.number)),
               IF(failed > 0, ", %s with no winner", mean_text(failed)),
               mean_per_run(results, results->raft.changes.total, "leader change"),
               IF(differs_by_run(results, results->terms), "; at most %s %ss",
                  str_count(results->terms.most), term_word(results)));
}

/* Returns the lines of the Term churn result: partition leader changes if there are topics, then
 * Raft's terms and leader changes. */
static struct strs churn_lines(const struct results *results)
{
    const char *of_raft = JOIN(
        "", mean_terms(results), IF(results->runs > 1, " per run"), term_churn_details(results),
        IF(differs_by_run(results, results->terms), " (seed %" PRIu64 ")", results->terms.seed));
    return STRS(results->topics ? partition_churn(results) : "", of_raft);
}

/* Adds the failover times by cause. The first `most` causes get a line each, and the others
 * share one line. */
static void add_cause_lines(const struct results *results, const struct leader_results *leaders,
                            uint32_t most, struct strs *lines)
{
    const char *whose = leader_label(results, leaders);
    uint32_t named = leaders->cause_count <= most + 1 ? leaders->cause_count : most;
    struct result_times others = {.longest.known = true};
    for (uint32_t i = 0; i < leaders->cause_count; i++) {
        const struct result_cause *cause = &leaders->failover[i];
        if (i < named) {
            strs_add(lines, str("%s%s", cause_prefix(whose, cause->words.text),
                                time_summary(&cause->times)));
            continue;
        }
        others.count += cause->times.count;
        others.longest.at_least |= cause->times.unended > 0;
        others.longest.ms = fmax(others.longest.ms, cause->times.longest.ms);
    }
    strs_add(lines, IF(others.count, "%slongest %s (n = %s)",
                       cause_prefix(whose, str("%u other causes", leaders->cause_count - named)),
                       result_time_text(others.longest), str_count(others.count)));
}

static const char *why_no_failover(const struct results *results)
{
    return results->raft.elections.total ? "no leader was replaced" : "no leader was elected";
}

/* Returns the lines of the Failover result: the times by cause and, where they apply, the share
 * of time without a leader, and failovers that a check skipped. */
static struct strs failover_lines(const struct results *results)
{
    const struct leader_results *first = results->topics ? &results->partitions : &results->raft;
    struct strs lines = STRS(per_run_line(results, RESULT_FAILOVER),
                             IF(!first->cause_count, "%snone (%s)", leader_prefix(results, first),
                                why_no_failover(results)));
    add_cause_lines(results, first, results->topics ? 1 : 2, &lines);
    double leaderless = results->topics ? 0 : results->leaderless_share.number;
    strs_add(&lines, IF(leaderless > 0, "no leader %s %% of the time", percent_text(leaderless)));
    if (results->topics)
        add_cause_lines(results, &results->raft, 1, &lines);
    strs_add(&lines, IF(results->unchecked_failovers,
                        "the check on total_ms skips %s (old leader resumed); check %s instead",
                        str_counted(results->unchecked_failovers, "failover"),
                        results->topics ? "failover.outage_ms" : "failover_ms"));
    return lines;
}

struct strs result_lines(const struct results *results, enum result_kind kind)
{
    static struct strs (*const writers[RESULT_KINDS])(const struct results *) = {
        convergence_lines, churn_lines, failover_lines};
    return results->runs ? writers[kind](results) : (struct strs){0};
}

const char *results_text(const struct results *results, enum result_kind kind)
{
    return strs_join(result_lines(results, kind), "; ");
}

/* Prints a result line. A line that is too wide breaks after a semicolon or before a parenthesis,
 * so that a number stays beside its noun. */
static void print_wrapped_result_line(const char *label, const char *line, struct doc *doc)
{
    size_t room = doc->columns > RESULT_COLUMN ? doc->columns - RESULT_COLUMN : 0;
    for (; *line; label = "") {
        size_t size = strlen(line);
        if (size > room)
            for (size_t at = 0; at < room; at++)
                size = line[at] == ';' ? at + 1 : size;
        const char *open = size > room ? strrchr(str("%.*s", (int)room + 2, line), '(') : NULL;
        size_t at = open ? min_u64(strlen(line), room + 2) - strlen(open) : 0;
        if (at > 1 && line[at - 1] == ' ' && at + strcspn(line + at, ")") >= room)
            size = at - 1;
        DOC_SAY(doc, str("%.*s", (int)size, line), .label = label, .indent = RESULT_COLUMN);
        line += size + (line[size] == ' ');
    }
}

void result_print(const char *name, struct strs lines, struct doc *doc)
{
    if (doc->format != DOC_TEXT)
        DOC_SAY(doc, IF(lines.count, "%s: %s", name, strs_join(lines, "; ")));
    else
        for (size_t i = 0; i < lines.count; i++)
            print_wrapped_result_line(i ? "" : name, lines.items[i], doc);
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

bool results_kept_leaders(const struct results *results)
{
    const struct result_time longest = results_longest_failover(results);
    return longest.known && !longest.at_least &&
           results->resumed == failover_count(&results->raft) &&
           !results->partitions.elections.total;
}

const struct leader_results *results_leaders_of(const struct results *results,
                                                const struct result_cause *cause)
{
    for (uint32_t i = 0; i < results->partitions.cause_count; i++)
        if (cause == &results->partitions.failover[i])
            return &results->partitions;
    /* A few partitions that never got a leader must not hide the cold starts of all other runs. */
    bool is_usual = 2 * results->partitions.unconverged > results->runs;
    return !cause && is_usual ? &results->partitions : &results->raft;
}

const struct result_times *results_convergence_of(const struct results *results,
                                                  const struct result_cause *cause)
{
    return cause ? &cause->convergence : &results_leaders_of(results, NULL)->convergence;
}

struct result_times results_per_run(const struct results *results, enum result_kind kind)
{
    must(kind != RESULT_CHURN);
    const struct result_cause *cause = results_main_failover(results);
    if (kind == RESULT_FAILOVER)
        return cause ? results->run_failover : (struct result_times){0};
    const struct result_times *runs = &results->run_convergence;
    bool any_converged = cause && (cause->convergence.count || runs->count > runs->unended);
    return any_converged ? *runs : *results_convergence_of(results, cause);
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

/* With topics, the box of term churn counts the partitions' leader changes, unless only the Raft
 * leader changed. */
static const struct leader_results *churned_leaders(const struct results *results)
{
    bool only_raft = results->raft.changes.total && !results->partitions.changes.total;
    return only_raft ? &results->raft : &results->partitions;
}

const char *results_main_value(const struct results *results, enum result_kind kind)
{
    const struct result_cause *cause = results_main_failover(results);
    const struct result_times converged = results_per_run(results, RESULT_CONVERGENCE);
    if (!results->runs)
        return "-";
    if (kind == RESULT_CONVERGENCE)
        return converged.count                                   ? result_time_text(converged.p50)
               : results_leaders_of(results, cause)->unconverged ? "never"
                                                                 : "none";
    if (kind == RESULT_FAILOVER)
        return cause ? result_time_text(results->run_failover.p50) : "none";
    return results->topics
               ? mean_per_run(results, churned_leaders(results)->changes.total, "leader change")
               : mean_terms(results);
}

const char *per_run_caption(const struct result_times *times)
{
    if (times->count == 1)
        return "in 1 run";
    return str("median of %s runs; worst %s", str_count(times->count),
               result_time_text(times->longest));
}

static const char *convergence_caption(const struct results *results)
{
    const struct result_cause *cause = results_main_failover(results);
    const struct leader_results *leaders = results_leaders_of(results, cause);
    const struct result_times times = results_per_run(results, RESULT_CONVERGENCE);
    const char *elections =
        times.count ? str("%s%s", IF(!cause, "cold start: "), per_run_caption(&times))
                    : IF(!leaders->unconverged, "the leader resumed without an election");
    const char *of_partitions =
        cause || leaders == &results->partitions ? "" : unconverged_count(&results->partitions);
    return JOIN("; ", elections, unconverged_count(leaders),
                IF(*of_partitions, "partitions: %s", of_partitions));
}

static const char *churn_caption(const struct results *results)
{
    const struct result_count count =
        results->topics ? churned_leaders(results)->changes : results->terms;
    const char *scope = results->runs == 1 ? "in the run"
                                           : str("mean of %s runs; worst %s",
                                                 str_count(results->runs), str_count(count.most));
    const char *of_raft = IF(results->partitions.changes.total &&
                                 results->raft.changes.total > results->partitions.changes.total,
                             "; %s%s", leader_prefix(results, &results->raft),
                             mean_per_run(results, results->raft.changes.total, "change"));
    return results->topics
               ? str("%s%s%s", leader_prefix(results, churned_leaders(results)), scope, of_raft)
               : str("%s%s", scope, IF(results->runs == 1, "%s", term_churn_details(results)));
}

static const char *failover_caption(const struct results *results)
{
    if (results_main_failover(results))
        return per_run_caption(&results->run_failover);
    return results->raft.elections.total ? "no leader was lost after it began to serve"
                                         : why_no_failover(results);
}

const char *results_caption(const struct results *results, enum result_kind kind)
{
    static const char *(*const writers[RESULT_KINDS])(const struct results *) = {
        convergence_caption, churn_caption, failover_caption};
    return results->runs ? writers[kind](results) : "no runs";
}

struct box {
    const char *value, *caption;
};

static struct box longest_of(uint64_t count, struct result_time time, const char *caption)
{
    return (struct box){result_time_text(time),
                        str("%s%s", caption, IF(count > 1, "; longest of %s", str_count(count)))};
}

/* A median would hide the one outage of a run that never ended, so its box has the longest time. */
static struct box failover_of_run(const struct results *results)
{
    const struct leader_results *raft = &results->raft, *partitions = &results->partitions;
    bool is_planned = raft->cause_count == 1 && raft->failover->planned && !partitions->cause_count;
    return longest_of(failover_count(raft) + failover_count(partitions),
                      results_longest_failover(results),
                      results_kept_leaders(results) ? "until the same leader works again"
                      : is_planned                  ? "a planned handover; no leader failed"
                                                    : "from losing a leader until one works");
}

/* An election also fails to converge if its winner works, but some node does not follow it. That is
 * not "never", which would read as an outage without an end. */
static struct box convergence_of_run(const struct results *results)
{
    const struct leader_results *raft = &results->raft, *partitions = &results->partitions;
    uint64_t unconverged = raft->unconverged + partitions->unconverged;
    if (unconverged && (results_longest_failover(results).at_least || !raft->elections.total))
        return (struct box){"never",
                            str("no agreed leader in %s", str_counted(unconverged, "outage"))};
    struct result_times times =
        results->only_cold_starts ? (struct result_times){0} : raft->convergence;
    uint64_t count = times.count + partitions->convergence.count;
    if (partitions->convergence.longest.ms > times.longest.ms)
        times = partitions->convergence;
    const char *partial =
        IF(unconverged, "not all nodes followed %s", str_counted(unconverged, "winner"));
    if (!count)
        return unconverged ? (struct box){"partial", partial}
                           : (struct box){"none", "no leader was replaced"};
    struct box box = longest_of(count, times.longest, "until the nodes follow a new leader");
    return (struct box){box.value, JOIN("; ", box.caption, partial)};
}

/* Describes the box of a single run that has no failover. */
static const char *calm_convergence_caption(const struct results *results)
{
    return JOIN("; ", IF(results_per_run(results, RESULT_CONVERGENCE).count, "of the cold start"),
                unconverged_count(results_leaders_of(results, NULL)));
}

static const char *run_churn_caption(const struct results *results)
{
    const struct leader_results *raft = &results->raft;
    if (!results->topics)
        return JOIN("; ",
                    IF(results->failed_terms.total, "%s with no winner",
                       str_count(results->failed_terms.total)),
                    str_counted(raft->changes.total, "leader change"));
    if (churned_leaders(results) == raft)
        return str("of the %s", results->controller ? "controller" : "Raft group");
    return JOIN("; ", "of partitions",
                IF(raft->changes.total, "%s%s", leader_prefix(results, raft),
                   str_counted(raft->changes.total, "change")));
}

void results_add_boxes_json(const struct results *results, cJSON *object)
{
    cJSON *list = cJSON_AddArrayToObject(object, "results");
    for (enum result_kind kind = 0; kind < RESULT_KINDS; kind++) {
        struct box box = {results_main_value(results, kind), results_caption(results, kind)};
        if (results->runs == 1 && kind == RESULT_CHURN)
            box.caption = run_churn_caption(results);
        else if (results->runs == 1 && results_main_failover(results))
            box = kind == RESULT_FAILOVER ? failover_of_run(results) : convergence_of_run(results);
        else if (results->runs == 1 && kind == RESULT_CONVERGENCE)
            box.caption = calm_convergence_caption(results);
        ADD_ITEM(list,
                 OBJECT(KEY("what", result_name(kind)), KEY("value", box.value),
                        KEY("caption", box.caption), KEY("text", results_text(results, kind))));
    }
}
