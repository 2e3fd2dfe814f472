/* Tables of what `test --preset` concludes from made-up outcomes of the standard faults. The
 * answers are those of docs/systems.md, docs/ci.md and reports/methods.md. */
#include <stdlib.h>
#include <string.h>

#include "sim/cli/cluster_flags.h"
#include "sim/scenario/settings.h"
#include "sim/study/standard/parts.h"
#include "tests/unit/unit.h"

#define ETCD "etcd-3.6"
#define KAFKA "kraft"

/* A test whose scenarios are generated, but not run. */
struct opened {
    struct resolved_cluster cluster;
    struct settings settings;
    const char *setting;
    struct selection selection;
    struct standard standard;
    struct error error;
    bool ok;
};

/* `setting` is a --set, and `only` an --only. Both may be NULL. */
static struct opened *open_test(const char *preset, struct cluster_flags flags, const char *setting,
                                const char *only)
{
    struct opened *test = allocate(1, sizeof *test);
    strs_add(&test->selection.only, only);
    test->setting = setting;
    test->settings = (struct settings){setting != NULL, &test->setting};
    flags.preset = preset_find(preset);
    ck_assert_msg(
        cluster_resolve_from_flags(&test->cluster, &flags, NULL, &test->settings, &test->error),
        "%s", test->error.text);
    const struct standard_request request = {"raftsim",       &test->settings, &test->selection,
                                             .first_seed = 1, .runs = 1,       .jobs = 1};
    test->ok = standard_faults_open(&test->standard, &test->cluster.cluster_spec, &request,
                                    &test->error) &&
               standard_faults_check_selection(&test->standard, &test->error);
    return test;
}

static struct opened *open_default(const char *preset, const char *setting)
{
    return open_test(preset, (struct cluster_flags){0}, setting, NULL);
}

static void close_test(struct opened *test)
{
    standard_faults_close(&test->standard);
    resolved_cluster_close(&test->cluster);
    free(test);
}

static struct standard_row *row_named(const struct opened *test, const char *name)
{
    struct standard_row *row = test->standard.rows;
    while (row < test->standard.end && strcmp(row->fault.name, name) != 0)
        row++;
    ck_assert_msg(row < test->standard.end, "no fault %s: %s", name, test->error.text);
    return row;
}

/* ---- one row ---- */

/* What all runs of a fault had. */
struct made_outcome {
    uint32_t harms;
    uint32_t verdicts; /* see HAD */
    enum objective_state objective;
    bool stopped, crashed, until_repaired, missed_failover;
};
#define HAD(verdict) (1U << VERDICT_##verdict)
#define OUTAGE HARM_BIT(long_outage)

/* Ten runs make a harm frequent enough that a default cluster gets no more seeds than that. */
enum { RUNS = 10 };

static struct fault_outcome outcome_of(struct made_outcome made)
{
    struct fault_outcome outcome = {
        .sweep = {.range = {1, RUNS, 0, 1}, .runs = RUNS, .unexpected_news = made.harms},
        .complete = !made.stopped,
        .crashes.runs = made.crashed,
        .recoveries.count = made.until_repaired ? RUNS : 0};
    outcome.sweep.missed_failover = made.missed_failover;
    for (enum harm_id id = 0; id < HARM_COUNT; id++)
        outcome.sweep.harms[id].unexpected = harms_have(made.harms, id) ? RUNS : 0;
    for (enum verdict verdict = 0; verdict < VERDICT_COUNT; verdict++)
        outcome.sweep.verdicts[verdict] = made.verdicts >> verdict & 1;
    outcome.sweep.objectives.count = made.objective != OBJECTIVE_MET;
    outcome.sweep.objectives.items[0].state = made.objective;
    return outcome;
}

TEST(a_default_cluster_fails_on_lost_data_or_an_objective_and_only_warns_of_its_own_harms)
{
    /* clang-format off */
    static const struct {
        struct made_outcome outcome;
        enum standard_verdict verdict, if_strict;
    } rows[] = {
        {{0}, STANDARD_SURVIVED, STANDARD_SURVIVED},
        {{.harms = OUTAGE}, STANDARD_WEAKNESS, STANDARD_FAILED},
        {{OUTAGE, .missed_failover = true}, STANDARD_FAILED, STANDARD_FAILED},
        {{HARM_BIT(no_leader), .verdicts = HAD(LIVENESS)}, STANDARD_WEAKNESS, STANDARD_FAILED},
        {{.verdicts = HAD(LIVENESS)}, STANDARD_FAILED, STANDARD_FAILED},
        {{.harms = HARM_BIT(safety)}, STANDARD_FAILED, STANDARD_FAILED},
        {{.harms = HARM_BIT(data_lost)}, STANDARD_FAILED, STANDARD_FAILED},
        {{.objective = OBJECTIVE_MISSED}, STANDARD_FAILED, STANDARD_FAILED},
        {{.crashed = true, .stopped = true}, STANDARD_FAILED, STANDARD_FAILED},
        {{HARM_BIT(safety), .stopped = true}, STANDARD_FAILED, STANDARD_FAILED},
        {{.stopped = true}, STANDARD_UNDECIDED, STANDARD_UNDECIDED},
        {{.objective = OBJECTIVE_UNDECIDED}, STANDARD_UNDECIDED, STANDARD_UNDECIDED},
        {{.verdicts = HAD(UNDECIDED)}, STANDARD_UNDECIDED, STANDARD_UNDECIDED},
        {{.harms = HARM_BIT(fault_not_fired)}, STANDARD_UNDECIDED, STANDARD_UNDECIDED},
        {{.harms = HARM_BIT(wrong_model)}, STANDARD_UNDECIDED, STANDARD_UNDECIDED},
        {{OUTAGE, .verdicts = HAD(UNDECIDED)}, STANDARD_UNDECIDED, STANDARD_FAILED},
    };
    /* clang-format on */
    struct opened *test = open_default(ETCD, NULL);
    struct standard_row *row = row_named(test, "crash");
    for (size_t i = 0; i < countof(rows); i++)
        for (int strict = 0; strict < 2; strict++) {
            test->standard.strict = strict;
            row->outcome = outcome_of(rows[i].outcome);
            enum standard_verdict got = judge_standard_fault(&test->standard, row);
            ck_assert_msg(got == (strict ? rows[i].if_strict : rows[i].verdict),
                          "row %zu, strict %d: %s", i, strict, standard_verdict_name(got));
        }
    close_test(test);
}

/* A default etcd survives the crash without a harm, so only its waits can excuse one. */
TEST(an_outage_only_warns_if_a_default_cluster_waits_at_least_half_as_long)
{
    static const struct {
        struct made_outcome outcome;
        double median, longest; /* as multiples of the default cluster's waits */
        enum standard_verdict verdict;
    } rows[] = {
        {{.harms = OUTAGE | HARM_BIT(client_outage) | HARM_BIT(backlog)}, 2, 2, STANDARD_WEAKNESS},
        {{.harms = OUTAGE}, 2.01, 2, STANDARD_FAILED},
        {{.harms = OUTAGE}, 1, 2.01, STANDARD_FAILED},
        {{.harms = OUTAGE | HARM_BIT(term_churn)}, 1, 1, STANDARD_FAILED},
        {{OUTAGE, .until_repaired = true}, 1, 1, STANDARD_FAILED},
        {{OUTAGE, .verdicts = HAD(LIVENESS)}, 1, 1, STANDARD_FAILED},
    };
    struct opened *test = open_default(ETCD, NULL);
    struct standard_row *row = row_named(test, "crash");
    const struct result_times usual =
        run_fault_scenario(&row->scenario, (struct seeds_request){1, RUNS, 1, .fixed = true})
            .sweep.results.waits;
    row->scenario.digest++; /* as if a setting differed */
    for (size_t i = 0; i < countof(rows); i++) {
        row->outcome = outcome_of(rows[i].outcome);
        row->outcome.sweep.results.waits =
            (struct result_times){.p50 = {true, .ms = rows[i].median * usual.p50.ms},
                                  .longest = {true, .ms = rows[i].longest * usual.longest.ms}};
        enum standard_verdict got = judge_standard_fault(&test->standard, row);
        ck_assert_msg(got == rows[i].verdict, "row %zu: %s", i, standard_verdict_name(got));
    }
    close_test(test);
}

/* When its leader's disk hangs, a default Nomad of any size is down until the repair. */
TEST(a_harm_only_warns_if_a_default_cluster_has_it_too_and_more_voters_would_not_halve_it)
{
    static const struct {
        uint64_t voters;
        struct made_outcome outcome;
        double wait_ms;
        enum standard_verdict verdict;
    } rows[] = {
        {3, {OUTAGE, .until_repaired = true}, 1e6, STANDARD_WEAKNESS},
        {3, {OUTAGE | HARM_BIT(term_churn), .until_repaired = true}, 1e3, STANDARD_FAILED},
        {2, {OUTAGE, .until_repaired = true}, 1e3, STANDARD_WEAKNESS},
        {2, {OUTAGE, .until_repaired = true}, 1e6, STANDARD_FAILED},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test =
            open_test("nomad", (struct cluster_flags){.nodes = rows[i].voters}, NULL, NULL);
        struct standard_row *row = row_named(test, "hung-disk");
        row->scenario.digest++; /* as if a setting differed */
        row->outcome = outcome_of(rows[i].outcome);
        row->outcome.sweep.results.waits.p50 = (struct result_time){true, .ms = rows[i].wait_ms};
        enum standard_verdict got = judge_standard_fault(&test->standard, row);
        ck_assert_msg(got == rows[i].verdict, "row %zu: %s", i, standard_verdict_name(got));
        close_test(test);
    }
}

TEST(an_objective_is_met_under_a_fault_that_rarely_or_never_causes_what_it_limits)
{
#define FAILOVER "failover.total_ms.p99<=5s"
    /* clang-format off */
    static const struct {
        const char *preset, *objective;
        enum objective_state of_crash, before; /* the answers under a crash, and under loss */
        bool occurred;
        uint32_t runs, runs_needed;
        enum objective_state after;
    } rows[] = {
        {ETCD, FAILOVER, OBJECTIVE_MET, OBJECTIVE_UNDECIDED, true, 368, 9000, OBJECTIVE_MET},
        {ETCD, FAILOVER, OBJECTIVE_MET, OBJECTIVE_UNDECIDED, true, 367, 9000, OBJECTIVE_UNDECIDED},
        {ETCD, FAILOVER, OBJECTIVE_MET, OBJECTIVE_UNDECIDED, true, 400, 0, OBJECTIVE_UNDECIDED},
        {ETCD, FAILOVER, OBJECTIVE_MET, OBJECTIVE_MISSED, false, 400, 0, OBJECTIVE_MISSED},
        {ETCD, FAILOVER, OBJECTIVE_MET, OBJECTIVE_UNDECIDED, false, 9, 0, OBJECTIVE_MET},
        {ETCD, FAILOVER, OBJECTIVE_MISSED, OBJECTIVE_UNDECIDED, false, 9, 0, OBJECTIVE_MET},
        {ETCD, FAILOVER, OBJECTIVE_UNDECIDED, OBJECTIVE_UNDECIDED, false, 9, 0,
         OBJECTIVE_UNDECIDED},
        {ETCD, "needless_per_month<=1", OBJECTIVE_MET, OBJECTIVE_UNDECIDED, false, 9, 0,
         OBJECTIVE_UNDECIDED},
        /* PD's preset omits its lease, so its waits are only lower bounds. */
        {"pd", "client.wait_ms<=5s", OBJECTIVE_MET, OBJECTIVE_MET, true, 9, 0, OBJECTIVE_UNDECIDED},
        {"pd", "client.wait_ms<=5s", OBJECTIVE_MET, OBJECTIVE_MISSED, true, 9, 0, OBJECTIVE_MISSED},
        {"pd", FAILOVER, OBJECTIVE_MET, OBJECTIVE_MET, true, 400, 0, OBJECTIVE_MET},
        {ETCD, "client.wait_ms<=5s", OBJECTIVE_MET, OBJECTIVE_MET, true, 9, 0, OBJECTIVE_MET},
    };
    /* clang-format on */
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test =
            open_default(rows[i].preset, str(SETTING_OBJECTIVE "%s", rows[i].objective));
        struct standard_row *crash = row_named(test, "crash");
        struct sweep *loss = &row_named(test, "loss")->outcome.sweep;
        const struct expectation *objective = crash->scenario.objectives.items;
        crash->outcome.sweep.objectives = (struct objective_answers){
            1, .items = {{objective, .state = rows[i].of_crash, .value.known = true}}};
        loss->runs = rows[i].runs;
        loss->objectives = (struct objective_answers){
            1, .items = {{objective, .state = rows[i].before, .value.known = rows[i].occurred,
                          .runs_needed = rows[i].runs_needed}}};
        review_objectives(&test->standard);
        ck_assert_msg(loss->objectives.items->state == rows[i].after, "row %zu", i);
        close_test(test);
    }
}

/* ---- all rows ---- */

struct made_row {
    const char *fault;
    enum standard_verdict verdict;
    struct made_outcome outcome;
    enum { PLAIN, SKIPPED, SEALED, AS_EXPECTED } trait;
};

/* All other rows survive. A row's reason is its fault's name. */
static void set_rows(struct opened *test, const struct made_row made[2])
{
    static const struct danger seal = {.name = "seal", .why = "it restarts sealed"};
    for (struct standard_row *row = test->standard.rows; row < test->standard.end; row++)
        if (!row->fault.why_not)
            row->outcome = outcome_of((struct made_outcome){0});
    standard_faults_judge(&test->standard);
    for (size_t i = 0; i < 2 && made[i].fault; i++) {
        struct standard_row *row = row_named(test, made[i].fault);
        row->verdict = made[i].verdict;
        row->outcome = outcome_of(made[i].outcome);
        row->outcome.complete &= is_tested(row);
        row->cause = made[i].outcome.harms ? "a harm" : "of a cause";
        row->reason = str("<%s>", made[i].fault);
        row->skipped = made[i].trait == SKIPPED;
        row->fault.missing = made[i].trait == SEALED ? &seal : NULL;
        row->outcome.sweep.harmed += made[i].trait == AS_EXPECTED;
    }
}

/* Returns the JUnit report, with one space for each run of white space. It quotes the screen. */
static const char *junit_of(const struct standard *standard)
{
    char *text = NULL;
    size_t size = 0, kept = 0;
    FILE *out = open_memstream(&text, &size);
    struct study_table table = standard_faults_table(standard);
    struct doc screen = {.columns = COLUMNS_USUAL};
    standard_faults_print(standard, &screen);
    table_write_junit(&table, str_take(doc_text(&screen)), (struct junit_times){0}, out);
    fclose(out);
    for (size_t i = 0; i < size; i++)
        if (!strchr(" \n", text[i]))
            text[kept++] = text[i];
        else if (kept && text[kept - 1] != ' ')
            text[kept++] = ' ';
    const char *report = str("%.*s", (int)kept, text);
    free(text);
    return report;
}

#define COUNTS(failures, errors, skipped)                                                          \
    "failures=\"" #failures "\" errors=\"" #errors "\" skipped=\"" #skipped "\""
#define FAILED(name, ...)                                                                          \
    {                                                                                              \
        name, STANDARD_FAILED, .outcome = { __VA_ARGS__ }                                          \
    }
#define IS(name, what)                                                                             \
    {                                                                                              \
        name, .verdict = STANDARD_##what                                                           \
    }

/* clang-format off */
static const struct {
    struct made_row rows[2];
    enum { KNOWN, WARNS, FORBIDS } doubt;
    int status;
    enum judgement_word word;
    const char *reason; /* after "etcd-3.6 with 3 assumed voters " */
    const char *junit;  /* the fault of a zone is always skipped */
} verdicts[] = {
    {{{0}}, KNOWN, 0, JUDGED_PASS, "survived all 13 faults.", COUNTS(0, 0, 1)},
    {{IS("pause", WEAKNESS)}, KNOWN, 0, JUDGED_WARN,
     "has a warning under 1 of 13 faults. A cluster with default settings suffers from the same "
     "fault. Leader pauses: <pause>", COUNTS(0, 0, 1)},
    {{IS("crash", WEAKNESS), IS("pause", UNDECIDED)}, KNOWN, 6, JUDGED_UNDECIDED,
     "is undecided under 1 of 13 faults. Leader pauses: <pause>", COUNTS(0, 1, 1)},
    {{IS("crash", UNDECIDED), IS("pause", FAILED)}, KNOWN, 1, JUDGED_FAIL,
     "failed under 1 of 13 faults. Leader pauses: <pause>", COUNTS(1, 1, 1)},
    /* Among failures, the exit status ranks first, then lost data, then the order of the table. */
    {{IS("crash", FAILED), IS("pause", FAILED)}, KNOWN, 1, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader crashes: <crash>", COUNTS(2, 0, 1)},
    {{IS("crash", FAILED), FAILED("pause", .harms = HARM_BIT(data_lost))}, KNOWN, 1, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader pauses: <pause>",
     "pause: 10 runs lost acknowledged data"},
    {{FAILED("crash", .harms = HARM_BIT(data_lost)),
     FAILED("pause", .harms = HARM_BIT(data_lost))}, KNOWN, 1, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader crashes: <crash>", "LOST"},
    {{FAILED("crash", .harms = HARM_BIT(data_lost)), FAILED("pause", .verdicts = HAD(LIVENESS))},
     KNOWN, 4, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader pauses: <pause>",
     "FAIL leader crashes: &lt;crash"},
    {{FAILED("crash", .verdicts = HAD(LIVENESS)),
     FAILED("pause", .verdicts = HAD(SAFETY) | HAD(LIVENESS))}, KNOWN, 3, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader pauses: <pause>", "message=\"FAIL"},
    {{FAILED("crash", .verdicts = HAD(NONDETERMINISTIC)),
     FAILED("pause", .verdicts = HAD(SAFETY))}, KNOWN, 5, JUDGED_FAIL,
     "failed under 2 of 13 faults. Leader crashes: <crash>", COUNTS(1, 1, 1)},
    {{{"pause", STANDARD_UNDECIDED, .outcome.stopped = true}}, KNOWN, 6, JUDGED_UNDECIDED,
     "is undecided under 1 of 13 faults. Leader pauses: <pause>", COUNTS(0, 1, 1)},
    /* Warnings without a harm. */
    {{{"pause", STANDARD_NOT_TESTED, .trait = SKIPPED}}, KNOWN, 0, JUDGED_PASS,
     "survived 12 faults; 1 more was not tested.", "Skipped pause: of a cause"},
    {{IS("pause", NOT_TESTED), IS("loss", NOT_TESTED)}, KNOWN, 0, JUDGED_WARN,
     "survived 11 faults; 2 more were not tested. Leader pauses: not tested, because of a cause.",
     "Not tested leader pauses, 5 % packet loss: of a cause Not tested a zone"},
    {{{"full-restart", STANDARD_SURVIVED, .trait = SEALED}}, KNOWN, 0, JUDGED_WARN,
     "survived 12 faults, and recovered from 1 fault beyond its redundancy. All nodes restart: the "
     "settings have no seal, so it restarts sealed.", "all nodes restart WARN"},
    {{{"full-restart", STANDARD_SURVIVED, .trait = AS_EXPECTED}}, KNOWN, 0, JUDGED_PASS,
     "survived 12 faults, and recovered from 1 fault beyond its redundancy.",
     "all nodes restart WARN"},
    /* A doubt about the cluster ranks below a failure, and above a weakness. */
    {{{0}}, WARNS, 0, JUDGED_WARN,
     "survived all 13 faults. This may not be your cluster. A doubt.", COUNTS(0, 0, 1)},
    {{{0}}, FORBIDS, 6, JUDGED_UNDECIDED,
     "survived all 13 faults. This may not be your cluster. A doubt.", COUNTS(0, 1, 1)},
    {{IS("pause", WEAKNESS)}, WARNS, 0, JUDGED_WARN,
     "has a warning under 1 of 13 faults. This may not be your cluster. A doubt. A cluster with "
     "default settings suffers from the same fault.",
     "WARN leader pauses:"},
    {{IS("pause", FAILED)}, FORBIDS, 1, JUDGED_FAIL,
     "failed under 1 of 13 faults. Leader pauses: <pause>", "Check A doubt."},
};
/* clang-format on */

TEST(the_most_serious_row_gives_the_status_the_reason_and_the_junit_report)
{
    for (size_t i = 0; i < countof(verdicts); i++) {
        struct opened *test = open_default(ETCD, NULL);
        set_rows(test, verdicts[i].rows);
        test->standard.doubt = (struct cluster_doubt){verdicts[i].doubt ? "A doubt." : "",
                                                      verdicts[i].doubt == FORBIDS};
        const struct judgement got = standard_faults_judgement(&test->standard);
        int status = verdict_status(standard_faults_gate(&test->standard));
        ck_assert_msg(
            status == verdicts[i].status && got.word == verdicts[i].word &&
                strcmp(got.reason, str(ETCD " with 3 assumed voters %s", verdicts[i].reason)) == 0,
            "row %zu: %d, %s", i, status, judgement_line(&got));
        ck_assert_msg(strstr(junit_of(&test->standard), verdicts[i].junit), "row %zu: no %s", i,
                      verdicts[i].junit);
        close_test(test);
    }
}

TEST(a_crash_of_raftsim_fails_the_test_and_is_an_error_in_junit)
{
    struct opened *test = open_default(ETCD, NULL);
    set_rows(test, (struct made_row[2]){FAILED("pause", .crashed = true, .stopped = true)});
    const struct judgement got = standard_faults_judgement(&test->standard);
    ck_assert(got.word == JUDGED_FAIL && starts_with(got.reason, "raftsim crashed"));
    ck_assert_ptr_nonnull(strstr(junit_of(&test->standard), COUNTS(0, 1, 1)));
    close_test(test);
}

TEST(a_cell_shows_the_failed_share_the_wait_and_the_fate_of_the_data)
{
    /* clang-format off */
    static const struct {
        const char *fault;
        struct made_outcome outcome;
        double failed_share, new_terms;
        const char *cells; /* new terms, max wait, failed and data */
    } rows[] = {
        {"crash", {0}, 0, 0.254, "0.25, 3 s, 0, kept"},
        {"crash", {.harms = HARM_BIT(data_lost)}, 0.0099, 1.26, "1.3, 3 s, <1 %, LOST"},
        {"crash", {.harms = HARM_BIT(safety)}, 0.01, 10.4, "10, 3 s, 1 %, -"},
        {"crash", {.stopped = true}, 0.276, 1, "1, 3 s, 28 %, -"},
        {"crash", {.until_repaired = true}, 1, 1, "1, until repaired, 100 %, kept"},
        {"full-restart", {.until_repaired = true}, 1, 1, "1, 2 s*, 100 %, kept"},
        {"full-restart", {0}, 1, 1, "1, 3 s, 100 %, kept"},
    };
    /* clang-format on */
    struct opened *test = open_default(ETCD, NULL);
    set_rows(test, (struct made_row[2]){{0}});
    for (size_t i = 0; i < countof(rows); i++) {
        struct standard_row *row = row_named(test, rows[i].fault);
        row->outcome = outcome_of(rows[i].outcome);
        row->outcome.new_terms = (struct value){true, rows[i].new_terms};
        row->outcome.failed_shares.longest = (struct result_time){true, .ms = rows[i].failed_share};
        row->outcome.recoveries.longest = (struct result_time){true, .ms = 2000};
        row->outcome.sweep.results.waits.longest = (struct result_time){
            true, .ms = 3000, .until_repaired = rows[i].outcome.until_repaired};
        struct grid grid = fault_table(&test->standard, &(struct doc){.columns = COLUMNS_USUAL});
        const struct grid_cell *cells = fault_table_add_row(&grid, &test->standard, row);
        ck_assert_str_eq(JOIN(", ", cells[4].words, cells[5].words, cells[6].words, cells[7].words),
                         rows[i].cells);
    }
    close_test(test);
}

/* ---- one seed of one fault ---- */

/* clang-format off */
static const struct {
    const char *fault;
    struct cluster_flags flags;
    const char *setting;
    const char *cause, *reason_ends; /* NULL if the cluster survives */
    const char *json;                /* a part of the row's JSON */
} reasons[] = {
    {"crash", {0}, NULL, NULL, NULL,
     "\"exit_status\":0,\"seed\":1,\"data_lost\":false,\"until_repaired\":false"},
    {"pause", {.nodes = 2}, NULL, "long-outage", " It recovered only after the repair.",
     "\"until_repaired\":true"},
    {"together", {.together = 2}, NULL, "long-outage",
     " 2 voters can go down at once (--together).", "\"exit_status\":1"},
    {"lost-disks", {.storage = "ephemeral"}, NULL, "data-lost",
     " were lost. Disks are ephemeral (--storage).", "\"data_lost\":true"},
    {"crash", {0}, SETTING_OBJECTIVE "client.wait_ms<=1ms", "client.wait_ms",
     "; the objective is <= 1ms.", "\"exit_status\":1"},
    {"pause", {.nodes = 2}, SETTING_OBJECTIVE "client.wait_ms<=1ms", "long-outage",
     " It recovered only after the repair.", "\"exit_status\":1"},
    {"crash", {0}, SETTING_OBJECTIVE "client.wait_ms.p99<=9s", "client.wait_ms.p99",
     " (needs 368 runs).", "\"exit_status\":6"},
    {"crash", {0}, SETTING_MAX_EVENTS "5000", "undecided", ".", "\"exit_status\":6"},
    /* The command that explains a run repeats --set. */
    {"crash", {0}, "cluster.raft.pre_vote=false", NULL, NULL,
     "explain - --seed 1 --set objectives=null --set cluster.raft.pre_vote=false\""},
};
/* clang-format on */

TEST_EACH(a_row_names_the_harm_objective_or_deployment_behind_its_verdict, 0, countof(reasons))
{
    struct opened *test =
        open_test(ETCD, reasons[_i].flags, reasons[_i].setting, reasons[_i].fault);
    ck_assert_msg(test->ok, "%s", test->error.text);
    struct standard_row *row = row_named(test, reasons[_i].fault);
    row->outcome = run_fault_scenario(&row->scenario, seeds_for_row(&test->standard, row));
    test->standard.strict = true; /* saves the runs of a default cluster */
    standard_faults_judge(&test->standard);
    ck_assert_pstr_eq(row->cause, reasons[_i].cause);
    ck_assert_msg(row->cause ? ends_with(row->reason, reasons[_i].reason_ends) : !*row->reason,
                  "%s", row->reason);
    cJSON *tree = standard_row_to_json(&test->standard, row);
    char *json = cJSON_PrintUnformatted(tree);
    ck_assert_msg(strstr(json, reasons[_i].json), "%.900s", json);
    cJSON_free(json);
    cJSON_Delete(tree);
    close_test(test);
}

TEST(a_changed_setting_that_affects_no_row_is_listed_as_not_tested)
{
    static const struct {
        const char *fault, *setting, *untested;
    } rows[] = {
        {"crash", NULL, NULL},
        {"crash", "cluster.raft.election_ticks=15", NULL},
        {"crash", "cluster.raft.max_inflight=1000", "cluster.raft.max_inflight"},
        /* This fault's times are not judged, so they show no setting. */
        {"full-restart", "cluster.raft.election_ticks=15", "cluster.raft.election_ticks"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test =
            open_test(ETCD, (struct cluster_flags){0}, rows[i].setting, rows[i].fault);
        standard_faults_run(&test->standard, NULL);
        const struct differences *got = &test->standard.untested;
        ck_assert_pstr_eq(got->count ? got->items->path : NULL, rows[i].untested);
        close_test(test);
    }
}

TEST(a_selection_that_leaves_nothing_to_test_or_to_judge_is_refused)
{
    static const struct {
        const char *only, *objective, *refusal;
    } rows[] = {
        {"crash", SETTING_OBJECTIVE "client.wait_ms<=5s", NULL},
        {"full-restart", SETTING_OBJECTIVE "fault.recovery_ms<=5s", NULL},
        {"full-restart", SETTING_OBJECTIVE "client.wait_ms<=5s", "--objective applies to none"},
        {"zone", NULL, "no fault is left to test (zone: needs --zones)"},
        {"crsh", NULL, "crsh"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test =
            open_test(ETCD, (struct cluster_flags){0}, rows[i].objective, rows[i].only);
        ck_assert_msg(rows[i].refusal ? !test->ok && strstr(test->error.text, rows[i].refusal)
                                      : test->ok,
                      "row %zu: %s", i, test->error.text);
        close_test(test);
    }
}

/* ---- the cluster ---- */

TEST(a_failed_test_names_the_flaws_of_the_cluster)
{
#define FROM_FILE(at)                                                                              \
    {                                                                                              \
        SPEC_FROM_FILE, "server.properties", .line = (at)                                          \
    }
#define BROKERS(replica_count, isr)                                                                \
    .nodes = 3, .brokers = 3, .replicas = replica_count, .min_isr = isr
    /* clang-format off */
    static const struct {
        struct cluster_spec cluster; /* its election timeout is 1 s */
        const char *flaws;
    } rows[] = {
        {{.nodes = 3}, ""},
        {{.nodes = 2}, "With 2 voters, no quorum is left when one fails: run at least 3."},
        {{.nodes = 4, .zones = {3, {"a"}}},
         "Zone a holds 2 of 4 voters, so no quorum is left without it."},
        {{.nodes = 5, .zones = {3, {"a"}}}, ""},
        {{.nodes = 3, .zones.longest_ns = NS_PER_S - 1}, ""},
        {{.nodes = 3, .zones.longest_ns = NS_PER_S},
         "The election timeout (1 s) is not above the round trip (1 s), so nodes time out before "
         "replies arrive."},
        {{BROKERS(3, 2)}, ""},
        {{BROKERS(2, 2), .origins[SPEC_REPLICAS] = FROM_FILE(4)},
         "With replication factor 2 and min ISR 2, writes stop when one replica is down."},
        {{BROKERS(1, 1), .origins[SPEC_REPLICAS] = FROM_FILE(0)},
         "With replication factor 1 and min ISR 1, writes stop when one replica is down. "
         "That factor is Kafka's default; if your topics have another, set --replicas."},
        {{BROKERS(2, 1), .origins[SPEC_REPLICAS] = FROM_FILE(0)},
         "With min ISR 1, Kafka's default, a leader may acknowledge records that no follower has."},
        {{BROKERS(2, 1), .origins[SPEC_MIN_ISR] = FROM_FILE(4)},
         "With min ISR 1, a leader may acknowledge records that no follower has."},
        {{BROKERS(3, 2), .offsets_replicas = 2, .origins[SPEC_OFFSETS_REPLICAS] = FROM_FILE(4)},
         "The offsets topic has 2 replicas, so consumers cannot commit when one is down."},
        {{BROKERS(3, 2), .offsets_replicas = 3, .origins[SPEC_OFFSETS_REPLICAS] = FROM_FILE(4)},
         ""},
    };
    /* clang-format on */
    struct opened *test = open_default(ETCD, NULL);
    for (size_t i = 0; i < countof(rows); i++) {
        struct cluster_spec cluster = rows[i].cluster;
        cluster.preset = preset_find(cluster.brokers ? KAFKA : ETCD);
        cluster.setup = test->cluster.cluster_spec.setup;
        test->standard.cluster = &cluster;
        test->standard.rows->verdict = STANDARD_WEAKNESS;
        ck_assert_str_eq(describe_cluster_flaws(&test->standard), "");
        test->standard.rows->verdict = STANDARD_FAILED;
        ck_assert_str_eq(describe_cluster_flaws(&test->standard), rows[i].flaws);
    }
    close_test(test);
}

TEST(an_unknown_fact_forbids_a_pass_except_in_a_gate_and_an_unsettled_contradiction_always)
{
#define UNKNOWN(property, flag) .origins[SPEC_##property].needs = (flag)
    static const struct danger no_fsync = {
        .name = "no-fsync", .when = DANGER_ON, .why = "it hurts"};
    static const struct danger dev = {.name = "dev", .when = DANGER_ON, .loses_data = true};
    static const struct danger check = {.name = "check", .when = DANGER_OFF};
    /* clang-format off */
    static const struct {
        struct cluster_spec cluster;
        struct danger_state danger;
        const char *unapplied;
        bool accepts_unread, always_forbids, is_unknown;
        const char *reason;
    } rows[] = {
        {{.nodes = 3}, .reason = ""},
        {{UNKNOWN(VOTERS, "--nodes")}, .is_unknown = true,
         .reason = "The settings file does not give the number of voters (--nodes)."},
        {{.brokers = 1, UNKNOWN(VOTERS, "--nodes"), UNKNOWN(REPLICAS, "--replicas")},
         .is_unknown = true,
         .reason = "The settings file does not give the number of controllers (--nodes), nor your "
                   "topics' replication factor (--replicas)."},
        {{.file = "f", .contradiction = "Two sizes"}, .always_forbids = true,
         .reason = "Two sizes."},
        {{.contradiction = "Two sizes.", .flag_overrides_contradiction = true},
         .reason = "Two sizes."},
        {{.unread_topic = "t"}, .is_unknown = true,
         .reason = "Topic t was not tested, because its replicas (--replicas) or min ISR are "
         "unknown."},
        {.danger = {&no_fsync, 1, .place = "line 7"},
         .reason = "With no-fsync (line 7), it hurts. That is not simulated."},
        {.danger = {&no_fsync, .level = 0}, .reason = ""},
        {.danger = {&no_fsync, 1, .is_accepted = true}, .reason = ""},
        {.danger = {&dev, .level = 1}, .reason = ""}, /* it is simulated, as lost disks */
        {.danger = {&check, .level = 1}, .reason = ""},
        {.unapplied = UNREAD_PATCH,
         .reason = "A patch of the servers was not applied; give the output of kustomize build."},
        {.unapplied = UNREAD_PATCH, .accepts_unread = true, .reason = ""},
        {.unapplied = "election-timeout", .reason = ""},
    };
    /* clang-format on */
    struct cluster_shape *shape = allocate(1, sizeof *shape);
    for (size_t i = 0; i < countof(rows); i++) {
        struct cluster_spec cluster = rows[i].cluster;
        cluster.shape = shape;
        shape->dangers[0] = rows[i].danger;
        shape->danger_count = rows[i].danger.danger != NULL;
        shape->unapplied_count = rows[i].unapplied != NULL;
        shape->accepts_unread = rows[i].accepts_unread;
        if (rows[i].unapplied)
            snprintf(shape->unapplied->key, sizeof shape->unapplied->key, "%s", rows[i].unapplied);
        const struct cluster_doubt doubt = find_cluster_doubt(&cluster, false, true);
        ck_assert_str_eq(doubt.reason, rows[i].reason);
        ck_assert_msg(doubt.forbids_pass == rows[i].always_forbids, "row %zu", i);
        ck_assert(find_cluster_doubt(&cluster, true, true).forbids_pass == (*doubt.reason != 0));
        ck_assert(find_cluster_doubt(&cluster, false, false).forbids_pass ==
                  (rows[i].always_forbids || rows[i].is_unknown));
    }
    free(shape);
}

TEST(the_verdict_says_which_sizes_were_given_and_where_the_controllers_run)
{
    static const struct {
        const char *preset;
        struct cluster_flags flags;
        const char *size;
    } rows[] = {
        {ETCD, {.nodes = 5}, " with 5 voters survived"},
        {KAFKA,
         {.nodes = 3, .brokers = 4},
         " with 4 brokers, 3 assumed replicas and 3 controllers survived"},
        {"chronik", {.brokers = 3, .replicas = 2}, " controllers on the brokers survived"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test = open_test(rows[i].preset, rows[i].flags, NULL, NULL);
        set_rows(test, (struct made_row[2]){{0}});
        const char *reason = standard_faults_judgement(&test->standard).reason;
        ck_assert_msg(strstr(reason, rows[i].size), "row %zu: %s", i, reason);
        close_test(test);
    }
}

TEST(the_printed_timers_are_those_of_the_preset_unless_a_library_declares_its_own)
{
    static const struct {
        uint64_t declared_heartbeat_ns;
        const char *timers;
    } rows[] = {{0, "the defaults of " ETCD}, {50 * NS_PER_MS, "as the library declares"}};
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test = open_default(ETCD, NULL);
        test->standard.rows->scenario.nodes[1].backend.declared.heartbeat_ns =
            rows[i].declared_heartbeat_ns;
        const struct spec_values all = list_tested_properties(&test->standard);
        ck_assert_str_eq(all.of[SPEC_TIMERS].value, rows[i].timers);
        close_test(test);
    }
}

TEST(a_setting_that_would_falsify_the_printed_cluster_or_the_verdicts_is_refused)
{
    static const struct {
        const char *preset, *setting, *refusal;
    } rows[] = {
        {ETCD, "cluster.raft.pre_vote=false", NULL},
        {ETCD, SETTING_STRICT, NULL},
        {ETCD, "cluster.nodes=5", "cannot change \"cluster.nodes\""},
        {ETCD, "timeline[0].for=1s", "cannot change \"timeline\""},
        {ETCD, "strict=false", "cannot change \"strict\""},
        {ETCD, SETTING_ACCEPT "one-vote-per-term", "cannot change \"accept\""},
        {ETCD, SETTING_ELECTOR "x.so", "--elector needs a cluster with partitions; use --preset"},
        {KAFKA, "replication.factor=2", "cannot change \"replication.factor\""},
        {KAFKA, "min.insync.replicas=1", "cannot change \"min.insync.replicas\""},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct opened *test = open_default(rows[i].preset, rows[i].setting);
        ck_assert_msg(rows[i].refusal ? !test->ok && starts_with(test->error.text, rows[i].refusal)
                                      : test->ok,
                      "row %zu: %s", i, test->error.text);
        close_test(test);
    }
}
