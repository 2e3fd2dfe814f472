/* Changes every real setting that has a row, and checks that the change is simulated or stops the
 * gate. Also checks that the settings which presets quote have such rows. */
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/defaults.h"
#include "sim/base/paths.h"
#include "sim/config/lookup/dangers.h"
#include "sim/config/lookup/names.h"
#include "sim/scenario/connections.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/options.h"
#include "sim/scenario/system_rows.h"
#include "tests/unit/unit.h"

static const struct danger dangers[] = {
#define DANGER(whose, ...) {.systems = whose, .name = __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

static const char *const broker_settings[] = {
#define BROKER_SETTING(whose, name, ...) name,
#include "sim/scenario/systems/systems.def"
};

struct reading {
    const char *scenario; /* with the settings applied; NULL if the file is refused */
    const char *summary;
    struct cluster_shape shape;
};

static struct reading read_settings(const char *preset, const char *content)
{
    char path[] = "/tmp/raftsim-XXXXXX";
    FILE *file = fdopen(mkstemp(path), "w");
    assert_quietly(file && fprintf(file, "# raftsim: defaults\n%s\n", content) > 0 &&
                   !fclose(file));
    const char *text =
        str("{\"cluster\": {\"raft\": {\"preset\": \"%s\", \"settings\": \"%s\"}},"
            " \"topics\": [{\"name\": \"mail\"}], \"clients\": [{\"consume\": \"mail\"}]}",
            preset, path);
    struct json json;
    struct error error;
    struct deployed_file found = {0};
    assert_quietly(json_open(&json, "mine.json", text, strlen(text), &error));
    bool ok = settings_file_apply(&json, &found, &error);
    char *applied = json_text(json.root);
    struct reading reading = {ok ? str("%s", applied) : NULL, str_take(&found.summary),
                              found.shape};
    free(applied);
    deployed_file_close(&found);
    json_close(&json);
    assert_quietly(remove(path) == 0);
    return reading;
}

static struct reading read_value(const char *preset, const char *name, const char *value)
{
    if (strcmp(name, "flush.messages") == 0)
        return read_settings(
            preset, str("kafka-topics.sh --create --topic mail --config %s=%s", name, value));
    if (preset_is_of("kubespray", preset))
        return read_settings(preset, str("%s: %s", name, value));
    if (preset_is_of("kraft", preset))
        return read_settings(preset, str("%s=%s", name, value));
    return read_settings(preset, str("--%s=%s", name + strspn(name, "-"), value));
}

static const char *first_preset_of(const char *systems)
{
    size_t i = 0;
    while (!preset_is_of(systems, preset_at(i)->name))
        i++;
    return preset_at(i)->name;
}

static uint32_t count_risks(const struct reading *a, const struct reading *b)
{
    struct text text = {0};
    uint32_t count = shape_add_differences(&a->shape, &b->shape, SHAPE_RISKS_ONLY, &text);
    text_close(&text);
    return count;
}

TEST(a_change_to_any_fixed_setting_stops_the_gate_until_it_is_accepted)
{
    size_t tested = 0;
    for (const struct danger *row = dangers; row < dangers + countof(dangers); row++) {
        if (row->when != DANGER_FIXED)
            continue;
        const char *preset = first_preset_of(row->systems), *name = row->name;
        struct reading omitted = read_settings(preset, "");
        struct reading usual = read_value(preset, name, row->if_unset);
        struct reading changed = read_value(preset, name, "777");
        struct reading shared = read_value(preset, name, "777\n# a comment");
        struct reading again = read_value(preset, name, "778");
        struct error error;
        ck_assert_msg(row->source, "%s has no source", name);
        ck_assert_msg(usual.scenario && !count_risks(&omitted, &usual) &&
                          !strstr(usual.summary, name),
                      "%s: the default counts as a change", name);
        ck_assert_msg(count_risks(&omitted, &changed) == 1 &&
                          count_risks(&changed, &omitted) == 1 &&
                          count_risks(&changed, &again) == 1,
                      "%s: a change is not one risk", name);
        ck_assert_msg(!count_risks(&changed, &shared) && strstr(shared.summary, "not simulated"),
                      "%s: a shared value is not just listed", name);
        ck_assert_msg(shape_accept_change(&changed.shape, name, &error) &&
                          !count_risks(&omitted, &changed),
                      "%s cannot be accepted", name);
        tested++;
    }
    ck_assert_uint_gt(tested, 0);
}

/* Returns true if two valid values give different scenarios. With `or_refuses`, it is enough that
 * one duration is valid and another is not. */
static bool value_matters(const char *preset, const char *name, bool or_refuses)
{
    static const char *const values[] = {
        "1",    "2",     "3",     "12",    "15",   "25",    "30",  "100",    "200",      "400",
        "1000", "2000",  "6000",  "7000",  "true", "false", "wal", "boltdb", "Standard", "Slower",
        "20ms", "100ms", "200ms", "600ms", "1s",   "3s",    "4s",  "400s"};
    const char *first = NULL;
    bool refuses = false;
    for (size_t i = 0; i < countof(values); i++) {
        const char *scenario = read_value(preset, name, values[i]).scenario;
        if (first && scenario && strcmp(first, scenario) != 0)
            return true;
        first = first ? first : scenario;
        refuses |= !scenario && values[i][strlen(values[i]) - 1] == 's';
    }
    return or_refuses && first && refuses;
}

TEST(every_other_setting_changes_the_scenario_or_decides_whether_the_system_starts)
{
    struct strs ignored = {0};
    for (size_t i = 0; i < system_setting_count(); i++) {
        const struct setting *row = setting_at(i);
        const char *preset = first_preset_of(row->systems);
        const char *name = strcmp(row->name, "tick interval") == 0 ? "tick-interval" : row->name;
        /* A UNIT_OF_WORD row is advice for the system's callers, and is in no file. */
        if (row->unit != UNIT_OF_WORD &&
            !value_matters(preset, name, row->controls & (COMPANIONS | DEAD_AFTER)))
            strs_add(&ignored, name);
    }
    for (size_t i = 0; i < countof(broker_settings); i++)
        if (!value_matters("kraft-4.3", broker_settings[i], false))
            strs_add(&ignored, broker_settings[i]);
    ck_assert_str_eq(strs_join(ignored, ", "), "");
}

/* ---- the settings that presets quote ---- */

#define CONSTANT "a constant of the program"
#define NO_ELECTION "changes no election"

/* The quoted names that need no row. */
static const struct exemption {
    const char *systems, *names, *reason;
} exemptions[] = {
    {"swarm", "CheckQuorum MaxInflightMsgs", CONSTANT},
    {"swarm", "SnapshotInterval LogEntriesForSlowFollowers", NO_ELECTION},
    {"pd", "initial-election-tick-advance snapshot-count", "PD does not expose etcd's flags"},
    {"cockroachdb", "PreVote", CONSTANT},
    {"cockroachdb-22 cockroachdb-23.1", "CheckQuorum RaftHeartbeatIntervalTicks", CONSTANT},
    {"cockroachdb-25", "RaftElectionTimeoutJitter", "is raft_election_timeout_jitter_ticks"},
    {"dqlite", "raft_set_heartbeat_timeout raft_set_election_timeout raft_set_pre_vote",
     "dqlite makes these calls itself"},
    {"dqlite", "threshold trailing", NO_ELECTION},
    {"nats",
     "hbInterval minElectionTimeout maxElectionTimeout minCampaignTimeout "
     "maxCampaignTimeout lostQuorumInterval",
     CONSTANT},
    {"nats kudu", "sync_interval log_force_fsync_all",
     "the preset syncs every entry, so it does not rely on the default"},
    {"rabbitmq", "broadcast_time", CONSTANT},
    {"scylladb", "threshold ELECTION_TIMEOUT tick enable_prevoting", CONSTANT},
};

static const struct behaviour_text {
    const char *systems, *source, *unknown;
} behaviours[] = {
#define BEHAVIOUR(whose, id, ...) {.systems = whose, __VA_ARGS__},
#include "sim/scenario/systems/systems.def"
};

struct audit {
    const char *preset;
    struct strs missing, exempt;
};

/* A text may leave out the prefix of a name, or give it as an environment variable. */
static bool is_same_setting(const char *quoted, const char *name)
{
    size_t prefix;
    return name && (ends_in_name(name, strlen(name), quoted, &prefix) ||
                    ends_in_name(quoted, strlen(quoted), name, &prefix));
}

static bool has_row(const char *preset, const char *quoted)
{
    bool found = false;
    for (size_t i = 0; i < option_count(); i++) /* raftsim's own options are no real settings */
        found |= strchr(quoted, '_') && strcmp(quoted, option_at(i)->name) == 0;
    for (size_t i = 0; i < system_setting_count(); i++)
        found |= is_same_setting(quoted, system_setting_name(preset, i));
    for (const struct danger *row = dangers; row < dangers + countof(dangers); row++)
        found |= preset_has_row(row->systems, preset, INHERITS_SETTINGS) &&
                 (is_same_setting(quoted, row->name) ||
                  danger_matches(row, &(struct occurrence){.word = quoted}));
    for (size_t i = 0; preset_is_of("kraft", preset) && i < countof(broker_settings); i++)
        found |= is_same_setting(quoted, broker_settings[i]);
    return found;
}

static void audit_name(struct audit *audit, const char *name)
{
    if (has_row(audit->preset, name))
        return;
    for (const struct exemption *row = exemptions; row < exemptions + countof(exemptions); row++)
        if (preset_has_row(row->systems, audit->preset, INHERITS_BEHAVIOUR) &&
            is_word_of(name, row->names)) {
            strs_add(&audit->exempt, name);
            return;
        }
    strs_add(&audit->missing, str("%s:%s", audit->preset, name));
}

/* Returns true for a word such as a_b or a.b.c. */
static bool looks_like_setting(const char *word)
{
    return isalpha((unsigned char)*word) && !strpbrk(word, "0123456789") &&
           (strchr(word, '_') || strchr(word, '.') != strrchr(word, '.'));
}

/* Audits each NAME in "NAME = VALUE". In a text that cites no source code, also audits every word
 * that looks like a setting. */
static void audit_text(struct audit *audit, const char *text, bool cites_code)
{
    while (text && *text) {
        size_t size = 0;
        while (isalnum((unsigned char)text[size]) || (text[size] && strchr("_-.", text[size])))
            size++;
        size -= size && text[size - 1] == '.';
        const char *word = str("%.*s", (int)size, text);
        text += size ? size : 1;
        if (size && (starts_with(text, " = ") || (!cites_code && looks_like_setting(word))))
            audit_name(audit, word);
    }
}

static void audit_preset(struct audit *audit, const struct preset *preset)
{
    const char *name = audit->preset = preset->name;
    const struct preset_gap *gap = preset_gap_of(name);
    const struct connection_style *style = connection_style_of(name);
    audit_text(audit, preset->names, false);
    audit_text(audit, preset->approximation, false);
    audit_text(audit, gap ? gap->sentence : NULL, false);
    for (const struct preset_host *host = NULL; (host = preset_host_next(name, host));)
        audit_text(audit, host->what, true);
    for (size_t i = 0; i < countof(behaviours); i++)
        if (preset_is_of(behaviours[i].systems, name))
            audit_text(audit, JOIN(" ", behaviours[i].source, behaviours[i].unknown), true);
    for (size_t i = 0; style && i < countof(style->channels); i++)
        audit_text(audit, style->channels[i].source, true);
}

TEST(every_setting_that_a_preset_quotes_has_a_row_or_a_listed_reason)
{
    struct audit audit = {0};
    for (size_t i = 0; i < preset_count(); i++)
        if (!system_allows_any_option(preset_at(i)->name))
            audit_preset(&audit, preset_at(i));
    ck_assert_msg(!audit.missing.count, "no row: %s", strs_join(audit.missing, " "));
    const char *used = strs_join(audit.exempt, " ");
    for (const struct exemption *row = exemptions; row < exemptions + countof(exemptions); row++)
        for (const char *at = row->names; *at; at += strspn(at, " ")) {
            const char *name = str("%.*s", (int)strcspn(at, " "), at);
            ck_assert_msg(*row->reason && is_word_of(name, used), "%s needs no exemption", name);
            at += strlen(name);
        }
}

TEST(a_quoted_setting_without_a_row_is_found)
{
    struct audit audit = {.preset = "tikv"};
    audit_text(&audit, "prevote = true, new-timer = 3 s, and sync_mode in log.rs.", false);
    ck_assert_str_eq(strs_join(audit.missing, " "), "tikv:new-timer tikv:sync_mode");
}

static bool has_row_for_lease(const char *preset)
{
    bool found = false;
    for (size_t i = 0; i < system_setting_count(); i++)
        found |= has_word(system_setting_name(preset, i), "lease");
    for (const struct danger *row = dangers; row < dangers + countof(dangers); row++)
        found |=
            preset_has_row(row->systems, preset, INHERITS_SETTINGS) && has_word(row->name, "lease");
    return found;
}

TEST(every_lease_that_a_preset_leaves_out_has_a_row)
{
    struct strs unguarded = {0};
    size_t leases = 0;
    for (size_t i = 0; i < preset_count(); i++) {
        const struct preset *preset = preset_at(i);
        const struct preset_gap *gap = preset_gap_of(preset->name);
        if (!strstr(JOIN(" ", preset->approximation, gap ? gap->sentence : NULL), " lease"))
            continue;
        leases++;
        if (!has_row_for_lease(preset->name))
            strs_add(&unguarded, preset->name);
    }
    ck_assert_uint_gt(leases, 0);
    ck_assert_str_eq(strs_join(unguarded, " "), "");
}
