#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "sim/base/file.h"
#include "sim/base/json.h"
#include "sim/base/quantity.h"
#include "sim/show/json/tree.h"
#include "sim/study/baseline/baseline.h"

/* The first line; then a line of JSON, then the values, by zlib. The line keeps the scenario too,
 * so that a reviewer sees what the values are of.
 *
 * Values: for each seed its flags, with a bit for each name in the head's "harms", its
 * unplanned elections, and the amount of each of its harms if the head has "amounts"; the simulated
 * time of all; for each group of metrics how many rows each seed has; for each metric the values of
 * all rows, seed after seed. Numbers are 7 bits a byte, the lowest first, with bit 7 set when more
 * follow. */
static const char magic[] = "raftsim-baseline/2\n";
/* Version 1 has the same layout, but raftsim 0.8.0 refuses the metrics that version 2 keeps. */
static const char older_magic[] = "raftsim-baseline/1\n";

enum { NOT_REACHED = 0, NEVER = 1, FIRST_STEP = 2 };
enum { FLAG_DONE = 1, FLAG_BROKEN = 2, FLAG_ABSENT = 4, FIRST_HARM_BIT = 3 };
#define SIZE_LIMIT (UINT64_C(1) << 30)

/* ---- packing ---- */

static void add_number(struct bytes *bytes, uint64_t number)
{
    do {
        unsigned char byte = (unsigned char)((number & 127) | (number > 127 ? 128 : 0));
        bytes_add(bytes, &byte, 1);
        number >>= 7;
    } while (number > 0);
}

static uint64_t code_of(double value, const struct metric *metric)
{
    if (isnan(value))
        return NOT_REACHED;
    if (isinf(value))
        return NEVER;
    must(value >= 0);
    return FIRST_STEP + (uint64_t)(value * baseline_steps(metric) + 0.5);
}

static void pack_metric(struct bytes *bytes, const struct runs *runs, uint32_t metric)
{
    for (uint64_t seed = runs->first; seed <= runs->last; seed++)
        for (uint32_t row = 0; row < runs_rows(runs, 0, metric, seed); row++)
            add_number(bytes, code_of(runs_value(runs, 0, metric, seed, row),
                                      runs->metrics[metric].ref.metric));
}

union float_bits {
    float number;
    uint32_t bits;
};

static void pack_amounts(struct bytes *bytes, const struct run_account *account)
{
    for (uint32_t left = account->harms; left; left &= left - 1) {
        enum harm_id id = harms_first_in_table(left);
        add_number(bytes, (union float_bits){.number = account->amounts[id].metric}.bits);
        add_number(bytes, (union float_bits){.number = account->amounts[id].size}.bits);
        if (id == HARM_term_churn)
            add_number(bytes, account->partition_churn);
    }
}

static void pack(struct bytes *bytes, const struct runs *runs)
{
    uint64_t seeds = runs_seeds(runs), simulated_ns = 0;
    const struct side *side = &runs->sides[0];
    for (uint64_t i = 0; i < seeds; i++) {
        const struct run_facts *facts = &side->facts[i];
        uint64_t rows = facts->account.harms | (uint64_t)(facts->account.missed != 0) << ROW_MISSED;
        add_number(bytes, rows << FIRST_HARM_BIT | (facts->done ? FLAG_DONE : 0) |
                              (facts->broken ? FLAG_BROKEN : 0) |
                              (facts->absent ? FLAG_ABSENT : 0));
        add_number(bytes, facts->unplanned);
        pack_amounts(bytes, &facts->account);
        simulated_ns += facts->simulated_ns;
    }
    add_number(bytes, simulated_ns);
    for (uint32_t metric = 0; metric < runs->metric_count; metric++)
        for (uint64_t i = 0; runs->metrics[metric].group == metric && i < seeds; i++)
            add_number(bytes, runs_rows(runs, 0, metric, runs->first + i));
    for (uint32_t metric = 0; metric < runs->metric_count; metric++)
        pack_metric(bytes, runs, metric);
}

static void print_head(const struct baseline *baseline, const struct runs *runs, FILE *out)
{
    const struct side *side = &runs->sides[0];
    struct strs gated = {0}, kept = {0}, harms = {0};
    for (uint32_t i = 0; i < baseline->gated_count; i++)
        strs_add(&gated, baseline->gated[i]);
    for (uint32_t i = 0; i < runs->metric_count; i++)
        strs_add(&kept, runs->metrics[i].name);
    for (uint32_t row = 0; row < HARM_ROWS; row++)
        strs_add(&harms, harm_row_name(row));
    cJSON *head = OBJECT(KEY("plan", tree_of_hash(baseline->plan)), KEY("raftsim", RAFTSIM_VERSION),
                         KEY("seeds", str("%" PRIu64 "..%" PRIu64, runs->first, runs->last)),
                         KEY("trace_hash", tree_of_hash(side->sweep.hash)), KEY("gated", gated),
                         KEY("kept", kept), KEY("harms", harms), KEY("amounts", (bool)true),
                         KEY("size", baseline->size), KEY("packed", baseline->packed),
                         KEY("guards", guards_to_record(side->plan)),
                         KEY("scenario", cJSON_CreateRaw(side->plan->text)));
    char *line = cJSON_PrintUnformatted(head);
    must(line != NULL);
    fprintf(out, "%s%s\n", magic, line);
    cJSON_free(line);
    cJSON_Delete(head);
}

bool baseline_write(const struct baseline *baseline, const char *path, const struct runs *runs,
                    struct error *error)
{
    struct file_out file = {0};
    struct bytes values = {0};
    struct baseline told = *baseline;
    pack(&values, runs);
    uLongf size = compressBound(values.size);
    unsigned char *packed = allocate(size, 1);
    int end = compress2(packed, &size, values.data, values.size, Z_BEST_COMPRESSION);
    must(end == Z_OK);
    told.size = values.size;
    told.packed = size;
    bool written = file_out_open(&file, path, error);
    if (written) {
        print_head(&told, runs, file.stream);
        fwrite(packed, 1, size, file.stream);
        written = file_out_keep(&file, error);
    }
    free(packed);
    free(values.data);
    return written;
}

/* ---- the head ---- */

static bool hash_of(const cJSON *head, const char *name, uint64_t *hash)
{
    const char *text = cJSON_GetStringValue(json_member(head, name));
    char *end;
    if (!text || strlen(text) != 16)
        return false;
    *hash = strtoull(text, &end, 16);
    return !*end;
}

static bool count_of(const cJSON *head, const char *name, uint64_t *count)
{
    const char *text = json_number(json_member(head, name));
    int64_t whole;
    if (!text || !whole_parse(text, &whole) || whole < 0)
        return false;
    *count = (uint64_t)whole;
    return true;
}

/* Names of metrics, each once. The last gated one is the user's, and may repeat another. */
static bool names_of(const cJSON *list, char **names, uint32_t *count, uint32_t most, bool gated)
{
    const cJSON *one;
    cJSON_ArrayForEach(one, list)
    {
        struct metric_ref ref;
        const char *name = cJSON_GetStringValue(one);
        if (!name || *count == most || !metric_resolve(name, &ref, NULL) ||
            ref.metric->kind == METRIC_REQUEST)
            return false;
        for (uint32_t i = 0; i < *count && (one->next || !gated); i++)
            if (strcmp(names[i], name) == 0)
                return false;
        names[(*count)++] = copy_text(name);
    }
    return *count > 0;
}

static bool rows_of(const cJSON *list, struct baseline *baseline)
{
    const cJSON *one;
    cJSON_ArrayForEach(one, list)
    {
        uint32_t row = 0;
        if (!cJSON_IsString(one) || baseline->row_count == SAVED_ROWS_MAX)
            return false;
        while (row < HARM_ROWS && strcmp(harm_row_name(row), one->valuestring) != 0)
            row++;
        baseline->rows[baseline->row_count++] = row;
    }
    return true;
}

static bool read_head(struct baseline *baseline, const cJSON *head)
{
    const char *seeds = cJSON_GetStringValue(json_member(head, "seeds"));
    const char *program = cJSON_GetStringValue(json_member(head, "raftsim"));
    if (!seeds || !program || !seeds_parse(seeds, &baseline->first, &baseline->last))
        return false;
    baseline->program = copy_text(program);
    baseline->has_amounts = cJSON_IsTrue(json_member(head, "amounts"));
    if (cJSON_IsObject(json_member(head, "scenario")))
        baseline->text = json_text(json_member(head, "scenario"));
    if (cJSON_IsObject(json_member(head, "guards")))
        baseline->guards = cJSON_Duplicate(json_member(head, "guards"), true);
    return rows_of(json_member(head, "harms"), baseline) &&
           hash_of(head, "plan", &baseline->plan) &&
           hash_of(head, "trace_hash", &baseline->trace_hash) &&
           count_of(head, "size", &baseline->size) && count_of(head, "packed", &baseline->packed) &&
           baseline->size < SIZE_LIMIT && baseline->packed < SIZE_LIMIT &&
           baseline->last - baseline->first < baseline->size &&
           names_of(json_member(head, "gated"), baseline->gated, &baseline->gated_count, GATED_MAX,
                    true) &&
           names_of(json_member(head, "kept"), baseline->kept, &baseline->kept_count, KEPT_MAX,
                    false);
}

bool baseline_open(struct baseline *baseline, const char *path, struct error *error)
{
    struct json json;
    struct error ignored;
    *baseline = (struct baseline){0};
    FILE *stream = fopen(path, "r");
    if (!stream && errno == ENOENT)
        return refuse(error, "the baseline %s does not exist; create it with raftsim baseline save",
                      path);
    if (!stream)
        return refuse(error, "cannot read %s: %s", path, strerror(errno));
    char *line = NULL;
    size_t room = 0;
    bool good = getline(&line, &room, stream) > 0 &&
                (strcmp(line, magic) == 0 || strcmp(line, older_magic) == 0) &&
                getline(&line, &room, stream) > 0;
    if (good) {
        good =
            json_open(&json, path, line, strlen(line), &ignored) && read_head(baseline, json.root);
        json_close(&json);
    }
    baseline->values_at = ftell(stream);
    fclose(stream);
    free(line);
    return good || refuse(error, "%s: not a baseline that this version of raftsim can read", path);
}

/* ---- the values ---- */

struct source {
    const unsigned char *data;
    size_t size, at;
    bool bad;
};

static uint64_t take_number(struct source *source)
{
    uint64_t number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        if (source->at == source->size)
            break;
        unsigned char byte = source->data[source->at++];
        number |= (uint64_t)(byte & 127) << shift;
        if (byte < 128)
            return number;
    }
    source->bad = true;
    return 0;
}

static double value_of_code(uint64_t code, const struct metric *metric)
{
    if (code == NOT_REACHED)
        return NAN;
    if (code == NEVER)
        return INFINITY;
    return (double)(code - FIRST_STEP) / baseline_steps(metric);
}

/* The rows that these bits of the file stand for, a bit each. */
static uint32_t rows_in(const struct baseline *baseline, uint64_t bits)
{
    uint32_t rows = 0;
    for (uint32_t i = 0; i < baseline->row_count; i++)
        if (bits >> i & 1 && baseline->rows[i] < HARM_ROWS)
            rows |= 1U << baseline->rows[i];
    return rows;
}

/* `bits` are the run's harms, as the file numbers them. */
static void unpack_amounts(struct source *source, const struct baseline *baseline, uint64_t bits,
                           struct run_account *account)
{
    for (uint32_t i = 0; i < baseline->row_count; i++) {
        uint32_t row = baseline->rows[i];
        if (!(bits >> i & 1) || row == ROW_MISSED)
            continue;
        float metric = (union float_bits){.bits = (uint32_t)take_number(source)}.number;
        float size = (union float_bits){.bits = (uint32_t)take_number(source)}.number;
        if (row < HARM_COUNT)
            account->amounts[row] = (struct harm_amount){.metric = metric, .size = size};
        if (row == HARM_term_churn)
            account->partition_churn = (uint32_t)take_number(source);
    }
}

static void unpack_facts(struct source *source, const struct baseline *baseline, struct runs *runs)
{
    struct side *side = &runs->sides[0];
    uint64_t seeds = runs_seeds(runs);
    for (uint64_t i = 0; i < seeds; i++) {
        uint64_t flags = take_number(source);
        uint64_t elections = take_number(source);
        side->facts[i] = (struct run_facts){.done = (flags & FLAG_DONE) != 0,
                                            .broken = (flags & FLAG_BROKEN) != 0,
                                            .absent = (flags & FLAG_ABSENT) != 0,
                                            .verdict = VERDICT_PASS,
                                            .unplanned = (uint32_t)elections,
                                            .account.raft_elections = (uint32_t)elections};
        if (baseline->has_amounts)
            unpack_amounts(source, baseline, flags >> FIRST_HARM_BIT, &side->facts[i].account);
        uint32_t rows = rows_in(baseline, flags >> FIRST_HARM_BIT);
        side->facts[i].account.harms = rows & ~(1U << ROW_MISSED);
        side->facts[i].account.missed = rows >> ROW_MISSED;
    }
    side->lacks = ((1U << HARM_ROWS) - 1) & ~rows_in(baseline, UINT64_MAX);
    side->has_amounts = baseline->has_amounts;
    side->facts[0].simulated_ns = take_number(source);
}

/* The first `metrics` are in the file. */
static void unpack_rows(struct source *source, struct runs *runs, uint32_t metrics)
{
    struct values_by_seed *values = runs->sides[0].values;
    size_t seeds = (size_t)runs_seeds(runs);
    for (uint32_t i = 0; i < metrics; i++) {
        if (runs->metrics[i].group != i)
            continue;
        size_t *starts = values[i].starts = allocate(seeds + 1, sizeof *starts);
        for (size_t job = 0; job < seeds && !source->bad; job++) {
            uint64_t rows = take_number(source);
            /* A row takes at least a byte, and a run has exactly one value of its own metrics. */
            source->bad |= rows > source->size - starts[job] ||
                           (runs->metrics[i].ref.metric->kind == METRIC_RUN && rows != 1);
            starts[job + 1] = starts[job] + (size_t)rows;
        }
    }
    for (uint32_t i = 0; i < metrics && !source->bad; i++) {
        size_t rows = values[runs->metrics[i].group].starts[seeds];
        values[i].items = allocate(rows + 1, sizeof *values[i].items);
        for (size_t row = 0; row < rows; row++)
            values[i].items[row] = value_of_code(take_number(source), runs->metrics[i].ref.metric);
    }
}

static unsigned char *inflate_values(const struct baseline *baseline, const char *path)
{
    FILE *stream = fopen(path, "r");
    size_t packed_size = (size_t)baseline->packed;
    unsigned char *packed = allocate(packed_size + 1, 1);
    unsigned char *values = allocate((size_t)baseline->size + 1, 1);
    uLongf size = (uLongf)baseline->size;
    bool good = stream && fseek(stream, baseline->values_at, SEEK_SET) == 0 &&
                fread(packed, 1, packed_size + 1, stream) == packed_size &&
                uncompress(values, &size, packed, (uLong)packed_size) == Z_OK &&
                size == baseline->size;
    if (stream)
        fclose(stream);
    free(packed);
    if (good)
        return values;
    free(values);
    return NULL;
}

bool baseline_read(const struct baseline *baseline, const char *path, struct runs *runs,
                   struct error *error)
{
    unsigned char *values = inflate_values(baseline, path);
    if (!values)
        return refuse(error, "%s: the baseline is damaged", path);
    struct source source = {.data = values, .size = (size_t)baseline->size};
    must(!runs->sides[0].plan);
    runs_prepare(runs);
    unpack_facts(&source, baseline, runs);
    if (!source.bad)
        unpack_rows(&source, runs, baseline->kept_count);
    runs->sides[0].sweep.hash = baseline->trace_hash;
    free(values);
    return (!source.bad && source.at == source.size) ||
           refuse(error, "%s: the baseline is damaged", path);
}

bool baseline_file_exists(const char *path)
{
    return file_starts_with(path, "raftsim-baseline/"); /* of any version, and any line ending */
}
