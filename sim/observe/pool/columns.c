#include "sim/observe/pool/columns.h"

#include <math.h>
#include <string.h>

#include "sim/base/paths.h"
#include "sim/base/str.h"
#include "sim/base/text.h"
#include "sim/observe/measure/repair.h"
#include "sim/observe/run/account.h"
#include "sim/observe/run/failure.h"
#include "sim/observe/run/objective_samples.h"
#include "sim/observe/run/verdict.h"

/* ---- which ---- */

static bool is_kept(const struct metric *metric, const struct family *family,
                    const struct scenario *scenario)
{
    bool by_kind = strncmp(metric->name, "messages.", 9) == 0 && strchr(metric->name + 9, '.');
    return !by_kind && (scenario->layout.partition_count > 0 || !family->of_topics) &&
           (scenario->consumer_count || !family->of_consumers) &&
           (scenario->client_count || family != &family_requests) &&
           metric_is_measured(metric, scenario);
}

/* Assigns a column to each kept metric, in the array for its kind. */
static void find_columns(struct columns *all)
{
    struct column *const columns[] = {[METRIC_RUN] = all->run,
                                      [METRIC_EPISODE] = all->episode,
                                      [METRIC_PARTITION] = all->partition};
    uint32_t *const counts[] = {[METRIC_RUN] = &all->run_count,
                                [METRIC_EPISODE] = &all->episode_count,
                                [METRIC_PARTITION] = &all->partition_count};
    for (size_t i = 0, count = metric_count(); i < count; i++) {
        const struct metric_ref ref = metric_ref_at(i);
        enum metric_kind kind = ref.metric->kind;
        all->positions[i] = NO_COLUMN;
        if (kind == METRIC_REQUEST || !is_kept(ref.metric, family_at(ref.family), all->scenario))
            continue;
        all->positions[i] = (*counts[kind])++;
        columns[kind][all->positions[i]] =
            (struct column){ref.metric->name, ref,
                            metric_is_of_failovers(&ref) ? 0 : harms_that_lengthen(ref.metric)};
    }
}

uint32_t column_named(const struct columns *columns, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    return columns_find(columns, &ref);
}

void columns_open(struct columns *columns, const struct scenario *scenario)
{
    const struct expectations *expect = &scenario->sweep_expect;
    *columns = (struct columns){.scenario = scenario, .until_repaired = NO_COLUMN};
    columns->run = allocate(metric_count(), sizeof *columns->run);
    columns->episode = allocate(metric_count(), sizeof *columns->episode);
    columns->partition = allocate(metric_count(), sizeof *columns->partition);
    columns->values = allocate(metric_count(), sizeof *columns->values);
    columns->positions = allocate(metric_count(), sizeof *columns->positions);
    find_columns(columns);
    while (family_at(columns->run[columns->extra_time].ref.family) != &family_extra_time)
        columns->extra_time++;
    columns->lost = column_named(columns, "data.lost");
    columns->offline = column_named(columns, "data.offline");
    columns->latency = metric_named("request.latency_ms");
    if (scenario_has_repairs(scenario)) {
        columns->until_repaired = column_named(columns, "fault.until_repaired_ms");
        columns->lengths[METRIC_EPISODE] = column_named(columns, "failover.outage_ms");
        columns->lengths[METRIC_PARTITION] = column_named(columns, "partition.total_ms");
    }
    for (uint32_t i = 0; i < expect->count; i++) {
        struct metric_ref ref;
        const char *statistic;
        if (!expect->items[i].word && expectation_resolve(&expect->items[i], &ref, &statistic))
            columns->asks_beyond_columns |= expect->items[i].window > 0 ||
                                            ref.metric->kind == METRIC_REQUEST ||
                                            family_at(ref.family)->unended;
    }
}

void columns_close(struct columns *columns)
{
    if (columns->stored)
        scenario_close(columns->stored);
    deallocate(columns->stored);
    deallocate(columns->run);
    deallocate(columns->episode);
    deallocate(columns->partition);
    deallocate(columns->values);
    deallocate(columns->positions);
}

uint32_t columns_find(const struct columns *columns, const struct metric_ref *ref)
{
    return columns->positions[ref->index];
}

bool metric_times_all_leaders(const struct metric_ref *ref)
{
    return ref->metric->kind == METRIC_RUN &&
           metric_list_contains("failover_ms convergence_ms", ref->metric->name);
}

bool result_lacks(const struct result *run, const struct metric_ref *ref)
{
    if (!run->unknown)
        return false;
    bool covers_stuck_leaders = ref->metric->kind == METRIC_PARTITION
                                    ? metric_covers_cause(ref, PARTITION_LOST_STUCK)
                                    : metric_times_all_leaders(ref);
    return run->unknown->metrics[ref->index] ||
           (run->unknown->stuck_leaders && covers_stuck_leaders);
}

struct lost_writes result_lost_writes(const struct columns *columns, const struct result *run)
{
    if (!harms_have(run->harms, HARM_data_lost))
        return (struct lost_writes){0};
    if (columns->lost == NO_COLUMN || columns->offline == NO_COLUMN)
        return (struct lost_writes){.unknown = true};
    return lost_writes_of_values(run->values[columns->lost], run->values[columns->offline]);
}

static bool any_is_of_starts(const struct expectations *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        struct metric_ref ref;
        const char *statistic;
        if (!list->items[i].word && expectation_resolve(&list->items[i], &ref, &statistic) &&
            metric_is_of_starts(&ref))
            return true;
    }
    return false;
}

bool columns_need_starts(const struct columns *columns)
{
    return any_is_of_starts(&columns->scenario->sweep_expect) ||
           any_is_of_starts(&columns->scenario->objectives);
}

/* ---- packing ---- */

/* Packed bytes never leave the program that wrote them, so they hold whole structs. Unpacking
 * replaces the pointers. */
void pack_head(const struct columns *columns, const struct result *result, struct bytes *out)
{
    const char *later = result->later ? result->later : "";
    bytes_add(out, result, sizeof *result);
    bytes_add(out, result->rule, strlen(result->rule) + 1);
    bytes_add(out, later, strlen(later) + 1);
    bytes_add(out, result->detail, strlen(result->detail) + 1);
    if (result->verdict != VERDICT_DIED)
        bytes_add(out, result->values, columns->run_count * sizeof(double));
}

void pack_episode(const struct episode_result *episode, uint32_t value_count, struct bytes *out)
{
    bytes_add(out, episode, sizeof *episode);
    bytes_add(out, episode->values, value_count * sizeof(double));
}

static double number_of(struct value value)
{
    return value.known ? value.number : (double)NAN;
}

static void pack_episodes(const struct columns *columns, const struct run *run, struct bytes *out)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        const struct episode *one = &episodes[i];
        bool unended;
        for (uint32_t c = 0; c < columns->episode_count; c++)
            columns->values[c] = number_of(episode_value(&columns->episode[c].ref, one, &unended));
        pack_episode(&(struct episode_result){one->begin_ns, one->term, one->cause, one->outcome,
                                              one->lost, one->leader, .values = columns->values},
                     columns->episode_count, out);
    }
}

static void pack_partitions(const struct columns *columns, const struct run *run, struct bytes *out)
{
    const struct partition_episode *episodes;
    uint32_t count = measures_partitions(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        const struct partition_episode *one = &episodes[i];
        bool unended;
        for (uint32_t c = 0; c < columns->partition_count; c++)
            columns->values[c] =
                number_of(partition_value(&columns->partition[c].ref, one, &unended));
        pack_episode(&(struct episode_result){one->begin_ns, 0, one->cause, one->outcome, one->lost,
                                              one->leader, one->partition,
                                              .values = columns->values},
                     columns->partition_count, out);
    }
}

static uint32_t pack_samples(struct samples samples, struct expectation_sample asked,
                             struct bytes *out)
{
    if (samples.requests) {
        uint32_t packed = 0;
        for (size_t bucket = 0; next_request_sample(samples.requests, &bucket, &asked); packed++)
            bytes_add(out, &asked, sizeof asked);
        return packed;
    }
    for (uint32_t i = 0; i < samples.count + samples.unended; i++) {
        asked.value = i < samples.count ? samples.items[i] : (double)NAN;
        bytes_add(out, &asked, sizeof asked);
    }
    return samples.count + samples.unended;
}

static uint32_t pack_expectation(const struct columns *columns, const struct run *run,
                                 uint32_t position, struct bytes *out)
{
    const struct expectation *expectation = &columns->scenario->sweep_expect.items[position];
    struct metric_ref ref;
    const char *statistic;
    bool known = expectation_resolve(expectation, &ref, &statistic);
    must(known);
    bool at_least = run_has_lower_bound(run, expectation, &ref);
    bool replaces = expectation->window == 0 && ref.metric->kind != METRIC_REQUEST;
    if (replaces && ref.metric->kind == METRIC_RUN && metric_is_of_failovers(&ref)) {
        /* Its column cannot tell a time that has not ended from one that never began. */
        struct samples unended = {.unended = measure_samples(run->measures, &ref, 0).unended};
        return pack_samples(unended, (struct expectation_sample){position, SAMPLE_MEASURED, 0, 0},
                            out);
    }
    if (replaces && !at_least)
        return 0;
    struct samples samples = measure_samples(run->measures, &ref, expectation->window);
    uint32_t packed =
        replaces ? pack_samples(samples,
                                (struct expectation_sample){position, SAMPLE_REPLACED, 0, 0}, out)
                 : 0;
    enum expectation_sample_kind kind = at_least ? SAMPLE_AT_LEAST : SAMPLE_MEASURED;
    must(kind == SAMPLE_MEASURED || samples.count <= 1); /* only a whole run's time is so */
    return packed + pack_samples(samples, (struct expectation_sample){position, kind, 0, 0}, out);
}

static uint32_t pack_asked(const struct columns *columns, const struct run *run, struct bytes *out)
{
    const struct expectations *expect = &columns->scenario->sweep_expect;
    uint32_t packed = 0;
    if (!columns->asks_beyond_columns && !run->account.open)
        return 0;
    for (uint32_t i = 0; i < expect->count; i++)
        if (!expect->items[i].word)
            packed += pack_expectation(columns, run, i, out);
    return packed;
}

static uint32_t pack_objectives(const struct run *run, struct bytes *out)
{
    for (size_t i = 0; i < run->objective_sample_count; i++) {
        struct expectation_sample sample = run->objective_samples[i];
        sample.expectation += run->scenario->sweep_expect.count;
        bytes_add(out, &sample, sizeof sample);
    }
    return (uint32_t)run->objective_sample_count;
}

static const char *harm_detail(const char *why_undecided)
{
    return *why_undecided ? str(HARM_DETAIL ": %s", why_undecided) : HARM_DETAIL;
}

static bool has_harm_detail(const struct result *run)
{
    return run->verdict == VERDICT_EXPECTATION &&
           (strcmp(run->detail, HARM_DETAIL) == 0 || starts_with(run->detail, HARM_DETAIL ": "));
}

enum harm_id result_failing_harm(const struct result *run)
{
    /* "strict" is checked last, so it is the detail only if all other checks passed. */
    bool strict = run->verdict == VERDICT_EXPECTATION && strcmp(run->detail, STRICT_KEY) == 0;
    uint32_t unexpected = strict || has_harm_detail(run) ? run->harms & ~run->expected : 0;
    return harms_most_serious(harms_that_fail(unexpected, strict), run->outweighed);
}

void result_judge_harms(const struct columns *columns, struct result *run)
{
    if (run->verdict == VERDICT_DIED || !(run->harms & ~run->expected))
        return;
    for (uint32_t left = run->harms & ~run->expected; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        const struct metric_ref ref = metric_named(harm_at(id)->metric);
        uint32_t column = columns_find(columns, &ref);
        if (column != NO_COLUMN &&
            objectives_allow_loss(columns->scenario, id, run->values[column]))
            run->expected |= 1U << id;
    }
    if (has_harm_detail(run)) {
        run->detail += strlen(HARM_DETAIL);
        run->detail += strspn(run->detail, ": ");
        run->verdict = *run->detail ? VERDICT_UNDECIDED : VERDICT_PASS;
    }
    uint32_t unexpected = run->harms & ~run->expected;
    enum verdict verdict = verdict_with_harms((enum verdict)run->verdict, unexpected);
    run->unjudged = run->verdict == VERDICT_PASS && verdict == VERDICT_UNDECIDED;
    if (run->unjudged && !*run->detail) {
        run->detail = harm_at(harms_first_in_table(unexpected & HARMS_OF_SCENARIO))->title;
    } else if (!run->unjudged && verdict != run->verdict) {
        run->detail = harm_detail(run->verdict == VERDICT_UNDECIDED ? run->detail : "");
        run->verdict = verdict;
    }
}

static const char *detail_of(const struct run *run)
{
    if (run->verdict == VERDICT_SAFETY)
        return run->cluster->stream->judge.detail;
    if (run->verdict == VERDICT_LIVENESS)
        return run_liveness(run);
    if (run->verdict == VERDICT_EXPECTATION)
        return run_first_missed(run) ? run_first_missed(run)->text : harm_detail(run->why);
    return run->verdict == VERDICT_PASS ? "" : run->why;
}

static void keep_latencies(const struct columns *columns, const struct run *run,
                           struct result *result)
{
    static const char *const statistics[KEPT_LATENCIES] = {"p50", "p99"};
    const struct samples samples = measure_samples(run->measures, &columns->latency, 0);
    for (enum kept_latency i = 0; i < KEPT_LATENCIES; i++) {
        struct value value = sample_statistic(&samples, statistics[i]);
        result->latencies_ms[i] = samples.unended && !value.known ? INFINITY : number_of(value);
    }
}

void columns_pack(const struct columns *columns, const struct run *run, struct bytes *out)
{
    const struct episode *episodes;
    const struct partition_episode *partitions;
    const struct stream *stream = run->cluster->stream;
    const struct judge *judge = &stream->judge;
    struct text later = {0};
    size_t at = out->size;
    for (uint32_t i = 0; i < stream->damage_count; i++)
        text_add(&later, "%s%s", i ? " " : "", stream->damage[i].rule);
    struct result result = {.seed = run->seed,
                            .trace_hash = run->trace_hash,
                            .events = run->events,
                            .simulated_ns = run->duration_ns,
                            .verdict = run_is_only_untested(run) ? VERDICT_PASS : run->verdict,
                            .broken = judge->broken,
                            .absent = run->liveness_absent,
                            .missed_failover = run->partition_liveness.missed_failover,
                            .unjudged = run_is_only_untested(run),
                            .judged = run->liveness_holds || run->liveness_absent,
                            .harms = run->account.harms,
                            .expected = run->account.expected,
                            .outweighed = run->account.outweighed,
                            .open = run->account.open,
                            .latencies_ms = {NAN, NAN},
                            .values = columns->values,
                            .rule = run->verdict == VERDICT_SAFETY ? judge->rule : "",
                            .later = text_of(&later),
                            .detail = detail_of(run),
                            .episode_count = measures_episodes(run->measures, &episodes)};
    if (run->last_output.text[0])
        result.detail = str("%s\n%s", result.detail, run->last_output.text);
    for (uint32_t c = 0; c < columns->run_count; c++)
        columns->values[c] = number_of(measure_whole_run(run->measures, &columns->run[c].ref));
    if (columns->scenario->client_count && !columns->scenario->until_failover)
        keep_latencies(columns, run, &result);
    result.partition_count = measures_partitions(run->measures, &partitions);
    pack_head(columns, &result, out);
    text_close(&later);
    pack_episodes(columns, run, out);
    pack_partitions(columns, run, out);
    uint32_t asked = pack_asked(columns, run, out);
    asked += pack_objectives(run, out);
    memcpy(out->data + at + offsetof(struct result, asked_count), &asked, sizeof asked);
}

/* ---- unpacking ---- */

size_t result_split_detail(const struct result *result, struct last_output *output)
{
    size_t size = strcspn(result->detail, strcmp(result->rule, LIBRARY_FAILED) == 0 ? "\n" : "");
    last_output_set(output, result->detail + size);
    return size;
}

/* Moves `size` bytes from the front of `left` to `into`. */
static void take(struct bytes *left, void *into, size_t size)
{
    must(left->size >= size);
    memcpy(into, left->data, size);
    left->data += size;
    left->size -= size;
}

static const char *take_text(struct bytes *left)
{
    const char *text = (const char *)left->data;
    size_t size = strnlen(text, left->size) + 1;
    must(left->size >= size);
    left->data += size;
    left->size -= size;
    return text;
}

static void set_lower_bounds(struct episode_result *outage, double *values,
                             const struct columns *columns, const struct result *run)
{
    outage->at_least_ms = outage->open ? value_between(outage->begin_ns, run->end_ns).number
                                       : fmax(run->values[columns->until_repaired], 0);
    for (uint32_t column = 0; column < columns_count(columns, outage->kind); column++)
        if (isnan(values[column]))
            values[column] = INFINITY;
}

static void take_outages(struct unpacking *unpacking, const struct columns *columns,
                         struct bytes *left)
{
    double *values = unpacking->values + columns->run_count;
    for (uint32_t i = 0; unpacking->outages + i < unpacking->run.outages_end; i++) {
        struct episode_result *outage = &unpacking->outages[i];
        bool raft = i < unpacking->run.episode_count;
        take(left, outage, sizeof *outage);
        outage->kind = raft ? METRIC_EPISODE : METRIC_PARTITION;
        outage->open = raft ? outage->outcome == OUTCOME_OPEN : outage->outcome == PARTITION_OPEN;
        outage->values = values;
        uint32_t count = columns_count(columns, outage->kind);
        take(left, values, count * sizeof *values);
        /* An outage that ended has a length, unless it lasted until a repair. */
        outage->unended = outage->open || (columns->until_repaired != NO_COLUMN &&
                                           isnan(values[columns->lengths[outage->kind]]));
        if (outage->unended)
            set_lower_bounds(outage, values, columns, &unpacking->run);
        values += count;
    }
}

const struct result *unpack_run(struct unpacking *unpacking, const struct columns *columns,
                                const struct bytes *packed)
{
    struct bytes left = *packed;
    struct result *run = &unpacking->run;
    take(&left, run, sizeof *run);
    run->rule = take_text(&left);
    run->later = take_text(&left);
    run->detail = take_text(&left);
    if (run->verdict == VERDICT_DIED) {
        run->values = NULL;
        run->episode_count = run->partition_count = run->asked_count = 0;
    }
    size_t outages = (size_t)run->episode_count + run->partition_count;
    run->outages = unpacking->outages =
        make_room(unpacking->outages, &unpacking->outage_room, outages + 1, sizeof *run->outages);
    run->outages_end = run->outages + outages;
    if (run->verdict == VERDICT_DIED)
        return run;
    run->values = unpacking->values = make_room(unpacking->values, &unpacking->value_room,
                                                left.size / sizeof(double), sizeof(double));
    run->asked = unpacking->asked = make_room(unpacking->asked, &unpacking->asked_room,
                                              run->asked_count + 1U, sizeof *run->asked);
    take(&left, unpacking->values, columns->run_count * sizeof(double));
    double extra_ns = run->values[columns->extra_time] * NS_PER_MS;
    bool is_valid = extra_ns >= 0 && extra_ns < (double)NS_MAX;
    run->end_ns = run->simulated_ns + (is_valid ? (uint64_t)llround(extra_ns) : 0);
    take_outages(unpacking, columns, &left);
    take(&left, unpacking->asked, run->asked_count * sizeof *run->asked);
    must(left.size == 0);
    return run;
}

void unpack_close(struct unpacking *unpacking)
{
    deallocate(unpacking->outages);
    deallocate(unpacking->asked);
    deallocate(unpacking->values);
}
