#include "sim/logs/owner.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/logs/collect.h"
#include "sim/logs/members.h"

uint32_t sources_add(struct logs *logs, const struct log_source *source)
{
    struct log_source copy = *source;
    copy.path = copy_text(source->path);
    copy.label = copy_text(source->label);
    copy.unit = copy_text(source->unit);
    logs->sources =
        make_room(logs->sources, &logs->source_room, logs->source_count + 1, sizeof copy);
    logs->sources[logs->source_count] = copy;
    return (uint32_t)logs->source_count++;
}

void sources_free(struct log_source *sources, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        free(sources[i].path);
        free(sources[i].label);
        free(sources[i].unit);
    }
    free(sources);
}

/* What one log's lines reveal about the members that wrote it. A log here is one of logs->sources:
 * a part of a file in which time does not jump back. */
struct writers {
    uint64_t first, last; /* the first and last member named as a line's author, or 0 */
    bool several;
    bool has_election;
    /* A hash of the log's pod or host name, or else of its path without extensions. Logs with the
     * same hash probably belong to one member. */
    uint64_t place;
    /* `role` is the latest line that changed the member's role. `own_join` is the latest Serf
     * gossip line in which the member reported its own joining. Either may be NULL. */
    const struct fact *role, *own_join;
    bool has_started; /* the process started and has not joined the gossip yet */
};

/* Returns true if two gossip lines "EventMemberJoin: NAME.REGION ADDRESS" have different NAMEs. */
static bool join_names_differ(const struct fact *one, const struct fact *other)
{
    size_t size = strcspn(one->text, ".");
    return strncmp(one->text, other->text, min_u64(size + 1, one->host_at)) != 0;
}

/* Returns true if this line cannot come from the member that wrote the earlier lines of its log.
 * There are two such cases. Either the line says "lost leader", but the earlier lines show a
 * leader. Or the line is the first gossip join after a start, in which a process names itself, and
 * the name differs from the previous start's. Also records role changes and joins in `writers`. */
static bool is_from_another_writer(struct writers *writers, const struct fact *fact)
{
    const struct fact *role = writers->role, *joined = writers->own_join;
    if (is_election(fact) || fact->kind == FACT_FOLLOWS || fact->kind == FACT_FOLLOWER ||
        fact->kind == FACT_START || fact->kind == FACT_QUORUM_LOST)
        writers->role = fact;
    writers->has_started |= fact->kind == FACT_START;
    if (fact->kind == FACT_JOINED && writers->has_started) {
        writers->has_started = false;
        writers->own_join = fact;
        return joined && join_names_differ(joined, fact);
    }
    return fact->kind == FACT_LEADER_LOST && role && role->kind == FACT_LEADER;
}

/* Hashes the log's pod or host name. Without one, hashes its program and its path without
 * extensions. */
static uint64_t hash_label_or_file_stem(const struct log_source *source)
{
    struct text place = {0};
    if (*source->label)
        text_add(&place, "|%s", source->label);
    else
        text_add(&place, "%.*s|%s", (int)log_path_stem_length(source->path), source->path,
                 source->unit);
    uint64_t hash = name_hash(text_of(&place));
    text_close(&place);
    return hash;
}

/* Finds which members wrote each of logs->sources. Sets a source's `is_mixed` if one member's lines
 * resume after another member's. Also sets its `node` to the writer, or to 0 unless its lines name
 * exactly one. The caller frees the result, which has one element per source. */
static struct writers *find_writers(struct logs *logs)
{
    struct writers *all = allocate(logs->source_count + 1, sizeof *all);
    struct map seen = {0};
    for (size_t i = 0; i < logs->source_count; i++)
        all[i].place = hash_label_or_file_stem(&logs->sources[i]);
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        struct writers *writers = &all[fact->source];
        writers->has_election |= is_election(fact) || fact->kind == FACT_FOLLOWS ||
                                 fact->kind == FACT_FOLLOWER || fact->kind == FACT_START;
        if (!fact->node && logs->format->omits_writer && is_from_another_writer(writers, fact))
            logs->sources[fact->source].is_mixed = true;
        if (!fact->node || fact->node == writers->last)
            continue;
        logs->sources[fact->source].is_mixed |=
            (*map_put(&seen, fact->source, fact->node, 0))++ > 0;
        writers->several = writers->last != 0;
        writers->first = writers->first ? writers->first : fact->node;
        writers->last = fact->node;
    }
    map_close(&seen);
    for (size_t i = 0; i < logs->source_count; i++) {
        struct log_source *source = &logs->sources[i];
        source->is_mixed &= all[i].several || !*source->label;
        source->node = all[i].several ? 0 : all[i].first;
    }
    return all;
}

/* ---- logs that do not say which member wrote them ---- */

/* Returns true if each log begins more than a second before the other ends. */
static bool do_logs_overlap(const struct log_source *one, const struct log_source *other)
{
    return one->first_ns + NS_PER_S < other->last_ns && other->first_ns + NS_PER_S < one->last_ns;
}

/* Guesses which member wrote logs->sources[index], from the other logs that share its pod or host
 * name, or its path without extensions. Returns 0 if they name no member or are ambiguous. This
 * assigns rotated files, and the programs of one host, to one member. */
static uint64_t member_of_related_logs(const struct logs *logs, const struct writers *all,
                                       size_t index)
{
    const struct log_source *source = &logs->sources[index];
    uint64_t node = 0;
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *other = &logs->sources[i];
        if (all[i].place != all[index].place || (!other->node && !all[i].several))
            continue;
        bool is_rival = *source->label ? all[index].has_election && all[i].has_election &&
                                             strcmp(source->unit, other->unit) != 0
                                       : true;
        if (all[i].several || (node && node != other->node) ||
            (is_rival && do_logs_overlap(source, other)))
            return 0;
        node = other->node;
    }
    return node;
}

/* Returns true if no other log with the same pod or host name, or file stem, has a member yet. */
static bool no_related_log_has_member(const struct logs *logs, const struct writers *all,
                                      size_t index)
{
    for (size_t i = 0; i < logs->source_count; i++)
        if (i != index && all[i].place == all[index].place && logs->sources[i].node)
            return false;
    return true;
}

/* Returns true if any log says which member wrote it, or shows a start or a role change. */
static bool is_any_log_from_a_member(const struct logs *logs, const struct writers *all)
{
    for (size_t i = 0; i < logs->source_count; i++)
        if (all[i].first || all[i].has_election)
            return true;
    return false;
}

/* Assigns a member to each log that does not say who wrote it. Uses the member of a related log,
 * such as a rotated file, if there is one. Otherwise a log that shows elections gets a made-up
 * member id. A few stray lines that share a file with another log get no made-up id, because a
 * known member may have written them. */
static void assign_unidentified_logs(struct logs *logs, const struct writers *all)
{
    bool any_named = is_any_log_from_a_member(logs, all);
    for (int pass = 0; pass < 2; pass++)
        for (size_t i = 0; i < logs->source_count; i++) {
            struct log_source *source = &logs->sources[i];
            if (all[i].first || source->is_mixed || all[i].has_election != (pass == 0))
                continue;
            source->node = member_of_related_logs(logs, all, i);
            bool is_own =
                all[i].has_election || (no_related_log_has_member(logs, all, i) &&
                                        (!any_named || *source->label || logs->file_count > 1));
            if (!source->node && is_own)
                source->node = all[i].place + (no_related_log_has_member(logs, all, i) ? 0 : i);
            source->is_nameless = source->node && !logs_member(logs, source->node);
        }
}

static bool has_log(const struct logs *logs, uint64_t node)
{
    for (size_t i = 0; i < logs->source_count; i++)
        if (logs->sources[i].node == node)
            return true;
    return false;
}

/* Returns true for the kinds of line whose `peer` is never the member that logged the line. */
static bool is_about_another_member(const struct fact *fact)
{
    return fact->kind == FACT_DISCONNECTED || fact->kind == FACT_CONNECTED ||
           fact->kind == FACT_FOLLOWS || fact->kind == FACT_HIGHER_TERM ||
           fact->kind == FACT_REJECTED || fact->kind == FACT_IGNORED ||
           fact->kind == FACT_HEARTBEAT_LATE || fact->kind == FACT_LEADER_LOST;
}

/* Returns true if the log with the made-up member id `writer` could belong to member `id`. That
 * requires that `id` has no log yet, and that this log never mentions `id` as a peer. `peers` holds
 * (made-up id, peer) pairs. */
static bool could_be_member(const struct logs *logs, const struct map *peers, uint64_t writer,
                            uint64_t id)
{
    return id && !map_find(peers, writer, id) && !has_log(logs, id);
}

/* Finds by elimination which member wrote the log with the made-up id `writer`. Returns the only
 * voter that has no log and that this log never mentions as a peer, or 0. */
static uint64_t only_remaining_voter(const struct logs *logs, const struct map *peers,
                                     uint64_t writer)
{
    uint64_t left = 0;
    bool has_peers = false;
    for (size_t i = 0; i < logs->member_count; i++) {
        const struct member *one = &logs->members[i];
        has_peers |= one->is_voter && map_find(peers, writer, one->id);
        if (!one->is_voter || !could_be_member(logs, peers, writer, one->id))
            continue;
        if (left)
            return 0;
        left = one->id;
    }
    return has_peers ? left : 0;
}

/* Returns the member that wrote the log with the made-up id `writer`, judging by that log's first
 * election win: the winner must be the next leader that the other logs name. Returns 0 if the
 * winner stepped down, or another member won, before the other logs named a leader. */
static uint64_t leader_named_by_others(const struct logs *logs, uint64_t writer)
{
    const struct fact *end = logs->facts + logs->count, *won = NULL, *named = NULL;
    for (const struct fact *fact = logs->facts; fact < end; fact++)
        if (fact->kind == FACT_LEADER && logs->sources[fact->source].node == writer &&
            (!won || fact->at_ns < won->at_ns))
            won = fact;
    uint64_t until_ns = UINT64_MAX;
    for (const struct fact *fact = logs->facts; won && fact < end; fact++) {
        bool is_own = logs->sources[fact->source].node == writer;
        if (fact->at_ns <= won->at_ns)
            continue;
        if (fact->kind == FACT_LEADER ||
            (is_own && (fact->kind == FACT_FOLLOWS || fact->kind == FACT_LEADER_LOST)))
            until_ns = min_u64(until_ns, fact->at_ns);
        /* Ignore a "lost leader" line within a second of the win: it names the previous leader. */
        bool names = fact->kind == FACT_FOLLOWS ||
                     (fact->kind == FACT_LEADER_LOST && fact->at_ns > won->at_ns + NS_PER_S);
        if (names && !is_own && (!named || fact->at_ns < named->at_ns))
            named = fact;
    }
    return !named || named->at_ns >= until_ns ? 0
           : named->kind == FACT_FOLLOWS      ? named->peer
                                              : named->old;
}

/* Returns the member that wrote the log with the made-up id `writer`, or 0. Uses the first gossip
 * join line after a start, which contains the process's own address. */
static uint64_t member_of_first_join(const struct logs *logs, uint64_t writer)
{
    const struct fact *joined = NULL;
    bool has_started = false;
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count && !joined; fact++)
        if (logs->sources[fact->source].node == writer) {
            has_started |= fact->kind == FACT_START;
            joined = has_started && fact->kind == FACT_JOINED && fact->host_at ? fact : NULL;
        }
    if (!joined || joined->host_at >= strlen(joined->text))
        return 0;
    const char *host = joined->text + joined->host_at;
    size_t size = strcspn(host, " \"");
    for (size_t i = 0; i < logs->member_count; i++)
        if (strlen(logs->members[i].address) == size &&
            strncmp(logs->members[i].address, host, size) == 0)
            return logs->members[i].id;
    return 0;
}

/* Replaces the ids that assign_unidentified_logs made up for logs of unknown members by real ids,
 * where other lines reveal them. This is needed for hashicorp/raft's JSON logs, whose Raft lines
 * never give the server's own address. */
static void replace_made_up_ids(struct logs *logs)
{
    enum { SOURCES_MAX = 100 };
    struct map peers = {0};
    if (logs->source_count > SOURCES_MAX)
        return;
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (logs->sources[fact->source].is_nameless && is_about_another_member(fact))
            map_put(&peers, logs->sources[fact->source].node, fact->peer ? fact->peer : fact->old,
                    0);
    for (bool found = true; found;) {
        found = false;
        for (size_t i = 0; i < logs->source_count; i++) {
            if (!logs->sources[i].is_nameless)
                continue;
            uint64_t writer = logs->sources[i].node,
                     id = only_remaining_voter(logs, &peers, writer);
            id = id ? id : member_of_first_join(logs, writer);
            if (!could_be_member(logs, &peers, writer, id))
                id = leader_named_by_others(logs, writer);
            if (!could_be_member(logs, &peers, writer, id))
                continue;
            found = true;
            for (struct log_source *same = logs->sources; same < logs->sources + logs->source_count;
                 same++)
                if (same->node == writer) {
                    same->node = id;
                    same->is_nameless = false;
                }
        }
    }
    map_close(&peers);
}

/* ---- lines that name no member ---- */

/* Assigns a member to each line that does not say who wrote it, or drops the line. In concatenated
 * logs, a line belongs to the member that wrote the lines before and after it. Where one member's
 * log ends and another's begins, lines are dropped until a process start is logged. */
static void assign_lines_to_members(struct logs *logs, const struct writers *all)
{
    uint64_t *latest = allocate(logs->source_count + 1, sizeof *latest);
    uint64_t *next = allocate(logs->count + 1, sizeof *next);
    for (size_t i = logs->count; i-- > 0;) {
        const struct fact *fact = &logs->facts[i];
        next[i] = latest[fact->source] = fact->node ? fact->node : latest[fact->source];
    }
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        const struct log_source *source = &logs->sources[fact->source];
        uint64_t *before = &latest[fact->source];
        if (fact->node || ((fact->kind == FACT_NAME || fact->kind == FACT_BOOT) && next[i]))
            *before = next[i];
        if (!fact->node && !source->is_mixed)
            fact->node = !all[fact->source].several       ? source->node
                         : !next[i] || next[i] == *before ? *before
                                                          : 0;
        if (!fact->node) {
            logs->unowned_count++;
            parsed_line_drop_as(logs, fact, FATE_NO_MEMBER);
        }
    }
    free(latest);
    free(next);
    logs_remove_dropped_lines(logs);
}

/* Drops duplicate lines. A log may be given twice: as a file and in an archive, or as two excerpts
 * that overlap. Extends the time span of the log whose copy is kept to cover both logs. */
static void drop_duplicate_lines(struct logs *logs)
{
    struct map seen = {0};
    bool *overlaps = allocate(logs->source_count + 1, sizeof *overlaps);
    for (size_t i = 0; i < logs->source_count; i++)
        for (size_t j = 0; j < logs->source_count && logs->sources[i].node && !overlaps[i]; j++)
            overlaps[i] = i != j && logs->sources[i].node == logs->sources[j].node &&
                          logs->sources[i].first_ns <= logs->sources[j].last_ns &&
                          logs->sources[j].first_ns <= logs->sources[i].last_ns;
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (!overlaps[fact->source])
            continue;
        uint64_t first = *map_put(&seen, name_hash(fact->text) ^ fact->node,
                                  fact->at_ns ^ (uint64_t)fact->kind << 56, fact->source);
        struct log_source *kept = &logs->sources[first], *copy = &logs->sources[fact->source];
        if (kept == copy)
            continue;
        kept->first_ns = min_u64(kept->first_ns, copy->first_ns);
        kept->last_ns = max_u64(kept->last_ns, copy->last_ns);
        parsed_line_drop_as(logs, fact, FATE_COPY);
    }
    map_close(&seen);
    free(overlaps);
    logs_remove_dropped_lines(logs);
}

/* ---- one source for each member and file ---- */

struct placed {
    uint64_t at_ns; /* the line's time, raised to at least the previous line's time */
    const struct fact *fact;
};

static int by_source_and_time(const void *a, const void *b)
{
    const struct placed *one = a, *other = b;
    if (one->fact->source != other->fact->source)
        return one->fact->source < other->fact->source ? -1 : 1;
    return compare_numbers(&one->at_ns, &other->at_ns);
}

static int by_member_and_start_time(const void *a, const void *b)
{
    const struct log_source *one = *(const struct log_source *const *)a;
    const struct log_source *other = *(const struct log_source *const *)b;
    int order = compare_numbers(&one->node, &other->node);
    return order ? order : compare_numbers(&one->first_ns, &other->first_ns);
}

/* Rebuilds logs->sources with one source per member and file, and sets each source's time span.
 * Where several members' lines share a file, a member's span covers only the lines that it is
 * known to have written. */
static void regroup_by_member_and_file(struct logs *logs, const struct writers *all,
                                       struct placed *placed)
{
    struct log_source *old_sources = logs->sources;
    size_t old_count = logs->source_count;
    uint64_t *latest_ns = allocate(old_count + 1, sizeof *latest_ns);
    struct map sources = {0};
    logs->sources = NULL;
    logs->source_count = logs->source_room = 0;
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        const struct writers *writers = &all[fact->source];
        struct log_source own = old_sources[fact->source];
        if (own.is_mixed || (writers->several && fact->node != writers->first))
            own.first_ns = fact->at_ns;
        if (own.is_mixed || (writers->several && fact->node != writers->last))
            own.last_ns = fact->at_ns;
        own.node = fact->node;
        latest_ns[fact->source] = max_u64(latest_ns[fact->source], fact->at_ns);
        placed[i] = (struct placed){latest_ns[fact->source], fact};
        uint64_t *position = map_put(&sources, own.file, own.node, logs->source_count);
        fact->source =
            *position == logs->source_count ? sources_add(logs, &own) : (uint32_t)*position;
        must(logs->sources != NULL);
        struct log_source *source = &logs->sources[fact->source];
        source->first_ns = min_u64(source->first_ns, own.first_ns);
        source->last_ns = max_u64(source->last_ns, own.last_ns);
    }
    map_close(&sources);
    free(latest_ns);
    sources_free(old_sources, old_count);
}

/* Sorts the sources by member and time, so that ties never depend on the order of files. */
static void sort_sources(struct logs *logs)
{
    size_t count = logs->source_count;
    const struct log_source **sorted = allocate(count, sizeof(const struct log_source *));
    struct log_source *sources = allocate(count + 1, sizeof *sources);
    uint32_t *positions = allocate(count, sizeof *positions);
    for (size_t i = 0; i < count; i++)
        sorted[i] = &logs->sources[i];
    stable_sort(sorted, count, sizeof(const struct log_source *), by_member_and_start_time);
    for (size_t i = 0; i < count; i++) {
        sources[i] = *sorted[i];
        positions[sorted[i] - logs->sources] = (uint32_t)i;
    }
    for (size_t i = 0; i < logs->count; i++)
        logs->facts[i].source = positions[logs->facts[i].source];
    free(positions);
    free(sorted);
    free(logs->sources);
    logs->sources = sources;
    logs->source_room = count + 1;
}

/* Sorts logs->facts by source, and then by the times in `placed`, which has one element per
 * line. */
static void sort_parsed_lines(struct logs *logs, struct placed *placed)
{
    stable_sort(placed, logs->count, sizeof *placed, by_source_and_time);
    size_t *from = allocate(logs->count, sizeof *from);
    for (size_t i = 0; i < logs->count; i++)
        from[i] = (size_t)(placed[i].fact - logs->facts);
    logs_reorder_lines(logs, from);
    free(from);
}

uint64_t owner_of(const struct logs *logs, const char *path, const struct line_writer *writer)
{
    if (writer->kafka_node && logs->format->has_brokers)
        return writer->kafka_node;
    uint64_t any = 0, covering = 0;
    size_t any_count = 0, covering_count = 0, stem = log_path_stem_length(path);
    bool has_label = writer->label != name_hash("");
    for (const struct log_source *source = logs->sources;
         source < logs->sources + logs->source_count; source++) {
        if (name_hash(source->label) != writer->label ||
            (!has_label && (log_path_stem_length(source->path) != stem ||
                            strncmp(source->path, path, stem) != 0)))
            continue;
        any_count += source->node != any;
        any = source->node;
        if (writer->at_ns < source->first_ns || writer->at_ns > source->last_ns)
            continue;
        covering_count += source->node != covering;
        covering = source->node;
    }
    return any_count == 1 ? any : covering_count == 1 ? covering : 0;
}

/* Drops the first of two lines that report the same election win. Only the second line names the
 * winner. */
static void drop_repeated_wins(struct logs *logs)
{
    struct fact **wins = allocate(logs->source_count + 1, sizeof(struct fact *));
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        struct fact *win = wins[fact->source];
        if (!is_election(fact))
            continue;
        if (win && fact->kind == FACT_LEADER && fact->at_ns <= win->at_ns + NS_PER_S)
            parsed_line_drop(win);
        wins[fact->source] = fact->kind == FACT_LEADER && !fact->node ? fact : NULL;
    }
    free(wins);
    logs_remove_dropped_lines(logs);
}

void logs_assign_lines_to_members(struct logs *logs)
{
    if (logs->format->omits_writer)
        drop_repeated_wins(logs);
    struct writers *all = find_writers(logs);
    assign_unidentified_logs(logs, all);
    replace_made_up_ids(logs);
    assign_lines_to_members(logs, all);
    drop_duplicate_lines(logs);
    struct placed *placed = allocate(logs->count + 1, sizeof *placed);
    regroup_by_member_and_file(logs, all, placed);
    sort_sources(logs);
    sort_parsed_lines(logs, placed);
    free(placed);
    free(all);
}
