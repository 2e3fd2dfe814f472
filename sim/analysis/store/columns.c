#include "sim/analysis/store/columns.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/text.h"
#include "sim/observe/run/objective_samples.h"

/* ---- which ---- */

static bool is_kept(const struct metric *metric, const struct family *family,
                    const struct scenario *scenario)
{
    bool by_kind = strncmp(metric->name, "messages.", 9) == 0 && strchr(metric->name + 9, '.');
    return !by_kind && (scenario->layout.partition_count > 0 || !family->of_topics) &&
           (scenario->consumer_count || !family->of_consumers) &&
           metric_is_measured(metric, scenario);
}

static uint32_t find_columns(struct column *columns, enum metric_kind kind,
                             const struct scenario *scenario)
{
    uint32_t count = 0;
    for (size_t i = 0; i < metric_count(); i++) {
        struct metric_ref ref = metric_ref_at(i);
        if (ref.metric->kind != kind || !is_kept(ref.metric, family_at(ref.family), scenario))
            continue;
        columns[count++] =
            (struct column){ref.metric->name, ref,
                            metric_is_of_failovers(&ref) ? 0 : harms_that_lengthen(ref.metric)};
    }
    return count;
}

void columns_open(struct columns *columns, const struct scenario *scenario)
{
    const struct expectations *expect = &scenario->sweep_expect;
    *columns = (struct columns){.scenario = scenario};
    columns->run = allocate(metric_count(), sizeof *columns->run);
    columns->episode = allocate(metric_count(), sizeof *columns->episode);
    columns->partition = allocate(metric_count(), sizeof *columns->partition);
    columns->values = allocate(metric_count(), sizeof *columns->values);
    columns->run_count = find_columns(columns->run, METRIC_RUN, scenario);
    while (family_at(columns->run[columns->extra_time].ref.family) != &family_extra_time)
        columns->extra_time++;
    columns->episode_count = find_columns(columns->episode, METRIC_EPISODE, scenario);
    columns->partition_count = find_columns(columns->partition, METRIC_PARTITION, scenario);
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
    free(columns->stored);
    free(columns->run);
    free(columns->episode);
    free(columns->partition);
    free(columns->values);
}

bool metric_is_of_starts(const struct metric_ref *ref)
{
    return ref->metric->kind == METRIC_PARTITION && ref->one_cause &&
           ref->cause == PARTITION_LOST_START;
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

/* The fixed part, first. */
struct head {
    uint64_t seed, trace_hash, events, simulated_ns;
    uint32_t verdict, rule_size, detail_size, episode_count, partition_count, asked_count;
    uint32_t later_size, harms, expected, outweighed, open;
    uint8_t broken, absent, unjudged, judged, harms_known, older, lacks_starts;
    uint8_t unused[5];
};

/* The fixed part of an episode; its values follow. */
struct row {
    uint64_t begin_ns, term;
    uint32_t cause, outcome, lost, leader, partition, unused;
};

void pack_head(const struct columns *columns, const struct result *result, struct bytes *out)
{
    const char *later = result->later ? result->later : "";
    struct head head = {.seed = result->seed,
                        .trace_hash = result->trace_hash,
                        .events = result->events,
                        .simulated_ns = result->simulated_ns,
                        .verdict = result->verdict,
                        .rule_size = (uint32_t)strlen(result->rule) + 1,
                        .detail_size = (uint32_t)strlen(result->detail) + 1,
                        .episode_count = result->episode_count,
                        .partition_count = result->partition_count,
                        .asked_count = result->asked_count,
                        .broken = result->broken,
                        .absent = result->absent,
                        .unjudged = result->unjudged,
                        .judged = result->judged,
                        .older = result->older,
                        .lacks_starts = result->lacks_starts,
                        .harms_known = result->harms_known,
                        .harms = result->harms,
                        .expected = result->expected,
                        .outweighed = result->outweighed,
                        .open = result->open,
                        .later_size = (uint32_t)strlen(later) + 1};
    bytes_add(out, &head, sizeof head);
    bytes_add(out, result->rule, head.rule_size);
    bytes_add(out, later, head.later_size);
    bytes_add(out, result->detail, head.detail_size);
    if (result->verdict != VERDICT_DIED)
        bytes_add(out, result->values, columns->run_count * sizeof(double));
}

void pack_episode(const struct episode_result *episode, uint32_t value_count, struct bytes *out)
{
    struct row row = {episode->begin_ns, episode->term,   episode->cause,     episode->outcome,
                      episode->lost,     episode->leader, episode->partition, 0};
    bytes_add(out, &row, sizeof row);
    bytes_add(out, episode->values, value_count * sizeof(double));
}

static double number_of(struct value value)
{
    return value.known ? value.number : (double)NAN;
}

static void pack_episodes(const struct columns *columns, struct run *run, struct bytes *out)
{
    const struct episode *episodes;
    uint32_t count = measures_episodes(run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        const struct episode *one = &episodes[i];
        bool unended;
        for (uint32_t c = 0; c < columns->episode_count; c++)
            columns->values[c] = number_of(episode_value(&columns->episode[c].ref, one, &unended));
        pack_episode(&(struct episode_result){one->begin_ns, one->term, one->cause, one->outcome,
                                              one->lost, one->leader, 0, columns->values},
                     columns->episode_count, out);
    }
}

static void pack_partitions(const struct columns *columns, struct run *run, struct bytes *out)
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
                                              one->leader, one->partition, columns->values},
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

static uint32_t pack_expectation(const struct columns *columns, struct run *run, uint32_t position,
                                 struct bytes *out)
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

static uint32_t pack_asked(const struct columns *columns, struct run *run, struct bytes *out)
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

static const char *detail_of(const struct run *run)
{
    switch (run->verdict) {
    case VERDICT_SAFETY:
        return run->cluster->stream->judge.detail;
    case VERDICT_LIVENESS:
        return run->absence.text;
    case VERDICT_EXPECTATION:
        for (uint32_t i = 0; i < run->finding_count; i++)
            if (!run->findings[i].held && !run->findings[i].unchecked)
                return run->findings[i].expectation->text;
        return "";
    case VERDICT_PASS:
        return "";
    case VERDICT_NONDETERMINISTIC:
    case VERDICT_UNDECIDED:
    case VERDICT_COUNT:
        break;
    }
    return run->why;
}

void columns_pack(const struct columns *columns, struct run *run, struct bytes *out)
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
                            .verdict = run->only_unjudged ? VERDICT_PASS : run->verdict,
                            .broken = judge->broken,
                            .absent = run->liveness_absent,
                            .unjudged = run->only_unjudged,
                            .judged = run->liveness_holds || run->liveness_absent,
                            .harms_known = true,
                            .harms = run->account.harms,
                            .expected = run->account.expected,
                            .outweighed = run->account.outweighed,
                            .open = run->account.open,
                            .values = columns->values,
                            .rule = run->verdict == VERDICT_SAFETY ? judge->rule : "",
                            .later = text_of(&later),
                            .detail = detail_of(run),
                            .episode_count = measures_episodes(run->measures, &episodes)};
    struct text detail = {0};
    if (run->last_output.text[0]) {
        text_add(&detail, "%s\n%s", result.detail, run->last_output.text);
        result.detail = text_of(&detail);
    }
    for (uint32_t c = 0; c < columns->run_count; c++)
        columns->values[c] = number_of(measure_whole_run(run->measures, &columns->run[c].ref));
    result.partition_count = measures_partitions(run->measures, &partitions);
    pack_head(columns, &result, out);
    text_close(&detail);
    text_close(&later);
    pack_episodes(columns, run, out);
    pack_partitions(columns, run, out);
    uint32_t asked = pack_asked(columns, run, out);
    asked += pack_objectives(run, out);
    memcpy(out->data + at + offsetof(struct head, asked_count), &asked, sizeof asked);
}

/* ---- unpacking ---- */

size_t result_split_detail(const struct result *result, struct last_output *output)
{
    size_t size = strcspn(result->detail, strcmp(result->rule, LIBRARY_FAILED) == 0 ? "\n" : "");
    last_output_set(output, result->detail + size);
    return size;
}

static const void *take(struct unpacking *unpacking, size_t size)
{
    must(unpacking->bytes->size - unpacking->at >= size);
    const void *data = unpacking->bytes->data + unpacking->at;
    unpacking->at += size;
    return data;
}

static const double *take_values(struct unpacking *unpacking, uint32_t count)
{
    memcpy(unpacking->values, take(unpacking, count * sizeof(double)), count * sizeof(double));
    return unpacking->values;
}

void unpack_begin(struct unpacking *unpacking, const struct columns *columns,
                  const struct bytes *bytes)
{
    unpacking->columns = columns;
    unpacking->bytes = bytes;
    unpacking->at = 0;
    if (!unpacking->values)
        unpacking->values = allocate(metric_count(), sizeof *unpacking->values);
}

struct result unpack_head(struct unpacking *unpacking)
{
    struct head head;
    memcpy(&head, take(unpacking, sizeof head), sizeof head);
    struct result result = {.seed = head.seed,
                            .trace_hash = head.trace_hash,
                            .events = head.events,
                            .simulated_ns = head.simulated_ns,
                            .verdict = head.verdict,
                            .broken = head.broken,
                            .absent = head.absent,
                            .unjudged = head.unjudged,
                            .judged = head.judged,
                            .older = head.older,
                            .lacks_starts = head.lacks_starts,
                            .harms_known = head.harms_known,
                            .harms = head.harms,
                            .expected = head.expected,
                            .outweighed = head.outweighed,
                            .open = head.open,
                            .episode_count = head.episode_count,
                            .partition_count = head.partition_count,
                            .asked_count = head.asked_count};
    result.rule = take(unpacking, head.rule_size);
    result.later = take(unpacking, head.later_size);
    result.detail = take(unpacking, head.detail_size);
    if (result.verdict == VERDICT_DIED)
        return result;
    result.values = take_values(unpacking, unpacking->columns->run_count);
    double extra_ns = result.values[unpacking->columns->extra_time] * NS_PER_MS;
    result.settled = extra_ns >= 0 && extra_ns < (double)NS_MAX;
    result.end_ns = result.simulated_ns + (result.settled ? (uint64_t)llround(extra_ns) : 0);
    return result;
}

static struct episode_result unpack_row(struct unpacking *unpacking, uint32_t values)
{
    struct row row;
    memcpy(&row, take(unpacking, sizeof row), sizeof row);
    return (struct episode_result){.begin_ns = row.begin_ns,
                                   .term = row.term,
                                   .cause = row.cause,
                                   .outcome = row.outcome,
                                   .lost = row.lost,
                                   .leader = row.leader,
                                   .partition = row.partition,
                                   .values = take_values(unpacking, values)};
}

struct episode_result unpack_episode(struct unpacking *unpacking)
{
    return unpack_row(unpacking, unpacking->columns->episode_count);
}

struct episode_result unpack_partition(struct unpacking *unpacking)
{
    return unpack_row(unpacking, unpacking->columns->partition_count);
}

struct expectation_sample unpack_asked(struct unpacking *unpacking)
{
    struct expectation_sample asked;
    memcpy(&asked, take(unpacking, sizeof asked), sizeof asked);
    return asked;
}

void packed_note_partition_outages(struct objective_tally *tally, const struct columns *columns,
                                   const struct bytes *packed)
{
    if (!columns->partition_count || !tally->scenario->objectives.count)
        return;
    struct head head;
    struct row row;
    memcpy(&head, packed->data, sizeof head);
    size_t at = packed->size - head.asked_count * sizeof(struct expectation_sample);
    for (uint32_t i = 0; i < head.partition_count && !tally->partitions_failed; i++) {
        at -= sizeof row + columns->partition_count * sizeof(double);
        memcpy(&row, packed->data + at, sizeof row);
        tally->partitions_failed = partition_episode_is_outage(&(struct partition_episode){
            .cause = (uint8_t)row.cause, .outcome = (uint8_t)row.outcome});
    }
}

void packed_objectives_add(struct objective_tally *tally, const struct columns *columns,
                           const struct bytes *packed)
{
    struct head head;
    struct unpacking unpacking = {columns, packed, 0, NULL};
    memcpy(&head, take(&unpacking, sizeof head), sizeof head);
    tally->runs += head.verdict != VERDICT_DIED;
    packed_note_partition_outages(tally, columns, packed);
    unpacking.at = packed->size - head.asked_count * sizeof(struct expectation_sample);
    for (uint32_t i = 0; i < head.asked_count; i++) {
        struct expectation_sample sample = unpack_asked(&unpacking);
        if (sample.expectation < columns->scenario->sweep_expect.count)
            continue;
        sample.expectation -= columns->scenario->sweep_expect.count;
        objectives_add_sample(tally, head.seed, sample);
    }
}

void unpack_end(struct unpacking *unpacking)
{
    must(unpacking->at == unpacking->bytes->size);
}

void unpack_close(struct unpacking *unpacking)
{
    free(unpacking->values);
}
