#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/object.h"
#include "sim/base/stopwatch.h"
#include "sim/base/system.h"
#include "sim/base/terminal.h"
#include "sim/base/text.h"
#include "sim/cli/command.h"
#include "sim/cli/shared_flags.h"
#include "sim/observe/run/run.h"
#include "sim/show/grid.h"
#include "sim/show/json/tree.h"
#include "sim/study/sweep/sweep.h"

/* How far it is, for a user at a terminal. */
struct steps {
    struct progress progress;
    uint64_t done, all;
};

static void step(struct steps *steps)
{
    progress_show(&steps->progress, ++steps->done, steps->all);
}

/* ---- what a sweep adds to a run ---- */

/* Processor time, of each run. */
struct sweep_costs {
    double pack_us, store_us, report_us;
};

/* Packing takes less than it takes to ask for the time, so the last run is packed over and over. */
static double pack_us(const struct columns *columns, struct run *run, uint64_t count)
{
    struct bytes bytes = {0};
    double from_us = processor_s() * 1e6;
    for (uint64_t i = 0; i < count; i++) {
        bytes.size = 0;
        columns_pack(columns, run, &bytes);
    }
    free(bytes.data);
    return (processor_s() * 1e6 - from_us) / (double)count;
}

/* Makes `count` runs of a scenario, seeds 1 .. count, stores them as a sweep does, and reads what a
 * report needs. */
static struct sweep_costs bench_sweep(struct run *run, const struct scenario *scenario,
                                      uint64_t count)
{
    struct sweep_costs costs = {0};
    struct columns columns;
    struct store *store;
    struct error error;
    struct sweep sweep;
    struct bytes *packed = allocate((size_t)count, sizeof *packed);
    columns_open(&columns, scenario);
    enum store_end end = store_open(&store, NULL, &columns, NULL, &error);
    must(end == STORE_OPEN);
    for (uint64_t i = 0; i < count; i++) {
        run_execute(run, scenario, i + 1, NULL);
        columns_pack(&columns, run, &packed[i]);
    }
    costs.pack_us = pack_us(&columns, run, count);
    double from_us = processor_s() * 1e6;
    for (uint64_t i = 0; i < count; i++)
        store_add(store, &packed[i]);
    bool saved = store_save(store);
    must(saved);
    costs.store_us = (processor_s() * 1e6 - from_us) / (double)count;
    from_us = processor_s() * 1e6;
    bool read = sweep_read(&sweep, &columns, store, &(struct seed_range){1, count, 0, 1}, NULL);
    must(read);
    costs.report_us = (processor_s() * 1e6 - from_us) / (double)count;
    sweep_close(&sweep);
    store_close(store, &error);
    columns_close(&columns);
    for (uint64_t i = 0; i < count; i++)
        free(packed[i].data);
    free(packed);
    return costs;
}

/* ---- partitions ---- */

/* One cluster of so many brokers and partitions, whose brokers crash now and then. */
struct partitions_figures {
    uint64_t brokers, partitions, simulated_s;
    uint64_t changed; /* leaders elected after the first */
    double seconds;   /* of the processor, opening and closing included */
    uint64_t bytes;   /* that the peak of memory grew by */
};

enum { BENCH_PARTITIONS = 3 };

/* Kafka's rules; a broker dies every 20 s for 10 s; a client produces to all partitions in turn. */
static const char partitions_plan[] =
    "{\"duration\": \"%" PRIu64 "s\", \"cluster\": {\"nodes\": %" PRIu64
    ", \"voters\": 5, \"learners\": %" PRIu64
    ", \"raft\": {\"preset\": \"raft-rs-0.7\", \"tick\": \"100ms\", \"election_ticks\": 10, "
    "\"heartbeat_ticks\": 2, \"max_entries\": 0}}, \"network\": {\"transport\": \"messages\", "
    "\"latency\": {\"uniform\": "
    "[\"1ms\", \"5ms\"]}}, \"topics\": [{\"name\": \"orders\", \"partitions\": %" PRIu64
    ", \"min_insync_replicas\": 2}], \"elector\": {\"rules\": \"kraft\"}, \"clients\": "
    "[{\"produce\": {\"topic\": \"orders\", \"every\": \"%s\", \"acks\": \"all\"}}], \"chaos\": "
    "[{\"every\": \"20s\", \"do\": \"crash\", \"node\": \"random\", \"for\": \"10s\"}]}";

static const struct partition_size {
    uint64_t brokers, partitions, simulated_s;
} partition_sizes[BENCH_PARTITIONS] = {{5, 10, 600}, {5, 1000, 600}, {100, 100000, 60}};

static uint64_t count_of(struct run *run, const char *metric)
{
    must(!run->cluster->stream->judge.broken);
    return (uint64_t)run_metric(run, metric);
}

static void read_plan(struct scenario *scenario, const char *text)
{
    struct error error;
    bool ok = scenario_parse(scenario, "bench", text, strlen(text), &error);
    if (!ok)
        fprintf(stderr, "%s\n", error.text);
    must(ok);
}

static struct partitions_figures measure_partitions(const struct partition_size *size,
                                                    const char *every)
{
    struct scenario scenario;
    struct run *run = run_new();
    uint64_t before = process_peak_rss_bytes();
    double from_s = processor_s();
    read_plan(&scenario, str(partitions_plan, size->simulated_s, size->brokers, size->brokers - 5,
                             size->partitions, every));
    run_execute(run, &scenario, 1, NULL);
    struct partitions_figures figures = {.brokers = size->brokers,
                                         .partitions = size->partitions,
                                         .simulated_s = size->simulated_s,
                                         .changed = count_of(run, "partition.leader_changes"),
                                         .bytes = process_peak_rss_bytes() - before};
    run_free(run);
    scenario_close(&scenario);
    figures.seconds = processor_s() - from_s;
    return figures;
}

/* In a process of its own: the peak of memory is a process's, and never falls. */
static struct partitions_figures measure_partitions_apart(const struct partition_size *size,
                                                          const char *every)
{
    struct partitions_figures figures;
    int ends[2], status = 0;
    bool ok = pipe(ends) == 0;
    must(ok);
    fflush(stdout);
    pid_t child = fork();
    must(child >= 0);
    if (child == 0) {
        figures = measure_partitions(size, every);
        ok = write(ends[1], &figures, sizeof figures) == (ssize_t)sizeof figures;
        _exit(ok ? 0 : 1);
    }
    close(ends[1]);
    ok = read(ends[0], &figures, sizeof figures) == (ssize_t)sizeof figures;
    close(ends[0]);
    waitpid(child, &status, 0);
    must(ok && status == 0);
    return figures;
}

/* Records take memory of their own: that of partitions is seen where hardly any are stored. */
static struct partitions_figures measure_partitions_of(const struct partition_size *size)
{
    struct partition_size idle = *size;
    idle.simulated_s = 30;
    struct partitions_figures figures = measure_partitions_apart(size, "5ms");
    figures.bytes = measure_partitions_apart(&idle, "10s").bytes;
    return figures;
}

/* Measures 10, 1,000 and 100,000 partitions (at most `most`; 0: all); returns how many. */
static uint32_t bench_partitions(struct partitions_figures figures[BENCH_PARTITIONS], uint64_t most,
                                 struct steps *steps)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < BENCH_PARTITIONS; i++, step(steps))
        if (most == 0 || partition_sizes[i].partitions <= most)
            figures[count++] = measure_partitions_of(&partition_sizes[i]);
    return count;
}

static struct grid table_of_numbers(struct strs titles)
{
    struct grid grid = {.indent = 2};
    for (size_t i = 0; i < titles.count; i++)
        grid_add_column(&grid, (struct grid_column){titles.items[i], .right = true});
    return grid;
}

static void print_table(const struct grid *grid)
{
    struct doc doc = doc_terminal();
    doc_grid(&doc, grid);
    doc_write(&doc, stdout);
}

static void bench_partitions_print(const struct partitions_figures *figures, uint32_t count)
{
    printf("\nPartitions: kraft rules, 3 replicas, a broker dies every 20 s for 10 s, 200 records\n"
           "per second with acks=all. Rate is partitions x simulated seconds per second.\n"
           "Bytes is the peak memory during 30 s without records, including the cluster.\n\n");
    struct grid grid = table_of_numbers(
        STRS("brokers", "partitions", "rate", "x real time", "elected", "bytes/partition"));
    for (uint32_t i = 0; i < count; i++) {
        const struct partitions_figures *one = &figures[i];
        double rate = (double)one->simulated_s / one->seconds;
        GRID_ROW(&grid, str_count(one->brokers), str_count(one->partitions),
                 str_count((uint64_t)((double)one->partitions * rate)),
                 str_number(rate, rate < 10 ? 1 : 0), str_count(one->changed),
                 str_count(one->bytes / one->partitions));
    }
    print_table(&grid);
}

/* ---- runs ---- */

/* The leader dies every 5 s for 1 s; nobody proposes; every rule, measure and the hash are on. */
static const char steady[] =
    "{\"duration\": \"%" PRIu64 "s\", \"cluster\": {\"nodes\": %" PRIu64
    ", \"raft\": {\"preset\": \"raft-rs-0.7\", \"tick\": \"100ms\", \"election_ticks\": 10, "
    "\"heartbeat_ticks\": 2}}, \"network\": {\"transport\": \"messages\", "
    "\"latency\": {\"uniform\": [\"1ms\", \"5ms\"]}}, "
    "\"chaos\": [{\"every\": \"5s\", \"do\": \"crash\", \"node\": \"leader\", \"for\": \"1s\"}]}";

/* A whole trial: boot, elect, lose the leader, elect again, and no more. */
static const char trial[] =
    "{\"duration\": \"60s\", \"cluster\": {\"nodes\": %" PRIu64
    ", \"raft\": {\"preset\": \"raft-rs-0.7\", \"tick\": \"100ms\", \"election_ticks\": 10, "
    "\"heartbeat_ticks\": 2}}, \"network\": {\"transport\": \"messages\", "
    "\"latency\": {\"uniform\": [\"1ms\", \"5ms\"]}}, "
    "\"timeline\": [{\"when\": {\"record\": \"serving\"}, \"after\": \"500ms\", \"do\": \"crash\", "
    "\"node\": \"leader\"}], \"until\": {\"record\": \"serving\", \"count\": 3}}";

enum { SECONDS = 20000, TRIALS = 20000, NODES_MAX = 8, TENFOLD = 10 };

struct bench_flags {
    const char *nodes, *format, *scenario;
    uint64_t seconds, events, trials, partitions;
    struct settings_flag settings;
};

#define AT(member) offsetof(struct bench_flags, member)

static const struct flag flags[] = {
    {"nodes", "LIST", "cluster sizes (default: 3,5,7)", take_text, .offset = AT(nodes)},
    {"seconds", "N", "simulated seconds per size (default: 20000)", take_count,
     .offset = AT(seconds)},
    {"events", "N",
     "simulate N events with the first cluster size and do not time them (for profilers)",
     take_count, .offset = AT(events)},
    {"trials", "N", "number of complete runs (default: 20000)", take_count, .offset = AT(trials)},
    {"scenario", "FILE", "run this scenario --trials times and do not time it (for profilers)",
     take_text, .offset = AT(scenario)},
    FLAG_MAX_EVENTS(AT(settings)),
    {"partitions", "N", "skip clusters with more than N partitions (default: 100000)", take_count,
     .offset = AT(partitions)},
    {"format", "NAME", "text (the default) or json", take_text, .offset = AT(format)},
    {0},
};

struct figures {
    uint64_t nodes, events, failovers;
    double seconds, simulated_s;
};

struct report {
    struct figures steadies[NODES_MAX], tenfold, trials;
    struct sweep_costs sweep; /* of the trials */
    uint32_t count;           /* of steadies */
};

static struct figures run_steady(struct run *run, uint64_t nodes, uint64_t seconds, uint64_t events)
{
    struct scenario scenario;
    read_plan(&scenario, str(steady, events ? 1000000000 : seconds, nodes));
    double from_s = processor_s();
    run_execute(run, &scenario, 1, &(struct run_options){.event_limit = events});
    struct figures figures = {.nodes = nodes,
                              .events = run->events,
                              .seconds = processor_s() - from_s,
                              .simulated_s = (double)run->simulated_ns / 1e9};
    figures.failovers = max_u64(count_of(run, "leaders.count"), 1) - 1;
    scenario_close(&scenario);
    return figures;
}

static struct figures run_trials(struct run *run, uint64_t nodes, uint64_t count,
                                 struct sweep_costs *sweep)
{
    struct scenario scenario;
    struct figures figures = {.nodes = nodes, .failovers = count};
    read_plan(&scenario, str(trial, nodes));
    run_execute(run, &scenario, 1, NULL);
    double from_s = processor_s();
    for (uint64_t seed = 1; seed <= count; seed++) {
        run_execute(run, &scenario, seed, NULL);
        must(run->end == RUN_UNTIL);
        figures.events += run->events;
    }
    figures.seconds = processor_s() - from_s;
    *sweep = bench_sweep(run, &scenario, count);
    scenario_close(&scenario);
    return figures;
}

static double ns_an_event(const struct figures *figures)
{
    return figures->seconds * 1e9 / (double)figures->events;
}

static void print_text(const struct report *report)
{
    const struct figures *trials = &report->trials, *tenfold = &report->tenfold;
    printf(
        "One core, all %zu safety rules, measures and the trace hash on. The leader dies every\n"
        "5 s; raft-rs, tick 100 ms, election 10-19 ticks, heartbeat 2 ticks, one-way 1-5 ms.\n\n",
        invariants_judging(NULL));
    struct grid grid =
        table_of_numbers(STRS("nodes", "events/s", "ns/event", "x real time", "failovers/s"));
    for (uint32_t i = 0; i < report->count; i++) {
        const struct figures *one = &report->steadies[i];
        GRID_ROW(
            &grid, str_count(one->nodes), str_count((uint64_t)((double)one->events / one->seconds)),
            str("%.1f", ns_an_event(one)), str_count((uint64_t)(one->simulated_s / one->seconds)),
            str_count((uint64_t)((double)one->failovers / one->seconds)));
    }
    print_table(&grid);
    printf("\n  a run of %" PRIu64 " nodes ten times as long: %.1f ns/event\n", tenfold->nodes,
           ns_an_event(tenfold));
    printf("  a trial of %" PRIu64
           " nodes (boot, elect, crash, elect again): %.2f us, %.1f events\n",
           trials->nodes, trials->seconds * 1e6 / (double)trials->failovers,
           (double)trials->events / (double)trials->failovers);
    printf("  sweep overhead per run: packing %.2f us, storing %.2f us, reporting %.2f us\n",
           report->sweep.pack_us, report->sweep.store_us, report->sweep.report_us);
}

static cJSON *steady_tree(const struct figures *figures)
{
    return OBJECT(KEY("nodes", figures->nodes),
                  KEY("events_per_s", (double)figures->events / figures->seconds),
                  KEY("times_real", figures->simulated_s / figures->seconds),
                  KEY("failovers_per_s", (double)figures->failovers / figures->seconds));
}

static cJSON *tree_of_partitions(const struct partitions_figures *figures, uint32_t count)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < count; i++) {
        const struct partitions_figures *one = &figures[i];
        double rate = (double)(one->partitions * one->simulated_s) / one->seconds;
        ADD_ITEM(list, OBJECT(KEY("brokers", one->brokers), KEY("partitions", one->partitions),
                              KEY("partition_seconds_per_s", rate),
                              KEY("bytes_per_partition", one->bytes / one->partitions)));
    }
    return list;
}

static void print_json(const struct report *report, cJSON *partitions)
{
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < report->count; i++)
        cJSON_AddItemToArray(list, steady_tree(&report->steadies[i]));
    cJSON *object = OBJECT(
        KEY("schema", "raftsim-bench/1"), KEY("steady", list),
        KEY("ten_times_as_long", steady_tree(&report->tenfold)), KEY("partitions", partitions),
        KEY("trial_us", report->trials.seconds * 1e6 / (double)report->trials.failovers),
        KEY("pack_us", report->sweep.pack_us), KEY("store_us", report->sweep.store_us),
        KEY("report_us", report->sweep.report_us));
    tree_write(object, stdout);
}

/* "3,5,7": each from 1 to 99. */
static bool read_sizes(const char *text, uint64_t sizes[NODES_MAX], uint32_t *count)
{
    for (*count = 0; *count < NODES_MAX; text++) {
        char *end;
        unsigned long size = strtoul(text, &end, 10);
        if (end == text || size < 1 || size > RAFT_VOTERS_MAX)
            return false;
        sizes[(*count)++] = size;
        text = end;
        if (*text != ',')
            return *text == '\0';
    }
    return false;
}

static void measure(const struct bench_flags *given, const uint64_t *sizes, uint32_t count)
{
    uint64_t seconds = given->seconds;
    uint64_t usual = sizes[count > 1 ? 1 : 0];
    struct report report = {.count = count};
    struct run *run = run_new();
    struct steps steps = {progress_begin("measurements"), 0, 3 + count + BENCH_PARTITIONS};
    /* The first time, untimed, takes the memory that all the others use again. */
    run_steady(run, usual, TENFOLD * seconds, 0);
    step(&steps);
    report.tenfold = run_steady(run, usual, TENFOLD * seconds, 0);
    step(&steps);
    for (uint32_t i = 0; i < count; i++, step(&steps))
        report.steadies[i] = run_steady(run, sizes[i], seconds, 0);
    report.trials = run_trials(run, usual, given->trials, &report.sweep);
    step(&steps);
    bool json = given->format && strcmp(given->format, "json") == 0;
    run_free(run);
    struct partitions_figures partitions[BENCH_PARTITIONS];
    uint32_t partitioned = bench_partitions(partitions, given->partitions, &steps);
    progress_end(&steps.progress);
    if (json) {
        print_json(&report, tree_of_partitions(partitions, partitioned));
        return;
    }
    print_text(&report);
    bench_partitions_print(partitions, partitioned);
}

static int repeat_scenario(const char *file, const struct settings *settings, uint64_t count)
{
    struct scenario scenario;
    struct error error;
    uint64_t events = 0;
    if (!scenario_read(&scenario, file, settings, &error)) {
        print_errors(&scenario, &error);
        scenario_close(&scenario);
        return STATUS_USAGE;
    }
    struct run *run = run_new();
    for (uint64_t seed = 1; seed <= count; seed++) {
        run_execute(run, &scenario, seed, NULL);
        events += run->events;
    }
    printf("%" PRIu64 " events\n", events);
    run_free(run);
    scenario_close(&scenario);
    return STATUS_HELD;
}

static int command(int argc, char **argv)
{
    struct bench_flags given = {.nodes = "3,5,7", .seconds = SECONDS, .trials = TRIALS};
    uint64_t sizes[NODES_MAX];
    uint32_t count;
    int operands;
    enum flags_end end = flags_read(&command_bench, argc, argv, &given, &operands);
    if (end != FLAGS_GO)
        return flags_status(end);
    if (!read_sizes(given.nodes, sizes, &count)) {
        fprintf(stderr, "raftsim bench: --nodes: expected sizes from 1 to %d, such as 3,5,7\n",
                RAFT_VOTERS_MAX);
        return STATUS_USAGE;
    }
    if (given.scenario)
        return repeat_scenario(given.scenario, &given.settings.settings, given.trials);
    if (given.settings.max_events)
        return command_fail("bench", STATUS_USAGE, "--max-events needs --scenario");
    if (!given.events) {
        measure(&given, sizes, count);
        return STATUS_HELD;
    }
    struct run *run = run_new();
    struct figures figures = run_steady(run, sizes[0], 0, given.events);
    printf("%" PRIu64 " events\n", figures.events);
    run_free(run);
    return STATUS_HELD;
}

const struct command command_bench = {
    .name = "bench",
    .summary = "measure the simulator's speed on this machine",
    .operands = "",
    .help =
        "Measures the simulator's CPU time on one core, with all checks and trace hashing enabled.",
    .examples = {"raftsim bench --nodes 3 --seconds 100 --trials 100 --partitions 100",
                 "raftsim bench --scenario scenarios/leader-crash.json --trials 100",
                 "raftsim bench"},
    .main_flags = {"nodes", "seconds", "trials", "partitions", "format"},
    .flags = flags,
    .run = command,
};
