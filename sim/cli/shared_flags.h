/* Defines the flags that several commands share. Each flag has a macro that gives its entry in a
 * command's flag table, and a take_ function that parses its argument. */
#ifndef SIM_CLI_SHARED_FLAGS_H
#define SIM_CLI_SHARED_FLAGS_H

#include "sim/base/selection.h"
#include "sim/cli/flags.h"
#include "sim/cli/outputs.h"
#include "sim/scenario/scenario.h"

enum colour_mode { COLOUR_AUTO, COLOUR_ALWAYS, COLOUR_NEVER };
/* Returns true if standard output should be coloured. */
bool colour_wanted(enum colour_mode mode);

/* Holds the value of the optional --seed flag. */
struct seed_flag {
    bool given;
    uint64_t seed;
};

/* Returns the seed from the flag if it was given, or else the scenario's seed. */
uint64_t seed_of(const struct seed_flag *flag, const struct scenario *scenario);

/* Holds the inclusive range of seeds from the optional --seeds or --runs flag. */
struct seeds_flag {
    bool given;
    uint64_t first, last;
    enum { SEEDS_RANGE, SEEDS_ONE, SEEDS_RUNS } by; /* written as "1..9", as "7", or as --runs 9 */
};
/* Returns the seeds to run: those from the flag, or else the scenario's sweep.seeds. The default is
 * 1..1000, or as many seeds as the scenario's objectives need. */
struct seeds_flag seed_range_of(const struct seeds_flag *flag, const struct scenario *scenario);

/* struct settings_flag collects the flags that override parts of the scenario, such as --set and
 * --backend. Each override is a string in `items`, and `settings` refers to that array. */
enum { SETTINGS_MAX = 64, BACKENDS_MAX = 8, BACKEND_SIZE = 512 };
struct settings_flag {
    struct settings settings;
    const char *items[SETTINGS_MAX];
    char backends[BACKENDS_MAX][BACKEND_SIZE]; /* overrides from --backend and --elector */
    uint32_t backend_count;
    char objectives[OBJECTIVES_MAX][160]; /* overrides from --objective */
    uint32_t objective_count;
    uint64_t max_events; /* 0 if --max-events was not given */
    char max_events_item[32];
    char accept_item[1024];     /* one override for all --accept flags, or empty */
    char deployed_item[4096];   /* the override from --settings, or empty */
    const char *more_files[64]; /* the arguments of further --settings flags, then NULL */
};

/* In the macros below, `at` is the offset of the field that the flag's parser fills. */
#define FLAG_ROW(...)                                                                              \
    {                                                                                              \
        __VA_ARGS__                                                                                \
    }
#define FLAG_VERBOSE(at)                                                                           \
    FLAG_ROW("v", NULL, "print all details", take_switch, at, REPEAT_REPLACES),                    \
        FLAG_ROW("verbose", NULL, "same as -v", take_switch, at, REPEAT_REPLACES)
#define FLAG_SEED(at)                                                                              \
    FLAG_ROW("seed", "N",                                                                          \
             "use this seed instead of the scenario's; N is a number or a commit hash", take_seed, \
             at, REPEAT_REPLACES)
#define FLAG_SEEDS(at)                                                                             \
    FLAG_ROW("seeds", "A..B", "run these seeds (default: the scenario's sweep.seeds, or 1..1000)", \
             take_seeds, at, REPEAT_REPLACES)
#define FLAG_RUNS(at) FLAG_ROW("runs", "N", "run seeds 1 to N", take_runs, at, REPEAT_REPLACES)
#define FLAGS_SELECTION(at, what)                                                                  \
    FLAG_ROW("only", "NAMES", "run only these " what ", such as crash,pause or '*-disk'",          \
             take_patterns, (at) + offsetof(struct selection, only), REPEAT_ADDS),                 \
        FLAG_ROW("skip", "NAMES", "leave out these " what, take_patterns,                          \
                 (at) + offsetof(struct selection, skip), REPEAT_ADDS)
#define FLAG_STALL(at)                                                                             \
    {                                                                                              \
        "stall", "TIME",                                                                           \
            "the pause, such as a garbage collection, that a leader with shorter timers must "     \
            "survive "                                                                             \
            "(default: 100ms)",                                                                    \
            take_duration, .offset = (at)                                                          \
    }
#define FLAG_JOBS(at)                                                                              \
    FLAG_ROW("jobs", "N", "number of worker processes (default: one per CPU)", take_count, at,     \
             REPEAT_REPLACES)
#define FLAG_JSON(at)                                                                              \
    FLAG_ROW("format", "NAME", "text (the default) or json", take_text_or_json_format, at,         \
             REPEAT_REPLACES)
#define FLAG_RUNS_FORMAT(at)                                                                       \
    FLAG_ROW("format", "NAME", "text (the default), json, or csv with one row per run",            \
             take_sweep_format, at, REPEAT_REPLACES)
#define FLAG_COLOR(at)                                                                             \
    FLAG_ROW("color", "WHEN", "auto (on a terminal, the default), always or never", take_colour,   \
             at, REPEAT_REPLACES)
#define FLAG_SUMMARY(at)                                                                           \
    FLAG_ROW("summary", "FILE", "also write a Markdown summary, for a pull request or CI page",    \
             take_output, at, REPEAT_REPLACES)
#define FLAG_JUNIT(at)                                                                             \
    FLAG_ROW("junit", "FILE", "also write a JUnit XML report", take_output, at, REPEAT_REPLACES)
#define FLAG_PAGE(at)                                                                              \
    FLAG_ROW("out", "DIR", "also write DIR/index.html, and its charts as SVG, PNG and PDF",        \
             take_folder, at, REPEAT_REPLACES)
#define FLAG_TITLE(at)                                                                             \
    FLAG_ROW("title", "TEXT", "the title of the page and its charts", take_text, at,               \
             REPEAT_REPLACES)
#define FLAG_MATRIX(at)                                                                            \
    FLAG_ROW("matrix", "PATH=VALUES",                                                              \
             "try each value in a list (3,5,7) or a range (0..30%). A range can have a step "      \
             "(1s..4s:500ms) or a factor (1ms..64ms:x2). Repeat the flag to try all combinations", \
             take_matrix, at, REPEAT_ADDS)

/* These flags override parts of the scenario. `at` is the offset of a struct settings_flag. */
#define FLAG_SET(at)                                                                               \
    FLAG_ROW("set", "PATH=VALUE",                                                                  \
             "change a key of the scenario, such as cluster.raft.pre_vote=true", take_setting, at, \
             REPEAT_BY_KEY)
#define FLAG_SETTINGS(at)                                                                          \
    FLAG_ROW("settings", "FILE", "read the Raft settings from your system's configuration file",   \
             take_settings_file, at, REPEAT_REPLACES)
#define FLAG_SEVERAL_SETTINGS(at)                                                                  \
    FLAG_ROW(                                                                                      \
        "settings", "FILE",                                                                        \
        "read the cluster from your configuration file or folder; repeat it to add overrides",     \
        take_settings_files, at, REPEAT_ADDS)
#define FLAG_BACKEND(at)                                                                           \
    FLAG_ROW("backend", "FILE",                                                                    \
             "run your own Raft implementation, such as ./libmine.so. Write NAME=FILE to run it "  \
             "only on the nodes whose \"backend\" is NAME",                                        \
             take_backend, at, REPEAT_BY_KEY)
#define FLAG_ELECTOR(at)                                                                           \
    FLAG_ROW("elector", "FILE",                                                                    \
             "elect partition leaders with your own program, such as ./elector.py", take_elector,  \
             at, REPEAT_REPLACES)
#define FLAG_MAX_EVENTS(at)                                                                        \
    FLAG_ROW("max-events", "N",                                                                    \
             "stop a run after N events and report it as undecided (default: stop only runs that " \
             "make no progress)",                                                                  \
             take_max_events, at, REPEAT_REPLACES)
#define FLAG_OBJECTIVE(at)                                                                         \
    FLAG_ROW("objective", "LIMIT",                                                                 \
             "require a limit, such as 'client.wait_ms.p99<=5s'; may be repeated", take_objective, \
             at, REPEAT_ADDS)
#define FLAG_STRICT(at)                                                                            \
    FLAG_ROW("strict", NULL, "fail on any unexpected harm, even a long outage or term churn",      \
             take_strict_flag, at, REPEAT_REPLACES)
#define FLAG_ACCEPT(at)                                                                            \
    FLAG_ROW("accept", "RULE",                                                                     \
             "report violations of this safety rule without failing; may be repeated",             \
             take_accepted_rule, at, REPEAT_ADDS)
#define FLAG_UNTIL_FAILOVER(at)                                                                    \
    FLAG_ROW("until-failover", NULL,                                                               \
             "stop each run after its failover; much faster, but availability is not measured",    \
             take_until_failover, at, REPEAT_REPLACES)

/* Every command that simulates a scenario has these flags. */
#define FLAGS_SCENARIO(at) FLAGS_SCENARIO_WITH(FLAG_SETTINGS, at)
#define FLAGS_SCENARIO_WITH(SETTINGS, at)                                                          \
    FLAG_SET(at), SETTINGS(at), FLAG_OBJECTIVE(at), FLAG_BACKEND(at), FLAG_ELECTOR(at),            \
        FLAG_MAX_EVENTS(at)
/* These flags decide what makes a run fail. --accept lets a run pass despite a safety violation, so
 * use this macro only in a command whose output still lists such violations. */
#define FLAGS_VERDICT(at) FLAG_STRICT(at), FLAG_ACCEPT(at)

/* These exit statuses mean the same in several commands. */
#define EXIT_ROW(status, meaning)                                                                  \
    {                                                                                              \
        status, meaning                                                                            \
    }
#define EXIT_FAILED                                                                                \
    EXIT_ROW(1, "an objective or check failed, data was lost, the cluster never recovered or, "    \
                "with --strict, there was any unexpected harm")
#define EXIT_INPUT EXIT_ROW(2, "the input is invalid")
#define EXIT_SAFETY EXIT_ROW(3, "a safety rule was violated, or your own code failed")
#define EXIT_LIVENESS EXIT_ROW(4, "no leader was elected although a healthy quorum was connected")
#define EXIT_DETERMINISM EXIT_ROW(5, "two runs with the same seed gave different results")
#define EXIT_UNDECIDED(why) EXIT_ROW(6, "undecided: " why)
#define EXIT_BUG EXIT_ROW(70, "raftsim failed with an internal error")
#define EXIT_OUTPUT EXIT_ROW(74, "the output could not be written")

/* Describes a command that works on one scenario, which is its first operand. */
struct scenario_command {
    const struct command *command;
    void *flags;                     /* the struct that flags_read fills */
    const struct settings *settings; /* the part of `flags` that lists overrides, such as --set */
    int (*work)(const char *program, const struct scenario *scenario, const void *flags);
};
/* Reads the flags and the scenario, validates them, and calls about->work. Prints errors to
 * stderr, and returns the exit status. */
int scenario_command(const struct scenario_command *about, int argc, char **argv);
/* Prints all of the scenario's errors to stderr. If the scenario has no errors, prints `error`
 * instead. */
void print_errors(const struct scenario *scenario, const struct error *error);

/* Sets a bool to true, for a flag without an argument. */
bool take_switch(void *field, const char *argument, struct error *error);
/* Parses "text", "json" or "csv" into an enum sweep_format. */
bool take_sweep_format(void *field, const char *argument, struct error *error);
/* Parses "auto", "always" or "never" into an enum colour_mode. */
bool take_colour(void *field, const char *argument, struct error *error);
/* Parses "text" or "json" into a bool, which is true for JSON. */
bool take_text_or_json_format(void *field, const char *argument, struct error *error);
/* Parses a number or a commit hash into a struct seed_flag. */
bool take_seed(void *field, const char *argument, struct error *error);
/* Parses "A..B" or a single seed into a struct seeds_flag. */
bool take_seeds(void *field, const char *argument, struct error *error);
/* Parses a count N into a struct seeds_flag for seeds 1 to N. */
bool take_runs(void *field, const char *argument, struct error *error);
/* Parses a whole number from 1 to 2^53 - 1 into a uint64_t. */
bool take_count(void *field, const char *argument, struct error *error);
/* Parses a positive duration into a uint64_t of nanoseconds. */
bool take_duration(void *field, const char *argument, struct error *error);
/* Parses a percentage such as "5%" into a double (0.05). */
bool take_tolerance(void *field, const char *argument, struct error *error);

/* The parsers below each append their flag's value to a struct settings_flag. */
bool take_metrics(void *field, const char *argument, struct error *error);
/* Parses the name of one metric that has a value per run, into a const char *. */
bool take_metric(void *field, const char *argument, struct error *error);
bool check_metrics_are_measured(const char *command, const struct settings *names,
                                const struct scenario *scenario, struct error *error);
bool take_matrix(void *field, const char *argument, struct error *error);
bool take_setting(void *field, const char *argument, struct error *error);
bool take_max_events(void *field, const char *argument, struct error *error);
bool take_settings_file(void *field, const char *argument, struct error *error);
bool take_settings_files(void *field, const char *argument, struct error *error);
bool take_strict_flag(void *field, const char *argument, struct error *error);
bool take_objective(void *field, const char *argument, struct error *error);
bool take_accepted_rule(void *field, const char *argument, struct error *error);
bool take_until_failover(void *field, const char *argument, struct error *error);
bool take_elector(void *field, const char *argument, struct error *error);
/* Parses --backend FILE or NAME=FILE into a struct settings_flag, and loads that library. */
bool take_backend(void *field, const char *argument, struct error *error);

#endif
