/* Tables of what `compare --preset` concludes. The answers are those of docs/ci.md and
 * reports/methods.md. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/cli/cluster_flags.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/standard/compare.h"
#include "tests/unit/unit.h"

/* ---- two clusters, on a few seeds ---- */

struct made_side {
    struct cluster_flags flags;
    unsigned timeout_ms; /* etcd's --election-timeout, or 0 */
    bool has_file;       /* --settings names a file that gives no size */
};

struct made_change {
    const char *preset, *fault;
    struct made_side a, b;
    const char *setting; /* of both, or NULL */
    bool strict;
    int status;
    enum judgement_word word;
    const char *label; /* of that fault, or NULL for any */
    const char *reason, *junit;
};

#define ETCD "etcd-3.6"
#define VOTERS(count)                                                                              \
    {                                                                                              \
        .flags.nodes = (count)                                                                     \
    }
#define UNSIZED                                                                                    \
    {                                                                                              \
        .has_file = true                                                                           \
    }
#define TIMEOUT(ms)                                                                                \
    {                                                                                              \
        .flags.nodes = 3, .timeout_ms = (ms)                                                       \
    }
#define REPLICAS(count)                                                                            \
    {                                                                                              \
        .flags = {.nodes = 3, .brokers = 4, .replicas = (count) }                                  \
    }
#define ZONES(count)                                                                               \
    {                                                                                              \
        .flags = {.nodes = 5, .zones = #count }                                                    \
    }
#define TWO_OF_THREE_TOGETHER                                                                      \
    {                                                                                              \
        .flags = {.nodes = 3, .together = 2 }                                                      \
    }
#define PASSES "failures=\"0\" errors=\"0\""
#define FAILS "failures=\"1\" errors=\"0\""
#define IN_DOUBT "failures=\"0\" errors=\"1\""

/* clang-format off */
static const struct made_change changes[] = {
    {ETCD, "crash", VOTERS(3), VOTERS(3), NULL, false, 0, JUDGED_PASS, "same",
     "no simulated setting has changed.", PASSES},
    /* It fails a row that A passes, repairs one, or keeps a failed one. */
    {ETCD, "crash", VOTERS(3), VOTERS(2), NULL, false, 1, JUDGED_FAIL, "worse", "leader crashes: ",
     FAILS},
    {ETCD, "pause", VOTERS(2), VOTERS(3), NULL, false, 0, JUDGED_PASS, "better",
     "B survives this fault, and A did not.", PASSES},
    {ETCD, "pause", VOTERS(2), VOTERS(2), NULL, false, 0, JUDGED_WARN, "weakness",
     "B still fails under 1 fault.", PASSES},
    /* It keeps a default cluster's weakness. */
    {"nomad", "hung-disk", VOTERS(3), VOTERS(3), NULL, false, 0, JUDGED_PASS, "weakness",
     "A and B share a default cluster's weakness under hung-disk.", PASSES},
    /* It misses an objective, even if A does too. */
    {ETCD, "crash", VOTERS(3), VOTERS(3), "--objective=client.wait_ms<=100ms", false, 1,
     JUDGED_FAIL, "missed",
     "client.wait_ms", FAILS},
    /* It reduces redundancy that no fault needs. Three voters tolerate as many failures as four. */
    {ETCD, "full-restart", VOTERS(5), VOTERS(4), NULL, false, 6, JUDGED_UNDECIDED, NULL,
     "the voters survive the loss of 1 node instead of 2", IN_DOUBT},
    {ETCD, "crash", VOTERS(4), VOTERS(3), NULL, false, 0, JUDGED_WARN, "cost",
     "but has no new harm under 1 fault.", PASSES},
    {ETCD, "full-restart", ZONES(5), ZONES(3), NULL, false, 6, JUDGED_UNDECIDED, NULL,
     "the voters survive the loss of 1 zone instead of 2", IN_DOUBT},
    {"kraft", "full-restart", REPLICAS(4), REPLICAS(3), NULL, false, 6, JUDGED_UNDECIDED, NULL,
     "topic orders survives the loss of 2 nodes instead of 3", IN_DOUBT},
    /* It fails a row that its deployment calls for, which A lacks or fails too. */
    {ETCD, "together", VOTERS(3), TWO_OF_THREE_TOGETHER, NULL, false, 1, JUDGED_FAIL, "worse",
     "voters fail together: In 2 of 2 runs", FAILS},
    {ETCD, "together", TWO_OF_THREE_TOGETHER, TWO_OF_THREE_TOGETHER, NULL, false, 0, JUDGED_WARN,
     "weakness", "B still fails under 1 fault.", PASSES},
    /* A's file does not give its size. */
    {ETCD, "crash", UNSIZED, VOTERS(3), NULL, false, 0, JUDGED_WARN, "same",
     "the number of voters (--nodes), so B may be weaker", PASSES},
    {ETCD, "crash", UNSIZED, VOTERS(3), NULL, true, 6, JUDGED_UNDECIDED, "same",
     "the number of voters (--nodes), so B may be weaker", IN_DOUBT},
    /* It alters a setting that no run exercised, or that a flag hides. */
    {ETCD, "crash", TIMEOUT(1000), TIMEOUT(2000), "cluster.raft.election_ticks=15", false, 6,
     JUDGED_UNDECIDED, "same",
     "A flag overrides the change to ", IN_DOUBT},
    {ETCD, "full-restart", TIMEOUT(1000), TIMEOUT(2000), NULL, false, 6, JUDGED_UNDECIDED, NULL,
     "election", IN_DOUBT},
};
/* clang-format on */

static const char *write_unsized_file(const char *folder)
{
    const char *path = str("%s/etcd.yaml", folder);
    FILE *out = fopen(path, "w");
    ck_assert_ptr_nonnull(out);
    fputs("election-timeout: 1000\n", out);
    fclose(out);
    return path;
}

static void resolve_side(struct resolved_cluster *cluster, const char *preset,
                         const struct made_side *side, const struct settings *settings)
{
    struct cluster_flags flags = side->flags;
    struct error error;
    char program[] = "raftsim", flag[40], *arguments[] = {program, flag, NULL};
    int count = side->timeout_ms ? 2 : 1;
    snprintf(flag, sizeof flag, "--election-timeout=%u", side->timeout_ms);
    flags.preset = preset_find(preset);
    char folder[] = "/tmp/raftsim-compare-XXXXXX";
    const char *file = side->has_file && mkdtemp(folder) ? write_unsized_file(folder) : NULL;
    ck_assert_msg(cluster_flags_extract_system_flags(&flags, &count, arguments, &error) &&
                      cluster_resolve_from_flags(cluster, &flags, file, settings, &error),
                  "%s", error.text);
    if (file)
        ck_assert(unlink(file) == 0 && rmdir(folder) == 0);
}

static const char *junit_head_of(const struct fault_comparison *all)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    struct study_table table = standard_faults_table(all->b);
    table_write_junit(&table, "", (struct junit_times){0}, out);
    fclose(out);
    const char *head = str("%.300s", text);
    free(text);
    return head;
}

TEST_EACH(a_change_gets_the_status_that_the_manual_lists, 0, countof(changes))
{
    enum { SEEDS = 2 };
    const struct made_change *row = &changes[_i];
    const struct settings settings = {row->setting != NULL, &row->setting};
    const struct selection selection = {.only = STRS(row->fault)};
    struct resolved_cluster *sides = allocate(2, sizeof *sides);
    struct fault_comparison *all = allocate(1, sizeof *all);
    all->overrides_of_a = &settings;
    all->request = (struct standard_request){
        "raftsim", &settings, &selection, 1, SEEDS, 1, .needs_sizes = row->strict};
    all->tolerance = BASELINE_TOLERANCE;
    for (int side = 0; side < 2; side++) {
        resolve_side(&sides[side], row->preset, side ? &row->b : &row->a, &settings);
        all->clusters[side] = &sides[side].cluster_spec;
        all->filed[side] = &sides[side].cluster_spec.setup;
        all->shapes[side] = &sides[side].found.shape;
    }
    struct error error;
    ck_assert_msg(fault_comparison_prepare(all, &error), "%s", error.text);
    fault_comparison_run(all);
    const struct compared_fault *fault = all->faults;
    while (!is_tested(fault->b))
        fault++;
    const struct judgement got = fault_comparison_judgement(all);
    ck_assert_msg(verdict_status(all->gate) == row->status && got.word == row->word &&
                      strstr(got.reason, row->reason) &&
                      (!row->label || strcmp(fault_result_label(fault), row->label) == 0),
                  "%d, %s, %s", verdict_status(all->gate), fault_result_label(fault),
                  judgement_line(&got));
    ck_assert_msg(strstr(junit_head_of(all), row->junit), "%s", junit_head_of(all));
    fault_comparison_close(all);
    for (int side = 0; side < 2; side++)
        resolved_cluster_close(&sides[side]);
    free(all);
    free(sides);
}

/* ---- one fault ---- */

TEST(a_fault_is_labelled_by_its_status_and_then_by_the_difference)
{
    /* clang-format off */
    static const struct {
        struct fault_rating result;
        enum standard_verdict of_b;
        enum rating of_times;
        const char *label;
    } rows[] = {
        {{RATING_SAME, .gate = VERDICT_NONDETERMINISTIC}, STANDARD_FAILED, RATING_SAME, "varies"},
        {{RATING_WORSE, .gate = VERDICT_SAFETY}, STANDARD_FAILED, RATING_SAME, "unsafe"},
        {{RATING_WORSE, .gate = VERDICT_EXPECTATION}, STANDARD_SURVIVED, RATING_WORSE, "worse"},
        {{RATING_SAME, .gate = VERDICT_EXPECTATION}, STANDARD_FAILED, RATING_SAME, "missed"},
        {{RATING_MIXED, .gate = VERDICT_UNDECIDED}, STANDARD_SURVIVED, RATING_MIXED, "mixed"},
        {{RATING_UNSURE, .gate = VERDICT_UNDECIDED}, STANDARD_SURVIVED, RATING_UNSURE, "unsure"},
        {{RATING_WORSE, VERDICT_PASS, .outweighed = true}, STANDARD_SURVIVED, RATING_WORSE, "cost"},
        {{RATING_BETTER, .gate = VERDICT_PASS}, STANDARD_WEAKNESS, RATING_BETTER, "better"},
        {{RATING_SAME, .gate = VERDICT_PASS}, STANDARD_WEAKNESS, RATING_SAME, "weakness"},
        {{RATING_SAME, .gate = VERDICT_PASS}, STANDARD_SURVIVED, RATING_SAME, "same"},
        {{RATING_SAME, .gate = VERDICT_PASS}, STANDARD_SURVIVED, RATING_UNSURE, "similar"},
    };
    /* clang-format on */
    for (size_t i = 0; i < countof(rows); i++) {
        struct standard_row b = {.verdict = rows[i].of_b};
        struct variant variants[2] = {[1].change.rating = rows[i].of_times};
        struct runs runs = {0};
        const struct compared_fault fault = {
            .b = &b, .report = {.runs = &runs, .variants = variants}, .result = rows[i].result};
        ck_assert_str_eq(fault_result_label(&fault), rows[i].label);
    }
}

/* ---- declared topics ---- */

/* Each side declares one topic, which is named by a number. */
struct topic_sides {
    struct cluster_spec clusters[2];
    struct cluster_shape shapes[2];
    struct fault_comparison all;
};

static struct topic_sides *open_topic_sides(uint32_t name_in_a, uint32_t name_in_b)
{
    struct topic_sides *sides = allocate(1, sizeof *sides);
    for (int side = 0; side < 2; side++) {
        sides->clusters[side].topics[0].kinds = 1;
        sides->shapes[side].topic_count = sides->shapes[side].topic_name_count = 1;
        sides->shapes[side].topic_names[0].hash = side ? name_in_b : name_in_a;
        sides->all.clusters[side] = &sides->clusters[side];
        sides->all.shapes[side] = &sides->shapes[side];
    }
    return sides;
}

TEST(a_failed_topic_is_worse_if_it_survived_in_a_had_more_replicas_or_is_new_in_a_sound_cluster)
{
    enum what { SAME_TOPIC, NEW_TOPIC, NEW_ROW, SAME_ROW };
    /* clang-format off */
    static const struct {
        enum what what;
        enum standard_verdict ordinary_in_a, topic_in_a;
        uint32_t replicas_in_a; /* B has 2 */
        bool is_worse;
    } rows[] = {
        {SAME_TOPIC, STANDARD_SURVIVED, STANDARD_SURVIVED, 2, true},
        {SAME_TOPIC, STANDARD_FAILED, STANDARD_SURVIVED, 2, true},
        {SAME_TOPIC, STANDARD_SURVIVED, STANDARD_FAILED, 3, true},
        {SAME_TOPIC, STANDARD_SURVIVED, STANDARD_FAILED, 2, false},
        {SAME_TOPIC, STANDARD_SURVIVED, STANDARD_NOT_TESTED, 1, false},
        {NEW_TOPIC, STANDARD_SURVIVED, STANDARD_FAILED, 2, true},
        {NEW_TOPIC, STANDARD_FAILED, STANDARD_SURVIVED, 2, false},
        {NEW_ROW, STANDARD_SURVIVED, STANDARD_FAILED, 2, true},
        {NEW_ROW, STANDARD_FAILED, STANDARD_SURVIVED, 2, false},
        {SAME_ROW, STANDARD_SURVIVED, STANDARD_FAILED, 2, false},
    };
    /* clang-format on */
    for (size_t i = 0; i < countof(rows); i++) {
        struct topic_sides *sides = open_topic_sides(7, rows[i].what == NEW_TOPIC ? 8 : 7);
        struct cluster_fault faults[CLUSTER_FAULTS_MAX];
        const struct cluster_spec etcd = {.preset = preset_find(ETCD), .nodes = 3};
        list_standard_faults(&etcd, faults);
        sides->clusters[0].topics[0].replicas = rows[i].replicas_in_a;
        sides->clusters[1].topics[0].replicas = 2;
        const struct cluster_fault variant = {.fault = faults[1].fault, .variant_of = "crash"};
        struct standard_row of_a[] = {{faults[0], .verdict = rows[i].ordinary_in_a},
                                      {variant, .verdict = rows[i].topic_in_a}};
        struct standard_row of_b = {variant, .verdict = STANDARD_FAILED};
        of_a[1].fault.topic = sides->clusters[0].topics;
        of_a[1].fault.why_not = is_tested(&of_a[1]) ? NULL : "needs two replicas";
        of_b.fault.topic = rows[i].what <= NEW_TOPIC ? sides->clusters[1].topics : NULL;
        sides->all.a = &(struct standard){.rows = of_a, .end = of_a + countof(of_a)};
        const struct compared_fault compared = {rows[i].what == SAME_ROW ? &of_a[1] : NULL,
                                                .b = &of_b};
        ck_assert_msg(is_newly_exposed(&sides->all, &compared) == rows[i].is_worse, "row %zu", i);
        free(sides);
    }
}

TEST(a_change_loses_sight_of_a_topic_whose_replicas_only_a_states)
{
    static const struct {
        enum shape_state in_a, in_b;
        bool is_new, loses_sight;
    } rows[] = {
        {SHAPE_STATED, SHAPE_UNREADABLE, false, true},
        {SHAPE_STATED, SHAPE_UNREADABLE, true, false},
        {SHAPE_UNREADABLE, SHAPE_UNREADABLE, false, false},
        {SHAPE_STATED, SHAPE_STATED, false, false},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct topic_sides *sides = open_topic_sides(7, rows[i].is_new ? 8 : 7);
        sides->clusters[1].unread_topic = "some topic";
        sides->shapes[0].topics[0].replicas.state = rows[i].in_a;
        sides->shapes[1].topics[0].replicas.state = rows[i].in_b;
        ck_assert_msg(loses_sight_of_topic(&sides->all) == rows[i].loses_sight, "row %zu", i);
        free(sides);
    }
}
