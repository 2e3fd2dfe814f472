/* Writes each voter's replies to vote requests into its line of the text timeline, over the dots
 * that mark it as a follower. */
#include <string.h>

#include "sim/scenario/epochs.h"
#include "sim/show/terminal/picture.h"

/* A node's replies to the vote requests of one term. */
struct ballot {
    uint32_t chosen; /* the candidate that got the vote, or 0 */
    struct raft_set refused;
    uint8_t why;
    bool mixed_reasons; /* the refusals had different reasons */
};

/* Records a granted vote, or a refusal and its reason, in a node's replies for one term. */
static void add_reply_to_ballot(struct ballot *ballot, const struct vote_answer *answer)
{
    if (!answer->refused) {
        ballot->chosen = answer->candidate;
        return;
    }
    ballot->mixed_reasons |= raft_set_count(&ballot->refused) > 0 && ballot->why != answer->why;
    ballot->why = answer->why;
    raft_set_add(&ballot->refused, answer->candidate);
}

/* Returns the most detailed description of the ballot that fits `room`, or "" if none fits. */
static const char *describe_ballot(const struct page *page, const struct ballot *ballot,
                                   size_t room)
{
    enum { NAMES = 12 };
    struct short_text chosen = page_node(page, ballot->chosen);
    bool refuses = raft_set_count(&ballot->refused) > 0;
    const char *vote = IF(ballot->chosen, "votes for %s", chosen.text);
    const char *both =
        JOIN(", ", vote, IF(refuses, "refuses %s", page_set(page, &ballot->refused, NAMES)));
    const char *with_reason =
        IF(refuses && !ballot->mixed_reasons, "%s: %s", both,
           translate_raft_terms(page->scenario, raft_note_name(ballot->why)).text);
    struct strs choices =
        STRS(with_reason, both, vote, IF(ballot->chosen, "votes %s", chosen.text));
    for (size_t i = 0; i < choices.count; i++)
        if (text_width(choices.items[i]) <= room)
            return choices.items[i];
    return "";
}

static bool is_visible_reply_of_node(const struct scope *scope, const struct vote_answer *answer,
                                     uint32_t node)
{
    return answer->voter == node && answer->at_ns >= scope->from_ns &&
           answer->at_ns < scope_ns(scope, scope->columns);
}

static uint32_t column_of_reply(const struct scope *scope, const struct vote_answer *answer)
{
    return (uint32_t)((answer->at_ns - scope->from_ns) / scope->step_ns);
}

/* Returns how many columns a label may overwrite, from `column` up to `end`. A label may cover only
 * consecutive follower dots, and must leave the last dot visible. */
static size_t room_for_label(const struct page *page, const struct scope *scope, uint32_t node,
                             uint32_t column, uint32_t end)
{
    uint32_t at = column;
    while (at < end && picture_look(page, scope, node, at) == LOOK_FOLLOWER)
        at++;
    return at > column ? at - column - 1 : 0;
}

bool picture_next_vote_label(const struct page *page, const struct scope *scope, uint32_t node,
                             struct lane_words *words)
{
    const struct vote_answer *answers;
    size_t count = strip_answers(page->report->strip, &answers), *next = &words->next;
    const char *before = words->text ? words->text : "";
    while (*next < count) {
        const struct vote_answer *first = &answers[*next];
        struct ballot ballot = {0};
        uint32_t end = scope->columns;
        if (!is_visible_reply_of_node(scope, first, node)) {
            ++*next;
            continue;
        }
        for (; *next < count; ++*next) {
            if (!is_visible_reply_of_node(scope, &answers[*next], node))
                continue;
            if (answers[*next].term != first->term) {
                end = column_of_reply(scope, &answers[*next]);
                break;
            }
            add_reply_to_ballot(&ballot, &answers[*next]);
        }
        words->column = column_of_reply(scope, first);
        words->text =
            describe_ballot(page, &ballot, room_for_label(page, scope, node, words->column, end));
        /* Omit a refusal that repeats in every term. */
        if (*words->text && (ballot.chosen || strcmp(before, words->text) != 0))
            return true;
    }
    return false;
}
