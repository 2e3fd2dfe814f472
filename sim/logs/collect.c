#include "sim/logs/collect.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/escape.h"
#include "sim/base/map.h"
#include "sim/logs/alias.h"
#include "sim/logs/members.h"

enum {
    TEXT_SIZE = 320,    /* bytes kept of each line */
    FACTS_MAX = 200000, /* parsed lines kept in memory */
    LISTS_MAX = 1000,   /* different lists of voters */
};

struct voter_list {
    uint64_t count, ids[VOTERS_MAX];
};

void parsed_line_drop(struct fact *fact)
{
    free(fact->text);
    fact->text = NULL;
}

void parsed_line_drop_as(struct logs *logs, struct fact *fact, enum line_fate fate)
{
    /* One input line can yield several adjacent parsed lines, but is counted once. They are
     * recognised by `low_ns`, which holds a serial number of the input line until logs_order
     * runs. */
    logs->line_counts[fate] += logs->last_dropped_line != fact->low_ns;
    logs->last_dropped_line = fact->low_ns;
    parsed_line_drop(fact);
}

void logs_remove_dropped_lines(struct logs *logs)
{
    size_t kept = 0;
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].text)
            logs->facts[kept++] = logs->facts[i];
    logs->count = kept;
}

void logs_reorder_lines(struct logs *logs, size_t *from)
{
    for (size_t first = 0; first < logs->count; first++) {
        const struct fact lifted = logs->facts[first];
        size_t hole = first;
        while (from[hole] != first) {
            size_t next = from[hole];
            logs->facts[hole] = logs->facts[next];
            from[hole] = hole;
            hole = next;
        }
        logs->facts[hole] = lifted;
        from[hole] = hole;
    }
}

/* ---- memory ---- */

/* Returns true for a line about a campaign, a new leader, following a leader or a lost quorum. */
static bool is_leadership_event(const struct fact *fact)
{
    return is_election(fact) || fact->kind == FACT_FOLLOWS || fact->kind == FACT_QUORUM_LOST;
}

/* Saves memory by dropping repetitive lines such as connection errors, except those near an
 * election or near the end of their log. */
static void drop_repetitive_lines(struct logs *logs)
{
    enum { NEAR_S = 60 };
    const uint64_t near_ns = NEAR_S * NS_PER_S;
    uint64_t *latest_ns = allocate(logs->source_count, sizeof *latest_ns);
    struct map minutes = {0};
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        latest_ns[fact->source] = max_u64(latest_ns[fact->source], fact->at_ns);
        if (is_leadership_event(fact))
            map_put(&minutes, fact->at_ns / near_ns, 0, 0);
    }
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        uint64_t minute = fact->at_ns / near_ns;
        if (is_repetitive_line(fact) && fact->at_ns + near_ns < latest_ns[fact->source] &&
            !map_find(&minutes, minute - 1, 0) && !map_find(&minutes, minute, 0) &&
            !map_find(&minutes, minute + 1, 0))
            parsed_line_drop_as(logs, fact, FATE_TOO_MANY);
    }
    map_close(&minutes);
    free(latest_ns);
    logs_remove_dropped_lines(logs);
}

static bool identifies_members(const struct fact *fact)
{
    return fact->kind == FACT_NAME || fact->kind == FACT_SELF || fact->kind == FACT_VOTERS ||
           fact->kind == FACT_VOTER;
}

/* Saves memory by dropping the older half of the parsed lines, by timestamp. Spares a limited
 * number of lines that identify members. */
static void drop_earlier_half(struct logs *logs)
{
    size_t spared = FACTS_MAX / 100, quota = logs->count / 2;
    uint64_t *times = allocate(logs->count, sizeof *times);
    for (size_t i = 0; i < logs->count; i++)
        times[i] = logs->facts[i].at_ns;
    stable_sort(times, logs->count, sizeof *times, compare_numbers);
    logs->forgotten_ns = max_u64(logs->forgotten_ns, times[quota]);
    for (size_t i = 0; times[i] < logs->forgotten_ns && quota; i++)
        quota--;
    free(times);
    /* Drop the lines before the cutoff time. Of those exactly at the cutoff, which may be many,
     * drop only `quota`. */
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->at_ns > logs->forgotten_ns || (fact->at_ns == logs->forgotten_ns && !quota))
            continue;
        quota -= fact->at_ns == logs->forgotten_ns;
        if (identifies_members(fact) && spared)
            spared--;
        else
            parsed_line_drop_as(logs, fact, FATE_TOO_MANY);
    }
    logs_remove_dropped_lines(logs);
}

/* Grows the array of parsed lines. At FACTS_MAX lines, first drops repetitive lines, and the older
 * half too if that frees too little. */
static void make_room_for_parsed_line(struct logs *logs)
{
    if (logs->count == FACTS_MAX) {
        drop_repetitive_lines(logs);
        if (logs->count >= (size_t)FACTS_MAX / 4 * 3)
            drop_earlier_half(logs);
    }
    logs->facts = make_room(logs->facts, &logs->room, logs->count + 1, sizeof *logs->facts);
}

/* Limits repetitive lines to one per kind, peer and second. Returns false if `fact` repeats a
 * stored line and should be discarded. If `fact` is the better of the two, removes the stored line
 * and returns true. For slow syncs and late heartbeats, the longer delay is better. Otherwise the
 * earlier line is better; in a newest-first file, that is the line read later. */
static bool keep_unless_repeat(struct logs *logs, const struct fact *fact, bool newest_first)
{
    enum { NEAR = 64 };
    for (size_t i = logs->count, least = i > NEAR ? i - NEAR : 0; i-- > least;) {
        struct fact *before = &logs->facts[i];
        if (before->source != fact->source ||
            (fact->node && before->node && before->node != fact->node))
            continue;
        if (before->at_ns / NS_PER_S != fact->at_ns / NS_PER_S || !is_repetitive_line(before))
            break;
        if (before->kind != fact->kind || before->peer != fact->peer ||
            before->reason != fact->reason || before->count != fact->count)
            continue;
        bool by_length = fact->took_ns != before->took_ns && fact->kind != FACT_UNANSWERED;
        if (by_length ? fact->took_ns < before->took_ns : !newest_first)
            return false;
        free(before->text);
        memmove(before, before + 1, (--logs->count - i) * sizeof *before);
        break;
    }
    return true;
}

/* ---- one match ---- */

bool collect_setting(struct logs *logs, const struct match *match)
{
    const struct fact *fact = &match->fact;
    switch ((int)fact->kind) {
    case FACT_VERSION:
        if (*match->word)
            escape_into(logs->version, NAME_SIZE, match->word);
        return true;
    case FACT_HEARTBEAT:
        logs->heartbeat_ns = fact->took_ns;
        return true;
    case FACT_ELECTION:
        logs->election_ns = fact->took_ns;
        return true;
    case FACT_PREVOTE:
        logs->prevote |= strcmp(match->word, "true") == 0;
        logs->prevote_known = true;
        return true;
    default:
        return false;
    }
}

/* Keeps the shortest estimate of the election timeout. Estimates come from a leader's warnings, and
 * a busy leader warns late. */
static void keep_shortest_timeout(struct logs *logs, uint64_t election_ns)
{
    if (election_ns && (!logs->election_ns || election_ns < logs->election_ns))
        logs->election_ns = election_ns;
}

/* Returns 1 + the index of the match's voter list in logs->lists, adding the list if it is new.
 * Returns 0 if there are too many lists. The caller stores the result in fact->point_ns, which is
 * unused until the lines are ordered. */
static size_t intern_voter_list(struct logs *logs, const struct match *match)
{
    struct voter_list list = {.count = min_u64(match->fact.count, VOTERS_MAX)};
    memcpy(list.ids, match->voters, list.count * sizeof *list.ids);
    for (size_t i = logs->list_count; i-- > 0;)
        if (memcmp(&logs->lists[i], &list, sizeof list) == 0)
            return i + 1;
    if (logs->list_count == LISTS_MAX)
        return 0;
    logs->lists = make_room(logs->lists, &logs->list_room, logs->list_count + 1, sizeof list);
    logs->lists[logs->list_count++] = list;
    return logs->list_count;
}

void collect_parsed_line(struct logs *logs, struct match *match, bool newest_first)
{
    const struct log_format *format = logs->format;
    struct fact *fact = &match->fact;
    if (fact->kind == FACT_FOLLOWS && !fact->peer)
        fact->kind = FACT_FOLLOWER;
    if (fact->kind == FACT_SELF && !fact->node)
        fact->node = fact->peer;
    members_add_address(logs, fact->node, match->node);
    members_add_address(logs, fact->peer, match->peer);
    members_add_address(logs, fact->old, match->old);
    if (fact->kind == FACT_ADDED || fact->kind == FACT_ADDRESS)
        members_add_address(logs, fact->peer, match->word);
    if (fact->kind == FACT_VOTERS)
        fact->point_ns = intern_voter_list(logs, match);
    if (fact->kind == FACT_UNANSWERED && format->election_by_silence)
        keep_shortest_timeout(logs, format->election_by_silence(fact->took_ns));
    logs->prevote |= fact->kind == FACT_PRECANDIDATE;
    if (fact->at_ns < logs->forgotten_ns && !identifies_members(fact)) {
        parsed_line_drop_as(logs, fact, FATE_TOO_MANY);
        return;
    }
    if ((fact->kind == FACT_LEADER_LOST && !fact->old) ||
        (is_repetitive_line(fact) && !keep_unless_repeat(logs, fact, newest_first))) {
        free(fact->text);
        return;
    }
    bool packed = format->pack && format->pack(fact);
    if (!packed && (fact->kind == FACT_NAME || strlen(fact->text) > TEXT_SIZE)) {
        char *whole = fact->text;
        if (fact->kind != FACT_NAME)
            whole[TEXT_SIZE] = '\0';
        fact->text = copy_text(fact->kind == FACT_NAME ? match->word : whole);
        free(whole);
    }
    make_room_for_parsed_line(logs);
    logs->facts[logs->count++] = *fact;
}

/* ---- the end ---- */

/* Keeps only the Raft group with the most election lines; a tie goes to the group with more lines.
 * Servers such as TiKV mix the lines of thousands of groups. */
static void keep_busiest_raft_group(struct logs *logs)
{
    struct map weights = {0};
    uint64_t most = 0;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        if (!fact->group)
            continue;
        uint64_t *weight = map_put(&weights, fact->group, 0, 0);
        logs->group_count += *weight == 0;
        *weight += is_election(fact) ? FACTS_MAX : 1;
        if (*weight > most) {
            most = *weight;
            logs->group = fact->group;
        }
    }
    map_close(&weights);
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].group && logs->facts[i].group != logs->group)
            parsed_line_drop_as(logs, &logs->facts[i], FATE_OTHER_GROUP);
    logs_remove_dropped_lines(logs);
}

/* Keeps a Vault node's first start from looking like a restart. A start with committed Raft entries
 * counts as a restart, but a new Vault node already has one, so this sets the start line's `count`
 * to 0. Also drops the lines of the temporary one-node Raft that `vault operator init` runs before
 * the first start. */
static void mark_first_starts(struct logs *logs)
{
    struct later {
        struct fact *start;
        bool initialized;
    } *all = allocate(logs->source_count + 1, sizeof *all);
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        struct later *later = &all[fact->source];
        if (later->initialized) {
            parsed_line_drop_as(logs, fact, FATE_OTHER_GROUP);
            continue;
        }
        later->initialized = fact->kind == FACT_INITIALIZED;
        if (later->start && (later->initialized || fact->kind == FACT_JOINS))
            later->start->count = 0;
        later->start = fact->kind == FACT_START ? fact : NULL;
    }
    free(all);
    logs_remove_dropped_lines(logs);
}

/* Makes `list` the current voters. A restarted process replays its log and adds the members one by
 * one, so the lists that it logs are ignored until one has at least as many voters as are already
 * known. */
static void apply_voter_list(struct logs *logs, const struct voter_list *list, bool *replays)
{
    uint64_t known = 0;
    for (size_t i = 0; i < logs->member_count; i++)
        known += logs->members[i].is_voter;
    if ((*replays && list->count < known) ||
        (list->count == 0 && !logs->format->lists_voters_apart))
        return;
    *replays &= known == 0;
    for (size_t i = 0; i < logs->member_count; i++)
        logs->members[i].is_voter = false;
    for (uint64_t i = 0; i < list->count; i++) {
        struct member *voter = members_find_or_add(logs, list->ids[i]);
        if (voter)
            voter->is_voter = true;
    }
}

static int compare_by_time(const void *a, const void *b)
{
    const struct fact *const *one = a, *const *other = b;
    return compare_numbers(&(*one)->at_ns, &(*other)->at_ns);
}

/* Finds the members that are voters at the end of the logs, by applying the logged lists of voters
 * in time order. */
static void find_voters(struct logs *logs)
{
    const struct fact **timed = allocate(logs->count + 1, sizeof *timed);
    bool *replays = allocate(logs->source_count + 1, sizeof *replays);
    size_t count = 0;
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (fact->kind == FACT_START || fact->kind == FACT_VOTER || fact->point_ns)
            timed[count++] = fact;
    stable_sort(timed, count, sizeof *timed, compare_by_time);
    for (size_t i = 0; i < count; i++) {
        const struct fact *fact = timed[i];
        struct member *voter = fact->kind == FACT_VOTER ? logs_member(logs, fact->peer) : NULL;
        if (voter)
            voter->is_voter = true;
        replays[fact->source] |= fact->kind == FACT_START;
        if (fact->point_ns)
            apply_voter_list(logs, &logs->lists[fact->point_ns - 1], &replays[fact->source]);
    }
    free(timed);
    free(replays);
}

void collect_finish_reading(struct logs *logs)
{
    size_t count = logs->count;
    keep_busiest_raft_group(logs);
    mark_first_starts(logs);
    if (logs->format->ids == IDS_NAMES)
        aliases_merge(logs);
    find_voters(logs);
    if (logs->count < count)
        members_remove_unused(logs);
}
