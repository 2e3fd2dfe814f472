#define _XOPEN_SOURCE 700 /* for realpath */
#include "sim/study/suite/earlier.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/scenario/find.h"
#include "sim/scenario/folder.h"
#include "sim/scenario/settings.h"
#include "sim/show/fault_words.h"
#include "sim/study/baseline/baseline.h"
#include "sim/study/suite/files.h"
#include "sim/study/suite/swarm.h"

enum { LABEL_COLUMNS = 10, DETAIL_COLUMN = 12, FILE_SIZE_MAX = 1 << 30 };

/* All paths are relative to the current folder, even for the copy's files. */
struct listing {
    const char *copy;
    const struct settings *settings;
    struct strs now;      /* the scenarios that are tested */
    struct strs old;      /* those that the same operands test in the copy */
    struct strs gone;     /* other scenarios of the copy that no longer exist */
    struct strs orphans;  /* the copy's baselines without a scenario */
    struct strs folders;  /* each after "./"; a scenario of `gone` may have been an operand there */
    bool has_new_operand; /* any scenario of `gone` may then have been tested */
    struct doc *doc;
};

/* ---- paths ---- */

static const char *in_copy(const struct listing *listing, const char *path)
{
    return str("%s/%s", listing->copy, path);
}

static const char *folder_of(const char *path)
{
    return str("%.*s", (int)(path_basename(path) - path), path);
}

static const char *without_leading_dot(const char *path)
{
    while (starts_with(path, "./"))
        path += 1 + strspn(path + 1, "/");
    return *path ? path : ".";
}

/* Returns the path without links, or as it is if it does not exist. */
static const char *resolved(const char *path)
{
    char *whole = realpath(path, NULL);
    const char *result = str("%s", whole ? whole : path);
    free(whole);
    return result;
}

static const char *relative_path(const char *path)
{
    if (*path != '/')
        return without_leading_dot(path);
    const char *here = resolved("."), *up = "";
    here = str("%s%s", here, IF(here[1], "/"));
    path = str("%s/%s", resolved(folder_of(path)), path_basename(path));
    for (; !starts_with(path, here); up = str("%s../", up))
        here = folder_of(str("%.*s", (int)strlen(here) - 1, here));
    return without_leading_dot(str("%s%s", up, path + strlen(here)));
}

static bool have_same_bytes(const char *one, const char *other)
{
    struct text a = {0}, b = {0};
    struct error ignored;
    bool same = path_is_regular(one) && path_is_regular(other) &&
                input_read_bytes(one, FILE_SIZE_MAX, &a, &ignored) &&
                input_read_bytes(other, FILE_SIZE_MAX, &b, &ignored) && a.count == b.count &&
                memcmp(text_of(&a), text_of(&b), a.count) == 0;
    text_close(&a);
    text_close(&b);
    return same;
}

/* ---- the scenarios of both versions ---- */

/* Adds each path that `to` lacks, without the name of `root`. */
static void add_paths(struct strs *to, const struct paths *from, const char *root)
{
    for (size_t i = 0; i < from->count; i++)
        strs_add_once(to, str("%s", without_leading_dot(from->items[i] + strlen(root))));
}

/* Returns the operand's file or folder, or NULL for shipped scenarios. One that does not exist may
 * have been removed. */
static const char *path_of_operand(const struct listing *listing, const char *operand)
{
    struct suite_files files = {.operand = operand, .settings = listing->settings};
    suite_files_open(&files, &(struct error){0});
    const char *path = relative_path(str("%s", files.path ? files.path : operand));
    bool is_shipped = files.path ? files.by_name && scenario_is_shipped(files.path)
                                 : strcmp(operand, SUITE_SWARM) == 0;
    suite_files_close(&files);
    return is_shipped || input_is_stream(operand) ? NULL : path;
}

static void add_operand(struct listing *listing, const char *path)
{
    struct suite_files now = {.operand = str("./%s", path), .settings = listing->settings};
    struct suite_files old = {.operand = in_copy(listing, path), .settings = listing->settings};
    suite_files_open(&now, &(struct error){0});
    suite_files_open(&old, &(struct error){0});
    add_paths(&listing->now, &now.scenarios, "");
    add_paths(&listing->old, &old.scenarios, in_copy(listing, ""));
    add_paths(&listing->orphans, &old.orphans, in_copy(listing, ""));
    if (now.path && !now.is_folder) /* the shell may have expanded a pattern */
        strs_add_once(&listing->folders, str("./%s", folder_of(path)));
    listing->has_new_operand |= now.path && !old.path;
    suite_files_close(&now);
    suite_files_close(&old);
}

/* Reads the copy's version of a scenario. The copy may lack a file that it needs, such as a built
 * library. It is then read with the current files. Close `scenario` in any case. */
static bool read_old(const struct listing *listing, const char *path, struct scenario *scenario)
{
    struct error ignored;
    if (variant_read(scenario, in_copy(listing, path), NULL, listing->settings, &ignored))
        return true;
    struct json json = {0};
    const char *text =
        scenario_open_file(&json, in_copy(listing, path), &ignored) ? json_str(json.root) : NULL;
    json_close(&json);
    scenario_close(scenario);
    *scenario = (struct scenario){0};
    return text && variant_read(scenario, path, text, listing->settings, &ignored);
}

static bool was_scenario(const struct listing *listing, const char *path)
{
    struct scenario scenario = {0};
    bool is_scenario =
        baseline_exists(in_copy(listing, path)) || read_old(listing, path, &scenario);
    scenario_close(&scenario);
    return is_scenario;
}

static void find_gone_scenarios(struct listing *listing)
{
    struct paths found = {0};
    list_possible_scenarios(&found, in_copy(listing, "."), &(struct error){0});
    for (size_t i = 0; i < listing->folders.count; i++) /* these may be hidden, or further up */
        list_possible_scenarios(&found, in_copy(listing, listing->folders.items[i]),
                                &(struct error){0});
    for (size_t i = 0; i < found.count; i++) {
        const char *path = without_leading_dot(found.items[i] + strlen(in_copy(listing, "")));
        if (!path_is_regular(path) && !strs_contain(listing->old, path) &&
            !strs_contain(listing->gone, path) && was_scenario(listing, path))
            strs_add(&listing->gone, str("%s", path));
    }
    paths_close(&found);
}

/* ---- one scenario in two versions ---- */

struct versions {
    struct scenario old, now;
    bool is_old_read, is_now_read;
    struct strs edits;
};

static void versions_open(struct versions *versions, const struct listing *listing,
                          const char *old_path, const char *path)
{
    *versions = (struct versions){0};
    versions->is_old_read = read_old(listing, old_path, &versions->old);
    versions->is_now_read =
        variant_read(&versions->now, path, NULL, listing->settings, &(struct error){0});
    if (versions->is_old_read && versions->is_now_read)
        versions->edits = baseline_edits_for_review(&versions->old, &versions->now);
}

static void versions_close(struct versions *versions)
{
    scenario_close(&versions->old);
    scenario_close(&versions->now);
}

static void write_file(const struct listing *listing, const char *label, const char *words)
{
    DOC_SAY(listing->doc, str_escaped(words), .label = label, .indent = LABEL_COLUMNS);
}

static void write_detail(const struct listing *listing, const char *label, const char *words)
{
    DOC_SAY(listing->doc, words, .label = str("    %s", label), .indent = DETAIL_COLUMN);
}

static void write_baseline(const struct listing *listing, const char *old_path, const char *path,
                           const struct versions *versions)
{
    const char *old = in_copy(listing, baseline_path(old_path)), *now = baseline_path(path);
    if (!baseline_exists(in_copy(listing, old_path)) || have_same_bytes(old, now))
        return;
    if (!baseline_exists(path)) {
        bool stays = baseline_exists(old_path);
        write_file(listing, stays ? "unused" : "removed", baseline_path(old_path));
        write_detail(listing, "note", str("%s now has no baseline", str_escaped(path)));
        return;
    }
    write_file(listing, "replaced", now);
    if (versions->is_now_read)
        baseline_write_file_changes(old, now, &versions->now, versions->edits, listing->doc);
}

/* Returns the value of cluster.raft.settings as it is written, or "none". */
static const char *settings_files_of(const char *path)
{
    struct json json = {0};
    const cJSON *files =
        scenario_open_file(&json, path, &(struct error){0})
            ? json_member(json_member(json_member(json.root, "cluster"), "raft"), "settings")
            : NULL;
    const char *written = files ? str_escaped(json_str(files)) : "none";
    json_close(&json);
    return written;
}

static void write_changes(const struct listing *listing, const char *old_path, const char *path)
{
    struct versions versions;
    versions_open(&versions, listing, old_path, path);
    const char *old = in_copy(listing, old_path);
    bool is_unknown = !(versions.is_old_read && versions.is_now_read) && path_is_regular(old) &&
                      !have_same_bytes(old, path);
    /* A copy of the deployed file has the same settings today, but hides later changes. */
    const char *old_files = settings_files_of(old), *files = settings_files_of(path);
    bool reads_other_files =
        versions.is_old_read && versions.is_now_read && strcmp(old_files, files) != 0;
    if (strcmp(old_path, path) != 0)
        write_file(listing, "renamed", str("%s → %s", old_path, path));
    else if (versions.edits.count || is_unknown || reads_other_files)
        write_file(listing, "changed", path);
    baseline_write_edits(versions.edits, listing->doc);
    write_detail(
        listing, "note",
        IF(reads_other_files, "its settings come from %s instead of %s", files, old_files));
    write_detail(listing, "note",
                 IF(is_unknown, "the %s version is invalid, so the two are not compared",
                    versions.is_now_read ? "old" : "new"));
    write_baseline(listing, old_path, path, &versions);
    versions_close(&versions);
}

/* ---- scenarios that are no longer where they were ---- */

struct successor {
    const char *path; /* the most similar new scenario, or NULL */
    size_t edits;
    bool is_rename; /* it has the same name, baseline or settings */
};

static struct successor compare_with_new(const struct listing *listing, const char *old_path,
                                         const char *path)
{
    struct versions versions;
    versions_open(&versions, listing, old_path, path);
    struct successor one = {0};
    if (versions.is_old_read && versions.is_now_read)
        one = (struct successor){
            path, versions.edits.count,
            !versions.edits.count || strcmp(versions.old.name, versions.now.name) == 0 ||
                strcmp(path_basename(old_path), path_basename(path)) == 0 ||
                have_same_bytes(in_copy(listing, baseline_path(old_path)), baseline_path(path))};
    versions_close(&versions);
    return one;
}

static struct successor find_successor(const struct listing *listing, const char *old_path,
                                       struct strs taken)
{
    struct successor best = {0};
    for (size_t i = 0; i < listing->now.count && (!best.path || best.edits); i++) {
        const char *path = listing->now.items[i];
        struct str_scope scope = str_scope_begin();
        if (!path_is_regular(in_copy(listing, path)) && !strs_contain(taken, path)) {
            const struct successor one = compare_with_new(listing, old_path, path);
            if (one.path &&
                (!best.path ||
                 (one.is_rename != best.is_rename ? one.is_rename : one.edits < best.edits)))
                best = one;
        }
        str_scope_end(scope);
    }
    return best;
}

/* A scenario that was renamed and edited at once looks removed, so this shows how the most similar
 * new one differs. */
static void write_similar(const struct listing *listing, const char *old_path, const char *path)
{
    struct versions versions;
    versions_open(&versions, listing, old_path, path);
    write_detail(
        listing, "note",
        str("the most similar new scenario is %s, with these differences:", str_escaped(path)));
    baseline_write_edits(versions.edits, listing->doc);
    if (baseline_exists(in_copy(listing, old_path)) && baseline_exists(path))
        baseline_write_file_changes(in_copy(listing, baseline_path(old_path)), baseline_path(path),
                                    &versions.now, versions.edits, listing->doc);
    versions_close(&versions);
}

static void write_removed(const struct listing *listing, const char *path, const char *similar)
{
    struct scenario old = {0};
    write_file(listing, path_is_regular(path) ? "untested" : "removed", path);
    if (read_old(listing, path, &old))
        write_detail(listing, "faults", planned_faults_text(&old));
    scenario_close(&old);
    if (similar)
        write_similar(listing, path, similar);
    if (baseline_exists(in_copy(listing, path)) && !baseline_exists(path))
        write_file(listing, "removed", baseline_path(path));
}

/* Lists each of `missing` that was renamed to a scenario with at most `edits` edits, and adds the
 * new paths to `taken`. Returns the others. */
static struct strs write_renamed(const struct listing *listing, struct strs missing, size_t edits,
                                 struct strs *taken)
{
    struct strs rest = {0};
    for (size_t i = 0; i < missing.count; i++) {
        const struct successor next = find_successor(listing, missing.items[i], *taken);
        if (next.is_rename && next.edits <= edits) {
            write_changes(listing, missing.items[i], next.path);
            strs_add(taken, next.path);
        } else {
            strs_add(&rest, missing.items[i]);
        }
    }
    return rest;
}

/* Returns the new paths of the renamed scenarios. */
static struct strs write_missing(const struct listing *listing)
{
    struct strs missing = {0}, taken = {0};
    for (size_t i = 0; i < listing->old.count; i++)
        if (!strs_contain(listing->now, listing->old.items[i]))
            strs_add(&missing, listing->old.items[i]);
    for (size_t i = 0; i < listing->gone.count; i++)
        strs_add(&missing, listing->gone.items[i]);
    /* Unedited scenarios come first, so that no edited one takes their place. */
    missing = write_renamed(listing, missing, 0, &taken);
    missing = write_renamed(listing, missing, SIZE_MAX, &taken);
    for (size_t i = 0; i < missing.count; i++) {
        const char *path = missing.items[i];
        if (listing->has_new_operand || strs_contain(listing->old, path) ||
            strs_contain(listing->folders, str("./%s", folder_of(path))))
            write_removed(listing, path, find_successor(listing, path, taken).path);
    }
    return taken;
}

/* ---- all files ---- */

static void write_all(const struct listing *listing)
{
    struct strs renamed = write_missing(listing), used = {0};
    for (size_t i = 0; i < listing->now.count; i++) {
        const char *path = listing->now.items[i];
        strs_add(&used, baseline_path(path));
        struct str_scope scope = str_scope_begin();
        if (!strs_contain(renamed, path))
            write_changes(listing, path, path);
        str_scope_end(scope);
    }
    for (size_t i = 0; i < listing->orphans.count; i++) {
        const char *path = listing->orphans.items[i];
        if (!strs_contain(used, path) && !path_is_regular(path))
            write_file(listing, "removed", path);
    }
}

bool suite_write_changes_since(const char *copy, struct strs operands,
                               const struct settings *settings, struct doc *doc,
                               struct error *error)
{
    if (!path_is_folder(copy))
        return refuse(error, "--changes-since: %.300s is not a folder", str_escaped(copy));
    struct listing listing = {.copy = resolved(copy), .settings = settings, .doc = doc};
    for (size_t i = 0; i < operands.count; i++) {
        const char *path = path_of_operand(&listing, operands.items[i]);
        if (path)
            add_operand(&listing, path);
    }
    find_gone_scenarios(&listing);
    write_all(&listing);
    return true;
}
