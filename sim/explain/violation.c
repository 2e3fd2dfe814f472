/* A broken rule: the records that contradict each other, and the messages, writes and crashes that
 * led to them. */
#include <inttypes.h>

#include "sim/explain/cause.h"
#include "sim/explain/sections.h"
#include "sim/observe/judge/holdup.h"
#include "sim/show/ending.h"

enum { CHAIN_DEPTH = 7, CHAIN_MAX = 24 };
#define NOWHERE UINT64_MAX

/* Positions of the ring's records that are told. */
struct chain {
    uint64_t items[CHAIN_MAX];
    uint32_t count;
};

static uint64_t least_kept(const struct watch *watch)
{
    return watch->seen_count > SEEN_MAX ? watch->seen_count - SEEN_MAX : 0;
}

typedef bool record_test(const struct record *record, const struct record *wanted);

/* The last record before `from` that fits; `fits` looks at no other. */
static uint64_t find_back(const struct watch *watch, uint64_t from, record_test *fits,
                          const struct record *wanted)
{
    for (uint64_t i = from; i-- > least_kept(watch);)
        if (fits(&trace_event_at(watch, i)->record, wanted))
            return i;
    return NOWHERE;
}

static bool is_sending(const struct record *record, const struct record *delivered)
{
    return record->kind == RECORD_SENT && record->value == delivered->value &&
           record->node == delivered->peer && record->message == delivered->message;
}

static bool is_writing(const struct record *record, const struct record *durable)
{
    return record->kind == RECORD_WRITE && record->node == durable->node &&
           record->value == durable->value;
}

static bool starts_a_step(const struct record *record)
{
    return record->kind == RECORD_DELIVERED || record->kind == RECORD_DURABLE ||
           record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END ||
           record->kind == RECORD_CAMPAIGN || record->kind == RECORD_PROPOSED;
}

/* The record that led to this one: a message is sent before it is delivered, a write is issued
 * before it is durable, all else follows from what its step began with. */
static uint64_t cause_of(const struct watch *watch, uint64_t at)
{
    const struct seen *seen = trace_event_at(watch, at);
    const struct record *record = &seen->record;
    if (record->kind == RECORD_DELIVERED)
        return find_back(watch, at, is_sending, record);
    if (record->kind == RECORD_DURABLE)
        return find_back(watch, at, is_writing, record);
    for (uint64_t i = at; i-- > least_kept(watch);) {
        const struct seen *before = trace_event_at(watch, i);
        if (before->step != seen->step)
            break;
        if (starts_a_step(&before->record) &&
            (!before->record.node || before->record.node == record->node))
            return i;
    }
    return NOWHERE;
}

static void add(struct chain *chain, uint64_t at)
{
    for (uint32_t i = 0; i < chain->count; i++)
        if (chain->items[i] == at)
            return;
    if (chain->count < CHAIN_MAX)
        chain->items[chain->count++] = at;
}

static void add_causes(const struct watch *watch, uint64_t at, struct chain *chain)
{
    add(chain, at);
    for (int depth = 0; depth < CHAIN_DEPTH; depth++) {
        at = cause_of(watch, at);
        if (at == NOWHERE)
            return;
        add(chain, at);
    }
}

/* Crashes, lost writes and restarts of the judged nodes between the contradicting records. */
static void add_crashes(const struct explain *explain, uint64_t from, uint64_t to,
                        struct chain *chain)
{
    const struct raft_set *nodes = &explain->cluster->stream->judge.nodes;
    for (uint64_t i = from; i < to; i++) {
        const struct record *record = &trace_event_at(explain->watch, i)->record;
        bool tells = record->kind == RECORD_CRASHED || record->kind == RECORD_WRITE_LOST ||
                     record->kind == RECORD_STARTED;
        if (tells && raft_set_has(nodes, record->node))
            add(chain, i);
    }
}

/* ---- in words ---- */

static const char *message_text(const struct explain *explain, const struct record *record)
{
    bool arrives = record->kind == RECORD_DELIVERED;
    const char *node = record->node ? name_of(explain, record->node) : "a client";
    const char *peer = record->peer ? name_of(explain, record->peer) : "a client";
    bool vote = record->message == RAFT_MSG_VOTE_REPLY || record->message == RAFT_MSG_PREVOTE_REPLY;
    struct short_text noun = message_noun(record->message);
    if (record->kind == RECORD_LOST)
        return str("the %s from %s to %s is lost (%s)", noun.text, node, peer,
                   record_detail_name(record));
    return JOIN(" ",
                str(arrives ? "%s receives the %s from %s" : "%s sends its %s to %s", node,
                    noun.text, peer),
                record->term ? translated(explain, "in term %" PRIu64, record->term) : "",
                IF(vote, "(%s)", record->reject ? "refused" : "granted"));
}

const char *trace_event_text(const struct explain *explain, const struct record *record)
{
    const char *node = name_of(explain, record->node);
    switch (record->kind) {
    case RECORD_SENT:
    case RECORD_DELIVERED:
    case RECORD_LOST:
        return message_text(explain, record);
    case RECORD_CAMPAIGN:
        return translated(explain, "%s asks for %s term %" PRIu64 " (%s)", node,
                          record->prevote ? "pre-votes for" : "votes in", record->term,
                          record_detail_name(record));
    case RECORD_ACTION_BEGIN:
    case RECORD_ACTION_END:
        return str("%s %s", fault_phrase_text(explain, &explain->cluster->deeds[record->value]),
                   record->kind == RECORD_ACTION_END ? "ends" : "begins");
    case RECORD_WRITE:
        return str("%s starts disk write #%" PRIu64, node, record->value);
    case RECORD_DURABLE:
        return str("write #%" PRIu64 " is durable on %s", record->value, node);
    case RECORD_WRITE_LOST:
        return str("%s loses write #%" PRIu64 ", which was not durable", node, record->value);
    case RECORD_CRASHED: {
        const struct deed *deed =
            fault_that_ended_process(explain->cluster, record->node, record->at_ns);
        return str("%s %s", node, ending_words(how_fault_ends_process(deed))->present);
    }
    case RECORD_STARTED:
        return translated(explain, "%s starts in term %" PRIu64, node, record->term);
    case RECORD_PROPOSED:
        return str("a client's command reaches %s", node);
    default: {
        struct text sentence = {0};
        record_sentence(explain->page.scenario, record, &sentence);
        return str_take(&sentence);
    }
    }
}

/* A vote, or what a node claims, rests on a write: was it durable when the rule broke? */
static const char *write_text(const struct explain *explain, uint64_t at)
{
    const struct watch *watch = explain->watch;
    const struct seen *seen = trace_event_at(watch, at);
    uint64_t write = 0, i = at;
    if (seen->record.kind != RECORD_VOTED && seen->record.kind != RECORD_LOG)
        return "";
    for (; !write && i < watch->seen_count && trace_event_at(watch, i)->step == seen->step; i++)
        if (trace_event_at(watch, i)->record.kind == RECORD_WRITE &&
            trace_event_at(watch, i)->record.node == seen->record.node)
            write = trace_event_at(watch, i)->record.value;
    if (!write)
        return "";
    for (; i < watch->seen_count; i++)
        if (trace_event_at(watch, i)->record.kind == RECORD_DURABLE &&
            trace_event_at(watch, i)->record.node == seen->record.node &&
            trace_event_at(watch, i)->record.value == write)
            return str("(write #%" PRIu64 ", durable at %s)", write,
                       short_instant(trace_event_at(watch, i)->record.at_ns).text);
    return str("(write #%" PRIu64 ", not yet durable)", write);
}

static bool is_evidence(const struct record *found, size_t count, const struct record *record)
{
    for (size_t i = 0; i < count; i++)
        if (record_same(&found[i], record))
            return true;
    return false;
}

static void tell(const struct explain *explain, const struct chain *chain,
                 const struct record *found, size_t count, struct lines *lines)
{
    for (uint32_t i = 0; i < chain->count; i++) {
        const struct record *record = &trace_event_at(explain->watch, chain->items[i])->record;
        const char *event = trace_event_text(explain, record);
        if (is_evidence(found, count, record))
            event = JOIN(" ", event, write_text(explain, chain->items[i]),
                         record_same(record, &found[count - 1]) ? "<- broken here"
                                                                : "<- conflicting event");
        lines_add(lines, short_instant(record->at_ns).text, event);
    }
}

/* ---- a node that restarted without entries or votes ---- */

static bool stores_entry(const struct record *record, const struct record *wanted)
{
    return record->node == wanted->node && record->index >= wanted->index &&
           ((record->kind == RECORD_SENT && raft_message_acknowledges(record->message) &&
             !record->reject) ||
            record->kind == RECORD_DURABLE);
}

static bool starts_again(const struct record *record, const struct record *wanted)
{
    return record->kind == RECORD_STARTED && record->node == wanted->node &&
           record->at_ns == wanted->at_ns;
}

static bool votes_for(const struct record *record, const struct record *wanted)
{
    return record->kind == RECORD_VOTED && record->node == wanted->node &&
           record->term == wanted->term;
}

static bool is_elected(const struct record *record, const struct record *wanted)
{
    return record->kind == RECORD_BECAME_LEADER && record->node == wanted->peer &&
           record->term == wanted->term;
}

/* The first record that fits from there on. */
static uint64_t find_on(const struct watch *watch, uint64_t from, record_test *fits,
                        const struct record *wanted)
{
    for (uint64_t i = from; i < watch->seen_count; i++)
        if (fits(&trace_event_at(watch, i)->record, wanted))
            return i;
    return NOWHERE;
}

/* It stored the entry (or gave its vote), started without it, and voted as it should not have. */
static void forgotten_lines(const struct explain *explain, const struct forgotten *forgotten,
                            struct lines *lines)
{
    record_test *const steps[] = {forgotten->entry ? stores_entry : votes_for, starts_again,
                                  votes_for, is_elected};
    const struct memory_loss *loss = forgotten->loss;
    struct record wanted = {.node = loss->node,
                            .peer = forgotten->leader,
                            .index = forgotten->entry,
                            .term = forgotten->term,
                            .at_ns = loss->at_ns};
    uint64_t at = least_kept(explain->watch);
    struct labelled_line *last = NULL;
    for (size_t i = 0; i < countof(steps); i++) {
        uint64_t found = find_on(explain->watch, at, steps[i], &wanted);
        if (found == NOWHERE || trace_event_at(explain->watch, found)->record.at_ns >
                                    explain->cluster->stream->judge.at_ns)
            continue;
        at = found;
        const struct record *record = &trace_event_at(explain->watch, at)->record;
        const char *note = "";
        if (steps[i] == stores_entry)
            note = str(", so entry %" PRIu64 " is stored", forgotten->entry);
        else if (steps[i] == starts_again && forgotten->entry)
            note = str(", and its log ends at index %" PRIu64 " <- conflicting event",
                       loss->after.last);
        else if (steps[i] == starts_again)
            note = translated(explain, "; it had voted in term %" PRIu64 " <- conflicting event",
                              loss->before.term);
        last = lines_add(lines, short_instant(record->at_ns).text,
                         str("%s%s", trace_event_text(explain, record), note));
    }
    if (last)
        last->text = str("%s <- broken here", last->text);
}

struct lines violation_lines(const struct explain *explain)
{
    struct lines lines = {0};
    struct forgotten forgotten;
    const struct watch *watch = explain->watch;
    const struct judge *judge = &explain->cluster->stream->judge;
    struct record found[EVIDENCE_MAX];
    struct chain chain = {.count = 0};
    uint64_t first = NOWHERE, last = 0;
    if (!judge->broken)
        return lines;
    if (find_lost_durable_state(explain, &forgotten)) {
        forgotten_lines(explain, &forgotten, &lines);
        return lines;
    }
    size_t count = evidence_find(watch->evidence, judge, found);
    for (size_t i = count; i-- > 0;) {
        uint64_t at = find_back(watch, watch->seen_count, record_same, &found[i]);
        if (at == NOWHERE)
            continue;
        add_causes(watch, at, &chain);
        first = at < first ? at : first;
        last = at > last ? at : last;
    }
    if (first != NOWHERE)
        add_crashes(explain, first, last, &chain);
    stable_sort(chain.items, chain.count, sizeof *chain.items, compare_numbers);
    tell(explain, &chain, found, count, &lines);
    return lines;
}
