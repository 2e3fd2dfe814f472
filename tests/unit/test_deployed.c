/* Tests reading a system's settings from deployment files, such as YAML, shell scripts and systemd
 * units. */
#include "sim/scenario/deployed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/chance.h"
#include "sim/base/stopwatch.h"
#include "sim/scenario/settings.h"
#include "tests/unit/unit.h"

struct file {
    const char *preset, *name, *bytes;
    size_t size;
};

/* The result of reading a settings file that is named on the command line. */
struct outcome {
    bool read;
    struct text output;   /* the summary of the settings found, or the error */
    struct text scenario; /* the scenario's JSON after the settings were applied */
};

/* Writes `file` to a temporary folder, and applies it as the settings file of a small scenario with
 * the topics "orders" and "bills". Stores the result in `outcome`. */
static void write_and_apply_file(struct file file, struct outcome *outcome)
{
    char folder[] = "/tmp/raftsim-XXXXXX", path[100], setting[140];
    assert_quietly(mkdtemp(folder) != NULL);
    snprintf(path, sizeof path, "%s/%s", folder, file.name);
    snprintf(setting, sizeof setting, "cluster.raft.settings=%s", path);
    FILE *stream = fopen(path, "wb");
    assert_quietly(stream && fwrite(file.bytes, 1, file.size, stream) == file.size);
    assert_quietly(fclose(stream) == 0);

    struct json json;
    struct error error;
    struct text *scenario = &outcome->scenario;
    const char *items[] = {setting};
    const struct settings settings = {1, items};
    text_clear(&outcome->output);
    text_clear(scenario);
    text_add(scenario,
             "{\"cluster\": {\"raft\": {\"preset\": \"%s\"}},"
             " \"topics\": [{\"name\": \"orders\"}, {\"name\": \"bills\"}]}",
             file.preset);
    assert_quietly(json_open(&json, "mine.json", scenario->data, scenario->count, &error) &&
                   settings_apply(&json, &settings, &error));
    struct deployed_file found = {.summary = outcome->output};
    outcome->read = settings_file_apply(&json, &found, &error);
    outcome->output = found.summary;
    found.summary = (struct text){0};
    deployed_file_close(&found);
    if (!outcome->read)
        text_add(&outcome->output, "%s", error.text);
    char *written = json_text(json.root);
    text_clear(scenario);
    text_add(scenario, "%s", written);
    free(written);
    json_close(&json);
    assert_quietly(remove(path) == 0 && rmdir(folder) == 0);
}

/* Like write_and_apply_file(), for a settings file whose content is the string `text`. */
static void write_and_apply_text(const char *preset, const char *name, const char *text,
                                 struct outcome *outcome)
{
    write_and_apply_file((struct file){preset, name, text, strlen(text)}, outcome);
}

static bool output_contains(const struct outcome *outcome, const char *part)
{
    return strstr(text_of(&outcome->output), part) != NULL;
}

static void close_outcome(struct outcome *outcome)
{
    text_close(&outcome->output);
    text_close(&outcome->scenario);
}

TEST(each_file_is_read_as_its_system_reads_it_or_is_refused)
{
    static const struct {
        const char *preset, *name, *text, *output;
        int line;
        bool read;
    } rows[] = {
#define READ(preset, name, text, output) {preset, name, text, output, __LINE__, true},
#define REFUSED(preset, name, text, output) {preset, name, text, output, __LINE__, false},
#include "tests/unit/deployed_files.def"
#undef READ
#undef REFUSED
    };
    struct outcome outcome = {0};
    size_t wrong = 0;
    for (size_t i = 0; i < countof(rows); i++) {
        write_and_apply_text(rows[i].preset, rows[i].name, rows[i].text, &outcome);
        if (outcome.read != rows[i].read || !output_contains(&outcome, rows[i].output)) {
            fprintf(stderr, "deployed_files.def:%d: %s\n", rows[i].line, text_of(&outcome.output));
            wrong++;
        }
    }
    ck_assert_uint_eq(wrong, 0);
    close_outcome(&outcome);
}

TEST(a_topic_setting_overrides_the_broker_default_for_that_topic_only)
{
    struct outcome outcome = {0};
    write_and_apply_text(
        "kraft-4.0", "f",
        "kind: KafkaTopic\nmetadata: {name: bills}\nspec: {config: {min.insync.replicas: 3}}\n"
        "---\nkind: Kafka\nspec: {kafka: {config: {min.insync.replicas: 2}}}\n",
        &outcome);
    ck_assert_ptr_nonnull(strstr(text_of(&outcome.scenario),
                                 "[{\"name\":\"orders\",\"min_insync_replicas\":2},"
                                 "{\"name\":\"bills\",\"min_insync_replicas\":3}]"));
    close_outcome(&outcome);
}

TEST(brokers_that_do_not_rebalance_ignore_the_interval)
{
    struct outcome outcome = {0};
    write_and_apply_text(
        "kraft-4.0", "f",
        "auto.leader.rebalance.enable=false\nleader.imbalance.check.interval.seconds=7\n",
        &outcome);
    ck_assert_ptr_nonnull(strstr(text_of(&outcome.scenario), "{\"rebalance\":\"0s\"}"));
    write_and_apply_text(
        "kraft-4.0", "f",
        "auto.leader.rebalance.enable=true\nleader.imbalance.check.interval.seconds=7\n", &outcome);
    ck_assert_ptr_nonnull(strstr(text_of(&outcome.scenario), "{\"rebalance\":\"7s\"}"));
    close_outcome(&outcome);
}

/* ---- randomly generated files ---- */

/* Templates of files that contain one setting. '@' is replaced by a digit from 2 to 9. A line that
 * ends in '?' is replaced by random comments, and one that ends in '+' by random comments and
 * unrelated settings ("neighbours"). */
static const struct shape {
    const char *preset, *name, *setting, *text;
    const char *comment;   /* template of a comment; '@' is replaced by its text */
    const char *neighbour; /* template of another setting; '@' becomes comment-like text */
} shapes[] = {
#define ETCD(name) "etcd-3.5", name, "election-timeout"
#define KAFKA(name) "kraft-4.0", name, "min.insync.replicas"
    {ETCD("a.yaml"), "+\nelection-timeout: @000\n+\n", "# @", "log-outputs: '@'"},
    {ETCD("a.yaml"), "args:\n+\n- --election-timeout\n?\n- \"@000\"\n+\n", "# @", "- '--name=@'"},
    {ETCD("a.yaml"), "command: [etcd,\n  +\n  --election-timeout=@000]\n", "# @", "'--name=@',"},
    {ETCD("a.yaml"), "env:\n+\n- name: ETCD_ELECTION_TIMEOUT\n  ?\n  value: '@000'\n+\n", "# @",
     "- {name: APP_HEARTBEAT_INTERVAL, value: '@'}"},
    {ETCD("a.yaml"),
     "x-a: &a\n  +\n  ETCD_ELECTION_TIMEOUT: @000\nservices:\n  etcd:\n    environment:\n"
     "      <<: *a\n      +\n",
     "# @", "NOTE: '@'"},
    {ETCD("a.yaml"), "a: b\n---\nargs:\n- |\n  +\n  etcd --election-timeout \\\n    @000\n  +\n",
     "# @", "touch '@'"},
    {ETCD("a.yaml"), "data:\n  etcd.conf: |\n    +\n    election-timeout: @000\n    +\n", "# @",
     "name: '@'"},
    {ETCD("a.json"), "{\"args\": [\n+\n\"--election-timeout\",\n\"@000\"]}\n", "", "\"--name=@\","},
    {ETCD("a.sh"), "+\nexec etcd --name 'a b' \\\n  --election-timeout @000\n+\n", "# @", "cd '@'"},
    {ETCD("a.env"), "+\nETCD_ELECTION_TIMEOUT=\"@000\"\n+\n", "# @", "ETCD_NAME='@'"},
    {ETCD("a.service"), "[Service]\n+\nExecStart=etcd \\\n?\n --election-timeout=@000\n+\n", "; @",
     "Environment=\"A=@\""},
    {ETCD("a.yaml.j2"), "name: {{ host }}\n+\nelection-timeout: @000\n+\n", "{# @ #}",
     "log-outputs: '{{ a }} @'"},
    {KAFKA("a.properties"), "+\nmin.insync.replicas=@\n+\n", "# @", "log.dirs=@"},
    {KAFKA("a.properties"), "+\n min.insync.replicas \\\n  @\n+\n", "! @", "log.dirs @"},
    {KAFKA("a.yaml"), "data:\n  server.properties: |\n    +\n    min.insync.replicas: @\n    +\n",
     "! @", "log.dirs=@"},
    {"consul", "a.hcl", "raft_multiplier", "+\nperformance {\n  ?\n  raft_multiplier = @\n}\n+\n",
     "/* @\n*/", "node_name = \"@\""},
    {"nomad", "a.hcl", "raft_multiplier", "+\nserver {\n  +\n  raft_multiplier = @\n}\n", "// @",
     "name = \"@\""},
    {"tikv", "a.toml", "raft-election-timeout-ticks",
     "+\n[raftstore]\n+\nraft-election-timeout-ticks = @0\n+\n", "# @", "path^ = '@'"},
    {"keeper", "a.xml", "heart_beat_interval_ms",
     "<coordination_settings>\n+\n<heart_beat_interval_ms>@0</heart_beat_interval_ms>\n+\n"
     "</coordination_settings>\n",
     "<!-- @ -->", "<path><![CDATA[@]]></path>"},
#undef ETCD
#undef KAFKA
};

/* A random number generator: its seed, and how many numbers it has returned. */
struct dice {
    uint64_t key, draws;
};

static size_t random_below(struct dice *dice, size_t sides)
{
    return (size_t)(chance_draw(dice->key, dice->draws++) % sides);
}

/* Appends the first `size` bytes of `pattern` to `text`, with each '@' replaced by `filling`, and
 * each '^' by a number that makes a key unique. */
static void append_template(struct text *text, const char *pattern, size_t size,
                            const char *filling)
{
    for (size_t i = 0; i < size; i++)
        if (pattern[i] == '^')
            text_add(text, "%zu", text->count);
        else
            text_bytes(text, pattern[i] == '@' ? filling : pattern + i,
                       pattern[i] == '@' ? strlen(filling) : 1);
}

/* Appends either a comment that mentions the setting with another value, or an unrelated
 * setting. */
static void append_comment_or_other_setting(struct text *text, const struct shape *shape,
                                            bool neighbours, struct dice *dice)
{
    static const char *const marks[] = {"a #b",   "a ; b",  "http://a //b",
                                        "a /* b", "<!-- a", "a ! b"};
    static const char *const remarks[] = {"was", "it's", "\"", "a: [", "$(", "{"};
    struct text filling = {0};
    bool neighbour = neighbours && random_below(dice, 2);
    const char *pattern = neighbour ? shape->neighbour : shape->comment;
    if (neighbour)
        text_add(&filling, "%s", marks[random_below(dice, countof(marks))]);
    else
        text_add(&filling, "%s %s=1", remarks[random_below(dice, countof(remarks))],
                 shape->setting);
    append_template(text, pattern, strlen(pattern), text_of(&filling));
    text_close(&filling);
}

/* Generates a random file in `text`, and returns the number of the line with the setting's value.
 * Stores in `expected` the output that must precede that line number, such as
 * ": election-timeout = 4000 (line ". */
static unsigned generate_settings_file(const struct shape *shape, struct dice *dice,
                                       struct text *text, struct text *expected)
{
    const char digit[] = {(char)('2' + random_below(dice, 8)), '\0'};
    unsigned value_line = 1;
    text_clear(text);
    for (const char *line = shape->text, *end; (end = strchr(line, '\n')); line = end + 1) {
        size_t size = (size_t)(end - line);
        const char *value = memchr(line, '@', size);
        for (size_t i = 0; value && i < text->count; i++)
            value_line += text->data[i] == '\n';
        bool noise = strchr("+?", end[-1]) != NULL;
        for (size_t count = noise ? random_below(dice, 4) : 1; count > 0; count--) {
            append_template(text, line, size - noise, digit);
            if (noise)
                append_comment_or_other_setting(text, shape, end[-1] == '+', dice);
            text_add(text, "\n");
        }
    }
    const char *zeros = strchr(shape->text, '@') + 1;
    text_clear(expected);
    text_add(expected, ": %s = %s%.*s (line ", shape->setting, digit, (int)strspn(zeros, "0"),
             zeros);
    return value_line;
}

/* Encodes `text` in a random way: UTF-8, UTF-16LE or UTF-16BE, with LF or CRLF. UTF-8 may lack its
 * byte order mark. */
static void encode_randomly(const struct text *text, struct dice *dice, struct text *bytes)
{
    static const char *const marks[] = {"\xef\xbb\xbf", "\xff\xfe", "\xfe\xff"};
    size_t encoding = random_below(dice, countof(marks)), returns = random_below(dice, 2);
    text_clear(bytes);
    text_add(bytes, "%s", random_below(dice, 2) || encoding ? marks[encoding] : "");
    for (const char *at = text_of(text); *at; at++)
        for (size_t i = *at == '\n' ? returns + 1 : 1; i > 0; i--) {
            const char unit[] = {'\0', i == 2 ? '\r' : *at, '\0'};
            text_bytes(bytes, unit + (encoding != 2), encoding ? 2 : 1);
        }
}

enum { DRAWS = 60 }; /* random files per template */

TEST(a_setting_in_any_syntax_is_read_correctly_among_comments_and_other_settings)
{
    struct text text = {0}, expected = {0}, bytes = {0};
    struct outcome outcome = {0};
    for (uint64_t seed = 0; seed < DRAWS * countof(shapes); seed++) {
        struct dice dice = {chance_mix(seed), 0};
        const struct shape *shape = &shapes[seed % countof(shapes)];
        unsigned line = generate_settings_file(shape, &dice, &text, &expected);
        text_add(&expected, "%u)", line);
        encode_randomly(&text, &dice, &bytes);
        const char *name = random_below(&dice, 2) ? shape->name : "nameless";
        write_and_apply_file((struct file){shape->preset, name, bytes.data, bytes.count}, &outcome);
        if (!outcome.read || !output_contains(&outcome, text_of(&expected)))
            ck_abort_msg("seed %u:\n%s%s", (unsigned)seed, text.data, text_of(&outcome.output));
    }
    text_close(&text);
    text_close(&expected);
    text_close(&bytes);
    close_outcome(&outcome);
}

/* Simulates a typo by inserting one stray character at the beginning or end of a line. The files
 * have no comments, because the typo could turn a comment into a setting. */
TEST(a_typo_in_a_file_never_makes_a_setting_be_ignored_silently)
{
    static const char signs[] = "\"'\\{}[]()<>|&*:=,- \t";
    struct text text = {0}, expected = {0}, with_typo = {0};
    struct outcome outcome = {0};
    size_t read = 0, refused = 0;
    for (uint64_t seed = 0; seed < DRAWS * countof(shapes); seed++) {
        struct dice dice = {chance_mix(seed), 0};
        struct shape shape = shapes[seed % countof(shapes)];
        shape.comment = "";
        generate_settings_file(&shape, &dice, &text, &expected);
        size_t at = random_below(&dice, text.count);
        at += strcspn(text.data + at, "\n") + random_below(&dice, 2);
        at = at == text.count ? 0 : at;
        text_clear(&with_typo);
        text_add(&with_typo, "%.*s%c%s", (int)at, text.data,
                 signs[random_below(&dice, strlen(signs))], text.data + at);
        write_and_apply_text(shape.preset, random_below(&dice, 2) ? shape.name : "nameless",
                             text_of(&with_typo), &outcome);
        read += outcome.read && output_contains(&outcome, text_of(&expected));
        refused += !outcome.read;
        if (outcome.read && !output_contains(&outcome, text_of(&expected)) &&
            !((output_contains(&outcome, "no setting of ") ||
               output_contains(&outcome, "default timers")) &&
              output_contains(&outcome, "not used: ")))
            ck_abort_msg("seed %u:\n%s%s", (unsigned)seed, with_typo.data,
                         text_of(&outcome.output));
    }
    ck_assert_uint_gt(read, DRAWS * countof(shapes) / 4);
    ck_assert_uint_gt(refused, DRAWS * countof(shapes) / 4);
    text_close(&text);
    text_close(&expected);
    text_close(&with_typo);
    close_outcome(&outcome);
}

/* ---- large files ---- */

/* Returns the CPU time to write and read a settings file that repeats `piece` until it has at least
 * `size` bytes. */
static double cpu_seconds_to_read(const char *name, const char *piece, size_t size)
{
    struct text text = {0};
    struct outcome outcome = {0};
    while (text.count < size)
        text_bytes(&text, piece, strlen(piece));
    double before = processor_s();
    write_and_apply_text("etcd-3.5", name, text_of(&text), &outcome);
    double seconds = processor_s() - before;
    text_close(&text);
    close_outcome(&outcome);
    return seconds;
}

/* A file 16 times as large may take up to 80 times as long. That allows for noise, but catches
 * quadratic time, which would take 256 times as long. */
TEST(reading_takes_time_in_proportion_to_the_size)
{
    enum { SMALL = 8 << 10 };
    static const char *const files[][2] = {
        {"a.yaml", "election-timeout: 1000\n"}, {"a.hcl", "/* "},   {"a.xml", "<!-- "},
        {"a.sh", "etcd --pre-vote\n"},          {"a.sh", "a=b=${"}, {"a.yaml", "{{ {% "},
        {"a.service", "ExecStart=\n"}};
    for (size_t i = 0; i < countof(files); i++) {
        double small = cpu_seconds_to_read(files[i][0], files[i][1], SMALL);
        double large = cpu_seconds_to_read(files[i][0], files[i][1], (size_t)16 * SMALL);
        ck_assert_msg(large < 80 * small + 0.05, "%s: %g s, then %g s", files[i][1], small, large);
    }
}

TEST(yaml_aliases_that_expand_exponentially_are_refused)
{
    struct text text = {0};
    struct outcome outcome = {0};
    text_add(&text, "a0: &a0 %01000d\n", 0);
    for (int i = 1; i < 40; i++)
        text_add(&text, "a%d: &a%d [*a%d, *a%d]\n", i, i, i - 1, i - 1);
    write_and_apply_text("etcd-3.5", "f", text_of(&text), &outcome);
    ck_assert(!outcome.read && output_contains(&outcome, "too many aliases"));
    text_close(&text);
    close_outcome(&outcome);
}
