/* Infers the terms of lines that have none. hashicorp/raft logs a term only when a member
 * campaigns. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/map.h"
#include "sim/base/quantity.h"
#include "sim/logs/collect.h"
#include "sim/logs/members.h"

/* What one member's log has shown so far. */
struct known {
    uint64_t term;
    uint64_t leader; /* that term's leader, or 0 if unknown */
    enum fact_kind kind;
};

static struct known *allocate_state_per_log(const struct logs *logs)
{
    return allocate(logs->source_count + 1, sizeof(struct known));
}

/* Returns true if the logs show that pre-vote is on. A member that campaigns twice for the same
 * term must be using pre-vote. A line about a pre-vote, or a logged setting, counts too. */
static bool shows_prevotes(const struct logs *logs)
{
    struct known *known = allocate_state_per_log(logs);
    bool shown = logs->prevote;
    for (size_t i = 0; i < logs->count && !shown; i++) {
        const struct fact *fact = &logs->facts[i];
        shown = fact->prevote;
        if (fact->kind == FACT_CAMPAIGN || fact->kind == FACT_CANDIDATE)
            shown |= fact->term && fact->term == known[fact->source].term;
        if (fact->kind == FACT_CAMPAIGN || fact->kind == FACT_START)
            known[fact->source].term = fact->term;
    }
    free(known);
    return shown;
}

/* Turns each FACT_CAMPAIGN line into a pre-vote or a real candidacy. With pre-vote on, a campaign
 * counts as a pre-vote. The exception is a campaign that is directly followed by a win, because the
 * target of a leadership transfer skips the pre-vote. */
static void classify_campaign_lines(struct logs *logs)
{
    struct known *next = allocate_state_per_log(logs);
    logs->prevote = shows_prevotes(logs);
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        if (fact->kind == FACT_CAMPAIGN) {
            fact->prevote = logs->prevote && fact->term && next[fact->source].kind != FACT_LEADER;
            fact->kind = fact->prevote ? FACT_PRECANDIDATE : FACT_CANDIDATE;
            fact->term -= fact->prevote;
        }
        if (is_election(fact))
            next[fact->source].kind = fact->kind;
    }
    free(next);
}

/* Fills in the term of each "lost leader" line. A member campaigns right after such a line, so the
 * line gets the term from before that campaign. If `all` is set, every other line without a term
 * also gets its term from the later lines of its log. */
static void infer_terms_from_later_lines(struct logs *logs, bool all)
{
    struct known *next = allocate_state_per_log(logs);
    for (size_t i = logs->count; i-- > 0;) {
        struct fact *fact = &logs->facts[i];
        if (fact->term && (fact->kind == FACT_CANDIDATE || fact->kind == FACT_PRECANDIDATE))
            next[fact->source].term = fact->term - !fact->prevote;
        else if (!fact->term && (all || fact->kind == FACT_LEADER_LOST))
            fact->term = next[fact->source].term;
        else if (all && (fact->kind == FACT_FOLLOWER || fact->kind == FACT_FOLLOWS))
            next[fact->source].term = min_u64(next[fact->source].term, fact->term);
    }
    free(next);
}

/* Finds the first line in which a follower reports losing the leader that `won` elected. Returns
 * that line's term, or 0 if there is no such line. */
static uint64_t term_when_leader_was_lost(const struct logs *logs, const struct fact *won)
{
    const struct fact *first = NULL;
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++)
        if (fact->kind == FACT_LEADER_LOST && fact->old == won->node && fact->at_ns > won->at_ns &&
            (!first || fact->at_ns < first->at_ns))
            first = fact;
    return first ? first->term : 0;
}

/* Takes the term of an election win from the followers' logs, if the winner's own log begins
 * after its campaign. Only the campaign line would have shown the term. */
static void infer_terms_from_followers(struct logs *logs)
{
    bool *begun = allocate(logs->source_count + 1, sizeof *begun);
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->kind == FACT_LEADER && !fact->term && !begun[fact->source])
            fact->term = term_when_leader_was_lost(logs, fact);
        begun[fact->source] |= is_election(fact);
    }
    free(begun);
}

/* Gives each line without a term the latest term of its log. Adds 1 if the line shows a new
 * election after a known leader, or a leader that learns of a newer term. For "follows" and "higher
 * term" lines, the inferred term is marked as a lower bound. */
static void infer_terms_from_earlier_lines(struct logs *logs)
{
    struct known *all = allocate_state_per_log(logs);
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        struct known *known = &all[fact->source];
        uint64_t leader = fact->kind == FACT_LEADER        ? fact->node
                          : fact->kind == FACT_FOLLOWS     ? fact->peer
                          : fact->kind == FACT_LEADER_LOST ? fact->old
                                                           : 0;
        if (!fact->term) {
            /* A leader logs "newer term" once per peer, so raise the term only the first time. */
            bool newer = fact->kind == FACT_HIGHER_TERM && known->leader == fact->node;
            bool another =
                known->leader && (fact->kind == FACT_LEADER ||
                                  (fact->kind == FACT_FOLLOWS && known->leader != leader));
            fact->term = known->term + (newer || another);
            fact->term_at_least = fact->kind == FACT_HIGHER_TERM || fact->kind == FACT_FOLLOWS;
            fact->by_reply = fact->kind == FACT_HIGHER_TERM;
            fact->old_term = known->term;
        }
        if (leader || fact->term != known->term)
            known->leader = leader;
        known->term = fact->term;
    }
    free(all);
}

struct win {
    uint64_t node, term, at_ns;
};

static int by_winner_term_and_time(const void *a, const void *b)
{
    const struct win *one = a, *other = b;
    if (one->node != other->node)
        return one->node < other->node ? -1 : 1;
    if (one->term != other->term)
        return one->term < other->term ? -1 : 1;
    return compare_numbers(&one->at_ns, &other->at_ns);
}

/* Returns the node's first win of that term or a later one, or NULL. */
static const struct win *first_win_from_term(const struct win *wins, size_t count, uint64_t node,
                                             uint64_t term)
{
    const struct win least = {node, term, 0};
    size_t low = 0;
    for (size_t high = count; low < high;) {
        size_t middle = low + (high - low) / 2;
        if (by_winner_term_and_time(&wins[middle], &least) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low < count && wins[low].node == node ? &wins[low] : NULL;
}

/* Corrects a follower's estimated term to the term that its leader won, according to the leader's
 * own log. The follower may have missed some terms. */
static void infer_terms_from_leaders(struct logs *logs)
{
    struct win *wins = allocate(logs->count, sizeof *wins);
    size_t count = 0;
    for (size_t i = 0; i < logs->count; i++) {
        const struct fact *fact = &logs->facts[i];
        if (fact->kind == FACT_LEADER)
            wins[count++] = (struct win){fact->node, fact->term, fact->at_ns};
    }
    stable_sort(wins, count, sizeof *wins, by_winner_term_and_time);
    for (size_t i = 0; i < logs->count; i++) {
        struct fact *fact = &logs->facts[i];
        if (fact->kind != FACT_FOLLOWS || !fact->term_at_least)
            continue;
        const struct win *won = first_win_from_term(wins, count, fact->peer, fact->term);
        /* Adopt the term of the win if it equals the estimate, or if the win came at most a second
         * after this line. A later win of a higher term may be a different election. With pre-vote,
         * the member may be returning to a leader whose earlier win is not in the logs. */
        if (won && (won->term == fact->term || won->at_ns <= fact->at_ns + NS_PER_S)) {
            fact->term = won->term;
            fact->term_at_least = false;
        }
    }
    free(wins);
}

/* Returns the member at the address in a gossip line "EventMemberJoin: NAME ADDRESS", or 0. Sets
 * `name` to the hash of NAME. */
static uint64_t member_in_join_line(const struct logs *logs, const struct fact *fact,
                                    uint64_t *name)
{
    const char *before = strstr(fact->text, "Join: ");
    char word[NAME_SIZE];
    if (!before || fact->host_at >= strlen(fact->text))
        return 0;
    before += strlen("Join: ");
    snprintf(word, sizeof word, "%.*s", (int)strcspn(before, " "), before);
    *name = name_hash(word);
    const char *host = fact->text + fact->host_at;
    snprintf(word, sizeof word, "%.*s", (int)strcspn(host, " \""), host);
    for (size_t i = 0; i < logs->member_count; i++)
        if (strcmp(logs->members[i].address, word) == 0)
            return logs->members[i].id;
    return 0;
}

/* Returns the member whose pod or host name has the hash `name`. Returns `name` itself if no member
 * matches, or several do. */
static uint64_t member_with_label(const struct logs *logs, uint64_t name)
{
    uint64_t id = 0;
    for (size_t i = 0; i < logs->source_count; i++) {
        const struct log_source *source = &logs->sources[i];
        if (name_hash(source->label) != name)
            continue;
        if (id && id != source->node)
            return name;
        id = source->node;
    }
    return id ? id : name;
}

/* Turns each "New leader elected" gossip line into a FACT_FOLLOWS, or drops it if a Raft line
 * reports the same election. Gossip gives the leader's name, which must be mapped to the address
 * that Raft's lines use. */
static void resolve_announcements(struct logs *logs)
{
    const uint64_t near_ns = 5 * NS_PER_S;
    struct map elections = {0}, names = {0}, heard = {0};
    bool any = false;
    for (const struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        uint64_t name = 0,
                 id = fact->kind == FACT_JOINED ? member_in_join_line(logs, fact, &name) : 0;
        if (id)
            map_put(&names, name, 0, id);
        if (fact->kind == FACT_LEADER || fact->kind == FACT_FOLLOWS)
            map_put(&elections, fact->at_ns / near_ns, 0, fact->at_ns);
    }
    for (struct fact *fact = logs->facts; fact < logs->facts + logs->count; fact++) {
        if (fact->kind != FACT_ANNOUNCED)
            continue;
        const uint64_t *id = map_find(&names, fact->peer, 0), slot = fact->at_ns / near_ns;
        any = true;
        fact->kind = FACT_FOLLOWS;
        fact->by_leader = true;
        fact->peer = id ? *id : member_with_label(logs, fact->peer);
        /* Look for a Raft line about the same election, close in time. If this log last
         * announced a different leader, only Raft lines after that announcement count. */
        const uint64_t *last_ns = map_find(&heard, fact->source, 0);
        uint64_t since_ns =
            last_ns && *map_find(&heard, fact->source, 1) != fact->peer ? *last_ns + 1 : 0;
        const uint64_t slots[] = {slot - 1, slot, (fact->at_ns + NS_PER_S) / near_ns};
        bool is_duplicate = false;
        for (size_t i = 0; i < countof(slots); i++) {
            const uint64_t *at_ns = map_find(&elections, slots[i], 0);
            is_duplicate |= at_ns && *at_ns >= since_ns;
        }
        *map_put(&heard, fact->source, 0, 0) = fact->at_ns;
        *map_put(&heard, fact->source, 1, 0) = fact->peer;
        if (is_duplicate)
            parsed_line_drop(fact);
    }
    map_close(&elections);
    map_close(&names);
    map_close(&heard);
    logs_remove_dropped_lines(logs);
    if (any)
        members_remove_unused(logs);
}

void logs_find_terms(struct logs *logs)
{
    resolve_announcements(logs);
    for (size_t i = 0; i < logs->count; i++)
        logs->facts[i].term_inferred = !logs->facts[i].term;
    classify_campaign_lines(logs);
    infer_terms_from_later_lines(logs, false);
    infer_terms_from_followers(logs);
    infer_terms_from_earlier_lines(logs);
    infer_terms_from_later_lines(logs, true);
    infer_terms_from_leaders(logs);
}
